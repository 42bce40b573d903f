//! Validation and conversion of lot expiry and quarantine.

use super::shape::{asset, code};
use super::{Invalid, Reason, wire_command};
use crate::v1 as pb;
use counterfoil_core::command::{LotChange, SetLot};
use counterfoil_core::event::LotSet;
use counterfoil_core::production::records::{Lot, LotTerms};
use counterfoil_core::types::Day;

/// Validates and converts a `SetLot` command.
pub(super) fn set_lot(wire: &pb::SetLot) -> Result<SetLot, Invalid> {
    use pb::set_lot::Change;
    let change = match wire.change.as_ref().ok_or_else(|| Invalid::missing("change"))? {
        Change::ExpiresDay(day) => LotChange::Expires(Some(Day(*day))),
        Change::NeverExpires(true) => LotChange::Expires(None),
        Change::NeverExpires(false) => {
            return Err(Invalid::new("never_expires", Reason::OutOfRange, "must be true when it is set"));
        }
        Change::Quarantine(reason) => LotChange::Quarantine(code(reason, "quarantine")?),
        Change::Release(reason) => LotChange::Release(code(reason, "release")?),
    };
    Ok(SetLot { asset: asset(wire.asset_id, "asset_id")?, lot: code(&wire.lot, "lot")?, change })
}

/// Converts a lot's expiry and quarantine status to protobuf.
#[must_use]
pub fn terms(terms: &LotTerms) -> pb::LotTerms {
    pb::LotTerms {
        asset_id: terms.asset.0,
        lot: terms.number.to_string(),
        expires_day: terms.expires.map(|day| day.0),
        expired: terms.expired,
        quarantined: terms.quarantined,
    }
}

/// Converts a `LotSet` event to protobuf.
pub(super) fn set(set: &LotSet) -> pb::LotSet {
    let command = SetLot { asset: set.terms.asset, lot: set.terms.number, change: set.change };
    pb::LotSet { terms: Some(terms(&set.terms)), set: Some(wire_command::set_lot(&command)) }
}

/// Converts a location's holding of a lot to protobuf.
#[must_use]
pub fn stocked(lot: &Lot, stored_terms: &LotTerms) -> pb::StockedLot {
    pb::StockedLot { location_id: lot.account.0, quantity: lot.quantity.0, terms: Some(terms(stored_terms)) }
}
