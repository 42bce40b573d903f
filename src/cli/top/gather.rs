//! Polls the cluster. Each node is queried directly, because only the node itself knows its status.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use futures::future::join_all;

use super::picture::{Market, Picture, StatusSample, StatusSamples};
use crate::cli::CliError;
use crate::cli::args::Connection;
use crate::cli::table::word;
use crate::client::names::{self, Names};
use crate::client::{Client, ClientOptions, api};
use crate::machine;

/// The request timeout. A slower node is shown as not responding.
const TIMEOUT: Duration = Duration::from_millis(900);

/// The maximum number of markets whose statistics are fetched.
const MARKETS_MAX: usize = 100;

/// Reads are stale, so that they also succeed while the cluster has no leader.
const STALE: Option<api::Consistency> = Some(api::Consistency { level: Some(api::consistency::Level::Stale(true)) });

/// Normalizes an endpoint for comparison.
fn plain(endpoint: &str) -> String {
    endpoint.trim().trim_start_matches("http://").trim_end_matches('/').to_owned()
}

/// Polls a cluster and keeps the previous responses for computing rates.
pub struct Poller {
    nodes: Nodes,
    market_poller: MarketPoller,
    before: StatusSamples,
}

impl Poller {
    pub fn new(connection: Connection, symbols: Vec<String>) -> Result<Self, CliError> {
        let given: Vec<String> = connection.endpoints()?.iter().map(|endpoint| plain(endpoint)).collect();
        let market_poller = MarketPoller::new(&connection, &given, symbols)?;
        let learned = BTreeSet::new();
        let nodes = Nodes { connection, given, learned, clients: BTreeMap::new(), began: Instant::now() };
        Ok(Self { nodes, market_poller, before: StatusSamples::new() })
    }

    /// Returns an error if a requested market does not exist.
    pub async fn check_symbols(&mut self) -> Result<(), CliError> {
        for symbol in &self.market_poller.symbols {
            self.market_poller.names.market(symbol).await?;
        }
        Ok(())
    }

    /// Polls the cluster once. A node that does not respond is marked in the result and is not an error.
    pub async fn poll(&mut self) -> Result<Picture, CliError> {
        let (now, alarm) = tokio::join!(self.nodes.query_all(), self.market_poller.poll());
        let now = now?;
        let mut picture = Picture::of(&now, &self.before, &alarm.unwrap_or_default());
        picture.time = machine::unix_ms() * 1_000_000;
        (picture.markets, picture.markets_more) = self.market_poller.markets.clone();
        self.market_poller.add_members(&self.nodes, &now)?;
        self.before = now;
        Ok(picture)
    }
}

/// Polls each node's status through a separate client.
struct Nodes {
    connection: Connection,
    /// The endpoints that the user specified, or the defaults for `dev`.
    given: Vec<String>,
    /// The advertised endpoints of members that did not respond at a given endpoint.
    learned: BTreeSet<String>,
    clients: BTreeMap<String, Client>,
    began: Instant,
}

/// Returns each member's advertised client endpoint.
fn members(samples: &StatusSamples) -> BTreeMap<u64, String> {
    let members = samples.values().flat_map(|sample| &sample.status.members);
    members.map(|member| (member.node_id, plain(&member.client_endpoint))).collect()
}

impl Nodes {
    async fn query_all(&mut self) -> Result<StatusSamples, CliError> {
        let endpoints: Vec<String> = self.given.iter().chain(&self.learned).cloned().collect();
        let mut now = self.query(&endpoints).await?;
        let members = members(&now);
        let silent = members.iter().filter(|(id, _)| !now.contains_key(id)).map(|(_, endpoint)| endpoint.clone());
        let new: Vec<String> = silent.filter(|endpoint| !endpoints.contains(endpoint)).collect();
        if !new.is_empty() {
            now.extend(self.query(&new).await?);
            self.learned.extend(new);
        }
        if !members.is_empty() {
            self.learned.retain(|endpoint| members.values().any(|member| member == endpoint));
        }
        Ok(now)
    }

    async fn query(&mut self, endpoints: &[String]) -> Result<StatusSamples, CliError> {
        for endpoint in endpoints {
            if !self.clients.contains_key(endpoint) {
                let options = ClientOptions { deadline: TIMEOUT, attempt: TIMEOUT };
                let client = self.connection.client_of(&[endpoint], options)?;
                self.clients.insert(endpoint.clone(), client);
            }
        }
        let query = async |endpoint: &String| {
            let sample = self.clients.get(endpoint)?.get_status(api::GetStatusRequest {}).await;
            let status = sample.ok()?;
            Some((status.node_id, StatusSample { at: self.began.elapsed(), status }))
        };
        Ok(join_all(endpoints.iter().map(query)).await.into_iter().flatten().collect())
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
}

impl MarketPoller {
    fn new(connection: &Connection, endpoints: &[String], symbols: Vec<String>) -> Result<Self, CliError> {
        let client = connection.client_of(endpoints, ClientOptions { deadline: TIMEOUT, attempt: TIMEOUT / 3 })?;
        let names = Names::new(client.clone());
        let endpoints = endpoints.iter().cloned().collect();
        Ok(Self { client, endpoints, names, symbols, markets: Default::default() })
    }

    /// Adds newly discovered members to the client, in case the node that the user specified fails.
    fn add_members(&mut self, nodes: &Nodes, now: &StatusSamples) -> Result<(), CliError> {
        let all: BTreeSet<String> = nodes.given.iter().cloned().chain(members(now).into_values()).collect();
        if !all.is_subset(&self.endpoints) {
            // Try the given endpoints first.
            let all: Vec<String> = nodes.given.iter().cloned().chain(all).collect();
            let (symbols, markets) = (std::mem::take(&mut self.symbols), std::mem::take(&mut self.markets));
            *self = Self { markets, ..Self::new(&nodes.connection, &all, symbols)? };
        }
        Ok(())
    }

    /// Refreshes the markets and returns the backup alarm. Returns `None` if the backup status cannot be read, for
    /// example without permission.
    async fn poll(&mut self) -> Option<String> {
        let client = self.client.clone();
        let (markets, status) =
            tokio::join!(self.poll_markets(), client.get_backup_status(api::GetBackupStatusRequest {}));
        if let Ok(markets) = markets {
            self.markets = markets;
        }
        status.ok().map(|status| status.alarm)
    }

    async fn poll_markets(&mut self) -> Result<(Vec<Market>, usize), CliError> {
        let mut markets = Vec::new();
        let mut more = 0;
        if self.symbols.is_empty() {
            let page = Some(api::Page { size: 1_000, token: String::new(), descending: false });
            let listed = self.client.list_markets(api::ListMarketsRequest { page, consistency: STALE }).await?.markets;
            more = listed.len().saturating_sub(MARKETS_MAX);
            for market in listed.into_iter().take(MARKETS_MAX) {
                markets.push(self.names.with_assets(market).await?);
            }
        } else {
            for symbol in &self.symbols {
                markets.push(self.names.market(symbol).await?);
            }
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
    let phase = word(statistics.phase().as_str_name(), "PHASE");
    Market {
        symbol: market.market.symbol.clone(),
        phase: if phase == "continuous" { String::new() } else { phase },
        bid: best(&statistics.best_bid),
        query: best(&statistics.best_ask),
        last: price(statistics.last_price),
        change: if before > 0.0 { format!("{:+.2}%", (last / before - 1.0) * 100.0) } else { String::new() },
        volume: if day.trades == 0 { String::new() } else { market.quantity(day.quantity) },
        trades: if day.trades == 0 { String::new() } else { day.trades.to_string() },
        high: price(day.high),
        low: price(day.low),
    }
}
