//! The parameters of an import.

use crate::base::ImportError;
use crate::map::settings::ReadSettings;
use crate::read::InputFile;

/// The files to import, how to read them, and where their contents go.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// The plant's name, or the id of an existing plant. A missing plant is created with its own accounts.
    pub plant: String,
    /// The location for the stock in rows that specify no location. Defaults to the plant's first location.
    pub location: Option<u64>,
    /// The code or id of the currency for costs. A missing currency is created with 2 decimal places.
    pub currency: String,
    /// The files that contain bills of materials.
    pub boms: Vec<InputFile>,
    /// The files that contain stock on hand.
    pub stocks: Vec<InputFile>,
    /// The files that contain suppliers and their terms.
    pub suppliers: Vec<InputFile>,
    /// The files that contain items without quantities.
    pub items: Vec<InputFile>,
    /// The name of the product, for a parts list that does not name it.
    pub product: Option<String>,
    /// How to read files that are ambiguous.
    pub reading: ReadSettings,
    /// How to handle stock rows that match no bill of materials and no item.
    pub unknown_parts: Option<UnknownParts>,
    /// Pairs of a location in the files and the name or id of one of the plant's locations.
    pub location_map: Vec<(String, String)>,
    /// How to handle a location that the plant does not have.
    pub unknown_locations: Option<UnknownLocations>,
    /// How to handle a supplier that has no account. By default, only a supplier list creates accounts.
    pub unknown_suppliers: Option<UnknownParts>,
    /// How to handle a lot that is in stock, if the files list only other lots of that item and location.
    pub unlisted_lots: Option<UnlistedLots>,
    /// The lead time of new purchased items, in working days.
    pub lead_days: u32,
    /// Whether new items are lot-tracked.
    pub lot_tracked: bool,
    /// The first day on which new bills of materials are in effect, in days since 1970-01-01. If it is 0, the start
    /// dates in the files apply.
    pub from_day: i32,
    /// A label that is part of the idempotency keys of stock counts. To count the same files again, use a different
    /// label.
    pub label: String,
}

/// How to handle a location in a stock file that the plant does not have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnknownLocations {
    /// Add it to the plant.
    Add,
    /// Count its stock at the default location.
    Merge,
}

/// How to handle a lot that is in stock, if a file lists only other lots of that item and location.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnlistedLots {
    /// Leave it in stock.
    Keep,
    /// Count it as zero.
    Zero,
}

/// How to handle rows that name an unknown part or supplier.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnknownParts {
    /// Create them.
    Add,
    /// Ignore them.
    Skip,
}

impl Options {
    /// Like [`ReadSettings::set`], but also accepts the other options that answer questions.
    ///
    /// # Errors
    /// Returns [`ImportError::InvalidOption`] if the name or the value is invalid.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), ImportError> {
        match (name, value) {
            ("product", _) => self.product = Some(value.to_owned()),
            ("currency", _) => value.clone_into(&mut self.currency),
            ("unknown-locations", "add") => self.unknown_locations = Some(UnknownLocations::Add),
            ("unknown-locations", "merge") => self.unknown_locations = Some(UnknownLocations::Merge),
            ("unknown-parts", "add") => self.unknown_parts = Some(UnknownParts::Add),
            ("unlisted-lots", "keep") => self.unlisted_lots = Some(UnlistedLots::Keep),
            _ => self.reading.set(name, value)?,
        }
        Ok(())
    }
}
