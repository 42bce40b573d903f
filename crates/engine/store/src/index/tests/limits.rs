//! Tests of the index's bounds on run size, disk use, open files and archive reads.

use std::ops::RangeInclusive;
use std::path::Path;

use super::*;
use crate::StoreError;
use crate::archive::Archive;
use crate::archive::testing::add_index_volume;
use crate::backup::testing::MemoryVault;
use crate::engine::EngineOptions;
use crate::index::run_file::OPEN_RUNS_MAX;
use crate::testing::SimDisk;
use counterfoil_core::archive::Horizons;
use counterfoil_core::types::OrderId;
use counterfoil_rng::Rng;

const INDEX: &str = "/index";

/// Returns a UUIDv4.
fn random_id(number: u64) -> u128 {
    Rng::new(number).nonzero_u128() & !(0xf << 76 | 0x3 << 62) | 0x4 << 76 | 0x2 << 62
}

/// Returns a UUIDv7, with five ids per millisecond.
fn time_ordered_id(number: u64) -> u128 {
    u128::from(1_800_000_000_000 + number / 5) << 80 | random_id(number) & ((1 << 76) - 1) | 0x7 << 76
}

fn with_id(number: u64, id: fn(u64) -> u128) -> Record {
    let mut record = record(number);
    let origin = record.origin.as_mut().expect("the record has a command");
    (origin.key.id, origin.fingerprint) = (CommandId(id(number)), Rng::new(!number).next());
    record
}

/// An index on a simulated disk, with memtables of 20 records.
struct Index {
    sim: SimDisk,
    archive: Archive,
    writer: IndexWriter,
    files: IndexFiles,
}

impl Index {
    fn new(index_run_bytes_max: u64) -> Self {
        let (sim, archive) = (SimDisk::default(), Archive::new(Arc::new(MemoryVault::default()), 0));
        sim.disk().create_dir(Path::new(INDEX)).expect("created");
        let options = EngineOptions { index_table_entries: 60, index_run_bytes_max, ..EngineOptions::default() };
        let writer = IndexWriter::open(Vec::new(), Sequence(0), &EngineOptions { archive: archive.clone(), ..options });
        Self { files: IndexFiles::new(&sim.disk(), Path::new(INDEX), &writer), sim, archive, writer }
    }

    fn add(&mut self, numbers: RangeInclusive<u64>) {
        numbers.for_each(|number| add(&mut self.writer, &mut self.files, &with_id(number, random_id)));
    }

    fn set_horizons(&mut self, records: u64, keys: u64) {
        self.writer.reader().set_horizons(Horizons { records: Sequence(records), keys: Sequence(keys) });
        while self.files.merge_step(usize::MAX).expect("merged") {}
    }

    fn add_volume(&self, numbers: RangeInclusive<u64>) {
        let (disk, directory) = (SimDisk::default().disk(), Path::new(INDEX));
        disk.create_dir(directory).expect("created");
        let mut builder = RunBuilder::new(&disk, directory, Sequence(numbers.start() - 1));
        numbers.for_each(|number| builder.add(with_id(number, random_id).view()).expect("added"));
        let (run, kinds) = builder.finish().expect("built");
        add_index_volume(&self.archive, &disk, &run, kinds);
    }

    fn disk_bytes(&self) -> usize {
        self.sim.files(Path::new(INDEX)).iter().filter_map(|file| self.sim.content(file)).map(|it| it.len()).sum()
    }
}

#[test]
fn merged_runs_are_close_to_the_size_limit_and_never_above_it() {
    const BYTES_MAX: u64 = 30_000;
    for is_archived in [false, true] {
        let mut index = Index::new(BYTES_MAX);
        for hundred in 0..60 {
            index.add(hundred * 100 + 1..=hundred * 100 + 100);
            index.set_horizons(if is_archived { hundred * 100 } else { 0 }, 0);
            assert!(index.writer.runs().iter().all(|run| run.bytes() <= BYTES_MAX));
        }
        let sizes: Vec<u64> = index.writer.runs().iter().map(|run| run.bytes()).collect();
        let (complete, total) = (sizes.iter().take_while(|bytes| **bytes > BYTES_MAX / 2), index.disk_bytes() as u64);
        assert!(total - complete.sum::<u64>() < 2 * BYTES_MAX && total > 6 * BYTES_MAX, "{sizes:?}");
        assert!(sizes.len() as u64 <= total * 4 / 3 / BYTES_MAX + 12, "{sizes:?}");
        assert!(!index.files.is_behind());
    }
}

#[test]
fn disk_use_is_flat_with_a_key_window() {
    let (mut index, mut peaks) = (Index::new(1 << 30), [0; 3]);
    for hundred in 0..120_u64 {
        index.add(hundred * 100 + 1..=hundred * 100 + 100);
        index.set_horizons((hundred * 100).saturating_sub(290), (hundred * 100).saturating_sub(1_490));
        let peak = &mut peaks[hundred as usize / 40];
        *peak = index.disk_bytes().max(*peak);
    }
    // The window and the recent part have 1,590 records of about 45 bytes.
    assert!(peaks.iter().all(|peak| *peak < 120_000), "{peaks:?}");
    index.set_horizons(12_000, 12_000);
    assert_eq!((index.disk_bytes(), index.writer.last()), (0, Sequence(12_000)));
}

#[test]
fn a_key_run_has_the_documented_bytes_per_key() {
    const KEYS: u64 = 30_000;
    let measure = |id: fn(u64) -> u128| {
        let (disk, directory) = (SimDisk::default().disk(), Path::new(INDEX));
        disk.create_dir(directory).expect("created");
        let mut builder = RunBuilder::new(&disk, directory, Sequence(0));
        for number in 1..=KEYS {
            let mut record = with_id(number, id);
            record.postings.iter_mut().for_each(|posting| posting.number = number);
            builder.add(record.view()).expect("added");
        }
        let source = Arc::new(builder.finish().expect("built").0);
        let run = write_key_run(&disk, directory, &[source], Sequence(1), Sequence(KEYS)).expect("written");
        assert_eq!(run.entry_count(), KEYS);
        run.bytes() as f64 / KEYS as f64
    };
    let measured = [random_id, time_ordered_id, u128::from].map(measure);
    println!("bytes per key for UUIDv4, UUIDv7 and a counter: {measured:.1?}");
    assert_eq!(measured.map(|bytes| bytes.ceil() as u64), [43, 39, 30]);
}

#[test]
fn only_the_newest_runs_keep_their_files_open() {
    let mut index = Index::new(1);
    let count = (OPEN_RUNS_MAX as u64 + 10) * 20;
    index.add(1..=count);
    assert!(!index.files.is_behind(), "final runs are not lag");
    let reader = index.writer.reader();
    let find = |number| reader.find(&with_id(number, random_id).origin.expect("a command").key);
    assert!([1, 201].into_iter().all(|number| find(number).expect("readable").is_some()));
    // An open file stays readable after it is deleted.
    index.sim.files(Path::new(INDEX)).iter().for_each(|file| index.sim.disk().remove_file(file).expect("removed"));
    assert!(find(201).is_ok() && find(200).is_err());
}

#[test]
fn a_scan_reads_only_the_volumes_that_can_have_its_events() {
    let mut index = Index::new(1 << 30);
    index.add(1..=150);
    (0..5).for_each(|nth| index.add_volume(nth * 30 + 1..=nth * 30 + 30));
    index.set_horizons(120, 0);
    let requests = |key, from, until, limit| {
        let (before, reader) = (index.archive.counters().requests, index.writer.reader());
        reader.scan_between(key, Sequence(from), Sequence(until), Direction::Backward, limit).expect("readable");
        index.archive.counters().requests - before
    };
    let postings = HistoryKey::PostingMarks(AccountId(9), ASSET);
    let of_one_volume = requests(postings, 31, 60, 99);
    assert!(of_one_volume > 0 && requests(postings, 30, 61, 99) > of_one_volume);
    assert_eq!(requests(postings, 121, 150, 99) + requests(postings, 1, 150, 30), 0);
    assert_eq!(requests(HistoryKey::OrdersOf(AccountId(9)), 1, 150, 99), 0, "no volume has orders");
    assert_eq!(HistoryKey::ChangesOf(OrderId(121)).earliest(), Sequence(121));

    index.archive.set_volumes(&[]);
    let error = index.writer.reader().scan(postings, Sequence(0), Direction::Forward, 1).expect_err("not local");
    assert!(matches!(error, StoreError::Archive { .. }), "{error}");
    let mut guard = index.writer.index_guard();
    assert_eq!(guard.last_between(postings, Sequence(1), Sequence(120)), None);
    assert!(guard.check().is_err(), "the apply thread must not mistake archived entries for absent ones");
}

#[test]
fn only_a_lost_key_run_is_fetched_again() {
    let index = Index::new(1 << 30);
    (0..4).for_each(|nth| index.add_volume(nth * 30 + 1..=nth * 30 + 30));
    let (disk, directory) = (index.sim.disk(), Path::new(INDEX));
    let fetch = |after| fetch_key_runs(&disk, directory, &index.archive, Sequence(after), Sequence(120));
    let runs = fetch(0).expect("fetched");
    let of_all_volumes = index.archive.counters().requests;
    index.sim.put(runs[1].path(), b"corrupt");
    assert_eq!(salvage(&disk, directory, Sequence(0), Sequence(120)).expect("readable").len(), 1);
    let names = |runs: &[Run]| runs.iter().map(Run::name).collect::<Vec<_>>();
    assert_eq!(names(&fetch(30).expect("fetched")), names(&runs[1..]));
    assert!(index.archive.counters().requests - of_all_volumes <= of_all_volumes / 3);
}

#[test]
fn salvage_follows_the_chain_that_reaches_furthest() {
    let mut index = Index::new(1 << 30);
    index.add(1..=60);
    (0..4).for_each(|nth| index.add_volume(nth * 25 + 1..=nth * 25 + 25));
    let (disk, directory, keys) = (index.sim.disk(), Path::new(INDEX), Sequence(45));
    let fetched = fetch_key_runs(&disk, directory, &index.archive, keys, Sequence(100)).expect("fetched");
    let salvaged = salvage(&disk, directory, keys, Sequence(100)).expect("readable");
    assert!(salvaged.iter().map(Run::name).eq(fetched.iter().map(Run::name)));
    let names: Vec<RunName> = salvaged.iter().map(Run::name).collect();
    assert!(open_runs(&disk, directory, &names, Sequence(44)).is_err(), "the key of event 45 is missing");
    assert!(open_runs(&disk, directory, &names, Sequence(50)).is_ok());
}
