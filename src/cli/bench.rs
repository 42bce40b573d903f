//! `counterfoil bench`: runs a load against a cluster and prints throughput and latency.

use std::path::PathBuf;

use counterfoil_bench::{BenchError, Gateway, Latency, Options, Phase, PlannerReport, Report, ResultCounts};
use indicatif::ProgressBar;

use super::args::{Connection, Output, choices};
use super::error::CliError;
use super::process::{ShutdownSignal, block_on};
use super::table::Facts;
use super::terminal::{print_json, spinner};
use crate::client::notation::TimeUnit;
use crate::client::{Client, ClientOptions, notation};

/// One day.
const SECONDS_MAX: u64 = 86_400;

choices! {
    Workload for counterfoil_bench::Workload:
    /// Transfers between random accounts
    Transfers,
    /// Transactions that have three legs between named accounts, a text idempotency key and a memo
    Transactions,
    /// 45% resting orders, 35% cancels, 10% replacements and 10% orders that trade
    Orders,
    /// 50% transfers and 50% commands of the orders workload
    Mixed,
    /// Work orders that are created, released, completed with backflushing, and closed
    Production,
    /// Linearizable reads of balances, one per call
    Reads,
    /// Linearizable reads of an account's last 100 postings, one per call
    Postings,
}

choices! {
    ReadFrom for counterfoil_bench::ReadFrom:
    /// The node that is the leader when the run starts
    Leader,
    /// The other nodes, round-robin
    Followers,
    /// All nodes, round-robin
    All,
}

#[derive(Debug, Clone, clap::Args)]
pub struct Args {
    #[command(flatten)]
    connection: Connection,
    /// Kind of load
    #[arg(long, value_enum, default_value = "transfers")]
    workload: Workload,
    /// Number of concurrent clients, each with its own connections
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=1_024))]
    clients: u32,
    /// Number of requests that each client keeps in flight; with --rate, this is an upper limit
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=4_096))]
    in_flight: u32,
    /// Commands per request; always 1 with --unary, --fix and the read workloads
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=8_190))]
    batch: u32,
    /// Send each command in its own unary gRPC call, instead of in batches on a stream
    #[arg(long, conflicts_with = "batch")]
    unary: bool,
    /// With --unary, combine each client's concurrent calls on one stream
    #[arg(long, requires = "unary")]
    combine: bool,
    /// Keep this many event streams open, with filters that match nothing
    #[arg(long, value_name = "COUNT", default_value_t = 0)]
    idle_subscribers: u32,
    /// Send the `orders` workload to this FIX gateway, without TLS. The clients log on with TargetCompID COUNTERFOIL
    /// and SenderCompID BENCH1, BENCH2 and so on
    #[arg(long, value_name = "HOST:PORT", conflicts_with_all = ["batch", "unary", "spawn", "websocket"])]
    fix: Option<String>,
    /// Send the `orders` workload to the WebSocket endpoint on this HTTP port, without TLS
    #[arg(long, value_name = "HOST:PORT", conflicts_with_all = ["unary", "spawn"])]
    websocket: Option<String>,
    /// Nodes to read from in the `reads` and `postings` workloads
    #[arg(long, value_enum, value_name = "NODES", default_value = "leader")]
    read_from: ReadFrom,
    /// Send at this fixed rate without waiting for responses (open loop), in commands or reads per second for all
    /// clients together [default: send as fast as responses arrive]
    #[arg(long, value_name = "COMMANDS", value_parser = clap::value_parser!(u64).range(1..=100_000_000))]
    rate: Option<u64>,
    /// Number of accounts that the load uses; missing accounts are created before the run
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u64).range(2..=90_000_000))]
    accounts: u64,
    /// Skew the choice of accounts (Zipf): the n-th account is used 1/n^EXPONENT times as often as the first; 0 is
    /// uniform, and the exponent must be below 1
    #[arg(long, default_value_t = 0.0, value_name = "EXPONENT", value_parser = exponent)]
    zipf: f64,
    /// Give each transaction of the `transactions` workload a unique reference, which the nodes must index
    #[arg(long)]
    references: bool,
    /// Use random command ids, like UUID version 4, instead of ids that increase over time
    #[arg(long)]
    random_ids: bool,
    /// Number of markets, for workloads that send orders
    #[arg(long, default_value_t = 16, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    markets: u32,
    /// Resting orders to place before the run; they stay in the books
    #[arg(long, default_value_t = 0, value_name = "ORDERS", value_parser = clap::value_parser!(u64).range(..=100_000_000))]
    open_orders: u64,
    /// Run material requirements planning (MRP) repeatedly during the benchmark, for plans with a total of this many
    /// demand lines. The plans use 5,000 items, whose bills of materials have 10 levels
    #[arg(long, value_name = "LINES", value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    plan_lines: Option<u32>,
    /// Start three nodes in a temporary directory and measure them instead of the nodes at --endpoint
    #[arg(long)]
    spawn: bool,
    /// Parent of the temporary directory for --spawn; use a real disk, because fsync in memory is not representative
    #[arg(long, value_name = "DIR", default_value = "/var/tmp", requires = "spawn")]
    spawn_in: PathBuf,
    /// Binary that the spawned nodes run instead of this one, to compare two builds under the same load generator
    #[arg(long, value_name = "FILE", requires = "spawn")]
    spawn_binary: Option<PathBuf>,
    /// Enable mutual TLS and access control on the spawned nodes
    #[arg(long, requires = "spawn")]
    secure: bool,
    /// Duration of the measurement, such as 2m; a bare number is in seconds
    #[arg(long, default_value_t = 10, visible_alias = "duration", value_name = "DURATION")]
    #[arg(value_parser = notation::within(TimeUnit::Seconds, 1..=SECONDS_MAX))]
    seconds: u64,
    /// Duration of the warm-up before the measurement, such as 5s; a bare number is in seconds
    #[arg(long, default_value_t = 2, value_name = "DURATION")]
    #[arg(value_parser = notation::within(TimeUnit::Seconds, 0..=SECONDS_MAX))]
    warm_up: u64,
    /// Output format
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

fn exponent(text: &str) -> Result<f64, String> {
    let value: f64 = text.parse().map_err(|_| "not a number".to_owned())?;
    if (0.0..1.0).contains(&value) { Ok(value) } else { Err("must be at least 0 and below 1".to_owned()) }
}

impl From<BenchError> for CliError {
    fn from(error: BenchError) -> Self {
        match error {
            BenchError::Client(error) => Self::Client(error),
            BenchError::Rejected(reason) => Self::Rejected(reason),
            BenchError::Cluster(error) => error.into(),
            BenchError::Usage { option, reason } => Self::Usage { option, reason },
            other => Self::Failed(Box::new(other)),
        }
    }
}

pub fn run(args: &Args) -> Result<(), CliError> {
    let bar = spinner("{spinner} {elapsed} {msg}");
    let report = block_on(bench(args, &bar));
    bar.finish_and_clear();
    print_report(args.output, &report?)
}

async fn bench(args: &Args, bar: &ProgressBar) -> Result<Report, CliError> {
    let options = Options {
        workload: args.workload.into(),
        clients: args.clients,
        in_flight: args.in_flight,
        batch: args.batch,
        unary: args.unary,
        combine: args.combine,
        idle_subscribers: args.idle_subscribers,
        gateway: args.fix.clone().map(Gateway::Fix).or_else(|| args.websocket.clone().map(Gateway::WebSocket)),
        read_from: args.read_from.into(),
        rate: args.rate,
        accounts: args.accounts,
        zipf: args.zipf,
        references: args.references,
        random_ids: args.random_ids,
        markets: args.markets,
        open_orders: args.open_orders,
        plan_lines: args.plan_lines,
        secure: args.secure,
        seconds: args.seconds,
        warm_up: args.warm_up,
    };
    let progress = |phase: Phase| match phase {
        Phase::Preparing => bar.set_message(format!("creating {} accounts unless they exist", args.accounts)),
        Phase::Running => {
            bar.reset_elapsed();
            bar.set_message(format!("of {} s", args.warm_up + args.seconds));
        }
    };
    if args.spawn {
        let mut shutdown_signal = ShutdownSignal::listen()?;
        let (program, shutdown) = (args.spawn_binary.as_deref(), shutdown_signal.recv());
        return Ok(counterfoil_bench::run_spawned_of(program, &options, &args.spawn_in, shutdown, &progress).await?);
    }
    // Invalid connection options are reported here, before `connect` uses them.
    let client = args.connection.client()?;
    let connection = args.connection.clone();
    let connect = move |node: Option<&str>| -> Result<Client, BenchError> {
        let client = match node {
            Some(node) => connection.client_of(&[node], ClientOptions::default()),
            None => connection.client(),
        };
        client.map_err(|error| BenchError::Run(error.to_string()))
    };
    Ok(counterfoil_bench::run(&options, &client, connect, &progress).await?)
}

fn print_report(output: Output, report: &Report) -> Result<(), CliError> {
    let options = &report.load;
    if output == Output::Json {
        return print_json(report);
    }
    let milliseconds = |us: u64| format!("{}.{:03} ms", us / 1_000, us % 1_000);
    let Latency { p50, p90, p99, p999, max } = report.latency_us;
    let mut load =
        format!("{} clients × {} in flight × {} commands", options.clients, options.in_flight, options.batch);
    if let Some(rate) = options.rate {
        load = format!("{load}, target rate {rate}/s");
    }
    let mut facts = Facts::default();
    facts.add("load", load);
    facts.add("commands", format!("{} in {} s, {:.0}/s", report.commands, options.seconds, report.commands_per_second));
    facts.add("legs", report.legs_per_second.map(|legs| format!("{legs:.0}/s")));
    facts.add("errors", report.counts.errors);
    if options.workload.trades() {
        let ResultCounts { trades, too_late, .. } = report.counts;
        facts.add("trades", format!("{trades}; {too_late} cancels and replacements came too late"));
    }
    facts.add("p50", milliseconds(p50));
    facts.add("p90", milliseconds(p90));
    facts.add("p99", milliseconds(p99));
    facts.add("p99.9", milliseconds(p999));
    facts.add("max", milliseconds(max));
    // Report unsent commands only if they exceed 1% of the total. A few are normal: they are scheduled so close to the
    // end of the run that there is no time to send them.
    if report.unsent > report.commands / 100 {
        facts.add("not sent", format!("{}: the cluster cannot sustain --rate", report.unsent));
    }
    if let Some(PlannerReport { lines, calculations, longest_ms }) = report.requirements {
        facts.add("plans", format!("{calculations} calculations of {lines} lines, the longest {longest_ms} ms"));
    }
    for node in &report.nodes {
        let written = node.written_bytes >> 20;
        let memory = node.memory_bytes >> 20;
        let usage = format!("{:.2} s CPU, {written} MiB written, {memory} MiB resident", node.cpu_seconds);
        facts.add("node", format!("{}: {usage}", node.id));
    }
    facts.print()
}
