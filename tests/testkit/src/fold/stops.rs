//! Follows the stop price of an order.

use counterfoil_core::event::SettledTrade;
use counterfoil_core::types::{MarketId, OrderId, Phase, Price, Sequence, Side};

use super::{Fold, Order};
use crate::revision::{Revision, Stop, StopChange, newest_trade};

impl Fold {
    /// Returns the price that a market's stops see.
    pub fn live_price(&self, market: MarketId) -> Option<Price> {
        self.markets[&market].2.filter(|_| self.level < 4 || !self.venue.administered.contains(&market))
    }

    pub(super) fn newest_trade(&self, market: MarketId) -> Sequence {
        newest_trade(self.venue.trades.values(), market)
    }

    /// Shows a market's live price to its stops, as a trade does.
    pub(super) fn show_live_price(&mut self, market: MarketId) {
        let Some(price) = self.live_price(market) else { return };
        let trade = self.newest_trade(market);
        for id in &self.open {
            let Some(order) = self.orders.get_mut(id).filter(|order| order.market == market) else { continue };
            order.see_price(price, trade);
            // Below feature level 3, a trailing stop becomes a fixed stop when it is reached.
            if order.is_reached && self.level < 3 {
                (order.reached_trail, order.best, order.trails_since) = ((None, None), None, None);
            }
        }
    }

    /// Updates the stops after a trade from the book has lost its price. `before` is the previous last price.
    pub(super) fn revise_stops(&mut self, old: &SettledTrade, before: Option<Price>) {
        let market = old.terms.market;
        let (terms, _, last_price) = &self.markets[&market];
        let revision = Revision {
            old,
            trades: self.venue.trades.values().collect(),
            cancelled: &self.venue.cancelled,
            last_price: *last_price,
            horizon: self.horizons.records,
            tick: terms.tick,
        };
        let newest = revision.standing().map(|trade| trade.original).max();
        let orders = self.open.iter().map(|id| (*id, &self.orders[id])).filter(|(_, order)| order.market == market);
        let changes = revision.changes(&orders.map(|(id, order)| order.stop(id)).collect::<Vec<_>>());
        if self.level >= 4 || newest < self.venue.reference_set_at.get(&market).copied() {
            self.venue.administered.insert(market);
        }
        if self.level < 4 {
            return self.restart_stops(market, old.terms.price, before);
        }
        for (id, change) in changes {
            self.orders.get_mut(&id).expect("known").revise(change);
        }
    }

    fn restart_stops(&mut self, market: MarketId, cancelled: Price, before: Option<Price>) {
        let ((_, phase, last), trade) = (&self.markets[&market], self.newest_trade(market));
        for id in &self.open {
            let Some(order) = self.orders.get_mut(id).filter(|order| order.market == market) else { continue };
            order.forget_price(cancelled, *last, trade);
            match last.filter(|_| *last != before) {
                // During an auction, only the clearing price can trigger a stop, so only move trailing stops.
                Some(price) if *phase == Phase::Auction => order.trail(price, trade),
                Some(price) => order.see_price(price, trade),
                None => {}
            }
        }
    }
}

impl Order {
    /// Returns whether a price is at or beyond the order's stop price.
    pub fn is_passed_by(&self, price: Price) -> bool {
        self.terms.stop.is_some_and(|stop| if self.side == Side::Buy { price >= stop } else { price <= stop })
    }

    /// Marks the stop as reached if the last price has passed it, and otherwise moves it if it trails.
    fn see_price(&mut self, last: Price, trade: Sequence) {
        if !self.is_reached && self.is_passed_by(last) {
            (self.is_reached, self.reached_trail) = (true, (self.terms.trail.take(), self.terms.trail_rate.take()));
        }
        self.trail(last, trade);
    }

    fn stop(&self, order: OrderId) -> Stop {
        let (side, reached_at) = (self.side, self.terms.stop.filter(|_| self.is_reached));
        Stop { order, side, reached_at, since: self.trails_since, best: self.best, activation: self.activation }
    }

    fn wait_again(&mut self) {
        if std::mem::take(&mut self.is_reached) {
            (self.terms.trail, self.terms.trail_rate) = std::mem::take(&mut self.reached_trail);
        }
    }

    fn revise(&mut self, change: StopChange) {
        self.wait_again();
        match change {
            StopChange::KeepsPrice => {}
            StopChange::TrailsFrom(best) => {
                (self.terms.stop, self.best) = (None, None);
                best.zip(self.trails_since).into_iter().for_each(|(best, since)| self.trail(best, since));
            }
            StopChange::AwaitsActivation(price) => {
                (self.terms.stop, self.best, self.trails_since) = (None, None, None);
                self.terms.activation = Some(price);
            }
        }
    }

    /// Updates the stop below feature level 4, after a trade at the price `cancelled` was cancelled. `last` is the
    /// market's last price afterwards.
    fn forget_price(&mut self, cancelled: Price, last: Option<Price>, trade: Sequence) {
        let lost_best = self.best == Some(cancelled) && last != Some(cancelled);
        if !lost_best && (!self.is_reached || last.is_some_and(|last| self.is_passed_by(last))) {
            return;
        }
        self.wait_again();
        if self.best.take().is_some() {
            (self.terms.stop, self.trails_since) = (None, None);
            last.into_iter().for_each(|last| self.trail(last, trade));
        }
    }

    /// Moves a trailing stop for a price. `trade` is the market's newest trade.
    pub(super) fn trail(&mut self, Price(last): Price, trade: Sequence) {
        let (stop, is_buy) = (self.terms.stop, self.side == Side::Buy);
        self.terms.activation.take_if(|Price(start)| if is_buy { last <= *start } else { last >= *start });
        let by_rate = |rate: u32| Price((u128::from(last) * u128::from(rate)).div_ceil(1_000_000) as u64);
        let trail = self.terms.trail.or(self.terms.trail_rate.map(by_rate));
        let Some(Price(trail)) = trail.filter(|_| self.terms.activation.is_none()) else { return };
        let best = self.best.map_or(last, |Price(best)| if is_buy { best.min(last) } else { best.max(last) });
        self.best = Some(Price(best));
        self.trails_since.get_or_insert(trade);
        if is_buy {
            self.terms.stop = last.checked_add(trail).map(Price).into_iter().chain(stop).min();
        } else {
            self.terms.stop = last.checked_sub(trail).map(Price).max(stop);
        }
    }
}
