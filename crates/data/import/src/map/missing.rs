//! Suggests columns for a table in which no part or quantity was recognized.

use std::collections::BTreeSet;

use crate::base::{Question, argument};
use crate::map::evidence::{self, Values};
use crate::map::flows::Flow;
use crate::map::header::Header;
use crate::map::headings::{Field, IDENTITY, Kind, PARENTS, hints, key};
use crate::map::matrix::{COMPONENT_COLUMNS, PRODUCT_COLUMNS};
use crate::map::shape::{IF_SUGGESTED, has_harmless_noun, is_harmless_heading};
use crate::map::values::value_option;
use crate::map::{advice, flows, pairs, products, side_by_side};
use crate::notation::vocabulary::{
    BALANCES, BILL_IDS, COMPONENTS, COSTS, HARMLESS, HARMLESS_PARTS, LIMITS, NOT_IDENTIFYING, REMARKS, VAGUE_QUANTITIES,
};
use crate::notation::{in_english, mentions};
use crate::read::{Cell, Row};

/// The number of other columns that are tried for a missing field, to find the questions that each would raise.
pub const ALTERNATIVES_MAX: usize = 4;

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
    let is_bill_id = |column: usize| kind == Kind::Bill && BILL_IDS.contains(&key(&header.name(column)));
    let all = || table.clone().filter(|it| !is_bill_id(*it)).map(|column| Values { rows, column });
    let is_free =
        |it: &Values<'_>| header.candidates.iter().all(|known| known.column != it.column || !has(known.field));
    let is_harmless = |it: &Values<'_>| {
        let name = header.name(it.column);
        mentions(&name, &NOT_IDENTIFYING)
            || mentions(&in_english(&name), &COSTS)
            || is_harmless_heading(&name, &[&HARMLESS, &HARMLESS_PARTS])
            || has_harmless_noun(&name)
    };
    let mut pairs = Vec::new();
    // Each alternative replaces the pair with its index.
    let mut alternatives = Vec::new();
    if !IDENTITY.iter().any(|field| has(*field)) {
        let is_name =
            |it: &Values<'_>| it.most(|cell| cell.text.contains(char::is_alphabetic) && !cell.text.contains("://"));
        let distinct = |it: &Values<'_>| it.cells().map(|cell| &cell.text).collect::<BTreeSet<_>>().len();
        let is_component = |it: &Values<'_>| products::is_number_of(&header.name(it.column), &COMPONENTS).is_some();
        let has_lists = |it: &Values<'_>| it.are_designators() && it.cells().any(|cell| cell.text.contains(','));
        let rank = |it: &Values<'_>| {
            (is_component(it), !has_lists(it), !mentions(&header.name(it.column), &REMARKS), distinct(it))
        };
        let best = all().filter(|it| is_free(it) || is_component(it)).filter(is_name).rev().max_by_key(rank);
        // A type or a model can name a part, but a lot, a location or a price cannot.
        let may_name = |it: &Values<'_>| {
            let mut fields = header.fields().filter(|known| known.1 == it.column).map(|known| known.0);
            fields.all(|field| {
                IDENTITY.contains(&field)
                    || PARENTS.contains(&field)
                    || matches!(field, Field::Variant | Field::Footprint | Field::ItemNumber | Field::Designators)
            })
        };
        let best = best.or_else(|| all().filter(may_name).rev().max_by_key(|it| (is_name(it), distinct(it))));
        let names = all().filter(|it| is_free(it) && !it.is_empty() && !it.are_dates() && !is_harmless(it));
        let names = names
            .filter(|it| (is_name(it) || it.column == table.start) && best.is_none_or(|best| best.column != it.column));
        alternatives
            .extend(names.take(ALTERNATIVES_MAX).map(|it| (0, format!("part={}", header.reference(it.column)))));
        pairs.push(format!("part={}", best.map_or("HEADING".to_owned(), |it| header.reference(it.column))));
    }
    let mut others = Vec::new();
    if kind.has_quantities() && !has(Field::Quantity) {
        let is_price = |column| header.chosen.contains(&(Field::Price, column));
        let all = || all().filter(|it| !flows::is_term(header, kind, it.column) && !is_price(it.column));
        let is_hinted =
            |it: &Values<'_>| hints(&header.name(it.column), kind).contains(&Field::Quantity) && !it.is_empty();
        let is_numeric =
            |it: &Values<'_>| it.most(|cell| evidence::is_number(&Cell::text(cell.text.trim_matches(['x', 'X']))));
        let has_no_currency = |it: &Values<'_>| advice::currency(&header.name(it.column), *it).is_none();
        // Under `Number`, small numbers that repeat are neither ids nor positions.
        let is_count = |it: &Values<'_>| {
            key(&header.name(it.column)) == "no" && it.are_counts() && it.distinct() < it.cells().count()
        };
        let numeric = || {
            all()
                .filter(|it| is_free(it) || is_count(it))
                .filter(has_no_currency)
                .filter(|it| is_numeric(it) && !it.are_consecutive() && (!is_harmless(it) || is_count(it)))
        };
        let is_balance = |it: &Values<'_>| {
            let name = header.name(it.column);
            kind == Kind::Stock && mentions(&name, &BALANCES) && !mentions(&name, &LIMITS)
        };
        let is_total = |it: &Values<'_>| {
            key(&header.name(it.column)) == "total" && !has(Field::Price) && has_no_currency(it) && it.are_counts()
        };
        let named = numeric().find(is_balance).or_else(|| all().find(is_hinted)).or_else(|| all().find(is_total));
        if let (None, Some([inward, outward])) = (named, flows::flows(header, kind)) {
            let evidence = format!("it has {:?} and {:?} but no balance", header.name(inward), header.name(outward));
            return flows::error(&evidence, ", or name its column with --columns quantity=HEADING");
        }
        let quantity = named.or_else(|| {
            numeric().min_by_key(|it| {
                (may_be_ids(*it), !it.all(Cell::has_digit), !it.are_counts(), it.most(|cell| cell.text.contains('.')))
            })
        });
        let is_vague =
            |it: &Values<'_>| mentions(&header.name(it.column), &VAGUE_QUANTITIES) && it.most(Cell::has_digit);
        let quantity = quantity.or_else(|| all().filter(has_no_currency).find(is_vague));
        // Next to the opening stock, another column can hold a movement or the closing stock. Only the user knows.
        let is_opening = |it: &Values<'_>| flows::flow(&header.name(it.column)) == Some(Flow::Opening);
        let may_be_later = |it: Values<'_>| !is_opening(&it) && !mentions(&header.name(it.column), &LIMITS);
        let quantity = quantity.filter(|it| !(is_opening(it) && numeric().any(may_be_later)));
        let is_other = |it: &Values<'_>| {
            is_free(it) && is_numeric(it) && !is_harmless(it) && quantity.is_none_or(|best| best.column != it.column)
        };
        for it in all().filter(is_other).filter(has_no_currency).take(ALTERNATIVES_MAX) {
            let column = header.reference(it.column);
            if !pairs.contains(&format!("part={column}")) {
                alternatives.push((pairs.len(), format!("quantity={column}")));
            }
        }
        let stocks: Vec<usize> =
            numeric().map(|it| it.column).filter(|it| !mentions(&header.name(*it), &LIMITS)).collect();
        if kind == Kind::Stock && header.line > 0 && stocks.len() > 1 {
            let option = pairs::option(stocks.iter().map(|it| pairs::pair(&header.value_name(*it), "location")));
            others.push((option, "instead of quantity=, if each of these columns holds the stock of one location"));
        }
        if kind == Kind::Bill && header.line > 0 && stocks.len() > 1 {
            for (name, condition) in [
                (PRODUCT_COLUMNS, "instead, if each column from this one on holds the quantities for one product"),
                (COMPONENT_COLUMNS, "instead, if each row is a product, and each column from this one on a component"),
            ] {
                others.push((value_option(name, &header.name(stocks[0])), condition));
            }
        }
        if named.is_none() {
            others.push(("--missing-quantity 1".to_owned(), "instead of quantity=, if each row is one piece"));
        }
        let circuit =
            all().find(|it| kind == Kind::Bill && named.is_none() && has(Field::Value) && it.are_circuit_designators());
        match (
            quantity.filter(|_| circuit.is_none()),
            circuit.or_else(|| all().find(|it| is_free(it) && it.are_designators())),
        ) {
            (Some(it), _) => pairs.push(format!("quantity={}", header.reference(it.column))),
            (None, Some(it)) if kind == Kind::Bill => {
                pairs.push(format!("designators={}", header.reference(it.column)))
            }
            (None, _) => pairs.push("quantity=HEADING".to_owned()),
        }
    }
    if let Some(first) = pairs.first().filter(|it| !has(Field::Number) && !it.ends_with("=HEADING")) {
        let is_code = |it: &Values<'_>| {
            it.cells().any(Cell::has_digit)
                && it.most(|cell| cell.text.contains(char::is_alphabetic) && !cell.text.contains("://"))
        };
        let codes =
            all().filter(|it| is_free(it) && is_code(it) && !is_harmless(it)).map(|it| header.reference(it.column));
        let codes = codes.filter(|it| *first != format!("part={it}") && !mentions(it, &REMARKS));
        alternatives.extend(codes.take(ALTERNATIVES_MAX).map(|it| (0, format!("{first},number={it}"))));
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
    let other = other.unwrap_or_default() + &advice::of_layout(&header.names, rows);
    let text = format!("has no recognized {needs} in {place}");
    let question = if option.contains("=HEADING") {
        let known = pairs.iter().filter(|it| !it.ends_with("=HEADING")).map(|it| format!("--columns {it}"));
        known.fold(format!("{text}: name the columns, as in --columns {option}{other}").into(), Question::assuming)
    } else {
        Question::new(text + &other).answer(format!("--columns {option}"), IF_SUGGESTED)
    };
    let layouts = alternatives.into_iter().map(|(index, pair)| {
        let mut pairs = pairs.clone();
        pairs[index] = pair;
        pairs.retain(|it| !it.ends_with("=HEADING"));
        format!("--columns {}", argument(&pairs.join(",")))
    });
    let is_unstructured = kind == Kind::Bill && !IDENTITY.iter().chain(PARENTS).any(|field| has(*field));
    let free: Vec<_> =
        all().filter(|it| is_unstructured && is_free(it) && !it.is_empty() && !is_harmless(it)).collect();
    let nested = with_assemblies(header, &free, has(Field::Quantity));
    let question = question.or_assuming(nested).or_assuming(layouts).or_assuming(others.first().map(|it| it.0.clone()));
    others.into_iter().fold(question, |question, (option, condition)| question.answer(option, condition))
}

/// Returns whether a column is the first, and has distinct numbers that are long or ascending.
fn may_be_ids(values: Values<'_>) -> bool {
    const DIGITS_MIN: usize = 3;
    values.column == 0
        && values.distinct() == values.rows.len()
        && (values.all(|cell| cell.text.len() >= DIGITS_MIN)
            || values.cells().map(|cell| evidence::whole(&cell.text)).is_sorted())
}

/// Returns the layouts in which adjacent unknown columns hold an assembly and its part, followed by the quantity.
fn with_assemblies(header: &Header, free: &[Values<'_>], has_quantity: bool) -> Vec<String> {
    let layout = |pair: &[Values<'_>]| {
        let [assembly, part] = [pair[0], pair[1]].map(|it| header.reference(it.column));
        let mut pairs = format!("assembly={assembly},part={part}");
        if !has_quantity {
            let quantity = free.iter().find(|it| it.column > pair[1].column && it.most(evidence::is_number))?;
            pairs += &format!(",quantity={}", header.reference(quantity.column));
        }
        Some(format!("--columns {}", argument(&pairs)))
    };
    free.windows(2).filter_map(layout).take(ALTERNATIVES_MAX).collect()
}
