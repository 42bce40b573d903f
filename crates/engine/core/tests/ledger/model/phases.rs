//! Models market phases: schedules, halts, suspensions, and the delays at the end of an auction.

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    AuctionRules, NewOrder, PhaseChange, SetAuctionRules, SetMarketPhase, SetTradingHours, SuspendMarket,
};
use counterfoil_core::digest::hash64;
use counterfoil_core::event::{AuctionCalled, AuctionExtended, AuctionRulesSet, EventBody};
use counterfoil_core::types::{AuctionKind, Day, MarketId, Phase, Price, TimeInForce, Timestamp};
use counterfoil_testkit::calendar::{date_at, outlook};

use super::{CancelReason, Due, Model, Order, VENUE_RULES, after};

/// The state of a market that its phase does not show.
#[derive(Debug, Clone, Copy, Default)]
pub struct Control {
    pub rules: AuctionRules,
    seed: u64,
    /// The announced end of the current auction.
    end: Option<AuctionEnd>,
    /// Whether a band breach started the current auction.
    pub is_breached: bool,
    /// The number of extensions of the current auction.
    pub extensions: u8,
    is_halted_by_schedule: bool,
    /// During a suspension, the phase that the market would have without it.
    resumes_in: Option<Phase>,
    /// The operator's reference price, until the next trade.
    pub reference: Option<Price>,
    /// The operator's last reference price, and the sequence of the event before it.
    pub last_reference: Option<(Price, u64)>,
    /// The last event of the last auction, from feature level 4.
    pub auction_ended_at: u64,
    /// The kind of the day's current or interrupted auction.
    auction: Option<AuctionKind>,
    /// The date of the trading day.
    pub date: Option<Day>,
    is_set_by_operator: bool,
}

#[derive(Debug, Clone, Copy)]
struct AuctionEnd {
    /// The phase after the auction.
    phase: Phase,
    until: Timestamp,
    /// The secret time of a random end, which is at most `until`.
    random: Option<Timestamp>,
}

/// The cause of a phase change.
#[derive(Clone, Copy, PartialEq)]
enum Cause {
    Operator,
    Timer(Timestamp),
    RandomEnd,
}

impl Model {
    pub(super) fn control(&self, market: MarketId) -> Control {
        self.controls.get(&market).copied().unwrap_or_default()
    }

    pub(super) fn control_mut(&mut self, market: MarketId) -> &mut Control {
        self.controls.entry(market).or_default()
    }

    pub(super) fn phase(&self, market: MarketId) -> Phase {
        self.market(market).expect("the market exists").1
    }

    /// Returns the phase that the market would have without its suspension and without the delays of its auction.
    fn intended_phase(&self, market: MarketId) -> Phase {
        let Control { resumes_in, end, .. } = self.control(market);
        resumes_in.or(end.map(|end| end.phase)).unwrap_or(self.phase(market))
    }

    /// Returns whether an operator has set another phase than the scheduled one.
    pub(super) fn is_overridden(&self, market: MarketId, scheduled: Phase) -> bool {
        self.control(market).is_set_by_operator && self.intended_phase(market) != scheduled
    }

    /// Returns the trading date at a time, if the market follows a calendar.
    fn trading_date(&self, market: MarketId, at: Timestamp) -> Option<Day> {
        self.trading_calendars.get(&market).filter(|it| !it.offsets.is_empty()).map(|calendar| date_at(calendar, at))
    }

    fn open_trading_day(&mut self, market: MarketId, at: Timestamp) {
        self.control_mut(market).date = self.trading_date(market, at).max(self.control(market).date);
    }

    fn is_halted_by_operator(&self, market: MarketId) -> bool {
        self.intended_phase(market) == Phase::Halted && !self.control(market).is_halted_by_schedule
    }

    pub(super) fn trades(&self, market: MarketId) -> bool {
        self.market(market).is_some_and(|(_, phase)| *phase == Phase::Continuous)
    }

    pub(super) fn check_not_suspended(&self, market: MarketId, rejections: &mut Vec<Rejection>) {
        rejections.extend(self.control(market).resumes_in.map(|_| Rejection::MarketSuspended));
    }

    pub(super) fn phase_rejection(&self, order: &NewOrder, phase: Phase, waits: bool) -> Option<Rejection> {
        let Control { auction, end, .. } = self.control(order.market);
        let is_any = auction.is_none() && end.is_none() && !self.trading_calendars.contains_key(&order.market);
        let fits = match (phase, order.time_in_force) {
            (Phase::Halted, _) => return Some(Rejection::MarketHalted),
            (Phase::Closed, _) => return Some(Rejection::MarketClosed),
            (Phase::Continuous, time_in_force) => !time_in_force.is_for_auction(),
            (Phase::Auction, TimeInForce::ImmediateOrCancel | TimeInForce::FillOrKill) => waits,
            (Phase::Auction, TimeInForce::GoodForAuction) => !waits,
            (Phase::Auction, TimeInForce::AtTheOpen) => !waits && (is_any || auction == Some(AuctionKind::Opening)),
            (Phase::Auction, TimeInForce::AtTheClose) => !waits && (is_any || auction == Some(AuctionKind::Closing)),
            (Phase::Auction, _) => true,
        };
        (!fits).then_some(Rejection::OrderNotForPhase)
    }

    fn set_auction_kind(&mut self, market: MarketId, kind: Option<AuctionKind>) {
        self.control_mut(market).auction = kind.filter(|_| self.level >= 4);
    }

    /// Records the kinds of the auctions that are in progress at the upgrade to feature level 4.
    pub fn note_auctions_in_progress(&mut self) {
        let in_auction = self.markets.iter().filter(|(_, phase)| *phase == Phase::Auction);
        for market in in_auction.map(|(terms, _)| terms.market).collect::<Vec<_>>() {
            let next = self.schedule.iter().find(|((of, _), _)| *of == market).map(|(_, phase)| *phase);
            let kind = match (self.control(market).end.map(|end| end.phase), next) {
                (Some(Phase::Closed), _) | (None, Some(Phase::Closed)) => Some(AuctionKind::Closing),
                (None, Some(Phase::Continuous)) => Some(AuctionKind::Opening),
                _ => None,
            };
            self.set_auction_kind(market, kind);
        }
    }

    /// Notes that the market's auction will lead to continuous trading, so that it is not the closing auction.
    fn rule_out_close(&mut self, market: MarketId) {
        self.control_mut(market).auction.take_if(|kind| *kind == AuctionKind::Closing);
    }

    fn note_scheduled_phase(&mut self, market: MarketId, phase: Phase) {
        let next = self.schedule.iter().find(|((of, _), _)| *of == market).map(|(_, phase)| *phase);
        match phase {
            Phase::Auction if next == Some(Phase::Closed) => self.set_auction_kind(market, Some(AuctionKind::Closing)),
            Phase::Auction => self.set_auction_kind(market, Some(AuctionKind::Opening)),
            Phase::Continuous | Phase::Halted => self.rule_out_close(market),
            Phase::Closed => {}
        }
    }

    /// Gives a market's day the date and the close of its new hours. `scheduled` is the phase that they have for now.
    pub(super) fn adjust_day(&mut self, market: MarketId, scheduled: Option<Phase>) {
        let (old, today) = (self.control(market).date, self.trading_date(market, self.time));
        self.control_mut(market).date = match today {
            Some(_) if self.intended_phase(market) == Phase::Closed => old,
            today => today.and(old.or(today)),
        };
        let Some(close) = self.scheduled_close(market).filter(|_| self.level >= 4) else { return };
        for index in 0..self.orders.len() {
            let order = &self.orders[index].new;
            let date_of = |end: Timestamp| self.trading_date(market, Timestamp(end.0 - 1));
            let is_same_day = date_of(close).is_some() && order.expires_at.and_then(date_of) == date_of(close);
            let is_day_order = (order.market, order.time_in_force) == (market, TimeInForce::Day);
            if is_day_order && (scheduled != Some(Phase::Closed) || is_same_day) {
                self.orders[index].new.expires_at = Some(close);
            }
        }
    }

    /// If the end of the closing auction is being delayed, returns the latest time at which the auction ends.
    pub(super) fn delayed_close(&self, market: MarketId) -> Option<Timestamp> {
        self.control(market).end.filter(|end| end.phase == Phase::Closed).map(|end| end.until)
    }

    pub(super) fn closing_time(&self, market: MarketId) -> Option<Timestamp> {
        self.delayed_close(market).or(self.scheduled_close(market))
    }

    fn scheduled_close(&self, market: MarketId) -> Option<Timestamp> {
        let closes = self.schedule.iter().filter(|((of, _), phase)| *of == market && **phase == Phase::Closed);
        closes.map(|((_, at), _)| *at).min()
    }

    /// Returns the order, with the market's closing time as its expiry if it is a day order.
    pub(super) fn dated(&self, new: &NewOrder) -> NewOrder {
        let mut new = new.clone();
        if new.time_in_force == TimeInForce::Day {
            new.expires_at = self.closing_time(new.market);
        }
        new
    }

    pub(super) fn phase_deadlines(&self) -> impl Iterator<Item = (Timestamp, Due)> {
        let ends = self.controls.iter().filter_map(|(market, control)| {
            let end = control.end?;
            Some(end.random.map_or((end.until, Due::Auction(*market)), |at| (at, Due::RandomEnd(*market))))
        });
        self.schedule.keys().map(|(market, at)| (*at, Due::Phase(*market))).chain(ends)
    }

    pub(super) fn set_schedule(&mut self, market: MarketId, changes: &[PhaseChange]) {
        self.trading_calendars.remove(&market);
        self.schedule.retain(|(of, _), _| *of != market);
        let future = changes.iter().filter(|change| change.at > self.time);
        self.schedule.extend(future.map(|change| ((market, change.at), change.phase)));
    }

    pub(super) fn set_hours(&mut self, set: &SetTradingHours) -> Vec<EventBody> {
        let current = set.changes.iter().rfind(|change| change.at <= self.time).map(|change| change.phase);
        self.apply_hours(set, current, true)
    }

    /// Applies new hours, which give the phase `scheduled` for now. The market enters it only if `enters` is set.
    pub(super) fn apply_hours(
        &mut self,
        set: &SetTradingHours,
        scheduled: Option<Phase>,
        enters: bool,
    ) -> Vec<EventBody> {
        let market = set.market;
        let mut events = vec![EventBody::TradingHoursSet(Box::new(set.clone()))];
        self.set_schedule(market, &set.changes);
        self.trading_calendars.extend(set.calendar.clone().map(|calendar| (market, calendar)));
        self.adjust_day(market, scheduled);
        let current = scheduled.filter(|_| enters);
        let is_auction = self.intended_phase(market) == Phase::Auction && !self.control(market).is_set_by_operator;
        let noted = scheduled.filter(|phase| enters || (is_auction && *phase == Phase::Auction));
        noted.into_iter().for_each(|phase| self.note_scheduled_phase(market, phase));
        if let Some(phase) =
            current.filter(|it| *it != self.intended_phase(market) && !self.is_halted_by_operator(market))
        {
            self.follow_schedule(market, phase, self.time, &mut events);
        }
        events
    }

    pub(super) fn set_auction_rules(&mut self, set: &SetAuctionRules) -> EventBody {
        let SetAuctionRules { market, rules, seed } = *set;
        *self.control_mut(market) = Control { rules, seed, ..self.control(market) };
        EventBody::AuctionRulesSet(AuctionRulesSet { market, rules })
    }

    pub(super) fn set_phase_manually(&mut self, set: &SetMarketPhase) -> Vec<EventBody> {
        let mut events = Vec::new();
        self.control_mut(set.market).is_halted_by_schedule = false;
        let opens = self.phase(set.market) == Phase::Closed && set.phase != Phase::Closed;
        self.control_mut(set.market).is_set_by_operator = self.level >= 4;
        if matches!(
            (self.phase(set.market), set.phase),
            (Phase::Closed | Phase::Halted, Phase::Auction | Phase::Continuous)
        ) {
            self.open_trading_day(set.market, self.time);
        }
        if opens && self.trading_calendars.contains_key(&set.market) {
            self.set_auction_kind(set.market, Some(AuctionKind::Opening));
        }
        self.request_phase(set.market, set.phase, Cause::Operator, &mut events);
        events
    }

    pub(super) fn suspend(&mut self, suspend: &SuspendMarket) -> Vec<EventBody> {
        let (market, mut events) = (suspend.market, vec![EventBody::MarketSuspended(suspend.clone())]);
        let phase = self.intended_phase(market);
        let before = std::mem::replace(&mut self.control_mut(market).resumes_in, suspend.suspended.then_some(phase));
        match (before, suspend.suspended) {
            (None, true) => self.change_phase(market, Phase::Halted, &mut events),
            (Some(_), false) => self.request_phase(market, phase, Cause::Operator, &mut events),
            _ => {}
        }
        events
    }

    pub(super) fn close_permanently(&mut self, market: MarketId, events: &mut Vec<EventBody>) {
        self.set_schedule(market, &[]);
        let Control { reference, last_reference, .. } = self.controls.remove(&market).unwrap_or_default();
        if self.level >= 4 {
            *self.control_mut(market) = Control { reference, last_reference, ..Control::default() };
        }
        self.set_phase(market, Phase::Closed, events);
    }

    pub(super) fn change_as_scheduled(&mut self, market: MarketId, at: Timestamp, events: &mut Vec<EventBody>) {
        // A delayed close completes before the next change.
        if self.delayed_close(market).is_some() {
            return self.change_phase(market, Phase::Closed, events);
        }
        let phase = self.schedule.remove(&(market, at)).expect("the phase change is scheduled");
        self.extend_schedule(market, at);
        let running = self.trading_calendars.get(&market).filter(|it| !it.offsets.is_empty());
        let is_in_session = running.is_some_and(|it| outlook(it, Timestamp(at.0 - 1)).0 != Phase::Closed);
        let is_closed = self.control(market).is_set_by_operator && self.intended_phase(market) == Phase::Closed;
        if is_closed && is_in_session && phase != Phase::Closed {
            return self.set_phase(market, self.phase(market), events);
        }
        self.follow_schedule(market, phase, at, events);
    }

    fn follow_schedule(&mut self, market: MarketId, mut phase: Phase, at: Timestamp, events: &mut Vec<EventBody>) {
        self.note_scheduled_phase(market, phase);
        let running = self.trading_calendars.get(&market).filter(|it| !it.offsets.is_empty());
        let opens = running.is_some_and(|it| outlook(it, Timestamp(at.0 - 1)).0 == Phase::Closed);
        if phase != Phase::Closed && (opens || self.intended_phase(market) == Phase::Closed) {
            self.open_trading_day(market, at);
        }
        // The schedule can end an operator's halt only by closing the market.
        if self.is_halted_by_operator(market) && phase != Phase::Closed {
            phase = Phase::Halted;
        } else {
            self.control_mut(market).is_halted_by_schedule = phase == Phase::Halted && self.level >= VENUE_RULES;
            self.control_mut(market).is_set_by_operator = false;
        }
        if self.control(market).resumes_in.is_none() {
            return self.request_phase(market, phase, Cause::Timer(at), events);
        }
        self.control_mut(market).resumes_in = Some(phase);
        self.set_phase(market, Phase::Halted, events);
        if phase == Phase::Closed {
            self.end_orders_of_phase(market, Timestamp(u64::MAX), events);
            self.forget_auction(market);
        }
    }

    pub(super) fn end_timed_auction(&mut self, market: MarketId, events: &mut Vec<EventBody>) {
        let end = self.control(market).end.expect("the auction has an end");
        self.request_phase(market, end.phase, end.random.map_or(Cause::Timer(end.until), |_| Cause::RandomEnd), events);
    }

    /// Starts the auction that follows a band breach.
    pub(super) fn call_auction(&mut self, market: MarketId, seconds: u32, events: &mut Vec<EventBody>) {
        self.set_phase(market, Phase::Auction, events);
        let until = after(self.time, seconds);
        self.control_mut(market).end = Some(AuctionEnd { phase: Phase::Continuous, until, random: None });
        self.control_mut(market).is_breached = self.level >= VENUE_RULES;
        events.push(EventBody::AuctionCalled(AuctionCalled { market, until }));
    }

    /// Returns whether the collected orders trade if the market moves to this phase.
    fn ends_auction(&self, market: MarketId, phase: Phase) -> bool {
        let is_for_auction = |it: &Order| it.new.market == market && it.new.time_in_force.is_for_auction();
        let is_auction = self.phase(market) == Phase::Auction;
        match phase {
            Phase::Continuous => is_auction || self.is_crossed(market) || self.orders.iter().any(is_for_auction),
            Phase::Closed => is_auction,
            Phase::Halted | Phase::Auction => false,
        }
    }

    /// Changes the phase, unless the random end or an extension delays the end of an auction.
    fn request_phase(&mut self, market: MarketId, phase: Phase, cause: Cause, events: &mut Vec<EventBody>) {
        let Control { rules, seed, end, extensions, .. } = self.control(market);
        let insists = cause == Cause::Operator && end.is_some() && extensions > 0;
        let cancels_close = self.delayed_close(market).is_some() && phase != Phase::Closed;
        if self.level < VENUE_RULES || insists || cancels_close || !self.ends_auction(market, phase) {
            return self.change_phase(market, phase, events);
        }
        let is_auction = self.phase(market) == Phase::Auction;
        let breach_seconds = self.bands.get(&market).map_or(0, |bands| bands.auction_seconds);
        let seconds = if rules.extension_seconds > 0 { rules.extension_seconds } else { breach_seconds };
        let outside = self.unbounded_price(market).filter(|price| !self.price_range(market).contains(price));
        let (until, random, price) = match cause {
            Cause::Timer(nominal) if is_auction && rules.random_end_seconds > 0 => {
                let input = [&seed.to_le_bytes()[..], &market.0.to_le_bytes(), &nominal.0.to_le_bytes()].concat();
                let millis = 1 + hash64(&input) % (u64::from(rules.random_end_seconds) * 1_000);
                (after(nominal, rules.random_end_seconds), Some(Timestamp(nominal.0 + millis * 1_000_000)), None)
            }
            _ if outside.is_some() && seconds > 0 && extensions < rules.extensions_max => {
                if !is_auction {
                    self.set_phase(market, Phase::Auction, events);
                }
                self.control_mut(market).extensions += 1;
                (after(self.time, seconds), None, outside)
            }
            _ => return self.change_phase(market, phase, events),
        };
        self.control_mut(market).end = Some(AuctionEnd { phase, until, random });
        match phase {
            Phase::Closed => self.set_auction_kind(market, Some(AuctionKind::Closing)),
            _ => self.rule_out_close(market),
        }
        events.push(EventBody::AuctionExtended(AuctionExtended { market, until, price, next_phase: phase }));
    }

    fn set_phase(&mut self, market: MarketId, phase: Phase, events: &mut Vec<EventBody>) {
        self.control_mut(market).end = None;
        self.markets.iter_mut().find(|(terms, _)| terms.market == market).expect("checked").1 = phase;
        events.push(EventBody::MarketPhaseSet(SetMarketPhase { market, phase }));
    }

    fn change_phase(&mut self, market: MarketId, phase: Phase, events: &mut Vec<EventBody>) {
        let (trades, was_closing) = (self.ends_auction(market, phase), self.delayed_close(market).is_some());
        self.set_phase(market, phase, events);
        if trades {
            let other = if phase == Phase::Closed { TimeInForce::AtTheOpen } else { TimeInForce::AtTheClose };
            let is_misplaced = |it: &Order| (it.new.market, it.new.time_in_force) == (market, other);
            self.cancel_all(is_misplaced, CancelReason::NotFilled, events);
            self.uncross(market, events);
        }
        if phase == Phase::Closed && self.level >= VENUE_RULES {
            self.end_orders_of_phase(market, Timestamp(u64::MAX), events);
        } else if was_closing {
            self.end_orders_of_phase(market, self.time, events);
        } else if trades {
            self.end_orders_of_phase(market, Timestamp(0), events);
        }
        if matches!(phase, Phase::Continuous | Phase::Closed) {
            self.forget_auction(market);
        }
        if phase == Phase::Continuous && self.level >= VENUE_RULES {
            self.recheck_stops(market, events);
        }
    }

    /// Cancels the orders that are valid for one auction, and then the day orders that expire by `day_end`.
    fn end_orders_of_phase(&mut self, market: MarketId, day_end: Timestamp, events: &mut Vec<EventBody>) {
        let is = |order: &Order, time_in_force| order.new.market == market && order.new.time_in_force == time_in_force;
        let is_for_auction = |it: &Order| it.new.market == market && it.new.time_in_force.is_for_auction();
        self.cancel_all(is_for_auction, CancelReason::NotFilled, events);
        self.cancel_all(
            |it| is(it, TimeInForce::Day) && it.new.expires_at <= Some(day_end),
            CancelReason::Expired,
            events,
        );
    }

    fn forget_auction(&mut self, market: MarketId) {
        *self.control_mut(market) =
            Control { auction: None, is_breached: false, extensions: 0, ..self.control(market) };
    }
}
