//! Model-based tests of power failures and process crashes at any disk operation.

use std::collections::{BTreeMap, VecDeque};

use super::*;

/// Runs the log on a disk that fails after `operations` operations, then simulates a power failure or a process crash,
/// and repeats. Returns whether the run performed more than `operations` disk operations in total.
fn power_cut_run(seed: u64, operations: u64) -> bool {
    let sim = SimDisk::default();
    let mut random = Rng::new(seed);
    let open = || Running::try_open(Path::new("/log"), LogOptions { disk: sim.disk(), ..options() });
    let mut model = Model::default();
    let mut finished = false;
    for life in 0..3 {
        if life < 2 {
            sim.fail_after(operations, std::io::ErrorKind::Other);
        }
        match open() {
            Ok(running) => {
                model.check(&running);
                finished = model.drive(&running, &mut random);
                let _ = running.stop();
            }
            Err(error) => assert!(life < 2 && matches!(error, StoreError::Io { .. }), "{error} in life {life}"),
        }
        if random.below(3) == 0 { sim.process_ends() } else { sim.power_cut(&mut random) }
    }
    assert!(finished, "the last run has no injected fault and must finish");
    sim.operations() > operations
}

/// The model: the log must hold everything acknowledged, and may hold a prefix of the later operations.
#[derive(Debug, Default)]
struct Model {
    acknowledged: Picture,
    /// The expected content after each unacknowledged record, and whether that record completes its operation.
    possible: VecDeque<(Picture, bool)>,
    term: u64,
}

#[derive(Debug, Clone, Default, PartialEq)]
struct Picture {
    terms: BTreeMap<u64, u64>,
    purged: Option<Position>,
    vote: u64,
}

impl Picture {
    fn of(running: &Running) -> Self {
        let vote = running.log.vote().map_or(0, |vote| u64::from_le_bytes(vote[..].try_into().expect("8 bytes")));
        let all = running.all();
        for found in &all {
            assert_eq!(*found, entry(found.position.term.0, found.position.index.0));
        }
        let terms = all.iter().map(|entry| (entry.position.index.0, entry.position.term.0)).collect();
        Self { terms, purged: running.log.bounds().purged, vote }
    }

    fn next(&self) -> u64 {
        let purged = self.purged.map_or(0, |purged| purged.index.0 + 1);
        self.terms.last_key_value().map_or(purged, |(index, _)| index + 1)
    }
}

impl Model {
    fn check(&mut self, running: &Running) {
        let found = Picture::of(running);
        let legal = found == self.acknowledged || self.possible.iter().any(|(possible, _)| *possible == found);
        assert!(legal, "found {found:?}\nacknowledged {:?}\npossible {:?}", self.acknowledged, self.possible);
        self.acknowledged = found;
        self.possible.clear();
    }

    /// Submits random operations, several at a time so that groups form. Returns false as soon as one fails.
    fn drive(&mut self, running: &Running, random: &mut Rng) -> bool {
        for _ in 0..30 {
            let mut picture = self.acknowledged.clone();
            let mut waiting = Vec::new();
            for _ in 0..=random.below(4) {
                let (done, completion) = ticket();
                self.submit_op(&running.log, &mut picture, random, done);
                waiting.push(completion);
            }
            for completion in waiting {
                if completion.recv().expect("every callback runs").is_err() {
                    return false;
                }
                self.acknowledge();
            }
        }
        true
    }

    fn acknowledge(&mut self) {
        while let Some((picture, ends)) = self.possible.pop_front() {
            self.acknowledged = picture;
            if ends {
                return;
            }
        }
    }

    fn submit_op(&mut self, log: &Log, picture: &mut Picture, random: &mut Rng, done: Done) {
        let next = picture.next();
        match random.below(10) {
            0 => {
                picture.vote = random.next();
                log.save_vote(Bytes::copy_from_slice(&picture.vote.to_le_bytes()), done);
            }
            1 if !picture.terms.is_empty() => {
                let keep = next - 1 - random.below(picture.terms.len() as u64 + 1).min(next - 1);
                let last = picture.terms.get(&keep).map(|&term| at(term, keep)).or(picture.purged);
                picture.terms.retain(|&index, _| last.is_some_and(|last| index <= last.index.0));
                self.term += 1;
                log.truncate_after(last, done);
            }
            2 | 3 if picture.terms.len() > 4 => {
                let index = next - 1 - random.below(4);
                let position = at(picture.terms[&index], index);
                picture.terms.retain(|&other, _| other > index);
                picture.purged = Some(position);
                log.purge_to(position, done);
            }
            _ => {
                let count = 1 + random.below(8);
                for index in next..next + count {
                    picture.terms.insert(index, self.term);
                    // Until an append is acknowledged, any prefix of it may survive.
                    if index + 1 < next + count {
                        self.possible.push_back((picture.clone(), false));
                    }
                }
                log.append(entries(self.term, next..next + count), done);
            }
        }
        self.possible.push_back((picture.clone(), true));
    }
}

#[test]
fn nothing_acknowledged_is_lost_in_a_power_failure() {
    let mut completed = 0;
    for seed in 0..counterfoil_testkit::scale::scaled(600) {
        let mut random = Rng::new(seed ^ 0xfeed);
        completed += u64::from(!power_cut_run(seed, random.below(120)));
    }
    assert!(completed < 100, "the fault must trigger in most runs");
}
