//! Reads the resource usage of local node processes from `/proc`.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Serialize;

/// The clock ticks per second in `/proc` (`USER_HZ`), which Linux fixes at 100.
const TICKS_PER_SECOND: f64 = 100.0;

/// The resource usage of one node during a run.
#[derive(Debug, Clone, Serialize)]
pub struct NodeUsage {
    /// The node's id.
    pub id: u16,
    /// The CPU time, user plus system.
    pub cpu_seconds: f64,
    /// The CPU time by thread name. Threads that have exited are not included.
    pub thread_cpu_seconds: BTreeMap<String, f64>,
    /// The bytes written to files and connections (`wchar`). Linux's `write_bytes` is not used: for every fsynced log
    /// record it counts the whole page cache folio that holds the record, which can be hundreds of kilobytes.
    pub written_bytes: u64,
    /// The resident memory at the end of the run.
    pub memory_bytes: u64,
}

impl NodeUsage {
    /// Reads the usage of process `pid` since it started. Values that the kernel does not provide are 0.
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

    /// Returns the usage since the earlier reading `before`.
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

/// Returns the name and CPU seconds of the process or thread with this `/proc` directory.
fn cpu(dir: &Path) -> Option<(String, f64)> {
    let stat = std::fs::read_to_string(dir.join("stat")).ok()?;
    // The name is in parentheses and may itself contain parentheses.
    let (name, rest) = stat.split_once('(')?.1.rsplit_once(')')?;
    // User and system time are fields 14 and 15.
    let ticks: f64 = rest.split_whitespace().skip(11).take(2).filter_map(|ticks| ticks.parse::<f64>().ok()).sum();
    Some((name.to_owned(), ticks / TICKS_PER_SECOND))
}
