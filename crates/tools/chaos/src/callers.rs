//! Identifies the node that opened a TCP connection, by mapping the socket's inode to a process through `/proc`. This
//! works only on Linux; elsewhere every connection is attributed to a client.
//!
//! The kernel's table lists every socket on the machine, and one scan takes many milliseconds. Lookups that arrive
//! during a scan therefore share the next scan, and established connections never wait for one.

use std::collections::BTreeMap;
use std::net::{SocketAddr, SocketAddrV4};
use std::sync::{Mutex, PoisonError};

use tokio::time::Instant;

/// The id for a caller that is not a node.
const CLIENT: u64 = 0;

/// The local and remote address of a connection, as seen by the caller.
type Ends = (SocketAddr, SocketAddr);

/// The nodes' process ids, and the result of the latest scan.
#[derive(Debug, Default)]
pub struct Callers {
    processes: Mutex<BTreeMap<u32, u64>>,
    latest: tokio::sync::Mutex<Scan>,
}

#[derive(Debug, Default)]
struct Scan {
    /// When the scan started.
    at: Option<Instant>,
    callers: BTreeMap<Ends, u64>,
}

impl Callers {
    /// Records that `node` now runs as process `pid`.
    pub fn runs(&self, pid: u32, node: u64) {
        let mut processes = self.processes.lock().unwrap_or_else(PoisonError::into_inner);
        processes.retain(|_, known| *known != node);
        processes.insert(pid, node);
    }

    /// Returns the node that connected from `peer` to `here`, or [`CLIENT`] if the caller is not a node.
    pub async fn identify(&self, peer: SocketAddr, here: SocketAddr) -> u64 {
        let lookup = Instant::now();
        let mut latest = self.latest.lock().await;
        if latest.at.is_none_or(|at| at < lookup) {
            let processes = self.processes.lock().unwrap_or_else(PoisonError::into_inner).clone();
            let at = Some(Instant::now());
            let callers = tokio::task::spawn_blocking(move || scan(&processes)).await.unwrap_or_default();
            *latest = Scan { at, callers };
        }
        latest.callers.get(&(peer, here)).copied().unwrap_or(CLIENT)
    }
}

/// Scans `/proc` for the connections of `processes`, and maps each connection to its node.
fn scan(processes: &BTreeMap<u32, u64>) -> BTreeMap<Ends, u64> {
    let mut nodes = BTreeMap::new();
    for (pid, node) in processes {
        let files = std::fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
        for link in files.filter_map(|file| std::fs::read_link(file.path()).ok()) {
            let inode = link.to_str().and_then(|name| name.strip_prefix("socket:[")?.strip_suffix(']')?.parse().ok());
            nodes.extend(inode.map(|inode: u64| (inode, *node)));
        }
    }
    let table = std::fs::read_to_string("/proc/net/tcp").unwrap_or_default();
    let owned = |line: &str| {
        let (ends, inode) = parse(line)?;
        Some((ends, *nodes.get(&inode)?))
    };
    table.lines().filter_map(owned).collect()
}

/// Parses a line of `/proc/net/tcp` into the addresses and the inode.
fn parse(line: &str) -> Option<(Ends, u64)> {
    let mut columns = line.split_ascii_whitespace().skip(1);
    let ends = (address(columns.next()?)?, address(columns.next()?)?);
    // Skip the state, queues, timer, retransmits, uid and timeout columns.
    Some((ends, columns.nth(6)?.parse().ok()?))
}

/// Parses a hexadecimal address and port. The address is in native byte order; the port is a plain number.
fn address(written: &str) -> Option<SocketAddr> {
    let (address, port) = written.split_once(':')?;
    let address = u32::from_str_radix(address, 16).ok()?.to_ne_bytes();
    Some(SocketAddrV4::new(address.into(), u16::from_str_radix(port, 16).ok()?).into())
}

#[cfg(test)]
mod tests {
    use tokio::net::{TcpListener, TcpStream};

    use super::*;

    #[tokio::test]
    async fn connections_are_attributed_to_their_process() {
        let callers = Callers::default();
        callers.runs(std::process::id(), 1);
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let here = listener.local_addr().expect("an address");
        let mut open = Vec::new();
        for _ in 0..3 {
            let stream = TcpStream::connect(here).await.expect("connected");
            let (accepted, peer) = listener.accept().await.expect("accepted");
            open.push((stream, accepted, peer));
        }
        let lookup = open.iter().map(|(_, _, peer)| callers.identify(*peer, here));
        assert_eq!(futures::future::join_all(lookup).await, [1, 1, 1]);
        callers.runs(u32::MAX, 1);
        assert_eq!(callers.identify(open[0].2, here).await, CLIENT, "the node now runs in another process");
    }
}
