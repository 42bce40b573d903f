//! Backups of a running cluster: scheduling, assignment to a node, and bootstrap after a restore.
//!
//! Every node with a backup target polls the target periodically, and retains its own log entries until they are backed
//! up ([`hold`]). The leader decides from the [`schedule`] which job ([`work`]) is due and assigns the job to a
//! follower, to keep the load off the leader. Backups and check results are stored in the target; there is no other
//! persistent state. If two nodes ever run the same job, the only cost is storage space. A node runs incremental
//! backups concurrently with its other jobs.
//!
//! [`manager`] ties these parts together, [`failures`] records failed jobs, and [`restore`] turns a restored state into
//! a new cluster. The backup format is in [`counterfoil_store::backup`].

mod backoff;
pub mod failures;
pub mod hold;
mod log;
pub mod manager;
mod peer_failures;
pub mod restore;
pub mod schedule;
pub mod work;

pub use failures::Failure;
pub use hold::Hold;
pub use manager::{BackupManager, BackupManagerOptions, BackupStatus, RunError};
pub use schedule::{CronExpr, Schedule};
pub use work::{Lane, Work};
