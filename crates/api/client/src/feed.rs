//! Market data streams that resume after node failures.

use tonic::transport::Channel;
use tonic::{Request, Response, Status, Streaming};

use crate::calls::Client;
use crate::connect::{MESSAGE_BYTES_MAX, retry_at};
use crate::error::ClientError;
use crate::failover::OVERDUE_MIN;
use crate::metadata::StreamTimeline;
use crate::stream::{NodeStream, Reconnect};
use counterfoil_proto::v1 as api;
use counterfoil_proto::v1::market_data_service_client::MarketDataServiceClient;

/// A request for a market data stream.
pub trait Subscription: Clone {
    /// The stream's message type.
    type Message;

    /// Opens the stream on a node.
    fn open(
        node: MarketDataServiceClient<Channel>,
        request: Request<Self>,
    ) -> impl Future<Output = Result<Response<Streaming<Self::Message>>, Status>> + Send;

    /// Updates the request so that a reopened stream resumes after `message`.
    fn resume_after(&mut self, message: &Self::Message);

    /// Returns the field that holds the sequence at which the stream starts, if the request has one.
    fn start_sequence(&mut self) -> Option<&mut u64> {
        None
    }

    /// Returns a message's timeline, which is empty if it has none.
    fn timeline(_message: &Self::Message) -> &str {
        ""
    }
}

macro_rules! subscriptions {
    ($($call:ident($request:ident) -> $message:ident, $resume:expr $(, $start:ident)?;)*) => {$(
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
            $(
                fn start_sequence(&mut self) -> Option<&mut u64> {
                    Some(&mut self.$start)
                }

                fn timeline(message: &Self::Message) -> &str {
                    &message.timeline
                }
            )?
        }
    )*};
}

subscriptions! {
    stream_book(StreamBookRequest) -> StreamBookResponse, |_, _| {};
    stream_statistics(StreamStatisticsRequest) -> StreamStatisticsResponse, |_, _| {};
    stream_trades(StreamTradesRequest) -> StreamTradesResponse, |request, message| {
        request.from_sequence = message.through_sequence.saturating_add(1);
    }, from_sequence;
    stream_executions(StreamExecutionsRequest) -> StreamExecutionsResponse, |request, message| {
        request.from_sequence = message.through_sequence.saturating_add(1);
    }, from_sequence;
    stream_candles(StreamCandlesRequest) -> StreamCandlesResponse, |request, message| {
        request.from_time = message.candles.last().map_or(request.from_time, |candle| candle.time);
    };
}

/// A market data stream that fails over to another node automatically. Trades and executions resume without gaps or
/// duplicates, candles resume with the last candle delivered, and books and statistics resume with a new snapshot.
#[derive(Debug)]
pub struct Feed<S: Subscription> {
    client: Client,
    request: S,
    timeline: StreamTimeline,
    stream: Option<NodeStream<S::Message>>,
}

impl<S: Subscription> Feed<S> {
    pub(crate) fn new(client: Client, request: S) -> Self {
        Self { client, request, timeline: StreamTimeline::default(), stream: None }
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

    /// Opens the stream unless it is open. The subscription is then live: it misses no later event. [`Self::next`] does
    /// this too.
    ///
    /// # Errors
    /// Returns the same errors as [`Self::next`].
    pub async fn connect(&mut self) -> Result<(), ClientError> {
        if let Some(from_sequence) = self.request.start_sequence().filter(|sequence| **sequence == 0) {
            // Choose the start sequence on the client. If the node chose it and the stream broke before its first
            // message, the client would not know where to resume, and trades would be lost.
            *from_sequence = self.client.next_sequence().await?;
            self.timeline = StreamTimeline::default();
        }
        if self.stream.is_none() {
            let (endpoint, response) = self.open().await?;
            self.timeline.receive(&response);
            self.stream = Some(NodeStream::new(&self.client, endpoint, self.client.metadata.receive(response)));
        }
        Ok(())
    }

    /// Waits for the next message, without a timeout. This method is cancel safe.
    ///
    /// # Errors
    /// Returns an error if a node returns a non-retryable error, or if no node is reachable or the archive stays
    /// unavailable until the deadline.
    pub async fn next(&mut self) -> Result<S::Message, ClientError> {
        let mut reconnect = Reconnect::new();
        loop {
            self.connect().await?;
            let Some(stream) = &mut self.stream else { continue };
            let interruption = match stream.message().await {
                Ok(message) => {
                    self.request.resume_after(&message);
                    self.timeline.adopt(S::timeline(&message));
                    return Ok(message);
                }
                Err(interruption) => interruption,
            };
            self.stream = None;
            reconnect.pause(&self.client, interruption).await?;
        }
    }

    async fn open(&self) -> Result<(String, Response<Streaming<S::Message>>), ClientError> {
        retry_at(&self.client.nodes, &self.client.options, Some(OVERDUE_MIN), move |channel, _| async move {
            let node = MarketDataServiceClient::new(channel).max_decoding_message_size(MESSAGE_BYTES_MAX);
            S::open(node, self.client.metadata.attach(self.timeline.request(self.request.clone())?)).await
        })
        .await
    }
}

impl Client {
    /// Subscribes to a market data stream that resumes after node failures.
    #[must_use]
    pub fn feed<S: Subscription>(&self, request: S) -> Feed<S> {
        Feed::new(self.clone(), request)
    }
}
