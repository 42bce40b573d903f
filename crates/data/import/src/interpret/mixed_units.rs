//! Settles the parts that one file counts in units without a conversion, such as pieces and kg, or cups and ml.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::report::LISTED_MAX;
use crate::base::{LineRemarks, Question, argument, listed};
use crate::interpret::conversion::is_convertible;
use crate::interpret::member::Member;
use crate::map::value_option;
use crate::notation::is_measure;

/// The name in `--value` for these parts.
const UNITS: &str = "(units)";

/// Asks about each row whose unit does not fit its part's first unit, or makes it another part on request. `parts` has
/// the indexes of each part's rows.
pub fn settle(members: &mut [Member<'_>], parts: &[Vec<usize>], remarks: &mut [LineRemarks]) -> Result<(), Question> {
    let mut reasons = Vec::new();
    let mut rows = Vec::new();
    let mut may_separate = true;
    let mut synonyms = BTreeSet::new();
    // The units of the parts that are kept apart from each first row.
    let mut separated: BTreeMap<usize, Vec<String>> = BTreeMap::new();
    for [first, index] in parts.iter().flat_map(|same| conflicts(members, same)).collect::<Vec<_>>() {
        let reason = reason(&members[first], &members[index]);
        let is_assembly = members.get(index + 1).is_some_and(|next| next.parent == Some(index));
        let units = [index, first].map(|it| members[it].fact.unit.clone());
        let member = &mut members[index];
        let is_separable = member.fact.part.id.is_empty() && !is_assembly;
        if is_separable && member.sheet.settings.meaning(UNITS) == Some("separate") {
            let remark = format!("kept apart from other rows of {:?} by its unit", member.key().1);
            remarks[member.table].add(member.row.line, remark);
            append_unit(member, separated.entry(first).or_default());
        } else {
            may_separate &= is_separable;
            synonyms.extend(Some(units).filter(|units| units.iter().all(|it| !it.is_empty() && !is_measure(it))));
            reasons.push(Question::of_part(member.row.line, &member.key().1, reason));
            rows.push(format!("{}{}", member.sheet.scope, member.row.line));
        }
    }
    if rows.is_empty() {
        return Ok(());
    }
    let skip = format!("--skip-rows {}", argument(&rows.join(",")));
    let mut question = Question::new(format!("{}: correct the unit", listed(reasons, "; ")));
    for [own, first] in synonyms.iter().take(LISTED_MAX) {
        question = question.answer(value_option(own, first), "if both are the same unit");
    }
    if may_separate {
        question = question.answer(value_option(UNITS, "separate"), "to keep a separate item for each such unit");
    }
    Err(question.answer(skip, "if these rows do not count"))
}

/// Pairs a part's first row that has a unit with each row that cannot be converted to it.
fn conflicts(members: &[Member<'_>], same: &[usize]) -> Vec<[usize; 2]> {
    let unit = |index: usize| members[index].fact.unit.as_str();
    let counted = same.iter().copied().filter(|index| members[*index].columns.kind.has_quantities());
    let Some(first) = counted.clone().find(|index| !unit(*index).is_empty()) else { return Vec::new() };
    let fits = |own: &str| own.eq_ignore_ascii_case(unit(first)) || is_convertible(own, unit(first));
    counted.filter(|index| !fits(unit(*index))).map(|index| [first, index]).collect()
}

fn reason(first: &Member<'_>, other: &Member<'_>) -> String {
    let expected = format!("is counted in {} in line {}", first.fact.unit, first.row.line);
    match other.fact.unit.as_str() {
        "" if other.fact.is_pieces => format!("is counted in pieces here but {expected}"),
        "" => format!("has no unit here but {expected}"),
        unit => format!("is counted in {unit} here but {expected}, and there is no conversion"),
    }
}

/// Appends the row's unit, or the one of `measures` to which it converts.
fn append_unit(member: &mut Member<'_>, measures: &mut Vec<String>) {
    let own = if member.fact.unit.is_empty() { "pcs".to_owned() } else { member.fact.unit.to_lowercase() };
    let unit = measures.iter().find(|it| is_convertible(&own, it)).cloned().unwrap_or(own);
    if is_measure(&unit) && !measures.contains(&unit) {
        measures.push(unit.clone());
    }
    let part = &mut member.fact.part;
    for text in [&mut part.name, &mut part.number].into_iter().filter(|text| !text.is_empty()) {
        *text += &format!(" ({unit})");
    }
}
