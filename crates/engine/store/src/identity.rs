//! The identity of a data directory: cluster id, node id, disk id and format version.
//!
//! A node that started on the directory of another node or cluster would vote based on state that is not its own. The
//! directory therefore records its owner, and startup fails on a mismatch.
//!
//! On first startup the identity is written last, after the log has been created. So if a directory has an identity but
//! no log, the log was lost, and the node is not new. A node that has lost its log must not rejoin under its old id.

use std::path::Path;

use crate::StoreError;
use crate::file::{DirLock, Disk};
use counterfoil_core::codec::{Decode, Encode, newtype, record};
use counterfoil_core::types::Timestamp;
use counterfoil_machine as machine;

newtype! {
    /// A cluster id. A node derives it from the cluster's configured name.
    pub struct ClusterId(u128);
}
newtype! {
    /// A node id, unique within its cluster and never reused.
    pub struct NodeId(u64);
}
newtype! {
    /// The id of a data directory, chosen at random when the directory is created.
    pub struct DiskId(u128);
}

/// The data directory format that this version writes, and the newest that it reads.
pub const FORMAT_VERSION: u32 = 1;

/// The number of hexadecimal digits in a ledger id, the same as in a cluster id.
const LEDGER_ID_DIGITS: usize = 32;

pub(crate) const FILE_NAME: &str = "IDENTITY";
const MAGIC: [u8; 8] = *b"CFOILID\0";

record! {
    /// The owner of a data directory.
    #[derive(Copy)]
    pub struct Identity {
        /// The cluster.
        pub cluster: ClusterId,
        /// The node.
        pub node: NodeId,
        /// The id of this directory.
        pub disk: DiskId,
    }
}

/// A data directory, locked against other processes until dropped.
#[derive(Debug)]
pub struct DataDir {
    /// The owner, or `None` if the directory has never been used. See [`DataDir::claim`].
    pub identity: Option<Identity>,
    path: std::path::PathBuf,
    disk: Disk,
    _lock: DirLock,
}

impl DataDir {
    /// Opens and locks a data directory, creating it if it does not exist.
    ///
    /// # Errors
    /// Returns [`StoreError::Locked`], [`StoreError::NewerFormat`], [`StoreError::Corrupt`] or an I/O error.
    pub fn open(disk: &Disk, path: &Path) -> Result<Self, StoreError> {
        disk.create_dir(path)?;
        let lock = disk.lock_dir(path)?;
        let identity = read(disk, path)?;
        Ok(Self { identity, path: path.to_owned(), disk: disk.clone(), _lock: lock })
    }

    /// Checks that the directory belongs to this cluster and node. An unused directory always passes.
    ///
    /// # Errors
    /// Returns [`StoreError::WrongIdentity`] on a mismatch.
    pub fn check(&self, cluster: ClusterId, node: NodeId) -> Result<(), StoreError> {
        let Some(identity) = self.identity else { return Ok(()) };
        let wrong = |what, expected: String, found: String| {
            Err(StoreError::WrongIdentity { path: self.path.join(FILE_NAME), what, expected, found })
        };
        if identity.cluster != cluster {
            return wrong("cluster", format!("{:032x}", cluster.0), format!("{:032x}", identity.cluster.0));
        }
        if identity.node != node {
            return wrong("node", node.to_string(), identity.node.to_string());
        }
        Ok(())
    }

    /// Writes the identity, with the new disk id `disk`, to an unused directory. Call this only after the log has been
    /// created. If the directory already has an identity, only checks it.
    ///
    /// # Errors
    /// Same as [`DataDir::check`], or an I/O error.
    pub fn claim(&mut self, cluster: ClusterId, node: NodeId, disk: DiskId) -> Result<Identity, StoreError> {
        self.check(cluster, node)?;
        if let Some(identity) = self.identity {
            return Ok(identity);
        }
        let identity = Identity { cluster, node, disk };
        self.disk.replace_file(&self.path.join(FILE_NAME), &encode(&identity))?;
        self.identity = Some(identity);
        Ok(identity)
    }

    /// Changes the node id. Safe only if the node has never voted or acknowledged an entry.
    ///
    /// # Errors
    /// Returns [`StoreError::Missing`] if the directory has never been used, or an I/O error.
    pub fn renumber(&mut self, node: NodeId) -> Result<(), StoreError> {
        self.change_identity(|identity| identity.node = node)
    }

    /// Changes the cluster id, for forced recovery. The node id and the disk id are unchanged.
    ///
    /// # Errors
    /// Returns [`StoreError::Missing`] if the directory has never been used, or an I/O error.
    pub fn rename_cluster(&mut self, cluster: ClusterId) -> Result<(), StoreError> {
        self.change_identity(|identity| identity.cluster = cluster)
    }

    fn change_identity(&mut self, change: impl FnOnce(&mut Identity)) -> Result<(), StoreError> {
        let path = self.path.join(FILE_NAME);
        let Some(identity) = self.identity.as_mut() else {
            return Err(StoreError::Missing { path, reason: "the data directory has never been used" });
        };
        change(identity);
        self.disk.replace_file(&path, &encode(identity))
    }
}

/// Reads a directory's identity without locking it. Returns `None` if there is none.
///
/// # Errors
/// Returns [`StoreError::NewerFormat`], [`StoreError::Corrupt`] or an I/O error.
pub fn read(disk: &Disk, directory: &Path) -> Result<Option<Identity>, StoreError> {
    let path = directory.join(FILE_NAME);
    match disk.read_file(&path)? {
        None => Ok(None),
        Some(bytes) => decode(&path, &bytes).map(Some),
    }
}

impl DiskId {
    /// Generates a random id from the system's entropy source.
    #[must_use]
    pub fn random() -> Self {
        Self(random_u128())
    }
}

impl ClusterId {
    /// Returns the id of the ledger that this cluster runs, and whose first event has this time.
    #[must_use]
    pub fn ledger_id(self, first_time: Timestamp) -> String {
        let digest = blake3::hash(&[&self.0.to_be_bytes()[..], &first_time.0.to_be_bytes()].concat());
        digest.to_hex()[..LEDGER_ID_DIGITS].to_owned()
    }

    /// Generates a random id from the system's entropy source.
    #[must_use]
    pub fn random() -> Self {
        Self(random_u128())
    }
}

/// Returns a number from the system's entropy source.
#[must_use]
pub fn random_u128() -> u128 {
    u128::from(machine::random()) << 64 | u128::from(machine::random())
}

fn encode(identity: &Identity) -> Vec<u8> {
    let mut bytes = MAGIC.to_vec();
    FORMAT_VERSION.encode(&mut bytes);
    identity.encode(&mut bytes);
    let checksum = crc32c::crc32c(&bytes);
    checksum.encode(&mut bytes);
    bytes
}

fn decode(path: &Path, bytes: &[u8]) -> Result<Identity, StoreError> {
    let corrupt = |reason: &str| StoreError::corrupt(path, 0, reason);
    let body_len = bytes.len().saturating_sub(size_of::<u32>());
    let (body, checksum) = bytes.split_at(body_len);
    if checksum != crc32c::crc32c(body).to_le_bytes() {
        return Err(corrupt("checksum mismatch"));
    }
    let body = body.strip_prefix(&MAGIC).ok_or_else(|| corrupt("not an identity file"))?;
    let (version, body) = body.split_at_checked(size_of::<u32>()).ok_or_else(|| corrupt("the file is truncated"))?;
    let version = u32::from_bytes(version).map_err(|error| corrupt(&error.to_string()))?;
    if version > FORMAT_VERSION {
        return Err(StoreError::NewerFormat { path: path.to_owned(), found: version, known: FORMAT_VERSION });
    }
    Identity::from_bytes(body).map_err(|error| corrupt(&error.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    const CLUSTER: ClusterId = ClusterId(7);
    const NODE: NodeId = NodeId(2);

    fn claimed(directory: &Path) -> Identity {
        let mut data = DataDir::open(&Disk::real(), directory).expect("opens");
        data.claim(CLUSTER, NODE, DiskId::random()).expect("claimed")
    }

    #[test]
    fn a_directory_keeps_its_identity() {
        let dir = tempfile::tempdir().expect("temp dir");
        let fresh = DataDir::open(&Disk::real(), dir.path()).expect("opens");
        assert_eq!(fresh.identity, None);
        drop(fresh);
        let identity = claimed(dir.path());
        assert_eq!(claimed(dir.path()), identity, "the disk id must not change");
        assert_ne!(DiskId::random(), DiskId::random());
    }

    #[test]
    fn a_foreign_directory_is_rejected() {
        let dir = tempfile::tempdir().expect("temp dir");
        claimed(dir.path());
        let mut data = DataDir::open(&Disk::real(), dir.path()).expect("opens");
        for (cluster, node, what) in [(ClusterId(8), NODE, "cluster"), (CLUSTER, NodeId(3), "node")] {
            match data.claim(cluster, node, DiskId(1)) {
                Err(StoreError::WrongIdentity { what: found, .. }) => assert_eq!(found, what),
                other => panic!("{other:?}"),
            }
        }
    }

    #[test]
    fn a_directory_is_opened_exclusively() {
        let dir = tempfile::tempdir().expect("temp dir");
        let data = DataDir::open(&Disk::real(), dir.path()).expect("opens");
        assert!(matches!(DataDir::open(&Disk::real(), dir.path()), Err(StoreError::Locked { .. })));
        drop(data);
    }

    #[test]
    fn every_bit_flip_and_truncation_is_detected() {
        let bytes = encode(&Identity { cluster: CLUSTER, node: NODE, disk: DiskId(3) });
        let path = Path::new("IDENTITY");
        for bit in 0..bytes.len() * 8 {
            let mut flipped = bytes.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            assert!(matches!(decode(path, &flipped), Err(StoreError::Corrupt { .. })), "bit {bit}");
        }
        for cut in 0..bytes.len() {
            assert!(matches!(decode(path, &bytes[..cut]), Err(StoreError::Corrupt { .. })), "truncated at {cut}");
        }
    }

    #[test]
    fn a_newer_format_is_rejected() {
        let mut bytes = encode(&Identity { cluster: CLUSTER, node: NODE, disk: DiskId(3) });
        bytes.truncate(bytes.len() - 4);
        bytes[MAGIC.len()] = 2;
        let checksum = crc32c::crc32c(&bytes);
        checksum.encode(&mut bytes);
        assert!(matches!(decode(Path::new("I"), &bytes), Err(StoreError::NewerFormat { found: 2, .. })));
    }
}
