//! Reads the image of a backup from its parts, without storing it or building its state.

use std::cell::RefCell;
use std::path::{Path, PathBuf};

use bytes::Bytes;

use super::manifest::{Manifest, Part, PartKind};
use super::part::{blame, fetch};
use super::vault::Vault;
use super::{BackupError, Control};
use crate::StoreError;
use crate::chunked::Source;
use crate::snapshot::file as snapshot_file;
use counterfoil_core::archive::{StoredHistory, Volume};

/// Verifies the image, and returns the archived volumes that its state lists.
pub(super) fn read_image(
    vault: &dyn Vault,
    manifest: &Manifest,
    control: &Control,
) -> Result<Vec<Volume>, BackupError> {
    let source = ImageParts::new(vault, manifest, control);
    let name = source.name.display().to_string();
    let mut history = StoredHistory::default();
    let checked = snapshot_file::scan(&source, |page| page.records().for_each(|(key, bytes)| history.add(key, bytes)));
    if let Some(error) = source.open.take().problem {
        return Err(error);
    }
    let (header, bytes) = checked.map_err(|error| blame(&name, error))?;
    let found = &header.checkpoint;
    let fits = manifest.image.as_ref().is_some_and(|facts| {
        facts.bytes == bytes && facts.at.position() == found.position && facts.digest() == Some(found.digest)
    });
    match fits && manifest.cluster() == Some(header.cluster) {
        true => history.volumes().map_err(|error| BackupError::Corrupt { part: name, reason: error.to_string() }),
        false => Err(BackupError::Corrupt { part: name, reason: "the image does not match the manifest".to_owned() }),
    }
}

/// Presents the parts of an image (a backup's snapshot file) as one contiguous file.
struct ImageParts<'a> {
    vault: &'a dyn Vault,
    manifest: &'a Manifest,
    parts: Vec<&'a Part>,
    control: &'a Control,
    len: u64,
    name: PathBuf,
    open: RefCell<OpenPart>,
}

/// The most recently fetched part.
#[derive(Default)]
struct OpenPart {
    /// The part's offset in the image, and its bytes.
    bytes: Option<(u64, Bytes)>,
    /// The error from a failed fetch.
    problem: Option<BackupError>,
}

impl<'a> ImageParts<'a> {
    fn new(vault: &'a dyn Vault, manifest: &'a Manifest, control: &'a Control) -> Self {
        let parts: Vec<&Part> = manifest.parts_of(PartKind::Image).collect();
        let len = parts.iter().map(|part| part.bytes).sum();
        let name = PathBuf::from(format!("the image of backup {}", manifest.id));
        Self { vault, manifest, parts, control, len, name, open: RefCell::default() }
    }

    fn part_with(&self, at: u64) -> Result<(u64, Bytes), BackupError> {
        let part = self.parts.iter().find(|part| (part.first..=part.last).contains(&at));
        let part = part.ok_or_else(|| BackupError::Corrupt {
            part: self.name.display().to_string(),
            reason: format!("no part contains byte {at}"),
        })?;
        self.control.check()?;
        let bytes = fetch(self.vault, self.manifest, part)?;
        self.control.record_transfer(bytes.len() as u64);
        Ok((part.first, bytes))
    }
}

impl Source for ImageParts<'_> {
    fn path(&self) -> &Path {
        &self.name
    }

    fn len(&self) -> u64 {
        self.len
    }

    fn take(&self, buf: &mut [u8], at: u64) -> Result<(), StoreError> {
        let mut open = self.open.borrow_mut();
        let mut done = 0;
        while done < buf.len() {
            let at = at + done as u64;
            let there = open.bytes.as_ref().filter(|(first, bytes)| (*first..first + bytes.len() as u64).contains(&at));
            let Some((first, bytes)) = there else {
                match self.part_with(at) {
                    Ok(part) => open.bytes = Some(part),
                    Err(error) => {
                        open.problem = Some(error);
                        return Err(StoreError::Closed);
                    }
                }
                continue;
            };
            let rest = &bytes[(at - first) as usize..];
            let count = rest.len().min(buf.len() - done);
            buf[done..done + count].copy_from_slice(&rest[..count]);
            done += count;
        }
        Ok(())
    }
}
