//! A cluster with high latency between its nodes, using the timing of `config/regions.toml`.

use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use counterfoil::config::Config;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use super::node::{TestCluster, account, free_address};

/// The one-way delay between nodes. The round trip is far longer than the default timing tolerates.
const DELAY: Duration = Duration::from_millis(60);

/// Forwards bytes, each [`DELAY`] after it arrived.
async fn delay(mut from: impl AsyncRead + Unpin, mut to: impl AsyncWrite + Unpin) {
    let (sender, mut in_flight) = mpsc::channel::<(Instant, Vec<u8>)>(4_096);
    let receive = async move {
        let mut buffer = vec![0; 64 << 10];
        while let Ok(count @ 1..) = from.read(&mut buffer).await {
            let arrives = Instant::now() + DELAY;
            if sender.send((arrives, buffer[..count].to_vec())).await.is_err() {
                break;
            }
        }
    };
    let forward = async {
        while let Some((arrives, bytes)) = in_flight.recv().await {
            sleep_until(arrives).await;
            if to.write_all(&bytes).await.is_err() {
                break;
            }
        }
        // The peer may have closed the connection already.
        let _ = to.shutdown().await;
    };
    tokio::join!(receive, forward);
}

/// Listens at `at` and proxies each connection to `node` with a delay.
async fn run_proxy(node: SocketAddr, at: SocketAddr) {
    let listener = TcpListener::bind(at).await.expect("a free port");
    while let Ok((near, _)) = listener.accept().await {
        tokio::spawn(async move {
            let Ok(far) = TcpStream::connect(node).await else { return };
            let ((near_in, near_out), (far_in, far_out)) = (near.into_split(), far.into_split());
            tokio::join!(delay(near_in, far_out), delay(far_in, near_out));
        });
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_in_several_regions_keep_their_leader() {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("config/regions.toml");
    let timing = Config::load(Some(&file), [], &[]).expect("a valid configuration").raft;
    assert!(
        DELAY * 2 > Config::default().raft.replication().round_trip_max(),
        "the delay must exceed the default timing"
    );
    let cluster = TestCluster::start_with(3, |config| {
        // The proxy takes over the address that the peers know.
        let (known, own) = (config.node.raft_listen, free_address());
        tokio::spawn(run_proxy(own, known));
        config.node.raft_listen = own;
        config.raft = timing.clone();
    });
    let cluster = cluster.await;
    let leader = &cluster.nodes[cluster.leader().await];
    leader.wait_until_serving().await;
    let term = leader.status().await.term;
    for id in 100..120 {
        leader.accept(account(id, false)).await;
    }
    assert_eq!(leader.status().await.term, term, "there was no election");
    cluster.stop().await;
}
