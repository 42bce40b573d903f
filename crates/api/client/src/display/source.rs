//! The lookups that displaying a message requires.

use counterfoil_proto::rpc::{ApiRequest, UnaryRequest};

use crate::{Client, api};

/// Names and scales never change, so any node that has them can respond, even without a quorum.
pub(crate) const STALE: Option<api::Consistency> =
    Some(api::Consistency { level: Some(api::consistency::Level::Stale(true)) });

/// A connection to the API for optional lookups.
pub trait Source: Sync {
    /// Returns the response to a query, or `None` if the query fails.
    fn read<R: ApiRequest + UnaryRequest>(&self, request: R) -> impl Future<Output = Option<R::Response>> + Send;
}

impl Source for Client {
    async fn read<R: ApiRequest + UnaryRequest>(&self, request: R) -> Option<R::Response> {
        self.call(&request).await.ok()
    }
}

/// Reads a value that never changes. A node that lags may not have it yet, so the second attempt is linearizable.
async fn read_fixed<R: ApiRequest + UnaryRequest>(
    source: &impl Source,
    request: impl Fn(Option<api::Consistency>) -> R,
) -> Option<R::Response> {
    match source.read(request(STALE)).await {
        None => source.read(request(None)).await,
        response => response,
    }
}

pub(super) async fn asset(source: &impl Source, id: u32) -> Option<api::Asset> {
    use api::get_asset_request::Key;
    read_fixed(source, |consistency| api::GetAssetRequest { key: Some(Key::AssetId(id)), consistency }).await?.asset
}

pub(super) async fn market(source: &impl Source, id: u32) -> Option<api::Market> {
    use api::get_market_request::Key;
    read_fixed(source, |consistency| api::GetMarketRequest { key: Some(Key::MarketId(id)), consistency }).await?.market
}

pub(super) async fn plant_name(source: &impl Source, plant_id: u32) -> Option<String> {
    if !caller(source).await.reads(api::right::Over::PlantId(plant_id)) {
        return None;
    }
    Some(source.read(api::GetPlantRequest { plant_id, consistency: None }).await?.plant?.name)
}

/// Returns the caller's roles. Check them before a lookup that can be denied, because the audit trail records denials.
pub(super) async fn caller(source: &impl Source) -> api::GetCallerResponse {
    source.read(api::GetCallerRequest {}).await.unwrap_or_default()
}
