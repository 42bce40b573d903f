//! Caches the indicative result of each auction, because computing it reads all crossing orders. Only queries use the cache.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use super::clearing::Clearing;
use super::hooks::VenueHooks;
use crate::base::{BrokenInvariant, LedgerOf, ensure};
use crate::types::{MarketId, Price};

/// Everything that a result depends on, except for the self-trade groups.
#[derive(Debug, PartialEq, Eq)]
struct Inputs {
    book_version: u64,
    range: RangeInclusive<Price>,
    reference: Option<Price>,
    tick: Price,
    nearest_limit: bool,
    feature_level: u32,
}

/// The last result of each market. A change of a self-trade group must clear them.
#[derive(Debug, Default)]
pub(crate) struct Indications(RefCell<BTreeMap<MarketId, (Inputs, Option<Clearing>)>>);

impl Indications {
    pub(super) fn clear(&mut self) {
        self.0.get_mut().clear();
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Like [`Self::indication`], but repeats the previous result if the auction has not changed.
    #[must_use]
    pub fn cached_indication(&self, market: MarketId) -> Option<Clearing> {
        let entry = self.venue.markets.find(market).filter(|entry| entry.book.is_crossed())?;
        let inputs = Inputs {
            book_version: entry.book.version,
            range: entry.price_range(),
            reference: entry.reference_price(),
            tick: entry.market.tick,
            nearest_limit: entry.control.state.rules.nearest_limit,
            feature_level: self.header.feature_level,
        };
        let mut cache = self.venue.indications.0.borrow_mut();
        if cache.get(&market).is_none_or(|(cached, _)| *cached != inputs) {
            cache.insert(market, (inputs, self.indication(market)));
        }
        cache[&market].1
    }

    /// Also fills the cache, so that the next check finds any change that the inputs omit.
    pub(crate) fn check_indications(&self) -> Result<(), BrokenInvariant> {
        for (slot, entry) in (0..).zip(self.venue.markets.iter()).filter(|(_, entry)| entry.book.is_crossed()) {
            let is_current = self.cached_indication(entry.market.id) == self.indication(entry.market.id);
            ensure!(is_current, Market, slot, "the cached auction result is outdated");
        }
        Ok(())
    }
}
