//! The streams for trading programs: a book with a depth and a checksum, and an account's executions.

use counterfoil::proto::v1 as pb;
use futures::StreamExt as _;
use pb::ExecutionKind as Kind;
use pb::command::Body;
use pb::stream_book_response::Update;
use tonic::{Code, Streaming};

use super::node::{ANN, BOB, MARKET, TIMEOUT, TestCluster, buy, by_order_id, cancel, command, sell};

async fn next<T>(stream: &mut Streaming<T>) -> T {
    let message = tokio::time::timeout(TIMEOUT, stream.next()).await.expect("a message in time");
    message.expect("the stream continues").expect("no error")
}

fn pairs(levels: &[pb::BookLevel]) -> Vec<(u64, u64)> {
    levels.iter().map(|level| (level.price, level.quantity)).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_book_stream_shows_its_depth_with_a_time_and_a_checksum() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    node.submit(vec![buy(ANN, 4, 100), buy(ANN, 5, 99), buy(ANN, 6, 98), sell(BOB, 7, 105)]).await;
    let open = async |depth| node.market().stream_book(pb::StreamBookRequest { market_id: MARKET, depth }).await;
    assert_eq!(open(1_001).await.expect_err("too deep").code(), Code::InvalidArgument);
    let mut stream = open(2).await.expect("a stream").into_inner();
    let Some(Update::Snapshot(book)) = next(&mut stream).await.update else { panic!("a snapshot comes first") };
    assert_eq!((pairs(&book.bids), pairs(&book.asks)), (vec![(100, 4), (99, 5)], vec![(105, 7)]));
    assert_eq!(book.checksum, Some(623_444_795), "the CRC of 100:4,99:5|105:7");

    // The first order is below the depth, so the stream has no change for it.
    node.accept(buy(ANN, 1, 98)).await;
    let sale = node.accept(sell(BOB, 4, 100)).await;
    let Some(Update::Change(change)) = next(&mut stream).await.update else { panic!("changes follow") };
    assert_eq!(change.previous_sequence, book.position.expect("a position").sequence);
    assert_eq!((pairs(&change.bids), change.last_price, change.time), (vec![(100, 0), (98, 7)], 100, sale.time));
    assert_eq!(change.checksum, Some(2_186_559_185), "the CRC of 99:5,98:7|105:7");

    node.accept(buy(ANN, 2, 101)).await;
    let Some(Update::Change(last)) = next(&mut stream).await.update else { panic!("changes follow") };
    assert_eq!((pairs(&last.bids), last.previous_sequence), (vec![(101, 2), (98, 0)], change.sequence));
    drop(stream);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn executions_have_the_clients_key_also_for_an_order_from_before_the_stream() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let quote = pb::Command { id: "bid-1".into(), ..buy(ANN, 10, 100) };
    let order_id = node.accept(quote).await.order.expect("an order").order_id;
    let open = async |account_id, from_sequence| {
        node.market().stream_executions(pb::StreamExecutionsRequest { account_id, from_sequence }).await
    };
    assert_eq!(open(404, 0).await.expect_err("no such account").code(), Code::NotFound);
    let live = open(ANN, 0).await.expect("a stream").into_inner();
    node.accept(sell(BOB, 4, 99)).await;
    let replace = pb::ReplaceOrder { account_id: ANN, order: by_order_id(order_id), quantity: 12, limit_price: 98 };
    node.accept(command(Body::ReplaceOrder(replace))).await;
    node.accept(cancel(ANN, order_id)).await;

    let expected = [(Kind::Accepted, 10, 100), (Kind::Fill, 6, 0), (Kind::Replaced, 8, 98), (Kind::Ended, 0, 0)];
    let replayed = open(ANN, 1).await.expect("a stream").into_inner();
    let fills = pb::ListFillsRequest { account_id: ANN, ..Default::default() };
    let mut trading = pb::trading_service_client::TradingServiceClient::new(node.channel.clone());
    let fills = trading.list_fills(fills).await.expect("fills").into_inner().fills;
    let order = pb::GetOrderRequest { order: by_order_id(order_id), ..Default::default() };
    let order = node.queries().get_order(order).await.expect("a response").into_inner().order.expect("an order");
    assert_eq!(order.client_order_key, "bid-1");
    for (mut stream, expected) in [(live, &expected[1..]), (replayed, &expected[..])] {
        let mut executions = Vec::new();
        while executions.len() < expected.len() {
            executions.extend(next(&mut stream).await.executions);
        }
        assert_eq!(Vec::from_iter(executions.iter().map(|it| (it.kind(), it.open(), it.price))), expected);
        assert_eq!(Vec::from_iter(executions.iter().filter_map(|it| it.fill)), fills);
        for it in executions {
            assert_eq!(
                (it.order_id, it.side(), &it.client_order_key),
                (order_id, pb::Side::Buy, &order.client_order_key)
            );
            assert_eq!(it.client_order_id, order.client_order_id);
        }
    }
    cluster.stop().await;
}
