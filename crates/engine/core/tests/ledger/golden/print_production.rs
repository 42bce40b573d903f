//! Formats production and inventory events and state for transcripts.

use std::collections::BTreeMap;
use std::fmt::Write;

use counterfoil_core::Ledger;
use counterfoil_core::command::{ByProduct, LotChange};
use counterfoil_core::decimal::format as decimal;
use counterfoil_core::event::{EventBody, LotMove, MaterialMoved, StockMoved, Valuation};
use counterfoil_core::production::records::{LotTerms, Requirement, WorkOrder};
use counterfoil_core::production::{StockValue, UnitCost};
use counterfoil_core::types::{AccountId, AssetId, Code, Day, Quantity, StockCause, StockMoveKind, WorkOrderId};

use crate::golden::names::Names;
use crate::golden::print::word;
use counterfoil_testkit::bench::Bench;

/// Formats a production event as one line.
pub fn event(body: &EventBody, names: &Names) -> String {
    match body {
        EventBody::PlantDefined(it) if it.plant != names.plant(it.name.as_str()) => {
            format!("plant {} with id {}", it.name, it.plant)
        }
        EventBody::PlantDefined(plant) => format!("plant {}", plant.name),
        EventBody::CalendarSet(set) => format!("calendar of {}", names.plant_name(set.plant)),
        EventBody::ItemDefined(item) => format!("item {}", names.asset_code(item.asset).0),
        EventBody::BomDefined(bom) => format!("bom {} {}", names.asset_code(bom.product).0, bom.version),
        EventBody::ItemDescribed(item) => format!("described {}", names.asset_code(item.asset).0),
        EventBody::StockPolicySet(set) => format!("policy for {}", names.asset_code(set.key.item).0),
        EventBody::WorkCentreSet(set) => format!("work centre {}", set.key.name),
        EventBody::MaterialsChanged(changed) => {
            let required: Vec<_> =
                changed.lines.iter().map(|line| goods(line.required, line.component, names)).collect();
            let short = short_of(&changed.order, &changed.lines, names);
            format!("{} requires {} now{short}", order(&changed.order, names), required.join(", "))
        }
        EventBody::StockMoved(moved) => stock_moved(moved, names),
        EventBody::LotsMoved(lots) => {
            let moves: Vec<String> = lots.moves.iter().map(|moved| lot_move(moved, names)).collect();
            format!("lots: {}", moves.join("; "))
        }
        EventBody::LotSet(set) => {
            let why = match set.change {
                LotChange::Expires(_) => String::new(),
                LotChange::Quarantine(reason) | LotChange::Release(reason) => format!(", {reason}"),
            };
            format!("lot {}{why}", known(&set.terms, names))
        }
        EventBody::LotExpired(expired) => format!("lot {}", known(&expired.terms, names)),
        EventBody::WorkOrderCreated(created) => {
            let WorkOrder { product, version, quantity, .. } = created.order;
            let what = goods(quantity, product, names);
            let days = match created.order.plan {
                Some(_) => format!(", begin on day {}, due on day {}", created.order.start, created.order.due),
                None => String::new(),
            };
            format!("{} planned: {what} by version {version}{days}", order(&created.order, names))
        }
        EventBody::WorkOrderReleased(released) => {
            let short = released.lines.iter().filter(|line| line.short() > 0);
            let short: Vec<String> = short.map(|line| goods(Quantity(line.short()), line.component, names)).collect();
            let short = if short.is_empty() { String::new() } else { format!(", short of {}", short.join(", ")) };
            format!("{} released{short}", order(&released.order, names))
        }
        EventBody::WorkOrderChanged(changed) => {
            let held = if changed.order.held { ", on hold" } else { "" };
            format!(
                "{} {}: {}{held}",
                order(&changed.order, names),
                word(&changed.change),
                state(&changed.order, names)
            )
        }
        EventBody::MaterialsIssued(issued) => {
            let moved = materials(&issued.materials, names);
            format!("{} issued {moved} | cost {}", order(&issued.order, names), cost(&issued.order, names))
        }
        EventBody::MaterialsReturned(returned) => {
            let moved = materials(&[returned.material], names);
            format!("{} returned {moved} | cost {}", order(&returned.order, names), cost(&returned.order, names))
        }
        EventBody::OperationReported(reported) => format!(
            "{} operation {}: {} good, {} spoilt{}{} | {}",
            order(&reported.order, names),
            reported.operation,
            reported.good,
            reported.scrap,
            format_by_products(&reported.by_products, names),
            consumed(&reported.materials, names),
            state(&reported.order, names),
        ),
        EventBody::WorkOrderCompleted(completed) => {
            let unit = |quantity| goods(quantity, completed.order.product, names);
            let by = format_by_products(&completed.by_products, names);
            format!(
                "{} completed {}, scrapped {}, lost {}{by}{} | {}",
                order(&completed.order, names),
                unit(completed.good),
                completed.scrap,
                completed.loss,
                consumed(&completed.materials, names),
                state(&completed.order, names),
            )
        }
        EventBody::WorkOrderReplanned(replanned) => {
            let WorkOrder { quantity, product, start, due, .. } = replanned.order;
            let what = goods(quantity, product, names);
            let short = short_of(&replanned.order, &replanned.lines, names);
            let state = state(&replanned.order, names);
            format!("{} is for {what} now, day {start} to {due}{short} | {state}", order(&replanned.order, names))
        }
        EventBody::CompletionUndone(undone) => format!(
            "{} did not complete {}, scrap {}, lose {}{} | {}",
            order(&undone.order, names),
            goods(undone.good, undone.order.product, names),
            undone.scrap,
            undone.loss,
            format_by_products(&undone.by_products, names),
            state(&undone.order, names),
        ),
        EventBody::ReservationLost(lost) => {
            let component = lost.line.component;
            let (gone, short) = (lost.lost, Quantity(lost.order.shortage_of(&lost.line)));
            let [gone, short] = [gone, short].map(|quantity| goods(quantity, component, names));
            format!("{} holds {gone} no more, short of {short}", order(&lost.order, names))
        }
        EventBody::MaterialsMissing(missing) => {
            let what = missing.materials.iter().map(|it| goods(it.quantity, it.component, names));
            let what = what.collect::<Vec<_>>().join(", ");
            format!("{} is short of {what}", names.work_order_label(missing.work_order))
        }
        other => crate::golden::print_planning::event(other, names),
    }
}

fn short_of(order: &WorkOrder, lines: &[Requirement], names: &Names) -> String {
    let short =
        lines.iter().map(|line| (Quantity(order.shortage_of(line)), line.component)).filter(|(short, _)| short.0 > 0);
    let short: Vec<String> = short.map(|(short, component)| goods(short, component, names)).collect();
    if short.is_empty() { String::new() } else { format!(", short of {}", short.join(", ")) }
}

/// Formats a quantity with its asset code.
pub fn goods(quantity: Quantity, asset: AssetId, names: &Names) -> String {
    let (code, scale) = names.asset_code(asset);
    format!("{} {code}", decimal(quantity.0.into(), scale))
}

/// Formats a lot and its terms.
fn known(terms: &LotTerms, names: &Names) -> String {
    format!("{} of {}{}", terms.number, names.asset_code(terms.asset).0, details(terms))
}

fn details(terms: &LotTerms) -> String {
    let day = match terms.expires {
        Some(day) if terms.expired => format!(" expired after day {day}"),
        Some(day) => format!(" expires after day {day}"),
        None => String::new(),
    };
    format!("{day}{}", if terms.quarantined { " in quarantine" } else { "" })
}

fn of_lot(lot: Option<Code>) -> String {
    lot.map_or(String::new(), |lot| format!(" of lot {lot}"))
}

/// Returns the label of a work order.
pub fn order(order: &WorkOrder, names: &Names) -> String {
    let by_plan = names.ordered_label(order.id.0);
    by_plan.or_else(|| names.command_label(order.command)).unwrap_or_else(|| format!("order {}", order.id))
}

/// Returns the label of an order that a plan created.
pub fn label_of(id: u64, names: &Names) -> String {
    names.ordered_label(id).unwrap_or_else(|| format!("order {id}"))
}

/// Formats an order's cost, rounded to the currency's smallest unit.
fn cost(order: &WorkOrder, names: &Names) -> String {
    decimal(order.cost_rounded(), names.asset("USD").scale)
}

fn state(order: &WorkOrder, names: &Names) -> String {
    let left = order.left();
    format!("{}, {left} to make, cost {}", word(&order.state), cost(order, names))
}

fn stock_moved(moved: &StockMoved, names: &Names) -> String {
    let StockMoved { kind, from, to, asset, quantity, lot, reason, .. } = *moved;
    let what = format!("{}{}", goods(quantity, asset, names), of_lot(lot));
    let name = |account: AccountId| names.account_name(account);
    let why = reason.map_or(String::new(), |reason| format!(", {reason}"));
    match kind {
        _ if let Some(original) = moved.cancels => {
            format!("cancelled #{}: {what} from {} to {}{why}", original.sequence, name(from), name(to))
        }
        StockMoveKind::Count if quantity == Quantity(0) => format!("counted, no difference{why}"),
        kind => format!("{} {what} from {} to {}{why}", word(&kind), name(from), name(to)),
    }
}

fn lot_move(moved: &LotMove, names: &Names) -> String {
    let LotMove { asset, lot, from, to, quantity, .. } = *moved;
    format!("{} {lot} {} → {}", goods(quantity, asset, names), names.account_name(from), names.account_name(to))
}

fn materials(moved: &[MaterialMoved], names: &Names) -> String {
    let one = |moved: &MaterialMoved| {
        let over = if moved.over.0 > 0 { format!(" ({} too much)", moved.over) } else { String::new() };
        format!("{}{over}", goods(moved.quantity, moved.component, names))
    };
    moved.iter().map(one).collect::<Vec<_>>().join(", ")
}

/// Formats by-products.
fn format_by_products(by_products: &[ByProduct], names: &Names) -> String {
    let by: Vec<String> = by_products.iter().map(|by| goods(by.quantity, by.asset, names)).collect();
    if by.is_empty() { String::new() } else { format!(", and {}", by.join(", ")) }
}

fn consumed(moved: &[MaterialMoved], names: &Names) -> String {
    if moved.is_empty() { String::new() } else { format!(", consumed {}", materials(moved, names)) }
}

/// Writes a work order's required, reserved and issued materials.
pub fn work_order(ledger: &Ledger, id: WorkOrderId, names: &Names, out: &mut String) {
    let Some(view) = ledger.work_order(id) else {
        let _ = writeln!(out, "  not open");
        return;
    };
    let held = if view.order.held { ", on hold" } else { "" };
    let _ = writeln!(out, "  {}{held}", state(view.order, names));
    for line in view.lines {
        let (code, scale) = names.asset_code(line.component);
        let number = |quantity: u64| decimal(quantity.into(), scale);
        let (required, reserved, issued) = (number(line.required.0), number(line.reserved.0), number(line.issued.0));
        let _ = writeln!(out, "  {code} required {required} reserved {reserved} issued {issued}");
    }
    for order_yield in view.yields {
        let what = goods(order_yield.quantity, order_yield.asset, names);
        let per = goods(order_yield.per, view.order.product, names);
        let _ = writeln!(out, "  yields {what} for {per}");
    }
    for (position, operation) in view.operations.into_iter().enumerate() {
        let _ = writeln!(out, "  operation {position} good {} spoilt {}", operation.good, operation.scrap);
    }
}

/// Writes an account's lots of every asset, oldest first.
pub fn lots(ledger: &Ledger, account: AccountId, names: &Names, out: &mut String) {
    let mut none = true;
    for balance in ledger.balances(account) {
        for lot in ledger.lots(account, balance.asset) {
            let details = details(&ledger.lot_terms(lot.asset, lot.number));
            let _ = writeln!(out, "  {} of {}{details}", goods(lot.quantity, lot.asset, names), lot.number);
            none = false;
        }
    }
    if none {
        let _ = writeln!(out, "  none");
    }
}

/// Writes what a plant should reorder, and the shortages of its work orders.
pub fn reorder(ledger: &Ledger, plant: &str, names: &Names, out: &mut String) {
    let (id, today) = (names.plant(plant), Some(Day::of(ledger.time())));
    for (key, policy) in ledger.stock_policies(..).filter(|(key, _)| key.plant == id) {
        let Some(location) = key.location else { continue };
        let wanted = ledger.to_replenish(*key, today);
        let from = policy.from.map_or(String::new(), |from| format!(" from {}", names.account_name(from)));
        if wanted.0 > 0 {
            let _ = writeln!(out, "  {} wants {}{from}", names.account_name(location), goods(wanted, key.item, names));
        }
    }
    for item in ledger.items().filter(|item| ledger.is_to_reorder(id, item, today)) {
        let stock = ledger.item_stock(id, item.asset);
        let (code, scale) = names.asset_code(item.asset);
        let (available, on_order) = (decimal(stock.available(), scale), decimal(stock.on_order, scale));
        let point = decimal(ledger.policy_in(id, item).reorder_point.0.into(), scale);
        let _ = writeln!(out, "  {code} available {available} on order {on_order}, reorder at {point}");
    }
    for shortage in ledger.shortages(names.plant(plant)) {
        let view = ledger.work_order(shortage.work_order).expect("the work order is open");
        let _ = writeln!(
            out,
            "  {} lacks {}",
            order(view.order, names),
            goods(Quantity(shortage.short), shortage.component, names)
        );
    }
}

/// Writes the value of a plant's stock and its changes by cause, since the start of the transcript.
pub fn value(bench: &Bench, plant: &str, names: &Names, out: &mut String) {
    let (ledger, plant) = (&bench.ledger, names.plant(plant));
    let locations = ledger.plant(plant).expect("the plant exists").locations.clone();
    let mut sums: BTreeMap<String, i128> = BTreeMap::new();
    for item in ledger.items() {
        let mut changes: BTreeMap<StockCause, i128> = BTreeMap::new();
        for (_, event, postings) in bench.records.iter().flat_map(|record| record.view().events()) {
            for posting in postings.iter().filter(|it| it.asset == item.asset && locations.contains(&it.account)) {
                let is_location = |account| ledger.plants().any(|plant| plant.locations.contains(&account));
                *changes.entry(StockCause::of(event, posting.amount, is_location)).or_default() +=
                    i128::from(posting.amount.0);
            }
        }
        let (code, scale) = names.asset_code(item.asset);
        let value = StockValue::at_cost(0, &changes, UnitCost::standard(item, scale));
        let stock = ledger.stock_in(&locations, item.asset).on_hand;
        assert_eq!(value.closing.quantity, stock, "the stock must equal the sum of its movements");
        let (currency, cents) = names.asset_code(item.currency);
        let formatted =
            |worth: &Valuation| format!("{} for {}", decimal(worth.quantity, scale), decimal(worth.value, cents));
        let mut causes = Vec::new();
        for (cause, worth) in &value.changes {
            *sums.entry(word(cause)).or_default() += worth.value;
            causes.push(format!("{} {}", word(cause), formatted(worth)));
        }
        *sums.entry("worth".to_owned()).or_default() += value.closing.value;
        let _ = writeln!(out, "  {code} {} {currency}: {}", formatted(&value.closing), causes.join(", "));
    }
    let sums: Vec<String> = sums.iter().map(|(cause, sum)| format!("{cause} {}", decimal(*sum, 2))).collect();
    let _ = writeln!(out, "  in all: {}", sums.join(", "));
}

/// Writes the bill of materials lines that use an item as a component.
pub fn where_used(ledger: &Ledger, asset: AssetId, names: &Names, out: &mut String) {
    for (bom, line) in ledger.where_used(asset) {
        let product = names.asset_code(bom.product).0;
        let _ = writeln!(out, "  {product} version {}: {}", bom.version, goods(line.quantity, asset, names));
    }
}
