//! Assemblies that share a name with another assembly, with a component or with the product.

use super::{assert_settled, error, read_with};

const SEPARATE: (&str, &str) = ("similar-rows", "separate");

#[test]
fn assemblies_with_different_contents_are_kept_apart() {
    let disjoint = "Item,Part,Qty\n1,Axis,1\n1.1,Rail,2\n2,Axis,1\n2.1,Screw,1";
    let expected = "Axis (1) = 2 Rail; Axis (2) = 1 Screw; BOARD = 1 Axis (1) + 1 Axis (2)";
    assert_settled(disjoint, SEPARATE, expected);
    assert_eq!(read_with(disjoint, &[("similar-rows", "merge")]).0, expected);
    assert_settled(
        "Level,Part,Qty\n1,Arm,1\n2,Joint,1\n3,Pin,1\n1,Arm,1\n2,Joint,1\n3,Pin,2\n1,Arm (1),5",
        SEPARATE,
        "Arm (2) = 1 Joint (1); Arm (3) = 1 Joint (2); BOARD = 1 Arm (2) + 1 Arm (3) + 5 Arm (1); \
         Joint (1) = 1 Pin; Joint (2) = 2 Pin",
    );
}

#[test]
fn an_assembly_that_is_listed_again_is_the_same_part() {
    let list = "Level,Part,Qty\n1,Leg,1\n2,Foot,1\n1,Leg,2\n2,Foot,1\n1,Leg,1";
    assert_eq!(read_with(list, &[]).0, "BOARD = 4 Leg; Leg = 1 Foot");
}

#[test]
fn the_file_of_an_assembly_does_not_split_its_components() {
    let list = "Index,Name,File Name,Quantity\n1,Assembly,C:/cad/Lower.FCStd,1\n1.1,Motor,C:/cad/Lower.FCStd,1\n\
                1.2,Body,C:/cad/Lower.FCStd,1\n2,Assembly,C:/cad/Upper.FCStd,1\n2.1,Motor,C:/cad/Upper.FCStd,2\n\
                2.2,Body,C:/cad/Upper.FCStd,1";
    assert_settled(
        list,
        SEPARATE,
        "Assembly Lower = 1 Motor + 1 Body Lower; Assembly Upper = 2 Motor + 1 Body Upper; \
         BOARD = 1 Assembly Lower + 1 Assembly Upper",
    );
}

#[test]
fn an_assembly_can_have_the_name_of_its_component() {
    assert_settled(
        "ITEM NO.,PART NUMBER,QTY.\n1,Wheel,4\n1.1,Wheel,1\n1.2,Tire,1\n2,Wheel,1",
        SEPARATE,
        "BOARD = 4 Wheel (assembly) + 1 Wheel; Wheel (assembly) = 1 Wheel + 1 Tire",
    );
    assert_settled(
        "Level,Part,Qty\n1,Hub,2\n2,Hub,1\n3,Hub,1",
        SEPARATE,
        "BOARD = 2 Hub (assembly 2); Hub (assembly 2) = 1 Hub (assembly); Hub (assembly) = 1 Hub",
    );
    assert_settled("Assembly,Part,Qty\nWheel,Wheel,1\nWheel,Tire,1", ("skip-rows", "2"), "Wheel = 1 Tire");
}

#[test]
fn the_product_can_be_the_first_row_but_not_a_component() {
    assert_eq!(read_with("Level,Part,Qty\n0,BOARD,1\n1,Chip,2", &[]).0, "BOARD = 2 Chip");
    assert!(error("Part,Qty\nBOARD,1\nChip,2", &[]).contains("specify another --product"));
}

#[test]
fn parts_with_default_names_are_added_up_only_on_request() {
    let list = "Item,Name,Quantity\n1,Arm,1\n1.1,Part 1,2\n2,Arm,1\n2.1,Part 1,2\n3,Part 1,4\n4,Part 1,1";
    assert_settled(list, SEPARATE, "Arm = 2 Part 1 (1); BOARD = 2 Arm + 4 Part 1 (2) + 1 Part 1 (3)");
    assert_settled(list, ("similar-rows", "merge"), "Arm = 2 Part 1; BOARD = 2 Arm + 5 Part 1");
}

#[test]
fn a_product_column_can_name_the_assemblies() {
    let rows = "\nTable,Wood,4\nTable,Glue,1\nChair,Cloth,1\nChair,Foam,2";
    let expected = "Chair = 1 Cloth + 2 Foam; Table = 4 Wood + 1 Glue";
    for (product, part) in [
        ("Product", "Component"),
        ("Finished Good", "Raw Material"),
        ("product_id", "material_id"),
        ("parent_id", "component_id"),
        ("parent_id", "child_id"),
    ] {
        assert_eq!(read_with(format!("{product},{part},Qty{rows}"), &[]).0, expected);
    }
    assert_settled(format!("Product,Material,Qty{rows}"), ("columns", "assembly=Product,part=Material"), expected);
    assert_settled(format!("Material,Component,Qty{rows}"), ("columns", "assembly=Material,part=Component"), expected);
    assert_eq!(
        read_with("Product_ID,Component_ID,Component_Name,Qty\nP-1,C-1,Leg,4\nP-1,C-2,Top,1", &[]).0,
        "P-1 = 4 Leg + 1 Top",
    );
    let variants = "Product,Material,Qty\nBolt,steel,4\nBolt,brass,1";
    assert_settled(variants, ("columns", "part=Product"), "BOARD = 4 Bolt steel + 1 Bolt brass");
}

#[test]
fn translated_solidworks_headings_give_the_structure() {
    for header in ["N.º DE ELEMENTO,N.º DE PIEZA,CANTIDAD", "No. ARTICLE,NUMERO DE PIECE,QTE", "项目号,零件号,数量"]
    {
        assert_eq!(read_with(format!("{header}\n1,Axle,2\n1.1,Tube,1"), &[]).0, "Axle = 1 Tube; BOARD = 2 Axle");
    }
}

#[test]
fn levels_below_a_product_column_are_not_dropped() {
    let list = "Parent,Level,Part,Qty\nFan,1,Motor,2\nFan,2,Wire,20\nFan,1,Wire,3\nToy,1,Motor,1\nToy,2,Wire,20";
    super::assert_settled(list, ("value", "(level)=nested"), "Fan = 2 Motor + 3 Wire; Motor = 20 Wire; Toy = 1 Motor");
    super::assert_settled(list, ("ignore-columns", "Level"), "Fan = 2 Motor + 23 Wire; Toy = 1 Motor + 20 Wire");
}

#[test]
fn an_id_is_the_same_part_with_and_without_decimals() {
    assert_eq!(super::read("Parent,Part,Qty\n749.0,717,1\n717.0,324,2"), ["717 = 2 324", "749 = 1 717"]);
}

#[test]
fn merging_does_not_split_an_assembly_that_continues_in_another_table() {
    let file = "Level,Part,Qty\n1,Arm,1\n2,Bolt,4\n\nLevel,Name,Quantity\n1,Arm,1\n2,Motor,1";
    let error = super::error(file, &[("table", "all"), ("similar-rows", "merge")]);
    assert!(error.contains("line 6: Arm may continue the assembly of another table in line 2"), "{error}");
}

#[test]
fn a_type_column_can_be_the_only_structure() {
    let list = "Part,Type,Qty\nFrame,SUB,2\nTube,PART,4\nBolt,,8\nWheel,SUB,2\nBolt,PART,2";
    let nested = "BOARD = 2 Frame + 2 Wheel; Frame = 4 Tube + 8 Bolt; Wheel = 2 Bolt";
    assert_settled(list, ("columns", "level=Type"), nested);
    for other in ["Sub-assembly", "Hex"] {
        let list = format!("Part,Item Type,Qty\nBike,Top Assembly,1\nWheel,{other},2\nRim,Part,1");
        assert_settled(&list, ("columns", "level="), "BOARD = 1 Bike + 2 Wheel + 1 Rim");
        assert!(!error(&list, &[]).contains("level=Item"));
        let error = error(&list, &[("columns", "level=Item Type")]);
        assert!(error.contains(", Item Type: ") && !error.contains("may mark"), "{error}");
    }
    assert_eq!(read_with("Part,Type,Qty\nTube,Part,4\nWheel,Assembly,2", &[]).0, "BOARD = 4 Tube + 2 Wheel");
}

#[test]
fn an_omitted_type_may_not_make_another_part() {
    let list = "Part,Type,Qty\nBolt,Hardware,8\nTube,Stock,1\nBolt,,2";
    assert_settled(list, ("similar-rows", "merge"), "BOARD = 10 Bolt + 1 Tube");
    assert_settled(list, SEPARATE, "BOARD = 8 Bolt Hardware + 1 Tube + 2 Bolt");
    assert!(error(list, &[]).contains("line 4"));
}

#[test]
fn a_second_list_of_an_assembly_is_not_added_to_the_first() {
    let list = "assembly,part,quantity\nAle,Malt,9\nAle,Water,70\nIPA,Malt,8\nAle,Malt,10\nAle,Water,70";
    assert_settled(list, ("skip-rows", "5-6"), "Ale = 9 Malt + 70 Water; IPA = 8 Malt");
    assert_settled(list, ("keep-rows", "5-6"), "Ale = 19 Malt + 140 Water; IPA = 8 Malt");
    let adjacent = "assembly,part,quantity\nAle,Malt,9\nAle,Water,70\nAle,Malt,10\nAle,Water,70";
    assert_settled(adjacent, ("skip-rows", "4-5"), "Ale = 9 Malt + 70 Water");
    let reordered = "assembly,part,quantity\nAle,Malt,9\nAle,Water,70\nAle,Water,72\nAle,Malt,10";
    assert_settled(reordered, ("skip-rows", "4-5"), "Ale = 9 Malt + 70 Water");
    let three = "assembly,part,quantity\nAle,Malt,9\nAle,Oat,7\nAle,Malt,8\nAle,Oat,6\nAle,Hop,2\nAle,Malt,5\nAle,Oat,4\nAle,Hop,3";
    assert_settled(three, ("skip-rows", "4-9"), "Ale = 9 Malt + 7 Oat");
    let changed = "assembly,part,quantity\nAle,Malt,9\nAle,Hop,1\nIPA,Malt,8\nAle,Malt,10\nAle,Oat,2";
    assert_settled(changed, ("skip-rows", "5-6"), "Ale = 9 Malt + 1 Hop; IPA = 8 Malt");
    let pieces = "assembly,part,quantity\nAxle,Nut,1\nAxle,Pin,1\nAxle,Nut,1\nAxle,Pin,1\nAxle,Rod,1";
    assert_eq!(read_with(pieces, &[]).0, "Axle = 2 Nut + 2 Pin + 1 Rod");
    let placed = "assembly,part,quantity,designators\nAmp,Cap,1,C1\nFan,Cap,1,C1\nAmp,Cap,1,C2";
    assert_eq!(read_with(placed, &[]).0, "Amp = 2 Cap; Fan = 1 Cap");
}

#[test]
fn a_section_heading_does_not_replace_a_header_without_a_name() {
    let list = "Cart by Acme,Quantity\nWheel hub,4\nAxle clip,4\nHardware,\nShort bolt,6\nLock nut,36";
    let expected = "BOARD = 4 Wheel hub + 4 Axle clip + 1 Hardware + 6 Short bolt + 36 Lock nut";
    let error = error(list, &[("missing-quantity", "1")]);
    assert!(error.contains("--columns 'part=Cart by Acme'") && !error.contains("another table"), "{error}");
    assert_eq!(read_with(list, &[("missing-quantity", "1"), ("columns", "part=Cart by Acme")]).0, expected);
}

#[test]
fn ordinary_lists_are_not_taken_for_restarted_or_typed_assemblies() {
    let connector = "Part,Type,Qty\nSocket,D-Sub,1\nResistor,Passive,4";
    assert_eq!(read_with(connector, &[]).0, "BOARD = 1 Socket + 4 Resistor");
    let resumed = "Assembly,Part,Qty\nBike,Bolt,4\nBike,Wheel,2\nWheel,Spoke,32\nBike,Bolt,2";
    assert_eq!(read_with(resumed, &[]).0, "Bike = 6 Bolt + 2 Wheel; Wheel = 32 Spoke");
}

#[test]
fn a_name_before_the_columns_of_components_is_the_product() {
    let matrix = "SKU,Name,Oats,Honey\nS-1,Bar,2,1\nS-2,Muesli,5,0";
    assert_eq!(read_with(matrix, &[("value", "(components)=Oats")]).0, "Bar = 2 Oats + 1 Honey; Muesli = 5 Oats");
    let numbered = "Item,Product,Oats,Honey\n1,Bar,2,1\n2,Muesli,5,0";
    assert_eq!(read_with(numbered, &[("value", "(components)=Oats")]).0, "Bar = 2 Oats + 1 Honey; Muesli = 5 Oats");
}

#[test]
fn a_note_beside_the_table_does_not_name_a_part() {
    let list = "Type,Part,Qty,\nshell,,1,\ncover,,1,Kit (printed only)\nbolt,M3,8,\nnut,M4,4,";
    assert_eq!(read_with(list, &[("keep-rows", "2-3")]).0, "BOARD = 1 shell + 1 cover + 8 M3 + 4 M4");
}

#[test]
fn a_line_total_confirms_a_price_with_a_leading_zero() {
    assert_eq!(read_with("Part,Qty,Price,Total\nA,2,012,24\nB,1,120,120", &[]).0, "BOARD = 2 A + 1 B");
    assert!(error("Part,Qty,Price,Total\nA,2,012,-\nB,1,120,120", &[]).contains("may be missing a decimal separator"));
}

#[test]
fn loose_parts_can_precede_typed_assemblies() {
    let list = "Part,Type,Qty\nManual,Part,1\nFrame,Assembly,2\nTube,Part,4";
    assert_settled(list, ("columns", "level=Type"), "BOARD = 1 Manual + 2 Frame; Frame = 4 Tube");
}

#[test]
fn every_later_version_of_a_recipe_is_a_question() {
    for (rows, lines) in [
        ("Malt,9 Water,70 Malt,8 Water,71 Hop,2 Oat,3 Yeast,4 Malt,7 Water,72 Hop,3 Oat,4 Yeast,5", "4-13"),
        ("Malt,9 Water,70 Malt,8 Water,71 Malt,7", "4-6"),
        ("Malt,9 Malt,8 Malt,7", "3-4"),
        ("Malt,9 Water,70 Water,71 Malt,8 Hop,2", "4-6"),
    ] {
        let rows: String = rows.split(' ').flat_map(|row| ["Ale,", row, "\n"]).collect();
        let error = super::error(format!("assembly,part,quantity\n{rows}"), &[]);
        assert!(error.contains(&format!("--skip-rows {lines}")), "{error}");
    }
}
