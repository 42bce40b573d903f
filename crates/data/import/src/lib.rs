//! Imports parts, bills of materials, stock and suppliers from the files that CAD, EDA and ERP programs export and that
//! people maintain by hand. Start with [`PreparedImport`]. The [`books`] module imports accounts and transactions with
//! the same file readers.
//!
//! Parts, stock and books pass through the same stages. Each stage uses only those before it:
//! 1. `read` decodes a file into rows of cells.
//! 2. `map` finds the tables. Each populated column is used, harmless, ignored by the user, or a [`Question`].
//! 3. `interpret` turns the rows into parts or transactions.
//! 4. `reconcile` compares these with the file's own totals and balances, and with earlier imports.
//! 5. `apply` builds the commands for whatever the ledger is missing, predicts rejections, and sends the commands.
//!
//! The headings, words and export layouts are data, in the crate's `vocabulary` directory.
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

mod apply;
mod base;
pub mod books;
mod files;
mod interpret;
mod map;
mod notation;
mod read;
mod reconcile;
#[cfg(test)]
mod tests;

pub use encoding_rs::Encoding;

use counterfoil_client::Client;

pub use crate::apply::prepared::PreparedImport;
pub use crate::apply::preview::{Action, Entry};
pub use crate::apply::work::Counts;
use crate::apply::{ledger, locations, preflight, preview};
use crate::base::{Round, after_completion};
use crate::interpret::merge;
use crate::map::{Field, Kind};

pub use crate::base::error::ImportError;
pub use crate::base::question::{Answer, Question, split_option};
pub use crate::base::report::{ColumnReport, ControlTotal, Report, TableReport};
pub use crate::interpret::lists::DEFAULT_PRODUCT;
pub use crate::map::mapping::{Answers, ColumnMapping};
pub use crate::map::options::{Options, UnknownLocations, UnknownParts, UnlistedLots};
pub use crate::map::settings::{READ_SETTINGS, ReadSettings};
pub use crate::notation::numbers::DecimalMark;
pub use crate::read::encoding::by_name as encoding_by_name;
pub use crate::read::source::InputFile;

impl PreparedImport {
    /// Reads the files and determines which commands are needed. Does not change the ledger. `report` receives how the
    /// files were understood, even if the result is an error.
    ///
    /// # Errors
    /// Returns an error if a file is invalid, if it conflicts with the ledger, or if a query fails.
    pub async fn new(client: &Client, options: &Options, report: &mut Report) -> Result<Self, ImportError> {
        let mut options = options.clone();
        options.reading.days_off = locations::days_off(client, &options.plant).await?;
        let options = &options;
        let mut round = match Self::prepare(client, options, report).await {
            Ok(import) => {
                report.notes.extend(options.reading.unused_values());
                return Ok(import);
            }
            Err(error) => Round::new(error, files::by_kind(options).map(|it| it.0.bytes.len()).sum()),
        };
        while let Some(assumed) = round.next_pass(options, Options::set) {
            round.record(Self::prepare(client, &assumed, &mut Report::default()).await);
        }
        Err(round.finish())
    }

    async fn prepare(client: &Client, options: &Options, report: &mut Report) -> Result<Self, ImportError> {
        let lists = files::read(options, report)?;
        // A file that was given as another kind of list can turn out to be a stock list.
        let is_stock =
            |file: &&InputFile| lists.iter().any(|(name, list)| *name == file.name && list.kind == Kind::Stock);
        let others = options.boms.iter().chain(&options.suppliers).chain(&options.items);
        let stocks = options.stocks.iter().chain(others.filter(is_stock));
        let mut counts_key = options.label.clone().into_bytes();
        stocks.for_each(|file| counts_key.extend_from_slice(&file.bytes));
        let catalogue = merge::merge(lists, options.product.as_deref())?;
        let plan = ledger::plan(client, options, catalogue, &counts_key, &mut report.notes).await;
        plan.map_err(|error| with_location_column(error, report))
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

    /// Sends the commands, and reads the files' totals back from the ledger.
    ///
    /// # Errors
    /// Returns the errors of [`Self::dry_run`] before anything is sent. Returns an error that reports the progress so
    /// far if a command fails or is rejected.
    pub async fn execute(self, client: &Client) -> Result<(Counts, Vec<ControlTotal>), ImportError> {
        preflight::check(client, &self).await?;

        let counts = self.work.execute(client).await?;
        Ok((counts, self.totals(client).await.map_err(|error| after_completion(&error))?))
    }
}

/// Adds the heading of the locations to the error about unknown ones.
fn with_location_column(mut error: ImportError, report: &Report) -> ImportError {
    let mut columns = report.tables.iter().flat_map(|table| &table.columns);
    if let ImportError::InvalidOption { option: "--unknown-locations", reason } = &mut error
        && let Some(column) = columns.find(|it| it.meaning == Some(Field::Location.name()))
    {
        *reason += &format!(". The locations are in column {:?}", column.heading);
    }
    error
}
