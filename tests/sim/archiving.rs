//! Archiving in a run: the seed's settings, the faulty target that all nodes share, and the checks of the volumes.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use counterfoil_checker::ArchiveState;
use counterfoil_client::api;
use counterfoil_core::archive::{Horizons, Volume};
use counterfoil_core::types::{LogIndex, Sequence};
use counterfoil_node::config::Config;
use counterfoil_rng::Rng;
use counterfoil_store::archive::Archive;
use counterfoil_store::archive::verify::verify_volume;
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::vault::{Listed, Vault};

use crate::host::Host;
use crate::lockstep;
use crate::object_store::ObjectStore;
use crate::workload::SharedState;

/// Derives a separate random stream for archiving.
const STREAM: u64 = 0x6172_6368_6976_6500;
/// The probability, in percent, that an upload is lost or truncated although the target acknowledges it.
const CORRUPTION_PERCENT: u64 = 5;
/// The probability, in percent, that a request starts an outage.
const OUTAGE_PERCENT: u64 = 1;
/// The maximum duration of an outage, in milliseconds.
const OUTAGE_MS_MAX: u64 = 8_000;
/// The probability, in percent, that a request is slow.
const SLOW_PERCENT: u64 = 3;
/// The maximum delay of a slow request, in milliseconds.
const SLOW_MS_MAX: u64 = 3_000;
/// The threads that must never wait for the target. The simulation thread runs every node's asynchronous tasks.
const CRITICAL_THREADS: [&str; 5] = ["apply", "log", "persister", "state", "simulation"];
/// The time allowed for reading a node's list of volumes.
const READ_TIMEOUT: Duration = Duration::from_millis(200);
/// The cache size of the checks' own handle to the archive.
const CACHE_BYTES: usize = 16 << 20;

/// The log lines that count towards the coverage, with the names of their counters.
const COUNTED_LINES: [(&str, &str); 2] =
    [("pruned the archived part of the journal", "prunes"), ("started a new journal at a base", "joins_from_base")];

/// All coverage counters. A short suite requires only the first two.
pub const COUNTERS: [&str; 8] = [
    "volumes",
    "prunes",
    "joins_from_base",
    "cold_reads",
    "archived_reversals",
    "archived_retries",
    "key_expiries",
    "restores_from_base",
];

/// The archive of the run, for [`observe`].
static ARCHIVING: OnceLock<Arc<Archiving>> = OnceLock::new();

/// The settings that a seed chooses for archiving.
#[derive(Debug, Clone, Copy)]
pub struct ArchiveSettings {
    /// The number of blocks in a journal segment, and thus in a volume.
    pub segment_blocks: u64,
    /// Whether each node starts without a target, and gets it at a later restart.
    pub is_enabled_late: bool,
    /// The node, if any, that keeps 1 MiB of archived journal on its disk. The others keep no archived segment.
    pub keeping_node: Option<u64>,
    /// Whether a client sets a key window.
    pub has_key_window: bool,
}

#[derive(Debug, Default)]
struct Observations {
    /// The longest list of volumes that a node has had. All of them passed verification when they were first seen.
    volumes: Vec<Volume>,
    horizons: Horizons,
    /// The records that clients read during the run.
    records: Vec<api::Record>,
    counters: BTreeMap<&'static str, u64>,
}

/// The archive's target, and what the run has shown about it.
pub struct Archiving {
    /// The settings.
    pub settings: ArchiveSettings,
    /// The object store.
    pub store: ObjectStore,
    notes: Arc<SharedState>,
    observations: Mutex<Observations>,
}

impl std::fmt::Debug for Archiving {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.settings.fmt(f)
    }
}

impl Archiving {
    /// Creates the archive of a seed, if the seed has one. Half of the seeds do, with and without backups.
    pub fn for_seed(seed: u64, has_access_control: bool, notes: &Arc<SharedState>) -> Option<Arc<Self>> {
        if !matches!(seed % 4, 1 | 2) {
            return None;
        }
        let mut random = Rng::new(seed ^ STREAM);
        let settings = ArchiveSettings {
            segment_blocks: if random.chance(25) { 2 } else { 1 },
            is_enabled_late: random.chance(30),
            keeping_node: random.chance(30).then(|| random.between(1, 3)),
            // With access control, only the administrator could set the window.
            has_key_window: matches!(seed % 8, 1 | 6) && !has_access_control,
        };
        if settings.has_key_window {
            notes.first_sent.get_or_init(Mutex::default);
        }
        let store = ObjectStore::new(random.next(), CORRUPTION_PERCENT);
        let archiving = Self { settings, store, notes: Arc::clone(notes), observations: Mutex::default() };
        Some(Arc::clone(ARCHIVING.get_or_init(|| Arc::new(archiving))))
    }

    /// Enables archiving in a node's configuration.
    pub fn configure(&self, config: &mut Config) {
        config.archive.target = "simulated".to_owned();
        config.archive.volume_mib = 0;
        config.archive.keep_mib = u64::from(self.settings.keeping_node == Some(config.node.id));
        (config.store.filter_cache_mib, config.store.index_run_mib) = (1, 1);
    }

    fn observations(&self) -> MutexGuard<'_, Observations> {
        self.observations.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Increments one of the [`COUNTERS`].
    pub fn count(&self, counter: &'static str) {
        *self.observations().counters.entry(counter).or_default() += 1;
    }

    /// Returns the coverage counters.
    pub fn counters(&self) -> BTreeMap<&'static str, u64> {
        self.observations().counters.clone()
    }

    /// Returns the latest horizons that any node has applied.
    pub fn horizons(&self) -> Horizons {
        self.observations().horizons
    }

    /// Keeps records that a client has read, for [`Self::check`].
    pub fn note_records(&self, records: Vec<api::Record>) {
        self.observations().records.extend(records);
    }

    /// Returns a handle to the known volumes that has no faults and an empty cache.
    pub fn open(&self) -> Archive {
        let archive = Archive::new(self.store.objects.clone(), CACHE_BYTES);
        archive.set_volumes(&self.observations().volumes);
        archive
    }

    /// Verifies the volumes that the nodes have recorded since the last call.
    ///
    /// # Errors
    /// Returns an error if a volume fails verification, or if the nodes' lists contradict each other.
    pub async fn check_new_volumes(&self, hosts: &[Host]) -> Result<(), String> {
        for (id, replica) in hosts.iter().filter_map(|host| Some((host.id, host.replica()?))) {
            let state = replica.state();
            let read = tokio::time::timeout(READ_TIMEOUT, state.read(|ledger| ledger.volumes().to_vec()));
            let Ok(Ok(volumes)) = read.await else { continue };
            let known = self.observations().volumes.clone();
            if let Some((one, other)) = known.iter().zip(&volumes).find(|(one, other)| one != other) {
                return Err(format!("node {id} has the volume {other:?}, but another node has {one:?}"));
            }
            for volume in volumes.iter().skip(known.len()) {
                self.observations().volumes.push(*volume);
                self.count("volumes");
            }
            self.verify_from(known.len())?;
        }
        Ok(())
    }

    /// Verifies all volumes again, and compares the records that clients read with the final journal.
    ///
    /// # Errors
    /// Returns the first violation.
    pub fn check(&self, journal: &[api::Record]) -> Result<(), String> {
        self.verify_from(0)?;
        let sequence = |record: &api::Record| record.position.unwrap_or_default().sequence;
        for read in &self.observations().records {
            let expected = journal.get(journal.partition_point(|record| sequence(record) < sequence(read)));
            if expected != Some(read) {
                return Err(format!("a read of old history returned {read:?}, but the journal has {expected:?}"));
            }
        }
        Ok(())
    }

    fn verify_from(&self, first: usize) -> Result<(), String> {
        let archive = self.open();
        let volumes = archive.volumes();
        (first..volumes.len()).try_for_each(|at| {
            verify_volume(&archive, volumes[..at].last(), &volumes[at])
                .map_err(|error| format!("a recorded volume fails verification: {error}"))
        })
    }

    /// Runs before each request of a node, and returns the store that serves it.
    fn admit_request(&self, name: &str) -> &ObjectStore {
        if let Some(thread) = std::thread::current().name().filter(|name| CRITICAL_THREADS.contains(name)) {
            self.notes.report(format!("the {thread} thread sent a request for {name} to the archive's target"));
        }
        if self.store.is_faulty(OUTAGE_PERCENT) {
            let for_ms = self.store.begin_outage(OUTAGE_MS_MAX);
            tracing::info!(for_ms, "archive target outage");
        }
        if self.store.is_faulty(SLOW_PERCENT) {
            lockstep::sleep(Duration::from_millis(self.store.below(SLOW_MS_MAX)));
        }
        &self.store
    }

    /// Records the archive's state after a log entry. The journal does not show it, but the checker's replay needs it.
    fn note_step(&self, fields: &str) {
        let numbers: Vec<u64> = fields.split([' ', '=']).filter_map(|word| word.parse().ok()).collect();
        let [index, archived, records, keys] = numbers[..] else {
            return self.notes.report(format!("failed to parse the log line of an archive step: {fields}"));
        };
        let horizons = Horizons { records: Sequence(records), keys: Sequence(keys) };
        self.notes.history().archive_changed(LogIndex(index), ArchiveState { archived: Sequence(archived), horizons });
        let known = self.horizons();
        if horizons.keys > known.keys {
            self.count("key_expiries");
        }
        if (horizons.records, horizons.keys) > (known.records, known.keys) {
            self.observations().horizons = horizons;
        }
    }
}

/// Takes note of a node's log line if it concerns the archive.
pub fn observe(line: &str) {
    let Some(archiving) = ARCHIVING.get() else { return };
    if let Some(fields) = line.strip_prefix("applied an archive step") {
        archiving.note_step(fields);
    } else if let Some((_, counter)) = COUNTED_LINES.iter().find(|(start, _)| line.starts_with(start)) {
        archiving.count(counter);
    }
}

impl Vault for Archiving {
    fn put(&self, name: &str, bytes: Bytes) -> Result<(), BackupError> {
        self.admit_request(name).put(name, bytes)
    }

    fn get(&self, name: &str) -> Result<Option<Bytes>, BackupError> {
        self.admit_request(name).get(name)
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>, BackupError> {
        self.admit_request(directory).list(directory)
    }

    fn remove(&self, name: &str) -> Result<(), BackupError> {
        self.admit_request(name).remove(name)
    }
}
