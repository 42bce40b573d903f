//! Helpers for tests that archive a real cluster's history.

use std::path::Path;
use std::time::Duration;

use counterfoil::proto::v1::command::Body;
use counterfoil::proto::v1::command_service_client::CommandServiceClient;
use counterfoil::proto::v1::{Leg, MetadataEntry, SubmitRequest, Transaction};
use tokio::time::{Instant, sleep};
use tonic::transport::Channel;

use super::cluster::TIMEOUT;
use super::traffic::command;

/// The settings with which every full segment is archived and deleted at once.
pub const EAGER: &str = "keep_mib = 0\nvolume_mib = 0\n";

/// Fills a journal segment with as few commands as possible: large transactions of amount zero, made from `leg`.
pub async fn fill_segment(node: &Channel, leg: Leg) {
    const BATCH: u128 = 250;
    /// The pinned archives have used the lower ids.
    const FIRST_ID: u128 = 1 << 96;
    let entry = |key: usize| MetadataEntry { key: format!("k{key}"), value: "v".repeat(250) };
    let transaction = Transaction {
        legs: vec![leg],
        memo: "m".repeat(1_000),
        metadata: (0..14).map(entry).collect(),
        ..Transaction::default()
    };
    let mut client = CommandServiceClient::new(node.clone());
    // Each record has more than 4,500 bytes, and a segment holds about 68 million bytes.
    for batch in 1..=64 {
        let first = FIRST_ID + batch * BATCH;
        let commands = (first..first + BATCH).map(|id| command(id, Body::Transaction(transaction.clone())));
        let (request, deadline) = (SubmitRequest { commands: commands.collect() }, Instant::now() + TIMEOUT);
        let results = loop {
            match client.submit(request.clone()).await {
                Ok(response) => break response.into_inner().results,
                Err(status) => assert!(Instant::now() < deadline, "{status}"),
            }
            sleep(Duration::from_millis(50)).await;
        };
        assert_eq!(results.iter().find(|result| result.rejection != 0), None);
    }
}

/// Returns whether a node still has its first journal segment.
pub fn has_first_segment(data_dir: &Path) -> bool {
    data_dir.join("journal/00000000.journal").exists()
}

/// Waits until a node has deleted its first journal segment.
pub async fn wait_until_pruned(data_dir: &Path) {
    let deadline = Instant::now() + 3 * TIMEOUT;
    while has_first_segment(data_dir) {
        assert!(Instant::now() < deadline, "{} was not pruned", data_dir.display());
        sleep(Duration::from_millis(100)).await;
    }
}
