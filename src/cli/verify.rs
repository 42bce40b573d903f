//! `counterfoil verify`: checks a data directory and its archive, or a directory of backups offline.

use std::path::PathBuf;
use std::sync::Arc;

use indicatif::ProgressBar;

use super::args::{ConfigSource, Output};
use super::backup;
use super::error::CliError;
use super::table::{Table, list};
use super::terminal::{print, print_json};
use crate::node::config::Config;
use crate::store::archive::verify::verify_volume;
use crate::store::verify::{Problem, StateFacts, VerifyReport};
use crate::store::{Disk, verify};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Data directory of a stopped node, or a local `backup.target` directory; for remote backups, use `backup verify`
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Also verify the node's archived events. They are read from `archive.target`, so pass the node's --config
    #[arg(long)]
    archive: bool,
    #[command(flatten)]
    source: ConfigSource,
    /// Output format
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

pub fn run(args: &Args) -> Result<(), CliError> {
    if !args.folder.is_dir() {
        let source = std::io::Error::from(std::io::ErrorKind::NotADirectory);
        return Err(CliError::File { path: args.folder.clone(), source });
    }
    if backup::holds_backups(&args.folder) {
        if args.archive {
            let reason = "requires a node's data directory, but this directory contains backups".to_owned();
            return Err(CliError::usage("--archive", reason));
        }
        return backup::verify_in(&args.folder, args.output);
    }
    let mut report = verify::verify_data_dir(&Disk::real(), &args.folder)
        .map_err(|error| CliError::Check(format!("{}: {error}", args.folder.display())))?;
    if args.archive {
        verify_archive(&args.source.load()?, &mut report)?;
    }
    if args.output == Output::Json {
        print_json(&report)?;
    } else {
        print(&list(facts(&report, args.archive)))?;
        Table::of(&report.problems)
            .text("file", |problem| problem.file.to_string_lossy())
            .number("byte", |problem| problem.offset)
            .text("problem", |problem| &problem.reason)
            .print_unless_empty()?;
    }
    match report.problems.len() {
        0 if args.output == Output::Table => print(&format!("{}: no problems found", args.folder.display())),
        0 => Ok(()),
        count => Err(CliError::Check(format!("{}: {count} problem(s) found", args.folder.display()))),
    }
}

/// Reads each archive volume that `report` lists, and adds a problem to `report` for each volume that fails
/// verification.
fn verify_archive(config: &Config, report: &mut VerifyReport) -> Result<(), CliError> {
    if !config.archive.is_on() {
        let reason = "archive.target is not set: pass the node's configuration with --config".to_owned();
        return Err(CliError::usage("--archive", reason));
    }
    let archive = config.archive.open().map_err(CliError::failed)?;
    let archive = archive.for_bulk_transfer(&Arc::default());
    let progress = ProgressBar::new(report.volumes.len() as u64);
    let mut previous = None;
    for volume in progress.wrap_iter(report.volumes.iter()) {
        if let Err(error) = verify_volume(&archive, previous, volume) {
            let reason = format!("events {} to {}: {error}", volume.first, volume.last);
            report.problems.push(Problem { file: config.archive.target.clone().into(), offset: None, reason });
        }
        previous = Some(volume);
    }
    progress.finish_and_clear();
    Ok(())
}

/// Returns a summary row for each part of the data directory.
fn facts(report: &VerifyReport, has_read_archive: bool) -> Vec<(&'static str, String)> {
    let none = || "none".to_owned();
    let state = |state: &StateFacts| {
        let at = state.position.clone().unwrap_or_else(none);
        let StateFacts { sequence, records, digest, .. } = state;
        format!("{records} records after log entry {at}, sequence {sequence}, digest {digest}")
    };
    let mut facts = vec![
        ("cluster", report.cluster.clone().unwrap_or_else(none)),
        ("node", report.node.map_or_else(none, |node| node.to_string())),
    ];
    if let Some(log) = &report.log {
        let (last, purged) = (log.last.clone().unwrap_or_else(none), log.purged.clone().unwrap_or_else(none));
        facts.push(("log", format!("{} entries, last {last}, purged {purged}", log.entries)));
    }
    if let Some(journal) = &report.journal {
        let (records, blocks, last) = (journal.records, journal.blocks, journal.last_sequence);
        facts.push(("journal", format!("{records} records in {blocks} blocks and a tail, sequence {last}")));
        facts.push(("journal digest", journal.digest.clone()));
    }
    if let Some(last) = report.volumes.last() {
        let how =
            if has_read_archive { "checked against the target" } else { "not read: pass --archive to verify them" };
        facts.push(("archive", format!("{} volumes up to sequence {}, {how}", report.volumes.len(), last.last)));
    }
    if let Some(index) = &report.index {
        facts.push(("index", format!("{} entries in {} runs, {} used ids", index.entries, index.runs, index.commands)));
    }
    if let Some(found) = &report.state {
        facts.push(("state", state(found)));
        facts.push(("balances", format!("{} balances equal the sum of their postings", report.balances_compared)));
    }
    facts.extend(report.snapshots.iter().map(|snapshot| ("snapshot", state(snapshot))));
    facts
}
