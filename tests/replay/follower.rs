//! Makes a binary apply a log, through interfaces that every release has.
//!
//! The binary runs as a new node that waits to join a cluster, so it adds no entry of its own. The test acts as its Raft
//! leader: it sends the log, commits one entry at a time, and reads the state digest from the node's status. It then
//! fetches the journal's bytes as a node under repair does, and reads the hash chain from `verify`.

use std::fs::File;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::process::{Child, Command};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use counterfoil_core::command::Body;
use counterfoil_core::event::RecordHead;
use counterfoil_net::tls::{Credentials, TlsFiles, dial_tls};
use counterfoil_net::{Dial, dial_tcp};
use counterfoil_proto::raft::v1 as raft;
use counterfoil_proto::raft::v1::raft_service_client::RaftServiceClient;
use counterfoil_proto::v1::cluster_service_client::ClusterServiceClient;
use counterfoil_proto::v1::{GetStatusRequest, GetStatusResponse};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tempfile::TempDir;
use tonic::Request;
use tonic::metadata::MetadataValue;
use tonic::transport::{Channel, Endpoint};

use crate::log::{Log, fields, put_field};
use crate::temporary_directory;
use crate::trace::{Step, Trace};

const LEADER: u64 = 1;
const FOLLOWER: u64 = 2;
/// The first byte of a log entry.
const TAG_BLANK: u8 = 0;
const TAG_PROPOSAL: u8 = 1;
/// These ports are outside the ranges in tests/support/ports.rs.
const FIRST_PORT: u32 = 24_200;
const PORTS: u32 = 800;
const TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// Returns the results of a log in a binary.
pub async fn replay(binary: &Path, log: &Log) -> Trace {
    let enables_access = log
        .proposals()
        .flat_map(|proposal| proposal.commands)
        .any(|command| matches!(command.body, Body::SetAccess(_)));
    let mut node = Follower::start(binary, &log.name, enables_access).await;
    let last = node.append(log).await;
    let mut steps = Vec::new();
    let mut sequence = 0;
    for (index, entry) in log.indexed() {
        let status = node.commit(raft::LogId { term: entry.term, index }, last).await;
        let digest = u128::from_str_radix(&status.state_digest, 16).expect("a hexadecimal digest");
        steps.push(Step { journal: Vec::new(), digest });
        sequence = status.sequence;
    }
    for record in fields(&node.journal(sequence).await) {
        let index = RecordHead::read(record).expect("a record").stamp.index;
        put_field(&mut steps[index.0 as usize - 1].journal, record);
    }
    node.stop().await;
    Trace { steps, chain: Some(hash_chain(binary, node.directory.path())) }
}

/// Returns the output of a binary that exits while it applies a log without access control. Fails if it keeps running.
pub async fn output_until_exit(binary: &Path, log: &Log) -> String {
    let mut node = Follower::start(binary, &log.name, false).await;
    let last = node.append(log).await;
    let append = raft::AppendRequest { previous: Some(last), committed: Some(last), ..node.request(last.term) };
    let deadline = Instant::now() + TIMEOUT;
    while node.process.try_wait().expect("a child process").is_none() {
        let response = node.raft.heartbeat(raft::HeartbeatRequest { append: Some(append.clone()) }).await;
        if Instant::now() > deadline {
            node.fail(&format!("the node did not exit: {response:?}"));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    node.output()
}

/// Returns the status of an empty node, which has the binary's commit and feature level.
pub async fn identify(binary: &Path) -> GetStatusResponse {
    Follower::start(binary, "empty", false).await.status().await
}

/// A running node. It is killed when dropped.
struct Follower {
    description: String,
    process: Child,
    directory: TempDir,
    cluster: ClusterServiceClient<Channel>,
    raft: RaftServiceClient<Channel>,
    header: raft::Header,
}

impl Follower {
    /// Starts a node. Once access control is enabled, only a caller with a certificate may read the status.
    async fn start(binary: &Path, log_name: &str, has_tls: bool) -> Self {
        let directory = temporary_directory();
        let client = free_address();
        let raft = free_address();
        let mut config = format!(
            "[node]\nid = {FOLLOWER}\ndata_dir = \"data\"\nclient_listen = \"{client}\"\nraft_listen = \"{raft}\"\n\
             [cluster]\nname = \"replay\"\njoin = true\n\
             [[cluster.members]]\nid = {FOLLOWER}\nclient_endpoint = \"{client}\"\nraft_endpoint = \"{raft}\"\n\
             [store]\nlog_segment_mib = 2\n"
        );
        let dial = if has_tls { enable_tls(binary, directory.path(), &mut config) } else { dial_tcp() };
        std::fs::write(directory.path().join("node.toml"), config).expect("the directory is writable");
        let output = File::create(directory.path().join("output")).expect("the directory is writable");
        let mut serve = command(binary, directory.path(), "serve --config node.toml");
        serve.stdout(output.try_clone().expect("an open file")).stderr(output);
        let mut node = Self {
            description: format!("{} with the log {log_name}", binary.display()),
            process: serve.spawn().unwrap_or_else(|error| panic!("failed to start {}: {error}", binary.display())),
            directory,
            cluster: ClusterServiceClient::new(dial(endpoint(client))),
            raft: RaftServiceClient::new(dial(endpoint(raft))).max_decoding_message_size(usize::MAX),
            header: raft::Header::default(),
        };
        let cluster_id = u128::from_str_radix(&node.status().await.cluster_id, 16).expect("a hexadecimal id");
        node.header = raft::Header {
            cluster_id: cluster_id.to_be_bytes().to_vec().into(),
            source: LEADER,
            target: FOLLOWER,
            source_disk: vec![1; 16].into(),
            ..raft::Header::default()
        };
        node
    }

    fn output(&self) -> String {
        std::fs::read_to_string(self.directory.path().join("output")).unwrap_or_default()
    }

    fn fail(&self, problem: &str) -> ! {
        panic!("{}: {problem}\n{}", self.description, self.output());
    }

    /// Pauses before a retry. Fails if the node has exited, or if the first attempt was too long ago.
    async fn pause(&mut self, first_attempt: Instant, problem: &str) {
        if first_attempt.elapsed() > TIMEOUT || self.process.try_wait().expect("a child process").is_some() {
            self.fail(problem);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    async fn status(&mut self) -> GetStatusResponse {
        let first_attempt = Instant::now();
        loop {
            // This metadata marks a node's own request, which requires no role.
            let mut request = Request::new(GetStatusRequest {});
            request.metadata_mut().insert("counterfoil-forwarded", MetadataValue::from_static("1"));
            request.metadata_mut().insert_bin("counterfoil-caller-bin", MetadataValue::from_bytes(&[]));
            match self.cluster.get_status(request).await {
                Ok(response) => return response.into_inner(),
                Err(error) => self.pause(first_attempt, &format!("failed to read the status: {error}")).await,
            }
        }
    }

    fn request(&self, term: u64) -> raft::AppendRequest {
        let vote = raft::Vote { term, node: LEADER, committed: true };
        raft::AppendRequest { header: Some(self.header.clone()), vote: Some(vote), ..raft::AppendRequest::default() }
    }

    /// Sends a blank entry and the log, without committing them. Returns the id of the last entry.
    async fn append(&mut self, log: &Log) -> raft::LogId {
        let mut last = raft::LogId { term: 1, index: 0 };
        let mut entries = vec![raft::Entry { id: Some(last), payload: vec![TAG_BLANK].into() }];
        for (index, entry) in log.indexed() {
            last = raft::LogId { term: entry.term, index };
            entries.push(raft::Entry { id: Some(last), payload: [&[TAG_PROPOSAL], &entry.bytes[..]].concat().into() });
        }
        let request = raft::AppendRequest { entries, ..self.request(last.term) };
        let response = match self.raft.append(futures::stream::iter([request])).await {
            Ok(responses) => responses.into_inner().message().await,
            Err(error) => Err(error),
        };
        let matched = raft::append_response::Result::Matched(raft::Matched { id: Some(last) });
        if !matches!(&response, Ok(Some(response)) if response.result == Some(matched)) {
            self.fail(&format!("failed to append the log: {response:?}"));
        }
        last
    }

    /// Commits the log up to `entry`, and returns the status after that entry.
    async fn commit(&mut self, entry: raft::LogId, last: raft::LogId) -> GetStatusResponse {
        let append = raft::AppendRequest { previous: Some(last), committed: Some(entry), ..self.request(last.term) };
        let first_attempt = Instant::now();
        loop {
            let response = self.raft.heartbeat(raft::HeartbeatRequest { append: Some(append.clone()) }).await;
            let status = self.status().await;
            if status.applied_index == entry.index {
                return status;
            }
            self.pause(first_attempt, &format!("entry {} was not applied: {response:?}", entry.index)).await;
        }
    }

    /// Returns the encoded records up to the event `last`.
    async fn journal(&mut self, last: u64) -> Vec<u8> {
        let request = raft::GetJournalRequest { header: Some(self.header.clone()), first: 1, last };
        let mut parts = match self.raft.get_journal(request).await {
            Ok(parts) => parts.into_inner(),
            Err(error) => self.fail(&format!("failed to read the journal: {error}")),
        };
        let mut bytes = Vec::new();
        while let Some(part) = parts.message().await.expect("the journal is readable") {
            bytes.extend_from_slice(&part.records);
        }
        bytes
    }

    /// Stops the node. The runtime must keep running meanwhile, because the node waits for its connections to close.
    async fn stop(&mut self) {
        kill(Pid::from_raw(self.process.id().cast_signed()), Signal::SIGTERM).expect("the node is running");
        let deadline = Instant::now() + TIMEOUT;
        loop {
            match self.process.try_wait().expect("a child process") {
                Some(status) if status.success() => return,
                None if Instant::now() < deadline => tokio::time::sleep(POLL_INTERVAL).await,
                status => self.fail(&format!("failed to stop: {status:?}")),
            }
        }
    }
}

impl Drop for Follower {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Builds a command that runs in `directory`. The caller's environment must not change the node's configuration.
fn command(binary: &Path, directory: &Path, arguments: &str) -> Command {
    let mut command = Command::new(binary);
    command.args(arguments.split(' ')).current_dir(directory).env_clear();
    command
}

fn free_address() -> SocketAddr {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    let offsets = (0..PORTS).map(|_| (std::process::id() + NEXT.fetch_add(1, Ordering::Relaxed)) % PORTS);
    let mut addresses = offsets.map(|offset| SocketAddr::from((Ipv4Addr::LOCALHOST, (FIRST_PORT + offset) as u16)));
    addresses.find(|address| counterfoil_net::probe(*address).is_ok()).expect("a free port")
}

fn endpoint(address: SocketAddr) -> Endpoint {
    Endpoint::from_shared(format!("http://{address}")).expect("a valid address").timeout(TIMEOUT)
}

/// Issues a node certificate and adds it to `config`. Returns a connector that presents the same certificate.
fn enable_tls(binary: &Path, directory: &Path, config: &mut String) -> Dial {
    let output = command(binary, directory, "certs --dir . node node --host 127.0.0.1").output().expect("it runs");
    assert!(output.status.success(), "failed to issue a certificate: {output:?}");
    *config += "[tls]\ncertificate_file = \"node.pem\"\nkey_file = \"node-key.pem\"\n\
                node_ca_file = \"node-ca.pem\"\nclient_ca_file = \"client-ca.pem\"\n";
    let files = TlsFiles {
        certificate: directory.join("node.pem"),
        key: directory.join("node-key.pem"),
        authorities: vec![directory.join("node-ca.pem")],
        ..TlsFiles::default()
    };
    dial_tls(Credentials::load(files).expect("the certificate is valid"))
}

/// Returns the hash chain of a stopped node's journal. `verify` also reports that the logs' archive volumes do not
/// exist, so its exit status is ignored.
fn hash_chain(binary: &Path, directory: &Path) -> String {
    let output = command(binary, directory, "verify data --output json").output().expect("it runs");
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    report["journal"]["digest"]
        .as_str()
        .unwrap_or_else(|| panic!("failed to verify the journal: {output:?}"))
        .to_owned()
}
