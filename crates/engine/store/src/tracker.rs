//! Change tracking: the ledger's dirty pages, and the incremental digest of the whole state.
//!
//! The ledger reports the records that it changes. They are hashed periodically in batches, so a record changed by many
//! commands costs no more than a record changed once. The tracker stores each record's contribution to the digest, so
//! it does not need the record's previous bytes. Pages are built from the ledger when they are written.

use crate::image::{Page, PageError, PageKey, PerTable, slots_per_page, table_index};
use crate::injected_bugs::is_lost;
use counterfoil_core::digest::RecordDigest;
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::{Ledger, RecordKey, StateDigest, Table};

/// Fewer empty pages are not worth a new database.
const SHRINK_PAGES_MIN: usize = 256;

/// Tracks the changes of one ledger.
#[derive(Debug, Default)]
pub struct Tracker {
    tables: PerTable<TrackedTable>,
    /// The dirty pages.
    changed: Vec<PageKey>,
    digest: StateDigest,
    records: u64,
    /// A scratch buffer, empty between calls.
    keys: Vec<RecordKey>,
    /// A scratch buffer for one encoded record.
    record: Vec<u8>,
}

/// The tracking state of one table, sized in whole pages.
#[derive(Debug, Default)]
struct TrackedTable {
    /// The digest of each slot's record.
    digests: Vec<RecordDigest>,
    /// The dirty flag of each page.
    changed: Vec<bool>,
}

impl TrackedTable {
    /// Returns the number of pages up to the last record.
    fn used_pages(&self, table: Table) -> usize {
        let last = self.digests.iter().rposition(|digest| *digest != RecordDigest::NONE);
        last.map_or(0, |slot| slot / slots_per_page(table) + 1)
    }

    /// Adds a page and returns its number.
    fn add_page(&mut self, table: Table) -> u32 {
        self.changed.push(false);
        self.digests.resize(self.changed.len() * slots_per_page(table), RecordDigest::NONE);
        (self.changed.len() - 1) as u32
    }
}

impl Tracker {
    /// Adds the next page of the stored state from which the ledger is restored. The page is clean.
    ///
    /// # Errors
    /// Returns [`PageError::OutOfOrder`] if it is not the next page of its table.
    pub fn load(&mut self, page: &Page) -> Result<(), PageError> {
        let tracked = &mut self.tables[table_index(page.key.table)];
        if page.key.page as usize != tracked.changed.len() {
            return Err(PageError::OutOfOrder(page.key));
        }
        tracked.add_page(page.key.table);
        for (key, record) in page.records() {
            self.note(key, record);
        }
        Ok(())
    }

    /// Processes all records that the ledger has changed since they were last processed.
    pub fn follow(&mut self, ledger: &mut Ledger) {
        self.follow_some(ledger, usize::MAX);
    }

    /// Processes about `records_max` changed records, in the order of [`Ledger::take_changes`].
    pub fn follow_some(&mut self, ledger: &mut Ledger, records_max: usize) {
        let (mut keys, mut record) = (std::mem::take(&mut self.keys), std::mem::take(&mut self.record));
        ledger.take_changes(&mut keys, records_max);
        for key in keys.drain(..) {
            if injected_bugs::is_active(Bug::DigestsNotCompared) && is_lost() {
                continue;
            }
            record.clear();
            ledger.encode_record(key, &mut record);
            self.make_room(key);
            if self.note(key, &record) {
                self.mark(PageKey { table: key.table, page: key.slot / slots_per_page(key.table) as u32 });
            }
        }
        (self.keys, self.record) = (keys, record);
    }

    /// Adds pages until `key` fits. New pages are marked dirty even if empty, so that the stored pages have no gaps.
    fn make_room(&mut self, key: RecordKey) {
        while key.slot as usize >= self.tables[table_index(key.table)].digests.len() {
            let page = self.tables[table_index(key.table)].add_page(key.table);
            self.mark(PageKey { table: key.table, page });
        }
    }

    fn mark(&mut self, page: PageKey) {
        let is_marked = &mut self.tables[table_index(page.table)].changed[page.page as usize];
        if !std::mem::replace(is_marked, true) {
            self.changed.push(page);
        }
    }

    /// Updates the digest with a record's bytes, which are all zero for an empty slot. Returns whether the record
    /// changed.
    fn note(&mut self, key: RecordKey, record: &[u8]) -> bool {
        let is_there = record[0] != 0;
        let after = if is_there { RecordDigest::of(key.table.number(), record) } else { RecordDigest::NONE };
        let slot_digest = &mut self.tables[table_index(key.table)].digests[key.slot as usize];
        let before = std::mem::replace(slot_digest, after);
        if before == after {
            return false;
        }
        self.digest.replace(before, after);
        self.records = self.records + u64::from(is_there) - u64::from(before != RecordDigest::NONE);
        true
    }

    /// Returns the digest and the count of all records, as of the changes processed so far.
    #[must_use]
    pub fn sums(&self) -> (StateDigest, u64) {
        (self.digest, self.records)
    }

    /// Returns the total number of pages.
    #[must_use]
    pub fn page_count(&self) -> usize {
        self.tables.iter().map(|tracked| tracked.changed.len()).sum()
    }

    /// Returns the number of dirty pages.
    #[must_use]
    pub fn changed_count(&self) -> usize {
        self.changed.len()
    }

    /// Returns the dirty pages in order and marks them clean.
    pub fn take_changed(&mut self) -> Vec<PageKey> {
        let mut changed = std::mem::take(&mut self.changed);
        changed.sort_unstable();
        for page in &changed {
            self.tables[table_index(page.table)].changed[page.page as usize] = false;
        }
        changed
    }

    /// Drops the empty pages at the ends of the tables, if they are most of the state. Returns whether it did so, in which
    /// case all pages must be written to a new database.
    pub fn shrink(&mut self) -> bool {
        let used: usize = Table::ALL.iter().map(|table| self.tables[table_index(*table)].used_pages(*table)).sum();
        if self.page_count() - used < used.max(SHRINK_PAGES_MIN) {
            return false;
        }
        self.take_changed();
        for &table in Table::ALL {
            let tracked = &mut self.tables[table_index(table)];
            tracked.changed.truncate(tracked.used_pages(table));
            tracked.digests.truncate(tracked.changed.len() * slots_per_page(table));
            tracked.digests.shrink_to_fit();
        }
        true
    }

    /// Returns all pages in order and marks them clean.
    pub fn take_all(&mut self) -> Vec<PageKey> {
        self.take_changed();
        let pages = |table: &Table| {
            let (table, count) = (*table, self.tables[table_index(*table)].changed.len() as u32);
            (0..count).map(move |page| PageKey { table, page })
        };
        Table::ALL.iter().flat_map(pages).collect()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::engine::Payload;
    use crate::image::{Image, PageSums};
    use crate::testing::workload::Workload;
    use counterfoil_core::command::{CommandKey, Proposal};
    use counterfoil_core::event::Effects;
    use counterfoil_core::types::Stamp;
    use counterfoil_core::{Decode as _, History, HistoryEntry};

    struct NothingUsed;

    impl History for NothingUsed {
        fn find(&self, _: &CommandKey) -> Option<HistoryEntry> {
            None
        }
        fn remember(&mut self, _: CommandKey, _: HistoryEntry) {}
    }

    #[test]
    fn incremental_writes_add_up_to_the_whole_state() {
        let (mut ledger, mut tracker) = (Ledger::new(), Tracker::default());
        let mut stored = BTreeMap::new();
        for index in 1..2_000 {
            let entry = Workload(3).entry(index);
            if let Payload::Commands(bytes) = entry.payload() {
                let proposal = Proposal::from_bytes(bytes).expect("a proposal");
                let stamp = Stamp { term: entry.position.term, index: entry.position.index, time: proposal.time };
                ledger.apply(stamp, &proposal, &mut NothingUsed, &mut Effects::default());
            }
            if index % 7 == 0 {
                tracker.follow(&mut ledger);
            }
            if index % 70 == 0 {
                stored.extend(tracker.take_changed().into_iter().map(|key| (key, Page::of(&ledger, key))));
                assert_eq!(tracker.changed_count(), 0);
            }
        }
        tracker.follow(&mut ledger);
        stored.extend(tracker.take_changed().into_iter().map(|key| (key, Page::of(&ledger, key))));
        let all: Vec<Page> = tracker.take_all().into_iter().map(|key| Page::of(&ledger, key)).collect();
        assert!(stored.values().eq(&all));

        let (mut image, mut sums) = (Image::default(), PageSums::default());
        for page in stored.into_values() {
            sums.add(&page).expect("no gap");
            image.load(&page).expect("no gap");
        }
        assert_eq!((image.sums(), sums.sums()), (tracker.sums(), tracker.sums()));
        assert_eq!(image.records().count() as u64, tracker.sums().1);
        assert_eq!(image.into_tracker().page_count(), tracker.page_count());
    }

    #[test]
    fn a_table_shrinks_to_its_last_record() {
        let key = |slot| RecordKey { table: Table::Order, slot };
        let mut tracker = Tracker::default();
        for slot in [60, 60_000] {
            tracker.make_room(key(slot));
            tracker.note(key(slot), &[1; Table::Order.record_len()]);
        }
        assert!(!tracker.shrink());
        tracker.note(key(60_000), &[0; Table::Order.record_len()]);
        assert!(tracker.shrink());
        assert_eq!((tracker.take_all().len(), tracker.sums().1), (3, 1));
    }

    #[test]
    fn an_unchanged_record_is_not_written() {
        let key = |slot| RecordKey { table: Table::Order, slot };
        let (empty, order) = ([0; Table::Order.record_len()], [1; Table::Order.record_len()]);
        let mut tracker = Tracker::default();
        tracker.make_room(key(60));
        assert_eq!((tracker.page_count(), tracker.changed_count()), (3, 3), "new pages are dirty even if empty");
        assert!(!tracker.note(key(60), &empty));
        assert!(tracker.note(key(60), &order));
        assert!(!tracker.note(key(60), &order));
        assert_eq!(tracker.sums().1, 1);
        assert!(tracker.note(key(60), &empty));
        assert_eq!(tracker.sums(), Tracker::default().sums());
    }
}
