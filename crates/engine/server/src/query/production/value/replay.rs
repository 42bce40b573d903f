//! Valuation of the history before feature level 3, which has no value events, by replaying an item's postings.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{Method, Report};
use crate::history::{EventReader, ReadFault};
use crate::limits::CACHED_VALUE_ROWS_MAX;
use crate::lru::Lru;
use crate::query::trail::PostingChain;
use counterfoil_core::Ledger;
use counterfoil_core::event::EventBody;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::production::records::{Item, Plant};
use counterfoil_core::production::{MovingAverage, StockValue, UnitCost};
use counterfoil_core::types::{AccountId, Amount, AssetId, Day, MarketId, PlantId, Price, Sequence, StockCause};
use counterfoil_store::index::HistoryKey;

/// The fixed overhead of a cached report, measured in rows. It is added to the report's row count to give its weight in
/// the cache.
const REPORT_WEIGHT: usize = 8;

/// An item that a plant stocks or has stocked.
pub struct StockedItem {
    pub plant: PlantId,
    pub item: Item,
    pub standard: UnitCost,
    balances: Vec<Balance>,
    /// The markets that trade the item against its currency.
    markets: Vec<MarketId>,
    /// The locations of all plants.
    everywhere: Arc<BTreeSet<AccountId>>,
}

/// Everything that the result of a replay depends on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct ReplayKey {
    plant: PlantId,
    item: AssetId,
    method: Method,
    period: (Sequence, Sequence),
    standard_cost: i128,
    currency: AssetId,
    /// The numbers of balances, markets and locations. These lists only grow, so an unchanged length means an unchanged
    /// list.
    counts: [usize; 3],
}

/// The results of recent replays. Clones share the entries.
#[derive(Debug, Clone)]
pub struct ReplayCache(Lru<ReplayKey, Report>);

impl Default for ReplayCache {
    fn default() -> Self {
        Self(Lru::new(CACHED_VALUE_ROWS_MAX))
    }
}

impl ReplayCache {
    /// Values an item's stock over the events `first..=end`, unless the result is cached.
    pub(super) fn replay(
        &self,
        stocked: &StockedItem,
        method: Method,
        period: (Sequence, Sequence),
        events: &mut EventReader<'_>,
    ) -> Result<Arc<Report>, ReadFault> {
        let key = ReplayKey {
            plant: stocked.plant,
            item: stocked.item.asset,
            method,
            period,
            standard_cost: stocked.item.fine_cost(),
            currency: stocked.item.currency,
            counts: [stocked.balances.len(), stocked.markets.len(), stocked.everywhere.len()],
        };
        if let Some(cached) = self.0.get(key) {
            return Ok(cached);
        }
        let report = Arc::new(match method {
            Method::Standard => stocked.at_standard(period, events)?,
            Method::Average => stocked.at_average(period, events)?,
        });
        self.0.put(key, &report, REPORT_WEIGHT + report.value.changes.len() + report.days.len(), |_| false);
        Ok(report)
    }
}

impl StockedItem {
    /// Copies from the state what the valuation of a plant's items requires.
    pub fn collect(ledger: &Ledger, plant: &Plant, items: &[&Item]) -> Vec<Self> {
        let stocked = |item: &&Item| Self {
            plant: plant.id,
            item: **item,
            standard: UnitCost::standard(item, ledger.asset(item.asset).map_or(0, |asset| asset.scale)),
            balances: plant.locations.iter().filter_map(|&at| ledger.balance(at, item.asset)).copied().collect(),
            markets: ledger.markets_of(item.asset).filter(|it| it.quote == item.currency).map(|it| it.id).collect(),
            everywhere: ledger.all_locations(),
        };
        items.iter().map(stocked).collect()
    }

    /// Values the stock at standard cost over events `first..=end`. Reads only those events, and the preceding posting
    /// for the opening balance.
    fn at_standard(
        &self,
        (first, end): (Sequence, Sequence),
        events: &mut EventReader<'_>,
    ) -> Result<Report, ReadFault> {
        let (mut opening, mut changes, mut by_day) = (0, BTreeMap::new(), BTreeMap::<Day, i128>::new());
        for balance in &self.balances {
            if balance.last_posting < first {
                opening += i128::from(balance.posted.0);
                continue;
            }
            let mut trail = PostingChain::begin(balance, end, true, events)?;
            while let Some(sequence) = trail.next(events)? {
                let (record, event, postings) = events.event(sequence)?;
                let mut matching = postings.iter().filter(|posting| trail.contains_posting(posting));
                if sequence < first {
                    opening += matching.next_back().map_or(0, |posting| i128::from(posting.posted.0));
                    break;
                }
                for posting in matching.filter(|posting| posting.amount.0 != 0) {
                    *changes.entry(self.cause(event, posting.amount)).or_default() += i128::from(posting.amount.0);
                    *by_day.entry(Day::of(record.stamp.time)).or_default() += i128::from(posting.amount.0);
                }
            }
        }
        let mut held = opening;
        let days = by_day.into_iter().map(|(day, change)| {
            held += change;
            (day, self.standard.worth(held))
        });
        Ok(Report { value: StockValue::at_cost(opening, &changes, self.standard), days: days.collect() })
    }

    /// Values the stock at moving average cost. This replays every change from the beginning, for all locations in
    /// sequence order.
    fn at_average(
        &self,
        (first, end): (Sequence, Sequence),
        events: &mut EventReader<'_>,
    ) -> Result<Report, ReadFault> {
        let mut trails = Vec::new();
        for balance in &self.balances {
            let mut trail = PostingChain::begin(balance, Sequence(1), false, events)?;
            trails.push((trail.next(events)?, trail));
        }
        let (mut stock, mut days) = (MovingAverage::new(self.standard), BTreeMap::new());
        while let Some(sequence) = trails.iter().filter_map(|(next, _)| *next).min().filter(|next| *next <= end) {
            let price = self.price(sequence, events)?;
            let (record, event, postings) = events.event(sequence)?;
            // Movements between locations net to zero.
            let mut changes: BTreeMap<StockCause, i128> = BTreeMap::new();
            for posting in postings.iter().filter(|it| trails.iter().any(|(_, trail)| trail.contains_posting(it))) {
                *changes.entry(self.cause(event, posting.amount)).or_default() += i128::from(posting.amount.0);
            }
            let mut held = None;
            for (cause, quantity) in changes.into_iter().filter(|(_, quantity)| *quantity != 0) {
                held = Some(stock.book(cause, quantity, price));
            }
            if sequence < first {
                stock.open();
            } else {
                days.extend(held.map(|held| (Day::of(record.stamp.time), held)));
            }
            for (next, trail) in trails.iter_mut().filter(|(next, _)| *next == Some(sequence)) {
                *next = trail.next(events)?;
            }
        }
        Ok(Report { value: stock.close(), days: days.into_iter().collect() })
    }

    fn cause(&self, event: &EventBody, amount: Amount) -> StockCause {
        StockCause::of(event, amount, |account| self.everywhere.contains(&account))
    }

    /// Returns the purchase price per whole unit for an event, in the item's currency, if it is known.
    fn price(&self, sequence: Sequence, events: &mut EventReader<'_>) -> Result<Option<Price>, ReadFault> {
        let (record, event, _) = events.event(sequence)?;
        if let EventBody::Trade(trade) = event {
            return Ok(self.markets.contains(&trade.market).then_some(trade.price));
        }
        let received = record.events.iter().find_map(|it| match (event, &it.body) {
            (EventBody::StockMoved(_), EventBody::PurchaseReceived(received)) => Some(received.purchase.id),
            _ => None,
        });
        let Some(purchase) = received else { return Ok(None) };
        let ordered = events.reading().last_in(HistoryKey::OrderingOf(purchase), Sequence(purchase.0)..=sequence)?;
        let Some(ordered) = ordered else { return Ok(None) };
        Ok(match events.event(ordered)? {
            (_, EventBody::PurchaseOrdered(it), _) => Some(it.terms.price).filter(|price| price.0 > 0),
            _ => None,
        })
    }
}
