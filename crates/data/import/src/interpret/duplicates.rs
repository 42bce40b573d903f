//! Decides whether rows with the same part number or name describe the same part.
//!
//! Rows with the same name that differ in an attribute, such as a size or an order number, are different parts, and
//! the attribute is added to their names. Any other difference that could matter stops the import.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::{LineRemarks, Question, lines};
use crate::interpret::member::Member;
use crate::interpret::{assemblies, mixed_units, naming};
use crate::map::{Columns, Field, Kind, SimilarRows};
use crate::notation::vocabulary::{KIND_HEADINGS, RECORD_KEYS};
use crate::notation::{in_english, words};
use crate::read::table;

/// Selects the columns of a table that are compared.
type Selector = fn(&Columns) -> Vec<usize>;

fn of_fields(columns: &Columns, fields: &[Field]) -> Vec<usize> {
    fields.iter().flat_map(|field| columns.columns(*field)).collect()
}

/// Returns the columns in which a difference makes rows with the same name different parts. The manufacturer and the
/// supplier's number count only in a bill of materials, because stock of one part can come from several sources.
fn attributes(columns: &Columns) -> Vec<usize> {
    let all = [Field::Variant, Field::Footprint, Field::SupplierNumber, Field::Maker];
    of_fields(columns, if columns.kind == Kind::Bill { &all } else { &all[..2] })
}

/// The columns that may make parts with the same name different.
fn besides_name(columns: &Columns) -> Vec<usize> {
    let all = [Field::Description, Field::Device, Field::SupplierNumber, Field::Maker];
    let known = of_fields(columns, if columns.kind == Kind::Supplier { &all[..2] } else { &all });
    [known, unknown(columns)].concat()
}

/// The columns that may make parts with the same number different.
fn besides_number(columns: &Columns) -> Vec<usize> {
    let name = if columns.has_any(&[Field::Name, Field::Value]) { Field::Name } else { Field::Description };
    of_fields(columns, &[name, Field::Value, Field::Footprint, Field::Variant, Field::MakerNumber])
}

fn unknown(columns: &Columns) -> Vec<usize> {
    if columns.kind == Kind::Supplier { Vec::new() } else { columns.unknown.clone() }
}

/// The ids and categories of a stock list, and the categories of parts that have only a size such as `M5`. Rows that
/// differ in them may be different parts with one name.
fn record_keys(columns: &Columns) -> Vec<usize> {
    let unused = columns.ignored.iter().copied().chain(columns.columns(Field::ItemNumber));
    let is_key = |column: &usize| words::mentions(&in_english(&columns.header.name(*column)), &RECORD_KEYS);
    let is_unnamed = !columns.has_any(&[Field::Name, Field::Description, Field::Designators]);
    unused.filter(|it| columns.kind == Kind::Stock && is_key(it) || is_unnamed && is_category(columns, *it)).collect()
}

fn is_category(columns: &Columns, column: usize) -> bool {
    in_english(&columns.header.name(column)).eq_ignore_ascii_case("category")
}

/// The record keys that describe the part. An id may just number the part's record in one location.
fn categories(columns: &Columns) -> Vec<usize> {
    record_keys(columns).into_iter().filter(|column| is_category(columns, *column)).collect()
}

fn stock_categories(columns: &Columns) -> Vec<usize> {
    if columns.kind == Kind::Stock { categories(columns) } else { Vec::new() }
}

impl Member<'_> {
    /// Returns the headings and texts of the selected cells, without empty cells and dates.
    fn cells(&self, select: Selector) -> impl Iterator<Item = (String, &str)> {
        select(self.columns).into_iter().filter_map(|column| {
            let cell = self.row.cell(column);
            let is_footprint = self.columns.column(Field::Footprint) == Some(column);
            let text = if is_footprint { naming::footprint(&cell.text) } else { &cell.text };
            let is_value = !words::is_placeholder(text) && cell.kind != table::Kind::Date;
            is_value.then(|| (self.columns.header.name(column), text))
        })
    }
}

/// Groups the indexes by a key, and returns the groups that have more than one.
fn groups<K: Ord>(indexes: impl IntoIterator<Item = usize>, key: impl Fn(usize) -> Option<K>) -> Vec<Vec<usize>> {
    let mut groups: BTreeMap<K, Vec<usize>> = BTreeMap::new();
    for (key, index) in indexes.into_iter().filter_map(|index| Some((key(index)?, index))) {
        groups.entry(key).or_default().push(index);
    }
    let mut groups: Vec<Vec<usize>> = groups.into_values().filter(|group| group.len() > 1).collect();
    groups.sort_unstable();
    groups
}

fn comparable(text: &str) -> String {
    text.chars().filter(|letter| !letter.is_whitespace()).flat_map(char::to_lowercase).collect()
}

/// Returns whether a name contains a text other than within a word or a number. `M4x10` contains `M4`, but not `1`.
fn contains_whole(name: &str, text: &str) -> bool {
    let is_boundary = |index: usize| {
        let (before, after) = name.split_at(index);
        [char::is_alphabetic, char::is_numeric]
            .iter()
            .all(|class| !(before.ends_with(class) && after.starts_with(class)))
    };
    name.match_indices(text).any(|(start, _)| is_boundary(start) && is_boundary(start + text.len()))
}

struct Resolver<'a, 'r> {
    members: &'r mut [Member<'a>],
    /// The remarks of each table.
    remarks: &'r mut [LineRemarks],
    choice: Option<SimilarRows>,
    /// The question about the first rows that require a choice.
    question: Option<Question>,
    /// The lines of the other rows that require a choice.
    undecided: BTreeSet<usize>,
    /// The lines that are kept apart, unless the user chooses to merge.
    separated: BTreeSet<usize>,
}

/// Renames the parts that must stay separate, and reports the rows that are added up. Unless the user chose the
/// tables, a part in several of them is an error, because they may be variants or list the same parts twice.
pub fn resolve(
    members: &mut [Member<'_>],
    remarks: &mut [LineRemarks],
    choice: Option<SimilarRows>,
    are_tables_chosen: bool,
) -> Result<(), Question> {
    if !are_tables_chosen {
        check_designators(members)?;
    }
    let mut resolver =
        Resolver { members, remarks, choice, question: None, undecided: BTreeSet::new(), separated: BTreeSet::new() };
    if choice == Some(SimilarRows::Merge) {
        resolver.members.iter_mut().for_each(|member| member.fact.attributes.clear());
    } else {
        for same in resolver.same_parts() {
            let headings = resolver.differences(&same, attributes);
            let part = &resolver.members[same[0]].fact.part;
            if !part.number.is_empty() || !part.id.is_empty() {
                continue;
            }
            if headings.iter().all(|heading| resolver.is_omitted_type(&same, heading)) {
                resolver.settle(&same, attributes);
            } else {
                resolver.separate(&same, attributes, &headings);
            }
        }
        for same in resolver.same_parts() {
            resolver.check_identity(&same);
        }
        for same in resolver.same_parts().into_iter().filter(|_| choice == Some(SimilarRows::Separate)) {
            let part = &resolver.members[same[0]].fact.part;
            if part.id.is_empty() && part.number.is_empty() {
                resolver.settle(&same, categories);
            }
        }
        resolver.require_choice()?;
    }
    assemblies::separate(resolver.members, resolver.remarks, choice)?;
    let parts = resolver.same_parts();
    mixed_units::settle(resolver.members, &parts, resolver.remarks)?;
    for same in resolver.same_parts() {
        for added in resolver.added(&same) {
            resolver.report(&added, are_tables_chosen)?;
        }
    }
    resolver.report_spellings();
    Ok(())
}

/// Fails if two tables share most of their designators, as the lists of one board for two suppliers do.
fn check_designators(members: &[Member<'_>]) -> Result<(), Question> {
    let mut seen = BTreeSet::new();
    for table in members.chunk_by(|one, next| one.table == next.table) {
        let listed = table
            .iter()
            .map(|it| (it.group, it.columns.text(it.row, Field::Designators)))
            .filter(|it| !it.1.is_empty());
        if listed.clone().filter(|it| seen.contains(it)).count() * 2 > table.len() {
            let Member { sheet, table, .. } = table[0];
            return Err(Question::new(format!("table {} repeats the designators of an earlier table", table + 1))
                .answer(sheet.table_option("all"), "if the product has both boards")
                .answer(sheet.table_option("1"), "if they list one board; or choose another table"));
        }
        seen.extend(listed);
    }
    Ok(())
}

impl Resolver<'_, '_> {
    fn same_parts(&self) -> Vec<Vec<usize>> {
        groups(0..self.members.len(), |index| Some(self.members[index].key()))
    }

    /// Returns the sets of rows whose quantities are added up.
    fn added(&self, same: &[usize]) -> Vec<Vec<usize>> {
        groups(same.iter().copied(), |index| self.members[index].group)
    }

    /// Returns whether a cell only names the CAD file of the row's assembly. Such a cell shows where the part is used,
    /// not which part it is. Returns false for a part with a default name such as `Body001`: that name is unique only
    /// within one CAD file, so the file helps to identify the part.
    fn is_assembly_file(&self, member: &Member<'_>, text: &str) -> bool {
        member.parent.is_some_and(|parent| {
            naming::cad_file(text).is_some()
                && self.members[parent].row.cells.iter().any(|cell| cell.text == text)
                && !naming::is_default(&member.fact.part.name)
        })
    }

    /// Returns the headings of the selected columns in which the rows differ. A size that only some rows have is a
    /// difference, but any other empty cell is just missing information.
    fn differences(&self, same: &[usize], select: Selector) -> BTreeSet<String> {
        let mut values: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for member in same.iter().map(|index| &self.members[*index]) {
            for (heading, text) in member.cells(select).filter(|(_, text)| !self.is_assembly_file(member, text)) {
                values.entry(heading).or_default().insert(comparable(text));
            }
            let is_blank = |column: &usize| member.row.cell(*column).is_blank() && member.fact.part.number.is_empty();
            for column in member.columns.columns(Field::Variant).filter(is_blank) {
                values.entry(member.columns.header.name(column)).or_default().insert(String::new());
            }
        }
        values.into_iter().filter(|(_, values)| values.len() > 1).map(|(heading, _)| heading).collect()
    }

    /// Returns whether a column such as `Type` has one value in these rows, which some of them omit.
    fn is_omitted_type(&self, same: &[usize], heading: &str) -> bool {
        let cells = same.iter().flat_map(|index| self.members[*index].cells(attributes));
        let types: BTreeSet<String> = cells.filter(|it| it.0 == heading).map(|it| comparable(it.1)).collect();
        types.len() == 1 && words::mentions(&in_english(heading), &KIND_HEADINGS)
    }

    /// Adds the cells under these headings to the names of the parts.
    fn separate(&mut self, same: &[usize], select: Selector, headings: &BTreeSet<String>) {
        if headings.is_empty() {
            return;
        }
        // Rows that differ only in case or spacing get the same name.
        let mut spellings: BTreeMap<Vec<String>, String> = BTreeMap::new();
        // Links and paths make poor names, so use them only if nothing else tells the rows apart.
        let [short, full] = [false, true].map(|with_links| {
            let is_used =
                |(heading, text): &(String, &str)| headings.contains(heading) && (with_links || !text.contains("://"));
            let addition = |index: &usize| {
                let texts = self.members[*index].cells(select).filter(is_used).map(|it| it.1);
                let shortened = texts.map(|text| naming::cad_file(text).filter(|_| !with_links).unwrap_or(text));
                shortened.collect::<Vec<_>>().join(" ")
            };
            same.iter().map(addition).collect::<Vec<String>>()
        });
        let distinct = |additions: &[String]| additions.iter().map(|it| comparable(it)).collect::<BTreeSet<_>>().len();
        for (index, addition) in same.iter().zip(if distinct(&short) == distinct(&full) { short } else { full }) {
            let member = &mut self.members[*index];
            let cells = member.cells(select).filter(|it| headings.contains(&it.0)).map(|it| comparable(it.1));
            let addition = spellings.entry(cells.collect()).or_insert(addition);
            let remark = format!("kept apart from other rows of {:?} by {}", member.key().1, quoted(headings));
            self.remarks[member.table].add(member.row.line, remark);
            self.separated.insert(member.row.line);
            let name = format!(" {} ", member.fact.part.name);
            let texts = member.cells(select).filter(|it| headings.contains(&it.0)).map(|it| format!(" {} ", it.1));
            let repeated = texts.filter(|text| name.contains(text));
            let suffix = repeated.fold(format!(" {addition} "), |rest, text| rest.replacen(&text, " ", 1));
            let part = &mut member.fact.part;
            if part.number.is_empty() {
                part.name = format!("{} {addition}", part.name).trim_end().to_owned();
                continue;
            }
            part.number = format!("{} {addition}", part.number).trim_end().to_owned();
            if !contains_whole(&part.name, addition) {
                part.name.push_str(suffix.trim_end());
            }
        }
    }

    /// Fails if any rows require a choice. The question names all lines that the choice affects.
    fn require_choice(&mut self) -> Result<(), Question> {
        let Some(mut question) = self.question.take() else { return Ok(()) };
        let [undecided, separated] = [&self.undecided, &self.separated].map(|it| Vec::from_iter(it.iter().copied()));
        if !undecided.is_empty() {
            question.text += &format!(". The answer also applies to {}", lines(&undecided));
        }
        if !separated.is_empty() {
            question.text += &format!(
                ". Merging also joins the parts in {}, which differ in an attribute such as the size",
                lines(&separated)
            );
        }
        Err(question)
    }

    fn check_identity(&mut self, same: &[usize]) {
        let part = &self.members[same[0]].fact.part;
        if !part.id.is_empty() {
            return;
        }
        let [of_part, of_sum]: [Selector; 2] = if part.number.is_empty() {
            [besides_name, record_keys]
        } else {
            [besides_number, |it| [unknown(it), stock_categories(it)].concat()]
        };
        let is_open = self.choice.is_none() && !self.differences(same, of_part).is_empty();
        self.settle(same, of_part);
        if is_open {
            return;
        }
        let rest = groups(same.iter().copied(), |index| Some((self.members[index].key(), self.members[index].group?)));
        rest.iter().for_each(|added| self.settle(added, of_sum));
    }

    /// Separates rows that differ in the selected columns, if the user chose `--similar-rows separate`. Without a
    /// choice, such a difference is a question.
    fn settle(&mut self, same: &[usize], select: Selector) {
        let headings = self.differences(same, select);

        let Some(heading) = headings.first().filter(|_| self.choice.is_none()) else {
            return self.separate(same, select, &headings);
        };
        if self.question.is_some() {
            return self.undecided.extend(same.iter().map(|index| self.members[*index].row.line));
        }
        let members = || same.iter().map(|index| &self.members[*index]);
        let mut values = members().filter_map(|it| Some((it, it.cells(select).find(|cell| cell.0 == *heading)?.1)));
        let Some((first, one)) = values.next() else { return };
        let blank = members().find(|it| it.cells(select).all(|cell| cell.0 != *heading)).unwrap_or(first);
        let (second, other) = values.find(|(_, text)| comparable(text) != comparable(one)).unwrap_or((blank, ""));
        let reason = format!("has {other:?} under {heading:?} here but {one:?} in line {}", first.row.line);
        let mut question = Question::of_part(second.row.line, &second.key().1, reason)
            .answer("--similar-rows separate", "if such rows are different parts; --ignore-columns must name any unread column that varies within a part")
            .answer("--similar-rows merge", "to add them up");
        let Columns { header, unknown, kind, .. } = first.columns;
        for column in unknown.iter().filter(|column| headings.contains(&header.name(**column))) {
            let fields = [Field::Number, Field::ParentName, Field::Location, Field::Lot];
            for field in fields.into_iter().filter(|it| it.applies_to(*kind) && !first.columns.has(*it)) {
                let option = header.assign_option(field, *column);
                let shared = self.still_similar(first.table, field, *column);
                let mut condition = format!("if it holds each part's {}", field.name());
                if !shared.is_empty() {
                    condition +=
                        &format!("; also specify --similar-rows, because {} share values but differ", lines(&shared));
                }
                question = question.answer(&option, condition).or_assuming([option]);
            }
        }
        let named = [first.row.line, second.row.line];
        self.undecided.extend(members().map(|it| it.row.line).filter(|line| !named.contains(line)));
        self.question = Some(question);
    }

    /// Returns the lines that would still require a choice if a column of a table were assigned to `field`.
    fn still_similar(&self, table: usize, field: Field, column: usize) -> Vec<usize> {
        let key = |index: usize| {
            let member = &self.members[index];
            let text = &member.row.cell(column).text;
            let is_number = field == Field::Number && !text.is_empty();
            (member.table == table).then(|| (text, (!is_number).then(|| member.key())))
        };
        let selectors: [Selector; 2] = [besides_number, unknown];
        let mut similar = groups(0..self.members.len(), key);
        similar.retain(|same| selectors.iter().any(|select| !self.differences(same, *select).is_empty()));
        // Rows with only a name must agree even if they are not added up.
        similar.extend(self.same_parts().into_iter().filter(|same| {
            let first = &self.members[same[0]];
            let assigned = first.columns.header.name(column);
            field != Field::Number
                && first.fact.part.number.is_empty()
                && self.differences(same, besides_name).iter().any(|heading| *heading != assigned)
        }));
        let mut lines: Vec<usize> = similar.iter().flatten().map(|index| self.members[*index].row.line).collect();
        lines.sort_unstable();
        lines.dedup();
        lines
    }

    /// Reports the parts that stay separate although they differ only in case or spacing, like `10m` and `10M`.
    fn report_spellings(&mut self) {
        let key = |index: usize| self.members[index].key();
        for alike in
            groups(0..self.members.len(), |index| Some(key(index)).map(|(kind, text)| (kind, comparable(&text))))
        {
            let first = key(alike[0]).1;
            for member in alike.iter().map(|index| &self.members[*index]).filter(|member| member.key().1 != first) {
                self.remarks[member.table].add(member.row.line, format!("spelled differently from {first:?}"));
            }
        }
    }

    fn report(&mut self, added: &[usize], are_tables_chosen: bool) -> Result<(), Question> {
        let members = || added.iter().map(|index| &self.members[*index]);
        let first = &self.members[added[0]];
        let elsewhere = members().find(|member| member.table != first.table);
        if let Some(other) = elsewhere.filter(|_| !are_tables_chosen) {
            let [all, one] = ["all".to_owned(), (first.table + 1).to_string()].map(|it| first.sheet.table_option(&it));
            let reason = format!(
                "is also in another table ({}): specify {all} to add up the tables, or choose among them, as in {one}",
                lines(&[first.row.line])
            );
            return Err(Question::of_part(other.row.line, &other.key().1, reason).assuming(all));
        }
        let selectors: [Selector; 4] = [attributes, besides_name, besides_number, |it| it.remarks.clone()];
        let headings: BTreeSet<String> =
            selectors.into_iter().flat_map(|select| self.differences(added, select)).collect();
        let place = if elsewhere.is_some() { " with rows of another table" } else { "" };
        let although = if headings.is_empty() {
            String::new()
        } else {
            format!(", although they differ in {}", quoted(&headings))
        };
        let remark = format!("added up{place} as {:?}{although}", first.key().1);
        members().for_each(|member| self.remarks[member.table].add(member.row.line, remark.clone()));
        Ok(())
    }
}

fn quoted(headings: &BTreeSet<String>) -> String {
    headings.iter().map(|heading| format!("{heading:?}")).collect::<Vec<_>>().join(", ")
}
