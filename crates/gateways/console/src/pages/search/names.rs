//! Search by name: assets, markets, plants, plans and lots. Similar names are found by the rule that `ctl` uses.

use std::collections::{BTreeSet, HashSet};

use counterfoil_client::names::similar;
use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use pb::list_lots_request::Of;
use tonic::Status;

use super::look_up::{list, look_up};
use crate::api::client::ApiClient;
use crate::api::viewer::Viewer;
use crate::http::query::in_path;

/// The API's maximum page size.
const PAGE_SIZE: u32 = 1_000;
/// The maximum number of results of one kind. Plans and lots can share a name.
const RESULTS_MAX: usize = 20;
/// The request limit of a lot search. It applies separately to requests for the plants' stock and to requests for the
/// lots in that stock.
const STOCK_REQUESTS_MAX: usize = 200;

/// The results of a search.
#[derive(Debug, Default)]
pub struct Results {
    /// The objects whose id or name is the search term.
    pub exact: Vec<Html>,
    /// The objects with a similar name.
    pub similar: Vec<Html>,
}

/// An object that has a name.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Candidate<Id> {
    pub name: String,
    pub id: Id,
}

/// Returns the candidates named `term` or, if there are none, those with a similar name.
fn select<Id: Ord>(term: &str, candidates: impl IntoIterator<Item = Candidate<Id>>) -> Vec<Candidate<Id>> {
    let candidates: BTreeSet<_> = candidates.into_iter().collect();
    let names = if candidates.iter().any(|candidate| candidate.name == term) {
        vec![term.to_owned()]
    } else {
        similar(term, candidates.iter().map(|candidate| candidate.name.clone()))
    };
    candidates.into_iter().filter(|candidate| names.contains(&candidate.name)).take(RESULTS_MAX).collect()
}

impl Results {
    fn push(&mut self, is_exact: bool, result: Html) {
        if is_exact { self.exact.push(result) } else { self.similar.push(result) }
    }

    /// Adds the candidates that match `term`, as links to `path/ID`.
    pub fn add(&mut self, term: &str, kind: &str, path: &str, candidates: Vec<Candidate<u64>>) {
        for Candidate { name, id } in select(term, candidates) {
            let result = html! {
                (kind) " "
                a href=(format!("{path}/{id}")) { (name) }
            };
            self.push(name == term, result);
        }
    }
}

/// Adds the objects whose name is `term` or is similar to it.
pub async fn find(client: &ApiClient, viewer: &Viewer, term: &str, results: &mut Results) -> Result<(), Status> {
    let consistency = client.read_consistency();

    // An exact name is also looked up directly, because a list is read only up to a limit.
    let key = Some(pb::get_market_request::Key::Symbol(term.to_owned()));
    let markets = match look_up(client, pb::GetMarketRequest { key, consistency }).await?.and_then(|it| it.market) {
        Some(market) => vec![market],
        None => list(client, pb::ListMarketsRequest { page: None, consistency }, usize::MAX).await?,
    };
    let markets = markets.into_iter().map(|it| Candidate { name: it.symbol, id: it.market_id.into() });
    results.add(term, "Market", "/markets", markets.collect());

    let key = Some(pb::get_asset_request::Key::Code(term.to_owned()));
    let assets = match look_up(client, pb::GetAssetRequest { key, consistency }).await?.and_then(|it| it.asset) {
        Some(asset) => vec![asset],
        None => list(client, pb::ListAssetsRequest { page: None, consistency }, usize::MAX).await?,
    };
    let assets = assets.into_iter().map(|it| Candidate { name: it.code, id: it.asset_id.into() });
    let assets = select(term, assets);
    let listed: Vec<u64> = assets.iter().map(|it| it.id).collect();
    results.add(term, "Asset", "/items", assets);

    if !viewer.reads_any_plant() {
        return Ok(());
    }
    items(client, term, &listed, results).await?;
    let plants = list(client, pb::ListPlantsRequest { page: None, consistency }, usize::MAX).await?;
    let names = plants.iter().map(|it| Candidate { name: it.name.clone(), id: it.plant_id.into() });
    results.add(term, "Plant", "/plants", names.collect());

    let plans = list(client, pb::ListPlansRequest { plant_id: 0, page: None, consistency }, usize::MAX).await?;
    let plans = plans.into_iter().map(|it| Candidate { name: it.name, id: it.plan_id });
    results.add(term, "Plan", "/plans", plans.collect());

    let lots = select(term, lots(client, viewer, term, &plants).await?);
    let assets = client.assets(lots.iter().map(|lot| lot.id).collect::<Vec<_>>()).await?;
    for Candidate { name, id } in lots {
        let result = html! {
            "Lot "
            a href=(format!("/lots/{id}/{}", in_path(&name))) { (name) }
            " of "
            a href=(format!("/items/{id}")) { (assets.code(id)) }
        };
        results.push(name == term, result);
    }
    Ok(())
}

/// Adds the items whose part number, supplier's code or name equals `term`. If there are none, adds the items in which
/// one of these contains `term`. The assets in `listed` are already among the results.
async fn items(client: &ApiClient, term: &str, listed: &[u64], results: &mut Results) -> Result<(), Status> {
    for partial in [false, true] {
        let page = Some(pb::Page { size: RESULTS_MAX as u32, ..pb::Page::default() });
        let request =
            pb::FindItemsRequest { text: term.to_owned(), partial, page, consistency: client.read_consistency() };
        let items = list(client, request, RESULTS_MAX).await?;
        let assets = client.assets(items.iter().map(|item| item.asset_id).collect::<Vec<_>>()).await?;
        for item in items.iter().filter(|item| !listed.contains(&item.asset_id.into())) {
            let result = html! {
                "Item "
                a href=(format!("/items/{}", item.asset_id)) { (assets.code(item.asset_id)) }
                @if let Some(details) = &item.details { " " (details.part_number) " " (details.name) }
            };
            results.push(!partial, result);
        }
        if !items.is_empty() {
            break;
        }
    }
    Ok(())
}

/// Returns the lots that may match `term`, each with the id of its item.
///
/// The API lists lots only by number or by account. A user who may read everything therefore finds a lot in any account
/// if the lot's number is `term`, as entered or in upper or lower case. Other lots are found only in the plants' stock.
async fn lots(
    client: &ApiClient,
    viewer: &Viewer,
    term: &str,
    plants: &[pb::Plant],
) -> Result<Vec<Candidate<u32>>, Status> {
    let consistency = client.read_consistency();
    let first_page = |size| Some(pb::Page { size, ..pb::Page::default() });
    let items = look_up(client, pb::ListItemsRequest { page: first_page(PAGE_SIZE), consistency }).await?;
    let tracked: HashSet<u32> =
        items.unwrap_or_default().items.iter().filter(|item| item.lot_tracked).map(|item| item.asset_id).collect();
    if tracked.is_empty() {
        return Ok(Vec::new());
    }
    let mut queries = Vec::new();
    if viewer.reads_all() {
        for number in BTreeSet::from([term.to_owned(), term.to_uppercase(), term.to_lowercase()]) {
            queries.extend(tracked.iter().map(|asset_id| (*asset_id, Of::Lot(number.clone()), 1)));
        }
    }
    let mut holdings = Vec::new();
    for plant in plants.iter().take(STOCK_REQUESTS_MAX) {
        let (plant_id, page) = (plant.plant_id, first_page(PAGE_SIZE));
        let request = pb::ListStockRequest { plant_id, page, consistency, ..Default::default() };
        for level in look_up(client, request).await?.unwrap_or_default().stock {
            let stocked = level.locations.iter().filter(|it| it.on_hand > 0 && tracked.contains(&level.asset_id));
            holdings.extend(stocked.map(|it| (level.asset_id, Of::AccountId(it.location_id), PAGE_SIZE)));
        }
        holdings.truncate(STOCK_REQUESTS_MAX);
    }
    queries.append(&mut holdings);
    let mut candidates = Vec::new();
    for (asset_id, of, size) in queries {
        let request = pb::ListLotsRequest { asset_id, of: Some(of), page: first_page(size), consistency };
        let lots = look_up(client, request).await?.unwrap_or_default().lots;
        candidates.extend(lots.into_iter().map(|lot| Candidate { name: lot.lot, id: asset_id }));
    }
    Ok(candidates)
}
