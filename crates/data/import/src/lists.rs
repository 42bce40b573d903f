//! The contents of a file: parts, quantities and assemblies.

use crate::exports::ExportRow;
use crate::headings::Kind;
use crate::naming::PartName;
use crate::numbers::Decimal;

/// The product name for a list with an assembly multiplier column, if the user specifies none.
pub const DEFAULT_PRODUCT: &str = "PRODUCT";

/// The extra quantity of a component that production consumes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Loss {
    /// The fraction lost, in millionths.
    pub attrition: u32,
    pub set_up: Decimal,
    pub multiple: Decimal,
}

/// An assembly's use of a part.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Usage {
    pub line: usize,
    pub part: PartName,
    pub quantity: Decimal,
    /// The unit of measure, as in [`PartRow`].
    pub unit: String,
    pub optional: bool,
    /// The losses; `None` if the file has no columns for them.
    pub loss: Option<Loss>,
}

/// A product's bill of materials in one file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bill {
    pub product: PartName,
    /// The number of units that the quantities produce.
    pub output: Decimal,
    /// Whether the product is a kit (phantom), which is never stocked.
    pub kit: bool,
    pub needs: Vec<Usage>,
}

/// The attributes of a part in one row. Unspecified texts are empty.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PartRow {
    pub line: usize,
    pub part: PartName,
    /// The firm's own part number, as opposed to a manufacturer's or a supplier's.
    pub own_number: String,
    pub description: String,
    /// The cells that identify the part besides its number or name, by field name.
    pub attributes: Vec<(&'static str, String)>,
    /// The price for the quantity `price_per` (default 1), measured in `price_unit` (default: the row's unit).
    pub price: Option<Decimal>,
    pub price_per: Option<Decimal>,
    pub price_unit: String,
    /// The [canonical](crate::units::canonical) unit of measure; empty for pieces or if unspecified.
    pub unit: String,
    /// Whether the row specifies pieces.
    pub is_pieces: bool,
    /// The quantity on hand, in stock lists.
    pub counted: Option<Decimal>,
    /// The reorder point.
    pub minimum: Option<Decimal>,
    pub location: String,
    pub lot: String,
    /// The last day of use, in days since 1970-01-01.
    pub expiry: Option<i32>,
    pub is_blocked: bool,
    pub supplier: String,
    pub supplier_number: String,
    /// The lead time in working days.
    pub lead_days: Option<u32>,
    pub order_minimum: Option<Decimal>,
    pub order_multiple: Option<Decimal>,
    /// The quantity from which the price applies.
    pub price_from: Option<Decimal>,
    /// The additional contents of a row that `counterfoil ctl` exported.
    pub export: Option<Box<ExportRow>>,
}

/// The contents of one file.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct List {
    pub kind: Kind,
    pub bills: Vec<Bill>,
    pub facts: Vec<PartRow>,
}
