//! An order's end reason, as reported in command results, in queries, and to commands that arrive after the order
//! ended.

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::new_order::Pricing;
use pb::{CancelReason, OrderStatus};

use super::node::{
    ANN, BOB, MARKET, TestCluster, TestNode, account, by_order_id, cancel, command, order, sell, transfer,
};

/// Returns an immediate-or-cancel order that is limited by a price or a budget.
fn immediate_order(quantity: u64, pricing: Pricing) -> pb::Command {
    let order = pb::NewOrder { pricing: Some(pricing), ..order(BOB, pb::Side::Buy, quantity, 1) };
    let time_in_force = pb::TimeInForce::ImmediateOrCancel.into();
    command(Body::NewOrder(pb::NewOrder { time_in_force, ..order }))
}

async fn fetch_order(node: &TestNode, order_id: u64) -> pb::Order {
    let query = pb::GetOrderRequest { order: by_order_id(order_id), ..Default::default() };
    node.queries().get_order(query).await.expect("the query succeeds").into_inner().order.expect("an order")
}

#[tokio::test(flavor = "multi_thread")]
async fn end_reason_is_reported_in_results_and_queries() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut expected = Vec::new();

    // Orders that end within the command that places them.
    node.accept(sell(BOB, 5, 100)).await;
    node.accept(sell(ANN, 5, 200)).await;
    for (entered, status, reason) in [
        (immediate_order(5, Pricing::LimitPrice(100)), OrderStatus::Cancelled, CancelReason::SelfTrade),
        (immediate_order(5, Pricing::WorstPrice(50)), OrderStatus::Cancelled, CancelReason::NotFilled),
    ] {
        let ended = node.accept(entered).await.order.expect("an order in the result");
        assert_eq!((ended.status(), ended.end_reason(), ended.cancelled), (status, reason, 5));
        expected.push((ended.order_id, status, reason));
    }
    let mass = pb::MassCancel { account_id: BOB, ..Default::default() };
    node.accept(command(Body::MassCancel(mass))).await;
    for (budget, status, reason) in [
        (199, OrderStatus::Cancelled, CancelReason::BudgetTooSmall),
        (450, OrderStatus::Filled, CancelReason::BudgetSpent),
    ] {
        let ended =
            node.accept(immediate_order(5, Pricing::QuoteBudget(budget))).await.order.expect("an order in the result");
        assert_eq!((ended.status(), ended.end_reason(), ended.open), (status, reason, 0));
        expected.push((ended.order_id, status, reason));
    }
    let whole = node.accept(immediate_order(1, Pricing::LimitPrice(200))).await.order.expect("an order in the result");
    expected.push((whole.order_id, OrderStatus::Filled, CancelReason::Unspecified));

    // Orders that a later command ends.
    let rests = async |price| {
        let buy = command(Body::NewOrder(order(BOB, pb::Side::Buy, 5, price)));
        node.accept(buy).await.order.expect("an order in the result").order_id
    };
    let requested = rests(10).await;
    let ended = node.accept(cancel(BOB, requested)).await.order.expect("an order in the result");
    assert_eq!((ended.status(), ended.end_reason()), (OrderStatus::Cancelled, CancelReason::Requested));
    let named = rests(10).await;
    node.accept(command(Body::MassCancel(pb::MassCancel { account_id: BOB, ..Default::default() }))).await;
    let frozen = rests(10).await;
    let set = |state: pb::AccountState| pb::SetAccountState { account_id: BOB, state: state.into(), lift: false };
    node.accept(command(Body::SetAccountState(set(pb::AccountState::Frozen)))).await;
    expected.extend(
        [
            (requested, CancelReason::Requested),
            (named, CancelReason::MassCancel),
            (frozen, CancelReason::AccountFrozen),
        ]
        .map(|(id, reason)| (id, OrderStatus::Cancelled, reason)),
    );

    for &(id, status, reason) in &expected {
        let order = fetch_order(node, id).await;
        assert_eq!((order.status(), order.end_reason()), (status, reason), "{order:?}");
    }
    let mut queries = node.queries();
    let all = pb::ListOrdersRequest { account_id: BOB, include_ended: true, ..Default::default() };
    let listed = listed!(queries, list_orders, orders, all.clone());
    let listed = listed.iter().map(|order| (order.order_id, order.status(), order.end_reason())).skip(1);
    assert_eq!(listed.collect::<Vec<_>>(), expected);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn late_cancel_or_replace_returns_the_final_order_state() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let ask = sell(ANN, 5, 100);
    let filled = node.accept(ask.clone()).await.order.expect("an order in the result").order_id;
    node.accept(immediate_order(5, Pricing::LimitPrice(100))).await;
    let own =
        node.accept(immediate_order(5, Pricing::LimitPrice(100))).await.order.expect("an order in the result").order_id;
    let cancelled = node.accept(sell(ANN, 5, 100)).await.order.expect("an order in the result").order_id;
    node.accept(cancel(ANN, cancelled)).await;

    use pb::order_reference::Reference;
    let by_client_id = Some(pb::OrderReference { reference: Some(Reference::ClientOrderId(ask.id)) });
    let replace = pb::ReplaceOrder { account_id: ANN, order: by_client_id, quantity: 9, limit_price: 0 };
    let late = vec![
        command(Body::Transfer(transfer(ANN, BOB, 1, 1))),
        command(Body::ReplaceOrder(replace)),
        account(77, false),
        cancel(ANN, cancelled),
        cancel(BOB, own),
        // The order belongs to another account, so the result reveals nothing about it.
        cancel(ANN, own),
        // Event 1 did not accept an order, so no order has this id.
        cancel(ANN, 1),
    ];
    let outcome = |result: &pb::CommandResult| {
        let order = result.order.as_ref().filter(|_| result.rejection() == pb::Rejection::OrderNotOpen);
        order.map(|order| (order.order_id, order.status(), order.end_reason()))
    };
    let expected = [
        None,
        Some((filled, OrderStatus::Filled, CancelReason::Unspecified)),
        None,
        Some((cancelled, OrderStatus::Cancelled, CancelReason::Requested)),
        Some((own, OrderStatus::Cancelled, CancelReason::NotFilled)),
        None,
        None,
    ];
    // A retry returns the same results.
    for _ in 0..2 {
        let results = node.submit(late.clone()).await;
        assert_eq!(results.iter().map(outcome).collect::<Vec<_>>(), expected);
        assert!(results[3..].iter().all(|result| result.rejection() == pb::Rejection::OrderNotOpen));
    }
    let single = node.send(late[3].clone()).await;
    assert_eq!(outcome(&single), expected[3]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn notional_is_rounded_when_bitcoin_is_priced_in_cents() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let (btc, usd, market_id) = (8, 1, MARKET + 1);
    let kind = pb::AssetKind::Currency.into();
    node.accept(command(Body::CreateAsset(pb::CreateAsset { asset_id: btc, code: "BTC".to_owned(), scale: 8, kind })))
        .await;
    node.accept(command(Body::CreateMarket(pb::CreateMarket {
        market_id,
        symbol: "BTC/USD".to_owned(),
        base_asset_id: btc,
        quote_asset_id: usd,
        tick: 1,
        lot: 1_000,
        fee_account_id: super::node::FEES,
        quantity_max: 1 << 40,
        notional_max: 1 << 40,
        ..Default::default()
    })))
    .await;
    node.accept(command(Body::Transfer(transfer(super::node::ISSUER, ANN, btc, 100_000_000)))).await;
    // 0.00007 BTC at 64,321.07: 450.24749 cents.
    let on = |account, side| pb::NewOrder { market_id, ..order(account, side, 7_000, 6_432_107) };
    node.accept(command(Body::NewOrder(on(ANN, pb::Side::Sell)))).await;
    let bought = node.accept(command(Body::NewOrder(on(BOB, pb::Side::Buy)))).await;
    let outcome = bought.order.expect("an order in the result");
    assert_eq!((outcome.status(), outcome.filled_notional, outcome.fees), (OrderStatus::Filled, 451, 0));
    let query = pb::ListTradesRequest { account_id: ANN, market_id, ..Default::default() };
    let trades = node.queries().list_trades(query).await.expect("the query succeeds").into_inner().trades;
    assert_eq!(trades.iter().map(|trade| (trade.notional, trade.maker_fee)).collect::<Vec<_>>(), [(451, 1)]);
    cluster.stop().await;
}
