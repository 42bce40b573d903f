//! A market whose prices are finer than a cent: for gRPC and HTTP callers with and without the header, and in the console.

use counterfoil::client::{Client, ClientError, ClientOptions};
use counterfoil::proto::v1 as pb;
use hyper::StatusCode;
use pb::command::Body;
use pb::get_market_request::Key;

use super::console_trading::{enter, shows};
use super::http::client::HttpClient;
use super::node::{AAPL, ANN, BOB, FEES, MARKET, TestCluster, USD, by_order_id, command, order, set_up};

const FINE: u32 = 2;

/// Starts a node with a second market, in which Bob offers 1,000 shares at 0.4321. Returns a client without the header, and
/// one with it.
async fn start() -> (TestCluster, HttpClient, [Client; 2]) {
    let (cluster, web) = HttpClient::start_with(1, |config| config.console.demo_accounts = vec![ANN]).await;
    set_up(cluster.only()).await;
    let older = Client::new(&[&cluster.only().endpoint], ClientOptions::default()).unwrap();
    let current = older.clone().with_fine_prices();
    let market = pb::CreateMarket {
        market_id: FINE,
        symbol: "PENNY".to_owned(),
        base_asset_id: AAPL,
        quote_asset_id: USD,
        tick: 1,
        lot: 1,
        fee_account_id: FEES,
        quantity_max: 1_000_000,
        notional_max: 1_000_000,
        price_decimals: 2,
        ..Default::default()
    };
    let unit_fees = Some(pb::UnitFees { maker_per_unit: 0, taker_per_unit: 500_000, minimum: 100, maximum: 900 });
    let amend = pb::AmendMarket { market_id: FINE, unit_fees, ..Default::default() };
    for body in [Body::CreateMarket(market), Body::AmendMarket(amend), fine_order(BOB, pb::Side::Sell, 1_000)] {
        assert_eq!(current.execute(command(body)).await.unwrap().rejection, 0);
    }
    (cluster, web, [older, current])
}

fn fine_order(account_id: u64, side: pb::Side, quantity: u64) -> Body {
    Body::NewOrder(pb::NewOrder { market_id: FINE, ..order(account_id, side, quantity, 4_321) })
}

#[track_caller]
fn assert_refused<T: std::fmt::Debug>(result: Result<T, ClientError>) {
    assert!(matches!(&result, Err(ClientError::Refused(refusal)) if refusal.reason == "FINE_PRICES"), "{result:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_caller_without_the_header_neither_sends_nor_receives_a_fine_price() {
    let (cluster, web, [older, current]) = start().await;
    let bought = current.execute(command(fine_order(ANN, pb::Side::Buy, 400))).await.unwrap().order.unwrap();
    assert_eq!((bought.filled_notional, bought.fees), (17_284, 200));

    assert_refused(older.execute(command(fine_order(ANN, pb::Side::Buy, 1))).await);
    assert_refused(older.get_market(pb::GetMarketRequest { key: Some(Key::MarketId(FINE)), consistency: None }).await);
    assert_refused(older.get_book(pb::GetBookRequest { market_id: FINE, ..Default::default() }).await);
    assert_refused(older.list_candles(pb::ListCandlesRequest { market_id: FINE, ..Default::default() }).await);
    assert_refused(
        older.get_order(pb::GetOrderRequest { order: by_order_id(bought.order_id), ..Default::default() }).await,
    );
    assert_refused(older.list_fills(pb::ListFillsRequest { account_id: ANN, ..Default::default() }).await);
    assert_refused(older.list_positions(pb::ListPositionsRequest { account_id: ANN, ..Default::default() }).await);
    assert_refused(older.record_events(bought.order_id).await);
    let offer =
        current.list(pb::ListOrdersRequest { account_id: BOB, ..Default::default() }).await.unwrap()[0].order_id;
    let trade_id =
        current.list(pb::ListFillsRequest { account_id: ANN, ..Default::default() }).await.unwrap()[0].trade_id;
    for body in [
        Body::ReplaceOrder(pb::ReplaceOrder {
            account_id: BOB,
            order: by_order_id(offer),
            quantity: 900,
            limit_price: 44,
        }),
        Body::CorrectTrade(pb::CorrectTrade { trade_id, price: 44, ..Default::default() }),
    ] {
        assert_eq!(older.execute(command(body.clone())).await.unwrap().rejection(), pb::Rejection::FinePrices);
        assert_eq!(current.execute(command(body)).await.unwrap().rejection, 0);
    }
    for (client, expected) in [(&older, &[MARKET][..]), (&current, &[MARKET, FINE])] {
        let markets = client.list(pb::ListMarketsRequest::default()).await.unwrap();
        assert_eq!(markets.iter().map(|market| market.market_id).collect::<Vec<_>>(), expected);
    }
    assert_eq!(older.execute(command(Body::NewOrder(order(ANN, pb::Side::Buy, 1, 100)))).await.unwrap().rejection, 0);

    let (status, error) = web.get(0, "/v1/MarketDataService/GetBook?marketId=2").await;
    assert!(status == StatusCode::BAD_REQUEST && error.to_string().contains("FINE_PRICES"), "{status} {error}");
    let (_, book) = web.get(0, "/v1/MarketDataService/GetBook?marketId=2&finePrices=1").await;
    assert_eq!(book["asks"][0]["price"], "44", "{book}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_console_trades_at_fine_prices_with_fees_per_unit() {
    let (cluster, web, [_, current]) = start().await;
    let fees = "taker 0% + 0.005 USD per AAPL, at least 1.00 USD per order, at most 9.00 USD per order";
    shows(&web, "/markets/2", &["0.4321 1,000", "Tick 0.0001", fees]).await;
    let fields = "market=PENNY&screen=market&account=10&side=buy&quantity=400&price=0.4321";
    shows(&web, &format!("/enter/order?{fields}"), &["at 0.4321 USD", "Value 172.84 USD Fee 2.00 USD"]).await;
    let placed = enter(&web, "order", fields, "a1").await;
    shows(&web, &placed, &["Filled 400 for 172.84 USD", "buy 0.4321 400 2.00", "Average cost 0.4321 USD"]).await;
    let assign = pb::AssignSelfTradeGroup { account_id: BOB, group: "FIRM".to_owned() };
    current.execute(command(Body::AssignSelfTradeGroup(assign))).await.unwrap();
    shows(&web, "/accounts/11", &["Self-trade group FIRM", "0.4321"]).await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_released_rust_client_sees_an_asset_account_as_an_issuer() {
    let (cluster, _web, [client, _]) = start().await;
    let r#type = pb::AccountType::Asset.into();
    let open = pb::OpenAccount { account_id: 77, name: "cash".to_owned(), r#type, ..Default::default() };
    cluster.only().accept(command(Body::OpenAccount(open))).await;
    let request = || pb::GetAccountRequest { account_id: 77, consistency: None };
    let released = cluster.only().queries().get_account(request()).await.unwrap().into_inner();
    let current = client.get_account(request()).await.unwrap();
    assert_eq!([released, current].map(|it| it.account.unwrap().issuer), [true, false]);
    cluster.stop().await;
}
