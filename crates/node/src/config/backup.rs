//! The `[backup]` section: the target, schedule and retention of backups.

use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{ConfigError, require};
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
    /// The file with the encryption key. Empty disables encryption.
    pub key_file: PathBuf,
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
            key_file: PathBuf::new(),
            full: "0 3 * * sun".to_owned(),
            differential: "0 3 * * mon-sat".to_owned(),
            incremental: "*/10 * * * *".to_owned(),
            trial: "0 5 * * *".to_owned(),
            trial_state_mib: 128,
            alarm_minutes: 60,
            keep_full: 4,
            keep_days: 30,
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

    /// Validates the non-numeric values.
    pub(super) fn check(&self) -> Result<(), ConfigError> {
        self.schedule()?;
        check_options("backup.options", &self.options)
    }
}

/// Parses a target's `NAME=VALUE` options.
pub(super) fn parse_options(options: &[String]) -> Options {
    let pairs = options.iter().filter_map(|option| option.split_once('='));
    pairs.map(|(name, value)| (name.trim().to_ascii_lowercase(), value.trim().to_owned())).collect()
}

/// Checks that each of a target's options has the form `NAME=VALUE`.
pub(super) fn check_options(key: &'static str, options: &[String]) -> Result<(), ConfigError> {
    let bad = options.iter().find(|option| !option.contains('='));
    require(bad.is_none(), key, || format!("{:?} is not of the form NAME=VALUE", bad.unwrap_or(&String::new())))
}
