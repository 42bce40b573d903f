//! The directory `retired/`, which has the old journal of a node that received a snapshot with a later base.
//!
//! The sender has pruned these events, so this may be their last copy if the archive is damaged. Only a repair of the
//! archive reads the files. The archiver deletes them once it has found their volume intact. Each name starts with the
//! number of its segment.

use std::collections::BTreeSet;
use std::ops::Range;
use std::path::{Path, PathBuf};

use super::{Journal, JournalBase, JournalFlusher, files};
use crate::{Disk, StoreError};
use counterfoil_core::injected_bugs::{self, Bug};

/// Returns the directory for the journal in `journal`.
pub(crate) fn directory(journal: &Path) -> PathBuf {
    journal.with_file_name("retired")
}

/// Moves the segments before the base out of the journal in `dir`.
pub(crate) fn retire_segments(disk: &Disk, dir: &Path) -> Result<(), StoreError> {
    let base = JournalBase::read(disk, dir)?;
    let mut names = disk.list(dir)?;
    names.retain(|name| files::segment_number(name).is_some_and(|number| number < base.segments));
    if names.is_empty() || injected_bugs::is_active(Bug::OldJournalDropped) {
        return Ok(());
    }
    let retired = directory(dir);
    disk.create_dir(&retired)?;
    for name in &names {
        disk.rename(&dir.join(name), &retired.join(name))?;
    }
    disk.sync_dir(dir)
}

impl Journal {
    /// Writes all records, and copies the tail files, which the new journal's will replace.
    pub(crate) fn retire_tail(&self) -> Result<(), StoreError> {
        if self.last_sequence() == self.reader.base().last {
            return Ok(());
        }
        self.flusher().sync(self.last_sequence())?;
        let disk = &self.shared.disk;
        let retired = directory(&self.shared.dir);
        disk.create_dir(&retired)?;
        for tail in 0..2 {
            if let Some(bytes) = disk.read_file(&files::tail_path(&self.shared.dir, tail))? {
                disk.replace_file(&retired.join(format!("{:08}.tail-{tail}", self.reader.full_segments())), &bytes)?;
            }
        }
        Ok(())
    }
}

impl JournalFlusher {
    /// Returns the numbers of the retired segments.
    pub(crate) fn retired_segments(&self) -> Result<BTreeSet<u64>, StoreError> {
        Ok(self.retired_files()?.into_iter().map(|(segment, _)| segment).collect())
    }

    pub(crate) fn remove_retired(&self, segments: &Range<u64>) -> Result<(), StoreError> {
        let mut files = self.retired_files()?.into_iter().filter(|(segment, _)| segments.contains(segment));
        files.try_for_each(|(_, path)| self.shared.disk.remove_file(&path))
    }

    fn retired_files(&self) -> Result<Vec<(u64, PathBuf)>, StoreError> {
        let retired = directory(&self.shared.dir);
        let names = if self.shared.disk.exists(&retired)? { self.shared.disk.list(&retired)? } else { Vec::new() };
        Ok(names.iter().filter_map(|name| Some((name.split('.').next()?.parse().ok()?, retired.join(name)))).collect())
    }
}
