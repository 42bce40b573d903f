//! Parses amounts and quantities with the client library, and reports errors against the option that had the value.

use super::context::Context;
use crate::cli::error::CliError;
use crate::client::amounts::{self, AmountError};
use crate::client::names::LookupError;
use crate::client::prices::{self, PriceError};
use crate::client::units::{self, QuantityError};
use crate::client::{api, notation};

impl From<LookupError> for CliError {
    fn from(error: LookupError) -> Self {
        match error {
            LookupError::Client(error) => Self::Client(error),
            error => Self::Failed(Box::new(error)),
        }
    }
}

fn amount_error(option: &'static str, text: &str, error: AmountError) -> CliError {
    match error {
        AmountError::Decimal(source) => CliError::Decimal { option, text: text.to_owned(), source },
        error => CliError::usage(option, error),
    }
}

/// Parses a decimal number into the smallest unit of `scale`.
pub fn parse(option: &'static str, text: &str, scale: u32) -> Result<u64, CliError> {
    amounts::parse(text, scale).map_err(|error| amount_error(option, text, error))
}

/// Like [`parse`], but 0 is an error. In the API, 0 often means "all" or "unchanged", which a user who types 0 does not
/// intend.
pub fn positive(option: &'static str, text: &str, scale: u32) -> Result<u64, CliError> {
    above_zero(option, parse(option, text, scale)?)
}

/// Like [`positive`], for an option that may be absent.
pub fn optional(option: &'static str, text: Option<&str>, scale: u32) -> Result<Option<u64>, CliError> {
    text.map(|text| positive(option, text, scale)).transpose()
}

/// The value that removes a limit.
const NO_LIMIT: &str = "none";

/// Parses a limit. Returns its amount, which is 0 if it is omitted or removed, and whether it is removed.
pub fn limit(option: &'static str, text: Option<&str>, scale: u32) -> Result<(u64, bool), CliError> {
    match text {
        None => Ok((0, false)),
        Some(NO_LIMIT) => Ok((0, true)),
        Some(text) => match parse(option, text, scale)? {
            0 => Err(CliError::usage(option, format!("must be above 0; use `{NO_LIMIT}` to remove the limit"))),
            amount => Ok((amount, false)),
        },
    }
}

/// Like [`parse`], but the number may be negative.
pub fn signed(option: &'static str, text: &str, scale: u32) -> Result<i64, CliError> {
    let (sign, digits) = text.trim().strip_prefix('-').map_or((1, text), |digits| (-1, digits));
    let number = i64::try_from(parse(option, digits, scale)?);
    number.map(|number| sign * number).map_err(|_| CliError::usage(option, "is too large"))
}

/// Returns `number`, or a usage error if it is 0.
pub fn above_zero(option: &'static str, number: u64) -> Result<u64, CliError> {
    match number {
        0 => Err(CliError::usage(option, "must be above 0")),
        number => Ok(number),
    }
}

/// Refuses a duration without a unit, for an option where it is harmful to confuse seconds and days.
pub fn require_unit(text: &str) -> Result<(), String> {
    if notation::is_bare(text) { Err(format!("requires a unit, such as {text}d or {text}s")) } else { Ok(()) }
}

/// Parses a quantity of `asset` that may have one of the given units.
pub fn in_units(option: &'static str, text: &str, asset: &api::Asset, units: &api::Units) -> Result<u64, CliError> {
    units::parse_quantity(text, asset, units).map_err(|error| quantity_error(option, text, error))
}

/// Parses a price of `item` that may be per pack, such as `21.00/reel`.
pub fn price(
    option: &'static str,
    text: &str,
    item: &api::Asset,
    units: &api::Units,
    currency: &api::Asset,
) -> Result<api::ExactPrice, CliError> {
    prices::parse(text, item, units, currency).map_err(|error| match error {
        PriceError::Amount(error) => amount_error(option, text, error),
        PriceError::Per(error) => quantity_error(option, text, error),
        error => CliError::usage(option, format!("{text:?}: {error}")),
    })
}

fn quantity_error(option: &'static str, text: &str, error: QuantityError) -> CliError {
    match error {
        QuantityError::Amount(error) => amount_error(option, text, error),
        QuantityError::Client(error) => CliError::Client(error),
        error @ QuantityError::UnknownUnit { .. } => {
            CliError::usage(option, format!("{error}; add units with `production item describe`"))
        }
        error => CliError::usage(option, error),
    }
}

impl Context {
    /// Parses a price of `item`. `quantity` is the text of the quantity that it belongs to. If that is a number of packs,
    /// a price without a slash is per pack.
    pub async fn price(
        &mut self,
        option: &'static str,
        text: &str,
        item: &api::Asset,
        quantity: &str,
    ) -> Result<api::ExactPrice, CliError> {
        let definition = self.names.item(item.asset_id).await?;
        let currency = self.names.asset_by_id(definition.currency_asset_id).await?;
        let units = definition.details.and_then(|details| details.units).unwrap_or_default();
        price(option, &prices::per_pack_of(text, quantity, &units), item, &units, &currency)
    }

    /// Parses a quantity of `asset`, and fetches the item's units if the text has a unit.
    pub async fn quantity_or_zero(
        &self,
        option: &'static str,
        text: &str,
        asset: &api::Asset,
    ) -> Result<u64, CliError> {
        in_units(option, text, asset, &self.names.units_for([text], asset).await?)
    }

    /// Like [`Self::quantity_or_zero`], but 0 is an error.
    pub async fn quantity(&self, option: &'static str, text: &str, asset: &api::Asset) -> Result<u64, CliError> {
        above_zero(option, self.quantity_or_zero(option, text, asset).await?)
    }
}

/// Returns the id of a new object, or 0 to let the ledger assign it. An explicit 0 fails with exit code 1, like a
/// request that the server refuses.
pub fn new_id<T: Default + PartialEq>(option: &str, id: Option<T>) -> Result<T, CliError> {
    if id == Some(T::default()) {
        return Err(CliError::failed(format!("{option}: must be above 0; omit it to let the ledger assign the id")));
    }
    Ok(id.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invalid_number_is_a_usage_error_that_names_its_option() {
        assert_eq!(parse("--limit", "187.230", 2).expect("trailing zeros are allowed"), 18_723);
        assert_eq!(parse("--quantity", "1,000.50 ", 2).expect("thousands separators are allowed"), 100_050);
        for (text, prefix) in
            [("1,000", "--limit: \"1,000\" can mean"), ("187.301", "--limit \"187.301\": more than 2")]
        {
            let error = parse("--limit", text, 2).expect_err(text);
            assert!(error.to_string().starts_with(prefix) && error.exit_code() == 2, "{error}");
        }
    }

    #[test]
    fn zero_is_a_usage_error_that_names_its_option() {
        assert_eq!(positive("--amount", "1.20", 2).expect("a valid amount"), 120);
        for zero in ["0", "0.00"] {
            let error = positive("--amount", zero, 2).expect_err("0 is not positive");
            assert_eq!((error.to_string().as_str(), error.exit_code()), ("--amount: must be above 0", 2));
        }
    }
}
