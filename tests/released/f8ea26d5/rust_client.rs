//! Uses the public names that the Rust client gained in commit f8ea26d5, with the feature `api-4`. Like
//! `../rust_client.rs`, it must compile unchanged, and is never run.

#![allow(dead_code)]

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use counterfoil_client::{
    ApiRequest, Client, ClientError, Combiner, Feed, PagedRequest, Pager, Refusal, Session, SessionOptions,
    Subscription, Transport, UnaryRequest, Watch, api,
};
use counterfoil_core::command::UtcOffset;
use counterfoil_core::types::CommandId;
use counterfoil_proto::rpc::Rpc;
use futures::future::BoxFuture;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use prost_reflect::{DynamicMessage, FieldDescriptor};
use tonic::{Request, Status};

/// Stands for an argument or a field of type `T`.
fn any<T>() -> T {
    unreachable!("the program is never run")
}

#[derive(Debug)]
struct OwnTransport;

impl Transport for OwnTransport {
    fn call(&self, method: Rpc, _: Request<Bytes>) -> BoxFuture<'_, Result<Bytes, Status>> {
        let _: &'static str = method.path;
        let _: [bool; 2] = [method.is_long_running, method.has_commands];
        any()
    }
}

async fn crate_root(client: Client) -> Result<(), ClientError> {
    let _: Client = Client::in_process(Arc::new(OwnTransport));
    let _: Client = any::<Client>().with_cluster_id(any::<u128>()).with_ledger_id(any::<u128>()).with_fine_prices();
    let _: api::SubmitResponse = client.submit(any::<api::SubmitRequest>()).await?;
    let _: api::GetAccountResponse = client.call(any::<&api::GetAccountRequest>()).await?;
    let _: u32 = client.settled_feature_level().await?;
    let _: bool = client.has_feature_level(any::<u32>()).await?;
    let _: Session = client.fenced_session(any::<SessionOptions>(), any::<u64>());
    let combiner: Combiner = client.combiner();
    let _: [Combiner; 2] = [combiner.clone(), combiner.clone()];
    let _: api::CommandResult = combiner.execute(any::<api::Command>()).await?;
    Ok(())
}

async fn any_request<R: ApiRequest + UnaryRequest>(client: Client, request: R) -> Result<R::Response, ClientError> {
    let _: Rpc = R::RPC;
    let _: &'static str = R::PATH;
    client.call(&request).await
}

async fn any_list<R: PagedRequest>(client: Client) -> Result<Vec<R::Item>, ClientError> {
    let _: &'static str = R::ITEMS_FIELD;
    let _: &mut api::Page = R::page_mut(any::<&mut R>());
    let _: &str = R::next_page_token(any::<&R::Response>());
    let _: &[R::Item] = R::items(any::<&R::Response>());
    let _: &mut Vec<R::Item> = R::items_mut(any::<&mut R::Response>());
    let mut pager: Pager<R> = client.pages(any::<R>());
    let _: Option<&mut R> = pager.request_mut();
    let _: Option<R::Response> = pager.next().await?;
    client.list(any::<R>()).await
}

async fn streams(watch: Watch, feed: Feed<api::StreamTradesRequest>) -> Result<(), ClientError> {
    let mut watch: Watch = watch.with_timeline(any::<&str>()).with_timeline(any::<String>());
    let _: &str = watch.timeline();
    watch.connect().await?;
    let mut feed: Feed<api::StreamTradesRequest> = feed.with_timeline(any::<&str>()).with_timeline(any::<String>());
    let _: &str = feed.timeline();
    feed.connect().await?;
    let _: &str = <api::StreamTradesRequest as Subscription>::timeline(any::<&api::StreamTradesResponse>());
    let _: Option<(Rpc, Bytes)> = Subscription::encoded(any::<&api::StreamTradesRequest>());
    Ok(())
}

async fn calls(client: Client) -> Result<(), ClientError> {
    let _: api::AcceptArchiveLossResponse = client.accept_archive_loss(any::<api::AcceptArchiveLossRequest>()).await?;
    let _: api::GetAncestryResponse = client.get_ancestry(any::<api::GetAncestryRequest>()).await?;
    let _: api::FirmPlannedOrdersResponse = client.firm_planned_orders(any::<api::FirmPlannedOrdersRequest>()).await?;
    let _: api::AddPlanLinesResponse = client.add_plan_lines(any::<api::AddPlanLinesRequest>()).await?;
    let _: api::SaveItemResponse = client.save_item(any::<api::SaveItemRequest>()).await?;
    let _: api::EditItemDetailsResponse = client.edit_item_details(any::<api::EditItemDetailsRequest>()).await?;
    let _: api::AmendPurchaseResponse = client.amend_purchase(any::<api::AmendPurchaseRequest>()).await?;
    let _: api::AmendWorkOrderResponse = client.amend_work_order(any::<api::AmendWorkOrderRequest>()).await?;
    let _: api::DisassembleProductsResponse =
        client.disassemble_products(any::<api::DisassembleProductsRequest>()).await?;
    let _: api::WithdrawGoodsResponse = client.withdraw_goods(any::<api::WithdrawGoodsRequest>()).await?;
    let _: api::QuarantineRecallResponse = client.quarantine_recall(any::<api::QuarantineRecallRequest>()).await?;
    let _: api::RepriceOrderResponse = client.reprice_order(any::<api::RepriceOrderRequest>()).await?;
    let _: api::RefundTransferResponse = client.refund_transfer(any::<api::RefundTransferRequest>()).await?;
    let _: api::GetComponentsResponse = client.get_components(any::<api::GetComponentsRequest>()).await?;
    let _: api::ConvertQuantityResponse = client.convert_quantity(any::<api::ConvertQuantityRequest>()).await?;
    let _: api::ListRecallResponse = client.list_recall(any::<api::ListRecallRequest>()).await?;
    let _: api::GetOrderStatesResponse = client.get_order_states(any::<api::GetOrderStatesRequest>()).await?;
    let _: api::GetGatewaySessionResponse = client.get_gateway_session(any::<api::GetGatewaySessionRequest>()).await?;
    Ok(())
}

fn messages(units: &mut api::Units, caller: &api::GetCallerResponse) {
    let _: api::DefineItem = any::<&api::Item>().definition();
    let _: Option<api::Transfer> = any::<&api::GetTransferResponse>().reversal();
    units.edit(any::<Option<String>>(), any::<bool>(), any::<&[String]>());
    units.set_conversion(any::<api::UnitConversion>());
    let _: bool = caller.may(any::<api::Role>(), any::<api::right::Over>());
    let _: bool = caller.may_account(any::<api::Role>(), any::<u64>(), any::<&str>());
    let _: bool = caller.reads(any::<api::right::Over>());
    let _: bool = caller.reads_any_plant();
}

fn accounting() {
    use counterfoil_client::accounting::*;
    let _: api::TrialBalanceRow = net_income(any::<&api::TrialBalanceTotal>());
}

fn backups() {
    use counterfoil_client::backups::*;
    let _: String = describe_scrub(any::<&api::ScrubStatus>());
    let _: &str = describe_test_restore(any::<&api::BackupCheck>());
    let _: &str = TEST_RESTORE_INCOMPLETE;
}

fn calendar() {
    use counterfoil_client::calendar::*;
    let _: String = describe_one_off_session(any::<&api::OneOffSession>());
    let _: Vec<(Date, Time, Time)> = any::<CalendarEdit>().one_off_sessions;
    let _: Vec<Date> = any::<CalendarEdit>().remove_one_off_sessions;
    let _: bool = HoursBasis::retries_fixed_schedule(any::<&HoursBasis>());
    let _: Result<api::command::Body, CalendarError> = HoursBasis::running_command(
        any::<&HoursBasis>(),
        any::<Option<api::TradingCalendar>>(),
        any::<&CalendarEdit>(),
    );
    let _ = CalendarError::InvalidOneOffSession(any::<Date>());
    let _ = CalendarError::NotAOneOffSession(any::<Date>());
}

struct OwnSource;

impl counterfoil_client::display::Source for OwnSource {
    async fn read<R: ApiRequest + UnaryRequest>(&self, _: R) -> Option<R::Response> {
        None
    }
}

async fn display(client: &Client, scopes: &[&DynamicMessage]) {
    use counterfoil_client::display::*;
    let _: String = label(any::<&FieldDescriptor>());
    let _: String = describe(client, any::<&DynamicMessage>()).await;
    let _: Option<u32> = asset_id(&OwnSource, scopes, any::<&str>(), any::<usize>()).await;
    let _: Option<u32> = price_decimals(&OwnSource, scopes, any::<&str>(), any::<usize>()).await;
    let _: counterfoil_client::audit::Reference = Reference::Asset(any::<u32>());
    let _: HashMap<u64, String> = any::<Labels>().accounts;
    let _: String = Labels::load(any::<&mut Labels>(), client, |_: &Labels| String::new()).await;
    let formatter: Formatter<'_> = Formatter::new(any::<&Labels>()).with_elements_max(any::<usize>());
    let _: String = formatter.fields(scopes);
    let _: Option<(String, String)> = formatter.body(scopes);
    let _: Option<(String, String)> = event(any::<&api::Record>(), any::<&api::Event>(), formatter);
}

fn names() {
    use counterfoil_client::names::*;
    let _: u32 = Market::price_scale(any::<&Market>());
}

fn notation(text: &str) -> Result<(), counterfoil_client::notation::NotationError> {
    use counterfoil_client::notation::*;
    let _ = [NotationError::InvalidDuration, NotationError::InvalidWorkingDays, NotationError::InvalidRate];
    let _ = [NotationError::RateTooFine, NotationError::Negative, NotationError::TooLarge];
    let _ = [NotationError::NotWhole(any::<TimeUnit>()), NotationError::OutOfRange(any::<String>())];
    let _ = [TimeUnit::Milliseconds, TimeUnit::Seconds, TimeUnit::Minutes];
    let _ = [TimeUnit::Hours, TimeUnit::Days, TimeUnit::Weeks];
    let _: [bool; 2] = [is_bare(text), is_rate(text)];
    let _: Duration = duration(text, any::<TimeUnit>())?;
    let _: u64 = whole(text, any::<TimeUnit>())?;
    let _: u32 = within(any::<TimeUnit>(), 1..=2)(text)?;
    let _: [u64; 5] = [milliseconds(text)?, seconds(text)?, minutes(text)?, days(text)?, working_days(text)?];
    let _: [i32; 3] = [rate(text)?, rate_or_millionths(text)?, rate_or_percent(text)?];
    let _: Result<u64, counterfoil_client::dates::DateError> = time(text);
    Ok(())
}

fn polling() {
    use counterfoil_client::polling::*;
    let _: &BTreeMap<u64, Client> = StatusPoller::nodes(any::<&StatusPoller>());
    let _: Option<&Refusal> = StatusPoller::refusal(any::<&StatusPoller>());
}

fn readiness() {
    use counterfoil_client::health::Observation;
    use counterfoil_client::readiness::*;
    let _: [&'static str; 2] = [any::<Problem>().subject, any::<Problem>().remedy];
    let _: String = any::<Problem>().message;
    let _ = Backups::Unknown(any::<&str>());
    let _ = Backups::Listed(any::<&[(u64, api::GetBackupStatusResponse)]>(), any::<&api::ListBackupsResponse>());
    match any::<Backups<'_>>() {
        Backups::Unconfigured | Backups::Unknown(_) | Backups::Listed(..) => {}
    }
    let _: Vec<Problem> = problems(any::<&Observation<'_>>(), any::<Backups<'_>>());
}

async fn rejections(client: &Client) {
    use counterfoil_client::rejections::*;
    let _: String = describe(client, any::<&api::RejectionFigures>()).await;
}

async fn stock(client: &Client) -> Result<(), ClientError> {
    use counterfoil_client::stock::*;
    complete_recall(client, any::<&mut api::GetRecallResponse>()).await?;
    let _: bool = has_value_in_books(client).await?;
    let _: Option<(api::ValueAccount, api::AccountType)> = value_accounts(any::<&api::ValueChange>()).next();
    let _: api::ListStockValueResponse = all_values(client, any::<api::ListStockValueRequest>()).await?;
    Ok(())
}

fn time_zones() {
    use counterfoil_client::time_zones::*;
    preload();
    let _: Option<TimeZone> = find_preloaded(any::<&str>());
    let _: Vec<UtcOffset> = offsets(any::<&TimeZone>());
}

fn tokens() {
    use counterfoil_client::tokens::*;
    let _: NewToken = NewToken::generate_with_id(any::<CommandId>(), any::<String>(), any::<u64>());
}
