//! Tests of the responses that are derived from a real ledger's records.

use crate::command::{Body, CancelOrder, MassCancel, NewOrder, OrderRef};
use crate::fixture::{ANN, BOB, BOLT, Exchange, FUNDS, USD, limit, transfer};
use crate::rejection::Rejection;
use crate::reply::{BalanceLeft, Summary};
use crate::types::{Amount, OrderStatus, Quantity, SelfTradePrevention, Side, TimeInForce};

fn summary(exchange: &mut Exchange, body: Body) -> Summary {
    Summary::of(exchange.send(body).view())
}

#[test]
fn order_result_has_its_fills_and_only_its_own_balances() {
    let mut exchange = Exchange::with_fees(0, 10_000);
    exchange.enter(limit(ANN, Side::Sell, 4, 100));
    exchange.enter(limit(ANN, Side::Sell, 3, 110));
    let result = summary(&mut exchange, Body::NewOrder(limit(BOB, Side::Buy, 10, 110)));
    let order = result.order.expect("the command entered an order");
    let done = (order.filled.0, order.open.0, order.notional.0, order.fee.0, order.trades);
    assert_eq!((order.status, done), (OrderStatus::PartiallyFilled, (7, 3, 730, 8, 2)));
    let left = |asset, posted, reserved| BalanceLeft {
        account: BOB,
        asset,
        posted: Amount(posted),
        reserved: Amount(reserved),
        blocked: Quantity(0),
    };
    // The reservation covers the 3 open units at 110, plus the 1% fee on the order's total of 1,060, minus the 8
    // already paid in fees.
    assert_eq!(result.balances, [left(USD, FUNDS - 738, 333), left(BOLT, FUNDS + 7, 0)]);
}

#[test]
fn status_reports_how_an_order_ended() {
    let mut exchange = Exchange::new();
    let (resting, _) = exchange.enter(limit(ANN, Side::Sell, 5, 100));
    let ioc =
        |quantity| NewOrder { time_in_force: TimeInForce::ImmediateOrCancel, ..limit(BOB, Side::Buy, quantity, 100) };
    let mut result = |body| {
        let order = summary(&mut exchange, body).order.expect("the result has an order");
        (order.status, order.filled.0, order.cancelled.0)
    };
    assert_eq!(result(Body::NewOrder(ioc(2))), (OrderStatus::Filled, 2, 0));
    assert_eq!(result(Body::NewOrder(ioc(4))), (OrderStatus::Cancelled, 3, 1));
    assert_eq!(result(Body::NewOrder(limit(BOB, Side::Buy, 1, 1))), (OrderStatus::New, 0, 0));
    assert_eq!(exchange.ledger.order(resting), None);
}

#[test]
fn a_cancelled_order_of_the_same_account_is_not_mistaken_for_the_incoming() {
    let mut exchange = Exchange::new();
    exchange.enter(limit(ANN, Side::Sell, 5, 100));
    let order = NewOrder { self_trade_prevention: SelfTradePrevention::CancelOldest, ..limit(ANN, Side::Buy, 2, 100) };
    let result = summary(&mut exchange, Body::NewOrder(order)).order.expect("the command entered an order");
    assert_eq!((result.status, result.open.0, result.cancelled.0), (OrderStatus::New, 2, 0));
    let cancel = CancelOrder { account: ANN, order: OrderRef::OrderId(result.order) };
    let result = summary(&mut exchange, Body::CancelOrder(cancel)).order.expect("the command cancelled an order");
    assert_eq!((result.status, result.open.0, result.cancelled.0), (OrderStatus::Cancelled, 0, 2));
}

#[test]
fn transfer_and_mass_cancel_results_are_summarized() {
    let mut exchange = Exchange::new();
    let result = summary(&mut exchange, Body::Transfer(transfer(ANN, BOB, USD, 1)));
    assert_eq!(result.balances.iter().map(|left| left.account).collect::<Vec<_>>(), [ANN, BOB]);
    let result = summary(&mut exchange, Body::Transfer(transfer(ANN, BOB, USD, FUNDS)));
    assert_eq!(result.rejection, Some(Rejection::InsufficientAvailable));
    exchange.enter(limit(ANN, Side::Sell, 5, 100));
    exchange.enter(limit(ANN, Side::Sell, 5, 101));
    let mass = MassCancel { account: ANN, market: None, side: None };
    let result = summary(&mut exchange, Body::MassCancel(mass));
    assert_eq!((result.cancelled_count, result.order), (Some(2), None));
}
