//! Reads a table's Parquet files, for a rewind.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use parquet::errors::{ParquetError, Result};
use parquet::file::reader::{FileReader as _, SerializedFileReader};
use parquet::record::{Field, Row};

use super::encode::TableEncoder;
use crate::rows::{Rows, Value};
use crate::schema::{Table, Type};

/// Returns a file without the rows after `fork` and the names of `unnamed_accounts`, or `None` if it has neither. At
/// least one row must remain.
pub fn rewrite(table: Table, contents: Bytes, fork: u64, unnamed_accounts: &BTreeSet<u64>) -> Result<Option<Bytes>> {
    let reader = SerializedFileReader::new(contents)?;
    let mut encoder = TableEncoder::new(table);
    let mut has_changed = false;
    for index in 0..reader.num_row_groups() {
        let group = reader.get_row_group(index)?;
        let mut rows = Rows::new(table);
        for row in group.get_row_iter(None)? {
            let row = row?;
            let mut values = values(table, &row)?;
            if is_after(&values, fork) {
                has_changed = true;
            } else {
                has_changed |= clear_names(&mut values, unnamed_accounts);
                rows.push(values);
            }
        }
        encoder.append(&[rows])?;
    }
    match &encoder.finish()?[..] {
        [file] => Ok(has_changed.then(|| file.contents.clone())),
        _ => Err(ParquetError::General("its rows do not have one date".to_owned())),
    }
}

/// What a rewind must know about the rows of a file.
#[derive(Default)]
pub struct Summary {
    /// The account names in the rows after `after`.
    pub names: BTreeMap<u64, String>,
    /// The accounts that were created after `fork`.
    pub created: BTreeSet<u64>,
}

pub fn summarize(table: Table, contents: Bytes, after: u64, fork: u64) -> Result<Summary> {
    let mut summary = Summary::default();
    for row in SerializedFileReader::new(contents)?.get_row_iter(None)? {
        let row = row?;
        let values = values(table, &row)?;
        if let [_, _, _, Value::Text("account_created"), Value::AccountId(id), ..] = values[..]
            && is_after(&values, fork)
        {
            summary.created.insert(id);
        }
        for pair in values.windows(2) {
            if let [Value::AccountId(id), Value::Text(name)] = *pair
                && is_after(&values, after)
            {
                summary.names.entry(id).or_insert_with(|| name.to_owned());
            }
        }
    }
    Ok(summary)
}

fn is_after(values: &[Value<'_>], fork: u64) -> bool {
    matches!(values, [Value::Integer(sequence), ..] if sequence.cast_unsigned() > fork)
}

/// Returns whether the row had the name of one of the accounts.
fn clear_names(values: &mut [Value<'_>], accounts: &BTreeSet<u64>) -> bool {
    let mut has_changed = false;
    // The column after an account's number holds its name.
    for index in 1..values.len() {
        if matches!(values[index - 1], Value::AccountId(id) if accounts.contains(&id)) {
            has_changed |= std::mem::replace(&mut values[index], Value::Null) != Value::Null;
        }
    }
    has_changed
}

fn values(table: Table, row: &Row) -> Result<Vec<Value<'_>>> {
    let fields = table.columns().iter().zip(row.get_column_iter());
    let values: Option<Vec<_>> = fields.map(|(column, (_, field))| value(column.kind, field)).collect();
    values
        .filter(|_| row.len() == table.columns().len())
        .ok_or_else(|| ParquetError::General(format!("it does not have the columns of {}", table.name())))
}

fn value(kind: Type, field: &Field) -> Option<Value<'_>> {
    Some(match (kind, field) {
        (_, Field::Null) => Value::Null,
        (Type::Boolean, Field::Bool(it)) => Value::Boolean(*it),
        (Type::Integer, Field::Long(it)) => Value::Integer(*it),
        (Type::AccountId, Field::Decimal(it)) => Value::AccountId(u64::from_be_bytes(*it.data().last_chunk()?)),
        (Type::Decimal, Field::Decimal(it)) => Value::Decimal(i128::from_be_bytes(*it.data().last_chunk()?)),
        (Type::Text, Field::Str(it)) => Value::Text(it),
        (Type::Json, Field::Str(it)) => Value::Json(it),
        (Type::Timestamp, Field::TimestampMicros(it)) => Value::Timestamp(*it),
        (Type::Date, Field::Date(it)) => Value::Date(*it),
        _ => return None,
    })
}
