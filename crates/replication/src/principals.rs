//! A copy of the applied access control state, for request handlers.
//!
//! The apply thread maintains the copy, so that authorization never waits for that thread. A revocation takes effect
//! here before any client can learn of it.

use std::collections::HashMap;
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};

use tokio::sync::watch;

use counterfoil_core::access::PrincipalEntry;
use counterfoil_core::access::records::Token;
use counterfoil_core::event::Right;
use counterfoil_core::rules::LEVEL_FIRST;
use counterfoil_core::types::{CommandId, PrincipalId, PrincipalName, Role};
use counterfoil_store::engine::Engine;

/// All principals of this node's state. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Principals(Arc<PrincipalsInner>);

#[derive(Debug, Default)]
struct PrincipalsInner {
    known: RwLock<PrincipalTable>,
    /// The current policy. Also signals every change of permissions.
    measure: watch::Sender<AccessPolicy>,
}

/// The cluster-wide settings against which requests are checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AccessPolicy {
    /// Whether access control is enabled.
    pub asks: bool,
    /// The feature level. Requests that need a higher level are not accepted yet.
    pub level: u32,
    /// A counter that increases whenever any principal's permissions change.
    pub changes: u64,
}

impl Default for AccessPolicy {
    fn default() -> Self {
        Self { asks: false, level: LEVEL_FIRST, changes: 0 }
    }
}

#[derive(Debug, Default)]
struct PrincipalTable {
    names: HashMap<PrincipalName, PrincipalId>,
    /// Ordered by principal id. Ids start at 1.
    entries: Vec<PrincipalEntry>,
    tokens: HashMap<CommandId, PrincipalId>,
}

impl PrincipalTable {
    fn get(&self, id: PrincipalId) -> Option<&PrincipalEntry> {
        self.entries.get(id.0.checked_sub(1)? as usize)
    }

    fn named(&self, name: PrincipalName) -> Option<&PrincipalEntry> {
        self.get(*self.names.get(&name)?)
    }

    fn put(&mut self, entry: PrincipalEntry) {
        let id = entry.principal.id;
        let before: Vec<CommandId> =
            self.get(id).into_iter().flat_map(PrincipalEntry::tokens).map(|it| it.id).collect();
        for token in before {
            self.tokens.remove(&token);
        }
        self.tokens.extend(entry.tokens().map(|token| (token.id, id)));
        self.names.insert(entry.principal.name, id);
        match self.entries.get_mut(id.0 as usize - 1) {
            Some(known) => *known = entry,
            // New principals arrive in id order.
            None => self.entries.push(entry),
        }
    }
}

impl Principals {
    fn known(&self) -> RwLockReadGuard<'_, PrincipalTable> {
        self.0.known.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Copies the changes from the engine's state.
    pub(crate) fn follow(&self, engine: &mut Engine) {
        let changed = engine.take_changed_principals();
        let (asks, level) = (engine.ledger().access_control_enabled(), engine.ledger().feature_level());
        let now = self.measure();
        if changed.is_empty() && (now.asks, now.level) == (asks, level) {
            return;
        }
        {
            let mut known = self.0.known.write().unwrap_or_else(PoisonError::into_inner);
            changed.into_iter().for_each(|entry| known.put(entry));
        }
        self.0.measure.send_replace(AccessPolicy { asks, level, changes: now.changes + 1 });
    }

    /// Returns the settings against which requests are currently checked.
    #[must_use]
    pub fn measure(&self) -> AccessPolicy {
        *self.0.measure.borrow()
    }

    /// Subscribes to changes of those settings and of permissions.
    #[must_use]
    pub fn changes(&self) -> watch::Receiver<AccessPolicy> {
        self.0.measure.subscribe()
    }

    /// Returns the id of the named principal, or zero if it was never granted anything.
    #[must_use]
    pub fn id_of(&self, name: PrincipalName) -> PrincipalId {
        self.known().names.get(&name).copied().unwrap_or_default()
    }

    /// Returns the principal with this id.
    #[must_use]
    pub fn get(&self, id: PrincipalId) -> Option<PrincipalEntry> {
        self.known().get(id).cloned()
    }

    /// Returns the principal with this name.
    #[must_use]
    pub fn named(&self, name: PrincipalName) -> Option<PrincipalEntry> {
        self.known().named(name).cloned()
    }

    /// Returns whether a principal has a permission, directly or through a group.
    #[must_use]
    pub fn may(&self, name: PrincipalName, right: Right) -> bool {
        let known = self.known();
        known.named(name).is_some_and(|entry| entry.may(right, |id| known.get(id)))
    }

    /// Like [`Self::may`], by principal id.
    #[must_use]
    pub fn may_by_id(&self, id: PrincipalId, right: Right) -> bool {
        let known = self.known();
        known.get(id).is_some_and(|entry| entry.may(right, |id| known.get(id)))
    }

    /// Returns whether a principal has `role` for at least one plant.
    #[must_use]
    pub fn has_role_in_any_plant(&self, name: PrincipalName, role: Role) -> bool {
        let known = self.known();
        known.named(name).is_some_and(|entry| entry.has_role_in_any_plant(role, |id| known.get(id)))
    }

    /// Returns whether a principal has any role and is not suspended.
    #[must_use]
    pub fn may_anything(&self, name: PrincipalName) -> bool {
        self.known().named(name).is_some_and(|entry| !entry.is_suspended() && entry.roles().next().is_some())
    }

    /// Returns a token and the name of the principal that it authenticates.
    #[must_use]
    pub fn token(&self, id: CommandId) -> Option<(PrincipalName, Token)> {
        let known = self.known();
        let entry = known.get(*known.tokens.get(&id)?)?;
        Some((entry.principal.name, *entry.token(id)?))
    }
}
