//! Content hashes: 64 bits to recognize a retried command, and 128 bits to compare states.
//!
//! The hashes are not cryptographic. They detect faults, such as a diverged replica or a flipped bit, but not forgery.
//! The mixing function is the 64 × 64 → 128-bit folded multiply of the wyhash family. It is implemented here because
//! the vocabulary has no dependencies and the hash values are part of the file format.

/// The constants that the hashes mix in. The core's hash tables use them too.
pub const SECRETS: [u64; 4] =
    [0xa076_1d64_78bd_642f, 0xe703_7ed1_a0b4_28db, 0x8ebc_6af0_9c88_c6e3, 0x5899_65cc_7537_4cc3];

/// Mixes two words by a folded multiply.
#[inline]
#[must_use]
pub fn fold(a: u64, b: u64) -> u64 {
    let product = u128::from(a) * u128::from(b);
    (product as u64) ^ ((product >> 64) as u64)
}

#[inline]
fn mix(state: u64, block: [u8; 16]) -> u64 {
    let halves = u128::from_le_bytes(block);
    fold(halves as u64 ^ SECRETS[2] ^ state, (halves >> 64) as u64 ^ SECRETS[3] ^ state.rotate_left(23))
}

/// Returns `rest`, the tail of `bytes`, padded with zeros to 16 bytes. If `bytes` has at least 16 bytes, this reads the
/// last 16 and shifts them, because a variable-length copy would cost more than hashing a whole key.
#[inline]
fn padded(bytes: &[u8], rest: &[u8]) -> [u8; 16] {
    if let Some(last) = bytes.last_chunk() {
        return (u128::from_le_bytes(*last) >> (8 * (16 - rest.len()))).to_le_bytes();
    }
    let mut padded = [0; 16];
    padded[..rest.len()].copy_from_slice(rest);
    padded
}

/// Computes one hash per seed in a single pass, so that the CPU can work on the hashes in parallel. Uses plain loops
/// because the compiler does not always optimize `array::map` away.
#[inline]
fn hash_seeded<const N: usize>(seeds: [u64; N], bytes: &[u8]) -> [u64; N] {
    let mut states = seeds;
    for state in &mut states {
        *state = fold(*state ^ SECRETS[0], bytes.len() as u64 ^ SECRETS[1]);
    }
    let (blocks, rest) = bytes.as_chunks();
    for block in blocks {
        for state in &mut states {
            *state = mix(*state, *block);
        }
    }
    if !rest.is_empty() {
        let padded = padded(bytes, rest);
        for state in &mut states {
            *state = mix(*state, padded);
        }
    }
    for state in &mut states {
        *state = fold(*state ^ SECRETS[1], SECRETS[0]);
    }
    states
}

/// Returns a 64-bit hash of `bytes`.
#[must_use]
#[inline]
pub fn hash64(bytes: &[u8]) -> u64 {
    let [hash] = hash_seeded([0], bytes);
    hash
}

/// A digest of the whole state. It is the sum of the record digests, so it is independent of record order and costs one
/// hash per changed record to maintain.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct StateDigest(u128);

/// One record's contribution to the state digest.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RecordDigest(u128);

impl RecordDigest {
    /// The digest of an absent record.
    pub const NONE: Self = Self(0);

    /// Computes the digest of a record in the table with this number.
    #[must_use]
    #[inline]
    pub fn of(table: u8, record: &[u8]) -> Self {
        let table = u64::from(table);
        let [low, high] = hash_seeded([table + 1, table + 0x0101], record);
        Self(u128::from(high) << 64 | u128::from(low))
    }
}

impl StateDigest {
    /// Replaces one record's contribution with another. Either may be [`RecordDigest::NONE`].
    #[inline]
    pub fn replace(&mut self, before: RecordDigest, after: RecordDigest) {
        self.0 = self.0.wrapping_sub(before.0).wrapping_add(after.0);
    }

    /// Returns the digest as a number, for storage or transmission.
    #[must_use]
    #[inline]
    pub const fn to_u128(self) -> u128 {
        self.0
    }

    /// Creates a digest from a stored or received number.
    #[must_use]
    #[inline]
    pub const fn from_u128(number: u128) -> Self {
        Self(number)
    }
}

impl std::fmt::Debug for StateDigest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{self}")
    }
}

impl std::fmt::Display for StateDigest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hash_depends_on_every_bit_and_the_length() {
        let base = [7_u8; 40];
        let mut seen = std::collections::BTreeSet::new();
        for len in 0..=base.len() {
            assert!(seen.insert(hash64(&base[..len])), "length {len}");
        }
        for bit in 0..base.len() * 8 {
            let mut flipped = base;
            flipped[bit / 8] ^= 1 << (bit % 8);
            assert!(seen.insert(hash64(&flipped)), "bit {bit}");
        }
    }

    #[test]
    fn partial_block_is_zero_padded() {
        let bytes: [u8; 47] = std::array::from_fn(|index| index as u8 + 1);
        for len in (1..bytes.len()).filter(|len| len % 16 != 0) {
            let rest = &bytes[len / 16 * 16..len];
            let mut expected = [0; 16];
            expected[..rest.len()].copy_from_slice(rest);
            assert_eq!(padded(&bytes[..len], rest), expected, "{len} bytes");
        }
    }

    #[test]
    fn state_digest_supports_removal_and_ignores_order() {
        let add = |digest: &mut StateDigest, table, record: &[u8]| {
            digest.replace(RecordDigest::NONE, RecordDigest::of(table, record));
        };
        let mut one = StateDigest::default();
        add(&mut one, 1, b"a");
        add(&mut one, 2, b"b");
        let mut other = StateDigest::default();
        add(&mut other, 2, b"b");
        add(&mut other, 3, b"c");
        add(&mut other, 1, b"a");
        assert_ne!(one, other);
        other.replace(RecordDigest::of(3, b"c"), RecordDigest::NONE);
        assert_eq!(one, other);
    }
}
