//! Loads the accounts of an import that the ledger already has, and compares them with the accounts file.

use counterfoil_client::api::{self, AccountType};
use counterfoil_client::format::enum_name;
use counterfoil_client::{Client, ClientError};
use futures::{StreamExt as _, TryStreamExt as _};

use super::chart::{Account, CODE_KEY, Chart};
use super::notes::listed;
use super::permissions::Permissions;
use crate::error::ImportError;
use crate::known::QUERIES_IN_FLIGHT;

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
    permissions: &Permissions,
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
            return check_number_is_free(client, wanted, permissions).await.map(|()| None);
        }
        let mut response = api::GetAccountResponse::default();
        if permissions.may_read(&wanted.name, number) {
            response = client.get_account(api::GetAccountRequest { account_id: number, consistency: None }).await?;
        }
        Ok(Some(ExistingAccount { number, account: response.account, balances: response.balances }))
    };
    futures::stream::iter(chart.accounts.iter().zip(numbers)).map(query).buffered(QUERIES_IN_FLIGHT).try_collect().await
}

async fn check_number_is_free(client: &Client, new: &Account, permissions: &Permissions) -> Result<(), ImportError> {
    let account_id = new.open.account_id;
    if account_id == 0 || !permissions.has_everywhere(api::Role::Operator) {
        return Ok(());
    }
    match client.get_account(api::GetAccountRequest { account_id, consistency: None }).await {
        Err(ClientError::Refused(refusal)) if refusal.reason == "NOT_FOUND" => Ok(()),
        Err(error) => Err(error.into()),
        Ok(_) => Err(ImportError::Invalid(format!(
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
    let (mut conflicts, mut incomplete) = (Vec::new(), Vec::new());
    for (wanted, existing) in chart.accounts.iter().zip(existing) {
        let actual = existing.as_ref().and_then(|existing| existing.account.as_ref());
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
        let conflicts = listed(conflicts, "; ");
        return Err(ImportError::Invalid(format!(
            "the accounts file conflicts with existing accounts: {conflicts}. Nothing was changed"
        )));
    }
    if !incomplete.is_empty() {
        notes.push(format!("existing accounts do not get the file's type or metadata: {}", listed(incomplete, ", ")));
    }
    Ok(())
}

fn conflict(wanted: &api::OpenAccount, actual: &api::Account) -> Option<String> {
    let code = |entries: &[api::MetadataEntry]| entries.iter().find(|it| it.key == CODE_KEY).map(|it| it.value.clone());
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
    let (wanted, actual) = code(&wanted.metadata).zip(code(&actual.metadata))?;
    (wanted != actual).then(|| format!("has the code {actual}"))
}
