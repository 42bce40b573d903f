//! Translates between account names and numbers.

use std::collections::HashMap;

use counterfoil_proto::v1 as pb;
use tonic::{Code, Status};

use super::client::ApiClient;

/// The API's limit on the numbers in one request.
const BATCH_MAX: usize = 1_000;

/// The names of some accounts that the user may read, by number.
#[derive(Debug, Default)]
pub struct AccountNames(HashMap<u64, String>);

impl ApiClient {
    /// Returns the number and name of an account. `text` is either its number or its name. A number is not checked: the
    /// account may not exist, and the returned name is empty unless the user may read the account.
    ///
    /// # Errors
    /// Returns `NOT_FOUND` if no account that the user may know has this name, or the API's error if the call fails.
    pub async fn account(&self, text: &str) -> Result<pb::AccountLabel, Status> {
        if let Ok(account_id) = text.parse() {
            let name = self.account_names(vec![account_id]).await?.get(account_id).to_owned();
            return Ok(pb::AccountLabel { account_id, name });
        }
        let (names, consistency) = (vec![text.to_owned()], self.read_consistency());
        let found = match self.call(pb::GetAccountNamesRequest { names, consistency, ..Default::default() }).await {
            Err(status) if status.code() == Code::InvalidArgument => None,
            response => response?.accounts.pop().filter(|label| label.account_id != 0),
        };
        found.ok_or_else(|| Status::not_found(format!("No account is named \"{text}\".")))
    }

    /// Returns the names of the accounts in `ids`, omitting accounts that the user may not read.
    ///
    /// # Errors
    /// Returns the API's error if the call fails.
    pub async fn account_names(&self, ids: Vec<u64>) -> Result<AccountNames, Status> {
        let ids: Vec<u64> = ids.into_iter().filter(|id| *id != 0).collect();
        let mut names = HashMap::new();
        for batch in ids.chunks(BATCH_MAX) {
            let (account_ids, consistency) = (batch.to_vec(), self.read_consistency());
            let request = pb::GetAccountNamesRequest { account_ids, consistency, ..Default::default() };
            let labels = self.call_optional(request).await?.unwrap_or_default().accounts;
            names.extend(labels.into_iter().filter(|it| !it.name.is_empty()).map(|it| (it.account_id, it.name)));
        }
        Ok(AccountNames(names))
    }
}

impl AccountNames {
    /// Builds a set of names from `(number, name)` pairs.
    #[cfg(test)]
    pub fn of(names: &[(u64, &str)]) -> Self {
        Self(names.iter().map(|&(id, name)| (id, name.to_owned())).collect())
    }

    /// Returns an account's name, or an empty string if it is unknown.
    pub fn get(&self, id: u64) -> &str {
        self.0.get(&id).map_or("", String::as_str)
    }
}
