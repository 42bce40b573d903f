//! Mass quotes.
//!
//! A quote is a limit order that its account names by market and side, so an account has at most one bid and one ask in
//! each market. Quotes rest and trade like other orders. All quotes of a command have its id as their client order id,
//! so they cannot be looked up by that id.
//!
//! Each side succeeds or fails alone. A side that fails cancels the quote that it was to replace, because its owner no
//! longer wants that price.

use std::collections::BTreeMap;

use super::entry::Tags;
use super::hooks::VenueHooks;
use super::orders::OrderEntry;
use super::records::Order;
use crate::base::{Context, LedgerOf, QuoteKey, TermsKey};
use crate::command::{MassQuote, NewOrder, Pricing, Quote, QuoteSide};
use crate::event::{EventBody, QuoteResult, QuotesSet};
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{AccountId, CancelReason, CommandId, MarketId, OrderId, Price, Quantity, Side, TimeInForce};

/// The maximum number of open quotes per account. Its protection cancels them all between two fills.
const QUOTES_MAX: usize = 1 << 12;

/// The matches after which a mass quote sets no further side. The side that passes this number may still use a whole
/// match limit, and all events form one record.
const MATCHES_PER_COMMAND: u64 = 1 << 13;

/// The open quotes of each account that has any.
#[derive(Debug, Default)]
pub(super) struct Quotes(BTreeMap<AccountId, BTreeMap<(MarketId, Side), Slot>>);

impl Quotes {
    fn get(&self, key: QuoteKey) -> Option<Slot> {
        self.0.get(&key.account)?.get(&(key.market, key.side)).copied()
    }

    /// Returns the slots of an account's quotes, by market and side.
    fn of(&self, account: AccountId) -> impl Iterator<Item = Slot> {
        self.0.get(&account).into_iter().flat_map(|own| own.values().copied())
    }

    pub fn count(&self, account: AccountId) -> usize {
        self.0.get(&account).map_or(0, BTreeMap::len)
    }

    pub fn contains(&self, order: &Order, slot: Slot) -> bool {
        self.get(QuoteKey::of(order)) == Some(slot)
    }

    fn insert(&mut self, key: QuoteKey, slot: Slot) {
        let before = self.0.entry(key.account).or_default().insert((key.market, key.side), slot);
        assert!(before.is_none(), "an account has two quotes on one side of a market");
    }

    fn remove(&mut self, key: QuoteKey) {
        let own = self.0.get_mut(&key.account).expect("an open quote is indexed");
        own.remove(&(key.market, key.side));
        if own.is_empty() {
            self.0.remove(&key.account);
        }
    }
}

impl QuoteKey {
    const fn of(order: &Order) -> Self {
        Self { account: order.account, market: order.market, side: order.side }
    }
}

/// A mass quote while it is applied.
struct Requote<'a> {
    id: CommandId,
    request: &'a MassQuote,
    /// The venue's count of matches before the command.
    matches_before: u64,
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns an account's open quotes, by market and side.
    pub fn quotes(&self, account: AccountId) -> impl Iterator<Item = &Order> {
        self.venue.terms.quotes.of(account).map(|slot| &self.venue.orders.entries[slot].order)
    }

    /// Returns whether an open order is a quote.
    #[must_use]
    pub fn is_quote(&self, id: OrderId) -> bool {
        self.venue.orders.slot(id).is_some_and(|slot| self.venue.orders.entries[slot].is_quote)
    }

    pub(crate) fn mass_quote(
        &mut self,
        id: CommandId,
        request: &MassQuote,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let account = request.account;
        self.known_account(account)?;
        if request.quoted_markets().next().is_some() {
            self.check_may_quote(request)?;
            // Like an order, the quotes show that the lease's client is alive, even if none of them changes.
            if let Some(lease) = request.lease {
                self.confirm_lease(account, lease);
            }
        }
        if request.reset_protection && self.check_deadline(request.deadline).is_ok() {
            self.lift_quote_block(account);
        }
        let cancelled_others = if request.cancel_others { self.cancel_other_quotes(request, cx) } else { 0 };

        let requote = Requote { id, request, matches_before: self.venue.matches };
        let mut results = Vec::with_capacity(2 * request.quotes.len());
        for quote in &request.quotes {
            for (side, new) in quote.sides() {
                results.push(self.set_side(&requote, QuoteKey { account, market: quote.market, side }, new, cx));
            }
        }
        // A later side can trigger the protection, so read the open quantities last.
        for result in &mut results {
            result.open = result.order.and_then(|id| self.order(id)).map_or(Quantity(0), |order| order.open);
        }
        let set = QuotesSet { request: request.clone(), results, cancelled_others };
        self.emit(EventBody::QuotesSet(Box::new(set)), cx);
        Ok(())
    }

    /// Rejects a command that sets quotes for a reason that applies to all of them.
    fn check_may_quote(&self, request: &MassQuote) -> Result<(), Rejection> {
        if let Some(lease) = request.lease {
            self.venue.check_lease(request.account, lease)?;
        }
        self.active_account(request.account)?;
        if request.reset_protection { Ok(()) } else { self.check_not_blocked(request.account) }
    }

    fn cancel_other_quotes(&mut self, request: &MassQuote, cx: &mut Context<'_>) -> u32 {
        let mut listed: Vec<MarketId> = request.quotes.iter().map(|quote| quote.market).collect();
        listed.sort_unstable();
        let is_other = |order: &Order| listed.binary_search(&order.market).is_err();
        self.cancel_quotes(request.account, is_other, CancelReason::MassCancel, cx)
    }

    /// Cancels the selected quotes of an account, by market and side. Returns their number.
    pub(super) fn cancel_quotes(
        &mut self,
        account: AccountId,
        is_selected: impl Fn(&Order) -> bool,
        reason: CancelReason,
        cx: &mut Context<'_>,
    ) -> u32 {
        let own = self.venue.terms.quotes.of(account);
        let selected: Vec<Slot> = own.filter(|slot| is_selected(&self.venue.orders.entries[*slot].order)).collect();
        self.cancel_each(&selected, reason, cx)
    }

    fn set_side(&mut self, requote: &Requote<'_>, key: QuoteKey, new: QuoteSide, cx: &mut Context<'_>) -> QuoteResult {
        let outcome = if new.is_cancellation() {
            let is_known = self.venue.markets.slot(key.market).is_some();
            if is_known { Ok(self.cancel_quote(key, cx)) } else { Err(Rejection::UnknownMarket) }
        } else {
            self.quote(requote, key, new, cx).map(Some)
        };
        if outcome.is_err() {
            self.cancel_quote(key, cx);
        }
        let QuoteKey { market, side, .. } = key;
        QuoteResult { market, side, order: outcome.unwrap_or(None), open: Quantity(0), rejection: outcome.err() }
    }

    /// Cancels a quote if it is open, and returns its id.
    fn cancel_quote(&mut self, key: QuoteKey, cx: &mut Context<'_>) -> Option<OrderId> {
        let slot = self.venue.terms.quotes.get(key)?;
        let id = self.venue.orders.entries[slot].order.id;
        self.cancel_resting(slot, CancelReason::Requested, cx);
        Some(id)
    }

    /// Sets a bid or an ask. Returns its order.
    fn quote(
        &mut self,
        requote: &Requote<'_>,
        key: QuoteKey,
        new: QuoteSide,
        cx: &mut Context<'_>,
    ) -> Result<OrderId, Rejection> {
        self.check_not_blocked(key.account)?;
        self.check_deadline(requote.request.deadline)?;
        if self.venue.matches - requote.matches_before >= MATCHES_PER_COMMAND {
            return Err(Rejection::SearchLimit);
        }
        let opposite = QuoteKey { side: key.side.opposite(), ..key };
        let is_met = |slot: &Slot| self.venue.orders.entries[*slot].order.accepts(new.price);
        if let Some(met) = self.venue.terms.quotes.get(opposite).filter(is_met) {
            // The caller must learn of a cancellation that it has not implied.
            let is_named = |it: &Quote| it.market == key.market && it.sides().any(|(side, _)| side == opposite.side);
            let is_replaced = requote.request.quotes.iter().any(is_named);
            let reason = if is_replaced { CancelReason::Requested } else { CancelReason::SelfTrade };
            self.cancel_resting(met, reason, cx);
        }
        self.check_trading_date(requote, key, new.price, cx)?;

        let MassQuote { post_only, self_trade_prevention, session, lease, .. } = *requote.request;
        let closes = self.venue.closing_time(key.market).is_some();
        let order = NewOrder {
            account: key.account,
            market: key.market,
            side: key.side,
            quantity: new.quantity,
            pricing: Pricing::Limit(new.price),
            time_in_force: if closes { TimeInForce::Day } else { TimeInForce::GoodTillCancel },
            expires_at: None,
            post_only,
            self_trade_prevention,
        };
        let tags = Tags { session, lease };
        if let Some(slot) = self.venue.terms.quotes.get(key) {
            let old = &self.venue.orders.entries[slot].order;
            if self.can_become(old, &order, tags, cx) {
                let id = old.id;
                if (old.pricing, old.open) != (order.pricing, order.quantity) {
                    self.replace_quote(slot, new, cx)?;
                }
                return Ok(id);
            }
            self.cancel_resting(slot, CancelReason::Requested, cx);
        }
        if self.venue.terms.quotes.count(key.account) >= QUOTES_MAX {
            return Err(Rejection::OpenOrdersAboveMax);
        }
        let id = self.enter_quote(requote.id, &order, tags, cx)?;
        if let Some(slot) = self.venue.orders.slot(id) {
            self.venue.terms.quotes.insert(key, slot);
            self.store_term(TermsKey::Quote(key), Some(id));
        }
        Ok(id)
    }

    /// Rejects a side that would trade on another trading date than an earlier side has. A record has one effective date.
    fn check_trading_date(
        &self,
        requote: &Requote<'_>,
        key: QuoteKey,
        price: Price,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let has_matched = self.venue.matches > requote.matches_before;
        let Some(market) = self.venue.markets.slot(key.market).filter(|_| has_matched) else { return Ok(()) };
        let best = self.venue.markets[market].book.side(key.side.opposite()).best_price();
        let crosses = best.is_some_and(|best| if key.side == Side::Buy { best <= price } else { best >= price });
        if crosses && self.has_trade_of_other_date(market, cx) { Err(Rejection::PostOnlyWouldTrade) } else { Ok(()) }
    }

    /// Returns whether a quote's order can be kept for a new quote. An order with fills is kept only as long as it keeps
    /// its priority, so that its totals and its fee cap do not run on for the whole day.
    fn can_become(&self, old: &Order, new: &NewOrder, tags: Tags, cx: &Context<'_>) -> bool {
        let keeps_priority = old.pricing == new.pricing && new.quantity <= old.open;
        let terms = &self.venue.terms;
        (old.filled == Quantity(0) || keeps_priority)
            && old.time_in_force == new.time_in_force
            && old.post_only == new.post_only
            && old.self_trade_prevention == new.self_trade_prevention
            && old.entered_by == cx.caller
            && tags == Tags { session: terms.sessions.orders.get(old.id), lease: terms.leases.orders.get(old.id) }
    }

    /// Forgets a quote whose order ends.
    pub(super) fn forget_quote(&mut self, order: &Order) {
        let key = QuoteKey::of(order);
        self.venue.terms.quotes.remove(key);
        self.delete_term(TermsKey::Quote(key));
    }

    /// Marks a restored order as a quote.
    pub(super) fn restore_quote(&mut self, key: QuoteKey, id: OrderId) -> Result<(), &'static str> {
        let slot = self.venue.orders.slot(id).ok_or("the quote's order is missing")?;
        let OrderEntry { order, is_quote, .. } = &mut self.venue.orders.entries[slot];
        if QuoteKey::of(order) != key || order.waits() {
            return Err("the quote's order is not in the book on that side");
        }
        *is_quote = true;
        self.venue.terms.quotes.insert(key, slot);
        Ok(())
    }
}
