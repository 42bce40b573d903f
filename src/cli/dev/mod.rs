//! `counterfoil dev`: runs a cluster on this machine without any configuration.
//!
//! Each node is a separate process of this executable, so you can kill any node to watch a failover. A node that exits
//! is restarted after a short delay.

mod fix;
mod hints;

use std::io::Write as _;
use std::net::IpAddr;
use std::path::PathBuf;

use counterfoil_devcluster::{AdminFiles, ClusterError, Layout, Nodes, demo, wait_until_ready};
use counterfoil_node::config::ConsoleConfig;

use super::error::CliError;
use super::process::{ShutdownSignal, block_on};

#[derive(Debug, Clone, clap::Args)]
pub struct Args {
    /// Directory for the cluster's data; an existing cluster in it is restarted
    #[arg(long, value_name = "DIR", default_value = "counterfoil-dev")]
    dir: PathBuf,
    /// Number of nodes
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=9))]
    nodes: u16,
    /// Client port of the first node; further nodes use the next ports. A node's Raft, metrics and HTTP ports are its
    /// client port plus 100, 200 and 300
    #[arg(long, value_name = "PORT", default_value_t = 7401, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    port: u16,
    /// Serve clients and the console on this address, such as 0.0.0.0 in a container. Without --secure, anyone who can
    /// connect has full access [default: 127.0.0.1]
    #[arg(long, value_name = "ADDRESS")]
    listen: Option<IpAddr>,
    /// Do not load the demo data
    #[arg(long)]
    bare: bool,
    /// Run simulated traders in the demo markets, add a furniture plant, and take backups. On a loopback address, web
    /// console users may also trade for the demo accounts without signing in
    #[arg(long, conflicts_with = "bare")]
    traders: bool,
    /// Run a FIX gateway with sessions for the demo accounts, on the first client port plus 400
    #[arg(long, conflicts_with_all = ["bare", "secure"])]
    fix: bool,
    /// Generate certificates, and enable mutual TLS and access control
    #[arg(long)]
    secure: bool,
    /// Allow web pages from this origin, such as `http://localhost:8000`, to call the HTTP API; may be repeated
    #[arg(long = "cors-origin", value_name = "ORIGIN", value_parser = ConsoleConfig::parse_origin)]
    cors_origins: Vec<String>,
}

impl From<ClusterError> for CliError {
    fn from(error: ClusterError) -> Self {
        match error {
            ClusterError::Client(error) => Self::Client(error),
            ClusterError::Rejected(reason) => Self::Rejected(reason),
            ClusterError::Usage { option, reason } => Self::Usage { option, reason },
            ClusterError::Certs(error) => error.into(),
            other => Self::Failed(Box::new(other)),
        }
    }
}

pub fn run(args: Args) -> Result<(), CliError> {
    block_on(dev(args))
}

async fn dev(args: Args) -> Result<(), CliError> {
    let mut shutdown_signal = ShutdownSignal::listen()?;
    let mut settings = Vec::new();
    if !args.cors_origins.is_empty() {
        settings.push(format!("console.cors_origins={}", toml::Value::from(args.cors_origins.clone())));
    }
    if args.listen.is_some_and(|address| !address.is_loopback()) {
        settings.push("node.unprotected=true".to_owned());
    } else if args.traders {
        // A node accepts this key only with a loopback address.
        settings.push(format!("console.demo_accounts={:?}", demo::VISITOR_ACCOUNTS));
    }
    let mut layout = Layout {
        dir: args.dir.clone(),
        nodes: args.nodes,
        client_port: args.port,
        secure: args.secure,
        console: true,
        settings,
        listen: args.listen,
    };
    layout.prepare()?;
    if args.traders && !layout.has_backup_target()? {
        let target = args.dir.join("backups");
        std::fs::create_dir_all(&target).map_err(|source| CliError::File { path: target.clone(), source })?;
        layout.settings.push(format!("backup.target={}", target.display()));
    }
    let console = layout.console_url()?;
    let mut nodes = Nodes::start(layout.clone(), |message| drop(writeln!(std::io::stdout(), "{message}")))?;
    let result = tokio::select! {
        // Supervise the nodes from the start, so that a crash during startup is noticed.
        supervised = nodes.supervise() => supervised.map_err(CliError::from),
        ready = prepare_and_wait(&args, &layout, console.as_deref()) => ready,
        () = shutdown_signal.recv() => Ok(()),
    };
    nodes.stop().await;
    result
}

/// Waits until the cluster is ready, loads the demo data, prints how to connect and runs the demo traders. Returns only
/// on an error.
async fn prepare_and_wait(args: &Args, layout: &Layout, console: Option<&str>) -> Result<(), CliError> {
    let executable = std::env::current_exe().map_err(CliError::Start)?;
    let program = hints::program(&executable, &std::env::var_os("PATH").unwrap_or_default());
    let overridden =
        ["COUNTERFOIL_ENDPOINT", "COUNTERFOIL_PROFILE"].iter().any(|name| std::env::var_os(name).is_some());
    let ctl = hints::ctl(&program, layout, overridden);
    let (client, leader) = wait_until_ready(layout).await?;
    let demo = if args.bare { None } else { Some(demo::fill(&client).await?) };
    if args.traders {
        demo::open_plant(&client).await?;
    }
    let traders = if args.traders { Some(demo::Traders::open(client.clone()).await?) } else { None };
    let fix = if args.fix { Some(fix::start(layout, &client).await?) } else { None };
    let mut out = std::io::stdout().lock();
    writeln!(out, "data:  {}", args.dir.display())?;
    writeln!(out, "leader: node {leader}")?;
    if let Some(demo) = &demo {
        writeln!(out, "demo:  {}", demo.summary())?;
        if let Some(reason) = &demo.omission {
            writeln!(out, "note:  the demo's account names and transactions are incomplete: {reason}")?;
        }
    }
    if let Some(AdminFiles { ca, certificate, key }) = layout.admin_files() {
        writeln!(out, "export COUNTERFOIL_CA_FILE={}", hints::quote(&ca))?;
        writeln!(out, "export COUNTERFOIL_CERTIFICATE_FILE={}", hints::quote(&certificate))?;
        writeln!(out, "export COUNTERFOIL_KEY_FILE={}", hints::quote(&key))?;
    }
    for step in demo.map_or_else(|| vec!["cluster status".to_owned()], |demo| demo.first_steps().to_vec()) {
        writeln!(out, "try:   {ctl} {step}")?;
    }
    writeln!(out, "ready: {}", layout.endpoints().join(","))?;
    if let Some(url) = console {
        writeln!(out, "http:  {url}")?;
        if args.traders {
            writeln!(out, "trade: {url}/markets/1")?;
        }
    }
    if let Some(summary) = fix {
        writeln!(out, "fix:   {summary}")?;
    }
    out.flush()?;
    drop(out);
    if let Some(traders) = traders {
        traders.run().await;
    }
    std::future::pending().await
}
