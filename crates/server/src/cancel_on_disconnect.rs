//! Cancel on disconnect: while a session is open, the node renews the cancel-all timers of the session's accounts.
//!
//! The ledger owns the timer ([`CancelAllAfter`](counterfoil_core::command::CancelAllAfter)), and this module only
//! resets it. The orders are therefore cancelled whether the client, the connection or the leader fails.

use std::collections::BTreeMap;
use std::time::Duration;

use counterfoil_machine::{self as machine, Instant};
use counterfoil_proto::v1 as pb;
use pb::command::Body;

/// Renewals per timeout period, so that one or two may be late.
const RENEWALS_PER_TIMEOUT: u32 = 3;

/// The cancel-all timers that one session renews.
#[derive(Debug, Default)]
pub struct CancelTimers {
    /// The timeout in seconds, by account id.
    seconds: BTreeMap<u64, u32>,
    /// The start of the current renewal interval. Setting one timer must not postpone the renewal of the others.
    last: Option<Instant>,
}

/// Returns whether a command requests cancel on disconnect.
pub fn is_requested(command: &pb::Command) -> bool {
    matches!(&command.body, Some(Body::CancelAllAfter(set)) if set.while_connected)
}

/// Returns the commands of a request that set or clear a timer.
pub fn timer_commands(commands: &[pb::Command]) -> Vec<pb::CancelAllAfter> {
    let timer = |command: &pb::Command| match command.body {
        Some(Body::CancelAllAfter(set)) => Some(set),
        _ => None,
    };
    commands.iter().filter_map(timer).collect()
}

impl CancelTimers {
    /// Starts or stops renewals. Pass only the commands of a valid request, because one invalid command would
    /// invalidate every later batch of renewals.
    pub fn note(&mut self, commands: &[pb::CancelAllAfter]) {
        for set in commands {
            self.seconds.remove(&set.account_id);
            if self.seconds.is_empty() {
                self.last = Some(Instant::now());
            }
            if set.while_connected && set.seconds > 0 {
                self.seconds.insert(set.account_id, set.seconds);
            }
        }
    }

    /// Waits until the next renewal is due.
    pub async fn due(&self) {
        let shortest = self.seconds.values().min();
        let Some((last, seconds)) = self.last.zip(shortest) else { return std::future::pending().await };
        let between = Duration::from_secs(u64::from(*seconds)) / RENEWALS_PER_TIMEOUT;
        tokio::time::sleep(between.saturating_sub(last.elapsed())).await;
    }

    /// Returns the renewal commands, one per account.
    pub fn make(&mut self) -> Vec<pb::Command> {
        self.last = Some(Instant::now());
        let call = |(&account_id, &seconds): (&u64, &u32)| {
            let id = (u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1));
            let body = Body::CancelAllAfter(pb::CancelAllAfter { account_id, seconds, while_connected: true });
            pb::Command { id: id.to_be_bytes().to_vec().into(), linked: false, body: Some(body) }
        };
        self.seconds.iter().map(call).collect()
    }
}
