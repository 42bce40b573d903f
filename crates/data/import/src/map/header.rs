//! Recognizes a header row by its headings.

use crate::base::report;
use crate::map::composed::is_composed;
use crate::map::evidence;
use crate::map::headings::{FALLBACK_RANK, Field, HEADING_BYTES_MAX, Heading, IDENTITY, Kind, composed, key, lookup};
use crate::map::programs::{self, Program};
use crate::map::settings::ReadSettings;
use crate::notation::plain;
use crate::read::{Cell, Row};

/// A field that a column may hold. Rank 0 is the best match.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Candidate {
    pub field: Field,
    pub rank: usize,
    pub column: usize,
}

/// A row that is read as headings.
#[derive(Debug, Clone)]
pub struct Header {
    /// The row's line, or 0 for a table without a header.
    pub line: usize,
    /// The headings as written in the file.
    pub names: Vec<String>,
    pub headings: Vec<Heading>,
    /// The form in which each heading, or its translation, was looked up.
    pub keys: Vec<String>,
    pub program: Option<&'static Program>,
    /// The columns that the user assigned.
    pub chosen: Vec<(Field, usize)>,
    /// The columns that the user excluded.
    pub dismissed: Vec<usize>,
    /// The columns that each hold the stock of the location that their heading names.
    pub locations: Vec<usize>,
    pub candidates: Vec<Candidate>,
    /// The number of columns that were recognized or assigned by their headings.
    pub known: usize,
    /// Whether the row has the headings that a list requires.
    pub is_complete: bool,
    /// Whether the column of names was found by its values.
    pub has_inferred_name: bool,
    /// Whether the import may have other tables, to which the same options apply.
    pub has_neighbours: bool,
}

/// Returns the column that an option gives by position, such as `#3`.
pub fn position(wanted: &str) -> Option<usize> {
    let number: usize = wanted.strip_prefix('#')?.parse().ok()?;
    number.checked_sub(1).filter(|column| *column < crate::base::limits::COLUMNS_MAX)
}

/// Returns a column's position with its heading, as in `#3:price`, or else with the previous one, as in
/// `#4:after-price`. Unlike a bare position, it does not match a different column of another table.
fn qualified_position(names: &[impl AsRef<str>], column: usize) -> String {
    /// The number of columns that are searched for a heading.
    const DISTANCE_MAX: usize = 8;
    let heading = |index: usize| Some((index, plain(names.get(index)?.as_ref()))).filter(|it| !it.1.is_empty());
    let Some((index, letters)) = (0..=column).rev().take(DISTANCE_MAX).find_map(heading) else {
        return format!("#{}:", column + 1);
    };
    let prefix = if index == column { "" } else { "after-" };
    format!("#{}:{prefix}{}", column + 1, &letters[..letters.floor_char_boundary(HEADING_BYTES_MAX)])
}

/// Returns whether an option gives a column by its bare or qualified position.
fn is_position(wanted: &str) -> bool {
    wanted.split(':').next().and_then(position).is_some()
}

/// Returns the column that an option gives by heading or position.
pub fn find(names: &[impl AsRef<str>], wanted: &str) -> Option<usize> {
    let exactly = || names.iter().position(|name| name.as_ref() == wanted && !wanted.is_empty());
    if let Some(column) = wanted.split_once(':').and_then(|(number, _)| position(number)) {
        let is_same = plain(&qualified_position(names, column)) == plain(wanted);
        return exactly().or(is_same.then_some(column));
    }
    let letters = plain(wanted);
    let nearly = || names.iter().position(|name| !letters.is_empty() && plain(name.as_ref()) == letters);
    position(wanted).or_else(exactly).or_else(nearly)
}

/// Returns the heading of a column, or its position if an option cannot refer to that heading.
pub fn reference(names: &[impl AsRef<str>], column: usize) -> String {
    let name = names.get(column).map_or("", AsRef::as_ref);
    let is_usable = find(names, name) == Some(column) && !name.contains([',', '=']) && name.len() <= HEADING_BYTES_MAX;
    if is_usable { name.to_owned() } else { format!("#{}", column + 1) }
}

pub fn ignore_option(names: &[impl AsRef<str>], column: usize) -> String {
    format!("--ignore-columns {}", report::argument(&reference(names, column)))
}

/// Returns the headings without their table, if all have the form `Table[Heading]` and no option uses that form.
fn unqualified(row: &Row, settings: &ReadSettings) -> Option<Vec<String>> {
    let (table, _) = row.cell(0).text.split_once('[')?;
    let mut wanted = settings.columns.0.iter().map(|it| &it.1).chain(&settings.ignored_columns);
    let inner = |cell: &Cell| Some(cell.text.strip_prefix(table)?.strip_prefix('[')?.strip_suffix(']')?.to_owned());
    if wanted.any(|it| it.contains('[')) { None } else { row.cells.iter().map(inner).collect() }
}

/// Returns the column of the opening stock, if all other columns are known, so that none can record a later change.
fn opening_stock(names: &[String], known: &[Candidate]) -> Option<usize> {
    let is_known = |column: usize| known.iter().any(|it| it.column == column) || key(&names[column]) == "category";
    let unknown: Vec<usize> = (0..names.len()).filter(|column| !is_known(*column)).collect();
    let [column] = unknown[..] else { return None };
    is_composed("stock", "opening", &names[column]).then_some(column)
}

impl Header {
    pub fn read(row: &Row, kind: Kind, settings: &ReadSettings) -> Self {
        let names: Vec<String> = row.cells.iter().map(|cell| plain(&cell.text)).collect();
        Self::of_program(row, programs::find(&names), kind, settings)
    }

    /// Returns each field that a column has or may have, with that column.
    pub fn fields(&self) -> impl Iterator<Item = (Field, usize)> {
        self.chosen.iter().copied().chain(self.candidates.iter().map(|it| (it.field, it.column)))
    }

    /// Returns whether the user excluded a field or one of its columns.
    pub fn is_declined(&self, field: Field, settings: &ReadSettings) -> bool {
        settings.columns.0.iter().any(|it| it.0 == field && it.1.is_empty()) || self.dismissed_column(field).is_some()
    }

    /// Returns a column that the user ignores, and whose heading means `field`.
    pub fn dismissed_column(&self, field: Field) -> Option<usize> {
        let has_meaning = |heading: &Heading| heading.meanings.iter().any(|it| it.0 == field);
        self.dismissed.iter().copied().find(|column| self.headings.get(*column).is_some_and(has_meaning))
    }

    /// Returns the columns whose headings differ from that of `column` only in a number, like `Price 1` and `Price 10`.
    pub fn series(&self, column: usize) -> impl Iterator<Item = usize> {
        let stem = |column: usize| self.keys[column].trim_end_matches(char::is_numeric);
        (0..self.keys.len()).filter(move |other| stem(*other) == stem(column) && !self.dismissed.contains(other))
    }

    /// Returns the headings as a row.
    pub fn row(&self) -> Row {
        Row { line: self.line, cells: self.names.iter().map(|name| Cell::text(name)).collect(), is_hidden: false }
    }

    /// Lists the headings for an error message.
    pub fn list(&self) -> String {
        report::list(self.names.iter().filter(|name| !name.is_empty()))
    }

    pub fn of_program(row: &Row, program: Option<&'static Program>, kind: Kind, settings: &ReadSettings) -> Self {
        let names: Vec<String> =
            unqualified(row, settings).unwrap_or_else(|| row.cells.iter().map(|cell| cell.text.clone()).collect());
        let plain_names: Vec<String> = names.iter().map(|name| plain(name)).collect();
        let mut keys: Vec<String> = names.iter().map(|name| key(name)).collect();
        let mut headings: Vec<Heading> = names.iter().map(|name| Heading::parse(name, kind)).collect();
        let mut candidates = Vec::new();
        for (column, name) in plain_names.iter().enumerate() {
            let own = program.iter().flat_map(|program| program.columns.iter().enumerate());
            // Every `Field::Value` column is added to the part's name, so they all get the same rank.
            let ranked = |(rank, it): (usize, &(&str, Field))| (it.1, if it.1 == Field::Value { 0 } else { rank });
            let mut meanings: Vec<_> = own.filter(|(_, it)| it.0 == name).map(ranked).collect();
            if meanings.is_empty() && program.is_none_or(|program| program.is_extensible) {
                let later = program.map_or(0, |program| program.columns.len());
                meanings.extend(headings[column].meanings.iter().map(|(field, rank)| (*field, rank + later)));
                meanings.extend(lookup("fallback", name).into_iter().flatten().map(|it| (it.0, FALLBACK_RANK + it.1)));
                // Altium and EasyEDA put a part's value under `Comment`. The `columns` module decides later whether
                // this column holds values or remarks.
                meanings.extend((name == "comment").then_some((Field::Value, later)));
            }
            candidates.extend(meanings.into_iter().map(|(field, rank)| Candidate { field, rank, column }));
        }
        // A total quantity is the stock, unless another column gives a quantity.
        if kind == Kind::Stock && candidates.iter().all(|it| it.field != Field::Quantity) {
            for candidate in candidates.iter_mut().filter(|it| it.field == Field::TotalQuantity) {
                candidate.field = Field::Quantity;
            }
        }
        let assignments = &settings.columns.0;
        let mut chosen: Vec<(Field, usize)> =
            assignments.iter().filter_map(|(field, wanted)| Some((*field, find(&names, wanted)?))).collect();
        // A header that is complete without composed or translated headings keeps its reading, and its parts their ids.
        let found: Vec<_> = candidates.iter().map(|it| (it.field, it.column)).chain(chosen.iter().copied()).collect();
        let is_row_number = |column: usize| names.get(column).is_some_and(|name| name == "#");
        let has = |fields: &[Field]| {
            found.iter().any(|it| fields.contains(&it.0) && !(it.0 == Field::Number && is_row_number(it.1)))
        };
        let is_counted = has(&[Field::Quantity]) || kind == Kind::Bill && has(&[Field::Designators]);
        let is_uncounted = kind.has_quantities() && !is_counted;
        if program.is_none()
            && (is_uncounted || !has(IDENTITY) && !has(&[Field::Designators]))
            && !row.cells.iter().any(evidence::is_number)
        {
            for column in (0..names.len()).filter(|column| found.iter().all(|it| it.1 != *column)) {
                let mut meanings = Vec::from_iter(composed(&names[column], kind));
                if let Some((heading, english)) = Heading::translate(&names[column], kind) {
                    meanings.clone_from(&heading.meanings);
                    headings[column] = heading;
                    keys[column] = key(&english);
                }
                meanings.retain(|it| !has(&[it.0]) && (is_uncounted || it.0 != Field::Quantity));
                candidates.extend(meanings.into_iter().map(|(field, rank)| Candidate { field, rank, column }));
            }
        }
        if kind == Kind::Stock && is_uncounted && candidates.iter().all(|it| it.field != Field::Quantity) {
            candidates.extend(opening_stock(&names, &candidates).map(|column| Candidate {
                field: Field::Quantity,
                rank: 0,
                column,
            }));
        }
        let is_unwanted =
            |it: &&Candidate| assignments.iter().any(|(field, wanted)| *field == it.field && wanted.is_empty());
        let mut dismissed: Vec<usize> = candidates.iter().filter(is_unwanted).map(|it| it.column).collect();
        dismissed.extend(settings.ignored_columns.iter().filter_map(|wanted| find(&names, wanted)));
        dismissed.extend(programs::order_columns(&plain_names));
        let is_location = |it: &usize| {
            let references = || [qualified_position(&names, *it), format!("#{}", it + 1), names[*it].clone()];
            kind == Kind::Stock && references().iter().find_map(|it| settings.meaning(it)) == Some("location")
        };
        let locations: Vec<usize> = (0..names.len()).filter(is_location).collect();
        if let Some(first) = locations.first() {
            chosen.retain(|it| it.0 != Field::Quantity);
            chosen.insert(0, (Field::Quantity, *first));
            dismissed.extend(&locations);
        }
        // A price and a line total that disagree are settled by ignoring one of them.
        let is_ignored = |column| settings.ignored_columns.iter().any(|wanted| find(&names, wanted) == Some(column));
        chosen.retain(|it| !(matches!(it.0, Field::Price | Field::LineTotal) && is_ignored(it.1)));
        // If the user excluded a price column, also exclude the price columns whose headings match less well. They may
        // hold the prices of packs or of whole lines, so they must not take its place.
        let prices = || candidates.iter().filter(|it| it.field == Field::Price);
        let ignored = prices().filter(|it| dismissed.contains(&it.column)).map(|it| it.rank).min();
        dismissed.extend(prices().filter(|it| ignored.is_some_and(|rank| it.rank > rank)).map(|it| it.column));
        let mut known: Vec<usize> = candidates.iter().map(|candidate| candidate.column).collect();
        let by_heading = assignments.iter().filter(|(_, wanted)| !is_position(wanted));
        known.extend(by_heading.filter_map(|(_, wanted)| find(&names, wanted)));
        known.sort_unstable();
        known.dedup();
        // A column whose indentation gives the level still names the part.
        let is_taken = |it: &Candidate| {
            let is_indented =
                |field| field == Field::Level && IDENTITY.contains(&it.field) && key(&names[it.column]) != "no";
            chosen.iter().any(|(field, column)| {
                *field == it.field && !field.is_condition() || *column == it.column && !is_indented(*field)
            })
        };
        candidates.retain(|candidate| !is_taken(candidate) && !dismissed.contains(&candidate.column));

        let fields = || candidates.iter().map(|it| (it.field, it.column)).chain(chosen.iter().copied());
        // A heading followed by a number is a label, not a column heading, as in the title row
        // `Product, Lamp, Quantity, 10`.
        let is_label = |column: usize| evidence::is_number(row.cell(column + 1));
        let has_quantity = fields().any(|(field, column)| field == Field::Quantity && !is_label(column));
        let has_references = fields().any(|(field, _)| field == Field::Designators);
        let needs_quantity = kind.has_quantities() && settings.missing_quantity.is_none();
        // The parts of a circuit can be named by their designators.
        let is_circuit =
            kind == Kind::Bill && [Field::Name, Field::Value, Field::Footprint].iter().all(|it| has(&[*it]));
        let is_complete = match fields().any(|(field, _)| IDENTITY.contains(&field)) {
            true => has_quantity || has_references || is_circuit || !needs_quantity,
            false => has_quantity && has_references,
        };
        Self {
            line: row.line,
            names,
            headings,
            keys,
            program,
            chosen,
            dismissed,
            locations,
            candidates,
            known: known.len(),
            is_complete,
            has_inferred_name: false,
            has_neighbours: false,
        }
    }

    /// Returns whether a row repeats the header, as happens at the top of each printed page.
    pub fn is_repeated_by(&self, row: &Row) -> bool {
        let names = self.names.iter().enumerate().filter(|(_, name)| !name.is_empty());
        row.filled().map(|(column, cell)| (column, &cell.text)).eq(names)
    }

    /// Returns a column's heading, or its position if it has none.
    pub fn name(&self, column: usize) -> String {
        match self.names.get(column).filter(|name| !name.is_empty()) {
            Some(name) => name[..name.floor_char_boundary(HEADING_BYTES_MAX)].to_owned(),
            None => format!("#{}", column + 1),
        }
    }

    /// Returns the name of the location whose stock a column holds. A repeated heading gets its position.
    pub fn location_name(&self, column: usize) -> String {
        let is_repeated = self.locations.iter().any(|it| *it != column && self.names[*it] == self.names[column]);
        if is_repeated { format!("{} {}", self.name(column), column + 1) } else { self.name(column) }
    }

    /// Returns the text by which an option can refer to a column.
    pub fn reference(&self, column: usize) -> String {
        let reference = reference(&self.names, column);
        let is_ambiguous = self.has_neighbours && self.names.get(column) != Some(&reference);
        if is_ambiguous { qualified_position(&self.names, column) } else { reference }
    }

    /// Returns a column's name in `--value`, where a repeated heading stands for all its columns.
    pub fn value_name(&self, column: usize) -> String {
        let has_heading = self.names.get(column).is_some_and(|name| !name.is_empty());
        if has_heading { self.name(column) } else { self.reference(column) }
    }

    /// Returns the option that assigns a column to a field.
    pub fn assign_option(&self, field: Field, column: usize) -> String {
        format!("--columns {}", report::argument(&format!("{}={}", field.name(), self.reference(column))))
    }

    /// Like [`Self::assign_option`], for a heading that often has another meaning in another file of the import.
    pub fn assign_here_option(&self, field: Field, column: usize) -> String {
        let assignment = format!("{}={}", field.name(), qualified_position(&self.names, column));
        format!("--columns {}", report::argument(&assignment))
    }

    /// Returns the option that ignores a column.
    pub fn ignore_option(&self, column: usize) -> String {
        format!("--ignore-columns {}", report::argument(&self.reference(column)))
    }
}
