//! Backup verification, by reading every part or by a test restore.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::BackupError;
use super::control::Control;
use super::manifest::{Manifest, Mark, Part, PartKind};
use super::part::{Entries, Records, blame, fetch};
use super::plan::{Catalogue, Goal, Plan};
use super::restore::{RestoreOptions, restore, restore_without_state};
use super::vault::{CHECKS, Vault};
use crate::archive::Archive;
use crate::chunked::Source;
use crate::identity::ClusterId;
use crate::snapshot::file as snapshot_file;
use crate::{Disk, StoreError};
use counterfoil_core::codec::Decode as _;
use counterfoil_core::command::Proposal;
use counterfoil_core::types::{LogIndex, Sequence};

/// The depth of a check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Depth {
    /// Read every part and decode every item.
    Parts,
    /// Also restore the backup into a scratch directory and compare the state digest.
    Trial,
}

/// The typical memory use of one state record in bytes, counting its page and the ledger.
const STATE_BYTES_PER_RECORD: u64 = 512;

/// An estimated upper bound for the bytes of state that one byte of a log part produces.
const STATE_BYTES_PER_LOG_BYTE: u64 = 8;

/// An estimated upper bound for the disk bytes that a test restore uses per backup byte, including temporary copies.
const RESTORED_BYTES_PER_BYTE: u64 = 2;

/// A test restore may fetch the command ids of this many archived events, however short the restored journal is. See
/// [`needs_few_archived_ids`].
const ARCHIVED_EVENTS_MIN: u64 = 1_000_000;

/// The location and limits of a test restore.
#[derive(Debug, Clone, Copy)]
pub struct Scratch<'a> {
    /// The scratch directory, which is always removed afterwards.
    pub scratch_dir: &'a Path,
    /// The disk that holds the directory.
    pub disk: &'a Disk,
    /// The archive that the backups may refer to.
    pub archive: &'a Archive,
    /// The memory limit for the restored state, in bytes. If the state's estimated size is larger, the test restore
    /// does not build the state or replay the log. It still writes and verifies the image (the backup's snapshot) and
    /// the journal up to the image, and checks that the log has no gap from there to the end of the backup.
    pub state_bytes_max: u64,
}

/// The result of the last check of a backup.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Finding {
    /// The backup.
    pub backup: String,
    /// The depth of the check.
    pub depth: Depth,
    /// The end time, in milliseconds since the Unix epoch.
    pub at_ms: u64,
    /// The duration in milliseconds.
    pub took_ms: u64,
    /// The problem found, or `None` if the check passed.
    pub problem: Option<String>,
    /// Whether a test restore replayed the log and compared the final state digest.
    #[serde(default)]
    pub log_applied: bool,
    /// The number of events that the backup should restore.
    pub events: u64,
    /// The number of this backup's events that no intact backup, earlier or later, can restore.
    pub events_lost: u64,
}

impl Finding {
    /// Returns the fraction of events that can be restored, `1 - lost / all`.
    #[must_use]
    pub fn recovery_rate(&self) -> f64 {
        if self.events == 0 { 1.0 } else { 1.0 - self.events_lost as f64 / self.events as f64 }
    }

    fn object(id: &str) -> String {
        format!("{CHECKS}/{id}")
    }

    /// Stores the result with the backup, replacing the previous result.
    ///
    /// # Errors
    /// Returns [`BackupError::Target`] if the write fails.
    pub fn store(&self, vault: &dyn Vault) -> Result<(), BackupError> {
        let json = serde_json::to_vec_pretty(self).unwrap_or_default();
        vault.put(&Self::object(&self.backup), json.into())
    }

    /// Loads the last result. Returns `None` if the backup has never been checked or the result cannot be decoded.
    ///
    /// # Errors
    /// Returns [`BackupError::Target`] if the read fails.
    pub fn load(vault: &dyn Vault, id: &str) -> Result<Option<Self>, BackupError> {
        match vault.get(&Self::object(id)) {
            Ok(bytes) => Ok(bytes.and_then(|bytes| serde_json::from_slice(&bytes).ok())),
            Err(error @ BackupError::Target { .. }) => Err(error),
            Err(_) => Ok(None),
        }
    }

    pub(super) fn remove(vault: &dyn Vault, id: &str) -> Result<(), BackupError> {
        vault.remove(&Self::object(id))
    }
}

/// Presents the parts of an image (a backup's snapshot file) as one contiguous file.
struct ImageParts<'a> {
    vault: &'a dyn Vault,
    manifest: &'a Manifest,
    parts: Vec<&'a Part>,
    control: &'a Control,
    len: u64,
    name: PathBuf,
    open: RefCell<OpenPart>,
}

/// The most recently fetched part.
#[derive(Default)]
struct OpenPart {
    /// The part's offset in the image, and its bytes.
    bytes: Option<(u64, Bytes)>,
    /// The error from a failed fetch.
    problem: Option<BackupError>,
}

impl<'a> ImageParts<'a> {
    fn new(vault: &'a dyn Vault, manifest: &'a Manifest, control: &'a Control) -> Self {
        let parts: Vec<&Part> = manifest.parts_of(PartKind::Image).collect();
        let len = parts.iter().map(|part| part.bytes).sum();
        let name = PathBuf::from(format!("the image of backup {}", manifest.id));
        Self { vault, manifest, parts, control, len, name, open: RefCell::default() }
    }

    fn part_with(&self, at: u64) -> Result<(u64, Bytes), BackupError> {
        let part = self.parts.iter().find(|part| (part.first..=part.last).contains(&at));
        let part = part.ok_or_else(|| BackupError::Corrupt {
            part: self.name.display().to_string(),
            reason: format!("no part contains byte {at}"),
        })?;
        self.control.check()?;
        let bytes = fetch(self.vault, self.manifest, part)?;
        self.control.record_transfer(bytes.len() as u64);
        Ok((part.first, bytes))
    }
}

impl Source for ImageParts<'_> {
    fn path(&self) -> &Path {
        &self.name
    }

    fn len(&self) -> u64 {
        self.len
    }

    fn take(&self, buf: &mut [u8], at: u64) -> Result<(), StoreError> {
        let mut open = self.open.borrow_mut();
        let mut done = 0;
        while done < buf.len() {
            let at = at + done as u64;
            let there = open.bytes.as_ref().filter(|(first, bytes)| (*first..first + bytes.len() as u64).contains(&at));
            let Some((first, bytes)) = there else {
                match self.part_with(at) {
                    Ok(part) => open.bytes = Some(part),
                    Err(error) => {
                        open.problem = Some(error);
                        return Err(StoreError::Closed);
                    }
                }
                continue;
            };
            let rest = &bytes[(at - first) as usize..];
            let count = rest.len().min(buf.len() - done);
            buf[done..done + count].copy_from_slice(&rest[..count]);
            done += count;
        }
        Ok(())
    }
}

/// Reads and decodes every part of a backup.
///
/// # Errors
/// Returns the first [`BackupError`] encountered.
pub fn check_parts(vault: &dyn Vault, manifest: &Manifest, control: &Control) -> Result<(), BackupError> {
    if manifest.image.is_some() {
        check_image(vault, manifest, control)?;
    }
    check_journal(vault, manifest, control)?;
    check_log(vault, manifest, control)
}

fn check_image(vault: &dyn Vault, manifest: &Manifest, control: &Control) -> Result<(), BackupError> {
    let source = ImageParts::new(vault, manifest, control);
    let name = source.name.display().to_string();
    let checked = snapshot_file::check_source(&source);
    if let Some(error) = source.open.take().problem {
        return Err(error);
    }
    let (header, bytes) = checked.map_err(|error| blame(&name, error))?;
    let found = &header.checkpoint;
    let fits = manifest.image.as_ref().is_some_and(|facts| {
        facts.bytes == bytes && facts.at.position() == found.position && facts.digest() == Some(found.digest)
    });
    match fits && manifest.cluster() == Some(header.cluster) {
        true => Ok(()),
        false => Err(BackupError::Corrupt { part: name, reason: "the image does not match the manifest".to_owned() }),
    }
}

fn check_journal(vault: &dyn Vault, manifest: &Manifest, control: &Control) -> Result<(), BackupError> {
    let mut at = Sequence(manifest.journal_after);
    let mut records = Records::new(vault, &[manifest], at.plus(1));
    while let Some(stored) = records.next()? {
        at = stored.record.view().last_sequence();
        control.check()?;
    }
    ends_at(records.object(), manifest, "event", at.0, manifest.end.sequence)
}

fn check_log(vault: &dyn Vault, manifest: &Manifest, control: &Control) -> Result<(), BackupError> {
    let mut next = manifest.log_after.next_index();
    let mut entries = Entries::new(vault, &[manifest], next);
    while let Some(entry) = entries.next()? {
        if let Some(Err(error)) = entry.proposal.as_deref().map(Proposal::from_bytes) {
            let reason = format!("entry {}: {error}", entry.position);
            return Err(BackupError::Corrupt { part: entries.object().to_owned(), reason });
        }
        next = LogIndex(entry.position.index.0 + 1);
        control.check()?;
    }
    ends_at(entries.object(), manifest, "entry", next.0, manifest.end.next_index().0)
}

fn ends_at(object: &str, manifest: &Manifest, what: &str, found: u64, expected: u64) -> Result<(), BackupError> {
    if found == expected {
        return Ok(());
    }
    let part = if object.is_empty() { Manifest::object(&manifest.id) } else { object.to_owned() };
    Err(BackupError::Corrupt {
        part,
        reason: format!("the data ends at {what} {found}, but the manifest specifies {expected}"),
    })
}

/// Test-restores a backup into a scratch directory, which is always removed afterwards. Returns whether the log was
/// replayed.
///
/// # Errors
/// Returns a [`BackupError`] if the restore fails or the disk has too little free space.
pub fn trial(
    vault: &dyn Vault,
    catalogue: &Catalogue,
    id: &str,
    scratch: Scratch<'_>,
    control: &Control,
) -> Result<bool, BackupError> {
    let Scratch { scratch_dir, disk, archive, state_bytes_max } = scratch;
    if disk.exists(scratch_dir)? {
        disk.remove_dir_all(scratch_dir)?;
    }
    let plan = catalogue.plan(&Goal::Backup(id.to_owned()))?;
    let archive = plan.base.map(|_| archive.clone()).unwrap_or_default();
    let options = RestoreOptions { disk: disk.clone(), cluster: ClusterId::random(), archive, rewind_to: None };
    let applies = state_bytes(&plan) <= state_bytes_max && needs_few_archived_ids(&plan);
    check_room(&plan, applies, scratch_dir, disk)?;
    let restored = match applies {
        true => restore(vault, &plan, scratch_dir, &options, control).map(drop),
        false => restore_without_state(vault, &plan, scratch_dir, &options, control),
    };
    let removed = if disk.exists(scratch_dir)? { disk.remove_dir_all(scratch_dir) } else { Ok(()) };
    restored?;
    removed?;
    Ok(applies)
}

/// Returns whether a test restore can afford to fetch the command ids that replaying the log needs from the archive.
/// The limit is as many archived events as the restored journal has, or [`ARCHIVED_EVENTS_MIN`] if that is more. A
/// limit is needed because, without a key window, ids never expire and the replay needs those of the whole history.
fn needs_few_archived_ids(plan: &Plan<'_>) -> bool {
    plan.base.is_none_or(|base| {
        let recent = plan.end.sequence.saturating_sub(base.sequence);
        base.sequence.saturating_sub(base.key_horizon) <= recent.max(ARCHIVED_EVENTS_MIN)
    })
}

/// Returns an error if the test restore could fill the disk, because the running node needs space on the same disk.
fn check_room(plan: &Plan<'_>, applies: bool, scratch_dir: &Path, disk: &Disk) -> Result<(), BackupError> {
    let bytes = |manifest: &Manifest| {
        let written = manifest.parts.iter().filter(|part| applies || part.holds != PartKind::Log);
        written.map(|part| part.bytes).sum::<u64>()
    };
    let manifests = plan.image.iter().chain(&plan.journal).chain(&plan.log).chain(&plan.records);
    let each: BTreeMap<&str, u64> = manifests.map(|manifest| (manifest.id.as_str(), bytes(manifest))).collect();
    let needed = each.values().sum::<u64>().saturating_mul(RESTORED_BYTES_PER_BYTE);
    let parent = scratch_dir.parent().unwrap_or(scratch_dir);
    if disk.free_bytes(parent)? < needed {
        return Err(
            StoreError::Full { what: "test-restore a backup in", path: scratch_dir.to_owned(), at: None }.into()
        );
    }
    Ok(())
}

/// Estimates the size in bytes of the state that a restore builds.
fn state_bytes(plan: &Plan<'_>) -> u64 {
    match plan.image.and_then(|manifest| manifest.image.as_ref()) {
        Some(image) => image.records.saturating_mul(STATE_BYTES_PER_RECORD),
        None => {
            let parts = plan.log.iter().flat_map(|manifest| manifest.parts_of(PartKind::Log));
            parts.map(|part| part.bytes).sum::<u64>().saturating_mul(STATE_BYTES_PER_LOG_BYTE)
        }
    }
}

/// The result of checking all backups.
#[derive(Debug)]
pub struct Survey {
    /// The backups with corrupt or missing parts.
    pub corrupt_backups: Vec<(String, BackupError)>,
    /// The newest point that can be restored without the backups in `corrupt_backups`.
    pub newest: Option<Mark>,
}

/// Reads all parts of all backups.
///
/// # Errors
/// Returns operational errors such as [`BackupError::Target`]. Corruption is reported in the result instead.
pub fn survey(vault: &dyn Vault, catalogue: &Catalogue, control: &Control) -> Result<Survey, BackupError> {
    let mut corrupt_backups = Vec::new();
    for manifest in &catalogue.backups {
        match check_parts(vault, manifest, control) {
            Ok(()) => {}
            Err(error) if error.is_corruption() => corrupt_backups.push((manifest.id.clone(), error)),
            Err(error) => return Err(error),
        }
    }
    let newest = catalogue
        .restorable(|id| corrupt_backups.iter().any(|(corrupt_backups, _)| corrupt_backups == id))
        .newest_restorable();
    Ok(Survey { corrupt_backups, newest })
}

#[cfg(test)]
mod tests {
    use super::super::base::Base;
    use super::super::manifest::{ImageFacts, sample};
    use super::*;

    #[test]
    fn a_test_restore_does_not_fetch_the_ids_of_a_long_history() {
        let replays = |key_horizon: u64| {
            let volume = counterfoil_core::archive::Volume { last: Sequence(90_000_000), ..Default::default() };
            let end = Mark { sequence: 95_000_000, ..sample("a").end };
            let image = Some(ImageFacts { at: end, digest: String::new(), records: 0, bytes: 0 });
            let base = Some(Base::new(&volume, Sequence(key_horizon)));
            let catalogue = Catalogue::new(vec![Manifest { end, image, base, ..sample("a") }]);
            needs_few_archived_ids(&catalogue.plan(&Goal::Newest).expect("a plan"))
        };
        assert_eq!([0, 84_000_000, 85_000_000, 90_000_000].map(replays), [false, false, true, true]);
    }
}
