//! Every populated column of a parts list is used, harmless or a question.

use super::stock_and_suppliers::stock;
use super::{assert_settled, catalogue, error, read_with};

#[test]
fn lines_that_a_product_does_not_require_are_left_out() {
    for list in ["Part,Qty,Alternate For\nA,4,\nB,4,A", "Part,Qty,Status\nB,4,Removed\nA,4,Active"] {
        assert_eq!(read_with(list, &[]).0, "BOARD = 4 A");
    }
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
    assert_settled("Part,Qty,Unit\nA,1,Stg", ("value", "Stg=pcs"), "BOARD = 1 A");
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
        ("site_id,sku,on_hand,safety_stock\nN,A,90,45\nS,A,60,30", ("columns", "location=site_id"), "90 A N; 60 A S"),
    ] {
        let error = stock(list, &[]).expect_err(list);
        assert!(error.contains(value), "{error}");
        assert_eq!(stock(list, &[(name, value)]).as_deref(), Ok(expected));
    }
}

#[test]
fn notes_links_and_references_are_no_reason_to_stop() {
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
    assert_settled(format!("product_id,sku,qty{rows}"), ("columns", "assembly=product_id"), expected);
    assert_settled("Product,Part No,Qty\nBolt,B1,2\nBolt,B2,1", ("columns", "part=Product"), "BOARD = 2 Bolt + 1 Bolt");
    assert!(error("Part,Qty,Use\nA,2,Not for this build\nB,1,OK", &[]).contains("status=Use"));
    assert!(stock("Part,Qty,QA\nA,2,Pending\nB,1,Pending", &[]).is_err_and(|error| error.contains("status=QA")));
}
