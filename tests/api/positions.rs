//! Fills, positions, market data and statements after reported, cancelled and corrected trades.

use std::sync::Mutex;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use counterfoil::config::Config;
use counterfoil::core::types::Day;
use counterfoil::node::Node;
use counterfoil::proto::convert::accounting::date_text;
use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::trading_service_client::TradingServiceClient;
use pb::{EntryKind, Side};
use tonic::Code;
use tonic::transport::Channel;

use super::accounting;
use super::node::{AAPL, ANN, BOB, FEES, MARKET, TIMEOUT, TestCluster, TestNode, USD, buy, command, sell, set_up};

pub(super) fn trading(node: &TestNode) -> TradingServiceClient<Channel> {
    TradingServiceClient::new(node.channel.clone())
}

async fn fills(node: &TestNode, account_id: u64, (from_time, until_time): (u64, u64)) -> Vec<pb::Fill> {
    let request = pb::ListFillsRequest { account_id, from_time, until_time, ..Default::default() };
    listed!(trading(node), list_fills, fills, request.clone())
}

/// Makes a trade in which Bob buys from Ann as the taker, and returns its id.
async fn trade(node: &TestNode, quantity: u64, price: u64) -> u64 {
    node.accept(sell(ANN, quantity, price)).await;
    node.accept(buy(BOB, quantity, price)).await;
    fills(node, BOB, (0, 0)).await.last().expect("a fill").trade_id
}

fn cancel(trade_id: u64) -> pb::Command {
    command(Body::CancelTrade(pb::CancelTrade { trade_id, allow_overdraft: false }))
}

/// Makes three book trades and a reported trade, corrects the first and cancels the third. Returns the trade ids.
async fn revised_trades(node: &TestNode) -> [u64; 5] {
    let (first, second, third) =
        (trade(node, 10, 1_000).await, trade(node, 10, 2_000).await, trade(node, 10, 9_000).await);
    let report = pb::ReportTrade {
        market_id: MARKET,
        buyer_account_id: ANN,
        seller_account_id: BOB,
        price: 3_000,
        quantity: 5,
        fees: Some(pb::TradeFees { buyer_fee: 7, seller_fee: 3 }),
        ..Default::default()
    };
    let reported = node.accept(command(Body::ReportTrade(report))).await.trade_id;
    let correct = pb::CorrectTrade { trade_id: first, price: 1_200, ..Default::default() };
    let correction = node.accept(command(Body::CorrectTrade(correct))).await.trade_id;
    node.accept(cancel(third)).await;
    [first, second, third, reported, correction]
}

async fn check_market_data(node: &TestNode, [first, second, third, _, correction]: [u64; 5]) {
    let request = pb::ListTradesRequest { market_id: MARKET, ..Default::default() };
    let trades = listed!(node.queries(), list_trades, trades, request.clone());
    let trades: Vec<_> = trades.iter().map(|it| (it.trade_id, it.price, it.cancelled, it.corrects_trade_id)).collect();
    let originals = [(first, 1_000, true, 0), (second, 2_000, false, 0), (third, 9_000, true, 0)];
    assert_eq!(trades, [&originals[..], &[(correction, 1_200, false, first)]].concat());

    let tickers = node.market().list_tickers(pb::ListTickersRequest::default()).await.expect("tickers").into_inner();
    let [ticker] = tickers.tickers.as_slice() else { panic!("{tickers:?}") };
    let it = ticker.last_24_hours.expect("a candle");
    assert_eq!((it.open, it.high, it.close, it.average_price, it.trades), (1_200, 2_000, 2_000, 1_600, 2));
    assert_eq!(ticker.last_price, 2_000);
}

async fn check_fills_and_positions(node: &TestNode, [first, second, third, reported, correction]: [u64; 5]) {
    let all = fills(node, BOB, (0, 0)).await;
    let summary: Vec<_> = all.iter().map(|it| (it.trade_id, it.side(), it.fee, it.maker, it.cancelled)).collect();
    let expected = [
        (first, Side::Buy, 10, false, true),
        (second, Side::Buy, 20, false, false),
        (third, Side::Buy, 90, false, true),
        (reported, Side::Sell, 3, false, false),
        (correction, Side::Buy, 12, false, false),
    ];
    assert_eq!(summary, expected);
    assert_eq!(fills(node, BOB, (all[1].time, all[3].time)).await, all[1..3]);
    assert!(fills(node, ANN, (0, all[1].time)).await.iter().map(|it| (it.side(), it.maker)).eq([(Side::Sell, true)]));

    let position = async |account_id, at_time| {
        let request = pb::ListPositionsRequest { account_id, at_time, ..Default::default() };
        let positions = trading(node).list_positions(request).await.expect("positions").into_inner().positions;
        positions.first().map(|it| (it.quantity, it.average_price, it.realised, it.unrealised, it.fees, it.mark_price))
    };
    assert_eq!(position(BOB, 0).await, Some((15, 1_600, 7_000, 6_000, 35, 2_000)));
    assert_eq!(position(ANN, 0).await, Some((-15, 1_600, -7_000, -6_000, 7, 2_000)));
    assert_eq!(position(BOB, all[3].time).await, Some((30, 4_000, 0, 150_000, 120, 9_000)));
    assert_eq!(position(BOB, all[0].time).await, None);

    let get = async |trade_id| trading(node).get_trade(pb::GetTradeRequest { trade_id, consistency: None }).await;
    let corrected = get(first).await.expect("a trade").into_inner();
    assert_eq!((corrected.cancelled_sequence, corrected.correction_trade_id), (correction - 1, correction));
    assert_eq!(get(reported).await.expect("a trade").into_inner().cancelled_sequence, 0);
    for (trade_id, code) in [(0, Code::InvalidArgument), (1, Code::NotFound), (u64::MAX, Code::NotFound)] {
        assert_eq!(get(trade_id).await.expect_err("not a trade").code(), code);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn queries_follow_cancellations_and_corrections_before_and_after_a_restart() {
    let config = Mutex::new(None);
    let remember = |it: &mut Config| *config.lock().expect("not poisoned") = Some(it.clone());
    let mut cluster = TestCluster::start_with(1, remember).await;
    let config = config.into_inner().expect("not poisoned").expect("a configuration");
    set_up(cluster.only()).await;
    let ids = revised_trades(cluster.only()).await;
    check_market_data(cluster.only(), ids).await;
    check_fills_and_positions(cluster.only(), ids).await;

    cluster.nodes[0].node.take().expect("the node is running").shutdown().await;
    let deadline = Instant::now() + TIMEOUT;
    // Within one process, the store's threads can hold its lock briefly after a shutdown.
    while cluster.nodes[0].node.is_none() {
        assert!(Instant::now() < deadline, "the node does not restart");
        tokio::time::sleep(Duration::from_millis(20)).await;
        cluster.nodes[0].node = Node::start(config.clone()).await.ok();
    }
    let node = &cluster.nodes[cluster.leader().await];
    node.wait_until_serving().await;
    check_market_data(node, ids).await;
    check_fills_and_positions(node, ids).await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn statements_show_each_kind_of_trade_entry_with_its_fee() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let [first, _, third, reported, correction] = revised_trades(node).await;
    let lines = async |account_id, asset_id| -> Vec<_> {
        let request = pb::GetStatementRequest { account_id, asset_id, ..Default::default() };
        let statement = accounting::client(&node.channel).get_statement(request).await.expect("a statement");
        let lines = statement.into_inner().lines.into_iter().filter(|line| line.sequence >= reported);
        lines.map(|it| (it.kind(), it.trade_id, it.amount, it.counterparties[0].account_id)).collect()
    };
    let expected = [
        (EntryKind::ReportedTrade, reported, 15_000, ANN),
        (EntryKind::Fee, reported, -3, FEES),
        (EntryKind::TradeCancellation, first, 10_000, ANN),
        (EntryKind::Fee, first, 10, FEES),
        (EntryKind::TradeCorrection, correction, -12_000, ANN),
        (EntryKind::Fee, correction, -12, FEES),
        (EntryKind::TradeCancellation, third, 90_000, ANN),
        (EntryKind::Fee, third, 90, FEES),
    ];
    assert_eq!(lines(BOB, USD).await, expected);
    let expected = [
        (EntryKind::ReportedTrade, reported, 5, BOB),
        (EntryKind::TradeCancellation, first, 10, BOB),
        (EntryKind::TradeCorrection, correction, -10, BOB),
        (EntryKind::TradeCancellation, third, 10, BOB),
    ];
    assert_eq!(lines(ANN, AAPL).await, expected);
    let collected = [(reported, 10, ANN), (first, -10, BOB), (correction, 12, BOB), (third, -90, BOB)];
    assert_eq!(lines(FEES, USD).await, collected.map(|(trade, amount, payer)| (EntryKind::Fee, trade, amount, payer)));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn book_and_trade_streams_follow_cancellations_and_corrections() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut book = node
        .market()
        .stream_book(pb::StreamBookRequest { market_id: MARKET, depth: 0 })
        .await
        .expect("a stream")
        .into_inner();
    let [first, second, third, reported, correction] = revised_trades(node).await;
    for trade_id in [reported, second, correction] {
        node.accept(cancel(trade_id)).await;
    }

    let request = pb::StreamTradesRequest { market_id: MARKET, from_sequence: 1 };
    let mut stream = node.market().stream_trades(request).await.expect("a stream").into_inner();
    let (mut trades, mut cancelled) = (Vec::new(), Vec::new());
    while cancelled.last() != Some(&correction) {
        let message = stream.message().await.expect("no stream error").expect("a message");
        trades.extend(message.trades.iter().map(|it| (it.trade_id, it.taker_account_id, it.taker_fee)));
        cancelled.extend(message.cancelled_trade_ids);
    }
    assert_eq!(trades, [(first, BOB, 10), (second, BOB, 20), (third, BOB, 90), (correction, BOB, 12)]);
    assert_eq!(cancelled, [first, third, second, correction]);

    let mut last_prices = Vec::new();
    loop {
        match book.message().await.expect("no stream error").expect("a message").update {
            Some(pb::stream_book_response::Update::Change(change)) if change.last_price_cleared => break,
            Some(pb::stream_book_response::Update::Change(change)) if change.last_price > 0 => {
                last_prices.push(change.last_price)
            }
            _ => {}
        }
    }
    assert_eq!(last_prices, [1_000, 2_000, 9_000, 9_000, 2_000, 1_200]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn fills_add_up_to_what_was_paid_under_a_minimum_fee() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let unit_fees = Some(pb::UnitFees { minimum: 100, ..Default::default() });
    node.accept(command(Body::AmendMarket(pb::AmendMarket { market_id: MARKET, unit_fees, ..Default::default() })))
        .await;
    for _ in 0..2 {
        node.accept(sell(ANN, 10, 1_000)).await;
    }
    node.accept(buy(BOB, 20, 1_000)).await;
    let standing = async |market_id| -> Vec<_> {
        let request = pb::ListFillsRequest { account_id: BOB, market_id, ..Default::default() };
        let fills = listed!(trading(node), list_fills, fills, request.clone());
        let standing = fills.iter().filter(|it| !it.cancelled);
        standing
            .map(|it| (it.quantity, it.fee, it.fee_adjustment, if it.is_kept_fee { it.trade_id } else { 0 }))
            .collect()
    };
    // Each fill's own fee is 10.
    assert_eq!(standing(0).await, [(10, 100, Some(90), 0), (10, 0, Some(-10), 0)]);
    let [first, second] = fills(node, BOB, (0, 0)).await.iter().map(|it| it.trade_id).collect::<Vec<_>>()[..] else {
        panic!("two fills")
    };
    node.accept(cancel(first)).await;
    for market_id in [0, MARKET] {
        assert_eq!(standing(market_id).await, [(10, 0, Some(-10), 0), (0, 100, Some(100), first)]);
    }
    node.accept(cancel(second)).await;
    assert_eq!(standing(0).await, [(0, 100, Some(100), first), (0, -100, Some(-100), second)]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_count_a_trade_on_its_trading_date() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    // For at least another hour, the date in this zone is not the UTC date.
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("a later time").as_secs();
    let (zone, offset) = if now / 3_600 % 24 < 11 { ("Etc/GMT+12", -1) } else { ("Etc/GMT-14", 1) };
    let (today, trading_date) = (Day((now / 86_400) as i32), Day((now / 86_400) as i32 + offset));
    let periods = vec![pb::TradingPeriod { open_minute: 1, close_minute: 1_439 }];
    let calendar =
        pb::TradingCalendar { zone: zone.into(), weekdays: (1..=7).collect(), periods, ..Default::default() };
    let hours = pb::SetTradingHours { market_id: MARKET, changes: Vec::new(), calendar: Some(calendar), clear: None };
    node.accept(command(Body::SetTradingHours(Box::new(hours)))).await;
    trade(node, 10, 1_000).await;
    trade(node, 10, 2_000).await;

    let day = date_text(trading_date);
    let (from_date, through_date) = (day.clone(), day.clone());
    let request =
        pb::GetStatementRequest { account_id: BOB, asset_id: USD, from_date, through_date, ..Default::default() };
    let statement = accounting::client(&node.channel).get_statement(request).await.expect("a statement").into_inner();
    let opening = statement.balances[0].opening;
    assert!(statement.lines.iter().all(|line| line.effective_date == day));
    let lines: Vec<_> = statement.lines.iter().map(|it| (it.amount, it.balance - opening)).collect();
    assert_eq!(lines, [(-10_000, -10_000), (-10, -10_010), (-20_000, -30_010), (-20, -30_030)]);
    for through in [Day(trading_date.0 - 1), trading_date, today] {
        let request = pb::GetTrialBalanceRequest { through_date: date_text(through), ..Default::default() };
        let rows =
            accounting::client(&node.channel).get_trial_balance(request).await.expect("a report").into_inner().rows;
        let fees = rows.iter().find(|row| row.account_id == FEES).map(|row| row.credit);
        assert_eq!(fees, (through >= trading_date).then_some(30), "through {through:?}");
    }
    cluster.stop().await;
}
