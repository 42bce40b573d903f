//! Faults in the files that sled opens itself, bypassing the simulated disk. A power failure is simulated by mixing two
//! versions of the directory. System calls are failed in a child process ([`sled_calls`]), because sled may hang or
//! panic.

use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};

use super::node::ENTRIES;
use super::*;
use crate::state::StateStore;

/// The environment variable with the child's data directory.
const DIRECTORY: &str = "COUNTERFOIL_FAULT_TEST_FOLDER";

/// The environment variables with the child's fault and the number of the first failing call.
const FAULT: &str = "COUNTERFOIL_FAULT_TEST_FAULT";
const FROM: &str = "COUNTERFOIL_FAULT_TEST_FROM";

/// The child's time limit, so that a hang that the engine does not detect cannot block the tests forever.
const CHILD_TIMEOUT: Duration = Duration::from_secs(300);

/// The prefixes of the child's output lines: acknowledged data, the fatal error, and the number of calls.
const PROMISE: &str = "@promised ";
const ERROR: &str = "@stopped ";
const CALLS: &str = "@calls ";

/// Mixes sectors of an older and a newer database at random, which is harsher than losing only unsynced data. If the
/// result fails verification, the state must be rebuilt from the snapshot and the log.
pub(super) fn mixed(may: AllowedOutcome, count: u64) {
    let directory = TestDir::new();
    directory.run_to(ENTRIES / 2);
    let older = directory.copy();
    directory.run_to(ENTRIES);
    let sound = directory.copy();
    let expected = restart_node(sound.path(), &sound.disk()).expect("healthy directory");
    let database = |directory: &TestDir| {
        let files = damage::files(&directory.path().join(DATABASE));
        let files = files.into_iter().map(|(path, _)| {
            let name = path.file_name().expect("a name").to_owned();
            (name, std::fs::read(&path).expect("readable"))
        });
        files.collect::<std::collections::BTreeMap<_, _>>()
    };
    let (old, new) = (database(&older), database(&directory));
    let mut outcome_counts = OutcomeCounts::default();
    for position in 0..count {
        let mut random = Rng::new(position);
        let copy = directory.copy();
        for name in old.keys().chain(new.keys()) {
            let path = copy.path().join(DATABASE).join(name);
            match (old.get(name), new.get(name)) {
                (Some(old), Some(new)) => std::fs::write(path, mix(old, new, &mut random)).expect("written"),
                (Some(kept), None) | (None, Some(kept)) if random.below(2) == 0 => {
                    std::fs::write(path, kept).expect("written");
                }
                _ => drop(std::fs::remove_file(path)),
            }
        }
        let context = format!("state (sled): mix {position}");
        let picture = restart_node(copy.path(), &copy.disk());
        if let Ok(picture) = &picture {
            assert_eq!(*picture, expected, "{context}");
        }
        outcome_counts.note(may, picture.err().as_ref(), &context);
    }
    outcome_counts.print(SLED, Fault::PowerCut);
}

/// Mixes two versions of a file sector by sector, either mostly from one version or evenly.
fn mix(old: &[u8], new: &[u8], random: &mut Rng) -> Vec<u8> {
    let odds = [1, 2, 10, 50][random.below(4) as usize];
    let (most, few) = if random.below(2) == 0 { (new, old) } else { (old, new) };
    let mut bytes = most.to_vec();
    for (nth, sector) in few.chunks(SECTOR_BYTES).enumerate() {
        let at = nth * SECTOR_BYTES;
        if at + sector.len() <= bytes.len() && random.below(odds) == 0 {
            bytes[at..at + sector.len()].copy_from_slice(sector);
        }
    }
    bytes
}

/// Simulates a power failure while `CURRENT` is replaced: the file is present or missing, next to a partial temporary
/// file.
pub(super) fn renamed(may: AllowedOutcome, count: u64) {
    let populated = TestDir::populated();
    let sound = populated.copy();
    let expected = restart_node(sound.path(), &sound.disk()).expect("healthy directory");
    let mut outcome_counts = OutcomeCounts::default();
    for position in 0..count {
        let copy = populated.copy();
        let current = copy.path().join("state/CURRENT");
        let content = std::fs::read(&current).expect("readable");
        let begun = &content[..(position / 2) as usize % (content.len() + 1)];
        std::fs::write(current.with_extension("unfinished"), begun).expect("written");
        if position % 2 == 0 {
            std::fs::remove_file(&current).expect("removed");
        }
        let context = format!("CURRENT: power cut {position}");
        let picture = restart_node(copy.path(), &copy.disk());
        if let Ok(picture) = &picture {
            assert_eq!(*picture, expected, "{context}");
        }
        outcome_counts.note(may, picture.err().as_ref(), &context);
    }
    outcome_counts.print(CURRENT, Fault::PowerCut);
}

/// Runs only as the child of [`failing_calls`]. Restarts halfway, so that sled also reads what it wrote.
#[test]
fn child() {
    let Ok(directory) = std::env::var(DIRECTORY) else { return };
    let reported = |name| std::env::var(name).expect("received");
    let faults = [Fault::ReadError, Fault::WriteError, Fault::NoSpace];
    let fault = faults.into_iter().find(|fault| format!("{fault:?}") == reported(FAULT)).expect("a fault");
    sled_calls::fail_from(fault, reported(FROM).parse().expect("a number"));
    let faulty = Faulty::new(Disk::real(), |_| false, None);
    let reported =
        |promised: &DurableProgress| println!("{PROMISE}{} {} {}", promised.entries, promised.vote, promised.snapshot);
    std::thread::spawn(|| {
        std::thread::sleep(CHILD_TIMEOUT);
        std::process::exit(2);
    });
    // Exit at the first fault, without waiting for a possibly hung sled.
    for last in [ENTRIES / 2, ENTRIES] {
        let life = RunConfig { last, reported, writes: Writes::Threads, closes: true, ..RunConfig::on(&faulty) };
        if let (_, Err(error)) = live(Path::new(&directory), &life) {
            println!("{ERROR}{error}");
            println!("{CALLS}{}", sled_calls::calls());
            std::process::exit(1);
        }
    }
    println!("{CALLS}{}", sled_calls::calls());
}

/// Runs only as the child of [`closing_survives_a_failed_sync`].
#[test]
fn closing_child() {
    let Ok(directory) = std::env::var(DIRECTORY) else { return };
    let state = Path::new(&directory).join("state");
    let store = StateStore::create(&Disk::real(), &state).expect("a database");
    sled_calls::fail_from(Fault::WriteError, 0);
    drop(store);
    assert!(sled_calls::calls() > 0, "sled must sync when it closes");
}

/// sled panics if a sync fails during close. The panic must not hide the error for which the database is being closed.
#[test]
fn closing_survives_a_failed_sync() {
    let dir = tempfile::tempdir().expect("temp dir");
    let status = this_binary("closing_child", dir.path()).stdout(Stdio::null()).status().expect("the child starts");
    assert!(status.success(), "{status}");
}

/// Returns a command that runs one test of this binary on the given directory.
fn this_binary(test: &str, directory: &Path) -> Command {
    let mut command = Command::new(std::env::current_exe().expect("test binary"));
    let name = format!("tests::faults::sled_files::{test}");
    command
        .args(["--exact", &name, "--nocapture", "--test-threads", "1"])
        .env(DIRECTORY, directory)
        .stderr(Stdio::null());
    command
}

/// The child's output.
#[derive(Default)]
struct ChildReport {
    promised: DurableProgress,
    error: Option<String>,
    calls: u64,
}

/// Runs the child in this directory, failing the affected calls from number `from` on.
fn child_with(fault: Fault, from: u64, directory: &Path) -> ChildReport {
    let mut child = this_binary("child", directory)
        .env(FAULT, format!("{fault:?}"))
        .env(FROM, from.to_string())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the child starts");
    let mut reported = ChildReport::default();
    for line in BufReader::new(child.stdout.take().expect("piped")).lines().map_while(Result::ok) {
        // The test runner does not end its first line before the child prints, so search within each line.
        if let Some((_, error)) = line.split_once(ERROR) {
            reported.error = Some(error.to_owned());
        }
        if let Some((_, calls)) = line.split_once(CALLS) {
            reported.calls = calls.parse().expect("a number");
        }
        if let Some((_, promised)) = line.split_once(PROMISE) {
            let numbers: Vec<u64> = promised.split(' ').map(|number| number.parse().expect("a number")).collect();
            let [entries, vote, snapshot] = numbers[..] else { panic!("{line}") };
            reported.promised = DurableProgress { identity: true, entries, vote, snapshot };
        }
    }
    child.wait().expect("reaped");
    reported
}

/// Fails one type of system call on the database's files from the n-th call on.
pub(super) fn failing_calls(fault: Fault, may: AllowedOutcome, count: u64) {
    let digests = digests();
    let healthy = tempfile::tempdir().expect("temp dir");
    let reported = child_with(fault, u64::MAX, healthy.path());
    assert_eq!((reported.error, reported.promised.entries), (None, ENTRIES + 1), "the run without faults must finish");
    let all_calls = reported.calls;
    assert!(all_calls > 0, "{fault:?}: sled made no such call");
    let count = count.min(all_calls);
    let mut outcome_counts = OutcomeCounts::default();
    for position in 0..count {
        let from = all_calls * position / count;
        let dir = tempfile::tempdir().expect("temp dir");
        let reported = child_with(fault, from, dir.path());
        let context = format!("state (sled): {fault:?} from call {from} of {all_calls} on");
        if let Some(error) = &reported.error {
            assert!(error.contains(&dir.path().join("state").display().to_string()), "{context}: {error}");
        }
        assert!(
            reported.error.is_some() || reported.promised.entries == ENTRIES + 1,
            "{context}: exited without an error"
        );
        expect_durable(dir.path(), &Disk::real(), &reported.promised, &digests, &context);
        // The number of calls depends on sled's background threads, so a run can finish before the fault.
        if reported.error.is_some() || reported.calls > from {
            let stopped = reported.error.map(|error| StoreError::corrupt(dir.path(), 0, error));
            outcome_counts.note(may, stopped.as_ref(), &context);
        }
    }
    assert!(outcome_counts.count() > 0, "{fault:?}: no call failed");
    outcome_counts.print(SLED, fault);
}
