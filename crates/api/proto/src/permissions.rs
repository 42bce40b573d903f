//! Predicts from a `GetCaller` response whether the caller may make a request.
//!
//! Every denied request is recorded in the audit trail. A tool must therefore check here before an optional lookup,
//! such as fetching a name to display. Otherwise the denied lookup would make a permitted action look like an attempted
//! intrusion.

use crate::v1::right::Over;
use crate::v1::{GetCallerResponse, NamePrefix, Right, Role};
use counterfoil_vocabulary::types::AccountName;

impl GetCallerResponse {
    /// Returns whether the caller has `role` in a scope that satisfies `in_scope`. Every role implies `Reader`.
    fn has_role_where(&self, role: Role, in_scope: impl Fn(Over) -> bool) -> bool {
        let permits = |right: &Right| {
            (role == Role::Reader || right.role() == role)
                && right.over.is_some_and(|over| matches!(over, Over::Everything(_)) || in_scope(over))
        };
        !self.enabled || (!self.suspended && self.rights.iter().chain(&self.inherited_rights).any(permits))
    }

    /// Returns whether the caller has `role` over `scope`, or access control is disabled. Roles over name prefixes do
    /// not count, so use [`Self::may_account`] for an account that may have a name.
    #[must_use]
    pub fn may(&self, role: Role, scope: Over) -> bool {
        self.has_role_where(role, |over| over == scope)
    }

    /// Returns whether the caller has `role` over an account, by its number or through a prefix of its name. Pass an
    /// empty name if the account has none, and the number 0 if only the name is known.
    #[must_use]
    pub fn may_account(&self, role: Role, account_id: u64, name: &str) -> bool {
        let covering = self.prefixes_of(name);
        self.has_role_where(role, |over| match over {
            Over::AccountId(id) => id == account_id,
            Over::PrefixId(id) => covering.contains(&id),
            _ => false,
        })
    }

    /// Returns whether the caller may create money under a name, as a controller or as a grandfathered operator of one of
    /// its prefixes. The arguments are those of [`Self::may_account`].
    #[must_use]
    pub fn controls_account(&self, account_id: u64, name: &str) -> bool {
        let covering = self.prefixes_of(name);
        let is_covering = |right: &Right| {
            right.role() == Role::Operator && matches!(right.over, Some(Over::PrefixId(id)) if covering.contains(&id))
        };
        self.may_account(Role::Controller, account_id, name)
            || (!self.suspended && self.grandfathered_rights.iter().any(is_covering))
    }

    /// Returns the ids of the caller's prefixes that cover a name.
    fn prefixes_of(&self, name: &str) -> Vec<u32> {
        let is_within = |prefix: &NamePrefix| {
            let rest = name.strip_prefix(prefix.name_prefix.as_str());
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(AccountName::SEPARATOR))
        };
        self.prefixes.iter().filter(|it| is_within(it)).map(|it| it.prefix_id).collect()
    }

    /// Returns whether the caller may read `scope`.
    #[must_use]
    pub fn reads(&self, scope: Over) -> bool {
        self.may(Role::Reader, scope)
    }

    /// Returns whether the caller may read at least one plant, and therefore the data that all plants share.
    #[must_use]
    pub fn reads_any_plant(&self) -> bool {
        self.has_role_where(Role::Reader, |over| matches!(over, Over::PlantId(_)))
    }
}
