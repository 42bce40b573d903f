//! The idempotency keys of a session's commands: `fix:COMPID:CLORDID`. The ledger's events carry the key, so they
//! identify the session and the ClOrdID without any state in the gateway.

use bytes::Bytes;
use counterfoil_client::api::{self, event::Body};
use counterfoil_client::derived_id;
use counterfoil_proto::keys::as_text;

/// The maximum length of a ClOrdID.
pub const CL_ORD_ID_BYTES_MAX: usize = 64;

pub fn join(comp_id: &str, cl_ord_id: &str) -> Bytes {
    ["fix:", comp_id, ":", cl_ord_id].concat().into()
}

/// Returns the CompID and the ClOrdID, if the key is from a FIX session.
pub fn split(key: &str) -> Option<(&str, &str)> {
    key.strip_prefix("fix:")?.split_once(':')
}

/// Returns the text key of a record's command; empty if it has none.
pub fn of_record(record: &api::Record) -> &str {
    let annotated = record.events.iter().find_map(|event| match &event.body {
        Some(Body::Annotated(annotations)) => Some(annotations.key.as_str()),
        _ => None,
    });
    // A key of exactly 16 bytes is its own id, and has no annotation.
    annotated.or_else(|| as_text(&record.command_id)).unwrap_or_default()
}

/// Returns the number that ties a session's orders to its cancel-on-disconnect timer: between 1 and 2^63.
pub fn session_id(comp_id: &str) -> u64 {
    (derived_id(&[b"fix", comp_id.as_bytes()]).0 as u64 >> 1).max(1)
}
