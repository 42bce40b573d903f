//! A simulated in-memory disk for tests. It can fail every operation after a given number of operations with a chosen
//! error. It can also simulate a power failure that keeps an arbitrary subset of the unsynced sectors.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use counterfoil_rng::Rng;

use crate::file::{Access, Disk, FileSystem, RawFile};

pub mod workload;

/// The unit of atomic writes.
const SECTOR_BYTES: usize = 512;

#[derive(Debug, Clone)]
enum Change {
    Write(u64, Vec<u8>),
    SetLen(u64),
}

#[derive(Debug, Default)]
struct Inode {
    now: Vec<u8>,
    durable: Vec<u8>,
    unsynced: Vec<Change>,
}

fn write_into(bytes: &mut Vec<u8>, offset: u64, new: &[u8]) {
    let end = offset as usize + new.len();
    if bytes.len() < end {
        bytes.resize(end, 0);
    }
    bytes[offset as usize..end].copy_from_slice(new);
}

#[derive(Debug, Clone)]
enum NameChange {
    Set(PathBuf, usize),
    Unset(PathBuf),
    Rename(PathBuf, PathBuf),
}

#[derive(Debug, Default)]
struct State {
    inodes: Vec<Inode>,
    names: BTreeMap<PathBuf, usize>,
    durable_names: BTreeMap<PathBuf, usize>,
    unsynced_names: Vec<NameChange>,
    dirs: BTreeSet<PathBuf>,
    locked: BTreeSet<PathBuf>,
    operations: u64,
    fails_from: Option<(u64, io::ErrorKind)>,
    bytes_max: Option<usize>,
}

/// The simulated disk. Clones share the same state.
#[derive(Debug, Clone, Default)]
pub struct SimDisk {
    state: Arc<Mutex<State>>,
}

#[derive(Debug)]
struct SimFile {
    disk: SimDisk,
    inode: usize,
}

struct SimLock {
    disk: SimDisk,
    path: PathBuf,
}

impl Drop for SimLock {
    fn drop(&mut self) {
        self.disk.lock_state().locked.remove(&self.path);
    }
}

impl State {
    /// Counts a write or sync operation, and fails it if a fault is due.
    fn change(&mut self) -> io::Result<()> {
        self.operations += 1;
        match self.fails_from {
            Some((from, kind)) if self.operations > from => Err(io::Error::from(kind)),
            _ => Ok(()),
        }
    }

    fn used_bytes(&self) -> usize {
        self.names.values().map(|&inode| self.inodes[inode].now.len()).sum()
    }

    fn apply_name(names: &mut BTreeMap<PathBuf, usize>, change: NameChange) {
        match change {
            NameChange::Set(path, inode) => drop(names.insert(path, inode)),
            NameChange::Unset(path) => drop(names.remove(&path)),
            NameChange::Rename(from, to) => {
                if let Some(inode) = names.remove(&from) {
                    names.insert(to, inode);
                }
            }
        }
    }

    fn name(&mut self, change: NameChange) {
        Self::apply_name(&mut self.names, change.clone());
        self.unsynced_names.push(change);
    }

    fn inode(&self, path: &Path) -> io::Result<usize> {
        self.names.get(path).copied().ok_or_else(|| io::Error::from(io::ErrorKind::NotFound))
    }
}

impl SimDisk {
    fn lock_state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns a [`Disk`] backed by this simulation.
    pub fn disk(&self) -> Disk {
        Disk::new(Arc::new(self.clone()))
    }

    /// Returns the number of write and sync operations so far.
    pub fn operations(&self) -> u64 {
        self.lock_state().operations
    }

    /// Lets `more` further write or sync operations succeed, and fails all later ones.
    pub fn fail_after(&self, more: u64, kind: io::ErrorKind) {
        let mut state = self.lock_state();
        state.fails_from = Some((state.operations + more, kind));
    }

    /// Sets the disk's capacity.
    pub fn limit(&self, bytes_max: Option<usize>) {
        self.lock_state().bytes_max = bytes_max;
    }

    /// Erases everything, as if the disk had been replaced. No file may be open.
    pub fn wipe(&self) {
        *self.lock_state() = State::default();
    }

    /// Returns the content of a file.
    pub fn content(&self, path: &Path) -> Option<Vec<u8>> {
        let state = self.lock_state();
        state.names.get(path).map(|&inode| state.inodes[inode].now.clone())
    }

    /// Creates a file that is already durable.
    pub fn put(&self, path: &Path, bytes: &[u8]) {
        let mut state = self.lock_state();
        let inode = state.inodes.len();
        state.inodes.push(Inode { now: bytes.to_vec(), durable: bytes.to_vec(), unsynced: Vec::new() });
        state.names.insert(path.to_owned(), inode);
        state.durable_names.insert(path.to_owned(), inode);
        state.dirs.extend(path.ancestors().skip(1).map(Path::to_owned));
    }

    /// Returns a new disk with durable copies of the files in `directory`, placed under `to`.
    pub fn copy_of(&self, directory: &Path, to: &Path) -> Self {
        let copy = Self::default();
        let state = self.lock_state();
        for (path, inode) in &state.names {
            if let Ok(below) = path.strip_prefix(directory) {
                copy.put(&to.join(below), &state.inodes[*inode].now);
            }
        }
        let dirs = state.dirs.iter().filter_map(|path| path.strip_prefix(directory).ok());
        copy.lock_state().dirs.extend(dirs.map(|below| to.join(below)));
        copy
    }

    /// Returns all files under a directory.
    pub fn files(&self, directory: &Path) -> Vec<PathBuf> {
        self.lock_state().names.keys().filter(|path| path.starts_with(directory)).cloned().collect()
    }

    /// Simulates a process restart: keeps all writes, synced or not, and clears locks and injected faults.
    pub fn process_ends(&self) {
        let mut state = self.lock_state();
        state.fails_from = None;
        state.locked.clear();
    }

    /// Simulates a power failure, which keeps a random part of the unsynced changes.
    pub fn power_cut(&self, random: &mut Rng) {
        let mut state = self.lock_state();
        let state = &mut *state;
        let kept_names = random.below(state.unsynced_names.len() as u64 + 1) as usize;
        for change in state.unsynced_names.drain(..).take(kept_names) {
            State::apply_name(&mut state.durable_names, change);
        }
        state.names = state.durable_names.clone();
        for inode in &mut state.inodes {
            for change in std::mem::take(&mut inode.unsynced) {
                match change {
                    Change::SetLen(len) if random.below(2) == 0 => inode.durable.resize(len as usize, 0),
                    Change::SetLen(_) => {}
                    Change::Write(offset, bytes) => keep_sectors(&mut inode.durable, offset, &bytes, random),
                }
            }
            inode.now = inode.durable.clone();
        }
        state.fails_from = None;
        state.locked.clear();
    }
}

fn keep_sectors(durable: &mut Vec<u8>, offset: u64, bytes: &[u8], random: &mut Rng) {
    // Lose or keep some writes entirely, so that long writes are not always torn.
    let odds = [0, 1, 2, 4][random.below(4) as usize];
    let mut at = 0;
    while at < bytes.len() {
        let sector_end = SECTOR_BYTES - (offset as usize + at) % SECTOR_BYTES;
        let count = sector_end.min(bytes.len() - at);
        if odds > 0 && random.below(odds) == 0 {
            write_into(durable, offset + at as u64, &bytes[at..at + count]);
        }
        at += count;
    }
}

impl RawFile for SimFile {
    fn read_at(&self, buf: &mut [u8], offset: u64) -> io::Result<usize> {
        let state = self.disk.lock_state();
        let bytes = state.inodes[self.inode].now.get(offset as usize..).unwrap_or_default();
        let count = bytes.len().min(buf.len());
        buf[..count].copy_from_slice(&bytes[..count]);
        Ok(count)
    }

    fn write_all_at(&self, bytes: &[u8], offset: u64) -> io::Result<()> {
        let mut state = self.disk.lock_state();
        state.change()?;
        let grown = (offset as usize + bytes.len()).saturating_sub(state.inodes[self.inode].now.len());
        if state.bytes_max.is_some_and(|max| grown > 0 && state.used_bytes() + grown > max) {
            return Err(io::Error::from(io::ErrorKind::StorageFull));
        }
        let inode = &mut state.inodes[self.inode];
        write_into(&mut inode.now, offset, bytes);
        inode.unsynced.push(Change::Write(offset, bytes.to_vec()));
        Ok(())
    }

    fn sync_data(&self) -> io::Result<()> {
        let mut state = self.disk.lock_state();
        state.change()?;
        let inode = &mut state.inodes[self.inode];
        for change in inode.unsynced.drain(..) {
            match change {
                Change::Write(offset, bytes) => write_into(&mut inode.durable, offset, &bytes),
                Change::SetLen(len) => inode.durable.resize(len as usize, 0),
            }
        }
        Ok(())
    }

    fn len(&self) -> io::Result<u64> {
        Ok(self.disk.lock_state().inodes[self.inode].now.len() as u64)
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        let mut state = self.disk.lock_state();
        state.change()?;
        let inode = &mut state.inodes[self.inode];
        inode.now.resize(len as usize, 0);
        inode.unsynced.push(Change::SetLen(len));
        Ok(())
    }
}

impl FileSystem for SimDisk {
    fn open(&self, path: &Path, access: Access) -> io::Result<Box<dyn RawFile>> {
        let mut state = self.lock_state();
        let inode = match (state.inode(path), access) {
            (Ok(inode), Access::Create) => {
                state.change()?;
                state.inodes[inode].now.clear();
                state.inodes[inode].unsynced.push(Change::SetLen(0));
                inode
            }
            (Ok(inode), _) => inode,
            (Err(_), Access::Create) => {
                state.change()?;
                let inode = state.inodes.len();
                state.inodes.push(Inode::default());
                state.name(NameChange::Set(path.to_owned(), inode));
                inode
            }
            (Err(error), _) => return Err(error),
        };
        Ok(Box::new(SimFile { disk: self.clone(), inode }))
    }

    fn list(&self, directory: &Path) -> io::Result<Vec<String>> {
        let state = self.lock_state();
        let inside = state.names.keys().filter(|path| path.parent() == Some(directory));
        Ok(inside.filter_map(|path| Some(path.file_name()?.to_string_lossy().into_owned())).collect())
    }

    fn exists(&self, path: &Path) -> io::Result<bool> {
        let state = self.lock_state();
        Ok(path == Path::new("/") || state.names.contains_key(path) || state.dirs.contains(path))
    }

    fn create_dir(&self, path: &Path) -> io::Result<()> {
        let mut state = self.lock_state();
        state.change()?;
        state.dirs.insert(path.to_owned());
        Ok(())
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        let mut state = self.lock_state();
        state.change()?;
        state.inode(from)?;
        state.name(NameChange::Rename(from.to_owned(), to.to_owned()));
        Ok(())
    }

    fn remove_file(&self, path: &Path) -> io::Result<()> {
        let mut state = self.lock_state();
        state.change()?;
        state.inode(path)?;
        state.name(NameChange::Unset(path.to_owned()));
        Ok(())
    }

    fn remove_dir_all(&self, path: &Path) -> io::Result<()> {
        let mut state = self.lock_state();
        state.change()?;
        let inside: Vec<PathBuf> = state.names.keys().filter(|name| name.starts_with(path)).cloned().collect();
        for name in inside {
            state.name(NameChange::Unset(name));
        }
        state.dirs.retain(|directory| !directory.starts_with(path));
        Ok(())
    }

    fn sync_dir(&self, path: &Path) -> io::Result<()> {
        let mut state = self.lock_state();
        state.change()?;
        let state = &mut *state;
        let mut later = Vec::new();
        for change in state.unsynced_names.drain(..) {
            let (NameChange::Set(name, _) | NameChange::Unset(name) | NameChange::Rename(name, _)) = &change;
            if name.parent() == Some(path) {
                State::apply_name(&mut state.durable_names, change);
            } else {
                later.push(change);
            }
        }
        state.unsynced_names = later;
        Ok(())
    }

    fn lock(&self, path: &Path) -> io::Result<Option<Box<dyn Send + Sync>>> {
        if !self.lock_state().locked.insert(path.to_owned()) {
            return Ok(None);
        }
        Ok(Some(Box::new(SimLock { disk: self.clone(), path: path.to_owned() })))
    }

    fn free_bytes(&self, _directory: &Path) -> io::Result<u64> {
        let state = self.lock_state();
        let max = state.bytes_max.unwrap_or(1 << 40);
        Ok(max.saturating_sub(state.used_bytes()) as u64)
    }
}

/// A simulated disk with one directory on the real disk, because sled always uses the real file system.
#[derive(Debug)]
pub struct Split {
    /// The simulated disk.
    pub simulated: Disk,
    /// The real disk.
    pub real: Disk,
    /// The directory that is on the real disk.
    pub state: PathBuf,
}

impl Split {
    fn of(&self, path: &Path) -> &dyn FileSystem {
        if path.starts_with(&self.state) { self.real.system.as_ref() } else { self.simulated.system.as_ref() }
    }
}

impl FileSystem for Split {
    fn open(&self, path: &Path, access: Access) -> io::Result<Box<dyn RawFile>> {
        self.of(path).open(path, access)
    }
    fn list(&self, directory: &Path) -> io::Result<Vec<String>> {
        self.of(directory).list(directory)
    }
    fn exists(&self, path: &Path) -> io::Result<bool> {
        self.of(path).exists(path)
    }
    fn create_dir(&self, path: &Path) -> io::Result<()> {
        self.of(path).create_dir(path)
    }
    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        self.of(to).rename(from, to)
    }
    fn remove_file(&self, path: &Path) -> io::Result<()> {
        self.of(path).remove_file(path)
    }
    fn remove_dir_all(&self, path: &Path) -> io::Result<()> {
        self.of(path).remove_dir_all(path)
    }
    fn sync_dir(&self, path: &Path) -> io::Result<()> {
        self.of(path).sync_dir(path)
    }
    fn lock(&self, path: &Path) -> io::Result<Option<Box<dyn Send + Sync>>> {
        self.of(path).lock(path)
    }
    fn free_bytes(&self, directory: &Path) -> io::Result<u64> {
        self.of(directory).free_bytes(directory)
    }
}
