//! The fields of each request message, as tables. They let the call path inspect an encoded request without reflection.

use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};

/// The fields of a message. No request message contains itself, so a recursion over shapes is bounded.
#[derive(Debug)]
pub struct Shape {
    /// The fields, in field number order.
    fields: &'static [Field],
    /// Whether the message contains a list of messages, at any depth.
    has_lists: bool,
}

#[derive(Debug)]
struct Field {
    number: u32,
    name: &'static str,
    /// The level that added the field to its message.
    since: u32,
    content: Content,
}

#[derive(Debug, Clone, Copy)]
enum Content {
    Scalar,
    /// An enum, with the number and the level of each value that was added to it.
    Enum(&'static [(u64, u32)]),
    Message(&'static Shape),
    List {
        shape: &'static Shape,
        element_bytes: usize,
    },
}

/// A message that can occur in a request.
pub trait Shaped {
    /// The message's shape.
    const SHAPE: &'static Shape;
}

#[allow(non_upper_case_globals, reason = "each shape is named after its message")]
mod generated {
    use super::{Content, Field, Shape, Shaped};
    include!(concat!(env!("OUT_DIR"), "/shapes.rs"));
}

/// A field of a request that a feature level does not support.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnsupportedField {
    /// The field's path, such as `commands[3].new_order.trail_rate`. An unknown field appears as its number.
    pub path: String,
    /// The level that introduced the field or its value; `None` if this version does not know the field.
    pub since: Option<u32>,
}

impl Shape {
    fn field(&self, number: u32) -> Option<&Field> {
        self.fields.binary_search_by_key(&number, |field| field.number).ok().map(|index| &self.fields[index])
    }

    /// Returns the first field of an encoded message that is unknown or newer than `level`.
    #[must_use]
    pub fn first_unsupported(&self, message: &[u8], level: u32) -> Option<UnsupportedField> {
        for (position, (number, value)) in encoded_fields(message).enumerate() {
            let Some(field) = self.field(number) else {
                return Some(UnsupportedField { path: number.to_string(), since: None });
            };
            let since = field.level_of(value);
            if since > level {
                return Some(UnsupportedField { path: field.name.to_owned(), since: Some(since) });
            }
            let (Content::Message(shape) | Content::List { shape, .. }) = field.content else { continue };
            let Some(inner) = shape.first_unsupported(value, level) else { continue };
            let path = if let Content::List { .. } = field.content {
                let index = encoded_fields(message).take(position).filter(|(earlier, _)| *earlier == number).count();
                format!("{}[{index}].{}", field.name, inner.path)
            } else {
                format!("{}.{}", field.name, inner.path)
            };
            return Some(UnsupportedField { path, ..inner });
        }
        None
    }

    /// Returns a lower bound on the memory that an encoded message's lists occupy once decoded.
    pub(crate) fn memory(&self, message: &[u8]) -> usize {
        if !self.has_lists {
            return 0;
        }
        let memory = |(number, value)| match self.field(number).map(|field| field.content) {
            Some(Content::List { shape, element_bytes }) => element_bytes + shape.memory(value),
            Some(Content::Message(shape)) => shape.memory(value),
            _ => 0,
        };
        encoded_fields(message).map(memory).sum()
    }
}

impl Field {
    /// Returns the level that introduced the field with this encoded value.
    fn level_of(&self, mut value: &[u8]) -> u32 {
        let Content::Enum(added) = self.content else { return self.since };
        let mut level = self.since;
        // A list of enum values is packed.
        while !value.is_empty()
            && let Ok(number) = decode_varint(&mut value)
        {
            if let Some(&(_, since)) = added.iter().find(|(added, _)| *added == number) {
                level = level.max(since);
            }
        }
        level
    }
}

/// Returns the number and the encoded value of each field of a message, up to the first malformed one.
fn encoded_fields(mut rest: &[u8]) -> impl Iterator<Item = (u32, &[u8])> {
    std::iter::from_fn(move || {
        if rest.is_empty() {
            return None;
        }
        let (number, wire_type) = decode_key(&mut rest).ok()?;
        let length = if wire_type == WireType::LengthDelimited {
            usize::try_from(decode_varint(&mut rest).ok()?).ok()?
        } else {
            let mut after = rest;
            skip_field(wire_type, number, &mut after, DecodeContext::default()).ok()?;
            rest.len() - after.len()
        };
        Some((number, rest.split_off(..length)?))
    })
}
