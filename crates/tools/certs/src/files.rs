//! The files of a certificate directory. A key is never replaced, and any other file is replaced atomically.

use std::fs::{File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, fchown};
use std::path::{Path, PathBuf};

use rcgen::KeyPair;

use crate::error::{CertError, at};

/// The paths of a certificate and its private key.
#[derive(Debug, Clone)]
pub struct Files {
    /// The certificate, in PEM format.
    pub certificate: PathBuf,
    /// The private key, in PEM format.
    pub key: PathBuf,
}

impl Files {
    pub(crate) fn is_absent(&self) -> bool {
        !self.certificate.exists() && !self.key.exists()
    }
}

/// Locks a directory against other processes until the result is dropped.
pub fn lock(dir: &Path) -> Result<File, CertError> {
    let file = File::open(dir).map_err(at(dir))?;
    file.lock().map_err(at(dir))?;
    Ok(file)
}

pub fn read_key(path: &Path) -> Result<KeyPair, CertError> {
    let pem = std::fs::read_to_string(path).map_err(at(path))?;
    KeyPair::from_pem(&pem).map_err(|error| at(path)(io::Error::other(format!("not a PKCS #8 private key: {error}"))))
}

/// Generates a key in a new file that other users cannot read. Fails if the file exists.
pub fn create_key(path: &Path) -> Result<KeyPair, CertError> {
    let key = KeyPair::generate()?;
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path).map_err(at(path))?;
    file.write_all(key.serialize_pem().as_bytes()).and_then(|()| file.sync_all()).map_err(at(path))?;
    Ok(key)
}

/// Creates or replaces a file, so that a reader sees either content in full. A replacement keeps the file's mode and, if
/// the user may set it, its owner.
pub fn replace(path: &Path, text: &str) -> Result<(), CertError> {
    let write = || {
        // Replace the target of a symbolic link, not the link.
        let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        let partial = path.with_extension("partial");
        let mut file = File::create(&partial)?;
        if let Ok(before) = std::fs::metadata(&path) {
            let _ = fchown(&file, Some(before.uid()), Some(before.gid()));
            file.set_permissions(before.permissions())?;
        }
        file.write_all(text.as_bytes())?;
        file.sync_all()?;
        std::fs::rename(partial, path)
    };
    write().map_err(at(path))
}
