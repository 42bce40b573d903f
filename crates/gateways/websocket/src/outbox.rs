//! The queue of a connection's outgoing messages, and the loop that writes them.
//!
//! A call reads its next response only after it has queued the previous one. A client that does not read therefore
//! stalls its own streams, and the services see a slow reader as they do over gRPC.

use std::sync::atomic::Ordering;

use counterfoil_http::HttpError;
use futures::{Sink, SinkExt as _};
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::{Error, Message};

use crate::Config;
use crate::connection::CloseCause;
use crate::window::{Share, Window};

/// The size of the queue, measured before the conversion to JSON.
const QUEUE_BYTES: u32 = 64 << 10;
/// The total size of the unary responses that may wait for room in the queue.
const BACKLOG_BYTES: u32 = 16 << 20;

/// A message with its share of the queue.
pub struct Outgoing {
    /// `None` only flushes the connection.
    pub message: Option<Message>,
    pub _share: Share,
}

/// The sending side of the queue. Cheap to clone.
#[derive(Clone)]
pub struct Outbox {
    window: Window,
    backlog: Window,
    sender: mpsc::Sender<Outgoing>,
}

impl Outbox {
    pub fn new() -> (Self, mpsc::Receiver<Outgoing>) {
        let window = Window::new(QUEUE_BYTES);
        let (sender, receiver) = mpsc::channel(window.messages_max());
        (Self { window, backlog: Window::new(BACKLOG_BYTES), sender }, receiver)
    }

    /// Counts a unary response that is not queued yet. Fails if the client has left too many responses unread.
    pub fn reserve_backlog(&self, bytes: usize) -> Result<Share, HttpError> {
        self.backlog.try_reserve(bytes).ok_or_else(|| HttpError::overloaded("unread responses on this connection"))
    }

    /// Waits until the queue has room for a message of this size.
    pub async fn reserve(&self, bytes: usize) -> Share {
        self.window.reserve(bytes).await
    }

    /// Waits until the queue has room for this message.
    pub async fn prepare(&self, message: Message) -> Outgoing {
        let share = self.reserve(message.len()).await;
        Outgoing { message: Some(message), _share: share }
    }

    /// Queues a message that has room.
    pub fn push(&self, outgoing: Outgoing) {
        // This fails only if the connection has ended.
        let _ = self.sender.try_send(outgoing);
    }

    /// Waits for room and queues a message.
    pub async fn send(&self, message: Message) {
        self.push(self.prepare(message).await);
    }
}

/// Writes the queued messages until the connection fails. Messages that are ready together share one flush.
pub async fn write(
    queue: &mut mpsc::Receiver<Outgoing>,
    sink: &mut (impl Sink<Message, Error = Error> + Unpin),
    config: &Config,
) -> CloseCause {
    let mut batch = Vec::new();
    while queue.recv_many(&mut batch, usize::MAX).await > 0 {
        let texts = batch.iter().filter(|it| matches!(it.message, Some(Message::Text(_)))).count();
        let writing = async {
            for message in batch.iter().filter_map(|it| it.message.clone()) {
                sink.feed(message).await?;
            }
            sink.flush().await
        };
        match timeout(config.write_timeout, writing).await {
            Ok(Ok(())) => config.counters.sent.fetch_add(texts as u64, Ordering::Relaxed),
            Ok(Err(error)) => return error.into(),
            Err(_) => return CloseCause::SlowReader,
        };
        // The messages keep their shares of the queue and of the memory budget until they are written.
        batch.clear();
    }
    CloseCause::Disconnected
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_backlog_refuses_responses_until_one_is_queued() {
        let (outbox, _queue) = Outbox::new();
        let mut shares: Vec<_> = (0..16).map(|_| outbox.reserve_backlog(1 << 20).expect("room")).collect();
        assert!(outbox.reserve_backlog(1).is_err_and(|error| error.is_retryable()));
        shares.pop();
        assert!(outbox.reserve_backlog(1 << 20).is_ok());
    }
}
