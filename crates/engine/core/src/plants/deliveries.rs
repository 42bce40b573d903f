//! Consumption of demand by deliveries.
//!
//! Goods that leave a plant's locations for an account outside the plant count as delivered, whether by an issue, a
//! transfer, a trade or a move to another plant. Goods that go to the plant's own issuers were consumed, scrapped or
//! written off instead. Returns to a supplier are not deliveries either. Deliveries are derived from a record's
//! postings when its command is applied, so a new way of moving goods cannot bypass the plans.
//!
//! A delivery first consumes the receiver's customer orders, and then those of the other locations of the receiver's
//! plant. Any excess consumes the demand in other plans, earliest due day first, as sales consume a forecast. A
//! quantity beyond all demand has no effect. An issue that names its line fills only that one. A reversal, a cancellation
//! and, on request, a return [reopen the lines](super::filled_lines).
//!
//! A transfer to a plant whose stock policy sources the item from this plant never consumes the forecast. Its demand
//! comes from the receiving plant's planned purchase, and ends when that purchase is received.

use std::collections::BTreeMap;

use super::Plants;
use super::allocations::Shipment;
use super::hooks::PlantsHooks;
use super::records::PlanLine;
use super::undo::PlantsStep;
use super::undone_demand::is_reversal;
use crate::base::{Context, LedgerOf, ReceiverKey};
use crate::command::OrderLine;
use crate::event::{DeliveredLine, DeliverySource, DemandDelivered, EventBody, LegChange, Posting, RecordView};
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Day, PlanId, PlanLineId, PlantId, Quantity, Sequence, StockMoveKind};

/// The lines that compete for a delivery: those of one asset, plant and customer. General demand has no customer.
pub type DemandGroup = (AssetId, PlantId, Option<AccountId>);

/// The sort key of a demand line: asset, plant, customer, due day, plan and line number.
pub type DemandKey = (AssetId, PlantId, Option<AccountId>, Day, PlanId, PlanLineId);

/// The lines of firmed plans that are not fully delivered. Deliveries consume the lines of one asset, plant and customer
/// in key order, which is earliest due day first.
pub type OpenDemand = BTreeMap<DemandKey, Slot>;

/// The net stock change per asset and plant.
type StockChanges = BTreeMap<(AssetId, PlantId), i128>;

/// The quantity delivered to each receiver, per asset and plant.
type Deliveries = BTreeMap<(AssetId, PlantId), BTreeMap<AccountId, i128>>;

/// The lines that one movement has consumed.
pub(super) struct Consumed {
    lines: Vec<DeliveredLine>,
    /// Below feature level 4, a command consumes only the lines that one event can list.
    lines_max: usize,
}

impl Consumed {
    pub const fn new() -> Self {
        Self { lines: Vec::new(), lines_max: usize::MAX }
    }

    pub fn lines_from(&self, first: usize) -> &[DeliveredLine] {
        &self.lines[first..]
    }

    /// Adds up the entries of each line, starting at `first`.
    pub fn merge_from(&mut self, first: usize) {
        let mut positions = BTreeMap::new();
        for entry in self.lines.split_off(first) {
            let position = *positions.entry((entry.plan, entry.line)).or_insert(self.lines.len());
            match self.lines.get_mut(position) {
                Some(kept) => *kept = DeliveredLine { quantity: Quantity(kept.quantity.0 + entry.quantity.0), ..entry },
                None => self.lines.push(entry),
            }
        }
    }

    /// Ends a movement, and returns its lines.
    pub fn take_lines(&mut self) -> Vec<DeliveredLine> {
        std::mem::take(&mut self.lines)
    }
}

/// Returns the events whose postings can be deliveries, each with its original.
fn movements(record: RecordView<'_>) -> impl Iterator<Item = (Sequence, DeliverySource, &[Posting])> {
    record.events().filter_map(|(event, body, postings)| {
        let source = match body {
            EventBody::StockMoved(moved) if moved.kind == StockMoveKind::Return || moved.cancels.is_some() => {
                return None;
            }
            EventBody::TradeCancelled(_) => return None,
            EventBody::TradeSettled(trade) if trade.id != trade.original => return None,
            EventBody::LegChanged(leg) if leg.change != LegChange::Posted => {
                DeliverySource::hold(leg.transaction, leg.leg)
            }
            _ => DeliverySource::Event(event),
        };
        Some((event, source, postings))
    })
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Counts the goods that the current record moved out of plants as deliveries against open demand lines. Emits an
    /// event if any demand was consumed.
    #[inline]
    pub(crate) fn consume_delivered_demand(&mut self, cx: &mut Context<'_>) {
        let has_demand = !self.plants.plans.open_demand.is_empty() || !self.plants.allocations.is_empty();
        if has_demand && self.has(Rule::DeliveriesConsumeDemand) {
            self.deliver(cx);
        }
    }

    #[cold]
    fn deliver(&mut self, cx: &mut Context<'_>) {
        let Some(record) = cx.effects.last_record() else { return };
        let mut consumed = Consumed::new();
        if !self.has(Rule::UndoRestoresDemand) {
            consumed.lines_max = DemandDelivered::LINES_MAX;
            let mut deliveries = Deliveries::new();
            movements(record).for_each(|(.., postings)| self.add_deliveries(postings, &mut deliveries));
            for (of @ (item, plant), receivers) in deliveries {
                let fill = |(receiver, units)| {
                    self.fill_customer_orders(ReceiverKey { item, plant, receiver }, units, &mut consumed)
                };
                let left = receivers.into_iter().map(fill).sum();
                self.consume_demand(of, None, left, &mut consumed);
            }
            self.emit_demand(true, DemandDelivered { lines: consumed.lines, ..Default::default() }, cx);
        } else if !is_reversal(record) {
            let named = record.stock_movement().and_then(|(_, moved)| moved.order_line);
            let movements =
                movements(record).map(|(event, source, postings)| (event, self.shipments_of(source, postings)));
            for (movement, shipments) in movements.filter(|it| !it.1.is_empty()).collect::<Vec<_>>() {
                if self.are_final(&shipments) {
                    self.fill_lines(&shipments, named, movement, cx);
                    continue;
                }
                shipments.into_iter().for_each(|shipment| self.ship(shipment, movement, &mut consumed));
                self.emit_demand(
                    true,
                    DemandDelivered { lines: consumed.take_lines(), movement, ..Default::default() },
                    cx,
                );
            }
        }
    }

    /// Returns whether the lines of these shipments are final. A hold or a trade that has allocations keeps using them.
    pub(super) fn are_final(&self, shipments: &[Shipment]) -> bool {
        self.has(Rule::DocumentsRecorded) && !shipments.iter().any(|it| self.plants.allocations.has_original_of(it))
    }

    /// Counts the shipments of the event `movement` against the line that it names, or else against their receivers' demand.
    pub(super) fn fill_lines(
        &mut self,
        shipments: &[Shipment],
        named: Option<OrderLine>,
        movement: Sequence,
        cx: &mut Context<'_>,
    ) {
        let named = named.map(|it| self.plants.plans.line_slot(it.plan, it.line).expect("the line was checked"));
        let mut consumed = Consumed::new();
        for shipment in shipments {
            match named {
                Some(line) => _ = self.consume_line(line, shipment.quantity, &mut consumed),
                None => self.consume_for(shipment.key, shipment.quantity, &mut consumed),
            }
        }
        let filled = DemandDelivered { lines: consumed.lines, movement, is_final: true, ..Default::default() };
        self.emit_demand(true, filled, cx);
    }

    /// Reports demand that was delivered or restored, unless there is nothing to report.
    pub(super) fn emit_demand(&mut self, delivers: bool, demand: DemandDelivered, cx: &mut Context<'_>) {
        let event = if delivers { EventBody::DemandDelivered } else { EventBody::DemandRestored };
        let DemandDelivered { lines, movement, mut undone, is_final, is_part, first_units } = demand;
        let mut first_units = first_units.chunks(DemandDelivered::LINES_MAX);
        let without_lines = (lines.is_empty() && undone.is_some()).then_some(&lines[..]);
        for lines in lines.chunks(DemandDelivered::LINES_MAX).chain(without_lines) {
            let (lines, first_units) = (lines.to_vec(), first_units.next().unwrap_or_default().to_vec());
            let part = DemandDelivered { lines, movement, undone: undone.take(), is_final, is_part, first_units };
            self.emit(event(Box::new(part)), cx);
        }
    }

    /// Counts a shipment of the event `movement` against demand, and notes its lines for an undo.
    fn ship(&mut self, shipment: Shipment, movement: Sequence, consumed: &mut Consumed) {
        let first = consumed.lines.len();
        self.consume_for(shipment.key, shipment.quantity, consumed);
        let allocations = self.plants.allocations.get(shipment.key).to_vec();
        self.allocate(allocations, shipment, movement, consumed.lines_from(first), Vec::new());
    }

    /// Counts a quantity against all demand for which a receiver is eligible.
    pub(super) fn consume_for(&mut self, key: ReceiverKey, quantity: u64, consumed: &mut Consumed) {
        let left = self.fill_customer_orders(key, quantity.into(), consumed);
        self.consume_demand((key.item, key.plant), None, left, consumed);
    }

    /// Returns the shipments of one event's postings.
    pub(super) fn shipments_of(&self, source: DeliverySource, postings: &[Posting]) -> Vec<Shipment> {
        let (mut deliveries, mut shipments) = (Deliveries::new(), Vec::new());
        self.add_deliveries(postings, &mut deliveries);
        for ((item, plant), receivers) in deliveries {
            let mut debits = postings.iter().filter(|it| it.asset == item && it.amount.0 < 0).map(|it| it.account);
            let sender =
                debits.find(|it| self.plant_of(*it).is_ok_and(|of| of.id == plant)).expect("a location sent it");
            shipments.extend(receivers.into_iter().map(|(receiver, units)| {
                let quantity = units.try_into().expect("an event moves amounts");
                Shipment { key: ReceiverKey { item, plant, receiver }, sender, source, quantity }
            }));
        }
        shipments
    }

    /// Adds the deliveries of one event's postings.
    fn add_deliveries(&self, postings: &[Posting], deliveries: &mut Deliveries) {
        for (key, change) in self.stock_changes(postings).into_iter().filter(|(_, change)| *change < 0) {
            self.note_receivers(key, -change, postings, deliveries.entry(key).or_default());
        }
    }

    /// Returns an event's net change to each plant's stock of assets whose deliveries count. Goods that go to a plant's
    /// own issuers do not count as leaving it. An event's debits precede its credits, so when the loop reaches a credit
    /// to an issuer, it already knows which plant lost the goods.
    fn stock_changes(&self, postings: &[Posting]) -> StockChanges {
        let production = &self.plants;
        let mut taken = StockChanges::new();
        for posting in postings.iter().filter(|posting| posting.amount.0 != 0) {
            let change = i128::from(posting.amount.0);
            if let Some(&plant) = production.locations.get(&posting.account) {
                let key = (posting.asset, production.entries[plant].plant.id);
                if self.plants.counts_deliveries(key) {
                    *taken.entry(key).or_default() += change;
                }
            } else if change > 0 {
                let of_asset = (posting.asset, PlantId(0))..=(posting.asset, PlantId(u32::MAX));
                for ((_, plant), sum) in taken.range_mut(of_asset) {
                    let own = production.entries.find(*plant).is_some_and(|it| it.plant.is_own_issuer(posting.account));
                    *sum += if own { change } else { 0 };
                }
            }
        }
        taken
    }

    /// Adds to `receivers` the accounts that received `quantity` of an asset that left a plant in one event.
    fn note_receivers(
        &self,
        (asset, plant): (AssetId, PlantId),
        quantity: i128,
        postings: &[Posting],
        receivers: &mut BTreeMap<AccountId, i128>,
    ) {
        let is_ignored = |account| !self.has(Rule::TransfersFillOrders) && self.is_supplied_by(account, asset, plant);
        let plant = self.plants.entries.find(plant).map(|entry| &entry.plant);
        let is_own = |account| plant.is_some_and(|it| it.locations.contains(&account) || it.is_own_issuer(account));
        let mut left = quantity;
        for posting in postings.iter().filter(|posting| posting.asset == asset && posting.amount.0 > 0) {
            let part = left.min(posting.amount.0.into());
            if part > 0 && !is_own(posting.account) && !is_ignored(posting.account) {
                *receivers.entry(posting.account).or_default() += part;
                left -= part;
            }
        }
    }

    /// Counts a delivered quantity against the receiver's customer orders, and then against those of the other
    /// locations of its plant, in the plant's order. Returns the quantity that is left for general demand.
    fn fill_customer_orders(&mut self, key: ReceiverKey, quantity: i128, consumed: &mut Consumed) -> i128 {
        let (of, receiver) = ((key.item, key.plant), key.receiver);
        let left = self.consume_demand(of, Some(receiver), quantity, consumed);
        let plant = self.plant_of(receiver).ok().filter(|_| left > 0 && self.has(Rule::TransfersFillOrders));
        let locations = plant.map(|plant| plant.locations.clone()).unwrap_or_default();
        let left = locations.into_iter().fold(left, |left, it| self.consume_demand(of, Some(it), left, consumed));
        if self.is_supplied_by(receiver, key.item, key.plant) { 0 } else { left }
    }

    /// Counts a delivered quantity against a customer's demand lines, or against general demand if `customer` is
    /// `None`. Returns the quantity left over when the demand runs out or `consumed` reaches its limit.
    fn consume_demand(
        &mut self,
        of: (AssetId, PlantId),
        customer: Option<AccountId>,
        quantity: i128,
        consumed: &mut Consumed,
    ) -> i128 {
        let mut left = u64::try_from(quantity).unwrap_or(u64::MAX);
        while left > 0 && consumed.lines.len() < consumed.lines_max {
            let Some(at) = self.plants.plans.open_lines((of.0, of.1, customer)).next() else { break };
            left -= self.consume_line(at, left, consumed);
        }
        left.into()
    }

    /// Counts up to `quantity` units against a line. Returns their number.
    pub(super) fn consume_line(&mut self, at: Slot, quantity: u64, consumed: &mut Consumed) -> u64 {
        let plans = &mut self.plants.plans;
        let row = &mut plans.lines[at];
        let quantity = Quantity(quantity.min(row.open()));
        if quantity.0 == 0 {
            return 0;
        }
        let step = PlantsStep::LineDelivered { line: at, before: row.delivered };
        self.undo.record(&mut self.plants.undo_log.steps, step);
        row.delivered.0 += quantity.0;
        let PlanLine { plan, line, delivered } = *row;
        if row.open() == 0 {
            plans.unindex_line(at);
        }
        self.touch(Table::PlanLine, at);
        consumed.lines.push(DeliveredLine { plan, line: line.line, product: line.product, quantity, delivered });
        quantity.0
    }
}

impl Plants {
    /// Returns whether a plant has open demand for an asset, or demand that an undo can reopen.
    pub(super) fn counts_deliveries(&self, of: (AssetId, PlantId)) -> bool {
        self.plans.has_open_demand(of) || self.allocations.of_item(of).next().is_some()
    }

    /// Sets a line's delivered quantity, and updates the index of open demand.
    pub(super) fn set_delivered(&mut self, line: Slot, delivered: Quantity) {
        self.plans.unindex_line(line);
        self.plans.lines[line].delivered = delivered;
        self.plans.index_open_line(line);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{
        AccountRef, Body, ClosePlan, CreatePlan, DemandLine, FirmPlan, IssueStock, Leg, MoveStock, NewOrder,
        PlaceCustomerOrder, PostPending, PostTransaction, ReceiveStock, ReverseTransfer, ScrapStock, SetPlanLines,
        Transaction,
    };
    use crate::fixture::{ANN, BOB, ISSUER, USD, limit, pending, transfer};
    use crate::plants::plans::ALL_LINES_MAX;
    use crate::rejection::Rejection;
    use crate::shop::{PLANT, SHELF, SUPPLIER, Shop, WHEEL, YARD, code};
    use crate::types::{Amount, OverIssue, Side};

    fn line(number: u32, quantity: u64, due: i32) -> DemandLine {
        DemandLine { line: PlanLineId(number), product: WHEEL, quantity: Quantity(quantity), due: Day(due) }
    }

    fn set(plan: PlanId, lines: &[DemandLine]) -> Body {
        Body::SetPlanLines(SetPlanLines { plan, set: lines.to_vec(), remove: Vec::new() })
    }

    fn draft(shop: &mut Shop, lines: &[DemandLine]) -> PlanId {
        let plan = PlanId(shop.send(Body::CreatePlan(CreatePlan { plant: PLANT, name: code("SPRING") })).sequence.0);
        shop.accept(set(plan, lines));
        plan
    }

    fn firm(shop: &mut Shop, plan: PlanId) {
        let computed_at = shop.ledger.sequence();
        shop.accept(Body::FirmPlan(FirmPlan {
            plan,
            computed_at,
            location: SHELF,
            output: SHELF,
            backflush: false,
            over_issue: OverIssue::Refuse,
            orders: Vec::new(),
            more: false,
        }));
    }

    /// Creates a shop with 100 wheels in stock and a firmed plan with these lines.
    fn shop(lines: &[DemandLine]) -> (Shop, PlanId) {
        let mut shop = Shop::new();
        shop.raise();
        let (location, asset, quantity, from) = (SHELF, WHEEL, Quantity(100), SUPPLIER);
        shop.accept(Body::from(ReceiveStock { location, asset, quantity, from, lot: None }));
        let plan = draft(&mut shop, lines);
        firm(&mut shop, plan);
        (shop, plan)
    }

    fn issue(quantity: u64, to: crate::types::AccountId) -> Body {
        Body::IssueStock(IssueStock {
            location: SHELF,
            asset: WHEEL,
            quantity: Quantity(quantity),
            to,
            lot: None,
            order_line: None,
        })
    }

    /// Returns the number of lines in the `DemandDelivered` event, if there is one.
    fn consumed_lines(events: &[EventBody]) -> Option<usize> {
        events.iter().find_map(|it| if let EventBody::DemandDelivered(it) = it { Some(it.lines.len()) } else { None })
    }

    fn open(shop: &Shop, plan: PlanId) -> Vec<(u32, u64)> {
        shop.ledger.plan_lines(plan).map(|row| (row.line.line.0, row.open())).collect()
    }

    #[test]
    fn earliest_demand_is_consumed_first() {
        let (mut shop, plan) = shop(&[line(1, 10, 20), line(2, 5, 12), line(3, 5, 12)]);
        shop.accept(issue(7, BOB));
        assert_eq!(open(&shop, plan), [(1, 10), (2, 0), (3, 3)]);
        let lines = consumed_lines(&shop.accept(issue(90, BOB)));
        assert_eq!(open(&shop, plan), [(1, 0), (2, 0), (3, 0)], "an excess delivery consumes no demand");
        assert_eq!(lines, Some(2));
        assert_eq!(consumed_lines(&shop.accept(issue(1, BOB))), None);
    }

    #[test]
    fn transfers_and_trades_count_as_deliveries() {
        let (mut shop, plan) = shop(&[line(1, 50, 20)]);
        let market = shop.open_market(WHEEL);
        shop.accept(Body::Transfer(transfer(SHELF, ANN, WHEEL, 3)));
        assert_eq!(open(&shop, plan), [(1, 47)]);
        let id = shop.id_of_next(1);
        shop.accept(Body::Transfer(pending(SHELF, ANN, WHEEL, 4, None)));
        assert_eq!(open(&shop, plan), [(1, 47)], "a pending transfer is not a delivery");
        shop.accept(Body::PostPending(PostPending { transfer: id, amount: None }));
        assert_eq!(open(&shop, plan), [(1, 43)]);
        shop.accept(Body::Transfer(transfer(ISSUER, BOB, USD, 100)));
        shop.accept(Body::NewOrder(NewOrder { market, ..limit(SHELF, Side::Sell, 5, 1) }));
        shop.accept(Body::NewOrder(NewOrder { market, ..limit(BOB, Side::Buy, 5, 1) }));
        assert_eq!(open(&shop, plan), [(1, 38)]);
    }

    const MANY: u64 = DemandDelivered::LINES_MAX as u64 + 2;

    /// Adds a firmed plan with a line of one wheel for each number.
    fn add_lines(shop: &mut Shop, count: usize) -> PlanId {
        let plan = draft(shop, &[]);
        for numbers in Vec::from_iter(0..count as u32).chunks(SetPlanLines::LINES_MAX) {
            shop.accept(set(plan, &numbers.iter().map(|number| line(*number, 1, 20)).collect::<Vec<_>>()));
        }
        firm(shop, plan);
        plan
    }

    /// Creates a shop with [`MANY`] lines of one wheel, and the stock for them.
    fn shop_with_many_lines(mut shop: Shop) -> Shop {
        add_lines(&mut shop, DemandDelivered::LINES_MAX);
        add_lines(&mut shop, 2);
        let (location, asset, quantity, from) = (SHELF, WHEEL, Quantity(MANY), SUPPLIER);
        shop.accept(Body::from(ReceiveStock { location, asset, quantity, from, lot: None }));
        shop
    }

    fn lines_per_event(events: &[EventBody]) -> Vec<usize> {
        let lines = events.iter().filter_map(|body| match body {
            EventBody::DemandDelivered(it) | EventBody::DemandRestored(it) => Some(it.lines.len()),
            _ => None,
        });
        lines.collect()
    }

    fn open_lines(shop: &Shop) -> u64 {
        shop.ledger.plants.plans.open_demand.len() as u64
    }

    fn legs(amounts: &[u64], pending: bool) -> Body {
        let [debit, credit] = [SHELF, ANN].map(AccountRef::Id);
        let leg = |amount: &u64| Leg {
            debit: debit.clone(),
            credit: credit.clone(),
            asset: WHEEL,
            amount: Amount(*amount as i64),
            terms: Default::default(),
        };
        Body::Transaction(Transaction { legs: amounts.iter().map(leg).collect(), pending, ..Default::default() })
    }

    #[test]
    fn every_kind_of_delivery_consumes_more_lines_than_one_event_lists() {
        let capture = |shop: &mut Shop| {
            let transaction = shop.id_of_next(1);
            shop.accept(legs(&[MANY], true));
            Body::PostTransaction(PostTransaction { transaction, amounts: Vec::new(), keep_pending: false })
        };
        let trade = |shop: &mut Shop| {
            let market = shop.open_market(WHEEL);
            shop.accept(Body::Transfer(transfer(ISSUER, BOB, USD, MANY as i64)));
            shop.accept(Body::NewOrder(NewOrder { market, ..limit(SHELF, Side::Sell, MANY, 1) }));
            Body::NewOrder(NewOrder { market, ..limit(BOB, Side::Buy, MANY, 1) })
        };
        let deliveries: [&dyn Fn(&mut Shop) -> Body; 4] =
            [&trade, &capture, &|_| issue(MANY, BOB), &|_| legs(&[MANY / 2; 2], false)];
        for (kind, delivery) in deliveries.into_iter().enumerate() {
            let mut shop = shop_with_many_lines(shop(&[]).0);
            let body = delivery(&mut shop);
            let lines = lines_per_event(&shop.accept(body));
            assert_eq!(open_lines(&shop), 0, "delivery {kind}");
            assert_eq!((lines.len(), lines.iter().sum()), (2, MANY as usize), "delivery {kind}");
        }
    }

    #[test]
    fn undos_change_more_lines_than_one_event_lists() {
        let mut shop = shop_with_many_lines(shop(&[]).0);
        let mut original = shop.id_of_next(1);
        shop.accept(Body::Transfer(transfer(SHELF, ANN, WHEEL, MANY as i64)));
        for (from, to, open) in [(ANN, SHELF, MANY), (SHELF, ANN, 0)] {
            let reverse = ReverseTransfer { original, transfer: transfer(from, to, WHEEL, MANY as i64) };
            original = shop.id_of_next(1);
            let lines = lines_per_event(&shop.accept(Body::ReverseTransfer(Box::new(reverse))));
            assert_eq!((lines, open_lines(&shop)), (vec![DemandDelivered::LINES_MAX, 2], open));
        }
    }

    #[test]
    fn feature_level_3_consumes_the_lines_of_one_event() {
        let mut old = Shop::new();
        old.raise_to(3);
        let mut shop = shop_with_many_lines(old);
        let lines = lines_per_event(&shop.accept(issue(MANY, BOB)));
        assert_eq!((lines, open_lines(&shop)), (vec![DemandDelivered::LINES_MAX], 2));
    }

    #[test]
    fn lines_above_the_limit_of_all_plans_are_rejected() {
        let (mut shop, first) = shop(&[]);
        let plans = [(); 2].map(|()| add_lines(&mut shop, ALL_LINES_MAX / 2));
        let lines = vec![line(1, 1, 20)];
        let order = PlaceCustomerOrder { plant: PLANT, customer: BOB, number: code("SO-1"), lines: lines.clone() };
        for body in [set(first, &lines), Body::PlaceCustomerOrder(order.clone())] {
            assert_eq!(shop.expect_rejection(body), Rejection::PlanTooLarge);
        }
        shop.accept(set(plans[0], &[line(1, 5, 21)]));
        shop.accept(Body::SetPlanLines(SetPlanLines { plan: plans[0], set: Vec::new(), remove: vec![PlanLineId(1)] }));
        shop.accept(Body::PlaceCustomerOrder(order));
    }

    #[test]
    fn internal_moves_and_scrap_are_not_deliveries() {
        let (mut shop, plan) = shop(&[line(1, 50, 20)]);
        let (asset, quantity, lot) = (WHEEL, Quantity(10), None);
        shop.accept(Body::MoveStock(MoveStock { from: SHELF, to: YARD, asset, quantity, lot }));
        shop.accept(Body::ScrapStock(ScrapStock { location: SHELF, asset, quantity, lot, reason: code("BROKEN") }));
        assert_eq!(open(&shop, plan), [(1, 50)]);
    }

    #[test]
    fn a_chain_that_fails_delivers_nothing() {
        let (mut shop, plan) = shop(&[line(1, 5, 20), line(2, 5, 21)]);
        let before = shop.content();
        let too_much = Body::Transfer(transfer(SHELF, ANN, WHEEL, 1_000));
        shop.propose(true, vec![Body::Transfer(transfer(SHELF, ANN, WHEEL, 7)), too_much]);
        assert_eq!(shop.content(), before);
        let two = [3, 4].map(|quantity| Body::Transfer(transfer(SHELF, ANN, WHEEL, quantity)));
        shop.propose(true, two.into());
        assert_eq!(open(&shop, plan), [(1, 0), (2, 3)]);
    }

    #[test]
    fn updated_line_keeps_its_delivered_quantity() {
        let (mut shop, plan) = shop(&[line(1, 10, 20)]);
        shop.accept(issue(4, BOB));
        shop.accept(set(plan, &[line(1, 12, 25)]));
        assert_eq!(open(&shop, plan), [(1, 8)]);
        shop.accept(set(plan, &[line(1, 3, 25)]));
        assert_eq!(open(&shop, plan), [(1, 0)], "the new demand is less than the delivered quantity");
        shop.accept(set(plan, &[DemandLine { product: crate::shop::AXLE, ..line(1, 10, 25) }]));
        assert_eq!(open(&shop, plan), [(1, 10)], "a different product resets the delivered quantity");
    }

    #[test]
    fn drafts_and_feature_level_1_consume_no_demand() {
        let (mut shop, plan) = shop(&[]);
        let draft = draft(&mut shop, &[line(1, 10, 20)]);
        assert_eq!(consumed_lines(&shop.accept(issue(4, BOB))), None);
        firm(&mut shop, draft);
        shop.accept(issue(4, BOB));
        assert_eq!(open(&shop, draft), [(1, 6)]);
        shop.accept(Body::ClosePlan(ClosePlan { plan: draft }));
        assert_eq!((consumed_lines(&shop.accept(issue(4, BOB))), open(&shop, plan)), (None, vec![]));

        let mut old = Shop::stocked();
        let plan = self::draft(&mut old, &[line(1, 10, 20)]);
        firm(&mut old, plan);
        old.accept(issue(4, BOB));
        assert_eq!(open(&old, plan), [(1, 10)]);
        old.raise();
        old.accept(issue(4, BOB));
        assert_eq!(open(&old, plan), [(1, 6)]);
    }
}
