//! Checks a configuration, and the files and targets that it names, without starting a node.

use crate::config::Config;
use crate::error::NodeError;
use crate::links::Links;
use counterfoil_net::tls::{Credentials, TlsError};
use counterfoil_store::archive::describe;

/// Returns the settings that are valid but unsafe, each with its remedy.
#[must_use]
pub fn warnings(config: &Config) -> Vec<String> {
    let mut warnings = Vec::new();
    if config.tls.is_on() && !config.server.strict_authorization {
        warnings.push(
            "a request with a malformed token gets the roles of its client certificate; set \
             server.strict_authorization = true, unless a reverse proxy sends its own Authorization header"
                .to_owned(),
        );
    }
    if config.tls.is_on() && !config.server.strict_command_ids {
        warnings.push(
            "one principal can use up another's idempotency keys; set server.strict_command_ids = true, once every \
             principal without a role over everything sends keys of the form PRINCIPAL/KEY"
                .to_owned(),
        );
    }
    if config.tls.is_on() && !config.server.strict_currencies {
        warnings.push(
            "a currency that is created without a scale permanently has no cents; set server.strict_currencies = true"
                .to_owned(),
        );
    }
    warnings
}

/// Checks whether a new node could start with this configuration. Returns `Ok(Some(_))` if the node could start, but
/// the other nodes would refuse its certificate.
///
/// # Errors
/// Returns the error with which startup would fail, or that of a target directory that is unavailable.
pub fn check(config: &Config) -> Result<Option<TlsError>, NodeError> {
    config.check_new()?;
    let links = Links::configured(config)?;
    config.backup.targets().probe()?;
    config.archive.targets().probe().map_err(describe)?;
    Ok(links.nodes.as_ref().and_then(Credentials::fault))
}
