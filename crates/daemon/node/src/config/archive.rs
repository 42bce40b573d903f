//! The `[archive]` section: where old history goes, and how much stays on the node.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::backup::BackupConfig;
use super::targets::{KEY_ADVICE, SCRUB_MIB_PER_SECOND, SCRUB_SECONDS, Targets, parse_options, scrub_options};
use super::{ConfigError, require};
use counterfoil_replication::ScrubOptions;
use counterfoil_store::StoreError;
use counterfoil_store::archive::{Archive, describe};
use counterfoil_store::backup::objects::{Options, Timeouts};
use counterfoil_store::backup::vault::Vault;

/// Archive settings.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ArchiveConfig {
    /// The archive's target: a directory, or a URL such as `s3://bucket/prefix`. Empty disables archiving.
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
    /// The minimum size of the journal that stays on the node, in MiB.
    pub keep_mib: u64,
    /// The minimum time for which events stay on the node, in hours.
    pub keep_hours: u64,
    /// The minimum size of the journal in one volume, in MiB. A volume has at least one segment.
    pub volume_mib: u64,
    /// The size of the in-memory cache of archived objects, in MiB.
    pub cache_mib: u64,
    /// The maximum number of concurrent queries that read from the target.
    pub reads_max: usize,
}

impl Default for ArchiveConfig {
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
            keep_mib: 4_096,
            keep_hours: 0,
            volume_mib: 1_024,
            cache_mib: 64,
            reads_max: 8,
        }
    }
}

impl ArchiveConfig {
    /// Returns whether archiving is enabled.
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

    /// Opens the archive without sending a request. If archiving is disabled, the result has no target.
    ///
    /// # Errors
    /// Returns [`StoreError::Archive`] if the target, its options or the key is invalid.
    pub fn open(&self) -> Result<Archive, StoreError> {
        if !self.is_on() {
            return Ok(Archive::default());
        }
        let vault = self.targets().open(Timeouts::INTERACTIVE);
        Ok(self.open_in(vault.map_err(describe)?))
    }

    /// Opens the archive in `vault` instead of the configured target.
    pub(crate) fn open_in(&self, vault: Arc<dyn Vault>) -> Archive {
        Archive::new(vault, (self.cache_mib << 20) as usize)
    }

    /// Returns the numeric keys with their values and valid ranges.
    pub(super) fn ranges(&self) -> [(&'static str, u64, RangeInclusive<u64>); 7] {
        [
            ("archive.scrub_seconds", self.scrub_seconds, 1..=1_000_000_000),
            ("archive.scrub_mib_per_second", self.scrub_mib_per_second, 0..=1_000_000),
            ("archive.keep_mib", self.keep_mib, 0..=1_000_000_000),
            ("archive.keep_hours", self.keep_hours, 0..=1_000_000),
            ("archive.volume_mib", self.volume_mib, 0..=16_384),
            ("archive.cache_mib", self.cache_mib, 16..=1_000_000),
            ("archive.reads_max", self.reads_max as u64, 1..=64),
        ]
    }

    /// Validates the non-numeric values.
    pub(super) fn check(&self, backup: &BackupConfig) -> Result<(), ConfigError> {
        self.targets().check(["archive.options", "archive.second_target", "archive.second_options"])?;
        let is_with_encrypted = backup.key_file().is_some() && self.targets().overlap(&backup.targets());
        let needs_key = (self.targets().has_object_store() || is_with_encrypted) && !self.unencrypted;
        require(!needs_key || self.key_file().is_some(), "archive.key_file", || {
            format!(
                "must be set, because an archive in an object store, or with encrypted backups, is encrypted: \
                 {KEY_ADVICE} archive.unencrypted = true"
            )
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_target_of_encrypted_backups_requires_an_archive_key() {
        let backup = BackupConfig { target: "/books/".into(), key_file: "key".into(), ..BackupConfig::default() };
        let archive = |target: &str, key: &str| ArchiveConfig {
            target: target.into(),
            key_file: key.into(),
            ..ArchiveConfig::default()
        };
        let error = archive("/books", "").check(&backup).expect_err("the key is missing");
        assert!(error.to_string().contains("archive.key_file"), "{error}");
        archive("/books", "key").check(&backup).expect("both are encrypted");
        archive("/history", "").check(&backup).expect("the targets differ");
    }
}
