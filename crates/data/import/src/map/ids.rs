//! The numeric ids of assemblies and components in the exports of databases.

use std::collections::HashSet;

use crate::base::Question;
use crate::map::columns::Columns;
use crate::map::evidence::whole;
use crate::map::headings::{Field, PARENTS};
use crate::map::products::is_number_of;
use crate::map::settings::ReadSettings;
use crate::map::values::value_option;
use crate::notation::vocabulary::PRODUCTS;
use crate::read::{Cell, Row};

/// The name in `--value` for the numbering of products and components.
const IDS: &str = "(ids)";

/// Removes the `.0` from a column in which all ids have it, if another column has some of them without it. Data
/// tools write `717.0` in a column that has empty cells.
pub fn align(columns: &Columns, rows: &mut [Row]) {
    let fields = PARENTS.iter().chain(&[Field::Number, Field::Name]).filter(|_| columns.has_any(PARENTS));
    let named: Vec<usize> = fields.filter_map(|field| columns.column(*field)).collect();
    let all: HashSet<String> = rows.iter().flat_map(|row| named.iter().map(|it| row.cell(*it).text.clone())).collect();
    let has_decimal = |column: usize| rows.iter().any(|row| row.cell(column).text.ends_with(".0"));
    if named.iter().all(|column| has_decimal(*column)) {
        return;
    }
    for column in named {
        let cells = rows.iter_mut().filter_map(|row| row.cells.get_mut(column));
        let ids: Vec<&mut String> = cells.map(|cell| &mut cell.text).filter(|text| whole(text).is_some()).collect();
        let stems: Option<Vec<&str>> = ids.iter().map(|id| id.strip_suffix(".0")).collect();
        if stems.is_some_and(|stems| stems.iter().any(|stem| all.contains(*stem))) {
            ids.into_iter().for_each(|id| id.truncate(id.len() - ".0".len()));
        }
    }
}

/// Asks if a product and a component have the same id, because a database can number the two in separate tables.
pub fn separate(columns: &Columns, rows: &mut [Row], settings: &ReadSettings) -> Result<(), Question> {
    let product = columns.column(Field::ParentNumber).or(columns.column(Field::ParentName));
    let Some((product, component)) = product.zip(columns.column(Field::Number).or(columns.column(Field::Name))) else {
        return Ok(());
    };
    let heading = columns.header.name(product);
    if settings.meaning(IDS) == Some("separate") {
        for row in rows.iter_mut().filter(|row| whole(&row.cell(product).text).is_some()) {
            row.set(product, Cell::text(&format!("{heading} {}", row.cell(product).text)));
        }
    }
    let is_own_part = rows
        .iter()
        .any(|row| whole(&row.cell(product).text).is_some_and(|id| whole(&row.cell(component).text) == Some(id)));
    let is_inferred = !PARENTS.iter().any(|field| columns.is_chosen(*field));
    let has_own_table = is_number_of(&heading, &PRODUCTS).is_some() && heading.to_lowercase().contains("id");
    if settings.meaning(IDS) == Some("shared") || !(is_inferred && has_own_table || is_own_part && !is_inferred) {
        return Ok(());
    }
    let ids = |column| rows.iter().filter_map(move |row| whole(&row.cell(column).text));
    let products: HashSet<u64> = ids(product).collect();
    let Some(id) = ids(component).find(|id| products.contains(id)) else { return Ok(()) };
    let [separate, shared] = ["separate", "shared"].map(|it| value_option(IDS, it));
    let (likely, other) = if has_own_table { (&separate, &shared) } else { (&shared, &separate) };
    Err(Question::new(format!("{id} is an id in both {heading:?} and {:?}", columns.header.name(component)))
        .answer(&separate, "if products and components are numbered separately")
        .answer(&shared, "if such a product is a component of another one")
        .assuming(likely)
        .or_assuming([other.clone()]))
}
