//! Fuzz targets for every decoder of on-disk data. See tests/README.md.
//!
//! Checksums stop a fuzzer from reaching the code behind them. Each target therefore decodes its input twice:
//! unchanged, and with the checksums recomputed ([`checksums`]). Data that decodes is also used as it would be at node
//! startup.

mod checksums;
pub mod seeds;

use std::path::Path;

use crate::backup::fuzzing as backup;
use crate::image::{Image, Page, page_len};
use crate::index::{Cursor, Direction, HistoryKey, IndexWriter, Run};
use crate::journal::{self, Journal, JournalOptions, verify_journal};
use crate::log::{self, Log, LogOptions, SEGMENT_BYTES_MIN};
use crate::snapshot::{self, restore};
use crate::testing::SimDisk;
use crate::{identity, repair, state, vote};
use counterfoil_core::Table;
use counterfoil_core::command::{CommandKey, Scope};
use counterfoil_core::types::{AccountId, CommandId, LogIndex, Sequence};

const DIRECTORY: &str = "/data";

/// The maximum number of entry or record bytes per read.
const READ_BYTES: usize = 1 << 20;

fn directory() -> &'static Path {
    Path::new(DIRECTORY)
}

/// Passes the bytes to `decode` unchanged, and again with recomputed checksums.
fn both(bytes: &[u8], fix_checksum: fn(&mut [u8]), decode: fn(&[u8])) {
    decode(bytes);
    let mut sealed = bytes.to_vec();
    fix_checksum(&mut sealed);
    decode(&sealed);
}

/// Returns a simulated disk with one file.
fn disk_with(path: &Path, bytes: &[u8]) -> SimDisk {
    let disk = SimDisk::default();
    disk.put(path, bytes);
    disk
}

/// Opens and recovers a log segment, then reads its entries.
pub fn log_segment(bytes: &[u8]) {
    both(bytes, checksums::log_segment, |bytes| {
        let sim = disk_with(&log::segment_path(directory(), 1), bytes);
        let options =
            LogOptions { create: false, segment_bytes: SEGMENT_BYTES_MIN, disk: sim.disk(), ..LogOptions::default() };
        let Ok((log, _writer)) = Log::open(directory(), options) else { return };
        let _ = (log.vote(), log.committed(), log.bounds());
        let _ = log.read(LogIndex(0), LogIndex(u64::MAX), READ_BYTES);
    });
}

/// One in this many records is also read individually. Each section of a journal block holds more records than this, so
/// every section is covered.
const RECORDS_APART: usize = 16;

/// Verifies and opens a journal segment, then reads all records in batches and some individually.
pub fn journal_segment(bytes: &[u8]) {
    both(bytes, checksums::journal_segment, |bytes| journal_with(&journal::segment_path(directory(), 0), bytes));
}

/// Verifies, opens and reads a journal tail file.
pub fn journal_tail(bytes: &[u8]) {
    both(bytes, checksums::journal_tail, |bytes| journal_with(&journal::tail_path(directory(), 0), bytes));
}

/// Verifies and opens an empty journal with this base file.
pub fn journal_base(bytes: &[u8]) {
    both(bytes, checksums::identity, |bytes| journal_with(&directory().join(journal::BASE_FILE), bytes));
}

fn journal_with(path: &Path, bytes: &[u8]) {
    let disk = disk_with(path, bytes).disk();
    let _ = verify_journal(&disk, directory(), None);
    let Ok(journal) = Journal::open_intact_prefix(directory(), JournalOptions { disk, cache_bytes: 0 }) else { return };
    let reader = journal.reader();
    let mut next = reader.base().last.plus(1);
    while let Ok(records) = reader.read(next, usize::MAX, READ_BYTES) {
        for record in records.iter().step_by(RECORDS_APART) {
            let _ = reader.record_at(record.sequence);
        }
        let Some(last) = records.last() else { break };
        next = last.view().last_sequence().plus(1);
    }
}

/// Appends journal records as if they came from a peer.
pub fn shipped_records(bytes: &[u8]) {
    let options = JournalOptions { disk: SimDisk::default().disk(), cache_bytes: 0 };
    if let Ok(mut journal) = Journal::open_intact_prefix(directory(), options) {
        let _ = journal.append_encoded(bytes);
    }
}

/// Loads and verifies a snapshot file, and builds a ledger from it.
pub fn snapshot(bytes: &[u8]) {
    both(bytes, checksums::chunked, |bytes| {
        let path = directory().join("one");
        let disk = disk_with(&path, bytes).disk();
        if let Ok(mut contents) = snapshot::file::read(&disk, &path) {
            let _ = restore(&mut contents.image, &path);
        }
    });
}

/// Decodes a backup manifest.
pub fn backup_manifest(bytes: &[u8]) {
    both(bytes, backup::fix_manifest_digest, backup::manifest);
}

/// Reads the records or entries of a backup part.
pub fn backup_part(bytes: &[u8]) {
    both(bytes, checksums::chunked, backup::part);
}

/// Loads concatenated state pages into an image, and builds a ledger from it.
pub fn state_pages(bytes: &[u8]) {
    both(bytes, checksums::state_pages, |bytes| {
        let mut image = Image::default();
        for page in split_pages(bytes) {
            let Ok(page) = Page::decode(page) else { return };
            if image.load(&page).is_err() {
                return;
            }
        }
        let _ = restore(&mut image, directory());
    });
}

/// Splits bytes into pages, using the page size of each page's table. The last page may be incomplete.
fn split_pages(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut rest = bytes;
    std::iter::from_fn(move || {
        let table = rest.get(1).and_then(|number| Table::from_number(*number));
        let len = table.map_or(rest.len(), page_len).min(rest.len());
        let (page, following) = rest.split_at(len);
        rest = following;
        (!page.is_empty()).then_some(page)
    })
}

/// Decodes the state store's meta record.
pub fn state_meta(bytes: &[u8]) {
    both(bytes, checksums::state_meta, |bytes| drop(state::decode_meta(bytes)));
}

/// Opens and verifies an index run, scans it in both directions, and looks up a command and some histories.
pub fn index_run(bytes: &[u8]) {
    both(bytes, checksums::index_run, |bytes| {
        let name = seeds::RUN;
        let disk = disk_with(&directory().join(name.file_name()), bytes).disk();
        let Ok(run) = Run::open(&disk, directory(), name) else { return };
        let _ = run.verify();
        if let Ok(mut cursor) = Cursor::seek(&run, &[], &[]) {
            while let Ok(Some(_)) = cursor.forward() {}
            while let Ok(Some(_)) = cursor.backward() {}
        }
        let reader = IndexWriter::new(vec![run], usize::MAX).reader();
        let _ = reader.find(&CommandKey { scope: Scope::Transfer, account: AccountId(0), id: CommandId(1) });
        for number in 0..4 {
            let orders = HistoryKey::OrdersOf(AccountId(number));
            let _ = reader.scan(orders, Sequence(0), Direction::Forward, usize::MAX);
            let _ = reader.scan(orders, Sequence(u64::MAX), Direction::Backward, usize::MAX);
        }
    });
}

/// Decodes the identity file.
pub fn identity(bytes: &[u8]) {
    both(bytes, checksums::identity, |bytes| {
        let disk = disk_with(&directory().join(identity::FILE_NAME), bytes).disk();
        let _ = identity::read(&disk, directory());
    });
}

/// Decodes the second copy of the vote.
pub fn vote_copy(bytes: &[u8]) {
    both(bytes, checksums::vote_copy, |bytes| {
        let path = directory().join(vote::FILE_NAME);
        let _ = vote::read(&disk_with(&path, bytes).disk(), &path);
    });
}

/// Decodes the repair history.
pub fn repair_history(bytes: &[u8]) {
    both(bytes, checksums::identity, |bytes| {
        let disk = disk_with(&directory().join(repair::FILE_NAME), bytes).disk();
        if let Ok(history) = repair::read(&disk, directory())
            && let Some(mark) = history.mark
        {
            let _ = (mark.case.cause(), mark.case.aside());
        }
    });
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use counterfoil_core::codec::optional::FLAG;
    use counterfoil_core::command::{Body, Command};
    use counterfoil_core::event::{EventBody, Record};
    use counterfoil_core::{Decode as _, DecodeError};

    #[test]
    fn fixing_checksums_leaves_valid_input_unchanged() {
        type Case = (fn(&mut [u8]), fn() -> Vec<Vec<u8>>);
        let cases: [Case; 13] = [
            (backup::fix_manifest_digest, backup::manifests),
            (checksums::chunked, backup::parts),
            (checksums::log_segment, seeds::log_segments),
            (checksums::journal_segment, seeds::journal_segments),
            (checksums::journal_tail, seeds::journal_tails),
            (checksums::identity, seeds::journal_bases),
            (checksums::chunked, seeds::snapshots),
            (checksums::state_pages, seeds::state_pages),
            (checksums::state_meta, seeds::state_metas),
            (checksums::index_run, seeds::index_runs),
            (checksums::identity, seeds::identities),
            (checksums::vote_copy, seeds::vote_copies),
            (checksums::identity, seeds::repair_histories),
        ];
        for (nth, (fix_checksum, seeds)) in cases.into_iter().enumerate() {
            for seed in seeds() {
                let mut sealed = seed.clone();
                fix_checksum(&mut sealed);
                assert!(sealed == seed, "case {nth}");
            }
        }
    }

    /// The seeds must include every command and event type, so that the fuzzers cover every decoder.
    #[test]
    fn seeds_cover_every_command_and_event() {
        let commands = seeds::commands();
        let bodies = commands.iter().map(|bytes| Command::from_bytes(bytes).expect("valid").body.tag());
        let bodies: BTreeSet<u8> = bodies.collect();
        let decodes = |tag: u8| !matches!(Body::from_bytes(&[tag]), Err(DecodeError::UnknownTag("Body", _)));
        assert!(bodies.iter().copied().eq((0..FLAG).filter(|tag| decodes(*tag))), "{bodies:?}");
        let records = seeds::records();
        let records = records.iter().map(|bytes| Record::from_bytes(bytes).expect("valid"));
        let events = records.flat_map(|record| record.events).map(|event| event.body.tag());
        let events: BTreeSet<u8> = events.collect();
        let decodes = |tag: u8| !matches!(EventBody::from_bytes(&[tag]), Err(DecodeError::UnknownTag("EventBody", _)));
        assert!(events.iter().copied().eq((0..FLAG).filter(|tag| decodes(*tag))), "{events:?}");
    }

    #[test]
    fn seeds_decode() {
        let file = |name: &str, seeds: Vec<Vec<u8>>| {
            let path = directory().join(name);
            (disk_with(&path, &seeds[0]).disk(), path)
        };
        let (disk, path) = file("one", seeds::snapshots());
        let mut contents = snapshot::file::read(&disk, &path).expect("a snapshot");
        restore(&mut contents.image, &path).expect("a ledger");
        let run = seeds::RUN;
        let (disk, _) = file(&run.file_name(), seeds::index_runs());
        Run::open(&disk, directory(), run).and_then(|run| run.verify()).expect("a run");
        let (disk, _) = file(identity::FILE_NAME, seeds::identities());
        assert!(identity::read(&disk, directory()).expect("an identity").is_some());
        let (disk, path) = file(vote::FILE_NAME, seeds::vote_copies());
        assert!(vote::read(&disk, &path).expect("a vote").is_some());
        let (disk, _) = file(repair::FILE_NAME, seeds::repair_histories());
        assert!(repair::read(&disk, directory()).expect("a repair history").mark.is_some());
        let disk = disk_with(&journal::segment_path(directory(), 0), &seeds::journal_segments()[0]).disk();
        let report = verify_journal(&disk, directory(), None).expect("a journal");
        assert!(report.blocks > 1 && !report.torn, "{report:?}");
        let disk = disk_with(&log::segment_path(directory(), 1), &seeds::log_segments()[0]).disk();
        let options = LogOptions { create: false, segment_bytes: SEGMENT_BYTES_MIN, disk, ..LogOptions::default() };
        let (log, _writer) = Log::open(directory(), options).expect("a log");
        assert_eq!(log.bounds().last.map(|last| last.index), Some(LogIndex(2)));
        state::decode_meta(&seeds::state_metas()[0]).expect("a meta record");
    }
}
