//! The effect of a cancelled or corrected trade on stops from feature level 4, computed from a list of all trades. The
//! fold and the reference model share it.

use std::collections::BTreeSet;

use counterfoil_core::event::SettledTrade;
use counterfoil_core::types::{MarketId, OrderId, Price, Sequence, Side};

/// An order's stop that has not been triggered.
#[derive(Debug, Clone, Copy)]
pub struct Stop {
    pub order: OrderId,
    pub side: Side,
    /// The stop price, if it has been reached.
    pub reached_at: Option<Price>,
    /// For a trailing stop that has seen a price: the first trade that counts for it.
    pub since: Option<Sequence>,
    /// The best price that a trailing stop has seen.
    pub best: Option<Price>,
    /// The activation price with which the order was entered.
    pub activation: Option<Price>,
}

/// What happens to a stop. A reached stop waits again in every case.
#[derive(Debug, Clone, Copy)]
pub enum StopChange {
    KeepsPrice,
    TrailsFrom(Option<Price>),
    AwaitsActivation(Price),
}

/// A trade that was cancelled, or whose price was corrected.
#[derive(Debug)]
pub struct Revision<'a> {
    /// The trade before the revision.
    pub old: &'a SettledTrade,
    /// All trades and the ids of the cancelled ones, after the revision.
    pub trades: Vec<&'a SettledTrade>,
    pub cancelled: &'a BTreeSet<Sequence>,
    pub last_price: Option<Price>,
    /// The archive horizon.
    pub horizon: Sequence,
    pub tick: Price,
}

/// Returns a market's newest `Trade` event, whether or not the trade stands.
pub fn newest_trade<'a>(trades: impl DoubleEndedIterator<Item = &'a SettledTrade>, market: MarketId) -> Sequence {
    let mut executed = trades.filter(|it| it.terms.market == market && it.is_from_book() && it.id == it.original);
    executed.next_back().map_or(Sequence(0), |trade| trade.id)
}

/// Returns a number that is higher for a price that moves a trailing stop further.
fn merit(side: Side, price: Price) -> i128 {
    if side == Side::Sell { price.0.into() } else { -i128::from(price.0) }
}

impl Revision<'_> {
    /// Returns the market's trades from the book that stand.
    pub fn standing(&self) -> impl Iterator<Item = &SettledTrade> {
        let in_book = self.trades.iter().filter(|it| it.terms.market == self.old.terms.market && it.is_from_book());
        in_book.filter(|trade| !self.cancelled.contains(&trade.id)).copied()
    }

    /// Returns the changes of the market's stops.
    pub fn changes(&self, stops: &[Stop]) -> Vec<(OrderId, StopChange)> {
        let is_affected = |stop: &Stop| self.may_have_moved(stop) || self.no_longer_reaches(stop);
        let from = stops.iter().filter(|stop| is_affected(stop)).filter_map(|stop| stop.since).min();
        let change = |stop: &Stop| match stop.since {
            _ if stop.reached_at.is_some() && !is_affected(stop) => None,
            Some(since) => from.filter(|from| *from <= since).map(|_| self.retraced(stop, since)),
            None => stop.reached_at.map(|_| StopChange::KeepsPrice),
        };
        stops.iter().filter_map(|stop| Some((stop.order, change(stop)?))).collect()
    }

    fn may_have_moved(&self, stop: &Stop) -> bool {
        let correction = self.standing().find(|trade| trade.original == self.old.original).unwrap_or(self.old);
        let most = merit(stop.side, self.old.terms.price).max(merit(stop.side, correction.terms.price));
        stop.since.is_some_and(|since| since <= self.old.original)
            && stop.best.is_none_or(|best| merit(stop.side, best) <= most)
    }

    fn no_longer_reaches(&self, stop: &Stop) -> bool {
        let reaches = |price| stop.reached_at.is_some_and(|at| merit(stop.side, price) <= merit(stop.side, at));
        let has_traded_since = self.standing().any(|trade| trade.original.0 > stop.order.0);
        reaches(self.old.terms.price) && !(has_traded_since && self.last_price.is_some_and(reaches))
    }

    fn retraced(&self, stop: &Stop, since: Sequence) -> StopChange {
        let by_merit = |price: &Price| merit(stop.side, *price);
        let seen = self.standing().filter(|trade| trade.original >= since && trade.original > self.horizon);
        let prices = seen.map(|trade| {
            let first = self.trades.iter().find(|it| it.id == trade.original).expect("a correction has an original");
            std::cmp::min_by_key(first.terms.price, trade.terms.price, by_merit)
        });
        let best = prices.max_by_key(by_merit);
        let is_known = |price: &Price| stop.order.0 > self.horizon.0 && price.0.is_multiple_of(self.tick.0);
        match stop.activation.filter(is_known) {
            Some(price) if best.is_none_or(|best| by_merit(&best) < by_merit(&price)) => {
                StopChange::AwaitsActivation(price)
            }
            _ => StopChange::TrailsFrom(best),
        }
    }
}
