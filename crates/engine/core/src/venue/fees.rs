//! Trading fees. They accrue per order in 10⁻⁶ quote units and are rounded up once across all fills, so an order that
//! fills in a hundred parts pays the same as an order that fills at once.
//!
//! At any time, the total that an order has paid is at least its accrued fee, rounded up. A fill of notional `n` at
//! rate `r` therefore costs at most `⌈nr⌉ ≤ n`, so a sell's proceeds always cover its fee.
//!
//! A maker's rebate is paid from the taker's fee in the same trade, and is capped at that fee. Any unpaid rebate stays
//! accrued and lowers the later fees of the maker's order. The fee account never pays a rebate from its own balance.

use super::markets::MarketEntry;
use super::records::Order;
use super::unit_fees::{self, Role};
use crate::command::FeeRates;
use crate::types::{Amount, FeeRate, Quantity};

pub use crate::command::check_rates;
pub use crate::event::rounded_up;

/// The fee of one side of a trade, and the order's accrued fee afterwards.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fee {
    /// The fee paid, in quote units. A negative fee is a rebate.
    pub paid: Amount,
    /// The order's accrued fee after the trade. See [`Order::fee_accrued`].
    pub accrued: i128,
}

/// Returns the maker's and the taker's rates for a trade between two orders.
#[inline]
pub fn rates_of_trade(market: &MarketEntry, taker: &Order, maker: &Order) -> FeeRates {
    FeeRates::between(market.rates(taker), market.rates(maker))
}

/// Returns the taker's and the maker's fees for a trade with an exact notional and without fees per unit.
pub fn of_trade(market: &MarketEntry, taker: &Order, maker: &Order, notional: i64) -> (Fee, Fee) {
    let rates = rates_of_trade(market, taker, maker);
    let taker_fee = fee_of(taker, notional, rates.taker, 0);
    let maker_fee = fee_of(maker, notional, rates.maker, -taker_fee.paid.0);
    (taker_fee, maker_fee)
}

fn fee_of(order: &Order, notional: i64, rate: FeeRate, paid_min: i64) -> Fee {
    let accrued = order.fee_accrued + i128::from(notional) * i128::from(rate.0);
    let due = (rounded_up(accrued) - i128::from(order.fee_paid.0)).max(i128::from(paid_min));
    let paid = i64::try_from(due).expect("a fee is at most the notional, a rebate at most the taker's fee");
    Fee { paid: Amount(paid), accrued }
}

/// Returns the fee that an order would still owe after another fill: as the taker, or at the higher of its maker's and
/// taker's fees. Negative if the order has overpaid.
#[inline]
pub fn due_after(market: &MarketEntry, order: &Order, notional: i64, quantity: Quantity, role: Role) -> i128 {
    let FeeRates { maker, taker } = market.rates(order);
    let rate = if role == Role::Taker { taker } else { taker.max(maker) };
    let accrued = market.accrued(order) + i128::from(notional) * i128::from(rate.0);
    let Some(fees) = market.unit_fees(order) else { return rounded_up(accrued) - i128::from(order.fee_paid.0) };
    let revised = market.revised_fees(order.id);
    let paid = i128::from(order.fee_paid.0) + i128::from(revised.paid.0);
    unit_fees::owed_after(market, fees, accrued + revised.accrued, quantity, role) - paid
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fees_round_up_and_rebates_round_against_the_maker() {
        for (accrued, units) in
            [(0, 0), (1, 1), (1_000_000, 1), (1_000_001, 2), (-1, 0), (-1_000_000, -1), (-1_999_999, -1)]
        {
            assert_eq!(rounded_up(accrued), units, "{accrued}");
        }
        let large = i128::from(i64::MAX) * 1_000_000;
        assert_eq!(rounded_up(large), i128::from(i64::MAX));
        assert_eq!(rounded_up(large + 1), i128::from(i64::MAX) + 1);
        assert_eq!(rounded_up(-large - 1), -i128::from(i64::MAX));
    }
}
