//! Market administration, trading hours, trade capture and positions through `ctl`.

use counterfoil::client::{Client, ClientOptions};
use counterfoil::proto::v1::{self as pb, command::Body, command_service_client::CommandServiceClient};
use jiff::{Timestamp, ToSpan as _, tz::TimeZone};

use crate::support::dev::{Dev, free_ports};

const EVERY_DAY: &str = "--days mon,tue,wed,thu,fri,sat,sun";

/// A cluster of one node with the demo data.
struct Venue {
    dev: Dev,
    _directory: tempfile::TempDir,
}

impl Venue {
    fn start() -> Self {
        let directory = tempfile::tempdir().expect("a temporary directory");
        Self { dev: Dev::start_with(directory.path(), free_ports(), &["--nodes", "1"]), _directory: directory }
    }

    /// Runs `ctl` and checks its exit code, and that its output contains each text. Returns the output, with each run
    /// of whitespace replaced by one space.
    fn check(&self, code: i32, line: &str, texts: &[&str]) -> String {
        let (actual, stdout, stderr) = self.dev.run(&["ctl"].into_iter().chain(line.split(' ')).collect::<Vec<_>>());
        let output = (stdout + &stderr).split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(actual, code, "{line}: {output}");
        for text in texts {
            assert!(output.contains(text), "{line}: {text:?} is not in {output}");
        }
        output
    }

    /// Runs a command and returns the number at a JSON pointer in its result.
    fn number(&self, line: &str, pointer: &str) -> u64 {
        let result = self.dev.ctl(&line.split(' ').collect::<Vec<_>>());
        result.pointer(pointer).and_then(serde_json::Value::as_u64).unwrap_or_else(|| panic!("{line}: {result}"))
    }

    /// Executes a command through tonic's generated stub.
    async fn execute(&self, key: &str, body: Body) -> pb::CommandResult {
        let endpoint = format!("http://{}", self.dev.endpoints().next().expect("a node"));
        let channel = tonic::transport::Endpoint::new(endpoint).expect("an endpoint").connect_lazy();
        let command = Some(pb::Command { id: key.to_owned().into(), linked: false, body: Some(body) });
        let response = CommandServiceClient::new(channel).execute(pb::ExecuteRequest { command }).await;
        response.expect("a response").into_inner().result.expect("a result")
    }

    fn market(&self, symbol: &str) -> serde_json::Value {
        self.dev.ctl(&["market", "get", symbol])["market"].clone()
    }

    fn place(&self, terms: &str) -> u64 {
        self.number(&format!("order place --market AAPL/USD {terms}"), "/order/order_id")
    }

    /// Checks that `watch` prints each text for the events so far.
    fn check_events(&self, texts: &[&str]) -> String {
        let last = self.number("asset list", "/position/sequence");
        self.check(0, &format!("watch --from 1 --to {last}"), texts)
    }
}

/// Returns the date in UTC that is this many days from today.
fn day(offset: i32) -> String {
    (TimeZone::UTC.to_datetime(Timestamp::now()).date() + offset.days()).to_string()
}

#[test]
fn the_ledger_assigns_omitted_ids_and_a_retry_reports_the_same() {
    let venue = Venue::start();
    let market = "--symbol AAPL/EUR --base AAPL --quote EUR --tick 0.01 --lot 1 --fee-account 2 --quantity-max 9 --notional-max 9";
    for (kind, name, options) in
        [("asset", "EUR", "--code EUR --scale 2 --kind currency"), ("market", "AAPL/EUR", market)]
    {
        let create = format!("{kind} create {options} --key new-{kind}");
        venue.check(1, &format!("{create} --{kind}-id 0"), &[&format!("--{kind}-id")]);
        let id = venue.number(&create, &format!("/{kind}_id"));
        assert_eq!(venue.number(&format!("{kind} get {name}"), &format!("/{kind}/{kind}_id")), id);
        venue.check(0, &create, &["duplicate request", &format!("{kind} {id}")]);
    }
    let account = venue.number("account create", "/account_id");
    let define =
        format!("production plant define --name WORKS --production 1 --scrap 1 --adjustment 1 --locations {account}");
    venue.check(1, "account create --account-id 0", &["--account-id"]);
    venue.check(1, &format!("{define} --plant-id 0"), &["--plant-id"]);
    let plant = venue.number(&define, "/plant_id");
    venue.check(0, "production plant list", &[&format!("{plant} WORKS")]);
    venue.check(0, "access grant ann reader --everything", &[]);
    venue.check(0, "access audit --principal anonymous", &["granted the role reader"]);
}

#[tokio::test]
async fn a_markets_orders_are_cancelled_through_ctl_grpc_and_the_client() {
    let venue = Venue::start();
    let market_id = venue.number("market get AAPL/USD", "/market/market_id") as u32;
    let cancel = Body::CancelMarketOrders(pb::CancelMarketOrders { market_id });
    let place_two = || {
        venue.place("--account 1001 --side buy --quantity 1 --limit 100");
        venue.place("--account 1002 --side sell --quantity 1 --stop 90 --limit 80")
    };
    let stop = place_two();
    venue.check(0, "market cancel-orders AAPL/USD", &["cancelled 2 order"]);
    venue.check(0, &format!("order get {stop}"), &["cancelled, mass-cancel"]);

    place_two();
    let result = venue.execute("by-stub", cancel.clone()).await;
    assert_eq!((result.cancelled_count, result.balances.len()), (2, 0));

    place_two();
    assert!(venue.execute("by-stub", cancel.clone()).await.duplicate);
    let client =
        Client::new(&venue.dev.endpoints().collect::<Vec<_>>(), ClientOptions::default()).expect("an endpoint");
    let result = client.execute(pb::Command { id: "by-client".into(), linked: false, body: Some(cancel) }).await;
    assert_eq!(result.expect("a result").cancelled_count, 2);
}

#[test]
fn a_market_is_amended_suspended_and_delisted() {
    let venue = Venue::start();
    let order = venue.place("--account id:1001 --side buy --quantity 1 --limit 100.01");
    venue.check(0, "market amend AAPL/USD --tick 0.05 --maker-fee 0", &[]);
    venue.check(0, &format!("order get {order}"), &["1001 (customers:ann)", "cancelled, market-amended"]);

    venue.check(0, "fee-tier set MM --maker-fee -0.5bp --taker-fee 0.015%", &[]);
    venue.check(3, "fee-tier assign VIP --account 1001", &["UNKNOWN_FEE_TIER", "fee-tier list"]);
    venue.check(0, "fee-tier assign MM --account 1001", &[]);
    venue.check(0, "fee-tier rates --account 1001 --market AAPL/USD", &["tier MM maker fee -50 (-0.005%)"]);

    venue.check(0, "market bands AAPL/USD --dynamic 200bp", &[]);
    venue.check(0, "market bands AAPL/USD --static 10% --key static", &[]);
    venue.check(0, "market bands AAPL/USD", &["static 10.0000%", "dynamic 2.0000%"]);
    venue.check(0, "market bands AAPL/USD --dynamic 0%", &[]);
    venue.check(0, "market bands AAPL/USD --static 10% --key static", &[]);
    venue.check(3, "market reference AAPL/USD 100.01", &["price 100.01 USD, tick size 0.05 USD."]);
    venue.check(0, "market reference AAPL/USD 100", &[]);
    venue.check(2, "market auction-rules AAPL/USD --random-end 30 --key rules", &["--seed: is required"]);
    venue.check(
        0,
        "market auction-rules AAPL/USD --extension 1m --random-end 30 --nearest-limit --seed 987654321",
        &[],
    );
    venue.check(0, "market suspend AAPL/USD", &[]);
    let details = ["0% / 0.02%", "halted suspended", "band range 90.00 to 110.00", "up to 3 of 60 s", "up to 30 s"];
    assert!(venue.check(0, "market get AAPL/USD", &details).contains("tie-break nearest limit price"));
    venue.check(0, "market resume AAPL/USD", &[]);
    venue.check(0, "market amend AAPL/USD --tick 40", &["the band range of AAPL/USD is empty", "market reference"]);
    venue.check(0, "market get AAPL/USD", &["band range empty, so nothing can trade"]);

    venue.check(2, "market delist AAPL/USD", &["--yes", "cannot be undone"]);
    venue.check(0, "market tickers", &["AAPL/USD continuous"]);
    venue.check(0, "market delist AAPL/USD --yes", &[]);
    venue.check(0, "market list", &["closed delisted"]);
    let sentences = ["market amended market AAPL/USD, tick 0.05 USD, maker fee 0%", "market AAPL/USD, suspended no"];
    assert!(!venue.check_events(&sentences).contains("987654321"), "the seed is secret");
}

#[test]
fn hours_take_effect_at_once_and_the_stored_calendar_is_edited() {
    let venue = Venue::start();
    let hours =
        |code, options: &str, texts: &[&str]| venue.check(code, &format!("market hours AAPL/USD {options}"), texts);
    hours(2, "--renew", &["no stored calendar"]);
    let (holidays, last) = (format!("{},{}", day(0), day(1)), day(10));
    let set = format!("--open 09:00 --close 17:00 --break 12:00-13:00 {EVERY_DAY} --holiday {holidays} --until {last}");
    hours(0, &set, &["the schedule of AAPL/USD runs out in"]);
    venue.check(
        3,
        "order place --account 1001 --market AAPL/USD --side buy --quantity 1 --limit 1",
        &["MARKET_CLOSED"],
    );
    venue.check(0, "market get AAPL/USD", &["09:00-12:00, 13:00-17:00 UTC", "runs out in"]);
    let (_, dashboard, _) = venue.dev.run(&["top", "--every", "0.2"]);
    assert!(dashboard.contains("the schedule of AAPL/USD runs out in"), "{dashboard}");

    let warnings = ["2020-01-06 is in the past", "2020-01-07 is in the past"];
    hours(0, "--add-holiday 2020-01-06 --early-close 2020-01-07=11:00", &warnings);
    let [added, half] = [day(5), day(6)];
    hours(0, &format!("--add-holiday {added} --early-close {half}=11:00"), &[]);
    let closes = [format!("{half} 11:00:00.000 UTC closed"), format!("{last} 17:00:00.000 UTC closed hours")];
    let shown = venue.check(0, "market hours AAPL/USD", &[&closes[0], &closes[1], &format!("{half} at 11:00")]);
    assert!(!shown.contains(&format!("{added} 09:00")), "{shown}");

    let remove = format!("--remove-holiday {added} --key reopen");
    hours(0, &remove, &[]);
    hours(2, &format!("--remove-holiday {added}"), &["is not a holiday"]);
    assert!(!hours(0, "--renew", &[]).contains("runs out"));
    hours(0, &remove, &["duplicate request"]);
    let shown = venue.check(0, "market hours AAPL/USD", &[&format!("{added} 09:00"), &format!("{} 09:00", day(365))]);
    assert!(!shown.contains("runs out"), "{shown}");
    venue.check_events(&["weekdays [Mon; Tue", "holidays [", "early closes [date"]);

    hours(2, &format!("--early-close {}=11:00", day(1)), &["--early-close", "is a holiday"]);
    hours(0, &format!("--until {}", day(3_000)), &[]);
    venue.check(0, "market get AAPL/USD", &[&format!("scheduled through {} 17:00", day(3_000))]);
    for time in ["17:00", "00:00"] {
        hours(0, &format!("--open {time} --close {time} {EVERY_DAY} --reset-omitted"), &[]);
        venue.check(0, "market list", &["continuous"]);
        venue.place("--account 1001 --side buy --quantity 1 --limit 1 --tif day");
    }
}

#[tokio::test]
async fn generated_stubs_set_and_edit_a_calendar_like_ctl() {
    let venue = Venue::start();
    let market_id = venue.number("market get AMZN/USD", "/market/market_id") as u32;
    // The markets stay closed during the test, so their schedules do not advance.
    let holidays = vec![day(0), day(1), day(2)];
    let last_date = day(400);
    let options = format!("--open 09:00 --close 17:30 --closing-auction 300s --zone Europe/Berlin {EVERY_DAY}");
    venue.check(0, &format!("market hours AAPL/USD {options} --holiday {}", holidays.join(",")), &[]);
    let calendar = Some(pb::TradingCalendar {
        zone: "Europe/Berlin".to_owned(),
        weekdays: (1..=7).collect(),
        periods: vec![pb::TradingPeriod { open_minute: 540, close_minute: 1_050 }],
        closing_auction_minutes: 5,
        holidays: [vec!["2020-01-06".to_owned()], holidays].concat(),
        ..Default::default()
    });
    let set =
        Body::SetTradingHours(Box::new(pb::SetTradingHours { market_id, changes: Vec::new(), calendar, clear: None }));
    let first = venue.execute("set", set.clone()).await;
    assert_eq!(first.rejection, 0);
    assert_eq!(first.past_dates, ["2020-01-06"]);
    let assert_equal = |phase: &str| {
        let [by_ctl, by_stub] = ["AAPL/USD", "AMZN/USD"].map(|symbol| venue.market(symbol));
        assert_eq!(by_ctl["calendar"], by_stub["calendar"]);
        assert_eq!([&by_ctl["phase"], &by_stub["phase"]], [phase; 2]);
        let year = |market: &serde_json::Value| market["schedule"].as_array().expect("a list")[..3 * 360].to_vec();
        assert_eq!(year(&by_ctl), year(&by_stub));
    };
    assert_equal("CLOSED");

    for symbol in ["AAPL/USD", "AMZN/USD"] {
        venue.check(0, &format!("market phase {symbol} auction"), &[]);
    }
    let days: Vec<String> = (10..20).map(day).collect();
    venue.check(0, &format!("market hours AAPL/USD --add-holiday {} --until {last_date}", days.join(",")), &[]);
    let edit = pb::EditTradingCalendar { market_id, last_date, ..Default::default() };
    let concurrent = days.iter().map(|day| {
        let edit = pb::EditTradingCalendar { add_holidays: vec![day.clone()], ..edit.clone() };
        venue.execute(day, Body::EditTradingCalendar(Box::new(edit)))
    });
    assert!(futures::future::join_all(concurrent).await.iter().all(|result| result.rejection == 0));
    assert_eq!(venue.execute("set", set).await, pb::CommandResult { duplicate: true, ..first });
    assert_equal("AUCTION");
}

#[test]
fn trades_are_reported_corrected_and_cancelled() {
    let venue = Venue::start();
    venue.place("--account 1002 --side sell --quantity 10 --limit 100");
    venue.place("--account 1001 --side buy --quantity 10 --limit 100");
    let trade = venue.number("trade list --market AAPL/USD", "/trades/0/trade_id");
    let correction = venue.number(&format!("trade correct {trade} --price 110"), "/trade_id");
    let replaced = format!("replaced by trade {correction}");
    venue.check(3, &format!("trade cancel {trade}"), &["TRADE_CANCELLED", &replaced]);
    venue.check(0, &format!("trade get {trade}"), &[&replaced, "buyer 1001 (customers:ann), order"]);
    venue.check(0, "trade list --market AAPL/USD", &["cancelled", &format!("corrects {trade}")]);
    venue.check(0, "market statistics AAPL/USD", &["24h average 110.00"]);
    venue.check(0, "market candles AAPL/USD --interval 1w", &["110.00 10 1"]);
    venue.check(0, "market candles AAPL/USD --interval 2h", &["110.00 10 1"]);
    for interval in ["0m", "7m", "2d", "60", "99999999999w"] {
        venue.check(2, &format!("market candles AAPL/USD --interval {interval}"), &["divide a day evenly"]);
    }

    venue.check(0, "account create --account-id 7", &[]);
    let report = "trade report --market AAPL/USD --buyer 7 --seller 1001 --price 120 --quantity 4";
    let id = venue.number(&format!("{report} --as seller --buyer-fee 0 --seller-fee 1.50"), "/report/report_id");
    venue.check(0, "account get 1001", &[&format!("trade report {id}")]);
    venue.check(3, &format!("trade confirm {id} --account 1001"), &["Waiting for account 7"]);
    let confirm = format!("trade confirm {id} --account 7");
    venue.check(3, &confirm, &["Account 7, asset USD, required 480.00 USD, available 0.00 USD"]);
    venue.check(0, "transfer create --debit 1 --credit 7 --asset USD --amount 480", &[]);
    let block = venue.number(&confirm, "/trade_id");
    venue.check(0, "--output csv trade fills --account 1001", &[",AAPL/USD,sell,120.00,4,480.00,1.50,reported,"]);
    venue.check(
        0,
        "--output csv position list --account 1001 --by-market",
        &["AAPL/USD,6,110.00,110.00,660.00,40.00,0.00,1.72,38.28,USD"],
    );

    venue.check(0, "transfer create --debit 7 --credit 1002 --asset AAPL --amount 3", &[]);
    let spent = ["PROCEEDS_SPENT", "Account 7, asset AAPL, required 4 AAPL, available 1 AAPL"];
    venue.check(3, &format!("trade cancel {block}"), &spent);
    venue.check(0, &format!("trade cancel {block} --allow-overdraft"), &[]);
    venue.check_events(&["trade reported", "seller fee 1.50", "trade cancelled", "last price 110.00 USD"]);
}

#[test]
fn stops_are_amended_and_trail_by_a_percentage() {
    let venue = Venue::start();
    let stop = venue.place("--account 1001 --side sell --quantity 1 --worst 80 --stop 90");
    let amend = format!("order replace {stop} --account 1001 --stop 95 --key amend");
    venue.check(0, &amend, &[]);
    venue.check(0, &amend, &["duplicate request"]);
    venue.check(0, &format!("order get {stop}"), &["stop 95.00"]);

    let trail =
        venue.place("--account 1001 --side sell --quantity 1 --worst 80 --trail 2.5% --activation 120 --session 9");
    venue.check(0, &format!("order get {trail}"), &["trail 2.5%", "activation 120.00", "session 9"]);
    venue.check(3, &format!("order replace {trail} --account 1001 --stop 95"), &["NO_STOP_PRICE", "Trailing stop."]);

    venue.check(0, "order cancel-all-after --account 1001 3600", &[]);
    venue.check(0, "order cancel-all-after --account 1001 --session 9 3600", &[]);
    venue.check(0, "--output csv order timers --account 1001", &["dead man's switch,,", "session,9,"]);
    venue.check_events(&["stop amended", "stop price 95.00", "trail rate 2.5%", "session timer set"]);

    venue.check(0, "market phase AAPL/USD auction", &[]);
    venue.place("--account 1001 --side buy --quantity 1 --limit 90");
    venue.place("--account 1002 --side sell --quantity 1 --limit 90");
    venue.check(0, "market phase AAPL/USD closed", &[]);
    venue.check(0, "market phase AAPL/USD auction", &[]);
    let reached = "Stop reached.";
    venue.check(3, &format!("order replace {stop} --account 1001 --stop 85"), &[reached]);
}

#[test]
fn a_market_has_fine_prices_fees_per_unit_and_self_trade_groups() {
    let venue = Venue::start();
    let create = "market create --symbol PENNY --base AMZN --quote USD --tick 0.0001 --lot 1 --fee-account 2 \
                  --quantity-max 10000 --notional-max 10000";
    venue.check(2, create, &["set --price-decimals"]);
    venue.check(0, &format!("{create} --price-decimals 2"), &[]);
    venue.check(0, "market amend PENNY --taker-unit-fee 0.005 --minimum-fee 1 --maximum-fee 9", &[]);
    venue.check(
        0,
        "market get PENNY",
        &["0.0001", "taker unit fee 0.005 USD minimum fee 1.00 USD maximum fee 9.00 USD"],
    );
    venue.check(0, "order place --account 1002 --market PENNY --side sell --quantity 1000 --limit 0.4321", &[]);
    let buy = "order place --account 1001 --market PENNY --side buy --quantity 400 --protection 5%";
    venue.check(0, buy, &["notional 172.84 USD fees 2.00"]);
    venue.check(0, "order list --account 1001 --all", &["market to 0.4537, protection 5%"]);
    venue.check(0, "position list --account 1002 --market PENNY", &["PENNY 9600 0.4321 0.4321"]);
    venue.check(0, "position list --account 1001 --by-market", &["PENNY 400 0.4321 0.4321 172.84 0.00 0.00 2.00"]);
    venue.check(0, "account set-self-trade-group 1001 FIRM", &[]);
    venue.check(0, "account set-self-trade-group 1002 FIRM", &[]);
    venue.check(0, "account get 1001", &["FIRM"]);
    venue.check(0, buy, &["cancelled, self-trade"]);
    venue.check(0, "market amend PENNY --minimum-fee 2", &[]);
    venue.check(0, "market get PENNY", &["taker unit fee 0.005 USD minimum fee 2.00 USD maximum fee 9.00 USD"]);
    venue.check(2, "fee-tier set MM --maker-fee 0 --taker-fee 0 --minimum-fee 1", &["--market"]);
    venue.check(
        0,
        "fee-tier set MM --market PENNY --maker-fee 0 --taker-fee 0 --maker-unit-fee -0.002 --taker-unit-fee 0.003",
        &[],
    );
    venue.check(0, "fee-tier list", &["MM PENNY 0% 0% -0.002 0.003"]);
    venue.check_events(&["tick 0.0001 USD", "price 0.4321 USD, quantity 400 AMZN, taker side BUY"]);
    assert_eq!(venue.number("book PENNY", "/asks/0/price"), 4_321);
    assert_eq!(venue.number("market list", "/markets/2/price_decimals"), 2);
}

#[test]
fn the_minimum_fee_is_refunded_with_the_last_fill() {
    let venue = Venue::start();
    venue.check(0, "market amend AMZN/USD --minimum-fee 5", &[]);
    venue.check(0, "market reference AMZN/USD 1000", &[]);
    venue.check(0, "market reference AMZN/USD 10 --corrects-first-price", &[]);
    venue.check(0, "order place --market AMZN/USD --account 1001 --side buy --quantity 2 --limit 10", &[]);
    let trades = [0, 1].map(|index| {
        venue.check(0, "order place --market AMZN/USD --account 1002 --side sell --quantity 1 --limit 10", &[]);
        venue.number("trade list --market AMZN/USD", &format!("/trades/{index}/trade_id"))
    });
    let positions = "position list --account 1001 --market AMZN/USD";
    venue.check(0, &format!("trade cancel {}", trades[0]), &[]);
    venue.check(0, &format!("{positions} --by-market"), &["1 10.00 10.00 10.00 0.00 0.00 5.00"]);
    venue.check(0, positions, &["10001 10.00 10.00 100010.00 0.00 0.00 5.00"]);
    venue.check(0, &format!("trade cancel {}", trades[1]), &[]);
    venue.check(0, positions, &["10000 10.00 10.00 100000.00 0.00 0.00 0.00"]);
}

#[test]
fn new_hours_keep_the_omitted_settings_and_can_be_retried() {
    let venue = Venue::start();
    let (holiday, half, extra, last) = (day(9), day(10), day(11), day(90));
    let settings = format!(
        "--zone Asia/Tokyo --break 12:00-13:00 --opening-auction 10m --closing-auction 5m {EVERY_DAY} --holiday {holiday} \
         --early-close {half}=11:00 --session {extra}=18:00-19:00 --until {last}"
    );
    venue.check(0, &format!("market hours AAPL/USD --open 09:00 --close 17:00 {settings}"), &[]);
    let mut expected = venue.market("AAPL/USD")["calendar"].clone();
    expected["periods"][0]["open_minute"] = (8 * 60).into();
    let earlier = "market hours AAPL/USD --open 08:00 --close 17:00 --key earlier";
    venue.check(0, earlier, &[]);
    assert_eq!(venue.market("AAPL/USD")["calendar"], expected);

    venue.check(0, "market hours AAPL/USD --open 09:00 --close 17:00 --reset-omitted", &[]);
    venue.check(0, earlier, &["duplicate request"]);
    let shown = venue.check(0, "market hours AAPL/USD", &["Mon Tue Wed Thu Fri 09:00-17:00 UTC"]);
    assert!(!shown.contains("holidays"), "{shown}");
}

#[test]
fn a_one_off_session_is_added_and_removed() {
    let venue = Venue::start();
    let date = day(9);
    venue.check(0, &format!("market hours AAPL/USD --open 09:00 --close 17:00 --holiday {date}"), &[]);
    venue.check(0, &format!("market hours AAPL/USD --session {date}=18:00-19:00 --session {date}=10:00-11:00"), &[]);
    venue.check(0, "market hours AAPL/USD", &[&format!("one-off sessions {date} 10:00-11:00, 18:00-19:00")]);
    venue.check(0, &format!("market hours AAPL/USD --remove-session {date}"), &[]);
    venue.check(2, &format!("market hours AAPL/USD --remove-session {date}"), &["has no one-off session"]);
}

#[test]
fn daily_candles_keep_their_trading_dates_after_the_hours_are_removed() {
    let venue = Venue::start();
    // The date in this zone is not the date in UTC.
    let zone = if TimeZone::UTC.to_datetime(Timestamp::now()).hour() < 11 { "Etc/GMT+12" } else { "Etc/GMT-14" };
    let hours = "--open 00:00 --close 00:00 --days mon,tue,wed,thu,fri,sat,sun";
    venue.check(0, &format!("market hours AAPL/USD {hours} --zone {zone}"), &[]);
    venue.place("--account 1001 --side buy --quantity 1 --limit 100");
    venue.place("--account 1002 --side sell --quantity 1 --limit 100");
    let candles = || venue.dev.ctl(&["market", "candles", "AAPL/USD", "--interval", "1d"])["candles"].clone();
    let before = candles();
    venue.check(0, "market hours AAPL/USD --none", &[]);
    assert_eq!((candles(), before.as_array().map(Vec::len)), (before.clone(), Some(1)));
}
