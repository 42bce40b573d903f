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
use counterfoil_store::archive::verify::verify_volume;
use counterfoil_store::archive::{Archive, DIRECTORY};
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::vault::{Listed, Vault};

use crate::damage::DamageSettings;
use crate::host::Host;
use crate::lockstep;
use crate::object_store::{ObjectStore, Route};
use crate::workload::SharedState;

/// Derives a separate random stream for archiving.
const STREAM: u64 = 0x6172_6368_6976_6500;
/// The probability, in percent, that an upload is lost or corrupted although the target acknowledges it.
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
const CRITICAL_THREADS: [&str; 7] = ["prepare", "apply", "record", "log", "persister", "state", "simulation"];
/// The time allowed for reading a node's list of volumes.
const READ_TIMEOUT: Duration = Duration::from_millis(200);
/// The cache size of the checks' own handle to the archive.
pub const CACHE_BYTES: usize = 16 << 20;

/// The log lines that count towards the coverage, with the names of their counters.
const COUNTED_LINES: [(&str, &str); 4] = [
    ("pruned the archived part of the journal", "prunes"),
    ("started a new journal at a base", "joins_from_base"),
    ("the scrub found damaged objects", "scrub_reports"),
    ("replaced missing or corrupt objects", "scrub_repairs"),
];

/// All coverage counters.
pub const COUNTERS: [&str; 15] = [
    "volumes",
    "prunes",
    "joins_from_base",
    "cold_reads",
    "archived_reversals",
    "archived_retries",
    "key_expiries",
    "restores_from_base",
    "damaged_objects",
    "jumps_of_all_clocks",
    "returns_after_pruning",
    "backup_removals",
    "scrub_repairs",
    "scrub_reports",
    "failed_restores",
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
    /// Creates the archive of a seed, if the seed has one. Most seeds do, with and without backups.
    pub fn for_seed(seed: u64, has_access_control: bool, notes: &Arc<SharedState>) -> Option<Arc<Self>> {
        let damage = DamageSettings::for_seed(seed);
        if !matches!(seed % 4, 1 | 2) && damage.is_none() {
            return None;
        }
        let mut random = Rng::new(seed ^ STREAM);
        let mut settings = ArchiveSettings {
            segment_blocks: if random.chance(25) { 2 } else { 1 },
            is_enabled_late: random.chance(30),
            keeping_node: random.chance(30).then(|| random.between(1, 3)),
            // With access control, only the administrator could set the window.
            has_key_window: matches!(seed % 8, 1 | 6) && !has_access_control,
        };
        if damage.is_some() {
            // Prune as early as possible.
            settings =
                ArchiveSettings { segment_blocks: 1, is_enabled_late: false, keeping_node: None, has_key_window: true };
        }
        if settings.has_key_window {
            notes.first_sent.get_or_init(Mutex::default);
        }
        let store = ObjectStore::new(random.next(), CORRUPTION_PERCENT, damage.map(|it| it.archive_targets));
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

    /// Returns a node's vault.
    pub fn vault(self: &Arc<Self>, node: u64) -> Arc<dyn Vault> {
        self.store.vault(node, |route| ArchiveConnection { archiving: Arc::clone(self), route })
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

    /// Returns the known volumes. Only these are ever damaged.
    pub fn volumes(&self) -> Vec<Volume> {
        self.observations().volumes.clone()
    }

    /// Returns the names of a volume's objects. The manifest is the last.
    pub fn objects(&self, volume: &Volume) -> Vec<String> {
        let Volume { cluster, first_segment, upload, .. } = volume;
        let mut names =
            self.store.buckets().names(&format!("{DIRECTORY}/{cluster:032x}/{first_segment:010}/{upload:016x}/"));
        assert!(!names.is_empty(), "the naming of a volume's objects has changed");
        names.sort_by_key(|name| name.ends_with("/manifest"));
        names
    }

    /// Returns the names of the objects that have a segment's events, if it is in a known volume.
    pub fn segment_objects(&self, segment: u64) -> Vec<String> {
        let Some(volume) = self.volumes().into_iter().find(|it| segment < it.end_segment) else { return Vec::new() };
        let mut names = self.objects(&volume);
        names.retain(|name| name.contains(&format!("/{segment:08}.journal.")));
        assert!(!names.is_empty(), "the naming of a segment's objects has changed");
        names
    }

    /// Returns whether a node may rely on the archive's copy of a segment.
    pub fn is_reliable(&self, node: u64, segment: u64) -> bool {
        self.segment_objects(segment).iter().all(|name| self.store.buckets().is_reliable(node, name))
    }

    /// Returns a handle to the known volumes that has no faults, no damage and an empty cache.
    pub fn open(&self) -> Archive {
        let archive = Archive::new(self.store.buckets().undamaged_snapshot(), CACHE_BYTES);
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
            if volumes.len() > known.len() {
                self.verify_from(known.len())?;
            }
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
    fn admit_request(&self, route: Route, name: &str) -> &ObjectStore {
        if let Some(thread) = std::thread::current().name().filter(|name| CRITICAL_THREADS.contains(name)) {
            self.notes.report(format!("the {thread} thread sent a request for {name} to the archive's target"));
        }
        if self.store.is_request_faulty(OUTAGE_PERCENT) {
            let for_ms = self.store.begin_outage(route.bucket, OUTAGE_MS_MAX);
            tracing::info!(for_ms, "archive target outage");
        }
        if self.store.is_request_faulty(SLOW_PERCENT) {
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

/// One node's connection to one bucket.
#[derive(Debug)]
struct ArchiveConnection {
    archiving: Arc<Archiving>,
    route: Route,
}

impl Vault for ArchiveConnection {
    fn put(&self, name: &str, bytes: Bytes) -> Result<(), BackupError> {
        let store = self.archiving.admit_request(self.route, name);
        if store.has_damage && store.buckets().names("").is_empty() {
            // Random corruption almost never affects both targets.
            store.corrupt_upload(name, 0);
        }
        store.receive(self.route, name, bytes)?;
        store.transmit(self.route, "write", name)
    }

    fn get(&self, name: &str) -> Result<Option<Bytes>, BackupError> {
        self.archiving.admit_request(self.route, name).get(self.route, name)
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>, BackupError> {
        self.archiving.admit_request(self.route, directory).list(self.route, directory)
    }

    fn remove(&self, name: &str) -> Result<(), BackupError> {
        let store = self.archiving.admit_request(self.route, name);
        store.transmit(self.route, "remove", name)?;
        store.buckets().remove(self.route.bucket, name);
        store.transmit(self.route, "remove", name)
    }
}
