//! Finds the payee of a pending transfer that was voided or has expired. The event names only the payer.

use counterfoil_client::api::event::Body;
use counterfoil_client::{Client, ClientError, api};
use tonic::Code;

use crate::catalog::query_all;

/// The number of a payer's transfers that one query of a search returns.
const PAGE_SIZE: u32 = 100;

/// Returns the sequence of each event that releases a pending transfer, with the transfer's credit account. The account
/// is 0 if it is hidden from the principal.
pub async fn of_released(client: &Client, records: &[api::Record]) -> Result<Vec<(u64, u64)>, ClientError> {
    let mut queries = Vec::new();
    for record in records {
        for event in &record.events {
            if let Some(Body::PendingVoided(ended) | Body::PendingExpired(ended)) = &event.body
                && let Some(payer) = event.postings.first()
            {
                queries.push(payee(client, ended, payer, event.sequence, record.time));
            }
        }
    }
    query_all(queries).await
}

async fn payee(
    client: &Client,
    ended: &api::PendingEnded,
    payer: &api::Posting,
    sequence: u64,
    time: u64,
) -> Result<(u64, u64), ClientError> {
    let credit_account = |found: api::GetTransferResponse| found.transfer.map_or(0, |it| it.credit_account_id);
    let request = api::GetTransferRequest { transfer_id: ended.transfer_id.clone(), consistency: None };
    match client.get_transfer(request).await {
        Ok(found) if found.ended_sequence == sequence => return Ok((sequence, credit_account(found))),
        // After the key window, the id is unknown or belongs to a later transfer.
        Ok(_) => {}
        Err(ClientError::Refused(refusal)) if refusal.code == Code::NotFound => {}
        Err(error) => return Err(error),
    }
    let mut pages = client.pages(api::ListTransfersRequest {
        account_id: payer.account_id,
        asset_id: payer.asset_id,
        until_time: time.saturating_add(1),
        page: Some(api::Page { size: PAGE_SIZE, descending: true, ..api::Page::default() }),
        ..api::ListTransfersRequest::default()
    });
    while let Some(page) = pages.next().await? {
        if let Some(found) = page.transfers.into_iter().find(|it| it.ended_sequence == sequence) {
            return Ok((sequence, credit_account(found)));
        }
    }
    Err(ClientError::Protocol(format!("account {} has no transfer that ended at event {sequence}", payer.account_id)))
}
