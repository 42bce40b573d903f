//! Tests of books that have more accounts than a check adds up one by one.

use crate::command::{AccountDescription, Body, CreateAccount, SetAccountState};
use crate::fixture::{ANN, Exchange, ISSUER, USD, pending, transfer};
use crate::rejection::Rejection;
use crate::types::{AccountId, AccountName, AccountState, AccountType};

const BANK: AccountId = AccountId(100);
const FLOAT: AccountId = AccountId(101);
/// More wallets than a check adds up one by one.
const WALLETS: std::ops::Range<u64> = 1_000..5_200;

fn name(text: &str) -> AccountName {
    AccountName::new(text).expect("a valid name")
}

fn open(exchange: &mut Exchange, account: AccountId, text: &str, kind: AccountType) {
    let description = AccountDescription { name: Some(name(text)), kind: Some(kind), ..Default::default() };
    let (issuer, restricted, user_data, description) = (false, false, 0, Some(Box::new(description)));
    exchange.send_unchecked(Body::CreateAccount(CreateAccount { account, issuer, restricted, user_data, description }));
}

/// Returns books that have 1,000 from outside, and whose local bank has funded every wallet.
fn large_tenant() -> Exchange {
    let mut exchange = Exchange::new();
    exchange.raise();
    open(&mut exchange, BANK, "club:bank", AccountType::Asset);
    open(&mut exchange, FLOAT, "club:float", AccountType::Liability);
    exchange.ledger.make_local(BANK, &vec![name("club")]);
    exchange.accept(Body::Transfer(transfer(ISSUER, FLOAT, USD, 1_000)));
    for wallet in WALLETS {
        open(&mut exchange, AccountId(wallet), &format!("club:wallets:{wallet}"), AccountType::Liability);
        exchange.send_unchecked(Body::Transfer(transfer(BANK, AccountId(wallet), USD, 5_000)));
    }
    exchange
}

#[test]
fn a_large_tenant_pays_exactly_what_it_has_received() {
    let mut exchange = large_tenant();
    let (first, last) = (AccountId(WALLETS.start), AccountId(WALLETS.end - 1));
    let pay = |amount| Body::Transfer(transfer(first, ANN, USD, amount));
    // An amount that is held for a payee within the books stays in them, and one for another payee does not.
    exchange.accept(Body::Transfer(pending(last, FLOAT, USD, 4_000, None)));
    exchange.accept(Body::Transfer(pending(last, ANN, USD, 100, None)));
    assert_eq!(exchange.expect_rejection(pay(901)), Rejection::PrefixNotFunded);
    exchange.accept(pay(800));

    exchange.restore();
    let freeze = |state| Body::SetAccountState(SetAccountState { account: last, state, lift: false });
    exchange.accept(freeze(AccountState::DebitsFrozen));
    assert_eq!(exchange.expect_rejection(pay(1)), Rejection::PrefixNotFunded);
    exchange.accept(freeze(AccountState::Active));
    exchange.accept(pay(100));
    assert_eq!(exchange.expect_rejection(pay(1)), Rejection::PrefixNotFunded);
}
