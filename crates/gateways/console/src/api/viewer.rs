//! The user's identity and permissions, derived from `GetCaller`.
//!
//! Pages use them to omit tabs, links and optional requests that the API would deny, because each denial adds an entry
//! to the audit trail. They never grant anything: the API authorizes every request.

use counterfoil_machine as machine;
use counterfoil_proto::v1 as pb;
use pb::Role;
use pb::right::Over;

use crate::format::NANOS_PER_MS;

/// The user and the serving node, as shown at the top of every page.
#[derive(Debug, Clone, Default)]
pub struct Viewer {
    /// The serving node's status, including its view of the cluster.
    pub status: pb::GetStatusResponse,
    /// The user's identity and permissions, as reported by the API.
    pub caller: pb::GetCallerResponse,
    /// Whether the user signed in with a token, and can therefore sign out.
    pub has_token: bool,
    /// The accounts that may trade through the console while access control is disabled (`console.demo_accounts`).
    pub demo_accounts: Vec<u64>,
}

impl Viewer {
    /// Returns cluster time in milliseconds since the Unix epoch, or this node's wall clock while that is unknown.
    pub fn now_ms(&self) -> u64 {
        let known = self.status.clock.filter(|clock| clock.time != 0);
        known.map_or_else(machine::unix_ms, |clock| clock.time / NANOS_PER_MS)
    }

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
    pub fn reads_any_account(&self) -> bool {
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
}
