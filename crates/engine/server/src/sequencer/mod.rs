//! The leader's sequencer: batches the commands of all clients into proposals and stamps them with cluster time.
//!
//! Requests arrive on a bounded queue. An idle sequencer proposes immediately. While proposals are in flight, new
//! requests accumulate into larger proposals. On loss of leadership, every queued request fails immediately.
//! Proposals carry tickets: a proposal is void if Raft refused its predecessor, so commands are never reordered.
//!
//! The node runs the single [`SequencerTask`], and [`Sequencer`] is its handle. `batch` holds a request's encoded
//! commands, `delayed` queues the requests that wait for a read of the history, `batching` builds proposals, and `lane`
//! keeps a session's requests in order. `stalls` detects the times in which no lease could be renewed, and
//! `held_leases` has the renewals that are not logged.

mod attach;
mod batch;
mod batching;
mod delayed;
mod exclusive;
mod held_leases;
mod lane;
mod stalls;

pub use batch::Batch;
pub use batching::{Part, RequestOutcome};
pub(crate) use exclusive::ProductionLock;
pub use lane::Lane;

use std::collections::VecDeque;
use std::future::Future;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Sleep, sleep};

use self::batching::{Batcher, Request, Shares};
use self::delayed::Intake;
use self::held_leases::HeldLeases;
use self::stalls::StallDetector;
use crate::counters::RequestCounters;
use crate::endings::EndedOrders;
use crate::errors::{ApiError, not_serving};
use crate::limits::SequencerConfig;
use crate::load::Load;
use crate::lots::LotResolver;
use crate::pool::Pool;
use counterfoil_core::command::{Ticket, append_lease_fields};
use counterfoil_core::types::{AccountId, LeaseId, Term, Timestamp};
use counterfoil_machine::Instant;
use counterfoil_replication::{Applied, AppliedPosition, Clock, Leadership, NodeId, Pending, Replica};

/// The longest interval between an idle leader's checks of the ledger's next deadline. The checks also show that
/// the leader is running, so the interval must be well below the shortest stall.
const DEADLINE_CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// The minimum delay before a refused tick is proposed again.
const TICK_RETRY: Duration = Duration::from_millis(5);

/// The minimum delay before waiting commands are checked again, for example while cluster time is unknown.
const PROPOSAL_RETRY: Duration = Duration::from_millis(1);

/// A proposal that is not full waits until the previous proposal has completed, or has been in flight for this long.
/// Within a data centre, completion usually comes first. Over longer distances, proposals are pipelined at this interval.
const PARTIAL_INTERVAL: Duration = Duration::from_millis(3);

/// A future for the result of a request. Dropping it cancels the request only if the request is still waiting for a
/// read of the history.
#[derive(Debug)]
pub struct PendingOutcome {
    answer: oneshot::Receiver<RequestOutcome>,
    /// The counters, start time and command count for the latency metric. `None` once recorded.
    counted: Option<(RequestCounters, Instant, usize)>,
}

impl PendingOutcome {
    /// Returns a future that fails immediately, for a request that was not queued.
    #[must_use]
    pub fn refused(api_error: ApiError) -> Self {
        let (reply, answer) = oneshot::channel();
        // Cannot fail: the receiver is stored on the next line.
        let _ = reply.send(Err(api_error));
        Self { answer, counted: None }
    }
}

impl Future for PendingOutcome {
    type Output = RequestOutcome;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<RequestOutcome> {
        let answer = ready!(Pin::new(&mut self.answer).poll(context)).unwrap_or(Err(ApiError::ShuttingDown));
        if let Some((request_counters, arrived, commands)) = self.counted.take()
            && let Ok([.., last]) = answer.as_deref()
        {
            let (started, finished) = last.applied.timing;
            request_counters.waited([arrived, last.proposed, started, finished, Instant::now()], commands);
        }
        Poll::Ready(answer)
    }
}

/// A handle for submitting requests to the sequencer. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Sequencer {
    intake: Intake,
    commands: Pool,
    /// The part of the queue's capacity (`commands`) available to delayed requests, which wait for journal records to
    /// be read. The limit keeps a slow archive from filling the queue.
    delayed: Pool,
    request_counters: RequestCounters,
    me: NodeId,
    leadership: watch::Receiver<Leadership>,
    endings: EndedOrders,
    clock: Clock,
    stalls: StallDetector,
    held_leases: HeldLeases,
}

/// The number of command bytes that one queue permit covers. Most commands are smaller.
const BYTES_PER_PERMIT: usize = 512;

/// Delayed requests may hold at most the queue's capacity divided by this number.
const DELAYED_DIVISOR: usize = 4;

impl Sequencer {
    /// Returns the cache of orders that recently ended while this node was the leader.
    #[must_use]
    pub fn endings(&self) -> EndedOrders {
        self.endings.clone()
    }

    /// Returns cluster time, if it is known.
    pub(crate) fn now(&self) -> Option<Timestamp> {
        self.clock.now()
    }

    /// Returns the time since the start of this leader's recent stall, if it had one.
    pub(crate) fn since_stall(&self) -> Option<Duration> {
        let term = self.leadership.borrow().term;
        self.stalls.since_stall(term, self.clock.best_effort())
    }

    /// Renews a lease in memory. Returns `false` if a command must renew it instead.
    pub(crate) fn renew_held_lease(&self, account: AccountId, lease: LeaseId, seconds: u32) -> bool {
        self.now().is_some_and(|now| self.held_leases.renew(account, lease, seconds, now))
    }

    /// Returns the resolver of commands' lots.
    pub(crate) const fn resolver(&self) -> &LotResolver {
        &self.intake.resolver
    }

    /// Creates a lane in the current term, which keeps a session's requests in order.
    #[must_use]
    pub fn lane(&self) -> Lane {
        Lane::new(self.leadership.borrow().term)
    }

    /// Queues a request and returns a future for its result. Requests in one lane are executed in order. If one is
    /// refused here, no later one is executed.
    ///
    /// # Errors
    /// Fails immediately, with nothing queued, if this node is not the leader, the lane is closed or the queue is full.
    pub fn submit(&self, batch: Batch, lane: Option<&Lane>) -> Result<PendingOutcome, ApiError> {
        let queued = self.try_submit(batch, lane);
        if let (Err(_), Some(lane)) = (&queued, lane) {
            lane.close();
        }
        queued
    }

    /// Checks that this node is accepting commands.
    ///
    /// # Errors
    /// Returns an error if it is not. The error names the leader if another node is known to lead.
    pub fn check_serving(&self) -> Result<(), ApiError> {
        let leadership = self.leadership.borrow();
        if leadership.serving { Ok(()) } else { Err(not_serving(leadership.leader.as_ref(), self.me)) }
    }

    fn try_submit(&self, batch: Batch, lane: Option<&Lane>) -> Result<PendingOutcome, ApiError> {
        self.check_serving()?;
        {
            let leadership = self.leadership.borrow();
            if lane.is_some_and(|lane| !lane.is_open(leadership.term)) {
                return Err(ApiError::SessionClosed);
            }
        }
        // A large command takes several permits, so the queue's memory is bounded too.
        let permits = batch.len().max(batch.bytes().len() / BYTES_PER_PERMIT).min(self.commands.size());
        let permit = self.commands.take(permits).ok_or(ApiError::Overloaded("queued commands"))?;
        let counted = Some((self.request_counters.clone(), Instant::now(), batch.len()));
        let (reply, answer) = oneshot::channel();
        let shared = batch.has_production.then(|| self.intake.production.try_read());
        let must_wait = matches!(shared, Some(Err(_)))
            || batch.has_deadline
            || !batch.unresolved.is_empty()
            || self.intake.needs_records(&batch);
        let request = Request { batch, reply, lane: lane.cloned(), permit: Some(permit) };
        if must_wait || lane.is_some_and(Lane::is_delayed) {
            // The permits also bound the number of these tasks.
            let delayed = self.delayed.take(permits.min(self.delayed.size()));
            let delayed = delayed.ok_or(ApiError::Overloaded("commands waiting for a read of the history"))?;
            let term = self.leadership.borrow().term;
            let queued = self.intake.clone().queue_delayed(request, lane.map(Lane::delay), term);
            tokio::spawn(async move {
                queued.await;
                drop(delayed);
            });
        } else {
            self.intake.queue.try_send(request).map_err(|error| match error {
                mpsc::error::TrySendError::Full(_) => ApiError::Overloaded("queued requests"),
                mpsc::error::TrySendError::Closed(_) => ApiError::ShuttingDown,
            })?;
        }
        Ok(PendingOutcome { answer, counted })
    }
}

/// An in-flight proposal, with the mapping of its commands to requests.
#[derive(Debug)]
struct InFlightProposal {
    pending: Pending,
    shares: Shares,
    ticket: Ticket,
}

/// The sequencer's task.
#[derive(Debug)]
pub struct SequencerTask {
    me: NodeId,
    replica: Replica,
    queue: mpsc::Receiver<Request>,
    leadership: watch::Receiver<Leadership>,
    published: watch::Receiver<AppliedPosition>,
    batcher: Batcher,
    in_flight: VecDeque<InFlightProposal>,
    config: SequencerConfig,
    /// The next proposal's ticket and the term that it belongs to. Ticket numbers restart in each term.
    ticket: Ticket,
    term: Term,
    /// Set when a proposal of the current run (see [`Ticket`]) was refused. Later proposals are void, and nothing is
    /// proposed until all of them have completed.
    broken: bool,
    /// The latest timestamp proposed.
    time: Timestamp,
    endings: EndedOrders,
    stalls: StallDetector,
    held_leases: HeldLeases,
}

/// Creates a sequencer for this replica, with the queue capacity and counters of `load`. It reads the history
/// through `resolver`. Returns the handle and the task for the node to run.
#[must_use]
pub(crate) fn sequencer(
    replica: &Replica,
    config: &SequencerConfig,
    load: &Load,
    resolver: LotResolver,
) -> (Sequencer, SequencerTask) {
    // Each request has at least one command, so the command permits also bound the queue.
    let (sender, queue) = mpsc::channel(load.commands.size());
    let leadership = replica.leadership();
    let me = replica.status().node;
    let endings = EndedOrders::default();
    let handle = Sequencer {
        intake: Intake { queue: sender, resolver, production: Arc::default() },
        commands: load.commands.clone(),
        delayed: Pool::new(load.commands.size().div_ceil(DELAYED_DIVISOR)),
        request_counters: load.request_counters.clone(),
        me,
        leadership: leadership.clone(),
        endings: endings.clone(),
        clock: replica.clock().clone(),
        stalls: StallDetector::default(),
        held_leases: HeldLeases::default(),
    };
    let task = SequencerTask {
        me,
        replica: replica.clone(),
        queue,
        leadership,
        published: replica.published(),
        batcher: Batcher::new(config.clone()),
        in_flight: VecDeque::with_capacity(config.window),
        config: config.clone(),
        ticket: Ticket { run: 1, number: 0 },
        term: Term(0),
        broken: false,
        time: Timestamp(0),
        endings,
        stalls: handle.stalls.clone(),
        held_leases: handle.held_leases.clone(),
    };
    (handle, task)
}

enum Wake {
    Settled(Result<Applied, ApiError>),
    Leadership,
    Request(Option<Request>),
    Deadline,
}

impl SequencerTask {
    /// Runs until every [`Sequencer`] is dropped.
    pub async fn run(mut self) {
        let mut timer = pin!(sleep(DEADLINE_CHECK_INTERVAL));
        loop {
            match self.wake(timer.as_mut()).await {
                Wake::Settled(outcome) => {
                    if let Some(flight) = self.in_flight.pop_front() {
                        self.broken |= outcome.is_err() && flight.ticket.run == self.ticket.run;
                        if let Ok(applied) = &outcome {
                            self.endings.note(&applied.effects);
                            self.held_leases.note(&applied.effects);
                            self.note_progress();
                        }
                        self.batcher.settle(flight.shares, &outcome);
                    }
                }
                Wake::Leadership => self.check_leadership(),
                Wake::Request(Some(request)) => self.batcher.push(request),
                Wake::Request(None) => break,
                Wake::Deadline => {
                    timer.as_mut().reset(Instant::now() + DEADLINE_CHECK_INTERVAL);
                    if self.in_flight.is_empty() {
                        self.note_progress();
                    }
                    self.tick_if_due();
                }
            }
            self.fill_window();
        }
        self.batcher.refuse_unproposed(&ApiError::ShuttingDown);
    }

    async fn wake(&mut self, mut timer: Pin<&mut Sleep>) -> Wake {
        // The timer always fires within the interval, so most requests need not register it again.
        let delay = self.next_check();
        if delay < DEADLINE_CHECK_INTERVAL {
            timer.as_mut().reset(Instant::now() + delay);
        }
        let settled = async {
            match self.in_flight.front_mut() {
                Some(flight) => (&mut flight.pending).await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            outcome = settled => Wake::Settled(outcome.map_err(ApiError::from).and_then(not_void)),
            Ok(()) = self.leadership.changed() => Wake::Leadership,
            request = self.queue.recv() => Wake::Request(request),
            () = timer => Wake::Deadline,
        }
    }

    /// Proposes while there are commands and the window has room.
    fn fill_window(&mut self) {
        while let Ok(request) = self.queue.try_recv() {
            self.batcher.push(request);
        }
        if self.broken && self.in_flight.is_empty() {
            self.ticket = Ticket { run: self.ticket.run + 1, number: 0 };
            self.broken = false;
        }
        while self.batcher.has_commands() && self.proposal_delay() == Some(Duration::ZERO) {
            if !self.leadership.borrow().serving {
                self.refuse_not_leader();
                return;
            }
            // Cluster time is unknown only briefly, because a serving leader is in contact with a quorum.
            let Some(now) = self.replica.clock().now() else { return };
            self.propose(now);
        }
    }

    /// Returns how long the next proposal must wait, or `None` if it must wait for an earlier one to complete. A full
    /// proposal only needs room in the window. A partial proposal has a smaller window, and must not follow an
    /// in-flight proposal too closely: under load it fills up meanwhile, and fuller proposals cost less per command.
    fn proposal_delay(&self) -> Option<Duration> {
        let is_full = self.batcher.fills_proposal();
        let window = if is_full { self.config.window } else { self.config.window_partial };
        if self.broken || self.in_flight.len() >= window {
            return None;
        }
        let previous = self.in_flight.back().filter(|_| !is_full);
        Some(previous.map_or(Duration::ZERO, |it| PARTIAL_INTERVAL.saturating_sub(it.shares.proposed.elapsed())))
    }

    fn propose(&mut self, now: Timestamp) {
        self.time = self.time.max(now);
        let term = self.leadership.borrow().term;
        if term != self.term {
            (self.term, self.ticket) = (term, Ticket { run: self.ticket.run + 1, number: 0 });
        }
        let ticket = self.ticket;
        self.ticket.number += 1;
        let (mut bytes, shares) = self.batcher.next_proposal(self.time, (term, ticket));
        let follows_stall = self.stalls.since_stall(term, now).is_some();
        append_lease_fields(&mut bytes, follows_stall, &self.held_leases.take_lapses(now));
        if ticket.number == 0 {
            // The first proposal of a run makes every held lease lapse.
            self.held_leases.clear();
        }
        match self.replica.propose(bytes.into()) {
            Ok(pending) => self.in_flight.push_back(InFlightProposal { pending, shares, ticket }),
            Err(error) => {
                self.broken = true;
                self.batcher.settle(shares, &Err(error.into()));
            }
        }
    }

    fn note_progress(&self) {
        let Leadership { serving, term, .. } = *self.leadership.borrow();
        if serving && let Some(now) = self.replica.clock().now() {
            self.stalls.note_progress(term, now);
        }
    }

    fn check_leadership(&mut self) {
        if !self.leadership.borrow_and_update().serving {
            self.refuse_not_leader();
        }
    }

    /// Fails every queued request because this node is not serving as leader. In-flight requests get their result from
    /// the replica, and may still succeed.
    fn refuse_not_leader(&mut self) {
        while let Ok(request) = self.queue.try_recv() {
            self.batcher.push(request);
        }
        let api_error = not_serving(self.leadership.borrow().leader.as_ref(), self.me);
        self.batcher.refuse_unproposed(&api_error);
    }

    /// Returns the ledger's next deadline, unless the timestamp of an in-flight proposal has already reached it. If
    /// that proposal is refused, the deadline is returned again once nothing is in flight.
    fn next_deadline(&self) -> Option<Timestamp> {
        let published = *self.published.borrow();
        let covered = if self.in_flight.is_empty() { Timestamp(0) } else { self.time.max(published.time) };
        let deadline = published.next_deadline.filter(|deadline| *deadline > covered);
        deadline.filter(|_| self.leadership.borrow().serving)
    }

    /// Returns the time until a deadline is due, measured from `now` or from the ledger's time, whichever is later.
    fn time_until(&self, deadline: Timestamp, now: Timestamp) -> Duration {
        Duration::from_nanos(deadline.0.saturating_sub(now.max(self.published.borrow().time).0))
    }

    /// Returns how long to wait before checking again for due deadlines, and for commands that were delayed or could
    /// not be proposed because cluster time was unknown.
    fn next_check(&self) -> Duration {
        if self.batcher.has_commands()
            && let Some(delay) = self.proposal_delay()
        {
            return delay.max(PROPOSAL_RETRY);
        }
        let left =
            self.next_deadline().and_then(|deadline| Some(self.time_until(deadline, self.replica.clock().now()?)));
        left.map_or(DEADLINE_CHECK_INTERVAL, |left| left.clamp(TICK_RETRY, DEADLINE_CHECK_INTERVAL))
    }

    /// Proposes a tick (an empty proposal) if a deadline has passed, so that the ledger processes it. A new leader does
    /// not wait for the deadline, because its first proposal starts the grace period of the leases.
    fn tick_if_due(&mut self) {
        let (Some(now), Some(deadline)) = (self.replica.clock().now(), self.next_deadline()) else { return };
        let is_new_term = self.term != self.leadership.borrow().term;
        let is_due = is_new_term || self.time_until(deadline, now).is_zero() || self.held_leases.has_lapse(now);
        if is_due && !self.broken {
            self.propose(now);
        }
    }
}

/// Converts a void proposal to an error. A proposal is void if Raft refused an earlier one. None of the void proposal's
/// commands were applied.
fn not_void(applied: Applied) -> Result<Applied, ApiError> {
    if applied.effects.void { Err(ApiError::NoMajority) } else { Ok(applied) }
}
