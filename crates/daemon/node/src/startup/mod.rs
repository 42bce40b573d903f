//! Configures each subsystem (archive, backups, replication, the client API) and starts its tasks.

pub mod archive;
pub mod backup;
pub mod replication;
pub mod server;
