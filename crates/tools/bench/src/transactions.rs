//! The `transactions` workload: payments with several legs, account names, a text key and a memo.

use api::command::Body;

use super::accounts::Accounts;
use super::workload::{FIRST_ACCOUNT, MONEY_ASSET};
use crate::BenchError;
use counterfoil_client::{Client, api};
use counterfoil_core::types::CommandId;
use counterfoil_devcluster::fixture;
use counterfoil_rng::Rng;

/// The number of legs of each transaction.
pub const LEGS: u32 = 3;
const MEMO: &str = "Marketplace order, split payment";

fn account_name(number: u64) -> String {
    format!("bench:customers:{number}:cash")
}

/// Names the first `count` accounts of the fixture, unless they have names.
pub async fn name_accounts(client: &Client, count: u64) -> Result<(), BenchError> {
    // Accounts are named in order, so if the last one has a name, all do.
    let last = api::GetAccountRequest { account_id: FIRST_ACCOUNT + count - 1, consistency: None };
    if client.get_account(last).await?.account.is_some_and(|account| account.name == account_name(count - 1)) {
        return Ok(());
    }
    let describe = |number| {
        let account_id = FIRST_ACCOUNT + number;
        let (name, r#type) = (account_name(number), api::AccountType::Liability.into());
        // Like the fixture's ids, these increase with the account and stay below all time-based ids.
        let id = CommandId(u128::from(account_id) << 64 | u128::from(u64::MAX));
        fixture::command(id, Body::DescribeAccount(api::DescribeAccount { account_id, name, r#type, metadata: vec![] }))
    };
    Ok(fixture::prepare(client, (0..count).map(describe)).await?)
}

/// Builds a transaction whose text key is derived from `id`. Each leg picks its accounts as a transfer does, so legs
/// and transfers are comparable. The reference, if there is one, repeats the key.
pub fn payment(id: CommandId, has_reference: bool, accounts: &Accounts, random: &mut Rng) -> api::Command {
    let leg = |_| {
        let (from, to) = accounts.two(random);
        api::Leg {
            debit_account: account_name(from),
            credit_account: account_name(to),
            asset_id: MONEY_ASSET,
            amount: 1 + random.below(100),
            ..api::Leg::default()
        }
    };
    let key = format!("pay-{:032x}", id.0);
    let transaction = api::Transaction {
        legs: (0..LEGS).map(leg).collect(),
        memo: MEMO.to_owned(),
        reference: if has_reference { key.clone() } else { String::new() },
        ..api::Transaction::default()
    };
    api::Command { id: key.into(), linked: false, body: Some(Body::Transaction(transaction)) }
}
