//! `ctl report`: trial balances, income statements and account statements.
//!
//! The API returns a report's totals or balances only with the first page. This module copies them to the later pages,
//! because it prints them after the last row.

use super::arguments::date;
use crate::cli::ctl::base::account_names::label;
use crate::cli::ctl::base::keys::key_or_id;
use crate::cli::ctl::base::words::{DateBasis, Grouping};
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Output, PageArgs, print, warn};
use crate::client::accounting::{self, STATEMENT_COLUMNS, TRIAL_BALANCE_COLUMNS};
use crate::client::api;

/// The number of rows per page of a trial balance, for which the API allows more than for other lists.
const TRIAL_BALANCE_PAGE_SIZE: u32 = 10_000;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Show the debit or credit balance of every account, name prefix or account type
    TrialBalance(TrialBalance),
    /// Show the revenue, the expenses and the net income of a period
    IncomeStatement(TrialBalance),
    /// Show an account's entries in a period, with its opening and closing balances
    Statement(Statement),
}

#[derive(Debug, clap::Args)]
pub struct TrialBalance {
    #[command(flatten)]
    selection: Selection,
    /// How to combine accounts into rows [default: account; prefix with --depth]
    #[arg(long, ignore_case = true, value_enum)]
    by: Option<Grouping>,
    /// Include only the account with this name and those below it: customers includes customers:ann
    #[arg(long, value_name = "NAME")]
    prefix: Option<String>,
    /// Maximum number of colon-separated name segments in the prefixes by which accounts are grouped [default: no
    /// limit]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    depth: Option<u32>,
    /// Ignore the events after this sequence number, to reproduce an earlier report; 0 ignores none
    #[arg(long, default_value_t = 0, hide_default_value = true, value_name = "SEQUENCE")]
    at_sequence: u64,
    /// Include rows whose balance is zero
    #[arg(long)]
    include_zero: bool,
    /// Leave out the value of stock and the cost of goods sold
    #[arg(long)]
    no_stock_value: bool,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

#[derive(Debug, clap::Args)]
pub struct Statement {
    /// Account name or number
    account: Account,
    #[command(flatten)]
    selection: Selection,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

/// The options that select the entries of a report.
#[derive(Debug, clap::Args)]
struct Selection {
    /// First day to include (YYYY-MM-DD) [default: no limit]
    #[arg(long, value_name = "DATE", value_parser = date)]
    from: Option<String>,
    /// Last day to include (YYYY-MM-DD) [default: no limit]
    #[arg(long, value_name = "DATE", value_parser = date)]
    through: Option<String>,
    /// Kind of date that determines whether an entry is in the report's period
    #[arg(long, ignore_case = true, value_enum, default_value = "effective")]
    basis: DateBasis,
    /// Include only this asset (code or id)
    #[arg(long)]
    asset: Option<String>,
}

impl Selection {
    /// Prints what a report covers. CSV and XLSX output holds only the table, so their title goes to standard error.
    fn print_title(&self, context: &Context, subject: &str, position: Option<api::Position>) -> Result<(), CliError> {
        let from = self.from.as_ref().map(|date| format!(" from {date}")).unwrap_or_default();
        let through = self.through.as_ref().map(|date| format!(" through {date}")).unwrap_or_default();
        let basis = if self.basis == DateBasis::Recorded { "recorded" } else { "effective" };
        let title =
            format!("{subject}{from}{through} by {basis} date, at sequence {}", position.unwrap_or_default().sequence);
        if context.is_for_spreadsheet() {
            warn(&title);
            return Ok(());
        }
        print(&title)
    }
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::TrialBalance(args) => trial_balance(context, args, false).await,
        Verb::IncomeStatement(args) => trial_balance(context, args, true).await,
        Verb::Statement(args) => statement(context, args).await,
    }
}

async fn trial_balance(context: &mut Context, args: TrialBalance, income_statement: bool) -> Result<(), CliError> {
    let grouping = args.by.unwrap_or(if args.depth.is_some() { Grouping::Prefix } else { Grouping::Account });
    if args.depth.is_some() && grouping != Grouping::Prefix {
        return Err(CliError::usage("--depth", "requires --by prefix"));
    }
    let query = api::GetTrialBalanceRequest {
        through_date: args.selection.through.clone().unwrap_or_default(),
        basis: args.selection.basis.into(),
        grouping: grouping.into(),
        from_date: args.selection.from.clone().unwrap_or_default(),
        income_statement,
        include_stock_value: !args.no_stock_value,
        name_prefix: args.prefix.clone().unwrap_or_default(),
        depth: args.depth.unwrap_or(0),
        asset_id: context.asset_id(args.selection.asset.as_deref()).await?,
        at_sequence: args.at_sequence,
        include_zero: args.include_zero,
        infer_closing_entries: false,
        include_closing_entries: false,
        page: Some(api::Page { size: TRIAL_BALANCE_PAGE_SIZE, ..api::Page::default() }),
        consistency: args.fresh.consistency(),
    };
    let mut totals = Vec::new();
    let mut is_first = true;
    let move_totals = async |mut response: api::GetTrialBalanceResponse| {
        totals.append(&mut response.totals);
        if response.next_page_token.is_empty() {
            response.totals = std::mem::take(&mut totals);
        }
        Ok(response)
    };
    let show = async |context: &mut Context, response: &api::GetTrialBalanceResponse| {
        if std::mem::take(&mut is_first) {
            let prefix = args.prefix.as_ref().map(|prefix| format!(" of {prefix}")).unwrap_or_default();
            let report = if income_statement { "income statement" } else { "trial balance" };
            args.selection.print_title(context, &format!("{report}{prefix}"), response.position)?;
        }
        print_trial_balance(context, response, grouping, income_statement).await
    };
    context.list_as::<api::GetTrialBalanceRequest, _>(query, &PageArgs::ALL, move_totals, show).await
}

/// Prints a page of a trial balance. CSV output has no totals, so that a program can sum its columns.
async fn print_trial_balance(
    context: &mut Context,
    page: &api::GetTrialBalanceResponse,
    grouping: Grouping,
    is_income_statement: bool,
) -> Result<(), CliError> {
    let total = |it: &api::TrialBalanceTotal| api::TrialBalanceRow {
        name: "(total)".to_owned(),
        asset_id: it.asset_id,
        debit: it.debit,
        credit: it.credit,
        ..api::TrialBalanceRow::default()
    };
    let net = page.totals.iter().filter(|_| is_income_statement).map(accounting::net_income);
    let totals: Vec<_> = page.totals.iter().map(total).chain(net).filter(|_| context.output != Output::Csv).collect();
    // A table of groups omits the first column, which holds account numbers.
    let is_table = context.output == Output::Table;
    let first = usize::from(is_table && grouping != Grouping::Account);
    let mut rows = Vec::new();
    for row in page.rows.iter().chain(&totals) {
        let mut cells = accounting::trial_balance_row(row, &context.names.asset_by_id(row.asset_id).await?);
        if is_table && let [.., debit, credit] = cells.as_mut_slice() {
            match (row.debit, row.credit) {
                (0, 1..) => debit.clear(),
                (1.., 0) => credit.clear(),
                _ => {}
            }
        }
        rows.push(cells.split_off(first));
    }
    context.print_table(&TRIAL_BALANCE_COLUMNS[first..], rows)
}

async fn statement(context: &mut Context, args: Statement) -> Result<(), CliError> {
    let query = api::GetStatementRequest {
        account_id: context.account(&args.account).await?,
        asset_id: context.asset_id(args.selection.asset.as_deref()).await?,
        from_date: args.selection.from.clone().unwrap_or_default(),
        through_date: args.selection.through.clone().unwrap_or_default(),
        basis: args.selection.basis.into(),
        page: None,
        consistency: args.fresh.consistency(),
    };
    let mut balances = None;
    let mut is_first = true;
    let copy_balances = async |mut response: api::GetStatementResponse| {
        response.balances = balances.get_or_insert(std::mem::take(&mut response.balances)).clone();
        Ok(response)
    };
    let show = async |context: &mut Context, response: &api::GetStatementResponse| {
        let is_first = std::mem::take(&mut is_first);
        if is_first {
            let account = label(query.account_id, response.account.as_ref().map_or("", |account| &account.name));
            args.selection.print_title(context, &format!("statement of account {account}"), response.position)?;
        }
        print_statement(context, &query, response, is_first).await
    };
    context.list_as::<api::GetStatementRequest, _>(query.clone(), &PageArgs::ALL, copy_balances, show).await
}

/// Prints a page of a statement, with the opening balances before the first line and the closing ones after the last.
async fn print_statement(
    context: &mut Context,
    query: &api::GetStatementRequest,
    page: &api::GetStatementResponse,
    is_first: bool,
) -> Result<(), CliError> {
    let side = page.account.as_ref().map(api::Account::normal_side).unwrap_or_default();
    let mut rows = Vec::new();
    for balance in page.balances.iter().filter(|_| is_first) {
        let asset = context.names.asset_by_id(balance.asset_id).await?;
        rows.push(accounting::statement_balance_row("opening", &query.from_date, balance.opening, &asset, side));
    }
    for mut line in page.lines.iter().cloned() {
        if !context.is_for_spreadsheet() {
            line.key = key_or_id(&line.key, &[&line.transaction_id[..], &line.transfer_id].concat());
        }
        rows.push(accounting::statement_row(&line, &context.names.asset_by_id(line.asset_id).await?, side));
    }
    for balance in page.balances.iter().filter(|_| page.next_page_token.is_empty()) {
        let asset = context.names.asset_by_id(balance.asset_id).await?;
        rows.push(accounting::statement_balance_row("closing", &query.through_date, balance.closing, &asset, side));
    }
    let mut columns = STATEMENT_COLUMNS.to_vec();
    if !context.is_for_spreadsheet() {
        // A table ends at the `key` column. If the lines were selected by their recorded date, it extends to the
        // `recorded` column.
        let last = if query.basis() == api::DateBasis::Recorded { "recorded" } else { "key" };
        columns.truncate(columns.iter().take_while(|column| column.heading() != last).count() + 1);
    }
    context.print_table(&columns, rows)
}
