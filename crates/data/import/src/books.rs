//! Imports existing books: a chart of accounts, and a journal with its original dates. Start with [`PreparedBooks`].
//!
//! Error messages refer to the fields of [`BooksOptions`] by the names of the `counterfoil ctl books import` options.

use std::collections::BTreeMap;

use counterfoil_client::{Client, api, dates};

use crate::apply::books::existing::{self, ExistingAccount};
pub use crate::apply::books::prepared::PreparedBooks;
use crate::apply::books::prepared::net_debits;
use crate::apply::books::send;
use crate::base::{
    ControlTotal, ImportError, LineRemarks, Question, Round, after_completion, list, listed, unless_open,
};
use crate::interpret::books::{
    ASSUMED_SCALE, Account, Assets, Chart, MoneyReader, Transaction, UNKNOWN, journal, keys, transactions, vouchers,
};
pub use crate::map::books::options::{BooksOptions, InputFile, account_type};
use crate::map::books::{
    CHART, JOURNAL, Sheet, find_account_types, find_types, normalize, of_chart, of_journal, of_possible_types,
};
pub use crate::notation::dates::DateOrder;
use crate::notation::{plain, today};
use crate::reconcile::earlier::{self, UnpostedEntries};
use crate::reconcile::journal::{
    Opening, check_balances, check_chart, check_duplicates, check_effect, check_overlap, check_totals,
};
use crate::reconcile::reversals;
use crate::reconcile::scope::Scope;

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
        let sizes = options.accounts.iter().chain(&options.transactions).filter_map(|it| it.path.metadata().ok());
        let file_bytes = sizes.map(|it| it.len() as usize).sum();
        let mut round = match Self::prepare(client, options, notes).await {
            Ok(books) => return Ok(books),
            Err(error) => Round::new(error, file_bytes),
        };
        while let Some(mut assumed) = round.next_pass(options, BooksOptions::set) {
            assumed.new_assets.push((UNKNOWN.to_owned(), ASSUMED_SCALE));
            round.record(Self::prepare(client, &assumed, &mut Vec::new()).await);
        }
        Err(round.finish())
    }

    async fn prepare(client: &Client, options: &BooksOptions, notes: &mut Vec<String>) -> Result<Self, ImportError> {
        keys::check_label(&options.label)?;
        let mut options = options.clone();
        if options.transactions.is_some() {
            options.reading.recorded = earlier::recorded_reading(client, &options).await?;
        }
        let options = &options;
        let assets = Assets::new(client.list(api::ListAssetsRequest::default()).await?, options)?;
        let mut files = Files::open(options, notes)?;
        if let Some(sheet) = files.journal.as_ref().filter(|_| options.accounts.is_none()) {
            files.chart.use_stored_codes(existing::stored_codes(client, sheet, options).await?);
        }
        if let Some(sheet) = files.journal.as_ref().filter(|_| files.chart.separates_codes) {
            files.chart.codes_by_name = existing::codes_by_name(client, sheet).await?;
        }
        files.questions.extend(existing::match_renamed(client, &mut files.chart, options).await?);
        let transactions = files.transactions(options, &assets, today(), notes);
        let Files { chart, mut questions, openings, accounts, unposted, journal } = files;
        let path = options.transactions.as_ref().map(|file| file.path.clone()).unwrap_or_default();
        let caller = client.get_caller(api::GetCallerRequest {}).await?;
        let existing = existing::load(client, &chart, &caller).await?;
        let mut transactions = transactions.map_err(|error| with_missing_types(error, &chart, &existing))?;
        notes.extend(chart.unused_types(options, accounts.iter().chain(&journal)));
        let first_day = transactions.first().map_or_else(today, |first| first.day);
        let unopened = earlier::check_openings(client, &openings, first_day, &assets).await?;
        let unlisted = unlisted_accounts(&chart, &existing).filter(|_| !options.adds_unknown_accounts);
        questions.extend(unopened.into_iter().chain(unlisted).map(|question| question.at(path.display())));
        unless_open(existing::compare(&chart, &existing, notes), questions)?;

        let label = options.label.clone();
        let file_balances = net_debits(&transactions);
        let in_file = transactions.iter().filter(|it| !it.legs.is_empty()).count();
        let mut reversals = earlier::Reversals::new();
        if let Some(sheet) = journal {
            (transactions, reversals) =
                earlier::remove_imported(client, transactions, &unposted, &sheet, &chart, options, notes).await?;
        }
        let already_imported = in_file - transactions.len();
        let mut books = Self {
            label,
            scope: Scope::chosen(options),
            caller,
            path,
            assets,
            chart,
            existing,
            transactions,
            order: Vec::new(),
            already_imported,
            credit_limits: BTreeMap::new(),
            credit_accounts: options.credit_accounts.clone(),
            file_balances,
            reversals,
        };
        if let Some(sheet) = accounts {
            let money = MoneyReader::new(&sheet, &books.assets, options);
            let mut difference = check_chart(&money, &books.chart, &books.closing_balances());
            // A chart alone posts nothing, and its journal can follow.
            notes.extend(difference.take_if(|_| options.transactions.is_none()).map(|question| question.text));
            unless_open(Ok(()), Vec::from_iter(difference))?;
        }
        books.check_types()?;
        books.note_accounts(notes);
        books.check_permissions()?;
        books.check_account_states()?;
        books.check_periods(client).await?;
        let items = books.stock_items(client).await?;
        books.order = books.funded_order(&items, notes)?;
        books.check_maxima(client).await?;
        books.check_outflows(client, notes).await?;
        notes.extend(options.reading.unused_values());
        Ok(books)
    }

    /// Returns what [`Self::execute`] adds to the ledger.
    #[must_use]
    pub fn summary(&self) -> Summary<'_> {
        let mut accounts: Vec<&Account> = self.new_accounts().collect();
        accounts.sort_by_key(|account| &account.name);
        let new_accounts = accounts.iter().map(|it| NewAccount { open: &it.open, is_listed: it.line.is_some() });
        Summary {
            new_assets: &self.assets.new,
            existing_accounts: self.chart.accounts.len() - accounts.len(),
            new_accounts: new_accounts.collect(),
            new_transactions: self.transactions.len(),
            days: self.transactions.first().zip(self.transactions.last()).map(|(first, last)| (first.day, last.day)),
            already_imported: self.already_imported,
        }
    }

    /// Sends the commands, and calls `progress` with the number that have completed. Returns the totals.
    ///
    /// # Errors
    /// Returns an error that reports the progress so far if a request fails or a command is rejected.
    pub async fn execute(&self, client: &Client, progress: &dyn Fn(usize)) -> Result<Vec<ControlTotal>, ImportError> {
        send::send(client, self, progress).await?;
        self.totals(client).await.map_err(|error| after_completion(&error))
    }

    fn note_accounts(&self, notes: &mut Vec<String>) {
        let mut note = |remark: &str, applies: fn(&Account) -> bool| {
            let names = listed(self.new_accounts().filter(|it| applies(it)).map(|account| &account.name), ", ");
            notes.extend((!names.is_empty()).then(|| format!("{remark}: {names}")));
        };
        note(
            "new accounts found only in transactions, with the type from their rows, --type or their first segment",
            |it| it.line.is_none(),
        );
        note("new issuers, which may permanently go below zero", |it| it.open.issuer);
        let existing = self.existing.iter().flatten().filter_map(|it| it.account.as_ref());
        let names = list(existing.filter(|it| it.r#type() == api::AccountType::Unspecified).map(|it| &it.name));
        let remark = "existing accounts without a type, which reports cannot classify (`account describe` sets one)";
        notes.extend((!names.is_empty()).then(|| format!("{remark}: {names}")));
    }
}

/// Adds the new accounts without a type to an error, unless an assumed option resolves it with all rows. The check of
/// the funds then names them.
fn with_missing_types(error: ImportError, chart: &Chart, existing: &[Option<ExistingAccount>]) -> ImportError {
    let mut questions = error.questions();
    let new = chart.accounts.iter().zip(existing).filter(|it| it.1.is_none()).map(|it| &it.0.open);
    let names: Vec<&str> =
        new.filter(|it| it.r#type() == api::AccountType::Unspecified && !it.issuer).map(|it| &*it.name).collect();
    let mut assumptions = questions.iter().filter_map(|question| question.assumption.as_ref());
    if names.is_empty() || assumptions.any(|option| !option.starts_with("--skip-rows")) {
        return error;
    }
    let advice = "Specify --accounts or --type NAME=TYPE (NAME can end in *)";
    questions.push(format!("these new accounts have no type: {}. {advice}", names.join(", ")).into());
    ImportError::Questions(questions)
}

fn unlisted_accounts(chart: &Chart, existing: &[Option<ExistingAccount>]) -> Option<Question> {
    let names = list(chart.unlisted().into_iter().filter(|it| existing[*it].is_none()).map(|it| chart.name(it)));
    (!names.is_empty()).then(|| {
        Question::new(format!("the chart of accounts does not list {names}"))
            .answer("--unknown-accounts add", "if these are further accounts, and not misspelled")
    })
}

/// The stages that do not depend on the ledger's state.
pub(crate) struct Files {
    pub chart: Chart,
    accounts: Option<Sheet>,
    journal: Option<Sheet>,
    unposted: UnpostedEntries,
    pub questions: Vec<Question>,
    pub openings: Vec<Opening>,
}

impl Files {
    /// Reads and maps both files, and interprets the chart of accounts.
    pub fn open(options: &BooksOptions, notes: &mut Vec<String>) -> Result<Self, ImportError> {
        let mut chart = Chart::new(options)?;
        let with_types = |accounts: &mut Sheet| {
            find_types(accounts, options, |text| chart.type_of(text).is_some());
            Ok(())
        };
        let prepare = |journal: &mut Sheet| {
            normalize(journal, options)?;
            find_account_types(journal, options, |text| chart.type_of(text));
            Ok(())
        };
        let accounts =
            options.accounts.as_ref().map(|file| Sheet::read(file, &CHART, options, notes, with_types)).transpose()?;
        let journal = options
            .transactions
            .as_ref()
            .map(|file| Sheet::read(file, &JOURNAL, options, notes, prepare))
            .transpose()?;
        let keys: Vec<String> = accounts.iter().chain(&journal).flat_map(Sheet::metadata_keys).map(plain).collect();
        if let Some(heading) = options.metadata.iter().find(|heading| !keys.contains(&plain(heading))) {
            return Err(ImportError::option("--metadata", format!("no file has a column {heading:?}")));
        }
        let mut questions = Vec::new();
        if let Some(sheet) = &accounts {
            questions = of_chart(sheet, journal.as_ref(), &options.reading, |text| chart.type_of(text).is_some());
            // A chart requires no type column, so only the passes of an import that has already stopped request one.
            if questions.is_empty() && options.new_assets.iter().any(|it| it.0 == UNKNOWN) {
                questions.extend(of_possible_types(sheet, &options.reading));
            }
            questions.extend(chart.unknown_types(sheet));
            if let Err(error) = chart.read(sheet, notes) {
                return unless_open(Err(error), questions);
            }
            if let Some(journal) = &journal {
                chart.link(sheet, journal);
            }
        }
        questions.extend(journal.iter().flat_map(|sheet| of_journal(sheet, options)));
        Ok(Self { chart, accounts, journal, unposted: UnpostedEntries::default(), questions, openings: Vec::new() })
    }

    /// Interprets and reconciles the journal. `today` is in days since 1970-01-01.
    pub fn transactions(
        &mut self,
        options: &BooksOptions,
        assets: &Assets,
        today: i32,
        notes: &mut Vec<String>,
    ) -> Result<Vec<Transaction>, ImportError> {
        let Some(sheet) = &self.journal else { return Ok(Vec::new()) };
        let has_open_columns = !self.questions.is_empty();
        let mut lines = LineRemarks::default();
        let money = MoneyReader::new(sheet, assets, options);
        let result = journal::read(&money, &mut self.chart, options, today, &mut lines).and_then(|mut journal| {
            self.unposted = UnpostedEntries::of(sheet, &journal.roles, options.reading.date_order);
            self.questions.extend(check_totals(&money, &journal.roles));
            self.questions.extend(reversals::check(&money, &journal.roles, &options.reading));
            self.questions.extend(check_effect(sheet, &journal.entries));
            self.questions.extend(check_duplicates(sheet, &journal.entries));
            match check_balances(&money, &journal, &self.chart) {
                Ok(openings) => self.openings = openings,
                Err(question) => self.questions.push(question),
            }
            self.questions.extend(vouchers::join(sheet, &mut journal.entries));
            transactions::build(sheet, journal.entries, &mut self.chart, assets, options, &mut lines)
        });
        let future = format!("dated after today ({} UTC), but the money moves at once", dates::format(today));
        for transaction in result.iter().flatten().filter(|it| it.day > today && !it.legs.is_empty()) {
            lines.add(transaction.line, &future);
        }
        // A skipped row can be the cause of an error, so the notes are reported in either case.
        lines.report(&sheet.path, notes);
        let transactions = match result {
            Ok(transactions) => transactions,
            // A wrong reading of the columns makes valid rows look invalid, so the next pass judges the rows.
            Err(_) if has_open_columns => return Err(ImportError::Questions(std::mem::take(&mut self.questions))),
            error => return unless_open(error, std::mem::take(&mut self.questions)),
        };
        if transactions.iter().all(|it| it.legs.is_empty())
            && sheet.skipped_rows.iter().any(|row| sheet.amounts(row).next().is_some())
        {
            self.questions.push(Question::new("--skip-rows leaves no transaction to import").at(sheet.path.display()));
        }
        let overlap = check_overlap(sheet, &transactions).filter(|it| !self.questions.contains(it));
        self.questions.extend(overlap);
        Ok(transactions)
    }
}
