//! Lot recalls and stock valuation.

use std::collections::BTreeMap;

use crate::api::command::Body;
use crate::api::set_lot::Change;
use crate::{Client, ClientError, api, id_to_bytes, random_id, rejections};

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

/// Quarantines every lot that a recall finds, with the reason code `reason`, and returns the updated recall.
///
/// # Errors
/// Returns the first error. Lots that are already quarantined stay so, and a retry skips them.
pub async fn quarantine_recalled(
    client: &Client,
    request: api::GetRecallRequest,
    reason: &str,
) -> Result<api::GetRecallResponse, LotError> {
    for lot in client.get_recall(request.clone()).await?.lots {
        if let Some(terms) = lot.terms.filter(|terms| !terms.quarantined) {
            set_lot(client, terms.asset_id, terms.lot, Change::Quarantine(reason.to_owned())).await?;
        }
    }
    Ok(client.get_recall(request).await?)
}

/// Fetches the requested page of a stock valuation and all later pages, and merges them into one response.
///
/// # Errors
/// Returns an error if a request fails.
pub async fn all_values(
    client: &Client,
    mut request: api::ListStockValueRequest,
) -> Result<api::ListStockValueResponse, ClientError> {
    let mut response = client.list_stock_value(request.clone()).await?;
    while !response.next_page_token.is_empty() {
        request.page = Some(api::Page { token: response.next_page_token, ..Default::default() });
        let next = client.list_stock_value(request.clone()).await?;
        response.values.extend(next.values);
        (response.next_page_token, response.position) = (next.next_page_token, next.position);
    }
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
    let mut lines: Vec<_> = Some(before).filter(|(_, quantity, _)| *quantity != 0).into_iter().collect();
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
