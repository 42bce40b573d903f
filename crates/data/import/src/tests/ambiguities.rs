//! Files that could be misread. Each stops the import with an error that names the option that settles it.

use super::answers::stock_error;
use super::stock_and_suppliers::stock;
use super::{assert_settled, error, file, import, options, read_with, with};

#[test]
fn unknown_columns_that_could_matter_stop_the_import() {
    let units = "Part,Qty,Maß in\nCable,500,mm\nRope,2,m";
    assert_settled(units, ("columns", "unit=Maß in"), "BOARD = 500 Cable + 2 Rope");
    assert_settled(units, ("ignore-columns", "Maß in"), "BOARD = 500 Cable + 2 Rope");
    assert_settled("Part,Qty,Skip\nA,1,no\nB,2,yes", ("columns", "not-placed=Skip"), "BOARD = 1 A");
    assert_settled("Part,Qty,\nA,1,x\nB,2,", ("columns", "placed=#3"), "BOARD = 1 A");
    assert_settled("Tier,Part,Qty\n1,A,2\n2,B,3\n1,C,4", ("columns", "level=Tier"), "A = 3 B; BOARD = 2 A + 4 C");
    assert_settled("Part,Qty\nA,2\n  B,3\nC,4", ("columns", "level=Part"), "A = 3 B; BOARD = 2 A + 4 C");
    assert_settled("Part,Qty\nA,2\n  B,3", ("columns", "level="), "BOARD = 2 A + 3 B");
    assert_settled("Part,Qty,In\nA,1,\nB,2,A\nC,3,A", ("columns", "assembly=In"), "A = 2 B + 3 C");
    assert_settled("Part,Qty,Qty per pack\nA,2,50", ("ignore-columns", "Qty per pack"), "BOARD = 2 A");
    assert_settled("Part,Qty,Note\nWire,2,m\nGlue,5,g", ("columns", "unit=Note"), "BOARD = 2 Wire + 5 Glue");
    assert_settled("P/N,Name,Qty\n1,A,1\n2,B,1\n3,C,4", ("columns", "item=P/N"), "BOARD = 1 A + 1 B + 4 C");
    assert_settled("Part number,Wording,Qty\nX1,A,1\n,B,2", ("columns", "part=Wording"), "BOARD = 1 A + 2 B");
    assert_settled("Part,Qty,Unit\nA,1,50 cnt\nB,2,m", ("skip-rows", "2"), "BOARD = 2 B");
    assert_settled("Part,Qty,Quantity\nA,4,5", ("columns", "quantity=Quantity"), "BOARD = 5 A");
}

#[test]
fn a_quantity_is_never_assumed() {
    assert_settled(
        "Ref,Value,Wieviel\nA1,Bolt,12\nA2,Nut,24",
        ("columns", "quantity=Wieviel"),
        "BOARD = 12 Bolt + 24 Nut",
    );
    assert_settled("Reference,Description\nA100,Bolt", ("columns", "designators=Reference"), "BOARD = 1 Bolt");
    assert_settled("Thing,Many\nBolt,4\nNut,2", ("columns", "part=Thing,quantity=Many"), "BOARD = 4 Bolt + 2 Nut");
    assert_settled("Bolt,4\nNut,2", ("columns", "part=#1,quantity=#2"), "BOARD = 4 Bolt + 2 Nut");
    assert_settled("Part,Price\nBolt,0.5", ("missing-quantity", "1"), "BOARD = 1 Bolt");
    assert_settled("Part,Qty,Price\nA,1,2\n\nHardware\nScrews\nNut,2,1", ("skip-rows", "5"), "BOARD = 1 A + 2 Nut");
    let vague = "Part,Qty\nBolt,\nWire,a lot\nNut,2";
    assert_settled(vague, ("skip-rows", "2-3"), "BOARD = 2 Nut");
    assert_settled(vague, ("missing-quantity", "1"), "BOARD = 1 Bolt + 1 Wire + 2 Nut");
    for quantity in ["2-Jan", "02. Jan", "1/2", "5%", "10k", "4+", "$3", "#REF!", "-2"] {
        assert_settled(format!("Part,Qty\nPipe,{quantity}\nNut,2"), ("skip-rows", "2"), "BOARD = 2 Nut");
    }
}

#[test]
fn rows_that_differ_are_merged_only_on_request() {
    let washers = "Part,Description,Qty\nWasher,4 mm,1\nWasher,5 mm,2";
    assert_settled(washers, ("similar-rows", "separate"), "BOARD = 1 Washer 4 mm + 2 Washer 5 mm");
    assert_settled(washers, ("similar-rows", "merge"), "BOARD = 3 Washer");
    assert_settled("Part,Gewinde,Qty\nNut,M3,1\nNut,M4,2", ("similar-rows", "separate"), "BOARD = 1 Nut M3 + 2 Nut M4");
    assert_settled("MPN,Value,Qty\nX1,10k,1\nX1,22k,2", ("similar-rows", "separate"), "BOARD = 1 10k + 2 22k");
    assert_settled("Part,Qty,Unit\nWire,2,pcs\nWire,3,m", ("skip-rows", "2"), "BOARD = 3 Wire");
}

#[test]
fn rows_that_may_not_be_parts_stop_the_import() {
    let unknown_total = "Part,Qty\nA,10\nB,20\nC,5\nSamtals,35";
    assert_settled(unknown_total, ("skip-rows", "5"), "BOARD = 10 A + 20 B + 5 C");
    assert_settled(unknown_total, ("keep-rows", "5"), "BOARD = 10 A + 20 B + 5 C + 35 Samtals");
    assert_settled("Part,Qty,Notes\nA,1,\nB,2,DNP in rev. B", ("keep-rows", "3"), "BOARD = 1 A + 2 B");
    assert_settled("Part,Qty\nBody,1\n\nLeg (x4)\nFoot,1", ("skip-rows", "4"), "BOARD = 1 Body + 1 Foot");
    assert_settled("Part,Qty,Cost\nA,4,10\nB,1,5\n,,$15", ("columns", "line-total=Cost"), "BOARD = 4 A + 1 B");
    for heading in ["Leg x 4", "Leg (4 pcs)", "4× Leg", "Leg (4)", "支腿 4套"] {
        assert_settled(format!("Part,Qty\nBody,1\n\n{heading}\nFoot,1"), ("skip-rows", "4"), "BOARD = 1 Body + 1 Foot");
    }
    assert_settled("Part,Qty,Unit,Price\nWire,2,m,3.00/pc", ("ignore-columns", "Price"), "BOARD = 2 Wire");
    assert_settled("Assembly,Part,Qty\nArm,Tube,1\n,Pin,2", ("fill-down", "Assembly"), "Arm = 1 Tube + 2 Pin");
    assert_settled("Part,Qty,Price\nA,4,10\nB,1,5\nTotal,,15", ("columns", "line-total=Price"), "BOARD = 4 A + 1 B");
}

#[test]
fn no_table_is_dropped_or_counted_twice() {
    let variants = "Small\nPart,Qty\nBolt,4\nLarge\nPart,Qty\nBolt,8";
    assert_settled(variants, ("table", "all"), "BOARD = 12 Bolt");
    assert_settled(variants, ("table", "1"), "BOARD = 4 Bolt");
    let first_unknown = "Thing,Many\nBolt,4\nNut,2\nPart,Qty\nWire,1";
    assert_settled(first_unknown, ("columns", "part=Thing,quantity=Many"), "BOARD = 4 Bolt + 2 Nut + 1 Wire");
    assert_settled(first_unknown, ("skip-rows", "1-3"), "BOARD = 1 Wire");
    let second_unknown = "Part,Qty,Price\nWire,1,2\nPart,Price,Many\nBolt,3,4\nNut,5,2";
    assert_settled(second_unknown, ("columns", "quantity=Many"), "BOARD = 1 Wire + 4 Bolt + 2 Nut");
}

#[test]
fn tables_side_by_side_are_read_separately() {
    for gap in ["", ","] {
        let file = format!("Part,Qty,{gap}Part,Qty\nMotor,1,{gap}Bolt,4\nWire,3,{gap}Nut,2\n,,{gap}Pin,6");
        assert_settled(&file, ("table", "all"), "BOARD = 1 Motor + 3 Wire + 4 Bolt + 2 Nut + 6 Pin");
        let (bills, report) = read_with(&file, &[("table", "2")]);
        assert_eq!(bills, "BOARD = 4 Bolt + 2 Nut + 6 Pin");
        assert!(report.contains("table 1, lines 1-3: ignored"), "{report}");
        assert!(error(&file, &[("columns", "part=Part,quantity=Qty")]).contains("--table all"));
    }
    let vague = "Name,Count,,Part,Qty\nMotor,1,,Bolt,4\nWire,some,,Nut,2\nFan,2,,,";
    assert!(error(vague, &[("table", "all")]).contains("--skip-rows table1:3"));
    let (bills, _) = read_with(vague, &[("table", "all"), ("skip-rows", "table1:3")]);
    assert_eq!(bills, "BOARD = 1 Motor + 2 Fan + 4 Bolt + 2 Nut");
}

#[test]
fn suggested_columns_are_in_one_table() {
    for gap in ["", ","] {
        let file = format!("Motor,5,{gap}Bolt,4\nWire,3,{gap}Nut,2\n,,{gap}Pin,6");
        assert_settled(&file, ("columns", "part=#1,quantity=#2"), "BOARD = 5 Motor + 3 Wire");
        assert!(error(&file, &[]).contains("may be another table"));
    }
    let known = "Thing,Qty,,Other,Many\nMotor,5,,Bolt,4\nWire,3,,Nut,2\nWire,3,,Pin,6";
    assert!(error(known, &[]).contains("--columns part=Thing"));
}

#[test]
fn a_name_above_several_sizes_is_filled_down_on_request() {
    let file = "Part,Details,Qty\nBolt,M3x15,4\n,M4x20,8\nNut,M3,2";
    assert!(error(file, &[]).contains("--fill-down Part"));
    assert!(error(file, &[("fill-down", "Part")]).contains("--similar-rows separate"));
    let (bills, _) = read_with(file, &[("fill-down", "Part"), ("similar-rows", "separate")]);
    assert_eq!(bills, "BOARD = 4 Bolt M3x15 + 8 Bolt M4x20 + 2 Nut");
}

#[test]
fn the_row_of_an_assembly_gives_the_currency_and_the_batch_size_of_its_parts() {
    let erpnext = "Currency,Item,Quantity,Item Code (Items),Qty (Items),Rate (Items)\nEUR,PUMP,5,,,\n,,,SEAL,2,1.20";
    let nested = "Level,Part,Qty,Price,Currency\n1,PUMP,1,,EUR\n2,SEAL,2,1.20,";
    for file in [erpnext, nested] {
        assert!(error(file, &[]).contains("--currency EUR"), "{file}");
    }
    let outputs = |file: &str, columns| {
        let mut options = with(options(&[file.as_bytes()], &[], None), &[("columns", columns)]);
        options.currency = "EUR".to_owned();
        import(&options).0.map(|it| it.boms.values().map(|recipe| recipe.output.to_string()).collect::<Vec<_>>())
    };
    assert_eq!(outputs(erpnext, ""), Ok(vec!["5".to_owned()]));
    assert_eq!(outputs("Assembly,Part,Qty,Yield\n,PUMP,1,5\nPUMP,SEAL,2,", "makes=Yield"), Ok(vec!["5".to_owned()]));
    let levels = "Level,Part,Qty,Yield\n1,PUMP,1,5\n2,SEAL,2,5";
    assert!(outputs(levels, "makes=Yield").is_err_and(|it| it.contains("no assembly column")));
}

#[test]
fn errors_name_the_option_that_keeps_the_parts() {
    assert_settled(
        "Name,1,Kennung,Qty\nWine,a,W-100,1\nWine,b,W-200,2",
        ("columns", "number=Kennung"),
        "BOARD = 1 Wine + 2 Wine",
    );
    assert_eq!(read_with("MPN,Qty,Offer,Offer\n,,Digi-Key,Mouser\nX1,2,,", &[]).0, "BOARD = 2 X1");
    assert_eq!(read_with("Material,Qty,Shop\nFir,1,a\nOak,2,b", &[]).0, "BOARD = 1 Fir + 2 Oak");
    assert_settled("Part,Qty\n-,1\nNut,2", ("skip-rows", "2"), "BOARD = 2 Nut");
    assert!(error("Part,Qty\nA,1", &[("skip-rows", "2")]).contains("has no parts"));
    assert!(error("Thing,Qty\nA,1", &[]).contains("no recognized part column in line 1"));
    let both = error("Part,Qty,Skip,Per what\nA,1,no,m\nB,2,yes,kg", &[]);
    assert!(both.contains("not-placed=Skip") && both.contains("unit=Per what"), "{both}");
}

#[test]
fn prices_keep_their_currency_and_their_column() {
    assert!(error("Part,Qty,Unit Price,Extended Price CAD\nA,2,5,10", &[]).contains("--currency CAD"));
    assert_eq!(read_with("Part,Qty,Price,MOQ\nA,2,1.55555555555556,ask", &[]).0, "BOARD = 2 A");
    let (_, report) = read_with("Nom,Qté,Prix unitaire,Prix\nA,2,1,50", &[("ignore-columns", "Prix unitaire")]);
    assert!(report.contains("ignored columns: \"Prix unitaire\", \"Prix\""), "{report}");
    assert_eq!(crate::notation::words::written("0.1\u{3bc}F"), "0.1uF");
}

#[test]
fn options_must_refer_to_something() {
    assert!(error("Part,Qty\nA,1", &[("columns", "unit=UM")]).contains("has no column \"UM\""));
    assert!(error("Part,Qty\nA,1", &[("table", "2")]).contains("--table chooses none"));
    let mut two = options(&[b"Part,Qty\nA,1\nB,"], &[], Some("BOARD"));
    two.stocks.push(file("stock", b"Part,Qty\nA,1\nB,2"));
    assert!(import(&two).0.is_err_and(|error| error.contains("--skip-rows bom:3")));
    assert!(import(&with(two.clone(), &[("skip-rows", "3")])).0.is_err_and(|error| error.contains("several files")));
    assert_eq!(import(&with(two, &[("skip-rows", "bom:3")])).0.map(|catalogue| catalogue.parts.len()), Ok(3));
    assert!(read_with("Part,Qty,Price\nA,1,2 €", &[("columns", "price=")]).1.contains("ignored columns: \"Price\""));
}

/// Builds files from fragments that each stage treats specially, with a fixed linear congruential sequence.
#[test]
fn arbitrary_tables_never_panic_and_every_line_is_used_or_reported() {
    const HEADINGS: [&str; 10] = ["Level", "Item", "Value", "Ref", "Unit", "Price", "DNP", "Assembly", "", "Größe"];
    const CELLS: [&str; 16] =
        ["", "", "", "1", "2", "1.1", "0", "Total", "Part", "Qty", "R1-R3", "m", "x", "#N/A", "é€", "Bolt"];
    let mut state = 1_u64;
    let mut pick = |count: usize| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (state >> 33) as usize % count
    };
    let mut imported = 0;
    for _ in 0..3_000 {
        let mut text = format!("Part,Qty,{},{}\n", HEADINGS[pick(10)], HEADINGS[pick(10)]);
        let count = 1 + pick(4);
        for _ in 0..count {
            text += &format!("{},{},{},{}\n", CELLS[pick(16)], CELLS[pick(8)], CELLS[pick(16)], CELLS[pick(16)]);
        }
        let mut report = crate::Report::default();
        let Ok(lists) = crate::files::read(&options(&[text.as_bytes()], &[], Some("X")), &mut report) else { continue };
        imported += 1;
        let mut lines: Vec<usize> = lists.iter().flat_map(|(_, list)| &list.facts).map(|fact| fact.line).collect();
        for table in &report.tables {
            let header = table.title.split("lines ").nth(1).and_then(|lines| lines.split('-').next());
            let remarks =
                table.remarks.iter().filter_map(|remark| remark.strip_prefix("line")?.split([' ', ':']).nth(1));
            for range in remarks.flat_map(|ranges| ranges.split(',')).chain(header) {
                let (first, last) = range.split_once('-').unwrap_or((range, range));
                lines.extend(first.parse::<usize>().expect("a line")..=last.parse().expect("a line"));
            }
        }
        for (line, row) in (1..).zip(text.lines()) {
            assert!(row == ",,," || lines.contains(&line), "line {line} of\n{text}{report}");
        }
    }
    assert!(imported > 100, "only {imported} files were imported");
}

#[test]
fn row_numbers_and_order_quantities_are_recognized() {
    let numbered = "Component,References,Value,Quantity Per PCB\n1,C1 C2,100n,2\n2,R1,10k,1\n4,R2,22k,1";
    assert_eq!(read_with(numbered, &[]).0, "BOARD = 2 100n + 1 10k + 1 22k");
    assert_eq!(read_with("Mouser #,Mfr. #,Order Qty.\n595-X1,X1,3", &[]).0, "BOARD = 3 X1");
    assert_eq!(read_with("Part,Qty,Order Qty.\nBolt,3,50", &[]).0, "BOARD = 3 Bolt");
    assert_settled("Designator,Value,Order Qty\nR1,10k,50", ("ignore-columns", "Order Qty"), "BOARD = 1 10k");
    assert!(read_with("名称,数量,商品单价\n螺丝,2,0.5", &[]).1.contains("\"商品单价\" as price"));
}

#[test]
fn a_price_with_a_leading_zero_may_lack_its_separator() {
    let list = "Part;Qty;Price\nA;2;0,25\nB;001;0182";
    assert!(error(list, &[]).contains("\"0182\" may be missing a decimal separator"));
    for (answer, price) in [("0182=0.182", "0.182"), ("Price=1", "182")] {
        let catalogue = import(&with(options(&[list.as_bytes()], &[], Some("BOARD")), &[("value", answer)])).0;
        let parts = catalogue.expect("a catalogue").parts;
        let part = parts.values().find(|it| it.name == "B").expect("the part");
        assert_eq!(part.cost.as_ref().map(|it| it.amount.to_string()).as_deref(), Some(price));
    }
}

#[test]
fn an_amount_with_cents_may_be_money() {
    let list = "Product,Amount\nLamp,29.99\nShade,5";
    assert_settled(list, ("value", "Amount=quantity"), "BOARD = 29.99 Lamp + 5 Shade");
    let message = stock_error(list, &[]);
    assert!(message.contains("price=#2:amount"), "{message}");
    assert!(!message.contains("quantity=Amount"), "the price is not offered as the quantity: {message}");
    let priced = stock(list, &[("columns", "price=Amount"), ("missing-quantity", "1")]);
    assert_eq!(priced.as_deref(), Ok("1 Lamp; 1 Shade"));
    assert!(stock_error("Product,Unit,Amount\nLamp,pcs,29.99", &[]).contains("may hold money"));
    assert_eq!(stock("Product,Amount\nLamp,4.00", &[]).as_deref(), Ok("4 Lamp"));
    assert_eq!(read_with("Part,Amount\nPaint,0.25\nScrew,4", &[]).0, "BOARD = 0.25 Paint + 4 Screw");
    for list in ["Product,Amount,Unit\nTar,29.99,kg", "Product,Amount (kg)\nTar,29.99", "Product,Amount\nTar,29.99 kg"]
    {
        assert_eq!(stock(list, &[]).as_deref(), Ok("29.99 Tar"), "{list}");
    }
}

#[test]
fn a_requirement_is_not_counted_as_stock_without_an_answer() {
    for heading in ["Qty needed", "Required", "QtyPerBoard", "Quantity used"] {
        let (list, option) = (format!("Part,{heading}\nBolt,4"), format!("{heading}=quantity"));
        assert!(stock_error(&list, &[]).contains(&option), "{heading}");
        assert_eq!(stock(&list, &[("value", &option)]).as_deref(), Ok("4 Bolt"));
    }
}
