//! Issues and renews TLS certificates for nodes and clients.
//!
//! A certificate directory holds two certificate authorities (CAs), one for nodes and one for clients, the certificates
//! that they issued, and an index of those certificates that is used for renewal. Anyone with the node CA's key can
//! impersonate any node, and anyone with the client CA's key can impersonate any client. These keys are needed only to
//! issue certificates, not to run nodes or clients.

use std::fs::Permissions;
use std::io::Write as _;
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _, fchown};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use chrono::{DateTime, Datelike as _, Days, Utc};
use counterfoil_core::types::PrincipalName;
use counterfoil_machine as machine;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyIdMethod,
    KeyPair, KeyUsagePurpose, date_time_ymd,
};
use serde::{Deserialize, Serialize};

/// The validity of a CA certificate, in days.
pub const CA_DAYS: u64 = 3_650;
/// The name of the index file that lists the issued certificates.
const INDEX_FILE: &str = "certificates.toml";

/// An error from a certificate directory.
#[derive(Debug, thiserror::Error)]
pub enum CertError {
    /// The certificate's name is invalid or already in use.
    #[error("{0}")]
    Name(String),
    /// A key or certificate could not be generated.
    #[error("failed to generate a certificate: {0}")]
    Generate(rcgen::Error),
    /// The index of issued certificates could not be parsed or serialized.
    #[error("invalid certificate index: {0}")]
    Index(String),
    /// A file or directory could not be read or written.
    #[error("{path}: {source}")]
    File {
        /// The file or directory.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
}

/// The kind of holder that a certificate is issued to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// A node, identified by its host names and addresses.
    Node,
    /// A client, identified by its principal name.
    Client,
}

impl Kind {
    /// Returns `node` or `client`.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Node => "node",
            Self::Client => "client",
        }
    }

    /// Returns the parameters of this kind's CA certificate. The name and the key identifier method must not change:
    /// the issuer's name and key identifier are rebuilt from them whenever an existing CA signs a certificate.
    fn ca(self) -> CertificateParams {
        let mut params = CertificateParams::default();
        params.distinguished_name = named(&format!("Counterfoil's authority for {}s", self.word()));
        params.key_identifier_method = KeyIdMethod::Sha256;
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        params
    }
}

/// The contents of the index file.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Index {
    #[serde(default)]
    certificate: Vec<Entry>,
}

/// The index entry of an issued certificate.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Entry {
    /// The certificate's common name, which is also the stem of its file names.
    pub name: String,
    /// Whether the certificate is for a node or a client.
    pub kind: Kind,
    /// The expiry date, such as `2027-01-31`.
    pub valid_until: String,
    /// The host names and IP addresses of a node.
    #[serde(default)]
    pub hosts: Vec<String>,
}

/// The paths of a certificate and its private key.
#[derive(Debug, Clone)]
pub struct Files {
    /// The certificate, in PEM format.
    pub certificate: PathBuf,
    /// The private key, in PEM format.
    pub key: PathBuf,
}

/// A certificate directory.
#[derive(Debug, Clone)]
pub struct CertDir(PathBuf);

impl CertDir {
    /// Refers to the directory at `path`, which need not exist yet.
    pub fn at(path: &Path) -> Self {
        Self(path.to_owned())
    }

    /// Creates the directory and both CAs unless they exist. Returns whether a CA was created.
    pub fn prepare(&self) -> Result<bool, CertError> {
        let mut created = false;
        std::fs::create_dir_all(&self.0).map_err(|source| CertError::File { path: self.0.clone(), source })?;
        for kind in [Kind::Node, Kind::Client] {
            let files = self.ca_files(kind);
            if !files.certificate.exists() {
                let key = KeyPair::generate().map_err(CertError::Generate)?;
                let params = until(kind.ca(), CA_DAYS);
                let certificate = params.self_signed(&key).map_err(CertError::Generate)?;
                write_secret(&files.key, &key.serialize_pem())?;
                write(&files.certificate, &certificate.pem())?;
                created = true;
            }
        }
        Ok(created)
    }

    /// Returns the files of the CA for `kind`.
    pub fn ca_files(&self, kind: Kind) -> Files {
        self.files(&format!("{}-ca", kind.word()))
    }

    /// Returns the files of the certificate `name`.
    pub fn files(&self, name: &str) -> Files {
        Files { certificate: self.0.join(format!("{name}.pem")), key: self.0.join(format!("{name}-key.pem")) }
    }

    /// Issues a certificate. Fails if `name` already has one.
    pub fn issue_new(&self, kind: Kind, name: &str, hosts: &[String], days: u64) -> Result<Files, CertError> {
        let files = self.files(name);
        if files.certificate.exists() || files.key.exists() {
            let path = files.certificate.display();
            let reason = format!("{path} already exists; renew it with `certs renew`, or choose another name");
            return Err(CertError::Name(reason));
        }
        self.issue(kind, name, hosts, days)
    }

    /// Issues a certificate, replacing any existing certificate with the same name.
    pub fn issue(&self, kind: Kind, name: &str, hosts: &[String], days: u64) -> Result<Files, CertError> {
        let is_file =
            name.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_.@".contains(&it)) && !name.starts_with('.');
        if !is_file || name.ends_with("-ca") || PrincipalName::new(name).is_none() {
            let reason =
                format!("{name:?} must be 1 to 64 letters, digits or -_.@, and must not start with . or end in -ca");
            return Err(CertError::Name(reason));
        }
        let mut params = until(CertificateParams::new(hosts).map_err(CertError::Generate)?, days);
        params.distinguished_name = named(name);
        // RFC 5280 requires the authority key identifier (4.2.1.1), and recommends the subject key identifier
        // (4.2.1.2), which rcgen writes together with the basic constraints.
        params.use_authority_key_identifier_extension = true;
        params.is_ca = IsCa::ExplicitNoCa;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        // Nodes also connect to each other as TLS clients.
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        params.extended_key_usages.extend((kind == Kind::Node).then_some(ExtendedKeyUsagePurpose::ServerAuth));
        let (ca, files) = (self.ca_files(kind), self.files(name));
        let key = std::fs::read_to_string(&ca.key);
        let key = key.map_err(|source| CertError::File { path: ca.key.clone(), source })?;
        let issuer = Issuer::new(kind.ca(), KeyPair::from_pem(&key).map_err(CertError::Generate)?);
        let key = KeyPair::generate().map_err(CertError::Generate)?;
        let certificate = params.signed_by(&key, &issuer).map_err(CertError::Generate)?;
        write_secret(&files.key, &key.serialize_pem())?;
        write(&files.certificate, &certificate.pem())?;
        let mut issued = self.read_index()?;
        issued.certificate.retain(|entry| entry.name != name);
        let (name, hosts) = (name.to_owned(), hosts.to_vec());
        issued.certificate.push(Entry { name, kind, valid_until: day(days), hosts });
        let text = toml::to_string(&issued).map_err(|error| CertError::Index(error.to_string()))?;
        write(&self.0.join(INDEX_FILE), &text)?;
        Ok(files)
    }

    /// Returns the issued certificates.
    pub fn list(&self) -> Result<Vec<Entry>, CertError> {
        Ok(self.read_index()?.certificate)
    }

    /// Returns the issued certificates that expire in less than `days` days.
    pub fn expiring(&self, days: u64) -> Result<Vec<Entry>, CertError> {
        let limit = day(days);
        Ok(self.list()?.into_iter().filter(|entry| entry.valid_until < limit).collect())
    }

    fn read_index(&self) -> Result<Index, CertError> {
        let path = self.0.join(INDEX_FILE);
        if !path.exists() {
            return Ok(Index::default());
        }
        let text = std::fs::read_to_string(&path).map_err(|source| CertError::File { path: path.clone(), source })?;
        toml::from_str(&text).map_err(|error| CertError::Index(format!("{}: {error}", path.display())))
    }
}

fn named(name: &str) -> DistinguishedName {
    let mut distinguished = DistinguishedName::new();
    distinguished.push(DnType::CommonName, name);
    distinguished
}

/// Returns the time `days` days from now.
fn date(days: u64) -> DateTime<Utc> {
    let now = machine::time_of_day().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
    let now = DateTime::from_timestamp(now.cast_signed(), 0).unwrap_or_default();
    now.checked_add_days(Days::new(days)).unwrap_or(now)
}

fn day(days: u64) -> String {
    date(days).date_naive().to_string()
}

/// Sets the validity to start yesterday, to tolerate slow clocks, and to end `days` days from today. Both times are
/// midnight UTC at the start of the day.
fn until(mut params: CertificateParams, days: u64) -> CertificateParams {
    let at = |date: DateTime<Utc>| date_time_ymd(date.year(), date.month() as u8, date.day() as u8);
    params.not_before = at(date(0).checked_sub_days(Days::new(1)).unwrap_or_default());
    params.not_after = at(date(days));
    params
}

fn write(path: &Path, text: &str) -> Result<(), CertError> {
    std::fs::write(path, text).map_err(|source| CertError::File { path: path.to_owned(), source })
}

/// Writes a private key that other users cannot read. A replacement keeps the old file's owner, group and group read
/// permission, so a node that could read the old key can read the new one.
fn write_secret(path: &Path, text: &str) -> Result<(), CertError> {
    let file_error = |source| CertError::File { path: path.to_owned(), source };
    let before = std::fs::metadata(path).ok();
    // Remove the old file first: overwriting a world-readable file would keep its mode.
    match std::fs::remove_file(path) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => return Err(file_error(error)),
        _ => {}
    }
    let file = std::fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
    let mut file = file.map_err(file_error)?;
    // If the old ownership cannot be restored, the file stays readable only by the current user.
    if let Some(before) = before.filter(|before| fchown(&file, Some(before.uid()), Some(before.gid())).is_ok()) {
        file.set_permissions(Permissions::from_mode(0o600 | (before.mode() & 0o040))).map_err(file_error)?;
    }
    file.write_all(text.as_bytes()).map_err(file_error)
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_net::tls::{Credentials, TlsFiles};
    use rustls::pki_types::CertificateDer;
    use rustls::pki_types::pem::PemObject as _;

    #[test]
    fn renewed_key_stays_group_readable_but_not_world_readable() {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let path = dir.path().join("key.pem");
        let written = || {
            write_secret(&path, "secret").expect("written");
            std::fs::metadata(&path).expect("the file exists").mode() & 0o777
        };
        assert_eq!(written(), 0o600);
        std::fs::set_permissions(&path, Permissions::from_mode(0o666)).expect("changed");
        assert_eq!(written(), 0o640);
    }

    /// The encodings of the two key identifier extensions, without the 20-byte identifier that ends each.
    const SUBJECT_KEY_ID: &[u8] = &[6, 3, 0x55, 0x1d, 14, 4, 22, 4, 20];
    const AUTHORITY_KEY_ID: &[u8] = &[6, 3, 0x55, 0x1d, 35, 4, 24, 0x30, 22, 0x80, 20];

    fn key_id(files: &Files, extension: &[u8]) -> Vec<u8> {
        let certificate = CertificateDer::from_pem_file(&files.certificate).expect("a certificate");
        let found = certificate.windows(extension.len() + 20).find_map(|bytes| bytes.strip_prefix(extension));
        found.expect("the certificate has the extension").to_vec()
    }

    #[test]
    fn certificate_identifies_the_key_of_a_new_or_released_ca() {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let certs = CertDir::at(dir.path());
        // The CA for nodes is one that version 0.1.0 created. `prepare` creates a new CA for clients.
        let released = certs.ca_files(Kind::Node);
        write(&released.certificate, include_str!("../testdata/node-ca.pem")).expect("written");
        write(&released.key, include_str!("../testdata/node-ca-key.pem")).expect("written");
        certs.prepare().expect("the other CA is created");
        for kind in [Kind::Node, Kind::Client] {
            let files = certs.issue(kind, kind.word(), &[], 1).expect("issued");
            let ca_key_id = key_id(&certs.ca_files(kind), SUBJECT_KEY_ID);
            assert_eq!(key_id(&files, AUTHORITY_KEY_ID), ca_key_id);
            assert_ne!(key_id(&files, SUBJECT_KEY_ID), ca_key_id);
        }
    }

    #[test]
    fn issued_certificate_loads_and_can_be_renewed() {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let certs = CertDir::at(dir.path());
        certs.prepare().expect("the CAs are created");
        let issue = |days| certs.issue(Kind::Node, "node1", &["127.0.0.1".to_owned()], days).expect("issued");
        let Files { certificate, key } = issue(1);
        let authorities = vec![certs.ca_files(Kind::Node).certificate];
        let hosts = vec!["127.0.0.1".to_owned()];
        let credentials = Credentials::load(TlsFiles { certificate, key, authorities, hosts, ..TlsFiles::default() });
        let credentials = credentials.expect("the key matches the certificate");
        assert_eq!(credentials.fault(), None);
        issue(100);
        assert_eq!(credentials.renew(), Ok(true));
        assert_eq!(credentials.fault(), None);
        assert_eq!(certs.list().expect("a list").len(), 1);
        assert!(
            certs.issue_new(Kind::Client, "node1", &[], 1).is_err(),
            "a client certificate must not replace a node's"
        );
        for bad in ["", "../x", "node-ca", ".x", "a b"] {
            assert!(certs.issue(Kind::Client, bad, &[], 1).is_err(), "{bad:?}");
        }
    }
}
