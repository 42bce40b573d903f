//! The stages of applying an entry, when they overlap.

use std::sync::{Arc, mpsc};

use super::*;
use counterfoil_core::codec::{Decode as _, Encode as _};
use counterfoil_core::command::{Body, Command, CommandKey, Proposal, ReverseTransfer, Transfer, TransferMode};
use counterfoil_core::types::{AccountId, Amount, AssetId, CommandId, LogIndex};
use counterfoil_core::{Effects, Outcome};

const WORKLOAD: Workload = Workload(17);
const LAST: u64 = 600;

#[test]
fn overlapping_stages_give_the_same_result_and_report_only_what_can_be_read() {
    let dir = tempfile::tempdir().unwrap();
    let mut running = Running::open(dir.path()).unwrap();
    let (report, reported) = mpsc::sync_channel(LAST as usize + 1);
    for index in 0..=LAST {
        let (entry, readers, report) = (WORKLOAD.entry(index), running.engine.readers(), report.clone());
        let done = move |effects: Arc<Effects>| {
            let last = effects.bodies().last().map(|(sequence, _)| sequence);
            let is_readable = last.is_none_or(|last| readers.journal.last() == Some(last));
            report.send((index, is_readable)).unwrap();
        };
        apply_in_stages(&mut running.engine, entry.position, entry.payload(), Box::new(done)).unwrap();
    }
    // The record thread finishes the last entries by itself.
    let reports: Vec<_> = (0..=LAST).map(|_| reported.recv_timeout(Duration::from_secs(60)).unwrap()).collect();
    assert!(reports.into_iter().eq((0..=LAST).map(|index| (index, true))));
    assert_eq!(running.facts(), undisturbed(WORKLOAD, LAST));
    running.close();
}

/// An engine whose record thread is stalled, because it was never started.
struct Stalled {
    alone: Alone,
    _dir: tempfile::TempDir,
}

impl Stalled {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let options = EngineOptions { sync_interval: Duration::from_secs(3_600), ..EngineOptions::default() };
        let mut alone = Alone::open_with(dir.path(), options).unwrap();
        for entry in (0..=1).map(|index| WORKLOAD.entry(index)) {
            alone.engine.apply(entry.position, entry.payload()).unwrap();
        }
        Self { alone, _dir: dir }
    }

    fn next_position(&self) -> Position {
        let last = self.alone.engine.position().unwrap();
        Position { index: LogIndex(last.index.0 + 1), ..last }
    }

    /// Encodes a proposal that is large enough to be pipelined, at the time of the workload's first one.
    fn encode(commands: Vec<Command>) -> Vec<u8> {
        let first = WORKLOAD.entry(1);
        let Payload::Commands(bytes) = first.payload() else { panic!("entry 1 has the reference data") };
        let bytes = Proposal::new(Proposal::from_bytes(bytes).unwrap().time, commands).to_bytes();
        assert!(crate::engine::is_pipelined(&bytes));
        bytes
    }

    /// Returns the channel that receives the effects once they are recorded.
    fn apply(&mut self, commands: Vec<Command>) -> mpsc::Receiver<Arc<Effects>> {
        let (position, (report, reported)) = (self.next_position(), mpsc::sync_channel(1));
        let done = Box::new(move |effects| drop(report.send(effects)));
        apply_in_stages(&mut self.alone.engine, position, Payload::Commands(&Self::encode(commands)), done).unwrap();
        reported
    }

    /// Turns the memtable into a run.
    fn flush_index(&mut self) {
        let _snapshot = self.alone.engine.begin_snapshot();
        let runs = |alone: &Alone| alone.engine.readers().index.runs().last().map(|run| run.name().last);
        while runs(&self.alone) != Some(self.alone.engine.applied().sequence) {
            self.alone.engine.idle().unwrap();
            self.alone.persist().unwrap();
        }
    }
}

fn issue(credit: u64, debit: u64) -> Transfer {
    let (debit, credit, mode) = (AccountId(debit), AccountId(credit), TransferMode::Immediate);
    Transfer { debit, credit, asset: AssetId(1), amount: Amount(5), mode, user_data: 0, code: 0 }
}

fn id(number: u64) -> CommandId {
    CommandId(1 << 100 | u128::from(number))
}

fn transfers(numbers: impl Iterator<Item = u64>) -> Vec<Command> {
    numbers.map(|number| Command::new(id(number), Body::Transfer(issue(1, 100)))).collect()
}

#[test]
fn a_command_is_hidden_from_readers_until_it_is_recorded_but_not_from_retries() {
    let mut stalled = Stalled::new();
    let index = stalled.alone.engine.readers().index;
    let first = stalled.apply(transfers(0..100));
    let retry = stalled.apply(transfers(0..100));
    assert!(first.try_recv().is_err() && index.find(&CommandKey::transfer(id(7))).unwrap().is_none());

    stalled.alone.engine.settle();
    assert!(index.find(&CommandKey::transfer(id(7))).unwrap().is_some());
    assert_eq!(first.try_recv().unwrap().record_count(), 100);
    assert!(retry.try_recv().unwrap().outcomes.iter().all(|it| matches!(it, Outcome::Duplicate { .. })));
}

#[test]
fn a_command_reads_the_records_that_are_still_queued() {
    let mut stalled = Stalled::new();
    let raise = Proposal { level: Some(4), ..Proposal::new(stalled.alone.engine.ledger().time(), Vec::new()) };
    let position = stalled.next_position();
    stalled.alone.engine.apply(position, Payload::Commands(&raise.to_bytes())).unwrap();
    let reversals = |first: u64| {
        let reverse = |number| ReverseTransfer { original: id(number), transfer: issue(100, 1) };
        (0..100)
            .map(|number| Command::new(id(first + number), Body::ReverseTransfer(Box::new(reverse(number)))))
            .collect()
    };
    let reports = [transfers(0..100), reversals(1_000), reversals(2_000)].map(|commands| stalled.apply(commands));
    stalled.alone.engine.settle();
    let rejected = |effects: Arc<Effects>| effects.bodies().filter(|(_, body)| body.rejection().is_some()).count();
    assert_eq!(reports.map(|report| rejected(report.try_recv().unwrap())), [0, 0, 100]);
}

#[test]
fn a_probe_hides_no_used_id_even_if_a_run_was_added_since() {
    let mut stalled = Stalled::new();
    stalled.apply(transfers((0..=300).step_by(3)));
    stalled.flush_index();
    stalled.apply(transfers((1..300).step_by(3)));
    // A third of these ids are in a run, a third in the memtable, and a third are new.
    let (position, bytes) = (stalled.next_position(), Stalled::encode(transfers(0..300)));
    let prepared = stalled.alone.engine.preparer().prepare(position, &bytes).unwrap();
    stalled.flush_index();

    let (report, reported) = mpsc::sync_channel(1);
    let engine = &mut stalled.alone.engine;
    let executed = engine.execute(position, Entry::Commands(Box::new(prepared))).unwrap();
    engine.record(executed, Box::new(move |effects| report.send(effects.record_count()).unwrap())).unwrap();
    let again = stalled.apply(transfers(0..300));
    stalled.alone.engine.settle();
    assert_eq!((reported.try_recv().unwrap(), again.try_recv().unwrap().record_count()), (100, 0));
}
