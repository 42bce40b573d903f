//! The gRPC transport between nodes: connections, the Raft service, message conversion and append streams.

pub(crate) mod append;
pub(crate) mod arrival;
pub(crate) mod commit_piggyback;
pub(crate) mod floor;
pub(crate) mod peers;
pub(crate) mod service;
pub(crate) mod timeline;
pub(crate) mod wire;
