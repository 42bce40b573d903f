//! No figure is dropped silently, and the first message has every option that a file requires.

use super::books::assert_contains;
use super::journals::legs;
use super::stock_and_suppliers::stock;
use super::workbooks::sheet;
use super::{Settings, error, import, options, read_with, with};

/// Returns the costs in a bill of materials, in cents, or the error.
pub fn costs(list: &str, settings: Settings<'_>) -> String {
    match import(&with(options(&[list.as_bytes()], &[], Some("BOARD")), settings)).0 {
        Ok(catalogue) => {
            let costs = catalogue.parts.values().filter_map(|part| part.cost.as_ref());
            crate::base::list(costs.map(|cost| cost.per_unit(2).expect("a cost").0))
        }
        Err(error) => error,
    }
}

pub fn stock_error(list: &str, settings: Settings<'_>) -> String {
    import(&with(options(&[], &[list.as_bytes()], None), settings)).0.expect_err(list)
}

#[test]
fn line_totals_give_the_missing_prices() {
    assert_eq!(costs("Part,Qty,Total Cost\nA,4,10\nB,1,3\nA,2,5", &[]), "250, 300");
    assert_eq!(costs("Part,Qty,Price,Total\nA,4,,10\nB,1,3,3", &[]), "250, 300");
    assert_eq!(costs("Part,Qty,Total Cost\nA,4,10", &[("columns", "price=")]), "");
    assert_contains(&costs("Part,Qty,Total\nA,4,40", &[]), &["line-total=Total"]);
    assert_contains(&costs("Level,Part,Qty,Total Cost\n1,A,2,8\n2,B,4,8", &[]), &["line-total=Total Cost"]);
}

#[test]
fn the_only_costs_of_a_bill_are_read_or_a_question() {
    assert_eq!(costs("Part,Qty,Est. Price per Part (USD)\nA,4,2", &[]), "200");
    assert_contains(&costs("Part,Qty,Amazon price\nA,4,2", &[]), &["price=Amazon price"]);
    assert_contains(&costs("Part,Qty,Lot,Price\nA,1,5,2", &[]), &["price-per=Lot"]);
}

#[test]
fn a_total_gives_the_currency_of_bare_prices() {
    assert_contains(&error(sheet("Part,Qty,Price,Total\nA,=2,=3,=6\nTotal,,,^6"), &[]), &["--currency EUR"]);
    assert_contains(&error("Part,Qty,Price\nA,2,3\nTotal,,£6", &[]), &["--currency GBP"]);
}

#[test]
fn a_total_gives_the_currency_of_bare_amounts() {
    let journal = sheet("Date,Debit,Credit,Amount\n2024-03-01,a,b,=3\nTotal,,,^3");
    assert_contains(&legs("", &journal, &[]), &["--currency EUR"]);
    assert_eq!(legs("", &journal, &[("currency", "EUR")]), "a > b 300 EUR");
}

#[test]
fn no_advice_drops_the_units() {
    let list = "Part,Qty,UNIT\nA,2,500 g\nB,3,kg";
    let message = error(list, &[]);
    assert!(!message.contains("--ignore-columns") && message.contains("--value '500 g=pack'"), "{message}");
    assert_eq!(read_with(list, &[("value", "500 g=pack")]).0, "BOARD = 2 A + 3 B");
    assert_contains(&error("Part,Qty,Unit\nA,2,0.27", &[]), &["price=Unit"]);
}

#[test]
fn an_unreadable_cell_can_be_replaced() {
    let list = "Part,Qty,Price\nA,2-3,1\nB,1,5 or 6";
    assert_contains(&costs(list, &[]), &["--value TEXT=NUMBER"]);
    assert_eq!(costs(list, &[("value", "2-3=3;5 or 6=5.50")]), "100, 550");
    assert_contains(&costs("Part,Qty,Price\nA,2-3,5 or 6", &[]), &["2-3", "5 or 6"]);
}

#[test]
fn item_ids_and_safety_stock_are_read() {
    let (_, report) = import(&options(&[b"Parent,ItemID,Name,Qty\nK,1,A,4\nK,2,B,5"], &[], None));
    assert_contains(&report, &["\"ItemID\" as number"]);
    let (_, report) = import(&options(&[], &[b"ItemID,Name,Qty,safety_stock\n1,A,4,2\n2,B,5,3"], None));
    assert_contains(&report, &["ignored columns: \"ItemID\"", "\"safety_stock\" as safety-stock"]);
}

#[test]
fn each_location_can_have_a_column() {
    let list = "Part,North,South\nA,4,2\nB,5,\nTotal,9,2";
    let locations = ("value", "North=location;South=location");
    assert_contains(&stock_error(list, &[]), &[locations.1, "--missing-quantity 0"]);
    let counted = stock(list, &[locations, ("missing-quantity", "0")]);
    assert_eq!(counted.as_deref(), Ok("4 A North; 5 B North; 2 A South; 0 B South"));
    assert!(stock("Part,North,South,Qty\nA,4,2,6", &[locations]).is_ok());
    assert_contains(&stock_error("Part,North,South,Qty\nA,4,2,7", &[locations]), &["\"Qty\" is not read"]);
}

#[test]
fn the_questions_after_a_likely_answer_come_at_once() {
    let list = "Part,Qty,Old Cost\nA,4,€2";
    assert_contains(&stock_error(list, &[]), &["with --columns 'price=Old Cost'", "--currency EUR"]);
    assert_contains(&error("Part,Price\nA,€2", &[]), &["--missing-quantity 1", "--currency EUR"]);
}

#[test]
fn several_columns_can_hold_statuses() {
    let list = "Part,Qty,QA,QB\nA,1,Fail,Pass\nB,2,Pass,Fail";
    assert_eq!(stock(list, &[("columns", "status=QA,status=QB")]).as_deref(), Ok("1 A blocked; 2 B blocked"));
}

#[test]
fn a_bar_is_a_unit_and_a_status_of_all_lines_excludes_none() {
    for list in ["Part,Qty,Unit\nA,4,Stg", "Part,Qty\nA,4 Stg", "Part,Qty,Status\nA,4,N"] {
        assert_eq!(read_with(list, &[]).0, "BOARD = 4 A");
    }
}

#[test]
fn any_number_of_decimal_places_can_be_rounded() {
    let third = "33.3333333333333";
    let journal = format!("Date,Account,Amount\n2024-03-01,a,{third}\n,b,{third}\n,c,{third}\n,d,-100");
    assert_eq!(legs("", &journal, &[]), "a > d 3333 USD, b > d 3333 USD, c > d 3334 USD");
    assert_contains(&legs("", journal.replace("-100", "-100.001"), &[]), &["does not balance"]);
}

#[test]
fn advice_names_sides_codes_and_both_accounts() {
    let sides = "Date,Account,Amount,Way\n2024-03-01,a,5,L\n2024-03-01,b,5,R";
    assert_contains(&legs("", sides, &[]), &["side=Way", "L=?, R=?", "VALUE=debit"]);
    assert_contains(&legs("", "Date,From,To,Sum\n2024-03-01,a,b,5", &[]), &["debit-account=To,credit-account=From"]);
    let coded = "Date,Debit,Credit,Amount\n2024-03-01,10,20,5";
    assert_contains(&legs("GL,Name,Group\n10,a,Asset\n20,b,Income\n30,c,Zork", coded, &[]), &["code=GL", "type=Group"]);
}

#[test]
fn all_invalid_entries_are_listed_together() {
    let entry = |id: u32, credit: &str| format!("{id},2024-03-01,a,5\n{id},2024-03-01,b,{credit}\n");
    for credit in ["-4", "five"] {
        let journal = format!("Id,Date,Account,Amount\n{}{}{}", entry(1, credit), entry(2, "-5"), entry(3, credit));
        assert_contains(&legs("", &journal, &[]), &["--skip-rows 2-3,6-7"]);
        assert_eq!(legs("", &journal, &[("skip-rows", "2-3,6-7")]), "a > b 500 USD");
    }
}

#[test]
fn a_missing_column_gets_a_plausible_suggestion() {
    assert_contains(&error("id,a,qty\nP1,5,2\nP2,5,3", &[]), &["part=id", "\"a\" is not read"]);
    let journal = "Date,Account,Foo,Bar\n2024-03-01,a,,300\n2024-03-01,b,0.2,300";
    assert_contains(&legs("", journal, &[]), &["amount=Bar", "--ignore-columns"]);
}

#[test]
fn values_identify_prices_and_distributors() {
    assert_eq!(costs("Part,Qty,Shop Price,Total,Field3\nA,4,2,8,Digikey\nB,1,3,3,Mouser", &[]), "200, 300");
}

#[test]
fn a_portion_of_a_row_can_be_unplaced_or_blocked() {
    assert_eq!(read_with("Designator,Value,Qty,DNP\nD1 D2 D3,LED,3,D2\nR1,1k,1,R1", &[]).0, "BOARD = 2 LED");
    let list = "Part,Qty,In QA,Stock blocked\nA,10,2,3\nB,4,0,0";
    assert_contains(&stock_error(list, &[]), &["blocked-quantity=In QA"]);
    let columns = [("columns", "blocked-quantity=In QA,blocked-quantity=Stock blocked")];
    assert_eq!(stock(list, &columns).as_deref(), Ok("5 A; 4 B; 5 A blocked"));
    assert_contains(&stock_error(&list.replace("10", "4"), &columns), &["exceeds"]);
}

#[test]
fn currency_codes_are_not_foreign_amounts() {
    let journal = "Date,Debit,Credit,Amount,Amount_Currency\n2024-03-01,a,b,5,EUR";
    assert_eq!(legs("", journal, &[]), "a > b 500 EUR");
}

#[test]
fn unnamed_parts_conflicting_prices_and_safety_stock_have_answers() {
    assert_eq!(read_with("Designator,Value,Footprint\nR1,1k,R\nU3,,TP4056", &[]).0, "BOARD = 1 1k R + 1 TP4056");
    assert_contains(&stock_error("Part,Qty,safety_stock_kg\nA,4,2", &[]), &["safety-stock=safety_stock_kg"]);
    let list = "Part,Qty,Price\nA,20,3\nA,16,2";
    assert_contains(&costs(list, &[]), &["--columns price=,line-total="]);
    assert_eq!(costs(list, &[("columns", "price=,line-total=")]), "");
}
