//! Fuzz targets for the decoders of log contents and peer messages. See tests/README.md.

use bytes::Bytes;
use openraft::EntryPayload;
use prost::Message as _;

use crate::raft::codec;
use crate::snapshot::receive;
use crate::transport::wire;
use crate::types::{Membership, Node, ProposalBytes, Vote};
use counterfoil_core::types::{LogIndex, Term};
use counterfoil_proto::raft::v1 as pb;
use counterfoil_store::Position;

/// Decodes `bytes` as an entry payload, a membership, a vote and a log id. Checks that entries, votes and log ids
/// round-trip.
pub fn log_payload(bytes: &[u8]) {
    let position = Position { term: Term(1), index: LogIndex(1) };
    if let Ok(entry) = codec::decode_entry(position, Bytes::copy_from_slice(bytes)) {
        let again = codec::decode_entry(position, codec::encode_payload(&entry.payload));
        assert_eq!(again.map(|entry| entry.payload), Ok(entry.payload), "an entry must round-trip");
    }
    let _ = codec::decode_stored_membership(bytes);
    if let Ok(vote) = codec::decode_vote(bytes) {
        assert_eq!(codec::encode_vote(&vote), bytes, "a vote has one encoding");
    }
    if let Ok(id) = codec::decode_log_id(bytes) {
        assert_eq!(codec::encode_log_id(id), bytes, "a log id has one encoding");
    }
}

/// Returns valid payloads of each kind, as seeds.
#[must_use]
pub fn log_payloads() -> Vec<Vec<u8>> {
    let nodes = (1..=3_u64).map(|id| (id, Node::at(format!("h{id}:1"), format!("h{id}:2"))));
    let membership = Membership::new(vec![[1, 2, 3].into()], nodes.collect::<std::collections::BTreeMap<_, _>>());
    let membership = membership.map(|membership| codec::encode_payload(&EntryPayload::Membership(membership)).to_vec());
    let proposals = counterfoil_store::fuzzing::seeds::proposals();
    let proposals = proposals.iter().take(3);
    let proposals = proposals.map(|it| codec::encode_payload(&EntryPayload::Normal(ProposalBytes::new(it))).to_vec());
    proposals.chain(membership.ok()).chain([vec![0], vec![7; 17], vec![7; 16]]).collect()
}

/// Decodes `bytes` as each kind of peer message.
pub fn peer_message(bytes: &[u8]) {
    if let Ok(request) = pb::AppendRequest::decode(bytes) {
        let _ = wire::parse_append(request);
    }
    if let Ok(response) = pb::AppendResponse::decode(bytes) {
        let _ = wire::parse_append_response(response);
    }
    if let Ok(ballot) = pb::Ballot::decode(bytes) {
        let _ = wire::parse_ballot(Some(ballot), Vote::new_committed(1, 1));
    }
    if let Ok(reply) = pb::BallotAnswer::decode(bytes) {
        let _ = wire::parse_vote_response(Some(reply));
    }
    if let Ok(meta) = pb::SnapshotMeta::decode(bytes) {
        let _ = wire::parse_snapshot_meta(&meta);
    }
    if let Ok(base) = pb::JournalBase::decode(bytes) {
        let _ = receive::parse_base(&base);
    }
    if let Ok(run) = pb::RunPart::decode(bytes) {
        let _ = receive::parse_run_name(&run);
    }
}

/// Returns valid peer messages, as seeds.
#[must_use]
pub fn peer_messages() -> Vec<Vec<u8>> {
    let id = |index| pb::LogId { term: 1, index };
    let vote = Some(pb::Vote { term: 1, node: 2, committed: true });
    let payloads = log_payloads().into_iter().zip(1..);
    let entries = payloads.map(|(payload, index)| pb::Entry { id: Some(id(index)), payload: payload.into() });
    let append = pb::AppendRequest { vote, previous: Some(id(0)), entries: entries.collect(), ..Default::default() };
    let ballot = pb::Ballot { vote, last: Some(id(3)), ..Default::default() };
    vec![append.encode_to_vec(), ballot.encode_to_vec()]
}
