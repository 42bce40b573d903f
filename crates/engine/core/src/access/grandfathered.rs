//! The roles that keep their permissions of feature level 3.
//!
//! Level 4 requires further roles to create money (`controls.rs`). An upgrade from below that level to level 5 marks the
//! affected grants as *grandfathered*, which exempts them until they are revoked. Level 6 removes the marks, so this module
//! serves only a ledger at level 5.

use super::hooks::AccessHooks;
use super::records::Grant;
use super::{Access, PrincipalEntry};
use crate::base::LedgerOf;
use crate::event::Right;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountName, Over, Role};

impl Grant {
    /// Returns whether level 4 takes a permission from this grant.
    const fn is_narrowed_by_level_4(&self) -> bool {
        matches!((self.role, self.over), (Role::Planner, _) | (Role::Operator, Over::Prefix(_) | Over::SameAs(_)))
    }
}

impl PrincipalEntry {
    /// Returns the principal's grandfathered roles.
    pub fn grandfathered_roles(&self) -> impl Iterator<Item = Right> + '_ {
        self.grandfathered.iter().map(|&(role, over)| Right { role, over })
    }

    /// Returns whether a grandfathered grant of this principal covers a scope, or a name.
    fn is_grandfathered_for(&self, role: Role, over: Over, name: Option<&AccountName>) -> bool {
        let prefixes = name.into_iter().flat_map(AccountName::prefixes);
        let prefixes = prefixes.filter_map(|prefix| self.prefix_ids.get(prefix.as_str()).copied()).map(Over::Prefix);
        [Over::Everything, over].into_iter().chain(prefixes).any(|over| self.grandfathered.contains(&(role, over)))
    }
}

impl<P: AccessHooks> LedgerOf<P> {
    /// Marks the existing grants, when the feature level is raised.
    pub(crate) fn grandfather_roles(&mut self) {
        let narrowed = self.access.grants.iter().filter(|(_, grant)| grant.is_narrowed_by_level_4());
        for slot in narrowed.map(|(slot, _)| slot).collect::<Vec<Slot>>() {
            self.access.grants[slot].is_grandfathered = true;
            let Grant { principal, role, over, .. } = self.access.grants[slot];
            self.access.principals[principal.0 - 1].grandfathered.insert((role, over));
            self.access.changed.insert(principal);
            self.touch(Table::Grant, slot);
        }
    }

    /// Removes every mark, when the feature level is raised.
    pub(crate) fn end_grandfathering(&mut self) {
        let marked = self.access.grants.iter().filter(|(_, grant)| grant.is_grandfathered);
        for slot in marked.map(|(slot, _)| slot).collect::<Vec<Slot>>() {
            self.access.grants[slot].is_grandfathered = false;
            let principal = self.access.grants[slot].principal;
            self.access.principals[principal.0 - 1].grandfathered.clear();
            self.access.changed.insert(principal);
            self.touch(Table::Grant, slot);
        }
    }

    /// Returns whether a principal has a permission through grandfathered grants alone.
    pub(super) fn is_grandfathered(&self, caller: &PrincipalEntry, right: Right) -> bool {
        let name = if let Over::Account(id) = right.over { self.account_name(id) } else { None };
        self.access
            .grandfathered_holders(caller, right.role)
            .any(|it| it.is_grandfathered_for(right.role, right.over, name))
    }
}

impl Access {
    /// Like [`Self::is_grandfathered`], for the operator role over a name.
    pub(super) fn is_grandfathered_operator(&self, caller: &PrincipalEntry, name: &AccountName) -> bool {
        let mut holders = self.grandfathered_holders(caller, Role::Operator);
        holders.any(|it| it.is_grandfathered_for(Role::Operator, Over::Everything, Some(name)))
    }

    /// Returns a principal, and the groups in which its membership is grandfathered.
    fn grandfathered_holders<'a>(
        &'a self,
        member: &'a PrincipalEntry,
        role: Role,
    ) -> impl Iterator<Item = &'a PrincipalEntry> {
        let groups = member.groups(role).filter(move |id| member.grandfathered.contains(&(role, Over::SameAs(*id))));
        groups.filter_map(|id| self.principal(id)).chain([member])
    }
}
