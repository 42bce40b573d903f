//! What a request takes in memory once it is decoded, told from its bytes before.
//!
//! An empty message in a list takes two bytes on the wire and some hundred in memory, so that a request which is as large as
//! it may be would take a hundred times as much, only to be refused by its first element.

use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};

/// How many times its own size a request may take in memory. Whatever has a meaning has an id and a body, and takes less.
pub const MEMORY_TIMES_MAX: usize = 16;

/// Smaller requests are not weighed: they take little, whatever they hold.
pub const WEIGHED_BYTES_MIN: usize = 16 << 10;

/// Messages within messages, deeper than any that there is.
const DEPTH_MAX: usize = 16;

/// The fields of a message that hold lists of messages, at whatever depth.
#[derive(Debug)]
pub struct Shape {
    /// In the order of their numbers.
    pub fields: &'static [Field],
}

/// Such a field.
#[derive(Debug)]
pub struct Field {
    /// Its number.
    pub number: u32,
    /// What each element takes in memory; nothing when it is no list, and takes its place in the message around it.
    pub bytes: usize,
    /// What it holds.
    pub shape: &'static Shape,
}

/// A message whose shape is known.
pub trait Shaped {
    /// Its shape.
    const SHAPE: &'static Shape;
}

/// What the lists of a message take in memory, at least; what is no message counts as far as it is one.
#[must_use]
pub fn memory(shape: &Shape, message: &[u8]) -> usize {
    let mut rest = message;
    weigh(shape, &mut rest, 0)
}

fn weigh(shape: &Shape, rest: &mut &[u8], depth: usize) -> usize {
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
        let Some((mut content, behind)) = length.and_then(|length| rest.split_at_checked(length)) else { break };
        *rest = behind;
        sum = sum.saturating_add(field.bytes);
        if !field.shape.fields.is_empty() {
            sum = sum.saturating_add(weigh(field.shape, &mut content, depth + 1));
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
    fn what_has_no_content_weighs_far_more_than_what_has() {
        let empty = pb::SubmitRequest { commands: vec![pb::Command::default(); 1_000] };
        assert_eq!(memory(pb::SubmitRequest::SHAPE, &empty.encode_to_vec()), 1_000 * size_of::<pb::Command>());
        assert!(times(&empty) > 2 * MEMORY_TIMES_MAX);
        let small = pb::VoidPending { transfer_id: vec![7; 16].into() };
        assert!(times(&batch(Body::VoidPending(small))) < MEMORY_TIMES_MAX, "the smallest that can be meant");
        let line = |line| pb::DefineBom { lines: vec![line; 500], ..Default::default() };
        let real = line(pb::BomLine { component_id: 9, quantity: 1, ..Default::default() });
        assert!(times(&batch(Body::DefineBom(real))) < MEMORY_TIMES_MAX, "small numbers");
        assert!(times(&batch(Body::DefineBom(line(pb::BomLine::default())))) > MEMORY_TIMES_MAX);
    }

    #[test]
    fn bytes_that_are_no_message_are_weighed_to_where_they_are_one() {
        let whole = batch(Body::Transfer(pb::Transfer::default())).encode_to_vec();
        for end in 0..200 {
            assert!(memory(pb::SubmitRequest::SHAPE, &whole[..end]) <= 10 * size_of::<pb::Command>());
        }
        assert_eq!(memory(pb::SubmitRequest::SHAPE, &[0xff; 64]), 0);
    }
}
