//! Checks histories with named accounts, text keys and transactions.

use super::*;

const SECOND: u64 = 1_000_000_000;

fn entries(pairs: &[(&str, &str)]) -> Vec<api::MetadataEntry> {
    pairs.iter().map(|(key, value)| api::MetadataEntry { key: (*key).to_owned(), value: (*value).to_owned() }).collect()
}

fn describe(account_id: u64, name: &str, metadata: &[(&str, &str)]) -> Body {
    let (name, metadata) = (name.to_owned(), entries(metadata));
    Body::DescribeAccount(api::DescribeAccount { account_id, name, metadata, ..Default::default() })
}

fn open(name: &str) -> Body {
    let (name, r#type, metadata) = (name.to_owned(), api::AccountType::Revenue.into(), entries(&[("code", "4000")]));
    Body::OpenAccount(api::OpenAccount { name, r#type, metadata, ..Default::default() })
}

fn leg(debit: &str, credit: &str, amount: u64) -> api::Leg {
    let (debit_account, credit_account) = (debit.to_owned(), credit.to_owned());
    api::Leg { debit_account, credit_account, asset_id: USD, amount, ..api::Leg::default() }
}

fn payment(fee: u64) -> api::Transaction {
    api::Transaction {
        legs: vec![leg("users:ann", "users:bob", 90), leg("users:ann", "fees", fee)],
        memo: "Order 17".to_owned(),
        reference: "INV-17".to_owned(),
        metadata: entries(&[("channel", "web")]),
        ..api::Transaction::default()
    }
}

fn hold(expires_after_seconds: u32) -> Body {
    Body::Transaction(api::Transaction { pending: true, expires_after_seconds, ..payment(10) })
}

fn capture(key: &'static str, amounts: &[u64], keep_pending: bool) -> Body {
    let (transaction_id, amounts, memo) = (key.into(), amounts.to_vec(), "Shipped".to_owned());
    Body::PostTransaction(Box::new(api::PostTransaction {
        transaction_id,
        amounts,
        keep_pending,
        memo,
        ..Default::default()
    }))
}

fn increase(key: &'static str, amounts: &[u64], expires_after_seconds: u32) -> Body {
    let (transaction_id, amounts, memo) = (key.into(), amounts.to_vec(), String::new());
    Body::IncreaseTransaction(api::IncreaseTransaction { transaction_id, amounts, expires_after_seconds, memo })
}

fn refund(key: &'static str, amounts: &[u64]) -> Body {
    let (original_id, amounts) = (key.into(), amounts.to_vec());
    Body::ReverseTransaction(Box::new(api::ReverseTransaction { original_id, amounts, ..Default::default() }))
}

fn keyed(key: &'static str, body: Body) -> api::Command {
    api::Command { id: key.into(), linked: false, body: Some(body) }
}

impl World {
    /// Like [`Self::new`], then raises the feature level, names the traders and opens a fee account.
    fn with_names() -> Self {
        let mut world = Self::new();
        world.level = Some(counterfoil_core::rules::LEVEL_NEWEST);
        world.apply(&[]);
        world.accept("name ann", describe(ANN, "users:ann", &[("tier", "gold"), ("region", "eu")]));
        world.accept("name bob", describe(BOB, "users:bob", &[]));
        world.accept("open fees", open("fees"));
        world
    }

    /// Sends a command with a text key, and asserts that it is not rejected.
    fn accept(&mut self, key: &'static str, body: Body) {
        let (_, result) = self.send_command(keyed(key, body));
        assert_eq!(result.rejection(), api::Rejection::Unspecified, "{key}");
    }

    /// Applies a command, and records that the client received a changed result.
    fn misreport(&mut self, body: Body, change: fn(&mut api::CommandResult)) {
        let (command, at) = (keyed("misreported", body), self.tick());
        let operation = self.history.sent(&command, at);
        let mut result = self.apply(&[command]).remove(0);
        change(&mut result);
        let at = self.tick();
        self.history.answered(operation, &result, at);
    }

    /// Like [`Self::with_names`], then sends every kind of accounting command.
    fn with_books() -> Self {
        let mut world = Self::with_names();
        world.accept("retag", describe(ANN, "", &[("tier", ""), ("language", "de")]));
        world.accept("pay", Body::Transaction(api::Transaction { effective_date: "1969-06-30".into(), ..payment(10) }));
        world.accept("sixteen bytes ok", Body::Transaction(payment(0)));
        world.accept("refund part", refund("pay", &[30, 1]));
        world.accept("refund rest", refund("pay", &[]));
        let (_, rejected) = world.send_command(keyed("too much", Body::Transaction(payment(5_000))));
        assert_eq!(rejected.rejected_leg, 2);
        for (key, lifetime) in [("settled", 0), ("voided", 60), ("expired", 60)] {
            world.accept(key, hold(lifetime));
        }
        world.accept("increase", increase("voided", &[5, 0], 0));
        world.accept("shorten", increase("expired", &[], 1));
        world.accept("first capture", capture("settled", &[20, 2], true));
        world.accept("last capture", capture("settled", &[], false));
        world.accept(
            "void",
            Body::VoidTransaction(api::VoidTransaction { transaction_id: "voided".into(), memo: "No stock".into() }),
        );
        world.delay += 2 * SECOND;
        let legs = vec![api::Leg { up_to: true, ..leg("fees", "users:bob", 5_000) }];
        world.accept("sweep", Body::Transaction(api::Transaction { legs, ..Default::default() }));
        let mark = api::MarkClosingEntry { entry_id: "sweep".into(), ordinary: false };
        world.accept("mark", Body::MarkClosingEntry(mark));
        for (key, date, reopen) in [("close", "1969-12-31", false), ("reopen", "", true)] {
            world.accept(key, Body::ClosePeriod(api::ClosePeriod { through_date: date.to_owned(), reopen }));
        }
        let (principal, role, name_prefix) = ("app".to_owned(), api::Role::Trader.into(), "users".to_owned());
        world.accept("grant", Body::SetPrefixRole(api::SetPrefixRole { principal, role, name_prefix, granted: true }));
        world.accept("keyed transfer", transfer(ANN, BOB, USD, 1));
        world.accept("keyed order", order(ANN, api::Side::Sell, 5, 10));
        world
    }
}

fn assert_covers_accounting(report: &Report) {
    assert!(report.holds() && report.complete, "{:#?}", report.kept);
    let changes = ["posted", "held", "increased", "captured", "settled", "voided", "expired", "reversed"];
    assert_eq!(changes.map(|change| report.seen(&format!("leg_{change}"))), [9, 6, 4, 2, 2, 2, 2, 4]);
}

#[test]
fn correct_history_with_text_keys_passes() {
    let mut world = World::with_books();
    world.read(ReadLevel::Linearizable, world.account(ANN));
    let report = world.check();
    assert_covers_accounting(&report);
    assert_eq!(report.foreign, 0);
}

#[test]
fn foreign_accounting_commands_are_reconstructed_from_records() {
    let mut world = World::with_books();
    world.history = History::new();
    // The second command removes an entry that the first one adds in the same log entry.
    world.apply(&[
        keyed("add", describe(BOB, "", &[("note", "new")])),
        keyed("remove", describe(BOB, "", &[("note", "")])),
    ]);
    assert_covers_accounting(&world.check());
}

#[test]
fn detects_wrong_leg_amount_in_the_journal() {
    let mut world = World::with_names();
    let at = world.tick();
    world.history.sent(&keyed("pay", Body::Transaction(payment(10))), at);
    world.apply(&[keyed("pay", Body::Transaction(payment(11)))]);
    assert!(matches!(world.found(), Violation::Diverged { .. }));
}

#[test]
fn detects_wrong_accounting_fields_in_a_result() {
    let assert_detected = |body, change: fn(&mut api::CommandResult)| {
        let mut world = World::with_names();
        world.misreport(body, change);
        assert!(matches!(world.found(), Violation::WrongResult { .. }));
    };
    assert_detected(Body::Transaction(payment(10)), |result| result.leg_amounts[1] += 1);
    assert_detected(Body::Transaction(payment(10)), |result| result.key.clear());
    assert_detected(Body::Transaction(payment(5_000)), |result| result.rejected_leg = 1);
    assert_detected(open("sales"), |result| result.account_id = 0);
}

#[test]
fn detects_transaction_applied_twice() {
    let mut world = World::with_names();
    world.accept("pay", Body::Transaction(payment(10)));
    world.used = MemoryHistory::default();
    world.apply(&[keyed("pay", Body::Transaction(payment(10)))]);
    assert!(matches!(world.found(), Violation::Doubled { id, .. } if id == "\"pay\""));
}

#[test]
fn detects_wrong_trial_balance() {
    type Pages = Vec<api::GetTrialBalanceResponse>;
    let violations = |change: fn(&mut Pages)| {
        let mut world = World::new();
        let position = world.account(ANN).position;
        let page = |asset_id| {
            let row = |(account_id, debit, credit)| api::TrialBalanceRow {
                account_id,
                asset_id,
                debit,
                credit,
                ..Default::default()
            };
            let rows = [(ISSUER, 2_000, 0), (ANN, 0, 1_000), (BOB, 0, 1_000)].map(row).to_vec();
            api::GetTrialBalanceResponse { rows, position, ..Default::default() }
        };
        let mut pages = vec![page(USD), page(BOLT)];
        pages[0].totals =
            [USD, BOLT].map(|asset_id| api::TrialBalanceTotal { asset_id, debit: 2_000, credit: 2_000 }).to_vec();
        change(&mut pages);
        let (sent, answered) = (world.tick(), world.tick());
        world.history.read(Read { level: ReadLevel::Linearizable, sent, answered, saw: ReadKind::TrialBalance(pages) });
        world.check().misread
    };
    assert_eq!(violations(|_| {}), 0);
    assert_eq!(violations(|pages| pages[1].rows[1].credit += 1), 1);
    assert_eq!(violations(|pages| pages[1].rows.clear()), 1);
    assert_eq!(violations(|pages| pages.push(pages[1].clone())), 1);
    assert_eq!(violations(|pages| pages[1].position = None), 1);
    assert_eq!(violations(|pages| pages[0].totals[0].debit += 1), 1);
}
