//! Heartbeats, and the timeouts of a connection.
//!
//! The services renew cancel-on-disconnect timers while any data arrives on a session's connection. A browser's network
//! process responds to ping frames even while the page is frozen, so a connection with a session gets no ping frames. It
//! gets text messages instead, to which only the application can respond.
//!
//! The timeouts count ticks instead of measuring time, so that a stall of this node does not look like silence.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bytes::Bytes;
use tokio::time::sleep;
use tokio_tungstenite::tungstenite::Message;

use crate::connection::CloseCause;
use crate::message;
use crate::outbox::Outbox;

/// The heartbeat interval of a session. The services stop renewing cancel-on-disconnect timers after twice this time
/// without data.
const TICK: Duration = Duration::from_secs(1);
/// The interval between ping frames on a connection without a session.
const PING_FRAME_TICKS: u64 = 10;
/// The silence after which a connection is closed.
const SILENT_TICKS_MAX: u64 = 30;
/// The time within which a call must succeed, so that a client without credentials cannot keep a connection.
const FIRST_CALL_TICKS_MAX: u64 = 60;

/// The evidence that a connection is in use.
#[derive(Debug, Default)]
pub struct Liveness {
    /// A message has arrived since the last tick.
    pub has_received: AtomicBool,
    /// A call has succeeded.
    pub is_admitted: AtomicBool,
}

/// Sends heartbeats until the connection times out.
pub async fn run(liveness: &Liveness, has_session: impl Fn() -> bool, outbox: &Outbox) -> CloseCause {
    let (mut tick, mut silent_ticks) = (0, 0);
    loop {
        sleep(TICK).await;
        tick += 1;
        silent_ticks = if liveness.has_received.swap(false, Ordering::Relaxed) { 0 } else { silent_ticks + 1 };
        if silent_ticks >= SILENT_TICKS_MAX {
            return CloseCause::Timeout(format!("no response to heartbeats for {SILENT_TICKS_MAX} seconds"));
        }
        if tick >= FIRST_CALL_TICKS_MAX && !liveness.is_admitted.load(Ordering::Relaxed) {
            return CloseCause::Timeout(format!(
                "no call succeeded within {FIRST_CALL_TICKS_MAX} seconds of connecting"
            ));
        }
        if has_session() {
            outbox.send(message::ping(tick)).await;
        } else if tick % PING_FRAME_TICKS == 0 {
            outbox.send(Message::Ping(Bytes::new())).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::{Instant, timeout};

    use super::*;

    /// Returns the seconds for which a connection lasts, up to 100, and its numbers of text heartbeats and ping frames.
    async fn observe(has_session: bool, is_admitted: bool, responds: bool) -> (u64, usize, usize) {
        let liveness = Liveness { is_admitted: is_admitted.into(), ..Liveness::default() };
        let ((outbox, mut queue), start, mut messages) = (Outbox::new(), Instant::now(), Vec::new());
        let client = async {
            while let Some(outgoing) = queue.recv().await {
                messages.extend(outgoing.message);
                liveness.has_received.store(responds, Ordering::Relaxed);
            }
        };
        tokio::select! {
            _ = run(&liveness, || has_session, &outbox) => {}
            _ = timeout(Duration::from_millis(100_500), client) => {}
        }
        let frames = messages.iter().filter(|message| message.is_ping()).count();
        (start.elapsed().as_secs(), messages.len() - frames, frames)
    }

    #[tokio::test(start_paused = true)]
    async fn a_session_gets_no_ping_frames() {
        assert_eq!(observe(true, true, true).await, (100, 100, 0));
        assert_eq!(observe(false, true, true).await, (100, 0, 10));
    }

    #[tokio::test(start_paused = true)]
    async fn silent_and_unauthenticated_clients_time_out() {
        assert_eq!(observe(true, true, false).await.0, 30);
        assert_eq!(observe(false, false, true).await.0, 60);
    }
}
