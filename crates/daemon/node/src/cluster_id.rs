//! The cluster id, derived from the cluster's name.

use crate::config::Config;
use counterfoil_store::identity::ClusterId;

/// Returns the configured cluster's id. It is a hash of the name, so all nodes with that name share it.
#[must_use]
pub fn cluster_id(config: &Config) -> ClusterId {
    cluster_id_of(&config.cluster.name)
}

/// Returns the id of the cluster with this name.
#[must_use]
pub fn cluster_id_of(name: &str) -> ClusterId {
    let digest = blake3::hash(name.as_bytes());
    let mut id = [0; 16];
    id.copy_from_slice(&digest.as_bytes()[..16]);
    ClusterId(u128::from_be_bytes(id))
}
