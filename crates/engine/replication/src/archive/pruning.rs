//! Moves the horizons, and deletes this node's copy of the history before them.
//!
//! A node deletes only what lies before the horizons of its newest snapshot. Replaying the log from that snapshot, here
//! or on a node that receives it, therefore never needs a deleted record or key. Immediately before it deletes a
//! volume's files, the node reads that volume from each of its targets.

use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::scrub::unit_name;
use super::{Archiver, ArchiverInner, INTERVAL, LedgerStatus, Task};
use counterfoil_core::archive::{ArchiveStep, Horizons, Volume};
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::{Sequence, Timestamp};
use counterfoil_store::StoreError;
use counterfoil_store::archive::describe;
use counterfoil_store::archive::verify::inspect_volume;
use counterfoil_store::backup::inspect::Extent;

/// Sets how long pruning waits for a regular snapshot before it requests an extra one: the newest snapshot's size
/// divided by this rate. The wait keeps archiving from causing frequent snapshots of a large state.
const SNAPSHOT_BYTES_PER_SECOND: u64 = 1 << 20;

/// The longest wait for an ordinary snapshot.
const SNAPSHOT_WAIT_MAX: Duration = Duration::from_secs(30 * 60);

/// How far this node has pruned since it started.
#[derive(Debug, Default)]
struct Progress {
    /// The journal's base when the retired segments were last listed. Only a change of the base adds any.
    listed_at: Sequence,
    retired: BTreeSet<u64>,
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
                let reduced = std::mem::take(&mut self.state().reduced_losses);
                for loss in reduced {
                    self.propose(ArchiveStep::AcceptLoss(loss)).await;
                }
                sleep(INTERVAL).await;
            }
        };
        let pruning = async {
            let (mut ahead_since, mut progress, mut pause) = (None, Progress::default(), INTERVAL);
            loop {
                sleep(pause).await;
                let snapshot = self.snapshot_horizons(&mut ahead_since).await;
                let pruned = self.prune(snapshot, &mut progress).await;
                let result = pruned.and(self.remove_retired(&mut progress).await);
                pause = self.finish_round(Task::Prune, result, pause);
            }
        };
        tokio::join!(observing, pruning);
    }

    /// Reads the ledger's status and the sizes of new segments.
    async fn observe(&self) -> Result<(), StoreError> {
        let state = self.0.replica.state();
        let status = state.read(|ledger| LedgerStatus {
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
        let ages = &self.0.replica.shared.ages;
        let aged = last_event(&volumes, |volume| ages.has_age(volume.last, self.0.options.keep_time));
        let records = self.end_of_old_volumes(&volumes, now).min(aged).max(horizons.records);
        let is_outside = |volume: &Volume, window| is_older(volume, window, now) && ages.has_age(volume.last, window);
        let expired = key_window.map(|window| last_event(&volumes, |volume| is_outside(volume, window)));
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
            let _ = self.0.replica.take_snapshot().await;
        }
        horizons
    }

    /// Deletes the volumes that are before the snapshot's horizons and outside this node's recent part.
    async fn prune(&self, snapshot: Horizons, progress: &mut Progress) -> Result<(), StoreError> {
        let (volumes, base) = (self.0.readers.archive.volumes(), self.0.readers.journal.base().last);
        let records = self.end_of_old_volumes(&volumes, self.now()).min(snapshot.records).max(base);
        // The volume at the base is pruned already, but more of the command ids may have expired.
        for &volume in volumes.iter().filter(|volume| (base..=records).contains(&volume.last)) {
            let due = Horizons { records: volume.last, keys: snapshot.keys.min(volume.last) };
            if due == progress.pruned {
                continue;
            }
            match self.blocking(move |inner| inner.prune_volume(&volume, due.keys)).await {
                Ok(true) => progress.pruned = due,
                Ok(false) | Err(StoreError::Closed) => break,
                Err(error) => {
                    self.0.replica.shared.apply.faults().report_read_error(error.clone());
                    return Err(error);
                }
            }
        }
        Ok(())
    }

    /// Deletes what remains of a journal that a snapshot has replaced. The remains of a lost volume stay.
    async fn remove_retired(&self, progress: &mut Progress) -> Result<(), StoreError> {
        let base = self.0.readers.journal.base().last;
        if base != progress.listed_at {
            let retired = self.blocking(|inner| inner.pruner.retired_segments()).await?;
            if !retired.is_subset(&progress.retired) {
                self.0.scrub.retry_repairs();
            }
            progress.retired = retired;
            progress.listed_at = base;
        }
        let archive = &self.0.readers.archive;
        for &volume in archive.volumes().iter() {
            let segments = volume.first_segment..volume.end_segment;
            if progress.retired.range(segments.clone()).next().is_none() || !archive.loss_of(&volume).bitmap.is_empty()
            {
                continue;
            }
            self.blocking(move |inner| inner.check_volume(&volume).and_then(|()| inner.pruner.remove_retired(&volume)))
                .await?;
            progress.retired.retain(|segment| !segments.contains(segment));
        }
        Ok(())
    }
}

impl ArchiverInner {
    /// Returns `false` if the volume cannot be pruned yet.
    fn prune_volume(&self, volume: &Volume, keys: Sequence) -> Result<bool, StoreError> {
        if !self.pruner.is_ready(volume, keys) {
            return Ok(false);
        }
        if volume.last > self.readers.journal.base().last {
            self.check_volume(volume)?;
        }
        self.pruner.prune(volume, keys)
    }

    /// Checks that every target has the volume intact. The scrub repairs any damage, from this node's copy if need be.
    fn check_volume(&self, volume: &Volume) -> Result<(), StoreError> {
        if injected_bugs::is_active(Bug::ArchiveNotVerified) {
            return Ok(());
        }
        let mut inspector = self.readers.archive.inspector(&self.pruning)?;
        // The listing finds known damage, so that retries do not download the volume again.
        for extent in [Extent::Listing, Extent::Contents] {
            let damage = inspect_volume(&mut inspector, volume, extent).map_err(describe)?;
            inspector.all_responded().map_err(describe)?;
            if let Some(damage) = damage.first() {
                self.scrub.report_damage(&unit_name(volume));
                return Err(describe(damage.error().clone()));
            }
        }
        Ok(())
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
