//! Import errors. Messages give the location, the cause and, where possible, the fix.

use std::path::PathBuf;

use counterfoil_client::ClientError;
use counterfoil_client::api::Rejection;

use crate::base::limits::{CELLS_MAX, COLUMNS_MAX, ROWS_MAX};
use crate::base::question::{Question, message};

/// The reason why an import failed.
#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    /// A request to the cluster failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// A file cannot be read or written.
    #[error("{path}: {source}")]
    Io {
        /// The file.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// The contents of a file are invalid.
    #[error("{path}: {source}")]
    File {
        /// The file.
        path: PathBuf,
        /// The cause.
        source: FileError,
    },
    /// The files leave questions open. Nothing was sent.
    #[error("{}", message(.0))]
    Questions(Vec<Question>),
    /// An option is invalid, or is required for these files.
    #[error("{option}: {reason}")]
    InvalidOption {
        /// The option's name on the command line, such as `--plant`.
        option: &'static str,
        /// The cause.
        reason: String,
    },
    /// The files conflict with the ledger or exceed its limits. Nothing was sent.
    #[error("{0}")]
    Invalid(String),
    /// The ledger rejected a command, or would reject it.
    #[error("{message}")]
    Rejected {
        /// The rejection.
        rejection: Rejection,
        /// A description of the command, the rejection's name and the progress so far.
        message: String,
    },
    /// A request failed while commands were being sent. The message reports the progress so far.
    #[error("{0}")]
    Interrupted(String),
}

/// A problem with a file's contents. Line numbers start at 1.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FileError {
    /// The file exceeds the size limit.
    #[error("is larger than {} MB", bytes_max >> 20)]
    TooLarge {
        /// The limit.
        bytes_max: u64,
    },
    /// The file has too many rows, columns or cells.
    #[error("has more than {ROWS_MAX} rows, {COLUMNS_MAX} columns or {CELLS_MAX} cells")]
    TooManyCells,
    /// The file uses a legacy code page that cannot be determined.
    #[error("is not UTF-8 and could be {0}: save it as UTF-8, or specify --encoding")]
    Encoding(String),
    /// The file is not a workbook, and is not valid text in its encoding.
    #[error("is neither a workbook nor valid text in its encoding: check --encoding, or save it as UTF-8 CSV or XLSX")]
    NotText,
    /// The workbook cannot be parsed.
    #[error("cannot be read as a workbook: {0}")]
    Workbook(String),
    /// Several worksheets contain a parts table.
    #[error("has parts on several worksheets ({0}): choose one with --sheet")]
    Sheets(String),
    /// The requested worksheet does not exist.
    #[error("has no worksheet {wanted:?}; its worksheets are {known}")]
    NoSuchSheet {
        /// The requested name.
        wanted: String,
        /// The names of the existing worksheets.
        known: String,
    },
    /// The rest of the file cannot be read until this question is answered.
    #[error("{0}")]
    Question(Question),
    /// The file has no rows.
    #[error("is empty")]
    Empty,
    /// A quote is never closed, or is closed in the middle of a field.
    #[error("line {line}: unclosed or misplaced quote")]
    Quote {
        /// The line on which the row begins.
        line: usize,
    },
    /// A row has more fields than the header.
    #[error("line {line}: found {found} fields but the header has {expected}: check for an unquoted separator")]
    Fields {
        /// The line on which the row begins.
        line: usize,
        /// The number of fields in the row.
        found: usize,
        /// The number of fields in the header.
        expected: usize,
    },
    /// The column mapping refers to a column that does not exist.
    #[error("has no column {wanted:?} (from --columns); its columns are {known}")]
    NoSuchColumn {
        /// The requested heading.
        wanted: String,
        /// The file's headings.
        known: String,
    },
    /// The file lists the parts of one product, and no product name was given.
    #[error("does not name the product that its parts belong to: specify --product")]
    NoProduct,
    /// A cell has an invalid value.
    #[error("line {line}, {column}: {reason}")]
    Value {
        /// The line on which the row begins.
        line: usize,
        /// The column's heading.
        column: String,
        /// The cause.
        reason: String,
    },
    /// A row of books, or the transaction that starts in it, is invalid.
    #[error("line {line}: {reason}")]
    Row {
        /// The line on which the row begins.
        line: usize,
        /// The cause.
        reason: String,
    },
    /// The meaning of a worksheet, a column or some rows cannot be determined.
    #[error("{0}")]
    Layout(String),
    /// Rows contain conflicting data for a part.
    #[error("line {line}: {part} {reason}")]
    Part {
        /// The line on which the row begins.
        line: usize,
        /// The part's name.
        part: String,
        /// The conflict.
        reason: String,
    },
    /// The files contain conflicting bills of materials for one product.
    #[error("has a conflicting bill of materials for {0}: import each product separately, with its own --product")]
    TwoBills(String),
    /// A name matches several parts.
    #[error("refers to {0:?}, which matches several parts: use the part number")]
    SeveralParts(String),
    /// A part's total quantity overflows.
    #[error("has too large a total quantity for part {0:?}: check the quantities in its rows")]
    TooMany(String),
}

/// Returns the result if no question is open. Otherwise returns all questions, followed by the result's error.
pub fn unless_open<T>(result: Result<T, ImportError>, mut questions: Vec<Question>) -> Result<T, ImportError> {
    match result {
        Err(ImportError::File { path, source: FileError::Question(last) }) => {
            questions.push(last.in_file(path.display()))
        }
        result if questions.is_empty() => return result,
        Err(error) => questions.push(Question::new(format!("unless an answer above settles it: {error}"))),
        Ok(_) => {}
    }
    Err(ImportError::Questions(questions))
}

/// Returns the error for a query that failed after the last command was applied.
pub fn after_completion(error: &ImportError) -> ImportError {
    ImportError::Interrupted(format!("the import is complete, but reading its totals from the ledger failed: {error}"))
}
