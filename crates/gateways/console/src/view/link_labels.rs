//! Puts account names into links.
//!
//! A page links to an account by number and does not need its name: after the page is rendered, [`AccountNames`] fetches
//! the names of all linked accounts at once and puts them into the links.

use std::collections::BTreeSet;

use maud::Html;
use tonic::Status;

use super::accounts;
use crate::api::account_names::AccountNames;
use crate::api::client::ApiClient;

/// The start of a link to an account's page or statement, in rendered HTML. User-supplied text cannot contain it,
/// because `<` and `"` are escaped.
const LINK_START: &str = "<a href=\"/accounts/";

/// Parses the account number that follows [`LINK_START`].
fn leading_number(text: &str) -> Option<u64> {
    text.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok()
}

impl AccountNames {
    /// Fetches the names of the accounts that `bodies` link to.
    ///
    /// # Errors
    /// Returns the API's error if the call fails.
    pub async fn linked_from(client: &ApiClient, bodies: &[&Html]) -> Result<Self, Status> {
        let mut ids = BTreeSet::new();
        for &body in bodies {
            ids.extend(body.clone().into_string().split(LINK_START).skip(1).filter_map(leading_number));
        }
        client.account_names(ids.into_iter().collect()).await
    }

    /// Replaces the number in each [`accounts::link`] with the account's name, if it has one.
    pub fn label_links(&self, body: &Html) -> Html {
        let source = body.clone().into_string();
        let mut pieces = source.split(LINK_START);
        let mut html = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let plain_link =
                leading_number(piece).and_then(|id| Some((id, piece.strip_prefix(&format!("{id}\">{id}</a>"))?)));
            match plain_link {
                Some((id, rest)) => html.extend([accounts::named_link(id, self.get(id)).into_string().as_str(), rest]),
                None => html.extend([LINK_START, piece]),
            }
        }
        Html::from_already_escaped(html)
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
