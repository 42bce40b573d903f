//! A command that an earlier release executed returns its first result when it is retried after the upgrade.

use std::collections::BTreeSet;

use counterfoil::client::Refusal;
use counterfoil::core::Encode as _;
use counterfoil::core::command::{CallerRun, Credential, Proposal};
use counterfoil::core::types::PrincipalId;
use counterfoil::proto::{convert, schema, v1 as pb};
use pb::Rejection;
use pb::command::Body;
use pb::operation_service_client::OperationServiceClient;
use prost_reflect::DynamicMessage;
use serde_json::{Value, json};
use tonic::Code;

use super::node::{AAPL, ANN, BOB, MARKET, TestCluster, TestNode, USD, command, linked, set_up, transfer};
use super::production::{CART, PLANT, SHELF, SUPPLIER, WHEEL, act, create, issue, release, stock};
use super::sessions::TestSession;
use crate::support::books::keyed;

/// Executes commands as an earlier release did for a caller without an API level: exactly as they were sent.
pub async fn execute_unchanged(leader: &TestNode, principal_id: u32, commands: &[pb::Command]) {
    let replica = leader.node.as_ref().expect("the node runs").replica();
    let converted = |wire| convert::command::command(wire).unwrap_or_else(|invalid| panic!("{wire:?}: {invalid}"));
    let mut proposal = Proposal::new(replica.principals().now(), commands.iter().map(converted).collect());
    if principal_id != 0 {
        proposal.commands.iter_mut().for_each(|command| command.set_credential(Credential { token: None }));
        proposal.callers = vec![CallerRun { by: PrincipalId(principal_id), commands: commands.len() as u32 }];
    }
    replica.propose(proposal.to_bytes().into()).expect("the node leads").await.expect("the proposal commits");
}

fn from_json(key: &str, body: &Value) -> pb::Command {
    let message = DynamicMessage::deserialize(schema::descriptor::<pb::Command>(), body);
    let command: pb::Command = message.unwrap_or_else(|error| panic!("{body}: {error}")).transcode_to().unwrap();
    pb::Command { id: key.to_owned().into(), ..command }
}

/// Starts a cluster at the level of the previous release, and returns the index of its leader.
async fn held_cluster(nodes: u64) -> (TestCluster, usize) {
    let cluster = TestCluster::start_with(nodes, |config| config.cluster.hold_level = 5).await;
    let leader = cluster.leader().await;
    set_up(&cluster.nodes[leader]).await;
    (cluster, leader)
}

/// The ids that the commands of the tables refer to.
struct Subjects {
    work_order: u64,
    purchase: u64,
    plan: u64,
    delivery: u64,
}

impl Subjects {
    async fn create(node: &TestNode) -> Self {
        stock(node).await;
        let work_order = create(node, CART, 4, SHELF).await;
        act(node, release(work_order)).await;
        act(node, issue(work_order)).await;
        let sequence_of = async |key, body| node.accept(from_json(key, &body)).await.position.unwrap().sequence;
        let line = json!({ "itemId": WHEEL, "quantity": 9, "dueDay": 4, "price": 250 });
        let order = json!({
            "plantId": PLANT, "locationId": SHELF, "supplierAccountId": SUPPLIER, "number": "PO-1", "lines": [line],
        });
        let purchase = sequence_of("purchase", json!({ "placePurchaseOrder": order })).await;
        let plan = sequence_of("plan", json!({ "createPlan": { "plantId": PLANT, "name": "P" } })).await;
        let goods = json!({ "locationId": SHELF, "assetId": WHEEL, "quantity": 2, "toAccountId": ANN });
        let delivery = sequence_of("delivery", json!({ "issueStock": goods })).await;
        let right = json!({ "role": "ROLE_READER", "accountId": ANN });
        sequence_of("role", json!({ "setRole": { "principal": "ann", "right": right, "granted": true } })).await;
        Self { work_order, purchase, plan, delivery }
    }

    /// Returns a command of each form that gains fields today.
    fn completed(&self) -> Vec<Value> {
        let Self { work_order, purchase, delivery, .. } = *self;
        let returned = json!({ "locationId": SHELF, "assetId": WHEEL, "quantity": 1, "fromAccountId": ANN });
        let calendar = json!({ "zone": "UTC", "weekdays": [1], "periods": [{ "closeMinute": 60 }] });
        vec![
            json!({ "countStock": { "locationId": SHELF, "assetId": WHEEL, "counted": 20, "reason": "COUNT" } }),
            json!({ "adjustStock": { "locationId": SHELF, "assetId": WHEEL, "difference": -5, "reason": "LOSS" } }),
            json!({ "completeWorkOrder": { "workOrderId": work_order, "good": 1, "lot": "C-1" } }),
            json!({ "setWorkOrder": { "workOrderId": work_order, "change": "WORK_ORDER_CHANGE_CLOSE" } }),
            json!({ "receivePurchase": { "purchaseId": purchase, "quantity": 1 } }),
            json!({ "receiveGoods": { "purchase": { "purchaseId": purchase, "quantity": 1 }, "terms": { "allowExcess": true } } }),
            json!({ "receiveGoods": { "stock": returned, "terms": { "deliverySequence": delivery } } }),
            json!({ "setAccountAsset": { "accountId": BOB, "assetId": USD, "allowed": true } }),
            json!({ "setTradingLimits": { "accountId": ANN, "assetId": USD, "limits": { "orderMax": 500 } } }),
            json!({ "setPriceBands": { "marketId": MARKET, "bands": { "staticBand": 50_000 } } }),
            json!({ "setAuctionRules": { "marketId": MARKET, "rules": { "nearestLimit": true } } }),
            json!({ "setFeeTier": { "tier": "gold", "rates": { "makerFee": 10 } } }),
            json!({ "setQuoteProtection": { "accountId": ANN, "assetId": AAPL, "windowMs": 50, "tradedMax": 9 } }),
            json!({ "setRateLimits": { "principal": "ann", "limits": { "readsPerSecond": 9 } } }),
            json!({ "setStockPolicy": { "plantId": PLANT, "itemId": WHEEL, "policy": { "maximum": 90 } } }),
            json!({ "setWorkCentre": { "plantId": PLANT, "workCentre": "SAW", "capacity": { "secondsPerDay": 60 } } }),
            json!({ "setCalendar": { "plantId": PLANT, "weekdays": 31, "secondsPerDay": 60 } }),
            json!({ "defineItem": { "assetId": WHEEL, "source": "SOURCE_BUY", "currencyAssetId": USD } }),
            json!({ "setTradingHours": { "marketId": MARKET, "calendar": calendar } }),
        ]
    }

    /// Returns a command of each form that is refused today.
    fn refused(&self) -> Vec<Value> {
        let Self { work_order, purchase, plan, .. } = *self;
        vec![
            json!({ "createAsset": { "code": "CHF", "kind": "ASSET_KIND_CURRENCY" } }),
            json!({ "confirmPurchase": { "purchaseId": purchase, "quantity": 8 } }),
            json!({ "replanWorkOrder": { "workOrderId": work_order, "quantity": 4, "dueDay": 9 } }),
            json!({ "setPlanLines": { "planId": plan, "set": [{ "lineId": 1, "productId": CART, "quantity": 1 }] } }),
            json!({ "setTradingLimits": { "accountId": ANN, "assetId": USD } }),
            json!({ "setPriceBands": { "marketId": MARKET } }),
            json!({ "setAuctionRules": { "marketId": MARKET } }),
            json!({ "setFeeTier": { "tier": "gold" } }),
            json!({ "setQuoteProtection": { "accountId": ANN, "assetId": AAPL } }),
            json!({ "setRateLimits": { "principal": "ann" } }),
            json!({ "setStockPolicy": { "plantId": PLANT, "itemId": WHEEL } }),
            json!({ "setWorkCentre": { "plantId": PLANT, "workCentre": "SAW" } }),
            json!({ "setTradingHours": { "marketId": MARKET } }),
        ]
    }
}

fn numbered(prefix: &str, bodies: &[Value]) -> Vec<pb::Command> {
    bodies.iter().enumerate().map(|(index, body)| from_json(&format!("{prefix} {index}"), body)).collect()
}

async fn refusal_of(node: &TestNode, commands: Vec<pb::Command>) -> Refusal {
    let refusal = Refusal::from(node.commands().submit(pb::SubmitRequest { commands }).await.expect_err("a refusal"));
    assert_eq!(refusal.code, Code::InvalidArgument, "{refusal}");
    refusal
}

/// Retries commands in a batch and in a session, and returns their results, which must be duplicates.
async fn retry(node: &TestNode, commands: &[pb::Command]) -> Vec<pb::CommandResult> {
    let results = node.submit(commands.to_vec()).await;
    let mut session = TestSession::open(node).await;
    session.send(1, commands.to_vec()).await;
    assert_eq!(session.next().await.results, results);
    for (command, result) in commands.iter().zip(&results) {
        assert!(result.duplicate && result.rejection() != Rejection::IdReused, "{command:?}: {result:?}");
    }
    results
}

#[tokio::test(flavor = "multi_thread")]
async fn every_changed_command_returns_its_first_result() {
    let (mut cluster, leader) = held_cluster(3).await;
    let subjects = Subjects::create(&cluster.nodes[leader]).await;
    let (completed, refused) = (subjects.completed(), subjects.refused());
    let kinds: BTreeSet<_> = completed.iter().flat_map(|body| body.as_object().unwrap().keys().cloned()).collect();
    for field in schema::descriptor::<pb::Command>().fields() {
        let has_settings = field.kind().as_message().is_some_and(|it| it.get_field_by_name("clear").is_some());
        assert!(!has_settings || kinds.contains(field.json_name()), "add {} to the table", field.json_name());
    }
    let commands = [numbered("completed", &completed), numbered("refused", &refused)].concat();
    execute_unchanged(&cluster.nodes[leader], 0, &commands).await;
    let first = retry(&cluster.nodes[leader], &commands).await;
    assert!(first.iter().filter(|result| result.rejection == 0).count() >= commands.len() - 4, "{first:#?}");

    cluster.upgrade().await;
    let leader = &cluster.nodes[cluster.leader().await];
    let last = leader.status().await.sequence;
    for node in &cluster.nodes {
        assert_eq!(retry(node, &commands).await, first);
        for (command, result) in commands.iter().zip(&first) {
            assert_eq!(&node.send(command.clone()).await, result);
        }
        for command in numbered("new", &refused) {
            refusal_of(node, vec![commands[0].clone(), command]).await;
        }
    }
    assert_eq!(leader.status().await.sequence, last, "nothing was executed");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_different_command_is_not_a_retry() {
    let (mut cluster, _) = held_cluster(1).await;
    let limits = |key, limits: Value, clear: Value| {
        let set = json!({ "accountId": ANN, "assetId": USD, "limits": limits, "clear": clear });
        from_json(key, &json!({ "setTradingLimits": set }))
    };
    let order_max = |amount: u64| json!({ "orderMax": amount });
    execute_unchanged(cluster.only(), 0, &[limits("old", order_max(500), Value::Null)]).await;
    cluster.upgrade().await;
    let node = cluster.only();
    node.accept(limits("reset", order_max(500), json!({ "all": true }))).await;
    let last = node.status().await.sequence;
    for (command, is_retry) in [
        // JSON and the clients add `clear` for an explicit zero.
        (limits("old", order_max(500), json!({ "openMax": true })), true),
        (limits("old", order_max(501), Value::Null), false),
        (limits("old", json!({ "openMax": 500 }), Value::Null), false),
        (limits("old", Value::Null, Value::Null), false),
        // Since the upgrade, the old form is a command that resets its omitted settings on purpose.
        (limits("reset", order_max(500), Value::Null), false),
    ] {
        let result = node.send(command.clone()).await;
        assert_eq!((result.duplicate, result.rejection() == Rejection::IdReused), (is_retry, !is_retry), "{command:?}");
    }
    assert_eq!(node.status().await.sequence, last);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_post_or_refund_without_an_amount_is_valid_only_as_a_retry() {
    let (mut cluster, leader) = held_cluster(3).await;
    let node = &cluster.nodes[leader];
    let hold = || Body::Transfer(pb::Transfer { pending: true, ..transfer(ANN, BOB, USD, 20) });
    let post = |key: &'static str| Body::PostPending(pb::PostPending { transfer_id: key.into(), ..Default::default() });
    let gift = || Body::Transfer(transfer(ANN, BOB, USD, 1));
    for key in ["posted", "open"] {
        node.accept(keyed(key, hold())).await;
    }
    node.accept(keyed("paid", gift())).await;
    let chain = [linked(post("posted")), command(gift())];
    execute_unchanged(node, 0, &chain).await;
    let refund = |id: &'static str, full_amount| pb::RefundTransferRequest {
        id: id.into(),
        transfer_id: "paid".into(),
        amount: 0,
        full_amount,
    };
    let operations = |node: &TestNode| OperationServiceClient::new(node.channel.clone());
    // An earlier release built the same command without `full_amount`.
    let refunded = operations(node).refund_transfer(refund("refund", true)).await.unwrap().into_inner().result.unwrap();

    cluster.upgrade().await;
    let leader = &cluster.nodes[cluster.leader().await];
    let last = leader.status().await.sequence;
    for node in &cluster.nodes {
        assert!(retry(node, &chain).await.iter().all(|result| result.rejection == 0));
        let retried = operations(node).refund_transfer(refund("refund", false)).await.unwrap().into_inner().result;
        assert_eq!(retried, Some(pb::CommandResult { duplicate: true, ..refunded.clone() }));

        let refused = operations(node).refund_transfer(refund("another", false)).await.expect_err("a new refund");
        assert_eq!(Refusal::from(refused).field, "amount");
        let field = refusal_of(node, vec![linked(gift()), command(post("open"))]).await.field;
        assert_eq!(field, "commands[1].post_pending.amount");
        let mut session = TestSession::open(node).await;
        for (number, commands) in [(1, chain.to_vec()), (2, vec![command(post("open"))]), (3, chain.to_vec())] {
            session.send(number, commands).await;
        }
        for (number, results) in [(1, 2), (2, 0), (3, 2)] {
            let response = session.next().await;
            assert_eq!((response.request_number, response.results.len()), (number, results), "{response:?}");
        }
    }
    assert_eq!(leader.status().await.sequence, last, "nothing was executed");

    let results = leader.submit(vec![chain[0].clone(), command(gift())]).await;
    assert_eq!(results[1].rejection(), Rejection::LinkedChainFailed, "a changed chain is not executed in part");
    cluster.stop().await;
}
