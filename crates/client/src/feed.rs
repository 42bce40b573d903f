//! The streams of market data, over failures of nodes.

use tonic::transport::Channel;
use tonic::{Request, Response, Status, Streaming};

use crate::api;
use crate::api::market_data_service_client::MarketDataServiceClient;
use crate::calls::Client;
use crate::connect::{MESSAGE_BYTES_MAX, retry_at};
use crate::error::{ClientError, Refusal};

/// The request for a stream of market data.
pub trait Subscription: Clone {
    /// What the stream gives.
    type Message;

    /// Opens the stream at a node.
    fn open(
        node: MarketDataServiceClient<Channel>,
        request: Request<Self>,
    ) -> impl Future<Output = Result<Response<Streaming<Self::Message>>, Status>> + Send;

    /// Makes this the request that goes on behind a message.
    fn resume_after(&mut self, message: &Self::Message);
}

macro_rules! subscriptions {
    ($($call:ident($request:ident) -> $message:ident, $resume:expr;)*) => {$(
        impl Subscription for api::$request {
            type Message = api::$message;

            async fn open(
                mut node: MarketDataServiceClient<Channel>,
                request: Request<Self>,
            ) -> Result<Response<Streaming<Self::Message>>, Status> {
                node.$call(request).await
            }

            fn resume_after(&mut self, message: &Self::Message) {
                let resume: fn(&mut Self, &Self::Message) = $resume;
                resume(self, message);
            }
        }
    )*};
}

subscriptions! {
    stream_book(StreamBookRequest) -> StreamBookResponse, |_, _| {};
    stream_statistics(StreamStatisticsRequest) -> StreamStatisticsResponse, |_, _| {};
    stream_trades(StreamTradesRequest) -> StreamTradesResponse, |request, message| {
        request.from_sequence = message.through_sequence.saturating_add(1);
    };
    stream_candles(StreamCandlesRequest) -> StreamCandlesResponse, |request, message| {
        request.from_time = message.candles.last().map_or(request.from_time, |candle| candle.time);
    };
}

/// A stream of market data that goes on with another node by itself: trades without gap or repetition, candles with the one
/// that was told last, a book and statistics with a new snapshot.
#[derive(Debug)]
pub struct Feed<S: Subscription> {
    client: Client,
    request: S,
    stream: Option<(String, Streaming<S::Message>)>,
}

impl<S: Subscription> Feed<S> {
    pub(crate) fn new(client: Client, request: S) -> Self {
        Self { client, request, stream: None }
    }

    /// The next message. Waits as long as it takes. Dropping the future loses nothing.
    ///
    /// # Errors
    /// When the request is refused for good, or no node can be reached until the deadline.
    pub async fn next(&mut self) -> Result<S::Message, ClientError> {
        loop {
            if self.stream.is_none() {
                self.stream = Some(self.open().await?);
            }
            let Some((endpoint, stream)) = &mut self.stream else { continue };
            match stream.message().await.map_err(Refusal::from) {
                Ok(Some(message)) => {
                    self.request.resume_after(&message);
                    return Ok(message);
                }
                Err(refusal) if !refusal.is_retryable() => return Err(ClientError::Refused(refusal)),
                Ok(None) | Err(_) => self.client.nodes.move_on(endpoint),
            }
            self.stream = None;
        }
    }

    async fn open(&self) -> Result<(String, Streaming<S::Message>), ClientError> {
        retry_at(&self.client.nodes, &self.client.options, |channel, _| {
            let node = MarketDataServiceClient::new(channel).max_decoding_message_size(MESSAGE_BYTES_MAX);
            let (request, head) = (Request::new(self.request.clone()), self.client.head.clone());
            async move { S::open(node, head.ask(request)).await.map(|response| head.answered(response)) }
        })
        .await
    }
}
