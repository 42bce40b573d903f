//! Reads a file into rows whose cells can be looked up by field, and reports the columns that are not used.

use std::collections::{BTreeSet, HashMap};
use std::path::PathBuf;

use crate::base::{BOOKS_BYTES_MAX, ImportError, LineRemarks, Question, WorkbookLimits, argument, list, ranges};
use crate::map::books::columns::{
    Columns, HEADER_ROWS_MAX, Mapping, add_missing_header, assign, displaced, find_all, has_positions, normalized,
};
use crate::map::books::headings::{AMOUNT_FIELDS, Field, JOURNAL, Layout, POSITION};
use crate::map::books::options::{BooksOptions, InputFile};
use crate::map::books::reading::Reading;
use crate::map::books::{numbered, sections};
use crate::map::evidence::Values;
use crate::map::header::reference;
use crate::map::settings::{Numbers, Selection};
use crate::map::shape::{Shape, are_categories, has_harmless_noun, is_harmless_heading};
use crate::map::shifted;
use crate::notation::vocabulary::{
    DESCRIPTIONS, FOREIGN_CURRENCIES, HARMLESS, HARMLESS_IN_BOOKS, JOURNAL_TOTALS, folded,
};
use crate::notation::{currencies, in_english, plain};
use crate::read::{Cell, Row, Table, code_page, delimited, encoding, source, workbook};

/// The name in `--value` for the grouping of rows into transactions.
pub const GROUP: &str = "(group)";
/// The number of invalid rows that a user can check one by one.
const FEW_ROWS: usize = 20;
/// The rows of two simple transactions, which can be most of a short file.
const TWO_TRANSACTIONS: usize = 4;

/// Returns whether skipping invalid rows is reasonable advice. A large share indicates that the file is misread.
pub fn may_skip(invalid: usize, rows: usize) -> bool {
    invalid * 10 <= rows || invalid <= FEW_ROWS && invalid * 2 <= rows || invalid <= TWO_TRANSACTIONS && invalid < rows
}

/// Returns whether a cell holds nothing but the label of a total.
pub fn is_total(cell: &Cell) -> bool {
    cell.text.len() <= "Grand total:".len() && JOURNAL_TOTALS.contains(&plain(&cell.text))
}

/// Returns an id or a code without the `.0` that data tools append to whole numbers.
pub fn identifier(cell: &Cell) -> &str {
    let whole = cell.text.strip_suffix(".0").filter(|whole| whole.parse::<u64>().is_ok());
    whole.unwrap_or(&cell.text)
}

/// The data rows of a file, and the meaning of their columns.
#[derive(Debug)]
pub struct Sheet {
    pub path: PathBuf,
    pub rows: Vec<Row>,
    pub columns: Columns,
    pub header: Row,
    /// The lines that repeat the header, as they do where two exports are joined.
    pub joints: Vec<usize>,
    /// The lines to import although they are doubtful.
    pub kept: Numbers,
    /// The columns whose usual field the user disabled or assigned to another column.
    pub overridden: Vec<usize>,
    /// The overridden columns that have the heading of an amount.
    pub other_amounts: Vec<usize>,
    /// The columns to store as metadata.
    pub metadata: Vec<usize>,
    /// The column that gives the memos if none has that field. It affects neither keys nor the grouping of rows, so
    /// books that were imported without it are still recognized.
    pub description: Option<usize>,
    /// The columns that name the codes in each column of accounts.
    pub account_names: Vec<(Field, usize)>,
    pub reading: Reading,
    /// The rows above the header, except for those in `--skip-rows`.
    pub titles: Vec<Row>,
    /// The rows below the header that are in `--skip-rows`.
    pub skipped_rows: Vec<Row>,
    /// The headings and totals of a general ledger's accounts, by line.
    pub sections: HashMap<usize, RowRole>,
    /// The column of running balances, even if the user disabled their check.
    pub balance_column: Option<usize>,
    /// Whether all rows with one date and voucher form one transaction.
    pub groups_by_date: bool,
    /// Whether an account without an amount takes the rest of its transaction.
    pub has_implied_amounts: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RowRole {
    Entry,
    /// A row of a draft or a voided entry.
    Unposted,
    Total,
    Title,
}

impl Sheet {
    /// Reads a file. `prepare` may rewrite the rows before currencies and memos are inferred from them.
    pub fn read(
        file: &InputFile,
        layout: &Layout,
        options: &BooksOptions,
        notes: &mut Vec<String>,
        prepare: impl FnOnce(&mut Self) -> Result<(), ImportError>,
    ) -> Result<Self, ImportError> {
        let mut mapping = mapping(file, layout)?;
        let group = options.reading.meaning(GROUP).filter(|_| layout.name == JOURNAL.name);
        let groups_by_date = group.is_some();
        let grouping = match group {
            Some("date") => vec![(Field::Id, ""), (Field::Voucher, ""), (Field::Reference, "")],
            Some(heading) => vec![(Field::Id, ""), (Field::Voucher, heading)],
            None => Vec::new(),
        };
        mapping.retain(|it| grouping.iter().all(|other| other.0 != it.0));
        mapping.extend(grouping.into_iter().map(|(field, heading)| (field, normalized(heading))));
        let name = file.path.display().to_string();
        // Line numbers without a prefix refer to the journal, if there is one.
        let is_main = layout.name == JOURNAL.name || options.transactions.is_none();
        let scope = if is_main { String::new() } else { format!("{name}:") };
        let own_lines =
            |all: &Selection, sheet: &str| if is_main { all.clone() } else { all.scoped() }.of(&name, sheet);
        if file.sheet.as_ref().is_some_and(|sheet| sheet.contains(workbook::SHEET_SEPARATOR)) {
            return Err(ImportError::option(
                layout.sheet_option,
                "accepts only one worksheet: import each with its own --label".to_owned(),
            ));
        }
        let bytes = source::bytes_up_to(&file.path, BOOKS_BYTES_MAX)?;
        let in_file = |question| ImportError::in_file(&file.path, question);
        let encoding = code_page::choose(&bytes, options.reading.encoding, &file.path, notes).map_err(in_file)?;
        let find = |table: &Table| Columns::find(table, layout, &mapping, &options.reading.ignored_columns);
        let mut tables = if workbook::is_workbook(&bytes) {
            workbook::read(&bytes, file.sheet.as_deref(), WorkbookLimits::LOCAL).map_err(in_file)?.sheets
        } else {
            let text = encoding::text(&bytes, encoding).map_err(in_file)?;
            let separator = delimited::separator(&text, |table| Ok(find(table)?.fields.len()));
            let decided =
                own_lines(&options.reading.skipped_rows, "").union(&own_lines(&options.reading.kept_rows, ""));
            vec![delimited::table(&text, separator, &scope, |line| decided.contains(line)).map_err(in_file)?]
        };
        let mut ledgers = Vec::new();
        for table in tables.iter_mut().filter(|_| layout.name == JOURNAL.name) {
            let is_readable = find(table).is_ok();
            ledgers.extend(sections::name_accounts(table, &mapping, is_readable).then(|| table.sheet.clone()));
        }
        let names = (tables.len() > 1).then(|| list(tables.iter().map(|table| &table.sheet)));
        let mut table = only_worksheet(tables, layout, find).map_err(in_file)?;
        let option = layout.sheet_option;
        notes.extend(
            names.map(|all| format!("{name}: worksheet {:?} is read; {option} selects one of {all}", table.sheet)),
        );
        if layout.name == JOURNAL.name && find(&table).is_err() {
            numbered::unfold(&mut table, &mapping).map_err(in_file)?;
        }
        if has_positions(&mapping) || find(&table).is_err() {
            add_missing_header(&mut table);
        }
        let columns = find(&table).map_err(in_file)?;
        let is_signed = columns.has(Field::Amount) && !columns.has(Field::Side);
        if is_signed
            && ledgers.contains(&table.sheet)
            && !matches!(options.reading.meaning("(sign)"), Some("debit" | "normal"))
        {
            return Err(in_file(sections::sign_question()));
        }
        let (mut rows, mut skipped) = (table.rows, LineRemarks::default());
        let header = rows[columns.header].clone();
        rows[..columns.header].iter().for_each(|row| skipped.add(row.line, "skipped above the header"));
        let mut titles: Vec<Row> = rows.drain(..=columns.header).take(columns.header).collect();
        let joints: Vec<usize> = rows.extract_if(.., |row| row.cells == header.cells).map(|row| row.line).collect();
        for line in &joints {
            skipped.add(*line, "skipped as a repeated header");
        }

        for (field, meaning) in layout.fields() {
            for (_, column) in columns.inferred.iter().filter(|it| it.0 == field) {
                let heading = reference(&header.texts(), *column);
                notes.push(format!("{name}: column {heading:?} is read as the {meaning}, because of its values"));
            }
        }
        let unwanted = own_lines(&options.reading.skipped_rows, &table.sheet);
        titles.retain(|row| !unwanted.contains(row.line));
        let kept = options.reading.kept_rows.of(&name, &table.sheet);
        let skipped_rows: Vec<Row> = rows.extract_if(.., |row| unwanted.contains(row.line)).collect();
        for row in &skipped_rows {
            skipped.add(row.line, "skipped with --skip-rows");
        }
        // A merged amount counts once, and a merged date or id starts only one entry.
        rows.iter_mut()
            .flat_map(|row| &mut row.cells)
            .filter(|cell| cell.is_merged)
            .for_each(|cell| *cell = Cell::default());
        skipped.report(&file.path, notes);
        notes.extend(rows.is_empty().then(|| format!("{}: has no rows below the header", file.path.display())));
        if let Some(separator) = table.separator {
            shifted::rejoin(&mut rows, header.cells.len(), separator, &options.reading);
            check_widths(&rows, header.cells.len(), &scope).map_err(in_file)?;
        }

        let wanted: Vec<String> = options.metadata.iter().map(|heading| plain(heading)).collect();
        let is_wanted = |cell: &Cell| !cell.is_blank() && wanted.contains(&plain(&cell.text));
        let metadata = (0..header.cells.len()).filter(|column| is_wanted(header.cell(*column))).collect();
        let usual = assign(&header, layout, &Mapping::new(), &[]).into_iter();
        let balance_column =
            columns.fields.iter().copied().chain(usual.clone()).find(|it| it.0 == Field::Balance).map(|it| it.1);
        let is_overridden = |field| mapping.iter().any(|it| it.0 == field) || displaced(&mapping).contains(&field);
        let overridden: Vec<_> = usual.filter(|it| is_overridden(it.0)).collect();
        let mut sheet = Self {
            path: file.path.clone(),
            rows,
            columns,
            header,
            joints,
            kept,
            other_amounts: overridden.iter().filter(|it| AMOUNT_FIELDS.contains(&it.0)).map(|it| it.1).collect(),
            overridden: overridden.iter().map(|it| it.1).collect(),
            metadata,
            description: None,
            account_names: Vec::new(),
            reading: Reading::default(),
            titles,
            skipped_rows,
            sections: HashMap::new(),
            balance_column,
            groups_by_date,
            has_implied_amounts: options.reading.meaning("(blank)") == Some("rest"),
        };
        prepare(&mut sheet)?;
        sheet.inherit_currencies();
        if layout.name == JOURNAL.name
            && sheet.description.is_none()
            && sheet.columns.of(Field::Memo).all(|column| sheet.rows.iter().all(|row| row.cell(column).is_blank()))
            && mapping.iter().all(|it| it.0 != Field::Memo)
        {
            sheet.description = sheet.find_description(&options.reading.ignored_columns);
            let heading = sheet.description.map(|column| reference(&sheet.header.texts(), column));
            notes.extend(heading.map(|it| format!("{name}: column {it:?} is read as the memo")));
        }
        notes.extend(sheet.ignored_columns());
        Ok(sheet)
    }

    /// Returns the first unread column that is headed as descriptions, or else the only one of free text other than names.
    fn find_description(&self, ignored: &[String]) -> Option<usize> {
        let excluded = [&find_all(&self.header, ignored)[..], &self.metadata, &self.overridden].concat();
        let heading = |column: usize| self.header.cell(column).text.as_str();
        let has_texts = |column: usize, fits: fn(&str, Values<'_>) -> bool| {
            let mut rows: Vec<&Row> = self.rows.iter().collect();
            rows.dedup_by_key(|row| row.cell(column));
            let (name, values) = (heading(column), Values { rows: &rows, column });
            !is_harmless_heading(name, &[&HARMLESS, &HARMLESS_IN_BOOKS])
                && !has_harmless_noun(name)
                && !values.most(|cell| cell.text.starts_with('{'))
                && values.most(|cell| cell.text.contains(' ') || !cell.text.is_ascii())
                && fits(name, values)
        };
        let unread = self.unread_columns().into_iter().filter(|it| !excluded.contains(it));
        let (mut columns, others): (Vec<_>, Vec<_>) = unread.partition(|it| {
            [heading(*it), &in_english(heading(*it))].iter().any(|name| DESCRIPTIONS.contains(&folded(name)))
        });
        columns.retain(|column| self.rows.iter().any(|row| !row.cell(*column).is_blank()));
        columns.truncate(1);
        if columns.is_empty() && !self.columns.has(Field::Memo) {
            columns.extend(
                others.iter().filter(|it| has_texts(**it, |name, texts| Shape::of(name, texts) == Shape::Text)),
            );
            // Recurring entries repeat their memos.
            if columns.is_empty() {
                let unheaded = others.iter().filter(|it| self.header.line == 0 || heading(**it).is_empty());
                columns.extend(unheaded.filter(|it| has_texts(**it, are_categories)));
            } else if columns.iter().all(|column| heading(*column).is_empty()) {
                // Sage 50 has a source and then a comment, both without a heading.
                return columns.pop();
            }
        }
        columns.pop().filter(|_| columns.is_empty())
    }

    /// Copies the currency of an entry to its postings. A currency is that of the entry if its row has no amount, or
    /// if exactly the rows with a date have one.
    fn inherit_currencies(&mut self) {
        let Some(column) = self.columns.of(Field::Currency).next().filter(|_| self.columns.has(Field::Date)) else {
            return;
        };
        let is_per_entry =
            self.rows.iter().all(|row| self.cell(row, Field::Date).has_digit() != row.cell(column).is_blank());
        let mut source: Option<Row> = None;
        for index in 0..self.rows.len() {
            let row = &self.rows[index];
            let continues = |first: &Row| {
                [Field::Id, Field::Date]
                    .iter()
                    .all(|it| self.cell(row, *it).is_blank() || self.cell(row, *it) == self.cell(first, *it))
            };
            source = source.filter(continues);
            if !row.cell(column).is_blank() {
                source = (is_per_entry || self.amounts(row).next().is_none()).then(|| row.clone());
            } else if let Some(first) = source.as_ref().filter(|first| {
                self.open_sign(row, currencies::of_label(&first.cell(column).text).unwrap_or_default()).is_some()
            }) {
                self.rows[index].set(column, first.cell(column).clone());
            }
        }
    }

    /// Adds an empty column, and returns its index.
    pub fn add_column(&mut self, heading: Cell) -> usize {
        let column = self.rows.iter().map(|row| row.cells.len()).fold(self.header.cells.len(), usize::max);
        self.header.set(column, heading);
        column
    }

    /// Returns a row's cells that have an amount.
    pub fn amounts<'a>(&self, row: &'a Row) -> impl Iterator<Item = (Field, &'a Cell)> {
        AMOUNT_FIELDS.into_iter().map(|field| (field, self.cell(row, field))).filter(|(_, cell)| cell.has_digit())
    }

    pub fn has_foreign_amounts(&self) -> bool {
        self.rows.iter().any(|row| self.foreign_amounts(row).next().is_some())
    }

    /// Returns whether the column of currencies can describe the foreign amounts, because no other column gives them
    /// different ones.
    pub fn has_original_currencies(&self) -> bool {
        let differs = |row: &Row, column| {
            !row.cell(column).is_blank() && row.cell(column).text != self.cell(row, Field::Currency).text
        };
        let mut others = self.header.filled().filter(|it| FOREIGN_CURRENCIES.contains(&folded(&it.1.text)));
        self.has_foreign_amounts() && !others.any(|(column, _)| self.rows.iter().any(|row| differs(row, column)))
    }

    /// Returns a row's cells that have an amount before its conversion.
    pub fn foreign_amounts<'a>(&self, row: &'a Row) -> impl Iterator<Item = &'a Cell> {
        self.columns.of(Field::ForeignAmount).map(|column| row.cell(column)).filter(|cell| cell.has_digit())
    }

    /// Returns the sign next to a row's amount, or an empty text, if that amount could be in one of `codes`. Returns
    /// `None` if its cell, its heading or its row settles the currency.
    fn open_sign(&self, row: &Row, codes: &str) -> Option<&'static str> {
        let (field, cell) = self.amounts(row).next().filter(|_| self.cell(row, Field::Currency).is_blank())?;
        match currencies::in_heading(&cell.text).or(currencies::in_heading(self.heading(field))) {
            None => (cell.text.matches(char::is_alphabetic).count() <= "CR".len()).then_some(""),
            Some(own) => {
                currencies::SIGNS.iter().find(|it| it.1 == own && own != codes && own.contains(codes)).map(|it| it.0)
            }
        }
    }

    /// Returns whether a row's amount could be in one of `codes`, but would be posted in another currency.
    pub fn contradicts(&self, row: &Row, codes: &str, options: &BooksOptions) -> bool {
        let Some(sign) = self.open_sign(row, codes) else { return false };
        let mapped = options.symbols.iter().rfind(|it| it.0 == sign).map(|it| &it.1);
        mapped.or(options.currency.as_ref()).is_some_and(|used| !currencies::includes(codes, &used.to_uppercase()))
    }

    /// Returns whether nothing gives a row's amount a currency.
    pub fn has_no_currency(&self, row: &Row, options: &BooksOptions) -> bool {
        options.currency.is_none() && self.open_sign(row, "") == Some("")
    }

    /// Returns the name next to an account's code, as `Debit account name` is next to `Debit account`.
    pub fn name_of_code<'a>(&self, row: &'a Row, field: Field) -> Option<&'a str> {
        let &(_, column) = self.account_names.iter().find(|it| it.0 == field)?;
        Some(row.cell(column).text.as_str()).filter(|name| !name.is_empty())
    }

    /// Returns a row's cell for a field, or a blank cell if no column has the field.
    pub fn cell<'a>(&self, row: &'a Row, field: Field) -> &'a Cell {
        row.cell(self.columns.of(field).next().unwrap_or(usize::MAX))
    }

    /// Returns the heading of a field's column, or an empty string.
    pub fn heading(&self, field: Field) -> &str {
        &self.cell(&self.header, field).text
    }

    /// Returns `option` with the value that assigns a column to a field.
    pub fn assign_option(&self, option: &str, field: &str, column: usize) -> String {
        format!("{option} {}", argument(&format!("{field}={}", reference(&self.header.texts(), column))))
    }

    /// Returns which of several joined exports a line belongs to.
    pub fn export_of(&self, line: usize) -> usize {
        self.joints.partition_point(|joint| *joint < line)
    }

    pub fn metadata_keys(&self) -> impl Iterator<Item = &str> {
        self.metadata_cells(&self.header).map(|cell| cell.text.as_str())
    }

    /// Returns a row's cells in the order of [`Self::metadata_keys`].
    pub fn metadata_cells<'a>(&self, row: &'a Row) -> impl Iterator<Item = &'a Cell> {
        self.metadata.iter().map(|column| row.cell(*column))
    }

    /// Returns the error for an invalid cell.
    pub fn invalid(&self, row: &Row, field: Field, reason: impl Into<Question>) -> ImportError {
        ImportError::in_file(&self.path, reason.into().in_cell(row.line, self.heading(field)))
    }

    /// Returns the error for a row, or for the transaction that starts in it.
    pub fn invalid_line(&self, line: usize, reason: impl Into<Question>) -> ImportError {
        ImportError::in_file(&self.path, reason.into().at(format_args!("line {line}")))
    }

    /// Returns the unused columns that have a heading or a value.
    pub fn unread_columns(&self) -> Vec<usize> {
        let mut columns = BTreeSet::new();
        columns.extend(self.rows.iter().chain([&self.header]).flat_map(Row::filled).map(|(column, _)| column));
        columns
            .into_iter()
            .filter(|column| self.columns.fields.iter().chain(&self.account_names).all(|it| it.1 != *column))
            .collect()
    }

    fn ignored_columns(&self) -> Option<String> {
        let name = |column: usize| match self.header.cell(column) {
            cell if cell.is_blank() => format!("column {} (no heading)", column + 1),
            cell => format!("{:?}", cell.text),
        };
        let names: Vec<String> = self
            .unread_columns()
            .into_iter()
            .filter(|it| !self.metadata.contains(it) && self.description != Some(*it))
            .map(name)
            .collect();
        let path = self.path.display();
        (!names.is_empty())
            .then(|| format!("{path}: ignored columns: {}; use --metadata HEADING to store a column", names.join(", ")))
    }
}

fn mapping(file: &InputFile, layout: &Layout) -> Result<Mapping, ImportError> {
    let resolve = |(name, heading): &(String, String)| {
        layout.fields().find(|it| it.1 == name).map(|it| (it.0, normalized(heading))).ok_or_else(|| {
            let reason = format!("unknown field {name:?}; the fields are {}", list(layout.fields().map(|it| it.1)));
            ImportError::option(layout.columns_option, reason)
        })
    };
    file.columns.iter().map(resolve).collect()
}

/// Fails for a row with extra fields, because an unquoted separator, as in `1,200.00`, shifts its values. Blank extra
/// fields are accepted if every row has them.
fn check_widths(rows: &[Row], expected: usize, scope: &str) -> Result<(), Question> {
    let usual = rows.iter().map(|row| row.cells.len()).filter(|len| *len >= expected).min().unwrap_or(expected);
    let is_too_wide = |row: &&Row| row.cells.len() > usual || !row.cells.iter().skip(expected).all(Cell::is_blank);
    let Some(row) = rows.iter().find(is_too_wide) else { return Ok(()) };
    let count = rows.iter().filter(is_too_wide).count();
    let question = shifted::or_rejoin(row.too_wide(expected), rows.iter().filter(is_too_wide), expected);
    if count > 1 && !may_skip(count, rows.len()) {
        return Err(question);
    }
    let lines = ranges(&rows.iter().filter(is_too_wide).map(|row| row.line).collect::<Vec<_>>());
    let skip = format!("--skip-rows {}", argument(&format!("{scope}{lines}")));
    Err(question.answer(skip, "to import the books without these rows"))
}

/// Returns whether a file has one row per movement, not one per posting.
pub fn has_movements(sheet: &Sheet) -> bool {
    sheet.columns.has(Field::DebitAccount)
}

/// Returns whether hledger wrote a file.
pub fn is_from_hledger(sheet: &Sheet) -> bool {
    plain(sheet.heading(Field::Id)) == POSITION
}

/// Returns the only worksheet that fits, or else the one with the most known headings.
fn only_worksheet(
    mut sheets: Vec<Table>,
    layout: &Layout,
    find: impl Fn(&Table) -> Result<Columns, Question>,
) -> Result<Table, Question> {
    if sheets.len() == 1 {
        return Ok(sheets.remove(0));
    }
    let has_headings = |table: &Table| find(table).is_ok_and(|columns| columns.inferred.is_empty());
    let requires_headings = sheets.iter().any(has_headings);
    let fits = |table: &Table| if requires_headings { has_headings(table) } else { find(table).is_ok() };
    let (usable, others): (Vec<_>, Vec<_>) = sheets.into_iter().partition(fits);
    if usable.len() > 1 {
        let names = list(usable.iter().map(|table| &table.sheet));
        let option = layout.sheet_option;
        let text = format!(
            "has several worksheets with the required columns ({names}): choose one with {option}. \
             To import several, give each its own --label"
        );
        return Err(Question::new(text)
            .assuming(format!("{option} {}", usable[0].sheet))
            .or_assuming(usable[1..].iter().map(|table| format!("{option} {}", table.sheet))));
    }
    let known = |row: &Row| assign(row, layout, &Mapping::new(), &[]).len();
    let filled = others.into_iter().rev().filter(|table| !table.rows.is_empty());
    let closest = || filled.max_by_key(|table| table.rows.iter().take(HEADER_ROWS_MAX).map(known).max());
    usable.into_iter().next().or_else(closest).ok_or_else(|| "is empty".into())
}
