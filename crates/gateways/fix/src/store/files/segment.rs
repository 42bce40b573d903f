//! The files of a session's log.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use crate::store::record::{self, Commit, End};

/// The name of a segment until it is complete.
const TEMPORARY: &str = "segment.tmp";

/// A file of commits. Its name consists of these fields.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Segment {
    pub index: u64,
    /// The number of sequence resets before this segment.
    pub epoch: u64,
    /// The lowest outgoing sequence number that the segment covers.
    pub first_seq_num: u64,
}

/// The valid commits at the start of a segment.
#[derive(Debug)]
pub struct Contents {
    pub commits: Vec<Commit>,
    pub bytes: u64,
    pub end: End,
}

impl Segment {
    /// Lists the segments in a directory, oldest first.
    pub fn list(dir: &Path) -> io::Result<Vec<Self>> {
        let mut segments = Vec::new();
        for entry in fs::read_dir(dir)? {
            segments.extend(entry?.file_name().to_str().and_then(Self::parse));
        }
        segments.sort_unstable();
        Ok(segments)
    }

    fn parse(name: &str) -> Option<Self> {
        let mut numbers = name.strip_suffix(".log")?.splitn(3, '-').map(|number| number.parse().ok());
        Some(Self { index: numbers.next()??, epoch: numbers.next()??, first_seq_num: numbers.next()?? })
    }

    pub fn path(self, dir: &Path) -> PathBuf {
        dir.join(format!("{:010}-{}-{}.log", self.index, self.epoch, self.first_seq_num))
    }

    /// Creates the segment with its first commit, atomically and durably.
    pub fn create(self, dir: &Path, first: &Commit) -> io::Result<File> {
        let mut file = File::create(dir.join(TEMPORARY))?;
        file.write_all(&record::encode(first))?;
        file.sync_data()?;
        fs::rename(dir.join(TEMPORARY), self.path(dir))?;
        File::open(dir)?.sync_all()?;
        Ok(file)
    }

    pub fn read(self, dir: &Path) -> io::Result<Contents> {
        let bytes = fs::read(self.path(dir))?;
        let (mut rest, mut commits) = (bytes.as_slice(), Vec::new());
        loop {
            match record::decode(&mut rest) {
                Ok(commit) => commits.push(commit),
                Err(end) => return Ok(Contents { commits, bytes: (bytes.len() - rest.len()) as u64, end }),
            }
        }
    }

    /// Like [`Self::read`], but fails unless the whole file is valid.
    pub fn commits(self, dir: &Path) -> io::Result<Vec<Commit>> {
        let contents = self.read(dir)?;
        if contents.end == End::Clean { Ok(contents.commits) } else { Err(self.corruption(&contents)) }
    }

    pub fn corruption(self, contents: &Contents) -> io::Error {
        io::Error::other(format!("{} is corrupt at byte {}", self.path(Path::new("")).display(), contents.bytes))
    }
}
