//! `ctl account open`, `describe`, and the list of named accounts.

use clap::builder::NonEmptyStringValueParser;

use super::arguments::{metadata_entry, metadata_filter};
use crate::cli::ctl::base::words::{self, AccountType};
use crate::cli::ctl::base::{Account, CliError, Context, Key, ListArgs};
use crate::cli::table::{Table, amount};
use crate::client::{accounting, api};
use api::command::Body;

#[derive(Debug, clap::Args)]
pub struct Open {
    /// Unique, permanent name, with colons between the levels, such as customers:ann:cash
    name: String,
    /// Account type; asset and expense accounts can have debit balances, which are below zero [default: no type]
    #[arg(long = "type", ignore_case = true, value_enum, value_name = "TYPE")]
    kind: Option<AccountType>,
    /// Application-defined metadata entry (repeatable)
    #[arg(long, value_name = "KEY=VALUE", value_parser = metadata_entry)]
    metadata: Vec<api::MetadataEntry>,
    /// Account number [default: assigned by the ledger]
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
    number: Option<u64>,
    /// Make the account an issuer, which may go below zero in every asset
    #[arg(long)]
    issuer: bool,
    /// Let the account receive only the assets allowed with `set-asset`
    #[arg(long)]
    restricted: bool,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("change").required(true).multiple(true))]
pub struct Describe {
    /// Account name or number
    account: Account,
    /// Unique, permanent name, for an account that has none
    #[arg(long, group = "change", value_parser = NonEmptyStringValueParser::new())]
    name: Option<String>,
    /// Account type; an account cannot lose the type that allows its debit balance
    #[arg(long = "type", group = "change", ignore_case = true, value_enum, value_name = "TYPE")]
    kind: Option<AccountType>,
    /// Metadata entry to add or replace; KEY= without a value removes the entry (repeatable)
    #[arg(long, group = "change", value_name = "KEY=VALUE", value_parser = metadata_entry)]
    metadata: Vec<api::MetadataEntry>,
    #[command(flatten)]
    key: Key,
}

/// The options of `account list` that select named accounts.
#[derive(Debug, Default, PartialEq, clap::Args)]
pub struct Filter {
    /// List the named accounts in name order, with their balances; --prefix, --type and --metadata imply this option
    #[arg(long)]
    named: bool,
    /// List only the account with this name and those below it: customers includes customers:ann
    #[arg(long, value_name = "NAME")]
    prefix: Option<String>,
    /// List only accounts of this type
    #[arg(long = "type", ignore_case = true, value_enum, value_name = "TYPE")]
    kind: Option<AccountType>,
    /// List only accounts that have a metadata entry with this value; without KEY=, any key matches
    #[arg(long, value_name = "[KEY=]VALUE", value_parser = metadata_filter)]
    metadata: Option<api::MetadataEntry>,
}

pub async fn open(context: &mut Context, args: Open) -> Result<(), CliError> {
    let open = api::OpenAccount {
        name: args.name,
        r#type: args.kind.map_or(0, Into::into),
        metadata: args.metadata,
        account_id: args.number.unwrap_or(0),
        issuer: args.issuer,
        restricted: args.restricted,
        ..api::OpenAccount::default()
    };
    context.execute(args.key, Body::OpenAccount(open)).await
}

pub async fn describe(context: &mut Context, args: Describe) -> Result<(), CliError> {
    let describe = api::DescribeAccount {
        account_id: context.account(&args.account).await?,
        name: args.name.unwrap_or_default(),
        r#type: args.kind.map_or(0, Into::into),
        metadata: args.metadata,
    };
    context.execute(args.key, Body::DescribeAccount(describe)).await
}

pub async fn list(context: &mut Context, filter: Filter, args: &ListArgs) -> Result<(), CliError> {
    let client = context.client.clone();
    let consistency = args.consistency();
    let metadata = filter.metadata.unwrap_or_default();
    let query = api::ListNamedAccountsRequest {
        name_prefix: filter.prefix.unwrap_or_default(),
        r#type: filter.kind.map_or(0, Into::into),
        metadata_value: metadata.value,
        metadata_key: metadata.key,
        page: None,
        consistency,
    };
    let complete = async |mut response: api::ListNamedAccountsResponse| {
        for entry in response.accounts.iter_mut().filter(|entry| entry.balances_truncated) {
            let account_id = entry.account.as_ref().map_or(0, |account| account.account_id);
            let request = api::ListBalancesRequest { account_id, consistency, ..Default::default() };
            entry.balances = client.call(&request).await?.balances;
            entry.balances_truncated = false;
        }
        Ok(response)
    };
    context.list_as::<api::ListNamedAccountsRequest, _>(query, &args.page, complete, print).await
}

/// Prints one row for each account and asset. Balances are on the account's normal side.
async fn print(context: &mut Context, page: &api::ListNamedAccountsResponse) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for (entry, account) in page.accounts.iter().filter_map(|entry| Some((entry, entry.account.as_ref()?))) {
        if entry.balances.is_empty() {
            rows.push((account, Default::default()));
        }
        for (balance, asset) in context.with_assets(&entry.balances, |balance| balance.asset_id).await? {
            let posted = amount(accounting::on_normal_side(balance.posted, account.normal_side()), asset.scale);
            rows.push((account, [asset.code, posted, amount(balance.reserved, asset.scale)]));
        }
    }
    let table = Table::of(&rows)
        .number("id", |(account, _)| account.account_id)
        .text("name", |(account, _)| &account.name)
        .text("type", |(account, _)| accounting::account_type(account.r#type))
        .text("state", |(account, _)| words::account_state(account.state))
        .text("asset", |(_, [asset, _, _])| asset)
        .number("balance", |(_, [_, posted, _])| posted)
        .text("side", |(account, _)| accounting::entry_side(account.normal_side))
        .number("reserved", |(_, [_, _, reserved])| reserved)
        .text("metadata", |(account, _)| accounting::metadata(&account.metadata));
    context.print(table).await
}
