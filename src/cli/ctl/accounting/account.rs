//! `ctl account`: creates, configures and shows accounts.

use bytes::Bytes;

use super::accounts;
use super::arguments::bound;
use crate::cli::ctl::base::keys::user_data;
use crate::cli::ctl::base::values::{limit, new_id, parse};
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, ListArgs, cleared, print, words};
use crate::cli::table::Table;
use crate::client::{accounting, api, id_to_hex};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Create a named account
    Open(accounts::Open),
    /// Set an account's name, type or metadata
    Describe(accounts::Describe),
    /// Create an account that has a number but no name; for a named account, use `account open`
    Create {
        /// Id of the new account: any unused number above 0 [default: assigned by the ledger]
        #[arg(long)]
        account_id: Option<u64>,
        /// Make the account an issuer. An issuer may go below zero in every asset, which is how value enters the ledger
        #[arg(long)]
        issuer: bool,
        /// Let the account receive only the assets allowed with `set-asset`
        #[arg(long)]
        restricted: bool,
        /// Application-defined value to store with the account: 1 to 32 hexadecimal digits, not all 0
        #[arg(long, value_name = "HEX", value_parser = user_data)]
        user_data: Option<Bytes>,
        #[command(flatten)]
        key: Key,
    },
    /// Show an account with its metadata, balances, holds and trading limits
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
        list: ListArgs,
    },
    /// Freeze an account: block all debits and credits, and cancel its orders
    Freeze {
        #[command(flatten)]
        change: StateChange,
        /// Block this side for transfers and transactions, and leave the other as it is [default: both sides]
        #[arg(long, ignore_case = true, value_enum)]
        side: Option<words::EntrySide>,
    },
    /// Reactivate a frozen account
    Unfreeze {
        #[command(flatten)]
        change: StateChange,
        /// Unblock only this side, and leave the other as it is [default: both sides]
        #[arg(long, ignore_case = true, value_enum)]
        side: Option<words::EntrySide>,
    },
    /// Close an account permanently; all its balances must be zero
    Close(StateChange),
    /// Set an account's trading limits for one asset. Each limit is a decimal amount of that asset, or `none` to remove
    /// it. An omitted limit stays as it is
    SetLimits {
        /// Account name or number
        account: Account,
        /// Asset code or id
        #[arg(long)]
        asset: String,
        /// Maximum amount that one order may reserve; a buy reserves the quote asset, a sell the base asset
        #[arg(long)]
        order_max: Option<String>,
        /// Maximum total amount that the account may have reserved, including a new order; checked when an order is
        /// placed or increased
        #[arg(long)]
        open_max: Option<String>,
        /// Maximum position: the account's balance plus the quantity that its open orders would buy
        #[arg(long)]
        position_max: Option<String>,
        #[command(flatten)]
        key: Key,
    },
    /// Put an account into a self-trade group. Self-trade prevention treats the accounts of a group as one
    SetSelfTradeGroup {
        /// Account name or number
        account: Account,
        /// Group name: up to 24 ASCII characters without spaces
        #[arg(required_unless_present = "none", value_parser = clap::builder::NonEmptyStringValueParser::new())]
        group: Option<String>,
        /// Remove the account from its group
        #[arg(long, conflicts_with = "group")]
        none: bool,
        #[command(flatten)]
        key: Key,
    },
    /// Set an account's limits for an asset, and whether it may receive the asset. An omitted setting stays as it is
    SetAsset {
        /// Account name or number
        account: Account,
        /// Asset code or id
        #[arg(long)]
        asset: String,
        /// Stop the account from receiving the asset; it keeps its balance. Affects only accounts created with
        /// --restricted
        #[arg(long)]
        forbid: bool,
        /// Let the account receive the asset. This is the default if no other setting is given
        #[arg(long, conflicts_with = "forbid")]
        allow: bool,
        /// Credit limit: how far below zero the available balance may go, as a decimal amount of the asset. An issuer
        /// and an asset or expense account have no limit until one is set
        #[arg(long)]
        credit_limit: Option<String>,
        /// With true, the account may go below zero in this asset without a limit; with false, even a credit limit of 0
        /// applies [default: unchanged; initially true for an issuer]
        #[arg(long, value_name = "BOOLEAN")]
        may_issue: Option<bool>,
        /// Highest balance, as credits minus debits; 0 keeps an asset account from being overdrawn [default: unchanged]
        #[arg(long, value_name = "AMOUNT", allow_negative_numbers = true)]
        balance_max: Option<String>,
        /// Reset every omitted setting to its default
        #[arg(long)]
        reset_omitted: bool,
        #[command(flatten)]
        key: Key,
    },
}

#[derive(Debug, clap::Args)]
pub struct StateChange {
    /// Account name or number
    account: Account,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Open(args) => accounts::open(context, args).await,
        Verb::Describe(args) => accounts::describe(context, args).await,
        Verb::Create { account_id, issuer, restricted, user_data, key } => {
            let account_id = new_id("--account-id", account_id)?;
            let user_data = user_data.unwrap_or_default();
            let account = api::CreateAccount { account_id, issuer, restricted, user_data };
            context.execute(key, api::command::Body::CreateAccount(account)).await
        }
        Verb::Get { account, fresh } => {
            let account_id = context.account(&account).await?;
            context.show(api::GetAccountRequest { account_id, consistency: fresh.consistency() }, print_account).await
        }
        Verb::List { filter, list } if filter != accounts::Filter::default() => {
            accounts::list(context, filter, &list).await
        }
        Verb::List { list, .. } => {
            let request = api::ListAccountsRequest { page: None, consistency: list.consistency() };
            context.list(request, &list.page, print_accounts).await
        }
        Verb::Freeze { change, side } => {
            set_state(context, change, side.map_or(api::AccountState::Frozen, freeze_of)).await
        }
        Verb::Unfreeze { change, side: None } => set_state(context, change, api::AccountState::Active).await,
        Verb::Unfreeze { change, side: Some(side) } => {
            let account_id = context.account(&change.account).await?;
            let lift = api::SetAccountState { account_id, state: freeze_of(side).into(), lift: true };
            context.execute(change.key, api::command::Body::SetAccountState(lift)).await
        }
        Verb::Close(change) => set_state(context, change, api::AccountState::Closed).await,
        Verb::SetLimits { account, asset, order_max, open_max, position_max, key } => {
            let asset = context.names.asset(&asset).await?;
            let (order_max, clears_order_max) = limit("--order-max", order_max.as_deref(), asset.scale)?;
            let (open_max, clears_open_max) = limit("--open-max", open_max.as_deref(), asset.scale)?;
            let (position_max, clears_position_max) = limit("--position-max", position_max.as_deref(), asset.scale)?;
            let limits = api::TradingLimits { order_max, open_max, position_max };
            let clear = api::ClearedSettings {
                order_max: clears_order_max,
                open_max: clears_open_max,
                position_max: clears_position_max,
                ..Default::default()
            };
            let set = api::SetTradingLimits {
                account_id: context.account(&account).await?,
                asset_id: asset.asset_id,
                limits: Some(limits),
                clear: cleared(clear),
            };
            context.execute(key, api::command::Body::SetTradingLimits(set)).await
        }
        Verb::SetSelfTradeGroup { account, group, none: _, key } => {
            let account_id = context.account(&account).await?;
            let assign = api::AssignSelfTradeGroup { account_id, group: group.unwrap_or_default() };
            context.execute(key, api::command::Body::AssignSelfTradeGroup(assign)).await
        }
        Verb::SetAsset { account, asset, forbid, allow, credit_limit, may_issue, balance_max, reset_omitted, key } => {
            let asset = context.names.asset(&asset).await?;
            let credit_limit = credit_limit.map(|text| parse("--credit-limit", &text, asset.scale)).transpose()?;
            let has_terms = credit_limit.is_some() || may_issue.is_some() || balance_max.is_some();
            let keeps_allowed = has_terms && !allow && !reset_omitted;
            let clear =
                api::ClearedSettings { allowed: forbid, credit_limit: credit_limit == Some(0), ..Default::default() };
            let terms = api::SetAccountAsset {
                account_id: context.account(&account).await?,
                asset_id: asset.asset_id,
                allowed: !forbid && !keeps_allowed,
                credit_limit: credit_limit.unwrap_or(0),
                clear: cleared(clear).filter(|_| !reset_omitted),
                may_issue,
                reset_omitted,
                balance_max: balance_max.map(|text| bound("--balance-max", &text, asset.scale)).transpose()?,
            };
            context.execute(key, api::command::Body::SetAccountAsset(terms)).await
        }
    }
}

const fn freeze_of(side: words::EntrySide) -> api::AccountState {
    match side {
        words::EntrySide::Debit => api::AccountState::DebitsFrozen,
        words::EntrySide::Credit => api::AccountState::CreditsFrozen,
    }
}

async fn set_state(context: &mut Context, change: StateChange, state: api::AccountState) -> Result<(), CliError> {
    let state =
        api::SetAccountState { account_id: context.account(&change.account).await?, state: state.into(), lift: false };
    context.execute(change.key, api::command::Body::SetAccountState(state)).await
}

async fn print_account(context: &mut Context, response: &api::GetAccountResponse) -> Result<(), CliError> {
    print_accounts(context, response.account.as_slice()).await?;
    if let Some(account) = &response.account {
        Table::of(&account.metadata)
            .text("metadata", |it| &it.key)
            .text("value", |it| &it.value)
            .print_unless_empty()?;
    }
    context.print_balances(&response.balances).await?;
    // For other balances, the table above shows the same amounts.
    let differs =
        |it: &api::Balance| it.normal.filter(|normal| normal.pending_in != 0 || normal.pending_out != it.reserved);
    let pending = response.balances.iter().filter_map(differs).chain(response.expected.iter().copied());
    Table::of(&context.with_assets(pending, |balance| balance.asset_id).await?)
        .text("on the normal side", |(_, asset)| &asset.code)
        .amount("posted", |balance| balance.posted)
        .amount("pending in", |balance| balance.pending_in)
        .amount("pending out", |balance| balance.pending_out)
        .amount("available", |balance| balance.available)
        .print_unless_empty()?;
    Table::of(&context.with_assets(&response.holds, |hold| hold.asset_id).await?)
        .text("asset", |(_, asset)| &asset.code)
        .amount("held", |hold| hold.amount)
        .text("by", |(hold, _)| hold.holder.as_ref().map(holder))
        .print_unless_empty()?;
    if response.holds_truncated {
        print("… and more")?;
    }
    Table::of(&context.with_assets(&response.trading_limits, |set| set.asset_id).await?)
        .text("limits", |(_, asset)| &asset.code)
        .amount_or_blank("order", |set| set.limits.unwrap_or_default().order_max)
        .amount_or_blank("open", |set| set.limits.unwrap_or_default().open_max)
        .amount_or_blank("position", |set| set.limits.unwrap_or_default().position_max)
        .print_unless_empty()
}

fn holder(holder: &api::hold::Holder) -> String {
    match holder {
        api::hold::Holder::OrderId(order) => format!("order {order}"),
        api::hold::Holder::TransferId(transfer) => format!("transfer {}", id_to_hex(transfer)),
        api::hold::Holder::TransactionId(id) => format!("transaction {}", id_to_hex(id)),
        api::hold::Holder::WorkOrderId(order) => format!("work order {order}"),
        api::hold::Holder::ReportId(report) => format!("trade report {report}"),
    }
}

async fn print_accounts(context: &mut Context, accounts: &[api::Account]) -> Result<(), CliError> {
    // A text table shows the name and the type next to the id. In CSV output, the order of the columns must not change.
    let table = Table::of(accounts)
        .number("id", |account| account.account_id)
        .text("name", |account| &account.name)
        .only_if(!context.is_for_spreadsheet())
        .text("type", |account| accounting::account_type(account.r#type))
        .only_if(!context.is_for_spreadsheet())
        .text("state", |account| words::account_state(account.state))
        .text("issuer", |account| account.issuer)
        .text("restricted", |account| account.restricted)
        .text("user data", |it| it.user_data.iter().any(|&byte| byte != 0).then(|| id_to_hex(&it.user_data)))
        .export("name", |account| &account.name)
        .export("type", |account| accounting::account_type(account.r#type))
        .export("metadata", |account| accounting::metadata(&account.metadata))
        .text("self-trade group", |account| &account.self_trade_group)
        .only_if(context.is_for_spreadsheet() || accounts.iter().any(|account| !account.self_trade_group.is_empty()));
    context.print(table).await
}
