//! `ctl books`: options and output for [`counterfoil_import::books`].

use std::path::PathBuf;

use counterfoil_import::books::{BooksOptions, InputFile, NewAccount, PreparedBooks, Summary, account_type};
use counterfoil_import::{Answers, Encoding, encoding_by_name};
use serde_json::{Value, json};

use crate::cli::ctl::base::import_answers::{AnswerArgs, ask, choice_name};
use crate::cli::ctl::base::{CliError, Context, DecimalSeparator, print, warn};
use crate::cli::table::{Table, list, word};
use crate::cli::terminal::{progress_bar, spinner};
use crate::client::api::AccountType;
use crate::client::dates;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Import accounts and transactions from CSV files or workbooks. Running it again adds only what is missing
    Import(Box<Import>),
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("files").required(true).multiple(true))]
pub struct Import {
    /// Chart of accounts, with a name and optionally a type and a code for each account
    #[arg(long, value_name = "FILE", group = "files")]
    accounts: Option<PathBuf>,
    /// Journal, with one row per posting or one row per movement; see docs/guides/import-books.md
    #[arg(long, value_name = "FILE", group = "files")]
    transactions: Option<PathBuf>,
    /// Check the files against the ledger and show what would be added, without changing anything
    #[arg(long)]
    dry_run: bool,
    /// Label that becomes part of each transaction's idempotency key. Use different labels for files with unrelated
    /// transactions
    #[arg(long, default_value = "books")]
    label: String,
    /// Asset code, such as USD, for amounts whose currency the file does not specify
    #[arg(long, value_name = "CODE")]
    currency: Option<String>,
    /// Asset that a currency symbol means, such as '$=CAD' (repeatable)
    #[arg(long = "symbol", value_name = "SYMBOL=CODE", value_parser = pair)]
    symbols: Vec<String>,
    /// Create a currency with this code and number of decimal places, such as CHF=2, unless it exists (repeatable)
    #[arg(long = "new-asset", value_name = "CODE=DECIMALS", value_parser = new_asset)]
    new_assets: Vec<String>,
    /// Account to which the difference in each currency is posted when a currency exchange does not balance. It is
    /// opened as an issuer, so it may go below zero
    #[arg(long, value_name = "NAME")]
    conversion_account: Option<String>,
    /// Open the accounts at or below this name as issuers. An issuer may go below zero, and this cannot be changed
    /// later (repeatable)
    #[arg(long = "issuer", value_name = "NAME")]
    issuers: Vec<String>,
    /// Raise the credit limit of this existing equity, revenue or liability account as far as the journal requires
    /// (repeatable)
    #[arg(long, value_name = "NAME")]
    grant_credit: Vec<String>,
    /// Map a word to an account type, such as customers=liability. The word is a value in the type column or the first
    /// segment of an account name (repeatable)
    #[arg(long = "type", value_name = "WORD=TYPE", value_parser = type_pair)]
    types: Vec<String>,
    /// Store this column of either file as metadata (repeatable)
    #[arg(long, value_name = "HEADING")]
    metadata: Vec<String>,
    /// Order of day, month and year, if the file is ambiguous
    #[arg(long, value_enum, ignore_case = true, value_name = "ORDER")]
    date_order: Option<Order>,
    /// Decimal separator, if the file is ambiguous
    #[arg(long, value_enum, ignore_case = true, value_name = "MARK")]
    decimal: Option<DecimalSeparator>,
    /// Round the amounts that have more decimal places than their asset [default: report an error]
    #[arg(long)]
    round: bool,
    /// Column mapping for the journal, such as date=Datum,amount=Betrag. With an empty heading, as in side=, the field
    /// is not read
    #[arg(long, value_name = "FIELD=HEADING", value_delimiter = ',', value_parser = pair, requires = "transactions")]
    columns: Vec<String>,
    /// Column mapping for the chart of accounts, such as name=Konto,type=Art
    #[arg(long, value_name = "FIELD=HEADING", value_delimiter = ',', value_parser = pair, requires = "accounts")]
    account_columns: Vec<String>,
    /// Worksheet that contains the journal; required if several worksheets look like a journal
    #[arg(long, value_name = "NAME", requires = "transactions")]
    sheet: Option<String>,
    /// Worksheet that contains the chart of accounts; required if several worksheets look like one
    #[arg(long, value_name = "NAME", requires = "accounts")]
    account_sheet: Option<String>,
    /// Character encoding of text files that are not UTF-8, such as windows-1251
    #[arg(long, value_parser = encoding_by_name, value_name = "NAME")]
    encoding: Option<&'static Encoding>,
    /// Open the accounts that the journal uses but the chart of accounts does not list [default: stop the import]
    #[arg(long, value_parser = ["add"], value_name = "CHOICE")]
    unknown_accounts: Option<String>,
    #[command(flatten)]
    answers: AnswerArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Order {
    /// Day, month, year
    Dmy,
    /// Month, day, year
    Mdy,
    /// Year, month, day
    Ymd,
}

fn pair(text: &str) -> Result<String, &'static str> {
    text.contains('=').then(|| text.to_owned()).ok_or("expected two values separated by =")
}

fn new_asset(text: &str) -> Result<String, &'static str> {
    let scale = text.split_once('=').and_then(|(_, scale)| scale.trim().parse::<u32>().ok());
    scale.map(|_| text.to_owned()).ok_or("expected a number of decimal places, as in CHF=2")
}

fn type_pair(text: &str) -> Result<String, &'static str> {
    let kind = text.split_once('=').and_then(|(_, kind)| account_type(kind.trim()));
    kind.map(|_| text.to_owned()).ok_or("the type must be asset, liability, equity, revenue or expense")
}

impl Import {
    fn answers(&self) -> Result<Answers, CliError> {
        let joined = |pairs: &[String]| (!pairs.is_empty()).then(|| pairs.join(","));
        Ok(self.answers.load(&[
            ("columns", joined(&self.columns).as_slice()),
            ("account-columns", joined(&self.account_columns).as_slice()),
            ("sheet", self.sheet.as_slice()),
            ("account-sheet", self.account_sheet.as_slice()),
            ("encoding", self.encoding.map(|it| it.name().to_owned()).as_slice()),
            ("decimal", choice_name(self.decimal).as_slice()),
            ("date-order", choice_name(self.date_order).as_slice()),
            ("currency", self.currency.as_slice()),
            ("symbol", &self.symbols),
            ("new-asset", &self.new_assets),
            ("conversion-account", self.conversion_account.as_slice()),
            ("type", &self.types),
            ("metadata", &self.metadata),
            ("unknown-accounts", self.unknown_accounts.as_slice()),
        ])?)
    }

    fn options(&self, answers: &Answers) -> Result<BooksOptions, CliError> {
        let file = |path| InputFile { path, ..InputFile::default() };
        let mut options = BooksOptions {
            accounts: self.accounts.clone().map(file),
            transactions: self.transactions.clone().map(file),
            label: self.label.clone(),
            round: self.round,
            issuers: self.issuers.clone(),
            credit_accounts: self.grant_credit.clone(),
            ..BooksOptions::default()
        };
        answers.pairs().try_for_each(|(name, value)| options.set(name, value))?;
        Ok(options)
    }
}

pub async fn run(context: &mut Context, Verb::Import(import): Verb) -> Result<(), CliError> {
    context.require_non_spreadsheet()?;
    let is_dry_run = import.dry_run;
    let mut answers = import.answers()?;
    let books = loop {
        let options = import.options(&answers)?;
        import.answers.save(&answers)?;
        let mut notes = Vec::new();
        let reading = spinner("{spinner} reading and checking the files, {elapsed}");
        let books = PreparedBooks::new(&context.client, &options, &mut notes).await;
        reading.finish_and_clear();
        for note in notes {
            warn(&format!("note: {note}"));
        }
        match books {
            Ok(books) => break books,
            Err(error) => ask(context, error, &mut answers)?,
        }
    };
    if !is_dry_run {
        let bar = progress_bar("{wide_bar} {human_pos} of {human_len} commands, {eta} left");
        bar.set_length(books.command_count() as u64);
        let outcome = books.execute(&context.client, &|done| bar.set_position(done as u64)).await;
        bar.finish_and_clear();
        for total in outcome? {
            warn(&total);
        }
    }
    let summary = books.summary();
    if context.prints_json() {
        return print(&format!("{:#}", summary_json(&summary, is_dry_run)));
    }
    if is_dry_run {
        print_new_accounts(&summary)?;
        print("Nothing was changed. The import would report:")?;
    }
    print(&summary_text(&summary))
}

fn type_name(account: &NewAccount<'_>) -> Option<String> {
    let kind = account.open.r#type();
    (kind != AccountType::Unspecified).then(|| word(kind.as_str_name(), "ACCOUNT_TYPE"))
}

fn print_new_accounts(summary: &Summary<'_>) -> Result<(), CliError> {
    Table::of(&summary.new_accounts)
        .text("new account", |account| &account.open.name)
        .text("type", type_name)
        .text("issuer", |account| if account.open.issuer { "yes" } else { "no" })
        .text("file", |account| if account.is_listed { "accounts" } else { "transactions" })
        .print_unless_empty()
}

fn summary_text(summary: &Summary<'_>) -> String {
    let (opened, existing) = (&summary.new_accounts, summary.existing_accounts);
    let unlisted = opened.iter().filter(|account| !account.is_listed).count();
    let issuers = opened.iter().filter(|account| account.open.issuer).count();
    let dates = summary.days.map(|(first, last)| format!("{} to {}", dates::format(first), dates::format(last)));
    let rows = [
        ("assets", format!("{} created", summary.new_assets.len())),
        ("accounts", format!("{} opened ({unlisted} found only in transactions), {existing} existing", opened.len())),
        ("issuers", format!("{issuers} of the opened accounts")),
        (
            "transactions",
            format!("{} imported, {} imported earlier", summary.new_transactions, summary.already_imported),
        ),
    ];
    list(rows.into_iter().chain(dates.map(|dates| ("dates", dates))))
}

fn summary_json(summary: &Summary<'_>, is_dry_run: bool) -> Value {
    let account = |account: &NewAccount<'_>| {
        json!({
            "name": account.open.name,
            "type": type_name(account),
            "issuer": account.open.issuer,
            "in_accounts_file": account.is_listed,
        })
    };
    json!({
        "dry_run": is_dry_run,
        "assets_created": summary.new_assets.len(),
        "accounts_opened": summary.new_accounts.len(),
        "accounts_existing": summary.existing_accounts,
        "transactions_imported": summary.new_transactions,
        "transactions_imported_earlier": summary.already_imported,
        "first_date": summary.days.map(|(first, _)| dates::format(first)),
        "last_date": summary.days.map(|(_, last)| dates::format(last)),
        "new_accounts": summary.new_accounts.iter().map(account).collect::<Vec<_>>(),
    })
}
