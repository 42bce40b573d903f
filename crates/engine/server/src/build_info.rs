//! The version and commit of the running build, as reported by the cluster status and the metrics.

use std::sync::OnceLock;

/// The version of this build.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

static COMMIT: OnceLock<&str> = OnceLock::new();

/// Records the commit. The binary supplies it at startup, so that a new commit does not recompile the libraries.
pub fn set_commit(commit: &'static str) {
    COMMIT.get_or_init(|| commit);
}

/// Returns the commit, or `unknown` if the program has not supplied one.
#[must_use]
pub fn commit() -> &'static str {
    COMMIT.get().unwrap_or(&"unknown")
}
