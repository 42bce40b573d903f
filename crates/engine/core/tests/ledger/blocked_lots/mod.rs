//! The invariant of blocked lots: nothing that is, contains or came from a blocked lot becomes available without an
//! explicit release.
//!
//! Random histories in a small factory run through the core and the reference model. An independent tracker follows
//! each unit. A failure prints the history in the notation of the golden transcripts.

mod generate;
mod tracker;

use std::cell::RefCell;
use std::collections::BTreeSet;

use counterfoil_core::command::Command;
use counterfoil_core::event::{EventBody, Record};
use counterfoil_core::figures::Rejected;
use counterfoil_core::types::{Day, Timestamp};
use counterfoil_rng::Rng;
use counterfoil_testkit::bench::Bench;
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::scale::scaled;
use counterfoil_testkit::session::level_3_or_later;

use crate::against_model::Pair;
use crate::golden::parse;
use crate::properties::for_sequences;
use generate::{FIRST_DAY, Generator, SETUP, Step};
use tracker::{Escape, Tracker};

/// The maximum number of steps per history.
const STEPS_MAX: usize = 120;

/// The ways in which blocked units get a new lot number or expiry date. At feature level 2, each of them made the units
/// available without a release.
const PATHS: [&str; 13] = [
    "made from an expired lot",
    "made from a blocked lot",
    "by-product of a blocked lot",
    "made again after an undone completion",
    "recovered from a blocked lot",
    "recovered without a number",
    "received without a number",
    "transferred without a number",
    "traded without a number",
    "found without a number",
    "found next to blocked stock",
    "drawn on credit",
    "new date of an expired lot",
];

struct History {
    pair: Pair,
    generator: Generator,
    tracker: Tracker,
    now: Timestamp,
    transcript: String,
}

impl History {
    fn new(level: u32, seed: u64) -> Self {
        let (generator, now) = (Generator::new(level, seed), Day(FIRST_DAY - 1).end());
        let tracker = Tracker::default();
        let mut history = Self { pair: Pair::at_level(level), generator, tracker, now, transcript: String::new() };
        for line in SETUP.lines().flat_map(|line| line.split(';')) {
            history.run(&[line.trim().to_owned()]).expect("nothing is blocked yet");
            let first = history.pair.bench.records.last().map(|record| &record.events[0].body);
            assert!(!matches!(first, Some(EventBody::Rejected(_))), "{line}: {first:?}");
        }
        history
    }

    fn step(&mut self, word: u64) -> Result<(), Escape> {
        match self.generator.step(&mut Rng::new(word), &self.pair.fold, Day::of(self.now)) {
            Step::Commands(lines) => lines.iter().try_for_each(|chain| self.run(chain)),
            Step::NextDay => {
                self.now = Day::of(self.now).end();
                self.transcript += "> wait 86400s\n";
                self.run(&[])
            }
        }
    }

    /// Proposes one command or one chain, and checks the invariant.
    fn run(&mut self, lines: &[String]) -> Result<(), Escape> {
        let parse = |line: &String| {
            self.transcript += &format!("> {line}\n");
            parse::command(line, &mut self.generator.names, self.now).unwrap_or_else(|error| panic!("{line}: {error}"))
        };
        let commands: Vec<Command> = lines.iter().map(parse).collect();
        let first = self.pair.bench.records.len();
        self.pair.propose(self.now, commands.clone());
        self.tracker.pass_time(self.now);
        for record in &self.pair.bench.records[first..] {
            let command = commands.iter().find(|it| record.origin.is_some_and(|origin| origin.key.id == it.id));
            self.generator.observe(record);
            count_rejection(&mut self.tracker.coverage, record);
            self.tracker.follow(record, command.map(|command| &command.body), &self.pair.fold)?;
        }
        self.tracker.check(&self.pair.bench.ledger)
    }
}

impl Drop for History {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.transcript);
        }
    }
}

fn count_rejection(coverage: &mut Coverage, record: &Record) {
    if let EventBody::Rejected(Rejected { reason, .. }) = &record.events[0].body {
        coverage.see(&reason.to_string());
    }
}

#[test]
fn nothing_blocked_becomes_available_without_a_release() {
    let total = RefCell::new(Coverage::default());
    for_sequences(STEPS_MAX, |seed, words| {
        let mut history = History::new(level_3_or_later(seed), seed);
        for (index, word) in words.iter().enumerate() {
            // The second half runs on a ledger that was restored from its stored records.
            if index == words.len() / 2 {
                history.pair.bench.check_every_change_was_marked();
                history.pair.bench = Bench::restored_from(&history.pair.bench);
            }
            history.step(*word).unwrap_or_else(|escape| panic!("{escape:?}"));
        }
        history.pair.bench.ledger.check_invariants().expect("the invariants hold");
        total.borrow_mut().add(&history.tracker.coverage);
    });
    let total = total.into_inner();
    total.demand(scaled(100), PATHS);
    let releases = ["released and delivered", "made from a lot that was released for the order", "salvaged"];
    total.demand(scaled(100), releases);
    total.demand(scaled(100), ["SOURCE_BLOCKED", "LOT_BLOCKED", "LOT_EXPIRY_DIFFERS", "NOT_BUILT_IN"]);
}

/// Shows that the tracker detects each kind of escape.
#[test]
fn every_path_is_an_escape_at_feature_level_2() {
    const HISTORIES_MAX: u64 = 20_000;
    let mut missing: BTreeSet<&str> = PATHS.into_iter().chain([tracker::RESERVED, tracker::UNTRACKED]).collect();
    for seed in 0..HISTORIES_MAX {
        let (mut history, mut rng) = (History::new(2, seed), Rng::new(seed));
        if let Err(escape) = (0..STEPS_MAX).try_for_each(|_| history.step(rng.next())) {
            missing.remove(escape.path);
        }
        if missing.is_empty() {
            return;
        }
    }
    panic!("no history escaped by {missing:?}");
}
