//! Dirty tracking: the records that changed since they were last collected.

use super::frozen::Frozen;
use crate::prefetch::prefetch_at;
use crate::slot_set::ones;
use crate::state::{RecordKey, Table};
use crate::table::Slot;

/// The set of changed records.
#[derive(Debug, Default)]
pub struct Changes {
    tables: [Marks; Table::ALL.len()],
    count: usize,
    /// The table at which the next scan starts.
    next: usize,
    /// The copy-on-write view of the records.
    pub frozen: Frozen,
}

/// A two-level bitmap with one bit per slot, and one summary bit per word of slot bits. The summary bits let a scan
/// find a few changed records in a large table quickly.
#[derive(Debug, Default)]
struct Marks {
    slots: Vec<u64>,
    words: Vec<u64>,
    /// The index into `words` at which the next scan starts.
    next: usize,
}

const BITS: usize = u64::BITS as usize;

impl Changes {
    /// Prefetches the record's dirty bit.
    #[inline]
    pub fn prefetch(&self, table: Table, slot: Slot) {
        prefetch_at(&self.tables[usize::from(table.number()) - 1].slots, slot as usize / BITS);
    }

    /// Marks one record as changed; see [`LedgerOf::touch`](super::LedgerOf::touch).
    #[inline]
    pub(crate) fn mark(&mut self, table: Table, slot: Slot) {
        let is_new = self.tables[usize::from(table.number()) - 1].mark(slot as usize);
        self.count += usize::from(is_new);
    }

    /// Returns the number of marked records.
    pub fn count(&self) -> usize {
        self.count
    }

    /// Moves roughly `enough` marked records into `keys`. Scans table by table in slot order, resuming where the last
    /// call stopped and wrapping around.
    pub fn take(&mut self, keys: &mut Vec<RecordKey>, enough: usize) {
        let before = keys.len();
        // Visit the starting table again at the end, to cover its slots before the point where this scan resumed.
        for _ in 0..=Table::ALL.len() {
            let (table, marks) = (Table::ALL[self.next], &mut self.tables[self.next]);
            let key = |slot: usize| RecordKey { table, slot: slot as Slot };
            while keys.len() - before < enough && marks.take(|slot| keys.push(key(slot))) {}
            if keys.len() - before >= enough {
                break;
            }
            self.next = (self.next + 1) % Table::ALL.len();
        }
        self.count -= keys.len() - before;
    }
}

impl Marks {
    /// Marks a slot, and returns whether it was unmarked before.
    #[inline]
    fn mark(&mut self, slot: usize) -> bool {
        let (word, bit) = (slot / BITS, 1 << (slot % BITS));
        if word >= self.slots.len() {
            self.grow_to(word);
        }
        let is_new = self.slots[word] & bit == 0;
        self.slots[word] |= bit;
        self.words[word / BITS] |= 1 << (word % BITS);
        is_new
    }

    #[cold]
    #[inline(never)]
    fn grow_to(&mut self, word: usize) {
        self.slots.resize(word + 1, 0);
        self.words.resize(word / BITS + 1, 0);
    }

    /// Clears the next group of marks, which covers at most 4,096 slots, and passes each slot to `take`. Returns
    /// `false` at the end of the table.
    fn take(&mut self, mut take: impl FnMut(usize)) -> bool {
        while let Some(words) = self.words.get_mut(self.next) {
            let first = self.next * BITS;
            self.next += 1;
            if *words != 0 {
                for word in ones(std::mem::take(words)).map(|bit_index| first + bit_index) {
                    ones(std::mem::take(&mut self.slots[word])).for_each(|bit_index| take(word * BITS + bit_index));
                }
                return true;
            }
        }
        self.next = 0;
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changed_record_is_reported_once() {
        let mut changes = Changes::default();
        let slots = [5, 2, 5, 64, 300_000, 63, 4_096];
        for slot in slots {
            changes.mark(Table::Order, slot);
        }
        changes.mark(Table::Balance, 5);
        assert_eq!(changes.count(), 7);
        let mut keys = Vec::new();
        changes.take(&mut keys, usize::MAX);
        let key = |table, slot| RecordKey { table, slot };
        let orders = [2, 5, 63, 64, 4_096, 300_000].map(|slot| key(Table::Order, slot));
        assert_eq!(keys, [&[key(Table::Balance, 5)], &orders[..]].concat());
        changes.mark(Table::Order, 5);
        assert_eq!(changes.count(), 1);
        changes.take(&mut keys, usize::MAX);
        assert_eq!(keys.last(), Some(&key(Table::Order, 5)));
        assert_eq!((keys.len(), changes.count()), (8, 0));
    }

    #[test]
    fn scans_wrap_around_and_miss_nothing() {
        let (mut changes, mut keys) = (Changes::default(), Vec::new());
        let mark_all = |changes: &mut Changes| {
            for slot in (0..40_000).step_by(2) {
                changes.mark(Table::Balance, slot);
                changes.mark(Table::Order, slot);
            }
        };
        mark_all(&mut changes);
        for taken in [2_048, 4_096, 6_144] {
            changes.take(&mut keys, 2_000);
            assert_eq!((keys.len(), changes.count()), (taken, 40_000 - taken));
        }
        mark_all(&mut changes);
        assert_eq!(changes.count(), 40_000);
        keys.clear();
        changes.take(&mut keys, 40_000 - 6_144);
        let first = |table| keys.iter().find(|key| key.table == table).map(|key| key.slot);
        assert_eq!(
            (first(Table::Balance), first(Table::Order)),
            (Some(12_288), Some(0)),
            "slots that were already scanned come last"
        );
        changes.take(&mut keys, usize::MAX);
        keys.sort_unstable();
        keys.dedup();
        assert_eq!((keys.len(), changes.count()), (40_000, 0));
    }
}
