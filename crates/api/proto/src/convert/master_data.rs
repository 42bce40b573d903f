//! Validation and conversion of item details, stock policies and capacities.

use super::production::{list, plant, quantity_or_zero};
use super::shape::{account, asset, code, line, price, quantity};
use super::{Invalid, Reason};
use crate::v1 as pb;
use counterfoil_core::command::{
    Capacity, Conversion, DayCapacity, DescribeItem, PolicyKey, PriceBreak, SetStockPolicy, SetWorkCentre, StockPolicy,
    Substitute, Supplier, Units, WorkCentreKey,
};
use counterfoil_core::production::records::ItemDetails;
use counterfoil_core::types::{AccountId, Day};

type Validated<T> = Result<T, Invalid>;

fn ensure(holds: bool, field: &str, message: &str) -> Validated<()> {
    if holds { Ok(()) } else { Err(Invalid::new(field, Reason::OutOfRange, message)) }
}

/// Converts an optional nested message, prefixing errors with `field`.
fn part<W, T>(wire: Option<&W>, field: &str, read: impl FnOnce(&W) -> Validated<T>) -> Validated<Option<T>> {
    wire.map(read).transpose().map_err(|invalid| invalid.within(field))
}

pub(super) fn describe_item(wire: &pb::DescribeItem) -> Validated<Box<DescribeItem>> {
    let substitutes =
        |it: &pb::Substitutes| list(&it.substitutes, DescribeItem::SUBSTITUTES_MAX, "substitutes", substitute);
    let suppliers = |it: &pb::Suppliers| list(&it.suppliers, DescribeItem::SUPPLIERS_MAX, "suppliers", supplier);
    Ok(Box::new(DescribeItem {
        asset: asset(wire.asset_id, "asset_id")?,
        name: wire.name.as_deref().map(|text| line(text, "name")).transpose()?,
        description: wire.description.as_deref().map(|text| line(text, "description")).transpose()?,
        units: part(wire.units.as_ref(), "units", units)?,
        substitutes: part(wire.substitutes.as_ref(), "substitutes", substitutes)?,
        suppliers: part(wire.suppliers.as_ref(), "suppliers", suppliers)?,
        fine_cost: wire.fine_cost.map(|cost| quantity_or_zero(cost, "fine_cost").map(|cost| cost.0)).transpose()?,
    }))
}

/// Validates and converts an item's units of measure.
///
/// # Errors
/// Returns [`Invalid`] for the first invalid field.
pub fn units(wire: &pb::Units) -> Validated<Units> {
    let conversion = |it: &pb::UnitConversion| {
        Ok(Conversion { unit: line(&it.unit, "unit")?, quantity: quantity(it.quantity, "quantity")? })
    };
    let conversions = list(&wire.conversions, Units::CONVERSIONS_MAX, "conversions", conversion)?;
    let units = Units { stock: line(&wire.stock_unit, "stock_unit")?, conversions };
    ensure(units.is_whole(), "conversions", "must each have a unique, non-empty unit name").map(|()| units)
}

fn substitute(wire: &pb::Substitute) -> Validated<Substitute> {
    Ok(Substitute {
        item: asset(wire.item_id, "item_id")?,
        quantity: quantity(wire.quantity, "quantity")?,
        per: quantity(wire.per, "per")?,
    })
}

fn supplier(wire: &pb::Supplier) -> Validated<Supplier> {
    let price_break = |it: &pb::PriceBreak| {
        Ok(PriceBreak { from: quantity_or_zero(it.quantity, "quantity")?, price: price(it.unit_price, "unit_price")? })
    };
    let prices = list(&wire.prices, Supplier::PRICES_MAX, "prices", price_break)?;
    ensure(
        prices.is_sorted_by(|one, next| one.from < next.from),
        "prices",
        "must be in strictly ascending order of quantity",
    )?;
    Ok(Supplier {
        account: account(wire.account_id, "account_id")?,
        code: line(&wire.code, "code")?,
        lead_days: wire.lead_days,
        minimum: quantity_or_zero(wire.minimum, "minimum")?,
        multiple: quantity_or_zero(wire.multiple, "multiple")?,
        prices,
    })
}

fn location(id: u64) -> Option<AccountId> {
    (id != 0).then_some(AccountId(id))
}

pub(super) fn set_stock_policy(wire: &pb::SetStockPolicy) -> Validated<Box<SetStockPolicy>> {
    let key = PolicyKey {
        plant: plant(wire.plant_id)?,
        item: asset(wire.item_id, "item_id")?,
        location: location(wire.location_id),
    };
    let policy = |it: &pb::StockPolicy| {
        let policy = StockPolicy {
            safety_stock: quantity_or_zero(it.safety_stock, "safety_stock")?,
            reorder_point: quantity_or_zero(it.reorder_point, "reorder_point")?,
            maximum: quantity_or_zero(it.maximum, "maximum")?,
            from: location(it.from_location_id),
            lead_days: it.lead_days,
        };
        if policy.lead_days > 0 && (policy.from.is_none() || key.location.is_some()) {
            return Err(Invalid::not_allowed(
                "lead_days",
                "is allowed only for transfers between plants: set from_location_id and omit location_id",
            ));
        }
        ensure(policy.is_whole(), "maximum", "must be above the reorder point and at least the safety stock, or 0")
            .map(|()| policy)
    };
    Ok(Box::new(SetStockPolicy { key, policy: part(wire.policy.as_ref(), "policy", policy)? }))
}

pub(super) fn set_work_centre(wire: &pb::SetWorkCentre) -> Validated<Box<SetWorkCentre>> {
    let key = WorkCentreKey { plant: plant(wire.plant_id)?, name: code(&wire.work_centre, "work_centre")? };
    let capacity = |it: &pb::Capacity| {
        let day = |it: &pb::DayCapacity| Ok(DayCapacity { day: Day(it.on_day), seconds: it.working_seconds });
        let capacity =
            Capacity { seconds_per_day: it.seconds_per_day, days: list(&it.days, Capacity::DAYS_MAX, "days", day)? };
        ensure(capacity.is_whole(), "days", "must be in ascending order, without duplicates").map(|()| capacity)
    };
    Ok(Box::new(SetWorkCentre { key, capacity: part(wire.capacity.as_ref(), "capacity", capacity)? }))
}

pub(super) fn described(it: &DescribeItem) -> pb::DescribeItem {
    pb::DescribeItem {
        asset_id: it.asset.0,
        name: it.name.as_ref().map(ToString::to_string),
        description: it.description.as_ref().map(ToString::to_string),
        units: it.units.as_ref().map(to_units),
        substitutes: it.substitutes.as_deref().map(|list| pb::Substitutes { substitutes: to_substitutes(list) }),
        suppliers: it.suppliers.as_deref().map(|list| pb::Suppliers { suppliers: to_suppliers(list) }),
        fine_cost: it.fine_cost,
    }
}

pub(super) fn details(it: &ItemDetails) -> pb::ItemDetails {
    pb::ItemDetails {
        name: it.name.to_string(),
        description: it.description.to_string(),
        units: Some(to_units(&it.units)),
        substitutes: to_substitutes(&it.substitutes),
        suppliers: to_suppliers(&it.suppliers),
        part_number: it.part_number.to_string(),
        exact_prices: super::inventory::to_supplier_prices(&it.exact_prices),
    }
}

fn to_units(units: &Units) -> pb::Units {
    let conversion = |it: &Conversion| pb::UnitConversion { unit: it.unit.to_string(), quantity: it.quantity.0 };
    pb::Units { stock_unit: units.stock.to_string(), conversions: units.conversions.iter().map(conversion).collect() }
}

fn to_substitutes(list: &[Substitute]) -> Vec<pb::Substitute> {
    list.iter().map(|it| pb::Substitute { item_id: it.item.0, quantity: it.quantity.0, per: it.per.0 }).collect()
}

fn to_suppliers(list: &[Supplier]) -> Vec<pb::Supplier> {
    let supplier = |it: &Supplier| pb::Supplier {
        account_id: it.account.0,
        code: it.code.to_string(),
        lead_days: it.lead_days,
        minimum: it.minimum.0,
        multiple: it.multiple.0,
        prices: it.prices.iter().map(|it| pb::PriceBreak { quantity: it.from.0, unit_price: it.price.0 }).collect(),
    };
    list.iter().map(supplier).collect()
}

pub(super) fn stock_policy_set(SetStockPolicy { key, policy }: &SetStockPolicy) -> pb::SetStockPolicy {
    let location_id = key.location.unwrap_or_default().0;
    pb::SetStockPolicy {
        plant_id: key.plant.0,
        item_id: key.item.0,
        location_id,
        policy: policy.as_ref().map(stock_policy),
    }
}

/// Converts a stock policy to protobuf.
#[must_use]
pub fn stock_policy(it: &StockPolicy) -> pb::StockPolicy {
    pb::StockPolicy {
        safety_stock: it.safety_stock.0,
        reorder_point: it.reorder_point.0,
        maximum: it.maximum.0,
        from_location_id: it.from.unwrap_or_default().0,
        lead_days: it.lead_days,
    }
}

pub(super) fn work_centre_set(set: &SetWorkCentre) -> pb::SetWorkCentre {
    pb::SetWorkCentre {
        plant_id: set.key.plant.0,
        work_centre: set.key.name.to_string(),
        capacity: set.capacity.as_ref().map(capacity),
    }
}

/// Converts a capacity to protobuf.
#[must_use]
pub fn capacity(it: &Capacity) -> pb::Capacity {
    let days = it.days.iter().map(|it| pb::DayCapacity { on_day: it.day.0, working_seconds: it.seconds });
    pb::Capacity { seconds_per_day: it.seconds_per_day, days: days.collect() }
}
