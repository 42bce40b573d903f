//! Joins the balanced parts of one voucher, such as a sale and its cost of goods.

use std::collections::HashSet;

use counterfoil_vocabulary::command::Transaction;

use crate::base::{Question, ranges};
use crate::interpret::books::journal::Entry;
use crate::interpret::books::legs::Imbalance;
use crate::map::books::{Field, Sheet, has_movements, keep_or_skip};
use crate::notation::vocabulary::{KIND_HEADINGS, folded};

/// Joins adjacent entries without ids that have the same number and date. Asks about the parts that appear twice.
pub fn join(sheet: &Sheet, entries: &mut Vec<Entry<'_>>) -> Option<Question> {
    let column = sheet.reading.joined?;
    let memo = sheet.description.or(sheet.columns.of(Field::Memo).next());
    let is_part = |entry: &Entry<'_>| {
        entry.id.is_empty()
            && (entry.ends_by_balance || has_movements(sheet))
            && entry.rows[0].cell(column).has_digit()
            && Imbalance::of(&entry.postings).0.is_empty()
    };
    let is_kind = |column: &usize| KIND_HEADINGS.contains(&folded(&sheet.header.cell(*column).text));
    let kinds: Vec<usize> = sheet.unread_columns().into_iter().filter(is_kind).collect();
    let mut seen = HashSet::new();
    let mut repeated = Vec::new();
    for Entry { day, postings, rows, .. } in entries.iter().filter(|it| is_part(it) && !it.postings.is_empty()) {
        let texts = [Some(column), memo].map(|it| it.map(|column| &rows[0].cell(column).text));
        if !seen.insert((day, postings, texts)) {
            repeated.extend(rows.iter().map(|row| row.line).filter(|line| !sheet.kept.contains(*line)));
        }
    }
    entries.dedup_by(|next, first| {
        let has_same_number = first.rows[0].cell(column).text == next.rows[0].cell(column).text
            && is_part(next)
            && (!first.joints.is_empty() || is_part(first));
        let has_same_memo =
            memo.is_none_or(|it| next.rows[0].cell(it).is_blank() || next.rows[0].cell(it) == first.rows[0].cell(it));
        let continues = first.day == next.day
            && !kinds.iter().any(|column| differ_in_kind(first, next, *column))
            && first.postings.len() + next.postings.len() <= Transaction::LEGS_MAX
            && (has_same_number || has_same_memo && is_unnumbered_rest(first, next, column));
        if continues {
            first.joints.push(first.postings.len());
            first.postings.append(&mut next.postings);
            first.rows.append(&mut next.rows);
        }
        continues
    });
    repeated.dedup();
    keep_or_skip(sheet, &ranges(&repeated), "also appear above, as they do if two exports overlap")
}

/// Returns whether `next` has no number, and follows a balanced entry that has its number only in its first row.
fn is_unnumbered_rest(first: &Entry<'_>, next: &Entry<'_>, column: usize) -> bool {
    matches!(first.rows[..], [start, second, ..] if start.cell(column).has_digit() && second.cell(column).is_blank())
        && next.ends_by_balance
        && next.rows.iter().all(|row| row.cell(column).is_blank())
        && [first, next].iter().all(|entry| Imbalance::of(&entry.postings).0.is_empty())
}

/// Returns whether two entries are different kinds of document, such as an invoice and a cheque with the same number.
fn differ_in_kind(first: &Entry<'_>, next: &Entry<'_>, column: usize) -> bool {
    let kind = |entry: &Entry<'_>| {
        let text = &entry.rows[0].cell(column).text;
        let is_shared = entry.rows.iter().map(|row| row.cell(column)).all(|it| it.is_blank() || it.text == *text);
        (is_shared && !text.is_empty()).then(|| text.clone())
    };
    kind(first).zip(kind(next)).is_some_and(|(one, other)| one != other)
}
