//! Links to accounts and name prefixes.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use crate::format::describe;
use crate::http::query::Query;

/// The placeholder text of an account field.
pub const ACCOUNT_HINT: &str = "Name or number";
/// The character between the segments of a name.
pub const SEPARATOR: char = ':';

/// The maximum number of counterparties listed for a posting or a statement line. The rest are only counted.
const COUNTERPARTIES_SHOWN: usize = 3;

/// Renders the placeholder for a value that the user may not read.
pub fn hidden() -> Html {
    html! {
        span.quiet title="You do not have permission to view this." { "hidden" }
    }
}

/// Renders a link to an account, or a placeholder if the id is 0 (hidden). The finished page shows the account's name
/// instead of its number; see [`super::link_labels`].
pub fn link(id: u64) -> Html {
    named_link(id, "")
}

/// Like [`link`], for an account whose name is already known.
pub fn named_link(id: u64, name: &str) -> Html {
    html! {
        @if id == 0 {
            (hidden())
        } @else if name.is_empty() {
            a href=(format!("/accounts/{id}")) { (id) }
        } @else {
            a href=(format!("/accounts/{id}")) title=(format!("Account {id}")) { bdi { (name) } }
        }
    }
}

/// Renders a link to the tree of the accounts at or below `prefix`.
pub fn prefix_link(prefix: &str, label: &str) -> Html {
    html! {
        a href=(Query::default().with("/accounts", "prefix", prefix)) { bdi { (label) } }
    }
}

/// Returns each prefix of a name, shortest first, paired with the prefix's last segment: `a:b` gives `(a, a)` and
/// `(a:b, b)`.
pub fn prefixes(name: &str) -> impl Iterator<Item = (&str, &str)> {
    let ends = name.match_indices(SEPARATOR).map(|(end, _)| end).chain([name.len()]);
    ends.map(|end| &name[..end]).zip(name.split(SEPARATOR))
}

/// Renders links to the account list and to each prefix of `name`.
pub fn breadcrumbs(name: &str) -> Html {
    html! {
        nav.breadcrumbs aria-label="Name prefixes" {
            a href="/accounts" { "All accounts" }
            @for (prefix, segment) in prefixes(name) { " › " (prefix_link(prefix, segment)) }
        }
    }
}

/// Renders the links to the first few counterparties, and counts the rest.
pub fn counterparties(links: impl ExactSizeIterator<Item = Html>) -> Html {
    let omitted = links.len().saturating_sub(COUNTERPARTIES_SHOWN);
    html! {
        @for (index, link) in links.take(COUNTERPARTIES_SHOWN).enumerate() {
            @if index > 0 { ", " }
            (link)
        }
        @if omitted > 0 { " and " (omitted) " more" }
    }
}

pub fn state(account: &pb::Account) -> Html {
    let is_active = account.state == pb::AccountState::Active as i32;
    html! {
        span.tag.bad[!is_active] { (describe!(pb::AccountState, "ACCOUNT_STATE", account.state)) }
    }
}
