//! Measures the cost of each kind of command: `cargo bench -p counterfoil-core --bench kinds`.
//!
//! The commands come from the generator of the property tests, so books are small and many commands are rejected. Each
//! command is timed separately, and the cost of reading the clock is subtracted.

use std::collections::BTreeMap;
use std::hint::black_box;
use std::time::{Duration, Instant};

use counterfoil_core::command::{CommandKey, Proposal};
use counterfoil_core::event::Effects;
use counterfoil_core::types::Stamp;
use counterfoil_core::{History, HistoryEntry, Ledger};

use counterfoil_rng::Rng;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::session::Session;
use counterfoil_testkit::swarm::Kind;

/// The number of command sequences. Half of them include production commands.
const SEQUENCES: u64 = 2_000;
/// The number of proposals per sequence, after the setup.
const STEPS: u64 = 300;

/// A history in which every id is unused.
struct EmptyHistory;

impl History for EmptyHistory {
    fn find(&self, _: &CommandKey) -> Option<HistoryEntry> {
        None
    }
    fn remember(&mut self, _: CommandKey, _: HistoryEntry) {}
}

/// Generates a sequence without duplicate commands, because duplicate detection is work of the store, which this
/// benchmark does not measure.
fn sequence(seed: u64) -> Vec<(Stamp, Proposal)> {
    let mut generator = Generator::new(seed);
    generator.swarm.weights.retain(|(kind, _)| ![Kind::Resend, Kind::ReuseId, Kind::Chain].contains(kind));
    generator.swarm.batch_max = 1;
    let mut session = Session::with(generator).unaudited();
    let mut rng = Rng::new(seed);
    (0..STEPS).for_each(|_| session.step(rng.next()));
    session.bench.proposals
}

/// Returns the median cost of reading the clock.
fn clock_overhead() -> Duration {
    let mut samples: Vec<Duration> = (0..10_001).map(|_| black_box(Instant::now()).elapsed()).collect();
    samples.sort_unstable();
    samples[samples.len() / 2]
}

fn main() {
    let clock_overhead = clock_overhead();
    let mut kinds: BTreeMap<String, Vec<Duration>> = BTreeMap::new();
    let (mut effects, mut changes) = (Effects::default(), Vec::new());
    for seed in 0..SEQUENCES {
        let mut ledger = Ledger::default();
        for (stamp, proposal) in &sequence(seed) {
            // A node computes the fingerprints while decoding, so they are not timed here.
            let fingerprints = proposal.fingerprints();
            let begin = Instant::now();
            effects.clear();
            ledger.apply_fingerprinted(*stamp, proposal, &fingerprints, &mut EmptyHistory, &mut effects);
            let spent = begin.elapsed().saturating_sub(clock_overhead);
            changes.clear();
            ledger.take_changes(&mut changes, usize::MAX);
            if let [command] = &proposal.commands[..] {
                let body = format!("{:?}", command.body);
                let kind = body.split('(').next().unwrap_or_default().to_owned();
                kinds.entry(kind).or_default().push(spent);
            }
        }
    }
    println!("| command | count | p50 | p99 |\n| --- | --- | --- | --- |");
    for (kind, mut times) in kinds {
        times.sort_unstable();
        let below = |share: usize| times[(times.len() * share / 100).min(times.len() - 1)].as_nanos();
        println!("| {kind} | {} | {} ns | {} ns |", times.len(), below(50), below(99));
    }
}
