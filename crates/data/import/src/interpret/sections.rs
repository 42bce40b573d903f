//! Section headings that change the rows below them, up to the next heading.

use crate::base::Question;
use crate::map::{Columns, Field, Kind, ReadSettings, hints, value_option};
use crate::notation::vocabulary::{DOUBTFUL_STOCK, EXCLUDED, NOT_PLACED, OPTIONAL, folded};
use crate::notation::{mentions, units, words};
use crate::read::{Cell, Row};

/// The meaning in `--value` of a heading that stands for one unit of an assembly, which no other row lists.
pub const NEW_ASSEMBLY: &str = "new-assembly";
/// The meaning in `--value` of a component that is made from the rows below it.
pub const ASSEMBLY: &str = "assembly";
/// The fields that can name a component, the preferred one first.
pub const NAMES: [Field; 3] = [Field::Name, Field::Description, Field::Number];

pub fn name_cell<'a>(columns: &Columns, row: &'a Row) -> Option<&'a Cell> {
    NAMES.iter().map(|field| columns.cell(row, *field)).find(|cell| !cell.is_blank())
}

pub fn bold_name<'a>(columns: &Columns, row: &'a Row) -> Option<&'a Cell> {
    name_cell(columns, row).filter(|cell| cell.is_bold)
}

pub fn lone_cell(row: &Row) -> Option<&Cell> {
    row.filled().next().filter(|_| row.filled().nth(1).is_none()).map(|it| it.1)
}

/// Returns whether a row has a bold name that the user declared to be an assembly.
pub fn is_bold_assembly(columns: &Columns, settings: &ReadSettings, row: &Row) -> bool {
    lone_cell(row).is_none()
        && bold_name(columns, row).is_some_and(|name| settings.meaning(&name.text) == Some(ASSEMBLY))
}

pub fn is_new_assembly(row: &Row, settings: &ReadSettings) -> bool {
    lone_cell(row).is_some_and(|cell| settings.meaning(&cell.text) == Some(NEW_ASSEMBLY))
}

/// Makes the names of the rows with bold part numbers bold, if only such numbers stand out.
pub fn extend_bold_numbers(columns: &Columns, rows: &mut [Row]) {
    let is_part = |row: &Row| lone_cell(row).is_none() && !columns.cell(row, Field::Number).is_blank();
    let is_marked = |row: &Row| is_part(row) && columns.cell(row, Field::Number).is_bold;
    let is_selective = rows.iter().any(|row| is_part(row) && !is_marked(row));
    if !is_selective || rows.iter().any(|row| is_part(row) && bold_name(columns, row).is_some()) {
        return;
    }
    for row in rows.iter_mut().filter(|row| is_marked(row)) {
        row.cells.iter_mut().for_each(|cell| cell.is_bold = true);
    }
}

/// Removes the other cells, such as a subtotal, from each heading that the user makes an assembly.
pub fn isolate_new_assemblies(columns: &Columns, rows: &mut [Row], settings: &ReadSettings) {
    let is_heading = |cell: &Cell| settings.meaning(&cell.text) == Some(NEW_ASSEMBLY);
    for row in
        rows.iter_mut().filter(|row| columns.has(Field::Quantity) && columns.cell(row, Field::Quantity).is_blank())
    {
        if is_heading(columns.cell(row, Field::Name)) {
            row.cells.iter_mut().filter(|cell| !is_heading(cell)).for_each(|cell| *cell = Cell::default());
        }
    }
}

/// What a heading means for its rows.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Section<'a> {
    #[default]
    Plain,
    Excluded,
    Optional,
    Blocked,
    Location(&'a str),
}

impl<'a> Section<'a> {
    /// Returns the meaning that the user gave to a heading.
    pub fn of(heading: &'a str, settings: &ReadSettings) -> Option<Self> {
        match settings.meaning(heading)? {
            "include" | "available" | ASSEMBLY => Some(Self::Plain),
            "exclude" => Some(Self::Excluded),
            "optional" => Some(Self::Optional),
            "blocked" => Some(Self::Blocked),
            "location" => Some(Self::Location(heading.trim_end_matches(':'))),
            _ => None,
        }
    }
}

/// Returns the question about a heading that may change its rows. The text continues the line number.
pub fn question(heading: &str, columns: &Columns) -> Option<Question> {
    let is_stock = columns.kind == Kind::Stock;
    let question = Question::new(format!(": {heading:?} may apply to the rows below it, up to the next heading"));
    if is_stock && words::mentions_blocked(heading) {
        Some(question.answer(value_option(heading, "blocked"), "if their stock cannot be used"))
    } else if columns.kind == Kind::Item {
        None
    } else if [&OPTIONAL, &NOT_PLACED, &EXCLUDED].iter().any(|words| mentions(heading, words))
        || is_stock && DOUBTFUL_STOCK.contains(&folded(heading))
    {
        let mut question = question.answer(value_option(heading, "exclude"), "if they do not count");
        if columns.kind == Kind::Bill {
            let option = value_option(heading, "optional");
            question = question.answer(&option, "if they are optional").assuming(option);
        }
        Some(question)
    } else if !columns.has(Field::Location) && hints(heading, columns.kind).contains(&Field::Location) {
        let option = value_option(heading, "location");
        Some(question.answer(option, "if it is their location; also specify --unknown-locations add"))
    } else {
        let changes_quantities =
            columns.kind.has_quantities() && (has_multiplier(heading) || units::is_measure(heading));
        changes_quantities
            .then(|| format!(": {heading:?} may change the quantities below it. If so, correct them").into())
    }
}

/// Returns whether a heading has a multiplier, as in `Leg (x4)`, `Leg x 4`, `Leg (4 pcs)` or `Leg (4)`.
fn has_multiplier(text: &str) -> bool {
    // `X7R` is a capacitor's dielectric.
    let is_code = |word: &str| matches!(word.trim_end_matches(|it: char| !it.is_alphanumeric()).as_bytes(), [b'X' | b'x', b'0'..=b'9', last] if last.is_ascii_alphabetic());
    let words = text.split_inclusive(|it: char| !it.is_alphanumeric()).filter(|word| !is_code(word));
    let letters: Vec<char> = words.flat_map(str::chars).collect();
    let class = |letter: &char| (letter.is_ascii_digit(), letter.is_alphabetic(), letter.is_whitespace());
    let runs = letters.chunk_by(|one, next| class(one) == class(next)).filter(|run| !run[0].is_whitespace());
    let tokens: Vec<String> = runs.map(|run| run.iter().collect::<String>().to_lowercase()).collect();
    let token = |index: Option<usize>| index.and_then(|index| tokens.get(index)).map_or("", String::as_str);
    let is_times =
        |word: &str| word.contains(['×', '*']) || ["x", "qty", "times", "off", "mal", "fois"].contains(&word);
    (0..tokens.len()).filter(|index| tokens[*index].parse::<u32>().is_ok_and(|times| times > 1)).any(|index| {
        let (before, after) = (token(index.checked_sub(1)), token(Some(index + 1)));
        let is_counted = units::is_known(after) && !units::is_measure(after);
        is_times(before)
            || is_times(after)
            || is_counted
            || before.ends_with(['(', '（']) && after.starts_with([')', '）'])
    })
}
