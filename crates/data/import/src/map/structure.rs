//! Asks about columns that are read, but may not mean what their headings suggest.

use std::collections::BTreeMap;

use crate::base::{Question, argument};
use crate::map::columns::Columns;
use crate::map::evidence::{Values, is_number, whole};
use crate::map::headings::{Field, Kind, PARENTS, is_ratio};
use crate::map::row_types;
use crate::map::settings::ReadSettings;
use crate::map::values::{MAKES, value_option};
use crate::notation::vocabulary::{MODELS, MONEY, PLACEMENTS, REQUIREMENTS};
use crate::notation::words::mentions;
use crate::notation::{designators, in_english, units};
use crate::read::{Cell, Kind as CellKind, Row};

/// The number of spaces by which a name must be indented to suggest a level. One space is usually an accident.
const INDENT_MIN: u8 = 2;

pub fn questions(columns: &Columns, rows: &[&Row], settings: &ReadSettings) -> impl Iterator<Item = Question> {
    let all = [
        missing_supplier(columns, settings),
        amounts_of_money(columns, rows, settings),
        required_stock(columns, settings),
        counted_designators(columns, rows),
        further_designators(columns, rows),
        several_boards(columns, rows, settings),
        row_numbers(columns, rows),
        line_ids(columns, rows),
        rare_labels(columns, rows),
        leading_models(columns, rows),
        numbered_price(columns, settings),
        described_assemblies(columns, rows),
        hidden_structure(columns, rows, settings),
    ];
    all.into_iter().flatten()
}

/// Asks about a supplier list that names no suppliers, and so would store no terms.
fn missing_supplier(columns: &Columns, settings: &ReadSettings) -> Option<Question> {
    let is_decided = settings.columns.0.iter().any(|it| it.0 == Field::Supplier);
    if columns.kind != Kind::Supplier || columns.has(Field::Supplier) || is_decided {
        return None;
    }
    let mut question = Question::new("has no supplier column");
    let known = columns.columns(Field::SupplierNumber).chain(columns.columns(Field::Maker));
    for column in known.chain(columns.ignored.iter().copied()) {
        question = question.answer(columns.header.assign_option(Field::Supplier, column), "if it names the suppliers");
    }
    Some(question.answer("--columns supplier=", "to import only the items, with their costs and lead times"))
}

/// Returns the quantity column, unless an option has chosen or confirmed it. Unlike `--columns`, a confirmation does not
/// change the columns of other files.
fn unconfirmed_quantity(columns: &Columns, settings: &ReadSettings) -> Option<usize> {
    let is_confirmed = settings.meaning(&columns.name(Field::Quantity)) == Some(Field::Quantity.name());
    columns.column(Field::Quantity).filter(|_| !columns.is_chosen(Field::Quantity) && !is_confirmed)
}

/// Asks about an `Amount` that has cents and no unit of measure, in a list without assemblies.
fn amounts_of_money(columns: &Columns, rows: &[&Row], settings: &ReadSettings) -> Option<Question> {
    let header = &columns.header;
    let column = unconfirmed_quantity(columns, settings)?;
    let has_unit = !header.headings[column].unit.is_empty();
    if !MONEY.contains(&header.keys[column]) || has_unit || columns.has_any(PARENTS) {
        return None;
    }
    let has_cents = |cell: &&Cell| {
        let Some((units, cents)) = cell.text.rsplit_once(['.', ',']).filter(|_| is_number(cell)) else { return false };
        // A workbook drops trailing zeros. A fraction of one unit is common in a bill of materials.
        let is_stock = columns.kind == Kind::Stock;
        let has_places = cents.len() == 2 || cents.len() == 1 && is_stock && cell.kind == CellKind::Number;
        has_places && cents != "00" && (is_stock || !matches!(units, "" | "0"))
    };
    let counted = rows.iter().filter(|row| units::canonical(columns.text(row, Field::Unit)).is_empty());
    let cell = counted.map(|row| row.cell(column)).find(has_cents)?;
    Some(
        Question::new(format!("column {:?} may hold money, such as {:?}", header.name(column), cell.text))
            .answer(value_option(&header.name(column), Field::Quantity.name()), "if it holds the quantities")
            .answer(
                header.assign_here_option(Field::Price, column),
                "if it holds unit prices; also specify --columns quantity=HEADING, or --missing-quantity 1",
            ),
    )
}

/// Asks before it counts a column such as `Qty needed` as stock.
fn required_stock(columns: &Columns, settings: &ReadSettings) -> Option<Question> {
    let column = unconfirmed_quantity(columns, settings)?;
    let name = columns.header.name(column);
    (columns.kind == Kind::Stock && mentions(&in_english(&name), &REQUIREMENTS)).then(|| {
        let text = format!(
            "column {name:?} may not hold the stock on hand. If so, name that column with --columns \
             quantity=HEADING, or import the file with --bom"
        );
        Question::new(text).answer(value_option(&name, Field::Quantity.name()), "if it holds the stock")
    })
}

/// Asks before it counts the entries of a column that may not hold designators.
fn counted_designators(columns: &Columns, rows: &[&Row]) -> Option<Question> {
    let column = columns.column(Field::Designators)?;
    let is_electronic = columns.has_any(&[Field::Value, Field::Footprint])
        || columns.header.candidates.iter().any(|it| it.column == column && it.rank == 0);
    let is_certain = is_electronic
        && (rows.is_empty()
            || columns.header.program.is_some() && columns.has(Field::Value)
            || Values { rows, column }.are_designators());
    if is_certain || columns.has(Field::Quantity) || columns.is_chosen(Field::Designators) {
        return None;
    }
    let option = columns.header.assign_option(Field::Designators, column);
    let question = Question::new("has no quantity column: specify --columns quantity=HEADING");
    Some(question.answer(option, "if each entry in that column is one piece"))
}

/// Asks about an unread column of designators, if their number is the quantity.
fn further_designators(columns: &Columns, rows: &[&Row]) -> Option<Question> {
    let header = &columns.header;
    let first = columns.column(Field::Designators).filter(|_| !columns.has(Field::Quantity))?;
    let column = columns.ignored.iter().copied().find(|&column| {
        let values = Values { rows, column };
        mentions(&in_english(&header.name(column)), &PLACEMENTS) && values.are_designators() && !values.equal(first)
    })?;
    let both = [first, column].map(|it| format!("designators={}", header.reference(it))).join(",");
    Some(
        Question::new(format!("column {:?} may list further designators", header.name(column)))
            .answer(format!("--columns {}", argument(&both)), "to count both columns")
            .answer(header.ignore_option(column), "if it does not"),
    )
}

/// Asks if most quantities are the same multiple of the number of their designators.
fn several_boards(columns: &Columns, rows: &[&Row], settings: &ReadSettings) -> Option<Question> {
    const ROWS_MIN: usize = 3;
    let mut counts: BTreeMap<u64, usize> = BTreeMap::new();
    for row in rows.iter().filter(|_| !columns.has(Field::Output) && settings.meaning(MAKES).is_none()) {
        let listed = Some(columns.text(row, Field::Designators)).filter(|text| designators::is_list(text));
        let pair = listed.and_then(designators::count).zip(whole(columns.text(row, Field::Quantity)));
        if let Some((count, quantity)) = pair.filter(|it| it.1 > it.0 && it.1.is_multiple_of(it.0)) {
            *counts.entry(quantity / count).or_default() += 1;
        }
    }
    let (boards, _) = counts.into_iter().find(|it| it.1 >= ROWS_MIN && it.1 * 2 > rows.len())?;
    Some(
        Question::new(format!("most quantities are {boards} times the number of their designators"))
            .answer(value_option(MAKES, &boards.to_string()), format!("if they are for {boards} products"))
            .answer(value_option(MAKES, "1"), "if they are for one"),
    )
}

/// Asks about labels that would name fewer than 10% of the parts. They may be tags.
fn rare_labels(columns: &Columns, rows: &[&Row]) -> Option<Question> {
    let header = &columns.header;
    let is_open = columns.has(Field::Description) && !columns.is_chosen(Field::Name);
    let column = columns.column(Field::Name).filter(|it| is_open && header.keys[*it] == "label")?;
    let count = Values { rows, column }.cells().count();
    (count > 0 && count * 10 < rows.len()).then(|| {
        Question::new(format!("column {:?} has a value in only {count} of {} rows", header.name(column), rows.len()))
            .answer(header.ignore_option(column), "if the descriptions name the parts")
            .answer(header.assign_option(Field::Name, column), "if it names these parts, or did in an earlier import")
    })
}

/// Asks about part numbers that just count the rows. They would match the parts of every other such list.
fn row_numbers(columns: &Columns, rows: &[&Row]) -> Option<Question> {
    let is_doubtful = columns.kind == Kind::Bill && !columns.is_chosen(Field::Number) && !columns.has_any(PARENTS);
    let column =
        columns.column(Field::Number).filter(|it| is_doubtful && Values { rows, column: *it }.are_consecutive())?;
    Some(
        Question::new(format!("column {:?} holds consecutive numbers", columns.header.name(column)))
            .answer(columns.header.assign_option(Field::Number, column), "if they are part numbers")
            .answer(columns.header.assign_option(Field::ItemNumber, column), "if they are positions in the list"),
    )
}

/// Asks about ids that differ in every row, although several assemblies use the same names.
fn line_ids(columns: &Columns, rows: &[&Row]) -> Option<Question> {
    let is_open = columns.has_any(PARENTS) && !columns.is_chosen(Field::Number);
    let ids = Values { rows, column: columns.column(Field::Number).filter(|_| is_open)? };
    let names = Values { rows, column: columns.column(Field::Name).or(columns.column(Field::Description))? };
    let header = &columns.header;
    let is_doubtful = header.keys[ids.column].ends_with("id")
        && ids.distinct() == rows.len()
        && names.distinct() < names.cells().count();
    is_doubtful.then(|| {
        Question::new(format!("column {:?} differs in every row, but names repeat", header.name(ids.column)))
            .answer(header.ignore_option(ids.column), "if it numbers the lines, and one name is one part")
            .answer(header.assign_option(Field::Number, ids.column), "if they are part numbers")
    })
}

/// Asks about a flat list that starts with a column of models, each of which has several parts.
fn leading_models(columns: &Columns, rows: &[&Row]) -> Option<Question> {
    let (header, values) = (&columns.header, Values { rows, column: 0 });
    let is_doubtful = columns.kind == Kind::Bill
        && columns.column(Field::Variant) == Some(0)
        && header.keys.first().is_some_and(|it| MODELS.contains(it))
        && !columns.is_chosen(Field::Variant)
        && !columns.has_any(PARENTS)
        && (2..=values.cells().count() / 2).contains(&values.distinct());
    is_doubtful.then(|| {
        Question::new(format!("column {:?} may name each part's assembly", header.name(0)))
            .answer(header.assign_option(Field::ParentName, 0), "if it does")
            .answer(header.assign_option(Field::Variant, 0), "if it describes the part")
    })
}

/// Asks if the description of a numbered part is the name of another row's assembly.
fn described_assemblies(columns: &Columns, rows: &[&Row]) -> Option<Question> {
    let is_open = columns.has(Field::Number)
        && !columns.has_any(&[Field::Name, Field::ParentNumber])
        && !columns.is_chosen(Field::Description);
    let (parent, column) =
        columns.column(Field::ParentName).zip(columns.column(Field::Description)).filter(|_| is_open)?;
    let assemblies = Values { rows, column: parent }.distinct_texts();
    let row = rows.iter().find(|row| {
        let text = row.cell(column).text.as_str();
        assemblies.contains(text) && [Field::ParentName, Field::Number].iter().all(|it| columns.text(row, *it) != text)
    })?;
    Some(
        columns
            .invalid(row, Field::Description, format!("{:?} is also an assembly", row.cell(column).text))
            .answer(columns.header.assign_option(Field::Name, column), "if this part is that assembly")
            .answer(columns.header.assign_option(Field::Description, column), "if it is another part"),
    )
}

/// Asks about a heading such as `Price (100)`, unless line totals check the prices.
fn numbered_price(columns: &Columns, settings: &ReadSettings) -> Option<Question> {
    let count = columns.header.headings.get(columns.column(Field::Price)?)?.per?;
    let name = columns.name(Field::Price);
    let is_open =
        !is_ratio(&name) && !columns.has_any(&[Field::LineTotal, Field::PricePer]) && settings.factor(&name).is_none();
    is_open.then(|| {
        Question::new(format!("the number in {name:?} may be the size of an order"))
            .answer(value_option(&name, &count.to_string()), "if each price is for one piece")
            .answer(value_option(&name, "1"), format!("if each price is for {count} pieces"))
    })
}

/// Asks about the signs of nesting in a list that would be read as flat.
fn hidden_structure(columns: &Columns, rows: &[&Row], settings: &ReadSettings) -> Option<Question> {
    let is_nested =
        columns.column(Field::ItemNumber).is_some_and(|it| Values { rows, column: it }.are_nested_positions());
    let has_structure = is_nested || columns.has_any(PARENTS) || columns.has(Field::Level);
    if columns.kind != Kind::Bill || has_structure || settings.columns.0.iter().any(|it| it.0 == Field::Level) {
        return None;
    }
    indentation(columns, rows).or_else(|| row_types::question(columns, rows))
}

fn indentation(columns: &Columns, rows: &[&Row]) -> Option<Question> {
    let named = [Field::Number, Field::Name, Field::Description].into_iter().filter_map(|it| columns.column(it));
    named.take(2).find_map(|column| {
        let first = Values { rows, column }.cells().next()?.indent;
        let is_deeper = |cell: &Cell| cell.indent.saturating_sub(first) >= INDENT_MIN && !cell.is_blank();
        let row = rows.iter().find(|row| is_deeper(row.cell(column)))?;
        Some(
            Question::new(format!("line {}, {}: is indented", row.line, columns.header.name(column)))
                .answer(columns.header.assign_option(Field::Level, column), "if it belongs to the part above")
                .answer("--columns level=", "if the list is flat"),
        )
    })
}
