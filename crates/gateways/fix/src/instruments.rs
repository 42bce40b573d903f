//! A cache of each market's immutable properties.

use std::collections::HashMap;
use std::sync::Arc;

use counterfoil_client::api::{self, get_asset_request, get_market_request::Key};
use counterfoil_client::{Client, ClientError};

use crate::codec::Decimal;
use crate::error::found;

/// A market, as FIX messages describe it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Instrument {
    pub market_id: u32,
    pub symbol: String,
    pub quantity_scale: u32,
    pub price_scale: u32,
    /// The scale of amounts of the quote asset.
    pub money_scale: u32,
    /// The code of the quote asset.
    pub currency: String,
    /// The code of the base asset.
    pub base_code: String,
}

impl Instrument {
    /// Formats an amount of the quote asset.
    pub fn money(&self, units: impl Into<i128>) -> Decimal {
        Decimal(units.into(), self.money_scale)
    }

    pub fn price(&self, units: u64) -> Decimal {
        Decimal(units.into(), self.price_scale)
    }

    pub fn quantity(&self, units: u64) -> Decimal {
        Decimal(units.into(), self.quantity_scale)
    }
}

/// Queries a market.
pub async fn market(client: &Client, key: Key) -> Result<api::Market, ClientError> {
    Ok(client.get_market(api::GetMarketRequest { key: Some(key), consistency: None }).await?.market.unwrap_or_default())
}

/// Queries an asset.
pub async fn asset(client: &Client, asset_id: u32) -> Result<api::Asset, ClientError> {
    let request = api::GetAssetRequest { key: Some(get_asset_request::Key::AssetId(asset_id)), consistency: None };
    Ok(client.get_asset(request).await?.asset.unwrap_or_default())
}

/// Returns all markets that are not delisted.
pub async fn listed_markets(client: &Client) -> Result<Vec<api::Market>, ClientError> {
    let markets = client.list(api::ListMarketsRequest::default()).await?;
    Ok(markets.into_iter().filter(|market| !market.delisted).collect())
}

/// The markets that one session has used.
#[derive(Debug)]
pub struct Instruments {
    client: Client,
    by_id: HashMap<u32, Arc<Instrument>>,
    by_symbol: HashMap<String, Arc<Instrument>>,
}

impl Instruments {
    pub fn new(client: Client) -> Self {
        Self { client, by_id: HashMap::new(), by_symbol: HashMap::new() }
    }

    /// Returns `None` if no market has this symbol.
    pub async fn by_symbol(&mut self, symbol: &str) -> Result<Option<Arc<Instrument>>, ClientError> {
        match self.by_symbol.get(symbol) {
            Some(instrument) => Ok(Some(Arc::clone(instrument))),
            None => found(Box::pin(self.fetch(Key::Symbol(symbol.to_owned()))).await),
        }
    }

    pub async fn by_id(&mut self, market_id: u32) -> Result<Arc<Instrument>, ClientError> {
        match self.by_id.get(&market_id) {
            Some(instrument) => Ok(Arc::clone(instrument)),
            None => Box::pin(self.fetch(Key::MarketId(market_id))).await,
        }
    }

    async fn fetch(&mut self, key: Key) -> Result<Arc<Instrument>, ClientError> {
        let client = &self.client;
        let market = market(client, key).await?;
        let (base, quote) =
            tokio::try_join!(asset(client, market.base_asset_id), asset(client, market.quote_asset_id))?;
        let instrument = Arc::new(Instrument {
            market_id: market.market_id,
            symbol: market.symbol.clone(),
            quantity_scale: base.scale,
            price_scale: quote.scale + market.price_decimals,
            money_scale: quote.scale,
            currency: quote.code,
            base_code: base.code,
        });
        self.by_id.insert(market.market_id, Arc::clone(&instrument));
        self.by_symbol.insert(market.symbol, Arc::clone(&instrument));
        Ok(instrument)
    }
}
