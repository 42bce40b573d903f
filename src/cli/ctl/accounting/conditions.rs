//! The `--require` option of a new transaction.

use super::arguments::bound;
use crate::cli::ctl::base::values::parse;
use crate::cli::ctl::base::{Account, CliError, Context};
use crate::client::api;

const OPTION: &str = "--require";

#[derive(Debug, clap::Args)]
pub struct Conditions {
    /// Reject the transaction unless a balance meets CONDITION: available-min=AMOUNT, available-max=AMOUNT,
    /// posted-min=AMOUNT or posted-max=AMOUNT after the last leg, or version=NUMBER before the first. `balance list
    /// --output json` shows the version (repeatable)
    #[arg(long, num_args = 3, value_names = ["ACCOUNT", "ASSET", "CONDITION"])]
    require: Vec<String>,
}

impl Conditions {
    /// Converts the conditions to the API's form.
    pub async fn read(&self, context: &mut Context) -> Result<Vec<api::BalanceCondition>, CliError> {
        let mut conditions = Vec::new();
        for [account, asset, text] in self.require.as_chunks::<3>().0 {
            let account: Account =
                account.parse().map_err(|reason| CliError::usage(OPTION, format!("{account:?}: {reason}")))?;
            let account_id = context.account(&account).await?;
            conditions.push(condition(account_id, &context.names.asset(asset).await?, text)?);
        }
        Ok(conditions)
    }
}

fn condition(account_id: u64, asset: &api::Asset, text: &str) -> Result<api::BalanceCondition, CliError> {
    let mut condition = api::BalanceCondition { account_id, asset_id: asset.asset_id, ..Default::default() };
    match text.split_once('=') {
        Some(("version", number)) => condition.version = Some(parse(OPTION, number, 0)?),
        Some(("available-min", amount)) => condition.available_min = Some(bound(OPTION, amount, asset.scale)?),
        Some(("available-max", amount)) => condition.available_max = Some(bound(OPTION, amount, asset.scale)?),
        Some(("posted-min", amount)) => condition.posted_min = Some(bound(OPTION, amount, asset.scale)?),
        Some(("posted-max", amount)) => condition.posted_max = Some(bound(OPTION, amount, asset.scale)?),
        _ => {
            let expected = "expected available-min=, available-max=, posted-min=, posted-max= or version=";
            return Err(CliError::usage(OPTION, format!("{text:?}: {expected}")));
        }
    }
    Ok(condition)
}
