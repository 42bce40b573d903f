//! What a command of each kind costs: `cargo bench -p counterfoil-core --bench kinds`.
//!
//! The commands are those of the property tests, made to collide: on small books, and with many refusals. Each is timed by
//! itself, less what looking at the clock takes.

use std::collections::BTreeMap;
use std::hint::black_box;
use std::time::{Duration, Instant};

use counterfoil_core::command::{CommandKey, Proposal};
use counterfoil_core::event::Effects;
use counterfoil_core::types::Stamp;
use counterfoil_core::{History, Ledger, Used};

use counterfoil_rng::Rng;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::session::Session;
use counterfoil_testkit::swarm::Kind;

/// Sequences, of which half have production.
const SEQUENCES: u64 = 2_000;
/// Proposals of each, behind those that set the scene.
const STEPS: u64 = 300;

/// Ids that were never used.
struct Fresh;

impl History for Fresh {
    fn find(&self, _: &CommandKey) -> Option<Used> {
        None
    }
    fn remember(&mut self, _: CommandKey, _: Used) {}
}

/// A sequence without commands that are sent again: finding those is the store's work.
fn sequence(seed: u64) -> Vec<(Stamp, Proposal)> {
    let mut generator = Generator::new(seed);
    generator.swarm.weights.retain(|(kind, _)| ![Kind::Resend, Kind::ReuseId, Kind::Chain].contains(kind));
    generator.swarm.batch_max = 1;
    let mut session = Session::with(generator).unaudited();
    let mut rng = Rng::new(seed);
    (0..STEPS).for_each(|_| session.step(rng.next()));
    session.bench.proposals
}

/// What a look at the clock takes, in the middle of many.
fn look() -> Duration {
    let mut looks: Vec<Duration> = (0..10_001).map(|_| black_box(Instant::now()).elapsed()).collect();
    looks.sort_unstable();
    looks[looks.len() / 2]
}

fn main() {
    let look = look();
    let mut kinds: BTreeMap<String, Vec<Duration>> = BTreeMap::new();
    let (mut effects, mut changes) = (Effects::default(), Vec::new());
    for seed in 0..SEQUENCES {
        let mut ledger = Ledger::default();
        for (stamp, proposal) in &sequence(seed) {
            // A node has them from decoding.
            let fingerprints = proposal.fingerprints();
            let begin = Instant::now();
            effects.clear();
            ledger.apply_fingerprinted(*stamp, proposal, &fingerprints, &mut Fresh, &mut effects);
            let spent = begin.elapsed().saturating_sub(look);
            changes.clear();
            ledger.take_changes(&mut changes, usize::MAX);
            if let [command] = &proposal.commands[..] {
                let body = format!("{:?}", command.body);
                let kind = body.split('(').next().unwrap_or_default().to_owned();
                kinds.entry(kind).or_default().push(spent);
            }
        }
    }
    println!("| command | times | half of them below | 99 of 100 below |\n| --- | --- | --- | --- |");
    for (kind, mut times) in kinds {
        times.sort_unstable();
        let below = |share: usize| times[(times.len() * share / 100).min(times.len() - 1)].as_nanos();
        println!("| {kind} | {} | {} ns | {} ns |", times.len(), below(50), below(99));
    }
}
