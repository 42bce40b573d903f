//! Order entry and drop copy.
//!
//! Requests become commands ([`requests`], [`terms`], [`quotes`]) and wait in a [`queue`]. Events become reports
//! ([`reporter`]), and rejections and queries get [`responses`] of their own. This module merges reports and responses:
//! it reports events only up to the oldest request's position in the ledger, and then completes that request. The
//! client therefore sees responses in the order of its requests. If a cancel comes too late, the client sees the fill
//! before the rejection. Only under the cluster's rate limit does a cancellation [overtake](overtaking) earlier requests.

mod cache;
mod cursor;
mod failure;
mod keys;
mod leases;
mod lookup;
mod order;
mod overtaking;
mod queue;
mod quotes;
mod reporter;
mod requests;
mod responses;
mod streams;
pub mod terms;

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use counterfoil_client::names::Names;
use counterfoil_client::{Client, api, rejections};
use futures::FutureExt as _;
use tokio::time::{Instant, timeout};

pub use self::cursor::Cursor;
use self::cursor::LedgerHead;
pub use self::failure::Failure;
pub use self::leases::extend_during_takeover;
use self::lookup::Lookup;
use self::overtaking::Cancellation;
use self::queue::{Outcome, Progress, Request, RequestQueue, is_retry};
use self::reporter::Reporter;
use self::streams::{Commands, Events};
use crate::codec::{Body, Message};
use crate::config::SessionConfig;
use crate::error::Error;
use crate::store::Recovery;

/// [`Orders::respond`] returns after this many steps or outgoing messages, so that the connection can do its I/O.
const STEPS_MAX: usize = 512;
/// The time that a logon may spend on reading the session's open orders. The rest are read when they are needed.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(3);

/// A client that sends a message this long after a report was written is taken to have received the report.
const DELIVERY_TIME: Duration = Duration::from_secs(2);

/// The orders and requests of one connection.
#[derive(Debug)]
pub struct Orders {
    config: Arc<SessionConfig>,
    names: Names,
    reporter: Reporter,
    queue: RequestQueue,
    commands: Commands,
    events: Events,
    /// The ledger's last event at logon. Status requests wait until it has been reported.
    head: u64,
    /// The tag of the session's orders. Orders have it even without cancel on disconnect, which may be enabled while
    /// they are open.
    session_id: u64,
    /// Whether [`Self::respond`] has work left that needs no further input.
    has_backlog: bool,
    /// Whether the cluster has delayed a batch since the last [`Self::respond`].
    is_delayed: bool,
    /// The orders that the queued requests have cancelled ahead of their turn.
    cancelled_ahead: HashSet<u64>,
    /// Whether a new order was rejected because the connection's lease has ended.
    has_lost_lease: bool,
    /// Whether a request was rejected without a record in the ledger.
    must_replicate: bool,
    /// A time, and the last event whose reports had been sent by then.
    in_transit: (Instant, u64),
}

/// Directs the client to the leader, which saves a hop for commands and events, and compares the ledger with `known`.
async fn follow_leader(client: &Client, known: Vec<api::Timeline>) -> Result<LedgerHead, Error> {
    let request = api::ListAssetsRequest { page: Some(api::Page { size: 1, ..Default::default() }), consistency: None };
    let sequence = client.list_assets(request).await?.position.unwrap_or_default().sequence;
    let status = client.get_status(api::GetStatusRequest {}).await?;
    if let Some(leader) = status.members.iter().find(|member| member.node_id == status.leader_id) {
        client.follow(&leader.client_endpoint);
    }
    let ancestry = client.get_ancestry(api::GetAncestryRequest { known }).await?;
    let ledger_id = ancestry.timelines.last().map_or(status.ledger_id, |timeline| timeline.ledger_id.clone());
    Ok(LedgerHead { ledger_id, sequence, ancestry })
}

/// Returns the session's cursor and the ledger's last sequence. A new session starts after that sequence.
async fn recover(client: &Client, recovery: &Recovery) -> Result<(Cursor, u64), Error> {
    let mut cursor = Cursor::restore(&recovery.application)?;
    let ledger = follow_leader(client, cursor.history()).await?;
    let head = ledger.sequence;
    if recovery.application.is_empty() {
        cursor = Cursor::at(ledger);
    } else {
        cursor.resume(ledger, recovery.may_be_stale || recovery.may_be_outdated)?;
    }
    if recovery.may_be_stale {
        tracing::warn!("the session's previous gateway failed; execution reports may repeat, with PossResend(97)=Y");
        cursor.uncertain = head;
    }
    if recovery.starts_day {
        cursor.repeat_undelivered();
    }
    Ok((cursor, head))
}

impl Orders {
    /// Continues from the stored state. `owner` fences the commands.
    pub async fn start(
        client: Client,
        config: Arc<SessionConfig>,
        day: u32,
        recovery: Recovery,
        owner: u64,
    ) -> Result<Self, Error> {
        let (mut cursor, head) = Box::pin(recover(&client, &recovery)).await?;
        config.accounts.iter().take(1).for_each(|id| cursor.use_default_account(*id));
        cursor.use_day(day);
        let in_transit = (Instant::now(), *cursor.delivered.get_or_insert(cursor.reported));
        let events = Box::pin(Events::after(&client, &cursor, config.accounts.clone())).await?;
        let mut reporter = Reporter::new(cursor, Lookup { client: client.clone(), config: Arc::clone(&config), day });
        if !reporter.lookup.is_drop_copy() && !config.accounts.is_empty() {
            let _ = timeout(SEARCH_TIMEOUT, Box::pin(reporter.read_open_orders())).await;
        }
        Ok(Self {
            names: Names::new(client.clone()),
            events,
            reporter,
            queue: RequestQueue::default(),
            commands: Commands::new(client, owner),
            head,
            session_id: keys::session_id(&config.comp_id),
            has_backlog: false,
            is_delayed: false,
            cancelled_ahead: HashSet::new(),
            has_lost_lease: false,
            must_replicate: false,
            in_transit,
            config,
        })
    }

    /// Requests a lease for each of the session's accounts. The leader renews them while the command stream is alive, so
    /// they also end if this gateway is killed or paused. If the setting was turned off, releases the previous leases.
    pub async fn register_cancel_on_disconnect(&mut self) -> Result<(), Error> {
        let (session_id, seconds) = (self.session_id, self.config.cancel_on_disconnect_seconds);
        let had_leases = std::mem::replace(&mut self.reporter.cursor.has_leases, seconds > 0);
        if seconds == 0 && !had_leases {
            return Ok(());
        }
        let timer = api::CancelSessionAfter {
            session_id,
            seconds,
            while_connected: true,
            lease_id: session_id,
            ..Default::default()
        };
        self.commands.push(leases::for_each_account(&self.config, timer)).await?;
        self.commands.flush().await?;
        self.commands.receive().await?;
        let problem = match self.commands.take(self.config.accounts.len()).expect("the timers are one batch") {
            Ok(results) => results.iter().find(|result| result.rejection != 0).map(|it| rejections::name(it.rejection)),
            Err(failure) => Some(failure.text()),
        };
        problem.map_or(Ok(()), |it| Err(Error::session(format!("failed to enable cancel on disconnect: {it}"))))
    }

    /// Queues a request, and adds its commands to the current batch unless there is a `refusal`.
    pub async fn accept(&mut self, message: Message, refusal: Option<Failure>) -> Result<(), Error> {
        let is_query = matches!(message.msg_type(), "H" | "AF");
        let progress = match refusal.clone() {
            Some(failure) => Progress::Decided(0, Outcome::Failure(failure)),
            None => Progress::Decided(self.head, Outcome::Status),
        };
        let mut request =
            Request { seq_num: message.seq_num(), message, account_id: 0, order: None, progress, cancellation: None };
        // A refused retry is translated too, because it must not be reported as failed if it was executed before.
        if !is_query && (refusal.is_none() || is_retry(&request.message)) {
            request.progress = match (self.translate(&mut request).await, refusal) {
                (Err(error), refusal) => Progress::Refused(refusal.unwrap_or(error.into_failure()?)),
                (Ok(_), Some(failure)) => Progress::Refused(failure),
                (Ok(commands), None) => {
                    let count = commands.len();
                    request.cancellation = Cancellation::of(&request.message, &commands);
                    self.commands.push(commands).await?;
                    Progress::Submitted(count)
                }
            };
        }
        self.queue.push(request);
        self.has_backlog = true;
        Ok(())
    }

    /// Waits until [`Self::respond`] may make progress. This method is cancel safe.
    pub async fn ready(&mut self) -> Result<(), Error> {
        tokio::select! {
            () = tokio::task::yield_now(), if self.has_backlog => {}
            is_delayed = self.commands.receive_or_delay() => self.is_delayed |= is_delayed?,
            received = self.events.receive(), if self.events.records.is_empty() => received?,
        }
        Ok(())
    }

    /// Sends the current batch of commands, and appends the messages that are due.
    pub async fn respond(&mut self, out: &mut Vec<Body>) -> Result<(), Error> {
        if self.has_lost_lease {
            return Err(Error::session("the lease for cancel on disconnect has ended; log on again"));
        }
        self.commands.flush().await?;
        while self.commands.receive().now_or_never().transpose()?.is_some() {}
        for _ in 0..STEPS_MAX {
            self.has_backlog = self.step(out).await?;
            if !self.has_backlog || out.len() >= STEPS_MAX {
                break;
            }
        }
        if self.queue.len() == 0 {
            self.cancelled_ahead.clear();
        }
        if std::mem::take(&mut self.is_delayed) {
            Box::pin(self.cancel_ahead()).await;
        }
        self.reporter.cache.trim();
        Ok(())
    }

    /// Advances the oldest request or the event stream. Returns `false` if that requires more input.
    async fn step(&mut self, out: &mut Vec<Body>) -> Result<bool, Error> {
        let Some(request) = self.queue.front() else { return self.report_record(u64::MAX, out).await };
        let results = match request.progress {
            Progress::Decided(sequence, _) if sequence > self.reporter.cursor.reported => {
                return self.report_record(sequence, out).await;
            }
            Progress::Decided(..) => {
                let request = self.queue.pop().expect("the queue has a request");
                return self.complete(&request, out).await.map(|()| true);
            }
            Progress::Submitted(count) => self.commands.take(count),
            Progress::Refused(ref failure) => Some(Err(failure.clone())),
        };
        let Some(results) = results else { return Ok(false) };
        let progress = self.decide(request, results).await?;
        self.queue.iter_mut().next().expect("the queue has a request").progress = progress;
        Ok(true)
    }

    /// Reports the next record, unless it starts after the event `limit`. Returns whether the cursor moved.
    async fn report_record(&mut self, limit: u64, out: &mut Vec<Body>) -> Result<bool, Error> {
        if self.events.records.is_empty() {
            self.events.receive().now_or_never().transpose()?;
        }
        if let Some(record) = self.events.records.pop_front_if(|it| it.position.unwrap_or_default().sequence <= limit) {
            self.reporter.prepare(&record, &self.events.records).await?;
            return self.reporter.apply(&record, self.queue.front(), out).await.map(|()| true);
        }
        let (reported, through) = (&mut self.reporter.cursor.reported, self.events.through.min(limit));
        Ok(std::mem::replace(reported, through.max(*reported)) < through)
    }

    pub fn in_flight(&self) -> Option<(usize, u64)> {
        Some((self.queue.len(), self.queue.front()?.seq_num))
    }

    /// Returns whether the responses since the last call must be replicated before they are sent.
    pub fn take_must_replicate(&mut self) -> bool {
        std::mem::take(&mut self.must_replicate)
    }

    /// Records that the client has sent a message, or has completed a logout, which confirms every report.
    pub fn note_delivery(&mut self, has_logged_out: bool) {
        let (cursor, (since, sent)) = (&mut self.reporter.cursor, self.in_transit);
        if has_logged_out {
            cursor.delivered = Some(cursor.reported);
        } else if since.elapsed() >= DELIVERY_TIME {
            cursor.delivered = Some(sent);
            self.in_transit = (Instant::now(), cursor.reported);
        }
    }

    pub fn checkpoint(&mut self) -> Vec<u8> {
        self.reporter.cursor.stream_timeline.clone_from(&self.events.stream_timeline);
        self.reporter.cursor.checkpoint()
    }

    pub fn forget_seq_nums(&mut self) {
        self.queue.iter_mut().for_each(|request| request.seq_num = 1);
    }
}
