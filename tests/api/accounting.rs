//! Named accounts, transactions, holds and text keys.

mod accounts;
mod closing;
mod keys;
mod prefixes;
mod sizes;
mod sources;
mod transactions;

use counterfoil::proto::v1 as pb;
use pb::accounting_service_client::AccountingServiceClient;
use pb::command::Body;
use tonic::transport::Channel;
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use super::node::{ISSUER, TestCluster, TestNode, USD, command};
use crate::support::books::{keyed, leg};

pub fn client(channel: &Channel) -> AccountingServiceClient<Channel> {
    AccountingServiceClient::new(channel.clone())
}

pub fn metadata(entries: &[(&str, &str)]) -> Vec<pb::MetadataEntry> {
    entries
        .iter()
        .map(|(key, value)| pb::MetadataEntry { key: (*key).to_owned(), value: (*value).to_owned() })
        .collect()
}

pub fn opening(name: &str, entries: &[(&str, &str)]) -> pb::Command {
    let (name, r#type, metadata) = (name.to_owned(), pb::AccountType::Liability.into(), metadata(entries));
    command(Body::OpenAccount(pb::OpenAccount { name, r#type, metadata, ..Default::default() }))
}

/// Opens a liability account with 1,000 cents, and returns its number.
pub async fn open(node: &TestNode, name: &str, entries: &[(&str, &str)]) -> u64 {
    let account_id = node.accept(opening(name, entries)).await.account_id;
    let funds = pb::Leg { debit_account_id: ISSUER, ..leg("", name, USD, 1_000) };
    node.accept(command(Body::Transaction(payment(vec![funds], "")))).await;
    account_id
}

pub fn payment(legs: Vec<pb::Leg>, reference: &str) -> pb::Transaction {
    pb::Transaction { legs, reference: reference.to_owned(), ..Default::default() }
}

pub fn hold(key: &str, legs: Vec<pb::Leg>, reference: &str) -> pb::Command {
    keyed(key, Body::Transaction(pb::Transaction { pending: true, ..payment(legs, reference) }))
}

/// Returns a capture that leaves the transaction pending.
pub fn capture(key: &str, transaction: &'static str, amounts: &[u64], reference: &str) -> pb::Command {
    let (transaction_id, amounts, reference) = (transaction.into(), amounts.to_vec(), reference.to_owned());
    let post = pb::PostTransaction { transaction_id, amounts, keep_pending: true, reference, ..Default::default() };
    keyed(key, Body::PostTransaction(Box::new(post)))
}

pub async fn get_transaction(channel: &Channel, key: &'static str) -> Result<pb::GetTransactionResponse, Status> {
    let request = pb::GetTransactionRequest { transaction_id: key.into(), ..Default::default() };
    client(channel).get_transaction(request).await.map(tonic::Response::into_inner)
}

/// Returns the keys of the transactions that a search finds, having read its pages in both directions.
pub async fn search(channel: &Channel, request: pb::ListTransactionsRequest) -> Vec<String> {
    listed!(client(channel), list_transactions, transactions, request.clone()).into_iter().map(|it| it.key).collect()
}

pub fn by_reference(reference: &str, name_prefix: &str) -> pb::ListTransactionsRequest {
    pb::ListTransactionsRequest { reference: reference.into(), name_prefix: name_prefix.into(), ..Default::default() }
}

/// Returns the names of the accounts that a request lists, having read its pages in both directions.
pub async fn account_names(channel: &Channel, request: pb::ListNamedAccountsRequest) -> Vec<String> {
    let accounts = listed!(client(channel), list_named_accounts, accounts, request.clone());
    accounts.into_iter().map(|it| it.account.expect("an account").name).collect()
}

pub fn accounts_with(name_prefix: &str, metadata_value: &str) -> pb::ListNamedAccountsRequest {
    let (name_prefix, metadata_value) = (name_prefix.to_owned(), metadata_value.to_owned());
    pb::ListNamedAccountsRequest { name_prefix, metadata_value, ..Default::default() }
}

/// Starts an exchange that also has the named accounts `ann`, `shop:sales` and `fees`, and returns their numbers.
async fn books() -> (TestCluster, [u64; 3]) {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let ids = [open(node, "ann", &[]).await, open(node, "shop:sales", &[]).await, open(node, "fees", &[]).await];
    (cluster, ids)
}

/// Returns the field that an `INVALID_ARGUMENT` error names.
fn invalid_field<T: std::fmt::Debug>(response: Result<T, Status>) -> String {
    let status = response.expect_err("the request is invalid");
    assert_eq!(status.code(), Code::InvalidArgument, "{status}");
    status.get_error_details().bad_request().expect("a field").field_violations[0].field.clone()
}
