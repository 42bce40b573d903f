//! `counterfoil chaos`: injects faults into a cluster under load and prints whether anything was lost.

mod live;
mod report;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use clap::ValueEnum;
use counterfoil_chaos::{ChaosError, Options, Outcome, OwnOptions, Pace, TargetOptions, Templates, Until};

use super::CliError;
use super::args::{ConfigSource, Output};
use super::process::Ending;
use live::Live;

/// Threads of the clients, and of the proxies where there are some.
const THREADS: usize = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Scenario {
    /// SIGKILL of the leader
    KillLeader,
    /// SIGKILL of a follower
    KillFollower,
    /// SIGKILL of any node
    KillAny,
    /// SIGKILL of all nodes at once
    KillAll,
    /// SIGTERM of the leader, which hands its leadership over first
    TerminateLeader,
    /// SIGTERM and start of each node in turn
    RollingRestart,
    /// The leader stands still for five seconds
    Pause,
    /// The leader, then any node, is cut off from the others
    Partition,
    /// The leader is heard and hears nothing, or hears and is not heard
    OneWay,
    /// A node is cut off and joined again every second
    Flap,
    /// Everything between nodes takes longer
    Delay,
    /// The leader sends slowly
    Slow,
    /// Connections between nodes break again and again
    Break,
    /// Each node in turn goes from --old-binary to this build, back, and to this build again; then the feature level
    /// is raised, and all nodes are killed
    Upgrade,
    /// Every fault that the target allows, in any order
    All,
}

impl From<Scenario> for counterfoil_chaos::Scenario {
    fn from(value: Scenario) -> Self {
        match value {
            Scenario::KillLeader => Self::KillLeader,
            Scenario::KillFollower => Self::KillFollower,
            Scenario::KillAny => Self::KillAny,
            Scenario::KillAll => Self::KillAll,
            Scenario::TerminateLeader => Self::TerminateLeader,
            Scenario::RollingRestart => Self::RollingRestart,
            Scenario::Pause => Self::Pause,
            Scenario::Partition => Self::Partition,
            Scenario::OneWay => Self::OneWay,
            Scenario::Flap => Self::Flap,
            Scenario::Delay => Self::Delay,
            Scenario::Slow => Self::Slow,
            Scenario::Break => Self::Break,
            Scenario::Upgrade => Self::Upgrade,
            Scenario::All => Self::All,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Workload {
    /// Orders, pending transfers and chains
    Trading,
    /// Stock and work orders, and sales of what they make
    Inventory,
    /// Both at once
    All,
}

impl From<Workload> for counterfoil_chaos::Workload {
    fn from(value: Workload) -> Self {
        match value {
            Workload::Trading => Self::Trading,
            Workload::Inventory => Self::Inventory,
            Workload::All => Self::All,
        }
    }
}

#[derive(Debug, Clone, clap::Args)]
pub struct Args {
    /// What is done to the nodes
    #[arg(long, value_enum, default_value = "all")]
    scenario: Scenario,
    /// How long, in seconds, and until each kind of fault was seen
    #[arg(long, default_value_t = 60, value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
    /// How many faults, instead of how long
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    kills: Option<u64>,
    /// What clients do besides the steady transfers
    #[arg(long, value_enum, default_value = "all")]
    workload: Workload,
    /// Steady writers, by whose answers pauses are measured
    #[arg(long, default_value_t = 16, value_parser = clap::value_parser!(u32).range(1..=1_024))]
    writers: u32,
    /// Commands a second of all steady writers; 0 is as many as are answered
    #[arg(long, default_value_t = 1_000)]
    rate: u32,
    /// How long a client waits for one node before it asks another, in milliseconds
    #[arg(long, default_value_t = 500, value_parser = clap::value_parser!(u64).range(10..))]
    attempt_ms: u64,
    /// How long a node stands still or is cut off, in milliseconds
    #[arg(long, default_value_t = 5_000, value_parser = clap::value_parser!(u64).range(100..))]
    hold_ms: u64,
    /// How long everything is well before and after each fault, in milliseconds
    #[arg(long, default_value_t = 2_000, value_parser = clap::value_parser!(u64).range(100..))]
    calm_ms: u64,
    /// The order of faults and victims follows from it; a fresh one each time when left out
    #[arg(long)]
    seed: Option<u64>,
    /// Nodes of the drill's own cluster, which it starts when no other is named
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=9))]
    nodes: u16,
    /// Where its data is kept and left; a temporary folder when left out
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    /// What its own nodes are told, such as timing
    #[command(flatten)]
    source: ConfigSource,
    /// The binary of an earlier build, which its own nodes run at first
    #[arg(long, value_name = "FILE", conflicts_with_all = ["dev", "compose", "endpoint"])]
    old_binary: Option<PathBuf>,
    /// Do it to the running `counterfoil dev` of this folder
    #[arg(long, value_name = "DIR", conflicts_with_all = ["compose", "endpoint"])]
    dev: Option<PathBuf>,
    /// Do it to the containers of this docker-compose project
    #[arg(long, value_name = "PROJECT", conflicts_with = "endpoint")]
    compose: Option<String>,
    /// Do it to the nodes at these endpoints, by the commands given
    #[arg(long, value_delimiter = ',', value_name = "URL")]
    endpoint: Vec<String>,
    #[command(flatten)]
    commands: NodeCommands,
    /// How the result is printed
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

#[derive(Debug, Clone, clap::Args)]
struct NodeCommands {
    /// Kills a node at once, such as "ssh {node} sudo systemctl kill -s SIGKILL counterfoil"
    #[arg(long, value_name = "COMMAND")]
    kill_command: Option<String>,
    /// Stops a node as an operator does, such as "ssh {node} sudo systemctl stop counterfoil"
    #[arg(long, value_name = "COMMAND")]
    stop_command: Option<String>,
    /// Starts a node again; must leave one alone that runs
    #[arg(long, value_name = "COMMAND")]
    start_command: Option<String>,
    /// Makes a node stand still, such as "ssh {node} sudo pkill -STOP counterfoil"
    #[arg(long, value_name = "COMMAND")]
    pause_command: Option<String>,
    /// Makes a paused node go on
    #[arg(long, value_name = "COMMAND")]
    resume_command: Option<String>,
    /// Cuts a node off from the others
    #[arg(long, value_name = "COMMAND")]
    cut_command: Option<String>,
    /// Joins a node that was cut off to the others again; must leave one alone that is joined
    #[arg(long, value_name = "COMMAND")]
    heal_command: Option<String>,
    /// What {node} is for each endpoint, in order: host names, for instance [default: 1, 2, 3 …]
    #[arg(long, value_delimiter = ',', value_name = "NAME")]
    node_names: Vec<String>,
}

impl From<NodeCommands> for Templates {
    fn from(commands: NodeCommands) -> Self {
        Self {
            kill_command: commands.kill_command,
            stop_command: commands.stop_command,
            start_command: commands.start_command,
            pause_command: commands.pause_command,
            resume_command: commands.resume_command,
            cut_command: commands.cut_command,
            heal_command: commands.heal_command,
            node_names: commands.node_names,
        }
    }
}

impl From<ChaosError> for CliError {
    fn from(error: ChaosError) -> Self {
        match error {
            ChaosError::Client(error) => Self::Client(error),
            ChaosError::Rejected(reason) => Self::Rejected(reason),
            ChaosError::Cluster(error) => error.into(),
            ChaosError::Usage { option, reason } => Self::Usage { option, reason },
            other => Self::Failed(Box::new(other)),
        }
    }
}

pub fn run(args: &Args) -> Result<(), CliError> {
    let options = Options {
        target: target(args)?,
        scenario: args.scenario.into(),
        until: args.kills.map_or(Until::Elapsed(Duration::from_secs(args.seconds)), Until::Faults),
        pace: Pace { calm: Duration::from_millis(args.calm_ms), hold: Duration::from_millis(args.hold_ms) },
        seed: args.seed,
        workload: args.workload.into(),
        writers: args.writers,
        rate: args.rate,
        attempt: Duration::from_millis(args.attempt_ms),
    };
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(THREADS).enable_all().build();
    let outcome = runtime.map_err(CliError::Start)?.block_on(chaos(&options))?;
    let scenario = args.scenario.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default();
    report::print(&outcome, &scenario, args.output)?;
    Ok(outcome.judge()?)
}

async fn chaos(options: &Options) -> Result<Outcome, CliError> {
    let mut ending = Ending::listen()?;
    let live = Live::start();
    let outcome = counterfoil_chaos::run(options, ending.told(), Arc::new(live.clone())).await;
    live.finish();
    Ok(outcome?)
}

fn target(args: &Args) -> Result<TargetOptions, CliError> {
    if let Some(dir) = &args.dev {
        return Ok(TargetOptions::Dev(dir.clone()));
    }
    if let Some(project) = &args.compose {
        return Ok(TargetOptions::Compose(project.clone()));
    }
    let templates = Templates::from(args.commands.clone());
    if !args.endpoint.is_empty() {
        return Ok(TargetOptions::Commands(args.endpoint.clone(), Box::new(templates)));
    }
    if templates.is_given() {
        let reason = "requires --endpoint to identify the nodes".to_owned();
        return Err(CliError::Usage { option: "--kill-command", reason });
    }
    Ok(TargetOptions::Own(Box::new(OwnOptions {
        nodes: args.nodes,
        dir: args.dir.clone(),
        config: args.source.load()?,
        old_binary: args.old_binary.clone(),
    })))
}
