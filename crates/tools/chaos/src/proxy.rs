//! A TCP proxy that blocks, delays, throttles or closes connections, separately for each direction of each pair of
//! nodes.
//!
//! Every node is reached through its own proxy. A cluster knows only one address per node, so [`Callers`] identifies
//! which node opened a connection.
//!
//! A cut holds bytes back, like a network without a route: the sender gets neither a response nor an error, and the
//! bytes are delivered when the cut is healed. If either side closes a connection, the proxy closes it at once, even
//! during a cut, and discards the bytes that it holds. A break closes the connections.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use super::callers::Callers;

/// The size of one read.
const CHUNK_BYTES: usize = 16 << 10;
/// The maximum number of chunks buffered in one direction of a connection.
const CHUNKS_MAX: usize = 256;

/// The faults applied to traffic from one node to another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Rule {
    /// Whether all traffic is held back.
    pub cut: bool,
    /// The added latency.
    pub delay: Duration,
    /// The bandwidth limit.
    pub bytes_per_second: Option<u32>,
    /// A counter; changing it closes the existing connections.
    pub breaks: u64,
}

/// The rules by source node and destination node.
type Rules = BTreeMap<(u64, u64), watch::Sender<Rule>>;

/// The rules for all directions, and the nodes' process ids. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Links {
    rules: Arc<Mutex<Rules>>,
    callers: Arc<Callers>,
}

impl Links {
    /// Records that `node` now runs as process `pid`.
    pub fn runs(&self, pid: u32, node: u64) {
        self.callers.runs(pid, node);
    }

    /// Changes the rule for traffic from one node to another.
    pub fn change(&self, from: u64, to: u64, change: impl FnOnce(&mut Rule)) {
        let mut rules = self.rules.lock().unwrap_or_else(PoisonError::into_inner);
        rules.entry((from, to)).or_default().send_modify(change);
    }

    /// Removes all faults.
    pub fn heal(&self) {
        let rules = self.rules.lock().unwrap_or_else(PoisonError::into_inner);
        for rule in rules.values() {
            rule.send_modify(|rule| *rule = Rule { breaks: rule.breaks, ..Rule::default() });
        }
    }

    fn follow(&self, from: u64, to: u64) -> watch::Receiver<Rule> {
        let mut rules = self.rules.lock().unwrap_or_else(PoisonError::into_inner);
        rules.entry((from, to)).or_default().subscribe()
    }
}

/// Accepts connections for `node` and relays them to its real address `upstream`, until the task is aborted.
pub async fn serve(listener: TcpListener, node: u64, upstream: SocketAddr, links: Links) {
    let mut connections = tokio::task::JoinSet::new();
    loop {
        tokio::select! {
            accepted = listener.accept() => match accepted {
                Ok((stream, peer)) => drop(connections.spawn(relay(stream, peer, node, upstream, links.clone()))),
                // Probably out of file descriptors; retry shortly.
                Err(_) => tokio::time::sleep(Duration::from_millis(10)).await,
            },
            Some(_) = connections.join_next() => {}
        }
    }
}

/// Relays one connection in both directions until either direction ends.
async fn relay(stream: TcpStream, peer: SocketAddr, node: u64, upstream: SocketAddr, links: Links) {
    let Ok(here) = stream.local_addr() else { return };
    let from = links.callers.identify(peer, here).await;
    let (mut there, mut back) = (links.follow(from, node), links.follow(node, from));
    // Wait until neither direction is cut, because a real TCP handshake needs both.
    let open =
        async { there.wait_for(|rule| !rule.cut).await.is_ok() && back.wait_for(|rule| !rule.cut).await.is_ok() };
    if !open.await {
        return;
    }
    let Ok(server) = TcpStream::connect(upstream).await else { return };
    // Nagle's algorithm would add latency in the proxy. The connection still works if disabling it fails.
    let _ = (stream.set_nodelay(true), server.set_nodelay(true));
    let (from_client, to_client) = stream.into_split();
    let (from_server, to_server) = server.into_split();
    tokio::select! {
        () = carry(from_client, to_server, there) => {}
        () = carry(from_server, to_client, back) => {}
    }
}

/// Relays one direction until it is closed or broken.
async fn carry(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, rule: watch::Receiver<Rule>) {
    let breaks = rule.borrow().breaks;
    let (sender, mut chunks) = mpsc::channel::<(Instant, Vec<u8>)>(CHUNKS_MAX);
    let read = async {
        loop {
            let mut chunk = vec![0; CHUNK_BYTES];
            match from.read(&mut chunk).await {
                Ok(count @ 1..) => chunk.truncate(count),
                _ => return,
            }
            let due = Instant::now() + rule.borrow().delay;
            if sender.send((due, chunk)).await.is_err() {
                return;
            }
        }
    };
    let mut now = rule.clone();
    let write = async {
        while let Some((due, chunk)) = chunks.recv().await {
            tokio::time::sleep_until(due).await;
            let Ok(current) = now.wait_for(|rule| !rule.cut).await.map(|rule| *rule) else { return };
            if let Some(rate) = current.bytes_per_second {
                tokio::time::sleep(Duration::from_secs_f64(chunk.len() as f64 / f64::from(rate.max(1)))).await;
            }
            if to.write_all(&chunk).await.is_err() {
                return;
            }
        }
    };
    let mut broken = rule.clone();
    tokio::select! {
        () = read => {}
        () = write => {}
        _ = broken.wait_for(|rule| rule.breaks != breaks) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Starts an echo server behind a proxy for node 2, and returns the proxy's address.
    async fn echo_behind(links: &Links) -> SocketAddr {
        let echo = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let upstream = echo.local_addr().expect("an address");
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = echo.accept().await {
                tokio::spawn(async move {
                    let (mut reader, mut writer) = stream.split();
                    tokio::io::copy(&mut reader, &mut writer).await
                });
            }
        });
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address");
        tokio::spawn(serve(listener, 2, upstream, links.clone()));
        address
    }

    async fn round_trip(stream: &mut TcpStream) -> Result<(), tokio::time::error::Elapsed> {
        stream.write_all(b"x").await.expect("written");
        let response = stream.read_u8();
        tokio::time::timeout(Duration::from_millis(300), response).await.map(|byte| assert_eq!(byte.ok(), Some(b'x')))
    }

    #[tokio::test]
    async fn directions_are_cut_independently_without_losing_bytes() {
        let links = Links::default();
        links.runs(std::process::id(), 1);
        let mut stream = TcpStream::connect(echo_behind(&links).await).await.expect("connected");
        round_trip(&mut stream).await.expect("no fault is active");
        for (from, to) in [(1, 2), (2, 1)] {
            links.change(from, to, |rule| rule.cut = true);
            round_trip(&mut stream).await.expect_err("one direction is cut");
            links.heal();
            assert_eq!(stream.read_u8().await.expect("the byte arrives after healing"), b'x');
        }
        links.change(3, 2, |rule| rule.cut = true);
        round_trip(&mut stream).await.expect("another pair is cut");
    }

    #[tokio::test]
    async fn bytes_are_delayed_and_connections_broken() {
        let links = Links::default();
        links.runs(std::process::id(), 1);
        let address = echo_behind(&links).await;
        let mut stream = TcpStream::connect(address).await.expect("connected");
        round_trip(&mut stream).await.expect("no fault is active");
        links.change(1, 2, |rule| rule.delay = Duration::from_millis(60));
        let started = Instant::now();
        round_trip(&mut stream).await.expect("the delay is below the timeout");
        assert!(started.elapsed() >= Duration::from_millis(60));
        links.change(1, 2, |rule| rule.breaks += 1);
        assert!(stream.read_u8().await.is_err(), "the connection is closed");
        round_trip(&mut TcpStream::connect(address).await.expect("connected")).await.expect("a new connection works");
    }
}
