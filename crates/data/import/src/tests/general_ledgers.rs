//! Journals whose rows are not in the order of their transactions, or whose dates are incomplete.

use super::books::{assert_contains, options, read_with};
use super::journals::legs;

const BY_DATE: (&str, &str) = ("value", "(group)=date");
const SORTED: &str =
    "Account,Date,Ref,Amount\na,2024-03-01,J1,5\na,2024-03-02,J2,7\nb,2024-03-01,J1,-5\nb,2024-03-02,J2,-7";

#[test]
fn rows_sorted_by_account_are_grouped_by_id_or_date() {
    assert_contains(&legs("", SORTED, &[]), &["--columns id=Ref  ", "(group)=date"]);
    for answer in [BY_DATE, ("columns", "id=Ref")] {
        assert_eq!(legs("", SORTED, &[answer]), "a > b 500 USD, a > b 700 USD");
    }
    assert!(!legs("", SORTED.replace("J2", "NA"), &[]).contains("id=Ref"));
}

#[test]
fn skipping_most_rows_is_not_offered_and_skipping_all_is_an_error() {
    let error = legs("", SORTED.replace("-7", "-8\nb,2024-03-02,J2,-1\na,2024-03-03,J3,1\nb,2024-03-03,J3,-1"), &[]);
    assert!(error.contains("does not balance") && !error.contains("--skip-rows") && !error.contains("(group)"));
    assert_contains(&legs("", SORTED, &[("skip-rows", "2-5")]), &["leaves no transaction"]);
}

#[test]
fn sections_have_headings_subaccounts_and_totals() {
    let report = ",account,subaccount,date,debit,credit,balance\n1,a,x,NA,0,0,0\n2,a,x,2024-03-01,5,0,5\n3,a,Total x,NA,5,0,5\n4,b,b,NA,0,0,0\n5,b,b,2024-03-01,0,5,-5\n6,Total b,Total b,NA,0,5,-5";
    let answer = [("columns", "subaccount=subaccount")];
    assert_contains(&legs("", report, &[]), &["--columns subaccount=subaccount"]);
    assert_eq!(legs("", report, &answer), "a:x > b 500 USD");
    assert_contains(&legs("", report.replace("NA,5", "NA,6"), &answer), &["the total is 6"]);
}

#[test]
fn assigned_columns_displace_detected_ones() {
    let journal = "Date,P/R,Debit Account,Credit Account,Debit,Credit\n2024-03-01,a,,,5,\n,b,,,,5";
    assert_eq!(legs("", journal, &[("columns", "account=P/R")]), "a > b 500 USD");
}

#[test]
fn an_option_supplies_the_year_of_ascending_dates() {
    let journal = "Date,Debit,Credit,Amount\nSep 01,a,b,1\n3 Oct,a,b,2";
    let year = [("value", "(year)=2023")];
    assert_contains(&legs("", journal, &[]), &["(year)=YYYY"]);
    assert_eq!(legs("", journal, &year), "a > b 100 USD, a > b 200 USD");
    assert_contains(&legs("", journal.replace("Oct", "Jan"), &year), &["line 3", "run backwards"]);
}

#[test]
fn a_placeholder_date_suggests_another_date_column() {
    let journal = "Id,Date,Account,Amount,Amount_Currency,Entered_Date\n1,20240301,a,5,EUR,20240302\n1,19000101,b,-5,EUR,20240302";
    assert_contains(&legs("", journal, &[]), &["placeholder \"19000101\"", "--columns date=Entered_Date"]);
    assert_eq!(legs("", journal, &[("columns", "date=Entered_Date")]), "a > b 500 EUR");
}

#[test]
fn many_references_are_shortened() {
    let posting =
        |account: &str, amount: i32, number: usize| format!("{account},2024-03-01,Invoice {number:030},{amount}\n");
    let references: String = (0..9).map(|number| format!("1,{}", posting("a", 5, number))).collect();
    let journal = format!("Id,Account,Date,Ref,Amount\n{references}1,b,2024-03-01,,-45");
    assert_eq!(legs("", journal, &[]), "a > b 4500 USD");
}

#[test]
fn the_heading_of_a_parent_account_has_no_balance_of_its_own() {
    let report = ",,Date,Debit,Credit,Balance\nPrepaid,,,,,8\n,Tax,,,,8\n,,2024-03-01,5,,13\n,Total Tax,,5,0,13\n\
                  ,Prepaid - Other,,,,0\n,Total Prepaid - Other,,,,0\nTotal Prepaid,,,5,0,13\n\
                  Bank,,,,,0\n,,2024-03-01,,5,-5\nTotal Bank,,,0,5,-5\nNo accnt,,,,,0\nTotal no accnt,,,,,0";
    let books = read_with("", report, options()).expect("valid books");
    assert_eq!(books.transactions, ["2024-03-01 [] [] Prepaid:Tax > Bank 500 USD"]);
    assert_eq!(books.openings, ["Prepaid:Tax"]);
    let books = read_with("", &report.replace("Prepaid - Other", "Rent"), options()).expect("valid books");
    assert_eq!(books.openings, ["Prepaid", "Prepaid:Tax"]);
}

#[test]
fn a_day_that_two_sorted_exports_share_is_not_doubled() {
    let journal = "Account,Date,Amount\na,2024-03-01,5\na,2024-03-02,7\na,2024-03-02,7\n\
                   b,2024-03-01,-5\nb,2024-03-02,-7\nb,2024-03-02,-7";
    assert_contains(&legs("", journal, &[BY_DATE]), &["--skip-rows 4,7", "--keep-rows 4,7"]);
    assert_eq!(legs("", journal, &[BY_DATE, ("skip-rows", "4,7")]), "a > b 500 USD, a > b 700 USD");
    assert_eq!(legs("", journal, &[BY_DATE, ("keep-rows", "4,7")]), "a > b 500 USD, a > b 1400 USD");
    let partly = format!("{journal}\na,2024-03-02,3\nb,2024-03-02,-3");
    assert_contains(&legs("", partly, &[BY_DATE]), &["--skip-rows 4,7"]);
}

#[test]
fn postings_with_their_own_dates_can_take_the_first_one() {
    let journal = "Id,Date,Account,Amount\nJ1,2024-03-05,a,5\nJ1,2024-03-01,b,-5";
    let error = legs("", journal, &[]);
    assert!(error.contains("(posting-dates)=first") && !error.contains("voucher="), "{error}");
    let reused = format!("{journal}\nJ2,2024-03-05,a,2\nJ2,2024-03-05,b,-2\nJ2,2025-01-05,a,9\nJ2,2025-01-05,b,-9");
    assert_contains(&legs("", &reused, &[("value", "(posting-dates)=first")]), &["line 6", "transaction J2"]);
    assert_contains(&legs("", reused, &[("keep-rows", "3,6-7")]), &["line 3", "6-7"]);
    let mut options = options();
    options.set("value", "(posting-dates)=first").expect("a valid option");
    let books = read_with("", journal, options).expect("a journal");
    assert_contains(&books.transactions.concat(), &["2024-03-05", "a > b 500 USD"]);
}

#[test]
fn the_margin_of_a_general_ledger_can_have_headings() {
    let rows = "Prepaid,,,,,\n,Tax,,,,0\n,,2024-03-01,5,,5\n,Total Tax,,5,0,5\nTotal Prepaid,,,5,0,5\n\
                Bank,,,,,0\n,,2024-03-01,,5,-5\nTotal Bank,,,0,5,-5";
    for margin in [",", "Column1,Column2", "Account,", "Account,Subaccount"] {
        let report = format!("{margin},Date,Debit,Credit,Balance\n{rows}");
        assert_eq!(legs("", report, &[]), "Prepaid:Tax > Bank 500 USD", "{margin}");
    }
}
