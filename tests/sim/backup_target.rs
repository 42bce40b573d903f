//! The backup target that all nodes share: a faulty object store whose outages interrupt the verification of backups.
//! It also checks each removal.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use counterfoil_rng::Rng;
use counterfoil_store::backup::check::Finding;
use counterfoil_store::backup::vault::{CHECKS, Listed, MANIFESTS, PARTS, Vault};
use counterfoil_store::backup::{BackupError, Kind, Manifest};

use crate::archiving::Archiving;
use crate::buckets::DamageKind;
use crate::damage::restores::Sample;
use crate::damage::{DamageSettings, RETAINING_NODE};
use crate::deletions::check_backup_removal;
use crate::object_store::{ObjectStore, Route};
use crate::workload::SharedState;

/// Derives a separate random stream for the target.
const STREAM: u64 = 0x7461_7267_6574_0000;
/// The probability, in percent, that an upload is lost or corrupted although the target acknowledges it.
const CORRUPTION_PERCENT: u64 = 12;
/// The probability, in percent, that an outage starts when a manifest is written. It leaves the backup unverified.
const OUTAGE_PERCENT: u64 = 15;
/// The same probability if an upload was corrupted since the previous manifest.
const OUTAGE_AFTER_CORRUPTION_PERCENT: u64 = 75;
/// The maximum duration of an outage, in milliseconds.
const OUTAGE_MS_MAX: u64 = 4_000;
/// The probability, in percent, that a run with damage destroys a part of a full backup just after its verification.
const DAMAGE_AFTER_VERIFICATION_PERCENT: u64 = 50;
/// The probability, in percent, that such a run corrupts the log of an incremental backup, and delays its verification.
const UNVERIFIABLE_PERCENT: u64 = 25;
/// That delay, in milliseconds. The next backup often starts meanwhile.
const UNVERIFIABLE_MS: u64 = 1_000;

/// What a run has shown about its backups.
#[derive(Debug, Default)]
pub struct BackupObservations {
    /// A copy of all objects, without damage, from the moment when each backup was first reported as verified, by id.
    pub verified: BTreeMap<String, Arc<dyn Vault>>,
    /// Every manifest that a node has sent, by backup id.
    pub manifests: BTreeMap<String, Manifest>,
    /// The last event that had been acknowledged before each backup was requested, by backup id.
    pub requests: BTreeMap<String, u64>,
    /// The backups that had no intact manifest when another was removed. Retention could not know their parents.
    pub hidden: BTreeSet<String>,
    /// The backups whose removal has started.
    pub removed: BTreeSet<String>,
    /// Copies of the damaged targets.
    pub samples: Vec<Sample>,
    /// The node that first wrote an object of each backup.
    writers: BTreeMap<String, u64>,
    /// Whether a part was lost or corrupted since the last manifest.
    has_corrupt_part: bool,
    are_full_backups_paused: bool,
}

/// The faulty target.
pub struct BackupTarget {
    /// The object store.
    pub store: ObjectStore,
    /// The archive, if the run has damage.
    pub damaged_archive: Option<Arc<Archiving>>,
    notes: Arc<SharedState>,
    observations: Mutex<BackupObservations>,
}

impl std::fmt::Debug for BackupTarget {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("BackupTarget").finish_non_exhaustive()
    }
}

/// Returns whether the last check of a backup passed.
pub fn is_verified(vault: &dyn Vault, id: &str) -> bool {
    matches!(Finding::load(vault, id), Ok(Some(Finding { problem: None, .. })))
}

/// Returns the names of a backup's manifest and parts.
pub fn objects(backup: &Manifest) -> impl Iterator<Item = String> {
    std::iter::once(Manifest::object(&backup.id)).chain(backup.parts.iter().map(|part| backup.part_object(part)))
}

/// Returns the directory and the backup id in an object's name.
fn parse_name(name: &str) -> (&str, &str) {
    let mut components = name.split('/');
    (components.next().unwrap_or_default(), components.next().unwrap_or_default())
}

impl BackupTarget {
    /// Creates the target of a seed, if it has one. Many seeds have none, because a log that is retained for backups
    /// makes snapshot transfers rarer.
    pub fn for_seed(seed: u64, archiving: Option<&Arc<Archiving>>, notes: &Arc<SharedState>) -> Option<Arc<Self>> {
        let damage = DamageSettings::for_seed(seed);
        if seed.is_multiple_of(2) && damage.is_none() {
            return None;
        }
        Some(Arc::new(Self {
            store: ObjectStore::new(seed ^ STREAM, CORRUPTION_PERCENT, damage.map(|it| it.backup_targets)),
            damaged_archive: damage.and(archiving).cloned(),
            notes: Arc::clone(notes),
            observations: Mutex::default(),
        }))
    }

    /// Returns a node's vault.
    pub fn vault(self: &Arc<Self>, node: u64) -> Arc<dyn Vault> {
        self.store.vault(node, |route| BackupConnection { target: Arc::clone(self), route })
    }

    /// Returns the observations so far.
    pub fn observations(&self) -> MutexGuard<'_, BackupObservations> {
        self.observations.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps a sample for the restores after the run.
    pub fn add_sample(&self, sample: Sample) {
        self.observations().samples.push(sample);
    }

    /// Sets whether the client requests only incremental backups.
    pub fn pause_full_backups(&self, is_paused: bool) {
        self.observations().are_full_backups_paused = is_paused;
    }

    /// Returns whether the client must request only incremental backups.
    pub fn are_full_backups_paused(&self) -> bool {
        self.observations().are_full_backups_paused
    }

    /// May corrupt the first upload of an incremental backup's log, in a run with damage.
    fn corrupt_incremental_backup(&self, name: &str) {
        let is_eligible = self.store.has_damage && name.contains("-incremental-") && name.contains("/log-");
        if is_eligible && self.store.buckets().names(name).is_empty() && self.store.is_faulty(UNVERIFIABLE_PERCENT) {
            self.store.corrupt_upload(name, UNVERIFIABLE_MS);
        }
    }

    /// May start an outage, most often when the backup that has just been written is corrupt.
    fn interrupt_verification(&self, bucket: usize) {
        let is_corrupt = std::mem::take(&mut self.observations().has_corrupt_part);
        let is_interrupted = match is_corrupt {
            true => self.store.is_faulty(OUTAGE_AFTER_CORRUPTION_PERCENT),
            false => self.store.is_request_faulty(OUTAGE_PERCENT),
        };
        if is_interrupted {
            let for_ms = self.store.begin_outage(bucket, OUTAGE_MS_MAX);
            tracing::info!(for_ms, "backup target outage");
        }
    }

    /// Copies all objects if the backup has just passed its first check.
    fn record_verification(&self, id: &str) -> Result<(), BackupError> {
        let mut observations = self.observations();
        let copy = self.store.buckets().undamaged_snapshot();
        let exists = copy.get(&Manifest::object(id))?.is_some();
        if exists && is_verified(copy.as_ref(), id) && !observations.verified.contains_key(id) {
            observations.verified.insert(id.to_owned(), copy);
            let is_intact = |backup: &Manifest| objects(backup).all(|name| self.store.buckets().is_intact(&name));
            if observations.manifests.values().any(|it| it.kind == Kind::Full && it.id != id && is_intact(it)) {
                self.damage_after_verification(&observations.manifests[id]);
            }
        }
        Ok(())
    }

    /// May damage a full backup at the moment when it makes an intact one expire.
    fn damage_after_verification(&self, backup: &Manifest) {
        let is_eligible = self.damaged_archive.is_some() && backup.kind == Kind::Full;
        if !is_eligible || !self.store.is_faulty(DAMAGE_AFTER_VERIFICATION_PERCENT) {
            return;
        }
        let mut random = Rng::new(self.store.below(u64::MAX));
        let name = backup.part_object(random.pick(&backup.parts));
        let mut buckets = self.store.buckets();
        // No retention can have started its check of this backup yet.
        buckets.forget_reads(&name);
        for bucket in 0..buckets.count() {
            buckets.damage(bucket, &name, *random.pick(&DamageKind::ALL), &mut random);
        }
    }

    /// Removes an object. Returns an error if the node should have kept it.
    fn remove(&self, Route { node, bucket }: Route, name: &str) -> Result<(), String> {
        let (directory, id) = parse_name(name);
        let mut observations = self.observations();
        let BackupObservations { verified, manifests, hidden, removed, writers, .. } = &mut *observations;
        let mut buckets = self.store.buckets();
        let intact = manifests.get(id).filter(|backup| objects(backup).all(|name| buckets.is_intact(&name)));
        buckets.remove(bucket, name);
        if ![MANIFESTS, PARTS].contains(&directory) {
            return Ok(());
        }
        removed.insert(id.to_owned());
        // A node cleans up after its own failed backups at once.
        if !verified.contains_key(id) && writers.get(id).is_none_or(|writer| *writer == node) {
            return Ok(());
        }
        if !manifests.contains_key(id) || (self.damaged_archive.is_some() && node == RETAINING_NODE) {
            return Err("it expires only after a day".to_owned());
        }
        let is_hidden = |name: &str| buckets.is_damaged(name) && !buckets.is_intact(name);
        hidden.extend(manifests.keys().filter(|id| is_hidden(&Manifest::object(id))).cloned());
        let Some(backup) = intact.filter(|_| !buckets.is_intact(name)) else { return Ok(()) };
        self.damaged_archive.iter().for_each(|archiving| archiving.count("backup_removals"));
        let is_reliable = |other: &&Manifest| objects(other).all(|name| buckets.is_reliable(node, &name));
        let remaining: Vec<_> = manifests.values().filter(|other| other.id != id).filter(is_reliable).collect();
        check_backup_removal(node, backup, &remaining, self.damaged_archive.as_deref())
    }
}

/// One node's connection to one bucket.
#[derive(Debug)]
struct BackupConnection {
    target: Arc<BackupTarget>,
    route: Route,
}

impl Vault for BackupConnection {
    fn put(&self, name: &str, bytes: Bytes) -> Result<(), BackupError> {
        let Self { target, route } = self;
        target.corrupt_incremental_backup(name);
        let is_corrupt = target.store.receive(*route, name, bytes.clone())?;
        let (directory, id) = parse_name(name);
        target.observations().writers.entry(id.to_owned()).or_insert(route.node);
        if directory == MANIFESTS {
            target.observations().manifests.insert(id.to_owned(), Manifest::decode(name, &bytes)?);
        } else if directory == CHECKS {
            target.record_verification(id)?;
        }
        target.store.transmit(*route, "write", name)?;
        target.observations().has_corrupt_part |= is_corrupt && directory == PARTS;
        if directory == MANIFESTS {
            target.interrupt_verification(route.bucket);
        }
        Ok(())
    }

    fn get(&self, name: &str) -> Result<Option<Bytes>, BackupError> {
        self.target.store.get(self.route, name)
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>, BackupError> {
        self.target.store.list(self.route, directory)
    }

    fn remove(&self, name: &str) -> Result<(), BackupError> {
        let Self { target, route } = self;
        target.store.transmit(*route, "remove", name)?;
        if let Err(reason) = target.remove(*route, name) {
            target.notes.report(format!("node {} removed {name}, but {reason}", route.node));
        }
        target.store.transmit(*route, "remove", name)
    }
}
