//! Audits plans and planned purchases.

use std::collections::BTreeMap;

use counterfoil_core::command::{DemandLine, SetPlanLines};
use counterfoil_core::event::{EventBody, PlanFirmed};
use counterfoil_core::production::records::{Firming, ProductionPlan, Purchase, PurchaseTerms};
use counterfoil_core::types::{
    AccountId, AssetId, CommandId, PlanId, PlanLineId, PlanState, PurchaseId, Sequence, Side, Source,
};

use super::Fold;
use super::deliveries::Deliveries;

/// The plans and purchases rebuilt from the journal.
#[derive(Debug, Clone, Default)]
pub struct Planning {
    /// Plans that are not closed, with their lines.
    pub plans: BTreeMap<PlanId, OpenPlan>,
    /// Purchases with an outstanding quantity.
    pub purchases: BTreeMap<PurchaseId, Purchase>,
    /// The supplier terms of the purchases that have been ordered.
    pub terms: BTreeMap<PurchaseId, PurchaseTerms>,
    /// The last event that changed an input common to all plans.
    pub changed: Sequence,
    /// Orders not yet reported by a `PlanFirmed` event.
    unreported: Vec<Sequence>,
    /// The purchase and quantity that the previous trade filled.
    bought: Option<(PurchaseId, u64)>,
    pub(super) deliveries: Deliveries,
}

/// A plan that is not closed.
#[derive(Debug, Clone)]
pub struct OpenPlan {
    /// The plan.
    pub plan: ProductionPlan,
    /// Its demand lines.
    pub lines: BTreeMap<PlanLineId, DemandLine>,
    /// The quantity delivered for each line.
    pub delivered: BTreeMap<PlanLineId, u64>,
    /// The customer, if the plan is a customer order.
    pub customer: Option<AccountId>,
}

impl Fold {
    /// Applies a plan or purchase event. These events do not change balances.
    pub(super) fn planning_event(&mut self, sequence: Sequence, body: &EventBody) {
        match body {
            EventBody::PlanCreated(created) => {
                let plan = created.plan;
                assert!(self.production.plants.contains_key(&plan.plant));
                assert_eq!((plan.id.0, plan.changed, plan.lines), (sequence.0, sequence, 0));
                assert_eq!((plan.state, plan.firming), (PlanState::Draft, None));
                let (lines, delivered, customer) = (BTreeMap::new(), BTreeMap::new(), None);
                self.planning.plans.insert(plan.id, OpenPlan { plan, lines, delivered, customer });
            }
            EventBody::PlanLinesSet(set) => self.lines_set(sequence, set),
            EventBody::PlanFirmed(firmed) => self.firmed(sequence, firmed),
            EventBody::PlanClosed(closed) => {
                let open = self.planning.plans.remove(&closed.plan.id).expect("the plan is open");
                assert_eq!(open.plan, closed.plan);
                if open.plan.state == PlanState::Firmed {
                    self.planning.changed = sequence;
                }
            }
            EventBody::PurchasePlanned(planned) => {
                let purchase = planned.purchase;
                assert_eq!((purchase.id.0, purchase.received.0), (sequence.0, 0));
                assert!(self.production.items.contains_key(&purchase.item) && purchase.release <= purchase.due);
                assert!(self.production.plants[&purchase.plant].locations.contains(&purchase.location));
                self.planning.purchases.insert(purchase.id, purchase);
                self.planning.unreported.push(sequence);
            }
            EventBody::PurchaseReceived(received) => {
                let purchase = self.planning.purchases.get_mut(&received.purchase.id).expect("the purchase is open");
                purchase.received.0 += received.quantity.0;
                assert!(received.quantity.0 > 0);
                if let Some(bought) = self.planning.bought.take() {
                    assert_eq!(bought, (received.purchase.id, received.quantity.0));
                }
                assert_eq!(*purchase, received.purchase);
                let is_ordered = self.planning.terms.contains_key(&received.purchase.id);
                if purchase.received >= purchase.quantity && !is_ordered {
                    self.planning.purchases.remove(&received.purchase.id);
                }
            }
            EventBody::PurchaseLinked(linked) => {
                let purchase = self.planning.purchases.get_mut(&linked.purchase.id).expect("the purchase is open");
                purchase.order = linked.purchase.order;
                assert_eq!(*purchase, linked.purchase);
                let same = (purchase.location, purchase.order);
                if let Some(id) = purchase.order {
                    let of_location = |order: &&super::Order| (order.account, order.id) == (purchase.location, id);
                    let order = self.orders.values().find(of_location).expect("the order was accepted");
                    let base = self.markets[&order.market].0.base;
                    assert_eq!(
                        (order.side, base),
                        (Side::Buy, purchase.item),
                        "the order must buy the purchase's item"
                    );
                }
                let of_order = self.planning.purchases.values().filter(|it| (it.location, it.order) == same);
                assert!(same.1.is_none() || of_order.count() == 1, "an order is linked to at most one purchase");
            }
            EventBody::PurchaseClosed(closed) => {
                let open = self.planning.purchases.remove(&closed.purchase.id);
                assert_eq!(open, Some(closed.purchase));
                self.planning.terms.remove(&closed.purchase.id);
            }
            EventBody::CustomerOrderPlaced(placed) => {
                let plan = placed.plan;
                assert!(self.production.plants.contains_key(&plan.plant));
                assert!(self.accounts.contains_key(&placed.customer));
                assert_eq!((plan.id.0, plan.changed, plan.state), (sequence.0, sequence, PlanState::Firmed));
                let lines: BTreeMap<_, _> = placed.lines.iter().map(|line| (line.line, *line)).collect();
                assert_eq!((lines.len(), placed.lines.len()), (plan.lines as usize, plan.lines as usize));
                let (delivered, customer) = (BTreeMap::new(), Some(placed.customer));
                self.planning.plans.insert(plan.id, OpenPlan { plan, lines, delivered, customer });
                self.planning.changed = sequence;
            }
            EventBody::PurchaseOrdered(ordered) => {
                let (purchase, terms) = (ordered.purchase, ordered.terms);
                let planned = self.planning.purchases.insert(purchase.id, purchase);
                assert!(self.planning.terms.insert(purchase.id, terms).is_none(), "a purchase is ordered only once");
                match planned {
                    Some(planned) => {
                        assert_eq!((planned.item, None), (purchase.item, purchase.order));
                        assert!(planned.order.is_none() || self.level >= 3, "{planned:?} is linked to an order");
                    }
                    None => assert_eq!((purchase.id.0, purchase.plan.0, purchase.received.0), (sequence.0, 0, 0)),
                }
                assert_eq!((terms.asked, terms.wanted), (purchase.quantity, purchase.due));
                assert!(!terms.confirmed && terms.purchase == purchase.id && purchase.release <= purchase.due);
                assert!(self.production.plants[&purchase.plant].locations.contains(&purchase.location));
            }
            EventBody::PurchaseConfirmed(confirmed) => {
                let (purchase, terms) = (confirmed.purchase, confirmed.terms);
                let before = self.planning.purchases.insert(purchase.id, purchase).expect("the purchase is open");
                let agreed = self.planning.terms.insert(purchase.id, terms).expect("the purchase was ordered");
                assert_eq!(terms, PurchaseTerms { confirmed: true, ..agreed });
                let (quantity, due, release) = (purchase.quantity, purchase.due, before.release.min(purchase.due));
                assert_eq!(purchase, Purchase { quantity, due, release, ..before });
            }
            EventBody::PurchaseReturned(returned) => {
                let (purchase, terms) = (returned.purchase, returned.terms);
                let before = self.planning.purchases.insert(purchase.id, purchase).expect("the purchase exists");
                let agreed = self.planning.terms.insert(purchase.id, terms).expect("the purchase was ordered");
                assert_eq!(terms.returned.0, agreed.returned.0 + returned.quantity.0);
                assert_eq!(purchase.received.0 + returned.quantity.0, before.received.0);
                let kept = if returned.replace {
                    purchase.quantity == before.quantity
                } else {
                    purchase.outstanding() == before.outstanding()
                };
                assert!(kept, "{returned:?}");
            }
            EventBody::PurchaseRestored(restored) => {
                let before = self.planning.purchases.insert(restored.purchase.id, restored.purchase);
                assert!(before.is_none_or(|before| before.received != restored.purchase.received), "{restored:?}");
                self.planning.terms.extend(restored.terms.map(|terms| (terms.purchase, terms)));
            }
            other => unreachable!("{other:?} is not a planning event"),
        }
    }

    fn lines_set(&mut self, sequence: Sequence, set: &SetPlanLines) {
        let plan = self.planning.plans[&set.plan].plan;
        for line in &set.set {
            let is_made = self.production.items[&line.product].source == Source::Make;
            assert!(!is_made || self.production.boms.keys().any(|(product, _)| *product == line.product), "{line:?}");
            if let Some(calendar) = self.production.calendars.get(&plan.plant).filter(|_| self.level < 2) {
                let works = calendar.weekdays >> line.due.weekday() & 1 == 1 && !calendar.holidays.contains(&line.due);
                assert!(works, "{line:?} of {calendar:?}");
            }
        }
        let open = self.planning.plans.get_mut(&set.plan).expect("the plan is open");
        for line in &set.remove {
            open.lines.remove(line).expect("the line exists");
            open.delivered.remove(line);
        }
        for line in &set.set {
            if open.lines.get(&line.line).is_some_and(|old| old.product != line.product) {
                open.delivered.remove(&line.line);
            }
        }
        open.lines.extend(set.set.iter().map(|line| (line.line, *line)));
        open.plan.lines = open.lines.len() as u32;
        open.plan.changed = sequence;
        if open.plan.state == PlanState::Firmed {
            self.planning.changed = sequence;
        }
    }

    /// Checks a `PlanFirmed` event. Its calculation must be up to date, because the ledger must reject the firming of
    /// an outdated calculation.
    fn firmed(&mut self, sequence: Sequence, firmed: &PlanFirmed) {
        let unreported = std::mem::take(&mut self.planning.unreported);
        assert_eq!(unreported.len(), firmed.orders as usize, "{firmed:?}");
        let mut pegged: BTreeMap<Sequence, u64> = BTreeMap::new();
        for peg in &firmed.pegs {
            assert!(self.planning.plans[&peg.plan].lines.contains_key(&peg.line), "{peg:?}");
            *pegged.entry(peg.order).or_default() += peg.quantity.0;
        }
        for (order, pegs) in pegged {
            let made = self.production.orders.values().find(|open| open.order.id.0 == order.0);
            let made = made.map(|open| (open.order.quantity, open.order.plan));
            let bought = self.planning.purchases.get(&PurchaseId(order.0));
            let (quantity, plan) =
                made.or(bought.map(|it| (it.quantity, Some(it.plan)))).expect("a peg refers to a new order");
            assert!(unreported.contains(&order) && pegs <= quantity.0 && plan == Some(firmed.plan.id));
        }
        let changed = self.planning.changed;
        let open = self.planning.plans.get_mut(&firmed.plan.id).expect("the plan is open");
        let newer = changed.max(open.plan.changed);
        let continued =
            open.plan.firming.is_some_and(|firming| firming.computed_at == firmed.computed_at && firming.last == newer);
        assert!(continued || newer <= firmed.computed_at, "{firmed:?} has been outdated since {newer}");
        let continued = Firming { computed_at: firmed.computed_at, last: sequence };
        open.plan.state = PlanState::Firmed;
        open.plan.firming = firmed.plan.firming.map(|_| continued);
        assert_eq!(open.plan, firmed.plan);
        self.planning.changed = sequence;
    }

    /// Notes a work order created for a plan. The current record must report the work order before the record ends.
    pub(super) fn ordered(&mut self, sequence: Sequence, plan: Option<PlanId>) {
        if let Some(plan) = plan {
            assert!(self.planning.plans.contains_key(&plan));
            self.planning.unreported.push(sequence);
        }
    }

    /// Notes that a trade must be reported as a receipt if the buy order is linked to a purchase.
    pub(super) fn bought(&mut self, buyer: AccountId, order: CommandId, asset: AssetId, quantity: u64) {
        assert_eq!(self.planning.bought, None, "the previous trade was not reported as a receipt");
        let buys = |it: &&Purchase| (it.location, it.order, it.item) == (buyer, Some(order), asset);
        self.planning.bought = self.planning.purchases.values().find(buys).map(|it| (it.id, quantity));
    }

    /// Asserts that all orders created for plans and all purchase receipts have been reported.
    pub(super) fn assert_orders_reported(&self) {
        assert_eq!(self.planning.bought, None, "a trade was not reported as a receipt");
        assert!(self.planning.unreported.is_empty(), "the orders {:?} were not reported", self.planning.unreported);
    }

    /// Notes a change to an input common to all plans.
    pub(super) fn rules_changed(&mut self, sequence: Sequence) {
        self.planning.changed = sequence;
    }
}
