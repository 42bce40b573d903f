//! `ctl transaction`: creates, posts, increases, voids, reverses and finds transactions.

use bytes::Bytes;

use super::arguments::{date, metadata_entry, metadata_filter};
use super::conditions::Conditions;
use super::legs::{Legs, read_amounts};
use super::transaction_output::{
    print_changes, print_holds, print_leg_amounts, print_list, print_previewed_legs, print_transaction,
};
use crate::cli::ctl::base::keys::{command_id, text_key};
use crate::cli::ctl::base::words::EntrySide;
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, ListArgs, PageArgs, lifetime};
use crate::client::{ClientError, api, id_to_bytes, key_to_bytes, rejections};
use api::command::Body;

/// The number of hexadecimal digits in a printed id.
const ID_DIGITS: usize = 32;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Apply one or more legs (movements between two accounts) atomically or, with --pending, hold their amounts. Later
    /// commands refer to the transaction by its `--key` or its id
    Create(Create),
    /// Post (capture) a pending transaction, in full or in part
    Post {
        #[command(flatten)]
        transaction: Reference,
        /// Amount to post for each leg, in order [default: everything that is still held]
        #[arg(value_name = "AMOUNT")]
        amounts: Vec<String>,
        /// Keep the remainder held for further captures [default: release it]
        #[arg(long)]
        keep_pending: bool,
        #[command(flatten)]
        annotations: Annotations,
        #[command(flatten)]
        key: Key,
    },
    /// Increase the amounts that a pending transaction holds, or change its expiry
    Increase {
        #[command(flatten)]
        transaction: Reference,
        /// Amount to add to each leg, in order [default: add nothing]
        #[arg(value_name = "AMOUNT", required_unless_present = "expires_after")]
        amounts: Vec<String>,
        /// New lifetime, counted from now, such as 2h; a bare number is in seconds [default: unchanged]
        #[arg(long, visible_alias = "expires-in", value_name = "DURATION", value_parser = lifetime)]
        expires_after: Option<u32>,
        /// Description of the change
        #[arg(long, default_value = "", hide_default_value = true)]
        memo: String,
        #[command(flatten)]
        key: Key,
    },
    /// Void a pending transaction and release what it still holds
    Void {
        #[command(flatten)]
        transaction: Reference,
        /// Description of the change
        #[arg(long, default_value = "", hide_default_value = true)]
        memo: String,
        #[command(flatten)]
        key: Key,
    },
    /// Reverse (refund) a transaction, in full or in part, with a new transaction that refers to it
    Reverse {
        #[command(flatten)]
        transaction: Reference,
        /// Amount to reverse for each leg, in order [default: everything that is posted and not yet reversed]
        #[arg(value_name = "AMOUNT")]
        amounts: Vec<String>,
        /// Reverse even if that overdraws an account, as for a chargeback. Requires the controller role, and is audited
        #[arg(long)]
        force: bool,
        #[command(flatten)]
        annotations: Annotations,
        #[command(flatten)]
        key: Key,
    },
    /// Show a transaction with its legs, captures and reversals
    Show {
        #[command(flatten)]
        transaction: Reference,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Find transactions by reference, metadata or date, and list their legs
    List(List),
    /// List the pending transactions and transfers that an account pays or receives
    Holds(Holds),
}

#[derive(Debug, clap::Args)]
pub struct Create {
    #[command(flatten)]
    legs: Legs,
    #[command(flatten)]
    conditions: Conditions,
    /// Post even beyond the funds and limits of the accounts. Requires the controller role, and is audited
    #[arg(long, conflicts_with = "pending")]
    force: bool,
    /// Let revenue and equity accounts go below zero. Requires the operator role
    #[arg(long, conflicts_with = "pending")]
    allow_deficit: bool,
    #[command(flatten)]
    annotations: Annotations,
    /// Hold the amounts until the transaction is posted, is voided or expires
    #[arg(long, conflicts_with = "date")]
    pending: bool,
    /// Lifetime of the hold, such as 2h; a bare number is in seconds [default: no expiry]
    #[arg(long, requires = "pending", visible_alias = "expires-in", value_name = "DURATION", value_parser = lifetime)]
    expires_after: Option<u32>,
    /// Show the result without changing anything or using the key
    #[arg(long)]
    preview: bool,
    #[command(flatten)]
    key: Key,
}

/// The text and the date of a transaction, a capture or a reversal.
#[derive(Debug, clap::Args)]
pub struct Annotations {
    /// Description to show on account statements. It is stored permanently, so do not include personal data
    #[arg(long, default_value = "", hide_default_value = true)]
    memo: String,
    /// Id in another system, such as an invoice number
    #[arg(long, default_value = "", hide_default_value = true)]
    reference: String,
    /// Application-defined metadata entry (repeatable)
    #[arg(long, value_name = "KEY=VALUE", value_parser = metadata_entry)]
    metadata: Vec<api::MetadataEntry>,
    /// Effective date (YYYY-MM-DD), on which the entry counts in reports [default: the UTC day on which it is recorded]
    #[arg(long, value_parser = date)]
    date: Option<String>,
}

/// Arguments that identify a transaction.
#[derive(Debug, clap::Args)]
pub struct Reference {
    /// The --key that the transaction was created with or, with --by-id, the transaction's id
    #[arg(value_name = "KEY", value_parser = text_key)]
    transaction: String,
    /// Read KEY as a transaction id in hexadecimal or as a UUID
    #[arg(long)]
    by_id: bool,
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("search").required(true).multiple(true))]
pub struct List {
    /// List the transactions with this reference
    #[arg(long, group = "search")]
    reference: Option<String>,
    /// List the transactions that have a metadata entry with this value; without KEY=, any key matches
    #[arg(long, group = "search", value_name = "[KEY=]VALUE", value_parser = metadata_filter)]
    metadata: Option<api::MetadataEntry>,
    /// List the transactions that count, or have a capture that counts, on or after this day (YYYY-MM-DD)
    #[arg(long, group = "search", value_name = "DATE", value_parser = date)]
    from: Option<String>,
    /// Like --from, for the last day
    #[arg(long, group = "search", value_name = "DATE", value_parser = date)]
    through: Option<String>,
    /// List only transactions with a leg on an account at or below this name: customers includes customers:ann
    #[arg(long, value_name = "NAME")]
    prefix: Option<String>,
    #[command(flatten)]
    list: ListArgs,
}

#[derive(Debug, clap::Args)]
pub struct Holds {
    /// Account name or number
    account: Account,
    /// List only the holds on this side of the account
    #[arg(long, ignore_case = true, value_enum)]
    side: Option<EntrySide>,
    #[command(flatten)]
    list: ListArgs,
}

impl Reference {
    /// Returns whether KEY is read as a text key, but has the form of a printed id or a UUID.
    fn may_be_id(&self) -> bool {
        !self.by_id && self.transaction.len() >= ID_DIGITS && command_id(&self.transaction).is_ok()
    }

    pub(super) fn id(&self) -> Result<Bytes, CliError> {
        if !self.by_id {
            return Ok(key_to_bytes(&self.transaction));
        }
        command_id(&self.transaction).map(id_to_bytes).map_err(|reason| CliError::usage("KEY", reason))
    }

    /// Parses one amount for each of the transaction's legs. Without amounts, no lookup is necessary.
    async fn amounts(&self, context: &mut Context, texts: &[String]) -> Result<Vec<u64>, CliError> {
        if texts.is_empty() {
            return Ok(Vec::new());
        }
        let transaction = details(context, self.id()?).await?;
        read_amounts(context, &transaction, texts).await
    }
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let may_be_id = match &verb {
        Verb::Post { transaction, .. }
        | Verb::Increase { transaction, .. }
        | Verb::Void { transaction, .. }
        | Verb::Reverse { transaction, .. }
        | Verb::Show { transaction, .. } => transaction.may_be_id(),
        Verb::Create(_) | Verb::List(_) | Verb::Holds(_) => false,
    };
    dispatch(context, verb).await.map_err(|error| if may_be_id { suggest_by_id(error) } else { error })
}

/// Adds a hint about `--by-id` to an error that reports an unknown transaction.
fn suggest_by_id(mut error: CliError) -> CliError {
    let unknown = rejections::name(i32::from(api::Rejection::UnknownTransaction));
    match &mut error {
        CliError::Client(ClientError::Refused(refusal)) if refusal.reason == "NOT_FOUND" => {
            refusal.message.push_str("; if this is an id, add --by-id");
        }
        CliError::Rejected(text) if text.starts_with(unknown.as_str()) => {
            text.push_str(" If this is an id, add --by-id.");
        }
        _ => {}
    }
    error
}

async fn dispatch(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Create(args) => create(context, args).await,
        Verb::Post { transaction, amounts, keep_pending, annotations, key } => {
            let Annotations { memo, reference, metadata, date } = annotations;
            let (transaction_id, amounts) = (transaction.id()?, transaction.amounts(context, &amounts).await?);
            let effective_date = date.unwrap_or_default();
            let post = api::PostTransaction {
                transaction_id,
                amounts,
                keep_pending,
                memo,
                reference,
                metadata,
                effective_date,
            };
            execute(context, key, Body::PostTransaction(Box::new(post)), Some(transaction.id()?)).await
        }
        Verb::Increase { transaction, amounts, expires_after, memo, key } => {
            let (transaction_id, amounts) = (transaction.id()?, transaction.amounts(context, &amounts).await?);
            let expires_after_seconds = expires_after.unwrap_or(0);
            let increase = api::IncreaseTransaction { transaction_id, amounts, expires_after_seconds, memo };
            execute(context, key, Body::IncreaseTransaction(increase), Some(transaction.id()?)).await
        }
        Verb::Void { transaction, memo, key } => {
            let void = api::VoidTransaction { transaction_id: transaction.id()?, memo };
            execute(context, key, Body::VoidTransaction(void), Some(transaction.id()?)).await
        }
        Verb::Reverse { transaction, amounts, force, annotations, key } => {
            let Annotations { memo, reference, metadata, date } = annotations;
            let (original_id, amounts) = (transaction.id()?, transaction.amounts(context, &amounts).await?);
            let effective_date = date.unwrap_or_default();
            let reverse =
                api::ReverseTransaction { original_id, amounts, memo, reference, metadata, effective_date, force };
            execute(context, key, Body::ReverseTransaction(Box::new(reverse)), None).await
        }
        Verb::Show { transaction, fresh } => show(context, transaction.id()?, fresh).await,
        Verb::List(args) => list(context, args).await,
        Verb::Holds(args) => holds(context, args).await,
    }
}

async fn create(context: &mut Context, args: Create) -> Result<(), CliError> {
    let Annotations { memo, reference, metadata, date } = args.annotations;
    let transaction = api::Transaction {
        legs: args.legs.read(context).await?,
        memo,
        reference,
        metadata,
        effective_date: date.unwrap_or_default(),
        pending: args.pending,
        expires_after_seconds: args.expires_after.unwrap_or(0),
        conditions: args.conditions.read(context).await?,
        force: args.force,
        allow_deficit: args.allow_deficit,
    };
    if args.preview {
        return preview(context, args.key, transaction).await;
    }
    execute(context, args.key, Body::Transaction(transaction), None).await
}

/// Previews a transaction, and prints its result with the amount of each leg.
async fn preview(context: &mut Context, key: Key, transaction: api::Transaction) -> Result<(), CliError> {
    let assets: Vec<u32> = transaction.legs.iter().map(|leg| leg.asset_id).collect();
    let result = context.preview(key, Body::Transaction(transaction)).await?;
    if context.prints_json() { Ok(()) } else { print_previewed_legs(context, &assets, &result.leg_amounts).await }
}

/// Executes a command, and prints its result with the amount of each leg. `changed` is the transaction that the command
/// changes, or `None` if the command creates one.
async fn execute(context: &mut Context, key: Key, body: Body, changed: Option<Bytes>) -> Result<(), CliError> {
    let result = context.execute_for_result(key, body).await?;
    if context.prints_json() {
        return Ok(());
    }
    let printed = match details(context, changed.unwrap_or(result.id)).await {
        Ok(transaction) => print_leg_amounts(context, &transaction.legs, &result.leg_amounts).await,
        Err(error) => Err(error),
    };
    printed.map_err(|error| match error {
        CliError::Client(error) => {
            CliError::Check(format!("the command succeeded, but its legs cannot be displayed: {error}"))
        }
        error => error,
    })
}

/// Fetches a transaction without its later changes.
async fn details(context: &Context, transaction_id: Bytes) -> Result<api::TransactionDetails, CliError> {
    let page = Some(api::Page { size: 1, ..api::Page::default() });
    let request = api::GetTransactionRequest { transaction_id, page, consistency: None };
    let missing = || ClientError::Protocol("the response contains no transaction".to_owned());
    Ok(context.client.get_transaction(request).await?.transaction.ok_or_else(missing)?)
}

async fn show(context: &mut Context, id: Bytes, fresh: ConsistencyArgs) -> Result<(), CliError> {
    context.require_non_spreadsheet()?;
    let request = api::GetTransactionRequest { transaction_id: id, page: None, consistency: fresh.consistency() };
    let mut is_first = true;
    let print = async |context: &mut Context, response: &api::GetTransactionResponse| {
        let Some(transaction) = &response.transaction else { return Ok(()) };
        if std::mem::take(&mut is_first) {
            print_transaction(context, transaction).await?;
        }
        print_changes(context, &transaction.legs, &response.changes).await
    };
    context.list_pages(request, &PageArgs::ALL, print).await
}

async fn list(context: &mut Context, args: List) -> Result<(), CliError> {
    let metadata = args.metadata.unwrap_or_default();
    let query = api::ListTransactionsRequest {
        reference: args.reference.unwrap_or_default(),
        metadata_value: metadata.value,
        metadata_key: metadata.key,
        from_date: args.from.unwrap_or_default(),
        through_date: args.through.unwrap_or_default(),
        name_prefix: args.prefix.unwrap_or_default(),
        page: None,
        consistency: args.list.consistency(),
    };
    context.list(query, &args.list.page, print_list).await
}

async fn holds(context: &mut Context, args: Holds) -> Result<(), CliError> {
    let account_id = context.account(&args.account).await?;
    let side = args.side.map_or(0, Into::into);
    let request = api::ListHoldsRequest { account_id, side, page: None, consistency: args.list.consistency() };
    context.list(request, &args.list.page, print_holds).await
}
