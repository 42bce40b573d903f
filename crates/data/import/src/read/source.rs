//! Reads a text file or workbook into the table to import.

use std::borrow::Cow;
use std::path::Path;

use crate::base::error::{FileError, ImportError};
use crate::base::limits::{FILE_BYTES_MAX, WorkbookLimits};
use crate::read::table::Table;
use crate::read::{delimited, encoding, workbook};

/// Settings for reading a file that cannot be inferred from its contents.
#[derive(Debug, Clone, Default)]
pub struct ReadOptions<'a> {
    /// The encoding of a text file.
    pub encoding: Option<&'static encoding_rs::Encoding>,
    /// The worksheet to read from a workbook.
    pub sheet: Option<&'a str>,
}

/// A text file or a workbook to import.
#[derive(Debug, Clone, Default)]
pub struct InputFile {
    /// The name that reports and errors show.
    pub name: String,
    /// The contents.
    pub bytes: Vec<u8>,
}

impl InputFile {
    /// Reads a file from disk.
    ///
    /// # Errors
    /// Returns an error if the file is unreadable or too large.
    pub fn read(path: &Path) -> Result<Self, ImportError> {
        Ok(Self { name: path.display().to_string(), bytes: bytes_up_to(path, FILE_BYTES_MAX)? })
    }
}

/// Reads a file, after checking its size.
pub fn bytes_up_to(path: &Path, bytes_max: u64) -> Result<Vec<u8>, ImportError> {
    let file = |source| ImportError::Io { path: path.to_owned(), source };
    if std::fs::metadata(path).map_err(file)?.len() > bytes_max {
        return Err(ImportError::File { path: path.to_owned(), source: FileError::TooLarge { bytes_max } });
    }
    std::fs::read(path).map_err(file)
}

/// Returns the table that `fits` accepts, with the value that `fits` returned for it. The candidates are a workbook's
/// worksheets, or a text split by each separator. `fits` also returns a score, and the separator with the highest score
/// wins.
pub fn read<Use>(
    bytes: &[u8],
    reading: &ReadOptions<'_>,
    fits: impl Fn(&Table) -> Result<(usize, Use), FileError>,
) -> Result<(Table, Use), FileError> {
    if workbook::is_workbook(bytes) {
        return sheet(workbook::read(bytes, reading.sheet, WorkbookLimits::LOCAL)?.sheets, fits);
    }
    let text: Cow<'_, str> = encoding::text(bytes, reading.encoding)?;
    let separator = delimited::separator(&text, |table| fits(table).map(|(columns, _)| columns));
    let table = delimited::table(&text, separator)?;
    let (_, used) = fits(&table)?;
    Ok((table, used))
}

/// Returns the only worksheet that `fits` accepts. Fails if there are none or several.
fn sheet<Use>(
    sheets: Vec<Table>,
    fits: impl Fn(&Table) -> Result<(usize, Use), FileError>,
) -> Result<(Table, Use), FileError> {
    let mut first_error = FileError::Empty;
    let mut usable = Vec::new();
    for table in sheets {
        match fits(&table) {
            Ok((_, used)) => usable.push((table, used)),
            // Prefer the error of a non-empty worksheet.
            Err(FileError::Empty) => {}
            Err(error) if first_error == FileError::Empty => first_error = error,
            Err(_) => {}
        }
    }
    if usable.len() > 1 {
        let names: Vec<&str> = usable.iter().map(|(table, _)| table.sheet.as_str()).collect();
        return Err(FileError::Sheets(names.join(", ")));
    }
    usable.pop().ok_or(first_error)
}
