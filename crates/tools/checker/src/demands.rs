//! Coverage requirements, which detect a run that exercised too little to prove anything.

use std::collections::BTreeMap;

use crate::report::Report;

/// The minimum coverage for a run without violations to count as a pass.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CoverageRequirements {
    /// The minimum number of acknowledged commands.
    pub acknowledged: u64,
    /// The minimum number of completed reads.
    pub reads: u64,
    /// The event kinds that must occur at least once, named as in the report.
    pub events: Vec<&'static str>,
    /// The minimum number of injected faults, by kind.
    pub faults: BTreeMap<String, u64>,
    /// The minimum number of leader changes.
    pub leader_changes: u64,
}

/// Facts about a run that are not in the client history.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RunFacts {
    /// The number of injected faults, by kind.
    pub faults: BTreeMap<String, u64>,
    /// The number of leader changes.
    pub leader_changes: u64,
    /// Whether every account was read on every node after the last fault was healed.
    pub final_reads: bool,
}

impl CoverageRequirements {
    /// Describes each unmet requirement. Returns an empty list if the run had enough coverage.
    #[must_use]
    pub fn unmet(&self, report: &Report, facts: &RunFacts) -> Vec<String> {
        let mut unmet = Vec::new();
        let mut need = |what: &str, least: u64, is: u64| {
            if is < least {
                unmet.push(format!("{what}: {is}, but at least {least} required"));
            }
        };
        need("acknowledged commands", self.acknowledged, report.acknowledged);
        need("reads", self.reads, report.reads);
        for kind in &self.events {
            need(&format!("{kind} events"), 1, report.seen(kind));
        }
        for (kind, least) in &self.faults {
            need(&format!("{kind} faults"), *least, facts.faults.get(kind).copied().unwrap_or_default());
        }
        need("leader changes", self.leader_changes, facts.leader_changes);
        if !facts.final_reads {
            unmet.push("the final reads are not complete".to_owned());
        }
        unmet
    }
}
