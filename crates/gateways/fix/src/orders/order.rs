//! The state of one order, and its description in an ExecutionReport.

use std::fmt::Display;

use counterfoil_client::api::new_order::Pricing;
use counterfoil_client::api::{self, CancelReason, OrderStatus, Side, TimeInForce};

use crate::codec::{Body, Decimal, Timestamp};
use crate::instruments::Instrument;
use crate::tags;

/// The maximum number of decimal places that AvgPx has in addition to those of a price.
const AVERAGE_PLACES: u32 = 6;
/// The scale that displays a rate in basis points. The ledger's rates are in millionths, and a basis point is 100.
pub const BASIS_POINT_SCALE: u32 = 2;
/// The OrderID or OrigClOrdID of an order that does not exist.
pub const NONE: &str = "NONE";

/// An order as its last report described it.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Order {
    /// The order id; 0 before the ledger accepts the order, and for a side of an off-book trade, which has no order.
    pub id: u64,
    /// The id or key of the command that entered the order.
    pub command_id: bytes::Bytes,
    /// The ClOrdID of the last accepted request.
    pub cl_ord_id: String,
    /// The current terms. `terms.quantity` is OrderQty.
    pub terms: api::NewOrder,
    pub open: u64,
    /// CumQty, which excludes cancelled trades.
    pub filled: u64,
    /// The part of CumQty that the ledger omits, because trades were revised below feature level 4.
    pub uncounted: i64,
    /// The sum of price × quantity over all fills. Unlike the ledger's notional, it is not rounded.
    pub value: u128,
    /// Whether the order waits for its stop price.
    pub is_waiting: bool,
    pub is_expired: bool,
    /// Whether a mass quote entered the order. Its ClOrdID is then the QuoteID of the last one that changed it.
    pub is_quote: bool,
    /// The trading day on which the order got `cl_ord_id`, as YYYYMMDD; 0 without a schedule.
    pub day: u32,
}

fn nonzero(number: u64) -> Option<u64> {
    (number != 0).then_some(number)
}

impl Order {
    /// Creates an order without fills.
    pub fn new(command_id: bytes::Bytes, cl_ord_id: String, terms: api::NewOrder) -> Self {
        let order = Self { command_id, cl_ord_id, open: terms.quantity, terms, ..Self::default() };
        Self { is_waiting: order.has_stop(), ..order }
    }

    /// Converts the ledger's state of an order.
    pub fn from_ledger(order: &api::Order, state: &api::OrderState, cl_ord_id: String) -> Self {
        let filled = order.filled.saturating_add_signed(state.uncounted_quantity);
        // A budget makes the quantity only an upper limit.
        let is_exact =
            order.open > 0 || (order.status(), order.end_reason()) == (OrderStatus::Filled, CancelReason::BudgetSpent);
        let terms = api::NewOrder {
            account_id: order.account_id,
            market_id: order.market_id,
            side: order.side,
            quantity: if is_exact { filled + order.open } else { order.quantity.max(filled) },
            pricing: order.pricing.map(|pricing| match pricing {
                api::order::Pricing::LimitPrice(price) => Pricing::LimitPrice(price),
                api::order::Pricing::WorstPrice(price) => Pricing::WorstPrice(price),
                api::order::Pricing::QuoteBudget(budget) => Pricing::QuoteBudget(budget),
            }),
            time_in_force: order.time_in_force,
            expires_at: order.expires_at,
            post_only: order.post_only,
            self_trade_prevention: order.self_trade_prevention,
            stop_price: order.stop_price,
            stop_worst_price: order.stop_worst_price,
            display_quantity: order.display_quantity,
            trail: order.trail,
            trail_rate: order.trail_rate,
            protection_rate: order.protection_rate,
            short_sale: order.short_sale,
            ..api::NewOrder::default()
        };
        Self {
            id: order.order_id,
            open: order.open,
            filled,
            uncounted: state.uncounted_quantity,
            value: state.filled_value.parse().unwrap_or_default(),
            is_waiting: order.waiting,
            is_expired: order.status() == OrderStatus::Expired,
            is_quote: order.quote,
            ..Self::new(order.client_order_id.to_vec().into(), cl_ord_id, terms)
        }
    }

    pub const fn trails(&self) -> bool {
        self.terms.trail != 0 || self.terms.trail_rate != 0
    }

    pub fn is_multi_day(&self) -> bool {
        matches!(self.terms.time_in_force(), TimeInForce::GoodTillCancel | TimeInForce::GoodTillDate)
    }

    const fn has_stop(&self) -> bool {
        self.terms.stop_price != 0 || self.trails()
    }

    /// Sets the limit price, or the worst price of a market order.
    pub const fn set_price(&mut self, new: u64) {
        if let Some(Pricing::LimitPrice(price) | Pricing::WorstPrice(price)) = &mut self.terms.pricing {
            *price = new;
        }
    }

    /// Adds a fill to CumQty and AvgPx.
    pub fn add_fill(&mut self, price: u64, quantity: u64) {
        self.value = self.value.saturating_add(u128::from(price) * u128::from(quantity));
        self.filled = self.filled.saturating_add(quantity);
    }

    /// Returns AvgPx(6), rounded half up.
    fn average_price(&self, scale: u32) -> Decimal {
        let (value, filled, extra) = (self.value, u128::from(self.filled.max(1)), 10_u128.pow(AVERAGE_PLACES));
        let units =
            (value / filled).saturating_mul(extra).saturating_add((value % filled * extra + filled / 2) / filled);
        let zeros = (1..=AVERAGE_PLACES).rev().find(|zeros| units.is_multiple_of(10_u128.pow(*zeros))).unwrap_or(0);
        Decimal((units / 10_u128.pow(zeros)).cast_signed(), scale + AVERAGE_PLACES - zeros)
    }

    /// Returns OrdStatus(39).
    pub const fn status(&self) -> char {
        match (self.open, self.filled) {
            (0, _) if self.is_expired => 'C',
            (0, filled) if filled >= self.terms.quantity && filled > 0 => '2',
            (0, _) => '4',
            (_, 0) => '0',
            _ => '1',
        }
    }

    /// Returns Side(54).
    pub fn side(&self) -> &'static str {
        match self.terms.side() {
            Side::Buy => "1",
            _ if self.terms.short_sale => "5",
            _ => "2",
        }
    }

    /// Returns OrdType(40).
    pub const fn ord_type(&self) -> &'static str {
        match (self.terms.pricing, self.has_stop()) {
            (None, _) if self.terms.protection_rate.is_none() => "",
            _ if self.trails() && !matches!(self.terms.pricing, Some(Pricing::LimitPrice(_))) => "P",
            (Some(Pricing::LimitPrice(_)), false) => "2",
            (Some(Pricing::LimitPrice(_)), true) => "4",
            (_, false) => "1",
            (_, true) => "3",
        }
    }

    /// Returns TimeInForce(59).
    fn time_in_force(&self) -> &'static str {
        match self.terms.time_in_force() {
            TimeInForce::Day => "0",
            TimeInForce::GoodTillCancel => "1",
            TimeInForce::ImmediateOrCancel => "3",
            TimeInForce::FillOrKill => "4",
            TimeInForce::GoodTillDate => "6",
            TimeInForce::AtTheOpen => "2",
            TimeInForce::AtTheClose => "7",
            TimeInForce::GoodForAuction => "B",
            TimeInForce::Unspecified => "",
        }
    }

    /// Builds an ExecutionReport with the order's current state.
    pub fn report(&self, instrument: &Instrument, exec_type: char, exec_id: impl Display, time: Timestamp) -> Body {
        let order_id: &dyn Display = if self.id == 0 { &NONE } else { &self.id };
        let report = Body::new("8")
            .with(tags::ORDER_ID, order_id)
            .with(tags::CL_ORD_ID, &self.cl_ord_id)
            .with(tags::EXEC_ID, exec_id)
            .with(tags::EXEC_TYPE, exec_type)
            .with(tags::ORD_STATUS, self.status())
            .with(tags::ACCOUNT, self.terms.account_id)
            .with(tags::SYMBOL, &instrument.symbol)
            .with(tags::SIDE, self.side());
        self.with_terms(report, instrument)
            .with(tags::LEAVES_QTY, instrument.quantity(self.open))
            .with(tags::CUM_QTY, instrument.quantity(self.filled))
            .with(tags::AVG_PX, self.average_price(instrument.price_scale))
            .with(tags::TRANSACT_TIME, time)
    }

    fn with_terms(&self, report: Body, instrument: &Instrument) -> Body {
        let terms = &self.terms;
        let mut report =
            report.with(tags::ORDER_QTY, instrument.quantity(terms.quantity)).with(tags::ORD_TYPE, self.ord_type());
        match terms.pricing {
            Some(Pricing::LimitPrice(price) | Pricing::WorstPrice(price)) => {
                report.push(tags::PRICE, instrument.price(price))
            }
            Some(Pricing::QuoteBudget(budget)) => report.push(tags::CASH_ORDER_QTY, instrument.money(budget)),
            None => {}
        }
        if self.trails() {
            let (offset_type, Decimal(distance, scale)) = match terms.trail {
                0 => (1, Decimal(terms.trail_rate.into(), BASIS_POINT_SCALE)),
                trail => (0, instrument.price(trail)),
            };
            // The offset is added to the best price, so a sell's is negative.
            report.push(
                tags::PEG_OFFSET_VALUE,
                Decimal(if terms.side() == Side::Buy { distance } else { -distance }, scale),
            );
            report.push(tags::PEG_OFFSET_TYPE, offset_type);
        }
        // In the ledger, a day order has an expiry time too.
        let has_expiry = terms.time_in_force() == TimeInForce::GoodTillDate;
        report
            .with(tags::TIME_IN_FORCE, self.time_in_force())
            .with_some(tags::EXPIRE_TIME, has_expiry.then_some(Timestamp(terms.expires_at)))
            .with_some(tags::STOP_PX, nonzero(terms.stop_price).map(|price| instrument.price(price)))
            .with_some(tags::EXEC_INST, terms.post_only.then_some('6').or(self.trails().then_some('a')))
            .with_some(tags::MAX_FLOOR, nonzero(terms.display_quantity).map(|it| instrument.quantity(it)))
            .with_some(tags::WORKING_INDICATOR, self.has_stop().then_some(if self.is_waiting { 'N' } else { 'Y' }))
    }
}
