//! The index and the journal must return the same transaction totals as a history in memory.

use super::*;
use crate::Position;
use crate::engine::Payload;
use counterfoil_core::codec::Encode as _;
use counterfoil_core::event::Record;
use counterfoil_rng::Rng;
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::session::Session;
use counterfoil_testkit::swarm::{AccountingKind, Kind};

const SEQUENCES: u64 = 6;
const STEPS: usize = 400;
/// The interval, in log entries, between restarts.
const RESTART_EVERY: u64 = 90;

/// Runs a sequence with many reversals on a ledger whose history is in memory.
fn generate(seed: u64) -> Session {
    let mut generator = Generator::new(seed);
    generator.swarm.add_accounting();
    generator.swarm.weights.retain(|(kind, _)| matches!(kind, Kind::Accounting(_) | Kind::Transfer | Kind::Reverse));
    generator.swarm.weights.push((Kind::Accounting(AccountingKind::Refund), 30));
    generator.swarm.batch_max = 5;
    let (mut session, mut rng) = (Session::with(generator).unaudited(), Rng::new(seed));
    (0..STEPS).for_each(|_| session.step(rng.next()));
    session
}

/// A reversal's events contain the accounts and the posted and reversed totals that the history returned, so the records
/// are equal only if the histories agree.
#[test]
fn reversals_find_the_same_totals_on_disk_as_in_memory() {
    let mut coverage = Coverage::default();
    for seed in 0..SEQUENCES {
        let (session, dir) = (generate(seed), tempfile::tempdir().expect("temp dir"));
        let open = || Running::open_with(dir.path(), EngineOptions { index_table_entries: 100, ..options() });
        let mut running = open().expect("opens");
        running.apply_to(Workload(seed), 0).expect("applied");
        let mut expected = session.bench.records.iter().peekable();
        for (stamp, proposal) in &session.bench.proposals {
            if stamp.index.0.is_multiple_of(RESTART_EVERY) {
                running.close();
                running = open().expect("opens again");
            }
            let (position, first) =
                (Position { term: stamp.term, index: stamp.index }, running.engine.applied().sequence);
            running.engine.apply(position, Payload::Commands(&proposal.to_bytes())).expect("applied");
            let stored =
                running.engine.readers().journal.read(first.plus(1), usize::MAX, usize::MAX).expect("readable");
            let of_entry = std::iter::from_fn(|| expected.next_if(|record| record.stamp.index == stamp.index));
            assert_eq!(stored, of_entry.cloned().collect::<Vec<Record>>(), "seed {seed}, entry {}", stamp.index);
        }
        assert_eq!(running.facts().digest, session.bench.digest);
        running.close();
        let runs = std::fs::read_dir(dir.path().join("index")).expect("the index has a directory");
        assert!(runs.count() > 0, "the index must have been written to disk");
        coverage.add(&session.counters);
    }
    coverage.demand(100, ["LegReversed", "LegChanged Captured", "Rejected REVERSAL_ABOVE_TRANSFER"]);
}
