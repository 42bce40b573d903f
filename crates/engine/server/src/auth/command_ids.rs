//! Keeps a principal from using up another's command ids, if `server.strict_command_ids` is set.
//!
//! The ids of trading commands are unique per account. All other ids are shared, because any permitted principal can
//! refer to a transfer by its id. A principal with a role over everything may use any of them. Every other principal
//! gets a part of its own, so that the ids that the ledger has stored keep their meaning.

use crate::auth::authenticate::Caller;
use counterfoil_core::event::Right;
use counterfoil_core::types::{Over, PrincipalName, Role};
use counterfoil_proto::convert::Invalid;
use counterfoil_proto::keys::{is_import_key, is_private_to};

/// The shared command ids that a caller may use.
#[derive(Debug, Clone, Copy)]
pub enum SharedIds {
    /// All of them.
    All,
    /// Only those that are private to this principal, and the keys of imports.
    PrivateTo(PrincipalName),
}

impl SharedIds {
    /// Returns the ids that the caller may use with its current roles.
    #[inline]
    #[must_use]
    pub fn of(caller: &Caller) -> Self {
        let Some(name) = caller.has_strict_command_ids().then(|| caller.name()).flatten() else { return Self::All };
        let has_everywhere = |role| caller.principals().may(name, Right { role, over: Over::Everything });
        let is_trusted =
            [Role::Trader, Role::Operator, Role::Planner, Role::Administrator].into_iter().any(has_everywhere);
        if is_trusted { Self::All } else { Self::PrivateTo(name) }
    }

    /// Checks a binary id or a text key.
    ///
    /// # Errors
    /// Returns an error for the field `id` if the caller may not use it.
    #[inline]
    pub fn check(self, id: &[u8]) -> Result<(), Invalid> {
        match self {
            Self::PrivateTo(name) if !is_private_to(id, name.as_str()) && !is_import_key(id) => {
                let message = format!(
                    "must be a text key of the form \"{name}/KEY\", with no slash in KEY, because the cluster sets \
                     \"server.strict_command_ids\". If you sent this id before, check its result first"
                );
                Err(Invalid::not_allowed("id", &message))
            }
            Self::All | Self::PrivateTo(_) => Ok(()),
        }
    }
}
