//! The effective date of a record with trades: the trading date, where that is not the UTC day.

use super::hooks::VenueHooks;
use crate::base::{Context, LedgerOf};
use crate::event::{EventBody, SettledTrade};
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::Day;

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

    /// A market keeps its trading date while it is closed. A trade that does not come from the book, and a revision,
    /// therefore take only a later date from it. A closed period never gets a trade.
    #[cold]
    fn trade_date(&self, cx: &Context<'_>) -> Option<Day> {
        let today = Day::of(self.time());
        let outside_book = |trade: &SettledTrade| {
            let day = self.venue.markets.find(trade.terms.market).expect("markets are never removed").control.state.day;
            day.map(|day| day.date.max(today))
        };
        let date_of = |body: &EventBody| match body {
            EventBody::Trade(trade) => trade.trading_date,
            EventBody::TradeSettled(trade) => outside_book(trade),
            EventBody::TradeCancelled(cancelled) => outside_book(&cancelled.trade),
            _ => None,
        };
        let latest = cx.effects.last_record()?.bodies().filter_map(date_of).max()?;
        let date = self.closed_through().map_or(latest, |closed| latest.max(Day(closed.0 + 1)));
        (date != today && self.has(Rule::TradesDated)).then_some(date)
    }
}
