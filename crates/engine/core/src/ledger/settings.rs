//! Fills in the settings that a command keeps, so that its permission check and its handler see the resulting values.

use super::Ledger;
use crate::command::{
    Body, Capacity, Command, DefineItem, DescribeItem, FeeRates, SetAccountAsset, SetAuctionRules, SetCalendar,
    SetFeeTier, SetPriceBands, SetRateLimits, SetStockPolicy, SetTradingLimits, SetWorkCentre, Setting, StockPolicy,
    UnitFees, UpdateItem,
};
use crate::plants::records::Item;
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

    /// Returns the command that would set the values of a command's settings that apply now, unless there are none.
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
                let row = |market| self.fee_tiers().find(|it| (it.tier, it.market) == (set.tier, market));
                // Without a row of its own, the tier pays its default rates, or else the market's.
                let of_market = || {
                    let market = self.market(set.market?)?;
                    let rates = Some(FeeRates { maker: market.maker_fee, taker: market.taker_fee });
                    Some(SetFeeTier { rates, unit_fees: UnitFees::default(), ..**set })
                };
                Body::SetFeeTier(Box::new(row(set.market).or_else(|| row(None)).or_else(of_market)?))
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
                let own = self.stock_policies(set.key..=set.key).next().map(|(_, policy)| *policy);
                let of_item = || {
                    let Item { safety_stock, reorder_point, .. } =
                        *self.item(set.key.item).filter(|_| set.key.location.is_none())?;
                    Some(StockPolicy { safety_stock, reorder_point, ..StockPolicy::default() })
                };
                Body::SetStockPolicy(Box::new(SetStockPolicy { key: set.key, policy: Some(own.or_else(of_item)?) }))
            }
            Body::SetWorkCentre(set) => {
                let own = self.work_centres(set.key.plant).find(|(name, _)| *name == set.key.name);
                let of_plant =
                    Capacity { seconds_per_day: self.calendar(set.key.plant)?.seconds_per_day, days: Vec::new() };
                let capacity = Some(own.map_or(of_plant, |(_, capacity)| capacity.clone()));
                Body::SetWorkCentre(Box::new(SetWorkCentre { key: set.key, capacity }))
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
