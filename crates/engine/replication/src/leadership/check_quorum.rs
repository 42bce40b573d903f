//! CheckQuorum: a leader that gets no responses from a quorum lets the other nodes elect a new one.
//!
//! An openraft leader does not step down in that case. It keeps sending periodic heartbeats, and an extra heartbeat for
//! each linearizable read. If the network delivers the heartbeats but drops the responses, the followers never time
//! out, and the cluster has no working leader for as long as that lasts. So the leader stops sending for long enough
//! that the others can hold an election. It then resumes its heartbeats, in case they could not elect a leader either.
//!
//! That takes over a second, so it is only the fallback. A leader reports missing responses in its heartbeats much
//! earlier, and the followers replace it if they cannot reach it either (see [`super::liveness`]).
//!
//! openraft's `quorum_loss_probe_interval` is not used, because its pause starts as soon as the lease expires. Every
//! stall of the leader for longer than one lease would then cause an election.

use openraft::Instant as _;
use openraft::ServerState;
use openraft::async_runtime::watch::WatchReceiver as _;

use crate::fault::Fault;
use crate::health::status::Leadership;
use crate::replica::Replica;

/// Length of the pause, in maximum election timeouts: one for the election to start and one for it to finish.
const PAUSE_ELECTION_TIMEOUTS: u32 = 2;

impl Replica {
    /// Runs CheckQuorum until the node shuts down.
    ///
    /// # Errors
    /// Never fails. It returns a `Result` so that it can be supervised like the other tasks.
    pub async fn check_quorum(&self) -> Result<(), Fault> {
        let me = self.shared.peers.me();
        let config = self.shared.peers.config();
        let leads = |now: &Leadership| now.leader.as_ref().is_some_and(|(id, _)| *id == me);
        let mut leadership = self.leadership();
        loop {
            let has_lost_quorum = |now: &Leadership| leads(now) && !now.serving;
            let alone = has_lost_quorum(&leadership.borrow_and_update());
            if alone {
                // Wait before pausing the heartbeats. A new leader may not have received its first responses yet, and a
                // leader that stalled briefly will soon receive responses again. In both cases an election would only
                // cause a longer outage.
                let regained = leadership.wait_for(|now| !has_lost_quorum(now));
                if tokio::time::timeout(config.quorum_loss, regained).await.is_err() {
                    self.shared.peers.set_quorum_lost(true);
                    self.pause_heartbeats().await;
                }
            } else {
                self.shared.peers.set_quorum_lost(false);
            }
            // A stopping node publishes no more leadership changes. The loop need not detect that, because the
            // supervisor then aborts this task.
            let _ = tokio::time::timeout(config.quorum_loss, leadership.changed()).await;
        }
    }

    /// Makes the next heartbeats report whether a quorum has been silent for the minimum election timeout. Call it
    /// once per heartbeat interval.
    pub(crate) fn note_missing_responses(&self) {
        let config = self.shared.peers.config();
        // The silence is measured at whole intervals, so a limit between two of them does not depend on jitter.
        let silence_max = config.election_min - config.heartbeat / 2;
        let metrics = self.shared.raft.metrics();
        let metrics = metrics.borrow_watched();
        let is_alone = metrics.membership_config.voter_ids().eq([metrics.id]);
        let is_silent = metrics.last_quorum_acked.is_some_and(|acked| acked.elapsed() >= silence_max);
        self.shared.peers.set_unanswered(metrics.state == ServerState::Leader && !is_alone && is_silent);
    }

    async fn pause_heartbeats(&self) {
        tracing::warn!("no response from a majority; pausing heartbeats so that the other nodes can elect a leader");
        self.shared.peers.set_paused(true);
        tokio::time::sleep(self.shared.peers.config().election_max * PAUSE_ELECTION_TIMEOUTS).await;
        self.shared.peers.set_paused(false);
    }
}
