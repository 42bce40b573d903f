//! Decides what each row of a table is: a part, a total, a section heading or a note. A row that could be either a part
//! or something else stops the import.

use std::collections::BTreeSet;

use crate::base::{LineRemarks, Question};
use crate::interpret::cells::{Invalid, Reader};
use crate::interpret::lists::{Loss, PartRow};
use crate::interpret::problems::{IF_PART, KEEP_ROWS, cell_question, check_width, is_text, quantity_question};
use crate::interpret::sections::{self, Section};
use crate::interpret::{marks, naming, tree};
use crate::map::shape::is_harmless_heading;
use crate::map::{Columns, Field, IDENTITY, Kind, PARENTS, is_number, value_option};
use crate::notation::vocabulary::{
    CHARGE_QUALIFIERS, CHARGES, COMPONENTS, MONEY, NOT_PLACED, NOTE_LABELS, OPEN_QUANTITIES, QUANTITY_LABELS, REMARKS,
    TOTALS, folded,
};
use crate::notation::{Decimal, Number, designators, mentions, words};
use crate::read::{Cell, Row};

/// A table is wide if its typical row has at least this many filled cells. In a wide table, a row with only a name is
/// more likely to be a heading than a part.
const WIDE_CELLS_MIN: usize = 3;
/// If the last row's quantity equals the sum of the rows above and is at least this large, the row may be a total. A
/// smaller sum often matches by chance.
const UNLIKELY_SUM: u64 = 20;

/// The length to which the report shortens a heading or a note.
const QUOTE_BYTES_MAX: usize = 40;
const HEADING: &str = "heading or note";

/// A table row from which the list is built. Most entries describe a part. The others (a row that only names an
/// assembly, or an ignored part) are kept so that the rows below them are assigned to the correct assembly.
#[derive(Debug)]
pub struct Entry<'a> {
    pub row: &'a Row,
    /// What the row says about its part; `None` if it is ignored or only names an assembly.
    pub fact: Option<PartRow>,
    /// The quantity; `None` for the product in a nested list, and in lists without quantities.
    pub quantity: Option<Decimal>,
    pub optional: bool,
    pub loss: Option<Loss>,
    /// The quantity and the unit of the assembly that `quantity` is for, if the user said that its row gives them.
    pub batch: Option<(Decimal, String)>,
    /// The index of the entry of the enclosing assembly, in a nested list.
    pub parent: Option<usize>,
    /// A hash of the row's assembly, or of its location and lot. Rows with the same part and the same hash are added
    /// up. `None` if the quantity is not used.
    pub group: Option<u64>,
}

enum Stop {
    /// The text continues the line number.
    Row(Question),
    Cell(Invalid),
    File(Question),
}

impl From<Invalid> for Stop {
    fn from(invalid: Invalid) -> Self {
        Self::Cell(invalid)
    }
}

/// The running sums of one column, over all rows so far and over the rows since the last total. They are used to
/// recognize total rows.
#[derive(Debug, Default)]
struct Sums {
    all: Decimal,
    section: Decimal,
    count: usize,
}

impl Sums {
    fn add(&mut self, value: Decimal) {
        let add = |sum: Decimal| sum.plus(value).unwrap_or_default();
        *self = Self { all: add(self.all), section: add(self.section), count: self.count + 1 };
    }

    fn equal(&self, value: Decimal) -> bool {
        self.count > 0 && [self.all, self.section].contains(&value)
    }
}

struct Classifier<'a, 'r> {
    reader: &'r Reader<'r>,
    columns: &'r Columns,
    rows: &'a [Row],
    remarks: &'r mut LineRemarks,
    entries: Vec<Entry<'a>>,
    /// The median number of cells in the rows that have several.
    typical_cells: usize,
    quantities: Sums,
    totals: BTreeSet<usize>,
    /// The index of the last row that has a quantity.
    last_part: usize,
    /// The last line of an unrecognized header, or 0.
    possible_header: usize,
    /// Whether a row has been read as a part, with or without success.
    has_begun: bool,
    section: Section<'a>,
}

/// Returns a table's entries and the lines of its totals. The rows that stop the import are added to `problems`.
pub fn read<'a>(
    reader: &Reader<'_>,
    rows: &'a [Row],
    remarks: &mut LineRemarks,
    problems: &mut Vec<(usize, Question)>,
) -> Result<(Vec<Entry<'a>>, BTreeSet<usize>), Question> {
    let columns = reader.columns;
    let mut counts: Vec<usize> = rows.iter().map(|row| row.filled().count()).filter(|count| *count > 1).collect();
    counts.sort_unstable();
    let mut classifier = Classifier {
        reader,
        columns,
        rows,
        remarks,
        entries: Vec::with_capacity(rows.len()),
        typical_cells: counts.get(counts.len() / 2).copied().unwrap_or(0),
        quantities: Sums::default(),
        totals: BTreeSet::new(),
        last_part: rows.iter().rposition(|row| columns.cell(row, reader.quantity_field()).has_digit()).unwrap_or(0),
        possible_header: possible_header(columns, rows).map_or(0, |row| row.line),
        has_begun: false,
        section: Section::Plain,
    };
    let name = [Field::Name].iter().chain(IDENTITY).copied().find(|field| columns.has(*field)).unwrap_or(Field::Name);
    let is_named = |row: &&Row| row.line > columns.header.line && !columns.cell(row, name).is_blank();
    let first_name = rows.iter().find(is_named).map_or(usize::MAX, |row| row.line);
    let mut may_offer_assembly = columns.kind == Kind::Bill && !columns.has_any(PARENTS) && !columns.has(Field::Level);
    for (index, row) in rows.iter().enumerate() {
        let result = classifier.row(index);
        if mentions(classifier.name(row), &TOTALS) {
            classifier.quantities.section = Decimal::default();
        }
        let mut question = match result {
            Ok(()) => continue,
            Err(Stop::File(error)) => return Err(error),
            Err(Stop::Row(mut question)) => {
                question.text.insert_str(0, &format!("line {}", row.line));
                question
            }
            Err(Stop::Cell(invalid)) => cell_question(reader, row, invalid, first_name),
        };
        let has_subtotal = name == Field::Name && row.filled().any(|it| mentions(&it.1.text, &TOTALS));
        let may_be_heading = is_named(&row) && (row.filled().count() == 1 || has_subtotal);
        if may_offer_assembly && index < classifier.last_part && may_be_heading {
            let option = value_option(columns.text(row, name), sections::NEW_ASSEMBLY);
            question.text += &format!(" ({option} makes such a heading one assembly of the rows below it)");
            may_offer_assembly = false;
        }
        classifier.entries.extend(tree::has_position(columns, row).then(|| Entry::empty(row)));
        problems.push((row.line, question));
    }
    Ok((classifier.entries, classifier.totals))
}

/// Returns the last row with a word in place of its quantity above the first quantity, in a table without a header.
fn possible_header<'a>(columns: &Columns, rows: &'a [Row]) -> Option<&'a Row> {
    let above =
        rows.iter().take_while(|row| columns.header.line == 0 && !columns.cell(row, Field::Quantity).has_digit());
    let is_word = |text: &str| !text.is_empty() && !OPEN_QUANTITIES.contains(&folded(text));
    above.filter(|row| is_word(columns.text(row, Field::Quantity))).last()
}

fn doubt(reason: impl std::fmt::Display) -> Stop {
    Stop::Row(Question::new(format!(" {reason}")).answer(KEEP_ROWS, "if these rows count"))
}

impl<'a> Classifier<'a, '_> {
    fn row(&mut self, index: usize) -> Result<(), Stop> {
        let (row, sheet) = (&self.rows[index], self.reader.sheet);
        if sheet.skipped.contains(row.line) {
            self.exclude(row, "--skip-rows");
            return Ok(());
        }
        check_width(self.reader, self.rows, row).map_err(Stop::File)?;
        let is_kept = sheet.kept.contains(row.line);
        if let Some(reason) = self.other_than_part(index, is_kept)? {
            let text = row.filled().next().filter(|_| reason == HEADING).map(|(_, cell)| cell.text.as_str());
            let quote = text.map(|text| format!(" {:?}", &text[..text.floor_char_boundary(QUOTE_BYTES_MAX)]));
            self.remarks.ignore(row.line, &format!("{reason}{}", quote.unwrap_or_default()));
            return Ok(());
        }
        if row.line <= self.possible_header && !is_kept {
            return Err(doubt("may be a header or a title, because it precedes the first quantity"));
        }
        // Some programs name an assembly in a row of its own.
        let parts = [Field::Number, Field::Name, Field::Quantity];
        if self.columns.continues && parts.iter().all(|field| self.columns.cell(row, *field).is_blank()) {
            self.entries.push(Entry::empty(row));
            return Ok(());
        }
        let exclusion = match self.columns.kind {
            Kind::Bill if is_kept => None,
            _ if self.section == Section::Excluded => Some("excluded by its section"),
            Kind::Bill if !self.is_placed(row)? => Some("not placed"),
            Kind::Bill => self.reader.exclusion(row),
            Kind::Supplier if !is_kept => self.reader.exclusion(row),
            Kind::Stock if self.columns.text(row, Field::Quantity) == "not stocked" => {
                Some("not stocked at this location")
            }
            _ => None,
        };
        if let Some(reason) = exclusion {
            self.reader.quantity(row).into_iter().flatten().for_each(|quantity| self.quantities.add(quantity.value));
            self.exclude(row, reason);
            return Ok(());
        }
        let quantity = self.quantity(index)?;
        let value = quantity.as_ref().map(|quantity| quantity.value);
        if self.columns.kind == Kind::Bill && value.is_some_and(Decimal::is_zero) {
            self.exclude(row, "quantity 0");
            return Ok(());
        }
        if !is_kept {
            self.check_certain(index, value)?;
        }
        self.reader.check_currency(row).map_err(Stop::File)?;
        let mut fact = self.reader.part(row, quantity.as_ref(), self.remarks)?;
        match self.section {
            Section::Blocked => fact.is_blocked = true,
            Section::Location(name) => name.clone_into(&mut fact.location),
            Section::Plain | Section::Excluded | Section::Optional => {}
        }
        let (optional, loss) = (self.reader.flag(row, Field::Optional)?, self.reader.loss(row, &fact.unit)?);
        let optional =
            optional || self.section == Section::Optional || marks::is_optional(self.reader, row).map_err(Stop::Row)?;
        self.note(&fact, row, value);
        value.into_iter().for_each(|value| self.quantities.add(value));

        self.entries.push(Entry { fact: Some(fact), quantity: value, optional, loss, ..Entry::empty(row) });
        Ok(())
    }

    /// Returns the first text that identifies a row's part.
    fn name<'t>(&self, row: &'t Row) -> &'t str {
        let names = [Field::Number, Field::Name, Field::Description].map(|field| self.columns.text(row, field));
        names.into_iter().find(|name| !name.is_empty()).unwrap_or_default()
    }

    /// Ignores a part. It keeps its place in the structure, so that its components do not move to another assembly.
    fn exclude(&mut self, row: &'a Row, reason: &str) {
        self.remarks.ignore(row.line, reason);
        let has_assembly = PARENTS.iter().any(|field| !self.columns.cell(row, *field).is_blank());
        self.entries.extend((has_assembly || tree::has_position(self.columns, row)).then(|| Entry::empty(row)));
    }

    /// Returns the reason to ignore a row that is not a part, such as "total or charge". Returns `None` for a part.
    fn other_than_part(&mut self, index: usize, is_kept: bool) -> Result<Option<&'static str>, Stop> {
        let row = &self.rows[index];
        let columns = self.columns;
        if !row.cells.iter().any(|cell| cell.text.contains(char::is_alphanumeric)) {
            return Ok(Some("ruled line"));
        }
        let quantity = self.reader.quantity(row).ok().flatten().map(|number| number.value);
        let is_filled = |field: &Field| !columns.text(row, *field).is_empty();
        let is_named = IDENTITY.iter().any(is_filled) || columns.continues && PARENTS.iter().any(is_filled);
        let is_above = row.line < columns.header.line;
        if sections::is_new_assembly(row, self.reader.sheet.settings) {
            self.section = Section::Plain;
            return Ok(None);
        }
        let other_name = naming::other_name(columns, row);
        let is_nameable =
            quantity.is_some() && !other_name.is_empty() && !row.cells.iter().any(|it| mentions(&it.text, &TOTALS));
        if is_kept && (is_named || is_nameable || is_filled(&Field::Designators)) && !is_above {
            return Ok(None);
        }
        let is_total = self.is_total(row, quantity, is_named)?;
        let mut labels = row.filled().map(|(_, cell)| cell).filter(|cell| is_text(cell)).peekable();
        // The unused rows of a template have formulas that give 0, and may be numbered.
        let mut figures = row.filled().filter(|it| {
            Some(it.0) != columns.column(Field::ItemNumber) && (it.0 > 0 || !columns.ignored.contains(&0))
        });
        let is_unlabelled_sum = labels.peek().is_none() && figures.any(|it| it.1.has_nonzero_digit());
        if (is_total || !is_named) && (is_unlabelled_sum || labels.any(|label| mentions(&label.text, &TOTALS))) {
            self.totals.insert(row.line);
        }
        if is_total {
            self.quantities.section = Decimal::default();
            return Ok(Some("total or charge"));
        }
        let has_quantity = quantity.is_some() && (is_named || self.reader.quantity_field() == Field::Quantity);
        let mut cells = row.filled().map(|(_, cell)| cell);
        let (Some(first), second) = (cells.next(), cells.next()) else { return Ok(None) };
        let is_counted =
            quantity.is_some() && self.reader.quantity_field() == Field::Designators && second.is_some_and(is_text);
        let has_designators = is_counted || designators::is_list(columns.text(row, Field::Designators));
        if second.is_none() && !is_number(first) && (is_above || !has_quantity && !has_designators) {
            let settings = self.reader.sheet.settings;
            let is_heading = is_above || !is_named && !self.has_possible_name(row) || self.is_heading(index, first);
            let has_parts =
                index < self.last_part || self.rows.get(index + 1).is_some_and(|next| next.filled().nth(1).is_some());
            let section = Section::of(&first.text, settings);
            if let Some(question) = sections::question(&first.text, columns).filter(|_| has_parts && section.is_none())
            {
                if is_heading {
                    return Err(Stop::Row(question));
                }
                if settings.missing_quantity.is_none() || !question.answers.is_empty() {
                    return Err(Stop::Row(question.answer(KEEP_ROWS, IF_PART)));
                }
            }
            if self.section != Section::Plain && section.is_none() && has_parts {
                // Otherwise every later part without a quantity would raise this question.
                if !is_heading && !self.is_set_apart(index) {
                    self.section = Section::Plain;
                }
                let question =
                    Question::new(format!(": {:?} may end the section above, or be a subheading to skip", first.text));
                let question =
                    question.answer(value_option(&first.text, "include"), "if it is a heading of ordinary rows");
                return Err(Stop::Row(if is_heading { question } else { question.answer(KEEP_ROWS, IF_PART) }));
            }
            if is_heading || section.is_some() {
                self.section = section.unwrap_or_default();
                return Ok(Some(HEADING));
            }
            // `--missing-quantity` must not turn a likely heading into a part, so this is a question of its own.
            if is_named && self.is_set_apart(index) {
                let reason = format!("may be a heading, a note or a part ({:?})", first.text);
                if settings.missing_quantity.is_some() || !columns.kind.has_quantities() {
                    return Err(doubt(reason));
                }
                return Err(Stop::Row(Question::new(format!(" {reason}")).answer(KEEP_ROWS, IF_PART)));
            }
        }
        let is_label = first.text.ends_with([':', '：']) && cells.next().is_none() && !has_quantity;
        if is_label && (second.is_none() || is_harmless_heading(&first.text, &[&NOTE_LABELS, &REMARKS])) {
            return Ok(Some(HEADING));
        }
        // An empty quantity is a question of its own.
        let is_asked = columns.has(Field::Quantity) && columns.cell(row, Field::Quantity).is_blank();
        if is_label && is_named && !is_asked {
            return Err(doubt(format_args!("may be a note ({:?}) or a part", first.text)));
        }
        let is_empty = !is_named && !has_designators && (!has_quantity || quantity.is_some_and(Decimal::is_zero));
        if is_empty && !has_quantity && !is_label && self.may_be_unnamed_part(index) {
            let question = Question::new(format!(" has {:?}, but no part name and no valid quantity", first.text));
            return if is_kept { Ok(None) } else { Err(Stop::Row(question.answer(KEEP_ROWS, IF_PART))) };
        }
        Ok(is_empty.then_some("no part"))
    }

    fn has_possible_name(&self, row: &Row) -> bool {
        let columns = self.columns;
        let is_headed_as_name = |column: &usize| columns.header.fields().any(|it| it == (Field::Name, *column));
        let others =
            columns.columns(Field::Designators).filter(is_headed_as_name).chain(columns.columns(Field::Footprint));
        let mut cells = columns.possible_names.iter().copied().chain(others).map(|column| row.cell(column));
        cells.any(|cell| is_text(cell) && !cell.is_merged)
    }

    /// Returns whether a row without a name or a valid quantity has other cells that describe a part.
    fn may_be_unnamed_part(&self, index: usize) -> bool {
        let (row, columns) = (&self.rows[index], self.columns);
        let is_priced = self.reader.figure(row, Field::Price).is_some_and(|price| !price.is_zero());
        let has_details = columns.cells(row, Field::Variant).any(is_text)
            || columns.cell(row, Field::Quantity).text.starts_with(char::is_numeric)
            || columns.unknown.contains(&0) && is_text(row.cell(0)) && !row.cell(0).is_merged
            || self.has_possible_name(row)
            || is_priced && index < self.last_part;
        has_details && columns.header.program.is_none_or(|it| it.is_extensible) && !self.totals.contains(&row.line)
    }

    /// Returns whether a row with only a name is where a heading or a note would be, in a table whose parts have more.
    fn is_set_apart(&self, index: usize) -> bool {
        let previous = index.checked_sub(1).map_or(0, |index| self.rows[index].line).max(self.columns.header.line);
        let is_wide = self.typical_cells >= WIDE_CELLS_MIN;
        let is_footer = index > self.last_part && self.entries.last().is_some_and(|last| last.row.line < previous);
        let is_first = previous == self.columns.header.line && is_wide;
        (self.rows[index].line > previous + 1 || is_footer || is_first)
            && (is_wide || self.columns.has(self.reader.quantity_field()))
            && !self.columns.continues
    }

    /// Returns whether the file marks a row with only a name as a heading: by emphasis or, in a wide table, by leaving
    /// out the separators of a record. The row's position alone never decides.
    fn is_heading(&self, index: usize, cell: &Cell) -> bool {
        let is_bare_line = self.reader.sheet.separator.is_some()
            && self.rows[index].cells.len() == 1
            && self.typical_cells >= WIDE_CELLS_MIN;
        let starts_section = is_bare_line && index < self.last_part && self.is_set_apart(index);
        let is_plain = |other: &Row| other.filled().any(|(_, cell)| !cell.is_bold);
        let is_emphasized = cell.text.ends_with([':', '：'])
            || ["# ", "##", "**", "==", "--"].iter().any(|mark| cell.text.starts_with(mark))
            || cell.is_bold && self.rows.get(index + 1).is_some_and(is_plain);
        !self.columns.continues && (is_emphasized || starts_section)
    }

    /// Returns whether a row is a total or a charge, such as shipping. Such a row usually has one label and
    /// numbers. A row that names no part is also a total if its quantity is the sum of the rows above.
    fn is_total(&self, row: &Row, quantity: Option<Decimal>, is_named: bool) -> Result<bool, Stop> {
        let mut texts = row.filled().map(|(_, cell)| cell).filter(|cell| is_text(cell));
        let is_sum = quantity.is_some_and(|quantity| self.quantities.equal(quantity));
        let (Some(label), None) = (texts.next(), texts.next()) else {
            let name = self.name(row);
            // A subtotal can repeat its group from another column, as in `Bolts, Bolts Total`.
            let is_of_group =
                || row.filled().any(|(_, group)| TOTALS.contains(&folded(&name.replace(&group.text, ""))));
            if mentions(name, &TOTALS) {
                match (TOTALS.contains(&folded(name)) || is_of_group(), is_sum) {
                    (false, false)
                        if self.columns.text(row, Field::Quantity).is_empty()
                            && is_harmless_heading(name, &[&TOTALS, &MONEY]) =>
                    {
                        return Ok(true);
                    }
                    (true, true) => return Ok(true),
                    (false, false) => {}
                    _ => return Err(doubt(format_args!("may be a total ({name:?}) or a part"))),
                }
            }
            return Ok(!is_named && is_sum && self.columns.text(row, Field::Designators).is_empty());
        };
        let (word, has_quantity) =
            (folded(&label.text), quantity.is_some() && self.reader.quantity_field() == Field::Quantity);
        if !mentions(&label.text, &TOTALS) {
            let subject = label.text.split('(').next().unwrap_or_default();
            let is_charge = CHARGES.contains(&word)
                || row.filled().nth(1).is_some()
                    && !has_quantity
                    && self.columns.kind == Kind::Bill
                    && mentions(&label.text, &CHARGES)
                    && is_harmless_heading(subject, &[&CHARGES, &CHARGE_QUALIFIERS]);
            let has_designators = designators::is_list(self.columns.text(row, Field::Designators));
            return Ok(!is_named && is_sum && !has_designators || is_charge && !has_quantity);
        }
        let other_name = self.columns.used(row).any(|(field, cell)| {
            [Field::Number, Field::Name].contains(&field) && !cell.is_blank() && !std::ptr::eq(cell, label)
        });
        let lacks_quantity = !has_quantity && self.columns.kind.has_quantities();
        // Without a figure to check, a name such as `Total station` is no evidence of a total.
        let is_plain_label =
            is_harmless_heading(&label.text, &[&TOTALS, &MONEY, &CHARGES, &COMPONENTS, &QUANTITY_LABELS]);
        if is_named && lacks_quantity && !is_plain_label && !row.cells.iter().any(Cell::has_digit) {
            return Err(doubt(format_args!("may be a total ({:?}) or a part", label.text)));
        }
        if !other_name && (TOTALS.contains(&word) || lacks_quantity || is_sum && self.quantities.count > 1) {
            return Ok(true);
        }
        if other_name || !has_quantity {
            Ok(false)
        } else {
            Err(doubt(format_args!("may be a total ({:?}) or a part", label.text)))
        }
    }

    /// Returns whether the part is placed (fitted to the product), according to the row's flag columns and to marks
    /// such as `DNP` (do not place) in any other cell.
    fn is_placed(&self, row: &Row) -> Result<bool, Stop> {
        if !self.reader.is_placed(row)? {
            return Ok(false);
        }
        let (columns, header) = (self.columns, &self.columns.header);
        if header.program.is_some_and(|program| !program.is_extensible) {
            return Ok(true);
        }
        let cells =
            || row.filled().filter(|(column, cell)| !header.dismissed.contains(column) && !cell.text.contains("://"));
        if cells().any(|(_, cell)| NOT_PLACED.contains(&folded(&cell.text))) {
            return Ok(false);
        }
        let is_zero = self.reader.quantity(row).is_ok_and(|quantity| quantity.is_some_and(|it| it.value.is_zero()));
        if let Some((_, cell)) = cells().find(|it| !is_zero && marks::may_be_unplaced(columns, row, it.0)) {
            return Err(doubt(format_args!("may be a do-not-place (DNP) part, because it contains {:?}", cell.text)));
        }
        if !is_zero
            && columns.has(Field::Placed)
            && columns.cells(row, Field::Placed).all(|cell| words::is_placeholder(&cell.text))
            && self.blank_means_no()
        {
            let reason =
                format!("may be a do-not-place (DNP) part, because {:?} is empty", columns.name(Field::Placed));
            return if columns.is_chosen(Field::Placed) { Ok(false) } else { Err(doubt(reason)) };
        }
        Ok(true)
    }

    /// Returns whether the first value in the `placed` column means "yes". An empty cell may then mean "no".
    fn blank_means_no(&self) -> bool {
        /// The number of rows that are searched for a value.
        const SAMPLE_ROWS: usize = 200;
        let mut rows = self.rows.iter().take(SAMPLE_ROWS);
        let first = rows.find(|row| !self.columns.text(row, Field::Placed).is_empty());
        first.is_some_and(|row| self.reader.is_placed(row).unwrap_or(true))
    }

    /// Returns the row's quantity. Only the product at the top of a nested list needs none.
    fn quantity(&mut self, index: usize) -> Result<Option<Number>, Stop> {
        let row = &self.rows[index];
        if !self.columns.kind.has_quantities() {
            return Ok(None);
        }
        let is_first = !std::mem::replace(&mut self.has_begun, true) && self.entries.is_empty();
        let (field, missing) = (self.reader.quantity_field(), self.reader.sheet.settings.missing_quantity);
        let cell = self.columns.cell(row, field);
        let reason = match self.reader.quantity(row) {
            Ok(None) if sections::is_new_assembly(row, self.reader.sheet.settings) => {
                return Ok(Some(Number { value: Decimal::ONE, unit: String::new() }));
            }
            Ok(None) if is_first && tree::is_root(self.columns, &self.rows[index..]) => return Ok(None),
            Ok(None) if row.filled().nth(1).is_none() => {
                "is empty, and the row may be a part or a section heading".to_owned()
            }
            Ok(None) if cell.is_blank() => "is empty".to_owned(),
            Ok(None) => format!("{:?} is not a number", cell.text),
            Err((_, reason)) if !cell.has_digit() && !words::is_formula_error(&cell.text) => {
                format!("{reason} ({} replaces it)", value_option(&cell.text, "NUMBER"))
            }
            other => return Ok(other?),
        };
        let value = missing.ok_or_else(|| Stop::Row(quantity_question(self.reader, row, &reason)))?;
        self.remarks.add(row.line, format!("quantity {value} from --missing-quantity"));
        Ok(Some(Number { value, unit: String::new() }))
    }

    /// Fails if a row looks like a part but is hidden, is struck out, or may be a total.
    fn check_certain(&self, index: usize, quantity: Option<Decimal>) -> Result<(), Stop> {
        let row = &self.rows[index];
        if let Some(field) = self.reader.out_of_effect(row) {
            let text = self.columns.text(row, field);
            return Err(doubt(format_args!("may not apply today: {:?} is {text}", self.columns.name(field))));
        }
        let replaced = self.columns.text(row, Field::AlternateFor);
        if !replaced.is_empty() && words::flag(replaced) != Some(false) {
            return Err(doubt(format_args!("may be an alternate, but no other row has the part {replaced:?}")));
        }
        let names = [self.name(row), self.columns.text(row, Field::Name)];
        if self.columns.kind == Kind::Bill
            && let Some(name) = names.into_iter().find(|it| marks::may_be_charge(it))
        {
            return Err(doubt(format_args!("may be a charge ({name:?}) or a part")));
        }
        if self.columns.kind == Kind::Supplier
            && self.columns.has(Field::Supplier)
            && self.columns.cell(row, Field::Supplier).is_blank()
            && self.columns.cell(row, Field::Price).has_digit()
        {
            return Err(doubt("has a price but no supplier, unless you specify --fill-down"));
        }
        if self.columns.text(row, Field::Footprint).split(',').filter(|it| it.contains(':')).count() > 1 {
            return Err(doubt("has several footprints: give each its own row, or all get the last one"));
        }
        let listed = self.columns.text(row, Field::Designators);
        if let Some(count) = quantity.filter(|_| !self.columns.has(Field::Quantity) && designators::has_prose(listed)) {
            return Err(doubt(format_args!("has {listed:?} in place of designators, which counts as {count}")));
        }
        if let Some(reason) = marks::concealment(self.reader, row) {
            return Err(doubt(reason));
        }
        // If a total's label is in an unknown language, only its quantity identifies the row as a total.
        let is_last = index == self.last_part && self.columns.has(Field::Quantity);
        let Some(sum) = quantity.filter(|sum| is_last && self.quantities.count > 1 && self.quantities.all == *sum)
        else {
            return Ok(());
        };
        let is_sparse = self.entries.iter().all(|entry| entry.row.filled().count() > row.filled().count());
        let is_unlikely = self.quantities.count > 2 && sum.rounded(0).is_ok_and(|sum| sum >= UNLIKELY_SUM);
        let is_label = row.filled().filter(|(_, cell)| is_text(cell)).map(|(_, cell)| cell.has_digit()).eq([false]);
        if is_label && (is_sparse || is_unlikely) {
            Err(doubt("may be a total, because its quantity is the sum of the rows above"))
        } else {
            Ok(())
        }
    }

    fn note(&mut self, fact: &PartRow, row: &Row, quantity: Option<Decimal>) {
        if !fact.unit.is_empty() {
            self.remarks.add(row.line, format!("unit {}", fact.unit));
        }
        let listed = self.columns.text(row, Field::Designators);
        let differs = |quantity| designators::count(listed).map(Decimal::whole) != Some(quantity);
        if designators::is_list(listed) && quantity.is_some_and(differs) {
            self.remarks.add(row.line, "the quantity is used, although the number of designators differs");
        }
    }
}

impl<'a> Entry<'a> {
    fn empty(row: &'a Row) -> Self {
        Self { row, fact: None, quantity: None, optional: false, loss: None, batch: None, parent: None, group: None }
    }
}
