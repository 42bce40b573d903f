//! `ctl watch`: streams events.

use std::fmt::Write as _;

use super::account_names::Account;
use super::event::{EventFormatter, load_account_names};
use super::keys::key_or_id;
use super::{Context, print};
use crate::cli::CliError;
use crate::cli::table::time;
use crate::client::api;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Sequence number of the first event to show; 0, the default, shows only new events
    #[arg(long, default_value_t = 0, hide_default_value = true, value_name = "SEQUENCE")]
    from: u64,
    /// Timeline that --show-timeline printed with the event before --from; fail if a restore has discarded that event
    #[arg(long, requires = "from")]
    timeline: Option<String>,
    /// Show the timeline with each record, to resume later with --timeline
    #[arg(long)]
    show_timeline: bool,
    /// Exit after the event with this sequence number and any further events of the same command or expiry
    /// [default: run until interrupted]
    #[arg(long, value_name = "SEQUENCE")]
    to: Option<u64>,
    /// Show only the commands and expiries that involve these accounts (comma-separated names or numbers)
    #[arg(long, value_delimiter = ',')]
    account: Vec<Account>,
    /// Show only the commands and expiries that involve these markets (comma-separated symbols or ids)
    #[arg(long, value_delimiter = ',')]
    market: Vec<String>,
    /// Show only the commands and expiries that involve these assets (comma-separated codes or ids)
    #[arg(long, value_delimiter = ',')]
    asset: Vec<String>,
}

pub async fn run(context: &mut Context, args: Args) -> Result<(), CliError> {
    context.require_non_spreadsheet()?;
    let account_ids = context.accounts(&args.account).await?;
    let mut filter = api::EventFilter { account_ids, ..api::EventFilter::default() };
    for market in &args.market {
        filter.market_ids.push(context.names.market(market).await?.market.market_id);
    }
    for asset in &args.asset {
        filter.asset_ids.push(context.names.asset(asset).await?.asset_id);
    }
    let mut watch = context.client.watch(args.from, Some(filter)).with_timeline(args.timeline.unwrap_or_default());
    let mut formatter = EventFormatter::default();
    loop {
        let response = watch.next().await?;
        if !context.prints_json() {
            load_account_names(context, &response).await;
        }
        for record in &response.records {
            let sequence = record.position.map_or(0, |position| position.sequence);
            if args.to.is_some_and(|to| sequence > to) {
                return Ok(());
            }
            if context.prints_json() {
                let mut json = context.output.to_json(record);
                if args.show_timeline {
                    json["timeline"] = watch.timeline().into();
                }
                // Print one line per record, so that programs can parse the output as a stream.
                print(&json.to_string())?;
            } else {
                print_record(context, &mut formatter, record).await?;
                if args.show_timeline {
                    print(&format!("  timeline  {}", watch.timeline()))?;
                }
            }
        }
        if args.to.is_some_and(|to| response.through_sequence >= to) {
            return Ok(());
        }
    }
}

async fn print_record(
    context: &mut Context,
    formatter: &mut EventFormatter,
    record: &api::Record,
) -> Result<(), CliError> {
    let key = match record.events.last().and_then(|event| event.body.as_ref()) {
        Some(api::event::Body::Annotated(annotations)) => annotations.key.as_str(),
        _ => "",
    };
    let command = if record.command_id.is_empty() { "time".to_owned() } else { key_or_id(key, &record.command_id) };
    let command = if record.command_id_hidden { super::hidden::HIDDEN.to_owned() } else { command };
    let by = context.names.principal_name(record.principal_id).await;
    let by = if by.is_empty() { by } else { format!("  by {by}") };
    let mut text = format!("{}  {command}{by}", time(record.time));
    for event in &record.events {
        let (name, details) = formatter.describe(context, record, event).await;
        // Writing to a string cannot fail.
        let _ = write!(text, "\n  {:>8}  {name:<18} {details}", event.sequence);
    }
    print(&text)
}
