//! Imports accounts and transactions through the command line.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::process::Stdio;
use std::time::{Duration, Instant};

use counterfoil::client::api::{self, command::Body};
use counterfoil::client::{Client, ClientOptions, id_to_bytes, random_id};
use serde_json::Value;

use crate::support::dev::{Dev, TIMEOUT, free_ports};

const MOVEMENTS: &str = "Date,Debit account,Credit account,Amount,Memo\n";
const NUMBERED: &str = "Id,Date,Debit account,Credit account,Amount\n";

/// A cluster of one node, and a directory for the files to import.
pub struct Books {
    dev: Dev,
    pub client: Client,
    pub runtime: tokio::runtime::Runtime,
    dir: tempfile::TempDir,
}

impl Books {
    pub fn start() -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let dev = Dev::start_with(&dir.path().join("dev"), free_ports(), &["--nodes", "1"]);
        let runtime = tokio::runtime::Runtime::new().expect("a runtime");
        let endpoints: Vec<&str> = dev.endpoints().collect();
        let client = runtime.block_on(async { Client::new(&endpoints, ClientOptions::default()) }).expect("a client");
        Self { dev, client, runtime, dir }
    }

    /// Writes a file and returns its path.
    pub fn file(&self, name: &str, contents: impl AsRef<[u8]>) -> String {
        let path = self.dir.path().join(name);
        std::fs::write(&path, contents).expect("a writable directory");
        path.display().to_string()
    }

    fn run(&self, journal: impl AsRef<[u8]>, options: &[&str]) -> (i32, String, String) {
        let path = self.file("journal.csv", journal);
        let import = ["ctl", "--output", "json", "books", "import", "--currency", "USD", "--transactions", &path];
        self.dev.run(&[&import, options].concat())
    }

    /// Imports a journal. Returns the numbers of new and of earlier transactions.
    pub fn import(&self, journal: impl AsRef<[u8]>, options: &[&str]) -> [u64; 2] {
        let (code, output, notes) = self.run(journal, options);
        assert_eq!(code, 0, "{notes}");
        let summary: Value = serde_json::from_str(&output).expect("JSON");
        ["transactions_imported", "transactions_imported_earlier"].map(|key| summary[key].as_u64().expect("a count"))
    }

    /// Asserts that a dry run and an import both fail with this exit code and message, and change nothing.
    fn assert_fails(&self, journal: &str, options: &[&str], exit_code: i32, parts: &[&str]) {
        let before = self.sequence();
        for mode in [&["--dry-run"][..], &[]] {
            let (code, _, error) = self.run(journal, &[options, mode].concat());
            assert!(code == exit_code && parts.iter().all(|part| error.contains(part)), "{code}: {error}");
        }
        assert_eq!(self.sequence(), before);
    }

    fn sequence(&self) -> u64 {
        let response = self.runtime.block_on(self.client.list_assets(api::ListAssetsRequest::default()));
        response.expect("the assets").position.expect("a position").sequence
    }

    fn execute(&self, key: Option<&str>, body: Body) -> api::CommandResult {
        let id = key.map_or_else(|| id_to_bytes(random_id()), |key| key.to_owned().into());
        let command = api::Command { id, linked: false, body: Some(body) };
        self.runtime.block_on(self.client.execute(command)).expect("a result")
    }

    fn close_through(&self, date: &str) {
        let close = api::ClosePeriod { through_date: date.to_owned(), reopen: true };
        assert_eq!(self.execute(None, Body::ClosePeriod(close)).rejection, 0);
    }

    pub fn trial_balance(&self, request: api::GetTrialBalanceRequest) -> Vec<api::TrialBalanceRow> {
        let response = self.runtime.block_on(self.client.get_trial_balance(request)).expect("a trial balance");
        assert_eq!(response.next_page_token, "");
        response.rows
    }

    /// Returns an account's debits minus credits through a date. The account must have only one asset.
    fn balance(&self, name: &str, through: &str) -> i64 {
        let (name_prefix, through_date) = (name.to_owned(), through.to_owned());
        let rows = self.trial_balance(api::GetTrialBalanceRequest { name_prefix, through_date, ..Default::default() });
        rows.iter().map(|row| row.debit as i64 - row.credit as i64).sum()
    }

    fn account(&self, name: &str) -> api::Account {
        let request = api::ListNamedAccountsRequest { name_prefix: name.to_owned(), ..Default::default() };
        let mut response = self.runtime.block_on(self.client.list_named_accounts(request)).expect("the accounts");
        response.accounts.remove(0).account.expect("an account")
    }

    fn transaction(&self, key: &str) -> Option<api::TransactionDetails> {
        let request = api::GetTransactionRequest { transaction_id: key.to_owned().into(), ..Default::default() };
        self.runtime.block_on(self.client.get_transaction(request)).ok()?.transaction
    }
}

fn entries(metadata: &[api::MetadataEntry]) -> BTreeMap<&str, &str> {
    metadata.iter().map(|entry| (entry.key.as_str(), entry.value.as_str())).collect()
}

#[test]
fn a_dry_run_predicts_the_import_of_a_chart_and_a_journal() {
    let books = Books::start();
    let journal = include_str!("../../docs/guides/books/journal.csv");
    let chart = books.file("accounts.csv", include_str!("../../docs/guides/books/accounts.csv"));
    let before = books.sequence();
    let (code, predicted, notes) = books.run(journal, &["--accounts", &chart, "--dry-run"]);
    assert_eq!((code, books.sequence()), (0, before), "{notes}");
    assert!(notes.contains("ignored columns: \"Class\"") && notes.contains("segment: expenses:fees"), "{notes}");
    let (_, reported, notes) = books.run(journal, &["--accounts", &chart, "--metadata", "class"]);
    assert_eq!(predicted.replace("\"dry_run\": true", "\"dry_run\": false"), reported, "{notes}");

    let accounts = ["shop:bank", "shop:wallets:ann", "expenses:fees"].map(|name| books.account(name));
    let (asset, liability) = (api::AccountType::Asset, api::AccountType::Liability);
    let expected = [(asset, false), (liability, false), (api::AccountType::Expense, false)];
    assert_eq!(accounts.each_ref().map(|account| (account.r#type(), account.issuer)), expected);
    assert_eq!(entries(&accounts[0].metadata), [("code", "1000")].into());
    let sale = books.transaction("import:books:id:3").expect("the transaction");
    assert_eq!([&sale.effective_date, &sale.memo, &sale.reference], ["2024-02-03", "Café order", "INV-1"]);
    assert_eq!(entries(&sale.metadata), [("Class", "Web"), ("import", "books")].into());
    assert_eq!(["2024-01-14", "2024-01-31", ""].map(|date| books.balance("shop:wallets", date)), [0, -10_000, -7_000]);

    let conflicting = books.file("accounts.csv", "Name,Type\nshop:sales,Equity\n");
    books.assert_fails(journal, &["--accounts", &conflicting], 1, &["shop:sales (line 2) has the type revenue"]);
    let numbered = books.file("accounts.csv", "Name,Nr,Type\nshop:till,1,Asset\n");
    let options = ["--accounts", &numbered, "--account-columns", "number=Nr"];
    books.assert_fails(journal, &options, 1, &["shop:till cannot have the number 1"]);
    books.file("accounts.csv", "Name,Nr,Type\nshop:till,777,Asset\n");
    assert_eq!((books.import(journal, &options), books.account("shop:till").account_id), ([0, 3], 777));
}

#[test]
fn importing_again_adds_only_what_is_missing() {
    let books = Books::start();
    let row = "2024-01-31,assets:till,income:café,2.50,Crème\n";
    let journal = format!("{MOVEMENTS}{row}{row}");
    assert_eq!(books.import(&journal, &[]), [2, 0], "identical rows are distinct transactions");
    let saved_again = journal.replace(',', ";").replace("2.50", "2,5").replace("2024-01-31", "31.1.2024");
    let utf_16: Vec<u8> = format!("\u{feff}{saved_again}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(books.import(utf_16, &[]), [0, 2]);
    let latin_1: Vec<u8> = journal.chars().map(|letter| letter as u8).collect();
    let (code, _, error) = books.run(&latin_1, &[]);
    assert!(code == 1 && error.contains("Crème\" with --encoding windows-1252"), "{code}: {error}");
    assert_eq!(books.import(latin_1, &["--encoding", "windows-1252"]), [0, 2]);
    let longer = format!("{MOVEMENTS}2023-12-01,assets:till,income:café,1,Backdated\n{row}{row}{row}");
    assert_eq!(books.import(&longer, &[]), [2, 2]);
    books.assert_fails(&longer.replace("2023-12-01", "2023-12-02"), &[], 1, &["2023-12-01 \"Backdated\"", "lines 2"]);
    assert_eq!(books.balance("assets:till", ""), 850);

    let first = format!("{NUMBERED}1,2024-01-31,assets:bank,income:rent,10\n");
    let second =
        format!("{NUMBERED}1,2024-02-29,assets:bank,income:rent,20\n2,2024-03-31,assets:bank,income:rent,30\n");
    books.assert_fails(&first, &[], 1, &["changed or missing", "--label"]);
    assert_eq!(books.import(&first, &["--label", "rent"]), [1, 0]);
    assert_eq!(books.import(first.replace("\n1,", "\n1.0,"), &["--label", "rent"]), [0, 1]);
    books.assert_fails(&first.replace("\n1,", "\n001,"), &["--label", "rent"], 1, &["lines 2", "other ids"]);
    books.assert_fails(&second, &["--label", "rent"], 1, &["differ", "1 (line 2)", "--label"]);
    books.assert_fails(&first.replace(",10\n", ",0\n"), &["--label", "rent"], 1, &["differ", "1 (line 2)"]);
    assert_eq!(books.import(format!("{first}9,2024-02-01,assets:bank,income:rent,0\n"), &["--label", "rent"]), [0, 1]);
    assert_eq!(books.import(&second, &["--label", "rent 2"]), [2, 0]);
    assert_eq!(
        books.import(format!("{NUMBERED}3,2024-04-30,assets:bank,income:rent,40\n"), &["--label", "rent"]),
        [1, 0]
    );
    assert_eq!(books.balance("assets:bank", ""), 10_000);
}

#[test]
fn a_wallet_becomes_an_issuer_only_on_request() {
    let books = Books::start();
    let spend = "1,2024-01-10,wallets:ann,income:sales,30\n";
    let journal = format!("{NUMBERED}{spend}2,2024-01-20,assets:bank,wallets:ann,25\n");
    books.assert_fails(&journal, &[], 1, &["no type: wallets:ann."]);

    let funded = format!("{journal}3,2024-01-25,assets:bank,wallets:ann,5\n");
    let (code, _, notes) = books.run(&funded, &["--type", "wallets=liability"]);
    assert!(code == 0 && notes.contains("that fund them, with their original dates: lines 2"), "{notes}");
    let ann = books.account("wallets:ann");
    assert_eq!((ann.issuer, ann.r#type()), (false, api::AccountType::Liability));
    assert_eq!(["2024-01-10", ""].map(|date| books.balance("wallets:ann", date)), [3_000, 0]);

    let overdrawn = format!("{NUMBERED}4,2024-02-01,wallets:ann,income:sales,1\n");
    books.assert_fails(
        &overdrawn,
        &["--issuer", "wallets"],
        3,
        &["INSUFFICIENT_AVAILABLE", "wallets:ann (existing) is 1.00 USD short on line 2"],
    );
    let (code, _, notes) =
        books.run(overdrawn.replace("ann", "bob"), &["--issuer", "wallets", "--type", "wallets=liability"]);
    assert!(code == 0 && notes.contains("permanently go below zero: wallets:bob"), "{notes}");
    assert!(books.account("wallets:bob").issuer);

    books.dev.ctl(&["account", "freeze", &ann.account_id.to_string()]);
    let deposit = format!("{NUMBERED}5,2024-02-02,assets:bank,wallets:ann,1\n");
    books.assert_fails(&deposit, &[], 3, &["ACCOUNT_FROZEN", "line 2 uses wallets:ann"]);
}

#[test]
fn a_rejected_transaction_can_be_imported_after_the_cause_is_fixed() {
    let books = Books::start();
    let first = format!("{NUMBERED}1,2023-12-30,assets:bank,equity:founder,1\n");
    assert_eq!(books.import(&first, &[]), [1, 0]);
    books.close_through("2023-12-31");
    assert_eq!(books.import(&first, &[]), [0, 1], "a closed period affects only new transactions");
    let journal = format!(
        "{first}2,2023-12-31,assets:bank,equity:founder,10\n3,2023-12-31,assets:bank,equity:founder,20\n\
         4,2024-01-05,equity:founder,assets:bank,31\n"
    );
    books.assert_fails(&journal, &[], 3, &["PERIOD_CLOSED", "through 2023-12-31", "lines 3, 4"]);

    // Simulate earlier imports during which the period was closed, so that the ledger rejected their commands. In those
    // imports, transaction 3 had a different amount.
    let asset_id = books.transaction("import:books:id:1").expect("the transaction").legs[0].asset_id;
    for (key, amount) in [("import:books:id:2", 1_000), ("import.1:books:id:2", 1_000), ("import:books:id:3", 5)] {
        let (debit_account, credit_account) = ("assets:bank".to_owned(), "equity:founder".to_owned());
        let transaction = api::Transaction {
            legs: vec![api::Leg { debit_account, credit_account, asset_id, amount, ..api::Leg::default() }],
            metadata: vec![api::MetadataEntry { key: "import".to_owned(), value: "books".to_owned() }],
            effective_date: "2023-12-31".to_owned(),
            ..api::Transaction::default()
        };
        assert_eq!(books.execute(Some(key), Body::Transaction(transaction)).rejection(), api::Rejection::PeriodClosed);
    }
    books.close_through("");
    assert_eq!([books.import(&journal, &[]), books.import(&journal, &[])], [[3, 1], [0, 4]]);
    assert_eq!(["2023-12-31", ""].map(|date| books.balance("assets:bank", date)), [3_100, 0]);
}

#[test]
fn a_killed_import_resumes() {
    const ROWS: u64 = 6_000;
    let books = Books::start();
    let mut journal = NUMBERED.to_owned();
    for id in 1..=ROWS {
        let _ = writeln!(journal, "{id},2024-01-31,assets:bank,income:sales,{id}");
    }
    let path = books.file("journal.csv", &journal);
    let mut import = books.dev.command(&["ctl", "books", "import", "--currency", "USD", "--transactions", &path]);
    let mut import = import.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the import starts");
    let deadline = Instant::now() + TIMEOUT;
    while books.transaction("import:books:id:1").is_none() && Instant::now() < deadline {
        std::thread::sleep(Duration::from_millis(5));
    }
    import.kill().and_then(|()| import.wait()).expect("the import ends");
    let [new, earlier] = books.import(&journal, &[]);
    assert!(earlier > 0 && new + earlier == ROWS, "{new} new, {earlier} earlier");
    assert_eq!(books.balance("assets:bank", ""), (ROWS * (ROWS + 1) / 2 * 100) as i64);
}

#[test]
fn a_workbook_has_typed_dates_and_numbers() {
    let books = Books::start();
    let mut workbook = rust_xlsxwriter::Workbook::new();
    let sheet = workbook.add_worksheet();
    let date = rust_xlsxwriter::ExcelDateTime::from_ymd(2024, 2, 1).expect("a date");
    let format = rust_xlsxwriter::Format::new().set_num_format("dd/mm/yyyy");
    sheet.write_row(0, 0, ["Debit", "Credit", "Amount", "Date"]).expect("the header");
    sheet.write_row(1, 0, ["assets:bank", "income:sales"]).expect("the accounts");
    sheet.write(1, 2, 0.1 + 0.2).and_then(|sheet| sheet.write_with_format(1, 3, &date, &format)).expect("the values");
    assert_eq!(books.import(workbook.save_to_buffer().expect("a workbook"), &["--decimal", "comma"]), [1, 0]);
    assert_eq!(["2024-01-31", "2024-02-01"].map(|date| books.balance("assets:bank", date)), [0, 30]);
}

#[test]
fn an_import_is_reconciled_with_the_ledger() {
    let books = Books::start();
    let chart = books.file("accounts.csv", "Code,Name,Type\n1-1,Bank,Asset\n4-1,Sales,Revenue\n3-1,Drawings,Equity\n");
    let journal =
        format!("{NUMBERED}1,2024-01-02,Bank,Sales,100\n2,2024-01-10,Drawings,Bank,20\n3,2024-01-20,Bank,Sales,5\n");
    books.assert_fails(&journal.replace("Sales,5", "Slaes,5"), &["--accounts", &chart], 1, &["does not list Slaes"]);
    let (_, _, notes) = books.run(&journal, &["--accounts", &chart]);
    assert!(notes.contains("net debits in USD: 105.00 in the files, 105.00 in the ledger"), "{notes}");
    assert!(
        notes.contains("Drawings gets a credit limit of 20.00 USD") && !books.account("Drawings").issuer,
        "{notes}"
    );

    let replaced = journal.replace("2,2024-01-10,Drawings,Bank,20", "4,2024-01-10,3-1,1-1,30");
    books.assert_fails(&replaced, &[], 1, &["import:books:id:2", "transaction reverse"]);
    books.dev.ctl(&["transaction", "reverse", "import:books:id:2", "--date", "2024-01-10"]);
    books.assert_fails(&replaced, &[], 3, &["Drawings (existing) is 10.00 USD short", "--grant-credit"]);
    assert_eq!(books.import(&replaced, &["--grant-credit", "Drawings"]), [1, 2]);
    assert_eq!(books.balance("Drawings", ""), 3_000);

    let february = "Id,Date,Account,Amount,Balance\n5,2024-02-01,Bank,-10,65\n5,2024-02-01,Drawings,10,40\n";
    books.assert_fails(&february.replace("65", "99"), &[], 1, &["Bank (line 2) imply opening balances"]);
    assert_eq!(books.import(february, &["--grant-credit", "Drawings"]), [1, 0]);

    let asset_id = books.transaction("import:books:id:1").expect("the transaction").legs[0].asset_id;
    let [bank, sales] = ["Bank", "Sales"].map(|name| books.account(name).account_id);
    let maximum = api::SetAccountAsset { account_id: bank, asset_id, balance_max: Some(0), ..Default::default() };
    let hold = api::Transfer {
        debit_account_id: sales,
        credit_account_id: bank,
        asset_id,
        amount: 6_000,
        pending: true,
        ..Default::default()
    };
    for body in [Body::SetAccountAsset(maximum), Body::Transfer(hold)] {
        assert_eq!(books.execute(None, body).rejection, 0);
    }
    books.assert_fails(
        &format!("{NUMBERED}6,2024-03-01,Drawings,Bank,6\n"),
        &["--grant-credit", "Drawings"],
        3,
        &["BALANCE_ABOVE_MAX", "line 2"],
    );
}

#[test]
fn all_questions_come_in_one_round_and_later_exports_are_checked() {
    let books = Books::start();
    let open = "Id,Date,Account,Amount,Currency\n1,01/02/2024,Till,5,SEK\n1,01/02/2024,Safe,-1,CAD\n";
    books.assert_fails(open, &[], 1, &["--date-order", "SEK=", "CAD=", "--conversion-account", "no type: Till, Safe"]);
    let unbalanced = "Id,Date,Account,Amount\n1,2024-01-02,Till,5\n1,2024-01-02,Safe,-4\n";
    books.assert_fails(unbalanced, &[], 1, &["does not balance", "no type: Till, Safe"]);
    let indented = "Entry No,Date,Description,,Dr,Cr\n1,mar 2,Till,,5,\n2,mar 2,,Sales,,5\n";
    books.assert_fails(indented, &[], 1, &["debit-account=Description,credit-account=#4", "(year)=", "--columns id="]);

    let journal = "Id,Date,Debit,Credit,Amount,Status\n1,2024-03-01,assets:bank,income:sales,5,Posted\n";
    let chart = books.file("accounts.csv", "Name,Balance\nassets:bank,9\nincome:sales,5\n");
    books.assert_fails(journal, &["--accounts", &chart], 1, &["the balances of assets:bank (line 2: 5 instead of 9)."]);
    assert_eq!(books.import(journal, &[]), [1, 0]);
    books.assert_fails(&journal.replace("Posted", "Voided"), &[], 1, &["no longer posted", "import:books:id:1"]);

    books.dev.ctl(&["transaction", "reverse", "import:books:id:1"]);
    books.assert_fails(journal, &[], 1, &["then reversed", "--keep-rows 2"]);
    assert_eq!([books.import(journal, &["--keep-rows", "2"]), books.import(journal, &[])], [[1, 0], [0, 1]]);
    assert_eq!(books.balance("assets:bank", ""), 500);

    books.file("accounts.csv", "Name,Balance\nassets:bank,70\nincome:sales,0\n");
    books.assert_fails(
        journal,
        &["--accounts", &chart],
        1,
        &["balances of assets:bank (line 2: 5 instead of 70), income:sales (line 3: 5 instead of 0)"],
    );

    assert_eq!(books.import(format!("{journal}2,2024-03-01,assets:bank,income:sales,7,Posted\n"), &[]), [1, 1]);
    books.assert_fails(journal, &[], 1, &["no longer has them: import:books:id:2"]);
    assert_eq!(books.import(journal, &["--value", "import:books:id:2=keep"]), [0, 1]);
}

#[test]
fn codes_vouchers_and_reversals_carry_over_to_later_imports() {
    let books = Books::start();
    let coded = |id: u32, debit: &str| {
        format!("Id,Date,Account Code,Account,Amount\n{id},2024-01-0{id},{debit},5\n,,40,income:sales,-5\n")
    };
    assert_eq!(books.import(coded(1, "10,assets:bank"), &[]), [1, 0]);
    books.assert_fails(&coded(2, "11,assets:bank"), &[], 1, &["assets:bank has the code 10"]);
    let renamed = coded(2, "10,assets:giro");
    books.assert_fails(&renamed, &[], 1, &["--value assets:giro=assets:bank"]);
    assert_eq!(books.import(&renamed, &["--value", "assets:giro=assets:bank"]), [1, 0]);
    assert_eq!(books.balance("assets:bank", ""), 1_000);
    let chart = books.file("accounts.csv", "Code,Name\n10,assets:giro\n40,income:sales\n");
    books.assert_fails(&renamed, &["--accounts", &chart], 1, &["--value assets:giro=assets:bank"]);
    assert_eq!(books.import(&renamed, &["--accounts", &chart, "--value", "assets:giro=assets:bank"]), [0, 1]);

    let first = format!("{NUMBERED}1,2024-01-01,10,40,5\n");
    books.assert_fails(&format!("{first}3,2024-01-01,10,40,6\n"), &[], 1, &["no longer has them: import:books:id:2"]);
    books.dev.ctl(&["transaction", "reverse", "import:books:id:1", "2.00"]);
    assert!(books.run(&first, &[]).2.contains("5.00 in the files, 3.00 in the ledger"));

    let voucher = "Voucher No,Date,Debit,Credit,Amount\nJ1,2024-03-01,10,40,5\n";
    assert_eq!([(); 2].map(|()| books.import(voucher, &["--label", "till"])), [[1, 0], [0, 1]]);
    books.assert_fails(&voucher.replace("J1", "J2"), &["--label", "till"], 1, &["changed or missing"]);
}

#[test]
fn accounts_that_share_a_name_stay_apart_in_later_imports() {
    let books = Books::start();
    let journal = |name: &str, entries: &[(u32, u32)]| {
        let rows =
            |(id, code): &(u32, u32)| format!("{id},2024-01-0{id},{code},{name},{id}\n,,40,income:sales,-{id}\n");
        format!("Id,Date,Account Code,Account,Amount\n{}", String::from_iter(entries.iter().map(rows)))
    };
    let separate = ["--value", "(codes)=separate"];
    assert_eq!(books.import(journal("assets:bank", &[(1, 10), (2, 11)]), &separate), [2, 0]);
    assert_eq!(books.import(journal("assets:bank", &[(3, 11)]), &separate), [1, 0]);
    assert_eq!(books.import(journal("assets:bank", &[(4, 10), (5, 11)]), &[]), [2, 0]);
    assert_eq!(["assets:bank (10)", "assets:bank (11)"].map(|name| books.balance(name, "")), [500, 1_000]);

    assert_eq!(books.import(journal("assets:till", &[(6, 20)]), &[]), [1, 0]);
    books.assert_fails(&journal("assets:till", &[(7, 21)]), &[], 1, &["--value '(codes)=separate'"]);
    assert_eq!(books.import(journal("assets:till", &[(7, 21)]), &separate), [1, 0]);
    assert_eq!(books.import(journal("assets:till", &[(7, 21), (8, 20), (9, 22)]), &separate), [2, 1]);
    let tills = ["assets:till", "assets:till (21)", "assets:till (22)"];
    assert_eq!(tills.map(|name| books.balance(name, "")), [1_400, 700, 900]);
}

#[test]
fn a_prefix_selects_one_of_several_books_with_the_same_label() {
    let books = Books::start();
    let journal = |tenant: &str, count: u32| {
        let row = |id| format!("{id},2024-03-01,{tenant}:cash,{tenant}:capital,{id}\n");
        format!("{NUMBERED}{}", String::from_iter((1..=count).map(row)))
    };
    assert_eq!(books.import(journal("club", 3), &["--issuer", "club", "--type", "club=equity"]), [3, 0]);
    books.assert_fails(&journal("shop", 1), &["--issuer", "shop"], 1, &["--value '(books)=shop'"]);
    let shop = ["--issuer", "shop", "--type", "shop=equity", "--value", "(books)=shop"];
    assert_eq!(books.import(journal("shop", 1), &shop), [1, 0]);
    assert_eq!(books.import(journal("shop", 2), &shop), [1, 1]);
    assert_eq!(books.import(journal("club", 4), &["--value", "(books)=club"]), [1, 3]);
    assert_eq!(["club:cash", "shop:cash"].map(|name| books.balance(name, "")), [1_000, 300]);
    books.assert_fails(&journal("shop", 2).replace(",2\n", ",7\n"), &shop, 1, &["differ from those imported"]);
    books.assert_fails(&journal("club", 4), &shop, 2, &["outside shop", "lines 2-5"]);
}

#[test]
fn a_chart_with_balances_can_precede_its_journal() {
    let books = Books::start();
    let chart = books.file("accounts.csv", "Name,Balance\nassets:bank,5\n");
    let (code, _, notes) = books.dev.run(&["ctl", "books", "import", "--accounts", &chart]);
    assert!(code == 0 && notes.contains("does not give the balances of assets:bank"), "{notes}");
}

#[test]
fn another_users_transaction_with_the_same_id_is_no_changed_version() {
    let books = Books::start();
    let journal = format!("{NUMBERED}1,2024-03-01,assets:bank,income:sales,5\n");
    assert_eq!(books.import(&journal, &[]), [1, 0]);
    let (debit_account, credit_account) = ("assets:bank".to_owned(), "income:sales".to_owned());
    let asset_id = books.trial_balance(api::GetTrialBalanceRequest::default())[0].asset_id;
    let other = api::Transaction {
        legs: vec![api::Leg { debit_account, credit_account, asset_id, amount: 7, ..Default::default() }],
        metadata: vec![api::MetadataEntry { key: "import".to_owned(), value: "books".to_owned() }],
        ..Default::default()
    };
    assert_eq!(books.execute(Some("import.1:books:id:1"), Body::Transaction(other)).rejection, 0);
    assert_eq!(books.import(journal + "2,2024-03-02,assets:bank,income:sales,1\n", &[]), [1, 1]);
}

#[test]
fn a_chart_must_have_the_closing_balances() {
    let books = Books::start();
    let journal =
        format!("{MOVEMENTS}2024-03-01,assets:bank,income:sales,5,\n2024-03-02,assets:bank,income:sales,5,\n");
    let chart = |balance| books.file("accounts.csv", format!("Name,Balance\nassets:bank,{balance}\nincome:sales,\n"));
    books.assert_fails(&journal, &["--accounts", &chart(5)], 1, &["does not give the balances"]);
    assert_eq!(books.import(&journal, &["--accounts", &chart(10)]), [2, 0]);
}

#[test]
fn books_keep_the_reading_of_their_first_import() {
    let books = Books::start();
    let voucher = |number| {
        let rows = ["10,assets:a,5", "40,income:b,-5", "50,expenses:c,3", "12,assets:d,-3"];
        rows.map(|row| format!("2024-01-0{number},{number},{row}\n")).concat()
    };
    let journal = format!("Date,Voucher,Code,Account,Amount\n{}", voucher(1));
    assert_eq!(books.import(&journal, &["--columns", "voucher=,reference=Code"]), [2, 0]);
    assert_eq!(books.import(journal.clone() + &voucher(2), &[]), [2, 2]);
    assert_eq!(books.import(&journal, &["--label", "new"]), [1, 0]);
    let extended = journal.clone() + "2024-01-02,2,10,assets:a,7\n2024-01-02,2,,income:b,-7\n";
    assert_eq!(books.import(extended.replace("Voucher", "Voucher No"), &["--label", "new"]), [1, 1]);
    let repeated = journal + "2024-01-01,1,50,expenses:c,3\n2024-01-01,1,12,assets:d,-3\n";
    books.assert_fails(&repeated, &["--label", "repeated"], 1, &["--skip-rows 6-7"]);
    let untyped = "Date,Account,Amount\n2024-01-01,Income Tax,5\n2024-01-01,Loan to Ann,5\n2024-01-01,Bank,-10";
    let parts = ["no type: Income Tax, Loan to Ann, Bank.", "--type NAME=TYPE"];
    books.assert_fails(untyped, &["--label", "types"], 1, &parts);
}

#[test]
fn a_value_that_matches_nothing_gets_a_note() {
    let journal = "Date,Debit account,Credit account,Amount,Status\n2024-03-01,assets:till,equity:owner,5,Parked\n";
    let (code, _, notes) = Books::start().run(journal, &["--value", "Parked=include;Psoted=exclude"]);
    assert!(code == 0 && notes.contains("--value has no effect for \"psoted\":"), "{notes}");
}

#[test]
fn every_new_account_requires_a_type() {
    let books = Books::start();
    let journal = format!("{MOVEMENTS}2025-01-08,Till,Consulting fees,1000.00,\n2025-01-31,Office rent,Till,300.00,\n");
    let partial = ["--type", "Till=asset", "--type", "Office rent=expense"];
    books.assert_fails(&journal, &partial, 1, &["no type: Consulting fees.", "--type NAME=TYPE"]);
    let chart = books.file("accounts.csv", "Code,Name\n10,Till\n40,Consulting fees\n60,Office rent\n");
    books.assert_fails(&journal, &[&partial[..], &["--accounts", &chart]].concat(), 1, &["no type: Consulting fees."]);

    assert_eq!(books.import(&journal, &[&partial[..], &["--type", "Consulting fees=revenue"]].concat()), [2, 0]);
    let types = ["Consulting fees", "Office rent"].map(|name| books.account(name).r#type());
    assert_eq!(types, [api::AccountType::Revenue, api::AccountType::Expense]);

    let tips = format!("{MOVEMENTS}2025-02-01,Till,Tips,5.00,\n");
    let untyped = api::OpenAccount { name: "Tips".to_owned(), ..Default::default() };
    assert_eq!(books.execute(None, Body::OpenAccount(untyped)).rejection, 0);
    let (code, _, notes) = books.run(&tips, &["--label", "tips"]);
    assert!(code == 0 && notes.contains("existing accounts without a type"), "{notes}");
}

const OPENING: &str = "2024-06-01,assets:bank,equity:opening,500.00,Opening\n";
const PLUMBER: &str = "2024-06-10,expenses:repairs,assets:bank,80.00,Plumber\n";
const LUNCH: &str = "2024-06-20,expenses:food,assets:bank,15.00,Lunch\n";

/// Returns the key of the first transaction that a stopped import reports as removed.
fn removed_key(books: &Books, journal: &str) -> String {
    let (_, _, error) = books.run(journal, &[]);
    let (_, keys) = error.split_once("no longer has them: ").expect(&error);
    keys.split(' ').next().expect("a key").to_owned()
}

#[test]
fn a_row_that_was_removed_from_a_file_without_ids_stops_the_import() {
    let books = Books::start();
    assert_eq!(books.import([MOVEMENTS, OPENING, PLUMBER, PLUMBER, LUNCH].concat(), &[]), [4, 0]);
    let corrected = [MOVEMENTS, OPENING, PLUMBER, LUNCH].concat();
    let parts = ["no longer has them", "-2 (2024-06-10 \"Plumber\")", "transaction reverse"];
    books.assert_fails(&corrected, &[], 1, &parts);
    books.assert_fails(&[MOVEMENTS, OPENING, PLUMBER].concat(), &[], 1, &parts);

    let key = removed_key(&books, &corrected);
    assert_eq!(books.import(&corrected, &["--value", &format!("{key}=keep")]), [0, 3]);
    assert_eq!(books.import(&corrected, &["--value", "(removed)=keep"]), [0, 3]);
    books.dev.ctl(&["transaction", "reverse", &key]);
    assert_eq!(books.import(&corrected, &[]), [0, 3]);
    assert_eq!(books.balance("expenses:repairs", ""), 8_000);
    books.assert_fails(&[MOVEMENTS, OPENING, LUNCH].concat(), &[], 1, &["-1 (2024-06-10 \"Plumber\")"]);
}

#[test]
fn an_export_of_a_shorter_period_without_ids_stops_the_import() {
    let books = Books::start();
    let dinner = LUNCH.replace("Lunch", "Dinner");
    assert_eq!(books.import([MOVEMENTS, OPENING, PLUMBER, LUNCH, &dinner].concat(), &[]), [4, 0]);
    for (rows, absent) in [
        ([OPENING, PLUMBER, ""], "\"Lunch\""),
        ([OPENING, PLUMBER, LUNCH], "\"Dinner\""),
        ([PLUMBER, LUNCH, dinner.as_str()], "\"Opening\""),
    ] {
        let journal = MOVEMENTS.to_owned() + &rows.concat();
        books.assert_fails(&journal, &[], 1, &["no longer has them", absent]);
        assert_eq!(books.import(&journal, &["--value", "(removed)=keep"])[0], 0);
    }
}
