//! The rows of one table, stored by column so that adding a row allocates nothing.

use crate::schema::{Table, Type};

/// One value of a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Value<'a> {
    /// No value.
    Null,
    /// A [`Type::Boolean`].
    Boolean(bool),
    /// A [`Type::Integer`].
    Integer(i64),
    /// A [`Type::AccountId`].
    AccountId(u64),
    /// A [`Type::Decimal`], multiplied by 10^[`DECIMAL_SCALE`](crate::schema::DECIMAL_SCALE).
    Decimal(i128),
    /// A [`Type::Text`].
    Text(&'a str),
    /// A [`Type::Json`], encoded.
    Json(&'a str),
    /// A [`Type::Timestamp`]: microseconds since the Unix epoch.
    Timestamp(i64),
    /// A [`Type::Date`]: days since the Unix epoch.
    Date(i32),
}

/// The values of one column. Only the fields that its type needs are used.
#[derive(Debug, Clone, Default)]
struct Values {
    is_present: Vec<bool>,
    /// One entry for each row: the value or, for text, the offset of its end.
    words: Vec<i64>,
    /// One entry for each row of a decimal column.
    decimals: Vec<i128>,
    text: String,
}

/// The rows of one table, in order of their primary key.
#[derive(Debug, Clone)]
pub struct Rows {
    table: Table,
    columns: Vec<Values>,
}

impl Rows {
    /// Creates a table without rows.
    #[must_use]
    pub fn new(table: Table) -> Self {
        Self { table, columns: vec![Values::default(); table.columns().len()] }
    }

    /// Returns the table.
    #[must_use]
    pub const fn table(&self) -> Table {
        self.table
    }

    /// Returns the number of rows.
    #[must_use]
    pub fn len(&self) -> usize {
        self.columns[0].words.len()
    }

    /// Returns whether there are no rows.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the approximate memory that the rows use, in bytes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.columns
            .iter()
            .map(|it| it.is_present.len() + 8 * it.words.len() + 16 * it.decimals.len() + it.text.len())
            .sum()
    }

    /// Returns the `sequence` column, which never decreases.
    #[must_use]
    pub fn sequences(&self) -> &[i64] {
        &self.columns[0].words
    }

    /// Returns the `time` column, which never decreases.
    #[must_use]
    pub fn times(&self) -> &[i64] {
        &self.columns[2].words
    }

    /// Returns one value.
    #[must_use]
    pub fn value(&self, row: usize, column: usize) -> Value<'_> {
        let values = &self.columns[column];
        if !values.is_present[row] {
            return Value::Null;
        }
        let text = || {
            let start = row.checked_sub(1).map_or(0, |previous| values.words[previous]);
            &values.text[start as usize..values.words[row] as usize]
        };
        match self.table.columns()[column].kind {
            Type::Boolean => Value::Boolean(values.words[row] != 0),
            Type::Integer => Value::Integer(values.words[row]),
            Type::AccountId => Value::AccountId(values.words[row].cast_unsigned()),
            Type::Decimal => Value::Decimal(values.decimals[row]),
            Type::Text => Value::Text(text()),
            Type::Json => Value::Json(text()),
            Type::Timestamp => Value::Timestamp(values.words[row]),
            Type::Date => Value::Date(values.words[row] as i32),
        }
    }

    /// Returns the values of one row, in the order of [`Table::columns`].
    pub fn row(&self, row: usize) -> impl ExactSizeIterator<Item = Value<'_>> {
        (0..self.columns.len()).map(move |column| self.value(row, column))
    }

    /// Appends a row, whose values must have the types of the table's columns. Omitted trailing values are null.
    pub fn push<'a>(&mut self, row: impl IntoIterator<Item = Value<'a>>) {
        let mut row = row.into_iter();
        for (values, column) in self.columns.iter_mut().zip(self.table.columns()) {
            let value = row.next().unwrap_or(Value::Null);
            let (kind, word, decimal) = match value {
                Value::Null => (column.kind, values.text.len() as i64, 0),
                Value::Boolean(it) => (Type::Boolean, it.into(), 0),
                Value::Integer(it) => (Type::Integer, it, 0),
                Value::AccountId(it) => (Type::AccountId, it.cast_signed(), 0),
                Value::Decimal(it) => (Type::Decimal, 0, it),
                Value::Text(it) | Value::Json(it) => {
                    values.text.push_str(it);
                    (if matches!(value, Value::Text(_)) { Type::Text } else { Type::Json }, values.text.len() as i64, 0)
                }
                Value::Timestamp(it) => (Type::Timestamp, it, 0),
                Value::Date(it) => (Type::Date, it.into(), 0),
            };
            let is_present = !matches!(value, Value::Null);
            debug_assert!(kind == column.kind && (is_present || column.nullable), "{value:?} in {}", column.name);
            values.is_present.push(is_present);
            match kind {
                Type::Decimal => values.decimals.push(decimal),
                _ => values.words.push(word),
            }
        }
        debug_assert!(row.next().is_none(), "too many values for {}", self.table.name());
    }
}
