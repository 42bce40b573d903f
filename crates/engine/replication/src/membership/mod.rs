//! Cluster membership: bootstrap, membership changes, node replacement, feature levels and recovery from quorum loss.

pub(crate) mod absence;
pub(crate) mod bootstrap;
pub(crate) mod changes;
pub(crate) mod fencing;
pub(crate) mod moves;
pub(crate) mod presence;
pub mod recover;
pub(crate) mod roster;
pub mod succession;
pub(crate) mod upgrade;
