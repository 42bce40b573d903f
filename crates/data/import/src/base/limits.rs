//! Limits on the size of input files.

use crate::base::question::Question;

/// The maximum size of a parts file.
pub const FILE_BYTES_MAX: u64 = 64 << 20;
/// The maximum size of a file of books, which allows for long rows up to [`ROWS_MAX`].
pub const BOOKS_BYTES_MAX: u64 = 256 << 20;
/// The maximum number of rows, the same as in an Excel worksheet.
pub const ROWS_MAX: usize = 1 << 20;
/// The maximum number of columns, the same as in an Excel worksheet.
pub const COLUMNS_MAX: usize = 1 << 14;
/// The maximum number of cells in one file.
pub const CELLS_MAX: usize = 20_000_000;

/// The limits on what a workbook expands to, over all its worksheets.
#[derive(Debug, Clone, Copy)]
pub struct WorkbookLimits {
    /// The maximum size of the unpacked archive, and of the text in all cells.
    pub bytes: u64,
    pub cells: usize,
    /// Whether XLS and ODS are accepted. Their reader allocates a worksheet's whole range before it can be checked.
    pub allows_ranges: bool,
}

impl WorkbookLimits {
    /// The limits for a file that the user's own process reads.
    pub const LOCAL: Self = Self { bytes: 1 << 30, cells: CELLS_MAX, allows_ranges: true };
    /// The limits for an upload, which a node reads.
    pub const UPLOAD: Self = Self { bytes: 32 << 20, cells: 1_000_000, allows_ranges: false };
}

pub fn too_large(bytes_max: u64) -> Question {
    format!("is larger than {} MB", bytes_max >> 20).into()
}

pub fn too_many_cells() -> Question {
    format!("has more than {ROWS_MAX} rows, {COLUMNS_MAX} columns or {CELLS_MAX} cells").into()
}
