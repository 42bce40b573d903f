//! The manual is current: its examples run, its generated pages match their sources, and its links and paths exist.
//!
//! `UPDATE_GOLDEN=1 cargo test --test system manual::` rewrites the generated pages and the output of the examples.

mod examples;
mod links;
mod reference;

use std::path::Path;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn is_updating() -> bool {
    std::env::var_os("UPDATE_GOLDEN").is_some()
}
