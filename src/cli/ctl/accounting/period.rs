//! `ctl period`: closes and reopens accounting periods.

use super::arguments::date;
use crate::cli::ctl::base::{CliError, Context, Key, print};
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
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let (through_date, reopen, key) = match verb {
        Verb::Close { date, key } => (date, false, key),
        Verb::Reopen { date, key } => (date.unwrap_or_default(), true, key),
        Verb::Show => return show(context).await,
    };
    context.execute(key, api::command::Body::ClosePeriod(api::ClosePeriod { through_date, reopen })).await
}

async fn show(context: &Context) -> Result<(), CliError> {
    context.require_non_spreadsheet()?;
    let date = context.client.closed_through_date().await?;
    if context.printed_json(&api::PeriodClosed { through_date: date.clone().unwrap_or_default() })? {
        return Ok(());
    }
    print(&date.map_or_else(|| "no period is closed".to_owned(), |date| format!("closed through {date}")))
}
