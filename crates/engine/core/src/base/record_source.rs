//! Stored records, which a restore reads table by table, so that it never holds a second copy of a large table.

use super::rows::{read_into, restore_error};
use crate::codec::Decode;
use crate::state::{RecordKey, RestoreError, Table};
use crate::table::Slot;

/// The number of records that are decoded together, so that their index buckets can be prefetched.
const BATCH_RECORDS: usize = 32;

/// The records of a state.
pub trait RecordSource {
    /// Returns roughly the number of a table's records.
    fn count(&self, table: Table) -> usize;

    /// Passes a table's records to `visit`, in slot order. Each table is read once, so the source may free its records.
    ///
    /// # Errors
    /// Returns the first error from `visit`.
    fn drain(&mut self, table: Table, visit: &mut Visitor<'_>) -> Result<(), RestoreError>;
}

/// A function that receives stored records.
pub type Visitor<'a> = dyn FnMut(RecordKey, &[u8]) -> Result<(), RestoreError> + 'a;

/// Records in key order.
pub(crate) struct SortedRecords<'a>(Vec<(RecordKey, &'a [u8])>);

impl<'a> SortedRecords<'a> {
    pub fn new(mut records: Vec<(RecordKey, &'a [u8])>) -> Self {
        records.sort_by_key(|(key, _)| *key);
        Self(records)
    }

    fn of(&self, table: Table) -> &[(RecordKey, &'a [u8])] {
        let records = &self.0[self.0.partition_point(|(key, _)| key.table < table)..];
        &records[..records.partition_point(|(key, _)| key.table == table)]
    }
}

impl RecordSource for SortedRecords<'_> {
    fn count(&self, table: Table) -> usize {
        self.of(table).len()
    }

    fn drain(&mut self, table: Table, visit: &mut Visitor<'_>) -> Result<(), RestoreError> {
        self.of(table).iter().try_for_each(|(key, bytes)| visit(*key, bytes))
    }
}

/// Decodes a table in small batches. Fails if a slot appears twice.
pub(crate) fn for_each_batch<T: Decode>(
    source: &mut dyn RecordSource,
    table: Table,
    mut restore: impl FnMut(Vec<(Slot, T)>) -> Result<(), RestoreError>,
) -> Result<(), RestoreError> {
    let mut rows = Vec::new();
    let mut previous = None;
    source.drain(table, &mut |key, bytes| {
        if previous.replace(key.slot) >= Some(key.slot) {
            return Err(restore_error(table, key.slot, "duplicate record"));
        }
        if rows.len() == BATCH_RECORDS {
            restore(std::mem::replace(&mut rows, Vec::with_capacity(BATCH_RECORDS)))?;
        }
        read_into(&mut rows, key, bytes)
    })?;
    restore(rows)
}
