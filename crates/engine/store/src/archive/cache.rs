//! A least-recently-used cache of archived objects, keyed by digest and bounded by size.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use super::manifest::{Digest, Manifest};

/// A cached object.
#[derive(Debug, Clone)]
pub(super) enum Cached {
    Chunk(Bytes),
    Manifest(Arc<Manifest>),
}

#[derive(Debug)]
struct Entry {
    object: Cached,
    bytes: usize,
    last_use: u64,
}

#[derive(Debug, Default)]
pub(super) struct Cache {
    entries: BTreeMap<Digest, Entry>,
    /// The keys, ordered by last use.
    by_use: BTreeMap<u64, Digest>,
    clock: u64,
    bytes: usize,
    bytes_max: usize,
}

impl Cache {
    pub(super) fn new(bytes_max: usize) -> Self {
        Self { bytes_max, ..Self::default() }
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    pub(super) fn get(&mut self, digest: &Digest) -> Option<Cached> {
        let entry = self.entries.get_mut(digest)?;
        self.clock += 1;
        self.by_use.remove(&entry.last_use);
        self.by_use.insert(self.clock, *digest);
        entry.last_use = self.clock;
        Some(entry.object.clone())
    }

    pub(super) fn put(&mut self, digest: Digest, object: Cached, bytes: usize) {
        if self.get(&digest).is_some() {
            return;
        }
        self.clock += 1;
        self.bytes += bytes;
        self.by_use.insert(self.clock, digest);
        self.entries.insert(digest, Entry { object, bytes, last_use: self.clock });
        while self.bytes > self.bytes_max
            && let Some((_, oldest)) = self.by_use.pop_first()
        {
            self.bytes -= self.entries.remove(&oldest).map_or(0, |entry| entry.bytes);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_object_is_evicted() {
        let mut cache = Cache::new(30);
        for number in [1, 2, 3, 1, 4] {
            cache.put([number; 32], Cached::Chunk(Bytes::new()), 10);
        }
        assert_eq!([1, 2, 3, 4].map(|number| cache.get(&[number; 32]).is_some()), [true, false, true, true]);
        assert_eq!(cache.bytes(), 30);
    }
}
