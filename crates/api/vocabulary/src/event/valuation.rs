//! Arithmetic on quantities and values.
//!
//! Values are whole smallest units of a currency. Each value that enters is limited to 63 bits, and a ledger has fewer
//! than 2⁶⁴ events, so the value that it holds fits in 128 bits.

use std::iter::Sum;
use std::ops::{Add, AddAssign, Neg, Sub, SubAssign};

use super::Valuation;
use crate::types::{ExactPrice, Quantity};

/// The largest value that one movement can add.
pub const VALUE_MAX: i128 = i64::MAX as i128;

/// Returns `value × part ÷ whole`, rounded to the nearest integer with halves away from zero. `part` must not be
/// negative, and `whole` must be positive. The result saturates on overflow, which is possible only if `part` exceeds
/// `whole`.
#[inline]
pub fn share(value: i128, part: i128, whole: i128) -> i128 {
    // Shift `part` and `whole` down to 63 bits, so that `rest * part` cannot overflow. Quantities that fit in a balance
    // have at most 63 bits, so they lose no precision.
    let excess = (i128::BITS - part.max(whole).leading_zeros()).saturating_sub(63);
    let (part, whole) = (part >> excess, (whole >> excess).max(1));
    let (quotient, rest) = (value.abs() / whole, value.abs() % whole);
    value.signum() * quotient.saturating_mul(part).saturating_add((rest * part + whole / 2) / whole)
}

impl Valuation {
    /// Returns a valuation with this value and a quantity of zero.
    #[inline]
    pub const fn of_value(value: i128) -> Self {
        Self { quantity: 0, value }
    }

    /// Values `quantity` at `price`, which must be valid. The value is capped at [`VALUE_MAX`]. `quantity` must fit in
    /// a balance and must not be negative.
    #[inline]
    pub fn at_price(quantity: i128, price: ExactPrice) -> Self {
        Self { quantity, value: price.total(Quantity(quantity as u64)).min(VALUE_MAX as u128) as i128 }
    }

    /// Returns `quantity` units at the unit cost of these goods, whose quantity must not be zero. Only the share of a
    /// late cost can have a negative unit cost.
    #[inline]
    pub fn scaled_to(self, quantity: i128) -> Self {
        let (value, whole) = (self.value.abs(), self.quantity.abs());
        let scaled = share(value, quantity.abs(), whole).min(value + VALUE_MAX);
        let sign_of_cost = if self.quantity > 0 { self.value.signum() } else { 1 };
        Self { quantity, value: sign_of_cost * quantity.signum() * scaled }
    }

    /// Removes and returns up to `quantity` units. The last unit takes the remaining value.
    #[inline]
    pub fn split_off(&mut self, quantity: i128) -> Self {
        let part = if quantity >= self.quantity { *self } else { self.scaled_to(quantity) };
        *self -= part;
        part
    }

    /// Returns whether the unit cost of these goods is below that of `other`. Both quantities must be positive and fit
    /// in a balance.
    #[inline]
    pub fn is_cheaper_than(self, other: Self) -> bool {
        let cost = |own: Self, other: Self| (own.value / own.quantity, own.value % own.quantity * other.quantity);
        cost(self, other) < cost(other, self)
    }
}

// Addition wraps on overflow, because the running total of each cause can grow without bound. The sum over all causes
// is the quantity and value held, which fits in 128 bits, so wrapping leaves that sum exact.
impl Add for Valuation {
    type Output = Self;

    #[inline]
    fn add(self, other: Self) -> Self {
        Self { quantity: self.quantity.wrapping_add(other.quantity), value: self.value.wrapping_add(other.value) }
    }
}

impl Neg for Valuation {
    type Output = Self;

    #[inline]
    fn neg(self) -> Self {
        Self { quantity: self.quantity.wrapping_neg(), value: self.value.wrapping_neg() }
    }
}

impl Sub for Valuation {
    type Output = Self;

    #[inline]
    fn sub(self, other: Self) -> Self {
        self.add(other.neg())
    }
}

impl AddAssign for Valuation {
    #[inline]
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}

impl SubAssign for Valuation {
    #[inline]
    fn sub_assign(&mut self, other: Self) {
        *self = *self - other;
    }
}

impl Sum for Valuation {
    fn sum<I: Iterator<Item = Self>>(parts: I) -> Self {
        parts.fold(Self::default(), Add::add)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn share_rounds_to_nearest_and_never_overflows() {
        assert_eq!([1, 2, 3].map(|part| share(100, part, 3)), [33, 67, 100]);
        assert_eq!((share(1, 1, 2), share(-1, 1, 2)), (1, -1));
        let most = i128::MAX / 2;
        assert_eq!((share(most, most, most), share(most, 0, most)), (most, 0));
        assert_eq!(share(1_000, most / 4, most), 250);
        assert_eq!(share(most, VALUE_MAX, 1), i128::MAX);
    }
}
