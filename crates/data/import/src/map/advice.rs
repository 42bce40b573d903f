//! The options that a column's notation requires, whichever field the user assigns to the column.

use crate::base::listed;
use crate::map::evidence::Values;
use crate::map::settings::ReadSettings;
use crate::map::values::date_advice;
use crate::notation::{DecimalMark, Style, currencies};
use crate::read::{Cell, Row, table};

fn is_figure(cell: &Cell) -> bool {
    [DecimalMark::Point, DecimalMark::Comma].into_iter().any(|mark| Style::fixed(mark).read(&cell.text).is_ok())
}

/// Returns the codes that the currency in a numeric column's heading or cells can mean.
pub fn currency(heading: &str, values: Values<'_>) -> Option<&'static str> {
    let in_cells =
        || values.cells().filter(|cell| cell.has_digit()).find_map(|cell| currencies::in_heading(&cell.text));
    currencies::in_heading(heading).or_else(in_cells).filter(|_| values.most(is_figure))
}

/// Returns advice if a column's own numbers do not show their decimal separator.
pub fn decimal_advice(values: Values<'_>, settings: &ReadSettings) -> &'static str {
    let cells = || values.cells().filter(|cell| cell.kind == table::Kind::Text);
    let style = Style::of(settings.decimal, None, cells().map(|cell| cell.text.as_str()));
    let is_ambiguous = cells().any(|cell| style.read(&cell.text).is_err() && is_figure(cell));
    if is_ambiguous && values.most(is_figure) { "; also specify --decimal point or comma" } else { "" }
}

/// Returns advice if a column has cells that are not quantities.
pub fn unreadable_advice(values: Values<'_>) -> String {
    let Some(first) = values.cells().find(|cell| !is_figure(cell)) else { return String::new() };
    format!("; also replace each negative or unreadable cell, such as {:?}, with --value TEXT=NUMBER", first.text)
}

/// Returns the sentences to add to the question about an unknown layout.
pub fn of_layout(headings: &[impl AsRef<str>], rows: &[&Row]) -> String {
    let settings = ReadSettings::default();
    let sentences = headings.iter().map(AsRef::as_ref).enumerate().filter_map(|(column, heading)| {
        let values = Values { rows, column };
        let code = currency(heading, values).and_then(|codes| codes.split(' ').next());
        let advice =
            code.map(|code| format!("; also specify its currency, as in --currency {code}")).unwrap_or_default()
                + decimal_advice(values, &settings)
                + date_advice(values, &settings);
        let heading = if heading.is_empty() { format!("#{}", column + 1) } else { heading.to_owned() };
        Some(format!("If you assign {heading:?},{}", advice.strip_prefix(';')?))
    });
    let text = listed(sentences, ". ");
    if text.is_empty() { text } else { format!(". {text}") }
}
