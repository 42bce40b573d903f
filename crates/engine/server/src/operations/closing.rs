//! `CloseIncome`: moves the balances of revenue and expense accounts to equity.
//!
//! The balances are the record of progress: each attempt closes what is left. Only the last transaction has the caller's id,
//! so a result for that id means that the operation has ended. Each transaction requires the version that the equity account
//! had before the balances were read, plus the attempt's own postings. Concurrent attempts therefore close nothing twice.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use prost::Message as _;
use tonic::{Request, Status};

use super::operation::{Attempt, Operation, invalid};
use super::service::{Operations, RpcResult};
use crate::limits::TRIAL_BALANCE_PAGE_MAX;
use crate::query::closing_mark;
use counterfoil_client::derived_id;
use counterfoil_core::command::Transaction;
use counterfoil_proto::convert::{Reason, id_bytes};
use counterfoil_proto::keys::generated_id;
use counterfoil_proto::v1 as pb;
use pb::command::Body;
use pb::{CloseIncomeRequest, CloseIncomeResponse};

const MEMO: &str = "Closing entry";

impl Operations {
    pub(crate) async fn close_income(&self, request: Request<CloseIncomeRequest>) -> RpcResult<CloseIncomeResponse> {
        self.run_on_leader(request, close).await
    }
}

async fn close(operation: Operation, request: CloseIncomeRequest) -> Result<CloseIncomeResponse, Status> {
    let operation = operation.identified_by(&request.id, &request);
    check(&operation, &request).await?;
    let transactions = transactions(&operation, &request).await;
    // This lookup comes last, because a first attempt may have ended while the balances were read.
    if let Some(attempt) = operation.earlier(pb::CommandScope::Transfer, 0, &request.id).await?
        && (attempt.is_same_request || attempt.uses_id())
    {
        return Ok(CloseIncomeResponse { result: Some(repeated(attempt)) });
    }
    let mut transactions = transactions?;
    check_states(&operation, &request, &transactions.iter().flat_map(|it| &it.legs).collect::<Vec<_>>()).await?;
    let Some(last) = transactions.pop() else { return Ok(CloseIncomeResponse { result: None }) };
    for transaction in transactions {
        let result = operation.execute(id_of_part(&request, &transaction), Body::Transaction(transaction)).await?;
        if result.rejection != 0 {
            return Ok(CloseIncomeResponse { result: Some(result) });
        }
    }
    let result = operation.execute_strictly(request.id, Body::Transaction(last)).await?;
    Ok(CloseIncomeResponse { result: Some(result) })
}

/// Returns the id of a transaction before the last. A retry that finds the same balances has the same id, so a transaction that
/// waits for approval is requested only once.
fn id_of_part(request: &CloseIncomeRequest, transaction: &pb::Transaction) -> Bytes {
    id_bytes(generated_id(derived_id(&[b"closing entry", &request.id, &transaction.encode_to_vec()]).0))
}

/// Names an account that cannot be closed to equity. The ledger would only report the number of its leg.
async fn check_states(operation: &Operation, request: &CloseIncomeRequest, legs: &[&pb::Leg]) -> Result<(), Status> {
    let accounts: BTreeSet<u64> = legs.iter().flat_map(|leg| [leg.debit_account_id, leg.credit_account_id]).collect();
    for account_id in accounts {
        let account = operation.get_account(pb::GetAccountRequest { account_id, consistency: None }).await?.account;
        if let Some(pb::Account { name, .. }) = account.filter(|it| it.state() == pb::AccountState::Closed) {
            let date = &request.through_date;
            let message = format!(
                "includes {name}, which has a balance on {date} and has been closed: use narrower prefixes, or post the entry with the metadata entry=closing-entry"
            );
            return Err(invalid("name_prefix", Reason::NotAllowed, message));
        }
    }
    Ok(())
}

async fn check(operation: &Operation, request: &CloseIncomeRequest) -> Result<(), Status> {
    let required = [
        ("name_prefix", request.name_prefix.is_empty()),
        ("through_date", request.through_date.is_empty()),
        ("equity_account_id", request.equity_account_id == 0),
    ];
    if let Some((field, _)) = required.into_iter().find(|(_, is_missing)| *is_missing) {
        return Err(invalid(field, Reason::Missing, "is required"));
    }
    let query = pb::GetAccountRequest { account_id: request.equity_account_id, consistency: None };
    if operation.get_account(query).await?.account.is_none_or(|account| account.r#type() != pb::AccountType::Equity) {
        return Err(invalid("equity_account_id", Reason::NotAllowed, "must be an account of the type equity"));
    }
    Ok(())
}

/// Returns the result of a request whose id has been used.
fn repeated(Attempt { result, is_same_request, .. }: Attempt) -> pb::CommandResult {
    if is_same_request {
        return pb::CommandResult { duplicate: true, ..result };
    }
    pb::CommandResult {
        id: result.id,
        key: result.key,
        rejection: pb::Rejection::IdReused.into(),
        conflicting_sequence: result.position.unwrap_or_default().sequence,
        position: result.position,
        time: result.time,
        ..Default::default()
    }
}

/// Returns the transactions that close what is left: one, unless the legs do not fit.
async fn transactions(operation: &Operation, request: &CloseIncomeRequest) -> Result<Vec<pb::Transaction>, Status> {
    let account_id = request.equity_account_id;
    let mut versions = versions(operation, account_id).await?;
    let mut all = Vec::new();
    for (asset_id, mut legs) in legs_by_asset(operation, request).await? {
        let key = Some(pb::get_asset_request::Key::AssetId(asset_id));
        let asset = operation.get_asset(pb::GetAssetRequest { key, consistency: None }).await?.asset;
        if asset.is_none_or(|asset| asset.kind() != pb::AssetKind::Currency) {
            continue;
        }
        // Equity receives before it pays, so that only a loss takes it below zero.
        legs.sort_by_key(|leg| leg.debit_account_id == account_id);
        all.extend(legs);
    }
    let mut transactions: Vec<pb::Transaction> = Vec::new();
    for leg in all {
        let (asset_id, version) = (leg.asset_id, versions.entry(leg.asset_id).or_default());
        let has_asset = |it: &pb::Transaction| it.conditions.last().is_some_and(|it| it.asset_id == asset_id);
        let has_room = |it: &pb::Transaction| {
            it.legs.len() < Transaction::LEGS_MAX
                && (has_asset(it) || it.conditions.len() < Transaction::CONDITIONS_MAX)
        };
        if !transactions.last().is_some_and(has_room) {
            transactions.push(pb::Transaction {
                memo: MEMO.to_owned(),
                metadata: vec![closing_mark()],
                effective_date: request.through_date.clone(),
                allow_deficit: true,
                ..Default::default()
            });
        }
        let transaction = transactions.last_mut().expect("there is a transaction with room");
        if !has_asset(transaction) {
            let version = Some(*version);
            transaction.conditions.push(pb::BalanceCondition { account_id, asset_id, version, ..Default::default() });
        }
        transaction.legs.push(leg);
        *version += 1;
    }
    Ok(transactions)
}

/// Returns the version of each balance of an account, by asset.
async fn versions(operation: &Operation, account_id: u64) -> Result<BTreeMap<u32, u64>, Status> {
    let (mut versions, mut token) = (BTreeMap::new(), String::new());
    loop {
        let page = Some(pb::Page { token, ..Default::default() });
        let list = operation.list_balances(pb::ListBalancesRequest { account_id, page, ..Default::default() }).await?;
        versions.extend(list.balances.iter().map(|balance| (balance.asset_id, balance.version)));
        token = list.next_page_token;
        if token.is_empty() {
            return Ok(versions);
        }
    }
}

/// Returns a leg for each revenue or expense balance that is not zero on the closing date.
async fn legs_by_asset(
    operation: &Operation,
    request: &CloseIncomeRequest,
) -> Result<BTreeMap<u32, Vec<pb::Leg>>, Status> {
    let equity = request.equity_account_id;
    let (mut legs, mut token) = (BTreeMap::<u32, Vec<pb::Leg>>::new(), String::new());
    loop {
        let query = pb::GetTrialBalanceRequest {
            name_prefix: request.name_prefix.clone(),
            through_date: request.through_date.clone(),
            income_statement: true,
            include_closing_entries: true,
            page: Some(pb::Page { size: TRIAL_BALANCE_PAGE_MAX as u32, token, descending: false }),
            ..Default::default()
        };
        let report = operation.get_trial_balance(query).await?;
        for pb::TrialBalanceRow { account_id, asset_id, debit, credit, .. } in report.rows {
            let (debit_account_id, credit_account_id) =
                if credit > 0 { (account_id, equity) } else { (equity, account_id) };
            let amount = debit.max(credit);
            let leg = pb::Leg { debit_account_id, credit_account_id, asset_id, amount, ..Default::default() };
            legs.entry(asset_id).or_default().push(leg);
        }
        token = report.next_page_token;
        if token.is_empty() {
            return Ok(legs);
        }
    }
}
