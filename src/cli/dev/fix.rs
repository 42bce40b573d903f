//! The FIX gateway of `counterfoil dev --fix`, with sessions for the demo accounts.

use std::net::SocketAddr;

use counterfoil_client::{Client, api, calendar, id_to_bytes, random_id};
use counterfoil_devcluster::{Layout, demo};
use counterfoil_fix::Gateway;
use counterfoil_fix::config::{ClusterConfig, Config, SessionConfig, SessionKind};
use prometheus_client::registry::Registry;

use crate::cli::error::CliError;
use crate::cli::fix::start_logging;

/// The distance from the first node's client port to the gateway's port.
const PORT_OFFSET: u16 = 400;

/// Starts the gateway, which runs until the process exits. Returns a description of how to log on.
pub async fn start(layout: &Layout, client: &Client) -> Result<String, CliError> {
    start_logging(false)?;
    schedule_daily_close(client).await?;
    let config = config(layout);
    let summary = summary(&config);
    tokio::spawn(Gateway::bind(config, &mut Registry::default())?.run(std::future::pending()));
    Ok(summary)
}

/// Gives each demo market without a schedule a 24-hour session that ends at midnight UTC. A FIX order is a day order by
/// default, and a day order requires a scheduled close.
async fn schedule_daily_close(client: &Client) -> Result<(), CliError> {
    let hours = api::TradingCalendar {
        zone: "UTC".to_owned(),
        weekdays: (1..=7).collect(),
        periods: vec![api::TradingPeriod { open_minute: 0, close_minute: 24 * 60 }],
        ..Default::default()
    };
    let mut changes = Vec::new();
    if client.get_status(api::GetStatusRequest::default()).await?.feature_level
        < crate::core::rules::RUNNING_CALENDARS_SINCE
    {
        changes = calendar::changes(&hours, jiff::Timestamp::now(), None)
            .map_err(|error| CliError::Failed(Box::new(error)))?;
    }
    for market_id in demo::MARKETS {
        let key = Some(api::get_market_request::Key::MarketId(market_id));
        let market = client.get_market(api::GetMarketRequest { key, consistency: None }).await?.market;
        if market.is_some_and(|market| market.schedule.is_empty() && !market.delisted) {
            let set = api::SetTradingHours { market_id, changes: changes.clone(), calendar: Some(hours.clone()) };
            let body = Some(api::command::Body::SetTradingHours(Box::new(set)));
            client.execute(api::Command { id: id_to_bytes(random_id()), linked: false, body }).await?;
        }
    }
    Ok(())
}

fn config(layout: &Layout) -> Config {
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
        cluster: ClusterConfig { endpoints: layout.endpoints(), ca_file: None },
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
