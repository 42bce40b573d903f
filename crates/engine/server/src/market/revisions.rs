//! Reads the cancellations and corrections that revise earlier trades.
//!
//! A cancelled trade stays in the journal unchanged, so code that reads trades must check here whether each one was
//! revised. A correction takes the place in trade order of its original, which is the first trade in its chain of
//! corrections.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use counterfoil_core::event::{EventBody, SettledTrade};
use counterfoil_core::types::{MarketId, Price, Sequence, Timestamp};
use counterfoil_store::index::HistoryKey;

/// The latest revision of a trade.
#[derive(Debug, Clone, Copy)]
pub struct Revision {
    /// The cancellation event.
    pub sequence: Sequence,
    /// The time of the original trade.
    pub time: Timestamp,
    /// The trade that counts instead, or `None` if the trade was only cancelled.
    pub correction: Option<SettledTrade>,
}

/// The revisions of a market's or an account's trades, which are loaded newest first and only as far as needed.
pub struct Revisions<'a> {
    events: EventReader<'a>,
    key: HistoryKey,
    /// The revisions after this event have been loaded.
    loaded_after: Sequence,
    /// The loaded revisions, by the id of the original trade.
    pub latest: BTreeMap<Sequence, Revision>,
}

impl<'a> Revisions<'a> {
    /// Prepares to read the cancellations under `key`, up to event `last`.
    pub fn new(reading: &'a HistoryReader, key: HistoryKey, last: Sequence) -> Self {
        Self { events: EventReader::new(reading), key, loaded_after: last, latest: BTreeMap::new() }
    }

    /// Returns the revisions of a market's book trades that were made after event `after`, up to event `last`.
    pub fn of_market(
        reading: &'a HistoryReader,
        market: MarketId,
        after: Sequence,
        last: Sequence,
    ) -> Result<BTreeMap<Sequence, Revision>, ReadFault> {
        let mut revisions = Self::new(reading, HistoryKey::CancellationsIn(market), last);
        revisions.load_after(after)?;
        Ok(revisions.latest)
    }

    /// Loads the revisions that were made after an event. They include every revision of the trades from that event on.
    pub fn load_after(&mut self, after: Sequence) -> Result<(), ReadFault> {
        for sequence in Scan::backward(self.events.reading(), self.key, after.plus(1)..=self.loaded_after) {
            let sequence = sequence?;
            let (record, EventBody::TradeCancelled(cancelled), _) = self.events.event(sequence)? else {
                return Err(ApiError::Faulty.into());
            };
            let correction = record.events.iter().find_map(|event| match &event.body {
                EventBody::TradeSettled(settled) if settled.corrects == cancelled.trade.id => Some(**settled),
                _ => None,
            });
            let revision = Revision { sequence, time: cancelled.trade.time, correction };
            self.latest.entry(cancelled.trade.original).or_insert(revision);
        }
        self.loaded_after = self.loaded_after.min(after);
        Ok(())
    }
}

/// Returns the price of a market's last book trade within a range, with the revisions up to event `last`.
pub fn last_price(
    reading: &HistoryReader,
    market: MarketId,
    range: RangeInclusive<Sequence>,
    last: Sequence,
) -> Result<Option<Price>, ReadFault> {
    let mut events = EventReader::new(reading);
    let mut revisions = Revisions::new(reading, HistoryKey::CancellationsIn(market), last);
    for sequence in Scan::backward(reading, HistoryKey::TradesIn(market), range) {
        let sequence = sequence?;
        let (_, EventBody::Trade(trade), _) = events.event(sequence)? else { continue };
        revisions.load_after(sequence)?;
        match revisions.latest.get(&sequence).map(|revision| &revision.correction) {
            None => return Ok(Some(trade.price)),
            Some(Some(correction)) => return Ok(Some(correction.terms.price)),
            Some(None) => {}
        }
    }
    Ok(None)
}
