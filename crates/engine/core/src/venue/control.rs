//! The operator's controls of a market and the progress of its auction: their storage, queries and invariants.
//!
//! The market's own record has no space for them, so they are stored as pieces. A market in which every control has its
//! default stores nothing, which is always the case below feature level 3.

use std::collections::BTreeSet;

use super::Venue;
use super::hooks::VenueHooks;
use crate::base::{BrokenInvariant, ControlKey, Deadline, Due, LedgerOf, PieceKey, ensure};
use crate::codec::{Decode, record};
use crate::command::{AuctionRules, TradingCalendar};
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{AuctionKind, Day, MarketId, Phase, Price, Sequence, Timestamp};

pub(super) use crate::types::PhaseSetter;

/// The markets that have a [`PeakSearch`].
#[derive(Debug, Default)]
pub struct PeakSearches {
    pub(super) markets: BTreeSet<MarketId>,
    /// The number of events that the searches have read during the current proposal.
    pub(super) events_read: u64,
}

impl PeakSearches {
    fn note(&mut self, market: MarketId, search: Option<PeakSearch>) {
        if search.is_some() {
            self.markets.insert(market);
        } else {
            self.markets.remove(&market);
        }
    }

    /// Returns whether any search is unfinished.
    pub fn are_in_progress(&self) -> bool {
        !self.markets.is_empty()
    }
}

/// The controls of one market.
#[derive(Debug, Default)]
pub struct MarketControl {
    /// All controls except the calendar. Change them only through [`LedgerOf::update_control`].
    pub(super) state: ControlState,
    /// The trading calendar. It is stored separately from `state`, because it is large and rarely changes.
    pub(super) calendar: Option<TradingCalendar>,
}

record! {
    /// The controls of a market, except its calendar.
    #[derive(Copy, Default)]
    pub struct ControlState {
        /// The reference price that results from an operator's command. The next trade clears it.
        pub reference: Option<Price>,
        /// The operator's last reference price, which applies again if all later trades are cancelled.
        pub last_reference: Option<Price>,
        /// The event that set `last_reference`.
        pub reference_set_at: Sequence,
        /// The rules for the end of auctions.
        pub rules: AuctionRules,
        /// The secret seed from which the random delays of auction ends are derived.
        pub seed: u64,
        /// Whether a band breach started the current auction.
        pub breached: bool,
        /// The number of extensions of the current auction.
        pub extensions: u8,
        /// Whether the market closes, instead of trading continuously, when its timed auction ends.
        pub closes: bool,
        /// The actual end time of an auction that is in its random delay. `Market::reopens_at` has the latest possible
        /// end.
        pub random_end: Option<Timestamp>,
        /// Whether the schedule started the current halt.
        pub scheduled_halt: bool,
        /// While the market is suspended, the phase in which it resumes.
        pub resumes_in: Option<Phase>,
        /// The work that remains while `Market::is_uncrossing` is set.
        pub uncrossing: Option<Uncrossing>,
    }
    optional {
        /// The last event of the last auction, whose reference price centres the static band.
        1 => pub auction_ended_at: Sequence,
        /// The search for the peaks of trailing stops, while it is in progress.
        2 => pub peak_search: Option<PeakSearch>,
        /// The opening or closing auction, from its start until the market trades continuously or closes.
        3 => pub auction: Option<AuctionKind>,
        /// The current or last trading day of a market that follows a calendar.
        4 => pub day: Option<TradingDay>,
        /// Who last set the phase, apart from suspensions and price bands.
        5 => pub phase_set_by: Option<PhaseSetter>,
        /// Whether the market had trading days before its calendar was removed.
        6 => pub had_days: bool,
    }
}

record! {
    /// A search of a market's trades, newest first, that restores the peaks of its trailing stops.
    #[derive(Copy)]
    pub struct PeakSearch {
        /// The search concerns the stops that started to trail at or after this event.
        pub from: Sequence,
        /// The trades before this event have not been read yet.
        pub before: Sequence,
    }
}

record! {
    /// A trading day. It lasts until the market opens on another trading date.
    #[derive(Copy)]
    pub struct TradingDay {
        /// The trading date.
        pub date: Day,
        /// The start of the date: local midnight, or the start of a session that begins on the evening before.
        pub starts_at: Timestamp,
        /// The time from which trades belong to the day.
        pub opened_at: Timestamp,
        /// The trades up to this event belong to an earlier day, even if they have the time `opened_at`.
        pub after: Sequence,
    }
}

record! {
    /// The end of an auction or of a trading day, which can require more than one record.
    #[derive(Copy)]
    pub struct Uncrossing {
        /// The lowest and highest price at which the collected orders may trade. `None` if they do not trade.
        pub collar: Option<Collar>,
        /// The auction price.
        pub price: Option<Price>,
        /// If set, a day order expires if it was entered at or before this sequence, or has reached its expiry time.
        pub day_orders: Option<Sequence>,
    }
}

record! {
    /// The price range that the bands allow when an auction ends. It is stored at that moment, because the auction's
    /// own trades move the bands.
    #[derive(Copy)]
    pub struct Collar {
        /// The lowest price.
        pub lowest: Price,
        /// The highest price.
        pub highest: Price,
    }
}

impl ControlState {
    pub(super) fn random_end_deadline(&self, market: MarketId) -> Option<Deadline> {
        self.random_end.map(|at| Deadline { at, due: Due::RandomEnd(market) })
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    pub(crate) fn auction_seed(&self, market: MarketId) -> u64 {
        self.venue.markets.find(market).map_or(0, |entry| entry.control.state.seed)
    }

    /// Returns the rules for the end of a market's auctions.
    #[must_use]
    pub fn auction_rules(&self, market: MarketId) -> AuctionRules {
        self.venue.markets.find(market).map(|entry| entry.control.state.rules).unwrap_or_default()
    }

    /// Returns a market's trading hours.
    #[must_use]
    pub fn calendar_of(&self, market: MarketId) -> Option<&TradingCalendar> {
        self.venue.markets.find(market)?.control.calendar.as_ref()
    }

    /// Returns the kind of a market's current auction, if it is the opening or the closing auction.
    #[must_use]
    pub fn auction_kind(&self, market: MarketId) -> Option<AuctionKind> {
        self.venue.markets.find(market).filter(|entry| entry.market.phase == Phase::Auction)?.control.state.auction
    }

    /// Returns the current or last trading day of a market that follows a calendar.
    #[must_use]
    pub fn trading_day(&self, market: MarketId) -> Option<TradingDay> {
        self.venue.markets.find(market)?.control.state.day
    }

    /// Returns whether any of a market's trades can have a trading date.
    #[must_use]
    pub fn has_trading_dates(&self, market: MarketId) -> bool {
        self.venue.markets.find(market).is_some_and(|it| it.control.state.day.is_some() || it.control.state.had_days)
    }

    /// Returns the cause of a market's phase, or `None` if the phase has not changed since the market's creation or since
    /// feature level 4.
    #[must_use]
    pub fn phase_set_by(&self, market: MarketId) -> Option<PhaseSetter> {
        let entry = self.venue.markets.find(market)?;
        match entry.control.state {
            ControlState { resumes_in: Some(_), .. } => Some(PhaseSetter::Operator),
            _ if self.is_delisted(market) => Some(PhaseSetter::Operator),
            ControlState { breached: true, closes: false, .. } if entry.market.reopens_at.is_some() => {
                Some(PhaseSetter::PriceBand)
            }
            state => state.phase_set_by,
        }
    }

    /// Changes a market's controls, and stores them if they differ.
    #[cold]
    pub(super) fn update_control(&mut self, market: Slot, change: impl FnOnce(&mut ControlState)) {
        let entry = &mut self.venue.markets[market];
        let (id, before) = (entry.market.id, entry.control.state);
        change(&mut entry.control.state);
        let state = entry.control.state;
        if state == before {
            return;
        }
        if let Some(deadline) = before.random_end_deadline(id) {
            self.deadlines.remove(&deadline);
        }
        self.deadlines.extend(state.random_end_deadline(id));
        self.venue.peak_searches.note(id, state.peak_search);
        let stored = (state != ControlState::default()).then_some(&state);
        self.put_pieces(PieceKey::Control(ControlKey::State(id)), stored);
    }

    pub(super) fn set_trading_calendar(&mut self, market: Slot, calendar: Option<&TradingCalendar>) {
        let entry = &mut self.venue.markets[market];
        entry.control.calendar = calendar.cloned();
        let key = ControlKey::Calendar(entry.market.id);
        self.put_pieces(PieceKey::Control(key), calendar);
    }

    /// Restores a stored part of a market's controls. The markets must have been restored.
    pub(crate) fn restore_control_piece(&mut self, key: ControlKey, bytes: &[u8]) -> Result<(), String> {
        let (ControlKey::State(id) | ControlKey::Calendar(id)) = key;
        let slot = self.venue.markets.slot(id).ok_or("unknown market")?;
        let control = &mut self.venue.markets[slot].control;
        let decoded = match key {
            ControlKey::State(_) => ControlState::from_bytes(bytes).map(|state| control.state = state),
            ControlKey::Calendar(_) => TradingCalendar::from_bytes(bytes).map(|it| control.calendar = Some(it)),
        };
        self.deadlines.extend(control.state.random_end_deadline(id));
        self.venue.peak_searches.note(id, control.state.peak_search);
        decoded.map_err(|error| error.to_string())
    }
}

impl Venue {
    /// Returns the slot of a market. Rejects a market that is unknown or delisted, or whose amendment still has orders
    /// to cancel.
    pub(super) fn controlled_market(&self, id: MarketId) -> Result<Slot, Rejection> {
        let slot = self.markets.slot(id).ok_or(Rejection::UnknownMarket)?;
        self.markets[slot].check_listed().map(|()| slot)
    }

    /// Returns a deadline for the actual end time of each auction that is in its random delay.
    pub(super) fn random_end_deadlines(&self) -> impl Iterator<Item = Deadline> {
        self.markets.iter().filter_map(|entry| entry.control.state.random_end_deadline(entry.market.id))
    }

    /// Checks that the controls of each market agree with its phase.
    pub(crate) fn check_market_controls(&self) -> Result<(), BrokenInvariant> {
        for (slot, entry) in (0..).zip(self.markets.iter()) {
            let (market, state) = (&entry.market, &entry.control.state);
            let is_halted = market.phase == Phase::Halted;
            ensure!(is_halted || state.resumes_in.is_none(), Market, slot, "suspended market is not halted");
            ensure!(is_halted || !state.scheduled_halt, Market, slot, "has a scheduled halt but is not halted");
            let is_timed = market.reopens_at.is_some();
            ensure!(
                !is_timed || market.phase == Phase::Auction,
                Market,
                slot,
                "has an auction end time but is not in an auction"
            );
            ensure!(is_timed || !state.closes, Market, slot, "has a postponed close but no auction end time");
            ensure!(state.random_end <= market.reopens_at, Market, slot, "random end is after the latest end");
            ensure!(state.extensions <= AuctionRules::EXTENSIONS_MAX, Market, slot, "too many auction extensions");
            ensure!(market.is_uncrossing || state.uncrossing.is_none(), Market, slot, "unexpected uncrossing state");
        }
        Ok(())
    }

    /// Returns whether work did not fit in an earlier record. Such work is due immediately.
    pub(crate) fn has_unfinished_trading(&self) -> bool {
        self.has_reached_stops()
            || !self.uncrossing.is_empty()
            || self.has_bulk_cancellation()
            || self.peak_searches.are_in_progress()
    }
}
