//! A small cache of the work that the pages of a report share.

use std::any::Any;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, Weak};

use crate::limits::{CACHED_REPORT_BYTES_MAX, CACHED_REPORT_LIFETIME, CACHED_REPORTS_MAX};
use counterfoil_machine::{self as machine, Instant};

/// A cache that is bounded in entries and in bytes, and whose entries expire when they are not used. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct ReportCache(Arc<Mutex<Entries>>);

#[derive(Debug, Default)]
struct Entries {
    /// The entries, least recently used first.
    queue: VecDeque<Entry>,
    /// Whether a task is running [`expire`].
    has_timer: bool,
}

#[derive(Debug)]
struct Entry {
    /// A `(K, Arc<V>)`. All kinds of report share one cache, so that they share one memory limit.
    pair: Box<dyn Any + Send>,
    bytes: usize,
    used_at: Instant,
}

impl Entries {
    fn take<K: PartialEq + 'static, V: 'static>(&mut self, key: &K) -> Option<Entry> {
        let has_key = |entry: &Entry| entry.pair.downcast_ref::<(K, Arc<V>)>().is_some_and(|pair| pair.0 == *key);
        self.queue.remove(self.queue.iter().position(has_key)?)
    }
}

impl ReportCache {
    /// Returns the value with this key, and renews its lifetime.
    pub fn get<K: PartialEq + 'static, V: 'static>(&self, key: &K) -> Option<Arc<V>> {
        let mut entries = machine::lock(&self.0);
        let entry = entries.take::<K, V>(key)?;
        let value = entry.pair.downcast_ref::<(K, Arc<V>)>().map(|pair| Arc::clone(&pair.1));
        entries.queue.push_back(Entry { used_at: Instant::now(), ..entry });
        value
    }

    /// Stores a value that occupies about `bytes` bytes, and evicts the least recently used entries to make room.
    pub fn put<K: PartialEq + Send + 'static, V: Send + Sync + 'static>(&self, key: K, value: Arc<V>, bytes: usize) {
        let mut entries = machine::lock(&self.0);
        entries.take::<K, V>(&key);
        entries.queue.push_back(Entry { pair: Box::new((key, value)), bytes, used_at: Instant::now() });
        while entries.queue.len() > CACHED_REPORTS_MAX
            || entries.queue.iter().map(|entry| entry.bytes).sum::<usize>() > CACHED_REPORT_BYTES_MAX
        {
            entries.queue.pop_front();
        }
        if !std::mem::replace(&mut entries.has_timer, true) {
            tokio::spawn(expire(Arc::downgrade(&self.0)));
        }
    }
}

/// Removes entries as they expire, until the cache is empty or dropped.
async fn expire(cache: Weak<Mutex<Entries>>) {
    let remove_expired = || {
        let cache = cache.upgrade()?;
        let mut entries = machine::lock(&cache);
        entries.queue.retain(|entry| entry.used_at.elapsed() < CACHED_REPORT_LIFETIME);
        entries.has_timer = !entries.queue.is_empty();
        entries.queue.front().map(|oldest| oldest.used_at + CACHED_REPORT_LIFETIME)
    };
    while let Some(next_expiry) = remove_expired() {
        tokio::time::sleep_until(next_expiry).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn has(cache: &ReportCache, key: usize) -> bool {
        cache.get::<usize, ()>(&key).is_some()
    }

    #[tokio::test]
    async fn least_recently_used_entries_are_evicted() {
        let cache = ReportCache::default();
        (0..CACHED_REPORTS_MAX).for_each(|key| cache.put(key, Arc::new(()), 1));
        assert!(has(&cache, 0));
        cache.put(CACHED_REPORTS_MAX, Arc::new(()), 1);
        assert_eq!([1, 2, 0].map(|key| has(&cache, key)), [false, true, true]);
        cache.put(1_usize, Arc::new(()), CACHED_REPORT_BYTES_MAX - 1);
        assert_eq!([1, 2, 0].map(|key| has(&cache, key)), [true, false, true]);
    }

    #[tokio::test(start_paused = true)]
    async fn unused_entries_expire() {
        let cache = ReportCache::default();
        for _ in 0..2 {
            (0..2_usize).for_each(|key| cache.put(key, Arc::new(()), 1));
            tokio::time::sleep(CACHED_REPORT_LIFETIME * 2 / 3).await;
            assert!(has(&cache, 0));
            tokio::time::sleep(CACHED_REPORT_LIFETIME * 2 / 3).await;
            assert_eq!([0, 1].map(|key| has(&cache, key)), [true, false]);
            tokio::time::sleep(CACHED_REPORT_LIFETIME * 2).await;
            assert!(!has(&cache, 0));
        }
    }
}
