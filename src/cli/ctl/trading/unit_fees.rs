//! The options and the descriptions of fees per unit, which markets and fee tiers share.

use crate::cli::ctl::base::CliError;
use crate::cli::ctl::base::values::{parse, signed};
use crate::cli::table::{Facts, nonzero};
use crate::client::amounts::{FINE_PLACES, format_fine};
use crate::client::api;
use crate::client::names::Market;

/// The names of the terms. Each is also the name of its option.
pub const NAMES: [&str; 4] = ["maker unit fee", "taker unit fee", "minimum fee", "maximum fee"];

#[derive(Debug, Default, PartialEq, Eq, clap::Args)]
pub struct UnitFeeOptions {
    /// Fee for the resting order per whole unit of the base asset, in the quote asset, such as 0.003; a negative fee is a
    /// rebate
    #[arg(long, value_name = "AMOUNT", allow_hyphen_values = true)]
    maker_unit_fee: Option<String>,
    /// Fee for the incoming order per whole unit of the base asset, in the quote asset
    #[arg(long, value_name = "AMOUNT")]
    taker_unit_fee: Option<String>,
    /// Lowest total fee of an order that has a fill, in the quote asset; 0 for none
    #[arg(long, value_name = "AMOUNT")]
    minimum_fee: Option<String>,
    /// Highest total fee of an order, in the quote asset; 0 for none
    #[arg(long, value_name = "AMOUNT")]
    maximum_fee: Option<String>,
}

impl UnitFeeOptions {
    /// The ids of the options.
    pub const IDS: [&str; 4] = ["maker_unit_fee", "taker_unit_fee", "minimum_fee", "maximum_fee"];

    /// Returns the fees, or `None` if no option is given. An omitted option has its value in `current`.
    pub fn parse(&self, market: &Market, current: api::UnitFees) -> Result<Option<api::UnitFees>, CliError> {
        let scale = market.quote.scale;
        let per_unit = |option, text: Option<&str>| text.map(|it| signed(option, it, scale + FINE_PLACES)).transpose();
        let bound = |option, text: Option<&str>| text.map(|it| parse(option, it, scale)).transpose();
        let fees = api::UnitFees {
            maker_per_unit: per_unit("--maker-unit-fee", self.maker_unit_fee.as_deref())?
                .unwrap_or(current.maker_per_unit),
            taker_per_unit: per_unit("--taker-unit-fee", self.taker_unit_fee.as_deref())?
                .unwrap_or(current.taker_per_unit),
            minimum: bound("--minimum-fee", self.minimum_fee.as_deref())?.unwrap_or(current.minimum),
            maximum: bound("--maximum-fee", self.maximum_fee.as_deref())?.unwrap_or(current.maximum),
        };
        Ok((*self != Self::default()).then_some(fees))
    }
}

/// Returns the text of each term, in the order of [`NAMES`]. A term that is 0 has no text.
pub fn terms(fees: Option<api::UnitFees>, market: &Market) -> [Option<String>; 4] {
    let fees = fees.unwrap_or_default();
    let per_unit = |fee: i64| nonzero(fee).map(|fee| format_fine(fee, market.quote.scale));
    let bound = |bound: u64| nonzero(bound).map(|bound| market.money(bound));
    [per_unit(fees.maker_per_unit), per_unit(fees.taker_per_unit), bound(fees.minimum), bound(fees.maximum)]
}

pub fn add_facts(facts: &mut Facts, fees: Option<api::UnitFees>, market: &Market) {
    for (name, text) in NAMES.into_iter().zip(terms(fees, market)) {
        facts.add(name, text.map(|text| format!("{text} {}", market.quote.code)));
    }
}
