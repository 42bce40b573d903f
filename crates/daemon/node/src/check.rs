//! Checks a configuration, and the files and targets that it names, without starting a node.

use crate::config::Config;
use crate::error::NodeError;
use crate::links::Links;
use counterfoil_net::tls::{Credentials, TlsError};
use counterfoil_store::archive::describe;
use counterfoil_store::{Disk, identity};

/// Checks whether a new node could start with this configuration. Returns `Ok(Some(_))` if the node could start, but
/// the other nodes would refuse its certificate.
///
/// # Errors
/// Returns the error with which startup would fail, or that of a target directory that is unavailable.
pub fn check(config: &Config) -> Result<Option<TlsError>, NodeError> {
    config.check_new()?;
    if matches!(identity::read(&Disk::real(), &config.node.data_dir), Ok(None)) {
        config.check_administrator()?;
    }
    let links = Links::configured(config)?;
    config.backup.targets().probe()?;
    config.archive.targets().probe().map_err(describe)?;
    Ok(links.nodes.as_ref().and_then(Credentials::fault))
}
