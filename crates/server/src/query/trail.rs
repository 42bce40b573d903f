//! The way through a balance's postings, from event to event.
//!
//! Each posting says where the one before it stands, and the balance where the last one does; the index names
//! every eighth. So the newest postings are read one after the other, without a search, and any other
//! place is found from the next entry of the index behind it.

use crate::errors::Refusal;
use crate::history::{EventReader, ReadFault};
use counterfoil_core::event::Posting;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::Sequence;
use counterfoil_store::index::{Direction, HistoryKey};

/// The events that changed one balance, in order or from the newest on.
#[derive(Debug)]
pub struct Trail {
    balance: Balance,
    backward: bool,
    /// Backward: the event that was given last. Forward: the first event that is still to be looked for.
    at: Sequence,
    /// Forward: events that were found already, the next one last.
    found: Vec<Sequence>,
    begun: bool,
}

impl Trail {
    /// Whether the balance itself says where its events from `from` on begin, in either direction, or that there are none.
    #[must_use]
    pub fn is_known(balance: &Balance, from: Sequence, backward: bool) -> bool {
        let is_behind = if backward { balance.last_posting <= from } else { balance.last_posting < from };
        is_behind || balance.postings == 1
    }

    /// The events of this balance from `from` on, in either direction, up to the balance's last posting.
    ///
    /// # Errors
    /// When index or journal cannot be read.
    pub fn begin(
        balance: &Balance,
        from: Sequence,
        backward: bool,
        events: &mut EventReader<'_>,
    ) -> Result<Self, ReadFault> {
        let mut trail = Self { balance: *balance, backward, at: from, found: Vec::new(), begun: false };
        if balance.postings == 1 {
            let last = balance.last_posting;
            match backward {
                true => trail.at = if last <= from { last } else { Sequence(0) },
                false if last >= from => (trail.found, trail.at) = (vec![last], last.plus(1)),
                false => {}
            }
        } else if backward {
            trail.at = trail.last_known(from, events)?;
            while trail.at > from {
                trail.at = trail.before(trail.at, events)?;
            }
        }
        Ok(trail)
    }

    /// The next event; `None` when there is none any more.
    ///
    /// # Errors
    /// As [`Self::begin`].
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

    /// Whether a posting is one of this balance.
    pub fn is_of(&self, posting: &Posting) -> bool {
        (posting.account, posting.asset) == (self.balance.account, self.balance.asset)
    }

    fn find_forward(&mut self, events: &mut EventReader<'_>) -> Result<(), ReadFault> {
        let known = self.last_known(self.at, events)?;
        let mut event = known;
        while event >= self.at && event > Sequence(0) {
            self.found.push(event);
            event = self.before(event, events)?;
        }
        self.at = known.plus(1);
        Ok(())
    }

    /// The first event from `from` on that can be found without a walk, or the last of all.
    fn last_known(&self, from: Sequence, events: &EventReader<'_>) -> Result<Sequence, ReadFault> {
        let Balance { account, asset, last_posting, .. } = self.balance;
        if from >= last_posting {
            return Ok(last_posting);
        }
        let mark = HistoryKey::PostingMarks(account, asset);
        let next = events.index().scan(mark, from, Direction::Forward, 1)?.pop();
        Ok(next.map_or(last_posting, |next| next.min(last_posting)))
    }

    /// The event of the posting before those of this event; that of number zero when there is none.
    fn before(&self, event: Sequence, events: &mut EventReader<'_>) -> Result<Sequence, ReadFault> {
        let (_, _, postings) = events.event(event)?;
        let first = postings.iter().find(|posting| self.is_of(posting));
        let before = first.and_then(|first| event.0.checked_sub(first.back)).map(Sequence);
        // Where the trail leads nowhere the journal is not what the ledger wrote.
        Ok(before.filter(|before| *before < event).ok_or(Refusal::Faulty)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::History;
    use counterfoil_core::types::{AccountId, Amount, AssetId};
    use counterfoil_replication::FaultCell;
    use counterfoil_store::engine::{Engine, EngineOptions};

    #[tokio::test]
    async fn what_a_balance_says_itself_is_not_looked_for() {
        let folder = tempfile::tempdir().expect("a folder");
        let (engine, _) = Engine::open(folder.path(), EngineOptions::default()).expect("a new store");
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
        // The journal is empty: whoever reads an event of it fails.
        let walk = move |reading: &crate::history::Reading| {
            let mut events = EventReader::new(reading);
            let mut all = |postings, from, backward| {
                let mut trail = Trail::begin(&balance(postings), Sequence(from), backward, &mut events)?;
                let first = trail.next(&mut events)?;
                Ok::<_, ReadFault>((first, if postings == 1 { trail.next(&mut events)? } else { None }))
            };
            let once = [all(1, 1, false)?, all(1, 7, false)?, all(1, 8, false)?, all(1, 9, true)?, all(1, 6, true)?];
            Ok((once, [all(3, 8, false)?, all(3, 7, true)?]))
        };
        let (once, often) = history.read(walk).await.expect("nothing was read");
        let (there, none) = ((Some(Sequence(7)), None), (None, None));
        assert_eq!(once, [there, there, none, there, none]);
        assert_eq!(often, [none, there]);
    }
}
