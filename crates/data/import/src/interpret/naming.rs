//! Extracts the identifiers of a row's part and assembly.

use crate::map::headings::Kind as ListKind;
use crate::map::{Columns, Field, IDENTITY, ReadSettings};
use crate::notation::is_placeholder;
use crate::notation::vocabulary::{CAD_EXTENSIONS, CAD_NAMES, DEVICE_NAMES, folded};
use crate::read::{Cell, Kind, Row};

/// The identifiers of a part. Unspecified identifiers are empty.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct PartName {
    /// The `InvenTree` id.
    pub id: String,
    /// The part number.
    pub number: String,
    /// The name.
    pub name: String,
}

impl PartName {
    /// Identifies a part by name only.
    pub fn of(name: &str) -> Self {
        Self { name: name.to_owned(), ..Self::default() }
    }

    /// Returns whether a text is the part's number or name.
    pub fn is_called(&self, text: &str) -> bool {
        !text.is_empty() && (self.number == text || self.name == text)
    }

    fn is_nothing(&self) -> bool {
        self.id.is_empty() && self.number.is_empty() && self.name.is_empty()
    }
}

/// The name in `--value` for the different names that files give to one part number.
pub const NAMES: &str = "(names)";

/// The fields that hold part numbers, with the company's own number first.
const NUMBERS: [Field; 3] = [Field::Number, Field::MakerNumber, Field::CatalogNumber];

/// Returns the identifiers of a row's part, or the invalid field and the cause. A row that the user keeps can be
/// named after another cell.
pub fn naming(columns: &Columns, row: &Row, is_kept: bool) -> Result<PartName, (Field, String)> {
    let mut naming = PartName { id: id(columns, row, Field::PartId)?, ..PartName::default() };
    for field in NUMBERS {
        let cell = columns.cell(row, field);
        check_not_mangled(cell).map_err(|reason| (field, reason))?;
        if naming.number.is_empty() {
            columns.text(row, field).clone_into(&mut naming.number);
        }
    }
    for field in [Field::Name, Field::Value] {
        check_not_mangled(columns.cell(row, field)).map_err(|reason| (field, reason))?;
    }
    naming.name = name(columns, row);
    if columns.continues {
        display_name(&mut naming);
    }
    if is_placeholder(&naming.name) && naming.id.is_empty() || naming.name.is_empty() {
        let others = [
            naming.number.as_str(),
            columns.text(row, Field::Description),
            columns.text(row, Field::SupplierNumber),
            if columns.has(Field::Name) { "" } else { footprint(columns.text(row, Field::Footprint)) },
        ];
        naming.name = others.into_iter().find(|text| !text.is_empty()).unwrap_or_default().to_owned();
    }
    if naming.is_nothing() {
        let other = is_kept.then(|| other_name(columns, row).to_owned());
        naming.name = device_name(columns, row).or(other).unwrap_or_default();
    }
    let named = [Field::Name, Field::Value].iter().chain(IDENTITY).copied().find(|field| columns.has(*field));
    // An id without a name would not tell users what the part is.
    let lacks_name = columns.has(Field::Name) && !naming.id.is_empty() && naming.name.is_empty();
    if naming.is_nothing() || lacks_name {
        Err((named.unwrap_or(Field::Name), "is empty".to_owned()))
    } else {
        Ok(naming)
    }
}

/// Returns the text that can name a row without a name: its designators, or a cell in which most parts differ.
pub fn other_name<'a>(columns: &Columns, row: &'a Row) -> &'a str {
    let known = [Field::Footprint, Field::Variant].into_iter().flat_map(|field| columns.columns(field));
    let may_identify = |column: &&usize| {
        row.cell(**column).text.contains(char::is_alphabetic)
            || columns.header.fields().any(|it| it.1 == **column && IDENTITY.contains(&it.0))
    };
    // A column without a heading can be a note next to the table.
    let has_heading = |column: &&usize| columns.header.names.get(**column).is_some_and(|name| !name.is_empty());
    let (headed, unheaded): (Vec<&usize>, Vec<_>) = columns.unknown.iter().filter(may_identify).partition(has_heading);
    let unread = columns.possible_names.iter().chain(headed).copied();
    let all = columns.columns(Field::Designators).chain(unread).chain(known).chain(unheaded.into_iter().copied());
    let mut texts = all.map(|column| &row.cell(column).text);
    texts.find(|text| !is_placeholder(text)).map_or("", String::as_str)
}

/// Returns the identifiers of a row's assembly, if the row has any.
pub fn parent(columns: &Columns, row: &Row) -> Result<Option<PartName>, (Field, String)> {
    let text = |field| columns.cell(row, field).text.clone();
    let id = id(columns, row, Field::ParentId)?;
    let mut naming = PartName { id, number: text(Field::ParentNumber), name: text(Field::ParentName) };
    if columns.continues {
        display_name(&mut naming);
    }
    Ok(Some(naming).filter(|naming| !naming.is_nothing()))
}

/// Returns the `InvenTree` id in a field, or an empty string if the file has no such column.
fn id(columns: &Columns, row: &Row, field: Field) -> Result<String, (Field, String)> {
    let text = &columns.cell(row, field).text;
    match text.parse::<u64>() {
        _ if !columns.has(field) => Ok(String::new()),
        Ok(_) => Ok(text.clone()),
        Err(_) if text.is_empty() => Err((field, "is empty".to_owned())),
        Err(_) => Err((field, format!("{text:?} is not a number"))),
    }
}

/// Builds a part's name. An electronic part is identified by value and package: 100n C0805 differs from 100n C0402.
fn name(columns: &Columns, row: &Row) -> String {
    let own = columns.cell(row, Field::Name);
    // Shopify gives this value to a product without variants.
    let values = columns.cells(row, Field::Value).filter(|cell| cell.text != "Default Title");
    let footprint = footprint(&columns.cell(row, Field::Footprint).text);
    let mut words: Vec<&str> = Vec::new();
    // Placeholders such as `N/A` stay, because the name identifies an unnumbered part from an earlier import.
    for cell in std::iter::once(own).chain(values) {
        add(&mut words, &cell.text);
    }
    if words.is_empty() {
        add(&mut words, &columns.cell(row, Field::Device).text);
    }
    if !words.is_empty() {
        add(&mut words, footprint);
    }
    words.join(" ")
}

/// Names an electronic component from the unread `Comment` and `Device` columns of an EDA export.
fn device_name(columns: &Columns, row: &Row) -> Option<String> {
    let unread = columns.ignored.iter().filter(|it| DEVICE_NAMES.contains(&folded(&columns.header.name(**it))));
    let mut words = Vec::new();
    for cell in unread.map(|it| row.cell(*it)).filter(|cell| !is_placeholder(&cell.text)) {
        add(&mut words, &cell.text);
    }
    let is_named = !words.is_empty() && columns.has(Field::Footprint) && columns.has(Field::Designators);
    add(&mut words, footprint(columns.text(row, Field::Footprint)));
    is_named.then(|| words.join(" "))
}

/// Returns a footprint without the library that KiCad prefixes it with.
pub fn footprint(text: &str) -> &str {
    text.rsplit(':').next().unwrap_or_default().trim()
}

/// Returns the name of a CAD file without its directory and extension, or `None` if the text is no such path.
pub fn cad_file(text: &str) -> Option<&str> {
    let (stem, extension) = text.rsplit(['/', '\\']).next()?.rsplit_once('.')?;
    CAD_EXTENSIONS.contains(&extension.to_lowercase()).then_some(stem)
}

/// Returns whether a name is one that a CAD program generates, such as `Body001` or `Part 2`.
pub fn is_default(name: &str) -> bool {
    CAD_NAMES.contains(&folded(name.trim_end_matches(|letter: char| letter.is_ascii_digit())))
}

/// Returns the cells that must agree wherever another file lists the same part.
pub fn attributes(columns: &Columns, row: &Row, settings: &ReadSettings) -> Vec<(&'static str, String)> {
    let is_unnumbered = NUMBERS.iter().all(|field| columns.text(row, *field).is_empty());
    let may_count_rows = columns.text(row, Field::Number).parse().is_ok_and(|number: usize| number <= row.line);
    // Two sites can use one number for different parts, whose stock would be added up.
    let is_added = columns.kind == ListKind::Stock && !columns.has(Field::PartId);
    let compares_names = (may_count_rows || is_added && !columns.text(row, Field::Number).is_empty())
        && settings.meaning(NAMES) != Some("merge");
    let is_identifying = |field: &Field| match field {
        Field::Name => compares_names,
        Field::Description if compares_names => !columns.has(Field::Name),
        Field::SupplierNumber | Field::Description => is_unnumbered && columns.kind == ListKind::Bill,
        Field::MakerNumber | Field::Value | Field::Variant => true,
        _ => false,
    };
    let mut attributes: Vec<(&'static str, String)> = Vec::new();
    for (field, cell) in columns.used(row).filter(|(field, cell)| is_identifying(field) && !is_placeholder(&cell.text))
    {
        // One file's description can be another file's name.
        let own = if compares_names && field == Field::Description { Field::Name.name() } else { field.name() };
        match attributes.iter_mut().find(|(name, _)| *name == own) {
            Some((_, text)) => *text = format!("{text} {}", cell.text),
            None => attributes.push((own, cell.text.clone())),
        }
    }
    attributes
}

/// Appends a word unless the name already contains it.
fn add<'a>(words: &mut Vec<&'a str>, word: &'a str) {
    let is_there = |other: &&str| *other == word || other.split(' ').any(|part| part == word);
    if !word.is_empty() && !words.iter().any(is_there) {
        words.push(word);
    }
}

/// Splits an Odoo display name, such as `[PMA-1] Pump`, into the internal reference and the name.
pub fn display_name(naming: &mut PartName) {
    let shown = naming.name.strip_prefix('[').and_then(|rest| rest.split_once("] "));
    if let Some((reference, name)) = shown.filter(|(reference, _)| naming.number.is_empty() && !reference.is_empty()) {
        let (number, name) = (reference.to_owned(), name.trim().to_owned());
        (naming.number, naming.name) = (number, name);
    }
}

fn check_not_mangled(cell: &Cell) -> Result<(), String> {
    match (cell.kind, cell.is_converted()) {
        (Kind::Date, _) => {
            Err(format!("a spreadsheet converted this name to a date ({}): format the cell as text", cell.text))
        }
        (_, true) => Err(format!("a spreadsheet shortened this number to {}: format the cell as text", cell.text)),
        _ => Ok(()),
    }
}
