//! The worked auction examples in section 13.1.2 of Deutsche Börse, "Xetra Release 14.0: Market Model Equities"
//! (2013-09-30), entered as real orders.

use counterfoil_core::command::{AuctionRules, Body, NewOrder, Pricing, SetAuctionRules};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{Phase, Price, Side, TimeInForce};

use crate::interactions::venue::{BUYER, MARKET, SELLER, Venue, limit};

/// The quantities and limit prices of one side, in order of entry.
type Orders = &'static [(u64, u64)];

/// In place of a limit price: a market order. Its worst price is far beyond all other prices.
const ANY: u64 = 0;

const EXAMPLE_4: [Orders; 2] = [&[(100, ANY), (100, 199)], &[(100, ANY), (100, 202)]];
const EXAMPLE_5: [Orders; 2] = [&[(300, 202), (200, 201)], &[(300, 199), (200, 198)]];

fn set_rules(venue: &mut Venue, rules: AuctionRules) {
    venue.accept(Body::SetAuctionRules(SetAuctionRules { market: MARKET, rules, seed: 0 }));
}

/// Runs an auction with the tie-break that the examples use, after a trade at the reference price.
fn auction([bids, asks]: [Orders; 2], reference: u64) -> Venue {
    let mut venue = Venue::new();
    set_rules(&mut venue, AuctionRules { nearest_limit: true, ..AuctionRules::default() });
    venue.cross(reference);
    venue.phase(Phase::Auction);
    for (account, side, orders, worst) in [(BUYER, Side::Buy, bids, 1_000), (SELLER, Side::Sell, asks, 1)] {
        for &(quantity, price) in orders {
            let order = limit(account, side, quantity, price);
            let (pricing, time_in_force) = (Pricing::MarketToPrice(Price(worst)), TimeInForce::GoodForAuction);
            venue.accept(Body::NewOrder(if price == ANY {
                NewOrder { pricing, time_in_force, ..order }
            } else {
                order
            }));
        }
    }
    venue
}

/// Ends the auction, and returns the price and total quantity of its trades. They must equal the indication.
fn uncross(venue: &mut Venue) -> Option<(u64, u64)> {
    let indication = venue.bench.ledger.indication(MARKET).map(|it| (it.price.0, it.quantity.0));
    venue.events.clear();
    venue.phase(Phase::Continuous);
    let trades = venue.events.iter().filter_map(|event| match event {
        EventBody::Trade(trade) => Some((trade.price.0, trade.quantity.0)),
        _ => None,
    });
    let result = trades.reduce(|(price, total), (next_price, quantity)| {
        assert_eq!(price, next_price, "an auction has one price");
        (price, total + quantity)
    });
    assert_eq!(result, indication);
    result
}

fn result(book: [Orders; 2], reference: u64) -> Option<(u64, u64)> {
    uncross(&mut auction(book, reference))
}

fn remaining(venue: &Venue, side: Side) -> Vec<(u64, u64)> {
    let orders = venue.bench.ledger.book(MARKET).unwrap().orders(side);
    orders.map(|order| (order.open.0, order.limit().unwrap().0)).collect()
}

/// These examples state no reference price, because it does not matter.
#[test]
fn examples_1_to_3_are_decided_by_volume_and_surplus() {
    for reference in [150, 200, 250] {
        let one: [Orders; 2] = [&[(200, 202), (200, 201), (300, 200)], &[(100, 200), (200, 198), (400, 197)]];
        assert_eq!(result(one, reference), Some((200, 700)));
        assert_eq!(result([&[(400, 202), (200, 201)], &[(300, 199), (200, 198)]], reference), Some((201, 500)));
        assert_eq!(result([&[(300, 202), (200, 201)], &[(400, 199), (200, 198)]], reference), Some((199, 500)));
    }
}

#[test]
fn examples_4_and_5_are_decided_by_the_reference_price() {
    assert_eq!(result(EXAMPLE_4, 199), Some((199, 100)));
    assert_eq!(result(EXAMPLE_4, 200), Some((199, 100)));
    assert_eq!(result(EXAMPLE_5, 200), Some((201, 500)));
    assert_eq!(result(EXAMPLE_5, 202), Some((201, 500)));
    assert_eq!(result(EXAMPLE_5, 198), Some((199, 500)));
}

/// The document's rule (section 13.1.1) gives the reference price if that lies between the lowest and the highest
/// possible limit, although examples 4b and 5a print the nearest limit. By default, the ledger follows the rule.
#[test]
fn by_default_examples_4b_and_5a_trade_at_the_reference_price() {
    for (book, quantity) in [(EXAMPLE_4, 100), (EXAMPLE_5, 500)] {
        let mut venue = auction(book, 200);
        set_rules(&mut venue, AuctionRules::default());
        assert_eq!(uncross(&mut venue), Some((200, quantity)));
    }
}

#[test]
fn example_6_trades_market_orders_at_the_reference_price() {
    for reference in [99, 250] {
        assert_eq!(result([&[(900, ANY)], &[(800, ANY)]], reference), Some((reference, 800)));
    }
}

/// The example's bid at 200 is a hidden order, which the ledger does not have. It does not affect the result.
#[test]
fn example_7_has_no_price() {
    assert_eq!(result([&[(80, 200), (80, 199)], &[(80, 201)]], 200), None);
}

#[test]
fn partial_execution_follows_time_priority() {
    let mut venue = auction([&[(300, 200), (300, 200)], &[(400, 200)]], 150);
    let later = venue.bench.ledger.orders(BUYER).last().unwrap().id;
    assert_eq!(uncross(&mut venue), Some((200, 400)));
    assert_eq!(remaining(&venue, Side::Buy), [(200, 200)]);
    assert_eq!(venue.bench.ledger.order(later).map(|order| order.filled.0), Some(100));
}

/// In table 2 the hedge is a market order. In table 3 it is a strike match order, which the ledger does not have, and
/// which takes no part at these prices.
#[test]
fn strike_match_scenario_clears_at_the_lowest_limit() {
    let asks: Orders = &[(300, ANY), (200, 198)];
    assert_eq!(result([&[(250, ANY), (150, 199), (50, ANY)], asks], 201), Some((198, 450)));
    assert_eq!(result([&[(250, ANY), (150, 199)], asks], 201), Some((198, 400)));
}
