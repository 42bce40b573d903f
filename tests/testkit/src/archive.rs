//! Simulates, for a [`Bench`], the work of the archiver and of the leader's server. The bench's own list of journal
//! records replaces the archive.

use std::collections::BTreeMap;

use counterfoil_core::archive::{ArchiveStep, Volume};
use counterfoil_core::command::{Command, Proposal};
use counterfoil_core::event::Record;
use counterfoil_core::history::Original;

use crate::bench::Bench;

impl Bench {
    /// Returns the next archive volume, which covers all events that are not in an earlier volume.
    pub fn next_volume(&self) -> Box<Volume> {
        let previous = self.ledger.volumes().last().copied().unwrap_or_default();
        Box::new(Volume {
            first_segment: previous.end_segment,
            end_segment: previous.end_segment + 1,
            first: previous.last.plus(1),
            last: self.ledger.sequence(),
            last_time: self.ledger.time(),
            ..Volume::default()
        })
    }

    /// Proposes an archive step without advancing the time.
    pub fn propose_step(&mut self, step: ArchiveStep) {
        let time = self.ledger.time();
        self.apply(self.next_stamp(time), Proposal { archive: Some(step), ..Proposal::new(time, Vec::new()) });
    }

    /// Returns the records to attach to a proposal with these commands.
    pub fn records_to_attach(&self, commands: &[Command]) -> Vec<Record> {
        let mut attached = BTreeMap::new();
        for original in commands.iter().filter_map(|command| Original::of(&command.body)) {
            let record =
                |event| Some(self.records[self.records.partition_point(|record| record.sequence <= event) - 1].clone());
            attached
                .extend(original.records(&self.history, record).into_iter().map(|record| (record.sequence, record)));
        }
        attached.into_values().collect()
    }
}
