//! A uniform view of how events affect orders, for code that tracks orders through the journal.

use super::EventBody;
use crate::types::{AccountId, Amount, CancelReason, MarketId, OrderId, Price, Quantity};

/// The effect of an event on one order (FIX 35=8, an execution report).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Execution {
    /// The order.
    pub order: OrderId,
    /// The order's account.
    pub account: AccountId,
    /// The order's market.
    pub market: MarketId,
    /// The open quantity after the event.
    pub open: Quantity,
    /// The kind of execution.
    pub exec: ExecType,
}

/// The kind of an [`Execution`] (FIX tag 150).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExecType {
    /// The order traded.
    Trade {
        /// The traded quantity.
        quantity: Quantity,
        /// Price × quantity, in quote units.
        notional: Amount,
        /// The order's fee, in quote units. A negative fee is a rebate.
        fee: Amount,
        /// Whether the order was the incoming order.
        as_taker: bool,
    },
    /// The owner replaced the order.
    Replaced {
        /// The new total quantity.
        quantity: Quantity,
        /// The new limit price.
        price: Price,
        /// Whether the order kept its position in the queue.
        priority_kept: bool,
    },
    /// The stop order was triggered (FIX 150=L).
    Triggered,
    /// The ledger reduced the order by this quantity, and the order stays open.
    Restated(Quantity),
    /// The order ended before it was fully filled.
    Cancelled {
        /// The reason.
        reason: CancelReason,
        /// The open quantity before the cancellation.
        open_before: Quantity,
    },
}

impl EventBody {
    /// Returns the event's effects on previously accepted orders. A trade yields one execution for each side.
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
