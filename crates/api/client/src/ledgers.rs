//! Refuses to write while the endpoints serve different ledgers, because the order of the endpoints would decide which
//! ledger gets a command.
//!
//! Before its first write, a client sends a health check to every endpoint; each response has the node's ledger id. If the
//! ids agree, the client pins that id, so a node that did not respond refuses its requests unless it has the same ledger.

use std::collections::HashMap;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tokio::time::Instant;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::Channel;
use tonic::{Code, Status};
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_client::HealthClient;
use tonic_types::{ErrorDetails, StatusExt as _};

use crate::connect::{ClientOptions, Nodes};
use crate::error::Refusal;
use crate::failover::overdue_after;
use crate::metadata::{LEDGER_METADATA, RequestMetadata};

/// The wait for a distant endpoint after the first response, until a majority has responded.
const MAJORITY_WAIT: Duration = Duration::from_secs(1);

/// A node's ledger id.
struct NodeLedger {
    endpoint: String,
    id: MetadataValue<Ascii>,
}

/// Checks that the endpoints serve one ledger. Once they have agreed, the call sends no request. The check leaves half of
/// the deadline for the write.
pub(crate) async fn check_ledgers(
    nodes: &Nodes,
    metadata: &RequestMetadata,
    timeouts: ClientOptions,
) -> Result<(), Status> {
    if metadata.is_ledger_settled() {
        return Ok(());
    }
    let timeout = timeouts.attempt.min(timeouts.deadline / 2);
    // The future is boxed so that it does not enlarge that of every call.
    Box::pin(compare(nodes.given(), metadata, timeout)).await
}

async fn compare(nodes: Vec<(String, Channel)>, metadata: &RequestMetadata, timeout: Duration) -> Result<(), Status> {
    if nodes.len() < 2 {
        metadata.settle_ledger(None);
        return Ok(());
    }
    // Without any response, the write itself reports the cause, and its retry compares again.
    let Some(ledgers) = survey(nodes, metadata, timeout).await else { return Ok(()) };
    if let Some(first) = ledgers.first()
        && let Some(other) = ledgers.iter().find(|other| other.id != first.id)
    {
        return Err(mixed_ledgers(first, other));
    }
    metadata.settle_ledger(ledgers.into_iter().next().map(|ledger| ledger.id));
    Ok(())
}

/// Returns the ledgers of the nodes that respond about as fast as a majority, or `None` if none responds.
async fn survey(
    nodes: Vec<(String, Channel)>,
    metadata: &RequestMetadata,
    timeout: Duration,
) -> Option<Vec<NodeLedger>> {
    let started = Instant::now();
    let mut limit = timeout;
    let mut missing_for_majority = nodes.len() / 2 + 1;
    let mut probes: FuturesUnordered<_> =
        nodes.into_iter().map(|(endpoint, channel)| probe(endpoint, channel, metadata)).collect();
    let mut ledgers: Option<Vec<NodeLedger>> = None;
    while let Ok(Some(response)) = tokio::time::timeout(limit.saturating_sub(started.elapsed()), probes.next()).await {
        let Ok(ledger) = response else { continue };
        let latency = started.elapsed();
        missing_for_majority = missing_for_majority.saturating_sub(1);
        let least = if missing_for_majority > 0 { MAJORITY_WAIT } else { Duration::ZERO };
        limit = limit.min(latency + overdue_after(latency).max(least));
        ledgers.get_or_insert_default().extend(ledger);
    }
    ledgers
}

/// Returns a node's ledger, which is `None` while it is empty. Fails if the node is down, or not in the pinned cluster.
async fn probe(endpoint: String, channel: Channel, metadata: &RequestMetadata) -> Result<Option<NodeLedger>, Status> {
    let id = match HealthClient::new(channel).check(metadata.attach_cluster(HealthCheckRequest::default())).await {
        Ok(response) => response.metadata().get(LEDGER_METADATA).cloned(),
        Err(status) if Refusal::from(status.clone()).is_retryable() => return Err(status),
        Err(status) => status.metadata().get(LEDGER_METADATA).cloned(),
    };
    Ok(id.map(|id| NodeLedger { endpoint, id }))
}

fn mixed_ledgers(one: &NodeLedger, other: &NodeLedger) -> Status {
    let describe = |node: &NodeLedger| {
        format!("{} serves ledger {}", node.endpoint, String::from_utf8_lossy(node.id.as_encoded_bytes()))
    };
    let message = format!(
        "the command was not sent, because the endpoints serve different ledgers: {}, but {}. Remove the wrong endpoint, \
         or pin the right ledger id (`--ledger-id`)",
        describe(one),
        describe(other)
    );
    let details = ErrorDetails::with_error_info("MIXED_LEDGERS", "", HashMap::new());
    Status::with_error_details(Code::FailedPrecondition, message, details)
}
