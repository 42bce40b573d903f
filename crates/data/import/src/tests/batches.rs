//! Bills of materials whose quantities are for more than one unit of the product.

use super::books::assert_contains;
use super::{Settings, assert_settled, bills, import, options, with};

/// Returns the bills and their outputs, or the error.
fn batches(text: &str, settings: Settings<'_>) -> String {
    import(&with(options(&[text.as_bytes()], &[], None), settings)).0.map_or_else(
        |error| error,
        |catalogue| {
            let outputs = catalogue.boms.iter().map(|(key, it)| format!("{}{}", it.output, catalogue.parts[key].unit));
            format!("{} for {}", bills(&catalogue).join("; "), Vec::from_iter(outputs).join(", "))
        },
    )
}

#[test]
fn a_batch_size_is_converted_to_the_unit_of_its_product() {
    let odoo = "Product,Quantity,Unit of Measure,BoM Lines/Component,BoM Lines/Quantity,BoM Lines/Unit\n\
                Table,1,Units,Glue,200,g\nGlue,1,kg,Resin,800,g";
    assert_eq!(batches(odoo, &[]), "Glue = 800 Resin; Table = 200 Glue for 1000g, 1");
    assert_contains(&batches(&odoo.replace("200,g", "2,Units"), &[]), &["Glue is counted in pieces", "1 kg"]);
    assert!(batches(&odoo.replace("200,g", "2,Units").replace("1,kg", "2,Dozens"), &[]).ends_with("for 24, 1"));
    let erpnext = "Item,Quantity,Item UOM,Item Code (Items),Qty (Items),UOM (Items)\nA,1,Nos,B,5,Gram\nB,2,Kg,C,1,Kg";
    assert_eq!(batches(erpnext, &[]), "A = 5 B; B = 1 C for 1, 2000g");
    let headed = "Parent,Batch (kg),Component,Qty,Unit\nGlue,10,Resin,8,kg\nPaint,1,Glue,200,g";
    assert!(batches(headed, &[("columns", "makes=Batch (kg)")]).ends_with("for 10000g, 1"));
    let in_cell = headed.replace("Batch (kg)", "Batch").replace(",10,", ",10 kg,");
    assert!(batches(&in_cell, &[("columns", "makes=Batch")]).ends_with("for 10000g, 1"));
    let bare = odoo.replace("200,g", "2,").replace("1,kg", "1,Dozens");
    assert_contains(&batches(&bare, &[]), &["Glue is made in dozens", "--value Dozens=pcs"]);
    let boxed = odoo.replace("200,g", "2,Units").replace("1,kg", "1,Box");
    assert_contains(&batches(&boxed, &[]), &["--value Box=pcs"]);
    assert!(batches(&boxed, &[("value", "Box=pcs")]).ends_with("for 1, 1"));
    let column = "Parent,Batch,Base Unit,Component,Qty,Unit\nGlue,10,kg,Resin,8,kg\nPaint,1,l,Glue,200,g";
    assert_contains(&batches(column, &[("columns", "makes=Batch")]), &["makes-unit=Base Unit"]);
}

#[test]
fn nested_quantities_that_may_be_for_the_whole_row_are_a_question() {
    let costs = "Level,Part,Qty,Unit Cost,Total Cost\n0,Cart,1,40,40\n1,Wheel,4,10,40\n2,Hub,8,2,16\n2,Tyre,4,6,24";
    for (text, for_row, for_unit) in [
        ("Level,Part,Qty,Unit\n0,Paint,100,kg\n1,Resin,60,kg", "Paint = 60 Resin for 100kg", "60 Resin for 1kg"),
        ("Level,Part,Qty\n0,Cart,10\n1,Wheel,40", "Cart = 4 Wheel for 1", "Cart = 40 Wheel for 1"),
        ("Level,Part,Qty,Unit\n0,Cake,1,\n1,Dough,500,g\n2,Flour,300,g", "300 Flour for 1, 500g", "Flour for 1, 1g"),
        ("Parent,Part,Qty\n,Paint,100\nPaint,Resin,60", "Paint = 60 Resin for 100", "Paint = 60 Resin for 1"),
        ("Item Code,BOM,Qty,BOM Level\nCART,,1,0\nWHEEL,,4,1\nHUB,,8,2", "WHEEL = 2 HUB", "WHEEL = 8 HUB"),
        (
            "Level,Part,Qty\n0,Lot,5\n1,Wheel,10\n2,Hub,10\n1,Cart,5\n2,Wheel,20\n3,Hub,20",
            "Wheel = 1 Hub",
            "similar-rows",
        ),
        (costs, "Wheel = 2 Hub + 1 Tyre", "Wheel = 8 Hub + 4 Tyre"),
    ] {
        assert_contains(&batches(text, &[]), &["--value '(nested)=row'", "--value '(nested)=unit'"]);
        assert_contains(&batches(text, &[("value", "(nested)=row")]), &[for_row]);
        assert_contains(&batches(text, &[("value", "(nested)=unit")]), &[for_unit]);
    }
    let per_unit = costs.replace("Hub,8,2,16", "Hub,2,2,16").replace("Tyre,4,6,24", "Tyre,1,6,24");
    assert_contains(&batches(&per_unit, &[]), &["Wheel = 2 Hub + 1 Tyre"]);
    let totals = "Level,Part,Total Qty\n0,Cart,1\n1,Wheel,4\n2,Hub,8";
    assert_contains(&batches(totals, &[]), &["quantity=Total Qty", "(nested)=row"]);
    assert_contains(&batches(totals, &[("columns", "quantity=Total Qty"), ("value", "(nested)=row")]), &["= 2 Hub"]);
}

#[test]
fn an_answer_can_concern_one_assembly() {
    let text = "Level,Part,Qty,Unit\n0,Bike,1,\n1,Wheel,2,\n2,Spoke,36,\n1,Paint,0.2,kg\n2,Resin,0.12,kg";
    assert_contains(&batches(text, &[]), &["0.2 kg Paint (line 5)", "--value '(line 5 components)=row'"]);
    assert_contains(&batches(text, &[("value", "(line 5 components)=row")]), &["= 0.6 Resin", "= 36 Spoke"]);
}

#[test]
fn a_repeated_assembly_must_repeat_its_quantities() {
    let text = "Level,Parent,Component,Qty\n1,A,SUB,1\n2,SUB,BOLT,4\n1,B,SUB,1\n2,SUB,BOLT,6";
    assert_contains(&batches(text, &[]), &["another quantity", "--skip-rows 5"]);
    assert_contains(&batches(&text.replace(",6", ",4"), &[]), &["SUB = 4 BOLT"]);
    let units = "Level,Parent,Component,Qty,Unit\n1,A,SUB,1,\n2,SUB,GLUE,4,g\n1,B,SUB,1,\n2,SUB,GLUE,4,kg";
    assert_contains(&batches(units, &[]), &["another quantity"]);
    let totals = text.replace("A,SUB,1", "A,SUB,2").replace("B,SUB,1", "B,SUB,3");
    assert_contains(&batches(&totals, &[("value", "(nested)=row")]), &["SUB = 2 BOLT"]);
}

#[test]
fn one_recipe_can_be_repeated_in_other_units() {
    let row = [("value", "(nested)=row")];
    let levels = "Level,Part,Qty,Unit\n0,Kit,1,\n1,Door,1,\n2,Paint,2,kg\n3,Resin,1.25,kg\n\
                  1,Lid,1,\n2,Paint,500,g\n3,Resin,312.5,g";
    let parents = "Level,Parent,Part,Qty,Unit\n1,Door,Paint,2,kg\n2,Paint,Resin,1.25,kg\n\
                   1,Lid,Paint,500,g\n2,Paint,Resin,312.5,g";
    for text in [levels, parents] {
        assert_contains(&batches(text, &row), &["Lid = 0.5 Paint", "Paint = 1.25 Resin", "2kg"]);
        assert_contains(&batches(&text.replace("312.5,g", "0.3125,kg"), &row), &["Paint = 1.25 Resin"]);
        assert_contains(&batches(&text.replace("312.5,g", "312.5,kg"), &row), &["quantit"]);
        assert_contains(&batches(&text.replace("500,g", "500,kg"), &row), &["quantit"]);
    }
}

#[test]
fn the_only_top_row_is_a_question_whatever_the_product_is_called() {
    let text = "Level,Part,Qty\n0,Cart,10\n1,Wheel,40";
    assert_settled(text, ("value", "(nested)=row"), "BOARD = 10 Cart; Cart = 4 Wheel");
    assert_settled(text, ("value", "(nested)=unit"), "BOARD = 10 Cart; Cart = 40 Wheel");
    assert_settled(
        "Item,Part,Qty\n1,Cart,10\n1.1,Wheel,40",
        ("value", "(nested)=row"),
        "BOARD = 10 Cart; Cart = 4 Wheel",
    );
    assert_settled(text.replace("40", "6"), ("value", "(nested)=unit"), "BOARD = 10 Cart; Cart = 6 Wheel");
}
