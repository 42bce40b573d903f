//! Encodes the rows of one table as Parquet files in memory, with one file for each UTC date.

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use parquet::basic::{Compression, LogicalType, Repetition, TimeUnit, Type as Physical, ZstdLevel};
use parquet::data_type::{BoolType, ByteArray, ByteArrayType, DataType, FixedLenByteArrayType, Int32Type, Int64Type};
use parquet::errors::Result;
use parquet::file::metadata::KeyValue;
use parquet::file::properties::{EnabledStatistics, WriterProperties};
use parquet::file::writer::{SerializedColumnWriter, SerializedFileWriter};
use parquet::schema::types::Type as Field;

use crate::rows::{Rows, Value};
use crate::schema::{ACCOUNT_ID_PRECISION, Column, DECIMAL_PRECISION, DECIMAL_SCALE, Table, Type};

/// The key of the schema version in a file's metadata.
pub const VERSION_KEY: &str = "counterfoil.schema_version";

const MICROSECONDS_PER_DAY: i64 = 86_400_000_000;

/// The sizes in bytes of a decimal and of an account id. Each is the smallest size that holds the type's precision,
/// which is also what Spark and Trino write.
const DECIMAL_BYTES: usize = 16;
const ACCOUNT_ID_BYTES: usize = 9;

/// Some consecutive rows of a batch.
type Run<'a> = (&'a Rows, Range<usize>);

/// A complete file.
#[derive(Debug)]
pub struct File {
    /// The path below the destination.
    pub name: String,
    pub contents: Bytes,
}

struct OpenFile {
    name: String,
    day: i64,
    writer: SerializedFileWriter<Vec<u8>>,
}

/// The uncommitted files of one table.
pub struct TableEncoder {
    table: Table,
    open: Option<OpenFile>,
    /// The files of earlier dates.
    complete: Vec<File>,
}

impl TableEncoder {
    pub const fn new(table: Table) -> Self {
        Self { table, open: None, complete: Vec::new() }
    }

    /// Returns the size of the open file.
    pub fn bytes(&self) -> usize {
        self.open.as_ref().map_or(0, |file| file.writer.bytes_written())
    }

    /// Returns whether the rows span more than one date.
    pub fn has_complete_files(&self) -> bool {
        !self.complete.is_empty()
    }

    /// Adds one row group for each date of the rows.
    pub fn append(&mut self, batches: &[Rows]) -> Result<()> {
        let day = |time: &i64| time / MICROSECONDS_PER_DAY;
        let mut runs: Vec<Run<'_>> = Vec::new();
        for rows in batches {
            let mut start = 0;
            for times in rows.times().chunk_by(|one, next| day(one) == day(next)) {
                runs.push((rows, start..start + times.len()));
                start += times.len();
            }
        }
        let day_of = |(rows, range): &Run<'_>| day(&rows.times()[range.start]);
        for runs in runs.chunk_by(|one, next| day_of(one) == day_of(next)) {
            let (day, (rows, range)) = (day_of(&runs[0]), &runs[0]);
            if self.open.as_ref().is_some_and(|file| file.day != day) {
                self.close_file()?;
            }
            let file = match &mut self.open {
                Some(file) => file,
                open => open.insert(open_file(self.table, day, rows.sequences()[range.start])?),
            };
            let mut group = file.writer.next_row_group()?;
            for (index, column) in self.table.columns().iter().enumerate() {
                let Some(mut writer) = group.next_column()? else { break };
                for (rows, range) in runs {
                    write_values(&mut writer, column, range.clone().map(|row| rows.value(row, index)))?;
                }
                writer.close()?;
            }
            group.close()?;
        }
        Ok(())
    }

    /// Completes the open file, and returns all files.
    pub fn finish(&mut self) -> Result<Vec<File>> {
        self.close_file()?;
        Ok(std::mem::take(&mut self.complete))
    }

    fn close_file(&mut self) -> Result<()> {
        if let Some(OpenFile { name, writer, .. }) = self.open.take() {
            self.complete.push(File { name, contents: writer.into_inner()?.into() });
        }
        Ok(())
    }
}

fn open_file(table: Table, day: i64, first_sequence: i64) -> Result<OpenFile> {
    let fields = table.columns().iter().map(|column| field(column).map(Arc::new)).collect::<Result<_>>()?;
    let schema = Field::group_type_builder(table.name()).with_fields(fields).build()?;
    let version = KeyValue::new(VERSION_KEY.to_owned(), table.since().to_string());
    let mut properties = WriterProperties::builder()
        .set_compression(Compression::ZSTD(ZstdLevel::default()))
        .set_statistics_enabled(EnabledStatistics::Chunk)
        .set_key_value_metadata(Some(vec![version]))
        .set_dictionary_enabled(false);
    // A dictionary costs a hash lookup for each value, which pays off only for text that repeats.
    for column in table.columns().iter().filter(|column| column.kind == Type::Text && !column.name.ends_with("_id")) {
        properties = properties.set_column_dictionary_enabled(column.name.into(), true);
    }
    let writer = SerializedFileWriter::new(Vec::new(), Arc::new(schema), Arc::new(properties.build()))?;
    let date = counterfoil_client::dates::format(day as i32);
    Ok(OpenFile { name: format!("{}/date={date}/{first_sequence:020}.parquet", table.name()), day, writer })
}

fn field(column: &Column) -> Result<Field> {
    let plain = |physical, logical| Field::primitive_type_builder(column.name, physical).with_logical_type(logical);
    let decimal = |bytes: usize, precision: u32, scale: u32| {
        let (precision, scale) = (precision.cast_signed(), scale.cast_signed());
        let field = plain(Physical::FIXED_LEN_BYTE_ARRAY, Some(LogicalType::decimal(scale, precision)));
        field.with_length(bytes as i32).with_precision(precision).with_scale(scale)
    };
    let field = match column.kind {
        Type::Boolean => plain(Physical::BOOLEAN, None),
        Type::Integer => plain(Physical::INT64, None),
        Type::AccountId => decimal(ACCOUNT_ID_BYTES, ACCOUNT_ID_PRECISION, 0),
        Type::Decimal => decimal(DECIMAL_BYTES, DECIMAL_PRECISION, DECIMAL_SCALE),
        Type::Text | Type::Json => plain(Physical::BYTE_ARRAY, Some(LogicalType::String)),
        Type::Timestamp => plain(Physical::INT64, Some(LogicalType::timestamp(true, TimeUnit::MICROS))),
        Type::Date => plain(Physical::INT32, Some(LogicalType::Date)),
    };
    field.with_repetition(if column.nullable { Repetition::OPTIONAL } else { Repetition::REQUIRED }).build()
}

fn write_values<'a>(
    writer: &mut SerializedColumnWriter<'_>,
    column: &Column,
    values: impl ExactSizeIterator<Item = Value<'a>>,
) -> Result<()> {
    // Byte arrays are slices of one buffer, and `integers` holds their ends.
    let (mut levels, mut integers, mut buffer) =
        (Vec::with_capacity(values.len()), Vec::with_capacity(values.len()), Vec::new());
    for value in values {
        levels.push(i16::from(!matches!(value, Value::Null)));
        let mut append = |bytes: &[u8]| {
            buffer.extend_from_slice(bytes);
            buffer.len() as i64
        };
        integers.push(match value {
            Value::Null => continue,
            Value::Boolean(it) => it.into(),
            Value::Integer(it) | Value::Timestamp(it) => it,
            Value::Date(it) => it.into(),
            Value::AccountId(it) => append(&i128::from(it).to_be_bytes()[DECIMAL_BYTES - ACCOUNT_ID_BYTES..]),
            Value::Decimal(it) => append(&it.to_be_bytes()),
            Value::Text(it) | Value::Json(it) => append(it.as_bytes()),
        });
    }
    let (buffer, mut start) = (Bytes::from(buffer), 0);
    let mut slice = |end: i64| ByteArray::from(buffer.slice(std::mem::replace(&mut start, end as usize)..end as usize));
    let levels = column.nullable.then_some(&levels[..]);
    match column.kind {
        Type::Boolean => write::<BoolType>(writer, integers, levels, |it| it != 0),
        Type::Integer | Type::Timestamp => write::<Int64Type>(writer, integers, levels, |it| it),
        Type::Date => write::<Int32Type>(writer, integers, levels, |it| it as i32),
        Type::AccountId | Type::Decimal => {
            write::<FixedLenByteArrayType>(writer, integers, levels, |end| slice(end).into())
        }
        Type::Text | Type::Json => write::<ByteArrayType>(writer, integers, levels, slice),
    }
}

fn write<T: DataType>(
    writer: &mut SerializedColumnWriter<'_>,
    integers: Vec<i64>,
    levels: Option<&[i16]>,
    value: impl FnMut(i64) -> T::T,
) -> Result<()> {
    let values: Vec<T::T> = integers.into_iter().map(value).collect();
    writer.typed::<T>().write_batch(&values, levels, None).map(drop)
}
