//! Accounting types: account names and types, text keys and metadata.

use std::cmp::Ordering;
use std::fmt;

use super::Line;
use super::compact_text::{KeyText, ShortText};
use crate::codec::{Decode, DecodeError, Encode, Input, Output, numbered, record};

/// A description of a transaction, for statements.
pub type Memo = Line<1_024>;

/// An account's name, or a prefix of names: segments that are separated by colons, such as `customers:ann:cash`.
///
/// Names sort segment by segment, so the names at and below a prefix are adjacent, and the prefix comes first.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct AccountName(ShortText);

impl AccountName {
    /// The maximum length in bytes.
    pub const LEN_MAX: usize = 256;
    /// The maximum number of segments.
    pub const SEGMENTS_MAX: usize = 32;
    /// The character between segments.
    pub const SEPARATOR: char = ':';

    /// Creates a name. Returns `None` if the text is too long, has too many segments or has control characters, or if a
    /// segment is empty or starts or ends with white space.
    #[must_use]
    #[inline]
    pub fn new(text: &str) -> Option<Self> {
        (Self::is_plain(text.as_bytes()) || Self::is_valid(text)).then(|| Self(ShortText::new(text)))
    }

    /// Recognizes most valid names eight bytes at a time, because every node decodes two names for each leg. These names
    /// are ASCII without spaces, and too short to have too many segments.
    #[inline]
    fn is_plain(text: &[u8]) -> bool {
        const ONES: u64 = u64::from_le_bytes([1; 8]);
        const SEPARATOR: u8 = AccountName::SEPARATOR as u8;
        // Sets the high bit of some byte if a byte is not graphic, or if two separators are adjacent.
        let faults_in = |bytes: &[u8; 8]| {
            let word = u64::from_le_bytes(*bytes);
            let others = word ^ (ONES * u64::from(SEPARATOR));
            let pairs = others | others >> 8 | 1 << 56;
            word | word.wrapping_add(ONES) | word.wrapping_sub(ONES * u64::from(b'!')) | pairs.wrapping_sub(ONES)
        };
        let Some(last) = text.last_chunk().filter(|_| text.len() <= 2 * Self::SEGMENTS_MAX) else { return false };
        let mut faults = faults_in(last);
        let mut rest = text;
        while let Some(word) = rest.first_chunk() {
            faults |= faults_in(word);
            // Words overlap, so that each pair of bytes is in one of them.
            rest = &rest[7..];
        }
        faults & ONES << 7 == 0 && text[0] != SEPARATOR && last[7] != SEPARATOR
    }

    fn is_valid(text: &str) -> bool {
        // The start of the text counts as a separator.
        let (mut previous, mut segments) = (Self::SEPARATOR, 1);
        let is_edge = |letter: char| letter != Self::SEPARATOR && !letter.is_whitespace();
        let mut fits = |letter: char| {
            let before = std::mem::replace(&mut previous, letter);
            if letter == Self::SEPARATOR {
                segments += 1;
                is_edge(before)
            } else {
                letter.is_ascii_graphic() || !letter.is_control() && (before != Self::SEPARATOR || is_edge(letter))
            }
        };
        let is_valid = text.len() <= Self::LEN_MAX && text.chars().all(&mut fits);
        is_valid && is_edge(previous) && segments <= Self::SEGMENTS_MAX
    }

    /// Returns the text.
    #[must_use]
    #[inline]
    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }

    /// Returns the text's bytes, which is faster than [`Self::as_str`].
    #[must_use]
    #[inline]
    pub fn as_bytes(&self) -> &[u8] {
        self.0.as_bytes()
    }

    /// Returns the prefixes that this name is within, shortest first.
    #[inline]
    pub fn prefixes(&self) -> impl Iterator<Item = Self> {
        let text = self.as_str();
        text.match_indices(Self::SEPARATOR).map(|(end, _)| Self(ShortText::new(&text[..end]))).chain([self.clone()])
    }

    /// Returns whether this name is `prefix` or is below it. `a:b` is within `a`, but `ab` is not.
    #[must_use]
    #[inline]
    pub fn is_within(&self, prefix: &Self) -> bool {
        let rest = self.as_bytes().strip_prefix(prefix.as_bytes());
        rest.is_some_and(|rest| rest.first().is_none_or(|next| *next == Self::SEPARATOR as u8))
    }
}

impl Ord for AccountName {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        // The separator sorts before every other character.
        let rank = |byte: u8| if byte == Self::SEPARATOR as u8 { 0 } else { byte };
        let [mine, theirs] = [self.0.as_bytes(), other.0.as_bytes()];
        let words = mine.as_chunks::<8>().0.iter().zip(theirs.as_chunks().0);
        let shared = 8 * words.take_while(|(mine, theirs)| mine == theirs).count();
        match mine[shared..].iter().zip(&theirs[shared..]).find(|(mine, theirs)| mine != theirs) {
            Some((mine, theirs)) => rank(*mine).cmp(&rank(*theirs)),
            None => mine.len().cmp(&theirs.len()),
        }
    }
}

impl PartialOrd for AccountName {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// An idempotency key as the client wrote it: any UTF-8 text. The API derives the command id from it.
#[derive(Clone, PartialEq, Eq)]
pub struct TextKey(KeyText);

impl TextKey {
    /// The maximum length in bytes.
    pub const LEN_MAX: usize = 128;

    /// Creates a key. Returns `None` if the text is empty or too long.
    #[must_use]
    #[inline]
    pub fn new(text: &str) -> Option<Self> {
        (1..=Self::LEN_MAX).contains(&text.len()).then(|| Self(KeyText::new(text)))
    }

    /// Returns the text.
    #[must_use]
    #[inline]
    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }
}

/// Implements formatting and encoding for a text type, in the same way as for [`Line`].
macro_rules! text_type {
    ($($name:ident),*) => {$(
        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "{:?}", self.as_str())
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.pad(self.as_str())
            }
        }

        impl Encode for $name {
            fn encode<O: Output>(&self, out: &mut O) {
                (self.0.as_bytes().len() as u32).encode(out);
                out.put(self.0.as_bytes());
            }
        }

        impl Decode for $name {
            const BYTES_MIN: usize = u32::BYTES_MIN + 1;

            fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
                let len = u32::decode(input)? as usize;
                let text = std::str::from_utf8(input.take(len, stringify!($name))?).ok();
                text.and_then(Self::new).ok_or(DecodeError::UnknownTag(stringify!($name), 0))
            }
        }
    )*};
}
text_type!(AccountName, TextKey);

numbered! {
    /// The class of an account in the chart of accounts.
    pub enum AccountType {
        /// Something that the business owns.
        Asset = 1,
        /// Something that the business owes.
        Liability = 2,
        /// The owners' share.
        Equity = 3,
        /// Income.
        Revenue = 4,
        /// A cost.
        Expense = 5,
    }
}

impl AccountType {
    /// Returns whether such an account normally has a debit balance. The ledger counts credits minus debits, so a debit
    /// balance is negative.
    #[must_use]
    #[inline]
    pub const fn is_debit_normal(self) -> bool {
        matches!(self, Self::Asset | Self::Expense)
    }

    /// Returns whether a closing entry may post to such an account.
    #[must_use]
    #[inline]
    pub const fn is_closable(self) -> bool {
        matches!(self, Self::Revenue | Self::Expense | Self::Equity)
    }
}

record! {
    /// An application-defined key and value.
    pub struct MetadataEntry {
        /// The key, which is not empty.
        pub key: Line<64>,
        /// The value.
        pub value: Line<512>,
    }
}

/// Application-defined entries with distinct keys. They are sorted by key, so a retry is identical even if the client
/// lists them in another order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Metadata(Box<[MetadataEntry]>);

impl Metadata {
    /// The maximum number of entries.
    pub const ENTRIES_MAX: usize = 64;

    /// Creates metadata from entries in any order. Returns `None` if there are too many, or if a key is empty or
    /// repeated.
    #[must_use]
    #[inline]
    pub fn new(mut entries: Vec<MetadataEntry>) -> Option<Self> {
        entries.sort_by(|one, other| one.key.cmp(&other.key));
        Self::sorted(entries)
    }

    #[inline]
    fn sorted(entries: Vec<MetadataEntry>) -> Option<Self> {
        let is_valid = entries.len() <= Self::ENTRIES_MAX
            && entries.is_sorted_by(|one, next| one.key < next.key)
            && entries.first().is_none_or(|first| !first.key.as_str().is_empty());
        is_valid.then(|| Self(entries.into()))
    }

    /// Returns the entries, in key order.
    #[must_use]
    #[inline]
    pub fn entries(&self) -> &[MetadataEntry] {
        &self.0
    }

    /// Applies changes: each replaces the entry with its key, and an empty value removes that entry. Returns `None` if
    /// the result has too many entries.
    #[must_use]
    #[inline]
    pub fn updated(&self, changes: &Self) -> Option<Self> {
        let kept = self.0.iter().filter(|entry| changes.0.iter().all(|change| change.key != entry.key));
        let set = changes.0.iter().filter(|change| !change.value.as_str().is_empty());
        Self::new(kept.chain(set).cloned().collect())
    }
}

impl Encode for Metadata {
    fn encode<O: Output>(&self, out: &mut O) {
        (self.0.len() as u32).encode(out);
        MetadataEntry::encode_all(&self.0, out);
    }
}

impl Decode for Metadata {
    const BYTES_MIN: usize = u32::BYTES_MIN;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        Self::sorted(Vec::decode(input)?).ok_or(DecodeError::NotCanonical("Metadata"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_plain_exactly_if_it_is_valid_and_graphic() {
        let parts = (0..=0xa1_u8).map(|code| char::from(code).to_string()).chain(["::".to_owned(), ":a:".to_owned()]);
        for part in parts {
            for (before, after) in (7..24).flat_map(|len| (0..=len).map(move |at| (at, len - at))) {
                let text = format!("{}{part}{}", "a".repeat(before), "z".repeat(after));
                let expected = AccountName::is_valid(&text) && text.bytes().all(|byte| byte.is_ascii_graphic());
                assert_eq!(AccountName::is_plain(text.as_bytes()), expected, "{text:?}");
            }
        }
    }

    fn name(text: &str) -> AccountName {
        AccountName::new(text).expect("valid name")
    }

    #[test]
    fn a_name_consists_of_trimmed_segments() {
        for good in ["cash", "Assets:Bank account:EUR", "顧客:田中", &"a:".repeat(32)[..63]] {
            assert_eq!(AccountName::from_bytes(&name(good).to_bytes()), Ok(name(good)));
        }
        for bad in ["", ":a", "a:", "a::b", "a: b", "a\u{a0}:b", "a\nb", &"x".repeat(257), &"a:".repeat(33)[..65]] {
            assert_eq!(AccountName::new(bad), None, "{bad:?}");
        }
    }

    #[test]
    fn names_below_a_prefix_directly_follow_it() {
        let mut names = ["a-b", "a:b:c", "ab", "a", "a b", "a:c", "a:b"].map(name);
        names.sort();
        assert_eq!(names, ["a", "a:b", "a:b:c", "a:c", "a b", "a-b", "ab"].map(name));
        assert_eq!(names.map(|it| it.is_within(&name("a"))), [true, true, true, true, false, false, false]);
    }
}
