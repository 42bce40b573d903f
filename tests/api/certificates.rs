//! Mutual TLS: a cluster that requires a certificate on every connection, and the peers that it refuses.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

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

use super::node::{ANN, BOB, TIMEOUT, TestCluster, buy, command, sell, set_up};

const HOST: &str = "127.0.0.1";

/// The name of the default client, which is the administrator when access control is enabled.
const CLIENT: &str = "client";

/// A certificate authority (CA) whose certificate is stored in a file.
pub struct CertificateAuthority {
    issuer: CertifiedIssuer<'static, KeyPair>,
    pub file: PathBuf,
}

impl CertificateAuthority {
    fn new(file: PathBuf) -> Self {
        let mut params = CertificateParams::new(Vec::new()).expect("valid parameters");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let issuer =
            CertifiedIssuer::self_signed(params, KeyPair::generate().expect("a key")).expect("signing succeeds");
        std::fs::write(&file, issuer.pem()).expect("the file is written");
        Self { issuer, file }
    }

    /// Creates an intermediate CA that is signed by this one, as a company's root CA would sign it.
    fn intermediate(&self, file: PathBuf) -> Self {
        let mut params = CertificateParams::new(Vec::new()).expect("valid parameters");
        params.distinguished_name.push(DnType::CommonName, "below");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().expect("a key");
        let issuer = CertifiedIssuer::signed_by(params, key, &self.issuer).expect("signing succeeds");
        std::fs::write(&file, issuer.pem()).expect("the file is written");
        Self { issuer, file }
    }

    /// Writes a certificate and key for `host` to `dir`. Returns the files, with `accepted` as the trusted CA.
    fn issue(&self, host: &str, dir: &Path, accepted: &Self) -> TlsFiles {
        let key = KeyPair::generate().expect("a key");
        let params = CertificateParams::new(vec![host.to_owned()]).expect("a name");
        let signed = params.signed_by(&key, &self.issuer).expect("signing succeeds");
        std::fs::create_dir_all(dir).expect("a directory");
        let (certificate, key_file) = (dir.join("certificate.pem"), dir.join("key.pem"));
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
pub struct TestPki {
    dir: tempfile::TempDir,
    pub nodes: CertificateAuthority,
    pub clients: CertificateAuthority,
}

impl TestPki {
    pub fn new() -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let authority = |name: &str| CertificateAuthority::new(dir.path().join(name));
        Self { nodes: authority("nodes.pem"), clients: authority("clients.pem"), dir }
    }

    /// Creates CAs where the node CA has signed the client CA.
    fn with_shared_root() -> Self {
        let pki = Self::new();
        let clients = pki.nodes.intermediate(pki.clients.file.clone());
        Self { clients, ..pki }
    }

    fn client(&self) -> TlsFiles {
        self.client_named(CLIENT)
    }

    /// Issues a client certificate with this name.
    pub fn client_named(&self, name: &str) -> TlsFiles {
        self.clients.issue(name, &self.dir.path().join(name), &self.nodes)
    }

    /// Issues a node certificate for `HOST`, the host on which all members run.
    pub fn member(&self) -> TlsFiles {
        self.nodes.issue(HOST, &self.dir.path().join("member"), &self.nodes)
    }

    /// Starts a cluster that admits only certificates.
    async fn cluster(&self, count: u64) -> TestCluster {
        self.with_access_control_and(count, |config| config.tls.admit_tokens = false).await
    }

    /// Starts a cluster with access control enabled. Its default connections belong to the administrator.
    pub async fn with_access_control(&self, count: u64) -> TestCluster {
        self.with_access_control_and(count, |_| {}).await
    }

    /// Like [`Self::with_access_control`], but applies `change` to each node's configuration.
    pub async fn with_access_control_and(&self, count: u64, change: impl Fn(&mut Config)) -> TestCluster {
        let cluster = self.cluster_with(count, |config| {
            config.cluster.administrator = CLIENT.to_owned();
            config.tls.admit_tokens = true;
            change(config);
        });
        let cluster = cluster.await;
        // The first leader enables access control shortly after its election, with the ledger's first events.
        let deadline = Instant::now() + TIMEOUT;
        for node in &cluster.nodes {
            while node.status().await.sequence == 0 {
                assert!(Instant::now() < deadline, "access control was not enabled");
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        }
        cluster
    }

    async fn cluster_with(&self, count: u64, change: impl Fn(&mut Config)) -> TestCluster {
        let node = self.nodes.issue(HOST, &self.dir.path().join("node"), &self.nodes);
        TestCluster::start_with_dial(dial(self.client()), count, |config| {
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
async fn request_status(dial: &Dial, endpoint: &str) -> Result<(), Code> {
    let endpoint = Endpoint::from_shared(format!("http://{endpoint}")).expect("an address").timeout(TIMEOUT);
    let mut client = ClusterServiceClient::new(dial(endpoint));
    client.get_status(pb::GetStatusRequest {}).await.map(drop).map_err(|status| status.code())
}

/// Connects over TLS without a client certificate, and reads the first bytes that the node sends.
async fn without_certificate(pki: &TestPki, endpoint: &str) -> std::io::Result<usize> {
    let mut roots = RootCertStore::empty();
    roots.add(pki.nodes.issuer.der().clone()).expect("a valid CA certificate");
    let provider = counterfoil::net::tls::crypto_provider();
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
async fn tls_cluster_serves_only_clients_with_a_trusted_certificate() {
    let pki = TestPki::new();
    let cluster = pki.cluster(3).await;
    let leader = cluster.leader().await;
    // Send through a follower, which presents its own certificate to the leader.
    let follower = &cluster.nodes[(leader + 1) % 3];
    follower.accept(command(pb::command::Body::SetAccess(pb::SetAccess { enabled: false }))).await;
    set_up(follower).await;
    follower.accept(sell(ANN, 5, 100)).await;
    assert_eq!(follower.accept(buy(BOB, 5, 100)).await.order.map(|order| order.filled), Some(5));

    let endpoint = &follower.endpoint;
    assert_eq!(request_status(&dial(pki.client()), endpoint).await, Ok(()));
    assert!(request_status(&dial_tcp(), endpoint).await.is_err(), "plaintext is refused");
    let stranger = CertificateAuthority::new(pki.dir.path().join("stranger.pem"));
    let strange = stranger.issue("client", &pki.dir.path().join("strange"), &pki.nodes);
    assert!(request_status(&dial(strange), endpoint).await.is_err(), "a certificate from an unknown CA is refused");
    assert!(without_certificate(&pki, endpoint).await.is_err(), "TLS without a client certificate is refused");
    let by_name = format!("localhost:{}", endpoint.rsplit_once(':').expect("a port").1);
    assert!(
        request_status(&dial(pki.client()), &by_name).await.is_err(),
        "the node's certificate does not match this host name"
    );
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn client_certificate_is_refused_on_the_raft_port() {
    assert_raft_port_accepts_only_nodes(&TestPki::new()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn client_certificate_is_refused_on_the_raft_port_even_if_the_node_ca_signed_the_client_ca() {
    assert_raft_port_accepts_only_nodes(&TestPki::with_shared_root()).await;
}

async fn assert_raft_port_accepts_only_nodes(pki: &TestPki) {
    let cluster = pki.cluster(1).await;
    assert_eq!(request_status(&dial(pki.client()), &cluster.only().endpoint).await, Ok(()), "clients are served");
    let raft_endpoint = cluster.only().status().await.members[0].raft_endpoint.clone();
    let node = pki.nodes.issue(HOST, &pki.dir.path().join("other"), &pki.nodes);
    for (files, is_node) in [(node, true), (pki.client(), false)] {
        let endpoint = Endpoint::from_shared(format!("http://{raft_endpoint}")).expect("an address").timeout(TIMEOUT);
        let mut client = RaftServiceClient::new(dial(files)(endpoint));
        let response = client.get_state(raft::GetStateRequest::default()).await;
        // A node's request passes authentication and then fails validation, because it is empty.
        let authenticated = response.err().is_some_and(|status| status.code() == Code::InvalidArgument);
        assert_eq!(authenticated, is_node);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn renewed_certificates_are_used_without_a_restart() {
    let pki = TestPki::new();
    let cluster = pki.cluster(1).await;
    let endpoint = cluster.only().endpoint.clone();
    assert_eq!(request_status(&dial(pki.client()), &endpoint).await, Ok(()));
    let old_client = pki.clients.issue("leaver", &pki.dir.path().join("leaver"), &pki.nodes);
    // Replace both CAs and their certificates in the same files.
    let renewed = TestPki {
        nodes: CertificateAuthority::new(pki.nodes.file.clone()),
        clients: CertificateAuthority::new(pki.clients.file.clone()),
        dir: pki.dir,
    };
    renewed.nodes.issue(HOST, &renewed.dir.path().join("node"), &renewed.nodes);
    let new = dial(renewed.client());
    let deadline = Instant::now() + TIMEOUT;
    while let Err(code) = request_status(&new, &endpoint).await {
        assert!(Instant::now() < deadline, "{code:?}");
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }
    // This client trusts the new node CA, but its own certificate is from the old client CA.
    assert!(
        request_status(&dial(old_client), &endpoint).await.is_err(),
        "a certificate from the replaced CA is refused"
    );
    cluster.stop().await;
}
