//! Decodes a JSON request into an encoded protobuf message.
//!
//! The input is the standard protobuf JSON mapping, plus shorter forms of ids (`bytes`), enum values, times and
//! references to markets, assets and accounts (`notation`, `symbols`). A command id can be a text key instead (`key`).
//!
//! Decoding never discards information, so two requests decode to the same message only if they spell the same values.
//! prost-reflect's decoder does not guarantee that: it keeps the last of two values of a field, rounds numbers through
//! `f64` and ignores the last bits of base64.

mod bytes;
mod key;
mod notation;
mod number;
mod presence;
mod symbols;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::fmt;

use counterfoil_proto::convert::request::consistency;
use counterfoil_proto::gateway::{CODE_PREFIX, Symbol};
use counterfoil_proto::schema::{self, Meaning};
use counterfoil_proto::v1 as pb;
use prost::Message as _;
use prost::encoding as wire;
use prost_reflect::{EnumDescriptor, FieldDescriptor, Kind, MessageDescriptor};
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

pub use self::key::{Member, key_name};
pub use self::notation::Notation;
pub use self::symbols::Symbols;
use crate::error::{HttpError, shortened};

/// The initial capacity for the members of an object: enough for an order.
const MEMBERS_TYPICAL: usize = 8;

/// Converts a message from JSON to protobuf. If `symbols` has pending entries afterwards, the message is incomplete:
/// resolve those entries and call this function again.
///
/// # Errors
/// Returns an error that names the field if the text is not a valid message.
pub fn message(descriptor: &MessageDescriptor, text: &[u8], symbols: &mut Symbols) -> Result<Vec<u8>, HttpError> {
    let json: &RawValue = serde_json::from_slice(text).map_err(|error| malformed(&error.to_string()))?;
    symbols.consistency = None;
    symbols.cleared.clear();
    object(descriptor, json, symbols)
}

fn object(descriptor: &MessageDescriptor, json: &RawValue, symbols: &mut Symbols) -> Result<Vec<u8>, HttpError> {
    let Members(members) = parse(json, "an object")?;
    let (mut message, mut seen, mut set) = (
        Vec::with_capacity(json.get().len() / 2),
        Vec::with_capacity(MEMBERS_TYPICAL),
        Vec::with_capacity(MEMBERS_TYPICAL),
    );
    for (Text(name), json) in members {
        let unknown = || malformed(&format!("unknown field '{}'", shortened(&name)));
        let member = Member::find(descriptor, &name).ok_or_else(unknown)?;
        let (field, is_key) = (&member.field, member.key_name.is_some());
        if seen.contains(&(field.number(), is_key)) {
            return Err(malformed("specified twice").within(member.name()));
        }
        seen.push((field.number(), is_key));
        if json.get() == "null" {
            // JavaScript writes a failed calculation as null, so it must not count as an omitted amount.
            if schema::is_all_if_omitted(field) {
                set.push(member);
            }
            continue;
        }
        if let Some(rival) = set.iter().find(|other| excludes(other, field)) {
            return Err(malformed(&format!("specify only one of {} and {}", rival.name(), member.name())));
        }
        let start = message.len();
        let written = if is_key {
            parse(json, "a string")
                .and_then(key::parse)
                .map(|bytes| wire::bytes::encode(field.number(), &bytes, &mut message))
        } else if field.is_list() {
            list(field, json, symbols, &mut message)
        } else {
            value(field, json, symbols, &mut message)
        };
        written.map_err(|error| error.within(member.name()))?;
        // The encoding of an integer or a boolean ends with this byte only if the value is zero or false.
        let is_zero = if field.is_list() { message.len() == start } else { message.last() == Some(&0) };
        if is_zero {
            presence::note_zero(field, symbols).map_err(|error| error.within(member.name()))?;
        }
        set.push(member);
    }
    presence::complete(descriptor, &set, &mut symbols.cleared, &mut message);
    if descriptor.name() == "Consistency" {
        let level = pb::Consistency::decode(message.as_slice()).ok();
        symbols.consistency = consistency(level.as_ref()).ok();
    }
    Ok(message)
}

/// Returns whether a member that is set excludes `field`: it sets the same field, or another field of the same oneof.
fn excludes(member: &Member, field: &FieldDescriptor) -> bool {
    let shares_oneof = |oneof| member.field.containing_oneof() == Some(oneof);
    member.field.number() == field.number() || field.containing_oneof().is_some_and(shares_oneof)
}

fn list(field: &FieldDescriptor, json: &RawValue, symbols: &mut Symbols, out: &mut Vec<u8>) -> Result<(), HttpError> {
    let elements: Vec<&RawValue> = parse(json, "a list")?;
    let element = |(index, json)| value(field, json, symbols, out).map_err(|error| error.within(&format!("[{index}]")));
    elements.into_iter().enumerate().try_for_each(element)
}

/// Appends one value of a field. Protobuf decoders accept fields in any order, explicit defaults and unpacked lists.
fn value(field: &FieldDescriptor, json: &RawValue, symbols: &mut Symbols, out: &mut Vec<u8>) -> Result<(), HttpError> {
    let tag = field.number();
    match field.kind() {
        Kind::Message(descriptor) => wire::bytes::encode(tag, &object(&descriptor, json, symbols)?, out),
        Kind::Enum(descriptor) => wire::int32::encode(tag, &enum_number(&descriptor, json)?, out),
        Kind::Bool => wire::bool::encode(tag, &parse(json, "true or false")?, out),
        Kind::String => wire::string::encode(tag, &parse(json, "a string")?, out),
        Kind::Bytes => wire::bytes::encode(tag, &bytes::parse(field, &parse::<Text>(json, "a string")?.0)?, out),
        Kind::Int32 => wire::int32::encode(tag, &integer(field, json, symbols)?, out),
        Kind::Int64 => wire::int64::encode(tag, &integer(field, json, symbols)?, out),
        Kind::Sint32 => wire::sint32::encode(tag, &integer(field, json, symbols)?, out),
        Kind::Sint64 => wire::sint64::encode(tag, &integer(field, json, symbols)?, out),
        Kind::Uint32 => wire::uint32::encode(tag, &integer(field, json, symbols)?, out),
        Kind::Uint64 => wire::uint64::encode(tag, &integer(field, json, symbols)?, out),
        Kind::Fixed32 => wire::fixed32::encode(tag, &integer(field, json, symbols)?, out),
        Kind::Fixed64 => wire::fixed64::encode(tag, &integer(field, json, symbols)?, out),
        Kind::Sfixed32 => wire::sfixed32::encode(tag, &integer(field, json, symbols)?, out),
        Kind::Sfixed64 => wire::sfixed64::encode(tag, &integer(field, json, symbols)?, out),
        // Floating-point fields occur only in responses.
        Kind::Double | Kind::Float => return Err(malformed("floating-point fields are not supported in requests")),
    }
    Ok(())
}

fn integer<T: TryFrom<i128>>(field: &FieldDescriptor, json: &RawValue, symbols: &mut Symbols) -> Result<T, HttpError> {
    let number = if json.get().starts_with('"') {
        let Text(text) = parse(json, "an integer")?;
        match number::from_quoted(&text) {
            Some(number) => {
                check_quoted_id(field, &text, symbols)?;
                number
            }
            None => match Notation::of(field).filter(|_| !text.is_empty()) {
                Some(Notation::Time) => number::from_rfc3339(&text).map_err(|why| unexpected(json, why))?,
                Some(Notation::MarketSymbol) => symbols.id(Symbol::Market(text.into_owned()))?.into(),
                Some(Notation::AssetCode) => symbols.id(Symbol::Asset(text.into_owned()))?.into(),
                Some(Notation::AccountName) => symbols.account(&text.into_owned())?.into(),
                None => return Err(not_an_integer(field, json)),
            },
        }
    } else {
        number::from_digits(json.get()).ok_or_else(|| not_an_integer(field, json))?
    };
    T::try_from(number).map_err(|_| malformed(&format!("{} is out of range", shortened(json.get()))))
}

fn not_an_integer(field: &FieldDescriptor, json: &RawValue) -> HttpError {
    let hint = match Meaning::of(field) {
        Some(Meaning::Amount(_) | Meaning::Price(_)) => ", in the smallest unit: 24.00 USD is 2400",
        _ => "",
    };
    unexpected(json, &format!("an integer without a point or an exponent{hint}"))
}

/// Refuses the quoted id of a market or an asset if that text is the symbol or code of another one.
fn check_quoted_id(field: &FieldDescriptor, text: &str, symbols: &mut Symbols) -> Result<(), HttpError> {
    let (Kind::Uint32, Ok(id)) = (field.kind(), text.parse::<u32>()) else { return Ok(()) };
    let (kind, symbol) = match Notation::of(field) {
        Some(Notation::MarketSymbol) => ("market", Symbol::Market(text.to_owned())),
        Some(Notation::AssetCode) => ("asset", Symbol::Asset(text.to_owned())),
        _ => return Ok(()),
    };
    let Some(other) = symbols.find(&symbol)?.filter(|other| ![0, id].contains(other)) else { return Ok(()) };
    Err(malformed(&format!(
        "'{text}' is ambiguous: send the number {id} for that id, or '{CODE_PREFIX}{text}' for {kind} {other}"
    )))
}

/// Decodes an enum value from its number or its name. The prefix of the name is optional: `BUY` means `SIDE_BUY`.
fn enum_number(descriptor: &EnumDescriptor, json: &RawValue) -> Result<i32, HttpError> {
    // The zero value is PREFIX_UNSPECIFIED.
    let zero = descriptor.default_value();
    let prefix = zero.name().strip_suffix("UNSPECIFIED").unwrap_or_default();
    let number = number::from_digits(json.get()).and_then(|number| i32::try_from(number).ok());
    let by_name = || {
        let Text(name) = serde_json::from_str(json.get()).ok()?;
        descriptor.get_value_by_name(&[prefix, &name].concat()).or_else(|| descriptor.get_value_by_name(&name))
    };
    if let Some(value) = number.and_then(|number| descriptor.get_value(number)).or_else(by_name) {
        return Ok(value.number());
    }
    let values: Vec<_> = descriptor.values().filter(|value| !value.name().ends_with("UNSPECIFIED")).collect();
    let names: Vec<_> = values.iter().map(|value| value.name()).collect();
    let error = unexpected(json, &format!("one of {}", names.join(", ")));
    // An unknown number gets the same error reason as in the gRPC API.
    Err(if number.is_some() { error.with_reason("UNKNOWN_VALUE") } else { error })
}

fn parse<'a, T: Deserialize<'a>>(json: &'a RawValue, expected: &str) -> Result<T, HttpError> {
    serde_json::from_str(json.get()).map_err(|_| unexpected(json, expected))
}

fn unexpected(json: &RawValue, expected: &str) -> HttpError {
    malformed(&format!("found {}, but expected {expected}", shortened(json.get())))
}

fn malformed(why: &str) -> HttpError {
    HttpError::malformed("", why)
}

/// A JSON string, which is copied only if it contains escapes.
#[derive(serde::Deserialize)]
struct Text<'a>(#[serde(borrow)] Cow<'a, str>);

/// The members of a JSON object, including any with the same name.
struct Members<'a>(Vec<(Text<'a>, &'a RawValue)>);

impl<'de> Deserialize<'de> for Members<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Members(Vec::with_capacity(MEMBERS_TYPICAL)))
    }
}

impl<'de> Visitor<'de> for Members<'de> {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        while let Some(member) = map.next_entry()? {
            self.0.push(member);
        }
        Ok(self)
    }
}
