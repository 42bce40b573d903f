//! Checks that the position from which a reader resumes a stream is in this ledger's history.
//!
//! A resumable stream reports its timeline, and the reader sends that text back with its position. The text also lists
//! the timeline's ancestors, as `ID.FORK-ID.FORK-ID`, so that a ledger that never had the reader's timeline can still
//! find the fork point. A single id is valid too.
//!
//! A start from old copies of the data directories creates no timeline. To detect it, the text ends with
//! `@SEQUENCE-TIME` of the last record that the stream scanned.

use std::time::Duration;

use tonic::metadata::{AsciiMetadataValue, MetadataMap};

use crate::ancestry::{Ancestry, ORIGINAL, shared_sequence};
use crate::errors::ApiError;
use crate::history::{History, HistoryReader};
use crate::reads::Reads;
use counterfoil_core::Record;
use counterfoil_core::types::Sequence;
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;

/// The metadata key of the timeline, in the requests and responses of resumable streams.
pub const TIMELINE_METADATA: &str = "counterfoil-timeline";

/// The number of timelines in the text. Older ones are omitted, because clients limit the size of metadata.
const LISTED_MAX: usize = 32;

/// The time for which a stream waits for the archive to supply the reader's last record.
const ARCHIVE_TIMEOUT: Duration = Duration::from_secs(1);

/// The last record that a stream scanned, whether or not its reader received it.
#[derive(Debug, Clone, Copy)]
pub struct LastRecord {
    sequence: u64,
    time: u64,
}

impl LastRecord {
    pub fn of(record: &Record) -> Self {
        Self { sequence: record.view().last_sequence().0, time: record.stamp.time.0 }
    }

    async fn read(history: &History, event: u64) -> Result<Option<Self>, ApiError> {
        let read = move |reader: &HistoryReader| reader.records(Sequence(event), 1, 1);
        Ok(history.read_within(ARCHIVE_TIMEOUT, read).await?.first().map(Self::of))
    }

    fn parse(text: &str) -> Option<Self> {
        let (sequence, time) = text.split_once('-')?;
        Some(Self { sequence: sequence.parse().ok().filter(|sequence: &u64| *sequence > 0)?, time: time.parse().ok()? })
    }

    /// Returns whether every restore since the reader's timeline kept this record and its time.
    fn is_unchanged(self, own: &[pb::Timeline], known: &[pb::Timeline]) -> bool {
        let Some(theirs) = known.last() else { return false };
        let index =
            own.iter().position(|ours| theirs.timeline_id == ORIGINAL || ours.timeline_id == theirs.timeline_id);
        let keeps = |later: &pb::Timeline| {
            self.sequence <= later.fork_sequence
                && later.first_retimed_sequence.is_none_or(|first| self.sequence < first)
        };
        index.is_some_and(|index| own.iter().skip(index + 1).all(keeps))
    }

    /// Checks that the ledger has this record. A lost or unavailable record passes, because the stream starts after it.
    async fn check(self, reads: &Reads, history: &History) -> Result<(), ApiError> {
        first_event(reads, Sequence(self.sequence.saturating_add(1)), "from_sequence").await?;
        match Self::read(history, self.sequence).await {
            Ok(Some(found)) if found.time != self.time => {
                Err(ApiError::TimelineDiverged { position: self.sequence, fork: None })
            }
            Ok(_) | Err(ApiError::HistoryLost(_) | ApiError::ArchiveUnavailable) => Ok(()),
            Err(error) => Err(error),
        }
    }
}

/// The position at which a stream starts.
#[derive(Debug)]
pub struct StreamStart {
    pub from: Sequence,
    timelines: String,
    last: Option<LastRecord>,
}

impl StreamStart {
    /// Returns the text with which a reader resumes once the stream has scanned up to a record.
    pub fn timeline(&self, scanned: Option<LastRecord>) -> String {
        match scanned.or(self.last) {
            Some(LastRecord { sequence, time }) => format!("{}@{sequence}-{time}", self.timelines),
            None => self.timelines.clone(),
        }
    }

    /// Returns the text with which a reader resumes before the first message.
    pub fn metadata(&self) -> Result<AsciiMetadataValue, ApiError> {
        self.timeline(None).parse().map_err(|_| ApiError::Faulty)
    }
}

/// The timeline that a reader sent with its position.
#[derive(Debug)]
pub struct ReaderTimeline(Option<AsciiMetadataValue>);

impl ReaderTimeline {
    pub fn of(metadata: &MetadataMap) -> Self {
        Self(metadata.get(TIMELINE_METADATA).filter(|text| !text.is_empty()).cloned())
    }

    /// Checks that the ledger has the reader's events before `from`. The node must have caught up, as it has when a
    /// stream is admitted.
    pub async fn check(
        self,
        ancestry: &Ancestry,
        reads: &Reads,
        history: &History,
        from: u64,
    ) -> Result<StreamStart, ApiError> {
        let end = reads.last();
        let own = ancestry.timelines_at(end).await;
        let mut last = None;
        if let Some(text) = self.0 {
            let invalid =
                || Invalid::new(TIMELINE_METADATA, Reason::Malformed, "is not a timeline that a stream reported");
            let mut parts = text.to_str().map_err(|_| invalid())?.splitn(2, '@');
            let known = parts.next().and_then(parse).ok_or_else(invalid)?;
            let record = parts.next().map(|part| LastRecord::parse(part).ok_or_else(invalid)).transpose()?;
            last = record.filter(|record| from > 1 && record.is_unchanged(&own, &known));
            check_position(&own, known, from.saturating_sub(1))?;
        }
        let from = first_event(reads, Sequence(from), "from_sequence").await?;
        if let Some(last) = last {
            last.check(reads, history).await?;
        }
        // A stream that starts at the ledger's end may never send a message. It opens even if this read fails.
        let position = from.0 - 1;
        if from > end && position > last.map_or(0, |last| last.sequence) {
            last = LastRecord::read(history, position).await.ok().flatten().or(last);
        }
        Ok(StreamStart { from, timelines: to_text(&own), last })
    }
}

fn check_position(own: &[pb::Timeline], mut known: Vec<pb::Timeline>, position: u64) -> Result<(), ApiError> {
    if let (Some(ours), Some(theirs)) = (own.first(), known.first_mut())
        && theirs.timeline_id == ORIGINAL
    {
        theirs.timeline_id.clone_from(&ours.timeline_id);
    }
    // A position after the end of the same timeline is out of range, which `first_event` reports.
    match shared_sequence(own, Sequence(u64::MAX), &known) {
        fork if position <= fork.unwrap_or(0) => Ok(()),
        // This node does not know the original timeline's id, but another node may.
        None if own.iter().any(|timeline| timeline.timeline_id == ORIGINAL) => Err(ApiError::WrongLedger),
        fork => Err(ApiError::TimelineDiverged { position, fork }),
    }
}

fn to_text(timelines: &[pb::Timeline]) -> String {
    let entries = timelines.iter().enumerate().map(|(index, timeline)| match index {
        0 => timeline.timeline_id.clone(),
        _ => format!("{}-{}", timeline.fork_sequence, timeline.timeline_id),
    });
    entries.skip(timelines.len().saturating_sub(LISTED_MAX)).collect::<Vec<_>>().join(".")
}

fn parse(text: &str) -> Option<Vec<pb::Timeline>> {
    text.splitn(LISTED_MAX, '.').map(parse_entry).collect()
}

fn parse_entry(entry: &str) -> Option<pb::Timeline> {
    let (fork, id) = entry.split_once('-').unwrap_or(("0", entry));
    let fork_sequence = fork.parse().ok()?;
    let is_valid = id == ORIGINAL || (!id.is_empty() && id.bytes().all(|digit| digit.is_ascii_hexdigit()));
    is_valid.then(|| pb::Timeline { timeline_id: id.to_owned(), fork_sequence, ..pb::Timeline::default() })
}

/// Returns the first sequence of a stream requested from `requested`. Zero means after the last event. A lagging node
/// catches up before it decides that the event does not exist.
///
/// # Errors
/// Returns an error if `requested` is after the next event, or if the node cannot confirm that it is up to date.
pub async fn first_event(reads: &Reads, requested: Sequence, field: &'static str) -> Result<Sequence, ApiError> {
    if requested == Sequence(0) {
        return Ok(reads.last().plus(1));
    }
    if requested.0 > reads.last().0.saturating_add(1) {
        reads.wait_for_consistency(Consistency::Linearizable).await?;
        let last = reads.last();
        if requested.0 > last.0.saturating_add(1) {
            return Err(ApiError::SequenceOutOfRange { field, requested, last });
        }
    }
    Ok(requested)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_position_resumes_up_to_the_fork_point() {
        let own = parse("a.10-b.20-c").unwrap();
        for (reader, fork) in [
            ("a", Some(10)),
            ("original", Some(10)),
            ("b", Some(20)),
            ("a.10-b", Some(20)),
            ("a.5-d", Some(5)),
            ("a.15-d", Some(10)),
            ("a.10-b.20-c.30-d", Some(30)),
            ("d", None),
        ] {
            let check = |position| check_position(&own, parse(reader).unwrap(), position);
            let position = fork.unwrap_or(0) + 1;
            assert_eq!(check(position - 1), Ok(()), "{reader}");
            assert_eq!(check(position), Err(ApiError::TimelineDiverged { position, fork }), "{reader}");
        }
    }

    #[test]
    fn a_record_is_compared_unless_a_restore_changed_it() {
        let mut own = parse("a.10-b.20-c").unwrap();
        own[1].first_retimed_sequence = Some(5);
        for (reader, record, expected) in
            [("a", "4-1", true), ("a", "5-1", false), ("b", "20-1", true), ("b", "21-1", false), ("c", "21-1", true)]
        {
            assert_eq!(LastRecord::parse(record).unwrap().is_unchanged(&own, &parse(reader).unwrap()), expected);
        }
    }

    #[test]
    fn the_text_has_the_newest_timelines() {
        let all: Vec<_> = (0..40).map(|index| parse_entry(&format!("{index}-{index:x}")).unwrap()).collect();
        assert_eq!(to_text(&all[..3]), "0.1-1.2-2");
        assert_eq!(parse(&to_text(&all)).unwrap(), all[40 - LISTED_MAX..]);
        for text in ["a.", "-a", "1-", "x", "1-a-b", &["a"; LISTED_MAX + 1].join(".")] {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}
