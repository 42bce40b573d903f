//! Faults in the files that sled opens itself, bypassing the simulated disk. A power failure is simulated by mixing two
//! versions of the directory. System calls are failed in a child process ([`sled_calls`]), because sled may hang or
//! panic.

use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};

use super::node::ENTRIES;
use super::*;
use crate::state::StateStore;

/// The environment variable with the child's data directory.
const FOLDER: &str = "COUNTERFOIL_FAULT_TEST_FOLDER";

/// The environment variables with the child's fault and the number of the first failing call.
const FAULT: &str = "COUNTERFOIL_FAULT_TEST_FAULT";
const FROM: &str = "COUNTERFOIL_FAULT_TEST_FROM";

/// The child's time limit, so that a hang that the engine does not detect cannot block the tests forever.
const LIFE_MAX: Duration = Duration::from_secs(300);

/// The prefixes of the child's output lines: acknowledged data, the fatal error, and the number of calls.
const PROMISE: &str = "@promised ";
const ERROR: &str = "@stopped ";
const CALLS: &str = "@calls ";

/// Mixes sectors of an older and a newer database at random, which is harsher than losing only unsynced data. If the
/// result fails verification, the state must be rebuilt from the snapshot and the log.
pub(super) fn mixed(may: May, count: u64) {
    let folder = Folder::new();
    folder.live_to(ENTRIES / 2);
    let older = folder.copy();
    folder.live_to(ENTRIES);
    let sound = folder.copy();
    let expected = revive(sound.path(), &sound.disk()).expect("healthy directory");
    let database = |folder: &Folder| {
        let files = damage::files(&folder.path().join(DATABASE));
        let files = files.into_iter().map(|(path, _)| {
            let name = path.file_name().expect("a name").to_owned();
            (name, std::fs::read(&path).expect("readable"))
        });
        files.collect::<std::collections::BTreeMap<_, _>>()
    };
    let (old, new) = (database(&older), database(&folder));
    let mut tally = Tally::default();
    for position in 0..count {
        let mut random = Rng::new(position);
        let copy = folder.copy();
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
        let picture = revive(copy.path(), &copy.disk());
        if let Ok(picture) = &picture {
            assert_eq!(*picture, expected, "{context}");
        }
        tally.note(may, picture.err().as_ref(), &context);
    }
    tally.print(SLED, Fault::PowerCut);
}

/// Mixes two versions of a file sector by sector, either mostly from one version or evenly.
fn mix(old: &[u8], new: &[u8], random: &mut Rng) -> Vec<u8> {
    let odds = [1, 2, 10, 50][random.below(4) as usize];
    let (most, few) = if random.below(2) == 0 { (new, old) } else { (old, new) };
    let mut bytes = most.to_vec();
    for (place, sector) in few.chunks(SECTOR_BYTES).enumerate() {
        let at = place * SECTOR_BYTES;
        if at + sector.len() <= bytes.len() && random.below(odds) == 0 {
            bytes[at..at + sector.len()].copy_from_slice(sector);
        }
    }
    bytes
}

/// Simulates a power failure while `CURRENT` is replaced: the file is present or missing, next to a partial temporary
/// file.
pub(super) fn renamed(may: May, count: u64) {
    let lived_in = Folder::lived_in();
    let sound = lived_in.copy();
    let expected = revive(sound.path(), &sound.disk()).expect("healthy directory");
    let mut tally = Tally::default();
    for position in 0..count {
        let copy = lived_in.copy();
        let current = copy.path().join("state/CURRENT");
        let content = std::fs::read(&current).expect("readable");
        let begun = &content[..(position / 2) as usize % (content.len() + 1)];
        std::fs::write(current.with_extension("unfinished"), begun).expect("written");
        if position % 2 == 0 {
            std::fs::remove_file(&current).expect("removed");
        }
        let context = format!("CURRENT: power cut {position}");
        let picture = revive(copy.path(), &copy.disk());
        if let Ok(picture) = &picture {
            assert_eq!(*picture, expected, "{context}");
        }
        tally.note(may, picture.err().as_ref(), &context);
    }
    tally.print(CURRENT, Fault::PowerCut);
}

/// Runs only as the child of [`failing_calls`]. Restarts halfway, so that sled also reads what it wrote.
#[test]
fn child() {
    let Ok(folder) = std::env::var(FOLDER) else { return };
    let told = |name| std::env::var(name).expect("received");
    let faults = [Fault::ReadError, Fault::WriteError, Fault::NoSpace];
    let fault = faults.into_iter().find(|fault| format!("{fault:?}") == told(FAULT)).expect("a fault");
    sled_calls::fail_from(fault, told(FROM).parse().expect("a number"));
    let faulty = Faulty::new(Disk::real(), |_| false, None);
    let told = |promised: &Promised| println!("{PROMISE}{} {} {}", promised.entries, promised.vote, promised.snapshot);
    std::thread::spawn(|| {
        std::thread::sleep(LIFE_MAX);
        std::process::exit(2);
    });
    // Exit at the first fault, without waiting for a possibly hung sled.
    for last in [ENTRIES / 2, ENTRIES] {
        let life = Life { last, told, writes: Writes::Threads, closes: true, ..Life::on(&faulty) };
        if let (_, Err(error)) = live(Path::new(&folder), &life) {
            println!("{ERROR}{error}");
            println!("{CALLS}{}", sled_calls::calls());
            std::process::exit(1);
        }
    }
    println!("{CALLS}{}", sled_calls::calls());
}

/// Runs only as the child of [`closes_what_cannot_be_synced`].
#[test]
fn closing_child() {
    let Ok(folder) = std::env::var(FOLDER) else { return };
    let state = Path::new(&folder).join("state");
    let store = StateStore::create(&Disk::real(), &state).expect("a database");
    sled_calls::fail_from(Fault::WriteError, 0);
    drop(store);
    assert!(sled_calls::calls() > 0, "sled must sync when it closes");
}

/// sled panics if a sync fails during close. The panic must not hide the error for which the database is being closed.
#[test]
fn closes_what_cannot_be_synced() {
    let dir = tempfile::tempdir().expect("temp dir");
    let status = this_binary("closing_child", dir.path()).stdout(Stdio::null()).status().expect("the child starts");
    assert!(status.success(), "{status}");
}

/// Returns a command that runs one test of this binary on the given directory.
fn this_binary(test: &str, folder: &Path) -> Command {
    let mut command = Command::new(std::env::current_exe().expect("test binary"));
    let name = format!("tests::faults::sled_files::{test}");
    command.args(["--exact", &name, "--nocapture", "--test-threads", "1"]).env(FOLDER, folder).stderr(Stdio::null());
    command
}

/// The child's output.
#[derive(Default)]
struct Told {
    promised: Promised,
    error: Option<String>,
    calls: u64,
}

/// Runs the child in this directory, failing the affected calls from number `from` on.
fn child_with(fault: Fault, from: u64, folder: &Path) -> Told {
    let mut child = this_binary("child", folder)
        .env(FAULT, format!("{fault:?}"))
        .env(FROM, from.to_string())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the child starts");
    let mut told = Told::default();
    for line in BufReader::new(child.stdout.take().expect("piped")).lines().map_while(Result::ok) {
        // The test runner does not end its first line before the child prints, so search within each line.
        if let Some((_, error)) = line.split_once(ERROR) {
            told.error = Some(error.to_owned());
        }
        if let Some((_, calls)) = line.split_once(CALLS) {
            told.calls = calls.parse().expect("a number");
        }
        if let Some((_, promised)) = line.split_once(PROMISE) {
            let numbers: Vec<u64> = promised.split(' ').map(|number| number.parse().expect("a number")).collect();
            let [entries, vote, snapshot] = numbers[..] else { panic!("{line}") };
            told.promised = Promised { identity: true, entries, vote, snapshot };
        }
    }
    child.wait().expect("reaped");
    told
}

/// Fails one type of system call on the database's files from the n-th call on.
pub(super) fn failing_calls(fault: Fault, may: May, count: u64) {
    let digests = digests();
    let healthy = tempfile::tempdir().expect("temp dir");
    let told = child_with(fault, u64::MAX, healthy.path());
    assert_eq!((told.error, told.promised.entries), (None, ENTRIES + 1), "the run without faults must finish");
    let all_calls = told.calls;
    assert!(all_calls > 0, "{fault:?}: sled made no such call");
    let count = count.min(all_calls);
    let mut tally = Tally::default();
    for position in 0..count {
        let from = all_calls * position / count;
        let dir = tempfile::tempdir().expect("temp dir");
        let told = child_with(fault, from, dir.path());
        let context = format!("state (sled): {fault:?} from call {from} of {all_calls} on");
        if let Some(error) = &told.error {
            assert!(error.contains(&dir.path().join("state").display().to_string()), "{context}: {error}");
        }
        assert!(told.error.is_some() || told.promised.entries == ENTRIES + 1, "{context}: exited without an error");
        expect_kept(dir.path(), &Disk::real(), &told.promised, &digests, &context);
        // The number of calls depends on sled's background threads, so a run can finish before the fault.
        if told.error.is_some() || told.calls > from {
            let stopped = told.error.map(|error| StoreError::corrupt(dir.path(), 0, error));
            tally.note(may, stopped.as_ref(), &context);
        }
    }
    assert!(tally.count() > 0, "{fault:?}: no call failed");
    tally.print(SLED, fault);
}
