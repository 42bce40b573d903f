//! `EventService`: streams journal records from any sequence, on any node.

use std::collections::VecDeque;
use std::sync::Arc;

use tonic::{Request, Response, Status};

use crate::auth::authenticate::Permission;
use crate::auth::authorized::Authorized;
use crate::errors::ApiError;
use crate::feed::Feed;
use crate::filter::filter;
use crate::history::History;
use crate::limits::{STREAM_MESSAGE_BYTES_MAX, ServerConfig};
use crate::progress::{Item, Progress, first_event};
use crate::reads::Reads;
use crate::stream::ResponseStream;
use counterfoil_core::Record;
use counterfoil_core::types::{Over, Sequence};
use counterfoil_proto::convert::event;
use counterfoil_proto::v1 as pb;

/// The event service of one node. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Events {
    reads: Reads,
    history: History,
    config: Arc<ServerConfig>,
}

impl Events {
    /// Creates the service on top of this history.
    #[must_use]
    pub fn new(reads: Reads, history: History, config: Arc<ServerConfig>) -> Self {
        Self { reads, history, config }
    }

    async fn watch(
        &self,
        mut call: Authorized<pb::WatchRequest>,
    ) -> Result<ResponseStream<pb::WatchResponse>, ApiError> {
        let filter = filter(call.req.filter.take())?;
        let from = first_event(&self.reads, Sequence(call.req.from_sequence), "from_sequence").await?;
        let feed = Feed::new(self.history.clone(), self.reads.published(), from, self.config.stream_step_bytes);
        // Filtering by an account requires permission to read it. Otherwise the filter would reveal counterparties.
        for account in &filter.accounts {
            call.caller.check(Permission::to_read(Over::Account(*account)))?;
        }
        let caller = call.caller.clone();
        let pick = move |record: &Record, items: &mut VecDeque<Item<pb::Record>>| {
            if filter.passes(record) && filter.accounts.iter().all(|account| caller.reads(*account)) {
                items.extend(parts(record, from));
            }
        };
        let (responses, resume) = Progress::new(feed, pick)
            .responses(|records, through| pb::WatchResponse { records, through_sequence: through.0 });
        Ok(call.answer(responses).with_read_timeout(self.config.slow_reader_timeout, resume))
    }
}

#[tonic::async_trait]
impl pb::event_service_server::EventService for Events {
    type WatchStream = ResponseStream<pb::WatchResponse>;

    async fn watch(&self, request: Request<pb::WatchRequest>) -> Result<Response<Self::WatchStream>, Status> {
        Ok(Response::new(Events::watch(self, Authorized::of(request)?).await?))
    }
}

/// Splits a record, from event `from` onwards, into parts that each fit in a message.
fn parts(record: &Record, from: Sequence) -> impl Iterator<Item = Item<pb::Record>> {
    let parts = event::record_parts(record.view(), from, STREAM_MESSAGE_BYTES_MAX - FRAME_BYTES);
    parts.into_iter().map(|(part, bytes)| {
        let through = part.events.last().map_or(Sequence(0), |event| Sequence(event.sequence));
        Item { value: part, bytes: bytes + FRAME_BYTES, through }
    })
}

/// The maximum encoding overhead per record in a message.
const FRAME_BYTES: usize = 16;
