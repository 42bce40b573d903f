//! Prices as files give them, and their conversion to the ledger's units.

use counterfoil_client::amounts::FINE_PLACES;
use counterfoil_client::api;

use crate::notation::Decimal;

/// The number of millionths in the currency's smallest unit.
const FINE_UNIT: u128 = 10_u128.pow(FINE_PLACES);

/// The price of a quantity, such as 4.20 per 1,000.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Price {
    pub amount: Decimal,
    /// The quantity that `amount` buys.
    pub per: Decimal,
    /// The unit of `per`; empty for the part's own unit.
    pub unit: String,
}

impl std::fmt::Display for Price {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match (self.per == Decimal::ONE, self.unit.as_str()) {
            (true, "") => write!(f, "{}", self.amount),
            (true, unit) => write!(f, "{}/{unit}", self.amount),
            (false, unit) => write!(f, "{}/{}{unit}", self.amount, self.per),
        }
    }
}

/// Returns `dividend * 10^places / divisor`, rounded half up, and whether that is exact.
fn divide(dividend: Decimal, divisor: Decimal, places: u32) -> Option<(u128, bool)> {
    let digits = |number: Decimal| number.at(number.places()).ok().map(u128::from);
    let above = digits(dividend)?.checked_mul(10_u128.checked_pow(places + divisor.places())?)?;
    let below = digits(divisor)?.checked_mul(10_u128.pow(dividend.places()))?;
    Some((above.checked_add(below / 2)?.checked_div(below)?, above % below == 0))
}

/// Returns the price of `per_quantity` for an amount in millionths of the currency's smallest unit.
fn of_millionths(amount: u128, per_quantity: u64) -> Option<api::ExactPrice> {
    let whole = i64::try_from(amount / FINE_UNIT).ok()?.unsigned_abs();
    let millionths = (amount % FINE_UNIT) as u32;
    (per_quantity > 0).then_some(api::ExactPrice { amount: whole, millionths, per_quantity })
}

impl Price {
    fn out_of_range(&self) -> String {
        format!("has the price {self}, which is out of range")
    }

    /// Returns whether two prices are equal per unit, like 10 for 4 and 5 for 2.
    pub fn is_same_rate(&self, other: &Self) -> bool {
        self.unit == other.unit
            && self.amount.times(other.per).is_some_and(|it| Some(it) == other.amount.times(self.per))
    }

    /// Returns the price of one whole unit with `places` decimal places, and whether that is exact.
    pub fn per_unit(&self, places: u32) -> Result<(u64, bool), String> {
        let fits = |(price, is_exact): (u128, bool)| Some((i64::try_from(price).ok()?.unsigned_abs(), is_exact));
        divide(self.amount, self.per, places).and_then(fits).ok_or_else(|| self.out_of_range())
    }

    /// Returns the price for an item and a currency with these scales.
    pub fn exact(&self, scale: u32, currency_scale: u32) -> Result<api::ExactPrice, String> {
        let amount = divide(self.amount, Decimal::ONE, currency_scale + FINE_PLACES);
        let price = amount.zip(self.per.at(scale).ok()).and_then(|((amount, _), per)| of_millionths(amount, per));
        price.ok_or_else(|| self.out_of_range())
    }
}

/// Returns the average of prices, weighted by their quantities. Returns `None` if the total quantity is zero or a sum
/// overflows.
pub fn average(prices: &[(u64, api::ExactPrice)]) -> Option<api::ExactPrice> {
    let (_, first) = prices.first()?;
    if prices.iter().all(|(_, price)| price == first) {
        return Some(*first);
    }
    let (mut total, mut all) = (0_u128, 0_i64);
    for (quantity, price) in prices {
        let amount = u128::from(price.amount) * FINE_UNIT + u128::from(price.millionths);
        total = total.checked_add(amount.checked_mul((*quantity).into())? / u128::from(price.per_quantity))?;
        all = all.checked_add_unsigned(*quantity)?;
    }
    of_millionths(total, all.unsigned_abs())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn price(amount: &str, per: &str) -> Price {
        let [amount, per] = [amount, per].map(|text| Decimal::read(text).expect("a decimal"));
        Price { amount, per, unit: String::new() }
    }

    #[test]
    fn a_pack_price_stays_exact() {
        let reel = price("21", "5000");
        assert_eq!((reel.per_unit(2), reel.per_unit(8)), (Ok((0, false)), Ok((420_000, true))));
        assert_eq!(reel.exact(1, 2), Ok(api::ExactPrice { amount: 2_100, millionths: 0, per_quantity: 50_000 }));
        assert_eq!(price("1.005", "1").per_unit(2), Ok((101, false)));
        for bad in [price("1", "0"), price("9223372036854775807", "1")] {
            assert!(bad.per_unit(2).is_err() && bad.exact(0, 2).is_err(), "{bad}");
        }
    }

    #[test]
    fn an_average_keeps_the_total_value() {
        let exact = |amount| price(amount, "1").exact(0, 2).expect("in range");
        let mixed = average(&[(1, exact("1")), (2, exact("0.005"))]);
        assert_eq!(mixed, Some(api::ExactPrice { amount: 101, millionths: 0, per_quantity: 3 }));
        assert_eq!(average(&[(0, exact("1")), (0, exact("2"))]), None);
    }
}
