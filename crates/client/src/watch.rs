//! Every record of the ledger, from any sequence, over failures of nodes.

use tonic::{Request, Streaming};

use crate::api;
use crate::api::event_service_client::EventServiceClient;
use crate::calls::Client;
use crate::connect::{MESSAGE_BYTES_MAX, retry_at};
use crate::error::{ClientError, Refusal};

/// A stream of records that resumes by itself, without gap or repetition.
#[derive(Debug)]
pub struct Watch {
    client: Client,
    /// The next event; 0 until it is known which one that is.
    from_sequence: u64,
    filter: Option<api::EventFilter>,
    stream: Option<(String, Streaming<api::WatchResponse>)>,
    /// A record of which more is to come.
    begun: Option<api::Record>,
}

impl Watch {
    pub(crate) fn new(client: Client, from_sequence: u64, filter: Option<api::EventFilter>) -> Self {
        Self { client, from_sequence, filter, stream: None, begun: None }
    }

    /// The next records, whole, once there are some, or how far the ledger has been looked at. Waits as
    /// long as it takes. Dropping the future loses nothing.
    ///
    /// # Errors
    /// When the request is refused for good, or no node can be reached until the deadline.
    pub async fn next(&mut self) -> Result<api::WatchResponse, ClientError> {
        loop {
            if self.from_sequence == 0 {
                // Were the node to choose, what happens while the stream breaks would be lost until its first message.
                self.from_sequence = self.next_sequence().await?;
            }
            if self.stream.is_none() {
                self.stream = Some(self.open().await?);
            }
            let Some((endpoint, stream)) = &mut self.stream else { continue };
            match stream.message().await {
                Ok(Some(response)) => {
                    self.from_sequence = response.through_sequence.saturating_add(1);
                    return Ok(whole(&mut self.begun, response));
                }
                Ok(None) => self.client.nodes.move_on(endpoint),
                Err(status) => {
                    let refusal = Refusal::from(status);
                    if !refusal.is_retryable() {
                        return Err(ClientError::Refused(refusal));
                    }
                    self.client.nodes.move_on(endpoint);
                }
            }
            self.stream = None;
        }
    }

    /// The event that happens next.
    async fn next_sequence(&self) -> Result<u64, ClientError> {
        let page = Some(api::Page { size: 1, ..api::Page::default() });
        let last = self.client.list_assets(api::ListAssetsRequest { page, consistency: None }).await?.position;
        Ok(last.map_or(0, |last| last.sequence) + 1)
    }

    async fn open(&self) -> Result<(String, Streaming<api::WatchResponse>), ClientError> {
        retry_at(&self.client.nodes, &self.client.options, |channel, _| {
            let mut node = EventServiceClient::new(channel).max_decoding_message_size(MESSAGE_BYTES_MAX);
            // Without a time to end at: it is to go on.
            let request = api::WatchRequest { from_sequence: self.from_sequence, filter: self.filter.clone() };
            let head = self.client.head.clone();
            async move { node.watch(head.ask(Request::new(request))).await.map(|response| head.answered(response)) }
        })
        .await
    }
}

/// Puts the parts of a record together that is too large for one message: it is given when it is whole, and
/// until then the looking has not come to it.
fn whole(begun: &mut Option<api::Record>, mut response: api::WatchResponse) -> api::WatchResponse {
    if let Some(first) = response.records.first_mut()
        && let Some(mut known) = begun.take_if(|known| known.position == first.position)
    {
        known.events.append(&mut first.events);
        known.continues = first.continues;
        *first = known;
    }
    if let Some(last) = response.records.pop_if(|last| last.continues) {
        *begun = Some(last);
    }
    if let Some(first) = begun.as_ref().and_then(|known| known.events.first()) {
        response.through_sequence = first.sequence.saturating_sub(1);
    }
    response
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
    fn a_record_in_parts_is_given_once_and_whole() {
        let mut begun = None;
        let before = api::Record { position: Some(api::Position::default()), ..record(&[3], false) };
        let first = api::WatchResponse { records: vec![before.clone(), record(&[4, 5], true)], through_sequence: 5 };
        let told = whole(&mut begun, first);
        assert_eq!((told.records, told.through_sequence), (vec![before], 3));
        let more = api::WatchResponse { records: vec![record(&[6], true)], through_sequence: 6 };
        assert_eq!(whole(&mut begun, more), api::WatchResponse { records: Vec::new(), through_sequence: 3 });
        let last = api::WatchResponse { records: vec![record(&[7], false)], through_sequence: 9 };
        let told = whole(&mut begun, last);
        assert_eq!((told.records, told.through_sequence), (vec![record(&[4, 5, 6, 7], false)], 9));
        assert_eq!(begun, None);
    }
}
