//! A market whose prices are finer than a cent: over gRPC and HTTP, and in the console.

use counterfoil::client::{Client, ClientOptions};
use counterfoil::proto::v1 as pb;
use pb::command::Body;

use super::console_trading::{enter, shows};
use super::http::client::HttpClient;
use super::node::{AAPL, ANN, BOB, FEES, MARKET, TestCluster, USD, by_order_id, command, order, set_up};

const FINE: u32 = 2;

/// Starts a node with a second market, in which Bob offers 1,000 shares at 0.4321.
async fn start() -> (TestCluster, HttpClient, Client) {
    let (cluster, web) = HttpClient::start_with(1, |config| config.console.demo_accounts = vec![ANN]).await;
    set_up(cluster.only()).await;
    let client = Client::new(&[&cluster.only().endpoint], ClientOptions::default()).unwrap();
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
        assert_eq!(client.execute(command(body)).await.unwrap().rejection, 0);
    }
    (cluster, web, client)
}

fn fine_order(account_id: u64, side: pb::Side, quantity: u64) -> Body {
    Body::NewOrder(pb::NewOrder { market_id: FINE, ..order(account_id, side, quantity, 4_321) })
}

/// The stubs declare nothing.
#[tokio::test(flavor = "multi_thread")]
async fn every_caller_sends_and_receives_fine_prices() {
    let (cluster, web, _) = start().await;
    let node = cluster.only();
    let bought = node.accept(command(fine_order(ANN, pb::Side::Buy, 400))).await.order.unwrap();
    assert_eq!((bought.filled_notional, bought.fees), (17_284, 200));
    let orders = node.queries().list_orders(pb::ListOrdersRequest { account_id: BOB, ..Default::default() }).await;
    let order = by_order_id(orders.unwrap().into_inner().orders[0].order_id);
    node.accept(command(Body::ReplaceOrder(pb::ReplaceOrder {
        account_id: BOB,
        order,
        quantity: 900,
        limit_price: 44,
    })))
    .await;

    let markets = node.queries().list_markets(pb::ListMarketsRequest::default()).await.unwrap().into_inner().markets;
    assert_eq!(markets.iter().map(|market| market.market_id).collect::<Vec<_>>(), [MARKET, FINE]);
    for declaration in ["", "&finePrices=1"] {
        let (_, book) = web.get(0, &format!("/v1/MarketDataService/GetBook?marketId=2{declaration}")).await;
        assert_eq!(book["asks"][0]["price"], "44", "{book}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_console_trades_at_fine_prices_with_fees_per_unit() {
    let (cluster, web, client) = start().await;
    let fees = "taker 0% + 0.005 USD per AAPL, at least 1.00 USD per order, at most 9.00 USD per order";
    shows(&web, "/markets/2", &["0.4321 1,000", "Tick 0.0001", fees]).await;
    let fields = "market=PENNY&screen=market&account=10&side=buy&quantity=400&price=0.4321";
    shows(&web, &format!("/enter/order?{fields}"), &["at 0.4321 USD", "Value 172.84 USD Fee 2.00 USD"]).await;
    let placed = enter(&web, "order", fields, "a1").await;
    shows(&web, &placed, &["Filled 400 for 172.84 USD", "buy 0.4321 400 2.00", "Average cost 0.4321 USD"]).await;
    let assign = pb::AssignSelfTradeGroup { account_id: BOB, group: "FIRM".to_owned() };
    client.execute(command(Body::AssignSelfTradeGroup(assign))).await.unwrap();
    shows(&web, "/accounts/11", &["Self-trade group FIRM", "0.4321"]).await;
    cluster.stop().await;
}
