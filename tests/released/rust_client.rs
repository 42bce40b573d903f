//! A program that uses every public name of the Rust client of commit 3854503. It must compile unchanged, and is never run.
//!
//! Structs are built and destructured with all their fields, and enums are matched without a wildcard, because
//! a new field or variant would break such a program. The generated `api` module is pinned by api.txt.

#![allow(dead_code)]

use std::fmt::{Debug, Display};
use std::time::Duration;

use bytes::Bytes;
use counterfoil_client::api::market_data_service_client::MarketDataServiceClient;
use counterfoil_client::{
    Answer, Client, ClientError, ClientOptions, DEFAULT_ENDPOINTS, DerivedIds, Feed, Refusal, Session, SessionOptions,
    SessionReceiver, SessionSender, Subscription, Watch, api, derived_id, id_from_hex, id_to_bytes, id_to_hex,
    random_id,
};
use counterfoil_core::types::CommandId;
use counterfoil_net::{Dial, dial_tcp};
use tonic::transport::Channel;
use tonic::{Code, Request, Status};

fn is_value<T: Debug + Clone + PartialEq + Send + Sync + 'static>(_: &T) {}

fn connect() -> Result<Client, ClientError> {
    let ClientOptions { deadline, attempt }: ClientOptions = ClientOptions::default();
    let options = ClientOptions { deadline: deadline + Duration::ZERO, attempt };
    is_value(&options);
    let endpoints: [&str; 3] = DEFAULT_ENDPOINTS;
    let dial: Dial = dial_tcp();
    Client::over(dial, &endpoints, options)?.follow("127.0.0.1:7402");
    Client::new(&[String::new()], options)?.clone().with_token("token")
}

fn ids() -> (Bytes, String, Option<CommandId>, [CommandId; 2]) {
    let CommandId(number) = random_id();
    let derived = [derived_id(&[b"a", b"b"]), DerivedIds::after(&[b"a"]).clone().id(&[b"b"])];
    (id_to_bytes(CommandId(number + 1u128)), id_to_hex(&[1u8]), id_from_hex("1"), derived)
}

fn errors(error: ClientError) -> Box<dyn Display> {
    is_value(&error);
    let _: &dyn std::error::Error = &error;
    let _: [Refusal; 2] = [Status::ok("").into(), api::SessionError::default().into()];
    match error {
        ClientError::Refused(refusal) => {
            let _: bool = refusal.is_passing();
            let Refusal { code, reason, field, message, leader } = refusal.clone();
            let _: (Code, String, String, String, Option<String>) = (code, reason, field, message, leader);
            Box::new(refusal)
        }
        ClientError::Deadline { waited, last } => Box::new(last + &waited.as_secs().to_string()),
        ClientError::BadEndpoint(text) | ClientError::Protocol(text) => Box::new(text),
        ClientError::BadToken | ClientError::SessionEnded => Box::new(error),
    }
}

async fn session(client: Client, command: api::Command) -> Result<(), ClientError> {
    let _: api::CommandResult = client.execute(command.clone()).await?;
    let SessionOptions { in_flight, stall, deadline } = SessionOptions::default();
    let _: (usize, Duration, Duration) = (in_flight, stall, deadline);
    let Session { sender, receiver } = client.session(SessionOptions { in_flight, stall, deadline });
    let (mut sender, mut receiver): (SessionSender, SessionReceiver) = (sender, receiver);
    let _: u64 = sender.send(vec![command]).await?;
    if let Some(Answer { request_number, results }) = receiver.next().await? {
        let _: (u64, Result<Vec<api::CommandResult>, Refusal>) = (request_number, results);
    }
    Ok(())
}

async fn subscription<S: Subscription>(
    client: &Client,
    channel: Channel,
    mut request: S,
) -> Result<S::Message, ClientError> {
    let _: Result<_, Status> = S::open(MarketDataServiceClient::new(channel), Request::new(request.clone())).await;
    let mut feed: Feed<S> = client.feed(request.clone());
    let message = feed.next().await?;
    request.resume_after(&message);
    Ok(message)
}

async fn streams(client: Client) -> Result<(), ClientError> {
    let mut watch: Watch = client.watch(1u64, Some(api::EventFilter::default()));
    let _: api::WatchResponse = watch.next().await?;
    let _: api::StreamBookResponse = client.feed(api::StreamBookRequest::default()).next().await?;
    let _: api::StreamCandlesResponse = client.feed(api::StreamCandlesRequest::default()).next().await?;
    let _: api::StreamStatisticsResponse = client.feed(api::StreamStatisticsRequest::default()).next().await?;
    let _: api::StreamTradesResponse = client.feed(api::StreamTradesRequest::default()).next().await?;
    Ok(())
}

/// The futures can move to other threads.
fn spawn(client: Client) {
    tokio::spawn(session(client.clone(), api::Command::default()));
    tokio::spawn(streams(client.clone()));
    tokio::spawn(calls(client));
}

async fn calls(client: Client) -> Result<(), ClientError> {
    macro_rules! call {
        ($($name:ident($request:ident) -> $response:ident;)*) => {
            $(let _: api::$response = client.$name(api::$request::default()).await?;)*
        };
    }
    call! {
        get_caller(GetCallerRequest) -> GetCallerResponse;
        list_principals(ListPrincipalsRequest) -> ListPrincipalsResponse;
        list_audit_trail(ListAuditTrailRequest) -> ListAuditTrailResponse;
        run_backup(RunBackupRequest) -> RunBackupResponse;
        list_backups(ListBackupsRequest) -> ListBackupsResponse;
        check_backup(CheckBackupRequest) -> CheckBackupResponse;
        get_backup_status(GetBackupStatusRequest) -> GetBackupStatusResponse;
        get_status(GetStatusRequest) -> GetStatusResponse;
        transfer_leadership(TransferLeadershipRequest) -> TransferLeadershipResponse;
        add_member(AddMemberRequest) -> AddMemberResponse;
        promote_member(PromoteMemberRequest) -> PromoteMemberResponse;
        remove_member(RemoveMemberRequest) -> RemoveMemberResponse;
        replace_member(ReplaceMemberRequest) -> ReplaceMemberResponse;
        set_member_address(SetMemberAddressRequest) -> SetMemberAddressResponse;
        upgrade_cluster(UpgradeClusterRequest) -> UpgradeClusterResponse;
        set_log_filter(SetLogFilterRequest) -> SetLogFilterResponse;
        submit(SubmitRequest) -> SubmitResponse;
        get_book(GetBookRequest) -> GetBookResponse;
        get_order_book(GetOrderBookRequest) -> GetOrderBookResponse;
        get_statistics(GetStatisticsRequest) -> GetStatisticsResponse;
        list_candles(ListCandlesRequest) -> ListCandlesResponse;
        get_plant(GetPlantRequest) -> GetPlantResponse;
        list_plants(ListPlantsRequest) -> ListPlantsResponse;
        get_item(GetItemRequest) -> GetItemResponse;
        list_items(ListItemsRequest) -> ListItemsResponse;
        get_bom(GetBomRequest) -> GetBomResponse;
        list_boms(ListBomsRequest) -> ListBomsResponse;
        list_where_used(ListWhereUsedRequest) -> ListWhereUsedResponse;
        explode_bom(ExplodeBomRequest) -> ExplodeBomResponse;
        roll_up_cost(RollUpCostRequest) -> RollUpCostResponse;
        list_stock(ListStockRequest) -> ListStockResponse;
        list_reorder(ListReorderRequest) -> ListReorderResponse;
        list_stock_policies(ListStockPoliciesRequest) -> ListStockPoliciesResponse;
        list_lots(ListLotsRequest) -> ListLotsResponse;
        get_work_order(GetWorkOrderRequest) -> GetWorkOrderResponse;
        list_work_orders(ListWorkOrdersRequest) -> ListWorkOrdersResponse;
        trace_lot(TraceLotRequest) -> TraceLotResponse;
        get_recall(GetRecallRequest) -> GetRecallResponse;
        list_expiring_lots(ListExpiringLotsRequest) -> ListExpiringLotsResponse;
        list_stock_value(ListStockValueRequest) -> ListStockValueResponse;
        get_production_state(GetProductionStateRequest) -> GetProductionStateResponse;
        get_plan(GetPlanRequest) -> GetPlanResponse;
        list_plans(ListPlansRequest) -> ListPlansResponse;
        get_purchase(GetPurchaseRequest) -> GetPurchaseResponse;
        list_purchases(ListPurchasesRequest) -> ListPurchasesResponse;
        get_promise(GetPromiseRequest) -> GetPromiseResponse;
        get_requirements(GetRequirementsRequest) -> GetRequirementsResponse;
        get_asset(GetAssetRequest) -> GetAssetResponse;
        list_assets(ListAssetsRequest) -> ListAssetsResponse;
        get_market(GetMarketRequest) -> GetMarketResponse;
        list_markets(ListMarketsRequest) -> ListMarketsResponse;
        get_account(GetAccountRequest) -> GetAccountResponse;
        list_accounts(ListAccountsRequest) -> ListAccountsResponse;
        list_balances(ListBalancesRequest) -> ListBalancesResponse;
        get_order(GetOrderRequest) -> GetOrderResponse;
        list_orders(ListOrdersRequest) -> ListOrdersResponse;
        list_trades(ListTradesRequest) -> ListTradesResponse;
        list_postings(ListPostingsRequest) -> ListPostingsResponse;
        get_transfer(GetTransferRequest) -> GetTransferResponse;
        list_transfers(ListTransfersRequest) -> ListTransfersResponse;
        get_command_result(GetCommandResultRequest) -> GetCommandResultResponse;
    }
    Ok(())
}
