//! Converts a response from protobuf to JSON without building a message in between.
//!
//! A test checks that the output equals prost-reflect's for every message of the API.

use std::io;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use prost_reflect::{Kind, MessageDescriptor};
use serde::Serialize;

use crate::wire::{Field, Layout, Value, read_fields, zigzag};

/// The typical size of JSON as a multiple of the size of protobuf, for the initial capacity of the output.
const EXPANSION: usize = 5;

/// Returns a message from the services as JSON. For a stream message, also returns the sequence of the last event that
/// the message covers, unless its `continues` flag says that the rest follows in the next message.
///
/// # Errors
/// Returns an error if `encoded` is not a message of this type.
pub fn to_json(descriptor: &MessageDescriptor, encoded: &[u8]) -> io::Result<(Vec<u8>, Option<u64>)> {
    let layout = Layout::of(descriptor.full_name()).ok_or(io::ErrorKind::NotFound)?;
    let mut json = Vec::with_capacity(encoded.len() * EXPANSION);
    let sequence = write_message(layout, encoded, &mut json)?;
    Ok((json, sequence))
}

fn write_message(layout: &Layout, encoded: &[u8], out: &mut Vec<u8>) -> io::Result<Option<u64>> {
    let (mut sequence, mut continues) = (None, false);
    out.push(b'{');
    for values in read_fields(layout, encoded)?.chunk_by(|a, b| a.0.number == b.0.number) {
        let Some(&(field, last)) = values.last() else { continue };
        if !field.is_list && !field.has_presence && matches!(last, Value::Number(0) | Value::Bytes([])) {
            continue;
        }
        out.push(b'"');
        out.extend_from_slice(field.json_name.as_bytes());
        out.extend_from_slice(b"\":");
        if field.is_list {
            out.push(b'[');
            for (_, value) in values {
                write_value(field, *value, out)?;
                out.push(b',');
            }
            close(b']', out);
        } else if field.message().is_some() && values.len() > 1 {
            return Err(io::Error::other(format!("the field {} occurs twice", field.json_name)));
        } else {
            sequence = sequence.or(write_value(field, last, out)?.filter(|_| field.holds_sequence));
            continues |= field.json_name == "continues";
        }
        out.push(b',');
    }
    close(b'}', out);
    Ok(sequence.filter(|_| !continues))
}

fn close(bracket: u8, out: &mut Vec<u8>) {
    out.pop_if(|last| *last == b',');
    out.push(bracket);
}

/// Writes one value as JSON. Returns the value if it is a number. If it is a message, returns the sequence of the last
/// event that the message covers.
fn write_value(field: &Field, value: Value, out: &mut Vec<u8>) -> io::Result<Option<u64>> {
    match (value, field.message(), &field.kind) {
        (Value::Number(bits), _, kind) => return write_number(kind, bits, out).map(|()| Some(bits)),
        (Value::Bytes(bytes), Some(layout), _) => return write_message(layout, bytes, out),
        (Value::Bytes(bytes), _, Kind::String) => write(str::from_utf8(bytes).map_err(io::Error::other)?, out)?,
        (Value::Bytes(bytes), _, Kind::Bytes) => write(BASE64_STANDARD.encode(bytes), out)?,
        _ => return Err(io::ErrorKind::InvalidData.into()),
    }
    Ok(None)
}

fn write_number(kind: &Kind, bits: u64, out: &mut Vec<u8>) -> io::Result<()> {
    match kind {
        Kind::Bool => write(bits != 0, out),
        Kind::Uint32 | Kind::Fixed32 => write(bits as u32, out),
        Kind::Int32 | Kind::Sfixed32 => write(bits as i32, out),
        Kind::Sint32 => write(zigzag(bits) as i32, out),
        Kind::Uint64 | Kind::Fixed64 => write_quoted(bits, out),
        Kind::Int64 | Kind::Sfixed64 => write_quoted(bits as i64, out),
        Kind::Sint64 => write_quoted(zigzag(bits), out),
        Kind::Enum(descriptor) => match descriptor.get_value(bits as i32) {
            Some(value) => write(value.name(), out),
            None => write(bits as i32, out),
        },
        Kind::Double => match f64::from_bits(bits) {
            f64::INFINITY => write("Infinity", out),
            f64::NEG_INFINITY => write("-Infinity", out),
            number if number.is_nan() => write("NaN", out),
            number => write(number, out),
        },
        // The API has no `float` fields.
        Kind::Float | Kind::String | Kind::Bytes | Kind::Message(_) => Err(io::ErrorKind::InvalidData.into()),
    }
}

fn write(value: impl Serialize, out: &mut Vec<u8>) -> io::Result<()> {
    Ok(serde_json::to_writer(out, &value)?)
}

fn write_quoted(number: impl Serialize, out: &mut Vec<u8>) -> io::Result<()> {
    out.push(b'"');
    write(number, out)?;
    out.push(b'"');
    Ok(())
}

#[cfg(test)]
mod tests {
    use counterfoil_rng::Rng;
    use prost::Message as _;
    use prost_reflect::{DynamicMessage, Value};

    use super::*;
    use crate::json::{PACKAGE, pool};

    fn random_message(descriptor: &MessageDescriptor, percent: u64, rng: &mut Rng) -> DynamicMessage {
        let mut message = DynamicMessage::new(descriptor.clone());
        for field in descriptor.fields() {
            if rng.chance(percent) {
                let length = rng.below(3);
                let mut value = || random_value(&field.kind(), percent / 3, rng);
                let value = if field.is_list() { Value::List((0..length).map(|_| value()).collect()) } else { value() };
                message.set_field(&field, value);
            }
        }
        message
    }

    fn random_value(kind: &Kind, percent: u64, rng: &mut Rng) -> Value {
        let choices = [0, 1, 2, 1 << 31, 1 << 63, u64::MAX, rng.next()];
        let bits = *rng.pick(&choices);
        let text = *rng.pick(&["", "a,", "\"\\\n\u{0}é💶"]);
        match kind {
            Kind::Message(descriptor) => Value::Message(random_message(descriptor, percent, rng)),
            Kind::Enum(_) => Value::EnumNumber(bits as i32),
            Kind::Bool => Value::Bool(bits % 2 == 1),
            Kind::String => Value::String(text.to_owned()),
            Kind::Bytes => Value::Bytes(text.into()),
            Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => Value::I32(bits as i32),
            Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => Value::I64(bits as i64),
            Kind::Uint32 | Kind::Fixed32 => Value::U32(bits as u32),
            Kind::Uint64 | Kind::Fixed64 => Value::U64(bits),
            Kind::Double => Value::F64(*rng.pick(&[0.0, -0.1, 1e300, f64::NAN, f64::INFINITY, f64::NEG_INFINITY])),
            Kind::Float => Value::F32(0.1),
        }
    }

    #[test]
    fn the_output_equals_that_of_prost_reflect() {
        let mut rng = Rng::new(1);
        for descriptor in pool().all_messages().filter(|message| message.package_name() == PACKAGE) {
            for percent in (0..=100).step_by(4) {
                let message = random_message(&descriptor, percent, &mut rng);
                let (json, _) = to_json(&descriptor, &message.encode_to_vec()).unwrap();
                assert_eq!(String::from_utf8(json).unwrap(), serde_json::to_string(&message).unwrap());
            }
        }
    }

    #[test]
    fn each_stream_has_one_source_for_its_resume_sequence() {
        for service in pool().services().filter(|it| it.package_name() == crate::json::PACKAGE) {
            for method in service.methods().filter(|it| it.is_server_streaming() && !it.is_client_streaming()) {
                let fields = &Layout::of(method.output().full_name()).unwrap().fields;
                let names: Vec<_> = fields.iter().filter(|it| it.holds_sequence).map(|it| &it.json_name).collect();
                assert!(
                    names == ["throughSequence"] || names == ["snapshot", "change"],
                    "{}: {names:?}",
                    method.name()
                );
            }
        }
    }
}
