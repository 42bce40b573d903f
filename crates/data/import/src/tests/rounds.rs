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
    for (file_bytes, expected) in [(1_000, 21), (1 << 20, 8), (8 << 20, 3)] {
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

#[test]
fn an_unknown_layout_lists_the_questions_of_other_layouts() {
    let list = "Zork,Blip (Rs),Frob,Quux\nNut,150,7,5\nBolt,50,3,\nPin,20,9,12";
    assert_contains(&stock_error(list, &[]), &["part=Zork,quantity=Frob", "as in --currency INR", "Quux: is empty"]);
    let list = "Zork,Blip,Frob\n71,85,2\n71,93,6\n85,85,1";
    assert_contains(&error(list, &[]), &["assembly=Zork,part=Blip,quantity=Frob", "--skip-rows 4"]);
}

#[test]
fn two_columns_of_accounts_are_offered_in_both_orders() {
    let journal = "Date,Zork,Blip,Amount\n2024-01-01,1100,9000,2.50\n2024-01-02,3100,1100,1.50";
    let error = super::books::read_with("", journal, super::books::options()).expect_err("an unknown layout");
    assert_contains(&error, &["debit-account=Zork,credit-account=Blip", "debit-account=Blip,credit-account=Zork"]);
}

#[test]
fn all_conflicts_of_lots_and_suppliers_are_named() {
    let lots = repeated("Part,Qty,Lot,Expiry", "A@,1,L,2040-01-01\nA@,2,L,2041-01-01");
    assert_contains(&stock_error(&lots, &[]), &["--columns lot=", ",99,101"]);
    let prices = repeated("Part,Supplier,Price", "A@,North,1\nA@,North,2");
    let options = Options { suppliers: vec![super::file("prices", prices.as_bytes())], ..Options::default() };
    assert_contains(&super::import(&options).0.expect_err("conflicts"), &["a second price", ",99,101"]);
}

#[test]
fn every_unreadable_text_is_named() {
    assert_contains(&error(repeated("Part,Qty", "A@,@-99"), &[]), &["\"50-99\""]);
}

#[test]
fn a_row_that_an_answer_makes_a_part_gets_its_questions() {
    let list = "Part number,Subcategory,Qty\nA,Nut,2\n,Bolt,1\n,Glue,";
    assert_contains(&error(list, &[]), &["part=Subcategory", "--missing-quantity"]);
}

#[test]
fn the_alternatives_of_the_first_question_are_tried_first() {
    let question = |name: &str| Question::new(name).or_assuming([format!("--product {name}")]);
    let mut round = Round::new(ImportError::Questions(vec![question("A"), question("B")]), 0);
    assert_eq!(round.next_pass(&Options::default(), Options::set).expect("a pass").product.as_deref(), Some("A"));
}
