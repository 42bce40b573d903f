//! Predicts the rejections of an import before its first command is sent.

use std::collections::{BTreeSet, HashMap};

use counterfoil_client::api::{self, Rejection, Role};
use counterfoil_client::{Client, dates, rejections};
use counterfoil_core::decimal;
use counterfoil_core::rules::SEPARATE_ISSUERS_SINCE;

use super::PreparedBooks;
use super::chart::AccountIndex;
use super::funding::{Funds, Shortfall};
use super::notes::listed;
use super::permissions::Permissions;
use crate::error::ImportError;

/// The feature level that introduced named accounts and transactions.
const FEATURE_LEVEL: u32 = 3;

/// Returns the cluster's feature level, if it suffices.
pub async fn check_feature_level(client: &Client) -> Result<u32, ImportError> {
    let level = client.get_status(api::GetStatusRequest::default()).await?.feature_level;
    if level >= FEATURE_LEVEL {
        return Ok(level);
    }
    Err(ImportError::Invalid(format!(
        "importing books requires feature level {FEATURE_LEVEL}, but the cluster runs at level {level}: upgrade all \
         nodes, then run ctl cluster upgrade"
    )))
}

fn rejected(rejection: Rejection, detail: &str) -> ImportError {
    let message = format!("{}: {detail}. Nothing was changed", rejections::name(rejection.into()));
    ImportError::Rejected { rejection, message }
}

impl PreparedBooks {
    pub(super) fn check_permissions(&self, permissions: &Permissions) -> Result<(), ImportError> {
        let denied = |detail: String| Err(rejected(Rejection::NotAllowed, &detail));
        let chooses_numbers = self.new_accounts().any(|account| account.open.account_id != 0);
        if (chooses_numbers || !self.assets.new.is_empty()) && !permissions.has_everywhere(Role::Operator) {
            return denied(
                "creating assets and choosing account numbers require the operator role over everything".into(),
            );
        }
        let may_not_open =
            self.new_accounts().map(|it| &it.name).filter(|name| !permissions.has(Role::Operator, name, 0));
        let names = listed(may_not_open, ", ");
        if !names.is_empty() {
            return denied(format!("opening these accounts requires the operator role: {names}"));
        }
        let payers: BTreeSet<AccountIndex> =
            self.transactions.iter().flat_map(|it| &it.legs).map(|it| it.debit).collect();
        let may_not_debit = payers.into_iter().filter(|index| {
            let number = self.existing[*index].as_ref().map_or(0, |existing| existing.number);
            !permissions.has(Role::Trader, &self.chart.accounts[*index].name, number)
        });
        let names = listed(may_not_debit.map(|index| self.chart.name(index)), ", ");
        if names.is_empty() {
            Ok(())
        } else {
            denied(format!("debiting these accounts requires the trader role: {names}"))
        }
    }

    /// Fails if a transaction uses a frozen or closed account, or pays a restricted account in the wrong asset.
    pub(super) fn check_account_states(&self) -> Result<(), ImportError> {
        let legs = self.transactions.iter().flat_map(|it| it.legs.iter().map(|leg| (it.line, leg)));
        for (line, leg) in legs {
            for index in [leg.debit, leg.credit] {
                let Some(existing) = &self.existing[index] else { continue };
                let Some(account) = &existing.account else { continue };
                let is_allowed = || existing.balances.iter().any(|it| it.asset_id == leg.asset && it.allowed);
                let rejection = match account.state() {
                    api::AccountState::Frozen => Rejection::AccountFrozen,
                    api::AccountState::DebitsFrozen if index == leg.debit => Rejection::AccountFrozen,
                    api::AccountState::CreditsFrozen if index == leg.credit => Rejection::AccountFrozen,
                    api::AccountState::Closed => Rejection::AccountClosed,
                    _ if account.restricted && index == leg.credit && !is_allowed() => Rejection::AssetNotAllowed,
                    _ => continue,
                };
                return Err(rejected(
                    rejection,
                    &format!("{}: line {line} uses {}", self.path.display(), account.name),
                ));
            }
        }
        Ok(())
    }

    pub(super) async fn check_periods(&self, client: &Client) -> Result<(), ImportError> {
        let Some(leg) = self.transactions.first().and_then(|first| first.legs.first()) else { return Ok(()) };
        // Only a trial balance returns the closing date. Limiting it to the first debit account keeps it small, and the
        // caller is known to have permission to read that account.
        let request = api::GetTrialBalanceRequest {
            name_prefix: self.chart.name(leg.debit).to_owned(),
            page: Some(api::Page { size: 1, ..api::Page::default() }),
            ..api::GetTrialBalanceRequest::default()
        };
        let through = client.get_trial_balance(request).await?.closed_through_date;
        let Ok(last_closed) = dates::parse(&through) else { return Ok(()) };
        let lines = listed(self.transactions.iter().filter(|it| it.day <= last_closed).map(|it| it.line), ", ");
        if lines.is_empty() {
            return Ok(());
        }
        let path = self.path.display();
        let detail = format!("{path}: the books are closed through {through}; reopen them, or redate lines {lines}");
        Err(rejected(Rejection::PeriodClosed, &detail))
    }

    /// Returns the assets that are stock items, if the journal may use any and the caller may list them.
    pub(super) async fn stock_items(
        &self,
        client: &Client,
        permissions: &Permissions,
    ) -> Result<BTreeSet<u32>, ImportError> {
        let is_money = self
            .transactions
            .iter()
            .flat_map(|it| &it.legs)
            .all(|leg| self.assets.get(leg.asset).kind() == api::AssetKind::Currency);
        let may_list =
            [Role::Reader, Role::Trader, Role::Operator].into_iter().any(|role| permissions.has_everywhere(role));
        if is_money || !may_list {
            return Ok(BTreeSet::new());
        }
        let items = client.list(api::ListItemsRequest::default()).await?;
        Ok(items.iter().map(|item| item.asset_id).collect())
    }

    /// Fails if a transaction takes a posted balance above its maximum.
    pub(super) fn check_maxima(&self) -> Result<(), ImportError> {
        let mut room: HashMap<(AccountIndex, u32), i128> = HashMap::new();
        for (index, existing) in self.existing.iter().enumerate() {
            for balance in existing.iter().flat_map(|existing| &existing.balances) {
                if let Some(max) = balance.balance_max {
                    room.insert((index, balance.asset_id), i128::from(max) - i128::from(balance.posted));
                }
            }
        }
        let ordered = self.order.iter().map(|index| &self.transactions[*index]);
        for (line, leg) in ordered.flat_map(|it| it.legs.iter().map(|leg| (it.line, leg))) {
            room.entry((leg.debit, leg.asset)).and_modify(|left| *left += i128::from(leg.amount));
            let Some(left) = room.get_mut(&(leg.credit, leg.asset)) else { continue };
            *left -= i128::from(leg.amount);
            if *left < 0 {
                let detail = format!("{}: line {line} credits {}", self.path.display(), self.chart.name(leg.credit));
                return Err(rejected(Rejection::BalanceAboveMax, &detail));
            }
        }
        Ok(())
    }

    /// Limits the balances of asset and expense accounts that their type does not let go below zero.
    fn limit_debit_balances(&self, items: &BTreeSet<u32>, funds: &mut Funds) {
        for leg in self.transactions.iter().flat_map(|it| &it.legs) {
            let existing = self.existing[leg.debit].as_ref();
            let open = &self.chart.accounts[leg.debit].open;
            let (is_issuer, is_restricted, kind) = match existing.and_then(|it| it.account.as_ref()) {
                Some(account) => (account.issuer, account.restricted, account.r#type()),
                None => (open.issuer, open.restricted, open.r#type()),
            };
            if !matches!(kind, api::AccountType::Asset | api::AccountType::Expense) {
                continue;
            }
            let key = (leg.debit, leg.asset);
            let balance = existing.and_then(|it| it.balances.iter().find(|it| it.asset_id == leg.asset));
            let is_security = self.assets.get(leg.asset).kind() == api::AssetKind::Security;
            if is_restricted && !balance.is_some_and(|it| it.allowed) {
                funds.exceptions.insert(key, false);
                funds.spendable.insert(key, balance.map_or(0, |it| i128::from(it.available)));
            } else if items.contains(&leg.asset) || is_security && kind == api::AccountType::Expense {
                funds.exceptions.entry(key).or_insert(is_issuer);
            }
        }
    }

    /// Returns the indexes of the transactions in an order in which every account can pay.
    pub(super) fn funded_order(
        &self,
        level: u32,
        items: &BTreeSet<u32>,
        notes: &mut Vec<String>,
    ) -> Result<Vec<usize>, ImportError> {
        let mut funds = Funds { is_unlimited: Vec::new(), exceptions: HashMap::new(), spendable: HashMap::new() };
        for (index, (wanted, existing)) in self.chart.accounts.iter().zip(&self.existing).enumerate() {
            let (is_issuer, kind) = match existing {
                Some(existing) => existing.account.as_ref().map(|it| (it.issuer, it.r#type())).unwrap_or_default(),
                None => (wanted.open.issuer, wanted.open.r#type()),
            };
            funds.is_unlimited.push(is_issuer || matches!(kind, api::AccountType::Asset | api::AccountType::Expense));
            for balance in existing.iter().flat_map(|existing| &existing.balances) {
                let is_limited = !is_issuer && balance.credit_limit > 0;
                if let Some(may_issue) = balance.may_issue.or(is_limited.then_some(false)) {
                    funds.exceptions.insert((index, balance.asset_id), may_issue);
                }
                let spendable = i128::from(balance.available) + i128::from(balance.credit_limit);
                funds.spendable.insert((index, balance.asset_id), spendable);
            }
        }
        if level >= SEPARATE_ISSUERS_SINCE {
            self.limit_debit_balances(items, &mut funds);
        }
        let legs: Vec<_> = self.transactions.iter().map(|it| &*it.legs).collect();
        let schedule = funds.schedule(&legs).map_err(|shortfalls| self.shortfall_error(&shortfalls))?;
        if !schedule.delayed.is_empty() {
            notes.push(format!(
                "{}: recorded after the later transactions that fund them, with their original dates: lines {}",
                self.path.display(),
                listed(schedule.delayed.iter().map(|index| self.transactions[*index].line), ", ")
            ));
        }
        Ok(schedule.order)
    }

    fn shortfall_error(&self, shortfalls: &[Shortfall]) -> ImportError {
        let describe = |shortfall: &Shortfall| {
            let (account, asset) = (shortfall.balance.0, self.assets.get(shortfall.balance.1));
            let missing = decimal::format(shortfall.missing, asset.scale as u8);
            let state = if self.existing[account].is_some() { "existing" } else { "new" };
            let line = self.transactions[shortfall.transaction].line;
            format!("{} ({state}) is {missing} {} short on line {line}", self.chart.name(account), asset.code)
        };
        let detail = format!(
            "{}: only issuers and asset and expense accounts may go below zero, but {}. Add the missing opening \
             balances, or let a new account go below zero permanently with --issuer NAME, \
             or give an existing account a credit limit (and allow the asset, if the account is restricted)",
            self.path.display(),
            listed(shortfalls.iter().map(describe), "; ")
        );
        rejected(Rejection::InsufficientAvailable, &detail)
    }
}
