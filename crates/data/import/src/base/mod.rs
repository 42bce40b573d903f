//! Errors, questions, reports and limits, which all stages use.

pub mod error;
pub mod ids;
pub mod limits;
pub mod question;
pub mod report;
pub mod round;

pub use error::{ImportError, after_completion, both, collect_all, unless_open};
pub use ids::{DERIVED, number, retry_id, unrestricted};
pub use limits::{
    BOOKS_BYTES_MAX, CELLS_MAX, COLUMNS_MAX, FILE_BYTES_MAX, ROWS_MAX, WorkbookLimits, too_large, too_many_cells,
};
pub use question::{Answer, Question};
pub use report::{
    ColumnReport, ControlTotal, LineRemarks, Report, TableReport, argument, counted, lines, list, listed, ranges,
};
pub use round::Round;
