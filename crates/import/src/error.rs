//! Why a file of parts or stock cannot be used, in words that name the place, the cause and what settles it.

use std::path::PathBuf;

use counterfoil_client::ClientError;

use crate::limits::{CELLS_MAX, COLUMNS_MAX, FILE_BYTES_MAX, ROWS_MAX};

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
    #[error("{0}")]
    Rejected(String),
    /// A request failed while commands were being sent. The message reports the progress so far.
    #[error("{0}")]
    Interrupted(String),
}

/// What is wrong with a file. Lines count from 1.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FileError {
    /// More than is read into memory.
    #[error("is larger than {} MB", FILE_BYTES_MAX >> 20)]
    TooLarge,
    /// More rows or columns than a worksheet has.
    #[error("has more than {ROWS_MAX} rows, {COLUMNS_MAX} columns or {CELLS_MAX} cells")]
    TooManyCells,
    /// An old code page, and it is not clear which.
    #[error("is not UTF-8, and may be {0}: save it as UTF-8, or say by --encoding how it was saved")]
    Encoding(String),
    /// Neither text nor a workbook.
    #[error("is neither text nor a workbook: save it as CSV or XLSX")]
    NotText,
    /// A workbook that cannot be read.
    #[error("cannot be read as a workbook: {0}")]
    Workbook(String),
    /// Several worksheets have such a table.
    #[error("has parts on several worksheets, {0}: --sheet says which to take")]
    Sheets(String),
    /// No worksheet has the name that was asked for.
    #[error("has no worksheet {wanted:?}, it has {known}")]
    NoSuchSheet {
        /// What `--sheet` says.
        wanted: String,
        /// What there is.
        known: String,
    },
    /// Not even a header.
    #[error("is empty")]
    Empty,
    /// A quote that never closes, or closes in the middle of a field.
    #[error("line {line}: a quote that does not belong there")]
    Quote {
        /// The line on which the row begins.
        line: usize,
    },
    /// More fields than the header has.
    #[error("line {line}: {found} fields, and the header has {expected}: is a separator within a name or a number?")]
    Fields {
        /// The line on which the row begins.
        line: usize,
        /// What it has.
        found: usize,
        /// What the header has.
        expected: usize,
    },
    /// No row names the columns that are needed.
    #[error(
        "has the columns {0}, and none is known for the part or its quantity: name them, \
         as in --columns part=Article,quantity=Pieces"
    )]
    UnknownColumns(String),
    /// `--columns` names one that is not there.
    #[error("has no column {wanted:?}, which --columns names; it has {known}")]
    NoSuchColumn {
        /// What was named.
        wanted: String,
        /// What there is.
        known: String,
    },
    /// Two columns that mean the same.
    #[error("has two columns for the {field}, {columns}: --columns {field}=… says which to take")]
    TwoColumns {
        /// What both could be, as `--columns` names it.
        field: &'static str,
        /// Their names.
        columns: String,
    },
    /// A list of one product's parts, and nobody says which product.
    #[error("lists the parts of one product: --product says what they make")]
    NoProduct,
    /// A field that cannot be used.
    #[error("line {line}, {column}: {reason}")]
    Value {
        /// The line on which the row begins.
        line: usize,
        /// The column's name.
        column: String,
        /// What is wrong.
        reason: String,
    },
    /// A part of which rows say different things.
    #[error("line {line}: {part} {reason}")]
    Part {
        /// The line on which the row begins.
        line: usize,
        /// Its name.
        part: String,
        /// What differs.
        reason: String,
    },
    /// Two bills of materials of one product.
    #[error(
        "has another bill of materials of {0} than a list before: import each product by itself, with its --product"
    )]
    TwoBills(String),
    /// Several parts have the name by which one is meant.
    #[error("names {0:?}, and several parts are called so: name it by its part number")]
    SeveralParts(String),
    /// More of a part than can be counted.
    #[error("has more of {0} than can be counted")]
    TooMany(String),
}
