//! Compares the ledger's reports with those of hledger, an independent accounting program, for the same books.

mod year_end;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::process::Command;

use counterfoil::client::api::{self, AccountType, Grouping};
use counterfoil::client::dates;
use counterfoil::core::decimal;
use counterfoil_rng::Rng;

use super::require;
use crate::cli::books::Books;

const SEED: u64 = 54_321;
const TRANSACTIONS: u64 = 1_500;
const FIRST_DATE: &str = "2020-01-01";
/// Four years, of which one is a leap year.
const DAYS: u64 = 1_461;
const MONTHS: usize = 48;
const CONVERSION: &str = "equity:conversion";
/// Each currency's symbol in the journal, its asset code and its scale.
const CURRENCIES: [(&str, &str, u8); 4] = [("$", "USD", 2), ("CHF", "CHF", 2), ("JPY", "JPY", 0), ("KWD", "KWD", 3)];
const BANKS: [&str; 3] = ["assets:bank:checking", "assets:bank:savings", "assets:cash"];
const OTHER_ACCOUNTS: [&str; 11] = [
    "assets:bank",
    "assets:receivable:Müller & Söhne",
    "equity:founder",
    "expenses:office:rent",
    "expenses:office supplies",
    "expenses:travel:air:long haul",
    "liabilities:card",
    "liabilities:customers:ann:cash",
    "liabilities:customers:bob:cash",
    "revenues:sales:eu",
    "revenues:sales:us",
];
/// Each type, and its code in hledger's queries.
const TYPES: [(AccountType, &str); 5] = [
    (AccountType::Asset, "A"),
    (AccountType::Liability, "L"),
    (AccountType::Equity, "E"),
    (AccountType::Revenue, "R"),
    (AccountType::Expense, "X"),
];

/// Debits minus credits in the smallest unit, by row name and asset code. Zero balances are omitted.
type Report = BTreeMap<(String, String), i64>;

/// Returns a journal of splits and exchanges. Every fifth transaction is backdated by up to 400 days.
fn journal(rng: &mut Rng) -> Vec<String> {
    let first_day = dates::parse(FIRST_DATE).expect("a date");
    let amount =
        |units: i64, (symbol, _, scale): (&str, &str, u8)| format!("{symbol} {}", decimal::format(units.into(), scale));
    let transaction = |number: u64| {
        let backdating = if rng.chance(20) { rng.below(400) } else { 0 };
        let day = first_day + (number * DAYS / TRANSACTIONS).saturating_sub(backdating) as i32;
        let mut text = format!("{} (R-{number}) Entry {number}, \"quoted\"  ; note\n  ; more\n", dates::format(day));
        let index = rng.below(CURRENCIES.len() as u64) as usize;
        let currency = CURRENCIES[index];
        if rng.chance(15) {
            let other = CURRENCIES[(index + rng.between(1, 3) as usize) % CURRENCIES.len()];
            let [bought, sold] = [currency, other].map(|currency| amount(rng.between(1, 900_000) as i64, currency));
            let _ = writeln!(text, "  {}  {bought} @@ {sold}", rng.pick(&BANKS));
        } else {
            for _ in 0..rng.between(1, 5) {
                let units = rng.between(1, 5_000_000) as i64 * if rng.chance(50) { 1 } else { -1 };
                let currency = if rng.chance(10) { *rng.pick(&CURRENCIES) } else { currency };
                let _ = writeln!(text, "  {}  {}", rng.pick(&OTHER_ACCOUNTS), amount(units, currency));
            }
        }
        // hledger computes the amounts of the last posting.
        format!("{text}  {}\n\n", rng.pick(&BANKS))
    };
    (0..TRANSACTIONS).map(transaction).collect()
}

fn hledger(path: &str, arguments: &[&str]) -> String {
    let mut command = Command::new("hledger");
    let output = command.env("LC_ALL", "C.UTF-8").args(["-f", path]).args(arguments).args(["-O", "csv"]).output();
    let output = output.expect("hledger runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("UTF-8")
}

/// Returns hledger's balances at each month end, by date.
fn month_ends(path: &str, options: &[&str]) -> BTreeMap<String, Report> {
    let balance = ["balance", "--monthly", "--historical", "--layout=bare", "--no-total", "--infer-equity"];
    let text = hledger(path, &[&balance, options].concat());
    let mut reader = csv::Reader::from_reader(text.as_bytes());
    let months: Vec<String> = reader.headers().expect("a header").iter().skip(2).map(last_day).collect();
    let mut reports: BTreeMap<String, Report> = months.iter().map(|date| (date.clone(), Report::new())).collect();
    for row in reader.records().map(|row| row.expect("a row")) {
        // hledger has a conversion account for each pair of currencies. The import uses their parent for all pairs.
        let name = match row[0].strip_prefix(CONVERSION) {
            Some(pair) if !pair.is_empty() && options.contains(&"--tree") => continue,
            Some(_) => CONVERSION,
            None => &row[0],
        };
        for (date, cell) in months.iter().zip(row.iter().skip(2)).filter(|(_, cell)| *cell != "0") {
            let (_, code, scale) = CURRENCIES.iter().find(|currency| currency.0 == &row[1]).expect("a currency");
            let units = decimal::parse(cell.trim_start_matches('-'), *scale).expect("an amount") as i64;
            let report = reports.get_mut(date).expect("a month");
            let sum = report.entry((name.to_owned(), (*code).to_owned())).or_default();
            *sum += if cell.starts_with('-') { -units } else { units };
        }
    }
    assert_eq!(reports.len(), MONTHS);
    reports
}

/// Returns the last day of a month such as `2024-02`.
fn last_day(month: &str) -> String {
    let days = (28..=31).rev().map(|day| format!("{}-{day}", &month[.."YYYY-MM".len()]));
    days.into_iter().find(|date| dates::parse(date).is_ok()).expect("a month")
}

fn assert_agrees(books: &Books, expected: &BTreeMap<String, Report>, grouping: Grouping, depth: u32) {
    let assets = books.runtime.block_on(books.client.list_assets(api::ListAssetsRequest::default()));
    let assets = assets.expect("the assets").assets;
    for (date, expected) in expected {
        let request = api::GetTrialBalanceRequest {
            through_date: date.clone(),
            grouping: grouping.into(),
            depth,
            ..api::GetTrialBalanceRequest::default()
        };
        let entry = |row: api::TrialBalanceRow| {
            let name = if grouping == Grouping::Type { row.r#type().as_str_name().to_owned() } else { row.name };
            let asset = assets.iter().find(|asset| asset.asset_id == row.asset_id).expect("an asset");
            ((name, asset.code.clone()), row.debit as i64 - row.credit as i64)
        };
        let actual: Report = books.trial_balance(request).into_iter().map(entry).collect();
        assert!(!expected.is_empty());
        assert_eq!(&actual, expected, "{grouping:?} to depth {depth} through {date}");
    }
}

#[test]
#[ignore = "requires hledger"]
fn hledger_agrees_at_every_month_end() {
    require("hledger");
    let books = Books::start();
    let transactions = journal(&mut Rng::new(SEED));
    let declarations = "decimal-mark .\naccount assets  ; type: A\naccount liabilities  ; type: L\n\
                        account equity  ; type: E\naccount revenues  ; type: R\naccount expenses  ; type: X\n\n";
    let write =
        |transactions: &[String]| books.file("books.journal", format!("{declarations}{}", transactions.concat()));
    let mut options = vec!["--conversion-account", CONVERSION, "--decimal", "point"];
    options.extend(["liabilities", "equity", "revenues"].into_iter().flat_map(|name| ["--issuer", name]));
    options.extend(["CHF=2", "JPY=0", "KWD=3"].into_iter().flat_map(|asset| ["--new-asset", asset]));

    // The second export adds transactions that are dated among those of the first.
    let (half, path) = (TRANSACTIONS / 2, write(&transactions[..transactions.len() / 2]));
    assert_eq!(books.import(hledger(&path, &["print"]), &options), [half, 0]);
    write(&transactions);
    assert_eq!(books.import(hledger(&path, &["print"]), &options), [half, half]);

    assert_agrees(&books, &month_ends(&path, &["--flat"]), Grouping::Account, 0);
    for depth in 1..=4 {
        let tree = month_ends(&path, &["--tree", "--no-elide", "--depth", &depth.to_string()]);
        assert_agrees(&books, &tree, Grouping::Prefix, depth);
    }
    let mut by_type: BTreeMap<String, Report> = BTreeMap::new();
    for (kind, code) in TYPES {
        for (date, report) in month_ends(&path, &["--depth", "1", &format!("type:{code}")]) {
            let rows = report.into_iter().map(|((_, asset), units)| ((kind.as_str_name().to_owned(), asset), units));
            by_type.entry(date).or_default().extend(rows);
        }
    }
    assert_agrees(&books, &by_type, Grouping::Type, 0);
}
