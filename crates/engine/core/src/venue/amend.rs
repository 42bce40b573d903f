//! Amendment and delisting of a market, and cancellation of all its orders.
//!
//! Each can end more orders than fit in one record. The *bulk cancellation* then continues at the start of the next
//! proposal, before any other work, and the market accepts no orders or phase changes in between. A new tick or lot
//! size takes effect when the bulk cancellation finishes, so every open order always fits its market.

use super::Venue;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::records::{Order, Stop};
use crate::base::{Context, LedgerOf, TermsKey};
use crate::codec::record;
use crate::command::{AmendMarket, CancelMarketOrders, DelistMarket, FeeRates, FeeSchedule, UnitFees};
use crate::event::{EventBody, MassCancelled};
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, CancelReason, MarketId, OrderId, Price, Quantity};

/// The maximum number of cancellations in one record, which must stay small enough to store and send.
const CANCELLATIONS_MAX: usize = 1 << 16;

/// The administrative state of a market.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Listing {
    /// The market follows its phase.
    Listed,
    /// The market pauses while orders are cancelled.
    Cancelling(BulkCancellation),
    /// The market is closed permanently.
    Delisted,
}

record! {
    /// A bulk cancellation after which the market trades again.
    #[derive(Copy)]
    pub struct BulkCancellation {
        /// The tick and lot size afterwards. The orders that do not fit are cancelled.
        pub steps: Steps,
    }
    optional {
        /// Whether the orders that fit are cancelled too.
        1 => pub all_orders: bool,
    }
}

record! {
    /// A market's tick size and lot size.
    #[derive(Copy)]
    pub struct Steps {
        /// The tick size.
        pub tick: Price,
        /// The lot size.
        pub lot: Quantity,
    }
}

impl Steps {
    pub(super) const fn are_positive(self) -> bool {
        self.tick.0 > 0 && self.lot.0 > 0
    }

    /// Returns whether price × quantity can be a fraction of a quote unit.
    pub(super) fn give_fractions(self, base_unit: u64) -> bool {
        !(u128::from(self.tick.0) * u128::from(self.lot.0)).is_multiple_of(base_unit.into())
    }

    /// Returns whether an open order can stay in a market that changes to this tick and lot size. `is_derived` means that
    /// its worst price need not fit.
    fn fits(self, market: &MarketEntry, order: &Order, stop: Option<&Stop>, is_derived: bool) -> bool {
        let limit = order.limit().expect("an open order has a limit price");
        let on_tick = [if is_derived { Price(0) } else { limit }, order.leg_price]
            .iter()
            .all(|price| price.0.is_multiple_of(self.tick.0));
        let quantities = [order.filled, order.open, order.hidden, order.display];
        let in_lots = quantities.iter().all(|quantity| quantity.0.is_multiple_of(self.lot.0));
        // An order that has fills cannot stay if the market changes between exact and fractional notionals, because the
        // rounding of those fills cannot be carried over (see `rounding.rs`).
        let fractions = self.give_fractions(market.base_unit);
        let settles = fractions == market.fractions || order.filled == Quantity(0);
        // As on entry: the filled notional must fit even if every lot is a trade of its own and is rounded up.
        let notional = (u128::from(limit.0) * u128::from(order.open.0)).div_ceil(market.base_unit.into());
        let most =
            notional + u128::from(order.open.0 / self.lot.0) + u128::from(order.filled_notional.0.unsigned_abs());
        let is_in_range = !fractions || i64::try_from(most).is_ok();
        on_tick && in_lots && settles && is_in_range && stop.is_none_or(|stop| stop.is_valid(self.tick))
    }
}

impl MarketEntry {
    /// Rejects a command on a market that is delisted, or whose bulk cancellation is unfinished.
    pub(crate) const fn check_listed(&self) -> Result<(), Rejection> {
        match self.listing {
            Listing::Listed => Ok(()),
            Listing::Cancelling(_) => Err(Rejection::MarketHalted),
            Listing::Delisted => Err(Rejection::MarketDelisted),
        }
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns whether a market is delisted.
    #[must_use]
    pub fn is_delisted(&self, market: MarketId) -> bool {
        self.venue.markets.find(market).is_some_and(|entry| entry.listing == Listing::Delisted)
    }

    #[cold]
    pub(crate) fn amend_market(&mut self, amend: &AmendMarket, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.venue.markets.slot(amend.market).ok_or(Rejection::UnknownMarket)?;
        self.venue.markets[slot].check_listed()?;
        let old = self.venue.markets[slot].market;
        // The rest of the auction must trade under the terms for which its price was determined.
        if old.is_uncrossing {
            return Err(Rejection::MarketHalted);
        }
        let steps = Steps { tick: amend.tick.unwrap_or(old.tick), lot: amend.lot.unwrap_or(old.lot) };
        if !steps.are_positive() {
            return Err(Rejection::TickLotInexact);
        }
        let (maker, taker) = (amend.maker_fee.unwrap_or(old.maker_fee), amend.taker_fee.unwrap_or(old.taker_fee));
        let unit_fees = amend.unit_fees.unwrap_or(self.venue.markets[slot].unit_fees);
        FeeSchedule { rates: FeeRates { maker, taker }, unit_fees }.check()?;

        self.touch(Table::Market, slot);
        let market = &mut self.venue.markets[slot].market;
        (market.maker_fee, market.taker_fee) = (maker, taker);
        market.quantity_max = amend.quantity_max.unwrap_or(old.quantity_max);
        market.notional_max = amend.notional_max.unwrap_or(old.notional_max);
        self.store_original_rates(slot);
        self.venue.markets[slot].unit_fees = unit_fees;
        self.store_term(TermsKey::UnitFees(old.id), Some(unit_fees).filter(|fees| *fees != UnitFees::default()));
        if let Some(minimum) = amend.notional_min {
            self.venue.markets[slot].notional_min = minimum;
            self.store_term(TermsKey::NotionalMin(old.id), Some(minimum).filter(|minimum| minimum.0 > 0));
        }
        self.emit(EventBody::MarketAmended(Box::new(amend.clone())), cx);
        if (steps.tick, steps.lot) != (old.tick, old.lot) {
            self.venue.markets[slot].listing = Listing::Cancelling(BulkCancellation { steps, all_orders: false });
            self.cancel_in_bulk(slot, &self.orders_to_cancel(slot), cx);
        }
        Ok(())
    }

    #[cold]
    pub(crate) fn delist_market(&mut self, delist: &DelistMarket, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.venue.markets.slot(delist.market).ok_or(Rejection::UnknownMarket)?;
        if self.is_delisted(delist.market) {
            return Err(Rejection::MarketDelisted);
        }
        self.venue.markets[slot].listing = Listing::Delisted;
        self.emit(EventBody::MarketDelisted(delist.clone()), cx);
        self.close_permanently(slot, cx);
        self.end_unconfirmed_reports(delist.market, cx);
        self.cancel_in_bulk(slot, &self.orders_to_cancel(slot), cx);
        Ok(())
    }

    #[cold]
    pub(crate) fn cancel_market_orders(
        &mut self,
        cancel: &CancelMarketOrders,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let slot = self.venue.controlled_market(cancel.market)?;
        let market = self.venue.markets[slot].market;
        // An auction whose price was determined must finish trading.
        if market.is_uncrossing {
            return Err(Rejection::MarketHalted);
        }
        let steps = Steps { tick: market.tick, lot: market.lot };
        self.venue.markets[slot].listing = Listing::Cancelling(BulkCancellation { steps, all_orders: true });
        let orders = self.orders_to_cancel(slot);
        let count = u32::try_from(orders.len()).expect("each order has a 32-bit slot");
        let event = MassCancelled { account: AccountId(0), market: Some(market.id), side: None, count };
        self.emit(EventBody::MassCancelled(event), cx);
        self.cancel_in_bulk(slot, &orders, cx);
        Ok(())
    }

    /// Continues one unfinished bulk cancellation, in a record of its own.
    #[cold]
    pub(crate) fn continue_bulk_cancellation(&mut self, cx: &mut Context<'_>) {
        let Some(slot) =
            self.venue.terms.bulk_cancellations.first().and_then(|market| self.venue.markets.slot(*market))
        else {
            return;
        };
        let orders = self.orders_to_cancel(slot);
        // The owners may have cancelled the remaining orders, and a record must not be empty.
        if !orders.is_empty() {
            self.begin_record(None, cx);
        }
        self.cancel_in_bulk(slot, &orders, cx);
        // Release the stops that were held back during the bulk cancellation.
        if self.venue.markets[slot].triggers_stops() {
            self.recheck_stops(slot);
        }
    }

    /// Returns the orders that a market's bulk cancellation ends, oldest first.
    fn orders_to_cancel(&self, market: Slot) -> Vec<OrderId> {
        let entry = &self.venue.markets[market];
        let stays = |order: &Order| {
            let stop = (order.waits() || order.has_stop_leg()).then(|| self.venue.stop_of(order.id)).flatten();
            let Listing::Cancelling(bulk) = entry.listing else { return false };
            !bulk.all_orders && bulk.steps.fits(entry, order, stop, self.venue.is_protected_stop(order))
        };
        let ending = self.market_open_orders(entry.market.id).filter(|order| !stays(order));
        let mut orders: Vec<OrderId> = ending.map(|order| order.id).collect();
        orders.sort_unstable();
        orders
    }

    /// Cancels as many of the orders as fit in one record, and stores whether any remain.
    fn cancel_in_bulk(&mut self, market: Slot, orders: &[OrderId], cx: &mut Context<'_>) {
        let (id, listing) = (self.venue.markets[market].market.id, self.venue.markets[market].listing);
        let reason = match listing {
            Listing::Delisted => CancelReason::MarketDelisted,
            Listing::Cancelling(bulk) if bulk.all_orders => CancelReason::MassCancel,
            _ => CancelReason::MarketAmended,
        };
        for order in orders.iter().take(CANCELLATIONS_MAX) {
            let slot = self.venue.orders.slot(*order).expect("cancelling an order ends no other order");
            self.cancel_resting(slot, reason, cx);
        }
        let continues = orders.len() > CANCELLATIONS_MAX;
        self.venue.terms.bulk_cancellations.remove(&id);
        self.venue.terms.bulk_cancellations.extend(continues.then_some(id));
        self.delete_term(TermsKey::BulkCancellation(id));
        match listing {
            Listing::Cancelling(bulk) if continues => self.store_term(TermsKey::BulkCancellation(id), Some(bulk)),
            Listing::Cancelling(BulkCancellation { steps, .. }) => {
                self.touch(Table::Market, market);
                let entry = &mut self.venue.markets[market];
                (entry.market.tick, entry.market.lot) = (steps.tick, steps.lot);
                (entry.fractions, entry.listing) = (steps.give_fractions(entry.base_unit), Listing::Listed);
                self.venue.orders.entries.forget_summaries();
            }
            Listing::Delisted => self.store_term(TermsKey::Delisted(id), Some(continues)),
            Listing::Listed => unreachable!("a bulk cancellation pauses or delists its market"),
        }
    }
}

impl Venue {
    /// Returns whether a bulk cancellation is unfinished.
    #[inline]
    pub(crate) fn has_bulk_cancellation(&self) -> bool {
        !self.terms.bulk_cancellations.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, MassCancel, SetMarketPhase};
    use crate::event::Record;
    use crate::fixture::{ANN, BOB, BOLT_USD, Exchange, USD, limit};
    use crate::types::{Phase, Side};

    /// Creates an exchange with ten more bids at 3 than one record can cancel, of which Bob has the last ten, and with
    /// one ask at 10.
    fn crowded() -> Exchange {
        let mut exchange = Exchange::new();
        exchange.raise();
        let bids = |account, count| vec![Body::NewOrder(limit(account, Side::Buy, 1, 3)); count];
        let ask = vec![Body::NewOrder(limit(BOB, Side::Sell, 1, 10))];
        exchange.propose(false, [bids(ANN, CANCELLATIONS_MAX), bids(BOB, 10), ask].concat());
        exchange
    }

    fn double_tick() -> Body {
        Body::AmendMarket(Box::new(AmendMarket { market: BOLT_USD, tick: Some(Price(2)), ..AmendMarket::default() }))
    }

    fn is_rejected(record: &Record, reason: Rejection) -> bool {
        record.events[0].body.rejection() == Some(reason)
    }

    fn state(exchange: &Exchange) -> (Price, usize, bool) {
        let ledger = &exchange.ledger;
        let tick = ledger.market(BOLT_USD).expect("the market exists").tick;
        (tick, ledger.market_order_count(BOLT_USD), ledger.next_deadline().is_some())
    }

    #[test]
    fn large_amendment_continues_after_a_restore_and_nothing_trades_meanwhile() {
        let mut exchange = crowded();
        let buy = Body::NewOrder(limit(ANN, Side::Buy, 1, 10));
        let auction = Body::SetMarketPhase(SetMarketPhase { market: BOLT_USD, phase: Phase::Auction });
        let records = exchange.propose(false, vec![double_tick(), buy.clone(), auction, double_tick()]);
        assert_eq!(records[0].events.len(), 1 + CANCELLATIONS_MAX);
        assert!(records[1..].iter().all(|record| is_rejected(record, Rejection::MarketHalted)));
        exchange.restore();
        assert_eq!(state(&exchange), (Price(1), 11, true));
        assert_eq!(exchange.wait_until(1).len(), 10);
        exchange.restore();
        assert_eq!((state(&exchange), exchange.balance(BOB, USD).1), ((Price(2), 1, false), 0));
        assert!(matches!(exchange.accept(buy)[1], EventBody::Trade(_)));
    }

    #[test]
    fn amendment_finishes_without_a_record_if_the_owners_cancelled_the_rest() {
        let mut exchange = crowded();
        let cancel = Body::MassCancel(MassCancel { account: BOB, market: None, side: Some(Side::Buy) });
        exchange.propose(false, vec![double_tick(), cancel]);
        assert_eq!(exchange.wait_until(1), []);
        assert_eq!(state(&exchange), (Price(2), 1, false));
    }

    #[test]
    fn cancelling_a_large_market_continues_after_a_restore_and_then_the_market_trades() {
        let mut exchange = crowded();
        let buy = Body::NewOrder(limit(ANN, Side::Buy, 1, 10));
        let cancel = Body::CancelMarketOrders(CancelMarketOrders { market: BOLT_USD });
        let records = exchange.propose(false, vec![cancel, buy.clone()]);
        assert_eq!(records[0].events.len(), 1 + CANCELLATIONS_MAX);
        assert!(is_rejected(&records[1], Rejection::MarketHalted));
        exchange.restore();
        assert_eq!(exchange.wait_until(1).len(), 11);
        exchange.restore();
        exchange.accept(buy);
        assert_eq!(state(&exchange), (Price(1), 1, false));
    }

    #[test]
    fn large_delisting_continues_after_a_restore() {
        let mut exchange = crowded();
        exchange.accept(Body::DelistMarket(DelistMarket { market: BOLT_USD }));
        exchange.restore();
        assert_eq!(state(&exchange), (Price(1), 11, true));
        assert_eq!(exchange.wait_until(1).len(), 11);
        exchange.restore();
        assert_eq!(state(&exchange), (Price(1), 0, false));
        assert_eq!(exchange.expect_rejection(double_tick()), Rejection::MarketDelisted);
    }
}
