//! The short check: this build's core and store against the pinned results.

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::LazyLock;

use crate::log::Log;
use crate::pin_file::{self, PinnedLog};
use crate::trace::{Trace, assert_no_differences};
use crate::{coverage, in_process};

/// The releases that pinned logs, each with its feature level.
const RELEASES: [(&str, u32); 2] = [("f8ea26d5", 4), ("8ed3876b", 5)];

/// Opening a store takes longer than applying a transcript, so only logs with this many bytes go through the store.
const STORED_BYTES_MIN: usize = 8 << 10;

static PINNED: LazyLock<[Vec<PinnedLog>; RELEASES.len()]> =
    LazyLock::new(|| RELEASES.map(|(release, _)| pin_file::read(release)));

/// Returns the pinned logs. Several releases may pin the same log with the same results, which is returned once.
fn all_logs() -> Vec<&'static PinnedLog> {
    let mut seen = BTreeSet::new();
    PINNED.iter().flatten().filter(|pinned| seen.insert(pinned.fingerprint())).collect()
}

/// Replays the logs and compares their results. Short logs are reported first, because they are the easiest to read.
fn check(mut logs: Vec<&PinnedLog>, replay: fn(&Log, &mut Trace)) {
    assert!(logs.len() >= 100, "only {} logs were selected", logs.len());
    logs.sort_by_key(|pinned| pinned.log.entries.len());
    let mut reports = Vec::new();
    for pinned in &logs {
        let mut trace = Trace::default();
        let has_panicked = catch_unwind(AssertUnwindSafe(|| replay(&pinned.log, &mut trace))).is_err();
        let late_panic = has_panicked.then(|| format!("log {}: a panic after the last entry", pinned.log.name));
        reports.extend(pinned.difference(&trace).or(late_panic));
    }
    assert_no_differences(&reports, logs.len());
}

#[test]
fn the_core_gives_the_released_results() {
    check(all_logs(), in_process::replay_in_core);
}

#[test]
fn a_reloaded_core_gives_the_released_results() {
    check(all_logs(), in_process::replay_with_reloads);
}

#[test]
fn a_restarted_store_gives_the_released_results() {
    let mut logs = all_logs();
    logs.retain(|pinned| pinned.log.entries.iter().map(|entry| entry.bytes.len()).sum::<usize>() >= STORED_BYTES_MIN);
    check(logs, in_process::replay_in_store);
}

#[test]
fn the_logs_cover_every_level() {
    for ((_, level), logs) in RELEASES.iter().zip(PINNED.iter()) {
        coverage::assert_complete(logs.iter().map(|pinned| &pinned.log), *level);
    }
}
