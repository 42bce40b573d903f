//! The contents of a file: parts, quantities and assemblies.

use counterfoil_client::api;

use crate::interpret::naming::PartName;
use crate::map::Kind;
use crate::notation::Decimal;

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
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Usage {
    pub line: usize,
    pub part: PartName,
    pub quantity: Decimal,
    /// The unit of measure, as in [`PartRow`].
    pub unit: String,
    pub optional: bool,
    /// The losses; `None` if the file has no columns for them.
    pub loss: Option<Loss>,
    /// The first day on which the line applies, in days since 1970-01-01.
    pub first_day: Option<i32>,
}

/// A product's bill of materials in one file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bill {
    pub product: PartName,
    /// The number of units that the quantities produce.
    pub output: Decimal,
    /// The canonical unit of `output`; empty for pieces or if unspecified.
    pub unit: String,
    /// Whether the product is a kit (phantom), which is never stocked.
    pub kit: bool,
    pub needs: Vec<Usage>,
}

impl Bill {
    pub fn for_one(product: PartName, needs: Vec<Usage>) -> Self {
        Self { product, output: Decimal::ONE, unit: String::new(), kit: false, needs }
    }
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
    pub is_line_total: bool,
    /// The [canonical](crate::notation::units::canonical) unit of measure; empty for pieces or if unspecified.
    pub unit: String,
    /// Whether the row specifies pieces.
    pub is_pieces: bool,
    /// The quantity on hand, in stock lists.
    pub counted: Option<Decimal>,
    /// The reorder point.
    pub minimum: Option<Decimal>,
    pub safety_stock: Option<Decimal>,
    pub location: String,
    pub lot: String,
    /// The last day of use, in days since 1970-01-01.
    pub expiry: Option<i32>,
    /// The first day on which a line of a bill of materials or a supplier's price applies.
    pub first_day: Option<i32>,
    /// If all rows below this assembly are ignored: the option that skips them.
    pub skip_components: Option<String>,
    pub is_blocked: bool,
    pub supplier: String,
    pub is_preferred: bool,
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
    /// The prefix of the file's line numbers in an option.
    pub scope: String,
    pub bills: Vec<Bill>,
    pub facts: Vec<PartRow>,
}

/// What a row of an export says in addition to a [`PartRow`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ExportRow {
    /// The item's asset code.
    pub code: String,
    /// The name of the row's location or supplier, or empty.
    pub account_name: String,
    /// The part of the row's stock that is in blocked lots. The row does not identify those lots.
    pub blocked: Decimal,
    /// The code of the currency of the row's price.
    pub currency: Option<String>,
    /// The number of decimal places with which the row's quantity was written.
    pub places: u32,
    pub settings: Option<ItemSettings>,
}

/// An item's settings in an exported item list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ItemSettings {
    /// The asset id, which a new asset gets if it is free.
    pub asset_id: Option<u32>,
    /// The asset's scale, which older exports do not have.
    pub scale: Option<u32>,
    /// The item's name, or empty.
    pub name: String,
    pub source: api::Source,
    pub lot_size: LotSize,
    pub safety_stock: Decimal,
    pub lot_tracked: bool,
    pub phantom: bool,
}

/// The rule for an item's order quantities.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LotSize {
    AsNeeded,
    Fixed(Decimal),
    Multiple { minimum: Decimal, multiple: Decimal },
}

impl ItemSettings {
    /// Returns all quantities.
    pub fn quantities(&mut self) -> Vec<&mut Decimal> {
        match &mut self.lot_size {
            LotSize::AsNeeded => vec![&mut self.safety_stock],
            LotSize::Fixed(size) => vec![&mut self.safety_stock, size],
            LotSize::Multiple { minimum, multiple } => vec![&mut self.safety_stock, minimum, multiple],
        }
    }
}
