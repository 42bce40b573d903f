//! Encodes the access control state as records, and restores it from them.

use super::PrincipalEntry;
use super::records::{Grant, Principal, Token};
use crate::ledger::Ledger;
use crate::ledger::persist::{dense, in_order, put, read_into, restore_error};
use crate::ledger::slots::Slab;
use crate::state::{RecordKey, RestoreError, Table};
use crate::table::Slot;
use crate::types::Over;

/// The decoded records, grouped by table.
#[derive(Default)]
pub struct Rows {
    principals: Vec<(Slot, Principal)>,
    grants: Vec<(Slot, Grant)>,
    tokens: Vec<(Slot, Token)>,
}

impl Rows {
    /// Decodes one record of an access control table.
    pub fn read(&mut self, key: RecordKey, bytes: &[u8]) -> Result<(), RestoreError> {
        match key.table {
            Table::Principal => read_into(&mut self.principals, key, bytes),
            Table::Grant => read_into(&mut self.grants, key, bytes),
            Table::Token => read_into(&mut self.tokens, key, bytes),
            table => Err(restore_error(table, key.slot, "not an access control record")),
        }
    }
}

impl Ledger {
    /// Appends the encoding of an access control record. Appends nothing if the slot is empty.
    pub(crate) fn encode_access(&self, RecordKey { table, slot }: RecordKey, out: &mut Vec<u8>) {
        match table {
            Table::Principal => put(self.access.principals.get(slot).map(|entry| &entry.principal), out),
            Table::Grant => put(self.access.grants.get(slot), out),
            Table::Token => put(self.access.tokens.get(slot), out),
            _ => {}
        }
    }

    /// Returns the keys of all access control records.
    pub(crate) fn access_records(&self) -> impl Iterator<Item = RecordKey> {
        let in_table = |table| move |slot| RecordKey { table, slot };
        let grants = self.access.grants.iter().map(|(slot, _)| slot);
        let tokens = self.access.tokens.iter().map(|(slot, _)| slot);
        (0..self.access.principals.len())
            .map(in_table(Table::Principal))
            .chain(grants.map(in_table(Table::Grant)))
            .chain(tokens.map(in_table(Table::Token)))
    }

    pub(crate) fn restore_access(&mut self, rows: Rows) -> Result<(), RestoreError> {
        for (slot, principal) in dense(Table::Principal, rows.principals)? {
            if principal.id.0 != slot + 1 || self.access.principals.slot(principal.name).is_some() {
                return Err(restore_error(Table::Principal, slot, "wrong principal id or duplicate name"));
            }
            self.access.principals.push(PrincipalEntry::new(principal));
            self.access.changed.insert(principal.id);
        }
        let grants = in_order(Table::Grant, rows.grants)?;
        for (slot, grant) in &grants {
            let entry = self.access.principal(grant.principal);
            if entry.is_none_or(|entry| entry.roles.contains_key(&(grant.role, grant.over))) {
                return Err(restore_error(Table::Grant, *slot, "unknown principal or duplicate grant"));
            }
            if matches!(grant.over, Over::Prefix(id) if self.access.prefix(id).is_none()) {
                return Err(restore_error(Table::Grant, *slot, "unknown name prefix"));
            }
            self.access.principals[grant.principal.0 - 1].roles.insert((grant.role, grant.over), *slot);
            if grant.is_grandfathered {
                self.access.principals[grant.principal.0 - 1].grandfathered.insert((grant.role, grant.over));
            }
            self.access.update_prefixes(grant.principal.0 - 1, grant.over);
            self.access.update_administrators(grant.principal.0 - 1);
        }
        self.access.grants = Slab::with_rows(grants.into_iter());
        let tokens = in_order(Table::Token, rows.tokens)?;
        for (slot, token) in &tokens {
            if self.access.principal(token.principal).is_none_or(|entry| entry.tokens.contains_key(&token.id)) {
                return Err(restore_error(Table::Token, *slot, "unknown principal or duplicate token"));
            }
            self.access.principals[token.principal.0 - 1].tokens.insert(token.id, *token);
            self.access.token_slots.insert(token.id, *slot);
        }
        self.access.tokens = Slab::with_rows(tokens.into_iter());
        let is_known = |id| self.access.token_slots.contains_key(id);
        if !self.access.sessions.iter().all(|(token, session)| is_known(token) && is_known(&session.parent)) {
            return Err(restore_error(Table::Token, 0, "the token of a session, or its parent, is missing"));
        }
        Ok(())
    }
}
