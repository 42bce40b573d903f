//! Rows of which only a portion is placed or available. A file's totals cover the whole rows, so this step follows
//! their check.

use crate::base::{LineRemarks, Question};
use crate::interpret::cells::Reader;
use crate::interpret::rows::Entry;
use crate::map::Field;
use crate::notation::{Decimal, format_finest};

/// Deducts the designators that are not placed, and gives blocked quantities entries of their own.
pub fn split(reader: &Reader<'_>, entries: &mut Vec<Entry<'_>>, remarks: &mut LineRemarks) -> Result<(), Question> {
    let mut blocked_entries = Vec::new();
    for entry in entries.iter_mut() {
        let (Some(fact), Some(quantity)) = (&mut entry.fact, entry.quantity) else { continue };
        let row = entry.row;
        if let Some(placed @ 1..) = reader.placed_designators(row).filter(|_| !reader.sheet.kept.contains(row.line)) {
            entry.quantity = Some(Decimal::whole(placed));
            remarks.add(row.line, "the designators that are not placed are deducted");
        }
        let invalid = |reason: &str| {
            let skip = reader.sheet.option("--skip-rows", &row.line.to_string());
            reader.columns.invalid(row, Field::BlockedQuantity, reason).answer(skip, "if this row does not count")
        };
        let blocked = reader.sum(row, Field::BlockedQuantity).ok_or_else(|| invalid("is not a plain number"))?;
        if blocked.is_zero() || fact.is_blocked {
            continue;
        }
        let rest = quantity.at_finest_scale() - blocked.at_finest_scale();
        if rest == 0 {
            fact.is_blocked = true;
            continue;
        }
        if !fact.lot.is_empty() {
            return Err(invalid("is a portion of a lot, but a quarantine applies to the whole lot"));
        }
        let rest = Decimal::read(&format_finest(rest)).map_err(|_| invalid("exceeds the row's quantity"))?;
        let mut portion = fact.clone();
        portion.counted = Some(blocked);
        portion.is_blocked = true;
        fact.counted = Some(rest);
        entry.quantity = Some(rest);
        blocked_entries.push(Entry { fact: Some(portion), quantity: Some(blocked), group: None, ..*entry });
    }
    entries.append(&mut blocked_entries);
    Ok(())
}
