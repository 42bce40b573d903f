//! Reads the X.509 fields that rustls does not expose: a certificate's validity period, name, serial number and public
//! key, and the entries of a revocation list.
//!
//! The structures of RFC 5280, 4.1 are declared here and decoded by the `der` crate. Fields that are not needed stay
//! opaque, so every certificate that rustls verifies can be read. The complete types of `x509-cert` would reject some
//! valid certificates, such as a certificate with a UUID-based extension or a non-ASCII email address.

use der::asn1::{AnyRef, BitStringRef, GeneralizedTime, UtcTime};
use der::oid::ObjectIdentifier;
use der::{Decode as _, Sequence, Tag, TagNumber, Tagged as _};
use rustls::pki_types::{CertificateDer, CertificateRevocationListDer};

const COMMON_NAME: ObjectIdentifier = ObjectIdentifier::new_unwrap("2.5.4.3");
const SUBJECT_ALT_NAME: ObjectIdentifier = ObjectIdentifier::new_unwrap("2.5.29.17");
const CERTIFICATE_ISSUER: ObjectIdentifier = ObjectIdentifier::new_unwrap("2.5.29.29");

#[derive(Sequence)]
struct Certificate<'a> {
    tbs_certificate: TbsCertificate<'a>,
    signature_algorithm: AnyRef<'a>,
    signature: AnyRef<'a>,
}

#[derive(Sequence)]
struct TbsCertificate<'a> {
    #[asn1(context_specific = "0", optional = "true")]
    version: Option<u8>,
    serial_number: AnyRef<'a>,
    signature: AnyRef<'a>,
    issuer: AnyRef<'a>,
    validity: Period<'a>,
    subject: AnyRef<'a>,
    subject_public_key_info: AnyRef<'a>,
    #[asn1(context_specific = "1", tag_mode = "IMPLICIT", optional = "true")]
    issuer_unique_id: Option<BitStringRef<'a>>,
    #[asn1(context_specific = "2", tag_mode = "IMPLICIT", optional = "true")]
    subject_unique_id: Option<BitStringRef<'a>>,
    #[asn1(context_specific = "3", optional = "true")]
    extensions: Option<Vec<Extension<'a>>>,
}

#[derive(Sequence)]
struct Period<'a> {
    not_before: AnyRef<'a>,
    not_after: AnyRef<'a>,
}

#[derive(Sequence)]
struct Extension<'a> {
    id: AnyRef<'a>,
    critical: Option<bool>,
    value: AnyRef<'a>,
}

/// A validity period, in seconds since the Unix epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Validity {
    /// The start.
    pub from: u64,
    /// The end.
    pub until: u64,
}

/// Returns a certificate's validity period, or `None` if the certificate is malformed.
pub fn validity(certificate: &CertificateDer<'_>) -> Option<Validity> {
    let Period { not_before, not_after } = Certificate::from_der(certificate.as_ref()).ok()?.tbs_certificate.validity;
    Some(Validity { from: unix_seconds(not_before), until: unix_seconds(not_after) })
}

/// The issuer and serial number, which identify a certificate in a revocation list.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct CertificateId {
    /// The content of the issuer's encoded name.
    pub issuer: Vec<u8>,
    /// The serial number, big-endian.
    pub serial: Vec<u8>,
}

/// Returns a certificate's id, or `None` if the certificate is malformed.
pub fn id(certificate: &CertificateDer<'_>) -> Option<CertificateId> {
    let fields = Certificate::from_der(certificate.as_ref()).ok()?.tbs_certificate;
    Some(CertificateId { issuer: fields.issuer.value().to_vec(), serial: fields.serial_number.value().to_vec() })
}

/// Returns a certificate's public key, without its algorithm.
pub fn public_key(certificate: &CertificateDer<'_>) -> Option<Vec<u8>> {
    let info = Certificate::from_der(certificate.as_ref()).ok()?.tbs_certificate.subject_public_key_info;
    let key: BitStringRef<'_> = elements(info).nth(1)?.decode_as().ok()?;
    Some(key.as_bytes()?.to_vec())
}

/// An entry of a certificate revocation list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Revocation {
    /// The revoked certificate.
    pub id: CertificateId,
    /// The time of the revocation, in seconds since the Unix epoch.
    pub at: u64,
}

#[derive(Sequence)]
struct RevocationEntry<'a> {
    serial_number: AnyRef<'a>,
    revocation_date: AnyRef<'a>,
    extensions: Option<Vec<Extension<'a>>>,
}

/// Returns the entries of a revocation list of version 1 or 2 (RFC 5280, 5.1). Returns `None` if the list is malformed,
/// or is indirect: it has entries for the certificates of other issuers.
pub fn revoked(list: &CertificateRevocationListDer<'_>) -> Option<Vec<Revocation>> {
    let signed = elements(AnyRef::from_der(list.as_ref()).ok()?).next()?;
    let fields: Vec<AnyRef<'_>> = signed.decode_as().ok()?;
    // The sequences among the fields are the signature algorithm, the issuer and, unless there are none, the entries.
    let mut sequences = fields.into_iter().filter(|field| field.tag() == Tag::Sequence);
    let issuer = sequences.nth(1)?.value();
    let Some(entries) = sequences.next() else { return Some(Vec::new()) };
    let mut revocations = Vec::new();
    for entry in entries.decode_as::<Vec<RevocationEntry<'_>>>().ok()? {
        if entry.extensions.iter().flatten().any(|extension| is_oid(extension.id, CERTIFICATE_ISSUER)) {
            return None;
        }
        let id = CertificateId { issuer: issuer.to_vec(), serial: entry.serial_number.value().to_vec() };
        revocations.push(Revocation { id, at: unix_seconds(entry.revocation_date) });
    }
    Some(revocations)
}

/// Converts a time. A time that is invalid or before 1970 gives 0.
fn unix_seconds(time: AnyRef<'_>) -> u64 {
    let since_epoch = match time.tag() {
        Tag::UtcTime => time.decode_as::<UtcTime>().map(|time| time.to_unix_duration()),
        _ => time.decode_as::<GeneralizedTime>().map(|time| time.to_unix_duration()),
    };
    since_epoch.unwrap_or_default().as_secs()
}

/// Returns a certificate's first DNS, email or URI subject alternative name, or else its first common name.
///
/// The name's bytes are read as UTF-8 whatever their ASN.1 string type, and are never truncated or normalized.
pub fn name(certificate: &CertificateDer<'_>) -> Option<String> {
    let fields = Certificate::from_der(certificate.as_ref()).ok()?.tbs_certificate;
    let extensions = fields.extensions.unwrap_or_default();
    let name = alternative_name(&extensions).or_else(|| common_name(fields.subject))?;
    String::from_utf8(name.to_vec()).ok()
}

fn alternative_name<'a>(extensions: &[Extension<'a>]) -> Option<&'a [u8]> {
    let extension = extensions.iter().find(|extension| is_oid(extension.id, SUBJECT_ALT_NAME))?;
    let names = elements(extension.value).next().filter(|names| names.tag() == Tag::Sequence)?;
    // The tags of rfc822Name, dNSName and uniformResourceIdentifier (RFC 5280, 4.2.1.6).
    let is_text = |name: &AnyRef<'_>| {
        matches!(name.tag(), Tag::ContextSpecific { constructed: false, number: TagNumber(1 | 2 | 6) })
    };
    elements(names).find(is_text).map(AnyRef::value)
}

fn common_name(subject: AnyRef<'_>) -> Option<&[u8]> {
    // A name is a sequence of sets of attributes, and an attribute is a type followed by a value.
    let is_common_name = |attribute: &AnyRef<'_>| elements(*attribute).next().is_some_and(|id| is_oid(id, COMMON_NAME));
    let attribute = elements(subject).flat_map(elements).find(is_common_name)?;
    elements(attribute).nth(1).map(AnyRef::value)
}

fn is_oid(id: AnyRef<'_>, expected: ObjectIdentifier) -> bool {
    id.tag() == Tag::ObjectIdentifier && id.value() == expected.as_bytes()
}

/// Returns the elements inside `container` in their encoded order, up to the first one that cannot be decoded.
fn elements(container: AnyRef<'_>) -> impl Iterator<Item = AnyRef<'_>> {
    let mut rest = container.value();
    std::iter::from_fn(move || {
        let element;
        (element, rest) = AnyRef::from_der_partial(rest).ok()?;
        Some(element)
    })
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, CustomExtension, DistinguishedName, DnType, DnValue, KeyPair, date_time_ymd};

    use super::*;

    const EMAIL: u8 = 0x81;
    const DNS: u8 = 0x82;
    const URI: u8 = 0x86;
    const IP_ADDRESS: u8 = 0x87;

    fn signed(params: &CertificateParams) -> CertificateDer<'static> {
        params.self_signed(&KeyPair::generate().expect("a key")).expect("signed").der().clone()
    }

    /// Returns parameters with these alternative names, which may be invalid, and these common names.
    fn params(alternative_names: &[(u8, &[u8])], common_names: &[DnValue]) -> CertificateParams {
        let mut params = CertificateParams::default();
        params.distinguished_name = DistinguishedName::new();
        let organization = DnValue::UniversalString("a bank".try_into().expect("valid text"));
        params.distinguished_name.push(DnType::OrganizationName, organization);
        // rcgen keeps one value per attribute type, so the second common name is added under the type's numeric OID.
        for (kind, name) in [DnType::CommonName, DnType::CustomDnType(vec![2, 5, 4, 3])].into_iter().zip(common_names) {
            params.distinguished_name.push(kind, name.clone());
        }
        let encode = |tag: u8, content: &[u8]| [&[tag, content.len() as u8], content].concat();
        let names: Vec<u8> = alternative_names.iter().flat_map(|(tag, name)| encode(*tag, name)).collect();
        if !names.is_empty() {
            params.custom_extensions.push(CustomExtension::from_oid_content(&[2, 5, 29, 17], encode(0x30, &names)));
        }
        params
    }

    fn name_of(alternative_names: &[(u8, &[u8])], common_names: &[DnValue]) -> Option<String> {
        name(&signed(&params(alternative_names, common_names)))
    }

    #[test]
    fn reads_the_validity_period() {
        for (from, until, expected) in [
            ((1975, 1, 1), (2049, 12, 31), (157_766_400, 2_524_521_600)),
            ((2024, 2, 29), (2050, 3, 1), (1_709_164_800, 2_529_705_600)),
            ((2000, 3, 1), (4096, 1, 1), (951_868_800, 67_090_118_400)),
            ((1960, 1, 1), (9999, 12, 31), (0, 253_402_214_400)),
        ] {
            let mut params = params(&[], &[]);
            params.not_before = date_time_ymd(from.0, from.1, from.2);
            params.not_after = date_time_ymd(until.0, until.1, until.2);
            let found = validity(&signed(&params)).expect("a validity period");
            assert_eq!((found.from, found.until), expected);
        }
    }

    #[test]
    fn first_alternative_name_takes_precedence_over_first_common_name() {
        let common = ["Ana María".into(), "bob".into()];
        let address: (u8, &[u8]) = (IP_ADDRESS, &[10, 0, 0, 1]);
        assert_eq!(name_of(&[], &common).as_deref(), Some("Ana María"));
        assert_eq!(name_of(&[address], &common).as_deref(), Some("Ana María"), "an IP address is not a name");
        assert_eq!(name_of(&[address, (EMAIL, b"ann@bank"), (DNS, b"bank")], &common).as_deref(), Some("ann@bank"));
        assert_eq!(name_of(&[(DNS, b"bank"), (EMAIL, b"ann@bank")], &common).as_deref(), Some("bank"));
        assert_eq!(name_of(&[(URI, b"spiffe://bank/ann")], &[]).as_deref(), Some("spiffe://bank/ann"));
        assert_eq!(name_of(&[], &[]), None);
    }

    #[test]
    fn names_are_neither_truncated_nor_converted() {
        // The first three names keep their NUL bytes. A principal name cannot contain NUL, so they identify no
        // principal.
        assert_eq!(name_of(&[], &["ann\0.evil".into()]).as_deref(), Some("ann\0.evil"));
        assert_eq!(name_of(&[(DNS, b"ann\0.evil")], &["ann".into()]).as_deref(), Some("ann\0.evil"));
        let bmp = DnValue::BmpString("ann".try_into().expect("valid text"));
        assert_eq!(name_of(&[], &[bmp]).as_deref(), Some("\0a\0n\0n"));
        let teletex = DnValue::TeletexString("ann".try_into().expect("valid text"));
        assert_eq!(name_of(&[], &[teletex]).as_deref(), Some("ann"));
        assert_eq!(name_of(&[(EMAIL, "josé@bank".as_bytes())], &[]).as_deref(), Some("josé@bank"));
    }

    #[test]
    fn unreadable_name_does_not_fall_back_to_another() {
        assert_eq!(name_of(&[(EMAIL, b"jos\xe9@bank"), (DNS, b"bank")], &["ann".into()]), None);
        let universal = DnValue::UniversalString("eve".try_into().expect("valid text"));
        assert_eq!(name_of(&[], &[universal, "ann".into()]), None);
    }

    #[test]
    fn unusual_fields_do_not_hide_the_name() {
        let mut params = params(&[(DNS, b"ann")], &[]);
        params.custom_extensions[0].set_criticality(true);
        params.custom_extensions.insert(0, CustomExtension::from_oid_content(&[2, 25, u64::MAX], vec![5, 0]));
        params.serial_number = Some(vec![0xff; 32].into());
        assert_eq!(name(&signed(&params)).as_deref(), Some("ann"));
    }

    #[test]
    fn malformed_certificate_gives_nothing_and_never_panics() {
        let certificate = signed(&params(&[(DNS, b"ann")], &["ann".into()])).to_vec();
        for index in 0..certificate.len() {
            let truncated = CertificateDer::from(&certificate[..index]);
            assert_eq!((validity(&truncated), name(&truncated)), (None, None));
            let mut corrupt = certificate.clone();
            corrupt[index] ^= 0x84;
            let corrupt = CertificateDer::from(corrupt);
            let _ = (validity(&corrupt), name(&corrupt));
        }
    }
}
