//! `ctl command`: looks up the result of an earlier command.

use crate::cli::ctl::base::keys::{command_id, id_or_key, text_key};
use crate::cli::ctl::base::words::CommandScope;
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, print};
use crate::client::{api, rejections};
use crate::core::types::CommandId;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Show the result of an earlier command
    Result {
        /// Command id (idempotency key), in hexadecimal or as a UUID
        #[arg(value_parser = command_id, required_unless_present = "command_key")]
        command: Option<CommandId>,
        /// The --key that the command was sent with, instead of its id
        #[arg(long, value_name = "TEXT", value_parser = text_key, conflicts_with = "command")]
        command_key: Option<String>,
        /// Kind of command to look up; each kind has its own set of ids
        #[arg(long, ignore_case = true, value_enum)]
        scope: CommandScope,
        /// Account name or number; required for the trading scope
        #[arg(long, default_value = "0", hide_default_value = true)]
        account: Account,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let Verb::Result { command, command_key, scope, account, fresh } = verb;
    let request = api::GetCommandResultRequest {
        scope: scope.into(),
        account_id: context.account(&account).await?,
        id: id_or_key(command, command_key.as_deref()).unwrap_or_default(),
        consistency: fresh.consistency(),
    };
    let response = context.client.get_command_result(request).await?;
    let Some(result) = response.result else { return Ok(()) };
    context.print_result(&result).await?;
    match result.figures.filter(|_| !context.prints_json()) {
        Some(figures) => print(&rejections::describe(&context.client, &figures).await),
        None => Ok(()),
    }
}
