//! Candles: a market's trades aggregated by time interval, merged from one-minute candles.

use std::collections::BTreeMap;
use std::ops::Range;

use super::minutes::{Minutes, append};
use super::trading_dates::{self, DAYS_APART_MAX};
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::paging::{Cursor, PageQuery};
use counterfoil_core::types::{MarketId, Sequence, Timestamp};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;
use counterfoil_store::candles::Candle;
use counterfoil_store::index::HistoryKey;

/// A second, in nanoseconds.
const SECOND: u64 = 1_000_000_000;
/// The end of an unbounded period.
const NEVER: Timestamp = Timestamp(u64::MAX);

/// The length of a candle, in nanoseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Interval(u64);

impl Interval {
    /// One minute.
    pub const MINUTE: Self = Self(60 * SECOND);
    /// One hour.
    pub const HOUR: Self = Self(60 * Self::MINUTE.0);
    /// One day.
    pub const DAY: Self = Self(24 * 60 * Self::MINUTE.0);
    const WEEK: Self = Self(7 * Self::DAY.0);
    /// The time from the previous Monday to the Unix epoch, which was a Thursday.
    const MONDAY_TO_EPOCH: u64 = 3 * Self::DAY.0;

    /// Validates a requested interval. The default is one minute.
    pub fn of(seconds: u32, field: &str) -> Result<Self, Invalid> {
        let interval = if seconds == 0 { Self::MINUTE } else { Self(u64::from(seconds) * SECOND) };
        let divides_day = interval.0.is_multiple_of(Self::MINUTE.0) && Self::DAY.0.is_multiple_of(interval.0);
        let message = "must be a multiple of 60 seconds that divides a day evenly, or 604800 (one week)";
        let is_valid = divides_day || interval == Self::WEEK;
        if is_valid { Ok(interval) } else { Err(Invalid::new(field, Reason::OutOfRange, message)) }
    }

    const fn elapsed_at(self, time: Timestamp) -> u64 {
        (time.0 % self.0 + Self::MONDAY_TO_EPOCH) % self.0
    }

    /// Returns the start of the interval that contains `time`.
    pub const fn begin_of(self, time: Timestamp) -> Timestamp {
        Timestamp(time.0.saturating_sub(self.elapsed_at(time)))
    }

    /// Returns the start of the next interval.
    pub const fn end_of(self, time: Timestamp) -> Timestamp {
        Timestamp(time.0.saturating_add(self.0 - self.elapsed_at(time)))
    }

    /// Returns the time that is one interval before `time`.
    pub const fn before(self, time: Timestamp) -> Timestamp {
        Timestamp(time.0.saturating_sub(self.0))
    }
}

/// Converts a candle to its protobuf message.
pub fn to_wire(candle: &Candle) -> pb::Candle {
    pb::Candle {
        time: candle.time.0,
        open: candle.open.0,
        high: candle.high.0,
        low: candle.low.0,
        close: candle.close.0,
        quantity: u64::try_from(candle.quantity).unwrap_or(u64::MAX),
        notional: candle.notional,
        trades: candle.trades,
        last_trade_id: candle.last.0,
        average_price: candle.average_price().0,
    }
}

/// Merges the minutes from `start` on into one candle.
pub fn merged_from(minutes: &[Candle], start: Timestamp) -> Option<Candle> {
    merged(minutes.iter().filter(|minute| minute.time >= start), start)
}

/// Merges consecutive candles into one that starts at `start`.
pub fn merged<'a>(candles: impl Iterator<Item = &'a Candle>, start: Timestamp) -> Option<Candle> {
    candles.map(|minute| minute.starting_at(start)).reduce(|mut candle, minute| {
        candle.absorb(&minute);
        candle
    })
}

/// A query for candles.
#[derive(Debug, Clone, Copy)]
pub struct CandleQuery {
    market: MarketId,
    interval: Interval,
    /// The range of start times, `from..until`. Both are starts of intervals.
    from: Timestamp,
    until: Timestamp,
    /// The market has no trade before this event.
    first: Sequence,
    last: Sequence,
    /// Whether the candles cover trading dates, instead of UTC dates.
    by_trading_date: bool,
}

impl CandleQuery {
    /// Creates a query for a market's candles that start in `from..until`, covering at least the trades up to event
    /// `last`.
    pub fn new(
        market: MarketId,
        interval: Interval,
        (from, until): (Timestamp, Option<Timestamp>),
        last: Sequence,
    ) -> Self {
        let next = |time| if interval.begin_of(time) == time { time } else { interval.end_of(time) };
        Self {
            market,
            interval,
            from: next(from),
            until: until.map_or(NEVER, next),
            first: Sequence(1),
            last,
            by_trading_date: false,
        }
    }

    /// Makes days and weeks consist of trading dates, if the market has them.
    pub fn with_trading_dates(self, has_dates: bool) -> Self {
        Self { by_trading_date: has_dates && self.interval >= Interval::DAY, ..self }
    }

    /// Returns the start of the candle that has a trade.
    pub fn candle_of(&self, reading: &HistoryReader, trade: Sequence, time: Timestamp) -> Result<Timestamp, ReadFault> {
        let time =
            if self.by_trading_date { trading_dates::date_of(&mut EventReader::new(reading), trade)? } else { time };
        Ok(self.interval.begin_of(time))
    }

    /// Returns the times of the trades that the candles of a period can have.
    fn trade_times(&self, period: &Range<Timestamp>) -> Range<Timestamp> {
        let margin =
            if self.by_trading_date && !period.is_empty() { u64::from(DAYS_APART_MAX) * Interval::DAY.0 } else { 0 };
        Timestamp(period.start.0.saturating_sub(margin))..Timestamp(period.end.0.saturating_add(margin))
    }

    /// Returns a time in the first step of a period that can have a candle, or in the last if `descending`.
    fn next_candle(
        &self,
        reading: &HistoryReader,
        period: &Range<Timestamp>,
        descending: bool,
    ) -> Result<Option<Timestamp>, ReadFault> {
        let trade = self.next_trade(reading, &self.trade_times(period), descending)?;
        Ok(trade.map(|at| {
            // The margin is symmetric, so these are also the candles that can have the trade.
            let candles = self.trade_times(&(at..Timestamp(at.0.saturating_add(1))));
            let time = if descending { Timestamp(candles.end.0 - 1) } else { candles.start };
            time.clamp(period.start, Timestamp(period.end.0 - 1))
        }))
    }

    /// Limits the query to the events from `first`, for a market that has no earlier trades.
    pub const fn since(self, first: Sequence) -> Self {
        Self { first, ..self }
    }

    /// Returns a page of candles. A short page may still have a next page. The cursor's key is a time in seconds: the
    /// start of the next page, or the exclusive end of the next page in descending order.
    pub fn page(
        &self,
        minutes: &Minutes,
        reading: &HistoryReader,
        page: &PageQuery,
    ) -> Result<(Vec<Candle>, String), ReadFault> {
        let token = |time: Timestamp| page.token(Cursor::at(time.0.div_ceil(SECOND)));
        let mut left = self.from..self.until;
        if let Some(after) = page.after {
            let bound = if page.descending { &mut left.end } else { &mut left.start };
            *bound = Timestamp(after.key.saturating_mul(SECOND)).max(self.from).min(self.until);
        }
        // Each step reads whole candles and whole days.
        let step = self.interval.max(Interval::DAY);
        let mut candles = Vec::new();
        loop {
            let read_next = || -> Result<_, ReadFault> {
                let days =
                    self.next_candle(reading, &left, page.descending)?.map(|at| step.begin_of(at)..step.end_of(at));
                days.map(|days| Ok((self.read_days(minutes, reading, days.clone())?, days))).transpose()
            };
            let next = match read_next() {
                Err(fault) if reading.tolerates(&fault) && !candles.is_empty() => {
                    return Ok((candles, token(if page.descending { left.end } else { left.start })));
                }
                next => next?,
            };
            let Some(((mut found, is_whole), days)) = next else { break };
            // If the days were only partly read, their last candle is incomplete and later candles are unknown.
            let cut = (!is_whole).then(|| found.pop().map_or(days.start, |candle| candle.time));
            found.retain(|candle| left.contains(&candle.time));
            if let Some(cut) = cut.filter(|cut| *cut < left.end) {
                if page.descending {
                    return Ok((candles, token(left.end)));
                }
                candles.append(&mut found);
                let end = candles.get(page.size).map_or(cut.max(left.start), |candle| candle.time);
                candles.truncate(page.size);
                return Ok((candles, token(end)));
            }
            if page.descending {
                found.reverse();
                left.end = days.start;
            } else {
                left.start = days.end;
            }
            candles.append(&mut found);
            if candles.len() > page.size {
                let end = candles[if page.descending { page.size - 1 } else { page.size }].time;
                candles.truncate(page.size);
                return Ok((candles, token(end)));
            }
        }
        Ok((candles, String::new()))
    }

    /// Returns all requested candles of a short period. Progress is cached, so a retry continues a cancelled read.
    pub fn all(&self, minutes: &Minutes, reading: &HistoryReader) -> Result<Vec<Candle>, ReadFault> {
        loop {
            let (mut candles, is_whole) = self.read_days(minutes, reading, self.from..self.until)?;
            if is_whole {
                candles.retain(|candle| (self.from..self.until).contains(&candle.time));
                return Ok(candles);
            }
        }
    }

    /// Returns the candles of a period, and whether they are complete. Reads one day at a time, and stops at the first
    /// day that exceeds the limit on journal events per read.
    fn read_days(
        &self,
        minutes: &Minutes,
        reading: &HistoryReader,
        mut period: Range<Timestamp>,
    ) -> Result<(Vec<Candle>, bool), ReadFault> {
        if self.by_trading_date {
            return self.read_trading_dates(minutes, reading, &period);
        }
        let mut candles = Vec::new();
        while let Some(time) = self.next_trade(reading, &period, false)? {
            let (day, is_whole) = minutes.within(reading, self.market, Interval::DAY, time, self.last)?;
            for minute in day {
                append(&mut candles, minute.starting_at(self.interval.begin_of(minute.time)));
            }
            if !is_whole {
                return Ok((candles, false));
            }
            period.start = Interval::DAY.end_of(time);
        }
        Ok((candles, true))
    }

    /// Like [`Self::read_days`], by trading date. If the read is incomplete, it returns no candles.
    fn read_trading_dates(
        &self,
        minutes: &Minutes,
        reading: &HistoryReader,
        period: &Range<Timestamp>,
    ) -> Result<(Vec<Candle>, bool), ReadFault> {
        // New hours can give a day an earlier date than the trades before it have.
        let mut candles: BTreeMap<Timestamp, Candle> = BTreeMap::new();
        let mut times = self.trade_times(period);
        while let Some(time) = self.next_trade(reading, &times, false)? {
            let (day, is_whole) = minutes.within(reading, self.market, Interval::DAY, time, self.last)?;
            if !is_whole {
                return Ok((Vec::new(), false));
            }
            for date in trading_dates::merge(reading, self.market, &day, self.last)? {
                let part = date.starting_at(self.interval.begin_of(date.time));
                candles.entry(part.time).and_modify(|candle| _ = candle.absorb(&part)).or_insert(part);
            }
            times.start = Interval::DAY.end_of(time);
        }
        Ok((candles.into_values().filter(|candle| period.contains(&candle.time)).collect(), true))
    }

    /// Returns the time of the first event of the market's trade history in a period, or of the last if `descending`.
    pub fn next_trade(
        &self,
        reading: &HistoryReader,
        period: &Range<Timestamp>,
        descending: bool,
    ) -> Result<Option<Timestamp>, ReadFault> {
        if period.is_empty() {
            return Ok(None);
        }
        let first = reading.last_before(period.start, self.last)?.plus(1).max(self.first);
        let (key, range) = (HistoryKey::TradesIn(self.market), first..=reading.last_before(period.end, self.last)?);
        let next = if descending { reading.last_in(key, range)? } else { reading.first_in(key, range)? };
        let Some(trade) = next else { return Ok(None) };
        let time = EventReader::new(reading).record(trade)?.stamp.time;
        Ok(period.contains(&time).then_some(time))
    }
}

#[cfg(test)]
mod tests;
