//! A load generator that measures a cluster's throughput and latency.
//!
//! In a closed loop, each client keeps a fixed number of requests in flight and sends the next request when it receives
//! a response. In an open loop ([`Options::rate`]), requests are due at fixed times, however fast the cluster responds.
//! Each client has its own connections. Measurement starts after the warm-up.

mod accounts;
mod cost;
mod drive;
mod ids;
mod planner;
mod spawn;
mod subscribers;
mod transactions;
mod transport;
mod workload;

use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use counterfoil_client::{Client, ClientError, ClientOptions, SessionOptions, api};
use counterfoil_devcluster::ClusterError;
use counterfoil_machine as machine;
use counterfoil_server::ServerConfig;
use futures::future::LocalBoxFuture;
use serde::Serialize;

pub use cost::NodeUsage;
use drive::{Measurements, Pace, Plan};
pub use planner::PlannerReport;
use spawn::TempCluster;
use subscribers::IdleSubscribers;
pub use transport::Gateway;
use transport::{FixSession, GATEWAY_TIMEOUT, WebSocketSession, session_error};
use workload::Fixture;
pub use workload::ResultCounts;

/// The kind of load.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Workload {
    /// Transfers between random accounts.
    Transfers,
    /// Transactions with three legs by account name, a text key and a memo.
    Transactions,
    /// 45% resting orders, 35% cancels, 10% replacements and 10% orders that trade.
    Orders,
    /// 50% transfers and 50% commands of the orders workload.
    Mixed,
    /// Work orders that are created, released, completed with backflushing, and closed.
    Production,
    /// Linearizable reads of balances, one per call.
    Reads,
    /// Linearizable reads of an account's last 100 postings, one per call.
    Postings,
}

impl Workload {
    /// Returns whether the workload sends orders.
    pub const fn trades(self) -> bool {
        matches!(self, Self::Orders | Self::Mixed)
    }

    const fn reads(self) -> bool {
        matches!(self, Self::Reads | Self::Postings)
    }
}

/// The nodes that serve the read workloads.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ReadFrom {
    /// The node that is the leader when the run starts.
    Leader,
    /// The other nodes, assigned to clients round-robin.
    Followers,
    /// All nodes, assigned to clients round-robin.
    All,
}

/// The options of a run. The field names are the keys of the JSON output.
#[derive(Debug, Clone, Serialize)]
pub struct Options {
    /// The kind of load.
    pub workload: Workload,
    /// The number of clients.
    pub clients: u32,
    /// The number of requests that each client keeps in flight; with `rate`, the maximum.
    pub in_flight: u32,
    /// The number of commands per request. Unary calls, reads and FIX always use 1.
    pub batch: u32,
    /// Whether each command is sent in its own call instead of a session.
    pub unary: bool,
    /// Whether each client's single calls share one stream.
    pub combine: bool,
    /// The number of `Watch` streams whose filters match nothing.
    pub idle_subscribers: u32,
    /// The gateway that receives the orders workload; `None` for gRPC.
    #[serde(skip)]
    pub gateway: Option<Gateway>,
    /// The nodes that serve the read workloads.
    pub read_from: ReadFrom,
    /// The commands or reads per second of all clients in an open loop; `None` for a closed loop.
    pub rate: Option<u64>,
    /// The number of accounts, at least 2.
    pub accounts: u64,
    /// The Zipf exponent of the account distribution, at least 0 (uniform) and below 1.
    pub zipf: f64,
    /// Whether each transaction has a unique reference.
    pub references: bool,
    /// Whether command ids are random instead of increasing.
    pub random_ids: bool,
    /// The number of markets, if the workload sends orders.
    pub markets: u32,
    /// The number of resting orders that are placed before the run and never trade.
    pub open_orders: u64,
    /// The number of demand lines for which requirements are calculated concurrently with the load.
    pub plan_lines: Option<u32>,
    /// Whether [`run_spawned`] enables mutual TLS and access control.
    pub secure: bool,
    /// The duration of the measurement.
    pub seconds: u64,
    /// The duration of the warm-up, in seconds.
    pub warm_up: u64,
}

impl Options {
    /// Returns the options with the batch size that is actually used.
    fn effective(&self) -> Self {
        let single = self.unary || self.workload.reads() || matches!(self.gateway, Some(Gateway::Fix(_)));
        Self { batch: if single { 1 } else { self.batch }, ..self.clone() }
    }

    /// Fails if an option is too small for a run, or if the Zipf exponent is out of range.
    fn validate(&self) -> Result<(), BenchError> {
        let uses_markets = self.workload.trades() || self.open_orders > 0;
        let minimums: [(&'static str, u64, u64); 8] = [
            ("--clients", self.clients.into(), 1),
            ("--in-flight", self.in_flight.into(), 1),
            ("--batch", self.batch.into(), 1),
            ("--rate", self.rate.unwrap_or(1), 1),
            ("--accounts", self.accounts, 2),
            ("--markets", self.markets.into(), uses_markets.into()),
            ("--plan-lines", self.plan_lines.unwrap_or(1).into(), 1),
            ("--seconds", self.seconds, 1),
        ];
        if let Some((option, _, minimum)) = minimums.into_iter().find(|(_, value, minimum)| value < minimum) {
            return Err(BenchError::Usage { option, reason: format!("must be at least {minimum}") });
        }
        if self.references && self.workload != Workload::Transactions {
            let reason = "requires --workload transactions".to_owned();
            return Err(BenchError::Usage { option: "--references", reason });
        }
        if let Some(gateway) = self.gateway.as_ref().filter(|_| self.workload != Workload::Orders) {
            return Err(BenchError::Usage {
                option: gateway.option(),
                reason: "requires --workload orders".to_owned(),
            });
        }
        if !(0.0..1.0).contains(&self.zipf) {
            return Err(BenchError::Usage { option: "--zipf", reason: "must be at least 0 and below 1".to_owned() });
        }
        Ok(())
    }
}

/// The phase that a run has entered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// Creating the accounts and other fixture data.
    Preparing,
    /// Warming up and measuring.
    Running,
}

/// Latency percentiles, in microseconds.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct Latency {
    /// The median.
    pub p50: u64,
    /// The 90th percentile.
    pub p90: u64,
    /// The 99th percentile.
    pub p99: u64,
    /// The 99.9th percentile.
    pub p999: u64,
    /// The maximum.
    pub max: u64,
}

/// The result of a run. The field names are the keys of the JSON output.
#[derive(Debug, Serialize)]
pub struct Report {
    /// The effective options.
    #[serde(flatten)]
    pub load: Options,
    /// The number of commands or reads that completed during the measurement.
    pub commands: u64,
    /// The average throughput.
    pub commands_per_second: f64,
    /// The average number of legs per second, for the transactions workload.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub legs_per_second: Option<f64>,
    /// The rejections and trades among the results.
    #[serde(flatten)]
    pub counts: ResultCounts,
    /// The number of commands that were due during the measurement but never sent, because the cluster could not
    /// sustain the rate.
    pub unsent: u64,
    /// The latency of the commands that were due during the measurement.
    pub latency_us: Latency,
    /// The concurrent requirements calculations.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requirements: Option<PlannerReport>,
    /// The resource usage of spawned nodes, including the warm-up.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nodes: Vec<NodeUsage>,
}

/// An error from a run.
#[derive(Debug, thiserror::Error)]
pub enum BenchError {
    /// A request failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The ledger rejected a setup command.
    #[error("rejected: {0}")]
    Rejected(String),
    /// Starting local nodes or loading the fixture data failed.
    #[error(transparent)]
    Cluster(#[from] ClusterError),
    /// An option has an invalid value.
    #[error("{option}: {reason}")]
    Usage {
        /// The option's name on the command line.
        option: &'static str,
        /// Why the value is invalid.
        reason: String,
    },
    /// A file or directory could not be read or written.
    #[error("{path}: {source}")]
    File {
        /// The file or directory.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// The run could not be completed.
    #[error("{0}")]
    Run(String),
}

/// Measures an existing cluster.
///
/// `client` loads the fixture data. `connect` creates a further client with its own connections, either for the given
/// endpoint alone or, given `None`, for the whole cluster.
///
/// # Errors
/// Returns an error if an option is out of range, the fixture data cannot be loaded or a request fails.
pub async fn run(
    options: &Options,
    client: &Client,
    connect: impl Fn(Option<&str>) -> Result<Client, BenchError> + Send + Sync + 'static,
    progress: &dyn Fn(Phase),
) -> Result<Report, BenchError> {
    let options = &options.effective();
    options.validate()?;
    // Each client has its own connections, so a run can need many file descriptors.
    machine::raise_open_files_limit();
    measure(options, client, Arc::new(connect), &[], progress).await
}

/// Starts three nodes in a temporary directory under `parent`, measures them, and stops them.
///
/// # Errors
/// As [`run`]. Also returns an error if the load would overflow a node's queue, a node exits, or `shutdown` completes
/// first.
pub async fn run_spawned(
    options: &Options,
    parent: &Path,
    shutdown: impl Future<Output = ()>,
    progress: &dyn Fn(Phase),
) -> Result<Report, BenchError> {
    run_spawned_of(None, options, parent, shutdown, progress).await
}

/// Like [`run_spawned`], but the nodes run `program` if one is given. One load generator can then measure two builds.
///
/// # Errors
/// As [`run_spawned`].
pub async fn run_spawned_of(
    program: Option<&Path>,
    options: &Options,
    parent: &Path,
    shutdown: impl Future<Output = ()>,
    progress: &dyn Fn(Phase),
) -> Result<Report, BenchError> {
    let options = &options.effective();
    options.validate()?;
    check_overload(options)?;
    machine::raise_open_files_limit();
    let (mut spawned, client, layout) = TempCluster::start(parent, program, options.secure).await?;
    let pids = spawned.pids();
    let connect = move |node: Option<&str>| -> Result<Client, BenchError> {
        let endpoints = node.map_or_else(|| layout.endpoints(), |node| vec![node.to_owned()]);
        Ok(layout.client(&endpoints, ClientOptions::default())?)
    };
    let report = tokio::select! {
        report = measure(options, &client, Arc::new(connect), &pids, progress) => report,
        error = spawned.ended() => Err(error),
        () = shutdown => Err(BenchError::Run("interrupted before the measurement finished".to_owned())),
    };
    spawned.stop().await;
    report
}

/// Fails if the load would overflow a node's queue. The node would return errors and the clients would retry, so the
/// run would measure retries instead of commands.
fn check_overload(options: &Options) -> Result<(), BenchError> {
    if options.workload.reads() || options.rate.is_some() {
        return Ok(());
    }
    let in_flight = u64::from(options.clients) * u64::from(options.in_flight) * u64::from(options.batch);
    let queued = ServerConfig::default().sequencer.queue_commands_max;
    if in_flight <= queued as u64 {
        return Ok(());
    }
    let reason = format!("--clients x --in-flight x --batch is {in_flight} commands, but a node queues only {queued}");
    Err(BenchError::Usage { option: "--batch", reason })
}

type Connect = Arc<dyn Fn(Option<&str>) -> Result<Client, BenchError> + Send + Sync>;

/// Runs the load, and measures the resource usage of the nodes whose process ids are in `pids`. The future is boxed so
/// that the load generator is compiled with this crate's optimisation level, not the caller's.
fn measure<'a>(
    options: &'a Options,
    client: &'a Client,
    connect: Connect,
    pids: &'a [(u16, u32)],
    progress: &'a dyn Fn(Phase),
) -> LocalBoxFuture<'a, Result<Report, BenchError>> {
    Box::pin(run_phases(options, client, connect, pids, progress))
}

async fn run_phases(
    options: &Options,
    client: &Client,
    connect: Connect,
    pids: &[(u16, u32)],
    progress: &dyn Fn(Phase),
) -> Result<Report, BenchError> {
    let fresh = {
        let connect = connect.clone();
        move || connect(None)
    };
    progress(Phase::Preparing);
    let fixture = Fixture::prepare(client, options).await?;
    if let Some(lines) = options.plan_lines {
        planner::prepare(&fresh()?, lines).await?;
    }
    let clients = match options.workload.reads() {
        true => readers(client, options, &*connect).await?,
        false => writers(client, options.clients, &fresh).await?,
    };
    let subscribers = IdleSubscribers::open(options.idle_subscribers, &fresh).await?;
    progress(Phase::Running);
    let costs = || pids.iter().map(|(id, pid)| NodeUsage::of(*id, *pid));
    let before: Vec<NodeUsage> = costs().collect();
    let now = Instant::now();
    let start = now + Duration::from_secs(options.warm_up);
    let end = start + Duration::from_secs(options.seconds);
    let plan = Plan { start, end, in_flight: options.in_flight, batch: options.batch };
    let pace = |number: u32| match options.rate {
        // Stagger the clients' schedules.
        Some(rate) => {
            let interval = Duration::from_secs_f64(f64::from(options.batch) / rate as f64);
            Pace::open(&plan, now + interval * number, interval * options.clients)
        }
        None => Pace::Closed,
    };
    let paces = (0..options.clients).map(pace).collect();
    let planned = async {
        match options.plan_lines {
            Some(lines) => planner::run(fresh, lines, start, end).await.map(Some),
            None => Ok(None),
        }
    };
    let measured = RefCell::new(Measurements::new()?);
    let ((), requirements) = futures::try_join!(load(options, &fixture, &clients, plan, paces, &measured), planned)?;
    subscribers.close()?;
    let nodes = costs().zip(&before).map(|(after, before)| after.since(before)).collect();
    let mut total = measured.into_inner();
    let mut unsent = 0;
    if let Some(rate) = options.rate {
        let due = rate * (options.warm_up + options.seconds);
        unsent = due.saturating_sub(total.sent).min(rate * options.seconds);
        total.add_unsent(unsent, Duration::from_secs_f64(unsent as f64 / rate as f64));
    }
    let at = |quantile| total.latencies.value_at_quantile(quantile);
    let commands_per_second = total.commands as f64 / options.seconds as f64;
    let has_legs = options.workload == Workload::Transactions;
    Ok(Report {
        load: options.clone(),
        commands: total.commands,
        commands_per_second,
        legs_per_second: has_legs.then(|| commands_per_second * f64::from(transactions::LEGS)),
        counts: total.counts,
        unsent,
        latency_us: Latency { p50: at(0.5), p90: at(0.9), p99: at(0.99), p999: at(0.999), max: total.latencies.max() },
        requirements,
        nodes,
    })
}

/// Runs all clients concurrently, each at its own pace, until the end of the measurement.
async fn load(
    options: &Options,
    fixture: &Fixture,
    clients: &[Client],
    plan: Plan,
    paces: Vec<Pace>,
    measured: &RefCell<Measurements>,
) -> Result<(), BenchError> {
    if let Some(gateway) = &options.gateway {
        return load_gateway(gateway, fixture, plan, paces, measured).await;
    }
    let clients = clients.iter().zip(paces);
    if !options.unary && !options.workload.reads() {
        let limits = SessionOptions { in_flight: plan.in_flight as usize, ..SessionOptions::default() };
        let sessions = clients
            .map(|(client, pace)| drive::session(client.session(limits), plan, pace, fixture.traffic(), measured));
        return futures::future::try_join_all(sessions).await.map(drop);
    }
    let clients = clients.map(|(client, pace)| (client, options.combine.then(|| client.combiner()), pace));
    let callers = clients.flat_map(|caller| (0..options.in_flight).map(move |_| caller.clone()));
    let calls = callers.map(|(client, combiner, pace)| {
        let mut traffic = fixture.traffic();
        drive::calls(plan, pace, measured, async move || {
            // Reads are linearizable by default.
            match options.workload {
                Workload::Reads => client.list_balances(traffic.balances()).await.map(|_| ResultCounts::default()),
                Workload::Postings => client.list_postings(traffic.postings()).await.map(|_| ResultCounts::default()),
                _ => {
                    let result = match &combiner {
                        Some(combiner) => combiner.execute(traffic.command()).await?,
                        None => client.execute(traffic.command()).await?,
                    };
                    Ok(traffic.learn(&[result]))
                }
            }
        })
    });
    futures::future::try_join_all(calls).await.map(drop)
}

/// Runs one gateway session for each pace, until the end of the measurement.
async fn load_gateway(
    gateway: &Gateway,
    fixture: &Fixture,
    plan: Plan,
    paces: Vec<Pace>,
    measured: &RefCell<Measurements>,
) -> Result<(), BenchError> {
    let sessions = (1..).zip(paces).map(async |(number, pace)| match gateway {
        Gateway::Fix(address) => {
            drive::session(FixSession::open(address, number).await?, plan, pace, fixture.traffic(), measured).await
        }
        Gateway::WebSocket(address) => {
            drive::session(WebSocketSession::open(address).await?, plan, pace, fixture.traffic(), measured).await
        }
    });
    let finished =
        tokio::time::timeout_at((plan.end + GATEWAY_TIMEOUT).into(), futures::future::try_join_all(sessions));
    finished.await.map_err(|_| session_error("timed out waiting for a response"))?.map(drop)
}

/// Creates clients that connect to the leader, because any other node would forward every command.
async fn writers(
    client: &Client,
    count: u32,
    fresh: impl Fn() -> Result<Client, BenchError>,
) -> Result<Vec<Client>, BenchError> {
    let status = client.get_status(api::GetStatusRequest {}).await?;
    let leader = status.members.iter().find(|member| member.node_id == status.leader_id);
    let one = |_| {
        let client = fresh()?;
        leader.inspect(|leader| client.follow(&leader.client_endpoint));
        Ok(client)
    };
    (0..count).map(one).collect()
}

/// Creates clients that each read from one node.
async fn readers(
    client: &Client,
    options: &Options,
    connect: impl Fn(Option<&str>) -> Result<Client, BenchError>,
) -> Result<Vec<Client>, BenchError> {
    let status = client.get_status(api::GetStatusRequest {}).await?;
    let selected = |member: &&api::Member| match options.read_from {
        ReadFrom::Leader => member.node_id == status.leader_id,
        ReadFrom::Followers => member.node_id != status.leader_id,
        ReadFrom::All => true,
    };
    let nodes: Vec<&api::Member> = status.members.iter().filter(selected).collect();
    if nodes.is_empty() {
        return Err(BenchError::Run("no node matches --read-from".to_owned()));
    }
    let of = |node: &&api::Member| connect(Some(node.client_endpoint.as_str()));
    nodes.iter().cycle().take(options.clients as usize).map(of).collect()
}
