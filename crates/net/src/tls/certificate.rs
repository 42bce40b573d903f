//! Parses the X.509 certificate fields that rustls does not expose: the validity period and the subject's name.

use rustls::pki_types::CertificateDer;

/// ASN.1 tags (X.690) used in certificates (RFC 5280, 4.1).
const SEQUENCE: u8 = 0x30;
const UTC_TIME: u8 = 0x17;
const GENERALIZED_TIME: u8 = 0x18;
const VERSION: u8 = 0xa0;
const SET: u8 = 0x31;
const OBJECT_ID: u8 = 0x06;
const OCTETS: u8 = 0x04;
const EXTENSIONS: u8 = 0xa3;

/// The OID of the common name attribute, 2.5.4.3.
const COMMON_NAME: &[u8] = &[0x55, 0x04, 0x03];
/// The OID of the subject alternative name extension, 2.5.29.17.
const SUBJECT_NAMES: &[u8] = &[0x55, 0x1d, 0x11];
/// The tags of email, DNS and URI alternative names (RFC 5280, 4.2.1.6).
const TEXTS: [u8; 3] = [0x81, 0x82, 0x86];

/// A validity period, in seconds since the Unix epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Validity {
    pub from: u64,
    pub until: u64,
}

/// Returns a certificate's validity period, or `None` if the certificate is malformed.
pub fn validity(certificate: &CertificateDer<'_>) -> Option<Validity> {
    let mut validity = next(&mut from_validity(certificate)?, SEQUENCE)?;
    Some(Validity { from: time(&mut validity)?, until: time(&mut validity)? })
}

/// Returns a certificate's first DNS, email or URI subject alternative name, or else its common name.
pub fn name(certificate: &CertificateDer<'_>) -> Option<String> {
    let mut fields = from_validity(certificate)?;
    next(&mut fields, SEQUENCE)?;
    let subject = next(&mut fields, SEQUENCE)?;
    let extensions = std::iter::from_fn(|| element(&mut fields)).find(|(tag, _)| *tag == EXTENSIONS);
    let name = extensions.and_then(|(_, extensions)| subject_name(extensions)).or_else(|| common_name(subject))?;
    String::from_utf8(name.to_vec()).ok()
}

fn subject_name(mut extensions: &[u8]) -> Option<&[u8]> {
    let mut extensions = next(&mut extensions, SEQUENCE)?;
    let names = std::iter::from_fn(|| next(&mut extensions, SEQUENCE)).find_map(|mut extension| {
        let is_it = next(&mut extension, OBJECT_ID)? == SUBJECT_NAMES;
        // The optional `critical` flag may precede the value.
        let value = || std::iter::from_fn(|| element(&mut extension)).find(|(tag, _)| *tag == OCTETS);
        is_it.then(value)?.map(|(_, value)| value)
    });
    let mut names = next(&mut names?, SEQUENCE)?;
    std::iter::from_fn(|| element(&mut names)).find(|(tag, _)| TEXTS.contains(tag)).map(|(_, name)| name)
}

fn common_name(mut subject: &[u8]) -> Option<&[u8]> {
    std::iter::from_fn(|| next(&mut subject, SET)).find_map(|mut attributes| {
        std::iter::from_fn(|| next(&mut attributes, SEQUENCE)).find_map(|mut attribute| {
            let is_it = next(&mut attribute, OBJECT_ID)? == COMMON_NAME;
            is_it.then(|| element(&mut attribute))?.map(|(_, name)| name)
        })
    })
}

/// Returns a certificate's fields, starting at the validity.
fn from_validity<'a>(certificate: &'a CertificateDer<'_>) -> Option<&'a [u8]> {
    let mut outer = certificate.as_ref();
    let mut certificate = next(&mut outer, SEQUENCE)?;
    let mut fields = next(&mut certificate, SEQUENCE)?;
    if fields.first() == Some(&VERSION) {
        next(&mut fields, VERSION)?;
    }
    // Skip the serial number, the signature algorithm and the issuer.
    for _ in 0..3 {
        element(&mut fields)?;
    }
    Some(fields)
}

/// Reads the next DER element, and returns its tag and content.
fn element<'a>(input: &mut &'a [u8]) -> Option<(u8, &'a [u8])> {
    let (&tag, rest) = input.split_first()?;
    let (&first, mut rest) = rest.split_first()?;
    let mut len = usize::from(first & 0x7f);
    if first & 0x80 != 0 {
        let (bytes, remainder) = rest.split_at_checked(len).filter(|(bytes, _)| bytes.len() <= 4)?;
        len = bytes.iter().fold(0, |len, byte| len << 8 | usize::from(*byte));
        rest = remainder;
    }
    let (content, remainder) = rest.split_at_checked(len)?;
    *input = remainder;
    Some((tag, content))
}

fn next<'a>(input: &mut &'a [u8], tag: u8) -> Option<&'a [u8]> {
    element(input).filter(|(found, _)| *found == tag).map(|(_, content)| content)
}

/// Parses `YYMMDDHHMMSSZ` or `YYYYMMDDHHMMSSZ`.
fn time(input: &mut &[u8]) -> Option<u64> {
    let (tag, text) = element(input)?;
    let text = std::str::from_utf8(text).ok()?.strip_suffix('Z')?;
    let (year, rest) = match tag {
        UTC_TIME => {
            let year: i64 = text.get(..2)?.parse().ok()?;
            (if year < 50 { 2_000 + year } else { 1_900 + year }, text.get(2..)?)
        }
        GENERALIZED_TIME => (text.get(..4)?.parse().ok()?, text.get(4..)?),
        _ => return None,
    };
    let part = |at: usize| rest.get(at..at + 2)?.parse::<i64>().ok();
    let seconds = part(4)? * 3_600 + part(6)? * 60 + part(8)?;
    // Times before 1970 are clamped to 0.
    Some(u64::try_from(days(year, part(0)?, part(2)?) * 86_400 + seconds).unwrap_or(0))
}

/// Returns the days from 1970-01-01 to a Gregorian date. Years start in March here, so that the leap day comes last.
fn days(year: i64, month: i64, day: i64) -> i64 {
    let (year, month) = if month > 2 { (year, month - 3) } else { (year - 1, month + 9) };
    let leap_days = year.div_euclid(4) - year.div_euclid(100) + year.div_euclid(400);
    year * 365 + leap_days + (month * 153 + 2) / 5 + day - 1 - 719_468
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, DistinguishedName, DnType, KeyPair, SanType, date_time_ymd};

    use super::*;

    #[test]
    fn parses_the_validity_period() {
        for (from, until, expected) in [
            ((1975, 1, 1), (2049, 12, 31), (157_766_400, 2_524_521_600)),
            ((2024, 2, 29), (2050, 3, 1), (1_709_164_800, 2_529_705_600)),
            ((2000, 3, 1), (4096, 1, 1), (951_868_800, 67_090_118_400)),
        ] {
            let mut params = CertificateParams::new(vec!["localhost".to_owned()]).expect("a name");
            params.not_before = date_time_ymd(from.0, from.1, from.2);
            params.not_after = date_time_ymd(until.0, until.1, until.2);
            let certificate = params.self_signed(&KeyPair::generate().expect("a key")).expect("signed");
            let found = validity(certificate.der()).expect("a validity period");
            assert_eq!((found.from, found.until), expected);
            for cut in 0..certificate.der().len() {
                // Truncated input must not panic.
                let cut = CertificateDer::from(certificate.der()[..cut].to_vec());
                let _ = (validity(&cut), name(&cut));
            }
        }
        assert_eq!(validity(&CertificateDer::from(b"none".to_vec())), None);
    }

    #[test]
    fn parses_the_subject_name() {
        let signed = |names: Vec<SanType>, common: Option<&str>| {
            let mut params = CertificateParams::default();
            params.distinguished_name = DistinguishedName::new();
            params.distinguished_name.push(DnType::OrganizationName, "a bank");
            common.iter().for_each(|name| params.distinguished_name.push(DnType::CommonName, *name));
            params.subject_alt_names = names;
            let certificate = params.self_signed(&KeyPair::generate().expect("a key")).expect("signed");
            name(certificate.der())
        };
        let text = |text: &str| text.try_into().expect("ASCII");
        let address = SanType::IpAddress([10, 0, 0, 1].into());
        assert_eq!(signed(Vec::new(), Some("Ana María")).as_deref(), Some("Ana María"));
        assert_eq!(signed(vec![address.clone()], Some("ann")).as_deref(), Some("ann"), "an IP address is not a name");
        let names = vec![address, SanType::Rfc822Name(text("ann@bank")), SanType::DnsName(text("bank"))];
        assert_eq!(signed(names, Some("ann")).as_deref(), Some("ann@bank"), "the first name is used");
        assert_eq!(signed(vec![SanType::URI(text("spiffe://bank/ann"))], None).as_deref(), Some("spiffe://bank/ann"));
        assert_eq!(signed(Vec::new(), None), None);
    }
}
