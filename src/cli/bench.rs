//! `counterfoil bench`: runs a load against a cluster and prints throughput and latency.

use std::io::Write as _;
use std::path::PathBuf;
use std::time::Duration;

use clap::ValueEnum;
use counterfoil_bench::{AnswerCounts, BenchError, Latency, Options, Phase, Planned, Report};
use indicatif::{ProgressBar, ProgressStyle};

use super::args::{Connection, Output};
use super::process::Ending;
use super::table::list;
use super::{CliError, block_on};
use crate::client::{Client, ClientOptions};

/// A day.
const SECONDS_MAX: u64 = 86_400;

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Workload {
    /// Money moved between random accounts
    Transfers,
    /// Of a hundred: 45 new orders that rest, 35 cancels, 10 replacements, 10 that trade
    Orders,
    /// Transfers and orders, half and half
    Mixed,
    /// Work orders: created, released, completed with what they took, closed
    Production,
    /// Linearizable reads of balances, one call each
    Reads,
    /// Linearizable reads of an account's last 100 postings, one call each
    Postings,
}

impl From<Workload> for counterfoil_bench::Workload {
    fn from(value: Workload) -> Self {
        match value {
            Workload::Transfers => Self::Transfers,
            Workload::Orders => Self::Orders,
            Workload::Mixed => Self::Mixed,
            Workload::Production => Self::Production,
            Workload::Reads => Self::Reads,
            Workload::Postings => Self::Postings,
        }
    }
}

/// Which nodes are read from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum ReadFrom {
    /// The one that leads when it begins
    Leader,
    /// The others, in turn
    Followers,
    /// Each in turn
    All,
}

impl From<ReadFrom> for counterfoil_bench::ReadFrom {
    fn from(value: ReadFrom) -> Self {
        match value {
            ReadFrom::Leader => Self::Leader,
            ReadFrom::Followers => Self::Followers,
            ReadFrom::All => Self::All,
        }
    }
}

#[derive(Debug, Clone, clap::Args)]
pub struct Args {
    #[command(flatten)]
    connection: Connection,
    /// What is asked of the cluster
    #[arg(long, value_enum, default_value = "transfers")]
    workload: Workload,
    /// Clients, each with a session and connections of its own
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=1_024))]
    clients: u32,
    /// Requests that each client keeps under way; with --rate, the most that it may have under way
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=4_096))]
    in_flight: u32,
    /// Commands in a request
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=8_190))]
    batch: u32,
    /// Send each command by a call of its own instead of in a session
    #[arg(long, conflicts_with = "batch")]
    unary: bool,
    /// Which nodes answer, for the workloads reads and postings
    #[arg(long, value_enum, value_name = "NODES", default_value = "leader")]
    read_from: ReadFrom,
    /// Commands, or reads, that are due in a second, of all clients together: an open loop
    #[arg(long, value_name = "COMMANDS", value_parser = clap::value_parser!(u64).range(1..=100_000_000))]
    rate: Option<u64>,
    /// Accounts
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u64).range(2..=90_000_000))]
    accounts: u64,
    /// Use some accounts more than others (Zipf): the n-th 1/n^EXPONENT times as often as the first; 0 is all alike
    #[arg(long, default_value_t = 0.0, value_name = "EXPONENT", value_parser = exponent)]
    zipf: f64,
    /// Markets, when orders are sent
    #[arg(long, default_value_t = 16, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    markets: u32,
    /// Orders that stand in the books before it begins, and stay there
    #[arg(long, default_value_t = 0, value_name = "ORDERS", value_parser = clap::value_parser!(u64).range(..=100_000_000))]
    open_orders: u64,
    /// Calculate meanwhile, again and again, what plans of so many lines require of 5,000 items on ten levels
    #[arg(long, value_name = "LINES", value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    plan_lines: Option<u32>,
    /// Measure three nodes of its own instead of those at --endpoint, in a scratch folder that is removed afterwards
    #[arg(long)]
    spawn: bool,
    /// Where --spawn makes its scratch folder: on a disk, since nothing is learnt of syncs to memory
    #[arg(long, value_name = "DIR", default_value = "/var/tmp", requires = "spawn")]
    spawn_in: PathBuf,
    /// Secure these nodes by certificates, and ask for rights
    #[arg(long, requires = "spawn")]
    secure: bool,
    /// Seconds to measure
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=SECONDS_MAX))]
    seconds: u64,
    /// Seconds to run before measuring begins
    #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u64).range(..=SECONDS_MAX))]
    warm_up: u64,
    /// How the result is printed
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

fn exponent(text: &str) -> Result<f64, String> {
    let value: f64 = text.parse().map_err(|_| "not a number".to_owned())?;
    if (0.0..1.0).contains(&value) { Ok(value) } else { Err("not from 0 to below 1".to_owned()) }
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
    let bar = bar();
    let report = block_on(bench(args, &bar));
    bar.finish_and_clear();
    print(args.output, &report?)
}

async fn bench(args: &Args, bar: &ProgressBar) -> Result<Report, CliError> {
    let options = Options {
        workload: args.workload.into(),
        clients: args.clients,
        in_flight: args.in_flight,
        batch: args.batch,
        unary: args.unary,
        read_from: args.read_from.into(),
        rate: args.rate,
        accounts: args.accounts,
        zipf: args.zipf,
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
        let mut ending = Ending::listen()?;
        return Ok(counterfoil_bench::run_spawned(&options, &args.spawn_in, ending.told(), &progress).await?);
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

/// A bar that runs with the clock, on standard error.
fn bar() -> ProgressBar {
    let bar = ProgressBar::new_spinner();
    if let Ok(style) = ProgressStyle::with_template("{spinner} {elapsed} {msg}") {
        bar.set_style(style);
    }
    bar.enable_steady_tick(Duration::from_millis(200));
    bar
}

fn print(output: Output, report: &Report) -> Result<(), CliError> {
    let options = &report.load;
    let mut out = std::io::stdout().lock();
    if output == Output::Json {
        writeln!(out, "{:#}", serde_json::to_value(report).unwrap_or_default())?;
        return Ok(());
    }
    let milliseconds = |us: u64| format!("{}.{:03} ms", us / 1_000, us % 1_000);
    let Latency { p50, p90, p99, p999, max } = report.latency_us;
    let mut load =
        format!("{} clients × {} in flight × {} commands", options.clients, options.in_flight, options.batch);
    if let Some(rate) = options.rate {
        load = format!("{load}, {rate} due a second");
    }
    let mut rows = vec![
        ("load", load),
        ("commands", format!("{} in {} s, {:.0}/s", report.commands, options.seconds, report.commands_per_second)),
        ("errors", report.told.errors.to_string()),
        ("p50", milliseconds(p50)),
        ("p90", milliseconds(p90)),
        ("p99", milliseconds(p99)),
        ("p99.9", milliseconds(p999)),
        ("max", milliseconds(max)),
    ];
    if options.workload.trades() {
        let AnswerCounts { trades, too_late, .. } = report.told;
        rows.insert(3, ("trades", format!("{trades}; {too_late} cancels and replacements came too late")));
    }
    // A few may always be due in the very last moment.
    if report.unsent > report.commands / 100 {
        rows.push(("not sent", format!("{}: the cluster does less than --rate", report.unsent)));
    }
    if let Some(Planned { lines, calculations, longest_ms }) = report.requirements {
        rows.push(("plans", format!("{calculations} calculations of {lines} lines, the longest {longest_ms} ms")));
    }
    rows.extend(report.nodes.iter().map(|node| {
        let (written, memory) = (node.written_bytes >> 20, node.memory_bytes >> 20);
        ("node", format!("{}: {:.2} s of a core, {written} MiB written, {memory} MiB held", node.id, node.cpu_seconds))
    }));
    writeln!(out, "{}", list(rows))?;
    Ok(())
}
