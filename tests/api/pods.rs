//! Runs the Kubernetes example's configuration without Kubernetes, on nodes that get a new address at every start.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use counterfoil::client::{Client, ClientOptions, api};
use counterfoil::config::{Config, TlsConfig};
use counterfoil::net::Dial;
use counterfoil::node::{Links, Node};
use counterfoil::store::Disk;
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};

use super::http::client::HttpClient;
use super::node::{TIMEOUT, account, free_address};

/// Returns the configuration file in the example's ConfigMap.
fn node_toml() -> &'static str {
    let (_, rest) = include_str!("../../packaging/kubernetes.yaml")
        .split_once("node.toml: |\n")
        .expect("node.toml in the ConfigMap");
    rest.split_once("\n---").expect("the end of the ConfigMap").0
}

/// Simulated pods, indexed by ordinal, with their volumes and DNS names.
struct Pods {
    running: BTreeMap<usize, Node>,
    volumes: tempfile::TempDir,
    names: Arc<Mutex<BTreeMap<String, SocketAddr>>>,
    auto_replace: bool,
    /// The number of accounts whose creation was acknowledged. Their ids start at 1.
    accounts: u64,
}

impl Pods {
    async fn started(order: [usize; 3], auto_replace: bool) -> Self {
        let volumes = tempfile::tempdir().expect("a temporary directory");
        let mut pods = Self { running: BTreeMap::new(), volumes, names: Arc::default(), auto_replace, accounts: 0 };
        for ordinal in order {
            assert_eq!(pods.start(ordinal).await, ordinal as u64 + 1);
        }
        pods.expect_voters([1, 2, 3]).await;
        pods
    }

    /// Returns a dialer that resolves the name again for each connection, as the system resolver does.
    fn dial(&self) -> Dial {
        let names = Arc::clone(&self.names);
        Arc::new(move |endpoint| {
            let names = Arc::clone(&names);
            endpoint.connect_with_connector_lazy(tower::service_fn(move |uri: hyper::Uri| {
                let address = names
                    .lock()
                    .expect("the lock is not poisoned")
                    .get(uri.authority().expect("a host").as_str())
                    .copied();
                async move {
                    let stream = TcpStream::connect(address.ok_or(io::ErrorKind::NotFound)?).await?;
                    stream.set_nodelay(true).map(|()| TokioIo::new(stream))
                }
            }))
        })
    }

    /// Starts a pod and returns its node id.
    async fn start(&mut self, ordinal: usize) -> u64 {
        let environment = [("COUNTERFOIL_NODE_HOST".to_owned(), format!("counterfoil-{ordinal}"))];
        let mut config = Config::layered(Some((Path::new("node.toml"), node_toml())), environment, &[])
            .expect("a valid configuration");
        config.node.data_dir = self.volumes.path().join(ordinal.to_string());
        (config.node.client_listen, config.node.raft_listen) = (free_address(), free_address());
        config.telemetry.metrics_listen.clear();
        config.console.listen.clear();
        // These pods have no certificates. `packaging/check-pods` runs them with TLS.
        config.tls = TlsConfig::default();
        config.cluster.administrator.clear();
        config.store.log_segment_mib = 4;
        config.cluster.auto_replace = self.auto_replace;
        let member = config.this_member().expect("a member").clone();
        let names =
            [(member.client_endpoint, config.node.client_listen), (member.raft_endpoint, config.node.raft_listen)];
        self.names.lock().expect("the lock is not poisoned").extend(names);
        let deadline = Instant::now() + TIMEOUT;
        let node = loop {
            match Node::start_on::<TcpListener>(config.clone(), Disk::real(), Links::open(self.dial())).await {
                Ok(node) => break node,
                // Within one process, sled's threads can hold its lock briefly after a shutdown.
                Err(error) => assert!(Instant::now() < deadline, "{error}"),
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        };
        self.running.entry(ordinal).or_insert(node).replica().status().node
    }

    async fn stop(&mut self, ordinal: usize) {
        self.running.remove(&ordinal).expect("the node is running").shutdown().await;
    }

    async fn lose_volume(&mut self, ordinal: usize) {
        self.stop(ordinal).await;
        std::fs::remove_dir_all(self.volumes.path().join(ordinal.to_string())).expect("a volume");
    }

    /// Restarts a pod until it runs with this node id. The first start may choose another id if the pod's peers respond
    /// too late.
    async fn start_as(&mut self, ordinal: usize, id: u64) {
        while self.start(ordinal).await != id {
            self.expect_end(ordinal).await;
        }
    }

    async fn expect_end(&mut self, ordinal: usize) {
        tokio::time::timeout(TIMEOUT, self.running[&ordinal].stopped())
            .await
            .expect("the node stops")
            .expect_err("the node stops with an error");
        self.stop(ordinal).await;
    }

    fn client(&self, node: &Node) -> Client {
        let address = node.client_endpoint();
        self.names.lock().expect("the lock is not poisoned").insert(address.to_string(), address);
        let options = ClientOptions { deadline: TIMEOUT, ..ClientOptions::default() };
        Client::over(self.dial(), &[address.to_string()], options).expect("a client")
    }

    /// Checks that every node becomes ready with exactly these voters, accepts a command and has all acknowledged
    /// accounts.
    async fn expect_voters(&mut self, voters: [u64; 3]) {
        let deadline = Instant::now() + TIMEOUT;
        for node in self.running.values() {
            let members = || node.replica().status().members.into_iter().map(|(id, member)| (id, member.voter));
            while node.replica().unready().is_some() || !members().eq(voters.map(|id| (id, true))) {
                assert!(Instant::now() < deadline, "{voters:?}: {:?}", node.replica().status());
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
            let client = self.client(node);
            self.accounts += 1;
            client.execute(account(self.accounts, false)).await.expect("a response");
            let listed = client.list_accounts(api::ListAccountsRequest::default()).await.expect("accounts");
            assert_eq!(listed.accounts.len() as u64, self.accounts);
        }
    }

    async fn stop_all(&mut self) {
        while let Some((_, node)) = self.running.pop_first() {
            node.shutdown().await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn pods_start_in_any_order_and_are_found_at_their_new_addresses() {
    let mut pods = Pods::started([2, 1, 0], false).await;
    for ordinal in 0..3 {
        pods.stop(ordinal).await;
        pods.start(ordinal).await;
        pods.expect_voters([1, 2, 3]).await;
    }
    pods.stop_all().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn pod_that_loses_its_volume_rejoins_as_a_voter_with_a_new_id() {
    let mut pods = Pods::started([0, 2, 1], true).await;
    for (ordinal, id, voters) in [(0, 101, [2, 3, 101]), (1, 102, [3, 101, 102]), (0, 201, [3, 102, 201])] {
        pods.lose_volume(ordinal).await;
        pods.start_as(ordinal, id).await;
        pods.expect_voters(voters).await;
    }
    pods.stop_all().await;
    assert_eq!(pods.start(0).await, 201, "the node id is stored on the volume");
    pods.stop_all().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn empty_pod_that_starts_first_learns_of_its_data_loss_from_peers() {
    let mut pods = Pods::started([1, 0, 2], true).await;
    pods.lose_volume(0).await;
    pods.stop_all().await;
    assert_eq!(pods.start(0).await, 1, "no peer is running that knows the old id");
    pods.start(1).await;
    pods.start(2).await;
    pods.expect_end(0).await;
    pods.start_as(0, 101).await;
    pods.expect_voters([2, 3, 101]).await;
    pods.stop_all().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_empty_pods_of_three_neither_vote_nor_form_a_cluster() {
    let mut pods = Pods::started([0, 1, 2], true).await;
    pods.lose_volume(0).await;
    pods.lose_volume(1).await;
    pods.start_as(0, 101).await;
    pods.start_as(1, 102).await;
    tokio::time::sleep(counterfoil::replication::membership::succession::DISCOVER_EVERY * 4).await;
    let members = |ordinal| pods.running[&ordinal].replica().status().members.into_keys().collect::<Vec<_>>();
    assert_eq!([0, 1, 2].map(members), [vec![], vec![], vec![1, 2, 3]]);
    pods.stop_all().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_without_tls_serves_http_under_the_listed_name_of_a_service() {
    let hosts = vec!["ledger.counterfoil.svc".to_owned()];
    let (cluster, web) = HttpClient::start_with(1, |config| config.console.hosts.clone_from(&hosts)).await;
    for (host, expected) in [("ledger.counterfoil.svc:7700", 200), ("ledger.example:7700", 403)] {
        let request = hyper::Request::get("/v1/QueryService/ListAssets").header("host", host);
        assert_eq!(web.send(0, request.body(Default::default()).expect("a request")).await.0, expected, "{host}");
    }
    cluster.stop().await;
}

#[test]
fn no_pod_runs_without_tls_access_control_and_encrypted_backups() {
    let guide = include_str!("../../docs/operations/kubernetes.md");
    let manifest = include_str!("../../packaging/kubernetes.yaml");
    for (created, used) in [
        ("generic counterfoil-backup --from-env-file", "{name: counterfoil-backup, key: COUNTERFOIL_BACKUP_TARGET}"),
        ("generic counterfoil-backup-key --from-file backup.key", "secretName: counterfoil-backup-key,"),
        ("generic counterfoil-tls ", "secretName: counterfoil-tls,"),
    ] {
        assert!(guide.contains(created) && manifest.contains(used), "{created}: {used}");
    }
    assert!(!manifest.contains("optional: true"));
    let lines = guide.lines().filter(|line| line.starts_with("COUNTERFOIL_"));
    let variables = lines.filter_map(|line| line.split_once('=')).chain([("COUNTERFOIL_NODE_HOST", "counterfoil-0")]);
    let environment = variables.map(|(name, value)| (name.to_owned(), value.to_owned()));
    let pod = Config::layered(Some((Path::new("node.toml"), node_toml())), environment, &[]).expect("a configuration");
    assert!(pod.backup.target.starts_with("s3://") && !pod.cluster.administrator.is_empty() && !pod.node.unprotected);
    for file in [&pod.backup.key_file, &pod.tls.key_file] {
        let directory = file.parent().expect("a directory").display();
        assert!(manifest.contains(&format!("mountPath: {directory},")), "{directory} is not mounted");
    }
    let mut objects = manifest.split("\n---\n");
    let service = objects.find(|object| object.contains("{name: ledger,")).expect("the service for clients");
    assert!(service.contains("{name: http, port: 7700}"), "{service}");
}
