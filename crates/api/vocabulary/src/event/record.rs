//! The record of one command, and its encoding.
//!
//! ```text
//! term, index, time, origin, sequence, count of events
//! per event: its body, count of postings, the postings
//! origin: 0; or 1, scope, id (16, big-endian), account, fingerprint (8); or 2, the same fields, caller
//!         the tags 1 and 2 are 5 and 6 at feature level 4, and 13 and 14 from level 5
//! ```
//!
//! All other fields use the [dense](crate::codec::dense) encoding, because the journal stores records permanently.
//! Fields that neighbouring records share come first, so that the journal can omit the common prefix: commands of one
//! proposal have the same term, index and time, and time-ordered ids start with the same bytes. Where an event repeats
//! the command's id, the id is stored XORed with the command id, which gives zero and takes one byte.

use super::{EventBody, LegChanged, OrderAccepted, Posting, Transferred};
use crate::codec::dense::{DenseOutput, DenseReader};
use crate::codec::{Decode, DecodeError, Encode, Input, Output};
use crate::command::{Annotations, CommandKey, Scope};
use crate::types::{AccountId, CommandId, Day, PrincipalId, Sequence, Stamp};

/// One event of a record: its body and the end of its postings in the record's list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    /// The event's payload.
    pub body: EventBody,
    /// The end index of this event's postings. They start where those of the previous event end.
    pub postings_end: u32,
}

impl Event {
    /// The minimum size in the dense encoding: a body that contains no integers, such as a rejection, plus one byte for
    /// a posting count of zero.
    const BYTES_MIN: usize = EventBody::BYTES_MIN + 1;
}

/// The command that produced a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Origin {
    /// The command's idempotency key. For a denied command, only the id comes from the command: the rest of the key is
    /// derived from the caller and the fingerprint (`access/denial.rs`).
    pub key: CommandKey,
    /// The hash of the command. See [`Command::fingerprint`](crate::command::Command::fingerprint).
    pub fingerprint: u64,
    /// The principal that submitted the command.
    pub by: PrincipalId,
    /// Whether the index also lists the record under its compound keys, such as account and market. `false` below feature
    /// level 4, because a stored record's index entries must never change.
    pub has_compound_keys: bool,
    /// Likewise, whether the index lists the record under the keys that feature level 5 added.
    pub has_level_5_keys: bool,
}

impl Origin {
    /// Creates the origin of a record that the index lists only under the keys of the first feature levels.
    #[must_use]
    #[inline]
    pub const fn new(key: CommandKey, fingerprint: u64, by: PrincipalId) -> Self {
        Self { key, fingerprint, by, has_compound_keys: false, has_level_5_keys: false }
    }
}

/// The tag that precedes an origin: no origin, an anonymous origin, or an origin followed by its caller.
const NO_ORIGIN: u8 = 0;
const ORIGIN: u8 = 1;
const ORIGIN_BY: u8 = 2;
/// The bit of the tag that stores [`Origin::has_compound_keys`].
const COMPOUND_KEYS: u8 = 4;
/// The bit of the tag that stores [`Origin::has_level_5_keys`].
const LEVEL_5_KEYS: u8 = 8;

fn put_origin<O: Output>(origin: Option<Origin>, out: &mut O) {
    let Some(origin) = origin else { return out.put(&[NO_ORIGIN]) };
    let flags = u8::from(origin.has_compound_keys) * COMPOUND_KEYS + u8::from(origin.has_level_5_keys) * LEVEL_5_KEYS;
    if origin.by == PrincipalId(0) {
        out.put(&[ORIGIN | flags]);
        origin.encode(out);
    } else {
        out.put(&[ORIGIN_BY | flags]);
        origin.encode(out);
        origin.by.encode(out);
    }
}

fn take_origin<I: Input>(input: &mut I) -> Result<Option<Origin>, DecodeError> {
    let tag = u8::decode(input)?;
    let has_caller = match tag & !(COMPOUND_KEYS | LEVEL_5_KEYS) {
        _ if tag == NO_ORIGIN => return Ok(None),
        ORIGIN => false,
        ORIGIN_BY => true,
        _ => return Err(DecodeError::UnknownTag("origin", tag)),
    };
    let origin = Origin::decode(input)?;
    let by = if has_caller { PrincipalId::decode(input)? } else { PrincipalId(0) };
    if has_caller && by == PrincipalId(0) {
        return Err(DecodeError::NotCanonical("origin"));
    }
    let (has_compound_keys, has_level_5_keys) = (tag & COMPOUND_KEYS != 0, tag & LEVEL_5_KEYS != 0);
    Ok(Some(Origin { by, has_compound_keys, has_level_5_keys, ..origin }))
}

impl Encode for Origin {
    fn encode<O: Output>(&self, out: &mut O) {
        let CommandKey { scope, account, id } = self.key;
        scope.encode(out);
        id.0.to_be_bytes().encode(out);
        account.encode(out);
        self.fingerprint.to_le_bytes().encode(out);
    }
}

impl Decode for Origin {
    const BYTES_MIN: usize = Scope::BYTES_MIN + size_of::<CommandId>() + AccountId::BYTES_MIN + size_of::<u64>();

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        let scope = Scope::decode(input)?;
        let id = CommandId(u128::from_be_bytes(<[u8; 16]>::decode(input)?));
        let account = AccountId::decode(input)?;
        let fingerprint = u64::from_le_bytes(<[u8; 8]>::decode(input)?);
        Ok(Self::new(CommandKey { scope, account, id }, fingerprint, PrincipalId(0)))
    }
}

/// Returns a copy of `body` with its id xored with the command id. Equal ids give zero, which encodes as one byte.
/// Applying the function twice restores the body. Returns `None` if the body does not repeat the id.
#[inline]
fn with_id_xored(body: &EventBody, origin: Option<Origin>) -> Option<EventBody> {
    let own = origin.map_or(0, |origin| origin.key.id.0);
    let id = |id: CommandId| CommandId(id.0 ^ own);
    match body {
        EventBody::Transferred(it) => Some(EventBody::Transferred(Transferred { id: id(it.id), ..it.clone() })),
        EventBody::OrderAccepted(it) => {
            Some(EventBody::OrderAccepted(OrderAccepted { id: id(it.id), order: it.order.clone() }))
        }
        EventBody::LegChanged(it) => Some(EventBody::LegChanged(LegChanged { transaction: id(it.transaction), ..*it })),
        _ => None,
    }
}

/// All the events of one command. A record that no command produced, such as an expiry or the continuation of an
/// auction, has no origin.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// The sequence of the first event. The others follow without gaps.
    pub sequence: Sequence,
    /// The log position and time.
    pub stamp: Stamp,
    /// The command, or `None` if no command produced the record.
    pub origin: Option<Origin>,
    /// The events, in order. Never empty.
    pub events: Vec<Event>,
    /// The postings of all events, in order.
    pub postings: Vec<Posting>,
}

/// A [`Record`] that borrows its lists from another record, or from the ledger's output for a whole proposal.
#[derive(Debug, Clone, Copy)]
pub struct RecordView<'a> {
    /// See [`Record::sequence`].
    pub sequence: Sequence,
    /// See [`Record::stamp`].
    pub stamp: Stamp,
    /// See [`Record::origin`].
    pub origin: Option<Origin>,
    /// See [`Record::events`].
    pub events: &'a [Event],
    /// See [`Record::postings`].
    pub postings: &'a [Posting],
    /// The index of the first posting in the list that [`Event::postings_end`] counts in.
    pub postings_start: u32,
}

impl Record {
    /// Returns a borrowed view of the record.
    #[must_use]
    #[inline]
    pub fn view(&self) -> RecordView<'_> {
        RecordView {
            sequence: self.sequence,
            stamp: self.stamp,
            origin: self.origin,
            events: &self.events,
            postings: &self.postings,
            postings_start: 0,
        }
    }
}

impl<'a> RecordView<'a> {
    /// Returns the number of events.
    #[must_use]
    #[inline]
    pub fn event_count(&self) -> u64 {
        self.events.len() as u64
    }

    /// Returns the sequence of the last event.
    #[must_use]
    #[inline]
    pub fn last_sequence(&self) -> Sequence {
        Sequence(self.sequence.0 + self.event_count() - 1)
    }

    /// Returns each event with its sequence and postings.
    #[inline]
    pub fn events(self) -> impl Iterator<Item = (Sequence, &'a EventBody, &'a [Posting])> {
        let mut start = 0;
        self.events.iter().zip(self.sequence.0..).map(move |(event, sequence)| {
            let end = (event.postings_end - self.postings_start) as usize;
            let postings = &self.postings[start..end];
            start = end;
            (Sequence(sequence), &event.body, postings)
        })
    }

    /// Returns the body of each event.
    #[inline]
    pub fn bodies(self) -> impl DoubleEndedIterator<Item = &'a EventBody> {
        self.events.iter().map(|event| &event.body)
    }

    /// Returns the event with this sequence and its postings, in constant time.
    #[must_use]
    #[inline]
    pub fn event(&self, sequence: Sequence) -> Option<(&'a EventBody, &'a [Posting])> {
        let offset = usize::try_from(sequence.0.checked_sub(self.sequence.0)?).ok()?;
        let event = self.events.get(offset)?;
        let before = offset.checked_sub(1).map_or(self.postings_start, |before| self.events[before].postings_end);
        let (start, end) = (before - self.postings_start, event.postings_end - self.postings_start);
        Some((&event.body, &self.postings[start as usize..end as usize]))
    }

    /// Returns the lots that an event moved. They are in the event that follows it.
    #[must_use]
    #[inline]
    pub fn lot_moves(&self, event: Sequence) -> &'a [super::LotMove] {
        match self.event(event.plus(1)) {
            Some((EventBody::LotsMoved(lots), _)) => &lots.moves,
            _ => &[],
        }
    }

    /// Returns the annotations of the record's command. A rejected command's record has none.
    #[must_use]
    #[inline]
    pub fn annotations(&self) -> Option<&'a Annotations> {
        match &self.events.last()?.body {
            EventBody::Annotated(annotations) => Some(annotations),
            _ => None,
        }
    }

    /// Returns the day on which the record's postings count in reports: the date that the command gave, or else the
    /// day on which it was recorded.
    #[must_use]
    #[inline]
    pub fn effective_date(&self) -> Day {
        self.annotations().and_then(|annotations| annotations.effective_date).unwrap_or(Day::of(self.stamp.time))
    }

    /// Returns all postings, in order.
    #[must_use]
    #[inline]
    pub fn postings(&self) -> &'a [Posting] {
        self.postings
    }

    /// Returns an owned copy.
    #[must_use]
    #[inline]
    pub fn to_record(self) -> Record {
        let events = self
            .events
            .iter()
            .map(|event| Event { body: event.body.clone(), postings_end: event.postings_end - self.postings_start });
        Record {
            sequence: self.sequence,
            stamp: self.stamp,
            origin: self.origin,
            events: events.collect(),
            postings: self.postings.to_vec(),
        }
    }

    /// Appends the encoded record to `out`.
    pub fn encode(self, out: &mut Vec<u8>) {
        let mut out = DenseOutput::at_end_of(out);
        self.stamp.encode(&mut out);
        put_origin(self.origin, &mut out);
        self.sequence.encode(&mut out);
        (self.events.len() as u32).encode(&mut out);
        for (_, body, postings) in self.events() {
            match with_id_xored(body, self.origin) {
                Some(body) => body.encode(&mut out),
                None => body.encode(&mut out),
            }
            (postings.len() as u32).encode(&mut out);
            for posting in postings {
                posting.encode(&mut out);
            }
        }
    }

    /// Encodes the record into a new vector.
    #[must_use]
    #[inline]
    pub fn to_bytes(self) -> Vec<u8> {
        let mut out = Vec::new();
        self.encode(&mut out);
        out
    }
}

/// The header fields at the start of an encoded record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RecordHead {
    /// See [`Record::sequence`].
    pub sequence: Sequence,
    /// See [`Record::stamp`].
    pub stamp: Stamp,
    /// See [`Record::origin`].
    pub origin: Option<Origin>,
    /// The number of events, at least one.
    pub event_count: u32,
}

impl RecordHead {
    /// Decodes only the header of an encoded record.
    ///
    /// # Errors
    /// Returns an error if the bytes do not start with a valid header.
    #[inline]
    pub fn read(record: &[u8]) -> Result<Self, DecodeError> {
        Self::decode(&mut DenseReader::new(record))
    }

    /// Returns the sequence of the record's last event.
    #[must_use]
    #[inline]
    pub fn last_sequence(&self) -> Sequence {
        Sequence(self.sequence.0 + u64::from(self.event_count) - 1)
    }

    #[inline]
    fn decode(input: &mut DenseReader<'_>) -> Result<Self, DecodeError> {
        let stamp = Stamp::decode(input)?;
        let origin = take_origin(input)?;
        let sequence = Sequence::decode(input)?;
        let event_count = u32::decode(input)?;
        if event_count == 0 || sequence.0.checked_add(u64::from(event_count)).is_none() {
            return Err(DecodeError::UnknownTag("Record", 0));
        }
        Ok(Self { sequence, stamp, origin, event_count })
    }
}

impl Record {
    /// Decodes a record that spans all of `bytes`.
    ///
    /// # Errors
    /// Returns an error if `bytes` is not a valid record.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut input = DenseReader::new(bytes);
        let RecordHead { sequence, stamp, origin, event_count } = RecordHead::decode(&mut input)?;
        let mut events = Vec::with_capacity((event_count as usize).min(input.room_for(Event::BYTES_MIN)));
        let mut postings = Vec::new();
        for _ in 0..event_count {
            let body = EventBody::decode(&mut input)?;
            let body = with_id_xored(&body, origin).unwrap_or(body);
            postings.append(&mut Vec::decode(&mut input)?);
            events.push(Event { body, postings_end: postings.len() as u32 });
        }
        input.finish()?;
        Ok(Self { sequence, stamp, origin, events, postings })
    }
}

impl Origin {
    /// Returns the [gateway key](CommandKey::gateway) of a command or a record with these annotations, if it has one.
    #[must_use]
    #[inline]
    pub fn gateway_key(&self, annotations: Option<&Annotations>) -> Option<CommandKey> {
        let has_key = annotations.is_some_and(|it| it.owner.is_some() && it.key.is_some());
        (has_key && self.key.scope == Scope::Trading).then(|| CommandKey::gateway(self.by, self.key.id))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Scope, Transfer, TransferMode};
    use crate::event::Transferred;
    use crate::rejection::Rejection;
    use crate::types::{AccountId, Amount, AssetId, CommandId, LogIndex, Term, Timestamp};

    fn transfer() -> Record {
        let id = CommandId(0x0192_1f3c_5a7e_8d3b_11c2_93d4_a5b6_c7d8);
        let key = CommandKey { scope: Scope::Transfer, account: AccountId(0), id };
        let (debit, credit, asset, amount) = (AccountId(4_711), AccountId(815), AssetId(1), Amount(250));
        let posting = |account, amount, posted| Posting {
            account,
            asset,
            amount: Amount(amount),
            hold: Amount(0),
            posted: Amount(posted),
            reserved: Amount(0),
            number: 20_001,
            back: 4_321,
        };
        let transfer = Transfer { debit, credit, asset, amount, mode: TransferMode::Immediate, user_data: 0, code: 0 };
        Record {
            sequence: Sequence(98_765_432),
            stamp: Stamp { term: Term(3), index: LogIndex(123_456), time: Timestamp(1_764_400_000_123_456_789) },
            origin: Some(Origin::new(key, 0x0123_4567_89ab_cdef, PrincipalId(0))),
            events: vec![Event { body: EventBody::Transferred(Transferred { id, transfer }), postings_end: 2 }],
            postings: vec![posting(debit, -250, -1_000_250), posting(credit, 250, 2_000_250)],
        }
    }

    #[test]
    fn record_round_trips() {
        let record = transfer();
        let bytes = record.view().to_bytes();
        assert_eq!(bytes.len(), 101, "the documentation quotes this size");
        let head = RecordHead::read(&bytes).expect("the header decodes");
        assert_eq!((head.sequence, head.stamp, head.origin), (record.sequence, record.stamp, record.origin));
        assert_eq!((head.event_count, head.last_sequence()), (1, record.sequence));
        for cut in 0..bytes.len() {
            assert!(Record::from_bytes(&bytes[..cut]).is_err(), "truncated at {cut}");
        }
        assert_eq!(Record::from_bytes(&[&bytes[..], &[0]].concat()), Err(DecodeError::TrailingBytes(1)));
        assert_eq!(Record::from_bytes(&bytes).as_ref(), Ok(&record));
        for (by, level) in [(300, 3), (300, 4), (0, 4), (300, 5), (0, 5)] {
            let (has_compound_keys, has_level_5_keys) = (level >= 4, level >= 5);
            let origin = record.origin.map(|origin| Origin {
                by: PrincipalId(by),
                has_compound_keys,
                has_level_5_keys,
                ..origin
            });
            let changed = Record { origin, ..record.clone() };
            assert_eq!(Record::from_bytes(&changed.view().to_bytes()), Ok(changed));
        }
    }

    #[test]
    fn a_caller_of_zero_is_an_error() {
        let origin = transfer().origin.map(|origin| Origin { by: PrincipalId(1), ..origin });
        let mut bytes = Vec::new();
        put_origin(origin, &mut DenseOutput::at_end_of(&mut bytes));
        assert_eq!(take_origin(&mut DenseReader::new(&bytes)), Ok(origin));
        *bytes.last_mut().expect("the caller is last") = 0;
        assert_eq!(take_origin(&mut DenseReader::new(&bytes)), Err(DecodeError::NotCanonical("origin")));
    }

    #[test]
    fn empty_record_and_sequence_overflow_are_errors() {
        let mut record = transfer();
        record.sequence = Sequence(u64::MAX - 1);
        let mut bytes = record.view().to_bytes();
        assert_eq!(RecordHead::read(&bytes).map(|head| head.last_sequence()), Ok(record.sequence));
        // Increment the lowest byte of the sequence, so that the sequence after the last event overflows.
        let lowest = bytes.iter().position(|byte| *byte == u8::MAX - 1).expect("the bytes contain the sequence");
        bytes[lowest] = u8::MAX;
        assert!(RecordHead::read(&bytes).is_err());
        (record.events, record.postings) = (Vec::new(), Vec::new());
        assert!(Record::from_bytes(&record.view().to_bytes()).is_err());
    }

    #[test]
    fn decoding_allocates_exactly_the_event_count() {
        let rejected = Event { body: EventBody::Rejected(Rejection::UnknownAccount.into()), postings_end: 0 };
        for count in [1, 2_000] {
            let record = Record { events: vec![rejected.clone(); count], postings: Vec::new(), ..transfer() };
            let decoded = Record::from_bytes(&record.view().to_bytes()).expect("the record decodes");
            assert_eq!(decoded.events.capacity(), count);
            assert_eq!(decoded, record);
        }
    }
}
