//! Limits on the size of input files.

/// The largest file that is read.
pub const FILE_BYTES_MAX: u64 = 64 << 20;
/// The most rows, as many as a worksheet has.
pub const ROWS_MAX: usize = 1 << 20;
/// The most columns, as many as a worksheet has.
pub const COLUMNS_MAX: usize = 1 << 14;
/// The most cells, of one worksheet or text.
pub const CELLS_MAX: usize = 20_000_000;
