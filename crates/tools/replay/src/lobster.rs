//! Reads LOBSTER files: one day of order-level data for one Nasdaq stock.
//!
//! The zip archive holds two CSV files without headers. Each row of `…message…` is an event: seconds after midnight,
//! type, order id, size, price × 10,000, and direction of the resting order (1 buy, -1 sell). The row with the same
//! number in `…orderbook…` is the book after that event: ask price 1, ask size 1, bid price 1, bid size 1, ask price 2
//! and so on.

use std::io::{Read, Seek};
use std::path::Path;

use counterfoil_core::types::{Price, Quantity, Side};

/// The number of decimal places of a price in the files.
pub const PRICE_SCALE: u32 = 4;

/// The maximum uncompressed size of a file in the archive, in bytes: about 10 times the busiest day with 10 levels.
const MEMBER_BYTES_MAX: u64 = 1 << 30;

/// The type of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Type 1: a limit order entered the book.
    Enter,
    /// Type 2: part of an order was cancelled.
    Reduce,
    /// Type 3: an order was deleted.
    Delete,
    /// Type 4: a visible order was executed.
    Execute,
    /// Type 5 (execution of a hidden order), type 6 (a cross), or any other type that does not affect the book.
    Outside,
}

/// Nasdaq's order id, which is unique within a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NasdaqOrder(pub u64);

/// One event of the recording.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Message {
    /// The time, in nanoseconds after midnight.
    pub time: u64,
    /// The type of event.
    pub kind: Kind,
    /// The affected order.
    pub order: NasdaqOrder,
    /// The quantity that was entered, cancelled or executed.
    pub size: Quantity,
    /// The order's price, with [`PRICE_SCALE`] decimal places.
    pub price: Price,
    /// The order's side.
    pub side: Side,
}

/// One price level of a recorded book.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Level {
    /// The price.
    pub price: Price,
    /// The total size of the level's orders.
    pub size: Quantity,
}

/// A recorded book. Each side lists its non-empty levels, best price first.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Row {
    /// The buy side.
    pub bids: Vec<Level>,
    /// The sell side.
    pub asks: Vec<Level>,
}

impl Row {
    /// Returns the levels of one side.
    #[must_use]
    pub fn side(&self, side: Side) -> &[Level] {
        match side {
            Side::Buy => &self.bids,
            Side::Sell => &self.asks,
        }
    }
}

/// A recorded trading day.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Day {
    /// The stock's ticker, taken from the message file's name.
    pub ticker: String,
    /// A digest of the message file, from which command ids are derived.
    pub digest: [u8; 32],
    /// The number of levels per side in the recorded books.
    pub depth: usize,
    /// The events, in order.
    pub messages: Vec<Message>,
    /// The book after each event.
    pub rows: Vec<Row>,
}

/// An error from reading a LOBSTER archive.
#[derive(Debug, thiserror::Error)]
pub enum LobsterError {
    /// The file could not be read.
    #[error("{0}")]
    Io(#[from] std::io::Error),
    /// The zip archive cannot be read.
    #[error("failed to read the zip archive: {0}")]
    Zip(#[from] zip::result::ZipError),
    /// One of the CSV files is missing from the archive.
    #[error("the zip holds no .csv file with {0:?} in its name")]
    Missing(&'static str),
    /// A CSV file in the archive exceeds the size limit.
    #[error("{0} unpacks to more than {max} bytes", max = MEMBER_BYTES_MAX)]
    TooLarge(String),
    /// A line is not valid CSV.
    #[error("{0}")]
    Csv(#[from] csv::Error),
    /// A field has an invalid value.
    #[error("{file} line {line}: {field} is {value:?}")]
    Field {
        /// The file: `messages` or `books`.
        file: &'static str,
        /// The line number, starting at 1.
        line: usize,
        /// The field's name.
        field: &'static str,
        /// The invalid value.
        value: String,
    },
    /// The two files have different numbers of lines.
    #[error("the message file has {messages} lines, but the order book file has {rows}")]
    Uneven {
        /// The number of lines in the message file.
        messages: usize,
        /// The number of lines in the order book file.
        rows: usize,
    },
}

impl Day {
    /// Reads the zip archive at `path`.
    ///
    /// # Errors
    /// Returns an error if the file cannot be read or is not a valid LOBSTER archive.
    pub fn open(path: &Path) -> Result<Self, LobsterError> {
        Self::read(std::fs::File::open(path)?)
    }

    /// Reads a zip archive.
    ///
    /// # Errors
    /// Returns an error if the input cannot be read or is not a valid LOBSTER archive.
    pub fn read(zip: impl Read + Seek) -> Result<Self, LobsterError> {
        let mut archive = zip::ZipArchive::new(zip)?;
        let (name, messages) = member(&mut archive, "message")?;
        let (_, books) = member(&mut archive, "orderbook")?;
        let digest = *blake3::hash(&messages).as_bytes();
        let messages = read_messages(&messages)?;
        let (depth, rows) = read_rows(&books)?;
        if messages.len() != rows.len() {
            return Err(LobsterError::Uneven { messages: messages.len(), rows: rows.len() });
        }
        let base = name.rsplit('/').next().unwrap_or(&name);
        let ticker = base.split('_').next().unwrap_or(base).to_owned();
        Ok(Self { ticker, digest, depth, messages, rows })
    }
}

/// Returns the name and contents of the CSV file in the archive whose name contains `part`.
fn member<R: Read + Seek>(
    archive: &mut zip::ZipArchive<R>,
    part: &'static str,
) -> Result<(String, Vec<u8>), LobsterError> {
    let mut name = None;
    for candidate in archive.file_names() {
        let candidate = candidate?;
        if candidate.contains(part) && candidate.ends_with(".csv") {
            name = Some(candidate.into_owned());
        }
    }
    let name = name.ok_or(LobsterError::Missing(part))?;
    let mut bytes = Vec::new();
    archive.by_name(&name)?.take(MEMBER_BYTES_MAX + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > MEMBER_BYTES_MAX {
        return Err(LobsterError::TooLarge(name));
    }
    Ok((name, bytes))
}

/// The fields of one line, with the file name and line number for error messages.
struct Fields<'a> {
    file: &'static str,
    line: usize,
    record: &'a csv::StringRecord,
}

impl Fields<'_> {
    fn number(&self, index: usize, field: &'static str) -> Result<i64, LobsterError> {
        let text = self.record.get(index).unwrap_or("");
        text.trim().parse().map_err(|_| self.wrong(field, text))
    }

    fn natural(&self, index: usize, field: &'static str) -> Result<u64, LobsterError> {
        let number = self.number(index, field)?;
        u64::try_from(number).map_err(|_| self.wrong(field, &number.to_string()))
    }

    /// Parses decimal seconds into nanoseconds.
    fn nanoseconds(&self, index: usize, field: &'static str) -> Result<u64, LobsterError> {
        let text = self.record.get(index).unwrap_or("").trim();
        let (whole, part) = text.split_once('.').unwrap_or((text, ""));
        let digits = format!("{whole}{part:0<9.9}");
        digits.parse().map_err(|_| self.wrong(field, text))
    }

    fn wrong(&self, field: &'static str, value: &str) -> LobsterError {
        LobsterError::Field { file: self.file, line: self.line, field, value: value.to_owned() }
    }
}

fn reader(bytes: &[u8]) -> csv::Reader<&[u8]> {
    csv::ReaderBuilder::new().has_headers(false).from_reader(bytes)
}

fn read_messages(bytes: &[u8]) -> Result<Vec<Message>, LobsterError> {
    let mut messages = Vec::new();
    for (index, record) in reader(bytes).into_records().enumerate() {
        let fields = Fields { file: "messages", line: index + 1, record: &record? };
        let kind = match fields.natural(1, "type")? {
            1 => Kind::Enter,
            2 => Kind::Reduce,
            3 => Kind::Delete,
            4 => Kind::Execute,
            _ => Kind::Outside,
        };
        let side = match fields.number(5, "direction")? {
            -1 => Side::Sell,
            1 => Side::Buy,
            other if kind != Kind::Outside => return Err(fields.wrong("direction", &other.to_string())),
            _ => Side::Buy,
        };
        // Events that do not affect the book may have no order or price: a cross has order id -1, and a halt has price
        // -1.
        let of_order = |index, field| match kind {
            Kind::Outside => Ok(u64::try_from(fields.number(index, field)?).unwrap_or(0)),
            _ => fields.natural(index, field),
        };
        messages.push(Message {
            time: fields.nanoseconds(0, "time")?,
            kind,
            order: NasdaqOrder(of_order(2, "order id")?),
            size: Quantity(of_order(3, "size")?),
            price: Price(of_order(4, "price")?),
            side,
        });
    }
    Ok(messages)
}

fn read_rows(bytes: &[u8]) -> Result<(usize, Vec<Row>), LobsterError> {
    let (mut depth, mut rows) = (0, Vec::new());
    for (index, record) in reader(bytes).into_records().enumerate() {
        let fields = Fields { file: "books", line: index + 1, record: &record? };
        depth = fields.record.len() / 4;
        let mut row = Row::default();
        for level in 0..depth {
            for (start, side) in [(level * 4, &mut row.asks), (level * 4 + 2, &mut row.bids)] {
                let price = fields.number(start, "price")?;
                let size = fields.natural(start + 1, "size")?;
                // An empty level has size 0 and a placeholder price.
                if let (Ok(price), 1..) = (u64::try_from(price), size) {
                    side.push(Level { price: Price(price), size: Quantity(size) });
                }
            }
        }
        rows.push(row);
    }
    Ok((depth, rows))
}
