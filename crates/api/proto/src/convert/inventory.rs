//! Validation and conversion of receipts, item updates, exact prices, releases of blocked goods, and stock value.

use super::master_data::{describe_item, described};
use super::production::{self, list, plant, quantity_or_zero, work_order};
use super::shape::{account, asset, at_most, code, line, optional_enum, quantity};
use super::{Invalid, Reason, planning, production_event, supply, wire_command, wire_number};
use crate::v1 as pb;
use counterfoil_core::command::{
    CarryOverValue, PlacePricedOrder, PlacePurchaseOrder, Receipt, ReceiptTerms, ReceiveGoods, ReleaseIssuedLot,
    Revaluation, RevalueStock, Salvage, SupplierPrice, UpdateItem,
};
use counterfoil_core::event::{BlockedBalance, BlockedStock, StockValued, ValueChange};
use counterfoil_core::types::{Amount, Day, ExactPrice, Price, Sequence, Source, ValueStage};

type Validated<T> = Result<T, Invalid>;

/// Converts a required nested message, prefixing errors with `field`.
fn nested<W, T>(wire: Option<&W>, field: &str, read: impl FnOnce(&W) -> Validated<T>) -> Validated<T> {
    read(wire.ok_or_else(|| Invalid::missing(field))?).map_err(|invalid| invalid.within(field))
}

/// Validates and converts an exact price.
///
/// # Errors
/// Returns [`Invalid`] for the first invalid field.
pub fn exact_price(wire: &pb::ExactPrice) -> Validated<ExactPrice> {
    Ok(ExactPrice {
        amount: Price(quantity_or_zero(wire.amount, "amount")?.0),
        millionths: at_most(wire.millionths, ExactPrice::UNIT - 1, "millionths")?,
        per: quantity(wire.per_quantity, "per_quantity")?,
    })
}

/// Converts an exact price to protobuf.
#[must_use]
pub const fn to_exact_price(price: ExactPrice) -> pb::ExactPrice {
    pb::ExactPrice { amount: price.amount.0, millionths: price.millionths, per_quantity: price.per.0 }
}

pub(super) fn receive_goods(wire: &pb::ReceiveGoods) -> Validated<Box<ReceiveGoods>> {
    use pb::receive_goods::Receipt as Wire;
    let receipt = match wire.receipt.as_ref().ok_or_else(|| Invalid::missing("receipt"))? {
        Wire::Stock(it) => Receipt::Stock(nested(Some(it), "stock", production::receive_stock)?),
        Wire::Purchase(it) => Receipt::Purchase(nested(Some(it), "purchase", planning::receive_purchase)?),
    };
    let terms = nested(Some(&wire.terms.unwrap_or_default()), "terms", |terms| receipt_terms(terms, &receipt))?;
    Ok(Box::new(ReceiveGoods { receipt, terms }))
}

fn receipt_terms(wire: &pb::ReceiptTerms, receipt: &Receipt) -> Validated<ReceiptTerms> {
    let terms = ReceiptTerms {
        expires: wire.expires_day.map(Day),
        price: wire.price.as_ref().map(|price| nested(Some(price), "price", exact_price)).transpose()?,
        allow_excess: wire.allow_excess,
        delivery: (wire.delivery_sequence != 0).then_some(Sequence(wire.delivery_sequence)),
    };
    let lot = match receipt {
        Receipt::Stock(it) => it.lot,
        Receipt::Purchase(it) => it.receipt.and_then(|receipt| receipt.lot),
    };
    let conflict = match receipt {
        Receipt::Stock(_) if terms.allow_excess => ("allow_excess", "is allowed only for a purchase"),
        Receipt::Stock(_) if terms.delivery.and(terms.price).is_some() => {
            ("price", "is not allowed for a return (delivery_sequence is set)")
        }
        Receipt::Purchase(_) if terms.delivery.is_some() => ("delivery_sequence", "is not allowed for a purchase"),
        _ if terms.expires.is_some() && lot.is_none() => ("expires_day", "requires a receipt with a lot number"),
        _ => return Ok(terms),
    };
    Err(Invalid::not_allowed(conflict.0, conflict.1))
}

pub(super) fn to_receive_goods(it: &ReceiveGoods) -> pb::ReceiveGoods {
    use pb::receive_goods::Receipt as Wire;
    let receipt = match &it.receipt {
        Receipt::Stock(it) => Wire::Stock(wire_command::receive_stock(it)),
        Receipt::Purchase(it) => Wire::Purchase(wire_command::receive_purchase(it)),
    };
    pb::ReceiveGoods { receipt: Some(receipt), terms: Some(to_receipt_terms(&it.terms)) }
}

pub(super) fn to_receipt_terms(terms: &ReceiptTerms) -> pb::ReceiptTerms {
    pb::ReceiptTerms {
        expires_day: terms.expires.map(|day| day.0),
        price: terms.price.map(to_exact_price),
        allow_excess: terms.allow_excess,
        delivery_sequence: terms.delivery.unwrap_or_default().0,
    }
}

pub(super) fn update_item(wire: &pb::UpdateItem) -> Validated<Box<UpdateItem>> {
    let optional = |number: Option<u64>, field| number.map(|number| quantity_or_zero(number, field)).transpose();
    let lot_rule = |rule| nested(Some(rule), "lot_rule", |rule| production::lot_rule(Some(rule)));
    let prices = |it: &pb::SupplierPrices| list(&it.prices, UpdateItem::EXACT_PRICES_MAX, "prices", supplier_price);
    Ok(Box::new(UpdateItem {
        describe: *nested(wire.describe.as_ref(), "describe", describe_item)?,
        source: optional_enum(wire.source, Source::from_number, "source")?,
        lead_days: wire.lead_days,
        lot_rule: wire.lot_rule.as_ref().map(lot_rule).transpose()?,
        safety_stock: optional(wire.safety_stock, "safety_stock")?,
        reorder_point: optional(wire.reorder_point, "reorder_point")?,
        standard_cost: optional(wire.standard_cost, "standard_cost")?.map(|cost| Price(cost.0)),
        phantom: wire.phantom,
        part_number: wire.part_number.as_deref().map(|text| line(text, "part_number")).transpose()?,
        exact_prices: wire.exact_prices.as_ref().map(|it| nested(Some(it), "exact_prices", prices)).transpose()?,
    }))
}

fn supplier_price(wire: &pb::SupplierPrice) -> Validated<SupplierPrice> {
    Ok(SupplierPrice {
        supplier: account(wire.supplier_account_id, "supplier_account_id")?,
        from: quantity_or_zero(wire.quantity, "quantity")?,
        price: nested(wire.price.as_ref(), "price", exact_price)?,
    })
}

pub(super) fn to_update_item(it: &UpdateItem) -> pb::UpdateItem {
    pb::UpdateItem {
        describe: Some(described(&it.describe)),
        source: it.source.map_or(0, |source| wire_number!(source)),
        lead_days: it.lead_days,
        lot_rule: it.lot_rule.map(|rule| production_event::lot_rule(rule).unwrap_or_default()),
        safety_stock: it.safety_stock.map(|quantity| quantity.0),
        reorder_point: it.reorder_point.map(|quantity| quantity.0),
        standard_cost: it.standard_cost.map(|cost| cost.0),
        phantom: it.phantom,
        part_number: it.part_number.as_ref().map(ToString::to_string),
        exact_prices: it.exact_prices.as_deref().map(|it| pb::SupplierPrices { prices: to_supplier_prices(it) }),
    }
}

/// Converts an item's exact prices to protobuf.
#[must_use]
pub fn to_supplier_prices(prices: &[SupplierPrice]) -> Vec<pb::SupplierPrice> {
    let price = |it: &SupplierPrice| pb::SupplierPrice {
        supplier_account_id: it.supplier.0,
        quantity: it.from.0,
        price: Some(to_exact_price(it.price)),
    };
    prices.iter().map(price).collect()
}

pub(super) fn place_priced_order(wire: &pb::PlacePricedOrder) -> Validated<Box<PlacePricedOrder>> {
    let order = nested(wire.order.as_ref(), "order", supply::place_purchase_order)?;
    let price = |it: &pb::ExactPrice| (*it != pb::ExactPrice::default()).then(|| exact_price(it)).transpose();
    let prices = list(&wire.prices, PlacePurchaseOrder::LINES_MAX, "prices", price)?;
    if prices.len() != order.lines.len() {
        return Err(Invalid::new("prices", Reason::OutOfRange, "must have one item per line of the order"));
    }
    Ok(Box::new(PlacePricedOrder { order, prices }))
}

pub(super) fn to_priced_order(it: &PlacePricedOrder) -> pb::PlacePricedOrder {
    pb::PlacePricedOrder {
        order: Some(wire_command::place_purchase_order(&it.order)),
        prices: it.prices.iter().map(|price| price.map(to_exact_price).unwrap_or_default()).collect(),
    }
}

pub(super) fn release_issued_lot(wire: &pb::ReleaseIssuedLot) -> Validated<Box<ReleaseIssuedLot>> {
    Ok(Box::new(ReleaseIssuedLot {
        work_order: work_order(wire.work_order_id)?,
        asset: asset(wire.asset_id, "asset_id")?,
        lot: code(&wire.lot, "lot")?,
        reason: code(&wire.reason, "reason")?,
    }))
}

pub(super) fn to_release(it: &ReleaseIssuedLot) -> pb::ReleaseIssuedLot {
    let (lot, reason) = (it.lot.to_string(), it.reason.to_string());
    pb::ReleaseIssuedLot { work_order_id: it.work_order.0, asset_id: it.asset.0, lot, reason }
}

pub(super) fn salvage(wire: &pb::Salvage) -> Validated<Box<Salvage>> {
    let disassemble = *nested(wire.disassemble.as_ref(), "disassemble", supply::disassemble)?;
    Ok(Box::new(Salvage { disassemble, reason: code(&wire.reason, "reason")? }))
}

pub(super) fn to_salvage(it: &Salvage) -> pb::Salvage {
    pb::Salvage { disassemble: Some(wire_command::disassemble(&it.disassemble)), reason: it.reason.to_string() }
}

pub(super) fn blocked_stock(it: &BlockedStock) -> pb::BlockedStock {
    let balance = |it: &BlockedBalance| pb::BlockedBalance {
        account_id: it.account.0,
        asset_id: it.asset.0,
        quantity: it.quantity.0,
    };
    pb::BlockedStock { balances: it.balances.iter().map(balance).collect() }
}

pub(super) fn revalue_stock(wire: &pb::RevalueStock) -> Validated<Box<RevalueStock>> {
    use pb::revalue_stock::Change;
    let (plant, item) = (plant(wire.plant_id)?, asset(wire.item_id, "item_id")?);
    let change = match wire.change.as_ref().ok_or_else(|| Invalid::missing("change"))? {
        Change::Price(price) => Revaluation::Price(nested(Some(price), "price", exact_price)?),
        Change::AddedValue(value) => Revaluation::By(Amount(*value)),
    };
    Ok(Box::new(RevalueStock { plant, item, change, reason: code(&wire.reason, "reason")? }))
}

pub(super) fn to_revalue_stock(it: &RevalueStock) -> pb::RevalueStock {
    use pb::revalue_stock::Change;
    let change = match it.change {
        Revaluation::Price(price) => Change::Price(to_exact_price(price)),
        Revaluation::By(amount) => Change::AddedValue(amount.0),
    };
    pb::RevalueStock { plant_id: it.plant.0, item_id: it.item.0, change: Some(change), reason: it.reason.to_string() }
}

pub(super) fn carry_over_value(wire: &pb::CarryOverValue) -> Validated<CarryOverValue> {
    let (plant, item) = (plant(wire.plant_id)?, asset(wire.item_id, "item_id")?);
    Ok(CarryOverValue { plant, item, value: Amount(wire.value) })
}

pub(super) const fn to_carry_over(it: &CarryOverValue) -> pb::CarryOverValue {
    pb::CarryOverValue { plant_id: it.plant.0, item_id: it.item.0, value: it.value.0 }
}

pub(super) fn stock_valued(it: &StockValued) -> pb::StockValued {
    let nearest = |number: i128| i64::try_from(number).unwrap_or(if number < 0 { i64::MIN } else { i64::MAX });
    let change = |it: &ValueChange| pb::ValueChange {
        plant_id: it.plant.0,
        item_id: it.item.0,
        in_progress: it.stage == ValueStage::InProgress,
        cause: wire_number!(it.cause),
        work_order_id: it.work_order.unwrap_or_default().0,
        quantity: nearest(it.change.quantity),
        value: nearest(it.change.value),
    };
    pb::StockValued { changes: it.changes.iter().map(change).collect() }
}
