//! `ctl period`: closes and reopens accounting periods, and posts and marks closing entries.

use super::arguments::date;
use super::transaction::Reference;
use crate::cli::ctl::base::{Account, CliError, Context, Key, print};
use crate::client::api;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Close the books through a date, so that entries dated on or before it are rejected
    Close {
        /// Last day to close (YYYY-MM-DD); it must have ended in UTC
        #[arg(value_parser = date)]
        date: String,
        #[command(flatten)]
        key: Key,
    },
    /// Reopen the days after a date, or all days
    Reopen {
        /// Last day that stays closed (YYYY-MM-DD) [default: reopen all days]
        #[arg(value_parser = date)]
        date: Option<String>,
        #[command(flatten)]
        key: Key,
    },
    /// Show the date through which the books are closed
    Show,
    /// Move the balances of revenue and expense accounts to an equity account, as closing entries
    CloseIncome(CloseIncome),
    /// Mark a transaction or transfer as a closing entry, which income statements omit
    MarkClosing(Mark),
    /// Mark a transaction or transfer as an ordinary entry, which income statements count
    MarkOrdinary(Mark),
}

#[derive(Debug, clap::Args)]
pub struct CloseIncome {
    /// Last day whose entries are closed (YYYY-MM-DD); the closing entries have this date
    #[arg(value_parser = date)]
    date: String,
    /// Close the revenue and expense accounts at or below this name: wallet includes wallet:fees
    #[arg(long, value_name = "NAME")]
    prefix: String,
    /// Equity account (name or number) that receives the net income or the loss
    #[arg(long, value_name = "ACCOUNT")]
    to: Account,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, clap::Args)]
pub struct Mark {
    #[command(flatten)]
    entry: Reference,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let (through_date, reopen, key) = match verb {
        Verb::Close { date, key } => (date, false, key),
        Verb::Reopen { date, key } => (date.unwrap_or_default(), true, key),
        Verb::Show => return show(context).await,
        Verb::CloseIncome(args) => return close_income(context, args).await,
        Verb::MarkClosing(args) => return mark(context, args, false).await,
        Verb::MarkOrdinary(args) => return mark(context, args, true).await,
    };
    context.execute(key, api::command::Body::ClosePeriod(api::ClosePeriod { through_date, reopen })).await
}

async fn close_income(context: &mut Context, args: CloseIncome) -> Result<(), CliError> {
    let request = api::CloseIncomeRequest {
        equity_account_id: context.account(&args.to).await?,
        name_prefix: args.prefix,
        through_date: args.date,
        ..Default::default()
    };
    let options = [("equity_account_id", "--to"), ("name_prefix", "--prefix")];
    let response = context.operate(&args.key, request, &options).await?;
    if response.result.is_some() || context.printed_json(&response)? {
        return Ok(());
    }
    print("nothing to close: no revenue or expense account with this prefix has a currency balance on this date")
}

async fn mark(context: &mut Context, args: Mark, ordinary: bool) -> Result<(), CliError> {
    let command = api::MarkClosingEntry { entry_id: args.entry.id()?, ordinary };
    context.execute(args.key, api::command::Body::MarkClosingEntry(command)).await
}

async fn show(context: &Context) -> Result<(), CliError> {
    context.require_non_spreadsheet()?;
    let date = context.client.closed_through_date().await?;
    if context.printed_json(&api::PeriodClosed { through_date: date.clone().unwrap_or_default() })? {
        return Ok(());
    }
    print(&date.map_or_else(|| "no period is closed".to_owned(), |date| format!("closed through {date}")))
}
