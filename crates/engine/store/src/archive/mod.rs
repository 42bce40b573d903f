//! The archive: old journal segments and their index, stored as [volumes](Volume) in an object store.
//!
//! ```text
//! archive/CLUSTER/FIRST_SEGMENT/UPLOAD/manifest
//! archive/CLUSTER/FIRST_SEGMENT/UPLOAD/FILE.CHUNK
//! ```
//!
//! Files are cut into chunks, so that reading one record transfers little. The replicated state lists the volumes, each
//! with the digest of its manifest, and the manifest has the digest of every chunk. Every byte that is read is
//! therefore authenticated by the state, and the archive needs no catalogue of its own. Each upload has a new
//! directory, so an object is overwritten only to repair it.
//!
//! [`upload`](mod@upload) writes a volume, [`verify`] checks one, and [`repair`](mod@repair) repairs one. `files`
//! presents the volumes as a read-only file system, which the readers of the journal and the index use like a local
//! disk. `cache` holds recently read objects.

mod cache;
mod files;
mod manifest;
pub mod repair;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;
pub mod upload;
pub mod verify;

use std::cell::RefCell;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;

use self::cache::{Cache, Cached};
use self::manifest::{Digest, Manifest};
use crate::backup::inspect::{Inspector, ObjectSpec, Suspects};
use crate::backup::vault::Vault;
use crate::backup::{BackupError, Control};
use crate::index::{Run, RunName};
use crate::journal::{JournalBase, read_segment};
use crate::{Disk, StoreError};
use counterfoil_core::Ledger;
use counterfoil_core::archive::{AcceptedLoss, EventRange, Volume};
use counterfoil_core::event::RecordView;
use counterfoil_core::types::{Sequence, Timestamp};
use counterfoil_machine as machine;

/// The directory of all volumes in the target, and of all files in [`Archive::disk`].
pub const DIRECTORY: &str = "archive";

/// The cache size of a bulk transfer, which reads each chunk once.
const BULK_CACHE_BYTES: usize = 32 << 20;

/// The number of attempts at each request of a bulk transfer, so that a brief outage does not restart the transfer.
const BULK_ATTEMPTS: u32 = 3;

/// The pause between those attempts.
const RETRY_PAUSE: Duration = Duration::from_millis(500);

/// A hook that runs before each request to the object store. It may block, and an error cancels the request.
pub type Gate = Box<dyn FnMut() -> Result<(), StoreError>>;

thread_local! {
    static GATE: RefCell<Option<Gate>> = const { RefCell::new(None) };
}

/// Runs `work`, and calls `gate` before each request that `work` sends to the object store from this thread. Reads from
/// the cache do not call it.
pub fn with_gate<T>(gate: impl FnMut() -> Result<(), StoreError> + 'static, work: impl FnOnce() -> T) -> T {
    struct Restore(Option<Gate>);
    impl Drop for Restore {
        fn drop(&mut self) {
            GATE.set(self.0.take());
        }
    }
    let _restore = Restore(GATE.replace(Some(Box::new(gate))));
    work()
}

/// Counters of the reads from the archive since the node started.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ReadCounters {
    /// The number of objects requested.
    pub requests: u64,
    /// The number of bytes received.
    pub bytes: u64,
    /// The number of reads that failed.
    pub failures: u64,
    /// The current size of the cache in bytes.
    pub cached_bytes: u64,
}

/// A handle for reading the archive. Cheap to clone. The default has no target, so all of its reads fail.
#[derive(Debug, Clone, Default)]
pub struct Archive(Arc<ArchiveInner>);

#[derive(Debug, Default)]
struct ArchiveInner {
    vault: Option<Arc<dyn Vault>>,
    volumes: Mutex<Arc<[Volume]>>,
    losses: Mutex<Arc<[AcceptedLoss]>>,
    suspects: Suspects,
    cache: Mutex<Cache>,
    /// Set for a bulk transfer, which retries its requests and can be cancelled.
    bulk: Option<Arc<Control>>,
    requests: AtomicU64,
    bytes: AtomicU64,
    failures: AtomicU64,
}

impl Archive {
    /// Creates a handle with a cache of `cache_bytes`. It has no volumes until [`Self::set_volumes`] is called.
    #[must_use]
    pub fn new(vault: Arc<dyn Vault>, cache_bytes: usize) -> Self {
        let cache = Mutex::new(Cache::new(cache_bytes));
        Self(Arc::new(ArchiveInner { vault: Some(vault), cache, ..ArchiveInner::default() }))
    }

    /// Returns a handle to the same target and the current volumes, for a long transfer. It has a cache of its own, so
    /// it reads every object from the target and does not evict the objects of queries. It retries failed requests.
    #[must_use]
    pub fn for_bulk_transfer(&self, control: &Arc<Control>) -> Self {
        Self(Arc::new(ArchiveInner {
            vault: self.0.vault.clone(),
            volumes: Mutex::new(self.volumes()),
            losses: Mutex::new(self.losses()),
            suspects: self.0.suspects.clone(),
            cache: Mutex::new(Cache::new(BULK_CACHE_BYTES)),
            bulk: Some(Arc::clone(control)),
            ..ArchiveInner::default()
        }))
    }

    /// Returns the target, if one is configured.
    #[must_use]
    pub fn vault(&self) -> Option<Arc<dyn Vault>> {
        self.0.vault.clone()
    }

    /// Replaces the list of volumes with that of the ledger.
    pub fn set_volumes(&self, volumes: &[Volume]) {
        let volumes = Arc::from(volumes);
        *lock(&self.0.volumes) = volumes;
    }

    /// Returns the volumes, oldest first.
    #[must_use]
    pub fn volumes(&self) -> Arc<[Volume]> {
        Arc::clone(&lock(&self.0.volumes))
    }

    /// Replaces the volumes and the accepted losses with those of the ledger.
    pub(crate) fn follow(&self, ledger: &Ledger) {
        self.set_volumes(ledger.volumes());
        *lock(&self.0.losses) = Arc::from(ledger.lost_volumes());
    }

    pub(crate) fn losses(&self) -> Arc<[AcceptedLoss]> {
        Arc::clone(&lock(&self.0.losses))
    }

    /// Returns the events of the volumes that have an accepted loss, oldest first.
    #[must_use]
    pub fn lost(&self) -> Vec<EventRange> {
        EventRange::coalesce(self.losses().iter().map(|loss| loss.events))
    }

    /// Returns the accepted loss of a volume, which usually has no objects.
    #[must_use]
    pub fn loss_of(&self, volume: &Volume) -> AcceptedLoss {
        let found = self.losses().iter().find(|loss| loss.events.first == volume.first).cloned();
        found.unwrap_or_else(|| AcceptedLoss::new(volume.events(), &[]))
    }

    /// Returns whether the loss of the whole volume has been accepted.
    #[must_use]
    pub fn is_lost(&self, volume: &Volume) -> bool {
        self.loss_of(volume).covers(AcceptedLoss::MANIFEST)
    }

    /// Returns the error for a failed read of an object, if its loss has been accepted.
    fn loss_error(&self, volume: &Volume, name: &str) -> Option<StoreError> {
        let events = self.lost().into_iter().find(|lost| (lost.first..=lost.last).contains(&volume.first))?;
        let is_accepted = self.is_lost(volume) || self.loss_of(volume).covers(self.object_number(volume, name)?);
        is_accepted.then_some(StoreError::HistoryLost { events })
    }

    fn object_number(&self, volume: &Volume, name: &str) -> Option<usize> {
        if name == manifest::object(volume) {
            return Some(AcceptedLoss::MANIFEST);
        }
        let chunks = self.manifest(volume).ok()?.chunks(volume);
        chunks.iter().position(|chunk| chunk.name == name).map(|index| index + 1)
    }

    /// Returns the objects that have failed a read on this node.
    #[must_use]
    pub fn suspects(&self) -> &Suspects {
        &self.0.suspects
    }

    /// Returns an inspector of the targets.
    ///
    /// # Errors
    /// Returns [`StoreError::Archive`] if there is no target.
    pub fn inspector<'a>(&'a self, control: &'a Control) -> Result<Inspector<'a>, StoreError> {
        Ok(Inspector::new(self.target()?, &self.0.suspects, control))
    }

    fn target(&self) -> Result<&dyn Vault, StoreError> {
        self.0.vault.as_deref().ok_or_else(|| failure("archive.target is not set on this node"))
    }

    /// Returns the counters of this handle and its clones.
    #[must_use]
    pub fn counters(&self) -> ReadCounters {
        ReadCounters {
            requests: self.0.requests.load(Ordering::Relaxed),
            bytes: self.0.bytes.load(Ordering::Relaxed),
            failures: self.0.failures.load(Ordering::Relaxed),
            cached_bytes: lock(&self.0.cache).bytes() as u64,
        }
    }

    /// Returns a read-only disk whose directory [`DIRECTORY`] has the segments, block indexes and index runs of all
    /// volumes, under their usual names. All of its errors satisfy [`StoreError::is_archive`].
    #[must_use]
    pub fn disk(&self) -> Disk {
        files::disk(self, None)
    }

    /// Returns the number of the last archived segment whose first event and its time satisfy `is_at_or_before`, which
    /// must hold for a prefix of the segments.
    ///
    /// # Errors
    /// Returns [`StoreError::Archive`] if a manifest cannot be read.
    pub fn last_segment_matching(
        &self,
        is_at_or_before: impl Fn(Sequence, Timestamp) -> bool,
    ) -> Result<Option<u64>, StoreError> {
        let volumes = self.volumes();
        let count = volumes.partition_point(|volume| is_at_or_before(volume.first, volume.first_time));
        let Some(volume) = volumes[..count].last() else { return Ok(None) };
        let starts = &self.manifest(volume)?.segments;
        let count = starts.partition_point(|start| is_at_or_before(Sequence(start.first), Timestamp(start.time)));
        Ok((volume.first_segment + count as u64).checked_sub(1))
    }

    /// Verifies the segments of one of the volumes, and passes their records to `each`.
    pub(crate) fn for_each_record(
        &self,
        volume: &Volume,
        mut each: impl FnMut(RecordView<'_>) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let volumes = self.volumes();
        let previous = volumes.iter().rfind(|previous| previous.last < volume.first);
        let mut end = previous.map(JournalBase::from).unwrap_or_default();
        while end.segments < volume.end_segment {
            end = read_segment(&self.disk(), Path::new(DIRECTORY), end, &mut each)?;
        }
        Ok(())
    }

    /// Opens a volume's index run.
    ///
    /// # Errors
    /// Returns [`StoreError::Archive`] if it cannot be read.
    pub fn index(&self, volume: &Volume) -> Result<Run, StoreError> {
        let disk = files::disk(self, Some((*volume, self.manifest(volume)?)));
        Run::open(&disk, Path::new(DIRECTORY), RunName::archived(volume.first, volume.last))
    }

    /// Checks that the target has the volume's manifest, without using the cache. The manifest is written last, so this
    /// shows that the target is the one to which the volume was uploaded.
    ///
    /// # Errors
    /// Returns [`StoreError::Archive`] if the manifest is missing, corrupt or unreadable.
    pub fn check_manifest(&self, volume: &Volume) -> Result<(), StoreError> {
        self.fetch(volume, &[manifest::spec(volume)]).map(drop)
    }

    fn manifest(&self, volume: &Volume) -> Result<Arc<Manifest>, StoreError> {
        if let Some(Cached::Manifest(manifest)) = self.cached(&volume.manifest) {
            return Ok(manifest);
        }
        let name = manifest::object(volume);
        let bytes = self.fetch(volume, &[manifest::spec(volume)])?.concat();
        let manifest = Arc::new(Manifest::decode(&name, &bytes)?);
        lock(&self.0.cache).put(volume.manifest, Cached::Manifest(Arc::clone(&manifest)), bytes.len());
        Ok(manifest)
    }

    fn cached(&self, digest: &Digest) -> Option<Cached> {
        lock(&self.0.cache).get(digest)
    }

    /// Reads objects from the target, concurrently, and checks each against its digest.
    fn fetch(&self, volume: &Volume, objects: &[ObjectSpec]) -> Result<Vec<Bytes>, StoreError> {
        // Take the gate out of its cell while it runs, because it may block.
        if let Some(mut gate) = GATE.take() {
            let passed = gate();
            GATE.set(Some(gate));
            passed?;
        }
        self.0.requests.fetch_add(objects.len() as u64, Ordering::Relaxed);
        let vault =
            self.target().map_err(|error| self.loss_error(volume, &manifest::object(volume)).unwrap_or(error))?;
        let found = self.with_retries(|| self.read_intact(vault, objects)).map_err(|error| {
            self.0.failures.fetch_add(1, Ordering::Relaxed);
            let is_damage = !matches!(error, BackupError::Target { .. } | BackupError::Stopped);
            let has_failed = |object: &&ObjectSpec| is_damage && error.object().is_none_or(|name| name == object.name);
            let lost = objects.iter().filter(has_failed).find_map(|object| self.loss_error(volume, &object.name));
            lost.unwrap_or_else(|| describe(error))
        })?;
        self.0.bytes.fetch_add(found.iter().map(|bytes| bytes.len() as u64).sum(), Ordering::Relaxed);
        Ok(found)
    }

    /// Reads objects. A damaged one is reported to the scrub, and read from the other target.
    fn read_intact(&self, vault: &dyn Vault, objects: &[ObjectSpec]) -> Result<Vec<Bytes>, BackupError> {
        let names: Vec<String> = objects.iter().map(|object| object.name.clone()).collect();
        let found = vault.get_many(&names).inspect_err(|error| {
            if let BackupError::Corrupt { part, .. } | BackupError::Unreadable { part, .. } = error {
                self.0.suspects.add(part);
            }
        })?;
        let accept = |(object, bytes): (&ObjectSpec, Option<Bytes>)| {
            object.accept(bytes).or_else(|error| {
                self.0.suspects.add(&object.name);
                if vault.copies().is_empty() { Err(error) } else { object.read(vault) }
            })
        };
        objects.iter().zip(found).map(accept).collect()
    }

    /// Sends a request to the target.
    fn request<T>(&self, send: impl Fn(&dyn Vault) -> Result<T, BackupError>) -> Result<T, StoreError> {
        let vault = self.target()?;
        self.with_retries(|| send(vault)).map_err(describe)
    }

    fn with_retries<T>(&self, send: impl Fn() -> Result<T, BackupError>) -> Result<T, BackupError> {
        let Some(control) = &self.0.bulk else { return send() };
        let mut attempt = 1;
        loop {
            match control.check().and_then(|()| send()) {
                Err(BackupError::Target { .. }) if attempt < BULK_ATTEMPTS => machine::sleep(RETRY_PAUSE),
                result => return result,
            }
            attempt += 1;
        }
    }
}

/// Converts an error of the target, whose message would otherwise speak of backups.
pub fn describe(error: BackupError) -> StoreError {
    match error {
        BackupError::Target { what, name, reason } => failure(format!("cannot {what} {name}: {reason}")),
        BackupError::Key { reason } => failure(format!("{reason}; check archive.key_file")),
        BackupError::Missing { part } => {
            failure(format!("{part} is missing: check that archive.target is the same on every node"))
        }
        BackupError::Store(error @ StoreError::Archive { .. }) => error,
        error => failure(error.to_string()),
    }
}

fn failure(reason: impl Into<String>) -> StoreError {
    StoreError::Archive { reason: reason.into() }
}

/// Locks a mutex that is never held while the thread blocks.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
