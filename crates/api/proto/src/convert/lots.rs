//! The mappings of lots: their movements, expiry and quarantine.

use super::prelude::*;
use counterfoil_vocabulary::production::records::{Lot, LotTerms};
use pb::set_lot::Change;

two_way! {
    |wire, it|
    SetLot { asset_id: asset, lot, change };
    ReleaseIssuedLot { work_order_id: work_order, asset_id: asset, lot, reason };
}

one_way! {
    |it|
    LotTerms { asset_id: asset, lot: number, expires_day: expires, expired, quarantined };
    LotSet { terms }
    outgoing { set: SetLot { asset: it.terms.asset, lot: it.terms.number, change: it.change }.to_wire() };
    LotExpired { terms };

    LotsMoved { moves };
    LotMove { asset_id: asset, lot, from_account_id: from, to_account_id: to, quantity, counted_to }
    unmapped { from_hidden, to_hidden };
    TracedMove as LotMove { from_account_id: from, to_account_id: to, quantity, counted_to }
    unmapped { sequence, time, cause };

    BlockedStock { balances };
    BlockedBalance { account_id: account, asset_id: asset, quantity };
}

scalars! {
    Option<Change>: LotChange;
    |wire, field| match required(wire.as_ref(), field)? {
        Change::ExpiresDay(day) => Ok(Self::Expires(Some(Day(*day)))),
        Change::NeverExpires(flag) => selected(*flag, "never_expires").map(|()| Self::Expires(None)),
        Change::Quarantine(reason) => code(reason, "quarantine").map(Self::Quarantine),
        Change::Release(reason) => code(reason, "release").map(Self::Release),
    };
    |it| Some(match it {
        Self::Expires(Some(day)) => Change::ExpiresDay(day.0),
        Self::Expires(None) => Change::NeverExpires(true),
        Self::Quarantine(reason) => Change::Quarantine(reason.to_wire()),
        Self::Release(reason) => Change::Release(reason.to_wire()),
    })
}

/// Converts a location's holding of a lot.
#[must_use]
pub fn stocked(lot: &Lot, terms: &LotTerms) -> pb::StockedLot {
    pb::StockedLot { location_id: lot.account.0, quantity: lot.quantity.0, terms: terms.to_wire() }
}

/// Converts a lot movement for a lot trace. `cause` is the event that caused the movement and directly precedes it, and
/// `before` is the sequence of `cause`.
#[must_use]
pub fn traced_move(
    sequence: Sequence,
    time: u64,
    moved: &LotMove,
    before: Sequence,
    cause: &EventBody,
) -> pb::TracedMove {
    use pb::traced_move::Cause;
    let cause = match cause {
        EventBody::StockMoved(stock) => Some(Cause::StockMove(stock.kind.to_wire())),
        EventBody::Trade(_) => Some(Cause::TradeId(before.0)),
        EventBody::Transferred(transferred) => Some(Cause::TransferId(transferred.id.to_wire())),
        EventBody::PendingPosted(posted) => Some(Cause::TransferId(posted.transfer.to_wire())),
        other => other.work_order().map(|order| Cause::WorkOrderId(order.id.0)),
    };
    pb::TracedMove { sequence: sequence.0, time, cause, ..moved.to_wire() }
}
