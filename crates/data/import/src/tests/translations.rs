//! Headings in other languages, which follow the rules of their English translations.

use super::answers::stock_error;
use super::books::assert_contains;
use super::journals::legs;
use super::stock_and_suppliers::stock;
use super::{bills, catalogue};

#[test]
fn a_translated_header_names_products_and_their_materials() {
    let list = "제품코드,자재코드,소요수량\nP-1,M-1,2\nP-1,M-2,1\nP-2,M-1,3";
    assert_eq!(bills(&catalogue(&[list.as_bytes()], &[], None)), ["P-1 = 2 M-1 + 1 M-2", "P-2 = 3 M-1"]);
}

#[test]
fn compounds_and_both_word_orders_are_translated() {
    assert_eq!(stock("Varenavn,Beholdning,Varasto\nA,4,N", &[]).as_deref(), Ok("4 A N"));
    let journal = "Dato;Bilagsnr;N° Compte;Beløb\n31.01.2024;7;a;5\n31.01.2024;7;b;-5";
    assert_eq!(legs("", journal, &[]), "a > b 500 USD");
}

#[test]
fn a_translated_heading_is_harmless_only_if_the_english_one_is() {
    assert_eq!(stock("Part,Qty,idProveedor\nA,4,7\nB,1,7", &[]).as_deref(), Ok("4 A; 1 B"));
    assert_contains(&stock_error("Part,Qty,Cantidad del proveedor 2 dañada\nA,4,2\nB,3,2", &[]), &["is not read"]);
}

#[test]
fn translated_dates_reveal_the_stock_of_several_days() {
    let list = "Part,Qty,Tarih\nA,4,2024-01-30\nA,3,2024-01-31";
    assert_contains(&stock_error(list, &[]), &["several days"]);
}

#[test]
fn months_have_names_in_several_languages() {
    assert_eq!(legs("", "Date,Account,Amount\n1 de junio de 2024,a,5\n1 juin 2024,b,-5", &[]), "a > b 500 USD");
    assert_contains(&legs("", "Date,Account,Amount\n1 jui 2024,a,5\n,b,-5", &[]), &["not a valid date"]);
}

#[test]
fn a_price_before_tax_is_not_per_hour() {
    let unit = |heading| crate::map::headings::Heading::parse(heading, crate::map::Kind::Bill).unit;
    assert_eq!([unit("Prix unitaire H.T."), unit("Prix unitaire H")], ["", "H"]);
}

#[test]
fn a_translation_does_not_hide_a_deadline_a_price_basis_or_a_count() {
    for (heading, value) in [
        ("Última fecha de consumo", "2020-01-01"),
        ("Last day", "2020-01-01"),
        ("价格单位", "50"),
        ("Price unit", "100"),
    ] {
        assert_contains(&stock_error(&format!("Part,Qty,{heading}\nA,4,{value}"), &[]), &["is not read", heading]);
    }
    let list = "Componente,Número de piezas\nA,4\nB,2";
    assert_eq!(super::read_with(list, &[("missing-quantity", "1")]).0, "BOARD = 4 A + 2 B");
}

#[test]
fn a_translation_does_not_hide_entries_that_may_not_count() {
    for (heading, value) in [("Tipo de asiento", "Simulado"), ("Auth", "N")] {
        let journal = format!("Date,Account,Amount,{heading}\n2024-01-02,a,5,Y\n2024-01-02,b,-5,{value}");
        assert_contains(&legs("", journal, &[]), &["is not read"]);
    }
    let journal = "Buchungsdatum,Sachkonto,Betrag,Valuta\n2024-01-02,a,5,2024-01-05\n2024-01-02,b,-5,2024-01-05";
    assert_contains(&legs("", journal, &[]), &["\"Valuta\" is not read"]);
}

#[test]
fn another_quantity_does_not_tell_parts_apart() {
    let list = "Артикул,Остаток,Доступно\nA-1,3,2\nA-1,24,20";
    assert_eq!(stock(list, &[("similar-rows", "separate")]).as_deref(), Ok("3 A-1; 24 A-1"));
}
