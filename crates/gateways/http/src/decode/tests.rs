//! Tests of the JSON decoder: the accepted forms, the errors, and that distinct values never become one.

use std::collections::HashMap;

use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_STANDARD_NO_PAD, BASE64_URL_SAFE, BASE64_URL_SAFE_NO_PAD};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::gateway::Symbol;
use counterfoil_proto::v1 as pb;
use counterfoil_rng::Rng;
use prost::Message;
use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, Value};
use serde_json::json;

use super::{Notation, Symbols, key_name, message};
use crate::error::HttpError;
use crate::json::{PACKAGE, pool};
use crate::method::request_messages;
use counterfoil_proto::schema::comment;

const MARKET: u32 = 7;
const ASSET: u32 = 9;
const ACCOUNT: u64 = 1_000_000_000_001;
/// 2026-12-26T09:30:00Z.
const NANOS: u64 = 1_798_277_400_000_000_000;

/// Decodes a message in a ledger with the market AAPL/USD, the asset USD and the account customers:ann.
fn decode(descriptor: &MessageDescriptor, text: &str) -> Result<DynamicMessage, HttpError> {
    let mut symbols = Symbols::default();
    message(descriptor, text.as_bytes(), &mut symbols)?;
    let id = |symbol| match symbol {
        Symbol::Market(symbol) => (symbol == "AAPL/USD").then_some(MARKET),
        Symbol::Asset(code) => (code == "USD").then_some(ASSET),
    };
    let ids = symbols.codes.pending().into_iter().map(id).collect();
    symbols.codes.resolve(ids);
    let numbers = symbols.accounts.pending().iter().map(|name| (name == "customers:ann").then_some(ACCOUNT)).collect();
    symbols.accounts.resolve(numbers);
    let encoded = message(descriptor, text.as_bytes(), &mut symbols)?;
    Ok(DynamicMessage::decode(descriptor.clone(), encoded.as_slice()).expect("valid protobuf"))
}

fn read_as<M: Message + Default>(name: &str, text: &str) -> Result<M, HttpError> {
    let descriptor = pool().get_message_by_name(&format!("{PACKAGE}.{name}")).expect("known message type");
    decode(&descriptor, text).map(|message| message.transcode_to().expect("same message type"))
}

fn read_id(text: &str) -> Option<u128> {
    let command: pb::Command = read_as("Command", &json!({ "id": text }).to_string()).ok()?;
    Some(u128::from_be_bytes(command.id.as_ref().try_into().expect("16 bytes")))
}

fn read_amount(literal: &str) -> Option<u64> {
    read_as::<pb::Transfer>("Transfer", &format!(r#"{{"amount":{literal}}}"#)).ok().map(|transfer| transfer.amount)
}

/// Returns the full-length spellings of an id.
fn spellings(id: u128) -> Vec<String> {
    let hex = format!("{id:032x}");
    let uuid = [&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..]].join("-");
    let engines = [&BASE64_STANDARD, &BASE64_URL_SAFE, &BASE64_STANDARD_NO_PAD, &BASE64_URL_SAFE_NO_PAD];
    let base64 = engines.iter().map(|engine| engine.encode(id.to_be_bytes()));
    base64.chain([hex.to_uppercase(), hex, uuid.to_uppercase(), uuid]).collect()
}

fn request_fields() -> Vec<FieldDescriptor> {
    request_messages().iter().flat_map(|message| message.fields()).collect()
}

#[test]
fn order_parses_with_either_field_names_and_short_forms() {
    let text = r#"{ "id": "1f", "linked": null, "newOrder": { "accountId": 7, "market_id": "AAPL/USD", "side": "SELL",
        "quantity": "10", "limitPrice": 18723, "timeInForce": 1, "expiresAt": "2026-12-26T10:30:00.5+01:00" } }"#;
    let command: pb::Command = read_as("Command", text).expect("valid JSON");
    assert_eq!(command.id.as_ref(), 0x1f_u128.to_be_bytes());
    let Some(pb::command::Body::NewOrder(order)) = command.body else { panic!("not an order") };
    assert_eq!((order.account_id, order.market_id, order.quantity, order.side()), (7, MARKET, 10, pb::Side::Sell));
    assert_eq!(order.pricing, Some(pb::new_order::Pricing::LimitPrice(18_723)));
    assert_eq!((order.time_in_force, order.expires_at), (1, NANOS + 500_000_000));
    let text = json!({ "secretHash": "0123456789abcdef".repeat(4) }).to_string();
    let token: pb::AddToken = read_as("AddToken", &text).expect("valid JSON");
    assert_eq!(token.secret_hash, [0x01_u8, 0x23, 0x45, 0x67, 0x89, 0xab, 0xcd, 0xef].repeat(4));
}

#[test]
fn errors_name_the_field_in_json_style_and_what_to_send() {
    for (text, field, words) in [
        (r#"{"new_order":{"quantity":-1}}"#, "newOrder.quantity", "out of range"),
        (r#"{"newOrder":{"side":"LONG"}}"#, "newOrder.side", "one of SIDE_BUY, SIDE_SELL"),
        (r#"{"newOrder":{"side":9}}"#, "newOrder.side", "one of SIDE_BUY, SIDE_SELL"),
        (r#"{"newOrder":{"colour":1}}"#, "newOrder", "'colour'"),
        (r#"{"newOrder":[]}"#, "newOrder", "an object"),
        (r#"{"newOrder":{"marketId":"USD"}}"#, "newOrder.marketId", "no such market: USD"),
        (r#"{"definePlant":{"locationIds":[1,null]}}"#, "definePlant.locationIds[1]", "an integer"),
        (r#"{"defineBom":{"lines":[{"component_id":"X"}]}}"#, "defineBom.lines[0].componentId", "no such asset: X"),
        (r#"{"id":"order 1"}"#, "id", "Send a UUID"),
        (r#"{"id":"rent"}"#, "id", "Send a UUID"),
        (r#"{"id":"order-2026-12-26-00001"}"#, "id", "Send a UUID"),
        (r#"{"id":"AAAAAAAAAAAAAAAAAAAAoR=="}"#, "id", "Send a UUID"),
        (r#"{"voidPending":{"transferId":"rent"}}"#, "voidPending.transferId", "in the field 'transferKey'"),
        (r#"{"id":"1","key":"rent"}"#, "", "only one of id and key"),
        (r#"{"key":""}"#, "key", "required"),
        (r#"{"key":7}"#, "key", "a string"),
        (r#"{"voidPending":{"transferKey":"a","transfer_key":"a"}}"#, "voidPending.transferKey", "twice"),
        (r#"{"cancelOrder":{"order":{"clientOrderKey":"a","orderId":1}}}"#, "cancelOrder.order", "only one of"),
        (r#"{"cancelOrder":{"accountKey":"a"}}"#, "cancelOrder", "unknown field"),
        (r#"{"definePlant":{"locationIds":[1,"store"]}}"#, "definePlant.locationIds[1]", "no such account: store"),
        (r#"{"newOrder":{"accountId":"a::b"}}"#, "newOrder.accountId", "must not be empty"),
        (r#"{"newOrder":{"accountId":"1.5"}}"#, "newOrder.accountId", "must not be a number"),
        (r#"{"openAccount":{"accountId":"customers:ann"}}"#, "openAccount.accountId", "an integer"),
        (r#"{"id":"1","id":"2"}"#, "id", "twice"),
        (r#"{"id":"1","\u0069d":null}"#, "id", "twice"),
        (r#"{"transfer":{"assetId":1,"asset_id":2}}"#, "transfer.assetId", "twice"),
        (r#"{"newOrder":{},"transfer":{}}"#, "", "only one of newOrder and transfer"),
        (r#"{"newOrder":{"limitPrice":0,"worstPrice":1}}"#, "newOrder", "only one of"),
        (r#"{"transfer":{"expiresAt":"2026-12-26"}}"#, "transfer.expiresAt", "RFC 3339"),
        (r#"{"transfer":{"expiresAt":"1970-01-01T00:00:00Z"}}"#, "transfer.expiresAt", "after 1970"),
        (r#"{"transfer":{"expiresAt":"2016-12-31T23:59:60Z"}}"#, "transfer.expiresAt", "leap second"),
        (r#"{"transfer":{"expiresAt":"2026-12-26T09:30:00.0000000001Z"}}"#, "transfer.expiresAt", "9 fractional"),
        (r#"{"transfer":{"expiresAt":"9999-12-26T09:30:00Z"}}"#, "transfer.expiresAt", "out of range"),
        ("[]", "", "an object"),
        ("{}{}", "", "trailing"),
    ] {
        let error = read_as::<pb::Command>("Command", text).expect_err(text);
        assert_eq!(error.field(), field, "{text}");
        assert!(error.message().starts_with(field) && error.message().contains(words), "{text}: {}", error.message());
    }
}

#[test]
fn hexadecimal_takes_precedence_over_unpadded_base64() {
    assert_eq!(read_id("0123456789abcdef01234A"), Some(0x0001_2345_6789_abcd_ef01_234a));
}

/// Every accepted text can be rebuilt from its id, so decoding has discarded nothing.
#[test]
fn distinct_keys_never_become_one_id() {
    let characters: Vec<char> = ('A'..='Z').chain('a'..='z').chain('0'..='9').chain("+/-_= ".chars()).collect();
    let (mut random, mut accepted) = (Rng::new(0x1d5), 0);
    for _ in 0..40 {
        let id = random.nonzero_u128();
        let mut keys = spellings(id);
        assert!(keys.iter().all(|text| read_id(text) == Some(id)), "{keys:?}");
        keys.push(format!("order-2026-12-26-{:05}", random.below(100_000)));
        keys.push(format!("{:022x}", id >> 40));
        for key in keys {
            // Often vary the character at index 21, which holds the unused bits of a base64 id.
            let anywhere = random.below(key.len() as u64) as usize;
            let at = *random.pick(&[21, anywhere]);
            let mut texts_by_id = HashMap::new();
            for character in &characters {
                let text = format!("{}{character}{}", &key[..at], &key[at + 1..]);
                let Some(id) = read_id(&text) else { continue };
                let (spellings, lower) = (spellings(id), text.to_lowercase());
                let is_hexadecimal = format!("{id:0width$x}", width = text.len()) == lower || spellings[7] == lower;
                assert!(is_hexadecimal || spellings.contains(&text), "{text} is not a spelling of {id:x}");
                let normal = if is_hexadecimal { lower } else { text.replace('-', "+").replace('_', "/") };
                assert_eq!(*texts_by_id.entry(id).or_insert_with(|| normal.clone()), normal);
                accepted += 1;
            }
        }
    }
    assert!(accepted > 5_000, "only {accepted} keys were accepted");
}

#[test]
fn numbers_are_read_exactly_or_rejected() {
    let mut random = Rng::new(0x53);
    for _ in 0..500 {
        let number = (random.next() >> random.below(64)).max(1);
        for literal in [format!("\"{number}\""), number.to_string()] {
            assert_eq!(read_amount(&literal), Some(number), "{literal}");
        }
        let wrapped = (u128::from(number) + (1 << 64)).to_string();
        for literal in [wrapped, "9".repeat(50), format!("-{number}")] {
            assert_eq!(read_amount(&literal), None, "{literal}");
        }
    }
    assert_eq!(["18446744073709551616", "true", "false", "\"\"", "\"1.5\"", "[1]"].map(read_amount), [None; 6]);
}

#[test]
fn no_integer_has_a_point_or_an_exponent() {
    let is_integer =
        |field: &FieldDescriptor| !matches!(field.kind(), Kind::Message(_) | Kind::Bool | Kind::String | Kind::Bytes);
    for field in request_fields().into_iter().filter(is_integer) {
        for number in ["1.00", "1.0", "0.0", "1e0", "10E-1", r#""1.00""#, r#""1e0""#] {
            let value = if field.is_list() { format!("[{number}]") } else { number.to_owned() };
            let text = format!(r#"{{"{}":{value}}}"#, field.json_name());
            assert!(decode(field.parent_message(), &text).is_err(), "{}: {text}", field.full_name());
        }
    }
    let error = read_as::<pb::Transfer>("Transfer", r#"{"amount":24.00}"#).expect_err("an amount with a point");
    assert!(error.message().ends_with("24.00 USD is 2400"), "{}", error.message());
}

#[test]
fn only_an_omitted_amount_is_the_full_amount() {
    for (text, is_full) in [("{}", true), (r#"{"amount":null}"#, false), (r#"{"amount":0}"#, false)] {
        let refund: pb::RefundTransferRequest = read_as("RefundTransferRequest", text).expect(text);
        let post: pb::PostPending = read_as("PostPending", text).expect(text);
        assert_eq!([refund.full_amount, post.full_amount], [is_full; 2], "{text}");
    }
}

#[test]
fn lookups_use_the_consistency_of_the_current_request() {
    let descriptor = pool().get_message_by_name(&format!("{PACKAGE}.GetMarketRequest")).expect("known message type");
    let mut symbols = Symbols::default();
    for (request, expected) in [
        (json!({ "marketId": "2", "consistency": { "stale": true } }), Some(Consistency::Stale)),
        (json!({ "marketId": "2" }), None),
    ] {
        assert!(message(&descriptor, request.to_string().as_bytes(), &mut symbols).is_ok(), "{request}");
        assert_eq!(symbols.consistency, expected, "{request}");
    }
}

#[test]
fn quoted_negative_zero_is_refused() {
    assert_eq!([r#""-0""#, r#""-00""#, r#""-5""#].map(read_amount), [None; 3]);
    assert_eq!([r#""5""#, r#""05""#, r#""0""#].map(read_amount), [Some(5), Some(5), Some(0)]);
    let fields = request_fields();
    let signed = fields.iter().find(|it| matches!(it.kind(), Kind::Int32 | Kind::Sint32) && !it.is_list());
    let signed = signed.expect("a signed field");
    let read = |text: &str| {
        let message = decode(signed.parent_message(), &json!({ signed.json_name(): text }).to_string());
        message.ok()?.get_field(signed).as_i32()
    };
    assert_eq!(["-5", "5", "+5", "-0"].map(read), [Some(-5), Some(5), Some(5), None]);
}

/// Checks the options of times, markets and assets against the names and comments in the .proto files.
#[test]
fn every_time_market_and_asset_field_has_a_notation() {
    for field in request_fields() {
        let (name, notation) = (field.full_name(), Notation::of(&field));
        let comment = comment(&field.parent_file(), field.path());
        if comment.contains("nanoseconds") {
            assert_eq!(notation, Some(Notation::Time), "{name}: set its unit");
        }
        if notation == Some(Notation::Time) {
            assert!(comment.contains("nanoseconds") || comment.contains("time"), "{name} may not be a time");
        }
        let is_id = field.name().ends_with("_id") || field.name().ends_with("_ids");
        let is_reference = is_id || field.name().contains("market") || field.name().contains("asset");
        let others = [
            "plant_id",
            "line_id",
            "principal_id",
            "group_ids",
            "prefix_id",
            "CreateAsset.asset_id",
            "CreateMarket.market_id",
        ];
        if field.kind() == Kind::Uint32 && is_reference {
            assert_eq!(notation.is_none(), others.iter().any(|other| name.contains(other)), "classify {name}");
        }
    }
}

#[test]
fn every_account_field_accepts_names() {
    let others = [
        "lease_id",
        "node_id",
        "order_id",
        "order_ids",
        "plan_id",
        "purchase_id",
        "report_id",
        "request_id",
        "session_id",
        "trade_id",
        "CreateAccount.account_id",
        "OpenAccount.account_id",
    ];
    let is_id = |field: &FieldDescriptor| field.name().ends_with("_id") || field.name().ends_with("_ids");
    for field in request_fields().into_iter().filter(|field| field.kind() == Kind::Uint64 && is_id(field)) {
        let name = field.full_name();
        assert_eq!(Notation::of(&field).is_none(), others.iter().any(|other| name.ends_with(other)), "classify {name}");
    }
}

#[test]
fn every_command_id_field_has_a_text_sibling() {
    for field in request_fields().into_iter().filter(|field| field.kind() == Kind::Bytes) {
        let Some(key) = key_name(&field) else {
            assert!(["user_data", "secret_hash", "data"].contains(&field.name()), "classify {}", field.full_name());
            continue;
        };
        let snake_case = format!("{}key", field.name().trim_end_matches("id"));
        for name in [key, snake_case] {
            assert!(crate::json::field(field.parent_message(), &name).is_none(), "{name} is also a protobuf field");
            // The id field would read this text as hexadecimal.
            let text = json!({ name: "a1", field.json_name(): null }).to_string();
            let message = decode(field.parent_message(), &text).expect(&text);
            assert_eq!(*message.get_field(&field), Value::Bytes("a1".into()), "{text}");
        }
    }
}

#[test]
fn every_request_field_can_be_set() {
    let fields = request_fields();
    assert!(fields.len() > 300, "the descriptors were read");
    for field in fields {
        let (json, expected) = match (Notation::of(&field), field.kind()) {
            (Some(Notation::Time), _) => (json!("2026-12-26T09:30:00Z"), Some(Value::U64(NANOS))),
            (Some(Notation::MarketSymbol), _) => (json!("AAPL/USD"), Some(Value::U32(MARKET))),
            (Some(Notation::AssetCode), _) => (json!("USD"), Some(Value::U32(ASSET))),
            (Some(Notation::AccountName), _) => (json!("customers:ann"), Some(Value::U64(ACCOUNT))),
            (_, Kind::Message(_)) => (json!({}), None),
            (_, Kind::Bool) => (json!(true), None),
            (_, Kind::String) => (json!("text"), None),
            (_, Kind::Bytes) if field.name() == "secret_hash" => (json!("1".repeat(64)), None),
            (_, Kind::Bytes) => (json!("a1"), None),
            _ => (json!(1), None),
        };
        let (json, expected) =
            if field.is_list() { (json!([json]), expected.map(|it| Value::List(vec![it]))) } else { (json, expected) };
        let text = json!({ field.json_name(): json }).to_string();
        let message = decode(field.parent_message(), &text).unwrap_or_else(|error| panic!("{text}: {error:?}"));
        assert!(message.has_field(&field), "{}", field.full_name());
        assert!(expected.is_none_or(|expected| *message.get_field(&field) == expected), "{}", field.full_name());
    }
}
