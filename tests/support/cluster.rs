//! A test cluster of real processes. Each node has its own ports and data directory, and can be killed.
//!
//! A wait fails as soon as a node that it depends on has exited. A failed test prints and keeps the nodes' logs.

use std::collections::BTreeSet;
use std::os::unix::process::ExitStatusExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use counterfoil::proto::v1::cluster_service_client::ClusterServiceClient;
use counterfoil::proto::v1::{GetStatusRequest, GetStatusResponse};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tonic::transport::{Channel, Endpoint};

use super::ports::free_port;

/// The timeout for every wait on a cluster.
pub const TIMEOUT: Duration = Duration::from_secs(60);

/// How a node becomes a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum JoinMode {
    /// The node is one of the initial members.
    Founder,
    /// The node waits to be added to an existing cluster.
    Joins,
}

/// One node: its data directory, its addresses and, while it runs, its process.
pub struct Member {
    pub id: u64,
    pub dir: PathBuf,
    pub client_endpoint: String,
    pub raft_endpoint: String,
    /// Additional environment variables for the process.
    pub environment: Vec<(&'static str, PathBuf)>,
    join_mode: JoinMode,
    process: Option<Mutex<Child>>,
}

impl Member {
    fn new(root: &Path, id: u64, join_mode: JoinMode) -> Self {
        let endpoint = || format!("127.0.0.1:{}", free_port());
        let dir = root.join(format!("node-{id}"));
        let (client_endpoint, raft_endpoint) = (endpoint(), endpoint());
        Self { id, dir, client_endpoint, raft_endpoint, environment: Vec::new(), join_mode, process: None }
    }

    fn child(&self) -> MutexGuard<'_, Child> {
        self.process.as_ref().expect("the node is running").lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the process id.
    pub fn process_id(&self) -> u32 {
        self.child().id()
    }

    /// Returns the exit status if the process has exited on its own.
    fn exit_status(&self) -> Option<ExitStatus> {
        self.is_running().then(|| self.child().try_wait().expect("a child")).flatten()
    }

    /// Waits for the process to exit, and marks the node as stopped.
    fn reap(&mut self) -> ExitStatus {
        let status = self.child().wait().expect("the process exits");
        self.process = None;
        status
    }

    /// Returns whether the process has been started and not yet reaped.
    pub fn is_running(&self) -> bool {
        self.process.is_some()
    }
}

/// The nodes of one cluster. Dropping it kills them.
pub struct Cluster {
    pub members: Vec<Member>,
    /// The cluster name, which determines the cluster's identity.
    pub name: String,
    /// The value of `cluster.administrator`. It takes effect when a node is next started.
    pub administrator: String,
    settings: String,
    root: tempfile::TempDir,
}

impl Cluster {
    /// Starts `count` nodes with `settings` (TOML sections) on top of the defaults, and waits for a leader.
    pub async fn start(count: u64, settings: &str) -> Self {
        Self::start_in(count, settings, |_| Vec::new()).await
    }

    /// Like [`Self::start`], with environment variables that are derived from each node's data directory.
    pub async fn start_in(
        count: u64,
        settings: &str,
        environment: impl Fn(&Path) -> Vec<(&'static str, PathBuf)>,
    ) -> Self {
        let mut cluster = Self::prepare("test", count, settings);
        for member in &mut cluster.members {
            member.environment = environment(&member.dir);
        }
        for index in 0..cluster.members.len() {
            cluster.start_node(index);
        }
        cluster.leader().await;
        cluster
    }

    /// Writes the configuration files of a cluster without starting its nodes.
    pub fn prepare(name: &str, count: u64, settings: &str) -> Self {
        let root = tempfile::tempdir().expect("a temporary directory");
        let members: Vec<Member> = (1..=count).map(|id| Member::new(root.path(), id, JoinMode::Founder)).collect();
        let cluster =
            Self { members, name: name.to_owned(), administrator: String::new(), settings: settings.to_owned(), root };
        for index in 0..cluster.members.len() {
            cluster.write_config(index);
        }
        cluster
    }

    fn write_config(&self, index: usize) {
        std::fs::write(self.config(index), self.config_text(index)).expect("a config");
    }

    /// Starts a new node that waits to be added, and returns its index.
    pub fn start_joining(&mut self, id: u64) -> usize {
        self.members.push(Member::new(self.root.path(), id, JoinMode::Joins));
        let index = self.members.len() - 1;
        self.start_node(index);
        index
    }

    /// Lists a node in `cluster.members`, and clears its `cluster.join`. Returns its configuration file.
    pub fn list_as_member(&mut self, index: usize) -> PathBuf {
        self.members[index].join_mode = JoinMode::Founder;
        self.write_config(index);
        self.config(index)
    }

    /// Assigns new ports to a node. They take effect when it is next started.
    pub fn move_node(&mut self, index: usize) {
        let member = &mut self.members[index];
        member.client_endpoint = format!("127.0.0.1:{}", free_port());
        member.raft_endpoint = format!("127.0.0.1:{}", free_port());
    }

    /// Exchanges the ports of two stopped nodes.
    pub fn exchange_addresses(&mut self, indexes: [usize; 2]) {
        let [one, other] = self.members.get_disjoint_mut(indexes).expect("two members");
        std::mem::swap(&mut one.client_endpoint, &mut other.client_endpoint);
        std::mem::swap(&mut one.raft_endpoint, &mut other.raft_endpoint);
    }

    /// Returns the path of a node's configuration file.
    pub fn config(&self, index: usize) -> PathBuf {
        self.root.path().join(format!("node-{}.toml", self.members[index].id))
    }

    fn config_text(&self, index: usize) -> String {
        let (member, settings) = (&self.members[index], &self.settings);
        let mut text = format!(
            "[node]\nid = {}\ndata_dir = {:?}\nclient_listen = \"{}\"\nraft_listen = \"{}\"\n\n{settings}\n[cluster]\nname = {:?}\njoin = {}\n",
            member.id,
            member.dir,
            member.client_endpoint,
            member.raft_endpoint,
            self.name,
            member.join_mode == JoinMode::Joins,
        );
        if !self.administrator.is_empty() {
            text += &format!("administrator = {:?}\n", self.administrator);
        }
        for member in self.members.iter().filter(|member| member.join_mode == JoinMode::Founder) {
            text += &format!(
                "[[cluster.members]]\nid = {}\nclient_endpoint = \"{}\"\nraft_endpoint = \"{}\"\n",
                member.id, member.client_endpoint, member.raft_endpoint
            );
        }
        text
    }

    /// Returns the path of a node's log file.
    pub fn log_file(&self, index: usize) -> PathBuf {
        self.root.path().join(format!("node-{}.log", self.members[index].id))
    }

    /// Starts a stopped node.
    pub fn start_node(&mut self, index: usize) {
        self.start_by(index, Command::new(env!("CARGO_BIN_EXE_counterfoil")));
    }

    /// Starts a stopped node with a limit on open file descriptors.
    pub fn start_node_with_fd_limit(&mut self, index: usize, files: usize) {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("ulimit -n {files} && exec \"$0\" \"$@\""), env!("CARGO_BIN_EXE_counterfoil")]);
        self.start_by(index, shell);
    }

    /// Starts a stopped node that logs to `log` instead of its log file.
    pub fn start_node_logging_to(&mut self, index: usize, log: Stdio) {
        self.spawn(index, Command::new(env!("CARGO_BIN_EXE_counterfoil")), log);
    }

    /// Starts a stopped node through `command`, which must accept the arguments of the binary.
    pub fn start_by(&mut self, index: usize, command: Command) {
        let log = std::fs::OpenOptions::new().create(true).append(true).open(self.log_file(index)).expect("a log file");
        self.spawn(index, command, log.into());
    }

    fn spawn(&mut self, index: usize, mut command: Command, log: Stdio) {
        assert!(self.members[index].process.is_none(), "the node is already running");
        self.write_config(index);
        let child = command
            .args(["serve", "--config"])
            .arg(self.config(index))
            .envs(self.members[index].environment.iter().map(|(name, value)| (name, value)))
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()
            .expect("the daemon starts");
        self.members[index].process = Some(Mutex::new(child));
    }

    /// Returns the process id of a running node.
    pub fn process_id(&self, index: usize) -> u32 {
        self.members[index].process_id()
    }

    /// Kills these nodes with SIGKILL, as nearly simultaneously as possible.
    pub fn kill(&mut self, indexes: &[usize]) {
        for &index in indexes {
            self.members[index].child().kill().expect("the signal is sent");
        }
        for &index in indexes {
            self.members[index].reap();
        }
    }

    /// Sends SIGTERM to a node and waits for it to exit. Returns whether it exited successfully.
    pub fn terminate(&mut self, index: usize) -> bool {
        if self.members[index].exit_status().is_none() {
            kill(Pid::from_raw(self.process_id(index) as i32), Signal::SIGTERM).expect("the signal is sent");
        }
        self.members[index].reap().success()
    }

    /// Waits until a node exits on its own, and returns its log.
    pub async fn wait_for_exit(&mut self, index: usize) -> String {
        let deadline = Instant::now() + TIMEOUT;
        while self.members[index].exit_status().is_none() {
            assert!(Instant::now() < deadline, "the node did not exit");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        self.members[index].reap();
        std::fs::read_to_string(self.log_file(index)).unwrap_or_default()
    }

    /// Returns the id and the exit status of each node that has exited on its own.
    fn exits(&self) -> Vec<(u64, ExitStatus)> {
        self.members.iter().filter_map(|member| Some((member.id, member.exit_status()?))).collect()
    }

    /// Panics if more than `tolerated` nodes have exited on their own.
    fn check_exits(&self, tolerated: usize) {
        let exits: Vec<_> = self.exits().iter().map(|(id, status)| format!("node {id} exited ({status})")).collect();
        assert!(exits.len() <= tolerated, "{}", exits.join(", "));
    }

    pub fn endpoints(&self) -> Vec<String> {
        self.members.iter().map(|member| member.client_endpoint.clone()).collect()
    }

    pub fn channel(&self, index: usize) -> Channel {
        channel(&self.members[index].client_endpoint)
    }

    /// Returns a node's status, or `None` if the node does not respond.
    pub async fn status(&self, index: usize) -> Option<GetStatusResponse> {
        let mut client = ClusterServiceClient::new(self.channel(index));
        let response = tokio::time::timeout(Duration::from_secs(1), client.get_status(GetStatusRequest {})).await;
        response.ok()?.ok().map(tonic::Response::into_inner)
    }

    /// Waits until a node has started and responds.
    pub async fn wait_until_started(&self, index: usize) {
        let deadline = Instant::now() + TIMEOUT;
        while self.status(index).await.is_none() {
            assert_eq!(self.members[index].exit_status(), None, "the node exited");
            assert!(Instant::now() < deadline, "the node did not start in time");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Waits until a node reports itself as the leader, and returns its index.
    pub async fn leader(&self) -> usize {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            for index in (0..self.members.len()).filter(|&index| self.members[index].process.is_some()) {
                if let Some(status) = self.status(index).await
                    && status.leader_id == self.members[index].id
                {
                    return index;
                }
            }
            let started = self.members.iter().filter(|member| member.is_running()).count();
            self.check_exits(started.saturating_sub(1) / 2);
            assert!(Instant::now() < deadline, "no leader in time");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Waits until all running nodes have the same applied index, sequence and digest. Returns one node's status.
    pub async fn wait_for_same_digest(&self) -> GetStatusResponse {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let mut seen = BTreeSet::new();
            let mut last = None;
            for index in (0..self.members.len()).filter(|&index| self.members[index].process.is_some()) {
                let status = self.status(index).await;
                seen.insert(status.as_ref().map(|s| (s.applied_index, s.sequence, s.state_digest.clone())));
                last = status.or(last);
            }
            if seen.len() == 1
                && let Some(status) = last.clone()
            {
                return status;
            }
            self.check_exits(0);
            assert!(Instant::now() < deadline, "the nodes differ: {seen:?}");
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    /// Waits until there is a leader and every running node has applied what the leader has committed.
    pub async fn wait_until_caught_up(&self) {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let leader = self.leader().await;
            let goal = self.status(leader).await.map_or(u64::MAX, |status| status.committed_index);
            let mut behind = false;
            for index in (0..self.members.len()).filter(|&index| self.members[index].process.is_some()) {
                behind |= self.status(index).await.is_none_or(|status| status.applied_index < goal);
            }
            if !behind {
                return;
            }
            self.check_exits(0);
            assert!(Instant::now() < deadline, "a node did not catch up");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Returns the last lines of every node's log, for failure messages.
    pub fn logs(&self) -> String {
        let tail = |index: usize| {
            let text = std::fs::read_to_string(self.log_file(index)).unwrap_or_default();
            let lines: Vec<&str> = text.lines().collect();
            let member = &self.members[index];
            let exit = member.exit_status().map(|status| format!(", exited ({status})")).unwrap_or_default();
            format!("--- node {}{exit}\n{}\n", member.id, lines[lines.len().saturating_sub(30)..].join("\n"))
        };
        (0..self.members.len()).map(tail).collect()
    }

    /// Copies the nodes' logs to a directory that outlives the test, and returns its path.
    fn keep_logs(&self) -> std::io::Result<PathBuf> {
        let kept = tempfile::Builder::new().prefix("counterfoil-test-logs-").tempdir()?.keep();
        for entry in std::fs::read_dir(self.root())? {
            let entry = entry?;
            if entry.path().extension().is_some_and(|extension| extension == "log") {
                std::fs::copy(entry.path(), kept.join(entry.file_name()))?;
            }
        }
        Ok(kept)
    }

    pub fn root(&self) -> &Path {
        self.root.path()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        // A node aborts when it panics. That fails the test, even if the other nodes kept serving.
        let aborted = self.exits().into_iter().find(|(_, status)| status.signal() == Some(Signal::SIGABRT as i32));
        if std::thread::panicking() || aborted.is_some() {
            eprintln!("{}complete logs: {:?}", self.logs(), self.keep_logs());
        }
        let running: Vec<usize> =
            (0..self.members.len()).filter(|&index| self.members[index].process.is_some()).collect();
        self.kill(&running);
        assert!(std::thread::panicking() || aborted.is_none(), "a node aborted: {aborted:?}");
    }
}

/// Returns a channel that connects on first use and reconnects after a failure.
pub fn channel(endpoint: &str) -> Channel {
    Endpoint::from_shared(format!("http://{endpoint}"))
        .expect("an endpoint")
        .connect_timeout(Duration::from_millis(300))
        .connect_lazy()
}
