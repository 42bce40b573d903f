//! Makes invisible and direction-changing characters visible, so that user-supplied text cannot pose as other text.
//!
//! A character is hidden if it is a control character, a line or paragraph separator, an annotation mark or the blank
//! Braille pattern, or has the Unicode property `Default_Ignorable_Code_Point`, which includes the bidirectional
//! controls. Some of these are part of correct spelling, and are kept where they have a visible effect: joiners in
//! Persian and Indic words (RFC 5892, appendix A), and the parts of emoji (UTS #51).

use std::borrow::Cow;
use std::fmt::Write as _;

use unicode_joining_type::{JoiningType, get_joining_type};
use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::canonical_combining_class;
use unicode_properties::UnicodeEmoji as _;

const NON_JOINER: char = '\u{200c}';
const JOINER: char = '\u{200d}';
/// The variation selectors that display the preceding character as text and as an emoji.
const EMOJI_SELECTORS: [char; 2] = ['\u{fe0e}', '\u{fe0f}'];
const KEYCAP: char = '\u{20e3}';
/// The canonical combining class of a virama, which removes the vowel of an Indic consonant.
const VIRAMA_CLASS: u8 = 9;
/// The flags of England, Scotland and Wales: the only standard emoji that contain tag characters.
const TAGGED_FLAGS: [&str; 3] = [
    "\u{1f3f4}\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f}",
    "\u{1f3f4}\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}",
    "\u{1f3f4}\u{e0067}\u{e0062}\u{e0077}\u{e006c}\u{e0073}\u{e007f}",
];

/// Replaces each hidden character with its JSON escape, such as `\u200b`. Line feeds and tabs are kept.
///
/// Applied to a JSON document, this changes how its strings are written but not their values.
#[must_use]
pub fn escape_hidden(text: &str) -> Cow<'_, str> {
    // Most text is plain ASCII. This check has no early exit, so that the compiler can vectorise it.
    if text.bytes().fold(true, |is_plain, byte| is_plain & (matches!(byte, b' '..=b'~') | (byte == b'\n'))) {
        return Cow::Borrowed(text);
    }
    let (mut escaped, mut copied) = (String::new(), 0);
    for (offset, character) in hidden_characters(text) {
        escaped.push_str(&text[copied..offset]);
        for unit in character.encode_utf16(&mut [0; 2]) {
            // Writing to a string cannot fail.
            let _ = write!(escaped, "\\u{unit:04x}");
        }
        copied = offset + character.len_utf8();
    }
    if copied == 0 { Cow::Borrowed(text) } else { Cow::Owned(escaped + &text[copied..]) }
}

/// Returns the form in which a search compares text: without surrounding spaces, in Unicode NFKC and in lower case.
#[must_use]
pub fn search_key(text: &str) -> String {
    let text = text.trim();
    if text.is_ascii() { text.to_ascii_lowercase() } else { text.nfkc().flat_map(char::to_lowercase).collect() }
}

/// Returns the characters that [`escape_hidden`] replaces, with their byte offsets.
pub fn hidden_characters(text: &str) -> impl Iterator<Item = (usize, char)> {
    let mut flag_end = 0;
    text.char_indices().filter(move |&(offset, character)| {
        if character.is_ascii() {
            return character.is_ascii_control() && !matches!(character, '\n' | '\t');
        }
        if let Some(flag) = TAGGED_FLAGS.iter().find(|flag| text[offset..].starts_with(**flag)) {
            flag_end = offset + flag.len();
        }
        offset >= flag_end
            && is_invisible(character)
            && !affects_neighbours(&text[..offset], character, &text[offset + character.len_utf8()..])
    })
}

fn is_invisible(character: char) -> bool {
    character.is_control()
        || matches!(character,
            // Default_Ignorable_Code_Point. The ranges include the code points reserved for future characters.
            '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}'..='\u{1160}' | '\u{17b4}'..='\u{17b5}'
            | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}'
            | '\u{3164}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' | '\u{ffa0}' | '\u{fff0}'..='\u{fff8}'
            | '\u{1bca0}'..='\u{1bca3}' | '\u{1d173}'..='\u{1d17a}' | '\u{e0000}'..='\u{e0fff}'
            // Line and paragraph separators, the blank Braille pattern, and annotation marks.
            | '\u{2028}'..='\u{2029}' | '\u{2800}' | '\u{fff9}'..='\u{fffb}')
}

/// Returns whether an invisible character changes the shape of the characters around it.
fn affects_neighbours(before: &str, character: char, after: &str) -> bool {
    use JoiningType::{DualJoining, LeftJoining, RightJoining};
    let (previous, next) = (before.chars().next_back(), after.chars().next());
    let is_virama = |character| canonical_combining_class(character) == VIRAMA_CLASS;
    let joins_forward = || matches!(joining_type(before.chars().rev()), Some(DualJoining | LeftJoining));
    let joins_backward = || matches!(joining_type(after.chars()), Some(DualJoining | RightJoining));
    match character {
        NON_JOINER => previous.is_some_and(is_virama) || (joins_forward() && joins_backward()),
        JOINER => {
            let emoji = before.strip_suffix(EMOJI_SELECTORS).unwrap_or(before).chars().next_back();
            previous.is_some_and(is_virama)
                || next.is_some_and(is_virama)
                // A joiner is kept only if exactly one of its neighbours can join. If both can, they join without it,
                // so it has no effect.
                || (previous != Some(JOINER) && joins_forward() != joins_backward())
                || (emoji.is_some_and(is_pictograph) && next.is_some_and(is_pictograph))
        }
        _ if EMOJI_SELECTORS.contains(&character) => {
            previous.is_some_and(|it| is_pictograph(it) || (it.is_emoji_char() && next == Some(KEYCAP)))
        }
        // Other variation selectors choose the form of an ideograph or of a Mongolian letter.
        '\u{fe00}'..='\u{fe02}' | '\u{e0100}'..='\u{e01ef}' => {
            matches!(previous, Some('\u{3400}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{3ffff}'))
        }
        '\u{180b}'..='\u{180f}' => matches!(previous, Some('\u{1820}'..='\u{18aa}')),
        _ => false,
    }
}

/// Returns the joining type of the nearest letter, skipping vowel marks.
fn joining_type(characters: impl Iterator<Item = char>) -> Option<JoiningType> {
    characters.map(get_joining_type).find(|kind| *kind != JoiningType::Transparent)
}

/// Returns whether a character is an emoji by itself. Digits, `#` and `*` are emoji only in keycaps.
fn is_pictograph(character: char) -> bool {
    !character.is_ascii() && character.is_emoji_char()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hidden_characters_are_escaped() {
        for (text, expected) in [
            ("an\u{200b}n", r"an\u200bn"),
            ("bob\u{202e}", r"bob\u202e"),
            ("\u{2066}a\u{2069}\u{feff}", r"\u2066a\u2069\ufeff"),
            ("a\u{200c}b\u{200d}c\u{fe0f}", r"a\u200cb\u200dc\ufe0f"),
            ("1\u{fe0f}\u{200d}2", r"1\ufe0f\u200d2"),
            ("\u{3164}\u{ad}", r"\u3164\u00ad"),
            ("\u{1b}[2J\r\u{9b}", r"\u001b[2J\u000d\u009b"),
            ("ann\u{e0041}", r"ann\udb40\udc41"),
            ("🏴\u{e0041}\u{e007f}", r"🏴\udb40\udc41\udb40\udc7f"),
            // Alef never joins the next letter, and beh joins it anyway.
            ("ا\u{200c}ب", r"ا\u200cب"),
            ("ب\u{200d}ب", r"ب\u200dب"),
        ] {
            assert_eq!(escape_hidden(text), expected);
            assert_eq!(escape_hidden(expected), expected, "escaping twice changes nothing");
        }
    }

    #[test]
    fn correctly_spelt_text_is_unchanged() {
        for text in [
            "plain\ttext\n",
            "Müller & Søn",
            "مُحَمَّد",
            "שָׁלוֹם",
            "می\u{200c}خواهم",
            "ه\u{200d}.ش",
            "क्\u{200d}ष क्\u{200c}ष हिन्दी",
            "👩🏽\u{200d}🔧 ❤\u{fe0f}\u{200d}🔥 1\u{fe0f}\u{20e3}",
            "葛\u{e0100}",
            TAGGED_FLAGS[1],
        ] {
            assert_eq!(escape_hidden(text), text);
        }
    }
}
