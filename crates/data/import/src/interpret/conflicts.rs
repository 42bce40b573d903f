//! Finds all rows that contradict another row about a lot, a supplier's terms or a dated line.

use std::collections::BTreeMap;

use counterfoil_client::dates;

use crate::base::Question;
use crate::interpret::lists::PartRow;
use crate::interpret::member::Member;
use crate::interpret::naming::PartName;
use crate::map::{Kind, value_option};
use crate::notation::Decimal;

/// The name in `--value` for the lots that have several expiry dates.
const LOTS: &str = "(lots)";

/// The first value of each term of a lot or a supplier, by the part's key and the term's description.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Terms(BTreeMap<(&'static str, String, String), String>);

impl Terms {
    /// Records a row's terms. Fails if an earlier row of the same part has other ones.
    pub fn add(&mut self, part: &(&'static str, String), row: &PartRow, kind: Kind) -> Result<(), Question> {
        for (field, term, value) in terms(row, kind) {
            let Some(value) = value.filter(|it| !it.is_empty()) else { continue };
            let key = (part.0, part.1.clone(), term.clone());
            let first = self.0.entry(key).or_insert_with(|| value.clone());
            if *first != value {
                let mut question = Question::new(format!("{term} {value}, but {first} in an earlier row"));
                if field == "lot" {
                    question = question
                        .answer(value_option(LOTS, "separate"), "to append each further date to its lot number");
                }
                return Err(
                    question.answer(format!("--columns {field}="), format!("to import all rows without their {field}"))
                );
            }
        }
        Ok(())
    }
}

/// Returns a row's terms. Each has the field that can be left out to resolve a conflict, a description and a value.
fn terms(row: &PartRow, kind: Kind) -> Vec<(&'static str, String, Option<String>)> {
    if !row.lot.is_empty() {
        return vec![("lot", format!("has lot {} with the expiry date", row.lot), row.expiry.map(dates::format))];
    }
    if kind != Kind::Supplier || row.supplier.is_empty() || row.export.is_some() {
        return Vec::new();
    }
    let term = |name: &str| format!("from {} has {name}", row.supplier);
    let unit = if row.unit.is_empty() { String::new() } else { format!(" (in {})", row.unit) };
    let from = row.price_from.or(row.order_minimum).unwrap_or_default();
    // Prices for different packs can only be compared once the item's units are known.
    let pack = match (row.price_per, row.price_unit.as_str()) {
        (None, "") => String::new(),
        (count, unit) => format!(" per {}{unit}", count.map(|it| it.to_string()).unwrap_or_default()),
    };
    let price = row.price.filter(|it| !it.is_zero());
    vec![
        ("supplier-number", term("the number"), Some(row.supplier_number.clone())),
        ("lead-time", term("the lead time"), row.lead_days.as_ref().map(u32::to_string)),
        (
            "order-multiple",
            term(&format!("the order multiple{unit}")),
            row.order_multiple.as_ref().map(Decimal::to_string),
        ),
        (
            "price",
            term(&format!("a second price{pack} for orders from {from}{unit}:")),
            price.as_ref().map(Decimal::to_string),
        ),
    ]
}

/// Gives each further expiry date of a lot its own lot, on request.
pub fn separate_lots(members: &mut [Member<'_>]) {
    let mut first = BTreeMap::new();
    for member in members.iter_mut().filter(|it| it.sheet.settings.meaning(LOTS) == Some("separate")) {
        let Some(day) = member.fact.expiry.filter(|_| !member.fact.lot.is_empty()) else { continue };
        if *first.entry((member.key(), member.fact.lot.clone())).or_insert(day) != day {
            member.fact.lot += &format!("-{}", dates::format(day));
        }
    }
}

/// A row that applies from a date, until a later row has the same part and the same supplier.
pub struct Dated<'a> {
    pub line: usize,
    pub part: &'a PartName,
    pub first_day: Option<i32>,
    /// The supplier in lower case, or empty.
    pub supplier: String,
}

/// Returns the rows that a row with a later start date replaces. `otherwise` is the condition for ignoring the dates.
pub fn superseded(rows: &[Dated<'_>], otherwise: &str) -> Vec<(usize, Question)> {
    let mut latest = BTreeMap::new();
    for row in rows.iter().filter(|row| row.first_day.is_some()) {
        let day = latest.entry((row.part, &row.supplier)).or_insert(row.first_day);
        *day = row.first_day.max(*day);
    }
    let question =
        Question::new("may be replaced by its row with a later start date").answer("--columns valid-from=", otherwise);
    let older =
        rows.iter().filter(|row| latest.get(&(row.part, &row.supplier)).is_some_and(|day| *day > row.first_day));
    older.map(|row| (row.line, Question::of_part(row.line, &row.part.name, question.clone()))).collect()
}

/// Returns the prices in a supplier list that are older than others for the same part and supplier.
pub fn superseded_prices(rows: &[PartRow]) -> Vec<(usize, Question)> {
    let priced = rows.iter().filter(|row| row.price.is_some());
    let dated = priced.map(|it| Dated {
        line: it.line,
        part: &it.part,
        first_day: it.first_day,
        supplier: it.supplier.to_lowercase(),
    });
    superseded(&Vec::from_iter(dated), "if all its rows still apply")
}
