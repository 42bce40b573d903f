//! Keeps a principal from using up another's command ids, while access control is enabled.
//!
//! The ids of trading commands are unique per account. All other ids are shared, because any permitted principal can
//! refer to a transfer by its id. A principal with a role over everything may use any of them. Every other principal
//! may use only its own keys and ids that cannot be guessed, so the ids that the ledger has stored keep their meaning.

use std::time::Duration;

use crate::auth::authenticate::Caller;
use counterfoil_core::event::Right;
use counterfoil_core::types::{Over, PrincipalName, Role};
use counterfoil_proto::convert::Invalid;
use counterfoil_proto::keys::{as_text, is_import_key, is_random_id};

/// The shared command ids that a caller may use.
#[derive(Debug, Clone, Copy)]
pub enum SharedIds {
    /// All of them.
    All,
    /// Only this principal's own keys, random ids, and the keys of imports.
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
        let (principals, name) = (caller.principals(), name.as_str());
        if is_random_id(id, Duration::from_nanos(principals.now().0)) || is_import_key(id) {
            return Ok(());
        }
        let exists = |other: &str| PrincipalName::new(other).is_some_and(|other| principals.named(other).is_some());
        let remedy = match as_text(id) {
            Some(key) if is_own_key(key, name, exists) => return Ok(()),
            Some(key) if is_own_key(&format!("{name}/{key}"), name, exists) => format!("the key \"{name}/{key}\""),
            _ => format!("a text key of the form \"{name}/KEY\""),
        };
        let message = format!("could be another principal's id: send {remedy}, or a random UUID as a text key");
        Err(Invalid::not_allowed("id", &message))
    }
}

/// Returns whether a key has the form `NAME/...`. A name can have slashes too, so the key belongs to the longest name that
/// `exists`.
fn is_own_key(key: &str, name: &str, exists: impl Fn(&str) -> bool) -> bool {
    let mut owners = key.match_indices('/').map(|(slash, _)| &key[..slash]).skip_while(|owner| *owner != name);
    owners.next().is_some() && !owners.any(exists)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_belongs_to_at_most_one_principal() {
        const NAMES: [&str; 3] = ["ann", "ann/desk", "an"];
        let owners = |key| NAMES.map(|name| is_own_key(key, name, |other| NAMES.contains(&other)));
        assert_eq!(owners("ann/17"), [true, false, false]);
        assert_eq!(owners("ann/order-17/refund"), [true, false, false]);
        assert_eq!(owners("ann/desk"), [true, false, false]);
        assert_eq!(owners("ann/desk/17"), [false, true, false]);
        for shared in ["order-17", "ann", "bob/ann/17", "/ann/17"] {
            assert_eq!(owners(shared), [false; 3], "{shared}");
        }
    }
}
