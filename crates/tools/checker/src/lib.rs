//! The consistency checker: verifies that the responses that clients received match the execution of a single ledger,
//! in an order consistent with real time.
//!
//! The simulation, the process and container tests and `counterfoil chaos` all use it. A [`History`] records the
//! clients' commands, reads and responses, with their times. A [`Checker`] takes the history and the complete journal,
//! replays the records in log order through the core, and produces a [`Report`]. It checks that:
//!
//! - replaying the commands reproduces the records without gaps, and every result matches what the client received;
//! - a command acknowledged before another was sent precedes it in the log. Together with the replay, this proves
//!   linearizability in near-linear time;
//! - an acknowledged command appears exactly once, an unacknowledged one at most once, and a refused one never;
//! - a read shows the ledger as of the read's sequence, a linearizable read sees everything acknowledged before it was
//!   sent, and no read sees a command that was sent later;
//! - at the end, the invariants hold, each balance is the sum of its postings, each order's filled, open and cancelled
//!   quantities sum to its total, and all nodes have the same digest.
//!
//! A run with too little coverage to prove anything is void. [`CoverageRequirements`] sets the required coverage.
//!
//! The checker has no clock: the recorder supplies each [`Moment`]. This crate may use the core, the protobuf
//! conversions and the client.

mod books;
mod demands;
mod foreign;
mod history;
mod order;
mod reads;
mod replay;
mod report;
#[cfg(test)]
mod tests;
mod trial_balance;

pub use demands::{CoverageRequirements, RunFacts};
pub use history::{ArchiveState, History, Moment, OperationId, Read, ReadKind, ReadLevel};
pub use replay::Replay;
pub use report::{NodeState, Report, Verdict, Violation};
pub use trial_balance::read_trial_balance;

use history::Operation;
use order::JournalPosition;
use reads::PendingReads;

use counterfoil_core::types::{LogIndex, Sequence};
use counterfoil_proto::{convert, v1 as api};

/// Returns the previous feature level if this record raised the level. For the first such record in a journal, that is
/// the level at which the journal started.
#[must_use]
pub fn raised_from(record: &api::Record) -> Option<u32> {
    record.events.iter().find_map(|event| match &event.body {
        Some(api::event::Body::FeatureLevelRaised(raised)) => Some(raised.previous_feature_level),
        _ => None,
    })
}

/// Returns whether the server accepts the form of a command, so that a generated workload can omit the others.
#[must_use]
pub fn is_well_formed(command: &api::Command) -> bool {
    let mut command = command.clone();
    counterfoil_server::complete_command(&mut command).is_ok() && convert::command::command(&command).is_ok()
}

/// Checks one history against one journal.
#[derive(Debug)]
pub struct Checker {
    history: History,
    /// The position of each operation in the journal.
    placed: Vec<Option<JournalPosition>>,
    reads: PendingReads,
    replay: Replay,
    /// The records of the current log entry.
    group: Vec<api::Record>,
    last: api::Position,
    last_time: u64,
    report: Report,
}

impl Checker {
    /// Creates a checker for `history`. `level` is the journal's initial feature level.
    #[must_use]
    pub fn new(history: History, level: u32) -> Self {
        let placed = vec![None; history.operations().len()];
        let reads = PendingReads::of(&history);
        Self {
            history,
            placed,
            reads,
            replay: Replay::at_level(level),
            group: Vec::new(),
            last: api::Position::default(),
            last_time: 0,
            report: Report::default(),
        }
    }

    /// Checks the journal's next record. The first record must be the one with sequence 1.
    pub fn record(&mut self, record: api::Record) {
        let position = record.position.unwrap_or_default();
        self.check_position(&record, position);
        if position.index != self.last.index {
            self.end_group();
        }
        let events = record.events.len() as u64;
        self.last = api::Position { sequence: position.sequence + events.saturating_sub(1), ..position };
        self.last_time = record.time;
        self.report.records += 1;
        self.report.events += events;
        if let Some(operation) = self.history.find(&record.command_id) {
            self.record_position(operation, position);
        } else if !record.command_id.is_empty() {
            self.report.foreign += 1;
        }
        self.group.push(record);
    }

    /// Checks that sequences have no gaps, and that log positions and times never decrease.
    fn check_position(&mut self, record: &api::Record, position: api::Position) {
        let (expected, found) = (Sequence(self.last.sequence + 1), Sequence(position.sequence));
        let numbers = record.events.iter().map(|event| event.sequence);
        let in_order = !record.events.is_empty() && numbers.eq((found.0..).take(record.events.len()));
        if !in_order || found != expected {
            self.report.add(Violation::Gap { expected, found });
            self.replay.abandon();
        }
        let backwards =
            position.index < self.last.index || position.term < self.last.term || record.time < self.last_time;
        if backwards {
            self.report.add(Violation::Backwards { sequence: found });
        }
    }

    fn record_position(&mut self, operation: OperationId, position: api::Position) {
        let here = JournalPosition { index: LogIndex(position.index), sequence: Sequence(position.sequence) };
        let recorded = &self.history.operations()[operation.0];
        if recorded.refused {
            self.report.add(Violation::RefusedButApplied { id: recorded.id(), sequence: here.sequence });
        }
        match self.placed[operation.0] {
            Some(first) => {
                let violation = Violation::Doubled { id: recorded.id(), first: first.sequence, second: here.sequence };
                self.report.add(violation);
                self.replay.abandon();
            }
            None => self.placed[operation.0] = Some(here),
        }
    }

    /// Finishes the current log entry: checks the reads that saw the state before the entry, then replays the entry and
    /// compares the records.
    fn end_group(&mut self) {
        let group = std::mem::take(&mut self.group);
        let Some(position) = group.first().and_then(|record| record.position) else { return };
        self.reads.compare_before(Sequence(position.sequence), &self.replay, &mut self.report);
        self.replay.apply(&group, &self.history, &mut self.report);
    }

    /// Finishes the check after the journal's last record. `nodes` holds the state that each node reports at that
    /// point.
    #[must_use]
    pub fn finish(mut self, nodes: &[NodeState]) -> Report {
        self.end_group();
        let end = Sequence(self.last.sequence);
        self.reads.compare_before(end.plus(1), &self.replay, &mut self.report);
        self.reads.refuse_rest(end, &mut self.report);
        self.report.reads = self.history.reads().len() as u64;
        self.count_operations();
        order::check_commands(&self.history, &self.placed, &mut self.report);
        order::check_reads(&self.history, &self.placed, &mut self.report);
        self.replay.check_end(&mut self.report);
        check_nodes(nodes, end, &mut self.report);
        self.report
    }

    fn count_operations(&mut self) {
        for (operation, placed) in self.history.operations().iter().zip(&self.placed) {
            let Operation { answered, refused, .. } = operation;
            match answered {
                Some(_) => {
                    self.report.acknowledged += 1;
                    if placed.is_none() {
                        self.report.add(Violation::Lost { id: operation.id() });
                    }
                }
                None if *refused => self.report.refused += 1,
                None => {
                    self.report.unknown += 1;
                    self.report.unknown_done += u64::from(placed.is_some());
                }
            }
        }
        for (operation, received) in self.history.contradictions() {
            let id = self.history.operations()[operation.0].id();
            self.report.add(Violation::WrongResult {
                id,
                received: received.clone(),
                is: "the first result".to_owned(),
            });
        }
    }
}

/// Checks that, once the cluster is idle, every node has the whole journal and the same state.
fn check_nodes(nodes: &[NodeState], end: Sequence, report: &mut Report) {
    let mut first: Option<&NodeState> = None;
    for node in nodes {
        if node.sequence != end {
            report.add(Violation::NodeBehind { node: node.node, sequence: node.sequence, end });
        }
        match first {
            None => first = Some(node),
            Some(first) if first.digest != node.digest || first.applied != node.applied => {
                report.add(Violation::NodesDiffer { one: first.clone(), other: node.clone() });
            }
            Some(_) => {}
        }
    }
}
