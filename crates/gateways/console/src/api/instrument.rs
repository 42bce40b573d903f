//! A market with its two assets, which formats the market's prices and quantities.

use counterfoil_client::amounts;
use counterfoil_proto::v1 as pb;
use tonic::Status;

use super::assets::Assets;
use super::client::ApiClient;
use crate::format::{PLACEHOLDER, amount, grouped, percent};

/// A market and the assets that it trades.
#[derive(Debug, Clone)]
pub struct Instrument {
    pub market: pb::Market,
    pub base: pb::Asset,
    pub quote: pb::Asset,
}

/// The fees of an order.
#[derive(Debug, Clone, Copy, Default)]
pub struct Fees {
    pub rates: pb::FeeRates,
    pub units: pb::UnitFees,
}

impl ApiClient {
    /// Fetches a market.
    ///
    /// # Errors
    /// Returns the API's error if there is no such market or the call fails.
    pub async fn market(&self, key: pb::get_market_request::Key) -> Result<pb::Market, Status> {
        let request = pb::GetMarketRequest { key: Some(key), consistency: self.read_consistency() };
        self.call(request).await?.market.ok_or_else(|| Status::internal("The response has no market."))
    }
}

impl Instrument {
    pub fn new(market: pb::Market, assets: &Assets) -> Self {
        Self { base: assets.get(market.base_asset_id), quote: assets.get(market.quote_asset_id), market }
    }

    /// Returns a market that trades whole shares of AAPL for cents of the currency `quote_code`.
    #[cfg(test)]
    pub fn shares(quote_code: &str) -> Self {
        let market = pb::Market { base_asset_id: 2, quote_asset_id: 1, tick: 1, ..pb::Market::default() };
        Self::new(market, &Assets::of(&[(1, quote_code, 2), (2, "AAPL", 0)]))
    }

    /// Fetches a market and its assets.
    ///
    /// # Errors
    /// Returns the API's error if a call fails. An unknown asset is an error, because amounts need its scale.
    pub async fn fetch(client: &ApiClient, key: pb::get_market_request::Key) -> Result<Self, Status> {
        let market = client.market(key).await?;
        let ids = [market.base_asset_id, market.quote_asset_id];
        let assets = client.assets(ids).await?;
        if !ids.iter().all(|id| assets.contains(*id)) {
            return Err(Status::unavailable("The market's assets could not be read. Try again shortly."));
        }
        Ok(Self::new(market, &assets))
    }

    /// Returns the fees of an account's next order, or the market's if the user may not read the account.
    ///
    /// # Errors
    /// Returns the API's error if the call fails.
    pub async fn fees(&self, client: &ApiClient, account_id: u64) -> Result<Fees, Status> {
        let pb::Market { market_id, maker_fee, taker_fee, unit_fees, .. } = self.market;
        let request = pb::GetFeeRatesRequest { account_id, market_id, consistency: client.read_consistency() };
        let own = client.call_optional(request).await?.and_then(|it| Some((it.rates?, it.unit_fees)));
        let (rates, unit_fees) = own.unwrap_or((pb::FeeRates { maker_fee, taker_fee }, unit_fees));
        Ok(Fees { rates, units: unit_fees.unwrap_or_default() })
    }

    /// Describes fees, such as `maker 0.01%, taker 0.02% + 0.003 USD per AAPL, at least 1.00 USD per order`.
    pub fn describe_fees(&self, Fees { rates, units }: Fees) -> String {
        let side = |name: &str, rate: i32, per_unit: i64| {
            let sign = if per_unit < 0 { '−' } else { '+' };
            let fee = amounts::format_fine(per_unit.unsigned_abs(), self.quote.scale);
            let per_unit = (per_unit != 0).then(|| format!(" {sign} {fee} {} per {}", self.quote.code, self.base.code));
            format!("{name} {}{}", percent(rate), per_unit.unwrap_or_default())
        };
        let mut terms = vec![
            side("maker", rates.maker_fee, units.maker_per_unit),
            side("taker", rates.taker_fee, units.taker_per_unit),
        ];
        for (name, bound) in [("at least", units.minimum), ("at most", units.maximum)] {
            terms.extend((bound != 0).then(|| format!("{name} {} per order", self.money(bound))));
        }
        terms.join(", ")
    }

    pub fn price(&self, price: u64) -> String {
        grouped(&self.plain_price(price))
    }

    /// Formats a price with the quote asset's code.
    pub fn quoted_price(&self, price: u64) -> String {
        format!("{} {}", self.price(price), self.quote.code)
    }

    /// Formats a price, or the placeholder if the price is 0.
    pub fn known_price(&self, price: u64) -> String {
        if price == 0 { PLACEHOLDER.to_owned() } else { self.price(price) }
    }

    /// Formats an amount of the quote asset with the asset's code.
    pub fn money(&self, amount: impl Into<i128>) -> String {
        format!("{} {}", crate::format::amount(amount, &self.quote), self.quote.code)
    }

    pub fn quantity(&self, quantity: impl Into<i128>) -> String {
        amount(quantity, &self.base)
    }

    /// Formats a price for a form field, where a thousands separator could be ambiguous.
    pub fn plain_price(&self, price: u64) -> String {
        amounts::format(price, self.quote.scale + self.market.price_decimals)
    }

    /// Like [`Self::plain_price`], for a quantity.
    pub fn plain_quantity(&self, quantity: u64) -> String {
        amounts::format(quantity, self.base.scale)
    }
}
