//! `counterfoil ctl`: everything that the API does, for people and for scripts.
//!
//! People read tables and decimals of each asset's scale; `--output json` prints the API's own
//! messages, with integers in the smallest unit. Assets and markets are named by code or by id (see
//! [`crate::client::names`]).

mod access;
mod account;
mod asset;
mod backup;
mod balance;
mod book;
mod candles;
mod cluster;
mod command;
mod disassembly;
mod event;
mod hours;
mod inventory;
mod lots;
mod market;
mod options;
mod order;
mod pages;
mod policies;
mod posting;
mod production;
mod send;
mod stock_value;
mod trade;
mod transfer;
mod values;
mod watch;
mod words;

use std::io::{IsTerminal as _, Write as _};

use clap::{Subcommand, ValueEnum};
use prost::Message;
use serde_json::Value;

use super::args::Connection;
use super::json::to_json;
use super::table::Sheet;
use super::{CliError, block_on, workbook};
use crate::client::names::Names;
use crate::client::{Client, api, id_from_hex};
use crate::core::types::CommandId;

/// How answers are printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Default)]
enum Output {
    /// Tables, for people
    #[default]
    Table,
    /// JSON, for programs: integers in the smallest unit
    Json,
    /// JSON as the HTTP API has it, by protobuf's own mapping
    Protojson,
    /// Lists as comma-separated values, for spreadsheets
    Csv,
    /// Lists as an Excel workbook: send it to a file
    Xlsx,
}

/// Behind what a command takes itself.
const OUTPUT_ORDER: usize = 900;

#[derive(Debug, clap::Args)]
#[command(after_help = "Assets, markets, plants and plans are named by code or name, or by id. A number is a name \
where something has it, and an id otherwise; id:7203 is always the id. Times are in UTC.")]
pub struct Args {
    #[command(flatten)]
    connection: Connection,
    /// How answers are printed
    #[arg(long, ignore_case = true, value_enum, global = true, display_order = OUTPUT_ORDER, default_value_t)]
    output: Output,
    #[command(subcommand)]
    noun: Option<Noun>,
}

/// What every read takes.
#[derive(Debug, Clone, Copy, clap::Args)]
struct Fresh {
    /// How fresh the read must be: linearizable, stale, or the sequence that it must have seen
    #[arg(long, value_parser = level, default_value = "linearizable")]
    consistency: api::consistency::Level,
}

impl Fresh {
    fn consistency(self) -> Option<api::Consistency> {
        Some(api::Consistency { level: Some(self.consistency) })
    }
}

/// What every command takes.
#[derive(Debug, Clone, Copy, clap::Args)]
struct Key {
    /// The command's idempotency key, in hexadecimal or as a UUID: sent again, it gives the first answer.
    /// Random when left out. Of a transfer it is the transfer id, of an order the client order id
    #[arg(long, value_name = "HEX", value_parser = command_id)]
    id: Option<CommandId>,
}

#[derive(Debug, Subcommand)]
enum Noun {
    /// What is counted
    #[command(subcommand)]
    Asset(asset::Verb),
    /// Who holds it
    #[command(subcommand)]
    Account(account::Verb),
    /// Pairs of assets that are traded
    #[command(subcommand)]
    Market(market::Verb),
    /// Amounts moved between accounts
    #[command(subcommand)]
    Transfer(transfer::Verb),
    /// Orders
    #[command(subcommand)]
    Order(order::Verb),
    /// Trades
    #[command(subcommand)]
    Trade(trade::Verb),
    /// What an account has, now or in the past
    #[command(subcommand)]
    Balance(balance::Verb),
    /// Every change of an account's balances
    #[command(subcommand)]
    Posting(posting::Verb),
    /// A market's book, by price or by order
    Book(book::Args),
    /// Every event, from any sequence on, then live
    Watch(watch::Args),
    /// Stock of materials and products: what there is, and what comes, goes and moves
    #[command(subcommand)]
    Inventory(inventory::Verb),
    /// What is made, of what, and how far it is
    #[command(subcommand)]
    Production(production::Noun),
    /// Commands by their idempotency key
    #[command(subcommand)]
    Command(command::Verb),
    /// Who may do what
    #[command(subcommand)]
    Access(access::Verb),
    /// The nodes
    #[command(subcommand)]
    Cluster(cluster::Verb),
    /// Backups
    #[command(subcommand)]
    Backup(backup::Verb),
}

fn level(text: &str) -> Result<api::consistency::Level, String> {
    use api::consistency::Level;
    match text.to_ascii_lowercase().as_str() {
        "linearizable" => Ok(Level::Linearizable(true)),
        "stale" => Ok(Level::Stale(true)),
        _ => text
            .parse()
            .map(Level::AtLeastSequence)
            .map_err(|_| "neither linearizable, nor stale, nor a sequence".to_owned()),
    }
}

fn command_id(text: &str) -> Result<CommandId, String> {
    id_from_hex(text).ok_or_else(|| "an id is 1 to 32 hexadecimal digits, not all 0, or a UUID".to_owned())
}

/// What every subcommand needs.
struct Context {
    client: Client,
    names: Names,
    output: Output,
    /// The table of the list that is being printed.
    sheet: Option<Sheet>,
    /// The rows so far, where a workbook is asked for. It is written when they are all there.
    workbook: Option<workbook::Table>,
}

impl Context {
    /// Whether programs read what is printed.
    fn prints_json(&self) -> bool {
        matches!(self.output, Output::Json | Output::Protojson)
    }

    /// Whether a spreadsheet does. It takes one table, and nothing beside it.
    fn is_for_spreadsheet(&self) -> bool {
        matches!(self.output, Output::Csv | Output::Xlsx)
    }

    /// As [`Self::printed_json`], of an answer that is otherwise one table.
    fn printed_list_json<M: Message>(&self, message: &M) -> Result<bool, CliError> {
        if self.is_for_spreadsheet() { Ok(false) } else { self.printed_json(message) }
    }

    /// A message in the JSON that is asked for.
    fn to_json<M: Message>(&self, message: &M) -> Value {
        match self.output {
            Output::Protojson => crate::http::json::to_json(message),
            Output::Table | Output::Json | Output::Csv | Output::Xlsx => to_json(message),
        }
    }

    /// The name that a field has there.
    fn json_name(&self, field: &str) -> String {
        if self.output != Output::Protojson {
            return field.to_owned();
        }
        let mut words = field.split('_');
        let first = words.next().unwrap_or_default().to_owned();
        words.fold(first, |name, word| name + &word[..1].to_uppercase() + &word[1..])
    }

    /// The id of a market that may be left out; 0 is all.
    async fn market_id(&mut self, market: Option<&str>) -> Result<u32, CliError> {
        match market {
            Some(market) => Ok(self.names.market(market).await?.market.market_id),
            None => Ok(0),
        }
    }

    /// For what is no list.
    fn refuse_spreadsheet(&self) -> Result<(), CliError> {
        if self.is_for_spreadsheet() {
            let reason = "csv and xlsx are for lists alone: take json here".to_owned();
            return Err(CliError::Usage { option: "--output", reason });
        }
        Ok(())
    }

    /// Prints a message as JSON where that is asked for; otherwise the caller prints a table.
    fn printed_json<M: Message>(&self, message: &M) -> Result<bool, CliError> {
        self.refuse_spreadsheet()?;
        if self.prints_json() {
            writeln!(std::io::stdout().lock(), "{:#}", self.to_json(message))?;
        }
        Ok(self.prints_json())
    }
}

fn print(text: &str) -> Result<(), CliError> {
    let mut out = std::io::stdout().lock();
    writeln!(out, "{text}")?;
    out.flush()?;
    Ok(())
}

pub fn run(args: Args) -> Result<(), CliError> {
    let Some(noun) = args.noun else {
        eprintln!("{}", super::help_of("ctl"));
        let reason = format!("name a command. It would connect to {}", args.connection.describe()?);
        return Err(CliError::Usage { option: "ctl", reason });
    };
    if args.output == Output::Xlsx && std::io::stdout().is_terminal() {
        return Err(CliError::Usage {
            option: "--output",
            reason: "a workbook is no text: add > FILE.xlsx".to_owned(),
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
            Noun::Transfer(verb) => transfer::run(context, verb).await,
            Noun::Order(verb) => order::run(context, verb).await,
            Noun::Trade(verb) => trade::run(context, verb).await,
            Noun::Balance(verb) => balance::run(context, verb).await,
            Noun::Posting(verb) => posting::run(context, verb).await,
            Noun::Book(args) => book::run(context, args).await,
            Noun::Watch(args) => watch::run(context, args).await,
            Noun::Inventory(verb) => inventory::run(context, verb).await,
            Noun::Production(noun) => production::run(context, noun).await,
            Noun::Command(verb) => command::run(context, verb).await,
            Noun::Access(verb) => access::run(context, verb).await,
            Noun::Cluster(verb) => cluster::run(context, verb).await,
            Noun::Backup(verb) => backup::run(context, verb).await,
        };
        done.map_err(options::named)?;
        context.write_workbook()
    })
}
