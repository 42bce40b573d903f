//! Markets of fractions: where price × quantity can be a part of a quote unit, as for bitcoins, which are counted in
//! 10⁻⁸, and dollars, which are counted in cents.
//!
//! Less than a unit cannot change hands. Were each trade rounded by itself, whoever splits an order, or takes one in
//! small bites, would choose the direction. So it is done per order, over all its fills:
//!
//! - a buy has paid the exact sum of its fills, rounded up;
//! - a sell has got the exact sum of its fills, rounded down;
//! - the fee account has the difference.
//!
//! So nobody ever pays less, or gets more, than the prices say, however small the pieces, and an order loses less than
//! a unit, however often others bite. An order that would be worth less than a unit as a whole is refused.
//!
//! The notional of a trade is what its buyer pays. What the seller gets less of it is part of the seller's fee. Now and
//! then a seller gets a unit more, which was kept back at an earlier fill. It comes from the fee account, which has it
//! from there: over all trades of a market that account never gives more than it got. Where it was emptied meanwhile, the
//! unit stays due, as a rebate does.

use super::fees::{Fee, rounded_up};
use super::markets::MarketEntry;
use crate::command::Pricing;
use crate::ledger::Ledger;
use crate::ledger::records::Order;
use crate::table::Slot;
use crate::types::{Amount, FeeRate, Price, Quantity, Side};

/// The most that the fee account gives back in one trade.
const KEPT_BACK: i64 = 1;

impl MarketEntry {
    /// An order's fees of all its fills before rounding, in 10⁻⁶ quote units.
    pub(crate) fn accrued(&self, order: &Order) -> i128 {
        if self.fractions { self.split(order).0 } else { order.fee_accrued }
    }

    /// An order's fees, and the part of a quote unit in the exact sum of its fills, in 1 / [`MarketEntry::base_unit`].
    #[cold]
    fn split(&self, order: &Order) -> (i128, u128) {
        let unit = i128::from(self.base_unit);
        (order.fee_accrued.div_euclid(unit), order.fee_accrued.rem_euclid(unit).unsigned_abs())
    }

    /// What an order that buys pays for one more fill, before fees; `None` when it does not fit 63 bits.
    ///
    /// That is `⌈C + pq⌉ - ⌈C⌉`, where `C` is the exact sum until then. So two fills cost what one of both would.
    pub(super) fn cost(&self, buyer: &Order, price: Price, quantity: Quantity) -> Option<i64> {
        if self.fractions { self.rounded_cost(buyer, price, quantity) } else { self.notional(price, quantity) }
    }

    /// Whole quote units of a price times a quantity.
    #[cold]
    pub(super) fn rounded_up(&self, product: u128) -> Option<i64> {
        i64::try_from(product.div_ceil(self.base_unit.into())).ok()
    }

    #[cold]
    fn rounded_cost(&self, buyer: &Order, price: Price, quantity: Quantity) -> Option<i64> {
        let (_, part) = self.split(buyer);
        let exact = u128::from(price.0).checked_mul(u128::from(quantity.0))?.checked_add(part)?;
        i64::try_from(exact.div_ceil(self.base_unit.into()) - u128::from(part > 0)).ok()
    }

    /// Whether an order is worth a quote unit at its limit. Of a market order that sells the limit is but a bound, and the
    /// best bid says what it is worth.
    pub(super) fn is_worth_a_unit(&self, order: &Order, limit: Price) -> bool {
        if !self.fractions {
            return true;
        }
        let bids = self.book.side(Side::Buy);
        let is_bound = order.side == Side::Sell && matches!(order.pricing, Pricing::MarketToPrice(_));
        let price = bids.best_price().filter(|bid| is_bound && *bid > limit).unwrap_or(limit);
        u128::from(price.0) * u128::from(order.quantity.0) >= u128::from(self.base_unit)
    }
}

impl Ledger {
    /// What the fee account of a market of fractions can give back in a trade.
    #[cold]
    pub(super) fn kept_back(&self, market: Slot) -> i64 {
        let market = &self.markets[market];
        // It would be one more account whose lots a trade splits, see `fill_or_kill`.
        let gives = !self.balances.tracks_lots(market.quote)
            && self.check_spend(market.fee_account, market.quote, KEPT_BACK).is_ok();
        if gives { KEPT_BACK } else { 0 }
    }
}

/// The notional of a trade, and what taker and maker pay of it. `kept_back` is what the fee account can give.
#[cold]
#[inline(never)]
pub(super) fn terms(
    market: &MarketEntry,
    [taker, maker]: [&Order; 2],
    price: Price,
    quantity: Quantity,
    kept_back: i64,
) -> (i64, [Fee; 2]) {
    let buyer = if taker.side == Side::Buy { taker } else { maker };
    let notional = market.cost(buyer, price, quantity).expect("part of what the buyer holds");
    let exact = u128::from(price.0) * u128::from(quantity.0);
    let fill = Fill { market, exact, notional };
    let (taker_rate, maker_rate) = (market.market.taker_fee, market.market.maker_fee);
    let taker_fee = fill.fee(taker, taker_rate, if taker.side == Side::Sell { -kept_back } else { 0 });
    let from_taker = taker_fee.paid.0;
    let least = if maker.side == Side::Sell { -from_taker - kept_back } else { -from_taker.max(0) };
    (notional, [taker_fee, fill.fee(maker, maker_rate, least)])
}

struct Fill<'a> {
    market: &'a MarketEntry,
    /// Price × quantity, in 1 / [`MarketEntry::base_unit`].
    exact: u128,
    notional: i64,
}

impl Fill<'_> {
    /// What one side pays, `least` or more. A sell never pays more than the trade brings; the rest stays due.
    fn fee(&self, order: &Order, FeeRate(rate): FeeRate, least: i64) -> Fee {
        let unit = u128::from(self.market.base_unit);
        let (fees, part) = self.market.split(order);
        let sum = part + self.exact;
        let notional = i128::from(self.notional);
        let mut accrued = fees + notional * i128::from(rate);
        let mut most = i128::from(i64::MAX);
        if order.side == Side::Sell {
            let earned = (sum / unit).cast_signed();
            accrued += (notional - earned) * i128::from(FeeRate::UNIT);
            most = notional;
        }
        let due = (rounded_up(accrued) - i128::from(order.fee_paid.0)).clamp(least.into(), most);
        let paid = i64::try_from(due).expect("a fee is at most the notional");
        Fee { paid: Amount(paid), accrued: accrued * unit.cast_signed() + (sum % unit).cast_signed() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, CreateAsset, CreateMarket, NewOrder, OrderRef, Proposal, ReplaceOrder};
    use crate::fixture::{ANN, BOB, Exchange, FEES, FUNDS, ISSUER, USD, limit, transfer};
    use crate::rules::LEVEL_NEWEST;
    use crate::types::{AssetId, AssetKind, Code, MarketId, Phase, Timestamp};

    const COIN: AssetId = AssetId(3);
    const LOT: u64 = 1_000;
    const UNIT: u64 = 100_000_000;

    /// Coins of eight places for cents, by 0.01 and 0.00001. Ann has ten thousand coins.
    fn coins(maker: i32, taker: i32) -> Exchange {
        let mut exchange = Exchange::new();
        exchange.apply(&Proposal { level: Some(LEVEL_NEWEST), ..Proposal::new(Timestamp(0), Vec::new()) });
        let code = Code::new("COIN").expect("a code");
        exchange.accept(Body::CreateAsset(CreateAsset { asset: COIN, code, scale: 8, kind: AssetKind::Currency }));
        exchange.accept(Body::CreateMarket(CreateMarket {
            market: MarketId(2),
            symbol: Code::new("COIN/USD").expect("a code"),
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
    fn bites_gain_nothing_and_cost_the_bitten_less_than_a_unit() {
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
                // What the whole is worth, rounded against whoever it is.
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
    fn a_unit_that_was_kept_back_is_given_later_and_waits_for_an_empty_fee_account() {
        for is_emptied in [false, true] {
            let mut exchange = coins(0, 0);
            // A lot is worth one and a half cents, and each of two sells has half a cent to come.
            let (id, _) = exchange.enter(order(ANN, Side::Sell, 2, 150_000));
            exchange.enter(order(BOB, Side::Buy, 1, 150_000));
            exchange.enter(order(ISSUER, Side::Sell, 2, 150_000));
            let more =
                ReplaceOrder { account: ANN, order: OrderRef::OrderId(id), quantity: Quantity(3 * LOT), price: None };
            exchange.accept(Body::ReplaceOrder(more));
            exchange.enter(order(BOB, Side::Buy, 1, 150_000));
            assert_eq!(usd(&exchange), [1, -4, 2]);
            if is_emptied {
                exchange.accept(Body::Transfer(transfer(FEES, ISSUER, USD, 2)));
            }
            // Three cents for two lots, and each of the sells should have two.
            exchange.enter(order(BOB, Side::Buy, 2, 150_000));
            assert_eq!(usd(&exchange), if is_emptied { [2, -7, 0] } else { [3, -7, 1] });
            exchange.enter(order(BOB, Side::Buy, 1, 150_000));
            assert_eq!(usd(&exchange), if is_emptied { [4, -9, 0] } else { [4, -9, 2] });
        }
    }

    #[test]
    fn nothing_is_given_for_nothing() {
        let mut exchange = coins(0, 0);
        let refused = |exchange: &mut Exchange, order| exchange.refuse(Body::NewOrder(order));
        let below = crate::rejection::Rejection::NotionalBelowUnit;
        assert_eq!(refused(&mut exchange, order(ANN, Side::Sell, 1, 99_999)), below);
        assert_eq!(refused(&mut exchange, order(BOB, Side::Buy, 1, 99_999)), below);
        let at_market = NewOrder {
            pricing: Pricing::MarketToPrice(Price(1)),
            time_in_force: crate::types::TimeInForce::ImmediateOrCancel,
            ..order(ANN, Side::Sell, 1, 1)
        };
        assert_eq!(refused(&mut exchange, at_market.clone()), below);
        exchange.enter(order(BOB, Side::Buy, 1, 100_000));
        exchange.enter(at_market);
        assert_eq!(usd(&exchange), [1, -1, 0]);
    }

    #[test]
    fn what_is_left_of_a_buy_can_be_paid_already() {
        let mut exchange = coins(0, 0);
        // Six lots are worth 1.8 cents, and four of them 1.2.
        let (id, _) = exchange.enter(order(BOB, Side::Buy, 6, 30_000));
        assert_eq!(exchange.balance(BOB, USD), (FUNDS, 2));
        exchange.enter(order(ANN, Side::Sell, 4, 30_000));
        assert_eq!(exchange.balance(BOB, USD), (FUNDS - 2, 0));
        assert_eq!(exchange.ledger.order(id).map(|order| order.open), Some(Quantity(2 * LOT)));
        exchange.enter(order(ANN, Side::Sell, 4, 30_000));
        assert_eq!((usd(&exchange), exchange.balance(BOB, COIN).0), ([1, -2, 1], 6 * LOT as i64));
    }

    #[test]
    fn fees_are_of_what_is_paid() {
        let mut exchange = coins(-1_000, 2_000);
        exchange.enter(order(ANN, Side::Sell, 100, 6_432_107));
        exchange.enter(order(BOB, Side::Buy, 100, 6_432_107));
        // 6,432.107 cents: 6,433 and 12.866 of fees; 6,432 and 6.433 back.
        assert_eq!(usd(&exchange), [6_438, -6_446, 8]);
    }
}
