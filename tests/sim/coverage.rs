//! What the seeds of a suite have covered together.

use counterfoil_core::command::Body;
use serde_json::Value;

use crate::archiving::COUNTERS;

/// The number of kinds of command that the report lists as the rarest.
const RAREST: usize = 8;

/// The coverage without which a suite fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum Requirement {
    /// Nothing: gaps are only listed.
    Nothing,
    /// Every kind of command is applied, and not rejected.
    Commands,
    /// Also every situation of archiving occurs, which needs about 12 seeds of 120 s.
    All,
}

/// Counts, each with the name of what it counts.
type Counts = Vec<(u64, &'static str)>;

/// The sums of the seeds' coverage counters.
pub struct Coverage {
    commands: Counts,
    archiving: Counts,
}

impl Coverage {
    pub fn new() -> Self {
        Self {
            commands: Body::VARIANTS.iter().map(|(_, kind)| (0, *kind)).collect(),
            archiving: COUNTERS.iter().map(|counter| (0, *counter)).collect(),
        }
    }

    /// Adds the JSON result of one seed, which omits the counters that are zero.
    pub fn add(&mut self, result: &Value) {
        for (counts, key) in [(&mut self.commands, "applied"), (&mut self.archiving, "archive")] {
            for (count, name) in counts {
                *count += result[key][*name].as_u64().unwrap_or(0);
            }
        }
    }

    /// Prints the coverage. Returns whether it meets the requirement.
    pub fn report(self, requirement: Requirement) -> bool {
        let has_commands = report("kinds of command", self.commands, requirement >= Requirement::Commands);
        let has_archiving = report("situations of archiving", self.archiving, requirement >= Requirement::All);
        has_commands && has_archiving
    }
}

fn report(subject: &str, mut counts: Counts, is_required: bool) -> bool {
    counts.sort_unstable();
    let (missing, covered) = counts.split_at(counts.partition_point(|(count, _)| *count == 0));
    let rarest = &covered[..covered.len().min(RAREST)];
    println!("covered {} of {} {subject}; the rarest: {rarest:?}", covered.len(), counts.len());
    if missing.is_empty() {
        return true;
    }
    let names: Vec<&str> = missing.iter().map(|(_, name)| *name).collect();
    if is_required {
        println!("FAILED  never covered: {}; extend the workload, or see --cover for short runs", names.join(", "));
    } else {
        println!("not covered, and not required by --cover: {}", names.join(", "));
    }
    !is_required
}
