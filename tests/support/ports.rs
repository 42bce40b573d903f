//! Ports for the nodes of tests.
//!
//! All tests run in one process, so each kind of cluster has its own range: `dev` clusters below 21,000, and the others
//! from 26,000, except the ports of the released clusters. All are below the range that outgoing connections use.

use std::net::Ipv4Addr;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU16, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use counterfoil::config::Config;
use counterfoil::net;

/// The nodes of a `dev` cluster, whose ports are consecutive.
const NODES: u16 = 3;
/// The services of a node: clients, Raft, metrics, HTTP and FIX.
const SERVICES: u16 = 5;
/// The distance between the ports of a node's services.
const SERVICE_OFFSET: u16 = 100;
/// The ports that the stored memberships of the last two releases fix. The other releases use ports below 26,000.
const RELEASED_PORTS: [RangeInclusive<u16>; 2] = [30_101..=30_403, 31_101..=31_403];

fn is_free(port: u16) -> bool {
    net::probe((Ipv4Addr::LOCALHOST, port).into()).is_ok()
}

/// Returns the first ports of `dev` clusters that share no port.
fn first_ports() -> impl Iterator<Item = u16> {
    let blocks = (12_000..21_000).step_by(usize::from(SERVICES * SERVICE_OFFSET));
    blocks.flat_map(|block| (0..SERVICE_OFFSET / NODES).map(move |cluster| block + cluster * NODES))
}

fn cluster_ports(first: u16) -> impl Iterator<Item = u16> {
    (0..SERVICES).flat_map(move |service| (0..NODES).map(move |node| first + service * SERVICE_OFFSET + node))
}

/// Returns the first port of a `dev` cluster whose ports are free, and belong to no other cluster of this process.
pub fn free_ports() -> u16 {
    static TAKEN: AtomicUsize = AtomicUsize::new(0);
    let mut candidates: Vec<u16> = first_ports().collect();
    let start = std::process::id() as usize % candidates.len();
    candidates.rotate_left(start);
    loop {
        let first = *candidates.get(TAKEN.fetch_add(1, Ordering::Relaxed)).expect("ports are left");
        if cluster_ports(first).all(is_free) {
            return first;
        }
    }
}

/// Returns a free port that this process has not returned before.
pub fn free_port() -> u16 {
    static NEXT: AtomicU16 = AtomicU16::new(0);
    let start = (std::process::id() % 600) as u16 * 10;
    loop {
        let port = 26_000 + (start + NEXT.fetch_add(1, Ordering::Relaxed)) % 6_000;
        if !RELEASED_PORTS.iter().any(|released| released.contains(&port)) && is_free(port) {
            return port;
        }
    }
}

/// Waits until a stopped node's ports are free. A process that another test forks holds a copy of each listener until it
/// calls exec.
pub async fn wait_until_released(config: &Config) {
    let deadline = Instant::now() + Duration::from_secs(10);
    for address in [config.node.client_listen, config.node.raft_listen] {
        while let Err(error) = net::probe(address) {
            assert!(Instant::now() < deadline, "{address} is not released: {error}");
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
}
