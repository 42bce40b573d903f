//! Files that version 0.2.0 imported, and that stop an import only from API level 4.

use counterfoil_proto::api_level::ApiLevel;

use super::{bills, books, error, import, options};
use crate::Options;

fn at_level_3(file: &str) -> Options {
    let mut options = options(&[file.as_bytes()], &[], Some("BOARD"));
    options.reading.api_level = ApiLevel::OLDEST;
    options
}

#[test]
fn an_extra_column_and_the_currency_of_a_total_are_notes() {
    for total in [";;Gesamt;3,50;€", ";;Gesamt;3,50 €;"] {
        let file = format!("Wert;Einzelpreis;Menge;Betrag;\nRelais;2,50;1;2,50;\nDiode;0,25;4;1,00;\n{total}\n");
        let questions = error(&file, &[]);
        assert!(questions.contains("--ignore-columns Betrag") && questions.contains("--currency EUR"), "{questions}");
        let (catalogue, report) = import(&at_level_3(&file));
        assert_eq!(bills(&catalogue.expect(&report)), ["BOARD = 1 Relais + 4 Diode"]);
        assert!(report.contains(r#"column "Betrag" is not read"#), "{report}");
        assert!(report.contains("line 4: names EUR, but the prices are imported in USD"), "{report}");
    }
}

#[test]
fn a_price_in_another_currency_still_stops_the_import() {
    let (catalogue, report) = import(&at_level_3("Part,Qty,Unit price\nRelay,1,2.50 EUR\n"));
    assert!(catalogue.is_err_and(|error| error.contains("--currency EUR")), "{report}");
}

#[test]
fn a_bill_of_materials_has_no_start_date_of_its_own() {
    let file = "Part,Qty,Valid from\nRelay,1,2020-03-01\n";
    let starts =
        |options: &Options| import(options).0.expect("a catalogue").boms.values().all(|bom| bom.first_day.is_some());
    assert!(starts(&options(&[file.as_bytes()], &[], Some("BOARD"))));
    assert!(!starts(&at_level_3(file)));
}

#[test]
fn an_extra_column_of_a_journal_is_a_note() {
    let journal = "Date,Account,Debit,Credit,Factor\n2024-03-05,a,11,,7\n2024-03-05,b,,11,3\n";
    let mut options = books::options();
    assert!(books::read_with("", journal, options.clone()).is_err_and(|error| error.contains("--ignore-columns")));
    options.reading.api_level = ApiLevel::OLDEST;
    assert_eq!(books::read_with("", journal, options).expect("the books").transactions.len(), 1);
}
