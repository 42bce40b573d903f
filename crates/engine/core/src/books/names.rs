//! Account names, types and metadata.
//!
//! A name is permanent. Clients can therefore cache names, and a role over a name prefix never loses an account.

use std::collections::BTreeMap;
use std::ops::Bound;

use super::Books;
use super::hooks::BooksHooks;
use super::records::Account;
use crate::base::{Context, LedgerOf, PieceKey, restore_error};
use crate::codec::record;
use crate::command::{AccountDescription, AccountRef, DescribeAccount};
use crate::event::{AccountDescribed, EventBody};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::slot_set::SlotSet;
use crate::state::{RestoreError, Table};
use crate::table::{HashSeed, Index, Slot};
use crate::types::{AccountId, AccountName, AccountType, Sequence};

record! {
    /// An account's description, as stored.
    pub struct Profile {
        /// The name, type and metadata.
        pub description: AccountDescription,
        /// The sequence of the event that named the account, or zero if it has no name.
        pub named_at: Sequence,
        /// The sequence of the last event that described the account.
        pub described_at: Sequence,
    }
}

/// A profile in memory.
#[derive(Debug)]
pub struct ProfileEntry {
    pub profile: Profile,
    /// The slot of its first piece (`base/pieces.rs`).
    pub first_piece: Slot,
}

/// The number of names whose index buckets are prefetched together.
const BATCH_NAMES: usize = 32;

/// The indexes from names to account slots.
#[derive(Debug)]
pub(crate) struct Names {
    /// For exact lookups, in constant time.
    pub hashed: Index,
    /// For lookups by prefix.
    sorted: BTreeMap<AccountName, Slot>,
    /// The revenue, expense and equity accounts. Customers' accounts, which are most, have other types.
    closable: SlotSet,
    by_type: [SlotSet; AccountType::ALL.len()],
    /// The number of accounts when a period was last closed, unless that was below feature level 4.
    pub accounts_at_close: Option<u32>,
    /// The last event that changed the type of a named account, from feature level 4.
    pub last_type_change: Option<Sequence>,
}

impl Names {
    pub fn new(seed: HashSeed) -> Self {
        Self {
            hashed: Index::new(seed),
            sorted: BTreeMap::new(),
            closable: SlotSet::default(),
            by_type: Default::default(),
            accounts_at_close: None,
            last_type_change: None,
        }
    }

    fn set_type(&mut self, slot: Slot, kind: Option<AccountType>, is_member: bool) {
        let Some(kind) = kind else { return };
        self.by_type[usize::from(kind.number()) - 1].set(slot, is_member);
        if kind.is_closable() {
            self.closable.set(slot, is_member);
        }
    }
}

impl<P: BooksHooks> LedgerOf<P> {
    pub(crate) fn describe_account(&mut self, set: &DescribeAccount, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.known_account(set.account)?;
        let entry = &self.books.accounts[slot];
        let current = entry.profile().map(|profile| &profile.description);
        let description = self.changed_description(current, entry.account.issuer, &set.description, cx)?;
        let grouping = current.map_or((&None, None), |current| (&current.name, current.kind));
        if grouping != (&description.name, description.kind) {
            self.check_chart_is_open(slot, cx)?;
        }
        if entry.is_debit_normal && grouping.1 != description.kind {
            self.check_debit_balances(slot, description.kind, cx)?;
        }
        if grouping.0.is_some() && grouping.1 != description.kind && self.has(Rule::TypeChangesNoted) {
            let event = self.next_sequence();
            self.books.names.last_type_change = Some(event);
            self.put_pieces(PieceKey::LastTypeChange(0), Some(&event));
        }
        self.set_description(slot, description, cx);
        Ok(())
    }

    /// Returns whether the type of a named account has changed after an event. Changes below feature level 4 do not count.
    #[must_use]
    pub fn has_type_change_after(&self, event: Sequence) -> bool {
        self.books.names.last_type_change > Some(event)
    }

    /// Validates changes to an account's description, and returns the resulting description.
    pub(super) fn changed_description(
        &self,
        current: Option<&AccountDescription>,
        is_issuer: bool,
        changes: &AccountDescription,
        cx: &Context<'_>,
    ) -> Result<AccountDescription, Rejection> {
        let empty = AccountDescription::default();
        let current = current.unwrap_or(&empty);
        match (&current.name, &changes.name) {
            (Some(name), Some(new)) if name != new => {
                return Err(self.explain_name(Rejection::AccountAlreadyNamed, name, cx));
            }
            (None, Some(new)) if self.books.slot_by_name(new).is_some() => {
                return Err(self.explain_name(Rejection::AccountNameTaken, new, cx));
            }
            _ => {}
        }
        self.check_type(is_issuer, changes)?;
        Ok(AccountDescription {
            name: current.name.as_ref().or(changes.name.as_ref()).cloned(),
            kind: changes.kind.or(current.kind),
            metadata: current.metadata.updated(&changes.metadata).ok_or(Rejection::MetadataAboveMax)?,
        })
    }

    fn check_type(&self, is_issuer: bool, description: &AccountDescription) -> Result<(), Rejection> {
        let is_allowed = is_issuer || !description.is_debit_normal() || self.has(Rule::SeparateIssuers);
        if is_allowed { Ok(()) } else { Err(Rejection::NotAnIssuer) }
    }

    /// Stores a description that [`Self::changed_description`] returned.
    pub(super) fn set_description(&mut self, slot: Slot, description: AccountDescription, cx: &mut Context<'_>) {
        let (account, described_at) = (self.books.accounts[slot].account.id, self.next_sequence());
        let mut named_at = self.books.accounts[slot].profile().map_or(Sequence(0), |profile| profile.named_at);
        if let Some(name) = description.name.as_ref().filter(|_| named_at == Sequence(0)) {
            named_at = described_at;
            self.index_name(name, slot);
        }
        let profile = Profile { description: description.clone(), named_at, described_at };
        self.put_profile(slot, profile);
        if named_at == described_at {
            self.count_named_account(slot);
        }
        self.emit(EventBody::AccountDescribed(Box::new(AccountDescribed { account, description })), cx);
    }

    /// Returns the account's slot. Call [`Self::index_restored_names`] after the last profile.
    pub(super) fn restore_profile(
        &mut self,
        account: AccountId,
        profile: Profile,
        first_piece: Slot,
    ) -> Result<Slot, Rejection> {
        let slot = self.known_account(account)?;
        if self.books.accounts[slot].profile.is_some() {
            return Err(Rejection::AccountAlreadyNamed);
        }
        self.check_type(self.books.accounts[slot].account.issuer, &profile.description)?;
        self.books.set_profile(slot, profile, first_piece);
        Ok(slot)
    }

    fn index_name(&mut self, name: &AccountName, slot: Slot) {
        self.books.names.hashed.insert(name, slot);
        self.books.names.sorted.insert(name.clone(), slot);
        let id = self.books.accounts[slot].account.id;
        P::account_named(self, id, name);
    }

    /// Returns the number of the account that a leg refers to. A number is returned whether or not the account exists.
    pub(crate) fn resolve(&self, account: &AccountRef, cx: &Context<'_>) -> Result<AccountId, Rejection> {
        match account {
            AccountRef::Id(id) => Ok(*id),
            AccountRef::Name(name) => match self.account_by_name(name) {
                Some(account) => Ok(account.id),
                None => Err(self.explain_name(Rejection::UnknownAccount, name, cx)),
            },
        }
    }

    /// Explains a rejection with the account that has a name, or with the name if no account has it.
    #[cold]
    fn explain_name(&self, reason: Rejection, name: &AccountName, cx: &Context<'_>) -> Rejection {
        match self.account_by_name(name) {
            Some(account) => cx.explain(reason, [Figure::Account(account.id)]),
            None => cx.explain(reason, [Figure::UnknownName(name.clone())]),
        }
    }

    /// Returns the account with this name.
    #[must_use]
    pub fn account_by_name(&self, name: &AccountName) -> Option<&Account> {
        self.books.slot_by_name(name).map(|slot| &self.books.accounts[slot].account)
    }

    /// Returns an account's description, if it ever had one set.
    #[must_use]
    pub fn profile(&self, id: AccountId) -> Option<&Profile> {
        self.books.accounts.find(id)?.profile()
    }

    /// Returns an account's name, if it has one.
    #[must_use]
    pub fn account_name(&self, id: AccountId) -> Option<&AccountName> {
        self.profile(id)?.description.name.as_ref()
    }

    /// Returns the revenue, expense and equity accounts with their slots, from a slot on.
    pub fn closable_accounts(&self, from: Slot) -> impl Iterator<Item = (Slot, &Account)> {
        self.books.names.closable.starting_at(from).map(|slot| (slot, &self.books.accounts[slot].account))
    }

    /// Returns the accounts of one type, in creation order.
    pub fn accounts_of_type(&self, kind: AccountType) -> impl Iterator<Item = &Account> {
        self.books.names.by_type[usize::from(kind.number()) - 1]
            .starting_at(0)
            .map(|slot| &self.books.accounts[slot].account)
    }

    /// Returns the accounts whose names are in a range, in name order.
    ///
    /// # Panics
    /// Panics if the range starts after it ends.
    pub fn named_accounts(
        &self,
        names: (Bound<&AccountName>, Bound<&AccountName>),
    ) -> impl DoubleEndedIterator<Item = (&AccountName, &Account)> {
        self.books.names.sorted.range(names).map(|(name, slot)| (name, &self.books.accounts[*slot].account))
    }

    /// Replaces an account's profile.
    fn put_profile(&mut self, owner: Slot, profile: Profile) {
        let entry = &self.books.accounts[owner];
        let first_piece = entry.profile.as_ref().map(|entry| entry.first_piece);
        let first_piece = self.put_profile_pieces(entry.account.id, owner, first_piece, &profile);
        self.books.set_profile(owner, profile, first_piece);
    }
}

impl Books {
    fn set_profile(&mut self, slot: Slot, profile: Profile, first_piece: Slot) {
        let entry = &mut self.accounts[slot];
        self.names.set_type(slot, entry.profile().and_then(|old| old.description.kind), false);
        self.names.set_type(slot, profile.description.kind, true);
        entry.is_debit_normal = profile.description.is_debit_normal();
        entry.profile = Some(Box::new(ProfileEntry { profile, first_piece }));
    }

    /// Builds both indexes in bulk, which is faster than inserting each name and fills the tree's nodes.
    pub(crate) fn index_restored_names(&mut self) -> Result<(), RestoreError> {
        let named: Vec<_> =
            (0..self.accounts.len()).filter_map(|slot| Some((self.name_in(slot)?.clone(), slot))).collect();
        self.names.hashed = Index::with_capacity(self.accounts.seed(), named.len());
        for batch in named.chunks(BATCH_NAMES) {
            batch.iter().for_each(|(name, _)| _ = self.names.hashed.prefetch(name));
            for (name, slot) in batch {
                if self.slot_by_name(name).is_some() {
                    return Err(restore_error(Table::Account, *slot, Rejection::AccountNameTaken.code()));
                }
                self.names.hashed.insert(name, *slot);
            }
        }
        self.names.sorted = named.into_iter().collect();
        Ok(())
    }

    fn slot_by_name(&self, name: &AccountName) -> Option<Slot> {
        self.names.hashed.find(name, |slot| self.name_in(slot) == Some(name))
    }

    /// Returns the name of the account in this slot, if there is one.
    pub(super) fn name_in(&self, slot: Slot) -> Option<&AccountName> {
        self.accounts.get(slot)?.profile()?.description.name.as_ref()
    }
}
