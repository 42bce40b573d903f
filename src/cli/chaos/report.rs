//! Prints the result of a chaos test.

use counterfoil_chaos::{Outcome, Spread};

use crate::cli::args::Output;
use crate::cli::error::CliError;
use crate::cli::table::{Table, list};
use crate::cli::terminal::{print, print_json};

pub fn print_outcome(outcome: &Outcome, scenario: &str, output: Output) -> Result<(), CliError> {
    if output == Output::Json {
        return print_json(outcome);
    }
    print_faults(outcome)?;
    print("")?;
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
    print(&list(rows))?;
    for violation in &outcome.violations {
        print(&format!("  {violation}"))?;
    }
    for quiet in &outcome.void {
        print(&format!("  too little activity: {quiet}"))?;
    }
    print(&format!("verdict: {}", outcome.verdict))
}

/// Prints a table with one row per kind of fault.
fn print_faults(outcome: &Outcome) -> Result<(), CliError> {
    let injected = |fault| outcome.inflicted.iter().filter(move |one| one.fault == fault);
    let pause = |fault| Spread::of(injected(fault).map(|one| one.gap_ms));
    let rejoin = |fault| Spread::of(injected(fault).map(|one| one.rejoin_ms));
    Table::of(&Vec::from_iter(&outcome.faults))
        .text("fault", |&(fault, _)| fault)
        .number("times", |&(_, times)| *times)
        .number("pause median ms", |&(fault, _)| pause(fault).median)
        .number("longest ms", |&(fault, _)| pause(fault).max)
        .number("in sync median ms", |&(fault, _)| rejoin(fault).median)
        .number("longest ms", |&(fault, _)| rejoin(fault).max)
        .print()
}
