//! Moves the horizons, and deletes this node's copy of the history before them.
//!
//! A node deletes only what lies before the horizons of its newest snapshot. Replaying the log from that snapshot, here
//! or on a node that receives it, therefore never needs a deleted record or key.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::{Archiver, ArchiverInner, INTERVAL, LedgerStatus, Task};
use counterfoil_core::archive::{ArchiveStep, Horizons, Volume};
use counterfoil_core::types::{Sequence, Timestamp};
use counterfoil_store::StoreError;
use counterfoil_store::archive::upload::repair;
use counterfoil_store::archive::verify::ChunkGroup;

/// Sets how long pruning waits for a regular snapshot before it requests an extra one: the newest snapshot's size
/// divided by this rate. The wait keeps archiving from causing frequent snapshots of a large state.
const SNAPSHOT_BYTES_PER_SECOND: u64 = 1 << 20;

/// The longest wait for an ordinary snapshot.
const SNAPSHOT_WAIT_MAX: Duration = Duration::from_secs(30 * 60);

/// The minimum interval between attempts to repair a volume, each of which reads the whole volume.
const REPAIR_INTERVAL: Duration = Duration::from_secs(10 * 60);

/// How far this node has pruned since it started.
#[derive(Debug, Default)]
struct Progress {
    /// The last event of the volumes that were found intact in this node's target.
    checked: Sequence,
    /// The index of the chunk group at which the last check stopped. The next check starts there, so that retries for one
    /// bad chunk do not download the rest of its volume.
    first_group: usize,
    /// The end of the last attempt to repair the volume after `checked`.
    repaired_at: Option<Instant>,
    pruned: Horizons,
}

impl Archiver {
    /// Keeps the status current, moves the horizons while this node is the leader, and prunes. Never returns.
    pub async fn prune_loop(&self) {
        let observing = async {
            loop {
                if let Err(error) = self.observe().await {
                    tracing::debug!(%error, "failed to get the sizes of the journal's segments");
                }
                self.advance_horizons().await;
                sleep(INTERVAL).await;
            }
        };
        let pruning = async {
            let (mut ahead_since, mut progress, mut pause) = (None, Progress::default(), INTERVAL);
            loop {
                sleep(pause).await;
                let snapshot = self.snapshot_horizons(&mut ahead_since).await;
                let result = self.prune(snapshot, &mut progress).await;
                pause = self.finish_round(Task::Prune, result, pause);
            }
        };
        tokio::join!(observing, pruning);
    }

    /// Reads the ledger's status and the sizes of new segments.
    async fn observe(&self) -> Result<(), StoreError> {
        let state = self.0.replica.state();
        let status = state.read(|ledger| LedgerStatus {
            level: ledger.feature_level(),
            time: ledger.time(),
            horizons: ledger.horizons(),
            key_window: ledger.key_window(),
        });
        if let Ok(status) = status.await {
            self.state().ledger = status;
        }
        let journal = &self.0.readers.journal;
        let (first, end) = (journal.base().segments, journal.full_segments());
        let new = self.state().segments.end().max(first)..end;
        let sizes = if new.is_empty() {
            Vec::new()
        } else {
            let size = |inner: &ArchiverInner, number| Ok((number, inner.readers.journal.local_segment_bytes(number)?));
            self.blocking(move |inner| new.map(|number| size(inner, number)).collect()).await?
        };
        self.state().segments.update(first, sizes);
        Ok(())
    }

    /// Returns the last event of the newest volume that has left this node's recent part.
    fn end_of_old_volumes(&self, volumes: &[Volume], now: Timestamp) -> Sequence {
        let options = &self.0.options;
        let first_kept = self.state().segments.first_kept(options.keep_bytes);
        last_event(volumes, |volume| volume.end_segment <= first_kept && is_older(volume, options.keep_time, now))
    }

    async fn advance_horizons(&self) {
        if !self.is_leader() {
            return;
        }
        let LedgerStatus { horizons, key_window, .. } = self.state().ledger;
        let (volumes, now) = (self.0.readers.archive.volumes(), self.now());
        let records = self.end_of_old_volumes(&volumes, now).max(horizons.records);
        let expired = key_window.map(|window| last_event(&volumes, |volume| is_older(volume, window, now)));
        let due = Horizons { records, keys: expired.unwrap_or_default().min(records).max(horizons.keys) };
        if due != horizons {
            self.propose(ArchiveStep::Advance(due)).await;
        }
    }

    /// Returns the horizons of the newest snapshot. Requests another snapshot if the ledger's horizons have been ahead
    /// of those for too long, which `ahead_since` tracks.
    async fn snapshot_horizons(&self, ahead_since: &mut Option<Instant>) -> Horizons {
        let shared = &self.0.replica.shared;
        let snapshot = shared.apply.snapshots().latest();
        let (horizons, bytes) = snapshot.map(|meta| (meta.checkpoint.horizons, meta.bytes)).unwrap_or_default();
        let live = self.state().ledger.horizons;
        let wait = Duration::from_secs(bytes / SNAPSHOT_BYTES_PER_SECOND).min(SNAPSHOT_WAIT_MAX);
        if live.records <= horizons.records && live.keys <= horizons.keys {
            *ahead_since = None;
        } else if ahead_since.get_or_insert_with(Instant::now).elapsed() >= wait {
            *ahead_since = None;
            // An error means that the node is stopping.
            let _ = shared.raft.trigger().snapshot().await;
        }
        horizons
    }

    /// Deletes the volumes that are before the snapshot's horizons and outside this node's recent part.
    async fn prune(&self, snapshot: Horizons, progress: &mut Progress) -> Result<(), StoreError> {
        let (volumes, base) = (self.0.readers.archive.volumes(), self.0.readers.journal.base().last);
        let records = self.end_of_old_volumes(&volumes, self.now()).min(snapshot.records).max(base);
        let due = Horizons { records, keys: snapshot.keys.min(records) };
        let count_until = |event| volumes.partition_point(|volume| volume.last <= event);
        let volumes = &volumes[..count_until(records)];
        let Some(&last) = volumes.last().filter(|_| due != progress.pruned) else { return Ok(()) };
        for index in count_until(base.max(progress.checked))..volumes.len() {
            self.check_volume(volumes[..index].last().copied(), volumes[index], progress).await?;
        }
        match self.blocking(move |inner| inner.pruner.prune(&last, due.keys)).await {
            Ok(true) => progress.pruned = due,
            Ok(false) | Err(StoreError::Closed) => {}
            Err(error) => {
                self.0.replica.shared.apply.faults().report_read_error(error.clone());
                return Err(error);
            }
        }
        Ok(())
    }

    /// Reads a volume from this node's target and checks its digests. The leader verified the volume when it uploaded it,
    /// but that may have been long ago, or in another target. If the check fails, repairs the volume and checks again.
    async fn check_volume(
        &self,
        previous: Option<Volume>,
        volume: Volume,
        progress: &mut Progress,
    ) -> Result<(), StoreError> {
        let archive = self.0.readers.archive.for_bulk_transfer(&Arc::default());
        let source = archive.clone();
        let groups = self.blocking(move |_| ChunkGroup::all(&source, &volume)).await?;
        // Each group has its own blocking call, so that a node that stops does not wait for the whole volume.
        for index in (0..groups.len()).cycle().skip(progress.first_group).take(groups.len()) {
            progress.first_group = index;
            let check = || {
                let (group, source) = (groups[index].clone(), archive.clone());
                self.blocking(move |_| group.check(&source))
            };
            while let Err(error) = check().await {
                let was_repaired = progress.repaired_at.is_some_and(|at| at.elapsed() < REPAIR_INTERVAL);
                if was_repaired || !self.repair(previous, volume).await {
                    return Err(error);
                }
                progress.repaired_at = Some(Instant::now());
            }
        }
        (progress.checked, progress.first_group, progress.repaired_at) = (volume.last, 0, None);
        Ok(())
    }

    /// Replaces a volume's bad objects from the local journal. Returns `false` if the target could not be reached.
    async fn repair(&self, previous: Option<Volume>, volume: Volume) -> bool {
        let archive = self.0.readers.archive.for_bulk_transfer(&self.0.repair);
        let repaired = self.blocking(move |inner| {
            let is_reachable = archive.check_manifest(&volume).is_ok();
            is_reachable.then(|| repair(&archive, inner.source(), previous.as_ref(), &volume)).transpose()
        });
        match repaired.await {
            Ok(None) => return false,
            Ok(Some(0)) => {}
            Ok(Some(objects)) => {
                tracing::warn!(objects, first = %volume.first, "replaced missing or corrupt objects in the archive")
            }
            Err(error) => tracing::warn!(%error, first = %volume.first, "failed to repair an archived volume"),
        }
        true
    }
}

/// Returns the last event of the volumes that satisfy `is_old`, which must hold for a prefix of the volumes.
fn last_event(volumes: &[Volume], is_old: impl Fn(&Volume) -> bool) -> Sequence {
    volumes[..volumes.partition_point(is_old)].last().map_or(Sequence(0), |volume| volume.last)
}

/// Returns whether every event of a volume is at least `age` old.
fn is_older(volume: &Volume, age: Duration, now: Timestamp) -> bool {
    Duration::from_nanos(now.0.saturating_sub(volume.last_time.0)) >= age
}
