//! Stage 4: compares the result with the file's own totals and with earlier imports.

pub mod earlier;
pub mod journal;
pub mod movements;
pub mod parts;
pub mod reversals;
pub mod scope;
pub mod sums;
