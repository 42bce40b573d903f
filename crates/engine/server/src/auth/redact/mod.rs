//! Response redaction. The response of every ledger query and read-only stream must implement [`Redact`], or its
//! handler does not compile.
//!
//! **The rule: all data has owners, and a caller sees exactly the data for which it may read at least one owner,
//! through every interface.** A posting, a balance, an order and a side of a trade belong to their account. A transfer,
//! a leg of a transaction, a trade report and a stock movement belong to both of their accounts. A work order, a plan
//! and a purchase belong to their plant. The result of a command belongs to its sender. The `owners` module has the
//! table for events.
//!
//! Lists and streams omit an item that is wholly invisible, and a lookup of it returns `NOT_FOUND`. In an item that is
//! partly visible, each hidden value is cleared and marked as hidden. Filters and page tokens depend only on visible
//! data.

mod owners;
mod records;
mod results;
mod trades;
mod viewer;

pub use records::RedactedRecord;
pub use results::redact_result;

pub use viewer::Viewer;

use self::trades::redact_report;
use self::viewer::Owner;
use crate::auth::authenticate::Caller;
use crate::errors::ApiError;
use counterfoil_core::types::MarketId;
use counterfoil_proto::v1 as pb;

/// A response that can be redacted.
pub trait Redact: Sized + 'static {
    /// Removes what the caller may not read. Called only for callers that may not read everything.
    ///
    /// # Errors
    /// Returns [`ApiError::NotFound`] if the caller may not read any of the response, and the error of [`Viewer::of`]
    /// if it has lost its access.
    fn redact_for(self, caller: &Caller) -> Result<Self, ApiError>;
}

/// Returns the response, redacted for the caller if necessary.
///
/// # Errors
/// Same as [`Redact::redact_for`].
pub fn redacted<T: Redact>(response: T, caller: &Caller) -> Result<T, ApiError> {
    if caller.needs_redaction() { response.redact_for(caller) } else { Ok(response) }
}

/// Declares responses that need no further redaction.
macro_rules! no_redaction {
    ($($response:ident)*) => {$(
        impl Redact for pb::$response {
            fn redact_for(self, _: &Caller) -> Result<Self, ApiError> {
                Ok(self)
            }
        }
    )*};
}

// Authorizing the request covers everything in these responses.
no_redaction! {
    GetAssetResponse ListAssetsResponse GetMarketResponse ListMarketsResponse ListBalancesResponse
    GetPlantResponse GetItemResponse ListItemsResponse GetBomResponse ListBomsResponse GetComponentsResponse ConvertQuantityResponse
    ListWhereUsedResponse ExplodeBomResponse RollUpCostResponse ListStockResponse ListReorderResponse ListStockPoliciesResponse ListLotsResponse
    ListWorkOrdersResponse TraceLotResponse GetPromiseResponse GetRecallResponse ListExpiringLotsResponse ListStockValueResponse
    ListRecallResponse
    FindItemsResponse GetCompositionResponse GetProductionStateResponse ListPurchasesResponse GetBookResponse
    StreamBookResponse GetStatisticsResponse StreamStatisticsResponse ListCandlesResponse StreamCandlesResponse
    GetCallerResponse ListPrincipalsResponse ListTransfersResponse ListHoldsResponse GetAncestryResponse
    ListFillsResponse ListPositionsResponse ListFeeTiersResponse GetFeeRatesResponse GetCancelTimersResponse
    GetQuotesResponse GetProfitResponse
    GetGatewaySessionResponse GetAccountResponse StreamExecutionsResponse
}

// These responses are redacted while they are built, because their redaction depends on data that they do not
// contain, or must precede filtering and pagination.
no_redaction! {
    GetTransferResponse ListPostingsResponse ListOrdersResponse ListPlansResponse GetRequirementsResponse WatchResponse
    GetAccountNamesResponse ListNamedAccountsResponse GetTransactionResponse ListTransactionsResponse
    GetCommandResultResponse GetStatementResponse GetTrialBalanceResponse GetOrderStatesResponse
    ListApprovalRequestsResponse
}

macro_rules! redact_with {
    ($($response:ident { $redact:expr })*) => {$(
        impl Redact for pb::$response {
            fn redact_for(self, caller: &Caller) -> Result<Self, ApiError> {
                let redact: fn(Self, &Viewer) -> Result<Self, ApiError> = $redact;
                redact(self, &Viewer::of(caller)?)
            }
        }
    )*};
}

redact_with! {
    ListAccountsResponse { |mut it, viewer| {
        it.accounts.retain(|account| viewer.reads_account(account.account_id));
        Ok(it)
    } }
    GetOrderResponse { |mut it, viewer| {
        let order = it.order.unwrap_or_default();
        if !viewer.reads_account(order.account_id) {
            return Err(ApiError::NotFound { what: "order", key: order.order_id.to_string() });
        }
        it.order = Some(order);
        it.fills.iter_mut().for_each(|fill| hide_others(fill, viewer));
        Ok(it)
    } }
    ListTradesResponse { |mut it, viewer| {
        it.trades.iter_mut().for_each(|trade| hide_others(trade, viewer));
        Ok(it)
    } }
    GetTradeResponse { |mut it, viewer| {
        let trade = it.trade.get_or_insert_default();
        let market = MarketId(trade.terms.unwrap_or_default().market_id);
        let is_market_data = trade.report_id == 0 && viewer.reads(Owner::Market(market));
        if !trades::redact_settled(trade, |account| viewer.reads_account(account)) && !is_market_data {
            return Err(ApiError::NotFound { what: "trade", key: trade.trade_id.to_string() });
        }
        Ok(it)
    } }
    GetTradeReportResponse { |mut it, viewer| {
        let report = it.report.get_or_insert_default();
        if !redact_report(report, |account| viewer.reads_account(account)) {
            return Err(ApiError::NotFound { what: "trade report", key: report.report_id.to_string() });
        }
        Ok(it)
    } }
    ListTradeReportsResponse { |mut it, viewer| {
        it.reports.retain_mut(|report| redact_report(report, |account| viewer.reads_account(account)));
        Ok(it)
    } }
    ListTickersResponse { |mut it, viewer| {
        it.tickers.retain(|ticker| viewer.reads(Owner::Market(MarketId(ticker.market_id))));
        Ok(it)
    } }
    ListPlantsResponse { |mut it, viewer| {
        it.plants.retain(|plant| viewer.reads_plant(plant.plant_id));
        Ok(it)
    } }
    GetWorkOrderResponse { |it, viewer| {
        let order = it.work_order.as_ref().and_then(|it| it.work_order.as_ref());
        let (plant, id) = order.map(|order| (order.plant_id, order.work_order_id)).unwrap_or_default();
        of_plant(it, plant, ("work order", id), viewer)
    } }
    GetPlanResponse { |it, viewer| {
        let (plant, id) = it.plan.as_ref().map(|plan| (plan.plant_id, plan.plan_id)).unwrap_or_default();
        of_plant(it, plant, ("plan", id), viewer)
    } }
    GetPurchaseResponse { |it, viewer| {
        let (plant, id) = it.purchase.as_ref().map(|it| (it.plant_id, it.purchase_id)).unwrap_or_default();
        of_plant(it, plant, ("purchase", id), viewer)
    } }
    GetOrderBookResponse { |mut it, viewer| {
        it.bids.iter_mut().chain(&mut it.asks).for_each(|order| hide_owner(order, viewer));
        Ok(it)
    } }
    StreamOrderBookResponse { |mut it, viewer| {
        use pb::stream_order_book_response::Update;
        match &mut it.update {
            Some(Update::Snapshot(book)) => {
                book.bids.iter_mut().chain(&mut book.asks).for_each(|order| hide_owner(order, viewer));
            }
            Some(Update::Change(change)) => {
                change.orders.iter_mut().filter_map(|it| it.order.as_mut()).for_each(|order| hide_owner(order, viewer));
            }
            None => {}
        }
        Ok(it)
    } }
    StreamTradesResponse { |mut it, viewer| {
        it.trades.iter_mut().for_each(|trade| hide_others(trade, viewer));
        Ok(it)
    } }
}

fn of_plant<T>(response: T, plant: u32, (what, id): (&'static str, u64), viewer: &Viewer) -> Result<T, ApiError> {
    if viewer.reads_plant(plant) { Ok(response) } else { Err(ApiError::NotFound { what, key: id.to_string() }) }
}

fn hide_owner(order: &mut pb::BookOrder, viewer: &Viewer) {
    if !viewer.reads_account(order.account_id) {
        (order.account_id, order.account_hidden) = (0, true);
    }
}

fn hide_others(trade: &mut pb::Trade, viewer: &Viewer) {
    trades::redact_trade(trade, |account| viewer.reads_account(account));
}
