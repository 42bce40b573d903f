//! A market's recent trades in one-hour candles. A ticker needs minutes only for the hours in which its windows start,
//! and for the current hour.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use super::candles::{CandleQuery, Interval, merged};
use super::minutes::Minutes;
use super::revisions::Revisions;
use crate::history::{HistoryReader, ReadFault};
use crate::limits::CACHED_HOURS_MAX;
use crate::lru::Lru;
use counterfoil_core::types::{MarketId, Sequence, Timestamp};
use counterfoil_store::candles::Candle;

/// The complete recent hours of all markets. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Hours(Lru<MarketId, CompleteHours>);

#[derive(Debug, Clone)]
struct CompleteHours {
    times: Range<Timestamp>,
    /// The candles reflect the cancellations up to this event.
    revised_through: Sequence,
    candles: BTreeMap<Timestamp, Candle>,
}

impl CompleteHours {
    fn set(&mut self, hour: Timestamp, minutes: &[Candle]) {
        match merged(minutes.iter(), hour) {
            Some(candle) => self.candles.insert(hour, candle),
            None => self.candles.remove(&hour),
        };
    }
}

impl Default for Hours {
    fn default() -> Self {
        Self(Lru::new(CACHED_HOURS_MAX))
    }
}

impl Hours {
    /// Returns consecutive candles of the trades since the earlier of two `starts`, up to at least event `last`, at which the
    /// ledger's time was `time`. The hour of each start is returned as minutes.
    pub fn since(
        &self,
        minutes: &Minutes,
        reading: &HistoryReader,
        market: MarketId,
        starts: [Timestamp; 2],
        (time, last): (Timestamp, Sequence),
    ) -> Result<Vec<Candle>, ReadFault> {
        let minutes_of = |hour| loop {
            // Progress is cached, so each attempt continues the previous one.
            if let (candles, true) = minutes.within(reading, market, Interval::HOUR, hour, last)? {
                return Ok::<_, ReadFault>(candles);
            }
        };
        let split = starts.map(|start| Interval::HOUR.begin_of(start));
        let from = split[0].min(split[1]);
        let current = Interval::HOUR.begin_of(time);
        if current < from {
            return Ok(Vec::new());
        }
        let mut candles = Vec::new();
        for (hour, candle) in self.complete(reading, market, from..current, last, minutes_of)?.candles.range(..current)
        {
            if split.contains(hour) {
                candles.extend(minutes_of(*hour)?);
            } else {
                candles.push(*candle);
            }
        }
        candles.extend(minutes_of(current)?);
        Ok(candles)
    }

    /// Returns the hours that start in `times`, and possibly later ones.
    fn complete(
        &self,
        reading: &HistoryReader,
        market: MarketId,
        times: Range<Timestamp>,
        last: Sequence,
        minutes_of: impl Fn(Timestamp) -> Result<Vec<Candle>, ReadFault>,
    ) -> Result<Arc<CompleteHours>, ReadFault> {
        let cached = self.0.get(market).filter(|it| it.times.contains(&times.start));
        let empty =
            || CompleteHours { times: times.start..times.start, revised_through: last, candles: BTreeMap::new() };
        let mut hours = cached.map_or_else(empty, Arc::unwrap_or_clone);
        hours.times.start = times.start;
        hours.candles = hours.candles.split_off(&times.start);
        let revisions = Revisions::of_market(reading, market, hours.revised_through, last)?;
        let mut revised: Vec<_> = revisions.values().map(|it| Interval::HOUR.begin_of(it.time)).collect();
        revised.dedup();
        revised.retain(|hour| hours.times.contains(hour));
        for hour in revised {
            hours.set(hour, &minutes_of(hour)?);
        }
        hours.revised_through = last;
        let trades = CandleQuery::new(market, Interval::HOUR, (times.start, None), last);
        while let Some(trade) = trades.next_trade(reading, &(hours.times.end..times.end), false)? {
            hours.set(Interval::HOUR.begin_of(trade), &minutes_of(trade)?);
            hours.times.end = Interval::HOUR.end_of(trade);
        }
        hours.times.end = hours.times.end.max(times.end);
        let hours = Arc::new(hours);
        self.0.put(market, &hours, 1 + hours.candles.len(), |cached| cached.revised_through > last);
        Ok(hours)
    }
}
