//! The mappings of stock movements, receipts, disassembly and stock value.

use super::prelude::*;
use counterfoil_vocabulary::production::EXPLOSION_MAX;

two_way! {
    |wire, it|
    ReceiveGoods { receipt, terms = or(ReceiptTerms::default()) }
    incoming { older_form: false }
    check terms_suit_receipt;
    ReceiptTerms { expires_day: expires, price, allow_excess, delivery_sequence: delivery }
    incoming { reopen_demand: wire.reopen_demand == Some(true) }
    outgoing { reopen_demand: it.reopen_demand.then_some(true) };
    ReceiveStock { location_id: location, asset_id: asset, quantity, from_account_id: from, lot };
    ReceivePurchase {
        purchase_id: purchase, quantity, receipt, earlier_receipt_sequence: earlier_receipt, refuse_ambiguous,
    }
    check names_one_receipt;
    PurchaseReceipt { from_account_id: from, lot };

    IssueStock { location_id: location, asset_id: asset, quantity, to_account_id: to, lot, order_line };
    OrderLine { plan_id: plan, line_id: line };
    AdjustStock { location_id: location, asset_id: asset, difference = difference, lot, reason, require_lot };
    CountStock { location_id: location, asset_id: asset, counted = or_zero, lot, reason, require_lot };
    ScrapStock { location_id: location, asset_id: asset, quantity, lot, reason };
    MoveStock { from_location_id: from, to_location_id: to, asset_id: asset, quantity, lot };

    Disassemble { location_id: location, product, recovered = list(EXPLOSION_MAX), options }
    incoming { release_reason: None }
    check check_parts;
    DisassemblyOptions {
        all_parts, work_order_id: work_order, as_made_on_day: as_made_on, part_lots = list(EXPLOSION_MAX),
    };
    // No request has a resolution. The checker reads it from an event.
    LotResolution {
        rejection, lot, product_lots = list(usize::MAX), parts = list(usize::MAX), draws = list(usize::MAX),
    };
    BatchDraw {
        work_order_id: work_order, lot, units, parts = list(usize::MAX), is_guess,
    };
    RecoveredPart { material, expires_day: expires, source_lots = list(usize::MAX) };
    Salvage { disassemble, reason };

    RevalueStock { plant_id: plant, item_id: item, change, reason };
    CarryOverValue { plant_id: plant, item_id: item, value };
    CancelMovement { movement_sequence: movement, reason };
    CorrectPrice { goods, price, reason };
}

oneof! { receive_goods::Receipt as Receipt { Stock(stock): Stock, Purchase(purchase): Purchase } }
oneof! { correct_price::Goods as ReceivedGoods { ReceiptSequence(receipt_sequence): Receipt, PurchaseId(purchase_id): Purchase } }
oneof! { revalue_stock::Change as Revaluation { Price(price): Price, AddedValue(added_value): By } }

one_way! {
    |it|
    StockMoved {
        kind,
        location_id: location,
        from_account_id: from,
        to_account_id: to,
        asset_id: asset,
        quantity,
        counted,
        lot,
        reason,
        order_line,
    }
    outgoing {
        cancelled_sequence: it.cancels.map_or(0, |original| original.sequence.0),
        cancelled_kind: it.cancels.map_or(0, |original| original.kind.to_wire()),
    };
    PriceCorrected { plant_id: plant, item_id: item, quantity, correction };
    StockValued { changes };
    ValueChange { plant_id: plant, item_id: item, cause, work_order_id: work_order }
    outgoing {
        in_progress: it.stage == ValueStage::InProgress,
        quantity: saturated(it.change.quantity),
        value: saturated(it.change.value),
        offset_account: it.cause.offset_account().to_wire(),
    };
}

fn saturated(number: i128) -> i64 {
    i64::try_from(number).unwrap_or(if number < 0 { i64::MIN } else { i64::MAX })
}

fn difference(number: &i64, field: &str) -> Validated<Amount> {
    ensure(!matches!(*number, 0 | i64::MIN), field, Reason::OutOfRange, "must be non-zero and greater than -2^63")?;
    Ok(Amount(*number))
}

fn names_one_receipt(it: &ReceivePurchase) -> Validated<()> {
    forbid(
        it.receipt.is_some() && it.earlier_receipt.is_some(),
        "earlier_receipt_sequence",
        "cannot be combined with receipt",
    )
}

fn terms_suit_receipt(it: &ReceiveGoods) -> Validated<()> {
    let terms = it.terms;
    let lot = match &it.receipt {
        Receipt::Stock(stock) => {
            let is_priced_return = terms.delivery.is_some() && terms.price.is_some();
            forbid(terms.allow_excess, "terms.allow_excess", "is allowed only for a purchase")?;
            forbid(is_priced_return, "terms.price", "is not allowed for a return (delivery_sequence is set)")?;
            stock.lot
        }
        Receipt::Purchase(purchase) => {
            forbid(terms.delivery.is_some(), "terms.delivery_sequence", "is not allowed for a purchase")?;
            purchase.receipt.and_then(|receipt| receipt.lot)
        }
    };
    forbid(terms.reopen_demand && terms.delivery.is_none(), "terms.reopen_demand", "requires delivery_sequence")?;
    forbid(terms.expires.is_some() && lot.is_none(), "terms.expires_day", "requires a receipt with a lot number")
}

fn check_parts(it: &Disassemble) -> Validated<()> {
    let all_parts = it.options.as_ref().is_some_and(|options| options.all_parts);
    forbid(all_parts && !it.recovered.is_empty(), "recovered", "must be empty if options.all_parts is set")
}
