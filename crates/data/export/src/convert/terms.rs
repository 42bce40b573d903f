//! The rows of `market_terms`, `account_groups`, `account_terms` and `forced_legs`.

use counterfoil_client::api;
use counterfoil_client::api::event::Body;

use super::text::{ShortText, optional};
use super::{Converter, MISSING_ASSET, decimal, optional_id};
use crate::rows::Value::{self, Boolean, Decimal, Integer, Null, Text};
use crate::schema::{DECIMAL_SCALE, Table};

/// The factor from a rate in millionths to a [`Value::Decimal`].
const RATE_FACTOR: i128 = 10_i128.pow(DECIMAL_SCALE - 6);

impl Converter<'_> {
    pub(super) fn terms(&mut self, body: &Body) {
        match body {
            Body::MarketCreated(it) => {
                let terms = api::AmendMarket {
                    market_id: it.market_id,
                    tick: Some(it.tick),
                    lot: Some(it.lot),
                    maker_fee: Some(it.maker_fee),
                    taker_fee: Some(it.taker_fee),
                    ..Default::default()
                };
                self.market_terms(&terms, "", Integer(it.price_decimals.into()));
            }
            Body::MarketAmended(it) => self.market_terms(it, "", Null),
            Body::FeeTierSet(it) => {
                let terms = api::AmendMarket {
                    market_id: it.market_id,
                    maker_fee: it.rates.map(|rates| rates.maker_fee),
                    taker_fee: it.rates.map(|rates| rates.taker_fee),
                    // A tier's rates replace all of its fees.
                    unit_fees: it.rates.map(|_| it.unit_fees.unwrap_or_default()),
                    ..Default::default()
                };
                self.market_terms(&terms, &it.tier, Null);
            }
            Body::FeeTierAssigned(it) => self.account_group(it.account_id, &it.tier),
            Body::SelfTradeGroupAssigned(it) => self.account_group(it.account_id, &it.group),
            Body::AccountAssetSet(it) => self.account_terms(it),
            Body::LegChanged(it) if it.forced => {
                self.push(Table::ForcedLegs, &[ShortText::hex(&it.transaction_id).required(), Integer(it.leg.into())]);
            }
            _ => {}
        }
    }

    fn market_terms(&mut self, it: &api::AmendMarket, tier: &str, price_decimals: Value<'_>) {
        let all_markets = ("", &MISSING_ASSET, &MISSING_ASSET);
        let (symbol, base, quote) = if it.market_id == 0 { all_markets } else { self.market(it.market_id) };
        let rate = |rate: Option<i32>| rate.map_or(Null, |rate| Decimal(i128::from(rate) * RATE_FACTOR));
        let row = [
            optional_id(it.market_id.into()),
            optional(symbol),
            optional(tier),
            price_decimals,
            it.tick.map_or(Null, |tick| self.price(it.market_id, quote, tick)),
            it.lot.map_or(Null, |lot| decimal(base, lot)),
            rate(it.maker_fee),
            rate(it.taker_fee),
            it.unit_fees.map_or(Null, |fees| decimal(quote, fees.maker_per_unit)),
            it.unit_fees.map_or(Null, |fees| decimal(quote, fees.taker_per_unit)),
            it.unit_fees.map_or(Null, |fees| decimal(quote, fees.minimum)),
            it.unit_fees.map_or(Null, |fees| decimal(quote, fees.maximum)),
        ];
        self.push(Table::MarketTerms, &row);
    }

    fn account_terms(&mut self, it: &api::SetAccountAsset) {
        let (id, name) = self.account(it.account_id);
        let asset = self.asset(it.asset_id);
        let row = [
            id,
            name,
            Integer(it.asset_id.into()),
            Text(&asset.code),
            Boolean(it.allowed),
            decimal(asset, it.credit_limit),
            it.may_issue.map_or(Null, Boolean),
            it.balance_max.map_or(Null, |max| decimal(asset, max)),
            Boolean(it.reset_omitted),
        ];
        self.push(Table::AccountTerms, &row);
    }

    fn account_group(&mut self, account_id: u64, group: &str) {
        let (id, name) = self.account(account_id);
        self.push(Table::AccountGroups, &[id, name, optional(group)]);
    }
}
