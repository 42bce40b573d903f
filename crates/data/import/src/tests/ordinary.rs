//! Ordinary files require no answers, but similar files whose result is in doubt still do.

use super::answers::{costs, stock_error};
use super::books::assert_contains;
use super::journals::legs;
use super::stock_and_suppliers::stock;
use super::{error, import, options, read_with};

#[test]
fn a_heading_is_harmless_by_its_noun() {
    let list = "Part,Qty,Quoted lead time (typical),Gizmo family\nA,4,3,Red\nB,1,5,Red\nC,1,5,Blue";
    assert_eq!(read_with(list, &[]).0, "BOARD = 4 A + 1 B + 1 C");
    assert_eq!(stock("inventory_id,Part,Qty\nI-1,A,4\nI-2,B,1", &[]).as_deref(), Ok("4 A; 1 B"));
    assert_eq!(stock("Part,Qty,Forecast next 30d\nA,4,7", &[]).as_deref(), Ok("4 A"));
    assert_contains(&stock_error("Part,Qty,Blocked for sales\nA,4,3", &[]), &["is not read"]);
    assert_contains(&stock_error("Part,Qty,Remaining\nA,4,3", &[]), &["is not read"]);
    assert_contains(&error("Part,Qty,Price,Agreed price\nA,4,3,2", &[]), &["is not read"]);
    for heading in ["Pieces per family", "Qty by weight", "Approval group", "Alternate group"] {
        assert_contains(&error(format!("Part,Qty,{heading}\nA,4,3\nB,1,5"), &[]), &["is not read"]);
    }
}

#[test]
fn labels_that_single_out_no_row_are_harmless() {
    assert_eq!(stock("Part,Qty,Zork\nA,4,New\nB,1,Used", &[]).as_deref(), Ok("4 A; 1 B"));
    assert_contains(&stock_error("Part,Qty,Zork\nA,4,Passed\nB,1,", &[]), &["status=Zork"]);
    let list = "Parent,Part No,Qty,Zork\nK,A,1,Red\nK,B,1,Red\nL,A,2,Blue\nL,B,2,Blue";
    assert_eq!(read_with(list, &[]).0, "K = 1 A + 1 B; L = 2 A + 2 B");
    assert_contains(&error(list.replace("B,1,Red", "B,1,Blue"), &[]), &["status=Zork"]);
    assert_eq!(legs("", "Date,Debit,Credit,Amount,Scenario\n2024-03-01,a,b,5,Actual", &[]), "a > b 500 USD");
}

#[test]
fn reorder_points_can_differ_between_locations() {
    let list = "Part,Warehouse,Qty,Reorder point\nA,North,4,2\nA,South,1,3";
    let (catalogue, report) = import(&options(&[], &[list.as_bytes()], None));
    assert!(catalogue.expect("a catalogue").parts.values().all(|part| part.reorder_point.is_none()));
    assert_contains(&report, &["differ between locations"]);
    assert_contains(&stock_error(&list.replace("South", "North"), &[]), &["--columns minimum="]);
}

#[test]
fn a_title_names_the_part_unless_that_changes_its_identity() {
    for list in ["Title,Qty\nDune,4", "SKU,Title,Qty\nB-17,Dune,4"] {
        assert_eq!(stock(list, &[]).as_deref(), Ok("4 Dune"));
    }
    assert_contains(&stock_error("Title,Description,Qty\nDune,A novel,4", &[]), &["part=Title"]);
}

#[test]
fn line_totals_confirm_an_abbreviated_price_heading() {
    assert_eq!(costs("Part,Qty,Unit,Total\nA,4,0.25,1", &[]), "25");
    assert_contains(&costs("Part,Qty,Unit (kg),Total\nA,4,0.25,1", &[]), &["has no unit price"]);
}

#[test]
fn several_line_totals_of_a_part_keep_their_sum() {
    assert_eq!(costs("Part,Qty,Total Cost\nA,1,1\nA,1,1\nA,2,6", &[]), "200");
    assert_contains(&costs("Part,Qty,Price,Total\nA,1,1,1\nA,2,,6", &[]), &["in an earlier row"]);
}

#[test]
fn only_the_error_of_floating_point_arithmetic_is_removed() {
    let list = "Part,Qty\nA,58.599999999999994\nB,0.30000000000000004";
    assert_eq!(stock(list, &[]).as_deref(), Ok("58.6 A; 0.3 B"));
    for quantity in ["0.3333333333333333", "0.0000000000001"] {
        assert_contains(&stock_error(&format!("Part,Qty\nA,{quantity}"), &[]), &["decimal places"]);
    }
}

#[test]
fn blocked_stock_can_be_additional_to_the_quantity() {
    let list = "Part,Qty,Blocked\nA,2,3\nB,0,4";
    assert_contains(&stock_error(list, &[]), &["blocked-extra=Blocked", "blocked-quantity=Blocked"]);
    assert_eq!(stock(list, &[("columns", "blocked-extra=Blocked")]).as_deref(), Ok("2 A; 4 B blocked; 3 A blocked"));
}

#[test]
fn references_that_do_not_match_the_quantities_are_part_numbers() {
    assert_contains(&read_with("References,MPN,Qty\nR1,X-1,5\nR2,X-2,8", &[]).1, &["\"References\" as number"]);
    assert_contains(&read_with("References,MPN,Qty\nR1,X-1,1\nR2,X-2,1", &[]).1, &["\"References\" as designators"]);
}

#[test]
fn postings_are_read_in_the_only_way_that_can_balance() {
    let journal = "Id,Date,Account,Amount,Entry type\n1,2024-03-01,a,5,Debit\n2,2024-03-01,b,5,Credit";
    assert_eq!(legs("", journal, &[]), "a > b 500 USD");
    assert_contains(&legs("", journal.replace("Entry type", "Normal balance"), &[]), &["side=Normal balance"]);
}

#[test]
fn a_journal_uses_the_first_assigned_column_that_it_has() {
    let journal = "Tag,Debit,Credit,Amount\n2024-03-01,a,b,5";
    assert_eq!(legs("", journal, &[("columns", "date=Jour,date=Tag")]), "a > b 500 USD");
}

#[test]
fn many_different_words_are_no_status() {
    let woods = ["Maple", "Birch", "Alder", "Beech", "Cedar", "Larch"].repeat(2);
    let rows: Vec<String> = woods.iter().enumerate().map(|(index, wood)| format!("A{index},2,{wood}")).collect();
    let list = format!("Part,Qty,Zork\n{}", rows.join("\n"));
    assert!(stock(&list, &[]).is_ok());
    assert_contains(&stock_error(&list.replace("Larch", "Released"), &[]), &["status=Zork"]);
    assert_contains(&error(&list, &[]), &["assembly=Zork"]);
}

#[test]
fn an_opening_quantity_does_not_change_the_stock_on_hand() {
    assert_eq!(stock("Part,Stock,Initial stock\nA,2,9", &[]).as_deref(), Ok("2 A"));
    assert_contains(&stock_error("Part,Qty,Initial stock\nA,2,9", &[]), &["is not read"]);
}

#[test]
fn a_price_in_dollars_is_not_per_inch() {
    let parts = super::catalogue(&[], &[b"Part,Qty,Price (in $)\nA,2,3"], None).parts;
    assert!(parts.values().all(|part| part.cost.as_ref().is_some_and(|cost| cost.unit.is_empty())));
}

#[test]
fn the_zeros_of_an_unused_row_are_no_total() {
    assert_eq!(costs("Part,Qty,Price,Total\nA,2,3,6\n,,,0\nTotal,,,6", &[]), "300");
}
