//! The meanings of columns, and how a heading is matched to them.

use std::collections::{HashMap, HashSet};
use std::sync::LazyLock;

use crate::vocabulary::{HEADINGS, IN_BILLS_OTHERWISE, IN_STOCK, IN_STOCK_OTHERWISE, OF_SUPPLIERS};
use crate::words::{Words, folded, is_east_asian, set};
use crate::{currencies, units};

/// The meaning of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Field {
    /// The row's assembly, by `InvenTree` id, part number or name.
    ParentId,
    ParentNumber,
    ParentName,
    /// The quantity of the assembly in the product.
    Times,
    /// The number of units that the quantities produce.
    Output,
    /// The part, by `InvenTree` id, the firm's own number or the manufacturer's number.
    PartId,
    Number,
    MakerNumber,
    /// A supplier's number that identifies a part without another number, as in EDA exports.
    CatalogNumber,
    /// A supplier's number that only distinguishes parts with the same name.
    SupplierNumber,
    Name,
    /// Attributes that are part of the name, such as `100n`, `C_0805` and `C-EUC0805K`.
    Value,
    Footprint,
    Device,
    Description,
    /// Attributes that distinguish parts with the same name, such as a size or a colour.
    Variant,
    Maker,
    Quantity,
    /// Reference designators such as `C1, C2`, one per placed part.
    Designators,
    /// The position in the parts tree, such as 1, 1.1 or 1.2.
    ItemNumber,
    Level,
    /// A row's id, used to recognize repeated rows.
    RowId,
    Price,
    /// The quantity that the price is for.
    PricePer,
    /// The price of the row's whole quantity.
    LineTotal,
    Currency,
    Minimum,
    Unit,
    Optional,
    /// Flags that mark a part as not placed, or as placed.
    NotPlaced,
    Placed,
    /// Inventor's BOM structure, such as `Purchased` or `Reference`.
    Structure,
    /// Whether the product is a kit (phantom), which is never stocked.
    Kit,
    /// Extra quantities. `Loss` is a percentage, `Overage` a percentage or units per order, `SetUp` units per order,
    /// and `Multiple` a pack size.
    Loss,
    Overage,
    SetUp,
    Multiple,
    Location,
    Lot,
    Expiry,
    /// Whether stock is blocked, as a flag or as one of several states.
    Blocked,
    Status,
    Supplier,
    LeadTime,
    OrderMinimum,
    OrderMultiple,
    /// The quantity from which a supplier's price applies.
    PriceFrom,
}

/// The kind of a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Kind {
    #[default]
    Bill,
    Stock,
    Supplier,
    /// Items without quantities.
    Item,
}

impl Kind {
    pub fn has_quantities(self) -> bool {
        matches!(self, Self::Bill | Self::Stock)
    }
}

/// The fields that identify a row's part.
pub const IDENTITY: &[Field] = &[
    Field::PartId,
    Field::Number,
    Field::MakerNumber,
    Field::CatalogNumber,
    Field::SupplierNumber,
    Field::Name,
    Field::Value,
    Field::Device,
    Field::Description,
];
/// The fields that identify a row's assembly.
pub const PARENTS: &[Field] = &[Field::ParentName, Field::ParentNumber, Field::ParentId];

/// The field names used in a column mapping and in reports.
pub const NAMED: &[(&str, Field)] = &[
    ("part", Field::Name),
    ("number", Field::Number),
    ("manufacturer-number", Field::MakerNumber),
    ("manufacturer", Field::Maker),
    ("value", Field::Value),
    ("footprint", Field::Footprint),
    ("variant", Field::Variant),
    ("description", Field::Description),
    ("quantity", Field::Quantity),
    ("designators", Field::Designators),
    ("unit", Field::Unit),
    ("assembly", Field::ParentName),
    ("assembly-number", Field::ParentNumber),
    ("times", Field::Times),
    ("makes", Field::Output),
    ("item", Field::ItemNumber),
    ("level", Field::Level),
    ("optional", Field::Optional),
    ("not-placed", Field::NotPlaced),
    ("placed", Field::Placed),
    ("bom-structure", Field::Structure),
    ("loss", Field::Loss),
    ("set-up", Field::SetUp),
    ("multiple", Field::Multiple),
    ("price", Field::Price),
    ("price-per", Field::PricePer),
    ("line-total", Field::LineTotal),
    ("currency", Field::Currency),
    ("minimum", Field::Minimum),
    ("location", Field::Location),
    ("lot", Field::Lot),
    ("expiry", Field::Expiry),
    ("blocked", Field::Blocked),
    ("status", Field::Status),
    ("supplier", Field::Supplier),
    ("supplier-number", Field::SupplierNumber),
    ("lead-time", Field::LeadTime),
    ("order-minimum", Field::OrderMinimum),
    ("order-multiple", Field::OrderMultiple),
    ("price-from", Field::PriceFrom),
];

impl Field {
    /// Returns the field's name in a column mapping and in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::ParentId => "assembly id",
            Self::PartId => "part id",
            Self::RowId => "row id",
            Self::CatalogNumber => "supplier-number",
            Self::Device => "device",
            Self::Kit => "kit",
            Self::Overage => "overage",
            _ => NAMED.iter().find(|(_, field)| *field == self).map_or("", |(name, _)| name),
        }
    }

    /// Returns whether the field has a meaning in a list of this kind.
    pub fn applies_to(self, kind: Kind) -> bool {
        use Field::*;
        match self {
            ParentId | ParentNumber | ParentName | Times | Output | Designators | Level | RowId | Optional
            | NotPlaced | Placed | Structure | Kit | Loss | Overage | SetUp | Multiple => kind == Kind::Bill,
            Location | Lot | Expiry | Blocked | Status => kind == Kind::Stock,
            Quantity | LineTotal => kind.has_quantities(),
            _ => true,
        }
    }

    /// Returns whether the field is plain text, so that an addition to its heading cannot change how it is read.
    fn is_text(self) -> bool {
        use Field::*;
        IDENTITY.contains(&self) || matches!(self, Footprint | Variant | Maker | Designators | Supplier | Lot)
    }
}

/// A field that a heading can mean, and the rank of the match. Rank 0 is the best.
pub type Meaning = (Field, usize);

/// The length of the longest heading. Longer texts are titles or notes.
pub const HEADING_BYTES_MAX: usize = 120;
/// The penalty that is added to a match's rank if only a part of the heading is recognized.
const PARTIAL_RANK: usize = 10;
/// The smallest number in a heading such as `Price per 100` that is a quantity and does not just number the column.
const PRICE_PER_MIN: u64 = 10;

const PER: [&str; 4] = ["per", "pro", "par", "je"];
/// Words that can follow a heading without changing its meaning.
static FILLERS: Words = LazyLock::new(|| set("in en per pro par je each ea net netto ht approx est"));

static MEANINGS: LazyLock<HashMap<String, Vec<Meaning>>> = LazyLock::new(|| {
    let mut meanings: HashMap<String, Vec<Meaning>> = HashMap::new();
    for (field, groups) in HEADINGS {
        for (rank, group) in groups.iter().enumerate() {
            group.split_whitespace().for_each(|heading| meanings.entry(key(heading)).or_default().push((*field, rank)));
        }
    }
    meanings
});

/// Normalizes a heading to lower-case letters and digits.
pub fn plain(name: &str) -> String {
    name.chars().filter(|letter| letter.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// Returns the form in which a heading is looked up.
pub fn key(heading: &str) -> String {
    let word = folded(&heading.replace('#', "no").replace("N°", "no").replace("n°", "no"));
    let stem = ["number", "nummer", "num", "nr"].iter().find_map(|suffix| word.strip_suffix(suffix));
    stem.map_or_else(|| word.clone(), |stem| format!("{stem}no"))
}

/// What a heading says about its column.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Heading {
    pub meanings: Vec<Meaning>,
    /// The unit in a heading such as `Qty (kg)` or `Lead time in weeks`, or empty.
    pub unit: String,
    /// The quantity in a heading such as `Price per 100`.
    pub per: Option<u64>,
}

impl Heading {
    pub fn parse(text: &str, kind: Kind) -> Self {
        if text.is_empty() || text.len() > HEADING_BYTES_MAX {
            return Self::default();
        }
        let mut heading = Self::qualified(text, kind);
        if heading.meanings.is_empty() {
            heading.meanings = of_parts(text, kind);
        }
        heading
    }

    /// Removes units, currencies and fillers from the end of a heading until it is known.
    fn qualified(text: &str, kind: Kind) -> Self {
        let mut heading = Self { meanings: exact(text, kind), ..Self::default() };
        let mut words: Vec<&str> =
            text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
        let (count, mut is_numbered, mut has_currency) = (words.len(), false, false);
        // `Qty per pack` is not a quantity in packs.
        let is_ratio = text.contains('/') || words.iter().any(|word| PER.contains(&folded(word).as_str()));
        while heading.meanings.is_empty()
            && let Some(word) = words.pop()
        {
            let is_inch = word == "in" && words.len() + 1 == count;
            match word.parse::<u64>() {
                Ok(number) if number >= PRICE_PER_MIN => heading.per = Some(number),
                Ok(_) => is_numbered = true,
                Err(_) if FILLERS.contains(&folded(word)) && !is_inch => {}
                Err(_) if currencies::in_heading(word).is_some() => has_currency = true,
                Err(_) if units::is_known(word) || units::working_days(word).is_some() => {
                    heading.unit = word.to_owned()
                }
                Err(_) => break,
            }
            let is_piece = ["unit", "units"].contains(&folded(&heading.unit).as_str());
            let fits = |field: Field| match field {
                Field::Price => !is_numbered,
                _ if heading.per.is_some() || has_currency || is_piece => false,
                Field::Quantity | Field::LeadTime => !is_numbered && !is_ratio,
                Field::Variant => true,
                _ => heading.unit.is_empty() && (!is_numbered || field.is_text()),
            };
            let meanings = exact(&words.join(" "), kind).into_iter().filter(|(field, _)| fits(*field)).collect();
            heading.meanings = meanings;
        }
        heading
    }
}

/// Returns the meanings of a heading that is in the vocabulary.
fn exact(text: &str, kind: Kind) -> Vec<Meaning> {
    static STOCK: LazyLock<Vec<HashSet<String>>> =
        LazyLock::new(|| IN_STOCK.iter().chain([&IN_STOCK_OTHERWISE]).map(|group| set(group)).collect());
    let word = key(text);
    let of_suppliers = || OF_SUPPLIERS.iter().find(|(_, headings)| set(headings).contains(&word));
    if let Some((field, _)) = (kind == Kind::Supplier).then(of_suppliers).flatten() {
        return vec![(*field, 0)];
    }
    let in_stock = STOCK.iter().position(|group| group.contains(&word)).filter(|_| kind == Kind::Stock);
    if let Some(rank) = in_stock {
        return vec![(Field::Quantity, if rank < IN_STOCK.len() { rank } else { PARTIAL_RANK })];
    }
    if kind == Kind::Bill && IN_BILLS_OTHERWISE.contains(&word) {
        return vec![(Field::Quantity, PARTIAL_RANK)];
    }
    let price = || MEANINGS.get(currencies::without_code(&word)?).filter(|it| it.iter().all(|it| it.0 == Field::Price));
    let known = MEANINGS.get(&word).or_else(|| MEANINGS.get(&folded(text))).or_else(price);
    let later = if kind == Kind::Stock { IN_STOCK.len() } else { 0 };
    let ranked = |(field, rank): &Meaning| (*field, if *field == Field::Quantity { rank + later } else { *rank });
    known.into_iter().flatten().map(ranked).collect()
}

/// Returns the meaning of a heading that has several parts, such as `Menge / Quantity`, `数量Qty` or `Name (English)`.
/// The parts of a numeric column's heading must all agree, because `Qty (10 boards)` is not the quantity.
fn of_parts(text: &str, kind: Kind) -> Vec<Meaning> {
    let mut parts: Vec<&str> = Vec::new();
    for part in text.split(['(', ')', '[', ']', '/', '|', '（', '）']).flat_map(|part| part.split("  ")) {
        let is_first_east_asian = part.trim_start().starts_with(is_east_asian);
        let change = part.find(|letter: char| letter.is_alphabetic() && is_east_asian(letter) != is_first_east_asian);
        let (first, second) = part.split_at(change.unwrap_or(0));
        parts.extend([first, second].into_iter().filter(|part| part.contains(char::is_alphanumeric)));
    }
    let meanings: Vec<Vec<Meaning>> = parts.iter().map(|part| exact(part, kind)).collect();
    let is_shared = |(field, _): &&Meaning| meanings.iter().all(|of_part| of_part.iter().any(|it| it.0 == *field));
    let shared: Vec<Meaning> = meanings.iter().take(1).flatten().filter(is_shared).copied().collect();
    let is_text = meanings.first().is_some_and(|first| !first.is_empty())
        && meanings.iter().all(|of_part| of_part.is_empty() || of_part.iter().any(|(field, _)| field.is_text()));
    if !shared.is_empty() || !is_text {
        return shared;
    }
    let best = meanings.iter().flatten().filter(|(field, _)| field.is_text()).min();
    best.map(|(field, rank)| (*field, rank + PARTIAL_RANK)).into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headings_are_matched_with_their_qualifiers() {
        for (text, field, unit) in [
            ("QTÉ.", Some(Field::Quantity), ""),
            ("Menge [kg]", Some(Field::Quantity), "kg"),
            ("数量 Qty", Some(Field::Quantity), ""),
            ("Qty (10 boards)", None, "boards"),
            ("Qty/Pack", None, "Pack"),
            ("Price / Item in USD", Some(Field::Price), ""),
            ("单价（元）", Some(Field::Price), ""),
            ("Lead time (weeks)", Some(Field::LeadTime), "weeks"),
            ("Art.-Nr.", Some(Field::Number), ""),
            ("Part #", Some(Field::Number), ""),
            ("Order No. / URL", Some(Field::SupplierNumber), ""),
            ("Manufacturer 1", Some(Field::Maker), ""),
            ("Value (USD)", Some(Field::Value), ""),
        ] {
            let heading = Heading::parse(text, Kind::Bill);
            assert_eq!(heading.meanings.first().map(|(field, _)| *field), field, "{text}");
            assert!(field.is_none() || heading.unit == unit, "{text}: {heading:?}");
        }
        assert_eq!(Heading::parse("Price per 100", Kind::Supplier).per, Some(100));
    }
}
