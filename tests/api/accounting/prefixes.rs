//! The transactions of a name prefix, among those of other accounts.

use counterfoil::proto::v1 as pb;
use pb::command::Body;

use super::{capture, client, hold, open, opening, payment, search};
use crate::api::node::{ISSUER, TestCluster, TestNode, USD, command, set_up, transfer};
use crate::support::books::{keyed, leg};

fn of_prefix(name_prefix: &str, reference: &str) -> pb::ListTransactionsRequest {
    let (name_prefix, reference, from_date) = (name_prefix.into(), reference.into(), "2000-01-01".into());
    pb::ListTransactionsRequest { name_prefix, reference, from_date, ..Default::default() }
}

fn from_issuer(name: &str) -> pb::Leg {
    pb::Leg { debit_account_id: ISSUER, ..leg("", name, USD, 1) }
}

/// Submits payments to `other`, each with this number of legs.
async fn pay_others(node: &TestNode, count: usize, legs: usize) {
    let pay = |_| command(Body::Transaction(payment(vec![from_issuer("other"); legs], "batch")));
    assert!(node.submit((0..count).map(pay).collect()).await.iter().all(|result| result.rejection == 0));
}

/// Records each kind of transaction of the prefix `shop`, and returns their keys.
async fn serve_shop(node: &TestNode, till: u64, round: &str) -> Vec<String> {
    let keys = ["paid", "held", "nothing"].map(|kind| format!("{round} {kind}"));
    let nothing = pb::Leg { up_to: true, ..leg("shop:empty", "other", USD, 5) };
    let transactions = [
        payment(vec![from_issuer("shop:till"), from_issuer("shop")], "batch"),
        pb::Transaction { pending: true, ..payment(vec![leg("ann", "shop:till", USD, 2)], "batch") },
        payment(vec![from_issuer("other"), nothing], "batch"),
    ];
    for (key, transaction) in keys.iter().zip(transactions) {
        pay_others(node, 150, 1).await;
        node.submit((0..70).map(|_| command(Body::Transfer(transfer(ISSUER, till, USD, 1)))).collect()).await;
        node.accept(pb::Command { id: key.clone().into(), ..command(Body::Transaction(transaction)) }).await;
    }
    pay_others(node, 150, 1).await;
    keys.into()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_prefix_lists_legs_without_postings_from_before_and_after_level_5() {
    let mut cluster = TestCluster::start_with(1, |config| config.raft.level_known = 4).await;
    set_up(cluster.only()).await;
    open(cluster.only(), "ann", &[]).await;
    let till = cluster.only().accept(opening("shop:till", &[])).await.account_id;
    for name in ["shop", "shop:empty", "shopper", "other"] {
        cluster.only().accept(opening(name, &[])).await;
    }
    let mut expected = serve_shop(cluster.only(), till, "old").await;
    cluster.upgrade().await;
    let node = cluster.only();
    node.wait_until_serving().await;
    expected.extend(serve_shop(node, till, "new").await);
    node.accept(keyed("neighbour", Body::Transaction(payment(vec![from_issuer("shopper")], "batch")))).await;
    // Only the capture has the reference, and it pays nothing to the shop.
    node.accept(hold("split", vec![leg("ann", "other", USD, 2), leg("ann", "shop", USD, 2)], "")).await;
    pay_others(node, 150, 1).await;
    node.accept(capture("part", "split", &[1, 0], "batch")).await;
    pay_others(node, 150, 1).await;
    expected.push("split".to_owned());
    for reference in ["", "batch"] {
        assert_eq!(search(&node.channel, of_prefix("shop", reference)).await, expected, "{reference}");
    }
    assert_eq!(search(&node.channel, of_prefix("nobody", "")).await, [""; 0]);
    cluster.stop().await;
}

/// A page ends after 400,000 events, so it has both payments only if the list skips the events between them.
#[tokio::test(flavor = "multi_thread")]
async fn a_prefix_does_not_read_the_transactions_of_others() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    for name in ["shop", "other"] {
        node.accept(opening(name, &[])).await;
    }
    let pay_shop = || command(Body::Transaction(payment(vec![from_issuer("shop")], "")));
    node.accept(pay_shop()).await;
    for _ in 0..45 {
        pay_others(node, 100, 100).await;
    }
    node.accept(pay_shop()).await;
    let page = client(&node.channel).list_transactions(of_prefix("shop", "")).await.expect("a page").into_inner();
    assert_eq!((page.transactions.len(), page.next_page_token.as_str()), (2, ""));
    cluster.stop().await;
}
