//! Assets, markets, plants and plans by the names that people use, and numbers by their scale.
//!
//! A name may be a number: shares are listed as `7203`, parts are called `24059601`. So a number is a name first, and an
//! id only where nothing has that name; `id:7203` is the id whatever there is. What the program looks up itself it
//! knows by id, and never asks by name.

use std::collections::HashMap;

use tonic::Code;

use super::CliError;
use super::numbers::plain;
use super::table::amount;
use crate::client::{Client, ClientError, api};
use crate::core::decimal::{self, DecimalError};

/// What says on the command line that an id follows.
const ID_PREFIX: &str = "id:";
/// How many things are asked for one by one before whole pages of them are.
const ASKED_SINGLY: usize = 8;
/// Entries of a page, the most that the API gives.
const PAGE_SIZE: u32 = 1_000;
/// Pages that are looked through for what may have been meant.
const PAGES_SEARCHED: usize = 10;
/// How many names are proposed.
const PROPOSED_MAX: usize = 3;

/// What a text of the command line can name: something by its name, something by its id, or either.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Named<'a> {
    /// The name, unless it says that it is an id.
    pub name: Option<&'a str>,
    /// The id, if it can be one.
    pub id: Option<u64>,
}

impl<'a> Named<'a> {
    /// What `text` can name.
    pub fn new(text: &'a str) -> Self {
        let text = text.trim();
        match text.strip_prefix(ID_PREFIX).and_then(|id| id.parse().ok()) {
            Some(id) => Self { name: None, id: Some(id) },
            None => Self { name: Some(text), id: text.parse().ok() },
        }
    }

    /// The id, if it can be one of 32 bits that something has.
    fn short_id(self) -> Option<u32> {
        self.id.and_then(|id| u32::try_from(id).ok()).filter(|&id| id > 0)
    }
}

/// What is known of a list: its entries by id, and from where on they were not looked at.
#[derive(Debug)]
struct Known<T> {
    by_id: HashMap<u32, T>,
    /// Entries that were asked for one by one.
    singly: usize,
    /// The token of the next page; `None` when all were seen.
    next_page: Option<String>,
}

impl<T> Known<T> {
    fn new() -> Self {
        Self { by_id: HashMap::new(), singly: 0, next_page: Some(String::new()) }
    }

    /// The page to look at before one more is asked for by itself. A table of thousands would be as many calls; one
    /// of a few rows need not see all that there is.
    fn page(&mut self) -> Option<api::Page> {
        self.singly += 1;
        let token = self.next_page.as_ref().filter(|_| self.singly > ASKED_SINGLY)?.clone();
        Some(api::Page { size: PAGE_SIZE, token, descending: false })
    }

    fn add(&mut self, entries: impl IntoIterator<Item = (u32, T)>, next_page: String) {
        self.by_id.extend(entries);
        self.next_page = Some(next_page).filter(|token| !token.is_empty());
    }
}

/// What is known of the cluster's assets, markets and plants; asks for what it does not know.
#[derive(Debug)]
pub struct Names {
    client: Client,
    assets: Known<api::Asset>,
    markets: Known<api::Market>,
    plants: Vec<api::Plant>,
    /// Who may do what, once it was asked for.
    principals: Option<Vec<api::Principal>>,
}

/// Good for what never changes once it is there, and is needed by its id: whatever node has it says the same.
const STALE: Option<api::Consistency> = Some(api::Consistency { level: Some(api::consistency::Level::Stale(true)) });

fn is_not_found(error: &ClientError) -> bool {
    matches!(error, ClientError::Refused(refusal) if refusal.code == Code::NotFound)
}

impl Names {
    /// Knows nothing yet.
    pub fn new(client: Client) -> Self {
        Self { client, assets: Known::new(), markets: Known::new(), plants: Vec::new(), principals: None }
    }

    /// The asset that `key` names, by code or by id.
    pub async fn asset(&mut self, key: &str) -> Result<api::Asset, CliError> {
        let code = Named::new(key).name;
        if let Some(asset) = self.assets.by_id.values().find(|asset| code == Some(&asset.code)) {
            return Ok(asset.clone());
        }
        let asset = self.get_asset(key, None).await?.asset.ok_or_else(|| missing("asset"))?;
        self.assets.by_id.insert(asset.asset_id, asset.clone());
        Ok(asset)
    }

    /// As [`Self::asset`], with the node's answer.
    pub async fn get_asset(
        &self,
        key: &str,
        consistency: Option<api::Consistency>,
    ) -> Result<api::GetAssetResponse, CliError> {
        use api::get_asset_request::Key;
        let named = Named::new(key);
        let ask = async |key| self.client.get_asset(api::GetAssetRequest { key: Some(key), consistency }).await;
        let mut answer = match named.name {
            Some(code) => ask(Key::Code(code.to_owned())).await,
            None => ask(Key::AssetId(named.short_id().unwrap_or_default())).await,
        };
        if let (Some(_), Some(id), true) = (named.name, named.short_id(), answer.as_ref().is_err_and(is_not_found)) {
            answer = ask(Key::AssetId(id)).await;
        }
        match answer {
            Err(error) if named.name.is_some() && is_not_found(&error) => {
                let codes = self.every_asset().await?.into_iter().map(|asset| asset.code);
                Err(unknown(&error, key, codes))
            }
            answer => Ok(answer?),
        }
    }

    /// The first thousands of assets.
    async fn every_asset(&self) -> Result<Vec<api::Asset>, CliError> {
        let (mut assets, mut token) = (Vec::new(), String::new());
        for _ in 0..PAGES_SEARCHED {
            let page = Some(api::Page { size: PAGE_SIZE, token, descending: false });
            let mut answer = self.client.list_assets(api::ListAssetsRequest { page, consistency: STALE }).await?;
            assets.append(&mut answer.assets);
            token = answer.next_page_token;
            if token.is_empty() {
                break;
            }
        }
        Ok(assets)
    }

    /// The asset with this id.
    pub async fn asset_by_id(&mut self, id: u32) -> Result<api::Asset, CliError> {
        use api::get_asset_request::Key;
        if let Some(asset) = self.assets.by_id.get(&id) {
            return Ok(asset.clone());
        }
        if let Some(page) = self.assets.page() {
            let request = api::ListAssetsRequest { page: Some(page), consistency: STALE };
            let answer = self.client.list_assets(request).await?;
            self.assets.add(answer.assets.into_iter().map(|asset| (asset.asset_id, asset)), answer.next_page_token);
            if let Some(asset) = self.assets.by_id.get(&id) {
                return Ok(asset.clone());
            }
        }
        let request = |consistency| api::GetAssetRequest { key: Some(Key::AssetId(id)), consistency };
        let mut answer = self.client.get_asset(request(STALE)).await;
        if answer.as_ref().is_err_and(is_not_found) {
            answer = self.client.get_asset(request(None)).await;
        }
        let asset = answer?.asset.ok_or_else(|| missing("asset"))?;
        self.assets.by_id.insert(id, asset.clone());
        Ok(asset)
    }

    /// The item of an asset, as it is now.
    pub async fn item(&self, asset_id: u32) -> Result<api::Item, CliError> {
        let answer = self.client.get_item(api::GetItemRequest { asset_id, consistency: None }).await?;
        answer.item.ok_or_else(|| missing("item"))
    }

    /// What an item's costs are counted in.
    pub async fn currency_of(&mut self, asset_id: u32) -> Result<api::Asset, CliError> {
        let currency = self.item(asset_id).await?.currency_asset_id;
        self.asset_by_id(currency).await
    }

    /// Everybody who ever had a role; nobody for who may not see them.
    pub async fn principals(&mut self) -> Result<&[api::Principal], CliError> {
        let mut token = self.principals.is_none().then(String::new);
        while let Some(next) = token.take() {
            let page = Some(api::Page { size: PAGE_SIZE, token: next, descending: false });
            let known = self.principals.get_or_insert_default();
            match self.client.list_principals(api::ListPrincipalsRequest { page }).await {
                Ok(mut answer) => {
                    known.append(&mut answer.principals);
                    token = Some(answer.next_page_token).filter(|token| !token.is_empty());
                }
                // Nodes of the first release know none.
                Err(ClientError::Refused(refusal))
                    if [Code::PermissionDenied, Code::Unimplemented].contains(&refusal.code) =>
                {
                    // Everybody may know who they are themselves.
                    if let Ok(api::GetCallerResponse { principal: name, principal_id, .. }) =
                        self.client.get_caller(api::GetCallerRequest {}).await
                    {
                        known.push(api::Principal { principal_id, name, ..api::Principal::default() });
                    }
                }
                Err(error) => return Err(error.into()),
            }
        }
        Ok(self.principals.as_deref().unwrap_or_default())
    }

    /// What somebody is called, as far as one may know; empty for nobody in particular.
    pub async fn principal_name(&mut self, id: u32) -> String {
        if id == 0 {
            return String::new();
        }
        let known = self.principals().await.unwrap_or_default().iter().find(|known| known.principal_id == id);
        known.map_or_else(|| format!("principal {id}"), |known| known.name.clone())
    }

    /// The market that `key` names, by symbol or by id.
    pub async fn market(&mut self, key: &str) -> Result<Market, CliError> {
        let market = self.get_market(key, None).await?.market.ok_or_else(|| missing("market"))?;
        self.markets.by_id.insert(market.market_id, market.clone());
        self.described(market).await
    }

    /// As [`Self::market`], with the node's answer.
    pub async fn get_market(
        &self,
        key: &str,
        consistency: Option<api::Consistency>,
    ) -> Result<api::GetMarketResponse, CliError> {
        use api::get_market_request::Key;
        let named = Named::new(key);
        let ask = async |key| self.client.get_market(api::GetMarketRequest { key: Some(key), consistency }).await;
        let mut answer = match named.name {
            Some(symbol) => ask(Key::Symbol(symbol.to_owned())).await,
            None => ask(Key::MarketId(named.short_id().unwrap_or_default())).await,
        };
        if let (Some(_), Some(id), true) = (named.name, named.short_id(), answer.as_ref().is_err_and(is_not_found)) {
            answer = ask(Key::MarketId(id)).await;
        }
        match answer {
            Err(error) if named.name.is_some() && is_not_found(&error) => {
                let page = Some(api::Page { size: PAGE_SIZE, ..api::Page::default() });
                let markets = self.client.list_markets(api::ListMarketsRequest { page, consistency: STALE }).await?;
                Err(unknown(&error, key, markets.markets.into_iter().map(|market| market.symbol)))
            }
            answer => Ok(answer?),
        }
    }

    /// The market with this id.
    pub async fn market_by_id(&mut self, id: u32) -> Result<Market, CliError> {
        use api::get_market_request::Key;
        if !self.markets.by_id.contains_key(&id)
            && let Some(page) = self.markets.page()
        {
            let request = api::ListMarketsRequest { page: Some(page), consistency: STALE };
            let answer = self.client.list_markets(request).await?;
            let markets = answer.markets.into_iter().map(|market| (market.market_id, market));
            self.markets.add(markets, answer.next_page_token);
        }
        let market = match self.markets.by_id.get(&id) {
            Some(market) => market.clone(),
            None => {
                let request = api::GetMarketRequest { key: Some(Key::MarketId(id)), consistency: None };
                self.client.get_market(request).await?.market.ok_or_else(|| missing("market"))?
            }
        };
        self.markets.by_id.insert(id, market.clone());
        self.described(market).await
    }

    /// The plant that `key` names, by name or by id.
    pub async fn plant(&mut self, key: &str) -> Result<api::Plant, CliError> {
        let named = Named::new(key);
        let find = |plants: &[api::Plant]| {
            let by_name = plants.iter().find(|plant| named.name == Some(&plant.name));
            by_name.or_else(|| plants.iter().find(|plant| named.short_id() == Some(plant.plant_id))).cloned()
        };
        // A plant that is not known yet may have as its name what is another one's id.
        if self.plants.iter().all(|plant| named.name != Some(&plant.name)) {
            self.plants = self.all_plants().await?;
        }
        let names = self.plants.iter().map(|plant| plant.name.clone());
        find(&self.plants)
            .ok_or_else(|| CliError::Check(format!("there is no plant {key}{}", proposal(&similar(key, names)))))
    }

    /// The plant with this id.
    pub async fn plant_by_id(&mut self, id: u32) -> Result<api::Plant, CliError> {
        if self.plants.iter().all(|plant| plant.plant_id != id) {
            self.plants = self.all_plants().await?;
        }
        let found = self.plants.iter().find(|plant| plant.plant_id == id).cloned();
        found.ok_or_else(|| CliError::Check(format!("there is no plant {id}")))
    }

    async fn all_plants(&self) -> Result<Vec<api::Plant>, CliError> {
        let mut plants = Vec::new();
        let mut token = String::new();
        loop {
            let page = Some(api::Page { token, size: PAGE_SIZE, ..api::Page::default() });
            let mut answer = self.client.list_plants(api::ListPlantsRequest { page, consistency: None }).await?;
            plants.append(&mut answer.plants);
            token = answer.next_page_token;
            if token.is_empty() {
                return Ok(plants);
            }
        }
    }

    /// The plan that `key` names, by name where one open plan alone has it, or by id.
    pub async fn plan(&mut self, key: &str) -> Result<api::ProductionPlan, CliError> {
        match self.plan_named(key).await? {
            Ok(plan) => Ok(plan),
            Err(plan_id) => {
                let answer = self.client.get_plan(api::GetPlanRequest { plan_id, consistency: None }).await?;
                answer.plan.ok_or_else(|| missing("plan"))
            }
        }
    }

    /// The id of the plan that `key` names. One that is closed has only its id, and nobody is asked for it.
    pub async fn plan_id(&mut self, key: &str) -> Result<u64, CliError> {
        Ok(self.plan_named(key).await?.map_or_else(|id| id, |plan| plan.plan_id))
    }

    /// The open plan that has this name, or else the id that it is.
    async fn plan_named(&mut self, key: &str) -> Result<Result<api::ProductionPlan, u64>, CliError> {
        let Named { name: Some(name), id } = Named::new(key) else {
            return Ok(Err(Named::new(key).id.unwrap_or_default()));
        };
        let open = self.plans(0).await?;
        let mut named: Vec<_> = open.iter().filter(|plan| plan.name == name).collect();
        match (named.pop(), id) {
            (Some(plan), _) if named.is_empty() => Ok(Ok(plan.clone())),
            (Some(plan), _) => {
                let ids = named.into_iter().chain([plan]).map(|plan| format!("{ID_PREFIX}{}", plan.plan_id));
                let ids = ids.collect::<Vec<_>>().join(", ");
                Err(CliError::Check(format!("several plans are named {name}: say which, of {ids}")))
            }
            (None, Some(id)) => Ok(Err(id)),
            (None, None) => {
                let names = open.into_iter().map(|plan| plan.name);
                Err(CliError::Check(format!("there is no open plan {name}{}", proposal(&similar(name, names)))))
            }
        }
    }

    /// The plans of a plant that are not closed; of every plant for 0.
    pub async fn plans(&self, plant_id: u32) -> Result<Vec<api::ProductionPlan>, CliError> {
        let mut plans = Vec::new();
        let mut token = String::new();
        loop {
            let page = Some(api::Page { token, size: PAGE_SIZE, ..api::Page::default() });
            let request = api::ListPlansRequest { plant_id, page, consistency: None };
            let mut answer = self.client.list_plans(request).await?;
            plans.append(&mut answer.plans);
            token = answer.next_page_token;
            if token.is_empty() {
                return Ok(plans);
            }
        }
    }

    /// A market with its two assets.
    pub async fn described(&mut self, market: api::Market) -> Result<Market, CliError> {
        let base = self.asset_by_id(market.base_asset_id).await?;
        let quote = self.asset_by_id(market.quote_asset_id).await?;
        Ok(Market { market, base, quote })
    }
}

fn missing(what: &str) -> CliError {
    ClientError::Protocol(format!("an answer without the {what}")).into()
}

/// A market with its two assets: enough to read and write its numbers.
#[derive(Debug, Clone)]
pub struct Market {
    /// The market.
    pub market: api::Market,
    /// What is traded.
    pub base: api::Asset,
    /// What it is traded for.
    pub quote: api::Asset,
}

impl Market {
    /// A price, which is in quote units for one whole base unit.
    pub fn price(&self, price: u64) -> String {
        amount(price, self.quote.scale)
    }

    /// A quantity of the base asset.
    pub fn quantity(&self, quantity: u64) -> String {
        amount(quantity, self.base.scale)
    }

    /// Money: a notional, a fee.
    pub fn money(&self, number: impl Into<i128>) -> String {
        amount(number, self.quote.scale)
    }

    /// A price from the command line.
    pub fn parse_price(&self, option: &'static str, text: &str) -> Result<u64, CliError> {
        positive(option, text, self.quote.scale)
    }

    /// A quantity from the command line.
    pub fn parse_quantity(&self, option: &'static str, text: &str) -> Result<u64, CliError> {
        positive(option, text, self.base.scale)
    }
}

/// The refusal of a name that nothing has, with what may have been meant.
fn unknown(refusal: &ClientError, key: &str, names: impl Iterator<Item = String>) -> CliError {
    CliError::Check(format!("{refusal}{}", proposal(&similar(key, names))))
}

fn proposal(names: &[String]) -> String {
    if names.is_empty() { String::new() } else { format!("; did you mean {}?", names.join(" or ")) }
}

/// The names that differ from `key` in case and signs alone; without any, those that begin with it.
fn similar(key: &str, names: impl Iterator<Item = String>) -> Vec<String> {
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
        // Several plans can have one name.
        if letters.starts_with(&wanted) && !list.contains(&name) {
            list.push(name);
        }
    }
    let mut similar = if same.is_empty() { longer } else { same };
    similar.truncate(PROPOSED_MAX);
    similar
}

/// A decimal from the command line, in the smallest unit of its scale.
pub fn parse(option: &'static str, text: &str, scale: u32) -> Result<u64, CliError> {
    let number = plain(text).map_err(|reason| CliError::Usage { option, reason })?;
    let scale = u8::try_from(scale).unwrap_or(u8::MAX);
    let refused = |source: DecimalError| CliError::Decimal { option, text: text.to_owned(), source };
    decimal::parse(&number, scale).map_err(refused)
}

/// As [`parse`], of what cannot be nothing. On the wire zero often means "all" or "as it is", which nobody
/// means who writes a 0.
pub fn positive(option: &'static str, text: &str, scale: u32) -> Result<u64, CliError> {
    above_zero(option, parse(option, text, scale)?)
}

/// Refuses nothing at all as the value of an option.
pub fn above_zero(option: &'static str, number: u64) -> Result<u64, CliError> {
    match number {
        0 => Err(CliError::Usage { option, reason: "must be above 0".to_owned() }),
        number => Ok(number),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_a_name_unless_it_says_that_it_is_an_id() {
        assert_eq!(Named::new("7203"), Named { name: Some("7203"), id: Some(7_203) });
        assert_eq!(Named::new(" id:7203"), Named { name: None, id: Some(7_203) });
        assert_eq!(Named::new("USD "), Named { name: Some("USD"), id: None });
        assert_eq!(Named::new("id:x"), Named { name: Some("id:x"), id: None });
        assert_eq!(Named::new("24059601000").short_id(), None, "no asset has such an id");
    }

    #[test]
    fn what_was_meant_differs_in_case_and_signs_or_goes_on() {
        let markets = ["AAPL/USD", "AAPL/EUR", "AMZN/USD", "BTC/USD", "AAPL/USD"];
        let meant = |key| similar(key, markets.iter().map(ToString::to_string));
        assert_eq!(meant("aapl/usd"), ["AAPL/USD"]);
        assert_eq!(meant("AAPL-USD"), ["AAPL/USD"]);
        assert_eq!(meant("aapl"), ["AAPL/USD", "AAPL/EUR"]);
        assert!(meant("XYZ").is_empty() && meant("/").is_empty());
    }

    #[test]
    fn numbers_are_read_as_people_write_them() {
        assert_eq!(parse("--limit", "187.230", 2).expect("a zero says nothing"), 18_723);
        assert_eq!(parse("--quantity", "1,000.50 ", 2).expect("thousands"), 100_050);
        for (text, told) in [("1,000", "--limit: \"1,000\" can mean"), ("187.301", "--limit \"187.301\": more than 2")]
        {
            let refused = parse("--limit", text, 2).expect_err(text);
            assert!(refused.to_string().starts_with(told) && refused.exit_code() == 2, "{refused}");
        }
    }

    #[test]
    fn a_zero_is_refused_by_the_name_of_its_option() {
        assert_eq!(positive("--amount", "1.20", 2).expect("a number"), 120);
        for zero in ["0", "0.00"] {
            let refused = positive("--amount", zero, 2).expect_err("nothing");
            assert_eq!((refused.to_string().as_str(), refused.exit_code()), ("--amount: must be above 0", 2));
        }
    }
}
