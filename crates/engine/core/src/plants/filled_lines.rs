//! The demand lines that a return, a reversal or a cancellation reopens: exactly those that its original filled.
//!
//! The original's record lists them, so the state keeps nothing. A delivery's units are numbered in the order in which they
//! filled their lines, with the excess last, and an undo takes the last units that are left. An undo records which of its
//! units changed which line, so that undoing it fills them again, even if other deliveries have filled them since.
//!
//! Deliveries below feature level 5 have [allocations](super::allocations) instead.

use std::ops::Range;

use super::hooks::PlantsHooks;
use super::plans::PlanEntry;
use super::undo::PlantsStep;
use crate::base::{Context, LedgerOf, PieceKey};
use crate::command::{IssueStock, OrderLine, ReceiveStock};
use crate::event::{DeliveredLine, DemandDelivered, EventBody, RecordView, SettledTrade, TradeTerms};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::types::{AccountId, AssetId, PlanState, Quantity, Sequence};

/// The maximum number of a trade's versions that an undo reads.
const VERSIONS_MAX: usize = 1 << 10;

/// A line, and the number of its first unit.
#[derive(Debug, Clone, Copy)]
struct NumberedLine {
    line: DeliveredLine,
    first_unit: u64,
}

/// The lines of the units that an undo takes back from one event.
#[derive(Debug, Clone)]
pub(crate) struct UndoneLines {
    original: Sequence,
    /// The lines, last unit first.
    lines: Vec<NumberedLine>,
    /// The number of units that the undo takes from later events, before these.
    pub units_before: u64,
    /// Whether the original reopened the lines, so that the undo fills them.
    fills: bool,
    /// Whether the original's units have several lines, or a line and an excess.
    is_mixed: bool,
    /// Whether the original is itself an undo of some of such units.
    pub undoes_part: bool,
}

impl UndoneLines {
    /// Returns the lines of some of the `moved` units of an event, or `None` if the event changed no line.
    pub fn of(
        record: RecordView<'_>,
        original: Sequence,
        item: AssetId,
        moved: u64,
        units: Range<u64>,
    ) -> Option<Self> {
        let mut undone =
            Self { original, lines: Vec::new(), units_before: 0, fills: false, is_mixed: false, undoes_part: false };
        let mut on_lines = 0;
        for body in record.bodies() {
            if let EventBody::DemandDelivered(demand) | EventBody::DemandRestored(demand) = body
                && demand.is_final
                && demand.movement == original
            {
                undone.fills = matches!(body, EventBody::DemandRestored(_));
                undone.undoes_part = demand.is_part;
                for (index, &line) in demand.lines.iter().enumerate().filter(|(_, line)| line.product == item) {
                    let first_unit = demand.first_units.get(index).copied().unwrap_or(on_lines);
                    undone.lines.push(NumberedLine { line, first_unit });
                    on_lines += line.quantity.0;
                }
            }
        }
        if undone.lines.is_empty() {
            return None;
        }
        undone.is_mixed = undone.lines.len() > 1 || moved > on_lines;
        for NumberedLine { line, first_unit } in &mut undone.lines {
            let end = (*first_unit + line.quantity.0).min(units.end);
            line.quantity.0 = end.saturating_sub(units.start.max(*first_unit));
            *first_unit = units.end - end;
        }
        undone.lines.retain(|it| it.line.quantity.0 > 0);
        undone.lines.reverse();
        Some(undone)
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Rejects an issue that the line which it names cannot take.
    pub(super) fn check_order_line(
        &self,
        issue: &IssueStock,
        named: OrderLine,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let plans = &self.plants.plans;
        let entry = &plans.entries[self.plants.known_plan(named.plan)?];
        let plant = self.plant_of(issue.location)?;
        if (entry.plan.plant, entry.plan.state) != (plant.id, PlanState::Firmed) {
            return Err(Rejection::UnknownPlan);
        }
        let row = &plans.lines[*entry.lines.get(&named.line).ok_or(Rejection::UnknownPlanLine)?];
        let is_outside = !plant.locations.contains(&issue.to) && !plant.is_own_issuer(issue.to);
        let is_customer = |customer| {
            customer == issue.to || self.plant_at(customer).is_some_and(|its| its.locations.contains(&issue.to))
        };
        if row.line.product != issue.asset || !is_outside || !entry.customer.is_none_or(is_customer) {
            return Err(Rejection::NotTheOrderLine);
        }
        if issue.quantity.0 > row.open() {
            let figures = [Figure::Requested(issue.quantity.0.into()), Figure::Maximum(row.open().into())];
            return Err(self.explain_for(Rejection::QuantityAboveOrder, issue.location, issue.asset, figures, cx));
        }
        Ok(())
    }

    /// Returns whether a movement between these accounts may have filled or reopened a line that still exists. Only an undo
    /// that cannot read its original calls this.
    #[cold]
    pub(crate) fn may_have_changed_lines(&self, accounts: [AccountId; 2], item: AssetId) -> bool {
        let plans = &self.plants.plans;
        let has_line = |entry: &PlanEntry| {
            let is_own = |[location, other]: [AccountId; 2]| {
                self.plant_at(location).is_some_and(|plant| plant.id == entry.plan.plant)
                    && entry.customer.is_none_or(|it| it == other || self.plants.is_location(it))
            };
            (is_own(accounts) || is_own([accounts[1], accounts[0]]))
                && entry
                    .lines
                    .values()
                    .map(|at| &plans.lines[*at])
                    .any(|it| it.line.product == item && it.delivered.0 > 0)
        };
        self.has(Rule::DocumentsRecorded)
            && self.is_item(item)
            && plans.by_id.values().any(|at| has_line(&plans.entries[*at]))
    }

    /// Notes that the next event creates a line, or ends it. A new line does not inherit the deliveries of its number.
    pub(super) fn set_line_start(&mut self, line: OrderLine, is_new: bool) {
        let start = (is_new && self.has(Rule::DocumentsRecorded)).then(|| self.next_sequence());
        let starts = &mut self.plants.plans.line_starts;
        let before = match start {
            Some(start) => starts.insert(line, start),
            None => starts.remove(&line),
        };
        if before != start {
            self.put_pieces(PieceKey::LineStart(line), start.as_ref());
        }
    }

    /// Reopens or fills the lines that still exist, for the event `movement`.
    pub(crate) fn undo_lines(&mut self, undone: &[UndoneLines], movement: Sequence, cx: &mut Context<'_>) {
        let Some(fills) = undone.first().map(|it| it.fills) else { return };
        let is_part = undone.iter().any(|it| it.is_mixed);
        let mut demand = DemandDelivered { movement, is_final: true, is_part, ..DemandDelivered::default() };
        for part in undone {
            for NumberedLine { line, first_unit } in &part.lines {
                if let Some(changed) = self.undo_line(part.original, *line, fills) {
                    demand.lines.push(changed);
                    demand.first_units.push(part.units_before + first_unit);
                }
            }
        }
        self.emit_demand(fills, demand, cx);
    }

    fn undo_line(&mut self, original: Sequence, undone: DeliveredLine, fills: bool) -> Option<DeliveredLine> {
        let DeliveredLine { plan, line, quantity: Quantity(quantity), .. } = undone;
        let plans = &self.plants.plans;
        let is_same = plans.line_starts.get(&OrderLine { plan, line }).is_none_or(|start| *start < original);
        let at = plans.line_slot(plan, line).filter(|_| is_same)?;
        let before = plans.lines[at].delivered;
        let quantity = quantity.min(if fills { i64::MAX.unsigned_abs() - before.0 } else { before.0 });
        let delivered = Quantity(if fills { before.0 + quantity } else { before.0 - quantity });
        self.record_step(PlantsStep::LineDelivered { line: at, before });
        self.plants.set_delivered(at, delivered);
        self.touch(Table::PlanLine, at);
        (quantity > 0).then_some(DeliveredLine { quantity: Quantity(quantity), delivered, ..undone })
    }

    /// Returns the lines that a return reopens, and whether they differ between the units of its delivery.
    pub(super) fn lines_of_return(
        &self,
        receipt: &ReceiveStock,
        delivery: Sequence,
        cx: &Context<'_>,
    ) -> Result<(Vec<UndoneLines>, bool), Rejection> {
        let (item, left) = (receipt.asset, self.plants.values.returnable_units(receipt, delivery));
        let units = left - receipt.quantity.0..left;
        if let Some(correction) = self.latest_correction(delivery, cx) {
            return Ok((self.lines_of_versions(correction, item, units, cx)?, true));
        }
        let read = |record: RecordView<'_>| {
            let (_, postings) = record.event(delivery).expect("the record has the event");
            let credits = postings.iter().filter(|it| (it.account, it.asset) == (receipt.from, item));
            let moved = credits.map(|it| it.amount.0.unsigned_abs()).sum();
            let has_allocations =
                record.bodies().any(|it| matches!(it, EventBody::DemandDelivered(it) if !it.is_final));
            if has_allocations {
                Err(Rejection::MovementTooOld)
            } else {
                Ok(UndoneLines::of(record, delivery, item, moved, units))
            }
        };
        let read = cx.history().read_record(delivery, cx.effects, read).map_err(Rejection::from);
        // The lines of an archived delivery are unknown, and those of one below feature level 5 may have been reallocated.
        let undone = match read.and_then(|found| found.unwrap_or(Ok(None))) {
            Err(_) if !self.may_have_changed_lines([receipt.location, receipt.from], item) => None,
            read => read?,
        };
        let is_mixed = undone.as_ref().is_some_and(|it| it.is_mixed);
        Ok((Vec::from_iter(undone), is_mixed))
    }

    /// Returns the lines that a trade reopens if it is cancelled, or gets the terms `new`. Both its goods and its payment
    /// can be items.
    pub(crate) fn lines_of_trade(
        &self,
        trade: &SettledTrade,
        new: Option<&TradeTerms>,
        cx: &Context<'_>,
    ) -> Result<Vec<UndoneLines>, Rejection> {
        let market = self.market(trade.terms.market).expect("markets are never removed");
        let mut undone = Vec::new();
        for item in [market.base, market.quote].into_iter().filter(|_| self.plants.plans.lines.len() > 0) {
            let units = new.map_or(0, |terms| self.units_sent(terms, item))..self.units_sent(&trade.terms, item);
            undone.extend(self.lines_of_versions(*trade, item, units, cx)?);
        }
        Ok(undone)
    }

    /// Returns the lines of some of a trade's units. Each correction has delivered the units that it added.
    fn lines_of_versions(
        &self,
        mut version: SettledTrade,
        item: AssetId,
        mut missing: Range<u64>,
        cx: &Context<'_>,
    ) -> Result<Vec<UndoneLines>, Rejection> {
        let mut undone = Vec::new();
        for _ in 0..VERSIONS_MAX {
            if missing.is_empty() || !self.has(Rule::DocumentsRecorded) {
                return Ok(undone);
            }
            let previous = cx.history().trade(version.corrects, cx.effects)?;
            let first = previous.map_or(0, |it| self.units_sent(&it.terms, item));
            if first < missing.end {
                let added = self.units_sent(&version.terms, item) - first;
                let units = missing.start.saturating_sub(first)..missing.end - first;
                let read = |record: RecordView<'_>| UndoneLines::of(record, version.id, item, added, units);
                undone.extend(cx.history().read_record(version.id, cx.effects, read)?.flatten());
                missing.end = first;
            }
            version = previous.unwrap_or(version);
        }
        Err(Rejection::DemandRefilled)
    }

    /// Returns the units of an item that a trade takes from the locations of plants.
    fn units_sent(&self, terms: &TradeTerms, item: AssetId) -> u64 {
        let is_sent = |account, asset| asset == item && self.is_item(item) && self.plants.is_location(account);
        let postings = self.postings_of(terms);
        let debits = postings.iter().filter(|it| it.amount.0 < 0 && is_sent(it.account, it.asset));
        debits.map(|it| it.amount.0.unsigned_abs()).sum()
    }
}
