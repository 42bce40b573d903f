//! Keeps a principal from using up another's command ids, while access control is enabled.
//!
//! The ids of trading commands are unique per account. All other ids are shared, because any permitted principal can
//! refer to a transfer by its id. A principal with a role over everything may use any of them. Every other principal
//! may use only its own keys, those of its groups, and ids that cannot be guessed. The ids that the ledger has stored
//! therefore keep their meaning.

use std::time::Duration;

use crate::auth::authenticate::Caller;
use counterfoil_core::event::Right;
use counterfoil_core::types::{Over, PrincipalName, Role};
use counterfoil_proto::convert::Invalid;
use counterfoil_proto::keys::{as_text, is_import_key, is_random_id};
use counterfoil_replication::Principals;

/// The shared command ids that a caller may use.
#[derive(Debug, Clone, Copy)]
pub enum SharedIds {
    /// All of them.
    All,
    /// Only the keys of this principal and of its groups, random ids, and the keys of imports.
    PrivateTo(PrincipalName),
}

impl SharedIds {
    /// Returns the ids that the caller may use with its current roles.
    #[inline]
    #[must_use]
    pub fn of(caller: &Caller) -> Self {
        let Some(name) = caller.name().filter(|_| caller.has_checked_ids()) else { return Self::All };
        let has_everywhere = |role| caller.principals().may(name, Right { role, over: Over::Everything });
        let is_trusted =
            [Role::Trader, Role::Operator, Role::Planner, Role::Administrator].into_iter().any(has_everywhere);
        if is_trusted { Self::All } else { Self::PrivateTo(name) }
    }

    /// Checks a binary id or a text key of `caller`.
    ///
    /// # Errors
    /// Returns an error for the field `id` if the caller may not use it.
    #[inline]
    pub fn check(self, id: &[u8], caller: &Caller) -> Result<(), Invalid> {
        let Self::PrivateTo(name) = self else { return Ok(()) };
        let principals = caller.principals();
        if is_random_id(id, Duration::from_nanos(principals.now().0)) || is_import_key(id) {
            return Ok(());
        }
        let is_own = |key: &str| {
            let owner = owner_of(key, |other| other == name || principals.named(other).is_some());
            owner.is_some_and(|owner| owner == name || acts_for(name, owner, principals))
        };
        let remedy = match as_text(id) {
            Some(key) if is_own(key) => return Ok(()),
            Some(key) if is_own(&format!("{name}/{key}")) => format!("the key \"{name}/{key}\""),
            Some(_) => format!("a key of the form \"{name}/KEY\""),
            None => format!("a random UUID as a text key instead of 16 bytes, or a key of the form \"{name}/KEY\""),
        };
        let message = format!(
            "could be another principal's id: send {remedy}. If you sent this id before, check its result first"
        );
        Err(Invalid::not_allowed("id", &message))
    }
}

/// Returns the principal that owns a key of the form `NAME/...`. A name can have slashes too, so the key belongs to the longest
/// name that `exists`.
fn owner_of(key: &str, exists: impl Fn(PrincipalName) -> bool) -> Option<PrincipalName> {
    key.rmatch_indices('/').filter_map(|(slash, _)| PrincipalName::new(&key[..slash])).find(|name| exists(*name))
}

/// Returns whether a principal has one of a group's roles that can send commands. A tenant's programs share keys this way.
fn acts_for(member: PrincipalName, group: PrincipalName, principals: &Principals) -> bool {
    let over = Over::SameAs(principals.id_of(group));
    principals.named(member).is_some_and(|it| it.roles().any(|right| right.over == over && right.role != Role::Reader))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_belongs_to_at_most_one_principal() {
        const NAMES: [&str; 3] = ["ann", "ann/desk", "an"];
        let owner = |key| owner_of(key, |name| NAMES.contains(&name.as_str()));
        let owners = |key| NAMES.map(|name| owner(key) == PrincipalName::new(name));
        assert_eq!(owners("ann/17"), [true, false, false]);
        assert_eq!(owners("ann/order-17/refund"), [true, false, false]);
        assert_eq!(owners("ann/desk"), [true, false, false]);
        assert_eq!(owners("ann/desk/17"), [false, true, false]);
        for shared in ["order-17", "ann", "bob/ann/17", "/ann/17"] {
            assert_eq!(owners(shared), [false; 3], "{shared}");
        }
    }
}
