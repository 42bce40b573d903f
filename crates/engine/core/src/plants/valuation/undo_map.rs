//! A map whose changes can be stored or rolled back.

use std::collections::BTreeMap;
use std::ops::RangeBounds;

use crate::base::slots::Slab;
use crate::table::{HashSeed, Index, Key, Slot};

/// A map that remembers the previous values of changed entries, until the changes are stored or rolled back.
///
/// Reading or changing an entry costs one hash lookup. Only a new or a deleted key also changes the sorted keys.
#[derive(Debug)]
pub struct UndoMap<K, V> {
    entries: Slab<Entry<K, V>>,
    by_key: Index,
    sorted: BTreeMap<K, Slot>,
    /// One item for each changed entry.
    undo: Vec<Previous<V>>,
}

#[derive(Debug)]
struct Entry<K, V> {
    key: K,
    /// `None` from a removal until the changes are stored or rolled back.
    value: Option<V>,
    is_changed: bool,
}

#[derive(Debug)]
struct Previous<V> {
    slot: Slot,
    value: Option<V>,
}

impl<K, V> Default for UndoMap<K, V> {
    fn default() -> Self {
        Self::new(HashSeed::default())
    }
}

impl<K, V> UndoMap<K, V> {
    pub fn new(seed: HashSeed) -> Self {
        Self { entries: Slab::default(), by_key: Index::new(seed), sorted: BTreeMap::new(), undo: Vec::new() }
    }

    pub fn seed(&self) -> HashSeed {
        self.by_key.seed()
    }

    pub fn has_changes(&self) -> bool {
        !self.undo.is_empty()
    }
}

impl<K: Key + Ord, V: Clone + Default + PartialEq> UndoMap<K, V> {
    pub fn get(&self, key: &K) -> Option<&V> {
        self.entries[self.slot_of(*key)?].value.as_ref()
    }

    pub fn contains_key(&self, key: &K) -> bool {
        self.get(key).is_some()
    }

    /// Returns the entries within a range, in the order of their keys. Give the range its real end: it also visits the keys
    /// whose removal is not stored yet, which a later `take_while` cannot see.
    pub fn range(&self, keys: impl RangeBounds<K>) -> impl DoubleEndedIterator<Item = (&K, &V)> {
        self.sorted.range(keys).filter_map(|(key, slot)| Some((key, self.entries[*slot].value.as_ref()?)))
    }

    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        self.range(..)
    }

    pub fn keys(&self) -> impl Iterator<Item = &K> {
        self.iter().map(|(key, _)| key)
    }

    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.iter().map(|(_, value)| value)
    }

    /// Returns an entry for changing, which is created if it is missing.
    pub fn edit(&mut self, key: K) -> &mut V {
        self.value_to_change(key).get_or_insert_default()
    }

    /// Changes an entry, and removes it if it then has the default value.
    pub fn update<R>(&mut self, key: K, change: impl FnOnce(&mut V) -> R) -> R {
        let value = self.value_to_change(key);
        let result = change(value.get_or_insert_default());
        value.take_if(|value| *value == V::default());
        result
    }

    pub fn remove(&mut self, key: K) {
        let Some(slot) = self.slot_of(key) else { return };
        let entry = &mut self.entries[slot];
        let value = entry.value.take();
        if !std::mem::replace(&mut entry.is_changed, true) {
            self.undo.push(Previous { slot, value });
        }
    }

    /// Adds a stored entry, which does not count as a change.
    pub fn restore(&mut self, key: K, value: V) {
        let slot = self.slot_or_insert(key);
        self.entries[slot].value = Some(value);
    }

    /// Discards the changes.
    pub fn roll_back(&mut self) {
        while let Some(Previous { slot, value }) = self.undo.pop() {
            self.entries[slot].value = value;
            self.finish_change(slot);
        }
    }

    /// Makes the changes permanent, and calls `store` with each entry that differs from its previous value. The calls are in
    /// the order of the keys, because that order determines the slots of the stored records.
    pub fn store(&mut self, mut store: impl FnMut(K, Option<&V>)) {
        let mut undo = std::mem::take(&mut self.undo);
        undo.sort_by_cached_key(|previous| self.entries[previous.slot].key);
        for previous in undo.drain(..) {
            let entry = &self.entries[previous.slot];
            if entry.value != previous.value {
                store(entry.key, entry.value.as_ref());
            }
            self.finish_change(previous.slot);
        }
        self.undo = undo;
    }

    fn slot_of(&self, key: K) -> Option<Slot> {
        self.by_key.find(key, |slot| self.entries[slot].key == key)
    }

    fn slot_or_insert(&mut self, key: K) -> Slot {
        self.slot_of(key).unwrap_or_else(|| {
            let slot = self.entries.insert(Entry { key, value: None, is_changed: false });
            self.by_key.insert(key, slot);
            self.sorted.insert(key, slot);
            slot
        })
    }

    fn value_to_change(&mut self, key: K) -> &mut Option<V> {
        let slot = self.slot_or_insert(key);
        let entry = &mut self.entries[slot];
        if !std::mem::replace(&mut entry.is_changed, true) {
            self.undo.push(Previous { slot, value: entry.value.clone() });
        }
        &mut entry.value
    }

    fn finish_change(&mut self, slot: Slot) {
        let entry = &mut self.entries[slot];
        entry.is_changed = false;
        if entry.value.is_none() {
            let key = self.entries.remove(slot).key;
            self.by_key.remove(key, slot);
            self.sorted.remove(&key);
        }
    }
}

#[cfg(test)]
mod tests {
    use counterfoil_rng::Rng;

    use super::*;
    use crate::types::AccountId;

    const KEYS: u64 = 12;

    #[test]
    fn behaves_like_a_sorted_map_with_a_stored_copy() {
        let mut rng = Rng::new(1);
        let mut map = UndoMap::<AccountId, u64>::default();
        let (mut current, mut stored) = (BTreeMap::new(), BTreeMap::new());
        for _ in 0..5_000 {
            let (key, value) = (AccountId(rng.below(KEYS)), rng.below(3));
            match rng.below(12) {
                0..3 => (*map.edit(key), _) = (value, current.insert(key, value)),
                3..7 => {
                    map.update(key, |own| *own = value);
                    _ = if value == 0 { current.remove(&key) } else { current.insert(key, value) };
                }
                7..10 => _ = (map.remove(key), current.remove(&key)),
                10 => {
                    map.roll_back();
                    current.clone_from(&stored);
                }
                _ => {
                    let mut calls = Vec::new();
                    map.store(|key, value| calls.push((key, value.copied())));
                    let differing = (0..KEYS).map(AccountId).filter(|key| current.get(key) != stored.get(key));
                    assert_eq!(calls, differing.map(|key| (key, current.get(&key).copied())).collect::<Vec<_>>());
                    assert_eq!((map.entries.len(), map.sorted.len()), (current.len(), current.len()));
                    stored.clone_from(&current);
                }
            }
            assert_eq!(map.get(&key), current.get(&key));
            assert!(map.iter().eq(&current) && map.range(key..).rev().eq(current.range(key..).rev()));
        }
    }
}
