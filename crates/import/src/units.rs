//! Quantities of one part in several units: grams in a bill of materials, kilograms in the stock list, boxes in the ledger.

use super::catalogue::{Catalogue, Part, PartKey};
use super::identity::Parts;
use super::known::Known;
use super::lists::Loss;
use super::numbers::Decimal;
use crate::cli::CliError;
use crate::cli::quantities::units_of;
use crate::cli::table::amount;
use crate::core::command::Units;
use crate::core::production::UnitError;
use crate::core::types::UnitName;

/// Decimal places that a quantity may get by being converted, before its asset has any.
const PLACES: u8 = 6;

/// The decimal places of a new part's asset. They are for good, and a later file may well have grams of what is kept in
/// kilograms.
pub fn places(part: &Part) -> u32 {
    let has_thousandths = ["kg", "m", "l"].iter().any(|unit| part.unit.eq_ignore_ascii_case(unit));
    part.places.max(if has_thousandths { 3 } else { 0 })
}

/// The way from the unit of a row to the one that its part is kept in.
pub struct Converter<'a> {
    from: &'a str,
    units: Units,
    scale: u8,
}

impl<'a> Converter<'a> {
    /// To the unit in which the files name a part first; `None` where there is nothing to convert.
    pub fn to_first(from: &'a str, part: &Part) -> Option<Self> {
        let differs = !from.is_empty() && !part.unit.is_empty() && !from.eq_ignore_ascii_case(&part.unit);
        differs.then(|| Self {
            from,
            units: Units { stock: UnitName::cut(&part.unit), conversions: Vec::new() },
            scale: PLACES,
        })
    }

    /// A quantity in that unit, or why there is none.
    pub fn quantity(&self, value: Decimal) -> Result<Decimal, String> {
        let (from, to) = (self.from, self.kept_in());
        let converted = self
            .units
            .quantity(&value.to_string(), from, self.scale)
            .and_then(|quantity| Decimal::read(&amount(quantity.0, self.scale.into())).map_err(UnitError::Number));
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

/// Brings the quantities of items that the ledger has into the units that they are kept in there.
pub fn to_ledger(catalogue: &mut Catalogue, parts: &Parts, known: &Known) -> Result<(), CliError> {
    let mut converters = std::collections::BTreeMap::<&PartKey, _>::new();
    let from: Vec<(PartKey, String)> =
        catalogue.parts.iter().map(|(key, part)| (key.clone(), part.unit.clone())).collect();
    for (key, from) in from.iter().filter(|(_, from)| !from.is_empty()) {
        let item = known.items.get(&parts.ids[key]);
        let Some(details) = item.and_then(|item| item.details.as_ref()) else { continue };
        let (units, scale) =
            (units_of(&details.units.clone().unwrap_or_default())?, u8::try_from(parts.scales[key]).unwrap_or(u8::MAX));
        if units.stock.as_str().is_empty() && units.quantity("1", from, scale) == Err(UnitError::Unknown) {
            let (name, code) = (&catalogue.parts[key].name, &known.assets[&parts.ids[key]].code);
            return Err(CliError::Check(format!(
                "{name} is counted in {from} here, and in pieces or no unit before. `production item describe {code}` says \
                 which it is: --unit {from} if that is one of it, --conversion {from}=12 if it is twelve; nothing was changed"
            )));
        }
        if !from.eq_ignore_ascii_case(units.stock.as_str()) {
            converters.insert(key, Converter { from, units, scale });
        }
    }
    let refused = |name: &str, reason| CliError::Check(format!("{name} {reason}; nothing was changed"));
    for (key, recipe) in &mut catalogue.boms {
        let Some(to) = converters.get(key) else { continue };
        recipe.output = to.quantity(recipe.output).map_err(|reason| refused(&catalogue.parts[key].name, reason))?;
    }
    for line in catalogue.boms.values_mut().flat_map(|recipe| &mut recipe.lines) {
        if let Some(to) = converters.get(&line.component) {
            to.need(&mut line.quantity, &mut line.loss)
                .map_err(|reason| refused(&catalogue.parts[&line.component].name, reason))?;
        }
    }
    for (key, part) in &mut catalogue.parts {
        let Some(to) = converters.get(key) else { continue };
        to.price(part.cost).map_err(|reason| refused(&part.name, reason))?;
        for value in [&mut part.counted, &mut part.reorder_point].into_iter().flatten() {
            *value = to.quantity(*value).map_err(|reason| refused(&part.name, reason))?;
        }
        part.unit = to.units.stock.to_string();
    }
    Ok(())
}
