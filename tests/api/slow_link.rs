//! Replication over a link on which one request takes longer than the append timeout.

use std::net::SocketAddr;
use std::time::Duration;

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, sleep};

use super::node::{ANN, BOB, TIMEOUT, TestCluster, USD, command, free_address, linked, set_up, transfer};

/// The rate of each connection to the slow node.
const BYTES_PER_SECOND: f64 = 50_000.0;

async fn throttle(mut from: impl AsyncRead + Unpin, mut to: impl AsyncWrite + Unpin) {
    let mut buffer = [0; 4_096];
    while let Ok(count @ 1..) = from.read(&mut buffer).await {
        sleep(Duration::from_secs_f64(count as f64 / BYTES_PER_SECOND)).await;
        if to.write_all(&buffer[..count]).await.is_err() {
            break;
        }
    }
}

/// Listens at `at`, and limits what `node` receives.
async fn run_proxy(node: SocketAddr, at: SocketAddr) {
    let listener = TcpListener::bind(at).await.expect("a free port");
    while let Ok((near, _)) = listener.accept().await {
        tokio::spawn(async move {
            let Ok(far) = TcpStream::connect(node).await else { return };
            let ((near_in, mut near_out), (mut far_in, far_out)) = (near.into_split(), far.into_split());
            tokio::select! {
                () = throttle(near_in, far_out) => {}
                _ = tokio::io::copy(&mut far_in, &mut near_out) => {}
            }
        });
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_receives_an_entry_that_takes_longer_than_the_append_timeout() {
    let cluster = TestCluster::start_with(3, |config| {
        if config.node.id == 3 {
            let (known, own) = (config.node.raft_listen, free_address());
            tokio::spawn(run_proxy(own, known));
            config.node.raft_listen = own;
        }
    });
    let cluster = cluster.await;
    if cluster.leader().await == 2 {
        let mut operator = pb::cluster_service_client::ClusterServiceClient::new(cluster.nodes[2].channel.clone());
        operator.transfer_leadership(pb::TransferLeadershipRequest { node_id: 1 }).await.unwrap();
    }
    set_up(&cluster.nodes[0]).await;

    // A linked chain is one entry. This one has about 400 kB, and takes 8 s.
    let payment = || Body::Transfer(transfer(ANN, BOB, USD, 1));
    let mut chain: Vec<_> = (0..6_000).map(|_| linked(payment())).collect();
    chain.push(command(payment()));
    let results = cluster.nodes[0].submit(chain).await;
    let sequence = results.last().and_then(|result| result.position).expect("a position").sequence;
    let deadline = Instant::now() + TIMEOUT;
    while cluster.nodes[2].status().await.sequence < sequence {
        assert!(Instant::now() < deadline, "the follower did not receive the entry");
        sleep(Duration::from_millis(200)).await;
    }
    cluster.stop().await;
}
