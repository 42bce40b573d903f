//! Generates commands for plans and planned purchases.

use counterfoil_core::command::{
    Body, BuyPurchase, ClosePlan, ClosePurchase, ConfirmPurchase, CreatePlan, DemandLine, DemandPeg, FirmPlan,
    LinkPurchase, OrderToFirm, PlaceCustomerOrder, PlacePurchaseOrder, Pricing, PurchaseOrderLine, PurchaseReceipt,
    ReceivePurchase, ReturnPurchase, SetPlanLines,
};
use counterfoil_core::types::{
    BomVersion, Code, CommandId, Day, OverIssue, PlanId, PlanLineId, PlanState, PlantId, Price, PurchaseId, Quantity,
    Sequence, Side,
};

use super::Generator;
use super::production::{GADGET, KIT, PLANT};
use crate::fold::Fold;
use crate::swarm::BANK;
use counterfoil_rng::Rng;

impl Generator {
    /// Returns a command that creates, fills, firms or closes a plan, or that acts on one of its purchases.
    pub(super) fn planning(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let (planning, taken) = (&fold.planning, taken_orders(fold));
        match rng.below(20) {
            _ if planning.plans.is_empty() && rng.chance(80) => self.create_plan(rng),
            // Few sequences get as far as linking a purchase to an order. Once one does, favour the two commands that
            // must then be rejected: buying the purchase again, and linking the order to another purchase.
            _ if bought_purchase(fold).is_some() && rng.chance(20) => self.buy_purchase(rng, fold),
            _ if !taken.is_empty() && rng.chance(20) => {
                let (purchase, order) = *rng.pick(&taken);
                Body::LinkPurchase(LinkPurchase { purchase, order })
            }
            _ if !planning.purchases.is_empty() && rng.chance(3) => {
                // Return more than was received, whether the purchase is ordered or only planned.
                let purchase = self.purchase(rng, fold);
                let quantity = Quantity(planning.purchases.get(&purchase).map_or(0, |it| it.received.0) + 1);
                let reason = Code::new("BENT").expect("a code");
                Body::ReturnPurchase(ReturnPurchase { purchase, quantity, lot: None, reason, replace: false })
            }
            14..19 if planning.terms.keys().any(|id| planning.purchases[id].received.0 > 0) => self.supply(rng, fold),
            _ if traded_purchase(fold).is_some() && rng.chance(30) => self.buy_purchase(rng, fold),
            0 => self.create_plan(rng),
            19 => self.customer_order(rng),
            1 => Body::ClosePlan(ClosePlan { plan: self.plan(rng, fold) }),
            2 => Body::ClosePurchase(ClosePurchase { purchase: self.purchase(rng, fold) }),
            3..8 if !planning.purchases.is_empty() => self.link_purchase(rng, fold),
            3..9 => self.plan_lines(rng, fold),
            9..14 if !planning.purchases.is_empty() && rng.chance(50) => self.receive_purchase(rng, fold),
            9..14 => self.supply(rng, fold),
            _ => self.firm(rng, fold),
        }
    }

    fn create_plan(&self, rng: &mut Rng) -> Body {
        let plant = if rng.chance(self.swarm.typos) { PlantId(9) } else { PLANT };
        Body::CreatePlan(CreatePlan { plant, name: Code::new("SPRING").expect("a code") })
    }

    pub(super) fn customer_order(&self, rng: &mut Rng) -> Body {
        let plant = if rng.chance(self.swarm.typos) { PlantId(9) } else { PLANT };
        let mut lines = Vec::new();
        for line in 0..rng.between(1, 3) as u32 {
            let (line, product) = (PlanLineId(if rng.chance(5) { 0 } else { line }), self.stocked_asset(rng));
            lines.push(DemandLine { line, product, quantity: self.units(rng), due: Day(rng.below(30) as i32) });
        }
        let (customer, number) = (self.account(rng), Code::new("SO-1").expect("a code"));
        Body::PlaceCustomerOrder(PlaceCustomerOrder { plant, customer, number, lines })
    }

    fn plan(&self, rng: &mut Rng, fold: &Fold) -> PlanId {
        let open: Vec<PlanId> = fold.planning.plans.keys().copied().collect();
        if open.is_empty() || rng.chance(self.swarm.typos + 1) { PlanId(u64::MAX) } else { *rng.pick(&open) }
    }

    fn purchase(&self, rng: &mut Rng, fold: &Fold) -> PurchaseId {
        let open: Vec<PurchaseId> = fold.planning.purchases.keys().copied().collect();
        if open.is_empty() || rng.chance(self.swarm.typos + 1) { PurchaseId(u64::MAX) } else { *rng.pick(&open) }
    }

    fn plan_lines(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let plan = self.plan(rng, fold);
        let line = |rng: &mut Rng| PlanLineId(rng.below(6) as u32);
        let mut set: Vec<DemandLine> = Vec::new();
        for _ in 0..rng.between(1, 3) {
            let (line, product) = (line(rng), self.stocked_asset(rng));
            let (quantity, due) = (self.units(rng), Day(rng.below(30) as i32));
            set.push(DemandLine { line, product, quantity, due });
        }
        let known = fold.planning.plans.get(&plan);
        let known: Vec<PlanLineId> = known.map_or(Vec::new(), |open| open.lines.keys().copied().collect());
        let remove = match rng.below(10) {
            0 => vec![line(rng)],
            1..4 if !known.is_empty() => vec![*rng.pick(&known)],
            _ => Vec::new(),
        };
        if !rng.chance(10) {
            // Remove duplicate lines.
            let mut seen = remove.clone();
            set.retain(|new| !seen.contains(&new.line) && (seen.push(new.line), true).1);
        }
        Body::SetPlanLines(SetPlanLines { plan, set, remove })
    }

    /// Firms a plausible calculation result, usually one based on the latest state.
    fn firm(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let plan = self.plan(rng, fold);
        let open = fold.planning.plans.get(&plan);
        let continued = open.and_then(|open| open.plan.firming).filter(|_| rng.chance(70));
        let computed_at = match continued {
            Some(firming) => firming.computed_at,
            None if rng.chance(80) => Sequence(fold.sequence),
            None => Sequence(rng.below(fold.sequence + 3)),
        };
        let (location, output) = (self.location(rng), self.location(rng));
        let orders = (0..rng.below(4)).map(|_| self.order_to_firm(rng, fold, plan)).collect();
        let (backflush, over_issue, more) = (rng.chance(50), *rng.pick(OverIssue::ALL), rng.chance(30));
        Body::FirmPlan(FirmPlan { plan, computed_at, location, output, backflush, over_issue, orders, more })
    }

    fn order_to_firm(&self, rng: &mut Rng, fold: &Fold, plan: PlanId) -> OrderToFirm {
        let is_made = rng.chance(50);
        let item = if is_made { *rng.pick(&[GADGET, KIT]) } else { self.stocked_asset(rng) };
        let quantity = self.units(rng);
        let release = Day(rng.below(20) as i32);
        let due = Day(if rng.chance(self.swarm.typos) { -1 } else { release.0 + rng.below(9) as i32 });
        let mut pegs = Vec::new();
        if let Some(open) =
            fold.planning.plans.get(&plan).filter(|open| open.plan.state == PlanState::ALL[0] || rng.chance(50))
        {
            let lines: Vec<PlanLineId> = open.lines.keys().copied().collect();
            if !lines.is_empty() && quantity.0 > 0 {
                let line = if rng.chance(4) { PlanLineId(77) } else { *rng.pick(&lines) };
                let most = quantity.0.min(20) + u64::from(rng.chance(2));
                pegs.push(DemandPeg { plan, line, quantity: Quantity(rng.between(1, most)) });
            }
        }
        OrderToFirm { item, version: is_made.then_some(BomVersion(1)), quantity, release, due, pegs }
    }

    /// Links a purchase, usually to an open order that can fill it.
    fn link_purchase(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let mut pairs: Vec<(PurchaseId, CommandId)> = Vec::new();
        for purchase in fold.planning.purchases.values() {
            for order in fold.open.iter().map(|id| &fold.orders[id]) {
                let base = fold.markets[&order.market].0.base;
                if (order.side, order.account, base) == (Side::Buy, purchase.location, purchase.item) {
                    pairs.push((purchase.id, order.id));
                }
            }
        }
        let (purchase, order) = match rng.below(10) {
            0 => (self.purchase(rng, fold), None),
            1 => (self.purchase(rng, fold), Some(CommandId(7))),
            2..6 => return self.buy_purchase(rng, fold),
            _ if pairs.is_empty() => (self.purchase(rng, fold), Some(CommandId(8))),
            _ => {
                let (purchase, order) = *rng.pick(&pairs);
                (purchase, Some(order))
            }
        };
        Body::LinkPurchase(LinkPurchase { purchase, order })
    }

    /// Places an order for a purchase, usually a matching one.
    fn buy_purchase(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let bought = bought_purchase(fold).or_else(|| traded_purchase(fold)).filter(|_| rng.chance(80));
        let purchase = bought.unwrap_or_else(|| self.purchase(rng, fold));
        let mut order = self.order(rng, |rng, market| Pricing::Limit(self.price(rng, market)));
        if let Some(planned) = fold.planning.purchases.get(&purchase).filter(|_| rng.chance(90)) {
            let of_item = fold.markets.values().find(|(market, _, _)| market.base == planned.item);
            order.market = of_item.map_or(order.market, |(market, _, _)| market.market);
            (order.account, order.side) = (planned.location, Side::Buy);
        }
        Body::BuyPurchase(BuyPurchase { purchase, order })
    }

    /// Returns a command that orders, confirms or returns goods.
    fn supply(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let planning = &fold.planning;
        let came = |id: &&PurchaseId| planning.purchases[*id].received.0 > 0;
        let came: Vec<PurchaseId> = planning.terms.keys().filter(came).copied().collect();
        if !came.is_empty() && rng.chance(50) {
            let purchase = if rng.chance(4) { self.purchase(rng, fold) } else { *rng.pick(&came) };
            let received = planning.purchases.get(&purchase).map_or(1, |it| it.received.0);
            let most = received.min(12) + u64::from(rng.chance(10));
            let quantity = Quantity(rng.between(1, most.max(1)));
            let (lot, reason, replace) = (None, Code::new("BENT").expect("a code"), rng.chance(50));
            return Body::ReturnPurchase(ReturnPurchase { purchase, quantity, lot, reason, replace });
        }
        if !planning.terms.is_empty() && rng.chance(40) {
            let ordered: Vec<PurchaseId> = planning.terms.keys().copied().collect();
            let purchase = if rng.chance(10) { self.purchase(rng, fold) } else { *rng.pick(&ordered) };
            let (quantity, due) = (self.units(rng), Day(rng.below(30) as i32));
            return Body::ConfirmPurchase(ConfirmPurchase { purchase, quantity, due });
        }
        let mut lines = Vec::new();
        let least = u64::from(!rng.chance(2));
        for _ in 0..rng.between(least, 2) {
            let planned = (!planning.purchases.is_empty() && rng.chance(60)).then(|| self.purchase(rng, fold));
            let known = planned.and_then(|id| planning.purchases.get(&id)).filter(|_| rng.chance(95));
            let item = known.map_or_else(|| self.stocked_asset(rng), |purchase| purchase.item);
            let (quantity, due) = (self.units(rng), Day(rng.below(30) as i32));
            lines.push(PurchaseOrderLine { planned, item, quantity, due, price: Price(rng.below(9)) });
        }
        let supplier = if rng.chance(90) { BANK } else { self.account(rng) };
        let number = Code::new("PO-7").expect("a code");
        let (plant, location) = (PLANT, self.location(rng));
        Body::from(PlacePurchaseOrder { plant, location, supplier, number, lines })
    }

    fn receive_purchase(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let purchase = self.purchase(rng, fold);
        let from = if rng.chance(90) { BANK } else { self.account(rng) };
        let receipt = rng.chance(60).then_some(PurchaseReceipt { from, lot: None });
        let quantity = self.units(rng);
        Body::from(ReceivePurchase { purchase, quantity, receipt, earlier_receipt: None, refuse_ambiguous: false })
    }
}

/// Returns a purchase that is already linked to an open order.
fn bought_purchase(fold: &Fold) -> Option<PurchaseId> {
    let buys = |location, id| {
        let mut open = fold.open.iter().map(|open| &fold.orders[open]);
        open.any(|order| (order.account, order.id) == (location, id))
    };
    let mut purchases = fold.planning.purchases.values();
    purchases.find(|planned| planned.order.is_some_and(|id| buys(planned.location, id))).map(|planned| planned.id)
}

/// Returns a purchase that could be bought on a market.
fn traded_purchase(fold: &Fold) -> Option<PurchaseId> {
    let is_traded = |item| fold.markets.values().any(|(market, ..)| market.base == item);
    let mut planned = fold.planning.purchases.values().filter(|it| !fold.planning.terms.contains_key(&it.id));
    planned.find(|it| is_traded(it.item)).map(|it| it.id)
}

/// Returns pairs of a purchase and an order that is linked to another purchase at the same location.
fn taken_orders(fold: &Fold) -> Vec<(PurchaseId, Option<CommandId>)> {
    let all = || fold.planning.purchases.values();
    let pairs = all().filter(|linked| linked.order.is_some()).flat_map(|linked| {
        let others = all().filter(|other| other.id != linked.id && other.location == linked.location);
        others.map(|other| (other.id, linked.order))
    });
    pairs.collect()
}
