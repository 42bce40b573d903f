//! Who may do what, as this node has applied it: a copy for whoever answers requests.
//!
//! The apply thread keeps it, so that no request waits for that thread, and what was withdrawn is withdrawn here before
//! anybody learns of it.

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
    known: RwLock<Known>,
    /// What requests are measured by, and each change of anybody's rights.
    measure: watch::Sender<Measure>,
}

/// What requests are measured by.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Measure {
    /// Whether rights are asked for.
    pub asks: bool,
    /// The feature level: what is newer is not taken yet.
    pub level: u32,
    /// Grows whenever anybody's rights change.
    pub changes: u64,
}

impl Default for Measure {
    fn default() -> Self {
        Self { asks: false, level: LEVEL_FIRST, changes: 0 }
    }
}

#[derive(Debug, Default)]
struct Known {
    names: HashMap<PrincipalName, PrincipalId>,
    /// By their numbers, which begin with 1.
    entries: Vec<PrincipalEntry>,
    tokens: HashMap<CommandId, PrincipalId>,
}

impl Known {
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
            // They come in the order of their numbers.
            None => self.entries.push(entry),
        }
    }
}

impl Principals {
    fn known(&self) -> RwLockReadGuard<'_, Known> {
        self.0.known.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes over what has changed in the state.
    pub(crate) fn follow(&self, engine: &mut Engine) {
        let changed = engine.take_changed_principals();
        let (asks, level) = (engine.ledger().asks_for_rights(), engine.ledger().feature_level());
        let now = self.measure();
        if changed.is_empty() && (now.asks, now.level) == (asks, level) {
            return;
        }
        {
            let mut known = self.0.known.write().unwrap_or_else(PoisonError::into_inner);
            changed.into_iter().for_each(|entry| known.put(entry));
        }
        self.0.measure.send_replace(Measure { asks, level, changes: now.changes + 1 });
    }

    /// What requests are measured by now.
    #[must_use]
    pub fn measure(&self) -> Measure {
        *self.0.measure.borrow()
    }

    /// The same, and each change.
    #[must_use]
    pub fn changes(&self) -> watch::Receiver<Measure> {
        self.0.measure.subscribe()
    }

    /// The number of a name; zero when nothing was ever granted to it.
    #[must_use]
    pub fn id_of(&self, name: PrincipalName) -> PrincipalId {
        self.known().names.get(&name).copied().unwrap_or_default()
    }

    /// Who has this number.
    #[must_use]
    pub fn get(&self, id: PrincipalId) -> Option<PrincipalEntry> {
        self.known().get(id).cloned()
    }

    /// Who has the name.
    #[must_use]
    pub fn named(&self, name: PrincipalName) -> Option<PrincipalEntry> {
        self.known().named(name).cloned()
    }

    /// Whether somebody has a right, by a group, too.
    #[must_use]
    pub fn may(&self, name: PrincipalName, right: Right) -> bool {
        let known = self.known();
        known.named(name).is_some_and(|entry| entry.may(right, |id| known.get(id)))
    }

    /// The same by number.
    #[must_use]
    pub fn may_by_id(&self, id: PrincipalId, right: Right) -> bool {
        let known = self.known();
        known.get(id).is_some_and(|entry| entry.may(right, |id| known.get(id)))
    }

    /// Whether somebody has a role over any plant.
    #[must_use]
    pub fn may_in_a_plant(&self, name: PrincipalName, role: Role) -> bool {
        let known = self.known();
        known.named(name).is_some_and(|entry| entry.may_in_a_plant(role, |id| known.get(id)))
    }

    /// Whether somebody has any role, and is not suspended.
    #[must_use]
    pub fn may_anything(&self, name: PrincipalName) -> bool {
        self.known().named(name).is_some_and(|entry| !entry.is_suspended() && entry.roles().next().is_some())
    }

    /// A token, and whom it shows.
    #[must_use]
    pub fn token(&self, id: CommandId) -> Option<(PrincipalName, Token)> {
        let known = self.known();
        let entry = known.get(*known.tokens.get(&id)?)?;
        Some((entry.principal.name, *entry.token(id)?))
    }
}
