//! This crate has no code. Its manifest enables every feature that tests add to the product's dependencies.
//!
//! Cargo compiles a library, and everything that depends on it, once for each set of features. This crate is a default
//! member of the workspace, so a plain `cargo build` selects the same features as `cargo test`. Builds that name a
//! package, such as `cargo ship` and `cargo install`, leave it out. `tests/dependencies.rs` checks both.
