//! A test harness around a ledger. It keeps the records, the used ids and the stored state. Like the store, it updates
//! the stored state only from the records marked as changed.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::codec::optional;
use counterfoil_core::command::{CallerRun, Command, LeaseLapse, LotResolution, Proposal, ResolvedCommand};
use counterfoil_core::digest::RecordDigest;
use counterfoil_core::event::{Effects, Outcome, Record};
use counterfoil_core::types::{LogIndex, PrincipalId, Stamp, Term, Timestamp};
use counterfoil_core::{Decode, HashSeed, Ledger, MemoryHistory, Reader, RecordKey, StateDigest, Table};

/// The stored state: the bytes of each non-empty record.
pub type Pages = BTreeMap<RecordKey, Vec<u8>>;

/// A ledger under test, with all its inputs and outputs.
#[derive(Debug, Default)]
pub struct Bench {
    /// The ledger.
    pub ledger: Ledger,
    /// The used command ids.
    pub history: MemoryHistory,
    /// The ledger's state as the store would hold it.
    pub pages: Pages,
    /// The running digest of `pages`.
    pub digest: StateDigest,
    /// The key of every state record that has ever changed.
    pub changed_keys: BTreeSet<RecordKey>,
    /// Every journal record produced.
    pub records: Vec<Record>,
    /// Every proposal applied.
    pub proposals: Vec<(Stamp, Proposal)>,
    /// Whether [`Self::propose_by`] omits the journal records that reversals of archived commands require.
    pub omits_attachments: bool,
    /// The resolution that the next [`Self::propose_by`] attaches to its first command.
    pub resolution: Option<LotResolution>,
    /// The commands of the next [`Self::propose_by`] whose senders do not know fine prices.
    pub coarse: Vec<u32>,
    /// The number of changes of leader so far.
    pub elections: u64,
    /// Whether the next [`Self::propose_by`] follows a stall of the leader.
    pub follows_stall: bool,
    /// The held leases that lapse with the next [`Self::propose_by`].
    pub lapses: Vec<LeaseLapse>,
    effects: Effects,
    changes: Vec<RecordKey>,
}

impl Bench {
    /// Creates a harness with an empty ledger.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a harness that resumes from the stored state and used ids of the harness `other`.
    pub fn restored_from(other: &Self) -> Self {
        let records = other.pages.iter().map(|(key, bytes)| (*key, bytes.as_slice()));
        let ledger = Ledger::restore(records, HashSeed::default()).expect("the stored records are valid");
        let mut bench = Self { ledger, history: other.history.clone(), elections: other.elections, ..Self::default() };
        // Take over the stored records of `other` and rebuild their digest. The restored ledger's state must equal
        // these records.
        for (table, bytes) in other.pages.iter().map(|(key, bytes)| (key.table, bytes)) {
            bench.digest.replace(RecordDigest::NONE, RecordDigest::of(table.number(), bytes));
        }
        bench.pages = other.pages.clone();
        bench.changed_keys = other.pages.keys().copied().collect();
        bench
    }

    /// Proposes `commands` at `time`. Returns the outcomes and the index of the first new record.
    pub fn propose(&mut self, time: Timestamp, commands: Vec<Command>) -> (Vec<Outcome>, usize) {
        self.apply(self.next_stamp(time), Proposal::new(time, commands))
    }

    /// Like [`Self::propose`], on behalf of the principal `by`. If any history is archived, it also attaches the
    /// records of the commands that are being reversed, as the leader does.
    pub fn propose_by(&mut self, by: PrincipalId, time: Timestamp, commands: Vec<Command>) -> (Vec<Outcome>, usize) {
        let run = CallerRun { by, commands: commands.len() as u32 };
        let callers = if by == PrincipalId(0) { Vec::new() } else { vec![run] };
        let attaches = !self.ledger.volumes().is_empty() && !self.omits_attachments;
        let attached = if attaches { self.records_to_attach(&commands) } else { Vec::new() };
        let resolve = |resolution| Box::new(ResolvedCommand { fingerprint: commands[0].fingerprint(), resolution });
        let resolved = self.resolution.take().map(resolve);
        let coarse = std::mem::take(&mut self.coarse);
        let follows_stall = std::mem::take(&mut self.follows_stall);
        let lapses = std::mem::take(&mut self.lapses);
        let proposal =
            Proposal { callers, attached, resolved, coarse, follows_stall, lapses, ..Proposal::new(time, commands) };
        self.apply(self.next_stamp(time), proposal)
    }

    pub(crate) fn next_stamp(&self, time: Timestamp) -> Stamp {
        let index = self.proposals.last().map_or(1, |(stamp, _)| stamp.index.0 + 1);
        Stamp { term: Term(1 + self.elections), index: LogIndex(index), time }
    }

    /// Raises the feature level without advancing the time.
    pub fn raise(&mut self, level: u32) {
        let time = self.proposals.last().map_or(Timestamp(0), |(stamp, _)| stamp.time);
        self.apply(self.next_stamp(time), Proposal { level: Some(level), ..Proposal::new(time, Vec::new()) });
    }

    /// Applies a proposal with the given stamp.
    pub fn apply(&mut self, stamp: Stamp, proposal: Proposal) -> (Vec<Outcome>, usize) {
        self.effects.clear();
        self.ledger.apply(stamp, &proposal, &mut self.history, &mut self.effects);
        assert_eq!(self.effects.outcomes.len(), proposal.commands.len(), "one outcome per command");
        assert!(self.effects.is_balanced(), "a node stops if this does not hold");
        let first = self.records.len();
        self.records.extend(self.effects.records().map(|record| record.to_record()));
        self.proposals.push((stamp, proposal));
        self.store_changes();
        (self.effects.outcomes.clone(), first)
    }

    fn store_changes(&mut self) {
        self.changes.clear();
        self.ledger.take_changes(&mut self.changes, usize::MAX);
        self.changed_keys.extend(&self.changes);
        let (ledger, pages, digest) = (&self.ledger, &mut self.pages, &mut self.digest);
        // A record that a linked chain changed and then rolled back is marked as changed, although its bytes are the
        // same.
        self.changes.retain(|key| {
            let new = Some(encoded(ledger, *key)).filter(|bytes| bytes.iter().any(|byte| *byte != 0));
            let old = pages.remove(key);
            let differs = old != new;
            let [before, after] = [&old, &new].map(|record| {
                record.as_ref().map_or(RecordDigest::NONE, |bytes| RecordDigest::of(key.table.number(), bytes))
            });
            digest.replace(before, after);
            pages.extend(new.map(|new| (*key, new)));
            differs
        });
    }

    /// Returns the records of the last proposal's previews.
    pub fn previews(&self) -> &[Record] {
        &self.effects.previews
    }

    /// Returns the keys of the state records that the last proposal changed.
    pub fn changed(&self) -> &[RecordKey] {
        &self.changes
    }

    /// Asserts that the stored state equals the ledger's state, which proves that the ledger marked every record that
    /// it changed.
    pub fn check_every_change_was_marked(&self) {
        let empty = |key: &RecordKey| vec![0; key.table.record_len()];
        for key in &self.changed_keys {
            let stored = self.pages.get(key).cloned().unwrap_or_else(|| empty(key));
            assert_eq!(encoded(&self.ledger, *key), stored, "{key:?} changed but was not marked");
        }
    }

    /// Returns every record of one table, decoded.
    pub fn rows<T: Decode>(&self, table: Table) -> Vec<T> {
        self.pages.iter().filter(|(key, _)| key.table == table).map(|(key, bytes)| row(*key, bytes)).collect()
    }

    /// Returns one decoded record, or `None` if its slot is empty.
    pub fn row<T: Decode>(&self, key: RecordKey) -> Option<T> {
        self.pages.get(&key).map(|bytes| row(key, bytes))
    }
}

fn encoded(ledger: &Ledger, key: RecordKey) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(key.table.record_len());
    ledger.encode_record(key, &mut bytes);
    assert_eq!(bytes.len(), key.table.record_len(), "{key:?} must have its table's record length");
    bytes
}

/// Decodes a stored record: a version byte, the value, and zero padding.
fn row<T: Decode>(key: RecordKey, bytes: &[u8]) -> T {
    assert_eq!(bytes[0], 1, "{key:?} must have format version 1");
    let mut input = Reader::new(&bytes[1..]);
    let value = optional::take_last(&mut input).unwrap_or_else(|error| panic!("{key:?}: {error}"));
    assert!(input.remaining().iter().all(|byte| *byte == 0), "{key:?} must be padded with zeroes");
    value
}
