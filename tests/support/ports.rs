//! Ports for the nodes of tests.
//!
//! All tests run in one process, so each kind of cluster has its own range: `dev` clusters below 25,000, the released
//! clusters from 25,101, and the others from 26,000. All are below the range that outgoing connections use.

use std::net::Ipv4Addr;
use std::sync::atomic::{AtomicU16, Ordering};

use counterfoil::net;

/// Returns a free port that this process has not returned before.
pub fn free_port() -> u16 {
    static NEXT: AtomicU16 = AtomicU16::new(0);
    let start = (std::process::id() % 600) as u16 * 10;
    loop {
        let port = 26_000 + (start + NEXT.fetch_add(1, Ordering::Relaxed)) % 6_000;
        if net::probe((Ipv4Addr::LOCALHOST, port).into()).is_ok() {
            return port;
        }
    }
}
