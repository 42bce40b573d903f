//! The replicated record of archived history: the volumes in the object store, and how much history commands can see.

use crate::codec::{record, tagged};
use crate::types::{Sequence, Timestamp};
pub use crate::volume_summary::VolumeSummary;

record! {
    /// Consecutive journal segments and their index, stored in the archive and verified.
    #[derive(Copy, Default)]
    pub struct Volume {
        /// The id of the cluster that uploaded the volume. A restored cluster has volumes of its predecessors.
        pub cluster: u128,
        /// A random number that distinguishes this upload from abandoned uploads of the same segments.
        pub upload: u64,
        /// The number of the first segment.
        pub first_segment: u64,
        /// The number of the segment that follows the volume.
        pub end_segment: u64,
        /// The first event.
        pub first: Sequence,
        /// The last event.
        pub last: Sequence,
        /// The time of the first event.
        pub first_time: Timestamp,
        /// The time of the last event.
        pub last_time: Timestamp,
        /// The digest of the journal's hash chain at the last event.
        pub chain: [u8; 32],
        /// The digest of the volume's manifest, which has the digest of every other object.
        pub manifest: [u8; 32],
        /// The size of the volume's files in bytes.
        pub bytes: u64,
        /// A bit mask of the kinds of index keys that occur in the volume's index. A query skips the volume if the bit
        /// for its kind of key is not set.
        pub history_kinds: u64,
        /// The summary of the records. Without it, queries cannot skip the volume.
        pub summary: Option<VolumeSummary>,
    }
}

record! {
    /// The two sequences up to which history is hidden from commands. Each is zero or the last event of a volume.
    #[derive(Copy, Default)]
    pub struct Horizons {
        /// The archive horizon: applying a command reads no record at or before this event.
        pub records: Sequence,
        /// The key horizon: the ids of commands at or before this event are unused again. It is never after `records`.
        pub keys: Sequence,
    }
}

tagged! {
    /// A change to the archive's state that the leader's archiver proposes. The ledger ignores a step that is not valid
    /// in the current state, such as a volume that does not directly follow the last volume. A repeated or late step
    /// therefore has no effect.
    pub enum ArchiveStep {
        /// Appends the volume that follows the last one.
        1 => AddVolume(Box<Volume>),
        /// Moves the horizons forward.
        2 => Advance(Horizons),
    }
}
