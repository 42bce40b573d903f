//! The feature level: what the members know, and when it is raised.
//!
//! The level is part of the state and raised by an entry of the log, so that all replicas change their rules at the
//! same place. A version that does not know the level cannot go on from there: so every member is asked first.

use std::sync::atomic::Ordering;

use futures::future::join_all;
use openraft::ServerState;
use tokio::time::timeout;

use crate::errors::MembershipError;
use crate::health::status;
use crate::membership::changes::{changed, refused};
use crate::replica::Replica;
use crate::types::{Membership, NodeId, ProposalBytes};
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::{Command, Proposal};
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::Sequence;

/// A raised level.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Upgraded {
    /// The level until now.
    pub from: u32,
    /// The level from now on.
    pub to: u32,
}

impl Replica {
    /// Raises the feature level to the newest that this version knows.
    ///
    /// # Errors
    /// When a member does not know it or does not answer; see [`MembershipError`].
    pub async fn upgrade(&self) -> Result<Upgraded, MembershipError> {
        let view = self.view().await?;
        let known = self.shared.peers.config().level_known;
        let lacking: Vec<String> = self
            .levels(&view.membership)
            .await
            .into_iter()
            .filter_map(|(id, level)| match level {
                None => Some(format!("node {id} does not answer")),
                Some(level) if level < known => Some(format!("node {id} knows up to level {level}")),
                Some(_) => None,
            })
            .collect();
        if !lacking.is_empty() && !injected_bugs::is_active(Bug::LevelUnasked) {
            return refused(format!("level {known} has to be known to every member: {}", lacking.join(", ")));
        }
        self.raise(known, &[]).await
    }

    /// Lets a new cluster begin with the newest level that its members know and with these commands, before it takes
    /// others. One that has a history keeps its level until an operator raises it.
    pub async fn settle(&self, first: &[Command]) {
        let pace = self.shared.peers.config().heartbeat;
        let mut published = self.published();
        loop {
            let metrics = status::metrics(&self.shared.raft);
            // A leader has to apply what it took over before it knows whether that is a history.
            if metrics.state == ServerState::Leader && self.barrier().await.is_ok() {
                let sequence = self.state().read(|ledger| ledger.sequence()).await;
                if sequence.is_ok_and(|sequence| sequence > Sequence(0)) {
                    break;
                }
                let own = self.shared.peers.config().level_known;
                // Who does not answer was configured with the others, and runs what they run.
                let levels = self.levels(metrics.membership_config.membership()).await;
                let level = levels.into_iter().filter_map(|(_, level)| level).fold(own, u32::min);
                match self.raise(level, first).await {
                    Ok(_) => break,
                    Err(error) => tracing::debug!(%error, "the feature level is not settled yet"),
                }
            }
            match timeout(pace, published.wait_for(|now| now.sequence > Sequence(0))).await {
                Err(_) => {}
                Ok(_) => break,
            }
        }
        self.shared.level_settled.store(true, Ordering::Relaxed);
    }

    /// The newest level that each other member knows; `None` when it does not answer.
    async fn levels(&self, membership: &Membership) -> Vec<(NodeId, Option<u32>)> {
        let others = membership.nodes().filter(|(id, _)| **id != self.shared.peers.me());
        let ask = |(&id, node)| async move { (id, self.contact(id, node).await.ok().map(|contact| contact.level)) };
        join_all(others.map(ask)).await
    }

    async fn raise(&self, to: u32, first: &[Command]) -> Result<Upgraded, MembershipError> {
        let now = self.state().read(|ledger| (ledger.feature_level(), ledger.time())).await;
        let (from, time) = now.map_err(|_| MembershipError::Unavailable)?;
        if from < to {
            let proposal = Proposal { level: Some(to), ..Proposal::new(time, first.to_vec()) };
            changed(self.shared.raft.client_write(ProposalBytes::new(&proposal.to_bytes())).await)?;
            tracing::info!(from, to, "feature level raised");
        }
        Ok(Upgraded { from, to: to.max(from) })
    }
}
