//! Uses the public names that the Rust client gained in commit 86b1b5a. Like `../rust_client.rs`, it must compile
//! unchanged, and is never run.

#![allow(dead_code)]

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::Duration;

use bytes::Bytes;
use counterfoil_client::amounts::AmountError;
use counterfoil_client::names::{LookupError, Names};
use counterfoil_client::polling::{StatusSample, StatusSamples};
use counterfoil_client::units::QuantityError;
use counterfoil_client::{Client, ClientError, ClientOptions, ConnectionOptions, Refusal, Subscription, api};
use counterfoil_core::types::CommandId;
use counterfoil_net::Dial;
use jiff::Timestamp;
use jiff::civil::{Date, DateTime, Time, Weekday};
use jiff::tz::TimeZone;

/// Stands for an argument or a field of type `T`.
fn any<T>() -> T {
    unreachable!("the program is never run")
}

async fn crate_root(client: Client, refusal: Refusal) {
    let ConnectionOptions { connect_timeout, keepalive_interval, keepalive_timeout } = ConnectionOptions::default();
    let _: [Duration; 3] = [connect_timeout, keepalive_interval, keepalive_timeout];
    let _: Result<Client, ClientError> =
        Client::over_with(any::<Dial>(), any::<&[&str]>(), any::<ClientOptions>(), any::<ConnectionOptions>());
    let _: Result<Option<api::CommandResult>, ClientError> =
        client.find_command_result(any::<api::CommandScope>(), any::<u64>(), any::<CommandId>()).await;
    let _: Result<Option<String>, ClientError> = client.closed_through_date().await;
    let _: Result<Vec<api::Event>, ClientError> = client.record_events(any::<u64>()).await;
    let _: [bool; 3] = [refusal.is_retryable(), refusal.is_unsupported_command(), refusal.is_archive_unavailable()];
    let _: Bytes = counterfoil_client::key_to_bytes("key");
    let _: CommandId = counterfoil_client::id_of_key("key");
    let _: Option<&mut u64> = Subscription::start_sequence(any::<&mut api::StreamTradesRequest>());
}

async fn calls(client: Client) -> Result<(), ClientError> {
    let _: api::GetAccountNamesResponse = client.get_account_names(any::<api::GetAccountNamesRequest>()).await?;
    let _: api::ListNamedAccountsResponse = client.list_named_accounts(any::<api::ListNamedAccountsRequest>()).await?;
    let _: api::GetTransactionResponse = client.get_transaction(any::<api::GetTransactionRequest>()).await?;
    let _: api::ListTransactionsResponse = client.list_transactions(any::<api::ListTransactionsRequest>()).await?;
    let _: api::ListHoldsResponse = client.list_holds(any::<api::ListHoldsRequest>()).await?;
    let _: api::GetStatementResponse = client.get_statement(any::<api::GetStatementRequest>()).await?;
    let _: api::GetTrialBalanceResponse = client.get_trial_balance(any::<api::GetTrialBalanceRequest>()).await?;
    let _: api::GetArchiveStatusResponse = client.get_archive_status(any::<api::GetArchiveStatusRequest>()).await?;
    let _: api::ListTickersResponse = client.list_tickers(any::<api::ListTickersRequest>()).await?;
    let _: api::FindItemsResponse = client.find_items(any::<api::FindItemsRequest>()).await?;
    let _: api::GetCompositionResponse = client.get_composition(any::<api::GetCompositionRequest>()).await?;
    let _: api::ListFillsResponse = client.list_fills(any::<api::ListFillsRequest>()).await?;
    let _: api::ListPositionsResponse = client.list_positions(any::<api::ListPositionsRequest>()).await?;
    let _: api::GetTradeResponse = client.get_trade(any::<api::GetTradeRequest>()).await?;
    let _: api::GetTradeReportResponse = client.get_trade_report(any::<api::GetTradeReportRequest>()).await?;
    let _: api::ListTradeReportsResponse = client.list_trade_reports(any::<api::ListTradeReportsRequest>()).await?;
    let _: api::ListFeeTiersResponse = client.list_fee_tiers(any::<api::ListFeeTiersRequest>()).await?;
    let _: api::GetFeeRatesResponse = client.get_fee_rates(any::<api::GetFeeRatesRequest>()).await?;
    let _: api::GetCancelTimersResponse = client.get_cancel_timers(any::<api::GetCancelTimersRequest>()).await?;
    Ok(())
}

fn accounting() {
    use counterfoil_client::accounting::*;
    let _: String = transaction_change(any::<&api::TransactionChange>());
    let _: String = name_or_number(any::<&str>(), any::<u64>());
    let _: String = key_or_id(any::<&str>(), any::<&[u8]>());
    let _: String = metadata(any::<&[api::MetadataEntry]>());
    let _: i128 = on_normal_side(any::<i64>(), any::<api::EntrySide>());
    let _: [String; 2] = debit_and_credit(any::<i64>(), any::<u32>());
    let _ = Column::Text(any::<&'static str>());
    let _ = Column::Number(any::<&'static str>());
    match any::<Column>() {
        Column::Text(_) | Column::Number(_) => {}
    }
    let _: &'static str = Column::heading(any::<Column>());
    let _: &[Column] = TRIAL_BALANCE_COLUMNS;
    let _: Vec<String> = trial_balance_row(any::<&api::TrialBalanceRow>(), any::<&api::Asset>());
    let _: &[Column] = STATEMENT_COLUMNS;
    let _: String = counterparties(any::<&api::StatementLine>());
    let _: Vec<String> = statement_row(any::<&api::StatementLine>(), any::<&api::Asset>(), any::<api::EntrySide>());
    let _: Vec<String> = statement_balance_row(
        any::<&str>(),
        any::<&str>(),
        any::<i64>(),
        any::<&api::Asset>(),
        any::<api::EntrySide>(),
    );
    let _: [fn(i32) -> String; 5] = [account_type, entry_side, entry_kind, transaction_state, leg_change];
}

async fn amendments() {
    use counterfoil_client::amendments::*;
    let _: Result<u64, ClientError> =
        unchanged_quantity(any::<&Client>(), any::<&api::Order>(), any::<Option<CommandId>>()).await;
    let _: Option<api::Transfer> = reversal(any::<&api::GetTransferResponse>());
}

fn amounts() {
    use counterfoil_client::amounts::*;
    let _: u32 = FINE_PLACES;
    let _: u32 = PERCENT_SCALE;
    let _ = AmountError::Separators(any::<String>());
    let _ = AmountError::Decimal(any());
    let _: String = format(any::<i128>(), any::<u32>());
    let _: String = format_fine(any::<i128>(), any::<u32>());
    let _: String = format_percent(any::<i128>());
    let _: Option<u64> = average_price(any::<&api::Candle>(), any::<u32>());
    let _: Result<u64, AmountError> = parse(any::<&str>(), any::<u32>());
}

async fn audit() {
    use counterfoil_client::audit::*;
    let _: u64 = any::<Entry>().sequence;
    let _: String = any::<Entry>().principal;
    let _: api::AuditKind = any::<Entry>().kind;
    let _: String = any::<Entry>().action;
    let _: String = kind_name(any::<api::AuditKind>());
    let _: Vec<Entry> = entries(any::<&api::Record>(), any::<&Labels>());
    let _: Option<String> = sentence(any::<&api::event::Body>(), any::<&Labels>());
    let _ = Reference::Asset(any::<u32>());
    let _ = Reference::Market(any::<u32>());
    let _ = Reference::Plant(any::<u32>());
    let _ = Reference::Principal(any::<u32>());
    match any::<Reference>() {
        Reference::Asset(_) | Reference::Market(_) | Reference::Plant(_) | Reference::Principal(_) => {}
    }
    let _: HashMap<u32, api::Asset> = any::<Labels>().assets;
    let _: HashMap<u32, api::Market> = any::<Labels>().markets;
    let _: HashMap<u32, String> = any::<Labels>().plants;
    let _: HashMap<u32, String> = any::<Labels>().principals;
    let _ = Labels::default();
    Labels::add_principals(any::<&mut Labels>(), any::<&api::ListAuditTrailResponse>());
    let _: Vec<Reference> = Labels::missing(any::<&mut Labels>(), any::<&[api::Record]>());
    Labels::fetch(any::<&mut Labels>(), any::<&mut Names>(), any::<&[api::Record]>()).await;
}

async fn backups() {
    use counterfoil_client::backups::*;
    let _ = WaitError::Client(any::<ClientError>());
    let _ = WaitError::Failed(any::<Box<api::BackupFailure>>());
    let _ = WaitError::Timeout { seconds: any::<u64>(), last_problem: any::<String>() };
    match any::<WaitError>() {
        WaitError::Client(_) | WaitError::Failed(_) | WaitError::Timeout { .. } => {}
    }
    let _: PendingVerification = PendingVerification::first(any::<String>());
    let _: Result<PendingVerification, ClientError> =
        PendingVerification::next(any::<&Client>(), any::<String>()).await;
    let _: Result<api::Backup, WaitError> =
        PendingVerification::wait(any::<&PendingVerification>(), any::<&Client>(), any::<Duration>()).await;
}

async fn bom() {
    use counterfoil_client::bom::*;
    let _ = BomError::Client(any::<ClientError>());
    let _ = BomError::Overflow;
    let _: Result<Vec<api::Material>, BomError> =
        components(any::<&Client>(), any::<u32>(), any::<u64>(), any::<i32>()).await;
}

async fn calendar() {
    use counterfoil_client::calendar::*;
    let _: u64 = WARNING_DAYS;
    let _ = TradingHours {
        open: any::<Time>(),
        close: any::<Time>(),
        zone: any::<TimeZone>(),
        opening_auction_minutes: any::<u16>(),
        closing_auction_minutes: any::<u16>(),
        weekdays: any::<Vec<Weekday>>(),
        holidays: any::<Vec<Date>>(),
        last_day: any::<Option<Date>>(),
    };
    let _ = CalendarError::SkippedTime(any::<DateTime>());
    let _ = CalendarError::InvalidEarlyClose(any::<Date>());
    let _ = CalendarError::NotATradingDay(any::<Date>());
    let _ = CalendarError::NotAHoliday(any::<Date>());
    let _ = CalendarError::NotAnEarlyClose(any::<Date>());
    let _ = CalendarError::UnknownZone(any::<String>());
    let _ = CalendarError::ClosesTooEarly;
    let _ = CalendarError::AuctionOverlaps;
    let _ = CalendarError::OutOfRange;
    let _ = CalendarError::TooManyChanges;
    let _ = CalendarError::NeverOpens;
    let _ = CalendarError::InvalidBreak;
    let _ = CalendarError::TooManyBreaks;
    let _ = CalendarError::TooManyDates;
    let _ = CalendarError::NoCalendar;
    let _: Result<Vec<api::PhaseChange>, CalendarError> =
        TradingHours::phase_changes(any::<&TradingHours>(), any::<Timestamp>());
    let _: Result<api::TradingCalendar, CalendarError> =
        TradingHours::calendar(any::<&TradingHours>(), any::<&[(Time, Time)]>());
    let _: api::SetMarketSchedule = as_schedule(any::<api::SetTradingHours>(), any::<Timestamp>());
    let _: Result<Vec<api::PhaseChange>, CalendarError> =
        changes(any::<&api::TradingCalendar>(), any::<Timestamp>(), any::<Option<Date>>());
    let _: String = describe(any::<&api::TradingCalendar>());
    let _: String = describe_early_close(any::<&api::EarlyClose>());
    let _: u64 = schedule_end(any::<&api::Market>());
    let _: Option<String> = expiry_warning(any::<&api::Market>(), any::<u64>());
    let _: Vec<Date> = any::<CalendarEdit>().add_holidays;
    let _: Vec<Date> = any::<CalendarEdit>().remove_holidays;
    let _: Vec<(Date, Time)> = any::<CalendarEdit>().early_closes;
    let _: Vec<Date> = any::<CalendarEdit>().remove_early_closes;
    let _: Option<Date> = any::<CalendarEdit>().last_day;
    let _: bool = any::<CalendarEdit>().renew;
    let _ = CalendarEdit::default();
    let _: HoursBasis = HoursBasis::new(any::<&api::Market>(), any::<Timestamp>());
    let _: Result<HoursBasis, ClientError> =
        HoursBasis::load(any::<&Client>(), any::<&api::Market>(), any::<Option<CommandId>>()).await;
    let _: Timestamp = HoursBasis::now(any::<&HoursBasis>());
    let _: Result<api::SetTradingHours, CalendarError> =
        HoursBasis::command(any::<&HoursBasis>(), any::<Option<api::TradingCalendar>>(), any::<&CalendarEdit>());
}

fn dates() {
    use counterfoil_client::dates::*;
    let _ = DateError::MissingTime(any::<String>());
    let _ = DateError::InvalidDate;
    let _ = DateError::InvalidTime;
    let _ = DateError::Inexact;
    let _ = DateError::OutOfRange;
    let _: String = format(any::<i32>());
    let _: String = format_time_ms(any::<u64>());
    let _: Result<i32, DateError> = parse(any::<&str>());
    let _: Result<u64, DateError> = parse_time(any::<&str>());
}

async fn firming() {
    use counterfoil_client::firming::*;
    let _ = Firming {
        planning_day: any::<i32>(),
        until_day: any::<Option<i32>>(),
        location_id: any::<u64>(),
        output_location_id: any::<u64>(),
        backflush: any::<bool>(),
        allow_over_issue: any::<bool>(),
        versions: any::<Vec<api::ChosenVersion>>(),
        expedited: any::<bool>(),
        substituted: any::<bool>(),
    };
    let _ = Firming::default();
    let _: api::CommandResult = any::<FirmingOutcome>().result;
    let _: usize = any::<FirmingOutcome>().work_orders;
    let _: usize = any::<FirmingOutcome>().purchases;
    let _: bool = any::<FirmingOutcome>().truncated;
    let _ = FirmingError::Client(any::<ClientError>());
    let _ = FirmingError::Rejected(any::<i32>());
    let _: Result<FirmingOutcome, FirmingError> =
        Firming::run(any::<&Firming>(), any::<&Client>(), any::<&api::ProductionPlan>(), any::<CommandId>()).await;
    let _: Result<FirmingOutcome, FirmingError> =
        Firming::run_with_key(any::<&Firming>(), any::<&Client>(), any::<&api::ProductionPlan>(), any::<Bytes>()).await;
    let _: Result<Option<api::CommandResult>, LookupError> =
        earlier_result(any::<&Client>(), any::<&str>(), any::<CommandId>()).await;
}

fn format() {
    use counterfoil_client::format::*;
    let _: Cow<'_, str> = csv_text(any::<&str>());
    let _: String = duration(any::<Duration>());
    let _: String = clock_offset(any::<u64>());
    let _: String = bytes(any::<u64>());
    let _: String = grouped(any::<&str>());
    let _: String = enum_name(any::<&str>(), any::<&str>());
    let _: Cow<'_, str> = escape_hidden(any::<&str>());
}

fn health() {
    use counterfoil_client::health::*;
    let _: u64 = SILENCE_MAX_MS;
    let _: u64 = DISK_FREE_MIN;
    let _: Duration = ARCHIVE_LAG_MAX;
    match any::<Severity>() {
        Severity::Critical | Severity::Warning => {}
    }
    let _ = Finding { severity: any::<Severity>(), message: any::<String>() };
    let _: &api::GetStatusResponse = any::<Observation<'_>>().reference;
    let _: Vec<&api::GetStatusResponse> = any::<Observation<'_>>().statuses;
    let _: bool = any::<Observation<'_>>().all_queried;
    let _: Vec<&api::GetStatusResponse> = any::<Observation<'_>>().previous;
    let _: &str = any::<Observation<'_>>().backup_alarm;
    let _: bool = any::<Observation<'_>>().backups_unconfigured;
    let _: Observation<'_> = Observation::new(any::<&api::GetStatusResponse>(), any::<Vec<&api::GetStatusResponse>>());
    Observation::set_backup_status(any::<&mut Observation<'_>>(), any::<Option<&api::GetBackupStatusResponse>>());
    let _: Option<&api::GetStatusResponse> = Observation::status_of(any::<&Observation<'_>>(), any::<u64>());
    let _: Option<u64> = Observation::lag(any::<&Observation<'_>>(), any::<u64>());
    let _: Vec<Finding> = Observation::findings(any::<&Observation<'_>>());
    let _: Option<Finding> = schedule_finding(any::<&[api::Market]>(), any::<u64>());
    let _: f64 = queue_usage(any::<&api::Load>());
}

async fn items() {
    use counterfoil_client::items::*;
    let _ = FineCostError::Client(any::<ClientError>());
    let _ = FineCostError::FeatureLevel(any::<u32>());
    match any::<FineCostError>() {
        FineCostError::Client(_) | FineCostError::FeatureLevel(_) => {}
    }
    let _: Result<api::CommandResult, FineCostError> =
        define_with_fine_cost(any::<&Client>(), any::<CommandId>(), any::<api::DefineItem>(), any::<u64>()).await;
    let _: Result<api::CommandResult, FineCostError> =
        define_with_fine_cost_and_key(any::<&Client>(), any::<Bytes>(), any::<api::DefineItem>(), any::<u64>()).await;
    let _: Result<Option<api::Item>, ClientError> = find(any::<&Client>(), any::<u32>()).await;
    let _: api::DefineItem = definition(any::<&api::Item>());
    let _: api::Units = merge_units(any::<api::Item>(), any::<Option<String>>(), any::<bool>());
}

fn load() {
    use counterfoil_client::load::*;
    let _: Duration = HISTORY_SPAN;
    let _ = Throughput {
        commands: any::<f64>(),
        rejected: any::<f64>(),
        p50: any::<Option<Duration>>(),
        p99: any::<Option<Duration>>(),
        queue: any::<f64>(),
    };
    let _ = Throughput::default();
    let _ = LoadSample {
        commands: any::<Option<f64>>(),
        p50: any::<Option<Duration>>(),
        p99: any::<Option<Duration>>(),
        lag: any::<Option<u64>>(),
    };
    let _ = LoadSample::default();
    let _: LoadSample = LoadSample::peak(any::<LoadSample>(), any::<LoadSample>());
    let _ = LoadChart { until: any::<Duration>(), span: any::<Duration>(), columns: any::<Vec<LoadSample>>() };
    let _ = LoadChart::default();
    let _: LoadSample = LoadChart::peak(any::<&LoadChart>());
    let _ = LoadHistory::default();
    let _: LoadHistory = LoadHistory::new(any::<Duration>());
    let _: usize = LoadHistory::sample_count(any::<&LoadHistory>());
    LoadHistory::observe(any::<&mut LoadHistory>(), any::<Duration>(), any::<&StatusSamples>());
    let _: LoadChart = LoadHistory::chart(any::<&LoadHistory>(), any::<u16>());
    let _: Option<f64> = rate(any::<&StatusSample>(), any::<&StatusSample>(), any::<fn(&api::Load) -> u64>());
    let _: Option<Throughput> = throughput(any::<&StatusSamples>(), any::<&StatusSamples>());
}

async fn membership() {
    use counterfoil_client::membership::*;
    let _ = MembershipError::Client(any::<ClientError>());
    let _ = MembershipError::NotAMember { node_id: any::<u64>(), reported_by: any::<u64>() };
    match any::<MembershipError>() {
        MembershipError::Client(_) | MembershipError::NotAMember { .. } => {}
    }
    let _: Result<api::AddMemberRequest, MembershipError> =
        replacement_of(any::<&Client>(), any::<u64>(), any::<u64>()).await;
    let _: Result<u8, ClientError> = when_in_sync(
        any::<Duration>(),
        any::<fn(&Refusal)>(),
        any::<fn() -> std::future::Ready<Result<u8, ClientError>>>(),
    )
    .await;
}

async fn names() {
    use counterfoil_client::names::*;
    let _ = LookupError::Client(any::<ClientError>());
    let _ = LookupError::NotFound { message: any::<String>(), suggestions: any::<Vec<String>>() };
    let _ = LookupError::AmbiguousPlan { name: any::<String>(), ids: any::<Vec<u64>>() };
    let _ =
        LookupError::AmbiguousItem { text: any::<String>(), count: any::<usize>(), candidates: any::<Vec<String>>() };
    let _ = LookupError::AmbiguousNumber { text: any::<String>(), asset: any::<String>(), item: any::<String>() };
    let _ = NameOrId { name: any::<Option<&str>>(), id: any::<Option<u64>>() };
    let _: NameOrId<'_> = NameOrId::new(any::<&str>());
    let _: Names = Names::new(any::<Client>());
    let _: Result<&api::GetCallerResponse, LookupError> = Names::caller(any::<&mut Names>()).await;
    let _: Result<api::Item, LookupError> = Names::item(any::<&Names>(), any::<u32>()).await;
    let _: Result<api::Units, LookupError> =
        Names::units_for(any::<&Names>(), any::<Vec<&str>>(), any::<&api::Asset>()).await;
    let _: Result<api::Asset, LookupError> = Names::currency_of(any::<&mut Names>(), any::<u32>()).await;
    let _: Result<&[api::Principal], LookupError> = Names::principals(any::<&mut Names>()).await;
    let _: String = Names::principal_name(any::<&mut Names>(), any::<u32>()).await;
    let _: Result<Market, LookupError> = Names::market(any::<&mut Names>(), any::<&str>()).await;
    let _: Result<api::GetMarketResponse, LookupError> =
        Names::get_market(any::<&Names>(), any::<&str>(), any::<Option<api::Consistency>>()).await;
    let _: Result<Market, LookupError> = Names::market_by_id(any::<&mut Names>(), any::<u32>()).await;
    let _: Result<api::Plant, LookupError> = Names::plant(any::<&mut Names>(), any::<&str>()).await;
    let _: Result<api::Plant, LookupError> = Names::plant_by_id(any::<&mut Names>(), any::<u32>()).await;
    let _: Option<String> = Names::plant_name(any::<&mut Names>(), any::<u32>()).await;
    let _: Result<Vec<api::Plant>, LookupError> = Names::all_plants(any::<&Names>()).await;
    let _: Result<api::ProductionPlan, LookupError> = Names::plan(any::<&mut Names>(), any::<&str>()).await;
    let _: Result<u64, LookupError> = Names::plan_id(any::<&mut Names>(), any::<&str>()).await;
    let _: Result<Vec<api::ProductionPlan>, LookupError> = Names::plans(any::<&Names>(), any::<u32>()).await;
    let _: Result<Market, LookupError> = Names::with_assets(any::<&mut Names>(), any::<api::Market>()).await;
    let _ = Market { market: any::<api::Market>(), base: any::<api::Asset>(), quote: any::<api::Asset>() };
    let _: Option<&'static str> = Market::status(any::<&Market>());
    let _: String = Market::price(any::<&Market>(), any::<u64>());
    let _: String = Market::quantity(any::<&Market>(), any::<u64>());
    let _: String = Market::money(any::<&Market>(), any::<i128>());
    let _: Vec<String> = similar(any::<&str>(), any::<std::vec::IntoIter<String>>());
    let _: Result<u64, LookupError> = Names::account(any::<&mut Names>(), any::<&str>()).await;
    let _: Result<Vec<u64>, LookupError> = Names::accounts(any::<&mut Names>(), any::<&[&str]>()).await;
    Names::load_account_names(any::<&mut Names>(), any::<Vec<u64>>()).await;
    let _: Result<(), LookupError> = Names::try_load_account_names(any::<&mut Names>(), any::<Vec<u64>>()).await;
    let _: &str = Names::cached_account_name(any::<&Names>(), any::<u64>());
    let _: String = Names::account_name(any::<&mut Names>(), any::<u64>()).await;
    Names::add_account_name(any::<&mut Names>(), any::<u64>(), any::<&str>());
    let _: bool = Names::reads_account(any::<&mut Names>(), any::<u64>()).await;
    let _: Result<api::Asset, LookupError> = Names::asset(any::<&mut Names>(), any::<&str>()).await;
    let _: Result<api::GetAssetResponse, LookupError> =
        Names::get_asset(any::<&Names>(), any::<&str>(), any::<Option<api::Consistency>>()).await;
    let _: Result<api::Asset, LookupError> = Names::asset_by_id(any::<&mut Names>(), any::<u32>()).await;
    let _: Result<api::Asset, LookupError> = Names::item_asset(any::<&mut Names>(), any::<&str>()).await;
}

async fn polling() {
    use counterfoil_client::polling::*;
    let _ = StatusSample { at: any::<Duration>(), status: any::<api::GetStatusResponse>() };
    let _: StatusPoller = StatusPoller::new(any::<&[&str]>());
    let _: StatusPoller = StatusPoller::with_repeat_timeout(any::<StatusPoller>(), any::<Duration>());
    let _: &[String] = StatusPoller::given_endpoints(any::<&StatusPoller>());
    let _: BTreeSet<String> = StatusPoller::all_endpoints(any::<&StatusPoller>(), any::<&StatusSamples>());
    let _: Result<StatusSamples, String> =
        StatusPoller::poll(any::<&mut StatusPoller>(), any::<fn(&str) -> Result<Client, String>>()).await;
    let _: BTreeMap<u64, StatusSample> = any::<StatusSamples>();
}

fn prices() {
    use counterfoil_client::prices::*;
    let _ = PriceError::Amount(any::<AmountError>());
    let _ = PriceError::Per(any::<QuantityError>());
    let _ = PriceError::PerOutOfRange;
    let _: Result<api::ExactPrice, PriceError> =
        parse(any::<&str>(), any::<&api::Asset>(), any::<&api::Units>(), any::<&api::Asset>());
    let _: String = per_pack_of(any::<&str>(), any::<&str>(), any::<&api::Units>());
    let _: String = format(any::<api::ExactPrice>(), any::<&api::Asset>(), any::<&api::Units>(), any::<&api::Asset>());
    let _: String = format_amount(any::<api::ExactPrice>(), any::<&api::Asset>());
    let _: String = format_per(any::<api::ExactPrice>(), any::<&api::Asset>());
    let _: i128 = total(any::<api::ExactPrice>(), any::<u64>());
    let _: api::ExactPrice = per_unit(any::<u64>(), any::<&api::Asset>());
    let _: Option<u64> = plain(any::<api::ExactPrice>(), any::<&api::Asset>());
    let _: Option<api::ExactPrice> = of_purchase(any::<&api::PurchaseTerms>(), any::<&api::Asset>());
    let _: Vec<(u64, api::ExactPrice)> =
        breaks(any::<&api::ItemDetails>(), any::<&api::Supplier>(), any::<&api::Asset>());
    set_break(
        any::<&mut api::Supplier>(),
        any::<&mut Vec<api::SupplierPrice>>(),
        any::<u64>(),
        any::<api::ExactPrice>(),
        any::<&api::Asset>(),
    );
}

async fn rejections() {
    use counterfoil_client::rejections::*;
    let _: String = name(any::<i32>());
    let _: Option<String> =
        numbers(any::<&Client>(), any::<&mut Names>(), any::<&api::command::Body>(), any::<api::Rejection>()).await;
    let _: Option<String> =
        details(any::<&Client>(), any::<&mut Names>(), any::<&api::command::Body>(), any::<&api::CommandResult>())
            .await;
}

async fn stock() {
    use counterfoil_client::stock::*;
    let _ = LotError::Client(any::<ClientError>());
    let _ = LotError::Rejected(any::<i32>());
    match any::<LotError>() {
        LotError::Client(_) | LotError::Rejected(_) => {}
    }
    let _: Result<(), LotError> =
        set_lot(any::<&Client>(), any::<u32>(), any::<String>(), any::<api::set_lot::Change>()).await;
    let _: Result<api::LotTerms, ClientError> = lot_terms(any::<&Client>(), any::<u32>(), any::<&str>()).await;
    let _: Result<Vec<api::Lot>, ClientError> =
        lots_of(any::<&Client>(), any::<u64>(), any::<u32>(), any::<Option<api::Consistency>>()).await;
    let _: Option<String> = describe_expiry(any::<&api::LotTerms>());
    let _: Result<api::GetRecallResponse, LotError> =
        quarantine_recalled(any::<&Client>(), any::<api::GetRecallRequest>(), any::<&str>()).await;
    let _: Result<api::ListStockValueResponse, ClientError> =
        all_values(any::<&Client>(), any::<api::ListStockValueRequest>()).await;
    let _ = Line::Change(any::<api::StockCause>());
    let _ = Line::Day(any::<i32>());
    match any::<Line>() {
        Line::Before | Line::Change(_) | Line::Day(_) | Line::After => {}
    }
    let _: Vec<(Line, i64, i64)> = lines(any::<&api::StockValue>(), any::<bool>());
    let _: BTreeMap<u32, BTreeMap<Line, i128>> = totals(any::<&[api::StockValue]>(), any::<bool>());
}

fn time_zones() {
    use counterfoil_client::time_zones::*;
    let _: Option<TimeZone> = find(any::<&str>());
}

fn tokens() {
    use counterfoil_client::tokens::*;
    let _ = NewToken { command: any::<api::Command>(), text: any::<String>() };
    let _: NewToken = NewToken::generate(any::<String>(), any::<Option<Duration>>());
    let _: Option<CommandId> = id_of(any::<&str>());
}

fn units() {
    use counterfoil_client::units::*;
    let _ = QuantityError::Amount(any::<AmountError>());
    let _ = QuantityError::Inexact { text: any::<String>(), code: any::<String>(), smallest: any::<String>() };
    let _ = QuantityError::UnknownUnit { unit: any::<String>(), code: any::<String>(), known: any::<String>() };
    let _ = QuantityError::Client(any::<ClientError>());
    let _: Result<counterfoil_core::command::Units, ClientError> = to_core(any::<&api::Units>());
    let _: Result<u64, QuantityError> = parse_quantity(any::<&str>(), any::<&api::Asset>(), any::<&api::Units>());
}
