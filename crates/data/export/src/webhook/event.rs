//! Groups the rows of a batch into events, filters the events, and encodes them as payloads.

use std::ops::Range;

use chrono::{DateTime, NaiveDate, SecondsFormat};
use serde_json::{Map, Value as Json, json};

use crate::schema::{COMMON_COLUMNS, DECIMAL_SCALE, Table};
use crate::{Batch, Rows, Value};

/// The indexes of the common columns.
const LINE: usize = 1;
const TIME: usize = 2;
const EVENT: usize = 3;

/// Selects the events to deliver. An event must match every list that is not empty.
#[derive(Debug, Clone, Default)]
pub struct Filter {
    /// The exporter does not read earlier events.
    pub from_sequence: u64,
    /// Values of the `event` column.
    pub types: Vec<String>,
    /// Account numbers, and account names. A name also matches the accounts below it.
    pub accounts: Vec<String>,
}

impl Filter {
    pub(super) fn matches(&self, event: &Event<'_>) -> bool {
        (self.types.is_empty() || self.types.iter().any(|kind| event.common(EVENT) == Value::Text(kind)))
            && (self.accounts.is_empty() || event.rows().any(|(rows, row)| self.matches_row(rows, row)))
    }

    fn matches_row(&self, rows: &Rows, row: usize) -> bool {
        // The column after an account's number holds its name.
        rows.row(row).zip(rows.row(row).skip(1)).any(|pair| {
            let (Value::AccountId(id), name) = pair else { return false };
            self.accounts.iter().any(|account| match (account.parse::<u64>(), name) {
                (Ok(number), _) => number == id,
                (_, Value::Text(name)) => {
                    name.strip_prefix(account.as_str()).is_some_and(|rest| rest.is_empty() || rest.starts_with(':'))
                }
                _ => false,
            })
        })
    }
}

/// All rows that have one sequence. There is at least one.
pub(super) struct Event<'a> {
    pub(super) sequence: u64,
    batch: &'a Batch,
    ranges: [Range<usize>; Table::ALL.len()],
}

/// Returns the events of a batch in sequence order.
pub(super) fn events(batch: &Batch) -> impl Iterator<Item = Event<'_>> {
    let mut ranges = Table::ALL.map(|_| 0..0);
    std::iter::from_fn(move || {
        let sequence =
            *batch.tables.iter().zip(&ranges).filter_map(|(rows, range)| rows.sequences().get(range.end)).min()?;
        for (rows, range) in batch.tables.iter().zip(&mut ranges) {
            let count = rows.sequences()[range.end..].iter().take_while(|&&other| other == sequence).count();
            *range = range.end..range.end + count;
        }
        Some(Event { sequence: sequence.cast_unsigned(), batch, ranges: ranges.clone() })
    })
}

impl Event<'_> {
    fn rows(&self) -> impl Iterator<Item = (&Rows, usize)> {
        self.batch.tables.iter().zip(&self.ranges).flat_map(|(rows, range)| range.clone().map(move |row| (rows, row)))
    }

    /// Returns the value of a column that is equal in all rows.
    fn common(&self, column: usize) -> Value<'_> {
        self.rows().next().map_or(Value::Null, |(rows, row)| rows.value(row, column))
    }

    /// Returns the body of the request.
    pub(super) fn payload(&self) -> String {
        let cursor = &self.batch.cursor;
        let mut data = json!({
            // A receiver of an earlier version can read every event that has one of its tables.
            "schema_version": self.rows().next().map(|(rows, _)| rows.table().since()),
            "ledger_id": cursor.ledger_id_of(self.sequence),
            "timeline_id": cursor.timeline_id_of(self.sequence),
            "sequence": self.sequence,
        });
        for (rows, range) in self.batch.tables.iter().zip(&self.ranges).filter(|(_, range)| !range.is_empty()) {
            let columns = rows.table().columns();
            let object = |row| -> Map<_, _> {
                let indexes = [LINE].into_iter().chain(COMMON_COLUMNS..columns.len());
                indexes.map(|index| (columns[index].name.to_owned(), to_json(rows.value(row, index)))).collect()
            };
            data[rows.table().name()] = range.clone().map(object).collect();
        }
        json!({"type": to_json(self.common(EVENT)), "timestamp": to_json(self.common(TIME)), "data": data}).to_string()
    }
}

/// Converts a value. Account numbers and decimals are strings, because many JSON parsers round large numbers.
fn to_json(value: Value<'_>) -> Json {
    match value {
        Value::Null => Json::Null,
        Value::Boolean(it) => it.into(),
        Value::Integer(it) => it.into(),
        Value::AccountId(it) => it.to_string().into(),
        Value::Decimal(it) => {
            let (sign, magnitude, unit) = (if it < 0 { "-" } else { "" }, it.unsigned_abs(), 10u128.pow(DECIMAL_SCALE));
            let text = format!("{sign}{}.{:02$}", magnitude / unit, magnitude % unit, DECIMAL_SCALE as usize);
            text.trim_end_matches('0').trim_end_matches('.').into()
        }
        Value::Text(it) => it.into(),
        Value::Json(it) => serde_json::from_str(it).unwrap_or_else(|_| it.into()),
        Value::Timestamp(it) => {
            DateTime::from_timestamp_micros(it).map(|time| time.to_rfc3339_opts(SecondsFormat::Micros, true)).into()
        }
        Value::Date(it) => NaiveDate::from_epoch_days(it).map(|date| date.to_string()).into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::Type;

    #[test]
    fn decimals_are_exact_and_have_no_trailing_zeros() {
        for (value, text) in
            [(0, "0"), (-1, "-0.000000000001"), (100_000_000_000_000, "100"), (-12_500_000_000_000, "-12.5")]
        {
            assert_eq!(to_json(Value::Decimal(value)), text);
        }
    }

    #[test]
    fn the_schema_has_the_columns_that_events_rely_on() {
        for columns in Table::ALL.map(Table::columns) {
            assert_eq!([LINE, TIME, EVENT].map(|index| columns[index].name), ["line", "time", "event"]);
            for (index, column) in columns.iter().enumerate().filter(|(_, column)| column.kind == Type::AccountId) {
                assert_eq!(column.name.strip_suffix("_id"), Some(columns[index + 1].name));
            }
        }
    }
}
