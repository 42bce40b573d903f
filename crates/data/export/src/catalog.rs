//! A cache of the names and scales that are needed to convert events to rows. These values never change once they are
//! set, so the catalog can take them from events or query the current state. A restart therefore does not have to read
//! history.

use std::collections::{BTreeSet, HashMap};
use std::mem::{Discriminant, discriminant};

use counterfoil_client::api::event::Body;
use counterfoil_client::{Client, ClientError, api};
use futures::{StreamExt as _, TryStreamExt as _, stream};

use crate::schema::DECIMAL_SCALE;

/// The number of accounts above which the cache of their names is cleared.
const ACCOUNTS_MAX: usize = 1_000_000;

/// The limit of `GetAccountNames`.
const ACCOUNTS_PER_QUERY: usize = 1_000;

const QUERIES_IN_FLIGHT: usize = 8;

/// An asset's code and scale.
#[derive(Debug)]
pub struct Asset {
    pub code: String,
    /// The factor from the asset's smallest unit to a [`Value::Decimal`](crate::Value::Decimal).
    pub factor: i128,
}

/// A market's symbol and assets.
#[derive(Debug)]
pub struct Market {
    pub symbol: String,
    pub base: u32,
    pub quote: u32,
    /// The number by which the quote asset's factor is divided for prices.
    pub price_divisor: i128,
}

/// The ids that a conversion did not find in the catalog.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct MissingIds {
    pub accounts: BTreeSet<u64>,
    pub assets: BTreeSet<u32>,
    pub markets: BTreeSet<u32>,
    pub items: BTreeSet<u32>,
}

/// A cache of names and scales.
#[derive(Debug, Default)]
pub struct Catalog {
    /// The name is empty if the account has none.
    pub accounts: HashMap<u64, Box<str>>,
    /// The ledger's last event at the time of the newest query for account names.
    pub names_as_of: u64,
    pub assets: HashMap<u32, Asset>,
    pub markets: HashMap<u32, Market>,
    /// The currency of each item.
    pub currencies: HashMap<u32, u32>,
    /// The payee of each pending transfer that the current batch releases, by the sequence of the releasing event.
    pub payees: HashMap<u64, u64>,
    pub event_names: HashMap<Discriminant<Body>, String>,
}

impl Catalog {
    /// Adds what these records define.
    pub fn learn(&mut self, records: &[api::Record]) -> Result<(), ClientError> {
        if self.accounts.len() > ACCOUNTS_MAX {
            self.accounts.clear();
        }
        for body in records.iter().flat_map(|record| &record.events).filter_map(|event| event.body.as_ref()) {
            self.event_names.entry(discriminant(body)).or_insert_with(|| event_name(body));
            match body {
                Body::AssetCreated(it) => self.add_asset(it.asset_id, &it.code, it.scale)?,
                Body::MarketCreated(it) => {
                    self.add_market(it.market_id, &it.symbol, [it.base_asset_id, it.quote_asset_id], it.price_decimals);
                }
                Body::ItemDefined(it) => _ = self.currencies.insert(it.asset_id, it.currency_asset_id),
                Body::AccountCreated(it) => _ = self.accounts.entry(it.account_id).or_default(),
                Body::AccountDescribed(it) if !it.name.is_empty() => {
                    self.accounts.insert(it.account_id, it.name.as_str().into());
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Queries the missing entries.
    pub async fn fetch(&mut self, client: &Client, missing: &MissingIds) -> Result<(), ClientError> {
        let absent = |what: &str| ClientError::Protocol(format!("the response has no {what}"));
        let ids: Vec<u64> = missing.accounts.iter().copied().collect();
        let requests = ids.chunks(ACCOUNTS_PER_QUERY).map(|ids| {
            client.get_account_names(api::GetAccountNamesRequest { account_ids: ids.to_vec(), ..Default::default() })
        });
        let responses = query_all(requests.collect()).await?;
        let positions = responses.iter().filter_map(|response| response.position);
        self.names_as_of = positions.map(|position| position.sequence).fold(self.names_as_of, u64::max);
        let mut labels = responses.into_iter().flat_map(|response| response.accounts);
        for id in ids {
            self.accounts.insert(id, labels.next().ok_or_else(|| absent("account"))?.name.into());
        }

        let requests = missing.markets.iter().map(|id| {
            let key = Some(api::get_market_request::Key::MarketId(*id));
            client.get_market(api::GetMarketRequest { key, consistency: None })
        });
        let responses = query_all(requests.collect()).await?;
        for (id, response) in missing.markets.iter().zip(responses) {
            let it = response.market.ok_or_else(|| absent("market"))?;
            self.add_market(*id, &it.symbol, [it.base_asset_id, it.quote_asset_id], it.price_decimals);
        }

        let requests =
            missing.items.iter().map(|&asset_id| client.get_item(api::GetItemRequest { asset_id, consistency: None }));
        for (id, response) in missing.items.iter().zip(query_all(requests.collect()).await?) {
            self.currencies.insert(*id, response.item.ok_or_else(|| absent("item"))?.currency_asset_id);
        }

        let requests = missing.assets.iter().map(|id| {
            let key = Some(api::get_asset_request::Key::AssetId(*id));
            client.get_asset(api::GetAssetRequest { key, consistency: None })
        });
        let responses = query_all(requests.collect()).await?;
        for (id, response) in missing.assets.iter().zip(responses) {
            let asset = response.asset.ok_or_else(|| absent("asset"))?;
            self.add_asset(*id, &asset.code, asset.scale)?;
        }
        Ok(())
    }

    /// The ledger limits the decimal places of prices like those of assets, so the division is exact.
    fn add_market(&mut self, id: u32, symbol: &str, [base, quote]: [u32; 2], price_decimals: u32) {
        let price_divisor = 10_i128.saturating_pow(price_decimals);
        self.markets.insert(id, Market { symbol: symbol.to_owned(), base, quote, price_divisor });
    }

    fn add_asset(&mut self, id: u32, code: &str, scale: u32) -> Result<(), ClientError> {
        let places = DECIMAL_SCALE.checked_sub(scale).ok_or_else(|| {
            ClientError::Protocol(format!("asset {code} has {scale} decimal places, but the limit is {DECIMAL_SCALE}"))
        })?;
        self.assets.insert(id, Asset { code: code.to_owned(), factor: 10_i128.pow(places) });
        Ok(())
    }
}

/// Runs queries concurrently, and returns their responses in order.
pub async fn query_all<T>(queries: Vec<impl Future<Output = Result<T, ClientError>>>) -> Result<Vec<T>, ClientError> {
    stream::iter(queries).buffered(QUERIES_IN_FLIGHT).try_collect().await
}

/// Returns the name of an event's field in the API, such as `asset_created`. The generated code does not expose that
/// name, so it is derived from the name of the enum variant.
fn event_name(body: &Body) -> String {
    let mut name = String::new();
    for letter in format!("{body:?}").chars().take_while(char::is_ascii_alphanumeric) {
        if letter.is_ascii_uppercase() && !name.is_empty() {
            name.push('_');
        }
        name.push(letter.to_ascii_lowercase());
    }
    name
}
