//! Logs, and their format in a file. Proposals stay encoded, so a stored log does not depend on today's types.

use counterfoil_core::Decode;
use counterfoil_core::archive::ArchiveStep;
use counterfoil_core::command::Proposal;
use counterfoil_core::rules::{LEVEL_FIRST, TIMELINES_SINCE};
use counterfoil_core::types::{LogIndex, Stamp, Term};

/// A log entry with a proposal.
#[derive(Debug)]
pub struct Entry {
    pub term: u64,
    pub bytes: Vec<u8>,
}

impl Entry {
    pub fn proposal(&self) -> Proposal {
        Proposal::from_bytes(&self.bytes).expect("the entry is a proposal")
    }

    pub fn stamp(&self, index: u64, proposal: &Proposal) -> Stamp {
        Stamp { term: Term(self.term), index: LogIndex(index), time: proposal.time }
    }
}

/// The log of a new ledger. The first entry has index 1.
#[derive(Debug)]
pub struct Log {
    pub name: String,
    pub entries: Vec<Entry>,
}

impl Log {
    /// Parses the output of [`Self::to_bytes`].
    pub fn parse(name: String, mut bytes: &[u8]) -> Self {
        let mut entries = Vec::new();
        while let Some((term, rest)) = bytes.split_first_chunk() {
            bytes = rest;
            entries.push(Entry { term: u64::from_le_bytes(*term), bytes: take_field(&mut bytes).to_vec() });
        }
        assert!(bytes.is_empty(), "the log {name} is truncated");
        Self { name, entries }
    }

    /// Encodes each entry as its term and a field with its proposal.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        for entry in &self.entries {
            bytes.extend(entry.term.to_le_bytes());
            put_field(&mut bytes, &entry.bytes);
        }
        bytes
    }

    /// Returns the entries with their indexes.
    pub fn indexed(&self) -> impl Iterator<Item = (u64, &Entry)> {
        (1..).zip(&self.entries)
    }

    pub fn proposals(&self) -> impl Iterator<Item = Proposal> {
        self.entries.iter().map(Entry::proposal)
    }

    /// Returns the feature level that a binary must support to apply the log.
    pub fn level(&self) -> u32 {
        let levels = self.proposals().filter_map(|proposal| match proposal.archive {
            Some(ArchiveStep::Fork(_) | ArchiveStep::AddLostVolume(_)) => Some(TIMELINES_SINCE),
            _ => proposal.level,
        });
        levels.max().unwrap_or(LEVEL_FIRST)
    }
}

/// Appends a field: a 32-bit length and the bytes. The journal frames its records in the same way.
pub fn put_field(out: &mut Vec<u8>, field: &[u8]) {
    out.extend(u32::try_from(field.len()).expect("a field is below 4 GiB").to_le_bytes());
    out.extend_from_slice(field);
}

/// Removes a field from the start of `bytes`.
pub fn take_field<'a>(bytes: &mut &'a [u8]) -> &'a [u8] {
    let (length, rest) = bytes.split_first_chunk().expect("a field has a length");
    let (field, rest) = rest.split_at(u32::from_le_bytes(*length) as usize);
    *bytes = rest;
    field
}

/// Splits bytes that consist of fields.
pub fn fields(mut bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || (!bytes.is_empty()).then(|| take_field(&mut bytes)))
}
