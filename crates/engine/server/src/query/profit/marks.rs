//! A market's mark at a past event: its reference price, or else the price of its newest reported trade.
//!
//! The mark is the one that the ledger had at that event, so a later cancellation does not change it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use crate::market::revisions::last_price;
use counterfoil_core::event::{EventBody, SettledTrade};
use counterfoil_core::trading::MarkSource;
use counterfoil_core::types::{MarketId, Price, Sequence};
use counterfoil_store::index::HistoryKey;

/// Reads marks from the history. It remembers each market's last result, which also serves earlier events.
pub struct Marks<'a> {
    events: EventReader<'a>,
    /// The last event that the index does not cover.
    indexed_after: Sequence,
    cached: BTreeMap<MarketId, (RangeInclusive<Sequence>, Option<Price>)>,
}

impl<'a> Marks<'a> {
    pub fn new(reading: &'a HistoryReader, indexed_after: Sequence) -> Self {
        Self { events: EventReader::new(reading), indexed_after, cached: BTreeMap::new() }
    }

    /// Returns the mark just after event `at`, or `None` if the market had no price or was delisted.
    pub fn at(&mut self, source: &MarkSource, at: Sequence) -> Result<Option<Price>, ReadFault> {
        let market = source.market;
        if let Some((_, mark)) = self.cached.get(&market).filter(|(range, _)| range.contains(&at)) {
            return Ok(*mark);
        }
        let last_of = |key| self.scan(key, at).next().transpose();
        let reference_event = last_of(HistoryKey::ReferencePricesOf(market))?;
        let changed_at = reference_event
            .max(last_of(HistoryKey::TradesIn(market))?)
            .max(last_of(HistoryKey::ReportedTradesIn(market))?);
        let mark = self.read(source, reference_event, at)?;
        self.cached.insert(market, (changed_at.unwrap_or_default()..=at, mark));
        Ok(mark)
    }

    fn scan(&self, key: HistoryKey, at: Sequence) -> Scan<'a> {
        Scan::backward(self.events.reading(), key, self.indexed_after.plus(1)..=at)
    }

    fn read(
        &mut self,
        source: &MarkSource,
        reference_event: Option<Sequence>,
        at: Sequence,
    ) -> Result<Option<Price>, ReadFault> {
        let reference = match reference_event {
            None => source.earlier.reference,
            Some(sequence) => match self.events.event(sequence)?.1 {
                EventBody::ReferencePriceSet(set) => Some(set.price),
                EventBody::MarketDelisted(_) => return Ok(None),
                _ => return Err(ApiError::Faulty.into()),
            },
        };
        let since = reference_event.unwrap_or(self.indexed_after).plus(1);
        match last_price(self.events.reading(), source.market, since..=at, at)?.or(reference) {
            None => Ok(self.reported_price(source.market, at)?.or(source.earlier.reported)),
            price => Ok(price),
        }
    }

    /// Returns the price of the newest reported trade that stands. A correction takes the place of its original.
    fn reported_price(&mut self, market: MarketId, at: Sequence) -> Result<Option<Price>, ReadFault> {
        let mut cancelled = BTreeSet::new();
        let mut newest: Option<SettledTrade> = None;
        for sequence in self.scan(HistoryKey::ReportedTradesIn(market), at) {
            let sequence = sequence?;
            if newest.is_some_and(|trade| sequence <= trade.original) {
                break;
            }
            match self.events.event(sequence)?.1 {
                EventBody::TradeCancelled(it) => _ = cancelled.insert(it.trade.id),
                EventBody::TradeSettled(trade) if cancelled.contains(&trade.id) => {}
                EventBody::TradeSettled(trade) => {
                    newest = newest.filter(|it| it.original > trade.original).or(Some(**trade))
                }
                _ => return Err(ApiError::Faulty.into()),
            }
        }
        Ok(newest.map(|trade| trade.terms.price))
    }
}
