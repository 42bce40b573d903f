//! Notes about the lots that a command affected.

use super::context::Context;
use crate::cli::terminal::warn;
use crate::client::api;
use api::command::Body;
use api::set_lot::Change;

/// The maximum number of lots or items that a note names.
pub const NAMED_MAX: usize = 10;

/// Formats an item's code, or its id if the lookup fails.
pub async fn code_of(context: &mut Context, asset_id: u32) -> String {
    context.names.asset_by_id(asset_id).await.map_or_else(|_| asset_id.to_string(), |asset| asset.code)
}

/// Joins the first entries of a list that has `count` entries.
pub fn joined(named: &[String], count: usize) -> String {
    let more = if count > named.len() { format!(" and {} more", count - named.len()) } else { String::new() };
    format!("{}{more}", named.join(", "))
}

/// Prints a note that lists the lots that a command quarantined as a side effect. `SetLot` commands are skipped,
/// because `inventory expiry` prints its own note.
pub async fn note_quarantined(context: &mut Context, result: &api::CommandResult, body: Option<&Body>) {
    if result.quarantined.is_empty() || matches!(body, Some(Body::SetLot(_))) {
        return;
    }
    let mut named = Vec::new();
    for set in result.quarantined.iter().take(NAMED_MAX).filter_map(|set| set.set.as_ref()) {
        let Some(Change::Quarantine(reason)) = &set.change else { continue };
        named.push(format!("{} lot {} ({reason})", code_of(context, set.asset_id).await, set.lot));
    }
    warn(&format!(
        "quarantined {}; after inspection, use `inventory release --asset ITEM --lot LOT --reason REASON`",
        joined(&named, result.quarantined.len())
    ));
}
