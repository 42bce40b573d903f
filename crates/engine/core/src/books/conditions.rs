//! The conditions of a transaction: expected versions, and bounds on the resulting balances.

use super::hooks::BooksHooks;
use crate::base::{Context, LedgerOf};
use crate::command::BalanceCondition;
use crate::figures::Figure;
use crate::rejection::Rejection;

impl<P: BooksHooks> LedgerOf<P> {
    /// Checks the part of a condition that applies before the first leg.
    pub(super) fn check_version(&self, condition: &BalanceCondition, cx: &Context<'_>) -> Result<(), Rejection> {
        let BalanceCondition { account, asset, version, .. } = *condition;
        self.known_account(account)?;
        self.books.known_asset(asset)?;
        let postings = self.balance(account, asset).map_or(0, |balance| balance.postings);
        if version.is_some_and(|version| version != postings) {
            return Err(self.explain_for(Rejection::BalanceVersionDiffers, account, asset, [], cx));
        }
        Ok(())
    }

    /// Checks the part of a condition that applies after the last leg.
    pub(super) fn check_resulting_balance(
        &self,
        condition: &BalanceCondition,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let BalanceCondition { account, asset, .. } = *condition;
        let posted = self.balance(account, asset).map_or(0, |balance| balance.posted.0);
        let bounded = [
            (self.own_funds(account, asset), condition.available_min, condition.available_max),
            (posted, condition.posted_min, condition.posted_max),
        ];
        for (amount, min, max) in bounded {
            let below = min.filter(|min| amount < min.0).map(|min| Figure::Minimum(min.0.into()));
            let above = max.filter(|max| amount > max.0).map(|max| Figure::Maximum(max.0.into()));
            if let Some(bound) = below.or(above) {
                let figures = [Figure::Requested(amount.into()), bound];
                return Err(self.explain_for(Rejection::BalanceConditionFailed, account, asset, figures, cx));
            }
        }
        Ok(())
    }
}
