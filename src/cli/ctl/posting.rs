//! `ctl posting`: lists postings and prints account statements.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use super::account_names::Account;
use super::hidden::{self, HIDDEN, HiddenCells};
use super::pages::PageArgs;
use super::{ConsistencyArgs, Context};
use crate::cli::CliError;
use crate::cli::table::{Column, amount, time};
use crate::client::{api, dates, id_to_hex};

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
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

/// Options that select a time range.
#[derive(Debug, clap::Args)]
pub struct Period {
    /// Start of the period (inclusive), such as 2026-12-01 or 2026-12-01T17:00:00Z; UTC unless a zone is given
    #[arg(long, value_name = "TIME", value_parser = moment)]
    from: Option<u64>,
    /// End of the period (exclusive), in the format of --from. A date means 00:00 UTC, so that day is not included
    /// [default: no limit]
    #[arg(long, alias = "until", value_name = "TIME", value_parser = moment)]
    to: Option<u64>,
}

impl Period {
    /// Returns the start and end in the API's form, where 0 means unbounded.
    pub fn bounds(&self) -> (u64, u64) {
        (self.from.unwrap_or(0), self.to.unwrap_or(0))
    }
}

/// Parses a time. A date without a time means midnight UTC at the start of that day.
pub fn moment(text: &str) -> Result<u64, dates::DateError> {
    let time = match dates::parse(text) {
        Ok(_) => dates::parse_time(&format!("{}T00:00:00Z", text.trim())),
        Err(_) => dates::parse_time(text),
    };
    // The API reads 0 as "no time given", so send 1 ns for the epoch itself. The result is the same, because no client
    // command is that old.
    time.map(|nanoseconds| nanoseconds.max(1))
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let Verb::List { account, asset, statement, period, page, fresh } = verb;
    let account = context.account(&account).await?;
    let asset_id = match asset {
        Some(asset) => context.names.asset(&asset).await?.asset_id,
        None => 0,
    };
    let (client, consistency) = (context.client.clone(), fresh.consistency());
    let fetch = async |page| {
        let (from_time, until_time) = period.bounds();
        let page = Some(page);
        let request =
            api::ListPostingsRequest { account_id: account, asset_id, page, consistency, from_time, until_time };
        client.list_postings(request).await
    };
    let mut opens_at = period.from.filter(|_| statement);
    let show = async |context: &mut Context, response: &api::ListPostingsResponse| {
        let balances = api::ListBalancesRequest { account_id: account, consistency, ..Default::default() };
        let mut rows = Vec::new();
        if let Some(at_time) = opens_at.take() {
            rows = balance_rows(context, "opening", api::ListBalancesRequest { at_time, ..balances.clone() }, asset_id)
                .await?;
        }
        rows.extend(posting_rows(context, &response.postings).await?);
        if statement && response.next_page_token.is_empty() {
            // If the period has not ended, read the closing balances at the same sequence number as the postings.
            let closing = match period.to.filter(|to| UNIX_EPOCH + Duration::from_nanos(*to) < SystemTime::now()) {
                Some(at_time) => api::ListBalancesRequest { at_time, ..balances },
                None => {
                    api::ListBalancesRequest { at_sequence: response.position.unwrap_or_default().sequence, ..balances }
                }
            };
            rows.extend(balance_rows(context, "closing", closing, asset_id).await?);
        }
        print_rows(context, rows).await
    };
    let page = if statement { PageArgs::ALL } else { page };
    context.print_pages(&page, fetch, show).await
}

/// The maximum number of counterparties listed per posting. An order that sweeps the book can have thousands.
const COUNTERPARTIES_SHOWN: usize = 4;

fn with(accounts: &[u64]) -> String {
    let mut shown: Vec<String> = accounts.iter().take(COUNTERPARTIES_SHOWN).map(u64::to_string).collect();
    if accounts.len() > COUNTERPARTIES_SHOWN {
        shown.push(format!("and {} more", accounts.len() - COUNTERPARTIES_SHOWN));
    }
    shown.join(", ")
}

/// Formats balances as rows of the postings table. An `asset_id` of 0 selects all assets.
async fn balance_rows(
    context: &mut Context,
    name: &str,
    query: api::ListBalancesRequest,
    asset_id: u32,
) -> Result<Vec<Vec<String>>, CliError> {
    let mut rows = Vec::new();
    let balances = context.client.list_balances(query).await?.balances;
    for balance in balances.iter().filter(|balance| asset_id == 0 || balance.asset_id == asset_id) {
        let asset = context.names.asset_by_id(balance.asset_id).await?;
        let [posted, reserved] = [balance.posted, balance.reserved].map(|number| amount(number, asset.scale));
        let row = ["", name, &asset.code, "", "", &posted, &reserved, "", "", "", ""].map(str::to_owned);
        rows.push(HiddenCells::new(context).finish(row.to_vec()));
    }
    Ok(rows)
}

async fn posting_rows(context: &mut Context, entries: &[api::PostingEntry]) -> Result<Vec<Vec<String>>, CliError> {
    let mut rows = Vec::new();
    for (entry, posting) in entries.iter().filter_map(|entry| Some((entry, entry.posting?))) {
        let asset = context.names.asset_by_id(posting.asset_id).await?;
        let number = |number: i64| amount(number, asset.scale);
        let mut cells = HiddenCells::new(context);
        let known = with(&entry.counterparty_ids);
        let counterparties = match cells.cell("with", entry.counterparties_hidden, known.clone()) {
            cell if cell == HIDDEN && !known.is_empty() => format!("{known}, {HIDDEN}"),
            cell => cell,
        };
        let command =
            cells.cell("command", entry.command_id_hidden, context.id_cell(&entry.command_key, &entry.command_id));
        let by = cells.cell("by", entry.principal_hidden, context.names.principal_name(entry.principal_id).await);
        let mut row = cells.finish(vec![
            entry.sequence.to_string(),
            time(entry.time),
            asset.code.clone(),
            number(posting.amount),
            number(posting.hold),
            number(posting.posted),
            number(posting.reserved),
            counterparties,
            command,
            by,
            id_to_hex(&entry.transfer_id),
        ]);
        row.extend([id_to_hex(&entry.transaction_id), entry.command_key.clone()]);
        rows.push(row);
    }
    Ok(rows)
}

async fn print_rows(context: &mut Context, rows: Vec<Vec<String>>) -> Result<(), CliError> {
    let columns = vec![
        Column::Number("sequence"),
        Column::Text("time"),
        Column::Text("asset"),
        Column::Number("amount"),
        Column::Number("hold"),
        Column::Number("posted"),
        Column::Number("reserved"),
        Column::Text("with"),
        Column::Text("command"),
        Column::Text("by"),
        Column::Text("transfer"),
    ];
    let mut columns = hidden::columns(context, columns, &["transaction", "key"]);
    columns.extend((!context.is_for_spreadsheet()).then_some(Column::Text("transaction")));
    context.print_with_names(&columns, rows, &[("with", "with name")]).await
}
