//! The canonical binary encoding of commands, events and state records.
//!
//! Every value has exactly one encoding: fields are in declaration order, an option starts with a tag byte, and a list
//! starts with a `u32` count. Integers are little-endian and fixed-width, except in the [`dense`] encoding, where they
//! have variable length. The log, the journal and the state pages store these bytes, so a change here changes every
//! file format. A struct can gain [`optional`] fields without changing the bytes of values that do not use them.
//! Decoding never panics, and never allocates more than the input could fill.

pub mod dense;
mod macros;
pub mod optional;

pub use macros::{newtype, numbered, record, tagged};

/// An error from decoding a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DecodeError {
    /// The input ended inside the named value.
    Truncated(&'static str),
    /// A tag or flag of the named type is not recognized. Also used for invalid text and an invalid record header,
    /// where the number is not a tag.
    UnknownTag(&'static str, u8),
    /// The named value is out of range or not in its canonical encoding.
    NotCanonical(&'static str),
    /// This many bytes remain after the last value.
    TrailingBytes(usize),
}

impl std::fmt::Display for DecodeError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Truncated(what) => write!(f, "unexpected end of input while decoding {what}"),
            Self::UnknownTag(what, tag) => write!(f, "unknown tag {tag} for {what}"),
            Self::NotCanonical(what) => write!(f, "{what} is out of range or not in its shortest encoding"),
            Self::TrailingBytes(count) => write!(f, "{count} unexpected bytes after the last value"),
        }
    }
}

impl std::error::Error for DecodeError {}

/// A cursor over bytes that are being decoded.
#[derive(Debug, Clone)]
pub struct Reader<'a> {
    rest: &'a [u8],
}

impl<'a> Reader<'a> {
    /// Creates a reader at the start of `bytes`.
    #[must_use]
    #[inline]
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    /// Returns the unread bytes.
    #[must_use]
    #[inline]
    pub fn remaining(&self) -> &'a [u8] {
        self.rest
    }

    /// Returns how many values of at least `bytes_min` bytes each can fit in the unread input.
    #[must_use]
    #[inline]
    pub fn room_for(&self, bytes_min: usize) -> usize {
        self.rest.len() / bytes_min.max(1)
    }

    /// Reads the next `count` bytes. `what` names the value in the error.
    #[inline]
    pub fn take(&mut self, count: usize, what: &'static str) -> Result<&'a [u8], DecodeError> {
        if self.rest.len() < count {
            return Err(DecodeError::Truncated(what));
        }
        let (taken, rest) = self.rest.split_at(count);
        self.rest = rest;
        Ok(taken)
    }

    /// Fails if any input remains unread.
    #[inline]
    pub fn finish(self) -> Result<(), DecodeError> {
        match self.rest.len() {
            0 => Ok(()),
            count => Err(DecodeError::TrailingBytes(count)),
        }
    }
}

/// A destination for encoded bytes. Implementations differ only in how they encode integers; a plain vector uses fixed
/// width.
pub trait Output {
    /// Appends raw bytes.
    fn put(&mut self, bytes: &[u8]);

    /// Appends an integer.
    fn put_integer<I: Integer>(&mut self, value: I);
}

impl Output for Vec<u8> {
    #[inline]
    fn put(&mut self, bytes: &[u8]) {
        self.extend_from_slice(bytes);
    }

    #[inline]
    fn put_integer<I: Integer>(&mut self, value: I) {
        self.extend_from_slice(value.to_fixed().as_ref());
    }
}

/// A source of encoded bytes. It decodes integers in the format that the matching [`Output`] wrote.
pub trait Input {
    /// Reads the next `count` bytes. `what` names the value in the error.
    ///
    /// # Errors
    /// Returns [`DecodeError::Truncated`] if fewer bytes remain.
    fn take(&mut self, count: usize, what: &'static str) -> Result<&[u8], DecodeError>;

    /// Reads the next integer.
    ///
    /// # Errors
    /// Returns [`DecodeError::Truncated`] if the input ends, or [`DecodeError::NotCanonical`] if the encoding is
    /// invalid.
    fn take_integer<I: Integer>(&mut self) -> Result<I, DecodeError>;

    /// Returns how many values of at least `bytes_min` bytes each can fit in the unread input. For dense input this is
    /// an estimate.
    fn room_for(&self, bytes_min: usize) -> usize;
}

impl Input for Reader<'_> {
    #[inline]
    fn take(&mut self, count: usize, what: &'static str) -> Result<&[u8], DecodeError> {
        Reader::take(self, count, what)
    }

    #[inline]
    fn take_integer<I: Integer>(&mut self) -> Result<I, DecodeError> {
        let mut bytes = I::Fixed::default();
        bytes.as_mut().copy_from_slice(Reader::take(self, size_of::<I>(), I::NAME)?);
        Ok(I::from_fixed(bytes))
    }

    #[inline]
    fn room_for(&self, bytes_min: usize) -> usize {
        Reader::room_for(self, bytes_min)
    }
}

/// An integer of more than one byte.
pub trait Integer: Copy {
    /// The name of the type.
    const NAME: &'static str;
    /// A byte array of the integer's size.
    type Fixed: Default + AsRef<[u8]> + AsMut<[u8]>;

    /// Returns the little-endian bytes.
    fn to_fixed(self) -> Self::Fixed;
    /// Creates the integer from little-endian bytes.
    fn from_fixed(bytes: Self::Fixed) -> Self;
    /// Converts to an unsigned number. Signed types use zigzag encoding: 0, -1, 1, -2 … become 0, 1, 2, 3 …
    fn fold(self) -> u128;
    /// Reverses [`Integer::fold`]. Returns `None` if the result is out of range.
    fn unfold(folded: u128) -> Option<Self>;
}

/// A value with a canonical encoding.
pub trait Encode {
    /// Appends the encoded value to `out`, without its [`optional`] fields.
    fn encode<O: Output>(&self, out: &mut O);

    /// Appends the elements of a list.
    #[inline]
    fn encode_all<O: Output>(items: &[Self], out: &mut O)
    where
        Self: Sized,
    {
        items.iter().for_each(|item| item.encode(out));
    }

    /// Returns whether any optional field is set.
    #[inline]
    fn has_optional(&self) -> bool {
        false
    }

    /// Appends the number and the value of each optional field that is set.
    fn encode_optional<O: Output>(&self, _out: &mut O) {}

    /// Encodes the value, with its optional fields, into a new vector.
    #[inline]
    fn to_bytes(&self) -> Vec<u8> {
        let mut out = Vec::new();
        optional::put_last(self, &mut out);
        out
    }
}

/// A value that can be decoded from its canonical encoding.
pub trait Decode: Sized {
    /// The minimum encoded size with fixed-width integers. Multiplied by a list's element count, it gives the minimum
    /// input length for that list. For the dense encoding the size is approximate.
    const BYTES_MIN: usize;

    /// The numbers of the type's [`optional`] fields, as a bit set.
    const OPTIONAL_FIELDS: u128 = 0;

    /// Decodes one value, without its optional fields.
    ///
    /// # Errors
    /// Returns an error if the input does not start with a valid encoding.
    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError>;

    /// Decodes the elements of a list.
    ///
    /// # Errors
    /// Same as [`Self::decode`].
    #[inline]
    fn decode_all<I: Input>(count: usize, input: &mut I) -> Result<Vec<Self>, DecodeError> {
        let mut items = Vec::with_capacity(count.min(input.room_for(Self::BYTES_MIN)));
        for _ in 0..count {
            items.push(Self::decode(input)?);
        }
        Ok(items)
    }

    /// Decodes this type's optional fields. `next` holds the number of the next field in the input, and is updated
    /// after each decoded field.
    ///
    /// # Errors
    /// Returns an error if a field's encoding is invalid.
    fn decode_optional<I: Input>(&mut self, _next: &mut u8, _input: &mut I) -> Result<(), DecodeError> {
        Ok(())
    }

    /// Decodes one value, with its optional fields, that must span all of `bytes`.
    #[inline]
    fn from_bytes(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut input = Reader::new(bytes);
        let value = optional::take_last(&mut input)?;
        input.finish()?;
        Ok(value)
    }
}

/// Another encoding of some values of `T`, which has its own tag in a [`tagged!`] enum.
pub trait Form<T>: Sized {
    /// Returns `value` in this form, or `None` if it has another form.
    fn of(value: &T) -> Option<Self>;

    /// Reverses [`Form::of`].
    fn translate(self) -> T;
}

macro_rules! integers {
    ($($int:ident: $fold:expr, $unfold:expr;)*) => {$(
        impl Integer for $int {
            const NAME: &'static str = stringify!($int);
            type Fixed = [u8; size_of::<$int>()];

            #[inline]
            fn to_fixed(self) -> Self::Fixed {
                self.to_le_bytes()
            }

            #[inline]
            fn from_fixed(bytes: Self::Fixed) -> Self {
                Self::from_le_bytes(bytes)
            }

            #[inline]
            fn fold(self) -> u128 {
                let fold: fn(Self) -> u128 = $fold;
                fold(self)
            }

            #[inline]
            fn unfold(folded: u128) -> Option<Self> {
                let unfold: fn(u128) -> Option<Self> = $unfold;
                unfold(folded)
            }
        }
        impl Encode for $int {
            #[inline]
            fn encode<O: Output>(&self, out: &mut O) {
                out.put_integer(*self);
            }
        }
        impl Decode for $int {
            const BYTES_MIN: usize = size_of::<$int>();

            #[inline]
            fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
                input.take_integer()
            }
        }
    )*};
}
integers! {
    u16: |value| value.into(), |folded| folded.try_into().ok();
    u32: |value| value.into(), |folded| folded.try_into().ok();
    u64: |value| value.into(), |folded| folded.try_into().ok();
    u128: |value| value, Some;
    i32: |value| ((value << 1) ^ (value >> 31)) as u32 as u128, |folded| unfold_signed(folded)?.try_into().ok();
    i64: |value| ((value << 1) ^ (value >> 63)) as u64 as u128, |folded| unfold_signed(folded)?.try_into().ok();
    i128: |value| ((value << 1) ^ (value >> 127)) as u128, unfold_signed;
}

/// See [`Integer::unfold`].
#[inline]
fn unfold_signed(folded: u128) -> Option<i128> {
    Some((folded >> 1) as i128 ^ -((folded & 1) as i128))
}

impl Encode for u8 {
    #[inline]
    fn encode<O: Output>(&self, out: &mut O) {
        out.put(&[*self]);
    }

    #[inline]
    fn encode_all<O: Output>(items: &[Self], out: &mut O) {
        out.put(items);
    }
}

impl Decode for u8 {
    const BYTES_MIN: usize = 1;

    #[inline]
    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        Ok(input.take(1, "u8")?[0])
    }

    #[inline]
    fn decode_all<I: Input>(count: usize, input: &mut I) -> Result<Vec<Self>, DecodeError> {
        input.take(count, "u8").map(<[Self]>::to_vec)
    }
}

impl Encode for bool {
    fn encode<O: Output>(&self, out: &mut O) {
        out.put(&[u8::from(*self)]);
    }
}

impl Decode for bool {
    const BYTES_MIN: usize = 1;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        match u8::decode(input)? {
            0 => Ok(false),
            1 => Ok(true),
            tag => Err(DecodeError::UnknownTag("bool", tag)),
        }
    }
}

impl<const N: usize> Encode for [u8; N] {
    fn encode<O: Output>(&self, out: &mut O) {
        out.put(self);
    }
}

impl<const N: usize> Decode for [u8; N] {
    const BYTES_MIN: usize = N;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        let mut bytes = [0; N];
        bytes.copy_from_slice(input.take(N, "byte array")?);
        Ok(bytes)
    }
}

impl<T: Encode> Encode for Option<T> {
    fn encode<O: Output>(&self, out: &mut O) {
        match self {
            None => out.put(&[0]),
            Some(value) => optional::put_tagged(1, value, out),
        }
    }
}

impl<T: Decode> Decode for Option<T> {
    const BYTES_MIN: usize = 1;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        match u8::decode(input)? {
            0 => Ok(None),
            1 => Ok(Some(T::decode(input)?)),
            tag if T::OPTIONAL_FIELDS != 0 && tag == 1 | optional::FLAG => optional::take_flagged(input).map(Some),
            tag => Err(DecodeError::UnknownTag("option", tag)),
        }
    }
}

impl<T: Encode> Encode for Vec<T> {
    fn encode<O: Output>(&self, out: &mut O) {
        let count = u32::try_from(self.len()).expect("the service limits keep list lengths far below 2^32");
        count.encode(out);
        T::encode_all(self, out);
    }
}

impl<T: Decode> Decode for Vec<T> {
    const BYTES_MIN: usize = u32::BYTES_MIN;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        const { assert!(T::OPTIONAL_FIELDS == 0, "list elements need a tag to flag their optional fields") };
        let count = u32::decode(input)? as usize;
        T::decode_all(count, input)
    }
}

impl<T: Encode> Encode for Box<T> {
    fn encode<O: Output>(&self, out: &mut O) {
        T::encode(self, out);
    }

    #[inline]
    fn has_optional(&self) -> bool {
        T::has_optional(self)
    }

    fn encode_optional<O: Output>(&self, out: &mut O) {
        T::encode_optional(self, out);
    }
}

impl<T: Decode> Decode for Box<T> {
    const BYTES_MIN: usize = T::BYTES_MIN;
    const OPTIONAL_FIELDS: u128 = T::OPTIONAL_FIELDS;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        T::decode(input).map(Self::new)
    }

    fn decode_optional<I: Input>(&mut self, next: &mut u8, input: &mut I) -> Result<(), DecodeError> {
        T::decode_optional(self, next, input)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    record! {
        /// A record with an integer, an option and a list.
        struct Sample {
            id: u64,
            note: Option<u16>,
            list: Vec<u8>,
        }
    }

    #[test]
    fn value_round_trips() {
        let sample = Sample { id: 7, note: Some(300), list: vec![1, 2, 3] };
        let bytes = sample.to_bytes();
        assert_eq!(bytes, [7, 0, 0, 0, 0, 0, 0, 0, 1, 44, 1, 3, 0, 0, 0, 1, 2, 3]);
        assert_eq!(Sample::from_bytes(&bytes), Ok(sample));
    }

    #[test]
    fn truncated_input_and_trailing_bytes_are_errors() {
        let bytes = Sample { id: 7, note: Some(300), list: vec![1, 2, 3] }.to_bytes();
        for cut in 0..bytes.len() {
            assert!(Sample::from_bytes(&bytes[..cut]).is_err(), "truncated at {cut}");
        }
        let mut longer = bytes;
        longer.push(0);
        assert_eq!(Sample::from_bytes(&longer), Err(DecodeError::TrailingBytes(1)));
    }

    #[test]
    fn oversized_count_does_not_allocate() {
        let bytes = u32::MAX.to_bytes();
        assert_eq!(Vec::<u64>::from_bytes(&bytes), Err(DecodeError::Truncated("u64")));
    }

    tagged! {
        /// An enum with a large variant and a small variant.
        enum Choice {
            1 => Large(Box<Sample>),
            2 => Small(u16),
        }
    }

    #[test]
    fn bytes_min_is_the_smallest_encoding() {
        let sample = Sample { id: 7, note: None, list: Vec::new() };
        assert_eq!(sample.to_bytes().len(), Sample::BYTES_MIN);
        assert_eq!(Choice::Small(1).to_bytes().len(), Choice::BYTES_MIN);
        assert_eq!(Choice::Large(Box::new(sample)).to_bytes().len(), 1 + Sample::BYTES_MIN);
        assert_eq!(Reader::new(&[0; 30]).room_for(Sample::BYTES_MIN), 2);
    }
}
