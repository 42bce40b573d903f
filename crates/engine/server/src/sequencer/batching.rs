//! Batches requests into proposals and routes the outcomes back to the requests. This module does no I/O and never
//! waits: the loop in [`super`] drives it.
//!
//! A proposal takes commands in arrival order, up to a count and a size limit. A chain is never split: one that exceeds
//! a limit gets a proposal of its own. A request may span several proposals, and a proposal may hold several requests.
//! Proposals complete in the order in which they were created.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use tokio::sync::{OwnedSemaphorePermit, oneshot};

use super::batch::Batch;
use super::lane::Lane;
use crate::errors::ApiError;
use crate::limits::SequencerConfig;
use counterfoil_core::Encode;
use counterfoil_core::command::{CallerRun, Ticket, append_attached, append_callers, append_resolved};
use counterfoil_core::types::{PrincipalId, Sequence, Term, Timestamp};
use counterfoil_machine::Instant;
use counterfoil_replication::Applied;

/// Space reserved for the header of a proposal.
const HEAD_BYTES: usize = 64;

/// The outcomes of part of a request: `count` commands from index `first` of an applied proposal.
#[derive(Debug, Clone)]
pub struct Part {
    /// The effects of the whole proposal.
    pub applied: Applied,
    /// The index of the first command in the proposal.
    pub first: usize,
    /// The number of commands.
    pub count: usize,
    /// When the proposal was submitted to Raft.
    pub proposed: Instant,
}

/// The result of a request: the outcomes of its commands, in order.
pub type RequestOutcome = Result<Vec<Part>, ApiError>;

/// A request from a client's task to the sequencer.
#[derive(Debug)]
pub(super) struct Request {
    pub batch: Batch,
    pub reply: oneshot::Sender<RequestOutcome>,
    /// The lane of the request's session, if it has one.
    pub lane: Option<Lane>,
    /// The request's share of the queue capacity, released with the request.
    pub permit: Option<OwnedSemaphorePermit>,
}

/// A request that is waiting for its response.
#[derive(Debug)]
struct PendingRequest {
    batch: Batch,
    lane: Option<Lane>,
    /// The first unit that has not been proposed.
    next_unit: usize,
    /// The number of commands without an outcome.
    waiting: usize,
    parts: Vec<Part>,
    /// `None` once the response has been sent.
    reply: Option<oneshot::Sender<RequestOutcome>>,
    _permit: Option<OwnedSemaphorePermit>,
}

impl PendingRequest {
    /// Returns the size of the part that has not been proposed.
    fn unproposed(&self) -> Unproposed {
        let units = &self.batch.units()[self.next_unit..];
        let start = self.next_unit.checked_sub(1).map_or(0, |last| self.batch.units()[last].end);
        Unproposed { commands: units.iter().map(|unit| unit.commands).sum(), bytes: self.batch.bytes().len() - start }
    }

    /// Fails the request and discards its unproposed part. Returns the size of that part.
    fn refuse(&mut self, api_error: &ApiError) -> Unproposed {
        let unproposed = self.unproposed();
        self.next_unit = self.batch.units().len();
        if let Some(lane) = &self.lane {
            lane.close();
        }
        if let Some(reply) = self.reply.take() {
            // The receiver is dropped if the client has disconnected.
            let _ = reply.send(Err(api_error.clone()));
        }
        unproposed
    }
}

impl Unproposed {
    fn take(&mut self, removed: Self) {
        self.commands -= removed.commands;
        self.bytes -= removed.bytes;
    }
}

/// The range of a proposal's commands that belongs to one request.
#[derive(Debug, Clone, Copy)]
struct Share {
    request: u64,
    first: usize,
    count: usize,
}

/// Maps the commands of one proposal to their requests.
#[derive(Debug)]
pub(super) struct Shares {
    shares: Vec<Share>,
    pub proposed: Instant,
}

/// The records that are attached to the proposal being built.
#[derive(Debug, Default)]
struct AttachedRecords {
    by_sequence: BTreeMap<Sequence, Bytes>,
    /// Their size. A record that several units need counts several times.
    bytes: usize,
}

/// The batcher: holds the pending requests in arrival order.
#[derive(Debug)]
pub(super) struct Batcher {
    config: SequencerConfig,
    open: VecDeque<PendingRequest>,
    /// The number of the request at the front of `open`. Requests are numbered in arrival order.
    first: u64,
    /// The number of the first request that has unproposed commands.
    next: u64,
    /// The count and size of the unproposed commands.
    unproposed: Unproposed,
}

#[derive(Debug, Clone, Copy, Default)]
struct Unproposed {
    commands: usize,
    bytes: usize,
}

impl Batcher {
    pub fn new(config: SequencerConfig) -> Self {
        Self { config, open: VecDeque::new(), first: 0, next: 0, unproposed: Unproposed::default() }
    }

    /// Enqueues a request.
    pub fn push(&mut self, request: Request) {
        self.unproposed.commands += request.batch.len();
        self.unproposed.bytes += request.batch.bytes().len();
        self.open.push_back(PendingRequest {
            waiting: request.batch.len(),
            batch: request.batch,
            lane: request.lane,
            next_unit: 0,
            parts: Vec::with_capacity(1),
            reply: Some(request.reply),
            _permit: request.permit,
        });
    }

    /// Returns whether there are unproposed commands.
    pub fn has_commands(&self) -> bool {
        self.next < self.first + self.open.len() as u64
    }

    /// Returns whether the unproposed commands fill a proposal.
    pub fn fills_proposal(&self) -> bool {
        self.unproposed.commands >= self.config.proposal_commands_max
            || self.unproposed.bytes >= self.config.proposal_bytes_max
    }

    /// Encodes the next proposal for the leader of `term`, and returns it with the mapping of its commands to requests.
    /// A proposal without commands is a tick. Requests with a closed lane are refused. The proposal records its senders
    /// if at least one sender has a principal id.
    pub fn next_proposal(&mut self, time: Timestamp, (term, ticket): (Term, Ticket)) -> (Vec<u8>, Shares) {
        let mut bytes = Vec::with_capacity(self.config.proposal_bytes_max.min(HEAD_BYTES + self.unproposed.bytes));
        time.encode(&mut bytes);
        Some(ticket).encode(&mut bytes);
        let count_at = bytes.len();
        0_u32.encode(&mut bytes);
        let (mut shares, mut callers) = (Vec::new(), Vec::new());
        let (mut commands, mut attached) = (0, AttachedRecords::default());
        let mut resolved = None;
        while self.has_commands() {
            let open = &mut self.open[(self.next - self.first) as usize];
            if open.lane.as_ref().is_some_and(|lane| !lane.is_open(term)) {
                let discarded = open.refuse(&ApiError::SessionClosed);
                self.unproposed.take(discarded);
                self.next += 1;
                continue;
            }
            let (taken, finished) = self.take_units(&mut bytes, &mut attached, commands);
            let batch = &mut self.open[(self.next - self.first) as usize].batch;
            // An empty request completes with this proposal, and therefore after all earlier requests.
            if taken > 0 || batch.is_empty() {
                if let Some(command) = batch.resolved.take() {
                    assert!(resolved.replace(command).is_none(), "a resolution waits for the previous one");
                }
                shares.push(Share { request: self.next, first: commands, count: taken });
                callers.push(CallerRun { by: batch.by(), commands: taken as u32 });
                commands += taken;
            }
            if !finished {
                break;
            }
            self.next += 1;
        }
        let count = u32::try_from(commands).expect("a proposal is bounded by its configuration and one batch");
        bytes[count_at..count_at + size_of::<u32>()].copy_from_slice(&count.to_le_bytes());
        if callers.iter().any(|run| run.by != PrincipalId(0)) {
            append_callers(&mut bytes, &callers);
        }
        if !attached.by_sequence.is_empty() {
            append_attached(&mut bytes, attached.by_sequence.values().map(Bytes::as_ref));
        }
        if let Some(resolved) = resolved {
            append_resolved(&mut bytes, &resolved);
        }
        (bytes, Shares { shares, proposed: Instant::now() })
    }

    /// Moves the next request's units (single commands or linked chains) into the proposal while they fit. Returns the
    /// number of commands moved, and whether the request is now fully proposed.
    fn take_units(&mut self, bytes: &mut Vec<u8>, attached: &mut AttachedRecords, before: usize) -> (usize, bool) {
        let open = &mut self.open[(self.next - self.first) as usize];
        let units = open.batch.units();
        let mut start = open.next_unit.checked_sub(1).map_or(0, |last| units[last].end);
        let mut taken = 0;
        while let Some(unit) = units.get(open.next_unit) {
            let unit_bytes = unit.end - start;
            let records = open.batch.attachments_of(open.next_unit);
            let attached_bytes = attached.bytes + records.iter().map(|record| record.bytes.len()).sum::<usize>();
            let fits = before + taken + unit.commands <= self.config.proposal_commands_max
                && bytes.len() + unit_bytes + attached_bytes <= self.config.proposal_bytes_max;
            let empty = before + taken == 0;
            if !fits && !empty {
                return (taken, false);
            }
            bytes.extend_from_slice(&open.batch.bytes()[start..unit.end]);
            for record in records {
                attached.by_sequence.insert(record.sequence, record.bytes.clone());
            }
            attached.bytes = attached_bytes;
            start = unit.end;
            taken += unit.commands;
            open.next_unit += 1;
            self.unproposed.commands -= unit.commands;
            self.unproposed.bytes -= unit_bytes;
        }
        (taken, true)
    }

    /// Delivers a proposal's outcomes to its requests.
    pub fn settle(&mut self, Shares { shares, proposed }: Shares, outcome: &Result<Applied, ApiError>) {
        for share in shares {
            // A request that failed in the meantime may already have been removed.
            let Some(queue_index) = share.request.checked_sub(self.first) else { continue };
            let open = &mut self.open[queue_index as usize];
            match outcome {
                Err(api_error) => {
                    let discarded = open.refuse(api_error);
                    self.unproposed.take(discarded);
                }
                Ok(applied) => {
                    open.parts.push(Part {
                        applied: applied.clone(),
                        first: share.first,
                        count: share.count,
                        proposed,
                    });
                    open.waiting -= share.count;
                    if open.waiting == 0
                        && let Some(reply) = open.reply.take()
                    {
                        let _ = reply.send(Ok(std::mem::take(&mut open.parts)));
                    }
                }
            }
        }
        self.remove_completed();
    }

    /// Fails every request that still has unproposed commands. Fully proposed requests remain, because their outcome is
    /// still to come.
    pub fn refuse_unproposed(&mut self, api_error: &ApiError) {
        let start = (self.next - self.first) as usize;
        for open in self.open.range_mut(start..) {
            let discarded = open.refuse(api_error);
            self.unproposed.take(discarded);
        }
        self.next = self.first + self.open.len() as u64;
        self.remove_completed();
    }

    fn remove_completed(&mut self) {
        while self.open.front().is_some_and(|open| open.reply.is_none()) {
            self.open.pop_front();
            self.first += 1;
        }
        self.next = self.next.max(self.first);
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::attach::Attachment;
    use super::*;
    use counterfoil_core::command::{Body, Command, PostPending, Proposal};
    use counterfoil_core::event::{Event, EventBody, Record};
    use counterfoil_core::types::{CommandId, LogIndex, Stamp, Term};
    use counterfoil_core::{Decode, Effects};

    fn command(id: u128, linked: bool) -> Command {
        let body = Body::PostPending(PostPending { transfer: CommandId(1), amount: None });
        Command { id: CommandId(id), linked, body, annotations: None }
    }

    const TICKET: Ticket = Ticket { run: 1, number: 0 };

    fn request(commands: &[Command]) -> (Request, oneshot::Receiver<RequestOutcome>) {
        let mut batch = Batch::of(PrincipalId(0), commands.len());
        commands.iter().for_each(|command| batch.push(command));
        let (reply, response) = oneshot::channel();
        (Request { batch, reply, lane: None, permit: None }, response)
    }

    fn batcher(commands_max: usize) -> Batcher {
        Batcher::new(SequencerConfig { proposal_commands_max: commands_max, ..SequencerConfig::default() })
    }

    fn ids(bytes: &[u8]) -> Vec<u128> {
        let proposal = Proposal::from_bytes(bytes).expect("valid proposal encoding");
        assert_eq!(proposal.time, Timestamp(9));
        proposal.commands.iter().map(|command| command.id.0).collect()
    }

    fn applied() -> Result<Applied, ApiError> {
        let stamp = Stamp { term: Term(1), index: LogIndex(2), time: Timestamp(9) };
        Ok(Applied { stamp, effects: Arc::new(Effects::default()), timing: (Instant::now(), Instant::now()) })
    }

    #[test]
    fn requests_share_a_proposal_and_span_proposals() {
        let mut batcher = batcher(4);
        let (one, mut first) = request(&[1, 2, 3].map(|id| command(id, false)));
        let (two, mut second) = request(&[4, 5, 6].map(|id| command(id, false)));
        batcher.push(one);
        assert!(!batcher.fills_proposal());
        batcher.push(two);
        assert!(batcher.fills_proposal());
        let (bytes, shares) = batcher.next_proposal(Timestamp(9), (Term(1), TICKET));
        assert_eq!(ids(&bytes), [1, 2, 3, 4]);
        assert!(batcher.has_commands() && !batcher.fills_proposal());
        let (rest, rest_shares) = batcher.next_proposal(Timestamp(9), (Term(1), TICKET));
        assert_eq!(ids(&rest), [5, 6]);
        assert!(!batcher.has_commands());

        batcher.settle(shares, &applied());
        let parts = first.try_recv().expect("response").expect("applied");
        assert_eq!(parts.iter().map(|part| (part.first, part.count)).collect::<Vec<_>>(), [(0, 3)]);
        assert!(second.try_recv().is_err(), "no response until all parts are applied");
        batcher.settle(rest_shares, &applied());
        let parts = second.try_recv().expect("response").expect("applied");
        assert_eq!(parts.iter().map(|part| (part.first, part.count)).collect::<Vec<_>>(), [(3, 1), (0, 2)]);
    }

    #[test]
    fn a_chain_is_never_split() {
        let mut batcher = batcher(3);
        let (all, _answer) = request(&[
            command(1, false),
            command(2, true),
            command(3, true),
            command(4, false),
            command(5, true),
            command(6, true),
            command(7, true),
            command(8, false),
        ]);
        batcher.push(all);
        let mut proposals = Vec::new();
        while batcher.has_commands() {
            proposals.push(ids(&batcher.next_proposal(Timestamp(9), (Term(1), TICKET)).0));
        }
        assert_eq!(proposals, [vec![1], vec![2, 3, 4], vec![5, 6, 7, 8]]);
    }

    #[test]
    fn a_proposal_is_bounded_in_bytes() {
        let size = command(1, false).to_bytes().len();
        let empty = Proposal { ticket: Some(TICKET), ..Proposal::new(Timestamp(9), Vec::new()) }.to_bytes().len();
        let config = SequencerConfig { proposal_bytes_max: empty + 2 * size, ..SequencerConfig::default() };
        let mut batcher = Batcher::new(config);
        let (all, _answer) = request(&[1, 2, 3].map(|id| command(id, false)));
        batcher.push(all);
        assert_eq!(ids(&batcher.next_proposal(Timestamp(9), (Term(1), TICKET)).0), [1, 2]);
    }

    #[test]
    fn a_proposal_has_the_records_of_its_own_commands_once_each() {
        let record = |sequence| Record {
            sequence: Sequence(sequence),
            stamp: Stamp { term: Term(1), index: LogIndex(1), time: Timestamp(1) },
            origin: None,
            events: vec![Event { body: EventBody::LegRejected(1), postings_end: 0 }],
            postings: Vec::new(),
        };
        let attachment = |(unit, sequence)| {
            let bytes = record(sequence).view().to_bytes().into();
            Attachment { unit, sequence: Sequence(sequence), bytes }
        };
        let (mut all, _answer) = request(&[1, 2, 3, 4, 5].map(|id| command(id, false)));
        all.batch.append(Batch::of(PrincipalId(7), 0));
        all.batch.attachments = [(0, 9), (1, 5), (1, 9), (4, 5)].map(attachment).into();
        let mut batcher = batcher(2);
        batcher.push(all);
        for expected in [vec![record(5), record(9)], Vec::new(), vec![record(5)]] {
            let (bytes, _) = batcher.next_proposal(Timestamp(9), (Term(1), TICKET));
            let proposal = Proposal::from_bytes(&bytes).expect("valid proposal encoding");
            assert_eq!((proposal.attached, proposal.callers.len()), (expected, 1));
        }
    }

    #[test]
    fn failed_proposal_fails_its_requests_entirely() {
        let mut batcher = batcher(2);
        let (one, mut first) = request(&[1, 2, 3].map(|id| command(id, false)));
        let (two, mut second) = request(&[command(4, false)]);
        batcher.push(one);
        let (_, shares) = batcher.next_proposal(Timestamp(9), (Term(1), TICKET));
        batcher.push(two);
        let (_, rest) = batcher.next_proposal(Timestamp(9), (Term(1), TICKET));
        batcher.settle(shares, &Err(ApiError::NoMajority));
        assert_eq!(first.try_recv().expect("response").err(), Some(ApiError::NoMajority));
        batcher.settle(rest, &applied());
        assert_eq!(second.try_recv().expect("response").expect("applied").len(), 1);
    }

    #[test]
    fn unproposed_requests_are_refused_and_discarded() {
        let mut batcher = batcher(2);
        let (whole, mut first) = request(&[1, 2].map(|id| command(id, false)));
        let (cut, mut second) = request(&[3, 4, 5].map(|id| command(id, false)));
        batcher.push(whole);
        let (_, whole_shares) = batcher.next_proposal(Timestamp(9), (Term(1), TICKET));
        batcher.push(cut);
        let (_, cut_shares) = batcher.next_proposal(Timestamp(9), (Term(1), TICKET));
        batcher.refuse_unproposed(&ApiError::ShuttingDown);
        assert!(first.try_recv().is_err(), "the first request is still in flight");
        assert_eq!(second.try_recv().expect("response").err(), Some(ApiError::ShuttingDown));
        assert!(!batcher.has_commands());

        let (later, mut third) = request(&[command(6, false)]);
        batcher.push(later);
        let (bytes, later_shares) = batcher.next_proposal(Timestamp(9), (Term(1), TICKET));
        assert_eq!(ids(&bytes), [6]);
        for shares in [whole_shares, cut_shares, later_shares] {
            batcher.settle(shares, &applied());
        }
        assert!(first.try_recv().expect("response").is_ok());
        assert!(third.try_recv().expect("response").is_ok());
    }

    #[test]
    fn session_requests_never_overtake_a_failed_one() {
        let mut batcher = batcher(1);
        let lane = Lane::new(Term(1));
        let mut responses = Vec::new();
        for id in 1..=3 {
            let (request, response) = request(&[command(id, false)]);
            batcher.push(Request { lane: Some(lane.clone()), ..request });
            responses.push(response);
        }
        let (bytes, lost) = batcher.next_proposal(Timestamp(9), (Term(1), TICKET));
        assert_eq!(ids(&bytes), [1]);
        batcher.settle(lost, &Err(ApiError::NoMajority));
        let (bytes, _) = batcher.next_proposal(Timestamp(9), (Term(1), TICKET));
        assert!(ids(&bytes).is_empty(), "requests after a failed request must fail too");
        assert!(!batcher.has_commands());
        assert!(responses.iter_mut().all(|response| matches!(response.try_recv(), Ok(Err(_)))));
    }

    #[test]
    fn a_session_of_an_earlier_term_is_refused() {
        let mut batcher = batcher(4);
        let (early, mut refused) = request(&[command(1, false)]);
        batcher.push(Request { lane: Some(Lane::new(Term(1))), ..early });
        let (now, _answer) = request(&[command(2, false)]);
        batcher.push(Request { lane: Some(Lane::new(Term(3))), ..now });
        assert_eq!(ids(&batcher.next_proposal(Timestamp(9), (Term(3), TICKET)).0), [2]);
        assert!(matches!(refused.try_recv(), Ok(Err(ApiError::SessionClosed))));
    }
}
