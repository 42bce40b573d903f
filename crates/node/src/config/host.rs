//! `node.host`: one configuration for all nodes, each of which finds itself among the members by its host's name.

use counterfoil_replication::membership::succession::SUCCESSOR_STEP;

use super::{Config, ConfigError, MemberConfig, NodeConfig, require};

impl NodeConfig {
    /// Whether `host` says who this node is.
    #[must_use]
    pub fn goes_by_host(&self) -> bool {
        !self.host.is_empty()
    }
}

impl MemberConfig {
    /// Whether the other nodes reach it at this host, with or without a domain.
    fn is_at(&self, host: &str) -> bool {
        self.raft_endpoint.strip_prefix(host).is_some_and(|rest| rest.starts_with(['.', ':']))
    }
}

impl Config {
    /// This node's own entry among the members.
    #[must_use]
    pub fn this_member(&self) -> Option<&MemberConfig> {
        self.cluster.members.iter().find(|member| match self.node.goes_by_host() {
            true => member.is_at(&self.node.host),
            false => member.id == self.node.id,
        })
    }

    /// Whether this node lost the disk that its entry among the members stood for, and has another id since.
    pub(crate) fn is_successor(&self) -> bool {
        self.this_member().is_some_and(|member| member.id != self.node.id)
    }

    /// Sets `node.id` by `node.host`, where that is given.
    pub(super) fn resolve_host(&mut self) -> Result<(), ConfigError> {
        if !self.node.goes_by_host() {
            return Ok(());
        }
        let (host, members) = (&self.node.host, &self.cluster.members);
        let ids: Vec<u64> = members.iter().filter(|member| member.is_at(host)).map(|member| member.id).collect();
        require(ids.len() == 1, "node.host", || {
            format!("{} of cluster.members have their raft_endpoint at {host:?}, and one must", ids.len())
        })?;
        require(members.iter().all(|member| member.id < SUCCESSOR_STEP), "cluster.members", || {
            format!(
                "with node.host their ids are below {SUCCESSOR_STEP}: the others are for nodes that lost their disks"
            )
        })?;
        self.node.id = ids[0];
        Ok(())
    }
}
