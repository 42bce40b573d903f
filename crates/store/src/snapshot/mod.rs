//! Snapshots: the whole state at one log position, in one plain file.
//!
//! Raft snapshots, backups and restores share the format (see [`mod@file`]). A snapshot does not contain
//! the journal: a node that installs one fetches the journal records it lacks besides.

pub mod file;
mod transfer;

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

pub(crate) use transfer::restore;
pub use transfer::{Inbox, Incoming, Outbox, ReceivedSnapshot};

use crate::checkpoint::Checkpoint;
use crate::file::File;
use crate::identity::ClusterId;
use crate::image::{Image, Page};
use crate::worker_queue::Link;
use crate::{Disk, Position, StoreError, state_writer};
use counterfoil_core::injected_bugs::{self, Bug};

/// Snapshot files that are kept.
const KEPT: usize = 2;

const SUFFIX: &str = "snapshot";
pub(crate) const UNFINISHED: &str = "unfinished";
const DAMAGED: &str = "damaged";

/// A verified snapshot file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SnapshotMeta {
    /// Names the snapshot, the same for the same state at the same position.
    pub id: String,
    /// What it is a snapshot of.
    pub checkpoint: Checkpoint,
    /// The last entry it contains.
    pub position: Position,
    /// The length of the file, in bytes.
    pub bytes: u64,
    /// The file.
    pub path: PathBuf,
}

impl SnapshotMeta {
    fn new(checkpoint: Checkpoint, bytes: u64, path: PathBuf) -> Self {
        let position = checkpoint.position.unwrap_or_default();
        Self { id: format!("{position}-{}", checkpoint.digest), checkpoint, position, bytes, path }
    }
}

/// The snapshot files of a node. A cheap handle, for any thread.
#[derive(Debug, Clone)]
pub struct Snapshots {
    shared: Arc<SnapshotsInner>,
}

#[derive(Debug)]
struct SnapshotsInner {
    disk: Disk,
    folder: PathBuf,
    cluster: ClusterId,
    latest: Mutex<Option<SnapshotMeta>>,
    /// How many were begun since the folder was opened.
    files: AtomicU64,
}

impl Snapshots {
    /// The snapshots in `folder`, which is created when it is missing. What was not finished is
    /// removed; nothing is verified yet.
    pub(crate) fn open(disk: &Disk, folder: &Path, cluster: ClusterId) -> Result<Self, StoreError> {
        disk.create_folder(folder)?;
        remove_unfinished(disk, folder)?;
        // A process may have ended before it synced the name of its last snapshot, and this one goes on from that.
        disk.sync_folder(folder)?;
        let (disk, folder) = (disk.clone(), folder.to_owned());
        let shared = SnapshotsInner { disk, folder, cluster, latest: Mutex::default(), files: AtomicU64::default() };
        Ok(Self { shared: Arc::new(shared) })
    }

    /// The newest verified snapshot.
    #[must_use]
    pub fn latest(&self) -> Option<SnapshotMeta> {
        self.lock().clone()
    }

    /// Takes a file for the latest, which a test has written in the place of that.
    #[cfg(test)]
    pub(crate) fn replaced(&self, checkpoint: Checkpoint, bytes: u64) {
        let path = self.lock().as_ref().map(|meta| meta.path.clone()).expect("there is one");
        *self.lock() = Some(SnapshotMeta::new(checkpoint, bytes, path));
    }

    fn lock(&self) -> MutexGuard<'_, Option<SnapshotMeta>> {
        self.shared.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Opens a snapshot to send it. It can be read to its end even when it is removed meanwhile.
    ///
    /// # Errors
    /// When it is gone, or cannot be read.
    pub fn send(&self, meta: &SnapshotMeta) -> Result<Outbox, StoreError> {
        Outbox::open(&self.shared.disk, meta)
    }

    /// Opens the newest verified snapshot, as [`Self::send`] does.
    ///
    /// # Errors
    /// When it cannot be read.
    pub fn send_latest(&self) -> Result<Option<(SnapshotMeta, Outbox)>, StoreError> {
        self.latest().map(|meta| self.send(&meta).map(|outbox| (meta, outbox))).transpose()
    }

    /// Begins to receive a snapshot; what was left of a transfer before is discarded.
    ///
    /// # Errors
    /// When the file cannot be made.
    pub fn receive(&self, incoming: Incoming) -> Result<Inbox, StoreError> {
        Inbox::begin(&self.shared.disk, &self.shared.folder, self.shared.cluster, incoming)
    }

    /// Writes a state, which has so many pages, to a file that is no snapshot yet.
    pub(crate) fn write(
        &self,
        checkpoint: &Checkpoint,
        pages: (usize, impl Iterator<Item = Result<Page, StoreError>>),
    ) -> Result<Unverified, StoreError> {
        let SnapshotsInner { disk, folder, cluster, files, .. } = self.shared.as_ref();
        // While one is read back another one may be written, of the same state even.
        let number = files.fetch_add(1, Ordering::Relaxed);
        let path = folder.join(format!("{number}.{UNFINISHED}"));
        let written = file::write(disk, &path, *cluster, checkpoint, pages).inspect_err(|_| {
            // The node stops now. If the disk is full, this is a part of why.
            let _ = disk.remove_file(&path);
        });
        let (file, bytes) = written?;
        Ok(Unverified { path, file, checkpoint: checkpoint.clone(), bytes })
    }

    /// The snapshot files, newest first, as their names say.
    pub(crate) fn files(&self) -> Result<Vec<(Position, PathBuf)>, StoreError> {
        list(&self.shared.disk, &self.shared.folder)
    }

    /// Takes the newest snapshot that is as it was written for the latest, and returns what it is a snapshot of.
    pub(crate) fn find_latest(&self) -> Result<Option<Checkpoint>, StoreError> {
        let read = |path: &Path| file::check_bytes(&self.shared.disk, path).map(|(header, bytes)| (header, bytes, ()));
        Ok(self.newest(read, |_| true)?.map(|(checkpoint, ())| checkpoint))
    }

    /// Reads and verifies the newest snapshot that `fits`, and takes it for the latest.
    pub(crate) fn newest_valid(
        &self,
        fits: impl Fn(&Checkpoint) -> bool,
    ) -> Result<Option<(Checkpoint, Image)>, StoreError> {
        let read = |path: &Path| {
            file::read(&self.shared.disk, path).map(|file::Contents { header, bytes, image }| (header, bytes, image))
        };
        self.newest(read, fits)
    }

    /// What `read` finds in the newest snapshot that `fits`: its header, its length and what else is asked for. It is the
    /// latest then. Damaged ones are renamed, so that they are not tried again.
    fn newest<T>(
        &self,
        read: impl Fn(&Path) -> Result<(file::Header, u64, T), StoreError>,
        fits: impl Fn(&Checkpoint) -> bool,
    ) -> Result<Option<(Checkpoint, T)>, StoreError> {
        for (_, path) in self.files()? {
            match read(&path) {
                Ok((header, ..)) if header.cluster != self.shared.cluster => {
                    let reason = format!("it is of cluster {:032x}", header.cluster.0);
                    return Err(StoreError::corrupt(&path, 0, reason));
                }
                Ok((header, bytes, found)) if fits(&header.checkpoint) => {
                    *self.lock() = Some(SnapshotMeta::new(header.checkpoint.clone(), bytes, path));
                    return Ok(Some((header.checkpoint, found)));
                }
                Ok(_) => {}
                Err(error @ StoreError::Corrupt { .. }) => {
                    tracing::error!(%error, "a snapshot is damaged and not used");
                    set_aside(&self.shared.disk, &path)?;
                }
                Err(error) => return Err(error),
            }
        }
        Ok(None)
    }

    /// Gives a whole and verified file its name, and makes it the latest if it is.
    fn adopt(&self, from: &Path, checkpoint: Checkpoint, bytes: u64) -> Result<SnapshotMeta, StoreError> {
        let path = self.shared.folder.join(file_name(checkpoint.position.unwrap_or_default()));
        self.shared.disk.rename(from, &path)?;
        let meta = SnapshotMeta::new(checkpoint, bytes, path);
        let mut latest = self.lock();
        if latest.as_ref().is_none_or(|latest| latest.position <= meta.position) {
            *latest = Some(meta.clone());
        }
        drop(latest);
        for (_, old) in self.files()?.into_iter().skip(KEPT) {
            self.shared.disk.remove_file(&old)?;
        }
        // Until there was a whole one again, somebody might have wanted what is left of them.
        for name in self.shared.disk.list(&self.shared.folder)?.iter().filter(|name| name.ends_with(DAMAGED)) {
            self.shared.disk.remove_file(&self.shared.folder.join(name))?;
        }
        Ok(meta)
    }
}

/// Renames a damaged snapshot, so that it is not tried again.
fn set_aside(disk: &Disk, path: &Path) -> Result<(), StoreError> {
    disk.rename(path, &path.with_extension(DAMAGED))
}

/// Removes snapshots that were not written, or not received, to their end.
pub(crate) fn remove_unfinished(disk: &Disk, folder: &Path) -> Result<(), StoreError> {
    if !disk.exists(folder)? {
        return Ok(());
    }
    for name in disk.list(folder)? {
        if name.ends_with(UNFINISHED) || name.starts_with(transfer::INCOMING) {
            disk.remove_file(&folder.join(name))?;
        }
    }
    Ok(())
}

pub(crate) fn file_name(position: Position) -> String {
    format!("{:020}-{:020}.{SUFFIX}", position.index, position.term)
}

/// The snapshot files in a folder, newest first, as their names say.
pub(crate) fn list(disk: &Disk, folder: &Path) -> Result<Vec<(Position, PathBuf)>, StoreError> {
    let parse = |name: &str| {
        let (index, term) = name.strip_suffix(SUFFIX)?.strip_suffix('.')?.split_once('-')?;
        Some(Position {
            term: counterfoil_core::types::Term(term.parse().ok()?),
            index: counterfoil_core::types::LogIndex(index.parse().ok()?),
        })
    };
    let names = disk.list(folder)?;
    let mut found: Vec<_> =
        names.iter().filter_map(|name| parse(name).map(|position| (position, folder.join(name)))).collect();
    found.sort_by_key(|(position, _)| std::cmp::Reverse(position.index));
    Ok(found)
}

/// Writes every whole snapshot in a folder anew as one of another cluster; damaged ones are set aside.
///
/// # Errors
/// A fault of the disk.
pub fn rename_cluster(disk: &Disk, folder: &Path, cluster: ClusterId) -> Result<(), StoreError> {
    for (_, path) in list(disk, folder)? {
        let contents = match file::read(disk, &path) {
            Ok(contents) if contents.header.cluster == cluster => continue,
            Ok(contents) => contents,
            Err(StoreError::Corrupt { .. }) => {
                set_aside(disk, &path)?;
                continue;
            }
            Err(error) => return Err(error),
        };
        let unfinished = path.with_extension(UNFINISHED);
        let pages = contents.image.into_pages();
        let pages = (pages.len(), pages.into_iter().map(Ok));
        file::write(disk, &unfinished, cluster, &contents.header.checkpoint, pages)?.0.sync()?;
        file::check(disk, &unfinished)?;
        disk.rename(&unfinished, &path)?;
    }
    Ok(())
}

/// The membership in the newest whole snapshot of a folder, in the bytes it was given in.
///
/// # Errors
/// A fault of the disk.
pub fn newest_membership(disk: &Disk, folder: &Path) -> Result<Option<bytes::Bytes>, StoreError> {
    for (_, path) in list(disk, folder)? {
        match file::read(disk, &path) {
            Ok(contents) => return Ok(contents.header.checkpoint.membership.map(|(_, bytes)| bytes)),
            Err(StoreError::Corrupt { .. }) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(None)
}

/// Reads every snapshot of a folder to its end.
///
/// # Errors
/// The first that is not whole; a fault of the disk.
#[cfg(any(test, feature = "testing"))]
pub fn check_all(disk: &Disk, folder: &Path) -> Result<(), StoreError> {
    let found = if disk.exists(folder)? { list(disk, folder)? } else { Vec::new() };
    found.iter().try_for_each(|(_, path)| file::check(disk, path).map(drop))
}

/// A snapshot file that was written, and neither synced nor read back yet.
#[derive(Debug)]
pub(crate) struct Unverified {
    path: PathBuf,
    file: File,
    checkpoint: Checkpoint,
    bytes: u64,
}

/// A snapshot that was asked for.
#[derive(Debug)]
pub struct SnapshotJob {
    snapshots: Snapshots,
    written: Arc<OnceLock<Unverified>>,
    writer: Arc<Link<state_writer::Job>>,
}

impl SnapshotJob {
    pub(crate) fn new(snapshots: &Snapshots, writer: &Arc<Link<state_writer::Job>>) -> Self {
        Self { snapshots: snapshots.clone(), written: Arc::default(), writer: Arc::clone(writer) }
    }

    /// Where the file is awaited.
    pub(crate) fn written(&self) -> Arc<OnceLock<Unverified>> {
        Arc::clone(&self.written)
    }

    /// Waits until the file is written from the stored state, syncs it, reads it back and verifies it, and names it.
    /// Removes all snapshots but the newest two. Takes as long as the state is large, while the engine is to go on.
    ///
    /// # Errors
    /// [`StoreError::Closed`] when the engine closes first. When the disk or the journal fails, or the file does not read
    /// back: the node must stop.
    pub fn run(self) -> Result<SnapshotMeta, StoreError> {
        let Self { snapshots, written, writer } = self;
        // The log may be purged up to here once this returns: the stored state, and with it the journal, is as new.
        writer.wait_until(|| written.get().is_some() || writer.has_ended())?;
        let Some(Unverified { path, file, checkpoint, bytes }) = written.get() else {
            // It may have ended between two looks: by a fault, which names a file.
            writer.check()?;
            return Err(StoreError::Closed);
        };
        if !injected_bugs::is_active(Bug::SnapshotNotSynced) {
            file.sync()?;
        }
        // The log is purged on the strength of what is read back: that is to be what the disk has, not the page cache.
        file.evict();
        let (header, length) = file::check(&snapshots.shared.disk, path)?;
        if header.checkpoint != *checkpoint || length != *bytes {
            return Err(StoreError::corrupt(path, 0, "other content reads back than was written"));
        }
        snapshots.adopt(path, checkpoint.clone(), *bytes)
    }
}
