//! Converts the quantities of existing items into the stock units that the ledger uses for them.

use std::collections::BTreeMap;

use counterfoil_client::api;
use counterfoil_client::units::to_core;
use counterfoil_vocabulary::command::{UnitError, Units};
use counterfoil_vocabulary::types::UnitName;

use crate::apply::identity::{Parts, new_scale};
use crate::apply::known::LedgerState;
use crate::base::{ImportError, Question, collect_all, unless_open};
use crate::interpret::catalogue::Recipe;
use crate::interpret::cells::PRICE_UNITS;
use crate::interpret::conversion::{Converter, in_pieces, is_convertible, is_dozen};
use crate::interpret::{Catalogue, Part, PartKey};
use crate::map::value_option;
use crate::notation::{Decimal, is_measure};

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

/// Counts a product that has no unit yet in that of its bill of materials. An item that is already manufactured keeps
/// its meaning, because an earlier release stored no such unit.
pub fn adopt_batch_units(catalogue: &mut Catalogue, parts: &mut Parts, known: &LedgerState) -> Result<(), ImportError> {
    for (key, recipe) in catalogue.boms.iter().filter(|it| !it.1.unit.is_empty() && !is_dozen(&it.1.unit)) {
        let id = parts.ids[key];
        let is_open =
            known.items.get(&id).is_none_or(|it| it.source() != api::Source::Make && is_measure(&recipe.unit));
        if is_open && stored_units(known, id)?.stock.as_str().is_empty() {
            let part = catalogue.parts.get_mut(key).expect("each product is a part");
            part.unit.clone_from(&recipe.unit);
            if !known.assets.contains_key(&id) {
                parts.scales.insert(key.clone(), new_scale(part));
            }
        }
    }
    Ok(())
}

/// Converts the catalogue's quantities in place. Fails if a unit is unknown or a conversion is not exact.
pub fn convert(catalogue: &mut Catalogue, parts: &Parts, known: &LedgerState) -> Result<(), ImportError> {
    let mut checks = Vec::new();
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
            let caution = match item.is_some_and(|item| item.source() == api::Source::Make) {
                true => "its unit must be that in which its existing bill of materials gives its output; ",
                false => "",
            };
            checks.push(Err(ImportError::Invalid(format!(
                "{name} is counted in {from} in this file, but item {code} has no unit. Run `production item describe {code}` with \
                 --unit {from} if that is its unit, or with --conversion {from}=12 if one {from} holds 12; \
                 {caution}\
                 nothing was changed"
            ))));
        } else if !from.eq_ignore_ascii_case(units.stock.as_str()) {
            converters.insert(key, Converter { from, units, scale });
        }
    }
    let invalid = |name: &str, reason| ImportError::Invalid(format!("{name} {reason}; nothing was changed"));
    for (key, recipe) in &mut catalogue.boms {
        let output = match converters.get(key) {
            Some(to) => to.quantity(recipe.output),
            None => in_stock_unit(recipe, stored_units(known, parts.ids[key])?, parts.scales[key]),
        };
        let result = output.map(|output| recipe.output = output);
        checks.push(result.map_err(|reason| invalid(&catalogue.parts[key].name, reason)));
    }
    for line in catalogue.boms.values_mut().flat_map(|recipe| &mut recipe.lines) {
        if let Some(to) = converters.get(&line.component) {
            let result = to.need(&mut line.quantity, &mut line.loss);
            checks.push(result.map_err(|reason| invalid(&catalogue.parts[&line.component].name, reason)));
        }
    }
    for (key, part) in &mut catalogue.parts {
        let Some(to) = converters.get(key) else { continue };
        checks.push(part.convert(to).map_err(|reason| invalid(&part.name, reason)));
        part.unit = to.units.stock.to_string();
    }
    let mut bases: BTreeMap<String, PriceBasis> = BTreeMap::new();
    for (key, part) in &mut catalogue.parts {
        let mut units = stored_units(known, parts.ids[key])?;
        if part.is_pieces && is_measure(units.stock.as_str()) {
            let reason = format!("is counted in pieces in the files, but its item is counted in {}", units.stock);
            checks.push(Err(invalid(&part.name, reason)));
        }
        if units.stock.as_str().is_empty() {
            units.stock = UnitName::cut(&part.unit);
        }
        convert_prices(part, &units, parts.scales[key], &mut bases);
    }
    checks.push(unless_open(Ok(()), basis_questions(&bases)));
    collect_all(checks).map(drop)
}

fn stored_units(known: &LedgerState, item: u32) -> Result<Units, ImportError> {
    let stored = known.details(item).and_then(|details| details.units.as_ref());
    Ok(stored.map(to_core).transpose()?.unwrap_or_default())
}

/// Returns the output of a bill of materials in its item's unit. An item without one is counted in the unit of the
/// output, except for dozens.
fn in_stock_unit(recipe: &Recipe, units: Units, scale: u32) -> Result<Decimal, String> {
    let (from, stock) = (recipe.unit.as_str(), units.stock.as_str());
    if stock.is_empty() && is_dozen(from) {
        return in_pieces(recipe.output, from);
    }
    if from.is_empty() || stock.is_empty() || from.eq_ignore_ascii_case(stock) {
        return Ok(recipe.output);
    }
    Converter { from, units, scale: u8::try_from(scale).unwrap_or(u8::MAX) }.quantity(recipe.output)
}

/// Asks about each unit whose size is unknown. Many units of parts that have none of their own share one question.
fn basis_questions(bases: &BTreeMap<String, PriceBasis>) -> Vec<Question> {
    const SINGLE_UNITS_MAX: usize = 3;
    let unitless = bases.iter().filter(|(_, basis)| basis.has_unitless_part && basis.example.is_some());
    let units: Vec<&str> = unitless.map(|(unit, _)| unit.as_str()).collect();
    if units.len() <= SINGLE_UNITS_MAX {
        return bases.iter().filter_map(|(unit, basis)| basis.question(unit)).collect();
    }
    let text = format!(
        "parts without a unit are priced per {}. If one of these holds 100 of what the file counts, also specify \
         --value 'per UNIT=100'",
        units.join(", ")
    );
    let question = Question::new(text)
        .answer(value_option(PRICE_UNITS, "unit"), "if each other part is counted in the unit of its price")
        .answer("--columns price=", "to import all parts without prices");
    vec![question]
}

/// The parts that are priced per one unit. An answer about that unit applies to all of them.
#[derive(Default)]
struct PriceBasis {
    parts: Vec<String>,
    /// The first part whose price cannot be converted, with that price.
    example: Option<String>,
    /// Whether any of the parts has no unit, and is not counted in pieces either.
    has_unitless_part: bool,
}

impl PriceBasis {
    fn question(&self, unit: &str) -> Option<Question> {
        let example = self.example.as_ref()?;
        let basis = format!("per {unit}");
        let size = value_option(&basis, "100");
        let mut question = Question::new(format!(
            "{example}, but the size of a {unit} is unknown. An answer applies to every part that is priced {basis}: \
             {}. If the size is 100 for all of them, specify {size}. If they differ, give each row its unit in the \
             file or, for an existing item, run `production item describe` with --conversion {unit}=100",
            self.parts.join(", ")
        ));
        if self.has_unitless_part {
            let condition = format!("only if all these parts are counted in {unit}, which becomes their unit");
            question = question.answer(value_option(&basis, "unit"), condition);
        }
        Some(question.answer("--columns price=", "to import all parts without prices").or_assuming([size]))
    }
}

/// Converts each price that names a unit, such as 21.00 per reel, to a price for a quantity in the stock unit.
fn convert_prices(part: &mut Part, units: &Units, scale: u32, bases: &mut BTreeMap<String, PriceBasis>) {
    let has_unit = !units.stock.as_str().is_empty() || part.is_pieces;
    let (name, own_unit) = (part.name.clone(), part.unit.clone());
    for price in part.prices().filter(|price| !price.unit.is_empty()) {
        let to = Converter { from: &price.unit, units: units.clone(), scale: u8::try_from(scale).unwrap_or(u8::MAX) };
        let per = to.quantity(price.per);
        let basis = bases.entry(price.unit.to_lowercase()).or_default();
        if per.is_err() || !is_convertible(&price.unit, &own_unit) {
            basis.has_unitless_part |= !has_unit;
            basis.parts.extend((basis.parts.last() != Some(&name)).then(|| name.clone()));
        }
        if let Ok(per) = per {
            price.per = per;
            price.unit.clear();
        } else {
            basis.example.get_or_insert_with(|| format!("{name}: costs {price}"));
        }
    }
}
