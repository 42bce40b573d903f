//! Field presence. JSON distinguishes a zero from an omitted field, and protobuf does not, so this module states the
//! difference in the fields `clear` and `full_amount`.
//!
//! An amount of 0 or null is passed on without `full_amount`. The services refuse it, unless it is a retry.

use counterfoil_proto::{schema, v1 as pb};
use prost::encoding as wire;
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};

use super::{Member, Symbols, malformed};
use crate::error::HttpError;

/// Notes a setting that is zero or empty, and refuses a zero that would mean something else.
pub(super) fn note_zero(field: &FieldDescriptor, symbols: &mut Symbols) -> Result<(), HttpError> {
    if field.supports_presence() || !schema::is_kept_if_omitted(field) {
        return Ok(());
    }
    if schema::zero_means(field).is_some() {
        let can_clear = schema::descriptor::<pb::ClearedSettings>().get_field_by_name(field.name()).is_some();
        let removal = if can_clear { ", or name it in clear to remove it" } else { "" };
        let why = format!("must be at least 1: omit it to keep the value{removal}");
        return Err(malformed(&why).with_reason("OUT_OF_RANGE"));
    }
    symbols.cleared.push(field.name().to_owned());
    Ok(())
}

/// Appends `full_amount` or `clear` to an encoded message that has such a field. `given` has the members of its object.
pub(super) fn complete(descriptor: &MessageDescriptor, given: &[Member], cleared: &mut Vec<String>, out: &mut Vec<u8>) {
    if let Some(full) = descriptor.get_field_by_name("full_amount")
        && !given.iter().any(|member| member.field == full || schema::is_all_if_omitted(&member.field))
    {
        wire::bool::encode(full.number(), &true, out);
    }
    if !cleared.is_empty()
        && let Some(clear) = descriptor.get_field_by_name("clear")
        && let Kind::Message(settings) = clear.kind()
    {
        let mut flags = Vec::new();
        for flag in cleared.drain(..).filter_map(|name| settings.get_field_by_name(&name)) {
            wire::bool::encode(flag.number(), &true, &mut flags);
        }
        // A decoder merges this with a `clear` that the request has.
        wire::bytes::encode(clear.number(), &flags, out);
    }
}
