//! Checks of the cluster's feature level.

use crate::cli::ctl::base::{CliError, Context};
use crate::client::api;

/// Returns whether the cluster runs at feature level 3 or later, which has item updates and exact prices.
pub async fn has_level_3(context: &Context) -> Result<bool, CliError> {
    Ok(context.client.get_status(api::GetStatusRequest::default()).await?.feature_level >= 3)
}

/// Fails below feature level 3. An older node could only report that the command has no body.
pub async fn require_level_3(context: &Context, option: &'static str, what: &str) -> Result<(), CliError> {
    let reason = format!("{what} requires feature level 3; see `cluster upgrade`");
    if has_level_3(context).await? { Ok(()) } else { Err(CliError::usage(option, reason)) }
}
