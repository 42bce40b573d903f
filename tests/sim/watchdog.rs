//! Tells a hung process from one that a busy machine slows down.

use std::time::{Duration, Instant};

/// A process is blocked if it uses less than `PROGRESS_MIN` of CPU time in this period.
const STALL_TIMEOUT: Duration = Duration::from_secs(60);
const PROGRESS_MIN: Duration = Duration::from_millis(200);
/// The unit of the times in `/proc/PID/stat`.
const TICK: Duration = Duration::from_millis(10);

pub struct Watchdog {
    limit: Duration,
    started: Instant,
    /// The time of the last progress, and the CPU time that the process had used by then.
    progress: (Instant, Duration),
}

impl Watchdog {
    pub fn new(limit: Duration) -> Self {
        let started = Instant::now();
        Self { limit, started, progress: (started, Duration::ZERO) }
    }

    /// Returns whether the process is blocked, or has exceeded its CPU time. Real time applies on systems other than Linux.
    pub fn is_hung(&mut self, pid: u32) -> bool {
        let used = cpu_time(pid).unwrap_or_else(|| self.started.elapsed());
        if used >= self.progress.1 + PROGRESS_MIN {
            self.progress = (Instant::now(), used);
        }
        used > self.limit || self.progress.0.elapsed() > STALL_TIMEOUT
    }
}

/// Returns the user and system time of all threads, including those that have ended.
fn cpu_time(pid: u32) -> Option<Duration> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    // The times are fields 14 and 15. Field 2 is the name in parentheses, which can contain spaces.
    let (_, fields) = status.rsplit_once(") ")?;
    let ticks = fields.split(' ').skip(11).take(2).map(|field| field.parse::<u32>().ok());
    Some(TICK * ticks.sum::<Option<u32>>()?)
}
