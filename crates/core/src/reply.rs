//! What a client is told about its command, read from the command's record alone.
//!
//! A fresh answer and the answer to a command sent again are built from the same record, the one
//! from memory and the other from the journal, and so are equal.

use crate::command::Scope;
use crate::event::{EventBody, ExecType, Execution, MissingMaterial, Posting, RecordView, Right};
use crate::production::Shortage;
use crate::production::records::WorkOrder;
use crate::rejection::Rejection;
use crate::types::{AccountId, Amount, AssetId, CancelReason, OrderId, OrderStatus, Quantity, Sequence, Stamp};

/// The answer to one command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Summary {
    /// The first event of the record.
    pub sequence: Sequence,
    /// Where in the log, and when, it was applied.
    pub stamp: Stamp,
    /// Why it was refused, if it was.
    pub rejection: Option<Rejection>,
    /// The order that the command entered, replaced or cancelled.
    pub order: Option<OrderSummary>,
    /// How many orders a mass cancel ended.
    pub cancelled_count: Option<u32>,
    /// What the command's work order is after it.
    pub work_order: Option<WorkOrder>,
    /// What work orders lack since the command: of one whose goods it found gone, all that it lacks of them; of one that
    /// it could not release, what is missing for that.
    pub lacking: Vec<Shortage>,
    /// The right that the caller lacks.
    pub right_missing: Option<Right>,
    /// What the command left in the balances it touched: of the trading account alone for an order,
    /// of every account for a transfer, a movement of stock or a work order.
    pub balances: Vec<BalanceLeft>,
}

/// What became of the command's own order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OrderSummary {
    /// The order.
    pub order: OrderId,
    /// Its status after the command.
    pub status: OrderStatus,
    /// Filled by this command.
    pub filled: Quantity,
    /// Price × quantity of these fills, in quote units.
    pub notional: Amount,
    /// Fees of these fills, in quote units.
    pub fee: Amount,
    /// How many trades these were.
    pub trades: u32,
    /// Still open.
    pub open: Quantity,
    /// Cancelled by this command, or taken off by self-trade prevention.
    pub cancelled: Quantity,
    /// Why it ended before all of its quantity was filled, or why a part was taken off.
    pub reason: Option<CancelReason>,
}

impl OrderSummary {
    /// An order of which a command has changed nothing yet.
    #[must_use]
    pub const fn new(order: OrderId, status: OrderStatus, open: Quantity) -> Self {
        let (filled, notional, fee, trades) = (Quantity(0), Amount(0), Amount(0), 0);
        Self { order, status, filled, notional, fee, trades, open, cancelled: Quantity(0), reason: None }
    }

    /// An order that ended before the command: by its last fill, or for a reason.
    #[must_use]
    pub fn ended(order: OrderId, reason: Option<CancelReason>) -> Self {
        let status = reason.map_or(OrderStatus::Filled, CancelReason::status);
        Self { reason, ..Self::new(order, status, Quantity(0)) }
    }
}

/// One balance after a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BalanceLeft {
    /// Whose.
    pub account: AccountId,
    /// Of what.
    pub asset: AssetId,
    /// Settled.
    pub posted: Amount,
    /// Held.
    pub reserved: Amount,
}

impl Summary {
    /// The answer that this record gives.
    #[must_use]
    pub fn of(record: RecordView<'_>) -> Self {
        let trader = record.origin.filter(|origin| origin.key.scope == Scope::Trading);
        let trader = trader.map(|origin| origin.key.account);
        let mut summary = Self {
            sequence: record.sequence,
            stamp: record.stamp,
            rejection: None,
            order: None,
            cancelled_count: None,
            work_order: None,
            lacking: Vec::new(),
            right_missing: None,
            balances: balances_left(record.postings(), trader),
        };
        let mut own = None;
        for (sequence, body, _) in record.events() {
            match body {
                EventBody::Rejected(reason) => summary.rejection = Some(*reason),
                // It made any number of orders, and is about none of them.
                EventBody::PlanFirmed(_) => summary.work_order = None,
                EventBody::RightMissing(right) => summary.right_missing = Some(*right),
                EventBody::MassCancelled(mass) => summary.cancelled_count = Some(mass.count),
                EventBody::ReservationLost(lost) => {
                    let (component, short) = (lost.line.component, lost.order.lacks(&lost.line));
                    summary.lacking.push(Shortage { work_order: lost.order.id, component, short });
                }
                EventBody::MaterialsMissing(missing) => {
                    let work_order = missing.work_order;
                    let shortage = |&MissingMaterial { component, quantity }: &MissingMaterial| Shortage {
                        work_order,
                        component,
                        short: quantity.0,
                    };
                    summary.lacking.extend(missing.materials.iter().map(shortage));
                }
                _ if trader.is_some() => OwnOrder::follow(&mut own, sequence, body),
                _ => summary.work_order = body.work_order().copied().or(summary.work_order),
            }
        }
        if summary.cancelled_count.is_none() {
            summary.order = own.map(|own: OwnOrder| own.summary);
        }
        summary
    }
}

/// The last state of each balance that the postings touch, in the order of first touch; of one
/// account alone when it is named.
fn balances_left(postings: &[Posting], account: Option<AccountId>) -> Vec<BalanceLeft> {
    let mut balances: Vec<BalanceLeft> = Vec::new();
    for posting in postings.iter().filter(|posting| account.is_none_or(|account| account == posting.account)) {
        let Posting { account, asset, posted, reserved, .. } = *posting;
        let left = BalanceLeft { account, asset, posted, reserved };
        match balances.iter_mut().find(|known| (known.account, known.asset) == (account, asset)) {
            Some(known) => *known = left,
            None => balances.push(left),
        }
    }
    balances
}

/// The command's own order, as its events are read.
struct OwnOrder {
    summary: OrderSummary,
}

impl OwnOrder {
    fn new(order: OrderId, status: OrderStatus, open: Quantity) -> Self {
        Self { summary: OrderSummary::new(order, status, open) }
    }

    /// Reads one event: the first that names an order says which is the command's own.
    fn follow(own: &mut Option<Self>, sequence: Sequence, body: &EventBody) {
        if let EventBody::OrderAccepted(accepted) = body {
            *own = Some(Self::new(OrderId(sequence.0), OrderStatus::New, accepted.order.quantity));
        }
        for execution in body.executions() {
            let Execution { order, open, exec, .. } = execution;
            match exec {
                ExecType::Replaced { quantity, .. } => {
                    let status = match open {
                        Quantity(0) => OrderStatus::Filled,
                        open if open < quantity => OrderStatus::PartiallyFilled,
                        _ => OrderStatus::New,
                    };
                    *own = Some(Self::new(order, status, open));
                }
                ExecType::Cancelled { open_before, .. } if own.is_none() => {
                    *own = Some(Self::new(order, OrderStatus::New, open_before));
                }
                _ => {}
            }
            // The incoming order can change others of its account, in preventing a self-trade.
            if let Some(own) = own.as_mut().filter(|own| own.summary.order == order) {
                own.take(&execution);
            }
        }
    }

    fn take(&mut self, execution: &Execution) {
        let summary = &mut self.summary;
        summary.open = execution.open;
        match execution.exec {
            ExecType::Trade { quantity, notional, fee, .. } => {
                summary.filled.0 += quantity.0;
                // An order's fills fit 63 bits together, see order entry; a record from elsewhere may lie.
                summary.notional.0 = summary.notional.0.saturating_add(notional.0);
                summary.fee.0 = summary.fee.0.saturating_add(fee.0);
                summary.trades += 1;
                let is_open = summary.open > Quantity(0);
                summary.status = if is_open { OrderStatus::PartiallyFilled } else { OrderStatus::Filled };
                if !is_open {
                    summary.reason = None;
                }
            }
            ExecType::Replaced { .. } | ExecType::Triggered => {}
            ExecType::Restated(less) => {
                summary.cancelled.0 += less.0;
                summary.reason = Some(CancelReason::SelfTrade);
            }
            ExecType::Cancelled { reason, open_before } => {
                summary.status = reason.status();
                summary.reason = Some(reason);
                // Of a budget the quantity was the most: nothing is missing of it.
                if summary.status != OrderStatus::Filled {
                    summary.cancelled.0 += open_before.0;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, CancelOrder, MassCancel, NewOrder, OrderRef};
    use crate::fixture::{ANN, BOB, BOLT, Exchange, FUNDS, USD, limit, transfer};
    use crate::types::{SelfTradePrevention, Side, TimeInForce};

    fn summary(exchange: &mut Exchange, body: Body) -> Summary {
        Summary::of(exchange.send(body).view())
    }

    #[test]
    fn an_order_is_told_its_fills_and_its_account_alone() {
        let mut exchange = Exchange::with_fees(0, 10_000);
        exchange.enter(limit(ANN, Side::Sell, 4, 100));
        exchange.enter(limit(ANN, Side::Sell, 3, 110));
        let told = summary(&mut exchange, Body::NewOrder(limit(BOB, Side::Buy, 10, 110)));
        let order = told.order.expect("it entered an order");
        let done = (order.filled.0, order.open.0, order.notional.0, order.fee.0, order.trades);
        assert_eq!((order.status, done), (OrderStatus::PartiallyFilled, (7, 3, 730, 8, 2)));
        let left = |asset, posted, reserved| BalanceLeft {
            account: BOB,
            asset,
            posted: Amount(posted),
            reserved: Amount(reserved),
        };
        // Held: 3 at 110, and 1 % of 1,060 less the 8 that are paid.
        assert_eq!(told.balances, [left(USD, FUNDS - 738, 333), left(BOLT, FUNDS + 7, 0)]);
    }

    #[test]
    fn the_status_tells_how_an_order_ended() {
        let mut exchange = Exchange::new();
        let (resting, _) = exchange.enter(limit(ANN, Side::Sell, 5, 100));
        let ioc = |quantity| NewOrder {
            time_in_force: TimeInForce::ImmediateOrCancel,
            ..limit(BOB, Side::Buy, quantity, 100)
        };
        let mut told = |body| {
            let order = summary(&mut exchange, body).order.expect("it is about an order");
            (order.status, order.filled.0, order.cancelled.0)
        };
        assert_eq!(told(Body::NewOrder(ioc(2))), (OrderStatus::Filled, 2, 0));
        assert_eq!(told(Body::NewOrder(ioc(4))), (OrderStatus::Cancelled, 3, 1));
        assert_eq!(told(Body::NewOrder(limit(BOB, Side::Buy, 1, 1))), (OrderStatus::New, 0, 0));
        assert_eq!(exchange.ledger.order(resting), None);
    }

    #[test]
    fn a_cancelled_order_of_the_same_account_is_not_mistaken_for_the_incoming() {
        let mut exchange = Exchange::new();
        exchange.enter(limit(ANN, Side::Sell, 5, 100));
        let order =
            NewOrder { self_trade_prevention: SelfTradePrevention::CancelOldest, ..limit(ANN, Side::Buy, 2, 100) };
        let told = summary(&mut exchange, Body::NewOrder(order)).order.expect("it entered an order");
        assert_eq!((told.status, told.open.0, told.cancelled.0), (OrderStatus::New, 2, 0));
        let cancel = CancelOrder { account: ANN, order: OrderRef::OrderId(told.order) };
        let told = summary(&mut exchange, Body::CancelOrder(cancel)).order.expect("it ended an order");
        assert_eq!((told.status, told.open.0, told.cancelled.0), (OrderStatus::Cancelled, 0, 2));
    }

    #[test]
    fn other_commands_are_told_what_concerns_them() {
        let mut exchange = Exchange::new();
        let told = summary(&mut exchange, Body::Transfer(transfer(ANN, BOB, USD, 1)));
        assert_eq!(told.balances.iter().map(|left| left.account).collect::<Vec<_>>(), [ANN, BOB]);
        let told = summary(&mut exchange, Body::Transfer(transfer(ANN, BOB, USD, FUNDS)));
        assert_eq!(told.rejection, Some(Rejection::InsufficientAvailable));
        exchange.enter(limit(ANN, Side::Sell, 5, 100));
        exchange.enter(limit(ANN, Side::Sell, 5, 101));
        let mass = MassCancel { account: ANN, market: None, side: None };
        let told = summary(&mut exchange, Body::MassCancel(mass));
        assert_eq!((told.cancelled_count, told.order), (Some(2), None));
    }
}
