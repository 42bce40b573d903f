//! `node.host`: lets all nodes share one configuration. Each node finds itself in the member list by its host name.

use counterfoil_replication::membership::succession::SUCCESSOR_STEP;

use super::{Config, ConfigError, MemberConfig, NodeConfig, require};

impl NodeConfig {
    /// Returns whether this node is identified by `host` rather than `id`.
    #[must_use]
    pub fn is_identified_by_host(&self) -> bool {
        !self.host.is_empty()
    }
}

impl MemberConfig {
    /// Returns whether the member's Raft endpoint is on `host`, with or without a domain.
    fn is_at(&self, host: &str) -> bool {
        self.raft_endpoint.strip_prefix(host).is_some_and(|rest| rest.starts_with(['.', ':']))
    }
}

impl Config {
    /// Returns this node's entry in the member list.
    #[must_use]
    pub fn this_member(&self) -> Option<&MemberConfig> {
        self.cluster.members.iter().find(|member| match self.node.is_identified_by_host() {
            true => member.is_at(&self.node.host),
            false => member.id == self.node.id,
        })
    }

    /// Returns whether this node runs under a new id because it lost the disk that it had under its configured id.
    pub(crate) fn is_successor(&self) -> bool {
        self.this_member().is_some_and(|member| member.id != self.node.id)
    }

    /// Derives `node.id` from `node.host`, if that is set.
    pub(super) fn resolve_host(&mut self) -> Result<(), ConfigError> {
        if !self.node.is_identified_by_host() {
            return Ok(());
        }
        let (host, members) = (&self.node.host, &self.cluster.members);
        let ids: Vec<u64> = members.iter().filter(|member| member.is_at(host)).map(|member| member.id).collect();
        require(ids.len() == 1, "node.host", || {
            format!(
                "{} entries of cluster.members have their raft_endpoint at {host:?}; expected exactly one",
                ids.len()
            )
        })?;
        require(members.iter().all(|member| member.id < SUCCESSOR_STEP), "cluster.members", || {
            format!(
                "with node.host, ids must be below {SUCCESSOR_STEP}: higher ids are reserved for nodes that \
                 lost their disks"
            )
        })?;
        self.node.id = ids[0];
        Ok(())
    }
}
