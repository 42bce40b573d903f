//! Requests backups during a run, and afterwards restores every backup that was reported as verified.

use std::collections::BTreeSet;
use std::error::Error;
use std::path::Path;
use std::sync::atomic::Ordering;
use std::time::Duration;

use counterfoil_client::{Client, ClientError, api};
use counterfoil_core::types::Sequence;
use counterfoil_proto::convert;
use counterfoil_rng::Rng;
use counterfoil_store::Disk;
use counterfoil_store::backup::check::survey;
use counterfoil_store::backup::fallback::restore_with_fallback;
use counterfoil_store::backup::plan::Goal;
use counterfoil_store::backup::restore::{RestoreOptions, Tolerance};
use counterfoil_store::backup::vault::Vault;
use counterfoil_store::backup::{Control, read_catalogue};
use counterfoil_store::identity::ClusterId;
use counterfoil_store::journal::{Journal, JournalOptions};

use crate::archiving::Archiving;
use crate::backup_target::{BackupObservations, BackupTarget, is_verified};
use crate::damage::restores::Sample;
use crate::damage::scrubs::check_scrubs;
use crate::mirror::log_index;
use crate::operator::Membership;
use crate::workload::{SharedState, client};
use crate::{lockstep, trace};

/// Derives a separate random stream for the requests.
const STREAM: u64 = 0x6261_636b_7570_0000;
/// The interval between random decisions whether to request a backup, and between polls for the final backup.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The probability, in percent, of a request in each interval.
const REQUEST_PERCENT: u64 = 4;
/// The same probability in a run with damage.
const DAMAGE_REQUEST_PERCENT: u64 = 20;
/// The same probability while full backups are paused.
const PAUSED_REQUEST_PERCENT: u64 = 10;
/// The number of polls after which the final backup is requested again.
const POLLS_MAX: u32 = 16;
/// The requested kinds. A kind's frequency here is its weight.
const KINDS: [api::BackupKind; 5] = {
    use api::BackupKind::{Differential, Full, Incremental};
    [Full, Differential, Incremental, Incremental, Incremental]
};

/// Requests backups from random members until the workload stops. Then heals the target and waits for one more verified
/// backup, which shows that the faults have not stopped backups permanently. Does nothing without a target.
///
/// # Errors
/// Returns an error if a scrub misses damage, or any client error other than a server error or a timeout.
pub async fn request_backups(
    notes: &SharedState,
    membership: &Membership,
    target: Option<&BackupTarget>,
    seed: u64,
) -> turmoil::Result {
    if let Some(target) = target {
        notes.wait_until_ready().await;
        let mut random = Rng::new(seed ^ STREAM);
        while !notes.is_stopped() {
            tokio::time::sleep(POLL_INTERVAL).await;
            let percent = match target.damaged_archive {
                None => REQUEST_PERCENT,
                Some(_) if target.are_full_backups_paused() => PAUSED_REQUEST_PERCENT,
                Some(_) => DAMAGE_REQUEST_PERCENT,
            };
            if random.chance(percent) {
                let member = client(&[*random.pick(&membership.members())])?;
                tolerate(request_jobs(&member, notes, target, &mut random).await)?;
            }
        }
        target.store.heal();
        if let Some(archiving) = &target.damaged_archive {
            check_scrubs(target, archiving, membership, &mut random).await?;
        }
        let id = loop {
            let member = client(&[*random.pick(&membership.members())])?;
            if let Some(id) = tolerate(back_up(&member, notes, target).await)?.flatten() {
                break id;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        };
        if let Some(archiving) = &target.damaged_archive {
            target.add_sample(Sample::new(target, archiving, Some(id)));
            // The audit requires the whole history.
            target.store.buckets().undo_all();
            archiving.store.buckets().undo_all();
        }
    }
    notes.end();
    Ok(())
}

/// Requests a backup. In a run with damage, a second request or a test restore may follow while it is being written.
async fn request_jobs(
    member: &Client,
    notes: &SharedState,
    target: &BackupTarget,
    random: &mut Rng,
) -> Result<(), ClientError> {
    let mut kind = *random.pick(&KINDS);
    if target.damaged_archive.is_none() {
        return request_backup(member, notes, target, kind).await.map(drop);
    }
    if target.are_full_backups_paused() {
        kind = api::BackupKind::Incremental;
    } else if random.chance(50) {
        kind = api::BackupKind::Full;
    }
    let backup_id = request_backup(member, notes, target, kind).await?;
    tokio::time::sleep(Duration::from_millis(random.below(POLL_INTERVAL.as_millis() as u64))).await;
    match random.below(4) {
        0 | 1 => request_backup(member, notes, target, kind).await.map(drop),
        2 => member.check_backup(api::CheckBackupRequest { backup_id, trial: true }).await.map(drop),
        _ => Ok(()),
    }
}

/// Requests a backup, records what it must contain, and returns its id.
async fn request_backup(
    member: &Client,
    notes: &SharedState,
    target: &BackupTarget,
    kind: api::BackupKind,
) -> Result<String, ClientError> {
    let acknowledged = notes.acknowledged.load(Ordering::Relaxed);
    let id = member.run_backup(api::RunBackupRequest { kind: kind.into() }).await?.backup_id;
    target.observations().requests.insert(id.clone(), acknowledged);
    Ok(id)
}

/// Turns the errors that faults cause into `None`.
pub fn tolerate<T>(response: Result<T, ClientError>) -> Result<Option<T>, ClientError> {
    match response {
        Err(ClientError::Refused(_) | ClientError::Deadline { .. }) => Ok(None),
        response => response.map(Some),
    }
}

/// Requests an incremental backup. Returns its id if the node lists it as verified in time.
async fn back_up(member: &Client, notes: &SharedState, target: &BackupTarget) -> Result<Option<String>, ClientError> {
    let id = request_backup(member, notes, target, api::BackupKind::Incremental).await?;
    for _ in 0..POLLS_MAX {
        tokio::time::sleep(POLL_INTERVAL).await;
        let backups = member.list_backups(api::ListBackupsRequest {}).await?.backups;
        if let Some(check) = backups.into_iter().find(|backup| backup.backup_id == id).and_then(|backup| backup.check) {
            return Ok(check.problem.is_empty().then_some(id));
        }
    }
    Ok(None)
}

/// Restores each verified backup into `dir`, from the objects that existed at its verification, and compares the result
/// with the cluster's journal. Returns the number of restored backups.
///
/// # Errors
/// Returns the first violation.
pub fn check_backups(
    target: &BackupTarget,
    archiving: Option<&Archiving>,
    records: &[api::Record],
    dir: &Path,
) -> Result<u64, String> {
    // A restore runs on real threads and in real time, so its log lines are not part of the run.
    trace::stop_hashing();
    let check = || -> Result<u64, String> {
        let observations = std::mem::take(&mut *target.observations());
        check_requests(&observations)?;
        let BackupObservations { verified, hidden, samples, .. } = observations;
        for sample in samples {
            if sample.check(dir)? {
                archiving.inspect(|archiving| archiving.count("failed_restores"));
            }
        }
        for (id, objects) in &verified {
            restore(objects.as_ref(), archiving, id, records, dir)
                .map_err(|error| format!("verified backup {id}: {error}"))?;
        }
        check_retention(target.store.buckets().snapshot().as_ref(), &hidden)
            .map_err(|error| format!("a verified backup was not retained: {error}"))?;
        Ok(verified.len() as u64)
    };
    let joined = std::thread::scope(|threads| threads.spawn(check).join());
    joined.map_err(|panic| format!("a restore panicked: {}", lockstep::panic_message(panic.as_ref())))?
}

/// Checks that each requested backup has every event that was acknowledged before the request.
fn check_requests(observations: &BackupObservations) -> Result<(), String> {
    for (id, acknowledged) in &observations.requests {
        let end = observations.manifests.get(id).map(|backup| backup.end.sequence);
        if let Some(end) = end.filter(|end| end < acknowledged) {
            return Err(format!("backup {id} ends at event {end}, but was requested after event {acknowledged}"));
        }
    }
    Ok(())
}

fn restore(
    vault: &dyn Vault,
    archiving: Option<&Archiving>,
    id: &str,
    records: &[api::Record],
    dir: &Path,
) -> Result<(), Box<dyn Error>> {
    let (catalogue, _) = read_catalogue(vault)?;
    let manifest = catalogue.find(id).ok_or("its manifest is corrupt")?;
    let archive = archiving.map(Archiving::open).unwrap_or_default();
    let disk = archiving.map_or_else(Disk::real, |it| Disk::real().with_segment_blocks(it.settings.segment_blocks));
    let options =
        RestoreOptions { disk, cluster: ClusterId::random(), archive, rewind_to: None, tolerance: Tolerance::Nothing };
    let control = Control::default();
    let goal = Goal::Backup(id.to_owned());
    let (_, restored) = restore_with_fallback(vault, &catalogue, &goal, (dir, &options, &control), &|_| {})?;
    // The node took this digest from its running ledger.
    if (restored.position, Some(restored.digest)) != (manifest.end.position(), manifest.end_digest()) {
        return Err(format!("expected the digest {} at {:?}: {restored:?}", manifest.end_digest, manifest.end).into());
    }
    let RestoreOptions { disk, archive, .. } = options;
    let journal = Journal::open_intact_prefix(&dir.join("journal"), JournalOptions { disk, ..Default::default() })?;
    if let Some(archiving) = archiving.filter(|_| journal.reader().base().segments > 0) {
        archiving.count("restores_from_base");
    }
    let found = journal.reader().with_archive(archive, JournalOptions::default().cache_bytes).read(
        Sequence(1),
        usize::MAX,
        usize::MAX,
    )?;
    let expected = &records[..records.partition_point(|record| log_index(record) < manifest.end.next_index().0)];
    if found.len() != expected.len() {
        return Err(format!("restored {} records, but the cluster had {}", found.len(), expected.len()).into());
    }
    for (found, expected) in found.iter().map(|record| convert::event::record(record.view())).zip(expected) {
        if found != *expected {
            return Err(format!("restored {found:?}, but the cluster has {expected:?}").into());
        }
    }
    drop(journal);
    Ok(std::fs::remove_dir_all(dir)?)
}

/// Checks that every verified backup that the target lists can still be restored to its last event, using only backups
/// that are not corrupt. The `hidden` backups are exempt.
fn check_retention(vault: &dyn Vault, hidden: &BTreeSet<String>) -> Result<(), Box<dyn Error>> {
    let (catalogue, _) = read_catalogue(vault)?;
    let corrupt = survey(vault, &catalogue, &Control::default())?.corrupt_backups;
    let intact = corrupt.iter().fold(catalogue.clone(), |rest, (id, _)| rest.without(id));
    for manifest in catalogue.backups.iter().filter(|it| is_verified(vault, &it.id) && !hidden.contains(&it.id)) {
        intact.plan_among(&catalogue, &Goal::Backup(manifest.id.clone()))?;
    }
    Ok(())
}
