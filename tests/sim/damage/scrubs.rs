//! Checks that every member's scrubs report all damage, and that damage with a good copy is repaired.

use std::time::Duration;

use counterfoil_client::api;
use counterfoil_core::archive::Volume;
use counterfoil_rng::Rng;
use counterfoil_store::backup::Manifest;

use crate::archiving::Archiving;
use crate::backup_target::{BackupTarget, is_verified, objects};
use crate::backups::tolerate;
use crate::buckets::{Buckets, DamageKind};
use crate::lockstep;
use crate::operator::Membership;
use crate::workload::client;

/// The interval between two reads of the members' status.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The time allowed for the scrubs, in milliseconds. It is enough for several passes.
const TIMEOUT_MS: u64 = 25_000;

/// Adds damage that only a scrub can find, and waits until all damage of the run is repaired or reported.
///
/// # Errors
/// Returns what is still neither after the timeout, or an unexpected client error.
pub async fn check_scrubs(
    backups: &BackupTarget,
    archiving: &Archiving,
    membership: &Membership,
    random: &mut Rng,
) -> turmoil::Result {
    while !membership.is_idle() {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    flip_bits(backups, archiving, random);
    let deadline_ms = lockstep::elapsed_ms() + TIMEOUT_MS;
    for id in membership.members() {
        let member = client(&[id])?;
        loop {
            let backup_status =
                tolerate(member.get_backup_status(api::GetBackupStatusRequest {}).await)?.unwrap_or_default();
            let archive_status =
                tolerate(member.get_archive_status(api::GetArchiveStatusRequest {}).await)?.unwrap_or_default();
            match check_backups(backups, &backup_status).and_then(|()| check_archive(archiving, &archive_status)) {
                Ok(()) => break,
                Err(_) if lockstep::elapsed_ms() < deadline_ms => tokio::time::sleep(POLL_INTERVAL).await,
                Err(problem) => return Err(format!("the scrub of node {id} {problem}").into()),
            }
        }
    }
    Ok(())
}

/// Flips a bit in one copy of a backup's part and of an archived segment. Clients no longer read either.
fn flip_bits(backups: &BackupTarget, archiving: &Archiving, random: &mut Rng) {
    let parts = live_backups(backups).iter().flat_map(|backup| objects(backup).skip(1)).collect();
    let segments = archiving.volumes().iter().flat_map(|it| archiving.segment_objects(it.first_segment)).collect();
    let candidates: [(_, Vec<String>); 2] = [(&backups.store, parts), (&archiving.store, segments)];
    for (store, names) in candidates.iter().filter(|(_, names)| !names.is_empty()) {
        let mut buckets = store.buckets();
        let bucket = random.below(buckets.count() as u64) as usize;
        buckets.damage(bucket, random.pick(names).as_str(), DamageKind::BitFlip, random);
    }
}

/// Returns the backups that were reported as verified, and that no node has started to remove.
fn live_backups(target: &BackupTarget) -> Vec<Manifest> {
    let observations = target.observations();
    let ids = observations.verified.keys().filter(|id| !observations.removed.contains(*id));
    ids.map(|id| observations.manifests[id].clone()).collect()
}

fn check_backups(target: &BackupTarget, status: &api::GetBackupStatusResponse) -> Result<(), String> {
    let backups = live_backups(target);
    let buckets = target.store.buckets();
    let mut names = Vec::new();
    for backup in &backups {
        if !buckets.is_intact(&Manifest::object(&backup.id)) {
            // Without the manifest, a node may not know the parts.
            if status.alarm.is_empty() || status.alarm.starts_with("the points between") {
                return Err(format!("raises no alarm about the manifest of backup {}", backup.id));
            }
            continue;
        }
        let lost = objects(backup).find(|name| !buckets.is_intact(name));
        if let Some(lost) = lost.filter(|_| is_verified(buckets.snapshot().as_ref(), &backup.id)) {
            return Err(format!("leaves a backup verified although {lost} is damaged"));
        }
        names.extend(objects(backup));
    }
    check_objects(&buckets, &names, status.scrub.as_ref())
}

fn check_archive(archiving: &Archiving, status: &api::GetArchiveStatusResponse) -> Result<(), String> {
    let mut names = Vec::new();
    for volume in archiving.volumes() {
        names.extend(check_volume(archiving, &volume, &status.damaged)?);
    }
    check_objects(&archiving.store.buckets(), &names, status.scrub.as_ref())
}

/// Checks the objects of a volume that have no intact copy. Returns the objects that a node can know of.
fn check_volume(archiving: &Archiving, volume: &Volume, reported: &[api::EventRange]) -> Result<Vec<String>, String> {
    let names = archiving.objects(volume);
    let buckets = archiving.store.buckets();
    let Some(lost) = names.iter().rfind(|name| !buckets.is_intact(name)) else { return Ok(names) };
    if !reported.iter().any(|range| range.first_sequence <= volume.first.0 && volume.last.0 <= range.last_sequence) {
        return Err(format!("does not report {}, although {lost} is damaged", volume.events()));
    }
    let has_events = names.iter().filter(|name| name.contains(".journal.")).all(|name| buckets.is_intact(name));
    if has_events && !buckets.is_denied(lost) {
        return Err(format!("has not rebuilt {lost} from the volume's events"));
    }
    Ok(if names.last() == Some(lost) { vec![lost.clone()] } else { names })
}

/// Checks that no object could be repaired from the other target, and that the status counts every bad copy.
fn check_objects(buckets: &Buckets, names: &[String], status: Option<&api::ScrubStatus>) -> Result<(), String> {
    let status = status.ok_or("has no status")?;
    let damaged: Vec<_> = names.iter().filter(|name| buckets.bad_copies(name) > 0).collect();
    if let Some(name) = damaged.iter().find(|name| buckets.is_intact(name) && !buckets.is_denied(name)) {
        return Err(format!("has not repaired {name} from the other target"));
    }
    let copies: usize = damaged.iter().map(|name| buckets.bad_copies(name)).sum();
    if status.damaged_objects < copies as u64 || (copies > 0 && status.problem.is_empty()) {
        return Err(format!("reports {} of {copies} damaged copies of {damaged:?}", status.damaged_objects));
    }
    Ok(())
}
