//! Proposals: the batches of commands that the leader appends to the log, with their timestamp and ordering.

use super::{CallerRun, Command, ResolvedCommand};
use crate::archive_records::ArchiveStep;
use crate::codec::{Decode, DecodeError, Encode, Input, Output, Reader, record};
use crate::event::Record;
use crate::types::{AccountId, LeaseId, PrincipalId, Term, Timestamp};

/// The payload of one log entry: a timestamp and commands from any number of clients. A proposal without commands is a
/// tick, which only processes due deadlines.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Proposal {
    /// Cluster time when the leader created the proposal.
    pub time: Timestamp,
    /// The proposal's position in the leader's sequence of proposals. A proposal without a ticket may follow any other
    /// proposal.
    pub ticket: Option<Ticket>,
    /// If set, raises the [feature level](crate::rules) to this value before anything else is applied.
    pub level: Option<u32>,
    /// A change to the archive, which is applied before the commands. Requires feature level 3.
    pub archive: Option<ArchiveStep>,
    /// The commands, in arrival order. A linked chain is never split across proposals.
    pub commands: Vec<Command>,
    /// The callers of the commands, in the same order. Trailing commands that the list does not cover are anonymous.
    pub callers: Vec<CallerRun>,
    /// Copies of the journal records that this proposal's reversal commands [read](crate::history::Original::topics),
    /// oldest first. A reversal uses the copy if the record is at or before the archive horizon, because a node may no
    /// longer have that record. Requires feature level 3.
    pub attached: Vec<Record>,
    /// The lots that the leader derived for one of the commands. Requires feature level 4.
    pub resolved: Option<Box<ResolvedCommand>>,
    /// The indexes of the commands whose senders did not know fine prices, in ascending order. Only old logs have any.
    pub coarse: Vec<u32>,
    /// Whether the leader may recently have been unable to commit renewals. A lease that is due is then extended once.
    /// Requires feature level 4.
    pub follows_stall: bool,
    /// The leases that the leader no longer renews in its memory. Requires feature level 5.
    pub lapses: Vec<LeaseLapse>,
}

record! {
    /// The end of a lease's renewals in the leader's memory.
    #[derive(Copy)]
    pub struct LeaseLapse {
        /// The account.
        pub account: AccountId,
        /// The lease.
        pub lease: LeaseId,
        /// One timeout after the last renewal.
        pub ends_at: Timestamp,
    }
}

/// The bits of the flags byte. The flags indicate which optional fields are encoded between a proposal's time and its
/// commands. The first release knows only `HAS_TICKET`, and reads the byte as the tag of an `Option`.
const HAS_TICKET: u8 = 1;
const HAS_LEVEL: u8 = 2;
/// The flag that indicates that a list of callers is encoded after the commands.
const HAS_CALLERS: u8 = 4;
const HAS_ARCHIVE: u8 = 8;
/// The flag that indicates that a list of attached records follows the callers.
const HAS_ATTACHED: u8 = 16;
/// The flag that indicates that a resolved command follows the attached records.
const HAS_RESOLVED: u8 = 32;
/// The flag that indicates that [`Proposal::coarse`] follows the resolved command.
const HAS_COARSE: u8 = 64;
/// The flag that indicates that a second flags byte follows.
const HAS_MORE_FLAGS: u8 = 128;
/// The bits of the second flags byte.
const FOLLOWS_STALL: u8 = 1;
/// The flag that indicates that [`Proposal::lapses`] follows the second flags byte.
const HAS_LAPSES: u8 = 2;

impl Encode for Proposal {
    fn encode<O: Output>(&self, out: &mut O) {
        self.time.encode(out);
        let bit = |is_present, bit| if is_present { bit } else { 0 };
        out.put(&[bit(self.ticket.is_some(), HAS_TICKET)
            | bit(self.level.is_some(), HAS_LEVEL)
            | bit(!self.callers.is_empty(), HAS_CALLERS)
            | bit(self.archive.is_some(), HAS_ARCHIVE)
            | bit(!self.attached.is_empty(), HAS_ATTACHED)
            | bit(self.resolved.is_some(), HAS_RESOLVED)
            | bit(!self.coarse.is_empty(), HAS_COARSE)
            | bit(self.follows_stall || !self.lapses.is_empty(), HAS_MORE_FLAGS)]);
        self.ticket.iter().for_each(|ticket| ticket.encode(out));
        self.level.iter().for_each(|level| level.encode(out));
        self.archive.iter().for_each(|step| step.encode(out));
        self.commands.encode(out);
        if !self.callers.is_empty() {
            self.callers.encode(out);
        }
        if !self.attached.is_empty() {
            self.attached.iter().map(|record| record.view().to_bytes()).collect::<Vec<_>>().encode(out);
        }
        self.resolved.iter().for_each(|resolved| resolved.encode(out));
        if !self.coarse.is_empty() {
            self.coarse.encode(out);
        }
        encode_lease_fields(self.follows_stall, &self.lapses, out);
    }
}

/// Encodes the second flags byte and its fields, unless there are none.
fn encode_lease_fields(follows_stall: bool, lapses: &[LeaseLapse], out: &mut impl Output) {
    let stall = if follows_stall { FOLLOWS_STALL } else { 0 };
    if !lapses.is_empty() {
        out.put(&[stall | HAS_LAPSES]);
        (lapses.len() as u32).encode(out);
        lapses.iter().for_each(|lapse| lapse.encode(out));
    } else if follows_stall {
        out.put(&[stall]);
    }
}

impl Decode for Proposal {
    const BYTES_MIN: usize = Timestamp::BYTES_MIN + 1 + Vec::<Command>::BYTES_MIN;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        let (head, has) = Self::decode_head(input)?;
        let commands = Vec::decode(input)?;
        Self { commands, ..head }.decode_tail(has, input)
    }
}

impl Proposal {
    /// Creates a proposal without a ticket. Such a proposal may follow any other proposal.
    #[must_use]
    pub const fn new(time: Timestamp, commands: Vec<Command>) -> Self {
        Self {
            time,
            ticket: None,
            level: None,
            archive: None,
            commands,
            callers: Vec::new(),
            attached: Vec::new(),
            resolved: None,
            coarse: Vec::new(),
            follows_stall: false,
            lapses: Vec::new(),
        }
    }

    /// Decodes the fields before the commands. Also returns the flags byte.
    fn decode_head<I: Input>(input: &mut I) -> Result<(Self, u8), DecodeError> {
        let time = Timestamp::decode(input)?;
        let has = u8::decode(input)?;
        let ticket = (has & HAS_TICKET != 0).then(|| Ticket::decode(input)).transpose()?;
        let level = (has & HAS_LEVEL != 0).then(|| u32::decode(input)).transpose()?;
        let archive = (has & HAS_ARCHIVE != 0).then(|| ArchiveStep::decode(input)).transpose()?;
        Ok((Self { ticket, level, archive, ..Self::new(time, Vec::new()) }, has))
    }

    /// Decodes the fields after the commands.
    fn decode_tail<I: Input>(mut self, has: u8, input: &mut I) -> Result<Self, DecodeError> {
        if has & HAS_CALLERS != 0 {
            self.callers = Vec::decode(input)?;
        }
        if has & HAS_ATTACHED != 0 {
            for _ in 0..u32::decode(input)? {
                self.attached.push(Record::from_bytes(&Vec::<u8>::decode(input)?)?);
            }
        }
        if has & HAS_RESOLVED != 0 {
            self.resolved = Some(Box::new(ResolvedCommand::decode(input)?));
        }
        if has & HAS_COARSE != 0 {
            self.coarse = Vec::decode(input)?;
        }
        if has & HAS_MORE_FLAGS != 0 {
            let more = u8::decode(input)?;
            if more & HAS_LAPSES != 0 {
                self.lapses = Vec::decode(input)?;
            }
            self.follows_stall = more & FOLLOWS_STALL != 0;
            let is_canonical = more > 0 && (more & HAS_LAPSES == 0) == self.lapses.is_empty();
            if !is_canonical || more > FOLLOWS_STALL | HAS_LAPSES {
                return Err(DecodeError::UnknownTag("Proposal", more));
            }
        }
        Ok(self)
    }

    /// Decodes a proposal that spans all of `bytes`, and computes each command's fingerprint from its encoded bytes.
    ///
    /// # Errors
    /// Returns an error if `bytes` is not a valid proposal.
    pub fn from_bytes_fingerprinted(bytes: &[u8]) -> Result<(Self, Vec<u64>), DecodeError> {
        let mut input = Reader::new(bytes);
        let (head, has) = Self::decode_head(&mut input)?;
        let count = u32::decode(&mut input)? as usize;
        let mut commands = Vec::with_capacity(count.min(input.room_for(Command::BYTES_MIN)));
        let mut fingerprints = Vec::with_capacity(commands.capacity());
        for index in 0..count {
            let before = input.remaining();
            commands.push(Command::decode(&mut input)?);
            let len = before.len() - input.remaining().len();
            fingerprints.push(commands[index].fingerprint_of(&before[..len]));
        }
        let proposal = Self { commands, ..head }.decode_tail(has, &mut input)?;
        input.finish()?;
        Ok((proposal, fingerprints))
    }

    /// Returns the fingerprints of the commands.
    #[must_use]
    pub fn fingerprints(&self) -> Vec<u64> {
        let mut bytes = Vec::new();
        let fingerprint = |command: &Command| {
            bytes.clear();
            command.encode(&mut bytes);
            command.fingerprint_of(&bytes)
        };
        self.commands.iter().map(fingerprint).collect()
    }
}

/// Appends the callers to an encoded proposal that has none yet. Requires feature level 2, because older builds cannot
/// decode callers.
///
/// # Panics
/// Panics if `proposal` is too short to be an encoded proposal.
pub fn append_callers(proposal: &mut Vec<u8>, callers: &[CallerRun]) {
    proposal[Timestamp::BYTES_MIN] |= HAS_CALLERS;
    (callers.len() as u32).encode(proposal);
    callers.iter().for_each(|run| run.encode(proposal));
}

/// Appends encoded records to an encoded proposal that has none yet. Call it after [`append_callers`].
///
/// # Panics
/// Panics if `proposal` is too short to be an encoded proposal.
pub fn append_attached<'a>(proposal: &mut Vec<u8>, records: impl ExactSizeIterator<Item = &'a [u8]>) {
    proposal[Timestamp::BYTES_MIN] |= HAS_ATTACHED;
    (records.len() as u32).encode(proposal);
    for record in records {
        (record.len() as u32).encode(proposal);
        proposal.extend_from_slice(record);
    }
}

/// Appends a resolved command to an encoded proposal. Call it after [`append_attached`].
///
/// # Panics
/// Panics if `proposal` is too short to be an encoded proposal.
pub fn append_resolved(proposal: &mut Vec<u8>, resolved: &ResolvedCommand) {
    proposal[Timestamp::BYTES_MIN] |= HAS_RESOLVED;
    resolved.encode(proposal);
}

/// Sets [`Proposal::follows_stall`] and [`Proposal::lapses`] in an encoded proposal. Call it after [`append_resolved`].
///
/// # Panics
/// Panics if `proposal` is too short to be an encoded proposal.
pub fn append_lease_fields(proposal: &mut Vec<u8>, follows_stall: bool, lapses: &[LeaseLapse]) {
    if follows_stall || !lapses.is_empty() {
        proposal[Timestamp::BYTES_MIN] |= HAS_MORE_FLAGS;
        encode_lease_fields(follows_stall, lapses, proposal);
    }
}

/// A cursor that yields the caller of each command in a proposal.
#[derive(Debug)]
pub(crate) struct Callers<'a> {
    runs: std::slice::Iter<'a, CallerRun>,
    run: CallerRun,
}

impl<'a> Callers<'a> {
    /// Creates a cursor at the first command.
    pub fn new(runs: &'a [CallerRun]) -> Self {
        Self { runs: runs.iter(), run: CallerRun { by: PrincipalId(0), commands: 0 } }
    }

    /// Returns the caller of the next command.
    #[inline]
    pub fn next(&mut self) -> PrincipalId {
        while self.run.commands == 0 {
            let Some(run) = self.runs.next() else { return PrincipalId(0) };
            self.run = *run;
        }
        self.run.commands -= 1;
        self.run.by
    }
}

record! {
    /// The position of a proposal among those of one leader.
    ///
    /// The leader pipelines proposals, and Raft may drop one proposal and accept the next. That must not reorder
    /// commands, so the ledger ignores a proposal whose predecessor is missing (the proposal is *void*). A *run* is a
    /// series of consecutively numbered proposals. After a proposal fails, the leader starts a new run.
    #[derive(Copy)]
    pub struct Ticket {
        /// The run number, which is higher than that of the leader's earlier runs.
        pub run: u64,
        /// The zero-based index within the run.
        pub number: u64,
    }
}

impl Ticket {
    /// Returns whether a proposal with this ticket in `term` may follow the proposal with the `last` ticket.
    #[must_use]
    pub fn follows(&self, term: Term, last: Option<(Term, Self)>) -> bool {
        match last {
            Some((last_term, last)) if (last_term, last.run) == (term, self.run) => self.number == last.number + 1,
            Some((last_term, last)) => self.number == 0 && (term, self.run) > (last_term, last.run),
            None => self.number == 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, PostPending};
    use crate::types::{Amount, CommandId};

    #[test]
    fn fingerprints_are_the_same_from_bytes_as_from_commands() {
        let commands = [(7, None), (u128::MAX, Some(Amount(5)))].map(|(id, amount)| Command {
            id: CommandId(id),
            linked: amount.is_some(),
            body: Body::PostPending(PostPending { transfer: CommandId(3), amount }),
            annotations: None,
        });
        let ticket = Some(Ticket { run: 2, number: 9 });
        let proposal = Proposal { ticket, level: Some(2), ..Proposal::new(Timestamp(4), commands.into()) };
        let bytes = proposal.to_bytes();
        let fingerprints = proposal.fingerprints();
        assert_eq!(fingerprints, [&proposal.commands[0], &proposal.commands[1]].map(Command::fingerprint));
        assert_ne!(fingerprints[0], fingerprints[1]);
        assert_eq!(Proposal::from_bytes_fingerprinted(&bytes), Ok((proposal, fingerprints)));
        let mut longer = bytes.clone();
        longer.push(0);
        for wrong in [&bytes[..bytes.len() - 1], &longer] {
            assert_eq!(Proposal::from_bytes_fingerprinted(wrong).err(), Proposal::from_bytes(wrong).err());
        }
    }

    #[test]
    fn proposal_without_level_keeps_the_first_release_encoding() {
        let ticket = Ticket { run: 2, number: 9 };
        let mut expected = Vec::new();
        Timestamp(4).encode(&mut expected);
        Some(ticket).encode(&mut expected);
        Vec::<Command>::new().encode(&mut expected);
        assert_eq!(Proposal { ticket: Some(ticket), ..Proposal::new(Timestamp(4), Vec::new()) }.to_bytes(), expected);
        let plain = Proposal::from_bytes(&expected).expect("a proposal");
        let lapse = LeaseLapse { account: AccountId(1), lease: LeaseId(2), ends_at: Timestamp(3) };
        for (follows_stall, lapses) in [(false, vec![]), (true, vec![]), (false, vec![lapse]), (true, vec![lapse])] {
            let mut bytes = expected.clone();
            append_lease_fields(&mut bytes, follows_stall, &lapses);
            let extended = Proposal { follows_stall, lapses, ..plain.clone() };
            assert_eq!(bytes, extended.to_bytes());
            assert_eq!(Proposal::from_bytes(&bytes), Ok(extended));
        }
        let mut unknown = expected;
        append_lease_fields(&mut unknown, true, &[]);
        *unknown.last_mut().expect("the second flags byte") = 128;
        assert_eq!(Proposal::from_bytes(&unknown), Err(DecodeError::UnknownTag("Proposal", 128)));
    }

    #[test]
    fn callers_are_encoded_after_the_commands() {
        let command = |id| Command {
            id: CommandId(id),
            linked: false,
            body: Body::PostPending(PostPending { transfer: CommandId(3), amount: None }),
            annotations: None,
        };
        let run = |by, commands| CallerRun { by: PrincipalId(by), commands };
        let callers = vec![run(7, 2), run(0, 0), run(3, 1)];
        let proposal = Proposal { callers, ..Proposal::new(Timestamp(4), (1..=4).map(command).collect()) };
        let bytes = proposal.to_bytes();
        let mut appended = Proposal { callers: Vec::new(), ..proposal.clone() }.to_bytes();
        append_callers(&mut appended, &proposal.callers);
        assert_eq!(appended, bytes);
        assert_eq!(Proposal::from_bytes(&bytes).as_ref(), Ok(&proposal));
        assert_eq!(Proposal::from_bytes_fingerprinted(&bytes).map(|(proposal, _)| proposal).as_ref(), Ok(&proposal));
        let mut callers = Callers::new(&proposal.callers);
        assert_eq!([(); 4].map(|()| callers.next().0), [7, 7, 3, 0]);
    }

    #[test]
    fn tickets_reject_gaps_and_old_runs() {
        let ticket = |run, number| Ticket { run, number };
        let last = Some((Term(2), ticket(5, 3)));
        assert!(ticket(0, 0).follows(Term(1), None) && !ticket(0, 1).follows(Term(1), None));
        assert!(ticket(5, 4).follows(Term(2), last));
        assert!(!ticket(5, 5).follows(Term(2), last), "a ticket was skipped");
        assert!(!ticket(5, 3).follows(Term(2), last), "the ticket was already used");
        assert!(ticket(6, 0).follows(Term(2), last) && !ticket(6, 1).follows(Term(2), last));
        assert!(!ticket(4, 0).follows(Term(2), last), "an earlier run");
        assert!(ticket(1, 0).follows(Term(3), last), "a new leader numbers its runs independently");
        assert!(!ticket(5, 4).follows(Term(3), last));
    }
}
