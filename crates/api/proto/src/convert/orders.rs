//! The mappings of orders and their events, and the rules for combining an order's fields.

use super::prelude::*;

/// The largest trailing rate, in millionths. At 100%, the stop price of a sell would be zero.
const TRAIL_RATE_MAX: u32 = 999_999;

/// The largest protection, in millionths.
const PROTECTION_MAX: u32 = 1_000_000;

const RESTING_ONLY: &str = "is allowed only for limit orders that can rest (not IOC or FOK)";

two_way! {
    |wire, it|
    NewOrder {
        side,
        time_in_force = time_in_force(wire),
        expires_at,
        post_only,
        self_trade_prevention = or(SelfTradePrevention::CancelNewest),
        account_id: account,
        market_id: market,
        quantity,
    }
    incoming { pricing: pricing(wire)? }
    outgoing { pricing: it.pricing.to_wire() }
    // These are the order's terms (see `order_body`) and its lifetime (see `lifetime.rs`).
    unmapped {
        stop_price, display_quantity, trail, stop_limit_price, stop_worst_price, trail_rate, activation_price,
        session_id, expires_after_seconds, protection_rate, lease_id, short_sale, deadline, keep_on_disconnect,
    }
    check order_is_consistent;

    BuyPurchase { purchase_id: purchase, order = order_without_terms };
    ReplaceOrder { account_id: account, order, quantity, limit_price: price };
    AmendOrder { account_id: account, order, quantity, limit_price: price, stop_price: stop }
    incoming { older_form: false }
    check amends_something;
    CancelOrder { account_id: account, order };
    MassCancel { account_id: account, market_id: market, side };

    // The server implements `while_connected`.
    CancelAllAfter { account_id: account, seconds = at_most(CancelAllAfter::SECONDS_MAX) } unmapped { while_connected };
    CancelSessionAfter {
        account_id: account,
        session_id: session,
        seconds = at_most(CancelAllAfter::SECONDS_MAX),
        lease_id: lease,
        renew_only,
    }
    incoming { held: false }
    unmapped { while_connected }
    check renews_a_lease;
}

oneof! {
    new_order::Pricing as Pricing {
        LimitPrice(limit_price): Limit,
        WorstPrice(worst_price): MarketToPrice,
        QuoteBudget(quote_budget): MarketForBudget,
    }
}

oneof! {
    order_reference::Reference as OrderRef { OrderId(order_id): OrderId, ClientOrderId(client_order_id): ClientOrderId }
}

one_way! {
    |it|
    OrderReference as OrderRef {} outgoing { reference: it.to_wire() };
    OrderAccepted { client_order_id: id, order };
    OrderDisplayed { order_id: order, account_id: account, market_id: market, shown, open, queued };
    OrderTriggered { order_id: order, account_id: account, market_id: market, side, price, open };
    OrderReplaced {
        order_id: order,
        account_id: account,
        market_id: market,
        side,
        quantity,
        limit_price: price,
        open,
        priority_kept,
    };
    OrderReduced { order_id: order, account_id: account, market_id: market, reduced, open };
    OrderCancelled { order_id: order, account_id: account, market_id: market, open, reason };
    StopAmended { order_id: order, account_id: account, market_id: market, stop_price: price };
    MassCancelled { account_id: account, market_id: market, side, count };
    CancelAllSet { account_id: account, cancel_all_at: at };
    SessionTimerSet { account_id: account, session_id: session, cancel_at: at, lease_id: lease, held };
}

/// Builds a message that has the fields of an order's terms, given its other fields. Not every such message has the deadline.
macro_rules! with_terms {
    ($terms:expr, $message:ident { $($other_fields:tt)* }) => {{
        let OrderTerms {
            stop, display, trail, stop_leg, trail_rate, activation, session, protection, is_short_sale, lease,
            deadline: _, is_kept_on_disconnect,
        } = $terms;
        pb::$message {
            stop_price: stop.to_wire(),
            display_quantity: display.to_wire(),
            trail: trail.to_wire(),
            stop_limit_price: if let Some(Pricing::Limit(price)) = stop_leg { price.0 } else { 0 },
            stop_worst_price: if let Some(Pricing::MarketToPrice(price)) = stop_leg { price.0 } else { 0 },
            trail_rate: trail_rate.to_wire(),
            activation_price: activation.to_wire(),
            session_id: session.to_wire(),
            protection_rate: protection,
            short_sale: is_short_sale,
            lease_id: lease.to_wire(),
            keep_on_disconnect: is_kept_on_disconnect,
            $($other_fields)*
        }
    }};
}

/// Sets the fields of an order that its terms determine.
#[must_use]
pub fn order_with_terms(order: pb::Order, terms: &OrderTerms) -> pb::Order {
    with_terms!(*terms, Order { ..order })
}

impl ToWire<pb::NewOrder> for EnterOrder {
    fn to_wire(&self) -> pb::NewOrder {
        let (terms, order): (_, pb::NewOrder) = (OrderTerms::of(&self.terms), self.order.to_wire());
        let order = pb::NewOrder {
            pricing: order.pricing.filter(|_| terms.protection.is_none()),
            deadline: terms.deadline.to_wire(),
            ..order
        };
        with_terms!(terms, NewOrder { ..order })
    }
}

impl ToWire<pb::OrderTermsSet> for OrderTermsSet {
    fn to_wire(&self) -> pb::OrderTermsSet {
        let terms = OrderTerms::of(&self.terms);
        with_terms!(
            terms,
            OrderTermsSet {
                order_id: self.order.0,
                account_id: self.account.0,
                market_id: self.market.0,
                deadline: terms.deadline.to_wire()
            }
        )
    }
}

impl FromWire<Option<pb::OrderReference>> for OrderRef {
    fn from_wire(wire: &Option<pb::OrderReference>, field: &str) -> Validated<Self> {
        let pb::OrderReference { reference } = required(wire.as_ref(), field)?;
        Self::from_wire(reference, "").map_err(|error| error.within(field))
    }
}

/// Converts an order. An order without extra terms is still encoded as `NewOrder`, as it was before terms existed, so a
/// retry is still recognized as the same command.
#[inline]
pub(super) fn order_body(wire: &pb::NewOrder) -> Validated<Body> {
    let order = NewOrder::from_wire(wire, "")?;
    if first_term(wire).is_none() {
        return Ok(Body::NewOrder(order));
    }
    check_terms(wire, &order)?;
    Ok(Body::EnterOrder(Box::new(EnterOrder { terms: terms(wire, &order)?, order })))
}

fn order_without_terms(wire: &Option<pb::NewOrder>, field: &str) -> Validated<NewOrder> {
    match wire.as_ref().and_then(first_term) {
        Some(term) => Err(Invalid::not_allowed(term, "is not allowed in a BuyPurchase command").within(field)),
        None => NewOrder::from_wire(wire, field),
    }
}

/// Returns the name of the first field of an [`OrderTerm`] that is set, if any.
const fn first_term(wire: &pb::NewOrder) -> Option<&'static str> {
    match wire {
        pb::NewOrder { stop_price: 1.., .. } => Some("stop_price"),
        pb::NewOrder { display_quantity: 1.., .. } => Some("display_quantity"),
        pb::NewOrder { trail: 1.., .. } => Some("trail"),
        pb::NewOrder { stop_limit_price: 1.., .. } => Some("stop_limit_price"),
        pb::NewOrder { stop_worst_price: 1.., .. } => Some("stop_worst_price"),
        pb::NewOrder { trail_rate: 1.., .. } => Some("trail_rate"),
        pb::NewOrder { activation_price: 1.., .. } => Some("activation_price"),
        pb::NewOrder { session_id: 1.., .. } => Some("session_id"),
        pb::NewOrder { protection_rate: Some(_), .. } => Some("protection_rate"),
        pb::NewOrder { short_sale: true, .. } => Some("short_sale"),
        pb::NewOrder { lease_id: 1.., .. } => Some("lease_id"),
        pb::NewOrder { deadline: 1.., .. } => Some("deadline"),
        pb::NewOrder { keep_on_disconnect: true, .. } => Some("keep_on_disconnect"),
        _ => None,
    }
}

const fn has_stop(wire: &pb::NewOrder) -> bool {
    wire.stop_price != 0 || wire.trail != 0 || wire.trail_rate != 0
}

fn check_terms(wire: &pb::NewOrder, order: &NewOrder) -> Validated<()> {
    let has_budget = matches!(order.pricing, Pricing::MarketForBudget(_));
    let has_absolute_stop = wire.stop_price != 0 || wire.trail != 0;
    let is_trailing = wire.trail != 0 || wire.trail_rate != 0;
    if wire.keep_on_disconnect {
        let is_multi_day = matches!(order.time_in_force, TimeInForce::GoodTillCancel | TimeInForce::GoodTillDate);
        forbid(!is_multi_day, "keep_on_disconnect", "is allowed only for good-till-cancel and good-till-date orders")?;
        forbid(wire.lease_id != 0, "keep_on_disconnect", "cannot be combined with lease_id")?;
    }
    forbid(wire.short_sale && order.side == Side::Buy, "short_sale", "is allowed only for sell orders")?;
    forbid(has_stop(wire) && wire.post_only, "post_only", "is not allowed for stop orders")?;
    forbid(has_stop(wire) && has_budget, "quote_budget", "is not allowed for stop orders; use worst_price instead")?;
    forbid(wire.display_quantity != 0 && !rests(order), "display_quantity", RESTING_ONLY)?;
    forbid(wire.trail != 0 && wire.stop_price != 0, "trail", "cannot be combined with stop_price")?;
    forbid(wire.trail_rate != 0 && has_absolute_stop, "trail_rate", "cannot be combined with stop_price or trail")?;
    forbid(wire.activation_price != 0 && !is_trailing, "activation_price", "requires trail or trail_rate")
}

/// Returns the terms that are set, sorted by tag.
fn terms(wire: &pb::NewOrder, order: &NewOrder) -> Validated<Vec<OrderTerm>> {
    let trail_rate = at_most(&wire.trail_rate, "trail_rate", TRAIL_RATE_MAX)?;
    let terms = [
        Option::from_wire(&wire.stop_price, "stop_price")?.map(OrderTerm::Stop),
        Option::from_wire(&wire.display_quantity, "display_quantity")?.map(OrderTerm::Display),
        Option::from_wire(&wire.trail, "trail")?.map(OrderTerm::Trail),
        stop_leg(wire, order)?.map(OrderTerm::StopLeg),
        (trail_rate != 0).then_some(OrderTerm::TrailRate(trail_rate)),
        Option::from_wire(&wire.activation_price, "activation_price")?.map(OrderTerm::Activation),
        Option::from_wire(&wire.session_id, "session_id")?.map(OrderTerm::Session),
        wire.protection_rate
            .map(|rate| at_most(&rate, "protection_rate", PROTECTION_MAX))
            .transpose()?
            .map(OrderTerm::Protection),
        wire.short_sale.then_some(OrderTerm::ShortSale(true)),
        Option::from_wire(&wire.deadline, "deadline")?.map(OrderTerm::Deadline),
        wire.keep_on_disconnect.then_some(OrderTerm::KeptOnDisconnect(true)),
        Option::from_wire(&wire.lease_id, "lease_id")?.map(OrderTerm::Lease),
    ];
    Ok(terms.into_iter().flatten().collect())
}

fn stop_leg(wire: &pb::NewOrder, order: &NewOrder) -> Validated<Option<Pricing>> {
    let (field, pricing) = match (wire.stop_limit_price, wire.stop_worst_price) {
        (0, 0) => return Ok(None),
        (limit, 0) => ("stop_limit_price", Pricing::Limit(Price::from_wire(&limit, "stop_limit_price")?)),
        (0, worst) => ("stop_worst_price", Pricing::MarketToPrice(Price::from_wire(&worst, "stop_worst_price")?)),
        _ => return Err(Invalid::not_allowed("stop_worst_price", "cannot be combined with stop_limit_price")),
    };
    let message = "requires a limit order that can rest (not IOC or FOK), and one of stop_price, trail or trail_rate";
    forbid(!(has_stop(wire) && rests(order)), field, message)?;
    Ok(Some(pricing))
}

/// Converts the order type. A protected market order has no price until the ledger gives it one.
#[inline]
fn pricing(wire: &pb::NewOrder) -> Validated<Pricing> {
    if wire.protection_rate.is_none() {
        return FromWire::from_wire(&wire.pricing, "pricing");
    }
    let message = "cannot be combined with limit_price, worst_price or quote_budget";
    forbid(wire.pricing.is_some(), "protection_rate", message)?;
    Ok(Pricing::MarketToPrice(Price(0)))
}

/// Returns whether the order's unfilled remainder stays in the book.
fn rests(order: &NewOrder) -> bool {
    rests_in_book(order.time_in_force) && matches!(order.pricing, Pricing::Limit(_))
}

const fn rests_in_book(time_in_force: TimeInForce) -> bool {
    !matches!(time_in_force, TimeInForce::ImmediateOrCancel | TimeInForce::FillOrKill)
}

#[inline]
fn time_in_force(number: &i32, field: &str, order: &pb::NewOrder) -> Validated<TimeInForce> {
    use pb::new_order::Pricing::{LimitPrice, WorstPrice};
    // A stop market order waits for its trigger, so it needs the same time-in-force options as a limit order.
    if matches!(order.pricing, Some(LimitPrice(_))) || has_stop(order) {
        let requested = or(number, field, TimeInForce::GoodTillCancel)?;
        let is_auction_stop = requested.is_for_auction() && has_stop(order);
        forbid(is_auction_stop, field, "cannot be good-for-auction for a stop order")?;
        return Ok(requested);
    }
    let requested = or(number, field, TimeInForce::ImmediateOrCancel)?;
    let joins_auction =
        requested.is_for_auction() && (matches!(order.pricing, Some(WorstPrice(_))) || order.protection_rate.is_some());
    let message = "of a market order must be immediate-or-cancel or fill-or-kill, or good-for-auction with worst_price";
    forbid(rests_in_book(requested) && !joins_auction, field, message)?;
    Ok(requested)
}

#[inline]
fn order_is_consistent(it: &NewOrder) -> Validated<()> {
    let has_budget = matches!(it.pricing, Pricing::MarketForBudget(_));
    forbid(has_budget && it.side == Side::Sell, "quote_budget", "is allowed only for buy orders")?;
    if it.time_in_force == TimeInForce::GoodTillDate {
        required(it.expires_at, "expires_at")?;
    } else {
        forbid(it.expires_at.is_some(), "expires_at", "is allowed only for good-till-date orders")?;
    }
    forbid(it.post_only && !rests_in_book(it.time_in_force), "post_only", RESTING_ONLY)
}

fn renews_a_lease(it: &CancelSessionAfter) -> Validated<()> {
    ensure(it.lease.is_some() || !it.renew_only, "lease_id", Reason::Missing, "is required with renew_only")
}

fn amends_something(it: &AmendOrder) -> Validated<()> {
    let has_change = it.quantity.is_some() || it.price.is_some() || it.stop.is_some();
    ensure(has_change, "quantity", Reason::Missing, "or limit_price or stop_price is required")
}
