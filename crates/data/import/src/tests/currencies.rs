//! Journals with several currencies.

use super::books::{assert_contains, options, read_with};
use super::journals::legs;
use crate::books::BooksOptions;

const CONVERTED: &str = "Date,Account,Amount in Currency,Currency,Debit,Credit\n";
const INVOICE: &str = "2024-03-05,a,10,EUR,11,0\n2024-03-05,b,-10,EUR,0,11\n";

#[test]
fn all_amounts_of_a_converted_column_are_in_the_currency_of_the_books() {
    let entry = |foreign: &str| format!("2024-03-06,a,{foreign},EUR,2,0\n2024-03-06,b,{foreign},EUR,0,2");
    for foreign in ["0.00", "2"] {
        let journal = format!("{CONVERTED}{INVOICE}{}", entry(foreign));
        assert_eq!(legs("", journal, &[]), "a > b 1100 USD, a > b 200 USD");
    }
    for journal in [format!("{CONVERTED}{INVOICE}{}", entry("")), format!("{CONVERTED}{}", entry("0.00"))] {
        assert_contains(&legs("", &journal, &[]), &["--columns currency=", "--columns foreign-amount="]);
        assert!(legs("", &journal, &[("columns", "currency=")]).ends_with("200 USD"));
        assert!(legs("", &journal, &[("columns", "foreign-amount=")]).ends_with("200 EUR"));
    }
    let sides = "Date,Account,Debit,Credit,Currency,Exchange Rate,Foreign Debit,Foreign Credit\n\
                 2024-03-05,a,11,,EUR,1.1,10,\n2024-03-05,b,,11,EUR,1.1,,10";
    assert_contains(&legs("", sides, &[]), &["--columns currency=", "--columns foreign-amount="]);
    assert_eq!(legs("", sides, &[("columns", "currency=")]), "a > b 1100 USD");
    assert_eq!(legs("", sides, &[("columns", "foreign-amount=")]), "a > b 1100 EUR");
}

#[test]
fn an_exchange_difference_requires_the_currency_of_the_books() {
    let read = |journal: &str| read_with("", journal, BooksOptions { currency: None, ..options() });
    let dollars = format!("{CONVERTED}2024-03-05,a,0,USD,2,0\n2024-03-05,b,0,USD,0,2\n");
    assert!(read(&dollars).expect("one currency").transactions[0].ends_with("200 USD"));
    let error = read(&(dollars + "2024-03-06,a,0,EUR,1,0\n2024-03-06,b,0,EUR,0,1")).expect_err("two currencies");
    assert_contains(&error, &["--columns currency="]);
}

#[test]
fn foreign_amounts_can_have_their_own_currency() {
    let journal = "Date,Debit,Credit,Amount,Currency,Original Amount,Original Currency\n2024-03-05,a,b,10,EUR,8,GBP";
    assert_eq!(legs("", journal, &[]), "a > b 1000 EUR");
    let same = journal.replace("GBP", "EUR");
    assert_contains(&legs("", same, &[]), &["may be in EUR"]);
    let part_payment = "Date,Debit,Credit,Amount,Currency,Original Amount\n2024-03-05,a,b,20,EUR,80";
    assert_contains(&legs("", part_payment, &[]), &["may be in EUR"]);
    assert_eq!(legs("", part_payment, &[("columns", "foreign-amount=")]), "a > b 2000 EUR");
    let unconverted = format!("{CONVERTED}{INVOICE}2024-03-06,a,5,EUR,,\n2024-03-06,b,-5,EUR,,");
    for journal in [unconverted.replace(",,", ",0,0"), unconverted] {
        assert_contains(&legs("", journal, &[]), &["not converted", "--skip-rows 4-5"]);
    }
}

#[test]
fn an_exchange_rate_leaves_the_currency_of_the_amounts_open() {
    let journal = "Date,Debit,Credit,Amount,Currency,Exchange Rate\n2024-03-05,a,b,11,EUR,1.1";
    assert_contains(&legs("", journal, &[]), &["--columns currency=Currency", "--columns currency= "]);
    assert_eq!(legs("", journal, &[("columns", "currency=")]), "a > b 1100 USD");
    assert_eq!(legs("", journal, &[("columns", "currency=Currency")]), "a > b 1100 EUR");
    for heading in ["Rate", "Exch. Rate (USD)", "Exchange Rate,Foreign Amount"] {
        assert_contains(&legs("", journal.replace("Exchange Rate", heading), &[]), &["--columns currency= "]);
    }
    assert_eq!(legs("", journal.replace("1.1", "1"), &[]), "a > b 1100 EUR");
}

#[test]
fn the_amounts_of_other_columns_are_not_dropped() {
    let journal = "Date,Account,Debit (USD),Credit (USD),Debit (EUR),Credit (EUR)\n\
                   2024-03-05,a,,,1,\n2024-03-05,b,,,,1\n2024-03-06,a,2,,,\n2024-03-06,b,,2,,";
    let dollars = [("columns", "debit=#3"), ("columns", "credit=#4")];
    assert_contains(&legs("", journal, &dollars), &["lines 2-3", "--ignore-columns 'Debit (EUR),Credit (EUR)'"]);
    let ignored = [dollars[0], dollars[1], ("ignore-columns", "Debit (EUR),Credit (EUR)")];
    assert_eq!(legs("", journal, &ignored), "a > b 200 USD");
}

#[test]
fn the_name_of_a_currency_counts_like_its_code() {
    let column = "Date,Debit,Credit,Amount,Currency Name\n2024-03-05,a,b,1,Euro\n2024-03-06,a,b,2,US Dollar";
    assert_contains(&legs("", column, &[]), &["currency=Currency Name"]);
    assert_eq!(legs("", column, &[("columns", "currency=Currency Name")]), "a > b 100 EUR, a > b 200 USD");
    let titled = "Currency: Pound Sterling\nDate,Debit,Credit,Amount\n2024-03-05,a,b,1";
    assert_contains(&legs("", titled, &[]), &["Pound Sterling", "--currency"]);
    assert_contains(&legs("", titled.replace("Currency: Pound", "Amounts in Pounds"), &[]), &["--currency"]);
    assert_eq!(legs("", titled.replace("Pound Sterling", "US Dollars"), &[]), "a > b 100 USD");
}

#[test]
fn an_omitted_currency_is_no_exchange_at_par() {
    let journal = "Id,Date,Currency,Account,Amount\n1,2024-03-05,EUR,a,10\n1,2024-03-05,,b,-10";
    let exchange = [("conversion-account", "fx")];
    assert_contains(&legs("", journal, &exchange), &["line 3 has no currency"]);
    assert_contains(&legs("", journal.replace("-10", "-11"), &exchange), &["1000 EUR", "1100 USD"]);
}

#[test]
fn each_currency_can_have_its_own_total() {
    let journal = "Date,Account,Currency,Debit,Credit\n2024-03-05,a,EUR,1,\n2024-03-05,b,EUR,,1\n\
                   2024-03-06,a,USD,2,\n2024-03-06,b,USD,,2\nTotal,,EUR,1,1\nTotal,,USD,2,2";
    assert_eq!(legs("", journal, &[]), "a > b 100 EUR, a > b 200 USD");
    assert_contains(&legs("", journal.replace("EUR,1,1", "EUR,2,2"), &[]), &["line 6", "add up to 1"]);
}
