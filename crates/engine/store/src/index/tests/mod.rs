//! Tests of the index as a whole.

mod limits;
mod model;

use std::sync::Arc;

use super::*;
use crate::Disk;
use crate::options::EngineOptions;
use counterfoil_core::command::CommandKey;
use counterfoil_core::command::{Scope, Transfer, TransferMode};
use counterfoil_core::event::{Event, EventBody, Origin, Posting, Record, Transferred};
use counterfoil_core::types::Sequence;
use counterfoil_core::types::{AccountId, Amount, AssetId, CommandId, LogIndex, PrincipalId, Stamp, Term, Timestamp};
use counterfoil_core::{History as _, HistoryEntry};

const ASSET: AssetId = AssetId(1);

fn key(number: u64) -> CommandKey {
    CommandKey { scope: Scope::Transfer, account: AccountId(0), id: CommandId(u128::from(number) << 64 | 5) }
}

/// Returns a transfer from account `number % 7 + 1` to account 9.
fn record(number: u64) -> Record {
    let debit = AccountId(number % 7 + 1);
    let transfer = Transfer {
        debit,
        credit: AccountId(9),
        asset: ASSET,
        amount: Amount(1),
        mode: TransferMode::Immediate,
        user_data: 0,
        code: 0,
    };
    let posting = |account| Posting {
        account,
        asset: ASSET,
        amount: Amount(1),
        hold: Amount(0),
        posted: Amount(0),
        reserved: Amount(0),
        // Give every posting its own index entry.
        number: POSTINGS_APART,
        back: 0,
    };
    let body = EventBody::Transferred(Transferred { id: key(number).id, transfer });
    Record {
        sequence: Sequence(number),
        stamp: Stamp { term: Term(1), index: LogIndex(number), time: Timestamp(number) },
        origin: Some(Origin {
            key: key(number),
            fingerprint: number * 3,
            by: PrincipalId(0),
            has_compound_keys: false,
            has_level_5_keys: false,
        }),
        events: vec![Event { body, postings_end: 2 }],
        postings: vec![posting(debit), posting(AccountId(9))],
    }
}

/// Indexes 4,000 records in memtables of 300 entries, merging the older runs.
fn filled(directory: &std::path::Path) -> (IndexWriter, IndexFiles) {
    let mut writer = IndexWriter::new(Vec::new(), 300);
    let mut files = IndexFiles::new(&Disk::real(), directory, &writer);
    fill(&mut writer, &mut files, 1..=4_000);
    (writer, files)
}

fn fill(writer: &mut IndexWriter, files: &mut IndexFiles, numbers: std::ops::RangeInclusive<u64>) {
    numbers.for_each(|number| add(writer, files, &record(number)));
}

fn add(writer: &mut IndexWriter, files: &mut IndexFiles, record: &Record) {
    if let Some(full) = writer.note_record(record.view()) {
        files.write_table(&full).expect("written");
        while files.merge_step(100).expect("merged") {}
    }
}

fn names(writer: &IndexWriter) -> Vec<RunName> {
    writer.runs().iter().map(|run| run.name()).collect()
}

fn check(reader: &IndexReader, count: u64) {
    for number in 1..=count {
        let used = HistoryEntry { fingerprint: number * 3, sequence: Sequence(number) };
        assert_eq!(reader.find(&key(number)).expect("readable"), Some(used), "{number}");
    }
    assert_eq!(reader.find(&key(count + 1)).expect("readable"), None);
    let mine: Vec<Sequence> = (1..=count).filter(|number| number % 7 == 2).map(Sequence).collect();
    let history = HistoryKey::PostingMarks(AccountId(3), ASSET);
    let all = reader.scan(history, Sequence(0), Direction::Forward, usize::MAX).expect("readable");
    assert_eq!(all, mine);
    for (nth, from) in mine.iter().enumerate().step_by(41) {
        let page = reader.scan(history, *from, Direction::Forward, 5).expect("readable");
        assert_eq!(page, mine[nth..(nth + 5).min(mine.len())]);
        let page = reader.scan(history, *from, Direction::Backward, 5).expect("readable");
        let before: Vec<_> = mine[..=nth].iter().rev().take(5).copied().collect();
        assert_eq!(page, before);
    }
    let other = HistoryKey::PostingMarks(AccountId(3), AssetId(2));
    assert!(reader.scan(other, Sequence(u64::MAX), Direction::Backward, 9).expect("readable").is_empty());
}

#[test]
fn entries_are_found_in_memory_in_runs_and_after_merges() {
    let dir = tempfile::tempdir().expect("temp dir");
    let (writer, mut files) = filled(dir.path());
    let names = names(&writer);
    assert!(names.iter().any(|name| name.level > 0), "{names:?}");
    assert!(names.len() < 16, "{names:?}");
    check(&writer.reader(), 4_000);
    files.merge_step(1).expect("removed");

    let runs = open_runs(&Disk::real(), dir.path(), &names, Sequence(0)).expect("intact");
    let mut reopened = IndexWriter::new(runs, 300);
    for number in reopened.last().0 + 1..=4_000 {
        reopened.note_record(record(number).view());
    }
    check(&reopened.reader(), 4_000);
}

#[test]
fn runs_with_overlapping_ids_are_merged_early_unless_they_have_a_summary() {
    let levels = |id: fn(u64) -> u128, tables: u64, filter_cache_bytes| {
        let dir = tempfile::tempdir().expect("temp dir");
        let options = EngineOptions { index_table_entries: 300, filter_cache_bytes, ..EngineOptions::default() };
        let mut writer = IndexWriter::open(Vec::new(), Sequence(0), &options);
        let mut files = IndexFiles::new(&Disk::real(), dir.path(), &writer);
        for number in 1..=tables * 100 {
            let mut record = record(number);
            record.origin.as_mut().expect("the record has a command").key.id = CommandId(id(number));
            add(&mut writer, &mut files, &record);
        }
        names(&writer).iter().map(|name| name.level).collect::<Vec<u8>>()
    };
    let rising = |number| u128::from(number);
    // Each run's id range overlaps that of the previous run.
    let anyhow = |number| u128::from(number % 100) << 64 | u128::from(number);
    assert_eq!(levels(anyhow, 7, 0), [0; 7]);
    assert_eq!(levels(anyhow, 8, 0), [1]);
    assert_eq!(levels(anyhow, 31, 1 << 20), [0; 31]);
    assert_eq!(levels(anyhow, 32, 1 << 20), [1]);
    assert_eq!(levels(rising, 31, 0), [0; 31]);
    assert_eq!(levels(rising, 32, 0), [1]);
}

#[test]
fn a_history_does_not_read_the_unmerged_runs_without_its_events() {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut writer = IndexWriter::new(Vec::new(), 300);
    let mut files = IndexFiles::new(&Disk::real(), dir.path(), &writer);
    fill(&mut writer, &mut files, 1..=500);
    writer.runs().iter().for_each(|run| std::fs::write(run.path(), []).expect("emptied"));
    let reader = writer.reader();
    let scan =
        |account| reader.scan(HistoryKey::PostingMarks(AccountId(account), ASSET), Sequence(0), Direction::Forward, 9);
    assert!((10..100).all(|quiet| scan(quiet).expect("no run is read").is_empty()));
    assert!(scan(9).is_err());
}

#[test]
fn a_merge_of_random_ids_leaves_its_filter_in_the_cache() {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut writer = IndexWriter::new(Vec::new(), 300);
    let mut files = IndexFiles::new(&Disk::real(), dir.path(), &writer);
    let key_of = |number| run::tests::command(number).0;
    for number in 1..=3_200 {
        let mut record = record(number);
        record.origin.as_mut().expect("the record has a command").key = key_of(number);
        add(&mut writer, &mut files, &record);
    }
    assert_eq!(writer.runs()[0].filter().resident(), [0, 1]);
    let reader = writer.reader();
    assert!((1..=3_200).all(|number| reader.find(&key_of(number)).expect("readable").is_some()));
}

#[test]
fn every_id_is_found_while_summaries_are_built_and_replaced() {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut writer = IndexWriter::new(Vec::new(), 9);
    let mut files = IndexFiles::new(&Disk::real(), dir.path(), &writer);
    let key_of = |number| run::tests::command(number).0;
    let mut summaries = Vec::new();
    for number in 1..=1_200 {
        let mut record = record(number);
        record.origin.as_mut().expect("the record has a command").key = key_of(number);
        if let Some(full) = writer.note_record(record.view()) {
            files.write_table(&full).expect("written");
        }
        files.merge_step(50).expect("merged");
        let parts = writer.shared.read();
        summaries.extend(parts.summary.clone());
        let written = parts.runs.last().map_or(0, |run| run.name().last.0);
        assert!((1..=written).all(|old| parts.runs_may_have(&key_of(old))), "after {number}");
    }
    summaries.dedup_by_key(|summary| Arc::as_ptr(summary));
    assert_eq!(summaries.len(), 2);
    let other = tempfile::tempdir().expect("temp dir");
    let run = Arc::into_inner(run::tests::write(other.path(), 1_300).0).expect("the only reference");
    writer.replace_runs(&Disk::real(), dir.path(), vec![run], Sequence(0)).expect("moved");
    assert!((1_201..=1_300).all(|number| writer.index_guard().find(&key_of(number)).is_some()));
}

#[test]
fn merged_runs_keep_their_files_while_referenced() {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut writer = IndexWriter::new(Vec::new(), 300);
    let mut files = IndexFiles::new(&Disk::real(), dir.path(), &writer);
    fill(&mut writer, &mut files, 1..=300);
    let state = writer.runs();
    fill(&mut writer, &mut files, 301..=4_000);
    let is_there = |run: &Arc<Run>| dir.path().join(run.name().file_name()).exists();
    assert!(!state.is_empty() && state.iter().all(is_there));
    let names: Vec<RunName> = state.iter().map(|run| run.name()).collect();
    drop(state);
    files.merge_step(1).expect("removed");
    let is_gone = |name: &RunName| !dir.path().join(name.file_name()).exists();
    assert!(names.iter().all(is_gone), "{names:?} were merged");
}

#[test]
fn salvage_stops_at_a_lost_run() {
    let chain = |upto, harm: fn(&std::path::Path, &[RunName])| {
        let dir = tempfile::tempdir().expect("temp dir");
        let (writer, mut files) = filled(dir.path());
        files.merge_step(1).expect("removed");
        let names = names(&writer);
        harm(dir.path(), &names);
        let runs = salvage(&Disk::real(), dir.path(), Sequence(0), Sequence(upto)).expect("readable");
        (runs.iter().map(Run::name).collect::<Vec<_>>(), names)
    };
    let (found, names) = chain(4_000, |_, _| ());
    assert_eq!(found, names);
    assert_eq!(chain(names[1].last.0 - 1, |_, _| ()).0, names[..1]);
    let inject_corruption = |directory: &std::path::Path, names: &[RunName]| {
        std::fs::write(directory.join(names[2].file_name()), b"damaged").expect("written");
    };
    assert_eq!(chain(4_000, inject_corruption).0, names[..2]);
    let remove = |directory: &std::path::Path, names: &[RunName]| {
        std::fs::remove_file(directory.join(names[0].file_name())).expect("removed");
    };
    assert_eq!(chain(4_000, remove).0, []);
}

#[test]
fn a_command_is_found_within_its_own_proposal() {
    let mut writer = IndexWriter::new(Vec::new(), 300);
    let mut index_guard = writer.index_guard();
    assert_eq!(index_guard.find(&key(1)), None);
    let used = HistoryEntry { fingerprint: 3, sequence: Sequence(1) };
    index_guard.remember(key(1), used);
    assert_eq!(index_guard.find(&key(1)), Some(used));
    index_guard.check().expect("no error");
    drop(index_guard);
    assert!(writer.freeze_if_full().is_none());
    assert_eq!(writer.index_guard().find(&key(1)), Some(used), "still found after the proposal");
    assert_eq!(writer.reader().find(&key(1)).expect("readable"), None, "readers wait for the record");
}

#[test]
fn a_corrupt_run_causes_an_error() {
    let dir = tempfile::tempdir().expect("temp dir");
    let (mut writer, _) = filled(dir.path());
    let path = dir.path().join(names(&writer)[0].file_name());
    let mut bytes = std::fs::read(&path).expect("readable");
    bytes[500] ^= 1;
    std::fs::write(&path, bytes).expect("written");
    let mut index_guard = writer.index_guard();
    let wrong = (1..=20).filter(|number| index_guard.find(&key(*number)).is_none()).count();
    assert!(wrong > 0);
    assert!(index_guard.check().is_err());
    assert!(!path.exists(), "the next startup must not use the corrupt run");
}
