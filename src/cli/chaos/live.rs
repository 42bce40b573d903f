//! Shows the progress of a chaos test on standard error.

use counterfoil_chaos::{InjectedFault, Progress};
use indicatif::ProgressBar;

use crate::cli::terminal::spinner;

/// A status line, with one line per healed fault printed above it.
#[derive(Debug, Clone)]
pub struct Live {
    bar: ProgressBar,
}

impl Live {
    /// Starts showing the status line.
    pub fn start() -> Self {
        Self { bar: spinner("{spinner} {elapsed} {prefix:18} {msg}") }
    }

    /// Removes the status line.
    pub fn finish(&self) {
        self.bar.finish_and_clear();
    }
}

impl Progress for Live {
    fn stage(&self, what: &str) {
        self.bar.set_prefix(what.to_owned());
        if self.bar.is_hidden() {
            eprintln!("{what}");
        }
    }

    fn fault(&self, fault: &str, nodes: &[u64]) {
        self.bar.set_prefix(format!("{fault} {}", list(nodes)));
    }

    fn done(&self, done: &InjectedFault) {
        self.bar.set_prefix("calm");
        let line = format!(
            "{:7.1} s  {:16} node {:7} leader {}  pause {:5} ms  back in sync {:5} ms, pause {:5} ms",
            done.at_seconds,
            done.fault,
            list(&done.nodes),
            done.leader,
            done.gap_ms,
            done.rejoin_ms,
            done.mend_gap_ms
        );
        // Print this even if the status line is hidden, for example when standard error is a log file.
        self.bar.suspend(|| eprintln!("{line}"));
    }

    fn throughput(&self, acknowledged: u64, per_second: u64) {
        self.bar.set_message(format!("{acknowledged} acknowledged, {per_second}/s"));
    }

    fn logs(&self, logs: &str) {
        self.finish();
        eprintln!("{logs}");
    }
}

fn list(nodes: &[u64]) -> String {
    nodes.iter().map(u64::to_string).collect::<Vec<_>>().join(",")
}
