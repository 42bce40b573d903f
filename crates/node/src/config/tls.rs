//! The section `[tls]`: the certificate that a node shows, and whose it accepts.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::{ConfigError, require};
use counterfoil_net::tls::TlsFiles;

/// Certificates, as files in PEM: all of them, or none.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct TlsConfig {
    /// This node's certificate, for the hosts by which it is reached, and those between it and its authority.
    pub certificate_file: PathBuf,
    /// Its private key.
    pub key_file: PathBuf,
    /// The authority of the nodes' certificates.
    pub node_ca_file: PathBuf,
    /// The authority of the clients' certificates.
    pub client_ca_file: PathBuf,
    /// Lets clients in without a certificate, who have to show a token then.
    pub admit_tokens: bool,
}

impl TlsConfig {
    fn keys(&self) -> [(&'static str, &Path); 4] {
        [
            ("tls.certificate_file", &self.certificate_file),
            ("tls.key_file", &self.key_file),
            ("tls.node_ca_file", &self.node_ca_file),
            ("tls.client_ca_file", &self.client_ca_file),
        ]
    }

    /// Whether connections are secured.
    #[must_use]
    pub fn is_on(&self) -> bool {
        self.keys().iter().any(|(_, path)| !path.as_os_str().is_empty())
    }

    /// A node without one of them would let somebody in whom it does not know.
    pub(super) fn check(&self) -> Result<(), ConfigError> {
        if !self.is_on() {
            return Ok(());
        }
        for (key, path) in self.keys() {
            require(!path.as_os_str().is_empty(), key, || "it is not set, and another key of [tls] is".to_owned())?;
        }
        require(self.node_ca_file != self.client_ca_file, "tls.client_ca_file", || {
            "it is the authority of the nodes, too: a client would be let in as a node".to_owned()
        })
    }

    /// What a node that is reached by these hosts shows to the others, and whom it takes for one.
    #[must_use]
    pub fn among_nodes(&self, hosts: Vec<String>) -> TlsFiles {
        self.files([&self.node_ca_file].into_iter(), hosts, false)
    }

    /// What it shows to clients, and whom it serves. Nodes are clients, too: they pass on what the leader has to do.
    #[must_use]
    pub fn for_clients(&self, hosts: Vec<String>) -> TlsFiles {
        self.files([&self.node_ca_file, &self.client_ca_file].into_iter(), hosts, self.admit_tokens)
    }

    fn files<'a>(
        &self,
        authorities: impl Iterator<Item = &'a PathBuf>,
        hosts: Vec<String>,
        admits_uncertified: bool,
    ) -> TlsFiles {
        let (certificate, key) = (self.certificate_file.clone(), self.key_file.clone());
        TlsFiles { certificate, key, authorities: authorities.cloned().collect(), hosts, admits_uncertified }
    }
}
