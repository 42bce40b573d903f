//! Configures each subsystem and starts its tasks.

pub mod backup;
pub mod replication;
pub mod server;
