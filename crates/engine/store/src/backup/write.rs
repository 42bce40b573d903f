//! Writes an online backup from a running node.
//!
//! A backup reads only files and the journal, never the in-memory ledger or its pages. It first opens the newest
//! snapshot file, which becomes the backup's *image*. It then chooses the applied log position as its end. Because of
//! this order, the end is never before the image, even if the node takes another snapshot in between. The history up to
//! an applied position never changes. The backup stores the range between the image and the end as log entries.
//!
//! A backup with an image omits the part of the journal that the node has pruned, and has a [`Base`] and that part's
//! command ids instead. It copies archived records only if its log entries produced them, or if the node prunes them
//! while the backup runs. If that fails, the backup starts again from its image, which requires no archive.

use super::base::Base;
use super::catalogue::read_manifest;
use super::control::Control;
use super::manifest::{ChainFacts, FORMAT, ImageFacts, Kind, Manifest, Mark, PartKind, hex128, hex256};
use super::ownership::{Owner, owner, time_of};
use super::part::{Entry, PartBuilder, PartUploader};
use super::vault::{PENDING, Vault};
use super::{BackupError, PART_BYTES, READ_BYTES, keys, pending};
use crate::identity::{ClusterId, NodeId};
use crate::journal::JournalReader;
use crate::snapshot::{Outbox, SnapshotMeta};
use crate::{Position, Readers, StoreError};
use counterfoil_core::StateDigest;
use counterfoil_core::codec::{Decode as _, Encode as _, Reader};
use counterfoil_core::event::Record;
use counterfoil_core::rules::TIMELINES_SINCE;
use counterfoil_core::types::{LogIndex, Sequence};

/// The interface through which a backup reads the log.
pub trait LogSource: Send + Sync {
    /// Returns the last purged entry.
    fn purged(&self) -> Option<Position>;

    /// Returns committed entries starting at `from`, limited to `bytes_max` payload bytes but at least one.
    ///
    /// # Errors
    /// Returns an error if the entries cannot be read.
    fn read(&self, from: LogIndex, to_exclusive: LogIndex, bytes_max: usize) -> Result<Vec<Entry>, StoreError>;

    /// Reports that the backup reads no more entries.
    fn release(&self) {}
}

/// An applied log position and the state at that position.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Point {
    /// The last entry applied.
    pub position: Position,
    /// The last event.
    pub sequence: Sequence,
    /// The digest of the state.
    pub digest: StateDigest,
    /// The ledger's feature level.
    pub feature_level: u32,
    /// The level that every member supports, which determines the backup's format.
    pub format_level: u32,
}

/// The data sources of a backup.
pub struct Origin<'a> {
    /// The cluster.
    pub cluster: ClusterId,
    /// This node.
    pub node: NodeId,
    /// The newest snapshot that existed before the backup's end position was chosen.
    pub image: Option<&'a (SnapshotMeta, Outbox)>,
    /// The history.
    pub readers: &'a Readers,
    /// The log.
    pub log: &'a dyn LogSource,
}

impl std::fmt::Debug for Origin<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Origin").field("node", &self.node).finish_non_exhaustive()
    }
}

/// The specification of a backup to write.
#[derive(Clone)]
pub struct BackupSpec<'a> {
    /// The unique backup id.
    pub id: String,
    /// The requested kind.
    pub kind: Kind,
    /// The newest complete backup. If possible, the new backup's log starts where this existing backup ends.
    pub newest: Option<&'a Manifest>,
    /// The newest complete full backup.
    pub full: Option<&'a Manifest>,
    /// The point at which the backup ends. It must include every entry that was committed when `newest` was selected.
    pub end: Point,
    /// Returns the time in milliseconds since the Unix epoch.
    pub now_ms: &'a dyn Fn() -> u64,
}

impl std::fmt::Debug for BackupSpec<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("BackupSpec").field("id", &self.id).finish_non_exhaustive()
    }
}

/// Writes a backup, with the manifest last. The backup is complete on return. An incremental backup becomes a
/// differential one if the node no longer has the log or the records since its parent.
///
/// # Errors
/// Returns a [`BackupError`] after removing the objects written so far. If that cleanup also fails, the leftovers must
/// be removed later with [`pending::abandon`].
pub fn write(
    vault: &dyn Vault,
    origin: &Origin<'_>,
    order: &BackupSpec<'_>,
    control: &Control,
) -> Result<Manifest, BackupError> {
    if order.end.sequence == Sequence(0) {
        return Err(BackupError::Empty);
    }
    // Skip the history check for a full backup that ends in the pruned part of the journal, because the check would
    // read the archive. Its history was already checked when the backups after it were made.
    let full = order
        .full
        .filter(|full| full.chain.as_ref().is_none_or(|chain| chain.sequence >= origin.readers.journal.base().last.0));
    for before in [order.newest, full].into_iter().flatten() {
        check_history(origin, before, order.end)?;
    }
    match attempt(vault, origin, order, Start::PreviousBackup, control) {
        Err(error) if is_gap(&error) => {
            tracing::warn!(
                %error,
                "failed to continue from the previous backup; this one starts from a snapshot, and the points in \
                 between cannot be restored"
            );
            let order = BackupSpec { kind: order.kind.min(Kind::Differential), ..order.clone() };
            attempt(vault, origin, &order, Start::Image, control)
        }
        written => written,
    }
}

/// Where the log of a backup starts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Start {
    /// At the end of the previous backup, so that every point in between can be restored.
    PreviousBackup,
    Image,
}

/// Returns whether an error concerns only history before the image.
fn is_gap(error: &BackupError) -> bool {
    match error {
        BackupError::Store(error) => error.is_archive(),
        error => matches!(error, BackupError::LogPurged { .. }),
    }
}

fn attempt(
    vault: &dyn Vault,
    origin: &Origin<'_>,
    order: &BackupSpec<'_>,
    start: Start,
    control: &Control,
) -> Result<Manifest, BackupError> {
    let contents = scope(origin, order, start, image(origin, order)?)?;
    ship(vault, origin, order, control, contents).inspect_err(|_| {
        // If the target ran out of space, the leftover parts would prevent even a smaller backup from fitting.
        if let Err(error) = pending::abandon(vault, &order.id) {
            tracing::warn!(%error, backup = order.id, "failed to remove the objects of a failed backup");
        }
    })
}

fn ship(
    vault: &dyn Vault,
    origin: &Origin<'_>,
    order: &BackupSpec<'_>,
    control: &Control,
    (mut manifest, image): (Manifest, Option<&Outbox>),
) -> Result<Manifest, BackupError> {
    let key_runs = keys::sources(&origin.readers.index, &manifest)?;
    let reads_archive = manifest.journal_after < origin.readers.journal.base().last.0;
    pending::mark(vault, PENDING, &manifest)?;
    let mut shipper = PartUploader { vault, control, manifest: &mut manifest };
    // Upload the log first, so that it can be purged while a long journal is uploaded. If the archive may fail, a
    // second attempt requires the log again.
    ship_log(&mut shipper, origin)?;
    if !reads_archive {
        origin.log.release();
    }
    if let Some(image) = image {
        shipper.ship_file(PartKind::Image, None, &|offset| image.read_chunk(offset, PART_BYTES))?;
    }
    ship_journal(&mut shipper, origin)?;
    origin.log.release();
    keys::ship(&mut shipper, &key_runs)?;
    manifest.ended_ms = (order.now_ms)();
    control.check()?;
    vault.put(&Manifest::object(&manifest.id), manifest.encode().into())?;
    // If the target has lost the manifest, only the marker lets retention remove the parts.
    if read_manifest(vault, &manifest.id).is_ok() {
        pending::unmark(vault, PENDING, &manifest.id);
    }
    Ok(manifest)
}

/// Checks that an earlier backup belongs to this node's history: its owner, its last log index and its hash chain. A
/// small backup has no hash chain, because the chain covers only full blocks. Unreadable archived records are skipped.
fn check_history(origin: &Origin<'_>, before: &Manifest, end: Point) -> Result<(), BackupError> {
    let other = || BackupError::OtherHistory { id: before.id.clone() };
    let owner = owner(before, origin.cluster, &origin.readers.timelines.forks(), &origin.readers.journal)?;
    if owner == Owner::Other || before.end.next_index().0 > end.position.index.0 + 1 {
        return Err(other());
    }
    let Some(chain) = &before.chain else { return Ok(()) };
    let sequence = Sequence(chain.sequence);
    let found = match origin.readers.journal.digest_at(sequence) {
        Err(error) if error.is_archive() => return Ok(()),
        found => found?,
    };
    let written = origin.readers.journal.chain_before(Sequence(u64::MAX))?.map_or(Sequence(0), |(written, _)| written);
    if found.is_none() && written < sequence && Some(sequence) <= origin.readers.journal.last() {
        // This node has the journal block at which the earlier backup's hash chain ends, but has not written the block
        // to disk yet, so the digests cannot be compared.
        return Err(BackupError::NotCaughtUp {
            reason: format!("backup {} ends in a journal block that this node has not written yet", before.id),
        });
    }
    if found.is_none() || found != chain.digest() { Err(other()) } else { Ok(()) }
}

fn mark(journal: &JournalReader, position: Option<Position>, sequence: Sequence) -> Result<Mark, BackupError> {
    let time = time_of(journal, sequence)?.0;
    Ok(Mark { entry: position.map(Into::into), sequence: sequence.0, time })
}

/// Returns the manifest's description of the snapshot, and the open snapshot file.
fn image<'a>(origin: &Origin<'a>, order: &BackupSpec<'_>) -> Result<Option<(ImageFacts, &'a Outbox)>, BackupError> {
    let Some((meta, outbox)) = origin.image else { return Ok(None) };
    if meta.position.index > order.end.position.index {
        return Err(BackupError::NotCaughtUp { reason: format!("snapshot {} is after the backup's end", meta.id) });
    }
    let checkpoint = &meta.checkpoint;
    let facts = ImageFacts {
        at: mark(&origin.readers.journal, checkpoint.position, checkpoint.sequence)?,
        digest: hex128(checkpoint.digest.to_u128()),
        records: checkpoint.records,
        bytes: meta.bytes,
    };
    Ok(Some((facts, outbox)))
}

/// Returns the base to record with the image. Normally this is the end of the pruned part of the journal. If the node
/// has meanwhile taken another snapshot and pruned past the image's archive horizon, the base is that horizon.
fn base(origin: &Origin<'_>) -> Option<Base> {
    let horizons = origin.image?.0.checkpoint.horizons;
    let last = origin.readers.journal.base().last.min(horizons.records);
    origin
        .readers
        .journal
        .volumes()
        .iter()
        .rfind(|volume| volume.last == last)
        .map(|volume| Base::new(volume, horizons.keys))
}

/// Returns the event after which a backup with this base has the command ids.
fn keys_after(base: &Base, parent: Option<&Manifest>) -> u64 {
    let parent = parent.filter(|parent| parent.keys_after.is_some_and(|after| after <= base.key_horizon));
    let inherited = parent.and_then(|parent| parent.base.as_ref()).map_or(0, |base| base.sequence);
    base.key_horizon.max(inherited).min(base.sequence)
}

/// Determines the backup's contents from its kind and from the entries still in the log.
fn scope<'a>(
    origin: &Origin<'_>,
    order: &BackupSpec<'_>,
    start: Start,
    image: Option<(ImageFacts, &'a Outbox)>,
) -> Result<(Manifest, Option<&'a Outbox>), BackupError> {
    let first_kept = origin.log.purged().map_or(LogIndex(0), |purged| LogIndex(purged.index.0 + 1));
    let reached = |mark: &Mark| mark.next_index() >= first_kept;
    let log_purged = |mark: &Mark| BackupError::LogPurged { have: first_kept, need: mark.next_index() };
    let parent = match order.kind {
        Kind::Full => None,
        Kind::Differential => order.full,
        Kind::Incremental => order.newest,
    };
    let needs_image = match (order.kind, parent) {
        (Kind::Full, _) | (_, None) => true,
        _ if start == Start::Image => true,
        (Kind::Differential, Some(full)) => {
            !reached(&full.end) || full.end.sequence() < origin.readers.journal.base().last
        }
        (Kind::Incremental, Some(newest)) if reached(&newest.end) => false,
        (Kind::Incremental, Some(newest)) => return Err(log_purged(&newest.end)),
    };
    let image = image.filter(|_| needs_image);
    // The latest point at which the backup's log may start.
    let needed = match (&image, parent) {
        (Some((facts, _)), _) => facts.at,
        (None, Some(parent)) => parent.end,
        (None, None) => Mark::default(),
    };
    // Start at the end of the newest backup if the log still has the entries from there on, so that every point between
    // the two backups stays restorable.
    let log_after = match order.newest.map(|newest| newest.end).filter(reached) {
        Some(end) if end.next_index() < needed.next_index() && start == Start::PreviousBackup => end,
        _ => needed,
    };
    if !reached(&log_after) {
        return Err(log_purged(&log_after));
    }
    let (image, outbox) = image.unzip();
    let base = image.as_ref().and_then(|_| base(origin));
    // The backup omits the journal up to the base. It must still include the records that its log entries produced,
    // even if those records are before the base.
    let archived = base.as_ref().map_or(0, |base| base.sequence.min(log_after.sequence));
    let end = order.end;
    let has_keys = end.format_level >= TIMELINES_SINCE;
    let first_time = if has_keys && image.is_some() { origin.readers.journal.first_time()? } else { None };
    let manifest = Manifest {
        format: FORMAT,
        id: order.id.clone(),
        // Without a parent, the backup is full regardless of the requested kind.
        kind: if parent.is_none() { Kind::Full } else { order.kind },
        parent: parent.map(|parent| parent.id.clone()),
        cluster: hex128(origin.cluster.0),
        node: origin.node.0,
        version: env!("CARGO_PKG_VERSION").to_owned(),
        feature_level: end.feature_level,
        begun_ms: (order.now_ms)(),
        ended_ms: 0,
        image,
        keys_after: base.as_ref().filter(|_| has_keys).map(|base| keys_after(base, parent)),
        base,
        first_time: first_time.map(|time| time.0),
        timelines: origin.readers.timelines.forks().iter().map(Into::into).collect(),
        lost: origin.readers.archive.losses().iter().map(|loss| (loss.events.first.0, loss.bitmap.clone())).collect(),
        journal_after: parent.map_or(0, |parent| parent.end.sequence).max(archived),
        log_after,
        end: mark(&origin.readers.journal, Some(end.position), end.sequence)?,
        end_digest: hex128(end.digest.to_u128()),
        chain: None,
        parts: Vec::new(),
    };
    Ok((Manifest { format: manifest.required_format(), ..manifest }, outbox))
}

fn ship_journal(shipper: &mut PartUploader<'_>, origin: &Origin<'_>) -> Result<(), BackupError> {
    let (after, end) = (Sequence(shipper.manifest.journal_after), shipper.manifest.end.sequence());
    let mut next = after.plus(1);
    let mut cutter = PartBuilder::new(shipper, PartKind::Journal);
    while next <= end {
        let shipped = origin.readers.journal.read_encoded(next, end, READ_BYTES)?;
        let mut input = Reader::new(&shipped);
        let batch_start = next;
        while !input.remaining().is_empty() {
            let malformed = |error: counterfoil_core::DecodeError| StoreError::Malformed { reason: error.to_string() };
            let len = u32::decode(&mut input).map_err(malformed)?;
            let encoded = input.take(len as usize, "journal record").map_err(malformed)?;
            let record = Record::from_bytes(encoded).map_err(malformed)?;
            let last = record.view().last_sequence();
            cutter.push(encoded, record.sequence.0, last.0)?;
            next = last.plus(1);
        }
        if next == batch_start {
            return Err(StoreError::Malformed { reason: format!("event {next} is missing from the journal") }.into());
        }
    }
    cutter.finish()?;
    shipper.manifest.chain = chain(&origin.readers.journal, end)?;
    Ok(())
}

/// Returns the journal's hash chain at the last written block that ends at or before `end`.
fn chain(journal: &JournalReader, end: Sequence) -> Result<Option<ChainFacts>, BackupError> {
    let Some((sequence, digest)) = journal.chain_before(end)? else { return Ok(None) };
    Ok(Some(ChainFacts { sequence: sequence.0, digest: hex256(&digest) }))
}

fn ship_log(shipper: &mut PartUploader<'_>, origin: &Origin<'_>) -> Result<(), BackupError> {
    let end = shipper.manifest.end.next_index();
    let mut next = shipper.manifest.log_after.next_index();
    let mut cutter = PartBuilder::new(shipper, PartKind::Log);
    let mut bytes = Vec::new();
    while next < end {
        let entries = origin.log.read(next, end, READ_BYTES)?;
        if entries.first().is_none_or(|first| first.position.index != next) {
            // The entry was purged during the backup.
            let have = origin.log.purged().map_or(LogIndex(0), |purged| LogIndex(purged.index.0 + 1));
            return Err(BackupError::LogPurged { have, need: next });
        }
        for entry in entries {
            bytes.clear();
            entry.encode(&mut bytes);
            cutter.push(&bytes, entry.position.index.0, entry.position.index.0)?;
            next = LogIndex(entry.position.index.0 + 1);
        }
    }
    cutter.finish()
}
