//! An in-memory vault for tests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use bytes::Bytes;

use super::BackupError;
use super::vault::{Listed, Vault};

#[derive(Debug, Default)]
struct Objects {
    writes: u64,
    by_name: BTreeMap<String, (u64, Bytes)>,
    denied: BTreeSet<String>,
}

/// A way to damage an object.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Harm {
    /// Deletes it.
    Delete,
    /// Flips a bit.
    Corrupt,
    /// Cuts it in half.
    Truncate,
    /// Fails its reads until it is written again, like a cold storage class.
    Deny,
}

impl Harm {
    /// All ways.
    pub const ALL: [Self; 4] = [Self::Delete, Self::Corrupt, Self::Truncate, Self::Deny];

    /// Returns what a store lists of an object after this harm.
    #[must_use]
    pub fn apply(self, bytes: &[u8]) -> Option<Bytes> {
        let mut bytes = bytes.to_vec();
        let middle = bytes.len() / 2;
        match self {
            Self::Delete => return None,
            Self::Corrupt => bytes[middle] ^= 0x80,
            Self::Truncate => bytes.truncate(middle),
            Self::Deny => {}
        }
        Some(bytes.into())
    }
}

/// An in-memory vault. Its clock advances by one with every write.
#[derive(Debug, Default)]
pub struct MemoryVault {
    objects: Mutex<Objects>,
    /// The number of writes and removals that will still succeed. `None` means unlimited.
    pub changes_left: Mutex<Option<u64>>,
}

impl MemoryVault {
    fn lock(&self) -> MutexGuard<'_, Objects> {
        self.objects.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn change(&self, what: &'static str, name: &str) -> Result<(), BackupError> {
        let mut left = self.changes_left.lock().unwrap_or_else(PoisonError::into_inner);
        match left.as_mut() {
            Some(0) => {
                let (name, reason) = (name.to_owned(), "injected failure".to_owned());
                return Err(BackupError::Target { what, name, reason });
            }
            Some(count) => *count -= 1,
            None => {}
        }
        Ok(())
    }

    /// Lets the next `changes` writes and removals succeed, and fails all later ones.
    pub fn fail_after(&self, changes: Option<u64>) {
        *self.changes_left.lock().unwrap_or_else(PoisonError::into_inner) = changes;
    }

    /// Damages an object.
    ///
    /// # Panics
    /// Panics if the object does not exist.
    pub fn harm(&self, name: &str, harm: Harm) {
        let mut objects = self.lock();
        let (written, bytes) = objects.by_name.remove(name).expect("the object exists");
        objects.by_name.extend(harm.apply(&bytes).map(|bytes| (name.to_owned(), (written, bytes))));
        objects.denied.extend((harm == Harm::Deny).then(|| name.to_owned()));
    }

    /// Returns the names of all objects.
    pub fn names(&self) -> Vec<String> {
        self.lock().by_name.keys().cloned().collect()
    }
}

impl Vault for MemoryVault {
    fn put(&self, name: &str, bytes: Bytes) -> Result<(), BackupError> {
        self.change("write", name)?;
        let mut objects = self.lock();
        objects.denied.remove(name);
        objects.writes += 1;
        let now = objects.writes;
        objects.by_name.insert(name.to_owned(), (now, bytes));
        Ok(())
    }

    fn get(&self, name: &str) -> Result<Option<Bytes>, BackupError> {
        if self.lock().denied.contains(name) {
            return Err(BackupError::Unreadable { part: name.to_owned(), reason: "access denied".to_owned() });
        }
        Ok(self.lock().by_name.get(name).map(|(_, bytes)| bytes.clone()))
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>, BackupError> {
        let objects = self.lock();
        let inside = objects
            .by_name
            .iter()
            .filter(|(name, _)| name.strip_prefix(directory).is_some_and(|rest| rest.starts_with('/')));
        let listed = |(name, (written, bytes)): (&String, &(u64, Bytes))| Listed {
            name: name.clone(),
            bytes: bytes.len() as u64,
            written_ms: *written,
        };
        Ok(inside.map(listed).collect())
    }

    fn remove(&self, name: &str) -> Result<(), BackupError> {
        self.change("remove", name)?;
        self.lock().by_name.remove(name);
        Ok(())
    }
}
