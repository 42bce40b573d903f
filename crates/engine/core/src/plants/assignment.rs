//! The earlier receipts that are assigned to a purchase whose goods were already in stock.

use super::hooks::PlantsHooks;
use super::records::Purchase;
use crate::base::{Context, LedgerOf, StockKey};
use crate::command::ReceivePurchase;
use crate::event::{Layer, LayerKind, RecordView};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::types::{AccountId, AssetId, Sequence};

fn units(layers: &[Layer]) -> i128 {
    layers.iter().map(|layer| layer.goods.quantity).sum()
}

/// Returns the account that sent the goods of a receipt, unless the receipt is archived or merged.
fn sender_of(receipt: &Layer, item: AssetId, cx: &Context<'_>) -> Option<AccountId> {
    let event = receipt.reference.event;
    let read = |record: RecordView<'_>| {
        record.event(event)?.1.iter().find(|it| it.asset == item && it.amount.0 < 0).map(|it| it.account)
    };
    cx.history().read_record(event, cx.effects, read).ok()??
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the receipt that the command names. Otherwise returns the newest receipts from the purchase's supplier, and
    /// those without a price first. A receipt whose sender is unknown may be the supplier's, so choosing it is a guess.
    pub(super) fn receipts_to_assign(
        &self,
        purchase: &Purchase,
        receive: &ReceivePurchase,
        cx: &Context<'_>,
    ) -> Result<Vec<Sequence>, Rejection> {
        let quantity = i128::from(receive.quantity.0);
        let unassigned =
            self.plants.values.unassigned_receipts(StockKey { plant: purchase.plant, item: purchase.item });
        let refusal = |reason, found: &[Layer]| {
            let figures = [Figure::Requested(quantity), Figure::Available(units(found))];
            Err(self.explain_for(reason, purchase.location, purchase.item, figures, cx))
        };
        if let Some(named) = receive.earlier_receipt {
            let own: Vec<_> = unassigned.filter(|it| it.reference.event == named).collect();
            return if units(&own) < quantity { refusal(Rejection::UnknownMovement, &own) } else { Ok(vec![named]) };
        }
        let supplier = self.purchase_terms(purchase.id).map(|terms| terms.supplier);
        let mut has_unknown_sender = false;
        let mut may_be_own = |receipt: &Layer| {
            let Some(supplier) = supplier else { return true };
            let sender = sender_of(receipt, purchase.item, cx);
            has_unknown_sender |= sender.is_none();
            sender.is_none_or(|it| it == supplier)
        };
        let (mut found, priced): (Vec<_>, Vec<_>) = unassigned.partition(|it| it.kind == LayerKind::Unpriced);
        found.retain(&mut may_be_own);
        if units(&found) < quantity {
            found.extend(priced.into_iter().filter(may_be_own));
        }
        let is_certain = !has_unknown_sender
            && !found.iter().any(Layer::is_merged)
            && (units(&found) == quantity || units(&found) > quantity && found.len() == 1);
        if receive.refuse_ambiguous && !is_certain {
            return refusal(Rejection::ReceiptRequired, &found);
        }
        let mut missing = quantity;
        found.retain(|layer| {
            let is_required = missing > 0;
            missing -= layer.goods.quantity;
            is_required
        });
        Ok(found.iter().map(|layer| layer.reference.event).collect())
    }
}
