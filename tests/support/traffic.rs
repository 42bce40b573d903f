//! Client traffic for tests of a running cluster. Commands are retried until they get a result.

use std::fs::OpenOptions;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use counterfoil::proto::v1::command::Body;
use counterfoil::proto::v1::command_service_client::CommandServiceClient;
use counterfoil::proto::v1::event_service_client::EventServiceClient;
use counterfoil::proto::v1::query_service_client::QueryServiceClient;
use counterfoil::proto::v1::{
    AssetKind, Command, CommandResult, CommandScope, Consistency, CreateAccount, CreateAsset, ExecuteRequest,
    GetCommandResultRequest, ListBalancesRequest, Record, SubmitRequest, Transfer, WatchRequest, consistency,
};
use tonic::Code;
use tonic::transport::Channel;

use super::cluster::{Cluster, TIMEOUT, channel};

/// Reads a node's local state without waiting. Use it after the nodes are known to have converged.
pub const STALE: Consistency = Consistency { level: Some(consistency::Level::Stale(true)) };

pub const ISSUER: u64 = 1;
pub const HOLDER: u64 = 2;
pub const ASSET: u32 = 1;

/// Settings with limits so low that snapshots, log purges and snapshot transfers occur within a test.
pub const SMALL: &str =
    "[raft]\nsnapshot_entries = 300\nkept_entries = 50\n[store]\nlog_segment_mib = 1\nstate_sync_ms = 50\n";

/// Starts a cluster that is ready for [`Writers`]. Returns it with a channel to each node.
pub async fn cluster_of(count: u64, settings: &str) -> (Cluster, Vec<Channel>) {
    let cluster = Cluster::start(count, settings).await;
    let channels: Vec<Channel> = cluster.endpoints().iter().map(|endpoint| channel(endpoint)).collect();
    set_up(&channels).await;
    (cluster, channels)
}

/// Asserts that the holder's balance is exactly one unit per acknowledged transfer.
pub async fn assert_balance(cluster: &Cluster, node: &Channel, acknowledged: usize) {
    let request =
        ListBalancesRequest { account_id: HOLDER, consistency: Some(STALE), ..ListBalancesRequest::default() };
    let response = QueryServiceClient::new(node.clone()).list_balances(request).await.expect("balances").into_inner();
    assert_eq!(response.balances[0].posted, acknowledged as i64, "{}", cluster.logs());
}

pub fn id(number: u128) -> bytes::Bytes {
    bytes::Bytes::copy_from_slice(&number.to_be_bytes())
}

pub fn command(number: u128, body: Body) -> Command {
    Command { id: id(number), linked: false, body: Some(body) }
}

/// Returns a transfer of one unit from the issuer to the holder.
pub fn transfer(number: u128) -> Command {
    command(
        number,
        Body::Transfer(Transfer {
            debit_account_id: ISSUER,
            credit_account_id: HOLDER,
            asset_id: ASSET,
            amount: 1,
            ..Transfer::default()
        }),
    )
}

/// Sends a command to each node in turn until one returns a result.
pub async fn execute(channels: &[Channel], command: Command) -> CommandResult {
    let deadline = Instant::now() + TIMEOUT;
    for attempt in 0.. {
        let mut client = CommandServiceClient::new(channels[attempt % channels.len()].clone());
        let mut request = tonic::Request::new(ExecuteRequest { command: Some(command.clone()) });
        request.set_timeout(Duration::from_secs(2));
        match client.execute(request).await {
            Ok(response) => return response.into_inner().result.expect("a result"),
            Err(status) if is_retryable(status.code()) => {}
            // Only transport errors have a source. tonic reports the GOAWAY of a stopping node as `Internal`.
            Err(status) if std::error::Error::source(&status).is_some() => {}
            Err(status) => panic!("request failed: {status}"),
        }
        assert!(Instant::now() < deadline, "no node returned a result");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    unreachable!("the loop does not terminate")
}

/// Executes so many transfers that the first journal blocks are evicted from the node's memory.
pub async fn fill_journal(node: &Channel) {
    let mut client = CommandServiceClient::new(node.clone());
    for request in 1..=20 {
        let commands = (0..8_190).map(|number| transfer(request << 32 | number)).collect();
        client.submit(SubmitRequest { commands }).await.expect("the request succeeds");
    }
}

/// Flips a bit in the first journal block of a data directory, after the segment and block headers. The node may be
/// running.
pub fn corrupt_first_block(dir: &Path) {
    let segment = dir.join("journal/00000000.journal");
    let segment = OpenOptions::new().read(true).write(true).open(segment).expect("a segment");
    let mut byte = [0];
    segment.read_exact_at(&mut byte, 400).expect("a block");
    segment.write_all_at(&[byte[0] ^ 8], 400).expect("a block");
}

fn is_retryable(code: Code) -> bool {
    // The transport reports a broken connection as `Unknown`.
    matches!(
        code,
        Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled | Code::ResourceExhausted | Code::Unknown
    )
}

/// Creates an asset, an issuer account and a holder account.
pub async fn set_up(channels: &[Channel]) {
    let asset = CreateAsset { asset_id: ASSET, code: "USD".to_owned(), scale: 2, kind: AssetKind::Currency.into() };
    let account = |account_id, issuer| CreateAccount { account_id, issuer, ..CreateAccount::default() };
    let bodies = [
        Body::CreateAsset(asset),
        Body::CreateAccount(account(ISSUER, true)),
        Body::CreateAccount(account(HOLDER, false)),
    ];
    for (number, body) in (1..).zip(bodies) {
        let result = execute(channels, command(number, body)).await;
        assert_eq!(result.rejection, 0, "{result:?}");
    }
}

/// Concurrent writers that each send one transfer at a time until they are stopped.
pub struct Writers {
    stop: Arc<AtomicBool>,
    acknowledged: Arc<AtomicU64>,
    acked: Arc<Mutex<Vec<(u128, CommandResult)>>>,
    tasks: Vec<tokio::task::JoinHandle<()>>,
}

impl Writers {
    /// Starts `count` writers whose ids begin at `first << 64`.
    pub fn start(endpoints: &[String], count: u64, first: u64) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let acknowledged = Arc::new(AtomicU64::new(0));
        let acked = Arc::new(Mutex::new(Vec::new()));
        let tasks = (0..count).map(|writer| {
            let channels: Vec<Channel> = endpoints.iter().map(|endpoint| channel(endpoint)).collect();
            let (stop, acknowledged, acked) = (stop.clone(), acknowledged.clone(), acked.clone());
            tokio::spawn(async move {
                for number in 0.. {
                    let id = u128::from(first + writer) << 64 | number;
                    let result = execute(&channels, transfer(id)).await;
                    assert_eq!(result.rejection, 0, "{result:?}");
                    acknowledged.fetch_add(1, Ordering::Relaxed);
                    acked.lock().expect("the lock is not poisoned").push((id, result));
                    if stop.load(Ordering::Relaxed) {
                        break;
                    }
                }
            })
        });
        let tasks = tasks.collect();
        Self { stop, acknowledged, acked, tasks }
    }

    pub fn acknowledged(&self) -> u64 {
        self.acknowledged.load(Ordering::Relaxed)
    }

    /// Waits until this many more commands are acknowledged.
    pub async fn more(&self, count: u64) {
        let (goal, deadline) = (self.acknowledged() + count, Instant::now() + TIMEOUT);
        while self.acknowledged() < goal {
            assert!(Instant::now() < deadline, "{} of {goal} acknowledged", self.acknowledged());
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }

    /// Lets every writer finish its current command, and returns all results.
    pub async fn stop(self) -> Vec<(u128, CommandResult)> {
        self.stop.store(true, Ordering::Relaxed);
        for task in self.tasks {
            task.await.expect("the writer does not panic");
        }
        std::mem::take(&mut *self.acked.lock().expect("the lock is not poisoned"))
    }
}

/// Asserts that the node stores the same result for every acknowledged command.
pub async fn assert_results_stored(node: &Channel, acked: &[(u128, CommandResult)]) {
    let mut client = QueryServiceClient::new(node.clone());
    for (number, response) in acked {
        let request = GetCommandResultRequest {
            scope: CommandScope::Transfer.into(),
            id: id(*number),
            consistency: Some(STALE),
            ..GetCommandResultRequest::default()
        };
        let kept = client.get_command_result(request).await.expect("the command is known").into_inner().result;
        let strip = |result: &CommandResult| CommandResult { duplicate: false, ..result.clone() };
        assert_eq!(kept.as_ref().map(strip), Some(strip(response)));
    }
}

/// Returns one node's records from the first event through `sequence`, and asserts that there are no gaps.
pub async fn records_through(node: &Channel, sequence: u64) -> Vec<Record> {
    let mut client = EventServiceClient::new(node.clone()).max_decoding_message_size(64 << 20);
    let request = WatchRequest { from_sequence: 1, filter: None };
    let mut stream = client.watch(request).await.expect("a stream").into_inner();
    let mut records: Vec<Record> = Vec::new();
    let mut next = 1;
    while next <= sequence {
        let message = tokio::time::timeout(TIMEOUT, stream.message()).await.expect("the stream continues");
        for record in message.expect("no error").expect("the stream continues").records {
            for event in &record.events {
                assert_eq!(event.sequence, next, "a gap in the events");
                next += 1;
            }
            records.push(record);
        }
    }
    records
}
