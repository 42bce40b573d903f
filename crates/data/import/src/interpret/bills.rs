//! Groups a table's parts into bills of materials.

use std::collections::btree_map::Entry as Slot;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher, Hash};

use crate::base::{LineRemarks, Question, argument, lines, ranges};
use crate::interpret::cells::Reader;
use crate::interpret::conversion::Rate;
use crate::interpret::lists::{Bill, DEFAULT_PRODUCT, Usage};
use crate::interpret::naming::{self, PartName};
use crate::interpret::rows::Entry;
use crate::interpret::{nesting, tree};
use crate::map::values::MAKES;
use crate::map::{Columns, Field, Kind, PARENTS, value_option};
use crate::notation::vocabulary::KITS;
use crate::notation::{Decimal, canonical, plain, units};
use crate::read::Row;

/// The name in `--value` for the meaning of levels next to an assembly column.
const LEVEL: &str = "(level)";
/// The name in `--value` for the relation between the top-level assemblies and `--product`.
const ASSEMBLIES: &str = "(assemblies)";

pub fn hash(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(value)
}

/// Sets each entry's parent and group. `table` distinguishes the groups of this table from those of other tables.
pub fn arrange(
    reader: &Reader<'_>,
    entries: &mut [Entry<'_>],
    table: usize,
    remarks: &mut LineRemarks,
) -> Result<(), Question> {
    let columns = reader.columns;
    if columns.kind != Kind::Bill {
        for entry in entries {
            let fact = entry.fact.as_ref().filter(|_| columns.kind == Kind::Stock);
            entry.group = fact.map(|it| hash((&it.location, &it.lot, it.expiry, it.is_blocked)));
        }
        return Ok(());
    }
    let parents = tree::parents(columns, &entries.iter().map(|entry| entry.row).collect::<Vec<_>>());
    if columns.has_any(PARENTS) && !names_top_products(reader, entries)? {
        return arrange_by_assembly(reader, entries, &parents.unwrap_or_default(), remarks);
    }
    for (index, parent) in parents?.into_iter().enumerate() {
        let product = assembly_of(columns, entries[index].row);
        let is_enclosing = |row: &Row| assembly_of(columns, row) == product && !is_own_assembly(columns, row);
        let parent = parent.filter(|parent| is_enclosing(entries[*parent].row));
        let is_orphan = parent.is_some_and(|parent| entries[parent].fact.is_none());
        let entry = &mut entries[index];
        if is_orphan && entry.fact.take().is_some() {
            remarks.ignore(entry.row.line, "part of an assembly that is ignored");
        }
        let assembly = (product, parent.map(|parent| (table, parent)));
        (entry.parent, entry.group) = (parent, entry.quantity.map(|_| hash((assembly, entry.optional))));
    }
    Ok(())
}

/// Returns the texts in a row's assembly columns.
fn assembly_of<'a>(columns: &Columns, row: &'a Row) -> Vec<&'a str> {
    PARENTS.iter().map(|field| columns.text(row, *field)).filter(|text| !text.is_empty()).collect()
}

fn is_own_assembly(columns: &Columns, row: &Row) -> bool {
    [Field::Number, Field::Name].iter().any(|field| assembly_of(columns, row).contains(&columns.text(row, *field)))
}

/// Returns whether the assembly column names the top-level product, and the levels give the structure below it. Asks if
/// the rows of one assembly have several levels.
fn names_top_products(reader: &Reader<'_>, entries: &[Entry<'_>]) -> Result<bool, Question> {
    let columns = reader.columns;
    let nested = entries.windows(2).find_map(|pair| {
        let (upper, lower) = (pair[0].row, pair[1].row);
        let assembly = assembly_of(columns, upper);
        let is_shared =
            !assembly.is_empty() && assembly == assembly_of(columns, lower) && !is_own_assembly(columns, upper);
        Some((tree::nesting_field(columns, upper, lower).filter(|_| is_shared)?, lower))
    });
    let Some((field, row)) = nested else { return Ok(false) };
    if reader.sheet.settings.meaning(LEVEL) == Some("nested") {
        return Ok(true);
    }
    Err(columns
        .invalid(row, field, "is below the previous row, but both have the same assembly")
        .answer(value_option(LEVEL, "nested"), "if such a row is a part of the row above it")
        .answer(columns.ignore_option(field), "if each row is directly a part of its assembly"))
}

/// Groups the entries by their assembly column, and ignores repeated rows. A multi-level export lists an assembly's
/// parts again wherever the assembly is used. A repeated row has the same row id as an earlier row or, without row ids,
/// the same assembly and part under a different parent row. Fails if that row has another quantity.
fn arrange_by_assembly(
    reader: &Reader<'_>,
    entries: &mut [Entry<'_>],
    parents: &[Option<usize>],
    remarks: &mut LineRemarks,
) -> Result<(), Question> {
    let columns = reader.columns;
    let (mut row_ids, mut listed) = (BTreeSet::new(), BTreeMap::new());
    let mut differing = Vec::new();
    let batch = |it: &Entry<'_>| {
        let size = it.quantity.filter(|_| nesting::answer(reader, it.row.line) == Some("row"))?;
        Some((size, it.fact.as_ref()?.unit.clone()))
    };
    let batches: Vec<Option<(Decimal, String)>> = entries.iter().map(batch).collect();
    let mut assembly = 0;
    for (index, entry) in entries.iter_mut().enumerate() {
        let own: Vec<&str> = PARENTS.iter().map(|field| columns.text(entry.row, *field)).collect();
        if !columns.continues || own.iter().any(|text| !text.is_empty()) {
            assembly = hash(own);
        }
        let Some(fact) = &entry.fact else { continue };
        let is_repeated = match columns.text(entry.row, Field::RowId) {
            "" => {
                let parent = parents.get(index).copied().flatten();
                let (first, rates) = listed.entry((assembly, fact.part.clone())).or_insert((parent, Vec::new()));
                let batch = parent.and_then(|parent| batches[parent].as_ref()).map(|it| (it.0, it.1.as_str()));
                let rate = Rate::new(entry.quantity.unwrap_or_default(), &fact.unit, batch);
                if *first == parent {
                    rates.push(rate);
                } else if !rates.contains(&rate) {
                    differing.push(entry.row.line);
                }
                *first != parent
            }
            row_id => !row_ids.insert((row_id, fact.part.clone())),
        };
        if is_repeated {
            remarks.ignore(entry.row.line, "repeats a line of an assembly that is used more than once");
        }
        entry.group = entry.quantity.filter(|_| !is_repeated).map(|_| hash((assembly, entry.optional)));
    }
    if differing.is_empty() {
        return Ok(());
    }
    let skip = reader.sheet.option("--skip-rows", &ranges(&differing));
    let question = Question::new("an earlier row gives the same assembly another quantity of this part");
    let question = question
        .answer(skip, "if the earlier quantity is correct for one unit of the assembly")
        .answer(nesting::all_rows_option(), "if each quantity in all files is for the whole row of its assembly");
    Err(question.at(lines(&differing)))
}

pub fn usage(entry: &Entry<'_>) -> Option<Usage> {
    let fact = entry.fact.as_ref().filter(|_| entry.group.is_some())?;
    let (part, unit) = (fact.part.clone(), fact.unit.clone());
    Some(Usage {
        line: fact.line,
        part,
        quantity: entry.quantity?,
        unit,
        optional: entry.optional,
        loss: entry.loss,
        first_day: fact.first_day,
    })
}

fn by_parent<'a>(entries: impl Iterator<Item = &'a Entry<'a>>) -> BTreeMap<Option<usize>, Vec<Usage>> {
    let mut needs: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for entry in entries {
        usage(entry).into_iter().for_each(|usage| needs.entry(entry.parent).or_default().push(usage));
    }
    needs
}

fn includes_assemblies(reader: &Reader<'_>) -> bool {
    reader.sheet.settings.meaning(ASSEMBLIES) == Some("parts")
}

/// The bills of materials of one file.
#[derive(Debug, Default)]
pub struct Bills {
    /// The parts of the product that `--product` names, from all tables.
    top: Vec<Usage>,
    /// The number of products that a part in `top` is for, by its index. The default is one.
    batch_sizes: BTreeMap<usize, Decimal>,
    /// Whether the file has an assembly multiplier column (`Field::Times`), in which case the product may have the
    /// default name.
    has_times: bool,
    /// Whether the product requires one of each assembly that no other assembly uses.
    includes_assemblies: bool,
    bills: Vec<Bill>,
    /// The indexes of the bills whose assemblies are named in a column.
    named: BTreeMap<PartName, usize>,
}

impl Bills {
    pub fn append(&mut self, bills: &mut Vec<Bill>) {
        self.bills.append(bills);
    }

    /// Adds a table's entries, after [`arrange`].
    pub fn add(
        &mut self,
        reader: &Reader<'_>,
        entries: &mut [Entry<'_>],
        product: Option<&str>,
        remarks: &mut LineRemarks,
    ) -> Result<(), Question> {
        let batch = reader.sheet.settings.factor(MAKES).filter(|size| *size != Decimal::ONE);
        let assembly = |entry: &Entry<'_>| (entry.parent, hash(assembly_of(reader.columns, entry.row)));
        if batch.is_some() && entries.windows(2).any(|pair| assembly(&pair[0]) != assembly(&pair[1])) {
            return Err(format!("has several assemblies, so {MAKES} is ambiguous: add a column of batch sizes").into());
        }
        if reader.columns.has_any(PARENTS) {
            self.add_by_assembly(reader, entries, remarks)?;
            self.add_nested(entries, by_parent(entries.iter().filter(|entry| entry.parent.is_some())));
            self.includes_assemblies = includes_assemblies(reader);
            let is_unused = product.is_some_and(|name| self.bills.iter().all(|bill| !bill.product.is_called(name)));
            if is_unused && !self.includes_assemblies && !self.has_times {
                let option = value_option(ASSEMBLIES, "parts");
                let remark =
                    format!("--product has no effect on this table; {option} gives it one of each top-level assembly");
                remarks.add(reader.columns.header.line.max(1), remark);
            }
            return Ok(());
        }
        if reader.columns.has(Field::Output) {
            return self.add_batches(reader, entries);
        }
        if let Some(size) = batch {
            let first = self.top.len();
            self.top.extend(entries.iter().filter_map(usage));
            self.batch_sizes.extend((first..self.top.len()).map(|index| (index, size)));
            return Ok(());
        }
        let mut needs = by_parent(entries.iter());
        // A single top-level part is the product itself, unless the user named another product.
        let mut tops =
            (0..entries.len()).filter(|index| entries[*index].parent.is_none() && entries[*index].fact.is_some());
        if let (Some(root), None) = (tops.next(), tops.next())
            && needs.contains_key(&Some(root))
        {
            let entry = &mut entries[root];
            if product.is_none_or(|product| entry.fact.as_ref().is_some_and(|it| it.part.is_called(product))) {
                needs.remove(&None);
                remarks.add(entry.row.line, "is the product");
            } else if entry.quantity.is_none() {
                self.top.extend(needs.remove(&Some(root)).unwrap_or_default());
                entry.fact = None;
                remarks.add(entry.row.line, "is the product, which gets its name from --product");
            }
        }
        self.add_nested(entries, needs);
        Ok(())
    }

    /// Adds a flat list in which each quantity is for a number of products.
    fn add_batches(&mut self, reader: &Reader<'_>, entries: &[Entry<'_>]) -> Result<(), Question> {
        let columns = reader.columns;
        let is_flat = entries.iter().all(|entry| entry.parent.is_none());
        if !is_flat || !columns.is_chosen(Field::Output) {
            let name = columns.name(Field::Output);
            let mut question = Question::new(format!("has batch sizes in column {name:?} but no assembly column"))
                .answer(columns.ignore_option(Field::Output), "instead of makes=, if the quantities are for one unit");
            for column in columns.columns(Field::Output).filter(|_| is_flat) {
                question =
                    question.answer(columns.header.assign_option(Field::Output, column), "if they are for a batch");
            }
            return Err(question);
        }
        for (entry, usage) in entries.iter().filter_map(|entry| Some((entry, usage(entry)?))) {
            let size = positive(reader, entry.row, Field::Output)?;
            let size = size.ok_or_else(|| no_assembly(columns, entry.row, Field::Output))?;
            self.batch_sizes.insert(self.top.len(), size);
            self.top.push(usage);
        }
        Ok(())
    }

    /// Scales the product's parts to the smallest batch in which all quantities are exact, and returns its size.
    fn scale_to_batch(&mut self) -> Result<Decimal, Question> {
        const BATCH_MAX: u64 = 10_000;
        if self.batch_sizes.is_empty() {
            return Ok(Decimal::ONE);
        }
        for batch in (1..=BATCH_MAX).map(Decimal::whole) {
            let scale = |(index, usage): (usize, &Usage)| {
                let size = self.batch_sizes.get(&index).copied().unwrap_or(Decimal::ONE);
                usage.quantity.times(batch)?.divided_by(size)
            };
            if let Some(quantities) = self.top.iter().enumerate().map(scale).collect::<Option<Vec<_>>>() {
                self.top.iter_mut().zip(quantities).for_each(|(usage, quantity)| usage.quantity = quantity);
                return Ok(batch);
            }
        }
        Err(format!("has batch sizes that give no exact quantities for up to {BATCH_MAX} products: round them").into())
    }

    /// Returns one unit of each assembly that is no component.
    fn unused_assemblies(&self) -> Vec<Usage> {
        let usages = self.top.iter().chain(self.bills.iter().flat_map(|bill| &bill.needs));
        let used: BTreeSet<&String> = usages.flat_map(|it| [&it.part.id, &it.part.number, &it.part.name]).collect();
        let is_unused = |it: &&PartName| {
            [&it.id, &it.number, &it.name]
                .into_iter()
                .find(|text| !text.is_empty())
                .is_some_and(|text| !used.contains(text))
        };
        let assemblies = self.bills.iter().map(|bill| &bill.product).filter(is_unused);
        assemblies.map(|part| Usage { part: part.clone(), quantity: Decimal::ONE, ..Usage::default() }).collect()
    }

    fn add_nested(&mut self, entries: &[Entry<'_>], needs: BTreeMap<Option<usize>, Vec<Usage>>) {
        let batches: BTreeMap<_, _> = entries.iter().filter_map(|it| it.parent.zip(it.batch.as_ref())).collect();
        for (parent, needs) in needs {
            let Some((parent, fact)) = parent.and_then(|parent| Some((parent, entries[parent].fact.as_ref()?))) else {
                self.top.extend(needs);
                continue;
            };
            let output = batches.get(&parent).map_or(Decimal::ONE, |it| it.0);
            self.bills.push(Bill { output, unit: fact.unit.clone(), ..Bill::for_one(fact.part.clone(), needs) });
        }
    }

    /// Groups rows that have an assembly column.
    fn add_by_assembly(
        &mut self,
        reader: &Reader<'_>,
        entries: &[Entry<'_>],
        remarks: &mut LineRemarks,
    ) -> Result<(), Question> {
        let columns = reader.columns;
        let field = PARENTS.iter().copied().find(|field| columns.has(*field)).unwrap_or(Field::ParentName);
        let entries: Vec<&Entry<'_>> = entries
            .iter()
            .filter(|entry| entry.parent.is_none() && (entry.fact.is_some() || columns.continues))
            .collect();
        let parent = |entry: &&Entry<'_>| {
            naming::parent(columns, entry.row).map_err(|(field, reason)| columns.invalid(entry.row, field, reason))
        };
        let products = entries.iter().map(parent).collect::<Result<Vec<_>, _>>()?;
        check_own_assemblies(reader, field, &entries, &products)?;
        let identifiers = products.iter().flatten().flat_map(|it| [it.number.as_str(), it.name.as_str()]);
        let assemblies: BTreeSet<&str> = identifiers.filter(|it| !it.is_empty()).collect();
        // Some files name each assembly only in its first row. In such a file, a second row that names the same
        // assembly would start a second bill of materials for it, which is an error.
        let begins = columns.continues && products.iter().any(Option::is_none);
        let mut times: BTreeMap<&PartName, Decimal> = BTreeMap::new();
        // The batch sizes in the rows of products, by part number and by name.
        let mut outputs: BTreeMap<&str, (Decimal, &Row)> = BTreeMap::new();
        for (entry, _) in entries.iter().zip(&products).filter(|(_, product)| product.is_none() && !begins) {
            if let (Some(fact), Some(output)) = (&entry.fact, positive(reader, entry.row, Field::Output)?) {
                let names = [fact.part.number.as_str(), fact.part.name.as_str()];
                outputs
                    .extend(names.into_iter().filter(|name| !name.is_empty()).map(|name| (name, (output, entry.row))));
            }
        }
        for (entry, product) in entries.iter().zip(&products) {
            let row = entry.row;
            let Some(product) = product else {
                let is_assembly = entry.fact.as_ref().is_some_and(|it| {
                    [&it.part.number, &it.part.name].iter().any(|text| assemblies.contains(text.as_str()))
                });
                match self.bills.last_mut().filter(|_| begins) {
                    Some(bill) => bill.needs.extend(usage(entry)),
                    None if includes_assemblies(reader) => self.top.extend(usage(entry)),
                    None if is_assembly => remarks.add(row.line, "is a product"),
                    None => {
                        let orphans = entries.iter().zip(&products).filter(|(_, product)| product.is_none());
                        let lines: Vec<usize> = orphans.map(|(entry, _)| entry.row.line).collect();
                        let skip = reader.sheet.option("--skip-rows", &ranges(&lines));
                        let condition = "if --product requires these rows, and one of each top-level assembly";
                        let question =
                            no_assembly(columns, row, field).answer(value_option(ASSEMBLIES, "parts"), condition);
                        return Err(question.answer(skip, "if no product requires these rows"));
                    }
                }
                continue;
            };

            if columns.has(Field::Times) {
                let quantity =
                    positive(reader, row, Field::Times)?.ok_or_else(|| no_assembly(columns, row, Field::Times))?;
                match times.insert(product, quantity) {
                    Some(known) if known != quantity => {
                        let reason = format!("differs from an earlier row for {}", product.name);
                        return Err(columns.invalid(row, Field::Times, reason));
                    }
                    Some(_) => {}
                    None => self.top.push(Usage { part: product.clone(), quantity, ..Usage::default() }),
                }
                self.has_times = true;
            }
            let index = match self.named.entry(product.clone()) {
                Slot::Occupied(_) if begins => {
                    let reason = format!("{} has a second bill of materials here: remove one of them", product.name);
                    return Err(columns.invalid(row, field, reason));
                }
                Slot::Occupied(slot) => *slot.get(),
                Slot::Vacant(slot) => {
                    let own =
                        [&product.number, &product.name].into_iter().find_map(|it| outputs.get(it.as_str()).copied());
                    let given = positive(reader, row, Field::Output)?.map(|output| (output, row)).or(own);
                    let given = given.map(|(output, row)| (output, output_unit(reader, row)));
                    let size = reader.sheet.settings.factor(MAKES).unwrap_or(Decimal::ONE);
                    let (output, unit) =
                        given.or_else(|| entry.batch.clone()).unwrap_or_else(|| (size, output_unit(reader, row)));
                    let kit = KITS.contains(&plain(&columns.cell(row, Field::Kit).text));
                    self.bills.push(Bill { product: product.clone(), output, unit, kit, needs: Vec::new() });
                    *slot.insert(self.bills.len() - 1)
                }
            };
            if positive(reader, row, Field::Output)?.is_some_and(|output| output != self.bills[index].output) {
                return Err(columns.invalid(row, Field::Output, "differs from an earlier row of the same assembly"));
            }
            self.bills[index].needs.extend(usage(entry));
        }
        Ok(())
    }

    /// Returns the bills of materials: first the product's, and then the others in file order.
    pub fn finish(mut self, product: Option<&str>) -> Result<Vec<Bill>, Question> {
        self.bills.retain(|bill| !bill.needs.is_empty());
        if self.includes_assemblies {
            let own = self.bills.extract_if(.., |bill| {
                product.is_some_and(|name| bill.product == PartName::of(name)) && bill.output == Decimal::ONE
            });
            self.top.extend(own.flat_map(|bill| bill.needs));
            self.top.extend(self.unused_assemblies());
        }
        if !self.top.is_empty() {
            let name = product.or(self.has_times.then_some(DEFAULT_PRODUCT));
            let unnamed = Question::new("does not name the product that its parts belong to: specify --product");
            let name = name.ok_or(unnamed.assuming(format!("--product {DEFAULT_PRODUCT}")))?;
            let mut usages = self.top.iter().chain(self.bills.iter().flat_map(|bill| &bill.needs));
            if let Some(usage) = usages.find(|usage| usage.part.is_called(name)) {
                let reason = "is also the name of the product, which is a cycle: specify another --product".to_owned();
                return Err(Question::of_part(usage.line, name, reason));
            }
            let output = self.scale_to_batch()?;
            self.bills.insert(0, Bill { output, ..Bill::for_one(PartName::of(name), self.top) });
        }
        Ok(self.bills)
    }
}

/// Fails if some rows name their own part as its assembly.
fn check_own_assemblies(
    reader: &Reader<'_>,
    field: Field,
    entries: &[&Entry<'_>],
    products: &[Option<PartName>],
) -> Result<(), Question> {
    let identifier = |part: PartName| if part.number.is_empty() { part.name } else { part.number };
    let mut lines = Vec::new();
    for (usage, product) in entries.iter().zip(products).filter_map(|it| usage(it.0).zip(it.1.clone())) {
        lines.extend((product.id.is_empty() && identifier(product) == identifier(usage.part)).then_some(usage.line));
    }
    let Some(first) = lines.first() else { return Ok(()) };
    let skip = reader.sheet.option("--skip-rows", &ranges(&lines));
    let reason = format!("makes the part its own assembly, which is a cycle: rename one of them, or specify {skip}");
    Err(Question::new(reason).in_cell(*first, &reader.columns.name(field)).assuming(skip))
}

/// Returns the canonical unit of a row's batch size, from its own column, or else from the size's cell or heading.
fn output_unit(reader: &Reader<'_>, row: &Row) -> String {
    let suffix = reader.columns.text(row, Field::Output).trim_start_matches(|letter: char| !letter.is_alphabetic());
    let written = match reader.columns.text(row, Field::OutputUnit) {
        "" if units::is_known(suffix) => suffix,
        "" => reader.heading(Field::Output).map_or("", |heading| &heading.unit),
        text => reader.sheet.settings.meaning(text).unwrap_or(text),
    };
    canonical(written)
}

fn positive(reader: &Reader<'_>, row: &Row, field: Field) -> Result<Option<Decimal>, Question> {
    let has_unit = field == Field::Output && reader.columns.has_any(PARENTS);
    let unit = if has_unit { output_unit(reader, row) } else { String::new() };
    match reader.number(row, field, &unit) {
        Ok(Some(number)) if number.is_zero() => Err(reader.columns.invalid(row, field, "must be above 0")),
        result => result.map_err(|(field, reason)| reader.columns.invalid(row, field, reason)),
    }
}

fn no_assembly(columns: &Columns, row: &Row, field: Field) -> Question {
    let (heading, ignore) =
        (columns.header.reference(columns.column(field).unwrap_or_default()), columns.ignore_option(field));
    let reason = format!("is empty: specify --fill-down {} to repeat the cell above, or {ignore}", argument(&heading));
    columns.invalid(row, field, reason).assuming(format!("--fill-down {}", argument(&heading))).or_assuming([ignore])
}

/// Derives each quantity per assembly from the quantities in the whole product, if the user assigned those.
pub fn divide_totals(reader: &Reader<'_>, entries: &mut [Entry<'_>]) -> Result<(), Question> {
    if !reader.columns.is_chosen(Field::TotalQuantity) {
        return Ok(());
    }
    if reader.columns.has_any(PARENTS) {
        return Err(Question::new("has an assembly column, so --columns total-quantity does not apply".to_owned()));
    }
    let total = |entry: &Entry<'_>| reader.figure(entry.row, Field::TotalQuantity);
    for index in 0..entries.len() {
        let entry = &entries[index];
        if entry.quantity.is_none() {
            continue;
        }
        let assemblies = entry.parent.and_then(|parent| total(&entries[parent])).unwrap_or(Decimal::ONE);
        let quantity = total(entry).and_then(|total| total.divided_by(assemblies));
        let inexact = || {
            let reason = format!("cannot be divided among {assemblies} assemblies");
            reader.columns.invalid(entry.row, Field::TotalQuantity, reason)
        };
        entries[index].quantity = Some(quantity.ok_or_else(inexact)?);
    }
    Ok(())
}
