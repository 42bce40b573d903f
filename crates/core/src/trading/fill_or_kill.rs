//! Whether a fill-or-kill order can be filled whole: asked before it is accepted, so that one that
//! cannot leaves no trace but its rejection.

use super::markets::MarketEntry;
use super::matching::{MATCHES_MAX, fill_quantity};
use super::settle::terms;
use crate::ledger::Ledger;
use crate::ledger::records::Order;
use crate::types::{Quantity, SelfTradePrevention};

/// Lots of which a trade takes a part: one of each side, and one that maker and fee account share.
const LOTS_SPLIT: u32 = 3;

impl Ledger {
    /// Goes through the book as matching would. Meeting an order of its own account ends it, except
    /// when that one is to be cancelled and the incoming goes on.
    pub(super) fn can_fill(&self, market: &MarketEntry, order: &Order, buys_purchase: bool) -> bool {
        let others = market.book.side(order.side.opposite());
        // Levels are few: refuse by their sums before looking at single orders. Each has an order at least, so that more of them
        // than matching may meet do not count.
        let mut missing = order.open.0.saturating_sub(others.hidden());
        for level in others.levels().take_while(|level| order.accepts(level.price)).take(MATCHES_MAX as usize) {
            if missing == 0 {
                break;
            }
            missing = missing.saturating_sub(level.quantity.0);
        }
        if missing > 0 {
            return false;
        }
        let mut taker = *order;
        let within_bands = market.price_range();
        // At most what matching will count, lots and receipts included: it does not stop before the order is filled.
        let tracked = [market.base, market.quote].into_iter().any(|asset| self.balances.tracks_lots(asset));
        let given = self.assets[market.given(order.side)].id;
        let own = self.balances.entries.slot((order.account, given));
        let mut met = own.filter(|_| tracked).map_or(0, |balance| self.production.lots.count(balance));
        let may_be_receipts = buys_purchase || self.production.purchases.are_linked();
        for (slot, offered, slices) in others.offers(&self.orders) {
            let entry = &self.orders.entries[slot];
            let lots = if tracked { LOTS_SPLIT + self.production.lots.count(entry.held_in) } else { 0 };
            met = slices.saturating_mul(1 + u32::from(may_be_receipts) + lots).saturating_add(met);
            if met > MATCHES_MAX {
                return false;
            }
            let maker = &entry.order;
            let Some(price) = maker.limit().filter(|price| taker.accepts(*price) && within_bands.contains(price))
            else {
                return false;
            };
            if maker.account == taker.account {
                if taker.self_trade_prevention == SelfTradePrevention::CancelOldest {
                    continue;
                }
                return false;
            }
            let quantity = fill_quantity(market, &taker, price, offered);
            if quantity != offered.min(taker.open) {
                return false;
            }
            // Whether the fee account gives back a unit changes nothing of how much is filled.
            let (notional, [fee, _]) = terms(market, [&taker, maker], price, quantity, 0);
            taker.fill(market, quantity, notional, fee);
            if taker.open == Quantity(0) {
                return true;
            }
        }
        false
    }
}
