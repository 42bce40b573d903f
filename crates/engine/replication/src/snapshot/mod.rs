//! Snapshot transfer between nodes, and the snapshot taken at startup when the state is ahead of the log.

pub(crate) mod on_start;
pub(crate) mod receive;
pub(crate) mod send;
