//! Standard cost, rolled up level by level from purchase costs and operations.
//!
//! A unit cost can be fractional: at three screws per dollar, a screw costs ⅓ of a dollar. Costs are therefore exact
//! fractions, rounded up once when they are converted to an amount. If a numerator or denominator would exceed 128
//! bits, the fraction is rounded up to the next 2⁻⁶⁴ of the currency's smallest unit and the calculation continues.
//!
//! Lot size affects cost: setup times and setup quantities are spread over the smallest lot that the item's lot rule
//! allows for one run. By-products carry no cost; the product bears all of it.

use super::calendar::Day;
use super::item::{Overflow, Work};
use super::network::Network;
use super::order::{Explosion, Flow};
use super::situation::PlanError;
use crate::types::{Amount, AssetId, Quantity};

/// The cost of an item's smallest unit, as a fraction of the currency's smallest unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cost {
    numerator: u128,
    /// Never zero.
    denominator: u128,
}

/// The purchase price of an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PurchaseCost {
    /// The item.
    pub item: AssetId,
    /// The price, in the currency's smallest unit.
    pub amount: Amount,
    /// The quantity that the price refers to.
    pub per: Quantity,
}

/// The unit cost of an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StandardCost {
    /// The item.
    pub item: AssetId,
    /// The lot size over which setup costs are spread. For a bought item, this is the quantity that the price refers
    /// to.
    pub lot: Quantity,
    /// The material cost.
    pub materials: Cost,
    /// The cost of the operations.
    pub operations: Cost,
    /// The sum of materials and operations.
    pub total: Cost,
}

/// An error from [`Network::roll_up`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CostError {
    /// A purchase cost refers to an unknown item.
    UnknownItem(AssetId),
    /// A purchase cost is negative or refers to a quantity of zero.
    BadPurchaseCost(AssetId),
    /// The cost or a quantity of the item's lot is too large.
    Overflow(AssetId),
}

impl std::fmt::Display for CostError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::UnknownItem(id) => write!(f, "item {id} does not exist"),
            Self::BadPurchaseCost(id) => write!(f, "the purchase cost of item {id} is negative or has quantity zero"),
            Self::Overflow(id) => write!(f, "the cost of item {id} is too large"),
        }
    }
}

impl std::error::Error for CostError {}

impl Network {
    /// Returns the standard cost of every item by the BOMs in effect on `day`, in ascending order of item. The entry is
    /// `None` if the item, or any bought item below it, has no purchase cost. If an item has several purchase costs,
    /// the last applies. Purchase costs of made items are ignored.
    ///
    /// # Errors
    /// Returns an error if a purchase cost is invalid or a cost overflows.
    pub fn roll_up(&self, purchases: &[PurchaseCost], day: Day) -> Result<Vec<Option<StandardCost>>, CostError> {
        let mut costs: Vec<Option<StandardCost>> = vec![None; self.nodes.len()];
        for purchase in purchases {
            let item = self.position(purchase.item).ok_or(CostError::UnknownItem(purchase.item))?;
            let bad = CostError::BadPurchaseCost(purchase.item);
            let amount = u64::try_from(purchase.amount.0).map_err(|_| bad)?;
            let materials = Cost::new(amount.into(), purchase.per.0.into()).ok_or(bad)?;
            if !self.nodes[item].is_made() {
                let (lot, operations) = (purchase.per, Cost::ZERO);
                costs[item] = Some(StandardCost { item: purchase.item, lot, materials, operations, total: materials });
            }
        }
        let mut explosion = Explosion::default();
        // Visit each made item after all its components.
        for &item in self.order.iter().rev().filter(|item| self.nodes[**item as usize].is_made()) {
            costs[item as usize] = self.cost_of_made(item as usize, day, &costs, &mut explosion)?;
        }
        Ok(costs)
    }

    fn cost_of_made(
        &self,
        item: usize,
        day: Day,
        costs: &[Option<StandardCost>],
        explosion: &mut Explosion,
    ) -> Result<Option<StandardCost>, CostError> {
        let id = self.nodes[item].id;
        let overflow = |Overflow| CostError::Overflow(id);
        let Some(version) = self.version(item, day) else {
            return Ok(None);
        };
        let (_, lot) = self.nodes[item].lot.orders_for(version.output).map_err(overflow)?;
        let mut materials = Some(Cost::ZERO);
        let mut too_large = false;
        let taken = explosion.each(self, version, lot, day, |flow| {
            if let Flow::Consumes { item, quantity } = flow {
                let more = costs[item].map(|cost| cost.total.times(quantity.0));
                materials = match (materials, more) {
                    (Some(sum), Some(more)) => {
                        let sum = more.and_then(|more| sum.plus(more));
                        too_large |= sum.is_err();
                        sum.ok()
                    }
                    _ => None,
                };
            }
            Ok(())
        });
        taken.map_err(|_: PlanError| CostError::Overflow(id))?;
        if too_large {
            return Err(CostError::Overflow(id));
        }
        let Some(materials) = materials else {
            return Ok(None);
        };
        let mut operations = Cost::ZERO;
        for operation in &version.operations {
            let seconds = Work::of(std::slice::from_ref(operation)).seconds(lot, version.output);
            let rate = Cost { numerator: operation.cost_per_hour.0.unsigned_abs().into(), denominator: 3_600 };
            let seconds = u64::try_from(seconds).map_err(|_| CostError::Overflow(id))?;
            operations = rate.times(seconds).and_then(|cost| operations.plus(cost)).map_err(overflow)?;
        }
        let materials = materials.over(lot.0).map_err(overflow)?;
        let operations = operations.over(lot.0).map_err(overflow)?;
        let total = materials.plus(operations).map_err(overflow)?;
        Ok(Some(StandardCost { item: id, lot, materials, operations, total }))
    }
}

/// The number of binary places in a rounded fraction.
const PLACES: u32 = 64;

impl Cost {
    /// A cost of zero.
    pub const ZERO: Self = Self { numerator: 0, denominator: 1 };

    /// Returns `numerator / denominator`, or `None` if the denominator is zero.
    #[must_use]
    pub fn new(numerator: u128, denominator: u128) -> Option<Self> {
        (denominator > 0).then(|| Self { numerator, denominator }.reduced())
    }

    /// Returns the numerator and denominator, in lowest terms.
    #[must_use]
    pub const fn fraction(self) -> (u128, u128) {
        (self.numerator, self.denominator)
    }

    /// Returns the cost of `quantity`, rounded up to the currency's smallest unit.
    ///
    /// # Errors
    /// Returns [`Overflow`] if the result does not fit in 63 bits.
    pub fn of(self, quantity: Quantity) -> Result<Amount, Overflow> {
        let all = self.times(quantity.0)?;
        i64::try_from(all.numerator.div_ceil(all.denominator)).map(Amount).map_err(|_| Overflow)
    }

    fn plus(self, other: Self) -> Result<Self, Overflow> {
        fn exact(a: Cost, b: Cost) -> Option<Cost> {
            let common = gcd(a.denominator, b.denominator);
            let left = a.numerator.checked_mul(b.denominator / common)?;
            let right = b.numerator.checked_mul(a.denominator / common)?;
            Cost::new(left.checked_add(right)?, (a.denominator / common).checked_mul(b.denominator)?)
        }
        exact(self, other).or_else(|| exact(self.rounded()?, other.rounded()?)).ok_or(Overflow)
    }

    fn times(self, factor: u64) -> Result<Self, Overflow> {
        let exact = |cost: Self| {
            let common = gcd(factor.into(), cost.denominator);
            let numerator = cost.numerator.checked_mul(u128::from(factor) / common)?;
            Self::new(numerator, cost.denominator / common)
        };
        exact(self).or_else(|| exact(self.rounded()?)).ok_or(Overflow)
    }

    /// Divides by `divisor`, which must not be zero.
    fn over(self, divisor: u64) -> Result<Self, Overflow> {
        let common = gcd(divisor.into(), self.numerator);
        let exact = self.denominator.checked_mul(u128::from(divisor) / common);
        let rounded = || {
            let places = self.rounded()?;
            Self::new(places.numerator.div_ceil(divisor.into()), places.denominator)
        };
        exact.and_then(|denominator| Self::new(self.numerator / common, denominator)).or_else(rounded).ok_or(Overflow)
    }

    fn reduced(self) -> Self {
        let common = gcd(self.numerator, self.denominator);
        Self { numerator: self.numerator / common, denominator: self.denominator / common }
    }

    /// Rounds up to [`PLACES`] binary places. The result is not in lowest terms.
    fn rounded(self) -> Option<Self> {
        let (whole, rest) = (self.numerator / self.denominator, self.numerator % self.denominator);
        // Drop the denominator's low bits if it is longer than `PLACES` bits. This can only increase the fraction.
        let surplus = (u128::BITS - self.denominator.leading_zeros()).saturating_sub(PLACES);
        let denominator = self.denominator >> surplus;
        let rest = rest.div_ceil(1 << surplus).min(denominator);
        let places = (rest << PLACES).div_ceil(denominator);
        let numerator = whole.checked_mul(1 << PLACES)?.checked_add(places)?;
        Some(Self { numerator, denominator: 1 << PLACES })
    }
}

/// Returns the greatest common divisor. For zero and `b`, this is `b`.
fn gcd(mut a: u128, mut b: u128) -> u128 {
    while a > 0 {
        (a, b) = (b % a, a);
    }
    b
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cost(numerator: u128, denominator: u128) -> Cost {
        Cost::new(numerator, denominator).expect("the denominator is not zero")
    }

    #[test]
    fn thirds_add_up_to_a_whole() {
        let third = cost(100, 300);
        assert_eq!(third.fraction(), (1, 3));
        assert_eq!(third.plus(third).and_then(|two| two.plus(third)), Ok(cost(1, 1)));
        assert_eq!(third.of(Quantity(3)), Ok(Amount(1)));
        assert_eq!(third.of(Quantity(4)), Ok(Amount(2)), "rounded up once");
        assert_eq!(third.over(4), Ok(cost(1, 12)));
        assert_eq!(Cost::ZERO.over(4), Ok(Cost::ZERO));
        assert_eq!(Cost::new(1, 0), None);
    }

    #[test]
    fn oversized_fractions_are_rounded_up() {
        // Coprime denominators of 89 and 61 bits.
        let (small, large) = (cost(1, (1 << 89) - 1), cost(7, (1 << 61) - 1));
        // In units of 2⁻⁶⁴, `small` is slightly more than 0 and `large` is slightly more than 56.
        assert_eq!(small.plus(large), Ok(cost(59, 1 << 64)));
        let half = cost((1 << 125) + 1, (1 << 126) - 1);
        assert_eq!(half.times(1 << 62).and_then(|cost| cost.of(Quantity(1))), Ok(Amount((1 << 61) + 1)));
        assert_eq!(half.over(1 << 62), Ok(cost(3, 1 << 64)), "a tiny cost does not round to zero");
    }

    #[test]
    fn overflow_is_reported() {
        assert_eq!(cost(u128::MAX, 1).plus(cost(1, 1)), Err(Overflow));
        assert_eq!(cost(u128::MAX, 2).times(4), Err(Overflow));
        assert_eq!(cost(1 << 63, 1).of(Quantity(1)), Err(Overflow));
        assert_eq!(cost((1 << 63) - 1, 1).of(Quantity(1)), Ok(Amount(i64::MAX)));
    }
}
