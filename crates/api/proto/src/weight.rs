//! Estimates the memory that a request would occupy once decoded, from its encoded bytes.
//!
//! An empty message in a list takes 2 bytes on the wire and a few hundred in memory. A request of the maximum size
//! could therefore expand 100-fold, before validation rejects its first element.

use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};

/// The maximum ratio of a request's decoded size to its encoded size, beyond [`MEMORY_ALLOWANCE`].
const EXPANSION_RATIO_MAX: usize = 16;

/// The memory that any request may occupy, whatever its encoded size. A valid command with a one-byte key expands by
/// more than the maximum ratio, so this allowance is large enough for a full batch of such commands.
const MEMORY_ALLOWANCE: usize = 2 << 20;

/// Requests below this size are not checked, because they use little memory whatever they contain.
pub const ESTIMATED_BYTES_MIN: usize = 16 << 10;

/// The maximum nesting depth to inspect. It exceeds that of every message in the API.
const DEPTH_MAX: usize = 16;

/// The fields of a message that contain lists of messages, at any depth.
#[derive(Debug)]
pub struct Shape {
    /// The fields, in field number order.
    pub fields: &'static [Field],
}

/// A field that is, or contains, a list of messages.
#[derive(Debug)]
pub struct Field {
    /// The field number.
    pub number: u32,
    /// The in-memory size of each element. Zero if the field is not a list and is stored inline in its parent.
    pub bytes: usize,
    /// The shape of the field's message type.
    pub shape: &'static Shape,
}

/// A message whose shape is known.
pub trait Shaped {
    /// The message's shape.
    const SHAPE: &'static Shape;
}

/// Returns whether a request of `encoded_len` bytes may occupy `memory` bytes once decoded.
pub const fn is_allowed(memory: usize, encoded_len: usize) -> bool {
    memory.saturating_sub(MEMORY_ALLOWANCE) / EXPANSION_RATIO_MAX <= encoded_len
}

/// Returns a lower bound on the memory that a message's lists occupy once decoded. Malformed input is counted up to the
/// first error.
#[must_use]
pub fn memory(shape: &Shape, message: &[u8]) -> usize {
    let mut rest = message;
    estimate(shape, &mut rest, 0)
}

fn estimate(shape: &Shape, rest: &mut &[u8], depth: usize) -> usize {
    let mut sum = 0_usize;
    while !rest.is_empty() {
        let Ok((number, wire_type)) = decode_key(rest) else { break };
        let field = shape.fields.iter().find(|field| field.number == number);
        let Some(field) = field.filter(|_| wire_type == WireType::LengthDelimited && depth < DEPTH_MAX) else {
            if skip_field(wire_type, number, rest, DecodeContext::default()).is_err() {
                break;
            }
            continue;
        };
        let length = decode_varint(rest).ok().and_then(|length| usize::try_from(length).ok());
        let Some((mut content, remainder)) = length.and_then(|length| rest.split_at_checked(length)) else { break };
        *rest = remainder;
        sum = sum.saturating_add(field.bytes);
        if !field.shape.fields.is_empty() {
            sum = sum.saturating_add(estimate(field.shape, &mut content, depth + 1));
        }
    }
    sum
}

include!(concat!(env!("OUT_DIR"), "/shapes.rs"));

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::v1 as pb;
    use pb::command::Body;

    fn times(message: &pb::SubmitRequest) -> usize {
        let bytes = message.encode_to_vec();
        memory(pb::SubmitRequest::SHAPE, &bytes) / bytes.len()
    }

    fn batch(body: Body) -> pb::SubmitRequest {
        let command = pb::Command { id: vec![7; 16].into(), linked: false, body: Some(body) };
        pb::SubmitRequest { commands: vec![command; 1_000] }
    }

    #[test]
    fn only_empty_messages_exceed_the_expansion_ratio() {
        let empty = pb::SubmitRequest { commands: vec![pb::Command::default(); 1_000] };
        assert_eq!(memory(pb::SubmitRequest::SHAPE, &empty.encode_to_vec()), 1_000 * size_of::<pb::Command>());
        assert!(times(&empty) > 2 * EXPANSION_RATIO_MAX);
        let small = pb::VoidPending { transfer_id: vec![7; 16].into() };
        assert!(times(&batch(Body::VoidPending(small))) < EXPANSION_RATIO_MAX, "smallest valid command");
        let line = |line| pb::DefineBom { lines: vec![line; 500], ..Default::default() };
        let real = line(pb::BomLine { component_id: 9, quantity: 1, ..Default::default() });
        assert!(times(&batch(Body::DefineBom(real))) < EXPANSION_RATIO_MAX, "small numbers");
        assert!(times(&batch(Body::DefineBom(line(pb::BomLine::default())))) > EXPANSION_RATIO_MAX);
    }

    #[test]
    fn a_full_batch_of_the_smallest_valid_commands_is_allowed() {
        let is_accepted = |command: pb::Command, count| {
            let bytes = pb::SubmitRequest { commands: vec![command; count] }.encode_to_vec();
            is_allowed(memory(pb::SubmitRequest::SHAPE, &bytes), bytes.len())
        };
        let keyed = |body| pb::Command { id: vec![b'k'].into(), linked: false, body: Some(body) };
        assert!(is_accepted(keyed(Body::SetAccess(pb::SetAccess::default())), 8_190));
        let legs =
            vec![pb::Leg { debit_account_id: 1, credit_account_id: 2, asset_id: 1, ..Default::default() }; 1_000];
        assert!(is_accepted(keyed(Body::Transaction(pb::Transaction { legs, ..Default::default() })), 500));
        assert!(!is_accepted(pb::Command::default(), 100_000));
    }

    #[test]
    fn malformed_input_is_estimated_up_to_the_first_error() {
        let whole = batch(Body::Transfer(pb::Transfer::default())).encode_to_vec();
        for end in 0..200 {
            assert!(memory(pb::SubmitRequest::SHAPE, &whole[..end]) <= 10 * size_of::<pb::Command>());
        }
        assert_eq!(memory(pb::SubmitRequest::SHAPE, &[0xff; 64]), 0);
    }
}
