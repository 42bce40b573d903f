//! The user's permissions, derived from `GetCaller`.
//!
//! Pages use them to omit tabs, links and optional requests that the API would deny, because each denial adds an entry
//! to the audit trail. They never grant anything: the API authorizes every request.

use counterfoil_proto::v1 as pb;
use maud::{Markup, PreEscaped};
use pb::Role;
use pb::right::Over;

use super::page::Viewer;
use crate::api::account_names::AccountNames;

/// The start of a link in rendered HTML. User-supplied text cannot contain it, because `<` and `"` are escaped.
const LINK_START: &str = "<a href=\"";

impl Viewer {
    /// Returns whether the user has `role` over `scope`.
    pub fn may(&self, role: Role, scope: Over) -> bool {
        self.caller.may(role, scope)
    }

    /// Returns whether the user may read everything.
    pub fn reads_all(&self) -> bool {
        self.may(Role::Reader, Over::Everything(true))
    }

    /// Returns whether the user may read an account. `name` is empty if the account has none.
    pub fn reads_account(&self, id: u64, name: &str) -> bool {
        self.caller.may_account(Role::Reader, id, name)
    }

    /// Returns whether the user has a role over at least one account or name prefix.
    fn reads_any_account(&self) -> bool {
        let mut rights = self.caller.rights.iter().chain(&self.caller.inherited_rights);
        self.reads_all() || rights.any(|right| matches!(right.over, Some(Over::AccountId(_) | Over::PrefixId(_))))
    }

    /// Returns whether the user may read a market's book, trades and statistics.
    pub fn reads_market(&self, id: u32) -> bool {
        self.may(Role::Reader, Over::MarketId(id))
    }

    /// Returns whether the user gets the order form of a market.
    pub fn trades_in(&self, market_id: u32) -> bool {
        if self.caller.enabled {
            self.may(Role::Trader, Over::MarketId(market_id))
        } else {
            !self.demo_accounts.is_empty()
        }
    }

    /// Returns whether the user may manage an account's orders in the console. `name` is empty if the account has none.
    pub fn trades_for(&self, id: u64, name: &str) -> bool {
        if self.caller.enabled {
            self.caller.may_account(Role::Trader, id, name)
        } else {
            self.demo_accounts.contains(&id)
        }
    }

    /// Returns whether the user may read at least one plant, and therefore the data that all plants share.
    pub fn reads_any_plant(&self) -> bool {
        self.caller.reads_any_plant()
    }

    /// Returns whether access control is enabled and the user may manage it.
    pub fn administers(&self) -> bool {
        self.caller.enabled && self.may(Role::Administrator, Over::Everything(true))
    }

    /// Returns whether the user may open the page at a local URL. `names` has the name of the account in the URL.
    pub fn may_open(&self, url: &str, names: &AccountNames) -> bool {
        let path = url.split(['?', '#']).next().unwrap_or_default();
        let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).collect();
        match parts[..] {
            ["accounts", id, ..] => id.parse().is_ok_and(|id| self.reads_account(id, names.get(id))),
            ["reports"] => self.reads_any_account(),
            ["markets", id] => id.parse().is_ok_and(|id| self.reads_market(id)),
            ["plants", id] => id.parse().is_ok_and(|id| self.may(Role::Reader, Over::PlantId(id))),
            ["production" | "plans" | "work-orders", ..] => self.reads_any_plant(),
            ["lots" | "backups", ..] => self.reads_all(),
            ["audit"] => self.caller.enabled && self.reads_all(),
            ["principals"] => self.administers(),
            _ => true,
        }
    }

    /// Removes the `href` of each link that the user may not open, which leaves the link's text.
    pub fn without_forbidden_links(&self, body: &Markup, names: &AccountNames) -> Markup {
        let mut pieces = body.0.split(LINK_START);
        let mut html = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            match piece.split_once('"') {
                Some((url, rest)) if !self.may_open(url, names) => html.extend(["<a", rest]),
                _ => html.extend([LINK_START, piece]),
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
    fn a_prefix_role_opens_the_accounts_below_the_prefix() {
        let rights = vec![pb::Right { role: Role::Reader.into(), over: Some(Over::PrefixId(1)) }];
        let prefixes = vec![pb::NamePrefix { prefix_id: 1, name_prefix: "shops".to_owned() }];
        let caller = pb::GetCallerResponse { enabled: true, rights, prefixes, ..Default::default() };
        let (viewer, names) =
            (Viewer { caller, ..Viewer::default() }, AccountNames::of(&[(7, "shops:a"), (8, "shopsx")]));
        let urls = ["/accounts/7/statement", "/reports", "/accounts/8", "/accounts/9/statement.csv"];
        assert_eq!(urls.map(|url| viewer.may_open(url, &names)), [true, true, false, false]);
    }

    #[test]
    fn forbidden_link_becomes_text() {
        let rights = vec![pb::Right { role: Role::Trader.into(), over: Some(Over::AccountId(7)) }];
        let caller = pb::GetCallerResponse { enabled: true, rights, ..Default::default() };
        let viewer = Viewer { caller, ..Viewer::default() };
        let body = html! {
            a href="/accounts/7?orders=all#orders" { "<a href=\"/audit\">" }
            a href="/accounts/8" title="other" { "8" }
        };
        assert_eq!(
            viewer.without_forbidden_links(&body, &AccountNames::default()).into_string(),
            "<a href=\"/accounts/7?orders=all#orders\">&lt;a href=&quot;/audit&quot;&gt;</a><a title=\"other\">8</a>"
        );
    }
}
