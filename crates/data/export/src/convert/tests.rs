//! Tests of the conversion of records to rows.

use counterfoil_client::api::event::Body;
use counterfoil_client::api::{self, Side};

use super::convert;
use crate::catalog::Catalog;
use crate::rows::Value;
use crate::schema::{SCHEMA_VERSION, Table};
use crate::sink::Cursor;

/// 2026-01-02T00:00:00.000001999Z.
const TIME: u64 = 1_767_312_000_000_001_999;
const USD: u32 = 1;
const BOLT: u32 = 2;

fn record(events: Vec<(Body, Vec<api::Posting>)>) -> [api::Record; 1] {
    let event = |(sequence, (body, postings))| api::Event { sequence, body: Some(body), postings };
    // The record's first two events were exported earlier.
    let position = Some(api::Position { sequence: 8, ..Default::default() });
    [api::Record { position, time: TIME, events: (10..).zip(events).map(event).collect(), ..api::Record::default() }]
}

fn posting(account_id: u64, asset_id: u32, amount: i64, hold: i64) -> api::Posting {
    api::Posting { account_id, asset_id, amount, hold, ..api::Posting::default() }
}

/// Returns a catalog with the assets USD and BOLT, their market, and the accounts 1 (named), 2, 3 and 2^64 - 1.
fn catalog() -> Catalog {
    let asset = |asset_id, code: &str, scale| {
        Body::AssetCreated(api::CreateAsset { asset_id, code: code.into(), scale, kind: 1 })
    };
    let account = |account_id| Body::AccountCreated(api::CreateAccount { account_id, ..Default::default() });
    let (symbol, name) = ("BOLT/USD".to_owned(), "bank".to_owned());
    let market =
        api::CreateMarket { market_id: 1, symbol, base_asset_id: BOLT, quote_asset_id: USD, ..Default::default() };
    let named = api::AccountDescribed { account_id: 1, name, ..Default::default() };
    let bodies =
        [asset(USD, "USD", 2), asset(BOLT, "BOLT", 0), Body::MarketCreated(market), Body::AccountDescribed(named)];
    let bodies = bodies.into_iter().chain([1, 2, 3, u64::MAX].map(account));
    let mut catalog = Catalog::default();
    catalog.learn(&record(bodies.map(|body| (body, Vec::new())).collect())).unwrap();
    catalog
}

/// Converts one record, and returns the named columns of a table as one line for each row.
fn rows(events: Vec<(Body, Vec<api::Posting>)>, table: Table, columns: &str) -> Vec<String> {
    let (mut catalog, records) = (catalog(), record(events));
    catalog.learn(&records).unwrap();
    let batch = convert(&catalog, &records, &Cursor { schema_version: SCHEMA_VERSION, ..Cursor::default() }).unwrap();
    let rows = &batch.tables[table as usize];
    let text = |row: usize, name: &str| match rows
        .value(row, table.columns().iter().position(|it| it.name == name).unwrap())
    {
        Value::Null => "-".to_owned(),
        Value::Boolean(it) => it.to_string(),
        Value::Integer(it) | Value::Timestamp(it) => it.to_string(),
        Value::AccountId(it) => it.to_string(),
        Value::Decimal(it) => {
            let digits = format!("{:013}", it.abs());
            let (whole, fraction) = digits.split_at(digits.len() - 12);
            let sign = if it < 0 { "-" } else { "" };
            format!("{sign}{whole}.{}", fraction.trim_end_matches('0')).trim_end_matches('.').to_owned()
        }
        Value::Text(it) | Value::Json(it) => it.to_owned(),
        Value::Date(it) => counterfoil_client::dates::format(it),
    };
    (0..rows.len()).map(|row| columns.split(' ').map(|name| text(row, name)).collect::<Vec<_>>().join(" ")).collect()
}

#[test]
fn the_largest_amounts_and_account_numbers_are_exact() {
    let postings = vec![posting(1, BOLT, i64::MIN, 0), posting(u64::MAX, USD, i64::MAX, -1)];
    let columns = "sequence line time event account_id account asset amount hold effective_date";
    assert_eq!(
        rows(vec![(Body::Hidden(api::HiddenEvent {}), postings)], Table::Postings, columns),
        [
            "10 1 1767312000000001 hidden 1 bank BOLT -9223372036854775808 0 2026-01-02",
            "10 2 1767312000000001 hidden 18446744073709551615 - USD 92233720368547758.07 -0.01 2026-01-02",
        ]
    );
}

#[test]
fn ids_that_the_catalog_does_not_have_are_reported() {
    let cancelled = api::OrderCancelled { order_id: 5, account_id: 1, market_id: 9, ..Default::default() };
    let records = record(vec![(Body::OrderCancelled(cancelled), vec![posting(7, 8, 0, -1)])]);
    let missing = convert(&catalog(), &records, &Cursor::default()).unwrap_err();
    assert_eq!((missing.accounts, missing.assets, missing.markets), ([7].into(), [8].into(), [9].into()));
}

#[test]
fn a_reversal_has_its_original_and_its_annotations() {
    let leg = api::LegChanged {
        transaction_id: vec![0xab, 1].into(),
        leg: 2,
        change: api::LegChange::Posted.into(),
        debit_account_id: 2,
        credit_account_id: 1,
        asset_id: USD,
        amount: 1_050,
        ..Default::default()
    };
    let annotations = api::Annotations {
        memo: "Refund".into(),
        metadata: vec![api::MetadataEntry { key: "a".into(), value: "\"".into() }],
        effective_date: "2025-12-31".into(),
        ..Default::default()
    };
    let reversed = api::LegReversed { original_id: vec![0x0c].into(), ..Default::default() };
    let events = [Body::LegChanged(leg), Body::LegReversed(reversed), Body::Annotated(annotations)];
    let columns =
        "event transaction_id leg change credit_account amount effective_date reverses_id memo reference metadata";
    assert_eq!(
        rows(events.map(|body| (body, Vec::new())).into(), Table::Transactions, columns),
        [r#"leg_changed ab01 2 posted bank 10.5 2025-12-31 0c Refund - {"a":"\""}"#]
    );
}

#[test]
fn a_key_of_16_bytes_is_exported_from_a_record_that_does_not_store_it() {
    let leg = api::LegChanged { debit_account_id: 2, credit_account_id: 1, asset_id: USD, ..Default::default() };
    let leg = api::LegChanged { transaction_id: vec![1].into(), change: api::LegChange::Posted.into(), ..leg };
    let mut records = record(vec![(Body::LegChanged(leg), Vec::new())]);
    let column = Table::Transactions.columns().iter().position(|it| it.name == "command_key").unwrap();
    let cursor = Cursor { schema_version: SCHEMA_VERSION, ..Cursor::default() };
    for (id, expected) in [(*b"order-2024-10000", Some("order-2024-10000")), ([7; 16], None)] {
        records[0].command_id = id.to_vec().into();
        let batch = convert(&catalog(), &records, &cursor).unwrap();
        let value = batch.tables[Table::Transactions as usize].value(0, column);
        assert_eq!(if let Value::Text(key) = value { Some(key) } else { None }, expected);
    }
}

#[test]
fn the_end_of_a_pending_transfer_has_the_accounts_of_its_postings() {
    let posted = Body::PendingPosted(api::PendingPosted { transfer_id: vec![1].into(), amount: 30 });
    let expired = Body::PendingExpired(api::PendingEnded { transfer_id: vec![2].into(), amount: 40 });
    let events = vec![
        (posted, vec![posting(2, USD, -30, -50), posting(3, USD, 30, 0)]),
        (expired, vec![posting(2, USD, 0, -40)]),
    ];
    assert_eq!(
        rows(events, Table::Transactions, "transaction_id change debit_account_id credit_account_id amount"),
        ["01 settled 2 3 0.3", "02 expired 2 - 0.4"]
    );
}

#[test]
fn a_cancellation_negates_its_trade_and_a_hidden_side_is_null() {
    let (trade_id, market_id, price, quantity, notional) = (10, 1, 250, 4, 1_000);
    let trade = api::Trade {
        trade_id,
        market_id,
        price,
        quantity,
        notional,
        taker_side: Side::Sell.into(),
        maker_hidden: true,
        taker_order_id: 9,
        taker_account_id: 1,
        taker_fee: 3,
        taker_open: 6,
        ..Default::default()
    };
    let fees = Some(api::TradeFees { buyer_fee: -1, seller_fee: 3 });
    let terms = api::TradeTerms { market_id, price, quantity, notional, fees, ..Default::default() };
    let terms = Some(api::TradeTerms { buyer_account_id: 2, seller_account_id: 1, ..terms });
    let cancelled =
        api::TradeCancelled { trade: Some(api::SettledTrade { trade_id, terms, ..Default::default() }), last_price: 0 };
    let events = vec![(Body::Trade(trade), Vec::new()), (Body::TradeCancelled(cancelled), Vec::new())];
    let columns = "event trade_id market price quantity notional buyer_account_id buyer_fee seller_account seller_fee";
    assert_eq!(
        rows(events.clone(), Table::Trades, columns),
        ["trade 10 BOLT/USD 2.5 4 10 - - bank 0.03", "trade_cancelled 10 BOLT/USD 2.5 -4 -10 2 0.01 bank -0.03"]
    );
    assert_eq!(rows(events, Table::Orders, "event order_id account open_quantity price"), ["trade 9 bank 6 -"]);
}

#[test]
fn a_work_order_moves_what_its_postings_move() {
    let work_order = Some(api::WorkOrder { work_order_id: 7, ..Default::default() });
    let completed = Body::WorkOrderCompleted(api::WorkOrderCompleted { work_order, ..Default::default() });
    let postings =
        vec![posting(2, USD, -100, 0), posting(1, BOLT, -5, 0), posting(2, BOLT, 4, 0), posting(3, BOLT, 1, 0)];
    assert_eq!(
        rows(
            vec![(completed, postings)],
            Table::StockMovements,
            "kind from_account_id to_account_id asset quantity work_order_id"
        ),
        ["work_order 2 - USD 1 7", "work_order 1 2 BOLT 4 7", "work_order 1 3 BOLT 1 7"]
    );
}

#[test]
fn prices_have_the_further_decimal_places_of_their_market() {
    let market = api::CreateMarket {
        market_id: 2,
        base_asset_id: BOLT,
        quote_asset_id: USD,
        price_decimals: 3,
        ..Default::default()
    };
    let trade = api::Trade {
        market_id: 2,
        price: 108_345,
        quantity: 100,
        notional: 10_835,
        taker_side: Side::Buy.into(),
        maker_account_id: 2,
        taker_account_id: 3,
        taker_fee: 50,
        ..Default::default()
    };
    let replaced = api::OrderReplaced { account_id: 2, market_id: 2, limit_price: 108_346, ..Default::default() };
    let events = |body| vec![(Body::MarketCreated(market.clone()), Vec::new()), (body, Vec::new())];
    assert_eq!(rows(events(Body::Trade(trade)), Table::Trades, "price notional buyer_fee"), ["1.08345 108.35 0.5"]);
    assert_eq!(rows(events(Body::OrderReplaced(replaced)), Table::Orders, "price"), ["1.08346"]);
    let unit_fees = Some(api::UnitFees { maker_per_unit: -1, taker_per_unit: 500_000, minimum: 100, maximum: 0 });
    let amended =
        api::AmendMarket { market_id: 2, tick: Some(5), taker_fee: Some(150), unit_fees, ..Default::default() };
    let columns = "price_decimals tick taker_rate maker_fee_per_million taker_fee_per_million minimum_fee";
    let expected = ["3 0 0 - - -", "- 0.00005 0.00015 -0.01 5000 1"];
    assert_eq!(rows(events(Body::MarketAmended(amended)), Table::MarketTerms, columns), expected);
}

#[test]
fn a_new_order_has_the_terms_of_the_following_event() {
    let order = Some(api::NewOrder { account_id: 2, market_id: 1, quantity: 50, ..Default::default() });
    let terms = api::OrderTermsSet { stop_price: 9_000, display_quantity: 5, ..Default::default() };
    let events = [Body::OrderAccepted(api::OrderAccepted { order, ..Default::default() }), Body::OrderTermsSet(terms)];
    assert_eq!(
        rows(events.map(|body| (body, Vec::new())).into(), Table::Orders, "stop_price display_quantity"),
        ["90 5"]
    );
}

#[test]
fn a_change_in_value_has_an_offset_unless_it_stays_in_the_plant() {
    use api::StockCause::{Consumed, Supplied, Traded};
    let change = |cause: api::StockCause, quantity| api::ValueChange {
        item_id: BOLT,
        cause: cause.into(),
        quantity,
        value: quantity * 150,
        ..Default::default()
    };
    let sold = api::ValueChange { offset_account: api::ValueAccount::CostOfGoodsSold.into(), ..change(Traded, -3) };
    let bought = api::ValueChange { offset_account: api::ValueAccount::GoodsReceived.into(), ..change(Supplied, 10) };
    let valued = api::StockValued { changes: vec![bought, change(Consumed, -2), sold] };
    let item = api::DefineItem { asset_id: BOLT, currency_asset_id: USD, ..Default::default() };
    let events = [Body::ItemDefined(item), Body::StockValued(valued)].map(|body| (body, Vec::new()));
    assert_eq!(rows(events.to_vec(), Table::ValuePostings, "command_sequence"), ["8"; 5]);
    assert_eq!(
        rows(events.into(), Table::ValuePostings, "value_account account_type amount currency quantity"),
        [
            "inventory asset -15 USD 10",
            "goods_received liability 15 USD -",
            "inventory asset 3 USD -2",
            "inventory asset 4.5 USD -3",
            "cost_of_goods_sold expense -4.5 USD -",
        ]
    );
}

#[test]
fn limits_and_the_legs_that_pass_them_have_rows() {
    let account = api::CreateAccount { account_id: 77, ..Default::default() };
    let terms = api::SetAccountAsset {
        account_id: 77,
        asset_id: USD,
        credit_limit: 150,
        balance_max: Some(-5),
        ..Default::default()
    };
    let leg = |leg, forced| Body::LegChanged(api::LegChanged { leg, forced, asset_id: USD, ..Default::default() });
    let events = [Body::AccountCreated(account), Body::AccountAssetSet(terms), leg(1, false), leg(2, true)];
    let events = events.map(|body| (body, Vec::new()));
    assert_eq!(rows(events.to_vec(), Table::AccountTerms, "credit_limit may_issue balance_max"), ["1.5 - -0.05"]);
    assert_eq!(rows(events.to_vec(), Table::ForcedLegs, "leg"), ["2"]);
}
