//! The memtable: the newest part of the index, held in memory until it is written as a run.
//!
//! Rows are append-only, so adding a command costs mostly sequential writes, and a memtable is freed as a few large
//! allocations. Every new command must check whether its id is already used, so the used commands have a compact hash
//! index. Histories are read only by queries, by reversals and by permission checks for ended holds, so they have no
//! index: a lookup scans a one-byte hash (tag) of every event's history key.

use std::cell::Cell;
use std::hash::{BuildHasher as _, RandomState};

use super::grouping::sorted;
use super::histories::for_each_history;
use super::key::{Entry, HistoryKey, HistoryWords, IdSpans};
use counterfoil_core::command::CommandKey;
use counterfoil_core::event::RecordView;
use counterfoil_core::types::Sequence;
use counterfoil_core::{HashSeed, HistoryEntry, Index, Slot};

/// A used command: a command whose id is taken.
#[derive(Debug, Clone, Copy)]
struct Command {
    key: CommandKey,
    used: HistoryEntry,
}

impl Command {
    /// Returns words that sort like the command's entry.
    fn sort_key(&self) -> [u64; 4] {
        let CommandKey { scope, account, id } = self.key;
        [u64::from(scope.number()) << 56, (id.0 >> u64::BITS) as u64, id.0 as u64, account.0]
    }
}

/// An event of a history.
#[derive(Debug, Clone, Copy)]
struct Event {
    history: HistoryWords,
    /// The event's sequence, relative to the memtable's first sequence.
    offset: u32,
}

/// The index entries for the events from `first` to `last`.
#[derive(Debug)]
pub struct Memtable {
    first: Sequence,
    last: Sequence,
    commands: Vec<Command>,
    /// Maps a command key to its indexes in `commands`. A key has several if it was used again after the key window.
    row_index: Index,
    ids: IdSpans,
    events: Vec<Event>,
    /// For each event, the one-byte hash of its history key.
    tags: Vec<u8>,
    /// The kinds of history that have events, so that a lookup of another kind need not scan the tags.
    kinds: u64,
}

impl Memtable {
    /// Creates an empty memtable for the events after `after`.
    #[must_use]
    pub fn new(after: Sequence) -> Self {
        Self {
            first: after.plus(1),
            last: after,
            commands: Vec::new(),
            row_index: Index::new(random_seed()),
            ids: IdSpans::default(),
            events: Vec::new(),
            tags: Vec::new(),
            kinds: 0,
        }
    }

    /// Creates the next memtable, with slightly more capacity than this one used.
    #[must_use]
    pub fn successor(&self) -> Self {
        let room = |rows: usize| rows + rows / 8;
        Self {
            commands: Vec::with_capacity(room(self.commands.len())),
            row_index: Index::with_capacity(random_seed(), self.commands.len()),
            events: Vec::with_capacity(room(self.events.len())),
            tags: Vec::with_capacity(room(self.tags.len())),
            ..Self::new(self.last)
        }
    }

    /// Returns the first sequence covered.
    #[must_use]
    pub fn first(&self) -> Sequence {
        self.first
    }

    /// Returns the last sequence covered, which is one less than the first if the memtable is empty.
    #[must_use]
    pub fn last(&self) -> Sequence {
        self.last
    }

    /// Returns the number of entries.
    #[must_use]
    pub fn len(&self) -> usize {
        self.commands.len() + self.events.len()
    }

    /// Returns whether there are no entries.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Adds the entries for these records, which must be the next in sequence.
    pub fn note<'a>(&mut self, records: impl Iterator<Item = RecordView<'a>> + Clone) {
        for record in records.clone() {
            if let Some(origin) = record.origin {
                let used = HistoryEntry { fingerprint: origin.fingerprint, sequence: record.sequence };
                self.note_command(origin.key, used);
                if let Some(key) = origin.gateway_key(record.annotations()) {
                    self.note_command(key, used);
                }
            }
        }
        self.note_histories(records);
    }

    /// Like [`Self::note`], for a memtable that is only written out: [`Self::find`] does not see the command.
    pub(super) fn note_for_writing(&mut self, record: RecordView<'_>) {
        if let Some(origin) = record.origin {
            let used = HistoryEntry { fingerprint: origin.fingerprint, sequence: record.sequence };
            self.commands.push(Command { key: origin.key, used });
            self.commands.extend(origin.gateway_key(record.annotations()).map(|key| Command { key, used }));
        }
        self.note_histories(std::iter::once(record));
    }

    /// Returns the kinds of history that have events, one bit per kind.
    pub(super) fn kinds(&self) -> u64 {
        self.kinds
    }

    /// Adds only the history entries for these records, which must be the next in sequence. Their commands must already
    /// have been added.
    pub fn note_histories<'a>(&mut self, records: impl Iterator<Item = RecordView<'a>>) {
        for record in records {
            assert_eq!(record.sequence, self.last.plus(1), "records must arrive in sequence");
            for_each_history(record, |key, sequence| self.note_event(key, sequence));
            self.last = record.last_sequence();
        }
    }

    #[inline]
    fn note_event(&mut self, key: HistoryKey, sequence: Sequence) {
        let history = HistoryWords::from(key);
        let offset = u32::try_from(sequence.0 - self.first.0).expect("a memtable is frozen long before this overflows");
        self.events.push(Event { history, offset });
        self.tags.push(history.tag());
        self.kinds |= history.kind_bit();
    }

    /// Adds a used command.
    #[inline]
    pub fn note_command(&mut self, key: CommandKey, used: HistoryEntry) {
        let row = Slot::try_from(self.commands.len()).expect("a memtable is frozen long before this overflows");
        // Copy field by field. Copying the whole key would also read its padding with a load wider than the writes that
        // just stored the fields, which defeats the CPU's store forwarding and stalls.
        let CommandKey { scope, account, id } = key;
        self.commands.push(Command { key: CommandKey { scope, account, id }, used });
        self.row_index.insert(key, row);
        self.ids.add(key.scope, key.id);
    }

    /// Returns the newest use of a key at or before `until`.
    #[must_use]
    #[inline]
    pub fn find(&self, key: &CommandKey, until: Sequence) -> Option<HistoryEntry> {
        if !self.ids.span(key) {
            return None;
        }
        let newest = Cell::new(None);
        // Accept no row, so that the hash index offers every row of the key.
        let _ = self.row_index.find(*key, |row| {
            let command = &self.commands[row as usize];
            if command.key == *key && command.used.sequence <= until {
                newest.set(newest.get().max(Some(row)));
            }
            false
        });
        newest.get().map(|row| self.commands[row as usize].used)
    }

    /// Prefetches the hash index slot for this key.
    #[inline]
    pub fn prefetch(&self, key: &CommandKey) {
        self.row_index.prefetch(*key);
    }

    /// Returns the events of a history, newest first.
    pub fn history_backward(&self, key: HistoryKey) -> impl Iterator<Item = Sequence> {
        let history = HistoryWords::from(key);
        let tags = if self.kinds & history.kind_bit() == 0 { &[][..] } else { &self.tags };
        memchr::memrchr_iter(history.tag(), tags)
            .map(|row| self.events[row])
            .filter(move |event| event.history == history)
            .map(|event| self.first.plus(event.offset.into()))
    }

    /// Passes every entry to `take`, in the sort order of a run.
    ///
    /// # Errors
    /// Returns the first error from `take`.
    pub fn for_each_sorted<E>(&self, mut take: impl FnMut(&Entry) -> Result<(), E>) -> Result<(), E> {
        for Command { key, used } in sorted(&self.commands, Command::sort_key) {
            take(&Entry::used(&key, used))?;
        }
        for event in sorted(&self.events, |event| event.history.words()) {
            take(&event.history.entry(self.first.plus(event.offset.into())))?;
        }
        Ok(())
    }

    pub(super) fn history_keys(&self) -> impl ExactSizeIterator<Item = HistoryWords> {
        self.events.iter().map(|event| event.history)
    }

    pub(super) fn command_keys(&self) -> impl Iterator<Item = &CommandKey> {
        self.commands.iter().map(|command| &command.key)
    }

    /// Returns the number of used commands.
    #[must_use]
    pub fn command_count(&self) -> usize {
        self.commands.len()
    }
}

/// Returns a random seed, so that clients cannot choose ids that collide.
fn random_seed() -> HashSeed {
    let random = RandomState::new();
    HashSeed(random.hash_one(0), random.hash_one(1))
}

#[cfg(test)]
mod tests {
    use super::super::key::KeyBytes;
    use super::*;
    use counterfoil_core::command::Scope;
    use counterfoil_core::types::{AccountId, AssetId, CommandId, MarketId};

    #[test]
    fn commands_sort_by_id_before_account() {
        let mut table = Memtable::new(Sequence(0));
        for number in 0..300_u64 {
            let scope = if number % 3 == 0 { Scope::Transfer } else { Scope::Trading };
            let (account, id) = (AccountId(number % 2), CommandId(u128::from(number / 2 * 13 % 150)));
            table.note_command(
                CommandKey { scope, account, id },
                HistoryEntry { fingerprint: number, sequence: Sequence(1) },
            );
        }
        let mut sorted = Vec::new();
        let taken: Result<(), ()> = table.for_each_sorted(|entry| {
            sorted.push(*entry);
            Ok(())
        });
        assert_eq!((taken, sorted.len()), (Ok(()), 300));
        assert!(sorted.is_sorted_by(|before, after| before < after));
        let ids = sorted.iter().map(|entry| (entry.as_slice()[0], entry.as_slice()[1..17].to_vec()));
        assert!(ids.is_sorted());
    }

    #[test]
    fn a_command_is_found_by_its_full_key() {
        let mut table = Memtable::new(Sequence(0));
        let scopes = [Scope::Transfer, Scope::Trading];
        let keys = scopes.into_iter().flat_map(|scope| {
            let accounts = (0..40).map(AccountId);
            accounts.flat_map(move |account| (1..40).map(move |id| CommandKey { scope, account, id: CommandId(id) }))
        });
        let used = |number| HistoryEntry { fingerprint: number, sequence: Sequence(number + 1) };
        // Add every second key.
        (0..).zip(keys.clone()).step_by(2).for_each(|(number, key)| table.note_command(key, used(number)));
        for (number, key) in (0..).zip(keys) {
            assert_eq!(table.find(&key, Sequence(u64::MAX)), (number % 2 == 0).then(|| used(number)), "{key:?}");
        }
    }

    #[test]
    fn entries_sort_by_history_then_sequence() {
        let keys = [
            HistoryKey::TradesIn(MarketId(2)),
            HistoryKey::PostingMarks(AccountId(9), AssetId(1)),
            HistoryKey::PostingMarks(AccountId(3), AssetId(7)),
            HistoryKey::EndOf(CommandId(0x0302)),
            HistoryKey::EndOf(CommandId(0x0301)),
        ];
        let mut table = Memtable::new(Sequence(40));
        let mut noted = Vec::new();
        for number in 0..200_u64 {
            let key = keys[(number * 7 % 11 % 5) as usize];
            let sequence = Sequence(41 + number);
            noted.push(Entry::event(&KeyBytes::from(key), sequence));
            table.note_event(key, sequence);
        }
        noted.sort_unstable();
        let mut sorted = Vec::new();
        let taken: Result<(), ()> = table.for_each_sorted(|entry| {
            sorted.push(*entry);
            Ok(())
        });
        assert_eq!((taken, sorted), (Ok(()), noted));
    }

    #[test]
    fn a_gateway_key_is_rebuilt_from_its_record() {
        use counterfoil_core::command::Annotations;
        use counterfoil_core::event::{Event, EventBody, Origin, Record};
        use counterfoil_core::types::{LogIndex, OwnerId, PrincipalId, Stamp, Term, TextKey, Timestamp};

        let key = CommandKey { scope: Scope::Trading, account: AccountId(7), id: CommandId(9) };
        let annotations = Annotations { key: TextKey::new("a"), owner: Some(OwnerId(1)), ..Annotations::default() };
        let record = Record {
            sequence: Sequence(1),
            stamp: Stamp { term: Term(1), index: LogIndex(1), time: Timestamp(1) },
            origin: Some(Origin { key, fingerprint: 3, by: PrincipalId(2), has_compound_keys: false }),
            events: vec![Event { body: EventBody::Annotated(Box::new(annotations)), postings_end: 0 }],
            postings: Vec::new(),
        };
        let mut memtable = Memtable::new(Sequence(0));
        memtable.note(std::iter::once(record.view()));
        let is_used = |by| memtable.find(&CommandKey::gateway(PrincipalId(by), key.id), Sequence(1)).is_some();
        assert_eq!([2, 3].map(is_used), [true, false]);
        let mut written = Memtable::new(Sequence(0));
        written.note_for_writing(record.view());
        assert_eq!(written.command_count(), 2);
    }
}
