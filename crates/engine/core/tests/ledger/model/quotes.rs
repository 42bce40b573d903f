//! Mass quotes, as the cancellations, amendments and orders that they stand for, and the protection of quotes.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    AmendOrder, EnterOrder, MassQuote, NewOrder, OrderRef, OrderTerm, Pricing, QuoteSide, SetQuoteProtection,
};
use counterfoil_core::event::{EventBody, QuoteProtectionTriggered, QuoteResult, QuotesSet};
use counterfoil_core::types::{
    AccountId, Amount, AssetId, CancelReason, CommandId, Day, MarketId, OrderId, Quantity, Side, TimeInForce, Timestamp,
};

use super::{Model, Order};

const MILLISECOND: u64 = 1_000_000;

#[derive(Debug, Clone, Default)]
pub struct Quoting {
    /// Every order that was entered as a quote.
    pub orders: BTreeSet<OrderId>,
    /// All valid reasons for each side that the current proposal rejects. The model's event has the first.
    pub rejections: BTreeMap<(AccountId, CommandId, MarketId, Side), Vec<Rejection>>,
    limits: BTreeMap<(AccountId, AssetId), SetQuoteProtection>,
    /// The time and the signed amount of each fill in the current window.
    fills: BTreeMap<(AccountId, AssetId), Vec<(Timestamp, i128)>>,
    /// The end of each block. One that requires a reset never ends.
    blocks: BTreeMap<AccountId, u64>,
}

impl Model {
    fn is_blocked(&self, account: AccountId) -> bool {
        self.quoting.blocks.get(&account).is_some_and(|until| self.time.0 < *until)
    }

    /// Returns an account's quotes in the book, by market and side.
    fn quotes(&self, account: AccountId) -> Vec<Order> {
        let own = self.orders.iter().filter(|it| it.new.account == account && self.quoting.orders.contains(&it.id));
        let mut quotes: Vec<Order> = own.cloned().collect();
        quotes.sort_by_key(|it| (it.new.market, it.new.side));
        quotes
    }

    fn quote(&self, account: AccountId, market: MarketId, side: Side) -> Option<Order> {
        self.quotes(account).into_iter().find(|it| (it.new.market, it.new.side) == (market, side))
    }

    pub(super) fn check_mass_quote(&self, request: &MassQuote, rejections: &mut Vec<Rejection>) {
        let account = request.account;
        self.check_known(account, rejections);
        let mut sides = request.quotes.iter().flat_map(|it| [it.bid, it.ask]).flatten();
        if sides.any(|side| side.quantity > Quantity(0)) {
            self.check_active(account, rejections);
            let has_ended = request.lease.is_some_and(|id| self.lease(account, id).is_none());
            rejections.extend(has_ended.then_some(Rejection::LeaseEnded));
            let is_blocked = self.is_blocked(account) && !request.reset_protection;
            rejections.extend(is_blocked.then_some(Rejection::QuotingBlocked));
        }
    }

    pub(super) fn mass_quote(&mut self, id: CommandId, request: &MassQuote) -> Vec<EventBody> {
        let account = request.account;
        let sides =
            request.quotes.iter().flat_map(|it| [(it.market, Side::Buy, it.bid), (it.market, Side::Sell, it.ask)]);
        let sides: Vec<_> = sides.filter_map(|(market, side, new)| Some((market, side, new?))).collect();
        if sides.iter().any(|(.., new)| new.quantity > Quantity(0)) {
            let own = self.leases.iter_mut().filter(|it| (it.account, Some(it.id)) == (account, request.lease));
            own.for_each(|lease| lease.superseded_at = None);
        }
        if request.reset_protection && request.deadline.is_none_or(|at| self.time <= at) {
            self.quoting.blocks.remove(&account);
        }
        let mut events = Vec::new();
        let mut others = self.quotes(account);
        others.retain(|old| request.cancel_others && request.quotes.iter().all(|it| it.market != old.new.market));
        others.iter().for_each(|old| self.cancel(old.id, CancelReason::MassCancel, &mut events));

        let mut results = Vec::new();
        for (market, side, new) in sides {
            let outcome = match new.quantity {
                Quantity(0) if self.market(market).is_none() => Err(vec![Rejection::UnknownMarket]),
                Quantity(0) => Ok(self.cancel_quote(account, market, side, &mut events)),
                _ => self.set_side(id, request, self.order_of(request, market, side, new), &mut events).map(Some),
            };
            let rejection = outcome.as_ref().err().map(|reasons| reasons[0]);
            if let Err(reasons) = &outcome {
                self.cancel_quote(account, market, side, &mut events);
                self.quoting.rejections.insert((account, id, market, side), reasons.clone());
            }
            results.push(QuoteResult { market, side, order: outcome.unwrap_or(None), open: Quantity(0), rejection });
        }
        for result in &mut results {
            let order = self.orders.iter().find(|it| Some(it.id) == result.order);
            result.open = Quantity(order.map_or(0, |it| it.open as u64));
        }
        let set = QuotesSet { request: request.clone(), results, cancelled_others: others.len() as u32 };
        events.push(EventBody::QuotesSet(Box::new(set)));
        events
    }

    fn order_of(&self, request: &MassQuote, market: MarketId, side: Side, new: QuoteSide) -> NewOrder {
        let closes = self.market(market).is_some() && self.closing_time(market).is_some();
        NewOrder {
            account: request.account,
            market,
            side,
            quantity: new.quantity,
            pricing: Pricing::Limit(new.price),
            time_in_force: if closes { TimeInForce::Day } else { TimeInForce::GoodTillCancel },
            expires_at: None,
            post_only: request.post_only,
            self_trade_prevention: request.self_trade_prevention,
        }
    }

    fn cancel_quote(
        &mut self,
        account: AccountId,
        market: MarketId,
        side: Side,
        events: &mut Vec<EventBody>,
    ) -> Option<OrderId> {
        let id = self.quote(account, market, side)?.id;
        self.cancel(id, CancelReason::Requested, events);
        Some(id)
    }

    fn set_side(
        &mut self,
        id: CommandId,
        request: &MassQuote,
        new: NewOrder,
        events: &mut Vec<EventBody>,
    ) -> Result<OrderId, Vec<Rejection>> {
        let NewOrder { account, market, side, .. } = new;
        if self.is_blocked(account) {
            return Err(vec![Rejection::QuotingBlocked]);
        }
        if request.deadline.is_some_and(|at| self.time > at) {
            return Err(vec![Rejection::DeadlinePassed]);
        }
        let price = new.pricing.limit().expect("a quote has a limit");
        if let Some(other) = self.quote(account, market, side.opposite()).filter(|other| other.accepts(price)) {
            let has_both = request.quotes.iter().any(|it| it.market == market && it.bid.and(it.ask).is_some());
            self.cancel(other.id, if has_both { CancelReason::Requested } else { CancelReason::SelfTrade }, events);
        }
        let is_met =
            |it: &Order| it.new.market == market && it.new.side != side && !it.terms.waits() && it.accepts(price);
        let day =
            |date: Option<Day>| date.filter(|date| date.0 + 1 >= Day::of(self.time).0).unwrap_or(Day::of(self.time));
        let is_other_day = |it: &EventBody| matches!(it, EventBody::Trade(it) if day(it.trading_date) != day(self.control(market).date));
        if self.orders.iter().any(is_met) && events.iter().any(is_other_day) {
            return Err(vec![Rejection::PostOnlyWouldTrade]);
        }
        let mut rejections = Vec::new();
        let open = i128::from(new.quantity.0);
        let is_kept = |old: &Order| {
            let same = NewOrder { quantity: new.quantity, pricing: new.pricing, expires_at: None, ..old.new.clone() };
            let keeps_priority = old.new.pricing == new.pricing && open <= old.open;
            same == new
                && (old.entered_by, old.session, old.lease) == (self.caller, request.session, request.lease)
                && (old.filled == 0 || keeps_priority)
        };
        if let Some(old) = self.quote(account, market, side).filter(is_kept) {
            if (old.new.pricing, old.open) == (new.pricing, open) {
                return Ok(old.id);
            }
            let quantity = Some(Quantity((old.filled + old.revised_fills + open) as u64));
            let order = OrderRef::OrderId(old.id);
            let amend = AmendOrder { account, order, quantity, price: Some(price), stop: None, older_form: false };
            self.check_amend(&amend, &mut rejections);
            if !rejections.is_empty() {
                return Err(rejections);
            }
            self.continue_record(events, |model| model.amend(&amend));
            return Ok(old.id);
        }
        self.cancel_quote(account, market, side, events);
        self.continue_record(events, |model| {
            model.check_new_order(&new, &mut rejections);
            Vec::new()
        });
        if !rejections.is_empty() {
            return Err(rejections);
        }
        let order = OrderId(self.sequence + events.len() as u64 + 1);
        self.quoting.orders.insert(order);
        let terms = [request.session.map(OrderTerm::Session), request.lease.map(OrderTerm::Lease)];
        let terms: Vec<_> = terms.into_iter().flatten().collect();
        self.continue_record(events, |model| {
            if terms.is_empty() {
                model.enter(id, &new, None)
            } else {
                model.enter_with_terms(id, &EnterOrder { order: new, terms })
            }
        });
        Ok(order)
    }

    /// Appends the events of a step that numbers them as if they began a record.
    fn continue_record(&mut self, events: &mut Vec<EventBody>, step: impl FnOnce(&mut Self) -> Vec<EventBody>) {
        let earlier = events.len() as u64;
        self.sequence += earlier;
        events.extend(step(self));
        self.sequence -= earlier;
    }

    pub(super) fn set_quote_protection(&mut self, set: &SetQuoteProtection) -> Vec<EventBody> {
        self.quoting.limits.insert((set.account, set.asset), *set);
        self.quoting.fills.remove(&(set.account, set.asset));
        vec![EventBody::QuoteProtectionSet(Box::new(*set))]
    }

    /// Counts the newest trade for its maker and then for its taker. `incoming` is a taker that is not in the book.
    pub(super) fn protect_quotes(&mut self, mut incoming: Option<&mut Order>, events: &mut Vec<EventBody>) {
        let trade = *self.trades.last().expect("a trade was just made");
        let market = self.market(trade.terms.market).expect("a trade's market exists").0.clone();
        let (quantity, unit) = (i128::from(trade.terms.quantity.0), self.unit(&market));
        let notional = (i128::from(trade.terms.price.0) * quantity + unit - 1) / unit;
        let mut sides = [(trade.buy_order, trade.terms.buyer, 1), (trade.sell_order, trade.terms.seller, -1)];
        if trade.taker_side == Some(Side::Buy) {
            sides.reverse();
        }
        for (order, account, sign) in sides {
            if !self.quoting.orders.contains(&order) {
                continue;
            }
            let changes = [(market.base, sign * quantity), (market.quote, -sign * notional)];
            let triggered = changes.map(|(asset, change)| self.count_fill(account, asset, change));
            if triggered == [None; 2] {
                continue;
            }
            events.extend(triggered.into_iter().flatten().map(EventBody::QuoteProtectionTriggered));
            self.quotes(account).iter().for_each(|it| self.cancel(it.id, CancelReason::QuoteProtection, events));
            if let Some(taker) = incoming.as_deref_mut().filter(|it| it.id == order && it.open > 0) {
                self.end(taker, CancelReason::QuoteProtection, events);
            }
        }
    }

    fn count_fill(&mut self, account: AccountId, asset: AssetId, change: i128) -> Option<QuoteProtectionTriggered> {
        let (limits, now) = (*self.quoting.limits.get(&(account, asset))?, self.time);
        let fills = self.quoting.fills.entry((account, asset)).or_default();
        if fills.first().is_some_and(|(start, _)| now.0 >= start.0 + u64::from(limits.window_ms) * MILLISECOND) {
            fills.clear();
        }
        fills.push((now, change));
        let traded: i128 = fills.iter().map(|(_, change)| change.abs()).sum();
        let net: i128 = fills.iter().map(|(_, change)| change).sum();
        let totals = [(traded, limits.traded_max), (net.abs(), limits.net_max)];
        if !totals.iter().any(|(total, max)| max.0 > 0 && *total >= max.0.into()) {
            return None;
        }
        fills.clear();
        let end = if limits.block_ms == 0 { u64::MAX } else { now.0 + u64::from(limits.block_ms) * MILLISECOND };
        let until = self.quoting.blocks.entry(account).or_default();
        *until = end.max(*until);
        let blocked_until = (*until != u64::MAX).then_some(Timestamp(*until));
        let (traded, net) = (Amount(traded as i64), Amount(net as i64));
        Some(QuoteProtectionTriggered { account, asset, traded, net, blocked_until })
    }
}
