//! A least-recently-used (LRU) cache whose entries have different sizes.

use std::collections::BTreeMap;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A cache with a limit on the total weight of its values. Clones share the entries.
#[derive(Debug)]
pub struct Lru<K, V> {
    state: Arc<Mutex<State<K, V>>>,
    weight_max: usize,
}

impl<K, V> Clone for Lru<K, V> {
    fn clone(&self) -> Self {
        Self { state: Arc::clone(&self.state), weight_max: self.weight_max }
    }
}

#[derive(Debug)]
struct State<K, V> {
    entries: BTreeMap<K, Entry<V>>,
    /// The key of each entry, by the number of its last use.
    by_use: BTreeMap<u64, K>,
    uses: u64,
    weight: usize,
}

#[derive(Debug)]
struct Entry<V> {
    value: Arc<V>,
    weight: usize,
    last_use: u64,
}

impl<K: Ord + Copy, V> State<K, V> {
    fn insert(&mut self, key: K, value: Arc<V>, weight: usize) {
        self.remove(key);
        self.uses += 1;
        self.weight += weight;
        self.by_use.insert(self.uses, key);
        self.entries.insert(key, Entry { value, weight, last_use: self.uses });
    }

    fn remove(&mut self, key: K) {
        if let Some(entry) = self.entries.remove(&key) {
            self.by_use.remove(&entry.last_use);
            self.weight -= entry.weight;
        }
    }
}

impl<K: Ord + Copy, V> Lru<K, V> {
    /// Creates an empty cache.
    pub fn new(weight_max: usize) -> Self {
        let state = State { entries: BTreeMap::new(), by_use: BTreeMap::new(), uses: 0, weight: 0 };
        Self { state: Arc::new(Mutex::new(state)), weight_max }
    }

    fn state(&self) -> MutexGuard<'_, State<K, V>> {
        // No code panics while holding the lock.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the value of a key.
    pub fn get(&self, key: K) -> Option<Arc<V>> {
        self.last_in(key..=key, |_| true).map(|(_, value)| value)
    }

    /// Returns the entry with the greatest key in `keys` whose value is wanted.
    pub fn last_in(&self, keys: impl RangeBounds<K>, is_wanted: impl Fn(&V) -> bool) -> Option<(K, Arc<V>)> {
        let mut state = self.state();
        let (&key, entry) = state.entries.range(keys).rfind(|(_, entry)| is_wanted(&entry.value))?;
        let (value, weight) = (entry.value.clone(), entry.weight);
        state.insert(key, value.clone(), weight);
        Some((key, value))
    }

    /// Stores a value, unless the cached value `is_better`. Evicts the least recently used entries if the cache is
    /// full.
    pub fn put(&self, key: K, value: &Arc<V>, weight: usize, is_better: impl FnOnce(&V) -> bool) {
        let mut state = self.state();
        if state.entries.get(&key).is_some_and(|cached| is_better(&cached.value)) {
            return;
        }
        state.insert(key, value.clone(), weight);
        while state.weight > self.weight_max
            && let Some((_, &oldest)) = state.by_use.first_key_value()
        {
            state.remove(oldest);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_entry_is_evicted_and_the_better_value_is_kept() {
        let cache = Lru::new(10);
        let put = |key, value, weight| cache.put(key, &Arc::new(value), weight, |cached| *cached > value);
        put('a', 5, 5);
        put('a', 4, 1);
        put('b', 6, 5);
        assert_eq!(cache.get('a').as_deref(), Some(&5));
        put('c', 7, 1);
        assert_eq!(cache.get('b'), None);
        assert_eq!(cache.last_in(.., |value| *value < 7), Some(('a', Arc::new(5))));
        assert_eq!(cache.state().weight, 6);
    }
}
