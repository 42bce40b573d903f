//! The checks that a restore, a test restore and a dry run all make before anything is written.

use super::image::read_image;
use super::inspect::{Extent, Inspector, Suspects};
use super::plan::{Goal, Plan, Until};
use super::restore::Tolerance;
use super::vault::Vault;
use super::{BackupError, Control, point};
use crate::archive::Archive;
use crate::archive::verify::{hides_events, inspect_volume};
use counterfoil_core::archive::{AcceptedLoss, EventRange, Volume};
use counterfoil_core::types::Sequence;

const NO_ARCHIVE: &str = "no archive is configured; copy the [archive] section (target, options and key_file) from the \
                          configuration of the cluster that made the backup";

/// The history that a restore leaves in the archive.
#[derive(Debug, Default)]
pub struct ArchivedHistory {
    /// The volumes up to the plan's base, which is the end of the last one.
    pub volumes: Vec<Volume>,
    /// The volumes in which events are missing, and whose loss is accepted or tolerated.
    pub missing: Vec<EventRange>,
}

/// Checks that the plan restores at least one event, and that the archive lists the objects of the events before the
/// plan's base. Reading them would take too long for a restore; that is the scrub's job.
///
/// # Errors
/// Returns [`BackupError::BeforeFirstEvent`], [`BackupError::Archive`], or an error from reading the backups.
pub fn preflight(
    vault: &dyn Vault,
    plan: &Plan<'_>,
    archive: &Archive,
    tolerance: Tolerance,
    control: &Control,
) -> Result<ArchivedHistory, BackupError> {
    if plan.start().sequence == 0 && point::of_plan(vault, plan)?.sequence == Sequence(0) {
        let goal = if let Until::Time(time) = plan.until { Goal::Time(time) } else { Goal::Sequence(Sequence(0)) };
        return Err(BackupError::BeforeFirstEvent { requested: goal.to_string() });
    }
    let Some((base, image)) = plan.base.zip(plan.image) else { return Ok(ArchivedHistory::default()) };
    let mut volumes = read_image(vault, image, control)?;
    volumes.retain(|volume| volume.last.0 <= base.sequence);
    // A test restore must not know more than a real one, so the node's suspects are not used.
    let target = archive.vault();
    let mut inspector = target.as_deref().map(|target| Inspector::new(target, &Suspects::default(), control));
    let mut missing = Vec::new();
    let mut unaccepted = Vec::new();
    let mut first_reason = None;
    for volume in &volumes {
        let unavailable = unavailable_objects(inspector.as_mut(), volume);
        if unavailable.is_empty() {
            continue;
        }
        control.check()?;
        missing.push(volume.events());
        let bitmap = plan.lost.iter().find(|(first, _)| *first == volume.first.0).map(|(_, bitmap)| bitmap.clone());
        let accepted = AcceptedLoss { events: volume.events(), bitmap: bitmap.unwrap_or_default() };
        if let Some((_, reason)) = unavailable.into_iter().find(|(number, _)| !accepted.covers(*number)) {
            unaccepted.push(volume.events());
            first_reason.get_or_insert(reason);
        }
    }
    match first_reason.filter(|_| tolerance == Tolerance::Nothing) {
        Some(reason) => Err(BackupError::Archive { events: EventRange::coalesce(unaccepted)[0], reason }),
        None => Ok(ArchivedHistory { volumes, missing: EventRange::coalesce(missing) }),
    }
}

/// Returns the number of each object without which events cannot be read, with the cause.
fn unavailable_objects(inspector: Option<&mut Inspector<'_>>, volume: &Volume) -> Vec<(usize, String)> {
    let Some(inspector) = inspector else { return vec![(AcceptedLoss::MANIFEST, NO_ARCHIVE.to_owned())] };
    match inspect_volume(inspector, volume, Extent::Listing) {
        Ok(damage) => {
            let unavailable = damage.iter().filter(|it| hides_events(it) && it.is_unavailable());
            unavailable.map(|it| (it.number, it.to_string())).collect()
        }
        Err(error) => vec![(AcceptedLoss::MANIFEST, crate::archive::describe(error).to_string())],
    }
}
