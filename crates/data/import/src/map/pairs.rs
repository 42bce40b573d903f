//! The syntax of `--value`: `TEXT=MEANING` pairs, separated by semicolons. A backslash escapes `=`, `;` or itself.

use crate::base::argument;

const SPECIAL: [char; 3] = ['=', ';', '\\'];

pub fn pair(text: &str, meaning: &str) -> String {
    let escaped = |text: &str| text.replace('\\', r"\\").replace('=', r"\=").replace(';', r"\;");
    format!("{}={}", escaped(text), escaped(meaning))
}

/// Returns the option that has these results of [`pair`].
pub fn option(pairs: impl IntoIterator<Item = String>) -> String {
    format!("--value {}", argument(&Vec::from_iter(pairs).join(";")))
}

/// Returns each text with its meaning, or `None` if the last text has none. A semicolon before the first `=` of a pair
/// belongs to the text, and so does every `=` but the last.
pub fn parse(value: &str) -> Option<Vec<(String, String)>> {
    let mut pairs = Vec::new();
    let mut text: Option<String> = None;
    let mut rest = String::new();
    let mut letters = value.chars().peekable();
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => rest.push(letters.next_if(|next| SPECIAL.contains(next)).unwrap_or(letter)),
            '=' => text = Some(text.map(|start| start + "=").unwrap_or_default() + &std::mem::take(&mut rest)),
            ';' if text.is_some() => pairs.push((text.take()?, std::mem::take(&mut rest))),
            _ => rest.push(letter),
        }
    }
    pairs.push((text?, rest));
    Some(pairs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_text_and_meaning_can_be_written() {
        let texts = ["", "a", "a=b;c", ";=", r"C:\", r"\;", r"\\host"];
        for (text, meaning) in texts.iter().flat_map(|text| texts.map(|meaning| (*text, meaning))) {
            let twice = [pair(text, meaning), pair(text, meaning)].join(";");
            assert_eq!(parse(&twice), Some(vec![(text.to_owned(), meaning.to_owned()); 2]), "{twice}");
        }
    }

    #[test]
    fn unambiguous_pairs_require_no_escapes() {
        let expected = [("a;b", "c"), ("d=e", r"f\g")].map(|(text, meaning)| (text.to_owned(), meaning.to_owned()));
        assert_eq!(parse(r"a;b=c;d=e=f\g"), Some(expected.to_vec()));
        assert_eq!(parse("a=b;c"), None);
    }
}
