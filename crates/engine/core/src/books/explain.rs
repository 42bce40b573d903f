//! The details of rejections that concern a balance.

use super::hooks::BooksHooks;
use crate::base::{Context, LedgerOf};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::types::{AccountId, AssetId};

impl<P: BooksHooks> LedgerOf<P> {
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
        let plant = P::plant_at(self, account).filter(|_| P::is_item(self, asset)).map(Figure::Plant);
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
        let Some(slot) = self.books.balances.entries.slot((account, asset)) else {
            return self.explain_for(reason, account, asset, [required, Figure::Available(0)], cx);
        };
        let balance = &self.books.balances.entries[slot].balance;
        let (blocked, credit) = if !spends_blocked && P::is_credit_suspended(self, slot) {
            (i128::from(P::blocked_stock(self, account, asset)), 0)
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
}
