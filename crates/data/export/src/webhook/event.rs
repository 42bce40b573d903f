//! Groups the rows of a batch into events, filters the events, and encodes them as payloads.

use std::ops::Range;

use chrono::{DateTime, NaiveDate, SecondsFormat};
use serde_json::{Map, Value as Json, json};

use crate::schema::{COMMON_COLUMNS, DECIMAL_SCALE, Table, Type};
use crate::{Batch, Rows, Value};

/// The indexes of the common columns.
const LINE: usize = 1;
const TIME: usize = 2;
const EVENT: usize = 3;

/// The prefixes of the columns of `trades` that describe one side.
const TRADE_SIDES: [&str; 2] = ["buy", "sell"];

/// Selects the events to deliver. An event must match every list that is not empty.
#[derive(Debug, Clone, Default)]
pub struct Filter {
    /// The exporter does not read earlier events.
    pub from_sequence: u64,
    /// Values of the `event` column.
    pub types: Vec<String>,
    /// Account numbers, and account names. A name also matches the accounts below it. Payloads omit the rows that
    /// concern only other accounts, and the other side of a trade.
    pub accounts: Vec<String>,
}

impl Filter {
    pub(super) fn matches(&self, event: &Event<'_>) -> bool {
        (self.types.is_empty() || self.types.iter().any(|kind| event.common(EVENT) == Value::Text(kind)))
            && (self.accounts.is_empty() || event.rows().any(|(rows, row)| self.matches_row(rows, row)))
    }

    fn matches_row(&self, rows: &Rows, row: usize) -> bool {
        account_columns(rows.table()).any(|column| self.matches_account(rows, row, column))
    }

    /// Returns whether the account in a column is selected. The next column holds its name.
    fn matches_account(&self, rows: &Rows, row: usize, column: usize) -> bool {
        let Value::AccountId(id) = rows.value(row, column) else { return false };
        self.accounts.iter().any(|account| match (account.parse::<u64>(), rows.value(row, column + 1)) {
            (Ok(number), _) => number == id,
            (_, Value::Text(name)) => {
                name.strip_prefix(account.as_str()).is_some_and(|rest| rest.is_empty() || rest.starts_with(':'))
            }
            _ => false,
        })
    }

    fn shows_row(&self, rows: &Rows, row: usize) -> bool {
        self.accounts.is_empty() || account_columns(rows.table()).next().is_none() || self.matches_row(rows, row)
    }

    /// Returns a value, or null if it belongs to the other side of a trade. Markets are anonymous.
    fn redacted<'a>(&self, rows: &'a Rows, row: usize, column: usize) -> Value<'a> {
        let columns = rows.table().columns();
        let is_of = |side: &str, index: usize| columns[index].name.starts_with(side);
        let is_hidden = |side: &str| {
            is_of(side, column)
                && !account_columns(Table::Trades).any(|it| is_of(side, it) && self.matches_account(rows, row, it))
        };
        if rows.table() == Table::Trades && !self.accounts.is_empty() && TRADE_SIDES.into_iter().any(is_hidden) {
            return Value::Null;
        }
        rows.value(row, column)
    }
}

/// Returns the indexes of the columns that hold an account's number.
fn account_columns(table: Table) -> impl Iterator<Item = usize> {
    table.columns().iter().enumerate().filter(|(_, column)| column.kind == Type::AccountId).map(|(index, _)| index)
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
    pub(super) fn payload(&self, filter: &Filter) -> String {
        let cursor = &self.batch.cursor;
        let mut data = json!({
            // A receiver of an earlier version can read every event that has one of its tables.
            "schema_version": self.rows().next().map(|(rows, _)| rows.table().since()),
            "ledger_id": cursor.ledger_id_of(self.sequence),
            "timeline_id": cursor.timeline_id_of(self.sequence),
            "sequence": self.sequence,
        });
        for (rows, range) in self.batch.tables.iter().zip(&self.ranges) {
            let columns = rows.table().columns();
            let object = |row| -> Map<_, _> {
                let indexes = [LINE].into_iter().chain(COMMON_COLUMNS..columns.len());
                indexes
                    .map(|index| (columns[index].name.to_owned(), to_json(filter.redacted(rows, row, index))))
                    .collect()
            };
            let shown: Vec<_> = range.clone().filter(|row| filter.shows_row(rows, *row)).map(object).collect();
            if !shown.is_empty() {
                data[rows.table().name()] = shown.into();
            }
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
