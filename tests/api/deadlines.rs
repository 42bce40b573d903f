//! The deadline of an order, when the leader has lost its quorum.

use std::time::Duration;

use counterfoil::proto::v1 as pb;
use pb::command::Body;

use super::node::{ANN, BOB, TestCluster, command, order, sell, set_up};
use super::partition::{RaftProxies, slow_elections};

#[tokio::test(flavor = "multi_thread")]
async fn an_order_that_waits_for_a_quorum_is_rejected_after_its_deadline() {
    const DEADLINE: Duration = Duration::from_millis(400);
    let proxies = RaftProxies::default();
    let cluster = TestCluster::start_with(3, |config| {
        slow_elections(config);
        proxies.intercept(config);
    })
    .await;
    let leader = cluster.leader().await;
    let node = &cluster.nodes[leader];
    set_up(node).await;
    let buy = |deadline| command(Body::NewOrder(pb::NewOrder { deadline, ..order(ANN, pb::Side::Buy, 1, 100) }));
    node.accept(sell(BOB, 2, 100)).await;
    let timely = node.accept(buy(u64::MAX)).await;
    assert_eq!(timely.order.expect("an order").filled, 1);

    let hold = |is_held| (0..3).filter(|index| *index != leader).for_each(|index| proxies.hold(index, is_held));
    hold(true);
    let release = async {
        tokio::time::sleep(2 * DEADLINE).await;
        hold(false);
    };
    let (late, ()) = tokio::join!(node.send(buy(timely.time + DEADLINE.as_nanos() as u64)), release);
    assert_eq!(late.rejection(), pb::Rejection::DeadlinePassed);
    cluster.stop().await;
}
