//! A copy of the applied access control state, for request handlers.
//!
//! The apply thread maintains the copy, so that authorization never waits for that thread. A revocation takes effect in
//! the copy before this node publishes the entry's position or responds to the command.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, OnceLock, PoisonError, RwLock, RwLockReadGuard};

use tokio::sync::watch;

use crate::clock::Clock;
use counterfoil_core::access::records::Token;
use counterfoil_core::access::{ApprovalsSummary, Directory, PrincipalEntry};
use counterfoil_core::command::{RateLimits, SignIn};
use counterfoil_core::event::Right;
use counterfoil_core::rules::LEVEL_FIRST;
use counterfoil_core::types::{AccountId, AccountName, CommandId, PrincipalId, PrincipalName, Role, Timestamp};
use counterfoil_machine as machine;
use counterfoil_store::engine::Engine;

/// All principals of this node's state. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Principals(Arc<PrincipalsInner>);

#[derive(Debug, Default)]
struct PrincipalsInner {
    principal_table: RwLock<PrincipalTable>,
    /// The current policy. Also signals every change of permissions.
    access_policy: watch::Sender<AccessPolicy>,
    clock: OnceLock<Clock>,
    approvals: RwLock<Arc<ApprovalsSummary>>,
}

/// The cluster-wide settings against which requests are checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AccessPolicy {
    /// Whether access control is enabled.
    pub enforced: bool,
    /// The feature level. Requests that need a higher level are not accepted yet.
    pub level: u32,
    /// Whether an approval policy is enabled.
    pub has_approvals: bool,
    /// A counter that increases whenever a principal or another of these fields changes.
    pub changes: u64,
}

impl Default for AccessPolicy {
    fn default() -> Self {
        Self { enforced: false, level: LEVEL_FIRST, has_approvals: false, changes: 0 }
    }
}

#[derive(Debug, Default)]
struct PrincipalTable {
    names: HashMap<PrincipalName, PrincipalId>,
    /// Ordered by principal id. Ids start at 1.
    entries: Vec<PrincipalEntry>,
    tokens: HashMap<CommandId, PrincipalId>,
    /// The people who have signed in, by subject.
    people: HashMap<String, PrincipalId>,
    /// The account names, for checking roles that are granted over a name prefix. Empty until the first such grant.
    /// This is a B-tree because growing a hash map would stall the apply thread.
    account_names: BTreeMap<AccountId, AccountName>,
}

impl Directory for PrincipalTable {
    fn principal(&self, id: PrincipalId) -> Option<&PrincipalEntry> {
        self.get(id)
    }

    fn account_name(&self, id: AccountId) -> Option<&AccountName> {
        self.account_names.get(&id)
    }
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
        if let Some(person) = entry.person() {
            self.people.insert(person.subject.as_str().to_owned(), id);
        }
        match self.entries.get_mut(id.0 as usize - 1) {
            Some(existing) => *existing = entry,
            // New principals arrive in id order.
            None => self.entries.push(entry),
        }
    }
}

impl Principals {
    fn principal_table(&self) -> RwLockReadGuard<'_, PrincipalTable> {
        self.0.principal_table.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Copies the changes from the engine's state.
    pub(crate) fn follow(&self, engine: &mut Engine) {
        let names = engine.take_new_names();
        if !names.is_empty() {
            // Do not notify the subscribers. Naming an account can only add permissions, through a role over a name
            // prefix, so open streams need not be authorized again.
            self.0.principal_table.write().unwrap_or_else(PoisonError::into_inner).account_names.extend(names);
        }
        if let Some(approvals) = engine.take_changed_approvals() {
            *self.0.approvals.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(approvals);
        }
        let has_approvals = engine.ledger().access().approval_policy().is_some();
        let changed = engine.take_changed_principals();
        let (enforced, level) = (engine.ledger().access_control_enabled(), engine.ledger().feature_level());
        let now = self.access_policy();
        if changed.is_empty() && (now.enforced, now.level, now.has_approvals) == (enforced, level, has_approvals) {
            return;
        }
        {
            let mut principal_table = self.0.principal_table.write().unwrap_or_else(PoisonError::into_inner);
            changed.into_iter().for_each(|entry| principal_table.put(entry));
        }
        self.0.access_policy.send_replace(AccessPolicy { enforced, level, has_approvals, changes: now.changes + 1 });
    }

    /// Sets the clock against which the expiry of credentials is checked. Only the first call has an effect.
    pub(crate) fn set_clock(&self, clock: &Clock) {
        let _ = self.0.clock.set(clock.clone());
    }

    /// Returns the current time for checking whether a credential has expired. This is cluster time, or this node's
    /// wall clock if cluster time has never been known.
    #[must_use]
    pub fn now(&self) -> Timestamp {
        self.0.clock.get().map_or_else(|| Timestamp(machine::unix_ns()), Clock::best_effort)
    }

    /// Returns the settings against which requests are currently checked.
    #[must_use]
    pub fn access_policy(&self) -> AccessPolicy {
        *self.0.access_policy.borrow()
    }

    /// Subscribes to changes of the access policy and of permissions.
    #[must_use]
    pub fn changes(&self) -> watch::Receiver<AccessPolicy> {
        self.0.access_policy.subscribe()
    }

    /// Returns the id of the named principal, or zero if it was never granted anything.
    #[must_use]
    pub fn id_of(&self, name: PrincipalName) -> PrincipalId {
        self.principal_table().names.get(&name).copied().unwrap_or_default()
    }

    /// Returns the principal with this id.
    #[must_use]
    pub fn get(&self, id: PrincipalId) -> Option<PrincipalEntry> {
        self.principal_table().get(id).cloned()
    }

    /// Returns the principal with this name.
    #[must_use]
    pub fn named(&self, name: PrincipalName) -> Option<PrincipalEntry> {
        self.principal_table().named(name).cloned()
    }

    /// Returns whether the principal with this name is suspended.
    #[must_use]
    pub fn is_suspended(&self, name: PrincipalName) -> bool {
        self.principal_table().named(name).is_some_and(PrincipalEntry::is_suspended)
    }

    /// Returns what the identity provider last stated about a person, with the name of their principal.
    #[must_use]
    pub fn person(&self, subject: &str) -> Option<SignIn> {
        let principal_table = self.principal_table();
        principal_table.get(*principal_table.people.get(subject)?)?.person().cloned()
    }

    /// Returns whether the principal with this name belongs to a person of the identity provider.
    #[must_use]
    pub fn is_person(&self, name: PrincipalName) -> bool {
        self.principal_table().named(name).is_some_and(|entry| entry.person().is_some())
    }

    /// Returns the approval policy, and what a leader must know about the waiting requests.
    #[must_use]
    pub fn approvals(&self) -> Arc<ApprovalsSummary> {
        self.0.approvals.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns a principal's own rate limits.
    #[must_use]
    pub fn rate_limits(&self, name: PrincipalName) -> RateLimits {
        self.principal_table().named(name).map(|entry| entry.rate_limits).unwrap_or_default()
    }

    /// Returns whether a principal has a permission, directly or through a group.
    #[must_use]
    pub fn may(&self, name: PrincipalName, right: Right) -> bool {
        let principal_table = self.principal_table();
        principal_table.named(name).is_some_and(|entry| entry.may(right, &*principal_table))
    }

    /// Like [`Self::may`], by principal id.
    #[must_use]
    pub fn has_permission_by_id(&self, id: PrincipalId, right: Right) -> bool {
        let principal_table = self.principal_table();
        principal_table.get(id).is_some_and(|entry| entry.may(right, &*principal_table))
    }

    /// Returns whether a principal has `role` for at least one plant.
    #[must_use]
    pub fn has_role_in_any_plant(&self, name: PrincipalName, role: Role) -> bool {
        let principal_table = self.principal_table();
        principal_table.named(name).is_some_and(|entry| entry.has_role_in_any_plant(role, &*principal_table))
    }

    /// Returns whether a principal has `role` for at least one account or name prefix.
    #[must_use]
    pub fn has_role_in_any_account(&self, name: PrincipalName, role: Role) -> bool {
        let principal_table = self.principal_table();
        principal_table.named(name).is_some_and(|entry| entry.has_role_in_any_account(role, &*principal_table))
    }

    /// Returns whether a principal has any role and is not suspended.
    #[must_use]
    pub fn has_any_role(&self, name: PrincipalName) -> bool {
        let principal_table = self.principal_table();
        principal_table.named(name).is_some_and(|entry| entry.has_any_role(&*principal_table))
    }

    /// Returns a token and the name of the principal that it authenticates.
    #[must_use]
    pub fn token(&self, id: CommandId) -> Option<(PrincipalName, Token)> {
        let principal_table = self.principal_table();
        let entry = principal_table.get(*principal_table.tokens.get(&id)?)?;
        Some((entry.principal.name, *entry.token(id)?))
    }
}
