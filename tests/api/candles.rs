//! Daily statistics and candles, which aggregate a market's trades.

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use tonic::Code;

use super::node::{ANN, BOB, MARKET, TestCluster, buy, command, sell};

#[tokio::test(flavor = "multi_thread")]
async fn statistics_and_candles_follow_the_trades() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut market = node.market();
    let query = pb::StreamStatisticsRequest { market_id: MARKET };
    let mut statistics = market.stream_statistics(query).await.expect("a stream").into_inner();
    let first =
        statistics.message().await.expect("no stream error").expect("a message").statistics.expect("statistics");
    assert_eq!((first.day, first.last_price, first.best_ask), (None, 0, None));
    let query = pb::StreamCandlesRequest { market_id: MARKET, interval_seconds: 86_400, from_time: 1, utc_days: false };
    let mut days = market.stream_candles(query).await.expect("a stream").into_inner();

    node.accept(sell(ANN, 5, 101)).await;
    node.accept(sell(ANN, 5, 99)).await;
    let last = node.accept(buy(BOB, 8, 101)).await.position.expect("a position").sequence;
    let query = pb::ListCandlesRequest { market_id: MARKET, interval_seconds: 86_400, ..Default::default() };
    let listed = market.list_candles(query).await.expect("a list").into_inner().candles;
    let [day] = listed.as_slice() else { panic!("{listed:?}") };
    assert_eq!((day.open, day.high, day.low, day.close), (99, 101, 99, 101));
    assert_eq!((day.quantity, day.notional, day.trades), (8, 5 * 99 + 3 * 101, 2));
    assert_eq!(day.average_price, 100);

    let now = loop {
        let update = statistics.message().await.expect("no stream error").expect("a message");
        if update.through_sequence >= last {
            break update.statistics.expect("statistics");
        }
    };
    assert_eq!((now.day, now.last_price), (Some(*day), 101));
    assert_eq!(now.best_ask, Some(pb::BookLevel { price: 101, quantity: 2, order_count: 1 }));
    let query = pb::GetStatisticsRequest { market_id: MARKET, consistency: None };
    assert_eq!(market.get_statistics(query).await.expect("a response").into_inner().statistics, Some(now));
    while days.message().await.expect("no stream error").expect("a message").candles.last() != Some(day) {}

    let wrong = pb::ListCandlesRequest { market_id: MARKET, interval_seconds: 7, ..Default::default() };
    let failure = market.list_candles(wrong).await.expect_err("the interval is not supported");
    assert!(failure.message().contains("interval_seconds"), "{failure}");
    let unknown = pb::StreamStatisticsRequest { market_id: 99 };
    assert_eq!(market.stream_statistics(unknown).await.expect_err("no such market").code(), Code::NotFound);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn tickers_use_the_trading_day_of_the_calendar_and_omit_delisted_markets() {
    const HOUR: u64 = 3_600_000_000_000;
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let day_starts = async || -> Vec<u64> {
        let response = node.market().list_tickers(pb::ListTickersRequest::default()).await.expect("tickers");
        response.into_inner().tickers.iter().map(|ticker| ticker.day_starts_at % (24 * HOUR)).collect()
    };
    assert_eq!(day_starts().await, [0]);

    // The session opens at 17:00 in Tokyo, which is 08:00 UTC.
    let periods = vec![pb::TradingPeriod { open_minute: -7 * 60, close_minute: 6 * 60 }];
    let calendar =
        pb::TradingCalendar { zone: "Asia/Tokyo".to_owned(), weekdays: vec![1], periods, ..Default::default() };
    let hours = pb::SetTradingHours { market_id: MARKET, changes: Vec::new(), calendar: Some(calendar), clear: None };
    node.accept(command(Body::SetTradingHours(Box::new(hours)))).await;
    assert_eq!(day_starts().await, [8 * HOUR]);

    node.accept(command(Body::DelistMarket(pb::DelistMarket { market_id: MARKET }))).await;
    assert!(day_starts().await.is_empty());
    cluster.stop().await;
}
