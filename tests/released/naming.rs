//! Names the accounts that a release without account names created, and reads their history in today's reports.

use std::collections::BTreeMap;

use api::command::Body;
use counterfoil::checker::read_trial_balance;
use counterfoil::client::{Client, api, derived_id};

use super::cluster::{Cluster, ENDPOINTS};
use super::{LEVEL_1, LEVEL_2, unpack};
use crate::support::books::{accept, client_of};
use crate::support::traffic::command;

fn name_of(account_id: u64) -> String {
    format!("old:{account_id}")
}

fn naming(account_id: u64) -> api::Command {
    let describe = api::DescribeAccount { account_id, name: name_of(account_id), ..Default::default() };
    command(derived_id(&[describe.name.as_bytes()]).0, Body::DescribeAccount(describe))
}

async fn assert_names(node: &Client, accounts: &[u64]) {
    let names = accounts.iter().copied().map(name_of).collect();
    let request = api::GetAccountNamesRequest { names, account_ids: accounts.to_vec(), consistency: None };
    let labels = accounts.iter().map(|&account_id| api::AccountLabel { account_id, name: name_of(account_id) });
    assert_eq!(
        node.get_account_names(request).await.unwrap().accounts,
        labels.clone().chain(labels).collect::<Vec<_>>()
    );
}

/// Checks the trial balance against `ListBalances`, which the releases already had.
async fn assert_trial_balance(node: &Client, accounts: &[u64]) {
    let pages = read_trial_balance(node, 10, None).await.unwrap();
    let at_sequence = pages[0].position.unwrap().sequence;
    let mut expected = BTreeMap::new();
    for &account_id in accounts {
        let request = api::ListBalancesRequest { account_id, at_sequence, ..Default::default() };
        let balances = node.list_balances(request).await.unwrap().balances.into_iter().filter(|it| it.posted != 0);
        expected.extend(balances.map(|it| ((name_of(account_id), it.asset_id), i128::from(it.posted))));
    }
    let rows = pages.iter().flat_map(|page| &page.rows);
    let rows = rows.map(|row| ((row.name.clone(), row.asset_id), i128::from(row.credit) - i128::from(row.debit)));
    assert_eq!(rows.collect::<Vec<_>>(), expected.into_iter().collect::<Vec<_>>());
}

/// Checks that an account's statement names its counterparties, although they had no names when it was recorded.
async fn assert_statement(node: &Client, account_id: u64) {
    let request = api::GetStatementRequest { account_id, ..Default::default() };
    let lines = node.get_statement(request).await.unwrap().lines;
    let counterparties: Vec<_> = lines.iter().flat_map(|line| &line.counterparties).collect();
    assert!(!counterparties.is_empty(), "{lines:?}");
    for counterparty in counterparties {
        assert_eq!(counterparty.name, name_of(counterparty.account_id));
    }
}

async fn assert_accounts_can_be_named(release: &str, account_with_history: u64) {
    let directory = unpack(release);
    let mut cluster = Cluster::start(directory.path(), ENDPOINTS);
    let endpoints: Vec<&str> = ENDPOINTS.split(',').collect();
    let client = client_of(&endpoints);
    let page = Some(api::Page { size: 1_000, ..api::Page::default() });
    let listed = client.list_accounts(api::ListAccountsRequest { page, consistency: None }).await.unwrap();
    assert!(listed.next_page_token.is_empty() && listed.accounts.len() > 2, "{listed:?}");
    let accounts: Vec<u64> = listed.accounts.iter().map(|account| account.account_id).collect();
    for &account_id in &accounts {
        accept(&client, naming(account_id)).await;
    }

    cluster.restart();
    for endpoint in endpoints {
        let node = client_of(&[endpoint]);
        assert_names(&node, &accounts).await;
        assert_trial_balance(&node, &accounts).await;
        assert_statement(&node, account_with_history).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn level_1_accounts_can_be_named() {
    assert_accounts_can_be_named(LEVEL_1, 1001).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn level_2_accounts_can_be_named() {
    assert_accounts_can_be_named(LEVEL_2, 32_351_301).await;
}
