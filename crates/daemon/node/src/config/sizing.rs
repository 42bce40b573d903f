//! The settings that are derived from the size of the machine if they are zero. The limits of a container or a service count.

use std::fs::read_to_string;
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::thread::available_parallelism;

use super::Config;

/// The range of the automatic number of runtime threads. More than the maximum would only wait for the apply thread.
const RUNTIME_THREADS_MIN: usize = 2;
const RUNTIME_THREADS_MAX: usize = 16;

/// The cores that are left to the other busy threads: Raft, log, prepare, apply, record and persister.
const OTHER_BUSY_THREADS: usize = 6;

/// The automatic filter cache is the memory divided by this number, and at least the minimum.
const FILTER_CACHE_DIVISOR: u64 = 16;
const FILTER_CACHE_MIB_MIN: u64 = 256;

impl Config {
    /// Returns the number of threads that serve clients.
    #[must_use]
    pub fn runtime_threads(&self) -> usize {
        match self.node.runtime_threads {
            0 => runtime_threads_for(available_parallelism().ok().map(NonZero::get)),
            configured => configured,
        }
    }

    /// Returns the size of the cache for the filters of used ids.
    pub(crate) fn filter_cache_mib(&self) -> u64 {
        match self.store.filter_cache_mib {
            0 => filter_cache_mib_for(memory_bytes()),
            configured => configured,
        }
    }
}

fn runtime_threads_for(cores: Option<usize>) -> usize {
    let Some(cores) = cores else { return RUNTIME_THREADS_MIN };
    cores.saturating_sub(OTHER_BUSY_THREADS).max(cores / 2).clamp(RUNTIME_THREADS_MIN, RUNTIME_THREADS_MAX)
}

fn filter_cache_mib_for(memory_bytes: Option<u64>) -> u64 {
    memory_bytes.map_or(FILTER_CACHE_MIB_MIN, |bytes| ((bytes >> 20) / FILTER_CACHE_DIVISOR).max(FILTER_CACHE_MIB_MIN))
}

/// Returns the size of the memory in bytes, or `None` if it is unknown.
fn memory_bytes() -> Option<u64> {
    let installed = total_memory(&read_to_string("/proc/meminfo").ok()?)?;
    let files = limit_files(&read_to_string("/proc/self/cgroup").unwrap_or_default());
    // A file without a limit has no number, or a huge one.
    let limits = files.iter().filter_map(|path| read_to_string(path).ok()?.trim().parse().ok());
    Some(limits.fold(installed, u64::min))
}

/// Returns the files with the memory limits of this process's control groups and of their parents, for cgroups v2 and v1.
fn limit_files(cgroups: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for line in cgroups.lines() {
        let (root, group, name) = match line.splitn(3, ':').collect::<Vec<_>>()[..] {
            [_, "", group] => ("/sys/fs/cgroup", group, "memory.max"),
            [_, "memory", group] => ("/sys/fs/cgroup/memory", group, "memory.limit_in_bytes"),
            _ => continue,
        };
        let groups = Path::new(group.trim_start_matches('/')).ancestors();
        files.extend(groups.map(|group| Path::new(root).join(group).join(name)));
    }
    files
}

fn total_memory(meminfo: &str) -> Option<u64> {
    let total = meminfo.lines().find_map(|line| line.strip_prefix("MemTotal:"))?;
    total.trim().strip_suffix(" kB")?.parse::<u64>().ok()?.checked_mul(1 << 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_larger_machine_gets_more_and_a_configured_value_is_kept() {
        let threads = [None, Some(1), Some(4), Some(8), Some(16), Some(96)].map(runtime_threads_for);
        assert_eq!(threads, [2, 2, 2, 4, 10, 16]);
        assert_eq!([None, Some(1 << 30), Some(64 << 30)].map(filter_cache_mib_for), [256, 256, 4_096]);
        let mut config = Config::default();
        config.node.runtime_threads = 1;
        config.store.filter_cache_mib = 3;
        assert_eq!((config.runtime_threads(), config.filter_cache_mib()), (1, 3));
    }

    #[test]
    fn the_limits_of_a_service_and_of_a_container_are_found() {
        let files = |cgroups| limit_files(cgroups).iter().map(|path| path.display().to_string()).collect::<Vec<_>>();
        let service = ["/system.slice/counterfoil.service", "/system.slice", ""];
        assert_eq!(
            files("0::/system.slice/counterfoil.service\n"),
            service.map(|group| format!("/sys/fs/cgroup{group}/memory.max"))
        );
        assert_eq!(files("5:cpu,cpuacct:/a\n4:memory:/\n"), ["/sys/fs/cgroup/memory/memory.limit_in_bytes"]);
    }

    #[test]
    fn the_total_memory_is_read_in_bytes() {
        assert_eq!(total_memory("MemFree:  5 kB\nMemTotal:       2048 kB\n"), Some(2 << 20));
        assert_eq!(total_memory("MemFree:  5 kB\n"), None);
    }
}
