//! `counterfoil backup`: generates an encryption key, and lists and verifies backups without a running cluster.

use std::fs::{File, Permissions};
use std::os::fd::AsFd as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Subcommand;
use serde_json::json;

use super::args::Output;
use super::error::CliError;
use super::json::to_json;
use super::table::{Table, time, time_ms};
use super::terminal::{print, print_json, print_raw};
use crate::client::api;
use crate::machine;
use crate::node::restore::catalogue_of;
use crate::server::restorable_range;
use crate::store::archive::Archive;
use crate::store::backup::check::survey;
use crate::store::backup::encryption::EncryptionKey;
use crate::store::backup::mirror::Mirror;
use crate::store::backup::objects::{Options, open_vault};
use crate::store::backup::plan::Catalogue;
use crate::store::backup::vault::{MANIFESTS, Vault};
use crate::store::backup::verify::{Verification, intact_backups, verify_backups};
use crate::store::backup::{BackupError, Control, Manifest, mark_text};

/// The cache size for reading the archive. No cache is needed, because a verification reads the archive only through
/// bulk transfers, which have their own caches.
const ARCHIVE_CACHE_BYTES: usize = 0;

/// List and verify backups offline, or generate a key; for a running cluster, see `ctl backup`
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Print a new encryption key to store in the file named by `backup.key_file`. Encrypted backups cannot be restored
    /// without their key
    Key,
    /// List the complete backups in a directory or an object store
    List {
        #[command(flatten)]
        target: Target,
        /// Output format
        #[arg(long, value_enum, default_value_t)]
        output: Output,
    },
    /// Read the backups and check them for corruption; with --trial, also run a test restore
    Verify(VerifyArgs),
}

#[derive(Debug, Default, clap::Args)]
pub struct VerifyArgs {
    #[command(flatten)]
    target: Target,
    /// Verify only the backup with this id, as shown by `backup list` [default: all backups]
    #[arg(long, value_name = "ID")]
    backup: Option<String>,
    /// Also restore each backup into a temporary directory
    #[arg(long)]
    trial: bool,
    /// Directory or URL of the archive of old events that the backups depend on, as in `archive.target` [default: the
    /// same as --from, with the same options and key]
    #[arg(long, value_name = "TARGET")]
    archive: Option<String>,
    /// Object store setting of the archive, as in `archive.options` (repeatable)
    #[arg(long = "archive-option", value_name = "NAME=VALUE", requires = "archive")]
    archive_options: Vec<String>,
    /// File with the key that the archive is encrypted with
    #[arg(long, value_name = "FILE", requires = "archive")]
    archive_key_file: Option<PathBuf>,
    /// Output format
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

/// The location of the backups.
#[derive(Debug, Clone, Default, clap::Args)]
pub struct Target {
    /// Directory of the backups, or a URL such as s3://bucket/prefix, as in the configuration key `backup.target`
    #[arg(long, value_name = "TARGET")]
    pub from: String,
    /// Object store setting, such as region=eu-central-1, as in `backup.options` (repeatable)
    #[arg(long = "option", value_name = "NAME=VALUE")]
    pub options: Vec<String>,
    /// A second copy of the backups, as in `backup.second_target`. Each object is read from a target that has it intact
    #[arg(long, value_name = "TARGET")]
    pub second_from: Option<String>,
    /// Object store setting of the second target, as in `backup.second_options` (repeatable)
    #[arg(long = "second-option", value_name = "NAME=VALUE", requires = "second_from")]
    pub second_options: Vec<String>,
    /// File with the keys that the backups are encrypted with, one per line
    #[arg(long, value_name = "FILE", visible_alias = "encryption-key-file")]
    pub key_file: Option<PathBuf>,
    /// Name, id or timeline of the cluster that made the backups; required if several clusters share the target
    #[arg(long, value_name = "NAME")]
    pub of_cluster: Option<String>,
}

impl Target {
    pub(super) fn open(&self) -> Result<Arc<dyn Vault>, CliError> {
        let first = self.open_with("--option")?;
        let Some(from) = self.second_from.clone() else { return Ok(first) };
        let second =
            Self { from, options: self.second_options.clone(), ..self.clone() }.open_with("--second-option")?;
        // A target that is down may have the newest backup, so the user must decide to do without it.
        for target in [&first, &second] {
            let advice = "to use only the other target, pass it as --from and omit --second-from";
            target.list(MANIFESTS).map_err(|error| CliError::Check(format!("{error}; {advice}")))?;
        }
        Ok(Mirror::of(first, Some(second)))
    }

    /// Opens the target. `flag` is the command-line option that supplied `self.options`.
    fn open_with(&self, flag: &'static str) -> Result<Arc<dyn Vault>, CliError> {
        let mut options = Options::new();
        for option in &self.options {
            let (name, value) = option
                .split_once('=')
                .ok_or_else(|| CliError::usage(flag, format!("{option:?} is not of the form NAME=VALUE")))?;
            options.insert(name.trim().to_ascii_lowercase(), value.trim().to_owned());
        }
        let local = !self.from.contains("://");
        if local && !Path::new(&self.from).is_dir() {
            let source = std::io::Error::from(std::io::ErrorKind::NotADirectory);
            return Err(CliError::File { path: PathBuf::from(&self.from), source });
        }
        open_vault(&self.from, &options, self.key_file.as_deref(), machine::environment()).map_err(CliError::failed)
    }

    /// Reads the catalogue of the selected cluster, and returns it with the errors from unreadable manifests. Fails if
    /// several clusters share the target and none is selected.
    pub(super) fn catalogue(&self, vault: &dyn Vault) -> Result<(Catalogue, Vec<BackupError>), CliError> {
        Ok(catalogue_of(vault, self.of_cluster.as_deref())?)
    }
}

pub fn run(args: Args) -> Result<(), CliError> {
    match args.verb {
        Verb::Key => print_key(),
        Verb::List { target, output } => list(&target, output),
        Verb::Verify(args) => verify(&args),
    }
}

/// Prints a new key. A file that receives it is made private first. One that already has keys keeps its group's access.
fn print_key() -> Result<(), CliError> {
    let output = File::from(std::io::stdout().as_fd().try_clone_to_owned()?);
    let metadata = output.metadata()?;
    let mode = if metadata.len() == 0 { 0o600 } else { metadata.permissions().mode() & 0o770 };
    if metadata.is_file()
        && let Err(error) = output.set_permissions(Permissions::from_mode(mode))
    {
        super::terminal::warn(&format!("warning: failed to make the key's file private: {error}"));
    }
    print_raw(EncryptionKey::generate().to_text().as_bytes())
}

fn list(target: &Target, output: Output) -> Result<(), CliError> {
    let vault = target.open()?;
    let (catalogue, problems) = target.catalogue(vault.as_ref())?;
    let intact = intact_backups(vault.as_ref(), &catalogue).map_err(CliError::failed)?;
    let ranges: Vec<_> = intact.ranges().into_iter().map(restorable_range).collect();
    let problems: Vec<String> = problems.iter().map(ToString::to_string).collect();
    if output == Output::Json {
        return print_json(&json!({
            "backups": catalogue.backups,
            "problems": problems,
            "newest_restorable": intact.newest_restorable(),
            "restorable": ranges.iter().map(to_json).collect::<Vec<_>>(),
        }));
    }
    print_backups(&catalogue.backups)?;
    let notices = catalogue.backups.iter().filter_map(|it| Some(archive_notice(&it.id, it.base.as_ref()?.sequence)));
    notices.chain(ranges.iter().map(range_notice)).chain(problems).try_for_each(|line| print(&line))
}

/// Returns the notice, printed in a list of backups, that backup `id` requires the archive for the events up to `last`.
pub(super) fn archive_notice(id: &str, last: u64) -> String {
    format!("{id} and the backups that follow it refer to the archive for events 1 to {last}")
}

/// Returns the line, printed in a list of backups, that describes restorable points.
pub(super) fn range_notice(range: &api::RestorableRange) -> String {
    let start = if range.first_time == 0 { "the start".to_owned() } else { time(range.first_time) };
    let end = time(range.last_time);
    format!("restorable: events {} to {}, from {start} to {end}", range.first_sequence, range.last_sequence)
}

fn print_backups(backups: &[Manifest]) -> Result<(), CliError> {
    Table::of(backups)
        .text("backup", |manifest| &manifest.id)
        .text("parent", |manifest| manifest.parent.as_ref())
        .text("completed at", |manifest| time_ms(manifest.ended_ms))
        .number("bytes", Manifest::bytes)
        .number("from event", |manifest| manifest.log_after.sequence)
        .number("to event", |manifest| manifest.end.sequence)
        .text("event time", |manifest| time(manifest.end.time))
        .print()
}

/// Verifies all backups in a target, or the selected one, and prints the result.
pub(super) fn verify(args: &VerifyArgs) -> Result<(), CliError> {
    let vault = args.target.open()?;
    let (catalogue, problems) = args.target.catalogue(vault.as_ref())?;
    let archive = args.archive.clone().map(|from| {
        let (options, key_file) = (args.archive_options.clone(), args.archive_key_file.clone());
        Target { from, options, key_file, ..Target::default() }.open_with("--archive-option")
    });
    let archive = Archive::new(archive.transpose()?.unwrap_or_else(|| vault.clone()), ARCHIVE_CACHE_BYTES);
    let found = verify_backups(vault.as_ref(), &archive, &catalogue, args.backup.as_deref(), args.trial)
        .map_err(CliError::failed)?;
    let newest = survey(vault.as_ref(), &catalogue, &Control::default()).map_err(CliError::failed)?.newest;
    report(args, &found, &problems, &mark_text(newest.as_ref()))
}

fn report(
    args: &VerifyArgs,
    found: &[Verification<'_>],
    manifests: &[BackupError],
    newest: &str,
) -> Result<(), CliError> {
    let (target, output) = (&args.target.from, args.output);
    let bad = found.iter().filter(|verified| verified.problem.is_some()).count() + manifests.len();
    let text = |problem: &BackupError| problem.to_string();
    if output == Output::Json {
        let one = |verified: &Verification<'_>| {
            json!({
                "backup": verified.manifest.id,
                "kind": verified.manifest.kind,
                "bytes": verified.manifest.bytes(),
                "seconds": verified.seconds,
                "log_applied": verified.log_applied,
                "problem": verified.problem.as_ref().map(text),
            })
        };
        let all = json!({
            "backups": found.iter().map(one).collect::<Vec<_>>(),
            "problems": manifests.iter().map(text).collect::<Vec<_>>(),
            "newest_restorable": newest,
        });
        print_json(&all)?;
    } else {
        Table::of(found)
            .text("backup", |it| &it.manifest.id)
            .number("bytes", |it| it.manifest.bytes())
            .number("seconds", |it| format!("{:.1}", it.seconds))
            .text("result", |it| match &it.problem {
                Some(problem) => problem.to_string(),
                None if args.trial && !it.log_applied => "ok, but the log was not replayed".to_owned(),
                None => "ok".to_owned(),
            })
            .print()?;
        for problem in manifests {
            print(&problem.to_string())?;
        }
        print(&format!("the newest restorable point is {newest}"))?;
    }
    let misses_archive = found.iter().any(|verified| matches!(verified.problem, Some(BackupError::Archive { .. })));
    match bad {
        count if misses_archive => Err(CliError::Check(format!(
            "{target}: {count} backup(s) failed verification. At least one of them refers to events that the \
             archive does not have; if the archive is elsewhere, specify its location with `backup verify --archive`"
        ))),
        0 if found.is_empty() => Err(CliError::Check(format!("{target}: no backups found"))),
        0 => Ok(()),
        count => Err(CliError::Check(format!("{target}: {count} backup(s) failed verification"))),
    }
}

/// Returns whether a directory holds backups.
pub(super) fn holds_backups(path: &Path) -> bool {
    path.join(MANIFESTS).is_dir()
}

/// Verifies all backups in a local directory.
pub(super) fn verify_in(folder: &Path, output: Output) -> Result<(), CliError> {
    let target = Target { from: folder.display().to_string(), ..Target::default() };
    verify(&VerifyArgs { target, output, ..VerifyArgs::default() })
}
