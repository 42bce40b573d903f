//! Converts a part's quantities between units, such as grams in a bill of materials and kilograms in a stock list.

use counterfoil_client::amounts;
use counterfoil_vocabulary::command::{UnitError, Units};
use counterfoil_vocabulary::types::UnitName;

use crate::interpret::lists::Loss;
use crate::notation::vocabulary::{DOZENS, folded};
use crate::notation::{Decimal, canonical};

/// The maximum number of decimal places of a converted quantity when the part's scale is not known yet.
const PLACES: u8 = 6;

/// A conversion from a row's unit to its part's stock unit.
pub struct Converter<'a> {
    pub from: &'a str,
    pub units: Units,
    pub scale: u8,
}

impl<'a> Converter<'a> {
    /// Returns a converter to `to`, the first unit that the files use for the part, or `None` if no conversion is
    /// needed.
    pub fn to_first(from: &'a str, to: &str) -> Option<Self> {
        let differs = !from.is_empty() && !to.is_empty() && !from.eq_ignore_ascii_case(to);
        differs.then(|| Self {
            from,
            units: Units { stock: UnitName::cut(to), conversions: Vec::new() },
            scale: PLACES,
        })
    }

    /// Converts a quantity, or returns the reason why it cannot be converted.
    pub fn quantity(&self, value: Decimal) -> Result<Decimal, String> {
        let (from, to) = (self.from, self.kept_in());
        let number = value.to_string();
        let converted = self.units.quantity(&number, from, self.scale).or_else(|error| match error {
            UnitError::Unknown => self.canonical_units().quantity(&number, from, self.scale),
            error => Err(error),
        });
        let converted = converted.and_then(|quantity| {
            Decimal::read(&amounts::format(quantity.0, self.scale.into())).map_err(UnitError::Number)
        });
        converted.map_err(|error| match error {
            UnitError::Unknown => {
                format!("is counted in {from} here but in {to} elsewhere, and there is no conversion")
            }
            UnitError::Inexact => format!("is counted in {to}, with too few decimal places for {value} {from}"),
            UnitError::Number(error) => format!("has {value} {from}: {error}"),
        })
    }

    /// Fails if the row has a price, because the price could be per the row's unit or per the part's stock unit.
    pub fn price(&self, price: Option<Decimal>) -> Result<(), String> {
        let (from, to) = (self.from, self.kept_in());
        price.filter(|_| canonical(from) != canonical(to)).map_or(Ok(()), |price| {
            Err(format!("costs {price}, which could be per {from} or per {to}: use {to} in this row"))
        })
    }

    /// Converts a component's quantity and losses in place.
    pub fn need(&self, quantity: &mut Decimal, loss: &mut Option<Loss>) -> Result<(), String> {
        let losses = loss.iter_mut().flat_map(|loss| [&mut loss.set_up, &mut loss.multiple]);
        losses.chain([quantity]).try_for_each(|value| self.quantity(*value).map(|converted| *value = converted))
    }

    /// Returns the part's units under their canonical names. An item can store another spelling, such as `Litre`.
    fn canonical_units(&self) -> Units {
        let mut units = self.units.clone();
        for name in units.conversions.iter_mut().map(|conversion| &mut conversion.unit).chain([&mut units.stock]) {
            *name = UnitName::cut(&canonical(name.as_str()));
        }
        units
    }

    fn kept_in(&self) -> &str {
        Some(self.units.stock.as_str()).filter(|unit| !unit.is_empty()).unwrap_or("pieces")
    }
}

/// Returns the number of pieces in a batch of a product that is counted in pieces.
pub fn in_pieces(batch: Decimal, unit: &str) -> Result<Decimal, String> {
    let pieces = is_dozen(unit).then(|| batch.times(Decimal::whole(12))).flatten();
    pieces.ok_or_else(|| format!("is counted in pieces, but its bill of materials makes {batch} {unit}"))
}

pub fn is_dozen(unit: &str) -> bool {
    DOZENS.contains(&folded(unit))
}

/// Returns whether two different units convert without an item's own conversions, as g and kg do.
pub fn is_convertible(from: &str, to: &str) -> bool {
    Converter::to_first(from, to).is_some_and(|converter| converter.quantity(Decimal::default()).is_ok())
}

/// Returns a quantity in the one unit to which all measures of its kind convert, if that is exact.
pub fn in_base_unit(quantity: Decimal, unit: &str) -> (Decimal, String) {
    const BASE_UNITS: [&str; 4] = ["g", "mm", "mm2", "ml"];
    let convert = |base: &&str| Some((Converter::to_first(unit, base)?.quantity(quantity).ok()?, (*base).to_owned()));
    BASE_UNITS.iter().find_map(convert).unwrap_or_else(|| (quantity, unit.to_owned()))
}

/// The quantity of a component per unit of its assembly. It is equal for 0.6 kg in 1 kg and for 300 g in 500 g.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rate {
    /// The numerator and the denominator, in lowest terms.
    fraction: [i128; 2],
    units: [String; 2],
}

impl Rate {
    /// `batch` is the quantity and the unit of the assembly, unless the quantity is for one of it.
    pub fn new(quantity: Decimal, unit: &str, batch: Option<(Decimal, &str)>) -> Self {
        let (quantity, unit) = in_base_unit(quantity, unit);
        let (batch, batch_unit) = batch.map_or((Decimal::ONE, String::new()), |it| in_base_unit(it.0, it.1));
        let terms = [quantity, batch].map(Decimal::at_finest_scale);
        let [mut divisor, mut rest] = terms;
        while rest != 0 {
            (divisor, rest) = (rest, divisor % rest);
        }
        Self { fraction: terms.map(|term| term / divisor.max(1)), units: [unit, batch_unit] }
    }
}
