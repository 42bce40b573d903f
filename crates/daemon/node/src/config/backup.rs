//! The `[backup]` section: the target, schedule and retention of backups.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::targets::{KEY_ADVICE, SCRUB_MIB_PER_SECOND, SCRUB_SECONDS, Targets, parse_options, scrub_options};
use super::{ConfigError, require};
use counterfoil_replication::ScrubOptions;
use counterfoil_replication::backup::{CronExpr, Schedule};
use counterfoil_store::backup::objects::Options;

/// Backup settings.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct BackupConfig {
    /// The backup target: a directory, or a URL such as `s3://bucket/prefix`. Empty disables backups.
    pub target: String,
    /// Options for the target as `NAME=VALUE`. The names are those of the `object_store` crate.
    pub options: Vec<String>,
    /// A target for a second copy of every object. Empty disables it.
    pub second_target: String,
    /// Options for the second target.
    pub second_options: Vec<String>,
    /// The minimum interval between the starts of two passes of the scrub, in seconds.
    pub scrub_seconds: u64,
    /// The rate limit of those passes, in MiB per second; 0 means unlimited.
    pub scrub_mib_per_second: u64,
    /// The file with the encryption keys. An object store requires it, unless `unencrypted` is set.
    pub key_file: PathBuf,
    /// Whether an object store may hold the objects without encryption.
    pub unencrypted: bool,
    /// The schedule of full backups, as a cron expression in UTC. Empty disables them.
    pub full: String,
    /// The schedule of differential backups.
    pub differential: String,
    /// The schedule of incremental backups.
    pub incremental: String,
    /// The schedule of test restores of the newest backup.
    pub trial: String,
    /// The approximate size limit, in MiB, for the state that a test restore builds in the node's memory. A larger
    /// state is not built.
    pub trial_state_mib: u64,
    /// How long a backup may be overdue before an alarm is raised, in minutes.
    pub alarm_minutes: u64,
    /// Number of full backups to keep, with all backups that depend on them.
    pub keep_full: u64,
    /// Backups younger than this many days are never removed.
    pub keep_days: u64,
    /// The ledger's earlier timelines whose backups may expire.
    pub retired_timelines: Vec<String>,
    /// The rate limit of backups, in MiB per second; 0 means unlimited. The limit is lifted while the log that is
    /// retained for the next backup is close to `log_mib`.
    pub mib_per_second: u64,
    /// Maximum size of the log retained for the next backup, in MiB.
    pub log_mib: u64,
}

impl Default for BackupConfig {
    fn default() -> Self {
        Self {
            target: String::new(),
            options: Vec::new(),
            second_target: String::new(),
            second_options: Vec::new(),
            scrub_seconds: SCRUB_SECONDS,
            scrub_mib_per_second: SCRUB_MIB_PER_SECOND,
            key_file: PathBuf::new(),
            unencrypted: false,
            full: "0 3 * * sun".to_owned(),
            differential: "0 3 * * mon-sat".to_owned(),
            incremental: "*/10 * * * *".to_owned(),
            trial: "0 5 * * *".to_owned(),
            trial_state_mib: 128,
            alarm_minutes: 60,
            keep_full: 4,
            keep_days: 30,
            retired_timelines: Vec::new(),
            mib_per_second: 8,
            log_mib: 4_096,
        }
    }
}

impl BackupConfig {
    /// Returns whether backups are enabled.
    #[must_use]
    pub fn is_on(&self) -> bool {
        !self.target.is_empty()
    }

    /// Returns the path of the encryption key, if one is set.
    #[must_use]
    pub fn key_file(&self) -> Option<&Path> {
        (!self.key_file.as_os_str().is_empty()).then_some(&self.key_file)
    }

    /// Returns the target's options.
    #[must_use]
    pub fn options(&self) -> Options {
        parse_options(&self.options)
    }

    pub(crate) fn targets(&self) -> Targets<'_> {
        let second = (self.second_target.as_str(), self.second_options.as_slice());
        Targets { first: (&self.target, &self.options), second, key_file: self.key_file() }
    }

    pub(crate) fn scrub(&self) -> ScrubOptions {
        scrub_options(self.scrub_seconds, self.scrub_mib_per_second)
    }

    /// Parses the backup schedule.
    ///
    /// # Errors
    /// Returns an error that names the key with an invalid cron expression.
    pub fn schedule(&self) -> Result<Schedule, ConfigError> {
        let words = |key: &str, text: &str| match text.is_empty() {
            true => Ok(None),
            false => CronExpr::parse(text)
                .map(Some)
                .map_err(|reason| ConfigError::BadValue { key: format!("backup.{key}"), reason }),
        };
        Ok(Schedule {
            full: words("full", &self.full)?,
            differential: words("differential", &self.differential)?,
            incremental: words("incremental", &self.incremental)?,
            trial: words("trial", &self.trial)?,
            grace: Duration::from_secs(self.alarm_minutes * 60),
        })
    }

    /// Returns the numeric keys with their values and valid ranges.
    pub(super) fn ranges(&self) -> [(&'static str, u64, RangeInclusive<u64>); 8] {
        [
            ("backup.trial_state_mib", self.trial_state_mib, 0..=1_000_000_000),
            ("backup.alarm_minutes", self.alarm_minutes, 1..=1_000_000),
            ("backup.keep_full", self.keep_full, 1..=1_000_000),
            ("backup.keep_days", self.keep_days, 0..=1_000_000),
            ("backup.mib_per_second", self.mib_per_second, 0..=1_000_000),
            ("backup.log_mib", self.log_mib, 64..=1_000_000_000),
            ("backup.scrub_seconds", self.scrub_seconds, 1..=1_000_000_000),
            ("backup.scrub_mib_per_second", self.scrub_mib_per_second, 0..=1_000_000),
        ]
    }

    /// Validates the non-numeric values.
    pub(super) fn check(&self) -> Result<(), ConfigError> {
        self.schedule()?;
        self.targets().check(["backup.options", "backup.second_target", "backup.second_options"])?;
        let needs_key = self.targets().has_object_store() && !self.unencrypted;
        require(!needs_key || self.key_file().is_some(), "backup.key_file", || {
            format!(
                "must be set, because backups in an object store are encrypted: {KEY_ADVICE} backup.unencrypted = true"
            )
        })
    }
}
