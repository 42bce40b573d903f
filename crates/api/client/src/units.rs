//! Item quantities with an optional unit of measure, such as `3box` or `250 g`.

use counterfoil_vocabulary::command::{Conversion, UnitError, Units};
use counterfoil_vocabulary::types::{Line, Quantity};

use crate::amounts::{self, AmountError};
use crate::{ClientError, api};

/// The reason why a quantity could not be parsed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum QuantityError {
    /// The number is invalid.
    #[error(transparent)]
    Amount(#[from] AmountError),
    /// The quantity is finer than the asset's scale.
    #[error("{text:?} is not a multiple of {smallest}, the smallest quantity of {code}")]
    Inexact {
        /// The input.
        text: String,
        /// The asset's code.
        code: String,
        /// The smallest representable quantity, with its unit.
        smallest: String,
    },
    /// The unit cannot be converted to the item's stock unit.
    #[error("{unit:?} is not a unit of {code}; its units are {known}")]
    UnknownUnit {
        /// The unit in the input.
        unit: String,
        /// The asset's code.
        code: String,
        /// The item's units, separated by commas, or `none`.
        known: String,
    },
    /// The item's unit definitions, as returned by the node, are invalid.
    #[error(transparent)]
    Client(#[from] ClientError),
}

/// Splits `text` into a number and a unit. Returns `None` if it has no unit.
pub(crate) fn split(text: &str) -> Option<(&str, &str)> {
    let (number, unit) = text.split_at(text.find(char::is_alphabetic)?);
    (!number.trim().is_empty()).then_some((number, unit.trim()))
}

/// Converts an item's units from their API representation to the vocabulary's type, which implements conversions.
///
/// # Errors
/// Returns [`ClientError::Protocol`] if the units are invalid.
pub fn to_core(wire: &api::Units) -> Result<Units, ClientError> {
    let conversion = |it: &api::UnitConversion| {
        Line::new(&it.unit).filter(|_| it.quantity > 0).map(|unit| Conversion { unit, quantity: Quantity(it.quantity) })
    };
    let conversions: Option<_> = wire.conversions.iter().map(conversion).collect();
    let units = Line::new(&wire.stock_unit).zip(conversions).map(|(stock, conversions)| Units { stock, conversions });
    units.filter(Units::is_whole).ok_or_else(|| ClientError::Protocol(format!("invalid item units: {wire:?}")))
}

/// Parses a quantity of `asset` and returns it in the asset's smallest unit. Get `units` from
/// [`Names::units_for`](crate::names::Names::units_for).
///
/// # Errors
/// Returns a [`QuantityError`] if the number or unit is invalid, or if the conversion is not exact.
pub fn parse_quantity(text: &str, asset: &api::Asset, units: &api::Units) -> Result<u64, QuantityError> {
    let Some((number, unit)) = split(text) else { return Ok(amounts::parse(text, asset.scale)?) };
    let scale = u8::try_from(asset.scale).unwrap_or(u8::MAX);
    let converted = to_core(units)?.quantity(&amounts::normalize(number)?, unit, scale);
    converted.map(|quantity| quantity.0).map_err(|error| match error {
        UnitError::Number(source) => QuantityError::Amount(AmountError::Decimal(source)),
        UnitError::Inexact => {
            let smallest = format!("{} {}", amounts::format(1, asset.scale), units.stock_unit).trim_end().to_owned();
            QuantityError::Inexact { text: text.to_owned(), code: asset.code.clone(), smallest }
        }
        UnitError::Unknown => {
            let names = [&units.stock_unit].into_iter().chain(units.conversions.iter().map(|it| &it.unit));
            let names: Vec<&str> = names.map(String::as_str).filter(|name| !name.is_empty()).collect();
            let known = if names.is_empty() { "none".to_owned() } else { names.join(", ") };
            QuantityError::UnknownUnit { unit: unit.to_owned(), code: asset.code.clone(), known }
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_are_converted_to_the_stock_unit() {
        let flour = api::Asset { code: "FLOUR".to_owned(), scale: 3, ..api::Asset::default() };
        let units = api::Units { stock_unit: "kg".to_owned(), conversions: Vec::new() };
        let parse = |text: &str| parse_quantity(text, &flour, &units);
        assert_eq!((parse("1.5"), parse("250 g")), (Ok(1_500), Ok(250)));
        assert!(matches!(parse("1mg"), Err(QuantityError::Inexact { .. })));
        assert!(matches!(parse("1000 Mg"), Err(QuantityError::UnknownUnit { .. })));
        assert!(matches!(parse("1 box"), Err(QuantityError::UnknownUnit { .. })));
    }
}
