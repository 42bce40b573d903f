//! Accounts for every populated column of a chart of accounts or a journal, and returns the questions that remain.

use std::collections::HashSet;

use counterfoil_client::api::AccountType;

use crate::base::{Question, argument, lines, listed, ranges};
use crate::map::books::columns::find_all;
use crate::map::books::headings::{ACCOUNT_FIELDS, AMOUNT_FIELDS, Field, JOURNAL};
use crate::map::books::inference::are_sides;
use crate::map::books::options::BooksOptions;
use crate::map::books::roles::{entry_rows, status_rows, title_or_total};
use crate::map::books::sheet::{RowRole, Sheet, has_movements, identifier, is_from_hledger};
use crate::map::composed::is_composed;
use crate::map::evidence::{HALF_CENT, Values, amount, whole};
use crate::map::header::{ignore_option, reference};
use crate::map::settings::ReadSettings;
use crate::map::shape::{
    Shape, are_categories, column_question, has_harmless_noun, is_all_zero, is_attribute_heading, is_code_heading,
    is_harmless_heading, is_idle_flag, is_status_heading, or_ignore,
};
use crate::map::titles::Title;
use crate::map::values::{ENTRY_STATUS, SIDE, VOID, date_advice, of_scale, value_option};
use crate::notation::vocabulary::{
    BOOKS, CONTRA_ACCOUNTS, CONVERTED_AMOUNTS, EFFECTIVE_DATES, EXCHANGE_RATES, HARMLESS, HARMLESS_IN_BOOKS,
    HARMLESS_IN_CHARTS, KIND_HEADINGS, LATER_STATUSES, NON_POSTING, OFFERS, POSTING_KINDS, STANDARDS, STATUS_HEADINGS,
    UNPOSTED, entries, folded, groups, set, text,
};
use crate::notation::{currencies, in_english, looks_like_date, mentions, readings, translations, words};
use crate::read::{Cell, Row};

/// Returns the questions about a chart of accounts, whose unread columns may hold codes, types or opening balances.
pub fn of_chart(
    sheet: &Sheet,
    journal: Option<&Sheet>,
    settings: &ReadSettings,
    is_type: impl Fn(&str) -> bool,
) -> Vec<Question> {
    let rows: Vec<&Row> = sheet.rows.iter().collect();
    let mut unlisted = HashSet::new();
    if let Some(journal) = journal {
        unlisted.extend(journal.rows.iter().flat_map(|row| ACCOUNT_FIELDS.map(|it| identifier(journal.cell(row, it)))));
    }
    let used = unlisted.len();
    for cell in rows.iter().flat_map(|row| [Field::Account, Field::Code, Field::Id].map(|it| sheet.cell(row, it))) {
        unlisted.remove(identifier(cell));
    }
    let mut questions = Vec::new();
    for (name, values) in unread(sheet, &rows, settings).filter(|it| !sheet.metadata.contains(&it.1.column)) {
        let assign = |field| sheet.assign_option("--account-columns", field, values.column);
        let ignore = ignore_option(&sheet.header.texts(), values.column);
        let question = column_question(&name, values).at(sheet.path.display());
        let is_unique = values.distinct() == values.cells().count();
        if is_unique && used > 0 && values.cells().filter(|it| unlisted.contains(identifier(it))).count() * 2 >= used {
            let question = question.answer(assign("code"), "if it holds the codes that the journal uses");
            let question = question.answer(assign("name"), "if it holds the accounts' names");
            questions.push(question.answer(ignore, "if it does not"));
        } else if !sheet.columns.has(Field::Type)
            && values.most(|cell| is_type(&cell.text) && SIDE.read(&cell.text, settings).is_none())
        {
            questions
                .push(question.answer(assign("type"), "if it holds account types").answer(ignore, "if it does not"));
        } else if shape_of(&name, values) == Shape::Numbers
            && words(&name).last().is_none_or(|word| word != "id")
            && !(sheet.columns.has(Field::Code) && is_code_heading(&name))
            && !is_harmless_heading(&name, &[&HARMLESS, &HARMLESS_IN_BOOKS, &HARMLESS_IN_CHARTS])
        {
            let question = question.answer(
                ignore,
                "if it holds no opening balances, or the journal has them too; otherwise first add them to the journal",
            );
            let question = question.answer(assign("balance"), "to check the closing balances against it");
            let may_be_code = is_unique && !sheet.columns.has(Field::Code);
            let code = may_be_code.then(|| assign("code"));
            questions.push(code.into_iter().fold(question, |it, code| it.answer(code, "if it holds account codes")));
        }
    }
    questions
}

/// Returns the questions about a journal's columns, its statuses and sides, and its hidden rows.
pub fn of_journal(sheet: &Sheet, options: &BooksOptions) -> Vec<Question> {
    let settings = &options.reading;
    let rows = entry_rows(sheet);
    let is_foreign = |codes: &str| rows.iter().any(|row| sheet.contradicts(row, codes, options));
    let sections = sheet.rows.iter().filter(|row| title_or_total(sheet, row) == Some(RowRole::Title));
    let mut questions = Vec::new();
    for row in sheet.titles.iter().chain(sections) {
        let title = Title::new(row, format!("--skip-rows {}", row.line));
        let of_money = title.check_money(is_foreign);
        questions.extend(of_money.or_else(|| title.check_status().filter(|_| !sheet.columns.has(Field::Status))));
    }
    questions.extend(unread(sheet, &rows, settings).filter_map(|(name, it)| of_column(sheet, &name, it, options)));
    for (field, meanings) in [(Field::Status, &ENTRY_STATUS), (Field::Void, &VOID), (Field::Side, &SIDE)] {
        for column in sheet.columns.of(field) {
            let values = Values { rows: &status_rows(sheet, &rows, column), column };
            let mut unknown = meanings.questions(&sheet.header.cell(column).text, values, settings);
            // The entries can only balance if one of the sides is a credit.
            if let Some(last) = unknown.last_mut().filter(|_| {
                field == Field::Side && values.cells().all(|it| SIDE.read(&it.text, settings) != Some(false))
            }) {
                last.assumption = last.answers.last().map(|answer| answer.option.clone());
            }
            questions.extend(unknown);
        }
    }
    questions.extend(AMOUNT_FIELDS.iter().filter_map(|field| of_scale(sheet.heading(*field), settings)));
    questions.extend(of_total_currencies(sheet, options, is_foreign));
    questions.extend(of_converted_amounts(sheet, options));
    questions.extend(of_other_amounts(sheet, settings));
    questions.extend(of_unconverted_amounts(sheet, &rows));
    questions.extend(of_virtual_postings(sheet));
    questions.extend(of_posting_dates(sheet));
    let concealed = rows.iter().filter(|row| row.is_hidden || row.cells.iter().any(|cell| cell.is_struck));
    let lines = ranges(&concealed.map(|row| row.line).filter(|line| !sheet.kept.contains(*line)).collect::<Vec<_>>());
    let located = questions.into_iter().map(|question| question.at(sheet.path.display()));
    located.chain(keep_or_skip(sheet, &lines, "are hidden or struck out")).collect()
}

/// Asks about each currency that only totals or balances show. Skipping a total discards its amounts, but
/// does not change the currency of the other amounts.
fn of_total_currencies(sheet: &Sheet, options: &BooksOptions, is_foreign: impl Fn(&str) -> bool) -> Vec<Question> {
    let used = options.currency.as_ref().or(options.symbols.last().map(|it| &it.1)).map_or("", String::as_str);
    let mut seen = HashSet::new();
    let mut questions = Vec::new();
    for row in sheet.rows.iter().chain(&sheet.skipped_rows) {
        let is_total = title_or_total(sheet, row) == Some(RowRole::Total);
        let cells = row.cells.iter().filter(|_| is_total).chain([sheet.cell(row, Field::Balance)]);
        for codes in cells.filter_map(|cell| currencies::in_heading(&cell.text)).filter(|it| seen.insert(*it)) {
            let code = codes.split(' ').next().unwrap_or(codes);
            if is_foreign(codes) && options.reading.meaning(code) != Some(used) {
                let text = format!("line {} is in {code}, but the amounts would be posted in {used}", row.line);
                let question = Question::new(text)
                    .answer(format!("--currency {code}"), format!("if the amounts are in {code}"))
                    .answer(value_option(code, used), format!("if they are in {used}"));
                questions.push(question);
            }
        }
    }
    questions
}

/// Returns whether the file or the user has settled that a column of currencies applies to the amounts, or does not.
fn is_conversion_settled(sheet: &Sheet, options: &BooksOptions) -> bool {
    sheet.has_foreign_amounts()
        || options
            .transactions
            .iter()
            .flat_map(|it| &it.columns)
            .any(|it| it.0 == "currency" || it.0 == "foreign-amount")
}

fn is_exchange_rate(heading: &str) -> bool {
    let name: String = words(heading).filter(|word| currencies::of_label(word).is_none()).collect();
    EXCHANGE_RATES.contains(&folded(&name))
}

/// Asks whether a column of currencies applies to amounts under a heading such as `Base amount`, or to amounts that have
/// an exchange rate.
fn of_converted_amounts(sheet: &Sheet, options: &BooksOptions) -> Option<Question> {
    let column = sheet.columns.of(Field::Currency).next().filter(|_| !is_conversion_settled(sheet, options))?;
    let is_rate = |row: &Row, column| amount(row, column).is_none_or(|rate| rate != 0.0 && rate != 1.0);
    let mut rates = sheet.header.filled().filter(|it| is_exchange_rate(&it.1.text));
    let has_rates = rates.any(|(column, _)| sheet.rows.iter().any(|row| is_rate(row, column)));
    let mut headings = AMOUNT_FIELDS.iter().map(|field| sheet.heading(*field)).filter(|it| !it.is_empty());
    let heading = headings.find(|it| {
        (has_rates || mentions(&in_english(it), &CONVERTED_AMOUNTS)) && currencies::in_heading(it).is_none()
    })?;
    let mut cells = sheet.rows.iter().map(|row| row.cell(column)).filter(|cell| !cell.is_blank());
    let other = cells.find(|cell| Some(&cell.text) != options.currency.as_ref())?;
    Some(
        Question::new(format!("{heading:?} may be converted from currencies such as {}", other.text))
            .answer(sheet.assign_option("--columns", "currency", column), "if each amount is in its row's currency")
            .answer("--columns currency=", "if all amounts are in the currency that --currency gives"),
    )
}

/// Asks about the rows whose only amounts are in columns that the user did not choose, such as a second currency's.
fn of_other_amounts(sheet: &Sheet, settings: &ReadSettings) -> Option<Question> {
    let ignored = find_all(&sheet.header, &settings.ignored_columns);
    let is_open = |column: &usize| sheet.other_amounts.contains(column) && !ignored.contains(column);
    let columns: Vec<usize> = sheet.unread_columns().into_iter().filter(is_open).collect();
    let is_dropped = |row: &&Row| {
        title_or_total(sheet, row) != Some(RowRole::Total)
            && !sheet.amounts(row).any(|it| it.1.has_nonzero_digit())
            && columns.iter().any(|column| row.cell(*column).has_nonzero_digit())
    };
    let numbers: Vec<usize> = sheet.rows.iter().filter(is_dropped).map(|row| row.line).collect();
    let names = listed(columns.iter().map(|column| reference(&sheet.header.texts(), *column)), ",");
    let question = Question::new(format!("the only amounts are in columns that are not read ({names})")).answer(
        format!("--ignore-columns {}", argument(&names)),
        "if they do not count, or if you then import those columns with another --label",
    );
    (!numbers.is_empty()).then(|| question.at(lines(&numbers)))
}

/// Asks about the rows that have a foreign amount, but whose own amounts are blank or zero.
fn of_unconverted_amounts(sheet: &Sheet, rows: &[&Row]) -> Option<Question> {
    let is_unconverted = |row: &&&Row| {
        !sheet.amounts(row).any(|it| it.1.has_nonzero_digit())
            && sheet.foreign_amounts(row).any(Cell::has_nonzero_digit)
    };
    let numbers: Vec<usize> = rows.iter().filter(is_unconverted).map(|row| row.line).collect();
    let question = Question::new("the foreign amount is not converted: write its amount in the currency of the books")
        .answer(format!("--skip-rows {}", ranges(&numbers)), "if these rows do not count");
    (!numbers.is_empty()).then(|| question.at(lines(&numbers)))
}

/// Asks about hledger's unbalanced virtual postings, whose accounts are in parentheses.
fn of_virtual_postings(sheet: &Sheet) -> Option<Question> {
    let is_virtual = |name: &str| name.starts_with('(') && name.ends_with(')') && is_from_hledger(sheet);
    let rows = sheet.rows.iter().filter(|row| {
        is_virtual(&sheet.cell(row, Field::Account).text) && sheet.amounts(row).any(|it| it.1.text != "0")
    });
    let numbers: Vec<usize> = rows.map(|row| row.line).collect();
    let question = Question::new("unbalanced virtual postings cannot be imported")
        .answer(format!("--skip-rows {}", ranges(&numbers)), "to leave them out, like hledger print --real");
    (!numbers.is_empty()).then(|| question.at(lines(&numbers)))
}

/// Asks about the hledger postings that have their own date, as `date:2024-02-02` or `[2024-02-02]` in a comment.
fn of_posting_dates(sheet: &Sheet) -> Option<Question> {
    let column = sheet.columns.of(Field::Memo).find(|it| sheet.header.cell(*it).text == "posting-comment")?;
    let is_date = |text: &str| {
        text.starts_with(char::is_numeric) && text.contains(['-', '/', '.']) && !text.contains(char::is_alphabetic)
    };
    let mut numbers = Vec::new();
    for row in sheet.rows.iter().filter(|row| !sheet.kept.contains(row.line)) {
        let comment = &row.cell(column).text;
        let has_date = comment.split([' ', ',']).any(|word| word.starts_with("date:"))
            || comment.split('[').skip(1).filter_map(|rest| rest.split_once(']')).any(|it| is_date(it.0));
        numbers.extend((has_date && !comment.contains(&sheet.cell(row, Field::Date).text)).then_some(row.line));
    }
    let question = Question::new("the posting has its own date. Split its transaction through a clearing account")
        .answer(format!("--keep-rows {}", ranges(&numbers)), "to use the transaction's date");
    (!numbers.is_empty()).then(|| question.at(lines(&numbers)))
}

/// Asks whether some lines count, if there are any.
pub fn keep_or_skip(sheet: &Sheet, lines: &str, reason: &str) -> Option<Question> {
    Some(Question::keep_or_skip("", lines, reason)?.at(sheet.path.display()))
}

/// Returns the headings and values of the columns that are neither read nor ignored by the user.
fn unread<'a>(
    sheet: &Sheet,
    rows: &'a [&'a Row],
    settings: &ReadSettings,
) -> impl Iterator<Item = (String, Values<'a>)> {
    let ignored = find_all(&sheet.header, &settings.ignored_columns);
    let columns =
        sheet.unread_columns().into_iter().filter(move |it| !ignored.contains(it) && !sheet.overridden.contains(it));
    columns.map(move |column| (sheet.header.cell(column).text.clone(), Values { rows, column }))
}

/// Returns whether a column only repeats the amounts, with or without their signs.
fn repeats_amounts(sheet: &Sheet, values: Values<'_>) -> bool {
    let digits = |cell: &Cell| cell.text.replace(|it: char| !it.is_numeric(), "").trim_matches('0').to_owned();
    values.rows.iter().all(|row| {
        let own = digits(row.cell(values.column));
        own.is_empty() || AMOUNT_FIELDS.iter().any(|field| digits(sheet.cell(row, *field)) == own)
    })
}

/// Returns whether each row has the sum of its entry's debits in a column.
fn are_entry_totals(sheet: &Sheet, values: Values<'_>) -> bool {
    let Some((id, debit)) = sheet.columns.of(Field::Id).zip(sheet.columns.of(Field::Debit)).next() else {
        return false;
    };
    values.rows.chunk_by(|one, next| one.cell(id) == next.cell(id)).all(|rows| {
        let sum: Option<f64> = rows.iter().map(|row| amount(row, debit)).sum();
        rows.iter()
            .all(|row| amount(row, values.column).zip(sum).is_some_and(|(total, sum)| (total - sum).abs() < HALF_CENT))
    })
}

/// Returns whether a column repeats the first segment of each account, or has one word per account. That word must vary within
/// a transaction, unlike a status, and be longer than a currency code.
fn describes_accounts(sheet: &Sheet, values: Values<'_>) -> bool {
    let Some(column) = sheet.columns.of(Field::Account).next() else { return false };
    let (accounts, rows) = (Values { column, ..values }, values.rows);
    let is_segment =
        |row: &&Row| row.cell(column).text.split_once(':').is_some_and(|it| it.0 == row.cell(values.column).text);
    rows.iter().all(is_segment)
        || accounts.distinct() * 2 <= rows.len()
            && values.is_complete()
            && accounts.determine(values.column)
            && values.most(|cell| cell.text.len() > "USDT".len())
            && sheet.columns.of(Field::Id).any(|column| !Values { column, ..values }.determine(values.column))
}

/// Returns whether a column has varied references, only in the dated rows above the postings. Some have letters.
fn are_document_numbers(sheet: &Sheet, values: Values<'_>) -> bool {
    let mut rows = values.rows.iter().filter(|row| !row.cell(values.column).is_blank());
    rows.all(|row| sheet.amounts(row).next().is_none() && sheet.cell(row, Field::Account).is_blank())
        && values.distinct() * 2 > values.cells().count()
        && values.cells().any(|cell| cell.text.starts_with(char::is_alphabetic))
}

/// Returns whether each account has its own value in a column.
fn are_account_codes(sheet: &Sheet, values: Values<'_>) -> bool {
    let mut accounts = sheet.columns.of(Field::Account).map(|column| Values { column, ..values });
    accounts.any(|it| it.determine(values.column) && values.determine(it.column))
}

/// Offers the most varied column of labels as the account types, in a chart whose headings are unknown.
pub fn of_possible_types(sheet: &Sheet, settings: &ReadSettings) -> Option<Question> {
    let heading = folded(sheet.heading(Field::Account));
    if sheet.columns.has(Field::Type) || text(&BOOKS["chart"]["name"]).split_whitespace().any(|it| it == heading) {
        return None;
    }
    let rows: Vec<&Row> = sheet.rows.iter().collect();
    let labels =
        unread(sheet, &rows, settings).filter(|(name, it)| shape_of(name, *it) == Shape::Labels && !are_sides(*it));
    let (name, values) = labels.max_by_key(|it| it.1.distinct())?;
    let question = column_question(&name, values).at(sheet.path.display());
    Some(
        question
            .answer(sheet.assign_option("--account-columns", "type", values.column), "if it holds account types")
            .answer(ignore_option(&sheet.header.texts(), values.column), "if it does not"),
    )
}

/// In books, a number of any length can be an amount, unless its heading calls it a reference.
fn shape_of(name: &str, values: Values<'_>) -> Shape {
    match Shape::of(name, values) {
        Shape::Codes | Shape::Labels if values.most(|cell| whole(&cell.text).is_some()) => Shape::Numbers,
        shape => shape,
    }
}

/// Returns whether a heading names a step that follows the posting of an entry, such as its reconciliation.
fn is_later_status(heading: &str) -> bool {
    LATER_STATUSES.contains(&folded(heading))
}

/// Returns whether another column of dates cannot change the day on which an entry counts.
fn is_other_date(sheet: &Sheet, heading: &str, values: Values<'_>) -> bool {
    let is_same_day = |row: &&Row| {
        let days = readings(&sheet.cell(row, Field::Date).text, None);
        readings(&row.cell(values.column).text, None).iter().any(|day| days.contains(day))
    };
    let is_settled = EFFECTIVE_DATES.contains(&folded(sheet.heading(Field::Date)));
    is_settled && is_composed(JOURNAL.name, "date", heading) || values.rows.iter().all(is_same_day)
}

/// Returns whether each row's contra account has a row of its own, whose contra account is this row's account.
fn are_posted_accounts(sheet: &Sheet, values: Values<'_>) -> bool {
    sheet.columns.of(Field::Account).chain(sheet.columns.of(Field::Code)).any(|account| values.mirror(account))
}

/// Returns the option that reads each row as a movement between its account and its contra account.
fn contra_option(sheet: &Sheet, contra: usize) -> Option<String> {
    let headings = sheet.header.texts();
    headings.get(contra).filter(|it| CONTRA_ACCOUNTS.contains(&folded(it)))?;
    let account = sheet.columns.of(Field::Account).next().filter(|_| sheet.columns.has(Field::Amount))?;
    let [account, contra] = [account, contra].map(|column| reference(&headings, column));
    Some(format!("--columns {}", argument(&format!("debit-account={account},credit-account={contra}"))))
}

/// Assigns a chart's first unread column that holds only account types, if no heading names them.
pub fn find_types(sheet: &mut Sheet, options: &BooksOptions, is_type: impl Fn(&str) -> bool) {
    let is_mapped = options.accounts.iter().flat_map(|file| &file.columns).any(|it| it.0 == "type");
    if is_mapped || sheet.columns.has(Field::Type) {
        return;
    }
    let rows: Vec<&Row> = sheet.rows.iter().collect();
    let are_types = |it: &Values<'_>| {
        it.distinct() > 1
            && !sheet.metadata.contains(&it.column)
            && it.all(|cell| cell.text.len() > 1 && is_type(&cell.text))
    };
    let column = unread(sheet, &rows, &options.reading).map(|it| it.1).find(are_types).map(|it| it.column);
    sheet.columns.fields.extend(column.map(|column| (Field::Type, column)));
}

/// Assigns a journal's unread column that gives each account one type, if no heading names the types. Some posting
/// must differ from both its neighbours, or the column may classify whole transactions.
pub fn find_account_types(sheet: &mut Sheet, options: &BooksOptions, type_of: impl Fn(&str) -> Option<AccountType>) {
    let is_mapped = options.transactions.iter().flat_map(|file| &file.columns).any(|it| it.0 == "account-type");
    let is_open = !is_mapped && options.accounts.is_none() && !sheet.columns.has(Field::Type);
    let Some(column) = sheet.columns.of(Field::Account).next().filter(|_| is_open) else { return };
    let mut rows = entry_rows(sheet);
    rows.retain(|row| sheet.amounts(row).next().is_some());
    // Words such as `Bank` and `Stock` are types only under a heading that says so.
    let is_type_name = |word: &str| {
        entries(&BOOKS["types"]).values().any(|it| groups(it).next().is_some_and(|names| set(names).contains(word)))
    };
    let has_every_account = |types: usize| {
        let typed: Vec<&Row> = rows.iter().copied().filter(|row| !row.cell(types).is_blank()).collect();
        Values { rows: &typed, column }.distinct() == Values { rows: &rows, column }.distinct()
    };
    let are_types = |it: &Values<'_>| {
        let types: Option<HashSet<AccountType>> = it.distinct_texts().into_iter().map(&type_of).collect();
        types.is_some_and(|types| types.len() > 1 && types.contains(&AccountType::Asset))
            && has_every_account(it.column)
            && rows.chunk_by(|one, next| one.cell(it.column) == next.cell(it.column)).any(|run| run.len() == 1)
            && it.all(|cell| words(&cell.text).any(|word| is_type_name(&word)))
            && it.distinct_texts().is_disjoint(&Values { column, ..*it }.distinct_texts())
            && Values { column, ..*it }.determine(it.column)
    };
    let types = unread(sheet, &rows, &options.reading).map(|it| it.1).find(are_types).map(|it| it.column);
    sheet.columns.fields.extend(types.map(|column| (Field::Type, column)));
}

/// Returns whether a column's heading or values suggest that some entries do not count.
fn may_exclude_entries(name: &str, shape: Shape, values: Values<'_>) -> bool {
    let heading = &in_english(name);
    let is_kind = translations(name).iter().chain([heading]).any(|it| KIND_HEADINGS.contains(&folded(it)));
    let is_status = mentions(heading, &STATUS_HEADINGS) && shape != Shape::Dates && !is_later_status(heading);
    let is_doubtful = |text: &str| {
        UNPOSTED.contains(&folded(text))
            || NON_POSTING.contains(&folded(text))
            || is_kind && (!mentions(text, &POSTING_KINDS) || mentions(text, &NON_POSTING) || mentions(text, &UNPOSTED))
            || is_status && ENTRY_STATUS.read(text, &ReadSettings::default()) != Some(true)
    };
    let texts = values.distinct_texts();
    let has_parallel_books = texts.len() > 1 && texts.iter().any(|text| STANDARDS.contains(&folded(text)));
    has_parallel_books || shape == Shape::Flags && is_status_heading(heading) || texts.into_iter().any(is_doubtful)
}

/// Returns the field of a column that is headed as subaccounts, and does not just repeat the accounts.
fn subaccount_field(sheet: &Sheet, name: &str, values: Values<'_>) -> Option<&'static str> {
    let (field, _) = entries(&BOOKS["subaccounts"]).iter().find(|it| set(text(it.1)).contains(&folded(name)))?;
    let mut accounts = ACCOUNT_FIELDS.iter().flat_map(|it| sheet.columns.of(*it));
    let is_finer = !values.is_empty() && accounts.any(|column| !values.equal(column));
    (is_finer && !sheet.metadata.contains(&values.column)).then_some(field)
}

fn of_column(sheet: &Sheet, name: &str, values: Values<'_>, options: &BooksOptions) -> Option<Question> {
    let settings = &options.reading;
    let heading = in_english(name);
    if values.is_empty() && looks_like_date(name) && sheet.rows.iter().all(|row| row.cells.len() <= values.column) {
        let question = Question::new(format!("the header contains the date {name:?}: check for a missing line break"));
        return Some(question.answer(ignore_option(&sheet.header.texts(), values.column), "if it belongs to no entry"));
    }
    // A row index also counts titles and totals.
    if name.is_empty()
        && (Values { rows: &Vec::from_iter(&sheet.rows), ..values }).are_row_numbers()
        && values.column == 0
        && values.is_complete()
    {
        return None;
    }
    let subaccount = subaccount_field(sheet, name, values);
    // A note that the postings of an entry repeat counts once.
    let mut entries = values.rows.to_vec();
    entries.dedup_by_key(|row| [sheet.cell(row, Field::Id), sheet.cell(row, Field::Date), row.cell(values.column)]);
    let shape = match shape_of(name, values) {
        Shape::Labels if Shape::of(name, Values { rows: &entries, ..values }) == Shape::Text => Shape::Text,
        shape => shape,
    };
    let has_sides = !sheet.columns.has(Field::Debit) && !sheet.columns.has(Field::Side) && are_sides(values);
    let is_signed = || {
        values.rows.iter().any(|row| {
            let text = &sheet.cell(row, Field::Amount).text;
            text.contains(['-', '−', '(']) || text.to_uppercase().ends_with("CR")
        })
    };
    // Postings without signs cannot balance unless some column gives their sides.
    let may_have_sides = sheet.columns.has(Field::Amount)
        && !sheet.columns.has(Field::Side)
        && !has_movements(sheet)
        && values.distinct() == 2
        && !(0..sheet.header.cells.len()).any(|column| are_sides(Values { column, ..values }));
    let is_foreign = |row: &&Row| {
        sheet.has_no_currency(row, options)
            || currencies::of_label(&row.cell(values.column).text)
                .is_some_and(|codes| sheet.contradicts(row, codes, options))
    };
    let has_currencies = sheet.columns.has(Field::Currency) || is_conversion_settled(sheet, options);
    let is_rate = is_exchange_rate(name) || folded(name).ends_with("rate");
    let may_be_void = |cell: &Cell| VOID.read(&cell.text, settings) != Some(true);
    let offers: &[&str] = match () {
        () if mentions(&heading, &UNPOSTED) && values.cells().any(may_be_void) => &["void"],
        () if mentions(&heading, &UNPOSTED) => return None,
        () if shape == Shape::Flags && mentions(&heading, &NON_POSTING) && values.cells().any(may_be_void) => &["void"],
        () if subaccount.is_some() => subaccount.as_slice(),
        () if has_sides && !is_signed() => &["side"],
        () if may_have_sides && !is_signed() => &["side", "status"],
        () if may_exclude_entries(name, shape, values) => &["status"],
        () if shape == Shape::Currencies && values.rows.iter().any(is_foreign) => &["currency"],
        () if is_harmless_heading(name, &[&HARMLESS, &HARMLESS_IN_BOOKS]) => return None,
        () if sheet.columns.fields.iter().any(|(_, column)| values.equal(*column)) => return None,
        () if is_later_status(name) => return None,
        () if CONTRA_ACCOUNTS.contains(&folded(name)) && are_posted_accounts(sheet, values) => return None,
        () if sheet.metadata.contains(&values.column) => return None,
        () if sheet.description == Some(values.column) && shape == Shape::Labels => return None,
        () => match shape {
            Shape::Inert | Shape::Text | Shape::Codes | Shape::Currencies => return None,
            Shape::Labels if has_harmless_noun(name) || ENTRY_STATUS.accepts_all(values) => return None,
            Shape::Labels if are_categories(name, values) => return None,
            Shape::Labels if describes_accounts(sheet, values) => return None,
            Shape::Labels | Shape::Numbers if is_attribute_heading(name, shape) => return None,
            Shape::Dates if is_other_date(sheet, name, values) => return None,
            Shape::Numbers | Shape::Flags if is_all_zero(name, values) => return None,
            Shape::Flags if is_idle_flag(name, values) => return None,
            Shape::Numbers if is_code_heading(name) && are_account_codes(sheet, values) => return None,
            Shape::Numbers if name.is_empty() && are_document_numbers(sheet, values) => return None,
            Shape::Numbers if is_rate && values.rows.iter().all(|row| amount(row, values.column) == Some(1.0)) => {
                return None;
            }
            Shape::Numbers | Shape::Flags if is_exchange_rate(name) && has_currencies => return None,
            Shape::Numbers if are_entry_totals(sheet, values) => return None,
            Shape::Numbers if !is_rate && repeats_amounts(sheet, values) => return None,
            Shape::Flags if is_from_hledger(sheet) && repeats_amounts(sheet, values) => return None,
            Shape::Numbers => &["id", "balance", "foreign-amount", "account-code"],
            Shape::Dates => &["date"],
            Shape::Flags => &["status", "void"],
            Shape::Labels | Shape::Units | Shape::References => &["status", "currency", "id", "memo", "account-type"],
        },
    };
    let position = reference(&sheet.header.texts(), values.column);
    let mut question = column_question(if name.contains([',', '=']) { name } else { &position }, values);
    let contra = contra_option(sheet, values.column);
    if let Some(option) = &contra {
        let condition =
            "if each row is a whole entry, and a positive amount or a debit mark credits the contra account";
        question = question.answer(option, condition).or_assuming([if is_signed() {
            option.clone()
        } else {
            ignore_option(&sheet.header.texts(), values.column)
        }]);
    }
    let is_open = |offer: &&&str| {
        offers.len() == 1
            || **offer == "status"
            || JOURNAL.fields().any(|it| it.1 == **offer && !sheet.columns.has(it.0))
    };
    for field in offers.iter().filter(is_open) {
        let advice = match *field {
            "status" => ENTRY_STATUS.preview(values, settings),
            "side" => SIDE.preview(values, settings),
            "void" => VOID.preview(values, settings),
            "date" => date_advice(values, settings).to_owned(),
            _ => String::new(),
        };
        let condition = format!("if it holds {}{advice}", text(&OFFERS["books"][*field]));
        question = question.answer(sheet.assign_option("--columns", field, values.column), condition);
    }
    // The later questions depend on the sides, the currencies and the accounts.
    let ignore = ignore_option(&sheet.header.texts(), values.column);
    let first = question.assumption.clone();
    let question = or_ignore(question, ignore);
    Some(match (offers, first) {
        (["side", ..] | ["currency" | "subaccount" | "debit-subaccount" | "credit-subaccount"], Some(option)) => {
            question.assuming(option)
        }
        (_, Some(option)) if contra.is_some() && !is_signed() => question.assuming(option),
        (["void" | "date"], option) => question.or_assuming(option),
        _ => question,
    })
}
