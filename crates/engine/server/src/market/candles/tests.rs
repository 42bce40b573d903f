//! Compares candles, their stream and statistics with a naive fold of the trades.

use std::collections::BTreeMap;

use super::*;
use crate::limits::LIST_EVENTS_MAX;
use crate::market::candle_queries::CandleFeed;
use crate::market::statistics::{Caches, LiveStatistics, complete_within};
use crate::test_venue::{MARKETS, Venue};
use counterfoil_core::command::TradingPeriod;
use counterfoil_core::event::SettledTrade;

/// The market that rounds its notionals.
const MARKET: MarketId = MARKETS[1].0;
const DAY: u64 = Interval::DAY.0;
const LENGTHS: [u64; 6] = [60, 300, 3_600, 14_400, 86_400, 604_800];

fn candle_of<'a>(time: u64, trades: impl Iterator<Item = &'a SettledTrade>) -> Option<pb::Candle> {
    let trades: Vec<_> = trades.collect();
    let prices = || trades.iter().map(|trade| trade.terms.price.0);
    let quantity: u64 = trades.iter().map(|trade| trade.terms.quantity.0).sum();
    let value: u64 = trades.iter().map(|trade| trade.terms.price.0 * trade.terms.quantity.0).sum();
    Some(pb::Candle {
        time,
        open: prices().next()?,
        high: prices().max()?,
        low: prices().min()?,
        close: prices().next_back()?,
        quantity,
        notional: trades.iter().map(|trade| trade.terms.notional.0.unsigned_abs()).sum(),
        trades: trades.len() as u64,
        last_trade_id: trades.last()?.original.0,
        average_price: (2 * value + quantity) / (2 * quantity),
    })
}

/// Returns the expected candles that start in a period.
fn expected(venue: &Venue, Interval(length): Interval, period: Range<u64>) -> Vec<pb::Candle> {
    // 5 January 1970 was a Monday.
    let start = |trade: &SettledTrade| (trade.time.0 - 4 * DAY) / length * length + 4 * DAY;
    let trades: Vec<_> = venue.book_trades(MARKET).collect();
    let intervals = trades.chunk_by(|one, next| start(one) == start(next));
    let candles = intervals.filter_map(|trades| candle_of(start(trades[0]), trades.iter().copied()));
    candles.filter(|candle| period.contains(&candle.time)).collect()
}

/// Reads and concatenates all pages. The second page comes from `other`, as if from another node.
fn all_pages(
    (minutes, other): (&Minutes, &Minutes),
    reading: &HistoryReader,
    req: CandleQuery,
    mut page: pb::Page,
) -> Result<Vec<pb::Candle>, ReadFault> {
    let (mut all, mut pages) = (Vec::new(), 0);
    loop {
        pages += 1;
        let query = PageQuery::of(Some(&page), "candles", &[]).expect("a valid page");
        let (found, token) = req.page(if pages == 2 { other } else { minutes }, reading, &query)?;
        assert!(found.len() <= query.size);
        all.extend(found.iter().map(to_wire));
        if token.is_empty() {
            return Ok(all);
        }
        page.token = token;
    }
}

/// Returns venues whose candles come from the journal only, from the store's recent candles only, and from both. Each
/// has a read limit.
fn venues() -> impl Iterator<Item = (Venue, usize)> {
    let cases = [0, 1, 4, 25, 1_000].into_iter().flat_map(|recent| [(recent, LIST_EVENTS_MAX), (recent, 10)]);
    cases.zip(1..).map(|((recent, events_max), seed)| {
        let venue = Venue::new(seed);
        venue.store.engine().readers().candles.keep(recent);
        (venue, events_max)
    })
}

#[tokio::test]
async fn candles_match_the_trades() {
    for (mut venue, events_max) in venues() {
        let minutes = Minutes::new(events_max);
        for round in 0..40 {
            (0..10).for_each(|_| venue.step());
            let random = &mut venue.random;
            let interval = Interval(random.pick(&LENGTHS) * SECOND);
            let from = if random.chance(40) { 0 } else { venue.now.0 - random.below(9 * DAY) };
            let until = random.chance(50).then(|| from + random.below(9 * DAY));
            let page = pb::Page { size: 1 + random.below(30) as u32, token: String::new(), descending: round % 2 == 1 };
            let mut expected = expected(&venue, interval, from..until.unwrap_or(u64::MAX));
            if page.descending {
                expected.reverse();
            }
            let req = CandleQuery::new(MARKET, interval, (Timestamp(from), until.map(Timestamp)), venue.last());
            let (minutes, other) = (minutes.clone(), Minutes::new(events_max));
            let found = venue.read(move |reading| all_pages((&minutes, &other), reading, req, page)).await;
            assert_eq!(found, expected, "{events_max} events, round {round}: {req:?}");
        }
    }
}

#[tokio::test]
async fn a_client_of_the_stream_has_the_current_candles() {
    let mut removals = 0;
    for ((mut venue, events_max), length) in venues().zip(LENGTHS.into_iter().cycle()) {
        (0..30).for_each(|_| venue.step());
        let (minutes, interval, start) = (Minutes::new(events_max), Interval(length * SECOND), venue.now.0 - 3 * DAY);
        let mut feed = CandleFeed::new(MARKET, interval, Timestamp(start), venue.last());
        let mut received = BTreeMap::new();
        for round in 0..150 {
            let mut is_whole = false;
            while !is_whole {
                let (minutes, last) = (minutes.clone(), venue.last());
                let response;
                ((response, is_whole), feed) =
                    venue.read(move |reading| Ok((feed.update(&minutes, reading, last)?, feed))).await;
                removals += response.removed_times.iter().filter_map(|time| received.remove(time)).count();
                received.extend(response.candles.iter().map(|candle| (candle.time, *candle)));
            }
            let received: Vec<_> = received.values().copied().collect();
            assert_eq!(received, expected(&venue, interval, start..u64::MAX), "{interval:?}, round {round}");
            (0..=round % 3).for_each(|_| venue.step());
        }
    }
    assert!(removals > 0, "no candle was removed");
}

#[tokio::test]
async fn statistics_match_the_trades_at_any_later_time() {
    for (mut venue, events_max) in venues() {
        let mut caches = Caches::default();
        caches.minutes = Minutes::new(events_max);
        for _ in 0..150 {
            venue.step();
            let now = venue.now.0 + venue.random.below(2) * venue.random.below(2 * DAY);
            check_statistics(&venue, &caches, now).await;
        }
    }
}

/// The market closes at 17:00 UTC and reopens at once, on Monday to Friday. Day 20,000 is a Friday.
#[tokio::test]
async fn statistics_follow_the_recorded_trading_day() {
    const MINUTE: u64 = 60 * SECOND;
    let (mut venue, caches) = (Venue::new(1), Caches::default());
    let at = |day: u64, minute: u64| Timestamp(day * DAY + minute * MINUTE);
    let trade = |venue: &mut Venue, quantity, price| {
        for (account_id, side) in [(1, pb::Side::Buy), (2, pb::Side::Sell)] {
            let (side, pricing) = (side.into(), Some(pb::new_order::Pricing::LimitPrice(price)));
            let order = pb::NewOrder { account_id, market_id: MARKET.0, side, quantity, pricing, ..Default::default() };
            venue.send(pb::command::Body::NewOrder(order));
        }
        venue.trades.last().expect("a trade").id.0
    };
    let statistics = async |venue: &Venue| {
        let (ledger, caches, last, now) = (venue.store.ledger(), caches.clone(), venue.last(), venue.now);
        let live = LiveStatistics::of(ledger, ledger.market(MARKET).expect("the market exists"));
        let found = venue.read(move |reading| live.complete(&caches, reading, now, last)).await;
        let day = found.day.map(|day| (day.open, day.quantity));
        (found.previous_close, day, Timestamp(found.day_starts_at))
    };
    venue.now = at(20_006, 600);
    venue.follow_calendar(MARKET, TradingPeriod { open: -420, close: 1_020 }, 5);
    trade(&mut venue, 1, 100);
    venue.now = at(20_006, 1_016);
    trade(&mut venue, 500, 105);
    venue.now = at(20_006, 1_020);
    venue.now.0 += 1;
    let first = trade(&mut venue, 1, 106);
    assert_eq!(statistics(&venue).await, (105, Some((106, 1)), at(20_006, 1_020)), "the auction ends Thursday");

    trade(&mut venue, 2, 107);
    venue.now = at(20_006, 1_100);
    trade(&mut venue, 4, 108);
    assert_eq!(statistics(&venue).await, (105, Some((106, 7)), at(20_006, 1_020)));
    venue.send(pb::command::Body::CancelTrade(pb::CancelTrade { trade_id: first, allow_overdraft: false }));
    let friday = (105, Some((107, 6)), at(20_006, 1_020));
    assert_eq!(statistics(&venue).await, friday);

    venue.follow_calendar(MARKET, TradingPeriod { open: -360, close: 1_020 }, 5);
    assert_eq!(statistics(&venue).await, friday, "new hours continue the day");
    venue.now = at(20_009, 600);
    venue.follow_calendar(MARKET, TradingPeriod { open: -360, close: 1_020 }, 5);
    assert_eq!(statistics(&venue).await, friday, "Sunday morning still shows Friday");
}

async fn check_statistics(venue: &Venue, caches: &Caches, now: u64) {
    let (ledger, caches, last) = (venue.store.ledger(), caches.clone(), venue.last());
    let live = LiveStatistics::of(ledger, ledger.market(MARKET).expect("the market exists"));
    let found = venue.read(move |reading| live.complete(&caches, reading, Timestamp(now), last)).await;

    let (today, day_ago) = (now / DAY * DAY, (now - DAY) / (60 * SECOND) * 60 * SECOND);
    let since = |start| candle_of(start, venue.book_trades(MARKET).filter(|trade| trade.time.0 >= start));
    let price_before = |end| venue.book_trades(MARKET).rfind(|it| it.time.0 < end).map_or(0, |it| it.terms.price.0);
    let expected = pb::MarketStatistics {
        market_id: MARKET.0,
        phase: pb::Phase::Continuous.into(),
        last_price: price_before(u64::MAX),
        day: since(today),
        previous_close: price_before(today),
        last_24_hours: since(day_ago),
        day_starts_at: today,
        ..Default::default()
    };
    assert_eq!(found, expected, "after event {last}");
}

#[tokio::test]
async fn only_queries_for_archived_periods_read_the_archive() {
    let (mut venue, caches) = (Venue::archived(1), Caches::default());
    // The market has been idle since its last trade was archived.
    check_statistics(&venue, &caches, venue.now.0).await;
    let start = Interval::DAY.begin_of(venue.now).0;
    while venue.book_trades(MARKET).all(|trade| trade.time.0 < start) || venue.now.0 < start + 3 * DAY {
        venue.step();
    }
    check_statistics(&venue, &caches, venue.now.0).await;
    for (from, descending) in [(start, false), (start, true), (0, false), (0, true)] {
        let req = CandleQuery::new(MARKET, Interval::MINUTE, (Timestamp(from), None), venue.last());
        let (minutes, page) = (Minutes::default(), pb::Page { size: 9, token: String::new(), descending });
        let mut found = venue.read(move |reading| all_pages((&minutes, &minutes), reading, req, page)).await;
        found.sort_by_key(|candle| candle.time);
        assert_eq!(found, expected(&venue, Interval::MINUTE, from..u64::MAX));
        assert_eq!(venue.store.requests() > 0, from == 0);
    }
}

#[tokio::test]
async fn tickers_end_after_the_market_that_spends_the_budget() {
    let mut venue = Venue::new(1);
    (0..30).for_each(|_| venue.step());
    for (events_max, expected) in [(1, 1), (LIST_EVENTS_MAX, 2)] {
        let (ledger, at) = (venue.store.ledger(), (venue.now, venue.last()));
        let live: Vec<_> = ledger.markets().map(|market| LiveStatistics::of(ledger, market)).collect();
        let caches = Caches::default();
        let tickers = venue.read(move |reading| complete_within(&live, &caches, reading, at, events_max)).await;
        assert_eq!(tickers.len(), expected);
    }
}

#[test]
fn an_interval_divides_the_day_into_whole_minutes_or_is_a_week() {
    let is_valid = |seconds| Interval::of(seconds, "interval_seconds").is_ok();
    assert_eq!([0, 60, 86_400, 604_800].map(is_valid), [true; 4]);
    assert_eq!([90, 420, 172_800, u32::MAX].map(is_valid), [false; 4]);
}

#[tokio::test]
async fn daily_candles_have_the_trades_of_their_trading_dates() {
    const EVENING: u64 = DAY / 24 * 7;
    for (mut venue, _) in venues().step_by(2) {
        // The session runs from 17:00 on the day before, and opens again as it closes.
        venue.follow_calendar(MARKET, TradingPeriod { open: -7 * 60, close: 17 * 60 }, 0);
        for _ in 0..150 {
            // A step takes less than a day, so it ends before the close on Friday.
            while (venue.now.0 + EVENING + 3 * DAY) / DAY % 7 > 3 {
                venue.now.0 += DAY;
            }
            venue.now.0 += 2;
            venue.step();
        }
        let date = |trade: &SettledTrade| (trade.time.0 + EVENING) / DAY * DAY;
        let trades: Vec<_> = venue.book_trades(MARKET).collect();
        let dates = trades.chunk_by(|one, next| date(one) == date(next));
        let mut expected: Vec<_> =
            dates.filter_map(|trades| candle_of(date(trades[0]), trades.iter().copied())).collect();
        assert!(trades.iter().any(|trade| date(trade) > trade.time.0), "some trades are on the evening before");
        let query =
            CandleQuery::new(MARKET, Interval::DAY, (Timestamp(0), None), venue.last()).with_trading_dates(true);
        for descending in [false, true] {
            let page = pb::Page { size: 2, token: String::new(), descending };
            let read = move |reading: &HistoryReader| {
                all_pages((&Minutes::default(), &Minutes::default()), reading, query, page)
            };
            assert_eq!(venue.read(read).await, expected);
            expected.reverse();
        }
    }
}

#[tokio::test]
async fn a_calendar_that_lasts_an_hour_dates_the_trades_of_that_hour() {
    const HOUR: u64 = DAY / 24;
    const MONDAY: u64 = 20_003 * DAY;
    let trade_at = |venue: &mut Venue, hour: u64, quantity| {
        venue.now = Timestamp(MONDAY + hour * HOUR);
        venue.cross(MARKET, [(1, pb::Side::Buy), (2, pb::Side::Sell)], 1_000, quantity);
    };
    let mut venue = Venue::new(1);
    trade_at(&mut venue, 18, 1);
    venue.follow_calendar(MARKET, TradingPeriod { open: -7 * 60, close: 17 * 60 }, 0);
    trade_at(&mut venue, 19, 20);
    venue.set_calendar(MARKET, None);
    trade_at(&mut venue, 20, 300);
    let query = CandleQuery::new(MARKET, Interval::DAY, (Timestamp(0), None), venue.last()).with_trading_dates(true);
    let candles = venue.read(move |reading| query.all(&Minutes::default(), reading)).await;
    let volumes: Vec<_> = candles.iter().map(|candle| (candle.time.0, candle.quantity)).collect();
    assert_eq!(volumes, [(MONDAY, 301), (MONDAY + DAY, 20)]);
}
