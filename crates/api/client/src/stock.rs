//! Lot recalls and stock valuation.

use std::collections::BTreeMap;

use counterfoil_vocabulary::types::{ValueAccount, ValueStage};

use crate::api::command::Body;
use crate::api::set_lot::Change;
use crate::{Client, ClientError, api, dates, id_to_bytes, random_id, rejections};

/// The largest page of a recall.
const RECALL_PAGE_SIZE: u32 = 1_000;

/// The reason why a lot could not be changed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LotError {
    /// A request failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The ledger rejected the change. The value is an [`api::Rejection`].
    #[error("the ledger rejected a change to a lot: {}", rejections::name(*.0))]
    Rejected(i32),
}

/// Changes a lot. The command has a random id, so calling this again applies the change again.
///
/// # Errors
/// Returns an error if the request fails or the command is rejected.
pub async fn set_lot(client: &Client, asset_id: u32, lot: String, change: Change) -> Result<(), LotError> {
    let body = Body::SetLot(api::SetLot { asset_id, lot, change: Some(change) });
    let command = api::Command { id: id_to_bytes(random_id()), linked: false, body: Some(body) };
    match client.execute(command).await?.rejection {
        0 => Ok(()),
        rejection => Err(LotError::Rejected(rejection)),
    }
}

/// Returns a lot's expiry date and quarantine status. The caller must be allowed to read everything.
///
/// # Errors
/// Returns an error if the request fails.
pub async fn lot_terms(client: &Client, asset_id: u32, lot: &str) -> Result<api::LotTerms, ClientError> {
    let of = Some(api::list_lots_request::Of::Lot(lot.to_owned()));
    let page = Some(api::Page { size: 1, ..Default::default() });
    let response = client.list_lots(api::ListLotsRequest { asset_id, of, page, consistency: None }).await?;
    response.terms.ok_or_else(|| ClientError::Protocol("the response has no terms of the lot".to_owned()))
}

/// Returns all lots of a balance, oldest first.
///
/// # Errors
/// Returns an error if a request fails.
pub async fn lots_of(
    client: &Client,
    account_id: u64,
    asset_id: u32,
    consistency: Option<api::Consistency>,
) -> Result<Vec<api::Lot>, ClientError> {
    let of = Some(api::list_lots_request::Of::AccountId(account_id));
    client.list(api::ListLotsRequest { asset_id, of, page: None, consistency }).await
}

/// Describes a lot's expiry date, if it has one, for a receipt that specifies another date.
#[must_use]
pub fn describe_expiry(terms: &api::LotTerms) -> Option<String> {
    let (verb, day) = (if terms.expired { "expired" } else { "expires" }, dates::format(terms.expires_day?));
    Some(format!(
        "Lot {} {verb} on {day}. Use another lot number, or change the date with `inventory expiry`.",
        terms.lot
    ))
}

/// Quarantines every lot that a recall finds, with the reason code `reason`, and returns the final recall. If that
/// recall is truncated, [`complete_recall`] returns the rest.
///
/// # Errors
/// Returns the first error. Lots that are already quarantined stay so, and it is safe to retry.
pub async fn quarantine_recalled(
    client: &Client,
    request: api::GetRecallRequest,
    reason: &str,
) -> Result<api::GetRecallResponse, LotError> {
    let request = api::QuarantineRecallRequest {
        id: id_to_bytes(random_id()),
        asset_id: request.asset_id,
        lot: request.lot,
        reason: reason.to_owned(),
    };
    loop {
        let response = client.call(&request).await?;
        if !response.more {
            return response.recall.ok_or(LotError::Rejected(response.rejection));
        }
    }
}

/// Replaces a truncated recall with the whole recall, which it reads page by page.
///
/// # Errors
/// Returns an error if a request fails. The recall is then unchanged.
pub async fn complete_recall(client: &Client, recall: &mut api::GetRecallResponse) -> Result<(), ClientError> {
    let Some(first) = recall.lots.first().and_then(|lot| lot.terms.clone()).filter(|_| recall.truncated) else {
        return Ok(());
    };
    let page = Some(api::Page { size: RECALL_PAGE_SIZE, ..Default::default() });
    let mut pages =
        client.pages(api::ListRecallRequest { asset_id: first.asset_id, lot: first.lot, page, consistency: None });
    let mut whole = api::GetRecallResponse::default();
    let name = |lot: &api::RecalledLot| lot.terms.as_ref().map(|terms| (terms.asset_id, terms.lot.clone()));
    while let Some(page) = pages.next().await? {
        whole.position = page.position;
        for entry in page.entries {
            match (whole.lots.last_mut(), entry.lot) {
                (Some(last), Some(lot)) if name(last) == name(&lot) => last.whereabouts.extend(lot.whereabouts),
                (_, lot) => whole.lots.extend(lot),
            }
            whole.issued_lots.extend(entry.issued_lots);
            whole.untracked.extend(entry.untracked);
        }
    }
    *recall = whole;
    Ok(())
}

/// Returns the account that a change in value debits and, unless the value only moved within its plant, the account
/// that it credits. Each comes with its type.
pub fn value_accounts(change: &api::ValueChange) -> impl Iterator<Item = (api::ValueAccount, api::AccountType)> {
    let stage = if change.in_progress { ValueStage::InProgress } else { ValueStage::Stock };
    let offset = u8::try_from(change.offset_account).ok().and_then(ValueAccount::from_number);
    std::iter::once(stage.account()).chain(offset).map(|account| {
        let name = api::ValueAccount::try_from(i32::from(account.number())).expect("the enums have the same numbers");
        let kind =
            api::AccountType::try_from(i32::from(account.kind().number())).expect("the enums have the same numbers");
        (name, kind)
    })
}

/// Fetches the requested page of a stock valuation and all later pages, and merges them into one response.
///
/// # Errors
/// Returns an error if a request fails.
pub async fn all_values(
    client: &Client,
    request: api::ListStockValueRequest,
) -> Result<api::ListStockValueResponse, ClientError> {
    let mut pages = client.pages(request);
    let mut response = pages.next().await?.expect("a list has a first page");
    while let Some(next) = pages.next().await? {
        response.values.extend(next.values);
        response.position = next.position;
    }
    response.next_page_token.clear();
    Ok(response)
}

/// A row of a stock valuation. The variants are in display order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Line {
    /// The opening stock.
    Before,
    /// The sum of the changes with this cause.
    Change(api::StockCause),
    /// The closing stock of this day, counted from 1970-01-01.
    Day(i32),
    /// The closing stock.
    After,
}

/// Returns the rows of one item, each with its quantity and value. `by_day` must match the request.
#[must_use]
pub fn lines(it: &api::StockValue, by_day: bool) -> Vec<(Line, i64, i64)> {
    let before = (Line::Before, it.opening_quantity, it.opening_value);
    let mut lines: Vec<_> =
        Some(before).filter(|(_, quantity, value)| (*quantity, *value) != (0, 0)).into_iter().collect();
    if by_day {
        lines.extend(it.days.iter().map(|day| (Line::Day(day.on_day), day.quantity, day.value)));
        return lines;
    }
    lines.extend(it.changes.iter().map(|change| (Line::Change(change.cause()), change.quantity, change.value)));
    lines.push((Line::After, it.closing_quantity, it.closing_value));
    lines
}

/// Returns the total value of each row over all items, by the asset id of the currency. `by_day` must match the
/// request.
#[must_use]
pub fn totals(values: &[api::StockValue], by_day: bool) -> BTreeMap<u32, BTreeMap<Line, i128>> {
    let mut totals = BTreeMap::<u32, BTreeMap<Line, i128>>::new();
    for item in values {
        let of_currency = totals.entry(item.currency_asset_id).or_default();
        let mut before = 0_i128;
        for (line, _, value) in lines(item, by_day) {
            *of_currency.entry(line).or_default() += i128::from(value) - before;
            before = if by_day { value.into() } else { 0 };
        }
    }
    if by_day {
        // An item keeps its value on days without a change, so daily totals are accumulated from the changes.
        for of_currency in totals.values_mut() {
            let mut sum = 0_i128;
            for value in of_currency.values_mut() {
                sum += *value;
                *value = sum;
            }
        }
    }
    totals
}
