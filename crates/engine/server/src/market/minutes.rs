//! The one-minute candles of a market in a *period*: a UTC day or an hour.
//!
//! The store provides the newest minutes, and older ones are built from the journal's trades. Periods are cached, so a
//! repeated query only pays for the new minutes. A cancelled trade cannot be subtracted from a candle, so its minute is
//! rebuilt from the journal.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::candles::Interval;
use super::revisions::Revisions;
use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use crate::limits::{CACHED_CANDLES_MAX, LIST_EVENTS_MAX};
use crate::lru::Lru;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{MarketId, Sequence, Timestamp};
use counterfoil_store::candles::{Candle, CandleLookup};
use counterfoil_store::index::HistoryKey;

const ENDED: Sequence = Sequence(u64::MAX);
/// The number of events that each read of a period may search again for cancellations. Recording progress copies the period.
const RECHECKED_EVENTS_MAX: u64 = 4_096;

/// Appends a candle, or merges it into the last one if both have the same start time.
pub fn append(candles: &mut Vec<Candle>, next: Candle) {
    if !candles.last_mut().is_some_and(|last| last.absorb(&next)) {
        candles.push(next);
    }
}

/// Merges a later candle of the same minute into a candle.
fn extend(candle: &mut Option<Candle>, later: Option<Candle>) {
    match (candle, later) {
        (Some(candle), Some(later)) => _ = candle.absorb(&later),
        (candle, later) => *candle = candle.or(later),
    }
}

/// The cached candle of the trades in `after + 1 ..= through`.
#[derive(Debug, Clone, Copy)]
struct PartialMinute {
    after: Sequence,
    through: Sequence,
    /// The market's newest cancellation after `after` when the candle was built.
    cancellation: Option<Sequence>,
    candle: Option<Candle>,
}

/// The cached candles of one market and period.
#[derive(Debug, Clone, Default)]
struct Period {
    /// The candles of the trades as they were executed, ignoring later cancellations and corrections.
    minutes: Vec<Candle>,
    /// The last event scanned for trades, or `ENDED` once the period is complete.
    through: Sequence,
    /// The market's cancellations up to this event have been examined.
    revised_through: Sequence,
    /// The cancelled trades by id, each with the candle of its correction, if any.
    revised: BTreeMap<Sequence, Option<Candle>>,
    /// The minutes that contain a cancelled trade.
    rebuilt: BTreeMap<Timestamp, RebuiltMinute>,
}

#[derive(Debug, Clone, Copy)]
struct RebuiltMinute {
    /// The candle of the remaining trades.
    candle: Option<Candle>,
    /// The last event scanned.
    through: Sequence,
}

impl Period {
    /// Appends complete candles that cover the events up to `through`.
    fn extend(&mut self, candles: Vec<Candle>, through: Sequence) {
        candles.into_iter().for_each(|candle| append(&mut self.minutes, candle));
        self.through = through;
    }
}

/// The one-minute candles of all markets. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Minutes {
    periods: Lru<(MarketId, Interval, Timestamp), Period>,
    partial: Lru<MarketId, PartialMinute>,
    /// The maximum number of journal events that one read of a period examines.
    events_max: usize,
}

impl Default for Minutes {
    fn default() -> Self {
        Self::new(LIST_EVENTS_MAX)
    }
}

impl Minutes {
    /// Creates an empty cache.
    pub fn new(events_max: usize) -> Self {
        Self { periods: Lru::new(CACHED_CANDLES_MAX), partial: Lru::new(CACHED_CANDLES_MAX), events_max }
    }

    /// Returns the candle of the trades after event `after` in the minute that begins at `start`, as of event `last`.
    /// A trading day starts with such a candle if the previous day's closing auction is in the same minute.
    pub fn after(
        &self,
        reading: &HistoryReader,
        market: MarketId,
        (start, after): (Timestamp, Sequence),
        last: Sequence,
    ) -> Result<Option<Candle>, ReadFault> {
        let end = reading.last_before(Interval::MINUTE.end_of(start), last)?;
        let cancellation = reading.last_in(HistoryKey::CancellationsIn(market), after.plus(1)..=last)?;
        let is_valid =
            |it: &Arc<PartialMinute>| (it.after, it.cancellation) == (after, cancellation) && it.through <= end;
        let cached = self.partial.get(market).filter(is_valid);
        let (mut candle, through) = cached.map_or((None, after), |it| (it.candle, it.through));
        if through < end {
            let revisions = Revisions::of_market(reading, market, through, last)?;
            let mut events = EventReader::new(reading);
            for sequence in Scan::forward(reading, HistoryKey::TradesIn(market), through.plus(1)..=end) {
                let sequence = sequence?;
                let (record, EventBody::Trade(trade), _) = events.event(sequence)? else { continue };
                let counted = match revisions.get(&sequence) {
                    Some(revision) => revision.correction.as_ref().map(Candle::of_correction),
                    None => Some(Candle::of(record.stamp.time, sequence, trade)),
                };
                extend(&mut candle, counted);
            }
            let minute = PartialMinute { after, cancellation, through: end, candle };
            self.partial.put(market, &Arc::new(minute), 1, |_| false);
        }
        Ok(candle)
    }

    /// Returns the candles of the period that contains `time`, and whether they are complete. They are incomplete if the
    /// read reached its limit on journal events. Complete candles cover at least the events up to `last`, which must
    /// not be before the period.
    pub fn within(
        &self,
        reading: &HistoryReader,
        market: MarketId,
        length: Interval,
        time: Timestamp,
        last: Sequence,
    ) -> Result<(Vec<Candle>, bool), ReadFault> {
        let start = length.begin_of(time);
        let period = match self.periods.get((market, length, start)) {
            Some(period) => period,
            None => {
                let through = reading.last_before(start, last)?;
                Arc::new(Period { through, revised_through: through, ..Period::default() })
            }
        };
        let events = EventReader::new(reading);
        let mut builder = PeriodBuilder { reading, events, events_max: self.events_max, market, length, start, period };
        let (executed, is_read) = builder.executed()?;
        builder.load_revisions(last)?;
        let (minutes, is_revised) = builder.revise(executed)?;
        let period = builder.period;
        let weight = 1 + period.minutes.len() + 2 * period.revised.len() + period.rebuilt.len();
        self.periods.put((market, length, start), &period, weight, |cached| cached.through > period.through);
        Ok((minutes, is_read && is_revised))
    }
}

/// Updates one period. It copies the cached period only if something changes.
struct PeriodBuilder<'a> {
    reading: &'a HistoryReader,
    events: EventReader<'a>,
    events_max: usize,
    market: MarketId,
    length: Interval,
    start: Timestamp,
    period: Arc<Period>,
}

impl PeriodBuilder<'_> {
    /// Returns the period's candles without the effect of cancellations and corrections, and whether they are complete.
    fn executed(&mut self) -> Result<(Vec<Candle>, bool), ReadFault> {
        let end = self.length.end_of(self.start);
        let (mut growing, mut is_whole) = (None, true);
        while is_whole && self.period.through != ENDED {
            match self.reading.candles().behind(self.market, self.period.through, end) {
                CandleLookup::InJournal(last) => is_whole = self.read_journal(last, end)?,
                CandleLookup::Ended(complete) => Arc::make_mut(&mut self.period).extend(complete, ENDED),
                CandleLookup::Newest(mut complete) => {
                    growing = complete.pop();
                    if let Some(last) = complete.last().map(|candle| candle.last) {
                        Arc::make_mut(&mut self.period).extend(complete, last);
                    }
                    break;
                }
            }
        }
        let mut minutes = Vec::with_capacity(self.period.minutes.len() + 1);
        minutes.extend_from_slice(&self.period.minutes);
        if let Some(growing) = growing {
            append(&mut minutes, growing);
        }
        Ok((minutes, is_whole))
    }

    /// Adds the journal's trades up to event `last` and before `end`. Returns `false` if it stopped at the read limit.
    fn read_journal(&mut self, last: Sequence, end: Timestamp) -> Result<bool, ReadFault> {
        let period = Arc::make_mut(&mut self.period);
        let period_end = self.reading.last_before(end, last)?;
        for sequence in
            Scan::forward(self.reading, HistoryKey::TradesIn(self.market), period.through.plus(1)..=period_end)
        {
            let sequence = sequence?;
            let (record, body, _) = self.events.event(sequence)?;
            if let EventBody::Trade(trade) = body {
                append(&mut period.minutes, Candle::of(record.stamp.time, sequence, trade));
            }
            period.through = sequence;
            if self.events.events_read() >= self.events_max {
                return Ok(false);
            }
        }
        period.through = if period_end < last { ENDED } else { last };
        Ok(true)
    }

    /// Records the new cancellations up to event `last`, and restarts the rebuilding of their minutes.
    fn load_revisions(&mut self, last: Sequence) -> Result<(), ReadFault> {
        for (original, revision) in Revisions::of_market(self.reading, self.market, self.period.revised_through, last)?
        {
            let period = Arc::make_mut(&mut self.period);
            period.revised_through = period.revised_through.max(revision.sequence);
            if self.length.begin_of(revision.time) == self.start {
                let minute = Interval::MINUTE.begin_of(revision.time);
                let through = self.reading.last_before(minute, last)?;
                period.revised.insert(original, revision.correction.as_ref().map(Candle::of_correction));
                period.rebuilt.insert(minute, RebuiltMinute { candle: None, through });
            }
        }
        if last.0.saturating_sub(self.period.revised_through.0) > RECHECKED_EVENTS_MAX {
            Arc::make_mut(&mut self.period).revised_through = last;
        }
        Ok(())
    }

    /// Replaces the candles that contain a cancelled trade. Returns `false` if it stopped at the read limit, and then
    /// omits the remaining candles.
    fn revise(&mut self, executed: Vec<Candle>) -> Result<(Vec<Candle>, bool), ReadFault> {
        if self.period.rebuilt.is_empty() {
            return Ok((executed, true));
        }
        let mut minutes = Vec::with_capacity(executed.len());
        for candle in executed {
            let Some(mut minute) = self.period.rebuilt.get(&candle.time).copied() else {
                minutes.push(candle);
                continue;
            };
            if minute.through < candle.last {
                self.rebuild(&mut minute, candle.last)?;
                Arc::make_mut(&mut self.period).rebuilt.insert(candle.time, minute);
            }
            if minute.through < candle.last {
                return Ok((minutes, false));
            }
            minutes.extend(minute.candle);
        }
        Ok((minutes, true))
    }

    /// Adds the minute's trades up to trade `last`, or up to the read limit.
    fn rebuild(&mut self, minute: &mut RebuiltMinute, last: Sequence) -> Result<(), ReadFault> {
        for sequence in Scan::forward(self.reading, HistoryKey::TradesIn(self.market), minute.through.plus(1)..=last) {
            minute.through = sequence?;
            if let (record, EventBody::Trade(trade), _) = self.events.event(minute.through)? {
                let executed = Candle::of(record.stamp.time, minute.through, trade);
                let counted = self.period.revised.get(&minute.through).copied().unwrap_or(Some(executed));
                extend(&mut minute.candle, counted);
            }
            if self.events.events_read() >= self.events_max {
                break;
            }
        }
        Ok(())
    }
}
