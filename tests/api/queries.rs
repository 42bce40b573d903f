//! Ledger queries: every method, pagination in both directions, and current and historical state.

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use tonic::Code;

use super::node::{
    AAPL, ANN, BOB, FEES, FUNDS, ISSUER, MARKET, TestCluster, TestNode, USD, account, buy, by_order_id, cancel,
    command, id, sell, transfer,
};

/// Reads every item of a list, page by page.
macro_rules! pages {
    ($node:expr, $call:ident, $items:ident, $request:expr, $descending:expr) => {{
        let mut all = Vec::new();
        let mut token = String::new();
        loop {
            let page = Some(pb::Page { size: 3, token, descending: $descending });
            let mut request = $request;
            request.page.clone_from(&page);
            let response = $node.queries().$call(request).await.expect("a page").into_inner();
            assert!(response.$items.len() <= 3, "the page size is respected");
            assert!(response.position.is_some());
            all.extend(response.$items);
            token = response.next_page_token;
            if token.is_empty() {
                break all;
            }
        }
    }};
}

/// Reads a list in both directions, checks that the results match, and returns the items.
macro_rules! both_ways {
    ($node:expr, $call:ident, $items:ident, $request:expr) => {{
        let forward = pages!($node, $call, $items, $request, false);
        let mut backward = pages!($node, $call, $items, $request, true);
        backward.reverse();
        assert_eq!(forward, backward);
        forward
    }};
}

async fn order_of(node: &TestNode, order_id: u64) -> (pb::Order, Vec<pb::Trade>) {
    let query = pb::GetOrderRequest { account_id: 0, order: by_order_id(order_id), consistency: None };
    let response = node.queries().get_order(query).await.expect("the query succeeds").into_inner();
    (response.order.expect("an order"), response.fills)
}

fn order_id(result: &pb::CommandResult) -> u64 {
    result.order.expect("an order in the result").order_id
}

#[tokio::test(flavor = "multi_thread")]
async fn reference_data_is_found_by_id_and_name_and_listed() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    node.submit((100..120).map(|id| account(id, false)).collect()).await;
    let mut queries = node.queries();

    use pb::get_asset_request::Key;
    let mut assets = Vec::new();
    for key in [Key::AssetId(AAPL), Key::Code("AAPL".to_owned())] {
        let query = pb::GetAssetRequest { key: Some(key), consistency: None };
        assets.push(queries.get_asset(query).await.expect("the query succeeds").into_inner().asset);
    }
    assert_eq!(assets[0], assets[1]);
    assert_eq!(assets[0].as_ref().map(|asset| (asset.asset_id, asset.scale)), Some((AAPL, 0)));
    let query = pb::GetAssetRequest { key: Some(Key::Code("GOLD".to_owned())), consistency: None };
    assert_eq!(queries.get_asset(query).await.expect_err("the asset does not exist").code(), Code::NotFound);

    use pb::get_market_request::Key as MarketKey;
    for key in [MarketKey::MarketId(MARKET), MarketKey::Symbol("AAPL/USD".to_owned())] {
        let query = pb::GetMarketRequest { key: Some(key), consistency: None };
        let market =
            queries.get_market(query).await.expect("the query succeeds").into_inner().market.expect("a market");
        assert_eq!((market.base_asset_id, market.quote_asset_id, market.taker_fee), (AAPL, USD, 1_000));
        assert_eq!(market.phase(), pb::Phase::Continuous);
    }
    let assets = both_ways!(node, list_assets, assets, pb::ListAssetsRequest::default());
    assert_eq!(assets.iter().map(|asset| asset.asset_id).collect::<Vec<_>>(), [USD, AAPL]);
    let markets = both_ways!(node, list_markets, markets, pb::ListMarketsRequest::default());
    assert_eq!(markets.len(), 1);
    let accounts = both_ways!(node, list_accounts, accounts, pb::ListAccountsRequest::default());
    let ids: Vec<u64> = accounts.iter().map(|account| account.account_id).collect();
    assert_eq!(ids, [ISSUER, FEES, ANN, BOB].into_iter().chain(100..120).collect::<Vec<_>>());
    assert!(accounts[0].issuer);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn account_lists_the_holds_behind_its_reservations() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let ask = node.accept(sell(ANN, 10, 500)).await;
    let pending = command(Body::Transfer(pb::Transfer { pending: true, ..transfer(ANN, BOB, USD, 70) }));
    node.accept(pending.clone()).await;
    let query = pb::GetAccountRequest { account_id: ANN, consistency: None };
    let response = node.queries().get_account(query).await.expect("the query succeeds").into_inner();
    assert!(!response.holds_truncated);
    use pb::hold::Holder;
    let holds: Vec<_> = response.holds.iter().map(|hold| (hold.asset_id, hold.amount, hold.holder.clone())).collect();
    let expected = [(AAPL, 10, Some(Holder::OrderId(order_id(&ask)))), (USD, 70, Some(Holder::TransferId(pending.id)))];
    assert_eq!(holds, expected);
    for balance in response.balances {
        let held: i64 = expected.iter().filter(|hold| hold.0 == balance.asset_id).map(|hold| hold.1).sum();
        assert_eq!((balance.reserved, balance.available), (held, balance.posted - held));
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn open_and_ended_orders_can_be_queried() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let ask = sell(ANN, 10, 500);
    let maker = order_id(&node.accept(ask.clone()).await);
    let open = order_of(node, maker).await;
    assert_eq!((open.0.status(), open.0.open, open.0.reserved), (pb::OrderStatus::New, 10, 10));
    let mut taken = Vec::new();
    for quantity in [3, 7] {
        taken.push(order_id(&node.accept(buy(BOB, quantity, 500)).await));
        let (order, fills) = order_of(node, maker).await;
        assert_eq!(order.accepted_at, open.0.accepted_at);
        assert_eq!(fills.iter().map(|fill| fill.quantity).sum::<u64>(), order.filled);
    }
    let (ended, fills) = order_of(node, maker).await;
    assert_eq!((ended.status(), ended.filled, ended.open, ended.reserved), (pb::OrderStatus::Filled, 10, 0, 0));
    assert_eq!((ended.filled_notional, fills.len()), (5_000, 2));
    assert_eq!(fills.iter().map(|fill| fill.taker_order_id).collect::<Vec<_>>(), taken);

    // Immediate fills are stored in the record that accepted the order. Later fills are found through the index.
    node.accept(sell(ANN, 1, 500)).await;
    let taker = order_id(&node.accept(buy(BOB, 3, 500)).await);
    node.accept(sell(ANN, 2, 500)).await;
    let (order, fills) = order_of(node, taker).await;
    assert_eq!((order.status(), order.filled), (pb::OrderStatus::Filled, 3));
    assert_eq!(fills.iter().map(|fill| fill.quantity).collect::<Vec<_>>(), [1, 2]);
    node.accept(sell(ANN, 1, 500)).await;
    let at_once = pb::TimeInForce::ImmediateOrCancel.into();
    let taker = pb::NewOrder { time_in_force: at_once, ..super::node::order(BOB, pb::Side::Buy, 3, 500) };
    let taker = order_id(&node.accept(command(Body::NewOrder(taker))).await);
    let (order, fills) = order_of(node, taker).await;
    assert_eq!((order.status(), order.filled, order.open), (pb::OrderStatus::Cancelled, 1, 0));
    assert_eq!(fills.len(), 1);

    use pb::order_reference::Reference;
    let order = Some(pb::OrderReference { reference: Some(Reference::ClientOrderId(ask.id.clone())) });
    let query = pb::GetOrderRequest { account_id: ANN, order: order.clone(), consistency: None };
    let by_client_id = node.queries().get_order(query).await.expect("the query succeeds").into_inner();
    assert_eq!(by_client_id.order, Some(ended));
    for (account_id, order) in [(BOB, order), (BOB, by_order_id(maker)), (0, by_order_id(1)), (0, by_order_id(9_999))] {
        let query = pb::GetOrderRequest { account_id, order, consistency: None };
        assert_eq!(
            node.queries().get_order(query).await.expect_err("the account has no such order").code(),
            Code::NotFound
        );
    }
    let query = pb::GetCommandResultRequest {
        scope: pb::CommandScope::Trading.into(),
        account_id: ANN,
        id: ask.id,
        consistency: None,
    };
    let response = node.queries().get_command_result(query).await.expect("the query succeeds").into_inner();
    assert_eq!(response.result.and_then(|result| result.order).map(|order| order.order_id), Some(maker));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn orders_are_listed_in_both_directions() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut open = Vec::new();
    let mut all = Vec::new();
    for number in 0..14_u64 {
        let side = if number % 2 == 0 { buy(ANN, 5, 100 + number) } else { sell(ANN, 5, 200 + number) };
        let order = order_id(&node.accept(side).await);
        all.push(order);
        if number % 3 == 0 {
            node.accept(cancel(ANN, order)).await;
        } else {
            open.push(order);
        }
        node.accept(buy(BOB, 1, 50)).await;
    }
    let ids = |orders: &[pb::Order]| orders.iter().map(|order| order.order_id).collect::<Vec<_>>();
    let of_ann = || pb::ListOrdersRequest { account_id: ANN, ..Default::default() };
    assert_eq!(ids(&both_ways!(node, list_orders, orders, of_ann())), open);
    let ever = both_ways!(node, list_orders, orders, pb::ListOrdersRequest { include_ended: true, ..of_ann() });
    assert_eq!(ids(&ever), all);
    let cancelled = ever.iter().filter(|order| order.status() == pb::OrderStatus::Cancelled).count();
    assert_eq!(cancelled, 5);
    for order in &ever {
        assert_eq!(order_of(node, order.order_id).await.0, *order);
    }
    let sells = pb::ListOrdersRequest { side: pb::Side::Sell.into(), include_ended: true, ..of_ann() };
    let sells = both_ways!(node, list_orders, orders, sells.clone());
    assert!(sells.len() == 7 && sells.iter().all(|order| order.side() == pb::Side::Sell));
    let market = || pb::ListOrdersRequest { market_id: MARKET, ..Default::default() };
    assert_eq!(both_ways!(node, list_orders, orders, market()).len(), open.len() + 14);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn trades_and_postings_are_listed_in_both_directions() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    // Create more postings than fit between two index entries.
    for number in 0..40_u64 {
        node.accept(sell(ANN, 2, 300 + number)).await;
        node.accept(buy(BOB, 2, 300 + number)).await;
    }
    let of = |account_id, market_id| pb::ListTradesRequest { account_id, market_id, ..Default::default() };
    let trades = both_ways!(node, list_trades, trades, of(0, MARKET));
    assert_eq!(trades.iter().map(|trade| trade.price).collect::<Vec<_>>(), (300..340).collect::<Vec<_>>());
    assert_eq!(both_ways!(node, list_trades, trades, of(ANN, 0)), trades);
    assert_eq!(both_ways!(node, list_trades, trades, of(BOB, MARKET)), trades);
    assert!(both_ways!(node, list_trades, trades, of(FEES, 0)).is_empty());

    let of = |asset_id| pb::ListPostingsRequest { account_id: BOB, asset_id, ..Default::default() };
    let all = both_ways!(node, list_postings, postings, of(0));
    for asset_id in [USD, AAPL] {
        let some = both_ways!(node, list_postings, postings, of(asset_id));
        let mut posted = 0;
        let mut reserved = 0;
        for (entry, number) in some.iter().zip(1..) {
            let posting = entry.posting.expect("a posting");
            assert_eq!(posting.number, number);
            posted += posting.amount;
            reserved += posting.hold;
            assert_eq!((posting.posted, posting.reserved), (posted, reserved), "a balance is the sum of its postings");
            assert!(entry.time > 0 && !entry.command_id.is_empty());
        }
        let filtered: Vec<_> =
            all.iter().filter(|entry| entry.posting.is_some_and(|posting| posting.asset_id == asset_id)).collect();
        assert_eq!(filtered, some.iter().collect::<Vec<_>>());
        assert!(some.len() > 40, "{asset_id}");
    }
    cluster.stop().await;
}

/// The account has so many assets that its postings are read from the journal rather than per balance.
#[tokio::test(flavor = "multi_thread")]
async fn the_postings_of_a_wide_account_are_listed_in_both_directions() {
    const ASSETS: std::ops::Range<u32> = 1_000..1_150;
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let create = |asset_id| {
        let kind = pb::AssetKind::Material.into();
        command(Body::CreateAsset(pb::CreateAsset { asset_id, code: format!("PART-{asset_id}"), scale: 0, kind }))
    };
    node.submit(ASSETS.map(create).collect()).await;
    for amount in [1, 2] {
        let bring = |asset_id| command(Body::Transfer(transfer(ISSUER, ANN, asset_id, amount)));
        let results = node.submit(ASSETS.map(bring).collect()).await;
        assert!(results.iter().all(|result| result.rejection == 0));
    }
    let of = |asset_id| pb::ListPostingsRequest { account_id: ANN, asset_id, ..Default::default() };
    let all = both_ways!(node, list_postings, postings, of(0));
    let parts: Vec<_> =
        all.iter().filter_map(|entry| entry.posting).filter(|it| ASSETS.contains(&it.asset_id)).collect();
    let expected = [1, 3].into_iter().flat_map(|posted| ASSETS.map(move |asset_id| (asset_id, posted)));
    assert_eq!(parts.iter().map(|it| (it.asset_id, it.posted)).collect::<Vec<_>>(), expected.collect::<Vec<_>>());
    assert_eq!(all.len() - parts.len(), 2, "Ann's initial funding");
    assert_eq!(both_ways!(node, list_postings, postings, of(ASSETS.start)).len(), 2);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn balances_can_be_queried_at_any_past_sequence() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut known = Vec::new();
    for number in 1..=70_u64 {
        let result = match number % 2 {
            0 => node.accept(command(Body::Transfer(transfer(ANN, BOB, USD, number)))).await,
            _ => node.accept(buy(ANN, number, 10)).await,
        };
        let query =
            pb::ListBalancesRequest { account_id: ANN, at_sequence: 0, consistency: None, page: None, at_time: 0 };
        let now = node.queries().list_balances(query).await.expect("the query succeeds").into_inner();
        let sequence = now.position.expect("a position").sequence;
        assert!(sequence >= result.position.expect("a position").sequence);
        // Only a current balance has its incoming holds, and so the amounts on its normal side.
        let balances = now.balances.into_iter().map(|balance| pb::Balance { normal: None, ..balance });
        known.push((sequence, balances.collect::<Vec<_>>()));
    }
    for (at_sequence, balances) in known {
        let query = pb::ListBalancesRequest { account_id: ANN, at_sequence, consistency: None, page: None, at_time: 0 };
        let then = node.queries().list_balances(query).await.expect("the query succeeds").into_inner();
        assert_eq!(then.balances, balances, "after event {at_sequence}");
        assert_eq!(then.position.map(|position| position.sequence), Some(at_sequence));
    }
    let query = pb::ListBalancesRequest { account_id: ANN, at_sequence: 1, consistency: None, page: None, at_time: 0 };
    assert!(node.queries().list_balances(query).await.expect("the query succeeds").into_inner().balances.is_empty());
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn balances_are_returned_with_or_without_pagination() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    for asset_id in 100..110 {
        let asset = pb::CreateAsset { asset_id, code: format!("A{asset_id}"), scale: 2, kind: 1 };
        node.accept(command(Body::CreateAsset(asset))).await;
        node.accept(command(Body::Transfer(transfer(ISSUER, ANN, asset_id, 5)))).await;
    }
    let last = node.status().await.sequence;
    for at_sequence in [0, last - 5] {
        let query = pb::ListBalancesRequest { account_id: ANN, at_sequence, ..Default::default() };
        let all = node.queries().list_balances(query.clone()).await.expect("the query succeeds").into_inner();
        assert!(all.balances.len() > 7 && all.next_page_token.is_empty(), "without a page, all balances are returned");
        assert_eq!(both_ways!(node, list_balances, balances, query.clone()), all.balances);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn transfers_report_their_state() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let state = async |transfer_id: bytes::Bytes| {
        let query = pb::GetTransferRequest { transfer_id, consistency: None };
        node.queries().get_transfer(query).await.map(|response| response.into_inner())
    };
    let now = command(Body::Transfer(pb::Transfer { code: 7, ..transfer(ANN, BOB, USD, 5) }));
    node.accept(now.clone()).await;
    let known = state(now.id).await.expect("the query succeeds");
    assert_eq!(
        (known.state(), known.transfer.map(|it| (it.amount, it.code)), known.posted_amount, known.ended_sequence),
        (pb::TransferState::Posted, Some((5, 7)), 5, 0)
    );
    let later = command(Body::Transfer(pb::Transfer { pending: true, ..transfer(ANN, BOB, USD, 5) }));
    node.accept(later.clone()).await;
    assert_eq!(state(later.id.clone()).await.expect("the query succeeds").state(), pb::TransferState::Pending);
    let void = command(Body::VoidPending(pb::VoidPending { transfer_id: later.id.clone() }));
    let end = node.accept(void.clone()).await;
    let known = state(later.id).await.expect("the query succeeds");
    assert_eq!((known.state(), known.posted_amount), (pb::TransferState::Voided, 0));
    assert_eq!(Some(known.ended_sequence), end.position.map(|at| at.sequence));
    assert_eq!(known.ended_at, end.time);
    let listed = async |account_id, code| {
        let query = pb::ListTransfersRequest { account_id, code, ..Default::default() };
        let transfers = both_ways!(node, list_transfers, transfers, query.clone());
        transfers.iter().map(|it| (it.state(), it.transfer.as_ref().expect("a transfer").amount)).collect::<Vec<_>>()
    };
    assert_eq!(listed(BOB, 7).await, [(pb::TransferState::Posted, 5)]);
    assert_eq!(listed(ANN, 7).await, [(pb::TransferState::Posted, 5)]);
    assert_eq!(listed(ANN, 8).await, []);
    assert_eq!(listed(ANN, 0).await.last(), Some(&(pb::TransferState::Voided, 5)), "the payer sees a voided transfer");
    assert_ne!(listed(BOB, 0).await.last(), Some(&(pb::TransferState::Voided, 5)), "the payee does not see it");
    for (amount, posted) in [(0, 5), (2, 2)] {
        let later = command(Body::Transfer(pb::Transfer { pending: true, ..transfer(ANN, BOB, USD, 5) }));
        node.accept(later.clone()).await;
        assert_eq!(state(later.id.clone()).await.expect("the query succeeds").posted_amount, 0);
        let post = command(Body::PostPending(pb::PostPending {
            transfer_id: later.id.clone(),
            amount,
            full_amount: amount == 0,
        }));
        let end = node.accept(post).await;
        let known = state(later.id).await.expect("the query succeeds");
        assert_eq!((known.state(), known.posted_amount), (pb::TransferState::Posted, posted));
        assert_eq!(Some(known.ended_sequence), end.position.map(|at| at.sequence));
    }
    let failure = command(Body::Transfer(transfer(ANN, BOB, USD, FUNDS * 2)));
    node.send(failure.clone()).await;
    let known = state(failure.id).await.expect("the query succeeds");
    assert_eq!(known.state(), pb::TransferState::Rejected);
    assert_eq!(known.rejection(), pb::Rejection::InsufficientAvailable);
    assert_eq!(state(void.id).await.expect_err("a void is not a transfer").code(), Code::NotFound);
    assert_eq!(state(id(u128::MAX)).await.expect_err("the transfer does not exist").code(), Code::NotFound);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn postings_and_balances_can_be_queried_by_time() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    for amount in 1..=6 {
        node.accept(command(Body::Transfer(transfer(ANN, BOB, USD, amount)))).await;
    }
    let query = pb::ListPostingsRequest { account_id: ANN, asset_id: USD, ..Default::default() };
    let list = async |from_time, until_time, descending| {
        let page = Some(pb::Page { descending, ..Default::default() });
        let query = pb::ListPostingsRequest { from_time, until_time, page, ..query.clone() };
        node.queries().list_postings(query).await.expect("a list").into_inner().postings
    };
    let all = list(0, 0, false).await;
    let times: Vec<u64> = all.iter().map(|entry| entry.time).collect();
    assert_eq!(all.last().expect("a posting").counterparty_ids, [BOB]);
    for (from, until) in
        [(0, times[3]), (times[2], 0), (times[2], times[5]), (times[4], times[4]), (1, 2), (u64::MAX, 0)]
    {
        let expected = all.iter().filter(|it| it.time >= from && (until == 0 || it.time < until)).cloned();
        let mut expected: Vec<_> = expected.collect();
        assert_eq!(list(from, until, false).await, expected, "{from} to {until} of {times:?}");
        expected.reverse();
        assert_eq!(list(from, until, true).await, expected, "{from} to {until} backwards");
    }
    let balances = async |at_time, at_sequence| {
        let query = pb::ListBalancesRequest { account_id: ANN, at_time, at_sequence, ..Default::default() };
        node.queries().list_balances(query).await.expect("a list").into_inner().balances
    };
    for entry in &all[1..] {
        assert_eq!(balances(entry.time, 0).await, balances(0, entry.sequence - 1).await);
    }
    assert_eq!(balances(1, 0).await, [], "there are no balances before the first event");
    assert_eq!(balances(u64::MAX, 0).await.len(), balances(0, 0).await.len());
    cluster.stop().await;
}
