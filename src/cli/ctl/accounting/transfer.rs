//! `ctl transfer`: creates, settles, reverses and shows transfers.

use bytes::Bytes;

use crate::cli::ctl::base::keys::{command_id, id_or_key, one_line, text_key, user_data};
use crate::cli::ctl::base::values::positive;
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Expiry, Key, ListArgs, Period, words};
use crate::cli::table::{Facts, Table, amount, nonzero, time};
use crate::client::{api, id_to_hex};
use crate::core::types::CommandId;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Transfer an amount between two accounts; `--id` or `--key` identifies the transfer
    Create(Create),
    /// Post a pending transfer, in full or in part
    Post {
        #[command(flatten)]
        transfer: Reference,
        /// Amount to post; the rest of the reservation is released [default: the full amount]
        #[arg(long)]
        amount: Option<String>,
        #[command(flatten)]
        key: Key,
    },
    /// Void a pending transfer and release its reservation
    Void {
        #[command(flatten)]
        transfer: Reference,
        #[command(flatten)]
        key: Key,
    },
    /// Reverse a transfer, in full or in part, with a new transfer that refers to it
    Reverse {
        #[command(flatten)]
        transfer: Reference,
        /// Amount to reverse; required if the transfer is already partly reversed [default: the full posted amount]
        #[arg(long)]
        amount: Option<String>,
        #[command(flatten)]
        key: Key,
    },
    /// List an account's outgoing and incoming transfers
    List {
        /// Account name or number
        #[arg(long)]
        account: Account,
        /// Show only transfers of this asset (code or id)
        #[arg(long)]
        asset: Option<String>,
        /// Show only transfers with this numeric reason code; 0 shows all
        #[arg(long, default_value_t = 0, hide_default_value = true)]
        code: u32,
        /// Show only transfers with this user data, in hexadecimal
        #[arg(long, value_name = "HEX", value_parser = user_data)]
        user_data: Option<Bytes>,
        #[command(flatten)]
        period: Period,
        #[command(flatten)]
        list: ListArgs,
    },
    /// Show a transfer
    Get {
        #[command(flatten)]
        transfer: Reference,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

/// Arguments that identify a transfer.
#[derive(Debug, clap::Args)]
#[group(required = true, multiple = false)]
pub struct Reference {
    /// Transfer id, in hexadecimal or as a UUID
    #[arg(value_parser = transfer_id)]
    transfer: Option<CommandId>,
    /// The --key that the transfer was created with, instead of its id
    #[arg(long, value_name = "TEXT", value_parser = text_key)]
    transfer_key: Option<String>,
}

fn transfer_id(text: &str) -> Result<CommandId, String> {
    command_id(text).map_err(|reason| format!("{reason}; for a text key, use --transfer-key"))
}

impl Reference {
    /// Parses `--amount` in the transfer's asset. Returns 0, which means the full amount, if the option is absent.
    async fn amount(&self, context: &mut Context, text: Option<&str>) -> Result<u64, CliError> {
        let Some(text) = text else { return Ok(0) };
        let found = context.client.call(&api::GetTransferRequest { transfer_id: self.id(), consistency: None }).await?;
        let Some(transfer) = found.transfer else {
            return Err(CliError::usage("TRANSFER", format!("the transfer is {}", words::transfer_state(found.state))));
        };
        positive("--amount", text, context.names.asset_by_id(transfer.asset_id).await?.scale)
    }

    fn id(&self) -> Bytes {
        id_or_key(self.transfer, self.transfer_key.as_deref()).unwrap_or_default()
    }
}

#[derive(Debug, clap::Args)]
pub struct Create {
    /// Account to debit (the sender)
    #[arg(long)]
    debit: Account,
    /// Account to credit (the recipient)
    #[arg(long)]
    credit: Account,
    /// Asset code or id
    #[arg(long)]
    asset: String,
    /// Amount to transfer, as a decimal such as 12.50
    #[arg(long)]
    amount: String,
    /// Create a pending transfer, which reserves the amount until it is posted, is voided or expires
    #[arg(long)]
    pending: bool,
    #[command(flatten)]
    expiry: Expiry,
    /// Application-defined value to store with the transfer: 1 to 32 hexadecimal digits, not all 0
    #[arg(long, value_name = "HEX", value_parser = user_data)]
    user_data: Option<Bytes>,
    /// Application-defined numeric reason code; 0 means none
    #[arg(long, default_value_t = 0)]
    code: u32,
    /// Show the result without changing anything or using the key
    #[arg(long)]
    preview: bool,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Create(create) => {
            let asset = context.names.asset(&create.asset).await?;
            let (expires_at, expires_after_seconds) = create.expiry.fields();
            let transfer = api::Transfer {
                debit_account_id: context.account(&create.debit).await?,
                credit_account_id: context.account(&create.credit).await?,
                asset_id: asset.asset_id,
                amount: positive("--amount", &create.amount, asset.scale)?,
                pending: create.pending,
                expires_at,
                expires_after_seconds,
                user_data: create.user_data.unwrap_or_default(),
                code: create.code,
            };
            let body = api::command::Body::Transfer(transfer);
            if create.preview {
                context.preview(create.key, body).await.map(drop)
            } else {
                context.execute(create.key, body).await
            }
        }
        Verb::Post { transfer, amount, key } => {
            let amount = transfer.amount(context, amount.as_deref()).await?;
            let post = api::PostPending { transfer_id: transfer.id(), amount, full_amount: amount == 0 };
            context.execute(key, api::command::Body::PostPending(post)).await
        }
        Verb::Void { transfer, key } => {
            let void = api::VoidPending { transfer_id: transfer.id() };
            context.execute(key, api::command::Body::VoidPending(void)).await
        }
        Verb::Reverse { transfer, amount, key } => reverse(context, &transfer, amount.as_deref(), key).await,
        Verb::List { account, asset, code, user_data, period, list } => {
            let asset_id = context.asset_id(asset.as_deref()).await?;
            let (from_time, until_time) = period.bounds();
            let query = api::ListTransfersRequest {
                account_id: context.account(&account).await?,
                asset_id,
                page: None,
                consistency: list.consistency(),
                from_time,
                until_time,
                code,
                user_data: user_data.unwrap_or_default(),
            };
            context.list_pages(query, &list.page, print_transfers).await
        }
        Verb::Get { transfer, fresh } => {
            let request = api::GetTransferRequest { transfer_id: transfer.id(), consistency: fresh.consistency() };
            context.show(request, print_transfer).await
        }
    }
}

async fn reverse(context: &mut Context, original: &Reference, part: Option<&str>, key: Key) -> Result<(), CliError> {
    let amount = original.amount(context, part).await?;
    let request = api::RefundTransferRequest {
        transfer_id: original.id(),
        amount,
        full_amount: amount == 0,
        ..Default::default()
    };
    context.operate(&key, request, &[("transfer_id", "TRANSFER")]).await.map(drop)
}

async fn print_transfers(context: &mut Context, response: &api::ListTransfersResponse) -> Result<(), CliError> {
    let entries = response.transfers.iter().filter_map(|entry| Some((entry, entry.transfer.as_ref()?)));
    let rows = context.with_assets(entries, |(_, transfer)| transfer.asset_id).await?;
    let table = Table::of(&rows)
        .text("time", |((entry, _), _)| time(entry.time))
        .text("transfer", |((entry, _), _)| context.id_cell(&entry.transfer_key, &entry.transfer_id))
        .text("state", |((entry, _), _)| words::transfer_state(entry.state))
        .number("debit", |((_, transfer), _)| transfer.debit_account_id)
        .number("credit", |((_, transfer), _)| transfer.credit_account_id)
        .amount("amount", |(_, transfer)| transfer.amount)
        .text("asset", |(_, asset)| &asset.code)
        .number("code", |((_, transfer), _)| nonzero(transfer.code))
        .text("user data", |((_, transfer), _)| id_to_hex(&transfer.user_data))
        .export("key", |((entry, _), _)| &entry.transfer_key)
        .names_of("debit", "debit name")
        .names_of("credit", "credit name");
    context.print(table).await
}

async fn print_transfer(context: &mut Context, response: &api::GetTransferResponse) -> Result<(), CliError> {
    let mut facts = Facts::default();
    facts.add("transfer", id_to_hex(&response.transfer_id));
    facts.add("key", nonzero(one_line(&response.transfer_key)));
    facts.add("state", words::transfer_state(response.state));
    facts.add("sequence", response.sequence);
    facts.add("time", time(response.time));
    facts.add("rejection", nonzero(response.rejection).map(words::rejection));
    if let Some(transfer) = &response.transfer {
        let asset = context.names.asset_by_id(transfer.asset_id).await?;
        let money = |number: u64| format!("{} {}", amount(number, asset.scale), asset.code);
        facts.add("debit", context.account_label(transfer.debit_account_id).await);
        facts.add("credit", context.account_label(transfer.credit_account_id).await);
        facts.add("amount", money(transfer.amount));
        facts.add_if(transfer.pending, "expires", time(transfer.expires_at));
        facts.add_if(transfer.pending, "posted", money(response.posted_amount));
        facts.add("reverses", nonzero(id_to_hex(&response.original_id)));
        facts.add("reversed", nonzero(response.reversed_amount).map(money));
        let ended = format!("{}, sequence {}", time(response.ended_at), response.ended_sequence);
        facts.add_if(response.ended_sequence != 0, "ended", ended);
    }
    facts.print()
}
