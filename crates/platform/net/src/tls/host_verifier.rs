//! Client certificate verification that also checks revocation and the host name.
//!
//! A signature from a trusted CA does not show that a certificate belongs to a node: a company's root CA may issue node
//! certificates and, through intermediates, certificates for clients or anything else. So between nodes, a certificate
//! must also be valid for the host of a member. Every node's certificate meets this requirement, because otherwise no
//! peer could connect to that node.

use std::fmt;
use std::sync::{Arc, OnceLock};

use rustls::client::danger::HandshakeSignatureValid;
use rustls::client::verify_server_name;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, OtherError, SignatureScheme};

use super::revocation::Revocations;

/// Returns the allowed hosts; a certificate must be valid for one of them. `None` (not known yet) allows any host.
pub type Hosts = dyn Fn() -> Option<Vec<String>> + Send + Sync;

/// The hosts allowed in the certificates of incoming connections. Any host is allowed until this is set.
#[derive(Clone, Default)]
pub(super) struct AllowedHosts(Arc<OnceLock<Box<Hosts>>>);

impl fmt::Debug for AllowedHosts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Admitted").field("set", &self.0.get().is_some()).finish()
    }
}

impl AllowedHosts {
    pub fn set(&self, hosts: Box<Hosts>) {
        // Only the first call has an effect: a port serves one kind of peer.
        let _ = self.0.set(hosts);
    }
}

/// The error for a certificate that has a trusted CA but no allowed host.
#[derive(Debug, thiserror::Error)]
#[error("the certificate is not valid for the host of any cluster member")]
struct UnknownHostError;

/// Returns whether a certificate is valid for `host`.
pub(super) fn is_for(certificate: &CertificateDer<'_>, host: &str) -> bool {
    let name = ServerName::try_from(host);
    let certificate = ParsedCertificate::try_from(certificate);
    name.is_ok_and(|name| certificate.is_ok_and(|certificate| verify_server_name(&certificate, &name).is_ok()))
}

/// Verifies the certificate chain, that it is not revoked, and the host name.
#[derive(Debug)]
pub(super) struct HostVerifier {
    pub chain: Arc<dyn ClientCertVerifier>,
    pub revocations: Revocations,
    pub allowed_hosts: AllowedHosts,
    pub is_mandatory: bool,
}

impl ClientCertVerifier for HostVerifier {
    fn client_auth_mandatory(&self) -> bool {
        self.is_mandatory
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.chain.root_hint_subjects()
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        let verified = self.chain.verify_client_cert(end_entity, intermediates, now)?;
        if self.revocations.lists_any(std::iter::once(end_entity).chain(intermediates)) {
            return Err(CertificateError::Revoked.into());
        }
        let hosts = self.allowed_hosts.0.get().and_then(|hosts| hosts());
        if hosts.is_some_and(|hosts| !hosts.iter().any(|host| is_for(end_entity, host))) {
            return Err(CertificateError::Other(OtherError(Arc::new(UnknownHostError))).into());
        }
        Ok(verified)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.chain.verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.chain.verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.chain.supported_verify_schemes()
    }
}
