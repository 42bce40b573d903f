//! Decodes a file's bytes into text. Besides UTF-8, Windows programs write UTF-16 and legacy code pages, and a file
//! does not declare its code page.

use std::borrow::Cow;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, MACINTOSH, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

use crate::base::Question;

/// The number of characters shown around the first difference between two decodings.
const SAMPLE_CHARS: usize = 12;

const NOT_TEXT: &str =
    "is neither a workbook nor valid text in its encoding: check --encoding, or save it as UTF-8 CSV or XLSX";

/// Looks up an encoding by its label, such as `windows-1251`. The error for an unknown label lists common ones.
pub fn by_name(name: &str) -> Result<&'static Encoding, String> {
    let known = || "unknown encoding; common ones are utf-8, utf-16le, windows-1252, windows-1251, gbk".to_owned();
    Encoding::for_label(name.as_bytes()).ok_or_else(known)
}

/// Decodes the bytes. The encoding is taken from the byte order mark or from `named`, or else detected as UTF-16, UTF-8
/// or windows-1252. Fails if the text appears to use another code page.
pub fn text<'a>(bytes: &'a [u8], named: Option<&'static Encoding>) -> Result<Cow<'a, str>, Question> {
    let (text, _, malformed) = detect(bytes, named)?.decode(bytes);
    if malformed {
        return Err(Question::new(NOT_TEXT));
    }
    if !text.contains('\u{1b}') {
        return Ok(text);
    }
    // ISO-2022-KR only announces its second character set with this sequence, and is ASCII until a shift-out.
    let text = text.replace("\u{1b}$)C", "");
    if text.contains("\u{1b}$") || text.contains('\u{e}') {
        let reason = "has the escape sequences of ISO 2022: specify --encoding iso-2022-jp, or save it as UTF-8";
        return Err(Question::new(reason).assuming("--encoding iso-2022-jp"));
    }
    Ok(text.into())
}

/// Returns the encoding that [`text`] uses.
pub fn detect(bytes: &[u8], named: Option<&'static Encoding>) -> Result<&'static Encoding, Question> {
    let known = Encoding::for_bom(bytes).map(|(encoding, _)| encoding).or(named).or_else(|| without_mark(bytes));
    if let Some(encoding) = known.or_else(|| std::str::from_utf8(bytes).is_ok().then_some(UTF_8)) {
        return Ok(encoding);
    }
    let is_mac = has_mac_ohms(bytes);
    let guess = if is_mac { MACINTOSH } else { guess(bytes) };
    let (western, _) = WINDOWS_1252.decode_without_bom_handling(bytes);
    let (guessed, _) = guess.decode_without_bom_handling(bytes);
    // Many characters are the same in windows-1252 and in the guessed code page. If both decode the text identically,
    // the choice does not matter.
    if guess == WINDOWS_1252 || western == guessed || !is_mac && is_only_western(bytes, guess) {
        return Ok(WINDOWS_1252);
    }
    let difference = western.chars().zip(guessed.chars()).take_while(|(one, other)| one == other).count();
    let around = |text: &str| {
        let near = text.chars().skip(difference.saturating_sub(SAMPLE_CHARS / 2)).take(SAMPLE_CHARS);
        near.map(|letter| if letter.is_control() { ' ' } else { letter }).collect::<String>()
    };
    let name = guess.name().to_ascii_lowercase();
    Err(Question::new(format!(
        "is not UTF-8 and could be {name} ({:?}) or windows-1252 ({:?}): save it as UTF-8, or specify --encoding",
        around(&guessed),
        around(&western)
    ))
    .assuming(format!("--encoding {name}")))
}

/// Returns whether a resistance ends in the Mac Roman `Ω`, which windows-1252 reads as `½`. The detector does not know
/// that code page.
fn has_mac_ohms(bytes: &[u8]) -> bool {
    bytes.windows(4).any(|it| {
        matches!(it, [b'0'..=b'9', b'.' | b'0'..=b'9', b'0'..=b'9', 0xbd] | [_, b'0'..=b'9', b'k' | b'K' | b'M', 0xbd])
    }) && bytes.windows(2).all(|it| it[0] != 0xbd || it[1].is_ascii())
}

/// Returns whether the text is plausible only in windows-1252. The detector is unreliable for a parts list whose only
/// non-ASCII characters are a few symbols, as in `10µF ±5%`.
fn is_only_western(bytes: &[u8], guess: &'static Encoding) -> bool {
    let decoded = |encoding: &'static Encoding, byte: u8| {
        encoding.decode_without_bom_handling(&[byte]).0.chars().next().unwrap_or_default()
    };
    let (western, guessed): (Vec<char>, Vec<char>) =
        (0..=u8::MAX).map(|byte| (decoded(WINDOWS_1252, byte), decoded(guess, byte))).unzip();
    let at = |offset: Option<usize>| offset.and_then(|offset| bytes.get(offset)).copied().unwrap_or(b' ');
    bytes.iter().enumerate().filter(|(_, byte)| !byte.is_ascii()).all(|(offset, byte)| {
        let (before, after) = (at(offset.checked_sub(1)), at(Some(offset + 1)));
        let (letter, other) = (western[usize::from(*byte)], guessed[usize::from(*byte)]);
        let is_alone = before.is_ascii() && after.is_ascii();
        let (follows_letter, precedes_letter) = (before.is_ascii_alphabetic(), after.is_ascii_alphabetic());
        match letter {
            _ if letter == other && !other.is_alphabetic() => true,
            '±' | '£' | '€' | '½' | '¼' | '¾' => is_alone && !follows_letter && !precedes_letter,
            'µ' => is_alone && !follows_letter && b"FHAVWSsmglL".contains(&after),
            '²' | '³' => before == b'm' && after.is_ascii() && !precedes_letter,
            'Ø' | 'ø' | '×' if is_alone && !follows_letter && !precedes_letter => {
                after.is_ascii_digit() || after == b' '
            }
            '°' | '®' | '™' | '–' | '—' | '“' | '”' | '’' | '\u{a0}' => is_alone,
            // Accept a letter that is the same in both code pages. Also accept it if the other code page would put a
            // single non-Latin letter into a Latin word, which is implausible.
            'À'..='ÿ' => letter == other || other >= 'Ͱ' && is_alone && follows_letter,
            _ => false,
        }
    })
}

/// Returns the most likely code page of text that is not Unicode.
pub fn guess(bytes: &[u8]) -> &'static Encoding {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    detector.guess(None, Utf8Detection::Deny)
}

/// Detects UTF-16 without a byte order mark: in Latin text, every second byte is zero.
pub fn without_mark(bytes: &[u8]) -> Option<&'static Encoding> {
    match bytes {
        [0, letter, 0, other, ..] if *letter > 0 && *other > 0 => Some(UTF_16BE),
        [letter, 0, other, 0, ..] if *letter > 0 && *other > 0 => Some(UTF_16LE),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_encodings_are_detected() {
        let wanted = "Größe;Stück\n5 µm;1";
        let utf_16 = |mark: &[u8], bytes: fn(u16) -> [u8; 2]| {
            [mark, &wanted.encode_utf16().flat_map(bytes).collect::<Vec<_>>()].concat()
        };
        let western = WINDOWS_1252.encode(wanted).0.into_owned();
        for bytes in [
            wanted.as_bytes().to_vec(),
            [b"\xef\xbb\xbf", wanted.as_bytes()].concat(),
            utf_16(b"\xff\xfe", u16::to_le_bytes),
            utf_16(b"\xfe\xff", u16::to_be_bytes),
            utf_16(b"", u16::to_le_bytes),
            western,
        ] {
            assert_eq!(text(&bytes, None).as_deref(), Ok(wanted), "{bytes:?}");
        }
    }

    #[test]
    fn signs_in_ascii_text_are_read_as_windows_1252() {
        for wanted in ["RES 10K ± 1%", "10µF ±10%", "Tube Ø12, 0.5 mm², 90°", "Stück;4"] {
            assert_eq!(text(&WINDOWS_1252.encode(wanted).0, None).as_deref(), Ok(wanted));
        }
        for (other, encoding) in
            [("Śruba złączna, nakrętka", encoding_rs::WINDOWS_1250), ("10k 电阻", encoding_rs::GBK)]
        {
            assert!(!is_only_western(&encoding.encode(other).0, encoding), "{other}");
        }
    }

    #[test]
    fn escape_sequences_never_become_part_of_a_name() {
        assert_eq!(text(b"\x1b$)CC1\x1b$)C,470n", None).as_deref(), Ok("C1,470n"));
        let (japanese, _, _) = encoding_rs::ISO_2022_JP.encode("部品,2");
        assert!(text(&japanese, None).expect_err("not UTF-8").text.contains("--encoding iso-2022-jp"));
        assert_eq!(text(&japanese, Some(encoding_rs::ISO_2022_JP)).as_deref(), Ok("部品,2"));
    }

    #[test]
    fn an_ambiguous_code_page_is_an_error() {
        let (bearing, _, _) = encoding_rs::WINDOWS_1251.encode("часть;штук\nПодшипник опорный;4\nШайба пружинная;2\n");
        let error = text(&bearing, None).expect_err("not Western").to_string();
        assert!(error.contains("windows-1251") && error.contains("--encoding"), "{error}");
        let named = text(&bearing, Some(encoding_rs::WINDOWS_1251)).expect("a text");
        assert!(named.contains("Подшипник"));
        assert_eq!(
            text(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\xff\xd8", Some(encoding_rs::UTF_8)),
            Err(Question::new(NOT_TEXT))
        );
    }
}
