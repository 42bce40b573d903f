//! Carries the details of a rejection from the check that fails to the command's record.
//!
//! Checks return a one-byte [`Rejection`] and leave their details here, so a command that succeeds builds no details.

use std::cell::{Cell, RefCell};

use super::Ledger;
use crate::event::{Effects, EventBody};
use crate::figures::{Figure, Rejected};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, AssetId, Code};

/// The last explained failure of the current command. It is not part of the state.
#[derive(Debug, Default)]
pub(crate) struct Explanation {
    /// The failure that `figures` explains. A command may recover from one failed check and then fail another.
    reason: Cell<Option<Rejection>>,
    figures: RefCell<Vec<Figure>>,
}

impl Explanation {
    /// Must run before each command. Queries also run checks, and their details must never reach a record.
    #[inline]
    pub(crate) fn clear(&self) {
        self.reason.set(None);
    }

    /// Uses the details of the check that just failed for a more specific reason.
    pub(crate) fn restate(&self, reason: Rejection) -> Rejection {
        assert!(self.reason.replace(Some(reason)).is_some(), "the failed check has no figures");
        reason
    }
}

impl Ledger {
    /// Emits the rejection of the current command.
    pub(crate) fn reject(&mut self, reason: Rejection, effects: &mut Effects) {
        let mut rejected = Rejected::from(reason);
        if self.explanation.reason.get() == Some(reason) {
            let figures = self.explanation.figures.borrow().clone();
            if self.has(Rule::RejectionFigures) {
                rejected.figures = figures;
            } else {
                effects.add_unrecorded_figures(self.next_sequence(), figures);
            }
        }
        self.emit(EventBody::Rejected(rejected), effects);
    }

    /// States the details of a failed check, and returns its reason.
    #[cold]
    pub(crate) fn explain(&self, reason: Rejection, figures: impl IntoIterator<Item = Figure>) -> Rejection {
        let mut stated = self.explanation.figures.borrow_mut();
        stated.clear();
        stated.extend(figures);
        self.explanation.reason.set(Some(reason));
        reason
    }

    /// Like [`Self::explain`], for details about one asset of an account.
    #[cold]
    pub(crate) fn explain_for(
        &self,
        reason: Rejection,
        account: AccountId,
        asset: AssetId,
        figures: impl IntoIterator<Item = Figure>,
    ) -> Rejection {
        // A plant's readers may see the items in its locations, but not the other assets of those accounts.
        let plant = self.item(asset).and(self.plant_of(account).ok()).map(|plant| Figure::Plant(plant.id));
        self.explain(reason, [Figure::Account(account), Figure::Asset(asset)].into_iter().chain(plant).chain(figures))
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
    ) -> Rejection {
        let required = Figure::Required(required.into());
        let Some(slot) = self.balances.entries.slot((account, asset)) else {
            return self.explain_for(reason, account, asset, [required, Figure::Available(0)]);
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
        self.explain_for(reason, account, asset, figures.into_iter().flatten())
    }

    /// Explains a rejection with a lot's expiry date and status.
    #[cold]
    pub(crate) fn explain_lot(&self, reason: Rejection, asset: AssetId, lot: Option<Code>) -> Rejection {
        let Some(number) = lot else { return self.explain(reason, [Figure::Asset(asset)]) };
        let terms = self.lot_terms(asset, number);
        let figures = [
            Figure::Asset(asset),
            Figure::Lot(number),
            Figure::Expired(terms.expired),
            Figure::Quarantined(terms.quarantined),
        ];
        self.explain(reason, figures.into_iter().chain(terms.expires.map(Figure::Expires)))
    }
}
