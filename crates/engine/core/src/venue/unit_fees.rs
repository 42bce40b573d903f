//! Fees per unit, and the minimum and maximum fee of an order.
//!
//! A fee per unit accrues like a rate (see [`fees`](super::fees)). An order that has a fill owes its accrued fee, rounded
//! up and moved into its bounds. The first fill therefore pays the minimum, and later fills are free until they have
//! accrued more than that.
//!
//! Such a fee can exceed the notional. A sell pays at most the proceeds of each fill, and owes the rest.

use super::fees::Fee;
use super::markets::MarketEntry;
use crate::codec::record;
use crate::command::UnitFees;
use crate::event::OrderFees;
use crate::types::{Amount, FeeRate, Quantity, Side};

/// The bound of an accrued fee. It is above every fee that can be paid, and leaves room for the fraction that
/// [`Order::fee_accrued`](super::records::Order::fee_accrued) packs with it.
pub const ACCRUED_MAX: i128 = 4 * i64::MAX as i128 * FeeRate::UNIT as i128;

/// The most by which an order's other fills usually change the fee of one fill: one unit for rounding the fee, and one
/// for rounding the notional.
pub const CARRIED_ROUNDING_MAX: u32 = 2;

record! {
    /// The fees of some of an order's fills.
    #[derive(Copy, Default)]
    pub struct FeeTotals {
        /// The fees before rounding and bounds, in 10⁻⁶ quote units.
        pub accrued: i128,
        /// The fees paid.
        pub paid: Amount,
    }
}

impl FeeTotals {
    pub(super) fn plus(self, other: Self) -> Self {
        let accrued = (self.accrued + other.accrued).clamp(-ACCRUED_MAX, ACCRUED_MAX);
        Self { accrued, paid: Amount(self.paid.0.saturating_add(other.paid.0)) }
    }

    pub(super) fn minus(self, other: Self) -> Self {
        self.plus(Self { accrued: -other.accrued, paid: Amount(-other.paid.0) })
    }
}

/// The fees that apply to an order's next fill.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// The taker's.
    Taker,
    /// The higher of the maker's and the taker's.
    Either,
}

/// Returns the terms of an order that has no fills yet, or `None` if there are no fees per unit and no bounds.
pub(crate) fn new_order_fees(fees: UnitFees, is_taker: bool) -> Option<OrderFees> {
    let per_unit = if is_taker { fees.taker } else { fees.maker };
    let terms = OrderFees { per_unit, minimum: fees.minimum, maximum: fees.maximum, ..OrderFees::default() };
    (fees != UnitFees::default()).then_some(terms)
}

/// The amounts that the fee account can pay back in a trade.
#[derive(Debug, Clone, Copy, Default)]
pub struct FeeFunds {
    /// For a unit that [rounding](super::rounding) has withheld from the seller.
    pub refund: i64,
    /// For a rebate that the taker has paid for in advance, through its minimum fee.
    pub prepaid: i64,
}

/// Returns the fee for a quantity in 10⁻⁶ quote units. It is rounded towards zero, so that the fees of the parts of an
/// order never exceed the fee that it has reserved for the whole.
fn for_quantity(market: &MarketEntry, per_unit: i64, quantity: Quantity) -> i128 {
    let fee = i128::from(per_unit) * i128::from(quantity.0) / i128::from(market.whole_base_unit());
    fee.clamp(-ACCRUED_MAX, ACCRUED_MAX)
}

/// Returns an order's total fee after another fill. `accrued` includes that fill's rate of the notional.
#[cold]
pub(super) fn owed_after(market: &MarketEntry, fees: UnitFees, accrued: i128, quantity: Quantity, role: Role) -> i128 {
    let is_taker = role == Role::Taker || fees.taker >= fees.maker;
    let terms = new_order_fees(fees, is_taker).expect("the order has fees per unit");
    terms.owed(accrued + for_quantity(market, terms.per_unit, quantity))
}

/// One side of a trade.
#[derive(Debug, Clone, Copy)]
pub struct Party {
    pub side: Side,
    pub rate: FeeRate,
    pub order: OrderFees,
}

/// A trade whose fees are to be determined.
#[derive(Debug, Clone, Copy)]
pub struct Fill<'a> {
    pub market: &'a MarketEntry,
    pub notional: i64,
    pub quantity: Quantity,
}

impl Fill<'_> {
    /// Returns the fees of the taker and the maker.
    pub fn fees(self, taker: Party, maker: Party, FeeFunds { refund, prepaid }: FeeFunds) -> [Fee; 2] {
        let taker_accrues = self.accrual(taker);
        let taker_fee = self.fee(taker, taker_accrues, if taker.side == Side::Sell { -refund } else { 0 });
        // A rebate is limited to what the taker will pay for, which is nothing beyond its maximum. A corrected fill may
        // pay although the order's later fills have reached that.
        let funded = match taker.order.maximum {
            Amount(0) => taker_accrues,
            Amount(most) => {
                let room = (i128::from(most) * i128::from(FeeRate::UNIT)).saturating_sub(taker.order.accrued);
                taker_accrues.min(room.max(i128::from(taker_fee.paid.0) * i128::from(FeeRate::UNIT)).max(0))
            }
        };
        let from_taker = taker_fee.paid.0.saturating_add(prepaid);
        let least = if maker.side == Side::Sell { (-from_taker).saturating_sub(refund) } else { -from_taker.max(0) };
        [taker_fee, self.fee(maker, self.accrual(maker).max(-funded), least)]
    }

    /// Returns the fee of a side that pays no rebate and receives none.
    pub fn fee_alone(self, party: Party) -> Amount {
        self.fee(party, self.accrual(party), 0).paid
    }

    pub(super) fn accrual(self, party: Party) -> i128 {
        let of_notional = i128::from(self.notional) * i128::from(party.rate.0);
        of_notional + for_quantity(self.market, party.order.per_unit, self.quantity)
    }

    /// Returns one side's fee, which is at least `least`.
    fn fee(self, party: Party, accrues: i128, least: i64) -> Fee {
        let accrued = party.order.accrued.saturating_add(accrues + party.order.rounding());
        let accrued = accrued.clamp(-ACCRUED_MAX, ACCRUED_MAX);
        let most = if party.side == Side::Sell { self.notional } else { i64::MAX };
        let due = (party.order.owed(accrued) - i128::from(party.order.paid.0)).clamp(least.into(), most.into());
        Fee { paid: Amount(i64::try_from(due).expect("the fee is clamped to 64 bits")), accrued }
    }
}
