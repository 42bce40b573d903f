//! Abbreviated headings, and columns that a complete header must not hide.

use super::answers::stock_error;
use super::books::{self, assert_contains};
use super::journals::legs;
use super::stock_and_suppliers::stock;
use super::{assert_settled, bills, catalogue, error, import, options, read_with, with};

fn transactions(journal: &str) -> Vec<String> {
    books::read_with("", journal, books::options()).expect("valid books").transactions
}

#[test]
fn abbreviated_and_joined_headings_are_read() {
    for header in ["tran_date,ACCNT,TRANS_AMT", "TRANDATE,ACCTID,TRANSAMT", "Date,G/L Account No.,Amount"] {
        assert_eq!(legs("", format!("{header}\n2024-01-31,a,5\n2024-01-31,b,-5"), &[]), "a > b 500 USD");
    }
    assert_eq!(stock("prod_no,prod_qoh\nA-1,4", &[]).as_deref(), Ok("4 A-1"));
}

#[test]
fn a_less_usual_heading_is_read_if_the_books_balance() {
    let read = |header: &str| legs("", format!("{header}\n2024-01-31,a,5,USD\n2024-01-31,b,-5,USD"), &[]);
    assert_eq!(read("pay_date,Natural account,Monetary amount,Currency"), "a > b 500 USD");
    for header in [
        "Due date,Account,Amount,Currency",
        "Date,Account,Tax amount,Currency",
        "Date,Account,Base amount,Currency",
        "Date,Account,Converted amount,Currency",
        "Void date,Account,Amount,Currency",
        "Date,Description,Amount,Currency",
    ] {
        assert_contains(&read(header), &["requires the columns"]);
    }
}

#[test]
fn the_parts_of_a_voucher_form_one_transaction() {
    for heading in ["Voucher", "Asiento", "journal_ref"] {
        let rows = ["1,a,5", "1,b,-5", "1,c,3", "1,d,-3", "2,a,7", "2,b,-7", "2,c,7", "2,a,-7"];
        let journal = format!("Date,{heading},Account,Amount\n2024-01-31,{}", rows.join("\n2024-01-31,"));
        let expected = ["a > b 500 USD, c > d 300 USD", "a > b 700 USD, c > a 700 USD"];
        assert_eq!(transactions(&journal), expected.map(|legs| format!("2024-01-31 [] [] {legs}")), "{heading}");
    }
}

#[test]
fn codes_and_names_describe_their_accounts() {
    for header in ["Date,Code,Account,Amount", "Date,GL Account,Account Description,Amount"] {
        let journal = format!("{header}\n2024-01-31,1000,Cash,5\n2024-01-31,4000,Sales,-5");
        assert_eq!(transactions(&journal), ["2024-01-31 [] [] Cash > Sales 500 USD"]);
    }
}

#[test]
fn opening_stock_is_the_quantity_unless_it_has_changed() {
    assert_eq!(stock("Part,initial_on_hand\nA,4", &[]).as_deref(), Ok("4 A"));
    assert_contains(&stock_error("Part,Opening stock,Total Sales\nA,4,1", &[]), &["no recognized quantity"]);
}

#[test]
fn a_count_or_a_site_that_changes_the_stock_is_a_question() {
    assert_contains(&stock_error("Part,System Qty,Counted Qty\nA,4,3", &[]), &["quantity=Counted Qty"]);
    let list = "Part,Qty,Site ID,Shelf\nA,4,N1,S1\nB,2,N2,S1\nC,3,N1,S2";
    assert_contains(&stock_error(list, &[]), &["location=Site ID"]);
}

#[test]
fn assemblies_can_refer_to_the_codes_of_their_components() {
    let list = "Baugruppe,Komponente,Benennung,Menge\nP1,B1,Rad,2\nB1,T1,Speiche,36";
    assert_eq!(bills(&catalogue(&[list.as_bytes()], &[], None)), ["P1 = 2 Rad", "Rad = 36 Speiche"]);
}

#[test]
fn a_number_next_to_designators_may_be_the_quantity() {
    let list = "Designator,Component,Number,Unit cost,Total cost\nP1,Holder,2,3,6\nP2,Rod,1,4,4";
    assert_eq!(read_with(list, &[]).0, "BOARD = 2 Holder + 1 Rod");
    assert_contains(&error("Designator,Component,Number\nP1,A,2\nP2,B,1\nP3,C,2", &[]), &["quantity=Number"]);
}

#[test]
fn a_flat_list_may_have_several_products_or_list_them_as_rows() {
    assert_contains(&error("Style No,Part,Qty\nS1,A,2\nS1,B,1\nS2,C,4", &[]), &["assembly=Style No"]);
    assert_contains(&error("Part,Type,Qty\nA,Output,1\nB,Input,2", &[]), &["status=Type"]);
}

#[test]
fn dollars_in_chinese_are_not_yuan() {
    assert_eq!(read_with("名称,数量,单价(美元)\nA,2,3", &[]).0, "BOARD = 2 A");
}

#[test]
fn ids_that_describe_the_entries_are_also_their_memos() {
    let journal =
        "Date,Transaction,Debit account,Credit account,Amount\n2024-01-31,Paid rent,a,b,5\n2024-02-29,Paid power,a,b,5";
    assert_eq!(transactions(journal)[1], "2024-02-29 [] [Paid power] a > b 500 USD");
}

#[test]
fn stock_keeps_its_names_and_its_value() {
    let parts = catalogue(&[], &[b"SKU,Generic Name,Qty,Stock value\nA-1,Salt,4,10.00"], None).parts;
    let part = parts.values().next().expect("a part");
    let cost = part.cost.as_ref().expect("a cost");
    assert_eq!(format!("{} {}/{}", part.name, cost.amount, cost.per), "Salt 10/4");
    assert_contains(&stock_error("Part,Qty,Trade Price\nA,4,2.50", &[]), &["price=Trade Price"]);
}

#[test]
fn a_quantity_can_be_a_ratio_or_follow_from_the_amounts() {
    for list in ["Part,Qty/Unit\nA,4\nB,2", "Part,Nos,Rate,Amount\nA,4,5,20\nB,2,3,6"] {
        assert_eq!(read_with(list, &[]).0, "BOARD = 4 A + 2 B");
    }
}

#[test]
fn models_in_the_first_column_may_be_products() {
    assert_contains(&error("Model,Part,Qty\nX,A,1\nX,B,2\nY,C,3\nY,D,4", &[]), &["assembly=Model"]);
}

#[test]
fn movements_with_one_number_form_one_transaction() {
    let journal = "No,Date,Debit account,Credit account,Amount\n3,2024-01-31,a,b,5\n3,2024-01-31,c,b,2";
    assert_eq!(transactions(journal), ["2024-01-31 [3] [] a > b 500 USD, c > b 200 USD"]);
}

#[test]
fn a_flag_or_a_title_can_concern_all_rows() {
    assert_contains(
        &legs("", "Date,Account,Amount,Parked\n2024-01-31,a,5,1\n2024-01-31,b,-5,1", &[]),
        &["void=Parked"],
    );
    let months = "Date,Account,Amount\nJanuary 2024,,\n5,a,1\n,b,-1\nFebruary 2024,,\n7,a,2\n,b,-2";
    assert_contains(&legs("", months, &[("value", "(month)=2024-01")]), &["is not a valid date"]);
}

#[test]
fn a_mark_after_the_name_takes_precedence() {
    let journal = "Date,Account,Debit,Credit\n2024-01-31,Dr Smith Dr.,5,\n,To Sales,,5";
    assert_eq!(legs("", journal, &[("value", "(side-marks)=remove")]), "Dr Smith > Sales 500 USD");
}

#[test]
fn an_empty_column_hides_no_other() {
    assert_contains(&read_with("Part,Qty,Standard Cost,Vendor Cost\nA,2,,45", &[]).1, &["\"Vendor Cost\" as price"]);
    assert_eq!(stock("Product Id,Products,Qty\nX-1,Milk,4", &[]).as_deref(), Ok("4 Milk"));
}

#[test]
fn a_description_may_name_an_assembly() {
    let list = "Assembly,Part Number,Description,Qty\nFrame,W1,Wheel,2\nWheel,S1,Spoke,10";
    assert_contains(&error(list, &[]), &["part=Description"]);
    assert_eq!(read_with(list, &[("columns", "part=Description")]).0, "Frame = 2 Wheel; Wheel = 10 Spoke");
}

#[test]
fn line_totals_may_cover_additional_blocked_stock() {
    let list = b"Part,Qty,Damaged,Stock value\nA,4,1,20";
    for (value, per) in [("(blocked-value)=included", "5"), ("(blocked-value)=excluded", "4")] {
        let options = with(options(&[], &[list], None), &[("columns", "blocked-extra=Damaged"), ("value", value)]);
        let (_, part) = import(&options).0.expect("a catalogue").parts.pop_first().expect("a part");
        assert_eq!(part.cost.expect("a cost").per.to_string(), per);
    }
}

#[test]
fn a_part_without_a_name_or_a_description_is_not_lost() {
    let list = "Designator,Part number,Qty\nR1,A-1,1\nSB1,,2";
    assert_settled(list, ("keep-rows", "3"), "BOARD = 1 A-1 + 2 SB1");
    assert_eq!(stock("SKU,Description,Qty\nA-1,#N/A,4", &[]).as_deref(), Ok("4 A-1"));
}

#[test]
fn prose_is_neither_counted_as_designators_nor_overlooked() {
    let list = "Designator,Desc\n\"R2, R3\",10k\nC1,1u\nSolid state relay,SSR";
    assert_settled(list, ("keep-rows", "4"), "BOARD = 2 10k + 1 1u + 1 SSR");
    assert_contains(
        &error("Part,Qty,Notes\nA,1,\nB,2,Only if you build the charger", &[]),
        &["line 3 may be optional"],
    );
}

#[test]
fn a_cancelled_entry_may_belong_with_its_reversal() {
    let journal =
        "Date,Debit account,Credit account,Amount,Status\n2024-01-30,a,b,5,Posted\n2024-01-31,a,b,-5,Cancelled";
    assert_contains(&legs("", journal, &[]), &["opposite entry on line 2", "Cancelled=include"]);
    assert_eq!(legs("", journal, &[("value", "Cancelled=include")]), "a > b 500 USD, b > a 500 USD");
    assert_eq!(legs("", journal, &[("value", "Cancelled=exclude")]), "a > b 500 USD");
}

#[test]
fn parallel_books_are_not_added_up() {
    let journal = "Date,Debit account,Credit account,Amount,Ledger\n2024-01-31,a,b,5,IFRS\n2024-01-31,a,b,6,Tax";
    assert_contains(&legs("", journal, &[]), &["status=Ledger"]);
}

#[test]
fn a_matrix_has_a_column_for_each_product_or_component() {
    let expected = "Desk = 4 Leg + 1 Top; Stool = 3 Leg";
    assert_settled("Part,Desk,Stool,Price\nLeg,4,3,2\nTop,1,,9", ("value", "(products)=Desk"), expected);
    assert_settled("Product,Leg,Top\nDesk,4,1\nStool,3,0", ("value", "(components)=Leg"), expected);
}

#[test]
fn a_circuit_without_quantities_has_one_row_per_designator() {
    let list = "Part,Value,Package\nR1,10k,0603\nR2,10k,0603\nC1,1u,0805";
    assert_eq!(read_with(list, &[]).0, "BOARD = 2 10k 0603 + 1 1u 0805");
}

#[test]
fn the_size_of_an_order_does_not_divide_a_unit_price() {
    for (heading, setting) in
        [("Unit Cost (10)", ("value", "Unit Cost (10)=10")), ("Cost (10)", ("value", "Cost (10)=10"))]
    {
        let list = format!("Part,Qty,{heading}\nA,2,3");
        assert_contains(&error(&list, &[]), &[setting.1]);
        let parts = import(&with(options(&[list.as_bytes()], &[], Some("P")), &[setting])).0.expect("parts").parts;
        let cost = parts.into_values().find_map(|part| part.cost).expect("a cost");
        assert_eq!(cost.amount.at_finest_scale(), 3 * cost.per.at_finest_scale());
    }
}

#[test]
fn a_void_entry_of_several_parts_may_belong_with_its_reversal() {
    let rows = ["1,a,9,yes", "1,b,-9,yes", "1,c,2,yes", "1,a,-2,yes", "2,a,-7,no", "2,b,9,no", "2,c,-2,no"];
    let journal = format!("Date,Id,Account,Amount,Voided\n2024-01-31,{}", rows.join("\n2024-01-31,"));
    assert_contains(&legs("", journal, &[("columns", "void=Voided")]), &["opposite entry on line 6"]);
}

#[test]
fn a_wrongly_assigned_column_stops_the_import() {
    for (journal, columns, expected) in [
        ("Date,Account,Currency,Amount LCY\n2024-01-31,a,EUR,5\n,b,EUR,-5", "amount=Amount LCY", "may be converted"),
        ("Date,Set,Amount\n2024-01-30,T1,5\n,T1,-5\n2024-01-31,T2,3\n,T2,-3", "account=Set", "only one account"),
        ("Date,Debit account,Credit account,Amount,Sub\n2024-01-31,a,b,5,x", "subaccount=Sub", "debit-subaccount"),
    ] {
        assert_contains(&legs("", journal, &[("columns", columns)]), &[expected]);
    }
}

#[test]
fn the_headings_of_a_matrix_can_have_other_meanings() {
    let (bill, report) = read_with("Product,Wine (ml),Label\nRed,750,2", &[("value", "(components)=Wine (ml)")]);
    assert_eq!(bill, "Red = 750 Wine + 2 Label");
    assert_contains(&report, &["unit ml"]);
    assert_eq!(read_with("Part,A1,Price per 100\nLeg,4,9", &[("value", "(products)=A1")]).0, "A1 = 4 Leg");
}

#[test]
fn a_percentage_is_no_price() {
    assert_contains(&stock_error("Part,Qty,Rate %\nA,10,18", &[]), &["is not read"]);
}

#[test]
fn a_size_alone_does_not_identify_a_part() {
    let list = "Category,Value,Qty\nWasher,M5,4\nNut,M5,2";
    assert_settled(list, ("similar-rows", "separate"), "BOARD = 4 M5 Washer + 2 M5 Nut");
}
