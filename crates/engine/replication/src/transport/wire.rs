//! Conversion between Raft messages and protobuf.

use bytes::Bytes;
use openraft::raft::{
    AppendEntriesRequest, AppendError, TransferLeaderError, TransferLeaderRequest, VoteRequest, VoteResponse,
};
use openraft::vote::RaftLeaderId;
use tonic::Status;

use crate::backup::Work;
use crate::raft::codec;
use crate::types::{Entry, LogId, NodeId, SnapshotMeta, StoredMembership, TypeConfig, Vote};
use counterfoil_core::types::Sequence;
use counterfoil_proto::raft::v1 as pb;
use counterfoil_store::backup::Kind;
use counterfoil_store::backup::check::Depth;
use counterfoil_store::identity::{ClusterId, DiskId};

/// A malformed message. The peer runs a different version or is faulty; this node is not at fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("malformed message: {0}")]
pub(crate) struct WireError(pub(crate) &'static str);

impl From<WireError> for Status {
    fn from(error: WireError) -> Self {
        Self::invalid_argument(error.to_string())
    }
}

/// The header of every request: the cluster, the sender and the recipient.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Route {
    /// The cluster of both nodes.
    pub cluster: ClusterId,
    /// The sender.
    pub source: NodeId,
    /// The recipient.
    pub target: NodeId,
    /// The sender's disk id.
    pub source_disk: DiskId,
    /// The recipient's disk id, if the sender knows it.
    pub target_disk: Option<DiskId>,
    /// The concatenated ids of the sender's timelines, oldest first.
    pub timelines: Bytes,
}

impl Route {
    /// Encodes the route as a request header.
    pub fn header(&self) -> pb::Header {
        let cluster_id = Bytes::copy_from_slice(&self.cluster.0.to_be_bytes());
        pb::Header {
            cluster_id,
            target: self.target,
            source: self.source,
            source_disk: disk(self.source_disk),
            target_disk: self.target_disk.map(disk).unwrap_or_default(),
            timelines: self.timelines.clone(),
        }
    }
}

/// Encodes a disk id.
pub(crate) fn disk(disk: DiskId) -> Bytes {
    Bytes::copy_from_slice(&disk.0.to_be_bytes())
}

/// Decodes a disk id.
pub(crate) fn parse_disk(bytes: &[u8]) -> Result<DiskId, WireError> {
    let bytes = <[u8; 16]>::try_from(bytes).map_err(|_| WireError("disk id is not 16 bytes"))?;
    Ok(DiskId(u128::from_be_bytes(bytes)))
}

/// Refuses a request for another cluster or another node. Returns the request's route.
pub(crate) fn check_header(header: Option<&pb::Header>, cluster: ClusterId, me: NodeId) -> Result<Route, Status> {
    let header = header.ok_or(WireError("missing header"))?;
    let theirs =
        <[u8; 16]>::try_from(header.cluster_id.as_ref()).map_err(|_| WireError("cluster id is not 16 bytes"))?;
    let theirs = ClusterId(u128::from_be_bytes(theirs));
    if theirs != cluster {
        return Err(Status::failed_precondition(format!(
            "message is for cluster {:032x}, but this node is in cluster {:032x}",
            theirs.0, cluster.0
        )));
    }
    if header.target != me {
        return Err(Status::failed_precondition(format!(
            "message is for node {}, but this is node {me}",
            header.target
        )));
    }
    let target_disk = Some(&header.target_disk).filter(|bytes| !bytes.is_empty());
    Ok(Route {
        cluster,
        source: header.source,
        target: me,
        source_disk: parse_disk(&header.source_disk)?,
        target_disk: target_disk.map(|bytes| parse_disk(bytes)).transpose()?,
        timelines: header.timelines.clone(),
    })
}

pub(crate) fn log_id(id: LogId) -> pb::LogId {
    pb::LogId { term: *id.committed_leader_id().to_owned(), index: id.index }
}

pub(crate) fn parse_log_id(id: pb::LogId) -> LogId {
    LogId::new_term_index(id.term, id.index)
}

pub(crate) fn vote(vote: &Vote) -> pb::Vote {
    pb::Vote { term: vote.leader_id.term, node: vote.leader_id.voted_for, committed: vote.committed }
}

pub(crate) fn parse_vote(vote: Option<pb::Vote>) -> Result<Vote, WireError> {
    let vote = vote.ok_or(WireError("missing vote"))?;
    Ok(Vote { leader_id: RaftLeaderId::new(vote.term, vote.node), committed: vote.committed })
}

pub(crate) fn append(
    route: &Route,
    request: AppendEntriesRequest<TypeConfig>,
    acknowledged: Option<LogId>,
    repair_goal: Option<pb::RepairGoal>,
) -> pb::AppendRequest {
    let entry =
        |entry: Entry| pb::Entry { id: Some(log_id(entry.log_id)), payload: codec::encode_payload(&entry.payload) };
    pb::AppendRequest {
        header: Some(route.header()),
        vote: Some(vote(&request.vote)),
        previous: request.prev_log_id.map(log_id),
        entries: request.entries.into_iter().map(entry).collect(),
        committed: request.leader_commit.map(log_id),
        acknowledged: acknowledged.map(log_id),
        repair_goal,
        // Only heartbeats set this flag.
        without_majority: false,
    }
}

/// Parses an append request. Refuses entries that do not follow the previous entry consecutively, because openraft
/// assumes that they do.
pub(crate) fn parse_append(request: pb::AppendRequest) -> Result<AppendEntriesRequest<TypeConfig>, WireError> {
    let prev_log_id = request.previous.map(parse_log_id);
    let mut previous = prev_log_id;
    let mut entries = Vec::with_capacity(request.entries.len());
    for entry in request.entries {
        let id = parse_log_id(entry.id.ok_or(WireError("missing entry id"))?);
        let follows = match previous {
            None => id.index == 0,
            Some(previous) => {
                Some(id.index) == previous.index.checked_add(1)
                    && id.committed_leader_id() >= previous.committed_leader_id()
            }
        };
        if !follows {
            return Err(WireError("entries are not consecutive"));
        }
        previous = Some(id);
        entries.push(
            codec::decode_entry(codec::position(id), entry.payload).map_err(|_| WireError("invalid entry payload"))?,
        );
    }
    let leader_commit = request.committed.map(parse_log_id);
    Ok(AppendEntriesRequest { vote: parse_vote(request.vote)?, prev_log_id, entries, leader_commit })
}

/// A follower's response to an append request or a heartbeat.
pub(crate) type AppendResult = openraft::raft::AppendResult<TypeConfig>;

/// Encodes an append response. `repair` is the responding node's repair attempt number, or 0. A conflict's hint is
/// not sent, so the leader finds the last matching entry by binary search.
pub(crate) fn encode_append_response(answer: AppendResult, repair: u64) -> pb::AppendResponse {
    use pb::append_response::Result as Answer;
    let result = match answer {
        Ok(id) => Answer::Matched(pb::Matched { id: id.map(log_id) }),
        Err(AppendError::Conflict { log_id: id, .. }) => Answer::Conflict(log_id(id)),
        Err(AppendError::HigherVote(higher)) => Answer::HigherVote(vote(&higher)),
    };
    pb::AppendResponse { result: Some(result), repair }
}

pub(crate) fn parse_append_response(response: pb::AppendResponse) -> Result<AppendResult, WireError> {
    use pb::append_response::Result as Answer;
    Ok(match response.result.ok_or(WireError("missing result"))? {
        Answer::Matched(matched) => Ok(matched.id.map(parse_log_id)),
        Answer::Conflict(id) => Err(AppendError::Conflict { log_id: parse_log_id(id), hint: None }),
        Answer::HigherVote(higher) => Err(AppendError::HigherVote(parse_vote(Some(higher))?)),
    })
}

pub(crate) fn ballot(request: &VoteRequest<TypeConfig>) -> pb::Ballot {
    pb::Ballot {
        vote: Some(vote(&request.vote)),
        last: request.last_log_id.map(log_id),
        leadership_transfer: request.leadership_transfer_from.is_some(),
    }
}

/// Parses a vote request for a voter whose current vote is `own_vote`.
///
/// A leadership transfer overrides only the lease of the leader that requested it, so openraft needs that leader's
/// vote. The message does not name the leader, but its term identifies it: the target of a transfer campaigns in the
/// term directly after the leader's, and a term has at most one leader.
pub(crate) fn parse_ballot(ballot: Option<pb::Ballot>, own_vote: Vote) -> Result<VoteRequest<TypeConfig>, WireError> {
    let ballot = ballot.ok_or(WireError("missing ballot"))?;
    let mut request = VoteRequest::<TypeConfig>::new(parse_vote(ballot.vote)?, ballot.last.map(parse_log_id));
    let is_next_term = own_vote.leader_id.term.checked_add(1) == Some(request.vote.leader_id.term);
    if ballot.leadership_transfer && own_vote.committed && is_next_term {
        request.leadership_transfer_from = Some(own_vote);
    }
    Ok(request)
}

pub(crate) fn vote_response(response: &VoteResponse<TypeConfig>, under_repair: bool) -> pb::BallotAnswer {
    pb::BallotAnswer {
        under_repair,
        vote: Some(vote(&response.vote)),
        granted: response.vote_granted,
        last: response.last_log_id.map(log_id),
    }
}

pub(crate) fn parse_vote_response(answer: Option<pb::BallotAnswer>) -> Result<VoteResponse<TypeConfig>, WireError> {
    let answer = answer.ok_or(WireError("missing vote response"))?;
    let vote = parse_vote(answer.vote)?;
    Ok(VoteResponse { vote, vote_granted: answer.granted, last_log_id: answer.last.map(parse_log_id) })
}

pub(crate) fn transfer(route: &Route, request: &TransferLeaderRequest<TypeConfig>) -> pb::TransferLeaderRequest {
    pb::TransferLeaderRequest {
        header: Some(route.header()),
        from: Some(vote(request.from_leader())),
        to: *request.to_node_id(),
        last: request.last_log_id().copied().map(log_id),
    }
}

pub(crate) fn parse_transfer(
    request: pb::TransferLeaderRequest,
) -> Result<TransferLeaderRequest<TypeConfig>, WireError> {
    Ok(TransferLeaderRequest::new(parse_vote(request.from)?, request.to, request.last.map(parse_log_id)))
}

pub(crate) fn transfer_response(answer: Result<(), TransferLeaderError<TypeConfig>>) -> pb::TransferLeaderResponse {
    use pb::transfer_leader_response::Refusal;
    let refusal = answer.err().map(|error| match error {
        TransferLeaderError::VoteChanged { expected, actual } => {
            Refusal::VoteChanged(pb::VoteChanged { expected: Some(vote(&expected)), actual: Some(vote(&actual)) })
        }
        TransferLeaderError::LogNotFlushed { expected, actual } => {
            Refusal::NotFlushed(pb::NotFlushed { expected: expected.map(log_id), actual: actual.map(log_id) })
        }
    });
    pb::TransferLeaderResponse { refusal }
}

pub(crate) fn parse_transfer_response(
    response: pb::TransferLeaderResponse,
) -> Result<Result<(), TransferLeaderError<TypeConfig>>, WireError> {
    use pb::transfer_leader_response::Refusal;
    Ok(match response.refusal {
        None => Ok(()),
        Some(Refusal::VoteChanged(changed)) => Err(TransferLeaderError::VoteChanged {
            expected: parse_vote(changed.expected)?,
            actual: parse_vote(changed.actual)?,
        }),
        Some(Refusal::NotFlushed(short)) => Err(TransferLeaderError::LogNotFlushed {
            expected: short.expected.map(parse_log_id),
            actual: short.actual.map(parse_log_id),
        }),
    })
}

/// Encodes snapshot metadata: the fields that openraft needs and those that the transfer needs.
pub(crate) fn snapshot_meta(meta: &SnapshotMeta, file_bytes: u64, sequence: Sequence) -> pb::SnapshotMeta {
    let mut membership = Vec::new();
    codec::encode_membership(meta.last_membership.membership(), &mut membership);
    pb::SnapshotMeta {
        last: meta.last_log_id.map(log_id),
        membership_id: meta.last_membership.log_id().map(log_id),
        membership: membership.into(),
        file_bytes,
        sequence: sequence.0,
    }
}

pub(crate) fn parse_snapshot_meta(meta: &pb::SnapshotMeta) -> Result<SnapshotMeta, WireError> {
    let membership = codec::decode_membership(&meta.membership).map_err(|_| WireError("invalid membership"))?;
    let last_log_id = meta.last.map(parse_log_id);
    if last_log_id.is_none() {
        return Err(WireError("the snapshot has no last log id"));
    }
    let last_membership = StoredMembership::new(meta.membership_id.map(parse_log_id), membership);
    Ok(SnapshotMeta { last_log_id, last_membership })
}

/// Parses a backup job assigned by the leader.
pub(crate) fn parse_backup_work(work: Option<pb::assign_backup_work_request::Work>) -> Result<Work, WireError> {
    use pb::assign_backup_work_request::Work as Message;
    match work {
        Some(Message::BackUp(kind)) => match pb::BackupKind::try_from(kind) {
            Ok(pb::BackupKind::Full) => Ok(Work::BackUp(Kind::Full)),
            Ok(pb::BackupKind::Differential) => Ok(Work::BackUp(Kind::Differential)),
            Ok(pb::BackupKind::Incremental) => Ok(Work::BackUp(Kind::Incremental)),
            Ok(pb::BackupKind::Unspecified) | Err(_) => Err(WireError("unknown backup kind")),
        },
        Some(Message::Check(check)) => {
            Ok(Work::Check(check.backup_id, if check.trial { Depth::Trial } else { Depth::Parts }))
        }
        None => Err(WireError("missing backup job")),
    }
}

/// Encodes a backup job for assignment.
pub(crate) fn backup_work(work: &Work) -> pb::assign_backup_work_request::Work {
    use pb::assign_backup_work_request::Work as Message;
    match work {
        Work::BackUp(kind) => Message::BackUp(i32::from(match kind {
            Kind::Full => pb::BackupKind::Full,
            Kind::Differential => pb::BackupKind::Differential,
            Kind::Incremental => pb::BackupKind::Incremental,
        })),
        Work::Check(id, depth) => {
            Message::Check(pb::CheckBackup { backup_id: id.clone(), trial: *depth == Depth::Trial })
        }
    }
}

#[cfg(test)]
mod tests {
    use prost::Message;

    use super::*;
    use crate::types::ProposalBytes;

    fn entry(term: u64, index: u64) -> pb::Entry {
        let payload = codec::encode_payload(&openraft::EntryPayload::Normal(ProposalBytes::new(b"x")));
        pb::Entry { id: Some(pb::LogId { term, index }), payload }
    }

    fn request(previous: Option<(u64, u64)>, entries: &[(u64, u64)]) -> pb::AppendRequest {
        pb::AppendRequest {
            header: None,
            vote: Some(pb::Vote { term: 3, node: 1, committed: true }),
            previous: previous.map(|(term, index)| pb::LogId { term, index }),
            entries: entries.iter().map(|&(term, index)| entry(term, index)).collect(),
            committed: None,
            acknowledged: None,
            repair_goal: None,
            without_majority: false,
        }
    }

    #[test]
    fn header_for_another_node_or_cluster_is_refused() {
        let route = Route {
            cluster: ClusterId(7),
            source: 1,
            target: 2,
            source_disk: DiskId(8),
            target_disk: Some(DiskId(9)),
            timelines: Bytes::from_static(&[3; 16]),
        };
        assert_eq!(check_header(Some(&route.header()), ClusterId(7), 2).unwrap(), route);
        let unmet = Route { target_disk: None, ..route.clone() };
        assert_eq!(check_header(Some(&unmet.header()), ClusterId(7), 2).unwrap(), unmet);
        let bare = pb::Header { source_disk: Bytes::new(), ..route.header() };
        assert_eq!(check_header(Some(&bare), ClusterId(7), 2).unwrap_err().code(), tonic::Code::InvalidArgument);
        for (cluster, me) in [(8, 2), (7, 3)] {
            let refused = check_header(Some(&route.header()), ClusterId(cluster), me).unwrap_err();
            assert_eq!(refused.code(), tonic::Code::FailedPrecondition);
        }
        assert_eq!(check_header(None, ClusterId(7), 2).unwrap_err().code(), tonic::Code::InvalidArgument);
    }

    #[test]
    fn entries_must_be_consecutive() {
        assert!(parse_append(request(None, &[(0, 0), (1, 1), (3, 2)])).is_ok());
        assert!(parse_append(request(Some((1, 4)), &[(1, 5)])).is_ok());
        assert!(parse_append(request(Some((1, 4)), &[(1, 6)])).is_err(), "a gap");
        assert!(parse_append(request(Some((2, 4)), &[(1, 5)])).is_err(), "an older term");
        assert!(parse_append(request(None, &[(1, 1)])).is_err(), "not the first entry");
    }

    /// Parses a message that was captured from a release, and encodes it again.
    fn written_again(cluster: ClusterId, message: &str, bytes: &[u8]) -> Vec<u8> {
        fn read<T: Message + Default>(bytes: &[u8]) -> T {
            T::decode(bytes).unwrap()
        }
        let route = |header: &Option<pb::Header>| {
            check_header(header.as_ref(), cluster, header.as_ref().unwrap().target).unwrap()
        };
        match message {
            "Append request" => {
                let it: pb::AppendRequest = read(bytes);
                let (route, acknowledged, goal) =
                    (route(&it.header), it.acknowledged.map(parse_log_id), it.repair_goal);
                append(&route, parse_append(it).unwrap(), acknowledged, goal).encode_to_vec()
            }
            "Append answer" => {
                let it: pb::AppendResponse = read(bytes);
                encode_append_response(parse_append_response(it).unwrap(), it.repair).encode_to_vec()
            }
            "Vote request" => {
                let it: pb::VoteRequest = read(bytes);
                let previous_leader = leader_vote(it.ballot.unwrap().vote.unwrap().term - 1);
                let ballot = ballot(&parse_ballot(it.ballot, previous_leader).unwrap());
                pb::VoteRequest { header: Some(route(&it.header).header()), ballot: Some(ballot) }.encode_to_vec()
            }
            "Vote answer" => {
                let pb::VoteResponse { answer, clock_ns } = read::<pb::VoteResponse>(bytes);
                let answer = vote_response(&parse_vote_response(answer).unwrap(), answer.unwrap().under_repair);
                pb::VoteResponse { answer: Some(answer), clock_ns }.encode_to_vec()
            }
            "TransferLeader request" => {
                let it: pb::TransferLeaderRequest = read(bytes);
                transfer(&route(&it.header), &parse_transfer(it).unwrap()).encode_to_vec()
            }
            "OfferSnapshot request" => {
                let it: pb::OfferSnapshotRequest = read(bytes);
                let (header, vote, meta) = (route(&it.header).header(), parse_vote(it.vote).unwrap(), it.meta.unwrap());
                let again =
                    snapshot_meta(&parse_snapshot_meta(&meta).unwrap(), meta.file_bytes, Sequence(meta.sequence));
                pb::OfferSnapshotRequest { header: Some(header), vote: Some(super::vote(&vote)), meta: Some(again) }
                    .encode_to_vec()
            }
            other => panic!("{other}"),
        }
    }

    /// The messages were captured in a cluster of the previous release, during leader changes and a catch-up by snapshot.
    #[test]
    fn messages_of_the_previous_release_round_trip() {
        let messages = include_str!("../../../../../tests/released/8ed3876b/raft-messages.txt");
        assert_round_trips(ClusterId(0x362a_87f4_27d6_92fc_bfe3_1d45_1575_0048), messages);
    }

    fn assert_round_trips(cluster: ClusterId, messages: &str) {
        for line in messages.lines() {
            let (message, hex) = line.rsplit_once(' ').unwrap();
            let digits = hex.as_bytes().chunks(2).map(|digits| std::str::from_utf8(digits).unwrap());
            let bytes: Vec<u8> = digits.map(|digits| u8::from_str_radix(digits, 16).unwrap()).collect();
            assert_eq!(written_again(cluster, message, &bytes), bytes, "{line}");
        }
    }

    /// Node 2's ballot for term 5 after a leadership transfer, as the previous release encodes it.
    const TRANSFER_BALLOT: &[u8] = &[0x0a, 4, 0x08, 5, 0x10, 2, 0x12, 4, 0x08, 4, 0x10, 9, 0x18, 1];

    fn leader_vote(term: u64) -> Vote {
        Vote::new_committed(term, 1)
    }

    #[test]
    fn transfer_ballot_keeps_its_released_encoding() {
        let mut request = VoteRequest::new(Vote::new(5, 2), Some(LogId::new_term_index(4, 9)));
        assert!(!ballot(&request).leadership_transfer);
        request.leadership_transfer_from = Some(leader_vote(4));
        assert_eq!(ballot(&request).encode_to_vec(), TRANSFER_BALLOT);
        assert_eq!(parse_ballot(pb::Ballot::decode(TRANSFER_BALLOT).ok(), leader_vote(4)), Ok(request));
    }

    #[test]
    fn transfer_is_attributed_only_to_the_leader_of_the_previous_term() {
        let transfer = pb::Ballot::decode(TRANSFER_BALLOT).unwrap();
        for own_vote in [leader_vote(3), leader_vote(5), leader_vote(u64::MAX), Vote::new(4, 1)] {
            assert_eq!(parse_ballot(Some(transfer), own_vote).unwrap().leadership_transfer_from, None, "{own_vote}");
        }
        let election = pb::Ballot { leadership_transfer: false, ..transfer };
        assert_eq!(parse_ballot(Some(election), leader_vote(4)).unwrap().leadership_transfer_from, None);
    }

    #[test]
    fn append_responses_round_trip() {
        let id = LogId::new_term_index(2, 9);
        let vote = Vote { leader_id: RaftLeaderId::new(5, 3), committed: false };
        let replies: [AppendResult; 4] = [
            Ok(Some(id)),
            Ok(None),
            Err(AppendError::Conflict { log_id: id, hint: None }),
            Err(AppendError::HigherVote(vote)),
        ];
        for answer in replies {
            assert_eq!(parse_append_response(encode_append_response(answer.clone(), 0)).unwrap(), answer);
        }
        assert!(parse_append_response(pb::AppendResponse::default()).is_err());
    }
}
