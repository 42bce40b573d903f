//! CSV downloads.
//!
//! A file is complete before its first byte is sent, so a failure gives an error page and never a short file that looks
//! whole. The size of a file and the number of files in memory are limited.

use bytes::Bytes;
use counterfoil_client::accounting::Column;
use counterfoil_client::format::{bytes, csv_text};
use counterfoil_http::Body;
use hyper::header::{CONTENT_DISPOSITION, HeaderValue};
use hyper::{Response, StatusCode};
use tokio::sync::OwnedSemaphorePermit;
use tonic::Status;

use super::respond;

/// The maximum number of files that are being written or sent.
pub const CONCURRENT_MAX: usize = 2;
/// The maximum size of a file, which is enough for the trial balance of a million accounts.
const FILE_BYTES_MAX: usize = 128 << 20;

/// A CSV file in memory.
#[derive(Debug)]
pub struct CsvFile {
    name: String,
    columns: &'static [Column],
    writer: csv::Writer<Vec<u8>>,
    bytes_max: usize,
}

/// A finished file, which holds its permit until it has been sent.
struct Download {
    content: Vec<u8>,
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for Download {
    fn as_ref(&self) -> &[u8] {
        &self.content
    }
}

fn write_error(error: impl std::fmt::Display) -> Status {
    Status::internal(format!("Failed to write the CSV file: {error}"))
}

impl CsvFile {
    /// Starts a file with a header row. The file's name consists of the letters, digits and hyphens in `name_parts`.
    ///
    /// # Errors
    /// Returns `INTERNAL` if writing fails.
    pub fn new(name_parts: &[&str], columns: &'static [Column]) -> Result<Self, Status> {
        let parts: Vec<&str> = name_parts.iter().copied().filter(|part| !part.is_empty()).collect();
        let name = parts.join("-").replace(|it: char| !it.is_ascii_alphanumeric() && it != '-', "");
        let mut writer = csv::Writer::from_writer(Vec::new());
        let headings = columns.iter().map(|(Column::Text(heading) | Column::Number(heading))| heading);
        writer.write_record(headings).map_err(write_error)?;
        Ok(Self { name, columns, writer, bytes_max: FILE_BYTES_MAX })
    }

    /// Appends a row. Text that a spreadsheet would evaluate as a formula is escaped.
    ///
    /// # Errors
    /// Returns `OUT_OF_RANGE` if the file becomes too large.
    pub fn push(&mut self, row: &[String]) -> Result<(), Status> {
        for (cell, column) in row.iter().zip(self.columns) {
            let cell = if matches!(column, Column::Text(_)) { csv_text(cell) } else { cell.into() };
            self.writer.write_field(cell.as_bytes()).map_err(write_error)?;
        }
        self.writer.write_record(None::<&[u8]>).map_err(write_error)?;
        if self.writer.get_ref().len() > self.bytes_max {
            let limit = bytes(self.bytes_max as u64);
            return Err(Status::out_of_range(format!(
                "The file would be larger than {limit}. Narrow the filter, or export it with counterfoil ctl."
            )));
        }
        Ok(())
    }

    /// Returns the response that downloads the file.
    ///
    /// # Errors
    /// Returns `INTERNAL` if writing fails.
    pub fn into_response(self, permit: OwnedSemaphorePermit) -> Result<Response<Body>, Status> {
        let content =
            Bytes::from_owner(Download { content: self.writer.into_inner().map_err(write_error)?, _permit: permit });
        let disposition = format!("attachment; filename=\"{}.csv\"", self.name);
        let mut response = respond::response(StatusCode::OK, "text/csv; charset=utf-8", content);
        response.headers_mut().insert(CONTENT_DISPOSITION, HeaderValue::from_str(&disposition).map_err(write_error)?);
        Ok(response)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const COLUMNS: &[Column] = &[Column::Text("memo"), Column::Number("amount")];

    #[test]
    fn formulas_are_escaped_but_negative_numbers_are_not() {
        let mut file = CsvFile::new(&["a\"\r\n/b", "", "2026-01-31"], COLUMNS).expect("a file");
        file.push(&["-1+A1,\"".to_owned(), "-1".to_owned()]).expect("the row fits");
        assert_eq!(file.name, "ab-2026-01-31");
        assert_eq!(file.writer.into_inner().expect("the content"), b"memo,amount\n\"'-1+A1,\"\"\",-1\n");
    }

    #[test]
    fn an_oversized_file_is_an_error() {
        let mut file = CsvFile { bytes_max: 2_048, ..CsvFile::new(&["a"], COLUMNS).expect("a file") };
        let error = (0..100).find_map(|_| file.push(&["x".repeat(1_000), "1".to_owned()]).err());
        assert!(error.is_some_and(|it| it.message().contains("larger than 2.0 KiB")));
    }
}
