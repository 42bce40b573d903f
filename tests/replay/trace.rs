//! The results of applying a log, and the report of a difference.

use std::fmt;

use counterfoil_core::event::Record;
use counterfoil_core::rules::LEVEL_FIRST;

use crate::log::{Log, fields};

/// The number of differing logs that a failure describes in full.
const REPORTS_MAX: usize = 3;
/// The number of commands, and of records, that a report shows for an entry.
const ITEMS_MAX: usize = 20;

/// The result of one entry.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Step {
    /// The entry's records, as the journal encodes them.
    pub journal: Vec<u8>,
    /// The state digest after the entry.
    pub digest: u128,
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "    state digest {:032x}, {} records", self.digest, fields(&self.journal).count())?;
        fields(&self.journal).take(ITEMS_MAX).try_for_each(|record| writeln!(f, "    {}", describe_record(record)))
    }
}

/// The results of a log.
#[derive(Debug, Default)]
pub struct Trace {
    pub steps: Vec<Step>,
    /// The journal's hash chain at its last full block, in hexadecimal. A ledger without a store has none.
    pub chain: Option<String>,
}

pub fn describe_record(bytes: &[u8]) -> String {
    Record::from_bytes(bytes).map_or_else(|error| format!("{error}: {bytes:02x?}"), |record| format!("{record:?}"))
}

/// Names and prints the entry at `offset`, which is one less than its index.
pub fn describe_entry(log: &Log, offset: usize, problem: &str) -> String {
    let level = log.proposals().take(offset + 1).filter_map(|proposal| proposal.level).max().unwrap_or(LEVEL_FIRST);
    let mut proposal = log.entries[offset].proposal();
    let commands = std::mem::take(&mut proposal.commands);
    let commands: String = commands.iter().take(ITEMS_MAX).map(|command| format!("    {command:?}\n")).collect();
    format!("log {}, entry {}, at level {level}: {problem}\n  {proposal:?}\n{commands}", log.name, offset + 1)
}

/// Fails if there is any report of a difference. The first line of a report is its summary.
pub fn assert_no_differences(reports: &[String], compared: usize) {
    let (in_full, others) = reports.split_at(reports.len().min(REPORTS_MAX));
    let summaries: Vec<&str> = others.iter().filter_map(|report| report.lines().next()).take(ITEMS_MAX).collect();
    assert!(
        reports.is_empty(),
        "{} of {compared} replays differ from a release. A changed result requires a new feature level.\n\n{}\n{}",
        reports.len(),
        in_full.join("\n"),
        summaries.join("\n")
    );
}
