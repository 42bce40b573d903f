//! Imports existing books: a chart of accounts, and a journal with its original dates. Start with [`PreparedBooks`].
//!
//! An import runs in these stages:
//! 1. `sheet`, `code_page` and `columns` read each file. `chart` interprets the accounts, `journal` groups rows into
//!    entries, and `transactions` converts the entries into legs.
//! 2. `earlier` removes the transactions that the ledger already has, and `existing` loads its accounts.
//! 3. `preflight` predicts rejections, and `funding` finds an order in which every account can pay.
//! 4. `send` sends the commands.
//!
//! Error messages refer to the fields of [`BooksOptions`] by the names of the `counterfoil ctl books import` options.

mod account_types;
mod amounts;
mod assets;
mod chart;
mod code_page;
mod columns;
pub(crate) mod dates;
mod earlier;
mod existing;
mod funding;
mod headings;
mod journal;
mod keys;
mod legs;
mod notes;
mod options;
mod permissions;
mod preflight;
mod send;
mod sheet;
#[cfg(test)]
mod tests;
mod transactions;

use std::path::PathBuf;

use counterfoil_client::{Client, api};

use self::assets::Assets;
use self::chart::{Account, Chart};
use self::existing::ExistingAccount;
use self::notes::listed;
pub use self::options::{BooksOptions, DateOrder, InputFile};
use self::permissions::Permissions;
use self::sheet::Sheet;
use self::transactions::Transaction;
use crate::error::ImportError;
use crate::headings::plain;

/// Books that have been read, validated and compared with the ledger, but not yet sent.
#[derive(Debug)]
pub struct PreparedBooks {
    label: String,
    /// The transactions file.
    path: PathBuf,
    assets: Assets,
    chart: Chart,
    /// The ledger's account, if it has one, for each account of the chart.
    existing: Vec<Option<ExistingAccount>>,
    /// The transactions that the ledger does not have, in date order.
    transactions: Vec<Transaction>,
    /// The indexes of `transactions` in the order in which they are sent.
    order: Vec<usize>,
    already_imported: usize,
}

/// What an import adds to the ledger, and what the ledger already has.
#[derive(Debug)]
pub struct Summary<'a> {
    /// The assets to create.
    pub new_assets: &'a [api::CreateAsset],
    /// The accounts to open, in name order.
    pub new_accounts: Vec<NewAccount<'a>>,
    /// The number of the files' accounts that exist.
    pub existing_accounts: usize,
    /// The number of transactions to record.
    pub new_transactions: usize,
    /// Their first and last effective date, in days since 1970-01-01.
    pub days: Option<(i32, i32)>,
    /// The number of the file's transactions that an earlier import recorded.
    pub already_imported: usize,
}

/// An account that an import opens.
#[derive(Debug)]
pub struct NewAccount<'a> {
    /// The command that opens it.
    pub open: &'a api::OpenAccount,
    /// Whether the accounts file lists it. Otherwise only transactions mention it.
    pub is_listed: bool,
}

impl PreparedBooks {
    /// Reads the files, determines what the ledger is missing, and checks that it would accept the commands. Does not
    /// change the ledger. Adds notes about ignored columns, skipped rows and inferred settings to `notes`, even if it
    /// fails.
    ///
    /// # Errors
    /// Returns an error if a file is unreadable or invalid, if it conflicts with the ledger, if the ledger would reject a
    /// command, or if a query fails.
    pub async fn new(client: &Client, options: &BooksOptions, notes: &mut Vec<String>) -> Result<Self, ImportError> {
        keys::check_label(&options.label)?;
        let level = preflight::check_feature_level(client).await?;
        let assets = Assets::new(client.list(api::ListAssetsRequest::default()).await?, options)?;
        let (chart, mut transactions) = read(options, &assets, dates::today(), notes)?;

        let (label, in_file) = (options.label.clone(), transactions.iter().filter(|it| !it.legs.is_empty()).count());
        let path = options.transactions.as_ref().map(|file| file.path.clone()).unwrap_or_default();
        if !transactions.is_empty() {
            transactions = earlier::remove_imported(client, transactions, &path, &label).await?;
        }
        let permissions = Permissions::load(client).await?;
        let existing = existing::load(client, &chart, &permissions).await?;
        existing::compare(&chart, &existing, notes)?;

        let already_imported = in_file - transactions.len();
        let mut books =
            Self { label, path, assets, chart, existing, transactions, order: Vec::new(), already_imported };
        books.note_new_accounts(notes);
        books.check_permissions(&permissions)?;
        books.check_account_states()?;
        books.check_periods(client).await?;
        let items = books.stock_items(client, &permissions).await?;
        books.order = books.funded_order(level, &items, notes)?;
        books.check_maxima()?;
        Ok(books)
    }

    /// Returns what [`Self::execute`] adds to the ledger.
    #[must_use]
    pub fn summary(&self) -> Summary<'_> {
        let mut accounts: Vec<&Account> = self.new_accounts().collect();
        accounts.sort_by_key(|account| &account.name);
        Summary {
            new_assets: &self.assets.new,
            existing_accounts: self.chart.accounts.len() - accounts.len(),
            new_accounts: accounts
                .iter()
                .map(|it| NewAccount { open: &it.open, is_listed: it.line.is_some() })
                .collect(),
            new_transactions: self.transactions.len(),
            days: self.transactions.first().zip(self.transactions.last()).map(|(first, last)| (first.day, last.day)),
            already_imported: self.already_imported,
        }
    }

    /// Returns the number of commands that [`Self::execute`] sends.
    #[must_use]
    pub fn command_count(&self) -> usize {
        self.assets.new.len() + self.new_accounts().count() + self.transactions.len()
    }

    /// Sends the commands, and calls `progress` with the number that have completed.
    ///
    /// # Errors
    /// Returns an error that reports the progress so far if a request fails or a command is rejected.
    pub async fn execute(&self, client: &Client, progress: &dyn Fn(usize)) -> Result<(), ImportError> {
        send::send(client, self, progress).await
    }

    fn new_accounts(&self) -> impl Iterator<Item = &Account> {
        self.chart.accounts.iter().zip(&self.existing).filter(|(_, it)| it.is_none()).map(|(account, _)| account)
    }

    fn note_new_accounts(&self, notes: &mut Vec<String>) {
        use api::AccountType::Unspecified;
        let mut note = |remark: &str, applies: fn(&Account) -> bool| {
            let names = listed(self.new_accounts().filter(|it| applies(it)).map(|account| &account.name), ", ");
            notes.extend((!names.is_empty()).then(|| format!("{remark}: {names}")));
        };
        note("new accounts found only in transactions, with the type inferred from the name's first segment", |it| {
            it.line.is_none() && it.open.r#type() != Unspecified
        });
        note("new accounts without a type (--type SEGMENT=TYPE sets one)", |it| it.open.r#type() == Unspecified);
        note("new issuers, which may permanently go below zero", |it| it.open.issuer);
    }
}

/// Reads and validates both files. `today` is in days since 1970-01-01.
fn read(
    options: &BooksOptions,
    assets: &Assets,
    today: i32,
    notes: &mut Vec<String>,
) -> Result<(Chart, Vec<Transaction>), ImportError> {
    let mut open = |file: &Option<InputFile>, layout| {
        file.as_ref().map(|file| Sheet::read(file, layout, options, notes)).transpose()
    };
    let (accounts, journal) =
        (open(&options.accounts, &headings::CHART)?, open(&options.transactions, &headings::JOURNAL)?);
    let keys: Vec<String> = accounts.iter().chain(&journal).flat_map(Sheet::metadata_keys).map(plain).collect();
    if let Some(heading) = options.metadata.iter().find(|heading| !keys.contains(&plain(heading))) {
        return Err(ImportError::InvalidOption {
            option: "--metadata",
            reason: format!("no file has a column {heading:?}"),
        });
    }
    let mut chart = Chart::new(options)?;
    if let Some(sheet) = accounts {
        chart.read(&sheet, notes)?;
    }
    let transactions =
        journal.map(|sheet| transactions::read(&sheet, &mut chart, assets, options, today, notes)).transpose()?;
    Ok((chart, transactions.unwrap_or_default()))
}
