//! Converts the quantities of existing items into the stock units that the ledger uses for them.

use std::collections::BTreeMap;

use counterfoil_client::units::to_core;
use counterfoil_core::command::Units;
use counterfoil_core::production::UnitError;
use counterfoil_core::types::UnitName;

use crate::apply::identity::{Parts, new_scale};
use crate::apply::known::LedgerState;
use crate::base::{ImportError, Question};
use crate::interpret::conversion::Converter;
use crate::map::value_option;

use crate::interpret::{Catalogue, Part, PartKey};
use crate::notation::is_measure;

/// Gives a new part that the files price but do not count the unit of its price, such as kg.
pub fn adopt_price_units(catalogue: &mut Catalogue, parts: &mut Parts, known: &LedgerState) {
    for (key, part) in &mut catalogue.parts {
        let is_open = part.unit.is_empty()
            && !part.is_pieces
            && part.stock.is_empty()
            && (catalogue.boms.is_empty() || part.only_in_stock.is_some());
        if is_open && !known.assets.contains_key(&parts.ids[key]) && part.prices().all(|price| is_measure(&price.unit))
        {
            let unit = part.prices().next().map(|price| price.unit.clone());
            part.unit = unit.unwrap_or_default();
            parts.scales.insert(key.clone(), new_scale(part));
        }
    }
}

/// Converts the catalogue's quantities in place. Fails if a unit is unknown or a conversion is not exact.
pub fn convert(catalogue: &mut Catalogue, parts: &Parts, known: &LedgerState) -> Result<(), ImportError> {
    let mut converters = BTreeMap::<&PartKey, _>::new();
    let from: Vec<(PartKey, String)> =
        catalogue.parts.iter().map(|(key, part)| (key.clone(), part.unit.clone())).collect();
    for (key, from) in from.iter().filter(|(_, from)| !from.is_empty()) {
        let item = known.items.get(&parts.ids[key]);
        let Some(details) = item.and_then(|item| item.details.as_ref()) else { continue };
        let (units, scale) =
            (to_core(&details.units.clone().unwrap_or_default())?, u8::try_from(parts.scales[key]).unwrap_or(u8::MAX));
        if units.stock.as_str().is_empty() && units.quantity("1", from, scale) == Err(UnitError::Unknown) {
            // An item list sets the unit.
            if catalogue.parts[key].settings.is_some() {
                continue;
            }
            let (name, code) = (&catalogue.parts[key].name, &known.assets[&parts.ids[key]].code);
            return Err(ImportError::Invalid(format!(
                "{name} is counted in {from} in this file, but item {code} has no unit. Run `production item describe {code}` with \
                 --unit {from} if that is its unit, or with --conversion {from}=12 if one {from} holds 12; \
                 nothing was changed"
            )));
        }
        if !from.eq_ignore_ascii_case(units.stock.as_str()) {
            converters.insert(key, Converter { from, units, scale });
        }
    }
    let invalid = |name: &str, reason| ImportError::Invalid(format!("{name} {reason}; nothing was changed"));
    for (key, recipe) in &mut catalogue.boms {
        let Some(to) = converters.get(key) else { continue };
        recipe.output = to.quantity(recipe.output).map_err(|reason| invalid(&catalogue.parts[key].name, reason))?;
    }
    for line in catalogue.boms.values_mut().flat_map(|recipe| &mut recipe.lines) {
        if let Some(to) = converters.get(&line.component) {
            to.need(&mut line.quantity, &mut line.loss)
                .map_err(|reason| invalid(&catalogue.parts[&line.component].name, reason))?;
        }
    }
    for (key, part) in &mut catalogue.parts {
        let Some(to) = converters.get(key) else { continue };
        part.convert(to).map_err(|reason| invalid(&part.name, reason))?;
        part.unit = to.units.stock.to_string();
    }
    for (key, part) in &mut catalogue.parts {
        let stored = known.details(parts.ids[key]).and_then(|details| details.units.as_ref());
        let mut units = stored.map(to_core).transpose()?.unwrap_or_default();
        if part.is_pieces && is_measure(units.stock.as_str()) {
            let reason = format!("is counted in pieces in the files, but its item is counted in {}", units.stock);
            return Err(invalid(&part.name, reason));
        }
        if units.stock.as_str().is_empty() {
            units.stock = UnitName::cut(&part.unit);
        }
        convert_prices(part, &units, parts.scales[key])
            .map_err(|question| ImportError::Questions(vec![question.at(&part.name)]))?;
    }
    Ok(())
}

/// Converts each price that names a unit, such as 21.00 per reel, to a price for a quantity in the stock unit.
fn convert_prices(part: &mut Part, units: &Units, scale: u32) -> Result<(), Question> {
    let has_no_unit = units.stock.as_str().is_empty() && !part.is_pieces;
    for price in part.prices().filter(|price| !price.unit.is_empty()) {
        let to = Converter { from: &price.unit, units: units.clone(), scale: u8::try_from(scale).unwrap_or(u8::MAX) };
        price.per = to.quantity(price.per).map_err(|_| {
            let unit = &price.unit;
            let basis = format!("per {unit}");
            let size = value_option(&basis, "100");
            let mut question = Question::new(format!(
                "costs {price}, but the size of a {unit} is unknown. If it is 100 for all parts, specify {size}. For \
                 an existing item, run `production item describe` with --conversion {unit}=100"
            ));
            if has_no_unit {
                question =
                    question.answer(value_option(&basis, "unit"), format!("if such parts are counted in {unit}"));
            }
            question.answer("--columns price=", "to import the parts without prices")
        })?;
        price.unit.clear();
    }
    Ok(())
}
