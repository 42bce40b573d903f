//! Tests of reading books in the layouts that accounting programs export.

use counterfoil_client::api;

use crate::base::error::unless_open;
use crate::base::report::listed;
use crate::books::Files;
use crate::interpret::books::assets::Assets;
use crate::interpret::books::chart::Account;
use crate::interpret::books::transactions::Transaction;
use crate::map::books::options::{BooksOptions, InputFile};

/// The files' contents: the accounts, the transactions, and the notes.
#[derive(Debug)]
pub struct Contents {
    pub accounts: Vec<String>,
    pub transactions: Vec<String>,
    pub openings: Vec<String>,
    pub keys: Vec<String>,
    notes: String,
}

pub fn options() -> BooksOptions {
    BooksOptions {
        label: "books".to_owned(),
        currency: Some("USD".to_owned()),
        new_assets: vec![("USD".to_owned(), 2), ("EUR".to_owned(), 2)],
        ..BooksOptions::default()
    }
}

pub fn read_with(
    accounts: &str,
    journal: &(impl AsRef<[u8]> + ?Sized),
    mut options: BooksOptions,
) -> Result<Contents, String> {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let file = |name: &str, text: &[u8], given: Option<InputFile>| {
        let path = dir.path().join(name);
        std::fs::write(&path, text).expect("a file");
        (!text.is_empty()).then(|| InputFile { path, ..given.unwrap_or_default() })
    };
    options.accounts = file("accounts.csv", accounts.as_bytes(), options.accounts.take());
    options.transactions = file("journal.csv", journal.as_ref(), options.transactions.take());
    let assets = Assets::new(Vec::new(), &options).map_err(|error| error.to_string())?;
    let mut notes = Vec::new();
    let today = counterfoil_client::dates::parse("2026-06-15").expect("a date");
    let mut files = Files::open(&options, &mut notes).map_err(|error| error.to_string())?;
    let transactions = files.transactions(&options, &assets, today, &mut notes);
    let Files { chart, questions, openings, .. } = files;
    let transactions = unless_open(transactions, questions).map_err(|error| error.to_string())?;
    let describe = |transaction: &Transaction| {
        let Some(api::command::Body::Transaction(it)) = transaction.command(&chart, "books", 0).body else {
            panic!("not a transaction")
        };
        let leg = |leg: &api::Leg| {
            format!("{} > {} {} {}", leg.debit_account, leg.credit_account, leg.amount, assets.get(leg.asset_id).code)
        };
        format!("{} [{}] [{}] {}", it.effective_date, it.reference, it.memo, listed(it.legs.iter().map(leg), ", "))
    };
    let account = |it: &Account| format!("{} {:?} {}", it.name, it.open.r#type(), it.open.issuer);
    Ok(Contents {
        openings: openings.into_iter().map(|opening| opening.account).collect(),
        accounts: chart.accounts.iter().map(account).collect(),
        transactions: transactions.iter().map(describe).collect(),
        keys: transactions.iter().map(|it| it.identity.key("books", 0)).collect(),
        notes: notes.join("\n"),
    })
}

pub fn assert_contains(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part:?} is missing from {text:?}");
    }
}

#[test]
fn a_quickbooks_journal_has_titles_continuation_rows_and_totals() {
    let accounts = "Account List\n\nAccount #,Full name,Type,Balance\n1000,Checking,Bank,5\n,Sales,Income,\n\
                    ,Sales Tax,Other Current Liabilities,\nTOTAL,,,5\n\"Monday, Jan 6\"\n";
    let journal = "Acme Ltd\nJournal\n\n,Date,Transaction Type,Num,Name,Memo/Description,Account,Debit,Credit\n\
                   ,01/15/2024,Invoice,1001,Ann,\"Two\nlines\",1000 Checking,\"1,080.00\",\n\
                   ,,,,,Widgets,Sales,,\"1,000.00\"\n,,,,,,Sales Tax,,80.00\n,,,,,,,\"$1,080.00\",\"$1,080.00\"\n\
                   ,01/02/2024,Deposit,,,,Checking,5.00,\n,,,,,,Sales,,5.00\nTOTAL,,,,,,,\"$1,085.00\",\"$1,085.00\"\n";
    let books = read_with(accounts, journal, options()).expect("valid books");
    assert_eq!(books.accounts, ["Checking Asset false", "Sales Revenue false", "Sales Tax Liability false"]);
    assert_eq!(
        books.transactions,
        [
            "2024-01-02 [] [] Checking > Sales 500 USD",
            "2024-01-15 [1001] [Two lines; Widgets] Checking > Sales 100000 USD, Checking > Sales Tax 8000 USD"
        ]
    );
    let notes =
        ["above the header: lines 1, 2", "a total: lines 9, 12", "one line: line 5", "\"Transaction Type\", \"Name\""];
    assert_contains(&books.notes, &notes);
}

#[test]
fn a_gnucash_export_has_the_currency_of_each_posting_in_its_symbol() {
    let journal = "Date,Transaction ID,Description,Commodity/Currency,Full Account Name,Account Name,Amount With Sym,\
                   Amount Num.,Value Num.\n\
                   2024-03-01,aa01,Travel money,CURRENCY::USD,Assets:Euros,Euros,€100.00,100.00,110.00\n\
                   ,,,,Assets:Bank,Bank,-$110.00,-110.00,-110.00\n";
    assert_contains(&read_with("", journal, options()).expect_err("an exchange"), &["line 2", "--conversion-account"]);
    let books = read_with("", journal, BooksOptions { conversion_account: Some("FX".to_owned()), ..options() });
    let books = books.expect("valid books");
    assert_eq!(books.accounts, ["Assets:Euros Asset false", "Assets:Bank Asset false", "FX Equity true"]);
    assert_contains(&books.transactions[0], &["Assets:Euros > FX 10000 EUR", "FX > Assets:Bank 11000 USD"]);
    assert_eq!(books.keys, ["import:books:id:aa01"]);
}

#[test]
fn a_xero_journal_refers_to_codes_and_has_no_ids() {
    let accounts = "*Code,*Name,*Type,*Tax Code\n090,Bank,Bank,None\n200,Sales,Revenue,None\n";
    let rows = "Till,31 Mar 2024,090,250.00\nTill,31 Mar 2024,200,-250.00\n";
    let journal = format!("*Narration,*Date,*AccountCode,*Amount\n{rows}{rows}");
    let books = read_with(accounts, &journal, options()).expect("valid books");
    assert_eq!(books.transactions, ["2024-03-31 [] [Till] Bank > Sales 25000 USD"; 2]);
    assert_ne!(books.keys[0], books.keys[1]);
    assert_contains(&read_with("", &journal, options()).expect_err("no names"), &["code 090", "--accounts"]);
}

#[test]
fn the_same_movement_has_the_same_permanent_key_in_every_notation() {
    for journal in [
        "Date,Debit account,Credit account,Amount,Memo\n2024-01-31,a,b,1200.5,Rent\n",
        "Memo;Amount (USD);Credit;Debit;Date\r\nRent;1.200,50;b;a;31.01.2024\r\nTotal;1.200,50;;;\r\n",
        "Date\tDebit\tCredit\tAmount\tMemo\n1/31/2024\tb\ta\t($1,200.50)\tRent\n",
        "Date,Account,Amount,D/C,Memo\n20240131,b,1200.50,C,Rent\n20240131,a,1200.50,D,\n",
    ] {
        let books = read_with("", journal, options()).expect(journal);
        assert_eq!(books.transactions, ["2024-01-31 [] [Rent] a > b 120050 USD"], "{journal}");
        assert_eq!(books.keys, ["import:books:hash:41c026137c2c078560893d6f119b27b6-1"], "{journal}");
    }
}

#[test]
fn overlapping_exports_are_an_error_but_scattered_rows_are_not() {
    let journal = |rows: &[&str]| format!("Id,Date,Account,Amount\n{}\n", rows.join("\n"));
    let (debit, credit) = ("7,2024-01-31,a,5", "7,2024-01-31,b,-5");
    let other = "8,2024-01-31,a,1\n8,2024-01-31,b,-1";
    for (rows, line) in [
        ([debit, credit, other, debit, credit], "line 6: "),
        ([debit, credit, other, "7,2024-01-31,,", ",,a,5\n,,b,-5"], "line 7: "),
        ([debit, "7,2024-01-31,b,-€4", other, debit, "7,2024-01-31,b,-€4"], "line 6: "),
    ] {
        let error = read_with("", &journal(&rows), options()).expect_err("a duplicate");
        assert_contains(&error, &[line, "repeats a posting of transaction 7, which starts on line 2"]);
    }
    let adjacent = [debit, credit, debit, credit, other];
    assert_contains(&read_with("", &journal(&adjacent), options()).expect_err("a duplicate"), &["--skip-rows 4-5"]);
    for (rows, kept) in [([debit, other, debit, credit, credit], ""), (adjacent, "4-5")] {
        let mut options = options();
        options.set("keep-rows", kept).expect("valid lines");
        let books = read_with("", &journal(&rows), options).expect("valid books");
        assert_eq!(books.transactions, ["2024-01-31 [] [] a > b 1000 USD", "2024-01-31 [] [] a > b 100 USD"]);
    }
}

#[test]
fn a_lone_date_starts_a_transaction_and_a_labeled_total_is_skipped() {
    let journal = "Date,Account,Debit,Credit\n2024-01-31,a,5,\n,b,,5\n,Total January,5,5\n\
                   February 2024,,,\n2024-02-01,,,\n,a,7,\n,b,,7\n";
    let books = read_with("", journal, options()).expect("valid books");
    assert_eq!(books.transactions, ["2024-01-31 [] [] a > b 500 USD", "2024-02-01 [] [] a > b 700 USD"]);
    assert_eq!(books.accounts, ["a Unspecified false", "b Unspecified false"]);
    assert_contains(&books.notes, &["a total: line 4", "a title or comment: line 5"]);
    let error = read_with("", &journal.replace("02-01", "02-30"), options()).expect_err("an invalid date");
    assert_contains(&error, &["line 6", "not a valid date"]);
}

#[test]
fn an_id_without_amounts_is_kept_for_the_comparison_with_the_ledger() {
    let journal = "Id,Date,Debit account,Credit account,Amount\n1,2024-01-31,a,b,0\n,2024-01-31,a,b,0\n";
    let books = read_with("", journal, options()).expect("valid books");
    assert_eq!(books.keys, ["import:books:id:1"]);
    assert_contains(&books.notes, &["changes no balance: lines 2, 3"]);
}

#[test]
fn rounding_keeps_a_transaction_balanced() {
    let journal = "Id,Date,Account,Amount\n1,2024-01-31,a,0.335\n1,2024-01-31,b,0.335\n1,2024-01-31,c,-0.67\n";
    assert_contains(&read_with("", journal, options()).expect_err("3 places"), &["line 2, Amount", "--round"]);
    let books = read_with("", journal, BooksOptions { round: true, ..options() }).expect("valid books");
    assert_eq!(books.transactions, ["2024-01-31 [] [] a > c 34 USD, b > c 33 USD"]);
    assert_contains(&books.notes, &["rounded: lines 2, 3"]);
}

#[test]
fn two_digit_years_and_future_dates_are_noted() {
    let rows = ["31/12/68", "2026-06-15", "2026-06-16", "31/12/35"].map(|date| format!("{date},a,b,5\n")).concat();
    let books = read_with("", &format!("Date,Debit,Credit,Amount\n{rows}"), options()).expect("valid books");
    let days: Vec<&str> = books.transactions.iter().map(|it| &it[.."YYYY-MM-DD".len()]).collect();
    assert_eq!(days, ["1968-12-31", "2026-06-15", "2026-06-16", "2035-12-31"]);
    let future = "dated after today (2026-06-15 UTC), but the money moves at once: lines 4, 5";
    assert_contains(&books.notes, &["two-digit years are read as 1937 to 2036: lines 2, 5", future]);
}

#[test]
fn cr_and_dr_are_sides_only_in_a_signed_column() {
    let postings = |debit: &str| format!("Date,Account,Amount\n2024-01-31,b,5.00 CR\n2024-01-31,a,{debit}\n");
    for debit in ["5.00 DR", "5.00"] {
        let books = read_with("", &postings(debit), options()).expect(debit);
        assert_eq!(books.transactions, ["2024-01-31 [] [] a > b 500 USD"]);
    }
    let with_asset = BooksOptions { new_assets: vec![("CR".to_owned(), 2)], ..options() };
    let books = read_with("", &postings("-5.00 CR"), with_asset).expect("an asset named CR");
    assert_eq!(books.transactions, ["2024-01-31 [] [] b > a 500 CR"]);
    for (journal, expected) in [
        ("Date,Debit account,Credit account,Amount\n2024-01-31,a,b,5.00 CR\n", "already names its debit account"),
        ("Date,Account,Debit,Credit\n2024-01-31,a,,5.00 CR\n", "its column already shows the side"),
        ("Date,Account,Amount,Side\n2024-01-31,a,5.00 DR,C\n", "--columns side="),
    ] {
        assert_contains(&read_with("", journal, options()).expect_err(journal), &["line 2", "CR or DR", expected]);
    }
}

#[test]
fn invalid_journals_are_errors_with_their_line() {
    for (rows, expected) in [
        (
            "1,2024-01-31,a,5,\n1,2024-01-31,b,-4.99,",
            "line 2: the transaction does not balance: debits exceed credits by 0.01",
        ),
        ("1,2024-01-31,a,5,\n1,2024-02-01,b,-5,", "line 3, Date: transaction 1 has the date 2024-01-31 on line 2"),
        ("1,01/02/2024,a,5,", "--date-order"),
        ("1,13/01/2024,a,5,\n2,01/14/2024,a,5,", "line 3: \"01/14/2024\" has the order month-day-year, but"),
        ("1,2024-01-31,a,1.200,", "--decimal"),
        ("1,2024-01-31,a,5,\n1,2024-01-31,a,1,200.00,", "line 3: found 6 fields"),
        ("1,2024-01-31,a,¥5,", "--symbol '¥=CODE'"),
        ("1,2024-01-31,a,5,CHF", "--new-asset CHF=DECIMALS"),
        ("1,2024-01-31,a,€5,USD", "the amount is in EUR, but its currency is USD"),
        ("1,2024-01-31,,5,", "line 2, Account: the account is missing"),
        (",,a,5,", "line 2, Date: the date is missing"),
        ("1,2024-01-31,a::b,5,", "line 2, Account: the name \"a::b\""),
        ("1,2024-01-31,a,99999999999999999,\n1,,b,-99999999999999999,", "exceeds the ledger's maximum"),
    ] {
        let error = read_with("", &format!("Id,Date,Account,Amount,Currency\n{rows}\n"), options()).expect_err(rows);
        assert_contains(&error, &["journal.csv", expected]);
    }
}

#[test]
fn invalid_charts_are_errors_with_their_line() {
    for (rows, expected) in [
        ("a,Strange,1", "line 2, Type: unknown account type \"Strange\"\n    --type Strange=asset"),
        ("a,Bank,1\na,Income,1", "line 3, Name: a is defined differently on line 2"),
        ("a,Bank,1\nb,Bank,1", "line 3, Code: a has the same code"),
        (",Bank,1", "line 2, Name"),
        ("\"a,Bank,1\nb\",Bank,2", "line 2, Name: the name has a line break"),
    ] {
        let error = read_with(&format!("Name,Type,Code\n{rows}\n"), "", options()).expect_err(rows);
        assert_contains(&error, &["accounts.csv", expected]);
    }
}

#[test]
fn unknown_headings_require_a_mapping() {
    let journal = "Datum;Konto;Wert;Id\n31.01.2024;a;5;1\n31.01.2024;b;-5;2\n";
    assert_contains(&read_with("", journal, options()).expect_err("unknown headings"), &["\"Datum\"", "--columns"]);
    let columns = [("date", "Datum"), ("account", "konto"), ("amount", "Wert"), ("id", "")];
    let columns = columns.map(|(field, heading)| (field.to_owned(), heading.to_owned())).to_vec();
    let transactions = Some(InputFile { columns, ..InputFile::default() });
    let books = read_with("", journal, BooksOptions { transactions, ..options() }).expect("valid books");
    assert_eq!(books.transactions, ["2024-01-31 [] [] a > b 500 USD"]);
    assert_contains(&books.notes, &["ignored columns: \"Id\""]);
}
