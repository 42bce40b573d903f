//! Configures, starts, supervises and stops the node processes of a local cluster.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

use counterfoil_certs::{CertDir, Files, Kind};
use counterfoil_client::{Client, ClientOptions};
use counterfoil_net::dial_tcp;
use counterfoil_net::tls::{Credentials, TlsFiles, dial_tls};
use counterfoil_node::config::{Config, MemberConfig};
use nix::sys::signal::Signal;
use tokio::process::{Child, ChildStdin};

use crate::ClusterError;
use crate::process::{current_program, node_command, signal_child};

/// The offset of a node's Raft port from its client port.
const RAFT_PORT_OFFSET: u16 = 100;
/// The offset of a node's metrics port from its client port.
const METRICS_PORT_OFFSET: u16 = 200;
/// The offset of a node's HTTP port from its client port.
const CONSOLE_PORT_OFFSET: u16 = 300;
/// The delay before a node that exited is restarted.
const RESTART_DELAY: Duration = Duration::from_millis(500);
/// A node that exits sooner than this after starting probably has a problem that a restart does not fix.
const EARLY_EXIT: Duration = Duration::from_secs(2);
/// The number of consecutive early exits after which supervision fails.
const EARLY_EXITS_MAX: u32 = 5;
/// The timeout for a graceful shutdown, after which a node is killed.
const STOP_TIMEOUT: Duration = Duration::from_secs(15);

/// The directory, size and ports of a local cluster.
#[derive(Debug, Clone)]
pub struct Layout {
    /// The directory for configuration files, certificates, logs and data.
    pub dir: PathBuf,
    /// The number of nodes.
    pub nodes: u16,
    /// The first node's client port.
    pub client_port: u16,
    /// Whether mutual TLS and access control are enabled.
    pub secure: bool,
    /// Whether the nodes serve the HTTP API and the console.
    pub console: bool,
    /// Overrides of the nodes' configuration files for this run, each of the form `section.key=value`.
    pub settings: Vec<String>,
    /// The address on which the client and HTTP ports listen for this run, instead of the configured one.
    pub listen: Option<IpAddr>,
}

/// The files with which the administrator connects to a secure cluster.
#[derive(Debug, Clone)]
pub struct AdminFiles {
    /// The certificate of the CA that issued the nodes' certificate.
    pub ca: PathBuf,
    /// The administrator's certificate.
    pub certificate: PathBuf,
    /// The administrator's private key.
    pub key: PathBuf,
}

/// The principal that administers a secure cluster.
const ADMINISTRATOR: &str = "admin";
/// The name of the certificate that all nodes share, since they run on one host.
const NODE: &str = "node";
/// The validity of the node and administrator certificates, in days.
const CERTIFICATE_DAYS: u64 = 365;

impl Layout {
    fn address(&self, id: u16, offset: u16) -> SocketAddr {
        SocketAddr::from(([127, 0, 0, 1], self.client_port + offset + id - 1))
    }

    fn endpoint(&self, id: u16) -> String {
        self.address(id, 0).to_string()
    }

    fn config_file(&self, id: u16) -> PathBuf {
        self.dir.join(format!("node-{id}.toml"))
    }

    fn log_file(&self, id: u16) -> PathBuf {
        self.dir.join(format!("node-{id}.log"))
    }

    fn config(&self, id: u16) -> Config {
        let mut config = Config::default();
        config.node.id = u64::from(id);
        config.node.data_dir = self.dir.join(format!("node-{id}"));
        config.node.client_listen = self.address(id, 0);
        config.node.raft_listen = self.address(id, RAFT_PORT_OFFSET);
        config.telemetry.metrics_listen = self.address(id, METRICS_PORT_OFFSET).to_string();
        if self.console {
            config.console.listen = self.address(id, CONSOLE_PORT_OFFSET).to_string();
        }
        config.cluster.name = "dev".to_owned();
        config.cluster.members = (1..=self.nodes)
            .map(|member| MemberConfig {
                id: u64::from(member),
                client_endpoint: self.endpoint(member),
                raft_endpoint: self.address(member, RAFT_PORT_OFFSET).to_string(),
            })
            .collect();
        if self.secure {
            let certs = self.certificates();
            let Files { certificate, key } = certs.files(NODE);
            (config.tls.certificate_file, config.tls.key_file) = (certificate, key);
            config.tls.node_ca_file = certs.ca_files(Kind::Node).certificate;
            config.tls.client_ca_file = certs.ca_files(Kind::Client).certificate;
            config.tls.admit_tokens = true;
            config.cluster.administrator = ADMINISTRATOR.to_owned();
        }
        config
    }

    /// Returns the overrides of a node's configuration file.
    fn settings_of(&self, id: u16) -> Vec<String> {
        let mut settings = self.settings.clone();
        if let Some(ip) = self.listen {
            for (key, offset) in [("node.client_listen", 0), ("console.listen", CONSOLE_PORT_OFFSET)] {
                settings.push(format!("{key}={}", SocketAddr::new(ip, self.address(id, offset).port())));
            }
        }
        settings
    }

    /// Returns whether the first node's configuration file or the environment names a backup target.
    pub fn has_backup_target(&self) -> Result<bool, ClusterError> {
        let variable = std::env::var_os("COUNTERFOIL_BACKUP_TARGET");
        Ok(variable.is_some() || !Config::load(Some(&self.config_file(1)), [], &[])?.backup.target.is_empty())
    }

    /// Returns the first node's HTTP URL, or `None` if HTTP is disabled. Reads the configuration file, because an
    /// existing file may not enable HTTP.
    pub fn console_url(&self) -> Result<Option<String>, ClusterError> {
        let config = Config::load(Some(&self.config_file(1)), [], &[])?;
        let scheme = if self.secure { "https" } else { "http" };
        Ok(config.console.address().map(|address| format!("{scheme}://{address}")))
    }

    fn certificates(&self) -> CertDir {
        CertDir::at(&self.dir.join("certificates"))
    }

    /// Returns the client endpoints of all nodes, in order of node id.
    pub fn endpoints(&self) -> Vec<String> {
        (1..=self.nodes).map(|id| self.endpoint(id)).collect()
    }

    /// Returns the administrator's files, or `None` if the cluster is not secure.
    pub fn admin_files(&self) -> Option<AdminFiles> {
        let certs = self.certificates();
        let Files { certificate, key } = certs.files(ADMINISTRATOR);
        self.secure.then(|| AdminFiles { ca: certs.ca_files(Kind::Node).certificate, certificate, key })
    }

    /// Returns the cluster's id. Reads the configuration file, because its user may have renamed the cluster.
    pub fn cluster_id(&self) -> Result<u128, ClusterError> {
        Ok(counterfoil_node::cluster_id(&Config::load(Some(&self.config_file(1)), [], &[])?).0)
    }

    /// Fails if another program listens on a port of this cluster. It could be another cluster with the same name.
    fn check_ports(&self) -> Result<(), ClusterError> {
        for id in 1..=self.nodes {
            probe_ports(&Config::load(Some(&self.config_file(id)), [], &[])?)?;
        }
        Ok(())
    }

    /// Returns whether no program listens on a port that a new cluster with this layout would use.
    #[must_use]
    pub fn has_free_ports(&self) -> bool {
        (1..=self.nodes).all(|id| probe_ports(&self.config(id)).is_ok())
    }

    /// Creates a client for `endpoints` that no other cluster serves. In a secure cluster it authenticates as the
    /// administrator.
    pub fn client<S: AsRef<str>>(&self, endpoints: &[S], options: ClientOptions) -> Result<Client, ClusterError> {
        let dial = match self.admin_files() {
            None => dial_tcp(),
            Some(AdminFiles { ca, certificate, key }) => dial_tls(Credentials::load(TlsFiles {
                certificate,
                key,
                authorities: vec![ca],
                ..TlsFiles::default()
            })?),
        };
        let client = Client::over(dial, endpoints, options)?.with_api_level(None);
        Ok(client.with_cluster_id(self.cluster_id()?))
    }

    /// Issues any certificates that are missing.
    fn certify(&self) -> Result<(), ClusterError> {
        let certs = self.certificates();
        certs.prepare()?;
        let hosts = ["127.0.0.1".to_owned(), "localhost".to_owned()];
        for (kind, name, hosts) in [(Kind::Node, NODE, &hosts[..]), (Kind::Client, ADMINISTRATOR, &[])] {
            if !certs.files(name).certificate.exists() {
                certs.issue(kind, name, hosts, CERTIFICATE_DAYS)?;
            }
        }
        Ok(())
    }

    /// Writes the missing configuration files. Existing files are kept, so that users can edit them. Fails if the
    /// directory holds a cluster with different nodes, ports or security.
    pub fn prepare(&self) -> Result<(), ClusterError> {
        self.prepare_as(Config::to_toml)
    }

    /// Like [`Self::prepare`], but writes only the keys that differ from their defaults, so that an older build can read
    /// the files and keeps its own defaults.
    pub fn prepare_for_any_build(&self) -> Result<(), ClusterError> {
        self.prepare_as(Config::changes_to_toml)
    }

    fn prepare_as(&self, to_toml: fn(&Config) -> String) -> Result<(), ClusterError> {
        let at = |path: &Path| {
            let path = path.to_owned();
            move |source| ClusterError::File { path, source }
        };
        std::fs::create_dir_all(&self.dir).map_err(at(&self.dir))?;
        if self.config_file(self.nodes + 1).exists() {
            return Err(ClusterError::Usage {
                option: "--nodes",
                reason: format!("{} holds a cluster with more nodes", self.dir.display()),
            });
        }
        if self.secure {
            self.certify()?;
        }
        for id in 1..=self.nodes {
            let (path, config) = (self.config_file(id), self.config(id));
            if !path.exists() {
                std::fs::write(&path, to_toml(&for_shared_machine(config))).map_err(at(&path))?;
                continue;
            }
            let existing = Config::load(Some(&path), [], &[])?;
            if config.node.data_dir.exists() && !existing.node.data_dir.exists() {
                let reason = format!(
                    "{} has the data directory {}, which does not exist; start in the original working directory, or correct its paths",
                    path.display(),
                    existing.node.data_dir.display()
                );
                return Err(ClusterError::Usage { option: "--dir", reason });
            }
            if existing.tls.is_on() != self.secure {
                let reason =
                    format!("{} holds a cluster that was created with the opposite setting", self.dir.display());
                return Err(ClusterError::Usage { option: "--secure", reason });
            }
            if existing.cluster.members != config.cluster.members {
                let reason = format!(
                    "{} holds a cluster with different nodes or ports; see {}",
                    self.dir.display(),
                    path.display()
                );
                return Err(ClusterError::Usage { option: "--dir", reason });
            }
        }
        Ok(())
    }
}

fn probe_ports(config: &Config) -> Result<(), ClusterError> {
    let optional = [config.telemetry.metrics_address(), config.console.address()].into_iter().flatten();
    for address in [config.node.client_listen, config.node.raft_listen].into_iter().chain(optional) {
        counterfoil_net::probe(address).map_err(|source| ClusterError::Listen { address, source })?;
    }
    Ok(())
}

struct Node {
    id: u16,
    child: Child,
    /// The node stops when this pipe is closed, so it also ends if this process is killed.
    lifeline: Option<ChildStdin>,
    started: Instant,
    early_exits: u32,
}

/// A callback that receives a line of text when a node starts, exits or stops.
type Reporter = fn(&dyn std::fmt::Display);

/// The running node processes. Dropping this value kills them.
pub struct Nodes {
    /// `None` for the current executable.
    other_program: Option<PathBuf>,
    layout: Layout,
    report: Reporter,
    nodes: Vec<Node>,
}

impl Nodes {
    /// Starts every node, and reports starts and exits to `report`.
    pub fn start(layout: Layout, report: Reporter) -> Result<Self, ClusterError> {
        Self::start_all(None, layout, report)
    }

    /// Like [`Self::start`], but runs `program` instead of the current executable.
    pub fn start_of(program: PathBuf, layout: Layout, report: Reporter) -> Result<Self, ClusterError> {
        Self::start_all(Some(program), layout, report)
    }

    fn start_all(other_program: Option<PathBuf>, layout: Layout, report: Reporter) -> Result<Self, ClusterError> {
        layout.check_ports()?;
        let mut nodes = Self { nodes: Vec::new(), other_program, layout, report };
        for id in 1..=nodes.layout.nodes {
            nodes.nodes.push(nodes.spawn(id)?);
        }
        Ok(nodes)
    }

    /// Returns the node id and process id of each running node.
    pub fn pids(&self) -> impl Iterator<Item = (u16, u32)> {
        self.nodes.iter().filter_map(|node| Some((node.id, node.child.id()?)))
    }

    fn spawn(&self, id: u16) -> Result<Node, ClusterError> {
        let path = self.layout.log_file(id);
        let program = self.other_program.clone().map_or_else(current_program, Ok)?;
        let mut command = node_command(&program, &self.layout.config_file(id), &path, &self.layout.settings_of(id))?;
        // Earlier releases do not have the option.
        if self.other_program.is_none() {
            command.arg("--stop-with-stdin").stdin(Stdio::piped());
        }
        let mut child = command.spawn().map_err(ClusterError::Start)?;
        let pid = child.id().unwrap_or_default();
        let (clients, path) = (self.layout.endpoint(id), path.display());
        (self.report)(&format_args!("node {id}: pid {pid}, clients at {clients}, log in {path}"));
        Ok(Node { id, lifeline: child.stdin.take(), child, started: Instant::now(), early_exits: 0 })
    }

    /// Waits until a node exits. Returns an error with the node's id, exit status and last log line.
    pub async fn wait_for_exit(&mut self) -> ClusterError {
        let (index, exit) = wait_for_exit(&mut self.nodes).await;
        let id = self.nodes[index].id;
        ClusterError::Node(format!("node {id} ended ({exit}): {}", last_line(&self.layout.log_file(id))))
    }

    /// Restarts nodes that exit. Returns only if a node cannot be started or keeps exiting early.
    pub async fn supervise(&mut self) -> Result<(), ClusterError> {
        loop {
            let (index, exit) = wait_for_exit(&mut self.nodes).await;
            let node = &mut self.nodes[index];
            let id = node.id;
            node.early_exits = if node.started.elapsed() < EARLY_EXIT { node.early_exits + 1 } else { 0 };
            if node.early_exits >= EARLY_EXITS_MAX {
                let log = self.layout.log_file(id);
                return Err(ClusterError::Node(format!(
                    "node {id} keeps exiting after it starts ({exit}): {}",
                    last_line(&log)
                )));
            }
            (self.report)(&format_args!("node {id}: ended ({exit}), starting it again"));
            tokio::time::sleep(RESTART_DELAY).await;
            self.nodes[index] = Node { early_exits: self.nodes[index].early_exits, ..self.spawn(id)? };
        }
    }

    /// Stops every node and waits for it to exit. Kills nodes that exceed the timeout.
    pub async fn stop(&mut self) {
        for node in &mut self.nodes {
            if node.lifeline.take().is_none() {
                signal_child(&node.child, Signal::SIGTERM);
            }
        }
        let deadline = tokio::time::Instant::now() + STOP_TIMEOUT;
        for node in &mut self.nodes {
            let id = node.id;
            match tokio::time::timeout_at(deadline, node.child.wait()).await {
                Ok(_) => (self.report)(&format_args!("node {id}: stopped")),
                Err(_) => {
                    (self.report)(&format_args!("node {id}: did not stop within {STOP_TIMEOUT:?}, killing it"));
                    // The child has not been reaped yet, so its process id is still valid.
                    let _ = node.child.kill().await;
                }
            }
        }
    }
}

/// Waits until one of the nodes exits. Returns its index and exit status.
async fn wait_for_exit(nodes: &mut [Node]) -> (usize, String) {
    let ends = nodes.iter_mut().enumerate().map(|(index, node)| {
        Box::pin(async move {
            match node.child.wait().await {
                Ok(status) => (index, status.to_string()),
                Err(error) => (index, error.to_string()),
            }
        })
    });
    futures::future::select_all(ends).await.0
}

/// Returns the last line of a node's log and the log's path, to explain why the node exited.
fn last_line(log: &Path) -> String {
    let text = std::fs::read_to_string(log).unwrap_or_default();
    let line = text.lines().rev().find(|line| !line.trim().is_empty()).unwrap_or("the log is empty");
    format!("{line} ({})", log.display())
}

/// Replaces the settings that a node would derive from the whole machine. An earlier release, which `bench --spawn-binary`
/// can run, also requires explicit values.
fn for_shared_machine(mut config: Config) -> Config {
    config.node.runtime_threads = 2;
    config.store.filter_cache_mib = 256;
    config
}

#[cfg(test)]
mod tests {
    use super::*;

    fn layout(dir: &Path, nodes: u16) -> Layout {
        Layout {
            dir: dir.to_owned(),
            nodes,
            client_port: 7401,
            secure: false,
            console: true,
            settings: Vec::new(),
            listen: None,
        }
    }

    #[test]
    fn directory_is_reused_only_for_the_same_cluster() {
        let dir = tempfile::tempdir().expect("a temporary directory");
        layout(dir.path(), 3).prepare().expect("prepared");
        let config = Config::load(Some(&dir.path().join("node-2.toml")), [], &[]).expect("a valid configuration");
        assert_eq!(config.node.raft_listen.port(), 7502);
        assert_eq!(config.cluster.members.len(), 3);
        assert_eq!(layout(dir.path(), 3).console_url().expect("read").as_deref(), Some("http://127.0.0.1:7701"));
        layout(dir.path(), 3).prepare().expect("the directory is reused");
        for other in
            [layout(dir.path(), 1), layout(dir.path(), 5), Layout { client_port: 8000, ..layout(dir.path(), 3) }]
        {
            assert!(other.prepare().is_err(), "{other:?}");
        }
    }

    #[test]
    fn data_that_the_configuration_would_miss_is_not_replaced_by_an_empty_ledger() {
        let root = tempfile::tempdir().expect("a temporary directory");
        let [old, new] = ["old", "new"].map(|name| root.path().join(name));
        layout(&old, 1).prepare().expect("prepared");
        std::fs::create_dir(old.join("node-1")).expect("the data directory is created");
        std::fs::rename(old, &new).expect("the directory is moved");
        assert!(matches!(layout(&new, 1).prepare(), Err(ClusterError::Usage { option: "--dir", .. })));
    }
}
