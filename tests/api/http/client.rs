//! A minimal HTTP client that uses the API as a program without gRPC would.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use bytes::{Buf as _, BufMut as _, Bytes};
use counterfoil::config::Config;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::header::{AUTHORIZATION, HOST, HeaderMap};
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use serde_json::Value;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tonic::Status;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};

use crate::api::certificates::TestPki;
use crate::api::node::{TIMEOUT, TestCluster, free_address};

/// The HTTP addresses of a cluster's nodes, and the credentials to present to them.
#[derive(Clone, Default)]
pub struct HttpClient {
    pub addresses: Vec<SocketAddr>,
    tls: Option<Arc<ClientConfig>>,
    token: Option<String>,
}

impl HttpClient {
    pub async fn start(count: u64) -> (TestCluster, Self) {
        Self::start_with(count, |_| {}).await
    }

    pub async fn start_with(count: u64, change: impl Fn(&mut Config)) -> (TestCluster, Self) {
        let addresses = Mutex::default();
        let cluster = TestCluster::start_with(count, |config| {
            listen(config, &addresses);
            change(config);
        });
        (
            cluster.await,
            Self { addresses: addresses.into_inner().expect("the lock is not poisoned"), ..Self::default() },
        )
    }

    /// Starts one node with access control enabled.
    pub async fn with_access_control(pki: &TestPki) -> (TestCluster, Self) {
        Self::with_access_control_and(pki, 1, |_| {}).await
    }

    /// Starts `count` nodes with access control enabled, and applies `change` to each node's configuration.
    pub async fn with_access_control_and(
        pki: &TestPki,
        count: u64,
        change: impl Fn(&mut Config),
    ) -> (TestCluster, Self) {
        let addresses = Mutex::default();
        let cluster = pki.with_access_control_and(count, |config| {
            listen(config, &addresses);
            change(config);
        });
        let cluster = cluster.await;
        (cluster, Self { addresses: addresses.into_inner().expect("the lock is not poisoned"), ..Self::default() })
    }

    /// Returns a client for the same nodes that presents the certificate for `name`, a token, or no credentials.
    pub fn as_client(&self, pki: &TestPki, name: Option<&str>, token: Option<&str>) -> Self {
        let certificates =
            |file| CertificateDer::pem_file_iter(file).expect("a file").map(|it| it.expect("a certificate"));
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(certificates(&pki.nodes.file));
        let provider = counterfoil::net::tls::crypto_provider();
        let client = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .expect("supported TLS versions");
        let client = client.with_root_certificates(roots);
        let mut client = match name.map(|name| pki.client_named(name)) {
            Some(files) => {
                let key = PrivateKeyDer::from_pem_file(&files.key).expect("a key");
                client
                    .with_client_auth_cert(certificates(&files.certificate).collect(), key)
                    .expect("the key matches the certificate")
            }
            None => client.with_no_client_auth(),
        };
        client.alpn_protocols = vec![b"http/1.1".to_vec()];
        Self { addresses: self.addresses.clone(), tls: Some(client.into()), token: token.map(str::to_owned) }
    }

    pub async fn get(&self, node: usize, path: &str) -> (StatusCode, Value) {
        let request = Request::builder().uri(path).body(Full::default()).expect("a request");
        let (status, _, response) = self.send(node, request).await;
        (status, response)
    }

    /// Returns whether a stream can be opened at `path`.
    pub async fn is_open(&self, node: usize, path: &str) -> bool {
        let request = Request::builder().uri(path).body(Full::default()).expect("a request");
        self.open(node, request).await.status() == StatusCode::OK
    }

    pub async fn post(&self, node: usize, path: &str, json: &str) -> (StatusCode, Value) {
        let (status, _, response) = self.send(node, post(path, json)).await;
        (status, response)
    }

    pub async fn send(&self, node: usize, request: Request<Full<Bytes>>) -> (StatusCode, HeaderMap, Value) {
        let (status, headers, text) = self.read(node, request).await;
        (status, headers, serde_json::from_str(&text).expect("JSON"))
    }

    /// Sends a request and returns the response with its body unparsed.
    pub async fn read(&self, node: usize, request: Request<Full<Bytes>>) -> (StatusCode, HeaderMap, String) {
        let (parts, body) = self.open(node, request).await.into_parts();
        let text = body.collect().await.expect("a complete body").to_bytes();
        (parts.status, parts.headers, String::from_utf8(text.to_vec()).expect("text"))
    }

    pub async fn open(&self, node: usize, mut request: Request<Full<Bytes>>) -> Response<Incoming> {
        let address = self.addresses[node];
        let headers = request.headers_mut();
        headers.entry(HOST).or_insert_with(|| address.to_string().parse().expect("a host"));
        if let Some(token) = &self.token {
            headers.insert(AUTHORIZATION, format!("Bearer {token}").parse().expect("a token"));
        }
        let stream = TcpStream::connect(address).await.expect("the node is listening");
        let response = async {
            match &self.tls {
                None => exchange(stream, request).await,
                Some(tls) => {
                    let host = ServerName::try_from(address.ip().to_string()).expect("a host");
                    let stream = TlsConnector::from(tls.clone()).connect(host, stream).await.expect("a handshake");
                    exchange(stream, request).await
                }
            }
        };
        tokio::time::timeout(TIMEOUT, response).await.expect("a response in time")
    }
}

fn listen(config: &mut Config, addresses: &Mutex<Vec<SocketAddr>>) {
    let address = free_address();
    config.console.listen = address.to_string();
    addresses.lock().expect("the lock is not poisoned").push(address);
}

fn post(path: &str, json: &str) -> Request<Full<Bytes>> {
    let request = Request::builder().method(Method::POST).uri(path).header("content-type", "application/json");
    request.body(json.to_owned().into()).expect("a request")
}

async fn exchange<S: AsyncRead + AsyncWrite + Unpin + Send + 'static>(
    stream: S,
    request: Request<Full<Bytes>>,
) -> Response<Incoming> {
    let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await.expect("HTTP");
    tokio::spawn(connection.with_upgrades());
    sender.send_request(request).await.expect("a response")
}

/// A stream of server-sent events.
pub struct Events {
    body: Incoming,
    text: String,
}

impl Events {
    pub async fn get(web: &HttpClient, node: usize, path: &str, last: Option<u64>) -> Self {
        let mut request = Request::builder().uri(path);
        if let Some(last) = last {
            request = request.header("last-event-id", last);
        }
        Self::of(web.open(node, request.body(Full::default()).expect("a request")).await)
    }

    /// Subscribes to the live updates of a console page.
    pub async fn page(web: &HttpClient, node: usize, path: &str) -> Self {
        let request = Request::builder().uri(path).header("accept", "text/event-stream");
        Self::of(web.open(node, request.body(Full::default()).expect("a request")).await)
    }

    pub async fn post(web: &HttpClient, node: usize, path: &str, json: &str) -> Self {
        Self::of(web.open(node, post(path, json)).await)
    }

    fn of(response: Response<Incoming>) -> Self {
        assert_eq!(
            (response.status(), &response.headers()["content-type"]),
            (StatusCode::OK, &"text/event-stream".parse().expect("a value"))
        );
        Self { body: response.into_body(), text: String::new() }
    }

    /// Returns the id and data of the next event.
    pub async fn next(&mut self) -> Option<(Option<u64>, Value)> {
        loop {
            if let (id, Some(data)) = self.next_block().await? {
                return Some((id, data));
            }
        }
    }

    /// Returns the next event id in the stream, whether or not its event has data.
    pub async fn next_id(&mut self) -> u64 {
        let next = async {
            loop {
                if let (Some(id), _) = self.next_block().await.expect("an open stream") {
                    return id;
                }
            }
        };
        tokio::time::timeout(TIMEOUT, next).await.expect("an id in time")
    }

    /// Returns the id and data in the lines before the next empty line.
    async fn next_block(&mut self) -> Option<(Option<u64>, Option<Value>)> {
        loop {
            if let Some((event, rest)) = self.text.split_once("\n\n") {
                let field = |name| event.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
                let (id, data) = (field("id").map(|id| id.parse().expect("a number")), field("data"));
                let data = data.map(|data| serde_json::from_str(data).expect("JSON"));
                self.text = rest.to_owned();
                return Some((id, data));
            }
            let frame = tokio::time::timeout(TIMEOUT, self.body.frame()).await.expect("a frame in time")?;
            let data = frame.expect("no connection error").into_data().expect("no trailers");
            self.text += std::str::from_utf8(&data).expect("text");
        }
    }
}

/// A gRPC codec that passes messages through as raw bytes.
#[derive(Default)]
pub struct Raw;

impl Codec for Raw {
    type Encode = Bytes;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for Raw {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, message: Bytes, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put(message);
        Ok(())
    }
}

impl Decoder for Raw {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining())))
    }
}
