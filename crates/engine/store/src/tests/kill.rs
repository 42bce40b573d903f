//! A process killed at any moment loses nothing that cannot be replayed from the log.

use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{Command, Stdio};

use super::*;

const WORKLOAD: Workload = Workload(37);

/// The environment variable with the child's data directory.
const DIRECTORY: &str = "COUNTERFOIL_KILL_TEST_FOLDER";

/// The environment variable that overrides the number of kills.
const KILLS: &str = "COUNTERFOIL_KILLS";
const KILLS_DEFAULT: u64 = 10;

/// The line that the child prints after opening its directory.
const OPEN: &str = "the directory is open";

/// The line that the child prints after writing a snapshot.
const WRITTEN: &str = "a snapshot is written";

/// An index that the child never reaches.
const LAST: u64 = 1_000_000;

/// Runs only as the child of the test below. Applies entries until it is killed.
#[test]
fn child() {
    let Ok(directory) = std::env::var(DIRECTORY) else { return };
    let _ = tracing_subscriber::fmt().with_writer(std::io::stderr).with_max_level(tracing::Level::WARN).try_init();
    let mut running = Running::open(Path::new(&directory)).expect("opens");
    println!("{OPEN}");
    let from = running.engine.applied().position.map_or(0, |position| position.index.0);
    for index in from + 1..LAST {
        running.apply_to(WORKLOAD, index).expect("applied");
        if index % 400 == 0 {
            let job = running.engine.begin_snapshot();
            std::thread::spawn(move || {
                job.run().expect("written");
                // The parent may have closed the pipe.
                let _ = writeln!(std::io::stdout(), "{WRITTEN}");
            });
        }
    }
}

#[test]
fn a_killed_process_loses_nothing() {
    let dir = tempfile::tempdir().expect("temp dir");
    let kills = std::env::var(KILLS).ok().and_then(|count| count.parse().ok()).unwrap_or(KILLS_DEFAULT);
    for kill in 0..kills {
        let mut child = Command::new(std::env::current_exe().expect("test binary"))
            .args(["--exact", "tests::kill::child", "--nocapture"])
            .env(DIRECTORY, dir.path())
            .stdout(Stdio::piped())
            .stderr(Stdio::inherit())
            .spawn()
            .expect("started");
        // Kill every third child without waiting for it to finish startup. Not every child is killed that early,
        // because three interrupted startups in a row mark the database as corrupt, which is not under test here.
        if kill % 3 != 2 {
            let lines = BufReader::new(child.stdout.take().expect("piped")).lines();
            // One child runs until it has stored something, however slow the machine is.
            let awaited = if kill == 1 { WRITTEN } else { OPEN };
            assert!(lines.map_while(Result::ok).any(|line| line.ends_with(awaited)), "the child failed");
        }
        std::thread::sleep(Duration::from_millis(kill * 37 % 120));
        assert!(child.try_wait().expect("child status").is_none(), "the child exited before it was killed");
        child.kill().expect("killed");
        child.wait().expect("reaped");
    }
    let mut running = Running::open(dir.path()).expect("opens");
    let reached = running.engine.applied().position.expect("something was written").index.0;
    assert!(
        !dir.path()
            .join("state")
            .read_dir()
            .expect("listed")
            .any(|entry| { entry.expect("an entry").file_name().to_string_lossy().starts_with("damaged") }),
        "a kill must not corrupt the database"
    );
    let last = reached + 100;
    running.apply_to(WORKLOAD, last).expect("applied");
    let facts = running.facts();
    assert_eq!(facts, undisturbed(WORKLOAD, last));
    running.close();
    println!("{kills} kills, {last} entries, {} events, {} index entries", facts.sequence, facts.entries);
}
