//! The effective date of a record with trades: the trading date, where that is not the UTC day.

use super::hooks::VenueHooks;
use crate::base::{Context, LedgerOf};
use crate::event::{EventBody, SettledTrade};
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{Day, Phase};

/// Returns the date of a trade. No time zone is two days behind UTC, so such a trading date is left over from a calendar
/// that has ended.
fn dated(trading_date: Option<Day>, today: Day) -> Day {
    trading_date.filter(|date| date.0 >= today.0 - 1).unwrap_or(today)
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Notes that the current record settles or cancels a trade in this market.
    #[inline]
    pub(super) fn note_trade_date(&mut self, market: Slot) {
        if let Some(day) = self.venue.markets[market].control.state.day {
            self.venue.may_have_dated_trade |= day.date != Day::of(self.time());
        }
    }

    /// Returns the effective date that its trades give the current record, unless that is the UTC day. Call it once.
    #[inline]
    pub(crate) fn take_trade_date(&mut self, cx: &Context<'_>) -> Option<Day> {
        if std::mem::take(&mut self.venue.may_have_dated_trade) { self.trade_date(cx) } else { None }
    }

    /// Returns whether a trade in this market would have another date than a trade that the current record has.
    pub(super) fn has_trade_of_other_date(&self, market: Slot, cx: &Context<'_>) -> bool {
        let today = Day::of(self.time());
        let date = dated(self.venue.markets[market].control.state.day.map(|day| day.date), today);
        let is_other = |body: &EventBody| matches!(body, EventBody::Trade(it) if dated(it.trading_date, today) != date);
        cx.effects.last_record().is_some_and(|record| record.bodies().any(is_other))
    }

    /// A market keeps its trading date while it is closed. A trade that does not come from the book, and a revision,
    /// then take only a later date from it. A closed period never gets a trade.
    #[cold]
    fn trade_date(&self, cx: &Context<'_>) -> Option<Day> {
        let today = Day::of(self.time());
        let outside_book = |trade: &SettledTrade| {
            let entry = self.venue.markets.find(trade.terms.market).expect("markets are never removed");
            let is_open = matches!(entry.market.phase, Phase::Continuous | Phase::Auction);
            entry.control.state.day.map(|day| if is_open { day.date } else { day.date.max(today) })
        };
        let date_of = |body: &EventBody| match body {
            EventBody::Trade(trade) => trade.trading_date,
            EventBody::TradeSettled(trade) => outside_book(trade),
            EventBody::TradeCancelled(cancelled) => outside_book(&cancelled.trade),
            _ => None,
        };
        let traded = dated(cx.effects.last_record()?.bodies().find_map(date_of), today);
        let date = self.closed_through().map_or(traded, |closed| traded.max(Day(closed.0 + 1)));
        (date != today && self.has(Rule::TradesDated)).then_some(date)
    }
}
