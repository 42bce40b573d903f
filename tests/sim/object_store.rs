//! An in-memory object store with latency, errors, outages, and uploads that it acknowledges but loses or corrupts.
//! The backups and the archive each have one, with a bucket for each of their targets.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use counterfoil_rng::Rng;
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::mirror::Mirror;
use counterfoil_store::backup::vault::{Listed, Vault};

use crate::buckets::{Buckets, flip_bit};
use crate::lockstep;

/// The maximum latency of a request, in milliseconds.
const LATENCY_MS_MAX: u64 = 20;
/// The probability, in percent, that a request fails, and separately that a successful change loses its response.
const ERROR_PERCENT: u64 = 1;
/// The maximum latency in a run with damage. Its scrubs send far more requests, and must still complete their passes.
const SCRUBBED_LATENCY_MS_MAX: u64 = 6;
/// The factor by which the faults of single requests are rarer in such a run.
const SCRUBBED_RARITY: u64 = 50;
/// The probability, in percent, that an upload is lost or corrupted in such a run.
const SCRUBBED_CORRUPTION_PERCENT: u64 = 1;

#[derive(Debug)]
struct Faults {
    random: Rng,
    is_healed: bool,
    /// The end of each bucket's outage.
    outage_until_ms: Vec<u64>,
    /// The objects whose uploads are corrupted, each with the time until which reading it fails.
    corrupt_uploads: BTreeMap<String, u64>,
}

/// The two ends of a request.
#[derive(Debug, Clone, Copy)]
pub struct Route {
    /// The id of the sending node.
    pub node: u64,
    /// The index of the bucket.
    pub bucket: usize,
}

/// A faulty object store.
#[derive(Debug)]
pub struct ObjectStore {
    buckets: Mutex<Buckets>,
    faults: Mutex<Faults>,
    /// The probability, in percent, that an upload is lost or corrupted although the store acknowledges it.
    corruption_percent: u64,
    /// Whether the run has damage.
    pub has_damage: bool,
}

fn failure(what: &'static str, name: &str) -> BackupError {
    BackupError::Target { what, name: name.to_owned(), reason: "injected failure".to_owned() }
}

impl ObjectStore {
    /// Creates an empty store. `damaged_targets` is the number of targets in a run with damage. Other runs have one.
    pub fn new(seed: u64, corruption_percent: u64, damaged_targets: Option<usize>) -> Self {
        let count = damaged_targets.unwrap_or(1);
        Self {
            buckets: Mutex::new(Buckets::new(count)),
            faults: Mutex::new(Faults {
                random: Rng::new(seed),
                is_healed: false,
                outage_until_ms: vec![0; count],
                corrupt_uploads: BTreeMap::new(),
            }),
            corruption_percent: damaged_targets.map_or(corruption_percent, |_| SCRUBBED_CORRUPTION_PERCENT),
            has_damage: damaged_targets.is_some(),
        }
    }

    /// Returns the stored objects, without latency or errors.
    pub fn buckets(&self) -> MutexGuard<'_, Buckets> {
        self.buckets.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn faults(&self) -> MutexGuard<'_, Faults> {
        self.faults.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns a node's vault. `connect` returns its connection to one bucket.
    pub fn vault<V: Vault + 'static>(&self, node: u64, connect: impl Fn(Route) -> V) -> Arc<dyn Vault> {
        let target = |bucket| Arc::new(connect(Route { node, bucket })) as Arc<dyn Vault>;
        Mirror::of(target(0), (self.buckets().count() > 1).then(|| target(1)))
    }

    /// Ends all faults of requests. Damaged objects stay damaged.
    pub fn heal(&self) {
        let mut faults = self.faults();
        faults.is_healed = true;
        faults.outage_until_ms.fill(0);
        faults.corrupt_uploads.clear();
    }

    /// Returns a random number below `bound`.
    pub fn below(&self, bound: u64) -> u64 {
        self.faults().random.below(bound)
    }

    /// Returns true with this probability, until the store is healed.
    pub fn is_faulty(&self, percent: u64) -> bool {
        let mut faults = self.faults();
        !faults.is_healed && faults.random.chance(percent)
    }

    /// Like [`Self::is_faulty`], for a fault of one request.
    pub fn is_request_faulty(&self, percent: u64) -> bool {
        self.is_faulty(percent) && (!self.has_damage || self.below(SCRUBBED_RARITY) == 0)
    }

    /// Fails all requests to a bucket for up to `ms_max` milliseconds. Returns the duration.
    pub fn begin_outage(&self, bucket: usize, ms_max: u64) -> u64 {
        let for_ms = self.below(ms_max);
        self.faults().outage_until_ms[bucket] = lockstep::elapsed_ms() + for_ms;
        for_ms
    }

    /// Flips a bit in the uploads of an object to every bucket, and fails its reads for `unavailable_ms`.
    pub fn corrupt_upload(&self, name: &str, unavailable_ms: u64) {
        self.faults().corrupt_uploads.insert(name.to_owned(), lockstep::elapsed_ms() + unavailable_ms);
    }

    /// Simulates one direction of a request. Other threads run meanwhile, and the calling node may crash.
    pub fn transmit(&self, route: Route, what: &'static str, name: &str) -> Result<(), BackupError> {
        let latency_ms_max = if self.has_damage { SCRUBBED_LATENCY_MS_MAX } else { LATENCY_MS_MAX };
        lockstep::sleep(Duration::from_millis(1 + self.below(latency_ms_max)));
        let is_down = lockstep::elapsed_ms() < self.faults().outage_until_ms[route.bucket];
        if is_down || self.is_request_faulty(ERROR_PERCENT) {
            return Err(failure(what, name));
        }
        Ok(())
    }

    /// Simulates an upload without its response. Returns whether the object was lost or corrupted at random.
    pub fn receive(&self, route: Route, name: &str, bytes: Bytes) -> Result<bool, BackupError> {
        self.transmit(route, "write", name)?;
        let is_chosen = self.faults().corrupt_uploads.contains_key(name);
        let is_corrupt = is_chosen || self.is_faulty(self.corruption_percent);
        let stored = if !is_corrupt {
            Some(bytes.clone())
        } else if (is_chosen || self.below(3) > 0) && !bytes.is_empty() {
            // This is the most frequent kind, because a listing shows the others.
            tracing::info!(name, "upload corrupted");
            Some(flip_bit(&bytes, &mut self.faults().random))
        } else if self.below(2) == 0 {
            tracing::info!(name, "upload lost");
            None
        } else {
            tracing::info!(name, "upload truncated");
            Some(bytes.slice(..self.below(bytes.len().max(1) as u64) as usize))
        };
        self.buckets().write(route.bucket, name, bytes, stored);
        Ok(is_corrupt && !is_chosen)
    }

    /// Simulates a read.
    pub fn get(&self, route: Route, name: &str) -> Result<Option<Bytes>, BackupError> {
        self.transmit(route, "read", name)?;
        if self.faults().corrupt_uploads.get(name).is_some_and(|until_ms| lockstep::elapsed_ms() < *until_ms) {
            return Err(failure("read", name));
        }
        self.buckets().read(route, name)
    }

    /// Simulates a listing.
    pub fn list(&self, route: Route, directory: &str) -> Result<Vec<Listed>, BackupError> {
        self.transmit(route, "list", directory)?;
        self.buckets().list(route.bucket, directory)
    }
}
