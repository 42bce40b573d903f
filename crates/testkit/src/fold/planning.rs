//! Plans and planned purchases in the auditor's books.

use std::collections::BTreeMap;

use counterfoil_core::command::{DemandLine, SetPlanLines};
use counterfoil_core::event::{EventBody, PlanFirmed, Posting};
use counterfoil_core::production::records::{Firming, ProductionPlan, Purchase, PurchaseTerms};
use counterfoil_core::types::{
    AccountId, AssetId, CommandId, PlanId, PlanLineId, PlanState, PlantId, PurchaseId, Sequence, Side, Source,
};

use super::Fold;

/// Plans and purchases in the auditor's books.
#[derive(Debug, Clone, Default)]
pub struct Planning {
    /// Plans that are not closed, with their lines.
    pub plans: BTreeMap<PlanId, OpenPlan>,
    /// Purchases of which something is to come.
    pub purchases: BTreeMap<PurchaseId, Purchase>,
    /// What was agreed with suppliers about those that are ordered.
    pub terms: BTreeMap<PurchaseId, PurchaseTerms>,
    /// The last event that changed what every plan is calculated from.
    pub changed: Sequence,
    /// Orders that no firming has told of yet.
    untold: Vec<Sequence>,
    /// What the trade before brought of a purchase.
    bought: Option<(PurchaseId, u64)>,
    /// What the record has taken out of plants so far.
    taken: BTreeMap<(AssetId, PlantId), BTreeMap<AccountId, u64>>,
}

/// A plan that is not closed.
#[derive(Debug, Clone)]
pub struct OpenPlan {
    /// What it is.
    pub plan: ProductionPlan,
    /// Its demand.
    pub lines: BTreeMap<PlanLineId, DemandLine>,
    /// How much of them was delivered.
    pub delivered: BTreeMap<PlanLineId, u64>,
    /// Whose order it is, if it is one.
    pub customer: Option<AccountId>,
}

impl Fold {
    /// An event of plans or purchases. None changes a balance.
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
                let open = self.planning.plans.remove(&closed.plan.id).expect("it was open");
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
                self.planning.untold.push(sequence);
            }
            EventBody::PurchaseReceived(received) => {
                let purchase = self.planning.purchases.get_mut(&received.purchase.id).expect("it was to come");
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
                let purchase = self.planning.purchases.get_mut(&linked.purchase.id).expect("it was to come");
                purchase.order = linked.purchase.order;
                assert_eq!(*purchase, linked.purchase);
                let same = (purchase.location, purchase.order);
                if let Some(id) = purchase.order {
                    let of_location = |order: &&super::Order| (order.account, order.id) == (purchase.location, id);
                    let order = self.orders.values().find(of_location).expect("it was accepted");
                    let base = self.markets[&order.market].0.base;
                    assert_eq!((order.side, base), (Side::Buy, purchase.item), "it buys the purchase");
                }
                let of_order = self.planning.purchases.values().filter(|it| (it.location, it.order) == same);
                assert!(same.1.is_none() || of_order.count() == 1, "one order buys one purchase");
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
                assert!(self.planning.terms.insert(purchase.id, terms).is_none(), "it is ordered once");
                match planned {
                    Some(planned) => assert_eq!((planned.item, planned.order), (purchase.item, None)),
                    None => assert_eq!((purchase.id.0, purchase.plan.0, purchase.received.0), (sequence.0, 0, 0)),
                }
                assert_eq!((terms.asked, terms.wanted), (purchase.quantity, purchase.due));
                assert!(!terms.confirmed && terms.purchase == purchase.id && purchase.release <= purchase.due);
                assert!(self.production.plants[&purchase.plant].locations.contains(&purchase.location));
            }
            EventBody::PurchaseConfirmed(confirmed) => {
                let (purchase, terms) = (confirmed.purchase, confirmed.terms);
                let before = self.planning.purchases.insert(purchase.id, purchase).expect("it was to come");
                let agreed = self.planning.terms.insert(purchase.id, terms).expect("it was ordered");
                assert_eq!(terms, PurchaseTerms { confirmed: true, ..agreed });
                let (quantity, due, release) = (purchase.quantity, purchase.due, before.release.min(purchase.due));
                assert_eq!(purchase, Purchase { quantity, due, release, ..before });
            }
            EventBody::PurchaseReturned(returned) => {
                let (purchase, terms) = (returned.purchase, returned.terms);
                let before = self.planning.purchases.insert(purchase.id, purchase).expect("it had come");
                let agreed = self.planning.terms.insert(purchase.id, terms).expect("it was ordered");
                assert_eq!(terms.returned.0, agreed.returned.0 + returned.quantity.0);
                assert_eq!(purchase.received.0 + returned.quantity.0, before.received.0);
                let kept = if returned.replace {
                    purchase.quantity == before.quantity
                } else {
                    purchase.outstanding() == before.outstanding()
                };
                assert!(kept, "{returned:?}");
            }
            EventBody::DemandDelivered(delivered) => {
                let expected = self.used_up();
                let lines = delivered.lines.iter().map(|it| ((it.plan, it.line), it.quantity.0));
                assert_eq!(lines.collect::<Vec<_>>(), expected, "what is due first is used up first");
                for it in &delivered.lines {
                    let open = self.planning.plans.get_mut(&it.plan).expect("it is open");
                    assert_eq!(open.lines[&it.line].product, it.product);
                    *open.delivered.entry(it.line).or_default() += it.quantity.0;
                    assert_eq!(open.delivered[&it.line], it.delivered.0);
                }
                self.planning.taken.clear();
            }
            other => unreachable!("{other:?} is not of plans"),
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
        let open = self.planning.plans.get_mut(&set.plan).expect("it is open");
        for line in &set.remove {
            open.lines.remove(line).expect("it was there");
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

    /// Writes down what an event took out of a plant: out of its locations, and not into its own accounts.
    pub(super) fn note_taken(&mut self, postings: &[Posting]) {
        for plant in self.production.plants.values().filter(|_| self.level >= 2) {
            let own = [plant.production, plant.scrap, plant.adjustment];
            let mut changes: BTreeMap<AssetId, i64> = BTreeMap::new();
            for posting in postings {
                let consumed = own.contains(&posting.account) && posting.amount.0 > 0;
                if consumed || plant.locations.contains(&posting.account) {
                    *changes.entry(posting.asset).or_default() += posting.amount.0;
                }
            }
            for (asset, change) in changes.into_iter().filter(|(_, change)| *change < 0) {
                let mut left = change.unsigned_abs();
                for posting in postings.iter().filter(|posting| posting.asset == asset && posting.amount.0 > 0) {
                    let stays = plant.locations.contains(&posting.account) || own.contains(&posting.account);
                    let part = if stays { 0 } else { left.min(posting.amount.0.unsigned_abs()) };
                    left -= part;
                    if part > 0 && !self.is_transfer(plant.plant, posting.account, asset) {
                        let receivers = self.planning.taken.entry((asset, plant.plant)).or_default();
                        *receivers.entry(posting.account).or_default() += part;
                    }
                }
                assert_eq!(left, 0, "somebody got it");
            }
        }
    }

    /// The demand that is used up by what was taken: what its receivers have ordered, then that of other firmed plans.
    fn used_up(&self) -> Vec<((PlanId, PlanLineId), u64)> {
        let mut used = Vec::new();
        for (of, receivers) in &self.planning.taken {
            let mut rest = 0;
            for (customer, quantity) in receivers {
                rest += self.used_up_by(*of, Some(*customer), *quantity, &mut used);
            }
            self.used_up_by(*of, None, rest, &mut used);
        }
        used
    }

    /// The earliest first; answers how much is beyond.
    fn used_up_by(
        &self,
        (asset, plant): (AssetId, PlantId),
        customer: Option<AccountId>,
        quantity: u64,
        used: &mut Vec<((PlanId, PlanLineId), u64)>,
    ) -> u64 {
        let mut left = quantity;
        let mut lines = Vec::new();
        let firmed = |open: &&OpenPlan| {
            (open.plan.plant, open.plan.state, open.customer) == (plant, PlanState::Firmed, customer)
        };
        for open in self.planning.plans.values().filter(firmed) {
            for line in open.lines.values().filter(|line| line.product == asset) {
                let delivered = open.delivered.get(&line.line).copied().unwrap_or_default();
                lines.push((line.due, open.plan.id, line.line, line.quantity.0.saturating_sub(delivered)));
            }
        }
        lines.sort_unstable();
        for (_, plan, line, wanted) in lines {
            let part = wanted.min(left);
            left -= part;
            used.extend((part > 0).then_some(((plan, line), part)));
        }
        left
    }

    /// Demands that no delivery of the record is untold.
    pub(super) fn expect_all_deliveries_told(&mut self) {
        let untold = self.used_up();
        assert!(untold.is_empty(), "{untold:?} were delivered, and that is not told");
        self.planning.taken.clear();
    }

    /// What nobody may order by any more is refused, so it is not here.
    fn firmed(&mut self, sequence: Sequence, firmed: &PlanFirmed) {
        let untold = std::mem::take(&mut self.planning.untold);
        assert_eq!(untold.len(), firmed.orders as usize, "{firmed:?}");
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
                made.or(bought.map(|it| (it.quantity, Some(it.plan)))).expect("pegs are of orders that were made");
            assert!(untold.contains(&order) && pegs <= quantity.0 && plan == Some(firmed.plan.id));
        }
        let changed = self.planning.changed;
        let open = self.planning.plans.get_mut(&firmed.plan.id).expect("it is open");
        let newer = changed.max(open.plan.changed);
        let goes_on =
            open.plan.firming.is_some_and(|firming| firming.computed_at == firmed.computed_at && firming.last == newer);
        assert!(goes_on || newer <= firmed.computed_at, "{firmed:?} is outdated since {newer}");
        let goes_on = Firming { computed_at: firmed.computed_at, last: sequence };
        open.plan.state = PlanState::Firmed;
        open.plan.firming = firmed.plan.firming.map(|_| goes_on);
        assert_eq!(open.plan, firmed.plan);
        self.planning.changed = sequence;
    }

    /// A work order was made for a plan, which is told by the end of the record.
    pub(super) fn ordered(&mut self, sequence: Sequence, plan: Option<PlanId>) {
        if let Some(plan) = plan {
            assert!(self.planning.plans.contains_key(&plan));
            self.planning.untold.push(sequence);
        }
    }

    /// A trade has to be told as a receipt when the buyer's order buys a purchase.
    pub(super) fn bought(&mut self, buyer: AccountId, order: CommandId, asset: AssetId, quantity: u64) {
        assert_eq!(self.planning.bought, None, "the trade before was a receipt and was not told as one");
        let buys = |it: &&Purchase| (it.location, it.order, it.item) == (buyer, Some(order), asset);
        self.planning.bought = self.planning.purchases.values().find(buys).map(|it| (it.id, quantity));
    }

    /// Demands that no order was made for a plan, and nothing bought for one, without being told.
    pub(super) fn expect_all_orders_told(&self) {
        assert_eq!(self.planning.bought, None, "a trade was a receipt and was not told as one");
        assert!(self.planning.untold.is_empty(), "{:?} are not told", self.planning.untold);
    }

    /// Something was defined that every plan is calculated from.
    pub(super) fn rules_changed(&mut self, sequence: Sequence) {
        self.planning.changed = sequence;
    }
}
