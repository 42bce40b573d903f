//! The meanings of columns, and how a heading is matched to them.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::sync::LazyLock;

use crate::map::composed::is_composed;
use crate::notation::vocabulary::{
    DISTRIBUTORS, ESTIMATES, FILLERS, HEADINGS, PACKS, PER, entries, folded, groups, set,
};
use crate::notation::{currencies, in_english, is_east_asian, mentions, translations, units, words};

/// Defines `Field`, and `FIELDS` with the name of each field in options, reports and the vocabulary.
macro_rules! fields {
    ($($(#[$doc:meta])* $field:ident = $($name:literal)|+,)*) => {
        /// The meaning of a column.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Field { $($(#[$doc])* $field,)* }

        pub const FIELDS: &[(&str, Field)] = &[$($(($name, Field::$field),)+)*];
    };
}
pub(crate) use fields;

fields! {
    /// The row's assembly, by `InvenTree` id, part number or name.
    ParentId = "assembly id",
    ParentNumber = "assembly-number",
    ParentName = "assembly",
    /// The quantity of the assembly in the product.
    Times = "times",
    /// The number of units that the quantities produce.
    Output = "makes",
    OutputUnit = "makes-unit",
    /// The part, by `InvenTree` id, the firm's own number or the manufacturer's number.
    PartId = "part id",
    Number = "number",
    MakerNumber = "manufacturer-number",
    /// A supplier's number that identifies a part without another number, as in EDA exports.
    CatalogNumber = "catalog number",
    /// A supplier's number that only distinguishes parts with the same name.
    SupplierNumber = "supplier-number",
    Name = "part",
    /// Attributes that are part of the name, such as `100n`, `C_0805` and `C-EUC0805K`.
    Value = "value",
    Footprint = "footprint",
    Device = "device",
    Description = "description",
    /// Attributes that distinguish parts with the same name, such as a size or a colour.
    Variant = "variant",
    Maker = "manufacturer",
    Quantity = "quantity",
    /// Reference designators such as `C1, C2`, one per placed part.
    Designators = "designators",
    /// The position in the parts tree, such as 1, 1.1 or 1.2.
    ItemNumber = "item",
    Level = "level",
    /// A row's id, used to recognize repeated rows.
    RowId = "row id",
    Price = "price",
    /// The quantity that the price is for.
    PricePer = "price-per",
    /// The price of the row's whole quantity.
    LineTotal = "line-total",
    /// The quantity in the whole product, over all levels.
    TotalQuantity = "total-quantity",
    /// The part that the row's part can replace.
    AlternateFor = "alternate-for",
    /// The first and the last day on which a line applies.
    ValidFrom = "valid-from",
    ValidTo = "valid-to",
    /// A loss where 0.05 means 5%.
    LossFraction = "loss-fraction",
    Currency = "currency",
    Minimum = "minimum",
    SafetyStock = "safety-stock",
    Unit = "unit",
    Optional = "optional",
    /// Flags that mark a part as not placed, or as placed.
    NotPlaced = "not-placed",
    Placed = "placed",
    /// Inventor's BOM structure, such as `Purchased` or `Reference`.
    Structure = "bom-structure",
    /// Whether the product is a kit (phantom), which is never stocked.
    Kit = "kit",
    /// Extra quantities. `Loss` is a percentage, `Overage` a percentage or units per order, `SetUp` units per order,
    /// and `Multiple` a pack size.
    Loss = "loss",
    Overage = "overage",
    SetUp = "set-up",
    Multiple = "multiple",
    Location = "location",
    Lot = "lot",
    Expiry = "expiry",
    /// Whether stock is blocked, as a flag or as one of several states.
    Blocked = "blocked",
    Status = "status",
    /// The portion of the quantity that is blocked.
    BlockedQuantity = "blocked-quantity",
    /// Blocked stock that the quantity does not include.
    BlockedExtra = "blocked-extra",
    Supplier = "supplier",
    /// Whether the supplier comes first among those of its part.
    Preferred = "preferred",
    LeadTime = "lead-time",
    LeadUnit = "lead-time-unit",
    /// A percentage that is deducted from the price.
    Discount = "discount",
    OrderMinimum = "order-minimum",
    OrderMultiple = "order-multiple",
    /// The quantity from which a supplier's price applies.
    PriceFrom = "price-from",
}

/// The kind of a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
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
pub const IDENTITY: &[Field] = {
    use Field::*;
    &[PartId, Number, MakerNumber, CatalogNumber, SupplierNumber, Name, Value, Device, Description]
};
/// The fields that identify a row's assembly.
pub const PARENTS: &[Field] = &[Field::ParentName, Field::ParentNumber, Field::ParentId];

impl Field {
    /// Returns the fields that `--columns` accepts. Only the vocabulary can assign the others.
    pub fn assignable() -> impl Iterator<Item = &'static (&'static str, Self)> {
        use Field::*;
        FIELDS.iter().filter(|it| !matches!(it.1, ParentId | PartId | RowId | CatalogNumber | Device | Kit | Overage))
    }

    pub fn of_vocabulary(name: &str) -> Self {
        FIELDS.iter().find(|it| it.0 == name).expect("the vocabulary names only known fields").1
    }

    /// Returns the field's name in a column mapping and in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::CatalogNumber => "supplier-number",
            _ => FIELDS.iter().find(|(_, field)| *field == self).map_or("", |(name, _)| name),
        }
    }

    /// Returns whether the field has a meaning in a list of this kind.
    pub fn applies_to(self, kind: Kind) -> bool {
        use Field::*;
        match self {
            ParentId | ParentNumber | ParentName | Times | Output | OutputUnit | Designators | Level | RowId
            | Optional | NotPlaced | Placed | Structure | Kit | Loss | Overage | SetUp | Multiple | LossFraction
            | TotalQuantity | AlternateFor => kind == Kind::Bill,
            ValidFrom | ValidTo => matches!(kind, Kind::Bill | Kind::Supplier),
            Status | Discount => kind != Kind::Item,
            Preferred => kind == Kind::Supplier,
            Location | Lot | Expiry | Blocked | BlockedQuantity | BlockedExtra => kind == Kind::Stock,
            Quantity | LineTotal => kind.has_quantities(),
            _ => true,
        }
    }

    /// Returns whether the field can exclude or block a row. All columns with such a field apply together.
    pub fn is_condition(self) -> bool {
        use Field::*;
        matches!(self, Status | Blocked | BlockedQuantity | BlockedExtra | Placed | NotPlaced)
    }

    /// Returns whether the user can assign several columns to the field.
    pub fn is_repeatable(self) -> bool {
        self.is_condition() || matches!(self, Self::Variant | Self::Designators)
    }

    /// Returns whether the field holds a number or a date that `--value` can replace.
    pub fn is_figure(self) -> bool {
        use Field::*;
        matches!(self, Quantity | Price | PricePer | LineTotal | Minimum | SafetyStock | OrderMinimum | Expiry)
            || matches!(self, BlockedQuantity | BlockedExtra)
    }

    /// Returns whether the field is plain text, so that an addition to its heading cannot change how it is read.
    pub fn is_text(self) -> bool {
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

/// The number of ranks by which the quantity and price headings of a stock list precede the general ones.
pub const STOCK_RANKS: usize = 2;

/// The rank of a heading that identifies the part only if no other does, such as `Material`.
pub const FALLBACK_RANK: usize = 100;

/// Returns the meanings of a heading in one table of `vocabulary/headings.toml`.
pub fn lookup(table: &str, heading: &str) -> Option<&'static Vec<Meaning>> {
    static TABLES: LazyLock<HashMap<&str, HashMap<String, Vec<Meaning>>>> =
        LazyLock::new(|| HEADINGS.iter().map(|(name, table)| (name.as_str(), index(table))).collect());
    TABLES[table].get(heading)
}

fn index(table: &toml::Value) -> HashMap<String, Vec<Meaning>> {
    let mut meanings: HashMap<String, Vec<Meaning>> = HashMap::new();
    for (name, headings) in entries(table) {
        for (rank, group) in groups(headings).enumerate() {
            for heading in group.split_whitespace() {
                meanings.entry(key(heading)).or_default().push((Field::of_vocabulary(name), rank));
            }
        }
    }
    meanings.values_mut().for_each(|meanings| meanings.sort_unstable());
    meanings
}

/// Returns the fields that the keywords in an unknown heading suggest.
pub fn hints(heading: &str, kind: Kind) -> Vec<Field> {
    static KEYWORDS: LazyLock<Vec<(Field, HashSet<String>)>> = LazyLock::new(|| {
        let fields = entries(&HEADINGS["keywords"]).iter();
        fields.map(|(name, words)| (Field::of_vocabulary(name), groups(words).flat_map(set).collect())).collect()
    });
    let both = format!("{heading} {}", translations(heading).first().map_or("", String::as_str));
    KEYWORDS.iter().filter(|(field, words)| field.applies_to(kind) && mentions(&both, words)).map(|it| it.0).collect()
}

/// Returns the meaning of a part or quantity heading that is composed of known words, such as `kode_produk`.
pub fn composed(heading: &str, kind: Kind) -> Option<Meaning> {
    if let Some(field) = [Field::Name, Field::Number].into_iter().find(|it| is_composed("parts", it.name(), heading)) {
        return Some((field, FALLBACK_RANK + 1));
    }
    let table = if kind == Kind::Stock { "stock" } else { "bill" };
    // `Stock in` is a receipt.
    let is_receipt = words(&in_english(heading)).last().is_some_and(|word| word == "in");
    (!is_receipt && is_composed(table, Field::Quantity.name(), heading)).then_some((Field::Quantity, PARTIAL_RANK))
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
    /// Caches its results, because every pass over a file without a known header tries the same cells as headings.
    pub fn parse(text: &str, kind: Kind) -> Self {
        const CACHED_MAX: usize = 4096;
        thread_local!(static CACHE: RefCell<HashMap<(String, Kind), Heading>> = RefCell::default());
        if text.is_empty() || text.len() > HEADING_BYTES_MAX {
            return Self::default();
        }
        CACHE.with_borrow_mut(|cache| {
            if cache.len() >= CACHED_MAX {
                cache.clear();
            }
            cache.entry((text.to_owned(), kind)).or_insert_with(|| Self::uncached(text, kind)).clone()
        })
    }

    /// Returns the meaning of a heading's translation, and that translation.
    pub fn translate(text: &str, kind: Kind) -> Option<(Self, String)> {
        translations(text).into_iter().map(|it| (Self::parse(&it, kind), it)).find(|it| !it.0.meanings.is_empty())
    }

    fn uncached(text: &str, kind: Kind) -> Self {
        // `H.T.` means "before tax", not hours and tonnes.
        let mut heading = Self::qualified(&text.replace("H.T", "HT"), kind);
        if kind == Kind::Bill && text.contains('/') && heading.meanings.iter().all(|it| it.0 != Field::Quantity) {
            let ratios = exact(&text.replace('/', "per"), kind).into_iter().filter(|it| it.0 == Field::Quantity);
            heading.meanings.extend(ratios.map(|it| (it.0, PARTIAL_RANK)));
        }
        if heading.meanings.is_empty() {
            heading.meanings = of_parts(text, kind);
        }
        if heading.meanings.is_empty() {
            let spaced = in_english(text);
            let (first, rest) = spaced.split_once([' ', '_', '.']).unwrap_or_default();
            let subject = if ESTIMATES.contains(&folded(first)) { rest } else { &spaced };
            // In a stock list, a shop's price can be a sales price.
            heading = Self::qualified(without_shop(text).filter(|_| kind == Kind::Bill).unwrap_or(subject), kind);
            // A weaker match never competes with a heading that is known as a whole.
            heading.meanings.iter_mut().for_each(|meaning| meaning.1 += PARTIAL_RANK);
            heading.meanings.retain(|it| matches!(it.0, Field::Price | Field::LineTotal | Field::LeadTime));
        }
        heading.meanings.retain(|it| it.0 != Field::Price || !text.contains('%') || text.contains(char::is_numeric));
        heading
    }

    /// Returns the unit of the quantities under this heading, whose text is `text`. In an unknown identifier such as
    /// `CAN_PRO`, the short name of a pack is more likely an abbreviation of another word.
    pub fn quantity_unit(&self, text: &str) -> &str {
        const ABBREVIATION_LETTERS_MAX: usize = 3;
        let is_abbreviation = self.meanings.is_empty()
            && text != self.unit
            && text.chars().all(|letter| letter.is_ascii_alphanumeric() || "_.-".contains(letter))
            && self.unit.len() <= ABBREVIATION_LETTERS_MAX
            && PACKS.contains(&folded(&self.unit));
        if is_abbreviation { "" } else { &self.unit }
    }

    /// Removes units, currencies and fillers from the end of a heading until it is known.
    fn qualified(text: &str, kind: Kind) -> Self {
        let mut heading = Self { meanings: exact(text, kind), ..Self::default() };
        let mut words: Vec<&str> =
            text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
        let (count, mut is_numbered, mut has_currency) = (words.len(), false, false);
        // `Qty per pack` is not a quantity in packs.
        let is_ratio = is_ratio(text);
        while heading.meanings.is_empty()
            && let Some(word) = words.pop()
        {
            let is_inch =
                word == "in" && words.len() + 1 == count && text.trim_end_matches([')', ']', '.', ' ']).ends_with(word);
            match word.parse::<u64>() {
                // `Price (qty 100)` is the unit price in an order of 100.
                Ok(_) if !is_ratio && words.last().is_some_and(|it| it.eq_ignore_ascii_case("qty")) => {
                    is_numbered = true
                }
                Ok(number) if number >= PRICE_PER_MIN && !is_in_date(word, text) => heading.per = Some(number),
                Ok(_) => is_numbered = true,
                // `Stock in` is a receipt, not a length.
                Err(_)
                    if kind == Kind::Stock
                        && word.eq_ignore_ascii_case("in")
                        && words.len() + 1 == count
                        && text.ends_with(word) =>
                {
                    break;
                }
                // `Inventory No` numbers the items.
                Err(_) if kind == Kind::Stock && word.eq_ignore_ascii_case("no") && !text.contains('(') => break,
                Err(_) if FILLERS.contains(&folded(word)) && !is_inch => {}
                Err(_) if currencies::in_heading(word).is_some() => has_currency = true,
                Err(_) if units::is_known(word) || units::is_time(word) => heading.unit = word.to_owned(),
                Err(_) => break,
            }
            let is_piece = ["unit", "units"].contains(&folded(&heading.unit).as_str());
            let fits = |field: Field| match field {
                Field::Price => !is_numbered,
                Field::LineTotal => !is_numbered && heading.per.is_none() && heading.unit.is_empty() && !is_ratio,
                _ if heading.per.is_some() || has_currency || is_piece => false,
                // `Stock days` is the time for which the stock lasts.
                Field::Quantity if kind == Kind::Stock && units::is_time(&heading.unit) => false,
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

pub fn is_ratio(heading: &str) -> bool {
    heading.contains('/') || words(heading).any(|word| PER.contains(&word))
}

/// Returns whether a number is a year or part of a date in a heading, as in `Price as of 2/23/18`.
fn is_in_date(number: &str, heading: &str) -> bool {
    const SEPARATORS: [char; 3] = ['/', '.', '-'];
    if matches!(number.parse::<u32>(), Ok(2001..2100)) {
        return true;
    }
    heading.split(|letter: char| !letter.is_ascii_digit() && !SEPARATORS.contains(&letter)).any(|date| {
        let parts: Vec<&str> = date.trim_matches(SEPARATORS).split(SEPARATORS).collect();
        parts.len() == 3 && parts.contains(&number)
    })
}

/// Returns the rest of a heading that starts with a distributor or a web domain, such as `example.com unit price`.
/// The rest must have several words, because a shop's bare `price` may be that of a pack.
fn without_shop(text: &str) -> Option<&str> {
    let (shop, rest) = text.split_once([' ', '_']).filter(|it| it.1.contains([' ', '_']))?;
    let (name, domain) = shop.split_once('.').unwrap_or((shop, ""));
    (DISTRIBUTORS.contains(&folded(name)) || ["com", "de", "fr", "nl", "eu", "co.uk"].contains(&domain)).then_some(rest)
}

/// Returns the meanings of a heading that is in the vocabulary.
fn exact(text: &str, kind: Kind) -> Vec<Meaning> {
    let word = key(text);
    let tables: &[(&str, usize)] = match kind {
        Kind::Bill => &[("bill-otherwise", PARTIAL_RANK)],
        Kind::Stock => &[("stock", 0), ("stock-otherwise", PARTIAL_RANK)],
        Kind::Supplier => &[("supplier", 0), ("supplier-otherwise", PARTIAL_RANK)],
        Kind::Item => &[],
    };
    for (table, penalty) in tables {
        if let Some(meanings) = lookup(table, &word) {
            return meanings.iter().map(|(field, rank)| (*field, rank + penalty)).collect();
        }
    }
    let is_money = |meaning: &Meaning| matches!(meaning.0, Field::Price | Field::LineTotal);
    let price = || lookup("any", currencies::without_code(&word)?).filter(|it| it.iter().all(is_money));
    let known = lookup("any", &word).or_else(|| lookup("any", &folded(text))).or_else(price);
    let later = if kind == Kind::Stock { STOCK_RANKS } else { 0 };
    let ranked = |(field, rank): &Meaning| {
        (*field, if matches!(field, Field::Quantity | Field::Price) { rank + later } else { *rank })
    };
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
