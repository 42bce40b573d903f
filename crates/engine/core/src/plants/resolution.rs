//! Applies the [`LotResolution`] that the leader attached to a proposal.
//!
//! The state does not store which lots a work order made or consumed, or which lots a purchase delivered. From feature
//! level 4, the leader reads them from the history (`lots/` in the server crate). It admits no other production command
//! between that read and the resolved command. A command without a resolution is applied as it was sent.

use super::hooks::PlantsHooks;
use super::lots::LotPortion;
use super::records::WorkOrder;
use crate::base::{Context, LedgerOf};
use crate::command::{ByProduct, LotResolution, Material};
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, AssetId, Code, Quantity, Sequence};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the resolution of the command that is being applied.
    #[inline]
    pub(super) fn resolution<'a>(&self, cx: &Context<'a>) -> Option<&'a LotResolution> {
        let resolved = cx.resolved?;
        let origin = cx.effects.last_record()?.origin?;
        (origin.fingerprint == resolved.fingerprint && self.has(Rule::LotsResolved)).then_some(&resolved.resolution)
    }

    /// Returns the lot that the current command takes back. `specified` is the command's own lot number.
    pub(super) fn resolved_lot(&self, specified: Option<Code>, cx: &Context<'_>) -> Result<Option<Code>, Rejection> {
        let Some(resolution) = self.resolution(cx) else { return Ok(specified) };
        resolution.rejection.map_or(Ok(resolution.lot), Err)
    }

    /// Returns the lots in which an undone completion takes back a by-product: the first of its resolution's parts.
    pub(super) fn resolved_by_product(
        &self,
        order: &WorkOrder,
        by_product: &ByProduct,
        cx: &Context<'_>,
    ) -> Vec<LotPortion> {
        let parts = self.resolution(cx).into_iter().flat_map(|resolution| &resolution.parts).map(|it| it.material);
        // A by-product that is the product itself shares the product's lot.
        let own = parts.filter(|it| it.component == by_product.asset && it.component != order.product);
        let (mut lots, mut left) = (Vec::new(), by_product.quantity.0);
        for (number, quantity) in own.filter_map(|it| Some((it.lot?, it.quantity.0))) {
            let quantity = quantity.min(left);
            left -= quantity;
            lots.extend((quantity > 0).then_some(LotPortion { number, since: Sequence(0), quantity }));
        }
        lots
    }

    /// Records the current command's resolution, so that the command and its record suffice to replay it.
    #[inline]
    pub(crate) fn emit_resolution(&mut self, cx: &mut Context<'_>) {
        if let Some(resolution) = self.resolution(cx).cloned() {
            self.emit(EventBody::LotsResolved(Box::new(resolution)), cx);
        }
    }

    /// Returns what an issue without a lot number would take of each unblocked lot. The sum may be below `quantity`.
    #[must_use]
    pub fn next_lots(&self, location: AccountId, asset: AssetId, quantity: Quantity) -> Vec<Material> {
        let Some(balance) = self.books.balances().entries.slot((location, asset)) else { return Vec::new() };
        let slots = self.plants.lots.in_issue_order(balance, None, quantity.0);
        let lots = slots.map(|slot| self.plants.lots.entries()[slot]);
        let mut left = quantity.0;
        let mut taken = Vec::new();
        for lot in lots.filter(|lot| !self.lot_terms(asset, lot.number).is_blocked()) {
            let quantity = Quantity(left.min(lot.quantity.0));
            left -= quantity.0;
            taken.push(Material { component: asset, quantity, lot: Some(lot.number) });
        }
        taken
    }
}
