//! Raises the feature level.
//!
//! The feature level is part of the state and is raised by a log entry, so that all replicas switch rules at the same
//! log index. A version that does not support the level cannot apply the log past that entry. The leader therefore
//! raises the level in two steps:
//!
//! 1. To the floor, which requires only a quorum: no node replicates to a peer that does not support the floor.
//! 2. To the highest level that every member allows. A member that does not respond may run the previous release, or
//!    have a hold, so it blocks this step.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::{Instant, sleep, timeout};

use crate::errors::{MembershipError, ReadError};
use crate::health::status;
use crate::leadership::read_index::confirm_as_leader;
use crate::membership::changes::{changed, refused};
use crate::replica::Replica;
use crate::types::{NodeId, ProposalBytes};
use counterfoil_core::Ledger;
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::{Command, Proposal};
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::Sequence;
use counterfoil_machine::lock;

/// Pause between two polls of the members, while the feature level is below the one that this node supports.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// How long the leader of a new cluster waits for a member that does not respond, before it starts at the floor.
const NEW_MEMBER_WAIT: Duration = Duration::from_secs(2);

/// The result of raising the feature level.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LevelChange {
    /// The previous level.
    pub from: u32,
    /// The new level.
    pub to: u32,
}

/// The reason why a member keeps the cluster below the level that this node supports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Blocker {
    Unresponsive,
    SupportsOnly(u32),
    Holds(u32),
}

impl Blocker {
    /// Returns what keeps a member with these levels from allowing `wanted`.
    fn of(supported: u32, hold: Option<u32>, wanted: u32) -> Option<Self> {
        match hold {
            Some(hold) if hold < wanted && hold <= supported => Some(Self::Holds(hold)),
            _ => (supported < wanted).then_some(Self::SupportsOnly(supported)),
        }
    }
}

/// The members that keep the cluster below the level that this node supports. Its text names each, with the reason.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct UpgradeBlockers(BTreeMap<NodeId, Blocker>);

impl UpgradeBlockers {
    /// Returns the highest level up to `wanted` that the members allow. Every member allows the floor.
    fn allowed_level(&self, floor: u32, wanted: u32) -> u32 {
        let limit = |blocker: &Blocker| match *blocker {
            Blocker::Unresponsive => floor,
            Blocker::SupportsOnly(level) | Blocker::Holds(level) => level.max(floor),
        };
        self.0.values().map(limit).fold(wanted, u32::min)
    }

    fn has_unresponsive(&self) -> bool {
        self.0.values().any(|blocker| *blocker == Blocker::Unresponsive)
    }
}

impl fmt::Display for UpgradeBlockers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, (id, blocker)) in self.0.iter().enumerate() {
            f.write_str(if position == 0 { "" } else { ", " })?;
            match blocker {
                Blocker::Unresponsive => write!(f, "node {id} does not respond"),
                Blocker::SupportsOnly(level) => write!(f, "node {id} supports up to level {level}"),
                Blocker::Holds(level) => write!(f, "node {id} has cluster.hold_level = {level}"),
            }?;
        }
        Ok(())
    }
}

impl Replica {
    /// Returns the lowest feature level at which this node serves clients.
    #[must_use]
    pub fn level_floor(&self) -> u32 {
        self.shared.peers.config().level_floor()
    }

    /// Returns whether this node has yet to apply the raise to the floor. Until then, it must not serve clients.
    #[must_use]
    pub fn is_below_floor(&self) -> bool {
        self.applied_level() < self.level_floor()
    }

    /// Waits briefly until this node has applied the raise to the floor. A follower applies it after the leader, also
    /// in a new cluster.
    ///
    /// # Errors
    /// Returns [`ReadError::BelowFloor`] if the level is still below the floor.
    pub async fn wait_for_floor(&self) -> Result<(), ReadError> {
        if !self.is_below_floor() {
            return Ok(());
        }
        let floor = self.level_floor();
        let mut policies = self.shared.apply.principals().changes();
        let reached = async { policies.wait_for(|policy| policy.level >= floor).await.is_ok() };
        match timeout(self.shared.peers.config().barrier_timeout, reached).await {
            Ok(true) => Ok(()),
            Ok(false) => Err(ReadError::ShuttingDown),
            Err(_) => Err(ReadError::BelowFloor),
        }
    }

    /// Returns the members that blocked the raise at the last poll, or `None` if nothing blocks one.
    #[must_use]
    pub fn upgrade_blockers(&self) -> Option<UpgradeBlockers> {
        let blockers = lock(&self.shared.upgrade_blockers).clone();
        (self.supports_higher_level() && !blockers.0.is_empty()).then_some(blockers)
    }

    /// Raises the feature level to the highest that this version supports, without waiting for the next poll.
    ///
    /// # Errors
    /// Returns a [`MembershipError`] if a member blocks the raise, or if this node is not a leader with a quorum.
    pub async fn upgrade(&self) -> Result<LevelChange, MembershipError> {
        self.view().await?;
        if !self.leadership().borrow().serving {
            return Err(MembershipError::Unavailable);
        }
        let from = self.applied_level();
        if self.supports_higher_level() {
            let blockers = self.poll_members().await;
            self.raise_as_allowed(&blockers).await?;
            if self.supports_higher_level() {
                let wanted = self.shared.peers.config().level_known;
                return refused(format!("the feature level cannot rise to {wanted}: {blockers}"));
            }
        }
        Ok(LevelChange { from, to: self.applied_level() })
    }

    /// Returns once this node may accept commands as the leader. A node that starts as the leader first raises the level
    /// as far as the members allow, and no node serves below the floor. In an empty ledger, the raise also applies the
    /// commands in `first`.
    pub async fn settle(&self, first: &[Command]) {
        let mut policies = self.shared.apply.principals().changes();
        while !self.shared.level_settled.load(Ordering::Relaxed) {
            let is_settled = match status::leader(&self.shared.raft) {
                Some((leader, _)) if leader == self.shared.peers.me() => self.settle_as_leader(first).await,
                Some(_) => !self.is_below_floor(),
                None => false,
            };
            if is_settled {
                self.shared.level_settled.store(true, Ordering::Relaxed);
            } else {
                drop(timeout(self.shared.peers.config().heartbeat, policies.changed()).await);
            }
        }
    }

    /// Makes the first attempt to raise the level. Returns `false` if it must be repeated.
    async fn settle_as_leader(&self, first: &[Command]) -> bool {
        // A new leader must apply the entries of earlier terms before it knows the level, and whether there are events.
        if self.barrier_at(|| confirm_as_leader(self.shared.raft.clone())).await.is_err() {
            return false;
        }
        let raised = if !self.supports_higher_level() {
            Ok(())
        } else if self.published().borrow().sequence == Sequence(0) {
            self.raise_empty_ledger(first).await
        } else if self.shared.start_checked.load(Ordering::Relaxed) {
            self.raise_as_allowed(&self.poll_members().await).await
        } else {
            // The checks may yet stop this node, which must then leave its data as it found it.
            return false;
        };
        raised.inspect_err(|error| tracing::debug!(%error, "failed to raise the feature level; will retry")).is_ok()
    }

    /// Raises an empty ledger in one step, because it has no state to convert.
    async fn raise_empty_ledger(&self, first: &[Command]) -> Result<(), MembershipError> {
        let config = self.shared.peers.config();
        let until = Instant::now() + NEW_MEMBER_WAIT;
        let mut blockers = self.poll_members().await;
        while blockers.has_unresponsive() && self.is_below_floor() && Instant::now() < until {
            sleep(config.heartbeat).await;
            blockers = self.poll_members().await;
        }
        self.raise(blockers.allowed_level(config.level_floor(), config.level_known), first).await
    }

    /// Polls the members while this node supports a higher level than the cluster's, and raises the level as the
    /// leader. Runs until the node shuts down.
    pub async fn raise_levels(&self) {
        let mut leadership = self.leadership();
        while self.supports_higher_level() {
            // A new leader does not wait for the interval.
            drop(timeout(POLL_INTERVAL, leadership.changed()).await);
            if !self.supports_higher_level() {
                break;
            }
            let blockers = self.poll_members().await;
            let is_serving = leadership.borrow().serving;
            if is_serving && let Err(error) = self.raise_as_allowed(&blockers).await {
                tracing::debug!(%error, "failed to raise the feature level; will retry");
            }
        }
        let level = self.applied_level();
        if let Some(hold) = self.shared.peers.config().hold_level.filter(|hold| *hold < level) {
            tracing::warn!(hold, level, "cluster.hold_level has no effect: the feature level is already higher");
        }
        std::future::pending().await
    }

    pub(crate) fn applied_level(&self) -> u32 {
        self.shared.apply.principals().access_policy().level
    }

    fn supports_higher_level(&self) -> bool {
        self.applied_level() < self.shared.peers.config().level_known
    }

    /// Queries every member, and returns those that block the level that this node supports.
    async fn poll_members(&self) -> UpgradeBlockers {
        let config = self.shared.peers.config();
        let wanted = config.level_known;
        loop {
            let membership = status::metrics(&self.shared.raft).membership_config;
            let polls = membership.nodes().map(|(&id, node)| async move {
                if id == self.shared.peers.me() {
                    return Some((id, Blocker::of(wanted, config.hold_level, wanted)?));
                }
                match self.contact(id, node).await {
                    Ok(contact) => Some((id, Blocker::of(contact.level, contact.hold_level, wanted)?)),
                    Err(_) => Some((id, Blocker::Unresponsive)),
                }
            });
            let blockers = UpgradeBlockers(join_all(polls).await.into_iter().flatten().collect());
            // A member that was added in the meantime must be queried too.
            if status::metrics(&self.shared.raft).membership_config.log_id() == membership.log_id() {
                lock(&self.shared.upgrade_blockers).clone_from(&blockers);
                return blockers;
            }
        }
    }

    /// Raises the level to the floor, and then as far as the members allow. Every ledger thus passes through the
    /// conversions that the previous release made.
    async fn raise_as_allowed(&self, blockers: &UpgradeBlockers) -> Result<(), MembershipError> {
        let config = self.shared.peers.config();
        self.raise(config.level_floor(), &[]).await?;
        if injected_bugs::is_active(Bug::LevelUnchecked) {
            return self.raise(config.level_known, &[]).await;
        }
        self.raise(blockers.allowed_level(config.level_floor(), config.level_known), &[]).await
    }

    /// Raises the level to `to` and applies `commands`, unless the cluster is already at that level.
    async fn raise(&self, to: u32, commands: &[Command]) -> Result<(), MembershipError> {
        let from = self.applied_level();
        if from >= to {
            return Ok(());
        }
        let time = self.state().read(Ledger::time).await.map_err(|_| MembershipError::Unavailable)?;
        let proposal = Proposal { level: Some(to), ..Proposal::new(time, commands.to_vec()) };
        changed(self.shared.raft.client_write(ProposalBytes::new(&proposal.to_bytes())).await)?;
        tracing::info!(from, to, "feature level raised");
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_member_blocks_with_the_lower_of_its_version_and_its_hold() {
        for (supported, hold, expected) in [
            (7, None, None),
            (8, None, None),
            (7, Some(7), None),
            (7, Some(9), None),
            (7, Some(6), Some(Blocker::Holds(6))),
            (6, None, Some(Blocker::SupportsOnly(6))),
            (6, Some(7), Some(Blocker::SupportsOnly(6))),
            (6, Some(5), Some(Blocker::Holds(5))),
        ] {
            assert_eq!(Blocker::of(supported, hold, 7), expected, "{supported} {hold:?}");
        }
    }

    #[test]
    fn the_lowest_member_sets_the_level_but_none_blocks_the_floor() {
        let allowed =
            |blockers: &[Blocker]| UpgradeBlockers((1..).zip(blockers.to_vec()).collect()).allowed_level(5, 7);
        assert_eq!(allowed(&[]), 7);
        assert_eq!(allowed(&[Blocker::Holds(6)]), 6);
        assert_eq!(allowed(&[Blocker::Holds(6), Blocker::Unresponsive]), 5);
        assert_eq!(allowed(&[Blocker::SupportsOnly(4)]), 5);
    }
}
