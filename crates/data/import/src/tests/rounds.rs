//! No question hides another one.

use super::answers::stock_error;
use super::books::assert_contains;
use super::{error, read_with};
use crate::base::Round;
use crate::{ImportError, Options, Question};

/// Returns a list with 50 copies of `rows`. Each copy replaces `@` with its number.
fn repeated(header: &str, rows: &str) -> String {
    (1..=50).fold(header.to_owned(), |list, number| list + "\n" + &rows.replace('@', &number.to_string()))
}

#[test]
fn a_check_names_all_rows_that_fail_it() {
    assert_contains(&error(repeated("Parent,Part,Qty", "A@,A@,1"), &[]), &["--skip-rows 2-51"]);
    assert_contains(&error(repeated("Part,Qty,Unit", "A@,1,kg\nA@,2,pcs"), &[]), &[",99,101"]);
    assert_contains(&error(repeated("Part,Qty,Unit", "A@,1,kg\nA@,2,m"), &[]), &[",99,101"]);
    let list = repeated("Part,Qty,Held", "A@,1,2");
    assert_contains(&stock_error(&list, &[("columns", "blocked-quantity=Held")]), &["--skip-rows 2-51"]);
}

#[test]
fn an_unreadable_quantity_does_not_hide_the_rest_of_its_row() {
    assert_contains(&error("Part,Qty,Description\nA,2-3,long\nA,1,short", &[]), &["2-3", "--similar-rows"]);
}

#[test]
fn the_fields_that_a_table_is_missing_are_tried() {
    assert_contains(&error("Part,Qty,Zork\nA,2,€3\nB,1,€4", &[]), &["price=Zork", "--currency EUR"]);
}

#[test]
fn a_large_file_gets_fewer_passes() {
    for (file_bytes, expected) in [(1_000, 21), (1 << 20, 3)] {
        let others = (1..=20).map(|line| format!("--skip-rows {line}"));
        let question = Question::new("is doubtful").assuming("--keep-rows all").or_assuming(others);
        let mut round = Round::new(ImportError::Questions(vec![question]), file_bytes);
        assert_eq!(std::iter::from_fn(|| round.next_pass(&Options::default(), Options::set)).count(), expected);
    }
}

#[test]
fn a_default_quantity_does_not_replace_the_header() {
    let list = "Part,Qty,Link,Link\n,,Digi-Key,Mouser\nA,2,,\nB,,,";
    assert_eq!(read_with(list, &[("missing-quantity", "1")]).0, "BOARD = 2 A + 1 B");
}
