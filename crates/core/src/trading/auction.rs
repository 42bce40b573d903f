//! Auctions: orders are collected without matching, and then trade at a single price.
//!
//! The clearing price follows the Xetra Market Model, "Price determination in auctions":
//!
//! 1. Choose the prices with the highest executable quantity, and among them those with the lowest surplus.
//! 2. If all of these have a buy surplus, use the highest. If all have a sell surplus, use the lowest.
//! 3. Otherwise use the price closest to the last trade price that is not below any price with a buy surplus and not
//!    above any price with a sell surplus.
//!
//! If only market orders cross, they trade as close to the last trade price as possible, regardless of the surplus.
//! Orders execute in price-time priority. In each trade, the later order is the taker.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use super::markets::MarketEntry;
use super::matching::MATCHES_MAX;
use crate::command::Pricing;
use crate::event::{AuctionEnded, Effects, EventBody};
use crate::ledger::Ledger;
use crate::ledger::records::Order;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{CancelReason, MarketId, Phase, Price, Quantity, SelfTradePrevention, Side};

/// The price and quantity with which an auction would clear.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Clearing {
    /// The clearing price.
    pub price: Price,
    /// The quantity that trades at that price.
    pub quantity: Quantity,
    /// The unmatched quantity at that price: positive for a buy surplus, negative for a sell surplus.
    pub surplus: i128,
}

/// The open quantity at each price.
type Levels = [(Price, u64)];

/// Returns the result at each order price, lowest price first. The surplus never increases as the price rises.
fn candidates(bids: &Levels, asks: &Levels) -> Vec<Clearing> {
    let prices: BTreeSet<Price> = bids.iter().chain(asks).map(|(price, _)| *price).collect();
    let mut demand: u64 = bids.iter().map(|(_, open)| open).sum();
    let mut supply = 0;
    let (mut rising_bids, mut rising_asks) = (bids.iter().rev().peekable(), asks.iter().peekable());
    let at = |price: Price| {
        while let Some((_, open)) = rising_asks.next_if(|(ask, _)| *ask <= price) {
            supply += open;
        }
        while let Some((_, open)) = rising_bids.next_if(|(bid, _)| *bid < price) {
            demand -= open;
        }
        Clearing { price, quantity: Quantity(demand.min(supply)), surplus: i128::from(demand) - i128::from(supply) }
    };
    prices.into_iter().map(at).collect()
}

/// Determines the clearing price. Both sides must be sorted best first and contain only prices that cross. `has_limit`
/// is whether any of the orders is a limit order.
fn clear(bids: &Levels, asks: &Levels, last: Option<Price>, has_limit: bool) -> Option<Clearing> {
    let mut best = candidates(bids, asks);
    let quantity = best.iter().map(|it| it.quantity).max().filter(|most| *most > Quantity(0))?;
    best.retain(|it| it.quantity == quantity);
    // The price on a market order only protects its owner against a bad fill. It does not indicate a fair price.
    if has_limit || last.is_none() {
        let least = best.iter().map(|it| it.surplus.abs()).min()?;
        best.retain(|it| it.surplus.abs() == least);
        if least > 0 {
            let (to_buy, to_sell) = (best.iter().rfind(|it| it.surplus > 0), best.iter().find(|it| it.surplus < 0));
            best = to_buy.into_iter().chain(to_sell).copied().collect();
        }
    }
    let (lowest, highest) = (best.first()?.price, best.last()?.price);
    let price = last.map_or(lowest, |last| last.clamp(lowest, highest));
    let open = |levels: &Levels, is_in: &dyn Fn(Price) -> bool| -> i128 {
        levels.iter().filter(|(price, _)| is_in(*price)).map(|(_, open)| i128::from(*open)).sum()
    };
    let surplus = open(bids, &|bid| bid >= price) - open(asks, &|ask| ask <= price);
    Some(Clearing { price, quantity, surplus })
}

impl MarketEntry {
    /// Returns whether orders are collected instead of being matched on arrival.
    #[inline]
    pub(super) fn collects(&self) -> bool {
        self.market.phase == Phase::Auction || self.market.is_uncrossing
    }

    /// Returns whether the book holds collected orders that still need an auction.
    pub(super) fn has_collected(&self) -> bool {
        let [bid, ask] = [Side::Buy, Side::Sell].map(|side| self.book.side(side).best_price());
        !self.for_auction.is_empty() || bid.zip(ask).is_some_and(|(bid, ask)| bid >= ask)
    }
}

impl Ledger {
    /// Returns the indicative auction result from the displayed quantities, or `None` if no orders cross.
    #[must_use]
    pub fn indication(&self, market: MarketId) -> Option<Clearing> {
        let entry = self.markets.find(market)?;
        let [bids, asks] = [Side::Buy, Side::Sell].map(|side| entry.book.side(side));
        let (bid, ask) = bids.best_price().zip(asks.best_price())?;
        let (bids, asks) = (bids.displayed_levels(|price| price >= ask), asks.displayed_levels(|price| price <= bid));
        clear(&bids, &asks, entry.market.last_price, self.has_crossing_limit_order(market, ask..=bid))
    }

    /// Like [`Self::indication`], but includes hidden quantities.
    fn clearing(&self, market: MarketId) -> Option<Clearing> {
        let entry = self.markets.find(market)?;
        let [bids, asks] = [Side::Buy, Side::Sell].map(|side| entry.book.side(side));
        let (bid, ask) = bids.best_price().zip(asks.best_price())?;
        let bids = bids.open_to(&self.orders, |price| price >= ask);
        let asks = asks.open_to(&self.orders, |price| price <= bid);
        clear(&bids, &asks, entry.market.last_price, self.has_crossing_limit_order(market, ask..=bid))
    }

    /// Returns whether a limit order rests within the range of crossing prices.
    fn has_crossing_limit_order(&self, market: MarketId, prices: RangeInclusive<Price>) -> bool {
        let Some(book) = self.book(market) else { return false };
        let crosses = |order: &&Order| order.limit().is_some_and(|price| prices.contains(&price));
        let mut crossing = [Side::Buy, Side::Sell].into_iter().flat_map(|side| book.orders(side).take_while(crosses));
        crossing.any(|order| matches!(order.pricing, Pricing::Limit(_)))
    }

    /// Determines an auction's clearing price and starts uncrossing.
    pub(super) fn end_auction(&mut self, market: Slot, effects: &mut Effects) {
        let id = self.markets[market].market.id;
        let clearing = self.clearing(id);
        self.touch(Table::Market, market);
        let entry = &mut self.markets[market].market;
        let price = clearing.map(|clearing| clearing.price);
        (entry.is_uncrossing, entry.auction_price) = (true, price);
        self.uncrossing.insert(id);
        let quantity = clearing.map_or(Quantity(0), |clearing| clearing.quantity);
        self.emit(EventBody::AuctionEnded(AuctionEnded { market: id, price, quantity }), effects);
        self.uncross(id, effects);
    }

    /// Executes as many auction trades as fit in one record. The remaining trades execute at the start of the next
    /// proposal.
    pub(crate) fn uncross(&mut self, id: MarketId, effects: &mut Effects) {
        let market = self.markets.slot(id).expect("markets are never removed");
        let mut matches = 0;
        while let Some((price, sides)) = self.next_pair(market) {
            if matches >= MATCHES_MAX {
                return;
            }
            matches += 1 + self.cross(market, sides, price, effects);
        }
        while let Some(order) = self.markets[market].for_auction.first().copied() {
            if matches >= MATCHES_MAX {
                return;
            }
            matches += 1;
            let slot = self.orders.slot(order).expect("an order is removed from the auction when it ends");
            self.cancel_resting(slot, CancelReason::NotFilled, effects);
        }
        self.touch(Table::Market, market);
        let entry = &mut self.markets[market].market;
        // Use the last trade price as the static band's new reference, not the clearing price, because the auction may
        // have had no trades.
        (entry.is_uncrossing, entry.auction_price) = (false, entry.last_price);
        self.uncrossing.remove(&id);
    }

    /// Returns the next buy order and sell order to trade, and their price, which is normally the clearing price. After
    /// self-trade prevention has cancelled an order, the next two orders may cross each other but not accept the
    /// clearing price. They then trade at the earlier order's price, as in continuous trading.
    fn next_pair(&self, market: Slot) -> Option<(Price, [Slot; 2])> {
        let entry = &self.markets[market];
        let (bid, buy) = entry.book.side(Side::Buy).first(|_| true)?;
        let (ask, sell) = entry.book.side(Side::Sell).first(|price| price <= bid)?;
        let [buyer, seller] = [buy, sell].map(|slot| self.orders.entries[slot].order.id);
        let of_first = if buyer < seller { bid } else { ask };
        let price = entry.market.auction_price.filter(|price| (ask..=bid).contains(price));
        Some((price.unwrap_or(of_first), [buy, sell]))
    }

    /// Trades two resting orders. Returns the number of inventory lots moved, plus one if the trade was a purchase
    /// receipt, as [`Self::trade`] does.
    fn cross(&mut self, market: Slot, [buy, sell]: [Slot; 2], price: Price, effects: &mut Effects) -> u32 {
        let entry = &self.markets[market];
        let [buyer, seller] = [buy, sell].map(|slot| &self.orders.entries[slot]);
        let quantity = buyer.order.shown().min(seller.order.shown());
        // The seller's total can overflow, because the clearing price was unknown at order entry.
        let sum = entry.notional(price, quantity).and_then(|paid| paid.checked_add(1 + seller.order.filled_notional.0));
        if sum.is_none() {
            self.cancel_resting(sell, CancelReason::OutOfRange, effects);
            return 0;
        }
        let [taker_slot, maker_slot] = if buyer.order.id > seller.order.id { [buy, sell] } else { [sell, buy] };
        if buyer.owner == seller.owner {
            self.prevent_auction_self_trade(market, taker_slot, maker_slot, effects);
            return 0;
        }
        self.touch(Table::Order, taker_slot);
        let mut taker = self.orders.entries[taker_slot];
        self.markets[market].book.side_mut(taker.order.side).reduce(taker.level, quantity);
        let others = self.trade(market, &mut taker, maker_slot, quantity, price, effects);
        self.orders.entries[taker_slot].order = taker.order;
        if taker.order.open == Quantity(0) {
            self.delist(market, taker_slot);
        } else if taker.order.shown() == Quantity(0) {
            self.show_next(market, taker_slot, effects);
        }
        others
    }

    /// Applies the later order's self-trade prevention mode to two orders of the same account.
    fn prevent_auction_self_trade(&mut self, market: Slot, taker: Slot, maker: Slot, effects: &mut Effects) {
        let [newest, oldest] = [taker, maker].map(|slot| self.orders.entries[slot].order);
        let common = newest.open.min(oldest.open);
        let (from_oldest, from_newest) = match newest.self_trade_prevention {
            SelfTradePrevention::CancelNewest => (Quantity(0), newest.open),
            SelfTradePrevention::CancelOldest => (oldest.open, Quantity(0)),
            SelfTradePrevention::CancelBoth => (oldest.open, newest.open),
            SelfTradePrevention::Decrement => (common, common),
        };
        self.prevent_resting(market, maker, from_oldest, effects);
        self.prevent_resting(market, taker, from_newest, effects);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, Proposal, SetMarketPhase};
    use crate::fixture::{ANN, BOB, BOLT_USD, Exchange, ISSUER, limit};
    use crate::state::RecordKey;
    use crate::table::HashSeed;
    use crate::types::Timestamp;

    fn price(bids: &[(u64, u64)], asks: &[(u64, u64)], last: Option<u64>) -> Option<(u64, u64, i128)> {
        let levels =
            |side: &[(u64, u64)]| -> Vec<_> { side.iter().map(|&(price, open)| (Price(price), open)).collect() };
        let found = clear(&levels(bids), &levels(asks), last.map(Price), true)?;
        Some((found.price.0, found.quantity.0, found.surplus))
    }

    /// The examples from the Xetra Market Model.
    #[test]
    fn clearing_price_maximizes_volume_and_minimizes_surplus() {
        assert_eq!(
            price(&[(202, 200), (201, 200), (200, 300)], &[(198, 200), (199, 300), (200, 200)], None),
            Some((200, 700, 0))
        );
        // A buy surplus at all prices selects the highest, and a sell surplus the lowest.
        assert_eq!(price(&[(202, 400), (201, 200)], &[(199, 300), (200, 200)], None), Some((201, 500, 100)));
        assert_eq!(price(&[(202, 300), (201, 200)], &[(199, 400), (200, 200)], None), Some((200, 500, -100)));
    }

    /// One record holds only some of the trades. New orders are collected until the rest have executed.
    #[test]
    fn large_auction_continues_in_the_next_proposal() {
        let mut exchange = Exchange::new();
        let phase = |phase| Body::SetMarketPhase(SetMarketPhase { market: BOLT_USD, phase });
        exchange.accept(phase(Phase::Auction));
        let pair = [ANN, ISSUER].map(|account| Body::NewOrder(limit(account, Side::Sell, 1, 1)));
        exchange.propose(false, vec![pair; MATCHES_MAX as usize / 2 + 10].concat());
        exchange.enter(limit(BOB, Side::Buy, 2 * u64::from(MATCHES_MAX), 2));
        exchange.propose(false, vec![phase(Phase::Continuous), Body::NewOrder(limit(ANN, Side::Sell, 1, 1))]);
        assert_eq!(exchange.ledger.order_count(ISSUER), 10);
        assert_eq!(exchange.ledger.next_deadline(), Some(exchange.ledger.time()), "a tick is due");
        exchange.ledger.check_invariants().expect("the invariants hold between proposals");
        let rows: Vec<_> = exchange.ledger.records().collect();
        let bytes = |key: &RecordKey| {
            let mut bytes = Vec::new();
            exchange.ledger.encode_record(*key, &mut bytes);
            (*key, bytes)
        };
        let stored: Vec<_> = rows.iter().map(bytes).collect();
        let stored = stored.iter().map(|(key, bytes)| (*key, bytes.as_slice()));
        exchange.ledger = Ledger::restore(stored, HashSeed::default()).expect("valid state");
        exchange.apply(&Proposal::new(Timestamp(0), Vec::new()));
        assert_eq!((exchange.ledger.order_count(ISSUER), exchange.ledger.order_count(ANN)), (0, 0));
        assert_eq!(exchange.ledger.next_deadline(), None);
        exchange.ledger.check_invariants().expect("the invariants hold");
    }

    #[test]
    fn last_price_breaks_ties() {
        let sides = (&[(202, 300)][..], &[(199, 300)][..]);
        for (last, found) in [(None, 199), (Some(150), 199), (Some(200), 200), (Some(300), 202)] {
            assert_eq!(price(sides.0, sides.1, last), Some((found, 300, 0)), "{last:?}");
        }
        assert_eq!(price(&[], &[(1, 1)], Some(1)), None);
    }
}
