//! Converts the requests of a call from JSON as the services read them.
//!
//! A session must respond in request order, even to a request that cannot be converted. The gateway therefore passes an
//! empty request to the services in its place, and replaces their response with the conversion error. A retryable
//! conversion error ends the session instead, so that no later request overtakes the client's retry.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use bytes::Bytes;
use counterfoil_http::{ApiClient, HttpError, Method, Symbols};
use counterfoil_proto::v1 as pb;
use futures::StreamExt as _;
use futures::stream::BoxStream;
use prost::Message as _;
use serde::Deserialize;
use serde_json::value::RawValue;
use tokio::sync::mpsc;

use crate::window::Share;

/// A request that the services have not read yet.
pub struct JsonRequest {
    pub json: Vec<u8>,
    pub share: Share,
}

/// The errors of one call's requests.
#[derive(Default)]
pub struct ConversionErrors {
    fatal: OnceLock<HttpError>,
    /// The index and the response of each invalid request. Each keeps its share of the window, which bounds the queue.
    responses: Mutex<VecDeque<(u64, Bytes, Share)>>,
}

impl ConversionErrors {
    /// Returns the error that ended the requests, if any.
    pub fn fatal(&self) -> Option<HttpError> {
        self.fatal.get().cloned()
    }

    /// Returns the response to the request with this index, if that request was invalid.
    pub fn take_response(&self, index: u64) -> Option<Bytes> {
        self.responses().pop_front_if(|entry| entry.0 == index).map(|entry| entry.1)
    }

    fn responses(&self) -> MutexGuard<'_, VecDeque<(u64, Bytes, Share)>> {
        self.responses.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

struct Converter {
    requests: mpsc::Receiver<JsonRequest>,
    client: Arc<ApiClient>,
    method: &'static Method,
    errors: Arc<ConversionErrors>,
    symbols: Symbols,
    count: u64,
}

/// Returns the encoded requests, and records their errors in `errors`.
pub fn convert(
    requests: mpsc::Receiver<JsonRequest>,
    client: Arc<ApiClient>,
    method: &'static Method,
    errors: Arc<ConversionErrors>,
) -> BoxStream<'static, Bytes> {
    let converter = Converter { requests, client, method, errors, symbols: Symbols::default(), count: 0 };
    futures::stream::unfold(converter, |mut it| async move { Some((it.next().await?, it)) }).boxed()
}

impl Converter {
    async fn next(&mut self) -> Option<Bytes> {
        let JsonRequest { json, share } = self.requests.recv().await?;
        let index = self.count;
        self.count += 1;
        match self.client.encode_request(self.method, json.clone(), &mut self.symbols).await {
            Ok(encoded) => Some(encoded),
            Err(error) if self.method.descriptor.is_client_streaming() && !error.is_retryable() => {
                let (request_number, error) = (request_number(&json), Some(error.into_session_error()));
                let response = pb::SessionResponse { request_number, results: Vec::new(), error };
                self.errors.responses().push_back((index, response.encode_to_vec().into(), share));
                Some(Bytes::new())
            }
            Err(error) => {
                self.errors.fatal.get_or_init(|| error);
                None
            }
        }
    }
}

/// Returns the number of an invalid session request, or 0 if the number cannot be read either.
pub fn request_number(json: &[u8]) -> u64 {
    #[derive(Deserialize)]
    struct Head<'a> {
        #[serde(borrow, alias = "requestNumber")]
        request_number: &'a RawValue,
    }
    let head = serde_json::from_slice::<Head>(json).ok();
    head.and_then(|head| head.request_number.get().trim_matches('"').parse().ok()).unwrap_or_default()
}
