//! The contents of an object store, the damage that was done to them, and what each node has read.
//!
//! An object is intact if it has the bytes that a node sent. The checks therefore do not rely on the product's digests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use counterfoil_rng::Rng;
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::mirror::Mirror;
use counterfoil_store::backup::vault::{Listed, Vault};

use crate::lockstep;
use crate::object_store::Route;

/// How long a node may rely on having read an object, in milliseconds. No check can rule out damage that follows it.
pub const EVIDENCE_MS: u64 = 5_000;

/// A kind of damage to a stored object.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DamageKind {
    /// The object disappears.
    Loss,
    /// One bit changes, which a listing does not show.
    BitFlip,
    /// The object loses its end.
    Truncation,
    /// The object is listed but cannot be read, even after it is written again.
    Denial,
}

impl DamageKind {
    /// All kinds.
    pub const ALL: [Self; 4] = [Self::Loss, Self::BitFlip, Self::Truncation, Self::Denial];
}

#[derive(Debug, Clone)]
struct Object {
    bytes: Bytes,
    written_ms: u64,
}

/// The objects of one target. As a [`Vault`], it is read-only.
#[derive(Debug, Clone, Default)]
struct Bucket {
    objects: BTreeMap<String, Object>,
    denied: BTreeSet<String>,
    /// The version of each damaged object from before the damage, until a node replaces or removes the object.
    versions: BTreeMap<String, Object>,
}

impl Bucket {
    fn undo(&mut self, name: &str) {
        self.denied.remove(name);
        self.objects.extend(self.versions.remove_entry(name));
    }

    fn undo_all(&mut self) {
        self.denied.clear();
        self.objects.append(&mut self.versions);
    }
}

impl Vault for Bucket {
    fn get(&self, name: &str) -> Result<Option<Bytes>, BackupError> {
        if self.denied.contains(name) {
            return Err(BackupError::Unreadable { part: name.to_owned(), reason: "injected denial".to_owned() });
        }
        Ok(self.objects.get(name).map(|object| object.bytes.clone()))
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>, BackupError> {
        let listed = |(name, object): (&String, &Object)| Listed {
            name: name.clone(),
            bytes: object.bytes.len() as u64,
            written_ms: object.written_ms,
        };
        Ok(with_prefix(&self.objects, &format!("{directory}/")).map(listed).collect())
    }

    fn put(&self, name: &str, _: Bytes) -> Result<(), BackupError> {
        panic!("a restore or a verification wrote {name}");
    }

    fn remove(&self, name: &str) -> Result<(), BackupError> {
        panic!("a restore or a verification removed {name}");
    }
}

fn with_prefix<'a, T>(map: &'a BTreeMap<String, T>, prefix: &str) -> impl Iterator<Item = (&'a String, &'a T)> {
    map.range(prefix.to_owned()..).take_while(move |(name, _)| name.starts_with(prefix))
}

/// The buckets of one or two targets.
#[derive(Debug)]
pub struct Buckets {
    buckets: Vec<Bucket>,
    /// The bytes that were last sent under each name, including the names of removed objects.
    originals: BTreeMap<String, Bytes>,
    /// The time at which each node last read an intact copy, by object name and node id.
    evidence: BTreeMap<String, BTreeMap<u64, u64>>,
}

impl Buckets {
    /// Creates empty buckets.
    pub fn new(count: usize) -> Self {
        Self { buckets: vec![Bucket::default(); count], originals: BTreeMap::new(), evidence: BTreeMap::new() }
    }

    /// Returns the number of buckets.
    pub fn count(&self) -> usize {
        self.buckets.len()
    }

    /// Executes a node's upload. `stored` is what arrives, if anything.
    pub fn write(&mut self, bucket: usize, name: &str, sent: Bytes, stored: Option<Bytes>) {
        let bucket = &mut self.buckets[bucket];
        if let Some(bytes) = stored {
            let is_whole = bytes == sent;
            let written_ms = lockstep::true_time().as_millis() as u64;
            let previous = bucket.objects.insert(name.to_owned(), Object { bytes, written_ms });
            if is_whole {
                bucket.versions.remove(name);
            } else if let Some(previous) = previous.filter(|previous| previous.bytes == sent) {
                // Two nodes repaired the object, and the store corrupted the second upload.
                bucket.versions.insert(name.to_owned(), previous);
            }
        }
        self.originals.insert(name.to_owned(), sent);
    }

    /// Executes a node's read.
    pub fn read(&mut self, route: Route, name: &str) -> Result<Option<Bytes>, BackupError> {
        if self.is_intact_in(route.bucket, name) {
            self.evidence.entry(name.to_owned()).or_default().insert(route.node, lockstep::elapsed_ms());
        }
        self.buckets[route.bucket].get(name)
    }

    /// Executes a node's listing.
    pub fn list(&self, bucket: usize, directory: &str) -> Result<Vec<Listed>, BackupError> {
        self.buckets[bucket].list(directory)
    }

    /// Executes a node's removal, which is never undone.
    pub fn remove(&mut self, bucket: usize, name: &str) {
        self.buckets[bucket].undo(name);
        self.buckets[bucket].objects.remove(name);
    }

    /// Returns the names that start with `prefix`, of all objects that were ever sent.
    pub fn names(&self, prefix: &str) -> Vec<String> {
        with_prefix(&self.originals, prefix).map(|(name, _)| name.clone()).collect()
    }

    fn is_intact_in(&self, bucket: usize, name: &str) -> bool {
        matches!(self.buckets[bucket].get(name), Ok(Some(bytes)) if Some(&bytes) == self.originals.get(name))
    }

    /// Returns the number of buckets without an intact copy of an object.
    pub fn bad_copies(&self, name: &str) -> usize {
        (0..self.count()).filter(|bucket| !self.is_intact_in(*bucket, name)).count()
    }

    /// Returns whether any bucket has an intact copy of an object.
    pub fn is_intact(&self, name: &str) -> bool {
        self.bad_copies(name) < self.count()
    }

    /// Returns whether any bucket denies reading an object.
    pub fn is_denied(&self, name: &str) -> bool {
        self.buckets.iter().any(|bucket| bucket.denied.contains(name))
    }

    /// Returns whether a copy of an object was intact once, and has been damaged since.
    pub fn is_damaged(&self, name: &str) -> bool {
        self.is_denied(name) || self.buckets.iter().any(|bucket| bucket.versions.contains_key(name))
    }

    /// Returns whether a node may rely on an object: it is intact, or was damaged only after the node's fresh read.
    pub fn is_reliable(&self, node: u64, name: &str) -> bool {
        let read_ms = self.evidence.get(name).and_then(|reads| reads.get(&node));
        let is_fresh = read_ms.is_some_and(|read_ms| lockstep::elapsed_ms() < read_ms + EVIDENCE_MS);
        self.is_intact(name) || (is_fresh && self.is_damaged(name))
    }

    /// Stops counting the reads so far as evidence for an object.
    pub fn forget_reads(&mut self, name: &str) {
        self.evidence.remove(name);
    }

    /// Damages one copy of an object, unless that copy is missing.
    pub fn damage(&mut self, bucket: usize, name: &str, kind: DamageKind, random: &mut Rng) {
        let Bucket { objects, denied, versions } = &mut self.buckets[bucket];
        let Some(object) = objects.get_mut(name).filter(|object| !object.bytes.is_empty()) else { return };
        tracing::info!(name, bucket, ?kind, "object damaged");
        versions.entry(name.to_owned()).or_insert_with(|| object.clone());
        match kind {
            DamageKind::Loss => drop(objects.remove(name)),
            DamageKind::Truncation => object.bytes.truncate(random.below(object.bytes.len() as u64) as usize),
            DamageKind::Denial => drop(denied.insert(name.to_owned())),
            DamageKind::BitFlip => object.bytes = flip_bit(&object.bytes, random),
        }
    }

    /// Undoes the damage to an object, as an operator with a versioned bucket would. A node's changes are not undone.
    pub fn undo(&mut self, name: &str) {
        self.buckets.iter_mut().for_each(|bucket| bucket.undo(name));
    }

    /// Undoes the damage to all objects.
    pub fn undo_all(&mut self) {
        self.buckets.iter_mut().for_each(Bucket::undo_all);
    }

    /// Returns a read-only copy of the current contents.
    pub fn snapshot(&self) -> Arc<dyn Vault> {
        mirror(self.buckets.clone())
    }

    /// Like [`Self::snapshot`], with all damage undone in the copy. Lost and corrupted uploads stay as they are.
    pub fn undamaged_snapshot(&self) -> Arc<dyn Vault> {
        let mut buckets = self.buckets.clone();
        buckets.iter_mut().for_each(Bucket::undo_all);
        mirror(buckets)
    }
}

/// Returns a copy of `bytes`, which must not be empty, with one random bit changed.
pub fn flip_bit(bytes: &[u8], random: &mut Rng) -> Bytes {
    let mut copy = bytes.to_vec();
    copy[random.below(bytes.len() as u64) as usize] ^= 1 << random.below(u8::BITS.into());
    copy.into()
}

fn mirror(buckets: Vec<Bucket>) -> Arc<dyn Vault> {
    let mut targets = buckets.into_iter().map(|bucket| Arc::new(bucket) as Arc<dyn Vault>);
    Mirror::of(targets.next().expect("a store has a bucket"), targets.next())
}
