//! Records the commit that is being built, and warns about a release build without jemalloc.

use std::path::Path;
use std::process::Command;

const COMMIT_DIGITS: usize = 12;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed=COUNTERFOIL_COMMIT");
    let from_environment = std::env::var("COUNTERFOIL_COMMIT").ok().filter(|commit| !commit.is_empty());
    let commit = from_environment.or_else(packaged_commit).or_else(checked_out_commit);
    let commit: String = commit.as_deref().unwrap_or("unknown").chars().take(COMMIT_DIGITS).collect();
    println!("cargo::rustc-env=COUNTERFOIL_BUILD_COMMIT={commit}");

    if std::env::var("PROFILE").as_deref() == Ok("release") && std::env::var_os("CARGO_FEATURE_JEMALLOC").is_none() {
        println!("cargo::warning=without jemalloc, a node is slower and its memory grows over time; use `cargo ship`");
    }
}

/// Returns the commit that `cargo package` recorded, when building from a packaged crate.
fn packaged_commit() -> Option<String> {
    let info = std::fs::read_to_string(".cargo_vcs_info.json").ok()?;
    Some(info.split_once("\"sha1\"")?.1.split('"').nth(1)?.to_owned())
}

fn checked_out_commit() -> Option<String> {
    // Without this check, a source archive would report the commit of any repository that it was unpacked into.
    if !Path::new(".git").exists() {
        return None;
    }
    // The reflog changes with every commit and checkout.
    if let Some(reflog) = git(&["rev-parse", "--git-path", "logs/HEAD"]).filter(|path| Path::new(path).exists()) {
        println!("cargo::rerun-if-changed={reflog}");
    }
    git(&["rev-parse", "HEAD"])
}

fn git(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").args(arguments).output().ok().filter(|output| output.status.success())?;
    Some(String::from_utf8(output.stdout).ok()?.trim().to_owned())
}
