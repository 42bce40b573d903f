//! How this node speaks to its peers.
//!
//! Each peer has three connections, so that heartbeats and votes never queue behind entries, nor
//! entries behind a snapshot. They are made when first used and remade by themselves.

use std::collections::BTreeMap;
use std::future::Future;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use openraft::errors::{RPCError, Unreachable};
use tokio::sync::Notify;
use tonic::transport::{Channel, Endpoint};
use tonic::{Response, Status};

use crate::config::{CONNECTION_WINDOW_BYTES, ConfigError, MESSAGE_BYTES_MAX, ReplicationConfig, STREAM_WINDOW_BYTES};
use crate::fault::{Fault, FaultCell};
use crate::health::metrics::Figures;
use crate::membership::roster::Roster;
use crate::transport::wire::Route;
use crate::types::{Node, NodeId, TypeConfig};
use counterfoil_net::Dial;
use counterfoil_proto::raft::v1::raft_service_client::RaftServiceClient;
use counterfoil_store::identity::{ClusterId, DiskId};
use counterfoil_store::log::Log;

/// A client of one peer.
pub(crate) type Client = RaftServiceClient<Channel>;

/// The metadata of a status that refuses a node as such, see [`Stranger`](crate::membership::roster::Stranger).
pub(crate) const STRANGER_METADATA: &str = "counterfoil-stranger";

/// Which of a peer's connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Lane {
    /// Heartbeats, votes, questions: small and urgent.
    Control,
    /// Streams of entries.
    Entries,
    /// Snapshots.
    Snapshots,
}

/// Who we are, and the connections to all others. Cheap to clone.
#[derive(Clone)]
pub struct Peers {
    shared: Arc<PeersInner>,
}

struct PeersInner {
    cluster: ClusterId,
    me: NodeId,
    disk: DiskId,
    config: ReplicationConfig,
    dial: Dial,
    faults: FaultCell,
    roster: Roster,
    figures: Figures,
    /// The log that entries are sent from.
    log: OnceLock<Log>,
    clients: Mutex<BTreeMap<(NodeId, Lane), (String, Client)>>,
    /// Nothing is sent that would keep the others from electing; see `give_way`.
    silent: AtomicBool,
    /// This node leads in name only: no majority has answered for long.
    alone: AtomicBool,
    /// Lets go of the word of commits that is held back; see `commits`.
    commits_wanted: Arc<Notify>,
}

impl std::fmt::Debug for Peers {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Peers").field("me", &self.shared.me).finish_non_exhaustive()
    }
}

impl Peers {
    /// The node `me` of `cluster` with its data on `disk`, which reaches its peers by `dial`.
    ///
    /// # Errors
    /// A setting that cannot work.
    pub fn new(
        cluster: ClusterId,
        me: NodeId,
        disk: DiskId,
        config: ReplicationConfig,
        dial: Dial,
        faults: FaultCell,
    ) -> Result<Self, ConfigError> {
        config.validate()?;
        let (roster, log, clients) = (Roster::default(), OnceLock::new(), Mutex::default());
        let figures = Figures::new(config.election_max, config.digest_interval * 3);
        let shared = PeersInner {
            cluster,
            me,
            disk,
            config,
            dial,
            faults,
            roster,
            figures,
            log,
            clients,
            silent: AtomicBool::new(false),
            alone: AtomicBool::new(false),
            commits_wanted: Arc::default(),
        };
        Ok(Self { shared: Arc::new(shared) })
    }

    /// Says which log entries are sent from.
    pub(crate) fn send_from(&self, log: &Log) {
        // The first one counts: a node has one log.
        let _ = self.shared.log.set(log.clone());
    }

    /// The log that entries are sent from.
    pub(crate) fn log(&self) -> Option<&Log> {
        self.shared.log.get()
    }

    /// The last index of this node's log, counting what is not on disk yet; 0 in an empty one.
    pub(crate) fn last_index(&self) -> u64 {
        self.log().and_then(|log| log.bounds().last).map_or(0, |last| last.index.0)
    }

    /// The cluster.
    #[must_use]
    pub fn cluster(&self) -> ClusterId {
        self.shared.cluster
    }

    /// This node.
    #[must_use]
    pub fn me(&self) -> NodeId {
        self.shared.me
    }

    /// How connections to other nodes are made.
    #[must_use]
    pub fn dial(&self) -> &Dial {
        &self.shared.dial
    }

    /// The settings.
    #[must_use]
    pub fn config(&self) -> &ReplicationConfig {
        &self.shared.config
    }

    /// The disk this node keeps its data on.
    #[must_use]
    pub fn disk(&self) -> DiskId {
        self.shared.disk
    }

    /// Sends no entries and no heartbeats from now on, or sends them again.
    pub(crate) fn set_silent(&self, silent: bool) {
        self.shared.silent.store(silent, Ordering::Relaxed);
    }

    /// Tells the followers with each heartbeat whether this leader hears from a majority.
    pub(crate) fn set_alone(&self, alone: bool) {
        self.shared.alone.store(alone, Ordering::Relaxed);
    }

    /// Whether this leader hears from no majority.
    pub(crate) fn is_alone(&self) -> bool {
        self.shared.alone.load(Ordering::Relaxed)
    }

    /// What is not to be sent while this leader gives way.
    pub(crate) fn check_may_speak(&self) -> Result<(), RPCError<TypeConfig>> {
        match self.shared.silent.load(Ordering::Relaxed) {
            true => Err(unreachable(&"this leader gives way")),
            false => Ok(()),
        }
    }

    pub(crate) fn commits_wanted(&self) -> &Arc<Notify> {
        &self.shared.commits_wanted
    }

    pub(crate) fn faults(&self) -> &FaultCell {
        &self.shared.faults
    }

    pub(crate) fn roster(&self) -> &Roster {
        &self.shared.roster
    }

    pub(crate) fn figures(&self) -> &Figures {
        &self.shared.figures
    }

    pub(crate) fn route(&self, target: NodeId) -> Route {
        let PeersInner { cluster, me, disk, roster, .. } = &*self.shared;
        Route { cluster: *cluster, source: *me, target, source_disk: *disk, target_disk: roster.disk(target) }
    }

    /// A call that a peer refused. When it refuses this node as such, this node ends.
    pub(crate) fn refused(&self, by: NodeId, status: &Status) {
        if status.metadata().contains_key(STRANGER_METADATA) {
            self.faults().report(Fault::Expelled { by, reason: status.message().to_owned() });
        }
    }

    /// The client of a peer; made anew when its address has changed.
    pub(crate) fn client(&self, target: NodeId, node: &Node, lane: Lane) -> Result<Client, Status> {
        let mut clients = self.shared.clients.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((address, client)) = clients.get(&(target, lane))
            && *address == node.raft
        {
            return Ok(client.clone());
        }
        let endpoint = Endpoint::from_shared(format!("http://{}", node.raft))
            .map_err(|error| Status::invalid_argument(format!("address of node {target}, {}: {error}", node.raft)))?
            .connect_timeout(self.shared.config.connect_timeout)
            // Counted over a connection's whole life, which any limit would end some day.
            .http2_max_local_error_reset_streams(None)
            .initial_stream_window_size(STREAM_WINDOW_BYTES)
            .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
            .http2_keep_alive_interval(self.shared.config.append_timeout)
            .keep_alive_timeout(self.shared.config.append_timeout)
            .keep_alive_while_idle(true);
        let client = RaftServiceClient::new((self.shared.dial)(endpoint))
            .max_decoding_message_size(MESSAGE_BYTES_MAX)
            .max_encoding_message_size(MESSAGE_BYTES_MAX);
        clients.insert((target, lane), (node.raft.clone(), client.clone()));
        Ok(client)
    }

    /// Asks one thing of a peer, for at most `limit`.
    pub(crate) async fn ask<T, F>(
        &self,
        target: NodeId,
        node: &Node,
        limit: Duration,
        call: impl FnOnce(Client) -> F,
    ) -> Result<T, Status>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let client = self.client(target, node, Lane::Control)?;
        match tokio::time::timeout(limit, call(client)).await {
            Ok(answer) => answer.map(Response::into_inner).inspect_err(|status| self.refused(target, status)),
            Err(_) => Err(Status::deadline_exceeded(format!("node {target} did not answer within {limit:?}"))),
        }
    }
}

/// A failed call, after which to wait before the next try.
pub(crate) fn unreachable(error: &dyn std::fmt::Display) -> RPCError<TypeConfig> {
    RPCError::Unreachable(Unreachable::from_string(error.to_string()))
}
