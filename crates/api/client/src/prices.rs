//! Exact prices, which can be per pack or finer than the currency: `6.50`, `0.0042`, `21.00/reel` or `4.20/1000`.

use counterfoil_vocabulary::decimal::DecimalError;
use counterfoil_vocabulary::types::{ExactPrice, Price, Quantity};

use crate::amounts::{self, AmountError, FINE_PLACES};
use crate::api;
use crate::units::{self, QuantityError};

/// The factors that remain when all twos and fives are divided out of the sizes of the built-in units: 1 for metric
/// units, 127 for the inch, 381 for the foot and 45,359,237 for the pound. Multiplying a quantity by one of these
/// factors and by a power of ten makes any conversion exact.
const UNIT_FACTORS: [u64; 4] = [1, 127, 381, 45_359_237];
/// The built-in units that [`format()`] tries when it displays a price that [`parse`] has scaled, such as `1/lb`.
const DISPLAY_UNITS: [&str; 6] = ["lb", "oz", "ft", "in", "kg", "m"];

/// The reason why a price could not be parsed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum PriceError {
    /// The amount is invalid.
    #[error(transparent)]
    Amount(#[from] AmountError),
    /// The quantity that the price is for is invalid.
    #[error(transparent)]
    Per(#[from] QuantityError),
    /// The quantity that the price is for is zero or too large.
    #[error("the quantity after the slash in a price must be above 0 and below 2^63 smallest units")]
    PerOutOfRange,
}

/// Parses a price of `item`. The amount can be followed by a slash and a unit or quantity; otherwise the price is for
/// one whole stock unit. If the quantity is not a whole number of the item's smallest unit, the amount and the quantity
/// are multiplied by the same factor: `1/lb` becomes a price of 100,000 for 45,359.237 kg.
///
/// # Errors
/// Returns a [`PriceError`] if the amount or the quantity is invalid. Nothing is rounded.
pub fn parse(
    text: &str,
    item: &api::Asset,
    units: &api::Units,
    currency: &api::Asset,
) -> Result<api::ExactPrice, PriceError> {
    let (amount, per) = text.split_once('/').map_or((text, "1"), |(amount, per)| (amount, per.trim()));
    let per = if per.starts_with(char::is_alphabetic) { format!("1{per}") } else { per.to_owned() };
    let (per_quantity, factor) = scaled_quantity(&per, item, units)?;
    if !i64::try_from(per_quantity).is_ok_and(|per| per > 0) {
        return Err(PriceError::PerOutOfRange);
    }
    let fine = match amounts::parse(amount, currency.scale) {
        Err(AmountError::Decimal(DecimalError::ExcessDigits { .. })) => {
            i128::from(amounts::parse(amount, currency.scale + FINE_PLACES)?)
        }
        whole => i128::from(whole?) * i128::from(ExactPrice::UNIT),
    };
    let (scaled, unit) = (fine.saturating_mul(factor), i128::from(ExactPrice::UNIT));
    let amount = i64::try_from(scaled / unit).map_err(|_| AmountError::Decimal(DecimalError::Overflow))?;
    Ok(api::ExactPrice { amount: amount.unsigned_abs(), millionths: (scaled % unit) as u32, per_quantity })
}

/// Parses a quantity, multiplied by a factor that makes it a whole number of the item's smallest unit. Returns the
/// product and the factor.
fn scaled_quantity(text: &str, item: &api::Asset, units: &api::Units) -> Result<(u64, i128), QuantityError> {
    let inexact = match units::parse_quantity(text, item, units) {
        Err(inexact @ QuantityError::Inexact { .. }) => inexact,
        quantity => return Ok((quantity?, 1)),
    };
    let scale_by = |factor: i128| {
        let (number, unit) = units::split(text)?;
        let millionths = i128::from(amounts::parse(number, FINE_PLACES).ok()?).checked_mul(factor)?;
        let scaled = format!("{}{unit}", amounts::format_fine(millionths, 0));
        Some((units::parse_quantity(&scaled, item, units).ok()?, factor))
    };
    let powers = |factor: u64| (0..19).map(move |power| i128::from(factor) * 10_i128.pow(power));
    UNIT_FACTORS.into_iter().flat_map(powers).find_map(scale_by).ok_or(inexact)
}

/// Makes a price without a slash a price per pack, if `quantity` is given in one of the item's packs: the price `21.00`
/// for the quantity `2reel` becomes `21.00/reel`. With a built-in unit, as in `500g`, the price stays per stock unit.
#[must_use]
pub fn per_pack_of(price: &str, quantity: &str, units: &api::Units) -> String {
    let is_pack = |unit: &str| units.conversions.iter().any(|it| it.unit.to_lowercase() == unit.to_lowercase());
    match units::split(quantity) {
        Some((_, unit)) if !price.contains('/') && is_pack(unit) => format!("{price}/{unit}"),
        _ => price.to_owned(),
    }
}

/// Formats a price as [`parse`] accepts it.
#[must_use]
pub fn format(price: api::ExactPrice, item: &api::Asset, units: &api::Units, currency: &api::Asset) -> String {
    let amount = format_amount(price, currency);
    if price.per_quantity == per_unit(0, item).per_quantity {
        return amount;
    }
    let pack = units.conversions.iter().find(|it| it.quantity == price.per_quantity);
    let unscaled = |unit: &str| {
        let (per_quantity, factor) = scaled_quantity(&format!("1{unit}"), item, units).ok()?;
        (factor > 1 && per_quantity == price.per_quantity && millionths(price) % factor == 0)
            .then(|| format!("{}/{unit}", amounts::format_fine(millionths(price) / factor, currency.scale)))
    };
    if pack.is_none()
        && let Some(text) = DISPLAY_UNITS.into_iter().find_map(unscaled)
    {
        return text;
    }
    format!("{amount}/{}", pack.map_or_else(|| format_per(price, item), |it| it.unit.clone()))
}

/// Formats the amount of a price, without the quantity that it is for.
#[must_use]
pub fn format_amount(price: api::ExactPrice, currency: &api::Asset) -> String {
    amounts::format_fine(millionths(price), currency.scale)
}

/// Returns the amount of a price in millionths of the currency's smallest unit.
fn millionths(price: api::ExactPrice) -> i128 {
    i128::from(price.amount) * i128::from(ExactPrice::UNIT) + i128::from(price.millionths)
}

/// Formats the quantity that a price is for, in stock units and without trailing zeros.
#[must_use]
pub fn format_per(price: api::ExactPrice, item: &api::Asset) -> String {
    let text = amounts::format(price.per_quantity, item.scale);
    if item.scale == 0 { text } else { text.trim_end_matches('0').trim_end_matches('.').to_owned() }
}

fn to_core(price: api::ExactPrice) -> Option<ExactPrice> {
    let api::ExactPrice { amount, millionths, per_quantity } = price;
    Some(ExactPrice { amount: Price(amount), millionths, per: Quantity(per_quantity) }).filter(|price| price.is_valid())
}

/// Returns the price of `quantity` in the currency's smallest unit, rounded as the ledger rounds it. An invalid price
/// gives 0.
#[must_use]
pub fn total(price: api::ExactPrice, quantity: u64) -> i128 {
    to_core(price).map_or(0, |price| i128::try_from(price.total(Quantity(quantity))).unwrap_or(i128::MAX))
}

/// Returns the price whose amount is for one whole unit of `item`.
#[must_use]
pub fn per_unit(amount: u64, item: &api::Asset) -> api::ExactPrice {
    api::ExactPrice { amount, millionths: 0, per_quantity: 10_u64.saturating_pow(item.scale) }
}

/// Returns the price of one whole unit of `item` in the currency's smallest unit, if that is exact and not zero.
#[must_use]
pub fn plain(price: api::ExactPrice, item: &api::Asset) -> Option<u64> {
    Some(to_core(price)?.as_price(u8::try_from(item.scale).ok()?)?.0)
}

/// Returns the agreed price of an ordered purchase, if it has one.
#[must_use]
pub fn of_purchase(terms: &api::PurchaseTerms, item: &api::Asset) -> Option<api::ExactPrice> {
    terms.exact_price.or_else(|| (terms.price > 0).then(|| per_unit(terms.price, item)))
}

/// Returns all price breaks of a supplier, each with its minimum quantity, in ascending order.
#[must_use]
pub fn breaks(details: &api::ItemDetails, supplier: &api::Supplier, item: &api::Asset) -> Vec<(u64, api::ExactPrice)> {
    let plain = supplier.prices.iter().map(|it| (it.quantity, per_unit(it.unit_price, item)));
    let exact = details.exact_prices.iter().filter(|it| it.supplier_account_id == supplier.account_id);
    let mut all: Vec<_> = plain.chain(exact.filter_map(|it| Some((it.quantity, it.price?)))).collect();
    all.sort_by_key(|(from, _)| *from);
    all
}

/// Sets a supplier's price from a quantity upwards, and replaces any break at that quantity. The break is stored in
/// `supplier` if it is [`plain`], and otherwise in `exact`, the item's exact prices.
pub fn set_break(
    supplier: &mut api::Supplier,
    exact: &mut Vec<api::SupplierPrice>,
    quantity: u64,
    price: api::ExactPrice,
    item: &api::Asset,
) {
    let supplier_account_id = supplier.account_id;
    supplier.prices.retain(|it| it.quantity != quantity);
    exact.retain(|it| (it.supplier_account_id, it.quantity) != (supplier_account_id, quantity));
    match plain(price, item) {
        Some(unit_price) => supplier.prices.push(api::PriceBreak { quantity, unit_price }),
        None => exact.push(api::SupplierPrice { supplier_account_id, quantity, price: Some(price) }),
    }
    supplier.prices.sort_by_key(|it| it.quantity);
    exact.sort_by_key(|it| (it.supplier_account_id, it.quantity));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asset(scale: u32) -> api::Asset {
        api::Asset { scale, ..api::Asset::default() }
    }

    fn units() -> api::Units {
        let sack = api::UnitConversion { unit: "sack".to_owned(), quantity: 25_000 };
        api::Units { stock_unit: "kg".to_owned(), conversions: vec![sack] }
    }

    #[test]
    fn a_price_is_parsed_exactly_and_formatted_again() {
        let (flour, usd) = (asset(3), asset(2));
        for (text, formatted, ten_tonnes) in [
            ("6.5", "6.50", 6_500_000),
            ("0.0042", "0.0042", 4_200),
            ("21.01/sack", "21.01/sack", 840_400),
            ("4.20/1000", "4.20/1000", 4_200),
            ("0.35 / 100 g", "0.35/0.1", 3_500_000),
            ("800/t", "800.00/1000", 800_000),
            ("1/lb", "1.00/lb", 2_204_623),
            ("0.125/oz", "0.125/oz", 4_409_245),
            ("0.01/mg", "10.00/0.001", 10_000_000_000),
        ] {
            let price = parse(text, &flour, &units(), &usd).expect(text);
            assert_eq!(format(price, &flour, &units(), &usd), formatted);
            assert_eq!(parse(formatted, &flour, &units(), &usd), Ok(price));
            assert_eq!(total(price, 10_000_000), ten_tonnes, "{text}");
        }
    }

    #[test]
    fn a_metric_price_is_exact_for_an_item_in_pounds_or_feet() {
        for (stock_unit, text, thousand_units) in [("lb", "1.00/kg", 45_359), ("ft", "1.00/m", 30_480)] {
            let units = api::Units { stock_unit: stock_unit.to_owned(), conversions: Vec::new() };
            let price = parse(text, &asset(0), &units, &asset(2)).expect(text);
            assert_eq!(total(price, 1_000), thousand_units, "{text}");
            assert_eq!(format(price, &asset(0), &units, &asset(2)), text);
        }
        assert!(parse("92233720368547758/lb", &asset(3), &units(), &asset(2)).is_err());
    }

    #[test]
    fn invalid_prices_are_errors() {
        for text in
            ["", "/", "1/", "1/0", "1/box", "1/0lb", "-1", "1,5", "0.000000001", "1/2/3", "92233720368547758.08"]
        {
            assert!(parse(text, &asset(3), &units(), &asset(2)).is_err(), "{text}");
        }
    }

    #[test]
    fn a_bare_price_is_per_pack_of_the_quantity() {
        let conversions = vec![api::UnitConversion { unit: "reel".to_owned(), quantity: 5_000 }];
        let units = api::Units { stock_unit: "kg".to_owned(), conversions };
        assert_eq!(per_pack_of("21.00", "2Reel", &units), "21.00/Reel");
        assert_eq!(per_pack_of("21.00/1", "2reel", &units), "21.00/1");
        assert_eq!(per_pack_of("21.00", "2", &units), "21.00");
        assert_eq!(per_pack_of("4.00", "500g", &units), "4.00");
    }
}
