//! Test support for the core: a harness that drives a ledger as the store does, a fold that rebuilds the state from the
//! events alone, and a generator of conflicting command sequences.
//!
//! The core's tests and benchmarks and the store's benchmarks use it. It is not published.
#![allow(missing_docs)]

mod archive;
pub mod bench;
pub mod calendar;
pub mod cases;
pub mod coverage;
pub mod fees;
pub mod firming;
pub mod flow;
pub mod fold;
pub mod generate;
pub mod reads;
pub mod revision;
pub mod scale;
mod scenarios;
pub mod session;
pub mod swarm;
