//! Arithmetic on quantities that must fit in a balance, and the order sizes of a lot rule.

use super::{LotRule, Quantity};

/// The largest quantity that a ledger balance can hold.
pub const QUANTITY_MAX: u64 = i64::MAX as u64;

/// Returns whether a quantity fits in a balance (63 bits).
#[inline]
pub fn fits(quantity: Quantity) -> bool {
    i64::try_from(quantity.0).is_ok()
}

/// An error that indicates that a quantity does not fit in 63 bits. It names no item, because the caller knows the
/// item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Overflow;

impl std::fmt::Display for Overflow {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "a quantity does not fit in 63 bits")
    }
}

impl std::error::Error for Overflow {}

impl LotRule {
    /// Returns the number and size of the orders that cover a positive requirement.
    ///
    /// # Errors
    /// Returns [`Overflow`] if the size does not fit in 63 bits.
    #[inline]
    pub fn orders_for(self, need: Quantity) -> Result<(u64, Quantity), Overflow> {
        self.orders_up_to(need, Quantity(0))
    }

    /// Returns the number and size of the orders for a positive requirement, where `fill` is the quantity that would
    /// raise the stock to its maximum. Plans and replenishment lists all use this rule: `fill` rounded down to the
    /// multiple, but at least the requirement, rounded up to the minimum and the multiple. A fixed size ignores `fill`.
    ///
    /// # Errors
    /// Returns [`Overflow`] if the size does not fit in 63 bits.
    #[inline]
    pub fn orders_up_to(self, need: Quantity, fill: Quantity) -> Result<(u64, Quantity), Overflow> {
        let (minimum, multiple) = match self {
            Self::Fixed(size) => return Ok((need.0.div_ceil(size.0), size)),
            Self::LotForLot => (0, 1),
            Self::Multiple { minimum, multiple } => (minimum.0, multiple.0.max(1)),
        };
        let least = need.0.max(minimum).max(fill.0 - fill.0 % multiple);
        Ok((1, Quantity(rounded_up(least.into(), multiple)?)))
    }
}

/// Rounds a quantity up to a multiple.
#[inline]
pub fn rounded_up(quantity: u128, multiple: u64) -> Result<u64, Overflow> {
    if multiple <= 1 {
        return checked_quantity(quantity);
    }
    checked_quantity(quantity.div_ceil(u128::from(multiple)) * u128::from(multiple))
}

/// Returns the quantity if it fits in a balance.
#[inline]
pub fn checked_quantity(quantity: u128) -> Result<u64, Overflow> {
    u64::try_from(quantity).ok().filter(|quantity| *quantity <= QUANTITY_MAX).ok_or(Overflow)
}
