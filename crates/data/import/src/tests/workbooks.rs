//! Worksheets, cell types and formatting.

use std::io::{Cursor, Write as _};

use super::{assert_settled, catalogue, error, import, options, read_with};

const MAIN: &str = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
const RELATIONS: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
const PACKAGE: &str = "http://schemas.openxmlformats.org/package/2006/relationships";

fn archive(files: impl IntoIterator<Item = (String, String)>) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in files {
        zip.start_file(name, zip::write::SimpleFileOptions::default()).expect("a file");
        zip.write_all(text.as_bytes()).expect("written");
    }
    zip.finish().expect("an archive").into_inner()
}

/// Builds an XLSX workbook from sheets with a row on each line and commas between the cells. A cell's first character
/// can make it a number (`=`), a percentage (`%`), a date (`@`), an error (`#`) or struck out (`~`). A row that starts
/// with `!` is hidden, and a line such as `&A2:A3` merges cells. `^` formats a number as euros, and `*` makes a
/// text bold.
fn xlsx(sheets: &[(&str, &str)]) -> Vec<u8> {
    let cell = |text: &str| match text.split_at_checked(1).unwrap_or_default() {
        ("=", number) => format!("<c><v>{number}</v></c>"),
        ("%", number) => format!("<c s=\"1\"><v>{number}</v></c>"),
        ("@", number) => format!("<c s=\"2\"><v>{number}</v></c>"),
        ("^", number) => format!("<c s=\"4\"><v>{number}</v></c>"),
        ("#", _) => format!("<c t=\"e\"><v>{text}</v></c>"),
        ("*", text) => format!("<c s=\"5\" t=\"inlineStr\"><is><t>{text}</t></is></c>"),
        ("~", text) => format!("<c s=\"3\" t=\"inlineStr\"><is><t>{text}</t></is></c>"),
        _ => format!("<c t=\"inlineStr\"><is><t>{text}</t></is></c>"),
    };
    let row = |line: &str| {
        let cells: String = line.trim_start_matches('!').split(',').map(cell).collect();
        format!("<row hidden=\"{}\">{cells}</row>", u8::from(line.starts_with('!')))
    };
    let (mut names, mut relations, mut files) = (String::new(), String::new(), Vec::new());
    for (number, (name, text)) in (1..).zip(sheets) {
        names += &format!("<sheet name=\"{name}\" sheetId=\"{number}\" r:id=\"r{number}\"/>");
        relations += &format!(
            "<Relationship Id=\"r{number}\" Type=\"{RELATIONS}/worksheet\" Target=\"worksheets/{number}.xml\"/>"
        );
        let rows: String = text.lines().filter(|line| !line.starts_with('&')).map(row).collect();
        let merged = text.lines().filter_map(|line| Some(format!("<mergeCell ref=\"{}\"/>", line.strip_prefix('&')?)));
        let content = format!("<sheetData>{rows}</sheetData><mergeCells>{}</mergeCells>", merged.collect::<String>());
        files.push((
            format!("xl/worksheets/{number}.xml"),
            format!("<worksheet xmlns=\"{MAIN}\">{content}</worksheet>"),
        ));
    }
    let styles = "<numFmts><numFmt numFmtId=\"164\" formatCode=\"0.00 [$€-407]\"/></numFmts>\
                  <fonts><font></font><font><strike/></font><font><b/></font></fonts>\
                  <cellXfs><xf numFmtId=\"0\"/><xf numFmtId=\"9\"/><xf numFmtId=\"16\"/>\
                  <xf numFmtId=\"0\" fontId=\"1\"/><xf numFmtId=\"164\"/><xf numFmtId=\"0\" fontId=\"2\"/></cellXfs>";
    let book = format!("<Relationship Id=\"b\" Type=\"{RELATIONS}/officeDocument\" Target=\"xl/workbook.xml\"/>");
    let parts = [
        (
            "xl/workbook.xml",
            format!("<workbook xmlns=\"{MAIN}\" xmlns:r=\"{RELATIONS}\"><sheets>{names}</sheets></workbook>"),
        ),
        ("xl/styles.xml", format!("<styleSheet xmlns=\"{MAIN}\">{styles}</styleSheet>")),
        ("xl/_rels/workbook.xml.rels", format!("<Relationships xmlns=\"{PACKAGE}\">{relations}</Relationships>")),
        ("_rels/.rels", format!("<Relationships xmlns=\"{PACKAGE}\">{book}</Relationships>")),
    ];
    archive(files.into_iter().chain(parts.map(|(name, text)| (name.to_owned(), text))))
}

pub fn sheet(text: &str) -> Vec<u8> {
    xlsx(&[("Parts", text)])
}

fn losses(book: &[u8]) -> Vec<u32> {
    let lines = catalogue(&[book], &[], Some("BOARD")).boms.into_values().flat_map(|recipe| recipe.lines);
    lines.filter_map(|line| line.loss).map(|loss| loss.attrition).collect()
}

#[test]
fn a_workbook_is_read_from_the_sheets_that_have_parts() {
    let parts = "Frame of the door\nPart number,Qty,Price\n=24059601,=0.30000000000000004,=1.234";
    let (bills, report) = read_with(xlsx(&[("Notes", "Rev,By\n2,Ann"), ("Parts", parts)]), &[]);
    assert_eq!(bills, "BOARD = 0.3 24059601");
    assert!(report.contains("worksheet \"Notes\" is ignored"), "{report}");
    let two = xlsx(&[("Left", parts), ("Right", "Part,Qty\nHinge,=2")]);
    assert_settled(&two, ("sheet", "*"), "BOARD = 0.3 24059601 + 2 Hinge");
    assert_eq!(read_with(&two, &[("sheet", "Right")]).0, "BOARD = 2 Hinge");
    let unnamed = xlsx(&[("Left", parts), ("Right", "Thing,Qty\nHinge,=2")]);
    assert!(error(&unnamed, &[]).contains("several worksheets (Left, Right)"));
    assert!(error(&unnamed, &[("sheet", "*")]).contains("--columns part=Thing"));
    assert!(error(b"PK\x03\x04 and no workbook", &[]).contains("cannot be read as a workbook"));
}

#[test]
fn cell_types_are_respected() {
    assert_eq!(losses(&sheet("Part,Qty,Loss\nA,=1,%0.05\nB,=1,=5\nC,=1,5%")), [50_000; 3]);
    for row in ["Pipe,@46024", "Pipe,%0.5", "Pipe,#DIV/0!", "#N/A,=1", "@46024,=1"] {
        assert_settled(sheet(&format!("Part,Qty\nNut,=2\n{row}")), ("skip-rows", "3"), "BOARD = 2 Nut");
    }
    assert!(read_with(sheet("Part,Qty,Price\nNut,=2,#N/A"), &[]).1.contains("line 2: no price"));
}

#[test]
fn hidden_struck_and_merged_cells_are_respected() {
    for row in ["!Bolt,=4", "~Bolt,=4"] {
        let book = sheet(&format!("Part,Qty\nNut,=2\n{row}"));
        assert_settled(&book, ("skip-rows", "3"), "BOARD = 2 Nut");
        assert_settled(&book, ("keep-rows", "3"), "BOARD = 2 Nut + 4 Bolt");
    }
    assert_eq!(read_with(sheet("Assembly,Part,Qty\nArm,Tube,=1\n,Pin,=2\n&A2:A3"), &[]).0, "Arm = 1 Tube + 2 Pin");
    assert_settled(sheet("Part,Qty\nFuse,=2\nSpare fuse,\n&B2:B3"), ("skip-rows", "3"), "BOARD = 2 Fuse");
}

#[test]
fn ods_has_percentages_and_hidden_rows_but_cannot_be_uploaded() {
    let text = |text: &str| {
        format!("<table:table-cell office:value-type=\"string\"><text:p>{text}</text:p></table:table-cell>")
    };
    let number =
        |kind: &str, value: &str| format!("<table:table-cell office:value-type=\"{kind}\" office:value=\"{value}\"/>");
    let ods = |visibility: &str| {
        let header = ["Part", "Qty", "Loss"].map(text).concat();
        let row = [text("Nut"), number("float", "2"), number("percentage", "0.05")].concat();
        let content = format!(
            "<office:document-content><table:table table:name=\"S\"><table:table-row>{header}</table:table-row>\
             <table:table-row table:visibility=\"{visibility}\">{row}</table:table-row></table:table></office:document-content>"
        );
        let files = [
            ("mimetype", "application/vnd.oasis.opendocument.spreadsheet"),
            ("META-INF/manifest.xml", "<manifest:manifest/>"),
            ("content.xml", &content),
        ];
        archive(files.map(|(name, text)| (name.to_owned(), text.to_owned())))
    };
    assert_eq!(losses(&ods("visible")), [50_000]);
    assert_settled(ods("collapse"), ("keep-rows", "2"), "BOARD = 2 Nut");
    let mut upload = options(&[&ods("visible")], &[], Some("BOARD"));
    upload.reading.is_upload = true;
    assert!(import(&upload).0.is_err_and(|error| error.contains("must be XLSX or text")));
    upload.boms[0].bytes = archive([("padding".to_owned(), " ".repeat(33 << 20))]);
    assert!(import(&upload).0.is_err_and(|error| error.contains("exceeds 32 MB")));
}

#[test]
fn a_merged_quantity_belongs_to_the_only_row_that_is_not_skipped() {
    let book = xlsx(&[("B", "Part,Qty\nA,=2\nB,\nC,\n&B2:B4")]);
    assert_eq!(read_with(&book, &[("skip-rows", "2-3")]).0, "BOARD = 2 C");
    assert!(error(&book, &[("skip-rows", "2")]).contains("line 4, Qty: is merged"));
}

#[test]
fn a_merged_amount_is_repeated_only_if_the_user_says_so() {
    let book = sheet("Part,Qty,Total price\nMotor,=1,=60\nWheel,=2,\nTotal,,=60\n&C2:C3");
    assert_settled(&book, ("value", "(merged line-total)=first"), "BOARD = 1 Motor + 2 Wheel");
    assert!(error(&book, &[("value", "(merged line-total)=each")]).contains("the rows add up to 120"));
    assert_settled(
        sheet("Part,Qty\nBolt,=2\nNut,\n&B2:B3"),
        ("value", "(merged quantity)=each"),
        "BOARD = 2 Bolt + 2 Nut",
    );
}

#[test]
fn some_worksheets_are_added_up() {
    let book = xlsx(&[("A", "Part,Qty\nNut,=2\nNote,"), ("B", "Part,Qty\nBolt,=1"), ("Ideas", "Part,Qty\nPin,=1")]);
    assert!(error(&book, &[]).contains("--skip-rows A:3"));
    assert_eq!(read_with(&book, &[("sheet", "A/B"), ("skip-rows", "A:3")]).0, "BOARD = 2 Nut + 1 Bolt");
    assert!(error(&book, &[("sheet", "A/C")]).contains("has no worksheet \"C\""));
}

#[test]
fn each_worksheet_has_its_own_questions() {
    let book =
        xlsx(&[("A", "Part,Qty\nNut,"), ("B", "Part,Count,Count,Count\nPin,=1,=2,=3\nCap,=4,=4,=5\nRod,=2,=2,")]);
    let error = error(&book, &[]);
    assert!(error.contains("only with --sheet A"), "{error}");
    assert!(error.contains("only with --sheet B and --columns 'quantity=#4:count'"), "{error}");
}

#[test]
fn a_named_worksheet_is_never_ignored() {
    let book = xlsx(&[("A", "Part,Qty\nNut,=2"), ("B", "Thing,Have\nPin,=3")]);
    assert!(error(&book, &[("sheet", "A/B")]).contains("worksheet \"B\": has no recognized"));
}

#[test]
fn a_price_for_several_rows_is_not_a_unit_price() {
    let book = sheet("Part,Qty,Price\nBolt,=4,=20\nNut,=2,\n&C2:C3");
    let options = super::with(options(&[], &[&book], None), &[("value", "(merged price)=first")]);
    let lists = crate::files::read(&options, &mut crate::Report::default()).expect("a list");
    let prices = lists[0].1.facts.iter().filter_map(|row| Some(format!("{}/{}", row.price?, row.price_per?)));
    assert_eq!(Vec::from_iter(prices), ["20/4"]);
    assert!(lists[0].1.facts[1].price.is_some_and(|price| price.is_zero()));
}

#[test]
fn a_worksheet_of_excel_4_is_not_taken_for_text() {
    let error = error(b"\x09\x04\x06\x00\x00\x00\x10\x00\x00\x00\x04\x02Part,Qty\xe9", &[]);
    assert!(error.contains("obsolete Excel format") && !error.contains("--encoding"), "{error}");
}

#[test]
fn a_worksheet_of_measures_is_not_dropped_from_all_worksheets() {
    let book = xlsx(&[("A", "Part,Qty\nNut,=2"), ("B", "Compound,Amount\nSalt,\nSalt,300 g\nSalt,150 g")]);
    assert!(error(&book, &[("sheet", "*")]).contains("has no recognized part column"));
    let book = xlsx(&[("A", "Part,Qty\nNut,=2"), ("Notes", "Qty,Pieces per unit\n2024-03-01 first issue")]);
    assert_eq!(read_with(&book, &[]).0, "BOARD = 2 Nut");
}

#[test]
fn a_worksheet_of_fractions_is_not_left_out() {
    for amount in ["1/2 kg", "2 x 500 g", ".5 kg"] {
        let book = xlsx(&[("A", "Part,Qty\nNut,=2"), ("B", &format!("Compound,Qty\nSalt,{amount}"))]);
        let error = error(&book, &[("sheet", "*")]);
        assert!(error.contains("Compound"), "{error}");
    }
}

#[test]
fn a_bold_row_with_a_quantity_may_be_an_assembly() {
    let book =
        sheet("Part,Qty,Notes\n*Frame\nPost,=6,welded\n*Roller,=8\nWheel,=1,23 mm\nWasher,=4,M5\n*Drive\nBelt,=1,T5");
    let nested = "BOARD = 6 Post + 8 Roller + 1 Belt; Roller = 1 Wheel + 4 Washer";
    assert_settled(&book, ("value", "Roller=assembly"), nested);
    assert_settled(&book, ("value", "Roller=include"), "BOARD = 6 Post + 8 Roller + 1 Wheel + 4 Washer + 1 Belt");
}

#[test]
fn a_part_that_is_only_emphasized_is_no_assembly() {
    for rows in [
        "*Motor,=1,NEMA\nNut,=2,M5\n*Belt,=3,T5",
        "*Motor,=1\nNut,=2\nBelt,=3",
        "*Motor,=1\n*Nut,=2\n*Belt,=3",
        "*Motor,=1\nNut,=2\nBelt,=3\n*Total,=6",
    ] {
        let book = sheet(&format!("Part,Qty,Notes\n{rows}"));
        assert_eq!(read_with(book, &[]).0, "BOARD = 1 Motor + 2 Nut + 3 Belt");
    }
}

#[test]
fn the_parts_of_a_bold_component_end_at_the_next_bold_name() {
    let book = sheet("Part number,Part,Qty,Notes\nA-1,*Roller,=8\nB-1,Wheel,=1\nA-2,*Frame,=2,welded\nB-2,Post,=3");
    let answers = [("value", "Roller=assembly"), ("value", "Frame=assembly")];
    assert_eq!(read_with(book, &answers).0, "BOARD = 8 Roller + 2 Frame; Frame = 3 Post; Roller = 1 Wheel");
    let single = sheet("Part,Qty\n*Roller,=8\nWheel,=1");
    assert_eq!(read_with(single, &answers).0, "BOARD = 8 Roller; Roller = 1 Wheel");
}

#[test]
fn a_section_contains_its_bold_components() {
    let book = sheet("Part,Qty\nGearbox,=2\n*Gearbox parts\nGear,=4\n*Motor,=1\nShaft,=2");
    let read = |motor| read_with(&book, &[("value", "Gearbox parts=assembly"), ("value", motor)]).0;
    assert_eq!(read("Motor=include"), "BOARD = 2 Gearbox; Gearbox = 4 Gear + 1 Motor + 2 Shaft");
    assert_eq!(read("Motor=assembly"), "BOARD = 2 Gearbox; Gearbox = 4 Gear + 1 Motor; Motor = 2 Shaft");
}

#[test]
fn the_parts_of_an_ignored_bold_component_are_a_question() {
    for roller in ["=0", "=8,DNP"] {
        let book = sheet(&format!("Part,Qty,Notes\n*Roller,{roller}\nWheel,=1\nWasher,=4\n*Frame,=2\nPost,=3"));
        assert!(error(&book, &[]).contains("--skip-rows 3-4"), "{roller}");
        let read = |option| read_with(&book, &[(option, "3-4"), ("value", "Frame=assembly")]).0;
        assert_eq!(read("skip-rows"), "BOARD = 2 Frame; Frame = 3 Post");
        assert_eq!(read("keep-rows"), "BOARD = 1 Wheel + 4 Washer + 2 Frame; Frame = 3 Post");
    }
}

#[test]
fn skipped_texts_do_not_change_a_bold_assembly() {
    let book = sheet("Part,Qty\nRoller assembly\n*Roller,=8\nWheel,=1\nGrease it first\nWasher,=4");
    let (bills, _) = read_with(book, &[("skip-rows", "2,5"), ("value", "Roller=assembly")]);
    assert_eq!(bills, "BOARD = 8 Roller; Roller = 1 Wheel + 4 Washer");
}

#[test]
fn bold_assemblies_are_found_in_lists_with_notes_prices_and_totals() {
    for list in [
        "Part,Qty,Total Qty\n*Roller,=8,=8\nWheel,=1,=8\nWasher,=4,=32\n*Frame,=2,=2\nPost,=3,=6",
        "Part,Qty,Notes\n*Roller,=8\nSpacer,=0\nWheel,=1\n,,Grease it first\nWasher,=4\n*Frame,=2\nPost,=3",
        "Description,Qty,Price\n*Roller,=8,=6\nWheel,=1,=2\nWasher,=4,=1\n*Frame,=2,=9\nPost,=3,=3",
    ] {
        let book = sheet(list);
        assert!(error(&book, &[]).contains("--value Roller=assembly"), "{list}");
        let (bills, _) = read_with(&book, &[("value", "Roller=assembly"), ("value", "Frame=assembly")]);
        assert_eq!(bills, "BOARD = 8 Roller + 2 Frame; Frame = 3 Post; Roller = 1 Wheel + 4 Washer", "{list}");
    }
}

#[test]
fn a_declared_assembly_requires_parts() {
    let book = sheet("Part,Qty\n*Drive,=2\n*Roller,=8\nWheel,=1");
    assert!(error(book, &[("value", "Drive=assembly")]).contains("column of levels"));
}

#[test]
fn a_line_total_below_a_bold_assembly_is_no_unit_price() {
    let book = sheet("Part,Qty,Total cost\n*Roller,=8,=16\nWheel,=1,=16");
    assert!(error(book, &[("value", "Roller=assembly")]).contains("Total cost"));
}

#[test]
fn a_bold_component_directly_above_another_may_contain_it() {
    let book = sheet("Part,Qty\n*Drive,=2\n*Roller,=8\nWheel,=1\n*Frame,=2\nPost,=3");
    assert!(error(&book, &[]).contains("--value Drive=include"));
    let (bills, _) = read_with(book, &[("value", "Drive=include;Roller=assembly;Frame=assembly")]);
    assert_eq!(bills, "BOARD = 2 Drive + 8 Roller + 2 Frame; Frame = 3 Post; Roller = 1 Wheel");
}

#[test]
fn less_regular_bold_structures_are_questions() {
    for (list, option) in [
        ("Part,Qty\n*Drive,=0\n*Roller,=8\nWheel,=1\n*Frame,=2\nPost,=3", "Drive=include"),
        ("Part,Qty\n*Drive,=2\n*Roller,=8\nWheel,=1\nWasher,=4", "Drive=include"),
        ("Part No,Part,Qty\n*A-1,Roller,=8\nB-1,Wheel,=1\n*A-2,Frame,=2\nB-2,Post,=3", "Roller=assembly"),
        ("Part,Qty\n*Roller,=8\n*Hardware\nWheel,=1\n*Frame,=2\n*Hardware\nPost,=3", "Roller=assembly"),
        ("Part,Qty\n*Roller,=8\nWheel,=1\n*Frame,=2\nPost,=3\nFasteners:\nScrew,=20", "Fasteners: (end)=yes"),
        ("Part,Qty\nSeat,=1\n*Wheel,=2\n*Hub\nAxle,=1\n*Rim\nSpoke,=32", "Wheel=assembly"),
        ("Part No,Part,Qty\n*A-1,Wheel,=2\nA-2,Rim,=1\n*A-3,Frame,=1\nA-4,Tube,=3\n*A-5,Seat,=1", "Wheel=assembly"),
    ] {
        let message = error(sheet(list), &[]);
        assert!(message.contains(option), "{list}: {message}");
    }
}

#[test]
fn subheadings_do_not_end_a_bold_assembly() {
    let book = sheet("Part,Qty\n*Roller,=8\n*Mechanical\nWheel,=1\n*Fasteners\nScrew,=4\n*Frame,=2\nPost,=3");
    let read = |heading| read_with(&book, &[("value", "Roller=assembly;Frame=assembly"), ("value", heading)]).0;
    for answer in ["", "Fasteners=include"] {
        assert_eq!(read(answer), "BOARD = 8 Roller + 2 Frame; Frame = 3 Post; Roller = 1 Wheel + 4 Screw");
    }
    let unfitted = sheet("Part,Qty\n*Leg,=4\n*Wood\nPost,=1\n*Not fitted\nCushion,=1");
    assert!(error(unfitted, &[("value", "Leg=assembly;Not fitted (end)=yes")]).contains("Not fitted=exclude"));
    assert_eq!(read("Fasteners (end)=yes"), "BOARD = 8 Roller + 4 Screw + 2 Frame; Frame = 3 Post; Roller = 1 Wheel");
}

#[test]
fn a_bold_part_number_counts_like_a_bold_name() {
    let list =
        "Part No,Part,Qty,Total cost\n*A-1,Roller,=8\nB-1,Wheel,=1,=16\n*A-2,Frame,=2\nB-2,Post,=3,=30\n,*Total,,=46";
    assert!(error(sheet(list), &[]).contains("Roller=assembly"));
    assert!(error(sheet(list), &[("value", "Roller=assembly;Frame=assembly")]).contains("Total cost"));
}

#[test]
fn a_declared_assembly_is_never_flattened() {
    let options = [("value", "Roller; left=assembly;Frame=assembly")];
    let (bills, _) = read_with(sheet("Part,Qty\n*Roller; left,=8\nWheel,=1\n*Frame,=2\nPost,=3"), &options);
    assert_eq!(bills, "BOARD = 8 Roller; left + 2 Frame; Frame = 3 Post; Roller; left = 1 Wheel");
    assert!(error("Part,Qty\nFrame,2\nPost,3", &options).contains("\"Frame\" is declared an assembly"));
    assert_eq!(read_with("Part,Qty\nFrame,2", &[options[0], ("keep-rows", "2")]).0, "BOARD = 2 Frame");
}

#[test]
fn totals_that_count_assemblies_are_not_offered_as_prices() {
    let book = sheet("Part,Qty,Unit price,Total cost\n*Roller,=8\nWheel,=1,=2,=16\n*Frame,=2\nPost,=3,=5,=30");
    let nested = "Level,Part,Qty,Unit price,Total cost\n1,Roller,8,,\n2,Wheel,1,2,16\n2,Washer,1,1,9";
    for message in [error(book, &[]), error(nested, &[])] {
        let mut unconditional = message.split("only with").take(1);
        assert!(unconditional.all(|it| !it.contains("to derive the prices")), "{message}");
    }
}

#[test]
fn an_amount_in_a_workbook_may_be_money_without_its_last_zero() {
    let book = sheet("Product,Amount\nLamp,=29.9\nShade,=5.5");
    let message = super::import(&super::options(&[], &[&book], None)).0.expect_err("a question");
    assert!(message.contains("may hold money"), "{message}");
}
