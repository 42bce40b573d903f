//! Parts without a number whose names differ only in case or spacing.

use std::collections::HashMap;

use crate::base::{LineRemarks, Question, listed};
use crate::interpret::member::Member;
use crate::map::value_option;
use crate::map::values::SPELLING;

/// Normalizes case and spacing, except where they have a meaning: `10m` is not `10M`, and `1 1/2` is not `11/2`.
fn key(name: &str) -> String {
    let mut key = String::new();
    let mut previous = ' ';
    for letter in name.chars() {
        let follows_number = key.ends_with(char::is_numeric);
        match letter {
            ' ' => {}
            'M' if follows_number => key.push(letter),
            _ if follows_number && previous == ' ' && letter.is_numeric() => key.extend([' ', letter]),
            _ => key.extend(letter.to_lowercase()),
        }
        previous = letter;
    }
    key
}

/// Gives each part its first spelling if the user chose that, and asks if the user has not chosen.
pub fn unify(members: &mut [Member<'_>], remarks: &mut [LineRemarks]) -> Result<(), Question> {
    let mut spellings = HashMap::new();
    let mut reasons = Vec::new();
    for member in members.iter_mut().filter(|it| it.fact.part.id.is_empty() && it.fact.part.number.is_empty()) {
        let name = &mut member.fact.part.name;
        let first = spellings.entry(key(name)).or_insert_with(|| name.clone());
        match member.sheet.settings.meaning(SPELLING) {
            _ if first == name => {}
            Some("separate") => {}
            Some("merge") => {
                remarks[member.table].add(member.row.line, format!("read as {first:?}"));
                name.clone_from(first);
            }
            _ => reasons.push(format!("line {}: {name:?} is also spelled {first:?}", member.row.line)),
        }
    }
    if reasons.is_empty() {
        return Ok(());
    }
    let separate = value_option(SPELLING, "separate");
    Err(Question::new(listed(reasons, "; "))
        .answer(value_option(SPELLING, "merge"), "if each pair is one part")
        .answer(&separate, "if they are different parts, or were imported as such")
        .or_assuming([separate]))
}
