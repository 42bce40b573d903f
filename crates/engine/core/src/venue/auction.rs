//! Auctions: orders are collected without matching, and then trade at a single price (see `clearing`).
//!
//! *Uncrossing* executes the trades in price-time priority, and then cancels the orders that end with the auction or
//! with the trading day. It continues in later records if it does not fit in one. Until it finishes, new orders are
//! collected instead of matched.

use std::ops::RangeInclusive;

use super::Venue;
use super::control::{Collar, Uncrossing};
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::matching::MATCHES_MAX;
use super::quote_protection::QuoteFill;
use super::records::Order;
use crate::base::{Context, LedgerOf};
use crate::event::{AuctionEnded, EventBody};
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{CancelReason, MarketId, OrderId, Phase, Price, Quantity, SelfTradePrevention, Sequence, Side};

/// The number of matches that recomputing the auction price counts as, towards a record's match limit. Recomputing is
/// expensive, because it reads all crossing orders.
const REPRICING_MATCHES: u32 = MATCHES_MAX / 64;

impl MarketEntry {
    /// Returns whether orders are collected instead of being matched on arrival.
    #[inline]
    pub(super) fn collects(&self) -> bool {
        self.market.phase == Phase::Auction || self.market.is_uncrossing
    }

    /// Returns whether the book holds collected orders that still need an auction.
    pub(super) fn has_collected(&self) -> bool {
        !self.for_auction.is_empty() || self.crossing_pair().is_some()
    }

    /// Returns the prices from the best ask to the best bid, and the first buy order and sell order, if they cross.
    fn crossing_pair(&self) -> Option<(RangeInclusive<Price>, [Slot; 2])> {
        let (bid, buy) = self.book.side(Side::Buy).first(|_| true)?;
        let (ask, sell) = self.book.side(Side::Sell).first(|price| price <= bid)?;
        Some((ask..=bid, [buy, sell]))
    }
}

/// Returns whether `order` is the taker in an auction trade with `other`. Two post-only orders never meet, because the
/// later one would have been rejected.
pub(super) fn is_auction_taker(order: &Order, other: &Order) -> bool {
    (!order.post_only, order.priority) > (!other.post_only, other.priority)
}

/// Returns the quantities that the taker's self-trade prevention mode removes from the maker and from the taker.
pub(super) fn self_trade_reductions(maker: &Order, taker: &Order) -> [Quantity; 2] {
    match taker.self_trade_prevention {
        SelfTradePrevention::CancelNewest => [Quantity(0), taker.open],
        SelfTradePrevention::CancelOldest => [maker.open, Quantity(0)],
        SelfTradePrevention::CancelBoth => [maker.open, taker.open],
        SelfTradePrevention::Decrement => [maker.open.min(taker.open); 2],
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Starts uncrossing. If `trades` is set, the collected orders trade before any orders are cancelled. `day_orders`
    /// selects the day orders that expire; see [`Uncrossing::day_orders`].
    pub(super) fn start_uncrossing(
        &mut self,
        market: Slot,
        trades: bool,
        day_orders: Option<Sequence>,
        cx: &mut Context<'_>,
    ) {
        if self.venue.markets[market].market.is_uncrossing {
            return self.update_control(market, |state| {
                state.uncrossing =
                    state.uncrossing.map(|it| Uncrossing { day_orders: it.day_orders.max(day_orders), ..it });
            });
        }
        if self.has(Rule::BandsBoundAllTrades) {
            let (lowest, highest) = self.venue.markets[market].price_range().into_inner();
            let collar = trades.then_some(Collar { lowest, highest });
            self.update_control(market, |state| {
                state.uncrossing = Some(Uncrossing { collar, price: None, day_orders })
            });
        }
        self.touch(Table::Market, market);
        let entry = &mut self.venue.markets[market].market;
        entry.is_uncrossing = true;
        let id = entry.id;
        self.venue.uncrossing.insert(id);
        let mut matches = 0;
        if trades {
            matches = self.cancel_orders_for_other_auction(market, cx);
            matches += self.cancel_unprotected(market, MATCHES_MAX - matches, cx);
            self.determine_price(market, cx);
        }
        self.uncross_after(id, matches, cx);
    }

    /// Cancels the orders that must not trade in the auction that is ending, up to the match limit. Returns their number.
    fn cancel_orders_for_other_auction(&mut self, market: Slot, cx: &mut Context<'_>) -> u32 {
        let entry = &self.venue.markets[market];
        let slots = entry.for_auction.iter().map(|id| self.venue.orders.slot(*id).expect("the order is open"));
        let misplaced = slots.filter(|slot| entry.is_for_other_auction(&self.venue.orders.entries[*slot].order));
        let misplaced: Vec<Slot> = misplaced.take(MATCHES_MAX as usize).collect();
        for &slot in &misplaced {
            self.cancel_resting(slot, CancelReason::NotFilled, cx);
        }
        misplaced.len() as u32
    }

    fn determine_price(&mut self, market: Slot, cx: &mut Context<'_>) {
        let id = self.venue.markets[market].market.id;
        let clearing = self.indication(id);
        let price = clearing.map(|clearing| clearing.price);
        match self.venue.markets[market].control.state.uncrossing {
            Some(it) => self.update_control(market, |state| state.uncrossing = Some(Uncrossing { price, ..it })),
            None => self.venue.markets[market].market.auction_price = price,
        }
        let quantity = clearing.map_or(Quantity(0), |clearing| clearing.quantity);
        self.emit(EventBody::AuctionEnded(AuctionEnded { market: id, price, quantity }), cx);
    }

    /// Does as much of the uncrossing as fits in one record. The rest is done at the start of the next proposal.
    fn uncross(&mut self, id: MarketId, cx: &mut Context<'_>) {
        self.uncross_after(id, 0, cx);
    }

    /// Like [`Self::uncross`], for a record that has already used `matches` of its match limit.
    fn uncross_after(&mut self, id: MarketId, mut matches: u32, cx: &mut Context<'_>) {
        let market = self.venue.markets.slot(id).expect("markets are never removed");
        // An auction that ended below feature level 3 has no stored `Uncrossing`. Its collected orders always trade.
        let plan = self.venue.markets[market].control.state.uncrossing;
        let trades = plan.is_none_or(|plan| plan.collar.is_some());
        while trades && let Some((prices, sides)) = self.venue.markets[market].crossing_pair() {
            if matches >= MATCHES_MAX {
                return;
            }
            matches += 1 + self.resolve_pair(market, &prices, sides, cx);
        }
        let for_auction = self.venue.markets[market].for_auction.iter().map(|order| (*order, CancelReason::NotFilled));
        let day_orders = plan.and_then(|plan| plan.day_orders).map(|entered_by| self.ended_day_orders(id, entered_by));
        let expired = day_orders.into_iter().flatten().map(|order| (order, CancelReason::Expired));
        let ending: Vec<_> = for_auction.chain(expired).take(MATCHES_MAX as usize + 1).collect();
        for (order, reason) in ending {
            if matches >= MATCHES_MAX {
                return;
            }
            matches += 1;
            let slot = self.venue.orders.slot(order).expect("the order is open");
            self.cancel_resting(slot, reason, cx);
        }
        self.stop_uncrossing(market);
        if trades {
            self.centre_static_band(market);
        }
        if self.venue.markets[market].market.phase == Phase::Continuous {
            self.start_continuous_trading(market, cx);
        }
    }

    pub(super) fn stop_uncrossing(&mut self, market: Slot) {
        self.update_control(market, |state| state.uncrossing = None);
        self.touch(Table::Market, market);
        let entry = &mut self.venue.markets[market].market;
        entry.is_uncrossing = false;
        self.venue.uncrossing.remove(&entry.id);
    }

    /// Prepares a market whose phase is continuous, and that is not uncrossing, for matching on arrival.
    pub(super) fn start_continuous_trading(&mut self, market: Slot, cx: &mut Context<'_>) {
        // The book is still crossed if the market reopened while the orders of its last close were being cancelled.
        if self.venue.markets[market].has_collected() {
            self.start_uncrossing(market, true, None, cx);
        } else {
            self.recheck_stops(market);
        }
    }

    /// Returns the market's day orders that have reached their expiry time or were entered at or before the sequence
    /// `entered_by`, in id order.
    fn ended_day_orders(&self, market: MarketId, entered_by: Sequence) -> impl Iterator<Item = OrderId> {
        let has_ended = move |order: &&Order| order.id.0 <= entered_by.0 || order.expires_at <= Some(self.time());
        self.venue.day_orders(market).filter(has_ended).map(|order| order.id)
    }

    /// Trades, reduces or cancels the best buy order and the best sell order of a crossed book. `prices` is the range
    /// of prices that both orders accept. Returns the additional work that counts towards the match limit.
    fn resolve_pair(
        &mut self,
        market: Slot,
        prices: &RangeInclusive<Price>,
        sides @ [buy, sell]: [Slot; 2],
        cx: &mut Context<'_>,
    ) -> u32 {
        let entry = &self.venue.markets[market];
        let [buyer, seller] = sides.map(|slot| &self.venue.orders.entries[slot].order);
        let (ask, bid) = (*prices.start(), *prices.end());
        let Some(plan) = entry.control.state.uncrossing else {
            // Below feature level 3, the auction price ignores self-trade prevention. Two orders may therefore cross
            // each other although one of them does not accept that price. They then trade at the earlier order's price.
            let of_first = if buyer.id < seller.id { bid } else { ask };
            let price = entry.market.auction_price.filter(|price| prices.contains(price));
            return self.cross(market, sides, price.unwrap_or(of_first), cx);
        };
        let range = entry.price_range();
        let misplaced =
            sides.into_iter().find(|slot| entry.is_for_other_auction(&self.venue.orders.entries[*slot].order));
        if let Some(slot) = misplaced {
            self.cancel_resting(slot, CancelReason::NotFilled, cx);
        } else if self.is_self_trade(buyer, seller) {
            self.prevent_auction_self_trade(market, sides, cx);
        } else if let Some(price) = plan.price.filter(|price| prices.contains(price)) {
            return self.cross(market, sides, price, cx);
        } else if bid < *range.start() {
            self.cancel_resting(sell, CancelReason::PriceBand, cx);
        } else if ask > *range.end() || range.is_empty() {
            self.cancel_resting(buy, CancelReason::PriceBand, cx);
        } else {
            // The book changed after the price was determined, between two records or by a cancellation in `cross`.
            self.determine_price(market, cx);
            return REPRICING_MATCHES;
        }
        0
    }

    /// Returns the maker and the taker of a buy order and a sell order.
    fn maker_and_taker(&self, [buy, sell]: [Slot; 2]) -> [Slot; 2] {
        let [buyer, seller] = [buy, sell].map(|slot| &self.venue.orders.entries[slot].order);
        let by_priority = self.has(Rule::AuctionTakerByPriority);
        let buyer_takes = if by_priority { is_auction_taker(buyer, seller) } else { buyer.id > seller.id };
        if buyer_takes { [sell, buy] } else { [buy, sell] }
    }

    /// Trades two resting orders. Returns the additional work that counts towards the match limit.
    fn cross(&mut self, market: Slot, sides @ [_, sell]: [Slot; 2], price: Price, cx: &mut Context<'_>) -> u32 {
        let entry = &self.venue.markets[market];
        let [buyer, seller] = sides.map(|slot| &self.venue.orders.entries[slot]);
        let quantity = buyer.order.shown().min(seller.order.shown());
        if let Some(reason) = self.reason_against_sale(entry, &seller.order, price, quantity, cx) {
            self.cancel_resting(sell, reason, cx);
            return 0;
        }
        if self.is_self_trade(&buyer.order, &seller.order) {
            self.prevent_auction_self_trade(market, sides, cx);
            return 0;
        }
        let [maker_slot, taker_slot] = self.maker_and_taker(sides);
        self.touch(Table::Order, taker_slot);
        let mut taker = self.venue.orders.entries[taker_slot];
        self.venue.markets[market].book.side_mut(taker.order.side).reduce(taker.level, quantity);
        let of_quotes = [&self.venue.orders.entries[maker_slot], &taker].map(|it| QuoteFill::of(it, price, quantity));
        let mut others = self.trade(market, &mut taker, maker_slot, quantity, price, cx);
        self.drop_reference_price(market);
        self.venue.orders.entries[taker_slot].order = taker.order;
        if taker.order.open == Quantity(0) {
            self.delist(market, taker_slot);
        } else if taker.order.shown() == Quantity(0) {
            self.show_next(market, taker_slot, cx);
        }
        for fill in of_quotes.into_iter().flatten() {
            others += self.protect_resting(market, fill, cx);
        }
        others
    }

    fn prevent_auction_self_trade(&mut self, market: Slot, sides: [Slot; 2], cx: &mut Context<'_>) {
        let slots = self.maker_and_taker(sides);
        let [maker, taker] = slots.map(|slot| &self.venue.orders.entries[slot].order);
        for (slot, less) in slots.into_iter().zip(self_trade_reductions(maker, taker)) {
            self.prevent_resting(market, slot, less, cx);
        }
    }

    /// Writes the next record of an uncrossing.
    #[cold]
    pub(crate) fn continue_uncrossing(&mut self, market: MarketId, cx: &mut Context<'_>) {
        let (mark, before) = (cx.effects.mark(), self.sequence());
        self.begin_record(None, cx);
        self.uncross(market, cx);
        P::finish_record(self, cx);
        // Discard the record if it has no events, because a record must not be empty. This happens if commands have
        // cancelled all remaining orders since the previous record of the uncrossing.
        if self.sequence() == before {
            cx.effects.rewind(&mark);
        }
    }
}

impl Venue {
    /// Returns a market whose auction has ended but still has trades to execute.
    pub(crate) fn next_uncrossing(&self) -> Option<MarketId> {
        self.uncrossing.first().copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, MassCancel, NewOrder, PhaseChange, SetMarketPhase, SetMarketSchedule};
    use crate::event::Effects;
    use crate::fixture::{ANN, BOB, BOLT_USD, Exchange, ISSUER, limit};
    use crate::types::{LogIndex, Stamp, Term, TimeInForce, Timestamp};

    fn phase(phase: Phase) -> Body {
        Body::SetMarketPhase(SetMarketPhase { market: BOLT_USD, phase })
    }

    /// Enters 20 more sell orders than one record can end. The issuer has the last order.
    fn fill_book(exchange: &mut Exchange, time_in_force: TimeInForce) {
        let order = |account| Body::NewOrder(NewOrder { time_in_force, ..limit(account, Side::Sell, 1, 1) });
        exchange.propose(false, vec![[ANN, ISSUER].map(order); MATCHES_MAX as usize / 2 + 10].concat());
    }

    /// One record holds only some of the trades. New orders are collected until the rest have executed.
    #[test]
    fn large_auction_continues_in_the_next_proposal() {
        for is_raised in [false, true] {
            let mut exchange = Exchange::new();
            if is_raised {
                exchange.raise();
            }
            exchange.accept(phase(Phase::Auction));
            fill_book(&mut exchange, TimeInForce::GoodTillCancel);
            exchange.enter(limit(BOB, Side::Buy, 2 * u64::from(MATCHES_MAX), 2));
            exchange.propose(false, vec![phase(Phase::Continuous), Body::NewOrder(limit(ANN, Side::Sell, 1, 1))]);
            assert_eq!(exchange.ledger.order_count(ISSUER), 10);
            assert_eq!(exchange.ledger.next_deadline(), Some(exchange.ledger.time()), "a tick is due");
            exchange.restore();
            // An auction that began at an older feature level also finishes after the level is raised.
            exchange.raise();
            assert_eq!((exchange.ledger.order_count(ISSUER), exchange.ledger.order_count(ANN)), (0, 0));
            assert_eq!(exchange.ledger.next_deadline(), None);
        }
    }

    #[test]
    fn large_close_expires_day_orders_before_trading_resumes() {
        let mut exchange = Exchange::new();
        exchange.raise();
        let changes = vec![PhaseChange { at: Timestamp(100), phase: Phase::Closed }];
        exchange.accept(Body::from(SetMarketSchedule { market: BOLT_USD, changes }));
        fill_book(&mut exchange, TimeInForce::Day);
        let new = [limit(BOB, Side::Buy, 5, 3), limit(ANN, Side::Sell, 2, 3)].map(Body::NewOrder);
        exchange.propose(false, [[phase(Phase::Closed), phase(Phase::Continuous)], new].concat());
        assert_eq!(exchange.ledger.order_count(ISSUER), 10);
        exchange.restore();
        let events = exchange.wait_until(1);
        let (expired, [EventBody::AuctionEnded(_), EventBody::Trade(trade)]) = events.split_at(20) else {
            panic!("{events:?}")
        };
        assert!(
            expired.iter().all(|it| matches!(it, EventBody::OrderCancelled(it) if it.reason == CancelReason::Expired))
        );
        assert_eq!((trade.price, trade.quantity), (Price(3), Quantity(2)));
    }

    #[test]
    fn uncrossing_whose_orders_were_cancelled_ends_without_a_record() {
        let mut exchange = Exchange::new();
        exchange.raise();
        exchange.accept(phase(Phase::Auction));
        fill_book(&mut exchange, TimeInForce::GoodForAuction);
        let cancel = |account| Body::MassCancel(MassCancel { account, market: None, side: None });
        exchange.propose(false, vec![phase(Phase::Continuous), cancel(ANN), cancel(ISSUER)]);
        let (stamp, mut effects) =
            (Stamp { term: Term(1), index: LogIndex(99), time: Timestamp(0) }, Effects::default());
        assert!(exchange.ledger.end_due(&crate::Application::new(stamp, false), &mut effects));
        assert_eq!((effects.records().count(), exchange.ledger.next_deadline()), (0, None));
    }
}
