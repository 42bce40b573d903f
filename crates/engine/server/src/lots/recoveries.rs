//! Reads what earlier disassemblies did to a lot.

use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use crate::limits::LIST_EVENTS_MAX;
use counterfoil_core::command::Material;
use counterfoil_core::event::{EventBody, LotMove};
use counterfoil_core::types::{AssetId, Code, Sequence, StockMoveKind};
use counterfoil_store::index::HistoryKey;

fn is_recovery(cause: &EventBody) -> bool {
    matches!(cause, EventBody::StockMoved(it) if it.kind == StockMoveKind::Disassembly && it.to == it.location)
}

/// Returns whether a disassembly created the lot.
pub fn is_recovered_lot(
    events: &mut EventReader<'_>,
    item: AssetId,
    lot: Code,
    last: Sequence,
) -> Result<bool, ReadFault> {
    for sequence in Scan::forward(events.reading(), HistoryKey::Lot(item, lot.into()), Sequence(1)..=last) {
        let sequence = sequence?;
        if matches!(events.event(sequence)?.1, EventBody::LotsMoved(_)) {
            return Ok(is_recovery(events.event(Sequence(sequence.0 - 1))?.1));
        }
    }
    Ok(false)
}

/// Returns the lot of the first part of which products are not known to contain that many units.
pub fn first_exhausted(reader: &HistoryReader, parts: &[Material], last: Sequence) -> Result<Option<Code>, ReadFault> {
    let mut events = EventReader::new(reader);
    for part in parts {
        if !is_built_in(&mut events, part, last)? {
            return Ok(part.lot);
        }
    }
    Ok(None)
}

/// Returns whether work orders consumed this quantity of the part's lot, net of later returns and recoveries.
fn is_built_in(events: &mut EventReader<'_>, part: &Material, last: Sequence) -> Result<bool, ReadFault> {
    let lot = part.lot.expect("the part returns to a source lot");
    let mut built_in = 0_i128;
    for sequence in Scan::backward(events.reading(), HistoryKey::Lot(part.component, lot.into()), Sequence(1)..=last) {
        let sequence = sequence?;
        if events.events_read() >= LIST_EVENTS_MAX {
            break;
        }
        let (record, body, _) = events.event(sequence)?;
        let EventBody::LotsMoved(lots) = body else { continue };
        let (cause, _) = record.view().event(Sequence(sequence.0 - 1)).expect("a lot movement follows its cause");
        for moved in lots.moves.iter().filter(|moved| moved.asset == part.component && moved.lot == lot) {
            built_in += consumption(cause, moved);
        }
        if built_in >= i128::from(part.quantity.0) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the quantity that a movement puts into products. It is negative for units that come back.
fn consumption(cause: &EventBody, moved: &LotMove) -> i128 {
    let quantity = i128::from(moved.quantity.0);
    if is_recovery(cause) || matches!(cause, EventBody::MaterialsReturned(_)) {
        return -quantity;
    }
    let leaves_location = cause.work_order().is_some_and(|order| order.location == moved.from);
    if leaves_location && !matches!(cause, EventBody::CompletionUndone(_)) { quantity } else { 0 }
}
