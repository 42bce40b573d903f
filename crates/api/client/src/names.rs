//! Resolves accounts, assets, markets, plants and plans by name or id, and caches the results.
//!
//! Except for an account, a name can be numeric, such as the ticker `7203` or the part number `24059601`. A number is
//! therefore tried as a name first, and as an id only if nothing has that name. `id:7203` always means the id. Code
//! that already has an id should use the `_by_id` methods.

mod accounts;
mod assets;
mod items;

use std::collections::HashMap;

use counterfoil_proto::rpc::{ApiRequest, PagedRequest, UnaryRequest};
use tonic::Code;

use crate::api::right::Over;
use crate::display::STALE;
use crate::{Client, ClientError, Pager, amounts, api, units};

/// The prefix that marks a key as an id.
const ID_PREFIX: &str = "id:";
/// The number of individual lookups after which a cache starts to fetch whole pages.
const SINGLE_LOOKUPS_MAX: usize = 8;
/// The maximum number of pages searched for suggestions.
const PAGES_SEARCHED: usize = 10;
/// The maximum number of suggestions.
const SUGGESTIONS_MAX: usize = 3;

/// The reason why a name or id could not be resolved.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum LookupError {
    /// A request failed. An unknown asset, market or plan id is also reported this way, as the node's `NOT_FOUND`.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// Nothing has the given name.
    #[error("{message}{}", did_you_mean(.suggestions))]
    NotFound {
        /// A description of what was not found.
        message: String,
        /// Up to 3 similar names that exist.
        suggestions: Vec<String>,
    },
    /// Several open plans have the given name.
    #[error("several open plans are named {name}: specify one of {}", id_list(.ids))]
    AmbiguousPlan {
        /// The name.
        name: String,
        /// The ids of the plans that have this name.
        ids: Vec<u64>,
    },
    /// The text identifies several items.
    #[error("{text:?} matches {count} items: specify the code of one, such as {}{}", .candidates.join(" or "), prefix_hint(.text))]
    AmbiguousItem {
        /// The text.
        text: String,
        /// The number of items that match.
        count: usize,
        /// The codes of the first 10 items, each with its part number and name.
        candidates: Vec<String>,
    },
    /// The number is the id of one asset, and also identifies another asset's item.
    #[error("{text:?} is the id of {asset} and also identifies the item {item}: specify the code of one{}", prefix_hint(.text))]
    AmbiguousNumber {
        /// The number.
        text: String,
        /// The code of the asset that has this id.
        asset: String,
        /// The code of an item that has this part number, supplier's code or name.
        item: String,
    },
}

/// A lookup key, interpreted as a name, an id, or both.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NameOrId<'a> {
    /// The key as a name; `None` if the key is `id:` followed by a number, such as `id:42`.
    pub name: Option<&'a str>,
    /// The key as an id, if it is numeric.
    pub id: Option<u64>,
}

impl<'a> NameOrId<'a> {
    /// Interprets `text`, ignoring surrounding whitespace.
    pub fn new(text: &'a str) -> Self {
        let text = text.trim();
        match text.strip_prefix(ID_PREFIX).and_then(|id| id.parse().ok()) {
            Some(id) => Self { name: None, id: Some(id) },
            None => Self { name: Some(text), id: text.parse().ok() },
        }
    }

    /// Returns the id if it is a valid 32-bit id.
    fn short_id(self) -> Option<u32> {
        self.id.and_then(|id| u32::try_from(id).ok()).filter(|&id| id > 0)
    }
}

/// A cache of a paginated list.
#[derive(Debug)]
struct Cache<R, T> {
    by_id: HashMap<u32, T>,
    /// The number of cache misses so far.
    misses: usize,
    pages: Pager<R>,
}

impl<R: PagedRequest<Item = T>, T: Clone> Cache<R, T> {
    fn new(pages: Pager<R>) -> Self {
        Self { by_id: HashMap::new(), misses: 0, pages }
    }

    /// Returns a cached entry. After `SINGLE_LOOKUPS_MAX` misses, each miss also loads the next page of the list. Paging
    /// saves thousands of calls when many entries are needed, and individual lookups avoid loading the whole list when
    /// few are needed.
    async fn get(&mut self, id: u32, id_of: fn(&T) -> u32) -> Result<Option<T>, ClientError> {
        if !self.by_id.contains_key(&id) {
            self.misses += 1;
            if self.misses > SINGLE_LOOKUPS_MAX
                && let Some(mut page) = self.pages.next().await?
            {
                self.by_id.extend(R::items_mut(&mut page).drain(..).map(|entry| (id_of(&entry), entry)));
            }
        }
        Ok(self.by_id.get(&id).cloned())
    }
}

/// The accounts that have been looked up.
#[derive(Debug, Default)]
struct AccountCache {
    /// Numbers, by name as it was given. The ledger may store the name in another Unicode normalization form.
    numbers: HashMap<String, u64>,
    /// Names, by number. A name is empty if the account has none, or if the caller may not read the account.
    names: HashMap<u64, String>,
}

/// A caching resolver for the names and ids of accounts, assets, markets, plants, plans and principals. Unless noted
/// otherwise, its methods return a [`LookupError`] if nothing matches or a request fails.
#[derive(Debug)]
pub struct Names {
    pub(crate) client: Client,
    accounts: AccountCache,
    assets: Cache<api::ListAssetsRequest, api::Asset>,
    markets: Cache<api::ListMarketsRequest, api::Market>,
    plants: Vec<api::Plant>,
    /// All principals, once loaded.
    principals: Option<Vec<api::Principal>>,
    /// The caller's identity and roles, once loaded.
    caller: Option<api::GetCallerResponse>,
}

const ALL_ASSETS: api::ListAssetsRequest = api::ListAssetsRequest { page: None, consistency: STALE };
const ALL_MARKETS: api::ListMarketsRequest = api::ListMarketsRequest { page: None, consistency: STALE };

fn is_not_found(error: &ClientError) -> bool {
    matches!(error, ClientError::Refused(refusal) if refusal.code == Code::NotFound)
}

impl Names {
    /// Creates a resolver with an empty cache.
    pub fn new(client: Client) -> Self {
        Self {
            accounts: AccountCache::default(),
            assets: Cache::new(client.pages(ALL_ASSETS)),
            markets: Cache::new(client.pages(ALL_MARKETS)),
            client,
            plants: Vec::new(),
            principals: None,
            caller: None,
        }
    }

    /// Returns the caller's identity and roles as of the first call. Check them before an optional lookup, because a
    /// denied request is recorded in the audit trail.
    pub async fn caller(&mut self) -> Result<&api::GetCallerResponse, LookupError> {
        let caller = match self.caller.take() {
            Some(caller) => caller,
            None => self.client.call(&api::GetCallerRequest {}).await?,
        };
        Ok(self.caller.insert(caller))
    }

    /// Fetches the current item definition of an asset.
    pub async fn item(&self, asset_id: u32) -> Result<api::Item, LookupError> {
        let response = self.client.get_item(api::GetItemRequest { asset_id, consistency: None }).await?;
        response.item.ok_or_else(|| missing("item"))
    }

    /// Returns the units needed to parse `texts` as quantities of `asset`. The item is fetched only if one of the texts
    /// has a unit.
    pub async fn units_for(
        &self,
        texts: impl IntoIterator<Item = &str>,
        asset: &api::Asset,
    ) -> Result<api::Units, LookupError> {
        if texts.into_iter().all(|text| units::split(text).is_none()) {
            return Ok(api::Units::default());
        }
        Ok(self.item(asset.asset_id).await?.details.and_then(|details| details.units).unwrap_or_default())
    }

    /// Returns the currency in which an item is costed.
    pub async fn currency_of(&mut self, asset_id: u32) -> Result<api::Asset, LookupError> {
        let currency = self.item(asset_id).await?.currency_asset_id;
        self.asset_by_id(currency).await
    }

    /// Returns every principal that has ever had a role. A caller without permission to list them gets only itself.
    pub async fn principals(&mut self) -> Result<&[api::Principal], LookupError> {
        if self.principals.is_none() {
            let caller = self.caller().await?;
            self.principals = Some(if caller.may(api::Role::Administrator, Over::Everything(true)) {
                self.client.list(api::ListPrincipalsRequest::default()).await?
            } else {
                let name = caller.principal.clone();
                vec![api::Principal { principal_id: caller.principal_id, name, ..api::Principal::default() }]
            });
        }
        Ok(self.principals.as_deref().unwrap_or_default())
    }

    /// Returns a principal's name, or `principal ID` if the caller cannot see it. Returns an empty string for id 0.
    pub async fn principal_name(&mut self, id: u32) -> String {
        if id == 0 {
            return String::new();
        }
        let known = self.principals().await.unwrap_or_default().iter().find(|known| known.principal_id == id);
        known.map_or_else(|| format!("principal {id}"), |known| known.name.clone())
    }

    /// Returns the market with this symbol or id.
    pub async fn market(&mut self, key: &str) -> Result<Market, LookupError> {
        let market = self.get_market(key, None).await?.market.ok_or_else(|| missing("market"))?;
        self.markets.by_id.insert(market.market_id, market.clone());
        self.with_assets(market).await
    }

    /// Like [`Self::market`], but returns the node's whole response.
    pub async fn get_market(
        &self,
        key: &str,
        consistency: Option<api::Consistency>,
    ) -> Result<api::GetMarketResponse, LookupError> {
        use api::get_market_request::Key;
        let request = |key| api::GetMarketRequest { key: Some(key), consistency };
        match self.by_name_or_id(key, |symbol| request(Key::Symbol(symbol)), |id| request(Key::MarketId(id))).await {
            Err(error) if NameOrId::new(key).name.is_some() && is_not_found(&error) => {
                Err(self.with_suggestions(&error, key, ALL_MARKETS, |market| market.symbol).await?)
            }
            response => Ok(response?),
        }
    }

    /// Looks up `key` as a name, and as an id only if nothing has that name.
    async fn by_name_or_id<R: ApiRequest + UnaryRequest>(
        &self,
        key: &str,
        by_name: impl Fn(String) -> R,
        by_id: impl Fn(u32) -> R,
    ) -> Result<R::Response, ClientError> {
        let key = NameOrId::new(key);
        if let Some(name) = key.name {
            let response = self.client.call(&by_name(name.to_owned())).await;
            if key.short_id().is_none() || !response.as_ref().is_err_and(is_not_found) {
                return response;
            }
        }
        self.client.call(&by_id(key.short_id().unwrap_or_default())).await
    }

    /// Returns the market with this id.
    pub async fn market_by_id(&mut self, id: u32) -> Result<Market, LookupError> {
        use api::get_market_request::Key;
        let market = match self.markets.get(id, |market| market.market_id).await? {
            Some(market) => market,
            None => {
                let request = api::GetMarketRequest { key: Some(Key::MarketId(id)), consistency: None };
                self.client.get_market(request).await?.market.ok_or_else(|| missing("market"))?
            }
        };
        self.markets.by_id.insert(id, market.clone());
        self.with_assets(market).await
    }

    /// Returns the plant with this name or id.
    pub async fn plant(&mut self, key: &str) -> Result<api::Plant, LookupError> {
        let named = NameOrId::new(key);
        let find = |plants: &[api::Plant]| {
            let by_name = plants.iter().find(|plant| named.name == Some(&plant.name));
            by_name.or_else(|| plants.iter().find(|plant| named.short_id() == Some(plant.plant_id))).cloned()
        };
        // Reload the plants unless the key matches a cached name. A match by id is not enough, because a new plant may
        // have that number as its name, and names take precedence.
        if self.plants.iter().all(|plant| named.name != Some(&plant.name)) {
            self.plants = self.all_plants().await?;
        }
        let names = self.plants.iter().map(|plant| plant.name.clone());
        find(&self.plants).ok_or_else(|| not_found(format!("no such plant: {key}"), key, names))
    }

    /// Returns the plant with this id.
    pub async fn plant_by_id(&mut self, id: u32) -> Result<api::Plant, LookupError> {
        if self.plants.iter().all(|plant| plant.plant_id != id) {
            self.plants = self.all_plants().await?;
        }
        let found = self.plants.iter().find(|plant| plant.plant_id == id).cloned();
        found.ok_or_else(|| LookupError::NotFound { message: format!("no such plant: {id}"), suggestions: Vec::new() })
    }

    /// Returns a plant's name, or `None` if the caller may not read the plant or the lookup fails.
    pub async fn plant_name(&mut self, id: u32) -> Option<String> {
        if !self.caller().await.ok()?.reads(Over::PlantId(id)) {
            return None;
        }
        self.plant_by_id(id).await.ok().map(|plant| plant.name)
    }

    /// Returns every plant that the caller may read.
    pub async fn all_plants(&self) -> Result<Vec<api::Plant>, LookupError> {
        Ok(self.client.list(api::ListPlantsRequest::default()).await?)
    }

    /// Returns the plan with this id, or the only open plan with this name.
    pub async fn plan(&mut self, key: &str) -> Result<api::ProductionPlan, LookupError> {
        match self.plan_named(key).await? {
            Ok(plan) => Ok(plan),
            Err(plan_id) => {
                let response = self.client.get_plan(api::GetPlanRequest { plan_id, consistency: None }).await?;
                response.plan.ok_or_else(|| missing("plan"))
            }
        }
    }

    /// Returns the id of the plan with this name or id. A closed plan can be given only by id. The id is not checked
    /// for existence.
    pub async fn plan_id(&mut self, key: &str) -> Result<u64, LookupError> {
        Ok(self.plan_named(key).await?.map_or_else(|id| id, |plan| plan.plan_id))
    }

    /// Returns `Ok(plan)` if `key` is the name of an open plan, or `Err(id)` if it is an id.
    async fn plan_named(&mut self, key: &str) -> Result<Result<api::ProductionPlan, u64>, LookupError> {
        let NameOrId { name: Some(name), id } = NameOrId::new(key) else {
            return Ok(Err(NameOrId::new(key).id.unwrap_or_default()));
        };
        let open = self.plans(0).await?;
        let mut named: Vec<_> = open.iter().filter(|plan| plan.name == name).collect();
        match (named.pop(), id) {
            (Some(plan), _) if named.is_empty() => Ok(Ok(plan.clone())),
            (Some(plan), _) => {
                let ids = named.into_iter().chain([plan]).map(|plan| plan.plan_id).collect();
                Err(LookupError::AmbiguousPlan { name: name.to_owned(), ids })
            }
            (None, Some(id)) => Ok(Err(id)),
            (None, None) => {
                let names = open.into_iter().map(|plan| plan.name);
                Err(not_found(format!("no such open plan: {name}"), name, names))
            }
        }
    }

    /// Returns the open plans of a plant, or of all plants if `plant_id` is 0.
    pub async fn plans(&self, plant_id: u32) -> Result<Vec<api::ProductionPlan>, LookupError> {
        Ok(self.client.list(api::ListPlansRequest { plant_id, page: None, consistency: None }).await?)
    }

    /// Returns the error for the unknown name `key`, with similar names from the first pages of a list.
    async fn with_suggestions<R: PagedRequest>(
        &self,
        error: &ClientError,
        key: &str,
        list: R,
        name_of: fn(R::Item) -> String,
    ) -> Result<LookupError, ClientError> {
        let mut pages = self.client.pages(list);
        let mut names = Vec::new();
        for _ in 0..PAGES_SEARCHED {
            let Some(mut page) = pages.next().await? else { break };
            names.extend(R::items_mut(&mut page).drain(..).map(name_of));
        }
        Ok(not_found(error.to_string(), key, names.into_iter()))
    }

    /// Looks up a market's base and quote assets.
    pub async fn with_assets(&mut self, market: api::Market) -> Result<Market, LookupError> {
        let base = self.asset_by_id(market.base_asset_id).await?;
        let quote = self.asset_by_id(market.quote_asset_id).await?;
        Ok(Market { market, base, quote })
    }
}

fn missing(what: &str) -> LookupError {
    ClientError::Protocol(format!("the response has no {what}")).into()
}

/// A market with its base and quote assets, whose scales are needed to format and parse its numbers.
#[derive(Debug, Clone)]
pub struct Market {
    /// The market.
    pub market: api::Market,
    /// The traded asset.
    pub base: api::Asset,
    /// The asset in which prices are quoted.
    pub quote: api::Asset,
}

impl Market {
    /// Returns `delisted` or `suspended` if that is why the market does not trade.
    pub fn status(&self) -> Option<&'static str> {
        self.market.delisted.then_some("delisted").or(self.market.suspended.then_some("suspended"))
    }

    /// Returns the number of decimal places of the market's prices.
    pub const fn price_scale(&self) -> u32 {
        self.quote.scale + self.market.price_decimals
    }

    /// Formats the price of one whole base unit.
    pub fn price(&self, price: u64) -> String {
        amounts::format(price, self.price_scale())
    }

    /// Formats a quantity of the base asset.
    pub fn quantity(&self, quantity: u64) -> String {
        amounts::format(quantity, self.base.scale)
    }

    /// Formats an amount of the quote asset, such as a notional or a fee.
    pub fn money(&self, number: impl Into<i128>) -> String {
        amounts::format(number, self.quote.scale)
    }
}

/// Builds the error for an unknown name, with similar `names` as suggestions.
fn not_found(message: String, key: &str, names: impl Iterator<Item = String>) -> LookupError {
    LookupError::NotFound { message, suggestions: similar(key, names) }
}

fn did_you_mean(names: &[String]) -> String {
    if names.is_empty() { String::new() } else { format!("; did you mean {}?", names.join(" or ")) }
}

/// Returns a hint on how to make a number unambiguous with `id:` or `part:`, or an empty string if `text` is not a
/// number.
fn prefix_hint(text: &str) -> String {
    if text.parse::<u32>().is_ok() { format!("; or write {ID_PREFIX}{text} or part:{text}") } else { String::new() }
}

fn id_list(ids: &[u64]) -> String {
    ids.iter().map(|id| format!("{ID_PREFIX}{id}")).collect::<Vec<_>>().join(", ")
}

/// Returns up to 3 names that equal `key` when case and punctuation are ignored, or else that start with it.
pub fn similar(key: &str, names: impl Iterator<Item = String>) -> Vec<String> {
    let letters = |text: &str| -> String {
        let letters = text.chars().filter(char::is_ascii_alphanumeric);
        letters.map(|letter| letter.to_ascii_uppercase()).collect()
    };
    let wanted = letters(key);
    if wanted.is_empty() {
        return Vec::new();
    }
    let (mut same, mut longer) = (Vec::new(), Vec::new());
    for name in names {
        let letters = letters(&name);
        let list = if letters == wanted { &mut same } else { &mut longer };
        // Several plans can have the same name.
        if letters.starts_with(&wanted) && !list.contains(&name) {
            list.push(name);
        }
    }
    let mut similar = if same.is_empty() { longer } else { same };
    similar.truncate(SUGGESTIONS_MAX);
    similar
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_also_a_name_unless_prefixed_with_id() {
        assert_eq!(NameOrId::new("7203"), NameOrId { name: Some("7203"), id: Some(7_203) });
        assert_eq!(NameOrId::new(" id:7203"), NameOrId { name: None, id: Some(7_203) });
        assert_eq!(NameOrId::new("USD "), NameOrId { name: Some("USD"), id: None });
        assert_eq!(NameOrId::new("id:x"), NameOrId { name: Some("id:x"), id: None });
        assert_eq!(NameOrId::new("24059601000").short_id(), None, "no asset has such an id");
    }

    #[test]
    fn suggestions_ignore_case_and_punctuation_or_match_a_prefix() {
        let markets = ["AAPL/USD", "AAPL/EUR", "AMZN/USD", "BTC/USD", "AAPL/USD"];
        let suggest = |key| similar(key, markets.iter().map(ToString::to_string));
        assert_eq!(suggest("aapl/usd"), ["AAPL/USD"]);
        assert_eq!(suggest("AAPL-USD"), ["AAPL/USD"]);
        assert_eq!(suggest("aapl"), ["AAPL/USD", "AAPL/EUR"]);
        assert!(suggest("XYZ").is_empty() && suggest("/").is_empty());
    }
}
