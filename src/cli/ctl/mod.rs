//! `counterfoil ctl`: the command-line client for the whole API, for interactive use and for scripts.
//!
//! The default output is tables, with amounts as decimals in each asset's scale. `--output json` prints the API's
//! messages, with amounts as integers in the smallest unit. Accounts, assets and markets are specified by name or by id
//! (see [`crate::client::names`]).

mod access;
mod account;
mod account_names;
mod accounting;
mod archive;
mod asset;
mod audit;
mod backup;
mod balance;
mod book;
mod books;
mod candles;
mod cluster;
mod command;
mod disassembly;
mod fee_tier;
mod hidden;
mod hours;
mod inventory;
mod json_pages;
mod keys;
mod lots;
mod market;
mod market_admin;
mod on_hand;
mod operate;
mod options;
mod order;
mod pages;
mod policies;
mod position;
mod posting;
mod production;
mod rejection;
mod send;
mod stock_value;
mod trade;
mod trade_capture;
mod transfer;
mod values;
mod watch;
mod words;

use std::io::{IsTerminal as _, Write as _};

use clap::{Subcommand, ValueEnum};
use prost::Message;
use serde_json::Value;

use self::keys::Key;
use super::args::Connection;
use super::json::to_json;
use super::table::Sheet;
use super::{CliError, block_on, workbook};
use crate::client::format::escape_hidden;
use crate::client::names::Names;
use crate::client::{Client, api};

/// The output format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Default)]
enum Output {
    /// Human-readable tables
    #[default]
    Table,
    /// JSON, with amounts as integers in the smallest unit
    Json,
    /// JSON in the canonical protobuf mapping, as returned by the HTTP API
    Protojson,
    /// Comma-separated values (lists only)
    Csv,
    /// Excel workbook (lists only); redirect the output to a file
    Xlsx,
}

impl Output {
    /// Converts a message to this JSON format.
    fn to_json<M: Message>(self, message: &M) -> Value {
        match self {
            Self::Protojson => crate::http::json::to_json(message),
            Self::Table | Self::Json | Self::Csv | Self::Xlsx => to_json(message),
        }
    }

    /// Returns a field's key in this JSON format.
    fn json_name(self, field: &str) -> String {
        if self != Self::Protojson {
            return field.to_owned();
        }
        let mut words = field.split('_');
        let first = words.next().unwrap_or_default().to_owned();
        words.fold(first, |name, word| name + &word[..1].to_uppercase() + &word[1..])
    }
}

/// Places `--output` after a subcommand's own options in the help.
const OUTPUT_ORDER: usize = 900;

#[derive(Debug, clap::Args)]
#[command(
    after_help = "Specify accounts by name or number. Specify assets, markets, plants and plans by code, name or id: \
                  a number is looked up as a name first and then as an id; write id:7203 to force an id. \
                  Amounts and prices are decimals, such as 12.50. Dates are YYYY-MM-DD, and times are in UTC. \
                  A sequence number is the position of an event in the ledger's history."
)]
pub struct Args {
    #[command(flatten)]
    connection: Connection,
    /// Output format
    #[arg(long, ignore_case = true, value_enum, global = true, display_order = OUTPUT_ORDER, default_value_t)]
    output: Output,
    #[command(subcommand)]
    noun: Option<Noun>,
}

/// The consistency option shared by all reads.
#[derive(Debug, Clone, Copy, clap::Args)]
struct ConsistencyArgs {
    /// Read consistency: `linearizable` sees every acknowledged command; `stale` reads the node's local state, which
    /// may lag; a sequence number waits until the node has applied that event
    #[arg(long, value_parser = level, default_value = "linearizable")]
    consistency: api::consistency::Level,
}

impl ConsistencyArgs {
    fn consistency(self) -> Option<api::Consistency> {
        Some(api::Consistency { level: Some(self.consistency) })
    }
}

#[derive(Debug, Subcommand)]
enum Noun {
    /// Manage assets: currencies, securities, materials and products
    #[command(subcommand)]
    Asset(asset::Verb),
    /// Manage accounts
    #[command(subcommand)]
    Account(account::Verb),
    /// Manage markets, and show their candles and statistics
    #[command(subcommand)]
    Market(market::Verb),
    /// Manage fee tiers, which give accounts their own fee rates
    #[command(subcommand)]
    FeeTier(fee_tier::Verb),
    /// Transfer amounts between accounts
    #[command(subcommand)]
    Transfer(transfer::Verb),
    /// Create, capture, reverse and find transactions with several legs
    #[command(subcommand)]
    Transaction(accounting::transaction::Verb),
    /// Show trial balances and account statements
    #[command(subcommand)]
    Report(accounting::report::Verb),
    /// Close and reopen accounting periods
    #[command(subcommand)]
    Period(accounting::period::Verb),
    /// Place, replace, cancel and list orders
    #[command(subcommand)]
    Order(order::Verb),
    /// List, stream, report, cancel and correct trades
    #[command(subcommand)]
    Trade(trade::Verb),
    /// Show an account's positions, with their profit and loss
    #[command(subcommand)]
    Position(position::Verb),
    /// Show an account's current or historical balances
    #[command(subcommand)]
    Balance(balance::Verb),
    /// List the postings that changed an account's balances
    #[command(subcommand)]
    Posting(posting::Verb),
    /// Import existing accounting books
    #[command(subcommand)]
    Books(books::Verb),
    /// Show a market's order book, by price level or by order
    Book(book::Args),
    /// Stream events, live or starting from a past sequence number
    Watch(watch::Args),
    /// Manage the stock of materials and products: levels, movements and lots
    #[command(subcommand)]
    Inventory(inventory::Verb),
    /// Manage plants, items, bills of materials, work orders, plans and purchases
    #[command(subcommand)]
    Production(production::Noun),
    /// Look up a command's result by its idempotency key
    #[command(subcommand)]
    Command(command::Verb),
    /// Manage access control: roles, tokens and the audit trail
    #[command(subcommand)]
    Access(access::Verb),
    /// Show the cluster status, and manage membership and leadership
    #[command(subcommand)]
    Cluster(cluster::Verb),
    /// Run, list and verify backups
    #[command(subcommand)]
    Backup(backup::Verb),
    /// Show the status of the archive of old events, and set how long idempotency keys are remembered
    #[command(subcommand)]
    Archive(archive::Verb),
}

fn level(text: &str) -> Result<api::consistency::Level, String> {
    use api::consistency::Level;
    match text.to_ascii_lowercase().as_str() {
        "linearizable" => Ok(Level::Linearizable(true)),
        "stale" => Ok(Level::Stale(true)),
        _ => text
            .parse()
            .map(Level::AtLeastSequence)
            .map_err(|_| "expected linearizable, stale or a sequence number".to_owned()),
    }
}

/// The state shared by all subcommands.
struct Context {
    client: Client,
    names: Names,
    output: Output,
    /// The table that is being printed incrementally, if any.
    sheet: Option<Sheet>,
    /// The rows collected for `--output xlsx`. The workbook is written when the subcommand finishes.
    workbook: Option<workbook::Table>,
}

impl Context {
    /// Returns whether the output format is JSON or protobuf JSON.
    fn prints_json(&self) -> bool {
        matches!(self.output, Output::Json | Output::Protojson)
    }

    /// Returns whether the output format is CSV or XLSX. These formats hold exactly one table.
    fn is_for_spreadsheet(&self) -> bool {
        matches!(self.output, Output::Csv | Output::Xlsx)
    }

    /// Like [`Self::printed_json`], for a response that is a single table and so also supports CSV and XLSX.
    fn printed_list_json<M: Message>(&self, message: &M) -> Result<bool, CliError> {
        if self.is_for_spreadsheet() { Ok(false) } else { self.printed_json(message) }
    }

    /// Resolves an optional market to its id. Returns 0, meaning all markets, for `None`.
    async fn market_id(&mut self, market: Option<&str>) -> Result<u32, CliError> {
        match market {
            Some(market) => Ok(self.names.market(market).await?.market.market_id),
            None => Ok(0),
        }
    }

    /// Returns a usage error if the output format is CSV or XLSX. Called for output that is not a list.
    fn require_non_spreadsheet(&self) -> Result<(), CliError> {
        if self.is_for_spreadsheet() {
            let reason = "csv and xlsx are supported only for lists that form one table; use json instead".to_owned();
            return Err(CliError::Usage { option: "--output", reason });
        }
        Ok(())
    }

    /// Prints a message as JSON if that format is selected. Returns false if the caller must print a table instead.
    fn printed_json<M: Message>(&self, message: &M) -> Result<bool, CliError> {
        self.require_non_spreadsheet()?;
        if self.prints_json() {
            print(&format!("{:#}", self.output.to_json(message)))?;
        }
        Ok(self.prints_json())
    }
}

/// Prints a line of text or JSON, with hidden characters escaped.
fn print(text: &str) -> Result<(), CliError> {
    let mut out = std::io::stdout().lock();
    writeln!(out, "{}", escape_hidden(text))?;
    out.flush()?;
    Ok(())
}

pub fn run(args: Args) -> Result<(), CliError> {
    let Some(noun) = args.noun else {
        eprintln!("{}", super::help_of("ctl"));
        let reason = format!("specify a subcommand. It would connect to {}", args.connection.describe()?);
        return Err(CliError::Usage { option: "ctl", reason });
    };
    if args.output == Output::Xlsx && std::io::stdout().is_terminal() {
        return Err(CliError::Usage {
            option: "--output",
            reason: "cannot write a workbook to a terminal: redirect the output with > FILE.xlsx".to_owned(),
        });
    }
    block_on(async {
        let client = args.connection.client()?;
        let names = Names::new(client.clone());
        let context = &mut Context { client, names, output: args.output, sheet: None, workbook: None };
        let done = match noun {
            Noun::Asset(verb) => asset::run(context, verb).await,
            Noun::Account(verb) => account::run(context, verb).await,
            Noun::Market(verb) => market::run(context, verb).await,
            Noun::FeeTier(verb) => fee_tier::run(context, verb).await,
            Noun::Transfer(verb) => transfer::run(context, verb).await,
            Noun::Transaction(verb) => accounting::transaction::run(context, verb).await,
            Noun::Report(verb) => accounting::report::run(context, verb).await,
            Noun::Period(verb) => accounting::period::run(context, verb).await,
            Noun::Order(verb) => order::run(context, verb).await,
            Noun::Trade(verb) => trade::run(context, verb).await,
            Noun::Position(verb) => position::run(context, verb).await,
            Noun::Balance(verb) => balance::run(context, verb).await,
            Noun::Posting(verb) => posting::run(context, verb).await,
            Noun::Books(verb) => books::run(context, verb).await,
            Noun::Book(args) => book::run(context, args).await,
            Noun::Watch(args) => watch::run(context, args).await,
            Noun::Inventory(verb) => inventory::run(context, verb).await,
            Noun::Production(noun) => production::run(context, noun).await,
            Noun::Command(verb) => command::run(context, verb).await,
            Noun::Access(verb) => access::run(context, verb).await,
            Noun::Cluster(verb) => cluster::run(context, verb).await,
            Noun::Archive(verb) => archive::run(context, verb).await,
            Noun::Backup(verb) => backup::run(context, verb).await,
        };
        done.map_err(options::named)?;
        context.write_workbook()
    })
}
