//! `counterfoil ctl`: the command-line client for the whole API, for interactive use and for scripts.
//!
//! The default output is tables, with amounts as decimals in each asset's scale. `--output json` prints the API's
//! messages, with amounts as integers in the smallest unit. Accounts, assets and markets are specified by name or by id
//! (see [`crate::client::names`]).

mod accounting;
mod admin;
mod base;
mod production;
mod trading;

use std::io::IsTerminal as _;

use clap::Subcommand;

use self::accounting::{account, asset, balance, books, period, posting, report, transaction, transfer};
use self::admin::{access, approval, archive, backup, cluster, command, gateway_session, login, watch};
use self::base::{Context, Output, options};
use self::production::inventory;
use self::trading::{book, fee_tier, market, order, position, quote, trade};
use super::args::Connection;
use super::error::CliError;
use super::process::block_on;
use crate::proto::api_level::{self, ApiLevel};

/// Places `--output` after a subcommand's own options in the help.
const OUTPUT_ORDER: usize = 900;

#[derive(Debug, clap::Args)]
#[command(
    after_help = "Specify accounts by name or number. Specify assets, markets, plants and plans by code, name or id: \
                  a number is looked up as a name first and then as an id; write id:7203 to force an id. \
                  Amounts and prices are decimals, such as 12.50. Dates are YYYY-MM-DD, and times are in UTC. \
                  Durations are written as 90s, 1h or 30d, and rates as 0.1% or 10bp. \
                  A sequence number is the position of an event in the ledger's history."
)]
pub struct Args {
    #[command(flatten)]
    connection: Connection,
    /// Output format
    #[arg(long, ignore_case = true, value_enum, global = true, display_order = OUTPUT_ORDER, default_value_t)]
    output: Output,
    /// Has no effect
    #[arg(long = "fine-prices", global = true, hide = true)]
    _fine_prices: bool,
    /// Lowest feature level that the cluster must have
    #[arg(long, global = true, hide = true, env = api_level::VARIABLE, value_name = "LEVEL")]
    api_level: Option<String>,
    #[command(subcommand)]
    noun: Option<Noun>,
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
    Transaction(transaction::Verb),
    /// Show trial balances and account statements
    #[command(subcommand)]
    Report(report::Verb),
    /// Close and reopen accounting periods
    #[command(subcommand)]
    Period(period::Verb),
    /// Place, replace, cancel and list orders
    #[command(subcommand)]
    Order(order::Verb),
    /// Set a market maker's quotes, and protect them
    #[command(subcommand)]
    Quote(quote::Verb),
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
    /// Require a second person for sensitive commands, and approve or decline them
    #[command(subcommand)]
    Approval(approval::Verb),
    /// Sign in at the cluster's identity provider, and store the result in a profile
    Login(login::Args),
    /// Forget the sign-in that a profile has stored
    Logout,
    /// Show or discard the state that a gateway keeps in the cluster for a session
    #[command(subcommand)]
    GatewaySession(gateway_session::Verb),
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

/// Runs a subcommand. `program` builds the whole command line, which help and error messages refer to.
pub fn run(args: Args, program: fn() -> clap::Command) -> Result<(), CliError> {
    let Some(noun) = args.noun else {
        let mut program = program();
        program.build();
        eprintln!("{}", program.find_subcommand_mut("ctl").expect("ctl is a subcommand").render_help());
        let reason = format!("specify a subcommand. It would connect to {}", args.connection.describe()?);
        return Err(CliError::usage("ctl", reason));
    };
    if args.output == Output::Xlsx && std::io::stdout().is_terminal() {
        return Err(CliError::usage(
            "--output",
            "cannot write a workbook to a terminal: redirect the output with > FILE.xlsx",
        ));
    }
    block_on(async {
        let noun = match noun {
            Noun::Login(login) => return login::login(&args.connection, login).await,
            Noun::Logout => return login::logout(&args.connection),
            noun => noun,
        };
        let api_level = declared_level(args.api_level.as_deref(), &args.connection)?;
        let connection = Connection { api_level, ..args.connection };
        let context = &mut Context::new(connection, args.output)?;
        let done = match noun {
            Noun::Asset(verb) => asset::run(context, verb).await,
            Noun::Account(verb) => account::run(context, verb).await,
            Noun::Market(verb) => market::run(context, verb).await,
            Noun::FeeTier(verb) => fee_tier::run(context, verb).await,
            Noun::Transfer(verb) => transfer::run(context, verb).await,
            Noun::Transaction(verb) => transaction::run(context, verb).await,
            Noun::Report(verb) => report::run(context, verb).await,
            Noun::Period(verb) => period::run(context, verb).await,
            Noun::Order(verb) => order::run(context, verb).await,
            Noun::Quote(verb) => quote::run(context, verb).await,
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
            Noun::Approval(verb) => approval::run(context, verb).await,
            Noun::Login(_) | Noun::Logout => unreachable!("these subcommands have no credential to connect with"),
            Noun::GatewaySession(verb) => gateway_session::run(context, verb).await,
            Noun::Cluster(verb) => cluster::run(context, verb).await,
            Noun::Archive(verb) => archive::run(context, verb).await,
            Noun::Backup(verb) => backup::run(context, verb).await,
        };
        done.map_err(|error| options::named(error, program()))?;
        context.write_workbook()
    })
}

/// Returns the API level from the option or its variable, or else from the profile. An empty variable declares none.
fn declared_level(option: Option<&str>, connection: &Connection) -> Result<Option<ApiLevel>, CliError> {
    if let Some(text) = option.filter(|text| !text.is_empty()) {
        return text
            .parse::<ApiLevel>()
            .map(Some)
            .map_err(|invalid| CliError::usage("--api-level", invalid.to_string()));
    }
    let level = connection.profile()?.api_level.map(ApiLevel::new).transpose();
    level.map_err(|invalid| CliError::usage("--profile", format!("api_level {invalid}")))
}
