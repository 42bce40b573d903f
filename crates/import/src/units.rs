//! Quantities of one part in several units: grams in a bill of materials, kilograms in the stock list, boxes in the ledger.

use counterfoil_client::amounts;
use counterfoil_core::command::Units;
use counterfoil_core::production::UnitError;
use counterfoil_core::types::UnitName;

use crate::lists::Loss;
use crate::numbers::Decimal;

/// Decimal places that a quantity may get by being converted, before its asset has any.
const PLACES: u8 = 6;

/// The way from the unit of a row to the one that its part is kept in.
pub struct Converter<'a> {
    pub from: &'a str,
    pub units: Units,
    pub scale: u8,
}

impl<'a> Converter<'a> {
    /// To the unit in which the files name a part first; `None` where there is nothing to convert.
    pub fn to_first(from: &'a str, to: &str) -> Option<Self> {
        let differs = !from.is_empty() && !to.is_empty() && !from.eq_ignore_ascii_case(to);
        differs.then(|| Self {
            from,
            units: Units { stock: UnitName::cut(to), conversions: Vec::new() },
            scale: PLACES,
        })
    }

    /// A quantity in that unit, or why there is none.
    pub fn quantity(&self, value: Decimal) -> Result<Decimal, String> {
        let (from, to) = (self.from, self.kept_in());
        let converted = self.units.quantity(&value.to_string(), from, self.scale).and_then(|quantity| {
            Decimal::read(&amounts::format(quantity.0, self.scale.into())).map_err(UnitError::Number)
        });
        converted.map_err(|error| match error {
            UnitError::Unknown => format!("is counted in {from} here, and in {to} before"),
            UnitError::Inexact => format!("is counted in {to}, with too few decimal places for {value} {from}"),
            UnitError::Number(error) => format!("has {value} {from}: {error}"),
        })
    }

    /// Refuses a price: nothing says which of the two units it is for.
    pub fn price(&self, price: Option<Decimal>) -> Result<(), String> {
        let (from, to) = (self.from, self.kept_in());
        price.map_or(Ok(()), |price| {
            Err(format!("costs {price}, which can be for one {from} or one {to}: write its row in {to}"))
        })
    }

    /// What an assembly needs, with its losses.
    pub fn need(&self, quantity: &mut Decimal, loss: &mut Option<Loss>) -> Result<(), String> {
        let losses = loss.iter_mut().flat_map(|loss| [&mut loss.set_up, &mut loss.multiple]);
        losses.chain([quantity]).try_for_each(|value| self.quantity(*value).map(|converted| *value = converted))
    }

    fn kept_in(&self) -> &str {
        Some(self.units.stock.as_str()).filter(|unit| !unit.is_empty()).unwrap_or("pieces")
    }
}
