//! `counterfoil restore`: creates a new cluster from a backup.

use serde_json::json;

use super::args::{ConfigSource, Output};
use super::backup::Target;
use super::certs::access_instructions;
use super::error::CliError;
use super::table::{Facts, time};
use super::terminal::{REFRESH_INTERVAL, print, print_json, progress_bar, warn};
use crate::client::dates;
use crate::config::Config;
use crate::core::archive::EventRange;
use crate::core::types::{PrincipalName, Sequence, Timestamp};
use crate::node::cluster_id;
use crate::node::restore::{AccessOptions, Restore, RestoreError, RestoreReport, catalogue_of};
use crate::store::backup::plan::Goal;
use crate::store::backup::restore::Tolerance;
use crate::store::backup::{BackupError, Control, parse_time};

/// Restore a backup as the first node of a new cluster, to the newest restorable point or an earlier one.
///
/// Pass the new node's configuration. It must have a new `cluster.name`, so that old and new nodes cannot be mixed up,
/// and a data directory that is new or empty. If the backups refer to an archive, it must also have the old cluster's
/// `[archive]` section. Afterwards, start the node with that configuration and add more nodes with `ctl cluster add`.
/// An interrupted restore resumes when you run it again; with `--rewind-time`, it starts from the beginning.
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    target: Target,
    #[command(flatten)]
    source: ConfigSource,
    #[command(flatten)]
    point: Point,
    /// If the ledger's clock is in the future, set it back to this machine's current time, and replace all future
    /// timestamps of records with that time. No command is lost. The restore fails if a record with a future timestamp
    /// is already archived
    #[arg(long)]
    rewind_time: bool,
    /// Restore even if archived events are missing, or the archive is unavailable. The state is complete, and retries
    /// are still recognised
    #[arg(long)]
    allow_missing_history: bool,
    /// Like --allow-missing-history, but also if command ids, or events that were not archived, have no intact copy. A
    /// retry of a command whose id is missing is executed again
    #[arg(long)]
    allow_missing_ids: bool,
    /// Make this principal an administrator of the new cluster. Required if the ledger would otherwise have access control
    /// and no administrator
    #[arg(long, value_name = "NAME", value_parser = principal_name)]
    administrator: Option<PrincipalName>,
    /// Restore even if the revocations after the restore point cannot all be read or repeated. The others are repeated
    #[arg(long)]
    allow_missing_revocations: bool,
    /// Repeat no revocation, suspension or declined request from after the restore point, because an intruder made them.
    /// Access control stays enabled
    #[arg(long)]
    skip_revocations: bool,
    /// Only print which backups would be read and which point would be reached
    #[arg(long)]
    dry_run: bool,
    /// Output format
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

/// The point to restore to; the newest one by default.
#[derive(Debug, clap::Args)]
#[group(multiple = false)]
struct Point {
    /// Stop after the command that produced the event with this sequence number. A chain of linked commands is never
    /// split, and neither is a group of expiries that happened together
    #[arg(long, value_name = "SEQUENCE")]
    to_sequence: Option<u64>,
    /// Stop after the last event at or before this time: 2026-05-04T03:02:01Z, or nanoseconds since 1970
    #[arg(long, value_name = "TIME", value_parser = restore_time)]
    to_time: Option<Timestamp>,
    /// Stop at the end of the backup with this id, as shown by `backup list`
    #[arg(long, value_name = "ID")]
    backup: Option<String>,
}

impl Point {
    fn goal(&self) -> Goal {
        match self {
            Self { to_sequence: Some(sequence), .. } => Goal::Sequence(Sequence(*sequence)),
            Self { to_time: Some(time), .. } => Goal::Time(*time),
            Self { backup, .. } => backup.clone().map_or(Goal::Newest, Goal::Backup),
        }
    }
}

/// One year in nanoseconds. Unix time in seconds, milliseconds or microseconds is a smaller number.
const END_OF_1970: u64 = 365 * 24 * 60 * 60 * 1_000_000_000;

fn restore_time(text: &str) -> Result<Timestamp, &'static str> {
    let time = parse_time(text).or_else(|| dates::parse_time(text).ok().map(Timestamp));
    time.ok_or("neither a time such as 2026-05-04T03:02:01Z nor nanoseconds since 1970")
}

fn principal_name(text: &str) -> Result<PrincipalName, &'static str> {
    PrincipalName::new(text)
        .ok_or("a principal name has 1 to 64 bytes, with no control characters or surrounding spaces")
}

impl From<RestoreError> for CliError {
    fn from(error: RestoreError) -> Self {
        match error {
            RestoreError::Setting { key, reason } => Self::Usage { option: key, reason },
            several @ RestoreError::SeveralClusters(_) => {
                Self::Usage { option: "--of-cluster", reason: several.to_string() }
            }
            other => Self::Check(other.to_string()),
        }
    }
}

pub fn run(args: &Args) -> Result<(), CliError> {
    if args.point.to_time.is_some_and(|time| time.0 < END_OF_1970) {
        warn(&"warning: --to-time is in 1970; a bare number is in nanoseconds, not seconds");
    }
    let config = args.source.load()?;
    Restore::check_config(&config)?;
    let vault = args.target.open()?;
    let (catalogue, problems) = args.target.catalogue(vault.as_ref())?;
    if catalogue.backups.is_empty() {
        // This fails with the valid choices, if there are several.
        catalogue_of(vault.as_ref(), None)?;
    }
    for problem in &problems {
        eprintln!("counterfoil: {problem}");
    }
    let restore = Restore::new(&config, vault.as_ref(), catalogue, &problems, args.point.goal())?;
    let tolerance = match (args.allow_missing_history, args.allow_missing_ids) {
        (_, true) => Tolerance::AnyHistory,
        (true, false) => Tolerance::MissingEvents,
        (false, false) => Tolerance::Nothing,
    };
    let access = AccessOptions {
        administrator: args.administrator,
        allows_missing_revocations: args.allow_missing_revocations,
        skips_revocations: args.skip_revocations,
    };
    let restore = restore.rewinding_time(args.rewind_time).tolerating(tolerance).with_access(access);
    let report = if args.dry_run { restore.dry_run()? } else { restore_with_progress(&restore)? };
    for events in &report.gaps.events {
        warn(&format!("warning: the ledger is missing history within {events}"));
    }
    for events in &report.gaps.ids {
        warn(&format!("warning: the command ids of {events} are missing: a retry of such a command is executed again"));
    }
    for omission in report.revocations.omissions() {
        warn(&format!("warning: some later restrictions of access may not be repeated: {omission}"));
    }
    print_report(args.output, report, &config)
}

fn restore_with_progress(restore: &Restore<'_>) -> Result<RestoreReport, RestoreError> {
    let control = Control::default();
    let bar = progress_bar("{spinner} {bytes} restored in {elapsed}");
    std::thread::scope(|threads| {
        let (sender, done) = std::sync::mpsc::sync_channel::<()>(1);
        let (bar, control) = (&bar, &control);
        threads.spawn(move || {
            while done.recv_timeout(REFRESH_INTERVAL) == Err(std::sync::mpsc::RecvTimeoutError::Timeout) {
                bar.set_position(control.bytes());
                bar.tick();
            }
            bar.finish_and_clear();
        });
        let on_skip = |problem: &BackupError| {
            bar.suspend(|| eprintln!("counterfoil: {problem}; using another backup that holds the same data"));
        };
        let restored = restore.run(control, &on_skip);
        drop(sender);
        restored
    })
}

fn range_json(events: &EventRange) -> serde_json::Value {
    json!({ "first_sequence": events.first.0, "last_sequence": events.last.0 })
}

fn print_report(output: Output, report: RestoreReport, config: &Config) -> Result<(), CliError> {
    let RestoreReport {
        image,
        image_sequence,
        archived_sequence,
        journal,
        log,
        point: reached,
        restored,
        gaps,
        revocations,
    } = report;
    let revocations = revocations.descriptions();
    let restored = restored.as_ref();
    if output == Output::Json {
        let restored = restored.map(|restored| {
            json!({
                "index": restored.position.map(|position| position.index.0),
                "term": restored.position.map(|position| position.term.0),
                "sequence": restored.sequence.0,
                "time": restored.time.0,
                "state_digest": restored.digest.to_string(),
                "records": restored.records,
                "administrator": restored.administrator.map(|name| name.to_string()),
            })
        });
        let all = json!({
            "image": image,
            "image_sequence": image_sequence,
            "archived_sequence": archived_sequence,
            "journal": journal,
            "log": log,
            "cluster_id": format!("{:032x}", cluster_id(config).0),
            "data_dir": config.node.data_dir,
            "point": { "sequence": reached.sequence.0, "time": reached.time.0 },
            "restored": restored,
            "missing_events": gaps.events.iter().map(range_json).collect::<Vec<_>>(),
            "revocations": revocations,
            "missing_ids": gaps.ids.iter().map(range_json).collect::<Vec<_>>(),
        });
        return print_json(&all);
    }
    let mut facts = Facts::default();
    facts.add("image", image.as_deref().unwrap_or("none; starting at the first command"));
    facts.add("log from", log.join(", "));
    facts.add("data directory", config.node.data_dir.to_string_lossy());
    facts.add("event", reached.sequence.0);
    facts.add("time", time(reached.time.0));
    facts.add_if(archived_sequence > 0, "in the archive", format!("events 1 to {archived_sequence}"));
    facts.add("state digest", restored.map(|restored| restored.digest.to_string()));
    facts.print()?;
    if !revocations.is_empty() {
        let lines = revocations.join("\n  ");
        print(&format!("\nThe new cluster starts by repeating these later revocations:\n  {lines}"))?;
    }
    if restored.is_some() {
        let (node, name) = (config.node.id, &config.cluster.name);
        print(&format!(
            "\ndone: node {node} is the only voter of cluster \"{name}\". Start it with this configuration, check its \
             balances, then add nodes with empty data directories (`counterfoil ctl cluster add`)."
        ))?;
    }
    if let Some(name) = restored.and_then(|restored| restored.administrator) {
        print(&format!(
            "\nAccess control is enabled, and {name} is an administrator. {}",
            access_instructions(config, name.as_str())
        ))?;
    }
    Ok(())
}
