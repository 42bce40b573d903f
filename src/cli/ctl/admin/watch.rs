//! `ctl watch`: streams events.

use std::fmt::Write as _;
use std::time::Duration;

use crate::cli::ctl::base::keys::key_or_id;
use crate::cli::ctl::base::{Account, CliError, Context, print};
use crate::cli::table::time;
use crate::client::api::event::Body;
use crate::client::display::{self, Formatter, Labels};
use crate::client::{Client, ClientError};
use crate::client::{api, audit};
use crate::proto::audit::kind_of;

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
    let mut labels = Labels::default();
    loop {
        let response = watch.next().await?;
        if !context.prints_json() {
            let client = context.client.clone();
            tokio::select! {
                () = load_labels(context, &mut labels, &response.records) => {}
                error = loss_of_cluster(&client) => return Err(error.into()),
            }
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
                print_record(context, &labels, record).await?;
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

/// Returns once no node responds. Label lookups ignore failures, and each would otherwise wait for the whole timeout.
async fn loss_of_cluster(client: &Client) -> ClientError {
    loop {
        tokio::time::sleep(Duration::from_secs(1)).await;
        if let Err(error @ ClientError::Deadline { .. }) = client.get_status(api::GetStatusRequest {}).await {
            return error;
        }
    }
}

async fn load_labels(context: &mut Context, labels: &mut Labels, records: &[api::Record]) {
    let events = || records.iter().flat_map(|record| record.events.iter().map(move |event| (record, event)));
    for (record, event) in events() {
        match &event.body {
            Some(Body::AccountDescribed(it)) if !it.name.is_empty() => {
                drop(labels.accounts.insert(it.account_id, it.name.clone()))
            }
            Some(body) if is_about_access(body) => labels.fetch(&mut context.names, std::slice::from_ref(record)).await,
            _ => {}
        }
    }
    labels
        .load(&context.client, |labels| events().for_each(|(record, event)| drop(describe(record, event, labels))))
        .await;
}

fn is_about_access(body: &Body) -> bool {
    !matches!(body, Body::Rejected(_)) && kind_of(body) != api::AuditKind::ReferenceData
}

/// Returns an event's name and its details. Events of access control have the sentences of the audit trail.
fn describe(record: &api::Record, event: &api::Event, labels: &Labels) -> Option<(String, String)> {
    let body = event.body.as_ref()?;
    if !is_about_access(body) {
        return display::event(record, event, Formatter::new(labels));
    }
    let caller = match body {
        Body::AuditEntryAdded(it) if !it.principal.is_empty() => format!("{}: ", it.principal),
        _ => String::new(),
    };
    Some((audit::kind_name(kind_of(body)).replace('-', " "), caller + &audit::sentence(body, labels)?))
}

async fn print_record(context: &mut Context, labels: &Labels, record: &api::Record) -> Result<(), CliError> {
    let key = match record.events.last().and_then(|event| event.body.as_ref()) {
        Some(Body::Annotated(annotations)) => annotations.key.as_str(),
        _ => "",
    };
    let command = if record.command_id.is_empty() { "time".to_owned() } else { key_or_id(key, &record.command_id) };
    let command = if record.command_id_hidden { crate::cli::table::HIDDEN.to_owned() } else { command };
    let by = context.names.principal_name(record.principal_id).await;
    let by = if by.is_empty() { by } else { format!("  by {by}") };
    let mut text = format!("{}  {command}{by}", time(record.time));
    for event in &record.events {
        let (name, details) = describe(record, event, labels).unwrap_or_default();
        // Writing to a string cannot fail.
        let _ = write!(text, "\n  {:>8}  {name:<18} {details}", event.sequence);
    }
    print(&text)
}
