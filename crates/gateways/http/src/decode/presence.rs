//! Field presence. JSON distinguishes a zero from an omitted field, and protobuf does not, so from API level 5 this module
//! states the difference in the fields `clear` and `full_amount`.

use counterfoil_proto::api_level::Change;
use counterfoil_proto::schema;
use prost::encoding as wire;
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};

use super::{Member, Symbols, malformed};
use crate::error::HttpError;

/// Refuses `null` for an amount that may be omitted for everything. JavaScript writes a failed calculation that way.
pub(super) fn check_null(field: &FieldDescriptor) -> Result<(), HttpError> {
    if schema::is_all_if_omitted(field) {
        return Err(malformed("must be a number, not null: omit it for the full amount"));
    }
    Ok(())
}

/// Refuses a zero that would mean something else, and notes a setting that is zero or empty.
pub(super) fn note_zero(field: &FieldDescriptor, symbols: &mut Symbols) -> Result<(), HttpError> {
    if !symbols.api_level.has(Change::FieldPresence) {
        symbols.has_zero_for_all |= schema::is_all_if_omitted(field);
        return Ok(());
    }
    if field.supports_presence() || !schema::is_kept_if_omitted(field) && !schema::is_all_if_omitted(field) {
        return Ok(());
    }
    if schema::zero_means(field).is_none() {
        symbols.cleared.push(field.name().to_owned());
        return Ok(());
    }
    let remedy =
        if schema::is_all_if_omitted(field) { "omit it for the full amount" } else { "omit it to keep the value" };
    Err(malformed(&format!("must be at least 1: {remedy}")).with_reason("OUT_OF_RANGE"))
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
