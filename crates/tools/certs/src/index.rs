//! The index of issued certificates, which renewal and revocation use.

use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::error::{CertError, at};
use crate::files;

/// The name of the index file.
const FILE: &str = "certificates.toml";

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
    /// The serial numbers, in hexadecimal, of this certificate and of those that it has replaced. Versions before 0.3.0
    /// recorded none.
    #[serde(default)]
    pub serials: Vec<String>,
    /// Whether `serials` goes back to the first certificate of this name.
    #[serde(default)]
    pub has_all_serials: bool,
}

/// The contents of the index file.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Index {
    #[serde(default)]
    pub certificate: Vec<Entry>,
}

impl Index {
    pub fn read(dir: &Path) -> Result<Self, CertError> {
        let path = dir.join(FILE);
        if !path.exists() {
            return Ok(Self::default());
        }
        let text = std::fs::read_to_string(&path).map_err(at(&path))?;
        toml::from_str(&text).map_err(|error| CertError::Index(format!("{}: {error}", path.display())))
    }

    pub fn write(&self, dir: &Path) -> Result<(), CertError> {
        let text = toml::to_string(self).map_err(|error| CertError::Index(error.to_string()))?;
        files::replace(&dir.join(FILE), &text)
    }

    /// Removes and returns the entry with this name.
    pub fn take(&mut self, name: &str) -> Option<Entry> {
        let position = self.certificate.iter().position(|entry| entry.name == name)?;
        Some(self.certificate.remove(position))
    }
}
