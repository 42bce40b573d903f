//! Who is let in by certificate, and by name besides.
//!
//! That a certificate's authority is the right one does not say what the certificate is for. A company's root issues those
//! of its nodes, and by way of others those of clients, or of whatever else. So where nodes speak to one another a certificate
//! has to be for a host by which one of them is reached, too: each node has such a one, or nobody could dial it.

use std::fmt;
use std::sync::{Arc, OnceLock};

use rustls::client::danger::HandshakeSignatureValid;
use rustls::client::verify_server_name;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, OtherError, SignatureScheme};

/// Says for which hosts a certificate may be, one of them; for any while that is not known.
pub type Hosts = dyn Fn() -> Option<Vec<String>> + Send + Sync;

/// The hosts for which those who come in have certificates; everybody's will do until it is set.
#[derive(Clone, Default)]
pub(super) struct Admitted(Arc<OnceLock<Box<Hosts>>>);

impl fmt::Debug for Admitted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Admitted").field("set", &self.0.get().is_some()).finish()
    }
}

impl Admitted {
    pub fn set(&self, hosts: Box<Hosts>) {
        // The first one counts: a port has one kind of guests.
        let _ = self.0.set(hosts);
    }
}

/// Why a certificate is refused whose authority is the right one.
#[derive(Debug, thiserror::Error)]
#[error("the certificate is for no host of a member")]
struct Stranger;

/// Whether a certificate is for this host.
pub(super) fn is_for(certificate: &CertificateDer<'_>, host: &str) -> bool {
    let name = ServerName::try_from(host);
    let certificate = ParsedCertificate::try_from(certificate);
    name.is_ok_and(|name| certificate.is_ok_and(|certificate| verify_server_name(&certificate, &name).is_ok()))
}

/// Asks for the chain first, and then for the name.
#[derive(Debug)]
pub(super) struct Named {
    pub chain: Arc<dyn ClientCertVerifier>,
    pub admitted: Admitted,
    pub is_mandatory: bool,
}

impl ClientCertVerifier for Named {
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
        let hosts = self.admitted.0.get().and_then(|hosts| hosts());
        if hosts.is_some_and(|hosts| !hosts.iter().any(|host| is_for(end_entity, host))) {
            return Err(CertificateError::Other(OtherError(Arc::new(Stranger))).into());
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
