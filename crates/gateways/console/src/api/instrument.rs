//! A market with its two assets, which formats the market's prices and quantities.

use counterfoil_client::amounts;
use counterfoil_proto::v1 as pb;
use tonic::Status;

use super::assets::Assets;
use super::client::ApiClient;
use crate::format::{PLACEHOLDER, amount};

/// A market and the assets that it trades.
#[derive(Debug, Clone)]
pub struct Instrument {
    pub market: pb::Market,
    pub base: pb::Asset,
    pub quote: pb::Asset,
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

    /// Returns the fee rates of an account's next order, or the market's rates if the user may not read the account.
    ///
    /// # Errors
    /// Returns the API's error if the call fails.
    pub async fn fee_rates(&self, client: &ApiClient, account_id: u64) -> Result<pb::FeeRates, Status> {
        let pb::Market { market_id, maker_fee, taker_fee, .. } = self.market;
        let request = pb::GetFeeRatesRequest { account_id, market_id, consistency: client.read_consistency() };
        let rates = client.call_optional(request).await?.and_then(|response| response.rates);
        Ok(rates.unwrap_or(pb::FeeRates { maker_fee, taker_fee }))
    }

    /// Formats a price or another amount of the quote asset.
    pub fn price(&self, price: impl Into<i128>) -> String {
        amount(price, &self.quote)
    }

    /// Formats a price, or the placeholder if the price is 0.
    pub fn known_price(&self, price: u64) -> String {
        if price == 0 { PLACEHOLDER.to_owned() } else { self.price(price) }
    }

    /// Formats an amount of the quote asset with the asset's code.
    pub fn money(&self, amount: impl Into<i128>) -> String {
        format!("{} {}", self.price(amount), self.quote.code)
    }

    pub fn quantity(&self, quantity: impl Into<i128>) -> String {
        amount(quantity, &self.base)
    }

    /// Formats a price for a form field, where a thousands separator could be ambiguous.
    pub fn plain_price(&self, price: u64) -> String {
        amounts::format(price, self.quote.scale)
    }

    /// Like [`Self::plain_price`], for a quantity.
    pub fn plain_quantity(&self, quantity: u64) -> String {
        amounts::format(quantity, self.base.scale)
    }
}
