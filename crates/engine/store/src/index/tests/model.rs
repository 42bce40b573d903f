//! Compares the index with a list of all entries, while keys are reused, horizons move, runs are merged, and the index
//! is reopened, salvaged or replaced. `INDEX_SEEDS` sets the number of seeds.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::*;
use crate::archive::Archive;
use crate::archive::testing::add_index_volume;
use crate::backup::testing::MemoryVault;
use crate::engine::EngineOptions;
use crate::index::key::KeyBytes;
use crate::testing::SimDisk;
use counterfoil_core::archive::Horizons;
use counterfoil_rng::Rng;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::session::Session;
use counterfoil_testkit::swarm::{AccountingKind, Kind};

const SEEDS: u64 = 8;
const RECORDS: usize = 900;
const INDEX: &str = "/index";
const SCRATCH: &str = "/scratch";

/// Returns the records of a random session, in which a third of the commands have the key of an earlier command.
fn generate(seed: u64, random: &mut Rng) -> Vec<Record> {
    let mut generator = Generator::new(seed);
    if seed.is_multiple_of(2) {
        generator.swarm.add_accounting();
        let settlements = [Kind::Transfer, Kind::Reverse, Kind::Accounting(AccountingKind::Refund)];
        generator.swarm.weights.extend(settlements.map(|kind| (kind, 30)));
    }
    let mut session = Session::with(generator).unaudited();
    while session.bench.records.len() < RECORDS {
        session.step(random.next());
    }
    let (mut records, mut keys) = (session.bench.records[..RECORDS].to_vec(), Vec::new());
    for origin in records.iter_mut().filter_map(|record| record.origin.as_mut()) {
        if !keys.is_empty() && random.chance(33) {
            let recent = keys.len().saturating_sub(if random.chance(50) { 5 } else { RECORDS });
            origin.key = *random.pick(&keys[recent..]);
        } else if !seed.is_multiple_of(3) {
            origin.key.id = CommandId(random.nonzero_u128());
        }
        keys.push(origin.key);
    }
    records
}

struct World {
    random: Rng,
    sim: SimDisk,
    options: EngineOptions,
    writer: IndexWriter,
    files: IndexFiles,
    unwritten: Vec<Arc<Memtable>>,
    /// The runs of the stored state.
    stored: Runs,
    horizons: Horizons,
    /// The model: all records, and the entries that they imply.
    records: Vec<Record>,
    uses: BTreeMap<CommandKey, Vec<HistoryEntry>>,
    histories: BTreeMap<KeyBytes, (HistoryKey, Vec<Sequence>)>,
    coverage: BTreeSet<&'static str>,
}

impl World {
    fn new(mut random: Rng) -> Self {
        let sim = SimDisk::default();
        [INDEX, SCRATCH].into_iter().for_each(|name| sim.disk().create_dir(Path::new(name)).expect("created"));
        let options = EngineOptions {
            disk: sim.disk(),
            archive: Archive::new(Arc::new(MemoryVault::default()), 1 << 20),
            index_table_entries: random.between(10, 40) as usize,
            index_run_bytes_max: *random.pick(&[6_000, 20_000, 1 << 30]),
            filter_cache_bytes: *random.pick(&[0, 15_000, 1 << 20]),
            ..EngineOptions::default()
        };
        let writer = IndexWriter::open(Vec::new(), Sequence(0), &options);
        Self {
            files: IndexFiles::new(&options.disk, Path::new(INDEX), &writer),
            stored: writer.runs(),
            random,
            sim,
            options,
            writer,
            unwritten: Vec::new(),
            horizons: Horizons::default(),
            records: Vec::new(),
            uses: BTreeMap::new(),
            histories: BTreeMap::new(),
            coverage: BTreeSet::new(),
        }
    }

    fn add(&mut self, record: Record) {
        if let Some(origin) = record.origin {
            let used = HistoryEntry { fingerprint: origin.fingerprint, sequence: record.sequence };
            self.uses.entry(origin.key).or_default().push(used);
        }
        for_each_history(record.view(), |key, event| {
            self.histories.entry(key.into()).or_insert((key, Vec::new())).1.push(event);
        });
        self.unwritten.extend(self.writer.note_record(record.view()));
        self.records.push(record);
    }

    fn last(&self) -> Sequence {
        self.records.last().map_or(Sequence(0), |record| record.view().last_sequence())
    }

    fn step(&mut self) {
        match self.random.below(200) {
            0..=59 => self.write_tables(),
            60..=129 => _ = self.files.merge_step(self.random.between(1, 400) as usize).expect("merged"),
            130..=139 => self.stored = self.writer.runs(),
            140..=143 => self.add_volume(),
            144..=147 => self.advance_horizons(),
            148 if self.random.chance(60) => self.reopen(),
            149 if self.random.chance(30) => self.replace(),
            150..=165 => self.check(),
            _ => {}
        }
    }

    fn write_tables(&mut self) {
        self.unwritten.drain(..).for_each(|table| self.files.write_table(&table).expect("written"));
    }

    fn add_volume(&mut self) {
        let (disk, archive) = (&self.options.disk, &self.options.archive);
        let after = archive.volumes().last().map_or(Sequence(0), |volume| volume.last);
        let mut builder = RunBuilder::new(disk, Path::new(SCRATCH), after);
        builder.table_entries = self.random.between(20, 200) as usize;
        let records = self.records.iter().filter(|record| record.sequence > after);
        if records.map(|record| builder.add(record.view()).expect("added")).count() > 0 {
            let (run, kinds) = builder.finish().expect("built");
            run.verify().expect("intact");
            add_index_volume(archive, disk, &run, kinds);
            disk.remove_file(run.path()).expect("removed");
            assert!(self.sim.files(Path::new(SCRATCH)).is_empty());
        }
    }

    fn advance_horizons(&mut self) {
        let volumes = self.options.archive.volumes();
        let end = |back: u64| volumes.iter().nth_back(back as usize).map_or(Sequence(0), |volume| volume.last);
        let records = self.horizons.records.max(end(self.random.below(3)));
        let keys = if self.random.chance(50) { end(self.random.below(12)) } else { Sequence(0) };
        self.horizons = Horizons { records, keys: self.horizons.keys.max(keys).min(records) };
        self.writer.reader().set_horizons(self.horizons);
    }

    /// Cuts the power, perhaps loses a file, and recovers as a node does whose journal starts at the archive horizon.
    fn reopen(&mut self) {
        let names: Vec<RunName> = self.stored.iter().map(|run| run.name()).collect();
        let (disk, directory) = (self.sim.disk(), Path::new(INDEX));
        let Horizons { records, keys } = self.horizons;
        self.sim.power_cut(&mut self.random);
        self.clear_scratch();
        let mut runs = if self.random.chance(50) {
            self.coverage.insert("reopened");
            let runs = open_runs(&disk, directory, &names, keys).expect("the stored runs must exist");
            if runs.last().is_some_and(|run| run.name().last < keys) { Vec::new() } else { runs }
        } else {
            let files = self.sim.files(directory);
            if !files.is_empty() && self.random.chance(50) {
                self.sim.put(self.random.pick::<std::path::PathBuf>(&files), b"corrupt");
            }
            self.coverage.insert("salvaged");
            salvage(&disk, directory, keys, self.last()).expect("readable")
        };
        let after = runs.last().map_or(keys, |run| run.name().last);
        runs.extend(fetch_key_runs(&disk, directory, &self.options.archive, after, records).expect("fetched"));
        self.writer = IndexWriter::open(runs, keys, &self.options);
        self.files = IndexFiles::new(&disk, directory, &self.writer);
        self.writer.reader().set_horizons(self.horizons);
        self.unwritten.clear();
        self.stored = self.writer.runs();
        self.index_remaining();
    }

    /// Replaces the index with key runs, as a node does that receives a snapshot. A merge may be in progress.
    fn replace(&mut self) {
        let (disk, scratch) = (self.sim.disk(), Path::new(SCRATCH));
        let Horizons { records, keys } = self.horizons;
        let sources = self.writer.reader().key_sources(keys, records);
        let runs = match write_key_run(&disk, scratch, &sources, keys.plus(1), records) {
            Ok(run) if run.bytes() <= self.options.index_run_bytes_max => vec![run],
            _ => {
                self.clear_scratch();
                fetch_key_runs(&disk, scratch, &self.options.archive, keys, records).expect("fetched")
            }
        };
        self.writer.replace_runs(&disk, Path::new(INDEX), runs, keys).expect("replaced");
        disk.sync_dir(scratch).expect("synced");
        self.coverage.insert("replaced");
        self.index_remaining();
    }

    fn clear_scratch(&self) {
        self.sim.files(Path::new(SCRATCH)).iter().for_each(|file| self.sim.disk().remove_file(file).expect("removed"));
    }

    fn index_remaining(&mut self) {
        let after = self.writer.last();
        let records = self.records.iter().filter(|record| record.sequence > after);
        self.unwritten.extend(records.filter_map(|record| self.writer.note_record(record.view())));
    }

    fn any_sequence(&mut self) -> Sequence {
        let boundaries: Vec<u64> = self.writer.runs().iter().map(|run| run.name().first.0).collect();
        Sequence(match self.random.below(8) {
            0 => 0,
            1 => u64::MAX,
            2 | 3 if !boundaries.is_empty() => *self.random.pick(&boundaries) - self.random.below(2),
            _ => self.random.below(self.last().0 + 2),
        })
    }

    fn check(&mut self) {
        for _ in 0..4 {
            let nth = self.random.next() as usize;
            if let Some(key) = self.uses.keys().nth(nth % self.uses.len().max(1)).copied() {
                self.check_key(key);
            }
            // Pick a history by one of its events, so that long histories are picked often.
            let (record, mut keys) = (self.random.pick(&self.records), Vec::new());
            for_each_history(record.view(), |key, _| keys.push(key));
            keys.into_iter().take(3).for_each(|key| self.check_history(key));
        }
    }

    fn check_key(&mut self, key: CommandKey) {
        let (reader, until) = (self.writer.reader(), self.any_sequence());
        let newest = self.uses[&key].last().copied();
        let found = reader.find(&key).expect("readable");
        let is_forgotten = newest.is_some_and(|used| used.sequence <= self.horizons.keys);
        assert!(found == newest || is_forgotten && found.is_none(), "{key:?}: {found:?} instead of {newest:?}");
        assert_eq!(self.writer.index_guard().find(&key), found);
        let expected = self.uses[&key].iter().rfind(|used| used.sequence <= until).copied();
        assert_eq!(reader.find_until(&key, until).expect("readable"), expected, "{key:?} until {until}");
        self.coverage.extend(found.is_none().then_some("forgotten key"));
        self.coverage.extend((expected.is_some() && expected != newest).then_some("earlier use"));
    }

    fn check_history(&mut self, key: HistoryKey) {
        let (one, other, limit) = (self.any_sequence(), self.any_sequence(), *self.random.pick(&[0, 1, 3, usize::MAX]));
        let (from, until) = if self.random.chance(90) { (one.min(other), one.max(other)) } else { (one, other) };
        let all = &self.histories[&key.into()].1;
        let events: Vec<Sequence> = all.iter().copied().filter(|event| (from..=until).contains(event)).collect();
        let scan = |direction| self.writer.reader().scan_between(key, from, until, direction, limit).expect("readable");
        let context = format!("{key:?} from {from} until {until}, limit {limit}");
        assert_eq!(scan(Direction::Forward), Vec::from_iter(events.iter().copied().take(limit)), "{context}");
        assert_eq!(scan(Direction::Backward), Vec::from_iter(events.iter().copied().rev().take(limit)), "{context}");

        let first_local = self.writer.shared.read().first_of(key);
        let is_mixed = events.iter().any(|event| *event < first_local) && events.last() >= Some(&first_local);
        self.coverage.extend(is_mixed.then_some("archived and local events"));
        let horizon = if key.is_in_key_runs() { self.horizons.keys } else { self.horizons.records };
        let expected = events.last().copied().filter(|event| *event > horizon);
        let is_in_key_run =
            expected.is_some_and(|event| event < self.writer.shared.read().first_of(HistoryKey::AuditTrail));
        self.coverage.extend(is_in_key_run.then_some("history in a key run"));
        let mut guard = self.writer.index_guard();
        assert_eq!(guard.last_between(key, from.max(horizon.plus(1)), until), expected, "{context}");
        let next = guard.first_from(key, from.max(horizon.plus(1)), limit).into_iter().filter(|event| *event <= until);
        assert!(next.eq(events.iter().copied().filter(|event| *event > horizon).take(limit)), "{context}");
        guard.check().expect("everything after the horizons must be local");
    }

    /// Completes all merges, and checks the runs and their files.
    fn settle(&mut self) {
        self.write_tables();
        self.stored = Runs::default();
        while self.files.merge_step(usize::MAX).expect("merged") {}
        let runs = self.writer.runs();
        let paths: Vec<_> = runs.iter().map(|run| run.path().to_owned()).collect();
        assert_eq!(self.sim.files(Path::new(INDEX)), paths);
        let events = || self.histories.values().flat_map(|(key, events)| events.iter().map(move |event| (key, *event)));
        for run in runs.iter() {
            let name = run.name();
            run.verify().expect("intact");
            assert!(name.last > self.horizons.keys, "{name:?} must be dropped");
            assert_eq!(name.is_key_run(), name.last <= self.horizons.records, "{name:?}");
            assert!(name.level == 0 || name.is_key_run() || run.bytes() <= self.options.index_run_bytes_max);
            for after in [name.first.0 - 1, name.first.0.midpoint(name.last.0)] {
                let range = Sequence(after + 1)..=name.last;
                let commands = self.uses.values().flatten().filter(|used| range.contains(&used.sequence)).count();
                let kept = events().filter(|(key, _)| !name.is_key_run() || key.is_in_key_runs());
                let entries = commands + kept.filter(|(_, event)| range.contains(event)).count();
                assert_eq!(run.count_after(Sequence(after)).expect("readable"), (entries as u64, commands as u64));
            }
        }
        assert!(self.writer.reader().filter_cache_bytes() <= self.options.filter_cache_bytes);
    }
}

#[test]
fn the_index_agrees_with_the_model() {
    let seeds = std::env::var("INDEX_SEEDS").map_or(SEEDS, |seeds| seeds.parse().expect("a number"));
    let mut coverage = BTreeSet::new();
    for seed in 0..seeds {
        println!("seed {seed}");
        let mut random = Rng::new(seed);
        let (records, mut world) = (generate(seed, &mut random), World::new(random));
        for record in records {
            world.add(record);
            world.step();
        }
        world.settle();
        world.uses.clone().into_keys().for_each(|key| world.check_key(key));
        world.histories.clone().into_values().for_each(|(key, _)| world.check_history(key));
        coverage.append(&mut world.coverage);
    }
    assert_eq!(coverage.len(), 7, "some cases never occurred: {coverage:?}");
}
