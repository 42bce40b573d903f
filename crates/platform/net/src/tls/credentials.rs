//! The certificate, key and trusted CAs of one side of a connection, reloaded when their files change.
//!
//! A reload first adopts the revocation lists in the CA files. It changes nothing else if a file is unreadable or
//! invalid. Otherwise it always adopts new CAs. It does not adopt a new certificate that peers would refuse while they
//! still accept the old one. Peers refuse a certificate that has expired, is not valid yet, is revoked, comes from an
//! untrusted CA, or is for another host.

use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock};

use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, UnixTime};
use rustls::server::danger::ClientCertVerifier;
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use rustls::sign::SigningKey;
use rustls::version::TLS13;
use rustls::{ClientConfig, RootCertStore, ServerConfig};

use super::certificate::{name, validity};
use super::error::TlsError;
use super::host_verifier::{AllowedHosts, HostVerifier, Hosts, is_for};
use super::revocation::Revocations;
use super::signature::{self, Signature};
use crate::Identity;

/// The PEM files and TLS settings of one side of a connection.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct TlsFiles {
    /// The certificate, followed by any intermediate certificates.
    pub certificate: PathBuf,
    /// The certificate's private key.
    pub key: PathBuf,
    /// The trusted CAs.
    pub authorities: Vec<PathBuf>,
    /// The known hosts at which this side is reached.
    pub hosts: Vec<String>,
    /// Whether to also accept peers without a certificate. A higher layer must authenticate them.
    pub allows_no_client_cert: bool,
}

impl TlsFiles {
    /// Reads the certificate, the key and the CA files, in that order.
    fn read(&self) -> Vec<Result<Vec<u8>, TlsError>> {
        let paths = [&self.certificate, &self.key].into_iter().chain(&self.authorities);
        paths.map(|path| std::fs::read(path).map_err(|error| TlsError::new(path, error))).collect()
    }

    /// Applies the revocation lists of each readable CA file, even if another file is unusable. Returns all contents.
    fn apply_revocations(
        &self,
        read: Vec<Result<Vec<u8>, TlsError>>,
        revocations: &Revocations,
    ) -> Result<Vec<Vec<u8>>, TlsError> {
        let mut outcome = Ok(());
        for (path, pem) in self.authorities.iter().zip(&read[read.len() - self.authorities.len()..]) {
            if let Ok(pem) = pem {
                outcome = outcome.and(revocations.add(path, pem));
            }
        }
        outcome.and(read.into_iter().collect())
    }

    fn load(
        &self,
        contents: &[Vec<u8>],
        allowed_hosts: &AllowedHosts,
        revocations: &Revocations,
    ) -> Result<CredentialState, TlsError> {
        let [certificate, key, authorities @ ..] = contents else {
            return Err(TlsError::new(&self.certificate, "a certificate and a key are required"));
        };
        let chain = certificates(&self.certificate, certificate)?;
        let key = PrivateKeyDer::from_pem_slice(key).map_err(|error| TlsError::new(&self.key, error))?;
        let (mut roots, mut loaded_cas) = (RootCertStore::empty(), HashSet::new());
        let mut expiries = vec![(self.certificate.clone(), chain.iter().filter_map(until).min())];
        for (path, authority) in self.authorities.iter().zip(authorities) {
            let found = certificates(path, authority)?;
            if found.iter().any(|certificate| loaded_cas.contains(certificate)) {
                let reason = "contains a CA that is also in another CA file: nodes and clients need separate CAs";
                return Err(TlsError::new(path, reason));
            }
            for certificate in &found {
                roots.add(certificate.clone()).map_err(|error| TlsError::new(path, error))?;
            }
            // Report the latest expiry among the file's CAs, because the file may still contain an expired CA from
            // before a rotation.
            expiries.push((path.clone(), found.iter().filter_map(until).max()));
            loaded_cas.extend(found);
        }
        let (roots, provider) = (Arc::new(roots), crypto_provider());
        let unfit = |error: rustls::Error| TlsError::new(&self.certificate, error);
        let accepts = WebPkiClientVerifier::builder_with_provider(Arc::clone(&roots), Arc::clone(&provider));
        let accepts = accepts.build().map_err(|error| TlsError::new(&self.certificate, error))?;
        let verifier = Arc::new(HostVerifier {
            chain: Arc::clone(&accepts),
            revocations: revocations.clone(),
            allowed_hosts: allowed_hosts.clone(),
            is_mandatory: !self.allows_no_client_cert,
        });
        let server = ServerConfig::builder_with_provider(Arc::clone(&provider)).with_protocol_versions(&[&TLS13]);
        let server = server.map_err(unfit)?.with_client_cert_verifier(verifier);
        let mut server = server.with_single_cert(chain.clone(), key.clone_key()).map_err(unfit)?;
        server.alpn_protocols = vec![PROTOCOL.to_vec()];
        // Disable session resumption, so that a returning peer must present its certificate again. The certificate may
        // have expired in the meantime.
        server.send_tls13_tickets = 0;
        let signing_key = provider.key_provider.load_private_key(key.clone_key()).map_err(unfit)?;
        let client = ClientConfig::builder_with_provider(Arc::clone(&provider)).with_protocol_versions(&[&TLS13]);
        let client = client.map_err(unfit)?.with_root_certificates(Arc::clone(&roots));
        let mut client = client.with_client_auth_cert(chain.clone(), key).map_err(unfit)?;
        client.alpn_protocols = vec![PROTOCOL.to_vec()];
        let own_verifier = OwnCertVerifier { roots, accepts, provider, revocations: revocations.clone() };
        let (server, client) = (Arc::new(server), Arc::new(client));
        Ok(CredentialState {
            read: digest(contents.iter()),
            chain,
            signing_key,
            own_verifier,
            expiries,
            server,
            client,
        })
    }
}

/// Builds the configuration of a client that trusts `authority` and presents no certificate.
pub(super) fn config_without_client_cert(
    authority: &Path,
    revocations: &Revocations,
) -> Result<Arc<ClientConfig>, TlsError> {
    let pem = std::fs::read(authority).map_err(|error| TlsError::new(authority, error))?;
    revocations.add(authority, &pem)?;
    let mut roots = RootCertStore::empty();
    for certificate in certificates(authority, &pem)? {
        roots.add(certificate).map_err(|error| TlsError::new(authority, error))?;
    }
    let provider = crypto_provider();
    let client = ClientConfig::builder_with_provider(provider).with_protocol_versions(&[&TLS13]);
    let client = client.map_err(|error| TlsError::new(authority, error))?;
    let mut client = client.with_root_certificates(roots).with_no_client_auth();
    client.alpn_protocols = vec![PROTOCOL.to_vec()];
    Ok(Arc::new(client))
}

/// Hashes the file contents, to detect changes without keeping the key.
fn digest<'a>(contents: impl Iterator<Item = &'a Vec<u8>>) -> blake3::Hash {
    let each: Vec<u8> = contents.flat_map(|file| *blake3::hash(file).as_bytes()).collect();
    blake3::hash(&each)
}

fn certificates(path: &Path, pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem).collect();
    match found {
        Ok(found) if found.is_empty() => Err(TlsError::new(path, "the file contains no certificate")),
        found => found.map_err(|error| TlsError::new(path, error)),
    }
}

fn until(certificate: &CertificateDer<'_>) -> Option<u64> {
    validity(certificate).map(|validity| validity.until)
}

/// Returns the identity of a peer that presented the chain `presented`. `members` decides whether the peer is a node.
pub(super) fn identity(
    presented: &[CertificateDer<'static>],
    members: Option<&Credentials>,
    address: String,
) -> Identity {
    Identity {
        name: presented.first().and_then(name),
        is_certified: !presented.is_empty(),
        valid_until: presented.iter().filter_map(until).min().unwrap_or(0),
        is_member: members.is_some_and(|members| members.accepts_peer(presented)),
        address,
    }
}

/// Verifies this side's own certificate as a peer would.
#[derive(Debug)]
struct OwnCertVerifier {
    roots: Arc<RootCertStore>,
    accepts: Arc<dyn ClientCertVerifier>,
    provider: Arc<CryptoProvider>,
    revocations: Revocations,
}

impl OwnCertVerifier {
    /// Returns why every peer would refuse the certificate, whichever CAs it trusts.
    fn validity_fault(&self, chain: &[CertificateDer<'static>], now: UnixTime) -> Option<String> {
        for validity in chain.iter().filter_map(validity) {
            if validity.until <= now.as_secs() {
                return Some("the certificate has expired".to_owned());
            }
            if validity.from > now.as_secs() {
                return Some("the certificate is not valid yet".to_owned());
            }
        }
        self.revocations.lists_any(chain).then(|| "the certificate is revoked".to_owned())
    }

    /// Returns the first reason why another node would refuse the certificate.
    fn fault(&self, chain: &[CertificateDer<'static>], hosts: &[String], now: UnixTime) -> Option<String> {
        let (first, intermediates) = chain.split_first()?;
        if let Some(fault) = self.validity_fault(chain, now) {
            return Some(fault);
        }
        let algorithms = self.provider.signature_verification_algorithms.all;
        let as_server = ParsedCertificate::try_from(first).and_then(|parsed| {
            verify_server_cert_signed_by_trust_anchor(&parsed, &self.roots, intermediates, now, algorithms)
        });
        let accepted = as_server.and_then(|()| self.accepts.verify_client_cert(first, intermediates, now).map(drop));
        if let Err(error) = accepted {
            return Some(format!("the other nodes would not accept the certificate: {error}"));
        }
        let missing = hosts.iter().find(|host| !is_for(first, host));
        missing.map(|host| format!("the certificate is not valid for {host}, the host at which this node is reached"))
    }
}

/// The ALPN protocol: HTTP/2, which gRPC libraries require.
pub(super) const PROTOCOL: &[u8] = b"h2";

/// The TLS credentials currently in use. Cheap to clone; a reload affects all clones.
#[derive(Debug, Clone)]
pub struct Credentials(Arc<CredentialsInner>);

#[derive(Debug)]
struct CredentialsInner {
    files: TlsFiles,
    allowed_hosts: AllowedHosts,
    revocations: Revocations,
    loaded: RwLock<CredentialState>,
}

#[derive(Debug)]
struct CredentialState {
    read: blake3::Hash,
    chain: Vec<CertificateDer<'static>>,
    signing_key: Arc<dyn SigningKey>,
    own_verifier: OwnCertVerifier,
    expiries: Vec<(PathBuf, Option<u64>)>,
    server: Arc<ServerConfig>,
    client: Arc<ClientConfig>,
}

impl CredentialState {
    /// Replaces the newly loaded certificate with the one in `before`, but keeps the newly loaded CAs.
    fn keep_certificate(&mut self, before: &Self) {
        self.read = before.read;
        self.chain.clone_from(&before.chain);
        self.signing_key = Arc::clone(&before.signing_key);
        self.expiries[0] = before.expiries[0].clone();
        let (mut server, mut client) = (ServerConfig::clone(&self.server), ClientConfig::clone(&self.client));
        server.cert_resolver = Arc::clone(&before.server.cert_resolver);
        client.client_auth_cert_resolver = Arc::clone(&before.client.client_auth_cert_resolver);
        (self.server, self.client) = (Arc::new(server), Arc::new(client));
    }
}

impl Credentials {
    /// Loads the files.
    ///
    /// # Errors
    /// Returns a [`TlsError`] if a file is unreadable or the files do not match each other.
    pub fn load(files: TlsFiles) -> Result<Self, TlsError> {
        let allowed_hosts = AllowedHosts::default();
        let revocations = Revocations::default();
        let contents = files.apply_revocations(files.read(), &revocations)?;
        let loaded = files.load(&contents, &allowed_hosts, &revocations)?;
        Ok(Self(Arc::new(CredentialsInner { files, allowed_hosts, revocations, loaded: RwLock::new(loaded) })))
    }

    /// Additionally requires a peer's certificate to be valid for one of `hosts`.
    pub fn restrict_to_hosts(&self, hosts: Box<Hosts>) {
        self.0.allowed_hosts.set(hosts);
    }

    /// Reloads the files. Returns whether they had changed.
    ///
    /// # Errors
    /// Returns the errors of [`Self::load`], or an error if peers would refuse the new certificate but accept the old
    /// one. The old certificate then stays in use.
    pub fn renew(&self) -> Result<bool, TlsError> {
        let CredentialsInner { files, allowed_hosts, revocations, loaded } = self.0.as_ref();
        let read = files.read();
        if self.with(|loaded| loaded.read == digest(read.iter().flatten())) {
            return Ok(false);
        }
        let contents = files.apply_revocations(read, revocations)?;
        let mut new = files.load(&contents, allowed_hosts, revocations)?;
        let mut loaded = loaded.write().unwrap_or_else(PoisonError::into_inner);
        let fault = |chain| new.own_verifier.fault(chain, &files.hosts, UnixTime::now());
        // Only a node trusts the CA of its own certificate, so only a node's can be without any fault.
        let invalid = |chain| new.own_verifier.validity_fault(chain, UnixTime::now());
        let worse = invalid(&new.chain).filter(|_| invalid(&loaded.chain).is_none());
        let worse = worse.or_else(|| fault(&new.chain).filter(|_| fault(&loaded.chain).is_none()));
        if worse.is_some() {
            new.keep_certificate(&loaded);
        }
        *loaded = new;
        worse.map_or(Ok(true), |reason| Err(TlsError::new(&files.certificate, reason)))
    }

    /// Closes the open connections, so that a client connects again with the current certificate.
    pub fn close_connections(&self) {
        self.0.revocations.close_all();
    }

    /// Returns the reason why peers would currently refuse this certificate, if any. Only meaningful for a node,
    /// because the check uses this side's trusted CAs, and only a node trusts the CA of its own certificate.
    #[must_use]
    pub fn fault(&self) -> Option<TlsError> {
        let files = &self.0.files;
        let fault = self.with(|loaded| loaded.own_verifier.fault(&loaded.chain, &files.hosts, UnixTime::now()));
        fault.map(|reason| TlsError::new(&files.certificate, reason))
    }

    /// Returns an expiry time for each file, in seconds since the Unix epoch: the earliest in the certificate chain,
    /// and the latest in each CA file.
    #[must_use]
    pub fn expiries(&self) -> Vec<(PathBuf, u64)> {
        let loaded_cas = |(path, until): &(PathBuf, Option<u64>)| until.map(|until| (path.clone(), until));
        self.with(|loaded| loaded.expiries.iter().filter_map(loaded_cas).collect())
    }

    /// Returns the number of certificates that the CA files revoke.
    #[must_use]
    pub fn revoked_count(&self) -> usize {
        self.0.revocations.count()
    }

    /// Returns a hash that is equal for credentials that refuse the same revoked certificates.
    #[must_use]
    pub fn revocations_hash(&self) -> u64 {
        self.0.revocations.hash()
    }

    /// Signs a message with this side's key. Returns `None` if the key cannot sign.
    #[must_use]
    pub fn sign(&self, message: &[u8]) -> Option<Vec<u8>> {
        self.with(|loaded| signature::sign(message, &*loaded.signing_key, &loaded.chain, &loaded.own_verifier.provider))
    }

    /// Returns whether `signature` is the result of [`Self::sign`] for this message, by this side or by a peer that it
    /// accepts.
    #[must_use]
    pub fn is_signed_by_peer(&self, message: &[u8], signature: &[u8]) -> bool {
        let provider = self.with(|loaded| Arc::clone(&loaded.own_verifier.provider));
        let is_own = |chain: &[CertificateDer<'_>]| {
            self.with(|loaded| loaded.chain == chain) && !self.0.revocations.lists_any(chain)
        };
        let Some(signature) = Signature::decode(signature) else { return false };
        (is_own(&signature.chain) || self.accepts_peer(&signature.chain)) && signature.is_of(message, &provider)
    }

    pub(super) fn revocations(&self) -> Revocations {
        self.0.revocations.clone()
    }

    /// Returns whether this side accepts a peer that presents the chain `presented`.
    fn accepts_peer(&self, presented: &[CertificateDer<'_>]) -> bool {
        let Some((first, intermediates)) = presented.split_first() else { return false };
        let chain = self.with(|loaded| Arc::clone(&loaded.own_verifier.accepts));
        let verifier = HostVerifier {
            chain,
            revocations: self.revocations(),
            allowed_hosts: self.0.allowed_hosts.clone(),
            is_mandatory: true,
        };
        verifier.verify_client_cert(first, intermediates, UnixTime::now()).is_ok()
    }

    pub(super) fn server(&self) -> Arc<ServerConfig> {
        self.with(|loaded| Arc::clone(&loaded.server))
    }

    /// Returns the server configuration with HTTP/1.1 added, because not every client supports HTTP/2.
    pub(super) fn web_server(&self) -> Arc<ServerConfig> {
        let mut server = ServerConfig::clone(&self.server());
        server.alpn_protocols.push(b"http/1.1".to_vec());
        Arc::new(server)
    }

    pub(super) fn client(&self) -> Arc<ClientConfig> {
        self.with(|loaded| Arc::clone(&loaded.client))
    }

    fn with<T>(&self, read_state: impl FnOnce(&CredentialState) -> T) -> T {
        read_state(&self.0.loaded.read().unwrap_or_else(PoisonError::into_inner))
    }
}

/// Returns the cryptography of every TLS connection, which is ring's.
#[must_use]
#[expect(deprecated, reason = "the post-quantum provider, aws-lc-rs, would be a second cryptography library")]
pub fn crypto_provider() -> Arc<rustls::crypto::CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair, date_time_ymd};

    use super::*;

    type Authority = CertifiedIssuer<'static, KeyPair>;

    fn authority() -> Authority {
        let mut params = CertificateParams::new(Vec::new()).expect("no names");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        CertifiedIssuer::self_signed(params, KeyPair::generate().expect("a key")).expect("signed")
    }

    /// A directory with a node's certificate and its CA.
    struct Node(tempfile::TempDir);

    impl Node {
        fn write(&self, name: &str, content: &str) {
            std::fs::write(self.0.path().join(name), content).expect("written");
        }

        /// Writes a certificate that is valid until the year `until`.
        fn certify(&self, by: &Authority, host: &str, until: i32) -> Vec<u8> {
            let key = KeyPair::generate().expect("a key");
            let mut params = CertificateParams::new(vec![host.to_owned()]).expect("a name");
            params.not_after = date_time_ymd(until, 1, 1);
            let certificate = params.signed_by(&key, by).expect("signed");
            self.write("key", &key.serialize_pem());
            self.write("certificate", &certificate.pem());
            certificate.der().to_vec()
        }

        fn files(&self) -> TlsFiles {
            let path = |name| self.0.path().join(name);
            let (certificate, key) = (path("certificate"), path("key"));
            TlsFiles {
                certificate,
                key,
                authorities: vec![path("ca")],
                hosts: vec!["10.0.0.1".to_owned()],
                ..TlsFiles::default()
            }
        }
    }

    fn presented(credentials: &Credentials) -> Vec<u8> {
        credentials.with(|loaded| loaded.chain[0].to_vec())
    }

    #[test]
    fn invalid_certificate_does_not_replace_a_valid_one() {
        let (ours, theirs) = (authority(), authority());
        let node = Node(tempfile::tempdir().expect("a directory"));
        node.write("ca", &ours.pem());
        let good = node.certify(&ours, "10.0.0.1", 3_000);
        let credentials = Credentials::load(node.files()).expect("valid files");
        assert_eq!((credentials.fault(), credentials.renew()), (None, Ok(false)));
        for (by, host, until, word) in [
            (&ours, "10.0.0.1", 2_001, "expired"),
            (&theirs, "10.0.0.1", 3_000, "not accept"),
            (&ours, "10.0.0.2", 3_000, "not valid for 10.0.0.1"),
        ] {
            node.certify(by, host, until);
            let refused = credentials.renew().expect_err(word);
            assert!(refused.reason.contains(word), "{refused}");
            assert_eq!(credentials.renew(), Err(refused), "the error repeats until the file is replaced");
            assert_eq!((presented(&credentials), credentials.fault()), (good.clone(), None));
        }
        let better = node.certify(&ours, "10.0.0.1", 3_001);
        assert_eq!((credentials.renew(), presented(&credentials)), (Ok(true), better));
        assert_eq!(credentials.expiries()[0].1, 32_535_216_000, "3001-01-01");
    }

    #[test]
    fn a_certificate_of_an_untrusted_ca_is_kept_while_valid_and_signs_for_itself() {
        let (gateway, issuer) = (Node(tempfile::tempdir().expect("a directory")), authority());
        gateway.write("ca", &authority().pem());
        let good = gateway.certify(&issuer, "10.0.0.1", 3_000);
        let credentials = Credentials::load(gateway.files()).expect("valid files");
        gateway.certify(&issuer, "10.0.0.1", 2_001);
        assert!(credentials.renew().is_err() && presented(&credentials) == good);
        assert!(credentials.is_signed_by_peer(b"message", &credentials.sign(b"message").expect("signed")));
    }

    #[test]
    fn signature_is_valid_only_for_its_message_and_a_trusted_signer() {
        let load = |by: &Authority| {
            let node = Node(tempfile::tempdir().expect("a directory"));
            node.write("ca", &by.pem());
            node.certify(by, "10.0.0.1", 3_000);
            Credentials::load(node.files()).expect("valid files")
        };
        let ours = authority();
        let (signer, peer, stranger) = (load(&ours), load(&ours), load(&authority()));
        let signature = signer.sign(b"message").expect("signed");
        assert!(peer.is_signed_by_peer(b"message", &signature));
        assert!(!peer.is_signed_by_peer(b"other", &signature) && !stranger.is_signed_by_peer(b"message", &signature));
        for length in 0..signature.len() {
            assert!(!peer.is_signed_by_peer(b"message", &signature[..length]), "{length}");
        }
    }

    #[test]
    fn reload_adopts_a_new_ca_and_then_its_certificates() {
        let (old, new) = (authority(), authority());
        let node = Node(tempfile::tempdir().expect("a directory"));
        node.write("ca", &old.pem());
        node.certify(&old, "10.0.0.1", 3_000);
        let credentials = Credentials::load(node.files()).expect("valid files");
        node.write("ca", &new.pem());
        assert_eq!(credentials.renew(), Ok(true), "a removed CA is no longer trusted");
        assert!(credentials.fault().is_some_and(|fault| fault.reason.contains("not accept")));
        let issued = node.certify(&new, "10.0.0.1", 3_000);
        assert_eq!((credentials.renew(), presented(&credentials), credentials.fault()), (Ok(true), issued, None));
    }
}
