//! The binary encoding of log entries, votes, log ids and memberships, on disk and between nodes.
//!
//! A log entry is a tag byte followed by its payload. A proposal's payload is the proposal's own encoding, so neither
//! the log nor the transport has to copy or parse it.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use openraft::EntryPayload;
use openraft::vote::RaftLeaderId;

use crate::types::{Entry, LogId, Membership, Node, NodeId, ProposalBytes, TAG_PROPOSAL, Vote};
use counterfoil_core::types::{LogIndex, Term};
use counterfoil_core::{Decode, DecodeError, Encode, Reader};
use counterfoil_store::Position;
use counterfoil_store::identity::DiskId;

/// Encodes an unknown disk id.
const NO_DISK: DiskId = DiskId(0);

const TAG_BLANK: u8 = 0;
const TAG_MEMBERSHIP: u8 = 2;

/// Converts a Raft log id to a log position. They are equivalent, because a term has at most one leader.
pub(crate) fn position(id: LogId) -> Position {
    Position { term: Term(*id.committed_leader_id().to_owned()), index: LogIndex(id.index) }
}

/// Converts a log position to a Raft log id.
pub(crate) fn log_id(position: Position) -> LogId {
    LogId::new_term_index(position.term.0, position.index.0)
}

/// Encodes an entry's payload with its tag.
pub(crate) fn encode_payload(payload: &EntryPayload<ProposalBytes, Membership>) -> Bytes {
    match payload {
        EntryPayload::Blank => Bytes::from_static(&[TAG_BLANK]),
        EntryPayload::Normal(proposal) => proposal.tagged(),
        EntryPayload::Membership(membership) => {
            let mut out = vec![TAG_MEMBERSHIP];
            encode_membership(membership, &mut out);
            out.into()
        }
    }
}

/// Decodes an entry from its position and its tagged payload.
pub(crate) fn decode_entry(position: Position, bytes: Bytes) -> Result<Entry, DecodeError> {
    let payload = match bytes.first() {
        Some(&TAG_BLANK) if bytes.len() == 1 => EntryPayload::Blank,
        Some(&TAG_BLANK) => return Err(DecodeError::TrailingBytes(bytes.len() - 1)),
        Some(&TAG_PROPOSAL) => EntryPayload::Normal(ProposalBytes::from_tagged(bytes)),
        Some(&TAG_MEMBERSHIP) => EntryPayload::Membership(decode_membership(&bytes[1..])?),
        Some(&tag) => return Err(DecodeError::UnknownTag("log entry", tag)),
        None => return Err(DecodeError::Truncated("log entry")),
    };
    Ok(Entry { log_id: log_id(position), payload })
}

/// Appends a membership: the voter sets (two during joint consensus), then every member.
pub(crate) fn encode_membership(membership: &Membership, out: &mut Vec<u8>) {
    let sets: Vec<Vec<u64>> = membership.get_joint_config().iter().map(|set| set.iter().copied().collect()).collect();
    (sets.len() as u32).encode(out);
    for set in sets {
        set.encode(out);
    }
    let members: Vec<(&u64, &Node)> = membership.nodes().collect();
    (members.len() as u32).encode(out);
    for (id, node) in members {
        id.encode(out);
        for text in [&node.raft, &node.client] {
            (text.len() as u32).encode(out);
            out.extend_from_slice(text.as_bytes());
        }
        node.disk.unwrap_or(NO_DISK).encode(out);
    }
}

/// Decodes a membership, consuming all of `bytes`.
pub(crate) fn decode_membership(bytes: &[u8]) -> Result<Membership, DecodeError> {
    let mut input = Reader::new(bytes);
    let mut sets = Vec::new();
    for _ in 0..u32::decode(&mut input)? {
        sets.push(Vec::<u64>::decode(&mut input)?.into_iter().collect::<BTreeSet<u64>>());
    }
    let mut nodes = BTreeMap::new();
    for _ in 0..u32::decode(&mut input)? {
        let id = u64::decode(&mut input)?;
        let raft = decode_text(&mut input)?;
        let client = decode_text(&mut input)?;
        let disk = Some(DiskId::decode(&mut input)?).filter(|disk| *disk != NO_DISK);
        nodes.insert(id, Node { raft, client, disk });
    }
    input.finish()?;
    // An empty voter set has no quorum, and `Membership::new` accepts it.
    if sets.iter().any(BTreeSet::is_empty) {
        return Err(DecodeError::UnknownTag("membership", 0));
    }
    Membership::new(sets, nodes).map_err(|_| DecodeError::UnknownTag("membership", 0))
}

/// Appends the membership as the state stores it, together with every node id that was ever used.
pub(crate) fn encode_stored_membership(membership: &Membership, used: &BTreeSet<NodeId>, out: &mut Vec<u8>) {
    used.iter().copied().collect::<Vec<u64>>().encode(out);
    encode_membership(membership, out);
}

/// Decodes the output of `encode_stored_membership`, consuming all of `bytes`.
pub(crate) fn decode_stored_membership(bytes: &[u8]) -> Result<(Membership, BTreeSet<NodeId>), DecodeError> {
    let mut input = Reader::new(bytes);
    let used = Vec::<u64>::decode(&mut input)?.into_iter().collect();
    Ok((decode_membership(input.remaining())?, used))
}

fn decode_text(input: &mut Reader<'_>) -> Result<String, DecodeError> {
    let len = u32::decode(input)? as usize;
    let bytes = input.take(len, "address")?;
    String::from_utf8(bytes.to_vec()).map_err(|_| DecodeError::UnknownTag("address", bytes[0]))
}

/// Encodes a vote.
pub(crate) fn encode_vote(vote: &Vote) -> Bytes {
    let mut out = Vec::with_capacity(17);
    vote.leader_id.term.encode(&mut out);
    vote.leader_id.voted_for.encode(&mut out);
    vote.committed.encode(&mut out);
    out.into()
}

/// Decodes a vote, consuming all of `bytes`.
pub(crate) fn decode_vote(bytes: &[u8]) -> Result<Vote, DecodeError> {
    let mut input = Reader::new(bytes);
    let term = u64::decode(&mut input)?;
    let node = u64::decode(&mut input)?;
    let committed = bool::decode(&mut input)?;
    input.finish()?;
    Ok(Vote { leader_id: RaftLeaderId::new(term, node), committed })
}

/// Encodes a log id.
pub(crate) fn encode_log_id(id: LogId) -> Bytes {
    let mut out = Vec::with_capacity(16);
    let pos = position(id);
    pos.term.0.encode(&mut out);
    pos.index.0.encode(&mut out);
    out.into()
}

/// Decodes a log id, consuming all of `bytes`.
pub(crate) fn decode_log_id(bytes: &[u8]) -> Result<LogId, DecodeError> {
    let mut input = Reader::new(bytes);
    let term = u64::decode(&mut input)?;
    let index = u64::decode(&mut input)?;
    input.finish()?;
    Ok(LogId::new_term_index(term, index))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn membership() -> Membership {
        let disk = |id: u64| (id != 3).then_some(DiskId(u128::from(id) << 64));
        let node = |id: u64| Node { disk: disk(id), ..Node::at(format!("h{id}:1"), format!("h{id}:2")) };
        let sets = vec![BTreeSet::from([1, 2, 3]), BTreeSet::from([2, 3, 4])];
        Membership::new(sets, (1..=5).map(|id| (id, node(id))).collect::<BTreeMap<_, _>>()).unwrap()
    }

    #[test]
    fn every_entry_kind_round_trips() {
        let pos = Position { term: Term(3), index: LogIndex(7) };
        for payload in [
            EntryPayload::Blank,
            EntryPayload::Normal(ProposalBytes::new(b"proposal")),
            EntryPayload::Membership(membership()),
        ] {
            let bytes = encode_payload(&payload);
            let entry = decode_entry(pos, bytes).unwrap();
            assert_eq!(entry.log_id, log_id(pos));
            assert_eq!(entry.payload, payload);
        }
        for bad in [&b""[..], b"\x00x", b"\x09", b"\x02", b"\x02\x01\0\0\0"] {
            assert!(decode_entry(pos, Bytes::copy_from_slice(bad)).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn truncated_membership_fails_to_decode() {
        let mut bytes = Vec::new();
        encode_membership(&membership(), &mut bytes);
        assert_eq!(decode_membership(&bytes).unwrap(), membership());
        for len in 0..bytes.len() {
            assert!(decode_membership(&bytes[..len]).is_err(), "truncated at {len}");
        }
        let used = BTreeSet::from([1, 2, 3, 4, 5, 9]);
        let mut bytes = Vec::new();
        encode_stored_membership(&membership(), &used, &mut bytes);
        assert_eq!(decode_stored_membership(&bytes).unwrap(), (membership(), used));
        for len in 0..bytes.len() {
            assert!(decode_stored_membership(&bytes[..len]).is_err(), "truncated at {len}");
        }
    }

    #[test]
    fn votes_and_log_ids_round_trip() {
        for committed in [false, true] {
            let vote = Vote { leader_id: RaftLeaderId::new(9, 2), committed };
            assert_eq!(decode_vote(&encode_vote(&vote)).unwrap(), vote);
        }
        let id = LogId::new_term_index(4, 5);
        assert_eq!(decode_log_id(&encode_log_id(id)).unwrap(), id);
        assert!(decode_vote(b"short").is_err());
    }

    #[test]
    fn an_empty_voter_set_is_refused() {
        let mut bytes = Vec::new();
        encode_membership(&Membership::new_with_defaults(vec![[1].into(), [].into()], []), &mut bytes);
        assert_eq!(decode_membership(&bytes), Err(DecodeError::UnknownTag("membership", 0)));
    }
}
