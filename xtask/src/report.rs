//! The results of a run, and the table that shows them.

use std::fmt;
use std::time::Duration;

/// The exit status of a check that cannot run here, as in Automake.
pub const NOT_RUN: u8 = 77;

#[derive(Debug, Clone, PartialEq)]
pub enum Outcome {
    Passed,
    Failed(String),
    NotRun(String),
}

impl fmt::Display for Outcome {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Passed => write!(out, "passed"),
            Self::Failed(reason) => write!(out, "failed ({reason})"),
            Self::NotRun(reason) => write!(out, "not run ({reason})"),
        }
    }
}

#[derive(Debug, Clone)]
pub struct Row {
    pub name: String,
    pub outcome: Outcome,
    pub elapsed: Duration,
}

pub struct Report {
    pub rows: Vec<Row>,
    pub elapsed: Duration,
}

impl Report {
    /// Returns 0 only if every task passed.
    pub fn exit_status(&self) -> u8 {
        if self.rows.iter().any(|row| matches!(row.outcome, Outcome::Failed(_))) {
            1
        } else if self.rows.iter().any(|row| matches!(row.outcome, Outcome::NotRun(_))) {
            NOT_RUN
        } else {
            0
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(out, "{:<22} {:>8}  result", "task", "time")?;
        for row in &self.rows {
            writeln!(out, "{:<22} {:>8}  {}", row.name, minutes(row.elapsed), row.outcome)?;
        }
        let passed = self.rows.iter().filter(|row| row.outcome == Outcome::Passed).count();
        write!(out, "{:<22} {:>8}  {passed} of {} passed", "total", minutes(self.elapsed), self.rows.len())
    }
}

pub fn minutes(duration: Duration) -> String {
    format!("{}m{:02}s", duration.as_secs() / 60, duration.as_secs() % 60)
}
