//! Conversion between units of measure.
//!
//! The ledger counts every item in its asset's smallest unit, so no balance depends on a conversion. Code that accepts
//! quantities from users converts them here. A conversion is either exact or fails.

use crate::command::Units;
use crate::decimal::{self, DecimalError};
use crate::types::Quantity;
use crate::types::quantities::fits;

/// The physical dimension of a unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Dimension {
    Mass,
    Length,
    Area,
    Volume,
}

/// The built-in units, with their sizes in nanograms, micrometres, square millimetres and microlitres. The pound and
/// the inch follow the international agreement of 1959.
const STANDARD: [(&str, Dimension, u64); 19] = [
    ("mg", Dimension::Mass, 1_000_000),
    ("g", Dimension::Mass, 1_000_000_000),
    ("kg", Dimension::Mass, 1_000_000_000_000),
    ("t", Dimension::Mass, 1_000_000_000_000_000),
    ("oz", Dimension::Mass, 28_349_523_125),
    ("lb", Dimension::Mass, 453_592_370_000),
    ("mm", Dimension::Length, 1_000),
    ("cm", Dimension::Length, 10_000),
    ("m", Dimension::Length, 1_000_000),
    ("km", Dimension::Length, 1_000_000_000),
    ("in", Dimension::Length, 25_400),
    ("ft", Dimension::Length, 304_800),
    ("mm2", Dimension::Area, 1),
    ("cm2", Dimension::Area, 100),
    ("m2", Dimension::Area, 1_000_000),
    ("ml", Dimension::Volume, 1_000),
    ("cl", Dimension::Volume, 10_000),
    ("l", Dimension::Volume, 1_000_000),
    ("m3", Dimension::Volume, 1_000_000_000),
];

/// SI symbols that differ from a built-in unit only in case. Case is otherwise ignored, which would turn a megagram
/// into a milligram.
const MEGA_UNITS: [&str; 4] = ["Mg", "Ml", "Mm", "Mm2"];

/// An error converting a quantity to an item's own unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnitError {
    /// The number is invalid or out of range.
    Number(DecimalError),
    /// There is no conversion from the unit to the item's unit.
    Unknown,
    /// The quantity is not a whole number of the item's smallest unit.
    Inexact,
}

/// Returns `(a, b)` such that one `unit` equals `a / b` of `other`, if both units have the same dimension.
fn ratio(unit: &str, other: &str) -> Option<(u128, u128)> {
    if unit.eq_ignore_ascii_case(other) {
        return Some((1, 1));
    }
    let find = |name: &str| STANDARD.iter().find(|(known, ..)| known.eq_ignore_ascii_case(name));
    let ((_, dimension, size), (_, other_dimension, other_size)) = (find(unit)?, find(other)?);
    let (mut divisor, mut rest) = (*size, *other_size);
    while rest > 0 {
        (divisor, rest) = (rest, divisor % rest);
    }
    (dimension == other_dimension).then(|| ((size / divisor).into(), (other_size / divisor).into()))
}

impl Units {
    /// Returns whether the number of conversions is within the limit and each has a unique name and a valid size.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        let names = || self.conversions.iter().map(|it| it.unit.as_str()).chain([self.stock.as_str()]);
        let is_own = |name: &str| names().filter(|other| other.eq_ignore_ascii_case(name)).count() == 1;
        let is_size = |quantity: Quantity| quantity.0 > 0 && fits(quantity);
        self.conversions.len() <= Self::CONVERSIONS_MAX
            && self
                .conversions
                .iter()
                .all(|it| !it.unit.as_str().is_empty() && is_own(it.unit.as_str()) && is_size(it.quantity))
    }

    /// Converts a decimal `number` in `unit` to the smallest unit of an item whose asset has this scale. The unit must
    /// be one of the item's units, or a built-in unit with the same dimension as one of them.
    ///
    /// # Errors
    /// Returns a [`UnitError`] if the number is invalid, the unit is unknown or the result is not exact.
    pub fn quantity(&self, number: &str, unit: &str, scale: u8) -> Result<Quantity, UnitError> {
        let overflow = UnitError::Number(DecimalError::Overflow);
        let stock = (self.stock.as_str(), 10_u128.checked_pow(scale.into()).ok_or(overflow)?);
        let known =
            || [stock].into_iter().chain(self.conversions.iter().map(|it| (it.unit.as_str(), it.quantity.0.into())));
        if MEGA_UNITS.contains(&unit) && known().all(|(name, _)| name != unit) {
            return Err(UnitError::Unknown);
        }
        let named = known().filter(|(name, _)| name.eq_ignore_ascii_case(unit));
        let leads = |(name, size)| Some((ratio(unit, name)?, size));
        let ((times, per), size) = named.chain(known()).find_map(leads).ok_or(UnitError::Unknown)?;

        let places = number.split_once('.').map_or(0, |(_, places)| places.trim_end_matches('0').len());
        let places = u8::try_from(places).map_err(|_| overflow)?;
        let digits = u128::from(decimal::parse(number, places).map_err(UnitError::Number)?);
        let all = digits.checked_mul(times).and_then(|all| all.checked_mul(size)).ok_or(overflow)?;
        let per = 10_u128.checked_pow(places.into()).and_then(|power| power.checked_mul(per)).ok_or(overflow)?;
        if all % per != 0 {
            return Err(UnitError::Inexact);
        }
        u64::try_from(all / per).ok().map(Quantity).filter(|quantity| fits(*quantity)).ok_or(overflow)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Conversion;
    use crate::types::UnitName;

    fn units(stock: &str, conversions: &[(&str, u64)]) -> Units {
        let conversion = |&(unit, quantity)| Conversion { unit: UnitName::cut(unit), quantity: Quantity(quantity) };
        Units { stock: UnitName::cut(stock), conversions: conversions.iter().map(conversion).collect() }
    }

    #[test]
    fn a_quantity_is_converted_exactly_or_not_at_all() {
        let (flour, screws) = (units("kg", &[("sack", 25_000)]), units("", &[("box", 12), ("kg", 400)]));
        for (units, scale, number, unit, expected) in [
            (&flour, 3, "250", "g", Ok(250)),
            (&flour, 3, "1.5", "KG", Ok(1_500)),
            (&flour, 3, "0.5", "sack", Ok(12_500)),
            (&flour, 3, "2", "t", Ok(2_000_000)),
            (&flour, 3, "100000", "lb", Ok(45_359_237)),
            (&flour, 3, "1", "mg", Err(UnitError::Inexact)),
            (&flour, 3, "1", "m", Err(UnitError::Unknown)),
            (&flour, 3, "9223372036854775807", "t", Err(UnitError::Number(DecimalError::Overflow))),
            (&screws, 0, "2.5", "Box", Ok(30)),
            (&screws, 0, "500", "g", Ok(200)),
            (&screws, 0, "0.1", "box", Err(UnitError::Inexact)),
        ] {
            assert_eq!(units.quantity(number, unit, scale), expected.map(Quantity), "{number} {unit}");
        }
    }

    #[test]
    fn unit_names_must_be_unique_and_valid() {
        assert!(units("kg", &[("sack", 25)]).is_whole());
        for wrong in [&[("KG", 2)][..], &[("box", 2), ("Box", 3)], &[("box", 0)], &[("", 1)]] {
            assert!(!units("kg", wrong).is_whole(), "{wrong:?}");
        }
    }
}
