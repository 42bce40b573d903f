//! An operation reads and writes with the caller's permissions, also through a follower.

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::operation_service_client::OperationServiceClient;
use pb::right::Over;

use super::{allowed, channel, grant, grant_all_roles};
use crate::api::certificates::TestPki;
use crate::api::node::{ANN, BOB, MARKET, USD, buy, by_order_id, command, fresh_id, set_up, transfer};
use crate::api::operations::{firming, purchase};
use crate::api::partition::slow_elections;
use crate::api::planning::{line, plan};
use crate::api::production::{CART, GLUE, SHELF, complete, create, issue, release, stock};

#[tokio::test(flavor = "multi_thread")]
async fn operations_require_the_permissions_of_their_queries_and_commands() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control_and(3, slow_elections).await;
    let node = &cluster.nodes[(cluster.leader().await + 1) % 3];
    grant_all_roles(node).await;
    set_up(node).await;
    stock(node).await;
    grant(node, "outsider", pb::Role::Reader, Over::MarketId(MARKET)).await;
    grant(node, "reader", pb::Role::Reader, Over::Everything(true)).await;
    grant(node, "planner", pb::Role::Planner, Over::Everything(true)).await;
    grant(node, "trader", pb::Role::Trader, Over::AccountId(ANN)).await;
    let purchase_id = purchase(node).await;
    let plan_id = plan(node, "P", vec![line(1, CART, 1, 20)]).await;
    let order = by_order_id(node.accept(buy(ANN, 7, 100)).await.order.expect("an order").order_id);
    let transfer_id = node.accept(command(Body::Transfer(transfer(BOB, ANN, USD, 50)))).await.id;

    macro_rules! requires {
        ($writer:literal, $rpc:ident, $request:expr) => {
            let mut request = $request;
            let mut call = async |name| {
                request.id = fresh_id();
                let response = OperationServiceClient::new(channel(&pki, name, node)).$rpc(request.clone()).await;
                response.map(|response| response.into_inner().result.expect("a result").rejection())
            };
            let rpc = stringify!($rpc);
            assert!(!allowed(call("outsider").await), "{rpc}");
            assert_eq!(call("reader").await.expect(rpc), pb::Rejection::NotAllowed, "{rpc}");
            assert_eq!(call($writer).await.expect(rpc), pb::Rejection::Unspecified, "{rpc}");
        };
    }
    let lines = vec![line(0, CART, 1, 21)];
    let name = Some("Cart".to_owned());
    requires!("planner", firm_planned_orders, firming(plan_id));
    requires!("planner", add_plan_lines, pb::AddPlanLinesRequest { plan_id, lines, ..Default::default() });
    requires!("planner", save_item, pb::SaveItemRequest { asset_id: CART, lead_days: Some(3), ..Default::default() });
    requires!("planner", edit_item_details, pb::EditItemDetailsRequest { asset_id: CART, name, ..Default::default() });
    requires!("planner", amend_purchase, pb::AmendPurchaseRequest { purchase_id, ..Default::default() });
    requires!(
        "trader",
        refund_transfer,
        pb::RefundTransferRequest { transfer_id, full_amount: true, ..Default::default() }
    );
    let reprice = pb::RepriceOrderRequest { account_id: ANN, order, limit_price: 99, ..Default::default() };
    requires!("trader", reprice_order, reprice);

    let product = Some(pb::Material { component_id: GLUE, quantity: 1, lot: String::new() });
    // The ledger checks the permission before it rejects the product as its own part.
    let recovered = Vec::from_iter(product.clone());
    let disassemble = pb::DisassembleProductsRequest { location_id: SHELF, product, recovered, ..Default::default() };
    let recall = pb::QuarantineRecallRequest {
        id: "recall".into(),
        asset_id: GLUE,
        lot: "G-1".to_owned(),
        reason: "CRACKS".to_owned(),
    };
    let operations = |name| OperationServiceClient::new(channel(&pki, name, node));
    assert!(!allowed(operations("outsider").quarantine_recall(recall.clone()).await));
    for (name, expected) in [("reader", pb::Rejection::NotAllowed), ("planner", pb::Rejection::Unspecified)] {
        let request = pb::DisassembleProductsRequest { id: fresh_id(), ..disassemble.clone() };
        let response = operations(name).disassemble_products(request).await.expect(name).into_inner();
        let rejection = if name == "planner" { pb::Rejection::ComponentTwice } else { expected };
        assert_eq!(response.result.expect("a result").rejection(), rejection);
        let response = operations(name).quarantine_recall(recall.clone()).await.expect(name).into_inner();
        assert_eq!(response.rejection(), expected);
    }

    // No lot is left to quarantine, so the denied command is the recall's marker. A retry must not report success.
    let denied = pb::QuarantineRecallRequest { id: fresh_id(), ..recall };
    let response = operations("reader").quarantine_recall(denied.clone()).await.expect("a response").into_inner();
    assert_eq!(response.rejection(), pb::Rejection::NotAllowed);
    grant(node, "reader", pb::Role::Planner, Over::Everything(true)).await;
    let change = Some(pb::set_lot::Change::Release("OK".to_owned()));
    node.accept(command(Body::SetLot(pb::SetLot { asset_id: GLUE, lot: "G-1".to_owned(), change }))).await;
    let work_order = create(node, CART, 1, SHELF).await;
    let report = |operation| {
        Body::ReportOperation(pb::ReportOperation { work_order_id: work_order, operation, good: 1, scrap: 0 })
    };
    for body in [release(work_order), issue(work_order), report(0), report(1), complete(work_order, 1, "C-1")] {
        node.accept(command(body)).await;
    }
    let response = operations("reader").quarantine_recall(denied.clone()).await.expect("a response").into_inner();
    assert_eq!(response.rejection(), pb::Rejection::NotAllowed);
    let allowed = pb::QuarantineRecallRequest { id: fresh_id(), ..denied };
    let response = operations("reader").quarantine_recall(allowed).await.expect("a response").into_inner();
    let lots = response.recall.expect("a recall").lots;
    assert!(lots.iter().filter_map(|lot| lot.terms.as_ref()).any(|terms| terms.lot == "C-1" && terms.quarantined));
    cluster.stop().await;
}
