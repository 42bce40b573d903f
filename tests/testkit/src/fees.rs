//! The fees of an order, as docs/reference/market-rules.md states them. The fold and the reference model share them.

use counterfoil_core::command::{FeeSchedule, UnitFees};
use counterfoil_core::event::{FeeBasis, OrderFees, SettledTrade, TradeTerms, TradeUnitFees};
use counterfoil_core::types::{Amount, Side};

/// Unrounded fees are in millionths of a quote unit.
pub const MILLION: i128 = 1_000_000;

/// Unrounded fees and paid fees. For an order, what cancellations and corrections have added to its own totals.
pub type Totals = (i128, i128);

/// An order's terms, and the fees of its fills so far.
#[derive(Debug, Clone, Copy)]
pub struct Payer {
    pub side: Side,
    pub schedule: FeeSchedule,
    pub exact: i128,
    pub paid: i128,
    pub notional: i128,
    pub revised: Totals,
}

/// A trade. `whole` is the number of smallest units in one whole unit of the base asset.
#[derive(Debug, Clone, Copy)]
pub struct Fill {
    pub notional: i128,
    pub quantity: i128,
    pub whole: i128,
    /// The part of the notional that rounding withholds from the seller.
    pub withheld: i128,
    /// The most that the fee account refunds to the seller.
    pub refund: i128,
    /// The most that the fee account pays as a rebate out of the taker's minimum fee.
    pub prepaid: i128,
}

impl Fill {
    pub fn accrual(self, rate: i32, per_unit: i64) -> i128 {
        self.notional * i128::from(rate) + self.quantity * i128::from(per_unit) / self.whole
    }

    /// Returns the taker and the maker after this fill.
    pub fn charge(self, taker: Payer, maker: Payer) -> [Payer; 2] {
        let (taker_rate, terms) = (taker.schedule.rates.taker.0, taker.schedule.unit_fees);
        let of_taker = self.accrual(taker_rate, terms.taker);
        let charged = self.charge_one(taker, of_taker, 0);
        // The taker funds a rebate, up to its own maximum.
        let room = (i128::from(terms.maximum.0) * MILLION - taker.exact - taker.revised.0).max(0);
        let room = room.max((charged.paid - taker.paid) * MILLION);
        let funded = if terms.maximum.0 == 0 { of_taker } else { of_taker.min(room) };
        let of_maker = self.accrual(maker.schedule.rates.maker.0.max(-taker_rate), maker.schedule.unit_fees.maker);
        let from_taker = charged.paid - taker.paid + self.prepaid;
        [charged, self.charge_one(maker, of_maker.max(-funded), -from_taker.max(0))]
    }

    /// Returns an order after a fill that accrues this much, and whose fee is at least `least`.
    pub fn charge_one(self, payer: Payer, accrual: i128, least: i128) -> Payer {
        let (accrual, fee) = match payer.side {
            Side::Buy => (accrual, payer.due(accrual).max(least)),
            Side::Sell => {
                let accrual = accrual + self.withheld * MILLION;
                (accrual, payer.due(accrual).max(least - self.refund).min(self.notional))
            }
        };
        Payer { exact: payer.exact + accrual, paid: payer.paid + fee, ..payer }
    }
}

impl Payer {
    /// Returns the fee that is due after a fill that accrues this much.
    pub fn due(self, accrual: i128) -> i128 {
        let UnitFees { minimum: Amount(minimum), maximum: Amount(maximum), .. } = self.schedule.unit_fees;
        let owed = -(-self.exact - self.revised.0 - accrual).div_euclid(MILLION);
        let owed = if maximum > 0 { owed.min(maximum.into()) } else { owed };
        (if minimum > 0 { owed.max(minimum.into()) } else { owed }) - self.paid - self.revised.1
    }

    /// Returns the part of the minimum that the order has paid and not accrued.
    pub fn prepaid(self) -> i128 {
        let accrued = -(-self.exact - self.revised.0).div_euclid(MILLION);
        ((self.paid + self.revised.1).min(self.schedule.unit_fees.minimum.0.into()) - accrued.max(0)).max(0)
    }

    /// Returns what a trade records about the order before it.
    pub fn recorded(self, is_taker: bool, withheld: i128) -> Option<OrderFees> {
        let fees @ UnitFees { maker, taker, minimum, maximum } = self.schedule.unit_fees;
        let (per_unit, paid) = (if is_taker { taker } else { maker }, Amount(self.paid as i64));
        let withheld = if self.side == Side::Sell { withheld as i32 } else { 0 };
        let notional = Amount(self.notional as i64);
        let recorded = OrderFees { per_unit, minimum, maximum, accrued: self.exact, paid, notional, withheld };
        (fees != UnitFees::default()).then_some(recorded)
    }

    /// Returns the order's terms after a replace that loses its priority. Bounds apply to all of an order's fills.
    pub fn terms_after_replace(self, current: FeeSchedule, has_fills: bool, level: u32) -> FeeSchedule {
        let UnitFees { minimum, maximum, .. } = self.schedule.unit_fees;
        if has_fills && level >= 5 && maximum == current.unit_fees.maximum {
            return FeeSchedule { unit_fees: UnitFees { minimum, ..current.unit_fees }, ..current };
        }
        let has_unit_fees = [self.schedule, current].iter().any(|it| it.unit_fees != UnitFees::default());
        if has_fills && has_unit_fees { self.schedule } else { current }
    }
}

/// Returns what a trade records about its orders.
pub fn recorded(taker: Payer, maker: Payer, withheld: i128) -> TradeUnitFees {
    let (of_taker, of_maker) = (taker.recorded(true, withheld), maker.recorded(false, withheld));
    let (buyer, seller) = if taker.side == Side::Buy { (of_taker, of_maker) } else { (of_maker, of_taker) };
    TradeUnitFees { buyer, seller }
}

/// Returns one side's recorded terms and what the trade adds to its totals, if its fee has bounds.
pub fn share(terms: &TradeTerms, side: Side, whole: i128) -> Option<(OrderFees, Totals)> {
    let FeeBasis::Rates(it) = terms.fee_basis? else { return None };
    let (rate, order, fee) = match side {
        Side::Buy => (it.buyer, it.unit_fees.buyer?, terms.fees.buyer),
        Side::Sell => (it.seller, it.unit_fees.seller?, terms.fees.seller),
    };
    let fill = Fill {
        notional: terms.notional.0.into(),
        quantity: terms.quantity.0.into(),
        whole,
        withheld: 0,
        refund: 0,
        prepaid: 0,
    };
    let accrual = fill.accrual(rate.0, order.per_unit) + i128::from(order.withheld) * MILLION;
    (order.minimum.0 > 0 || order.maximum.0 > 0).then(|| (order, (accrual, fee.0.into())))
}

/// Returns an order's revised totals after one of its fills is replaced with `new`, or with nothing.
pub fn revised(before: Totals, old: &SettledTrade, new: Option<&TradeTerms>, side: Side, whole: i128) -> Totals {
    let [old, new] =
        [Some(&old.terms), new].map(|terms| terms.and_then(|it| share(it, side, whole)).unwrap_or_default().1);
    (before.0 + new.0 - old.0, before.1 + new.1 - old.1)
}
