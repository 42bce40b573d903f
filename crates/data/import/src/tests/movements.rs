//! Stock lists that record movements or the balances of several days.

use super::stock_and_suppliers::stock;

fn error(text: &str) -> String {
    let error = stock(text, &[]).expect_err(text);
    assert_eq!(stock(text, &[("similar-rows", "merge")]).as_ref(), Err(&error));
    assert!(!error.contains("merge"), "{error}");
    error
}

#[test]
fn a_list_of_movements_is_never_added_up() {
    for text in [
        "Part,Qty In,Qty Out,Balance\nGlue,10,0,10\nGlue,0,3,7",
        "Date,Part,In Qty,Out Qty,Balance Qty\n2026-01-09,Glue,0,-3,7\n2026-01-02,Glue,10,0,10",
        "Part,Change,Stock\nGlue,10,10\nGlue,-3,7\nGlue,5,12\nGlue,-1,11",
        "Producto,Tipo,Cantidad\nCola,Entrada,10\nCinta,Salida,3",
        "Artikel;Zugang;Abgang\nLeim;10;\nLeim;;3",
        "日期,名称,入库数量,出库数量,结存\n2026-01-02,胶水,10,,10\n2026-01-09,胶水,,3,7",
    ] {
        assert!(error(text).contains("is a list of stock movements"), "{text}: {}", error(text));
    }
}

#[test]
fn the_last_running_balance_can_be_imported() {
    let log = "Part,Received,Issued,Stock,Note\nGlue,10,0,10,a\nTape,4,0,4,b\nGlue,0,3,7,c";
    assert!(error(log).ends_with("--skip-rows 2"));
    assert_eq!(stock(log, &[("skip-rows", "2")]).as_deref(), Ok("4 Tape; 7 Glue"));
}

#[test]
fn balances_of_several_days_are_added_up_only_on_request() {
    let days = "Date,Part,Qty\n2026-01-02,Glue,10\n2026-01-09,Glue,7";
    assert!(error(days).contains("--ignore-columns Date"));
    assert_eq!(stock(days, &[("ignore-columns", "Date")]).as_deref(), Ok("10 Glue; 7 Glue"));
    assert_eq!(stock(&days.replace("Date", "Date received"), &[]).as_deref(), Ok("10 Glue; 7 Glue"));
}

#[test]
fn a_summary_of_movements_gives_the_closing_balance() {
    let summary = "Part,Opening Qty,Qty In,Qty Out,Balance\nGlue,5,10,3,12\nTape,2,0,1,1";
    assert_eq!(stock(summary, &[]).as_deref(), Ok("12 Glue; 1 Tape"));
    assert!(error("Part,Stock,In,Out,Left\nGlue,5,10,3,12\nTape,2,0,1,1").contains("--columns quantity=Left"));
    assert_eq!(stock("Part,In stock,Sold\nGlue,5,3", &[]).as_deref(), Ok("5 Glue"));
}

#[test]
fn no_quantity_is_suggested_next_to_the_opening_stock() {
    for headings in ["Opening Stock,Final", "Opening Balance,Sold"] {
        let error = stock(&format!("Part,{headings}\nGlue,5,7\nTape,7,6"), &[]).expect_err("no quantity column");
        assert!(error.contains("as in --columns quantity=HEADING"), "{error}");
    }
}

#[test]
fn a_second_header_row_subdivides_the_headings() {
    assert_eq!(stock("Part,Stock,,\n,In,Out,Balance\nGlue,10,3,7", &[]).as_deref(), Ok("7 Glue"));
    assert_eq!(stock("Part,March,\n,Price,Qty\nGlue,10,3", &[]).as_deref(), Ok("3 Glue"));
    let sites = "Part,Qty,\n,North,South\nGlue,10,3";
    assert!(error(sites).contains("--columns 'quantity=Qty North'"));
}
