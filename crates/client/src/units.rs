//! Quantities of items as people type them: a number, or one with a unit, such as `3box` or `250 g`.

use super::CliError;
use super::names::{self, Names};
use super::numbers::plain;
use super::table::amount;
use crate::client::{ClientError, api};
use crate::core::command::Units;
use crate::core::production::UnitError;
use crate::proto::convert::master_data;

impl Names {
    /// The units that it takes to read these quantities of an asset. The item is asked only where a text has one.
    pub async fn units_for(
        &self,
        texts: impl IntoIterator<Item = &str>,
        asset: &api::Asset,
    ) -> Result<api::Units, CliError> {
        if texts.into_iter().all(|text| with_unit(text).is_none()) {
            return Ok(api::Units::default());
        }
        Ok(self.item(asset.asset_id).await?.details.and_then(|details| details.units).unwrap_or_default())
    }

    /// A quantity of an asset that may be zero.
    pub async fn quantity_or_zero(
        &self,
        option: &'static str,
        text: &str,
        asset: &api::Asset,
    ) -> Result<u64, CliError> {
        in_units(option, text, asset, &self.units_for([text], asset).await?)
    }

    /// A quantity of an asset above zero.
    pub async fn quantity(&self, option: &'static str, text: &str, asset: &api::Asset) -> Result<u64, CliError> {
        names::above_zero(option, self.quantity_or_zero(option, text, asset).await?)
    }
}

/// The number and the unit behind it, if there is one.
fn with_unit(text: &str) -> Option<(&str, &str)> {
    let (number, unit) = text.split_at(text.find(char::is_alphabetic)?);
    (!number.trim().is_empty()).then_some((number, unit.trim()))
}

/// The units of an item as the core has them.
pub fn units_of(wire: &api::Units) -> Result<Units, CliError> {
    master_data::units(wire).map_err(|invalid| ClientError::Protocol(format!("units whose {invalid}")).into())
}

/// A quantity of an asset that has these units.
pub fn in_units(option: &'static str, text: &str, asset: &api::Asset, units: &api::Units) -> Result<u64, CliError> {
    let Some((number, unit)) = with_unit(text) else { return names::parse(option, text, asset.scale) };
    let usage = |reason| CliError::Usage { option, reason };
    let scale = u8::try_from(asset.scale).unwrap_or(u8::MAX);
    let code = &asset.code;
    units_of(units)?.quantity(&plain(number).map_err(usage)?, unit, scale).map(|it| it.0).map_err(|error| match error {
        UnitError::Number(source) => CliError::Decimal { option, text: text.to_owned(), source },
        UnitError::Inexact => {
            let least = format!("{} {}", amount(1, asset.scale), units.stock_unit);
            usage(format!("{text:?} is no multiple of {}, the least of {code} that is counted", least.trim_end()))
        }
        UnitError::Unknown => {
            let names = [&units.stock_unit].into_iter().chain(units.conversions.iter().map(|it| &it.unit));
            let names: Vec<&str> = names.map(String::as_str).filter(|name| !name.is_empty()).collect();
            let has = if names.is_empty() { "none".to_owned() } else { names.join(", ") };
            usage(format!("{unit:?} is no unit of {code}, which has {has}; `production item describe` adds units"))
        }
    })
}
