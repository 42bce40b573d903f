//! One call: passes its requests to the services, and queues its responses as JSON.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use counterfoil_http::{ApiClient, HttpError, Method, TIMELINE_METADATA};
use counterfoil_proto::gateway::{FROM_SEQUENCE_METADATA, HAS_ACCESS_METADATA};
use hyper::header::HeaderValue;
use tokio::sync::mpsc;
use tokio_tungstenite::tungstenite::Message;

use crate::heartbeat::Liveness;
use crate::message::{self, LEDGER_METADATA};
use crate::outbox::{Outbox, Outgoing};
use crate::requests::{self, ConversionErrors, JsonRequest};

/// A unary call, a stream or a session.
pub struct Call {
    pub id: u64,
    pub method: &'static Method,
    pub client: Arc<ApiClient>,
    /// Whether the method is `GetCaller`, whose result is sent with the ledger id.
    pub is_get_caller: bool,
    /// The timeline of the position from which a stream resumes.
    pub timeline: Option<HeaderValue>,
}

impl Call {
    /// Runs the call, and returns its last message without queueing it.
    pub async fn run(
        self,
        requests: mpsc::Receiver<JsonRequest>,
        outbox: &Outbox,
        liveness: &Liveness,
    ) -> Result<Outgoing, HttpError> {
        let (id, errors) = (self.id, Arc::new(ConversionErrors::default()));
        let requests = requests::convert(requests, self.client.clone(), self.method, errors.clone());
        // An invalid request never reaches the services, which then report a missing request. Prefer the real error.
        let response = self.client.start(self.method, self.timeline.clone(), requests).await;
        let response = response.map_err(|error| errors.fatal().unwrap_or(error))?;
        let (metadata, mut responses, _) = response.into_parts();
        let header = |key: &str| metadata.get(key).and_then(|value| value.to_str().ok());
        if !self.method.descriptor.is_server_streaming() {
            let encoded = responses.message().await?.ok_or_else(HttpError::interrupted)?;
            liveness
                .is_admitted
                .fetch_or(!self.is_get_caller || header(HAS_ACCESS_METADATA).is_some(), Ordering::Relaxed);
            // The services have finished this call, so their limits no longer cover its response.
            let _reservations = (outbox.reserve_backlog(encoded.len())?, self.client.reserve(encoded.len())?);
            let wrap = |json: &[u8], _| match self.is_get_caller {
                true => message::caller(id, header(LEDGER_METADATA), json),
                false => message::result(id, json),
            };
            return self.prepare(encoded, outbox, wrap).await;
        }
        liveness.is_admitted.store(true, Ordering::Relaxed);
        let from = header(FROM_SEQUENCE_METADATA).and_then(|from| from.parse().ok());
        outbox.send(message::open(id, from.zip(header(TIMELINE_METADATA)))).await;
        let mut index = 0;
        while let Some(encoded) = responses.message().await? {
            let encoded = errors.take_response(index).unwrap_or(encoded);
            outbox.push(self.prepare(encoded, outbox, |json, sequence| message::data(id, sequence, json)).await?);
            index += 1;
        }
        match errors.fatal() {
            Some(error) => Err(error),
            None => Ok(outbox.prepare(message::end(id)).await),
        }
    }

    /// Converts a response once the outbox has room, because JSON is several times larger than protobuf.
    async fn prepare(
        &self,
        encoded: Bytes,
        outbox: &Outbox,
        wrap: impl FnOnce(&[u8], Option<u64>) -> Vec<u8>,
    ) -> Result<Outgoing, HttpError> {
        let share = outbox.reserve(encoded.len()).await;
        let text = self.client.decode_response(self.method, encoded, wrap).await?;
        let text = text.try_into().map_err(|error| HttpError::unencodable(&std::io::Error::other(error)))?;
        Ok(Outgoing { message: Some(Message::Text(text)), _share: share })
    }
}
