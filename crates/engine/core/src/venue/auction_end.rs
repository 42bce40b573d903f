//! Phase changes, and the safeguards that can delay the end of an auction.
//!
//! 1. If traders know the end time in advance, the end is delayed by a random duration, so that no trader can time an
//!    order to be the last.
//! 2. The auction is extended while its price is outside the bands (Xetra, "Volatility Interruption During Auctions").
//! 3. If no further extension is allowed, the orders trade at the best price inside the bands.
//!
//! During a delay the market stays in the auction, and `Market::reopens_at` has the time of the next attempt.

use super::control::ControlState;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::records::{Market, Order};
use crate::base::{Context, Deadline, Due, LedgerOf};
use crate::command::{AuctionRules, SetAuctionRules, SetMarketPhase};
use crate::digest::hash64;
use crate::event::{AuctionExtended, AuctionRulesSet, EventBody};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AuctionKind, MarketId, Phase, Price, Sequence, TimeInForce, Timestamp};

const NANOS_PER_MILLI: u64 = 1_000_000;
const MILLIS_PER_SECOND: u64 = 1_000;

/// The cause of a phase change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// An operator's command.
    Operator,
    /// A time that traders know in advance.
    Timer(Timestamp),
    /// The end of the random delay.
    RandomEnd,
}

fn plus_millis(time: Timestamp, millis: u64) -> Timestamp {
    Timestamp(time.0.saturating_add(millis * NANOS_PER_MILLI))
}

pub(super) fn plus_seconds(time: Timestamp, seconds: u32) -> Timestamp {
    plus_millis(time, u64::from(seconds) * MILLIS_PER_SECOND)
}

/// Returns the actual end time of an auction: its nominal end plus a random delay of at least 1 ms.
/// `random_end_seconds` must be above zero.
fn random_end(state: &ControlState, market: MarketId, nominal: Timestamp) -> Timestamp {
    let input = [&state.seed.to_le_bytes()[..], &market.0.to_le_bytes(), &nominal.0.to_le_bytes()].concat();
    plus_millis(nominal, 1 + hash64(&input) % (u64::from(state.rules.random_end_seconds) * MILLIS_PER_SECOND))
}

impl Market {
    /// Returns the deadline of a timed auction. An auction is *timed* if a price band breach started it, or if its end
    /// was postponed.
    pub fn reopening(&self) -> Option<Deadline> {
        self.reopens_at.map(|at| Deadline { at, due: Due::Auction(self.id) })
    }
}

impl MarketEntry {
    /// Returns the phase that follows the timed auction, or the current phase if the market is not in one.
    pub(super) fn target_phase(&self) -> Phase {
        match self.market.reopens_at {
            Some(_) if self.control.state.closes => Phase::Closed,
            Some(_) => Phase::Continuous,
            None => self.market.phase,
        }
    }

    /// Returns whether the collected orders trade when the market moves to this phase.
    fn ends_auction(&self, phase: Phase) -> bool {
        match phase {
            // The book may also hold orders from an auction that a halt interrupted.
            Phase::Continuous => self.market.phase == Phase::Auction || self.has_collected(),
            Phase::Closed => self.market.phase == Phase::Auction,
            Phase::Halted | Phase::Auction => false,
        }
    }

    /// Returns the duration of the next extension in seconds, or `None` if the auction cannot be extended.
    fn extension_seconds(&self) -> Option<u32> {
        let ControlState { rules, extensions, .. } = self.control.state;
        let seconds = [rules.extension_seconds, self.market.bands.auction_seconds].into_iter().find(|it| *it > 0);
        seconds.filter(|_| extensions < rules.extensions_max.min(AuctionRules::EXTENSIONS_MAX))
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    pub(crate) fn set_auction_rules(&mut self, set: &SetAuctionRules, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let market = self.venue.controlled_market(set.market)?;
        self.update_control(market, |state| (state.rules, state.seed) = (set.rules, set.seed));
        self.emit(EventBody::AuctionRulesSet(AuctionRulesSet { market: set.market, rules: set.rules }), cx);
        Ok(())
    }

    /// Tries to end a timed auction whose deadline is due.
    pub(crate) fn end_timed_auction(&mut self, id: MarketId, at: Timestamp, cx: &mut Context<'_>) {
        let market = self.venue.markets.slot(id).expect("markets are never removed");
        let entry = &self.venue.markets[market];
        let cause = if entry.control.state.random_end.is_some() { Cause::RandomEnd } else { Cause::Timer(at) };
        self.request_phase(market, entry.target_phase(), cause, cx);
    }

    /// Moves a market to another phase, unless a safeguard delays the end of its auction.
    pub(super) fn request_phase(&mut self, market: Slot, phase: Phase, cause: Cause, cx: &mut Context<'_>) {
        let entry = &self.venue.markets[market];
        let state = entry.control.state;
        let is_forced = cause == Cause::Operator && entry.market.reopens_at.is_some() && state.extensions > 0;
        // A change that overrides a postponed close is never delayed. The market may hold day orders that are past
        // their expiry time, and they may stay only for the closing auction.
        let cancels_close = state.closes && phase != Phase::Closed;
        let may_delay = self.has(Rule::BandsBoundAllTrades) && !is_forced && !cancels_close;
        if !may_delay || entry.market.is_uncrossing || !entry.ends_auction(phase) {
            return self.change_phase(market, phase, cx);
        }
        if let Cause::Timer(nominal) = cause
            && entry.market.phase == Phase::Auction
            && state.rules.random_end_seconds > 0
        {
            let end = random_end(&state, entry.market.id, nominal);
            self.delay_end(market, phase, plus_seconds(nominal, state.rules.random_end_seconds), None, cx);
            self.update_control(market, |state| state.random_end = Some(end));
        } else if let Some(seconds) = entry.extension_seconds()
            && let Some(price) = self.unbounded_price(entry).filter(|price| !entry.price_range().contains(price))
        {
            if entry.market.phase != Phase::Auction {
                self.change_phase(market, Phase::Auction, cx);
            }
            self.delay_end(market, phase, plus_seconds(self.time(), seconds), Some(price), cx);
            self.update_control(market, |state| state.extensions += 1);
        } else {
            self.change_phase(market, phase, cx);
        }
    }

    fn delay_end(&mut self, market: Slot, phase: Phase, until: Timestamp, price: Option<Price>, cx: &mut Context<'_>) {
        self.set_auction_timer(market, Some(until));
        self.update_control(market, |state| state.closes = phase == Phase::Closed);
        self.record_auction_kind(market, |kind| match phase {
            Phase::Closed => Some(AuctionKind::Closing),
            _ => kind.filter(|kind| *kind == AuctionKind::Opening),
        });
        let market = self.venue.markets[market].market.id;
        self.emit(EventBody::AuctionExtended(AuctionExtended { market, until, price, next_phase: phase }), cx);
    }

    /// Replaces the time at which the market's auction ends and continuous trading starts.
    pub(super) fn set_auction_timer(&mut self, market: Slot, at: Option<Timestamp>) {
        self.update_control(market, |state| (state.closes, state.random_end) = (false, None));
        self.touch(Table::Market, market);
        let record = &mut self.venue.markets[market].market;
        if let Some(deadline) = record.reopening() {
            self.deadlines.remove(&deadline);
        }
        record.reopens_at = at;
        self.deadlines.extend(record.reopening());
    }

    /// Applies `moved` to both end times of a timed auction: the latest possible end, and the actual end after the
    /// random delay.
    pub(crate) fn move_auction_timer(&mut self, id: MarketId, moved: impl Fn(Timestamp) -> Timestamp) {
        let market = self.venue.markets.slot(id).expect("markets are never removed");
        let before = self.venue.markets[market].control.state;
        self.set_auction_timer(market, self.venue.markets[market].market.reopens_at.map(&moved));
        self.update_control(market, |state| {
            *state = ControlState { random_end: before.random_end.map(moved), ..before }
        });
    }

    /// Sets and reports a market's phase, and does nothing to its orders.
    pub(super) fn set_phase(&mut self, market: Slot, phase: Phase, cx: &mut Context<'_>) {
        self.set_auction_timer(market, None);
        let record = &mut self.venue.markets[market].market;
        record.phase = phase;
        let market = record.id;
        self.emit(EventBody::MarketPhaseSet(SetMarketPhase { market, phase }), cx);
    }

    /// Moves a market to another phase now. If the market opens or closes after an auction, the collected orders trade.
    pub(super) fn change_phase(&mut self, market: Slot, phase: Phase, cx: &mut Context<'_>) {
        let entry = &self.venue.markets[market];
        let trades = entry.ends_auction(phase);
        let day_orders = match phase {
            Phase::Closed if self.has(Rule::ScheduledHalts) => Some(self.sequence()),
            _ => entry.control.state.closes.then_some(Sequence(0)),
        };
        self.set_phase(market, phase, cx);
        if trades || day_orders.is_some() {
            self.start_uncrossing(market, trades, day_orders, cx);
        } else if phase == Phase::Continuous && !self.venue.markets[market].market.is_uncrossing {
            self.start_continuous_trading(market, cx);
        }
        if matches!(phase, Phase::Continuous | Phase::Closed) {
            self.forget_auction(market);
        }
    }

    /// Clears the kind of the last auction, and resets the dynamic band to its normal width. A band breach doubles the
    /// width, and so does each extension.
    pub(super) fn forget_auction(&mut self, market: Slot) {
        self.update_control(market, |state| (state.auction, state.breached, state.extensions) = (None, false, 0));
    }

    /// Returns whether this is a day order that stays past its expiry time because its market has not finished closing.
    /// Such an order has no deadline: the close cancels it.
    pub(super) fn is_expiry_deferred(&self, order: &Order) -> bool {
        let is_closing = |entry: &MarketEntry| {
            let state = &entry.control.state;
            state.closes || state.uncrossing.is_some_and(|it| it.day_orders.is_some()) || self.is_delisted(order.market)
        };
        order.time_in_force == TimeInForce::Day
            && order.expires_at <= Some(self.time())
            && self.venue.markets.find(order.market).is_some_and(is_closing)
    }

    /// Removes the earliest deadline if it is the expiry of an order for which [`Self::is_expiry_deferred`] holds.
    /// Returns whether a deadline was removed.
    pub(crate) fn defer_expiry(&mut self) -> bool {
        let is_deferred = matches!(self.deadlines.first(), Some(Deadline { due: Due::Order(id), .. })
            if self.order(*id).is_some_and(|order| self.is_expiry_deferred(order)));
        is_deferred && self.deadlines.pop_first().is_some()
    }
}
