//! Repair of a corrupt Raft log or journal from the other nodes.

pub mod journal_repair;
pub mod log_repair;
