//! Explains the rejections of transactions, named accounts and accounting periods.

use super::{available, get_account, join, with_code};
use crate::Client;
use crate::accounting::{name_or_number, transaction_state};
use crate::api::command::Body;
use crate::api::{self, Rejection};
use crate::names::{LookupError, Names};

/// Returns the details of a rejected accounting command. `leg` is the number of the leg that failed, or 0.
pub async fn details(
    client: &Client,
    names: &mut Names,
    body: &Body,
    rejection: Rejection,
    leg: u32,
) -> Option<String> {
    let index = (leg as usize).checked_sub(1);
    let (transaction_id, amounts) = match (body, rejection) {
        (_, Rejection::NotAllowed | Rejection::UnknownTransaction | Rejection::IdReused) => return None,
        (Body::ClosePeriod(_), Rejection::PeriodClosed) => {
            let advice = "To move the closing date back, reopen the period.".to_owned();
            return Some(join(advice, closing_date(client).await));
        }
        (_, Rejection::PeriodClosed) => return closing_date(client).await,
        (
            Body::OpenAccount(api::OpenAccount { name, .. }) | Body::DescribeAccount(api::DescribeAccount { name, .. }),
            Rejection::AccountNameTaken,
        ) => return Some(format!("Account {} is named {name}.", names.account(name).await.ok()?)),
        (Body::DescribeAccount(it), Rejection::AccountAlreadyNamed) => {
            let name = names.account_name(it.account_id).await;
            return (!name.is_empty()).then(|| format!("Account {} is named {name}.", it.account_id));
        }
        (Body::Transaction(it), _) => return new_leg(client, names, it.legs.get(index?)?, leg, rejection).await,
        (Body::PostTransaction(it), _) => (&it.transaction_id, it.amounts.as_slice()),
        (Body::IncreaseTransaction(it), _) => (&it.transaction_id, it.amounts.as_slice()),
        (Body::ReverseTransaction(it), _) => (&it.original_id, it.amounts.as_slice()),
        (Body::VoidTransaction(it), _) => (&it.transaction_id, [].as_slice()),
        _ => return None,
    };
    let page = Some(api::Page { size: 1, ..api::Page::default() });
    let request = api::GetTransactionRequest { transaction_id: transaction_id.clone(), page, consistency: None };
    let transaction = client.get_transaction(request).await.ok()?.transaction?;
    match rejection {
        Rejection::TransactionNotPending => Some(format!("Its state is {}.", transaction_state(transaction.state))),
        Rejection::LegCountDiffers if !transaction.legs_hidden => {
            Some(format!("Legs in the transaction: {}; amounts given: {}.", transaction.legs.len(), amounts.len()))
        }
        _ => {
            let state = transaction.legs.iter().find(|state| state.leg == leg)?;
            let asset = names.asset_by_id(state.asset_id).await.ok()?;
            Some(existing_leg(state, amounts.get(index?).copied(), &asset))
        }
    }
}

/// Describes a leg of a new transaction, and the payer's balance or the unknown name that caused the rejection.
async fn new_leg(
    client: &Client,
    names: &mut Names,
    leg: &api::Leg,
    number: u32,
    rejection: Rejection,
) -> Option<String> {
    let asset = names.asset_by_id(leg.asset_id).await.ok()?;
    let from = name_or_number(&leg.debit_account, leg.debit_account_id);
    let to = name_or_number(&leg.credit_account, leg.credit_account_id);
    let cause = match rejection {
        Rejection::InsufficientAvailable => match names.account(&from).await {
            Ok(payer) => get_account(client, names, payer).await.map(|account| available(&account, &asset)),
            Err(_) => None,
        },
        Rejection::UnknownAccount => match names.accounts(&[&from, &to]).await {
            Err(error @ LookupError::NotFound { .. }) => Some(format!("There is {error}.")),
            _ => None,
        },
        _ => None,
    };
    Some(join(format!("Leg {number} moves {} from {from} to {to}.", with_code(leg.amount, &asset)), cause))
}

/// Describes the totals of a leg that a command failed to post, increase or reverse.
fn existing_leg(leg: &api::LegState, requested: Option<u64>, asset: &api::Asset) -> String {
    let from = name_or_number(&leg.debit_account, leg.debit_account_id);
    let to = name_or_number(&leg.credit_account, leg.credit_account_id);
    let [held, posted, reversed] = [leg.held, leg.posted, leg.reversed].map(|amount| with_code(amount, asset));
    let totals = format!(
        "Leg {} from {from} to {to} currently has {held} held, {posted} posted and {reversed} reversed.",
        leg.leg
    );
    join(totals, requested.map(|amount| format!("The command specifies {}.", with_code(amount, asset))))
}

async fn closing_date(client: &Client) -> Option<String> {
    let date = client.closed_through_date().await.ok().flatten()?;
    Some(format!("The books are currently closed through {date}."))
}
