//! Properties of positions by asset.

use std::collections::BTreeMap;

use counterfoil_core::command::{Body, CancelTrade, Correction, CreateAccount, ReportTrade, SetReferencePrice};
use counterfoil_core::event::EventBody;
use counterfoil_core::fixture::{ANN, BOB, BOLT, BOLT_USD, Exchange, FUNDS, ISSUER, USD, limit, transfer};
use counterfoil_core::trading::EarlierTrades;
use counterfoil_core::types::{AccountId, Price, Quantity, Sequence, Side};
use counterfoil_rng::Rng;
use counterfoil_testkit::scale::cases;

const FIRST_PRICE: u64 = 100;
const DEALER: AccountId = AccountId(7);

fn reference(price: u64) -> Body {
    Body::SetReferencePrice(SetReferencePrice { market: BOLT_USD, price: Price(price), corrects_first_price: false })
}

fn report([buyer, seller]: [AccountId; 2], quantity: u64, price: u64) -> Body {
    Body::ReportTrade(Box::new(ReportTrade {
        market: BOLT_USD,
        buyer,
        seller,
        price: Price(price),
        quantity: Quantity(quantity),
        reporter: None,
        settles_at: None,
        fees: None,
    }))
}

fn random_command(rng: &mut Rng, trades: &[Sequence]) -> Body {
    let (quantity, price) = (rng.between(1, 30), rng.between(90, 110));
    let [one, other] = *rng.pick(&[[ANN, BOB], [BOB, ANN]]);
    match rng.below(8) {
        0 => reference(price),
        1 => Body::Transfer(transfer(one, *rng.pick(&[other, ISSUER]), BOLT, quantity as i64)),
        2 => Body::Transfer(transfer(ISSUER, one, BOLT, quantity as i64)),
        3 if !trades.is_empty() => {
            let correction =
                rng.chance(60).then_some(Correction { price: Some(Price(price)), quantity: Some(Quantity(quantity)) });
            Body::CancelTrade(Box::new(CancelTrade { trade: *rng.pick(trades), correction, allow_overdraft: true }))
        }
        4 => report([one, other], quantity, price),
        _ => Body::NewOrder(limit(one, *rng.pick(&[Side::Buy, Side::Sell]), quantity, price)),
    }
}

#[test]
fn positions_equal_balances_and_profit_is_the_change_in_marked_value_net_of_transfers() {
    for seed in 0..u64::from(cases()) {
        let rng = &mut Rng::new(seed);
        let mut exchange = Exchange::with_fees(-1_000, 3_000);
        exchange.raise();
        // Small balances let the trades close positions.
        for account in [ANN, BOB] {
            exchange.accept(Body::Transfer(transfer(account, ISSUER, BOLT, FUNDS - 20)));
        }
        exchange.accept(reference(FIRST_PRICE));
        let (mut contributed, mut trades) = ([i128::from(FUNDS) + 20 * i128::from(FIRST_PRICE); 2], Vec::new());
        for step in 0..60 {
            let before = [ANN, BOB].map(|account| exchange.balance(account, BOLT).0);
            let command = random_command(rng, &trades);
            let is_transfer = matches!(command, Body::Transfer(_));
            let record = exchange.send(command);
            let events = record
                .view()
                .events()
                .filter(|(_, it, _)| matches!(it, EventBody::Trade(_) | EventBody::TradeSettled(_)));
            trades.extend(events.map(|(sequence, ..)| sequence));
            if rng.chance(5) {
                exchange.restore();
            }
            let mark = exchange.ledger.mark_price(BOLT_USD).unwrap();
            for (index, account) in [ANN, BOB].into_iter().enumerate() {
                let (held, cash) = (exchange.balance(account, BOLT).0, exchange.balance(account, USD).0);
                if is_transfer {
                    contributed[index] += i128::from(held - before[index]) * i128::from(mark.0);
                }
                let [position] = exchange.ledger.asset_positions(account, &BTreeMap::new())[..] else {
                    panic!("seed {seed}")
                };
                let gain = i128::from(cash) + i128::from(held) * i128::from(mark.0) - contributed[index];
                let found = (position.quantity, position.mark, position.realised + position.unrealised - position.fees);
                assert_eq!(found, (held, Some(mark), gain), "seed {seed}, step {step}, {position:?}");
            }
        }
    }
}

#[test]
fn a_correction_of_a_trade_from_before_the_upgrade_changes_its_cost() {
    let mut exchange = Exchange::new();
    exchange.accept(Body::Transfer(transfer(ANN, ISSUER, BOLT, FUNDS)));
    for price in [100, 1_000] {
        exchange.enter(limit(BOB, Side::Sell, 10, price));
        exchange.enter(limit(ANN, Side::Buy, 10, price));
    }
    let trade = exchange.ledger.sequence();
    exchange.raise();
    let correction = Some(Correction { price: Some(Price(130)), quantity: Some(Quantity(20)) });
    exchange.accept(Body::CancelTrade(Box::new(CancelTrade { trade, correction, allow_overdraft: false })));
    let earlier = BTreeMap::from([(BOLT_USD, EarlierTrades { quantity: 30, cost: 3_600, realised: 0, fees: 0 })]);
    let position = exchange.ledger.asset_positions(ANN, &earlier)[0];
    assert_eq!((position.quantity, position.cost, position.realised, position.unrealised), (30, 3_600, 0, 300));
}

/// Returns the average cost of a list of quantities with their prices, or 0 if they add up to zero.
fn average_of(deals: impl Iterator<Item = (i64, u64)>) -> f64 {
    let (mut held, mut average) = (0_i64, 0.0);
    for (quantity, price) in deals {
        let after = held + quantity;
        if after.signum() != held.signum() {
            average = price as f64;
        } else if after.abs() > held.abs() {
            average += (price as f64 - average) * quantity as f64 / after as f64;
        }
        held = after;
    }
    if held == 0 { 0.0 } else { average }
}

#[test]
fn the_cost_is_that_of_the_trades_that_stand_unless_it_is_marked_as_an_estimate() {
    let mut exact_after_a_sale = 0;
    for seed in 0..8 * u64::from(cases()) {
        let rng = &mut Rng::new(seed);
        let mut exchange = Exchange::new();
        exchange.raise();
        exchange.accept(reference(FIRST_PRICE));
        // The issuer can go short. Each deal has its trade's id, its quantity and its price.
        let mut deals: Vec<(Sequence, i64, u64)> = Vec::new();
        exchange.accept(Body::Transfer(transfer(BOB, ISSUER, BOLT, FUNDS)));
        exchange.accept(Body::Transfer(transfer(ANN, ISSUER, BOLT, FUNDS)));
        exchange.accept(Body::CreateAccount(CreateAccount {
            account: DEALER,
            issuer: true,
            restricted: false,
            user_data: 0,
            description: None,
        }));
        for _ in 0..12 {
            let (quantity, price) = (*rng.pick(&[5, 10, 10, 15]), rng.between(50, 150));
            let mut has_sold_since = false;
            if deals.is_empty() || rng.chance(65) {
                let sign = *rng.pick(&[1, 1, -1]);
                let [buyer, seller] = if sign > 0 { [ISSUER, DEALER] } else { [DEALER, ISSUER] };
                exchange.enter(limit(seller, Side::Sell, quantity, price));
                exchange.enter(limit(buyer, Side::Buy, quantity, price));
                deals.push((exchange.ledger.sequence(), sign * quantity as i64, price));
            } else {
                let index = rng.below(deals.len() as u64) as usize;
                let (trade, old, _) = deals[index];
                has_sold_since = deals[index..].iter().any(|deal| deal.1.signum() != old.signum());
                let correction = rng
                    .chance(60)
                    .then_some(Correction { price: Some(Price(price)), quantity: Some(Quantity(quantity)) });
                exchange.accept(Body::CancelTrade(Box::new(CancelTrade { trade, correction, allow_overdraft: true })));
                deals.splice(
                    index..=index,
                    correction.map(|_| (exchange.ledger.sequence(), old.signum() * quantity as i64, price)),
                );
            }
            let position = exchange.ledger.asset_positions(ISSUER, &BTreeMap::new())[0];
            let expected =
                average_of(deals.iter().map(|(_, quantity, price)| (*quantity, *price))) * position.quantity as f64;
            assert!(
                position.is_estimate || (position.cost as f64 - expected).abs() < 0.51,
                "seed {seed}: {deals:?} {position:?}"
            );
            exact_after_a_sale += u32::from(has_sold_since && !position.is_estimate && position.quantity != 0);
        }
    }
    assert!(exact_after_a_sale > cases(), "{exact_after_a_sale}");
}

#[test]
fn a_cancelled_report_never_gives_the_mark() {
    for (mistakes, mark) in [(30, Some(Price(187))), (40, None)] {
        let mut exchange = Exchange::new();
        exchange.raise();
        exchange.accept(report([ANN, BOB], 1, 187));
        let mut mistake = |_| {
            let trade = exchange.ledger.sequence().plus(2);
            exchange.accept(report([ANN, BOB], 1, 1_870));
            trade
        };
        for trade in (0..mistakes).map(&mut mistake).collect::<Vec<_>>() {
            exchange.accept(Body::CancelTrade(Box::new(CancelTrade {
                trade,
                correction: None,
                allow_overdraft: false,
            })));
        }
        let position = exchange.ledger.asset_positions(ANN, &BTreeMap::new())[0];
        assert_eq!((position.mark, position.average_price, position.unrealised), (mark, 187, 0));
    }
}
