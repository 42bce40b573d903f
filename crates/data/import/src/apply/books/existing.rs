//! Loads the accounts of an import that the ledger already has, and compares them with the accounts file.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use counterfoil_client::api::right::Over;
use counterfoil_client::api::{self, AccountType};
use counterfoil_client::format::enum_name;
use counterfoil_client::{Client, ClientError};
use counterfoil_proto::convert::accounting::new_account_name;
use futures::{StreamExt as _, TryStreamExt as _};

use crate::apply::accounts;
use crate::apply::known::QUERIES_IN_FLIGHT;
use crate::base::{ImportError, Question, list, listed, unless_open};
use crate::interpret::books::{Account, CODE_BYTES_MAX, CODE_KEY, Chart, account_name};
use crate::map::books::{ACCOUNT_FIELDS, BooksOptions, CODES, Field, Sheet, identifier};
use crate::map::value_option;

/// The maximum number of names in one `GetAccountNames` request.
const NAMES_MAX: usize = 1_000;

/// An account that the ledger has.
#[derive(Debug)]
pub struct ExistingAccount {
    pub number: u64,
    /// `None` if the caller may not read the account.
    pub account: Option<api::Account>,
    pub balances: Vec<api::Balance>,
}

/// Returns the ledger's account, if it has one, for each account of the chart.
pub async fn load(
    client: &Client,
    chart: &Chart,
    caller: &api::GetCallerResponse,
) -> Result<Vec<Option<ExistingAccount>>, ImportError> {
    let mut numbers = Vec::with_capacity(chart.accounts.len());
    for accounts in chart.accounts.chunks(NAMES_MAX) {
        let names = accounts.iter().map(|account| account.name.to_string()).collect();
        let response = client.get_account_names(api::GetAccountNamesRequest { names, ..Default::default() }).await?;
        if response.accounts.len() != accounts.len() {
            return Err(ClientError::Protocol("the number of accounts does not match the request".to_owned()).into());
        }
        numbers.extend(response.accounts.iter().map(|label| label.account_id));
    }
    let query = async |(wanted, number): (&Account, u64)| {
        if number == 0 {
            return check_number_is_free(client, wanted, caller).await.map(|()| None);
        }
        let mut response = api::GetAccountResponse::default();
        if caller.may_account(api::Role::Reader, number, wanted.name.as_str()) {
            response = client.get_account(api::GetAccountRequest { account_id: number, consistency: None }).await?;
        }
        Ok(Some(ExistingAccount { number, account: response.account, balances: response.balances }))
    };
    futures::stream::iter(chart.accounts.iter().zip(numbers)).map(query).buffered(QUERIES_IN_FLIGHT).try_collect().await
}

async fn check_number_is_free(
    client: &Client,
    new: &Account,
    caller: &api::GetCallerResponse,
) -> Result<(), ImportError> {
    let account_id = new.open.account_id;
    if account_id == 0 || !caller.may(api::Role::Operator, Over::Everything(true)) {
        return Ok(());
    }
    match accounts::get(client, account_id).await? {
        None => Ok(()),
        Some(_) => Err(ImportError::Invalid(format!(
            "{} cannot have the number {account_id}, because another account has it. Nothing was changed",
            new.name
        ))),
    }
}

/// Fails if the accounts file contradicts an existing account. An import never changes an account, so smaller
/// differences are only noted.
pub fn compare(
    chart: &Chart,
    existing: &[Option<ExistingAccount>],
    notes: &mut Vec<String>,
) -> Result<(), ImportError> {
    let mut questions = Vec::new();
    let (mut conflicts, mut incomplete) = (Vec::new(), Vec::new());
    for (wanted, existing) in chart.accounts.iter().zip(existing) {
        let actual = existing.as_ref().and_then(|existing| existing.account.as_ref());
        if let Some(reason) =
            actual.filter(|_| wanted.line.is_none()).and_then(|actual| other_code(&wanted.open, actual))
        {
            let question = Question::new(format!(
                "{} {reason} in the ledger, but another in the journal: rename one",
                wanted.name
            ));
            let question = question.answer(value_option(CODES, "separate"), "to append the new code to each such name");
            questions.push(question.answer("--columns account-code=", "if they are one account"));
        }
        let (Some(line), Some(actual), open) = (wanted.line, actual, &wanted.open) else { continue };
        if let Some(conflict) = conflict(open, actual) {
            conflicts.push(format!("{} (line {line}) {conflict}", wanted.name));
        }
        let has_type = open.r#type() == AccountType::Unspecified || open.r#type == actual.r#type;
        if !has_type || !open.metadata.iter().all(|entry| actual.metadata.contains(entry)) {
            incomplete.push(&wanted.name);
        }
    }
    if !conflicts.is_empty() {
        let text = format!("the accounts file conflicts with existing accounts: {}", conflicts.join("; "));
        return unless_open(Err(ImportError::Invalid(text + ". Nothing was changed")), questions);
    }
    if !incomplete.is_empty() {
        notes.push(format!("existing accounts do not get the file's type or metadata: {}", listed(incomplete, ", ")));
    }
    unless_open(Ok(()), questions)
}

fn conflict(wanted: &api::OpenAccount, actual: &api::Account) -> Option<String> {
    let types = [wanted.r#type(), actual.r#type()];
    if types[0] != types[1] && !types.contains(&AccountType::Unspecified) {
        return Some(format!("has the type {}", enum_name(types[1].as_str_name(), "ACCOUNT_TYPE")));
    }
    if wanted.account_id != 0 && wanted.account_id != actual.account_id {
        return Some(format!("has the number {}", actual.account_id));
    }
    if wanted.issuer && !actual.issuer {
        return Some("is not an issuer, and cannot become one".to_owned());
    }
    other_code(wanted, actual)
}

fn code_in(metadata: &[api::MetadataEntry]) -> Option<String> {
    metadata.iter().find(|it| it.key == CODE_KEY).map(|it| it.value.clone())
}

fn other_code(wanted: &api::OpenAccount, actual: &api::Account) -> Option<String> {
    let (wanted, actual) = code_in(&wanted.metadata).zip(code_in(&actual.metadata))?;
    (wanted != actual).then(|| format!("has the code {actual}"))
}

/// Returns the names of the ledger's accounts whose codes a journal uses.
pub async fn stored_codes(
    client: &Client,
    sheet: &Sheet,
    options: &BooksOptions,
) -> Result<HashMap<String, String>, ImportError> {
    let mut codes = BTreeMap::new();
    for row in &sheet.rows {
        for field in ACCOUNT_FIELDS {
            codes.insert(identifier(sheet.cell(row, field)), "");
        }
        let name = &sheet.cell(row, Field::Account).text;
        codes.entry(identifier(sheet.cell(row, Field::Code))).or_insert(name);
    }
    codes.retain(|code, _| !code.is_empty() && code.len() <= CODE_BYTES_MAX && !code.contains(':'));
    let responses = names_by_code(client, codes.keys().copied().collect()).await?;
    let mut stored = HashMap::new();
    let mut questions = Vec::new();
    for ((code, name), names) in codes.into_iter().zip(responses) {
        // Other books can use the same code, so a name next to the code must match too.
        let meaning = options.reading.meaning(name);
        // A name gets its code only in an import that has several codes for it.
        let suffix = format!(" ({code})");
        let wanted = account_name(meaning.unwrap_or(name));
        let is_wanted = |stored: &&String| stored.trim_end_matches(&suffix).ends_with(wanted.trim_end_matches(&suffix));
        let matches: Vec<&String> = names.iter().filter(is_wanted).collect();
        match (&matches[..], names.first()) {
            ([only], _) => stored.extend([(code.to_owned(), (*only).clone())]),
            ([], Some(_)) if meaning.is_none() => questions.push(rename_question(name, code, &names)),
            ([], _) => {}
            _ => questions
                .push(format!("several accounts have the code {code} ({}): specify --accounts", list(matches)).into()),
        }
    }
    unless_open(Ok(stored), questions)
}

/// Returns the codes of the ledger's accounts whose names a journal uses next to a code.
pub async fn codes_by_name(client: &Client, sheet: &Sheet) -> Result<HashMap<String, String>, ImportError> {
    let coded = sheet.rows.iter().filter(|row| !sheet.cell(row, Field::Code).is_blank());
    let mut names: BTreeSet<String> = coded.map(|row| account_name(&sheet.cell(row, Field::Account).text)).collect();
    names.retain(|name| new_account_name(name, "name").is_ok());
    let query = async |name: String| {
        let request = api::ListNamedAccountsRequest { name_prefix: name.clone(), ..Default::default() };
        let account = client.list(request).await?.into_iter().filter_map(|it| it.account).find(|it| it.name == name);
        Ok::<_, ImportError>(account.and_then(|it| code_in(&it.metadata)).map(|code| (name, code)))
    };
    let codes: Vec<_> = futures::stream::iter(names).map(query).buffered(QUERIES_IN_FLIGHT).try_collect().await?;
    Ok(codes.into_iter().flatten().collect())
}

/// Gives each account of the chart that was renamed since an earlier import its name in the ledger.
pub async fn match_renamed(
    client: &Client,
    chart: &mut Chart,
    options: &BooksOptions,
) -> Result<Vec<Question>, ImportError> {
    let code = |account: &Account| code_in(&account.open.metadata);
    let codes: Vec<_> = chart.accounts.iter().enumerate().filter_map(|(index, it)| Some((index, code(it)?))).collect();
    let responses = names_by_code(client, codes.iter().map(|it| it.1.as_str()).collect()).await?;
    let mut questions = Vec::new();
    for ((index, code), names) in codes.iter().zip(responses) {
        let name = chart.name(*index);
        let is_stored = |name: &str| names.iter().any(|it| it == name);
        match options.reading.meaning(name) {
            _ if names.is_empty() || is_stored(name) => {}
            Some(stored) if is_stored(stored) => chart.rename(*index, stored).map_err(ImportError::Invalid)?,
            Some(own) if own == name => {}
            _ => questions.push(rename_question(name, code, &names)),
        }
    }
    Ok(questions)
}

/// Asks about an account whose code the ledger has under other `names`, of which there is at least one.
fn rename_question(name: &str, code: &str, names: &[String]) -> Question {
    Question::new(format!("{name} has the code {code}, like {} in the ledger", list(names)))
        .answer(value_option(name, &names[0]), "if that account was renamed")
        .answer(value_option(name, name), "if it is another account")
        .assuming(value_option(name, name))
}

/// Returns for each code the names of the ledger's accounts that have it.
async fn names_by_code(client: &Client, codes: Vec<&str>) -> Result<Vec<Vec<String>>, ImportError> {
    let query = async |code: &str| {
        let request = api::ListNamedAccountsRequest {
            metadata_key: CODE_KEY.to_owned(),
            metadata_value: code.to_owned(),
            ..Default::default()
        };
        let accounts = client.list(request).await?.into_iter().filter_map(|it| it.account);
        Ok::<Vec<String>, ImportError>(accounts.map(|it| it.name).filter(|it| !it.is_empty()).collect())
    };
    futures::stream::iter(codes).map(query).buffered(QUERIES_IN_FLIGHT).try_collect().await
}
