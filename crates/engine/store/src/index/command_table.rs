//! The used commands of a memtable. Every new command must check whether its id is already used, so they have a compact
//! hash index.

use std::cell::Cell;
use std::hash::{BuildHasher as _, RandomState};

use super::grouping::sorted;
use super::key::{Entry, IdSpans};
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

/// Used commands, in the order in which they were applied.
#[derive(Debug)]
pub struct CommandTable {
    commands: Vec<Command>,
    /// Maps a command key to its indexes in `commands`. A key has several if it was used again after the key window.
    row_index: Index,
    ids: IdSpans,
}

impl CommandTable {
    pub fn new() -> Self {
        Self { commands: Vec::new(), row_index: Index::new(random_seed()), ids: IdSpans::default() }
    }

    /// Creates the next table, with slightly more capacity than this one used.
    pub fn successor(&self) -> Self {
        Self {
            commands: Vec::with_capacity(self.len() + self.len() / 8),
            row_index: Index::with_capacity(random_seed(), self.len()),
            ids: IdSpans::default(),
        }
    }

    pub fn len(&self) -> usize {
        self.commands.len()
    }

    /// Adds the keys that a record's command used.
    pub fn note(&mut self, record: RecordView<'_>) {
        commands_of(record).for_each(|Command { key, used }| self.note_command(key, used));
    }

    /// Like [`Self::note`], for a table that is only written out: [`Self::find`] does not see the keys.
    pub fn note_for_writing(&mut self, record: RecordView<'_>) {
        self.commands.extend(commands_of(record));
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

    pub fn keys(&self) -> impl Iterator<Item = &CommandKey> {
        self.commands.iter().map(|command| &command.key)
    }

    /// Returns the entries, in the sort order of a run.
    pub fn sorted_entries(&self) -> impl Iterator<Item = Entry> {
        sorted(&self.commands, Command::sort_key).into_iter().map(|Command { key, used }| Entry::used(&key, used))
    }
}

/// Returns the key of a record's command, and its gateway key if it has one.
fn commands_of(record: RecordView<'_>) -> impl Iterator<Item = Command> {
    record.origin.into_iter().flat_map(move |origin| {
        let used = HistoryEntry { fingerprint: origin.fingerprint, sequence: record.sequence };
        std::iter::once(origin.key)
            .chain(origin.gateway_key(record.annotations()))
            .map(move |key| Command { key, used })
    })
}

/// Returns a random seed, so that clients cannot choose ids that collide.
fn random_seed() -> HashSeed {
    let random = RandomState::new();
    HashSeed(random.hash_one(0), random.hash_one(1))
}
