//! Assigns trades to their trading dates, for the daily and weekly candles of a market that follows a calendar.
//!
//! Each trade records its date. Under one calendar, dates rise with time and end when the calendar is removed. A few
//! trades of a UTC day therefore show the dates of all its minutes.

use super::candles::Interval;
use super::minutes::append;
use super::revisions::Revisions;
use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{Day, MarketId, Sequence, Timestamp};
use counterfoil_store::candles::Candle;
use counterfoil_store::index::HistoryKey;

/// The most by which a trading date differs from the UTC date of its trades: one day for the time zone, and one for a
/// session that starts on the evening before.
pub const DAYS_APART_MAX: u32 = 2;

/// Returns midnight UTC of a trade's trading date. A trade without a date, or long after its date because an operator
/// has kept the market open, counts for its UTC date.
pub fn date_of(events: &mut EventReader<'_>, trade: Sequence) -> Result<Timestamp, ReadFault> {
    let (record, body, _) = events.event(trade)?;
    let utc = Day::of(record.stamp.time);
    let recorded = if let EventBody::Trade(trade) = body { trade.trading_date } else { None };
    let date = recorded.filter(|date| date.0.abs_diff(utc.0) <= DAYS_APART_MAX).unwrap_or(utc);
    Ok(Day(date.0 - 1).end())
}

/// Merges consecutive minutes of a market into one candle for each trading date, as of event `last`.
pub fn merge(
    reading: &HistoryReader,
    market: MarketId,
    minutes: &[Candle],
    last: Sequence,
) -> Result<Vec<Candle>, ReadFault> {
    let mut merger = Merger { events: EventReader::new(reading), market, last, candles: Vec::new() };
    merger.add(minutes)?;
    Ok(merger.candles)
}

struct Merger<'a> {
    events: EventReader<'a>,
    market: MarketId,
    last: Sequence,
    candles: Vec<Candle>,
}

impl Merger<'_> {
    fn add(&mut self, minutes: &[Candle]) -> Result<(), ReadFault> {
        let (Some(first), Some(last)) = (minutes.first(), minutes.last()) else { return Ok(()) };
        let oldest = self.first_trade(first)?;
        let date = date_of(&mut self.events, oldest)?;
        if date == date_of(&mut self.events, last.last)? && self.have_one_calendar(oldest, last.last)? {
            minutes.iter().for_each(|minute| append(&mut self.candles, minute.starting_at(date)));
            return Ok(());
        }
        if minutes.len() == 1 {
            return self.add_trades(oldest, first.last);
        }
        let (earlier, later) = minutes.split_at(minutes.len() / 2);
        self.add(earlier)?;
        self.add(later)
    }

    /// Returns whether no calendar was set or removed between two trades.
    fn have_one_calendar(&mut self, first: Sequence, last: Sequence) -> Result<bool, ReadFault> {
        let set = self.events.reading().first_in(HistoryKey::CalendarsOf(self.market), first..=last)?;
        Ok(set.is_none() && self.is_dated(first)? == self.is_dated(last)?)
    }

    fn is_dated(&mut self, trade: Sequence) -> Result<bool, ReadFault> {
        Ok(matches!(self.events.event(trade)?.1, EventBody::Trade(trade) if trade.trading_date.is_some()))
    }

    /// Returns the first trade that was executed in a candle's minute.
    fn first_trade(&mut self, minute: &Candle) -> Result<Sequence, ReadFault> {
        let reading = self.events.reading();
        let start = reading.last_before(Interval::MINUTE.begin_of(minute.time), minute.last)?.plus(1);
        for sequence in Scan::forward(reading, HistoryKey::TradesIn(self.market), start..=minute.last) {
            let sequence = sequence?;
            if matches!(self.events.event(sequence)?.1, EventBody::Trade(_)) {
                return Ok(sequence);
            }
        }
        Ok(minute.last)
    }

    /// Adds the trades of a minute in which one day closes and the next one opens.
    fn add_trades(&mut self, first: Sequence, last: Sequence) -> Result<(), ReadFault> {
        let reading = self.events.reading();
        let revisions = Revisions::of_market(reading, self.market, first, self.last.max(last))?;
        for sequence in Scan::forward(reading, HistoryKey::TradesIn(self.market), first..=last) {
            let sequence = sequence?;
            let (record, EventBody::Trade(trade), _) = self.events.event(sequence)? else { continue };
            let counted = match revisions.get(&sequence) {
                Some(revision) => revision.correction.as_ref().map(Candle::of_correction),
                None => Some(Candle::of(record.stamp.time, sequence, trade)),
            };
            if let Some(candle) = counted {
                let date = date_of(&mut self.events, sequence)?;
                append(&mut self.candles, candle.starting_at(date));
            }
        }
        Ok(())
    }
}
