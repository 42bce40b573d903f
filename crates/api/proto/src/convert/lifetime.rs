//! Converts the `expires_after_seconds` of a transfer or an order to an expiry time.
//!
//! A retry gets a later time, so the command carries a request hash that does not depend on the time.

use super::Invalid;
use super::command::command;
use crate::v1::{self as pb, command::Body};
use counterfoil_vocabulary::digest::hash64;
use counterfoil_vocabulary::types::Timestamp;
use counterfoil_vocabulary::{Command, Encode as _};

const NANOSECONDS_PER_SECOND: u64 = 1_000_000_000;

/// Returns whether the command's expiry depends on the present time.
#[inline]
#[must_use]
pub fn has_lifetime(wire: &pb::Command) -> bool {
    match &wire.body {
        Some(Body::Transfer(it)) => it.expires_after_seconds != 0,
        Some(Body::NewOrder(it)) => it.expires_after_seconds != 0,
        Some(Body::BuyPurchase(it)) => it.order.as_ref().is_some_and(|order| order.expires_after_seconds != 0),
        Some(Body::ReverseTransfer(it)) => it.transfer.as_ref().is_some_and(|it| it.expires_after_seconds != 0),
        _ => false,
    }
}

/// Validates and converts a command that [has a lifetime](has_lifetime), which begins at `start`.
///
/// # Errors
/// Returns [`Invalid`] for the first invalid field.
pub fn command_at(wire: &pb::Command, start: Timestamp) -> Result<Command, Invalid> {
    let mut request = with_expiry_time(wire, Timestamp(0))?.to_bytes();
    request.extend_from_slice(b"lifetime");
    let mut command = with_expiry_time(wire, start)?;
    command.annotations.get_or_insert_default().request_hash = Some(hash64(&request));
    Ok(command)
}

fn with_expiry_time(wire: &pb::Command, start: Timestamp) -> Result<Command, Invalid> {
    let mut wire = wire.clone();
    if let Some((path, seconds, expires_at)) = wire.body.as_mut().and_then(expiry_fields) {
        if *expires_at != 0 {
            return Err(Invalid::not_allowed("expires_after_seconds", "must not be set with expires_at").within(path));
        }
        *expires_at = start.0.saturating_add(u64::from(std::mem::take(seconds)) * NANOSECONDS_PER_SECOND);
    }
    command(&wire).map_err(name_lifetime_field)
}

/// Attributes an error in the computed `expires_at` to the field that the client sent.
fn name_lifetime_field(mut invalid: Invalid) -> Invalid {
    if let Some(parent) = invalid.field.strip_suffix(".expires_at") {
        invalid.field = format!("{parent}.expires_after_seconds");
    }
    invalid
}

/// Returns the path of the message that has the expiry, its `expires_after_seconds` and its `expires_at`.
fn expiry_fields(body: &mut Body) -> Option<(&'static str, &mut u32, &mut u64)> {
    match body {
        Body::Transfer(it) => Some(("transfer", &mut it.expires_after_seconds, &mut it.expires_at)),
        Body::NewOrder(it) => Some(("new_order", &mut it.expires_after_seconds, &mut it.expires_at)),
        Body::BuyPurchase(buy) => {
            let it = buy.order.as_mut()?;
            Some(("buy_purchase.order", &mut it.expires_after_seconds, &mut it.expires_at))
        }
        Body::ReverseTransfer(reverse) => {
            let it = reverse.transfer.as_mut()?;
            Some(("reverse_transfer.transfer", &mut it.expires_after_seconds, &mut it.expires_at))
        }
        _ => None,
    }
}
