//! Streams the ledger's records from any sequence number, and resumes after node failures.

use futures::future::BoxFuture;
use tonic::{Response, Streaming};

use crate::calls::Client;
use crate::connect::{MESSAGE_BYTES_MAX, retry_at};
use crate::error::ClientError;
use crate::failover::OVERDUE_MIN;
use crate::metadata::StreamTimeline;
use crate::stream::{NodeStream, Reconnect};
use counterfoil_proto::v1 as api;
use counterfoil_proto::v1::event_service_client::EventServiceClient;

type WatchCall = Response<Streaming<api::WatchResponse>>;

/// A stream of records that resumes automatically, without gaps or duplicates.
#[derive(Debug)]
pub struct Watch {
    client: Client,
    /// The sequence number of the next event; 0 until the current end of the journal is known.
    from_sequence: u64,
    filter: Option<api::EventFilter>,
    timeline: StreamTimeline,
    stream: Option<NodeStream<api::WatchResponse>>,
    /// A partly received record.
    partial: Option<api::Record>,
}

impl Watch {
    pub(crate) fn new(client: Client, from_sequence: u64, filter: Option<api::EventFilter>) -> Self {
        Self { client, from_sequence, filter, timeline: StreamTimeline::default(), stream: None, partial: None }
    }

    /// Sets the [timeline](Self::timeline) that was saved with the start position. If a restore has discarded that
    /// position, [`Self::next`] fails with `TIMELINE_DIVERGED`.
    #[must_use]
    pub fn with_timeline(self, timeline: impl Into<String>) -> Self {
        Self { timeline: StreamTimeline(timeline.into()), ..self }
    }

    /// Returns the timeline to save with a message's `through_sequence`. It is empty until a node reports one.
    #[must_use]
    pub fn timeline(&self) -> &str {
        &self.timeline.0
    }

    /// Opens the stream unless it is open, so that a node checks the position. The subscription is then live: it misses
    /// no later event. [`Self::next`] does this too.
    ///
    /// # Errors
    /// Returns the same errors as [`Self::next`].
    pub async fn connect(&mut self) -> Result<(), ClientError> {
        if self.from_sequence == 0 {
            // Choose the start sequence on the client. If the node chose it and the stream broke before its first
            // message, the client would not know where to resume, and events would be lost.
            self.from_sequence = self.client.next_sequence().await?;
            self.timeline = StreamTimeline::default();
        }
        if self.stream.is_none() {
            let (endpoint, response) = self.open().await?;
            self.timeline.receive(&response);
            self.stream = Some(NodeStream::new(&self.client, endpoint, self.client.metadata.receive(response)));
        }
        Ok(())
    }

    /// Waits, without a timeout, for the next complete records or for a progress update in `through_sequence`. This
    /// method is cancel safe.
    ///
    /// # Errors
    /// Returns an error if a node returns a non-retryable error, or if no node is reachable or the archive stays
    /// unavailable until the deadline.
    pub async fn next(&mut self) -> Result<api::WatchResponse, ClientError> {
        let mut reconnect = Reconnect::new();
        loop {
            self.connect().await?;
            let Some(stream) = &mut self.stream else { continue };
            let interruption = match stream.message().await {
                Ok(response) => {
                    self.from_sequence = response.through_sequence.saturating_add(1);
                    self.timeline.adopt(&response.timeline);
                    return Ok(reassemble(&mut self.partial, response));
                }
                Err(interruption) => interruption,
            };
            self.stream = None;
            reconnect.pause(&self.client, interruption).await?;
        }
    }

    fn open(&self) -> BoxFuture<'_, Result<(String, WatchCall), ClientError>> {
        Box::pin(async move {
            // The request has no timeout, because the stream is open-ended.
            let request = &api::WatchRequest { from_sequence: self.from_sequence, filter: self.filter.clone() };
            retry_at(&self.client.nodes, &self.client.options, Some(OVERDUE_MIN), move |channel, _| async move {
                let mut node = EventServiceClient::new(channel).max_decoding_message_size(MESSAGE_BYTES_MAX);
                node.watch(self.client.metadata.attach(self.timeline.request(request.clone())?)).await
            })
            .await
        })
    }
}

/// Reassembles a record that was split across messages. The record is returned only when it is complete, and until then
/// `through_sequence` stops just before it.
fn reassemble(partial: &mut Option<api::Record>, mut response: api::WatchResponse) -> api::WatchResponse {
    if let Some(first) = response.records.first_mut()
        && let Some(mut record) = partial.take_if(|record| record.position == first.position)
    {
        record.events.append(&mut first.events);
        record.continues = first.continues;
        *first = record;
    }
    if let Some(last) = response.records.pop_if(|last| last.continues) {
        *partial = Some(last);
    }
    if let Some(first) = partial.as_ref().and_then(|record| record.events.first()) {
        response.through_sequence = first.sequence.saturating_sub(1);
    }
    response
}

impl Client {
    /// Streams every record from a sequence number onward, in order, and resumes after node failures.
    #[must_use]
    pub fn watch(&self, from_sequence: u64, filter: Option<api::EventFilter>) -> Watch {
        Watch::new(self.clone(), from_sequence, filter)
    }

    /// Returns the events of the record that contains `sequence`. Waits if that event has not happened yet.
    ///
    /// # Errors
    /// Returns the same errors as [`Watch::next`].
    pub async fn record_events(&self, sequence: u64) -> Result<Vec<api::Event>, ClientError> {
        let mut watch = self.watch(sequence, None);
        loop {
            if let Some(record) = watch.next().await?.records.into_iter().next() {
                return Ok(record.events);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(sequences: &[u64], continues: bool) -> api::Record {
        let event = |sequence: &u64| api::Event { sequence: *sequence, ..api::Event::default() };
        let position = Some(api::Position { sequence: 4, ..api::Position::default() });
        api::Record { position, events: sequences.iter().map(event).collect(), continues, ..api::Record::default() }
    }

    #[test]
    fn a_split_record_is_delivered_once_and_complete() {
        let mut partial = None;
        let before = api::Record { position: Some(api::Position::default()), ..record(&[3], false) };
        let first = api::WatchResponse {
            records: vec![before.clone(), record(&[4, 5], true)],
            through_sequence: 5,
            ..Default::default()
        };
        let delivered = reassemble(&mut partial, first);
        assert_eq!((delivered.records, delivered.through_sequence), (vec![before], 3));
        let more = api::WatchResponse { records: vec![record(&[6], true)], through_sequence: 6, ..Default::default() };
        assert_eq!(
            reassemble(&mut partial, more),
            api::WatchResponse { records: Vec::new(), through_sequence: 3, ..Default::default() }
        );
        let last = api::WatchResponse { records: vec![record(&[7], false)], through_sequence: 9, ..Default::default() };
        let delivered = reassemble(&mut partial, last);
        assert_eq!((delivered.records, delivered.through_sequence), (vec![record(&[4, 5, 6, 7], false)], 9));
        assert_eq!(partial, None);
    }
}
