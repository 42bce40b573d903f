//! Chunked files: the container format of snapshots and backup parts.
//!
//! ```text
//! magic (8), header length u32, header; CRC32C u32
//! chunk: 1 u8, raw length u32, stored length u32, CRC32C of the stored bytes u32, zstd bytes   (repeated)
//! end: 2 u8, blake3 digest of everything before it (32), magic (8)
//! ```
//!
//! The caller defines the meaning of the header and of the chunks' raw bytes. A flipped bit, truncation, and a missing
//! or duplicated chunk are detected anywhere in the file.

use std::path::{Path, PathBuf};

use bytes::Bytes;

use crate::StoreError;
use crate::file::File;
use crate::unpack::unpack;
use counterfoil_core::codec::{Decode as _, DecodeError, Encode as _, Reader};

/// The first and the last bytes of a file.
pub type Magic = [u8; 8];

/// The uncompressed size in bytes at which the caller should end a chunk.
pub const CHUNK_BYTES: usize = 1 << 20;

/// The maximum header length in bytes.
const HEADER_BYTES_MAX: usize = 1 << 20;

const COMPRESSION_LEVEL: i32 = 1;
const CHUNK: u8 = 1;
const END: u8 = 2;
const CHUNK_HEAD_BYTES: usize = 13;
const DIGEST_BYTES: usize = 32;
const END_BYTES: usize = 1 + DIGEST_BYTES + size_of::<Magic>();

/// The destination of a chunked file.
pub trait Sink {
    /// Returns the name used in error messages.
    fn path(&self) -> &Path;
    /// Writes the next bytes, which start at offset `at`.
    ///
    /// # Errors
    /// Returns an error if the write fails.
    fn put(&mut self, bytes: &[u8], at: u64) -> Result<(), StoreError>;
}

impl Sink for File {
    fn path(&self) -> &Path {
        Self::path(self)
    }

    fn put(&mut self, bytes: &[u8], at: u64) -> Result<(), StoreError> {
        self.write_at(bytes, at)
    }
}

/// The source of a chunked file.
pub trait Source {
    /// Returns the name used in error messages.
    fn path(&self) -> &Path;
    /// Returns the length in bytes.
    fn len(&self) -> u64;
    /// Fills `buf` from offset `at`. The range must be within the source's length.
    ///
    /// # Errors
    /// Returns an error if the read fails.
    fn take(&self, buf: &mut [u8], at: u64) -> Result<(), StoreError>;
}

impl<S: Source> Source for &S {
    fn path(&self) -> &Path {
        (*self).path()
    }

    fn len(&self) -> u64 {
        (*self).len()
    }

    fn take(&self, buf: &mut [u8], at: u64) -> Result<(), StoreError> {
        (*self).take(buf, at)
    }
}

/// A file on disk, with its length at the time it was opened.
#[derive(Debug)]
pub struct OnDisk {
    file: File,
    len: u64,
}

impl OnDisk {
    /// Creates a source that covers the whole file.
    ///
    /// # Errors
    /// Returns an I/O error if the length cannot be read.
    pub fn new(file: File) -> Result<Self, StoreError> {
        let len = file.len()?;
        Ok(Self { file, len })
    }
}

impl Source for OnDisk {
    fn path(&self) -> &Path {
        self.file.path()
    }

    fn len(&self) -> u64 {
        self.len
    }

    fn take(&self, buf: &mut [u8], at: u64) -> Result<(), StoreError> {
        self.file.read_exact_at(buf, at)
    }
}

/// A chunked file in memory, with its name.
#[derive(Debug, Clone, Default)]
pub struct InMemory {
    /// The name used in error messages.
    pub name: PathBuf,
    /// The file's content.
    pub bytes: Bytes,
}

impl Source for InMemory {
    fn path(&self) -> &Path {
        &self.name
    }

    fn len(&self) -> u64 {
        self.bytes.len() as u64
    }

    fn take(&self, buf: &mut [u8], at: u64) -> Result<(), StoreError> {
        let start = at as usize;
        buf.copy_from_slice(&self.bytes[start..start + buf.len()]);
        Ok(())
    }
}

/// An in-memory sink.
#[derive(Debug, Default)]
pub struct Buffer {
    /// The bytes written so far.
    pub bytes: Vec<u8>,
}

impl Sink for Buffer {
    fn path(&self) -> &Path {
        Path::new("memory")
    }

    fn put(&mut self, bytes: &[u8], _at: u64) -> Result<(), StoreError> {
        self.bytes.extend_from_slice(bytes);
        Ok(())
    }
}

/// Writes a chunked file sequentially and hashes the bytes written.
#[derive(Debug)]
pub struct Writer<S> {
    sink: S,
    magic: Magic,
    hasher: blake3::Hasher,
    at: u64,
}

impl<S: Sink> Writer<S> {
    /// Starts a file with the given header.
    ///
    /// # Errors
    /// Returns an error if the write fails.
    pub fn begin(sink: S, magic: Magic, header: &[u8]) -> Result<Self, StoreError> {
        let mut writer = Self { sink, magic, hasher: blake3::Hasher::new(), at: 0 };
        let mut bytes = magic.to_vec();
        (header.len() as u32).encode(&mut bytes);
        bytes.extend_from_slice(header);
        crc32c::crc32c(&bytes).encode(&mut bytes);
        writer.put(&bytes)?;
        Ok(writer)
    }

    fn put(&mut self, bytes: &[u8]) -> Result<(), StoreError> {
        self.hasher.update(bytes);
        self.sink.put(bytes, self.at)?;
        self.at += bytes.len() as u64;
        Ok(())
    }

    /// Returns the number of bytes written so far.
    #[must_use]
    pub fn len(&self) -> u64 {
        self.at
    }

    /// Compresses and appends a chunk.
    ///
    /// # Errors
    /// Returns an error if compression or the write fails.
    pub fn chunk(&mut self, raw: &[u8]) -> Result<(), StoreError> {
        let stored = zstd::bulk::compress(raw, COMPRESSION_LEVEL)
            .map_err(|error| StoreError::io("compress", self.sink.path(), error))?;
        let mut head = vec![CHUNK];
        (raw.len() as u32).encode(&mut head);
        (stored.len() as u32).encode(&mut head);
        crc32c::crc32c(&stored).encode(&mut head);
        self.put(&head)?;
        self.put(&stored)
    }

    /// Writes the trailer. Returns the sink, which has not been fsynced, and the file's length in bytes.
    ///
    /// # Errors
    /// Returns an error if the write fails.
    pub fn finish(mut self) -> Result<(S, u64), StoreError> {
        self.put(&[END])?;
        let digest = self.hasher.finalize();
        self.put(digest.as_bytes())?;
        self.put(&self.magic.clone())?;
        Ok((self.sink, self.at))
    }
}

/// Reads a chunked file sequentially and hashes the bytes read.
#[derive(Debug)]
pub struct Chunks<S> {
    source: S,
    magic: Magic,
    chunk_bytes_max: usize,
    hasher: blake3::Hasher,
    at: u64,
}

impl<S: Source> Chunks<S> {
    /// Opens a file that starts with `magic` and has no chunk larger than `chunk_bytes_max` uncompressed. Also returns
    /// the header. `what` names the expected file type in the error for a wrong magic number.
    ///
    /// # Errors
    /// Returns [`StoreError::Corrupt`] if the header is invalid, or an I/O error.
    pub fn open(source: S, magic: Magic, chunk_bytes_max: usize, what: &str) -> Result<(Vec<u8>, Self), StoreError> {
        let mut chunks = Self { source, magic, chunk_bytes_max, hasher: blake3::Hasher::new(), at: 0 };
        let header = chunks.read_header(what)?;
        Ok((header, chunks))
    }

    fn read_header(&mut self, what: &str) -> Result<Vec<u8>, StoreError> {
        let mut bytes = self.take_digested(self.magic.len() + 4)?;
        let (magic, len) = bytes.split_at(self.magic.len());
        if magic != self.magic {
            return Err(StoreError::corrupt(self.source.path(), 0, format!("not a valid {what}: wrong magic number")));
        }
        let len = u32::from_bytes(len).map_err(|error| self.undecodable(&error))? as usize;
        if len > HEADER_BYTES_MAX {
            return Err(self.corrupt_error("invalid header length"));
        }
        let body = self.take_digested(len)?;
        bytes.extend_from_slice(&body);
        if self.take_digested(4)? != crc32c::crc32c(&bytes).to_le_bytes() {
            return Err(self.corrupt_error("header checksum mismatch"));
        }
        Ok(body)
    }

    fn take(&mut self, count: usize) -> Result<Vec<u8>, StoreError> {
        if self.source.len() - self.at < count as u64 {
            return Err(self.corrupt_error("the file is truncated"));
        }
        let mut bytes = vec![0; count];
        self.source.take(&mut bytes, self.at)?;
        self.at += count as u64;
        Ok(bytes)
    }

    fn take_digested(&mut self, count: usize) -> Result<Vec<u8>, StoreError> {
        let bytes = self.take(count)?;
        self.hasher.update(&bytes);
        Ok(bytes)
    }

    /// Returns the name used in error messages.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.source.path()
    }

    /// Returns the length of the whole file in bytes.
    #[must_use]
    pub fn len(&self) -> u64 {
        self.source.len()
    }

    /// Creates a corruption error at the current read offset.
    #[must_use]
    pub fn corrupt_error(&self, reason: &str) -> StoreError {
        StoreError::corrupt(self.source.path(), self.at, reason)
    }

    /// Converts a decoding error into a corruption error at the current read offset.
    #[must_use]
    pub fn undecodable(&self, error: &DecodeError) -> StoreError {
        self.corrupt_error(&error.to_string())
    }

    /// Returns the next chunk, decompressed. Returns `None` at the end, after verifying the whole file's digest.
    ///
    /// # Errors
    /// Returns [`StoreError::Corrupt`] if a check fails, or an I/O error.
    pub fn next(&mut self) -> Result<Option<Vec<u8>>, StoreError> {
        let Some((raw_len, stored)) = self.next_stored()? else { return Ok(None) };
        unpack(&stored, raw_len).map(Some).map_err(|error| self.corrupt_error(&error.to_string()))
    }

    /// Verifies the remaining checksums and the file's digest without decompressing.
    ///
    /// # Errors
    /// Same as [`Self::next`].
    pub fn check_rest(&mut self) -> Result<(), StoreError> {
        while self.next_stored()?.is_some() {}
        Ok(())
    }

    /// Returns the next chunk's uncompressed length and its compressed bytes.
    fn next_stored(&mut self) -> Result<Option<(usize, Vec<u8>)>, StoreError> {
        match self.take_digested(1)?[..] {
            [CHUNK] => self.read_chunk().map(Some),
            [END] => self.read_end().map(|()| None),
            _ => Err(self.corrupt_error("expected a chunk or the end marker")),
        }
    }

    fn read_chunk(&mut self) -> Result<(usize, Vec<u8>), StoreError> {
        let head = self.take_digested(CHUNK_HEAD_BYTES - 1)?;
        let mut fields = Reader::new(&head);
        let mut field = || u32::decode(&mut fields);
        let numbers = field().and_then(|raw| Ok((raw as usize, field()? as usize, field()?)));
        let (raw_len, stored_len, checksum) = numbers.map_err(|error| self.undecodable(&error))?;
        if raw_len > self.chunk_bytes_max || stored_len > 2 * self.chunk_bytes_max {
            return Err(self.corrupt_error("invalid chunk length"));
        }
        let stored = self.take_digested(stored_len)?;
        if crc32c::crc32c(&stored) != checksum {
            return Err(self.corrupt_error("chunk checksum mismatch"));
        }
        Ok((raw_len, stored))
    }

    fn read_end(&mut self) -> Result<(), StoreError> {
        let digest = self.take(END_BYTES - 1)?;
        let (digest, magic) = digest.split_at(DIGEST_BYTES);
        if digest != self.hasher.finalize().as_bytes() || magic != self.magic || self.at != self.source.len() {
            return Err(self.corrupt_error("file digest mismatch"));
        }
        Ok(())
    }
}
