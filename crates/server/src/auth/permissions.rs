//! What each request takes: the one table that says it. A request without a row does not compile where it is answered.

use crate::auth::authenticate::Need;
use counterfoil_core::types::{AccountId, MarketId, Over, PlantId};
use counterfoil_proto::v1 as pb;

/// A request that says what it takes.
pub trait Needs {
    /// What it takes.
    fn needs(&self) -> Need;

    /// The account that it asks about, if whoever may read a plant may ask so about the plant's locations; and how fresh the
    /// answer is to be.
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

/// To read an account; what is asked about all of them takes `or`.
fn account(id: u64, or: Need) -> Need {
    if id == 0 { or } else { Need::to_read(Over::Account(AccountId(id))) }
}

const fn market(id: u32) -> Need {
    Need::to_read(Over::Market(MarketId(id)))
}

/// To read a plant; what is asked about all of them takes any.
const fn plant(id: u32) -> Need {
    if id == 0 { Need::AnyPlant } else { Need::to_read(Over::Plant(PlantId(id))) }
}

needs! {
    // What is traded, and where, is known to whoever may do anything.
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
    // A lot goes through accounts of anybody's.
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
