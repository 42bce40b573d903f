//! Reads a paged trial balance, and checks it against the ledger.

use std::collections::BTreeMap;

use counterfoil_client::{Client, ClientError, api};
use counterfoil_core::Ledger;

/// A debit and a credit amount. Sums of balances may not fit in 64 bits.
type Columns = (u128, u128);

/// Reads all pages of the trial balance by account, with at most `size` rows each.
///
/// # Errors
/// Returns the error of the first request that fails.
pub async fn read_trial_balance(
    client: &Client,
    size: u32,
    consistency: Option<api::Consistency>,
) -> Result<Vec<api::GetTrialBalanceResponse>, ClientError> {
    let page = Some(api::Page { size, ..api::Page::default() });
    let mut pager = client.pages(api::GetTrialBalanceRequest { page, consistency, ..Default::default() });
    let mut pages = Vec::new();
    while let Some(page) = pager.next().await? {
        pages.push(page);
    }
    Ok(pages)
}

/// Describes how the pages differ from the ledger's trial balance, if they do. Account names are not compared, because
/// a later page shows the names that the accounts have when it is read.
pub(crate) fn difference(pages: &[api::GetTrialBalanceResponse], ledger: &Ledger) -> Option<String> {
    let mut sequences = pages.iter().map(|page| page.position.unwrap_or_default().sequence);
    if let Some(other) = sequences.find(|sequence| *sequence != ledger.sequence().0) {
        return Some(format!("a trial balance with a page at sequence {other}"));
    }
    let mut missing = balances(ledger);
    let mut sums: BTreeMap<u32, Columns> = BTreeMap::new();
    for row in pages.iter().flat_map(|page| &page.rows) {
        let (debit, credit) = (u128::from(row.debit), u128::from(row.credit));
        let expected = missing.remove(&(row.account_id, row.asset_id));
        if expected != Some((debit, credit)) {
            return Some(format!("a trial balance with {row:?} instead of the debit and credit {expected:?}"));
        }
        let sum = sums.entry(row.asset_id).or_default();
        *sum = (sum.0 + debit, sum.1 + credit);
    }
    if let Some((account, asset)) = missing.keys().next() {
        return Some(format!("a trial balance without a row for account {account}, asset {asset}"));
    }
    if let Some((asset, (debit, credit))) = sums.iter().find(|(_, (debit, credit))| debit != credit) {
        return Some(format!("a trial balance with debits of {debit} and credits of {credit} in asset {asset}"));
    }
    let totals = pages.iter().flat_map(|page| &page.totals).filter(|total| (total.debit, total.credit) != (0, 0));
    let totals: BTreeMap<u32, Columns> = totals.map(|it| (it.asset_id, (it.debit.into(), it.credit.into()))).collect();
    (totals != sums).then(|| format!("a trial balance with the totals {totals:?} instead of {sums:?}"))
}

/// Returns the balances that are not zero, by account and asset.
fn balances(ledger: &Ledger) -> BTreeMap<(u64, u32), Columns> {
    let balances = ledger.balances_in(0..ledger.balance_count()).filter(|balance| balance.posted.0 != 0);
    let columns = |posted: i64| (posted.min(0).unsigned_abs().into(), posted.max(0).unsigned_abs().into());
    balances.map(|balance| ((balance.account.0, balance.asset.0), columns(balance.posted.0))).collect()
}
