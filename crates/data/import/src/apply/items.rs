//! Builds the commands that define new items and change existing ones. A field that no file gives keeps its value.

use counterfoil_client::amounts::{self, FINE_PLACES};
use counterfoil_client::api;
use counterfoil_client::api::command::Body;
use counterfoil_vocabulary::types::{Line, LongText, Text, UnitName};

use crate::apply::known::LedgerState;
use crate::apply::suppliers::{Sourcing, Suppliers};
use crate::apply::work::{ItemChange, Step};
use crate::base::ImportError;
use crate::interpret::{LotSize, Part};
use crate::map::Options;
use crate::notation::Decimal;

/// A part with its asset, which may be new.
#[derive(Debug)]
pub struct Item<'a> {
    pub part: &'a Part,
    pub asset: api::Asset,
    pub currency: api::Asset,
    /// Whether a file has the part's bill of materials.
    pub is_made: bool,
    pub is_lot_tracked: bool,
    /// The item before the import.
    pub before: Option<&'a api::Item>,
}

impl Item<'_> {
    /// Returns the error for an item that cannot be imported. `reason` follows the item's name.
    pub fn invalid(&self, reason: &str) -> ImportError {
        ImportError::Item { name: self.part.name.clone(), reason: reason.to_owned() }
    }

    /// Converts a quantity to the asset's smallest unit.
    pub fn units(&self, quantity: Decimal) -> Result<u64, String> {
        quantity.at(self.asset.scale).map_err(|error| format!("has the quantity {quantity}: {error}"))
    }

    /// Returns the commands for the item, or `None` if it already matches the files.
    pub fn change(
        &self,
        options: &Options,
        known: &LedgerState,
        suppliers: &Suppliers,
    ) -> Result<Option<ItemChange>, String> {
        let asset_id = self.asset.asset_id;
        let stored = known.details(asset_id).cloned().unwrap_or_default();
        let defined = self.definition(options)?;
        let nothing = api::DescribeItem { asset_id, ..api::DescribeItem::default() };
        let described = self.description(&stored);
        let fine_cost = self.fine_cost()?;
        let part_number: Option<Text> = self.text(&stored.part_number, &self.part.own_number);
        let part_number = part_number.map(|number| number.to_string());
        let sourcing = suppliers.merge(self.part, &stored, &self.asset, &self.currency)?;

        let mut summary = self.differences(&defined, &described, fine_cost, options);
        summary.extend(part_number.iter().map(|number| format!("part number {number}")));
        summary.extend(sourcing.iter().map(|it| format!("supplied by {}", it.changed.join(" and "))));
        let suppliers = sourcing.as_ref().map_or(0, |it| it.changed.len());

        let mut bodies = Vec::new();
        let is_as_before =
            |before: &api::Item| definition(before) == defined && before.fine_cost == fine_cost.unwrap_or(0);
        if described != nothing || !self.before.is_some_and(is_as_before) {
            // The definition is complete, so a zero is not an omission.
            let clear = Some(api::ClearedSettings { all: true, ..Default::default() });
            bodies.push(Body::DefineItem(api::DefineItem { clear, ..defined }));
            // Defining an item clears its fine cost, so set the fine cost again.
            let described = api::DescribeItem { fine_cost, ..described };
            bodies.extend((described != nothing).then(|| Body::DescribeItem(Box::new(described))));
        }
        if part_number.is_some() || sourcing.is_some() {
            bodies.push(update(nothing, part_number, sourcing));
        }
        let steps: Vec<Step> = bodies.into_iter().map(|body| Step::new(&self.part.name, body)).collect();
        Ok((!steps.is_empty()).then(|| ItemChange { asset_id, steps, suppliers, summary: summary.join(", ") }))
    }

    fn definition(&self, options: &Options) -> Result<api::DefineItem, String> {
        let part = self.part;
        let fresh = api::DefineItem {
            asset_id: self.asset.asset_id,
            source: api::Source::Buy.into(),
            lead_days: if self.is_made { 0 } else { options.lead_days },
            currency_asset_id: self.currency.asset_id,
            lot_tracked: self.is_lot_tracked,
            ..api::DefineItem::default()
        };
        let mut item = self.before.map_or(fresh, definition);
        if let Some(settings) = &part.settings {
            if settings.lot_tracked != item.lot_tracked && self.before.is_some() {
                return Err("already exists, so its lot tracking cannot change: correct the traits column".to_owned());
            }
            (item.source, item.phantom) = (settings.source.into(), settings.phantom);
            item.safety_stock = self.units(settings.safety_stock)?;
            item.lot_rule = self.lot_rule(settings.lot_size)?;
        }
        if self.is_made {
            item.source = api::Source::Make.into();
        }
        if let Some(cost) = &part.cost {
            item.standard_cost = cost.per_unit(self.currency.scale)?.0;
        }
        if let Some(reorder_point) = part.reorder_point {
            item.reorder_point = self.units(reorder_point)?;
        }
        if let Some(safety_stock) = part.safety_stock {
            item.safety_stock = self.units(safety_stock)?;
        }
        item.lead_days = part.lead_days.unwrap_or(item.lead_days);
        item.phantom |= part.kit;
        Ok(item)
    }

    fn lot_rule(&self, size: LotSize) -> Result<Option<api::LotRule>, String> {
        use api::lot_rule::Rule;
        let rule = match size {
            LotSize::AsNeeded => return Ok(None),
            LotSize::Fixed(size) | LotSize::Multiple { multiple: size, .. } if size.is_zero() => {
                return Err("must have a fixed order quantity or order multiple above 0".to_owned());
            }
            LotSize::Fixed(size) => Rule::Fixed(self.units(size)?),
            LotSize::Multiple { minimum, multiple } => {
                Rule::Multiple(api::MultipleLot { minimum: self.units(minimum)?, multiple: self.units(multiple)? })
            }
        };
        Ok(Some(api::LotRule { rule: Some(rule) }))
    }

    /// Returns the cost in millionths of the currency's smallest unit, or `None` if it is a whole number of smallest
    /// units.
    fn fine_cost(&self) -> Result<Option<u64>, String> {
        let fine = match &self.part.cost {
            None => self.before.map_or(0, |item| item.fine_cost),
            Some(cost) if cost.per_unit(self.currency.scale)?.1 => 0,
            Some(cost) => cost.per_unit(self.currency.scale + FINE_PLACES)?.0,
        };
        Ok(Some(fine).filter(|fine| !fine.is_multiple_of(10_u64.pow(FINE_PLACES))))
    }

    /// Returns the text to store, if any. Only an item list replaces stored text, because another file may refer to the
    /// part by any of its names.
    fn text<const MAX: usize>(&self, stored: &str, imported: &str) -> Option<Line<MAX>> {
        // A cell can contain line breaks, but the ledger stores a single line.
        let new = Line::cut(&imported.replace(char::is_control, " "));
        let may_change = stored.is_empty() || self.part.settings.is_some();
        // Compare with the normalized form of the stored text. Reading a cell normalizes it, and that alone is not a
        // change.
        let is_same = crate::read::table::Cell::text(stored).text == new.as_str();
        (may_change && !imported.is_empty() && !is_same).then_some(new)
    }

    fn description(&self, stored: &api::ItemDetails) -> api::DescribeItem {
        let part = self.part;
        // An export that has no name for an item refers to it by its code.
        let name = match &part.settings {
            Some(settings) => settings.name.as_str(),
            None if part.name == part.code => "",
            None => &part.name,
        };
        let units = stored.units.clone().unwrap_or_default();
        let with_unit =
            |unit: UnitName| api::Units { stock_unit: unit.to_string(), conversions: units.conversions.clone() };
        api::DescribeItem {
            asset_id: self.asset.asset_id,
            name: self.text(&stored.name, name).as_ref().map(LongText::to_string),
            description: self.text(&stored.description, &part.description).as_ref().map(LongText::to_string),
            units: self.text("", &part.unit).filter(|_| units.stock_unit.is_empty()).map(with_unit),
            ..api::DescribeItem::default()
        }
    }

    /// Describes how the new definition differs from the current one, or from the defaults.
    fn differences(
        &self,
        item: &api::DefineItem,
        described: &api::DescribeItem,
        fine_cost: Option<u64>,
        options: &Options,
    ) -> Vec<String> {
        let defaults = api::DefineItem {
            lead_days: if self.part.lead_days.is_some() { 0 } else { item.lead_days },
            lot_tracked: options.lot_tracked,
            ..api::DefineItem::default()
        };
        let before = self.before.map_or(defaults, definition);
        let quantity = |units: u64| amounts::format(units, self.asset.scale);
        let cost = || {
            let scale = self.currency.scale;
            let cost = fine_cost
                .map_or_else(|| amounts::format(item.standard_cost, scale), |it| amounts::format_fine(it, scale));
            format!("costs {cost} {}", self.currency.code)
        };
        let has_new_cost = item.standard_cost != before.standard_cost
            || fine_cost.unwrap_or(0) != self.before.map_or(0, |it| it.fine_cost);
        let is_described = self.before.is_some() && (described.name.is_some() || described.description.is_some());
        let differences = [
            (item.source != before.source)
                .then(|| if item.source() == api::Source::Make { "made" } else { "bought" }.to_owned()),
            has_new_cost.then(cost),
            described.units.as_ref().map(|units| format!("in {}", units.stock_unit)),
            is_described.then(|| "described".to_owned()),
            (item.reorder_point != before.reorder_point)
                .then(|| format!("reorder at {}", quantity(item.reorder_point))),
            (item.safety_stock != before.safety_stock).then(|| format!("safety stock {}", quantity(item.safety_stock))),
            (item.lead_days != before.lead_days).then(|| format!("lead time {} days", item.lead_days)),
            (item.lot_rule != before.lot_rule).then(|| "new order quantity rule".to_owned()),
            (item.lot_tracked && !before.lot_tracked).then(|| "lot-tracked".to_owned()),
            (item.phantom != before.phantom).then(|| if item.phantom { "never stocked" } else { "stocked" }.to_owned()),
        ];
        differences.into_iter().flatten().collect()
    }
}

/// Returns the command that stores a part number and suppliers.
fn update(mut describe: api::DescribeItem, part_number: Option<String>, sourcing: Option<Sourcing>) -> Body {
    let (suppliers, prices) = sourcing.map(|it| (it.suppliers, it.exact_prices)).unzip();
    describe.suppliers = suppliers.map(|suppliers| api::Suppliers { suppliers });
    let exact_prices = prices.map(|prices| api::SupplierPrices { prices });
    let update = api::UpdateItem { describe: Some(describe), part_number, exact_prices, ..Default::default() };
    Body::UpdateItem(Box::new(update))
}

/// Returns the command that reproduces an item's current definition.
fn definition(item: &api::Item) -> api::DefineItem {
    api::DefineItem {
        asset_id: item.asset_id,
        source: item.source,
        lead_days: item.lead_days,
        lot_rule: item.lot_rule,
        safety_stock: item.safety_stock,
        reorder_point: item.reorder_point,
        standard_cost: item.standard_cost,
        currency_asset_id: item.currency_asset_id,
        lot_tracked: item.lot_tracked,
        phantom: item.phantom,
        clear: None,
    }
}
