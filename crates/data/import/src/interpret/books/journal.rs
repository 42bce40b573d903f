//! Reads the rows of a transactions file, and groups them into journal entries.
//!
//! Rows with the same id form one entry, wherever they are. A row without an id and a date continues the previous row's
//! entry. An entry that has a date on every row but no id ends as soon as it balances.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use counterfoil_client::api::AccountType;
use counterfoil_vocabulary::types::Memo;

use crate::base::{ImportError, LineRemarks, Question, counted, lines, ranges, unless_open};
use crate::interpret::books::amounts::APPROXIMATE_PLACES;
use crate::interpret::books::chart::{Account, AccountIndex, Chart};
use crate::interpret::books::grouping::{DatedPosting, POSTING_DATES, of_date_conflicts, regroup, split_lines};
use crate::interpret::books::legs::{Imbalance, Posting, unit};
use crate::interpret::books::money::MoneyReader;
use crate::interpret::books::undated::{self, Compound, UNDATED};
use crate::map::SIDE;
use crate::map::books::roles::DITTO_MARKS;
use crate::map::books::sheet::may_skip;
use crate::map::books::{
    AMOUNT_FIELDS, BooksOptions, Field, RowRole, Sheet, classify, has_movements, has_no_amount, identifier,
    is_from_hledger,
};
use crate::notation::{DateOrder, DateStyle, currencies, has_two_digit_year, readings};
use crate::read::{Cell, Row};

/// In an asset with more decimal places, the tolerances of an entry could add up to its smallest unit.
const TOLERANT_SCALE_MAX: u32 = 4;

/// The rows of one transaction.
#[derive(Debug, Default)]
pub struct Entry<'a> {
    /// The line of the first row.
    pub line: usize,
    /// The id in the file, or empty.
    pub id: &'a str,
    pub day: i32,
    /// In a file of movements: a debit and a credit for each row.
    pub postings: Vec<Posting>,
    /// The indexes of the postings that start further balanced parts. Each part is netted on its own.
    pub joints: Vec<usize>,
    pub rows: Vec<&'a Row>,
    /// Whether other entries lie between its rows.
    pub is_scattered: bool,
    /// Whether the entry ends as soon as its postings balance, because no id or date marks its end.
    pub ends_by_balance: bool,
}

impl Entry<'_> {
    /// Joins the distinct texts in some columns. Runs of spaces become one, because programs store line breaks in
    /// different ways.
    pub fn text(&self, columns: &[usize], notes: &mut LineRemarks) -> String {
        let mut values: Vec<&str> = Vec::new();
        let mut bytes = 0;
        for (line, cell) in self.rows.iter().flat_map(|row| columns.iter().map(|it| (row.line, row.cell(*it)))) {
            if cell.is_multiline {
                notes.add(line, "joined text of several lines into one line");
            }
            // Text beyond the length of a memo would be cut off anyway. The limit also bounds the search for duplicates.
            if !cell.is_blank() && bytes <= Memo::LEN_MAX && !values.contains(&cell.text.as_str()) {
                values.push(&cell.text);
                bytes += cell.text.len();
            }
        }
        values.join("; ").split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// Returns whether all rows have the same description.
    pub fn has_one_memo(&self, sheet: &Sheet) -> bool {
        let first = sheet.cell(self.rows[0], Field::Memo);
        !first.is_blank() && self.rows.iter().all(|row| sheet.cell(row, Field::Memo) == first)
    }
}

/// The interpreted rows of a journal.
pub struct Journal<'a> {
    /// The entries, in the order of their first rows.
    pub entries: Vec<Entry<'a>>,
    /// The role of each row.
    pub roles: Vec<RowRole>,
    /// If the file has a balance column: each row that has postings, with their sum.
    pub changes: Vec<(&'a Row, Posting)>,
}

pub fn read<'a>(
    money: &MoneyReader<'a>,
    chart: &mut Chart,
    options: &BooksOptions,
    today: i32,
    notes: &mut LineRemarks,
) -> Result<Journal<'a>, ImportError> {
    let sheet = money.sheet;
    let roles = classify(sheet, &options.reading);
    let mut rows = Vec::with_capacity(sheet.rows.len());
    for (row, role) in sheet.rows.iter().zip(&roles) {
        match role {
            RowRole::Entry => rows.push(row),
            RowRole::Unposted => notes.add(row.line, "skipped as not posted, by its status"),
            RowRole::Total => notes.add(row.line, "read as a total"),
            RowRole::Title => notes.add(row.line, "skipped as a title or comment"),
        }
    }
    unless_open(Ok(()), money.missing_assets(&rows))?;
    undated::check_separable(sheet, &roles, &options.reading)?;
    let cells = |field| rows.iter().map(move |row| sheet.cell(row, field));
    let date_texts = rows.iter().map(|row| (row.line, sheet.cell(row, Field::Date).text.as_str()));
    let dates = DateStyle::of(options.reading.date_order, today, date_texts.clone());
    let dates = dates.map_err(|(line, reason)| sheet.invalid_line(line, reason))?;
    let century = dates.century_remark();
    date_texts.filter(|(_, text)| has_two_digit_year(text)).for_each(|(line, _)| notes.add(line, &century));
    let mut reader = Reader {
        dates,
        money,
        changes: Vec::new(),
        previous_line: 0,
        has_continuations: cells(Field::Date).any(Cell::is_blank),
        is_from_hledger: is_from_hledger(sheet),
        sheet,
        chart,
        options,
        notes,
        entries: Vec::new(),
        by_id: HashMap::new(),
        by_day: HashMap::new(),
        dated: Vec::new(),
        date_conflicts: Vec::new(),
        dated_rows: rows
            .iter()
            .rev()
            .filter(|row| !sheet.cell(row, Field::Date).is_blank())
            .map(|row| (identifier(sheet.cell(row, Field::Id)), *row))
            .collect(),
        current: None,
        resumed: HashMap::new(),
        repetitions: Vec::new(),
        undated: BTreeMap::new(),
    };
    let mut invalid = Vec::new();
    for row in &rows {
        match reader.add(row) {
            Err(ImportError::File { source, .. }) if source.assumption.is_none() => {
                // The question about account types must include this row's account.
                reader.postings(row).ok();
                invalid.push((*row, source.text));
            }
            result => result?,
        }
    }
    if reader.options.reading.meaning(POSTING_DATES) == Some("first") {
        let settled = split_lines(sheet, &reader.dated, &reader.date_conflicts);
        reader.date_conflicts.retain(|it| !settled.contains(&it[1].line));
    }
    // A few unbalanced transactions with ids are errors in the books, even if they cancel out.
    let unbalanced: usize =
        reader.entries.iter().filter(|it| !Imbalance::of(&it.postings).0.is_empty()).map(|it| it.rows.len()).sum();
    let is_misgrouped = !reader.date_conflicts.is_empty()
        || unbalanced > 0 && !(sheet.columns.has(Field::Id) && may_skip(unbalanced, rows.len()));
    if is_misgrouped && let Some(question) = regroup(sheet, &reader.dated) {
        return Err(ImportError::in_file(&sheet.path, question));
    }
    if let [pair, others @ ..] = &reader.date_conflicts[..] {
        let mut question = of_date_conflicts(sheet, &rows, &reader.dated, &reader.date_conflicts, dates);
        let others: Vec<usize> = others.iter().map(|it| it[1].line).collect();
        if !others.is_empty() {
            question.text += &format!(". The date also differs from its transaction's in {}", lines(&others));
        }
        return Err(sheet.invalid(pair[1], Field::Date, question));
    }
    if !invalid.is_empty() {
        let id = |row| identifier(sheet.cell(row, Field::Id));
        let ids: HashSet<&str> = invalid.iter().map(|it| id(it.0)).filter(|id| !id.is_empty()).collect();
        let lines = rows.iter().filter(|row| ids.contains(id(row))).chain(invalid.iter().map(|it| &it.0));
        let mut question = Question::new(counted(invalid.iter().map(|it| &it.1)));
        let mut texts = invalid.iter().map(|it| &sheet.cell(it.0, Field::Date).text);
        if texts.any(|text| !text.is_empty() && dates.read(text).is_err()) {
            question.text += ". --value TEXT=YYYY-MM-DD replaces a date";
        }
        return Err(or_skip(sheet, question, lines.map(|row| row.line).collect(), rows.len()));
    }
    if let Some(&(line, index)) = reader.repetitions.first() {
        let Entry { id, line: start, .. } = reader.entries[index];
        let lines = ranges(&reader.repetitions.iter().map(|it| it.0).collect::<Vec<_>>());
        let name = if id.is_empty() { "the transaction".to_owned() } else { format!("transaction {id},") };
        let text = format!("the row repeats a posting of {name} which starts on line {start} and is already complete");
        let question = Question::new(text)
            .answer(format!("--skip-rows {lines}"), "if these rows are duplicates")
            .answer(format!("--keep-rows {lines}"), "if the postings do occur twice");
        return Err(sheet.invalid_line(line, question));
    }
    let compounds = reader.undated.into_iter().map(|(index, starts)| {
        let Entry { rows, postings, .. } = &reader.entries[index];
        Compound { rows, postings, starts }
    });
    if let Some(question) = undated::question(sheet, &roles, compounds) {
        return Err(ImportError::in_file(&sheet.path, question));
    }
    Ok(Journal { entries: reader.entries, roles, changes: reader.changes })
}

/// Returns the error for invalid transactions. It offers to skip their lines, unless they are too many.
pub fn or_skip(sheet: &Sheet, mut question: Question, lines: BTreeSet<usize>, row_count: usize) -> ImportError {
    if may_skip(lines.len(), row_count) {
        let skip = format!("--skip-rows {}", ranges(&Vec::from_iter(lines)));
        question = question.answer(skip, "to import the books without these transactions");
    }
    ImportError::in_file(&sheet.path, question)
}

/// Returns why the amounts of a column cannot end with CR or DR, or `None` if they can.
fn reason_against_suffix(sheet: &Sheet, field: Field) -> Option<&'static str> {
    if has_movements(sheet) {
        Some("the row already names its debit account and its credit account: remove the suffix")
    } else if field != Field::Amount {
        Some("its column already shows the side: remove the suffix")
    } else {
        sheet.columns.has(Field::Side).then_some("the file has a side column: ignore that column with --columns side=")
    }
}

/// The postings that an entry had when its id last reappeared after other entries.
#[derive(Debug, Default)]
struct EarlierPostings {
    count: usize,
    distinct: HashSet<Posting>,
    imbalance: Imbalance,
}

impl EarlierPostings {
    /// Adds the postings that the entry has gained since the last call.
    fn update(&mut self, postings: &[Posting]) {
        for posting in &postings[self.count..] {
            self.distinct.insert(*posting);
            self.imbalance.add(posting);
        }
        self.count = postings.len();
    }

    /// Returns whether the entry was already complete (balanced, or a currency exchange) and contained all postings of
    /// `row`.
    fn is_repeated_by(&self, row: &[Posting]) -> bool {
        let is_complete = self.imbalance.0.is_empty() || self.imbalance.is_exchange();
        is_complete && !row.is_empty() && row.iter().all(|posting| self.distinct.contains(posting))
    }
}

struct Reader<'a, 'b> {
    sheet: &'a Sheet,
    chart: &'b mut Chart,

    options: &'b BooksOptions,
    notes: &'b mut LineRemarks,
    dates: DateStyle,
    money: &'b MoneyReader<'a>,
    changes: Vec<(&'a Row, Posting)>,
    previous_line: usize,
    /// Whether some rows have no date. A row that has one then starts an entry, unless an open one repeats it.
    has_continuations: bool,
    is_from_hledger: bool,
    entries: Vec<Entry<'a>>,
    by_id: HashMap<&'a str, usize>,
    /// The entry of each date and voucher, if rows are grouped by date.
    by_day: HashMap<(i32, &'a str), usize>,
    dated: Vec<DatedPosting<'a>>,
    /// The pairs of rows that have the same id but different dates.
    date_conflicts: Vec<[&'a Row; 2]>,
    /// The first row with a date, by id.
    dated_rows: HashMap<&'a str, &'a Row>,
    /// The entry of the previous row, and the imbalance of its latest run of rows.
    current: Option<(usize, Imbalance)>,
    /// The entries whose rows are not adjacent, by index.
    resumed: HashMap<usize, EarlierPostings>,
    /// The lines that repeat a posting of a complete entry, each with the index of that entry.
    repetitions: Vec<(usize, usize)>,
    /// The [`Compound::starts`] of the entries that have any, by index.
    undated: BTreeMap<usize, Vec<(usize, usize)>>,
}

impl<'a> Reader<'a, '_> {
    fn add(&mut self, row: &'a Row) -> Result<(), ImportError> {
        let sheet = self.sheet;
        let mut day = self.day(row)?;
        if let Some(index) = self.complete_entry_before(row).filter(|_| day.is_none()) {
            let entry = &self.entries[index];
            match self.options.reading.meaning(UNDATED) {
                Some("separate") => day = Some(entry.day),
                Some("merge") => {}
                _ => self.undated.entry(index).or_default().push((entry.rows.len(), entry.postings.len())),
            }
        }
        let index = self.entry_of(row, day)?;
        let postings = self.postings(row)?;
        if postings.is_empty() {
            self.notes.add(row.line, "no posting, because the amount is blank or zero");
        }
        self.record_repetition(row, index, &postings);
        postings.iter().try_for_each(|posting| self.check_currency(row, posting))?;

        self.previous_line = row.line;
        if let Some(first) = postings.first().filter(|_| sheet.columns.has(Field::Balance)) {
            let amount = postings.iter().filter(|it| it.account == first.account).map(|it| it.amount).sum();
            self.changes.push((row, Posting { amount, ..*first }));
        }
        let previous = self.current.take().filter(|(current, _)| *current == index);
        let (_, imbalance) = self.current.insert(previous.unwrap_or((index, Imbalance::default())));
        postings.iter().for_each(|posting| imbalance.add(posting));

        let entry = &mut self.entries[index];
        let day = day.unwrap_or(entry.day);
        self.dated.extend(postings.iter().map(|&posting| DatedPosting { row, day, posting }));
        entry.postings.extend(postings);
        entry.rows.push(row);
        entry.is_scattered = self.resumed.contains_key(&index);
        Ok(())
    }

    /// Fails if an amount has only the default currency, and the chart gives its account another one.
    fn check_currency(&self, row: &Row, posting: &Posting) -> Result<(), ImportError> {
        let Account { name, currency, .. } = &self.chart.accounts[posting.account];
        if !currencies::of_price(currency).is_some_and(|codes| self.sheet.contradicts(row, codes, self.options)) {
            return Ok(());
        }
        let question = Question::new(format!(
            "the amount has no currency code, and the chart keeps {name} in {currency}: check --currency"
        ));
        let question = question.answer("--account-columns currency=", "if the amounts are already converted");
        Err(self.sheet.invalid_line(row.line, question))
    }

    /// Records a row that repeats part of a complete entry after other entries, as it does where two exports overlap.
    fn record_repetition(&mut self, row: &Row, index: usize, postings: &[Posting]) {
        let entry = &self.entries[index];
        let is_resumed = self.current.as_ref().is_some_and(|(current, _)| *current != index)
            || self.sheet.export_of(self.previous_line) != self.sheet.export_of(row.line);
        if !entry.postings.is_empty() && is_resumed {
            self.resumed.entry(index).or_default().update(&entry.postings);
        }
        if self.resumed.get(&index).is_some_and(|earlier| earlier.is_repeated_by(postings))
            && !self.sheet.kept.contains(row.line)
        {
            self.repetitions.push((row.line, index));
        }
    }

    /// Returns a row's date, or `None` if its cell is blank or continues an unbalanced entry.
    fn day(&self, row: &Row) -> Result<Option<i32>, ImportError> {
        let sheet = self.sheet;
        let date = sheet.cell(row, Field::Date);
        let is_open = self.current.as_ref().is_some_and(|(_, imbalance)| !imbalance.0.is_empty());
        let is_ditto = is_open && DITTO_MARKS.contains(&date.text.as_str());
        let day = (!date.is_blank() && !is_ditto).then(|| self.dates.read(&date.text)).transpose();
        day.map_err(|reason| {
            let question = Question::new(reason);
            let is_open = self.options.reading.date_order.is_none() && !readings(&date.text, None).is_empty();
            let fits = |order| {
                let dates = sheet.rows.iter().map(|row| &sheet.cell(row, Field::Date).text);
                dates.filter(|date| !readings(date, Some(order)).is_empty()).count()
            };
            if !is_open {
                return sheet.invalid(row, Field::Date, question);
            }
            let order = if fits(DateOrder::MonthFirst) > fits(DateOrder::DayFirst) { "mdy" } else { "dmy" };
            sheet.invalid(row, Field::Date, question.assuming(format!("--date-order {order}")))
        })
    }

    /// Returns the index of the entry before a posting, if that entry balances and no id marks its end.
    fn complete_entry_before(&self, row: &Row) -> Option<usize> {
        let sheet = self.sheet;
        let (index, imbalance) = self.current.as_ref()?;
        let entry = &self.entries[*index];
        let is_unnumbered = entry.id.is_empty() && sheet.cell(row, Field::Id).is_blank();
        let is_complete = imbalance.0.is_empty() && !entry.postings.is_empty();
        let is_posting = !has_movements(sheet) && sheet.amounts(row).next().is_some();
        (is_unnumbered && is_complete && is_posting).then_some(*index)
    }

    /// Returns the index of the entry that a row belongs to, and adds the entry if the row starts it.
    fn entry_of(&mut self, row: &'a Row, day: Option<i32>) -> Result<usize, ImportError> {
        let sheet = self.sheet;
        let id = identifier(sheet.cell(row, Field::Id));
        let voucher = identifier(sheet.cell(row, Field::Voucher));
        if let Some(&index) = self.by_id.get(id).or_else(|| self.by_day.get(&(day?, voucher))) {
            let entry = &self.entries[index];
            let differs = day.is_some_and(|day| day != entry.day);
            if let Some(&first) = self.dated_rows.get(id).filter(|_| differs) {
                self.date_conflicts.push([first, row]);
            }
            return Ok(index);
        }
        let can_continue = id.is_empty() && !has_movements(sheet) && (voucher.is_empty() || !sheet.groups_by_date);
        if let Some((index, imbalance)) = self.current.as_ref().filter(|_| can_continue) {
            // An exchange never balances, so it ends with its description.
            let entry = &self.entries[*index];
            let ends_exchange = self.options.conversion_account.is_some()
                && imbalance.is_exchange()
                && entry.rows.last().is_some_and(|last| sheet.cell(last, Field::Memo) != sheet.cell(row, Field::Memo))
                && entry.has_one_memo(sheet);
            // Even if other entries have only one date, a single posting is no entry.
            let may_repeat_date = !self.has_continuations || entry.ends_by_balance || entry.rows.len() == 1;
            let is_next_voucher =
                entry.rows.last().is_some_and(|last| identifier(sheet.cell(last, Field::Voucher)) != voucher);
            let ends_voucher = imbalance.is_rounding(|asset| self.money.assets.get(asset).scale)
                && (is_next_voucher || self.options.reading.meaning("(imbalance)") == Some("round"));
            let is_open = may_repeat_date && !imbalance.0.is_empty() && !ends_exchange && !ends_voucher;
            if day.is_none_or(|day| is_open && day == entry.day) {
                self.entries[*index].ends_by_balance |= self.has_continuations && day.is_some();
                return Ok(*index);
            }
        }
        let day = match self.dated_rows.get(id) {
            Some(other) if day.is_none() && !id.is_empty() => self.day(other)?,
            _ => day,
        };
        let day = day.ok_or_else(|| sheet.invalid(row, Field::Date, "the date is missing"))?;
        if !id.is_empty() {
            self.by_id.insert(id, self.entries.len());
        }
        if sheet.groups_by_date {
            self.by_day.insert((day, voucher), self.entries.len());
        }
        let ends_by_balance = can_continue && !self.has_continuations;
        self.entries.push(Entry { line: row.line, id, day, ends_by_balance, ..Entry::default() });
        Ok(self.entries.len() - 1)
    }

    fn postings(&mut self, row: &'a Row) -> Result<Vec<Posting>, ImportError> {
        let mut postings = Vec::new();
        for field in AMOUNT_FIELDS {
            let Some((asset, amount, tolerance)) = self.amount(row, field)? else { continue };
            let amount = if field == Field::Credit || self.is_credit(row, amount)? { -amount } else { amount };
            if has_movements(self.sheet) {
                postings.push(Posting { account: self.account(row, Field::DebitAccount)?, asset, amount, tolerance });
                let account = self.account(row, Field::CreditAccount)?;
                postings.push(Posting { account, asset, amount: -amount, tolerance });
            } else {
                let account = self.account(row, Field::Account)?;
                let amount = if field == Field::Amount { amount * self.sign(row, account)? } else { amount };
                postings.push(Posting { account, asset, amount, tolerance });
            }
        }
        Ok(postings)
    }

    /// Returns -1 if the amounts are signed by normal balance, and a credit increases the account. Otherwise returns 1.
    fn sign(&self, row: &Row, account: AccountIndex) -> Result<i128, ImportError> {
        if self.options.reading.meaning("(sign)") != Some("normal") || self.sheet.columns.has(Field::Side) {
            return Ok(1);
        }
        match self.chart.accounts[account].open.r#type() {
            AccountType::Asset | AccountType::Expense => Ok(1),
            AccountType::Unspecified => Err(self.sheet.invalid(
                row,
                Field::Account,
                "the sign depends on the account's type: specify --type NAME=TYPE",
            )),
            _ => Ok(-1),
        }
    }

    /// Returns whether the side column marks a row's amount as a credit.
    fn is_credit(&self, row: &Row, amount: i128) -> Result<bool, ImportError> {
        if !self.sheet.columns.has(Field::Side) {
            return Ok(false);
        }
        let reason = match SIDE.read(&self.sheet.cell(row, Field::Side).text, &self.options.reading) {
            _ if amount < 0 && !self.sheet.kept.contains(row.line) => {
                Question::new("the amount has both a sign and a side")
                    .answer("--columns side=", "if all credits are negative and all debits positive")
                    .answer(format!("--keep-rows {}", self.negative_lines()), "if a negative amount reverses its side")
            }
            Some(is_debit) => return Ok(!is_debit),
            None => "expected debit or credit".into(),
        };
        Err(self.sheet.invalid(row, Field::Side, reason))
    }

    fn negative_lines(&self) -> String {
        let rows = self.sheet.rows.iter().filter(|row| self.money.figure(row, Field::Amount).is_some_and(|it| it < 0));
        ranges(&rows.map(|row| row.line).collect::<Vec<_>>())
    }

    /// Returns the asset, the signed amount and the tolerance of a cell, or `None` if it is blank or zero.
    fn amount(&mut self, row: &'a Row, field: Field) -> Result<Option<(u32, i128, u32)>, ImportError> {
        let (sheet, cell) = (self.sheet, self.sheet.cell(row, field));
        if has_no_amount(cell) {
            return Ok(None);
        }
        let invalid = |reason: Question| sheet.invalid(row, field, reason);
        let money = self.money.read(row, field).map_err(|reason| {
            let mut question = Question::new(reason);
            let grouped = if cell.text.contains(',') { "--decimal point" } else { "--decimal comma" };
            question.assumption = self.money.figure(row, field).map(|_| grouped.to_owned());
            invalid(question)
        })?;
        if money.value.is_zero() {
            return Ok(None);
        }
        if let Some(reason) = reason_against_suffix(sheet, field).filter(|_| money.has_side) {
            return Err(invalid(format!("{:?} ends with CR or DR, but {reason}", cell.text).into()));
        }
        let asset = self.money.asset(row, field, money.symbol).map_err(invalid)?;
        if money.is_approximate && asset.scale > APPROXIMATE_PLACES {
            return Err(invalid(format!("{:?} has too many digits", cell.text).into()));
        }
        if money.value.places() > asset.scale || money.is_approximate {
            if !self.options.round {
                let (text, code, scale) = (&cell.text, &asset.code, asset.scale);
                let text = format!("{text:?} has more than the {scale} decimal places of {code}: specify --round");
                return Err(invalid(Question::new(text).assuming("--round true")));
            }
            self.notes.add(row.line, "rounded");
        }
        let is_computed =
            asset.scale <= TOLERANT_SCALE_MAX && (money.is_approximate || money.value.places() > APPROXIMATE_PLACES);
        let tolerance = if is_computed { unit(APPROXIMATE_PLACES) as u32 } else { 0 };
        Ok(Some((asset.asset_id, money.signed(), tolerance)))
    }

    fn account(&mut self, row: &Row, field: Field) -> Result<AccountIndex, ImportError> {
        let cell = self.sheet.cell(row, field);
        let enclosed = |open, close| cell.text.strip_prefix(open)?.strip_suffix(close).filter(|_| self.is_from_hledger);
        let detail = |other| if field == Field::Account { identifier(self.sheet.cell(row, other)) } else { "" };
        let account = if cell.is_blank() {
            Err("the account is missing".into())
        } else if cell.is_multiline {
            Err("the account has a line break: check for a misplaced quote".into())
        } else if self.chart.is_unknown_code(identifier(cell))
            && let Some(name) = self.sheet.name_of_code(row, field)
        {
            self.chart.resolve_described(name, identifier(cell), detail(Field::Type))
        } else {
            // hledger puts balanced virtual postings in brackets, which are not part of the name.
            let name = enclosed('[', ']').unwrap_or(identifier(cell));
            // A bare `Code` is read as the reference, but can be the account's.
            let is_code = detail(Field::Code).is_empty() && self.chart.tells_apart(name, detail(Field::Reference));
            let code = detail(if is_code { Field::Reference } else { Field::Code });
            self.chart.resolve_described(name, code, detail(Field::Type))
        };
        account.map_err(|reason| self.sheet.invalid(row, field, reason))
    }
}
