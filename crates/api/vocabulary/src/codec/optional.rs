//! Optional fields, which let a later release add fields to commands, events and state records.
//!
//! A [`record!`](super::record) declares numbered optional fields in an `optional { … }` section. A field is *set* if
//! it differs from its default. A value with no optional field set has the same bytes as before the fields were
//! declared, so stored data stays valid and retries keep their fingerprints. If any optional field is set, a block of
//! these fields follows the required fields:
//!
//! ```text
//! required fields, (number, value) for each set field in declaration order, 0
//! ```
//!
//! The enclosing encoding shows whether the block is present:
//!
//! | Position of the value | The block is present if |
//! | --- | --- |
//! | A variant of a [`tagged!`](super::tagged) enum, or an `Option` | The tag has the bit [`FLAG`] |
//! | The whole input, or a zero-padded state record | A byte other than zero follows the value |
//! | A field of another record | The outer record's block is. It includes the inner record's fields |
//!
//! Field numbers are 1 to 127. The compiler checks that they are distinct across nested records, and that no list has
//! elements with optional fields. A block has no lengths, so a build cannot skip a field that it does not know: set a new
//! field only at a new [feature level](crate::rules).

use super::{Decode, DecodeError, Encode, Input, Output, Reader};

/// The bit of a tag that shows that optional fields follow the value.
pub const FLAG: u8 = 0x80;

/// The field number that ends a block.
const END: u8 = 0;

/// An optional `bool` that takes no space beyond its field number, for a record that has no room for more.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Present(pub bool);

impl Encode for Present {
    fn encode<O: Output>(&self, _: &mut O) {}
}

impl Decode for Present {
    const BYTES_MIN: usize = 0;

    fn decode<I: Input>(_: &mut I) -> Result<Self, DecodeError> {
        Ok(Self(true))
    }
}

/// Combines sets of field numbers.
///
/// # Panics
/// Panics, at compile time, if a number is zero or appears twice.
#[must_use]
#[inline]
pub const fn distinct(mut sets: &[u128]) -> u128 {
    let mut all = 0;
    while let [set, rest @ ..] = sets {
        assert!(*set & (all | 1 << END) == 0, "optional field numbers must be distinct and not zero");
        (all, sets) = (all | *set, rest);
    }
    all
}

/// Returns whether a field differs from its default.
#[inline]
pub fn is_set<T: Default + PartialEq>(field: &T) -> bool {
    *field != T::default()
}

/// Appends a field's number and value, if the field is set.
pub fn put_field<T: Encode + Decode + Default + PartialEq, O: Output>(number: u8, field: &T, out: &mut O) {
    const { assert!(T::OPTIONAL_FIELDS == 0, "wrap a field that has optional fields of its own in an Option") };
    if is_set(field) {
        number.encode(out);
        field.encode(out);
    }
}

/// Decodes a field if it is the `next` one in the input, and then reads the number that follows it.
///
/// # Errors
/// Returns an error if the value is invalid or is the default, which is never encoded.
pub fn take_field<T: Decode + Default + PartialEq, I: Input>(
    number: u8,
    field: &mut T,
    next: &mut u8,
    input: &mut I,
) -> Result<(), DecodeError> {
    if *next == number {
        *field = Some(T::decode(input)?).filter(is_set).ok_or(DecodeError::NotCanonical("optional field"))?;
        *next = u8::decode(input)?;
    }
    Ok(())
}

/// Appends a value, and its block if any optional field is set.
#[inline]
pub fn put_last<T: Encode + ?Sized, O: Output>(value: &T, out: &mut O) {
    value.encode(out);
    if value.has_optional() {
        value.encode_optional(out);
        END.encode(out);
    }
}

/// Appends a tag and a value, with the flag and the block if any optional field is set.
#[inline]
pub fn put_tagged<T: Encode, O: Output>(tag: u8, value: &T, out: &mut O) {
    out.put(&[if value.has_optional() { tag | FLAG } else { tag }]);
    put_last(value, out);
}

/// Decodes a value that is followed by a block.
///
/// # Errors
/// Returns an error if the value is invalid, or if the block is empty or has unknown or misordered fields.
pub fn take_flagged<T: Decode, I: Input>(input: &mut I) -> Result<T, DecodeError> {
    let mut value = T::decode(input)?;
    take_block(&mut value, input)?;
    Ok(value)
}

/// Decodes a value that is followed only by its block, if any, and by zero padding.
///
/// # Errors
/// Same as [`take_flagged`].
pub fn take_last<T: Decode>(input: &mut Reader<'_>) -> Result<T, DecodeError> {
    let mut value = T::decode(input)?;
    if T::OPTIONAL_FIELDS != 0 && input.remaining().first().is_some_and(|next| *next != END) {
        take_block(&mut value, input)?;
    }
    Ok(value)
}

fn take_block<T: Decode, I: Input>(value: &mut T, input: &mut I) -> Result<(), DecodeError> {
    let mut next = u8::decode(input)?;
    if next == END {
        return Err(DecodeError::NotCanonical("block of optional fields"));
    }
    value.decode_optional(&mut next, input)?;
    if next == END { Ok(()) } else { Err(DecodeError::UnknownTag("optional field", next)) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::{record, tagged};

    record! {
        /// A record that gained two fields.
        struct Inner {
            id: u8,
        }
        optional {
            1 => count: u16,
            2 => list: Vec<u8>,
        }
    }

    record! {
        /// A record that contains one with optional fields, and has one of its own.
        struct Outer {
            inner: Inner,
            last: u8,
        }
        optional {
            3 => flag: bool,
        }
    }

    tagged! {
        /// An enum with one variant that has optional fields and one that has none.
        enum Message {
            5 => Outer(Box<Outer>),
            6 => Plain(u8),
        }
    }

    fn outer(count: u16, list: &[u8], flag: bool) -> Outer {
        Outer { inner: Inner { id: 7, count, list: list.to_vec() }, last: 8, flag }
    }

    #[test]
    fn only_set_fields_are_encoded() {
        for (value, bytes) in [
            (outer(0, &[], false), &[5, 7, 8][..]),
            (outer(9, &[], false), &[5 | FLAG, 7, 8, 1, 9, 0, END]),
            (outer(0, &[4], true), &[5 | FLAG, 7, 8, 2, 1, 0, 0, 0, 4, 3, 1, END]),
        ] {
            assert_eq!(value.to_bytes(), bytes[1..]);
            assert_eq!(Outer::from_bytes(&bytes[1..]).as_ref(), Ok(&value));
            assert_eq!(Option::from_bytes(&Some(value.clone()).to_bytes()), Ok(Some(value.clone())));
            let message = Message::Outer(Box::new(value));
            assert_eq!(message.to_bytes(), bytes);
            assert_eq!(Message::from_bytes(bytes), Ok(message));
        }
    }

    #[test]
    fn a_value_has_only_one_encoding() {
        for (problem, bytes) in [
            ("empty block", &[5 | FLAG, 7, 8, END][..]),
            ("default value", &[5 | FLAG, 7, 8, 1, 0, 0, END]),
            ("wrong order", &[5 | FLAG, 7, 8, 3, 1, 1, 9, 0, END]),
            ("repeated field", &[5 | FLAG, 7, 8, 3, 1, 3, 1, END]),
            ("unknown field", &[5 | FLAG, 7, 8, 4, 1, END]),
            ("no end", &[5 | FLAG, 7, 8, 3, 1]),
            ("no flag", &[5, 7, 8, 3, 1, END]),
            ("variant without optional fields", &[6 | FLAG, 7, 1, 1, END]),
        ] {
            assert!(Message::from_bytes(bytes).is_err(), "{problem}");
        }
        assert_eq!(Outer::from_bytes(&[7, 8, END]), Err(DecodeError::TrailingBytes(1)));
    }
}
