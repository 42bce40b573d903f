//! `ctl command`: looks up the result of an earlier command.

use super::words::CommandScope;
use super::{ConsistencyArgs, Context};
use crate::cli::CliError;
use crate::client::{api, id_to_bytes};
use crate::core::types::CommandId;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Show the result of an earlier command
    Result {
        /// Command id (idempotency key), in hexadecimal
        #[arg(value_parser = super::command_id)]
        command: CommandId,
        /// Scope in which the id is unique
        #[arg(long, ignore_case = true, value_enum)]
        scope: CommandScope,
        /// Account id; required for the trading scope
        #[arg(long, default_value_t = 0, hide_default_value = true)]
        account: u64,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let Verb::Result { command, scope, account, fresh } = verb;
    let request = api::GetCommandResultRequest {
        scope: scope.into(),
        account_id: account,
        id: id_to_bytes(command),
        consistency: fresh.consistency(),
    };
    let response = context.client.get_command_result(request).await?;
    match response.result {
        Some(result) => context.print_result(&result).await,
        None => Ok(()),
    }
}
