//! Chooses the encoding of a file of books. A file does not declare its code page, and the ledger cannot correct a
//! wrongly decoded name or memo, so the user must specify the code page of any text that depends on it.

use std::path::Path;

use encoding_rs::{Encoding, UTF_8, WINDOWS_1250, WINDOWS_1252};

use crate::base::Question;
use crate::read::{encoding, workbook};

/// The windows-1252 bytes of `€`, `¢`, `£`, `¤` and `¥`.
const CURRENCY_SYMBOLS: [u8; 5] = [0x80, 0xa2, 0xa3, 0xa4, 0xa5];
const NO_BREAK_SPACE: u8 = 0xa0;
/// The number of bytes that an error shows on each side of the first doubtful one.
const SAMPLE_BYTES: usize = 24;
/// The number of bytes examined to suggest another code page.
const DETECTION_BYTES: usize = 64 << 10;

/// Returns the encoding of a file, or `None` for a workbook and for Unicode text that identifies itself.
pub fn choose(
    bytes: &[u8],
    specified: Option<&'static Encoding>,
    path: &Path,
    notes: &mut Vec<String>,
) -> Result<Option<&'static Encoding>, Question> {
    if workbook::is_workbook(bytes) || Encoding::for_bom(bytes).is_some() {
        return Ok(None);
    }
    let mut note = |remark: &str| notes.push(format!("{}: {remark}", path.display()));
    let is_utf_8 = std::str::from_utf8(bytes).is_ok();
    match specified {
        // `--encoding` applies to both the accounts file and the journal, but it may be meant for only one of them.
        Some(code_page) if is_utf_8 && !bytes.is_ascii() && code_page.is_ascii_compatible() && code_page != UTF_8 => {
            note("is valid UTF-8, so --encoding does not apply to it");
            Ok(Some(UTF_8))
        }
        Some(_) => Ok(specified),
        None if is_utf_8 || encoding::without_mark(bytes).is_some() => Ok(None),
        None => match (0..bytes.len()).find(|offset| is_doubtful(bytes, *offset)) {
            Some(offset) => Err(unknown_code_page(bytes, offset)),
            None => {
                note("read as windows-1252; its only non-ASCII characters are currency symbols or no-break spaces");
                Ok(Some(WINDOWS_1252))
            }
        },
    }
}

/// Returns whether a byte's meaning may depend on the code page. A currency symbol is doubtful only next to a letter,
/// where it may be a letter too: the byte for `£` means `Ł` in windows-1250.
fn is_doubtful(bytes: &[u8], offset: usize) -> bool {
    match bytes[offset] {
        0..=0x7f | NO_BREAK_SPACE => false,
        byte if CURRENCY_SYMBOLS.contains(&byte) => {
            bytes[offset.saturating_sub(1)..].iter().take(3).any(u8::is_ascii_alphabetic)
        }
        _ => true,
    }
}

/// Returns an error that shows the text around a byte in windows-1252 and in another code page.
fn unknown_code_page(bytes: &[u8], offset: usize) -> Question {
    let is_line_break = |byte: &u8| matches!(byte, b'\n' | b'\r');
    let (before, after) = bytes.split_at(offset);
    let start = offset - before.iter().rev().take(SAMPLE_BYTES).take_while(|byte| !is_line_break(byte)).count();
    let end = offset + after.iter().take(SAMPLE_BYTES).take_while(|byte| !is_line_break(byte)).count();
    let guess = encoding::guess(&bytes[start..bytes.len().min(start + DETECTION_BYTES)]);
    let [western, other] = [WINDOWS_1252, if guess == WINDOWS_1252 { WINDOWS_1250 } else { guess }].map(|code_page| {
        let (sample, _) = code_page.decode_without_bom_handling(&bytes[start..end]);
        format!("{sample:?} with --encoding {}", code_page.name().to_ascii_lowercase())
    });
    let ends_line = |index: &usize| bytes[*index] == b'\n' || bytes[*index] == b'\r' && bytes[index + 1] != b'\n';
    let line = (0..offset).filter(ends_line).count() + 1;
    Question::new(format!(
        "line {line}: the text is not UTF-8, and its code page is unknown. It reads {western}, and {other}. Specify the \
             encoding that shows it correctly, or save the file as UTF-8")).assuming(format!("--encoding {}", guess.name()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the decoded text and the notes.
    fn decode(bytes: &[u8], specified: Option<&'static Encoding>) -> Result<(String, String), String> {
        let mut notes = Vec::new();
        let chosen = choose(bytes, specified, Path::new("journal.csv"), &mut notes).map_err(|it| it.to_string())?;
        Ok((encoding::text(bytes, chosen).expect("valid text").into_owned(), notes.concat()))
    }

    #[test]
    fn letters_in_a_code_page_require_the_option() {
        let text = "memo\r\nfür Řeč\r\n";
        let (bytes, ..) = WINDOWS_1250.encode(text);
        let error = decode(&bytes, None).expect_err("an unknown code page");
        assert!(error.starts_with("line 2: ") && error.contains("\"für Øeè\" with --encoding windows-1252"), "{error}");
        assert_eq!(decode(&bytes, Some(WINDOWS_1250)), Ok((text.to_owned(), String::new())));
        // In windows-1252, these Polish letters are `£`, `¥` and `³`.
        for text in ["Łukasz", "SĄ", "5 zł"] {
            assert!(decode(&WINDOWS_1250.encode(text).0, None).is_err(), "{text}");
        }
    }

    #[test]
    fn currency_symbols_and_no_break_spaces_pass_with_a_note() {
        let text = "£5,a,1\u{a0}200\u{a0}€";
        let (decoded, notes) = decode(&WINDOWS_1252.encode(text).0, None).expect("no letters");
        assert_eq!(decoded, text);
        assert!(notes.contains("journal.csv: read as windows-1252"), "{notes}");
    }

    #[test]
    fn unicode_is_never_decoded_as_a_code_page() {
        let text = "memo\nfür Řeč";
        let utf_16: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [text.as_bytes(), &utf_16, &[&b"\xff\xfe"[..], &utf_16].concat()] {
            assert_eq!(decode(bytes, None), Ok((text.to_owned(), String::new())));
        }
        let (decoded, notes) = decode(text.as_bytes(), Some(WINDOWS_1252)).expect("UTF-8");
        assert_eq!(decoded, text);
        assert!(notes.contains("--encoding does not apply"), "{notes}");
    }
}
