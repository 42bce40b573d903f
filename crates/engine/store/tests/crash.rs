//! Kills a process that writes the log and the journal at random moments, and checks its files: nothing acknowledged
//! may be lost, and nothing may be present that was never written.
//!
//! The test re-executes its own binary as the process to kill. `COUNTERFOIL_KILLS` sets the number of kills.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use counterfoil_core::event::{Event, EventBody, OrderCancelled, Record};
use counterfoil_core::types::{
    AccountId, CancelReason, LogIndex, MarketId, OrderId, Quantity, Sequence, Stamp, Term, Timestamp,
};
use counterfoil_rng::Rng;
use counterfoil_store::journal::{Journal, JournalOptions};
use counterfoil_store::log::{Done, Log, LogEntry, LogOptions};
use counterfoil_store::{Position, StoreError};

const KILLS_DEFAULT: u64 = 40;
const KILLS_VARIABLE: &str = "COUNTERFOIL_KILLS";
const DIR_VARIABLE: &str = "COUNTERFOIL_CRASH_FOLDER";
const KEEP_VARIABLE: &str = "COUNTERFOIL_CRASH_KEEP";
const TERM_VARIABLE: &str = "COUNTERFOIL_CRASH_TERM";
/// A child that has not been killed after this time exits, so that no process is leaked.
const CHILD_TIMEOUT: Duration = Duration::from_secs(20);
/// The number of most recent events compared after a kill. After every 50th kill, all events are compared.
const EVENTS_COMPARED: u64 = 20_000;

fn seeded_by_clock() -> Rng {
    Rng::new(SystemTime::now().duration_since(UNIX_EPOCH).map_or(1, |since| since.as_nanos() as u64))
}

/// Returns options with small segments, so that segments are constantly sealed, purged and recycled.
fn log_options() -> LogOptions {
    LogOptions { segment_bytes: 64 << 10, cache_bytes: 4 << 10, ..LogOptions::default() }
}

fn entry(term: u64, index: u64) -> LogEntry {
    let mut random = Rng::new(term << 40 ^ index);
    let len = random.below(700);
    let bytes: Vec<u8> = (0..len).map(|_| random.below(256) as u8).collect();
    LogEntry { position: Position { term: Term(term), index: LogIndex(index) }, bytes: Bytes::from(bytes) }
}

fn record(sequence: u64) -> Record {
    let mut random = Rng::new(sequence);
    let count = 1 + random.below(3);
    let event = |order| {
        let body = EventBody::OrderCancelled(OrderCancelled {
            order: OrderId(order),
            account: AccountId(1),
            market: MarketId(1),
            open: Quantity(sequence),
            reason: CancelReason::Requested,
        });
        Event { body, postings_end: 0 }
    };
    Record {
        sequence: Sequence(sequence),
        stamp: Stamp { term: Term(1), index: LogIndex(sequence), time: Timestamp(sequence) },
        origin: None,
        events: (0..count).map(|_| event(random.below(1 << 30))).collect(),
        postings: Vec::new(),
    }
}

/// Writes and flushes one line to the parent, reporting data that was acknowledged or is about to be removed.
fn report(line: &str) {
    let mut out = std::io::stdout().lock();
    let written = out.write_all(format!("\n@{line}\n").as_bytes()).and_then(|()| out.flush());
    if written.is_err() {
        std::process::exit(0);
    }
}

fn variable(name: &str) -> u64 {
    std::env::var(name).ok().and_then(|value| value.parse().ok()).unwrap_or_default()
}

/// The process to kill. Does nothing in a normal test run.
#[test]
fn child() {
    let Ok(directory) = std::env::var(DIR_VARIABLE) else { return };
    let directory = std::path::PathBuf::from(directory);
    let journal_dir = directory.join("journal");
    std::thread::spawn(move || write_journal(&journal_dir, Sequence(variable(KEEP_VARIABLE))));
    std::thread::spawn(move || write_log(&directory.join("log"), variable(TERM_VARIABLE)));
    std::thread::sleep(CHILD_TIMEOUT);
    std::process::exit(0);
}

fn write_journal(directory: &Path, keep: Sequence) {
    let mut journal = Journal::open(directory, JournalOptions::default(), keep).expect("the journal opens");
    let mut random = seeded_by_clock();
    let flusher = journal.flusher();
    loop {
        for _ in 0..random.below(400) {
            journal.append(record(journal.last_sequence().0 + 1).view());
        }
        if random.below(3) == 0 {
            flusher.write_out().expect("written");
        } else {
            let synced = flusher.sync(journal.last_sequence()).expect("synced");
            report(&format!("journal {synced}"));
        }
    }
}

fn write_log(directory: &Path, life: u64) {
    let (log, writer) = Log::open(directory, log_options()).expect("the log opens");
    std::thread::spawn(move || writer.run().expect("the log runs"));
    let mut random = seeded_by_clock();
    let mut next = log.bounds().last.map_or(0, |last| last.index.0 + 1);
    let mut term = life * 1000;
    let mut vote = log.vote().map_or(0, number);
    let (completion, completions) = mpsc::channel();
    loop {
        let mut submitted = 0;
        for _ in 0..=random.below(12) {
            submitted += 1;
            if random.below(10) == 0 {
                vote += 1;
                log.save_vote(
                    Bytes::copy_from_slice(&vote.to_le_bytes()),
                    acknowledge(&completion, format!("vote {vote}")),
                );
                continue;
            }
            let end = next + 1 + random.below(6);
            let line = format!("entries {next} {end} {term}");
            log.append((next..end).map(|index| entry(term, index)).collect(), acknowledge(&completion, line));
            next = end;
        }
        for _ in 0..submitted {
            completions.recv().expect("every callback runs");
        }
        if random.below(8) == 0 {
            truncate_or_purge(&log, &mut random, &mut next, &mut term, acknowledge(&completion, "given up".to_owned()));
            completions.recv().expect("every callback runs");
        }
    }
}

fn acknowledge(completion: &mpsc::Sender<()>, line: String) -> Done {
    let completion = completion.clone();
    Box::new(move |result: Result<(), StoreError>| {
        result.expect("no error");
        report(&line);
        let _ = completion.send(());
    })
}

/// Truncates or purges the log. Reports this first, because the entries may disappear at any time after the call.
fn truncate_or_purge(log: &Log, random: &mut Rng, next: &mut u64, term: &mut u64, done: Done) {
    let first = log.bounds().purged.map_or(0, |purged| purged.index.0 + 1);
    let held = *next - first;
    if random.below(2) == 0 && held > 20 {
        let last = *next - 1 - random.below(10);
        let position = log.position_of(LogIndex(last)).expect("no error");
        report(&format!("truncate {last}"));
        *next = last + 1;
        *term += 1;
        return log.truncate_after(position, done);
    }
    let upto = first + held / 2;
    match log.position_of(LogIndex(upto)).expect("no error") {
        Some(position) => {
            report(&format!("purge {upto}"));
            log.purge_to(position, done);
        }
        None => done(Ok(())),
    }
}

fn number(bytes: Bytes) -> u64 {
    bytes[..].try_into().map_or(0, u64::from_le_bytes)
}

/// The data that the child has acknowledged as durable.
#[derive(Debug, Default)]
struct DurableProgress {
    terms: BTreeMap<u64, u64>,
    purged_max: Option<u64>,
    vote: u64,
    journal: u64,
    lines: u64,
}

impl DurableProgress {
    fn record_line(&mut self, line: &str) {
        let mut words = line.split(' ');
        let what = words.next().unwrap_or_default();
        let numbers: Vec<u64> = words.filter_map(|word| word.parse().ok()).collect();
        self.lines += 1;
        match (what, &numbers[..]) {
            ("entries", &[from, to, term]) => self.terms.extend((from..to).map(|index| (index, term))),
            ("truncate", &[last]) => self.terms.retain(|&index, _| index <= last),
            ("purge", &[upto]) => {
                self.terms.retain(|&index, _| index > upto);
                self.purged_max = self.purged_max.max(Some(upto));
            }
            ("given", &[]) => {}
            ("vote", &[vote]) => self.vote = vote,
            ("journal", &[synced]) => self.journal = synced,
            _ => panic!("unexpected line from the child: {line:?}"),
        }
    }

    fn check_log(&self, directory: &Path) {
        let (log, _writer) = Log::open(directory, log_options()).expect("the log opens");
        assert!(log.vote().map_or(0, number) >= self.vote, "the vote is lost");
        let bounds = log.bounds();
        assert!(bounds.purged.map(|purged| purged.index.0) <= self.purged_max, "{bounds:?}");
        let found = log.read(LogIndex(0), LogIndex(u64::MAX), usize::MAX).expect("read");
        for pair in found.windows(2) {
            assert_eq!(pair[0].position.index.0 + 1, pair[1].position.index.0);
        }
        let found: BTreeMap<u64, LogEntry> = found.into_iter().map(|found| (found.position.index.0, found)).collect();
        for (index, found) in &found {
            assert_eq!(*found, entry(found.position.term.0, *index), "entry {index} is not what was written");
        }
        for (index, term) in &self.terms {
            let found = found.get(index).map(|found| found.position.term.0);
            assert_eq!(found, Some(*term), "acknowledged entry {index} was lost; {bounds:?}");
        }
    }

    fn check_journal(&self, directory: &Path, whole: bool) {
        let keep = Sequence(self.journal);
        let journal = Journal::open(directory, JournalOptions::default(), keep).expect("the journal opens");
        assert_eq!(journal.last_sequence(), keep);
        let from = if whole { 1 } else { keep.0.saturating_sub(EVENTS_COMPARED).max(1) };
        let reader = journal.reader();
        let mut next = reader.record_at(Sequence(from)).expect("read").map_or(Sequence(1), |record| record.sequence);
        while next <= keep {
            for found in reader.read(next, usize::MAX, 1 << 20).expect("read") {
                assert_eq!(found, record(next.0));
                next = found.view().last_sequence().plus(1);
            }
        }
    }
}

#[test]
fn a_killed_process_loses_nothing_it_acknowledged() {
    let kills = std::env::var(KILLS_VARIABLE).map_or(KILLS_DEFAULT, |kills| kills.parse().expect("a number"));
    let directory = tempfile::tempdir().expect("temp dir");
    let mut random = seeded_by_clock();
    let mut promised = DurableProgress::default();
    let mut quiet = 0;
    for kill in 1..=kills {
        let before = promised.lines;
        run_and_kill(directory.path(), kill, &mut promised, Duration::from_millis(random.below(120)));
        quiet += u64::from(promised.lines == before);
        promised.check_log(&directory.path().join("log"));
        promised.check_journal(&directory.path().join("journal"), kill % 50 == 0 || kill == kills);
    }
    assert!(quiet * 2 < kills, "{quiet} of {kills} were killed before they did anything");
    println!("{kills} kills, {} acknowledgements, {} events", promised.lines, promised.journal);
}

/// Runs the child, and kills it `delay` after its first line of output.
fn run_and_kill(directory: &Path, life: u64, promised: &mut DurableProgress, delay: Duration) {
    let mut child = Command::new(std::env::current_exe().expect("test binary"))
        .args(["--exact", "child", "--nocapture", "--test-threads", "1"])
        .env(DIR_VARIABLE, directory)
        .env(KEEP_VARIABLE, promised.journal.to_string())
        .env(TERM_VARIABLE, life.to_string())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the child starts");
    let out = child.stdout.take().expect("a pipe");
    let mut lines = BufReader::new(out).lines();
    // The first line comes from the test runner: now the child is about to open its files.
    let _ = lines.next();
    let killer = std::thread::spawn(move || {
        std::thread::sleep(delay);
        child.kill().expect("killed");
        child.wait().expect("ended")
    });
    for line in lines.map_while(Result::ok) {
        if let Some(line) = line.strip_prefix('@') {
            promised.record_line(line);
        }
    }
    let status = killer.join().expect("no panic");
    assert!(status.code().is_none(), "the child exited before it was killed: {status}");
}
