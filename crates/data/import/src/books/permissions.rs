//! Evaluates the caller's roles, so that a missing role stops an import before its first command.

use counterfoil_client::Client;
use counterfoil_client::api::{self, Role, right::Over};
use counterfoil_core::types::AccountName;

use crate::error::ImportError;

/// The caller's roles, including those that it has through groups.
#[derive(Debug)]
pub struct Permissions {
    is_enforced: bool,
    grants: Vec<(Role, Scope)>,
}

#[derive(Debug)]
enum Scope {
    Everything,
    Account(u64),
    Prefix(AccountName),
}

impl Permissions {
    pub async fn load(client: &Client) -> Result<Self, ImportError> {
        Ok(Self::of(&client.get_caller(api::GetCallerRequest {}).await?))
    }

    fn of(caller: &api::GetCallerResponse) -> Self {
        let grant = |right: &api::Right| {
            let scope = match right.over? {
                Over::Everything(_) => Scope::Everything,
                Over::AccountId(id) => Scope::Account(id),
                Over::PrefixId(id) => {
                    let prefix = caller.prefixes.iter().find(|prefix| prefix.prefix_id == id)?;
                    Scope::Prefix(AccountName::new(&prefix.name_prefix)?)
                }
                Over::MarketId(_) | Over::PlantId(_) | Over::SameAsPrincipalId(_) => return None,
            };
            Some((right.role(), scope))
        };
        let grants = caller.rights.iter().chain(&caller.inherited_rights).filter_map(grant).collect();
        Self { is_enforced: caller.enabled, grants }
    }

    pub fn has_everywhere(&self, role: Role) -> bool {
        !self.is_enforced || self.grants.iter().any(|grant| matches!(grant, (it, Scope::Everything) if *it == role))
    }

    /// Returns whether the caller has a role over an account. The number of an account that does not exist is 0.
    pub fn has(&self, role: Role, name: &AccountName, number: u64) -> bool {
        let covers = |scope: &Scope| match scope {
            Scope::Everything => true,
            Scope::Account(id) => *id == number,
            Scope::Prefix(prefix) => name.is_within(prefix),
        };
        !self.is_enforced || self.grants.iter().any(|(granted, scope)| *granted == role && covers(scope))
    }

    /// Returns whether the caller may read an account, which every role over it allows.
    pub fn may_read(&self, name: &AccountName, number: u64) -> bool {
        let roles = [Role::Reader, Role::Trader, Role::Planner, Role::Operator, Role::Administrator, Role::Controller];
        roles.into_iter().any(|role| self.has(role, name, number))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roles_cover_prefixes_and_accounts_directly_or_through_groups() {
        let right = |role: Role, over| api::Right { role: role.into(), over: Some(over) };
        let permissions = Permissions::of(&api::GetCallerResponse {
            enabled: true,
            rights: vec![right(Role::Operator, Over::PrefixId(1))],
            inherited_rights: vec![right(Role::Trader, Over::AccountId(7))],
            prefixes: vec![api::NamePrefix { prefix_id: 1, name_prefix: "shop".to_owned() }],
            ..api::GetCallerResponse::default()
        });
        let [inside, outside] = ["shop:cash", "shopping"].map(|name| AccountName::new(name).expect("a valid name"));
        assert!(permissions.has(Role::Operator, &inside, 0) && !permissions.has(Role::Operator, &outside, 0));
        assert!(permissions.has(Role::Trader, &outside, 7) && !permissions.has(Role::Trader, &inside, 8));
        assert!(permissions.may_read(&inside, 8) && !permissions.may_read(&outside, 8));
        assert!(!permissions.has_everywhere(Role::Operator));
    }
}
