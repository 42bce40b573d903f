//! The candidates of a search for the transactions of a few accounts.
//!
//! Two sources each contain every result. The index lists the matching records of all accounts, and the accounts' chains
//! of postings lead to all their records, including trades and transfers. Either source can be much longer than the other,
//! so a walk takes turns between them, and each turn continues where the previous one ended. A walk therefore costs a small
//! multiple of the shorter source, and a payment needs no index entry for its accounts.
//!
//! The chains miss the legs that post nothing to an account. [`HistoryKey::UnpostedLegsOf`] lists those from feature level
//! 5, so earlier records come only from the first source.

use std::collections::BTreeSet;
use std::ops::{Bound, RangeInclusive};

use super::transactions::leg_changes;
use crate::history::{EventReader, HistoryReader, Keys, ReadFault, Scan};
use crate::limits::LIST_EVENTS_MAX;
use crate::paging::{Cursor, PageQuery};
use crate::query::trail::PostingChain;
use crate::query::walk::{split_after, walk};
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountId, AccountName, Sequence};
use counterfoil_core::{Ledger, Record};
use counterfoil_store::index::{Direction, HistoryKey};

/// The maximum number of accounts plus balances within a prefix. Each costs a seek per turn.
const SEEKS_MAX: usize = 128;
/// The minimum number of candidates per turn.
const TURN_MIN: usize = 32;
/// The further candidates per turn for each seek, so that the seeks do not dominate. The longest turn must be shorter than
/// a step of the search, which visits [`PAGE_SIZE_MAX`](crate::limits::PAGE_SIZE_MAX) candidates.
const TURN_PER_SEEK: usize = 4;

/// The accounts within a name prefix, and their balances.
#[derive(Debug, Default)]
pub(super) struct PrefixAccounts {
    accounts: Vec<AccountId>,
    balances: Vec<Balance>,
}

impl PrefixAccounts {
    /// Returns `None` if the prefix has too many accounts or balances.
    pub fn of(ledger: &Ledger, prefix: &AccountName) -> Option<Self> {
        let mut found = Self::default();
        let named = ledger.named_accounts((Bound::Included(prefix), Bound::Unbounded));
        for (_, account) in named.take_while(|(name, _)| name.is_within(prefix)) {
            found.accounts.push(account.id);
            found.balances.extend(ledger.balances(account.id).take(SEEKS_MAX).copied());
            if found.seeks() > SEEKS_MAX {
                return None;
            }
        }
        Some(found)
    }

    /// Returns whether a record changes a leg of one of the accounts.
    pub fn has_leg_in(&self, record: &Record) -> bool {
        leg_changes(record).any(|leg| self.accounts.contains(&leg.debit) || self.accounts.contains(&leg.credit))
    }

    /// Like [`walk`], but may skip records without a leg of these accounts, and may visit records that the keys do not
    /// list. Adds the number of events that it reads to `scanned`, and ends early if that reaches the limit of a list.
    pub fn walk(
        &self,
        reading: &HistoryReader,
        keys: Keys,
        page: &PageQuery,
        range: RangeInclusive<Sequence>,
        scanned: &mut usize,
        visit: impl FnMut(Sequence) -> Result<bool, ReadFault>,
    ) -> Result<Option<Cursor>, ReadFault> {
        let mut from_start = *page;
        from_start.after = None;
        let events = EventReader::new(reading);
        let mut turns = Turns { prefix: self, keys, page: from_start, events, reached: None, visit };
        let mut end = None;
        // A turn on the local disk must not depend on the archive.
        for (_, part) in split_after(page, range, Sequence(reading.first_local().0 - 1))? {
            let is_complete = match turns.walk(part) {
                Err(fault) if reading.tolerates(&fault) && turns.reached.is_some() => false,
                walked => walked?,
            };
            if !is_complete {
                end = turns.reached;
                break;
            }
        }
        *scanned += turns.events.events_read();
        Ok(end)
    }

    fn seeks(&self) -> usize {
        self.accounts.len() + self.balances.len()
    }

    /// Returns the number of candidates per turn.
    fn turn(&self) -> usize {
        TURN_MIN + TURN_PER_SEEK * self.seeks()
    }

    /// Returns one turn of the accounts' events in a range, in the list's order. Fewer events mean that there are no more.
    fn nearest_events(
        &self,
        events: &mut EventReader<'_>,
        range: &RangeInclusive<Sequence>,
        descending: bool,
    ) -> Result<Vec<Sequence>, ReadFault> {
        let (first, last, turn) = (*range.start(), *range.end(), self.turn());
        // `heads` has the next event of each chain, with the chain's index.
        let (mut chains, mut heads) = (Vec::new(), BTreeSet::new());
        for (index, balance) in self.balances.iter().filter(|balance| balance.last_posting >= first).enumerate() {
            let mut chain = PostingChain::begin(balance, if descending { last } else { first }, descending, events)?;
            heads.extend(chain.next(events)?.map(|event| (event, index)));
            chains.push(chain);
        }
        let (mut found, mut covered) = (BTreeSet::new(), range.clone());
        loop {
            let head = if descending { heads.pop_last() } else { heads.pop_first() };
            let Some((event, index)) = head.filter(|(event, _)| range.contains(event)) else { break };
            found.insert(event);
            if found.len() == turn {
                covered = if descending { event..=last } else { first..=event };
                break;
            }
            heads.extend(chains[index].next(events)?.map(|event| (event, index)));
        }
        let direction = if descending { Direction::Backward } else { Direction::Forward };
        for account in &self.accounts {
            let unposted =
                Scan::new(events.reading(), HistoryKey::UnpostedLegsOf(*account), covered.clone(), direction);
            for event in unposted.with_step(turn).take(turn) {
                found.insert(event?);
            }
        }
        let found = found.into_iter();
        Ok(if descending { found.rev().take(turn).collect() } else { found.take(turn).collect() })
    }
}

/// A walk in progress.
struct Turns<'a, V> {
    prefix: &'a PrefixAccounts,
    keys: Keys,
    /// The page's size and direction, without its cursor.
    page: PageQuery,
    events: EventReader<'a>,
    /// The position after which the walk continues.
    reached: Option<Cursor>,
    visit: V,
}

impl<V: FnMut(Sequence) -> Result<bool, ReadFault>> Turns<'_, V> {
    /// Visits the candidates in a range, and returns whether it has reached the end. The index has the first turn: it
    /// finishes a short list alone, and it handles a range that starts or ends within a record.
    fn walk(&mut self, range: RangeInclusive<Sequence>) -> Result<bool, ReadFault> {
        let (mut rest, mut boundary) = (range, None);
        while !rest.is_empty() {
            if !self.scan_index(&rest)? {
                return Ok(false);
            }
            rest = self.remainder(&rest);
            if rest.is_empty() {
                break;
            }
            let older = match boundary {
                Some(known) => known,
                None => self.last_below_level_5(&rest)?,
            };
            boundary = Some(older);
            let newer = older.plus(1).max(*rest.start())..=*rest.end();
            if !newer.is_empty() && (self.page.descending || newer == rest) {
                if !self.follow_chains(&newer)? || self.events.events_read() >= LIST_EVENTS_MAX {
                    return Ok(false);
                }
                rest = self.remainder(&rest);
            }
        }
        Ok(true)
    }

    /// Visits one turn of the records under the keys, and returns whether the walk may continue.
    fn scan_index(&mut self, range: &RangeInclusive<Sequence>) -> Result<bool, ReadFault> {
        let (reading, visit, mut left) = (self.events.reading(), &mut self.visit, self.prefix.turn());
        let end = walk(reading, self.keys.clone(), &self.page, range.clone(), |sequence| {
            let has_room = visit(sequence)?;
            left -= usize::from(has_room);
            Ok(has_room && left > 0)
        })?;
        self.reached = Some(end.unwrap_or(self.far_end(range)));
        Ok(end.is_none() || left == 0)
    }

    /// Visits one turn of the accounts' own transactions, and returns whether the walk may continue.
    fn follow_chains(&mut self, range: &RangeInclusive<Sequence>) -> Result<bool, ReadFault> {
        let nearest = self.prefix.nearest_events(&mut self.events, range, self.page.descending)?;
        for event in &nearest {
            let record = self.events.record(*event)?;
            let (start, is_candidate) = (record.sequence, self.prefix.has_leg_in(record));
            let at = Some(Cursor::at(start.0));
            // A record can have several of the events, and can start before the range.
            if start < *range.start() || at == self.reached {
                continue;
            }
            let has_room = !is_candidate || (self.visit)(start)?;
            self.reached = at;
            if !has_room {
                return Ok(false);
            }
        }
        if nearest.len() < self.prefix.turn() {
            self.reached = Some(self.far_end(range));
        }
        Ok(true)
    }

    /// Returns an event after which all records under the keys in a range are from feature level 5. It is a binary search
    /// that probes the start first, because most ranges have no older record.
    fn last_below_level_5(&mut self, range: &RangeInclusive<Sequence>) -> Result<Sequence, ReadFault> {
        let (mut low, mut high) = (range.start().0 - 1, range.end().0);
        let mut probe = low + 1;
        while low < high {
            let (reading, rest) = (self.events.reading(), Sequence(probe)..=Sequence(high));
            let next =
                Scan::new(reading, self.keys.clone(), rest, Direction::Forward).with_step(1).next().transpose()?;
            let origin = next.map(|next| self.events.record(next).map(|record| record.origin)).transpose()?.flatten();
            match next {
                Some(older) if origin.is_none_or(|origin| !origin.has_level_5_keys) => low = older.0,
                _ => high = probe - 1,
            }
            probe = low + (high - low).div_ceil(2);
        }
        Ok(Sequence(low))
    }

    /// Returns the position after all events of a range.
    fn far_end(&self, range: &RangeInclusive<Sequence>) -> Cursor {
        Cursor::at(if self.page.descending { range.start().0 } else { range.end().0 })
    }

    /// Returns the events of a range that the walk has not passed.
    fn remainder(&self, range: &RangeInclusive<Sequence>) -> RangeInclusive<Sequence> {
        match self.reached {
            None => range.clone(),
            Some(at) if self.page.descending => *range.start()..=Sequence(at.key - 1),
            Some(at) => Sequence(at.key + 1)..=*range.end(),
        }
    }
}
