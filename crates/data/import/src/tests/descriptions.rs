//! Headings, names and descriptions that change what a row or a column means.

use super::answers::stock_error;
use super::books::{self, assert_contains};
use super::{assert_settled, catalogue, error, import, options, read, with};

#[test]
fn a_heading_that_names_a_component_can_make_it_an_assembly() {
    for header in ["", "Part,Qty\n"] {
        let list = format!("Part,Qty\nUNITB,2\nNut,1\nUnit B:\n{header}Pin,3");
        assert_settled(&list, ("value", "Unit B:=assembly"), "BOARD = 2 UNITB + 1 Nut; UNITB = 3 Pin");
        assert_settled(&list, ("value", "Unit B:=exclude"), "BOARD = 2 UNITB + 1 Nut");
        assert_settled(&list, ("value", "Unit B:=include"), "BOARD = 2 UNITB + 1 Nut + 3 Pin");
    }
    assert_eq!(read("Part,Qty\nMotor:\nMotor,1\nNut,2"), ["BOARD = 1 Motor + 2 Nut"]);
}

#[test]
fn a_part_that_may_be_unused_or_optional_is_a_question() {
    for value in ["n/a", "Not used (jumper)"] {
        assert_settled(
            format!("Designator,Value,Package\nR1,1k,A\nR2,{value},A"),
            ("skip-rows", "3"),
            "BOARD = 1 1k A",
        );
    }
    let list = "Part,Qty,Description\nA,1,Clock (optional)\nB,1,Case with optional lid";
    assert_contains(&error(list, &[]), &["(optional)=yes", "--keep-rows 2 "]);
    let options = with(options(&[list.as_bytes()], &[], Some("P")), &[("value", "(optional)=yes")]);
    let boms = import(&options).0.expect("a catalogue").boms;
    assert!(boms.values().flat_map(|it| &it.lines).map(|it| it.optional).eq([true, false]));
}

#[test]
fn names_come_from_the_cells_that_have_one() {
    assert_eq!(read("Part,Value,Qty\nBuzzer,N/A,1"), ["BOARD = 1 Buzzer N/A"]);
    assert_eq!(read("Designator,Footprint,Comment,Name\nD1,SMA,M7,M7\nH1,TH,Pin,"), ["BOARD = 1 M7 SMA + 1 Pin TH"]);
    assert!(
        catalogue(&[], &[b"part_id,description,stock\nV-9,Valve,1"], None)
            .parts
            .iter()
            .all(|(key, part)| key.1 == "V-9" && part.name == "Valve")
    );
    assert_contains(&stock_error("type,quantity,batch\nPad,4,B-1\nPad,5,B-2", &[]), &["part=type"]);
}

#[test]
fn columns_that_the_file_explains_are_no_questions() {
    assert_eq!(read("Qty,Qty * 10,Value,Device,Package\n2,20,1k,RES,A"), ["BOARD = 2 1k A"]);
    assert_contains(&error("Part,Qty,Qty * 10\nA,2,20\nB,1,12", &[]), &["\"Qty * 10\" is not read"]);
    assert_eq!(read("Part,Qty,example.com price per unit\nCapacitors (X7R):\nA,2,0.5"), ["BOARD = 2 A"]);
    let list = b"SKU,Zork,Min stock,Reorder level,Stock,Unit of quantity\nPS-1,PS,1,2,5,kg\nAC-1,AC,2,3,7,set";
    assert_eq!(catalogue(&[], &[list], None).parts.len(), 2);
}

#[test]
fn a_lone_name_is_one_question() {
    assert_eq!(error("Part,Qty,Price\nPower,,\nCell,1,2", &[]).matches("--skip-rows 2").count(), 1);
}

#[test]
fn the_only_free_text_is_the_memo_and_changes_no_key() {
    let read = |heading: &str| {
        let journal = format!("Date,Debit,Credit,Amount,{heading}\n2024-01-01,Cash,Sales,5,Sold two books");
        books::read_with("", &journal, books::options()).expect("books")
    };
    let without = read("Customer");
    assert!(!without.transactions[0].contains("Sold"));
    for contents in ["Label", "Zork"].map(read) {
        assert_contains(&contents.transactions[0], &["[Sold two books]"]);
        assert_eq!(contents.keys, without.keys);
    }
}

#[test]
fn a_journal_without_a_layout_gets_its_corrections_at_once() {
    let journal = "Date,Description,DR+,CR+\nmay 2,,5,\nmay 2,,,5";
    let error = books::read_with("", journal, books::options()).expect_err("no accounts");
    assert_contains(&error, &["\"DR+\" as debit", "with their year"]);
}
