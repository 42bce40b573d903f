//! Conversion of the current production and inventory state to protobuf.

use counterfoil_core::command::{BomLine, StockPolicy};
use counterfoil_core::event::Valuation;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::production::records::{
    Bom, Calendar, Item, ItemDetails, Lot, LotTerms, OperationProgress, OrderYield, Plant, Requirement, WorkOrder,
    cost_rounded,
};
use counterfoil_core::production::{GrossNeed, ItemStock, StockValue};
use counterfoil_core::types::{AssetId, Day, Quantity, StockCause};
use counterfoil_proto::convert::ToWire;
use counterfoil_proto::v1 as pb;

/// A total for this item is too large for its response field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TooLarge(pub AssetId);

/// Converts a plant and its calendar.
#[must_use]
pub fn plant(plant: &Plant, calendar: &Calendar) -> pb::Plant {
    pb::Plant {
        plant_id: plant.id.0,
        name: plant.name.to_string(),
        production_account_id: plant.production.0,
        scrap_account_id: plant.scrap.0,
        adjustment_account_id: plant.adjustment.0,
        location_ids: plant.locations.iter().map(|location| location.0).collect(),
        weekdays: calendar.weekdays.into(),
        holidays: calendar.holidays.iter().map(|day| day.0).collect(),
        seconds_per_day: calendar.seconds_per_day,
        work_centres: Vec::new(),
    }
}

/// Converts an item.
#[must_use]
pub fn item(item: &Item, details: Option<&ItemDetails>) -> pb::Item {
    pb::Item {
        asset_id: item.asset.0,
        source: item.source.to_wire(),
        lead_days: item.lead_days,
        lot_rule: item.lot_rule.to_wire(),
        safety_stock: item.safety_stock.0,
        reorder_point: item.reorder_point.0,
        standard_cost: item.standard_cost.0,
        currency_asset_id: item.currency.0,
        lot_tracked: item.lot_tracked,
        phantom: item.phantom,
        details: details.map(ToWire::to_wire),
        fine_cost: u64::try_from(item.fine_cost()).ok().filter(|_| item.cost_remainder != 0).unwrap_or(0),
    }
}

/// Converts a gross requirement. `exact_cost` is in 10⁻¹² of the currency's smallest unit.
fn gross_need(need: GrossNeed, exact_cost: i128) -> Result<pb::GrossNeed, TooLarge> {
    let GrossNeed { item, quantity, leaf } = need;
    let cost = i64::try_from(cost_rounded(exact_cost)).map_err(|_| TooLarge(item.asset))?;
    Ok(pb::GrossNeed { asset_id: item.asset.0, quantity: quantity.0, leaf, cost })
}

/// Converts a product's BOM explosion.
///
/// # Errors
/// Returns [`TooLarge`] if the cost of a component or the total cost overflows.
pub fn explosion(
    product: AssetId,
    needs: Vec<(GrossNeed, i128)>,
    currency: AssetId,
) -> Result<pb::ExplodeBomResponse, TooLarge> {
    let sum = needs.iter().try_fold(0_i128, |sum, (_, cost)| sum.checked_add(*cost));
    let cost = sum.and_then(|sum| i64::try_from(cost_rounded(sum)).ok()).ok_or(TooLarge(product));
    let needs = needs.into_iter().map(|(need, cost)| gross_need(need, cost)).collect::<Result<_, _>>()?;
    Ok(pb::ExplodeBomResponse { needs, cost: cost?, currency_asset_id: currency.0, position: None })
}

/// Converts a BOM line that uses an item.
#[must_use]
pub fn where_used(bom: &Bom, line: &BomLine) -> pb::WhereUsed {
    pb::WhereUsed {
        product_id: bom.product.0,
        version: bom.version.0,
        from_day: bom.from.0,
        output: bom.output.0,
        line: line.to_wire(),
    }
}

/// Converts a plant's stock of an item. `balances` holds each location's balance and blocked quantity.
///
/// # Errors
/// Returns [`TooLarge`] if a total over the locations, or the on-order quantity, does not fit in 63 bits.
pub fn stock_level(
    policy: &StockPolicy,
    stock: ItemStock,
    balances: &[(&Balance, u64)],
) -> Result<pb::StockLevel, TooLarge> {
    let sum = |number: i128| i64::try_from(number).map_err(|_| TooLarge(stock.asset));
    Ok(pb::StockLevel {
        asset_id: stock.asset.0,
        on_hand: sum(stock.on_hand)?,
        reserved: sum(stock.reserved)?,
        available: sum(stock.available())?,
        on_order: sum(stock.on_order)?,
        safety_stock: policy.safety_stock.0,
        reorder_point: policy.reorder_point.0,
        maximum: policy.maximum.0,
        locations: balances.iter().map(|(balance, blocked)| location_stock(balance, *blocked)).collect(),
        blocked: sum(stock.blocked)?,
        to_replenish: 0,
        late_on_order: 0,
    })
}

/// Converts the valuation of an item's stock.
///
/// # Errors
/// Returns [`TooLarge`] if a total quantity or its value does not fit in 63 bits.
pub fn stock_value(item: &Item, value: &StockValue, days: &[(Day, Valuation)]) -> Result<pb::StockValue, TooLarge> {
    let number = |number: i128| i64::try_from(number).map_err(|_| TooLarge(item.asset));
    let change = |(cause, worth): &(StockCause, Valuation)| {
        Ok(pb::StockChange { cause: cause.to_wire(), quantity: number(worth.quantity)?, value: number(worth.value)? })
    };
    let day = |(day, worth): &(Day, Valuation)| {
        Ok(pb::DayValue { on_day: day.0, quantity: number(worth.quantity)?, value: number(worth.value)? })
    };
    Ok(pb::StockValue {
        item_id: item.asset.0,
        standard_cost: item.standard_cost.0,
        currency_asset_id: item.currency.0,
        opening_quantity: number(value.opening.quantity)?,
        opening_value: number(value.opening.value)?,
        changes: value.changes.iter().map(change).collect::<Result<_, _>>()?,
        closing_quantity: number(value.closing.quantity)?,
        closing_value: number(value.closing.value)?,
        days: days.iter().map(day).collect::<Result<_, _>>()?,
        work_in_progress: None,
        provisional: false,
    })
}

/// Converts the valuation of the work in progress for an item.
///
/// # Errors
/// Returns [`TooLarge`] if a value does not fit in 63 bits.
pub fn work_in_progress_value(
    item: &Item,
    value: &StockValue,
    days: &[(Day, Valuation)],
) -> Result<pb::WorkInProgressValue, TooLarge> {
    let pb::StockValue { opening_value, changes, closing_value, days, .. } = stock_value(item, value, days)?;
    Ok(pb::WorkInProgressValue { opening_value, changes, closing_value, days })
}

/// Converts the actual cost of a work order for `product`. `components` holds the cost of each issued material.
///
/// # Errors
/// Returns [`TooLarge`] if a value does not fit in 63 bits.
pub fn work_order_value(
    product: &Item,
    value: &StockValue,
    components: impl IntoIterator<Item = (AssetId, i128)>,
) -> Result<pb::WorkOrderValue, TooLarge> {
    let component = |(component, value): (AssetId, i128)| {
        let value = i64::try_from(value).map_err(|_| TooLarge(component))?;
        Ok(pb::ComponentCost { component_id: component.0, value })
    };
    let pb::StockValue { currency_asset_id, changes, closing_value, .. } = stock_value(product, value, &[])?;
    let components = components.into_iter().map(component).collect::<Result<_, _>>()?;
    Ok(pb::WorkOrderValue { currency_asset_id, components, changes, in_progress_value: closing_value })
}

fn location_stock(balance: &Balance, blocked: u64) -> pb::LocationStock {
    // The blocked quantity is at most the balance, which fits in 63 bits.
    let blocked = blocked as i64;
    pb::LocationStock {
        location_id: balance.account.0,
        on_hand: balance.posted.0,
        reserved: balance.reserved.0,
        available: balance.available().0.saturating_sub(blocked),
        blocked,
    }
}

/// Converts an account's holding of a lot, with the lot's expiry and quarantine status.
#[must_use]
pub fn lot(lot: &Lot, terms: &LotTerms) -> pb::Lot {
    pb::Lot {
        account_id: lot.account.0,
        asset_id: lot.asset.0,
        lot: lot.number.to_string(),
        since_sequence: lot.since.0,
        quantity: lot.quantity.0,
        expires_day: terms.expires.map(|day| day.0),
        expired: terms.expired,
        quarantined: terms.quarantined,
    }
}

/// Converts a work order with its material requirements, by-products and operations. `work_centres` lists the work
/// centre of each BOM operation, in order.
#[must_use]
pub fn work_order_detail<'a>(
    order: &WorkOrder,
    lines: impl IntoIterator<Item = &'a Requirement>,
    yields: impl IntoIterator<Item = &'a OrderYield>,
    operations: impl IntoIterator<Item = &'a OperationProgress>,
    work_centres: &[String],
) -> pb::WorkOrderDetail {
    let mut reached = order.quantity.0;
    let operations = operations.into_iter().zip(work_centres).map(|(operation, work_centre)| {
        let reported = operation.good.0 + operation.scrap.0;
        let waiting = reached.saturating_sub(reported);
        reached = operation.good.0;
        let (good, scrap) = (operation.good.0, operation.scrap.0);
        pb::OperationProgress { work_centre: work_centre.clone(), good, scrap, waiting }
    });
    let operations = operations.collect();
    let lines = lines.into_iter().map(ToWire::to_wire).collect();
    let yields = yields.into_iter().map(ToWire::to_wire).collect();
    pb::WorkOrderDetail { work_order: order.to_wire(), lines, operations, yields, ..Default::default() }
}

/// Converts a work order's standard usage of a component. `exact_cost` is in 10⁻¹² of the currency's smallest unit.
///
/// # Errors
/// Returns [`TooLarge`] if the cost overflows.
pub fn standard_material(
    (component, quantity, exact_cost): (AssetId, Quantity, i128),
) -> Result<pb::StandardMaterial, TooLarge> {
    let cost = i64::try_from(cost_rounded(exact_cost)).map_err(|_| TooLarge(component))?;
    Ok(pb::StandardMaterial { component_id: component.0, quantity: quantity.0, cost })
}

/// Converts a product's work in progress. `exact_cost` is in 10⁻¹² of the currency's smallest unit.
///
/// # Errors
/// Returns [`TooLarge`] if the total quantity or cost overflows.
pub fn work_in_progress(
    product: AssetId,
    currency: AssetId,
    quantity: u128,
    exact_cost: i128,
    work_order_count: u64,
) -> Result<pb::WorkInProgress, TooLarge> {
    let quantity = u64::try_from(quantity).map_err(|_| TooLarge(product))?;
    let cost = i64::try_from(cost_rounded(exact_cost)).map_err(|_| TooLarge(product))?;
    let (product_id, currency_asset_id) = (product.0, currency.0);
    Ok(pb::WorkInProgress { product_id, quantity, cost, currency_asset_id, work_order_count })
}
