//! Test support for the core: a harness that drives a ledger as the store does, a fold that rebuilds the state from the
//! events alone, and a generator of conflicting command sequences.
//!
//! Each test binary uses only part of this crate.
#![allow(dead_code)]

pub mod bench;
pub mod cases;
pub mod coverage;
pub mod firming;
pub mod flow;
pub mod fold;
pub mod generate;
pub mod reads;
pub mod scale;
pub mod session;
pub mod swarm;
