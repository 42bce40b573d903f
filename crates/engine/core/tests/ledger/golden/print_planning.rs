//! Formats plan and purchase events, and calculated requirements, for transcripts.

use std::fmt::Write;

use counterfoil_core::Ledger;
use counterfoil_core::command::{DemandLine, FirmPlan};
use counterfoil_core::decimal::format as decimal;
use counterfoil_core::event::{DeliveredLine, EventBody, OrderPeg};
use counterfoil_core::production::mrp::{
    Advice, Cause, Job, Need, Origin, Pegging, PlannedOrder, Schedule, Share, SupplyIndex,
};
use counterfoil_core::production::records::Purchase;
use counterfoil_core::production::{
    DemandSource, Procurement, ReceiptSource, Requirements, RequirementsInput, RequirementsQuery,
};
use counterfoil_core::types::{AssetId, PlanId, PlanLineId, Quantity, WorkOrderId};

use crate::golden::names::Names;
use crate::golden::print_production::{goods, label_of};

/// Formats a planning event as one line.
pub fn event(body: &EventBody, names: &Names) -> String {
    match body {
        EventBody::PlanCreated(created) => {
            let plan = &created.plan;
            format!("{} created: {} of {}", names.plan_label(plan.id), plan.name, names.plant_name(plan.plant))
        }
        EventBody::PlanLinesSet(set) => {
            let mut parts: Vec<String> = set.set.iter().map(|line| demand(line, names)).collect();
            parts.extend(set.remove.iter().map(|line| format!("no line {line}")));
            format!("{} asks for {}", names.plan_label(set.plan), parts.join("; "))
        }
        EventBody::PurchasePlanned(planned) => {
            let purchase = &planned.purchase;
            let (label, what) = (label_of(purchase.id.0, names), goods(purchase.quantity, purchase.item, names));
            let (release, due) = (purchase.release, purchase.due);
            format!("{label} planned: buy {what}, order on day {release}, due on day {due}")
        }
        EventBody::PlanFirmed(firmed) => {
            let pegs: Vec<String> = firmed.pegs.iter().map(|peg| self::peg(peg, names)).collect();
            let pegs = if pegs.is_empty() { String::new() } else { format!(" | {}", pegs.join("; ")) };
            let (label, orders, at) = (names.plan_label(firmed.plan.id), firmed.orders, firmed.computed_at);
            format!("{label} firmed as of #{at}: {orders} orders{pegs}")
        }
        EventBody::PlanClosed(closed) => format!("{} closed", names.plan_label(closed.plan.id)),
        EventBody::PurchaseReceived(received) => {
            let purchase = &received.purchase;
            let (label, what) = (label_of(purchase.id.0, names), goods(received.quantity, purchase.item, names));
            let left = goods(Quantity(purchase.outstanding()), purchase.item, names);
            format!("{label} brought {what}, {left} to come")
        }
        EventBody::PurchaseLinked(linked) => {
            let label = label_of(linked.purchase.id.0, names);
            let order = linked.purchase.order.and_then(|order| names.command_label(order));
            format!("{label} is bought by {}", order.as_deref().unwrap_or("no order"))
        }
        EventBody::CustomerOrderPlaced(placed) => {
            let lines: Vec<String> = placed.lines.iter().map(|line| demand(line, names)).collect();
            let (label, customer) = (names.plan_label(placed.plan.id), names.account_name(placed.customer));
            format!("{label} ordered by {customer}, {}: {}", placed.plan.name, lines.join("; "))
        }
        EventBody::PurchaseOrdered(ordered) => {
            let (purchase, terms) = (&ordered.purchase, &ordered.terms);
            let price = decimal(terms.price.0.into(), names.asset("USD").scale);
            let by = names.account_name(terms.supplier);
            format!("{} ordered by {} of {by}, at {price}", bought(purchase, names), terms.number)
        }
        EventBody::PurchaseConfirmed(confirmed) => format!("{} confirmed", bought(&confirmed.purchase, names)),
        EventBody::PurchaseReturned(returned) => {
            let purchase = &returned.purchase;
            let [back, left] = [returned.quantity, Quantity(purchase.outstanding())];
            let [back, left] = [back, left].map(|quantity| goods(quantity, purchase.item, names));
            format!("{} gave {back} back, {left} to come", label_of(purchase.id.0, names))
        }
        EventBody::PurchaseRestored(restored) => {
            let purchase = &restored.purchase;
            let left = goods(Quantity(purchase.outstanding()), purchase.item, names);
            format!("{} restored, {left} to come", label_of(purchase.id.0, names))
        }
        EventBody::PurchaseClosed(closed) => {
            let purchase = &closed.purchase;
            let left = goods(Quantity(purchase.outstanding()), purchase.item, names);
            format!("{} given up, {left} will not come", label_of(purchase.id.0, names))
        }
        EventBody::DemandDelivered(delivered) | EventBody::DemandRestored(delivered) => {
            let verb = if matches!(body, EventBody::DemandDelivered(_)) { "delivered" } else { "no longer delivered" };
            let line = |it: &DeliveredLine| {
                format!("{} for {}", goods(it.quantity, it.product, names), line_of(it.plan, it.line, names))
            };
            let lines = delivered.lines.iter().map(line).collect::<Vec<_>>().join("; ");
            format!("{verb}: {}", if lines.is_empty() { "no line" } else { &lines })
        }
        other => unreachable!("{other:?} is not a planning event"),
    }
}

fn bought(purchase: &Purchase, names: &Names) -> String {
    let (label, what) = (label_of(purchase.id.0, names), goods(purchase.quantity, purchase.item, names));
    format!("{label}: {what} by day {}", purchase.due)
}

fn demand(line: &DemandLine, names: &Names) -> String {
    format!("line {}: {} by day {}", line.line, goods(line.quantity, line.product, names), line.due)
}

fn line_of(plan: PlanId, line: PlanLineId, names: &Names) -> String {
    format!("{} line {line}", names.plan_label(plan))
}

fn peg(peg: &OrderPeg, names: &Names) -> String {
    let label = label_of(peg.order.0, names);
    let scale = names.ordered(&label).map_or(0, |(_, scale)| scale);
    format!("{label}: {} for {}", decimal(peg.quantity.0.into(), scale), line_of(peg.plan, peg.line, names))
}

/// Calculates the requirements, writes what to make and buy, and saves the result for `firm`.
pub fn requirements(ledger: &Ledger, question: &RequirementsQuery, names: &mut Names, out: &mut String) {
    let found = match ledger.requirements_input(question).and_then(RequirementsInput::calculate) {
        Ok(found) => found,
        Err(error) => {
            let _ = writeln!(out, "  {error}");
            return;
        }
    };
    let printer = Printer { ledger, found: &found, names, pegging: found.plan.pegging(FirmPlan::ORDER_PEGS) };
    let lines = match &found.schedule {
        Some(schedule) => printer.schedule(schedule),
        None => {
            [printer.items(), printer.orders(), printer.shortages(), printer.advice(), printer.substitutes()].concat()
        }
    };
    for line in lines {
        let _ = writeln!(out, "  {line}");
    }
    let orders = counterfoil_testkit::firming::orders_to_firm(&found).collect();
    names.calculated = Some((found.computed_at, orders));
}

/// Writes the available-to-promise quantities of an item by day.
pub fn promise(ledger: &Ledger, item: AssetId, question: &RequirementsQuery, names: &Names, out: &mut String) {
    match ledger.promised(question.plant, item, question.planning_date) {
        Err(error) => drop(writeln!(out, "  {error}")),
        Ok(days) => {
            for promised in days {
                let _ = writeln!(out, "  {} from day {}", goods(promised.quantity, item, names), promised.from);
            }
        }
    }
}

struct Printer<'a> {
    ledger: &'a Ledger,
    found: &'a Requirements,
    names: &'a Names,
    pegging: Pegging<'a>,
}

impl Printer<'_> {
    /// Formats the recommended changes to open orders.
    fn advice(&self) -> Vec<String> {
        let formatted = self.found.advice.iter().map(|it| {
            let label = match it.order {
                ReceiptSource::WorkOrder(id) => self.names.work_order_label(id),
                ReceiptSource::Purchase(id) => label_of(id.0, self.names),
            };
            let what = goods(it.quantity, it.item, self.names);
            let advice = match it.advice {
                Advice::Expedite(day) => format!("expedite to day {day}"),
                Advice::Postpone(day) => format!("postpone to day {day}"),
                Advice::Reduce(quantity) => format!("reduce to {}", goods(quantity, it.item, self.names)),
                Advice::Cancel => "cancel".to_owned(),
            };
            format!("{label}, {what} on day {}: {advice}", it.due)
        });
        formatted.collect()
    }

    fn substitutes(&self) -> Vec<String> {
        let formatted = self.found.substitutes.iter().map(|it| {
            format!("use {} for {}", goods(it.by_quantity, it.by, self.names), goods(it.quantity, it.item, self.names))
        });
        formatted.collect()
    }

    /// Formats each order's schedule and the daily load of the work centres.
    fn schedule(&self, schedule: &Schedule) -> Vec<String> {
        let hours = |seconds: u64| seconds as f64 / 3_600.0;
        let orders = schedule.orders.iter().map(|it| {
            let what = match it.job {
                Job::Planned(order) => self.found.plan.order(order).map(|it| goods(it.quantity, it.item, self.names)),
                Job::OpenOrder(receipt) => match self.found.receipt_sources[receipt as usize] {
                    ReceiptSource::WorkOrder(id) => Some(self.work_order(id)),
                    ReceiptSource::Purchase(_) => None,
                },
            };
            let steps = it
                .steps
                .iter()
                .map(|it| format!("{} {} h day {} to {}, ", it.work_centre, hours(it.seconds), it.first, it.last));
            let ready = it.ready.map_or("never ready".to_owned(), |day| format!("ready on day {day}"));
            let expired: String = it.expired.iter().map(|item| format!(", {} has expired", self.code(*item))).collect();
            format!("{} due on day {}: {}{ready}{expired}", what.expect("an order"), it.due, steps.collect::<String>())
        });
        let load = schedule.load.iter().map(|it| {
            let [capacity, planned, scheduled] = [it.capacity, it.planned, it.scheduled].map(hours);
            format!("{} on day {} has {capacity} h: {planned} planned, {scheduled} scheduled", it.work_centre, it.start)
        });
        orders.chain(load).collect()
    }

    /// Formats each item's total requirement and its supplies.
    fn items(&self) -> Vec<String> {
        let plan = &self.found.plan;
        let mut lines = Vec::new();
        for (item, level) in plan.items() {
            let (expiring, rows): (Vec<_>, Vec<_>) =
                plan.requirements_of(item).partition(|(_, row)| row.need == Need::Expiry);
            let sum = |safety: bool| -> u64 {
                let of_kind = rows.iter().filter(|(_, row)| (row.need == Need::SafetyStock) == safety);
                of_kind.map(|(_, row)| row.quantity.0).sum()
            };
            if rows.is_empty() {
                continue;
            }
            let mut line = format!("{}, level {level}: needed {}", self.code(item), self.amount(item, sum(false)));
            if sum(true) > 0 {
                let _ = write!(line, ", to keep {}", self.amount(item, sum(true)));
            }
            let shares = rows.iter().flat_map(|(index, _)| self.pegging.causes_of_requirement(*index));
            let _ = write!(line, " ({})", self.causes(item, shares.collect()));
            for (_, row) in expiring {
                let _ = write!(line, ", {} expired on day {}", self.amount(item, row.quantity.0), row.day);
            }
            let from: Vec<String> = plan.supplies_of(item).map(|(index, _)| self.supply(index)).collect();
            lines.push(format!("{line} | {}", from.join(", ")));
        }
        lines
    }

    fn supply(&self, index: SupplyIndex) -> String {
        let supply = self.found.plan.supply(index).expect("a supply of the plan");
        let quantity = self.amount(supply.item, supply.quantity.0);
        let from = match supply.origin {
            Origin::Stock => {
                let until = supply.expires.map_or(String::new(), |day| format!(" until day {day}"));
                return format!("{quantity} available{until}");
            }
            Origin::Receipt(receipt) => match self.found.receipt_sources[receipt as usize] {
                ReceiptSource::WorkOrder(order) => self.work_order(order),
                ReceiptSource::Purchase(purchase) => label_of(purchase.0, self.names),
            },
            Origin::ByProduct(order) => {
                let order = self.found.plan.order(order).expect("an order of the plan");
                format!("beside {}", self.code(order.item))
            }
            Origin::Order(_) => "to order".to_owned(),
        };
        format!("{quantity} {from} by day {}", supply.day)
    }

    fn orders(&self) -> Vec<String> {
        let order = |(index, order): (_, PlannedOrder)| {
            let what = goods(order.quantity, order.item, self.names);
            let (act, begin) = match order.version {
                Some(version) => (format!("make {what} by version {version}"), "begin"),
                None => match self.found.procurement.get(&order.item) {
                    None => (format!("buy {what}"), "order"),
                    Some(Procurement::Supplier(it)) => {
                        (format!("buy {what} of {}", self.names.account_name(it.account)), "order")
                    }
                    Some(Procurement::Transfer(from)) => {
                        (format!("transfer {what} from {}", self.names.account_name(*from)), "send")
                    }
                },
            };
            let late =
                if order.ready > order.due { format!(", not before day {}", order.ready) } else { String::new() };
            let causes = self.causes(order.item, self.pegging.causes_of_order(index));
            format!("{act}: {begin} on day {}, due on day {}{late} ({causes})", order.release, order.due)
        };
        self.found.plan.orders().map(order).collect()
    }

    fn shortages(&self) -> Vec<String> {
        let plan = &self.found.plan;
        let downward = plan.downward();
        let short = plan.promises().enumerate().filter(|(_, promise)| promise.short().0 > 0);
        let line = |(position, promise): (usize, counterfoil_core::production::mrp::Promise)| {
            let item = |supply: SupplyIndex| plan.supply(supply).map(|supply| self.code(supply.item));
            let path: Vec<String> = downward.critical_path(position).into_iter().filter_map(item).collect();
            format!(
                "short: {} lacks {} of {} on day {}, has all on day {}, waits for {}",
                self.demand_source(position),
                self.amount(promise.demand.item, promise.short().0),
                goods(promise.demand.quantity, promise.demand.item, self.names),
                promise.demand.due,
                promise.feasible,
                path.join(" for ")
            )
        };
        short.map(line).collect()
    }

    fn causes(&self, of: AssetId, shares: Vec<Share>) -> String {
        let mut sums = std::collections::BTreeMap::<Cause, u64>::new();
        shares.iter().for_each(|share| *sums.entry(share.cause).or_default() += share.quantity.0);
        let cause = |(cause, quantity): (Cause, u64)| {
            let for_what = match cause {
                Cause::Demand(demand) => format!("for {}", self.demand_source(demand as usize)),
                Cause::SafetyStock(item) => format!("to keep of {}", self.code(item)),
                Cause::LotRule(item) => format!("by the lot rule of {}", self.code(item)),
                Cause::Others => "for others".to_owned(),
            };
            format!("{} {for_what}", self.amount(of, quantity))
        };
        sums.into_iter().map(cause).collect::<Vec<_>>().join(", ")
    }

    fn demand_source(&self, demand: usize) -> String {
        match self.found.demand_sources[demand] {
            DemandSource::WorkOrder(order) => self.work_order(order),
            DemandSource::Line(plan, line) => line_of(plan, line, self.names),
            DemandSource::WhatIf(line) => format!("what-if line {line}"),
            DemandSource::Transfer(purchase) => label_of(purchase.0, self.names),
        }
    }

    fn work_order(&self, id: WorkOrderId) -> String {
        let view = self.ledger.work_order(id).expect("the work order is open");
        crate::golden::print_production::order(view.order, self.names)
    }

    fn amount(&self, item: AssetId, quantity: u64) -> String {
        decimal(quantity.into(), self.names.asset_code(item).1)
    }

    fn code(&self, item: AssetId) -> String {
        self.names.asset_code(item).0
    }
}
