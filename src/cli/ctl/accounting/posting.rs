//! `ctl posting`: lists postings and prints account statements.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use crate::cli::ctl::base::{Account, CliError, Context, ListArgs, PageArgs, Period};
use crate::cli::table::{HIDDEN, Table, amount, time};
use crate::client::{api, id_to_hex};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// List an account's postings
    List {
        /// Account name or number
        #[arg(long)]
        account: Account,
        /// Show only postings in this asset (code or id)
        #[arg(long)]
        asset: Option<String>,
        /// Print a statement: the opening balances, all postings in the period, and the closing balances. JSON output
        /// has only the postings
        #[arg(long, conflicts_with_all = ["limit", "newest_first", "page_token"])]
        statement: bool,
        #[command(flatten)]
        period: Period,
        #[command(flatten)]
        list: ListArgs,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let Verb::List { account, asset, statement, period, list } = verb;
    let account_id = context.account(&account).await?;
    let asset_id = context.asset_id(asset.as_deref()).await?;
    let consistency = list.consistency();
    let (from_time, until_time) = period.bounds();
    let request = api::ListPostingsRequest { account_id, asset_id, page: None, consistency, from_time, until_time };
    let balances =
        |at_time, at_sequence| api::ListBalancesRequest { account_id, at_time, at_sequence, consistency, page: None };
    let mut opens_at = period.from.filter(|_| statement);
    let show = async |context: &mut Context, response: &api::ListPostingsResponse| {
        let mut lines = Vec::new();
        if let Some(at_time) = opens_at.take() {
            lines = balance_lines(context, "opening", balances(at_time, 0)).await?;
        }
        for entry in &response.postings {
            let by = context.names.principal_name(entry.principal_id).await;
            lines.extend(entry.posting.map(|posting| Line { when: time(entry.time), posting, entry: Some(entry), by }));
        }
        if statement && response.next_page_token.is_empty() {
            // If the period has not ended, read the closing balances at the same sequence number as the postings.
            let closing = match period.to.filter(|to| UNIX_EPOCH + Duration::from_nanos(*to) < SystemTime::now()) {
                Some(at_time) => balances(at_time, 0),
                None => balances(0, response.position.unwrap_or_default().sequence),
            };
            lines.extend(balance_lines(context, "closing", closing).await?);
        }
        lines.retain(|line| asset_id == 0 || line.posting.asset_id == asset_id);
        print_lines(context, &lines).await
    };
    context.list_pages(request, &if statement { PageArgs::ALL } else { list.page }, show).await
}

/// A posting, or an opening or closing balance.
struct Line<'a> {
    when: String,
    posting: api::Posting,
    /// `None` for a balance.
    entry: Option<&'a api::PostingEntry>,
    by: String,
}

/// The maximum number of counterparties listed per posting. An order that sweeps the book can have thousands.
const COUNTERPARTIES_SHOWN: usize = 4;

fn counterparties(entry: &api::PostingEntry, is_export: bool) -> String {
    let accounts = &entry.counterparty_ids;
    let mut shown: Vec<String> = accounts.iter().take(COUNTERPARTIES_SHOWN).map(u64::to_string).collect();
    if accounts.len() > COUNTERPARTIES_SHOWN {
        shown.push(format!("and {} more", accounts.len() - COUNTERPARTIES_SHOWN));
    }
    if entry.counterparties_hidden && !is_export {
        shown.push(HIDDEN.to_owned());
    }
    shown.join(", ")
}

async fn balance_lines(
    context: &Context,
    name: &str,
    request: api::ListBalancesRequest,
) -> Result<Vec<Line<'static>>, CliError> {
    let line = |api::Balance { asset_id, posted, reserved, .. }| {
        let posting = api::Posting { asset_id, posted, reserved, ..Default::default() };
        Line { when: name.to_owned(), posting, entry: None, by: String::new() }
    };
    Ok(context.client.call(&request).await?.balances.into_iter().map(line).collect())
}

async fn print_lines(context: &mut Context, lines: &[Line<'_>]) -> Result<(), CliError> {
    let is_export = context.is_for_spreadsheet();
    let rows = context.with_assets(lines, |line| line.posting.asset_id).await?;
    let table = Table::of(&rows)
        .number("sequence", |(line, _)| line.entry.map(|it| it.sequence))
        .text("time", |(line, _)| &line.when)
        .text("asset", |(_, asset)| &asset.code)
        .number("amount", |(line, asset)| line.entry.map(|_| amount(line.posting.amount, asset.scale)))
        .number("hold", |(line, asset)| line.entry.map(|_| amount(line.posting.hold, asset.scale)))
        .amount("posted", |line| line.posting.posted)
        .amount("reserved", |line| line.posting.reserved)
        .text("with", |(line, _)| line.entry.map(|it| counterparties(it, is_export)))
        .hidden_if("with", |(line, _)| is_export && line.entry.is_some_and(|it| it.counterparties_hidden))
        .text("command", |(line, _)| line.entry.map(|it| context.id_cell(&it.command_key, &it.command_id)))
        .hidden_if("command", |(line, _)| line.entry.is_some_and(|it| it.command_id_hidden))
        .text("by", |(line, _)| &line.by)
        .hidden_if("by", |(line, _)| line.entry.is_some_and(|it| it.principal_hidden))
        .text("transfer", |(line, _)| line.entry.map(|it| id_to_hex(&it.transfer_id)))
        .hidden_names()
        .text("transaction", |(line, _)| line.entry.map(|it| id_to_hex(&it.transaction_id)))
        .export("key", |(line, _)| line.entry.map(|it| &it.command_key))
        .names_of("with", "with name");
    context.print(table).await
}
