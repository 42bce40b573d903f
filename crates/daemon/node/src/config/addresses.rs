//! Validates a node's listen addresses. Each service needs its own, and only TLS makes one safe beyond loopback.

use std::net::SocketAddr;

use super::{Config, ConfigError, require};

impl Config {
    /// Checks that no two services share an address, and that the node listens beyond loopback only with TLS or with
    /// `node.unprotected`.
    pub(super) fn check_addresses(&self) -> Result<(), ConfigError> {
        let (clients, nodes) = (self.node.client_listen, self.node.raft_listen);
        let is_free = |address: SocketAddr, others: &[SocketAddr]| address.port() == 0 || !others.contains(&address);
        require(is_free(nodes, &[clients]), "node.raft_listen", || format!("{nodes} is already used for clients"))?;
        let mut taken = vec![clients, nodes];
        for (key, text, example) in [
            ("telemetry.metrics_listen", &self.telemetry.metrics_listen, "127.0.0.1:7600"),
            ("console.listen", &self.console.listen, "127.0.0.1:7700"),
        ] {
            if text.is_empty() {
                continue;
            }
            let address = text.parse().map_err(|_| ConfigError::BadValue {
                key: key.to_owned(),
                reason: format!("{text:?} is not a valid address; expected a value such as {example}"),
            })?;
            let other_services = if taken.len() == 2 { "clients or nodes" } else { "clients, nodes or metrics" };
            require(is_free(address, &taken), key, || format!("the address is already used for {other_services}"))?;
            taken.push(address);
        }
        self.check_exposure()
    }

    fn check_exposure(&self) -> Result<(), ConfigError> {
        if self.tls.is_on() || self.node.unprotected {
            return Ok(());
        }
        for (key, address) in [
            ("node.client_listen", Some(self.node.client_listen)),
            ("node.raft_listen", Some(self.node.raft_listen)),
            ("console.listen", self.console.address()),
            ("telemetry.metrics_listen", self.telemetry.metrics_address()),
        ] {
            require(address.is_none_or(|address| address.ip().to_canonical().is_loopback()), key, || {
                "without TLS, a node authenticates nobody and listens only on loopback: use 127.0.0.1, set the keys in \
                 [tls], or set node.unprotected = true"
                    .to_owned()
            })?;
        }
        Ok(())
    }
}
