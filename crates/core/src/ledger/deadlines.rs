//! What time brings about: orders and pending transfers that end, lots that expire, and markets that change, by themselves.

use super::Ledger;
use crate::event::Effects;
use crate::types::{AccountId, AssetId, CancelReason, Code, CommandId, MarketId, OrderId, Stamp, Timestamp};

/// Something that happens at a time. Things due at one time happen in the order of this type.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Deadline {
    /// When.
    pub at: Timestamp,
    /// What.
    pub due: Due,
}

/// What happens: the end of most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Due {
    /// A phase of a market, by its schedule. It comes first: orders for the day take part in the auction that closes the market.
    Phase(MarketId),
    /// An auction that a market's price bands have begun.
    Auction(MarketId),
    /// An open order.
    Order(OrderId),
    /// A pending transfer.
    Pending(CommandId),
    /// All open orders of an account.
    OrdersOf(AccountId),
    /// The last day of a lot.
    Lot(AssetId, Code),
}

/// What ends in one step.
const DUE_AT_ONCE: usize = 1 << 13;

impl Ledger {
    /// When something is due next: a pending transfer or an order ends, a market changes, or an order enters that was reached.
    #[must_use]
    pub fn next_deadline(&self) -> Option<Timestamp> {
        // Auctions go on, and orders that were reached enter, as soon as there is a proposal.
        let is_now = self.has_reached() || !self.uncrossing.is_empty();
        if is_now { Some(self.header.time) } else { self.deadlines.first().map(|deadline| deadline.at) }
    }

    /// Ends what is due at the time of a proposal that was [begun](Self::begin), each as a record of its own: some thousands at
    /// most. Answers whether more is due.
    pub fn end_due(&mut self, stamp: Stamp, effects: &mut Effects) -> bool {
        for _ in 0..DUE_AT_ONCE {
            if let Some(market) = self.uncrossing.first().copied() {
                self.begin_record(stamp, None, effects);
                self.uncross(market, effects);
                self.use_up_demand(effects);
                // Its record can be a large one.
                return true;
            }
            if self.enter_next_reached(stamp, effects) {
                continue;
            }
            let Some(&deadline) = self.deadlines.first().filter(|deadline| deadline.at <= stamp.time) else {
                return false;
            };
            self.begin_record(stamp, None, effects);
            match deadline.due {
                Due::Phase(market) => self.change_as_scheduled(market, deadline.at, effects),
                Due::Auction(market) => self.reopen(market, effects),
                Due::Order(id) => {
                    let slot = self.orders.slot(id).expect("an order leaves the deadlines when it ends");
                    self.cancel_resting(slot, CancelReason::Expired, effects);
                }
                Due::Pending(id) => self.expire_pending(id, effects),
                Due::OrdersOf(account) => self.cancel_uncalled(account, effects),
                Due::Lot(asset, number) => self.expire_lot(asset, number, effects),
            }
            self.use_up_demand(effects);
        }
        self.next_deadline().is_some_and(|next| next <= stamp.time)
    }
}
