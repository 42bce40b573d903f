//! Upgrades each release's cluster under load, and then names the accounts that the release created.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::time::Duration;

use api::command::Body;
use counterfoil::checker::{LEVEL_ACCOUNTING, read_trial_balance};
use counterfoil::client::{Client, ClientError, api, derived_id};

use super::data::{Cluster, ENDPOINTS};
use super::{LEVEL_1, LEVEL_2, unpack};
use crate::support::books::{accept, client_of, keyed, keys_by_reference, leg};
use crate::support::traffic::command;

/// The asset and the accounts of the load. No release uses these ids.
const ASSET: u32 = 7_700_001;
const PAYER: u64 = 7_700_001;
const PAYEE: u64 = 7_700_002;
/// The first of a range of command ids that no release uses.
const FIRST_ID: u128 = 0x77 << 120;
/// The number of transfers that must be acknowledged between two steps of the upgrade.
const TRANSFERS_PER_STEP: u64 = 20;
const PAYMENT: u64 = 1_000_000;

/// The transfers of one unit that run during the upgrade.
#[derive(Default)]
struct Load {
    acknowledged: Cell<u64>,
    is_stopped: Cell<bool>,
}

impl Load {
    async fn run(&self, client: &Client) {
        while !self.is_stopped.get() {
            accept(client, command(FIRST_ID + u128::from(self.acknowledged.get()), transfer())).await;
            self.acknowledged.set(self.acknowledged.get() + 1);
        }
    }

    /// Waits for more transfers. If none succeeds in time, [`Self::run`] fails the test.
    async fn wait_for_more(&self) {
        let goal = self.acknowledged.get() + TRANSFERS_PER_STEP;
        while self.acknowledged.get() < goal {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }
}

fn transfer() -> Body {
    let (debit_account_id, credit_account_id) = (PAYER, PAYEE);
    Body::Transfer(api::Transfer {
        debit_account_id,
        credit_account_id,
        asset_id: ASSET,
        amount: 1,
        ..Default::default()
    })
}

fn name_of(account_id: u64) -> String {
    format!("old:{account_id}")
}

fn naming(account_id: u64) -> api::Command {
    let describe = api::DescribeAccount { account_id, name: name_of(account_id), ..Default::default() };
    command(derived_id(&[describe.name.as_bytes()]).0, Body::DescribeAccount(describe))
}

/// Returns commands that require the new level: a name, a text key, and a transaction between named accounts.
fn new_commands() -> [api::Command; 4] {
    let legs = vec![leg(&name_of(PAYER), &name_of(PAYEE), ASSET, PAYMENT)];
    let payment = api::Transaction { legs, reference: "INV-1".to_owned(), ..Default::default() };
    [naming(PAYER), naming(PAYEE), keyed("transfer", transfer()), keyed("payment", Body::Transaction(payment))]
}

/// Creates the asset and accounts of the load. Returns the ids of all accounts.
async fn set_up(client: &Client) -> Vec<u64> {
    let asset =
        api::CreateAsset { asset_id: ASSET, code: "LOAD".into(), scale: 0, kind: api::AssetKind::Currency.into() };
    let account = |account_id| {
        Body::CreateAccount(api::CreateAccount { account_id, issuer: account_id == PAYER, ..Default::default() })
    };
    for (id, body) in (FIRST_ID..).zip([Body::CreateAsset(asset), account(PAYER), account(PAYEE)]) {
        accept(client, command(id, body)).await;
    }
    let page = Some(api::Page { size: 1_000, ..api::Page::default() });
    let listed = client.list_accounts(api::ListAccountsRequest { page, consistency: None }).await.unwrap();
    assert!(listed.next_page_token.is_empty() && listed.accounts.len() > 2, "{listed:?}");
    listed.accounts.iter().map(|account| account.account_id).collect()
}

async fn upgrade_and_name(client: &Client, accounts: &[u64], load: &Load) {
    load.wait_for_more().await;
    for command in new_commands() {
        let refused = client.execute(command).await;
        assert!(matches!(&refused, Err(ClientError::Refused(it)) if it.reason == "LEVEL_TOO_LOW"), "{refused:?}");
    }
    let upgraded = client.upgrade_cluster(api::UpgradeClusterRequest {}).await.unwrap();
    assert!(upgraded.feature_level >= LEVEL_ACCOUNTING, "{upgraded:?}");
    load.wait_for_more().await;
    for command in new_commands().into_iter().chain(accounts.iter().copied().map(naming)) {
        accept(client, command).await;
    }
    load.wait_for_more().await;
    load.is_stopped.set(true);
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

/// Checks that the payee's statement has a line for each transfer and for the payment.
async fn assert_statement(node: &Client, transfers: u64) {
    let mut request = api::GetStatementRequest { account_id: PAYEE, ..Default::default() };
    let mut lines = Vec::new();
    loop {
        let response = node.get_statement(request.clone()).await.unwrap();
        lines.extend(response.lines);
        if response.next_page_token.is_empty() {
            break;
        }
        request.page = Some(api::Page { token: response.next_page_token, ..api::Page::default() });
    }
    assert_eq!((lines.len() as u64, lines.last().unwrap().balance), (transfers + 1, (transfers + PAYMENT) as i64));
    // The first transfer was recorded before its accounts had names.
    assert_eq!(lines[0].counterparties, [api::AccountLabel { account_id: PAYER, name: name_of(PAYER) }]);
}

async fn assert_upgrades_and_names(release: &str) {
    let directory = unpack(release);
    let mut cluster = Cluster::start(directory.path());
    let endpoints: Vec<&str> = ENDPOINTS.split(',').collect();
    let client = client_of(&endpoints);
    // An upgrade requires a response from every node.
    for endpoint in &endpoints {
        client_of(&[endpoint]).list_assets(api::ListAssetsRequest::default()).await.unwrap();
    }
    let accounts = set_up(&client).await;
    let load = Load::default();
    tokio::join!(load.run(&client), upgrade_and_name(&client, &accounts, &load));

    cluster.restart();
    for endpoint in endpoints {
        let node = client_of(&[endpoint]);
        assert_names(&node, &accounts).await;
        assert_trial_balance(&node, &accounts).await;
        // One more transfer had a text key.
        assert_statement(&node, load.acknowledged.get() + 1).await;
        assert_eq!(keys_by_reference(&node, "INV-1").await, ["payment"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn level_1_cluster_upgrades_under_load_and_names_its_accounts() {
    assert_upgrades_and_names(LEVEL_1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn level_2_cluster_upgrades_under_load_and_names_its_accounts() {
    assert_upgrades_and_names(LEVEL_2).await;
}
