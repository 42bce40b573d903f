//! Mutual TLS: a cluster that requires a certificate on every connection, and the peers that it refuses.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use counterfoil::config::Config;
use counterfoil::net::tls::{Credentials, TlsFiles, dial_tls};
use counterfoil::net::{Dial, dial_tcp};
use counterfoil::proto::raft::v1 as raft;
use counterfoil::proto::v1 as pb;
use pb::cluster_service_client::ClusterServiceClient;
use raft::raft_service_client::RaftServiceClient;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, RootCertStore};
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tonic::Code;
use tonic::transport::Endpoint;

use super::node::{ANN, BOB, TIMEOUT, TestCluster, buy, sell, set_up};

const HOST: &str = "127.0.0.1";

/// The name of the default client, which is the administrator when access control is enabled.
const CLIENT: &str = "client";

/// A certificate authority (CA) whose certificate is stored in a file.
pub struct Authority {
    issuer: CertifiedIssuer<'static, KeyPair>,
    pub file: PathBuf,
}

impl Authority {
    fn new(file: PathBuf) -> Self {
        let mut params = CertificateParams::new(Vec::new()).expect("valid parameters");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let issuer =
            CertifiedIssuer::self_signed(params, KeyPair::generate().expect("a key")).expect("signing succeeds");
        std::fs::write(&file, issuer.pem()).expect("the file is written");
        Self { issuer, file }
    }

    /// Creates an intermediate CA that is signed by this one, as a company's root CA would sign it.
    fn below(&self, file: PathBuf) -> Self {
        let mut params = CertificateParams::new(Vec::new()).expect("valid parameters");
        params.distinguished_name.push(DnType::CommonName, "below");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().expect("a key");
        let issuer = CertifiedIssuer::signed_by(params, key, &self.issuer).expect("signing succeeds");
        std::fs::write(&file, issuer.pem()).expect("the file is written");
        Self { issuer, file }
    }

    /// Writes a certificate and key for `host` to `folder`. Returns the files, with `accepted` as the trusted CA.
    fn issue(&self, host: &str, folder: &Path, accepted: &Self) -> TlsFiles {
        let key = KeyPair::generate().expect("a key");
        let params = CertificateParams::new(vec![host.to_owned()]).expect("a name");
        let signed = params.signed_by(&key, &self.issuer).expect("signing succeeds");
        std::fs::create_dir_all(folder).expect("a directory");
        let (certificate, key_file) = (folder.join("certificate.pem"), folder.join("key.pem"));
        std::fs::write(&key_file, key.serialize_pem()).expect("the file is written");
        // Append the issuer's certificate for peers that trust only the root CA.
        std::fs::write(&certificate, signed.pem() + &self.issuer.pem()).expect("the file is written");
        TlsFiles { certificate, key: key_file, authorities: vec![accepted.file.clone()], ..TlsFiles::default() }
    }
}

pub fn dial(files: TlsFiles) -> Dial {
    dial_tls(Credentials::load(files).expect("certificates"))
}

/// Separate CAs for nodes and clients.
pub struct Known {
    folder: tempfile::TempDir,
    pub nodes: Authority,
    clients: Authority,
}

impl Known {
    pub fn new() -> Self {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let authority = |name: &str| Authority::new(folder.path().join(name));
        Self { nodes: authority("nodes.pem"), clients: authority("clients.pem"), folder }
    }

    /// Creates CAs where the node CA has signed the client CA.
    fn below_one_root() -> Self {
        let known = Self::new();
        let clients = known.nodes.below(known.clients.file.clone());
        Self { clients, ..known }
    }

    fn client(&self) -> TlsFiles {
        self.named(CLIENT)
    }

    /// Issues a client certificate with this name.
    pub fn named(&self, name: &str) -> TlsFiles {
        self.clients.issue(name, &self.folder.path().join(name), &self.nodes)
    }

    /// Issues a node certificate for the members' host.
    pub fn member(&self) -> TlsFiles {
        self.nodes.issue(HOST, &self.folder.path().join("member"), &self.nodes)
    }

    async fn cluster(&self, count: u64) -> TestCluster {
        self.cluster_with(count, |_| {}).await
    }

    /// Starts a cluster with access control enabled. Its default connections belong to the administrator.
    pub async fn guarded(&self, count: u64) -> TestCluster {
        self.guarded_with(count, |_| {}).await
    }

    /// Like [`Self::guarded`], but applies `change` to each node's configuration.
    pub async fn guarded_with(&self, count: u64, change: impl Fn(&mut Config)) -> TestCluster {
        self.cluster_with(count, |config| {
            config.cluster.administrator = CLIENT.to_owned();
            config.tls.admit_tokens = true;
            change(config);
        })
        .await
    }

    async fn cluster_with(&self, count: u64, change: impl Fn(&mut Config)) -> TestCluster {
        let node = self.nodes.issue(HOST, &self.folder.path().join("node"), &self.nodes);
        TestCluster::start_over(dial(self.client()), count, |config| {
            config.tls.certificate_file.clone_from(&node.certificate);
            config.tls.key_file.clone_from(&node.key);
            config.tls.node_ca_file.clone_from(&self.nodes.file);
            config.tls.client_ca_file.clone_from(&self.clients.file);
            change(config);
        })
        .await
    }
}

/// Requests a node's status. Returns the error code if the request fails.
async fn ask(dial: &Dial, endpoint: &str) -> Result<(), Code> {
    let endpoint = Endpoint::from_shared(format!("http://{endpoint}")).expect("an address").timeout(TIMEOUT);
    let mut client = ClusterServiceClient::new(dial(endpoint));
    client.get_status(pb::GetStatusRequest {}).await.map(drop).map_err(|status| status.code())
}

/// Connects over TLS without a client certificate, and reads the first bytes that the node sends.
async fn without_certificate(known: &Known, endpoint: &str) -> std::io::Result<usize> {
    let mut roots = RootCertStore::empty();
    roots.add(known.nodes.issuer.der().clone()).expect("a valid CA certificate");
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let client = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("supported TLS versions");
    let mut client = client.with_root_certificates(roots).with_no_client_auth();
    client.alpn_protocols = vec![b"h2".to_vec()];
    let stream = TcpStream::connect(endpoint).await?;
    let host = ServerName::try_from(HOST).expect("a host");
    let mut stream = TlsConnector::from(Arc::new(client)).connect(host, stream).await?;
    stream.read(&mut [0; 64]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_by_certificate_trades_and_lets_in_whom_it_knows() {
    let known = Known::new();
    let cluster = known.cluster(3).await;
    let leader = cluster.leader().await;
    // Send through a follower, which presents its own certificate to the leader.
    let follower = &cluster.nodes[(leader + 1) % 3];
    set_up(follower).await;
    follower.accept(sell(ANN, 5, 100)).await;
    assert_eq!(follower.accept(buy(BOB, 5, 100)).await.order.map(|order| order.filled), Some(5));

    let endpoint = &follower.endpoint;
    assert_eq!(ask(&dial(known.client()), endpoint).await, Ok(()));
    assert!(ask(&dial_tcp(), endpoint).await.is_err(), "plaintext is refused");
    let stranger = Authority::new(known.folder.path().join("stranger.pem"));
    let strange = stranger.issue("client", &known.folder.path().join("strange"), &known.nodes);
    assert!(ask(&dial(strange), endpoint).await.is_err(), "a certificate from an unknown CA is refused");
    assert!(without_certificate(&known, endpoint).await.is_err(), "TLS without a client certificate is refused");
    let by_name = format!("localhost:{}", endpoint.rsplit_once(':').expect("a port").1);
    assert!(
        ask(&dial(known.client()), &by_name).await.is_err(),
        "the node's certificate does not match this host name"
    );
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_is_no_node() {
    only_nodes_are_heard_by_nodes(&Known::new()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_is_no_node_though_its_authority_comes_from_theirs() {
    only_nodes_are_heard_by_nodes(&Known::below_one_root()).await;
}

async fn only_nodes_are_heard_by_nodes(known: &Known) {
    let cluster = known.cluster(1).await;
    assert_eq!(ask(&dial(known.client()), &cluster.only().endpoint).await, Ok(()), "clients are served");
    let raft_endpoint = cluster.only().status().await.members[0].raft_endpoint.clone();
    let node = known.nodes.issue(HOST, &known.folder.path().join("other"), &known.nodes);
    for (files, is_node) in [(node, true), (known.client(), false)] {
        let endpoint = Endpoint::from_shared(format!("http://{raft_endpoint}")).expect("an address").timeout(TIMEOUT);
        let mut client = RaftServiceClient::new(dial(files)(endpoint));
        let answer = client.get_state(raft::GetStateRequest::default()).await;
        // A node's request passes authentication and then fails validation, because it is empty.
        let heard = answer.err().is_some_and(|status| status.code() == Code::InvalidArgument);
        assert_eq!(heard, is_node);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn renewed_certificates_are_used_without_a_restart() {
    let known = Known::new();
    let cluster = known.cluster(1).await;
    let endpoint = cluster.only().endpoint.clone();
    assert_eq!(ask(&dial(known.client()), &endpoint).await, Ok(()));
    let leaver = known.clients.issue("leaver", &known.folder.path().join("leaver"), &known.nodes);
    // Replace both CAs and their certificates in the same files.
    let renewed = Known {
        nodes: Authority::new(known.nodes.file.clone()),
        clients: Authority::new(known.clients.file.clone()),
        folder: known.folder,
    };
    renewed.nodes.issue(HOST, &renewed.folder.path().join("node"), &renewed.nodes);
    let new = dial(renewed.client());
    let deadline = Instant::now() + TIMEOUT;
    while let Err(code) = ask(&new, &endpoint).await {
        assert!(Instant::now() < deadline, "{code:?}");
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }
    // This client trusts the new node CA, but its own certificate is from the old client CA.
    assert!(ask(&dial(leaver), &endpoint).await.is_err(), "a certificate from the replaced CA is refused");
    cluster.stop().await;
}
