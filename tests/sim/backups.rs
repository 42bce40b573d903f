//! Requests backups during a run, and afterwards restores every backup that was reported as verified.

use std::error::Error;
use std::path::Path;
use std::time::Duration;

use counterfoil_client::{Client, ClientError, api};
use counterfoil_core::types::Sequence;
use counterfoil_proto::convert;
use counterfoil_rng::Rng;
use counterfoil_store::Disk;
use counterfoil_store::backup::check::survey;
use counterfoil_store::backup::fallback::restore_with_fallback;
use counterfoil_store::backup::plan::{Catalogue, Goal};
use counterfoil_store::backup::restore::RestoreOptions;
use counterfoil_store::backup::vault::Vault;
use counterfoil_store::backup::{Control, read_catalogue};
use counterfoil_store::identity::ClusterId;
use counterfoil_store::journal::{Journal, JournalOptions};

use crate::archiving::Archiving;
use crate::backup_target::{BackupTarget, is_verified};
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
/// Returns any client error other than a server error or a timeout.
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
            if random.chance(REQUEST_PERCENT) {
                let member = client(&[*random.pick(&membership.members())])?;
                let request = api::RunBackupRequest { kind: (*random.pick(&KINDS)).into() };
                tolerate(member.run_backup(request).await)?;
            }
        }
        target.store.heal();
        while tolerate(back_up(&client(&[*random.pick(&membership.members())])?).await)? != Some(true) {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
    notes.end();
    Ok(())
}

/// Turns the errors that faults cause into `None`.
pub fn tolerate<T>(response: Result<T, ClientError>) -> Result<Option<T>, ClientError> {
    match response {
        Err(ClientError::Refused(_) | ClientError::Deadline { .. }) => Ok(None),
        response => response.map(Some),
    }
}

/// Requests an incremental backup. Returns whether the node lists it as verified in time.
async fn back_up(member: &Client) -> Result<bool, ClientError> {
    let id = member.run_backup(api::RunBackupRequest { kind: api::BackupKind::Incremental.into() }).await?.backup_id;
    for _ in 0..POLLS_MAX {
        tokio::time::sleep(POLL_INTERVAL).await;
        let backups = member.list_backups(api::ListBackupsRequest {}).await?.backups;
        if let Some(check) = backups.into_iter().find(|backup| backup.backup_id == id).and_then(|backup| backup.check) {
            return Ok(check.problem.is_empty());
        }
    }
    Ok(false)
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
        let verified = target.take_verified();
        for (id, objects) in &verified {
            restore(objects, archiving, id, records, dir).map_err(|error| format!("verified backup {id}: {error}"))?;
        }
        check_retention(target.store.objects.as_ref())
            .map_err(|error| format!("a verified backup was not retained: {error}"))?;
        Ok(verified.len() as u64)
    };
    let joined = std::thread::scope(|threads| threads.spawn(check).join());
    joined.map_err(|panic| format!("a restore panicked: {}", lockstep::panic_message(panic.as_ref())))?
}

fn restore(
    vault: &dyn Vault,
    archiving: Option<&Archiving>,
    id: &str,
    records: &[api::Record],
    dir: &Path,
) -> Result<(), Box<dyn Error>> {
    let (catalogue, _) = read_catalogue(vault, None, &Catalogue::default())?;
    let manifest = catalogue.find(id).ok_or("its manifest is corrupt")?;
    let archive = archiving.map(Archiving::open).unwrap_or_default();
    let disk = archiving.map_or_else(Disk::real, |it| Disk::real().with_segment_blocks(it.settings.segment_blocks));
    let options = RestoreOptions { disk, cluster: ClusterId::random(), archive, rewind_to: None };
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
/// that are not corrupt.
fn check_retention(vault: &dyn Vault) -> Result<(), Box<dyn Error>> {
    let (catalogue, _) = read_catalogue(vault, None, &Catalogue::default())?;
    let corrupt = survey(vault, &catalogue, &Control::default())?.corrupt_backups;
    let intact = corrupt.iter().fold(catalogue.clone(), |rest, (id, _)| rest.without(id));
    for manifest in catalogue.backups.iter().filter(|manifest| is_verified(vault, &manifest.id)) {
        intact.plan_among(&catalogue, &Goal::Backup(manifest.id.clone()))?;
    }
    Ok(())
}
