//! The accounts that a trial balance covers, and the copy of their balances from the live state.

use std::ops::Bound;

use super::rows::check_size;
use crate::auth::authenticate::Caller;
use crate::auth::redact::Viewer;
use crate::errors::ApiError;
use crate::query::accounting::reports::name_at;
use crate::query::readable::prefixes_granted_to;
use crate::reads::Reads;
use counterfoil_core::Ledger;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountId, AccountName, AccountType, AssetId, AssetKind, Sequence};
use counterfoil_proto::convert::request::Consistency;

/// The number of accounts and balances after which one read of the state ends, so that writes wait only briefly.
const CHUNK_ITEMS: usize = 8_192;

/// The accounts that a request selects and that its caller may read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Scope {
    Everything,
    /// The accounts at or below any of the prefixes, and further accounts by number. The parts do not overlap.
    Part {
        prefixes: Vec<AccountName>,
        accounts: Vec<AccountId>,
    },
}

impl Scope {
    /// Returns whether a name is at or below one of the scope's prefixes.
    pub fn has_name(&self, name: &AccountName) -> bool {
        match self {
            Self::Everything => true,
            Self::Part { prefixes, .. } => prefixes.iter().any(|prefix| name.is_within(prefix)),
        }
    }

    /// Returns the accounts at or below `filter` that the caller may read now, based on their names at `pinned`.
    pub fn of(
        ledger: &Ledger,
        caller: &Caller,
        filter: Option<&AccountName>,
        pinned: Sequence,
    ) -> Result<Self, ApiError> {
        if Viewer::of(caller)?.reads_everything() {
            let subtree = |prefix: &AccountName| Self::Part { prefixes: vec![prefix.clone()], accounts: Vec::new() };
            return Ok(filter.map_or(Self::Everything, subtree));
        }
        let granted = caller.name().map(|name| prefixes_granted_to(ledger, name)).unwrap_or_default();
        let narrowed = granted.into_iter().filter_map(|prefix| match filter {
            Some(filter) if filter.is_within(prefix) => Some(filter.clone()),
            Some(filter) if !prefix.is_within(filter) => None,
            _ => Some(prefix.clone()),
        });
        let mut prefixes: Vec<AccountName> = narrowed.collect();
        prefixes.sort();
        prefixes.dedup_by(|inner, outer| inner.is_within(outer));
        let is_further = |id: &AccountId| match name_at(ledger, *id, pinned) {
            None => filter.is_none(),
            Some(name) => {
                let nearest = prefixes[..prefixes.partition_point(|prefix| prefix <= name)].last();
                filter.is_none_or(|filter| name.is_within(filter)) && !nearest.is_some_and(|it| name.is_within(it))
            }
        };
        let granted = caller.name().map(|name| ledger.accounts_granted_to(name)).unwrap_or_default();
        let accounts = granted.into_iter().map(|account| account.id).filter(is_further).collect();
        Ok(Self::Part { prefixes, accounts })
    }
}

/// Balances from the live state, each at least as new as the pinned sequence.
#[derive(Debug, Default)]
pub struct StateCopy {
    pub balances: Vec<Balance>,
    /// For each balance: its account's name at the pinned sequence, and the account's type.
    pub labels: Vec<(Option<AccountName>, Option<AccountType>)>,
}

/// The filters that apply to every copied balance.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Selection {
    pub asset: Option<AssetId>,
    pub pinned: Sequence,
    pub types: Types,
}

/// A selection of account types.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Types {
    All,
    /// Revenue and expense.
    Income,
    Equity,
    /// No type. This selects only the currency balances of named accounts, which an income statement cannot classify.
    /// An account that has neither a name nor a type is not part of the books.
    Missing,
}

impl Selection {
    /// Returns whether accounts of this type are included.
    pub fn has_type(self, kind: Option<AccountType>) -> bool {
        match self.types {
            Types::All => true,
            Types::Income => matches!(kind, Some(AccountType::Revenue | AccountType::Expense)),
            Types::Equity => kind == Some(AccountType::Equity),
            Types::Missing => kind.is_none(),
        }
    }
}

impl StateCopy {
    /// Copies the balances of a scope, in many short reads.
    pub async fn read(reads: &Reads, scope: &Scope, selection: Selection) -> Result<Self, ApiError> {
        let mut copy = Self::default();
        match scope {
            Scope::Everything if matches!(selection.types, Types::Income | Types::Equity) => {
                copy.extend(reads, 0, move |chunk, ledger, from| chunk.add_closable(ledger, from, selection)).await?;
            }
            Scope::Everything => {
                // The name index yields the named accounts in report order, which makes the later sort cheap.
                copy.extend(reads, Bound::Unbounded, move |chunk, ledger, from| {
                    chunk.add_named(ledger, None, from.as_ref(), selection)
                })
                .await?;
                if selection.types == Types::All {
                    copy.extend(reads, 0, move |chunk, ledger, from| chunk.add_unnamed(ledger, from, selection))
                        .await?;
                }
            }
            Scope::Part { prefixes, accounts } => {
                for prefix in prefixes {
                    let prefix = prefix.clone();
                    copy.extend(reads, Bound::Included(prefix.clone()), move |chunk, ledger, from| {
                        chunk.add_named(ledger, Some(&prefix), from.as_ref(), selection)
                    })
                    .await?;
                }
                copy.extend(reads, accounts.clone(), move |chunk, ledger, left| {
                    chunk.add_listed(ledger, left, selection)
                })
                .await?;
            }
        }
        Ok(copy)
    }

    /// Runs `step` on the apply thread until it returns no further cursor, and appends the chunks that it fills.
    async fn extend<C: Send + 'static>(
        &mut self,
        reads: &Reads,
        start: C,
        step: impl Fn(&mut Self, &Ledger, C) -> Option<C> + Clone + Send + 'static,
    ) -> Result<(), ApiError> {
        let mut next = Some(start);
        while let Some(cursor) = next {
            let step = step.clone();
            let read = move |ledger: &Ledger| {
                let mut chunk = Self::default();
                (step(&mut chunk, ledger, cursor), chunk)
            };
            let (cursor, mut chunk) = reads.inspect(Consistency::Stale, read).await?.value;
            self.balances.append(&mut chunk.balances);
            self.labels.append(&mut chunk.labels);
            check_size(self.balances.len())?;
            next = cursor;
        }
        Ok(())
    }

    fn add_named(
        &mut self,
        ledger: &Ledger,
        prefix: Option<&AccountName>,
        from: Bound<&AccountName>,
        selection: Selection,
    ) -> Option<Bound<AccountName>> {
        let named = ledger.named_accounts((from, Bound::Unbounded));
        let within = named.take_while(|(name, _)| prefix.is_none_or(|prefix| name.is_within(prefix)));
        for (visited, (name, account)) in within.enumerate() {
            if visited + self.balances.len() >= CHUNK_ITEMS {
                return Some(Bound::Included(name.clone()));
            }
            if name_at(ledger, account.id, selection.pinned).is_some() {
                self.add_account(ledger, account.id, selection);
            }
        }
        None
    }

    fn add_closable(&mut self, ledger: &Ledger, from: u32, selection: Selection) -> Option<u32> {
        for (visited, (slot, account)) in ledger.closable_accounts(from).enumerate() {
            if visited + self.balances.len() >= CHUNK_ITEMS {
                return Some(slot);
            }
            self.add_account(ledger, account.id, selection);
        }
        None
    }

    fn add_unnamed(&mut self, ledger: &Ledger, from: u32, selection: Selection) -> Option<u32> {
        let end = from.saturating_add(CHUNK_ITEMS as u32);
        let selected = ledger.balances_in(from..end).filter(|it| selection.asset.is_none_or(|asset| asset == it.asset));
        for balance in selected.filter(|balance| name_at(ledger, balance.account, selection.pinned).is_none()) {
            self.add(ledger, balance, selection);
        }
        (end < ledger.balance_count()).then_some(end)
    }

    fn add_listed(
        &mut self,
        ledger: &Ledger,
        mut left: Vec<AccountId>,
        selection: Selection,
    ) -> Option<Vec<AccountId>> {
        let mut visited = 0;
        while visited + self.balances.len() < CHUNK_ITEMS {
            self.add_account(ledger, left.pop()?, selection);
            visited += 1;
        }
        Some(left)
    }

    fn add_account(&mut self, ledger: &Ledger, account: AccountId, selection: Selection) {
        match selection.asset {
            Some(asset) => ledger.balance(account, asset).into_iter().for_each(|it| self.add(ledger, it, selection)),
            None => ledger.balances(account).for_each(|it| self.add(ledger, it, selection)),
        }
    }

    fn add(&mut self, ledger: &Ledger, balance: &Balance, selection: Selection) {
        let kind = ledger.profile(balance.account).and_then(|profile| profile.description.kind);
        if !selection.has_type(kind) {
            return;
        }
        let name = name_at(ledger, balance.account, selection.pinned);
        let is_currency = || ledger.asset(balance.asset).is_some_and(|asset| asset.kind == AssetKind::Currency);
        if selection.types == Types::Missing && !(name.is_some() && is_currency()) {
            return;
        }
        self.labels.push((name.cloned(), kind));
        self.balances.push(*balance);
    }
}
