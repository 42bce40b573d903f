//! The idempotency keys of a session's commands: `fix:COMPID:CLORDID`. The ledger's events carry the key, so they
//! identify the session and the ClOrdID without any state in the gateway. With a schedule, a ClOrdID is unique only
//! within a trading day, and the key is `fix:COMPID@YYYYMMDD:CLORDID`.

use bytes::Bytes;
use counterfoil_client::api::{self, event::Body};
use counterfoil_client::derived_id;
use counterfoil_proto::keys::as_text;

/// The maximum length of a ClOrdID.
pub const CL_ORD_ID_BYTES_MAX: usize = 64;

/// The start of every key.
pub const PREFIX: &str = "fix:";

/// The parts of a key.
#[derive(Debug, Clone, Copy)]
pub struct Key<'a> {
    pub comp_id: &'a str,
    /// The trading day, as YYYYMMDD; 0 for a session without a schedule.
    pub day: u32,
    pub cl_ord_id: &'a str,
}

impl<'a> Key<'a> {
    /// Returns `None` unless the key is from a FIX session.
    pub fn parse(key: &'a str) -> Option<Self> {
        let (session, cl_ord_id) = key.strip_prefix(PREFIX)?.split_once(':')?;
        let (comp_id, day) = session.split_once('@').unwrap_or((session, "0"));
        Some(Self { comp_id, day: day.parse().ok()?, cl_ord_id })
    }

    pub fn to_bytes(self) -> Bytes {
        let Self { comp_id, day, cl_ord_id } = self;
        if day == 0 { format!("fix:{comp_id}:{cl_ord_id}") } else { format!("fix:{comp_id}@{day}:{cl_ord_id}") }.into()
    }
}

/// Returns the trading day in a key, or 0 if it has none.
pub fn day_of(key: &str) -> u32 {
    Key::parse(key).map_or(0, |key| key.day)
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

/// Returns the number that tags a session's orders, and is the id of its lease: between 1 and 2^63.
pub fn session_id(comp_id: &str) -> u64 {
    (derived_id(&[b"fix", comp_id.as_bytes()]).0 as u64 >> 1).max(1)
}
