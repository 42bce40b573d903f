//! The file in which a release pins logs and their results.
//!
//! The file is one zstd stream with five fields per log: its name, its entries, a checksum per entry, a hash of all
//! results, and the journal's hash chain. The checksums are short, because they do not compress. They locate a
//! difference, and the hash proves that there is none.

use std::io::Write;
use std::path::{Path, PathBuf};

use crate::log::{Log, fields, put_field};
use crate::trace::{Step, Trace, describe_entry};

const FILE_NAME: &str = "replay.zst";
const COMPRESSION_LEVEL: i32 = 19;

/// Two bytes for an entry's records, and two for the state after it.
type Checksum = [u8; 4];

fn checksum(step: &Step) -> Checksum {
    let journal = *blake3::hash(&step.journal).as_bytes();
    let state = step.digest.to_le_bytes();
    [journal[0], journal[1], state[0], state[1]]
}

fn hash(steps: &[Step]) -> Vec<u8> {
    let mut hasher = blake3::Hasher::new();
    for step in steps {
        hasher.update(&(step.journal.len() as u64).to_le_bytes());
        hasher.update(&step.journal);
        hasher.update(&step.digest.to_le_bytes());
    }
    hasher.finalize().as_bytes().to_vec()
}

/// A log with the results that a release gave.
pub struct PinnedLog {
    pub log: Log,
    checksums: Vec<Checksum>,
    hash: Vec<u8>,
    chain: String,
}

impl PinnedLog {
    pub fn new(log: Log, trace: &Trace) -> Self {
        let chain = trace.chain.clone().expect("a node has a journal");
        Self { log, checksums: trace.steps.iter().map(checksum).collect(), hash: hash(&trace.steps), chain }
    }

    /// Identifies the entries and their results.
    pub fn fingerprint(&self) -> [u8; blake3::OUT_LEN] {
        blake3::hash(&[&self.log.to_bytes()[..], &self.hash, self.chain.as_bytes()].concat()).into()
    }

    /// Describes the first difference between the pinned results and `trace`, which ends early if the replay panicked.
    pub fn difference(&self, trace: &Trace) -> Option<String> {
        for (offset, pinned) in self.checksums.iter().enumerate() {
            let Some(step) = trace.steps.get(offset) else {
                return Some(describe_entry(&self.log, offset, "the replay panicked"));
            };
            let found = checksum(step);
            if found != *pinned {
                let problem = if found[..2] == pinned[..2] { "the state digest differs" } else { "the records differ" };
                return Some(format!("{}  this build:\n{step}", describe_entry(&self.log, offset, problem)));
            }
        }
        if hash(&trace.steps) != self.hash {
            return Some(format!("log {}: the results differ, although each entry's checksum matches", self.log.name));
        }
        let chain = trace.chain.as_ref().filter(|chain| **chain != self.chain)?;
        Some(format!("log {}: the journal's hash chain ends in {chain}, not in {}", self.log.name, self.chain))
    }
}

/// Returns tests/released.
pub fn releases_directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../released")
}

pub fn path(release: &str) -> PathBuf {
    releases_directory().join(release).join(FILE_NAME)
}

pub fn write(release: &str, logs: &[PinnedLog]) {
    let mut bytes = Vec::new();
    for pinned in logs {
        put_field(&mut bytes, pinned.log.name.as_bytes());
        put_field(&mut bytes, &pinned.log.to_bytes());
        put_field(&mut bytes, pinned.checksums.as_flattened());
        put_field(&mut bytes, &pinned.hash);
        put_field(&mut bytes, pinned.chain.as_bytes());
    }
    let file = std::fs::File::create(path(release)).expect("the release's directory exists");
    let mut encoder = zstd::Encoder::new(file, COMPRESSION_LEVEL).expect("an encoder");
    encoder.include_checksum(true).expect("a valid option");
    encoder.write_all(&bytes).expect("the file is writable");
    encoder.finish().expect("the file is writable");
}

pub fn read(release: &str) -> Vec<PinnedLog> {
    let file = std::fs::File::open(path(release)).unwrap_or_else(|error| panic!("{release}/{FILE_NAME}: {error}"));
    let bytes = zstd::decode_all(file).expect("the file is intact");
    let fields: Vec<&[u8]> = fields(&bytes).collect();
    let (logs, []) = fields.as_chunks() else { panic!("{release}/{FILE_NAME} ends inside a log") };
    logs.iter().map(parse).collect()
}

fn parse([name, entries, checksums, hash, chain]: &[&[u8]; 5]) -> PinnedLog {
    PinnedLog {
        log: Log::parse(String::from_utf8_lossy(name).into_owned(), entries),
        checksums: checksums.as_chunks().0.to_vec(),
        hash: hash.to_vec(),
        chain: String::from_utf8_lossy(chain).into_owned(),
    }
}
