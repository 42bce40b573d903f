//! A session: requests in, answers out in the same order, neither waiting for the other.
//!
//! It is driven by its reader: nothing is read or answered while answers lie unread, so that a slow
//! client holds back itself alone. The number of unanswered requests and commands is bounded; what comes beyond
//! it is read, and refused. Left unread it would end the connection, with every other call on it: h2 charges each small
//! frame that nobody reads against half of the connection's window (`too_many_data_frames`). Large requests cost
//! nothing there, and wait. A burst that comes faster than it is read has room in the connection's window.
//!
//! Requests that came together are queued as one. A bad request is answered with an error and the session goes
//! on; bytes that are no request end it. After a request that was refused for the node's sake (it does not lead, it
//! has no room) every later one is refused too, so that none overtakes it when it is sent again. A caller that is beyond
//! its commands a second is told so after a pause, in which no large request is read: it would send them all again.

use std::collections::VecDeque;

use futures::{FutureExt as _, Stream};
use tonic::{Code, Status, Streaming};

use crate::auth::authenticate::Caller;
use crate::batch::{Asked, batch};
use crate::cancel_on_disconnect::Calls;
use crate::commands::Commands;
use crate::errors::{Refusal, of_transport};
use crate::limits::{QUOTA_PAUSE, QUOTA_PAUSE_MAX, ServerConfig};
use crate::sequencer::{Answer, Batch, Lane, Part, Waiting};
use crate::trace::OpenSpan;
use counterfoil_machine::Instant;
use counterfoil_proto::{Encoded, v1 as pb};

/// Commands at which the requests that came together are queued, and those behind them later. What it costs to queue
/// them is little for each then, and the sequencer need not wait for more.
const GATHERED_COMMANDS: usize = 128;

/// What a request is called in traces.
const REQUEST: &str = "/counterfoil.v1.CommandService/Session request";

/// What a session has too many of when it is refused.
const IN_FLIGHT: &str = "requests of the session without an answer";

/// A request of so many commands waits for room. Its frames are larger than the 256 bytes below which h2 charges them.
const LARGE_COMMANDS: usize = 8;

/// One session of one client.
#[derive(Debug)]
pub struct Session {
    requests: Streaming<pb::SessionRequest>,
    commands: Commands,
    caller: Caller,
    lane: Lane,
    /// Requests without an answer, oldest first.
    entries: VecDeque<Entry>,
    /// Commands of these.
    in_flight: usize,
    gathered: Gathered,
    calls: Calls,
    /// Commands that were queued, oldest first.
    queued: VecDeque<Queued>,
    /// A large request for which there is no room yet.
    held: Option<pb::SessionRequest>,
    /// Requests without an answer that were refused for want of room.
    refused: usize,
    /// One was: no later one is carried out. The lane stays open for those before it, which may not be proposed yet.
    is_closed: bool,
    /// Until when that is not told.
    paused_until: Option<Instant>,
    /// How the session ends, once everything is answered.
    ended: Option<Result<(), Status>>,
    /// No more requests come.
    drained: bool,
}

/// A request that was not answered.
#[derive(Debug)]
struct Entry {
    number: u64,
    asked: Asked,
    /// `None` until its commands have their outcomes.
    answer: Option<Answer>,
    /// There was no room for it.
    refused: bool,
    /// Its trace, if it is traced.
    span: Option<OpenSpan>,
}

/// The commands of the last requests, not queued yet.
#[derive(Debug, Default)]
struct Gathered {
    batch: Batch,
    requests: usize,
}

/// The commands of some requests, queued as one.
#[derive(Debug)]
struct Queued {
    waiting: Waiting,
    requests: usize,
}

impl Session {
    /// A session over these requests.
    #[must_use]
    pub fn new(requests: Streaming<pb::SessionRequest>, commands: Commands, caller: Caller) -> Self {
        let lane = commands.sequencer.lane();
        Self {
            requests,
            commands,
            caller,
            lane,
            entries: VecDeque::new(),
            in_flight: 0,
            gathered: Gathered::default(),
            calls: Calls::default(),
            queued: VecDeque::new(),
            held: None,
            refused: 0,
            is_closed: false,
            paused_until: None,
            ended: None,
            drained: false,
        }
    }

    /// The answers, in the order of the requests.
    pub fn answers(self) -> impl Stream<Item = Result<Encoded<pb::SessionResponse>, Status>> + Send {
        // It is moved with every answer.
        futures::stream::unfold(Box::new(self), async |mut session| {
            let answer = session.next().await?;
            Some((answer, session))
        })
    }

    async fn next(&mut self) -> Option<Result<Encoded<pb::SessionResponse>, Status>> {
        loop {
            let is_paused = self.paused_until.is_some();
            if let Some(Entry { number, asked, answer: Some(answer), refused, span }) =
                self.entries.pop_front_if(|entry| entry.answer.is_some() && !(entry.refused && is_paused))
            {
                self.refused -= usize::from(refused);
                let code = answer.as_ref().err().map_or(Code::Ok, Refusal::code);
                let response = self.respond(number, asked, answer).await;
                if let Some(span) = span {
                    span.end(code);
                }
                return Some(Ok(response));
            }
            if self.held.as_ref().is_some_and(|held| self.admission(held.commands.len()) != Admission::Held) {
                let request = self.held.take();
                self.take(Ok(request));
                self.queue();
                continue;
            }
            if self.entries.is_empty() && self.ended.is_some() {
                return self.ended.replace(Ok(())).and_then(Result::err).map(Err);
            }
            let reads = self.reads();
            tokio::select! {
                biased;
                outcome = outcome(self.queued.front_mut()) => self.settle(outcome),
                () = self.calls.due() => self.call(),
                () = end_of(self.paused_until) => self.paused_until = None,
                request = self.requests.message(), if reads => {
                    self.take(request);
                    while self.reads()
                        && self.gathered.batch.len() < GATHERED_COMMANDS
                        && let Some(request) = self.requests.message().now_or_never()
                    {
                        self.take(request);
                    }
                    self.queue();
                }
            }
        }
    }

    /// Whether another request is to be read, should one come.
    fn reads(&self) -> bool {
        !self.drained && self.held.is_none()
    }

    /// What becomes of a request of so many commands that comes now.
    fn admission(&self, commands: usize) -> Admission {
        let load = Load {
            requests: self.entries.len() - self.refused,
            commands: self.in_flight,
            refused: self.refused,
            is_closed: self.is_closed,
            is_paused: self.paused_until.is_some(),
        };
        load.admission(commands, &self.commands.config)
    }

    /// Takes a request in, or notes that no more come.
    fn take(&mut self, request: Result<Option<pb::SessionRequest>, Status>) {
        match request {
            // Nothing more is answered: what still comes is read and dropped.
            Ok(Some(_)) if self.ended.is_some() => {}
            Ok(Some(request)) => match self.admission(request.commands.len()) {
                Admission::Accepted => self.accept(request),
                Admission::Held => self.held = Some(request),
                Admission::Refused => self.refuse(request.request_number, Refusal::Overloaded(IN_FLIGHT)),
                Admission::Last => self.ended = Some(Err(Refusal::Overloaded(IN_FLIGHT).into())),
            },
            Ok(None) => {
                self.drained = true;
                self.ended.get_or_insert(Ok(()));
            }
            Err(status) => {
                self.drained = true;
                self.ended.get_or_insert(Err(of_transport(&status).map_or(status, Status::from)));
            }
        }
    }

    /// Refuses a request for which there is no room, and with it those behind it.
    fn refuse(&mut self, number: u64, why: Refusal) {
        // Those before it are carried out.
        self.queue();
        let refusal = if std::mem::replace(&mut self.is_closed, true) { Refusal::SessionClosed } else { why };
        self.refused += 1;
        let (asked, answer) = (Asked::default(), Some(Err(refusal)));
        self.entries.push_back(Entry { number, asked, answer, refused: true, span: None });
    }

    /// Calls again for the accounts that would lose their orders. Nobody waits for the answer: what is missed is made up for by
    /// the next call. A node that leads no more cannot call, and ends the session: a client with nothing to send would not
    /// learn otherwise that it has to go to another.
    fn call(&mut self) {
        let commands = self.calls.make();
        if let Err(refusal) = self.commands.sequencer.check_serving() {
            self.ended.get_or_insert(Err(refusal.into()));
            return;
        }
        if let Ok((batch, _)) = batch(commands, usize::MAX, &self.caller) {
            drop(self.commands.sequencer.submit(batch, None));
        }
    }

    fn accept(&mut self, request: pb::SessionRequest) {
        let number = request.request_number;
        let span = self.commands.tracer.request(REQUEST, Some(Code::Cancelled));
        let span = span.map(|span| span.about(request.commands.len()));
        self.calls.note(&request.commands);
        let (asked, answer) = match batch(request.commands, self.commands.config.batch_commands_max, &self.caller) {
            Ok((batch, asked)) => {
                self.gathered.batch.append(batch);
                self.gathered.requests += 1;
                (asked, None)
            }
            // It is to be sent again, and nothing may overtake it.
            Err(refusal @ Refusal::Overloaded(_)) => {
                let pause = self.caller.commands_owed().clamp(QUOTA_PAUSE, QUOTA_PAUSE_MAX);
                self.paused_until = Some(Instant::now() + pause);
                return self.refuse(number, refusal);
            }
            Err(refusal) => (Asked::default(), Some(Err(refusal))),
        };
        self.in_flight += asked.commands.len();
        self.entries.push_back(Entry { number, asked, answer, refused: false, span });
    }

    /// Queues what was gathered.
    fn queue(&mut self) {
        let Gathered { batch, requests } = std::mem::take(&mut self.gathered);
        if requests > 0 {
            let queued = self.commands.sequencer.submit(batch, Some(&self.lane));
            self.queued.push_back(Queued { waiting: queued.unwrap_or_else(Waiting::refused), requests });
        }
    }

    /// Gives the outcome of what was queued first to its requests.
    fn settle(&mut self, outcome: Answer) {
        let requests = self.queued.pop_front().map_or(0, |queued| queued.requests);
        let mut outcome = outcome.map(VecDeque::from);
        for entry in self.entries.iter_mut().filter(|entry| entry.answer.is_none()).take(requests) {
            entry.answer = Some(match &mut outcome {
                Ok(parts) => Ok(take_parts(parts, entry.asked.commands.len())),
                Err(refusal) => Err(std::mem::replace(refusal, Refusal::SessionClosed)),
            });
        }
    }

    async fn respond(&mut self, number: u64, asked: Asked, answer: Answer) -> Encoded<pb::SessionResponse> {
        self.in_flight -= asked.commands.len();
        let head = pb::SessionResponse { request_number: number, ..Default::default() };
        let answer = match answer {
            Ok(parts) => self.commands.answers.answer(head, &parts, asked, &self.caller).await,
            Err(refusal) => Err(refusal),
        };
        answer.unwrap_or_else(|refusal| {
            let error = Some(session_error(&refusal));
            pb::SessionResponse { request_number: number, results: Vec::new(), error }.into()
        })
    }
}

/// What a session has under way.
#[derive(Debug, Clone, Copy)]
struct Load {
    /// Requests without an answer, but for those that were refused.
    requests: usize,
    /// Commands of these.
    commands: usize,
    /// Requests that were refused for want of room, and whose answer waits for those before.
    refused: usize,
    /// One was refused, now or earlier.
    is_closed: bool,
    /// Its caller waits to be told.
    is_paused: bool,
}

/// What becomes of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Admission {
    /// It is carried out.
    Accepted,
    /// It waits for room, or for the end of a pause, and everything behind it.
    Held,
    /// There is no room for it.
    Refused,
    /// There is not even room to refuse it: the session ends.
    Last,
}

impl Load {
    fn admission(self, commands: usize, config: &ServerConfig) -> Admission {
        if !self.is_closed && config.has_room(self.requests, self.commands) {
            Admission::Accepted
        } else if commands >= LARGE_COMMANDS && (!self.is_closed || self.is_paused) {
            Admission::Held
        } else if self.refused < config.session_requests_in_flight_max {
            Admission::Refused
        } else {
            Admission::Last
        }
    }
}

/// The outcome of what was queued first; never when nothing is.
async fn outcome(first: Option<&mut Queued>) -> Answer {
    match first {
        Some(queued) => (&mut queued.waiting).await,
        None => std::future::pending().await,
    }
}

/// The end of a pause; never when there is none.
async fn end_of(pause: Option<Instant>) {
    match pause {
        // In a box: few sessions ever pause, and what waits for a session's next answer is moved with each.
        Some(until) => Box::pin(tokio::time::sleep_until(until)).await,
        None => std::future::pending().await,
    }
}

/// The outcomes of the next `count` commands.
fn take_parts(parts: &mut VecDeque<Part>, mut count: usize) -> Vec<Part> {
    let mut taken = Vec::with_capacity(1);
    while let Some(part) = parts.front_mut().filter(|_| count > 0) {
        let now = part.count.min(count);
        taken.push(Part { count: now, ..part.clone() });
        part.first += now;
        part.count -= now;
        count -= now;
        parts.pop_front_if(|part| part.count == 0);
    }
    taken
}

fn session_error(refusal: &Refusal) -> pb::SessionError {
    pb::SessionError {
        status: refusal.code() as i32,
        reason: refusal.reason().to_owned(),
        message: refusal.to_string(),
        field: refusal.field().to_owned(),
        leader: refusal.leader().to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use counterfoil_core::Effects;
    use counterfoil_core::types::{LogIndex, Stamp, Term, Timestamp};
    use counterfoil_replication::Applied;

    #[test]
    fn small_requests_are_refused_where_large_ones_wait() {
        let (session_requests_in_flight_max, session_commands_in_flight_max) = (3, 20);
        let limits = ServerConfig::default();
        let config = ServerConfig { session_requests_in_flight_max, session_commands_in_flight_max, ..limits };
        let load = |requests, commands, refused| Load {
            requests,
            commands,
            refused,
            is_closed: refused > 0,
            is_paused: false,
        };
        let become_of =
            |requests, commands, refused, asked| load(requests, commands, refused).admission(asked, &config);
        assert_eq!(become_of(2, 19, 0, 500), Admission::Accepted, "whatever it holds");
        for (requests, commands) in [(3, 3), (1, 20)] {
            assert_eq!(become_of(requests, commands, 0, LARGE_COMMANDS), Admission::Held);
            assert_eq!(become_of(requests, commands, 0, 1), Admission::Refused);
            assert_eq!(become_of(requests, commands, 1, LARGE_COMMANDS), Admission::Refused, "it overtakes none");
            assert_eq!(become_of(requests, commands, 3, 1), Admission::Last);
        }
        assert_eq!(become_of(0, 0, 1, 1), Admission::Refused, "nor where there is room again");
        let paused = Load { is_paused: true, ..load(0, 0, 1) };
        assert_eq!(paused.admission(LARGE_COMMANDS, &config), Admission::Held);
        assert_eq!(paused.admission(1, &config), Admission::Refused, "unread it would end the connection");
    }

    #[test]
    fn a_window_full_of_the_smallest_requests_ends_no_connection() {
        // What h2 0.4 charges a frame that waits to be read: what it lacks to this size.
        const FRAME_BYTES: usize = 256;
        // In front of each message of gRPC.
        const PREFIX_BYTES: usize = 5;
        let freeze = pb::SetAccountState { account_id: 1, state: pb::AccountState::Frozen.into() };
        let body = Some(pb::command::Body::SetAccountState(freeze));
        let command = pb::Command { id: vec![1; 16].into(), linked: false, body };
        let request = pb::SessionRequest { request_number: 1, commands: vec![command] };
        let frame = PREFIX_BYTES + prost::Message::encoded_len(&request);
        let config = ServerConfig::default();
        let charged = config.stream_window_bytes as usize / frame * (FRAME_BYTES - frame);
        assert!(charged < config.connection_window_bytes as usize / 2, "{charged} for frames of {frame} bytes");
    }

    #[test]
    fn each_request_gets_the_outcomes_of_its_own_commands() {
        let part = |index, first, count| {
            let stamp = Stamp { term: Term(1), index: LogIndex(index), time: Timestamp(9) };
            Part { applied: Applied { stamp, effects: Arc::new(Effects::default()) }, first, count }
        };
        // Of eight commands five stand at the end of one proposal, and three at the beginning of the next.
        let mut parts = VecDeque::from([part(7, 10, 5), part(8, 0, 3)]);
        let mut next = |count| {
            let taken = take_parts(&mut parts, count);
            taken.iter().map(|part| (part.applied.stamp.index.0, part.first, part.count)).collect::<Vec<_>>()
        };
        assert_eq!(next(1), [(7, 10, 1)]);
        assert_eq!(next(3), [(7, 11, 3)]);
        assert_eq!(next(3), [(7, 14, 1), (8, 0, 2)]);
        assert_eq!(next(1), [(8, 2, 1)]);
        assert!(parts.is_empty());
    }
}
