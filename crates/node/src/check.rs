//! What a node would refuse at its start, found without one: the files and the target that its configuration names.

use crate::config::Config;
use crate::error::NodeError;
use crate::links::Links;
use counterfoil_machine as machine;
use counterfoil_net::tls::{Credentials, TlsError};
use counterfoil_store::backup::objects::check_target;

/// Whether a new node could start with this configuration. Returns what is wrong with its certificate: a node starts with
/// that and is refused by the others.
///
/// # Errors
/// What it would end with.
pub fn check(config: &Config) -> Result<Option<TlsError>, NodeError> {
    config.check_new()?;
    let links = Links::configured(config)?;
    let backup = &config.backup;
    if backup.is_on() {
        check_target(&backup.target, &backup.options(), backup.key_file(), machine::environment())?;
    }
    Ok(links.nodes.as_ref().and_then(Credentials::fault))
}
