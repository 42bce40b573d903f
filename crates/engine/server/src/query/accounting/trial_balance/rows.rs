//! The rows of a trial balance: their order, their grouping and their totals.

use std::collections::BTreeMap;

use crate::errors::ApiError;
use crate::limits::TRIAL_BALANCE_ROWS_MAX;
use crate::query::accounting::reports::narrow;
use counterfoil_core::digest::hash64;
use counterfoil_core::types::{AccountId, AccountName, AccountType, AssetId};
use counterfoil_proto::convert::ToWire;
use counterfoil_proto::v1 as pb;

/// The net balance of an account, or of a group of accounts, in one asset.
#[derive(Debug, Clone)]
pub struct Row {
    /// Zero for a group.
    account: AccountId,
    /// The row's name is the first `name_len` bytes of this name, so that a prefix needs no allocation.
    name: Option<AccountName>,
    name_len: u16,
    kind: Option<AccountType>,
    asset: AssetId,
    /// Credits minus debits.
    amount: i128,
}

impl Row {
    /// Creates the row of one account.
    pub fn new(
        account: AccountId,
        (name, kind): (Option<AccountName>, Option<AccountType>),
        asset: AssetId,
        amount: i128,
    ) -> Self {
        let name_len = name.as_ref().map_or(0, |name| name.as_str().len() as u16);
        Self { account, name, name_len, kind, asset, amount }
    }

    fn name(&self) -> &str {
        self.name.as_ref().map_or("", |name| &name.as_str()[..self.name_len.into()])
    }

    /// Converts the row for a response.
    pub fn to_wire(&self) -> Result<pb::TrialBalanceRow, ApiError> {
        Ok(pb::TrialBalanceRow {
            account_id: self.account.0,
            name: self.name().to_owned(),
            r#type: self.kind.to_wire(),
            asset_id: self.asset.0,
            debit: narrow((-self.amount).max(0))?,
            credit: narrow(self.amount.max(0))?,
        })
    }
}

/// The options that determine the rows of a trial balance.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Layout {
    pub grouping: pb::Grouping,
    /// The maximum number of segments in a prefix.
    pub depth: usize,
    pub include_zero: bool,
}

/// A whole trial balance.
#[derive(Debug)]
pub struct Report {
    pub rows: Vec<Row>,
    pub totals: Vec<pb::TrialBalanceTotal>,
    /// A digest of the rows' order and amounts, which shows whether a recomputed report is still the same.
    pub checksum: u64,
    /// The first events of the unmarked entries that were omitted as closing entries.
    pub inferred: Vec<u64>,
}

impl Report {
    /// Builds a report from one row per account and asset, in any order.
    pub fn of(mut accounts: Vec<Row>, layout: Layout) -> Result<Self, ApiError> {
        fn order(row: &Row) -> (bool, Option<&AccountName>, AccountId, AssetId) {
            (row.name.is_none(), row.name.as_ref(), row.account, row.asset)
        }
        accounts.sort_by(|one, other| order(one).cmp(&order(other)));
        let totals = totals(&accounts, layout.include_zero)?;
        let mut rows = match layout.grouping {
            pb::Grouping::Unspecified | pb::Grouping::Account => accounts,
            pb::Grouping::Prefix => by_prefix(&accounts, layout.depth)?,
            pb::Grouping::Type => by_type(&accounts),
        };
        rows.retain(|row| layout.include_zero || row.amount != 0);
        rows.shrink_to_fit();
        let mut checksum = 0;
        for row in &rows {
            let kind = if layout.grouping == pb::Grouping::Type { row.kind.to_wire() } else { 0 };
            // Fail before the first page, rather than in the middle of the report.
            let amount: u64 = narrow(row.amount.abs())?;
            let (name, is_debit) = (hash64(row.name().as_bytes()), row.amount < 0);
            let words = [checksum, row.account.0, name, kind as u64, row.asset.0.into(), amount, is_debit.into()];
            checksum = hash64(words.map(u64::to_le_bytes).as_flattened());
        }
        Ok(Self { rows, totals, checksum, inferred: Vec::new() })
    }
}

/// Fails if a report would have too many rows.
pub fn check_size(rows: usize) -> Result<(), ApiError> {
    if rows > TRIAL_BALANCE_ROWS_MAX {
        return Err(ApiError::Incalculable(format!(
            "the trial balance has more than {TRIAL_BALANCE_ROWS_MAX} balances or rows; set name_prefix or asset_id"
        )));
    }
    Ok(())
}

fn totals(accounts: &[Row], include_zero: bool) -> Result<Vec<pb::TrialBalanceTotal>, ApiError> {
    let mut sums: BTreeMap<AssetId, (i128, i128)> = BTreeMap::new();
    for row in accounts.iter().filter(|row| include_zero || row.amount != 0) {
        let (debit, credit) = sums.entry(row.asset).or_default();
        *(if row.amount < 0 { debit } else { credit }) += row.amount.abs();
    }
    let total = |(AssetId(asset_id), (debit, credit))| {
        Ok(pb::TrialBalanceTotal { asset_id, debit: narrow(debit)?, credit: narrow(credit)? })
    };
    sums.into_iter().map(total).collect()
}

/// Returns one row per type and asset. Accounts without a type come last.
fn by_type(accounts: &[Row]) -> Vec<Row> {
    let mut groups = BTreeMap::new();
    for row in accounts {
        let key = (row.kind.is_none(), row.kind, row.asset);
        groups.entry(key).or_insert_with(|| Row::new(AccountId(0), (None, row.kind), row.asset, 0)).amount +=
            row.amount;
    }
    groups.into_values().collect()
}

/// Returns one row per prefix and asset, given sorted accounts. Accounts without a name share the last rows.
fn by_prefix(accounts: &[Row], depth: usize) -> Result<Vec<Row>, ApiError> {
    let (named, unnamed) = accounts.split_at(accounts.partition_point(|row| row.name.is_some()));
    let mut rows = Vec::new();
    add_subtrees(named, 0, depth, &mut rows)?;
    add_group(unnamed, 0, &mut rows)?;
    Ok(rows)
}

/// Adds the rows of the next `depth` levels. The names of the accounts are equal up to byte `start`, where a segment
/// begins. The accounts below a prefix are adjacent, and the account that is named by the prefix comes first.
fn add_subtrees(accounts: &[Row], start: usize, depth: usize, rows: &mut Vec<Row>) -> Result<(), ApiError> {
    fn segment(row: &Row, start: usize) -> &str {
        row.name()[start..].split(AccountName::SEPARATOR).next().unwrap_or_default()
    }
    if depth == 0 {
        return Ok(());
    }
    for group in accounts.chunk_by(|one, next| segment(one, start) == segment(next, start)) {
        let end = start + segment(&group[0], start).len();
        add_group(group, end, rows)?;
        let below = &group[group.partition_point(|row| row.name().len() == end)..];
        add_subtrees(below, end + AccountName::SEPARATOR.len_utf8(), depth - 1, rows)?;
    }
    Ok(())
}

/// Adds one row per asset for accounts whose names share their first `name_len` bytes.
fn add_group(group: &[Row], name_len: usize, rows: &mut Vec<Row>) -> Result<(), ApiError> {
    let Some(first) = group.first() else { return Ok(()) };
    let kind = first.kind.filter(|_| group.iter().all(|row| row.kind == first.kind));
    let mut sums: BTreeMap<AssetId, i128> = BTreeMap::new();
    group.iter().for_each(|row| *sums.entry(row.asset).or_default() += row.amount);
    let (account, name_len) = (AccountId(0), name_len as u16);
    rows.extend(sums.into_iter().map(|(asset, amount)| Row {
        account,
        name_len,
        kind,
        asset,
        amount,
        ..first.clone()
    }));
    check_size(rows.len())
}
