//! Converts the notation of general ledger reports and handwritten journals to plain rows.

use std::collections::{BTreeSet, HashMap, HashSet};

use crate::base::{ImportError, Question, lines};
use crate::map::books::headings::{ACCOUNT_FIELDS, AMOUNT_FIELDS, Field};
use crate::map::books::options::BooksOptions;
use crate::map::books::roles::{entry_rows, has_no_amount, title_or_total};
use crate::map::books::sheet::{RowRole, Sheet, has_movements, identifier, is_from_hledger, is_total};
use crate::map::books::{details, partial_dates, swapped_dates};
use crate::map::evidence::is_number;
use crate::map::pairs;
use crate::map::values::{SPELLING, value_option};
use crate::notation::dates::looks_like_date;
use crate::notation::vocabulary::{CREDIT_MARKS, DEBIT_MARKS, Words, folded};
use crate::notation::words::is_placeholder;
use crate::read::{Cell, Row};

/// The texts that R, pandas and databases write for a missing value.
const NULLS: [&str; 3] = ["NA", "NaN", "NULL"];
/// The name in `--value` for the accounts that share a name.
pub const CODES: &str = "(codes)";
/// The name in `--value` for the words that mark an account as debited or credited.
const SIDE_MARKS: &str = "(side-marks)";

pub fn normalize(sheet: &mut Sheet, options: &BooksOptions) -> Result<(), ImportError> {
    if sheet.columns.has(Field::Subaccount)
        && sheet.rows.iter().any(|row| {
            [Field::DebitAccount, Field::CreditAccount, Field::Subaccount]
                .iter()
                .all(|it| !sheet.cell(row, *it).is_blank())
        })
    {
        let reason = "a row has two accounts: assign their subaccounts as debit-subaccount and credit-subaccount";
        return Err(ImportError::in_file(&sheet.path, reason.into()));
    }
    if !has_movements(sheet)
        && [Field::DebitSubaccount, Field::CreditSubaccount].iter().any(|it| sheet.columns.has(*it))
    {
        return Err(ImportError::in_file(
            &sheet.path,
            "a row has one account: assign its subaccount as subaccount".into(),
        ));
    }
    join_subaccounts(sheet, Field::DebitAccount, Field::DebitSubaccount);
    join_subaccounts(sheet, Field::CreditAccount, Field::CreditSubaccount);
    split_amounts(sheet);
    split_sides(sheet)?;
    sheet.sections = sections(sheet);
    clear_nulls(sheet);
    strip_side_marks(sheet, options)?;
    if options.transactions.iter().flat_map(|file| &file.columns).all(|it| it.0 != "memo" || !it.1.is_empty()) {
        attach_explanations(sheet);
    }
    join_subaccounts(sheet, Field::Account, Field::Subaccount);
    unify_spellings(sheet, options)?;
    details::find(sheet, options);
    separate_codes(sheet, options);
    // Both options refer to the dates as the file has them. A replaced date is text, which is never swapped.
    let is_swapped = swapped_dates::is_requested(sheet, &options.reading)?;
    replace_dates(sheet, options);
    if is_swapped {
        swapped_dates::swap(sheet);
    }
    partial_dates::complete(sheet, &options.reading)
}

/// Appends its code to each name that has several, on request.
fn separate_codes(sheet: &mut Sheet, options: &BooksOptions) {
    let columns = sheet.columns.of(Field::Account).zip(sheet.columns.of(Field::Code)).next();
    let Some((name, code)) = columns.filter(|_| options.reading.meaning(CODES) == Some("separate")) else { return };
    let is_coded = |row: &Row| !row.cell(name).is_blank() && !row.cell(code).is_blank();
    let mut codes: HashMap<String, HashSet<String>> = HashMap::new();
    for row in sheet.rows.iter().filter(|row| is_coded(row)) {
        codes.entry(row.cell(name).text.clone()).or_default().insert(identifier(row.cell(code)).to_owned());
    }
    for row in sheet.rows.iter_mut().filter(|row| is_coded(row) && codes[&row.cell(name).text].len() > 1) {
        row.cells[name].text = format!("{} ({})", row.cell(name).text, identifier(row.cell(code)));
    }
}

/// Applies options such as `--value 31-Jun-2025=2025-06-30`.
fn replace_dates(sheet: &mut Sheet, options: &BooksOptions) {
    let Some(column) = sheet.columns.of(Field::Date).next() else { return };
    for row in &mut sheet.rows {
        if let Some(date) = options.reading.meaning(&row.cell(column).text).filter(|it| looks_like_date(it)) {
            row.set(column, Cell::text(date));
        }
    }
}

/// Normalizes an account. If it starts with one of `codes`, which appear without a name, only that code counts.
fn spelling_key(name: &str, codes: &HashSet<String>) -> String {
    match name.split(' ').next().filter(|word| codes.contains(*word)) {
        Some(code) => code.to_owned(),
        None => name.trim_end_matches('.').replace([' ', '\'', '’'], "").to_lowercase(),
    }
}

/// Asks about different spellings of an account, unless a chart or hledger defines the accounts.
fn unify_spellings(sheet: &mut Sheet, options: &BooksOptions) -> Result<(), ImportError> {
    if options.reading.meaning(SPELLING) == Some("separate") || options.accounts.is_some() || is_from_hledger(sheet) {
        return Ok(());
    }
    let columns: Vec<usize> = ACCOUNT_FIELDS.iter().filter_map(|field| sheet.columns.of(*field).next()).collect();
    let cells = sheet.rows.iter().flat_map(|row| columns.iter().map(|column| row.cell(*column)));
    let codes: HashSet<String> = cells.filter(|cell| is_number(cell)).map(|cell| cell.text.clone()).collect();
    let key = |name: &str| spelling_key(name, &codes);
    let mut spellings = HashMap::new();
    let mut pairs = BTreeSet::new();
    for index in 0..sheet.rows.len() {
        if title_or_total(sheet, &sheet.rows[index]).is_some() {
            continue;
        }
        for &column in &columns {
            let Some(cell) = sheet.rows[index].cells.get_mut(column) else { continue };
            if let Some(chosen) = options.reading.meaning(&cell.text).filter(|it| key(it) == key(&cell.text)) {
                chosen.clone_into(&mut cell.text);
            }
            let first = spellings.entry(key(&cell.text)).or_insert_with(|| cell.text.clone());
            pairs.extend((*first != cell.text).then(|| pairs::pair(&cell.text, first)));
        }
    }
    if pairs.is_empty() {
        return Ok(());
    }
    let merge = pairs::option(pairs);
    let question = Question::new("some accounts differ only in their spelling")
        .answer(merge, "if each pair is one account; put the spelling that the ledger has or should get last")
        .answer(value_option(SPELLING, "separate"), "if they are different accounts, or were imported as such");
    Err(ImportError::in_file(&sheet.path, question))
}

/// Gives each side its own amount, if some movements name only their debit account and others only their credit account.
fn split_amounts(sheet: &mut Sheet) {
    let columns =
        [Field::DebitAccount, Field::CreditAccount, Field::Amount].map(|field| sheet.columns.of(field).next());
    let [Some(debited), Some(credited), Some(amount)] = columns else { return };
    let has_only = |row: &Row, own, other| {
        !row.cell(own).is_blank() && row.cell(other).is_blank() && row.cell(amount).has_nonzero_digit()
    };
    let has_postings = |own, other| sheet.rows.iter().any(|row| has_only(row, own, other));
    if sheet.columns.has(Field::Side) || !has_postings(debited, credited) || !has_postings(credited, debited) {
        return;
    }
    let credit = sheet.add_column(sheet.header.cell(amount).clone());
    for row in sheet.rows.iter_mut().filter(|row| !has_only(row, debited, credited)) {
        row.set(credit, row.cell(amount).clone());
        if has_only(row, credited, debited) {
            row.set(amount, Cell::default());
        }
    }
    sheet.columns.fields.retain(|it| it.0 != Field::Amount);
    sheet.columns.fields.extend([(Field::Debit, amount), (Field::Credit, credit)]);
}

/// Converts a journal with an account and an amount for each side into one row per posting.
fn split_sides(sheet: &mut Sheet) -> Result<(), ImportError> {
    let fields = [Field::Date, Field::DebitAccount, Field::CreditAccount, Field::Debit, Field::Credit];
    let columns = fields.map(|field| sheet.columns.of(field).next());
    let [Some(date), Some(debited), Some(credited), Some(debit), Some(credit)] = columns else { return Ok(()) };
    let has_account =
        |row: &Row| [debited, credited].iter().any(|it| !row.cell(*it).is_blank() && !is_total(row.cell(*it)));
    let is_incomplete = |row: &&Row| {
        let has_both = [debited, credited].iter().all(|it| !is_placeholder(&row.cell(*it).text));
        has_both && has_no_amount(row.cell(debit)) != has_no_amount(row.cell(credit))
    };
    let incomplete: Vec<usize> = sheet.rows.iter().filter(is_incomplete).map(|row| row.line).collect();
    if !incomplete.is_empty() {
        let question = Question::new("two accounts have only one amount: add the other").at(lines(&incomplete));
        return Err(ImportError::in_file(&sheet.path, question));
    }
    let dates_start_entries = sheet.rows.iter().any(|row| has_account(row) && row.cell(date).is_blank());
    for row in std::mem::take(&mut sheet.rows) {
        let sides = [(debited, debit, credit), (credited, credit, debit)];
        let sides: Vec<_> =
            sides.into_iter().filter(|it| has_account(&row) && !has_no_amount(row.cell(it.1))).collect();
        for (index, &(account, _, other_amount)) in sides.iter().enumerate() {
            let mut posting = row.clone();
            posting.set(debited, row.cell(account).clone());
            posting.set(other_amount, Cell::default());
            if index > 0 && dates_start_entries {
                posting.set(date, Cell::default());
            }
            sheet.rows.push(posting);
        }
        sheet.rows.extend(sides.is_empty().then_some(row));
    }
    // A row's account is read from the first of these columns.
    for (field, _) in sheet.columns.fields.iter_mut().filter(|it| ACCOUNT_FIELDS.contains(&it.0)) {
        *field = Field::Account;
    }
    sheet.columns.fields.sort_by_key(|it| it.1 == credited);
    Ok(())
}

/// Finds the undated rows around each account of a general ledger: a heading with only a balance, and a total that
/// repeats the heading's name.
fn sections(sheet: &Sheet) -> HashMap<usize, RowRole> {
    let is_zero = |cell: &Cell| has_no_amount(cell) || cell.text.chars().all(|letter| "0.,".contains(letter));
    let mut labels = HashSet::new();
    let mut roles = HashMap::new();
    for row in &sheet.rows {
        if sheet.cell(row, Field::Date).has_digit() || sheet.cell(row, Field::Account).is_blank() {
            continue;
        }
        let texts = || row.filled().map(|(column, cell)| (column, cell.text.to_lowercase()));
        if texts().any(|text| labels.contains(&text)) {
            roles.insert(row.line, RowRole::Total);
        } else if AMOUNT_FIELDS.iter().all(|field| is_zero(sheet.cell(row, *field)))
            && sheet.balance_column.is_some_and(|column| row.cell(column).has_digit())
            && title_or_total(sheet, row).is_none()
        {
            labels.extend(texts().map(|(column, text)| (column, format!("total {text}"))));
            roles.insert(row.line, RowRole::Title);
        }
    }
    roles
}

/// Clears null ids. Null memos and references are part of keys, so they are cleared only if the date of a section's
/// heading shows that the file writes empty cells that way.
fn clear_nulls(sheet: &mut Sheet) {
    let is_null = |cell: &Cell| NULLS.contains(&cell.text.as_str());
    let is_heading = |row: &&Row| sheet.sections.get(&row.line) == Some(&RowRole::Title);
    let has_nulls = sheet.rows.iter().filter(is_heading).any(|row| is_null(sheet.cell(row, Field::Date)));
    for &(field, column) in &sheet.columns.fields {
        let is_text = matches!(field, Field::Memo | Field::Reference | Field::Voucher | Field::Subaccount);
        if field == Field::Id || has_nulls && is_text {
            for row in sheet.rows.iter_mut().filter(|row| is_null(row.cell(column))) {
                row.set(column, Cell::default());
            }
        }
    }
}

/// Moves the explanations below the entries into a new column of descriptions, if the entries have no memos.
fn attach_explanations(sheet: &mut Sheet) {
    let entries = entry_rows(sheet);
    let is_explanation = |pair: &[Row]| {
        let [last, row] = pair else { return false };
        explanation(sheet, row).is_some()
            && row.line == last.line + 1
            && title_or_total(sheet, row) == Some(RowRole::Title)
            && title_or_total(sheet, last).is_none()
    };
    let explained: Vec<usize> =
        sheet.rows.windows(2).enumerate().filter(|it| is_explanation(it.1)).map(|it| it.0).collect();
    let dated = entries.iter().filter(|row| sheet.cell(row, Field::Date).has_digit()).count();
    let has_memos = sheet.columns.of(Field::Memo).any(|column| entries.iter().any(|row| !row.cell(column).is_blank()));
    // Otherwise the texts may be above their entries.
    let is_last_explained = explained.last().map(|it| sheet.rows[*it].line) == entries.last().map(|row| row.line);
    if has_memos || explained.len() * 2 <= dated || !is_last_explained {
        return;
    }
    let column = sheet.add_column(Cell::text("Notes"));
    for index in explained {
        let text = explanation(sheet, &sheet.rows[index + 1]).cloned();
        sheet.rows[index].set(column, text.expect("the row is an explanation"));
    }
    sheet.description = Some(column);
}

/// Returns the text of a row that is no posting.
fn explanation<'a>(sheet: &Sheet, row: &'a Row) -> Option<&'a Cell> {
    let columns = [Field::Memo, Field::Account].into_iter().chain(AMOUNT_FIELDS).flat_map(|it| sheet.columns.of(it));
    columns.map(|column| row.cell(column)).find(|cell| !has_no_amount(cell))
}

/// Removes the marks of the sides in `Cash Dr.` and `To Sales` on request. Without a chart of accounts, asks if most
/// accounts of a side have them, and none of the other side does.
fn strip_side_marks(sheet: &mut Sheet, options: &BooksOptions) -> Result<(), ImportError> {
    let columns = [Field::Account, Field::Debit, Field::Credit].map(|field| sheet.columns.of(field).next());
    let [Some(account), Some(debit), Some(credit)] = columns else { return Ok(()) };
    for (side, other, marks) in [(debit, credit, &DEBIT_MARKS), (credit, debit, &CREDIT_MARKS)] {
        let name = |row: &Row| without_mark(&row.cell(account).text, marks).map(Cell::text);
        let postings = |column| sheet.rows.iter().filter(move |row| row.cell(column).has_nonzero_digit());
        let marked: Vec<&Row> = postings(side).filter(|row| name(row).is_some()).collect();
        let is_usual = marked.len() * 2 > postings(side).count() && postings(other).all(|row| name(row).is_none());
        match options.reading.meaning(SIDE_MARKS) {
            Some("remove") => {
                for row in sheet.rows.iter_mut().filter(|row| row.cell(side).has_nonzero_digit()) {
                    name(row).into_iter().for_each(|cell| row.set(account, cell));
                }
            }
            Some("keep") => {}
            _ if is_usual && options.accounts.is_none() => {
                let question =
                    Question::new(format!("{:?} may include a mark of its side", marked[0].cell(account).text))
                        .answer(value_option(SIDE_MARKS, "remove"), "if words such as Dr and To only mark the sides")
                        .answer(value_option(SIDE_MARKS, "keep"), "if they belong to the names");
                return Err(sheet.invalid(marked[0], Field::Account, question));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns a name without its first or last word, if that word is a mark. A single letter only precedes the name.
fn without_mark<'a>(name: &'a str, marks: &Words) -> Option<&'a str> {
    const SEPARATORS: [char; 3] = [' ', '.', '…'];
    let after = name.split_once(' ').filter(|it| marks.contains(&folded(it.0))).map(|it| it.1);
    let last = name.trim_end_matches('.').rsplit_once(SEPARATORS);
    let before = last.filter(|it| it.1.len() > 1 && marks.contains(&folded(it.1)));
    before.map(|it| it.0.trim_end_matches(SEPARATORS)).or(after)
}

fn join_subaccounts(sheet: &mut Sheet, account: Field, subaccount: Field) {
    let Some((parent, child)) = sheet.columns.of(account).zip(sheet.columns.of(subaccount)).next() else { return };
    for row in &mut sheet.rows {
        let (account, subaccount) = (row.cell(parent), row.cell(child));
        if !account.is_blank() && !subaccount.is_blank() && account.text != subaccount.text {
            let joined = Cell { text: format!("{}:{}", account.text, subaccount.text), ..account.clone() };
            row.set(parent, joined);
        }
    }
}
