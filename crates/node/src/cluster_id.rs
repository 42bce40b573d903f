//! The cluster id, derived from the cluster's name.

use crate::config::Config;
use counterfoil_store::identity::ClusterId;

/// A cluster's identity is its name's digest: whoever is configured with the name is meant.
#[must_use]
pub fn cluster_id(config: &Config) -> ClusterId {
    cluster_id_of(&config.cluster.name)
}

/// The identity of the cluster of this name.
#[must_use]
pub fn cluster_id_of(name: &str) -> ClusterId {
    let digest = blake3::hash(name.as_bytes());
    let mut id = [0; 16];
    id.copy_from_slice(&digest.as_bytes()[..16]);
    ClusterId(u128::from_be_bytes(id))
}
