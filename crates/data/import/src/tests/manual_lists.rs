//! Lists that people maintain by hand, which must import without any option.

use super::{bills, catalogue, import, options, read_with};

#[test]
fn the_report_accounts_for_every_column_and_row() {
    let text = "Lamp, rev. 3\nPos,Part,Qty,Unit price,Comment,Link\n1,Bolt,4,0.10,lid,\n2,Motor,1,n/a,,\n\nBase\n\
                3,Bolt,8,0.10,base,\n4,Fuse,0,,,\n,Total,13,,,\n";
    let expected = "bom, lines 2-9: bill of materials\n  \
        columns: \"Pos\" as item, \"Part\" as part, \"Qty\" as quantity, \"Unit price\" as price\n  \
        ignored columns: \"Comment\", \"Link\"\n  \
        prices are in USD (see --currency)\n  \
        line 1: ignored: above the header\n  \
        lines 3,7: added up as \"Bolt\", although they differ in \"Comment\"\n  \
        line 4: no price; a new part costs 0 unless another row has one\n  \
        line 6: ignored: heading or note \"Base\"\n  \
        line 8: ignored: quantity 0\n  \
        line 9: ignored: total or charge\n";
    assert_eq!(read_with(text, &[]), ("BOARD = 12 Bolt + 1 Motor".to_owned(), expected.to_owned()));
}

#[test]
fn headings_are_known_in_several_languages() {
    for (text, expected) in [
        (
            "序号,物料名称,规格型号,用量,单位,备注\n1,螺钉,M3,12,个,\n2,螺钉,M4,4,个,\n,合计,,16,,",
            "12 螺钉 M3 + 4 螺钉 M4",
        ),
        ("Pos.;Art.-Nr.;Benennung;Menge;ME\n10;4711;Rohr;500;mm\n20;4711;Rohr;1,5;Meter", "2000 Rohr"),
        (
            "Référence;Désignation;Qté;Unité\nVIS-10;Vis;4;pièce\nECR-10;Écrou;2;pièce\nSous-total;;6;",
            "4 Vis + 2 Écrou",
        ),
        (
            "N°,Componente,Cantidad,Costo total\n1,Buzzer,2,1200\n2,Imán,1,800\nCOSTO TOTAL DEL KIT,,,2000",
            "2 Buzzer + 1 Imán",
        ),
        ("Наименование;Кол-во\nБолт;4\nИтого;4", "4 Болт"),
        ("Reference,Description,Amount\nA-100,Hex bolt,12\nA-200,Washer,24", "12 A-100 + 24 A-200"),
        ("Part Number,Qty,UM\nCABLE,500,mm\nCABLE,2,m", "2500 CABLE"),
        ("Part,Qty (kg)\nSand,2\nSand,1 Mg", "1002 Sand"),
        ("Part,Value,Description,Qty\nMotor,,DC 12V no-load 300 rpm,1\nSwitch,NO/NC,,2", "1 Motor + 2 Switch NO/NC"),
        ("Part,Qty\nBolt,x4\nNut,2x", "4 Bolt + 2 Nut"),
    ] {
        assert_eq!(read_with(text, &[]).0, format!("BOARD = {expected}"), "{text}");
    }
}

#[test]
fn headings_totals_and_unplaced_parts_are_ignored() {
    for (text, expected, remark) in [
        (
            "Anzahl;Bauteil;Wert\n1;Trafo;230V\n;;\nElektronik;;\n7;Klemme;2 pol",
            "1 Trafo 230V + 7 Klemme 2 pol",
            "line 4",
        ),
        (
            "Part,Qty,Price\nFrame\nRail,2,1\n\nDrive\nBelt,1,2\nShipping,,5",
            "2 Rail + 1 Belt",
            "line 2: ignored: heading or note \"Frame\"",
        ),
        ("References,Value,Quantity\nC1 C2,22u,2\nC7,-,0", "2 22u", "line 3: ignored: quantity 0"),
        ("level,part_number,quantity,do_not_load\n1,R1,2,False\n1,R2,3,True", "2 R1", "line 3: ignored: not placed"),
        ("Ref,Value,Qty,DNP,Exclude from BOM\nR1,1k,1,,\nR2,2k,1,,Excluded from BOM", "1 1k", "line 3: ignored: not"),
        ("Ref,Value,Qty,Populate\nR1,1k,1,yes\nR2,2k,1,no\nR3,DNP,1,yes", "1 1k", "lines 3-4: ignored: not placed"),
        ("Part,Qty\nRail,2\nPart,Qty\nRail,3\n,5", "5 Rail", "line 3: ignored: repeated header"),
        ("Part,Qty\nSump pump,2\n-----,---\nSumme,2", "2 Sump pump", "line 3: ignored: ruled line"),
    ] {
        let (bills, report) = read_with(text, &[]);
        assert_eq!(bills, format!("BOARD = {expected}"), "{text}");
        assert!(report.contains(remark), "{report}");
    }
}

#[test]
fn parts_with_the_same_name_are_told_apart_by_their_attributes() {
    let sockets = "Item,Qty,Reference(s),Value,Order No.,Supplier\n1,2,U1 U2,Socket,DIP-18,North\n\
                   2,1,U5,Socket,DIP-24,North\n3,1,U7,Socket,dip-18,North\n4,1,R1,1k,R-1K,North";
    assert_eq!(read_with(sockets, &[]).0, "BOARD = 3 Socket DIP-18 + 1 Socket DIP-24 + 1 1k");
    assert_eq!(read_with("Part,Size,Qty\nScrew,M3,4\nScrew,,2", &[]).0, "BOARD = 4 Screw M3 + 2 Screw");
    assert_eq!(read_with("Part number,Name,Qty\nn/a,Glue,1\nn/a,Tape,2", &[]).0, "BOARD = 1 Glue + 2 Tape");
}

#[test]
fn every_table_of_a_sheet_is_read() {
    let text = "机械部分,,,\n物料名称,物料数量,备注,\n螺钉,12,,\n电路板,,,\n型号,数量,位号,备注\n电容,2,C1 C2,";
    let (bills, report) = read_with(text, &[]);
    assert_eq!(bills, "BOARD = 12 螺钉 + 2 电容");
    assert!(report.contains("table 1, lines 2-3") && report.contains("table 2, lines 5-6"), "{report}");
}

#[test]
fn levels_give_the_structure() {
    for (heading, [one, two]) in
        [("Stufe", [".1", "..2"]), ("Lvl", ["L1", "L2"]), ("层级", ["+", "++"]), ("Niveau", ["1", "2"])]
    {
        let text = format!("{heading},Part,Qty\n{one},Arm,2\n{two},Tube,3\n{one},Leg,0\n{two},Foot,1\n{one},Bolt,8");
        let (bills, report) = read_with(&text, &[]);
        assert_eq!(bills, "Arm = 3 Tube; BOARD = 2 Arm + 8 Bolt", "{text}");
        assert!(report.contains("line 5: ignored: part of an assembly that is ignored"), "{report}");
    }
    for mark in [",", "-", "/"] {
        let text = format!("Pos;Part;Qty\n1;Frame;1\n1{mark}1;Tube;2\n1{mark}2;Cap;3\n2;Wheel;2");
        assert_eq!(read_with(text, &[]).0, "BOARD = 1 Frame + 2 Wheel; Frame = 2 Tube + 3 Cap");
    }
    let root = "Level,Part,Qty\n1,Robot,\n1.1,Arm,2\n1.1.1,Tube,3";
    assert_eq!(read_with(root, &[]).0, "Arm = 3 Tube; BOARD = 2 Arm");
    assert_eq!(bills(&catalogue(&[root.as_bytes()], &[], None)), ["Arm = 3 Tube", "Robot = 2 Arm"]);
    let used_twice = "Level,Parent,Part,Qty\n1,Car,Axle,1\n2,Axle,Nut,2\n1,Car,Spare,1\n2,Spare,Axle,1\n3,Axle,Nut,2";
    assert_eq!(read_with(used_twice, &[]).0, "Axle = 2 Nut; Car = 1 Axle + 1 Spare; Spare = 1 Axle");
}

#[test]
fn a_german_list_in_windows_1252_is_read_in_its_currency() {
    let text = "Stückliste Lampe;;;\n;;;\nTeil;Menge;Einheit;Preis\nBlech, 2 mm;0,25;m²;18,00 €\n\
                Schraube;1.200;Stk;0,05 €\nSchraube;2;Stk;0,05 €\n;;;\nSumme;1.202,25;;\n";
    let mut options = options(&[&encoding_rs::WINDOWS_1252.encode(text).0], &[], Some("Lampe"));
    assert!(import(&options).0.is_err_and(|error| error.contains("--currency EUR")));
    options.currency = "EUR".to_owned();
    let (lamp, report) = import(&options);
    assert_eq!(bills(&lamp.expect("a catalogue")), ["Lampe = 0.25 Blech, 2 mm + 1202 Schraube"]);
    assert!(
        report.contains("line 5: \"Menge\" is read with a decimal comma") && report.contains("windows-1252"),
        "{report}"
    );
    options.boms[0].bytes = b"Part,Qty,Price\nBolt,1,$2".to_vec();
    assert!(import(&options).0.is_err_and(|error| error.contains("--currency USD")));
}
