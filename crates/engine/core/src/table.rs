//! Hash indexes from keys to record slots, which behave identically on every node.
//!
//! An index stores hashes and slots but no keys, so the caller must check that the record in a slot has the key. An
//! index supports lookups but not iteration, so hash order is never observable. Clients choose ids, and a secret seed
//! prevents them from choosing many colliding ids, which would force every node into linear searches. Replicas agree
//! even if their seeds differ.

use std::mem;

use crate::command::CommandKey;
use crate::digest::{SECRETS, fold};
use crate::prefetch::prefetch_at;
use crate::types::{
    AccountId, AccountName, AssetId, BomVersion, Code, CommandId, MarketId, OrderId, PlantId, Price, PrincipalName,
    PurchaseId, Sequence, WorkOrderId,
};

/// The index of a record in its table.
pub type Slot = u32;

/// A sentinel for "no slot". No table reaches it, because that many records do not fit in memory.
pub const NO_SLOT: Slot = Slot::MAX;

/// The hash of a key.
pub type Hash = u32;

/// The seed of a ledger's hashes. It influences no outcome. If untrusted clients choose ids, the seed must be random
/// and secret. The default is for reproducible tests.
#[derive(Debug, Clone, Copy, Default)]
pub struct HashSeed(pub u64, pub u64);

impl HashSeed {
    /// Returns the hash of a key that fits in two words.
    #[inline]
    pub(crate) fn words(self, low: u64, high: u64) -> u32 {
        let product = fold(low ^ SECRETS[0] ^ self.0, high ^ SECRETS[1] ^ self.1);
        // Mix a second time. The hash's low bits select the bucket, but the low bits of a product depend only on the
        // low bits of its factors. With some seeds, whole runs of consecutive ids would otherwise land in one bucket.
        fold(product ^ SECRETS[2], SECRETS[3]) as u32
    }

    #[inline]
    fn fold_id(self, id: CommandId) -> u64 {
        fold(id.0 as u64 ^ SECRETS[2] ^ self.1, (id.0 >> 64) as u64 ^ SECRETS[3] ^ self.0)
    }
}

/// A key that can be looked up.
pub trait Key: Copy + PartialEq {
    /// Returns the key's hash.
    fn hash(self, seed: HashSeed) -> u32;
}

impl Key for AccountId {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0, 0)
    }
}

impl Key for AssetId {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(u64::from(self.0), 0)
    }
}

impl Key for MarketId {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(u64::from(self.0), 0)
    }
}

impl Key for Price {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0, 0)
    }
}

impl Key for PlantId {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(u64::from(self.0), 0)
    }
}

impl Key for PrincipalName {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        let words = self.bytes().as_chunks().0.iter().map(|word| u64::from_le_bytes(*word));
        let mixed = words.fold(seed.0, |mixed, word| fold(mixed ^ word ^ SECRETS[2], SECRETS[3] ^ seed.1));
        seed.words(mixed, 0)
    }
}

impl Key for &AccountName {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        self.as_bytes().hash(seed)
    }
}

impl Key for &[u8] {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        let (words, rest) = self.as_chunks();
        let short = || rest.iter().fold(0, |word, byte| word << u8::BITS | u64::from(*byte));
        let last = self.last_chunk().map_or_else(short, |word| u64::from_le_bytes(*word));
        let words = words.iter().map(|word| u64::from_le_bytes(*word));
        let mixed = words.fold(seed.0, |mixed, word| fold(mixed ^ word ^ SECRETS[2], SECRETS[3] ^ seed.1));
        seed.words(mixed.wrapping_add(self.len() as u64), last)
    }
}

impl Key for Code {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        let [first, second, third] = self.words();
        seed.words(fold(first ^ SECRETS[2] ^ seed.1, second ^ SECRETS[3] ^ seed.0), third)
    }
}

impl Key for (Slot, Code) {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0.into(), self.1.hash(seed).into())
    }
}

impl Key for WorkOrderId {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0, 0)
    }
}

impl Key for PurchaseId {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0, 0)
    }
}

impl Key for Sequence {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0, 0)
    }
}

impl Key for (AssetId, BomVersion) {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(u64::from(self.0.0), u64::from(self.1.0))
    }
}

impl Key for OrderId {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0, 0)
    }
}

impl Key for CommandId {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0 as u64, (self.0 >> 64) as u64)
    }
}

impl Key for (AccountId, AssetId) {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0.0, u64::from(self.1.0))
    }
}

impl Key for (AccountId, MarketId) {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0.0, u64::from(self.1.0))
    }
}

impl Key for (AccountId, CommandId) {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.0.0, seed.fold_id(self.1))
    }
}

impl Key for CommandKey {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.account.0, seed.fold_id(self.id).wrapping_add(u64::from(self.scope.number())))
    }
}

/// An open-addressing hash index with linear probing. It uses backward-shift deletion, so there are no tombstones and
/// lookups do not slow down over time. It grows in small steps, so that no command waits for a whole rehash.
#[derive(Debug, Default)]
pub struct Index {
    entries: Vec<Entry>,
    growth: Option<Box<Growth>>,
    len: usize,
    seed: HashSeed,
}

/// The phase of an index that is doubling its capacity. Each insertion advances it by one step.
#[derive(Debug)]
enum Growth {
    /// The larger array is being filled with empty entries, and is not in use yet.
    Preparing(Vec<Entry>),
    /// The larger array is in use. The entries from bucket `next` on are still in the old array.
    Moving { old: Vec<Entry>, next: usize },
}

#[derive(Debug, Clone, Copy)]
#[repr(align(8))]
struct Entry {
    hash: u32,
    slot: Slot,
}

impl Entry {
    const EMPTY: Self = Self { hash: 0, slot: NO_SLOT };

    fn is_empty(self) -> bool {
        self.slot == NO_SLOT
    }
}

impl Index {
    /// The minimum capacity. Every capacity is a power of two.
    const CAPACITY_MIN: usize = 16;
    /// The number of buckets that one step of growth prepares or moves.
    const STEP_BUCKETS: usize = 128;

    /// Creates an empty index.
    pub fn new(seed: HashSeed) -> Self {
        Self { seed, ..Self::default() }
    }

    /// Creates an empty index that holds `len` slots without growing.
    pub fn with_capacity(seed: HashSeed, len: usize) -> Self {
        let capacity = (len * 3).div_ceil(2).next_power_of_two().max(Self::CAPACITY_MIN);
        Self { entries: vec![Entry::EMPTY; capacity], ..Self::new(seed) }
    }

    /// Returns the hash seed.
    pub fn seed(&self) -> HashSeed {
        self.seed
    }

    /// Returns the slot stored under this key. `is` checks whether the record in a slot has the key.
    #[inline]
    pub fn find(&self, key: impl Key, is: impl Fn(Slot) -> bool) -> Option<Slot> {
        self.find_hashed(key.hash(self.seed), is)
    }

    /// Prefetches the bucket for this key, and returns the hash to pass to [`Self::guess`].
    #[inline]
    pub fn prefetch(&self, key: impl Key) -> Hash {
        let hash = key.hash(self.seed);
        prefetch_at(&self.entries, hash as usize & self.entries.len().wrapping_sub(1));
        hash
    }

    /// Returns the first slot stored under this hash. In rare cases it belongs to a different key.
    #[inline]
    pub fn guess(&self, hash: Hash) -> Option<Slot> {
        self.find_hashed(hash, |_| true)
    }

    /// Inserts a slot under a key. A key may have several slots, in which case [`Self::find`] tests each of them with
    /// its `is` callback.
    pub fn insert(&mut self, key: impl Key, slot: Slot) {
        self.insert_hashed(key.hash(self.seed), slot);
    }

    /// Removes a slot that was stored under this key.
    pub fn remove(&mut self, key: impl Key, slot: Slot) {
        self.remove_hashed(key.hash(self.seed), slot);
    }

    #[inline]
    fn find_hashed(&self, hash: u32, is: impl Fn(Slot) -> bool) -> Option<Slot> {
        let find = |entries| probe(entries, hash, &is).map(|(_, slot)| slot);
        find(&self.entries).or_else(|| match self.growth.as_deref()? {
            Growth::Preparing(_) => None,
            Growth::Moving { old, .. } => find(old),
        })
    }

    #[inline]
    fn insert_hashed(&mut self, hash: u32, slot: Slot) {
        // Grow at a load factor of 2/3. A miss then probes five entries on average, within one cache line.
        if self.growth.is_some() || (self.len + 1) * 3 > self.entries.len() * 2 {
            self.grow_one_step();
        }
        self.len += 1;
        put(&mut self.entries, Entry { hash, slot });
    }

    fn remove_hashed(&mut self, hash: u32, slot: Slot) {
        let is_removed = remove(&mut self.entries, hash, slot)
            || match self.growth.as_deref_mut() {
                Some(Growth::Moving { old, .. }) => remove(old, hash, slot),
                _ => false,
            };
        assert!(is_removed, "the slot to remove is not in the index");
        self.len -= 1;
    }

    #[cold]
    fn grow_one_step(&mut self) {
        let capacity = (self.entries.len() * 2).max(Self::CAPACITY_MIN);
        let growth = &mut **self.growth.get_or_insert_with(|| Growth::Preparing(Vec::with_capacity(capacity)).into());
        if let Growth::Preparing(larger) = growth {
            larger.resize(capacity.min(larger.len() + Self::STEP_BUCKETS), Entry::EMPTY);
            if larger.len() == capacity {
                *growth = Growth::Moving { old: mem::replace(&mut self.entries, mem::take(larger)), next: 0 };
            }
        }
        let Growth::Moving { old, next } = growth else { return };
        // Stop only at an empty bucket. Emptying the start of a probe chain would hide the rest of the chain.
        let end = *next + Self::STEP_BUCKETS;
        while let Some(entry) = old.get_mut(*next).filter(|entry| *next < end || !entry.is_empty()) {
            if !entry.is_empty() {
                put(&mut self.entries, mem::replace(entry, Entry::EMPTY));
            }
            *next += 1;
        }
        if *next == old.len() {
            self.growth = None;
        }
    }
}

/// Returns the bucket and the slot of the first entry that has this hash and satisfies `is`.
#[inline]
fn probe(entries: &[Entry], hash: u32, is: impl Fn(Slot) -> bool) -> Option<(usize, Slot)> {
    let mask = entries.len().wrapping_sub(1);
    let mut bucket = hash as usize & mask;
    while let Some(entry) = entries.get(bucket).filter(|entry| !entry.is_empty()) {
        if entry.hash == hash && is(entry.slot) {
            return Some((bucket, entry.slot));
        }
        bucket = (bucket + 1) & mask;
    }
    None
}

#[inline]
fn put(entries: &mut [Entry], entry: Entry) {
    let mask = entries.len() - 1;
    let mut bucket = entry.hash as usize & mask;
    while !entries[bucket].is_empty() {
        bucket = (bucket + 1) & mask;
    }
    entries[bucket] = entry;
}

/// Removes an entry, and returns whether it existed.
fn remove(entries: &mut [Entry], hash: u32, slot: Slot) -> bool {
    let Some((mut hole, _)) = probe(entries, hash, |found| found == slot) else { return false };
    let mask = entries.len() - 1;
    let mut bucket = (hole + 1) & mask;
    while !entries[bucket].is_empty() {
        let home = entries[bucket].hash as usize & mask;
        // The entry may fill the hole unless that would move it before its home bucket.
        if bucket.wrapping_sub(home) & mask >= bucket.wrapping_sub(hole) & mask {
            entries[hole] = entries[bucket];
            hole = bucket;
        }
        bucket = (bucket + 1) & mask;
    }
    entries[hole] = Entry::EMPTY;
    true
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    /// Applies random insertions and removals to an index and to a standard map, and compares the two. A small number
    /// of distinct `hashes` produces long probe chains.
    fn against_a_map(hashes: u64) {
        let mut index = Index::default();
        let mut model: BTreeMap<Slot, u32> = BTreeMap::new();
        let mut random = 1_u64;
        for _ in 0..20_000 {
            random = fold(random ^ SECRETS[2], SECRETS[3]).wrapping_add(1);
            let slot = (random >> 40) as Slot % 500;
            if let Some(hash) = model.remove(&slot) {
                assert_eq!(index.find_hashed(hash, |found| found == slot), Some(slot));
                index.remove_hashed(hash, slot);
                assert_eq!(index.find_hashed(hash, |found| found == slot), None);
            } else {
                let hash = (random % hashes) as u32;
                index.insert_hashed(hash, slot);
                model.insert(slot, hash);
            }
        }
        assert_eq!(index.len, model.len());
        for (slot, hash) in model {
            assert_eq!(index.find_hashed(hash, |found| found == slot), Some(slot));
        }
    }

    #[test]
    fn index_matches_a_reference_map() {
        against_a_map(1);
        against_a_map(7);
        against_a_map(u64::from(u32::MAX));
    }

    #[test]
    fn every_key_can_be_found_and_removed_between_the_steps_of_growth() {
        let key = |slot: Slot| OrderId(slot.into());
        for seed in 0..20 {
            let (mut index, mut oldest, mut steps) = (Index::new(HashSeed(seed, 0)), 0, 0);
            for newest in 0..4_000 {
                index.insert(key(newest), newest);
                if index.growth.is_some() {
                    steps += 1;
                    index.remove(key(oldest), oldest);
                    oldest += 1;
                    for slot in 0..=newest {
                        assert_eq!(index.find(key(slot), |found| found == slot), (slot >= oldest).then_some(slot));
                    }
                }
            }
            assert!(steps > 100 && index.growth.is_none(), "{steps}");
        }
    }

    #[test]
    fn guess_is_correct_without_collisions() {
        let mut index = Index::new(HashSeed(3, 4));
        assert_eq!(index.guess(index.prefetch(OrderId(1))), None);
        (0..1_000).for_each(|slot| index.insert(OrderId(u64::from(slot) * 7), slot));
        let right = (0..1_000).filter(|slot| index.guess(index.prefetch(OrderId(u64::from(*slot) * 7))) == Some(*slot));
        assert!(right.count() > 995);
    }

    #[test]
    fn an_empty_index_finds_nothing() {
        assert_eq!(Index::default().find_hashed(9, |_| true), None);
    }

    #[test]
    fn neighbouring_keys_have_different_hashes() {
        let hashes = |seed| (1..=1_000).map(|id| AccountId(id).hash(seed)).collect::<std::collections::BTreeSet<u32>>();
        for seed in [HashSeed::default(), HashSeed(5, 9)] {
            assert!(hashes(seed).len() > 995);
        }
    }

    /// Returns the average distance of an entry from its home bucket.
    fn distance(index: &Index) -> f64 {
        let mask = index.entries.len() - 1;
        let entries = (0..).zip(&index.entries).filter(|(_, entry)| !entry.is_empty());
        let distances = entries.map(|(bucket, entry): (usize, _)| bucket.wrapping_sub(entry.hash as usize) & mask);
        distances.sum::<usize>() as f64 / index.len as f64
    }

    #[test]
    fn consecutive_ids_are_spread_for_any_seed() {
        let mut random = 1;
        let mut next = || {
            random = fold(random ^ SECRETS[2], SECRETS[3]).wrapping_add(1);
            random
        };
        for _ in 0..200 {
            // A product mixes poorly when the low bits of a factor are zero.
            let seed = HashSeed(next(), next() << (next() % 24));
            let mut accounts = Index::new(seed);
            let mut balances = Index::new(seed);
            for id in 0..10_000 {
                let account = AccountId(1_000_000 + u64::from(id));
                accounts.insert(account, id);
                balances.insert((account, AssetId(900_001)), id);
            }
            // Ideal random hashes give an average distance of 0.8 buckets at this load factor.
            assert!(distance(&accounts).max(distance(&balances)) < 1.0, "{seed:?}");
        }
    }

    #[test]
    fn crafted_collisions_disappear_with_another_seed() {
        // The hash multiplies the two words of a key, each XORed with a constant and the seed. These ids make the first
        // factor zero under the default seed, so their other word has no effect on the hash.
        let ids = (1..=1_000_u128).map(|high| CommandId(high << 64 | u128::from(SECRETS[0])));
        let hashes = |seed| ids.clone().map(|id| id.hash(seed)).collect::<std::collections::BTreeSet<u32>>().len();
        assert_eq!(hashes(HashSeed::default()), 1);
        assert!(hashes(HashSeed(7, 0)) > 995);
    }
}
