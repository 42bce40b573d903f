//! Which node has the other end of a connection, by the kernel's tables: a socket's inode leads to its process. Linux
//! alone has these; elsewhere every connection is a client's.
//!
//! The table lists every socket of the machine, and one look takes many milliseconds. So all who ask while one goes on
//! share the next one, and nobody's bytes wait for it.

use std::collections::BTreeMap;
use std::net::{SocketAddr, SocketAddrV4};
use std::sync::{Mutex, PoisonError};

use tokio::time::Instant;

/// Who is not a node.
const CLIENT: u64 = 0;

/// A connection, from its caller's end.
type Ends = (SocketAddr, SocketAddr);

/// The processes that nodes run in, and whose connections were seen.
#[derive(Debug, Default)]
pub struct Callers {
    processes: Mutex<BTreeMap<u32, u64>>,
    seen: tokio::sync::Mutex<Seen>,
}

#[derive(Debug, Default)]
struct Seen {
    /// When the look began.
    at: Option<Instant>,
    callers: BTreeMap<Ends, u64>,
}

impl Callers {
    /// Notes which node runs in a process.
    pub fn runs(&self, pid: u32, node: u64) {
        let mut processes = self.processes.lock().unwrap_or_else(PoisonError::into_inner);
        processes.retain(|_, known| *known != node);
        processes.insert(pid, node);
    }

    /// The node whose process connected from `peer` to `here`.
    pub async fn who(&self, peer: SocketAddr, here: SocketAddr) -> u64 {
        let asked = Instant::now();
        let mut seen = self.seen.lock().await;
        if seen.at.is_none_or(|at| at < asked) {
            let processes = self.processes.lock().unwrap_or_else(PoisonError::into_inner).clone();
            let at = Some(Instant::now());
            let callers = tokio::task::spawn_blocking(move || look(&processes)).await.unwrap_or_default();
            *seen = Seen { at, callers };
        }
        seen.callers.get(&(peer, here)).copied().unwrap_or(CLIENT)
    }
}

/// The connections of these processes.
fn look(processes: &BTreeMap<u32, u64>) -> BTreeMap<Ends, u64> {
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

/// A line of the table: both ends, and the inode.
fn parse(line: &str) -> Option<(Ends, u64)> {
    let mut columns = line.split_ascii_whitespace().skip(1);
    let ends = (address(columns.next()?)?, address(columns.next()?)?);
    // State, queues, timer, retransmits, user and time-out stand between.
    Some((ends, columns.nth(6)?.parse().ok()?))
}

/// Addresses are hexadecimal, in the byte order of the machine; ports in that of people.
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
    async fn a_process_is_known_by_its_connections() {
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
        let asked = open.iter().map(|(_, _, peer)| callers.who(*peer, here));
        assert_eq!(futures::future::join_all(asked).await, [1, 1, 1]);
        callers.runs(u32::MAX, 1);
        assert_eq!(callers.who(open[0].2, here).await, CLIENT, "the process is another one now");
    }
}
