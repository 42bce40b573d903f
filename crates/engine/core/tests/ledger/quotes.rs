//! Properties of mass quotes and of their protection.

use std::collections::BTreeMap;

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    Body, CancelOrder, CreateMarket, MassQuote, NewOrder, OrderRef, Quote, QuoteSide, SetQuoteProtection,
};
use counterfoil_core::event::EventBody;
use counterfoil_core::fixture::{ANN, BOB, BOLT, BOLT_USD, Exchange, FEES, ISSUER, USD, limit};
use counterfoil_core::reply::Summary;
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{
    AccountId, Amount, Code, FeeRate, MarketId, OrderId, Phase, Price, Quantity, SelfTradePrevention, Side, TimeInForce,
};
use counterfoil_rng::Rng;
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::scale::scaled;
use counterfoil_testkit::swarm::Swarm;

use crate::against_model::Pair;

/// The number of generated sequences in which every second proposal quotes.
const SEQUENCES: u64 = 300;

fn mass_quote(account: AccountId, quotes: Vec<Quote>) -> Body {
    Body::MassQuote(Box::new(MassQuote {
        account,
        quotes,
        post_only: false,
        self_trade_prevention: SelfTradePrevention::CancelNewest,
        cancel_others: false,
        reset_protection: false,
        session: None,
        lease: None,
        deadline: None,
    }))
}

fn side(quantity: u64, price: u64) -> Option<QuoteSide> {
    Some(QuoteSide { price: Price(price), quantity: Quantity(quantity) })
}

/// Creates an exchange whose markets all trade the same two assets.
fn with_markets(count: u32) -> Exchange {
    let mut exchange = Exchange::new();
    exchange.raise();
    let market = |id| CreateMarket {
        market: MarketId(id),
        symbol: Code::new(&format!("M{id}")).unwrap(),
        base: BOLT,
        quote: USD,
        tick: Price(1),
        lot: Quantity(1),
        maker_fee: FeeRate(0),
        taker_fee: FeeRate(0),
        fee_account: FEES,
        quantity_max: Quantity(u64::MAX),
        notional_max: Amount(i64::MAX),
        phase: Phase::Continuous,
        price_decimals: 0,
    };
    exchange.propose(false, (2..=count).map(|id| Body::CreateMarket(market(id))).collect());
    exchange
}

/// Returns a market's orders in the order in which they trade.
fn book(exchange: &Exchange, market: MarketId) -> Vec<(AccountId, Side, Option<Price>, Quantity)> {
    exchange.ledger.market_orders(market).map(|it| (it.account, it.side, it.limit(), it.open)).collect()
}

/// A trader that quotes with cancellations and orders.
struct ManualQuoter {
    exchange: Exchange,
    orders: BTreeMap<(MarketId, Side), OrderId>,
}

impl ManualQuoter {
    fn requote(&mut self, quote: &Quote) {
        let mut changed = Vec::new();
        for (side, new) in quote.sides() {
            let old = self.orders.get(&(quote.market, side)).and_then(|id| self.exchange.ledger.order(*id)).copied();
            // An unchanged side keeps its priority, so it is left alone.
            if old.is_some_and(|old| (old.limit(), old.open) == (Some(new.price), new.quantity)) {
                continue;
            }
            if let Some(old) = old {
                self.exchange.accept(Body::CancelOrder(CancelOrder { account: ANN, order: OrderRef::OrderId(old.id) }));
            }
            changed.extend((!new.is_cancellation()).then_some((side, new)));
        }
        for (side, new) in changed {
            let (id, _) = self.exchange.enter(NewOrder::limit(ANN, quote.market, side, new.quantity, new.price));
            self.orders.insert((quote.market, side), id);
        }
    }
}

#[test]
fn a_mass_quote_gives_the_book_of_its_cancellations_and_orders() {
    const MARKETS: u32 = 3;
    for seed in 0..scaled(4_000) {
        let mut rng = Rng::new(seed);
        let mut quoted = with_markets(MARKETS);
        let mut manual = ManualQuoter { exchange: with_markets(MARKETS), orders: BTreeMap::new() };
        for _ in 0..40 {
            let mut quotes = Vec::new();
            for market in (1..=MARKETS).map(MarketId) {
                let bid = rng.between(98, 102);
                let prices = [(Side::Buy, bid), (Side::Sell, bid + rng.between(1, 2))];
                let [bid, ask] = prices.map(|(of, price)| {
                    let mut own = quoted.ledger.quotes(ANN);
                    let old = own.find(|it| (it.market, it.side, it.limit()) == (market, of, Some(Price(price))));
                    // A reduction keeps its priority, which no cancellation does.
                    let quantity = rng.below(4);
                    side(if quantity == 0 { 0 } else { quantity.max(old.map_or(0, |it| it.open.0)) }, price)
                });
                quotes.extend(rng.chance(70).then_some(Quote { market, bid, ask }));
            }
            quotes.iter().for_each(|quote| manual.requote(quote));
            quoted.accept(mass_quote(ANN, quotes));

            let order = limit(BOB, *rng.pick(Side::ALL), rng.between(1, 4), rng.between(98, 104));
            let order = NewOrder { market: MarketId(rng.between(1, MARKETS.into()) as u32), ..order };
            quoted.enter(order.clone());
            manual.exchange.enter(order);
            for market in (1..=MARKETS).map(MarketId) {
                assert_eq!(book(&quoted, market), book(&manual.exchange, market), "seed {seed}");
            }
            for (account, asset) in [(ANN, USD), (ANN, BOLT), (BOB, USD), (BOB, BOLT)] {
                assert_eq!(quoted.balance(account, asset), manual.exchange.balance(account, asset), "seed {seed}");
            }
        }
    }
}

/// The fold asserts that no quote trades after the fill that reaches a limit.
#[test]
fn quotes_and_their_protection_match_the_reference_model() {
    let mut total = Coverage::default();
    for seed in 0..SEQUENCES {
        let mut generator = Generator::with(Swarm::trading(seed));
        if generator.swarm.huge {
            continue;
        }
        let (mut pair, mut rng) = (Pair::at_level(LEVEL_NEWEST), Rng::new(!seed));
        let preamble = generator.preamble();
        pair.propose(generator.now, preamble);
        for _ in 0..100 {
            let (time, commands) = generator.proposal(&mut rng, &pair.fold);
            pair.propose_modelled(time, commands);
            let body = generator.quoting(&mut rng, &pair.fold);
            let command = generator.command(body);
            pair.propose(generator.now, vec![command]);
        }
        counterfoil_testkit::reads::check_order_lists(&pair.bench.ledger, &pair.fold);
        pair.bench.ledger.check_invariants().unwrap();
        total.add(&pair.counters);
    }
    total.demand(100, ["QuoteProtectionTriggered", "OrderCancelled QuoteProtection", "Rejected QUOTING_BLOCKED"]);
    total.demand(
        20,
        ["QuotesSet side QUOTING_BLOCKED", "QuotesSet side POST_ONLY_WOULD_TRADE", "QuotesSet cancelling others"],
    );
}

fn protect(account: AccountId, traded_max: i64) -> Body {
    let (traded_max, net_max) = (Amount(traded_max), Amount(0));
    let set = SetQuoteProtection { account, asset: BOLT, window_ms: 1_000, traded_max, net_max, block_ms: 0 };
    Body::SetQuoteProtection(Box::new(set))
}

#[test]
fn fill_or_kill_trades_with_the_orders_that_outlast_a_protection() {
    let mut exchange = with_markets(1);
    exchange.accept(protect(ANN, 1));
    exchange.accept(mass_quote(ANN, vec![Quote { market: BOLT_USD, bid: side(5, 90), ask: side(5, 100) }]));
    exchange.enter(limit(ANN, Side::Sell, 5, 101));
    let order = |quantity| NewOrder { time_in_force: TimeInForce::FillOrKill, ..limit(BOB, Side::Buy, quantity, 101) };
    assert_eq!(exchange.expect_rejection(Body::NewOrder(order(11))), Rejection::NotFillable);
    let (_, events) = exchange.enter(order(10));
    assert_eq!(events.iter().filter(|event| matches!(event, EventBody::Trade(_))).count(), 2);
    assert_eq!(book(&exchange, BOLT_USD), []);
}

fn rejections(exchange: &mut Exchange, body: Body) -> Vec<Option<Rejection>> {
    Summary::of(exchange.send(body).view()).quotes.iter().map(|result| result.rejection).collect()
}

#[test]
fn an_account_has_at_most_4096_quotes() {
    let mut exchange = with_markets(2_049);
    let quote = |id| Quote { market: MarketId(id), bid: side(1, 1), ask: side(1, 2) };
    for first in (1..=2_048).step_by(MassQuote::MARKETS_MAX) {
        exchange.accept(mass_quote(ANN, (first..).take(MassQuote::MARKETS_MAX).map(quote).collect()));
    }
    let request = mass_quote(ANN, vec![quote(2_049), Quote { bid: side(2, 1), ..quote(1) }]);
    let refused = Some(Rejection::OpenOrdersAboveMax);
    assert_eq!(rejections(&mut exchange, request), [refused, refused, None, None]);
    assert_eq!(exchange.ledger.quotes(ANN).count(), 4_096);
}

#[test]
fn a_mass_quote_sets_no_side_after_8192_matches() {
    for (resting, expected) in [(8_191, None), (8_192, Some(Rejection::SearchLimit))] {
        let mut exchange = with_markets(1);
        exchange.propose(false, vec![Body::NewOrder(limit(ISSUER, Side::Sell, 1, 1)); resting]);
        let request = mass_quote(ANN, vec![Quote { market: BOLT_USD, bid: side(9_000, 1), ask: side(1, 2) }]);
        assert_eq!(rejections(&mut exchange, request), [None, expected]);
    }
}
