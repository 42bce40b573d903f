//! This crate has no code. Its manifest enables every feature that tests add to the product's dependencies.
//!
//! Cargo compiles a library, and everything that depends on it, once for each set of features. This crate is a default
//! member of the workspace, so a plain `cargo build` selects the same features as `cargo test`. Builds that name a
//! package, such as `cargo ship` and `cargo install`, leave it out. `tests/dependencies.rs` checks both.

// Cargo would report these dependencies as unused.
use {counterfoil_fix as _, counterfoil_server as _, counterfoil_websocket as _, regex_automata as _};
