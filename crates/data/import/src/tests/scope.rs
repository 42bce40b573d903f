//! An answer changes only what its question states, and a row that may be a part is never dropped without one.

use super::answers::{costs, stock_error};
use super::books::assert_contains;
use super::journals::legs;
use super::stock_and_suppliers::stock;
use super::{assert_settled, catalogue, error, import, options, read_with, with};

#[test]
fn a_price_per_piece_or_gram_gives_no_part_a_unit() {
    let list = b"Part,Qty,Cost Per (Part/Gram),Total Cost\nNut,2,3,6\nWire,60,0.02,1.2";
    for part in catalogue(&[], &[list], None).parts.values() {
        assert!(part.unit.is_empty() && part.cost.as_ref().is_some_and(|cost| cost.unit.is_empty()), "{part:?}");
    }
}

#[test]
fn the_size_of_a_unit_does_not_replace_a_standard_conversion() {
    let list = "Part,Qty,Unit,Price per kg\nA,2,pcs,8\nB,500,g,8";
    assert_eq!(costs(list, &[("value", "per kg=4")]), "200, 800");
}

#[test]
fn a_row_that_may_be_a_part_is_a_question() {
    assert_settled("Part,Qty,Notes\nA,2,\nBolts:,,any shop", ("missing-quantity", "1"), "BOARD = 2 A + 1 Bolts:");
    for list in [
        "Part,Qty\nA,2\nBolts:,some\nApproved by:,Ann",
        "Part,Qty\nA,2\nTotal station,",
        "Material,Description,Qty,Vendor\nSteel,A,2,\nZip ties,,,North",
    ] {
        assert_settled(list, ("skip-rows", "3"), "BOARD = 2 A");
    }
}

#[test]
fn a_discarded_total_still_names_the_currency() {
    for rows in ["A,2,3,6\n,,SGD,6", "A,2,$3,6\nTotal (SGD),,,6", "A,2,3,6\nTotal,,,7 SGD", "A,2,3,7 SGD"] {
        let list = format!("Part,Qty,Price,Total\n{rows}");
        let settings = [("skip-rows", "3"), ("ignore-columns", "Total"), ("value", "SGD=USD")];
        assert_contains(&error(&list, &[]), &["--currency SGD"]);
        assert_contains(&error(&list, &settings[..2]), &["--currency SGD", "--value SGD=USD"]);
        assert_eq!(costs(&list, &settings), "300");
    }
}

#[test]
fn separated_parts_keep_their_names_and_numbers() {
    let list = b"Part number,Name,Size,Qty\nP7,Nut,M3,1\nP7,Bolt,M4,2";
    let parts = import(&with(options(&[], &[list], None), &[("similar-rows", "separate")])).0.expect("parts").parts;
    let names: Vec<_> = parts.values().map(|part| (&*part.name, &*part.own_number)).collect();
    assert_eq!(names, [("Bolt M4", "P7"), ("Nut M3", "P7")]);
    let list = b"Level,Part number,Qty\n1,K,1\n2,A,1\n1,K,1\n2,B,1";
    let parts =
        import(&with(options(&[list], &[], Some("P")), &[("similar-rows", "separate")])).0.expect("parts").parts;
    assert_eq!(parts.values().filter(|part| part.own_number == "K").count(), 2);
}

#[test]
fn the_question_about_similar_rows_names_all_that_it_affects() {
    let list = "Part,Size,Barcode,Qty\nA,,X1,1\nA,,X2,1\nB,,X3,1\nB,,X4,1\nC,M3,X5,1\nC,M4,X6,1\nD,,X6,1";
    let effects = ["also applies to lines 4-5", "joins the parts in lines 6-7", "because lines 7-8 share"];
    assert_contains(&stock_error(list, &[]), &effects);
}

#[test]
fn many_columns_with_the_same_answers_are_one_question() {
    let error = stock_error("Part,Qty,Za,Zb,Zc,Zd,Ze,Zf\nA,2,3,4,5,6,7,8", &[]);
    assert_contains(&error, &["6 columns", "\"Zf\" holds \"8\"", "--ignore-columns Za,Zb,Zc,Zd,Ze,Zf"]);
    assert_eq!(error.matches("if it holds unit prices").count(), 1, "{error}");
}

#[test]
fn zeros_retail_prices_and_a_cost_summary_are_harmless() {
    assert_eq!(stock("Part,Qty,Cost,RRP,Zork\nA,2,3,9,0.00\nB,1,4,8,0.00", &[]).as_deref(), Ok("2 A; 1 B"));
    assert_contains(&stock_error("Part,Qty,Zork\nA,2,0\nB,1,0\nC,1,", &[]), &["Zork"]);
    let list = "Part,Qty,Price,,Total cost with motor\nA,2,1,,5\nB,1,1,,\nC,1,1,,\nD,1,1,,";
    assert_eq!(costs(list, &[]), "100, 100, 100, 100");
    assert_contains(&costs(&list.replace("cost with motor", "boards"), &[]), &["is not read"]);
}

#[test]
fn discarding_a_wrong_total_raises_no_other_question() {
    let list = "Part,Qty\nA,2\nB,3\nTotal,6\nC,4\nTotal,4";
    assert_eq!(read_with(list, &[("skip-rows", "4")]).0, "BOARD = 2 A + 3 B + 4 C");
    assert_contains(&error(list.replace("C,4", "C,3"), &[("skip-rows", "4")]), &["the total is 4"]);
    assert_eq!(costs("Part,Qty,Real price,Total\nA,2,3,6\nB,3,1,1", &[("ignore-columns", "Total")]), "300, 100");
}

#[test]
fn the_position_of_a_lone_name_makes_it_neither_a_heading_nor_a_part() {
    for (rows, line) in [("Glue,,\nA,2,1", "2"), ("A,1,1\n\nGlue,,\nA,1,1", "4"), ("A,2,1\n\nGlue", "4")] {
        let list = format!("Part,Qty,Price\n{rows}");
        let one = ("missing-quantity", "1");
        assert_settled(&list, ("skip-rows", line), "BOARD = 2 A");
        assert_contains(&error(&list, &[]), &["--keep-rows", "--missing-quantity"]);
        assert_contains(&error(&list, &[one]), &["--keep-rows"]);
        assert_contains(&read_with(&list, &[one, ("keep-rows", line)]).0, &["1 Glue"]);
    }
}

#[test]
fn a_name_in_an_unread_column_is_not_dropped() {
    assert_settled("Part number,Subcategory,Qty\nA,Nut,2\nB,Bolt,1\n,Glue,", ("skip-rows", "4"), "BOARD = 2 A + 1 B");
}

#[test]
fn stock_records_with_one_name_are_added_up_only_on_request() {
    for list in ["Id,Name,Qty\n1,Mouse,2\n2,Mouse,3", "Name,Category,Qty\nMouse,Toys,2\nMouse,Computers,3"] {
        assert_contains(&stock_error(list, &[]), &["--similar-rows"]);
    }
    assert!(stock("Id,Name,Location,Qty\n1,Mouse,North,2\n2,Mouse,South,3", &[]).is_ok());
}

#[test]
fn a_skipped_total_of_a_journal_still_names_the_currency() {
    for total in ["Total,,,€4", "Total (EUR),,,4"] {
        let journal = format!("Date,Debit,Credit,Amount\n2024-03-01,a,b,3\n{total}");
        assert_contains(&legs("", &journal, &[("skip-rows", "3")]), &["--currency EUR", "--value EUR=USD"]);
        assert_eq!(legs("", &journal, &[("skip-rows", "3"), ("value", "EUR=USD")]), "a > b 300 USD");
    }
}

#[test]
fn a_layout_does_not_hide_the_only_locations() {
    let list = |id| format!("Part_ID,Part_Name,Location_ID,Quantity\n{id},Nut,Rack A,2\n{id},Nut,Rack B,3");
    let expected = Ok("2 Nut Rack A; 3 Nut Rack B");
    assert_eq!(stock(&list("NUT-X"), &[("columns", "number=Part_ID")]).as_deref(), expected);
    assert_contains(&stock_error(&list("7"), &[]), &["location=Location_ID"]);
    assert_eq!(stock(&list("7"), &[("columns", "location=Location_ID")]).as_deref(), expected);
}

#[test]
fn an_abbreviation_in_a_heading_is_no_unit() {
    for (heading, unit) in
        [("CAN_PRO", ""), ("PRO_CAN", ""), ("Foo (can)", "can"), ("Qty_box", "box"), ("FOO_KG", "kg")]
    {
        let (list, columns) = (format!("Part,{heading}\nNut,2"), format!("quantity={heading}"));
        let options = with(options(&[], &[list.as_bytes()], None), &[("columns", columns.as_str())]);
        assert!(import(&options).0.expect(heading).parts.values().all(|part| part.unit == unit), "{heading}");
    }
}

#[test]
fn a_date_in_a_heading_is_no_price_basis() {
    assert_eq!(costs("Part,Qty,Unit price 2018,Total price\nA,2,3,6", &[]), "300");
    assert_eq!(costs("Part,Qty,Unit price as of 2/23/18,Total price\nA,2,3,6", &[]), "300");
    assert_contains(&costs("Part,Qty,Price per 100,Total price\nA,2,3,6", &[]), &["6 is not 2 at 3 per 100"]);
}

#[test]
fn the_total_of_unread_costs_is_checked() {
    let list = "Part,Qty,Cost,Unit Price\nA,2,8,3\nB,3,15,\nTotal,,23,";
    assert_contains(&costs(list, &[]), &["the total is 23.00, but the unit prices give 6.00", "line-total=Cost"]);
    assert_eq!(costs(list, &[("columns", "line-total=Cost")]), "400, 500");
    assert_eq!(costs(list, &[("ignore-columns", "Cost")]), "300");
    assert_eq!(costs("Part,Qty,Cost,Unit Price\nA,1,3,3\nB,1,5,5\nTotal,,8,", &[]), "300, 500");
}

#[test]
fn a_component_keeps_the_number_that_its_assembly_repeats() {
    let list = b"Level,Part number,Qty\n1,K,4\n2,K,1\n2,A,1";
    let parts =
        import(&with(options(&[list], &[], Some("P")), &[("similar-rows", "separate")])).0.expect("parts").parts;
    assert_eq!(Vec::from_iter(parts.values().filter(|it| it.own_number == "K").map(|it| &it.name)), ["K"]);
}
