//! Finds the header of a table, and assigns its columns to fields.

use crate::base::{Question, listed};
use crate::map::books::headings::{ACCOUNT_FIELDS, AMOUNT_FIELDS, Field, JOURNAL, Layout};
use crate::map::books::inference::{PartialJournal, are_sides};
use crate::map::composed::is_composed;
use crate::map::evidence::{Values, amount, is_number};
use crate::map::header;
use crate::notation::vocabulary::{BOOKS, KIND_HEADINGS, SIDE_HEADINGS, text};
use crate::notation::{currencies, in_english, looks_like_date, plain, translations};
use crate::read::{Cell, Row, Table};

/// The number of rows at the top of a table in which the header is searched for.
pub const HEADER_ROWS_MAX: usize = 50;
/// A row with this many known headings is a header, even if a date and a number follow them.
const HEADINGS_MIN: usize = 3;
/// The length of an ISO 4217 currency code.
const CURRENCY_CODE_LEN: usize = 3;

/// The fields of a file whose `Debit` and `Credit` hold accounts.
const BARE_MOVEMENT: &[Field] = &[Field::Date, Field::Debit, Field::Credit, Field::Amount];

/// The headings that the user assigned to fields, normalized. An empty heading excludes the field.
pub type Mapping = Vec<(Field, String)>;

/// The meaning of a table's columns.
#[derive(Debug)]
pub struct Columns {
    /// The index of the header among the table's rows.
    pub header: usize,
    /// The fields and their columns.
    pub fields: Vec<(Field, usize)>,
    /// The fields that only their values identify.
    pub inferred: Vec<(Field, usize)>,
}

impl Columns {
    pub fn new(header: usize, fields: Vec<(Field, usize)>) -> Self {
        Self { header, fields, inferred: Vec::new() }
    }

    /// Uses the row with the most recognized headings as the header.
    pub fn find(table: &Table, layout: &Layout, mapping: &Mapping, ignored: &[String]) -> Result<Self, Question> {
        let rows = table.rows.iter().take(HEADER_ROWS_MAX).enumerate().rev();
        let candidates = rows.map(|(header, row)| Self::new(header, assign(row, layout, mapping, ignored)));
        // Every row has the columns that are assigned by position.
        let rank = |it: &Self| {
            let row = &table.rows[it.header];
            if has_positions(mapping) {
                (may_be_header(row), it.fields.len(), 0)
            } else {
                let neighbours = [it.header.wrapping_sub(1), it.header + 1].map(|index| table.rows.get(index));
                let is_among_entries = is_entry(row) && neighbours.into_iter().flatten().any(is_entry);
                (it.fields.len() >= HEADINGS_MIN || !is_among_entries, it.fields.len(), row.cells.len())
            }
        };
        let mut best = candidates.max_by_key(rank).ok_or(Question::new("is empty"))?;
        let header = &table.rows[best.header];
        let headings = || listed(header.cells.iter().map(|cell| format!("{:?}", cell.text)), ", ");
        let has_heading = |wanted: &String| {
            header::position(wanted).is_some() || header.cells.iter().any(|cell| normalized(&cell.text) == *wanted)
        };
        let is_missing = |it: &&(Field, String)| !best.has(it.0) || it.0 == Field::Status && !has_heading(&it.1);
        if let Some((_, wanted)) = mapping.iter().filter(|it| !it.1.is_empty()).find(is_missing) {
            let option = layout.columns_option;
            return Err(Question::new(format!("has no column {wanted:?} (from {option}) among {}", headings())));
        }
        // `Amount Currency` can also be the currency of the amount.
        let rows: Vec<&Row> = table.rows.iter().skip(best.header + 1).collect();
        let holds_currencies = |&mut (field, column): &mut (Field, usize)| {
            field == Field::ForeignAmount
                && Values { rows: &rows, column }.most(|cell| currencies::of_label(&cell.text).is_some())
        };
        let labels: Vec<_> = best.fields.extract_if(.., holds_currencies).collect();
        if let [(_, column)] = labels[..]
            && plain(&header.cell(column).text) == "amountcurrency"
            && !best.has(Field::Currency)
            && mapping.iter().all(|it| it.0 != Field::Currency)
        {
            best.fields.push((Field::Currency, column));
        }
        // `Valuta` is a currency in some languages, and a value date in German.
        let is_currency_mapped = mapping.iter().any(|it| it.0 == Field::Currency);
        best.fields.retain(|&(field, column)| {
            field != Field::Currency || is_currency_mapped || !Values { rows: &rows, column }.are_dates()
        });
        best.settle_journal_names(header, &rows, mapping, ignored);
        best.settle_repeated_sides(&rows);
        best.settle_paired_accounts();
        best.settle_datev(header, &rows, mapping, &find_all(header, ignored));
        best.settle_shape(mapping);
        if layout.name == JOURNAL.name && header.line > 0 && may_be_header(header) {
            best.infer(header, &rows, mapping, &find_all(header, ignored));
        }
        best.settle_indented_credits(header, &rows, &find_all(header, ignored));
        best.settle_postings(header, &rows, mapping, &find_all(header, ignored));
        if !layout.shapes.iter().any(|shape| shape.iter().all(|field| best.has(*field))) {
            let fields = listed(layout.fields().map(|it| it.1), ", ");
            let place = match table.separator {
                Some(_) => String::new(),
                None => format!(" in worksheet {:?} ({} selects another)", table.sheet, layout.sheet_option),
            };
            let question = Question::new(format!(
                "has the headings {}{place}, but requires {}. The fields are {fields}",
                headings(),
                layout.requirement
            ));
            return Err(best.with_suggestions(question, table, layout));
        }
        if let Some((_, heading)) = mapping.iter().find(|it| it.0 == Field::Side && !it.1.is_empty() && !best.has(it.0))
        {
            return Err(Question::new(format!(
                "has debit and credit columns, so the side {heading:?} does not apply: also specify \
                 --columns amount=HEADING"
            )));
        }
        let is_repeated = |pair: &&[(Field, usize)]| pair[0].0 == pair[1].0 && !pair[0].0.allows_several();
        if let Some(pair) = best.fields.windows(2).find(is_repeated) {
            let [one, other] = [0, 1].map(|index| &header.cell(pair[index].1).text);
            let headings = if one == other { format!("{one:?}") } else { format!("{one:?} and {other:?}") };
            let name = layout.fields().find(|it| it.0 == pair[0].0).map_or("", |it| it.1);
            let question = Question::new(format!("has several columns named {headings}"));
            return Err(pair.iter().fold(question, |question, (_, column)| {
                question.answer(format!("{} '{name}=#{}'", layout.columns_option, column + 1), "to use this column")
            }));
        }
        Ok(best)
    }

    pub fn has(&self, field: Field) -> bool {
        self.of(field).next().is_some()
    }

    /// Returns the columns of a field.
    pub fn of(&self, field: Field) -> impl Iterator<Item = usize> {
        self.fields.iter().filter(move |(other, _)| *other == field).map(|(_, column)| *column)
    }

    /// Adds the amounts, the date and the account if they are missing, and the values leave no choice.
    fn infer(&mut self, header: &Row, rows: &[&Row], mapping: &Mapping, ignored: &[usize]) {
        let is_mapped = |field| mapping.iter().any(|it| it.0 == field);
        let mapped = self.fields.iter().filter(|it| is_mapped(it.0)).map(|it| it.1);
        let decided: Vec<usize> = mapped.chain(ignored.iter().copied()).collect();
        for step in [&AMOUNT_FIELDS[..], &[Field::Date], &[Field::Account, Field::DebitAccount]] {
            let journal = PartialJournal { header, rows, fields: &self.fields, decided: &decided };
            let has_amounts = AMOUNT_FIELDS.iter().any(|field| self.has(*field));
            let mut inferred = match step[0] {
                _ if step.iter().any(|field| self.has(*field)) => continue,
                Field::Date => Vec::from_iter(journal.date().filter(|_| has_amounts).map(|it| (Field::Date, it))),
                Field::Account => journal.accounts(),
                _ => journal.amounts(),
            };
            inferred.retain(|it| !is_mapped(it.0) && !self.has(it.0));
            self.fields.retain(|old| inferred.iter().all(|it| it.1 != old.1));
            self.fields.extend(&inferred);
            self.inferred.extend(inferred);
        }
        // Sage 50 has no heading for its dates. Other files keep the accounts under which they may have been imported.
        let names = header.cells.iter().position(|cell| plain(&cell.text) == "accountdescription");
        if let Some(names) =
            names.filter(|it| !self.inferred.is_empty() && !decided.contains(it) && !is_mapped(Field::Account))
            && self.of(Field::Account).eq(self.of(Field::Code))
        {
            self.fields.iter_mut().filter(|it| it.0 == Field::Account).for_each(|it| it.1 = names);
        }
    }

    /// Takes the ids from another column that groups the rows, if `journal_id` holds names such as `Sales`, as in Odoo.
    fn settle_journal_names(&mut self, header: &Row, rows: &[&Row], mapping: &Mapping, ignored: &[String]) {
        let Some((_, column)) = self.fields.iter_mut().find(|it| it.0 == Field::Id) else { return };
        let heading = &header.cell(*column).text;
        if plain(heading) == "journalid" && (Values { rows, column: *column }).all(|cell| !cell.has_digit()) {
            let others = assign(header, &JOURNAL, mapping, &[ignored, std::slice::from_ref(heading)].concat());
            let mut ids = others.into_iter().filter(|it| it.0 == Field::Id).map(|it| it.1);
            *column = ids.find(|&column| Values { rows, column }.distinct() < rows.len()).unwrap_or(*column);
        }
    }

    /// Recognizes the layout `Account, Debit, Account, Credit`.
    fn settle_paired_accounts(&mut self) {
        let [debited, credited] = self.of(Field::Account).collect::<Vec<_>>()[..] else { return };
        if self.of(Field::Debit).eq([debited + 1]) && self.of(Field::Credit).eq([credited + 1]) {
            self.assign_sides(debited, credited);
        }
    }

    /// Recognizes the layout `Debit, Credit, Debit ($), Credit ($)`, in which the first pair holds accounts.
    fn settle_repeated_sides(&mut self, rows: &[&Row]) {
        for (side, account) in [(Field::Debit, Field::DebitAccount), (Field::Credit, Field::CreditAccount)] {
            let [names, amounts] = self.of(side).collect::<Vec<_>>()[..] else { continue };
            let holds_amounts = |column| is_possible(side, Values { rows, column });
            if !holds_amounts(names) && holds_amounts(amounts) && !self.has(Field::Account) {
                self.fields.retain(|it| it.0 != side && it.0 != account);
                self.fields.extend([(account, names), (side, amounts)]);
            }
        }
    }

    /// Recognizes the DATEV layout, in which each row moves its `Umsatz` between `Konto` and `Gegenkonto`.
    fn settle_datev(&mut self, header: &Row, rows: &[&Row], mapping: &Mapping, ignored: &[usize]) {
        let Some((account, amount)) = self.of(Field::Account).zip(self.of(Field::Amount)).next() else { return };
        let starts_with = |column: usize, word| plain(&header.cell(column).text).starts_with(word);
        let is_open = mapping.iter().all(|it| !ACCOUNT_FIELDS.contains(&it.0)) && !ignored.contains(&(account + 1));
        let is_datev = amount == 0 && self.of(Field::Side).eq([1]) && starts_with(amount, "umsatz");
        if is_open
            && is_datev
            && starts_with(account + 1, "gegenkonto")
            && !(Values { rows, column: account + 1 }).mirror(account)
        {
            self.assign_sides(account, account + 1);
        }
    }

    fn assign_sides(&mut self, debited: usize, credited: usize) {
        self.fields.retain(|it| it.0 != Field::Account);
        self.fields.extend([(Field::DebitAccount, debited), (Field::CreditAccount, credited)]);
    }

    /// Recognizes the textbook layout, in which each credited account is indented into the next column.
    fn settle_indented_credits(&mut self, header: &Row, rows: &[&Row], ignored: &[usize]) {
        let Some((account, credit)) = self.of(Field::Account).zip(self.of(Field::Credit)).next() else { return };
        let next = account + 1;
        let is_free =
            header.cell(next).is_blank() && !ignored.contains(&next) && self.fields.iter().all(|it| it.1 != next);
        let is_debited = |row: &Row| self.of(Field::Debit).any(|debit| amount(row, debit) != Some(0.0));
        let credits: Vec<&Row> =
            rows.iter().copied().filter(|row| amount(row, credit) != Some(0.0) && !is_debited(row)).collect();
        let values = |column| Values { rows: &credits, column };
        if is_free && values(account).is_empty() && !values(next).is_empty() && values(next).is_complete() {
            self.assign_sides(account, next);
        }
    }

    /// Corrects two readings in which no transaction could balance: an id that differs in every posting, and amounts
    /// that have neither signs nor sides.
    fn settle_postings(&mut self, header: &Row, rows: &[&Row], mapping: &Mapping, ignored: &[usize]) {
        let values = |column| Values { rows, column };
        let is_open = |field| mapping.iter().all(|it| it.0 != field);
        let amounts: Vec<usize> = AMOUNT_FIELDS.iter().flat_map(|field| self.of(*field)).collect();
        let is_posting = |row: &&Row| amounts.iter().filter(|it| amount(row, **it) != Some(0.0)).count() == 1;
        if !self.has(Field::Account) || rows.len() < 2 || !rows.iter().all(is_posting) {
            return;
        }

        let is_unsigned =
            self.of(Field::Amount).any(|it| values(it).all(|cell| is_number(cell) && !cell.text.contains('-')));
        let mut sides = header.filled().filter(|(column, cell)| {
            let is_known =
                KIND_HEADINGS.contains(&plain(&in_english(&cell.text))) || SIDE_HEADINGS.contains(&plain(&cell.text));
            (is_known || is_composed("entry", "side", &cell.text))
                && !ignored.contains(column)
                && are_sides(values(*column))
        });
        if is_unsigned && is_open(Field::Side) && !self.has(Field::Side) {
            self.fields.extend(sides.next().filter(|_| sides.next().is_none()).map(|it| (Field::Side, it.0)));
        }
        let is_id_open = is_open(Field::Id) && (!is_unsigned || self.has(Field::Side));
        self.fields.retain(|it| it.0 != Field::Id || !is_id_open || values(it.1).distinct() < rows.len());
    }

    /// Chooses one set of account and amount columns if the file has several, such as both `Amount` and `Debit` with
    /// `Credit`. The other columns are then reported as ignored.
    fn settle_shape(&mut self, mapping: &Mapping) {
        use Field::{Account, Amount, Credit, CreditAccount, Debit, DebitAccount, Side};
        self.fields.retain(|it| !displaced(mapping).contains(&it.0));
        let has_both_sides = self.has(Debit) && self.has(Credit);
        let is_amount_mapped = self.has(Amount) && mapping.iter().any(|(field, _)| *field == Amount);
        let unused: &[Field] = if self.has(DebitAccount) && self.has(CreditAccount) {
            if has_both_sides && !self.has(Amount) { &[Account, Side] } else { &[Account, Debit, Credit] }
        } else if has_both_sides && self.has(Amount) && !self.has(Account) {
            // In a file with the columns Debit, Credit and Amount, the first two hold accounts.
            self.fields.retain(|(field, _)| ![DebitAccount, CreditAccount].contains(field));
            for (field, _) in self.fields.iter_mut().filter(|(field, _)| [Debit, Credit].contains(field)) {
                *field = if *field == Debit { DebitAccount } else { CreditAccount };
            }
            &[]
        } else if has_both_sides && !is_amount_mapped {
            &[DebitAccount, CreditAccount, Amount, Side]
        } else {
            &[DebitAccount, CreditAccount, Debit, Credit]
        };
        self.fields.retain(|(field, _)| !unused.contains(field));
    }
}

/// Returns the fields whose detected columns conflict with the assigned ones.
pub fn displaced(mapping: &Mapping) -> &'static [Field] {
    const MOVEMENT: &[Field] = &[Field::DebitAccount, Field::CreditAccount];
    let assigns = |fields: &[Field]| mapping.iter().any(|it| fields.contains(&it.0) && !it.1.is_empty());
    if assigns(&[Field::Account, Field::Debit, Field::Credit]) && !assigns(MOVEMENT) { MOVEMENT } else { &[] }
}

/// Normalizes a heading. A number sign counts as "no", so that `Account #` differs from `Account`. A position stays.
pub fn normalized(heading: &str) -> String {
    if header::position(heading).is_some() { heading.to_owned() } else { plain(&heading.replace('#', "no")) }
}

/// Splits a heading such as `Debit (EUR)` into its name and its currency code.
pub fn split_currency(heading: &str) -> Option<(&str, &str)> {
    let (name, code) = heading.trim_end_matches([')', ']']).rsplit_once([' ', '(', '[', '_'])?;
    let is_code = code.len() == CURRENCY_CODE_LEN && code.bytes().all(|byte| byte.is_ascii_uppercase());
    (is_code && !["NUM", "SYM", "AMT", "VAL", "LCY"].contains(&code)).then_some((name, code))
}

/// Returns the fields that a row has if it is the header. The columns of a field are adjacent in the result.
pub fn assign(row: &Row, layout: &Layout, mapping: &Mapping, ignored: &[String]) -> Vec<(Field, usize)> {
    let ignored = find_all(row, ignored);
    let names: Vec<String> = row.cells.iter().map(|cell| normalized(&cell.text)).collect();
    let without_currency: Vec<Option<String>> =
        row.cells.iter().map(|cell| split_currency(&cell.text).map(|(name, _)| plain(name))).collect();
    let is_called =
        |column: usize, heading: &str| names[column] == heading || header::position(heading) == Some(column);
    let is_mapped =
        |column: usize| ignored.contains(&column) || mapping.iter().any(|(_, heading)| is_called(column, heading));
    let mut fields = Vec::new();
    for (field, name) in layout.fields() {
        let usual = text(&BOOKS[layout.name][name]);
        let mapped: Vec<&str> = mapping.iter().filter(|it| it.0 == field).map(|it| it.1.as_str()).collect();
        // An assigned status adds to the usual ones, because each of them can exclude a row.
        let has_usual = mapped.is_empty() || field == Field::Status && !mapped.contains(&"");
        let is_money = matches!(field, Field::Debit | Field::Credit | Field::Amount | Field::Balance);
        let headings = mapped.iter().copied().chain(usual.split_whitespace().filter(|_| has_usual));
        for (index, heading) in headings.enumerate().filter(|it| !it.1.is_empty()) {
            let is_automatic = index >= mapped.len();
            let is_named = |column: &usize| {
                is_called(*column, heading) || is_money && without_currency[*column].as_deref() == Some(heading)
            };
            let before = fields.len();
            let columns = (0..names.len()).filter(is_named).filter(|column| !(is_automatic && is_mapped(*column)));
            fields.extend(columns.map(|column| (field, column)));
            if fields.len() > before && !field.allows_several() {
                break;
            }
        }
    }
    let is_complete = |shape: &&[Field]| shape.iter().all(|field| fields.iter().any(|it| it.0 == *field));
    if layout.shapes.iter().chain([&BARE_MOVEMENT]).any(is_complete) || !may_be_header(row) {
        return fields;
    }
    let unmapped = || layout.fields().filter(|it| mapping.iter().all(|mapped| mapped.0 != it.0));
    let english: Vec<Vec<String>> =
        row.cells.iter().map(|cell| translations(&cell.text).iter().map(|it| normalized(it)).collect()).collect();
    for (field, name) in unmapped() {
        for heading in text(&BOOKS[layout.name][name]).split_whitespace() {
            let is_free =
                |column: &usize| !is_mapped(*column) && fields.iter().all(|it| it.0 != field && it.1 != *column);
            let columns = (0..names.len()).filter(|column| english[*column].iter().any(|it| it == heading));
            let found: Vec<_> = columns.filter(is_free).map(|column| (field, column)).collect();
            fields.extend(found);
        }
    }
    for (field, name) in unmapped() {
        let is_free = |column: &usize| !is_mapped(*column) && fields.iter().all(|it| it.0 != field && it.1 != *column);
        let columns = (0..names.len()).filter(is_free).filter(|it| is_composed(layout.name, name, &row.cell(*it).text));
        if let [column] = columns.collect::<Vec<_>>()[..] {
            fields.push((field, column));
        }
    }
    fields
}

/// Returns the columns that an option gives by heading or position.
pub fn find_all(row: &Row, wanted: &[String]) -> Vec<usize> {
    wanted.iter().filter_map(|wanted| header::find(&row.texts(), wanted)).collect()
}

/// Returns whether a column's values allow the field that its heading suggests.
pub fn is_possible(field: Field, values: Values<'_>) -> bool {
    match field {
        Field::Date => values.most(Cell::has_digit),
        Field::Amount | Field::Debit | Field::Credit => {
            values.most(|cell| cell.has_digit() && cell.text.matches(char::is_alphabetic).count() <= CURRENCY_CODE_LEN)
                && !values.are_dates()
        }
        _ => {
            values.cells().count() * 4 > values.rows.len() * 3
                && !values.cells().any(|cell| cell.text.parse() == Ok(0.0))
        }
    }
}

pub fn has_positions(mapping: &Mapping) -> bool {
    mapping.iter().any(|(_, heading)| header::position(heading).is_some())
}

fn may_be_header(row: &Row) -> bool {
    row.filled().nth(1).is_some() && !row.cells.iter().any(|cell| is_number(cell) || looks_like_date(&cell.text))
}

fn is_entry(row: &Row) -> bool {
    let is_date = |cell: &Cell| looks_like_date(&cell.text);
    row.cells.iter().any(is_date) && row.cells.iter().any(|cell| is_number(cell) && !is_date(cell))
}

/// Gives a table without a header the headings `#1`, `#2` and so on.
pub fn add_missing_header(table: &mut Table) {
    let width = table.rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
    if width > 1 && !table.rows.iter().take(HEADER_ROWS_MAX).any(may_be_header) {
        let cells = (1..=width).map(|number| Cell::text(&format!("#{number}"))).collect();
        table.rows.insert(0, Row { line: 0, cells, is_hidden: false });
    }
}
