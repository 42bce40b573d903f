//! Tests the sentences of the audit trail.

use super::*;

fn record(bodies: impl IntoIterator<Item = Body>) -> api::Record {
    let event = |body| api::Event { body: Some(body), ..api::Event::default() };
    api::Record { principal_id: 3, events: bodies.into_iter().map(event).collect(), ..api::Record::default() }
}

fn labels() -> Labels {
    let mut labels = Labels::default();
    labels.assets.insert(1, api::Asset { asset_id: 1, code: "USD".to_owned(), scale: 2, kind: 0 });
    labels.principals.insert(3, "ann".to_owned());
    labels
}

fn action(bodies: impl IntoIterator<Item = Body>) -> String {
    let [entry] = <[Entry; 1]>::try_from(entries(&record(bodies), &labels())).expect("one entry");
    entry.action
}

fn trader(account_id: u64) -> api::Right {
    api::Right { role: api::Role::Trader.into(), over: Some(api::right::Over::AccountId(account_id)) }
}

#[test]
fn false_and_zero_values_change_the_sentence() {
    let principal = || "bob".to_owned();
    let role = |granted| api::RoleSet { principal: principal(), right: Some(trader(7)), granted, ..Default::default() };
    let suspension = |suspended| api::PrincipalSuspended { principal: principal(), suspended, ..Default::default() };
    let terms =
        api::SetAccountAsset { account_id: 7, asset_id: 1, allowed: false, credit_limit: 0, ..Default::default() };
    let limits = api::SetTradingLimits { account_id: 7, asset_id: 1, limits: None, ..Default::default() };
    for (body, expected) in [
        (Body::RoleSet(role(true)), "granted the role trader on account 7 to bob"),
        (Body::RoleSet(role(false)), "revoked the role trader on account 7 from bob"),
        (Body::PrincipalSuspended(suspension(true)), "suspended bob (no open orders cancelled)"),
        (Body::PrincipalSuspended(suspension(false)), "resumed bob"),
        (Body::AccessSet(api::SetAccess { enabled: false }), "disabled access control"),
        (Body::KeyWindowSet(api::SetKeyWindow { seconds: 30 * 86_400 }), "key window set: seconds 2592000"),
        (Body::TradingLimitsSet(limits), "trading limits set: account 7, asset USD, limits none"),
        (
            Body::PriceBandsSet(api::SetPriceBands { market_id: 5, bands: None, ..Default::default() }),
            "price bands set: market 5, bands none",
        ),
        (Body::AccountAssetSet(terms), "account asset set: account 7, asset USD, allowed no, credit limit 0.00 USD"),
    ] {
        assert_eq!(action([body]), expected);
    }
}

#[test]
fn a_denied_command_is_one_entry_that_states_the_attempt() {
    let denial = || [Body::Rejected(api::Rejection::NotAllowed.into()), Body::RightMissing(trader(1_002))];
    let attempt = |body: Option<api::command::Body>| {
        let command = body.map(|body| api::Command { body: Some(body), ..api::Command::default() });
        let denied = api::CommandDenied { kind: "Transfer".to_owned(), command };
        action(denial().into_iter().chain([Body::CommandDenied(denied)]))
    };
    let (debit_account_id, credit_account_id) = (1_002, 1_001);
    let transfer =
        api::Transfer { debit_account_id, credit_account_id, asset_id: 1, amount: 90_000_000, ..Default::default() };
    let cause = "(requires the role trader on account 1002)";
    assert_eq!(
        attempt(Some(api::command::Body::Transfer(transfer))),
        format!(
            "denied: transfer with debit account 1002, credit account 1001, asset USD, amount 900000.00 USD {cause}"
        )
    );
    let disable = api::command::Body::SetAccess(api::SetAccess { enabled: false });
    assert_eq!(attempt(Some(disable)), format!("denied: set access with enabled no {cause}"));
    assert_eq!(attempt(None), format!("denied: Transfer command {cause}"));
    assert_eq!(action(denial()), format!("denied: a command {cause}"), "before feature level 3");
}

#[test]
fn accounting_changes_have_sentences() {
    let right = Some(api::Right { role: api::Role::Reader.into(), over: Some(api::right::Over::PrefixId(1)) });
    let (principal, name_prefix) = ("bob".to_owned(), "shops".to_owned());
    let role = api::RoleSet { principal, right, name_prefix, granted: true, principal_id: 4 };
    let described = api::AccountDescribed { account_id: 7, name: "bank".to_owned(), r#type: 1, metadata: Vec::new() };
    let closed = |date: &str| Body::PeriodClosed(api::PeriodClosed { through_date: date.to_owned() });
    for (body, expected) in [
        (Body::RoleSet(role), "granted the role reader on the accounts at or below shops to bob"),
        (Body::AccountDescribed(described), "account described: account 7, name bank, type ASSET"),
        (closed("2026-01-31"), "period closed: through date 2026-01-31"),
        (closed(""), "period closed: through date none"),
    ] {
        assert_eq!(action([body, Body::Annotated(api::Annotations::default())]), expected);
    }
}

#[test]
fn market_administration_has_sentences() {
    let amend = api::AmendMarket { market_id: 5, maker_fee: Some(0), taker_fee: Some(250), ..Default::default() };
    let tier = |rates| {
        Body::FeeTierSet(api::SetFeeTier { tier: "MM".to_owned(), market_id: 0, rates, unit_fees: None, clear: None })
    };
    let rebate = api::FeeRates { maker_fee: -100, taker_fee: 300 };
    let rules =
        api::AuctionRules { extension_seconds: 60, extensions_max: 1, random_end_seconds: 30, nearest_limit: false };
    for (body, expected) in [
        (Body::MarketAmended(amend), "market amended: market 5, maker fee 0%, taker fee 0.025%"),
        (
            Body::MarketSuspended(api::SuspendMarket { market_id: 5, suspended: false }),
            "market suspended: market 5, suspended no",
        ),
        (tier(Some(rebate)), "fee tier set: tier MM, rates (maker fee -0.01%, taker fee 0.03%)"),
        (tier(None), "fee tier set: tier MM, rates none"),
        (
            Body::AuctionRulesSet(api::SetAuctionRules { market_id: 5, rules: Some(rules), seed: 7, clear: None }),
            "auction rules set: market 5, rules (extension seconds 60, extensions max 1, random end seconds 30)",
        ),
    ] {
        assert_eq!(action([body]), expected);
    }
}

#[test]
fn a_denied_transaction_lists_its_first_legs() {
    let debit_account = "ann".to_owned();
    let leg = api::Leg { debit_account, credit_account_id: 7, asset_id: 1, amount: 500, ..Default::default() };
    let body = api::command::Body::Transaction(api::Transaction { legs: vec![leg; 12], ..Default::default() });
    let command = Some(api::Command { body: Some(body), ..api::Command::default() });
    let denied = Body::CommandDenied(api::CommandDenied { kind: "Transaction".to_owned(), command });
    let legs = "debit account ann, asset USD, amount 5.00 USD, credit account 7; ".repeat(10);
    assert_eq!(action([denied]), format!("denied: transaction with legs [{legs}2 more]"));
}

#[test]
fn a_request_is_attributed_to_its_caller_with_hidden_characters_escaped() {
    let denied = api::AddAuditEntry {
        act: AuditAct::Refused.into(),
        principal: "ev\u{200b}e".to_owned(),
        address: "10.0.0.9".to_owned(),
        what: "GetAccount".to_owned(),
        why: "no\u{202e}".to_owned(),
        count: 3,
        node_id: 2,
    };
    let entry = entries(&record([Body::AuditEntryAdded(denied)]), &labels()).remove(0);
    assert_eq!((entry.principal.as_str(), entry.kind), (r"ev\u200be", AuditKind::Denial));
    assert_eq!(entry.action, r"denied: GetAccount request (no\u202e), 3 times; received from 10.0.0.9 by node 2");
}

#[test]
fn a_missing_entity_is_reported_once() {
    let records = [record([Body::AuctionEnded(api::AuctionEnded { market_id: 5, price: 100, quantity: 1 })])];
    let mut labels = labels();
    assert_eq!(labels.missing(&records), [Reference::Market(5)]);
    labels.markets.insert(5, api::Market { base_asset_id: 2, quote_asset_id: 1, ..api::Market::default() });
    assert_eq!(labels.missing(&records), [Reference::Asset(2)]);
    assert_eq!(labels.missing(&records), []);
}
