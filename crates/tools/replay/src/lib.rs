//! Replays a recorded trading day into a market through a pipelined session, and checks the result.
//!
//! [`lobster`] reads the file, [`plan`] decides which commands reproduce it, and [`stage`] turns the plan into API
//! commands. [`run()`] sends them. [`check`] and [`book`] compare the cluster's records with the recording. [`random`]
//! adds other order types, and [`audit`] checks the ledger's invariants in such a run. [`profit`] checks each
//! trader's profit and loss.

pub mod audit;
pub mod book;
pub mod check;
mod foresight;
pub mod lobster;
pub mod plan;
pub mod profit;
pub mod random;
mod run;
mod shadow;
pub mod stage;

use std::collections::BTreeMap;
use std::time::Instant;

use counterfoil_client::{Client, ClientError, api};
use serde::Serialize;

use audit::{Audit, Findings};
use check::{Checker, Counts};
use lobster::Day;
use profit::Profit;
use stage::Stage;

/// The maximum number of orders per side in the final order book query.
const BOOK_ORDERS_MAX: u32 = 10_000;

/// The options of a replay.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// Whether to compare the result with the recording or, with `random_orders`, to audit the ledger's invariants.
    pub check: bool,
    /// The seed for additional random orders; `None` adds no orders.
    pub random_orders: Option<u32>,
    /// The symbol of the market to create; `None` derives it from the ticker.
    pub market: Option<String>,
    /// The speed as a multiple of real time; `None` replays as fast as the cluster accepts commands.
    pub speed: Option<u32>,
}

/// An error from a replay.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    /// A request failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The ledger rejected a setup command.
    #[error("rejected: {0}")]
    Rejected(String),
    /// The cluster's responses or state are not as expected.
    #[error("{0}")]
    Check(String),
}

/// The result of a replay. The field names are the keys of the JSON output.
#[derive(Debug, Serialize)]
pub struct Report {
    /// The ticker of the recorded stock.
    pub ticker: String,
    /// The symbol of the market.
    pub market: String,
    /// Whether [`Options::check`] was set.
    pub checked: bool,
    /// The counts of commands and comparisons.
    #[serde(flatten)]
    pub counts: Counts,
    /// The duration of the replay.
    pub seconds: f64,
    /// The average throughput.
    pub commands_per_second: f64,
    /// Whether the queried order book equals the one rebuilt from the records; `None` if unchecked.
    pub book_equal: Option<bool>,
    /// The number of orders that are open at the end; `None` if unchecked.
    pub open_orders: Option<usize>,
    /// Whether every asset sums to zero over all accounts.
    pub assets_sum_to_zero: bool,
    /// The audit of a checked replay with random orders.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub audit: Option<Findings>,
    /// The profit and loss of each trader; `None` if unchecked, or if the cluster does not support positions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profits: Option<Vec<Profit>>,
}

impl Report {
    /// Checks for differences that gaps in the recording cannot explain. Book sides and makers that differ from the
    /// recording are only counted, and do not fail this check.
    ///
    /// # Errors
    /// Returns [`ReplayError::Check`] if there is such a difference, which is a failure of the cluster.
    pub fn check(&self) -> Result<(), ReplayError> {
        if !self.assets_sum_to_zero {
            return Err(ReplayError::Check("the balances of an asset do not sum to zero".to_owned()));
        }
        if let Some(broken) = self.audit.as_ref().and_then(|audit| audit.broken.clone()) {
            return Err(ReplayError::Check(broken));
        }
        if self.book_equal == Some(false) && self.counts.foreign_records == 0 {
            return Err(ReplayError::Check(
                "the queried order book differs from the one rebuilt from the records".to_owned(),
            ));
        }
        // Check the P&L only if no other client used the market, because their trades can move the price between the
        // queries.
        let differing = self.profits.iter().flatten().find(|profit| !profit.matches_balances());
        if let Some(Profit { account_id, net, balance_change }) = differing.filter(|_| self.counts.foreign_records == 0)
        {
            return Err(ReplayError::Check(format!(
                "account {account_id} has a net P&L of {net}, but the value of its balances changed by {balance_change}"
            )));
        }
        Ok(())
    }
}

/// Replays `day`. Calls `progress` with the number of events replayed so far.
///
/// # Errors
/// Returns an error if the market cannot be created, a request fails, or results are missing or out of order.
pub async fn run(client: &Client, day: &Day, options: &Options, progress: &dyn Fn(u64)) -> Result<Report, ReplayError> {
    let stage = match options.random_orders {
        Some(seed) => Stage::with_random(day, options.market.as_deref(), seed),
        None => Stage::new(day, options.market.as_deref()),
    };
    let created = stage.set(client).await?;
    let started = Instant::now();
    let mut checker = run::play(client, day, &stage, created, options, progress).await?;
    let seconds = started.elapsed().as_secs_f64();
    let audit = match checker.audit.take() {
        Some(audit) if options.check => Some(findings(client, audit).await?),
        _ => None,
    };
    let book_equal = if options.check { Some(book_equal(client, &stage, &checker).await?) } else { None };
    Ok(Report {
        ticker: day.ticker.clone(),
        market: stage.symbol.clone(),
        checked: options.check,
        open_orders: options.check.then(|| checker.book.order_count()),
        book_equal,
        assets_sum_to_zero: assets_sum_to_zero(client).await?,
        commands_per_second: checker.counts.commands as f64 / seconds.max(f64::EPSILON),
        seconds,
        counts: checker.counts,
        audit,
        profits: if options.check { Some(profit::of_traders(client, &stage).await?) } else { None },
    })
}

/// Completes an audit by comparing its balances with those that the cluster returns.
async fn findings(client: &Client, mut audit: Audit) -> Result<Findings, ReplayError> {
    for account_id in audit.account_ids() {
        let balances = client.list_balances(api::ListBalancesRequest { account_id, ..Default::default() }).await?;
        balances.balances.iter().for_each(|balance| audit.compare(balance));
    }
    Ok(audit.findings)
}

/// Returns whether the queried order book equals the one rebuilt from the cluster's records.
async fn book_equal(client: &Client, stage: &Stage, checker: &Checker<'_>) -> Result<bool, ReplayError> {
    let request = api::GetOrderBookRequest { market_id: stage.market_id(), limit: BOOK_ORDERS_MAX, consistency: None };
    let mut response = client.get_order_book(request).await?;
    response.bids.append(&mut response.asks);
    Ok(checker.book.holds(&response.bids))
}

/// Returns whether every asset sums to zero over all accounts. The cluster must be idle.
async fn assets_sum_to_zero(client: &Client) -> Result<bool, ReplayError> {
    let mut sums = BTreeMap::<u32, i128>::new();
    let mut pages = client.pages(api::ListAccountsRequest::default());
    while let Some(page) = pages.next().await? {
        for account in page.accounts {
            let request = api::ListBalancesRequest { account_id: account.account_id, ..Default::default() };
            for balance in client.list_balances(request).await?.balances {
                *sums.entry(balance.asset_id).or_default() += i128::from(balance.posted);
            }
        }
    }
    Ok(sums.values().all(|&sum| sum == 0))
}
