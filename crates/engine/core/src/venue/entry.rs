//! Order entry. All checks run before anything changes.
//!
//! The checks run in this order, and the first failure is the rejection reason: deadline, lease, account, market
//! (unknown, delisted, suspended, halted or closed), closing time, number of fee classes, whether the phase accepts the
//! order, quantity, price, size, expiry, whether the account may hold the received asset, number of open orders,
//! post-only, overflow of totals, buying power or stock, trading limits, stop terms, display quantity, fill-or-kill.

use super::hooks::VenueHooks;
use super::iceberg::check_display;
use super::markets::MarketEntry;
use super::orders::OrderEntry;
use super::records::{Order, Stop};
use super::reservation::reservation;
use crate::base::{Context, LedgerOf};
use crate::command::{EnterOrder, NewOrder, OrderTerm, OrderTerms, Pricing};
use crate::event::{EventBody, OrderAccepted, OrderTermsSet};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::{NO_SLOT, Slot};
use crate::types::{
    AccountId, Amount, CommandId, LeaseId, OrderId, Price, Quantity, SessionId, Side, TimeInForce, Timestamp,
};

/// The maximum number of open orders per account. A mass cancel ends them all in one record, which must stay small
/// enough to store and send.
pub const OPEN_ORDERS_MAX: u32 = 1 << 16;

/// The session and the lease of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Tags {
    pub session: Option<SessionId>,
    pub lease: Option<LeaseId>,
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Enters an order. If `purchase` is set, all of the order's trades are receipts against that planned purchase.
    pub(crate) fn new_order(
        &mut self,
        id: CommandId,
        new: &NewOrder,
        purchase: Option<Slot>,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let (market, mut taker) = self.admit(id, new, &OrderTerms::default(), cx)?;
        let entry = &self.venue.markets[market];
        if taker.order.time_in_force == TimeInForce::FillOrKill {
            self.check_fillable(entry, &taker.order, purchase.is_some(), cx)?;
        }
        self.accept(id, new, &mut taker, cx);
        if let Some(purchase) = purchase {
            P::link_order(self, purchase, id, cx);
        }
        self.match_new(market, &mut taker, cx);
        Ok(())
    }

    /// Enters an order with additional terms.
    pub(crate) fn enter_order(
        &mut self,
        id: CommandId,
        enter: &EnterOrder,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let terms = OrderTerms::of(&enter.terms);
        self.check_deadline(terms.deadline)?;
        if let Some(lease) = terms.lease {
            self.venue.check_lease(enter.order.account, lease)?;
        }
        let new = self.with_protection(&enter.order, &terms, cx)?;
        let (market, mut taker) = self.admit(id, &new, &terms, cx)?;
        let entry = &self.venue.markets[market];
        check_stop(self, entry, &taker.order, &terms, self.stop_value(market, &Stop::of(taker.order.id, &terms)), cx)?;
        check_display(self, &taker.order, &entry.market, cx)?;
        if taker.order.time_in_force == TimeInForce::FillOrKill {
            if !terms.has_stop() {
                self.check_fillable(entry, &taker.order, false, cx)?;
            } else if cx.search_budget.is_spent() {
                // The stop may be triggered on entry, when its search can no longer be refused.
                return Err(Rejection::SearchLimit);
            }
        }
        self.accept(id, &new, &mut taker, cx);
        let Order { id: order, account, market: market_id, .. } = taker.order;
        let payload = OrderTermsSet { order, account, market: market_id, terms: enter.terms.clone() };
        self.emit(EventBody::OrderTermsSet(Box::new(payload)), cx);
        if let Some(rate) = terms.protection.filter(|_| terms.has_stop() || new.time_in_force.is_for_auction()) {
            self.keep_protection(order, rate);
        }
        if terms.has_stop() {
            self.enter_stop(market, taker, &terms, cx);
        } else {
            self.match_new(market, &mut taker, cx);
        }
        self.tag_order(account, order, Tags { session: terms.session, lease: terms.lease });
        if terms.is_kept_on_disconnect {
            self.keep_on_disconnect(order);
        }
        Ok(())
    }

    pub(super) fn check_deadline(&self, deadline: Option<Timestamp>) -> Result<(), Rejection> {
        if deadline.is_some_and(|deadline| deadline < self.time()) { Err(Rejection::DeadlinePassed) } else { Ok(()) }
    }

    /// Enters a limit order as a quote. The caller must index it if it rests.
    pub(super) fn enter_quote(
        &mut self,
        id: CommandId,
        new: &NewOrder,
        tags: Tags,
        cx: &mut Context<'_>,
    ) -> Result<OrderId, Rejection> {
        let (market, mut taker) = self.admit(id, new, &OrderTerms::default(), cx)?;
        taker.is_quote = true;
        self.accept(id, new, &mut taker, cx);
        let order = taker.order.id;
        let terms = [tags.session.map(OrderTerm::Session), tags.lease.map(OrderTerm::Lease)];
        let terms: Vec<OrderTerm> = terms.into_iter().flatten().collect();
        if !terms.is_empty() {
            let set = OrderTermsSet { order, account: new.account, market: new.market, terms };
            self.emit(EventBody::OrderTermsSet(Box::new(set)), cx);
        }
        self.match_new(market, &mut taker, cx);
        self.tag_order(new.account, order, tags);
        Ok(order)
    }

    #[inline]
    fn tag_order(&mut self, account: AccountId, order: OrderId, tags: Tags) {
        if let Some(session) = tags.session {
            self.join_session(order, session);
        }
        if let Some(lease) = tags.lease {
            self.join_lease(account, order, lease);
        }
    }

    /// Returns the terms of an open order that are still in force. A triggered order has no stop terms, and an
    /// activated order has no activation price. `stop` is the current stop price, also of a trailing stop.
    #[must_use]
    pub fn order_terms(&self, id: OrderId) -> OrderTerms {
        OrderTerms {
            stop: self.stop_price(id),
            display: self.order(id).map(|order| order.display).filter(|display| *display > Quantity(0)),
            session: self.venue.terms.sessions.orders.get(id),
            lease: self.venue.terms.leases.orders.get(id),
            protection: self.venue.terms.protections.get(&id).copied(),
            is_kept_on_disconnect: self.venue.terms.sessions.kept.contains(&id),
            ..self.venue.stop_of(id).map(Stop::terms).unwrap_or_default()
        }
    }

    /// Matches an accepted order, and adds any remainder to the book.
    #[inline]
    fn match_new(&mut self, market: Slot, taker: &mut OrderEntry, cx: &mut Context<'_>) {
        self.match_incoming(market, taker, cx);
        if taker.order.open > Quantity(0) {
            self.add_resting(market, *taker, cx);
        }
    }

    /// Validates a new order, and returns its market's slot and its entry. Nothing is reserved yet.
    #[inline(always)]
    fn admit(
        &mut self,
        id: CommandId,
        new: &NewOrder,
        terms: &OrderTerms,
        cx: &Context<'_>,
    ) -> Result<(Slot, OrderEntry), Rejection> {
        let owner = self.active_account(new.account)?;
        let market = self.venue.open_market(new.market)?;
        let order = Order::entered(self.next_sequence(), id, new);
        let (waits, display) = (terms.has_stop(), terms.display.unwrap_or_default());
        let leg_price = terms.stop_leg.and_then(Pricing::limit).unwrap_or_default();
        let mut order = Order { entered_by: cx.caller, display, leg_price, ..order };
        if order.time_in_force == TimeInForce::Day {
            order.expires_at = Some(self.venue.closing_time(new.market).ok_or(Rejection::NoClosingTime)?);
        }
        order.fee_class = self.current_fee_class(market, &order)?;
        let entry = &self.venue.markets[market];
        // Prefetch the index bucket for the order id, in case the order rests in the book. The prefetch pipeline could
        // not do this, because the id was not assigned yet.
        self.venue.orders.prefetch(order.id);
        entry.check_phase(&order, waits).map_err(|reason| self.explain_bands(reason, &entry.market, cx))?;
        let stop_value = if waits { self.stop_value(market, &Stop::of(order.id, terms)) } else { Price(0) };
        check_terms(self, entry, &order, stop_value, None, cx)?;
        if let Some(at) = order.expires_at {
            self.check_future(at)?;
        }
        self.check_allowed(owner, entry.received_asset(order.side))?;
        if (waits || order.rests()) && self.books.accounts()[owner].orders.len() >= OPEN_ORDERS_MAX {
            return Err(cx.explain(Rejection::OpenOrdersAboveMax, [Figure::MaximumCount(OPEN_ORDERS_MAX.into())]));
        }
        // A market order cannot be post-only, even during an auction, because its purpose is to take liquidity.
        if order.post_only && !matches!(order.pricing, Pricing::Limit(_)) && self.has(Rule::AuctionTakerByPriority) {
            return Err(Rejection::PostOnlyWouldTrade);
        }
        order.reserved = check_bounds(entry, &order, Quantity(0))?;
        self.check_spend(owner, entry.given(order.side), order.reserved.0, cx)?;
        self.check_outflow(owner, None, entry.given(order.side), order.reserved.0, cx)?;
        self.check_limits(entry, &order, None, terms.waits(), cx)?;
        Ok((market, OrderEntry::new(order, owner, NO_SLOT)))
    }

    /// Accepts a validated order and reserves its maximum cost.
    #[inline(always)]
    fn accept(&mut self, id: CommandId, new: &NewOrder, entry: &mut OrderEntry, cx: &mut Context<'_>) {
        let given = self
            .venue
            .markets
            .find(new.market)
            .map(|market| market.given(new.side))
            .expect("the market was checked on admission");
        entry.reservation_slot = self.balance_slot(entry.owner, given);
        self.post(entry.reservation_slot, 0, entry.order.reserved.0, cx);
        let mut order = new.clone();
        if order.time_in_force == TimeInForce::Day {
            order.expires_at = entry.order.expires_at;
        }
        self.emit(EventBody::OrderAccepted(OrderAccepted { id, order }), cx);
    }
}

/// Rejects a stop price, trailing distance, activation price or stop leg that is not valid in this market.
fn check_stop(
    ledger: &LedgerOf<impl VenueHooks>,
    entry: &MarketEntry,
    order: &Order,
    terms: &OrderTerms,
    stop_value: Price,
    cx: &Context<'_>,
) -> Result<(), Rejection> {
    // Request validation has already checked everything except the tick size.
    let is_valid = match (terms.stop, terms.trail, terms.trail_rate) {
        (None, None, None) => terms.stop_leg.is_none() && terms.activation.is_none(),
        (Some(_), None, None) if terms.activation.is_some() => false,
        (Some(_), None, None) | (None, Some(_), None) | (None, None, Some(_)) => {
            let is_positive = ![terms.trail, terms.activation].contains(&Some(Price(0))) && terms.trail_rate != Some(0);
            is_positive && Stop::of(order.id, terms).is_valid(entry.market.tick) && order.limit().is_some()
        }
        _ => false,
    };
    match terms.stop_leg {
        None if is_valid => Ok(()),
        Some(pricing) if is_valid && order.rests() && order.has_stop_leg() => {
            check_terms(ledger, entry, &Order { pricing, ..*order }, stop_value, None, cx)
        }
        _ => {
            let mut prices = [terms.stop, terms.trail, terms.activation].into_iter().flatten();
            let off_tick = prices.find(|price| !price.0.is_multiple_of(entry.market.tick.0));
            Err(off_tick
                .map_or(Rejection::PriceNotOnTick, |price| ledger.venue.price_not_on_tick(&entry.market, price, cx)))
        }
    }
}

/// Rejects a quantity or price that is not valid in this market. `stop_value` is from [`LedgerOf::stop_value`], or zero.
///
/// For a replace, `before` is the existing order. The market's size limits may have been lowered since its entry, so
/// they apply only to an order that grows.
pub(super) fn check_terms(
    ledger: &LedgerOf<impl VenueHooks>,
    entry: &MarketEntry,
    order: &Order,
    stop_value: Price,
    before: Option<&Order>,
    cx: &Context<'_>,
) -> Result<(), Rejection> {
    let market = &entry.market;
    if i64::try_from(order.quantity.0).is_err() {
        return Err(Rejection::Overflow);
    }
    if order.quantity == Quantity(0) || !order.quantity.0.is_multiple_of(market.lot.0) {
        return Err(ledger.venue.quantity_not_in_lots(market, order.quantity, cx));
    }
    if order.quantity > market.quantity_max && before.is_none_or(|before| order.quantity > before.quantity) {
        let figures = [
            Figure::Asset(market.base),
            Figure::Requested(order.quantity.0.into()),
            Figure::Maximum(market.quantity_max.0.into()),
        ];
        return Err(cx.explain(Rejection::QuantityAboveMax, figures));
    }
    let notional = match (order.pricing, order.side) {
        (Pricing::Limit(price) | Pricing::MarketToPrice(price), _) => {
            // A protected stop may keep a worst price from an earlier tick size.
            let is_kept = || before.is_some_and(|it| it.pricing == order.pricing) && ledger.has(Rule::NarrowGuards);
            if price.0 == 0 || !(price.0.is_multiple_of(market.tick.0) || is_kept()) {
                return Err(ledger.venue.price_not_on_tick(market, price, cx));
            }
            if !entry.is_worth_a_unit(order, price, stop_value) {
                return Err(Rejection::NotionalBelowUnit);
            }
            entry.notional(price, order.quantity).ok_or(Rejection::Overflow)?
        }
        (Pricing::MarketForBudget(budget), Side::Buy) if budget.0 > 0 => budget.0,
        // Request validation already rejects this: a budget must be positive and is valid only for a buy.
        (Pricing::MarketForBudget(_), _) => return Err(Rejection::PriceNotOnTick),
    };
    let notional_before = || before.and_then(|before| entry.notional(before.limit()?, before.quantity));
    if notional > market.notional_max.0 && Some(notional) > notional_before() {
        let figures = [
            Figure::Asset(market.quote),
            Figure::Requested(notional.into()),
            Figure::Maximum(market.notional_max.0.into()),
        ];
        return Err(cx.explain(Rejection::NotionalAboveMax, figures));
    }
    if entry.notional_min > Amount(0) {
        check_minimum(entry, order, stop_value, before, cx)?;
    }
    Ok(())
}

/// Rejects an order below the market's minimum notional. A replace that only reduces an order is always allowed.
fn check_minimum(
    entry: &MarketEntry,
    order: &Order,
    stop_value: Price,
    before: Option<&Order>,
    cx: &Context<'_>,
) -> Result<(), Rejection> {
    let notional = match order.pricing {
        Pricing::Limit(limit) | Pricing::MarketToPrice(limit) => {
            let has_no_bids = entry.book.side(Side::Buy).best_price().is_none();
            let value = stop_value.max(entry.reference_price().filter(|_| has_no_bids).unwrap_or_default());
            entry.notional(entry.expected_price(order, limit, value), order.quantity).unwrap_or(i64::MAX)
        }
        Pricing::MarketForBudget(budget) => budget.0,
    };
    let is_reduction =
        before.is_some_and(|before| order.pricing == before.pricing && order.quantity <= before.quantity);
    if notional >= entry.notional_min.0 || is_reduction {
        return Ok(());
    }
    let figures = [
        Figure::Asset(entry.market.quote),
        Figure::Requested(notional.into()),
        Figure::Minimum(entry.notional_min.0.into()),
    ];
    Err(cx.explain(Rejection::NotionalBelowMin, figures))
}

/// Rejects a post-only order that would trade, and an order that could overflow a total. Returns the amount to reserve.
/// `resting` is the quantity that the order already has in the book.
///
/// The totals are the book's open quantity and the order's filled notional. A sell trades at no more than the best bid
/// as a taker, and at its limit price as a maker. Its filled notional plus the value of its open quantity at the higher
/// of these two prices must therefore fit in 63 bits. A buy trades at no more than its limit price, so its reservation
/// already bounds its notional.
pub(super) fn check_bounds(entry: &MarketEntry, order: &Order, resting: Quantity) -> Result<Amount, Rejection> {
    if order.post_only && entry.book.would_trade(order) {
        return Err(Rejection::PostOnlyWouldTrade);
    }
    let others = entry.book.side(order.side).open() - resting.0;
    others.checked_add(order.open.0).ok_or(Rejection::Overflow)?;
    if let Some(limit) = order.limit() {
        let best_bid = entry.book.side(Side::Buy).best_price().filter(|_| order.side == Side::Sell);
        let highest = best_bid.map_or(limit, |bid| bid.max(limit));
        let most = entry.notional(highest, order.open).ok_or(Rejection::Overflow)?;
        // Each trade can be rounded up by one quote unit, and the order has at most one trade per open lot.
        let rounded = if entry.fractions { order.open.0 / entry.market.lot.0 } else { 0 };
        let most = most.checked_add_unsigned(rounded).ok_or(Rejection::Overflow)?;
        most.checked_add(order.filled_notional.0).ok_or(Rejection::Overflow)?;
    }
    reservation(order, entry).ok_or(Rejection::Overflow)
}

#[cfg(test)]
mod tests {
    use crate::command::{Body, CreateMarket, MassCancel, NewOrder, Pricing, SetMarketPhase, Transfer};
    use crate::fixture::{ANN, BOB, BOLT, BOLT_USD, Exchange, FEES, FUNDS, ISSUER, USD, limit, transfer};
    use crate::rejection::Rejection;
    use crate::types::{
        AccountId, Amount, Code, FeeRate, MarketId, Phase, Price, Quantity, Side, TimeInForce, Timestamp,
    };

    fn rejection_of(exchange: &mut Exchange, order: NewOrder) -> Rejection {
        exchange.expect_rejection(Body::NewOrder(order))
    }

    #[test]
    fn the_last_unit_can_be_spent_and_not_one_more() {
        let mut exchange = Exchange::new();
        exchange.enter(limit(ANN, Side::Buy, 1, FUNDS as u64 - 100));
        assert_eq!(rejection_of(&mut exchange, limit(ANN, Side::Buy, 1, 101)), Rejection::InsufficientAvailable);
        exchange.enter(limit(ANN, Side::Buy, 1, 100));
        exchange.enter(limit(BOB, Side::Sell, FUNDS as u64, FUNDS as u64));
        assert_eq!(rejection_of(&mut exchange, limit(BOB, Side::Sell, 1, 1_000_001)), Rejection::InsufficientAvailable);
    }

    #[test]
    fn invalid_orders_get_the_expected_rejection() {
        let mut exchange = Exchange::new();
        exchange.enter(limit(BOB, Side::Sell, 5, 100));
        let buy = || limit(ANN, Side::Buy, 1, 90);
        let market = |pricing| NewOrder { pricing, time_in_force: TimeInForce::ImmediateOrCancel, ..buy() };
        let gtd = NewOrder { time_in_force: TimeInForce::GoodTillDate, expires_at: Some(Timestamp(0)), ..buy() };
        for (order, reason) in [
            (NewOrder { account: AccountId(99), ..buy() }, Rejection::UnknownAccount),
            (NewOrder { market: MarketId(99), ..buy() }, Rejection::UnknownMarket),
            (limit(ANN, Side::Buy, 0, 90), Rejection::QuantityNotInLots),
            (limit(ANN, Side::Buy, 1, 0), Rejection::PriceNotOnTick),
            (limit(ANN, Side::Buy, 1 << 63, 1), Rejection::Overflow),
            (limit(ANN, Side::Buy, 1 << 40, 1 << 40), Rejection::Overflow),
            (market(Pricing::MarketForBudget(Amount(0))), Rejection::PriceNotOnTick),
            (NewOrder { side: Side::Sell, ..market(Pricing::MarketForBudget(Amount(5))) }, Rejection::PriceNotOnTick),
            (gtd, Rejection::AlreadyExpired),
            (NewOrder { post_only: true, ..limit(ANN, Side::Buy, 1, 100) }, Rejection::PostOnlyWouldTrade),
        ] {
            assert_eq!(rejection_of(&mut exchange, order), reason);
        }
        for (phase, reason) in [(Phase::Halted, Rejection::MarketHalted), (Phase::Closed, Rejection::MarketClosed)] {
            exchange.accept(Body::SetMarketPhase(SetMarketPhase { market: BOLT_USD, phase }));
            assert_eq!(rejection_of(&mut exchange, buy()), reason);
        }
    }

    #[test]
    fn open_orders_per_account_are_limited() {
        let mut exchange = Exchange::new();
        let orders = vec![Body::NewOrder(limit(ANN, Side::Buy, 1, 1)); super::OPEN_ORDERS_MAX as usize];
        exchange.propose(false, orders);
        assert_eq!(rejection_of(&mut exchange, limit(ANN, Side::Buy, 1, 1)), Rejection::OpenOrdersAboveMax);
        let at_once = NewOrder { time_in_force: TimeInForce::ImmediateOrCancel, ..limit(ANN, Side::Buy, 1, 1) };
        exchange.enter(at_once);
        exchange.enter(limit(BOB, Side::Buy, 1, 1));
        exchange.accept(Body::MassCancel(MassCancel { account: ANN, market: None, side: None }));
        exchange.enter(limit(ANN, Side::Buy, 1, 1));
    }

    fn market(tick: u64, lot: u64, maker: i32, taker: i32) -> Body {
        Body::CreateMarket(CreateMarket {
            market: MarketId(2),
            symbol: Code::new("USD/BOLT").expect("valid code"),
            base: USD,
            quote: BOLT,
            tick: Price(tick),
            lot: Quantity(lot),
            maker_fee: FeeRate(maker),
            taker_fee: FeeRate(taker),
            fee_account: FEES,
            quantity_max: Quantity(1_000),
            notional_max: Amount(5_000),
            phase: Phase::Continuous,
            price_decimals: 0,
        })
    }

    #[test]
    fn inexact_tick_or_invalid_fees_are_rejected() {
        let mut exchange = Exchange::new();
        for (tick, lot) in [(1, 1), (10, 5), (0, 100), (100, 0)] {
            assert_eq!(
                exchange.expect_rejection(market(tick, lot, 0, 0)),
                Rejection::TickLotInexact,
                "{tick} by {lot}"
            );
        }
        for (maker, taker) in
            [(1_000_001, 0), (0, 1_000_001), (0, -1), (-2, 1), (-1_000_001, 1_000_000), (i32::MIN, i32::MAX)]
        {
            assert_eq!(exchange.expect_rejection(market(10, 10, maker, taker)), Rejection::FeeOutOfRange);
        }
        exchange.accept(market(10, 10, -1, 1));
        let order = |quantity, price| NewOrder { market: MarketId(2), ..limit(ANN, Side::Sell, quantity, price) };
        assert_eq!(rejection_of(&mut exchange, order(15, 10)), Rejection::QuantityNotInLots);
        assert_eq!(rejection_of(&mut exchange, order(10, 15)), Rejection::PriceNotOnTick);
        assert_eq!(rejection_of(&mut exchange, order(1_010, 10)), Rejection::QuantityAboveMax);
        assert_eq!(rejection_of(&mut exchange, order(1_000, 510)), Rejection::NotionalAboveMax);
        exchange.enter(order(1_000, 500));
    }

    #[test]
    fn maximum_sell_notional_fits_in_63_bits() {
        let mut exchange = Exchange::new();
        let rich = Transfer { amount: Amount(i64::MAX - 3 * FUNDS), ..transfer(ISSUER, BOB, USD, 1) };
        exchange.accept(Body::Transfer(rich));
        exchange.enter(limit(BOB, Side::Buy, 1, 1 << 62));
        assert_eq!(rejection_of(&mut exchange, limit(ANN, Side::Sell, 2, 1)), Rejection::Overflow);
        exchange.enter(limit(ANN, Side::Sell, 1, 1));
        assert_eq!(exchange.balance(ANN, USD).0, (1 << 62) + FUNDS);
    }

    #[test]
    fn an_issuers_offers_are_limited_by_the_assets_total_debt() {
        let mut exchange = Exchange::new();
        // An issuer has no credit limit, but what it has issued plus what its orders reserve must fit in 63 bits.
        exchange.enter(limit(ISSUER, Side::Sell, i64::MAX as u64 - 2 * FUNDS as u64, 1));
        assert_eq!(rejection_of(&mut exchange, limit(ISSUER, Side::Sell, 1, 1)), Rejection::Overflow);
        assert_eq!(exchange.balance(ISSUER, BOLT).1, i64::MAX - 2 * FUNDS);
    }
}
