//! Rounding in fractional markets, where price × quantity can be a fraction of a quote unit. An example is bitcoin,
//! counted in units of 10⁻⁸, traded for dollars, counted in cents, and so is any market whose prices are finer than a cent.
//!
//! Fractions of a unit cannot be transferred. If each trade were rounded separately, a trader could exploit the
//! rounding by splitting an order or by filling one in small pieces. Rounding is therefore done per order, across all
//! its fills:
//!
//! - A buy pays the exact total of its fills, rounded up.
//! - A sell receives the exact total of its fills, rounded down.
//! - The fee account receives the difference.
//!
//! No trader ever pays less or receives more than the exact price, however small the fills, and an order loses less
//! than one unit to rounding, however many fills it has. An order whose total value is less than one unit is rejected.
//!
//! The notional of a trade is the amount that the buyer pays. If the seller receives less, the difference is part of
//! the seller's fee. Occasionally a seller receives one extra unit that was withheld in an earlier fill. The fee
//! account refunds that unit, and across all trades of a market the account never refunds more than it withheld. If the
//! fee account has been emptied in the meantime, the unit remains owed, like a rebate.

use super::fees::{Fee, rates_of_trade};
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::records::Order;
use super::unit_fees::{FeeFunds, FeeTotals, Fill, Party};
use crate::base::{Context, LedgerOf};
use crate::command::Pricing;
use crate::event::OrderFees;
use crate::table::Slot;
use crate::types::{Price, Quantity, Side};

/// The maximum amount that the fee account refunds in one trade.
const ROUNDING_REFUND_MAX: i64 = 1;

impl MarketEntry {
    /// Returns the unrounded fees of all of an order's fills, in 10⁻⁶ quote units.
    pub(crate) fn accrued(&self, order: &Order) -> i128 {
        if self.fractions { self.split(order).0 } else { order.fee_accrued }
    }

    /// Returns an order's accrued fees, and the fractional part of the exact total of its fills, in units of 1 /
    /// [`MarketEntry::base_unit`].
    #[cold]
    fn split(&self, order: &Order) -> (i128, u128) {
        let unit = i128::from(self.base_unit);
        (order.fee_accrued.div_euclid(unit), order.fee_accrued.rem_euclid(unit).unsigned_abs())
    }

    /// Returns what a buy order pays for one more fill, before fees, or `None` if it does not fit in 63 bits.
    ///
    /// The cost is `⌈C + pq⌉ - ⌈C⌉`, where `C` is the exact total so far. Two fills therefore cost the same as one
    /// combined fill. An exact market rounds up too, because a protected stop's price may be from an earlier tick size.
    pub(super) fn cost(&self, buyer: &Order, price: Price, quantity: Quantity) -> Option<i64> {
        if self.fractions {
            return self.rounded_cost(buyer, price, quantity);
        }
        self.rounded_up(u128::from(price.0) * u128::from(quantity.0))
    }

    /// Converts a product of price and quantity to whole quote units, rounding up.
    pub(super) fn rounded_up(&self, product: u128) -> Option<i64> {
        match u64::try_from(product) {
            Ok(small) => i64::try_from(small.div_ceil(self.base_unit)).ok(),
            Err(_) => i64::try_from(product.div_ceil(self.base_unit.into())).ok(),
        }
    }

    #[cold]
    fn rounded_cost(&self, buyer: &Order, price: Price, quantity: Quantity) -> Option<i64> {
        let (_, part) = self.split(buyer);
        let exact = u128::from(price.0).checked_mul(u128::from(quantity.0))?.checked_add(part)?;
        i64::try_from(exact.div_ceil(self.base_unit.into()) - u128::from(part > 0)).ok()
    }

    /// Returns whether an order is worth at least one quote unit at its limit price. A market sell's limit is only the
    /// lowest acceptable price, so such an order is valued at the best bid or at its stop price if higher.
    pub(super) fn is_worth_a_unit(&self, order: &Order, limit: Price, stop: Price) -> bool {
        if !self.fractions {
            return true;
        }
        let price = self.expected_price(order, limit, stop);
        u128::from(price.0) * u128::from(order.quantity.0) >= u128::from(self.base_unit)
    }

    /// Returns the price at which an order is valued. The limit of a market sell is only a bound, which may be one tick.
    pub(super) fn expected_price(&self, order: &Order, limit: Price, stop: Price) -> Price {
        let is_bound = order.side == Side::Sell && matches!(order.pricing, Pricing::MarketToPrice(_));
        if is_bound { self.book.side(Side::Buy).best_price().unwrap_or_default().max(stop).max(limit) } else { limit }
    }
}

impl MarketEntry {
    /// Returns the part of a fill's notional that the seller does not receive because of rounding: -1, 0 or 1.
    #[cold]
    pub(super) fn withheld(&self, seller: &Order, price: Price, quantity: Quantity, notional: i64) -> i32 {
        let earned = self.exact_with_carry(seller, price, quantity) / u128::from(self.base_unit);
        i32::try_from(i128::from(notional) - earned.cast_signed()).expect("each side rounds by less than a unit")
    }

    /// Returns the exact value of a fill, plus the fraction of a quote unit that the order's earlier fills left.
    fn exact_with_carry(&self, order: &Order, price: Price, quantity: Quantity) -> u128 {
        let earlier = if self.fractions { self.split(order).1 } else { 0 };
        earlier + u128::from(price.0) * u128::from(quantity.0)
    }

    /// Returns an order's terms for its next fill, with the totals of its fills that stand.
    pub(super) fn standing_fees(&self, order: &Order, is_taker: bool) -> OrderFees {
        let executed = self.order_fees(order, is_taker);
        let FeeTotals { accrued, paid } =
            self.revised_fees(order.id).plus(FeeTotals { accrued: executed.accrued, paid: executed.paid });
        OrderFees { accrued, paid, ..executed }
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the amounts that a market's fee account can pay back in a trade of this taker.
    #[cold]
    pub(super) fn fee_funds(&self, market: Slot, taker: &Order, cx: &Context<'_>) -> FeeFunds {
        let market = &self.venue.markets[market];
        // Never pay if the quote asset is lot-tracked: the payment would split an inventory lot of the fee account,
        // which `fill_or_kill` does not count towards the match limit.
        let can_pay = |amount| {
            !self.books.balances().tracks_lots(market.quote)
                && self.check_spend(market.fee_account, market.quote, amount, cx).is_ok()
        };
        let refund = if market.fractions && can_pay(ROUNDING_REFUND_MAX) { ROUNDING_REFUND_MAX } else { 0 };
        let prepaid = market.standing_fees(taker, true).prepaid();
        FeeFunds { refund, prepaid: if prepaid > 0 && can_pay(prepaid.saturating_add(refund)) { prepaid } else { 0 } }
    }
}

/// Returns a trade's notional and the taker's and maker's fees, in a fractional market or with fees per unit.
#[cold]
#[inline(never)]
pub(super) fn terms(
    market: &MarketEntry,
    [taker, maker]: [&Order; 2],
    price: Price,
    quantity: Quantity,
    funds: FeeFunds,
) -> (i64, [Fee; 2]) {
    let buyer = if taker.side == Side::Buy { taker } else { maker };
    let notional = market.cost(buyer, price, quantity).expect("the cost is within the buyer's reservation");
    let unit = u128::from(market.base_unit);
    let party = |order: &Order, rate, is_taker| {
        let withheld = if order.side == Side::Sell { market.withheld(order, price, quantity, notional) } else { 0 };
        Party { side: order.side, rate, order: OrderFees { withheld, ..market.standing_fees(order, is_taker) } }
    };
    let rates = rates_of_trade(market, taker, maker);
    let [taker_exact, maker_exact] = [taker, maker].map(|order| market.exact_with_carry(order, price, quantity));
    let revised = [taker, maker].map(|order| market.revised_fees(order.id).accrued);
    let (taker, maker) = (party(taker, rates.taker, true), party(maker, rates.maker, false));
    let mut fees = Fill { market, notional, quantity }.fees(taker, maker, funds);
    fees.iter_mut().zip(revised).for_each(|(fee, revised)| fee.accrued -= revised);
    if market.fractions {
        for (fee, exact) in fees.iter_mut().zip([taker_exact, maker_exact]) {
            fee.accrued = fee.accrued * unit.cast_signed() + (exact % unit).cast_signed();
        }
    }
    (notional, fees)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, CreateAsset, CreateMarket, NewOrder, OrderRef, Proposal, ReplaceOrder};
    use crate::fixture::{ANN, BOB, Exchange, FEES, FUNDS, ISSUER, USD, limit, transfer};
    use crate::rules::LEVEL_NEWEST;
    use crate::types::{Amount, AssetId, AssetKind, Code, FeeRate, MarketId, Phase, Timestamp};

    const COIN: AssetId = AssetId(3);
    const LOT: u64 = 1_000;
    const UNIT: u64 = 100_000_000;

    /// Creates a market for a coin with 8 decimal places, priced in cents, with a tick of 0.01 and a lot of 0.00001.
    /// Ann has 10,000 coins.
    fn coins(maker: i32, taker: i32) -> Exchange {
        let mut exchange = Exchange::new();
        exchange.apply(&Proposal { level: Some(LEVEL_NEWEST), ..Proposal::new(Timestamp(0), Vec::new()) });
        let code = Code::new("COIN").expect("valid code");
        exchange.accept(Body::CreateAsset(CreateAsset { asset: COIN, code, scale: 8, kind: AssetKind::Currency }));
        exchange.accept(Body::CreateMarket(CreateMarket {
            market: MarketId(2),
            symbol: Code::new("COIN/USD").expect("valid code"),
            base: COIN,
            quote: USD,
            tick: Price(1),
            lot: Quantity(LOT),
            maker_fee: FeeRate(maker),
            taker_fee: FeeRate(taker),
            fee_account: FEES,
            quantity_max: Quantity(u64::MAX),
            notional_max: Amount(i64::MAX),
            phase: Phase::Continuous,
            price_decimals: 0,
        }));
        exchange.accept(Body::Transfer(transfer(ISSUER, ANN, COIN, 10_000 * UNIT as i64)));
        exchange
    }

    fn order(account: crate::types::AccountId, side: Side, lots: u64, price: u64) -> NewOrder {
        NewOrder { market: MarketId(2), ..limit(account, side, lots * LOT, price) }
    }

    fn usd(exchange: &Exchange) -> [i64; 3] {
        let [ann, bob] = [ANN, BOB].map(|account| exchange.balance(account, USD).0 - FUNDS);
        [ann, bob, exchange.balance(FEES, USD).0]
    }

    #[test]
    fn small_fills_gain_nothing_and_cost_the_maker_less_than_a_unit() {
        for price in [100_000, 100_001, 150_000, 199_999, 6_432_107] {
            for side in [Side::Buy, Side::Sell] {
                let mut exchange = coins(0, 0);
                exchange.accept(Body::Transfer(transfer(ANN, BOB, COIN, 1_000 * UNIT as i64)));
                exchange.enter(order(ANN, side, 100, price));
                for _ in 0..100 {
                    exchange.enter(order(BOB, side.opposite(), 1, price));
                }
                let exact = 100 * LOT * price;
                let [ann, bob, fees] = usd(&exchange);
                // The exact total, rounded up for a buy and down for a sell.
                let expected = match side {
                    Side::Buy => -(exact.div_ceil(UNIT) as i64),
                    Side::Sell => (exact / UNIT) as i64,
                };
                assert_eq!((ann, ann + bob + fees), (expected, 0), "{side:?} at {price}");
                assert!(bob * UNIT as i64 <= if side == Side::Buy { exact as i64 } else { -(exact as i64) });
                assert_eq!((exchange.balance(ANN, USD).1, exchange.balance(ANN, COIN).1), (0, 0));
            }
        }
    }

    #[test]
    fn withheld_unit_is_refunded_once_the_fee_account_can_pay() {
        for is_emptied in [false, true] {
            let mut exchange = coins(0, 0);
            // A lot is worth 1.5 cents, so each of the two sells is owed half a cent.
            let (id, _) = exchange.enter(order(ANN, Side::Sell, 2, 150_000));
            exchange.enter(order(BOB, Side::Buy, 1, 150_000));
            exchange.enter(order(ISSUER, Side::Sell, 2, 150_000));
            let more =
                ReplaceOrder { account: ANN, order: OrderRef::OrderId(id), quantity: Quantity(3 * LOT), price: None };
            exchange.accept(Body::from(more));
            exchange.enter(order(BOB, Side::Buy, 1, 150_000));
            assert_eq!(usd(&exchange), [1, -4, 2]);
            if is_emptied {
                exchange.accept(Body::Transfer(transfer(FEES, ISSUER, USD, 2)));
            }
            // Two lots cost 3 cents, but each of the two sells is due 2 cents.
            exchange.enter(order(BOB, Side::Buy, 2, 150_000));
            assert_eq!(usd(&exchange), if is_emptied { [2, -7, 0] } else { [3, -7, 1] });
            exchange.enter(order(BOB, Side::Buy, 1, 150_000));
            assert_eq!(usd(&exchange), if is_emptied { [4, -9, 0] } else { [4, -9, 2] });
        }
    }

    #[test]
    fn orders_worth_less_than_a_unit_are_rejected() {
        let mut exchange = coins(0, 0);
        let rejection_of = |exchange: &mut Exchange, order| exchange.expect_rejection(Body::NewOrder(order));
        let below = crate::rejection::Rejection::NotionalBelowUnit;
        assert_eq!(rejection_of(&mut exchange, order(ANN, Side::Sell, 1, 99_999)), below);
        assert_eq!(rejection_of(&mut exchange, order(BOB, Side::Buy, 1, 99_999)), below);
        let at_market = NewOrder {
            pricing: Pricing::MarketToPrice(Price(1)),
            time_in_force: crate::types::TimeInForce::ImmediateOrCancel,
            ..order(ANN, Side::Sell, 1, 1)
        };
        assert_eq!(rejection_of(&mut exchange, at_market.clone()), below);
        exchange.enter(order(BOB, Side::Buy, 1, 100_000));
        exchange.enter(at_market);
        assert_eq!(usd(&exchange), [1, -1, 0]);
    }

    #[test]
    fn rounding_can_prepay_the_remainder_of_a_buy() {
        let mut exchange = coins(0, 0);
        // Six lots are worth 1.8 cents, and four lots 1.2 cents.
        let (id, _) = exchange.enter(order(BOB, Side::Buy, 6, 30_000));
        assert_eq!(exchange.balance(BOB, USD), (FUNDS, 2));
        exchange.enter(order(ANN, Side::Sell, 4, 30_000));
        assert_eq!(exchange.balance(BOB, USD), (FUNDS - 2, 0));
        assert_eq!(exchange.ledger.order(id).map(|order| order.open), Some(Quantity(2 * LOT)));
        exchange.enter(order(ANN, Side::Sell, 4, 30_000));
        assert_eq!((usd(&exchange), exchange.balance(BOB, COIN).0), ([1, -2, 1], 6 * LOT as i64));
    }

    #[test]
    fn fees_apply_to_the_rounded_notional() {
        let mut exchange = coins(-1_000, 2_000);
        exchange.enter(order(ANN, Side::Sell, 100, 6_432_107));
        exchange.enter(order(BOB, Side::Buy, 100, 6_432_107));
        // The trade is worth 6,432.107 cents. The buyer pays 6,433 plus a fee of 12.866. The seller receives 6,432 plus
        // a rebate of 6.433.
        assert_eq!(usd(&exchange), [6_438, -6_446, 8]);
    }
}
