//! Checks whether a fill-or-kill order can be filled completely. The check runs before the order is accepted, so an
//! unfillable order leaves nothing but its rejection.

use std::collections::BTreeMap;

use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::matching::{MATCHES_MAX, fill_quantity};
use super::records::Order;
use super::search::Search;
use super::settle::terms;
use super::unit_fees::FeeFunds;
use crate::base::{Context, LedgerOf};
use crate::rejection::Rejection;
use crate::types::{AccountId, Quantity, SelfTradePrevention};

/// The number of inventory lots that one trade can split in two: one lot for each side of the trade, and one lot that
/// is divided between the maker and the fee account.
const SPLIT_LOTS_PER_TRADE: u32 = 3;

impl<P: VenueHooks> LedgerOf<P> {
    /// Rejects an order that would not be filled.
    pub(super) fn check_fillable(
        &self,
        market: &MarketEntry,
        order: &Order,
        buys_purchase: bool,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let mut search = self.venue.begin_search(cx);
        if self.can_fill(market, order, buys_purchase, &mut search, cx) {
            return Ok(());
        }
        self.charge_search(&search, cx)?;
        Err(self.explain_bands(Rejection::NotFillable, &market.market, cx))
    }

    /// Simulates matching and returns whether the order would be filled. Reaching an order of the same trader fails
    /// the check, unless self-trade prevention would cancel only the resting order.
    fn can_fill(
        &self,
        market: &MarketEntry,
        order: &Order,
        buys_purchase: bool,
        search: &mut Search,
        cx: &Context<'_>,
    ) -> bool {
        let others = market.book.side(order.side.opposite());
        let within_bands = market.price_range();
        let is_reachable = |price| order.accepts(price) && self.price_within(&within_bands, order, price).is_some();
        // Check the totals of the price levels first, because there are far fewer levels than orders. Each level has at
        // least one order, so matching cannot reach more levels than the match limit allows orders.
        let mut missing = order.open.0;
        for (price, open) in others.open_by_price().take(MATCHES_MAX as usize) {
            if missing == 0 || !is_reachable(price) || !search.step() {
                break;
            }
            missing = missing.saturating_sub(open);
        }
        if missing > 0 {
            return false;
        }
        let mut taker = *order;
        // `match_steps` is an upper bound on what real matching counts towards the match limit. If the bound is within
        // the limit, matching cannot stop before the order is filled.
        let tracked = [market.base, market.quote].into_iter().any(|asset| self.books.balances().tracks_lots(asset));
        let given = self.books.assets()[market.given(order.side)].id;
        let own = self.books.balances().entries.slot((order.account, given));
        let mut match_steps = own.filter(|_| tracked).map_or(0, |balance| P::lot_count(self, balance));
        let may_be_receipts = buys_purchase || P::has_linked_orders(self);
        let mut gains: BTreeMap<AccountId, i128> = BTreeMap::new();
        for (slot, offered, slices) in others.offers(&self.venue.orders).take_while(|_| search.step()) {
            let entry = &self.venue.orders.entries[slot];
            let lots = if tracked { SPLIT_LOTS_PER_TRADE + P::lot_count(self, entry.reservation_slot) } else { 0 };
            match_steps = slices.saturating_mul(1 + u32::from(may_be_receipts) + lots).saturating_add(match_steps);
            if match_steps > MATCHES_MAX {
                return false;
            }
            let maker = &entry.order;
            let Some(limit) = maker.limit().filter(|price| taker.accepts(*price)) else { return false };
            let Some(price) = self.price_within(&within_bands, &taker, limit) else { return false };
            if self.is_self_trade(maker, &taker) {
                if taker.self_trade_prevention == SelfTradePrevention::CancelOldest {
                    continue;
                }
                return false;
            }
            if price > limit && !market.has_room_for_proceeds(maker, price) {
                continue;
            }
            let quantity = fill_quantity(market, &taker, price, offered);
            if quantity != offered.min(taker.open) {
                return false;
            }
            // A rounding refund from the fee account does not affect the filled quantity. Assume the largest rebate.
            let has_unit_fees = market.has_unit_fees([&taker; 2]);
            let prepaid = if has_unit_fees { market.standing_fees(&taker, true).prepaid() } else { 0 };
            let (notional, [fee, maker_fee]) =
                terms(market, [&taker, maker], price, quantity, FeeFunds { refund: 0, prepaid });
            if price > limit {
                // The seller's position already includes the proceeds at its limit price. Add the gain from the better
                // price, plus one unit for each slice whose amounts may be rounded up.
                let value =
                    |price| i128::from(market.notional(price, quantity).expect("the seller has room for the proceeds"));
                let rounds = market.fractions || (maker.hidden > Quantity(0) && market.rates(maker).maker.0 < 0);
                let gain = value(price) - value(limit) + i128::from(if rounds { slices } else { 0 });
                *gains.entry(maker.account).or_default() += gain;
                let before_income = gains[&maker.account];
                // Rebates and fee income raise an account's position only after the trade, so they count from the next
                // trade on. If the resting order has several iceberg slices, that next trade is with the same order.
                let [paid, maker_paid] = [fee, maker_fee].map(|fee| i128::from(fee.paid.0));
                for (account, income) in [(maker.account, -maker_paid), (market.market.fee_account, paid + maker_paid)]
                {
                    *gains.entry(account).or_default() += income.max(0);
                }
                let increase = if slices > 1 { gains[&maker.account] } else { before_income };
                if self.check_position(maker.account, market.market.quote, increase, cx).is_err() {
                    return false;
                }
            }
            taker.fill(market, quantity, notional, fee);
            if taker.open == Quantity(0) {
                return true;
            }
            // The quote's protection may cancel the account's other quotes, none of which is on this side of the book.
            if entry.is_quote {
                match_steps += self.venue.quotes_at_risk(maker.account);
            }
        }
        false
    }
}
