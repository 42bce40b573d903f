//! Planning workload: the cart plant's plans and their purchases.

use super::production::{CART, GLUE, PLANT, SHELF, WHEEL, YARD};
use super::{ISSUER, MARKET, code};
use counterfoil_core::command::{
    Body, BuyPurchase, ClosePlan, ClosePurchase, CreatePlan, DemandLine, DemandPeg, FirmPlan, LinkPurchase, NewOrder,
    OrderToFirm, PurchaseReceipt, ReceivePurchase, SetPlanLines,
};
use counterfoil_core::types::{
    CommandId, Day, OverIssue, PlanId, PlanLineId, Price, PurchaseId, Quantity, Sequence, Side,
};
use counterfoil_rng::Rng;

/// The number of plans created during setup.
const PLANS: u64 = 8;

/// The number of purchases per plan.
const PURCHASES_OF_PLAN: u64 = 2;

/// The number of events from firming a plan: one per purchase, and one for the plan.
const EVENTS_OF_FIRMING: u64 = PURCHASES_OF_PLAN + 1;

/// A Monday.
const DUE: Day = Day(4);

/// Returns commands that create the plans and their demand. Each command produces one event. `before` is the number of
/// events in the ledger before the first command.
pub fn setup(before: u64) -> Vec<Body> {
    let create = (0..PLANS).map(|_| Body::CreatePlan(CreatePlan { plant: PLANT, name: code("SPRING") }));
    let lines = (0..PLANS).map(|nth| set_lines(PlanId(before + 1 + nth), 1, 5, Vec::new()));
    create.chain(lines).collect()
}

/// Returns a buy order for the `SHELF` account on the only market.
fn buy(quantity: u64) -> NewOrder {
    NewOrder::limit(SHELF, MARKET, Side::Buy, Quantity(quantity), Price(100))
}

fn set_lines(plan: PlanId, line: u32, quantity: u64, remove: Vec<PlanLineId>) -> Body {
    let line = DemandLine { line: PlanLineId(line), product: CART, quantity: Quantity(quantity), due: DUE };
    Body::SetPlanLines(SetPlanLines { plan, set: vec![line], remove })
}

/// Returns commands that firm the plans created after event `plans_before`. `before` is the number of events in the
/// ledger before the first command.
pub fn firm(plans_before: u64, before: u64) -> Vec<Body> {
    let order = |item, plan| OrderToFirm {
        item,
        version: None,
        quantity: Quantity(40),
        release: Day(1),
        due: DUE,
        pegs: vec![DemandPeg { plan, line: PlanLineId(1), quantity: Quantity(20) }],
    };
    let firm = |nth| {
        let plan = PlanId(plans_before + 1 + nth);
        Body::FirmPlan(FirmPlan {
            plan,
            computed_at: Sequence(before + nth * EVENTS_OF_FIRMING),
            location: SHELF,
            output: YARD,
            backflush: true,
            over_issue: OverIssue::Warn,
            orders: vec![order(WHEEL, plan), order(GLUE, plan)],
            more: false,
        })
    };
    (0..PLANS).map(firm).collect()
}

/// Returns a random command for the plans created after event `plans_before` or the purchases created after event
/// `firms_before`.
pub fn body(numbers: &mut Rng, plans_before: u64, firms_before: u64) -> Body {
    let plan = PlanId(plans_before + 1 + numbers.below(PLANS));
    let (firming, nth) = (numbers.below(PLANS), numbers.below(PURCHASES_OF_PLAN));
    let purchase = PurchaseId(firms_before + 1 + firming * EVENTS_OF_FIRMING + nth);
    match numbers.below(12) {
        0 => Body::CreatePlan(CreatePlan { plant: PLANT, name: code("LATER") }),
        1..=4 => {
            let remove = if numbers.below(3) == 0 { vec![PlanLineId(11)] } else { Vec::new() };
            set_lines(plan, 1 + numbers.below(12) as u32, 1 + numbers.below(9), remove)
        }
        5 => Body::ClosePlan(ClosePlan { plan }),
        6 => Body::ClosePurchase(ClosePurchase { purchase }),
        7 => match numbers.below(3) {
            0 => Body::LinkPurchase(LinkPurchase { purchase, order: None }),
            1 => {
                let order = Some(CommandId(1 + u128::from(numbers.below(9))));
                Body::LinkPurchase(LinkPurchase { purchase, order })
            }
            _ => Body::BuyPurchase(BuyPurchase { purchase, order: buy(1 + numbers.below(9)) }),
        },
        _ => {
            let quantity = Quantity(1 + numbers.below(5));
            let receipt = (numbers.below(2) == 0).then_some(PurchaseReceipt { from: ISSUER, lot: None });
            Body::from(ReceivePurchase { purchase, quantity, receipt, earlier_receipt: None, refuse_ambiguous: false })
        }
    }
}
