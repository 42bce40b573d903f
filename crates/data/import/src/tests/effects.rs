//! A column that is read has its effect, or the report states its limits.

use super::books::{self, assert_contains};
use super::{assert_settled, bills, catalogue, error, read_with};

#[test]
fn a_bill_starts_when_all_its_lines_apply() {
    let catalogue = catalogue(&[b"Part,Qty,Valid from\nA,1,1970-01-11\nB,2,1970-01-03"], &[], Some("P"));
    assert_eq!(catalogue.boms.values().map(|it| it.first_day).collect::<Vec<_>>(), [Some(10)]);
    assert_contains(&error("Part,Qty,Valid from\nA,1,01/02/2020", &[]), &["--date-order"]);
}

#[test]
fn a_later_line_is_not_added_to_the_line_that_it_may_replace() {
    assert_settled("Part,Qty,Valid from\nA,1,2020-01-01\nA,2,2021-01-01", ("skip-rows", "2"), "BOARD = 2 A");
}

#[test]
fn values_that_are_not_stored_are_reported() {
    let (_, report) = read_with("Part,Qty,Valid to,MOQ,Brand\nA,1,2999-01-01,50,Acme", &[]);
    assert_contains(&report, &["select rows: \"Valid to\"", "apart: \"Brand\"", "order quantities are not stored"]);
}

#[test]
fn unambiguous_columns_need_no_answers() {
    assert_eq!(read_with("Item Names,Quantities,Prices\nA,2,3", &[]).0, "BOARD = 2 A");
    let list = b"product_id,material,quantity\nG01,Oak,2\nG01,Glue,1";
    assert_eq!(bills(&catalogue(&[list], &[], None)), ["G01 = 2 Oak + 1 Glue"]);
    let stock = b"Part,Qty,Location,Lead time,expected_delivery\nA,1,North,7,2025-05-13\nA,2,South,9,2025-05-14";
    assert!(catalogue(&[], &[stock], None).parts.values().all(|part| part.lead_days.is_none()));
    let journal = "Date,Debit account,Credit account,Amount,Currency\n2024-01-01,a,b,5,Euros";
    assert_contains(&books::read_with("", journal, books::options()).expect("books").transactions[0], &["500 EUR"]);
}

#[test]
fn the_report_names_the_currency_of_the_prices() {
    let (_, report) = super::read_with("Part,Qty,Price\nMotor,1,68000", &[]);
    assert!(report.contains("prices are in USD"), "{report}");
}
