//! A second copy of the vote, stored outside the log.
//!
//! A node with a corrupt log can be repaired from its peers only if it still knows its vote; a node that forgets its
//! vote could vote twice in one term. The vote is therefore also stored in a small separate file, which is written and
//! fsynced after the log's fsync and before the vote is acknowledged.
//!
//! The file holds two identical copies in separate pages and is overwritten in place. One bad page leaves the other
//! copy intact. A crash during a write leaves either the old or the new vote, and both are safe because the new vote
//! has not been acknowledged yet. The file is never newer than the log unless the log has lost fsynced data.

use std::path::{Path, PathBuf};

use bytes::Bytes;

use crate::StoreError;
use crate::file::{Access, Disk, File};
use counterfoil_core::codec::{Decode as _, DecodeError, Encode as _, Reader, record};

const MAGIC: [u8; 8] = *b"CFOILVTE";
/// The newest file format version.
const FORMAT_VERSION: u32 = 1;
/// The number of copies in the file.
const COPIES: usize = 2;
/// The size of one copy, which is also the offset of the second copy. It is one page, because a disk loses data a page
/// at a time.
const COPY_BYTES: usize = 4096;

/// The file's name in the data directory.
pub const FILE_NAME: &str = "VOTE";

/// The location of the vote's second copy, and the ordering of votes.
#[derive(Debug, Clone)]
pub struct VoteCopy {
    /// The file.
    pub path: PathBuf,
    /// Returns whether the first vote is newer than the second.
    pub newer: fn(&[u8], &[u8]) -> bool,
}

record! {
    /// The content of a copy, after the magic number and the length.
    struct Body {
        format: u32,
        /// A counter that increases with every write.
        serial: u64,
        vote: Vec<u8>,
    }
}

fn encode(serial: u64, vote: &[u8]) -> Vec<u8> {
    let body = Body { format: FORMAT_VERSION, serial, vote: vote.to_vec() }.to_bytes();
    let mut copy = MAGIC.to_vec();
    (body.len() as u32).encode(&mut copy);
    copy.extend_from_slice(&body);
    crc32c::crc32c(&copy).encode(&mut copy);
    copy.resize(COPY_BYTES, 0);
    copy.repeat(COPIES)
}

/// Decodes one copy. The inner error describes why the copy is invalid.
fn decode(path: &Path, bytes: &[u8]) -> Result<Result<Body, String>, StoreError> {
    let read = |bytes: &[u8]| -> Result<(Vec<u8>, bool), DecodeError> {
        let mut input = Reader::new(bytes);
        let magic = input.take(MAGIC.len(), "magic")? == MAGIC;
        let len = u32::decode(&mut input)? as usize;
        let body = input.take(len, "vote")?.to_vec();
        let sum = crc32c::crc32c(&bytes[..MAGIC.len() + size_of::<u32>() + len]);
        Ok((body, magic && u32::decode(&mut input)? == sum))
    };
    match read(bytes) {
        Ok((body, true)) => match Body::from_bytes(&body) {
            Ok(Body { format, .. }) if format > FORMAT_VERSION => {
                Err(StoreError::NewerFormat { path: path.to_owned(), found: format, known: FORMAT_VERSION })
            }
            Ok(body) => Ok(Ok(body)),
            Err(error) => Ok(Err(error.to_string())),
        },
        Ok((_, false)) => Ok(Err("checksum mismatch".to_owned())),
        Err(error) => Ok(Err(error.to_string())),
    }
}

fn read_newest(disk: &Disk, path: &Path) -> Result<Option<Body>, StoreError> {
    if !disk.exists(path)? {
        return Ok(None);
    }
    let file = disk.open(path, Access::Read)?;
    let mut newest: Option<Body> = None;
    let mut problem = None;
    for copy in 0..COPIES {
        let from = (copy * COPY_BYTES) as u64;
        let mut bytes = vec![0; COPY_BYTES];
        // Read each copy separately, so that a read error in one does not affect the other.
        let found = match file.read_at(&mut bytes, from) {
            Ok(count) => decode(path, &bytes[..count])?,
            Err(StoreError::Corrupt { reason, .. }) => Err(reason),
            Err(error) => return Err(error),
        };
        match found {
            Ok(body) if newest.as_ref().is_none_or(|newest| newest.serial < body.serial) => newest = Some(body),
            Ok(_) => {}
            Err(reason) => problem = problem.or(Some((from, reason))),
        }
    }
    match (newest, problem) {
        (Some(newest), _) => Ok(Some(newest)),
        (None, Some((at, reason))) => Err(StoreError::corrupt(path, at, reason)),
        (None, None) => Err(StoreError::corrupt(path, 0, "the file is empty")),
    }
}

/// Reads the vote. Returns `None` if the file does not exist.
///
/// # Errors
/// Returns [`StoreError::Corrupt`] if neither copy is intact, [`StoreError::NewerFormat`], or an I/O error.
pub fn read(disk: &Disk, path: &Path) -> Result<Option<Bytes>, StoreError> {
    Ok(read_newest(disk, path)?.map(|body| body.vote.into()))
}

/// The writer of the vote file.
#[derive(Debug)]
pub(crate) struct VoteFile {
    disk: Disk,
    path: PathBuf,
    file: Option<File>,
    serial: u64,
}

impl VoteFile {
    /// Checks the file against `log`, the last vote in the log, and then writes that vote to the file. `tail` is the
    /// log's last segment and the end offset of its records.
    ///
    /// # Errors
    /// Returns [`StoreError::Corrupt`], naming the log's segment, if the file holds a newer vote than the log, because
    /// the log must then have lost that vote. Also returns I/O errors.
    pub fn open(disk: &Disk, copy: &VoteCopy, log: Option<&Bytes>, tail: (&Path, u64)) -> Result<Self, StoreError> {
        let mut this = Self { disk: disk.clone(), path: copy.path.clone(), file: None, serial: 0 };
        let found = match read_newest(disk, &copy.path) {
            Ok(found) => found,
            Err(error @ StoreError::Corrupt { .. }) => {
                tracing::warn!(%error, "the second copy of the vote is corrupt; rewriting it from the log");
                None
            }
            Err(error) => return Err(error),
        };
        if let Some(Body { serial, vote, .. }) = &found {
            this.serial = *serial;
            if log.is_none_or(|log| (copy.newer)(vote, log)) {
                let (segment, offset) = tail;
                let reason = "the end of the log was lost: the vote's second copy is newer than any vote in the log";
                return Err(StoreError::corrupt(segment, offset, reason));
            }
        }
        // Rewrite even if the vote is unchanged, because one of the two copies may be corrupt.
        if let Some(log) = log {
            this.write(log)?;
        }
        Ok(this)
    }

    /// Writes the vote. It is durable on return.
    ///
    /// # Errors
    /// Returns an error if I/O fails, which is fatal.
    pub fn write(&mut self, vote: &[u8]) -> Result<(), StoreError> {
        self.serial += 1;
        let bytes = encode(self.serial, vote);
        match &self.file {
            Some(file) => {
                file.write_at(&bytes, 0)?;
                file.sync()
            }
            None => {
                // The first write replaces the file, so that bad blocks of the old file are not reused.
                self.disk.replace_file(&self.path, &bytes)?;
                self.file = Some(self.disk.open(&self.path, Access::Write)?);
                Ok(())
            }
        }
    }
}

/// The largest vote or commit mark, in bytes.
pub const MARK_BYTES_MAX: usize = 1 << 10;

const _: () = assert!(MARK_BYTES_MAX + 64 < COPY_BYTES, "a vote must fit in one page");

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::SimDisk;
    use counterfoil_rng::Rng;

    const PATH: &str = "/data/VOTE";

    /// Compares votes, which are plain numbers in these tests.
    fn newer(a: &[u8], b: &[u8]) -> bool {
        a > b
    }

    fn copy() -> VoteCopy {
        VoteCopy { path: PATH.into(), newer }
    }

    fn open(disk: &Disk, log: Option<u8>) -> Result<VoteFile, StoreError> {
        let log = log.map(|vote| Bytes::from(vec![vote]));
        VoteFile::open(disk, &copy(), log.as_ref(), (Path::new("/data/log/7.log"), 99))
    }

    fn found(disk: &Disk) -> Option<u8> {
        read(disk, Path::new(PATH)).expect("readable").map(|vote| vote[0])
    }

    #[test]
    fn the_last_vote_reads_back() {
        let sim = SimDisk::default();
        let disk = sim.disk();
        assert_eq!(found(&disk), None);
        let mut file = open(&disk, None).expect("no vote yet");
        assert_eq!(found(&disk), None);
        for vote in 1..=3 {
            file.write(&[vote]).expect("written");
            assert_eq!(found(&disk), Some(vote));
        }
        sim.power_cut(&mut Rng::new(1));
        assert_eq!(found(&disk), Some(3), "the vote must be durable");
        open(&disk, Some(3)).expect("the log has the same vote");
        open(&disk, Some(5)).expect("the log may be ahead");
        assert_eq!(found(&disk), Some(5));
    }

    #[test]
    fn a_log_older_than_the_vote_file_is_corrupt() {
        let disk = SimDisk::default().disk();
        open(&disk, Some(4)).expect("written");
        for log in [None, Some(3)] {
            let error = open(&disk, log).expect_err("the log has lost the vote");
            assert!(matches!(error, StoreError::Corrupt { ref path, offset: 99, .. } if path.ends_with("7.log")));
        }
        assert_eq!(found(&disk), Some(4), "the file must keep its vote");
    }

    #[test]
    fn one_corrupt_page_is_tolerated_and_two_are_detected() {
        let sim = SimDisk::default();
        let disk = sim.disk();
        open(&disk, Some(4)).expect("written");
        let path = Path::new(PATH);
        let good = sim.content(path).expect("written");
        let whole = encode(1, &[4]).iter().rposition(|byte| *byte != 0).expect("bytes") + 1 - COPY_BYTES;
        for byte in (0..whole).chain(COPY_BYTES..COPY_BYTES + whole) {
            let mut bad = good.clone();
            bad[byte] ^= 1 << (byte % 8);
            sim.put(path, &bad);
            assert_eq!(found(&disk), Some(4), "byte {byte}");
            bad[(byte + COPY_BYTES) % good.len()] ^= 1;
            sim.put(path, &bad);
            assert!(matches!(read(&disk, path), Err(StoreError::Corrupt { .. })), "byte {byte}");
        }
        for cut in 0..good.len() {
            sim.put(path, &good[..cut]);
            assert!(read(&disk, path).is_ok_and(|vote| vote.is_some()) == (cut >= whole), "truncated at {cut}");
        }
        sim.put(path, b"");
        open(&disk, Some(4)).expect("rewritten from the log");
        assert_eq!(found(&disk), Some(4));
    }

    #[test]
    fn a_crash_during_a_write_leaves_the_old_vote_or_the_new_one() {
        for seed in 0..200 {
            let sim = SimDisk::default();
            let disk = sim.disk();
            let mut file = open(&disk, Some(4)).expect("written");
            sim.fail_after(1, std::io::ErrorKind::Other);
            file.write(&[5]).expect_err("power fails before the fsync");
            sim.power_cut(&mut Rng::new(seed));
            match read(&disk, Path::new(PATH)) {
                Ok(vote) => assert!(matches!(vote.as_deref(), Some([4 | 5])), "{vote:?}"),
                Err(StoreError::Corrupt { .. }) => panic!("both copies are torn, although sector writes are atomic"),
                Err(error) => panic!("{error}"),
            }
        }
    }
}
