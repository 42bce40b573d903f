//! The archive as a read-only file system. A read fetches the chunks that it needs through the cache.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::Bytes;

use super::cache::Cached;
use super::manifest::{ArchivedFile, Manifest};
use super::{Archive, failure, lock};
use crate::file::{Access, FileSystem, RawFile};
use crate::index::RunName;
use crate::{Disk, StoreError};
use counterfoil_core::archive::Volume;

/// The number of chunks that are transferred concurrently, by an upload or by a sequential read.
pub(super) const CONCURRENT_CHUNKS: usize = 8;

/// Returns a disk with the files of one volume, or of all of the archive's volumes.
pub(super) fn disk(archive: &Archive, only: Option<(Volume, Arc<Manifest>)>) -> Disk {
    Disk::new(Arc::new(Files { archive: archive.clone(), only }))
}

#[derive(Debug)]
struct Files {
    archive: Archive,
    only: Option<(Volume, Arc<Manifest>)>,
}

impl Files {
    fn find(&self, path: &Path) -> Result<Option<OpenFile>, StoreError> {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let (volume, manifest) = match (&self.only, self.volume_of(&name)) {
            (Some(only), _) => only.clone(),
            (None, Some(volume)) => (volume, self.archive.manifest(&volume)?),
            (None, None) => return Ok(None),
        };
        let position = manifest.files.iter().position(|file| file.name == name.as_bytes());
        let (archive, next_chunk) = (self.archive.clone(), AtomicUsize::new(usize::MAX));
        Ok(position.map(|position| OpenFile { archive, volume, manifest, position, next_chunk }))
    }

    /// Returns the volume that has a file. A run's name starts with its first event, and other names with the segment's
    /// number.
    fn volume_of(&self, name: &str) -> Option<Volume> {
        let volumes = self.archive.volumes();
        let position = match RunName::from_file_name(name) {
            Some(run) => volumes.partition_point(|volume| volume.last < run.first),
            None => {
                let segment: u64 = name.split('.').next()?.parse().ok()?;
                volumes.partition_point(|volume| volume.end_segment <= segment)
            }
        };
        volumes.get(position).copied()
    }
}

/// Wraps an error so that [`StoreError::io`] recovers it.
fn wrap(error: StoreError) -> io::Error {
    io::Error::other(error)
}

fn unsupported<T>() -> io::Result<T> {
    Err(wrap(failure("archived files can only be read")))
}

impl FileSystem for Files {
    fn open(&self, path: &Path, access: Access) -> io::Result<Box<dyn RawFile>> {
        if access != Access::Read {
            return unsupported();
        }
        match self.find(path).map_err(wrap)? {
            Some(file) => Ok(Box::new(file)),
            None => Err(wrap(failure(format!("no volume has the file {}", path.display())))),
        }
    }

    fn exists(&self, path: &Path) -> io::Result<bool> {
        Ok(self.find(path).map_err(wrap)?.is_some())
    }

    fn list(&self, _: &Path) -> io::Result<Vec<String>> {
        unsupported()
    }

    fn create_dir(&self, _: &Path) -> io::Result<()> {
        unsupported()
    }

    fn rename(&self, _: &Path, _: &Path) -> io::Result<()> {
        unsupported()
    }

    fn remove_file(&self, _: &Path) -> io::Result<()> {
        unsupported()
    }

    fn remove_dir_all(&self, _: &Path) -> io::Result<()> {
        unsupported()
    }

    fn sync_dir(&self, _: &Path) -> io::Result<()> {
        unsupported()
    }

    fn lock(&self, _: &Path) -> io::Result<Option<Box<dyn Send + Sync>>> {
        unsupported()
    }

    fn free_bytes(&self, _: &Path) -> io::Result<u64> {
        unsupported()
    }
}

#[derive(Debug)]
struct OpenFile {
    archive: Archive,
    volume: Volume,
    manifest: Arc<Manifest>,
    /// The file's position in the manifest.
    position: usize,
    /// The chunk that follows the last one fetched. A read that needs it is taken to be sequential.
    next_chunk: AtomicUsize,
}

impl OpenFile {
    fn file(&self) -> &ArchivedFile {
        &self.manifest.files[self.position]
    }

    fn chunk(&self, number: usize) -> Result<Bytes, StoreError> {
        let file = self.file();
        if let Some(Cached::Chunk(bytes)) = self.archive.cached(&file.chunks[number]) {
            return Ok(bytes);
        }
        let count = if self.next_chunk.load(Ordering::Relaxed) == number { CONCURRENT_CHUNKS } else { 1 };
        let numbers = number..file.chunks.len().min(number + count);
        let objects: Vec<_> = numbers.map(|number| file.spec(&self.volume, number)).collect();
        // A retry after a failure does not read ahead.
        self.next_chunk.store(usize::MAX, Ordering::Relaxed);
        let chunks = match self.archive.fetch(&self.volume, &objects) {
            // The failure may concern only a later chunk, which the caller might never read.
            Err(_) if objects.len() > 1 => self.archive.fetch(&self.volume, &objects[..1])?,
            fetched => fetched?,
        };
        self.next_chunk.store(number + chunks.len(), Ordering::Relaxed);
        let mut cache = lock(&self.archive.0.cache);
        // Add the requested chunk last, so that a small cache keeps it.
        for (digest, bytes) in file.chunks[number..].iter().zip(&chunks).rev() {
            cache.put(*digest, Cached::Chunk(bytes.clone()), bytes.len());
        }
        Ok(chunks[0].clone())
    }
}

impl RawFile for OpenFile {
    fn read_at(&self, buf: &mut [u8], offset: u64) -> io::Result<usize> {
        let file = self.file();
        if offset >= file.bytes {
            return Ok(0);
        }
        let chunk = self.chunk((offset / file.chunk_bytes) as usize).map_err(wrap)?;
        let rest = &chunk[(offset % file.chunk_bytes) as usize..];
        let count = rest.len().min(buf.len());
        buf[..count].copy_from_slice(&rest[..count]);
        Ok(count)
    }

    fn len(&self) -> io::Result<u64> {
        Ok(self.file().bytes)
    }

    fn write_all_at(&self, _: &[u8], _: u64) -> io::Result<()> {
        unsupported()
    }

    fn sync_data(&self) -> io::Result<()> {
        unsupported()
    }

    fn set_len(&self, _: u64) -> io::Result<()> {
        unsupported()
    }
}
