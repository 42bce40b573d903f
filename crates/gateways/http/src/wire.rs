//! Reads the fields of any API message from its protobuf encoding, without building the message.
//!
//! The JSON encoders use this instead of a `DynamicMessage`, which costs several allocations and descriptor lookups per
//! field.

use std::collections::HashMap;
use std::io;
use std::sync::LazyLock;

use prost::encoding::{WireType, decode_key, decode_varint};
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};

use crate::json::pool;

/// The fields of one message type.
#[derive(Debug)]
pub struct Layout {
    /// The fields, sorted by number.
    pub fields: Vec<Field>,
    /// Indexes into `fields`, sorted by the field's name.
    pub by_name: Vec<usize>,
}

/// The properties of a field that an encoder needs.
#[derive(Debug)]
pub struct Field {
    /// The field number.
    pub number: u32,
    /// The name in the .proto file.
    pub name: String,
    pub(crate) json_name: String,
    /// The field's type.
    pub kind: Kind,
    /// The index of the field's type in `Layouts::messages`, if it is a message.
    message: Option<usize>,
    /// Whether the field is repeated.
    pub is_list: bool,
    /// Whether the field is `optional` or a member of a oneof.
    pub is_optional: bool,
    pub(crate) has_presence: bool,
    /// Whether this field is, or contains, the sequence of the last event that the enclosing message covers.
    pub(crate) holds_sequence: bool,
}

/// One value on the wire.
#[derive(Debug, Clone, Copy)]
pub enum Value<'a> {
    /// The bits of a varint or a fixed-width value.
    Number(u64),
    /// A string, a byte string or an encoded message.
    Bytes(&'a [u8]),
}

struct Layouts {
    indexes: HashMap<String, usize>,
    messages: Vec<Layout>,
}

static LAYOUTS: LazyLock<Layouts> = LazyLock::new(|| {
    let indexes: HashMap<_, _> = pool().all_messages().map(|it| it.full_name().to_owned()).zip(0..).collect();
    let field = |field: FieldDescriptor| Field {
        number: field.number(),
        name: field.name().to_owned(),
        json_name: field.json_name().to_owned(),
        kind: field.kind(),
        message: field.kind().as_message().and_then(|it| indexes.get(it.full_name()).copied()),
        is_list: field.is_list(),
        is_optional: field.containing_oneof().is_some(),
        has_presence: field.supports_presence(),
        holds_sequence: matches!(field.name(), "through_sequence" | "sequence" | "position" | "snapshot" | "change"),
    };
    let layout = |message: MessageDescriptor| {
        let mut fields: Vec<_> = message.fields().map(field).collect();
        fields.sort_by_key(|field| field.number);
        let mut by_name: Vec<_> = (0..fields.len()).collect();
        by_name.sort_by_key(|index| &fields[*index].name);
        Layout { fields, by_name }
    };
    let messages = pool().all_messages().map(layout).collect();
    Layouts { indexes, messages }
});

/// Builds the layouts now instead of on first use.
pub(crate) fn prepare() {
    LazyLock::force(&LAYOUTS);
}

impl Layout {
    /// Returns the layout of the message with this fully qualified name.
    #[must_use]
    pub fn of(name: &str) -> Option<&'static Self> {
        LAYOUTS.indexes.get(name).map(|index| &LAYOUTS.messages[*index])
    }
}

impl Field {
    /// Returns the layout of the field's type, if it is a message.
    #[must_use]
    pub fn message(&self) -> Option<&'static Layout> {
        self.message.map(|index| &LAYOUTS.messages[index])
    }
}

/// Decodes the bits of a `sint32` or `sint64`.
#[must_use]
pub const fn zigzag(bits: u64) -> i64 {
    (bits >> 1) as i64 ^ -((bits & 1) as i64)
}

/// Returns the values of the known fields, sorted by field number and with packed lists expanded.
///
/// # Errors
/// Returns an error if the encoding is invalid.
pub fn read_fields<'a>(layout: &'a Layout, mut encoded: &'a [u8]) -> io::Result<Vec<(&'a Field, Value<'a>)>> {
    let fields = &layout.fields;
    let mut values = Vec::with_capacity(fields.len());
    while !encoded.is_empty() {
        let (number, wire_type) = decode_key(&mut encoded)?;
        let value = read_value(wire_type, &mut encoded)?;
        let Ok(index) = fields.binary_search_by_key(&number, |field| field.number) else { continue };
        let field = &fields[index];
        match value {
            Value::Bytes(mut packed) if field.is_list && field.kind.wire_type() != wire_type => {
                while !packed.is_empty() {
                    values.push((field, read_value(field.kind.wire_type(), &mut packed)?));
                }
            }
            _ => values.push((field, value)),
        }
    }
    values.sort_by_key(|(field, _)| field.number);
    Ok(values)
}

fn read_value<'a>(wire_type: WireType, encoded: &mut &'a [u8]) -> io::Result<Value<'a>> {
    use bytes::Buf as _;
    Ok(match wire_type {
        WireType::Varint => Value::Number(decode_varint(encoded)?),
        WireType::SixtyFourBit => Value::Number(encoded.try_get_u64_le()?),
        WireType::ThirtyTwoBit => Value::Number(encoded.try_get_u32_le()?.into()),
        WireType::LengthDelimited => {
            let length = usize::try_from(decode_varint(encoded)?).map_err(io::Error::other)?;
            Value::Bytes(encoded.split_off(..length).ok_or(io::ErrorKind::UnexpectedEof)?)
        }
        WireType::StartGroup | WireType::EndGroup => return Err(io::ErrorKind::InvalidData.into()),
    })
}
