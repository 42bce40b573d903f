//! The client API: gRPC services over the replica.
//!
//! A request passes [`admission`], is checked and translated by [`counterfoil_proto::convert`], and then either goes
//! through the [`sequencer`] into the log (commands; on a follower [`forward`] sends it to the
//! leader) or is answered from the live state ([`reads`]) and the history ([`history`]). Streams are
//! projections of the journal ([`feed`]). [`errors`] turns every refusal into a status, [`limits`]
//! names every bound.
//!
//! It may call replication, the store's readers and the core. Nothing here spawns a long-lived task:
//! [`Service`] gives the node the bodies to run.

pub mod admission;
pub mod auth;
mod backup;
mod batch;
mod cancel_on_disconnect;
mod cluster;
mod commands;
pub mod connection;
mod endings;
pub mod errors;
mod feed;
mod filter;
mod forward;
#[cfg(any(test, feature = "testing"))]
pub mod fuzzing;
mod health;
mod history;
mod ledger_id;
pub mod limits;
pub mod load;
mod market;
pub mod metrics;
mod progress;
mod query;
mod reads;
mod results;
pub mod sequencer;
mod session;
mod slow_reader;
mod stream;
pub mod trace;
mod watch;

pub use forward::mark as mark_forwarded;
pub use limits::ServerConfig;

use std::future::Future;
use std::sync::Arc;

use futures::FutureExt as _;
use tokio_util::sync::CancellationToken;
use tonic::service::Routes;
use tonic_health::server::HealthReporter;
use tower::Layer as _;

use self::admission::AccessLayer;
use self::auth::audit::{Audit, AuditTask};
use self::auth::service::Access;
use self::backup::Backups;
use self::cluster::Cluster;
use self::commands::Commands;
use self::forward::Forwarder;
use self::history::History;
use self::ledger_id::LedgerId;
use self::load::{DiskSpace, Load};
use self::market::MarketData;
use self::query::Queries;
use self::reads::Reads;
use self::results::Answers;
use self::sequencer::SequencerTask;
use self::slow_reader::SlowReaderWatchdog;
use self::trace::Tracer;
use self::watch::Events;
use counterfoil_net::Listener;
use counterfoil_proto::v1 as pb;
use counterfoil_replication::backup::BackupManager;
use counterfoil_replication::{FaultCell, Replica};
use counterfoil_store::engine::Readers;
use counterfoil_store::identity::ClusterId;
use counterfoil_store::journal::JournalReader;

/// What the service is made of.
#[derive(Debug, Clone)]
pub struct Parts {
    /// The cluster.
    pub cluster: ClusterId,
    /// This node's part in it.
    pub replica: Replica,
    /// Who cares for the backups, where there is a target.
    pub keeper: Option<BackupManager>,
    /// Journal and index.
    pub readers: Readers,
    /// Where a fault of the disk is told.
    pub faults: FaultCell,
    /// The limits.
    pub config: ServerConfig,
    /// How much room its disk has.
    pub disk: DiskSpace,
    /// Changes which log lines this process writes.
    pub log_filter: ChangeLogFilter,
    /// What traces calls, where that is on.
    pub tracer: Tracer,
}

/// Changes which log lines a process writes; answers the filter that holds now and the one before, or what is wrong with it.
pub type ChangeLogFilter = fn(&str) -> Result<(String, String), String>;

/// The service of one node, ready to be run: [`Self::sequencer`] and [`Self::health`] as tasks,
/// [`Self::server`] with a listener.
#[derive(Debug)]
pub struct Service {
    /// The sequencer's task.
    pub sequencer: SequencerTask,
    /// The health report.
    pub health: HealthTask,
    /// What tells the audit trail.
    pub audit: AuditTask,
    /// The services.
    pub server: Server,
    /// What they have to do.
    pub load: Load,
}

/// Keeps the health that is told in step with whether clients can be served, and learns which ledger it is.
#[derive(Debug)]
pub struct HealthTask {
    reporter: HealthReporter,
    replica: Replica,
    cluster: ClusterId,
    ledger: LedgerId,
    journal: JournalReader,
}

impl HealthTask {
    /// Runs until the replica stops.
    pub async fn run(self) {
        let Self { reporter, replica, cluster, ledger, journal } = self;
        tokio::join!(health::report_health(reporter, replica.clone()), ledger.learn(cluster, &replica, &journal));
    }
}

/// The services and what they are served with.
#[derive(Debug)]
pub struct Server {
    routes: Routes,
    access: AccessLayer,
    patrol: SlowReaderWatchdog,
    reporter: HealthReporter,
    config: Arc<ServerConfig>,
    load: Load,
    stopping: CancellationToken,
}

/// Why the service ended.
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    /// The transport failed.
    #[error("the client service failed: {0}")]
    Transport(#[from] tonic::transport::Error),
    /// The descriptors that the build made cannot be read.
    #[error("the API's descriptors cannot be read: {0}")]
    Descriptors(#[from] tonic_reflection::server::Error),
}

impl Service {
    /// Puts the services together.
    ///
    /// # Errors
    /// When the API's descriptors cannot be read.
    pub fn new(parts: Parts) -> Result<Self, ServeError> {
        let Parts { cluster, replica, keeper, readers, faults, config, disk, log_filter, tracer } = parts;
        let load = Load::new(&config, disk);
        let config = Arc::new(config);
        let (ledger, journal) = (LedgerId::default(), readers.journal.clone());
        let (handle, task) = sequencer::sequencer(&replica, &config.sequencer, &load);
        let history = History::new(readers, config.query_reads_max, faults);
        let reads = Reads::new(&replica, config.read_timeout, config.leader_wait);
        let commands = Commands {
            answers: Answers::new(
                history.apart(config.answer_reads_max),
                reads.clone(),
                handle.endings(),
                load.tally.clone(),
            ),
            sequencer: handle,
            forwarder: Forwarder::new(&replica, config.clone()),
            tracer: tracer.clone(),
            config: config.clone(),
        };
        let (reporter, health_service) = tonic_health::server::health_reporter();
        // The reporter begins by saying that all is well. Nobody else has it yet, so that this does not wait.
        let _ = health::tell(&reporter, tonic_health::ServingStatus::NotServing).now_or_never();
        let mut routes = Routes::new(health_service);
        routes = add_reflection(routes)?;
        let (request_max, response_max) = (config.request_bytes_max, config.response_bytes_max);
        macro_rules! add {
            ($server:ty, $service:expr) => {
                let service = <$server>::new($service);
                let service = service.max_decoding_message_size(request_max).max_encoding_message_size(response_max);
                routes = routes.add_service(service);
            };
        }
        let audit = AuditTask {
            audit: Audit::default(),
            commands: commands.clone(),
            principals: replica.principals(),
            leadership: replica.leadership(),
            me: replica.status().node,
        };
        let streamed = history.apart(config.stream_reads_max);
        let access = Access::new(reads.clone(), history.clone());
        let queries = Queries::new(reads.clone(), history);
        let market = MarketData::new(reads.clone(), streamed.clone(), config.clone());
        let events = Events::new(reads.clone(), streamed, config.clone());
        add!(pb::command_service_server::CommandServiceServer<_>, commands);
        add!(pb::query_service_server::QueryServiceServer<_>, queries.clone());
        add!(pb::production_service_server::ProductionServiceServer<_>, queries);
        add!(pb::market_data_service_server::MarketDataServiceServer<_>, market);
        add!(pb::event_service_server::EventServiceServer<_>, events);
        let cluster_service =
            Cluster::new((cluster, ledger.clone()), replica.clone(), reads.clone(), (load.clone(), log_filter));
        add!(pb::cluster_service_server::ClusterServiceServer<_>, cluster_service);
        add!(pb::access_service_server::AccessServiceServer<_>, access);
        add!(pb::backup_service_server::BackupServiceServer<_>, Backups::new(keeper));
        let (stopping, patrol) = (CancellationToken::new(), SlowReaderWatchdog::default());
        let (this, asking) = ((cluster, ledger.clone()), (replica.principals(), audit.audit.clone()));
        let access = AccessLayer::new(this, asking, (&config, load.clone(), tracer), stopping.clone(), patrol.clone());
        let server =
            Server { routes, access, patrol, reporter: reporter.clone(), config, load: load.clone(), stopping };
        let health = HealthTask { reporter, replica, cluster, ledger, journal };
        Ok(Self { sequencer: task, health, audit, server, load })
    }
}

fn add_reflection(routes: Routes) -> Result<Routes, ServeError> {
    let describe = || {
        let mut builder = tonic_reflection::server::Builder::configure()
            .register_encoded_file_descriptor_set(counterfoil_proto::FILE_DESCRIPTOR_SET)
            .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
            .with_service_name("grpc.health.v1.Health");
        for service in health::SERVICES {
            builder = builder.with_service_name(*service);
        }
        builder
    };
    Ok(routes.add_service(describe().build_v1()?).add_service(describe().build_v1alpha()?))
}

impl Server {
    /// The same services behind the same access check, to be called in this process by what comes on other ways. A request has
    /// the [`connection::Link`] on which it came among its extensions, which [`connection::incoming`] gives.
    #[must_use]
    pub fn api(&self) -> access::Access<Routes> {
        self.access.layer(self.routes.clone().prepare())
    }

    /// Serves until `shutdown` completes: then says NOT_SERVING, takes no more connections, ends the
    /// streams, and gives calls their grace.
    ///
    /// # Errors
    /// When the transport fails.
    pub async fn serve<L: Listener>(self, listener: L, shutdown: impl Future<Output = ()>) -> Result<(), ServeError> {
        let Self { routes, access, patrol, reporter, config, load, stopping } = self;
        let incoming = connection::incoming_to(listener, load.connections);
        let told = stopping.clone();
        let signal = async move {
            shutdown.await;
            health::tell(&reporter, tonic_health::ServingStatus::NotServing).await;
            told.cancel();
        };
        let serving =
            transport(&config).layer(access).add_routes(routes).serve_with_incoming_shutdown(incoming, signal);
        let grace = async {
            stopping.cancelled().await;
            tokio::time::sleep(config.shutdown_grace).await;
        };
        tokio::select! {
            served = serving => Ok(served?),
            () = grace => Ok(()),
            () = patrol.walk() => Ok(()),
        }
    }
}

/// The transport with every limit set that it leaves open by default.
fn transport(config: &ServerConfig) -> tonic::transport::Server {
    tonic::transport::Server::builder()
        .max_concurrent_streams(config.streams_per_connection_max)
        .initial_stream_window_size(config.stream_window_bytes)
        .initial_connection_window_size(config.connection_window_bytes)
        .max_frame_size(config.frame_bytes_max)
        .http2_max_header_list_size(config.header_bytes_max)
        .http2_max_pending_accept_reset_streams(Some(config.pending_reset_streams_max))
        // h2 counts these over the whole life of a connection, and ends it at the limit. What comes for a call whose
        // deadline has passed makes one, so that any limit ends a connection that lives long enough. What a client can
        // have under way is bounded by places for calls and streams instead.
        .http2_max_local_error_reset_streams(None)
        .http2_keepalive_interval(Some(config.keepalive_interval))
        .http2_keepalive_timeout(Some(config.keepalive_timeout))
        .accept_http1(false)
}
