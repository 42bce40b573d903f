//! Finds the accounts that files name, and creates the accounts of new plants, locations and suppliers.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, api, derived_id};
use counterfoil_vocabulary::types::{AccountName, CommandId};

use crate::apply::identity::{nth_number, was_applied};
use crate::apply::known::{LedgerState, found};
use crate::apply::work::Step;
use crate::base::{ImportError, list};
use crate::interpret::AccountRef;
use crate::notation::alike;

/// The maximum number of accounts in one `GetAccountNames` request.
const LOOKUP_MAX: usize = 1_000;

/// Accounts of one kind, such as a plant's locations.
#[derive(Debug, Default)]
pub struct Directory {
    /// The names by account id. A name is empty if the account has none.
    names: BTreeMap<u64, String>,
    /// The account ids by name.
    ids: BTreeMap<String, u64>,
    /// The account ids by the normalized trailing segments of their names: `works:shelf-a` is also `shelf a`.
    endings: BTreeMap<String, BTreeSet<u64>>,
}

impl Directory {
    /// Loads the names of these accounts.
    pub async fn of(client: &Client, ids: &[u64]) -> Result<Self, ImportError> {
        let mut directory = Self::default();
        ids.iter().for_each(|id| directory.add(*id, ""));
        for ids in ids.chunks(LOOKUP_MAX) {
            let request = api::GetAccountNamesRequest { account_ids: ids.to_vec(), ..Default::default() };
            for (id, label) in ids.iter().zip(client.get_account_names(request).await?.accounts) {
                directory.add(*id, &label.name);
            }
        }
        Ok(directory)
    }

    pub fn add(&mut self, id: u64, name: &str) {
        self.names.insert(id, name.to_owned());
        if name.is_empty() {
            return;
        }
        self.ids.insert(name.to_owned(), id);
        for start in name.match_indices(AccountName::SEPARATOR).map(|(at, _)| at + 1).chain([0]) {
            self.endings.entry(alike(&name[start..])).or_default().insert(id);
        }
    }

    /// Returns the account that a file refers to by its name, its id or the end of its name. Fails if several names
    /// have that ending.
    pub fn find(&self, account: &AccountRef) -> Result<Option<u64>, ImportError> {
        let by_id =
            account.text.parse().ok().filter(|id| self.names.get(id).is_some_and(|it| account.may_be_named(it)));
        if let Some(id) = self.ids.get(account.label()).copied().or(by_id) {
            return Ok(Some(id));
        }
        let Some(ids) = self.endings.get(&alike(account.label())) else { return Ok(None) };
        if ids.len() > 1 {
            let (label, names) = (account.label(), list(ids.iter().map(|id| self.label(*id))));
            return Err(ImportError::Invalid(format!("{label} matches several accounts ({names}): use the full name")));
        }
        Ok(ids.first().copied())
    }

    /// Returns an account's name, or its id if it has none.
    pub fn label(&self, id: u64) -> String {
        self.names.get(&id).filter(|name| !name.is_empty()).cloned().unwrap_or_else(|| id.to_string())
    }
}

/// Returns the id of the account with exactly this name.
pub async fn named(client: &Client, name: &str) -> Result<Option<u64>, ImportError> {
    if !is_name(name) {
        return Ok(None);
    }
    let request = api::GetAccountNamesRequest { names: vec![name.to_owned()], ..Default::default() };
    let accounts = client.get_account_names(request).await?.accounts;
    Ok(accounts.first().map(|label| label.account_id).filter(|id| *id != 0))
}

/// Returns the account with this id, if it exists.
pub async fn get(client: &Client, account_id: u64) -> Result<Option<api::Account>, ImportError> {
    let response = found(client.get_account(api::GetAccountRequest { account_id, consistency: None }).await)?;
    Ok(response.and_then(|response| response.account))
}

fn is_name(text: &str) -> bool {
    AccountName::new(text).is_some() && !text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns the id of the command that creates an account. It is derived, so that an interrupted import can resume.
fn creation(account_id: u64) -> CommandId {
    derived_id(&[b"import account", &account_id.to_le_bytes()])
}

/// Returns the preferred id and the name of the account that an import creates for `label` below `prefix`.
pub fn imported(prefix: &str, label: &str) -> (u64, String) {
    let name = format!("{prefix}:{label}");
    (nth_number(&["account", prefix, &name], 0).into(), name)
}

/// The accounts that an import creates.
#[derive(Debug)]
pub struct NewAccounts {
    /// The accounts of all plants, and the new accounts.
    taken: BTreeSet<u64>,
    pub steps: Vec<Step>,
}

impl NewAccounts {
    pub fn new(known: &LedgerState) -> Self {
        let of_plant = |plant: &api::Plant| {
            let issuers = [plant.production_account_id, plant.scrap_account_id, plant.adjustment_account_id];
            issuers.into_iter().chain(plant.location_ids.clone())
        };
        Self { taken: known.plants.iter().flat_map(of_plant).collect(), steps: Vec::new() }
    }

    /// Returns whether an account belongs to a plant or is new.
    pub fn is_taken(&self, id: u64) -> bool {
        self.taken.contains(&id)
    }

    /// Returns whether an id is unused, or belongs to the same account from an interrupted import.
    async fn is_free(&self, client: &Client, id: u64, name: &str, issuer: bool) -> Result<bool, ImportError> {
        if id == 0 || self.is_taken(id) {
            return Ok(false);
        }
        let Some(account) = get(client, id).await? else { return Ok(true) };
        let is_same = account.name == name && account.issuer == issuer;
        Ok(is_same && was_applied(client, api::CommandScope::Admin, creation(id)).await?)
    }

    /// Adds an account whose id is derived from `purpose`.
    pub async fn derive(
        &mut self,
        client: &Client,
        purpose: [&str; 2],
        name: &str,
        issuer: bool,
    ) -> Result<u64, ImportError> {
        let mut attempt = 0;
        loop {
            let id = u64::from(nth_number(&["account", purpose[0], purpose[1]], attempt));
            if self.is_free(client, id, name, issuer).await? {
                return Ok(self.push(id, name, issuer));
            }
            attempt += 1;
        }
    }

    fn push(&mut self, account_id: u64, name: &str, issuer: bool) -> u64 {
        let body = match name {
            "" => Body::CreateAccount(api::CreateAccount { account_id, issuer, ..Default::default() }),
            _ => {
                Body::OpenAccount(api::OpenAccount { name: name.to_owned(), account_id, issuer, ..Default::default() })
            }
        };
        self.steps.push(Step { about: format!("account {account_id}"), id: creation(account_id), body });
        self.taken.insert(account_id);
        account_id
    }

    /// Adds an account that a file names, and returns its id and name. An account from an export keeps its name, and
    /// its id if that is free. Any other account gets a name below `prefix`.
    pub async fn add(
        &mut self,
        client: &Client,
        account: &AccountRef,
        prefix: &str,
        issuer: bool,
    ) -> Result<(u64, String), ImportError> {
        let label = account.label();
        let fail = |reason: &str| Err(ImportError::Invalid(format!("cannot create an account for {label}: {reason}")));
        let exported = account.exported_name.as_deref();
        if let (Some(name), Ok(id)) = (exported, account.text.parse())
            && (name.is_empty() || is_name(name) && named(client, name).await?.is_none())
            && self.is_free(client, id, name, issuer).await?
        {
            return Ok((self.push(id, name, issuer), name.to_owned()));
        }
        let name = exported.filter(|name| !name.is_empty()).map_or_else(|| imported(prefix, label).1, str::to_owned);
        if !is_name(&name) {
            return fail(&format!(
                "{name:?} is not a valid account name. Change it in the file. A name has at most 256 bytes \
                 and 32 colon-separated segments, has no control characters, and is not only digits. A segment \
                 cannot be empty, or start or end with a space"
            ));
        }
        let id = match named(client, &name).await? {
            None => self.derive(client, [prefix, &name], &name, issuer).await?,
            Some(id) if self.is_free(client, id, &name, issuer).await? => self.push(id, &name, issuer),
            Some(id) => return fail(&format!("account {id} is already named {name}, and is used for something else")),
        };
        Ok((id, name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_account_is_found_by_name_id_or_the_end_of_its_name() {
        let mut directory = Directory::default();
        for (id, name) in [(20, "works:shelf-a"), (21, ""), (22, "works:yard"), (23, "depot:yard")] {
            directory.add(id, name);
        }
        let find = |text: &str, name: Option<&str>| {
            directory.find(&AccountRef { text: text.to_owned(), exported_name: name.map(str::to_owned) })
        };
        let found = ["Shelf A", "21", "depot:yard", "works", "24"].map(|text| find(text, None).expect("unambiguous"));
        assert_eq!(found, [Some(20), Some(21), Some(23), None, None]);
        assert!(find("Yard", None).is_err_and(|error| error.to_string().contains("works:yard, depot:yard")));
        // An export from another cluster can have the same id for a different account.
        assert_eq!(find("20", Some("works:yard")).ok(), Some(Some(22)));
        assert_eq!(find("20", Some("works:cellar")).ok(), Some(None));
    }
}
