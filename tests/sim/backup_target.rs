//! The backup target that all nodes share: an in-memory object store with latency, errors, outages, and uploads that it
//! acknowledges but loses or truncates.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use counterfoil_rng::Rng;
use counterfoil_store::backup::check::Finding;
use counterfoil_store::backup::testing::MemoryVault;
use counterfoil_store::backup::vault::{CHECKS, Listed, MANIFESTS, PARTS, Vault};
use counterfoil_store::backup::{BackupError, Manifest};

use crate::lockstep;

/// Derives a separate random stream for the target.
const STREAM: u64 = 0x7461_7267_6574_0000;
/// The maximum latency of a request, in milliseconds.
const LATENCY_MS_MAX: u64 = 20;
/// The probability, in percent, that a request fails, and separately that a successful change loses its response.
const ERROR_PERCENT: u64 = 1;
/// The probability, in percent, that an upload is lost or truncated although the target acknowledges it.
const CORRUPTION_PERCENT: u64 = 12;
/// The probability, in percent, that an outage starts when a manifest is written. It leaves the backup unverified.
const OUTAGE_PERCENT: u64 = 15;
/// The same probability if an upload was corrupted since the previous manifest.
const OUTAGE_AFTER_CORRUPTION_PERCENT: u64 = 75;
/// The maximum duration of an outage, in milliseconds.
const OUTAGE_MS_MAX: u64 = 4_000;

#[derive(Debug)]
struct Faults {
    random: Rng,
    is_healed: bool,
    outage_until_ms: u64,
    /// Whether a part was lost or truncated since the last manifest.
    has_corrupt_part: bool,
}

/// The faulty target.
#[derive(Debug)]
pub struct BackupTarget {
    /// The stored objects. Access through this field has no faults.
    pub objects: MemoryVault,
    faults: Mutex<Faults>,
    /// A copy of all objects from the moment when each backup was first reported as verified, by backup id.
    verified: Mutex<BTreeMap<String, MemoryVault>>,
    /// The time of the target's creation, in milliseconds since the Unix epoch.
    created_ms: u64,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns whether the last check of a backup passed.
pub fn is_verified(vault: &dyn Vault, id: &str) -> bool {
    matches!(Finding::load(vault, id), Ok(Some(Finding { problem: None, .. })))
}

impl BackupTarget {
    /// Creates an empty target.
    pub fn new(seed: u64) -> Self {
        Self {
            objects: MemoryVault::default(),
            faults: Mutex::new(Faults {
                random: Rng::new(seed ^ STREAM),
                is_healed: false,
                outage_until_ms: 0,
                has_corrupt_part: false,
            }),
            verified: Mutex::default(),
            created_ms: lockstep::true_time().as_millis() as u64,
        }
    }

    /// Ends all faults.
    pub fn heal(&self) {
        let mut faults = lock(&self.faults);
        (faults.is_healed, faults.outage_until_ms) = (true, 0);
    }

    /// Takes the id of each verified backup, with the target's contents at the time of its verification.
    pub fn take_verified(&self) -> BTreeMap<String, MemoryVault> {
        std::mem::take(&mut *lock(&self.verified))
    }

    fn below(&self, bound: u64) -> u64 {
        lock(&self.faults).random.below(bound)
    }

    fn is_faulty(&self, percent: u64) -> bool {
        let mut faults = lock(&self.faults);
        !faults.is_healed && faults.random.chance(percent)
    }

    /// Simulates one direction of a request. Other threads run meanwhile, and the calling node may crash.
    fn transmit(&self, what: &'static str, name: &str) -> Result<(), BackupError> {
        lockstep::sleep(Duration::from_millis(1 + self.below(LATENCY_MS_MAX)));
        let is_down = lockstep::elapsed_ms() < lock(&self.faults).outage_until_ms;
        if is_down || self.is_faulty(ERROR_PERCENT) {
            return Err(BackupError::Target { what, name: name.to_owned(), reason: "injected failure".to_owned() });
        }
        Ok(())
    }

    /// May start an outage, most often when the backup that has just been written is corrupt.
    fn interrupt_verification(&self) {
        let is_corrupt = std::mem::take(&mut lock(&self.faults).has_corrupt_part);
        if self.is_faulty(if is_corrupt { OUTAGE_AFTER_CORRUPTION_PERCENT } else { OUTAGE_PERCENT }) {
            let for_ms = self.below(OUTAGE_MS_MAX);
            tracing::info!(for_ms, "backup target outage");
            lock(&self.faults).outage_until_ms = lockstep::elapsed_ms() + for_ms;
        }
    }

    /// Copies all objects if the backup has just passed its first check.
    fn record_verification(&self, id: &str) -> Result<(), BackupError> {
        let mut verified = lock(&self.verified);
        let exists = self.objects.get(&Manifest::object(id))?.is_some();
        if exists && is_verified(&self.objects, id) && !verified.contains_key(id) {
            let copy = MemoryVault::default();
            for name in self.objects.names() {
                copy.put(&name, self.objects.get(&name)?.unwrap_or_default())?;
            }
            verified.insert(id.to_owned(), copy);
        }
        Ok(())
    }
}

impl Vault for BackupTarget {
    fn put(&self, name: &str, bytes: Bytes) -> Result<(), BackupError> {
        self.transmit("write", name)?;
        let is_corrupt = self.is_faulty(CORRUPTION_PERCENT);
        if !is_corrupt {
            self.objects.put(name, bytes)?;
        } else if self.below(2) == 0 {
            tracing::info!(name, "upload lost");
        } else {
            tracing::info!(name, "upload truncated");
            self.objects.put(name, bytes.slice(..self.below(bytes.len().max(1) as u64) as usize))?;
        }
        let (directory, id) = name.split_once('/').unwrap_or_default();
        if directory == CHECKS {
            self.record_verification(id)?;
        }
        self.transmit("write", name)?;
        lock(&self.faults).has_corrupt_part |= is_corrupt && directory == PARTS;
        if directory == MANIFESTS {
            self.interrupt_verification();
        }
        Ok(())
    }

    fn get(&self, name: &str) -> Result<Option<Bytes>, BackupError> {
        self.transmit("read", name)?;
        self.objects.get(name)
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>, BackupError> {
        self.transmit("list", directory)?;
        // The vault's clock only counts writes. Without this offset, uploads would look so old that retention would
        // treat them as abandoned.
        let dated = |listed: Listed| Listed { written_ms: self.created_ms + listed.written_ms, ..listed };
        Ok(self.objects.list(directory)?.into_iter().map(dated).collect())
    }

    fn remove(&self, name: &str) -> Result<(), BackupError> {
        self.transmit("remove", name)?;
        self.objects.remove(name)?;
        self.transmit("remove", name)
    }
}
