//! Retries of commands that `ctl` sent before version 0.5.0.
//!
//! Those versions gave three commands a value for a setting that the user had omitted. The ledger stores the fingerprint
//! of that form, so a retry gets its first result only in the same form.

use crate::client::api::{self, command::Body, event};
use crate::client::{Client, ClientError};
use crate::core::command::AuctionRules;

/// Returns the first result of a command that was rejected with `ID_REUSED`, if its id belongs to its earlier form.
/// The id is in use, or its command waits for approval, so this executes nothing.
pub async fn first_result(
    client: &Client,
    command: api::Command,
    conflicting_sequence: u64,
) -> Result<Option<api::CommandResult>, ClientError> {
    let Some(body) = command.body else { return Ok(None) };
    let Some(earlier) = earlier_form(client, body, conflicting_sequence).await else { return Ok(None) };
    let result = client.execute(api::Command { body: Some(earlier), ..command }).await?;
    Ok((result.rejection() != api::Rejection::IdReused).then_some(result))
}

async fn earlier_form(client: &Client, body: Body, sequence: u64) -> Option<Body> {
    let clear = Some(api::ClearedSettings { all: true, ..Default::default() });
    match body {
        Body::SetAccountAsset(set) if !set.reset_omitted => {
            let allowed = !set.clear.unwrap_or_default().allowed;
            Some(Body::SetAccountAsset(api::SetAccountAsset { allowed, clear, ..set }))
        }
        Body::SetAuctionRules(set) => {
            let mut rules = set.rules?;
            if rules.extensions_max == 0 && !set.clear.unwrap_or_default().extensions_max {
                rules.extensions_max = AuctionRules::default().extensions_max.into();
            }
            Some(Body::SetAuctionRules(api::SetAuctionRules { rules: Some(rules), clear, ..set }))
        }
        Body::SetPriceBands(set) => {
            let (mut bands, cleared) = (set.bands?, set.clear.unwrap_or_default());
            let stored = bands_set_at(client, sequence).await?;
            if bands.static_band == 0 && !cleared.static_band {
                bands.static_band = stored.static_band;
            }
            if bands.dynamic_band == 0 && !cleared.dynamic_band {
                bands.dynamic_band = stored.dynamic_band;
            }
            Some(Body::SetPriceBands(api::SetPriceBands { bands: Some(bands), clear, ..set }))
        }
        _ => None,
    }
}

/// Returns the bands that the command at a sequence set, unless the caller cannot read its events.
async fn bands_set_at(client: &Client, sequence: u64) -> Option<api::PriceBands> {
    // A stream from sequence 0 would wait for the next event.
    if sequence == 0 {
        return None;
    }
    client.record_events(sequence).await.ok()?.into_iter().find_map(|event| match event.body {
        Some(event::Body::PriceBandsSet(set)) => set.bands,
        _ => None,
    })
}
