//! Profit in a currency that the caller chooses. The expected values are calculated by hand, or come from the positions.

use counterfoil::proto::v1 as pb;
use counterfoil_rng::Rng;
use pb::Side::{Buy, Sell};
use pb::command::Body;
use tonic::{Code, Status};

use super::node::{
    AAPL, ANN, BOB, FEES, ISSUER, MARKET, TestCluster, TestNode, USD, account, command, order, set_up, transfer,
};
use super::positions::trading;

const EUR: u32 = 3;
const BTC: u32 = 4;
const ETH: u32 = 5;
const POINTS: u32 = 6;
const EUR_USD: u32 = 2;
const BTC_USD: u32 = 3;
const ETH_BTC: u32 = 4;
/// An account that starts empty.
const CAT: u64 = 12;

/// Adds assets with two decimal places, except BTC with eight, and their markets. Takers pay 0.1%.
async fn add_markets(node: &TestNode) {
    for (asset_id, code, scale) in [(EUR, "EUR", 2), (BTC, "BTC", 8), (ETH, "ETH", 2), (POINTS, "POINTS", 2)] {
        let kind = pb::AssetKind::Currency.into();
        node.accept(command(Body::CreateAsset(pb::CreateAsset { asset_id, code: code.into(), scale, kind }))).await;
        deposit(node, BOB, asset_id, 100_000_000_000).await;
    }
    let markets = [(EUR_USD, "EUR/USD", EUR, USD), (BTC_USD, "BTC/USD", BTC, USD), (ETH_BTC, "ETH/BTC", ETH, BTC)];
    for (market_id, symbol, base_asset_id, quote_asset_id) in markets {
        let market = pb::CreateMarket {
            market_id,
            symbol: symbol.into(),
            base_asset_id,
            quote_asset_id,
            tick: 1,
            lot: 100,
            taker_fee: 1_000,
            fee_account_id: FEES,
            quantity_max: 1_000_000_000,
            notional_max: 1_000_000_000_000,
            phase: pb::Phase::Continuous.into(),
            ..Default::default()
        };
        node.accept(command(Body::CreateMarket(market))).await;
    }
    node.accept(account(CAT, false)).await;
}

async fn deposit(node: &TestNode, account_id: u64, asset_id: u32, amount: u64) {
    node.accept(command(Body::Transfer(transfer(ISSUER, account_id, asset_id, amount)))).await;
}

async fn set_price(node: &TestNode, market_id: u32, price: u64) {
    node.accept(command(Body::SetReferencePrice(pb::SetReferencePrice { market_id, price, ..Default::default() })))
        .await;
}

/// Makes a trade of `taker` with Bob, and returns its id.
async fn trade(node: &TestNode, taker: u64, market_id: u32, side: pb::Side, quantity: u64, price: u64) -> u64 {
    for (account_id, side) in [(BOB, if side == Buy { Sell } else { Buy }), (taker, side)] {
        node.accept(command(Body::NewOrder(pb::NewOrder { market_id, ..order(account_id, side, quantity, price) })))
            .await;
    }
    let request = pb::ListFillsRequest { account_id: taker, ..Default::default() };
    listed!(trading(node), list_fills, fills, request.clone()).last().expect("a fill").trade_id
}

/// Returns a time after every event so far, and before every later one.
async fn now(node: &TestNode) -> u64 {
    deposit(node, BOB, USD, 1).await;
    let page = Some(pb::Page { size: 1, descending: true, ..Default::default() });
    let request = pb::ListPostingsRequest { account_id: BOB, page, ..Default::default() };
    node.queries().list_postings(request).await.expect("postings").into_inner().postings[0].time
}

async fn profit_in(node: &TestNode, request: pb::GetProfitRequest) -> Result<pb::GetProfitResponse, Status> {
    Ok(trading(node).get_profit(request).await?.into_inner())
}

fn request(account_id: u64, currency_asset_id: u32) -> pb::GetProfitRequest {
    pb::GetProfitRequest { account_id, currency_asset_id, ..Default::default() }
}

/// Returns each asset's net profit, and checks that the total is their sum.
async fn nets(node: &TestNode, request: pb::GetProfitRequest) -> Vec<(u32, i64)> {
    let response = profit_in(node, request).await.expect("a report");
    let nets: Vec<_> = response.assets.iter().map(|it| (it.asset_id, it.profit.expect("a rate").net)).collect();
    let total = response.total.expect("a total");
    assert_eq!(total.net, nets.iter().map(|(_, net)| net).sum::<i64>());
    assert_eq!((total.traded, total.net), (0, total.closing_value - total.opening_value - total.transferred));
    nets
}

#[tokio::test(flavor = "multi_thread")]
async fn each_amount_is_converted_at_the_rate_of_its_own_time() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    add_markets(node).await;
    set_price(node, EUR_USD, 100).await;
    deposit(node, CAT, EUR, 100_000).await;
    deposit(node, CAT, USD, 200_000).await;
    // 10 shares for 1,000.00 USD, and a fee of 1.00.
    trade(node, CAT, MARKET, Buy, 10, 10_000).await;
    let middle = now(node).await;
    set_price(node, EUR_USD, 125).await;
    set_price(node, MARKET, 15_000).await;
    deposit(node, CAT, USD, 50_000).await;

    assert_eq!(nets(node, request(CAT, USD)).await, [(USD, 0), (AAPL, 49_900), (EUR, 25_000)]);
    // 999.00 USD lost a fifth of its value. The shares cost 1,001.00 EUR, and are worth 1,200.00.
    assert_eq!(nets(node, request(CAT, EUR)).await, [(USD, -19_980), (AAPL, 19_900), (EUR, 0)]);
    let total = profit_in(node, request(CAT, EUR)).await.expect("a report").total.expect("a total");
    assert_eq!((total.transferred, total.fees, total.uses_first_price), (340_000, 100, false));

    let first = pb::GetProfitRequest { until_time: middle, ..request(CAT, EUR) };
    assert_eq!(nets(node, first).await, [(USD, 0), (AAPL, -100), (EUR, 0)]);
    let second = pb::GetProfitRequest { from_time: middle, ..request(CAT, EUR) };
    assert_eq!(nets(node, second).await, [(USD, -19_980), (AAPL, 20_000), (EUR, 0)]);

    // Buying the currency itself shows no profit in it, other than the fee of 0.50 USD.
    trade(node, CAT, EUR_USD, Buy, 40_000, 125).await;
    assert_eq!(nets(node, request(CAT, EUR)).await, [(USD, -19_980), (AAPL, 19_900), (EUR, -40)]);
    // A fee account's income is a transfer.
    let income = profit_in(node, request(FEES, USD)).await.expect("a report").total.expect("a total");
    assert_eq!((income.transferred, income.fees, income.net), (150, 0, 0));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_gain_and_the_fees_of_a_cross_pair_reach_any_currency() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    add_markets(node).await;
    deposit(node, CAT, BTC, 1_000_000_000).await;
    set_price(node, BTC_USD, 6_000_000).await;
    set_price(node, EUR_USD, 120).await;
    trade(node, CAT, ETH_BTC, Buy, 10_000, 4_900_000).await;
    trade(node, CAT, ETH_BTC, Sell, 10_000, 5_100_000).await;
    // The account gained 0.2 BTC, and paid 0.01 in fees.
    for (currency, net, fees) in [(BTC, 19_000_000, 1_000_000), (USD, 1_140_000, 60_000), (EUR, 950_000, 50_000)] {
        assert_eq!(nets(node, request(CAT, currency)).await, [(BTC, 0), (ETH, net)]);
        let total = profit_in(node, request(CAT, currency)).await.expect("a report").total.expect("a total");
        assert_eq!((total.fees, total.uses_first_price), (fees, currency != BTC));
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_asset_without_a_rate_has_no_profit_and_leaves_no_total() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    add_markets(node).await;
    set_price(node, EUR_USD, 100).await;
    deposit(node, CAT, USD, 100).await;
    deposit(node, CAT, EUR, 100).await;
    let before = now(node).await;
    deposit(node, CAT, POINTS, 100).await;
    node.accept(command(Body::DelistMarket(pb::DelistMarket { market_id: EUR_USD }))).await;

    let response = profit_in(node, request(CAT, USD)).await.expect("a report");
    let valued: Vec<_> = response.assets.iter().map(|it| (it.asset_id, it.profit.is_some())).collect();
    assert_eq!((valued, response.total), (vec![(USD, true), (EUR, false), (POINTS, false)], None));
    let earlier = pb::GetProfitRequest { until_time: before, ..request(CAT, USD) };
    assert_eq!(nets(node, earlier).await, [(USD, 0), (EUR, 0)]);

    let reversed = pb::GetProfitRequest { from_time: before + 1, ..earlier };
    for (request, code) in [
        (request(CAT, 0), Code::InvalidArgument),
        (request(CAT, 99), Code::NotFound),
        (request(99, USD), Code::NotFound),
        (reversed, Code::InvalidArgument),
    ] {
        assert_eq!(profit_in(node, request).await.expect_err("an error").code(), code, "{request:?}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upgraded_ledger_continues_from_its_prices_at_the_upgrade() {
    let mut cluster = TestCluster::start_with(1, |config| config.raft.level_known = 4).await;
    set_up(cluster.only()).await;
    trade(cluster.only(), ANN, MARKET, Buy, 1, 500).await;
    set_price(cluster.only(), MARKET, 1_000).await;
    let before = now(cluster.only()).await;

    cluster.upgrade().await;
    set_price(cluster.only(), MARKET, 1_001).await;
    // The second restart reads the prices from the stored state.
    cluster.upgrade().await;
    let node = cluster.only();
    node.wait_until_serving().await;
    let response = profit_in(node, request(ANN, USD)).await.expect("a report");
    assert!(response.from_time > before);
    for from_time in [0, response.from_time] {
        let request = pb::GetProfitRequest { from_time, ..request(ANN, USD) };
        assert_eq!(nets(node, request).await, [(USD, 0), (AAPL, 10_000_001)]);
    }
    let error = profit_in(node, pb::GetProfitRequest { from_time: before, ..request(ANN, USD) }).await;
    assert_eq!(error.expect_err("the period starts too early").code(), Code::InvalidArgument);
    cluster.stop().await;
}

/// Changes the mark of the shares, or Ann's holding, at random. `trades` has the trades that stand.
async fn random_step(node: &TestNode, rng: &mut Rng, trades: &mut Vec<u64>, uses_book: bool) {
    let (quantity, price) = (1 + rng.below(50), 1_000 + rng.below(1_000));
    match rng.below(7) {
        0 => deposit(node, ANN, AAPL, quantity).await,
        1 if uses_book => set_price(node, MARKET, price).await,
        2 | 3 if uses_book => {
            let side = if rng.below(2) == 0 { Buy } else { Sell };
            trades.push(trade(node, ANN, MARKET, side, quantity, price).await);
        }
        // The first trade stays, so that the first price does.
        4 if trades.len() > 1 => {
            let trade_id = trades.remove(1 + rng.below(trades.len() as u64 - 1) as usize);
            node.accept(command(Body::CancelTrade(pb::CancelTrade { trade_id, allow_overdraft: false }))).await;
        }
        5 if trades.len() > 1 => {
            let index = 1 + rng.below(trades.len() as u64 - 1) as usize;
            let correction = pb::CorrectTrade { trade_id: trades[index], price, ..Default::default() };
            trades[index] = node.accept(command(Body::CorrectTrade(correction))).await.trade_id;
        }
        _ => {
            let fees = Some(pb::TradeFees { buyer_fee: 7, seller_fee: 3 });
            let (market_id, buyer_account_id, seller_account_id) = (MARKET, ANN, BOB);
            let report = pb::ReportTrade {
                market_id,
                buyer_account_id,
                seller_account_id,
                price,
                quantity,
                fees,
                ..Default::default()
            };
            trades.push(node.accept(command(Body::ReportTrade(report))).await.trade_id);
        }
    }
}

/// The ledger keeps the positions as it goes, and the report reads the history, so neither copies the other.
#[tokio::test(flavor = "multi_thread")]
async fn in_an_assets_own_currency_the_report_agrees_with_the_positions() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let (mut rng, mut trades, mut expected) = (Rng::new(1), Vec::new(), Vec::new());
    for step in 0..120 {
        random_step(node, &mut rng, &mut trades, step >= 40).await;
        let request = pb::ListPositionsRequest { account_id: ANN, by_asset: true, ..Default::default() };
        let position = trading(node).list_positions(request).await.expect("positions").into_inner().positions[0];
        expected.push((now(node).await, position.realised + position.unrealised - position.fees, position.fees));
    }
    for (until_time, net, fees) in expected {
        let report = profit_in(node, pb::GetProfitRequest { until_time, ..request(ANN, USD) }).await.expect("a report");
        assert_eq!(report.total.map(|total| (total.net, total.fees)), Some((net, fees)), "{report:?}");
    }
    cluster.stop().await;
}
