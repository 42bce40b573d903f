//! `counterfoil replay`: replays a recorded trading day into a market and prints the result.

use std::path::PathBuf;

use clap::ValueEnum;
use counterfoil_replay::check::Counts;
use counterfoil_replay::lobster::Day;
use counterfoil_replay::profit::Profit;
use counterfoil_replay::{Options, ReplayError, Report};

use super::args::{Connection, Output};
use super::error::CliError;
use super::process::block_on;
use super::table::Facts;
use super::terminal::{print_json, progress_bar};

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// A zip archive with LOBSTER message and order book files
    Lobster,
}

#[derive(Debug, clap::Args)]
pub(super) struct Args {
    #[command(flatten)]
    connection: Connection,
    /// Format of the file
    #[arg(long, value_enum)]
    format: Format,
    /// Check the market against the recording: the order book after each event, and the resting order of each trade.
    /// Also check each account's profit and loss against its balances
    #[arg(long)]
    check: bool,
    /// Add random stop orders, iceberg orders and price bands, generated from this seed. The market then diverges from
    /// the recording, so --check verifies the ledger's invariants instead
    #[arg(long, value_name = "SEED")]
    random_orders: Option<u32>,
    /// Symbol of the market to create and replay into [default: the recording's ticker with a suffix, such as
    /// AAPL.LOBSTER, or AAPL.R7 with --random-orders 7]
    #[arg(long, value_name = "SYMBOL")]
    market: Option<String>,
    /// Speed as a whole multiple of real time (1 is the recorded pace), or `max` for as fast as possible
    #[arg(long, default_value = "max", value_parser = speed)]
    speed: Speed,
    /// Output format
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    /// File with the recorded trading day
    file: PathBuf,
}

#[derive(Debug, Clone, Copy)]
struct Speed(Option<u32>);

fn speed(text: &str) -> Result<Speed, String> {
    match text {
        "max" => Ok(Speed(None)),
        _ => match text.parse() {
            Ok(times @ 1..) => Ok(Speed(Some(times))),
            _ => Err("must be max or a positive integer".to_owned()),
        },
    }
}

impl From<ReplayError> for CliError {
    fn from(error: ReplayError) -> Self {
        match error {
            ReplayError::Client(error) => Self::Client(error),
            ReplayError::Rejected(reason) => Self::Rejected(reason),
            ReplayError::Check(reason) => Self::Check(reason),
        }
    }
}

pub(super) fn run(args: &Args) -> Result<(), CliError> {
    let Format::Lobster = args.format;
    let day = Day::open(&args.file)
        .map_err(|error| CliError::Check(format!("failed to read {}: {error}", args.file.display())))?;
    let report = block_on(replay(args, &day))?;
    print_report(args, &report)?;
    Ok(report.check()?)
}

async fn replay(args: &Args, day: &Day) -> Result<Report, CliError> {
    let client = args.connection.client()?;
    let options = Options {
        check: args.check,
        random_orders: args.random_orders,
        market: args.market.clone(),
        speed: args.speed.0,
    };
    let bar = progress_bar("{prefix} {wide_bar} {pos}/{len} events {per_sec} {eta} {msg}");
    bar.set_prefix(day.ticker.clone());
    bar.set_length(day.messages.len() as u64);
    let report = counterfoil_replay::run(&client, day, &options, &|events| bar.set_position(events)).await;
    bar.finish_and_clear();
    Ok(report?)
}

fn print_report(args: &Args, report: &Report) -> Result<(), CliError> {
    if args.output == Output::Json {
        return print_json(report);
    }
    let Counts { events, commands, duplicates, rejected, seeds, .. } = report.counts;
    let mut facts = Facts::default();
    facts.add("market", &report.market);
    facts.add("events", events);
    facts.add("commands", format!("{commands} ({duplicates} duplicates, {rejected} rejected)"));
    facts.add("seed orders", seeds);
    facts.add("time", format!("{:.1} s, {:.0} commands/s", report.seconds, report.commands_per_second));
    if let Some(audit) = &report.audit {
        facts.add("trades", audit.trades);
        facts.add("stop orders", format!("{} ({} triggered)", audit.stops, audit.stops_triggered));
        facts.add("iceberg orders", format!("{} in {} slices", audit.icebergs, audit.slices));
        facts
            .add("price bands", format!("{} orders cancelled, {} auctions called", audit.band_cancels, audit.auctions));
        facts.add("invariants hold", format!("{}, in {} records", word(audit.broken.is_none()), audit.records));
    } else if report.checked {
        let counts = &report.counts;
        facts.add("sides equal", share(counts.sides_equal, counts.sides_total));
        facts.add("makers equal", share(counts.makers_equal, counts.executions_known));
        facts.add("makers differ", share(counts.makers_differ, counts.executions_known));
        facts.add("executions of unknown orders", counts.executions_unknown);
    }
    if report.checked {
        facts.add("foreign records", report.counts.foreign_records);
        facts.add("queried book matches", word(report.book_equal.unwrap_or_default()));
    }
    facts.add("assets sum to zero", word(report.assets_sum_to_zero));
    if let Some(profits) = &report.profits {
        let matches = word(profits.iter().all(Profit::matches_balances));
        facts.add("P&L matches balances", format!("{matches}, in {} accounts", profits.len()));
    }
    facts.print()
}

fn word(good: bool) -> String {
    if good { "yes" } else { "NO" }.to_owned()
}

fn share(part: u64, whole: u64) -> String {
    format!("{part} of {whole} ({:.3} %)", part as f64 * 100.0 / whole.max(1) as f64)
}
