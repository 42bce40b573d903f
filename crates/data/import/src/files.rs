//! Takes the files of a parts import through the stages `read`, `map`, `interpret` and `reconcile`.

use std::collections::BTreeSet;

use crate::base::{
    FILE_BYTES_MAX, ImportError, LineRemarks, Question, Report, TableReport, WorkbookLimits, report, too_large,
    unless_open,
};
use crate::interpret::bills::{self, Bills};
use crate::interpret::conflicts::separate_lots;
use crate::interpret::member::Member;
use crate::interpret::sections::{extend_bold_numbers, isolate_new_assemblies};
use crate::interpret::subassemblies::{Subassemblies, titles};
use crate::interpret::{
    Entry, List, Reader, bold, duplicates, exports, nesting, portions, row_questions, rows, spellings,
};
use crate::map::header::{self, Header};
use crate::map::questions::{of_columns, of_titles};
use crate::map::settings::ALL_SHEETS;
use crate::map::values::MAKES;
use crate::map::{Block, Columns, Field, Kind, Options, Sheet, ids, inference, matrix, merged, row_types, shifted};
use crate::notation::vocabulary::{DECLARED_COUNTS, folded};
use crate::read::{InputFile, Row, Table, delimited, encoding, workbook};
use crate::reconcile::movements;
use crate::reconcile::parts::PartsTable;

/// The contents of each file, with its name.
pub type Lists = Vec<(String, List)>;

/// Reads all files. `report` receives the tables that were found, even if the result is an error.
pub fn read(options: &Options, report: &mut Report) -> Result<Lists, ImportError> {
    let mut questions = Vec::new();
    let result = read_files(options, report, &mut questions);

    unless_open(result, questions)
}

/// Returns each file with the kind that the user specified for it.
pub fn by_kind(options: &Options) -> impl Iterator<Item = (&InputFile, Kind)> {
    let lists = [&options.boms, &options.stocks, &options.suppliers, &options.items];
    let kinds = [Kind::Bill, Kind::Stock, Kind::Supplier, Kind::Item];
    lists.into_iter().zip(kinds).flat_map(|(files, kind)| files.iter().map(move |file| (file, kind)))
}

fn read_files(options: &Options, report: &mut Report, questions: &mut Vec<Question>) -> Result<Lists, ImportError> {
    let files: Vec<_> = by_kind(options).collect();
    let settings = &options.reading;
    let has_others = files.len() > 1;
    for (option, numbers) in
        [("--skip-rows", &settings.skipped_rows), ("--keep-rows", &settings.kept_rows), ("--table", &settings.tables)]
    {
        if numbers.has_unscoped() && (has_others || settings.has_several_sheets() && option != "--table") {
            let reason = "the import has several files or worksheets: prefix the numbers with a name, as in bom.csv:7"
                .to_owned();
            return Err(ImportError::option(option, reason));
        }
    }
    let is_batch_valid = options.boms.len() == 1 && settings.factor(MAKES).is_some_and(|size| !size.is_zero());
    if settings.meaning(MAKES).is_some() && !is_batch_valid {
        return Err(ImportError::option(
            "--value",
            format!("{MAKES} requires a positive number, and exactly one --bom"),
        ));
    }
    for (index, file) in options.stocks.iter().enumerate() {
        if let Some(same) = options.stocks[..index].iter().find(|other| other.bytes == file.bytes) {
            let reason = format!(
                "{} and {} are identical, so their stock would be counted twice: remove one",
                same.name, file.name
            );
            return Err(ImportError::option("--stock", reason));
        }
    }
    let mut lists = Vec::new();
    let mut unmatched: Vec<&str> =
        settings.columns.0.iter().map(|(_, heading)| heading.as_str()).filter(|it| !it.is_empty()).collect();
    for (index, (file, kind)) in files.iter().enumerate() {
        let is_last = index + 1 == files.len();
        let mut reader = FileReader {
            file,
            kind: *kind,
            options,
            has_others,
            is_last,
            report,
            unmatched: &mut unmatched,
            questions: Vec::new(),
        };
        let found = reader.read();
        questions.extend(reader.questions.into_iter().map(|question| question.at(&file.name)));
        let found = found.map_err(|source| ImportError::in_file(&file.name, source))?;
        lists.extend(found.into_iter().map(|list| (file.name.clone(), list)));
    }
    Ok(lists)
}

/// A table whose columns are known.
struct Section<'a> {
    sheet: &'a Sheet<'a>,
    columns: Columns,
    rows: Vec<Row>,
    /// The index of the table's report.
    report: usize,
}

struct FileReader<'a, 'r> {
    file: &'a InputFile,
    kind: Kind,
    options: &'a Options,
    has_others: bool,
    is_last: bool,
    report: &'r mut Report,
    questions: Vec<Question>,
    /// The headings in `--columns` that no table has had so far.
    unmatched: &'r mut Vec<&'a str>,
}

impl<'a> FileReader<'a, '_> {
    fn note(&mut self, note: impl std::fmt::Display) {
        self.report.notes.push(format!("{}: {note}", self.file.name));
    }

    fn sheet(&self, table: &Table, shows_percentages: bool) -> Sheet<'a> {
        let (settings, file) = (&self.options.reading, &self.file.name);
        let mut scope = self.scope();
        // With its prefix, the advice for one worksheet also holds if the user chooses several.
        let is_named = settings.has_several_sheets() || settings.sheet.is_some() && !table.sheet.contains(',');
        if is_named && table.separator.is_none() {
            scope += &format!("{}:", table.sheet.trim());
        }
        let (skipped, kept) = (settings.skipped_rows.of(file, &table.sheet), settings.kept_rows.of(file, &table.sheet));
        let is_count = |row: &&Row| DECLARED_COUNTS.contains(&folded(&row.cell(0).text)) && !skipped.contains(row.line);
        let count = table.rows.iter().find(is_count);
        Sheet {
            name: table.sheet.clone(),
            declared_count: count.and_then(|row| Some((row.line, row.cell(1).text.parse().ok()?))),
            titles: Vec::new(),
            kind: self.kind,
            settings,
            separator: table.separator,
            shows_percentages,
            file_scope: self.scope(),
            scope,
            skipped,
            kept,
        }
    }

    /// Returns the prefix that limits the numbers in an option to this file, if the import has others.
    fn scope(&self) -> String {
        if self.has_others { format!("{}:", self.file.name) } else { String::new() }
    }

    /// Returns the settings for one of several side-by-side tables. They share their line numbers, so an option uses a
    /// prefix to refer to only one table: `table2:7` is line 7 of table 2.
    fn sheet_of_table(&self, sheet: &Sheet<'a>, number: usize) -> Sheet<'a> {
        let (settings, file, name) = (&self.options.reading, &self.file.name, format!("table{number}"));
        Sheet {
            scope: format!("{}{name}:", self.scope()),
            skipped: sheet.skipped.union(&settings.skipped_rows.of(file, &name)),
            kept: sheet.kept.union(&settings.kept_rows.of(file, &name)),
            ..sheet.clone()
        }
    }

    /// Returns the file's worksheets, and whether they show percentages.
    fn tables(&mut self) -> Result<(Vec<Table>, bool), Question> {
        let (bytes, settings) = (&self.file.bytes, &self.options.reading);
        if bytes.len() as u64 > FILE_BYTES_MAX {
            return Err(too_large(FILE_BYTES_MAX));
        }
        if workbook::is_workbook(bytes) {
            let limits = if settings.is_upload { WorkbookLimits::UPLOAD } else { WorkbookLimits::LOCAL };
            let wanted = settings.sheet.as_deref().filter(|name| *name != ALL_SHEETS);
            let book = workbook::read(bytes, wanted, limits)?;
            let reason = if wanted.is_some() { "not chosen" } else { "hidden, or a chart" };
            book.unread.iter().for_each(|name| self.note(format_args!("worksheet {name:?} is ignored: {reason}")));
            if !book.has_formatting {
                self.note(
                    "hidden rows, struck-out rows and merged cells are not detected in this format; they are in XLSX",
                );
            }
            return Ok((book.sheets, book.has_formatting));
        }
        let encoding = encoding::detect(bytes, settings.encoding)?;
        let text = encoding::text(bytes, Some(encoding))?;
        if encoding != encoding_rs::UTF_8 {
            let sample = text.split([',', ';', '\t', '\r', '\n']).find(|it| !it.is_ascii());
            let advice = sample.map(|it| format!("; if {:?} is garbled, specify --encoding", format!("{it:.40}")));
            self.note(format_args!("read as {}{}", encoding.name(), advice.unwrap_or_default()));
        }
        let requires_quantities = self.kind.has_quantities() && settings.missing_quantity.is_none();
        let separator = delimited::separator(&text, |table| match exports::is_export(table) {
            true => Ok(usize::MAX),
            // One column cannot hold both parts and quantities, and whole lines are slow to try as headings.
            false if requires_quantities && table.rows.iter().all(|row| row.cells.len() < 2) => Ok(0),
            false => Ok(self.sheet(table, true).known_columns(&table.rows)),
        });
        let decided = settings.skipped_rows.of(&self.file.name, "").union(&settings.kept_rows.of(&self.file.name, ""));
        Ok((vec![delimited::table(&text, separator, &self.scope(), |line| decided.contains(line))?], true))
    }

    fn read(&mut self) -> Result<Vec<List>, Question> {
        let (mut tables, shows_percentages) = self.tables()?;
        tables.retain(|table| !table.rows.is_empty());
        for table in tables.iter_mut().filter(|_| self.kind == Kind::Bill) {
            matrix::unfold(table, &self.options.reading)?;
        }
        let with_header = |table: Table| {
            let sheet = self.sheet(&table, shows_percentages);
            let header = sheet.first_header(&table.rows).or_else(|| sheet.header_without_name(&table.rows));
            (table, sheet, header)
        };
        let (usable, others): (Vec<_>, Vec<_>) =
            tables.into_iter().map(with_header).partition(|(table, sheet, header)| {
                header.is_some() || exports::is_export(table) || sheet.has_quantities(&table.rows)
            });
        if usable.is_empty() {
            let (table, sheet, _) =
                others.iter().rev().max_by_key(|(table, ..)| table.rows.len()).ok_or(Question::new("is empty"))?;
            let mut question = sheet.unrecognized(&table.rows);
            if others.len() > 1 {
                let option = |table: &Table| format!("--sheet {}", report::argument(&table.sheet));
                let names = report::list(others.iter().map(|it| &it.0.sheet));
                question.text += &format!(". Also choose the worksheet; this one is {}, of {names}", option(table));
                question = question.or_assuming(others.iter().map(|it| option(&it.0)));
            }
            return Err(question);
        }
        if usable.len() > 1 && self.options.reading.sheet.is_none() {
            let names: Vec<String> = usable.iter().map(|(table, ..)| report::argument(&table.sheet)).collect();
            let names = names.join(", ");
            let mut question = Question::new(format!(
                "has parts on several worksheets ({names}): choose one with --sheet, or add them up with \
                 --sheet '{ALL_SHEETS}' or, for only some, --sheet NAME/NAME"
            ));
            let option = |sheet: &str| format!("--sheet {}", report::argument(sheet));
            if !others.is_empty() {
                question.text += &format!(
                    ". The columns of the others are unknown: {}",
                    report::list(others.iter().map(|it| &it.0.sheet))
                );
            }
            let others = usable[1..].iter().map(|it| &*it.0.sheet).chain([ALL_SHEETS]);
            return Err(question.assuming(option(&usable[0].0.sheet)).or_assuming(others.map(option)));
        }
        for (table, sheet, _) in &others {
            if self.options.reading.sheet.as_ref().is_some_and(|names| names != ALL_SHEETS) {
                return Err(sheet.unrecognized(&table.rows).at(format_args!("worksheet {:?}", table.sheet)));
            }
            self.note(format_args!(
                "worksheet {:?} is ignored: it has no part column or no quantity column",
                table.sheet
            ));
        }
        let (mut lists, mut sheets, mut blocks) = (Vec::new(), Vec::new(), Vec::<(usize, Block)>::new());
        for (table, mut sheet, header) in usable {
            match header.filter(|_| !exports::is_export(&table)) {
                Some(header) => {
                    sheet.titles = sheet.find_titles(&table.rows, header.1.line);
                    let whole = sheets.len();
                    sheets.push(sheet.clone());
                    for block in sheet.split(table.rows, header)? {
                        let mut index = whole;
                        if block.is_side_by_side {
                            index = sheets.len();
                            sheets.push(self.sheet_of_table(&sheet, blocks.len() + 1));
                        }
                        blocks.push((index, block));
                    }
                }
                None if !exports::is_export(&table) => return Err(sheet.unrecognized(&table.rows)),
                None => {
                    let (list, report) = exports::read(&table, self.source_label(&sheet))?;
                    self.report.tables.push(report);
                    lists.push(list);
                }
            }
        }
        self.check_assignments(blocks.iter().map(|(_, block)| &block.header))?;
        lists.extend(self.read_blocks(blocks.into_iter().map(|(sheet, block)| (&sheets[sheet], block)).collect())?);
        Ok(lists)
    }

    /// Fails if no file has a column that `--columns` names. Each assignment may be meant for a different table.
    fn check_assignments<'h>(&mut self, headers: impl Iterator<Item = &'h Header>) -> Result<(), Question> {
        let mut known = String::new();
        for header in headers {
            self.unmatched.retain(|wanted| header::find(&header.names, wanted).is_none());
            known = header.list();
        }
        match self.unmatched.first().filter(|_| self.is_last) {
            Some(wanted) => Err(format!("has no column {wanted:?} (from --columns); its columns are {known}").into()),
            None => Ok(()),
        }
    }

    fn source_label(&self, sheet: &Sheet<'_>) -> String {
        let file = &self.file.name;
        if sheet.separator.is_some() { file.clone() } else { format!("{file}, worksheet {:?}", sheet.name) }
    }

    fn read_blocks(&mut self, blocks: Vec<(&Sheet<'_>, Block)>) -> Result<Vec<List>, Question> {
        let (count, chosen) = (blocks.len(), self.options.reading.tables.of(&self.file.name, ""));
        // The user must choose among tables that are side by side, because one may list alternatives or parts to buy.
        if let Some(index) = blocks.iter().position(|(_, block)| block.is_side_by_side).filter(|_| chosen.is_empty()) {
            let [all, one] = ["all".to_owned(), (index + 1).to_string()]
                .map(|it| report::argument(&format!("{}{it}", self.scope())));
            let tables = (1..).zip(&blocks).map(|(number, it)| format!("table {number} has {}", it.1.header.list()));
            let tables = report::listed(tables, "; ");
            let choices =
                (1..=count).map(|it| format!("--table {}", report::argument(&format!("{}{it}", self.scope()))));
            return Err(Question::new(format!(
                "has tables side by side in line {}: specify --table {all} to import them all, or choose among them, as \
                 in --table {one}. If they are one table, assign its part and quantity by position with --columns \
                 ({tables})",
                blocks[index].1.header.line
            )).assuming(format!("--table {all}")).or_assuming(choices));
        }
        let (mut sections, mut remarks) = (Vec::new(), Vec::new());
        for (number, (sheet, mut block)) in (1..).zip(blocks) {
            shifted::check(&mut block, sheet)?;
            block.replace_values(sheet);
            row_types::to_levels(&mut block);
            merged::pass_on(&mut block.rows, &sheet.skipped);
            let (first, last) = (block.header.line.max(1), block.rows.last().map_or(block.header.line, |row| row.line));
            let table = if count > 1 { format!(", table {number}") } else { String::new() };
            let title = format!("{}{table}, lines {first}-{last}", self.source_label(sheet));
            if !chosen.is_empty() && !chosen.contains(number) {
                self.report.notes.push(format!("{title}: ignored: not chosen with --table"));
                continue;
            }
            let rows =
                block.rows.iter().filter(|row| row.line > block.header.line && !sheet.skipped.contains(row.line));
            let typical = inference::typical_rows(&block.header, rows);
            let columns = Columns::resolve(block.header, &block.rows, &typical, self.kind, self.options)?;
            self.report.tables.push(describe(&title, &columns, self.options));
            movements::check(&columns, &typical, sheet)?;
            self.questions.extend(of_columns(&columns, &typical, self.options, count == 1)?);
            if sections.last().is_none_or(|last: &Section<'_>| last.sheet.name != sheet.name) {
                self.questions.extend(of_titles(&columns, &sheet.titles, &self.options.currency));
            }
            merged::settle(&columns, &mut block.rows, sheet)?;
            isolate_new_assemblies(&columns, &mut block.rows, sheet.settings);
            extend_bold_numbers(&columns, &mut block.rows);
            columns.join_designators(&mut block.rows);
            ids::align(&columns, &mut block.rows);
            ids::separate(&columns, &mut block.rows, sheet.settings)?;
            spellings::unify_assemblies(&columns, &mut block.rows, sheet.settings, &mut block.remarks)?;
            sections.push(Section { sheet, columns, rows: block.rows, report: self.report.tables.len() - 1 });
            remarks.push(block.remarks);
        }
        if sections.is_empty() && count > 0 {
            return Err(Question::new(format!("has {count} tables, and --table chooses none of them")));
        }
        let are_chosen = !chosen.is_empty() || self.options.reading.has_several_sheets();
        let lists = interpret(&sections, &mut remarks, self.options, are_chosen, &mut self.questions);
        for (section, remarks) in sections.iter().zip(remarks) {
            self.report.tables[section.report].remarks.extend(remarks.finish());
        }
        let is_empty = lists.as_ref().is_ok_and(|lists| lists.iter().all(|list| list.facts.is_empty()));
        if count > 0 && self.questions.is_empty() && is_empty {
            if sections.iter().any(|section| !section.rows.is_empty()) {
                return Err(Question::new("has no parts, because all its rows are ignored".to_owned()));
            }
            self.note("has no parts below its header");
        }
        lists
    }
}

/// Returns a table's report, with the assumptions that concern all its rows.
fn describe(title: &str, columns: &Columns, options: &Options) -> TableReport {
    let kind = match columns.kind {
        Kind::Bill => "bill of materials",
        Kind::Stock => "stock list",
        Kind::Supplier => "supplier list",
        Kind::Item => "item list",
    };
    let program = columns.header.program.map(|program| format!(" from {}", program.name)).unwrap_or_default();
    let counts_designators = columns.has(Field::Designators) && !columns.has(Field::Quantity);
    let of_prices = format!("prices are in {} (see --currency)", options.currency);
    let assumptions = [
        (columns.has_any(&[Field::Price, Field::LineTotal]), of_prices.as_str()),
        (counts_designators, "each quantity is the number of designators"),
        (columns.has(Field::Level), nesting::basis(&options.reading)),
        (columns.has(Field::LeadTime), "lead times are in working days; weeks and months follow the plant's calendar"),
        (columns.header.has_inferred_name, "no heading names the parts, so the only column of distinct text does"),
        (columns.has_local_settings, "planning parameters that differ between locations are ignored"),
        (
            columns.kind == Kind::Bill && columns.has(Field::ValidFrom),
            "each bill of materials starts on the latest start date of its lines, unless you specify --from",
        ),
    ];
    let remarks = assumptions
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, text)| text.to_owned())
        .chain(limited_effects(columns))
        .collect();
    TableReport { title: format!("{title}: {kind}{program}"), columns: columns.report(), remarks }
}

/// Returns remarks on the columns that are read, but whose values the ledger does not store.
fn limited_effects(columns: &Columns) -> impl Iterator<Item = String> {
    use Field::*;
    let is_priced = columns.has_any(&[Price, LineTotal]);
    let effects: [(&str, &[(Field, bool)]); 3] = [
        (
            "only used to select rows",
            &[(ValidTo, true), (ValidFrom, columns.kind != Kind::Bill), (Structure, true), (AlternateFor, true)],
        ),
        (
            "only used to tell parts apart",
            &[
                (Variant, true),
                (Maker, true),
                (MakerNumber, columns.has(Number)),
                (SupplierNumber, !columns.has(Supplier)),
            ],
        ),
        (
            "without effect in this table",
            &[
                (
                    LineTotal,
                    columns.kind == Kind::Stock
                        && !columns.has(Price)
                        && !columns.is_chosen(LineTotal)
                        && !columns.has_stock_values(),
                ),
                (Discount, !columns.has(Price)),
                (PricePer, !is_priced),
                (Currency, !is_priced),
                (LeadUnit, !columns.has(LeadTime)),
                (Preferred, !columns.has(Supplier)),
            ],
        ),
    ];
    let remarks = effects.map(|(effect, fields)| {
        let affected = fields.iter().filter(|it| it.1).flat_map(|it| columns.columns(it.0));
        let names = report::list(affected.map(|column| format!("{:?}", columns.header.name(column))));
        (!names.is_empty()).then(|| format!("{effect}: {names}"))
    });
    remarks.into_iter().flatten()
}

/// Reads the rows of a file's tables into one list of each kind.
fn interpret(
    sections: &[Section<'_>],
    remarks: &mut [LineRemarks],
    options: &Options,
    are_chosen: bool,
    questions: &mut Vec<Question>,
) -> Result<Vec<List>, Question> {
    let readers: Vec<Reader<'_>> =
        sections.iter().map(|it| Reader::new(&it.columns, it.sheet, &it.rows, &options.currency)).collect();
    let titles = titles(sections.iter().flat_map(|section| &section.rows));
    let mut entries: Vec<Vec<Entry<'_>>> = Vec::new();
    for (index, (section, reader)) in sections.iter().zip(&readers).enumerate() {
        let mut problems = Vec::new();
        let (mut table, mut totals) = rows::read(reader, &section.rows, &mut remarks[index], &mut problems)?;
        // No total can agree while rows are unread, so the next pass checks them.
        totals.retain(|_| problems.is_empty());
        questions.extend(row_questions(&problems, &section.sheet.scope));
        bills::arrange(reader, &mut table, index, &mut remarks[index])?;
        let of_structure = bold::nest(reader, &section.rows, &mut table, index, &titles);
        bills::divide_totals(reader, &mut table)?;
        nesting::settle(reader, &mut table, options.product.as_deref())?;
        // The totals depend on the structure, so a later pass checks them.
        if of_structure.is_empty() {
            questions
                .extend(PartsTable { reader, rows: &section.rows, entries: &table, totals: &totals }.differences());
        }
        questions.extend(of_structure);
        questions.extend(portions::split(reader, &mut table, &mut remarks[index]));
        entries.push(table);
    }
    let tables: Vec<_> = readers.iter().zip(sections).map(|(reader, it)| (reader, it.rows.as_slice())).collect();
    let subassemblies = Subassemblies::find(&tables, &mut entries, remarks, questions);
    let mut members = Vec::new();
    for (table, (section, entries)) in sections.iter().zip(&mut entries).enumerate() {
        // The index of each entry's member.
        let mut indexes: Vec<Option<usize>> = Vec::with_capacity(entries.len());
        for Entry { row, fact, group, quantity, batch, parent, .. } in entries {
            let (sheet, columns, group, quantity) = (section.sheet, &section.columns, *group, *quantity);
            let parent = parent.and_then(|parent| indexes[parent]);
            indexes.push(fact.is_some().then_some(members.len()));
            members.extend(fact.as_mut().map(|fact| Member {
                table,
                sheet,
                columns,
                row,
                fact,
                group,
                quantity,
                batch: batch.as_ref().map(|(size, unit)| (*size, unit.as_str())),
                parent,
            }));
        }
    }
    spellings::unify_parts(&mut members, remarks)?;
    duplicates::resolve(&mut members, remarks, options.reading.similar_rows, are_chosen)?;
    separate_lots(&mut members);
    let mut subassemblies = subassemblies.extract(&mut entries);

    let mut lists: Vec<List> = Vec::new();
    let scope = match sections {
        [first, others @ ..] if others.iter().all(|it| it.sheet.scope == first.sheet.scope) => {
            first.sheet.scope.clone()
        }
        _ => "SHEET:".to_owned(),
    };
    for kind in sections.iter().map(|section| section.columns.kind).collect::<BTreeSet<Kind>>() {
        let (mut bills, mut facts) = (Bills::default(), Vec::new());
        for (index, entries) in
            entries.iter_mut().enumerate().filter(|(index, _)| sections[*index].columns.kind == kind)
        {
            if kind == Kind::Bill {
                bills.append(&mut subassemblies);
                bills.add(&readers[index], entries, options.product.as_deref(), &mut remarks[index])?;
            }
            facts.extend(entries.drain(..).filter_map(|entry| entry.fact));
        }
        lists.push(List { kind, scope: scope.clone(), bills: bills.finish(options.product.as_deref())?, facts });
    }
    Ok(lists)
}
