//! The amount that an open order reserves.

use super::fees;
use super::markets::MarketEntry;
use super::records::Order;
use super::unit_fees::Role;
use crate::command::Pricing;
use crate::types::{Amount, Quantity, Side};

/// Returns the amount that an open order reserves: base units for a sell, and quote units for a buy. Returns `None` if
/// it does not fit in 63 bits. The amount depends only on the order and its market's terms, and a fill or reduction
/// never increases it.
///
/// - A sell reserves its open quantity. Its fee is deducted from its proceeds (see [`fees`]).
/// - A buy reserves its open quantity at its limit price, plus the remaining fee at the higher of the order's two
///   rates, because a resting remainder pays the maker rate and a replaced order can pay the taker rate.
/// - A buy with a stop leg reserves at the higher of its two prices, because only one leg trades.
/// - A market buy with a budget reserves the unspent budget.
///
/// Proof that a buy's reservation is sufficient: let `N` be the notional of the open quantity at the limit, `w` the
/// higher rate, `A` the accrued fee and `F` the fee paid. The order reserves `N + max(0, C - F)`, where `C = ⌈A + Nw⌉`.
/// A fill of notional `n` at rate `r ≤ w` reduces `N` by at least `n`, so `C' = ⌈A + nr + N'w⌉ ≤ C`, and the total fee
/// paid is then at most `max(F, C)`. The cost of the fill plus the new reservation is
/// `n + F' - F + N' + max(0, C' - F') = n + N' - F + max(F', C')`. This is at most `N - F + max(F, C)`, the old
/// reservation. In a fractional market, the same argument applies to the rounded notionals, because two fills cost the
/// same as one combined fill (see [`rounding`](super::rounding)). It also applies to fees per unit, which add to `Nw`, and to
/// an order's minimum and maximum fee, which keep `C` monotonic.
#[must_use]
pub fn reservation(order: &Order, market: &MarketEntry) -> Option<Amount> {
    if order.open == Quantity(0) {
        return Some(Amount(0));
    }
    match (order.side, order.pricing) {
        (Side::Sell, _) => i64::try_from(order.open.0).ok().map(Amount),
        (Side::Buy, Pricing::MarketForBudget(budget)) => Some(Amount(order.budget_left(budget))),
        (Side::Buy, Pricing::Limit(limit) | Pricing::MarketToPrice(limit)) => {
            let open = market.cost(order, limit.max(order.leg_price), order.open)?;
            let fee = fees::due_after(market, order, open, order.open, Role::Either).max(0);
            i64::try_from(i128::from(open) + fee).ok().map(Amount)
        }
    }
}

impl Order {
    /// Recomputes the order's reservation after a fill or a reduction, and returns the change.
    pub(super) fn recompute_reservation(&mut self, market: &MarketEntry) -> i64 {
        let before = self.reserved;
        self.reserved =
            reservation(self, market).expect("a reservation cannot overflow when the open quantity shrinks");
        self.reserved.0 - before.0
    }
}

#[cfg(test)]
mod tests {
    use crate::command::{Body, OrderRef, ReplaceOrder};
    use crate::fixture::{ANN, BOB, BOLT, Exchange, FEES, FUNDS, USD, limit};
    use crate::types::{Amount, Price, Quantity, Side};

    #[test]
    fn buy_reserves_at_the_higher_fee_rate_until_filled() {
        let mut exchange = Exchange::with_fees(-1_000, 10_000);
        let (buy, _) = exchange.enter(limit(BOB, Side::Buy, 30, 101));
        // 30 × 101 = 3,030. The 1% fee is 30.3, rounded up.
        assert_eq!(exchange.balance(BOB, USD), (FUNDS, 3_061));
        for quantity in [1, 9, 20] {
            exchange.enter(limit(ANN, Side::Sell, quantity, 101));
            let order = exchange.ledger.order(buy).copied();
            assert!(order.is_none_or(|order| order.fee_paid <= Amount(0)), "the maker earns a rebate");
        }
        // The 0.1% rebate across all the maker's fills is 3.03, which is rounded down to 3.
        assert_eq!(exchange.balance(BOB, USD), (FUNDS - 3_030 + 3, 0));
        let (fees, _) = exchange.balance(FEES, USD);
        let (ann, _) = exchange.balance(ANN, USD);
        assert_eq!((ann - FUNDS) + fees, 3_027, "the total that Bob paid");
    }

    #[test]
    fn fees_are_rounded_once_over_all_fills_of_an_order() {
        let mut exchange = Exchange::with_fees(0, 100);
        for _ in 0..10 {
            exchange.enter(limit(ANN, Side::Sell, 1, 101));
        }
        exchange.enter(limit(BOB, Side::Buy, 10, 101));
        // The fee of one basis point on 1,010 is 0.101. It is rounded up to one unit for the whole order, not to one
        // unit for each of the ten trades.
        assert_eq!(exchange.balance(FEES, USD), (1, 0));
    }

    #[test]
    fn rebate_is_deferred_when_the_taker_pays_no_fee() {
        let mut exchange = Exchange::with_fees(-10_000, 10_000);
        let (maker, _) = exchange.enter(limit(ANN, Side::Sell, 3, 50));
        let earned = |exchange: &Exchange| exchange.ledger.order(maker).map(|order| -order.fee_paid.0);
        // Half a unit accrues on each side. The taker pays one unit, and the maker gets nothing yet.
        exchange.enter(limit(BOB, Side::Buy, 1, 50));
        assert_eq!((exchange.balance(FEES, USD), earned(&exchange)), ((1, 0), Some(0)));
        // This taker pays its whole fee of one unit in its first trade, at price 49. Its second trade has no fee, so
        // nothing can fund the maker's rebate of one unit.
        exchange.enter(limit(ANN, Side::Sell, 1, 49));
        exchange.enter(limit(BOB, Side::Buy, 2, 50));
        assert_eq!((exchange.balance(FEES, USD), earned(&exchange)), ((2, 0), Some(0)));
        // The next taker pays a unit, and the maker receives the deferred rebate.
        exchange.enter(limit(BOB, Side::Buy, 1, 50));
        assert_eq!(exchange.balance(FEES, USD), (2, 0));
        assert_eq!(exchange.balance(ANN, USD), (FUNDS + 3 * 50 + 49 + 1, 0));
    }

    #[test]
    fn sell_pays_a_100_percent_fee_from_its_proceeds() {
        let mut exchange = Exchange::with_fees(0, 1_000_000);
        exchange.enter(limit(BOB, Side::Buy, 7, 13));
        exchange.enter(limit(ANN, Side::Sell, 7, 13));
        assert_eq!((exchange.balance(ANN, USD), exchange.balance(FEES, USD)), ((FUNDS, 0), (91, 0)));
        assert_eq!(exchange.balance(ANN, BOLT), (FUNDS - 7, 0));
    }

    #[test]
    fn replaced_order_is_credited_for_rounded_up_fees() {
        let mut exchange = Exchange::with_fees(0, 5_000);
        exchange.enter(limit(ANN, Side::Sell, 1, 100));
        // A fee of half a unit accrues, and is rounded up to one unit.
        let (buy, _) = exchange.enter(limit(BOB, Side::Buy, 2, 100));
        assert_eq!(exchange.balance(FEES, USD), (1, 0));
        exchange.enter(limit(ANN, Side::Sell, 1, 101));
        exchange.accept(Body::from(ReplaceOrder {
            account: BOB,
            order: OrderRef::OrderId(buy),
            quantity: Quantity(2),
            price: Some(Price(101)),
        }));
        // 0.5% of the total of 201 is 1.005, so one more unit is due.
        assert_eq!(exchange.balance(FEES, USD), (2, 0));
        assert_eq!(exchange.balance(BOB, USD), (FUNDS - 203, 0));
    }
}
