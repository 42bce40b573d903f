//! Bills of materials with one column of quantities for each product, or for each component.

use std::ops::Range;

use crate::base::{CELLS_MAX, Question, too_many_cells};
use crate::map::evidence::{Values, amount, is_number};
use crate::map::header::{self, Header};
use crate::map::headings::{Field, Heading, Kind, PARENTS};
use crate::map::settings::{ReadSettings, SimilarRows};
use crate::map::values::value_option;
use crate::notation::vocabulary::{COSTS, MONEY, TOTALS, folded};
use crate::notation::words::is_placeholder;
use crate::notation::{mentions, units};
use crate::read::{Cell, Row, Table};

/// The names in `--value` for the heading of the first such column.
pub const PRODUCT_COLUMNS: &str = "(products)";
pub const COMPONENT_COLUMNS: &str = "(components)";

/// Converts the table to one row per quantity, if the user named its first column of quantities. Those columns end at
/// a heading that is empty, ignored or has a meaning of its own.
pub fn unfold(table: &mut Table, settings: &ReadSettings) -> Result<(), Question> {
    for (option, heading) in [(PRODUCT_COLUMNS, "Assembly"), (COMPONENT_COLUMNS, "Component")] {
        let Some(wanted) = settings.meaning(option) else { continue };
        let position = |(index, row): (usize, &Row)| Some((index, row.filled().find(|it| it.1.text == wanted)?.0));
        let Some((index, first)) = table.rows.iter().enumerate().find_map(position) else { continue };
        let rows = table.rows.split_off(index);
        let header = &rows[0];
        let body: Vec<&Row> = rows[1..].iter().collect();
        let mut end = first + 1;
        while is_name(&header.cell(end).text, Values { rows: &body, column: end }, settings)? {
            end += 1;
        }
        let with_pair = |row: &Row, pair: [Cell; 2]| {
            let [before, after] = [0..first, end..row.cells.len()].map(|range| range.map(|it| row.cell(it).clone()));
            Row { cells: before.chain(pair).chain(after).collect(), ..*row }
        };
        table.rows.push(with_pair(header, [heading, "Quantity"].map(Cell::text)));
        if option == COMPONENT_COLUMNS {
            head_products(&mut table.rows[index], &body, first, settings);
            check_products(&table.rows[index], &body, first, settings)?;
        }
        let mut cells = 0;
        for row in without_total(&rows[1..], first..end) {
            let is_used = |(column, cell): &(usize, &Cell)| {
                (first..end).contains(column) && !is_placeholder(&cell.text) && cell.text.parse() != Ok(0.0)
            };
            for (column, quantity) in row.filled().filter(is_used) {
                let pair = if option == COMPONENT_COLUMNS {
                    with_unit(header.cell(column), quantity, settings)?
                } else {
                    [header.cell(column).clone(), quantity.clone()]
                };
                let unfolded = with_pair(row, pair);
                cells += unfolded.cells.len();
                if cells > CELLS_MAX {
                    return Err(too_many_cells());
                }
                table.rows.push(unfolded);
            }
        }
    }
    Ok(())
}

/// Gives the headings of an assembly to the columns before `first` that would otherwise identify the component.
fn head_products(header: &mut Row, rows: &[&Row], first: usize, settings: &ReadSettings) {
    let are_positions = |column| Values { rows, column }.are_positions();
    let wanted = settings.columns.0.iter().map(|it| &it.1).chain(&settings.ignored_columns);
    let decided: Vec<usize> = wanted.filter_map(|it| header::find(&header.texts(), it)).collect();
    for (field, heading) in [(Field::Name, "Assembly"), (Field::Number, "Assembly number")] {
        let has_field = |column: &usize| {
            let meanings = Heading::parse(&header.cell(*column).text, Kind::Bill).meanings;
            let means = |field| meanings.iter().any(|it| it.0 == field);
            if first == 1 {
                field == Field::Name
            } else {
                means(field) && !(means(Field::ItemNumber) && are_positions(*column))
            }
        };
        if let Some(column) = (0..first).filter(|it| !decided.contains(it)).find(has_field) {
            header.set(column, Cell::text(heading));
        }
    }
}

/// Fails if only a column of positions tells the products apart. Another file would give the same positions to others.
fn check_products(header: &Row, rows: &[&Row], first: usize, settings: &ReadSettings) -> Result<(), Question> {
    let header = Header::read(header, Kind::Bill, settings);
    let values = |column| Values { rows, column };
    let fields = || header.fields().filter(|it| it.1 < first);
    let positions = fields().find(|it| it.0 == Field::ItemNumber && values(it.1).are_positions());
    let mut products = fields().filter(|it| PARENTS.contains(&it.0)).map(|it| values(it.1));
    let is_settled =
        settings.similar_rows == Some(SimilarRows::Merge) || products.any(|it| it.distinct() == it.cells().count());
    let Some((_, column)) = positions.filter(|_| rows.len() > 1 && !is_settled) else { return Ok(()) };
    Err(Question::new(format!("only {:?} tells the products apart: give each its own name", header.name(column)))
        .answer(header.assign_option(Field::ParentNumber, column), "if it holds their part numbers")
        .answer("--similar-rows merge", "if such rows are one product"))
}

/// Removes a last row that is labelled as a total, and has the sum of each column.
fn without_total(rows: &[Row], mut columns: Range<usize>) -> &[Row] {
    let Some((last, others)) = rows.split_last() else { return rows };
    let has_sum = |column| {
        let sum: f64 = others.iter().filter_map(|row| amount(row, column)).sum();
        amount(last, column).is_some_and(|total| (total - sum).abs() < 1e-6)
    };
    let is_total = last.cells.iter().any(|cell| TOTALS.contains(&folded(&cell.text))) && columns.all(has_sum);
    if is_total { others } else { rows }
}

/// Returns whether a heading names a product or a component. Asks about numbers under a word such as `Size`.
fn is_name(heading: &str, values: Values<'_>, settings: &ReadSettings) -> Result<bool, Question> {
    use Field::*;
    if heading.is_empty() || settings.ignored_columns.iter().any(|it| it == heading) {
        return Ok(false);
    }
    let fields: Vec<Field> = Heading::parse(heading, Kind::Bill).meanings.iter().map(|it| it.0).collect();
    let is_figure = fields.iter().any(|it| it.is_figure() || matches!(it, TotalQuantity | LeadTime));
    match settings.meaning(heading) {
        Some("quantities") => Ok(true),
        Some("other") => Ok(false),
        _ if fields.is_empty() && !mentions(heading, &MONEY) => Ok(true),
        _ if is_figure || mentions(heading, &COSTS) || !values.most(is_number) => Ok(false),
        _ if fields == [Name] => Ok(true),
        _ => Err(Question::new(format!("column {heading:?} may continue the columns of quantities"))
            .answer(value_option(heading, "quantities"), "if it does")
            .answer(value_option(heading, "other"), "if they end before it")),
    }
}

/// Moves the unit of a heading such as `Flour (g)` to its quantity. Asks about `L` and `M`, which can be sizes.
fn with_unit(heading: &Cell, quantity: &Cell, settings: &ReadSettings) -> Result<[Cell; 2], Question> {
    let parts = heading.text.strip_suffix([')', ']']).and_then(|it| it.rsplit_once(['(', '[']));
    let meaning = settings.meaning(&heading.text);
    match parts.filter(|it| units::is_known(it.1) && is_number(quantity) && meaning != Some("size")) {
        Some((_, "L" | "M")) if meaning != Some("unit") => {
            Err(Question::new(format!("the letter in {:?} may be a unit or a size", heading.text))
                .answer(value_option(&heading.text, "size"), "if it is a size")
                .answer(value_option(&heading.text, "unit"), "if it is a unit"))
        }
        Some((name, unit)) => {
            Ok([Cell::text(name), Cell { text: format!("{} {unit}", quantity.text), ..quantity.clone() }])
        }
        None => Ok([heading.clone(), quantity.clone()]),
    }
}
