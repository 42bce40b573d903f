//! Invalid and valid accounting commands.

use bytes::Bytes;

use super::{Case, TOO_LARGE, assert_invalid, id, of, with};
use crate::convert::command::command;
use crate::convert::{Reason, ToWire, keys};
use crate::v1 as pb;
use crate::v1::command::Body as Wire;
use Reason::{Malformed, Missing, NotAllowed, OutOfRange, TooMany, UnknownValue, WrongLength};

fn entry(key: &str, value: &str) -> pb::MetadataEntry {
    pb::MetadataEntry { key: key.to_owned(), value: value.to_owned() }
}

fn open() -> pb::OpenAccount {
    pb::OpenAccount {
        name: "assets:bank".to_owned(),
        r#type: pb::AccountType::Asset.into(),
        metadata: vec![entry("iban", "DE02")],
        account_id: 5,
        issuer: true,
        restricted: true,
        user_data: id(3),
    }
}

fn describe() -> pb::DescribeAccount {
    let metadata = vec![entry("removed", ""), entry("tier", "gold")];
    pb::DescribeAccount { account_id: 5, name: "顧客:田中".to_owned(), r#type: 0, metadata }
}

fn transaction() -> pb::Transaction {
    let by_name = pb::Leg { debit_account: "a".to_owned(), credit_account_id: 2, asset_id: 3, ..Default::default() };
    let up_to = pb::Leg { amount: 4, up_to: true, ..by_name.clone() };
    pb::Transaction {
        legs: vec![by_name, up_to],
        memo: "Rent".to_owned(),
        reference: "INV-7".to_owned(),
        metadata: vec![entry("order", "7")],
        effective_date: "2024-02-29".to_owned(),
        ..Default::default()
    }
}

fn post() -> pb::PostTransaction {
    let pb::Transaction { memo, reference, metadata, effective_date, .. } = transaction();
    let (transaction_id, amounts) = (id(1), vec![0, 4]);
    pb::PostTransaction { transaction_id, amounts, keep_pending: true, memo, reference, metadata, effective_date }
}

fn reverse() -> pb::ReverseTransaction {
    let pb::PostTransaction { transaction_id, amounts, memo, reference, metadata, effective_date, .. } = post();
    pb::ReverseTransaction {
        original_id: transaction_id,
        amounts,
        memo,
        reference,
        metadata,
        effective_date,
        force: false,
    }
}

fn increase() -> pb::IncreaseTransaction {
    pb::IncreaseTransaction {
        transaction_id: id(1),
        amounts: vec![1],
        expires_after_seconds: 0,
        memo: "Tip".to_owned(),
    }
}

fn void() -> pb::VoidTransaction {
    pb::VoidTransaction { transaction_id: id(1), memo: "Cancelled".to_owned() }
}

fn close() -> pb::ClosePeriod {
    pb::ClosePeriod { through_date: "2024-12-31".to_owned(), reopen: false }
}

fn grant() -> pb::SetPrefixRole {
    let (principal, name_prefix) = ("ann".to_owned(), "customers".to_owned());
    pb::SetPrefixRole { principal, role: pb::Role::Trader.into(), name_prefix, granted: true }
}

#[test]
fn invalid_account_descriptions_are_reported() {
    let cases: &[Case<pb::OpenAccount>] = &[
        (|it| it.name.clear(), "name", Missing),
        (|it| it.name = "a::b".to_owned(), "name", Malformed),
        (|it| it.name = "a".repeat(257), "name", Malformed),
        (|it| it.name = ["a"; 33].join(":"), "name", Malformed),
        (|it| it.name = "1000".to_owned(), "name", Malformed),
        (|it| it.name = "ca\u{200b}sh".to_owned(), "name", Malformed),
        (|it| it.r#type = 6, "type", UnknownValue),
        (|it| it.user_data = Bytes::from_static(b"x"), "user_data", WrongLength),
        (|it| it.metadata.push(entry("", "x")), "metadata[1].key", Missing),
        (|it| it.metadata[0].key = "k".repeat(65), "metadata[0].key", Malformed),
        (|it| it.metadata[0].value = "v".repeat(513), "metadata[0].value", Malformed),
        (|it| it.metadata[0].value = "a\nb".to_owned(), "metadata[0].value", Malformed),
        (|it| it.metadata.push(entry("iban", "x")), "metadata", NotAllowed),
        (|it| it.metadata = (0..65).map(|key| entry(&key.to_string(), "x")).collect(), "metadata", TooMany),
    ];
    assert_invalid(&open(), (Wire::OpenAccount, "open_account"), cases);
    let cases: &[Case<pb::DescribeAccount>] =
        &[(|it| it.account_id = 0, "account_id", Missing), (|it| it.name = " a".to_owned(), "name", Malformed)];
    assert_invalid(&describe(), (Wire::DescribeAccount, "describe_account"), cases);
}

#[test]
fn invalid_transactions_are_reported() {
    let cases: &[Case<pb::Transaction>] = &[
        (|it| it.legs.clear(), "legs", Missing),
        (|it| it.legs = vec![it.legs[0].clone(); 1_001], "legs", TooMany),
        (|it| it.legs[1].debit_account.clear(), "legs[1].debit_account", Missing),
        (|it| it.legs[1].credit_account_id = 0, "legs[1].credit_account", Missing),
        (|it| it.legs[0].debit_account = "a:".to_owned(), "legs[0].debit_account", Malformed),
        (|it| it.legs[0].debit_account_id = 1, "legs[0].debit_account_id", NotAllowed),
        (|it| it.legs[0].asset_id = 0, "legs[0].asset_id", Missing),
        (|it| it.legs[0].amount = TOO_LARGE, "legs[0].amount", OutOfRange),
        (|it| it.memo = "m".repeat(1_025), "memo", Malformed),
        (|it| it.memo = "\u{1b}[2J".to_owned(), "memo", Malformed),
        (|it| it.reference = "r".repeat(257), "reference", Malformed),
        (|it| it.metadata[0].key.clear(), "metadata[0].key", Missing),
        (|it| it.effective_date = "2023-02-29".to_owned(), "effective_date", Malformed),
        (|it| it.pending = true, "effective_date", NotAllowed),
        (|it| it.expires_after_seconds = 5, "expires_after_seconds", NotAllowed),
    ];
    assert_invalid(&transaction(), (Wire::Transaction, "transaction"), cases);
    let linked = pb::Command { linked: true, ..of(Wire::Transaction(transaction())) };
    assert_eq!(command(&linked).map_err(|it| (it.field, it.reason)), Err(("linked".to_owned(), NotAllowed)));
}

#[test]
fn invalid_changes_to_transactions_are_reported() {
    let cases: &[Case<pb::PostTransaction>] = &[
        (|it| it.transaction_id.clear(), "transaction_id", Missing),
        (|it| it.transaction_id = vec![b'k'; 129].into(), "transaction_id", WrongLength),
        (|it| it.amounts = vec![1; 1_001], "amounts", TooMany),
        (|it| it.amounts[0] = TOO_LARGE, "amounts", OutOfRange),
        (|it| it.effective_date = "today".to_owned(), "effective_date", Malformed),
    ];
    assert_invalid(&post(), (|it| Wire::PostTransaction(Box::new(it)), "post_transaction"), cases);
    let cases: &[Case<pb::VoidTransaction>] =
        &[(|it| it.transaction_id = id(0), "transaction_id", OutOfRange), (|it| it.memo.push('\n'), "memo", Malformed)];
    assert_invalid(&void(), (Wire::VoidTransaction, "void_transaction"), cases);
    let cases: &[Case<pb::IncreaseTransaction>] =
        &[(|it| it.amounts.clear(), "amounts", Missing), (|it| it.transaction_id.clear(), "transaction_id", Missing)];
    assert_invalid(&increase(), (Wire::IncreaseTransaction, "increase_transaction"), cases);
    let cases: &[Case<pb::ReverseTransaction>] = &[
        (|it| it.original_id.clear(), "original_id", Missing),
        (|it| it.reference.push('\0'), "reference", Malformed),
    ];
    assert_invalid(&reverse(), (|it| Wire::ReverseTransaction(Box::new(it)), "reverse_transaction"), cases);
}

#[test]
fn a_key_window_below_the_minimum_is_reported() {
    let cases: &[Case<pb::SetKeyWindow>] = &[(|it| it.seconds = 9, "seconds", OutOfRange)];
    assert_invalid(&pb::SetKeyWindow { seconds: 10 }, (Wire::SetKeyWindow, "set_key_window"), cases);
}

#[test]
fn invalid_periods_and_prefix_roles_are_reported() {
    let cases: &[Case<pb::ClosePeriod>] = &[
        (|it| it.through_date.clear(), "through_date", Missing),
        (|it| it.through_date = "2024-13-01".to_owned(), "through_date", Malformed),
    ];
    assert_invalid(&close(), (Wire::ClosePeriod, "close_period"), cases);
    let cases: &[Case<pb::SetPrefixRole>] = &[
        (|it| it.principal.clear(), "principal", Missing),
        (|it| it.role = 0, "role", Missing),
        (|it| it.role = pb::Role::Administrator.into(), "role", NotAllowed),
        (|it| it.name_prefix.clear(), "name_prefix", Missing),
        (|it| it.name_prefix = ":".to_owned(), "name_prefix", Malformed),
        (|it| it.name_prefix.push('\u{202e}'), "name_prefix", Malformed),
    ];
    assert_invalid(&grant(), (Wire::SetPrefixRole, "set_prefix_role"), cases);
}

#[test]
fn accounting_commands_survive_a_round_trip_with_any_kind_of_id() {
    let hold =
        with(transaction(), |it| (it.pending, it.expires_after_seconds, it.effective_date) = (true, 9, String::new()));
    let bodies = [
        Wire::OpenAccount(open()),
        Wire::DescribeAccount(describe()),
        Wire::Transaction(transaction()),
        Wire::Transaction(hold),
        Wire::PostTransaction(Box::new(post())),
        Wire::VoidTransaction(void()),
        Wire::IncreaseTransaction(increase()),
        Wire::ReverseTransaction(Box::new(reverse())),
        Wire::ClosePeriod(close()),
        Wire::ClosePeriod(pb::ClosePeriod { through_date: String::new(), reopen: true }),
        Wire::SetPrefixRole(grant()),
    ];
    for body in bodies {
        for id in [id(7), "k".into(), "sixteen bytes ok".into(), "ü".repeat(64).into()] {
            let wire = pb::Command { id, ..of(body.clone()) };
            let converted = command(&wire).expect("a valid command");
            assert_eq!((converted.since(), converted.id), (3, keys::id_of(&wire.id)));
            assert_eq!(wire, converted.to_wire());
        }
    }
}

#[test]
fn equivalent_requests_become_the_same_command() {
    let convert = |body| command(&of(body)).expect("a valid command");
    let with_entries = |metadata| convert(Wire::Transaction(pb::Transaction { metadata, ..transaction() }));
    assert_eq!(
        with_entries(vec![entry("a", "1"), entry("b", "2")]),
        with_entries(vec![entry("b", "2"), entry("unset", ""), entry("a", "1")])
    );
    let voiding = |transaction_id| convert(Wire::VoidTransaction(pb::VoidTransaction { transaction_id, ..void() }));
    assert_eq!(voiding("hold-1".into()), voiding(crate::convert::id_bytes(keys::id_of(b"hold-1"))));
    let implied_issuer = pb::OpenAccount { issuer: false, ..open() };
    let mut opening = convert(Wire::OpenAccount(implied_issuer));
    let released = convert(Wire::OpenAccount(open()));
    assert_ne!(opening, released);
    assert_eq!(opening.fingerprint(), released.fingerprint(), "a retry after an upgrade is recognised");
    opening.body.imply_issuer();
    assert_eq!(opening, released);
}
