//! The persistent record of a node's repair from its peers. It records that the node's log has lost acknowledged
//! entries, where the corrupt files were moved, and how the repair ended.
//!
//! A node's log, journal or state may be too corrupt to rebuild from its own data directory. If the node still knows
//! its vote, it quarantines the corrupt files and restarts with that vote and an empty log. Until its log again holds
//! every entry that the node acknowledged, the node must not become leader, and may vote only if [`Mark::last`] is
//! known. The repair marker therefore persists across restarts. The marker is written before any file is moved, and
//! each step is idempotent:
//!
//! 1. *moving*: files are moved one by one to the quarantine directory (`damaged-…/`);
//! 2. *creating*: the log directory is emptied, and a log that contains only the vote is created;
//! 3. *following*: the node runs and catches up from the leader.
//!
//! Quarantined files are kept for the operator until the next repair removes them, so there is at most one quarantine
//! directory. Files that become corrupt during a repair are not kept, because their content came from the peers.

use std::path::{Path, PathBuf};

use bytes::Bytes;
use chrono::DateTime;

use crate::file::{Disk, LOCK_FILE};
use crate::log::Log;
use crate::recovery::DataDirs;
use crate::{Position, StoreError, state};
use counterfoil_core::codec::{Decode, DecodeError, Encode, Input, Output, numbered, record};
use counterfoil_core::types::{LogIndex, Term};

/// The file in the data directory that holds the [`RepairHistory`].
pub const FILE_NAME: &str = "REPAIR";

const MAGIC: [u8; 8] = *b"CFOILREP";
const FORMAT_VERSION: u32 = 1;

/// The name prefix of quarantine directories.
const QUARANTINE_PREFIX: &str = "damaged-";

/// The maximum stored length of a cause, in bytes.
const CAUSE_BYTES_MAX: usize = 1 << 10;

numbered! {
    /// The stage of a repair.
    pub enum Stage {
        /// Files are being moved to the quarantine directory.
        Moving = 1,
        /// The empty log is being created.
        Creating = 2,
        /// The node is running as a follower and catching up.
        Following = 3,
    }
}

numbered! {
    /// The data that a repair discards.
    pub enum Scope {
        /// Only the log. The state, journal and index are intact, and the new log continues after them.
        Log = 1,
        /// Log, state, journal, index and snapshots.
        Everything = 2,
    }
}

impl Encode for Position {
    fn encode<O: Output>(&self, out: &mut O) {
        self.term.encode(out);
        self.index.encode(out);
    }
}

impl Decode for Position {
    const BYTES_MIN: usize = Term::BYTES_MIN + LogIndex::BYTES_MIN;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        Ok(Self { term: Term::decode(input)?, index: LogIndex::decode(input)? })
    }
}

record! {
    /// The start time, cause and quarantine directory of a repair.
    pub struct Case {
        /// The start time, in milliseconds since the Unix epoch.
        pub begun_ms: u64,
        cause: Vec<u8>,
        aside: Vec<u8>,
    }
}

record! {
    /// The marker of a repair in progress.
    pub struct Mark {
        /// The current stage.
        pub stage: Stage,
        /// The data that is discarded.
        pub scope: Scope,
        /// The start time, cause and quarantine directory.
        pub case: Case,
        /// The vote to restart with.
        pub vote: Vec<u8>,
        /// The last entry of the old log, if that log was intact. Before the repair, the node acknowledged no later
        /// entry.
        pub last: Option<Position>,
        /// Whether corruption recurred during the repair. If so, files are deleted instead of quarantined.
        again: bool,
    }
}

record! {
    /// A completed repair.
    pub struct Repaired {
        /// The start time, cause and quarantine directory.
        pub case: Case,
        /// The end time, in milliseconds since the Unix epoch.
        pub ended_ms: u64,
        /// The leader that sent the last of the data.
        pub from: u64,
        /// The number of log entries received.
        pub entries: u64,
        /// The number of bytes received, counting entries, snapshots and journal records.
        pub bytes: u64,
    }
}

record! {
    /// A node's repair history.
    pub struct RepairHistory {
        /// The number of completed repairs.
        pub count: u64,
        /// The repair in progress.
        pub mark: Option<Mark>,
        /// The last completed repair.
        pub last: Option<Repaired>,
    }
}

impl RepairHistory {
    /// Creates an empty history.
    #[must_use]
    pub fn new() -> Self {
        Self { count: 0, mark: None, last: None }
    }
}

impl Default for RepairHistory {
    fn default() -> Self {
        Self::new()
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

impl Case {
    /// Returns a description of the corruption and its location.
    #[must_use]
    pub fn cause(&self) -> String {
        text(&self.cause)
    }

    /// Returns the name of the quarantine directory.
    #[must_use]
    pub fn aside(&self) -> String {
        text(&self.aside)
    }
}

/// The facts about a corruption that are needed to start a repair.
#[derive(Debug, Clone)]
pub struct CorruptionReport {
    /// The data to discard.
    pub scope: Scope,
    /// The corrupt file and the location within it.
    pub cause: String,
    /// The node's last vote. A repair may start only if this vote is known with certainty.
    pub vote: Bytes,
    /// The last entry in the log, if the log is intact.
    pub last: Option<Position>,
}

/// Reads the repair history, which is empty if the directory has never been repaired.
///
/// # Errors
/// Returns [`StoreError::Corrupt`], [`StoreError::NewerFormat`] or an I/O error. After an error, it is unknown whether
/// the node may vote.
pub fn read(disk: &Disk, dir: &Path) -> Result<RepairHistory, StoreError> {
    let path = dir.join(FILE_NAME);
    match disk.read_file(&path)? {
        None => Ok(RepairHistory::new()),
        Some(bytes) => decode(&path, &bytes),
    }
}

fn write(disk: &Disk, dir: &Path, history: &RepairHistory) -> Result<(), StoreError> {
    let mut bytes = MAGIC.to_vec();
    FORMAT_VERSION.encode(&mut bytes);
    history.encode(&mut bytes);
    crc32c::crc32c(&bytes).encode(&mut bytes);
    disk.replace_file(&dir.join(FILE_NAME), &bytes)
}

fn decode(path: &Path, bytes: &[u8]) -> Result<RepairHistory, StoreError> {
    let corrupt = |reason: &str| StoreError::corrupt(path, 0, reason);
    let (body, sum) = bytes.split_at(bytes.len().saturating_sub(size_of::<u32>()));
    if sum != crc32c::crc32c(body).to_le_bytes() {
        return Err(corrupt("checksum mismatch"));
    }
    let body = body.strip_prefix(&MAGIC).ok_or_else(|| corrupt("not a repair history file"))?;
    let (version, body) = body.split_at_checked(size_of::<u32>()).ok_or_else(|| corrupt("the file is truncated"))?;
    let version = u32::from_bytes(version).map_err(|error| corrupt(&error.to_string()))?;
    if version > FORMAT_VERSION {
        return Err(StoreError::NewerFormat { path: path.to_owned(), found: version, known: FORMAT_VERSION });
    }
    RepairHistory::from_bytes(body).map_err(|error| corrupt(&error.to_string()))
}

/// Starts a repair and advances it until the node can run without the corrupt files.
///
/// # Errors
/// Returns [`StoreError::Full`], before moving anything, if the disk has no room for a second copy of the discarded
/// data. Also returns I/O errors.
pub fn begin(
    disk: &Disk,
    dir: &Path,
    mut history: RepairHistory,
    corruption: &CorruptionReport,
    now_ms: u64,
    segment_bytes: u64,
) -> Result<RepairHistory, StoreError> {
    let again = history.mark.is_some();
    let mut cause = corruption.cause.clone();
    cause.truncate(cause.floor_char_boundary(CAUSE_BYTES_MAX));
    // If a repair is already in progress, keep its `Case` (start time, cause and quarantine directory), because the
    // operator should examine the first corruption. Clear `last`: the node may since have acknowledged an unknown
    // number of entries beyond the original log.
    let (case, last) = match history.mark.take() {
        Some(mark) => (mark.case, None),
        None => {
            let aside = quarantine_dir_name(history.count + 1, now_ms).into_bytes();
            (Case { begun_ms: now_ms, cause: cause.into_bytes(), aside }, corruption.last)
        }
    };
    if !again {
        check_free_space(disk, dir, corruption.scope)?;
        if let Some(before) = &history.last {
            remove_dir_all(disk, dir, &dir.join(before.case.aside()))?;
        }
    }
    let mark =
        Mark { stage: Stage::Moving, scope: corruption.scope, case, vote: corruption.vote.to_vec(), last, again };
    history.mark = Some(mark);
    write(disk, dir, &history)?;
    resume_repair(disk, dir, history, segment_bytes)
}

/// Completes the remaining steps of a started repair, up to the point where the node can run.
///
/// # Errors
/// Returns an error if I/O fails.
pub fn resume_repair(
    disk: &Disk,
    dir: &Path,
    mut history: RepairHistory,
    segment_bytes: u64,
) -> Result<RepairHistory, StoreError> {
    if let Some(mark) = history.mark.as_mut().filter(|mark| mark.stage == Stage::Moving) {
        quarantine(disk, dir, mark)?;
        mark.stage = Stage::Creating;
        write(disk, dir, &history)?;
    }
    if let Some(mark) = history.mark.as_mut().filter(|mark| mark.stage == Stage::Creating) {
        let log = dir.join(LOG);
        remove_files(disk, &log)?;
        Log::create_with_vote(disk, &log, segment_bytes, &mark.vote)?;
        mark.stage = Stage::Following;
        write(disk, dir, &history)?;
    }
    Ok(history)
}

/// Records that the repair is complete, which allows the node to vote again.
///
/// # Errors
/// Returns an error if I/O fails. The node must stop.
pub fn finish(
    disk: &Disk,
    dir: &Path,
    mut history: RepairHistory,
    traffic: RepairTraffic,
    now_ms: u64,
) -> Result<RepairHistory, StoreError> {
    let Some(mark) = history.mark.take() else { return Ok(history) };
    let RepairTraffic { from, entries, bytes } = traffic;
    history.last = Some(Repaired { case: mark.case, ended_ms: now_ms, from, entries, bytes });
    history.count += 1;
    write(disk, dir, &history)?;
    Ok(history)
}

/// Deletes the repair history, including any repair in progress. Used when the directory becomes a new cluster.
///
/// # Errors
/// Returns an error if I/O fails.
pub fn abandon(disk: &Disk, dir: &Path) -> Result<(), StoreError> {
    let path = dir.join(FILE_NAME);
    if disk.exists(&path)? {
        disk.remove_file(&path)?;
        disk.sync_dir(dir)?;
    }
    Ok(())
}

/// The data that a node received during a repair.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RepairTraffic {
    /// The leader that sent the last of the data.
    pub from: u64,
    /// The number of log entries.
    pub entries: u64,
    /// The number of bytes, counting entries, snapshots and journal records.
    pub bytes: u64,
}

const LOG: &str = "log";

fn quarantine_dir_name(number: u64, now_ms: u64) -> String {
    let time = i64::try_from(now_ms).ok().and_then(DateTime::from_timestamp_millis).unwrap_or_default();
    // The number keeps the directory names unique when two repairs have the same timestamp.
    format!("{QUARANTINE_PREFIX}{}-{number}", time.format("%Y%m%dT%H%M%SZ"))
}

/// Returns the directories whose files are moved to the quarantine directory. The index and the state are not moved
/// there, because they can be rebuilt.
fn dirs(dir: &Path, scope: Scope) -> Vec<(&'static str, PathBuf)> {
    let DataDirs { journal, snapshots, .. } = DataDirs::of(dir);
    let mut dirs = vec![(LOG, dir.join(LOG))];
    if scope == Scope::Everything {
        dirs.extend([("journal", journal), ("snapshots", snapshots)]);
    }
    dirs
}

/// Returns whether a file is worth keeping, that is, not a lock file, a spare segment or an unfinished file.
fn is_worth_keeping(name: &str) -> bool {
    name != LOCK_FILE && !name.ends_with(".spare") && !name.ends_with(".unfinished")
}

/// Checks that the disk has room for a second copy of the files to be quarantined.
fn check_free_space(disk: &Disk, dir: &Path, scope: Scope) -> Result<(), StoreError> {
    let mut bytes = 0;
    for (_, directory) in dirs(dir, scope) {
        if disk.exists(&directory)? {
            for name in disk.list(&directory)?.iter().filter(|name| is_worth_keeping(name)) {
                bytes += disk.open(&directory.join(name), crate::file::Access::Read)?.len()?;
            }
        }
    }
    if disk.free_bytes(dir)? < bytes {
        return Err(StoreError::Full { what: "quarantine corrupt files in", path: dir.to_owned(), at: None });
    }
    Ok(())
}

fn quarantine(disk: &Disk, dir: &Path, mark: &Mark) -> Result<(), StoreError> {
    let aside = dir.join(mark.case.aside());
    for (name, directory) in dirs(dir, mark.scope) {
        if mark.again {
            remove_files(disk, &directory)?;
        } else {
            move_files(disk, &directory, &aside.join(name))?;
        }
    }
    if mark.scope == Scope::Everything {
        let DataDirs { state, index, .. } = DataDirs::of(dir);
        // The state database is quarantined by renaming its directory within the state directory, because the store
        // does not move sled's files one by one.
        if disk.exists(&state)? {
            state::quarantine(disk, &state)?;
        }
        remove_files(disk, &index)?;
    }
    Ok(())
}

/// Moves a directory's files to `to`. Files already in `to` were moved before a crash.
fn move_files(disk: &Disk, from: &Path, to: &Path) -> Result<(), StoreError> {
    if !disk.exists(from)? {
        return Ok(());
    }
    disk.create_dir(to)?;
    for name in disk.list(from)? {
        if is_worth_keeping(&name) {
            disk.rename(&from.join(&name), &to.join(&name))?;
        } else if name != LOCK_FILE {
            disk.remove_file(&from.join(&name))?;
        }
    }
    disk.sync_dir(from)
}

fn remove_files(disk: &Disk, directory: &Path) -> Result<(), StoreError> {
    if !disk.exists(directory)? {
        return Ok(());
    }
    for name in disk.list(directory)?.iter().filter(|name| *name != LOCK_FILE) {
        disk.remove_file(&directory.join(name))?;
    }
    disk.sync_dir(directory)
}

fn remove_dir_all(disk: &Disk, dir: &Path, directory: &Path) -> Result<(), StoreError> {
    if disk.exists(directory)? {
        disk.remove_dir_all(directory)?;
        disk.sync_dir(dir)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log::{LogOptions, SEGMENT_BYTES_MIN};
    use crate::testing::SimDisk;
    use counterfoil_rng::Rng;

    const DIR: &str = "/data";
    /// 2026-01-02T03:04:05Z.
    const NOW_MS: u64 = 1_767_323_045_000;

    fn corruption(scope: Scope) -> CorruptionReport {
        CorruptionReport { scope, cause: "it is corrupt".to_owned(), vote: Bytes::from_static(b"vote"), last: None }
    }

    /// Creates a data directory with one file of each kind, except the state, which needs a real disk.
    fn directory() -> SimDisk {
        let sim = SimDisk::default();
        for file in ["log/1.log", "log/1.spare", "journal/0.journal", "snapshots/1.snapshot", "index/1.run"] {
            sim.put(&Path::new(DIR).join(file), file.as_bytes());
        }
        sim
    }

    fn start(sim: &SimDisk, scope: Scope) -> Result<RepairHistory, StoreError> {
        let disk = sim.disk();
        let history = read(&disk, Path::new(DIR))?;
        if history.mark.is_some() {
            return resume_repair(&disk, Path::new(DIR), history, SEGMENT_BYTES_MIN);
        }
        begin(&disk, Path::new(DIR), history, &corruption(scope), NOW_MS, SEGMENT_BYTES_MIN)
    }

    fn vote_in_log(sim: &SimDisk) -> Option<Bytes> {
        let options =
            LogOptions { segment_bytes: SEGMENT_BYTES_MIN, create: false, disk: sim.disk(), ..LogOptions::default() };
        let (log, _writer) = Log::open(&Path::new(DIR).join(LOG), options).expect("a log");
        assert_eq!(log.bounds(), Default::default(), "the log must be empty");
        log.vote()
    }

    #[test]
    fn corrupt_files_are_quarantined_and_the_vote_is_kept() {
        let sim = directory();
        let history = start(&sim, Scope::Log).expect("started");
        let mark = history.mark.clone().expect("under repair");
        assert_eq!((mark.stage, mark.case.aside().as_str()), (Stage::Following, "damaged-20260102T030405Z-1"));
        let aside = Path::new(DIR).join(mark.case.aside());
        assert_eq!(sim.content(&aside.join("log/1.log")).as_deref(), Some(&b"log/1.log"[..]));
        assert_eq!(sim.content(&aside.join("log/1.spare")), None, "spares are not quarantined");
        assert!(sim.content(Path::new("/data/journal/0.journal")).is_some(), "the intact journal stays in place");
        assert_eq!(vote_in_log(&sim).as_deref(), Some(&b"vote"[..]));

        let traffic = RepairTraffic { from: 3, entries: 7, bytes: 900 };
        let done = finish(&sim.disk(), Path::new(DIR), history, traffic, NOW_MS + 500).expect("recorded");
        assert_eq!(read(&sim.disk(), Path::new(DIR)).expect("readable"), done);
        assert_eq!((done.count, done.mark.is_none()), (1, true));
        let next = start(&sim, Scope::Everything).expect("started");
        assert_eq!(sim.content(&aside.join("log/1.log")), None, "only the newest is kept");
        let aside = Path::new(DIR).join(next.mark.expect("under repair").case.aside());
        assert!(sim.content(&aside.join("journal/0.journal")).is_some());
        assert!(sim.content(&aside.join("snapshots/1.snapshot")).is_some());
        assert!(sim.files(&Path::new(DIR).join("index")).is_empty(), "the index is rebuilt from the journal");
    }

    #[test]
    fn corruption_during_a_repair_keeps_the_first_quarantine() {
        let sim = directory();
        let known = Some(Position { term: Term(3), index: LogIndex(40) });
        let before = CorruptionReport { last: known, ..corruption(Scope::Log) };
        let history = begin(&sim.disk(), Path::new(DIR), RepairHistory::new(), &before, NOW_MS, SEGMENT_BYTES_MIN)
            .expect("started");
        let first = history.mark.clone().expect("under repair");
        assert_eq!(first.last, known);
        let again = CorruptionReport { last: known, ..corruption(Scope::Everything) };
        let history =
            begin(&sim.disk(), Path::new(DIR), history, &again, NOW_MS + 9, SEGMENT_BYTES_MIN).expect("started");
        let mark = history.mark.expect("under repair");
        assert_eq!((&mark.case, mark.last), (&first.case, None), "later entries may have been acknowledged");
        let aside = Path::new(DIR).join(mark.case.aside());
        assert_eq!(sim.content(&aside.join("log/1.log")).as_deref(), Some(&b"log/1.log"[..]));
        assert_eq!(sim.content(&aside.join("journal/0.journal")), None);
        assert_eq!(vote_in_log(&sim).as_deref(), Some(&b"vote"[..]));
    }

    #[test]
    fn an_interrupted_repair_resumes_and_loses_nothing() {
        let whole = directory();
        start(&whole, Scope::Everything).expect("started");
        let steps = whole.operations();
        let mut unfinished = 0;
        for step in 0..steps {
            for seed in 0..4 {
                let sim = directory();
                sim.fail_after(step, std::io::ErrorKind::Other);
                unfinished += u64::from(start(&sim, Scope::Everything).is_err());
                sim.power_cut(&mut Rng::new(step * 31 + seed));
                let mark = start(&sim, Scope::Everything).expect("resumed").mark.expect("under repair");
                let aside = Path::new(DIR).join(mark.case.aside());
                for file in ["log/1.log", "journal/0.journal", "snapshots/1.snapshot"] {
                    let kept = sim.content(&aside.join(file));
                    assert_eq!(kept.as_deref(), Some(file.as_bytes()), "interrupted at operation {step}");
                }
                assert_eq!(vote_in_log(&sim).as_deref(), Some(&b"vote"[..]), "interrupted at operation {step}");
            }
        }
        assert!(unfinished > steps, "only {unfinished} of {steps} × 4 runs were interrupted");
    }

    #[test]
    fn a_repair_without_disk_space_changes_nothing() {
        let sim = directory();
        sim.limit(Some(80));
        assert!(matches!(start(&sim, Scope::Everything), Err(StoreError::Full { .. })));
        assert!(sim.content(Path::new("/data/log/1.log")).is_some());
        assert_eq!(read(&sim.disk(), Path::new(DIR)).expect("readable"), RepairHistory::new());
    }

    #[test]
    fn a_corrupt_marker_is_detected() {
        let sim = directory();
        start(&sim, Scope::Log).expect("started");
        let path = Path::new(DIR).join(FILE_NAME);
        let good = sim.content(&path).expect("written");
        for byte in 0..good.len() {
            let mut bad = good.clone();
            bad[byte] ^= 1 << (byte % 8);
            assert!(matches!(decode(&path, &bad), Err(StoreError::Corrupt { .. })), "byte {byte}");
            assert!(matches!(decode(&path, &good[..byte]), Err(StoreError::Corrupt { .. })), "truncated at {byte}");
        }
    }
}
