//! Models protected market orders.

use counterfoil_core::command::{EnterOrder, NewOrder, OrderTerms, Pricing};
use counterfoil_core::types::{Price, Side};

use super::{Model, Order};

impl Model {
    /// Returns the worst price of an order that starts to execute at `start`.
    pub(super) fn protected_price(&self, new: &NewOrder, Price(start): Price, rate: u32) -> Price {
        let Price(tick) = self.market(new.market).expect("an order's market exists").0.tick;
        let distance = start * u64::from(rate) / 1_000_000;
        let ticks = if new.side == Side::Buy { (start + distance) / tick } else { (start - distance).div_ceil(tick) };
        Price(ticks.max(1) * tick)
    }

    /// Returns a new order with the worst price that its protection gives. Returns `None` if that needs a price which the
    /// market does not have.
    pub(super) fn with_protection(&self, enter: &EnterOrder) -> Option<NewOrder> {
        let (terms, new) = (OrderTerms::of(&enter.terms), &enter.order);
        let Some(rate) = terms.protection.filter(|_| self.market(new.market).is_some()) else {
            return Some(new.clone());
        };
        let in_book = self.orders.iter().filter(|it| it.new.market == new.market && it.new.side != new.side);
        let trader = |account| self.groups.get(&account).ok_or(account);
        let of_others = in_book.filter(|it| trader(it.new.account) != trader(new.account));
        let prices = of_others.filter(|it| !it.terms.waits()).filter_map(Order::limit);
        let best = if new.side == Side::Buy { prices.min() } else { prices.max() };
        let reference = self.reference_price(new.market);
        let start = match terms.stop {
            Some(stop) => stop,
            None if !terms.has_stop() && self.trades(new.market) => {
                let (lowest, highest) = self.price_range(new.market).into_inner();
                best.map(|best| if new.side == Side::Buy { best.max(lowest) } else { best.min(highest) })
                    .or(reference)?
            }
            None if !terms.has_stop() => reference.or(best)?,
            None if new.side == Side::Sell => Price(0),
            None => {
                let Price(from) = terms.activation.or(reference).or(best)?;
                let by_rate = terms.trail_rate.map(|rate| Price((from * u64::from(rate)).div_ceil(1_000_000)));
                Price(from + terms.trail.or(by_rate).expect("the stop trails").0)
            }
        };
        Some(NewOrder { pricing: Pricing::MarketToPrice(self.protected_price(new, start, rate)), ..new.clone() })
    }
}
