//! Active network faults, combined and applied to each link.

use std::collections::BTreeMap;
use std::time::Duration;

use turmoil::Sim;

/// An active network fault. Hosts are identified by their index in [`Links::hosts`].
#[derive(Debug, Clone)]
pub enum LinkFault {
    /// Messages from the first host to the second are dropped.
    Cut(usize, usize),
    /// Messages between the two hosts are held.
    Held(usize, usize),
    /// Messages between the two hosts take up to this many milliseconds.
    Slow(usize, usize, u64),
    /// Each message between the two hosts breaks the link temporarily with this probability, in parts per million.
    Lossy(usize, usize, u64),
}

/// The state of one link.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct Link {
    cut: bool,
    cut_back: bool,
    held: bool,
    latency_ms: u64,
    lossy: u64,
}

/// All links between hosts.
#[derive(Debug)]
pub struct Links {
    hosts: Vec<String>,
    faults: BTreeMap<u64, Vec<LinkFault>>,
    next: u64,
    now: BTreeMap<(usize, usize), Link>,
}

/// The normal maximum message latency, in milliseconds.
pub const LATENCY_MS: u64 = 2;

impl Links {
    /// Creates healthy links between these hosts.
    pub fn new(hosts: Vec<String>) -> Self {
        Self { hosts, faults: BTreeMap::new(), next: 0, now: BTreeMap::new() }
    }

    /// Returns the number of hosts.
    pub fn count(&self) -> usize {
        self.hosts.len()
    }

    /// Starts a group of faults. Returns the handle to pass to [`Self::end`].
    pub fn begin(&mut self, sim: &mut Sim<'_>, faults: Vec<LinkFault>) -> u64 {
        self.next += 1;
        self.faults.insert(self.next, faults);
        self.apply(sim);
        self.next
    }

    /// Ends a group of faults.
    pub fn end(&mut self, sim: &mut Sim<'_>, begun: u64) {
        self.faults.remove(&begun);
        self.apply(sim);
    }

    /// Ends all faults.
    pub fn heal(&mut self, sim: &mut Sim<'_>) {
        self.faults.clear();
        self.apply(sim);
    }

    fn apply(&mut self, sim: &mut Sim<'_>) {
        let good = Link { latency_ms: LATENCY_MS, ..Link::default() };
        for a in 0..self.hosts.len() {
            for b in a + 1..self.hosts.len() {
                let mut link = good;
                for faults in self.faults.values().flatten() {
                    match *faults {
                        LinkFault::Cut(from, to) if (from, to) == (a, b) => link.cut = true,
                        LinkFault::Cut(from, to) if (from, to) == (b, a) => link.cut_back = true,
                        LinkFault::Held(x, y) if same((x, y), (a, b)) => link.held = true,
                        LinkFault::Slow(x, y, ms) if same((x, y), (a, b)) => link.latency_ms = link.latency_ms.max(ms),
                        LinkFault::Lossy(x, y, rate) if same((x, y), (a, b)) => link.lossy = link.lossy.max(rate),
                        _ => {}
                    }
                }
                let before = self.now.insert((a, b), link).unwrap_or(good);
                if before != link {
                    self.change(sim, a, b, before, link);
                }
            }
        }
    }

    fn change(&self, sim: &mut Sim<'_>, a: usize, b: usize, before: Link, link: Link) {
        let (a, b) = (self.hosts[a].as_str(), self.hosts[b].as_str());
        if before.latency_ms != link.latency_ms {
            sim.set_link_max_message_latency(a, b, Duration::from_millis(link.latency_ms));
        }
        if before.lossy != link.lossy {
            sim.set_link_fail_rate(a, b, link.lossy as f64 / 1e6);
        }
        // Clear the previous state, including a random link failure, and deliver held messages.
        sim.release(a, b);
        match link {
            Link { cut: true, cut_back: true, .. } => sim.partition(a, b),
            Link { cut: true, .. } => sim.partition_oneway(a, b),
            Link { cut_back: true, .. } => sim.partition_oneway(b, a),
            Link { held: true, .. } => sim.hold(a, b),
            _ => {}
        }
    }
}

fn same(one: (usize, usize), other: (usize, usize)) -> bool {
    one == other || (one.1, one.0) == other
}
