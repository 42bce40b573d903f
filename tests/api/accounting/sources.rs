//! Ordered sources, fees from a hold's proceeds, balances on the normal side, and previews.

use counterfoil::proto::v1 as pb;
use counterfoil_rng::Rng;
use pb::command::Body;
use tonic::Code;

use super::{capture, hold, open, opening, payment};
use crate::api::node::{TestCluster, TestNode, USD, command, set_up};
use crate::support::books::{keyed, leg};

/// Returns legs that pay `amount` to the shop from these accounts, in order.
fn from_sources(sources: &[&str], amount: u64) -> Vec<pb::Leg> {
    let legs = sources.iter().enumerate().map(|(index, source)| pb::Leg {
        up_to: index + 1 < sources.len(),
        takes_rest: index > 0,
        ..leg(source, "shop", USD, if index == 0 { amount } else { 0 })
    });
    legs.collect()
}

async fn account(node: &TestNode, account_id: u64) -> pb::GetAccountResponse {
    let request = pb::GetAccountRequest { account_id, ..Default::default() };
    node.queries().get_account(request).await.expect("an account").into_inner()
}

async fn posted(node: &TestNode, accounts: &[u64]) -> Vec<i64> {
    let mut amounts = Vec::new();
    for account_id in accounts {
        amounts.push(account(node, *account_id).await.balances[0].posted);
    }
    amounts
}

/// Returns the posted, incoming, outgoing and available amount of an account's only asset.
async fn normal(node: &TestNode, account_id: u64) -> [i64; 4] {
    let response = account(node, account_id).await;
    let balances = response.balances.iter().map(|balance| balance.normal.expect("a current balance"));
    let [it] = balances.chain(response.expected).collect::<Vec<_>>()[..] else { panic!("not one asset") };
    [it.posted, it.pending_in, it.pending_out, it.available]
}

#[tokio::test(flavor = "multi_thread")]
async fn ordered_sources_move_the_whole_amount_or_nothing_and_a_refund_returns_to_them() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let (names, mut accounts) = (["gift", "bonus", "wallet"], Vec::new());
    for name in names.into_iter().chain(["shop"]) {
        accounts.push(open(node, name, &[]).await);
    }
    let (mut rng, mut rejections) = (Rng::new(1), 0);
    for round in 0..40 {
        let (before, amount) = (posted(node, &accounts).await, rng.between(1, 1_200));
        let key = format!("order-{round}");
        let result = node.send(keyed(&key, Body::Transaction(payment(from_sources(&names, amount), "")))).await;
        if before[..3].iter().sum::<i64>() < amount as i64 {
            assert_eq!((result.rejection(), result.rejected_leg), (pb::Rejection::InsufficientAvailable, 3));
            rejections += 1;
        } else {
            assert_eq!(result.leg_amounts.iter().sum::<u64>(), amount);
            let after = posted(node, &accounts).await;
            for (index, moved) in result.leg_amounts.iter().enumerate() {
                assert_eq!(before[index] - after[index], *moved as i64);
                assert!(*moved == 0 || after[..index].iter().all(|left| *left == 0), "an earlier source has funds");
            }
            if rng.chance(25) {
                continue;
            }
            let refund = pb::ReverseTransaction { original_id: key.into(), ..Default::default() };
            node.accept(command(Body::ReverseTransaction(Box::new(refund)))).await;
        }
        assert_eq!(posted(node, &accounts).await, before);
    }
    assert!((1..35).contains(&rejections), "{rejections} of the payments were rejected");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leg_with_contradictory_terms_is_refused() {
    let cluster = TestCluster::exchange().await;
    let valid = from_sources(&["gift", "wallet"], 10);
    type Change = fn(&mut Vec<pb::Leg>);
    let changes: [(Change, &str); 5] = [
        (|legs| legs[0].up_to = false, "legs[1].takes_rest"),
        (|legs| legs[1].asset_id += 1, "legs[1].takes_rest"),
        (|legs| _ = legs.remove(0), "legs[0].takes_rest"),
        (|legs| legs[1].amount = 1, "legs[1].amount"),
        (|legs| legs[0].from_proceeds = true, "legs[0].from_proceeds"),
    ];
    for (change, field) in changes {
        let mut legs = valid.clone();
        change(&mut legs);
        let request = pb::SubmitRequest { commands: vec![command(Body::Transaction(payment(legs, "")))] };
        let error = cluster.only().commands().submit(request).await.expect_err("an invalid leg");
        assert!(error.code() == Code::InvalidArgument && error.message().contains(field), "{error}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn balances_show_holds_on_the_normal_side() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let ann = open(node, "ann", &[]).await;
    let shop = node.accept(opening("shop", &[])).await.account_id;
    let bank = pb::OpenAccount { name: "bank".into(), r#type: pb::AccountType::Asset.into(), ..Default::default() };
    let bank = node.accept(command(Body::OpenAccount(bank))).await.account_id;
    node.accept(command(Body::Transaction(payment(vec![leg("bank", "ann", USD, 100)], "")))).await;
    node.accept(hold("payout", vec![leg("ann", "bank", USD, 40)], "")).await;
    node.accept(hold("deposit", vec![leg("bank", "ann", USD, 7)], "")).await;
    assert_eq!(normal(node, bank).await, [100, 7, 40, 60]);
    assert_eq!(normal(node, ann).await, [1_100, 7, 40, 1_060]);

    // The shop has no balance until the capture, and reserves nothing for its fee.
    let fee = pb::Leg { from_proceeds: true, ..leg("shop", "bank", USD, 9) };
    node.accept(hold("order", vec![leg("ann", "shop", USD, 300), fee], "")).await;
    assert_eq!((normal(node, shop).await, account(node, shop).await.holds), ([0, 300, 9, 0], Vec::new()));
    node.accept(capture("parcel", "order", &[100, 3], "")).await;
    assert_eq!(normal(node, shop).await, [97, 200, 6, 97]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_preview_on_any_node_has_the_result_of_the_execution_and_uses_no_key() {
    let cluster = TestCluster::start(3).await;
    let node = &cluster.nodes[(cluster.leader().await + 1) % 3];
    set_up(node).await;
    let mut accounts = Vec::new();
    for name in ["gift", "wallet", "shop"] {
        accounts.push(open(node, name, &[]).await);
    }
    let preview = async |command: &pb::Command| {
        let response = node.commands().preview(pb::PreviewRequest { command: Some(command.clone()) }).await;
        response.map(|response| response.into_inner().result.expect("a result"))
    };
    let order = |amount| keyed("order", Body::Transaction(payment(from_sources(&["gift", "wallet"], amount), "")));
    let (before, sequence) = (posted(node, &accounts).await, node.status().await.sequence);
    let rejected = preview(&order(2_001)).await.expect("a preview");
    assert_eq!((rejected.rejection(), rejected.rejected_leg), (pb::Rejection::InsufficientAvailable, 2));
    let previewed = preview(&order(1_200)).await.expect("a preview");
    assert_eq!((previewed.position, previewed.leg_amounts.as_slice()), (None, [1_000, 200].as_slice()));
    assert_eq!((posted(node, &accounts).await, node.status().await.sequence), (before, sequence));

    let executed = node.accept(order(1_200)).await;
    assert_eq!(pb::CommandResult { position: executed.position, time: executed.time, ..previewed }, executed);
    assert_eq!(preview(&order(1_200)).await.expect("a preview"), pb::CommandResult { duplicate: true, ..executed });
    let error = preview(&opening("other", &[])).await.expect_err("not a payment");
    assert!(error.code() == Code::InvalidArgument && error.message().contains("cannot be previewed"), "{error}");
    cluster.stop().await;
}
