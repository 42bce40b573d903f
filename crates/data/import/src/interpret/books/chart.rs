//! The accounts of an import: those in the accounts file, and those that only transactions mention.

use std::collections::{HashMap, HashSet};

use counterfoil_client::api::{self, AccountType};
use counterfoil_client::{id_to_bytes, random_id};
use counterfoil_proto::convert::accounting::{name_prefix, new_account_name};
use counterfoil_proto::convert::command::command;
use counterfoil_vocabulary::types::AccountName;

use crate::base::{ImportError, LineRemarks, Question, argument, list};
use crate::interpret::books::account_types::TypeWords;
use crate::map::books::{ACCOUNT_FIELDS, BooksOptions, CODES, Field, Sheet, entry_rows, identifier, is_total};
use crate::map::value_option;
use crate::notation::plain;
use crate::notation::vocabulary::{AMBIGUOUS_TYPES, BOOKS, entries};
use crate::read::Row;

/// The metadata key for an account's code in the old books.
pub const CODE_KEY: &str = "code";

/// The name in `--value` for the rows whose name and code belong to different accounts.
const CONFLICTS: &str = "(conflicts)";
/// Follows the first answer about an unknown type. It names all types, because a shortened question offers only three.
const TYPE_ADVICE: &str =
    "; --type NAME=TYPE overrides it for one account. TYPE is asset, liability, equity, revenue or expense";
/// The length of the longest code that a journal can store or look up.
pub const CODE_BYTES_MAX: usize = 32;

/// An account's position in a [`Chart`].
pub type AccountIndex = usize;

/// An account that the files define or use.
#[derive(Debug)]
pub struct Account {
    pub name: AccountName,
    /// The command that opens the account if it does not exist.
    pub open: api::OpenAccount,
    /// The line in the accounts file, or `None` if only transactions mention the account.
    pub line: Option<usize>,
    /// The currency in the accounts file, or empty.
    pub currency: String,
    /// The code and the type that every row of the journal must agree with.
    journal_code: Option<String>,
    journal_type: Option<AccountType>,
}

/// The accounts of an import, and the texts by which transactions can refer to them.
#[derive(Debug, Default)]
pub struct Chart {
    pub accounts: Vec<Account>,
    by_name: HashMap<String, AccountIndex>,
    /// Codes, alone and combined with names.
    by_code: HashMap<String, AccountIndex>,
    /// The names of the ledger's accounts, by the codes that the journal uses.
    pub stored_codes: HashMap<String, String>,
    /// The names that the accounts file gives to several codes.
    shared_names: HashSet<String>,
    /// Whether a code that no account has opens an account.
    adds_codes: bool,
    /// The user's choice for a row whose name and code belong to different accounts.
    conflicts: String,
    /// Whether a known name with another code is another account.
    pub separates_codes: bool,
    /// The codes of the ledger's accounts by their names, if `separates_codes` is set.
    pub codes_by_name: HashMap<String, String>,
    types: TypeWords,
    issuers: Vec<AccountName>,
}

impl Chart {
    pub fn new(options: &BooksOptions) -> Result<Self, ImportError> {
        let prefix = |text: &String| {
            let reason = format!("{text:?} is not an account name or a prefix of names");
            name_prefix(text, "").ok().flatten().ok_or(ImportError::option("--issuer", reason))
        };
        Ok(Self {
            adds_codes: options.adds_unknown_accounts,
            conflicts: options.reading.meaning(CONFLICTS).unwrap_or_default().to_owned(),
            separates_codes: options.reading.meaning(CODES) == Some("separate"),
            types: TypeWords::new(&options.types),
            issuers: options.issuers.iter().map(prefix).collect::<Result<_, _>>()?,
            ..Self::default()
        })
    }

    pub fn name(&self, index: AccountIndex) -> &str {
        self.accounts[index].name.as_str()
    }

    /// Uses the ledger's codes in place of an accounts file. If they show no chart either, a new code opens an account.
    pub fn use_stored_codes(&mut self, names: HashMap<String, String>) {
        self.adds_codes |= names.iter().all(|(code, name)| *name == account_name(code));
        self.stored_codes = names;
    }

    pub fn type_of(&self, text: &str) -> Option<AccountType> {
        self.types.of_value(text)
    }

    /// Gives an account the name that it has in the ledger. Transactions can use either name.
    pub fn rename(&mut self, index: AccountIndex, name: &str) -> Result<(), String> {
        if self.by_name.insert(name.to_owned(), index).is_some_and(|other| other != index) {
            return Err(format!("{} cannot be {name}, because the chart lists both", self.name(index)));
        }
        self.accounts[index].name = self.account(name, None)?.name;
        name.clone_into(&mut self.accounts[index].open.name);
        Ok(())
    }

    /// Returns a question for each unknown value in the type column.
    pub fn unknown_types(&self, sheet: &Sheet) -> Vec<Question> {
        let is_hledger = sheet.rows.iter().any(|row| sheet.cell(row, Field::Type).text.eq_ignore_ascii_case("x"));
        let mut seen = HashSet::new();
        let mut questions = Vec::new();
        for row in sheet.rows.iter().filter(|row| self.reason_to_skip(sheet, row).is_none()) {
            let word = identifier(sheet.cell(row, Field::Type));
            let is_ambiguous = !is_hledger && AMBIGUOUS_TYPES.contains(&plain(word));
            let kind = if is_ambiguous { self.types.defined(&plain(word)) } else { self.types.of_value(word) };
            let own = self.overriding_type(sheet, &account_name(identifier(sheet.cell(row, Field::Account))));
            if word.is_empty() || kind.or(own).is_some() || !seen.insert(word) {
                continue;
            }
            let reason = format!("unknown account type {word:?}");
            let question = Question::new(sheet.invalid(row, Field::Type, reason).to_string());
            questions.push(entries(&BOOKS["types"]).keys().fold(question, |question, kind| {
                let exceptions = if question.answers.is_empty() { TYPE_ADVICE } else { "" };
                question.answer(
                    format!("--type {}", argument(&format!("{word}={kind}"))),
                    format!("for {kind} accounts{exceptions}"),
                )
            }));
        }
        questions
    }

    /// Returns a note for each `--type` that matches nothing, or that matches accounts which the chart types otherwise.
    pub fn unused_types<'a>(&self, options: &BooksOptions, sheets: impl Iterator<Item = &'a Sheet>) -> Vec<String> {
        let values: HashSet<&str> =
            sheets.flat_map(|it| it.rows.iter().map(|row| identifier(it.cell(row, Field::Type)))).collect();
        let note = |(word, kind): &(String, AccountType)| {
            // No built-in word has this type, so it marks the matches of the option.
            let probe = TypeWords::new(&[(word.clone(), AccountType::Unspecified)]);
            if values.iter().any(|it| !it.is_empty() && probe.of_value(it) == Some(AccountType::Unspecified)) {
                return None;
            }
            let accounts = self.accounts.iter().map(|it| &it.open);
            let mut matches =
                accounts.filter(|it| probe.of_name(&it.name) == Some(AccountType::Unspecified)).peekable();
            if matches.peek().is_none() {
                return Some(format!("--type {word} has no effect: no account or account type has that name"));
            }
            let others = matches.filter(|it| it.r#type() != *kind && self.types.of_name(&it.name) == Some(*kind));
            let names = list(others.map(|it| &it.name));
            (!names.is_empty())
                .then(|| format!("--type {word} does not override the chart for {names}: specify each full name"))
        };
        options.types.iter().filter_map(note).collect()
    }

    /// Adds the accounts of an accounts file.
    pub fn read(&mut self, sheet: &Sheet, notes: &mut Vec<String>) -> Result<(), ImportError> {
        let (mut skipped, mut numbers) = (LineRemarks::default(), HashSet::new());
        for row in &sheet.rows {
            if let Some(remark) = self.reason_to_skip(sheet, row) {
                skipped.add(row.line, remark);
                continue;
            }
            let [written, code] = [Field::Account, Field::Code].map(|field| identifier(sheet.cell(row, field)));
            let id = Some(sheet.cell(row, Field::Id)).filter(|id| written.is_empty() && !id.has_digit());
            let written = id.map_or(written, identifier);
            let mut name = account_name(written);
            if self.by_name.contains_key(&name) && !code.is_empty() && !self.by_code.contains_key(code) {
                self.shared_names.insert(written.to_owned());
                name = format!("{name} ({code})");
            }
            if name != written {
                let remark = "renamed, because the name is repeated, is a number, or has a space next to a colon";
                skipped.add(row.line, remark);
            }
            let account = self.parse(sheet, row, &name)?;
            if let Some(first) = self.by_name.get(account.name.as_str()).map(|index| &self.accounts[*index]) {
                if first.open != account.open {
                    let line = first.line.unwrap_or(0);
                    let reason = format!("{} is defined differently on line {line}: rename one", first.name);
                    return Err(sheet.invalid(row, Field::Account, or_skip_account(sheet, row, reason.into())));
                }
                skipped.add(row.line, "skipped as a repeated account");
                continue;
            }
            if account.open.account_id != 0 && !numbers.insert(account.open.account_id) {
                return Err(sheet.invalid(row, Field::Number, "another account has the same number"));
            }
            let index = self.push(account);
            self.index_code(code, written, index).map_err(|reason| {
                let question =
                    Question::new(reason).answer("--account-columns code=", "if the journal uses only names");
                sheet.invalid(row, Field::Code, or_skip_account(sheet, row, question))
            })?;
        }
        skipped.report(&sheet.path, notes);
        if !sheet.columns.has(Field::Code) && sheet.rows.iter().any(|row| sheet.cell(row, Field::Id).has_digit()) {
            let advice = "--account-columns code=HEADING stores them as the codes of accounts that are not yet open";
            notes.push(format!("{}: the accounts' ids are not stored; {advice}", sheet.path.display()));
        }
        Ok(())
    }

    /// Returns the accounts of the accounts file, each with its row.
    pub fn rows<'a>(&self, sheet: &'a Sheet) -> Vec<(AccountIndex, &'a Row)> {
        let row =
            |account: &Account| sheet.rows.get(sheet.rows.binary_search_by_key(&account.line?, |it| it.line).ok()?);
        self.accounts.iter().enumerate().filter_map(|(index, account)| Some((index, row(account)?))).collect()
    }

    /// Determines whether a journal uses the codes or the ids of the accounts file.
    pub fn link(&mut self, sheet: &Sheet, journal: &Sheet) {
        let listed = self.rows(sheet);
        if journal.rows.iter().any(|row| {
            [Field::Code, Field::Account].iter().any(|it| self.by_code.contains_key(identifier(journal.cell(row, *it))))
        }) {
            for (index, row) in &listed {
                self.accounts[*index].journal_code =
                    Some(identifier(sheet.cell(row, Field::Code)).to_owned()).filter(|it| !it.is_empty());
            }
        }
        let ids: HashMap<String, _> =
            listed.iter().map(|(index, row)| (identifier(sheet.cell(row, Field::Id)).to_owned(), *index)).collect();
        let cells = entry_rows(journal).into_iter().flat_map(|row| ACCOUNT_FIELDS.map(|it| journal.cell(row, it)));
        let used: HashSet<&str> = cells.map(identifier).filter(|text| !text.is_empty()).collect();
        let has_unknown = used.iter().any(|it| !self.by_name.contains_key(*it) && !self.by_code.contains_key(*it));
        let are_unique = ids.len() == listed.len() && !ids.contains_key("");
        if has_unknown && are_unique && used.iter().all(|it| ids.contains_key(*it)) {
            self.by_code = ids;
        }
    }

    /// Returns the account that a transaction refers to by name or by code, and adds it if it is new.
    pub fn resolve(&mut self, text: &str) -> Result<AccountIndex, Question> {
        if self.shared_names.contains(text) {
            return Err(
                format!("the chart has several accounts named {text}: specify --columns account-code=HEADING").into()
            );
        }
        if let Some(index) = self.by_name.get(text).or_else(|| self.by_code.get(text)) {
            return Ok(*index);
        }
        if let Some(name) = self.stored_codes.remove(text) {
            let index = self.resolve(&name)?;
            self.by_code.insert(text.to_owned(), index);
            return Ok(index);
        }
        let name = account_name(text);
        if let Some(index) = self.by_name.get(&name) {
            return Ok(*index);
        }
        let mut account = self.account(&name, None)?;
        if text.parse::<u64>().is_ok() {
            if !self.adds_codes {
                let reason =
                    format!("no account has the code {text}: check --accounts and --account-columns code=HEADING");
                return Err(Question::new(reason).answer("--unknown-accounts add", format!("to open it as {name:?}")));
            }
            account.open.metadata = metadata([(CODE_KEY, text)].into_iter());
        }
        Ok(self.push(account))
    }

    pub fn is_unknown_code(&self, text: &str) -> bool {
        text.parse::<u64>().is_ok() && !self.by_code.contains_key(text) && !self.stored_codes.contains_key(text)
    }

    /// Returns whether a text is the code of one of several accounts that share a name.
    pub fn tells_apart(&self, name: &str, code: &str) -> bool {
        self.shared_names.contains(name) && self.by_code.contains_key(&format!("{name} ({code})"))
    }

    /// Like [`Self::resolve`], for a row that may also give the account's code and type.
    pub fn resolve_described(&mut self, name: &str, code: &str, kind: &str) -> Result<AccountIndex, Question> {
        if self.stored_codes.contains_key(code) {
            self.resolve(code)?;
        }
        if let Some(&index) = self.by_code.get(code) {
            self.accounts[index].journal_code.get_or_insert_with(|| code.to_owned());
            let own = self.name(index).trim_end_matches(&format!(" ({code})"));
            let named = self.by_name.get(name).filter(|other| **other != index && !own.ends_with(name));
            return match (named, self.conflicts.as_str()) {
                (None, _) | (_, "code") => Ok(index),
                (Some(named), "name") => Ok(*named),
                _ => Err(Question::new(format!("the code {code} belongs to {own}, not to {name}"))
                    .answer(value_option(CONFLICTS, "name"), "if the name is correct in each such row")
                    .answer(value_option(CONFLICTS, "code"), "if the code is")
                    .answer("--columns account-code=", "to ignore all codes")),
            };
        }
        if !code.is_empty() && self.codes_by_name.get(&account_name(name)).is_some_and(|stored| stored != code) {
            return self.resolve_described(&format!("{name} ({code})"), code, kind);
        }
        let index = self.resolve(name)?;
        let account = &mut self.accounts[index];
        let conflict = |difference: String, field: &str| {
            let mut question = Question::new(format!("{name} has the {difference}: give each account its own name"));
            if field == "account-code" {
                question = question.answer(value_option(CODES, "separate"), "to append the code to each such name");
            }
            Err(question.answer(format!("--columns {field}="), "if they are one account"))
        };
        if !code.is_empty()
            && let first = account.journal_code.get_or_insert_with(|| code.to_owned())
            && first != code
        {
            if self.separates_codes {
                return self.resolve_described(&format!("{name} ({code})"), code, kind);
            }
            return conflict(format!("codes {first} and {code}"), "account-code");
        }
        if account.line.is_none() && account.open.metadata.is_empty() && code.len() <= CODE_BYTES_MAX {
            account.open.metadata = metadata([(CODE_KEY, code)].into_iter());
        }
        let Some(kind) = Some(kind).filter(|it| !it.is_empty()).and_then(|it| self.types.of_value(it)) else {
            return Ok(index);
        };
        let first = *account.journal_type.get_or_insert(kind);
        if first != kind {
            return conflict(format!("types {first:?} and {kind:?}"), "account-type");
        }
        if account.open.r#type() == AccountType::Unspecified {
            account.open.set_type(kind);
        }
        Ok(index)
    }

    /// Returns the accounts that a supplied chart should list but does not. A chart need not cover a branch whose name
    /// gives its type, such as `expenses`, if it lists nothing in that branch.
    pub fn unlisted(&self) -> Vec<AccountIndex> {
        let branch = |index| self.name(index).split(':').next().unwrap_or_default();
        let (known, mut others): (Vec<_>, Vec<_>) =
            (0..self.accounts.len()).partition(|it| self.accounts[*it].line.is_some());
        let branches: HashSet<&str> = known.into_iter().map(branch).collect();
        others.retain(|index| {
            !branches.is_empty()
                && !self.accounts[*index].open.issuer
                && (branches.contains(branch(*index)) || self.types.of_name(self.name(*index)).is_none())
        });
        others
    }

    /// Like [`Self::resolve`], for the account that balances currency exchanges. The account is made an issuer, because
    /// it goes below zero in every asset that is sold.
    pub fn resolve_conversion(&mut self, text: &str) -> Result<AccountIndex, Question> {
        let index = self.resolve(text)?;
        let open = &mut self.accounts[index].open;
        open.issuer = true;
        if open.r#type() == AccountType::Unspecified {
            open.set_type(AccountType::Equity);
        }
        Ok(index)
    }

    fn reason_to_skip(&self, sheet: &Sheet, row: &Row) -> Option<&'static str> {
        let has_type = !sheet.cell(row, Field::Type).is_blank();
        if !has_type && row.cells.iter().find(|cell| !cell.is_blank()).is_some_and(is_total) {
            return Some("skipped as a total");
        }
        let is_alone = row.cells.iter().filter(|cell| !cell.is_blank()).count() == 1;
        let name = &sheet.cell(row, Field::Account).text;
        let could_be_account = !sheet.columns.has(Field::Type) || self.types.of_name(name).is_some();
        (is_alone && (name.is_empty() || !could_be_account)).then_some("skipped as a title or comment")
    }

    /// Returns the type that `--type` gives to one account, unless the option defines a value of the type column.
    fn overriding_type(&self, sheet: &Sheet, name: &str) -> Option<AccountType> {
        let is_value = || sheet.rows.iter().any(|row| plain(&sheet.cell(row, Field::Type).text) == plain(name));
        self.types.of_account(name).filter(|_| !is_value())
    }

    fn parse(&self, sheet: &Sheet, row: &Row, name: &str) -> Result<Account, ImportError> {
        if sheet.cell(row, Field::Account).is_multiline {
            return Err(sheet.invalid(row, Field::Account, "the name has a line break: check for a misplaced quote"));
        }
        let text = |field| identifier(sheet.cell(row, field));
        let kind = self.overriding_type(sheet, name).or_else(|| self.types.of_value(text(Field::Type)));
        let account = self.account(name, kind);
        let mut account =
            account.map_err(|reason| sheet.invalid(row, Field::Account, or_skip_account(sheet, row, reason.into())))?;
        let open = &mut account.open;
        match plain(text(Field::Issuer)).as_str() {
            "yes" | "y" | "true" | "t" | "1" | "x" => open.issuer = true,
            "" | "no" | "n" | "false" | "f" | "0" => {}
            _ => return Err(sheet.invalid(row, Field::Issuer, "expected yes or no")),
        }
        if !text(Field::Number).is_empty() {
            let number = text(Field::Number).parse().ok().filter(|number| *number != 0);
            open.account_id = number.ok_or_else(|| sheet.invalid(row, Field::Number, "expected a positive integer"))?;
        }
        let values = sheet.metadata_cells(row).map(|cell| cell.text.as_str());
        let entries = sheet.metadata_keys().zip(values).chain([(CODE_KEY, text(Field::Code))]);
        open.metadata = metadata(entries);
        open.metadata.dedup();
        let body = Some(api::command::Body::OpenAccount(open.clone()));
        command(&api::Command { id: id_to_bytes(random_id()), linked: false, body })
            .map_err(|invalid| sheet.invalid_line(row.line, invalid.to_string()))?;
        Ok(Account { line: Some(row.line), currency: text(Field::Currency).to_owned(), ..account })
    }

    fn account(&self, text: &str, kind: Option<AccountType>) -> Result<Account, String> {
        let name =
            new_account_name(text, "name").map_err(|invalid| format!("the name {text:?} {}", invalid.message))?;
        let kind = kind.or_else(|| self.types.of_name(text)).unwrap_or_default();
        let issuer = self.issuers.iter().any(|prefix| name.is_within(prefix));
        let open = api::OpenAccount { name: name.to_string(), r#type: kind.into(), issuer, ..Default::default() };
        Ok(Account { name, open, line: None, currency: String::new(), journal_code: None, journal_type: None })
    }

    fn push(&mut self, account: Account) -> AccountIndex {
        self.by_name.insert(account.name.to_string(), self.accounts.len());
        self.accounts.push(account);
        self.accounts.len() - 1
    }

    /// Registers a code, and the combinations of code and name that the reports of QuickBooks and Xero show.
    fn index_code(&mut self, code: &str, name: &str, index: AccountIndex) -> Result<(), String> {
        if code.is_empty() {
            return Ok(());
        }
        if let Some(other) = self.by_code.insert(code.to_owned(), index) {
            return Err(format!("{} has the same code", self.name(other)));
        }
        let combinations = [" ", " · ", " - "].map(|separator| format!("{code}{separator}{name}"));
        self.by_code.extend(combinations.into_iter().chain([format!("{name} ({code})")]).map(|text| (text, index)));
        Ok(())
    }
}

/// Returns the entries that have a value, in key order.
pub fn metadata<'a>(entries: impl Iterator<Item = (&'a str, &'a str)>) -> Vec<api::MetadataEntry> {
    let mut entries: Vec<(&str, &str)> = entries.filter(|(_, value)| !value.is_empty()).collect();
    entries.sort_unstable();
    entries
        .into_iter()
        .map(|(key, value)| api::MetadataEntry { key: key.to_owned(), value: value.to_owned() })
        .collect()
}

/// Returns the name in the ledger, where a name cannot be a number or have spaces around its colons.
pub fn account_name(text: &str) -> String {
    if text.parse::<u64>().is_ok() {
        format!("Account {text}")
    } else {
        text.split(':').map(str::trim).collect::<Vec<_>>().join(":")
    }
}

fn or_skip_account(sheet: &Sheet, row: &Row, question: Question) -> Question {
    let line = argument(&format!("{}:{}", sheet.path.display(), row.line));
    question.answer(format!("--skip-rows {line}"), "if the journal does not use this account")
}
