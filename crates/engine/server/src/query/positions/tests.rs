//! Compares positions with a naive fold of the trades, and with the ledger's balances.

use super::*;
use crate::history::testing::Condition;
use crate::test_venue::{MARKETS, QUOTE, TRADERS, Venue};
use counterfoil_core::command::TradeFees;
use counterfoil_core::event::TradeTerms;
use counterfoil_core::types::{Amount, AssetId, Quantity};

fn cache(weight_max: usize) -> PositionCache {
    PositionCache { checkpoints: Lru::new(weight_max), interval: 8 }
}

async fn query(
    venue: &Venue,
    cache: &PositionCache,
    (account, last): (AccountId, Sequence),
    events_max: usize,
) -> Option<Vec<pb::MarketPosition>> {
    let cache = cache.clone();
    let query = PositionQuery { account, market: None, first: Sequence(1), is_past: true, last, revised: last };
    let marked = venue.read(move |reading| cache.positions(reading, query, events_max)).await?;
    Some(
        marked
            .iter()
            .map(|(id, position, price)| valued(position, *id, *price, 10_u64.pow(MARKETS[id.0 as usize - 1].1.into())))
            .collect(),
    )
}

/// Checks a position against the textbook method, in floating point.
fn check_position(venue: &Venue, account: AccountId, found: &pb::MarketPosition) {
    let (market, scale) = MARKETS[found.market_id as usize - 1];
    let own = |it: &&TradeTerms| it.market == market && [it.buyer, it.seller].contains(&account);
    let trades: Vec<_> = venue.trades.iter().map(|trade| &trade.terms).filter(own).collect();
    let (mut held, mut average, mut realised, mut fees) = (0.0_f64, 0.0_f64, 0.0, 0);
    for trade in &trades {
        let (step, fee) = if trade.buyer == account { (1.0, trade.fees.buyer) } else { (-1.0, trade.fees.seller) };
        let price = trade.price.0 as f64;
        fees += fee.0;
        for _ in 0..trade.quantity.0 {
            if held * step < 0.0 {
                realised += (average - price) * step / 10_f64.powi(scale.into());
            } else {
                average = (average * held.abs() + price) / (held.abs() + 1.0);
            }
            held += step;
        }
    }
    assert_eq!((found.quantity, found.fees), (held as i64, fees));
    assert!((found.realised as f64 - realised).abs() <= trades.len() as f64, "{found:?}: {realised}");
    let average = if found.quantity == 0 { 0.0 } else { average };
    assert!((found.average_price as f64 - average).abs() < 1.5, "{found:?}: {average}");
    let last_price = venue.book_trades(market).next_back().map(|trade| trade.terms.price);
    assert_eq!(Some(Price(found.mark_price)), last_price.or(trades.last().map(|trade| trade.price)));
}

/// Checks that the net profit equals the value of the account's balances, which started at zero.
fn check_balances(venue: &Venue, account: AccountId, positions: &[pb::MarketPosition]) {
    let balance = |asset| venue.store.ledger().balance(account, AssetId(asset)).map_or(0, |it| it.posted.0);
    let value = |(market, scale): (MarketId, u8)| {
        let mark = positions.iter().find(|it| it.market_id == market.0).map_or(1_000_000, |it| it.mark_price);
        (balance(market.0) as f64 * mark as f64 / 10_f64.powi(scale.into())).round() as i64
    };
    let profit: i64 = positions.iter().map(|it| it.realised + it.unrealised - it.fees).sum();
    assert_eq!(profit, balance(QUOTE) + MARKETS.map(value).iter().sum::<i64>(), "{positions:?}");
}

#[tokio::test]
async fn positions_match_the_trades_and_the_balances_now_and_in_the_past() {
    for (seed, weight_max) in (1..).zip([0, 10, 50, 10_000, 10_000, 10_000]) {
        let (mut venue, warm, mut past) = (Venue::new(seed), cache(weight_max), Vec::new());
        for _ in 0..200 {
            venue.step();
            let now = (*venue.random.pick(&TRADERS), venue.last());
            let positions = query(&venue, &warm, now, usize::MAX).await.expect("no read limit");
            assert_eq!(query(&venue, &cache(0), now, usize::MAX).await.as_ref(), Some(&positions), "seed {seed}");
            for position in &positions {
                check_position(&venue, now.0, position);
            }
            check_balances(&venue, now.0, &positions);
            past.push((now, positions));
            let (then, positions) = venue.random.pick(&past);
            assert_eq!(query(&venue, &warm, *then, usize::MAX).await.as_ref(), Some(positions), "seed {seed}");
        }
    }
}

#[tokio::test]
async fn stored_positions_equal_the_fold_and_recover_from_revisions() {
    let mut recoveries = 0;
    for seed in 1..=3 {
        let mut venue = Venue::new(seed);
        let mut revised = std::collections::BTreeSet::new();
        for _ in 0..300 {
            venue.step();
            let account = *venue.random.pick(&TRADERS);
            let picked = venue.random.pick(&MARKETS).0;
            let market = venue.random.chance(80).then_some(picked);
            let Some(stored) = venue.store.ledger().trade_totals(account, market) else {
                revised.insert((account, market));
                continue;
            };
            recoveries += u32::from(revised.remove(&(account, market)));
            let last = venue.last();
            let query = PositionQuery { account, market, first: Sequence(1), is_past: false, last, revised: last };
            let folded =
                venue.read(move |reading| cache(0).positions(reading, query, usize::MAX)).await.expect("no read limit");
            assert_eq!(
                stored,
                folded.into_iter().map(|(id, totals, _)| (id, totals)).collect::<Vec<_>>(),
                "seed {seed}"
            );
        }
    }
    assert!(recoveries >= 5, "{recoveries} recoveries");
}

#[tokio::test]
async fn a_repeated_query_and_a_recent_cancellation_do_not_reread_the_history() {
    let (mut venue, cache, account) = (Venue::new(1), cache(10_000), TRADERS[0]);
    (0..300).for_each(|_| venue.step());
    let before = (account, venue.last());
    let mut interruptions = 0;
    while query(&venue, &cache, before, 40).await.is_none() {
        interruptions += 1;
    }
    assert!(interruptions > 5, "the first query reads the history in steps");
    assert!(query(&venue, &cache, before, 0).await.is_some());

    let trade_id = venue.trades.iter().rfind(|it| it.terms.buyer == account).expect("a purchase").id.0;
    venue.send(pb::command::Body::CancelTrade(pb::CancelTrade { trade_id, allow_overdraft: false }));
    let positions = query(&venue, &cache, (account, venue.last()), 60).await.expect("few events are read");
    check_balances(&venue, account, &positions);
}

#[tokio::test]
async fn archived_trades_are_read_once() {
    let (mut venue, cache, account) = (Venue::archived(2), cache(10_000), TRADERS[0]);
    for condition in [Condition::Up, Condition::Down] {
        (0..40).for_each(|_| venue.step());
        venue.store.set_condition(condition);
        let positions = query(&venue, &cache, (account, venue.last()), usize::MAX).await.expect("no read limit");
        positions.iter().for_each(|position| check_position(&venue, account, position));
        check_balances(&venue, account, &positions);
    }
}

/// Returns the position after trades, each given by its signed quantity, price and notional.
fn position_after(trades: &[(i64, u64, i64)], mark: u64, base_scale: u8) -> pb::MarketPosition {
    let (mut position, market) = (TradeTotals::default(), MarketId(1));
    for &(quantity, price, notional) in trades {
        let (buyer, seller) = if quantity > 0 { (TRADERS[0], TRADERS[1]) } else { (TRADERS[1], TRADERS[0]) };
        let (price, quantity, notional) = (Price(price), Quantity(quantity.unsigned_abs()), Amount(notional));
        let fees = TradeFees::default();
        position
            .apply(TRADERS[0], &TradeTerms { market, buyer, seller, price, quantity, notional, fees, fee_basis: None });
    }
    valued(&position, market, Some(Price(mark)), 10_u64.pow(base_scale.into()))
}

#[test]
fn a_sale_through_zero_opens_a_short_position_at_its_price() {
    let it = position_after(&[(10, 100, 1_000), (5, 130, 650), (-20, 120, 2_400)], 115, 0);
    assert_eq!((it.quantity, it.cost, it.average_price, it.realised, it.unrealised), (-5, -600, 120, 150, 25));
}

#[test]
fn a_rounded_notional_does_not_distort_the_average_price() {
    let it = position_after(&[(1_000, 6_432_107, 65)], 6_432_107, 8);
    assert_eq!((it.cost, it.average_price, it.unrealised), (65, 6_432_107, -1));
}

#[test]
fn amounts_beyond_63_bits_are_capped() {
    let mut trades = vec![(i64::MAX, 1, i64::MAX); 8];
    trades.push((-i64::MAX, 1, i64::MAX));
    let it = position_after(&trades, u64::MAX, 0);
    assert_eq!(
        (it.quantity, it.cost, it.average_price, it.realised, it.unrealised),
        (i64::MAX, i64::MAX, 1, 0, i64::MAX)
    );
}
