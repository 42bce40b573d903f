//! Request decoding in a running node: ambiguous input, symbols, times and the style of errors.

use hyper::StatusCode;
use serde_json::{Value, json};

use super::client::{Events, HttpClient};
use crate::api::node::{ANN, BOB, FUNDS, MARKET, USD, set_up};

const EXECUTE: &str = "/v1/CommandService/Execute";

#[tokio::test(flavor = "multi_thread")]
async fn ambiguous_requests_are_rejected_and_have_no_effect() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    let accounts = format!(r#""debitAccountId":{ANN},"creditAccountId":{BOB},"assetId":{USD}"#);
    for (id, amount, field, words) in [
        ("order-2026-12-26-00001", "1", "command.id", "Send a UUID"),
        ("order-2026-12-26-00002", "1", "command.id", "Send a UUID"),
        ("1", r#"1,"amount":2"#, "command.transfer.amount", "twice"),
        ("2", r#"1,"asset_id":2"#, "command.transfer.assetId", "twice"),
        ("5", r#"1,"expiresAfterSeconds":60"#, "command.transfer.expiresAfterSeconds", "only for pending"),
        ("3", "1.00000000000000001", "command.transfer.amount", "an integer"),
        ("6", "24.00", "command.transfer.amount", "24.00 USD is 2400"),
        ("7", r#""24.00""#, "command.transfer.amount", "24.00 USD is 2400"),
        ("8", "24e2", "command.transfer.amount", "without a point or an exponent"),
    ] {
        let text = format!(r#"{{"command":{{"id":"{id}","transfer":{{{accounts},"amount":{amount}}}}}}}"#);
        let (status, error) = web.post(0, EXECUTE, &text).await;
        assert_eq!((status, &error["path"]), (StatusCode::BAD_REQUEST, &json!(field)), "{error}");
        assert!(error["message"].as_str().is_some_and(|message| message.contains(words)), "{error}");
    }
    let asset = json!({ "assetId": 77, "code": USD.to_string(), "scale": 2, "kind": "CURRENCY" });
    web.post(0, EXECUTE, &json!({ "command": { "id": "c0de", "createAsset": asset } }).to_string()).await;
    let transfer = json!({ "debitAccountId": ANN, "creditAccountId": BOB, "assetId": USD.to_string(), "amount": 1 });
    let (_, error) = web.post(0, EXECUTE, &json!({ "command": { "id": "4", "transfer": transfer } }).to_string()).await;
    assert!(error["message"].as_str().is_some_and(|message| message.contains("is ambiguous")), "{error}");
    for (reference, id) in [(json!(USD), USD), (json!(format!("code:{USD}")), 77), (json!("77"), 77)] {
        let (_, response) =
            web.post(0, "/v1/QueryService/GetAsset", &json!({ "assetId": reference }).to_string()).await;
        assert_eq!(response["asset"]["assetId"], id, "{response}");
    }
    let (_, response) = web.get(0, &format!("/v1/QueryService/GetAsset?assetId={USD}")).await;
    assert_eq!(response["asset"]["code"], "USD", "{response}");
    for query in ["page.size=2.0", "page.size=1e1", "fromTime=1.0", "assetId=1.0"] {
        let (status, error) = web.get(0, &format!("/v1/QueryService/ListPostings?accountId={ANN}&{query}")).await;
        assert!(status.is_client_error(), "{query}: {error}");
    }
    let (_, account) = web.get(0, &format!("/v1/QueryService/GetAccount?accountId={ANN}")).await;
    assert_eq!(account["balances"][0]["posted"], json!(FUNDS.to_string()), "{account}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn symbols_and_times_are_accepted_in_bodies_and_queries() {
    let (cluster, web) = HttpClient::start(3).await;
    let leader = cluster.leader().await;
    set_up(&cluster.nodes[leader]).await;
    // The follower may not have applied the creation of the market yet.
    let node = (leader + 1) % 3;
    let order = |market: &str| {
        let order = json!({ "accountId": BOB, "marketId": market, "side": "BUY", "quantity": 2, "limitPrice": 100,
            "timeInForce": "GOOD_TILL_DATE", "expiresAt": "2200-01-01T01:00:00+01:00" });
        json!({ "command": { "id": "a1", "newOrder": order } }).to_string()
    };
    let (_, response) = web.post(node, EXECUTE, &order("AAPL/USD")).await;
    assert_eq!(response["result"]["order"]["status"], "ORDER_STATUS_NEW", "{response}");
    let (_, response) = web.post(node, EXECUTE, &order(&MARKET.to_string())).await;
    assert_eq!(response["result"]["duplicate"], true, "the symbol and the id make the same command: {response}");
    let (status, error) = web.post(node, EXECUTE, &order("AAPL/EUR")).await;
    assert_eq!((status, &error["path"]), (StatusCode::NOT_FOUND, &json!("command.newOrder.marketId")), "{error}");

    let (_, orders) = web.get(node, "/v1/QueryService/ListOrders?marketId=AAPL%2FUSD").await;
    assert_eq!(orders["orders"][0]["expiresAt"], "7258118400000000000", "{orders}");
    let postings = format!("/v1/QueryService/ListPostings?accountId={ANN}&assetId=USD&untilTime=");
    let (_, all) = web.get(node, &format!("{postings}2200-01-01T01:00:00%2B01:00")).await;
    assert_eq!(all["postings"].as_array().map(Vec::len), Some(1), "{all}");
    let (status, none) = web.get(node, &format!("{postings}2001-01-01T00:00:00Z")).await;
    assert_eq!((status, &none["postings"]), (StatusCode::OK, &Value::Null), "{none}");
    let mut book = Events::get(&web, node, "/v1/MarketDataService/StreamBook?marketId=AAPL/USD", None).await;
    assert_eq!(book.next().await.expect("a snapshot").1["snapshot"]["bids"][0]["price"], "100");

    let both = format!("/v1/QueryService/ListBalances?accountId={ANN}&atSequence=1&at_time=2001-01-01T00:00:00Z");
    let (_, error) = web.get(node, &both).await;
    assert_eq!(error["message"], "atTime cannot be combined with atSequence", "{error}");
    assert_eq!(error["path"], "atTime");
    cluster.stop().await;
}
