//! A compact encoding with variable-length integers, for data that is stored permanently.
//!
//! An integer below 240 takes one byte. A larger integer is a prefix byte, 239 + n, followed by the n little-endian
//! bytes of its shortest form. Signed integers are [zigzag-encoded](Integer::fold) first. Amounts, slots and sequences
//! are small numbers in wide types, so a transfer's record is less than half its fixed-width size and takes about half
//! the time to hash and write.

use super::{DecodeError, Encode, Input, Integer, Output, Reader};

/// Integers below this value take one byte. A first byte `b` at or above it is followed by `b - INLINE_END + 1` bytes.
const INLINE_END: u8 = 240;

/// The size of the longest integer, including its prefix byte.
const INTEGER_BYTES_MAX: usize = 1 + size_of::<u128>();

/// The number of spare bytes added each time the buffer grows.
const SPARE_BYTES: usize = 256;

/// Appends values to a vector in the dense encoding.
#[derive(Debug)]
pub struct DenseOutput<'a> {
    /// The buffer. Bytes from `len` onwards are spare space.
    bytes: &'a mut Vec<u8>,
    len: usize,
}

impl<'a> DenseOutput<'a> {
    /// Creates an output that appends to `bytes`.
    #[inline]
    pub fn at_end_of(bytes: &'a mut Vec<u8>) -> Self {
        let len = bytes.len();
        Self { bytes, len }
    }

    /// Grows the buffer to fit `count` more bytes, plus spare space.
    #[cold]
    fn grow(&mut self, count: usize) {
        self.bytes.resize(self.len + count + SPARE_BYTES, 0);
    }
}

impl Drop for DenseOutput<'_> {
    #[inline]
    fn drop(&mut self) {
        self.bytes.truncate(self.len);
    }
}

impl Output for DenseOutput<'_> {
    #[inline]
    fn put(&mut self, bytes: &[u8]) {
        let end = self.len + bytes.len();
        if end > self.bytes.len() {
            self.grow(bytes.len());
        }
        self.bytes[self.len..end].copy_from_slice(bytes);
        self.len = end;
    }

    #[inline]
    fn put_integer<I: Integer>(&mut self, value: I) {
        let room = self.bytes.get_mut(self.len..).and_then(|room| room.first_chunk_mut::<INTEGER_BYTES_MAX>());
        let Some(room) = room else {
            self.grow(INTEGER_BYTES_MAX);
            return self.put_integer(value);
        };
        let folded = value.fold();
        if folded < u128::from(INLINE_END) {
            room[0] = folded as u8;
            self.len += 1;
        } else {
            let count = size_of::<u128>() - folded.leading_zeros() as usize / 8;
            let [first, rest @ ..] = room;
            *first = INLINE_END - 1 + count as u8;
            // Always write all 16 bytes: that is one store, whereas a variable-length copy is a function call.
            *rest = folded.to_le_bytes();
            self.len += 1 + count;
        }
    }
}

/// Decodes values from the dense encoding.
#[derive(Debug, Clone)]
pub struct DenseReader<'a>(Reader<'a>);

impl<'a> DenseReader<'a> {
    /// Creates a reader at the start of `bytes`.
    #[must_use]
    #[inline]
    pub fn new(bytes: &'a [u8]) -> Self {
        Self(Reader::new(bytes))
    }

    /// Checks that all input has been read.
    ///
    /// # Errors
    /// Returns [`DecodeError::TrailingBytes`] if any bytes remain.
    #[inline]
    pub fn finish(self) -> Result<(), DecodeError> {
        self.0.finish()
    }
}

impl Input for DenseReader<'_> {
    #[inline]
    fn take(&mut self, count: usize, what: &'static str) -> Result<&[u8], DecodeError> {
        self.0.take(count, what)
    }

    #[inline]
    fn take_integer<I: Integer>(&mut self) -> Result<I, DecodeError> {
        let first = self.0.take(1, I::NAME)?[0];
        let folded = match first.checked_sub(INLINE_END) {
            None => u128::from(first),
            Some(more) => {
                let bytes = self.0.take(1 + usize::from(more), I::NAME)?;
                let mut folded = [0; size_of::<u128>()];
                folded[..bytes.len()].copy_from_slice(bytes);
                let folded = u128::from_le_bytes(folded);
                let shortest = if more == 0 { u128::from(INLINE_END) } else { 1 << (8 * more) };
                if folded < shortest {
                    return Err(DecodeError::NotCanonical(I::NAME));
                }
                folded
            }
        };
        I::unfold(folded).ok_or(DecodeError::NotCanonical(I::NAME))
    }

    #[inline]
    fn room_for(&self, bytes_min: usize) -> usize {
        self.0.room_for(bytes_min)
    }
}

/// Returns the dense encoding of a value.
#[must_use]
#[inline]
pub fn to_dense(value: &impl Encode) -> Vec<u8> {
    let mut bytes = Vec::new();
    value.encode(&mut DenseOutput::at_end_of(&mut bytes));
    bytes
}

#[cfg(test)]
mod tests {
    use super::super::Decode;
    use super::*;

    fn from_dense<T: Decode>(bytes: &[u8]) -> Result<T, DecodeError> {
        let mut input = DenseReader::new(bytes);
        let value = T::decode(&mut input)?;
        input.finish()?;
        Ok(value)
    }

    #[test]
    fn integers_use_the_shortest_encoding() {
        for (value, bytes) in [
            (0, &[0][..]),
            (239, &[239]),
            (240, &[240, 240]),
            (255, &[240, 255]),
            (256, &[241, 0, 1]),
            (0x12_3456, &[242, 0x56, 0x34, 0x12]),
        ] {
            assert_eq!(to_dense(&value), bytes, "{value}");
            assert_eq!(to_dense(&u128::from(value)), bytes, "{value}");
            assert_eq!(from_dense::<u32>(bytes), Ok(value));
        }
        assert_eq!(to_dense(&u64::MAX), [247, 255, 255, 255, 255, 255, 255, 255, 255]);
        assert_eq!(to_dense(&u128::MAX).len(), 17);
        assert_eq!(to_dense(&[-1_i64, 1, -120, 119].to_vec()), [4, 1, 2, 239, 238]);
    }

    #[test]
    fn integers_round_trip() {
        fn round_trips<I: Integer + Encode + Decode + PartialEq + std::fmt::Debug>(bits: u128) {
            let mut fixed = I::Fixed::default();
            fixed.as_mut().copy_from_slice(&bits.to_le_bytes()[..size_of::<I>()]);
            let value = I::from_fixed(fixed);
            let bytes = to_dense(&value);
            assert_eq!(from_dense(&bytes), Ok(value));
            for cut in 0..bytes.len() {
                assert_eq!(from_dense::<I>(&bytes[..cut]), Err(DecodeError::Truncated(I::NAME)));
            }
        }
        let near = (0..128).flat_map(|bit| [(1_u128 << bit) - 1, 1 << bit, (1 << bit) + 1]);
        for bits in near.flat_map(|bits| [bits, !bits, bits.wrapping_neg()]) {
            round_trips::<u16>(bits);
            round_trips::<u32>(bits);
            round_trips::<u64>(bits);
            round_trips::<u128>(bits);
            round_trips::<i32>(bits);
            round_trips::<i64>(bits);
            round_trips::<i128>(bits);
        }
    }

    #[test]
    fn overlong_and_out_of_range_integers_are_errors() {
        let rejected = Err(DecodeError::NotCanonical("u16"));
        for bytes in [&[240, 239][..], &[240, 0], &[241, 240, 0], &[242, 0, 0, 1], &[242, 0, 1, 0]] {
            assert_eq!(from_dense::<u16>(bytes), rejected, "{bytes:?}");
        }
        assert_eq!(from_dense::<i32>(&to_dense(&(1_i64 << 31))), Err(DecodeError::NotCanonical("i32")));
        assert_eq!(from_dense::<i32>(&to_dense(&(-1_i64 << 31))), Ok(i32::MIN));
        assert_eq!(from_dense::<u16>(&[1, 2]), Err(DecodeError::TrailingBytes(1)));
        assert_eq!(from_dense::<u64>(&to_dense(&(1_u128 << 64))), Err(DecodeError::NotCanonical("u64")));
        let mut longest = [u8::MAX; 17];
        assert_eq!(from_dense(&longest), Ok(u128::MAX));
        longest[16] = 0;
        assert_eq!(from_dense::<u128>(&longest), Err(DecodeError::NotCanonical("u128")));
    }

    #[test]
    fn existing_buffer_contents_are_preserved() {
        let mut bytes = vec![7; 3];
        let mut out = DenseOutput::at_end_of(&mut bytes);
        [9; 600].encode(&mut out);
        300_u16.encode(&mut out);
        drop(out);
        assert_eq!(bytes.len(), 3 + 600 + 3);
        assert_eq!((&bytes[..4], &bytes[602..]), (&[7, 7, 7, 9][..], &[9, 241, 44, 1][..]));
    }
}
