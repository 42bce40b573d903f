//! The `[tls]` section: the node's certificate and the certificate authorities (CAs) that it trusts.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::{ConfigError, require};
use counterfoil_net::tls::TlsFiles;

/// TLS settings. The files are in PEM format; set all of them or none.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct TlsConfig {
    /// This node's certificate, valid for the hosts at which it is reached, followed by any intermediate certificates.
    pub certificate_file: PathBuf,
    /// Its private key.
    pub key_file: PathBuf,
    /// The CA of the nodes' certificates.
    pub node_ca_file: PathBuf,
    /// The CA of the clients' certificates.
    pub client_ca_file: PathBuf,
    /// Whether to also accept clients without a certificate. They must authenticate with a token.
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

    /// Returns whether TLS is enabled.
    #[must_use]
    pub fn is_on(&self) -> bool {
        self.keys().iter().any(|(_, path)| !path.as_os_str().is_empty())
    }

    /// If TLS is enabled, checks that all files are set and that the node CA and client CA files differ. If one CA
    /// issued both kinds of certificate, a client would be accepted as a node.
    pub(super) fn check(&self) -> Result<(), ConfigError> {
        if !self.is_on() {
            return Ok(());
        }
        for (key, path) in self.keys() {
            require(!path.as_os_str().is_empty(), key, || {
                "must be set, because another file in [tls] is set".to_owned()
            })?;
        }
        require(self.node_ca_file != self.client_ca_file, "tls.client_ca_file", || {
            "must differ from tls.node_ca_file, or a client would be accepted as a node".to_owned()
        })
    }

    /// Returns the TLS files for connections between nodes. `hosts` are the hosts at which this node is reached.
    #[must_use]
    pub fn among_nodes(&self, hosts: Vec<String>) -> TlsFiles {
        self.files([&self.node_ca_file].into_iter(), hosts, false)
    }

    /// Returns the TLS files for the client API. The client API also accepts the certificates of nodes, because nodes
    /// forward requests to the leader.
    #[must_use]
    pub fn for_clients(&self, hosts: Vec<String>) -> TlsFiles {
        self.files([&self.node_ca_file, &self.client_ca_file].into_iter(), hosts, self.admit_tokens)
    }

    fn files<'a>(
        &self,
        authorities: impl Iterator<Item = &'a PathBuf>,
        hosts: Vec<String>,
        allows_no_client_cert: bool,
    ) -> TlsFiles {
        let (certificate, key) = (self.certificate_file.clone(), self.key_file.clone());
        TlsFiles { certificate, key, authorities: authorities.cloned().collect(), hosts, allows_no_client_cert }
    }
}
