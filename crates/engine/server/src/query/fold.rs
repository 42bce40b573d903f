//! Rebuilds an order from its events.

use counterfoil_core::command::OrderTerms;
use counterfoil_core::event::{EventBody, ExecType, OrderAccepted};
use counterfoil_core::ledger::records::Order;
use counterfoil_core::types::{CancelReason, Sequence, Timestamp};

/// An order rebuilt from its events.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PastOrder {
    /// The order. An ended order has no reservation.
    pub order: Order,
    /// Why the order ended before it was completely filled.
    pub reason: Option<CancelReason>,
    /// When the order was accepted.
    pub accepted_at: Timestamp,
    /// The optional terms, which few orders have.
    pub terms: OrderTerms,
    /// The text key that the order was entered with, or empty text.
    pub key: String,
    /// Whether the order has a stop price that has not triggered it.
    pub is_waiting: bool,
    /// Whether a mass quote entered the order.
    pub is_quote: bool,
}

impl PastOrder {
    /// Returns the order as it was when event `sequence` accepted it.
    #[must_use]
    pub fn accepted(sequence: Sequence, time: Timestamp, accepted: &OrderAccepted) -> Self {
        let order = Order::entered(sequence, accepted.id, &accepted.order);
        Self {
            order,
            reason: None,
            accepted_at: time,
            terms: OrderTerms::default(),
            key: String::new(),
            is_waiting: false,
            is_quote: false,
        }
    }

    /// Applies the order's next event.
    pub fn take(&mut self, event: &EventBody) {
        let id = self.order.id;
        match event {
            EventBody::OrderTermsSet(set) if set.order == id => {
                self.terms = OrderTerms::of(&set.terms);
                self.is_waiting = self.terms.waits();
            }
            EventBody::StopAmended(amended) if amended.order == id => self.terms.stop = Some(amended.price),
            // A stop leg or a protection can give the order another price.
            EventBody::OrderTriggered(triggered) if triggered.order == id => {
                self.is_waiting = false;
                self.order.pricing = self.terms.stop_leg.unwrap_or(self.order.pricing).at(triggered.price);
            }
            _ => {}
        }
        for execution in event.executions().filter(|execution| execution.order == id) {
            self.order.follow(&execution);
            if let ExecType::Cancelled { reason, .. } = execution.exec {
                self.reason = Some(reason);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::command::{NewOrder, Pricing};
    use counterfoil_core::event::{OrderCancelled, OrderReplaced, Trade};
    use counterfoil_core::types::{
        AccountId, Amount, CommandId, MarketId, OrderId, OrderStatus, Price, Quantity, Side,
    };

    fn accepted() -> PastOrder {
        let order = NewOrder::limit(AccountId(1), MarketId(1), Side::Buy, Quantity(1_000), Price(500));
        PastOrder::accepted(Sequence(10), Timestamp(5), &OrderAccepted { id: CommandId(3), order })
    }

    fn trade(maker: u64, taker: u64, quantity: u64, maker_open: u64, taker_open: u64) -> EventBody {
        EventBody::Trade(Trade {
            market: MarketId(1),
            price: Price(400),
            quantity: Quantity(quantity),
            notional: Amount(4 * quantity as i64),
            taker_side: Side::Buy,
            maker: OrderId(maker),
            maker_account: AccountId(2),
            taker: OrderId(taker),
            taker_account: AccountId(1),
            rates: None,
            maker_fee: Amount(-1),
            taker_fee: Amount(2),
            maker_open: Quantity(maker_open),
            taker_open: Quantity(taker_open),
            trading_date: None,
            unit_fees: None,
        })
    }

    #[test]
    fn fills_add_up_on_either_side() {
        let mut past = accepted();
        past.take(&trade(4, 10, 300, 0, 700));
        assert_eq!(
            (past.order.status(None), past.order.filled, past.order.open),
            (OrderStatus::PartiallyFilled, Quantity(300), Quantity(700))
        );
        past.take(&trade(10, 12, 700, 0, 5));
        assert_eq!(past.order.status(past.reason), OrderStatus::Filled);
        assert_eq!(past.order.open, Quantity(0));
        assert_eq!(past.order.filled_notional, Amount(1_200 + 2_800));
        assert_eq!(past.order.fee_paid, Amount(2 - 1));
    }

    #[test]
    fn a_replaced_and_cancelled_order_shows_its_last_terms() {
        let mut past = accepted();
        let replaced = OrderReplaced {
            order: OrderId(10),
            account: AccountId(1),
            market: MarketId(1),
            side: Side::Buy,
            quantity: Quantity(2_000),
            price: Price(450),
            open: Quantity(2_000),
            priority_kept: false,
        };
        past.take(&EventBody::OrderReplaced(replaced));
        let cancelled = OrderCancelled {
            order: OrderId(10),
            account: AccountId(1),
            market: MarketId(1),
            open: Quantity(2_000),
            reason: CancelReason::Requested,
        };
        past.take(&EventBody::OrderCancelled(cancelled));
        assert_eq!(past.order.quantity, Quantity(2_000));
        assert_eq!(past.order.pricing, Pricing::Limit(Price(450)));
        assert_eq!((past.order.status(past.reason), past.order.open), (OrderStatus::Cancelled, Quantity(0)));
        assert_eq!(past.reason, Some(CancelReason::Requested));
    }
}
