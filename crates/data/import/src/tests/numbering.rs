//! The columns that number parts, lines and journal entries.

use super::books::{options, read_with};
use super::{assert_settled, catalogue, read};

#[test]
fn an_id_in_every_line_is_no_part_number_without_confirmation() {
    let file = "recipe_name,ingredient_id,item_name,quantity\nSoup,1,Oil,2\nSoup,2,Salt,1\nStew,3,Oil,4";
    assert_settled(file, ("ignore-columns", "ingredient_id"), "Soup = 2 Oil + 1 Salt; Stew = 4 Oil");
}

#[test]
fn the_text_next_to_a_part_number_describes_the_part() {
    let file = b"Part number,BOM,Qty\n101,Stepper motor 42 mm,1\n102,Belt of 2 m,2";
    let parts = catalogue(&[file], &[], Some("ARM")).parts;
    assert!(parts.values().any(|part| part.number == "102" && part.name == "Belt of 2 m"), "{parts:?}");
}

#[test]
fn a_bundle_consists_of_products() {
    assert_eq!(read("bundle_id,product_id,quantity\nB1,F1,1\nB1,F2,2\nB2,F1,3"), ["B1 = 1 F1 + 2 F2", "B2 = 3 F1"]);
}

#[test]
fn names_that_the_quantities_count_are_designators() {
    assert_eq!(read("Name,Value,Count\n\"C1, C3\",1uF,2\nD1,MBR160,1"), ["BOARD = 2 1uF + 1 MBR160"]);
}

#[test]
fn a_suppliers_reference_may_repeat() {
    assert_eq!(read("Part,Qty,Socket-Mouser\nA,1,571-1-29\nB,2,571-1-29\nC,1,"), ["BOARD = 1 A + 2 B + 1 C"]);
}

#[test]
fn an_entry_continues_until_the_next_number() {
    for heading in ["Asiento", "Entry", "Voucher", "Op"] {
        let pair = |number: &str, amount| format!("{number},2024-01-08,a,{amount}\n,2024-01-08,b,-{amount}\n");
        let rows: String = ["1", "2", "", "3", "4"].into_iter().zip(5..).map(|it| pair(it.0, it.1)).collect();
        let books = read_with("", &format!("{heading},Date,Account,Amount\n{rows}"), options()).expect("books");
        assert_eq!(books.transactions[1], "2024-01-08 [] [] a > b 600 USD, a > b 700 USD", "{heading}");
    }
}

#[test]
fn the_name_of_a_journal_is_no_transaction_id() {
    let journal =
        "id,date,journal_id,account,amount\nm1,2024-01-08,Sales,a,5\n,,,b,-5\nm2,2024-01-08,Sales,a,-1\n,,,b,1";
    assert_eq!(read_with("", journal, options()).expect("books").keys, ["import:books:id:m1", "import:books:id:m2"]);
}

#[test]
fn a_product_keeps_its_own_number() {
    let parts = catalogue(&[b"Parent code,Parent name,Part,Qty\nFG1,Pump,Nut,2"], &[], None).parts;
    assert!(parts.values().any(|part| part.own_number == "FG1"), "{parts:?}");
}

#[test]
fn two_tables_with_the_same_designators_may_be_one_board() {
    let file = "Designator,Value,MPN\nR1,10k,A1\nC1,1u,A2\n\nDesignator,Value,Part number\nR1,10k,B1\nC1,1u,B2";
    assert_settled(file, ("table", "1"), "BOARD = 1 10k + 1 1u");
}

#[test]
fn a_number_that_counts_the_designators_is_no_part_number() {
    let file = "Number,Part,Value,Device,Package\n2,\"R1, R2\",10k,R,0603\n1,C1,1u,C,0603\n1,C2,2u,C,0603";
    assert_eq!(read(file), ["BOARD = 2 10k 0603 + 1 1u 0603 + 1 2u 0603"]);
}

#[test]
fn positions_in_another_order_do_not_name_the_parts() {
    let list = "Item,Part Number,QTY\n3,Side plate,2\n1,Drive shaft,1\n5,Nut M6,12";
    assert_eq!(read(list), ["BOARD = 2 Side plate + 1 Drive shaft + 12 Nut M6"]);
    let partly_numbered = "Item,Part Number,QTY\n3,,2\n1,A-100,1\n2,,12";
    assert_eq!(read(partly_numbered), ["BOARD = 2 3 + 1 1 + 12 2"]);
}

#[test]
fn ids_to_which_parents_refer_are_not_positions() {
    let list = b"Parent,Item,Part Number,Qty\n9,2,WH-1,2\n2,1,SP-1,32\n9,3,FR-1,1";
    assert_eq!(super::bills(&catalogue(&[list], &[], None)), ["2 = 32 1", "9 = 2 2 + 1 3"]);
}

#[test]
fn row_numbers_do_not_match_the_parts_of_two_files() {
    let bom = b"Part Number,Name,Qty\n1,Bolt,5\n2,Hinge,7";
    let import = |stock: &[u8]| super::import(&super::options(&[bom], &[stock], Some("P"))).0;
    let error = import(b"SKU,Name,Qty\n1,Tar,50\n2,Glue,70").expect_err("other names");
    assert!(error.contains("Tar here but Bolt in another file"), "{error}");
    assert_eq!(import(b"SKU,Name,Qty\n1,bolt,50").expect("the same name").parts.len(), 3);
    let described = [b"SKU,Description,Qty\n1,Tar,5", b"SKU,Description,Qty\n1,Oil,7"].map(|it| &it[..]);
    let error = super::import(&super::options(&[], &described, None)).0.expect_err("other descriptions");
    assert!(error.contains("Oil here but Tar in another file"), "{error}");
}

#[test]
fn a_row_number_is_compared_with_the_description_in_another_file() {
    let files = [&b"SKU,Name,Qty\n1,Tar,5"[..], b"SKU,Description,Qty\n1,Oil,7"];
    let error = super::import(&super::options(&[], &files, None)).0.expect_err("another text");
    assert!(error.contains("Oil here but Tar in another file"), "{error}");
}

#[test]
fn a_longer_name_with_the_same_row_number_may_be_another_part() {
    for heading in ["Name", "Description"] {
        let longer = format!("SKU,{heading},Qty\n1,Leg bracket,5");
        let options = super::options(&[], &[b"SKU,Name,Qty\n1,Leg,5", longer.as_bytes()], None);
        let error = super::import(&options).0.expect_err("another text");
        assert!(error.contains("Leg bracket here but Leg in another file"), "{error}");
        let merged = super::import(&super::with(options, &[("similar-rows", "merge")])).0.expect("one part");
        assert_eq!(merged.parts.len(), 1);
    }
}

#[test]
fn a_line_without_designators_can_be_given_its_quantity() {
    let list = "Designator,Name\n\"R1,R2\",Resistor\n,Tube\n";
    let answers = [("keep-rows", "3"), ("missing-quantity", "1"), ("value", "(line 3)=4")];
    assert_eq!(super::read_with(list, &answers).0, "BOARD = 2 Resistor + 4 Tube");
}

#[test]
fn products_that_differ_only_in_their_position_are_a_question() {
    let matrix = b"Item,Product,Oats,Honey\n10,Bar,2,0\n20,Bar,0,3\n";
    let import = |columns| {
        let settings = [("value", "(components)=Oats"), ("columns", columns)];
        super::import(&super::with(super::options(&[matrix], &[], None), &settings)).0
    };
    assert!(import("").expect_err("one name").contains("--columns assembly-number=Item"));
    assert_eq!(super::bills(&import("assembly-number=Item").expect("two products")), ["Bar = 2 Oats", "Bar = 3 Honey"]);
}

#[test]
fn a_name_that_several_numbered_parts_share_is_a_question_about_its_line() {
    let error = super::answers::stock_error("Part,MPN,Qty\nRadio,R-1,1\nRadio,R-2,6\nRadio,,2", &[]);
    assert!(error.contains("line 4: refers to \"Radio\"") && error.contains("--skip-rows 4"), "{error}");
}

#[test]
fn stock_files_that_give_one_number_two_names_are_a_question() {
    for heading in ["Name", "Description"] {
        let [north, south] = ["Bolt,5\nA-101,Nut,1", "Schraube,7\nA-101,NUT,2"]
            .map(|rows| format!("Part No,{heading},Qty\nA-100,{rows}").into_bytes());
        let counts = |settings| {
            let catalogue = super::import(&super::with(super::options(&[], &[&north, &south], None), settings)).0?;
            Ok::<_, String>(Vec::from_iter(catalogue.parts.values().filter_map(|it| Some(it.counted()?.to_string()))))
        };
        let error = counts(&[]).expect_err("two names");
        assert!(error.contains("Schraube") && error.contains("'(names)=merge'") && !error.contains("NUT"), "{error}");
        assert_eq!(counts(&[("value", "(names)=merge")]).expect("one part"), ["12", "3"]);
        assert_eq!(counts(&[("similar-rows", "merge")]).expect("one part"), ["12", "3"]);
    }
}
