//! The links between part lots that a disassembly records. A trace follows them if the product has no lot to follow.

use std::collections::{BTreeMap, BTreeSet};

use super::trace::moves_after;
use counterfoil_core::command::LotResolution;
use counterfoil_core::event::{EventBody, Record};
use counterfoil_core::types::{AssetId, Code, Sequence, WorkOrderId};

/// The disassemblies of untracked products that a forward trace has read.
#[derive(Debug, Default)]
pub(super) struct Recoveries {
    /// The products whose disassemblies were read.
    pub(super) products: BTreeSet<AssetId>,
    /// The other lots that may have received a lot's units, each with the event of the recovery.
    pub(super) targets: BTreeMap<(AssetId, Code), Vec<(Code, Sequence)>>,
    /// The disassembled quantity, by product and work order. Excludes draws whose order is a guess.
    pub(super) drawn: BTreeMap<(AssetId, WorkOrderId), i128>,
    records: BTreeSet<Sequence>,
}

impl Recoveries {
    /// Adds the record of a disassembly, unless it was already added or its product is lot-tracked.
    pub(super) fn add(&mut self, record: &Record) {
        let Some((product, resolution)) = untracked_disassembly(record) else { return };
        if !self.records.insert(record.sequence) {
            return;
        }
        for draw in resolution.draws.iter().filter(|draw| !draw.is_guess) {
            *self.drawn.entry((product, draw.work_order)).or_default() += i128::from(draw.units.0);
        }
        for (cause, _, _) in record.view().events() {
            for moved in moves_after(record, cause) {
                for source in source_lots(resolution, moved.asset, moved.lot) {
                    self.targets.entry((moved.asset, source)).or_default().push((moved.lot, cause));
                }
            }
        }
    }
}

/// Returns the product and the resolution in the record of a disassembly, if the product is not lot-tracked.
pub(super) fn untracked_disassembly(record: &Record) -> Option<(AssetId, &LotResolution)> {
    let product = record.view().events().find_map(|(sequence, body, _)| match body {
        EventBody::StockMoved(it) if it.from == it.location && moves_after(record, sequence).is_empty() => {
            Some(it.asset)
        }
        _ => None,
    })?;
    record.events.iter().find_map(|event| match &event.body {
        EventBody::LotsResolved(resolution) => Some((product, &**resolution)),
        _ => None,
    })
}

/// Returns the other lots that the parts recovered into `lot` may have come from.
pub(super) fn source_lots(resolution: &LotResolution, item: AssetId, lot: Code) -> impl Iterator<Item = Code> {
    let parts = resolution.parts.iter().filter(move |part| part.material.component == item);
    let own = parts.filter(move |part| part.material.lot.is_none_or(|number| number == lot));
    own.flat_map(|part| part.source_lots.iter().copied())
}
