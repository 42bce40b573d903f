//! A certificate authority (CA): creating and validating it, and signing certificates and revocation lists.

use std::path::PathBuf;

use chrono::{DateTime, Datelike as _, Days, NaiveDate};
use counterfoil_machine as machine;
use counterfoil_net::tls::certificate::{self, CertificateId, Revocation};
use rcgen::{
    BasicConstraints, Certificate, CertificateParams, CertificateRevocationListParams, DistinguishedName, DnType,
    ExtendedKeyUsagePurpose, IsCa, Issuer, KeyIdMethod, KeyPair, KeyUsagePurpose, RevokedCertParams, date_time_ymd,
};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, CertificateRevocationListDer};

use crate::error::{CertError, at};
use crate::files::{self, Files};
use crate::index::Kind;

/// The validity of a CA certificate, in days.
pub const CA_DAYS: u64 = 3_650;

const LIST_BEGIN: &str = "-----BEGIN X509 CRL-----";
const LIST_END: &str = "-----END X509 CRL-----";

/// Converts a date to midnight UTC at its start. It is a macro because rcgen does not export the type of its times.
macro_rules! midnight {
    ($date:expr) => {{
        let date: NaiveDate = $date;
        date_time_ymd(date.year(), date.month() as u8, date.day() as u8)
    }};
}

/// A CA whose key matches a certificate that is valid now.
pub struct Authority {
    kind: Kind,
    issuer: Issuer<'static, KeyPair>,
    /// The CA's name, as its certificates and revocation lists have it.
    name: Vec<u8>,
    /// The file of the CA's certificate, which also holds its revocation list.
    file: PathBuf,
    pub valid_until: NaiveDate,
}

impl Authority {
    /// Creates the files of a new CA.
    pub fn create(kind: Kind, paths: &Files) -> Result<(), CertError> {
        let key = files::create_key(&paths.key)?;
        let certificate = valid_until(parameters(kind), in_days(CA_DAYS)).self_signed(&key)?;
        files::replace(&paths.certificate, &certificate.pem())
    }

    /// Reads and validates a CA. During a rotation, its certificate file also holds the certificates of other CAs.
    pub fn open(kind: Kind, paths: &Files) -> Result<Self, CertError> {
        let unusable = |path: &PathBuf, reason: String| CertError::Authority { path: path.clone(), reason };
        if let Some(missing) = [&paths.certificate, &paths.key].into_iter().find(|path| !path.exists()) {
            let advice = "put it back, or use an empty directory to create a new CA";
            return Err(unusable(missing, format!("this file of the {} CA is missing; {advice}", kind.word())));
        }
        let key = files::read_key(&paths.key)?;
        let pem = std::fs::read(&paths.certificate).map_err(at(&paths.certificate))?;
        let has_key = |it: &CertificateDer<'_>| certificate::public_key(it).as_deref() == Some(key.public_key_raw());
        let own = CertificateDer::pem_slice_iter(&pem).flatten().filter(has_key);
        let own = own.filter_map(|it| Some((certificate::validity(&it)?, certificate::id(&it)?, it)));
        let fail = |reason: String| Err(unusable(&paths.certificate, reason));
        let Some((validity, id, own)) = own.max_by_key(|(validity, ..)| validity.until) else {
            return fail(format!("the file has no certificate for the key {}", paths.key.display()));
        };
        if certificate::name(&own) != Some(common_name(kind)) {
            return fail(format!(
                "this is not a {} CA that `certs` created; use the tool that created it",
                kind.word()
            ));
        }
        let valid_until = date_of(validity.until);
        if valid_until <= in_days(0) {
            return fail(format!("the CA expired on {valid_until}; create a new CA in an empty directory"));
        }
        if date_of(validity.from) > in_days(0) {
            return fail(format!("the CA is valid only from {}; check this machine's clock", date_of(validity.from)));
        }
        let issuer = Issuer::new(parameters(kind), key);
        Ok(Self { kind, issuer, name: id.issuer, file: paths.certificate.clone(), valid_until })
    }

    /// Signs a certificate for `key`, with a random serial number.
    pub fn sign(
        &self,
        name: &str,
        hosts: &[String],
        key: &KeyPair,
        until: NaiveDate,
    ) -> Result<Certificate, CertError> {
        let mut params = valid_until(CertificateParams::new(hosts)?, until);
        params.distinguished_name = named(name);
        params.serial_number = Some([machine::random(), machine::random()].map(u64::to_be_bytes).concat().into());
        // RFC 5280 requires the authority key identifier (4.2.1.1), and recommends the subject key identifier
        // (4.2.1.2), which rcgen writes together with the basic constraints.
        params.use_authority_key_identifier_extension = true;
        params.is_ca = IsCa::ExplicitNoCa;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        // Nodes also connect to each other as TLS clients.
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        params.extended_key_usages.extend((self.kind == Kind::Node).then_some(ExtendedKeyUsagePurpose::ServerAuth));
        Ok(params.signed_by(key, &self.issuer)?)
    }

    /// Adds serial numbers to the revocation list in the CA's certificate file. The list itself is the record of
    /// earlier revocations, so losing the index cannot undo one.
    pub fn revoke(&self, serials: &[Vec<u8>]) -> Result<(), CertError> {
        let (others, mut revocations) = self.split_file()?;
        for serial in serials {
            if revocations.iter().all(|earlier| earlier.id.serial != *serial) {
                let id = CertificateId { issuer: self.name.clone(), serial: serial.clone() };
                revocations.push(Revocation { id, at: machine::unix_ms() / 1_000 });
            }
        }
        let entry = |revocation: Revocation| RevokedCertParams {
            serial_number: revocation.id.serial.into(),
            revocation_time: midnight!(date_of(revocation.at)),
            reason_code: None,
            invalidity_date: None,
        };
        let list = CertificateRevocationListParams {
            this_update: midnight!(in_days(0)),
            next_update: midnight!(self.valid_until),
            // The list only grows, so its length increases with each version, as RFC 5280 (5.2.3) requires.
            crl_number: (revocations.len() as u64).into(),
            issuing_distribution_point: None,
            revoked_certs: revocations.into_iter().map(entry).collect(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        files::replace(&self.file, &format!("{}\n{}", others.trim_end(), list.signed_by(&self.issuer)?.pem()?))
    }

    /// Returns whether the CA's list has this serial number.
    pub fn has_revoked(&self, serial: &[u8]) -> Result<bool, CertError> {
        Ok(self.split_file()?.1.iter().any(|revocation| revocation.id.serial == serial))
    }

    /// Returns the text of the CA's certificate file without this CA's revocation lists, and the entries of those lists.
    fn split_file(&self) -> Result<(String, Vec<Revocation>), CertError> {
        let text = std::fs::read_to_string(&self.file).map_err(at(&self.file))?;
        let (mut others, mut revocations) = (String::new(), Vec::new());
        for part in text.split_inclusive(LIST_END) {
            let (before, list) = part.split_at(part.find(LIST_BEGIN).unwrap_or(part.len()));
            others += before;
            if list.is_empty() {
                continue;
            }
            let malformed = || CertError::Authority {
                path: self.file.clone(),
                reason: "a revocation list is malformed".to_owned(),
            };
            let der = CertificateRevocationListDer::from_pem_slice(list.as_bytes()).map_err(|_| malformed())?;
            let entries = certificate::revoked(&der).ok_or_else(malformed)?;
            match entries.first() {
                Some(first) if first.id.issuer == self.name => revocations.extend(entries),
                _ => others += list,
            }
        }
        Ok((others, revocations))
    }
}

/// The name must not change: the issuer's name is rebuilt from it whenever an existing CA signs.
fn common_name(kind: Kind) -> String {
    format!("Counterfoil's authority for {}s", kind.word())
}

/// Returns the parameters of a CA certificate. Like the name, the key identifier method must not change.
fn parameters(kind: Kind) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = named(&common_name(kind));
    params.key_identifier_method = KeyIdMethod::Sha256;
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params
}

fn named(name: &str) -> DistinguishedName {
    let mut distinguished = DistinguishedName::new();
    distinguished.push(DnType::CommonName, name);
    distinguished
}

fn date_of(unix_seconds: u64) -> NaiveDate {
    DateTime::from_timestamp(unix_seconds.cast_signed(), 0).map_or(NaiveDate::MAX, |time| time.date_naive())
}

/// Returns the date `days` days from today, in UTC.
pub fn in_days(days: u64) -> NaiveDate {
    date_of(machine::unix_ms() / 1_000).checked_add_days(Days::new(days)).unwrap_or(NaiveDate::MAX)
}

/// Sets the validity to start yesterday, to tolerate slow clocks, and to end at the start of the day `until`.
fn valid_until(mut params: CertificateParams, until: NaiveDate) -> CertificateParams {
    params.not_before = midnight!(in_days(0) - Days::new(1));
    params.not_after = midnight!(until);
    params
}
