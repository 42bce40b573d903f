//! `ctl production import`: options and output for [`counterfoil_import`].

use std::io::{BufWriter, Write as _};
use std::path::PathBuf;

use counterfoil_import::{
    Answers, ColumnMapping, Counts, DEFAULT_PRODUCT, Encoding, Entry, ImportError, InputFile, Options, PreparedImport,
    ReadSettings, Report, UnknownLocations, UnknownParts, UnlistedLots, encoding_by_name,
};
use serde_json::{Value, json};

use crate::cli::args::choices;
use crate::cli::ctl::base::import_answers::{AnswerArgs, ask, choice_name};
use crate::cli::ctl::base::{Account, CliError, Context, DecimalSeparator, print, rejection, warn};
use crate::cli::json::to_json;
use crate::cli::profiles;
use crate::cli::table::{Facts, Table};
use crate::client::api::command::Body;
use crate::client::{dates, notation};

/// The file in the user's configuration directory that stores named column mappings.
const MAPPINGS_FILE: &str = "columns.toml";

#[derive(Debug, clap::Args)]
pub struct Import {
    /// Plant name, or the id of an existing plant. A plant that does not exist is created with its own accounts
    #[arg(long)]
    plant: String,
    /// Location for the stock in rows that specify no location [default: the plant's first location]
    #[arg(long)]
    location: Option<Account>,
    /// Currency of the costs; created with two decimal places if it does not exist
    #[arg(long, default_value = "USD")]
    currency: String,
    /// Bill of materials file in CSV, TSV or XLSX format; the layout is detected from its columns, see
    /// docs/reference/import.md (repeatable)
    #[arg(long = "bom", value_name = "FILE")]
    boms: Vec<PathBuf>,
    /// Stock-on-hand file; its quantities replace the current stock of the listed items at the listed locations
    /// (repeatable)
    #[arg(long = "stock", value_name = "FILE")]
    stocks: Vec<PathBuf>,
    /// Supplier list with part numbers, prices, lead times, minimums and multiples (repeatable)
    #[arg(long, value_name = "FILE")]
    suppliers: Vec<PathBuf>,
    /// List of items without quantities, such as the output of `item list` (repeatable)
    #[arg(long, value_name = "FILE")]
    items: Vec<PathBuf>,
    /// Name of the product that a parts list describes. This option is required for a flat list of parts. The default
    /// name is used only if the list has a `times` column, which gives the quantity of each assembly in the product
    #[arg(long, default_value = DEFAULT_PRODUCT, value_name = "NAME")]
    product: String,
    /// Show what would be created, changed or left unchanged, without changing anything
    #[arg(long)]
    dry_run: bool,
    /// Column mapping as FIELD=COLUMN pairs, such as part=Article,quantity=#3 (the third column), or the name of a
    /// saved mapping. With an empty heading, as in price=, the field is not read (repeatable)
    #[arg(long, value_name = "COLUMNS")]
    columns: Vec<String>,
    /// Save the --columns mapping under this name in your configuration directory, for later use as --columns NAME.
    /// It is saved even with --dry-run
    #[arg(long, value_name = "NAME", requires = "columns")]
    remember_columns: Option<String>,
    #[command(flatten)]
    answers: AnswerArgs,
    /// Columns whose empty cells repeat the cell above (repeatable)
    #[arg(long, value_name = "COLUMNS")]
    fill_down: Vec<String>,
    /// Quantity to use for rows without a quantity [default: such rows stop the import]
    #[arg(long, value_name = "QUANTITY")]
    missing_quantity: Option<String>,
    /// How to handle rows that have the same name or part number but differ in another column: merge adds them up as
    /// one part, and separate makes them different parts [default: such rows stop the import]
    #[arg(long, value_parser = ["merge", "separate"], value_name = "CHOICE")]
    similar_rows: Option<String>,
    /// Tables to import from a file that has several, numbered from 1, such as 1,3 or all (repeatable)
    #[arg(long = "table", value_name = "NUMBERS")]
    tables: Vec<String>,
    /// Order of day, month and year in expiry dates, if the file is ambiguous
    #[arg(long, value_parser = ["dmy", "mdy", "ymd"], ignore_case = true, value_name = "ORDER")]
    date_order: Option<String>,
    /// Worksheet to import if several contain parts; A/B for two, or * for all
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// Decimal separator, if the file is ambiguous
    #[arg(long, value_enum, value_name = "MARK")]
    decimal: Option<DecimalSeparator>,
    /// Character encoding of a text file that is not UTF-8, such as windows-1251
    #[arg(long, value_parser = encoding_by_name, value_name = "NAME")]
    encoding: Option<&'static Encoding>,
    /// How to handle a part in a stock file that is not an existing item and is in no bill of materials [default: stop
    /// the import, but add the parts of an `InvenTree` export, or of a stock-only import in which no part is known]
    #[arg(long, value_enum, value_name = "CHOICE")]
    unknown_parts: Option<UnknownPartsChoice>,
    /// Record the stock that a file lists at location NAME in ACCOUNT, which must be a location of the plant
    /// (repeatable)
    #[arg(long, value_parser = location_pair, value_name = "NAME=ACCOUNT")]
    map_location: Vec<(String, String)>,
    /// How to handle a stock file's location that is not one of the plant's locations. By default the import stops. If
    /// no listed location is known, merge is the default when --location is given or when the files and the plant each
    /// have one location
    #[arg(long, value_enum, value_name = "CHOICE")]
    unknown_locations: Option<UnknownLocationsChoice>,
    /// How to handle a supplier that has no account [default: add for a supplier list, skip for other files]
    #[arg(long, value_enum, value_name = "CHOICE")]
    unknown_suppliers: Option<UnknownPartsChoice>,
    /// How to handle a lot that is in stock, if the files list only other lots of that item and location [default: stop
    /// the import]
    #[arg(long, value_enum, value_name = "CHOICE")]
    unlisted_lots: Option<UnlistedLotsChoice>,
    /// Lead time of new purchased items, in working days
    #[arg(long, default_value_t = 0, value_name = "DURATION", value_parser = notation::working_days::<u32>)]
    lead_days: u32,
    /// Enable lot tracking for new items
    #[arg(long)]
    lot_tracked: bool,
    /// First day (YYYY-MM-DD) on which new bills of materials are in effect; a valid-from column replaces the default
    #[arg(long, value_parser = dates::parse, value_name = "DATE", default_value = "1970-01-01")]
    from: i32,
    /// Label for this stock count. The same stock files are applied only once per label; use a new label to apply them
    /// again
    #[arg(long, default_value = "", hide_default_value = true)]
    label: String,
}

choices! {
    UnknownPartsChoice for UnknownParts:
    /// Create them
    Add,
    /// Ignore them
    Skip,
}

choices! {
    UnknownLocationsChoice for UnknownLocations:
    /// Add them to the plant
    Add,
    /// Record their stock at --location
    Merge,
}

choices! {
    UnlistedLotsChoice for UnlistedLots:
    /// Leave them in stock
    Keep,
    /// Set their stock to zero
    Zero,
}

fn location_pair(text: &str) -> Result<(String, String), &'static str> {
    let (name, account) = text.rsplit_once('=').ok_or("expected NAME=ACCOUNT")?;
    Ok((name.trim().to_owned(), account.trim().to_owned()))
}

impl From<ImportError> for CliError {
    fn from(error: ImportError) -> Self {
        match error {
            ImportError::Client(error) => Self::Client(error),
            ImportError::InvalidOption { option, reason } => Self::Usage { option, reason },
            ImportError::Rejected { rejection: code, message } => rejection::error(&message, code.into(), None),
            error => Self::Failed(Box::new(error)),
        }
    }
}

pub async fn run(context: &mut Context, import: Import) -> Result<(), CliError> {
    context.require_non_spreadsheet()?;
    if [&import.boms, &import.stocks, &import.suppliers, &import.items].iter().all(|paths| paths.is_empty()) {
        let reason = "specify at least one file with --bom, --stock, --suppliers or --items".to_owned();
        return Err(CliError::usage("--bom", reason));
    }
    let mut answers = answers(&import)?;
    let files = |paths: &[PathBuf]| paths.iter().map(|path| InputFile::read(path)).collect::<Result<Vec<_>, _>>();
    let mut options = Options {
        plant: import.plant,
        location: context.optional_account(import.location.as_ref()).await?,
        currency: import.currency,
        boms: files(&import.boms)?,
        stocks: files(&import.stocks)?,
        suppliers: files(&import.suppliers)?,
        items: files(&import.items)?,
        product: Some(import.product).filter(|name| name != DEFAULT_PRODUCT),
        reading: ReadSettings::default(),
        unknown_parts: import.unknown_parts.map(Into::into),
        location_map: import.map_location,
        unknown_locations: import.unknown_locations.map(Into::into),
        unknown_suppliers: import.unknown_suppliers.map(Into::into),
        unlisted_lots: import.unlisted_lots.map(Into::into),
        lead_days: import.lead_days,
        lot_tracked: import.lot_tracked,
        from_day: import.from,
        label: import.label,
    };
    let prepared = loop {
        answers.pairs().try_for_each(|(name, value)| options.set(name, value))?;
        import.answers.save(&answers)?;
        let mut understood = Report::default();
        let prepared = PreparedImport::new(&context.client, &options, &mut understood).await;
        understood.to_string().lines().for_each(|line| warn(&line));
        match prepared {
            Ok(prepared) => break prepared,
            Err(error) => ask(context, error, &mut answers)?,
        }
    };
    if import.dry_run {
        let (counts, entries) = prepared.dry_run(&context.client).await?;
        return report(context, &counts, Some(entries.as_slice()));
    }
    let (counts, totals) = prepared.execute(&context.client).await?;
    for total in totals {
        warn(&total);
    }
    if let Some(warning) = counts.warning() {
        warn(&warning);
    }
    report(context, &counts, None)
}

fn answers(import: &Import) -> Result<Answers, CliError> {
    let columns: Vec<String> = column_mapping(import)?.assignments().collect();
    Ok(import.answers.load(&[
        ("columns", &columns),
        ("decimal", choice_name(import.decimal).as_slice()),
        ("encoding", import.encoding.map(|it| it.name().to_owned()).as_slice()),
        ("fill-down", &import.fill_down),
        ("table", &import.tables),
        ("missing-quantity", import.missing_quantity.as_slice()),
        ("similar-rows", import.similar_rows.as_slice()),
        ("date-order", import.date_order.as_slice()),
        ("sheet", import.sheet.as_slice()),
    ])?)
}

/// Returns the column mapping that `--columns` gives, either directly or as the name of a saved mapping. Saves the
/// mapping if `--remember-columns` is given.
fn column_mapping(import: &Import) -> Result<ColumnMapping, CliError> {
    let path = || {
        let reason = format!("cannot locate {MAPPINGS_FILE}: set HOME or XDG_CONFIG_HOME");
        profiles::configuration(MAPPINGS_FILE).ok_or(CliError::usage("--columns", reason))
    };
    let mut mapping = ColumnMapping::default();
    let mut assignments = ColumnMapping::default();
    for text in &import.columns {
        if text.contains('=') {
            for heading in assignments.append(ColumnMapping::parse(text)?) {
                warn(&format!("note: --columns {text} replaces the column {heading:?}"));
            }
            mapping.extend(assignments.clone());
        } else {
            assignments = ColumnMapping::default();
            mapping.extend(ColumnMapping::load(&path()?, text)?);
        }
    }
    if let Some(name) = &import.remember_columns {
        mapping.save(&path()?, name)?;
    }
    Ok(mapping)
}

/// The JSON output of a dry run.
#[derive(serde::Serialize)]
struct DryRun<'a> {
    #[serde(flatten)]
    counts: &'a Value,
    dry_run: bool,
    entries: Entries<'a>,
}

/// Serializes one entry at a time, because the JSON values of a large import would not fit in memory together.
struct Entries<'a>(&'a [Entry<'a>]);

impl serde::Serialize for Entries<'_> {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0.iter().map(entry_json))
    }
}

fn entry_json(entry: &Entry<'_>) -> Value {
    let mut object = json!({
        "change": entry.change.as_str(),
        "what": entry.what,
        "code": entry.code,
        "name": entry.name,
    });
    for body in &entry.commands {
        match body {
            Body::CreateAccount(it) => object["create_account"] = to_json(it),
            Body::CreateAsset(it) => object["create_asset"] = to_json(it),
            Body::DefinePlant(it) => object["define_plant"] = to_json(it),
            Body::DefineItem(it) => object["define_item"] = to_json(it),
            Body::DescribeItem(it) => object["describe_item"] = to_json(&**it),
            Body::DefineBom(it) => object["define_bom"] = to_json(it),
            Body::CountStock(it) => object["count_stock"] = to_json(it),
            Body::OpenAccount(it) => object["open_account"] = to_json(it),
            Body::UpdateItem(it) => object["update_item"] = to_json(&**it),
            Body::ReceiveGoods(it) => object["receive_goods"] = to_json(&**it),
            // A lot can get both an expiry date and a quarantine.
            Body::SetLot(it) => match &mut object["set_lots"] {
                Value::Array(all) => all.push(to_json(it)),
                none => *none = json!([to_json(it)]),
            },
            _ => {}
        }
    }
    object
}

fn report(context: &Context, counts: &Counts, preview: Option<&[Entry<'_>]>) -> Result<(), CliError> {
    let Counts { plant_id, location_id, .. } = *counts;
    if context.prints_json() {
        let json = json!({
            "plant_id": plant_id,
            "location_id": location_id,
            "assets_created": counts.assets,
            "items_defined": counts.items,
            "boms_defined": counts.boms,
            "balances_counted": counts.counted,
            "suppliers_set": counts.suppliers,
            "unchanged": counts.unchanged,
        });
        let Some(entries) = preview else { return print(&format!("{json:#}")) };
        let mut out = BufWriter::new(std::io::stdout().lock());
        let dry_run = DryRun { counts: &json, dry_run: true, entries: Entries(entries) };
        serde_json::to_writer_pretty(&mut out, &dry_run).map_err(std::io::Error::from)?;
        writeln!(out)?;
        out.flush()?;
        return Ok(());
    }
    if let Some(entries) = preview {
        Table::of(entries)
            .text("", |entry| entry.change.as_str())
            .text("what", |entry| entry.what)
            .text("code", |entry| &*entry.code)
            .text("name", |entry| &*entry.name)
            .text("details", |entry| &*entry.details)
            .print()?;
        print("Nothing was changed. The import would report:")?;
    }
    let mut facts = Facts::default();
    facts.add("plant", plant_id);
    facts.add("location", location_id);
    facts.add("assets", format!("{} created", counts.assets));
    facts.add("items", format!("{} defined", counts.items));
    facts.add("bills of materials", format!("{} defined", counts.boms));
    facts.add("stock", format!("{} counted", counts.counted));
    facts.add("unchanged", counts.unchanged);
    facts.add_if(counts.suppliers > 0, "suppliers", format!("{} set", counts.suppliers));
    facts.print()
}
