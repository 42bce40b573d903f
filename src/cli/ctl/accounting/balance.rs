//! `ctl balance`: shows current and historical balances.

use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, PageArgs};
use crate::client::{api, notation};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// List an account's balances
    List {
        /// Account name or number
        #[arg(long)]
        account: Account,
        /// Show the balances as of just after the event with this sequence number [default: now]
        #[arg(long, default_value_t = 0, hide_default_value = true, value_name = "SEQUENCE")]
        at_sequence: u64,
        /// Show the balances as of just before this time, such as 2027-01-01 or 2026-12-31T17:00:00Z; UTC unless a zone
        /// is given
        #[arg(long, value_name = "TIME", value_parser = notation::time, conflicts_with = "at_sequence")]
        at: Option<u64>,
        /// Maximum number of balances; 0 lists all [default: all, from one consistent snapshot]
        #[arg(long, value_name = "COUNT")]
        limit: Option<u32>,
        /// Continue a truncated list from the token that it printed (`next_page_token` in JSON)
        #[arg(long, value_name = "TOKEN")]
        page_token: Option<String>,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let Verb::List { account, at_sequence, at, limit, page_token, fresh } = verb;
    let account_id = context.account(&account).await?;
    let consistency = fresh.consistency();
    let request =
        api::ListBalancesRequest { account_id, at_sequence, consistency, page: None, at_time: at.unwrap_or(0) };
    if limit.is_none() && page_token.is_none() {
        // An unpaged request returns all balances in one response, so they are mutually consistent.
        return context.show_table(request, async |context, it| context.print_balances(&it.balances).await).await;
    }
    let page = PageArgs::new(limit.unwrap_or(0), false, page_token.unwrap_or_default());
    context.list(request, &page, Context::print_balances).await
}
