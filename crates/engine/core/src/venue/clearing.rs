//! The price of an auction. It follows the Xetra Market Model, "Basic Matching Rules" for auctions:
//!
//! 1. Choose the prices with the highest executable quantity, and among them those with the lowest surplus.
//! 2. If all of these have a buy surplus, use the highest. If all have a sell surplus, use the lowest.
//! 3. Otherwise use the price closest to the reference price that is not below any price with a buy surplus and not
//!    above any price with a sell surplus. With `AuctionRules::nearest_limit`, prefer the prices of limit orders.
//!
//! If only market orders cross, they trade as close to the reference price as possible, regardless of the surplus.
//! Hidden quantity counts. Quantity that self-trade prevention will remove does not, so the remaining orders can all
//! trade at one price.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::auction::{is_auction_taker, self_trade_reductions};
use super::groups::Trader;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::matching::MATCHES_MAX;
use super::records::Order;
use crate::base::LedgerOf;
use crate::command::Pricing;
use crate::rules::Rule;
use crate::types::{MarketId, OrderId, Price, Quantity, Side};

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

impl Clearing {
    fn new(price: Price, demand: u64, supply: u64) -> Self {
        Self { price, quantity: Quantity(demand.min(supply)), surplus: i128::from(demand) - i128::from(supply) }
    }
}

/// One order's part in an auction.
struct Interest {
    price: Price,
    quantity: u64,
    is_limit: bool,
}

/// The orders of an auction that cross, each side in matching order.
struct Crossing {
    bids: Vec<Interest>,
    asks: Vec<Interest>,
}

impl Crossing {
    /// Returns the result at each order price, lowest price first. The surplus never increases as the price rises.
    fn candidates(&self) -> Vec<Clearing> {
        let prices: BTreeSet<Price> = self.bids.iter().chain(&self.asks).map(|order| order.price).collect();
        let mut demand: u64 = self.bids.iter().map(|bid| bid.quantity).sum();
        let mut supply = 0;
        let (mut rising_bids, mut rising_asks) = (self.bids.iter().rev().peekable(), self.asks.iter().peekable());
        let at = |price: Price| {
            while let Some(ask) = rising_asks.next_if(|ask| ask.price <= price) {
                supply += ask.quantity;
            }
            while let Some(bid) = rising_bids.next_if(|bid| bid.price < price) {
                demand -= bid.quantity;
            }
            Clearing::new(price, demand, supply)
        };
        prices.into_iter().map(at).collect()
    }

    /// Returns the auction price, regardless of the price bands.
    fn price(&self, entry: &MarketEntry) -> Option<Price> {
        let mut best = self.candidates();
        let quantity = best.iter().map(|it| it.quantity).max().filter(|most| *most > Quantity(0))?;
        best.retain(|it| it.quantity == quantity);
        let reference = entry.reference_price();
        let crossing = self.asks.first()?.price..=self.bids.first()?.price;
        let has_limit = self.bids.iter().chain(&self.asks).any(|it| it.is_limit && crossing.contains(&it.price));
        // Compare surpluses only if a limit order crosses or there is no reference price. The price on a market order
        // only protects its owner against a bad fill, and does not indicate a fair price.
        if has_limit || reference.is_none() {
            let least = best.iter().map(|it| it.surplus.abs()).min()?;
            best.retain(|it| it.surplus.abs() == least);
            if least > 0 {
                let to_buy = best.iter().rfind(|it| it.surplus > 0);
                best = to_buy.into_iter().chain(best.iter().find(|it| it.surplus < 0)).copied().collect();
            }
        }
        if let Some(Price(reference)) = reference.filter(|_| entry.control.state.rules.nearest_limit) {
            let limits = self.bids.iter().chain(&self.asks).filter(|it| it.is_limit).map(|it| it.price);
            let limits = limits.filter(|price| best.binary_search_by_key(price, |it| it.price).is_ok());
            if let Some(nearest) = limits.min_by_key(|price| (price.0.abs_diff(reference), Reverse(*price))) {
                return Some(nearest);
            }
        }
        let (lowest, highest) = (best.first()?.price, best.last()?.price);
        // Round the reference price down to the tick size, which may have changed since that price was set.
        Some(reference.map_or(lowest, |Price(price)| Price(price - price % entry.market.tick.0).clamp(lowest, highest)))
    }

    /// Returns the result at a price, or `None` if nothing trades at it.
    fn at(&self, price: Price) -> Option<Clearing> {
        let demand = self.bids.iter().filter(|bid| bid.price >= price).map(|bid| bid.quantity).sum();
        let supply = self.asks.iter().filter(|ask| ask.price <= price).map(|ask| ask.quantity).sum();
        Some(Clearing::new(price, demand, supply)).filter(|it| it.quantity > Quantity(0))
    }
}

/// Simulates the uncrossing of these orders, and returns the quantity that self-trade prevention removes from each.
/// The pairs that meet do not depend on the auction price.
///
/// The simulation ends after [`MATCHES_MAX`] pairs. If self-trades beyond those pairs invalidate the auction price,
/// uncrossing computes a new price.
fn self_trade_losses(ledger: &LedgerOf<impl VenueHooks>, bids: &[&Order], asks: &[&Order]) -> BTreeMap<OrderId, u64> {
    let (mut losses, mut sequence) = (BTreeMap::new(), ledger.sequence());
    // The numbers of buy orders and sell orders of each trader that still has both.
    let mut on_both_sides: BTreeMap<Trader, [usize; 2]> = BTreeMap::new();
    for order in bids.iter().chain(asks) {
        on_both_sides.entry(ledger.trader(order)).or_default()[usize::from(order.side == Side::Sell)] += 1;
    }
    on_both_sides.retain(|_, counts| !counts.contains(&0));
    if on_both_sides.is_empty() {
        return losses;
    }
    let position = |order: &Order| {
        let Price(price) = order.limit().expect("a resting order has a limit price");
        (if order.side == Side::Buy { u64::MAX - price } else { price }, order.priority)
    };
    let queue = |side: &[&Order]| -> BTreeMap<_, _> { side.iter().map(|order| (position(order), **order)).collect() };
    let (mut bids, mut asks) = (queue(bids), queue(asks));
    let mut pairs = 0;
    while pairs < MATCHES_MAX
        && !on_both_sides.is_empty()
        && let Some(((_, buy), (_, sell))) = bids.pop_first().zip(asks.pop_first())
        && buy.limit() >= sell.limit()
    {
        pairs += 1;
        let [maker, taker] = if is_auction_taker(&buy, &sell) { [sell, buy] } else { [buy, sell] };
        let is_own = ledger.is_self_trade(&maker, &taker);
        let less = if is_own { self_trade_reductions(&maker, &taker) } else { [maker.shown().min(taker.shown()); 2] };
        for (mut order, Quantity(less)) in [maker, taker].into_iter().zip(less) {
            order.open.0 -= less;
            if is_own {
                order.hidden.0 = order.hidden.0.saturating_sub(less);
                *losses.entry(order.id).or_default() += less;
            }
            if order.shown() == Quantity(0) {
                sequence = sequence.plus(1);
                (order.hidden.0, order.priority) = (order.open.0.saturating_sub(order.display.0), sequence);
            }
            if order.open > Quantity(0) {
                (if order.side == Side::Buy { &mut bids } else { &mut asks }).insert(position(&order), order);
            } else if let Some(counts) = on_both_sides.get_mut(&ledger.trader(&order)) {
                counts[usize::from(order.side == Side::Sell)] -= 1;
                if counts.contains(&0) {
                    on_both_sides.remove(&ledger.trader(&order));
                }
            }
        }
    }
    losses
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the result that the market's auction would have if it ended now, or `None` if nothing would trade.
    #[must_use]
    pub fn indication(&self, market: MarketId) -> Option<Clearing> {
        let entry = self.venue.markets.find(market)?;
        let range = if self.has(Rule::BandsBoundAllTrades) { entry.price_range() } else { Price(0)..=Price(u64::MAX) };
        let crossing = self.crossing(entry).filter(|_| !range.is_empty())?;
        // The executable quantity never rises with the distance from the unbounded price, so the nearest price in the
        // range is the best.
        crossing.at(crossing.price(entry)?.clamp(*range.start(), *range.end()))
    }

    /// Returns the price that the auction would have without price bands.
    pub(super) fn unbounded_price(&self, entry: &MarketEntry) -> Option<Price> {
        self.crossing(entry)?.price(entry)
    }

    fn crossing(&self, entry: &MarketEntry) -> Option<Crossing> {
        let orders = |side: Side| {
            let opposite = entry.book.side(side.opposite()).best_price()?;
            let orders =
                entry.book.side(side).slots(&self.venue.orders).map(|slot| &self.venue.orders.entries[slot].order);
            Some(orders.take_while(|order| order.accepts(opposite)).collect::<Vec<_>>())
        };
        let (bids, asks) = (orders(Side::Buy)?, orders(Side::Sell)?);
        let losses = match self.has(Rule::BandsBoundAllTrades) {
            true => self_trade_losses(self, &bids, &asks),
            false => BTreeMap::new(),
        };
        let interest = |order: &Order| Interest {
            price: order.limit().expect("a resting order has a limit price"),
            quantity: order.open.0 - losses.get(&order.id).unwrap_or(&0),
            is_limit: matches!(order.pricing, Pricing::Limit(_)),
        };
        let remaining = |side: Vec<&Order>| side.into_iter().map(interest).filter(|it| it.quantity > 0).collect();
        Some(Crossing { bids: remaining(bids), asks: remaining(asks) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, EnterOrder, OrderTerm, SetMarketPhase};
    use crate::fixture::{ANN, BOB, BOLT_USD, Exchange, ISSUER, limit};
    use crate::types::Phase;

    /// Ann's two orders meet only after more pairs than the simulation covers.
    #[test]
    fn self_trade_beyond_the_simulated_pairs_is_still_prevented() {
        let mut exchange = Exchange::new();
        exchange.raise();
        let phase = |phase| Body::SetMarketPhase(SetMarketPhase { market: BOLT_USD, phase });
        exchange.accept(phase(Phase::Auction));
        let icebergs = MATCHES_MAX as usize / 100 + 1;
        let iceberg =
            EnterOrder { order: limit(ISSUER, Side::Sell, 100, 1), terms: vec![OrderTerm::Display(Quantity(1))] };
        exchange.propose(false, vec![Body::EnterOrder(Box::new(iceberg)); icebergs]);
        let total = 100 * icebergs as u64;
        for order in [limit(BOB, Side::Buy, total, 3), limit(ANN, Side::Buy, 1, 2), limit(ANN, Side::Sell, 1, 2)] {
            exchange.enter(order);
        }
        assert_eq!(exchange.ledger.indication(BOLT_USD).map(|it| it.quantity), Some(Quantity(total + 1)));
        exchange.accept(phase(Phase::Continuous));
        exchange.wait_until(1);
        assert_eq!([ISSUER, BOB, ANN].map(|account| exchange.ledger.order_count(account)), [0, 0, 1]);
    }
}
