//! A server stream on one node, and the choice of the next node after it ends.

use std::fmt;

use tonic::{Status, Streaming};

use crate::calls::Client;
use crate::connect::Backoff;
use crate::error::{ClientError, Refusal};
use crate::failover::{Concern, NewLeader};
use counterfoil_machine::Instant;

/// An open stream.
pub(crate) struct NodeStream<M> {
    endpoint: String,
    messages: Streaming<M>,
    new_leader: NewLeader,
}

impl<M> fmt::Debug for NodeStream<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("NodeStream").field("endpoint", &self.endpoint).finish_non_exhaustive()
    }
}

/// The reason why a stream ended.
pub(crate) enum Interruption {
    /// The node at this endpoint closed the stream, or failed.
    Failed(String, Box<Refusal>),
    /// The node is hung, and the node at this endpoint leads.
    NewLeader(String),
}

impl<M> NodeStream<M> {
    pub(crate) fn new(client: &Client, endpoint: String, messages: Streaming<M>) -> Self {
        Self { new_leader: client.nodes.new_leader(&endpoint, Concern::OpenStream), endpoint, messages }
    }

    /// Waits for the next message. After an error, the stream must be dropped. This method is cancel safe.
    pub(crate) async fn message(&mut self) -> Result<M, Interruption> {
        let message = tokio::select! {
            biased;
            message = self.messages.message() => message,
            leader = &mut self.new_leader => return Err(Interruption::NewLeader(leader)),
        };
        let message = message.and_then(|it| it.ok_or_else(|| Status::unavailable("the node closed the stream")));
        message.map_err(|status| Interruption::Failed(self.endpoint.clone(), Box::new(status.into())))
    }
}

/// Decides where and when a stream that has ended is opened again.
#[derive(Debug)]
pub(crate) struct Reconnect {
    backoff: Backoff,
    /// The time of the first failure of the archive.
    archive_failed_at: Option<Instant>,
}

impl Reconnect {
    pub(crate) const fn new() -> Self {
        Self { backoff: Backoff::new(), archive_failed_at: None }
    }

    /// Chooses the next node and backs off, to avoid a tight loop if every node accepts the stream and then ends it.
    pub(crate) async fn pause(&mut self, client: &Client, interruption: Interruption) -> Result<(), ClientError> {
        let (nodes, deadline) = (&client.nodes, client.options.deadline);
        match interruption {
            Interruption::NewLeader(leader) => nodes.follow(&leader),
            Interruption::Failed(_, refusal) if !refusal.is_retryable() => return Err(ClientError::Refused(*refusal)),
            Interruption::Failed(endpoint, refusal) if refusal.is_archive_unavailable() => {
                if self.archive_failed_at.get_or_insert_with(Instant::now).elapsed() >= deadline {
                    // The archive may be unreachable only from this node, so the caller's next attempt uses another
                    // node.
                    nodes.move_on(&endpoint);
                    return Err(ClientError::Deadline { waited: deadline, last: format!("{endpoint}: {refusal}") });
                }
                self.backoff.pause_after(&refusal).await;
            }
            Interruption::Failed(endpoint, _) => {
                nodes.move_on(&endpoint);
                self.backoff.pause().await;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use tonic::Code;
    use tonic_types::{ErrorDetails, StatusExt as _};

    use super::*;
    use crate::connect::ClientOptions;

    #[tokio::test(start_paused = true)]
    async fn a_stream_reports_a_failure_of_the_archive_at_the_deadline_and_then_changes_nodes() {
        let client = Client::new(&["http://a:1", "http://b:2"], ClientOptions::default()).expect("endpoints");
        let details = ErrorDetails::with_error_info("ARCHIVE_UNAVAILABLE", "counterfoil", HashMap::new());
        let status = Status::with_error_details(Code::Unavailable, "the archive is down", details);
        let failure = || Interruption::Failed("http://a:1".to_owned(), Box::new(status.clone().into()));
        let (mut reconnect, mut tries) = (Reconnect::new(), 0);
        while reconnect.pause(&client, failure()).await.is_ok() {
            tries += 1;
            assert_eq!(client.nodes.current().0, "http://a:1");
        }
        assert!((15..=30).contains(&tries), "{tries}");
        assert_eq!(client.nodes.current().0, "http://b:2");
    }
}
