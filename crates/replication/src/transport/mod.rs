//! The gRPC transport between nodes.

pub(crate) mod append;
pub(crate) mod commit_piggyback;
pub(crate) mod peers;
pub(crate) mod purged;
pub(crate) mod service;
pub(crate) mod wire;
