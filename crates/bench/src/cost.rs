//! What nodes on this machine cost, as the kernel tells it.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Serialize;

/// Ticks of a second in `/proc`: the same on every Linux that there is.
const TICKS_PER_SECOND: f64 = 100.0;

/// What one node cost while it was measured.
#[derive(Debug, Clone, Serialize)]
pub struct NodeCost {
    /// The node.
    pub id: u16,
    /// Seconds of one core.
    pub cpu_seconds: f64,
    /// The same of its threads, by their names. Those that ended meanwhile are not among them.
    pub thread_cpu_seconds: BTreeMap<String, f64>,
    /// Bytes that it wrote, to files and to connections. Not Linux's `write_bytes`, which counts for each record of the log
    /// that is synced the whole piece of the page cache that it stands in: hundreds of kilobytes.
    pub written_bytes: u64,
    /// Its memory at the end, in bytes.
    pub memory_bytes: u64,
}

impl NodeCost {
    /// What the node with this process id cost since it began. Zeroes where the kernel does not tell.
    pub fn of(id: u16, pid: u32) -> Self {
        let process = Path::new("/proc").join(pid.to_string());
        let field = |file: &str, name: &str| -> u64 {
            let text = std::fs::read_to_string(process.join(file)).unwrap_or_default();
            let line = text.lines().find_map(|line| line.strip_prefix(name));
            line.and_then(|rest| rest.split_whitespace().next()?.parse().ok()).unwrap_or_default()
        };
        let mut thread_cpu_seconds = BTreeMap::new();
        let threads = std::fs::read_dir(process.join("task")).into_iter().flatten().flatten();
        for (name, seconds) in threads.filter_map(|thread| cpu(&thread.path())) {
            *thread_cpu_seconds.entry(name).or_default() += seconds;
        }
        Self {
            id,
            cpu_seconds: cpu(&process).map_or(0.0, |(_, seconds)| seconds),
            thread_cpu_seconds,
            written_bytes: field("io", "wchar:"),
            memory_bytes: field("status", "VmRSS:") * 1024,
        }
    }

    /// What it cost since it cost `before`.
    pub fn since(self, before: &Self) -> Self {
        let seconds = |now: f64, before: f64| ((now - before) * TICKS_PER_SECOND).round() / TICKS_PER_SECOND;
        let of_thread = |name: &str| before.thread_cpu_seconds.get(name).copied().unwrap_or_default();
        let threads = self.thread_cpu_seconds.into_iter().map(|(name, now)| {
            let spent = seconds(now, of_thread(&name)).max(0.0);
            (name, spent)
        });
        Self {
            cpu_seconds: seconds(self.cpu_seconds, before.cpu_seconds),
            thread_cpu_seconds: threads.collect(),
            written_bytes: self.written_bytes.saturating_sub(before.written_bytes),
            ..self
        }
    }
}

/// The name of a process or a thread, and the seconds of a core that it took.
fn cpu(folder: &Path) -> Option<(String, f64)> {
    let stat = std::fs::read_to_string(folder.join("stat")).ok()?;
    // A name stands in parentheses, and may hold some itself.
    let (name, rest) = stat.split_once('(')?.1.rsplit_once(')')?;
    // User and system time are the 14th and 15th field.
    let ticks: f64 = rest.split_whitespace().skip(11).take(2).filter_map(|ticks| ticks.parse::<f64>().ok()).sum();
    Some((name.to_owned(), ticks / TICKS_PER_SECOND))
}
