//! `EventService`: streams journal records from any sequence, on any node, and reports the ledger's timelines.

use std::collections::VecDeque;
use std::sync::Arc;

use futures::TryStreamExt as _;
use tonic::{Request, Response, Status};

use crate::ancestry::{Ancestry, shared_sequence, timeline_of};
use crate::auth::authenticate::{Caller, Permission};
use crate::auth::freshness::Freshness;
use crate::auth::redact::{RedactedRecord, Viewer, redacted};
use crate::authorized::{Authorized, authorized_read};
use crate::errors::ApiError;
use crate::feed::Feeds;
use crate::filter::{Filter, filter};
use crate::history::History;
use crate::limits::{STREAM_MESSAGE_BYTES_MAX, ServerConfig, TIMELINES_MAX};
use crate::position::{ReaderTimeline, StreamStart};
use crate::progress::{Item, Pick, Progress};
use crate::reads::Reads;
use crate::shortcut::{AccountIndex, Shortcut};
use crate::stream::ResponseStream;
use counterfoil_core::Record;
use counterfoil_core::types::{AccountId, Over, Sequence};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::convert::{Invalid, Reason, event};
use counterfoil_proto::v1 as pb;

/// The event service of one node. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Events {
    reads: Reads,
    history: History,
    feeds: Feeds,
    ancestry: Ancestry,
    freshness: Freshness,
    config: Arc<ServerConfig>,
    account_index: AccountIndex,
}

impl Events {
    /// Creates the service on top of this history.
    #[must_use]
    pub fn new(
        reads: Reads,
        history: History,
        feeds: Feeds,
        ancestry: Ancestry,
        freshness: Freshness,
        config: Arc<ServerConfig>,
    ) -> Self {
        Self { reads, history, feeds, ancestry, freshness, config, account_index: AccountIndex::default() }
    }

    async fn compare_ancestry(&self, request: pb::GetAncestryRequest) -> Result<pb::GetAncestryResponse, ApiError> {
        if request.known.len() > TIMELINES_MAX {
            return Err(
                Invalid::new("known", Reason::Malformed, format!("has more than {TIMELINES_MAX} entries")).into()
            );
        }
        let end = self.reads.inspect(Consistency::Linearizable, |_| ()).await?.sequence;
        if end == Sequence(0) {
            return Ok(pb::GetAncestryResponse::default());
        }
        let timelines = self.ancestry.timelines().await.ok_or(ApiError::Faulty)?;
        Ok(pb::GetAncestryResponse { shared_sequence: shared_sequence(&timelines, end, &request.known), timelines })
    }

    fn records(
        &self,
        mut call: Authorized<pb::WatchRequest>,
        start: StreamStart,
    ) -> Result<ResponseStream<pb::WatchResponse>, ApiError> {
        let may_skip = call.req.filter.as_ref().is_some_and(|filter| filter.may_skip_to_orders);
        let filter = filter(call.req.filter.take())?;
        let shortcut = match &filter.accounts[..] {
            [] => None,
            accounts if may_skip => Some(Shortcut::to_orders_of(accounts)),
            accounts => Some(Shortcut::Accounts(self.account_index.clone(), accounts.to_vec())),
        };
        let from = start.from;
        let feed = self.feeds.open(from).about(filter.subjects());
        let (reads, history, caller) = (self.reads.clone(), self.history.clone(), call.caller.clone());
        let pick = Selection { reads, history, caller, filter, from };
        pick.check_filter()?;
        let (responses, resume) =
            Progress::new(feed.with_shortcut(shortcut), start, pick).responses(|records, through, timeline| {
                pb::WatchResponse { records, through_sequence: through.0, timeline_id: String::new(), timeline }
            });
        let ancestry = self.ancestry.clone();
        let responses = responses.and_then(move |response| with_timeline(ancestry.clone(), response));
        Ok(call.answer(responses).with_read_timeout(self.config.slow_reader_timeout, resume))
    }
}

async fn with_timeline(ancestry: Ancestry, mut response: pb::WatchResponse) -> Result<pb::WatchResponse, Status> {
    let through = Sequence(response.through_sequence);
    if through > Sequence(0)
        && let Some(timelines) = ancestry.timelines().await
    {
        response.timeline_id.extend(timeline_of(&timelines, through));
    }
    Ok(response)
}

/// The RPCs of `EventService`.
impl Events {
    pub(crate) async fn get_ancestry(
        &self,
        request: Request<pb::GetAncestryRequest>,
    ) -> Result<Response<pb::GetAncestryResponse>, Status> {
        let read = |req, caller: Caller| async move { redacted(self.compare_ancestry(req).await?, &caller) };
        authorized_read(&self.freshness, request, read).await
    }

    pub(crate) async fn watch(
        &self,
        request: Request<pb::WatchRequest>,
    ) -> Result<Response<ResponseStream<pb::WatchResponse>>, Status> {
        let reader = ReaderTimeline::of(request.metadata());
        let call = Authorized::of(request)?;
        let start = Box::pin(reader.check(&self.ancestry, &self.reads, &self.history, call.req.from_sequence)).await?;
        let timeline = start.metadata()?;
        Ok(self.records(call, start)?.into_resumable_response(timeline))
    }
}

/// Selects the records of one stream, and redacts them before they are filtered and split into messages.
struct Selection {
    reads: Reads,
    history: History,
    caller: Caller,
    filter: Filter,
    from: Sequence,
}

impl Selection {
    /// Checks that the caller may read the filter's accounts. Otherwise the filter would reveal counterparties.
    fn check_filter(&self) -> Result<(), ApiError> {
        let check = |account: &AccountId| self.caller.check(Permission::to_read(Over::Account(*account)));
        self.filter.accounts.iter().try_for_each(check)
    }
}

impl Pick<pb::Record> for Selection {
    async fn pick(
        &mut self,
        mut records: Vec<Arc<Record>>,
        items: &mut VecDeque<Item<pb::Record>>,
    ) -> Result<(), ApiError> {
        // Filter before redacting, because redaction may read the archive. This drops no match: if the whole record
        // does not match, its visible part cannot match either.
        records.retain(|record| self.filter.passes(record));
        let viewer = Viewer::of(&self.caller)?.prepared_for(&records, &self.reads, &self.history).await?;
        if viewer.reads_everything() {
            for record in &records {
                items.extend(parts(event::record_head(record.view()), event::events(record.view(), self.from)));
            }
            return Ok(());
        }
        self.check_filter()?;
        for record in &records {
            let redacted = RedactedRecord::new(&viewer, record);
            if redacted.passes(&self.filter) {
                items.extend(parts(redacted.head(), redacted.events(self.from)));
            }
        }
        Ok(())
    }
}

/// Splits a record into parts that each fit in a message.
fn parts(head: pb::Record, events: impl Iterator<Item = pb::Event>) -> impl Iterator<Item = Item<pb::Record>> {
    let parts = event::record_parts(&head, events, STREAM_MESSAGE_BYTES_MAX - FRAME_BYTES);
    parts.into_iter().map(|(part, bytes)| {
        let through = part.events.last().map_or(Sequence(0), |event| Sequence(event.sequence));
        Item { value: part, bytes: bytes + FRAME_BYTES, through }
    })
}

/// The maximum encoding overhead per record in a message.
const FRAME_BYTES: usize = 16;
