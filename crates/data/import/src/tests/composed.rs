//! Headings that are composed of known words, and columns whose values confirm their meaning.

use super::answers::stock_error;
use super::books::{self, assert_contains};
use super::journals::legs;
use super::stock_and_suppliers::stock;
use super::{error, import, options, read_with};

fn stock_report(list: &str) -> String {
    let (catalogue, report) = import(&options(&[], &[list.as_bytes()], None));
    catalogue.map_or_else(|error| error, |_| report)
}

#[test]
fn the_days_that_stock_lasts_are_not_its_quantity() {
    assert_contains(&stock_error("Part,Stock weeks\nA,4", &[]), &["no recognized quantity"]);
}

#[test]
fn composed_headings_are_read_if_their_values_fit() {
    let list = "Part,Products in stock,Batch expiry date,Condition\nA,4,2040-01-31,Damaged\nB,1,,Good";
    assert_eq!(stock(list, &[]).as_deref(), Ok("4 A 2040-01-31 blocked; 1 B"));
    assert_eq!(read_with("Part,unit_count\nA,4", &[]).0, "BOARD = 4 A");
    assert_contains(&stock_report("Part,Qty,Avg Cost\nA,10,5.00"), &["\"Avg Cost\" as price"]);
    assert_eq!(legs("", "Datum;Konto;Betrag\n31.01.2024;a;5\n31.01.2024;b;-5", &[]), "a > b 500 USD");
    assert_contains(&stock_report("Part,stock_kg,safety_stock_kg\nA,4,2"), &["as safety-stock"]);
    assert_contains(&stock_report("Part,stock_g,safety_stock_kg\nA,4,2"), &["is not read"]);
}

#[test]
fn a_cost_replaces_a_higher_sales_price() {
    assert_contains(&stock_report("Part,Qty,Price,Cost\nA,4,3,2"), &["\"Cost\" as price"]);
    assert_contains(&stock_report("Part,Qty,Price,Cost\nA,4,3,8"), &["is not read"]);
}

#[test]
fn the_id_of_a_store_is_a_location_but_no_account() {
    assert_eq!(stock("site_id,sku,on_hand\nN,A,90\nS,A,60", &[]).as_deref(), Ok("90 A N; 60 A S"));
    assert_eq!(stock("Part,Qty,Store no\nA,4,20\nA,1,21", &[]).as_deref(), Ok("4 A Store no 20; 1 A Store no 21"));
    assert_contains(&stock_error("Part,Qty,Factory\nA,4,20\nB,1,21", &[]), &["is not read"]);
}

#[test]
fn attributes_are_harmless_unless_they_may_describe_the_stock() {
    let list = "Part,Qty,Gear type,Low stock,Is active\nA,4,Spur,no,yes\nB,1,Worm,yes,yes";
    assert_eq!(stock(list, &[]).as_deref(), Ok("4 A; 1 B"));
    for (old, new) in [("Gear", "Stock"), ("Worm", "Scrap"), ("yes,yes", "yes,no"), ("Low", "Our")] {
        assert_contains(&stock_error(&list.replace(old, new), &[]), &["is not read"]);
    }
    assert_contains(&error("Robot no,Part,Qty\nR1,A,4\nR1,B,1\nR2,C,1", &[]), &["assembly=Robot no"]);
}

#[test]
fn the_advice_to_ignore_a_column_keeps_its_marks() {
    let list = "Part,Qty,Zork\nA,4,Red\nB,1,Red\nC,1,Do not populate";
    assert_contains(&error(list, &[]), &["only with --skip-rows for line 4"]);
}

#[test]
fn a_journal_can_have_an_account_and_an_amount_for_each_side() {
    let journal = "Date,Acct Dr,Acct Cr,Dr,Cr\n2024-03-01,a,b,5,2\n,,c,,3\n2024-03-02,b,a,1,1\n,Total,,6,6";
    let postings = "Date,Account,Amount\n2024-03-01,a,5\n,b,-2\n,c,-3\n2024-03-02,b,1\n,a,-1";
    assert_eq!(legs("", journal, &[]), legs("", postings, &[]));
    assert_contains(&legs("", journal.replace("b,a,1", "b,,1"), &[]), &["the account is missing"]);
    assert_contains(&legs("", journal.replace("a,1,1", "a,1,"), &[]), &["only one amount"]);
}

#[test]
fn a_contra_account_is_harmless_only_if_it_has_its_own_row() {
    let journal = "Date,Account,Contra,Amount\n2024-03-01,a,b,5\n2024-03-01,b,a,-5";
    assert_eq!(legs("", journal, &[]), "a > b 500 USD");
    assert_contains(&legs("", journal.replace("b,a,", "b,c,"), &[]), &["debit-account=Account,credit-account=Contra"]);
}

#[test]
fn a_second_date_is_a_question_only_if_it_may_move_an_entry() {
    let journal = "Date,Zork,Debit,Credit,Amount\n2024-03-01,2024-03-01 10:15,a,b,5";
    assert_eq!(legs("", journal, &[]), "a > b 500 USD");
    assert_contains(&legs("", journal.replace("01 10", "02 10"), &[]), &["date=Zork"]);
}

#[test]
fn a_column_of_account_types_is_found_by_its_values() {
    let journal = "Date,Debit,Credit,Amount\n2024-03-01,a,b,5";
    let books = books::read_with("Name,Group\na,Asset\nb,Income", journal, books::options()).expect("valid books");
    assert_eq!(books.accounts, ["a Asset false", "b Revenue false"]);
}

#[test]
fn a_default_quantity_keeps_a_composed_heading() {
    assert_eq!(stock("Part,Existing units\nA,4\nB,", &[("missing-quantity", "0")]).as_deref(), Ok("4 A; 0 B"));
}

#[test]
fn an_inventory_number_is_no_quantity() {
    for heading in ["Inventory Number", "Inventory No"] {
        assert_contains(&stock_error(&format!("Part,{heading}\nLaptop,10234"), &[]), &["no recognized quantity"]);
    }
}

#[test]
fn columns_that_only_resemble_attributes_or_costs_are_questions() {
    for list in [
        "Part,Qty,Lot,QC\nA,4,L1,OK\nA,6,L2,OK\nB,1,L3,NG\nB,2,L4,NG",
        "Part,Qty,Flaw type\nA,4,\nB,6,Cracked\nC,1,Bent",
        "Part,Qty,Price,Cost\nA,4,10,0\nB,6,20,0",
        "Part,Qty,Cost of goods\nA,4,40",
    ] {
        assert_contains(&stock_error(list, &[]), &["is not read"]);
    }
    assert_contains(&error("Bike type,Part,Qty\nRoad,A,4\nRoad,B,1\nCity,C,1", &[]), &["assembly=Bike type"]);
}

#[test]
fn a_heading_in_a_row_of_data_does_not_make_it_the_header() {
    let columns = [("columns", "part=#1,quantity=#2,location=#3")];
    assert_eq!(stock("A,2,Warehouse\nLabel,2000,Store", &columns).as_deref(), Ok("2 A Warehouse; 2000 Label Store"));
}

#[test]
fn an_unreadable_blocked_quantity_can_be_replaced_in_the_first_round() {
    let list = "Part,Qty,Zork\nA,4,2\nB,1,-3";
    assert_contains(&stock_error(list, &[]), &["unreadable cell, such as \"-3\""]);
    assert_eq!(
        stock(list, &[("columns", "blocked-extra=Zork"), ("value", "-3=0")]).as_deref(),
        Ok("4 A; 1 B; 2 A blocked")
    );
}

#[test]
fn numbered_columns_are_the_postings_of_their_row() {
    let journal = "Booked at,Account 1,Amount 1,Account 2,Amount 2,Account 3,Amount 3\n\
                   2024-03-01,a,5,b,-2,c,-3\n2024-03-01,b,1,a,-1,,";
    let postings = "Date,Account,Amount\n2024-03-01,a,5\n,b,-2\n,c,-3\n2024-03-01,b,1\n,a,-1";
    assert_eq!(legs("", journal, &[]), legs("", postings, &[]));
    assert_contains(&legs("", journal.replace("a,-1", "a,"), &[]), &["line 3: the transaction does not balance"]);
}

#[test]
fn assigning_the_number_keeps_the_name() {
    assert_eq!(stock("Zork,Drug,Qty\nP-1,Aspirin,4", &[("columns", "number=Zork")]).as_deref(), Ok("4 Aspirin"));
}
