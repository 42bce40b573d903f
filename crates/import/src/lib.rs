//! `ctl production import`: parts, bills of materials and stock from files, as programs and people save them.
//!
//! A file becomes rows of cells (`table`), of which `columns` finds the header and `lists` reads what they say. What all
//! files say together is the `catalogue`. `ledger` compares it with what there is and sends what is missing or differs, so
//! that the same files again change nothing. Ids follow from what a part is known by. A count of stock is the one thing
//! that cannot be told from the state: its idempotency key is made of the file's bytes, so that one file counts once.
//!
//! All files are read and checked before the first command is sent. What only the ledger can refuse is told with
//! what was done until then, and the same files again go on from there.

mod catalogue;
mod check;
mod codes;
mod columns;
mod delimited;
mod details;
mod encoding;
mod error;
mod headings;
mod identity;
mod known;
mod ledger;
mod lists;
mod naming;
mod numbers;
mod obstacles;
mod preview;
mod recipe;
mod remembered;
mod table;
#[cfg(test)]
mod tests;
mod tree;
mod units;
mod unknown;
mod workbook;

use std::io::{BufWriter, Write as _};
use std::path::{Path, PathBuf};

use self::catalogue::Catalogue;
use self::columns::{Chosen, Columns};
pub use self::error::FileError;
use self::headings::Kind;
use self::ledger::{Counts, Wanted};
use self::lists::{List, Said};
use self::numbers::Mark;
use self::preview::Preview;
use self::table::Reading;
use self::unknown::Unknown;
use super::super::{Context, print};
use super::day;
use crate::cli::CliError;
use crate::cli::table::list;

#[derive(Debug, clap::Args)]
pub struct Import {
    /// The plant: its name, or the id of one that there is. One that there is not is added, with accounts of
    /// its own
    #[arg(long)]
    plant: String,
    /// Where stock is counted [default: the plant's first location]
    #[arg(long)]
    location: Option<u64>,
    /// What costs are counted in; added, with two decimal places, where there is no such asset
    #[arg(long, default_value = "USD")]
    currency: String,
    /// A file of bills of materials, again for each: CSV, TSV or XLSX, known by its columns
    /// (docs/reference/production.md)
    #[arg(long = "bom", value_name = "FILE")]
    boms: Vec<PathBuf>,
    /// A file of stock on hand, again for each
    #[arg(long = "stock", value_name = "FILE")]
    stocks: Vec<PathBuf>,
    /// What the parts of a list make together. Only a priced list can do without
    #[arg(long, default_value = lists::PRODUCT, value_name = "NAME")]
    product: String,
    /// Show what would be created, changed and left alone, and change nothing
    #[arg(long)]
    dry_run: bool,
    /// Which columns say what, as in part=Article,quantity=Pieces, or the name that they are remembered by
    #[arg(long, value_name = "COLUMNS")]
    columns: Option<String>,
    /// Remember --columns under this name
    #[arg(long, value_name = "NAME", requires = "columns")]
    remember_columns: Option<String>,
    /// The worksheet to take, where several have parts
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// What decimal places begin with, where the file leaves it open
    #[arg(long, value_enum, value_name = "MARK")]
    decimal: Option<Mark>,
    /// How a text was saved that is not UTF-8, such as windows-1251
    #[arg(long, value_parser = encoding::named, value_name = "NAME")]
    encoding: Option<&'static encoding_rs::Encoding>,
    /// What to do with stock that no bill of materials and no item knows
    #[arg(long, value_enum, value_name = "CHOICE")]
    unknown_parts: Option<Unknown>,
    /// Working days from order to receipt of what is bought and was not known
    #[arg(long, default_value_t = 0)]
    lead_days: u32,
    /// Follow the units of items that were not known by lot number
    #[arg(long)]
    lot_tracked: bool,
    /// The first day on which new bills of materials are in effect
    #[arg(long, value_parser = day, value_name = "DATE", default_value = "1970-01-01")]
    from: i32,
    /// Part of the keys of counts: the same file under another label counts once more
    #[arg(long, default_value = "", hide_default_value = true)]
    label: String,
}

impl Import {
    /// The product, if somebody names it.
    fn product(&self) -> Option<&str> {
        Some(self.product.as_str()).filter(|name| *name != lists::PRODUCT)
    }
}

pub async fn run(context: &mut Context, import: Import) -> Result<(), CliError> {
    if import.boms.is_empty() && import.stocks.is_empty() {
        let reason = "or --stock names what is to be imported".to_owned();
        return Err(CliError::Usage { option: "--bom", reason });
    }
    let mut counts_key = import.label.clone().into_bytes();
    let lists = read(&import, &mut counts_key)?;
    let mut catalogue = gather(lists, import.product())?;
    let wanted = Wanted {
        plant: import.plant,
        location: import.location,
        currency: import.currency,
        lead_days: import.lead_days,
        lot_tracked: import.lot_tracked,
        from_day: import.from,
        counts_key,
        unknown: import.unknown_parts,
    };
    let (work, parts, known) = wanted.plan(&context.client, &mut catalogue).await?;
    for note in &catalogue.notes {
        eprintln!("counterfoil: note: {note}");
    }
    obstacles::check(&context.client, &work).await?;
    if import.dry_run {
        let open = obstacles::open_counts(&context.client, &work).await?;
        let preview = Preview::new(&work, &catalogue, &parts, &known, &open);
        return report(context, &work.would_do(open.len()), Some(&preview));
    }
    let counts = work.execute(&context.client).await?;
    report(context, &counts, None)
}

/// What each file says, with its path.
type Lists<'a> = Vec<(&'a Path, List)>;

/// Reads all files. `key` takes in the bytes of what counts stock.
fn read<'a>(import: &'a Import, key: &mut Vec<u8>) -> Result<Lists<'a>, CliError> {
    let chosen = import.columns.as_deref().map_or_else(|| Ok(Vec::new()), remembered::chosen)?;
    if let (Some(name), Some(text)) = (&import.remember_columns, &import.columns) {
        remembered::remember(name, text)?;
    }
    let reading = Reading { encoding: import.encoding, sheet: import.sheet.as_deref() };
    let product = import.product().map(str::to_owned);
    let said = Said { product, decimal: import.decimal, currency: import.currency.clone() };
    let files =
        import.boms.iter().map(|path| (path, Kind::Bill)).chain(import.stocks.iter().map(|path| (path, Kind::Stock)));
    let mut lists = Vec::new();
    let (mut used, mut missing) = (chosen.is_empty(), None);
    for (path, kind) in files {
        let wrong = |source| CliError::PartsFile { path: path.clone(), source };
        let bytes = table::bytes(path)?;
        let by = |chosen: &Chosen| table::read(&bytes, &reading, |table| Columns::find(table, kind, chosen));
        let found = match by(&chosen) {
            // The columns that are named can be those of another file.
            Err(error @ FileError::NoSuchColumn { .. }) => {
                missing = missing.or(Some(wrong(error)));
                by(&Vec::new())
            }
            found => {
                used = true;
                found
            }
        };
        let list = found.and_then(|(table, columns)| lists::read(&table, &columns, &said)).map_err(wrong)?;
        lists.push((path.as_path(), list));
        if import.stocks.contains(path) {
            key.extend_from_slice(&bytes);
        }
    }
    match missing {
        Some(error) if !used => Err(error),
        _ => Ok(lists),
    }
}

/// What the files say together. Parts come first, then what is made of them, then what there is: each can name what stands
/// in another file.
fn gather(mut lists: Lists<'_>, product: Option<&str>) -> Result<Catalogue, CliError> {
    let mut catalogue = Catalogue::default();
    let wrong = |path: &Path| {
        let path = path.to_owned();
        |source| CliError::PartsFile { path, source }
    };
    for (path, list) in &mut lists {
        let name = path.file_name().unwrap_or_default().display().to_string();
        catalogue.notes.extend(list.notes.drain(..).map(|note| format!("{name}: {note}")));
        catalogue.add_parts(list).map_err(wrong(path))?;
    }
    for (path, list) in &mut lists {
        catalogue.add_bills(std::mem::take(&mut list.bills)).map_err(wrong(path))?;
    }
    catalogue.name_the_rest(product);
    for (path, list) in &lists {
        catalogue.add_stock(list).map_err(wrong(path))?;
    }
    Ok(catalogue)
}

/// What a dry run answers to programs.
#[derive(serde::Serialize)]
struct Shown<'a> {
    #[serde(flatten)]
    counts: &'a serde_json::Value,
    dry_run: bool,
    entries: &'a Preview<'a>,
}

fn report(context: &Context, counts: &Counts, preview: Option<&Preview<'_>>) -> Result<(), CliError> {
    let Counts { plant_id, location_id, .. } = *counts;
    if context.prints_json() {
        let json = serde_json::json!({
            "plant_id": plant_id,
            "location_id": location_id,
            "assets_created": counts.assets,
            "items_defined": counts.items,
            "boms_defined": counts.boms,
            "balances_counted": counts.counted,
            "unchanged": counts.unchanged,
        });
        let Some(entries) = preview else { return print(&format!("{json:#}")) };
        let mut out = BufWriter::new(std::io::stdout().lock());
        let shown = Shown { counts: &json, dry_run: true, entries };
        serde_json::to_writer_pretty(&mut out, &shown).map_err(std::io::Error::from)?;
        writeln!(out)?;
        out.flush()?;
        return Ok(());
    }
    if let Some(preview) = preview {
        print(&preview.table())?;
        print("Nothing was changed. The import would say:")?;
    }
    print(&list([
        ("plant", plant_id.to_string()),
        ("location", location_id.to_string()),
        ("assets", format!("{} created", counts.assets)),
        ("items", format!("{} defined", counts.items)),
        ("bills of materials", format!("{} defined", counts.boms)),
        ("stock", format!("{} counted", counts.counted)),
        ("unchanged", counts.unchanged.to_string()),
    ]))
}
