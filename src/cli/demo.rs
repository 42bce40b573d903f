//! `counterfoil demo`: loads the demo data of `dev` into another cluster, and runs the demo traders there.

use counterfoil_client::{Client, api, id_to_bytes, random_id};
use counterfoil_devcluster::demo;

use super::args::Connection;
use super::error::CliError;
use super::process::{ShutdownSignal, block_on};
use super::terminal::{print, warn};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Then add a furniture plant, and run simulated traders in the demo markets, until interrupted
    #[arg(long)]
    traders: bool,
    #[command(flatten)]
    connection: Connection,
}

pub fn run(args: &Args) -> Result<(), CliError> {
    block_on(async {
        let mut shutdown_signal = ShutdownSignal::listen()?;
        tokio::select! {
            result = load_and_trade(args) => result,
            () = shutdown_signal.recv() => Ok(()),
        }
    })
}

async fn load_and_trade(args: &Args) -> Result<(), CliError> {
    let client = args.connection.client()?;
    demo::require_empty_or_demo(&client).await?;
    let loaded = demo::fill(&client).await?;
    if let Some(reason) = &loaded.omission {
        warn(&format!("warning: the demo's account names and transactions are incomplete: {reason}"));
    }
    schedule_daily_close(&client).await?;
    print(&format!("demo: {}", loaded.summary()))?;
    if args.traders {
        demo::open_plant(&client).await?;
        demo::Traders::open(client).await?.run().await;
    }
    Ok(())
}

/// Gives each demo market without a schedule a 24-hour session that ends at midnight UTC. A FIX order is a day order by
/// default, and a day order requires a scheduled close.
pub async fn schedule_daily_close(client: &Client) -> Result<(), CliError> {
    let hours = api::TradingCalendar {
        zone: "UTC".to_owned(),
        weekdays: (1..=7).collect(),
        periods: vec![api::TradingPeriod { open_minute: 0, close_minute: 24 * 60 }],
        ..Default::default()
    };
    for market_id in demo::MARKETS {
        let key = Some(api::get_market_request::Key::MarketId(market_id));
        let market = client.get_market(api::GetMarketRequest { key, consistency: None }).await?.market;
        if market.is_some_and(|market| market.schedule.is_empty() && !market.delisted) {
            let set = api::SetTradingHours { market_id, calendar: Some(hours.clone()), ..Default::default() };
            let body = Some(api::command::Body::SetTradingHours(Box::new(set)));
            client.execute(api::Command { id: id_to_bytes(random_id()), linked: false, body }).await?;
        }
    }
    Ok(())
}
