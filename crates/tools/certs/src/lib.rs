//! Issues, renews and revokes TLS certificates for nodes and clients.
//!
//! A certificate directory holds two certificate authorities (CAs), one for nodes and one for clients, the certificates
//! that they issued, and an index of those certificates. Anyone with the node CA's key can impersonate any node, and
//! anyone with the client CA's key can impersonate any client. These keys are needed only to issue and revoke
//! certificates, not to run nodes or clients.
//!
//! Every change locks the directory, so several processes can use it at once.

mod authority;
mod error;
mod files;
mod index;
#[cfg(test)]
mod tests;

use std::net::IpAddr;
use std::path::{Path, PathBuf};

use counterfoil_net::tls::certificate;
use counterfoil_vocabulary::types::PrincipalName;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};

pub use self::authority::CA_DAYS;
use self::authority::{Authority, in_days};
pub use self::error::CertError;
use self::error::at;
pub use self::files::Files;
use self::index::Index;
pub use self::index::{Entry, Kind};

/// The subdirectory for the files of revoked certificates.
const REVOKED_DIR: &str = "revoked";

/// A certificate that was just issued.
#[derive(Debug, Clone)]
pub struct IssuedCertificate {
    /// Its files.
    pub files: Files,
    /// The expiry date of the CA, if the certificate ends then instead of after the requested time.
    pub shortened_to: Option<String>,
    /// Whether its key was generated for it.
    pub has_new_key: bool,
}

/// The outcome of a revocation.
#[derive(Debug, Clone)]
pub struct RevokedCertificate {
    /// The CA file, which now has the revocation list.
    pub ca_file: PathBuf,
    /// Whether the index had every serial number. Otherwise a certificate of an earlier version may still be valid.
    pub had_all_serials: bool,
}

/// A certificate directory.
#[derive(Debug, Clone)]
pub struct CertDir(PathBuf);

impl CertDir {
    /// Refers to the directory at `path`, which need not exist yet.
    pub fn at(path: &Path) -> Self {
        Self(path.to_owned())
    }

    /// Creates the directory, and each CA of which it has no trace: neither a file nor an issued certificate. Returns
    /// whether a CA was created.
    pub fn prepare(&self) -> Result<bool, CertError> {
        std::fs::create_dir_all(&self.0).map_err(at(&self.0))?;
        let _lock = files::lock(&self.0)?;
        let issued = self.list()?;
        let mut created = false;
        for kind in [Kind::Node, Kind::Client] {
            if self.ca_files(kind).is_absent() && issued.iter().all(|entry| entry.kind != kind) {
                Authority::create(kind, &self.ca_files(kind))?;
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

    /// Issues a certificate with a new key. Fails if `name` already has a certificate or a key file.
    pub fn issue(&self, kind: Kind, name: &str, hosts: &[String], days: u64) -> Result<IssuedCertificate, CertError> {
        check_name(name)?;
        hosts.iter().try_for_each(|host| check_host(host))?;
        let _lock = files::lock(&self.0)?;
        let files = self.files(name);
        if let Some(path) = [&files.certificate, &files.key].into_iter().find(|path| path.exists()) {
            let advice = "renew it with `certs renew`, revoke it with `certs revoke`, or choose another name";
            return Err(CertError::Name(format!("{} already exists; {advice}", path.display())));
        }
        // The files of another certificate may have been moved away, but its renewal would write them again.
        let clashes = |other: &&Entry| {
            let theirs = self.files(&other.name);
            theirs.key == files.certificate
                || theirs.certificate == files.key
                || (other.name == name && other.kind != kind)
        };
        if let Some(Entry { name: other, kind, .. }) = self.list()?.iter().find(clashes) {
            return Err(CertError::Name(format!("{name} would use a file of the {} certificate {other}", kind.word())));
        }
        self.sign(kind, name, hosts, days)
    }

    /// Renews the certificates that expire in less than `within` days. Each keeps its key, if the directory has it.
    /// Returns each one's outcome, because one CA may be unusable while the other is not.
    pub fn renew(&self, within: u64, days: u64) -> Result<Vec<Result<IssuedCertificate, CertError>>, CertError> {
        let _lock = files::lock(&self.0)?;
        let limit = in_days(within.min(2 * CA_DAYS)).to_string();
        let expiring = self.list()?.into_iter().filter(|entry| entry.valid_until < limit);
        Ok(expiring.map(|entry| self.sign(entry.kind, &entry.name, &entry.hosts, days)).collect())
    }

    /// Revokes the certificate `name` and those that it has replaced, and moves its files to a subdirectory, which frees
    /// the name.
    pub fn revoke(&self, name: &str) -> Result<RevokedCertificate, CertError> {
        let _lock = files::lock(&self.0)?;
        let mut index = Index::read(&self.0)?;
        let unknown = || CertError::Name(format!("no certificate is named {name:?}; `certs list` shows the names"));
        let entry = index.take(name).ok_or_else(unknown)?;
        let paths = self.files(name);
        let serials = with_serial_in(&paths.certificate, entry.serials);
        let Some(newest) = serials.last() else {
            let path = paths.certificate.display();
            return Err(CertError::Name(format!(
                "the serial number of {name} is unknown; copy its certificate to {path}"
            )));
        };
        let numbers: Option<Vec<_>> = serials.iter().map(|serial| from_hex(serial)).collect();
        let numbers =
            numbers.ok_or_else(|| CertError::Index(format!("a serial number of {name} is not hexadecimal")))?;
        let ca = self.ca_files(entry.kind);
        Authority::open(entry.kind, &ca)?.revoke(&numbers)?;
        let revoked = Self(self.0.join(REVOKED_DIR));
        std::fs::create_dir_all(&revoked.0).map_err(at(&revoked.0))?;
        let moved = revoked.files(&format!("{name}-{newest}"));
        for (from, to) in [(&paths.key, &moved.key), (&paths.certificate, &moved.certificate)] {
            if from.exists() {
                std::fs::rename(from, to).map_err(at(from))?;
            }
        }
        index.write(&self.0)?;
        Ok(RevokedCertificate { ca_file: ca.certificate, had_all_serials: entry.has_all_serials })
    }

    /// Returns the issued certificates that are not revoked.
    pub fn list(&self) -> Result<Vec<Entry>, CertError> {
        Ok(Index::read(&self.0)?.certificate)
    }

    /// Signs a certificate for the key of `name`, which is generated if it does not exist. The caller holds the lock.
    fn sign(&self, kind: Kind, name: &str, hosts: &[String], days: u64) -> Result<IssuedCertificate, CertError> {
        let authority = Authority::open(kind, &self.ca_files(kind))?;
        let mut index = Index::read(&self.0)?;
        let paths = self.files(name);
        let (earlier, has_all_serials) =
            index.take(name).map_or((Vec::new(), true), |it| (it.serials, it.has_all_serials));
        let mut serials = with_serial_in(&paths.certificate, earlier);
        if let Some(current) = serials.last().and_then(|serial| from_hex(serial))
            && authority.has_revoked(&current)?
        {
            return Err(CertError::Name(format!("{name} is revoked; run `certs revoke {name}` to free the name")));
        }
        if files::read_key(&paths.certificate).is_ok() {
            return Err(CertError::Name(format!("{} holds a private key", paths.certificate.display())));
        }
        let has_new_key = !paths.key.exists();
        let key = if has_new_key { files::create_key(&paths.key)? } else { files::read_key(&paths.key)? };
        let until = in_days(days).min(authority.valid_until);
        let signed = authority.sign(name, hosts, &key, until)?;
        serials.extend(serial_of(signed.der()));
        files::replace(&paths.certificate, &signed.pem())?;
        let valid_until = until.to_string();
        let shortened_to = (until < in_days(days)).then(|| valid_until.clone());
        index.certificate.push(Entry {
            name: name.to_owned(),
            kind,
            valid_until,
            hosts: hosts.to_vec(),
            serials,
            has_all_serials,
        });
        index.write(&self.0)?;
        Ok(IssuedCertificate { files: paths, shortened_to, has_new_key })
    }
}

fn check_name(name: &str) -> Result<(), CertError> {
    let is_file = name.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_.@".contains(&it)) && !name.starts_with('.');
    if is_file && !name.ends_with("-ca") && !name.ends_with("-ca-key") && PrincipalName::new(name).is_some() {
        return Ok(());
    }
    let rule = "must be 1 to 64 letters, digits or -_.@, and must not start with . or end in -ca or -ca-key";
    Err(CertError::Name(format!("{name:?} {rule}")))
}

/// Accepts an IP address, or a host name that may start with a wildcard label if two more labels follow.
fn check_host(host: &str) -> Result<(), CertError> {
    let invalid = CertError::Host(host.to_owned());
    match ServerName::try_from(host.strip_prefix("*.").unwrap_or(host)) {
        Ok(ServerName::DnsName(_)) if host.starts_with('*') && host.matches('.').count() < 2 => Err(invalid),
        Ok(ServerName::DnsName(_)) if !host.ends_with('.') => Ok(()),
        Ok(ServerName::IpAddress(address)) if !host.starts_with('*') && !IpAddr::from(address).is_unspecified() => {
            Ok(())
        }
        _ => Err(invalid),
    }
}

fn serial_of(certificate: &CertificateDer<'_>) -> Option<String> {
    Some(certificate::id(certificate)?.serial.iter().map(|byte| format!("{byte:02x}")).collect())
}

/// Adds the serial number of the certificate in a file, if the file has one that is not among `serials`.
fn with_serial_in(file: &Path, mut serials: Vec<String>) -> Vec<String> {
    let serial = CertificateDer::from_pem_file(file).ok().as_ref().and_then(serial_of);
    let new = serial.filter(|serial| !serials.contains(serial));
    serials.extend(new);
    serials
}

fn from_hex(text: &str) -> Option<Vec<u8>> {
    (0..text.len()).step_by(2).map(|at| u8::from_str_radix(text.get(at..at + 2)?, 16).ok()).collect()
}
