//! Nodes whose standard error is blocked, as when a log collector hangs.

use std::io::Write as _;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::process::Stdio;

use crate::support::cluster::Cluster;
use crate::support::traffic::{execute, set_up, transfer};

/// Returns a full socket on which every write blocks, and its other end, which must stay open.
fn blocked_sink() -> (Stdio, UnixStream) {
    let (mut sink, reader) = UnixStream::pair().expect("a socket pair");
    sink.set_nonblocking(true).expect("a mode");
    while sink.write(&[b'\n'; 512]).is_ok() {}
    sink.set_nonblocking(false).expect("a mode");
    (OwnedFd::from(sink).into(), reader)
}

#[tokio::test(flavor = "multi_thread")]
async fn blocked_standard_error_stops_neither_elections_nor_exits() {
    let mut cluster = Cluster::prepare("test", 3, "");
    let mut readers = Vec::new();
    let mut start = |cluster: &mut Cluster, index| {
        let (sink, reader) = blocked_sink();
        readers.push(reader);
        cluster.start_node_logging_to(index, sink);
    };
    (0..3).for_each(|index| start(&mut cluster, index));
    let channels: Vec<_> = (0..3).map(|index| cluster.channel(index)).collect();
    set_up(&channels).await;
    let leader = cluster.leader().await;
    cluster.kill(&[leader]);
    assert_eq!(execute(&channels, transfer(10)).await.rejection, 0);

    // The data directory belongs to another cluster, which is a fatal error.
    cluster.name = "other".to_owned();
    start(&mut cluster, leader);
    cluster.wait_for_exit(leader).await;
    cluster.start_node(leader);
    let log = cluster.wait_for_exit(leader).await;
    assert!(log.contains("belongs to cluster"), "a working sink receives the error: {log}");
}
