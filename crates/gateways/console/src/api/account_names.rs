//! Translates between account names and numbers.
//!
//! A page links to an account by number and does not need its name: after the page is rendered, [`AccountNames`] fetches
//! the names of all linked accounts at once and puts them into the links.

use std::collections::{BTreeSet, HashMap};

use counterfoil_proto::v1 as pb;
use maud::{Markup, PreEscaped};
use tonic::{Code, Status};

use super::client::ApiClient;
use crate::pages::accounts;

/// The API's limit on the numbers in one request.
const BATCH_MAX: usize = 1_000;
/// The start of a link to an account's page or statement, in rendered HTML. User-supplied text cannot contain it,
/// because `<` and `"` are escaped.
const LINK_START: &str = "<a href=\"/accounts/";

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
        let found = match self.of(pb::GetAccountNamesRequest { names, consistency, ..Default::default() }).await {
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

/// Parses the account number that follows [`LINK_START`].
fn leading_number(text: &str) -> Option<u64> {
    text.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok()
}

impl AccountNames {
    /// Builds a set of names from `(number, name)` pairs.
    #[cfg(test)]
    pub fn of(names: &[(u64, &str)]) -> Self {
        Self(names.iter().map(|&(id, name)| (id, name.to_owned())).collect())
    }

    /// Fetches the names of the accounts that `bodies` link to.
    ///
    /// # Errors
    /// Returns the API's error if the call fails.
    pub async fn linked_from(client: &ApiClient, bodies: &[&Markup]) -> Result<Self, Status> {
        let mut ids = BTreeSet::new();
        for body in bodies {
            ids.extend(body.0.split(LINK_START).skip(1).filter_map(leading_number));
        }
        client.account_names(ids.into_iter().collect()).await
    }

    /// Returns an account's name, or an empty string if it is unknown.
    pub fn get(&self, id: u64) -> &str {
        self.0.get(&id).map_or("", String::as_str)
    }

    /// Replaces the number in each [`accounts::link`] with the account's name, if it has one.
    pub fn label_links(&self, body: &Markup) -> Markup {
        let mut pieces = body.0.split(LINK_START);
        let mut html = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let plain_link =
                leading_number(piece).and_then(|id| Some((id, piece.strip_prefix(&format!("{id}\">{id}</a>"))?)));
            match plain_link {
                Some((id, rest)) => html.extend([accounts::named_link(id, self.get(id)).0.as_str(), rest]),
                None => html.extend([LINK_START, piece]),
            }
        }
        PreEscaped(html)
    }
}

#[cfg(test)]
mod tests {
    use maud::html;

    use super::*;

    #[test]
    fn only_plain_links_to_named_accounts_are_labelled() {
        let body = html! {
            (accounts::link(7)) (accounts::link(8))
            a href="/accounts/7/statement" { "7" }
            "<a href=\"/accounts/7\">7</a>"
        };
        assert_eq!(
            AccountNames::of(&[(7, "a:<b>")]).label_links(&body).into_string(),
            "<a href=\"/accounts/7\" title=\"Account 7\"><bdi>a:&lt;b&gt;</bdi></a><a href=\"/accounts/8\">8</a>\
             <a href=\"/accounts/7/statement\">7</a>&lt;a href=&quot;/accounts/7&quot;&gt;7&lt;/a&gt;"
        );
    }
}
