//! The trading day: its date, its opening and closing auctions, and the orders that depend on them.
//!
//! The ledger records these facts when they happen, so that a later change of the hours does not reinterpret them.
//! Below feature level 4 it records nothing.

use super::control::TradingDay;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::records::Order;
use crate::base::LedgerOf;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AuctionKind, Phase, Sequence, TimeInForce, Timestamp};

impl MarketEntry {
    /// Returns whether the current auction accepts an order with this time in force. Without a calendar, only the
    /// operator knows how an auction that the operator started will end, so that auction accepts both kinds.
    pub(super) fn auction_admits(&self, time_in_force: TimeInForce) -> bool {
        let wanted = match time_in_force {
            TimeInForce::AtTheOpen => AuctionKind::Opening,
            TimeInForce::AtTheClose => AuctionKind::Closing,
            _ => return true,
        };
        let is_undecided = self.control.calendar.is_none() && self.market.reopens_at.is_none();
        self.market.phase == Phase::Auction && self.control.state.auction.map_or(is_undecided, |kind| kind == wanted)
    }

    /// Returns whether an order must not trade in the auction that has led to the market's current phase.
    pub(super) fn is_for_other_auction(&self, order: &Order) -> bool {
        matches!(
            (order.time_in_force, self.market.phase),
            (TimeInForce::AtTheOpen, Phase::Closed) | (TimeInForce::AtTheClose, Phase::Continuous)
        )
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Changes the recorded kind of a market's auction.
    pub(super) fn record_auction_kind(
        &mut self,
        market: Slot,
        change: impl FnOnce(Option<AuctionKind>) -> Option<AuctionKind>,
    ) {
        if self.has(Rule::TradingDays) {
            self.update_control(market, |state| state.auction = change(state.auction));
        }
    }

    /// Records the kind of auction for the phase that is scheduled now. If a halt delays the opening auction past its
    /// scheduled end, the next auction is still the opening auction.
    pub(super) fn record_scheduled_auction(&mut self, market: Slot, phase: Phase) {
        let next = self.venue.schedule.of(self.venue.markets[market].market.id).next().map(|change| change.phase);
        self.record_auction_kind(market, |kind| match phase {
            Phase::Auction if next == Some(Phase::Closed) => Some(AuctionKind::Closing),
            Phase::Auction => Some(AuctionKind::Opening),
            Phase::Continuous | Phase::Halted => kind.filter(|kind| *kind == AuctionKind::Opening),
            Phase::Closed => kind,
        });
    }

    /// Records that an operator sets a phase. A halt does not start a trading day, but the phase that follows it can.
    pub(super) fn open_manually(&mut self, market: Slot, phase: Phase) {
        let entry = &self.venue.markets[market];
        let before = entry.market.phase;
        if before == Phase::Closed && phase != Phase::Closed && entry.control.calendar.is_some() {
            self.record_auction_kind(market, |_| Some(AuctionKind::Opening));
        }
        if matches!((before, phase), (Phase::Closed | Phase::Halted, Phase::Auction | Phase::Continuous)) {
            self.open_trading_day(market, self.time());
        }
    }

    /// Records the kinds of the auctions that are in progress when a ledger is raised to the level that records them.
    pub(crate) fn begin_trading_days(&mut self) {
        for market in 0..self.venue.markets.len() {
            let entry = &self.venue.markets[market];
            let next = self.venue.schedule.of(entry.market.id).next().filter(|_| entry.market.reopens_at.is_none());
            let kind = match next.map(|change| change.phase) {
                _ if entry.market.phase != Phase::Auction => None,
                _ if entry.control.state.closes => Some(AuctionKind::Closing),
                Some(Phase::Closed) => Some(AuctionKind::Closing),
                Some(Phase::Continuous) => Some(AuctionKind::Opening),
                _ => None,
            };
            self.record_auction_kind(market, |_| kind);
        }
    }

    /// Starts a new trading day if the market follows a calendar, and opens on a later trading date than before.
    pub(super) fn open_trading_day(&mut self, market: Slot, at: Timestamp) {
        let Some(calendar) = self.running_calendar(self.venue.markets[market].market.id) else { return };
        let (date, starts_at) = calendar.trading_date_at(at);
        let new = TradingDay { date, starts_at, opened_at: self.time(), after: self.sequence() };
        self.update_control(market, |state| state.day = state.day.filter(|day| day.date >= date).or(Some(new)));
    }

    /// Fits the current trading day to a market's new hours, before the market enters the phase that they give for now.
    /// `scheduled` is that phase, if the hours state it.
    pub(super) fn adjust_trading_day(&mut self, market: Slot, scheduled: Option<Phase>) {
        if !self.has(Rule::TradingDays) {
            return;
        }
        let entry = &self.venue.markets[market];
        let is_closed = entry.underlying_phase() == Phase::Closed;
        let today = self.running_calendar(entry.market.id).map(|calendar| calendar.trading_date_at(self.time()));
        let known_from_clock =
            |(date, starts_at)| TradingDay { date, starts_at, opened_at: starts_at, after: Sequence(0) };
        let day = match (today, entry.control.state.day) {
            (None, _) => None,
            // A day keeps its date, even if the new hours would give it another one.
            (Some(_), Some(day)) => Some(day),
            (Some(today), None) if !is_closed => Some(known_from_clock(today)),
            (Some(_), None) if entry.market.last_price.is_none() || scheduled != Some(Phase::Closed) => None,
            (Some(_), None) => {
                self.running_calendar(entry.market.id).and_then(|it| it.last_session(self.time())).map(known_from_clock)
            }
        };
        let close = self.venue.schedule.next_close(entry.market.id);
        self.update_control(market, |state| {
            state.had_days |= state.day.is_some() && day.is_none();
            state.day = day;
        });
        if let Some(close) = close {
            self.move_day_orders(market, close, scheduled == Some(Phase::Closed));
        }
    }

    /// Sets the expiry time of a market's day orders. Emits no events. If the hours say that the market is closed now,
    /// their next close may belong to another day, so only the orders of that day move.
    fn move_day_orders(&mut self, market: Slot, close: Timestamp, is_outside_hours: bool) {
        let id = self.venue.markets[market].market.id;
        let date_of = |end: Timestamp| Some(self.running_calendar(id)?.trading_date_at(Timestamp(end.0 - 1)).0);
        let date = date_of(close);
        let moves = |end: Timestamp| end != close && (!is_outside_hours || (date.is_some() && date_of(end) == date));
        let moved = self.venue.day_orders(id).filter(|order| order.expires_at.is_some_and(moves));
        let slots: Vec<Slot> =
            moved.map(|order| self.venue.orders.slot(order.id).expect("the order is open")).collect();
        for slot in slots {
            self.touch(Table::Order, slot);
            let entry = &mut self.venue.orders.entries[slot];
            if let Some(deadline) = entry.deadline() {
                self.deadlines.remove(&deadline);
            }
            entry.order.expires_at = Some(close);
            self.deadlines.extend(entry.deadline());
        }
    }
}
