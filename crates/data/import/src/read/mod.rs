//! Stage 1: decodes text files and workbooks into rows of cells.

pub mod code_page;
pub mod delimited;
pub mod encoding;
pub mod formatting;
pub mod source;
pub mod table;
pub mod workbook;

pub use source::InputFile;
pub use table::{Cell, Kind, Row, Table};
