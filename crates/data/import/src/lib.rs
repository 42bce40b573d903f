//! Imports parts, bills of materials, stock and suppliers from the files that CAD, EDA and ERP programs export and that
//! people maintain by hand. Start with [`PreparedImport`]. The [`books`] module imports accounts and transactions with
//! the same file readers.
//!
//! An import runs in these stages:
//! 1. `files` reads each file into `lists`, and fills the `report`.
//!    `exports` reads the lists that `counterfoil ctl` exports.
//! 2. `merge` combines the contents of all files in a `catalogue`.
//! 3. `identity` matches the parts to assets. `ledger` compares them with the ledger and builds commands for whatever
//!    is missing or different, using `locations`, `suppliers`, `items`, `recipe` and `stock`.
//! 4. `preflight` checks permissions and account states, and `work` sends the commands.
//!
//! Imports are idempotent. Asset ids are derived from each part's number or name, so importing the same files again
//! changes nothing. Only a stock count cannot be recognized from the ledger's state, so its idempotency key is derived
//! from [`Options::label`] and the bytes of all stock files. The same set of stock files is counted once; if any of
//! them changes, all are counted again.
//!
//! All files are read and validated before the first command is sent. If the ledger still rejects a command, the error
//! reports the progress so far, and importing the same files again resumes from there.
//!
//! Error messages refer to the fields of [`Options`] by the names of the `counterfoil ctl production import` options.

mod accounts;
mod assemblies;
mod bills;
pub mod books;
mod catalogue;
mod cells;
mod check;
mod codes;
mod columns;
mod currencies;
mod delimited;
mod designators;
mod duplicates;
mod encoding;
mod error;
mod evidence;
mod exports;
mod files;
mod formatting;
mod header;
mod headings;
mod identity;
mod ids;
mod items;
mod known;
mod layout;
mod ledger;
mod limits;
mod lists;
mod locations;
mod mapping;
mod merge;
mod movements;
mod naming;
mod numbers;
mod options;
mod part;
mod preflight;
mod preview;
mod prices;
mod products;
mod programs;
mod recipe;
mod report;
mod rows;
mod settings;
mod side_by_side;
mod source;
mod stock;
mod stock_units;
mod suppliers;
mod table;
#[cfg(test)]
mod tests;
mod tree;
mod units;
mod unknown;
mod unknown_columns;
mod vocabulary;
mod words;
mod work;
mod workbook;

pub use encoding_rs::Encoding;

use counterfoil_client::Client;

use crate::catalogue::Catalogue;
pub use crate::encoding::by_name as encoding_by_name;
pub use crate::error::{FileError, ImportError};
use crate::headings::Kind;
use crate::identity::Parts;
use crate::known::LedgerState;
pub use crate::lists::DEFAULT_PRODUCT;
use crate::locations::Site;
pub use crate::locations::UnknownLocations;
pub use crate::mapping::ColumnMapping;
pub use crate::numbers::DecimalMark;
pub use crate::options::Options;
pub use crate::preview::{Action, Entry};
pub use crate::report::{ColumnReport, Report, TableReport};
pub use crate::settings::{READ_SETTINGS, ReadSettings};
pub use crate::source::InputFile;
pub use crate::stock::UnlistedLots;
pub use crate::unknown::UnknownParts;
pub use crate::work::Counts;
use crate::work::Work;

/// An import that has been read, validated and compared with the ledger, but not yet sent.
#[derive(Debug)]
pub struct PreparedImport {
    catalogue: Catalogue,
    parts: Parts,
    known: LedgerState,
    site: Site,
    work: Work,
}

impl PreparedImport {
    /// Reads the files and determines which commands are needed. Does not change the ledger. `report` receives how the
    /// files were understood, even if the result is an error.
    ///
    /// # Errors
    /// Returns an error if a file is invalid, if it conflicts with the ledger, or if a query fails.
    pub async fn new(client: &Client, options: &Options, report: &mut Report) -> Result<Self, ImportError> {
        let lists = files::read(options, report)?;
        // A file that was given as another kind of list can turn out to be a stock list.
        let is_stock =
            |file: &&InputFile| lists.iter().any(|(name, list)| *name == file.name && list.kind == Kind::Stock);
        let others = options.boms.iter().chain(&options.suppliers).chain(&options.items);
        let stocks = options.stocks.iter().chain(others.filter(is_stock));
        let mut counts_key = options.label.clone().into_bytes();
        stocks.for_each(|file| counts_key.extend_from_slice(&file.bytes));
        let catalogue = merge::merge(lists, options.product.as_deref())?;
        ledger::plan(client, options, catalogue, &counts_key, &mut report.notes).await
    }

    /// Returns what [`Self::execute`] would report, and what it would create, change and keep.
    ///
    /// # Errors
    /// Returns an error if a query fails, or if the import would be rejected for a frozen or closed account or for a
    /// missing permission.
    pub async fn dry_run(&self, client: &Client) -> Result<(Counts, Vec<Entry<'_>>), ImportError> {
        preflight::check(client, self).await?;
        Ok((self.work.dry_run_counts(), preview::entries(self)))
    }

    /// Sends the commands.
    ///
    /// # Errors
    /// Returns the errors of [`Self::dry_run`] before anything is sent. Returns an error that reports the progress so
    /// far if a command fails or is rejected.
    pub async fn execute(self, client: &Client) -> Result<Counts, ImportError> {
        preflight::check(client, &self).await?;
        self.work.execute(client).await
    }
}
