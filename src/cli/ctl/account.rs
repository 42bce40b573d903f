//! `ctl account`: creates, configures and shows accounts.

use super::account_names::Account;
use super::accounting::accounts;
use super::pages::PageArgs;
use super::values::parse;
use super::{ConsistencyArgs, Context, Key, print, words};
use crate::cli::CliError;
use crate::cli::table::{Column, amount, table};
use crate::client::{accounting, api, id_from_hex, id_to_bytes, id_to_hex};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Create a named account
    Open(accounts::Open),
    /// Set an account's name, type or metadata
    Describe(accounts::Describe),
    /// Create an account that has a number but no name; for a named account, use `account open`
    Create {
        /// Id of the new account: any unused number above 0
        #[arg(long)]
        account_id: u64,
        /// Make the account an issuer. An issuer may go below zero in every asset, which is how value enters the ledger
        #[arg(long)]
        issuer: bool,
        /// Let the account receive only the assets allowed with `set-asset`
        #[arg(long)]
        restricted: bool,
        /// Application-defined value to store with the account: 1 to 32 hexadecimal digits, not all 0
        #[arg(long, value_name = "HEX")]
        user_data: Option<String>,
        #[command(flatten)]
        key: Key,
    },
    /// Show an account with its metadata, balances, holds and trading limits
    #[command(visible_alias = "show")]
    Get {
        /// Account name or number
        account: Account,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List all accounts in order of their numbers or, with --named, the named accounts with their balances
    List {
        #[command(flatten)]
        filter: accounts::Filter,
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Freeze an account: block all debits and credits, and cancel its orders
    Freeze {
        /// Account name or number
        account: Account,
        #[command(flatten)]
        key: Key,
    },
    /// Reactivate a frozen account
    Unfreeze {
        /// Account name or number
        account: Account,
        #[command(flatten)]
        key: Key,
    },
    /// Close an account permanently; all its balances must be zero
    Close {
        /// Account name or number
        account: Account,
        #[command(flatten)]
        key: Key,
    },
    /// Set an account's trading limits for one asset. Each limit is a decimal amount of that asset; a limit that is
    /// omitted or 0 is removed
    SetLimits {
        /// Account name or number
        account: Account,
        /// Asset code or id
        #[arg(long)]
        asset: String,
        /// Maximum amount that one order may reserve; a buy reserves the quote asset, a sell the base asset
        #[arg(long, default_value = "0", hide_default_value = true)]
        order_max: String,
        /// Maximum total amount that the account may have reserved, including a new order; checked when an order is
        /// placed or increased
        #[arg(long, default_value = "0", hide_default_value = true)]
        open_max: String,
        /// Maximum position: the account's balance plus the quantity that its open orders would buy
        #[arg(long, default_value = "0", hide_default_value = true)]
        position_max: String,
        #[command(flatten)]
        key: Key,
    },
    /// Set an account's credit limit for an asset, and whether it may receive the asset. An omitted option resets its
    /// setting to the default
    SetAsset {
        /// Account name or number
        account: Account,
        /// Asset code or id
        #[arg(long)]
        asset: String,
        /// Stop the account from receiving the asset; it keeps its balance. Affects only accounts created with
        /// --restricted [default: allow]
        #[arg(long)]
        forbid: bool,
        /// Credit limit: how far below zero the available balance may go, as a decimal amount of the asset
        #[arg(long, default_value = "0")]
        credit_limit: String,
        #[command(flatten)]
        key: Key,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Open(args) => accounts::open(context, args).await,
        Verb::Describe(args) => accounts::describe(context, args).await,
        Verb::Create { account_id, issuer, restricted, user_data, key } => {
            let user_data = user_data.as_deref().map(user_number).transpose()?.unwrap_or_default();
            let account = api::CreateAccount { account_id, issuer, restricted, user_data };
            context.execute(key, api::command::Body::CreateAccount(account)).await
        }
        Verb::Get { account, fresh } => get(context, &account, fresh).await,
        Verb::List { filter, page, fresh } if filter != accounts::Filter::default() => {
            accounts::list(context, filter, &page, fresh).await
        }
        Verb::List { page, fresh, .. } => {
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let fetch =
                async |page| client.list_accounts(api::ListAccountsRequest { page: Some(page), consistency }).await;
            context
                .print_pages(&page, fetch, async |context, response| print_accounts(context, &response.accounts))
                .await
        }
        Verb::Freeze { account, key } => set_state(context, key, &account, api::AccountState::Frozen).await,
        Verb::Unfreeze { account, key } => set_state(context, key, &account, api::AccountState::Active).await,
        Verb::Close { account, key } => set_state(context, key, &account, api::AccountState::Closed).await,
        Verb::SetLimits { account, asset, order_max, open_max, position_max, key } => {
            let asset = context.names.asset(&asset).await?;
            let limit = |option, text: &str| parse(option, text, asset.scale);
            let limits = api::TradingLimits {
                order_max: limit("--order-max", &order_max)?,
                open_max: limit("--open-max", &open_max)?,
                position_max: limit("--position-max", &position_max)?,
            };
            let set = api::SetTradingLimits {
                account_id: context.account(&account).await?,
                asset_id: asset.asset_id,
                limits: Some(limits),
            };
            context.execute(key, api::command::Body::SetTradingLimits(set)).await
        }
        Verb::SetAsset { account, asset, forbid, credit_limit, key } => {
            let asset = context.names.asset(&asset).await?;
            let terms = api::SetAccountAsset {
                account_id: context.account(&account).await?,
                asset_id: asset.asset_id,
                allowed: !forbid,
                credit_limit: parse("--credit-limit", &credit_limit, asset.scale)?,
            };
            context.execute(key, api::command::Body::SetAccountAsset(terms)).await
        }
    }
}

/// Parses the hexadecimal value of `--user-data` into 16 bytes.
pub fn user_number(text: &str) -> Result<bytes::Bytes, CliError> {
    let number = id_from_hex(text).ok_or_else(|| CliError::Usage {
        option: "--user-data",
        reason: "expected 1 to 32 hexadecimal digits, not all 0".to_owned(),
    })?;
    Ok(id_to_bytes(number))
}

async fn set_state(
    context: &mut Context,
    key: Key,
    account: &Account,
    state: api::AccountState,
) -> Result<(), CliError> {
    let state = api::SetAccountState { account_id: context.account(account).await?, state: state.into() };
    context.execute(key, api::command::Body::SetAccountState(state)).await
}

async fn get(context: &mut Context, account: &Account, fresh: ConsistencyArgs) -> Result<(), CliError> {
    let account_id = context.account(account).await?;
    let request = api::GetAccountRequest { account_id, consistency: fresh.consistency() };
    let response = context.client.get_account(request).await?;
    if context.printed_json(&response)? {
        return Ok(());
    }
    print_accounts(context, response.account.as_slice())?;
    if let Some(account) = response.account.as_ref().filter(|account| !account.metadata.is_empty()) {
        let rows = account.metadata.iter().map(|entry| vec![entry.key.clone(), entry.value.clone()]);
        print(&table(&[Column::Text("metadata"), Column::Text("value")], rows))?;
    }
    context.print_balances(&response.balances).await?;
    let mut rows = Vec::new();
    for hold in &response.holds {
        let asset = context.names.asset_by_id(hold.asset_id).await?;
        let holder = match &hold.holder {
            Some(api::hold::Holder::OrderId(order)) => format!("order {order}"),
            Some(api::hold::Holder::TransferId(transfer)) => format!("transfer {}", id_to_hex(transfer)),
            Some(api::hold::Holder::TransactionId(id)) => format!("transaction {}", id_to_hex(id)),
            Some(api::hold::Holder::WorkOrderId(order)) => format!("work order {order}"),
            Some(api::hold::Holder::ReportId(report)) => format!("trade report {report}"),
            None => String::new(),
        };
        rows.push(vec![asset.code.clone(), amount(hold.amount, asset.scale), holder]);
    }
    if !rows.is_empty() {
        print(&table(&[Column::Text("asset"), Column::Number("held"), Column::Text("by")], rows))?;
    }
    if response.holds_truncated {
        print("… and more")?;
    }
    let mut rows = Vec::new();
    for set in &response.trading_limits {
        let (asset, limits) = (context.names.asset_by_id(set.asset_id).await?, set.limits.unwrap_or_default());
        let limit = |limit: u64| if limit == 0 { String::new() } else { amount(limit, asset.scale) };
        let limits = [limits.order_max, limits.open_max, limits.position_max].map(limit);
        rows.push([vec![asset.code.clone()], limits.to_vec()].concat());
    }
    let columns = [Column::Text("limits"), Column::Number("order"), Column::Number("open"), Column::Number("position")];
    if rows.is_empty() { Ok(()) } else { print(&table(&columns, rows)) }
}

fn print_accounts(context: &mut Context, accounts: &[api::Account]) -> Result<(), CliError> {
    let is_table = !context.is_for_spreadsheet();
    let rows = accounts.iter().map(|account| {
        let mut row = vec![
            account.account_id.to_string(),
            words::account_state(account.state),
            words::yes(account.issuer),
            words::yes(account.restricted),
            if account.user_data.iter().all(|&byte| byte == 0) { String::new() } else { id_to_hex(&account.user_data) },
            account.name.clone(),
            accounting::account_type(account.r#type),
        ];
        if is_table {
            row[1..].rotate_right(2);
        }
        row.push(accounting::metadata(&account.metadata));
        row
    });
    let mut columns = vec![
        Column::Number("id"),
        Column::Text("state"),
        Column::Text("issuer"),
        Column::Text("restricted"),
        Column::Text("user data"),
        Column::Text("name"),
        Column::Text("type"),
    ];
    // A table shows the name and the type next to the id. In CSV output, the order of the columns must not change.
    if is_table {
        columns[1..].rotate_right(2);
    } else {
        columns.push(Column::Text("metadata"));
    }
    context.print_table(&columns, rows)
}
