//! Every populated column of a parts list is used, harmless or a question.

use super::stock_and_suppliers::stock;
use super::{assert_settled, catalogue, error, read_with};

#[test]
fn the_answer_for_a_column_without_a_heading_leaves_other_tables_alone() {
    let file = "Part,Package,Qty,\nA,,40,Reel\nB,,3,\n\nMPN,Name,,Qty\nX1,C,TH,5\nY2,D,,42\n";
    let error = stock(file, &[]).expect_err("two unread columns");
    assert!(error.contains("'#4:after-qty'") && error.contains("'#3:after-name'"), "{error}");
    let answers = [("ignore-columns", "#3:after-name,#4:after-qty"), ("missing-quantity", "0")];
    assert_eq!(stock(file, &answers).as_deref(), Ok("40 A; 3 B; 5 C; 42 D"));
}

#[test]
fn the_answer_for_a_repeated_heading_leaves_other_tables_alone() {
    let file = "Part,Qty,Qty\nA,1,40\nB,2,3\n\nName,Stock,Price\nC,5,9\nD,42,8\n";
    let error = stock(file, &[]).expect_err("two quantity columns");
    assert!(error.contains("--columns 'quantity=#3:qty'"), "{error}");
    assert_eq!(stock(file, &[("columns", "quantity=#3:Qty")]).as_deref(), Ok("40 A; 3 B; 5 C; 42 D"));
}

#[test]
fn lines_that_a_product_does_not_require_are_left_out() {
    for list in ["Part,Qty,Alternate For\nA,4,\nB,4,A", "Part,Qty,Status\nB,4,Removed\nA,4,Active"] {
        assert_eq!(read_with(list, &[]).0, "BOARD = 4 A");
    }
    assert_settled("Part,Qty\nA,4\nDo not populate,\nB,1", ("value", "Do not populate=exclude"), "BOARD = 4 A");
    let sections = "Part,Qty\nA,4\nSpares,\nB,1\nFrame,\nC,2";
    assert!(error(sections, &[("value", "Spares=exclude")]).contains("--value Frame=include"));
    assert_eq!(read_with(sections, &[("value", "Spares=exclude;Frame=include")]).0, "BOARD = 4 A + 2 C");
    assert_settled("Part,Qty,SMT Populate\nA,4,Yes\nB,3,No", ("columns", "placed=SMT Populate"), "BOARD = 4 A");
    assert_settled("Part,Qty,Status\nA,4,Active\nB,3,Old", ("value", "Old=exclude"), "BOARD = 4 A");
    assert_settled(
        "Part,Qty,Valid From,Valid To\nB,4,2020-01-01,2023-12-31\nA,4,2024-01-01,9999-12-31",
        ("skip-rows", "2"),
        "BOARD = 4 A",
    );
}

#[test]
fn batch_sizes_scrap_and_units_are_read() {
    let cake =
        catalogue(&[b"Assembly,Batch Size,Material,Amount,Amount Unit,scrap_pct\nCake,50,Flour,500,g,20"], &[], None);
    let recipe = cake.boms.values().next().expect("a recipe");
    assert_eq!(recipe.output.to_string(), "50");
    assert_eq!(recipe.lines[0].loss.map(|loss| loss.attrition), Some(200_000));
    assert_eq!(cake.parts[&recipe.lines[0].component].unit, "g");
    assert_settled("Part,Qty,Scrap rate\nA,1,0.05", ("columns", "loss-fraction=Scrap rate"), "BOARD = 1 A");
    assert_settled("Part,Qty,Unit\nA,1,Zork", ("value", "Zork=pcs"), "BOARD = 1 A");
}

#[test]
fn stock_is_available_only_if_every_column_allows_it() {
    for (heading, good, bad) in
        [("QC Result", "Pass", "Fail"), ("Status", "Released", "Not yet released"), ("Status", "OK", "Not for use")]
    {
        assert_eq!(
            stock(&format!("Part,Qty,{heading}\nA,1,{good}\nB,2,{bad}"), &[]).as_deref(),
            Ok("1 A; 2 B blocked")
        );
    }
    for (list, (name, value), expected) in [
        ("Part,Qty,Last Use Date\nA,5,2020-01-31", ("columns", "expiry=Last Use Date"), "5 A 2020-01-31"),
        ("Part,Qty,Status\nA,5,To be released", ("value", "To be released=blocked"), "5 A blocked"),
        ("yard,sku,on_hand,safety_stock\nN,A,90,45\nS,A,60,30", ("columns", "location=yard"), "90 A N; 60 A S"),
    ] {
        let error = stock(list, &[]).expect_err(list);
        assert!(error.contains(value), "{error}");
        assert_eq!(stock(list, &[(name, value)]).as_deref(), Ok(expected));
    }
}

#[test]
fn notes_links_and_references_are_no_reason_to_stop() {
    let quotation = "Part,Qty,Min,Mult,Matched status,Price,Ext.Price(USD)\nA,9,100,100,Exact Matches,0.001,0.1";
    assert_eq!(read_with(quotation, &[]).0, "BOARD = 9 A");
    let list =
        "Part,Qty,Why,Where,Conrad,Unit weight (g)\nA,4,holds the lid,https://example.com/a,1234567,3\nB,1,,,7654321,9";
    assert_eq!(read_with(list, &[]).0, "BOARD = 4 A + 1 B");
}

#[test]
fn one_message_has_all_questions() {
    let error = error("Thing,Qty,Skip,Status\nA,1,no,Old\nB,,yes,OK\nC,2,yes,OK\nTotal,9,,", &[]);
    for part in ["part=Thing", "\"no\", \"yes\"", "Old=exclude", "--missing-quantity", "the total is 9"] {
        assert!(error.contains(part), "{part}: {error}");
    }
}

#[test]
fn a_column_that_may_group_or_exclude_rows_is_a_question() {
    let rows = "\nP1,A,2\nP1,B,1\nP2,C,1";
    let expected = "P1 = 2 A + 1 B; P2 = 1 C";
    assert_eq!(read_with(format!("product_id,material_id,qty{rows}"), &[]).0, expected);
    for headings in ["sku,component_id", "sku_id,material_id"] {
        assert_eq!(read_with(format!("{headings},qty{rows}"), &[]).0, expected);
    }
    assert_settled(format!("product_id,sku,qty{rows}"), ("columns", "assembly=product_id"), expected);
    assert_settled("Product,Part No,Qty\nBolt,B1,2\nBolt,B2,1", ("columns", "part=Product"), "BOARD = 2 Bolt + 1 Bolt");
    assert!(error("Part,Qty,Use\nA,2,Not for this build\nB,1,OK", &[]).contains("status=Use"));
    assert!(stock("Part,Qty,QA\nA,2,Pending\nB,1,Pending", &[]).is_err_and(|error| error.contains("status=QA")));
}

#[test]
fn doubtful_stock_is_a_question_whose_answer_gives_the_right_stock() {
    for (list, (name, value), expected) in [
        ("Part,Qty,Status\nA,1,In stock\nB,5,On order", ("value", "On order=blocked"), "1 A; 5 B blocked"),
        ("Part,Qty,QC Result\nA,1,Pass\nB,5,", ("value", "(empty)=blocked"), "1 A; 5 B blocked"),
        ("Part,Qty,QC Result\nA,1,Pass\nB,5,!", ("value", "!=blocked"), "1 A; 5 B blocked"),
        ("Part,Qty,Available\nA,1,Yes\nB,5,No", ("columns", "status=Available"), "1 A; 5 B blocked"),
        ("Part,On Hand,Counted\nA,10,8", ("columns", "quantity=Counted"), "8 A"),
        ("Part,Qty,Price,Cost Per\nA,200,5.00,100", ("columns", "price-per=Cost Per"), "200 A"),
        ("Part,Qty,Old Cost\nA,10,5.00", ("columns", "price=Old Cost"), "10 A"),
        ("Part,Qty,Total Value\nA,10,50.00", ("columns", "line-total=Total Value"), "10 A"),
        ("Part,Qty,Price,Total\nA,19000,0.01,100.00", ("columns", "line-total=Total"), "19000 A"),
        ("Part,Qty,Packing\nA,2,box of 100", ("ignore-columns", "Packing"), "2 A"),
        ("Part,Qty\nA,5 Zork", ("value", "Zork=pcs"), "5 A"),
        ("part_id,description,stock\n1,A,3\n2,A,4\n3,B,1", ("similar-rows", "separate"), "3 A 1; 4 A 2; 1 B"),
    ] {
        let error = stock(list, &[]).expect_err(list);
        assert!(error.contains(value), "{error}");
        assert_eq!(stock(list, &[(name, value)]).as_deref(), Ok(expected));
    }
    assert!(stock("Part,Qty,Released\nA,1,0\nB,5,0", &[]).is_err_and(|error| error.contains("(0=?)")));
    assert_eq!(stock("Part,Qty,Notes\nA,1,Used to hold the cable", &[]).as_deref(), Ok("1 A"));
}

#[test]
fn a_line_is_neither_dropped_nor_added_by_a_guess() {
    assert_settled("Part,Qty,Status\nA,4,N\nB,1,Y", ("value", "N=include"), "BOARD = 4 A + 1 B");
    assert_eq!(read_with("Part,Qty,Alternate For\nA,4,No\nB,4,A", &[]).0, "BOARD = 4 A");
    assert_eq!(read_with("Qty,Ref,Value,LibPart\n1,C1,1n,Device:C\n1,C2,1n,Device:C_Small", &[]).0, "BOARD = 2 1n");
    for (list, cause) in [
        ("Part,Qty,Alternate For\nA,4,Z", "may be an alternate"),
        ("Part,Qty,Category\nA,4,Required\nB,1,Optional", "line 3 may be optional"),
        ("Part,Qty,Price\nA,4,1\nShipping box,,2", "line 3, Qty"),
        ("BOM ID,Parent,Component,Qty\nB1,K,A,4\nB1,K,B,1\nB2,K,C,4", "several bills of materials"),
        ("Parent,Revision,Component,Qty\nK,A,Bolt,2\nK,B,Bolt,3", "another bill of materials"),
        ("Quantities for 10 frames\nPart,Qty\nA,20", "may be a batch size"),
        ("Part,Qty\nA,2\nShipping,1", "may be a charge"),
        ("Part,Qty,Price\nA,2,1\nB,3,2\nTotal,,12", "add up to 8"),
        ("Part,Qty,Price\nA,2,1\nB,3,2\n,,Total\n,,12", "add up to 8"),
        ("Part,Qty,Unit price,Material cost\nA,70,0.62,4.34\nB,2,1,2", "4.34 is not 70 at 0.62"),
        ("Part,Qty,Price,Ext.: (USD)\nA,1,0.82,8.20", "8.2 is not 1 at 0.82"),
        ("Part,Qty,Lead Time\nA,1,6\nA,2,1", "--columns lead-time="),
    ] {
        assert!(error(list, &[]).contains(cause), "{list}");
    }
}

#[test]
fn flags_and_ratings_that_cannot_change_a_row_are_no_reason_to_stop() {
    assert_eq!(stock("Part,Qty,Zork,is_taxable\nA,4,0,1\nB,2,0,0", &[]).as_deref(), Ok("4 A; 2 B"));
    assert_eq!(read_with("Designator,Value,Footprint,Body\nR1,1k,R,3.3mm\nR2,1k,R,", &[]).0, "BOARD = 2 1k R");
}

#[test]
fn a_column_without_a_heading_does_not_replace_one_in_another_table() {
    let answers =
        [("columns", "quantity=#3:after-qty"), ("ignore-columns", "#3:after-stock"), ("missing-quantity", "0")];
    for other in ["Name,Qty\nC,5\nD,42", "Name,Stock,\nC,5,9\nD,42,8"] {
        let file = format!("Part,Qty,\nA,1,40\nB,2,3\n\n{other}");
        assert_eq!(stock(&file, &answers).as_deref(), Ok("40 A; 3 B; 5 C; 42 D"));
    }
    let beside = "Part,Qty,Qty,,Part,Qty\nA,1,40,,C,5\nB,2,3,,D,42\n";
    let answers = [("table", "all"), ("columns", "quantity=#3:qty")];
    assert_eq!(stock(beside, &answers).as_deref(), Ok("40 A; 3 B; 5 C; 42 D"));
}
