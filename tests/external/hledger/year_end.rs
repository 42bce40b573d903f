//! Two years of a wallet service. Each entry goes to the ledger and to a journal, and hledger computes its own closing
//! amounts from balance assignments.

use std::fmt::Write as _;

use counterfoil::client::api::command::Body;
use counterfoil::client::api::{self, AccountType};

use super::{Report, hledger};
use crate::cli::books::Books;
use crate::external::require;
use crate::support::books::{accept, keyed, leg};

const CODES: [&str; 2] = ["CHF", "SEK"];
const BANK: &str = "wallet:bank";
const CUSTOMER: &str = "wallet:customer";
const SHOP: &str = "wallet:shop";
const FEES: &str = "wallet:income:fees";
const HOSTING: &str = "wallet:income:hosting";
const RETAINED: &str = "wallet:retained";

/// The debit account, the credit account and the cents of a leg.
type Movement = (&'static str, &'static str, u64);

struct Story {
    books: Books,
    /// The id of each currency in `CODES`.
    assets: [u32; 2],
    retained: u64,
    journal: String,
}

fn execute(books: &Books, key: &str, body: Body) -> api::CommandResult {
    books.runtime.block_on(accept(&books.client, keyed(key, body)))
}

/// Returns a month's order, on which the shop pays a fee.
fn order(month: u64) -> [Movement; 2] {
    [(CUSTOMER, SHOP, 3_000 + month), (SHOP, FEES, 90 + month)]
}

impl Story {
    fn start() -> Self {
        let books = Books::start();
        let assets = CODES.map(|code| {
            let kind = api::AssetKind::Currency.into();
            let asset = api::CreateAsset { asset_id: 0, code: code.to_owned(), scale: 2, kind };
            execute(&books, code, Body::CreateAsset(asset)).asset_id
        });
        let open = |name: &str, kind: AccountType| {
            let account = api::OpenAccount { name: name.to_owned(), r#type: kind.into(), ..Default::default() };
            execute(&books, name, Body::OpenAccount(account)).account_id
        };
        open(BANK, AccountType::Asset);
        open(CUSTOMER, AccountType::Liability);
        open(SHOP, AccountType::Liability);
        open(FEES, AccountType::Revenue);
        open(HOSTING, AccountType::Expense);
        let retained = open(RETAINED, AccountType::Equity);
        Self { books, assets, retained, journal: "decimal-mark .\n".to_owned() }
    }

    /// Adds an entry to the journal. The amounts of the second currency are twice as large.
    fn write(&mut self, date: &str, movements: &[Movement]) {
        let _ = writeln!(self.journal, "\n{date} entry");
        for (code, factor) in CODES.into_iter().zip([1, 2]) {
            for &(debit, credit, cents) in movements {
                let amount = format!("{}.{:02} {code}", cents * factor / 100, cents * factor % 100);
                let _ = writeln!(self.journal, "  {debit}  {amount}\n  {credit}  -{amount}");
            }
        }
    }

    fn post(&mut self, key: &str, date: &str, movements: &[Movement]) {
        let mut legs = Vec::new();
        for (asset, factor) in self.assets.into_iter().zip([1, 2]) {
            legs.extend(movements.iter().map(|&(debit, credit, cents)| leg(debit, credit, asset, cents * factor)));
        }
        let transaction = api::Transaction { legs, effective_date: date.to_owned(), ..Default::default() };
        execute(&self.books, key, Body::Transaction(transaction));
        self.write(date, movements);
    }

    fn month(&mut self, year: u32, month: u64, hosting: u64) {
        let name = format!("{year}-{month:02}");
        self.post(&format!("deposit {name}"), &format!("{name}-01"), &[(BANK, CUSTOMER, 10_000)]);
        self.post(&format!("order {name}"), &format!("{name}-15"), &order(month));
        self.post(&format!("hosting {name}"), &format!("{name}-28"), &[(HOSTING, BANK, hosting)]);
    }

    /// Refunds the order of a December, with its fee.
    fn refund_december(&mut self, year: u32, date: &str) {
        let (original_id, effective_date) = (format!("order {year}-12").into(), date.to_owned());
        let reversal = api::ReverseTransaction { original_id, effective_date, ..Default::default() };
        execute(&self.books, &format!("refund {year}"), Body::ReverseTransaction(Box::new(reversal)));
        self.write(date, &order(12).map(|(debit, credit, cents)| (credit, debit, cents)));
    }

    fn close(&mut self, key: &'static str, date: &str) {
        let request = api::CloseIncomeRequest {
            id: key.into(),
            name_prefix: "wallet".to_owned(),
            through_date: date.to_owned(),
            equity_account_id: self.retained,
        };
        let response = self.books.runtime.block_on(self.books.client.call(&request)).expect("a response");
        assert_eq!(response.result.expect("a result").rejection(), api::Rejection::Unspecified);
        for code in CODES {
            let _ = writeln!(self.journal, "\n{date} closing");
            let _ = writeln!(self.journal, "  {FEES}  = 0.00 {code}\n  {HOSTING}  = 0.00 {code}\n  {RETAINED}");
        }
    }

    fn ledger_report(&self, request: api::GetTrialBalanceRequest) -> Report {
        let entry = |row: api::TrialBalanceRow| {
            let index = self.assets.iter().position(|asset| *asset == row.asset_id).expect("a currency");
            ((row.name, CODES[index].to_owned()), row.debit as i64 - row.credit as i64)
        };
        let request = api::GetTrialBalanceRequest { name_prefix: "wallet".to_owned(), ..request };
        self.books.trial_balance(request).into_iter().map(entry).collect()
    }

    fn hledger_report(&self, query: &[&str]) -> Report {
        let path = self.books.file("wallet.journal", &self.journal);
        let text = hledger(&path, &[&["balance", "--flat", "--layout=bare", "--no-total"], query].concat());
        let mut report = Report::new();
        for row in csv::Reader::from_reader(text.as_bytes()).records() {
            let row = row.expect("a row");
            report.insert((row[0].to_owned(), row[1].to_owned()), row[2].replace('.', "").parse().expect("cents"));
        }
        report.retain(|_, cents| *cents != 0);
        assert!(!report.is_empty(), "{query:?}");
        report
    }
}

#[test]
#[ignore = "requires hledger"]
fn hledger_agrees_on_two_years_with_a_closed_loss_and_later_refunds() {
    require("hledger");
    let mut story = Story::start();
    (1..=12).for_each(|month| story.month(2023, month, 500));
    story.month(2024, 1, 20);
    story.close("close 2023", "2023-12-31");
    story.post("late invoice", "2023-12-30", &[(HOSTING, BANK, 777)]);
    story.close("close 2023 again", "2023-12-31");
    story.refund_december(2023, "2024-02-01");
    (2..=12).for_each(|month| story.month(2024, month, 20));
    story.close("close 2024", "2024-12-31");
    story.refund_december(2024, "2025-01-05");

    for (from, through, next) in [
        ("2023-01-01", "2023-12-31", "2024-01-01"),
        ("2024-01-01", "2024-02-10", "2024-02-11"),
        ("2024-01-01", "2024-12-31", "2025-01-01"),
        ("2025-01-01", "2025-12-31", "2026-01-01"),
        ("2023-01-01", "2025-12-31", "2026-01-01"),
    ] {
        let balances = api::GetTrialBalanceRequest { through_date: through.to_owned(), ..Default::default() };
        assert_eq!(story.ledger_report(balances.clone()), story.hledger_report(&["-e", next]), "through {through}");
        let income = api::GetTrialBalanceRequest { income_statement: true, from_date: from.to_owned(), ..balances };
        let expected = story.hledger_report(&["-b", from, "-e", next, "wallet:income", "not:desc:closing"]);
        assert_eq!(story.ledger_report(income), expected, "from {from} through {through}");
    }
    let loss = story.hledger_report(&["-e", "2024-01-01", RETAINED]);
    assert_eq!(loss[&(RETAINED.to_owned(), "CHF".to_owned())], 12 * 500 + 777 - (12 * 90 + 78));
}
