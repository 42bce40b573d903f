//! The replay check: a log of a closed feature level gives the same journal bytes and state digests in every build.
//!
//! The expected results always come from a released binary. `pinned` compares this build with stored results, and
//! `binaries` with running releases. tests/released/README.md has the commands.

mod binaries;
mod coverage;
mod follower;
mod generate;
mod in_process;
mod log;
mod pin_file;
mod pinned;
mod trace;

/// Creates a temporary directory, on `/dev/shm` if possible, because fsync would take most of the time.
fn temporary_directory() -> tempfile::TempDir {
    tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).expect("a temporary directory")
}
