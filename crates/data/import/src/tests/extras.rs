//! Columns and totals that an import does not need, but that could change its result.

use super::{books, error, import, options};

#[test]
fn an_extra_column_and_the_currency_of_a_total_stop_the_import() {
    for total in [";;Gesamt;3,50;€", ";;Gesamt;3,50 €;"] {
        let file = format!("Wert;Einzelpreis;Menge;Betrag;\nRelais;2,50;1;2,50;\nDiode;0,25;4;1,00;\n{total}\n");
        let questions = error(&file, &[]);
        assert!(questions.contains("--ignore-columns Betrag") && questions.contains("--currency EUR"), "{questions}");
    }
}

#[test]
fn a_bill_of_materials_starts_on_its_own_date() {
    let file = "Part,Qty,Valid from\nRelay,1,2020-03-01\n";
    let (catalogue, report) = import(&options(&[file.as_bytes()], &[], Some("BOARD")));
    assert!(catalogue.expect(&report).boms.values().all(|bom| bom.first_day.is_some()));
}

#[test]
fn an_extra_column_of_a_journal_stops_the_import() {
    let journal = "Date,Account,Debit,Credit,Factor\n2024-03-05,a,11,,7\n2024-03-05,b,,11,3\n";
    assert!(books::read_with("", journal, books::options()).is_err_and(|error| error.contains("--ignore-columns")));
}
