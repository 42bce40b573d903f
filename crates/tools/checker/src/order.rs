//! Checks real-time order: an operation that completed before another was sent must precede it.

use crate::history::{History, Moment, ReadLevel};
use crate::report::{Report, Violation};
use counterfoil_core::types::{LogIndex, Sequence};

/// The position of a command in the journal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct JournalPosition {
    pub index: LogIndex,
    pub sequence: Sequence,
}

/// Walks the log backwards and checks that no command was sent after the acknowledgement of another command in the same
/// or a later entry.
pub(crate) fn check_commands(history: &History, placed: &[Option<JournalPosition>], report: &mut Report) {
    let operations = history.operations();
    let mut in_log: Vec<(JournalPosition, usize)> =
        placed.iter().enumerate().filter_map(|(operation, placed)| Some(((*placed)?, operation))).collect();
    in_log.sort_unstable_by_key(|(placed, _)| placed.sequence);
    // The earliest acknowledgement in this or a later entry, and its operation.
    let mut earliest: Option<(Moment, usize)> = None;
    for entry in in_log.chunk_by(|(one, _), (next, _)| one.index == next.index).rev() {
        for &(_, operation) in entry {
            if let Some((answered, _)) = operations[operation].answered
                && earliest.is_none_or(|(acknowledged_so_far, _)| answered < acknowledged_so_far)
            {
                earliest = Some((answered, operation));
            }
        }
        let Some((answered, first)) = earliest else { continue };
        for &(_, operation) in entry {
            if operation != first && answered < operations[operation].sent {
                let (first, second) = (operations[first].id(), operations[operation].id());
                report.add(Violation::Reordered { first, second });
            }
        }
    }
}

/// Pairs of a response time and the highest sequence acknowledged up to that time, sorted by time.
struct HighestByTime(Vec<(Moment, u64)>);

impl HighestByTime {
    fn new(mut answers: Vec<(Moment, u64)>) -> Self {
        answers.sort_unstable();
        let mut highest = 0;
        for (_, sequence) in &mut answers {
            highest = highest.max(*sequence);
            *sequence = highest;
        }
        Self(answers)
    }

    /// Returns the highest sequence acknowledged before `moment`.
    fn before(&self, moment: Moment) -> u64 {
        let count = self.0.partition_point(|(answered, _)| *answered < moment);
        count.checked_sub(1).map_or(0, |last| self.0[last].1)
    }
}

/// Checks that a linearizable read sees everything acknowledged before it was sent, and that no read sees a command
/// sent after the read completed.
pub(crate) fn check_reads(history: &History, placed: &[Option<JournalPosition>], report: &mut Report) {
    let commands = history.operations().iter().zip(placed);
    let answers = commands.clone().filter_map(|(operation, placed)| {
        let (answered, _) = operation.answered.as_ref()?;
        Some((*answered, (*placed)?.sequence.0))
    });
    let linearizable = history.reads().iter().filter(|read| read.level == ReadLevel::Linearizable);
    let reads = linearizable.map(|read| (read.answered, read.position().sequence));
    let acknowledged_so_far = HighestByTime::new(answers.chain(reads).collect());

    let mut later: Vec<(Moment, u64)> =
        commands.filter_map(|(operation, placed)| Some((operation.sent, (*placed)?.sequence.0))).collect();
    later.sort_unstable();
    let mut lowest = u64::MAX;
    for (_, sequence) in later.iter_mut().rev() {
        lowest = lowest.min(*sequence);
        *sequence = lowest;
    }

    for read in history.reads() {
        let saw = read.position().sequence;
        let needed = match read.level {
            ReadLevel::Linearizable => acknowledged_so_far.before(read.sent),
            ReadLevel::AtLeast(sequence) => sequence,
            ReadLevel::Stale => 0,
        };
        if saw < needed {
            report.add(Violation::StaleRead { saw: Sequence(saw), needed: Sequence(needed), sent: read.sent });
        }
        let sent_later = later.partition_point(|(sent, _)| *sent <= read.answered);
        if let Some(&(_, sequence)) = later.get(sent_later)
            && sequence <= saw
        {
            report.add(Violation::FutureRead { saw: Sequence(saw), sent_later: Sequence(sequence) });
        }
    }
}
