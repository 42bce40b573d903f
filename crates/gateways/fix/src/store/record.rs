//! The records of the session store: protobuf messages, each after its length and checksums.

use bytes::Buf as _;
use crc32c::crc32c;

use crate::codec::Body;

/// The length, its checksum and the payload's checksum. The first checksum distinguishes a corrupt length from an
/// incomplete record.
const HEADER_BYTES: usize = 12;

/// The number of outgoing sequence numbers in one reservation.
pub const RESERVATION_SIZE: u64 = 10_000;

/// One atomic change of a session's state.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Commit {
    /// The MsgSeqNum of the first incoming message whose response is not stored.
    #[prost(uint64, tag = "1")]
    pub next_incoming: u64,
    #[prost(uint64, tag = "2")]
    pub next_outgoing: u64,
    #[prost(message, repeated, tag = "3")]
    pub messages: Vec<StoredMessage>,
    /// The application's state.
    #[prost(bytes = "vec", tag = "4")]
    pub application: Vec<u8>,
    /// The trading day of the sequence numbers, as YYYYMMDD; 0 if no schedule has reset them yet.
    #[prost(uint32, tag = "5")]
    pub day: u32,
    /// The start of `day` for this session, in nanoseconds since the Unix epoch.
    #[prost(uint64, tag = "6")]
    pub day_start: u64,
    /// The time of the commit, in nanoseconds since the Unix epoch. Version 0.2.0 did not store it.
    #[prost(uint64, tag = "7")]
    pub time: u64,
    /// The connection that owned the session in the cluster; 0 if the cluster does not hold the session.
    #[prost(uint64, tag = "8")]
    pub owner: u64,
    /// The ledger's time when `owner` took the session.
    #[prost(uint64, tag = "9")]
    pub claimed_at: u64,
    /// The number of sequence resets so far.
    #[prost(uint64, tag = "10")]
    pub resets: u64,
    /// The principal whose session the cluster holds; empty if there is none.
    #[prost(string, tag = "11")]
    pub principal: String,
}

impl Commit {
    /// Returns the state of a new session.
    pub fn first() -> Self {
        Self { next_incoming: 1, next_outgoing: 1, ..Self::default() }
    }

    /// Returns the commit without its messages.
    pub fn state(&self) -> Self {
        Self { messages: Vec::new(), application: self.application.clone(), principal: self.principal.clone(), ..*self }
    }
}

/// A message that can be resent.
#[derive(Clone, PartialEq, prost::Message)]
pub struct StoredMessage {
    #[prost(uint64, tag = "1")]
    pub seq_num: u64,
    /// The original SendingTime, in nanoseconds since the Unix epoch.
    #[prost(uint64, tag = "2")]
    pub time: u64,
    #[prost(message, required, tag = "3")]
    pub body: Body,
}

/// The content of the lock file.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Reservation {
    /// The Linux boot id of the owner's host. It identifies the page cache that holds the owner's latest commits.
    #[prost(string, tag = "1")]
    pub boot_id: String,
    /// The owner sends only sequence numbers below this one. 0 if it closed the store with every commit on disk.
    #[prost(uint64, tag = "2")]
    pub limit: u64,
}

/// The reason why no record could be decoded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    Clean,
    Incomplete,
    Corrupt,
}

pub fn encode(record: &impl prost::Message) -> Vec<u8> {
    let payload = record.encode_to_vec();
    let length = u32::try_from(payload.len()).expect("a session's state is below 4 GiB").to_le_bytes();
    [&length[..], &crc32c(&length).to_le_bytes(), &crc32c(&payload).to_le_bytes(), &payload].concat()
}

/// Removes the first record from `input`.
pub fn decode<T: prost::Message + Default>(input: &mut &[u8]) -> Result<T, End> {
    let short = if input.is_empty() { End::Clean } else { End::Incomplete };
    let (mut header, rest) = input.split_at_checked(HEADER_BYTES).ok_or(short)?;
    let length = header.get_u32_le();
    if header.get_u32_le() != crc32c(&length.to_le_bytes()) {
        return Err(End::Corrupt);
    }
    let (payload, rest) = rest.split_at_checked(length as usize).ok_or(End::Incomplete)?;
    if header.get_u32_le() != crc32c(payload) {
        return Err(End::Corrupt);
    }
    let record = T::decode(payload).map_err(|_| End::Corrupt)?;
    *input = rest;
    Ok(record)
}
