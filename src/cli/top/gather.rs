//! Polls the node statuses, markets and backup status that the dashboard shows.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;

use super::picture::{Market, Picture, StatusSamples};
use crate::cli::args::Connection;
use crate::cli::error::CliError;
use crate::cli::table::word;
use crate::client::api::right::Over;
use crate::client::health::{Finding, schedule_finding};
use crate::client::load::LoadHistory;
use crate::client::names::{self, Names};
use crate::client::polling::StatusPoller;
use crate::client::{Client, ClientOptions, api};
use crate::machine;

/// The minimum request timeout. A slower node is shown as not responding.
const TIMEOUT: Duration = Duration::from_millis(900);

/// Returns the timeout of a request that must also connect: one round trip each for TCP, TLS and the request.
fn first_timeout(connection: &Connection) -> Duration {
    TIMEOUT.max(connection.connect_timeout() * 3)
}

/// The maximum number of markets whose statistics are fetched.
const MARKETS_MAX: usize = 100;

/// The consistency of all reads. Stale reads succeed even while the cluster has no leader.
const STALE: Option<api::Consistency> = Some(api::Consistency { level: Some(api::consistency::Level::Stale(true)) });

/// Polls a cluster and keeps the previous responses for computing rates.
pub struct Poller {
    connection: Connection,
    nodes: StatusPoller,
    market_poller: MarketPoller,
    before: StatusSamples,
    history: LoadHistory,
    started: machine::Instant,
}

impl Poller {
    pub fn new(connection: Connection, symbols: Vec<String>, interval: Duration) -> Result<Self, CliError> {
        let nodes =
            StatusPoller::new(&connection.endpoints()?).with_repeat_timeout(TIMEOUT.max(connection.connect_timeout()));
        let market_poller = MarketPoller::new(&connection, nodes.given_endpoints(), symbols)?;
        let (history, started) = (LoadHistory::new(interval), machine::Instant::now());
        Ok(Self { connection, nodes, market_poller, before: StatusSamples::new(), history, started })
    }

    /// Returns an error if a requested market does not exist.
    pub async fn check_symbols(&mut self) -> Result<(), CliError> {
        for symbol in &self.market_poller.symbols {
            self.market_poller.names.market(symbol).await?;
        }
        Ok(())
    }

    /// Polls the cluster once. A node that does not respond is marked in the result and is not an error.
    /// A refusal is one, unless another node responds.
    pub async fn poll(&mut self) -> Result<Picture, CliError> {
        let (connection, deadline) = (&self.connection, first_timeout(&self.connection));
        let options = ClientOptions { deadline, attempt: deadline };
        let statuses = self.nodes.poll(move |endpoint| connection.client_of(&[endpoint], options));
        let (now, backup) = tokio::join!(statuses, self.market_poller.poll());
        let now = now?;
        if let Some(refusal) = self.nodes.refusal().filter(|_| now.is_empty()) {
            return Err(crate::client::ClientError::Refused(refusal.clone()).into());
        }
        let mut picture = Picture::of(&now, &self.before, backup.as_ref());
        self.history.observe(self.started.elapsed(), &now);
        picture.history = self.history.clone();
        picture.time = machine::unix_ms() * 1_000_000;
        (picture.markets, picture.markets_more) = self.market_poller.markets.clone();
        picture.health_findings.extend(self.market_poller.schedule_finding.clone());
        self.market_poller.add_members(connection, &self.nodes, &now)?;
        self.before = now;
        Ok(picture)
    }
}

/// Polls the data that any node can serve: markets and the backup status.
struct MarketPoller {
    client: Client,
    /// The endpoints that the client was created with.
    endpoints: BTreeSet<String>,
    names: Names,
    /// The markets to show. Empty means all.
    symbols: Vec<String>,
    /// The latest market rows, kept while no node responds, and the number of markets omitted.
    markets: (Vec<Market>, usize),
    /// The warning about schedules that run out soon, if any.
    schedule_finding: Option<Finding>,
}

impl MarketPoller {
    fn new(connection: &Connection, endpoints: &[String], symbols: Vec<String>) -> Result<Self, CliError> {
        let options = ClientOptions { deadline: first_timeout(connection), attempt: TIMEOUT / 3 };
        let client = connection.client_of(endpoints, options)?;
        let names = Names::new(client.clone());
        let endpoints = endpoints.iter().cloned().collect();
        Ok(Self { client, endpoints, names, symbols, markets: Default::default(), schedule_finding: None })
    }

    /// Adds newly discovered members to the client, so that polling continues if the node that the user specified
    /// fails.
    fn add_members(
        &mut self,
        connection: &Connection,
        nodes: &StatusPoller,
        now: &StatusSamples,
    ) -> Result<(), CliError> {
        let all = nodes.all_endpoints(now);
        if !all.is_subset(&self.endpoints) {
            // Try the given endpoints first.
            let all: Vec<String> = nodes.given_endpoints().iter().cloned().chain(all).collect();
            let (symbols, markets) = (std::mem::take(&mut self.symbols), std::mem::take(&mut self.markets));
            *self = Self { markets, ..Self::new(connection, &all, symbols)? };
        }
        Ok(())
    }

    /// Refreshes the markets and returns the backup status. Returns `None` if that cannot be read, for example
    /// without permission.
    async fn poll(&mut self) -> Option<api::GetBackupStatusResponse> {
        let client = self.client.clone();
        // Request only what is permitted, because each denial is recorded in the audit trail. Roles can change, so
        // they are not cached.
        let caller = Names::new(client.clone()).caller().await.ok()?.clone();
        let status = async {
            if !caller.reads(Over::Everything(true)) {
                return None;
            }
            client.get_backup_status(api::GetBackupStatusRequest {}).await.ok()
        };
        let (markets, status) = tokio::join!(self.poll_markets(&caller), status);
        if let Ok(markets) = markets {
            self.markets = markets;
        }
        status
    }

    async fn poll_markets(&mut self, caller: &api::GetCallerResponse) -> Result<(Vec<Market>, usize), CliError> {
        let mut markets = Vec::new();
        let mut more = 0;
        let now = machine::unix_ms() * 1_000_000;
        if self.symbols.is_empty() {
            let page = Some(api::Page { size: 1_000, token: String::new(), descending: false });
            let mut listed =
                self.client.list_markets(api::ListMarketsRequest { page, consistency: STALE }).await?.markets;
            listed.retain(|market| caller.reads(Over::MarketId(market.market_id)));
            self.schedule_finding = schedule_finding(&listed, now);
            more = listed.len().saturating_sub(MARKETS_MAX);
            for market in listed.into_iter().take(MARKETS_MAX) {
                markets.push(self.names.with_assets(market).await?);
            }
        } else {
            for symbol in &self.symbols {
                markets.push(self.names.market(symbol).await?);
            }
            let selected: Vec<_> = markets.iter().map(|it| it.market.clone()).collect();
            self.schedule_finding = schedule_finding(&selected, now);
        }
        let query = async |market: &names::Market| {
            let request = api::GetStatisticsRequest { market_id: market.market.market_id, consistency: STALE };
            let sample = self.client.get_statistics(request).await?;
            Ok::<_, CliError>(line(market, &sample.statistics.unwrap_or_default()))
        };
        let lines = join_all(markets.iter().map(query)).await.into_iter().collect::<Result<Vec<_>, _>>()?;
        Ok((lines, more))
    }
}

fn line(market: &names::Market, statistics: &api::MarketStatistics) -> Market {
    let price = |price: u64| if price == 0 { String::new() } else { market.price(price) };
    let best = |level: &Option<api::BookLevel>| level.as_ref().map_or_else(String::new, |it| market.price(it.price));
    let day = statistics.day.unwrap_or_default();
    let (last, before) = (statistics.last_price as f64, statistics.previous_close as f64);
    let phase = market.status().map_or_else(|| word(statistics.phase().as_str_name(), "PHASE"), str::to_owned);
    Market {
        symbol: market.market.symbol.clone(),
        phase: if phase == "continuous" { String::new() } else { phase },
        bid: best(&statistics.best_bid),
        ask: best(&statistics.best_ask),
        last: price(statistics.last_price),
        change: if before > 0.0 { format!("{:+.2}%", (last / before - 1.0) * 100.0) } else { String::new() },
        volume: if day.trades == 0 { String::new() } else { market.quantity(day.quantity) },
        trades: if day.trades == 0 { String::new() } else { day.trades.to_string() },
        high: price(day.high),
        low: price(day.low),
    }
}
