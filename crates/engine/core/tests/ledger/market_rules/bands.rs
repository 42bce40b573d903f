//! No trade happens outside the bands, and no resting order blocks trading inside them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use counterfoil_core::Ledger;
use counterfoil_core::command::PriceBands;
use counterfoil_core::event::{EventBody, Record, Trade};
use counterfoil_core::types::{CancelReason, MarketId, OrderId, Phase, Price, Side};
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::fold::Fold;

use super::is_cancelled;

const UNBOUNDED: RangeInclusive<Price> = Price(0)..=Price(u64::MAX);

/// The bands of every market, rebuilt from the events.
#[derive(Default)]
pub struct Bands(BTreeMap<MarketId, MarketBands>);

#[derive(Default)]
struct MarketBands {
    widths: PriceBands,
    last_price: Option<Price>,
    operator_price: Option<Price>,
    /// The trades that were made after the operator set the reference price and are not cancelled, each identified by
    /// the sequence of its original event.
    later_trades: BTreeSet<u64>,
    static_reference: Option<Price>,
    /// The last event of the last auction that ended at feature level 4 or later.
    auction_ended_at: u64,
    doublings: u32,
}

impl MarketBands {
    fn reference(&self) -> Option<Price> {
        self.operator_price.filter(|_| self.later_trades.is_empty()).or(self.last_price)
    }

    fn end_auction(&mut self, event: u64, fold: &Fold) {
        self.static_reference = self.reference();
        self.auction_ended_at = if fold.level >= 4 { event } else { 0 };
    }

    /// Returns the prices on the tick that are inside both bands.
    fn range(&self, Price(tick): Price) -> RangeInclusive<Price> {
        let dynamic_band = u128::from(self.widths.dynamic_band) << self.doublings;
        let (mut low, mut high) = (0, u128::from(u64::MAX));
        for (reference, band) in
            [(self.static_reference, self.widths.static_band.into()), (self.reference(), dynamic_band)]
        {
            if let Some(price) = reference.filter(|_| band > 0).map(|price| u128::from(price.0)) {
                let width = price * band / 1_000_000;
                (low, high) = (low.max(price.saturating_sub(width)), high.min(price + width));
            }
        }
        let (low, high) = (u64::try_from(low.next_multiple_of(tick.into())).unwrap_or(u64::MAX), high as u64);
        Price(low)..=Price(if high == u64::MAX { high } else { high - high % tick })
    }
}

/// The matching that is in progress in a record.
struct Matching {
    /// The range from before the first trade.
    range: RangeInclusive<Price>,
    /// The incoming order, or `None` in an auction.
    taker: Option<OrderId>,
}

impl Bands {
    /// Checks the records of one proposal. `fold` and `ledger` show the state after the last of them.
    pub fn check(&mut self, records: &[Record], fold: &Fold, ledger: &Ledger, counters: &mut Coverage) {
        let mut breach = None;
        for record in records {
            let mut matching = Matching { range: UNBOUNDED, taker: None };
            for (sequence, body, _) in record.view().events() {
                self.follow(OrderId(sequence.0), body, fold, &mut matching);
                if let EventBody::Trade(trade) = body {
                    check_trade(trade, &matching, fold, counters);
                }
                // The fold shows the book at the time of a breach only if nothing happens after the breach.
                let is_breach =
                    matches!(body, EventBody::AuctionCalled(_)) || is_cancelled(body, &[CancelReason::PriceBand]);
                breach = matching.taker.filter(|_| is_breach).map(|taker| (taker, matching.range.clone()));
            }
        }
        if let Some((taker, range)) = breach {
            check_not_blocked(taker, &range, fold);
            counters.see("band breach");
        }
        // If the market closes while it is suspended, the ledger resets doubled bands to their normal width without an
        // event. While the bands are doubled here, the ledger's range may therefore be narrower.
        for (id, bands) in self.0.iter().filter(|(id, _)| !fold.venue.delisted.contains(id)) {
            let (own, reported) = (bands.range(fold.markets[id].0.tick), ledger.band_range(*id).unwrap_or(UNBOUNDED));
            let is_within = bands.doublings > 0 && own.start() <= reported.start() && own.end() >= reported.end();
            assert!(own == reported || is_within, "market {id} reports {reported:?} instead of {own:?}");
        }
    }

    fn follow(&mut self, id: OrderId, body: &EventBody, fold: &Fold, matching: &mut Matching) {
        let (market, taker) = match body {
            EventBody::OrderAccepted(it) => (it.order.market, Some(id)),
            EventBody::OrderReplaced(it) => (it.market, Some(it.order)),
            EventBody::OrderTriggered(it) => (it.market, Some(it.order)),
            EventBody::MarketPhaseSet(it) => (it.market, None),
            EventBody::PriceBandsSet(it) => (it.market, None),
            EventBody::ReferencePriceSet(it) => (it.market, None),
            EventBody::AuctionCalled(it) => (it.market, None),
            EventBody::AuctionExtended(it) => (it.market, None),
            EventBody::AuctionEnded(it) => (it.market, None),
            EventBody::Trade(it) => (it.market, None),
            EventBody::TradeCancelled(it) => (it.trade.terms.market, None),
            _ => return,
        };
        let bands = self.0.entry(market).or_default();
        let range = bands.range(fold.markets[&market].0.tick);
        match body {
            _ if taker.is_some() => *matching = Matching { range, taker },
            EventBody::MarketPhaseSet(set) if matches!(set.phase, Phase::Continuous | Phase::Closed) => {
                (*matching, bands.doublings) = (Matching { range, taker: None }, 0);
            }
            EventBody::PriceBandsSet(set) => bands.widths = set.bands,
            EventBody::ReferencePriceSet(set) => {
                (bands.operator_price, bands.static_reference) = (Some(set.price), Some(set.price));
                bands.later_trades.clear();
            }
            EventBody::AuctionCalled(_) => bands.doublings = 1,
            EventBody::AuctionExtended(it) => bands.doublings += u32::from(it.price.is_some()),
            EventBody::AuctionEnded(_) => bands.end_auction(id.0, fold),
            EventBody::Trade(trade) => {
                bands.last_price = Some(trade.price);
                bands.later_trades.insert(id.0);
                if matching.taker.is_none() {
                    bands.end_auction(id.0, fold);
                }
            }
            EventBody::TradeCancelled(it) => {
                bands.last_price = it.last_price;
                let is_before_auction =
                    bands.later_trades.range(..=bands.auction_ended_at).any(|id| *id == it.trade.original.0);
                let is_corrected = fold.venue.trades.values().any(|trade| trade.corrects == it.trade.id);
                if !is_corrected && bands.later_trades.remove(&it.trade.original.0) && bands.later_trades.is_empty() {
                    bands.static_reference = bands.operator_price.or(bands.static_reference);
                }
                if is_before_auction {
                    let newest = bands.later_trades.range(..=bands.auction_ended_at).next_back();
                    let current = fold.venue.trades.values().rfind(|trade| Some(&trade.original.0) == newest);
                    bands.static_reference = current.map(|trade| trade.terms.price).or(bands.operator_price);
                }
            }
            _ => {}
        }
    }
}

fn check_trade(trade: &Trade, Matching { range, taker }: &Matching, fold: &Fold, counters: &mut Coverage) {
    assert!(range.contains(&trade.price), "{trade:?} is outside {range:?}");
    if *range != UNBOUNDED {
        let [maker_limit, taker_limit] = [trade.maker, trade.taker].map(|id| fold.orders[&id].pricing.limit());
        let is_outside = |limit: Option<Price>| limit.is_some_and(|limit| !range.contains(&limit));
        counters.see(if taker.is_some() { "trade within bands" } else { "auction trade within bands" });
        counters.see_if(taker.is_some() && is_outside(maker_limit), "trade at the edge of a band");
        let is_at_edge = [range.start(), range.end()].contains(&&trade.price);
        let is_limited = taker.is_none() && is_at_edge && ![maker_limit, taker_limit].contains(&Some(trade.price));
        counters.see_if(is_limited, "auction price limited by a band");
    }
}

/// Asserts that an order that breached the bands could not have traded with any resting order at a price inside the
/// bands.
fn check_not_blocked(taker: OrderId, range: &RangeInclusive<Price>, fold: &Fold) {
    let taker = &fold.orders[&taker];
    let limit = taker.pricing.limit().unwrap_or(Price(u64::MAX));
    for (id, maker) in fold.side(taker.market, taker.side.opposite()) {
        let (ask, bid) = if taker.side == Side::Buy { (maker.limit(), limit) } else { (limit, maker.limit()) };
        assert!(ask.max(*range.start()) > bid.min(*range.end()), "{taker:?} could trade with order {id} in {range:?}");
    }
}
