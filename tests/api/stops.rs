//! Stop orders: visible to their owner, and hidden from the book until they are triggered.

use counterfoil::proto::v1 as pb;
use pb::command::Body;

use super::node::{
    AAPL, ANN, BOB, ISSUER, MARKET, TestCluster, TestNode, buy, by_order_id, cancel, command, order, sell,
};

async fn fetch_order(node: &TestNode, order_id: u64) -> pb::Order {
    let query = pb::GetOrderRequest { order: by_order_id(order_id), ..Default::default() };
    node.queries().get_order(query).await.expect("an order").into_inner().order.expect("an order")
}

#[tokio::test(flavor = "multi_thread")]
async fn stop_order_is_hidden_until_a_trade_triggers_it() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    node.accept(buy(BOB, 5, 95)).await;
    node.accept(buy(BOB, 5, 90)).await;
    let stop = pb::NewOrder { stop_price: 95, ..order(ANN, pb::Side::Sell, 7, 90) };
    let entered = node.accept(command(Body::NewOrder(stop))).await;
    let (entered, held) = (entered.order.expect("an order"), entered.balances);
    assert_eq!((entered.status(), entered.open), (pb::OrderStatus::New, 7));
    assert_eq!(held.iter().map(|left| (left.asset_id, left.reserved)).collect::<Vec<_>>(), [(AAPL, 7)]);
    let order = fetch_order(node, entered.order_id).await;
    assert_eq!((order.waiting, order.stop_price, order.open), (true, 95, 7));

    let book = pb::GetOrderBookRequest { market_id: MARKET, ..Default::default() };
    let book = node.market().get_order_book(book).await.expect("a book").into_inner();
    assert_eq!((book.bids.len(), book.asks.len()), (2, 0), "the stop order is not in the book");
    let listed = pb::ListOrdersRequest { account_id: ANN, ..Default::default() };
    let listed = node.queries().list_orders(listed).await.expect("a list").into_inner().orders;
    assert_eq!(listed.iter().map(|it| (it.order_id, it.stop_price)).collect::<Vec<_>>(), [(entered.order_id, 95)]);

    // One share trades at 95. The triggered stop order takes the rest of both bids.
    let sold = node.accept(sell(ISSUER, 1, 95)).await;
    assert_eq!(sold.order.map(|order| order.filled), Some(1), "the result covers only the triggering order");
    let order = fetch_order(node, entered.order_id).await;
    assert_eq!((order.waiting, order.status(), order.filled), (false, pb::OrderStatus::Filled, 7));
    assert_eq!((order.stop_price, order.filled_notional), (95, 4 * 95 + 3 * 90));

    let waits = node.accept(command(Body::NewOrder(pb::NewOrder { stop_price: 50, ..stop }))).await;
    node.accept(cancel(ANN, waits.order.expect("an order").order_id)).await;
    let wrong = pb::NewOrder { post_only: true, ..stop };
    let wrong = pb::ExecuteRequest { command: Some(command(Body::NewOrder(wrong))) };
    let failure = node.commands().execute(wrong).await.expect_err("a stop order cannot be post-only");
    assert!(failure.message().contains("post_only"), "{failure}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn limit_order_rests_until_its_trailing_stop_triggers() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let trade = async |price| {
        node.accept(buy(BOB, 1, price)).await;
        node.accept(sell(ISSUER, 1, price)).await;
    };
    let asks = async || {
        let book = pb::GetOrderBookRequest { market_id: MARKET, ..Default::default() };
        node.market().get_order_book(book).await.expect("a book").into_inner().asks.len()
    };
    node.accept(buy(BOB, 7, 90)).await;
    let both = pb::NewOrder { trail: 5, stop_worst_price: 80, ..order(ANN, pb::Side::Sell, 7, 120) };
    let order_id = node.accept(command(Body::NewOrder(both))).await.order.expect("an order").order_id;
    trade(110).await;
    let order = fetch_order(node, order_id).await;
    assert_eq!((order.waiting, order.trail, order.stop_price, order.stop_worst_price), (false, 5, 105, 80));
    assert_eq!(asks().await, 1);
    trade(105).await;
    let order = fetch_order(node, order_id).await;
    assert_eq!((order.filled_notional, order.pricing), (7 * 90, Some(pb::order::Pricing::WorstPrice(80))));
    assert_eq!(asks().await, 0);

    for (wrong, field) in [
        (pb::NewOrder { stop_price: 95, ..both }, "trail"),
        (pb::NewOrder { trail: 0, ..both }, "stop_worst_price"),
        (pb::NewOrder { stop_limit_price: 85, ..both }, "stop_worst_price"),
    ] {
        let wrong = pb::ExecuteRequest { command: Some(command(Body::NewOrder(wrong))) };
        let failure = node.commands().execute(wrong).await.expect_err("the combination is invalid");
        assert!(failure.message().contains(field), "{failure}");
    }
    cluster.stop().await;
}
