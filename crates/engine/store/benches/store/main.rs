//! Benchmarks of the store's components: `cargo bench --bench store`.
//!
//! The benchmarks run on the disk that holds the temporary directory, with the same fsyncs as in production. A node
//! splits journal and index work across two threads; here one thread does both halves, so each timing is the total
//! cost.

mod parts;

use std::cell::LazyCell;
use std::hint::black_box;
use std::sync::mpsc;
use std::time::{Duration, Instant};

use counterfoil_core::command::{CommandKey, Scope};
use counterfoil_core::types::{AccountId, CommandId};
use counterfoil_store::engine::{Engine, EngineOptions};
use criterion::{Criterion, Throughput, criterion_group, criterion_main};

use counterfoil_testkit::flow::PER_PROPOSAL;
use parts::{Index, Journaling, Node, RunningLog, transfers};

/// The number of proposals generated in advance. A benchmark that needs more starts over in a new directory.
const AHEAD: usize = 3_000;

/// Realistic log entry sizes: 1 transfer, 100 transfers, and the maximum for one proposal.
const ENTRIES: [(&str, usize); 3] = [("1 transfer", 140), ("100 transfers", 11_000), ("800 transfers", 88_000)];

/// The number of appends in flight in the pipelined case.
const IN_FLIGHT: u64 = 16;

/// Measures log appends, from the call until the entry is durable.
fn log(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("log");
    group.throughput(Throughput::Elements(1));
    for (name, bytes) in ENTRIES {
        for in_flight in [1, IN_FLIGHT] {
            group.bench_function(format!("append {name}, {in_flight} in flight"), |bencher| {
                bencher.iter_custom(|entries| {
                    let mut log = RunningLog::new(bytes);
                    let (done, synced) = mpsc::channel();
                    let begin = Instant::now();
                    for number in 0..entries {
                        log.append(done.clone());
                        if number >= in_flight - 1 {
                            synced.recv().expect("the log thread runs").expect("synced");
                        }
                    }
                    for _ in 0..entries.min(in_flight - 1) {
                        synced.recv().expect("the log thread runs").expect("synced");
                    }
                    begin.elapsed()
                });
            });
        }
    }
}

/// Times `work` for each proposal in order, on a fixture from `new`. Creates a new fixture when the proposals run out.
fn rounds<T>(commands: u64, new: impl Fn() -> T, mut work: impl FnMut(&mut T, usize)) -> Duration {
    let mut left = commands.div_ceil(PER_PROPOSAL as u64) as usize;
    let rounded = left * PER_PROPOSAL;
    let mut spent = Duration::ZERO;
    while left > 0 {
        let mut made = new();
        let count = left.min(AHEAD);
        let begin = Instant::now();
        (0..count).for_each(|nth| work(&mut made, nth));
        spent += begin.elapsed();
        left -= count;
    }
    spent.mul_f64(commands as f64 / rounded as f64)
}

fn journal(criterion: &mut Criterion) {
    let (opening, transfers) = transfers(AHEAD);
    let new = || Journaling::after(&opening);
    let mut group = criterion.benchmark_group("journal");
    group.throughput(Throughput::Elements(1));
    group.bench_function("append a transfer, pack it and write it", |bencher| {
        let append = |journal: &mut Journaling, nth: usize| {
            journal.append(&transfers[nth]);
            journal.write_out();
        };
        bencher.iter_custom(|commands| rounds(commands, new, append));
    });
}

fn index(criterion: &mut Criterion) {
    let (opening, transfers) = transfers(AHEAD);
    let new = || Index::after(&opening);
    let mut group = criterion.benchmark_group("index");
    group.throughput(Throughput::Elements(1));
    group.bench_function("note a transfer", |bencher| {
        let note = |index: &mut Index, nth: usize| index.note(&transfers[nth]);
        bencher.iter_custom(|commands| rounds(commands, new, note));
    });
    group.bench_function("note a transfer, write it and merge it", |bencher| {
        let note = |index: &mut Index, nth: usize| {
            index.note(&transfers[nth]);
            index.write();
        };
        bencher.iter_custom(|commands| rounds(commands, new, note));
    });
    let mut index = new();
    for applied in &transfers {
        index.note(applied);
        index.write();
    }
    let used = (AHEAD * PER_PROPOSAL) as u128;
    for (name, first) in [("an id that was used", used / 2), ("an id above all", used * 2)] {
        let mut asked = 0;
        group.bench_function(format!("find {name}"), |bencher| {
            bencher.iter(|| {
                asked += 1;
                let id = CommandId(first + asked % (used / 4));
                let key = CommandKey { scope: Scope::Transfer, account: AccountId(0), id };
                black_box(index.find(&key))
            });
        });
    }
}

/// Measures the apply thread's work per proposal, with the persister running on its own thread.
fn engine(criterion: &mut Criterion) {
    let (opening, transfers) = transfers(AHEAD);
    let mut group = criterion.benchmark_group("engine");
    group.throughput(Throughput::Elements(1));
    group.bench_function("apply a transfer", |bencher| {
        let apply = |node: &mut Node, nth: usize| node.apply(&transfers[nth]);
        bencher.iter_custom(|commands| rounds(commands, || Node::after(&opening), apply));
    });
    let directory = LazyCell::new(|| Node::after(opening.iter().chain(&transfers)).close());
    group.bench_function(format!("open after {} transfers", AHEAD * PER_PROPOSAL), |bencher| {
        bencher.iter_custom(|times| {
            let mut spent = Duration::ZERO;
            for _ in 0..times {
                let begin = Instant::now();
                let opened = Engine::open(directory.path(), EngineOptions::default()).expect("opens");
                spent += begin.elapsed();
                drop(opened);
            }
            spent
        });
    });
}

criterion_group! {
    name = benches;
    config = Criterion::default().sample_size(10).warm_up_time(Duration::from_secs(1));
    targets = log, journal, index, engine
}
criterion_main!(benches);
