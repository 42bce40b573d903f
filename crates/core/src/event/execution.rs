//! What events do to orders, in one form. Whoever follows orders through the journal reads it here.

use super::EventBody;
use crate::types::{AccountId, Amount, CancelReason, MarketId, OrderId, Price, Quantity};

/// What an event did to one order (FIX 35=8, an execution report).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Execution {
    /// The order.
    pub order: OrderId,
    /// Its account.
    pub account: AccountId,
    /// Its market.
    pub market: MarketId,
    /// What is open after the event.
    pub open: Quantity,
    /// What happened.
    pub exec: ExecType,
}

/// The kind of an [`Execution`] (FIX tag 150).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExecType {
    /// It traded.
    Trade {
        /// How much.
        quantity: Quantity,
        /// Price × quantity, in quote units.
        notional: Amount,
        /// What it paid, in quote units; negative is a rebate.
        fee: Amount,
        /// It was the incoming order.
        as_taker: bool,
    },
    /// Its owner changed it.
    Replaced {
        /// Its total quantity now.
        quantity: Quantity,
        /// Its limit price now.
        price: Price,
        /// Whether it kept its place in the queue.
        priority_kept: bool,
    },
    /// It waited for its stop price, and enters (FIX 150=L).
    Triggered,
    /// The ledger took so much off it, and it stays open.
    Restated(Quantity),
    /// It ended before all of it was filled.
    Cancelled {
        /// Why.
        reason: CancelReason,
        /// What was open.
        open_before: Quantity,
    },
}

impl EventBody {
    /// What it did to orders that had been accepted: to both sides of a trade.
    #[inline]
    pub fn executions(&self) -> impl Iterator<Item = Execution> {
        let (one, other) = match self {
            Self::Trade(it) => {
                let (market, quantity, notional) = (it.market, it.quantity, it.notional);
                let side = |order, account, open, fee, as_taker| {
                    let exec = ExecType::Trade { quantity, notional, fee, as_taker };
                    Execution { order, account, market, open, exec }
                };
                (
                    Some(side(it.maker, it.maker_account, it.maker_open, it.maker_fee, false)),
                    Some(side(it.taker, it.taker_account, it.taker_open, it.taker_fee, true)),
                )
            }
            Self::OrderReplaced(it) => {
                let (quantity, price, priority_kept) = (it.quantity, it.price, it.priority_kept);
                let exec = ExecType::Replaced { quantity, price, priority_kept };
                let (order, account, market, open) = (it.order, it.account, it.market, it.open);
                (Some(Execution { order, account, market, open, exec }), None)
            }
            Self::OrderReduced(it) => {
                let (order, account, market, open) = (it.order, it.account, it.market, it.open);
                (Some(Execution { order, account, market, open, exec: ExecType::Restated(it.reduced) }), None)
            }
            Self::OrderTriggered(it) => {
                let (order, account, market, open) = (it.order, it.account, it.market, it.open);
                (Some(Execution { order, account, market, open, exec: ExecType::Triggered }), None)
            }
            Self::OrderCancelled(it) => {
                let exec = ExecType::Cancelled { reason: it.reason, open_before: it.open };
                let (order, account, market, open) = (it.order, it.account, it.market, Quantity(0));
                (Some(Execution { order, account, market, open, exec }), None)
            }
            _ => (None, None),
        };
        one.into_iter().chain(other)
    }
}
