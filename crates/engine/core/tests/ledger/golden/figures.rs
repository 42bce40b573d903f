//! Prints the details of a rejection.

use std::fmt::Write;

use counterfoil_core::Record;
use counterfoil_core::figures::Figure;
use counterfoil_core::reply::Summary;

use super::names::Names;

/// Prints the details of the last record. Amounts are in smallest units.
pub fn print(records: &[Record], names: &Names, out: &mut String) {
    let summary = Summary::of(records.last().expect("a command precedes the query").view());
    let text = |figure: &Figure| match figure {
        Figure::Account(id) | Figure::Counterparty(id) => names.account_name(*id),
        Figure::Asset(id) => names.asset_code(*id).0,
        Figure::Market(id) => names.market_symbol(*id).0,
        Figure::Price(price) | Figure::TickSize(price) => format!("{}({price})", figure.name()),
        other => format!("{other:?}"),
    };
    let figures: Vec<String> = summary.figures.iter().map(text).collect();
    let _ = writeln!(out, "  figures: [{}]", figures.join(", "));
}
