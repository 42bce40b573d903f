//! Item details beyond the item's definition: name, description, unit, and a price finer than the currency's scale.

use counterfoil_client::amounts::FINE_PLACES;
use counterfoil_client::api;
use counterfoil_core::types::{Line, LongText, UnitName};

use crate::catalogue::Part;
use crate::error::ImportError;

/// Returns a part's cost in millionths of the currency's smallest unit, or `None` if the cost is a whole number of
/// smallest units. Keeps the existing cost if no file has a price.
pub fn fine_cost(part: &Part, before: Option<&api::Item>, currency: &api::Asset) -> Result<Option<u64>, ImportError> {
    let fine = match part.cost {
        None => before.map_or(0, |item| item.fine_cost),
        Some(cost) if cost.places() <= currency.scale => 0,
        Some(cost) => {
            let too_large = |error| ImportError::Invalid(format!("invalid price for {}: {error}", part.name));
            cost.rounded(currency.scale + FINE_PLACES).map_err(too_large)?
        }
    };
    Ok(Some(fine).filter(|fine| !fine.is_multiple_of(10_u64.pow(FINE_PLACES))))
}

/// Returns the details that the ledger does not have yet. Existing details are kept, because a later file may refer to
/// the part only by its number.
pub fn unknown(part: &Part, asset_id: u32, before: Option<&api::Item>) -> api::DescribeItem {
    fn new<const MAX: usize>(known: &str, imported: &str) -> Option<Line<MAX>> {
        // Replace control characters, because a cell can contain line breaks but the ledger stores a single line.
        (known.is_empty() && !imported.is_empty()).then(|| Line::cut(&imported.replace(char::is_control, " ")))
    }
    let known = before.and_then(|item| item.details.clone()).unwrap_or_default();
    let units = known.units.unwrap_or_default();
    let with_unit =
        |unit: UnitName| api::Units { stock_unit: unit.to_string(), conversions: units.conversions.clone() };
    api::DescribeItem {
        asset_id,
        name: new(&known.name, &part.name).as_ref().map(LongText::to_string),
        description: new(&known.description, &part.description).as_ref().map(LongText::to_string),
        units: new(&units.stock_unit, &part.unit).map(with_unit),
        ..api::DescribeItem::default()
    }
}
