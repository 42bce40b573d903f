//! Gives a node's process a wrong wall clock, with libfaketime.

use std::path::{Path, PathBuf};

/// Returns the path of libfaketime. Fails the test if it is not installed.
fn library() -> PathBuf {
    let dirs = std::fs::read_dir("/usr/lib").unwrap().filter_map(Result::ok);
    let library = dirs.map(|dir| dir.path().join("faketime/libfaketimeMT.so.1")).find(|path| path.exists());
    library.unwrap_or_else(|| super::missing("libfaketime"))
}

/// Returns the environment variables for the node with this data directory. Its clock is initially correct.
pub fn environment(dir: &Path) -> Vec<(&'static str, PathBuf)> {
    write_clock(dir, 0);
    vec![
        ("LD_PRELOAD", library()),
        ("FAKETIME_TIMESTAMP_FILE", dir.with_extension("clock")),
        ("FAKETIME_CACHE_DURATION", PathBuf::from("1")),
        ("FAKETIME_DONT_FAKE_MONOTONIC", PathBuf::from("1")),
        ("FAKETIME_FORCE_MONOTONIC_FIX", PathBuf::from("0")),
    ]
}

/// Sets the clock error of the node with this data directory.
pub fn write_clock(dir: &Path, error_seconds: i64) {
    // Replace the file atomically, because the process may read it at any time.
    let fresh = dir.with_extension("clock-fresh");
    std::fs::write(&fresh, format!("{error_seconds:+}")).unwrap();
    std::fs::rename(fresh, dir.with_extension("clock")).unwrap();
}
