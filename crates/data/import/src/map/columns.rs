//! The mapping from a table's columns to fields.

use std::collections::BTreeSet;

use crate::base::{CELLS_MAX, ColumnReport, Question, too_many_cells};
use crate::map::choice::{Choice, Role};
use crate::map::evidence::{self, Values};
use crate::map::header::Header;
use crate::map::headings::{Field, Kind, key};
use crate::map::inference::{batch_quantities, complete, local_settings, possible_names};
use crate::map::options::Options;
use crate::notation::designators;
use crate::notation::vocabulary::{COSTS, SALES_PRICES, STOCK_VALUES};
use crate::notation::{currencies, mentions, words};
use crate::read::{Cell, Row};

/// The maximum number of recognized headings in one table. They are compared in pairs.
const CANDIDATES_MAX: usize = 500;

const REPLACEABLE: [Field; 5] = [Field::Price, Field::LineTotal, Field::Unit, Field::Lot, Field::Expiry];

/// The mapping from a table's columns to fields.
#[derive(Debug, Clone)]
pub struct Columns {
    pub header: Header,
    pub kind: Kind,
    /// Whether a row without an assembly belongs to the assembly of the previous row.
    pub continues: bool,
    /// Whether planning parameters are not read because they differ between locations.
    pub has_local_settings: bool,
    /// Whether a location's number is that of its account, rather than an id from another program.
    pub has_location_accounts: bool,
    /// The columns with values whose meaning is unknown, and which could therefore tell two parts apart.
    pub unknown: Vec<usize>,
    /// The columns that have values but are not read, except for those that the user excludes.
    pub ignored: Vec<usize>,
    /// The columns of free text.
    pub remarks: Vec<usize>,
    /// The unread columns that could name the parts, with the most likely first.
    pub possible_names: Vec<usize>,
    /// The columns that have a value.
    filled: BTreeSet<usize>,
    /// Pairs of a field and a column index. A field can have several columns.
    fields: Vec<(Field, usize)>,
}

impl Columns {
    /// Maps the columns. `kind` is the kind that the user specified for the file, and `typical` is a part of `rows`.
    pub fn resolve(
        header: Header,
        rows: &[Row],
        typical: &[&Row],
        kind: Kind,
        options: &Options,
    ) -> Result<Self, Question> {
        // Many databases have the headings of InvenTree, but its ids are numbers. An option may have reassigned them.
        let is_text_id = |(column, name): (usize, &String)| {
            header.program.is_some_and(|program| program.is_part_id(name))
                && Values { rows: typical, column }.most(|cell| !evidence::is_number(cell))
        };
        let header = if header.names.iter().enumerate().any(is_text_id) {
            let generic = Header::of_program(&header.row(), None, kind, &options.reading);
            Header { has_neighbours: header.has_neighbours, ..generic }
        } else {
            header
        };
        let filled: BTreeSet<usize> = rows.iter().flat_map(|row| row.filled().map(|(column, _)| column)).collect();
        if filled.len().max(header.candidates.len()).saturating_mul(rows.len()) > CELLS_MAX
            || header.candidates.len() > CANDIDATES_MAX
        {
            return Err(too_many_cells());
        }
        let choice = Choice::settle(&header, typical, kind, options)?;
        let kind = choice.kind;
        let mut fields = header.chosen.clone();
        fields.extend(choice.fields()?);
        // An empty column must not hide a populated one with a less usual heading.
        let is_empty =
            |it: &(Field, usize)| REPLACEABLE.contains(&it.0) && !filled.contains(&it.1) && !header.chosen.contains(it);
        fields.retain(|it| !is_empty(it));
        let has_location_accounts = fields.iter().any(|it| it.0 == Field::Location);
        complete(&header, typical, kind, &mut fields, &options.reading);
        let batch = batch_quantities(&header, typical, &fields);
        fields.retain(|it| it.0.applies_to(kind) && Some(*it) != batch);
        let local = local_settings(&header, typical, &fields);
        fields.retain(|it| !local.contains(&it.1));

        let (mut unknown, mut remarks) = (Vec::new(), Vec::new());
        let is_open = header.program.is_none_or(|program| program.is_extensible);
        let is_unused =
            |column: &&usize| !header.dismissed.contains(column) && fields.iter().all(|it| it.1 != **column);
        let ignored: Vec<usize> = filled.iter().filter(is_unused).filter(|it| !local.contains(it)).copied().collect();
        for &column in ignored.iter().filter(|_| is_open) {
            match choice.role(column) {
                Role::Remark => remarks.push(column),
                Role::Unknown => unknown.push(column),
                Role::Harmless => {}
            }
        }
        let possible_names = if is_open { possible_names(&header, typical, &fields) } else { Vec::new() };
        let continues = header.program.is_some_and(|program| program.continues);
        let has_local_settings = !local.is_empty();
        Ok(Self {
            header,
            kind,
            continues,
            has_local_settings,
            has_location_accounts,
            unknown,
            ignored,
            remarks,
            possible_names,
            filled,
            fields,
        })
    }

    /// Moves the designators of further columns, such as those of a board's other side, into the first one.
    pub fn join_designators(&self, rows: &mut [Row]) {
        let [first, _, ..] = self.columns(Field::Designators).collect::<Vec<_>>()[..] else { return };
        for row in rows {
            let texts = self.cells(row, Field::Designators).map(|cell| cell.text.as_str());
            let text = designators::union(texts.filter(|text| !words::is_placeholder(text)));
            row.set(first, Cell { text, ..row.cell(first).clone() });
        }
    }

    pub fn has(&self, field: Field) -> bool {
        self.column(field).is_some()
    }

    pub fn has_any(&self, fields: &[Field]) -> bool {
        fields.iter().any(|field| self.has(*field))
    }

    /// Returns whether the user assigned the field.
    pub fn is_chosen(&self, field: Field) -> bool {
        self.header.chosen.iter().any(|(other, _)| *other == field)
    }

    /// Returns whether the line totals have a heading such as `Stock value`, and no other column has prices at which
    /// they could be valued.
    pub fn has_stock_values(&self) -> bool {
        let Some(column) = self.column(Field::LineTotal).filter(|_| self.kind == Kind::Stock) else { return false };
        let mut others = self.header.names.iter().enumerate().filter(|it| it.0 != column);
        let heading = key(&self.header.name(column));
        STOCK_VALUES.contains(currencies::without_code(&heading).unwrap_or(&heading))
            && !others.any(|it| mentions(it.1, &COSTS) || SALES_PRICES.contains(&key(it.1)))
    }

    pub fn column(&self, field: Field) -> Option<usize> {
        self.columns(field).next()
    }

    pub fn columns(&self, field: Field) -> impl Iterator<Item = usize> {
        self.fields.iter().filter(move |(other, _)| *other == field).map(|(_, column)| *column)
    }

    /// Returns a field's cell, or a blank cell if the file has no such column.
    pub fn cell<'a>(&self, row: &'a Row, field: Field) -> &'a Cell {
        row.cell(self.column(field).unwrap_or(usize::MAX))
    }

    /// Returns the cells of all columns mapped to a field.
    pub fn cells<'a>(&self, row: &'a Row, field: Field) -> impl Iterator<Item = &'a Cell> {
        self.columns(field).map(|column| row.cell(column))
    }

    /// Returns a field's text, or an empty text for a placeholder such as `n/a`.
    pub fn text<'a>(&self, row: &'a Row, field: Field) -> &'a str {
        Some(self.cell(row, field).text.as_str()).filter(|text| !words::is_placeholder(text)).unwrap_or_default()
    }

    /// Returns the row's cells in mapped columns.
    pub fn used<'a>(&self, row: &'a Row) -> impl Iterator<Item = (Field, &'a Cell)> {
        self.fields.iter().map(|(field, column)| (*field, row.cell(*column)))
    }

    /// Returns the heading of a field's column.
    pub fn name(&self, field: Field) -> String {
        self.column(field).map_or_else(|| field.name().to_owned(), |column| self.header.name(column))
    }

    /// Returns the option that ignores a field's column.
    pub fn ignore_option(&self, field: Field) -> String {
        self.header.ignore_option(self.column(field).unwrap_or_default())
    }

    /// Returns the error for an invalid value in `field` of `row`.
    pub fn invalid(&self, row: &Row, field: Field, reason: impl Into<Question>) -> Question {
        reason.into().in_cell(row.line, &self.name(field))
    }

    /// Returns the meaning of each column that has a heading or a value.
    pub fn report(&self) -> Vec<ColumnReport> {
        let named = self.header.names.iter().enumerate().filter(|(_, name)| !name.is_empty()).map(|(column, _)| column);
        let all: BTreeSet<usize> = named.chain(self.filled.iter().copied()).collect();
        let report = |column: usize| {
            let mut meanings: Vec<_> =
                self.fields.iter().filter(|it| it.1 == column).map(|it| Some(it.0.name())).collect();
            meanings.resize(meanings.len().max(1), None);
            meanings.into_iter().map(move |meaning| ColumnReport { heading: self.header.name(column), meaning })
        };
        all.into_iter().flat_map(report).collect()
    }
}
