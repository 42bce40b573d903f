//! A parts list must agree with its own totals.

use super::stock_and_suppliers::stock;
use super::{assert_settled, error, read_with};

#[test]
fn line_totals_are_checked_within_their_rounding() {
    assert_eq!(read_with("Part,Qty,Unit Price,Total\nA,3,0.33,1.00\nShipping,,,5\nTotal,,,6", &[]).0, "BOARD = 3 A");
    assert!(error("Part,Qty,Unit Price,Total\nA,4,0.50,20.00", &[]).contains("line 2, Total: 20 is not 4 at 0.5"));
    assert_eq!(read_with("Part,Qty,Price,Total\nA,12,5.031575999999999,60.37891199999999", &[]).0, "BOARD = 12 A");
    let per_100 = "Part,Qty,Unit Cost,Total Value\nA,400,5.00,20.00\nB,200,3.00,6.00\nTotal,600,,26.00";
    assert!(stock(per_100, &[]).is_err_and(|error| error.contains("line-total=Total Value")));
    assert_eq!(stock(per_100, &[("columns", "line-total=Total Value")]).as_deref(), Ok("400 A; 200 B"));
}

#[test]
fn extended_quantities_are_not_multiplied_again() {
    let list = |bolts| format!("Level,Part,Qty,Total Qty\n1,Leg,4,4\n2,Bolt,{bolts},8\n1,Top,1,1");
    let expected = "BOARD = 4 Leg + 1 Top; Leg = 2 Bolt";
    assert_eq!(read_with(list(2), &[]).0, expected);
    assert_settled(list(8), ("columns", "total-quantity=Total Qty"), expected);
}

#[test]
fn a_lost_row_is_found_by_the_totals() {
    let list = "Part,Qty\nA,400\nB,200\nSubtotal,600\nC,50\nSubtotal,50\nTotal,650";
    assert_eq!(stock(list, &[]).as_deref(), Ok("400 A; 200 B; 50 C"));
    assert!(
        stock(&list.replace("650", "1150"), &[]).is_err_and(|error| error.contains("line 7, Qty: the total is 1150"))
    );
    assert!(
        stock("Part,Opening,In,Out,Balance\nA,5,10,3,21", &[]).is_err_and(|error| error.contains("line 2, Balance"))
    );
}

#[test]
fn no_total_goes_unchecked() {
    assert_eq!(stock("Part,Qty,Notes\nA,10,\nB,5,\nTotal,15,Checked twice", &[]).as_deref(), Ok("10 A; 5 B"));
    assert!(error("Part,Qty\nA,10\nNuts:,\nB,5\nC,3\nGrand Total,8", &[]).contains("add up to 18"));
    assert!(error("Component Count:,28\nPart,Qty\nA,2", &[]).contains("the count is 28"));
    assert_eq!(stock("Category,Part,Qty\nNuts,A,2\nNuts,B,3\nNuts,Nuts Total,5", &[]).as_deref(), Ok("2 A; 3 B"));
    let list = "Part,Qty,Foo,Bar\nA,100,5,50";
    let both = ("columns", "price=Foo,line-total=Bar");
    assert!(error(list, &[both]).contains("--ignore-columns Foo"));
    assert_eq!(read_with(list, &[both, ("ignore-columns", "Foo")]).0, "BOARD = 100 A");
}

#[test]
fn a_cost_that_nothing_confirms_as_a_unit_price_is_a_question() {
    let cost = |text: &str, settings| {
        let catalogue = super::import(&super::with(super::options(&[text.as_bytes()], &[], Some("Z")), settings)).0?;
        let first = catalogue.parts.values().next().and_then(|part| part.cost.clone());
        Ok::<_, String>(first.expect("a cost").per_unit(2)?.0)
    };
    for heading in ["Cost", "Cost ($)", "Kosten"] {
        let error = cost(&format!("Part,Qty,{heading}\nA,4,10\nB,1,5"), &[]).expect_err("two readings");
        assert!(error.contains("line-total=") && error.contains("price="), "{error}");
    }
    let text = "Part,Qty,Cost\nA,4,10\nB,1,5";
    assert_eq!(cost(text, &[("columns", "line-total=Cost")]), Ok(250));
    assert_eq!(cost(text, &[("columns", "price=Cost")]), Ok(1_000));
    for settled in [text.replace("Cost", "Unit cost"), text.replace("A,4", "A,1"), format!("{text}\nTotal,,45")] {
        assert_eq!(cost(&settled, &[]), Ok(1_000), "{settled}");
    }
}
