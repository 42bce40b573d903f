//! Emits rejections, and states their details.

use super::Ledger;
use crate::context::Context;
use crate::event::EventBody;
use crate::figures::{Figure, Rejected};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, AssetId, Code};

impl Ledger {
    /// Emits the rejection of the current command.
    pub(crate) fn reject(&mut self, reason: Rejection, cx: &mut Context<'_>) {
        let mut rejected = Rejected::from(reason);
        if let Some(figures) = cx.explanation.of(reason) {
            if self.has(Rule::RejectionFigures) {
                rejected.figures = figures;
            } else {
                cx.effects.add_unrecorded_figures(self.next_sequence(), figures);
            }
        }
        self.emit(EventBody::Rejected(rejected), cx);
    }

    /// Like [`Context::explain`], for details about one asset of an account.
    #[cold]
    pub(crate) fn explain_for(
        &self,
        reason: Rejection,
        account: AccountId,
        asset: AssetId,
        figures: impl IntoIterator<Item = Figure>,
        cx: &Context<'_>,
    ) -> Rejection {
        // A plant's readers may see the items in its locations, but not the other assets of those accounts.
        let plant = self.item(asset).and(self.plant_of(account).ok()).map(|plant| Figure::Plant(plant.id));
        cx.explain(reason, [Figure::Account(account), Figure::Asset(asset)].into_iter().chain(plant).chain(figures))
    }

    /// Explains a failure to spend `required`. `spends_blocked` is whether the command may use blocked stock.
    #[cold]
    pub(crate) fn explain_spend(
        &self,
        reason: Rejection,
        account: AccountId,
        asset: AssetId,
        required: i64,
        spends_blocked: bool,
        cx: &Context<'_>,
    ) -> Rejection {
        let required = Figure::Required(required.into());
        let Some(slot) = self.balances.entries.slot((account, asset)) else {
            return self.explain_for(reason, account, asset, [required, Figure::Available(0)], cx);
        };
        let balance = &self.balances.entries[slot].balance;
        let (blocked, credit) = if !spends_blocked && self.is_credit_suspended(slot) {
            (i128::from(self.blocked_stock(account, asset)), 0)
        } else {
            (0, i128::from(balance.credit_limit.0))
        };
        let figures = [
            Some(required),
            Some(Figure::Available(i128::from(balance.available().0) - blocked)),
            (credit > 0).then_some(Figure::CreditLimit(credit)),
            (balance.reserved.0 > 0).then_some(Figure::Reserved(balance.reserved.0.into())),
            (blocked > 0).then_some(Figure::Blocked(blocked)),
        ];
        self.explain_for(reason, account, asset, figures.into_iter().flatten(), cx)
    }

    /// Explains a rejection with a lot's expiry date and status.
    #[cold]
    pub(crate) fn explain_lot(
        &self,
        reason: Rejection,
        asset: AssetId,
        lot: Option<Code>,
        cx: &Context<'_>,
    ) -> Rejection {
        let Some(number) = lot else { return cx.explain(reason, [Figure::Asset(asset)]) };
        let terms = self.lot_terms(asset, number);
        let figures = [
            Figure::Asset(asset),
            Figure::Lot(number),
            Figure::Expired(terms.expired),
            Figure::Quarantined(terms.quarantined),
        ];
        cx.explain(reason, figures.into_iter().chain(terms.expires.map(Figure::Expires)))
    }
}
