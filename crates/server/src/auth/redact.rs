//! Response redaction. Every response type must implement [`Redact`], or its handler does not compile.
//!
//! Trades and books hide the owners of orders. Lists omit rows that the caller may not read, and a lookup by id of such
//! a row returns `NOT_FOUND`.

use crate::auth::authenticate::Caller;
use crate::errors::ApiError;
use counterfoil_core::event::Right;
use counterfoil_core::types::{AccountId, Over, PlantId, PrincipalId, Role};
use counterfoil_proto::v1 as pb;

/// A response that can be redacted.
pub trait Redact: Sized {
    /// Removes what the caller may not read. Called only for callers that may not read everything.
    ///
    /// # Errors
    /// Returns [`ApiError::NotFound`] if the caller may not read any of the response.
    fn redact_for(self, caller: &Caller) -> Result<Self, ApiError>;
}

/// Returns the response, redacted for the caller if necessary.
///
/// # Errors
/// Same as [`Redact::redact_for`].
pub fn redacted<T: Redact>(response: T, caller: &Caller) -> Result<T, ApiError> {
    if caller.needs_redaction() { response.redact_for(caller) } else { Ok(response) }
}

/// Declares responses that need no redaction, because authorizing the request covers everything in them.
macro_rules! no_redaction {
    ($($response:ident)*) => {$(
        impl Redact for pb::$response {
            fn redact_for(self, _: &Caller) -> Result<Self, ApiError> {
                Ok(self)
            }
        }
    )*};
}

no_redaction! {
    GetAssetResponse ListAssetsResponse GetMarketResponse ListMarketsResponse GetAccountResponse ListBalancesResponse
    GetPlantResponse GetItemResponse ListItemsResponse GetBomResponse ListBomsResponse
    ListWhereUsedResponse ExplodeBomResponse RollUpCostResponse ListStockResponse ListReorderResponse ListStockPoliciesResponse ListLotsResponse
    ListWorkOrdersResponse TraceLotResponse GetPromiseResponse GetRecallResponse ListExpiringLotsResponse ListStockValueResponse
    GetProductionStateResponse ListPurchasesResponse GetBookResponse
    StreamBookResponse GetStatisticsResponse StreamStatisticsResponse ListCandlesResponse StreamCandlesResponse
    GetCallerResponse ListPrincipalsResponse ListTransfersResponse
}

macro_rules! redact_with {
    ($($response:ident { $show:expr })*) => {$(
        impl Redact for pb::$response {
            fn redact_for(self, caller: &Caller) -> Result<Self, ApiError> {
                let show: fn(Self, &Caller) -> Result<Self, ApiError> = $show;
                show(self, caller)
            }
        }
    )*};
}

redact_with! {
    ListAccountsResponse { |mut it, caller| {
        it.accounts.retain(|account| reads(caller, account.account_id));
        Ok(it)
    } }
    ListPostingsResponse { |mut it, caller| {
        for entry in &mut it.postings {
            let account = entry.posting.as_ref().map_or(0, |posting| posting.account_id);
            if !is_caller_or_trader(caller, entry.principal_id, account) {
                // The posting results from another principal's order or transfer, so hide its origin.
                entry.principal_id = 0;
                entry.command_id.clear();
            }
            // Counterparties are confidential unless the caller may read their accounts.
            entry.counterparty_ids.retain(|id| reads(caller, *id));
        }
        Ok(it)
    } }
    GetOrderResponse { |mut it, caller| {
        let order = it.order.unwrap_or_default();
        if !reads(caller, order.account_id) {
            return Err(ApiError::NotFound { what: "order", key: order.order_id.to_string() });
        }
        it.order = Some(order);
        it.fills.iter_mut().for_each(|fill| hide_others(fill, caller));
        Ok(it)
    } }
    ListOrdersResponse { |mut it, caller| {
        it.orders.retain(|order| reads(caller, order.account_id));
        Ok(it)
    } }
    ListTradesResponse { |mut it, caller| {
        it.trades.iter_mut().for_each(|trade| hide_others(trade, caller));
        Ok(it)
    } }
    GetTransferResponse { |it, caller| {
        let transfer = it.transfer.clone().unwrap_or_default();
        // The response for a rejected transfer contains only the rejection.
        let is_visible = it.transfer.is_none() || reads(caller, transfer.debit_account_id) || reads(caller, transfer.credit_account_id);
        let not_found = || ApiError::NotFound { what: "transfer", key: hex(&it.transfer_id) };
        if is_visible { Ok(it) } else { Err(not_found()) }
    } }
    GetCommandResultResponse { |mut it, caller| {
        // Knowing another principal's command id must not reveal anything.
        let id = it.result.as_ref().map(|result| hex(&result.id)).unwrap_or_default();
        if it.principal_id == 0 || PrincipalId(it.principal_id) != caller.id() {
            return Err(ApiError::NotFound { what: "command", key: id });
        }
        if let Some(result) = &mut it.result {
            result.balances.retain(|balance| reads(caller, balance.account_id));
        }
        Ok(it)
    } }
    ListPlantsResponse { |mut it, caller| {
        it.plants.retain(|plant| caller.reads_plant(PlantId(plant.plant_id)));
        Ok(it)
    } }
    GetWorkOrderResponse { |it, caller| {
        let order = it.work_order.as_ref().and_then(|it| it.work_order.as_ref());
        let (plant, id) = order.map(|order| (order.plant_id, order.work_order_id)).unwrap_or_default();
        of_plant(it, plant, ("work order", id), caller)
    } }
    GetPlanResponse { |it, caller| {
        let (plant, id) = it.plan.as_ref().map(|plan| (plan.plant_id, plan.plan_id)).unwrap_or_default();
        of_plant(it, plant, ("plan", id), caller)
    } }
    ListPlansResponse { |mut it, caller| {
        it.plans.retain(|plan| caller.reads_plant(PlantId(plan.plant_id)));
        Ok(it)
    } }
    GetPurchaseResponse { |it, caller| {
        let (plant, id) = it.purchase.as_ref().map(|it| (it.plant_id, it.purchase_id)).unwrap_or_default();
        of_plant(it, plant, ("purchase", id), caller)
    } }
    GetRequirementsResponse { |it, caller| {
        let plant = it.plant_id;
        of_plant(it, plant, ("plan", 0), caller)
    } }
    GetOrderBookResponse { |mut it, caller| {
        it.bids.iter_mut().chain(&mut it.asks).for_each(|order| hide_owner(order, caller));
        Ok(it)
    } }
    StreamOrderBookResponse { |mut it, caller| {
        use pb::stream_order_book_response::Update;
        match &mut it.update {
            Some(Update::Snapshot(book)) => {
                book.bids.iter_mut().chain(&mut book.asks).for_each(|order| hide_owner(order, caller));
            }
            Some(Update::Change(change)) => {
                change.orders.iter_mut().filter_map(|it| it.order.as_mut()).for_each(|order| hide_owner(order, caller));
            }
            None => {}
        }
        Ok(it)
    } }
    StreamTradesResponse { |mut it, caller| {
        it.trades.iter_mut().for_each(|trade| hide_others(trade, caller));
        Ok(it)
    } }
    WatchResponse { |mut it, caller| {
        it.records.retain_mut(|record| redact_record(record, caller));
        Ok(it)
    } }
}

fn hex(id: &[u8]) -> String {
    id.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn reads(caller: &Caller, account: u64) -> bool {
    caller.reads(AccountId(account))
}

/// Returns whether `principal` is the caller or has the trader role over `account`. Always `false` for an anonymous
/// principal.
fn is_caller_or_trader(caller: &Caller, principal: u32, account: u64) -> bool {
    let principal = PrincipalId(principal);
    let right = Right { role: Role::Trader, over: Over::Account(AccountId(account)) };
    principal != PrincipalId(0)
        && (principal == caller.id() || caller.principals().has_permission_by_id(principal, right))
}

fn of_plant<T>(response: T, plant: u32, (what, id): (&'static str, u64), caller: &Caller) -> Result<T, ApiError> {
    let not_found = || ApiError::NotFound { what, key: id.to_string() };
    if caller.reads_plant(PlantId(plant)) { Ok(response) } else { Err(not_found()) }
}

fn hide_owner(order: &mut pb::BookOrder, caller: &Caller) {
    if !reads(caller, order.account_id) {
        order.account_id = 0;
    }
}

/// Hides each side of a trade that the caller may not read. The order id is hidden too, because it would link trades.
fn hide_others(trade: &mut pb::Trade, caller: &Caller) {
    if !reads(caller, trade.maker_account_id) {
        (trade.maker_account_id, trade.maker_order_id, trade.maker_fee, trade.maker_open) = (0, 0, 0, 0);
    }
    if !reads(caller, trade.taker_account_id) {
        (trade.taker_account_id, trade.taker_order_id, trade.taker_fee, trade.taker_open) = (0, 0, 0, 0);
    }
}

/// Removes what the caller may not read from a record. Returns whether anything remains.
fn redact_record(record: &mut pb::Record, caller: &Caller) -> bool {
    let by = record.principal_id;
    let is_own = by != 0 && PrincipalId(by) == caller.id();
    record.events.retain_mut(|event| redact_event(event, is_own, caller));
    let mut postings = record.events.iter().flat_map(|event| &event.postings);
    if !is_own && !postings.any(|posting| is_caller_or_trader(caller, by, posting.account_id)) {
        // The visible events result from another principal's command, so hide its origin.
        record.command_id.clear();
        record.principal_id = 0;
    }
    !record.events.is_empty()
}

/// Removes what the caller may not read from an event. Returns whether anything remains.
fn redact_event(event: &mut pb::Event, is_own: bool, caller: &Caller) -> bool {
    use pb::event::Body;
    event.postings.retain(|posting| reads(caller, posting.account_id));
    let plant = |id: u32| caller.reads_plant(PlantId(id));
    let has_postings = !event.postings.is_empty();
    match event.body.as_mut() {
        None => has_postings,
        // A rejection event names no account or other subject, so only the command's sender sees it.
        Some(Body::Rejected(_) | Body::RightMissing(_) | Body::CommandDenied(_)) => is_own,
        Some(Body::AssetCreated(_) | Body::MarketPhaseSet(_) | Body::FeatureLevelRaised(_)) => true,
        Some(Body::MarketCreated(_) | Body::MarketScheduleSet(_) | Body::PriceBandsSet(_)) => true,
        Some(Body::AuctionEnded(_) | Body::AuctionCalled(_)) => true,
        Some(Body::AccountCreated(it)) => reads(caller, it.account_id),
        Some(Body::AccountStateSet(it)) => reads(caller, it.account_id),
        Some(Body::TradingLimitsSet(it)) => reads(caller, it.account_id),
        Some(Body::AccountAssetSet(it)) => reads(caller, it.account_id),
        Some(Body::Transferred(it)) => {
            let transfer = it.transfer.clone().unwrap_or_default();
            reads(caller, transfer.debit_account_id) || reads(caller, transfer.credit_account_id)
        }
        Some(Body::TransferReversed(it)) => reads(caller, it.debit_account_id) || reads(caller, it.credit_account_id),
        Some(Body::PendingPosted(_) | Body::PendingVoided(_) | Body::PendingExpired(_)) => has_postings,
        Some(Body::OrderAccepted(it)) => it.order.as_ref().is_some_and(|order| reads(caller, order.account_id)),
        Some(Body::Trade(trade)) => {
            hide_others(trade, caller);
            trade.maker_account_id != 0 || trade.taker_account_id != 0
        }
        Some(Body::OrderTermsSet(it)) => reads(caller, it.account_id),
        Some(Body::OrderTriggered(it)) => reads(caller, it.account_id),
        Some(Body::OrderDisplayed(it)) => reads(caller, it.account_id),
        Some(Body::OrderReplaced(it)) => reads(caller, it.account_id),
        Some(Body::OrderReduced(it)) => reads(caller, it.account_id),
        Some(Body::OrderCancelled(it)) => reads(caller, it.account_id),
        Some(Body::CancelAllSet(it)) => reads(caller, it.account_id),
        Some(Body::MassCancelled(it)) => reads(caller, it.account_id),
        Some(Body::PlantDefined(it)) => plant(it.plant_id),
        Some(Body::CalendarSet(it)) => plant(it.plant_id),
        Some(Body::StockPolicySet(it)) => plant(it.plant_id),
        Some(Body::WorkCentreSet(it)) => plant(it.plant_id),
        // These events do not name their plant. A plant's readers can query its stock, but the full history requires
        // permission to read everything.
        Some(Body::StockMoved(_) | Body::LotsMoved(_)) => has_postings,
        Some(Body::WorkOrderCreated(it)) => it.work_order.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::WorkOrderReleased(it)) => it.work_order.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::WorkOrderChanged(it)) => it.work_order.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::MaterialsIssued(it)) => it.work_order.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::MaterialsReturned(it)) => it.work_order.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::OperationReported(it)) => it.work_order.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::WorkOrderCompleted(it)) => it.work_order.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::WorkOrderReplanned(it)) => it.work_order.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::MaterialsChanged(it)) => it.work_order.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::CompletionUndone(it)) => it.work_order.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::CustomerOrderPlaced(it)) => it.plan.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::PurchaseOrdered(it)) => it.purchase.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::PurchaseConfirmed(it)) => it.purchase.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::PurchaseReturned(it)) => it.purchase.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::PlanCreated(it)) => it.plan.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::PlanFirmed(it)) => it.plan.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::PlanClosed(it)) => it.plan.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::PurchasePlanned(it)) => it.purchase.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::PurchaseReceived(it)) => it.purchase.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::PurchaseClosed(it)) => it.purchase.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(Body::PurchaseLinked(it)) => it.purchase.as_ref().is_some_and(|it| plant(it.plant_id)),
        Some(
            Body::ItemDefined(_)
            | Body::BomDefined(_)
            | Body::ItemDescribed(_)
            | Body::LotSet(_)
            | Body::LotExpired(_)
            | Body::PlanLinesSet(_)
            | Body::ReservationLost(_)
            | Body::MaterialsMissing(_)
            | Body::DemandDelivered(_)
            | Body::RoleSet(_)
            | Body::PrincipalSuspended(_)
            | Body::TokenAdded(_)
            | Body::TokenRemoved(_)
            | Body::AccessSet(_)
            | Body::AuditEntryAdded(_),
        ) => false,
    }
}
