//! Journals in which only the values show the date or the account.

use super::books::{assert_contains, options, read_with};
use super::journals::legs;

const SALE_AND_RENT: &str = "Cash > Sales 500 USD, Rent > Cash 200 USD";

#[test]
fn the_quickbooks_journal_names_its_accounts_under_full_name() {
    let journal = "Journal,,,,,\n,Transaction date,Memo/Description,Full name,Debit,Credit\n4,,,,,\n\
        ,02/15/2025,Till,Cash,5.00,\n,02/15/2025,Hat,Sales,,5.00\nTotal for 4,,,,$5.00,$5.00";
    assert_eq!(legs("", journal, &[]), "Cash > Sales 500 USD");
}

#[test]
fn the_only_column_that_differs_between_the_sides_holds_the_accounts() {
    let journal = "Date,Codes,Description,Debit,Credit\n2024-01-02,10,Cash,5,\n,40,Sales,,5\n\
        2024-01-03,60,Rent,2,\n,10,Cash,,2";
    assert_eq!(legs("", journal, &[]), SALE_AND_RENT);
    for doubtful in [
        journal.replace("10,Cash,,2", "10,Rent,,2"),
        journal.replace(",,2", ",,3"),
        journal.replace(",40,", "2024-01-03,40,"),
    ] {
        assert_contains(&legs("", doubtful, &[]), &["requires the columns"]);
    }
}

#[test]
fn explanations_can_share_the_column_of_the_accounts() {
    let journal = "Date,Account Titles and Explanations,,Debit,Credit\n2024-01-02,Cash,,5,\n,,Sales,,5\n,Sold a hat,,,";
    assert_eq!(legs("", journal, &[]), "Cash > Sales 500 USD");
}

#[test]
fn the_marks_of_the_sides_are_not_part_of_an_account() {
    let journal =
        "Date,Account,Debit,Credit\n2024-01-02,Cash ... Dr.,5,\n,To Sales,,5\n2024-01-03,Rent Dr,2,\n,to Cash,,2";
    assert_contains(&legs("", journal, &[]), &["(side-marks)=remove"]);
    assert_eq!(legs("", journal, &[("value", "(side-marks)=remove")]), SALE_AND_RENT);
    let journal = "Date,Account,Debit,Credit\n2024-01-02,Dr Lee,5,\n,To Do,,5\n2024-01-03,Cash,2,\n,Dr Lee,,2";
    assert_eq!(legs("", journal, &[]), "Dr Lee > To Do 500 USD, Cash > Dr Lee 200 USD");
}

#[test]
fn the_only_column_of_dates_needs_no_heading() {
    assert_eq!(legs("", ",Account,Debits,Credits\n2024-01-02,a,5,-\n,b,-,5", &[]), "a > b 500 USD");
    let journal = "Exported at,Account,Amount\n2024-02-02,a,5\n,b,-5";
    assert_contains(&legs("", journal, &[]), &["requires the columns"]);
}

#[test]
fn a_day_and_a_month_in_digits_take_the_given_year() {
    let journal = "Belegdatum,Konto,Amount\n3101,a,5\n3101,b,-5\n0901,c,2\n0901,d,-2";
    let columns = ("columns", "date=Belegdatum");
    assert_contains(&legs("", journal, &[columns]), &["(year)=YYYY"]);
    assert_eq!(legs("", journal, &[columns, ("value", "(year)=2024")]), "c > d 200 USD, a > b 500 USD");
}

#[test]
fn days_take_the_given_month() {
    let journal = "Tanggal,Keterangan,,Debit,Kredit\n1,Cash,,5,\n,,Sales,,5\n2,Rent,,2,\n,,Cash,,2";
    assert_contains(&legs("", journal, &[]), &["(month)=YYYY-MM"]);
    let month = [("value", "(month)=2023-02")];
    assert_eq!(legs("", journal, &month), SALE_AND_RENT);
    assert_contains(&legs("", journal.replace("\n2,", "\n30,"), &month), &["not a valid date"]);
    assert_contains(&legs("", journal.replace("\n1,", "\n3,"), &month), &["run backwards"]);
    assert_contains(&legs("", journal.replace("\n1,", "\n2023-03-01,"), &month), &["not a valid date"]);
}

#[test]
fn an_account_with_and_without_its_name_or_punctuation_is_a_question() {
    let journal = "Date,Account,Amount\n2024-01-02,5-5000 - Goods,5\n,Owner's,-5\n2024-01-03,Owners,2\n,5-5000,-2";
    let merge = "5-5000=5-5000 - Goods;Owners=Owner's";
    assert_contains(&legs("", journal, &[]), &["5-5000=5-5000 - Goods;Owners=Owner"]);
    assert_contains(&legs("", journal, &[("value", merge)]), &["Owner's > 5-5000 - Goods 200 USD"]);
}

#[test]
fn the_rupiah_has_a_symbol() {
    let settings = [("currency", "IDR"), ("new-asset", "IDR=2")];
    assert_eq!(legs("", "Date,Account,Amount\n2024-01-02,a,Rp 5\n,b,Rp -5", &settings), "a > b 500 IDR");
}

#[test]
fn a_new_currency_requires_decimal_places_unless_it_has_no_minor_unit() {
    let journal = "Date,Account,Amount\n2024-01-02,a,5\n,b,-5";
    assert_eq!(legs("", journal, &[("currency", "KRW"), ("new-asset", "KRW=0")]), "a > b 5 KRW");
    assert_contains(&legs("", journal, &[("currency", "IDR"), ("new-asset", "IDR=0")]), &["such as IDR=2"]);
}

#[test]
fn an_explanation_below_an_entry_is_its_memo_but_not_part_of_its_key() {
    let journal = "Date,Account,Debit,Credit\n2024-01-02,a,5,\n,b,,5";
    let [plain, explained] =
        ["", "\n,Sold a hat,,"].map(|row| read_with("", &format!("{journal}{row}"), options()).expect("books"));
    assert_eq!(explained.transactions, ["2024-01-02 [] [Sold a hat] a > b 500 USD"]);
    assert_eq!(explained.keys, plain.keys);
}

#[test]
fn a_row_that_is_joined_to_the_header_is_a_question() {
    let journal = "Date,Debit account,Credit account,Amount,2024-01-01,c,d,9\n2024-01-02,a,b,5";
    assert_contains(&legs("", journal, &[]), &["missing line break"]);
}

#[test]
fn an_empty_memo_column_does_not_hide_the_descriptions() {
    let books = read_with("", "Date,Account,Amount,Label,Notes\n2024-01-02,a,5,Hat,\n,b,-5,,", options());
    assert_eq!(books.expect("books").transactions, ["2024-01-02 [] [Hat] a > b 500 USD"]);
}

#[test]
fn the_sides_can_head_both_accounts_and_amounts() {
    assert_eq!(
        legs("", "Date,Debit,Credit,Debit($),Credit($)\n2024-01-02,cash,,5,\n,,stock,,5", &[]),
        "cash > stock 500 USD"
    );
}

#[test]
fn the_sage_journal_names_its_accounts() {
    let journal = ",,Account Number,Account Description,Debits,Credits\n2024-01-02,211,,,,\n,,10,Cash,5,-\n,,40,Sales,-,5\n\
        2024-01-03,DD5,,,,\n,,60,Rent,2,-\n,,10,Cash,-,2";
    assert_eq!(legs("", journal, &[]), SALE_AND_RENT);
}

#[test]
fn a_status_that_can_mean_cancelled_or_paid_is_a_question() {
    let journal = "Date,Status,Account,Amount\n2024-01-02,Cancelado,a,5\n,,b,-5";
    assert_contains(&legs("", journal, &[]), &["Cancelado=include"]);
}

#[test]
fn a_bank_statement_that_nets_to_zero_is_no_journal() {
    let day = "\n2024-01-02,Card sales,,100\n2024-01-02,Sweep,100,";
    assert_contains(&legs("", format!("Date,Description,Debit,Credit{day}{day}"), &[]), &["requires the columns"]);
}

#[test]
fn the_rows_of_a_compound_entry_can_name_one_side_each() {
    let journal =
        "Id,Date,Credit account,Debit account,Amount\n1,2024-01-02,b,,2\n1,,c,,3\n1,,,a,5\n2,2024-01-03,b,c,1";
    assert_eq!(legs("", journal, &[]), "a > b 200 USD, a > c 300 USD, c > b 100 USD");
}

#[test]
fn a_format_and_a_statement_date_need_no_answer() {
    let journal = "Date (MM/DD/YYYY),Account,Amount,Statement date\n01/31/2024,a,5,02/15/2024\n,b,-5,";
    assert_eq!(legs("", journal, &[]), "a > b 500 USD");
}

#[test]
fn dates_that_a_spreadsheet_may_have_swapped_are_a_question() {
    // The date cell holds 2025-05-12. Transactions are listed in date order.
    let book = super::workbooks::sheet("Date,Account,Amount\n29/11/2025,a,5\n,b,-5\n@45789,c,2\n,d,-2");
    assert_contains(&legs("", &book, &[]), &["2025-05-12", "(dates)=swap"]);
    assert_eq!(legs("", &book, &[("value", "(dates)=swap")]), "a > b 500 USD, c > d 200 USD");
    assert_eq!(legs("", &book, &[("value", "(dates)=keep")]), "c > d 200 USD, a > b 500 USD");

    let book =
        super::workbooks::sheet("Date,Account,Amount\n29/11/2025,a,5\n,b,-5\n@45789,c,2\n,d,-2\n30/11/2052,e,1\n,f,-1");
    assert_contains(&legs("", &book, &[("value", "30/11/2052=2025-11-30")]), &["(dates)=swap"]);
    let answers = [("value", "(dates)=swap;30/11/2052=2025-11-30;2025-05-12=2025-01-01")];
    assert_eq!(legs("", &book, &answers), "c > d 200 USD, a > b 500 USD, e > f 100 USD");
}
