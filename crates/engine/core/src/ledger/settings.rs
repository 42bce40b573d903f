//! Fills in the settings that a command keeps, so that its permission check and its handler see the resulting values.

use super::Ledger;
use crate::command::{
    Body, Command, DefineItem, DescribeItem, SetAccountAsset, SetAuctionRules, SetCalendar, SetPriceBands,
    SetRateLimits, SetStockPolicy, SetTradingLimits, SetWorkCentre, Setting, UpdateItem,
};
use crate::types::Amount;

impl Ledger {
    /// Returns a copy of the command with the current value of each setting that it keeps.
    #[cold]
    pub(super) fn with_kept_settings(&self, command: &Command) -> Command {
        let (kept, mut merged) = (command.kept_settings(), command.clone());
        if let Some(current) = self.current_settings(&command.body) {
            merged.body.keep_settings(kept, &current);
        }
        if let Body::DefineItem(new) = &merged.body
            && Setting::StandardCost.is_in(kept)
            && let Some(update) = self.update_that_keeps_cost(new)
        {
            merged.body = Body::UpdateItem(Box::new(update));
        }
        merged
    }

    /// Returns the command that would set the current values of a command's settings, unless there are none yet.
    fn current_settings(&self, body: &Body) -> Option<Body> {
        Some(match body {
            Body::SetAccountAsset(set) => {
                let balance = self.balance(set.account, set.asset);
                let allowed = !self.account(set.account)?.restricted || balance.is_some_and(|it| it.allowed);
                // The right to issue replaces a credit limit.
                let credit_limit =
                    balance.filter(|_| set.may_issue != Some(true)).map_or(Amount(0), |it| it.credit_limit);
                Body::SetAccountAsset(SetAccountAsset { allowed, credit_limit, ..set.clone() })
            }
            Body::SetTradingLimits(set) => {
                let limits = self.trading_limits(set.account).find(|it| it.asset == set.asset)?.limits;
                Body::SetTradingLimits(SetTradingLimits { limits, ..*set })
            }
            Body::SetPriceBands(set) => {
                Body::SetPriceBands(SetPriceBands { bands: self.market(set.market)?.bands, ..*set })
            }
            Body::SetAuctionRules(set) => {
                let (rules, seed) = (self.auction_rules(set.market), self.auction_seed(set.market));
                Body::SetAuctionRules(SetAuctionRules { market: set.market, rules, seed })
            }
            Body::SetFeeTier(set) => {
                Body::SetFeeTier(Box::new(self.fee_tiers().find(|it| (it.tier, it.market) == (set.tier, set.market))?))
            }
            Body::SetQuoteProtection(set) => {
                let current = self.quote_protections(set.account).find(|it| it.limits.asset == set.asset)?;
                Body::SetQuoteProtection(Box::new(current.limits))
            }
            Body::SetRateLimits(set) => {
                let limits = self.access.by_name(set.principal)?.rate_limits;
                Body::SetRateLimits(Box::new(SetRateLimits { limits, ..**set }))
            }
            Body::SetStockPolicy(set) => {
                let (_, policy) = self.stock_policies(set.key..=set.key).next()?;
                Body::SetStockPolicy(Box::new(SetStockPolicy { key: set.key, policy: Some(*policy) }))
            }
            Body::SetWorkCentre(set) => {
                let (_, capacity) = self.work_centres(set.key.plant).find(|(name, _)| *name == set.key.name)?;
                Body::SetWorkCentre(Box::new(SetWorkCentre { key: set.key, capacity: Some(capacity.clone()) }))
            }
            Body::SetCalendar(set) => {
                Body::SetCalendar(SetCalendar { holidays: self.calendar(set.plant)?.holidays.clone(), ..*set })
            }
            Body::DefineItem(new) => {
                let item = self.item(new.asset)?;
                Body::DefineItem(DefineItem {
                    lead_days: item.lead_days,
                    lot_rule: item.lot_rule,
                    safety_stock: item.safety_stock,
                    reorder_point: item.reorder_point,
                    standard_cost: item.standard_cost,
                    phantom: item.phantom,
                    lot_tracked: item.lot_tracked,
                    ..*new
                })
            }
            _ => return None,
        })
    }

    /// Returns the equivalent of a definition, if the item's cost has a fraction that the definition would round away.
    fn update_that_keeps_cost(&self, new: &DefineItem) -> Option<UpdateItem> {
        let item = self.item(new.asset).filter(|it| it.cost_remainder != 0)?;
        ((item.currency, item.lot_tracked) == (new.currency, new.lot_tracked)).then(|| UpdateItem {
            describe: DescribeItem { asset: new.asset, ..DescribeItem::default() },
            source: Some(new.source),
            lead_days: Some(new.lead_days),
            lot_rule: Some(new.lot_rule),
            safety_stock: Some(new.safety_stock),
            reorder_point: Some(new.reorder_point),
            phantom: Some(new.phantom),
            ..UpdateItem::default()
        })
    }
}
