//! How the parts report a violated invariant.

use crate::state::{RecordKey, Table};
use crate::table::Slot;

/// A violated invariant. The ledger could not have produced such a state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrokenInvariant {
    /// The record that violates the invariant.
    pub key: RecordKey,
    /// A description of the violation.
    pub reason: String,
}

impl std::fmt::Display for BrokenInvariant {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:?} record {}: {}", self.key.table, self.key.slot, self.reason)
    }
}

impl std::error::Error for BrokenInvariant {}

pub fn broken(table: Table, slot: Slot, reason: impl Into<String>) -> BrokenInvariant {
    BrokenInvariant { key: RecordKey { table, slot }, reason: reason.into() }
}

/// Returns early with a violation if the condition does not hold.
macro_rules! ensure {
    ($condition:expr, $table:ident, $slot:expr, $($reason:tt)+) => {
        if !$condition {
            return Err($crate::base::broken($crate::state::Table::$table, $slot, format!($($reason)+)));
        }
    };
}
pub(crate) use ensure;
