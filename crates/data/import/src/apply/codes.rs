//! Generates asset codes for parts. An asset has no name, only a code of 1 to 24 printable ASCII characters, so the
//! code preserves as much of the part's name as possible.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_vocabulary::types::Code;

use crate::base::number;
use crate::interpret::{BY_NAME, Part, PartKey};
use crate::notation::{ascii, written};

/// The length of the hash suffix that makes a code unique as a last resort.
const OWN_LETTERS: usize = 6;
/// The character that replaces the middle of a name that is too long.
const CUT: char = '~';

/// Converts text as the first release did, which replaced each non-ASCII character with an underscore.
fn written_before(text: &str) -> String {
    ascii(text.trim())
}

/// Returns `name.number`, with the name truncated to fit.
pub fn with_number(name: &str, number: &str) -> String {
    let number: String = number.chars().take(Code::LEN_MAX - 2).collect();
    let room = Code::LEN_MAX - 1 - number.len();
    format!("{}.{number}", name.chars().take(room).collect::<String>())
}

/// Shortens a name by removing its middle, because similar parts often differ only in a size at the end.
fn cut(name: &str) -> String {
    let room = Code::LEN_MAX - 1;
    let end = room.div_ceil(2);
    if name.len() <= Code::LEN_MAX {
        name.to_owned()
    } else {
        format!("{}{CUT}{}", &name[..room - end], &name[name.len() - end..])
    }
}

/// Returns a short suffix derived from the part's key.
fn own_letters(key: &PartKey) -> String {
    const LETTERS: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";
    let number = number(&["code", key.0, &key.1]);
    (0..OWN_LETTERS as u32).map(|index| char::from(LETTERS[(number >> (5 * index)) as usize % LETTERS.len()])).collect()
}

/// Converts a lot as a file gives it to a lot number. A long one ends in a hash of the whole text.
pub fn lot_number(text: &str) -> String {
    let number = written(text);
    if Code::new(&number).is_some() { number } else { with_number(&number, &own_letters(&("lot", text.to_owned()))) }
}

/// Returns the possible codes for a part, in order of preference.
fn candidates(key: &PartKey, part: &Part) -> [String; 4] {
    let name = written(&part.name);
    let own = if part.number.is_empty() { &key.1 } else { &part.number };
    let numbered = with_number(&name, &written(own));
    // A part identified by name has no number to append.
    let second = if key.0 == BY_NAME { cut(&name) } else { numbered.clone() };
    let last = with_number(&name, &own_letters(key));
    [name, second, last, numbered]
}

/// Returns whether an import could have given this code to the part, in this release or in the first release.
pub fn is_of(code: &str, key: &PartKey, part: &Part) -> bool {
    let (name, number) = (written_before(&part.name), written_before(&key.1));
    let renamed = code.strip_suffix(&number).is_some_and(|before| before.ends_with('.'));
    renamed
        || code == name
        || code == with_number(&name, &number)
        || candidates(key, part).iter().any(|other| other == code)
}

/// Assigns a code to each part that is not in `known`. The codes are distinct and not in `taken`.
pub fn codes(
    parts: &BTreeMap<PartKey, Part>,
    known: &BTreeSet<PartKey>,
    taken: &BTreeSet<String>,
) -> BTreeMap<PartKey, String> {
    let mut names: BTreeMap<String, usize> = BTreeMap::new();
    for part in parts.values() {
        *names.entry(written(&part.name)).or_default() += 1;
    }
    // A part from an export keeps its code.
    let new = parts.iter().filter(|(key, _)| !known.contains(*key));
    let (exported, others): (Vec<_>, Vec<_>) = new.partition(|(_, part)| !part.code.is_empty());
    let mut codes: BTreeMap<_, _> = exported.into_iter().map(|(key, part)| (key.clone(), part.code.clone())).collect();
    let mut given: BTreeSet<String> = codes.values().cloned().collect();
    for (key, part) in others {
        let [name, second, last, _] = candidates(key, part);
        // If two parts share a name, neither gets the plain name as its code.
        let name = Some(name).filter(|name| names.get(name) == Some(&1));
        let numbered =
            (0..).map(|attempt: u32| with_number(&written(&part.name), &format!("{}{attempt}", own_letters(key))));
        let is_free = |code: &String| Code::new(code).is_some() && !taken.contains(code) && !given.contains(code);
        let code = name.into_iter().chain([second, last]).chain(numbered).find(is_free).unwrap_or_default();
        given.insert(code.clone());
        codes.insert(key.clone(), code);
    }
    codes
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::interpret::catalogue::{BY_NUMBER, INVENTREE};

    fn given(parts: &[(&'static str, &str, &str)], taken: &[&str]) -> Vec<String> {
        let part = |name: &str| Part { name: name.to_owned(), ..Part::default() };
        let parts = parts.iter().map(|(kind, key, name)| ((*kind, (*key).to_owned()), part(name))).collect();
        let taken = taken.iter().map(|code| (*code).to_owned()).collect();
        codes(&parts, &BTreeSet::new(), &taken).into_values().collect()
    }

    #[test]
    fn codes_preserve_as_much_of_the_name_as_fits() {
        let long = ["Aluminum profile 2020 length 370 mm", "Aluminum profile 2020 length 500 mm"];
        let parts = long.map(|name| (BY_NAME, name, name));
        assert_eq!(given(&parts, &[]), ["Aluminum-pr~ength-370-mm", "Aluminum-pr~ength-500-mm"]);
        let taken = given(&parts, &["Aluminum-pr~ength-370-mm"]);
        assert!(taken[0].starts_with("Aluminum-profile-") && taken[0] != taken[1], "{taken:?}");
        assert_eq!(given(&[(BY_NAME, "Größe 5", "Größe 5"), (BY_NAME, "Шайба", "Шайба")], &[]), ["Grosse-5", "Shaiba"]);
        let beam = (BY_NUMBER, "1102-0003-0024", "joint 3hole flat beam 2pack");
        assert_eq!(given(&[beam], &[]), ["joint-3ho.1102-0003-0024"]);
    }

    #[test]
    fn shared_or_taken_names_get_a_suffix() {
        let parts =
            [(INVENTREE, "1", "Table"), (INVENTREE, "2", "Leg"), (INVENTREE, "3", "Paint"), (INVENTREE, "4", "Leg")];
        assert_eq!(given(&parts, &["Table"]), ["Table.1", "Leg.2", "Paint", "Leg.4"]);
    }

    #[test]
    fn generated_codes_are_recognized() {
        let part = |name: &str| Part { name: name.to_owned(), ..Part::default() };
        let key = (INVENTREE, "7".to_owned());
        for code in ["M3-screw", "M3-screw.7", "Old-name.7"] {
            assert!(is_of(code, &key, &part("M3 screw")), "{code}");
        }
        assert!(is_of("Gr__e-5", &key, &part("Größe 5")), "as the first release wrote it");
        assert!(!is_of("M4-screw", &key, &part("M3 screw")));
    }
}
