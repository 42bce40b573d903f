//! Reads a text file or workbook into the table that contains the parts.

use std::borrow::Cow;
use std::path::Path;

use crate::error::{FileError, ImportError};
use crate::limits::FILE_BYTES_MAX;
use crate::table::Table;
use crate::{delimited, encoding, workbook};

/// Says how a file is to be read where that does not follow from it.
#[derive(Debug, Clone, Default)]
pub struct ReadOptions<'a> {
    /// The code page of a text.
    pub encoding: Option<&'static encoding_rs::Encoding>,
    /// The worksheet of a workbook.
    pub sheet: Option<&'a str>,
}

/// The bytes of a file.
pub fn bytes(path: &Path) -> Result<Vec<u8>, ImportError> {
    let file = |source| ImportError::Io { path: path.to_owned(), source };
    if std::fs::metadata(path).map_err(file)?.len() > FILE_BYTES_MAX {
        return Err(ImportError::File { path: path.to_owned(), source: FileError::TooLarge });
    }
    std::fs::read(path).map_err(file)
}

/// The tables that a file can be: each worksheet, or the text by each separator. `fits` says how well one can be used,
/// and the best is taken.
pub fn read<Use>(
    bytes: &[u8],
    reading: &ReadOptions<'_>,
    fits: impl Fn(&Table) -> Result<(usize, Use), FileError>,
) -> Result<(Table, Use), FileError> {
    if workbook::is_workbook(bytes) {
        return sheet(workbook::sheets(bytes, reading.sheet)?, fits);
    }
    let text: Cow<'_, str> = encoding::text(bytes, reading.encoding)?;
    let separator = delimited::separator(&text, |table| fits(table).map(|(columns, _)| columns));
    let table = delimited::table(&text, separator)?;
    let (_, used) = fits(&table)?;
    Ok((table, used))
}

/// The one worksheet that can be used.
fn sheet<Use>(
    sheets: Vec<Table>,
    fits: impl Fn(&Table) -> Result<(usize, Use), FileError>,
) -> Result<(Table, Use), FileError> {
    let mut refused = FileError::Empty;
    let mut usable = Vec::new();
    for table in sheets {
        match fits(&table) {
            Ok((_, used)) => usable.push((table, used)),
            // An empty worksheet explains nothing.
            Err(FileError::Empty) => {}
            Err(error) if refused == FileError::Empty => refused = error,
            Err(_) => {}
        }
    }
    if usable.len() > 1 {
        let names: Vec<&str> = usable.iter().map(|(table, _)| table.sheet.as_str()).collect();
        return Err(FileError::Sheets(names.join(", ")));
    }
    usable.pop().ok_or(refused)
}
