//! The archive as a subject of the [scrub](crate::scrub). A volume's name is its first event, padded so that it sorts.

use std::sync::Arc;

use super::Archiver;
use crate::scrub::Subject;
use counterfoil_core::archive::{AcceptedLoss, EventRange, Volume};
use counterfoil_store::archive::describe;
use counterfoil_store::archive::repair::{RecordSources, RepairSources, repair};
use counterfoil_store::archive::verify::inspect_volume;
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::inspect::{Damage, Extent, Inspector};

pub(super) fn unit_name(volume: &Volume) -> String {
    format!("{:020}", volume.first.0)
}

/// Returns the part of an accepted loss that is still corrupt or missing.
fn remainder(accepted: &AcceptedLoss, damage: &[Damage]) -> AcceptedLoss {
    // Without the manifest, the other objects were not checked.
    if damage.iter().any(|it| it.number == AcceptedLoss::MANIFEST) {
        return accepted.clone();
    }
    let objects: Vec<usize> = damage.iter().map(|it| it.number).filter(|number| accepted.covers(*number)).collect();
    AcceptedLoss::new(accepted.events, &objects)
}

/// Sorts damage so that the status names an object whose loss is not accepted.
fn unaccepted_first(mut damage: Vec<Damage>, accepted: &AcceptedLoss) -> Vec<Damage> {
    damage.sort_by_key(|it| accepted.covers(it.number));
    damage
}

impl Archiver {
    /// Scrubs the archive. Never returns.
    pub async fn scrub_loop(&self) {
        self.0.scrub.run(Arc::new(self.clone())).await;
    }

    /// Returns the objects that this node's scrub has found without an intact copy, for each volume within `events`.
    #[must_use]
    pub fn losses_within(&self, events: EventRange) -> Vec<AcceptedLoss> {
        let units = self.0.scrub.incomplete_units().into_iter();
        let losses = units.map(|(unit, lost)| AcceptedLoss::new(self.volume_named(&unit).0.events(), &lost));
        losses.filter(|loss| events.contains(loss.events)).collect()
    }

    /// Returns whether the loss of all these objects of a volume is accepted.
    pub(super) fn is_accepted(&self, unit: &str, lost: &[usize]) -> bool {
        let accepted = self.0.readers.archive.loss_of(&self.volume_named(unit).0);
        lost.iter().all(|number| accepted.covers(*number))
    }

    /// Returns the volume with this name, and the previous one.
    pub(super) fn volume_named(&self, unit: &str) -> (Volume, Option<Volume>) {
        let volumes = self.0.readers.archive.volumes();
        // The list of volumes only grows.
        let index = volumes.partition_point(|volume| unit_name(volume).as_str() < unit);
        (volumes[index], volumes[..index].last().copied())
    }
}

impl Subject for Archiver {
    fn units(&self, _: &mut Inspector<'_>) -> Result<Vec<String>, BackupError> {
        Ok(self.0.readers.archive.volumes().iter().map(unit_name).collect())
    }

    fn inspect(&self, inspector: &mut Inspector<'_>, unit: &str, extent: Extent) -> Result<Vec<Damage>, BackupError> {
        let (volume, _) = self.volume_named(unit);
        let accepted = self.0.readers.archive.loss_of(&volume);
        let mut damage = inspect_volume(inspector, &volume, extent)?;
        // An accepted loss silences the alarms of its objects, so it must not outlast their damage.
        if remainder(&accepted, &damage) != accepted && self.is_leader() {
            damage = inspect_volume(inspector, &volume, Extent::Contents)?;
            let rest = remainder(&accepted, &damage);
            let is_current = self.0.readers.archive.loss_of(&volume) == accepted;
            if rest != accepted && is_current && inspector.all_responded().is_ok() {
                self.state().reduced_losses.push(rest);
            }
        }
        Ok(unaccepted_first(damage, &accepted))
    }

    fn repair(&self, inspector: &mut Inspector<'_>, unit: &str) -> Result<Vec<Damage>, BackupError> {
        let (volume, previous) = self.volume_named(unit);
        let options = &self.0.options;
        // The backup manager reports the failures of its own target.
        let backups = options.backups.as_ref().and_then(|manager| manager.repair_source().ok());
        let history = &self.0.readers.journal;
        let backups = backups.as_ref().map(|(vault, catalogue)| RecordSources { vault: *vault, catalogue, history });
        let sources = RepairSources { disk: &options.disk, data_dir: &options.data_dir, backups };
        let damage = repair(inspector, sources, previous.as_ref(), &volume)?;
        Ok(unaccepted_first(damage, &self.0.readers.archive.loss_of(&volume)))
    }

    fn describe(&self, error: BackupError) -> String {
        describe(error).to_string()
    }
}
