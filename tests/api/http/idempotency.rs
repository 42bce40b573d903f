//! The `Idempotency-Key` header.

use hyper::{Method, Request, StatusCode};
use serde_json::{Value, json};

use super::client::HttpClient;
use crate::api::node::{ANN, BOB, USD, set_up};

const EXECUTE: &str = "/v1/CommandService/Execute";
const SUBMIT: &str = "/v1/CommandService/Submit";
const REFUND: &str = "/v1/OperationService/RefundTransfer";

/// Sends a request with one header for each of `keys`.
async fn post(web: &HttpClient, path: &str, keys: &[&str], body: &Value) -> (StatusCode, Value) {
    let mut request = Request::builder().method(Method::POST).uri(path).header("content-type", "application/json");
    for key in keys {
        request = request.header("idempotency-key", *key);
    }
    let (status, _, response) = web.send(0, request.body(body.to_string().into()).expect("a request")).await;
    (status, response)
}

fn gift(key: Option<&str>, amount: u64) -> Value {
    let transfer = json!({ "debitAccountId": ANN, "creditAccountId": BOB, "assetId": USD, "amount": amount });
    json!({ "key": key, "transfer": transfer })
}

#[tokio::test(flavor = "multi_thread")]
async fn the_header_is_the_key_of_a_command_or_an_operation() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    let (plain, keyed) = (json!({ "command": gift(None, 5) }), json!({ "command": gift(Some("gift"), 5) }));
    let (_, first) = post(&web, EXECUTE, &["gift"], &plain).await;
    assert!(first["result"]["key"] == "gift" && first["result"].get("rejection").is_none(), "{first}");
    for (keys, body) in [(&["\"gift\""][..], &plain), (&["gift"][..], &keyed), (&[][..], &keyed)] {
        let (_, retry) = post(&web, EXECUTE, keys, body).await;
        assert_eq!(retry["result"]["duplicate"], true, "{retry}");
    }
    let (_, reused) = post(&web, EXECUTE, &["gift"], &json!({ "command": gift(None, 6) })).await;
    assert_eq!(reused["result"]["rejection"], "REJECTION_ID_REUSED", "{reused}");

    let refund = json!({ "transferKey": "gift", "amount": 2 });
    for duplicate in [Value::Null, json!(true)] {
        let (_, response) = post(&web, REFUND, &["refund"], &refund).await;
        let result = &response["result"];
        assert_eq!((&result["key"], &result["duplicate"]), (&json!("refund"), &duplicate), "{response}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_header_that_cannot_apply_is_refused() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    let (single, batch) = (json!({ "command": gift(Some("a"), 1) }), json!({ "commands": [gift(Some("b"), 1)] }));
    for (path, keys, body, reason) in [
        (EXECUTE, &["other"][..], &single, "NOT_ALLOWED_HERE"),
        (EXECUTE, &["a", "a"][..], &single, "MALFORMED"),
        (EXECUTE, &["\"a"][..], &single, "MALFORMED"),
        (SUBMIT, &["b"][..], &batch, "NOT_ALLOWED_HERE"),
    ] {
        let (status, error) = post(&web, path, keys, body).await;
        assert_eq!((status, &error["reason"]), (StatusCode::BAD_REQUEST, &json!(reason)), "{error}");
        assert_eq!(error["field"], "Idempotency-Key");
    }
    let (_, error) = post(&web, EXECUTE, &["a, b"], &json!({ "command": gift(None, 1) })).await;
    assert_eq!(error["field"], "Idempotency-Key", "{error}");
    cluster.stop().await;
}
