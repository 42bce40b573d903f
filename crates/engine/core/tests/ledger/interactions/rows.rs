//! The order of each row of the interaction table. Every order buys 10 units, after a trade at 100.

use counterfoil_core::command::{Body, EnterOrder, NewOrder, OrderTerm, Pricing};
use counterfoil_core::types::TimeInForce::{
    self, Day, FillOrKill, GoodForAuction, GoodTillCancel, GoodTillDate, ImmediateOrCancel,
};
use counterfoil_core::types::{Amount, OrderId, Phase, Price, Quantity, SessionId, Side};

use super::venue::{TRADER, Venue, limit, seconds};

/// The second at which a good-till-date order expires.
pub const EXPIRY: u64 = 5_000;
/// The second at which the market closes, unless a scenario changes the schedule.
pub const CLOSE: u64 = 9_000;
/// The stop price of every stop order.
pub const STOP: u64 = 105;
/// The price of the resting leg of a one-cancels-the-other order whose stop leg is under test.
const DISTANT_LEG: u64 = 80;
pub const SESSION: SessionId = SessionId(7);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Limit,
    PostOnly,
    Iceberg,
    Market,
    Budget,
    StopLimit,
    StopMarket,
    Trailing,
    OneCancelsOther,
}

pub struct Row {
    pub name: &'static str,
    kind: Kind,
    time_in_force: TimeInForce,
}

const fn row(name: &'static str, kind: Kind, time_in_force: TimeInForce) -> Row {
    Row { name, kind, time_in_force }
}

pub static ROWS: [Row; 21] = [
    row("Limit GTC", Kind::Limit, GoodTillCancel),
    row("Limit GTD", Kind::Limit, GoodTillDate),
    row("Limit day", Kind::Limit, Day),
    row("Limit GFA", Kind::Limit, GoodForAuction),
    row("Limit IOC", Kind::Limit, ImmediateOrCancel),
    row("Limit FOK", Kind::Limit, FillOrKill),
    row("Market GFA", Kind::Market, GoodForAuction),
    row("Market IOC", Kind::Market, ImmediateOrCancel),
    row("Market FOK", Kind::Market, FillOrKill),
    row("Budget IOC", Kind::Budget, ImmediateOrCancel),
    row("Budget FOK", Kind::Budget, FillOrKill),
    row("Post-only GTC", Kind::PostOnly, GoodTillCancel),
    row("Iceberg GTC", Kind::Iceberg, GoodTillCancel),
    row("Stop-limit GTC", Kind::StopLimit, GoodTillCancel),
    row("Stop-limit GTD", Kind::StopLimit, GoodTillDate),
    row("Stop-limit day", Kind::StopLimit, Day),
    row("Stop-limit IOC", Kind::StopLimit, ImmediateOrCancel),
    row("Stop-limit FOK", Kind::StopLimit, FillOrKill),
    row("Stop-market GTC", Kind::StopMarket, GoodTillCancel),
    row("Trailing stop-limit GTC", Kind::Trailing, GoodTillCancel),
    row("OCO GTC", Kind::OneCancelsOther, GoodTillCancel),
];

impl Row {
    pub fn is_for_auction(&self) -> bool {
        self.time_in_force == GoodForAuction
    }

    pub fn has_stop(&self) -> bool {
        matches!(self.kind, Kind::StopLimit | Kind::StopMarket | Kind::Trailing | Kind::OneCancelsOther)
    }

    /// Builds the order with this limit or worst price. `leg` is the price of the resting leg, if the order has two.
    fn order(&self, price: u64, leg: u64) -> Body {
        let pricing = match self.kind {
            Kind::Market | Kind::StopMarket => Pricing::MarketToPrice(Price(price)),
            Kind::Budget => Pricing::MarketForBudget(Amount(10 * price as i64)),
            Kind::OneCancelsOther => Pricing::Limit(Price(leg)),
            _ => Pricing::Limit(Price(price)),
        };
        let order = NewOrder {
            pricing,
            time_in_force: self.time_in_force,
            expires_at: (self.time_in_force == GoodTillDate).then_some(seconds(EXPIRY)),
            post_only: self.kind == Kind::PostOnly,
            ..limit(TRADER, Side::Buy, 10, price)
        };
        let mut terms = match self.kind {
            Kind::Iceberg => vec![OrderTerm::Display(Quantity(5))],
            Kind::StopLimit | Kind::StopMarket => vec![OrderTerm::Stop(Price(STOP))],
            Kind::Trailing => vec![OrderTerm::Trail(Price(STOP - 100))],
            Kind::OneCancelsOther => {
                vec![OrderTerm::Stop(Price(STOP)), OrderTerm::StopLeg(Pricing::Limit(Price(price)))]
            }
            Kind::Limit | Kind::PostOnly | Kind::Market | Kind::Budget => Vec::new(),
        };
        terms.push(OrderTerm::Session(SESSION));
        Body::EnterOrder(Box::new(EnterOrder { order, terms }))
    }
}

/// One row's order in its own market.
pub struct Case {
    pub row: &'static Row,
    pub venue: Venue,
    pub order: OrderId,
}

impl Case {
    pub fn new(row: &'static Row) -> Self {
        let mut venue = Venue::new();
        venue.schedule(&[(CLOSE, Phase::Closed)]);
        venue.cross(100);
        Self { row, venue, order: OrderId(0) }
    }

    /// Sends the order, which may be rejected.
    pub fn enter(&mut self, price: u64) {
        self.order = self.venue.send(self.row.order(price, price));
    }

    /// Makes the order arrive, with a price of 160, at a book whose only ask has this price. A stop order is entered
    /// first, and then triggered by a trade.
    pub fn meet_ask(&mut self, ask: u64) {
        if self.row.has_stop() {
            self.order = self.venue.accept(self.row.order(160, DISTANT_LEG));
            self.venue.sell(100, ask);
            self.venue.reference(120);
            self.venue.cross(110);
        } else {
            self.venue.sell(100, ask);
            self.enter(160);
        }
    }
}
