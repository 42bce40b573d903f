//! What a request means if it declares nothing, and the HTTP status of a rejection.

use counterfoil::proto::v1::{self as pb, command::Body};
use hyper::{Request, StatusCode};
use serde_json::{Value, json};

use super::client::HttpClient;
use crate::api::node::{ANN, BOB, FUNDS, ISSUER, USD, set_up, transfer};
use crate::api::old_retries::execute_unchanged;
use crate::support::books::keyed;

const EXECUTE: &str = "/v1/CommandService/Execute";
const SUBMIT: &str = "/v1/CommandService/Submit";
const REFUND: &str = "/v1/OperationService/RefundTransfer";

async fn post(web: &HttpClient, path: &str, request: Value) -> (StatusCode, Value) {
    web.post(0, path, &request.to_string()).await
}

fn payment(key: &str, amount: u64, pending: bool) -> Value {
    let transfer =
        json!({ "debitAccountId": ANN, "creditAccountId": BOB, "assetId": USD, "amount": amount, "pending": pending });
    json!({ "key": key, "transfer": transfer })
}

async fn anns_dollars(web: &HttpClient) -> Value {
    web.get(0, &format!("/v1/QueryService/GetAccount?accountId={ANN}")).await.1["balances"][0]["posted"].clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn only_an_omitted_amount_moves_the_full_amount() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    post(&web, EXECUTE, json!({ "command": payment("order", 64, false) })).await;
    post(&web, EXECUTE, json!({ "command": payment("hold", 7, true) })).await;
    for amount in [Value::Null, json!(0), json!("0")] {
        let capture = json!({ "key": "capture", "postPending": { "transferKey": "hold", "amount": amount } });
        let refund = json!({ "key": "refund", "transferKey": "order", "amount": amount });
        for (path, request) in [(EXECUTE, json!({ "command": capture })), (REFUND, refund)] {
            let (status, error) = post(&web, path, request).await;
            assert_eq!(status, StatusCode::BAD_REQUEST, "{amount}: {error}");
            assert!(error["path"].as_str().is_some_and(|path| path.ends_with("amount")), "{error}");
        }
    }
    assert_eq!(anns_dollars(&web).await, (FUNDS - 64).to_string());
    post(&web, EXECUTE, json!({ "command": { "key": "capture", "postPending": { "transferKey": "hold" } } })).await;
    post(&web, REFUND, json!({ "key": "refund", "transferKey": "order" })).await;
    assert_eq!(anns_dollars(&web).await, (FUNDS - 7).to_string());
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rejected_command_has_an_error_status_and_its_result() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    assert_eq!(post(&web, EXECUTE, json!({ "command": payment("small", 5, false) })).await.0, StatusCode::OK);
    let large = payment("large", FUNDS + 1, false);
    for (path, request, rejection) in [
        (EXECUTE, json!({ "command": large }), "REJECTION_INSUFFICIENT_AVAILABLE"),
        (EXECUTE, json!({ "command": large }), "REJECTION_INSUFFICIENT_AVAILABLE"),
        (EXECUTE, json!({ "command": payment("small", 6, false) }), "REJECTION_ID_REUSED"),
        (REFUND, json!({ "key": "refund", "transferKey": "small", "amount": 6 }), "REJECTION_REVERSAL_ABOVE_TRANSFER"),
    ] {
        let (status, response) = post(&web, path, request).await;
        assert_eq!((status.as_u16(), &response["result"]["rejection"]), (422, &json!(rejection)), "{response}");
    }
    // These requests succeed, whatever the results that they report.
    for (path, request) in [
        (SUBMIT, json!({ "commands": [large] })),
        ("/v1/CommandService/Preview", json!({ "command": large })),
        ("/v1/QueryService/GetCommandResult", json!({ "scope": "TRANSFER", "key": "large" })),
    ] {
        let (status, response) = post(&web, path, request).await;
        assert!(
            status == StatusCode::OK && response.to_string().contains("INSUFFICIENT_AVAILABLE"),
            "{path}: {response}"
        );
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_has_the_markets_with_fine_prices_whatever_the_caller_declares() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    let market = json!({ "symbol": "FINE", "baseAssetId": "AAPL", "quoteAssetId": "USD", "priceDecimals": 2,
        "feeAccountId": ISSUER });
    let (status, response) = post(&web, EXECUTE, json!({ "command": { "key": "fine", "createMarket": market } })).await;
    assert_eq!(status, StatusCode::OK, "{response}");
    for query in ["", "?apiLevel=5&finePrices=1"] {
        let (_, list) = web.get(0, &format!("/v1/QueryService/ListMarkets{query}")).await;
        assert_eq!(list["markets"][1]["priceDecimals"], 2, "{list}");
    }
    assert_eq!(web.get(0, "/v1/QueryService/ListMarkets?apiLevel=4").await.0, StatusCode::BAD_REQUEST);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_retry_from_before_the_upgrade_gets_its_result_once_it_follows_the_error() {
    let (mut cluster, web) = HttpClient::start_with(1, |config| config.cluster.hold_level = 5).await;
    set_up(cluster.only()).await;
    let limits = Some(pb::TradingLimits { open_max: 500, ..Default::default() });
    let set_limits = pb::SetTradingLimits { account_id: ANN, asset_id: USD, limits, ..Default::default() };
    let executed = [
        keyed("paid", Body::Transfer(transfer(ANN, BOB, USD, 2400))),
        keyed("limits", Body::SetTradingLimits(set_limits)),
    ];
    execute_unchanged(cluster.only(), 0, &executed).await;
    cluster.upgrade().await;

    let paid = payment("paid", 2400, false);
    for (path, body) in [(EXECUTE, json!({ "command": paid })), (SUBMIT, json!({ "commands": [paid] }))] {
        let request = Request::post(path).header("content-type", "application/json").header("idempotency-key", "other");
        let (.., error) = web.send(0, request.body(body.to_string().into()).expect("a request")).await;
        assert!(error["message"].as_str().is_some_and(|it| it.contains("remove the header")), "{error}");
        let (_, response) = post(&web, path, body).await;
        assert!(response.to_string().contains(r#""duplicate":true"#), "{response}");
    }

    let mut with_point = paid.clone();
    with_point["transfer"]["amount"] = json!(2400.0);
    let set = |limits: Value, clear: Value| {
        let set = json!({ "accountId": ANN, "assetId": USD, "limits": limits, "clear": clear });
        json!({ "key": "limits", "setTradingLimits": set })
    };
    let with_zero = set(json!({ "orderMax": 0, "openMax": 500 }), Value::Null);
    let with_clear = set(json!({ "openMax": 500 }), json!({ "orderMax": true }));
    for (refused, remedy, corrected) in [(with_point, "without a point", paid), (with_zero, "in clear", with_clear)] {
        let (_, error) = post(&web, EXECUTE, json!({ "command": refused })).await;
        assert!(error["message"].as_str().is_some_and(|it| it.contains(remedy)), "{error}");
        let (_, response) = post(&web, EXECUTE, json!({ "command": corrected })).await;
        assert_eq!(response["result"]["duplicate"], true, "{response}");
    }
    assert_eq!(anns_dollars(&web).await, (FUNDS - 2400).to_string());
    cluster.stop().await;
}
