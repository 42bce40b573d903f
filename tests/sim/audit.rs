//! The final audit: after all faults are healed, reads everything from every node and checks that the nodes agree.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use counterfoil_checker::{Moment, NodeState, Read, ReadKind, ReadLevel, read_trial_balance};
use counterfoil_client::{Client, ClientError, api};
use counterfoil_core::types::{LogIndex, Sequence};

use crate::archiving::Archiving;
use crate::host::Host;
use crate::operator::Membership;
use crate::workload::{MARKET, accounts, client};

/// The data read from the nodes at the end of a run.
#[derive(Debug, Default)]
pub struct Audit {
    /// Each node's state.
    pub nodes: Vec<NodeState>,
    /// Every record.
    pub records: Vec<api::Record>,
    /// Linearizable reads of every account, and of the trial balance, on every node.
    pub reads: Vec<Read>,
    /// Problems found by the audit.
    pub problems: Vec<String>,
    /// Whether the audit ran to completion.
    pub complete: bool,
}

/// The polling interval while waiting for the nodes to converge.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The number of rows per page of the trial balance.
const PAGE_ROWS: u32 = 10;

/// Waits until the members have converged, then reads all their data into `found`.
///
/// # Errors
/// Returns any client error other than a timeout, or the failure of a volume's verification.
pub async fn audit(
    membership: Arc<Membership>,
    archiving: Option<Arc<Archiving>>,
    hosts: Vec<Host>,
    found: Arc<Mutex<Option<Audit>>>,
) -> turmoil::Result {
    let clients = membership.members().iter().map(|id| client(&[*id])).collect::<Result<Vec<_>, _>>()?;
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        let audit = try_audit(&clients, &membership.members()).await;
        if let Some(archiving) = &archiving {
            archiving.check_new_volumes(&hosts).await?;
        }
        match audit {
            Ok(Some(audit)) => {
                *found.lock().unwrap_or_else(PoisonError::into_inner) = Some(audit);
                return Ok(());
            }
            Ok(None) | Err(ClientError::Deadline { .. }) => {}
            Err(error) => return Err(error.into()),
        }
    }
}

/// Reads all data. Returns `None` if the nodes are at different positions or advance during the read.
async fn try_audit(clients: &[Client], expected: &[u64]) -> Result<Option<Audit>, ClientError> {
    let before = states(clients).await?;
    let position = |state: &NodeState| (state.applied, state.sequence);
    if before.iter().any(|state| position(state) != position(&before[0])) {
        return Ok(None);
    }
    let mut audit = Audit::default();
    let end = before[0].sequence.0;
    let first = before[0].node;
    for (client, node) in clients.iter().zip(before.iter().map(|state| state.node)) {
        let records = records(client, end).await?;
        let (in_candles, in_records) =
            (traded_by_candles(client).await?, trades(&records).map(|trade| trade.quantity).sum::<u64>());
        if in_candles != in_records {
            audit
                .problems
                .push(format!("node {node}: its candles total {in_candles} shares, but its trades {in_records}"));
        }
        let (listed, expected_trades) = (listed_trades(client).await?, trades(&records).map(|it| it.trade_id));
        if !listed.iter().copied().eq(expected_trades) {
            audit.problems.push(format!("node {node}: its list of trades differs from its journal: {listed:?}"));
        }
        if audit.records.is_empty() {
            audit.records = records;
        } else if let Some((one, other)) = audit.records.iter().zip(&records).find(|(one, other)| one != other) {
            audit.problems.push(format!("the journals of node {first} and node {node} differ: {one:?}, {other:?}"));
        }
        let voters = voters(client).await?;
        if voters != expected {
            audit.problems.push(format!("node {node} reports the voters {voters:?}; expected {expected:?}"));
        }
        let consistency = Some(api::Consistency { level: Some(api::consistency::Level::Linearizable(true)) });
        let read =
            |saw| Read { level: ReadLevel::Linearizable, sent: Moment(u64::MAX), answered: Moment(u64::MAX), saw };
        audit.reads.push(read(ReadKind::TrialBalance(read_trial_balance(client, PAGE_ROWS, consistency).await?)));
        for account_id in accounts() {
            let saw = client.get_account(api::GetAccountRequest { account_id, consistency }).await?;
            audit.reads.push(read(ReadKind::Account(saw)));
        }
    }
    audit.nodes = states(clients).await?;
    if audit.nodes.iter().any(|state| position(state) != position(&before[0])) {
        // Commands are still being applied.
        return Ok(None);
    }
    audit.complete = true;
    Ok(Some(audit))
}

async fn states(clients: &[Client]) -> Result<Vec<NodeState>, ClientError> {
    let mut states = Vec::new();
    for client in clients {
        let status = client.get_status(api::GetStatusRequest::default()).await?;
        states.push(NodeState {
            node: status.node_id,
            applied: LogIndex(status.applied_index),
            sequence: Sequence(status.sequence),
            digest: status.state_digest,
        });
    }
    Ok(states)
}

/// Returns the voters according to one node. Every member must be a voter.
async fn voters(client: &Client) -> Result<Vec<u64>, ClientError> {
    let status = client.get_status(api::GetStatusRequest::default()).await?;
    let mut voters: Vec<u64> =
        status.members.iter().filter(|member| member.voter).map(|member| member.node_id).collect();
    voters.sort_unstable();
    Ok(voters)
}

/// Returns the total quantity of a node's candles, which it builds partly during log replay and partly from its
/// journal.
async fn traded_by_candles(client: &Client) -> Result<u64, ClientError> {
    let request = api::ListCandlesRequest { market_id: MARKET, interval_seconds: 3_600, ..Default::default() };
    Ok(client.list_candles(request).await?.candles.iter().map(|candle| candle.quantity).sum())
}

fn trades(records: &[api::Record]) -> impl Iterator<Item = &api::Trade> {
    records.iter().flat_map(|record| &record.events).filter_map(|event| match &event.body {
        Some(api::event::Body::Trade(trade)) if trade.market_id == MARKET => Some::<&api::Trade>(trade),
        _ => None,
    })
}

/// Returns the ids of the market's trades according to a node's index, including the trades that are in the archive.
async fn listed_trades(client: &Client) -> Result<Vec<u64>, ClientError> {
    let (mut ids, mut page) = (Vec::new(), api::Page::default());
    loop {
        let request = api::ListTradesRequest { market_id: MARKET, page: Some(page.clone()), ..Default::default() };
        let response = client.list_trades(request).await?;
        ids.extend(response.trades.iter().map(|trade| trade.trade_id));
        page.token = response.next_page_token;
        if page.token.is_empty() {
            return Ok(ids);
        }
    }
}

async fn records(client: &Client, end: u64) -> Result<Vec<api::Record>, ClientError> {
    let mut watch = client.watch(1, None);
    let mut records = Vec::new();
    let mut through = 0;
    while through < end {
        let response = watch.next().await?;
        through = response.through_sequence;
        records.extend(response.records);
    }
    Ok(records)
}
