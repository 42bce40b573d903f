//! Tests that read realistic files, from their bytes to the merged catalogue.

mod ambiguities;
mod answers;
mod assemblies;
mod batches;
mod books;
mod columns;
mod composed;
mod currencies;
mod descriptions;
mod details;
mod effects;
mod extras;
mod general_ledgers;
mod handwritten;
mod inferences;
mod journals;
mod manual_lists;
mod measures;
mod movements;
mod mutations;
mod numbering;
mod ordinary;
mod programs;
mod remedies;
mod rounds;
mod scope;
mod shortening;
mod stock_and_suppliers;
mod textbooks;
mod totals;
mod translations;
mod workbooks;

use crate::base::round::Round;
use crate::interpret::catalogue::{Catalogue, PartKey};
use crate::interpret::merge::merge;
use crate::{InputFile, Options, Report, files};

/// Pairs of a setting's name and its value.
type Settings<'a> = &'a [(&'a str, &'a str)];

fn file(name: &str, bytes: &[u8]) -> InputFile {
    InputFile { name: name.to_owned(), bytes: bytes.to_vec() }
}

fn options(boms: &[&[u8]], stocks: &[&[u8]], product: Option<&str>) -> Options {
    Options {
        boms: boms.iter().map(|bytes| file("bom", bytes)).collect(),
        stocks: stocks.iter().map(|bytes| file("stock", bytes)).collect(),
        product: product.map(str::to_owned),
        currency: "USD".to_owned(),
        ..Options::default()
    }
}

fn with(mut options: Options, settings: Settings<'_>) -> Options {
    settings.iter().for_each(|(name, value)| options.reading.set(name, value).expect("a valid setting"));
    options
}

/// Returns the merged files or the error, and the report.
fn import(options: &Options) -> (Result<Catalogue, String>, String) {
    let mut report = Report::default();
    let catalogue = files::read(options, &mut report).and_then(|lists| merge(lists, options.product.as_deref()));
    let all_questions = |error| {
        let mut round = Round::new(error, 0);
        while let Some(assumed) = round.next_pass(options, Options::set) {
            let lists = files::read(&assumed, &mut Report::default());
            round.record(lists.and_then(|lists| merge(lists, assumed.product.as_deref())));
        }
        round.finish().to_string()
    };
    (catalogue.map_err(all_questions), report.to_string())
}

fn catalogue(boms: &[&[u8]], stocks: &[&[u8]], product: Option<&str>) -> Catalogue {
    import(&options(boms, stocks, product)).0.expect("a catalogue")
}

/// Formats each bill of materials as one line: `PUMP = 2 Bearing + 1 Seal`.
fn bills(catalogue: &Catalogue) -> Vec<String> {
    let name = |key: &PartKey| catalogue.parts[key].name.clone();
    let bill = |(key, recipe): (&PartKey, &crate::interpret::catalogue::Recipe)| {
        let needs = recipe.lines.iter().map(|line| format!("{} {}", line.quantity, name(&line.component)));
        format!("{} = {}", name(key), needs.collect::<Vec<_>>().join(" + "))
    };
    let mut bills: Vec<String> = catalogue.boms.iter().map(bill).collect();
    bills.sort();
    bills
}

/// Reads the bill of materials of `BOARD`. Returns its bills, separated by semicolons, and the report.
fn read_with(file: impl AsRef<[u8]>, settings: Settings<'_>) -> (String, String) {
    let (catalogue, report) = import(&with(options(&[file.as_ref()], &[], Some("BOARD")), settings));
    let text = String::from_utf8_lossy(file.as_ref());
    (bills(&catalogue.unwrap_or_else(|error| panic!("{error}\n{report}{text}"))).join("; "), report)
}

fn read(text: &str) -> Vec<String> {
    read_with(text, &[]).0.split("; ").map(str::to_owned).collect()
}

fn error(file: impl AsRef<[u8]>, settings: Settings<'_>) -> String {
    let (catalogue, report) = import(&with(options(&[file.as_ref()], &[], Some("BOARD")), settings));
    catalogue.map(|catalogue| bills(&catalogue)).expect_err(&report)
}

/// Asserts that a file stops the import with an error that names the option, and that the option settles it.
fn assert_settled(file: impl AsRef<[u8]>, (name, value): (&str, &str), expected: &str) {
    let error = error(&file, &[]);
    let named = if name == "missing-quantity" { String::new() } else { crate::base::report::argument(value) };
    assert!(error.contains(&format!("--{name} {named}")), "--{name} {value}: {error}");
    assert_eq!(read_with(&file, &[(name, value)]).0, expected, "{error}");
}
