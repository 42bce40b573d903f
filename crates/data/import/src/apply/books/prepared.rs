//! An import of books that is ready to be sent.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use counterfoil_client::{Client, api};

use crate::apply::books::existing::{self, ExistingAccount};
use crate::apply::books::funding::BalanceKey;
use crate::base::{ControlTotal, ImportError};
use crate::interpret::books::{Account, Assets, Chart, Leg, Transaction, unit};
use crate::reconcile::earlier::Reversals;
use crate::reconcile::scope::Scope;

/// Books that have been read, validated and compared with the ledger, but not yet sent.
#[derive(Debug)]
pub struct PreparedBooks {
    pub(crate) label: String,
    pub(crate) scope: Scope,
    pub(crate) caller: api::GetCallerResponse,
    /// The transactions file.
    pub(crate) path: PathBuf,
    pub(crate) assets: Assets,
    pub(crate) chart: Chart,
    /// The ledger's account, if it has one, for each account of the chart.
    pub(crate) existing: Vec<Option<ExistingAccount>>,
    /// The transactions that the ledger does not have, in date order.
    pub(crate) transactions: Vec<Transaction>,
    /// The indexes of `transactions` in the order in which they are sent.
    pub(crate) order: Vec<usize>,
    pub(crate) already_imported: usize,
    /// The credit limits that let equity, revenue and liability accounts have their debit balances.
    pub(crate) credit_limits: BTreeMap<BalanceKey, u64>,
    /// The existing accounts whose credit limits the user allows to be raised.
    pub(crate) credit_accounts: Vec<String>,
    /// Debits minus credits over all of the file's transactions, including those imported earlier.
    pub(crate) file_balances: BTreeMap<BalanceKey, i128>,
    pub(crate) reversals: Reversals,
}

impl PreparedBooks {
    /// Returns a balance as it was before the import.
    pub(crate) fn balance(&self, key: BalanceKey) -> Option<&api::Balance> {
        balance_in(&self.existing, key)
    }

    /// Returns the debit balances after the import, at the finest scale.
    pub(crate) fn closing_balances(&self) -> BTreeMap<BalanceKey, i128> {
        let mut balances = net_debits(&self.transactions);
        for (account, existing) in self.existing.iter().enumerate() {
            for balance in existing.iter().flat_map(|it| &it.balances) {
                *balances.entry((account, balance.asset_id)).or_default() -= i128::from(balance.posted);
            }
        }
        let assets: BTreeSet<u32> = self.file_balances.keys().map(|key| key.1).collect();
        balances.retain(|key, _| assets.is_empty() || assets.contains(&key.1));
        balances.into_iter().map(|(key, balance)| (key, balance * unit(self.assets.get(key.1).scale))).collect()
    }

    /// Returns the legs in the order in which they are sent, each with its transaction's line.
    pub(crate) fn ordered_legs(&self) -> impl Iterator<Item = (usize, &Leg)> {
        self.order
            .iter()
            .map(|index| &self.transactions[*index])
            .flat_map(|it| it.legs.iter().map(|leg| (it.line, leg)))
    }

    /// Compares the file's debit balances in each asset with the ledger's changes to the same accounts.
    pub(crate) async fn totals(&self, client: &Client) -> Result<Vec<ControlTotal>, ImportError> {
        let after = existing::load(client, &self.chart, &self.caller).await?;
        let sent = net_debits(&self.transactions);
        let posted = |balance: Option<&api::Balance>| balance.map_or(0, |it| i128::from(it.posted));
        let mut totals = BTreeMap::new();
        for (key, in_file) in self.file_balances.iter().filter(|(_, balance)| **balance > 0) {
            let asset = self.assets.get(key.1);
            let total = totals
                .entry(&asset.code)
                .or_insert_with(|| ControlTotal::new(format!("net debits in {}", asset.code), asset.scale));
            // The earlier transactions were read from the ledger, and matched the file's.
            let reversed = self.reversals.get(&(self.chart.name(key.0).to_owned(), key.1)).unwrap_or(&0);
            let earlier = in_file - reversed - sent.get(key).unwrap_or(&0);
            total.in_files += in_file;
            total.in_ledger += earlier + posted(self.balance(*key)) - posted(balance_in(&after, *key));
        }
        Ok(totals.into_values().collect())
    }

    /// Returns the number of commands that [`Self::execute`] sends.
    #[must_use]
    pub fn command_count(&self) -> usize {
        self.assets.new.len() + self.new_accounts().count() + self.credit_limits.len() + self.transactions.len()
    }

    pub(crate) fn new_accounts(&self) -> impl Iterator<Item = &Account> {
        self.chart.accounts.iter().zip(&self.existing).filter(|(_, it)| it.is_none()).map(|(account, _)| account)
    }
}

fn balance_in(accounts: &[Option<ExistingAccount>], (account, asset): BalanceKey) -> Option<&api::Balance> {
    accounts[account].as_ref()?.balances.iter().find(|balance| balance.asset_id == asset)
}

pub fn net_debits(transactions: &[Transaction]) -> BTreeMap<BalanceKey, i128> {
    let mut sums = BTreeMap::new();
    for leg in transactions.iter().flat_map(|transaction| &transaction.legs) {
        *sums.entry((leg.debit, leg.asset)).or_default() += i128::from(leg.amount);
        *sums.entry((leg.credit, leg.asset)).or_default() -= i128::from(leg.amount);
    }
    sums
}
