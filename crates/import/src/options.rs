//! The parameters of an import.

use std::path::PathBuf;

use encoding_rs::Encoding;

use crate::mapping::ColumnMapping;
use crate::numbers::DecimalMark;
use crate::unknown::UnknownParts;

/// The files to import, how to read them, and where their contents go.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// The plant's name, or the id of an existing plant. A missing plant is created with its own accounts.
    pub plant: String,
    /// The location at which stock is counted. Defaults to the plant's first location.
    pub location: Option<u64>,
    /// The code or id of the currency for costs. A missing currency is created with 2 decimal places.
    pub currency: String,
    /// The files that contain bills of materials.
    pub boms: Vec<PathBuf>,
    /// The files that contain stock on hand.
    pub stocks: Vec<PathBuf>,
    /// The name of the product, for a parts list that does not name it.
    pub product: Option<String>,
    /// Explicit column assignments, for headers that are not recognized.
    pub columns: ColumnMapping,
    /// The worksheet to read, if several list parts.
    pub sheet: Option<String>,
    /// The decimal separator, if it cannot be inferred from a file.
    pub decimal: Option<DecimalMark>,
    /// The encoding of text files that are not UTF-8.
    pub encoding: Option<&'static Encoding>,
    /// How to handle stock rows that match no bill of materials and no item.
    pub unknown_parts: Option<UnknownParts>,
    /// The lead time of new purchased items, in working days.
    pub lead_days: u32,
    /// Whether new items are lot-tracked.
    pub lot_tracked: bool,
    /// The first day on which new bills of materials are in effect, in days since 1970-01-01.
    pub from_day: i32,
    /// A label that is part of the idempotency keys of stock counts. To count the same files again, use a different
    /// label.
    pub label: String,
}
