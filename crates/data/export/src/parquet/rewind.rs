//! Removes discarded events from the tables. Each change is atomic and is derived from the files that exist, so a
//! restart can repeat the whole removal.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use bytes::Bytes;
use futures::TryStreamExt as _;
use object_store::path::Path;
use object_store::{Error, ObjectMeta, ObjectStoreExt as _};
use parquet::errors::ParquetError;
use parquet::file::FOOTER_SIZE;
use parquet::file::metadata::{ParquetMetaData, ParquetMetaDataReader, RowGroupMetaData};
use parquet::file::statistics::Statistics;

use super::commit::{Destination, STAGING};
use super::decode;
use super::encode::VERSION_KEY;
use crate::schema::Table;
use crate::sink::SinkError;

/// The length of the sequence in a file's name.
const NAME_DIGITS: usize = 20;

impl Destination {
    /// Implements [`Sink::names_after`](crate::Sink::names_after).
    pub async fn names_after(&self, fork: u64) -> Result<BTreeMap<u64, String>, SinkError> {
        let mut names = BTreeMap::new();
        let mut created = BTreeSet::new();
        for path in self.files_after(Table::Accounts, fork).await? {
            let rows = decode::names_after(self.read(&path).await?, fork);
            for (event, id, name) in rows.map_err(|error| self.cannot_rewind(&path, &error))? {
                if event == "account_created" {
                    created.insert(id);
                }
                names.insert(id, name);
            }
        }
        names.retain(|id, _| !created.contains(id));
        Ok(names)
    }

    /// Removes the rows after `fork` and the names of `unnamed` accounts, as step 3 of the commit `number`.
    pub async fn truncate(&self, number: u64, fork: u64, unnamed: &BTreeSet<u64>) -> Result<(), SinkError> {
        for table in Table::ALL {
            // The newest file goes first, so that readers never see a gap.
            for path in self.files_after(table, fork).await?.iter().rev() {
                if first_sequence(path) > Some(fork) {
                    self.replace(number, path, None).await?;
                } else {
                    self.rewrite(number, table, path, fork, unnamed).await?;
                }
            }
            if unnamed.is_empty() {
                continue;
            }
            for file in self.files(table).await? {
                let path = &file.location;
                if is_own(path, &self.footer(&file).await?) {
                    self.rewrite(number, table, path, fork, unnamed).await?;
                } else {
                    tracing::warn!("the compacted file {path} may keep the discarded names of accounts {unnamed:?}");
                }
            }
        }
        Ok(())
    }

    /// Returns the files that have rows after `fork`, oldest first. Fails if the exporter did not write one of them.
    pub async fn files_after(&self, table: Table, fork: u64) -> Result<Vec<Path>, SinkError> {
        let files = self.files(table).await?;
        // A file ends before the next one starts. Older files are not read, because they may be in cold storage.
        let boundary = files.iter().filter_map(|it| first_sequence(&it.location)).rfind(|first| *first <= fork);
        let mut paths = Vec::new();
        for file in files {
            if first_sequence(&file.location).is_some_and(|first| Some(first) < boundary) {
                continue;
            }
            let footer = self.footer(&file).await?;
            let is_kept =
                footer.row_groups().iter().all(|group| sequences(group).is_some_and(|(_, last)| last <= fork));
            // A name after the fork point must become free, because a new file may need it.
            if is_kept && first_sequence(&file.location) <= Some(fork) {
                continue;
            }
            if !is_own(&file.location, &footer) {
                let cause = format!("the exporter did not write it, and its name or rows may be after sequence {fork}");
                return Err(self.cannot_rewind(&file.location, &cause));
            }
            paths.push(file.location);
        }
        Ok(paths)
    }

    /// Lists a table's files in order, without the hidden files that readers ignore.
    async fn files(&self, table: Table) -> Result<Vec<ObjectMeta>, SinkError> {
        let files = self.store.list(Some(&self.path(table.name()))).try_collect::<Vec<_>>().await;
        let mut files = files.map_err(|error| self.failed(&format!("list {}/", table.name()), &error))?;
        files.retain(|it| it.size > 0 && it.location.filename().is_some_and(|name| !name.starts_with(['.', '_'])));
        files.sort_by_cached_key(|file| first_sequence(&file.location));
        Ok(files)
    }

    async fn footer(&self, file: &ObjectMeta) -> Result<ParquetMetaData, SinkError> {
        let path = &file.location;
        let mut length = FOOTER_SIZE;
        loop {
            let tail = self.store.get_range(path, file.size.saturating_sub(length as u64)..file.size).await;
            let tail = tail.map_err(|error| self.failed(&format!("read {path}"), &error))?;
            let mut reader = ParquetMetaDataReader::new();
            match reader.try_parse_sized(&tail, file.size).and_then(|()| reader.finish()) {
                Err(ParquetError::NeedMoreData(needed)) if needed > length => length = needed,
                footer => return footer.map_err(|error| self.cannot_rewind(path, &error)),
            }
        }
    }

    async fn read(&self, path: &Path) -> Result<Bytes, SinkError> {
        let read = async { self.store.get(path).await?.bytes().await };
        read.await.map_err(|error| self.failed(&format!("read {path}"), &error))
    }

    async fn rewrite(
        &self,
        number: u64,
        table: Table,
        path: &Path,
        fork: u64,
        unnamed: &BTreeSet<u64>,
    ) -> Result<(), SinkError> {
        let old = self.read(path).await?;
        let unnamed = unnamed.clone();
        let job = tokio::task::spawn_blocking(move || decode::rewrite(table, old, fork, &unnamed));
        match job.await.map_err(|error| self.cannot_rewind(path, &error))? {
            Ok(None) => Ok(()),
            Ok(new) => self.replace(number, path, new).await,
            Err(error) => Err(self.cannot_rewind(path, &error)),
        }
    }

    /// Replaces a file, or deletes it if there are no `contents`.
    async fn replace(&self, number: u64, path: &Path, contents: Option<Bytes>) -> Result<(), SinkError> {
        // If another exporter has completed this rewind and continued, the file may have new rows.
        self.check_newest(number).await?;
        let staged = self.path(&format!("{STAGING}/{number:020}.rewind"));
        let replace = async {
            match (contents, &self.directory) {
                (Some(contents), None) => drop(self.store.put(path, contents.into()).await?),
                (None, None) => self.store.delete(path).await?,
                // An interrupted write would leave its temporary file in the table.
                (Some(contents), Some(_)) => {
                    self.store.put(&staged, contents.into()).await?;
                    self.store.rename(&staged, path).await?;
                }
                // The library syncs a rename, but not a deletion.
                (None, Some(directory)) => {
                    self.store.rename(path, &staged).await?;
                    remove_empty_parents(directory, path);
                }
            }
            Ok::<(), Error>(())
        };
        replace.await.map_err(|error| self.failed(&format!("rewind {path}"), &error))
    }

    fn cannot_rewind(&self, path: &Path, cause: &dyn Display) -> SinkError {
        SinkError::Fatal(format!(
            "failed to rewind {path} in {}: {cause}; remove its discarded rows and rename it, or move it out of the \
             table, and restart the exporter",
            self.name
        ))
    }
}

/// Returns the sequence in a file's name, or `None` if the exporter did not choose the name.
fn first_sequence(path: &Path) -> Option<u64> {
    path.filename()?.strip_suffix(".parquet").filter(|digits| digits.len() == NAME_DIGITS)?.parse().ok()
}

/// Returns the lowest and the highest sequence in a row group.
fn sequences(group: &RowGroupMetaData) -> Option<(u64, u64)> {
    match group.columns().iter().find(|column| column.column_descr().name() == "sequence")?.statistics()? {
        Statistics::Int64(it) => Some((it.min_opt()?.cast_unsigned(), it.max_opt()?.cast_unsigned())),
        _ => None,
    }
}

/// Returns whether the exporter wrote a file. A compacted file can keep the name and the metadata of one of its
/// inputs, so the name must also match the rows.
fn is_own(path: &Path, footer: &ParquetMetaData) -> bool {
    let mut entries = footer.file_metadata().key_value_metadata().into_iter().flatten();
    let lowest = footer.row_groups().iter().map(|group| sequences(group).map(|(first, _)| first)).min().flatten();
    lowest.is_some() && lowest == first_sequence(path) && entries.any(|entry| entry.key == VERSION_KEY)
}

fn remove_empty_parents(directory: &std::path::Path, file: &Path) {
    for parent in directory.join(file.as_ref()).ancestors().skip(1).take_while(|parent| *parent != directory) {
        // This fails unless the directory is empty.
        let _ = std::fs::remove_dir(parent);
    }
}
