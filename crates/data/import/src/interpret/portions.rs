//! Rows of which only a portion is placed or available. A file's totals cover the whole rows, so this step follows
//! their check.

use crate::base::{LineRemarks, Question};
use crate::interpret::cells::Reader;
use crate::interpret::lists::PartRow;
use crate::interpret::problems::row_questions;
use crate::interpret::rows::Entry;
use crate::map::Field;
use crate::map::values::{BLOCKED_LOT, BLOCKED_LOT_ADVICE, BLOCKED_VALUE, BLOCKED_VALUE_ADVICE};
use crate::notation::{Decimal, format_finest};

/// Deducts the designators that are not placed, and gives blocked quantities entries of their own.
pub fn split(reader: &Reader<'_>, entries: &mut Vec<Entry<'_>>, remarks: &mut LineRemarks) -> Vec<Question> {
    let mut blocked_entries = Vec::new();
    let mut problems = Vec::new();
    for entry in entries.iter_mut().filter(|it| it.fact.is_some() && it.quantity.is_some()) {
        let row = entry.row;
        if let Some(placed @ 1..) = reader.placed_designators(row).filter(|_| !reader.sheet.kept.contains(row.line)) {
            entry.quantity = Some(Decimal::whole(placed));
            remarks.add(row.line, "the designators that are not placed are deducted");
        }
        match split_blocked(reader, entry) {
            Ok(blocked) => blocked_entries.extend(blocked),
            Err((field, reason)) => problems.push((row.line, reader.columns.invalid(row, field, reason))),
        }
    }
    entries.append(&mut blocked_entries);
    row_questions(&problems, &reader.sheet.scope)
}

/// Returns the entry for a row's blocked stock, if the row also has available stock.
fn split_blocked<'a>(reader: &Reader<'_>, entry: &mut Entry<'a>) -> Result<Option<Entry<'a>>, (Field, &'static str)> {
    let sum = |field| {
        reader.sum(entry.row, field).ok_or((field, "is negative or not a number: replace it with --value TEXT=NUMBER"))
    };
    let included = sum(Field::BlockedQuantity)?;
    let extra = sum(Field::BlockedExtra)?;
    let field = if extra.is_zero() { Field::BlockedQuantity } else { Field::BlockedExtra };
    let blocked = included.plus(extra).ok_or((field, "is too large"))?;
    let Some((fact, quantity)) = entry.fact.as_mut().zip(entry.quantity).filter(|_| !blocked.is_zero()) else {
        return Ok(None);
    };
    if !extra.is_zero() && reader.price_field(entry.row) == Field::LineTotal {
        match reader.sheet.settings.meaning(BLOCKED_VALUE) {
            Some("included") => {
                fact.price = reader.figure(entry.row, Field::LineTotal);
                fact.price_per = Some(quantity.plus(extra).ok_or((field, "is too large"))?);
            }
            Some("excluded") => {}
            _ => return Err((field, BLOCKED_VALUE_ADVICE)),
        }
    }
    let rest = quantity.at_finest_scale() - included.at_finest_scale();
    if rest == 0 || fact.is_blocked {
        fact.is_blocked = true;
        fact.counted = Some(quantity.plus(extra).ok_or((field, "is too large"))?);
        return Ok(None);
    }
    if !fact.lot.is_empty() && reader.sheet.settings.meaning(BLOCKED_LOT) != Some("split") {
        return Err((Field::Lot, BLOCKED_LOT_ADVICE));
    }
    let lot = if fact.lot.is_empty() { String::new() } else { format!("{}-HOLD", fact.lot) };
    let excess = (Field::BlockedQuantity, "exceeds the row's quantity. If it is additional, assign blocked-extra");
    fact.counted = Some(Decimal::read(&format_finest(rest)).map_err(|_| excess)?);
    entry.quantity = fact.counted;
    let portion = PartRow { counted: Some(blocked), is_blocked: true, lot, ..fact.clone() };
    Ok(Some(Entry { fact: Some(portion), quantity: Some(blocked), group: None, batch: None, ..*entry }))
}
