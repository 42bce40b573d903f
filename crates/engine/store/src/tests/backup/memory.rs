//! Measures the memory used to back up a much larger state. Run it manually, because it takes minutes and 1 GB of disk:
//! `cargo test --lib ten_million -- --ignored --nocapture`.

use super::*;
use crate::backup::encryption::{EncryptedVault, EncryptionKey};
use crate::backup::objects::{Objects, Options};
use crate::checkpoint::Checkpoint;
use crate::snapshot;

const RECORDS: u64 = 10_000_000;
const BYTES_MAX: u64 = 256 << 20;

/// Returns a memory statistic of this process, in bytes.
fn memory(name: &str) -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").expect("Linux");
    let line = status.lines().find(|line| line.starts_with(name)).expect("exists");
    let kib: u64 = line.split_whitespace().nth(1).expect("a number").parse().expect("a number");
    kib << 10
}

/// Runs `work` and returns its peak additional memory use.
fn peak_of<T>(work: impl FnOnce() -> T) -> (T, u64) {
    std::fs::write("/proc/self/clear_refs", "5").expect("reset the peak RSS");
    let before = memory("VmRSS");
    let done = work();
    (done, memory("VmHWM") - before)
}

#[test]
#[ignore = "a measurement"]
fn a_backup_of_ten_million_records_uses_little_memory() {
    let mut node = Node::new();
    node.apply_to(200);
    node.snapshot();
    node.apply_to(300);
    let (readers, log) = (node.running.engine.readers(), PurgedLog(Some(150)));
    let snapshots = node.running.engine.snapshots();
    let meta = snapshots.latest().expect("written");
    let checkpoint = Checkpoint { membership: None, ..meta.checkpoint };
    let (checkpoint, bytes) = snapshot::file::write_synthetic(&meta.path, options().cluster, checkpoint, RECORDS);
    snapshots.replaced(checkpoint, bytes);
    println!("{RECORDS} records, {} MiB as a snapshot; {} MiB of memory before", bytes >> 20, memory("VmRSS") >> 20);
    let target = tempfile::tempdir().expect("temp dir");
    let objects = Objects::open(&target.path().display().to_string(), &Options::new(), []).expect("opens");
    let vault = EncryptedVault::new(std::sync::Arc::new(objects), EncryptionKey::generate());
    let image = snapshots.send_latest().expect("opened");
    let origin =
        Origin { cluster: options().cluster, node: NodeId(2), image: image.as_ref(), readers: &readers, log: &log };
    let applied = node.running.engine.applied();
    let end = Point {
        position: applied.position.unwrap_or_default(),
        sequence: applied.sequence,
        digest: node.running.engine.digest(),
        feature_level: node.running.engine.ledger().feature_level(),
        format_level: node.running.engine.ledger().format_level(),
    };
    let order = BackupSpec { id: id_of(1, Kind::Full), kind: Kind::Full, newest: None, full: None, end, now_ms: &|| 1 };
    let control = Control::default();
    let (made, writing) = peak_of(|| write(&vault, &origin, &order, &control).expect("written"));
    assert_eq!(made.image.as_ref().map(|image| image.records), Some(RECORDS));
    let ((), checking) = peak_of(|| check_parts(&vault, &made, &control).expect("valid"));
    let scratch_dir = target.path().join("scratch");
    let scratch = Scratch {
        scratch_dir: &scratch_dir,
        disk: &Disk::real(),
        archive: &Archive::default(),
        state_bytes_max: 128 << 20,
    };
    let catalogue = catalogue(&vault);
    let (applied, trying) = peak_of(|| trial(&vault, &catalogue, &made.id, scratch, &control).expect("valid"));
    assert!(!applied, "a state this large must not be built in memory");
    for (what, bytes) in [("writing", writing), ("checking", checking), ("test restore", trying)] {
        println!("{what}: {} MiB of memory", bytes >> 20);
        assert!(bytes < BYTES_MAX, "{what} used {} MiB", bytes >> 20);
    }
    node.running.close();
}
