//! General ledgers that name each account only in the heading of its section, as those of QuickBooks do.

use std::collections::HashSet;

use crate::base::{CELLS_MAX, COLUMNS_MAX, Question};
use crate::map::books::columns::{HEADER_ROWS_MAX, Mapping, assign};
use crate::map::books::headings::{ACCOUNT_FIELDS, Field, JOURNAL};
use crate::read::{Cell, Row, Table};

/// A longer name cannot be an account's. The limit bounds the memory that the copies use.
const NAME_BYTES_MAX: usize = 256;
/// `Rent - Other` holds the postings of `Rent` itself.
const OTHER: &str = " - Other";

/// A text in the margin, to the left of the postings.
struct Label<'a> {
    /// The column and the indentation.
    depth: (usize, u8),
    text: &'a str,
}

impl<'a> Label<'a> {
    fn of(row: &'a Row, margin: usize) -> Option<Self> {
        let (column, cell) = row.filled().next().filter(|it| it.0 < margin)?;
        Some(Self { depth: (column, cell.indent), text: &cell.text })
    }
}

/// Adds a column of accounts, if no dated row names one and each is in a section that ends with its total. Returns
/// whether it did. A table that is readable as it is keeps its columns, unless its accounts are in the margin.
pub fn name_accounts(table: &mut Table, mapping: &Mapping, is_readable: bool) -> bool {
    let header = table.rows.iter().take(HEADER_ROWS_MAX).enumerate().find_map(|(index, row)| {
        let fields = assign(row, &JOURNAL, mapping, &[]);
        let date = fields.iter().find(|it| it.0 == Field::Date && fields.len() > 1)?.1;
        Some((index, date, fields.iter().filter(|it| ACCOUNT_FIELDS.contains(&it.0)).map(|it| it.1).max()))
    });
    let Some((index, date, account)) = header else { return false };
    let (header, rows) = table.rows[index..].split_first_mut().expect("the header is a row");
    let first_column = |row: &Row| row.filled().next().expect("the row has a date").0;
    let dated = rows.iter().filter(|row| row.cell(date).has_digit());
    let margin = dated.map(first_column).min().unwrap_or(0).max(first_column(header));
    if account.map_or(is_readable, |column| column >= margin) {
        return false;
    }
    let column = rows.iter().map(|row| row.cells.len()).fold(header.cells.len(), usize::max);
    let fits = column < COLUMNS_MAX && column * rows.len() <= CELLS_MAX;
    let Some(accounts) = accounts(rows, margin, date).filter(|_| fits) else { return false };
    header.set(column, account.map_or_else(|| Cell::text("Account"), |it| header.cell(it).clone()));
    header.cells[..margin].fill(Cell::default());
    let labels = rows.iter().filter_map(|row| Label::of(row, margin));
    let parents: HashSet<String> = labels.filter_map(|it| it.text.strip_suffix(OTHER)).map(str::to_owned).collect();
    for (index, account) in accounts.iter().enumerate() {
        if is_sum(&rows[index..], margin, &parents) {
            rows[index].cells.truncate(margin);
        } else {
            rows[index].set(column, Cell::text(account));
        }
    }
    true
}

/// Returns whether the first row heads one of `parents`, whose own balance is in a subsection. It then shows only a sum.
fn is_sum(rows: &[Row], margin: usize, parents: &HashSet<String>) -> bool {
    let [heading, next, ..] = rows else { return false };
    let labels = Label::of(heading, margin).zip(Label::of(next, margin));
    labels.is_some_and(|(heading, next)| heading.depth < next.depth && parents.contains(heading.text))
}

/// Returns the question about the signed amounts of such a ledger, on which programs disagree.
pub fn sign_question() -> Question {
    Question::new("is a general ledger, whose amounts can be signed in two ways")
        .answer("--value '(sign)=debit'", "if every debit is positive")
        .answer("--value '(sign)=normal'", "if a positive amount increases an account of any type; all require a type")
        .or_assuming(["--value '(sign)=normal'".to_owned()])
}

/// Returns the account of each row that has a posting or an opening balance, and an empty name for the other rows.
fn accounts(rows: &[Row], margin: usize, date: usize) -> Option<Vec<String>> {
    let mut path: Vec<Label<'_>> = Vec::new();
    let mut accounts = Vec::with_capacity(rows.len());
    let mut has_postings = false;
    let mut is_closed = true;
    for row in rows {
        let has_figures = row.filled().nth(1).is_some();
        match Label::of(row, margin) {
            label if row.cell(date).has_digit() => {
                if is_closed || label.is_some() {
                    return None;
                }
                has_postings = true;
            }
            Some(label) if label.text.eq_ignore_ascii_case("total") => is_closed = true,
            Some(label)
                if label.text.starts_with("Total ")
                    && (has_figures || path.iter().any(|it| is_total_of(label.text, it.text))) =>
            {
                // Subaccounts can follow the total of their parent's own postings.
                path.truncate(path.iter().rposition(|heading| is_total_of(label.text, heading.text))? + 1);
                has_postings = false;
                is_closed = true;
            }
            Some(_) if has_postings => return None,
            Some(label) => {
                path.retain(|heading| heading.depth < label.depth);
                path.push(label);
                is_closed = false;
            }
            None => {}
        }
        let name = if !is_closed && has_figures { full_name(&path) } else { String::new() };
        accounts.push(Some(name).filter(|name| name.len() <= NAME_BYTES_MAX)?);
    }
    (!has_postings).then_some(accounts)
}

fn is_total_of(label: &str, heading: &str) -> bool {
    let label = label.trim_end_matches(" with sub-accounts");
    ["Total ", "Total for "]
        .iter()
        .filter_map(|start| label.strip_prefix(start))
        .any(|it| it.eq_ignore_ascii_case(heading))
}

/// Joins the headings.
fn full_name(path: &[Label<'_>]) -> String {
    let mut names: Vec<&str> = path.iter().map(|heading| heading.text).collect();
    names.dedup_by(|name, parent| name.strip_suffix(OTHER) == Some(parent));
    names.join(":")
}
