//! Field presence: zero does not mean "everything", and an omitted setting is not reset.

use std::collections::BTreeMap;

use counterfoil::client::{ClientError, id_to_hex};
use counterfoil::proto::{schema, v1 as pb};
use hyper::StatusCode;
use pb::command::Body;
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};
use serde_json::{Value, json};

use super::http::client::HttpClient;
use super::node::{AAPL, ANN, BOB, MARKET, TestCluster, USD, account, command, fresh_id, set_up, transfer};
use super::production::{FLEET, PLANT, SHELF, WHEEL, WORKS, YARD, stock};
use crate::support::books::client_of;

/// Returns the fields of a message and of the messages in it, each with whether it is in a replaced definition.
fn walk(message: &MessageDescriptor, is_replaced: bool) -> Vec<(FieldDescriptor, bool)> {
    let is_replaced = is_replaced || message.options().extensions().any(|(it, _)| it.name() == "replaces_whole");
    let mut fields = Vec::new();
    for field in message.fields() {
        if let Kind::Message(inner) = field.kind() {
            fields.extend(walk(&inner, is_replaced));
        }
        fields.push((field, is_replaced));
    }
    fields
}

/// Returns each kind of command, with its JSON name.
fn commands() -> Vec<(String, MessageDescriptor)> {
    let command = schema::descriptor::<pb::Command>();
    command.fields().filter_map(|it| Some((it.json_name().to_owned(), it.kind().as_message()?.clone()))).collect()
}

fn has_rule(field: &FieldDescriptor) -> bool {
    schema::is_kept_if_omitted(field) || schema::is_all_if_omitted(field)
}

#[test]
fn every_numeric_or_optional_field_is_classified() {
    let mut classes = BTreeMap::new();
    for line in include_str!("presence/fields.txt").lines().filter(|line| !line.starts_with('#')) {
        if let [message, class, fields @ ..] = line.split_whitespace().collect::<Vec<_>>().as_slice() {
            classes.extend(fields.iter().map(|field| (format!("{message}.{field}"), *class)));
        }
    }
    let operations = schema::methods().filter(|method| method.parent_service().name() == "OperationService");
    let requests = commands().into_iter().map(|(_, message)| message).chain(operations.map(|method| method.input()));
    let mut unused = classes.clone();
    let mut wrong = Vec::new();
    for (field, is_replaced) in requests.flat_map(|message| walk(&message, false)) {
        let is_numeric =
            !matches!(field.kind(), Kind::Bool | Kind::String | Kind::Bytes | Kind::Enum(_) | Kind::Message(_));
        if has_rule(&field) || !(is_numeric || field.supports_presence()) {
            continue;
        }
        let name = format!("{}.{}", field.parent_message().name(), field.name());
        unused.remove(&name);
        let is_right = match classes.get(&name).copied() {
            Some("plain") => !field.supports_presence() && schema::zero_means(&field).is_none(),
            Some("present") => field.supports_presence(),
            Some("unset") => !field.supports_presence(),
            Some("scope") => !matches!(schema::Meaning::of(&field), Some(schema::Meaning::Amount(_))),
            Some("replaced") => is_replaced,
            _ => false,
        };
        if !is_right {
            wrong.push(name);
        }
    }
    assert!(wrong.is_empty(), "classify these fields in tests/api/presence/fields.txt: {wrong:#?}");
    assert!(unused.is_empty(), "remove these fields from tests/api/presence/fields.txt: {unused:#?}");
}

async fn post(web: &HttpClient, method: &str, body: Value) -> (StatusCode, Value) {
    let request = hyper::Request::post(format!("/v1/{method}")).header("content-type", "application/json");
    let (status, _, response) = web.send(0, request.body(body.to_string().into()).unwrap()).await;
    (status, response)
}

async fn execute(web: &HttpClient, kind: &str, body: &Value) -> (StatusCode, Value) {
    let mut command = json!({ "key": format!("presence {}", id_to_hex(&fresh_id())) });
    command[kind] = body.clone();
    post(web, "CommandService/Execute", json!({ "command": command })).await
}

#[track_caller]
fn assert_zero_refused((status, response): (StatusCode, Value)) {
    assert!(status == StatusCode::BAD_REQUEST && response["reason"] == "OUT_OF_RANGE", "{response}");
}

/// Returns whether a field is a setting that can have any value, whatever the others are. Another test has the other two.
fn is_independent(field: &FieldDescriptor) -> bool {
    let name = (field.parent_message().name(), field.name());
    has_rule(field) && ![("StockPolicy", "lead_days"), ("DefineItem", "lot_tracked")].contains(&name)
}

/// Returns a valid value of a setting, which is its zero if `number` is 0.
fn value_of(setting: &FieldDescriptor, number: u32) -> Value {
    match (setting.name(), setting.kind()) {
        _ if number == 0 && setting.is_list() => json!([]),
        ("holidays", _) => json!([number]),
        ("days", _) => json!([{ "onDay": number, "workingSeconds": 60 }]),
        ("lot_rule", _) => json!({ "fixed": number.to_string() }),
        ("unit_fees", _) => json!({ "minimum": number.to_string() }),
        ("from_location_id", _) if number != 0 => json!(YARD.to_string()),
        ("maximum", _) => json!((number * 10).to_string()),
        (_, Kind::Bool) => json!(number != 0),
        (_, Kind::Uint64) => json!(number.to_string()),
        _ => json!(number),
    }
}

/// Returns a command's event, and the fields that are not settings.
fn subject_of(kind: &str) -> (&'static str, Value) {
    match kind {
        "setAccountAsset" => ("accountAssetSet", json!({ "accountId": "77", "assetId": USD })),
        "setTradingLimits" => ("tradingLimitsSet", json!({ "accountId": "77", "assetId": USD })),
        "setPriceBands" => ("priceBandsSet", json!({ "marketId": MARKET })),
        "setAuctionRules" => ("auctionRulesSet", json!({ "marketId": MARKET, "seed": "5" })),
        "setFeeTier" => ("feeTierSet", json!({ "tier": "gold", "marketId": MARKET, "rates": {} })),
        "setQuoteProtection" => ("quoteProtectionSet", json!({ "accountId": "77", "assetId": AAPL, "windowMs": 50 })),
        "setRateLimits" => ("rateLimitsSet", json!({ "principal": "ann" })),
        "setStockPolicy" => {
            ("stockPolicySet", json!({ "plantId": PLANT, "itemId": WHEEL, "locationId": SHELF.to_string() }))
        }
        "setWorkCentre" => ("workCentreSet", json!({ "plantId": PLANT, "workCentre": "SAW" })),
        "setCalendar" => ("calendarSet", json!({ "plantId": PLANT, "weekdays": 31, "secondsPerDay": 60 })),
        "defineItem" => ("itemDefined", json!({ "assetId": WHEEL, "source": "SOURCE_MAKE", "currencyAssetId": USD })),
        // Its `clear` only permits the form that removes the hours.
        "setTradingHours" => ("tradingHoursSet", json!({ "marketId": MARKET })),
        _ => panic!("add a sample of {kind}"),
    }
}

/// Returns a command's JSON with these values of its settings.
fn with_settings(subject: &Value, message: &MessageDescriptor, values: &[(&FieldDescriptor, u32)]) -> Value {
    let mut body = subject.clone();
    for &(setting, number) in values {
        let part = message.fields().find(|field| field.kind().as_message() == Some(setting.parent_message()));
        let parent = match part {
            Some(part) => &mut body[part.json_name()],
            None => &mut body,
        };
        parent[setting.json_name()] = value_of(setting, number);
    }
    body
}

/// Makes a command reset the settings that it omits.
fn resetting(mut body: Value) -> Value {
    body["clear"]["all"] = json!(true);
    body
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_changes_only_the_settings_that_it_gives() {
    let (cluster, web) = HttpClient::start(1).await;
    let node = cluster.only();
    set_up(node).await;
    stock(node).await;
    let right = Some(pb::Right { role: pb::Role::Trader.into(), over: Some(pb::right::Over::AccountId(ANN)) });
    node.accept(command(Body::SetRole(pb::SetRole { principal: "ann".to_owned(), right, granted: true }))).await;
    let restricted = pb::CreateAccount { account_id: 77, restricted: true, ..Default::default() };
    node.accept(command(Body::CreateAccount(restricted))).await;
    let (client, mut wrong) = (client_of(&[&node.endpoint]), Vec::new());
    for (kind, message) in commands().into_iter().filter(|(_, it)| it.get_field_by_name("clear").is_some()) {
        let (event, subject) = subject_of(&kind);
        let settings: Vec<_> =
            walk(&message, false).into_iter().map(|(field, _)| field).filter(is_independent).collect();
        let body = |values: &[(&FieldDescriptor, u32)]| with_settings(&subject, &message, values);
        let all: Vec<_> = settings.iter().map(|setting| (setting, 7)).collect();
        for setting in &settings {
            let others: Vec<_> = all.iter().copied().filter(|(other, _)| *other != setting).collect();
            let changed = [others.as_slice(), &[(setting, 9)]].concat();
            let mut cleared = subject.clone();
            cleared["clear"][setting.json_name()] = json!(true);
            let mut cases = vec![
                (body(&[(setting, 9)]), body(&changed)),
                (cleared, body(&others)),
                (resetting(body(&[(setting, 9)])), body(&[(setting, 9)])),
            ];
            if schema::zero_means(setting).is_some() {
                assert_zero_refused(execute(&web, &kind, &body(&[(setting, 0)])).await);
            } else if !setting.supports_presence() {
                cases.push((body(&[(setting, 0)]), body(&others)));
            } else if setting.kind().as_message().is_none() {
                cases.push((body(&[(setting, 0)]), body(&[others.as_slice(), &[(setting, 0)]].concat())));
            }
            for (request, mut expected) in cases {
                // No event reveals an auction's seed.
                expected.as_object_mut().unwrap().remove("seed");
                let (status, response) = execute(&web, &kind, &resetting(body(&all))).await;
                assert_eq!(status, StatusCode::OK, "{kind}: {response}");
                let (_, response) = execute(&web, &kind, &request).await;
                let sequence = response["result"]["position"]["sequence"].as_str();
                let sequence = sequence.unwrap_or_else(|| panic!("{request}: {response}")).parse().unwrap();
                let events = client.record_events(sequence).await.unwrap();
                let recorded = serde_json::to_value(schema::reflect(&events[0])).unwrap();
                if recorded[event] != expected {
                    wrong.push(format!("{request}: {recorded}, instead of {expected}"));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_omitted_setting_keeps_the_value_that_applies_now() {
    const DEPOT: u64 = 104;
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    stock(cluster.only()).await;
    let client = client_of(&[&cluster.only().endpoint]);
    let default_rates = json!({ "tier": "gold", "rates": { "makerFee": 10, "takerFee": 20 } });
    assert_eq!(execute(&web, "setFeeTier", &default_rates).await.0, StatusCode::OK);
    let tier = json!({ "tier": "gold", "marketId": MARKET, "rates": { "makerFee": 5 } });
    let centre = json!({ "plantId": PLANT, "workCentre": "SAW", "capacity": { "days": [{ "onDay": 9 }] } });
    let policy = json!({ "plantId": PLANT, "itemId": WHEEL, "policy": { "maximum": "90" } });
    cluster.only().accept(account(DEPOT, false)).await;
    let [production_account_id, scrap_account_id, adjustment_account_id] = [WORKS; 3];
    let (name, location_ids) = ("EAST".to_owned(), vec![DEPOT]);
    let east = pb::DefinePlant {
        plant_id: 2,
        name,
        production_account_id,
        scrap_account_id,
        adjustment_account_id,
        location_ids,
    };
    cluster.only().accept(command(Body::DefinePlant(east))).await;
    let transfers = |policy| json!({ "plantId": 2, "itemId": WHEEL, "policy": policy });
    let source = json!({ "fromLocationId": SHELF.to_string(), "leadDays": 3 });
    let fleet = json!({ "assetId": FLEET, "source": "SOURCE_MAKE", "currencyAssetId": USD, "leadDays": 9 });
    for (kind, request, setting, expected) in [
        ("defineItem", fleet, "/itemDefined/lotTracked", json!(true)),
        ("setStockPolicy", transfers(source), "/stockPolicySet/policy/leadDays", json!(3)),
        ("setStockPolicy", transfers(json!({ "maximum": "90" })), "/stockPolicySet/policy/leadDays", json!(3)),
        ("setFeeTier", tier, "/feeTierSet/rates/takerFee", json!(20)),
        ("setWorkCentre", centre, "/workCentreSet/capacity/secondsPerDay", json!(28_800)),
        ("setStockPolicy", policy, "/stockPolicySet/policy/reorderPoint", json!("12")),
    ] {
        let (_, response) = execute(&web, kind, &request).await;
        let sequence = response["result"]["position"]["sequence"].as_str().unwrap().parse().unwrap();
        let recorded =
            serde_json::to_value(schema::reflect(&client.record_events(sequence).await.unwrap()[0])).unwrap();
        assert_eq!(recorded.pointer(setting), Some(&expected), "{recorded}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn json_refuses_a_zero_that_would_mean_something_else() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    for (kind, message) in commands() {
        for field in message.fields().filter(|field| has_rule(field) && schema::zero_means(field).is_some()) {
            assert_zero_refused(execute(&web, &kind, &with_settings(&json!({}), &message, &[(&field, 0)])).await);
        }
    }
    let hold = pb::Transfer { pending: true, ..transfer(ANN, BOB, USD, 20) };
    cluster.only().accept(pb::Command { id: "order".into(), ..command(Body::Transfer(hold)) }).await;
    let (status, response) = execute(&web, "postPending", &json!({ "transferKey": "order" })).await;
    assert_eq!(status, StatusCode::OK, "{response}");
    let mut refund = json!({ "key": "refund", "transferKey": "order" });
    let (status, response) = post(&web, "OperationService/RefundTransfer", refund.clone()).await;
    assert_eq!(status, StatusCode::OK, "{response}");
    (refund["key"], refund["amount"]) = (json!("another refund"), json!("0"));
    assert_zero_refused(post(&web, "OperationService/RefundTransfer", refund).await);
    cluster.stop().await;
}

#[track_caller]
fn assert_refused<T: std::fmt::Debug>(result: Result<T, ClientError>, remedy: &str) {
    let Err(ClientError::Refused(refusal)) = result else { panic!("{result:?}") };
    assert!(refusal.message.contains(remedy), "{refusal}");
}

#[tokio::test(flavor = "multi_thread")]
async fn protobuf_requires_an_explicit_field_for_everything() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let client = client_of(&[&node.endpoint]);
    let hold = command(Body::Transfer(pb::Transfer { pending: true, ..transfer(ANN, BOB, USD, 20) }));
    node.accept(hold.clone()).await;
    let post = |amount, full_amount| pb::Command {
        id: "post".into(),
        ..command(Body::PostPending(pb::PostPending { transfer_id: hold.id.clone(), amount, full_amount }))
    };
    assert_refused(client.execute(post(0, false)).await, "full_amount");
    assert_refused(client.execute(post(5, true)).await, "full_amount");
    assert_eq!(client.execute(post(0, true)).await.unwrap().rejection, 0);

    let refund = |full_amount| pb::RefundTransferRequest {
        id: "refund".into(),
        transfer_id: hold.id.clone(),
        amount: 0,
        full_amount,
    };
    assert_refused(client.refund_transfer(refund(false)).await, "full_amount");
    assert_eq!(client.refund_transfer(refund(true)).await.unwrap().result.unwrap().rejection, 0);

    let nothing = pb::SetPriceBands { market_id: MARKET, bands: None, clear: None };
    assert_refused(client.execute(command(Body::SetPriceBands(nothing))).await, "clear");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_currency_requires_a_scale_unless_it_has_no_minor_unit() {
    use pb::AssetKind::{Currency, Security};
    let cluster = TestCluster::start(1).await;
    let client = client_of(&[&cluster.only().endpoint]);
    let create = |code: &str, scale, kind: pb::AssetKind| {
        let asset = pb::CreateAsset { asset_id: 0, code: code.to_owned(), scale, kind: kind.into() };
        client.execute(command(Body::CreateAsset(asset)))
    };
    for code in ["CHF", "BTC"] {
        assert_refused(create(code, 0, Currency).await, "create_asset.scale");
    }
    for (code, scale, kind) in [("CHF", 2, Currency), ("JPY", 0, Currency), ("POINTS", 0, Security)] {
        assert_eq!(create(code, scale, kind).await.unwrap().rejection, 0, "{code}");
    }
    cluster.stop().await;
}
