//! Repairs a volume from any copy of its events: the other target, this node's disk, the volume itself, or the backups.
//!
//! Journal segments are identical wherever they are written, and everything else in a volume is derived from them. So a
//! repair rebuilds files, and uploads the chunks that match the digests in the ledger's state.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::manifest::{self, ArchivedFile, Manifest, SegmentStart};
use super::upload::read_range;
use super::verify::{holds_events, inspect_volume, read_manifest};
use crate::backup::BackupError;
use crate::backup::inspect::{Damage, Extent, Inspector};
pub use crate::backup::journal::RecordSources;
use crate::backup::journal::rebuild_segments;
use crate::backup::vault::Vault;
use crate::file::Access;
use crate::index::RunBuilder;
use crate::journal::{JournalBase, index_segment, read_segment, retired, segment_path};
use crate::recovery::DataDirs;
use crate::{Disk, StoreError};
use counterfoil_core::archive::Volume;

/// The subdirectory of the data directory in which files are rebuilt.
pub const SCRATCH: &str = "archive-repair";

/// The free space that rebuilding requires, as a multiple of the volume's size.
const SCRATCH_FACTOR: u64 = 3;

/// The copies that a repair can use, besides the archive's own targets.
#[derive(Debug, Clone, Copy)]
pub struct RepairSources<'a> {
    /// The node's disk.
    pub disk: &'a Disk,
    /// The node's data directory.
    pub data_dir: &'a Path,
    /// The backups.
    pub backups: Option<RecordSources<'a>>,
}

/// Repairs a volume, which follows the volume `previous`. Returns the damage that remains.
///
/// # Errors
/// Returns an error if the targets or the node's disk fail.
pub fn repair(
    inspector: &mut Inspector<'_>,
    sources: RepairSources<'_>,
    previous: Option<&Volume>,
    volume: &Volume,
) -> Result<Vec<Damage>, BackupError> {
    let damage = inspect_volume(inspector, volume, Extent::Listing)?;
    let damage = inspector.repair_from_copies(damage)?;
    if damage.iter().all(Damage::lacks_key) {
        return Ok(damage);
    }
    check_target(inspector.vault(), volume)?;
    let scratch = sources.data_dir.join(SCRATCH);
    let journal = DataDirs::of(sources.data_dir).journal;
    sources.disk.remove_dir_if_exists(&scratch)?;
    sources.disk.create_dir(&scratch)?;
    let mut repair = Repair {
        manifest: read_manifest(inspector.vault(), volume).ok(),
        inspector,
        disk: sources.disk,
        volume,
        start: previous.map(JournalBase::from).unwrap_or_default(),
        directories: vec![retired::directory(&journal), journal],
        scratch: &scratch,
        damage,
    };
    let result = repair.run(sources.backups);
    sources.disk.remove_dir_all(&scratch)?;
    result.map(|()| repair.damage)
}

/// Refuses a target that has no object of the volume's cluster, such as a share that is not mounted. A rebuilt volume
/// would make it look like the right target, and the node would upload to it and prune.
fn check_target(vault: &dyn Vault, volume: &Volume) -> Result<(), BackupError> {
    let cluster = manifest::cluster_directory(volume);
    // The volume's own directory is much quicker to list.
    if !vault.list(&manifest::directory(volume))?.is_empty() || !vault.list(&cluster)?.is_empty() {
        return Ok(());
    }
    let reason = format!(
        "the target has nothing under {cluster}: check archive.target and its mount; to rebuild the archive there, \
         create the empty file {cluster}/rebuild"
    );
    Err(super::failure(reason).into())
}

/// Reads the volume's file that has the name of `path`, up to its first unreadable chunk. Nothing is verified.
pub(crate) fn download(vault: &dyn Vault, volume: &Volume, path: &Path) -> Result<Option<Vec<u8>>, BackupError> {
    let file = ArchivedFile::new(path, 0);
    let mut bytes = Vec::new();
    for chunk in 0.. {
        match vault.get(&file.object(volume, chunk)) {
            Ok(Some(found)) => bytes.extend_from_slice(&found),
            Err(outage @ BackupError::Target { .. }) => return Err(outage),
            Ok(None) | Err(_) => break,
        }
    }
    Ok(Some(bytes).filter(|bytes| !bytes.is_empty()))
}

struct Repair<'a, 'b> {
    inspector: &'a mut Inspector<'b>,
    disk: &'a Disk,
    volume: &'a Volume,
    start: JournalBase,
    /// `None` while the manifest is lost.
    manifest: Option<Manifest>,
    /// The directories that may have some of the volume's files, whole or in part.
    directories: Vec<PathBuf>,
    scratch: &'a Path,
    damage: Vec<Damage>,
}

impl Repair<'_, '_> {
    fn run(&mut self, backups: Option<RecordSources<'_>>) -> Result<(), BackupError> {
        self.use_directories()?;
        let needs_backups = self.manifest.is_none() || self.is_missing_events();
        let Some(backups) = backups.filter(|_| needs_backups) else { return Ok(()) };
        let Volume { first, last, .. } = *self.volume;
        if !backups
            .catalogue
            .backups
            .iter()
            .any(|backup| backup.journal_after < last.0 && first.0 <= backup.end.sequence)
        {
            return Ok(());
        }
        self.check_room()?;
        let directory = self.scratch.join("backups");
        let control = self.inspector.control();
        rebuild_segments(backups, (self.start, last), self.disk, &directory, control)?;
        self.directories.push(directory);
        self.use_directories()
    }

    /// Returns whether some events have no intact copy in any target. One target is enough to rebuild from.
    fn is_missing_events(&self) -> bool {
        self.damage.iter().any(|damage| holds_events(damage) && damage.is_total())
    }

    fn check_room(&self) -> Result<(), StoreError> {
        if self.disk.free_bytes(self.scratch)? < self.volume.bytes.saturating_mul(SCRATCH_FACTOR) {
            return Err(StoreError::Full { what: "rebuild a volume in", path: self.scratch.to_owned(), at: None });
        }
        Ok(())
    }

    fn use_directories(&mut self) -> Result<(), BackupError> {
        self.upload_chunks()?;
        let needs_rebuild = self.damage.iter().any(|damage| !holds_events(damage));
        if !needs_rebuild || self.is_missing_events() {
            return Ok(());
        }
        self.check_room()?;
        let Some(rebuilt) = self.rebuild()? else { return Ok(()) };
        if self.manifest.is_none() {
            self.adopt(rebuilt)?;
        }
        self.upload_chunks()
    }

    /// Uses a rebuilt manifest in the place of a lost one, and checks the chunks against it.
    fn adopt(&mut self, manifest: Manifest) -> Result<(), BackupError> {
        if blake3::hash(&manifest.encode()) != self.volume.manifest {
            tracing::warn!(first = %self.volume.first, "a rebuilt volume differs from the original, and is not used");
            return Ok(());
        }
        let chunks = manifest.chunks(self.volume);
        let damage = self.inspector.check(&chunks, Extent::Contents)?;
        // If every object exists and none is intact, the likely cause is this node's encryption setting. Overwriting
        // them would make them unreadable for the other nodes.
        let is_garbled = |it: &&Damage| it.is_total() && !matches!(it.error(), BackupError::Missing { .. });
        if damage.iter().filter(is_garbled).count() < chunks.len() {
            self.damage.splice(..0, damage);
            self.manifest = Some(manifest);
        }
        Ok(())
    }

    /// Replaces the damaged objects that a local file has intact.
    fn upload_chunks(&mut self) -> Result<(), BackupError> {
        let Some(manifest) = &self.manifest else { return Ok(()) };
        let mut chunks = BTreeMap::new();
        for file in &manifest.files {
            chunks.extend((0..file.chunks.len()).map(|chunk| (file.object(self.volume, chunk), (file, chunk))));
        }
        let source = |damage: &Damage| {
            let Some((file, chunk)) = chunks.get(&damage.object.name) else { return Some(manifest.encode().into()) };
            self.directories.iter().map(PathBuf::as_path).chain([self.scratch]).find_map(|directory| {
                let local = self.disk.open(&directory.join(&*String::from_utf8_lossy(&file.name)), Access::Read);
                let bytes = read_range(&local.ok()?, file.range(*chunk)).ok()?;
                damage.object.accept(Some(bytes.into())).ok()
            })
        };
        self.damage = self.inspector.repair_from(self.damage.clone(), &source)?;
        Ok(())
    }

    /// Writes all of the volume's files into the scratch directory, and returns their manifest. Returns `None` if a
    /// segment has no intact copy.
    fn rebuild(&self) -> Result<Option<Manifest>, BackupError> {
        let mut manifest = Manifest::default();
        let mut end = self.start;
        let mut index = RunBuilder::new(self.disk, self.scratch, end.last);
        while end.segments < self.volume.end_segment {
            if !self.gather_segment(end)? {
                return Ok(None);
            }
            let path = segment_path(self.scratch, end.segments);
            let first = end.last.plus(1);
            end = read_segment(self.disk, self.scratch, end, |record| {
                if record.sequence == first {
                    manifest.segments.push(SegmentStart { first: first.0, time: record.stamp.time.0 });
                }
                index.add(record)
            })?;
            manifest.files.extend([self.describe(&path)?, self.describe(&path.with_extension("contents"))?]);
        }
        manifest.files.push(self.describe(index.finish()?.0.path())?);
        Ok(Some(manifest))
    }

    /// Copies an intact copy of the segment that follows `before` into the scratch directory, if there is one.
    fn gather_segment(&self, before: JournalBase) -> Result<bool, BackupError> {
        self.inspector.control().check()?;
        for directory in &self.directories {
            // The node may prune the file at any time.
            if let Ok(Some(bytes)) = self.disk.read_file(&segment_path(directory, before.segments))
                && self.store_segment(before, &bytes)?
            {
                return Ok(true);
            }
        }
        let path = segment_path(self.scratch, before.segments);
        let vault = self.inspector.vault();
        for target in [vault].into_iter().chain(vault.copies()) {
            if let Some(bytes) = download(target, self.volume, &path)?
                && self.store_segment(before, &bytes)?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Stores a segment with its block index, and returns whether it is intact.
    fn store_segment(&self, before: JournalBase, bytes: &[u8]) -> Result<bool, StoreError> {
        self.disk.replace_file(&segment_path(self.scratch, before.segments), bytes)?;
        let verified = index_segment(self.disk, self.scratch, before.segments)
            .and_then(|()| read_segment(self.disk, self.scratch, before, |_| Ok(())));
        match verified {
            Err(error) if error.is_corruption() => Ok(false),
            verified => verified.map(|_| true),
        }
    }

    fn describe(&self, path: &Path) -> Result<ArchivedFile, StoreError> {
        let local = self.disk.open(path, Access::Read)?;
        let mut file = ArchivedFile::new(path, local.len()?);
        for chunk in 0..file.chunk_count() {
            file.chunks.push(blake3::hash(&read_range(&local, file.range(chunk))?).into());
        }
        Ok(file)
    }
}
