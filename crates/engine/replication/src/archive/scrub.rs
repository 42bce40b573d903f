//! The archive as a subject of the [scrub](crate::scrub). A volume's name is its first event, padded so that it sorts.

use std::sync::Arc;

use super::Archiver;
use crate::scrub::Subject;
use counterfoil_core::archive::Volume;
use counterfoil_store::archive::describe;
use counterfoil_store::archive::repair::{RecordSources, RepairSources, repair};
use counterfoil_store::archive::verify::inspect_volume;
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::inspect::{Damage, Extent, Inspector};

pub(super) fn unit_name(volume: &Volume) -> String {
    format!("{:020}", volume.first.0)
}

impl Archiver {
    /// Scrubs the archive. Never returns.
    pub async fn scrub_loop(&self) {
        self.0.scrub.run(Arc::new(self.clone())).await;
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
        let damage = inspect_volume(inspector, &volume, extent)?;
        if !damage.is_empty() || !self.0.readers.archive.is_lost(&volume) || !self.is_leader() {
            return Ok(damage);
        }
        // An accepted loss silences the alarms of its volume, so it must not outlast the damage.
        let damage = inspect_volume(inspector, &volume, Extent::Contents)?;
        if damage.is_empty() && inspector.all_responded().is_ok() {
            self.state().recovered.push(volume.events());
        }
        Ok(damage)
    }

    fn repair(&self, inspector: &mut Inspector<'_>, unit: &str) -> Result<Vec<Damage>, BackupError> {
        let (volume, previous) = self.volume_named(unit);
        let options = &self.0.options;
        // The backup manager reports the failures of its own target.
        let backups = options.backups.as_ref().and_then(|manager| manager.repair_source().ok());
        let history = &self.0.readers.journal;
        let backups = backups.as_ref().map(|(vault, catalogue)| RecordSources { vault: *vault, catalogue, history });
        let sources = RepairSources { disk: &options.disk, data_dir: &options.data_dir, backups };
        repair(inspector, sources, previous.as_ref(), &volume)
    }

    fn describe(&self, error: BackupError) -> String {
        describe(error).to_string()
    }
}
