//! The interface of a read in progress.
//!
//! Every lookup in the index takes a range of events, because a lookup reads each archived volume that its range
//! overlaps until it has a result. Callers narrow the range as far as they can.

use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicUsize, Ordering};

use tokio_util::sync::CancellationToken;

use super::ReadFault;
use counterfoil_core::archive::Volume;
use counterfoil_core::command::CommandKey;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{AccountId, CommandId, MarketId, Sequence, Timestamp};
use counterfoil_core::{Ledger, Record};
use counterfoil_store::StoreError;
use counterfoil_store::candles::RecentCandles;
use counterfoil_store::engine::Readers;
use counterfoil_store::index::{Direction, HistoryKey, IndexReader};
use counterfoil_store::order_changes::RecentOrderChanges;

/// The position of an account or a market in creation order. It shows which archived volume contains the event that
/// created the account or market.
#[derive(Debug, Clone, Copy)]
pub enum Creation {
    /// An account, with the number of accounts that were created before it.
    Account(u32),
    /// A market, with the number of markets that were created before it.
    Market(u32),
}

impl Creation {
    /// Returns an account's position in creation order.
    #[must_use]
    pub fn of_account(ledger: &Ledger, id: AccountId) -> Self {
        Self::Account(ledger.account_rank(id).unwrap_or_default())
    }

    /// Returns a market's position in creation order.
    #[must_use]
    pub fn of_market(ledger: &Ledger, id: MarketId) -> Self {
        Self::Market(ledger.market_rank(id).unwrap_or_default())
    }
}

/// A history read in progress.
#[derive(Debug)]
pub struct HistoryReader {
    readers: Readers,
    cancel: CancellationToken,
    is_partial: bool,
    events: AtomicUsize,
}

impl HistoryReader {
    pub(super) const fn new(readers: Readers, cancel: CancellationToken, is_partial: bool) -> Self {
        Self { readers, cancel, is_partial, events: AtomicUsize::new(0) }
    }

    /// Checks for cancellation. A long read must call this at every step.
    ///
    /// # Errors
    /// Returns [`ReadFault::Abandoned`] if the caller has stopped waiting.
    pub fn check(&self) -> Result<(), ReadFault> {
        if self.cancel.is_cancelled() { Err(ReadFault::Abandoned) } else { Ok(()) }
    }

    /// Returns whether this is a partial read, which sees only local and cached data.
    /// [`History::read_available`](super::History::read_available) falls back to such a read if the archive is slow or
    /// fails.
    #[must_use]
    pub const fn is_partial(&self) -> bool {
        self.is_partial
    }

    /// Returns whether the read should return its results so far instead of this error. That is the case if a partial
    /// read has reached history that is only in the object store.
    #[must_use]
    pub const fn tolerates(&self, fault: &ReadFault) -> bool {
        self.is_partial && matches!(fault, ReadFault::Store(StoreError::Archive { .. }))
    }

    /// Converts an error that the read [tolerates](Self::tolerates) to `None`.
    ///
    /// # Errors
    /// Returns any other error.
    pub fn optional<T>(&self, result: Result<T, ReadFault>) -> Result<Option<T>, ReadFault> {
        match result {
            Err(fault) if self.tolerates(&fault) => Ok(None),
            result => result.map(Some),
        }
    }

    /// Returns the index.
    #[must_use]
    pub const fn index(&self) -> &IndexReader {
        &self.readers.index
    }

    /// Returns the sum of [`EventReader::events_read`](super::EventReader::events_read) over all event readers of this
    /// read.
    #[must_use]
    pub fn events_read(&self) -> usize {
        self.events.load(Ordering::Relaxed)
    }

    /// Returns the candles of the most recent trades.
    #[must_use]
    pub const fn candles(&self) -> &RecentCandles {
        &self.readers.candles
    }

    /// Returns where orders have recently changed.
    #[must_use]
    pub const fn order_changes(&self) -> &RecentOrderChanges {
        &self.readers.order_changes
    }

    pub(super) fn last_event(&self) -> Sequence {
        self.readers.journal.last().unwrap_or_default()
    }

    /// Returns the first event that is on the node's disk. Earlier events are only in the archive.
    #[must_use]
    pub fn first_local(&self) -> Sequence {
        self.readers.journal.base().last.plus(1)
    }

    /// Returns the volume that contains an event, if the event is archived.
    pub(super) fn volume_of(&self, event: Sequence) -> Option<Volume> {
        let volumes = self.readers.archive.volumes();
        volumes.get(volumes.partition_point(|volume| volume.last < event)).copied()
    }

    /// Returns a lower bound for the event that created an account or a market: the first event after the archived
    /// volumes that are known to end before the creation.
    #[must_use]
    pub fn first_since(&self, creation: Creation) -> Sequence {
        let (Creation::Account(mut earlier) | Creation::Market(mut earlier)) = creation;
        let mut first = Sequence(1);
        for volume in self.readers.archive.volumes().iter() {
            let created = volume.summary.map(|summary| match creation {
                Creation::Account(_) => summary.accounts,
                Creation::Market(_) => summary.markets,
            });
            let Some(rest) = created.and_then(|created| earlier.checked_sub(created)) else { break };
            (earlier, first) = (rest, volume.last.plus(1));
        }
        first
    }

    /// Returns the sequence of the last event before `time`, capped at `last`, or zero if there is no such event.
    ///
    /// # Errors
    /// Returns an error if the journal cannot be read.
    pub fn last_before(&self, time: Timestamp, last: Sequence) -> Result<Sequence, ReadFault> {
        let Some(latest) = time.0.checked_sub(1) else { return Ok(Sequence(0)) };
        Ok(self.readers.journal.sequence_at_time(Timestamp(latest))?.unwrap_or_default().min(last))
    }

    /// Returns consecutive records, starting with the one that contains event `from`. The result is limited to
    /// `records_max` records and `bytes_max` bytes, but the first record is returned even if it is larger.
    ///
    /// # Errors
    /// Returns an error if the journal cannot be read.
    pub fn records(&self, from: Sequence, records_max: usize, bytes_max: usize) -> Result<Vec<Record>, ReadFault> {
        Ok(self.readers.journal.read(from, records_max, bytes_max)?)
    }

    pub(super) fn record_at(&self, event: Sequence) -> Result<Option<Record>, ReadFault> {
        let record = self.readers.journal.record_at(event)?;
        self.events.fetch_add(record.as_ref().map_or(0, |record| record.events.len()), Ordering::Relaxed);
        Ok(record)
    }

    /// Returns the first event in `range` that the index lists under `key`.
    ///
    /// # Errors
    /// Returns an error if the index cannot be read.
    pub fn first_in(&self, key: HistoryKey, range: RangeInclusive<Sequence>) -> Result<Option<Sequence>, ReadFault> {
        Ok(self.index().scan_between(key, *range.start(), *range.end(), Direction::Forward, 1)?.pop())
    }

    /// Returns the last event in `range` that the index lists under `key`.
    ///
    /// # Errors
    /// Returns an error if the index cannot be read.
    pub fn last_in(&self, key: HistoryKey, range: RangeInclusive<Sequence>) -> Result<Option<Sequence>, ReadFault> {
        Ok(self.index().scan_between(key, *range.start(), *range.end(), Direction::Backward, 1)?.pop())
    }

    /// Returns the first event of the command with this id, if that event is after `horizon` and at or before `last`.
    /// `horizon` is the key horizon: the last event whose command id has expired. Some nodes may still store expired
    /// ids, but ignore them so that every node gives the same response.
    ///
    /// # Errors
    /// Returns an error if the index cannot be read.
    pub fn command(&self, key: &CommandKey, horizon: Sequence, last: Sequence) -> Result<Option<Sequence>, ReadFault> {
        Ok(self.index().find(key)?.map(|used| used.sequence).filter(|first| horizon < *first && *first <= last))
    }

    /// Returns the first event of the transfer or transaction that event `at` refers to by its id. The id may have been
    /// forgotten or reused since.
    ///
    /// # Errors
    /// Returns an error if the index cannot be read.
    pub fn transfer_as_of(&self, id: CommandId, at: Sequence) -> Result<Option<Sequence>, ReadFault> {
        Ok(self.index().find_until(&CommandKey::transfer(id), at)?.map(|used| used.sequence))
    }

    /// Returns the last event of the record if `event` changes a transaction, and otherwise `event`. A report must not
    /// show some of a transaction's legs without the others.
    ///
    /// # Errors
    /// Returns an error if the record cannot be read.
    pub fn end_of_transaction(&self, event: Sequence) -> Result<Sequence, ReadFault> {
        let record = self.records(event, 1, usize::MAX)?.into_iter().next();
        let record = record.filter(|record| matches!(record.events[0].body, EventBody::LegChanged(_)));
        Ok(record.map_or(event, |record| record.view().last_sequence()))
    }

    /// Like [`Self::last_in`], for a `key` that lists events of the transfer or transaction `id`. `range` must start at
    /// the event that created that transfer or transaction. Skips the events of later commands that reused the id.
    ///
    /// # Errors
    /// Returns an error if the index cannot be read.
    pub fn last_of_transfer(
        &self,
        key: HistoryKey,
        id: CommandId,
        range: RangeInclusive<Sequence>,
    ) -> Result<Option<Sequence>, ReadFault> {
        let (entered, mut last) = range.into_inner();
        while let Some(event) = self.last_in(key, entered..=last)? {
            match self.transfer_as_of(id, event)?.filter(|reused| *reused > entered) {
                Some(reused) => last = Sequence(reused.0 - 1),
                None => return Ok(Some(event)),
            }
        }
        Ok(None)
    }
}
