//! Translates between account names and numbers. A name is permanent and is never numeric, so a single argument can be
//! either a name or a number without ambiguity.

use std::collections::BTreeSet;

use super::{AccountCache, ID_PREFIX, LookupError, Names, STALE};
use crate::api;
use crate::api::right::Over;

/// The maximum number of names, or of numbers, in one request.
const BATCH_MAX: usize = 1_000;
/// The cache of names is cleared at the next load once it exceeds this many entries. This bounds the memory of a long
/// export or watch.
const CACHED_NAMES_MAX: usize = 100_000;

impl Names {
    /// Returns the number of the account with this name or number. A number is returned without a request, so its
    /// account may not exist.
    pub async fn account(&mut self, key: &str) -> Result<u64, LookupError> {
        self.accounts(&[key]).await.map(|numbers| numbers[0])
    }

    /// Like [`Self::account`], for many accounts with few requests. The numbers are in the order of `keys`.
    pub async fn accounts(&mut self, keys: &[&str]) -> Result<Vec<u64>, LookupError> {
        let keys = keys.iter().map(|key| key.trim());
        let cached = |cache: &AccountCache, key: &str| {
            let number = key.strip_prefix(ID_PREFIX).unwrap_or(key).parse().ok();
            number.or_else(|| cache.numbers.get(key).copied())
        };
        // Try a stale read first. Names never change, so its only possible error is to miss a new name, which the
        // linearizable read then finds.
        for consistency in [STALE, None] {
            let uncached: BTreeSet<&str> = keys.clone().filter(|key| cached(&self.accounts, key).is_none()).collect();
            for batch in Vec::from_iter(uncached).chunks(BATCH_MAX) {
                let names = batch.iter().map(|name| (*name).to_owned()).collect();
                let request = api::GetAccountNamesRequest { names, account_ids: Vec::new(), consistency };
                let labels = self.client.get_account_names(request).await?.accounts;
                for (name, label) in batch.iter().zip(labels).filter(|(_, label)| label.account_id != 0) {
                    self.accounts.numbers.insert((*name).to_owned(), label.account_id);
                    self.add_account_name(label.account_id, &label.name);
                }
            }
        }
        let unknown =
            |key| LookupError::NotFound { message: format!("no such account: {key}"), suggestions: Vec::new() };
        keys.map(|key| cached(&self.accounts, key).ok_or_else(|| unknown(key))).collect()
    }

    /// Fetches the names of these accounts for [`Self::cached_account_name`], with few requests. Names are only for
    /// display, so this cannot fail: after an error, the accounts have no names. The read is stale, so it does not wait
    /// for a quorum. A load may evict the names of earlier loads.
    pub async fn load_account_names(&mut self, ids: impl IntoIterator<Item = u64>) {
        let _ = self.try_load_account_names(ids).await;
    }

    /// Like [`Self::load_account_names`], but returns the error of a failed request.
    pub async fn try_load_account_names(&mut self, ids: impl IntoIterator<Item = u64>) -> Result<(), LookupError> {
        if self.accounts.names.len() > CACHED_NAMES_MAX {
            self.accounts.names.clear();
        }
        let uncached: BTreeSet<u64> =
            ids.into_iter().filter(|id| *id != 0 && !self.accounts.names.contains_key(id)).collect();
        let has_roles = |it: &api::GetCallerResponse| {
            !it.enabled || !(it.suspended || (it.rights.is_empty() && it.provider_groups.is_empty()))
        };
        if uncached.is_empty() || !has_roles(self.caller().await?) {
            return Ok(());
        }
        for batch in Vec::from_iter(uncached).chunks(BATCH_MAX) {
            let request =
                api::GetAccountNamesRequest { names: Vec::new(), account_ids: batch.to_vec(), consistency: STALE };
            let labels = self.client.get_account_names(request).await?.accounts;
            self.accounts.names.extend(batch.iter().copied().zip(labels.into_iter().map(|label| label.name)));
        }
        Ok(())
    }

    /// Returns an account's name without a request. It is empty if the account had no name when it was loaded, or if it
    /// has not been loaded.
    #[must_use]
    pub fn cached_account_name(&self, id: u64) -> &str {
        self.accounts.names.get(&id).map_or("", String::as_str)
    }

    /// Returns an account's name, or an empty string if it has none or the caller may not read it.
    pub async fn account_name(&mut self, id: u64) -> String {
        self.load_account_names([id]).await;
        self.cached_account_name(id).to_owned()
    }

    /// Caches a name that a response or an event contained. An empty name is ignored.
    pub fn add_account_name(&mut self, id: u64, name: &str) {
        if !name.is_empty() {
            self.accounts.names.insert(id, name.to_owned());
        }
    }

    /// Returns whether the caller has a role over an account, its name prefix or everything, and so may read it.
    pub async fn reads_account(&mut self, id: u64) -> bool {
        let Ok(caller) = self.caller().await else { return false };
        if caller.reads(Over::AccountId(id)) {
            return true;
        }
        if caller.suspended || caller.prefixes.is_empty() {
            return false;
        }
        let name = self.account_name(id).await;
        self.caller().await.is_ok_and(|caller| caller.may_account(api::Role::Reader, id, &name))
    }
}
