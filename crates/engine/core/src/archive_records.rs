//! The replicated record of the history: the volumes in the object store, how much of it commands can see, and where a
//! restore or a recovery has forked it.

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

record! {
    /// The events from `first` to `last`, both inclusive.
    #[derive(Copy, Default)]
    pub struct EventRange {
        /// The first event.
        pub first: Sequence,
        /// The last event.
        pub last: Sequence,
    }
}

impl EventRange {
    /// Returns whether every event of `other` is in this range.
    #[must_use]
    pub fn contains(&self, other: Self) -> bool {
        self.first <= other.first && other.last <= self.last
    }

    /// Joins the adjacent ones of sorted, disjoint ranges.
    pub fn coalesce(ranges: impl IntoIterator<Item = Self>) -> Vec<Self> {
        let mut joined: Vec<Self> = Vec::new();
        for range in ranges {
            match joined.last_mut() {
                Some(previous) if previous.last.plus(1) == range.first => previous.last = range.last,
                _ => joined.push(range),
            }
        }
        joined
    }
}

impl std::fmt::Display for EventRange {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "events {} to {}", self.first, self.last)
    }
}

impl Volume {
    /// Returns the volume's events.
    #[must_use]
    pub const fn events(&self) -> EventRange {
        EventRange { first: self.first, last: self.last }
    }
}

record! {
    /// The objects of one volume whose loss an operator has accepted. Object 0 is the volume's manifest, and the chunks
    /// follow in the manifest's order.
    pub struct AcceptedLoss {
        /// The volume's events.
        pub events: EventRange,
        /// One bit per object, up to the last lost one.
        pub bitmap: Vec<u32>,
    }
}

impl AcceptedLoss {
    /// The number of the manifest, without which no other object can be read.
    pub const MANIFEST: usize = 0;

    const WORD_BITS: usize = u32::BITS as usize;

    /// Returns the loss of these objects.
    #[must_use]
    pub fn new(events: EventRange, objects: &[usize]) -> Self {
        let mut bitmap = vec![0_u32; objects.iter().max().map_or(0, |last| last / Self::WORD_BITS + 1)];
        for object in objects {
            bitmap[object / Self::WORD_BITS] |= 1 << (object % Self::WORD_BITS);
        }
        Self { events, bitmap }
    }

    /// Returns the loss of the manifest, and so of every event.
    #[must_use]
    pub fn whole(events: EventRange) -> Self {
        Self::new(events, &[Self::MANIFEST])
    }

    /// Returns whether the loss of this object is accepted.
    #[must_use]
    pub fn covers(&self, object: usize) -> bool {
        self.bitmap.get(object / Self::WORD_BITS).is_some_and(|word| (*word >> (object % Self::WORD_BITS)) & 1 == 1)
    }
}

record! {
    /// A branch of the history that a restore or a recovery starts, like a timeline of PostgreSQL.
    #[derive(Copy)]
    pub struct Timeline {
        /// A random id.
        pub id: u128,
        /// The id of the cluster that ran the previous timeline.
        pub parent_cluster: u128,
        /// The first event whose time the restore set back, if any.
        pub first_retimed: Option<Sequence>,
    }
}

record! {
    /// The start of a timeline.
    #[derive(Copy)]
    pub struct Fork {
        /// The new timeline.
        pub timeline: Timeline,
        /// The last event that it shares with the previous timeline.
        pub sequence: Sequence,
    }
}

tagged! {
    /// A change to the record of the history. It emits no event. The ledger ignores a step that is not valid in the
    /// current state, such as a volume that does not directly follow the last volume. A repeated or late step therefore
    /// has no effect.
    pub enum ArchiveStep {
        /// Appends the volume that follows the last one.
        1 => AddVolume(Box<Volume>),
        /// Moves the horizons forward.
        2 => Advance(Horizons),
        /// Replaces the accepted loss of a volume. A loss without objects ends the acceptance.
        3 => AcceptLoss(AcceptedLoss),
        /// Starts a timeline after the last event. It applies at every feature level, because only the first node of a
        /// new cluster writes it; see [`Ledger::format_level`](crate::ledger::LedgerOf::format_level).
        5 => Fork(Timeline),
        /// Appends a volume that has no objects, records its loss, and moves the archive horizon to its end. It applies
        /// at every feature level, because only a restore writes it, before a fork.
        6 => AddLostVolume(Box<Volume>),
    }
}
