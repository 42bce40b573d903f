//! The permission that each request requires. Every request type must be listed here, or its handler does not compile.

use crate::auth::authenticate::Need;
use counterfoil_core::types::{AccountId, MarketId, Over, PlantId};
use counterfoil_proto::v1 as pb;

/// A request that declares the permission that it requires.
pub trait Needs {
    /// Returns the required permission.
    fn needs(&self) -> Need;

    /// Returns the queried account and the requested consistency, if a plant's readers may also make this request for
    /// the plant's locations.
    fn location(&self) -> Option<(AccountId, Option<&pb::Consistency>)> {
        None
    }
}

impl Needs for pb::ListLotsRequest {
    fn needs(&self) -> Need {
        self.location().map_or(Need::TO_READ_ALL, |(location, _)| account(location.0, Need::AnyRole))
    }

    fn location(&self) -> Option<(AccountId, Option<&pb::Consistency>)> {
        match self.of {
            Some(pb::list_lots_request::Of::AccountId(id)) => Some((AccountId(id), self.consistency.as_ref())),
            _ => None,
        }
    }
}

macro_rules! needs {
    ($($request:ident { $need:expr })*) => {$(
        impl Needs for pb::$request {
            fn needs(&self) -> Need {
                let need: fn(&Self) -> Need = $need;
                need(self)
            }
        }
    )*};
}

/// Returns the permission to read an account, or `or` if the request names no account.
fn account(id: u64, or: Need) -> Need {
    if id == 0 { or } else { Need::to_read(Over::Account(AccountId(id))) }
}

const fn market(id: u32) -> Need {
    Need::to_read(Over::Market(MarketId(id)))
}

/// Returns the permission to read a plant. A request that names no plant requires read permission on any plant.
const fn plant(id: u32) -> Need {
    if id == 0 { Need::AnyPlant } else { Need::to_read(Over::Plant(PlantId(id))) }
}

needs! {
    // Assets and markets are visible to every principal that has a role.
    GetAssetRequest { |_| Need::AnyRole }
    ListAssetsRequest { |_| Need::AnyRole }
    GetMarketRequest { |_| Need::AnyRole }
    ListMarketsRequest { |_| Need::AnyRole }
    GetAccountRequest { |it| account(it.account_id, Need::AnyRole) }
    ListAccountsRequest { |_| Need::AnyRole }
    ListBalancesRequest { |it| account(it.account_id, Need::AnyRole) }
    GetOrderRequest { |it| account(it.account_id, Need::AnyRole) }
    ListOrdersRequest { |it| account(it.account_id, Need::AnyRole) }
    ListTradesRequest { |it| account(it.account_id, if it.market_id == 0 { Need::AnyRole } else { market(it.market_id) }) }
    ListPostingsRequest { |it| account(it.account_id, Need::AnyRole) }
    GetTransferRequest { |_| Need::AnyRole }
    ListTransfersRequest { |it| account(it.account_id, Need::AnyRole) }
    GetCommandResultRequest { |it| account(it.account_id, Need::AnyRole) }

    GetPlantRequest { |it| plant(it.plant_id) }
    ListPlantsRequest { |_| Need::AnyPlant }
    GetItemRequest { |_| Need::AnyPlant }
    ListItemsRequest { |_| Need::AnyPlant }
    GetBomRequest { |_| Need::AnyPlant }
    ListBomsRequest { |_| Need::AnyPlant }
    ListWhereUsedRequest { |_| Need::AnyPlant }
    ExplodeBomRequest { |_| Need::AnyPlant }
    RollUpCostRequest { |_| Need::AnyPlant }
    ListStockRequest { |it| plant(it.plant_id) }
    ListReorderRequest { |it| plant(it.plant_id) }
    ListStockPoliciesRequest { |it| plant(it.plant_id) }
    GetWorkOrderRequest { |_| Need::AnyPlant }
    ListWorkOrdersRequest { |it| plant(it.plant_id) }
    // A lot can pass through any account.
    TraceLotRequest { |_| Need::TO_READ_ALL }
    GetRecallRequest { |_| Need::TO_READ_ALL }
    ListExpiringLotsRequest { |it| plant(it.plant_id) }
    ListStockValueRequest { |it| plant(it.plant_id) }
    GetProductionStateRequest { |it| plant(it.plant_id) }
    GetPlanRequest { |_| Need::AnyPlant }
    ListPlansRequest { |it| plant(it.plant_id) }
    GetPurchaseRequest { |_| Need::AnyPlant }
    ListPurchasesRequest { |it| plant(it.plant_id) }
    GetRequirementsRequest { |it| plant(it.plant_id) }
    GetPromiseRequest { |it| plant(it.plant_id) }

    GetBookRequest { |it| market(it.market_id) }
    GetOrderBookRequest { |it| market(it.market_id) }
    StreamBookRequest { |it| market(it.market_id) }
    StreamOrderBookRequest { |it| market(it.market_id) }
    StreamTradesRequest { |it| market(it.market_id) }
    GetStatisticsRequest { |it| market(it.market_id) }
    StreamStatisticsRequest { |it| market(it.market_id) }
    ListCandlesRequest { |it| market(it.market_id) }
    StreamCandlesRequest { |it| market(it.market_id) }
    WatchRequest { |_| Need::AnyRole }

    GetCallerRequest { |_| Need::Nothing }
    ListPrincipalsRequest { |_| Need::TO_ADMINISTER }
    ListAuditTrailRequest { |_| Need::TO_READ_ALL }
}
