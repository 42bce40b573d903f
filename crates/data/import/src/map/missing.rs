//! Suggests columns for a table in which no part or quantity was recognized.

use std::collections::BTreeSet;

use crate::base::{Question, argument};
use crate::map::evidence::{self, Values};
use crate::map::header::Header;
use crate::map::headings::{Field, IDENTITY, Kind, hints};
use crate::map::shape::{IF_SUGGESTED, has_harmless_noun, is_harmless_heading};
use crate::map::{flows, products, side_by_side};
use crate::notation::mentions;
use crate::notation::vocabulary::{BALANCES, COMPONENTS, HARMLESS, HARMLESS_PARTS, LIMITS, NOT_IDENTIFYING, REMARKS};
use crate::read::{Cell, Row};

/// Returns the error for a table without a part column or a quantity column. It suggests columns by their values.
pub fn incomplete(header: &Header, rows: &[&Row], kind: Kind, has: impl Fn(Field) -> bool) -> Question {
    /// The number of rows on which the suggestion is based.
    const SAMPLE_ROWS: usize = 200;
    let rows = &rows[..rows.len().min(SAMPLE_ROWS)];
    // All suggested columns are in one table: that of the known part or quantity, or else the first.
    let tables = side_by_side::by_values(header, rows);
    let anchor = header
        .fields()
        .find(|(field, _)| has(*field) && (IDENTITY.contains(field) || *field == Field::Quantity))
        .map_or(0, |(_, column)| column);
    let table = tables.iter().find(|table| table.contains(&anchor)).or(tables.last()).cloned().unwrap_or_default();
    let all = || table.clone().map(|column| Values { rows, column });
    let is_free =
        |it: &Values<'_>| header.candidates.iter().all(|known| known.column != it.column || !has(known.field));
    let is_harmless = |it: &Values<'_>| {
        let name = header.name(it.column);
        mentions(&name, &NOT_IDENTIFYING)
            || is_harmless_heading(&name, &[&HARMLESS, &HARMLESS_PARTS])
            || has_harmless_noun(&name)
    };
    let mut pairs = Vec::new();
    if !IDENTITY.iter().any(|field| has(*field)) {
        let is_name =
            |it: &Values<'_>| it.most(|cell| cell.text.contains(char::is_alphabetic) && !cell.text.contains("://"));
        let distinct = |it: &Values<'_>| it.cells().map(|cell| &cell.text).collect::<BTreeSet<_>>().len();
        let is_component = |it: &Values<'_>| products::is_number_of(&header.name(it.column), &COMPONENTS).is_some();
        let rank = |it: &Values<'_>| (is_component(it), !mentions(&header.name(it.column), &REMARKS), distinct(it));
        let best = all().filter(|it| is_free(it) || is_component(it)).filter(is_name).rev().max_by_key(rank);
        let is_quantity = |it: &Values<'_>| header.fields().any(|known| known == (Field::Quantity, it.column));
        let best = best.or_else(|| all().filter(|it| !is_quantity(it)).rev().max_by_key(distinct));
        pairs.push(format!("part={}", best.map_or("HEADING".to_owned(), |it| header.reference(it.column))));
    }
    let mut others = Vec::new();
    if kind.has_quantities() && !has(Field::Quantity) {
        let all = || all().filter(|it| !flows::is_term(header, kind, it.column));
        let is_hinted =
            |it: &Values<'_>| hints(&header.name(it.column), kind).contains(&Field::Quantity) && !it.is_empty();
        let is_numeric =
            |it: &Values<'_>| it.most(|cell| evidence::is_number(&Cell::text(cell.text.trim_matches(['x', 'X']))));
        let numeric = || all().filter(is_free).filter(|it| is_numeric(it) && !it.are_consecutive() && !is_harmless(it));
        let is_balance = |it: &Values<'_>| {
            let name = header.name(it.column);
            kind == Kind::Stock && mentions(&name, &BALANCES) && !mentions(&name, &LIMITS)
        };
        let named = numeric().find(is_balance).or_else(|| all().find(is_hinted));
        if let (None, Some([inward, outward])) = (named, flows::flows(header, kind)) {
            let evidence = format!("it has {:?} and {:?} but no balance", header.name(inward), header.name(outward));
            return flows::error(&evidence, ", or name its column with --columns quantity=HEADING");
        }
        let quantity = named.or_else(|| numeric().find(|it| it.are_counts())).or_else(|| numeric().next());
        let stocks: Vec<String> =
            numeric().map(|it| header.name(it.column)).filter(|it| !mentions(it, &LIMITS)).collect();
        if kind == Kind::Stock && header.line > 0 && stocks.len() > 1 {
            let option = format!("--value {}", argument(&(stocks.join("=location;") + "=location")));
            others.push((option, "instead of quantity=, if each of these columns holds the stock of one location"));
        }
        if named.is_none() {
            others.push(("--missing-quantity 1".to_owned(), "instead of quantity=, if each row is one piece"));
        }
        match (quantity, all().find(|it| is_free(it) && it.are_designators())) {
            (Some(it), _) => pairs.push(format!("quantity={}", header.reference(it.column))),
            (None, Some(it)) if kind == Kind::Bill => {
                pairs.push(format!("designators={}", header.reference(it.column)))
            }
            (None, _) => pairs.push("quantity=HEADING".to_owned()),
        }
    }
    let needs = match (IDENTITY.iter().any(|field| has(*field)), pairs.len()) {
        (true, _) => "quantity column",
        (false, 1) => "part column",
        (false, _) => "part column and no quantity column",
    };
    let heading_line = format!("line {} ({})", header.line, header.list());
    let place = if header.line == 0 { "rows without a header" } else { &heading_line };
    let option = argument(&pairs.join(","));
    let other = tables.iter().find(|other| **other != table).map(|other| {
        format!(". Columns #{} to #{} may be another table, which is then ignored", other.start + 1, other.end)
    });
    let other = other.unwrap_or_default();
    let text = format!("has no recognized {needs} in {place}");
    let question = if option.contains("=HEADING") {
        let known = pairs.iter().filter(|it| !it.ends_with("=HEADING")).map(|it| format!("--columns {it}"));
        known.fold(format!("{text}: name the columns, as in --columns {option}{other}").into(), Question::assuming)
    } else {
        Question::new(text + &other).answer(format!("--columns {option}"), IF_SUGGESTED)
    };
    let question = question.or_assuming(others.first().map(|it| it.0.clone()));
    others.into_iter().fold(question, |question, (option, condition)| question.answer(option, condition))
}
