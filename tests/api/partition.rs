//! Network partitions between in-process nodes.

use std::net::SocketAddr;
use std::sync::Mutex;

use counterfoil::config::Config;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

use super::node::free_address;

/// A proxy in front of each node's Raft port, which can hold traffic back. Clients are not affected.
#[derive(Default)]
pub struct RaftProxies(Mutex<Vec<watch::Sender<bool>>>);

impl RaftProxies {
    /// Puts a proxy at the Raft address that the node's peers know.
    pub fn intercept(&self, config: &mut Config) {
        let (known, own) = (config.node.raft_listen, free_address());
        config.node.raft_listen = own;
        let (hold, is_held) = watch::channel(false);
        self.0.lock().expect("the lock is not poisoned").push(hold);
        tokio::spawn(run_proxy(known, own, is_held));
    }

    /// Holds back or releases the requests that the node with this index receives from its peers.
    pub fn hold(&self, node: usize, is_held: bool) {
        self.0.lock().expect("the lock is not poisoned")[node].send_replace(is_held);
    }
}

async fn run_proxy(at: SocketAddr, node: SocketAddr, is_held: watch::Receiver<bool>) {
    let listener = TcpListener::bind(at).await.expect("a free port");
    while let Ok((near, _)) = listener.accept().await {
        let is_held = is_held.clone();
        tokio::spawn(async move {
            let Ok(far) = TcpStream::connect(node).await else { return };
            // Nagle's algorithm would only slow the test down.
            let _ = (near.set_nodelay(true), far.set_nodelay(true));
            let ((near_in, near_out), (far_in, far_out)) = (near.into_split(), far.into_split());
            tokio::join!(relay(near_in, far_out, is_held.clone()), relay(far_in, near_out, is_held));
        });
    }
}

async fn relay(mut from: impl AsyncRead + Unpin, mut to: impl AsyncWrite + Unpin, mut is_held: watch::Receiver<bool>) {
    let mut buffer = vec![0; 64 << 10];
    while let Ok(count @ 1..) = from.read(&mut buffer).await {
        let is_released = is_held.wait_for(|is_held| !is_held).await.is_ok();
        if !is_released || to.write_all(&buffer[..count]).await.is_err() {
            return;
        }
    }
}

/// Sets election timeouts that neither a short partition nor a busy machine reaches.
pub fn slow_elections(config: &mut Config) {
    (config.raft.heartbeat_ms, config.raft.election_min_ms, config.raft.election_max_ms) = (100, 1_500, 2_000);
}
