//! Generates the stock commands that name an order line, a receipt or an earlier movement.

use counterfoil_core::command::{
    Body, CancelMovement, CorrectPrice, MissingIssues, OrderLine, Receipt, ReceivedGoods, UnusedMaterials,
};
use counterfoil_core::types::{Code, Sequence};

use super::Generator;
use crate::fold::Fold;
use counterfoil_rng::Rng;

/// The feature level of these commands and fields.
const DOCUMENTS_SINCE: u32 = 5;

/// Returns one of the last stock movements, or any event if there is none.
fn recent_movement(rng: &mut Rng, fold: &Fold) -> Sequence {
    let movements = &fold.production.movements;
    let back = if rng.chance(60) { 0 } else { rng.below(6) as usize };
    movements.keys().nth_back(back).copied().unwrap_or(Sequence(fold.sequence))
}

impl Generator {
    /// Sometimes lets a production command name its document, or replaces it with a correction.
    pub(super) fn name_documents(&self, mut body: Body, rng: &Rng, fold: &Fold) -> Body {
        // A separate stream, so that a seed gives the same other commands at every feature level.
        let rng = &mut Rng::new(!rng.clone().next());
        let percent = if matches!(body, Body::SetWorkOrder(_)) { 80 } else { 25 };
        if fold.level < DOCUMENTS_SINCE || !rng.chance(percent) {
            return body;
        }
        let reason = Code::new("TYPO").expect("a code");
        match &mut body {
            Body::ScrapStock(_) | Body::MoveStock(_) => {
                return Body::CancelMovement(CancelMovement { movement: recent_movement(rng, fold), reason });
            }
            Body::ConfirmPurchase(it) => {
                let named = ReceivedGoods::Receipt(recent_movement(rng, fold));
                let goods = if rng.chance(50) { ReceivedGoods::Purchase(it.purchase) } else { named };
                return Body::CorrectPrice(Box::new(CorrectPrice { goods, price: self.exact_price(rng), reason }));
            }
            Body::IssueStock(issue) => {
                let lines =
                    fold.planning.plans.iter().flat_map(|(plan, open)| open.lines.values().map(move |it| (*plan, it)));
                let mut own = lines.filter(|(_, line)| line.product == issue.asset);
                issue.order_line = own.next_back().map(|(plan, line)| OrderLine { plan, line: line.line });
            }
            Body::AdjustStock(adjust) => adjust.require_lot = true,
            Body::CountStock(count) => count.require_lot = true,
            Body::CompleteWorkOrder(complete) => complete.missing_issues = Some(*rng.pick(MissingIssues::ALL)),
            Body::SetWorkOrder(set) => set.unused_materials = Some(*rng.pick(UnusedMaterials::ALL)),
            Body::ReceiveGoods(receive) => match &mut receive.receipt {
                Receipt::Purchase(it) if it.receipt.is_none() => {
                    it.earlier_receipt = rng.chance(50).then(|| recent_movement(rng, fold));
                    it.refuse_ambiguous = true;
                }
                _ => receive.terms.reopen_demand = receive.terms.delivery.is_some(),
            },
            _ => {}
        }
        body
    }
}
