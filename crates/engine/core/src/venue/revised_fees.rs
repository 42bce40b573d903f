//! The fees of an order with a minimum or a maximum, after one of its fills is cancelled or corrected.
//!
//! The order and its trades keep their totals as they were executed. The market stores what revisions have added to those,
//! so that the bounds apply to the fills that stand.

use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::reservation::reservation;
use super::unit_fees::{CARRIED_ROUNDING_MAX, FeeTotals, Fill, Party};
use crate::base::{Context, LedgerOf, OrderKey, TermsKey};
use crate::command::TradeFees;
use crate::event::{FeeBasis, OrderFees, SettledTrade, TradeTerms, rounded_up};
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{Amount, FeeRate, OrderId, Side};

/// Returns whether each order with bounds would have paid what it owes, apart from rounding, if this trade had the
/// terms `first` again. `terms` has the totals of the orders' other fills.
pub(crate) fn allows_fees_of(terms: &TradeTerms, first: &TradeTerms, market: &MarketEntry) -> bool {
    [Side::Buy, Side::Sell].into_iter().all(|side| {
        let Some((Party { order, .. }, share)) = bounded_party(terms, side).zip(fee_share(first, market, side)) else {
            return true;
        };
        let total = FeeTotals { accrued: order.accrued, paid: order.paid }.plus(share);
        let rounding = i128::from(CARRIED_ROUNDING_MAX) * i128::from(FeeRate::UNIT);
        let pays_all_proceeds = side == Side::Sell && share.paid == first.notional;
        let paid = i128::from(total.paid.0);
        paid <= order.owed(total.accrued + rounding)
            && (pays_all_proceeds || paid >= order.owed(total.accrued - rounding))
    })
}

/// Returns the fees that the trade's cancellation refunds. `terms` has the totals of the orders' other fills.
pub(crate) fn fee_refunds(terms: &TradeTerms) -> TradeFees {
    let refund = |side, fee| bounded_party(terms, side).map_or(fee, |party| party.refund(fee));
    TradeFees { buyer: refund(Side::Buy, terms.fees.buyer), seller: refund(Side::Sell, terms.fees.seller) }
}

/// Returns one side's terms, if its fee has bounds.
fn bounded_party(terms: &TradeTerms, side: Side) -> Option<Party> {
    terms.bounded_fees(side).map(|(rate, order)| Party { side, rate, order })
}

/// Returns what the trade adds to the totals of one side, if its fee has bounds.
fn fee_share(terms: &TradeTerms, market: &MarketEntry, side: Side) -> Option<FeeTotals> {
    let fill = Fill { market, notional: terms.notional.0, quantity: terms.quantity };
    let paid = if side == Side::Buy { terms.fees.buyer } else { terms.fees.seller };
    let party = bounded_party(terms, side)?;
    Some(FeeTotals { accrued: fill.accrual(party) + party.order.rounding(), paid })
}

impl Party {
    /// Returns what the order has paid beyond what it owes without a fill that has paid `fee`. The cancellation of a fill
    /// neither collects an unpaid fee of the other fills nor pays their rebate.
    fn refund(self, Amount(fee): Amount) -> Amount {
        let OrderFees { accrued, paid: Amount(paid), notional: Amount(notional), .. } = self.order;
        if notional == 0 {
            return Amount(fee.saturating_add(paid));
        }
        let payable = if self.side == Side::Sell { notional } else { i64::MAX };
        let due = self.order.owed(accrued).min(payable.into()) - i128::from(paid);
        let kept = due.clamp((-paid.max(0)).into(), fee.max(0).into());
        Amount(fee.saturating_sub(i64::try_from(kept).expect("it is clamped to 64 bits")))
    }
}

fn order_of(trade: &SettledTrade, side: Side) -> OrderId {
    if side == Side::Buy { trade.buy_order } else { trade.sell_order }
}

/// Returns the change of one order's totals if this trade is replaced with `new`, or with nothing.
fn fee_change(trade: &SettledTrade, market: &MarketEntry, new: Option<&TradeTerms>, side: Side) -> Option<FeeTotals> {
    let old = fee_share(&trade.terms, market, side).filter(|_| trade.is_from_book())?;
    Some(new.and_then(|new| fee_share(new, market, side)).unwrap_or_default().minus(old))
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the part of one side's fee that is due to its order's minimum or maximum, and not to the trade itself.
    #[must_use]
    pub fn fee_adjustment(&self, terms: &TradeTerms, side: Side) -> i128 {
        let market = self.venue.markets.find(terms.market).expect("markets are never removed");
        bounded_party(terms, side).zip(fee_share(terms, market, side)).map_or(0, |(party, share)| {
            let before = party.order.accrued;
            i128::from(share.paid.0) - (rounded_up(before + share.accrued) - rounded_up(before))
        })
    }

    /// Returns a trade in which the totals of each order with bounds are those of all its other fills that stand.
    pub(super) fn with_other_fills(
        &self,
        market: &MarketEntry,
        mut trade: SettledTrade,
        cx: &Context<'_>,
    ) -> Result<SettledTrade, Rejection> {
        for side in [Side::Buy, Side::Sell] {
            let Some(without) = fee_change(&trade, market, None, side) else { continue };
            let last = cx.history().last_fill(order_of(&trade, side), trade.original, cx.effects)?.terms;
            let (party, share) =
                bounded_party(&last, side).zip(fee_share(&last, market, side)).expect("an order keeps its bounds");
            let executed = FeeTotals { accrued: party.order.accrued, paid: party.order.paid }.plus(share);
            let FeeTotals { accrued, paid } = executed.plus(market.revised_fees(order_of(&trade, side))).plus(without);
            let revised = self.revision(order_of(&trade, side), self.sequence()).unwrap_or_default().notional;
            let notional = i128::from(party.order.notional.0) + i128::from(last.notional.0 - trade.terms.notional.0);
            let notional = Amount(i64::try_from(notional + revised).unwrap_or(i64::MAX));
            let Some(FeeBasis::Rates(rates)) = &mut trade.terms.fee_basis else { unreachable!("the fee has bounds") };
            let own = if side == Side::Buy { &mut rates.unit_fees.buyer } else { &mut rates.unit_fees.seller };
            *own = own.map(|terms| OrderFees { accrued, paid, notional, ..terms });
        }
        Ok(trade)
    }

    /// Returns how much more a trade's buy order must reserve after a revision, which can make its minimum due again.
    pub(super) fn reservation_after_revision(
        &self,
        market: &MarketEntry,
        old: &SettledTrade,
        new: Option<&TradeTerms>,
    ) -> Result<i64, Rejection> {
        let Some((order, change)) = self.order(old.buy_order).zip(fee_change(old, market, new, Side::Buy)) else {
            return Ok(0);
        };
        let mut revised = *order;
        revised.fee_paid.0 += change.paid.0;
        revised.fee_accrued += change.accrued * if market.fractions { market.base_unit.into() } else { 1 };
        Ok(reservation(&revised, market).ok_or(Rejection::Overflow)?.0 - order.reserved.0)
    }

    /// Records a revision in the totals of the trade's orders, and posts the change of the buy order's reservation.
    pub(super) fn revise_fees(
        &mut self,
        market: Slot,
        old: &SettledTrade,
        new: Option<&TradeTerms>,
        cx: &mut Context<'_>,
    ) {
        for side in [Side::Buy, Side::Sell] {
            let Some(change) = fee_change(old, &self.venue.markets[market], new, side) else { continue };
            let order = order_of(old, side);
            let totals = self.venue.markets[market].revised_fees(order).plus(change);
            self.venue.markets[market].fees.revised.insert(order, totals);
            self.store_term(TermsKey::RevisedFees(OrderKey { market: old.terms.market, order }), Some(totals));
            if let Some(slot) = self.venue.orders.slot(order) {
                self.touch(Table::Order, slot);
                let mut entry = self.venue.orders.entries[slot];
                self.release_excess(market, &mut entry, cx);
                self.venue.orders.entries[slot] = entry;
            }
        }
    }
}
