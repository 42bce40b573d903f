//! The long check, which runs new logs through the released binaries and this build's, and the pinning of a release.

use std::ops::Range;
use std::path::PathBuf;
use std::sync::Mutex;

use counterfoil_core::rules::LEVEL_FIRST;

use crate::log::{Log, fields};
use crate::pin_file::{self, PinnedLog};
use crate::trace::{Trace, assert_no_differences, describe_entry, describe_record};
use crate::{coverage, follower, generate};

/// The seeds of the random logs that a release pins.
const PINNED_SEEDS: Range<u64> = 0..310;
/// The number of nodes that run at once.
const WORKERS: usize = 3;

/// A fault that stops a release, which therefore has no result to compare. This build must apply the same logs.
struct Crash {
    commit: &'static str,
    logs: &'static [&'static str],
    message: &'static str,
}

const CRASHES: [Crash; 1] = [Crash {
    commit: "f8ea26d5",
    logs: &["transcript/undone-delivery-summary-legs.4-4", "transcript/undone-delivery-summary-legs-level-4.4-4"],
    message: "the change was checked: DemandRefilled",
}];

/// A binary, with the highest feature level that it supports.
struct Binary {
    path: PathBuf,
    commit: String,
    level: u32,
}

impl Binary {
    fn at(path: PathBuf) -> Self {
        let path = path.canonicalize().unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let status = block_on(follower::identify(&path));
        // The first release does not report a level.
        Self { path, commit: status.commit, level: status.feature_level_known.max(LEVEL_FIRST) }
    }

    fn replay(&self, log: &Log) -> Trace {
        block_on(follower::replay(&self.path, log))
    }
}

fn block_on<T>(future: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime").block_on(future)
}

fn variable(name: &str) -> String {
    std::env::var(name).unwrap_or_else(|_| panic!("NOT RUN: {name} is not set; see tests/released/README.md"))
}

fn number(name: &str) -> u64 {
    variable(name).parse().unwrap_or_else(|error| panic!("{name}: {error}"))
}

/// Calls `work` for each log on several threads. The results are in no particular order.
fn in_parallel<T: Send>(logs: Vec<Log>, work: impl Fn(Log) -> T + Sync) -> Vec<T> {
    let queue = Mutex::new(logs.into_iter());
    let next = || queue.lock().expect("the queue is not poisoned").next();
    std::thread::scope(|scope| {
        let workers = [(); WORKERS].map(|()| scope.spawn(|| std::iter::from_fn(next).map(&work).collect::<Vec<T>>()));
        workers.into_iter().flat_map(|worker| worker.join().expect("every replay finishes")).collect()
    })
}

/// Describes the first difference between the results of a release and of this build.
fn difference(log: &Log, release: &Binary, expected: &Trace, found: &Trace) -> Option<String> {
    let release = release.path.display();
    let Some(offset) = expected.steps.iter().zip(&found.steps).position(|(expected, found)| expected != found) else {
        let report = format!("log {}: the journal's hash chain differs from that of {release}", log.name);
        return (expected.chain != found.chain).then_some(report);
    };
    let expected = &expected.steps[offset];
    let found = &found.steps[offset];
    let entry = describe_entry(log, offset, &format!("the result differs from that of {release}"));
    Some(match fields(&expected.journal).zip(fields(&found.journal)).find(|(expected, found)| expected != found) {
        Some((expected, found)) => {
            format!("{entry}  release:    {}\n  this build: {}\n", describe_record(expected), describe_record(found))
        }
        None => format!("{entry}  release:\n{expected}  this build:\n{found}"),
    })
}

/// Runs a log in a release, and describes how the outcome differs from this build's results or from its known crash.
fn check(log: &Log, release: &Binary, found: &Trace) -> Option<String> {
    let applies = |crash: &&Crash| release.commit.starts_with(crash.commit) && crash.logs.contains(&log.name.as_str());
    let Some(crash) = CRASHES.iter().find(applies) else {
        return difference(log, release, &release.replay(log), found);
    };
    let output = block_on(follower::output_until_exit(&release.path, log));
    let report = format!("log {}: release {} stopped without {:?}:\n{output}", log.name, crash.commit, crash.message);
    (!output.contains(crash.message)).then_some(report)
}

#[test]
#[ignore = "requires the released binaries"]
fn released_binaries_agree_with_this_build() {
    let releases: Vec<Binary> = std::env::split_paths(&variable("REPLAY_RELEASES")).map(Binary::at).collect();
    let current = Binary::at(variable("REPLAY_BINARY").into());
    let newest = releases.iter().map(|release| release.level).max().expect("a release");
    let first = number("REPLAY_SEED");
    let mut logs = generate::logs(first..first + number("REPLAY_SEEDS"), newest);
    match std::env::var("REPLAY_ONLY") {
        Ok(prefix) => logs.retain(|log| log.name.starts_with(&prefix)),
        Err(_) => coverage::assert_complete(logs.iter(), newest),
    }
    assert!(!logs.is_empty(), "REPLAY_ONLY matches no log");
    let results = in_parallel(logs, |log| {
        let found = current.replay(&log);
        let level = log.level();
        let able = releases.iter().filter(|release| release.level >= level);
        able.map(|release| check(&log, release, &found)).collect::<Vec<_>>()
    });
    let results: Vec<Option<String>> = results.into_iter().flatten().collect();
    let compared = results.len();
    assert_no_differences(&results.into_iter().flatten().collect::<Vec<_>>(), compared);
    println!("{compared} replays in the releases agree with this build");
}

#[test]
#[ignore = "writes a release's file"]
fn released_binary_is_pinned() {
    let name = variable("PIN_RELEASE");
    let release = Binary::at(variable("REPLAY_BINARY").into());
    assert!(release.commit.starts_with(&name), "REPLAY_BINARY was built from {}, not from {name}", release.commit);
    let logs = generate::logs(PINNED_SEEDS, release.level);
    coverage::assert_complete(logs.iter(), release.level);
    let mut pinned = in_parallel(logs, |log| {
        let trace = release.replay(&log);
        PinnedLog::new(log, &trace)
    });
    // Similar logs compress better next to each other.
    pinned.sort_by(|one, other| one.log.name.cmp(&other.log.name));
    pin_file::write(&name, &pinned);
}
