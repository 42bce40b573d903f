//! Configures each subsystem (backups, replication, the client API) and starts its tasks.

pub mod backup;
pub mod replication;
pub mod server;
