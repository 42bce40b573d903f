//! Disk stall detection. A leader with a stalled disk keeps sending heartbeats, so it stays leader while nothing is
//! acknowledged. Such a leader transfers its leadership, and any node whose disk does not recover stops.

use std::time::Duration;

use tokio::time::{Instant, MissedTickBehavior, interval, sleep};

use crate::fault::Fault;
use crate::leadership::transfer::TransferError;
use crate::replica::Replica;
use counterfoil_store::StoreError;

/// Number of disk checks per `sync_slow` period.
const CHECKS_PER_PERIOD: u32 = 4;

/// Minimum time between two transfers caused by a slow disk, so that leadership does not rotate when all disks are
/// slow.
const TRANSFER_COOLDOWN: Duration = Duration::from_secs(30);

/// The action to take for the log I/O in progress.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Step {
    Nothing,
    Transfer,
    End,
}

fn step(
    running: Option<Duration>,
    slow: Duration,
    hung: Duration,
    leads: bool,
    last_transfer: Option<Duration>,
) -> Step {
    match running {
        Some(running) if running >= hung => Step::End,
        Some(running) if running >= slow && leads && last_transfer.is_none_or(|ago| ago >= TRANSFER_COOLDOWN) => {
            Step::Transfer
        }
        _ => Step::Nothing,
    }
}

impl Replica {
    /// Monitors the log thread's I/O until the node shuts down.
    ///
    /// # Errors
    /// Returns a fault if that I/O hangs. The node must stop.
    pub async fn watch_disk(&self) -> Result<(), Fault> {
        let config = self.shared.peers.config();
        let period = (config.sync_slow / CHECKS_PER_PERIOD).max(Duration::from_millis(1));
        let mut tick = interval(period);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut last_transfer: Option<Instant> = None;
        loop {
            if tick.tick().await.elapsed() >= period {
                // The whole process may have been paused. Let the log thread run before blaming the disk.
                sleep(period).await;
            }
            let running = self.shared.log.stalled_for();
            let leads = self.shared.raft.is_leader();
            let ago = last_transfer.map(|at| at.elapsed());
            match step(running, config.sync_slow, config.sync_hung, leads, ago) {
                Step::Nothing => {}
                Step::Transfer => {
                    tracing::warn!(?running, "the disk is slow; transferring leadership");
                    last_transfer = Some(Instant::now());
                    match self.transfer_leadership(None).await {
                        Ok(leader) => tracing::info!(leader, "leadership transferred"),
                        Err(TransferError::ShuttingDown) => return Ok(()),
                        Err(error) => tracing::warn!(%error, "leadership transfer failed"),
                    }
                }
                Step::End => {
                    let seconds = running.unwrap_or_default().as_secs();
                    let path = self.shared.log.directory().to_owned();
                    let fault = Fault::Store(StoreError::Hung { path, seconds });
                    self.shared.apply.faults().report(fault.clone());
                    return Err(fault);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_disk_transfers_leadership_and_hung_disk_stops_the_node() {
        let (slow, hung) = (Duration::from_secs(1), Duration::from_secs(10));
        let at = |millis, leads, ago| step(Some(Duration::from_millis(millis)), slow, hung, leads, ago);
        assert_eq!(step(None, slow, hung, true, None), Step::Nothing);
        assert_eq!(at(999, true, None), Step::Nothing);
        assert_eq!(at(1_000, true, None), Step::Transfer);
        assert_eq!(at(1_000, false, None), Step::Nothing, "a follower has no leadership to transfer");
        assert_eq!(at(2_000, true, Some(Duration::from_secs(29))), Step::Nothing, "leadership must not rotate");
        assert_eq!(at(2_000, true, Some(TRANSFER_COOLDOWN)), Step::Transfer);
        for leads in [false, true] {
            assert_eq!(at(10_000, leads, None), Step::End);
        }
    }
}
