//! Encodes and decodes the records of any table.
//!
//! A record consists of its format version and its fields, padded with zeros to the table's record length.

use crate::codec::{Decode, Encode, Reader, optional};
use crate::state::{RecordKey, RestoreError, Table};
use crate::table::Slot;

/// The format version of all records.
pub(crate) const RECORD_VERSION: u8 = 1;

pub fn put(record: Option<&impl Encode>, out: &mut Vec<u8>) {
    if let Some(record) = record {
        out.push(RECORD_VERSION);
        optional::put_last(record, out);
    }
}

pub fn restore_error(table: Table, slot: Slot, reason: impl Into<String>) -> RestoreError {
    RestoreError { key: RecordKey { table, slot }, reason: reason.into() }
}

pub fn read_into<T: Decode>(rows: &mut Vec<(Slot, T)>, key: RecordKey, bytes: &[u8]) -> Result<(), RestoreError> {
    let RecordKey { table, slot } = key;
    if bytes.len() != table.record_len() {
        return Err(restore_error(table, slot, format!("invalid record length: {} bytes", bytes.len())));
    }
    let is_zero = |bytes: &[u8]| bytes.iter().fold(0, |bits, byte| bits | byte) == 0;
    if bytes[0] == 0 && is_zero(bytes) {
        return Ok(());
    }
    let (version, rest) = (bytes[0], &bytes[1..]);
    if version != RECORD_VERSION {
        return Err(restore_error(table, slot, format!("unknown format version {version}")));
    }
    let mut input = Reader::new(rest);
    let record = optional::take_last(&mut input).map_err(|error| restore_error(table, slot, error.to_string()))?;
    if !is_zero(input.remaining()) {
        return Err(restore_error(table, slot, "nonzero bytes after the end of the record"));
    }
    rows.push((slot, record));
    Ok(())
}

/// Sorts the rows by slot, and fails if a slot appears twice.
pub fn in_order<T>(table: Table, mut rows: Vec<(Slot, T)>) -> Result<Vec<(Slot, T)>, RestoreError> {
    // Sorting only the keys lets all tables share one compiled sort.
    if !rows.is_sorted_by_key(|(slot, _)| *slot) {
        rows.sort_by_cached_key(|(slot, _)| *slot);
    }
    match rows.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        Some(pair) => Err(restore_error(table, pair[0].0, "duplicate record")),
        None => Ok(rows),
    }
}

/// Sorts the rows by slot, and fails on a duplicate or a gap.
pub fn dense<T>(table: Table, rows: Vec<(Slot, T)>) -> Result<Vec<(Slot, T)>, RestoreError> {
    let rows = in_order(table, rows)?;
    (0..).zip(&rows).try_for_each(|(expected, (slot, _))| check_no_gap(table, expected, *slot))?;
    Ok(rows)
}

pub(crate) fn check_no_gap(table: Table, expected: Slot, slot: Slot) -> Result<(), RestoreError> {
    if slot == expected { Ok(()) } else { Err(restore_error(table, expected, "record is missing")) }
}

/// Decodes a value that was stored in pieces.
pub fn read_value<V: Decode>(bytes: &[u8]) -> Result<V, String> {
    V::from_bytes(bytes).map_err(|error| error.to_string())
}

/// Returns the keys of the records in these slots.
pub fn keys_in(table: Table, slots: impl Iterator<Item = Slot>) -> impl Iterator<Item = RecordKey> {
    slots.map(move |slot| RecordKey { table, slot })
}
