//! The leader's sequencer: gathers the commands of all clients into proposals and stamps the time.
//!
//! Requests come in by a bounded queue. An idle sequencer proposes at once; when proposals are in
//! flight, what arrives meanwhile makes the next ones larger. Nothing waits for a clock. When
//! leadership is lost every waiting request is told at once. Proposals carry tickets, so that one whose
//! predecessor Raft refused is void and no command overtakes another. [`SequencerTask`] is the one task,
//! which the node runs; [`Sequencer`] is the handle.

mod batch;
mod batching;
mod lane;

pub use batch::Batch;
pub use lane::Lane;

use std::collections::VecDeque;
use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::{Duration, UNIX_EPOCH};

use tokio::sync::{mpsc, oneshot, watch};

use self::batching::{Gatherer, Request, Shares};
use crate::endings::Endings;
use crate::errors::{Refusal, not_serving};
use crate::limits::SequencerConfig;
use crate::load::{Load, Pool};
use crate::metrics::counters::RequestCounters;
use counterfoil_core::command::Ticket;
use counterfoil_core::rules::CALLERS_SINCE;
use counterfoil_core::types::{Term, Timestamp};
use counterfoil_machine::{self as machine, Instant};
use counterfoil_replication::{Applied, Leadership, NodeId, Pending, Principals, Published, Replica};

/// How often an idle leader looks at the next deadline, at least.
const DEADLINE_LOOK_INTERVAL: Duration = Duration::from_secs(1);

/// How soon a tick that was refused is proposed again, at most.
const TICK_RETRY: Duration = Duration::from_millis(5);

/// The outcomes of some commands of a request: `count` from place `first` of what was applied.
#[derive(Debug, Clone)]
pub struct Part {
    /// What a whole proposal did.
    pub applied: Applied,
    /// The place of the first command in the proposal.
    pub first: usize,
    /// How many commands.
    pub count: usize,
}

/// The answer to a request: the outcomes of its commands, in order.
pub type Answer = Result<Vec<Part>, Refusal>;

/// An answer on its way. Dropping it does not take the request back.
#[derive(Debug)]
pub struct Waiting {
    answer: oneshot::Receiver<Answer>,
    /// What counts how long commands wait, since when, and how many; gone once counted.
    counted: Option<(RequestCounters, Instant, usize)>,
}

impl Waiting {
    /// The answer to a request that was not queued.
    #[must_use]
    pub fn refused(refusal: Refusal) -> Self {
        let (reply, answer) = oneshot::channel();
        // It goes to the line below.
        let _ = reply.send(Err(refusal));
        Self { answer, counted: None }
    }
}

impl Future for Waiting {
    type Output = Answer;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Answer> {
        let answer = ready!(Pin::new(&mut self.answer).poll(context)).unwrap_or(Err(Refusal::ShuttingDown));
        if let Some((tally, since, commands)) = self.counted.take().filter(|_| answer.is_ok()) {
            tally.waited(since.elapsed(), commands);
        }
        Poll::Ready(answer)
    }
}

/// Gives requests to the sequencer. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Sequencer {
    queue: mpsc::Sender<Request>,
    commands: Pool,
    tally: RequestCounters,
    me: NodeId,
    leadership: watch::Receiver<Leadership>,
    endings: Endings,
}

/// Bytes of a command that take a place in the queue: more than most commands have.
const PLACE_BYTES: usize = 512;

impl Sequencer {
    /// How the last orders ended, of those that this node led.
    #[must_use]
    pub fn endings(&self) -> Endings {
        self.endings.clone()
    }

    /// A lane under the leader of now, for a session whose requests keep their order.
    #[must_use]
    pub fn lane(&self) -> Lane {
        Lane::new(self.leadership.borrow().term)
    }

    /// Queues a request now; its answer comes later. Requests of one lane are carried out in their
    /// order: after one that is refused here, none is.
    ///
    /// # Errors
    /// At once, when this node does not lead or too much is queued; nothing was queued then.
    pub fn submit(&self, batch: Batch, lane: Option<&Lane>) -> Result<Waiting, Refusal> {
        let queued = self.try_submit(batch, lane);
        if let (Err(_), Some(lane)) = (&queued, lane) {
            lane.close();
        }
        queued
    }

    /// Whether this node takes commands now.
    ///
    /// # Errors
    /// Who does instead, as far as it knows.
    pub fn check_serving(&self) -> Result<(), Refusal> {
        let leadership = self.leadership.borrow();
        if leadership.serving { Ok(()) } else { Err(not_serving(leadership.leader.as_ref(), self.me)) }
    }

    fn try_submit(&self, batch: Batch, lane: Option<&Lane>) -> Result<Waiting, Refusal> {
        self.check_serving()?;
        {
            let leadership = self.leadership.borrow();
            if lane.is_some_and(|lane| !lane.is_open(leadership.term)) {
                return Err(Refusal::SessionClosed);
            }
        }
        // A large command counts as many: the queue has a bound in memory, too.
        let places = batch.len().max(batch.bytes().len() / PLACE_BYTES).min(self.commands.size());
        let permit = self.commands.take(places).ok_or(Refusal::Overloaded("commands queued"))?;
        let counted = Some((self.tally.clone(), Instant::now(), batch.len()));
        let (reply, answer) = oneshot::channel();
        let request = Request { batch, reply, lane: lane.cloned(), permit: Some(permit) };
        self.queue.try_send(request).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => Refusal::Overloaded("requests queued"),
            mpsc::error::TrySendError::Closed(_) => Refusal::ShuttingDown,
        })?;
        Ok(Waiting { answer, counted })
    }
}

/// A proposal on its way, and whose commands it holds.
#[derive(Debug)]
struct Flight {
    pending: Pending,
    shares: Shares,
    ticket: Ticket,
}

/// The sequencer's one task.
#[derive(Debug)]
pub struct SequencerTask {
    me: NodeId,
    replica: Replica,
    queue: mpsc::Receiver<Request>,
    leadership: watch::Receiver<Leadership>,
    published: watch::Receiver<Published>,
    gatherer: Gatherer,
    flights: VecDeque<Flight>,
    config: SequencerConfig,
    /// The next proposal's ticket, and the term it counts in: in each term a leader counts anew.
    ticket: Ticket,
    term: Term,
    /// A proposal of this run was refused: those behind it are void, and nothing more is proposed
    /// until all of them are settled.
    broken: bool,
    /// The latest time proposed.
    time: Timestamp,
    endings: Endings,
    principals: Principals,
}

/// A sequencer over this replica, which counts in `load`: the handle, and the task for the node to run.
#[must_use]
pub fn sequencer(replica: &Replica, config: &SequencerConfig, load: &Load) -> (Sequencer, SequencerTask) {
    // A request has a command at least, so that the places of the commands bound the queue too.
    let (sender, queue) = mpsc::channel(load.commands.size());
    let leadership = replica.leadership();
    let me = replica.status().node;
    let endings = Endings::default();
    let handle = Sequencer {
        queue: sender,
        commands: load.commands.clone(),
        tally: load.tally.clone(),
        me,
        leadership: leadership.clone(),
        endings: endings.clone(),
    };
    let task = SequencerTask {
        me,
        replica: replica.clone(),
        queue,
        leadership,
        published: replica.published(),
        gatherer: Gatherer::new(config.clone()),
        flights: VecDeque::with_capacity(config.window),
        config: config.clone(),
        ticket: Ticket { run: 1, number: 0 },
        term: Term(0),
        broken: false,
        time: Timestamp(0),
        endings,
        principals: replica.principals(),
    };
    (handle, task)
}

enum Wake {
    Settled(Result<Applied, Refusal>),
    Leadership,
    Request(Option<Request>),
    Deadline,
}

impl SequencerTask {
    /// Runs until every [`Sequencer`] is dropped.
    pub async fn run(mut self) {
        loop {
            match self.wake().await {
                Wake::Settled(outcome) => {
                    if let Some(flight) = self.flights.pop_front() {
                        self.broken |= outcome.is_err() && flight.ticket.run == self.ticket.run;
                        if let Ok(applied) = &outcome {
                            self.endings.note(&applied.effects);
                        }
                        self.gatherer.settle(flight.shares, &outcome);
                    }
                }
                Wake::Leadership => self.check_leadership(),
                Wake::Request(Some(request)) => self.gatherer.push(request),
                Wake::Request(None) => break,
                Wake::Deadline => self.tick_if_due(),
            }
            self.fill_window();
        }
        self.gatherer.refuse_unproposed(&Refusal::ShuttingDown);
    }

    async fn wake(&mut self) -> Wake {
        let idle_until = self.next_look();
        let settled = async {
            match self.flights.front_mut() {
                Some(flight) => (&mut flight.pending).await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            outcome = settled => Wake::Settled(outcome.map_err(Refusal::from).and_then(not_void)),
            Ok(()) = self.leadership.changed() => Wake::Leadership,
            request = self.queue.recv() => Wake::Request(request),
            () = tokio::time::sleep(idle_until) => Wake::Deadline,
        }
    }

    /// Makes proposals while there are commands and room for them.
    fn fill_window(&mut self) {
        while let Ok(request) = self.queue.try_recv() {
            self.gatherer.push(request);
        }
        if self.broken && self.flights.is_empty() {
            self.ticket = Ticket { run: self.ticket.run + 1, number: 0 };
            self.broken = false;
        }
        while self.gatherer.has_commands() && self.has_room() {
            if !self.leadership.borrow().serving {
                self.refuse_not_leader();
                return;
            }
            self.propose();
        }
    }

    /// A full proposal needs a place in the window. One that is not full waits, besides, until few
    /// are in flight: under load the commands gather meanwhile, and a fuller proposal costs less.
    fn has_room(&self) -> bool {
        if self.broken {
            return false;
        }
        let limit = if self.gatherer.fills_proposal() { self.config.window } else { self.config.window_partial };
        self.flights.len() < limit
    }

    fn propose(&mut self) {
        self.time = self.time.max(now());
        let term = self.leadership.borrow().term;
        if term != self.term {
            (self.term, self.ticket) = (term, Ticket { run: self.ticket.run + 1, number: 0 });
        }
        let ticket = self.ticket;
        self.ticket.number += 1;
        let (bytes, shares) = self.gatherer.next_proposal(self.time, (term, ticket), self.names_callers());
        match self.replica.propose(bytes.into()) {
            Ok(pending) => self.flights.push_back(Flight { pending, shares, ticket }),
            Err(error) => {
                self.broken = true;
                self.gatherer.settle(shares, &Err(error.into()));
            }
        }
    }

    /// Whether every member can read who gave a command.
    fn names_callers(&self) -> bool {
        self.principals.measure().level >= CALLERS_SINCE
    }

    fn check_leadership(&mut self) {
        if !self.leadership.borrow_and_update().serving {
            self.refuse_not_leader();
        }
    }

    /// Tells every waiting request that it has to go elsewhere. Those in flight get their answer from
    /// the replica, which may be their outcome still.
    fn refuse_not_leader(&mut self) {
        while let Ok(request) = self.queue.try_recv() {
            self.gatherer.push(request);
        }
        let refusal = not_serving(self.leadership.borrow().leader.as_ref(), self.me);
        self.gatherer.refuse_unproposed(&refusal);
    }

    /// The next deadline, unless something in flight takes care of it. What is refused does not: then
    /// it is still to come when nothing is in flight any more.
    fn next_deadline(&self) -> Option<Timestamp> {
        let covered = if self.flights.is_empty() { Timestamp(0) } else { self.time };
        let deadline = self.published.borrow().next_deadline.filter(|deadline| *deadline > covered);
        deadline.filter(|_| self.leadership.borrow().serving)
    }

    /// How long until the next deadline has to be looked at.
    fn next_look(&self) -> Duration {
        let left = self.next_deadline().map(|deadline| Duration::from_nanos(deadline.0.saturating_sub(now().0)));
        left.map_or(DEADLINE_LOOK_INTERVAL, |left| left.clamp(TICK_RETRY, DEADLINE_LOOK_INTERVAL))
    }

    /// Proposes an empty proposal, which ends what is due.
    fn tick_if_due(&mut self) {
        if !self.broken && self.next_deadline().is_some_and(|deadline| deadline <= now()) {
            self.propose();
        }
    }
}

/// A void proposal was carried out in no part: Raft refused one before it.
fn not_void(applied: Applied) -> Result<Applied, Refusal> {
    if applied.effects.void { Err(Refusal::NoMajority) } else { Ok(applied) }
}

/// The machine's clock, in nanoseconds since the Unix epoch.
fn now() -> Timestamp {
    let since = machine::time_of_day().duration_since(UNIX_EPOCH).unwrap_or_default();
    Timestamp(u64::try_from(since.as_nanos()).unwrap_or(u64::MAX))
}
