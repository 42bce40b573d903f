//! The final checks after all faults are healed: waits for the nodes to converge, reads every account once more, and
//! compares each node's journal with the clients' history.

use std::time::{Duration, Instant};

use prost::Message as _;

use super::fixture;
use super::load::PENDING_LIFE;
use super::nodes::{Nodes, RECOVERY_TIMEOUT};
use super::recorder::Recorder;
use super::target::Member;
use crate::ChaosError;
use counterfoil_checker::{Checker, NodeState, ReadKind, ReadLevel, Report, RunFacts, raised_from, read_trial_balance};
use counterfoil_client::{Client, ClientOptions, api};

/// How long the cluster must produce no events to count as idle.
const SETTLE: Duration = PENDING_LIFE.saturating_add(Duration::from_millis(500));

/// The number of rows per page of the final trial balance.
const PAGE_ROWS: u32 = 10_000;

/// The results of the final checks.
#[derive(Debug)]
pub struct Closing {
    /// The history checker's report.
    pub report: Report,
    /// Whether every account was read successfully on every node.
    pub final_reads: bool,
    /// The nodes whose journal differs from the first node's.
    pub journals_differ: Vec<u64>,
}

/// Runs the final checks. The clients must have stopped. `level` is the cluster's feature level when they started.
pub async fn close(
    members: &[Member],
    connector: &crate::Connector,
    nodes: &Nodes,
    recorder: &Recorder,
    mut level: u32,
) -> Result<Closing, ChaosError> {
    let states = wait_until_idle(nodes).await?;
    let clients = members
        .iter()
        .map(|member| connector.client(&[&member.endpoint], ClientOptions::default()))
        .collect::<Result<Vec<_>, _>>()?;
    let final_reads = read_all(&clients, recorder).await;
    let end = states.iter().map(|state| state.sequence.0).max().unwrap_or_default();
    let mut hashes = Vec::new();
    for client in &clients[1..] {
        // While hashing the journal, also find the feature level at which it starts. Any node's journal will do,
        // because the test fails anyway if the journals differ.
        let first = |record: api::Record| level = raised_from(&record).map_or(level, |from| from.min(level));
        hashes.push(journal(client, end, first).await?);
    }
    let mut checker = Checker::new(recorder.take_history(), level);
    let hash = journal(&clients[0], end, |record| checker.record(record)).await?;
    let differ = members[1..].iter().zip(&hashes).filter(|(_, other)| **other != hash);
    let journals_differ = differ.map(|(member, _)| member.id).collect();
    Ok(Closing { report: checker.finish(&states), final_reads, journals_differ })
}

/// Waits until the nodes have the same state and it stops changing. Pending transfers and orders may still expire.
async fn wait_until_idle(nodes: &Nodes) -> Result<Vec<NodeState>, ChaosError> {
    let deadline = Instant::now() + RECOVERY_TIMEOUT;
    loop {
        let before = nodes.equal().await?;
        tokio::time::sleep(SETTLE).await;
        let after = nodes.equal().await?;
        let events = |states: &[NodeState]| states.iter().map(|state| state.sequence).collect::<Vec<_>>();
        if events(&before) == events(&after) {
            return Ok(after);
        }
        if Instant::now() > deadline {
            return Err(ChaosError::Check("the cluster keeps producing events; is another client active?".to_owned()));
        }
    }
}

/// Reads every account on every node, with both stale and linearizable consistency, and the trial balance.
/// Returns whether all reads succeeded.
async fn read_all(clients: &[Client], recorder: &Recorder) -> bool {
    use api::consistency::Level;
    let mut complete = true;
    for client in clients {
        let sent = recorder.now();
        match read_trial_balance(client, PAGE_ROWS, None).await {
            Ok(pages) => recorder.read(ReadLevel::Linearizable, sent, ReadKind::TrialBalance(pages)),
            Err(_) => complete = false,
        }
        for account_id in fixture::accounts() {
            for (level, wire) in
                [(ReadLevel::Stale, Level::Stale(true)), (ReadLevel::Linearizable, Level::Linearizable(true))]
            {
                let consistency = Some(api::Consistency { level: Some(wire) });
                let sent = recorder.now();
                match client.get_account(api::GetAccountRequest { account_id, consistency }).await {
                    Ok(saw) => recorder.read(level, sent, ReadKind::Account(saw)),
                    Err(_) => complete = false,
                }
            }
        }
    }
    complete
}

/// Passes every record of a node's journal up to sequence `end` to `each`. Returns a hash of the records.
async fn journal(client: &Client, end: u64, mut each: impl FnMut(api::Record)) -> Result<blake3::Hash, ChaosError> {
    let mut hasher = blake3::Hasher::new();
    let mut watch = client.watch(1, None);
    let mut through = 0;
    while through < end {
        let response = watch.next().await?;
        through = response.through_sequence;
        for record in response.records {
            hasher.update(&record.encode_length_delimited_to_vec());
            each(record);
        }
    }
    Ok(hasher.finalize())
}

/// Collects the observations of the run that are not part of the clients' history.
pub fn seen(closing: &Closing, faults: std::collections::BTreeMap<String, u64>, leader_changes: u64) -> RunFacts {
    RunFacts { faults, leader_changes, final_reads: closing.final_reads }
}
