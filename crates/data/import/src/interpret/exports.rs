//! Reads the lists that `counterfoil ctl` exports: items, suppliers, stock and lots.
//!
//! These lists have fixed headings and notation, and identify items by their asset codes. They are therefore read
//! exactly, without the inference that other files require.

use counterfoil_client::{api, dates};
use counterfoil_vocabulary::types::Code;

use crate::base::{ColumnReport, Question, TableReport, lines};
use crate::interpret::lists::{ExportRow, ItemSettings, List, LotSize, PartRow};
use crate::interpret::naming::PartName;
use crate::map::Kind;
use crate::notation::vocabulary::{EXPORTS, text};
use crate::notation::{Decimal, PLACES_MAX};
use crate::read::{Row, Table};

/// Returns what a table lists, if it has the headings of an export.
fn subject_of(table: &Table) -> Option<&'static str> {
    let header = table.rows.first()?;
    let layout = EXPORTS["export"].as_array()?.iter().find(|layout| {
        let mut headings = header.cells.iter().map(|cell| cell.text.as_str());
        text(&layout["leading"]).split(',').all(|heading| headings.next() == Some(heading))
            && headings.all(|heading| text(&layout["trailing"]).split(',').any(|known| known == heading))
    })?;
    Some(text(&layout["subject"]))
}

/// Returns whether a table was exported by `counterfoil ctl`.
pub fn is_export(table: &Table) -> bool {
    subject_of(table).is_some()
}

/// Reads a table for which [`is_export`] holds.
pub fn read(table: &Table, title: String) -> Result<(List, TableReport), Question> {
    let (Some(subject), Some((header, rows))) = (subject_of(table), table.rows.split_first()) else {
        return Err(Question::new("is empty"));
    };
    let kind = match subject {
        "items" => Kind::Item,
        "suppliers" => Kind::Supplier,
        _ => Kind::Stock,
    };
    let (mut facts, mut totals, mut above) = (Vec::new(), Vec::new(), "");
    for row in rows {
        let cells = Cells { header, row };
        if row.cells.iter().skip(header.cells.len()).any(|cell| !cell.is_blank()) {
            return Err(row.too_wide(header.cells.len()));
        }
        // In the stock list, the rows of an item's locations follow its total and do not repeat its code.
        let code = match cells.text("item") {
            "" if subject == "on hand" => above,
            code => code,
        };
        above = code;
        if Code::new(code).is_none() {
            return Err(
                cells.invalid("item", "is not an item code; `inventory lots --plant` exports lots with their items")
            );
        }
        if subject == "on hand" && cells.text("location") == "all" {
            totals.push(row.line);
            continue;
        }
        let mut export = ExportRow { code: code.to_owned(), ..ExportRow::default() };
        let fact = match kind {
            Kind::Item => cells.item(&mut export)?,
            Kind::Supplier => cells.supplier(&mut export)?,
            _ => cells.stock(&mut export)?,
        };
        let name = Some(cells.text("name")).filter(|name| !name.is_empty()).unwrap_or(code);
        let part = PartName { number: fact.own_number.clone(), ..PartName::of(name) };
        let unit = cells.text("unit").to_owned();
        facts.push(PartRow { line: row.line, part, unit, export: Some(Box::new(export)), ..fact });
    }

    let meaning = |heading: &str| EXPORTS["meanings"].get(heading).map(text);
    let column = |heading: &String| ColumnReport { heading: heading.clone(), meaning: meaning(heading) };
    let columns = header.cells.iter().map(|cell| column(&cell.text)).collect();
    let mut remarks = vec!["read as an export of counterfoil ctl".to_owned()];
    if !totals.is_empty() {
        remarks.push(format!("{}: ignored: total of the rows below", lines(&totals)));
    }
    Ok((List { kind, facts, ..List::default() }, TableReport { title, columns, remarks }))
}

/// The cells of a row, by heading.
struct Cells<'a> {
    header: &'a Row,
    row: &'a Row,
}

impl<'a> Cells<'a> {
    /// Returns a cell's text, which is empty if the export has no such column.
    fn text(&self, heading: &str) -> &'a str {
        let column = self.header.cells.iter().position(|cell| cell.text == heading);
        let text = column.map_or("", |column| self.row.cell(column).text.as_str());
        // CSV exports put an apostrophe before text that a spreadsheet would evaluate.
        text.strip_prefix('\'').filter(|rest| rest.starts_with(['=', '+', '-', '@'])).unwrap_or(text)
    }

    /// Returns whichever of two alternative headings the export has.
    fn either(&self, one: &'static str, other: &'static str) -> &'static str {
        if self.header.cells.iter().any(|cell| cell.text == one) { one } else { other }
    }

    fn invalid(&self, heading: &str, reason: &str) -> Question {
        let reason = format!("{:?} {reason}", self.text(heading));
        Question::new(reason).in_cell(self.row.line, heading)
    }

    /// Parses a cell. Returns `None` if it is empty.
    fn optional<T>(&self, heading: &str, what: &str, parse: impl Fn(&str) -> Option<T>) -> Result<Option<T>, Question> {
        let text = Some(self.text(heading)).filter(|text| !text.is_empty());
        text.map(|text| parse(text).ok_or_else(|| self.invalid(heading, &format!("is not {what}")))).transpose()
    }

    fn required<T>(&self, heading: &str, what: &str, parse: impl Fn(&str) -> Option<T>) -> Result<T, Question> {
        self.optional(heading, what, parse)?.ok_or_else(|| self.invalid(heading, &format!("is not {what}")))
    }

    fn decimal(&self, heading: &str) -> Result<Option<Decimal>, Question> {
        self.optional(heading, NUMBER, decimal)
    }

    fn whole(&self, heading: &str) -> Result<Option<u32>, Question> {
        self.optional(heading, "a whole number", |text| text.parse().ok())
    }

    fn item(&self, export: &mut ExportRow) -> Result<PartRow, Question> {
        let cost = self.optional("standard cost", "a price with a currency, such as 1.50 USD", |text| {
            let (amount, currency) = text.split_once(' ')?;
            Some((decimal(amount)?, Code::new(currency)?.to_string()))
        })?;
        let source = self.required("source", "make or buy", |text| match text {
            "make" => Some(api::Source::Make),
            "buy" => Some(api::Source::Buy),
            _ => None,
        })?;
        let (lot_tracked, phantom) = self
            .optional("traits", "lots, phantom or both", |text| {
                let has = |wanted| text.split(", ").any(|it| it == wanted);
                text.split(", ").all(|it| ["lots", "phantom"].contains(&it)).then(|| (has("lots"), has("phantom")))
            })?
            .unwrap_or_default();
        let in_range = |text: &str| text.parse().ok().filter(|scale| *scale <= PLACES_MAX);
        export.settings = Some(ItemSettings {
            asset_id: self.whole("id")?.filter(|id| *id != 0),
            scale: self.optional("decimal places", "a number of decimal places", in_range)?,
            name: self.text("name").to_owned(),
            source,
            lot_size: self.required("ordered", "\"as needed\", \"of 10\" or \"from 10 by 5\"", lot_size)?,
            safety_stock: self.decimal("safety stock")?.unwrap_or_default(),
            lot_tracked,
            phantom,
        });
        let (price, currency) = cost.unzip();
        export.currency = currency;
        Ok(PartRow {
            price,
            minimum: Some(self.decimal("reorder at")?.unwrap_or_default()),
            lead_days: self.whole("lead days")?,
            own_number: self.text("part number").to_owned(),
            description: self.text("description").to_owned(),
            ..PartRow::default()
        })
    }

    fn supplier(&self, export: &mut ExportRow) -> Result<PartRow, Question> {
        self.text("supplier name").clone_into(&mut export.account_name);
        export.currency = self.optional("currency", "a currency code", |text| Some(Code::new(text)?.to_string()))?;
        Ok(PartRow {
            supplier: self.required("supplier", "a supplier", |text| Some(text.to_owned()))?,
            supplier_number: self.text("supplier code").to_owned(),
            lead_days: self.whole("lead days")?,
            order_minimum: self.decimal("minimum")?,
            order_multiple: self.decimal("multiple")?,
            price: self.decimal("price")?,
            price_per: self.decimal("per")?,
            price_from: Some(self.decimal("from quantity")?.unwrap_or_default()),
            ..PartRow::default()
        })
    }

    fn stock(&self, export: &mut ExportRow) -> Result<PartRow, Question> {
        let quantity = self.either("on hand", "quantity");
        let counted = self.required(quantity, NUMBER, decimal)?;
        export.places =
            self.text(quantity).split_once('.').map_or(0, |(_, places)| places.len() as u32).min(PLACES_MAX);
        export.blocked = self.decimal("blocked")?.unwrap_or_default();
        self.text(self.either("location name", "account name")).clone_into(&mut export.account_name);
        let (until, is_held) = self.optional("state", "the state of a lot", state)?.unwrap_or_default();
        let expires = self.optional("expires", "a date such as 2030-01-31", |text| dates::parse(text).ok())?;
        let is_quarantined = self.optional("quarantined", "yes or no", |text| match text {
            "yes" => Some(true),
            "no" => Some(false),
            _ => None,
        })?;
        Ok(PartRow {
            counted: Some(counted),
            location: self.text(self.either("location", "account")).to_owned(),
            lot: self.text("lot").to_owned(),
            expiry: expires.or(until),
            is_blocked: is_held || is_quarantined == Some(true),
            ..PartRow::default()
        })
    }
}

const NUMBER: &str = "a non-negative number with a decimal point";

fn decimal(text: &str) -> Option<Decimal> {
    Decimal::read(text).ok()
}

fn lot_size(text: &str) -> Option<LotSize> {
    match text.split(' ').collect::<Vec<_>>()[..] {
        ["as", "needed"] => Some(LotSize::AsNeeded),
        ["of", size] => Some(LotSize::Fixed(decimal(size)?)),
        ["from", minimum, "by", multiple] => {
            Some(LotSize::Multiple { minimum: decimal(minimum)?, multiple: decimal(multiple)? })
        }
        _ => None,
    }
}

/// Parses a lot's state into its last day and whether it is quarantined.
fn state(text: &str) -> Option<(Option<i32>, bool)> {
    text.split(", ").try_fold((None, false), |(day, is_quarantined), part| match part.split_once(' ')? {
        ("until" | "expired", date) => Some((Some(dates::parse(date).ok()?), is_quarantined)),
        ("in", "quarantine") => Some((day, true)),
        _ => None,
    })
}
