//! Account names, text keys and the accounting queries.

use counterfoil::proto::v1 as pb;
use hyper::StatusCode;
use pb::command::Body;
use pb::right::Over;
use serde_json::{Value, json};

use super::client::{Events, HttpClient};
use super::origins::{add_reader, allow_app};
use crate::api::certificates::TestPki;
use crate::api::node::{ANN, BOB, ISSUER, TestNode, command, set_up};
use crate::api::rights::grant;

const SUBMIT: &str = "/v1/CommandService/Submit";

async fn name_accounts(node: &TestNode) {
    for (account_id, name) in [(ANN, "customers:ann"), (BOB, "customers:bob")] {
        let describe = pb::DescribeAccount { account_id, name: name.to_owned(), ..Default::default() };
        node.accept(command(Body::DescribeAccount(describe))).await;
    }
}

/// Submits commands, which must all succeed, and returns their results.
async fn accept(web: &HttpClient, node: usize, commands: Value) -> Vec<Value> {
    let (_, response) = web.post(node, SUBMIT, &json!({ "commands": commands }).to_string()).await;
    let results = response["results"].as_array().unwrap_or_else(|| panic!("{response}"));
    assert!(results.iter().all(|result| result.get("rejection").is_none()), "{response}");
    results.clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn payment_is_made_and_reported_with_only_names_and_keys() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    let leg = json!({ "debitAccount": "shop:bank", "creditAccount": "shop:sales", "assetId": "USD", "amount": 2400 });
    let commands = json!([
        { "key": "open-bank", "openAccount": { "name": "shop:bank", "type": "ASSET" } },
        { "key": "open-sales", "openAccount": { "name": "shop:sales", "type": "REVENUE" } },
        { "key": "a1", "transaction": { "memo": "Two mugs", "pending": true, "legs": [leg] } },
        { "id": "a1", "postTransaction": { "transaction_key": "a1", "amounts": [2000] } },
        { "key": "refund é", "reverseTransaction": { "originalKey": "a1", "amounts": [500] } },
    ]);
    let results = accept(&web, 0, commands.clone()).await;
    assert_eq!([2, 3, 4].map(|index| results[index]["key"].as_str()), [Some("a1"), None, Some("refund é")]);
    assert!(accept(&web, 0, commands).await.iter().all(|result| result["duplicate"] == true));

    let (_, found) = web.get(0, "/v1/AccountingService/GetTransaction?transactionKey=refund+%C3%A9").await;
    assert_eq!(found["transaction"]["originalKey"], "a1", "{found}");
    let (_, statement) = web.get(0, "/v1/AccountingService/GetStatement?accountId=shop:sales&assetId=USD").await;
    assert_eq!([0, 1].map(|line| statement["lines"][line]["balance"].as_str()), [Some("2000"), Some("1500")]);
    let (_, report) = web.get(0, "/v1/AccountingService/GetTrialBalance?namePrefix=shop").await;
    assert_eq!(report["totals"], json!([{ "assetId": 1, "debit": "1500", "credit": "1500" }]), "{report}");

    let long_key = format!("transactionKey={}", "k".repeat(129));
    for (query, path, reason) in
        [("transactionKey=a1&transactionId=a1", "", "MALFORMED"), (&long_key, "transactionKey", "WRONG_LENGTH")]
    {
        let (_, error) = web.get(0, &format!("/v1/AccountingService/GetTransaction?{query}")).await;
        assert_eq!((&error["path"], &error["reason"]), (&json!(path), &json!(reason)), "{error}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn names_are_resolved_in_batches_and_streams_on_a_follower() {
    /// The number of accounts, which is more than one name lookup can resolve.
    const ACCOUNTS: u64 = 1_100;
    let (cluster, web) = HttpClient::start(3).await;
    let leader = cluster.leader().await;
    set_up(&cluster.nodes[leader]).await;
    let follower = (leader + 1) % 3;
    let open = |n| json!({ "key": format!("open-{n}"), "openAccount": { "name": format!("wallets:w{n}") } });
    let opened = accept(&web, leader, (1..=ACCOUNTS).map(open).collect()).await;
    let pay = |n: u64| {
        let to = format!("wallets:w{n}");
        let transfer = json!({ "debitAccountId": ISSUER, "creditAccountId": to, "assetId": "USD", "amount": n });
        json!({ "key": format!("pay-{n}"), "transfer": transfer })
    };

    let (status, error) = web.post(follower, SUBMIT, &json!({ "commands": [pay(1), pay(9_999)] }).to_string()).await;
    assert_eq!(status, StatusCode::NOT_FOUND);
    assert_eq!(error["message"], "commands[1].transfer.creditAccountId: no such account: wallets:w9999");
    let paid = accept(&web, follower, (1..=ACCOUNTS).map(pay).collect()).await;
    for (opened, paid) in opened.iter().zip(&paid) {
        let balances = paid["balances"].as_array().expect("balances");
        assert!(balances.iter().any(|balance| balance["accountId"] == opened["accountId"]), "{opened} {paid}");
        assert!(paid.get("duplicate").is_none(), "the failed request executed nothing: {paid}");
    }

    let watch = "/v1/EventService/Watch?fromSequence=1&filter.accountIds=wallets:w7&filter.accountIds=wallets:w9";
    let (_, first) = Events::get(&web, follower, watch, None).await.next().await.expect("records");
    assert!(first["records"][0].to_string().contains("wallets:w7"), "{first}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn names_are_resolved_with_the_credentials_of_the_caller() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control_and(&pki, 1, allow_app).await;
    let (_, token) = add_reader(cluster.only()).await;
    name_accounts(cluster.only()).await;
    let by_token = web.as_client(&pki, None, Some(&token));
    let account = |name: &str| format!("/v1/QueryService/GetAccount?accountId=customers:{name}");
    for ann in [&by_token, &web.as_client(&pki, Some("ann"), None)] {
        assert_eq!(ann.get(0, &account("ann")).await.1["account"]["accountId"], ANN.to_string());
        for name in ["bob", "nobody"] {
            let (_, error) = ann.get(0, &account(name)).await;
            assert_eq!(error["message"], format!("accountId: no such account: customers:{name}"), "{error}");
        }
    }
    grant(cluster.only(), "ann", pb::Role::Reader, Over::AccountId(BOB)).await;
    assert_eq!(by_token.get(0, &account("bob")).await.0, StatusCode::OK);

    let (_, issued) = by_token.post(0, "/v1/stream-ticket", "").await;
    let ticket = issued["ticket"].as_str().expect("a ticket");
    let watch = format!("/v1/EventService/Watch?filter.accountIds=customers:ann&ticket={ticket}");
    let (status, error) = web.as_client(&pki, None, None).get(0, &watch).await;
    assert_eq!((status, &error["path"]), (StatusCode::BAD_REQUEST, &json!("filter.accountIds[0]")), "{error}");
    cluster.stop().await;
}
