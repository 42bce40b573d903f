//! Checks the total rows of a column, in parts lists and in journals.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::{Question, listed, ranges};
use crate::interpret::is_text;
use crate::notation::vocabulary::{GRAND_TOTALS, folded};
use crate::read::Row;

/// The number of selections of rows that a total may cover. The first is the imported rows, the second all rows.
const SELECTIONS: usize = 4;

/// What a row contributes to a column.
pub enum Term {
    /// A value, and whether each selection includes it.
    Value(i128, [bool; SELECTIONS]),
    Total(i128),
    Heading,
}

/// The running sums of a column.
#[derive(Default)]
pub struct ColumnSums<'a> {
    pub sums: [i128; SELECTIONS],
    /// The rounding error that the sums can have.
    pub tolerance: i128,
    /// The totals that match no sum, each with the sum of the imported rows above it.
    pub unexplained: Vec<(&'a Row, i128, i128)>,
}

impl<'a> ColumnSums<'a> {
    /// Adds up a column whose values each have an error of at most `rounding`. A total covers the rows since the start,
    /// a heading or another total. A grand total covers all rows.
    pub fn of(terms: &[(&'a Row, Term)], rounding: i128) -> Self {
        let grand_total = grand_total(terms);
        let mut column = Self::default();
        let mut starts: [BTreeSet<i128>; SELECTIONS] = Default::default();
        for (row, term) in terms {
            if let Term::Value(value, selections) = term {
                for (sum, _) in column.sums.iter_mut().zip(selections).filter(|it| *it.1) {
                    *sum = sum.saturating_add(*value);
                }
                column.tolerance += rounding;
                continue;
            }
            if let Term::Total(total) = term {
                let is_explained = column.sums.iter().zip(&starts).any(|(sum, starts)| {
                    let start = sum.saturating_sub(*total);
                    let near = start.saturating_sub(column.tolerance)..=start.saturating_add(column.tolerance);
                    near.contains(&0) || grand_total != Some(row.line) && starts.range(near).next().is_some()
                });
                column.unexplained.extend((!is_explained).then_some((*row, *total, column.sums[0])));
            }
            for (starts, sum) in starts.iter_mut().zip(column.sums) {
                starts.insert(sum);
            }
        }
        column
    }
}

/// Returns the line of the last total, if its label names no section and no other total has the same label.
fn grand_total(terms: &[(&Row, Term)]) -> Option<usize> {
    let label = |row: &Row| folded(&row.cells.iter().filter(|it| is_text(it)).map(|it| &*it.text).collect::<String>());
    let mut totals = terms.iter().filter(|it| matches!(it.1, Term::Total(_))).map(|it| it.0);
    let last = totals.next_back()?;
    let own = label(last);
    // A total that the user skipped is a value, but still shows that the label is used for sections.
    let mut others = terms
        .iter()
        .filter(|it| !matches!(it.1, Term::Heading | Term::Value(_, [true, ..])) && it.0.line != last.line)
        .map(|it| it.0);
    (GRAND_TOTALS.contains(&own) && others.all(|row| label(row) != own)).then_some(last.line)
}

/// Returns the question about the totals that differ, given by line. `skip` builds the option that skips lines.
pub fn wrong_totals(reasons: &BTreeMap<usize, String>, skip: impl Fn(&str) -> String) -> Option<Question> {
    let lines = ranges(&reasons.keys().copied().collect::<Vec<_>>());
    let question = Question::new(listed(reasons.values(), "; ") + ". Check for a missing or changed row");
    (!lines.is_empty()).then(|| question.answer(skip(&lines), "only if the rows are complete and correct"))
}
