//! The units of quantities and prices.

use super::books::assert_contains;
use super::{Settings, assert_settled, error, import, options, read_with, with};

/// Returns the cost and the unit of each part in a stock list.
fn costs(file: &str, settings: Settings<'_>) -> Vec<String> {
    let catalogue = import(&with(options(&[], &[file.as_bytes()], None), settings)).0.expect("a catalogue");
    catalogue.parts.values().map(|part| format!("{} {}", part.cost.as_ref().expect("a cost"), part.unit)).collect()
}

#[test]
fn units_without_a_conversion_become_separate_items_on_request() {
    let file = "Parent,Part,Qty,Unit\nA,Milk,200,ml\nB,Milk,2,cups\nC,Milk,1,l\nD,Milk,1,pcs";
    assert_settled(
        file,
        ("value", "(units)=separate"),
        "A = 200 Milk; B = 2 Milk (cups); C = 1000 Milk; D = 1 Milk (pcs)",
    );
}

#[test]
fn the_number_in_the_name_of_a_pack_does_not_divide_its_price() {
    let file = "name,price,price_unit,quantity\nBeer,300,per 6-pack,40\nCola,90,per 4 pack,5\nRice,2,per 100 g,500";
    assert_eq!(costs(file, &[("value", "(price-units)=unit")]), ["300 6-pack", "90 4 pack", "2/100 g"]);
}

#[test]
fn a_unit_cost_is_per_the_rows_unit_in_any_language() {
    assert_eq!(costs("Producto,Cantidad,Unidad,Costo unidad\nRon,4,oz,3", &[]), ["3 oz"]);
}

#[test]
fn stock_is_valued_at_its_cost_in_any_language() {
    assert_eq!(costs("Producto,Stock,Costo,Precio\nRon,4,3,5", &[]), ["3 "]);
}

#[test]
fn an_unreadable_row_does_not_make_a_total_wrong() {
    let error = error("Part,Qty,Unit,Price,Total\nA,2,1.5L,3,6\nB,1,pcs,4,4\nTotal,,,,10", &[]);
    assert_contains(&error, &["is not a unit"]);
    assert!(
        error.lines().all(|line| !line.contains("the total is") || line.contains("only with --skip-rows")),
        "{error}"
    );
}

#[test]
fn line_totals_show_which_column_holds_the_cost() {
    assert_eq!(costs("Item,Stock,Cost,Price,Total value\nRum,4,3,5,12", &[]), ["3 "]);
}

#[test]
fn the_size_of_a_priced_pack_is_a_question() {
    assert_contains(&error("Part,Qty,Price/Pkg,Parts/Pkg\nNut,4,9,100\nBolt,2,3,50", &[]), &["price-per=Parts/Pkg"]);
}

#[test]
fn a_price_of_zero_is_no_standard_cost_if_another_row_has_a_price() {
    assert_eq!(costs("Item,Lot,Qty,Cost\nRum,A,4,0\nRum,B,2,3\nRum,C,2,5", &[]), ["3 "]);
}

#[test]
fn designators_show_that_the_quantities_are_for_several_boards() {
    let file = "Designator,Value,Qty\nR1,10k,40\n\"C1,C2\",1u,80\nU1,MCU,40";
    assert_settled(file, ("value", "(makes)=40"), "BOARD = 1 10k + 2 1u + 1 MCU");
    assert_settled(file, ("value", "(makes)=1"), "BOARD = 40 10k + 80 1u + 40 MCU");
    assert_contains(&error(file, &[("value", "(makes)=0")]), &["requires a positive number"]);
}

#[test]
fn each_product_of_a_matrix_has_its_own_total() {
    let file = "Part,Desk,Stool\nLeg,4,3\nTop,1,1\nTotal,5,4";
    assert_settled(file, ("value", "(products)=Desk"), "Desk = 4 Leg + 1 Top; Stool = 3 Leg + 1 Top");
}

#[test]
fn a_shortened_description_is_reported() {
    let file = format!("Item,Qty,min_amount,Description\nRum,4,10,{}", "x".repeat(3000));
    let report = import(&options(&[], &[file.as_bytes()], None)).1;
    assert_contains(&report, &["shortened to 2048 bytes", "\"min_amount\" as minimum"]);
}

#[test]
fn one_batch_size_cannot_apply_to_several_levels() {
    assert_contains(
        &error("Parent,Part,Qty\nP,Sub,1\nSub,Nut,40", &[("value", "(makes)=40")]),
        &["several assemblies"],
    );
}

#[test]
fn separated_units_still_convert() {
    let file = "Parent,Part,Qty,Unit\nA,Milk,2,cups\nB,Milk,200,ml\nC,Milk,1,l";
    assert_settled(file, ("value", "(units)=separate"), "A = 2 Milk; B = 200 Milk (ml); C = 1000 Milk (ml)");
}

#[test]
fn a_total_below_the_unit_prices_is_checked() {
    let file = "Item,Price,Pcs,Total Price\nA,2,3,6\nB,4,2,8\nTotal,11,,";
    assert_contains(&error(file, &[]), &["the total is 11, but the rows add up to 14"]);
}

#[test]
fn two_names_of_a_unit_can_be_joined() {
    let list = "Part,Qty,Unit\nPaste,0.5,can\nPaste,3,cans";
    assert_contains(&error(list, &[("value", "can=can;cans=cans")]), &["--value cans=can  "]);
    assert_eq!(read_with(list, &[("value", "can=can;cans=can")]).0, "BOARD = 3.5 Paste");
}

#[test]
fn a_quantity_never_becomes_a_unit() {
    let (bill, report) = read_with("Part,Qty\nR1k,Reel\nR2k,500", &[("value", "Reel=1 reel")]);
    assert_eq!(bill, "BOARD = 1 R1k + 500 R2k");
    assert!(report.contains("unit reel"), "{report}");
    assert!(error("Part,Qty\nPin,2 box", &[("value", "box=12 pcs")]).contains("\"12 pcs\" is not a unit"));
}
