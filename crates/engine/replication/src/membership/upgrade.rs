//! Feature level upgrades.
//!
//! The feature level is part of the state and is raised by a log entry, so that all replicas switch rules at the same
//! log index. A version that does not support the level cannot apply the log past that entry, so every member is
//! queried first.

use std::sync::atomic::Ordering;

use futures::future::join_all;
use openraft::ServerState;
use tokio::time::timeout;

use crate::errors::MembershipError;
use crate::health::status;
use crate::leadership::read_index::confirm_as_leader;
use crate::membership::changes::{changed, refused};
use crate::replica::Replica;
use crate::types::{Membership, NodeId, ProposalBytes};
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::{Command, Proposal};
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::Sequence;

/// The result of raising the feature level.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LevelChange {
    /// The previous level.
    pub from: u32,
    /// The new level.
    pub to: u32,
}

impl Replica {
    /// Raises the feature level to the highest that this version supports.
    ///
    /// # Errors
    /// Returns a [`MembershipError`] if a member does not support that level or does not respond, or if this node is
    /// not a leader with a quorum.
    pub async fn upgrade(&self) -> Result<LevelChange, MembershipError> {
        let view = self.view().await?;
        let supported_level = self.shared.peers.config().level_known;
        let unsupported: Vec<String> = self
            .levels(&view.membership)
            .await
            .into_iter()
            .filter_map(|(id, level)| match level {
                None => Some(format!("node {id} does not respond")),
                Some(level) if level < supported_level => Some(format!("node {id} supports up to level {level}")),
                Some(_) => None,
            })
            .collect();
        if !unsupported.is_empty() && !injected_bugs::is_active(Bug::LevelUnchecked) {
            return refused(format!(
                "every member must support feature level {supported_level}: {}",
                unsupported.join(", ")
            ));
        }
        self.raise(supported_level, &[]).await
    }

    /// Sets a new cluster's feature level to the highest that all members support, and applies the commands in `first`
    /// before any other commands are accepted. If that level is 1, nothing is proposed and `first` is not applied. A
    /// cluster that already has events keeps its level until an operator raises it.
    pub async fn settle(&self, first: &[Command]) {
        let pace = self.shared.peers.config().heartbeat;
        let mut published = self.published();
        let confirm = || confirm_as_leader(self.shared.raft.clone());
        loop {
            let metrics = status::metrics(&self.shared.raft);
            // A new leader must apply the entries of earlier terms before it can tell whether the cluster has any
            // events.
            if metrics.state == ServerState::Leader && self.barrier_at(confirm).await.is_ok() {
                let sequence = self.state().read(|ledger| ledger.sequence()).await;
                if sequence.is_ok_and(|sequence| sequence > Sequence(0)) {
                    break;
                }
                let own = self.shared.peers.config().level_known;
                // Ignore a member that does not respond. It was set up together with the other members, so assume that
                // it runs the same version.
                let levels = self.levels(metrics.membership_config.membership()).await;
                let level = levels.into_iter().filter_map(|(_, level)| level).fold(own, u32::min);
                match self.raise(level, first).await {
                    Ok(_) => break,
                    Err(error) => tracing::debug!(%error, "failed to set the initial feature level; will retry"),
                }
            }
            match timeout(pace, published.wait_for(|now| now.sequence > Sequence(0))).await {
                Err(_) => {}
                Ok(_) => break,
            }
        }
        self.shared.level_settled.store(true, Ordering::Relaxed);
    }

    /// Returns the highest level that each other member supports, or `None` for a member that does not respond.
    async fn levels(&self, membership: &Membership) -> Vec<(NodeId, Option<u32>)> {
        let others = membership.nodes().filter(|(id, _)| **id != self.shared.peers.me());
        let ask = |(&id, node)| async move { (id, self.contact(id, node).await.ok().map(|contact| contact.level)) };
        join_all(others.map(ask)).await
    }

    async fn raise(&self, to: u32, first: &[Command]) -> Result<LevelChange, MembershipError> {
        let now = self.state().read(|ledger| (ledger.feature_level(), ledger.time())).await;
        let (from, time) = now.map_err(|_| MembershipError::Unavailable)?;
        if from < to {
            let proposal = Proposal { level: Some(to), ..Proposal::new(time, first.to_vec()) };
            changed(self.shared.raft.client_write(ProposalBytes::new(&proposal.to_bytes())).await)?;
            tracing::info!(from, to, "feature level raised");
        }
        Ok(LevelChange { from, to: to.max(from) })
    }
}
