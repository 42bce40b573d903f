//! Snapshot transfer between nodes.

pub(crate) mod on_start;
pub(crate) mod receive;
pub(crate) mod send;
