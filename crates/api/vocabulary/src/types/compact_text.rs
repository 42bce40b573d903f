//! Text that needs no allocation if it is short, and none to clone.
//!
//! Every replica decodes each name in each command, and copies other text from the command to its event.

use std::cmp::Ordering;
use std::sync::Arc;

/// Text for names, of which the state and each command have many.
pub(super) type ShortText = CompactText<30>;
/// Text for keys and references, which are often a UUID with a prefix.
pub(super) type KeyText = CompactText<46>;

/// Immutable UTF-8 text. Its length determines the variant and unused bytes are zero, so equal text has equal fields.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum CompactText<const INLINE_LEN_MAX: usize> {
    Inline { len: u8, bytes: [u8; INLINE_LEN_MAX] },
    Shared(Arc<str>),
}

const _: () = assert!(size_of::<Option<ShortText>>() == 32 && size_of::<Option<KeyText>>() == 48, "no byte is padding");

impl<const INLINE_LEN_MAX: usize> CompactText<INLINE_LEN_MAX> {
    #[inline]
    pub fn new(text: &str) -> Self {
        let mut bytes = [0; INLINE_LEN_MAX];
        let Some(used) = bytes.get_mut(..text.len()) else { return Self::Shared(text.into()) };
        used.copy_from_slice(text.as_bytes());
        Self::Inline { len: text.len() as u8, bytes }
    }

    #[inline]
    pub fn as_bytes(&self) -> &[u8] {
        match self {
            Self::Inline { len, bytes } => &bytes[..usize::from(*len)],
            Self::Shared(text) => text.as_bytes(),
        }
    }

    /// Returns the text. Inline text is validated again, so hot paths use [`Self::as_bytes`].
    #[inline]
    pub fn as_str(&self) -> &str {
        match self {
            Self::Inline { len: 0, .. } => "",
            Self::Inline { .. } => std::str::from_utf8(self.as_bytes()).expect("the bytes were copied from a string"),
            Self::Shared(text) => text,
        }
    }
}

impl<const INLINE_LEN_MAX: usize> Default for CompactText<INLINE_LEN_MAX> {
    #[inline]
    fn default() -> Self {
        Self::new("")
    }
}

impl<const INLINE_LEN_MAX: usize> Ord for CompactText<INLINE_LEN_MAX> {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        self.as_bytes().cmp(other.as_bytes())
    }
}

impl<const INLINE_LEN_MAX: usize> PartialOrd for CompactText<INLINE_LEN_MAX> {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_of_any_length_behaves_like_a_string() {
        let texts: Vec<String> =
            (0..20).flat_map(|count| ["", "\0", "a", "z"].map(|end| "é".repeat(count) + end)).collect();
        for text in &texts {
            assert_eq!(ShortText::new(text).as_str(), text);
            for other in &texts {
                let (compact, other_compact) = (ShortText::new(text), ShortText::new(other));
                assert_eq!((compact == other_compact, compact.cmp(&other_compact)), (text == other, text.cmp(other)));
            }
        }
    }
}
