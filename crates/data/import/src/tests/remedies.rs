//! Malformed and unusual rows, which the advised options import without an edit to the file.

use super::answers::stock_error;
use super::books::assert_contains;
use super::journals::legs;
use super::stock_and_suppliers::stock;
use super::{assert_settled, bills, error, import, options, read_with, with};

#[test]
fn a_line_with_a_misplaced_quote_is_kept_or_skipped() {
    let file = "Part,Qty,Note\nTie,20,\"Any store\n\"3\" pipe\",2,\"Cut, then bend\"\nNut,1,\"Steel\"";
    assert_settled(file, ("keep-rows", "2-3"), "BOARD = 20 Tie + 2 3\" pipe + 1 Nut");
    assert_settled(file, ("skip-rows", "2-3"), "BOARD = 1 Nut");
    let journal = "Date,Account,Amount,Memo\n2024-01-31,a,5,\"Rent\n2024-01-31,b,-5,Rent";
    assert_contains(&legs("", journal, &[]), &["--keep-rows 2"]);
    assert_eq!(legs("", journal, &[("keep-rows", "2")]), "a > b 500 USD");
}

#[test]
fn a_shortened_part_number_is_replaced() {
    let file = "Part number,Qty\n6.93071E+11,2";
    assert_contains(&error(file, &[]), &["--value TEXT=NUMBER"]);
    assert_eq!(read_with(file, &[("value", "6.93071E+11=693071010811")]).0, "BOARD = 2 693071010811");
}

#[test]
fn negative_stock_is_counted_as_zero_on_request() {
    let file = "Item,Qty\nGlue,-3\nTape,4";
    assert_contains(&stock_error(file, &[]), &["--value '(negative)=0'"]);
    assert_eq!(stock(file, &[("value", "(negative)=0")]).as_deref(), Ok("0 Glue; 4 Tape"));
}

#[test]
fn each_row_of_a_flat_list_can_have_its_own_batch_size() {
    let file = b"Part,Qty,Enough for\nSheet,1,3\nGlue,1,2\nBolt,4,1";
    let options = with(options(&[file], &[], Some("BOARD")), &[("columns", "makes=Enough for")]);
    let catalogue = import(&options).0.expect("a catalogue");
    assert_eq!(bills(&catalogue), ["BOARD = 1 Sheet + 1.5 Glue + 12 Bolt"]);
    assert_eq!(Vec::from_iter(catalogue.boms.values().map(|it| it.output.to_string())), ["3"]);
}

#[test]
fn a_row_with_a_price_is_no_header() {
    let file = "Name,Price,Quantity,Taxable,Featured\nSoap,$1.00,2,No,No\nGum,$2.00,,No,No\nTea,$3.00,1,No,No";
    assert_eq!(stock(file, &[("missing-quantity", "0")]).as_deref(), Ok("2 Soap; 0 Gum; 1 Tea"));
}

#[test]
fn a_kept_row_without_a_name_is_no_total() {
    let file = "Reference,Value,Quantity\n\"_1, _2\",,2\nR1,10k,1";
    assert_settled(file, ("keep-rows", "2"), "BOARD = 2 _1, _2 + 1 10k");
}

#[test]
fn one_number_in_two_categories_is_a_question() {
    let file = "SKU,On hand,Category\nV-1,2,Skates\nV-1,3,Shoes";
    assert_contains(&stock_error(file, &[]), &["--similar-rows separate"]);
    assert_eq!(stock(file, &[("similar-rows", "separate")]).as_deref(), Ok("2 V-1 Skates; 3 V-1 Shoes"));
}

#[test]
fn a_month_with_a_short_year_requires_a_confirmation() {
    assert_eq!(stock("Item,Qty,Expiry\nGlue,1,Feb 2040", &[]).as_deref(), Ok("1 Glue 2040-02-29"));
    for month in ["Jan-27", "27-Jan", "01/27"] {
        let file = format!("Item,Qty,Expiry\nGlue,1,{month}");
        assert_contains(&stock_error(&file, &[]), &["--value '(expiry)=month'"]);
        assert_eq!(stock(&file, &[("value", "(expiry)=month")]).as_deref(), Ok("1 Glue 2027-01-31"));
    }
}

#[test]
fn a_note_against_placing_a_part_is_a_question() {
    let file = |note: &str| format!("Part,Qty,Instructions\nFuse,1,\nHeader,2,{note}");
    assert_eq!(read_with(file("Do Not Assemble"), &[]).0, "BOARD = 1 Fuse");
    for note in ["Don't solder", "Debug port (not to be fitted)", "No longer needed", "Test point; leave empty"] {
        assert_settled(file(note), ("skip-rows", "3"), "BOARD = 1 Fuse");
    }
    for note in ["Do not solder by hand", "No load current of 5 mA", "Do not use threadlocker", "No assembly required"]
    {
        assert_eq!(read_with(file(note), &[]).0, "BOARD = 1 Fuse + 2 Header");
    }
}

#[test]
fn a_partly_blocked_lot_is_split_on_request() {
    let file = "Item,Lot,Qty,Inspection qty\nGlue,B1,5,2";
    assert_contains(&stock_error(file, &[]), &["--value '(blocked-lot)=split'"]);
    let settings = [("columns", "blocked-extra=Inspection qty"), ("value", "(blocked-lot)=split")];
    assert_eq!(stock(file, &settings).as_deref(), Ok("5 Glue B1; 2 Glue B1-HOLD blocked"));
}

#[test]
fn vouchers_that_balance_after_rounding_stay_separate() {
    let rows = ["1,a,5.0001", "1,b,-5", "2,a,2.9999", "2,b,-3"];
    let journal = format!("Date,Voucher,Account,Amount\n2024-01-31,{}", rows.join("\n2024-01-31,"));
    assert_contains(&legs("", &journal, &[]), &["--value '(imbalance)=round'"]);
    let settings = [("value", "(imbalance)=round")];
    assert_eq!(legs("", &journal, &settings), "a > b 500 USD, a > b 300 USD");
    assert_eq!(legs("", journal.replace(",2,", ",,").replace(",1,", ",,"), &settings), "a > b 500 USD, a > b 300 USD");
    assert_contains(&legs("", journal.replace("5.0001", "5.006"), &settings), &["does not balance"]);
}

#[test]
fn a_row_that_is_commented_out_is_a_question() {
    assert_settled("Part,Qty\n#4 screw,2\n# foot_01,1\n//toe,5", ("skip-rows", "3-4"), "BOARD = 2 #4 screw");
    assert_settled("Designator,Value\nR1,10k\n#R2,22k", ("skip-rows", "3"), "BOARD = 1 10k");
}

#[test]
fn an_unquoted_separator_is_found_and_repaired() {
    let file = |row: &str| format!("Part,Qty,Price,Note\nNut,1,2,\nPin,1,3,\n{row}");
    assert_contains(&error(file("Rivet,1,200,4,"), &[]), &["line 4: found 5 fields"]);
    assert_settled(file("Rivet,1,4,,"), ("keep-rows", "4"), "BOARD = 1 Nut + 1 Pin + 1 Rivet");
    let join = ("value", "(separators)=text");
    assert_settled(file("Rod, brass,2,4,Cut"), join, "BOARD = 1 Nut + 1 Pin + 2 Rod, brass");
    let journal = "Date,Memo,Account,Amount\n2024-01-31,Rent, May,a,5\n2024-01-31,Rent, May,b,-5";
    assert_contains(&legs("", journal, &[]), &["--value '(separators)=text'"]);
    assert_eq!(legs("", journal, &[join]), "a > b 500 USD");
}

#[test]
fn a_line_that_only_resembles_a_header_is_skipped() {
    let file = "Part,Qty,Unit\nNut,1,pcs\nName,,UOM\nPin,2,pcs";
    assert_contains(&error(file, &[]), &["--skip-rows 3 if"]);
    assert_settled(file, ("skip-rows", "3"), "BOARD = 1 Nut + 2 Pin");
}

#[test]
fn the_sections_of_a_general_ledger_name_its_accounts() {
    let rows = [
        ",,Date,Amount",
        "Bank,,,",
        ",,2024-01-31,-7",
        "Total Bank,,,-7",
        "Rent,,,",
        ",Shop,,",
        ",,2024-01-31,5",
        ",Total Shop,,5",
        ",Rent - Other,,",
        ",,2024-01-31,2",
        ",Total Rent - Other,,2",
        "Total Rent,,,7",
    ];
    assert_contains(&legs("", rows.join("\n"), &[]), &["--value '(sign)=normal'"]);
    let paged = rows.join("\n").replace("Total Bank,,,-7", "Page 2,,,");
    assert_contains(&legs("", paged, &[]), &["requires the columns"]);
    assert_eq!(
        legs("", rows.join("\n"), &[("value", "(sign)=debit")]),
        "Rent:Shop > Bank 500 USD, Rent > Bank 200 USD"
    );
    assert_contains(&legs("", rows[..10].join("\n"), &[]), &["requires the columns"]);
}

#[test]
fn the_closing_stock_is_checked_against_its_own_movements() {
    let file = "Item,Opening,In,Out,Closing stock,Opening,In,Out,Closing stock\nGlue,1,2,1,2,5,3,2,6";
    let settings = [("columns", "quantity=#9")];
    assert_eq!(stock(file, &settings).as_deref(), Ok("6 Glue"));
    assert_contains(&stock_error(&file.replace('6', "7"), &settings), &["--ignore-columns '#6'"]);
}

#[test]
fn accounts_that_share_a_name_are_told_apart_by_their_codes() {
    for header in ["Date,Account code,Account name,Amount", "Date,GL Account,Account name,Amount"] {
        let journal = format!("{header}\n2024-01-31,1122,Other,5\n2024-01-31,2203,Other,-3\n2024-01-31,1000,Cash,-2");
        assert_contains(&legs("", &journal, &[]), &["--value '(codes)=separate'"]);
        let expected = "Other (1122) > Other (2203) 300 USD, Other (1122) > Cash 200 USD";
        assert_eq!(legs("", &journal, &[("value", "(codes)=separate")]), expected);
    }
}

#[test]
fn scattered_rows_are_grouped_by_date_and_voucher() {
    let rows = ["01-31,1,a,5", "01-31,2,a,3", "02-29,1,a,2", "01-31,1,b,-5", "01-31,2,b,-3", "02-29,1,b,-2"];
    let journal = format!("Date,Voucher,Account,Amount\n2024-{}", rows.join("\n2024-"));
    assert_contains(&legs("", &journal, &[]), &["--value '(group)=Voucher'"]);
    assert_eq!(legs("", &journal, &[("value", "(group)=Voucher")]), "a > b 500 USD, a > b 300 USD, a > b 200 USD");
}

#[test]
fn an_invalid_date_is_replaced() {
    let journal = "Date,Account,Amount\n31-Jun-2025,a,5\n,b,-5";
    assert_contains(&legs("", journal, &[]), &["--value TEXT=YYYY-MM-DD"]);
    assert_eq!(legs("", journal, &[("value", "31-Jun-2025=2025-06-30")]), "a > b 500 USD");
    assert_eq!(legs("", journal.replace("31-Jun-2025", "June 1st 2025"), &[]), "a > b 500 USD");
}

#[test]
fn variants_with_their_own_product_ids_are_separate_products() {
    let file = "ProductId,ProductName,Variant,Ingredient,QtyPerServing\nP1,Tea,Hot,Leaf,2\nP2,Tea,Iced,Leaf,3";
    assert_settled(file, ("similar-rows", "merge"), "Tea = 2 Leaf; Tea = 3 Leaf");
}

#[test]
fn subaccounts_can_follow_the_total_of_their_parent() {
    let section = |name: &str, sign: &str| {
        format!(
            "{name},,\n,2024-01-31,{sign}1\nTotal for {name},,{sign}1\n  Fuel,,\n,2024-01-31,{sign}2\n  \
             Total for Fuel,,{sign}2\nTotal for {name} with sub-accounts,,{sign}3\n"
        )
    };
    let ledger = format!(",Date,Amount\n{}{}", section("Car", ""), section("Van", "-"));
    assert_eq!(legs("", &ledger, &[("value", "(sign)=debit")]), "Car > Van 100 USD, Car:Fuel > Van:Fuel 200 USD");
    assert_contains(&legs("", ledger.replace("  ", ""), &[]), &["requires the columns"]);
}

#[test]
fn the_designators_of_both_sides_are_counted() {
    let file = "Value,Designator,Bottom\n100n,\"C1,C2\",C2 C3\n10k,,R1";
    assert_settled(file, ("columns", "designators=Designator,designators=Bottom"), "BOARD = 3 100n + 1 10k");
}

#[test]
fn the_end_of_a_matrix_is_not_guessed() {
    let file = "Part,Basic,Extended\nLeg,4,6";
    assert_contains(&error(file, &[("value", "(products)=Basic")]), &["--value Extended=quantities"]);
    assert_eq!(
        read_with(file, &[("value", "(products)=Basic;Extended=quantities")]).0,
        "Basic = 4 Leg; Extended = 6 Leg"
    );
    let file = "Product,Leg,Cap (M),Size\nDesk,4,2,120";
    assert_contains(&error(file, &[("value", "(components)=Leg")]), &["Size=other", "Cap (M)=unit"]);
    assert_eq!(read_with(file, &[("value", "(components)=Leg;Size=other;Cap (M)=size")]).0, "Desk = 4 Leg + 2 Cap (M)");
}

#[test]
fn two_bills_of_one_product_are_not_added_up() {
    for heading in ["Bill of Materials ID", "Company"] {
        let file = format!("Assembly,Part,Qty,{heading}\nDesk,Leg,4,A\nDesk,Top,1,A\nDesk,Foot,2,B\nDesk,Pane,1,B");
        assert_contains(&error(file, &[]), &[heading]);
    }
}

#[test]
fn currencies_are_exchanged_within_one_account() {
    let rows = ["1,a,5,EUR", "1,a,-6,USD", "2,a,7,EUR", "2,a,-8,USD"];
    let journal = format!("Date,Id,Account,Amount,Currency\n2024-01-31,{}", rows.join("\n2024-01-31,"));
    let settings = [("conversion-account", "fx"), ("new-asset", "EUR=2")];
    assert_contains(&legs("", journal, &settings), &["a > fx 500 EUR", "fx > a 800 USD"]);
}

#[test]
fn sizes_that_share_their_digits_are_different_parts() {
    let file = "Item,Width,Length,Qty\nPlate,1,150,2\nPlate,11,50,3";
    assert_eq!(stock(file, &[]).as_deref(), Ok("2 Plate 1 150; 3 Plate 11 50"));
}

#[test]
fn a_rare_label_is_a_question() {
    let others: String = (1..=10).map(|number| format!("\n,Bag {number},1")).collect();
    let file = format!("Label,Description,Qty\nCSPE,Gown,2{others}");
    assert_contains(&stock_error(&file, &[]), &["--ignore-columns Label", "--columns part=Label"]);
    assert_contains(&stock(&file, &[("ignore-columns", "Label")]).expect("stock"), &["2 Gown"]);
}

#[test]
fn a_line_gets_its_own_quantity() {
    assert_settled("Part,Qty,\nNut,2,\nBolt,,3", ("value", "(line 3)=3"), "BOARD = 2 Nut + 3 Bolt");
}

#[test]
fn a_row_without_a_name_is_named_after_another_cell() {
    assert_settled("Part,Qty,Link\nFir,2,Beam 4x8\n,1,Wood glue", ("keep-rows", "3"), "BOARD = 2 Fir + 1 Wood glue");
    let file = "Reference,Value,Footprint,Qty\nR1,10k,0603,1\n,,Pin header,";
    assert_contains(&error(file, &[]), &["--keep-rows 3"]);
    assert_eq!(
        read_with(file, &[("keep-rows", "3"), ("missing-quantity", "1")]).0,
        "BOARD = 1 10k 0603 + 1 Pin header"
    );
}

#[test]
fn a_leading_material_column_names_the_parts_if_some_have_nothing_else() {
    assert_eq!(
        read_with("Material,Description,Qty\nCable,for camera,1\nZip tie,,4", &[]).0,
        "BOARD = 1 Cable + 4 Zip tie"
    );
}

#[test]
fn a_section_can_be_optional() {
    let file = b"Part,Qty\nNut,2\nOptional:\nLamp,1";
    let catalogue =
        import(&with(options(&[file], &[], Some("P")), &[("value", "Optional:=optional")])).0.expect("parts");
    assert_eq!(Vec::from_iter(catalogue.boms.values().flat_map(|it| &it.lines).map(|it| it.optional)), [false, true]);
}

#[test]
fn a_heading_with_a_subtotal_becomes_an_assembly() {
    let file = "Part,Qty,Price,Total\nSensor,,Total sensor:,6\nNut,2,3,6";
    assert_settled(file, ("value", "Sensor=new-assembly"), "BOARD = 1 Sensor; Sensor = 2 Nut");
}

#[test]
fn an_approximate_total_shows_that_prices_are_line_totals() {
    let file = "Item,Note,Price,Qty\nBoard,,38,1\nScrew,,~2.50,31\nTOTAL COST,without tools,~39,-";
    assert_contains(&error(file, &[]), &["adds up the prices", "--columns line-total=Price"]);
}

#[test]
fn a_lot_with_two_expiry_dates_is_split_on_request() {
    let file = "Item,Lot,Expiry,Qty\nGlue,A,2040-01-31,3\nGlue,A,2041-01-31,4";
    let error = import(&options(&[], &[file.as_bytes()], None)).0.expect_err("a conflict");
    assert_contains(&error, &["--value '(lots)=separate'"]);
    let expected = "3 Glue A 2040-01-31; 4 Glue A-2041-01-31 2041-01-31";
    assert_eq!(stock(file, &[("value", "(lots)=separate")]).as_deref(), Ok(expected));
}

#[test]
fn an_account_without_an_amount_takes_the_rest_on_request() {
    let journal = "Date,Account 1,Amount 1,Account 2,Amount 2\n2024-01-31,a,-4,b,\n2024-02-01,a,,c,8";
    assert_contains(&legs("", journal, &[]), &["--value '(blank)=rest'"]);
    assert_eq!(legs("", journal, &[("value", "(blank)=rest")]), "b > a 400 USD, c > a 800 USD");
}

#[test]
fn a_cost_summary_below_the_parts_is_another_table() {
    let file =
        "Name,Qty,Unit Price,,\nBase,1,2,,\n\nTotal cost:,Electrical,Mechanical,Net,Unit Cost\n1 unit,40,2,42,42";
    assert_settled(file, ("skip-rows", "4-5"), "BOARD = 1 Base");
}

#[test]
fn a_lone_account_takes_the_rest_on_request() {
    let journal = "Date,Account,Amount\n2024-01-08,a,5\n,b,\n2024-01-08,c,-5\n,d,";
    assert_eq!(legs("", journal, &[("value", "(blank)=rest")]), "a > b 500 USD, d > c 500 USD");
}

#[test]
fn a_mapping_file_has_no_quantities_of_lines() {
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("mapping.toml");
    let mut answers = crate::Answers::default();
    answers.add("value", "(line 3)=50;Q2=blocked");
    answers.save(&path).expect("a file");
    assert_eq!(Vec::from_iter(crate::Answers::load(&path).expect("a mapping").pairs()), [("value", "Q2=blocked")]);
}

#[test]
fn columns_with_one_heading_become_locations_by_position() {
    let result = stock("Item,Closing,Closing\nGlue,3,4", &[("value", "#2=location;#3=location")]);
    assert_eq!(result.as_deref(), Ok("3 Glue Closing 2; 4 Glue Closing 3"));
}

#[test]
fn words_that_may_exclude_a_row_are_questions() {
    assert_contains(&stock_error("Item,Qty,Amazon Disposition\nA,1,Sellable\nB,2,Unsellable", &[]), &["Disposition"]);
    assert_contains(&error("Part,Qty,Notes\nA,1,\nB,1,Do not mount on this board", &[]), &["--skip-rows 3"]);
}

#[test]
fn a_code_that_differs_from_the_chart_can_be_another_account() {
    let chart = "code,name,type\n1000,Cash,asset\n5100,Rent,expense";
    let journal = "date,account_code,account_name,debit,credit\n2024-01-31,6000,Rent,5,\n2024-01-31,1000,Cash,,5";
    assert_contains(&legs(chart, journal, &[]), &["--value '(codes)=separate'"]);
    assert_contains(&legs(chart, journal, &[("value", "(codes)=separate")]), &["Rent (6000)", "500 USD"]);
}

#[test]
fn the_advice_about_a_value_works_whatever_characters_it_has() {
    for status in ["a=b;c", "a;b=c", "a\\", "a\\;b"] {
        let file = format!("Item,Qty,Status\nA,1,OK\nB,2,\"{status}\"");
        let error = stock_error(&file, &[]);
        let option = error.lines().find(|line| line.contains("=blocked")).and_then(|it| it.trim().split("  ").next());
        let (_, value) = option.and_then(crate::base::question::split_option).expect("an option");
        assert!(stock(&file, &[("value", &value)]).is_ok(), "{value}");
    }
}
