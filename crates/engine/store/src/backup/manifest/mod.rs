//! The manifest of a backup: its contents, its parent, and the sizes and digests of its parts.
//!
//! The manifest is written last, and a backup does not exist without it, even if its parts do. The first line is a
//! format marker, the second is the BLAKE3 digest of the rest, and the rest is human-readable JSON.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::BackupError;
use super::base::Base;
use super::encryption::is_encrypted;
use super::inspect::{Content, ObjectSpec};
use super::vault::{MANIFESTS, PARTS};
use crate::Position;
use crate::identity::ClusterId;
use crate::index::RunName;
use crate::journal::BlockDigest;
use counterfoil_core::StateDigest;
use counterfoil_core::archive::Fork;
use counterfoil_core::types::{LogIndex, Sequence, Term, Timestamp};

/// The format version of a manifest without a [`Base`].
pub const FORMAT: u32 = 1;

/// The format version of a manifest with a [`Base`]. Programs that cannot read the archive refuse it by this number.
pub const FORMAT_WITH_BASE: u32 = 2;

/// The format version of a manifest with any field that feature level 4 introduced.
pub const FORMAT_LEVEL_4: u32 = 3;

const MARK: &str = "counterfoil backup manifest";

/// The assumed upper bound for the time from a command's timestamp to its commit, in milliseconds. A command stamped
/// less than this long before a backup was requested may be missing from that backup.
const IN_FLIGHT_MS: u64 = 1_000;

/// The maximum length of a backup id or part name.
const NAME_BYTES_MAX: usize = 128;

/// The kind of a backup, which determines the other backups that it depends on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// The journal after the node's [`Base`], an image (a snapshot of the state), and at least the log after that image.
    /// If the node has no snapshot yet, there is no image and the log starts at its first entry.
    Full,
    /// The journal and the log since the last full backup. Also an image, if the node has already purged part of that
    /// log or pruned part of that journal.
    Differential,
    /// Journal and log since the last backup of any kind.
    Incremental,
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Full => "full",
            Self::Differential => "differential",
            Self::Incremental => "incremental",
        })
    }
}

/// The type of data in a part.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PartKind {
    /// A byte range of the image, which is a snapshot file. The part's range is in bytes.
    Image,
    /// Journal records. The part's range is in event sequences.
    Journal,
    /// Log entries. The part's range is in log indexes.
    Log,
    /// A byte range of an index run that has the command ids of archived events.
    Keys,
}

impl PartKind {
    /// Returns the name prefix of parts of this type.
    #[must_use]
    pub fn name_prefix(self) -> &'static str {
        match self {
            Self::Image => "image",
            Self::Journal => "journal",
            Self::Log => "log",
            Self::Keys => "keys",
        }
    }
}

/// One object of a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Part {
    /// The part's name within the backup.
    pub name: String,
    /// The type of data.
    pub holds: PartKind,
    /// The file name of the index run, in a part with command ids.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<String>,
    /// The first byte offset, event or entry in the part.
    pub first: u64,
    /// The last byte offset, event or entry in the part.
    pub last: u64,
    /// The length in bytes, before encryption.
    pub bytes: u64,
    /// The BLAKE3 digest of the unencrypted bytes, in hexadecimal.
    pub digest: String,
}

impl Part {
    /// Parses the name of the index run.
    #[must_use]
    pub fn run(&self) -> Option<RunName> {
        RunName::from_file_name(self.run.as_deref()?)
    }
}

/// The start of a timeline, as stored in a manifest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TimelineFacts {
    /// The timeline's id, in hexadecimal.
    pub id: String,
    /// The id of the cluster that ran the previous timeline, in hexadecimal.
    pub parent_cluster: String,
    /// The last event that both timelines have.
    pub fork_sequence: u64,
    /// The first event whose time the restore set back, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_retimed: Option<u64>,
}

impl From<&Fork> for TimelineFacts {
    fn from(Fork { timeline, sequence }: &Fork) -> Self {
        Self {
            id: hex128(timeline.id),
            parent_cluster: hex128(timeline.parent_cluster),
            fork_sequence: sequence.0,
            first_retimed: timeline.first_retimed.map(|first| first.0),
        }
    }
}

/// A log position, as stored in a manifest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogPosition {
    /// The term of the leader that wrote the entry.
    pub term: u64,
    /// The entry's index.
    pub index: u64,
}

impl From<Position> for LogPosition {
    fn from(position: Position) -> Self {
        Self { term: position.term.0, index: position.index.0 }
    }
}

impl From<LogPosition> for Position {
    fn from(position: LogPosition) -> Self {
        Self { term: Term(position.term), index: LogIndex(position.index) }
    }
}

/// A point in the history of a cluster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mark {
    /// The last log entry; `None` before the first.
    pub entry: Option<LogPosition>,
    /// The last event.
    pub sequence: u64,
    /// The time of the last event, in nanoseconds since the Unix epoch.
    pub time: u64,
}

impl Mark {
    /// Returns the last log entry.
    #[must_use]
    pub fn position(&self) -> Option<Position> {
        self.entry.map(Position::from)
    }

    /// Returns the index of the next entry.
    #[must_use]
    pub fn next_index(&self) -> LogIndex {
        LogIndex(self.entry.map_or(0, |entry| entry.index + 1))
    }

    /// Returns the last event.
    #[must_use]
    pub fn sequence(&self) -> Sequence {
        Sequence(self.sequence)
    }

    /// Returns the time of the last event.
    #[must_use]
    pub fn time(&self) -> Timestamp {
        Timestamp(self.time)
    }
}

/// A description of the state in an image.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ImageFacts {
    /// The point at which the image was taken.
    pub at: Mark,
    /// The digest of the state's records, in hexadecimal.
    pub digest: String,
    /// The number of records.
    pub records: u64,
    /// The length of the snapshot file in bytes.
    pub bytes: u64,
}

/// The digest of the journal's hash chain at the last full journal block in a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChainFacts {
    /// The last event of the block.
    pub sequence: u64,
    /// The hash chain's digest including that block, in hexadecimal.
    pub digest: String,
}

/// The description of one backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Manifest {
    /// The version of the format.
    pub format: u32,
    /// The backup id.
    pub id: String,
    /// The kind of backup.
    pub kind: Kind,
    /// The backup that this one continues from and depends on.
    pub parent: Option<String>,
    /// The cluster id, in hexadecimal.
    pub cluster: String,
    /// The node that created the backup.
    pub node: u64,
    /// The version of the program that created the backup.
    pub version: String,
    /// The ledger's feature level at the end of the backup.
    pub feature_level: u32,
    /// The start time, in milliseconds since the Unix epoch. It is cluster time if the node knew it, and otherwise the
    /// node's own clock.
    pub begun_ms: u64,
    /// The completion time, by the same clock.
    pub ended_ms: u64,
    /// The image (a snapshot of the state), if the backup has one.
    pub image: Option<ImageFacts>,
    /// The point after which the journal starts in a restore from this backup's image. Set only if the node had pruned
    /// its journal; the records up to this point are in the archive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub base: Option<Base>,
    /// The backup has the command ids after this event and up to its base. Its parent has any earlier ones that have
    /// not expired. Unset below feature level 4, where a restore fetches the ids from the archive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keys_after: Option<u64>,
    /// The time of the first event, from which the ledger's id derives. Set from feature level 4, with an image.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_time: Option<u64>,
    /// The timelines that restores and recoveries have started, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub timelines: Vec<TimelineFacts>,
    /// The first event and the bitmap of each [accepted loss](counterfoil_core::archive::AcceptedLoss).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost: Vec<(u64, Vec<u32>)>,
    /// The backup's journal starts after this event.
    pub journal_after: u64,
    /// The backup's log starts after this point.
    pub log_after: Mark,
    /// The point at which the backup's journal and log end.
    pub end: Mark,
    /// The state digest at `end`, in hexadecimal.
    pub end_digest: String,
    /// The journal's hash chain at or before `end`.
    pub chain: Option<ChainFacts>,
    /// The parts.
    pub parts: Vec<Part>,
}

/// Formats a 128-bit digest or id as 32 hexadecimal digits.
pub(super) fn hex128(number: u128) -> String {
    format!("{number:032x}")
}

pub(super) fn parse_hex128(text: &str) -> Option<u128> {
    (text.len() == 32 && text.bytes().all(|byte| byte.is_ascii_hexdigit()))
        .then(|| u128::from_str_radix(text, 16).ok())
        .flatten()
}

/// Formats a hash chain digest in hexadecimal.
pub(super) fn hex256(digest: &BlockDigest) -> String {
    blake3::Hash::from_bytes(*digest).to_hex().to_string()
}

pub(super) fn parse_hex256(text: &str) -> Option<BlockDigest> {
    blake3::Hash::from_hex(text).ok().map(|hash| *hash.as_bytes())
}

impl ChainFacts {
    /// Parses the hash chain's digest.
    #[must_use]
    pub fn digest(&self) -> Option<BlockDigest> {
        parse_hex256(&self.digest)
    }
}

impl ImageFacts {
    /// Parses the state digest.
    #[must_use]
    pub fn digest(&self) -> Option<StateDigest> {
        parse_hex128(&self.digest).map(StateDigest::from_u128)
    }
}

impl Manifest {
    /// Parses the cluster id.
    #[must_use]
    pub fn cluster(&self) -> Option<ClusterId> {
        parse_hex128(&self.cluster).map(ClusterId)
    }

    /// Returns the cluster that ran the history after this many forks.
    #[must_use]
    pub fn cluster_after_forks(&self, forks: usize) -> Option<ClusterId> {
        parse_hex128(self.timelines.get(forks).map_or(&self.cluster, |next| &next.parent_cluster)).map(ClusterId)
    }

    /// Returns the first event whose time was set back after this many forks. A restore that stops before such a fork
    /// still gets the changed times.
    pub(super) fn first_retimed_after_forks(&self, forks: usize) -> Option<Sequence> {
        self.timelines.iter().skip(forks).filter_map(|it| it.first_retimed).min().map(Sequence)
    }

    /// Returns the oldest format that can hold this manifest.
    #[must_use]
    pub fn required_format(&self) -> u32 {
        if self.keys_after.or(self.first_time).is_some() || !self.timelines.is_empty() || !self.lost.is_empty() {
            FORMAT_LEVEL_4
        } else if self.base.is_some() {
            FORMAT_WITH_BASE
        } else {
            FORMAT
        }
    }

    /// Returns what a target must have for this backup: the parts, and then the manifest.
    #[must_use]
    pub fn objects(&self) -> Vec<ObjectSpec> {
        let content = Content::Decodes(|name, bytes| Self::decode(name, bytes).is_ok());
        let manifest = ObjectSpec { name: Self::object(&self.id), bytes: None, content };
        self.parts.iter().map(|part| self.part_spec(part)).chain([manifest]).collect()
    }

    pub(super) fn part_spec(&self, part: &Part) -> ObjectSpec {
        let content = parse_hex256(&part.digest).map_or(Content::Decodes(|_, _| false), Content::Digest);
        ObjectSpec { name: self.part_object(part), bytes: Some(part.bytes), content }
    }

    /// Parses the state digest at the end of the backup.
    #[must_use]
    pub fn end_digest(&self) -> Option<StateDigest> {
        parse_hex128(&self.end_digest).map(StateDigest::from_u128)
    }

    /// Returns the time up to which the backup contains every event. This can be later than the backup's last event:
    /// the backup id records when the backup was requested, and the backup includes everything that was committed by
    /// then.
    #[must_use]
    pub fn complete_until(&self) -> Timestamp {
        let requested_ms = super::begun_ms(&self.id).unwrap_or(0).saturating_sub(IN_FLIGHT_MS);
        Timestamp(requested_ms.saturating_mul(1_000_000)).max(self.end.time())
    }

    /// Returns the object name of a backup's manifest.
    #[must_use]
    pub fn object(id: &str) -> String {
        format!("{MANIFESTS}/{id}")
    }

    /// Returns the object name of a part.
    #[must_use]
    pub fn part_object(&self, part: &Part) -> String {
        format!("{PARTS}/{}/{}", self.id, part.name)
    }

    /// Returns the parts of one type, in order.
    pub fn parts_of(&self, holds: PartKind) -> impl Iterator<Item = &Part> {
        self.parts.iter().filter(move |part| part.holds == holds)
    }

    /// Returns the total size of all parts in bytes.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.parts.iter().map(|part| part.bytes).sum()
    }

    /// Encodes the manifest object.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let json = serde_json::to_string_pretty(self).unwrap_or_default();
        format!("{MARK} {}\n{}\n{json}\n", self.format, blake3::hash(json.as_bytes()).to_hex()).into_bytes()
    }

    /// Decodes and validates the manifest stored under the name `object`.
    ///
    /// # Errors
    /// Returns [`BackupError::Corrupt`], [`BackupError::OtherFormat`], or [`BackupError::Key`] if it is still
    /// encrypted.
    pub fn decode(object: &str, bytes: &[u8]) -> Result<Self, BackupError> {
        let corruption_error =
            |reason: &str| BackupError::Corrupt { part: object.to_owned(), reason: reason.to_owned() };
        if is_encrypted(bytes) {
            return Err(BackupError::Key { reason: format!("{object} is encrypted, but no key was given") });
        }
        let text = std::str::from_utf8(bytes).map_err(|_| corruption_error("invalid UTF-8"))?;
        let (mark, rest) = text.split_once('\n').ok_or_else(|| corruption_error("the manifest is truncated"))?;
        let format = mark.strip_prefix(MARK).and_then(|rest| rest.strip_prefix(' ')).and_then(|rest| rest.parse().ok());
        let found: u32 = format.ok_or_else(|| corruption_error("not a manifest"))?;
        if !(FORMAT..=FORMAT_LEVEL_4).contains(&found) {
            return Err(BackupError::OtherFormat { part: object.to_owned(), found, known: FORMAT_LEVEL_4 });
        }
        let (digest, rest) = rest.split_once('\n').ok_or_else(|| corruption_error("the manifest is truncated"))?;
        let json = rest.strip_suffix('\n').ok_or_else(|| corruption_error("the manifest is truncated"))?;
        if digest != blake3::hash(json.as_bytes()).to_hex().as_str() {
            return Err(corruption_error("digest mismatch"));
        }
        let manifest: Self = serde_json::from_str(json).map_err(|error| corruption_error(&error.to_string()))?;
        manifest.check(object, found).map_err(|reason| corruption_error(&reason))?;
        Ok(manifest)
    }

    /// Validates the fields, because a manifest with a correct digest can still hold invalid values.
    fn check(&self, object: &str, format: u32) -> Result<(), String> {
        let named = |name: &str| {
            let fine = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
            (1..=NAME_BYTES_MAX).contains(&name.len()) && name.bytes().all(fine)
        };
        if self.format != format || self.required_format() != format {
            return Err(format!("unexpected format {} in the JSON body", self.format));
        }
        if !named(&self.id) || object != Self::object(&self.id) {
            return Err(format!("backup id {} is invalid or does not match the object name", self.id));
        }
        if !self.parts.iter().all(|part| named(&part.name) && part.first <= part.last) {
            return Err("a part has an invalid name or range".to_owned());
        }
        if self.parts_of(PartKind::Keys).any(|part| part.run().is_none()) {
            return Err("a part with command ids has an invalid file name".to_owned());
        }
        if (0..=self.timelines.len()).any(|forks| self.cluster_after_forks(forks).is_none())
            || self.end_digest().is_none()
        {
            return Err("invalid cluster id or state digest".to_owned());
        }
        if self.image.as_ref().is_some_and(|image| image.digest().is_none() || image.at.entry.is_none()) {
            return Err("the image has an invalid digest or no log position".to_owned());
        }
        let precedes_image = |base: &Base| self.image.as_ref().is_some_and(|image| base.sequence <= image.at.sequence);
        if self.base.as_ref().is_some_and(|base| base.volume().is_none() || !precedes_image(base)) {
            return Err("the archive reference is invalid or ends after the image, or the image is missing".to_owned());
        }
        if self.chain.as_ref().is_some_and(|chain| chain.digest().is_none()) {
            return Err("invalid hash chain digest".to_owned());
        }
        let marks = [Some(&self.log_after), Some(&self.end), self.image.as_ref().map(|image| &image.at)];
        let last_of_all = |mark: &Mark| mark.sequence == u64::MAX || mark.entry.is_some_and(|at| at.index == u64::MAX);
        if marks.into_iter().flatten().any(last_of_all) {
            return Err("a sequence or log index is out of range".to_owned());
        }
        if self.end.entry.is_none() || self.log_after.next_index() > self.end.next_index() {
            return Err("the log ends before it starts".to_owned());
        }
        if self.journal_after > self.end.sequence || self.log_after.sequence > self.end.sequence {
            return Err("the journal ends before it starts".to_owned());
        }
        Ok(())
    }
}

/// Returns a sample manifest for tests.
#[cfg(any(test, feature = "testing"))]
pub fn sample(id: &str) -> Manifest {
    Manifest {
        format: FORMAT,
        id: id.to_owned(),
        kind: Kind::Full,
        parent: None,
        cluster: hex128(7),
        node: 2,
        version: "0.1.0".to_owned(),
        feature_level: 1,
        begun_ms: 5,
        ended_ms: 9,
        image: None,
        base: None,
        keys_after: None,
        first_time: None,
        timelines: Vec::new(),
        lost: Vec::new(),
        journal_after: 0,
        log_after: Mark::default(),
        end: Mark { entry: Some(LogPosition { term: 1, index: 9 }), sequence: 20, time: 30 },
        end_digest: hex128(11),
        chain: None,
        parts: vec![Part {
            name: "log-000001".to_owned(),
            holds: PartKind::Log,
            run: None,
            first: 0,
            last: 9,
            bytes: 100,
            digest: hex256(&[3; 32]),
        }],
    }
}

#[cfg(test)]
mod tests;
