//! Properties of corrected and cancelled trades, which compare the ledger with a ledger that had other trades.

use counterfoil_core::command::{
    AmendMarket, Body, CancelTrade, Correction, CreateAsset, CreateMarket, EnterOrder, NewOrder, OrderTerm,
    ReportTrade, UnitFees,
};
use counterfoil_core::event::EventBody;
use counterfoil_core::fixture::{ANN, BOB, Exchange, FEES, ISSUER, USD, limit, transfer};
use counterfoil_core::types::{
    Amount, AssetId, AssetKind, Code, FeeRate, MarketId, Phase, Price, Quantity, Sequence, Side,
};
use counterfoil_rng::Rng;
use counterfoil_testkit::scale::cases;

const COIN: AssetId = AssetId(3);
const MARKET: MarketId = MarketId(2);

/// Creates a market that rounds its notionals. Ann sells in it, and Bob buys.
fn coins(maker: i32, taker: i32) -> Exchange {
    let mut exchange = Exchange::new();
    exchange.raise();
    let code = Code::new("COIN").unwrap();
    exchange.accept(Body::CreateAsset(CreateAsset { asset: COIN, code, scale: 2, kind: AssetKind::Currency }));
    exchange.accept(Body::Transfer(transfer(ISSUER, ANN, COIN, 1_000_000)));
    exchange.accept(Body::CreateMarket(CreateMarket {
        market: MARKET,
        symbol: Code::new("COIN/USD").unwrap(),
        base: COIN,
        quote: USD,
        tick: Price(1),
        lot: Quantity(1),
        maker_fee: FeeRate(maker),
        taker_fee: FeeRate(taker),
        fee_account: FEES,
        quantity_max: Quantity(u64::MAX),
        notional_max: Amount(i64::MAX),
        phase: Phase::Continuous,
        price_decimals: 0,
    }));
    exchange
}

fn enter(exchange: &mut Exchange, side: Side, quantity: u64, price: u64) {
    let account = if side == Side::Buy { BOB } else { ANN };
    exchange.enter(NewOrder { market: MARKET, ..limit(account, side, quantity, price) });
}

/// Makes a trade, and returns its id.
fn trade(exchange: &mut Exchange, taker: Side, (quantity, price): (u64, u64)) -> Sequence {
    enter(exchange, taker.opposite(), quantity, price);
    enter(exchange, taker, quantity, price);
    exchange.ledger.sequence()
}

/// Corrects a trade, and returns the id of the correction.
fn correct(exchange: &mut Exchange, trade: Sequence, (quantity, price): (u64, u64)) -> Sequence {
    let correction = Some(Correction { price: Some(Price(price)), quantity: Some(Quantity(quantity)) });
    let events = exchange.accept(Body::CancelTrade(Box::new(CancelTrade { trade, correction, allow_overdraft: true })));
    let [_, EventBody::TradeSettled(settled)] = &events[..] else { panic!("{events:?}") };
    settled.id
}

fn balances(exchange: &Exchange) -> [[i64; 2]; 3] {
    [ANN, BOB, FEES].map(|account| [USD, COIN].map(|asset| exchange.balance(account, asset).0))
}

fn random_rates(rng: &mut Rng) -> (i32, i32) {
    let taker = *rng.pick(&[0, 1, 200, 30_000, 1_000_000]);
    (*rng.pick(&[-taker, -taker / 3, 0, 100, 1_000_000]), taker)
}

/// Returns no fees per unit in half of the cases.
fn random_unit_fees(rng: &mut Rng) -> UnitFees {
    let taker = *rng.pick(&[0, 300_000, 9_000_000]);
    let (minimum, maximum) = *rng.pick(&[(0, 0), (5, 0), (5, 60)]);
    let fees =
        UnitFees { maker: *rng.pick(&[-taker, 0, 100_000]), taker, minimum: Amount(minimum), maximum: Amount(maximum) };
    if rng.chance(50) { fees } else { UnitFees::default() }
}

fn random_terms(rng: &mut Rng) -> (u64, u64) {
    let quantity_max = *rng.pick(&[3, 3_000]);
    (rng.between(1, quantity_max), rng.between(100, 999))
}

#[test]
fn corrected_trade_equals_the_trade_that_had_those_terms() {
    for seed in 0..u64::from(cases()) {
        let rng = &mut Rng::new(seed);
        let ((maker, taker), side) = (random_rates(rng), *rng.pick(&[Side::Buy, Side::Sell]));
        let [mut corrected, mut direct] = [coins(maker, taker), coins(maker, taker)];
        let unit_fees = Some(random_unit_fees(rng));
        for exchange in [&mut corrected, &mut direct] {
            exchange.accept(Body::AmendMarket(Box::new(AmendMarket {
                market: MARKET,
                unit_fees,
                ..AmendMarket::default()
            })));
        }
        let id = trade(&mut corrected, side, random_terms(rng));
        let (maker_fee, taker_fee) = (Some(FeeRate(5_000)), Some(FeeRate(7_000)));
        let amend = AmendMarket {
            market: MARKET,
            maker_fee,
            taker_fee,
            unit_fees: Some(random_unit_fees(rng)),
            ..AmendMarket::default()
        };
        corrected.accept(Body::AmendMarket(Box::new(amend)));
        let terms = random_terms(rng);
        correct(&mut corrected, id, terms);
        trade(&mut direct, side, terms);
        assert_eq!(balances(&corrected), balances(&direct), "seed {seed}");
    }
}

#[test]
fn correction_and_its_inverse_restore_every_balance() {
    for seed in 0..u64::from(cases()) {
        let rng = &mut Rng::new(seed);
        let ((maker, taker), side) = (random_rates(rng), *rng.pick(&[Side::Buy, Side::Sell]));
        let mut exchange = coins(maker, taker);
        let unit_fees = Some(random_unit_fees(rng));
        exchange.accept(Body::AmendMarket(Box::new(AmendMarket {
            market: MARKET,
            unit_fees,
            ..AmendMarket::default()
        })));
        // The maker's first fill leaves rounding that changes the fee or the notional of its second fill.
        let ((earlier, price), (quantity, _)) = (random_terms(rng), random_terms(rng));
        enter(&mut exchange, side.opposite(), earlier + quantity, price);
        enter(&mut exchange, side, earlier, price);
        enter(&mut exchange, side, quantity, price);
        let (mut id, mut terms) = (exchange.ledger.sequence(), (quantity, price));
        for _ in 0..3 {
            let (before, other) = (balances(&exchange), random_terms(rng));
            id = correct(&mut exchange, id, other);
            id = correct(&mut exchange, id, terms);
            assert_eq!(balances(&exchange), before, "seed {seed}");
            (id, terms) = (correct(&mut exchange, id, other), other);
        }
    }
}

#[test]
fn an_order_with_bounds_pays_the_fee_of_its_fills_that_stand() {
    for seed in 0..u64::from(cases()) {
        let rng = &mut Rng::new(seed);
        let (per_unit, side) = (*rng.pick(&[0, 300_000, 9_000_000]), *rng.pick(&[Side::Buy, Side::Sell]));
        let unit_fees = Some(UnitFees { maker: per_unit, taker: per_unit, minimum: Amount(5), maximum: Amount(60) });
        let fill = |quantities: &[u64]| {
            let mut exchange = coins(0, 0);
            let amend = AmendMarket { market: MARKET, unit_fees, ..AmendMarket::default() };
            exchange.accept(Body::AmendMarket(Box::new(amend)));
            enter(&mut exchange, side, 3_000, 100);
            let trade = |quantity: &u64| {
                enter(&mut exchange, side.opposite(), *quantity, 100);
                exchange.ledger.sequence()
            };
            (quantities.iter().map(trade).collect::<Vec<_>>(), exchange)
        };
        let mut quantities: Vec<u64> = (0..4).map(|_| *rng.pick(&[2, 100, 500, 750])).collect();
        let (mut trades, mut revised) = fill(&quantities);
        while !trades.is_empty() {
            let index = rng.below(trades.len() as u64) as usize;
            let cancel = CancelTrade { trade: trades.remove(index), correction: None, allow_overdraft: false };
            quantities.remove(index);
            revised.accept(Body::CancelTrade(Box::new(cancel)));
            assert_eq!(balances(&revised), balances(&fill(&quantities).1), "seed {seed}");
        }
    }
}

#[test]
fn trailing_stops_are_as_if_cancelled_trades_had_not_happened() {
    for seed in 0..u64::from(cases()) {
        let rng = &mut Rng::new(seed);
        let mut exchanges = [coins(0, 0), coins(0, 0)];
        let mut mistakes = Vec::new();
        for _ in 0..rng.between(1, 12) {
            // The distance exceeds the range of the prices, so that no stop is reached.
            let (side, price) = (*rng.pick(&[Side::Buy, Side::Sell]), rng.between(500, 599));
            let activation = rng.chance(50).then(|| OrderTerm::Activation(Price(rng.between(450, 649))));
            let terms: Vec<OrderTerm> = [OrderTerm::Trail(Price(400))].into_iter().chain(activation).collect();
            let order = NewOrder { market: MARKET, ..limit(ISSUER, side, 1, 500) };
            let enters = rng.chance(50);
            for exchange in &mut exchanges {
                trade(exchange, Side::Buy, (1, price));
                if enters {
                    exchange
                        .accept(Body::EnterOrder(Box::new(EnterOrder { order: order.clone(), terms: terms.clone() })));
                }
            }
            for _ in 0..rng.below(3) {
                mistakes.push(trade(&mut exchanges[0], Side::Buy, (1, rng.between(400, 699))));
            }
        }
        while !mistakes.is_empty() {
            let trade = mistakes.swap_remove(rng.below(mistakes.len() as u64) as usize);
            exchanges[0].accept(Body::CancelTrade(Box::new(CancelTrade {
                trade,
                correction: None,
                allow_overdraft: true,
            })));
        }
        exchanges[0].restore();
        let [revised, clean] = exchanges.each_ref().map(|Exchange { ledger, .. }| {
            ledger.orders(ISSUER).map(|order| ledger.order_terms(order.id)).collect::<Vec<_>>()
        });
        assert_eq!(revised, clean, "seed {seed}");
    }
}

#[test]
fn trade_from_level_3_is_corrected_at_the_current_rates_if_they_fit() {
    // The trade's notional is 1,000, and the correction's is 100,000.
    for (taker_fee, expected) in [(200, 20), (100_000, 100)] {
        let mut exchange = Exchange::with_fees(0, 200);
        exchange.enter(limit(ANN, Side::Sell, 10, 100));
        exchange.enter(limit(BOB, Side::Buy, 10, 100));
        let id = exchange.ledger.sequence();
        exchange.raise();
        let amend = AmendMarket { market: MarketId(1), taker_fee: Some(FeeRate(taker_fee)), ..AmendMarket::default() };
        exchange.accept(Body::AmendMarket(Box::new(amend)));
        correct(&mut exchange, id, (10, 10_000));
        assert_eq!(exchange.balance(FEES, USD).0, expected);
    }
}

#[test]
fn an_open_report_whose_minimum_fee_exceeds_its_notional_is_restored() {
    let mut exchange = coins(0, 0);
    let unit_fees = Some(UnitFees { minimum: Amount(5_000), ..UnitFees::default() });
    exchange.accept(Body::AmendMarket(Box::new(AmendMarket { market: MARKET, unit_fees, ..AmendMarket::default() })));
    let events = exchange.accept(Body::ReportTrade(Box::new(ReportTrade {
        market: MARKET,
        buyer: ANN,
        seller: BOB,
        price: Price(999),
        quantity: Quantity(100),
        reporter: Some(Side::Buy),
        settles_at: None,
        fees: None,
    })));
    let [EventBody::TradeReported(report)] = &events[..] else { panic!("{events:?}") };
    assert!(report.terms.fees.buyer > report.terms.notional);
    exchange.restore();
    assert!(exchange.ledger.open_report(report.id).is_some());
}
