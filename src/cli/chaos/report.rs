//! Prints the result of a chaos test.

use std::io::Write as _;

use counterfoil_chaos::{InjectedFault, Outcome, Spread};

use crate::cli::CliError;
use crate::cli::args::Output;
use crate::cli::table::{Column, list, table};

pub fn print(outcome: &Outcome, scenario: &str, output: Output) -> Result<(), CliError> {
    let mut out = std::io::stdout().lock();
    if output == Output::Json {
        writeln!(out, "{:#}", serde_json::to_value(outcome).unwrap_or_default())?;
        return Ok(());
    }
    writeln!(out, "{}\n", by_fault(outcome))?;
    let spread = |spread: Spread| format!("median {} ms, longest {} ms", spread.median, spread.max);
    let unknown = format!("{}, of which {} took effect", outcome.unknown, outcome.unknown_done);
    let failed: u64 = outcome.failed_calls.values().sum();
    let rows = [
        ("scenario", format!("{}, {} nodes ({}), {:.0} s", scenario, outcome.nodes, outcome.target, outcome.seconds)),
        ("acknowledged", outcome.acknowledged.to_string()),
        ("unknown", unknown),
        ("reads", outcome.reads.to_string()),
        ("lost", outcome.lost.to_string()),
        ("duplicated", outcome.duplicated.to_string()),
        ("misread", outcome.misread.to_string()),
        ("linearizable", if outcome.linearizable { "yes".to_owned() } else { "no".to_owned() }),
        ("leader changes", outcome.leader_changes.to_string()),
        ("pause", spread(outcome.gap_ms)),
        ("back in sync", spread(outcome.rejoin_ms)),
        ("failed calls", failed.to_string()),
    ];
    writeln!(out, "{}", list(rows))?;
    for violation in &outcome.violations {
        writeln!(out, "  {violation}")?;
    }
    for quiet in &outcome.void {
        writeln!(out, "  too little activity: {quiet}")?;
    }
    writeln!(out, "verdict: {}", outcome.verdict)?;
    Ok(())
}

/// Returns a table with one row per kind of fault.
fn by_fault(outcome: &Outcome) -> String {
    let columns = [
        Column::Text("fault"),
        Column::Number("times"),
        Column::Number("pause median ms"),
        Column::Number("longest ms"),
        Column::Number("in sync median ms"),
        Column::Number("longest ms"),
    ];
    let rows = outcome.faults.iter().map(|(fault, times)| {
        let of = |pick: fn(&InjectedFault) -> u64| {
            Spread::of(outcome.inflicted.iter().filter(|one| one.fault == fault).map(pick))
        };
        let (gap, rejoin) = (of(|one| one.gap_ms), of(|one| one.rejoin_ms));
        let numbers = [*times, gap.median, gap.max, rejoin.median, rejoin.max];
        std::iter::once(fault.clone()).chain(numbers.map(|number| number.to_string())).collect()
    });
    table(&columns, rows)
}
