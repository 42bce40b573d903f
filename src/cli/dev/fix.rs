//! The FIX gateway of `counterfoil dev --fix`, with sessions for the demo accounts.

use std::net::SocketAddr;

use counterfoil_client::Client;
use counterfoil_devcluster::{Layout, demo};
use counterfoil_fix::Gateway;
use counterfoil_fix::config::{ClusterConfig, Config, SessionConfig, SessionKind};
use prometheus_client::registry::Registry;

use crate::cli::demo::schedule_daily_close;
use crate::cli::error::CliError;
use crate::config::TelemetryConfig;
use crate::telemetry;

/// The distance from the first node's client port to the gateway's port.
const PORT_OFFSET: u16 = 400;

/// Starts the gateway, which runs until the process exits. Returns a description of how to log on.
pub async fn start(layout: &Layout, client: &Client) -> Result<String, CliError> {
    crate::cli::service::keep_new_files_private();
    telemetry::start(&TelemetryConfig::default()).map_err(CliError::failed)?;
    schedule_daily_close(client).await?;
    let config = config(layout, layout.cluster_id()?);
    let summary = summary(&config);
    tokio::spawn(Gateway::bind(config, &mut Registry::default())?.run(std::future::pending()));
    Ok(summary)
}

fn config(layout: &Layout, cluster_id: u128) -> Config {
    let [ann, bob] = demo::VISITOR_ACCOUNTS;
    let session = |comp_id: &str, kind, accounts| SessionConfig {
        comp_id: comp_id.to_owned(),
        kind,
        accounts,
        ..Default::default()
    };
    Config {
        listen: SocketAddr::from(([127, 0, 0, 1], layout.client_port + PORT_OFFSET)),
        store_dir: layout.dir.join("fix"),
        cluster: ClusterConfig { endpoints: layout.endpoints(), ca_file: None, id: Some(format!("{cluster_id:032x}")) },
        sessions: vec![
            session("ANN", SessionKind::Trading, vec![ann]),
            session("BOB", SessionKind::Trading, vec![bob]),
            session("DROPCOPY", SessionKind::DropCopy, vec![ann, bob]),
            session("MARKETDATA", SessionKind::MarketData, Vec::new()),
        ],
        ..Config::default()
    }
}

fn summary(config: &Config) -> String {
    let senders: Vec<_> = config.sessions.iter().map(|session| session.comp_id.as_str()).collect();
    format!("{} (TargetCompID {}; SenderCompID {})", config.listen, config.comp_id, senders.join(", "))
}
