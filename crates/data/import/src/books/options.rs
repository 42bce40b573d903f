//! The settings of an import of books. Each field corresponds to an option of `counterfoil ctl books import`.

use std::path::PathBuf;

use counterfoil_client::api::AccountType;
use encoding_rs::Encoding;

use crate::numbers::DecimalMark;

/// The order of the numbers in a date such as `01/02/24`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DateOrder {
    /// Day, month, year.
    DayFirst,
    /// Month, day, year.
    MonthFirst,
    /// Year, month, day.
    YearFirst,
}

/// A text file or a workbook to read.
#[derive(Debug, Clone, Default)]
pub struct InputFile {
    /// The file's path.
    pub path: PathBuf,
    /// The worksheet to read, if several fit.
    pub sheet: Option<String>,
    /// Pairs of a field name and the heading of its column. An empty heading means that no column has the field.
    pub columns: Vec<(String, String)>,
}

/// The files to import, and the settings that cannot be inferred from them.
#[derive(Debug, Clone, Default)]
pub struct BooksOptions {
    /// The chart of accounts.
    pub accounts: Option<InputFile>,
    /// The journal.
    pub transactions: Option<InputFile>,
    /// The name of these books, which is part of every transaction's key.
    pub label: String,
    /// The encoding of text files that are not UTF-8.
    pub encoding: Option<&'static Encoding>,
    /// The decimal separator.
    pub decimal: Option<DecimalMark>,
    /// The order of day, month and year.
    pub date_order: Option<DateOrder>,
    /// The asset code of amounts that have no currency.
    pub currency: Option<String>,
    /// Pairs of a currency symbol and its asset code.
    pub symbols: Vec<(String, String)>,
    /// The codes and scales of the currencies to create if they do not exist.
    pub new_assets: Vec<(String, u32)>,
    /// Whether to round amounts that have more decimal places than their asset.
    pub round: bool,
    /// The account that balances currency exchanges.
    pub conversion_account: Option<String>,
    /// The account types of words in the type column, and of first segments of names.
    pub types: Vec<(String, AccountType)>,
    /// The name prefixes whose new accounts become issuers.
    pub issuers: Vec<String>,
    /// The headings of the columns to store as metadata.
    pub metadata: Vec<String>,
}
