//! Follows the chain of a balance's postings from event to event.
//!
//! Each posting points to the previous one, and the balance points to the last. The index has an entry for every eighth
//! posting. The newest postings can therefore be read without a search, and any other posting is reached by walking
//! back from the next index entry after it.

use crate::errors::ApiError;
use crate::history::{EventReader, ReadFault};
use counterfoil_core::event::Posting;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{Amount, Sequence};
use counterfoil_store::index::{Direction, HistoryKey, POSTINGS_APART};

/// The maximum number of index entries that one lookup reads ahead.
const READ_AHEAD_MAX: usize = 64;

/// An iterator over the events that changed one balance, in either direction.
#[derive(Debug)]
pub struct PostingChain {
    balance: Balance,
    backward: bool,
    /// Backward: the last event returned. Forward: the first event not yet searched for.
    at: Sequence,
    /// Forward: events already found, with the next one last.
    found: Vec<Sequence>,
    /// Forward: the indexed events at or after `at` that were read ahead, with the next one last.
    indexed: Vec<Sequence>,
    /// Forward: the number of index entries for the next lookup. It doubles with each lookup, so that a short page
    /// reads few entries and a long page needs few lookups.
    read_ahead: usize,
    begun: bool,
}

impl PostingChain {
    /// Returns whether iteration from `from` needs no index seek, because the balance's `last_posting` is enough to
    /// show where the iteration starts or that it yields nothing.
    #[must_use]
    pub fn needs_no_seek(balance: &Balance, from: Sequence, backward: bool) -> bool {
        let has_no_later_posting = if backward { balance.last_posting <= from } else { balance.last_posting < from };
        has_no_later_posting || balance.postings == 1
    }

    /// Starts iterating over this balance's events from `from`, in either direction, up to its last posting.
    ///
    /// # Errors
    /// Returns an error if the index or the journal cannot be read.
    pub fn begin(
        balance: &Balance,
        from: Sequence,
        backward: bool,
        events: &mut EventReader<'_>,
    ) -> Result<Self, ReadFault> {
        let mut trail = Self {
            balance: *balance,
            backward,
            at: from,
            found: Vec::new(),
            indexed: Vec::new(),
            read_ahead: 1,
            begun: false,
        };
        if balance.postings == 1 {
            let last = balance.last_posting;
            match backward {
                true => trail.at = if last <= from { last } else { Sequence(0) },
                false if last >= from => (trail.found, trail.at) = (vec![last], last.plus(1)),
                false => {}
            }
        } else if backward {
            trail.at = trail.next_indexed(from, events)?;
            while trail.at > from {
                trail.at = trail.before(trail.at, events)?;
            }
        }
        Ok(trail)
    }

    /// Returns the next event, or `None` at the end.
    ///
    /// # Errors
    /// Same as [`Self::begin`].
    pub fn next(&mut self, events: &mut EventReader<'_>) -> Result<Option<Sequence>, ReadFault> {
        if !self.backward {
            if self.found.is_empty() && self.at <= self.balance.last_posting {
                self.find_forward(events)?;
            }
            return Ok(self.found.pop());
        }
        if std::mem::replace(&mut self.begun, true) && self.at > Sequence(0) {
            let first = self.balance.postings == 1;
            self.at = if first { Sequence(0) } else { self.before(self.at, events)? };
        }
        Ok(Some(self.at).filter(|event| *event > Sequence(0)))
    }

    /// Returns a balance as it was after event `at`, or `None` if it had no posting by then. The result is derived from
    /// the first posting after `at`, because the last posting before `at` may be very old, and therefore archived.
    ///
    /// # Errors
    /// Same as [`Self::begin`].
    pub fn balance_at(
        today: &Balance,
        at: Sequence,
        events: &mut EventReader<'_>,
    ) -> Result<Option<Balance>, ReadFault> {
        if today.last_posting <= at || at == Sequence(0) {
            return Ok((today.postings > 0 && today.last_posting <= at).then_some(*today));
        }
        let mut chain = Self::begin(today, at.plus(1), false, events)?;
        let next = chain.next(events)?.ok_or(ApiError::Faulty)?;
        let first = chain.first_posting(next, events)?;
        let (posted, reserved) = (Amount(first.posted.0 - first.amount.0), Amount(first.reserved.0 - first.hold.0));
        Ok((first.number > 1).then_some(Balance { posted, reserved, postings: first.number - 1, ..*today }))
    }

    /// Returns whether a posting belongs to this balance.
    pub fn contains_posting(&self, posting: &Posting) -> bool {
        (posting.account, posting.asset) == (self.balance.account, self.balance.asset)
    }

    fn find_forward(&mut self, events: &mut EventReader<'_>) -> Result<(), ReadFault> {
        // Read ahead only on the local disk, so that no archived volume is fetched before it is needed.
        if self.indexed.is_empty() && self.read_ahead > 1 && self.at >= events.reading().first_local() {
            let Balance { account, asset, last_posting, .. } = self.balance;
            let (index, mark) = (events.reading().index(), HistoryKey::PostingMarks(account, asset));
            self.indexed = index.scan_between(mark, self.at, last_posting, Direction::Forward, self.read_ahead)?;
            self.indexed.reverse();
            if self.indexed.is_empty() {
                self.indexed.push(last_posting);
            }
        }
        let indexed = self.indexed.pop().map_or_else(|| self.next_indexed(self.at, events), Ok)?;
        if self.indexed.is_empty() {
            self.read_ahead = (self.read_ahead * 2).min(READ_AHEAD_MAX);
        }
        let mut event = indexed;
        while event >= self.at && event > Sequence(0) {
            self.found.push(event);
            event = self.before(event, events)?;
        }
        self.at = indexed.plus(1);
        Ok(())
    }

    /// Returns the first indexed event at or after `from`, or the balance's last event if there is none.
    fn next_indexed(&self, from: Sequence, events: &mut EventReader<'_>) -> Result<Sequence, ReadFault> {
        let Balance { account, asset, last_posting, postings, .. } = self.balance;
        if from >= last_posting || postings < POSTINGS_APART {
            return Ok(last_posting);
        }
        let (reading, mark) = (events.reading(), HistoryKey::PostingMarks(account, asset));
        let next_from = |from| reading.first_in(mark, from..=last_posting).map(|next| next.unwrap_or(last_posting));
        let first_local = reading.first_local();
        if from < first_local && first_local <= last_posting {
            // If the balance's first index entry is on the local disk, the archive has no entries for this balance and
            // need not be searched.
            let next = next_from(first_local)?;
            if self.first_posting(next, events)?.number <= POSTINGS_APART {
                return Ok(next);
            }
        }
        next_from(from)
    }

    /// Returns the event of the balance's last posting before `event`, or zero if there is none.
    fn before(&self, event: Sequence, events: &mut EventReader<'_>) -> Result<Sequence, ReadFault> {
        let before = event.0.checked_sub(self.first_posting(event, events)?.back).map(Sequence);
        // A broken chain means that the journal differs from what the ledger wrote.
        Ok(before.filter(|before| *before < event).ok_or(ApiError::Faulty)?)
    }

    /// Returns the balance's first posting in an event of its chain.
    fn first_posting(&self, event: Sequence, events: &mut EventReader<'_>) -> Result<Posting, ReadFault> {
        let (_, _, postings) = events.event(event)?;
        Ok(*postings.iter().find(|posting| self.contains_posting(posting)).ok_or(ApiError::Faulty)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::History;
    use counterfoil_core::types::{AccountId, AssetId};
    use counterfoil_replication::FaultCell;
    use counterfoil_store::engine::{Engine, EngineOptions};

    #[tokio::test]
    async fn chain_start_known_from_the_balance_needs_no_read() {
        let dir = tempfile::tempdir().expect("create a temporary directory");
        let (engine, _) = Engine::open(dir.path(), EngineOptions::default()).expect("open a new store");
        let history = History::new(engine.readers(), 1, FaultCell::default());
        let balance = |postings| Balance {
            account: AccountId(1),
            asset: AssetId(1),
            posted: Amount(5),
            reserved: Amount(0),
            credit_limit: Amount(0),
            allowed: false,
            postings,
            last_posting: Sequence(7),
        };
        // The journal is empty, so any attempt to read an event fails.
        let walk = move |reading: &crate::history::HistoryReader| {
            let mut events = EventReader::new(reading);
            let mut all = |postings, from, backward| {
                let mut trail = PostingChain::begin(&balance(postings), Sequence(from), backward, &mut events)?;
                let first = trail.next(&mut events)?;
                Ok::<_, ReadFault>((first, if postings == 1 { trail.next(&mut events)? } else { None }))
            };
            let once = [all(1, 1, false)?, all(1, 7, false)?, all(1, 8, false)?, all(1, 9, true)?, all(1, 6, true)?];
            Ok((once, [all(3, 8, false)?, all(3, 7, true)?]))
        };
        let (once, often) = history.read(walk).await.expect("no event should be read");
        let (there, none) = ((Some(Sequence(7)), None), (None, None));
        assert_eq!(once, [there, there, none, there, none]);
        assert_eq!(often, [none, there]);
    }
}
