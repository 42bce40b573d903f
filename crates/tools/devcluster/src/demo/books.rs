//! The accounting part of the demo data: names for the exchange's accounts, and a small wallet business.
//!
//! A restart repeats these commands, so a released command must never change. Add new commands with new keys instead.

use api::AccountType::{Asset, Equity, Expense, Liability, Revenue};
use api::command::Body;
use counterfoil_client::api;

use super::{FEES, ISSUER, TRADERS, USD};

/// The names of [`TRADERS`].
pub const TRADER_NAMES: [&str; 2] = ["customers:ann", "customers:bob"];

const BANK: &str = "bank:operating";
const CAPITAL: &str = "equity:capital";
const HOSTING: &str = "expenses:hosting";
const CARD_FEES: &str = "revenue:card-fees";
const CAROL: &str = "wallets:carol";
const BOOKSHOP: &str = "merchants:bookshop";
const HOTEL: &str = "merchants:hotel";

/// Returns a command whose text key is `key` with the demo's prefix.
pub fn command(key: &str, body: Body) -> api::Command {
    api::Command { id: format!("demo:{key}").into(), linked: false, body: Some(body) }
}

fn metadata(key: &str, value: &str) -> Vec<api::MetadataEntry> {
    vec![api::MetadataEntry { key: key.to_owned(), value: value.to_owned() }]
}

/// Returns the commands that name the exchange's accounts and open those of the wallet business.
pub fn accounts() -> Vec<api::Command> {
    let describe = |account_id, name: &str, kind: api::AccountType, metadata| {
        let describe = api::DescribeAccount { account_id, name: name.to_owned(), r#type: kind.into(), metadata };
        command(name, Body::DescribeAccount(describe))
    };
    let open = |name: &str, kind: api::AccountType, metadata| {
        let open = api::OpenAccount { name: name.to_owned(), r#type: kind.into(), metadata, ..Default::default() };
        command(name, Body::OpenAccount(open))
    };
    vec![
        describe(ISSUER, "bank:custody", Asset, metadata("purpose", "customer assets")),
        describe(FEES, "revenue:trading-fees", Revenue, metadata("product", "exchange")),
        describe(TRADERS[0], TRADER_NAMES[0], Liability, metadata("tier", "professional")),
        describe(TRADERS[1], TRADER_NAMES[1], Liability, metadata("tier", "retail")),
        open(BANK, Asset, metadata("purpose", "payments")),
        open(CAPITAL, Equity, metadata("share-class", "common")),
        open(HOSTING, Expense, metadata("cost-centre", "engineering")),
        open(CARD_FEES, Revenue, metadata("product", "cards")),
        open(CAROL, Liability, metadata("tier", "retail")),
        open(BOOKSHOP, Liability, metadata("category", "books")),
        open(HOTEL, Liability, metadata("category", "lodging")),
    ]
}

/// Builds a transaction from legs of the form `(debit account, credit account, cents)`.
fn transaction(memo: &str, reference: &str, legs: &[(&str, &str, u64)]) -> api::Transaction {
    let leg = |&(debit, credit, amount): &(&str, &str, u64)| api::Leg {
        debit_account: debit.to_owned(),
        credit_account: credit.to_owned(),
        asset_id: USD,
        amount,
        ..api::Leg::default()
    };
    let legs = legs.iter().map(leg).collect();
    api::Transaction { legs, memo: memo.to_owned(), reference: reference.to_owned(), ..Default::default() }
}

/// Returns the transactions of the wallet business: a backdated one, a split payment and an open hold among them.
pub fn transactions() -> Vec<api::Command> {
    let capital = api::Transaction {
        effective_date: "2026-01-02".to_owned(),
        ..transaction("Founders' capital", "DEP-0001", &[(BANK, CAPITAL, 5_000_000)])
    };
    let purchase = api::Transaction {
        metadata: metadata("channel", "web"),
        ..transaction("Two novels", "ORDER-7001", &[(CAROL, BOOKSHOP, 4_074), (CAROL, CARD_FEES, 126)])
    };
    let deposit = api::Transaction {
        pending: true,
        ..transaction("Hotel deposit, two nights", "BOOKING-311", &[(CAROL, HOTEL, 18_000)])
    };
    let transactions = [
        ("capital", capital),
        ("hosting", transaction("Server rental", "INV-2041", &[(HOSTING, BANK, 32_000)])),
        ("top-up", transaction("Top-up by bank transfer", "DEP-0002", &[(BANK, CAROL, 50_000)])),
        ("purchase", purchase),
        ("hotel", deposit),
    ];
    transactions.into_iter().map(|(key, transaction)| command(key, Body::Transaction(transaction))).collect()
}
