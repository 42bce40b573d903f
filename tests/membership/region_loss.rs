//! The runbook for losing a region, in docs/operations/region-loss.md.

use std::time::Duration;

use super::run;
use crate::support::cluster::Cluster;
use crate::support::traffic::{assert_balance, cluster_of, execute, transfer};
use counterfoil::client::{Client, ClientOptions, api};

const VOTERS: [usize; 3] = [0, 1, 2];
const LEARNER: usize = 3;

/// Returns three voters and a stopped learner, which has only the first of two transfers.
async fn cluster_with_a_lagging_learner() -> Cluster {
    let (mut cluster, channels) = cluster_of(3, "").await;
    cluster.start_joining(4);
    cluster.wait_until_started(LEARNER).await;
    cluster.ctl_with_addresses(&["add", "4"], LEARNER, true);
    execute(&channels, transfer(10)).await;
    cluster.wait_for_same_digest().await;
    assert!(cluster.terminate(LEARNER), "the node did not shut down cleanly");
    execute(&channels, transfer(11)).await;
    cluster.wait_for_same_digest().await;
    cluster
}

impl Cluster {
    fn start_in_cluster(&mut self, index: usize, name: &str) {
        name.clone_into(&mut self.name);
        self.start_node(index);
    }

    /// Recovers a stopped node as the cluster `name`, starts it, and executes a transfer with a new id.
    async fn recover(&mut self, index: usize, name: &str, options: &[&str]) {
        name.clone_into(&mut self.name);
        let config = self.list_as_member(index);
        let arguments = ["recover", "--config", config.to_str().expect("a path"), "--i-accept-data-loss"];
        run(&[&arguments[..], options].concat(), true);
        self.start_node(index);
        assert_eq!(execute(&[self.channel(index)], transfer(12)).await.rejection, 0);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn old_voters_are_fenced_after_a_learner_is_recovered() {
    let mut cluster = cluster_with_a_lagging_learner().await;
    cluster.kill(&VOTERS);
    cluster.recover(LEARNER, "test-2", &["--fence"]).await;
    assert_balance(&cluster, &cluster.channel(LEARNER), 2).await;
    let options = ClientOptions { deadline: Duration::from_secs(3), ..ClientOptions::default() };
    let client = Client::new(&cluster.endpoints(), options).expect("endpoints");
    let list = || client.list_assets(api::ListAssetsRequest::default());
    list().await.expect("the new cluster responds");

    // Old voters that cannot reach the recovered node serve the old cluster again, but a client that has used the new
    // cluster refuses to use them.
    assert!(cluster.terminate(LEARNER), "the node did not shut down cleanly");
    VOTERS[..2].iter().for_each(|index| cluster.start_in_cluster(*index, "test"));
    assert_eq!(execute(&[cluster.channel(0)], transfer(13)).await.rejection, 0);
    list().await.expect_err("the client refuses the old cluster");

    // Running voters stop once they reach the recovered node, and so does a voter that returns later.
    cluster.start_in_cluster(LEARNER, "test-2");
    for index in VOTERS {
        if !cluster.members[index].is_running() {
            cluster.start_in_cluster(index, "test");
        }
        let log = cluster.wait_for_exit(index).await;
        assert!(log.contains("this cluster was superseded by cluster"), "{log}");
    }

    // A voter that has stopped refuses to start again, even while the recovered node is down.
    assert!(cluster.terminate(LEARNER), "the node did not shut down cleanly");
    cluster.start_in_cluster(0, "test");
    let log = cluster.wait_for_exit(0).await;
    assert!(log.contains("SUPERSEDED records that"), "{log}");

    // The commands that only the old cluster has can still be read.
    cluster.recover(0, "test-old", &[]).await;
    assert_eq!(execute(&[cluster.channel(0)], transfer(13)).await.rejection, 0);
    assert_balance(&cluster, &cluster.channel(0), 4).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drill_without_fencing_leaves_the_old_cluster_running() {
    let mut cluster = cluster_with_a_lagging_learner().await;
    cluster.recover(LEARNER, "drill", &[]).await;
    // Restart the voters. A starting node contacts every member, including the recovered node, before it accepts
    // commands.
    cluster.kill(&VOTERS);
    VOTERS.into_iter().for_each(|index| cluster.start_in_cluster(index, "test"));
    assert_eq!(execute(&VOTERS.map(|index| cluster.channel(index)), transfer(13)).await.rejection, 0);
}
