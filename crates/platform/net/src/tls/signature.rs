//! Signatures made with a TLS key. A signature includes its certificate chain, so verifying it requires only the CA.
//!
//! The encoding is the signature and then each certificate, every part preceded by its length as two big-endian bytes.

use rustls::crypto::CryptoProvider;
use rustls::pki_types::CertificateDer;
use rustls::sign::SigningKey;

use super::certificate::public_key;

/// Precedes every signed message, so that no signature is valid in a TLS handshake (RFC 8446, 4.4.3) or vice versa.
const CONTEXT: &[u8] = b"counterfoil signed message v1\0";

/// Signs a message. Returns `None` if the key supports none of the provider's schemes, or a certificate exceeds 64 KiB.
pub(super) fn sign(
    message: &[u8],
    key: &dyn SigningKey,
    chain: &[CertificateDer<'_>],
    provider: &CryptoProvider,
) -> Option<Vec<u8>> {
    let signer = key.choose_scheme(&provider.signature_verification_algorithms.supported_schemes())?;
    let signature = signer.sign(&[CONTEXT, message].concat()).ok()?;
    let mut encoded = Vec::new();
    for part in std::iter::once(&signature[..]).chain(chain.iter().map(|certificate| &certificate[..])) {
        encoded.extend(u16::try_from(part.len()).ok()?.to_be_bytes());
        encoded.extend(part);
    }
    Some(encoded)
}

/// A decoded signature.
pub(super) struct Signature<'a> {
    value: &'a [u8],
    /// The signer's certificate chain, which the caller must verify.
    pub chain: Vec<CertificateDer<'a>>,
}

impl<'a> Signature<'a> {
    pub fn decode(mut encoded: &'a [u8]) -> Option<Self> {
        let mut parts = Vec::new();
        while !encoded.is_empty() {
            let (length, rest) = encoded.split_first_chunk()?;
            let part;
            (part, encoded) = rest.split_at_checked(u16::from_be_bytes(*length).into())?;
            parts.push(part);
        }
        let (value, chain) = parts.split_first()?;
        Some(Self { value, chain: chain.iter().map(|certificate| CertificateDer::from(*certificate)).collect() })
    }

    /// Returns whether the key of the chain's first certificate signed `message`.
    pub fn is_of(&self, message: &[u8], provider: &CryptoProvider) -> bool {
        let Some(key) = self.chain.first().and_then(public_key) else { return false };
        let message = [CONTEXT, message].concat();
        let algorithms = provider.signature_verification_algorithms.all;
        algorithms.iter().any(|algorithm| algorithm.verify_signature(&key, &message, self.value).is_ok())
    }
}
