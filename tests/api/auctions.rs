//! Iceberg orders, trading hours, auctions and price bands.

use counterfoil::proto::v1 as pb;
use pb::command::Body;

use super::node::{ANN, BOB, MARKET, TestCluster, TestNode, buy, command, order, sell};

async fn market(node: &TestNode) -> pb::Market {
    let query = pb::GetMarketRequest { key: Some(pb::get_market_request::Key::MarketId(MARKET)), consistency: None };
    node.queries().get_market(query).await.expect("a market").into_inner().market.expect("a market")
}

async fn statistics(node: &TestNode) -> pb::MarketStatistics {
    let query = pb::GetStatisticsRequest { market_id: MARKET, consistency: None };
    node.market().get_statistics(query).await.expect("a response").into_inner().statistics.expect("statistics")
}

#[tokio::test(flavor = "multi_thread")]
async fn hidden_iceberg_quantity_is_visible_only_to_its_owner() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let iceberg = pb::NewOrder { display_quantity: 2, ..order(ANN, pb::Side::Sell, 7, 100) };
    let entered = node.accept(command(Body::NewOrder(iceberg))).await.order.expect("an order");
    let query = pb::GetBookRequest { market_id: MARKET, ..Default::default() };
    let mut book = node.market().stream_order_book(pb::StreamOrderBookRequest { market_id: MARKET }).await;
    let book = book.as_mut().expect("a stream").get_mut();
    let Some(pb::stream_order_book_response::Update::Snapshot(first)) =
        book.message().await.expect("no stream error").expect("a message").update
    else {
        panic!("the stream must start with a snapshot")
    };
    assert_eq!(first.asks.iter().map(|ask| ask.open).collect::<Vec<_>>(), [2]);

    node.accept(buy(BOB, 3, 100)).await;
    let level = node.market().get_book(query).await.expect("a book").into_inner().asks[0];
    assert_eq!((level.quantity, level.order_count), (1, 1), "one unit of the second slice remains");
    let Some(pb::stream_order_book_response::Update::Change(change)) =
        book.message().await.expect("no stream error").expect("a message").update
    else {
        panic!("expected a change after the snapshot")
    };
    let changes: Vec<_> = change.orders.iter().map(|it| (it.order.expect("an order").open, it.requeued)).collect();
    assert_eq!(changes, [(1, true)]);
    let listed = pb::ListOrdersRequest { account_id: ANN, ..Default::default() };
    let listed = node.queries().list_orders(listed).await.expect("a list").into_inner().orders;
    assert_eq!(listed.iter().map(|it| (it.order_id, it.open)).collect::<Vec<_>>(), [(entered.order_id, 4)]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn auction_reports_an_indicative_price_and_uncrosses_at_one_price() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let phase =
        |phase: pb::Phase| command(Body::SetMarketPhase(pb::SetMarketPhase { market_id: MARKET, phase: phase.into() }));
    node.accept(phase(pb::Phase::Auction)).await;
    node.accept(sell(ANN, 5, 98)).await;
    node.accept(buy(BOB, 7, 101)).await;
    let auction = statistics(node).await.auction;
    assert_eq!(auction, Some(pb::IndicativeAuction { price: 101, quantity: 5, surplus: 2 }));
    node.accept(phase(pb::Phase::Continuous)).await;
    let after = statistics(node).await;
    assert_eq!((after.auction, after.last_price, after.day.map(|day| day.quantity)), (None, 101, Some(5)));

    // A trade more than 5% away from the last price starts a volatility auction instead, in which the band is doubled.
    let bands = pb::PriceBands { static_band: 0, dynamic_band: 50_000, auction_seconds: 1 };
    node.accept(command(Body::SetPriceBands(pb::SetPriceBands { market_id: MARKET, bands: Some(bands), clear: None })))
        .await;
    node.accept(sell(ANN, 1, 95)).await;
    node.accept(sell(ANN, 1, 94)).await;
    node.accept(sell(ANN, 1, 110)).await;
    node.accept(buy(BOB, 1, 110)).await;
    let now = market(node).await;
    assert_eq!((now.phase(), now.bands, now.auction_price), (pb::Phase::Auction, Some(bands), 101));
    assert!(now.reopens_at > 0);
    while market(node).await.phase() == pb::Phase::Auction {
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    assert_eq!(market(node).await.auction_price, 110);

    // The market lists the scheduled phase changes that are still in the future.
    let changes = vec![pb::PhaseChange { time: now.reopens_at + 3_600_000_000_000, phase: pb::Phase::Closed.into() }];
    let hours = pb::SetMarketSchedule { market_id: MARKET, changes: changes.clone() };
    node.accept(command(Body::SetMarketSchedule(hours))).await;
    assert_eq!(market(node).await.schedule, changes);
    let day = pb::NewOrder { time_in_force: pb::TimeInForce::Day.into(), ..order(ANN, pb::Side::Sell, 1, 150) };
    node.accept(command(Body::NewOrder(day))).await;
    let listed = pb::ListOrdersRequest { account_id: ANN, ..Default::default() };
    let listed = node.queries().list_orders(listed).await.expect("a list").into_inner().orders;
    assert!(listed.iter().any(|it| it.expires_at == changes[0].time), "{listed:?}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn market_reports_its_reference_price_and_the_kind_of_its_auction() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    node.accept(sell(ANN, 1, 100)).await;
    node.accept(buy(BOB, 1, 100)).await;
    node.accept(command(Body::SetReferencePrice(pb::SetReferencePrice {
        market_id: MARKET,
        price: 40,
        corrects_first_price: false,
    })))
    .await;
    let positions = pb::ListPositionsRequest { account_id: BOB, ..Default::default() };
    let positions =
        super::positions::trading(node).list_positions(positions).await.expect("a list").into_inner().positions;
    assert_eq!((positions[0].mark_price, positions[0].unrealised), (40, -60));

    let changes = [(1, pb::Phase::Auction), (i64::MAX.cast_unsigned(), pb::Phase::Closed)];
    let changes = changes.map(|(time, phase)| pb::PhaseChange { time, phase: phase.into() }).to_vec();
    let hours = pb::SetTradingHours { market_id: MARKET, changes, calendar: None, clear: None };
    node.accept(command(Body::SetTradingHours(Box::new(hours)))).await;
    let now = market(node).await;
    assert_eq!((now.last_price, now.reference_price, now.auction_kind()), (100, 40, pb::AuctionKind::Closing));
    let at_close =
        pb::NewOrder { time_in_force: pb::TimeInForce::AtTheClose.into(), ..order(ANN, pb::Side::Sell, 1, 40) };
    node.accept(command(Body::NewOrder(at_close))).await;
    cluster.stop().await;
}
