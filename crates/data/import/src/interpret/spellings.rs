//! Parts without a number whose names differ only in case or spacing.

use std::collections::HashMap;

use crate::base::{LineRemarks, Question, listed};
use crate::interpret::member::Member;
use crate::map::values::SPELLING;
use crate::map::{Columns, Field, ReadSettings, value_option};
use crate::read::Row;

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

/// The first spelling of each name, and the other spellings that require a decision.
#[derive(Default)]
struct Spellings {
    first: HashMap<String, String>,
    conflicts: Vec<String>,
}

impl Spellings {
    fn unify(&mut self, name: &mut String, line: usize, settings: &ReadSettings, remarks: &mut LineRemarks) {
        let first = self.first.entry(key(name)).or_insert_with(|| name.clone());
        match settings.meaning(SPELLING) {
            _ if first == name => {}
            Some("separate") => {}
            Some("merge") => {
                remarks.add(line, format!("read as {first:?}"));
                name.clone_from(first);
            }
            _ => self.conflicts.push(format!("line {line}: {name:?} is also spelled {first:?}")),
        }
    }

    fn finish(self) -> Result<(), Question> {
        if self.conflicts.is_empty() {
            return Ok(());
        }
        let separate = value_option(SPELLING, "separate");
        Err(Question::new(listed(self.conflicts, "; "))
            .answer(value_option(SPELLING, "merge"), "if each pair is one part")
            .answer(&separate, "if they are different parts, or were imported as such")
            .or_assuming([separate]))
    }
}

/// Gives each part its first spelling if the user chose that, and asks if the user has not chosen.
pub fn unify_parts(members: &mut [Member<'_>], remarks: &mut [LineRemarks]) -> Result<(), Question> {
    let mut spellings = Spellings::default();
    for member in members.iter_mut().filter(|it| it.fact.part.id.is_empty() && it.fact.part.number.is_empty()) {
        spellings.unify(&mut member.fact.part.name, member.row.line, member.sheet.settings, &mut remarks[member.table]);
    }
    spellings.finish()
}

/// Does the same for a table whose assemblies and components refer to each other by name.
pub fn unify_assemblies(
    columns: &Columns,
    rows: &mut [Row],
    settings: &ReadSettings,
    remarks: &mut LineRemarks,
) -> Result<(), Question> {
    if !columns.has(Field::ParentName) || columns.has_any(&[Field::ParentId, Field::ParentNumber]) {
        return Ok(());
    }
    let mut spellings = Spellings::default();
    for row in rows.iter_mut().filter(|row| row.filled().nth(1).is_some()) {
        let name = columns.column(Field::Name).filter(|_| columns.text(row, Field::Number).is_empty());
        for column in columns.columns(Field::ParentName).chain(name) {
            if let Some(cell) = row.cells.get_mut(column) {
                spellings.unify(&mut cell.text, row.line, settings, remarks);
            }
        }
    }
    spellings.finish()
}
