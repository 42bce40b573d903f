//! An in-process client of the API for a connection that outlives its HTTP request. It shares the JSON conversions and
//! their memory budget with the HTTP API.

use bytes::Bytes;
use futures::Stream;
use hyper::header::{HeaderMap, HeaderValue};
use tonic::metadata::MetadataMap;
use tonic::{Request, Response, Streaming};

use crate::accounts::AccountResolver;
use crate::decode::Symbols;
use crate::error::HttpError;
use crate::event_id::TIMELINE_METADATA;
use crate::method::Method;
use crate::request::RequestReader;
use crate::response;
use crate::text::Reservation;
use counterfoil_proto::PassThroughCodec;

/// Calls the services with the credentials of one connection.
#[derive(Clone)]
pub struct ApiClient {
    pub(crate) reader: RequestReader,
    pub(crate) accounts: AccountResolver,
}

impl ApiClient {
    /// Returns the metadata that is sent with every call.
    pub fn metadata_mut(&mut self) -> &mut HeaderMap {
        &mut self.accounts.metadata
    }

    /// Starts a call of any kind. The services poll `requests` only after they have admitted the caller.
    /// `timeline` is that of the position from which a stream resumes.
    ///
    /// # Errors
    /// Returns an error if the call fails before its first response.
    pub async fn start(
        &self,
        method: &Method,
        timeline: Option<HeaderValue>,
        requests: impl Stream<Item = Bytes> + Send + 'static,
    ) -> Result<Response<Streaming<Bytes>>, HttpError> {
        let AccountResolver { mut api, mut metadata, connection_info } = self.accounts.clone();
        if let Some(timeline) = timeline {
            metadata.insert(TIMELINE_METADATA, timeline);
        }
        let request = Request::from_parts(MetadataMap::from_headers(metadata), connection_info, requests);
        Ok(api.streaming(request, method.grpc.clone(), PassThroughCodec).await?)
    }

    /// Converts a request from JSON to protobuf. `cache` keeps the resolved names for the next request.
    ///
    /// Call this only from the `requests` of [`Self::start`], because symbols are resolved without a permission check.
    ///
    /// # Errors
    /// Returns an error if the request is invalid, a name cannot be resolved or the memory budget is exhausted.
    pub async fn encode_request(
        &self,
        method: &Method,
        json: Vec<u8>,
        cache: &mut Symbols,
    ) -> Result<Bytes, HttpError> {
        let reservation = self.reader.budget.reservation(json.len())?;
        // An error leaves the cache empty, so that a missing name is looked up again.
        let (input, symbols) = (method.descriptor.input(), std::mem::take(cache));
        let (encoded, symbols) = self.reader.encode(&input, (json, reservation), symbols, &self.accounts).await?;
        if symbols.is_cacheable() {
            *cache = symbols;
            cache.forget_missing();
        }
        Ok(encoded.into())
    }

    /// Counts `bytes` against the memory budget until the result is dropped.
    ///
    /// # Errors
    /// Returns an error if the memory budget is exhausted.
    pub fn reserve(&self, bytes: usize) -> Result<Reservation, HttpError> {
        self.reader.budget.reservation(bytes)
    }

    /// Converts a response from protobuf to JSON. `wrap` receives the JSON and the sequence after which a client can
    /// resume. The bytes that `wrap` returns count against the memory budget until they are dropped.
    ///
    /// # Errors
    /// Returns an error if the response is too large or the memory budget is exhausted.
    pub async fn decode_response(
        &self,
        method: &Method,
        encoded: Bytes,
        wrap: impl FnOnce(&[u8], Option<u64>) -> Vec<u8>,
    ) -> Result<Bytes, HttpError> {
        let (json, sequence) = response::read(method.descriptor.output(), encoded, &self.reader.budget).await?;
        self.reader.budget.keep(wrap(&json, sequence), None)
    }
}
