//! Cancel on disconnect: as long as a session lasts, the node calls again for the accounts that would lose their orders.
//!
//! The ledger keeps the time ([`CancelAllAfter`](counterfoil_core::command::CancelAllAfter)), and this only sets it anew. So it
//! does not matter who is gone: the client, the connection, or the node that led.

use std::collections::BTreeMap;
use std::time::Duration;

use counterfoil_machine::{self as machine, Instant};
use counterfoil_proto::v1 as pb;
use pb::command::Body;

/// In each time so many calls are made: one or two may be late.
const CALLS_IN_TIME: u32 = 3;

/// The accounts of one session.
#[derive(Debug, Default)]
pub struct Calls {
    /// After how many seconds each would lose its orders.
    seconds: BTreeMap<u64, u32>,
    last: Option<Instant>,
}

/// Whether a command asks for calls.
pub fn asks(command: &pb::Command) -> bool {
    matches!(&command.body, Some(Body::CancelAllAfter(set)) if set.while_connected)
}

impl Calls {
    /// Takes in what a request asks for.
    pub fn note(&mut self, commands: &[pb::Command]) {
        for command in commands {
            let Some(Body::CancelAllAfter(set)) = &command.body else { continue };
            self.seconds.remove(&set.account_id);
            if set.while_connected && set.seconds > 0 {
                self.seconds.insert(set.account_id, set.seconds);
                self.last = Some(Instant::now());
            }
        }
    }

    /// Waits until it is time to call.
    pub async fn due(&self) {
        let shortest = self.seconds.values().min();
        let Some((last, seconds)) = self.last.zip(shortest) else { return std::future::pending().await };
        let between = Duration::from_secs(u64::from(*seconds)) / CALLS_IN_TIME;
        tokio::time::sleep(between.saturating_sub(last.elapsed())).await;
    }

    /// The calls, one for each account.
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
