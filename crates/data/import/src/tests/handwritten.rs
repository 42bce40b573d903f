//! The irregularities of files that people fill in by hand.

use super::answers::stock_error;
use super::books::assert_contains;
use super::journals::legs;
use super::stock_and_suppliers::stock;
use super::{assert_settled, error, read_with};

#[test]
fn two_spellings_of_an_account_are_a_question() {
    let journal = "Date,Account,Amount\n2024-01-02,Petty Cash,5\n,b,-5\n2024-01-03,c,2\n,Petty cash,-2";
    assert_contains(&legs("", journal, &[]), &["--value 'Petty cash=Petty Cash'"]);
    assert_eq!(
        legs("", journal, &[("value", "Petty cash=Petty Cash")]),
        "Petty Cash > b 500 USD, c > Petty Cash 200 USD"
    );
    assert_contains(&legs("", journal, &[("value", "(spelling)=separate")]), &["c > Petty cash"]);
}

#[test]
fn an_entry_can_repeat_its_date_or_mark_it_or_give_it_late() {
    let journal = "Date,Account,Amount\n2024-01-02,a,5\n2024-01-02,b,-5\n2024-01-02,c,2\n,d,-1\n*,d,-1";
    assert_contains(&legs("", format!("{journal}\n-,e,1\n-,f,-1"), &[]), &["not a valid date"]);
    assert_eq!(legs("", journal, &[]), "a > b 500 USD, c > d 200 USD");
    assert_eq!(legs("", "Id,Date,Account,Amount\n1,,a,5\n1,2024-01-02,b,-5", &[]), "a > b 500 USD");
}

#[test]
fn all_conflicting_dates_are_named_at_once() {
    let journal = "Id,Date,Account,Amount\n1,2024-01-02,a,5\n1,2025-01-02,b,-5\n2,2024-01-03,a,2\n2,2025-01-03,b,-2";
    assert_contains(&legs("", journal, &[]), &["line 3", "line 5"]);
}

#[test]
fn an_unknown_header_does_not_become_a_part() {
    let settings = [("columns", "part=#1,quantity=#2"), ("missing-quantity", "0")];
    assert_contains(&stock_error("Wotsit,Howmany\nA,4\nB,", &settings), &["line 1 may be a header", "--skip-rows 1"]);
    assert_eq!(stock("A,AR\nB,2", &settings).as_deref(), Ok("0 A; 2 B"));
}

#[test]
fn the_numbered_rows_of_a_template_are_not_totals() {
    assert_eq!(stock("No,Part,Qty\n1,A,4\n2,B,1\n3,,0\n4,,0", &[]).as_deref(), Ok("4 A; 1 B"));
}

#[test]
fn stock_without_a_value_does_not_silently_gain_one() {
    let list = "Part,Qty,Stock value\nA,4,8.00\nA,1,";
    assert_contains(&stock_error(list, &[("columns", "line-total=Stock value")]), &["no value", "--keep-rows 3"]);
    assert!(stock("Part,Qty,Price,Total\nA,4,2,8\nA,1,,", &[]).is_ok());
}

#[test]
fn every_price_break_is_offered() {
    assert_contains(&error("Part,Qty,price 1,price 10,price 25\nA,1,5,45,100", &[]), &["'price=price 1'"]);
}

#[test]
fn a_credited_account_can_be_indented_into_the_next_column() {
    assert_eq!(legs("", "Date,Account,,Debit,Credit\n2024-01-02,a,,5,\n,,b,,5", &[]), "a > b 500 USD");
}

#[test]
fn a_number_that_repeats_is_offered_as_the_quantity() {
    assert_contains(&error("Part,Number,Ref\nA,1,133-16\nB,1,38-80\nC,2,66-56", &[]), &["--columns quantity=Number"]);
}

#[test]
fn the_price_at_a_quantity_is_a_unit_price() {
    assert_eq!(super::read("Part,Qty,Price (qty 100),Total\nA,6,0.5,3"), ["BOARD = 6 A"]);
}

#[test]
fn each_side_can_have_its_own_account_column() {
    let journal = "Date,Account,Debit,Account,Credit\n2024-01-02,a,5,b,5";
    assert_eq!(legs("", journal, &[]), "a > b 500 USD");
    let settings = [("columns", "account=#2"), ("ignore-columns", "#4")];
    assert_contains(&legs("", journal, &settings), &["debit and credit the same account"]);
}

#[test]
fn a_category_separates_parts_in_different_locations() {
    let list = "Part,Qty,Category,Location\nDriver,1,Phillips,N\nDriver,2,Flat,S";
    assert_eq!(stock(list, &[("similar-rows", "separate")]).as_deref(), Ok("1 Driver Phillips N; 2 Driver Flat S"));
}

#[test]
fn a_row_with_several_footprints_is_a_question() {
    let list = "Reference,Value,Footprint,Qty\n\"R1,RN1\",1k,\"R:0603,R:Array\",2";
    assert_contains(&error(list, &[]), &["several footprints"]);
}

#[test]
fn neither_a_price_nor_designators_are_suggested_for_a_missing_column() {
    assert_contains(
        &stock_error("Part,PF (Precio Final),Inical\nA,5,3\nB,7,2", &[]),
        &["\n    --columns quantity=Inical  if that"],
    );
    assert_contains(
        &error("Wo,Was,Qty\n\"R1, R4\",Resistor,2\nR2,Resistor,1\nC1,Capacitor,1", &[]),
        &["--columns part=Was  if that"],
    );
}

#[test]
fn two_spellings_of_a_part_are_a_question() {
    let list = "Part,Qty\nM3 nut,4\nM3  Nut,2\nR 10m,1\nR 10M,1";
    assert_settled(list, ("value", "(spelling)=merge"), "BOARD = 6 M3 nut + 1 R 10m + 1 R 10M");
    assert_contains(&read_with(list, &[("value", "(spelling)=separate")]).0, &["4 M3 nut + 2 M3  Nut"]);
    assert_eq!(super::read("Part,Qty\nPipe 1 1/2,1\nPipe 11/2,1"), ["BOARD = 1 Pipe 1 1/2 + 1 Pipe 11/2"]);
}

#[test]
fn headings_with_subtotals_are_not_parts() {
    let list = "Part,Qty,Price,Total\nFrame,1,7,7\nTube,2,2,4\nLug,1,3,3\nWheel,1,6,6\nRim,1,5,5\nHub,1,1,1";
    assert_settled(list, ("skip-rows", "2,5"), "BOARD = 2 Tube + 1 Lug + 1 Rim + 1 Hub");
}

#[test]
fn a_misspelled_heading_is_recognized() {
    assert_eq!(super::read("Part,Qunatity\nA,2"), ["BOARD = 2 A"]);
    assert_contains(&error("Part,Quality\nA,2", &[]), &["no recognized quantity column"]);
}

#[test]
fn products_and_ingredients_can_be_numbered_separately() {
    let list = "recipe_id,ingredient_id,quantity\n1,2,5\n1,3,1\n2,3,4";
    assert_settled(list, ("value", "(ids)=separate"), "recipe_id 1 = 5 2 + 1 3; recipe_id 2 = 4 3");
    assert_settled(list, ("value", "(ids)=shared"), "1 = 5 2 + 1 3; 2 = 4 3");
}

#[test]
fn a_rate_is_offered_as_the_missing_quantity() {
    assert_contains(&error("Parent,Child,Rate\nA,B,2\nC,B,5", &[]), &["--columns quantity=Rate"]);
}

#[test]
fn the_value_of_stock_does_not_name_it() {
    assert_contains(&stock_error(",Quantity,Rate,Value\nFan,2,3,6\nHub,1,4,4", &[]), &["no recognized part column"]);
}

#[test]
fn a_translated_description_names_numbered_parts() {
    assert_eq!(stock("Codigo do produto;Descricao do produto;Quantidade\n1;Pao;5", &[]).as_deref(), Ok("5 Pao"));
}

#[test]
fn the_value_of_stock_is_offered_as_its_line_total() {
    assert_contains(&stock_error("Name,Qty,Value\nNut,4,2.00\nBolt,1,0.50", &[]), &["--columns line-total=Value"]);
}

#[test]
fn a_size_is_added_to_a_name_that_has_its_letter() {
    let list = "sku,size,on_hand\nSKU1,S,1\nSKU1,M,4";
    assert_eq!(stock(list, &[("similar-rows", "separate")]).as_deref(), Ok("1 SKU1 S; 4 SKU1 M"));
}

#[test]
fn assemblies_can_be_the_parts_of_the_product() {
    let list = "Assembly,Part,Qty\nPump,Valve,2\nValve,Ball,1";
    assert_contains(&read_with(list, &[]).1, &["--product has no effect"]);
    let expected = "BOARD = 5 Fuse + 1 Pump; Pump = 2 Valve; Valve = 1 Ball";
    assert_settled(format!("{list}\n,Fuse,5"), ("value", "(assemblies)=parts"), expected);
}

#[test]
fn a_column_that_is_always_the_quantity_times_the_price_is_the_line_total() {
    let list = "Part,Qty,Price,Outlay\nA,2,1.50,3.00\nB,3,2.00,6.00\nC,4,2.50,10.00";
    assert_eq!(stock(list, &[]).as_deref(), Ok("2 A; 3 B; 4 C"));
    assert_contains(&stock_error(&list.replace("10.00", "11.00"), &[]), &["\"Outlay\" is not read"]);
}

#[test]
fn an_assembly_that_is_listed_twice_is_a_question() {
    let list = "Parent,Part,Qty,Notes\nP,A,1,\nP,B,2,\nQ,A,7,\nP,A,1,new\nP,B,2,";
    assert_settled(list, ("skip-rows", "5-6"), "P = 1 A + 2 B; Q = 7 A");
}

#[test]
fn ascending_ids_are_not_suggested_as_the_quantity() {
    assert_contains(&stock_error("1,Cable,444\n7,Lamp,40\n39,Diary,12", &[]), &["'part=#2,quantity=#3'  if that"]);
}

#[test]
fn a_translated_reorder_point_is_read_next_to_known_headings() {
    let list = "Nome;Quantidade;Quantidade mínima\nPão;8;100\nBatata;6;15";
    let (_, report) = super::import(&super::options(&[], &[list.as_bytes()], None));
    assert_contains(&report, &["\"Quantidade mínima\" as minimum"]);
}

#[test]
fn a_numbered_recipe_can_have_named_ingredients() {
    assert_eq!(
        super::read("recipe_id,ingredient_name,amount\n7,Egg,2\n7,Ham,1\n8,Egg,4"),
        ["7 = 2 Egg + 1 Ham", "8 = 4 Egg"]
    );
}

#[test]
fn designators_next_to_values_are_not_names() {
    let list = "Part,Value\nC1,47p\nC2,47p\nR1,10k";
    assert_settled(list, ("columns", "designators=Part"), "BOARD = 2 47p + 1 10k");
    assert_eq!(read_with(list, &[("missing-quantity", "1")]).0, "BOARD = 2 47p + 1 10k");
    assert_eq!(super::read("Name,Value,Count\n\"C1, C2\",47p,2\nR1,10k,1"), ["BOARD = 2 47p + 1 10k"]);
}

#[test]
fn a_component_that_is_not_connected_is_a_question() {
    assert_settled("Designator,Value\nC1,47p\nR1,N.C", ("skip-rows", "3"), "BOARD = 1 47p");
}

#[test]
fn any_heading_of_dates_is_offered_as_the_expiry() {
    assert_contains(
        &stock_error("Part,Qty,Håller till datum\nA,4,2019\nB,1,2021", &[]),
        &["'expiry=Håller till datum'"],
    );
}

#[test]
fn an_assembly_in_another_spelling_is_a_question() {
    let list = "Parent,Part,Qty\nBike,Wheel,2\nwheel,Spoke,10";
    assert_settled(list, ("value", "(spelling)=merge"), "Bike = 2 Wheel; Wheel = 10 Spoke");
}

#[test]
fn columns_and_gaps_that_change_the_result_are_questions() {
    assert_contains(&stock_error("Part,Qty,Code Date\nA,4,2020-01-01", &[]), &["expiry=Code Date"]);
    assert_contains(&error("Part,Qty,Assembled\nA,4,Yes\nB,1,No", &[]), &["placed=Assembled"]);
    assert_contains(&stock_error("Part,Qty,Price,Total\nA,5,2,10\nA,4,,\nTotal,,,10", &[]), &["no value"]);
}

#[test]
fn coincidences_do_not_stop_a_correct_list() {
    let columns = [("columns", "assembly-number=Product ID,number=Component ID")];
    assert_eq!(read_with("Product ID,Component ID,Qty\n100,200,2\n200,300,3", &columns).0, "100 = 2 200; 200 = 3 300");
    assert_eq!(
        super::read("Part,Qty,Price,Total\nA,1,20,20\nB,1,10,10\nC,1,6,6\nD,1,4,4"),
        ["BOARD = 1 A + 1 B + 1 C + 1 D"]
    );
    assert_eq!(stock("Part,Qty,Cost Unit\nA,7,10\nB,10,1", &[]).as_deref(), Ok("7 A; 10 B"));
}

#[test]
fn a_line_total_can_be_that_of_the_minimum_order() {
    assert_eq!(super::read("Part,Qty,MOQ,Price,Total\nA,4,50,0.40,20.00"), ["BOARD = 4 A"]);
}

#[test]
fn an_ignored_column_still_marks_the_lines_that_the_user_makes_optional() {
    let options = super::options(&[b"Part,Qty,Remarks\nA,1,Optional\nB,2,"], &[], Some("P"));
    let (catalogue, _) =
        super::import(&super::with(options, &[("ignore-columns", "Remarks"), ("value", "(optional)=yes")]));
    let boms = catalogue.expect("a catalogue").boms;
    assert_eq!(Vec::from_iter(boms.values().flat_map(|it| &it.lines).map(|it| it.optional)), [true, false]);
}

#[test]
fn a_line_total_for_several_products_requires_a_factor() {
    let list = "Part,Qty,Price 10 PCS\nA,2,1.28";
    assert_contains(&error(list, &[("columns", "line-total=Price 10 PCS")]), &["'Price 10 PCS=0.1'"]);
}

#[test]
fn a_note_that_a_part_is_not_used_is_a_question() {
    assert_settled("Part,Qty,Notes\nA,2,Not painted\nB,1,Not used for this station", ("skip-rows", "3"), "BOARD = 2 A");
}
