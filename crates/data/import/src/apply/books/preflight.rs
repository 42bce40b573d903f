//! Predicts the rejections of an import before its first command is sent.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use counterfoil_client::api::right::Over;
use counterfoil_client::api::{self, AccountType, Rejection, Role};
use counterfoil_client::{Client, amounts, dates, rejections};
use counterfoil_vocabulary::decimal;

use crate::apply::books::funding::{BalanceKey, Funds, Schedule, Shortfall};
use crate::apply::books::prepared::PreparedBooks;
use crate::base::{ImportError, Question, list, listed};
use crate::interpret::books::{AccountIndex, Leg};

fn rejected(rejection: Rejection, detail: &str) -> ImportError {
    let message = format!("{}: {detail}. Nothing was changed", rejections::name(rejection.into()));
    ImportError::Rejected { rejection, message }
}

impl PreparedBooks {
    pub(crate) fn check_permissions(&self) -> Result<(), ImportError> {
        let chooses_numbers = self.new_accounts().any(|account| account.open.account_id != 0);
        if (chooses_numbers || !self.assets.new.is_empty()) && !self.caller.may(Role::Operator, Over::Everything(true))
        {
            let detail = "creating assets and choosing account numbers require the operator role over everything";
            return Err(rejected(Rejection::NotAllowed, detail));
        }
        let new: BTreeSet<AccountIndex> = (0..self.existing.len()).filter(|it| self.existing[*it].is_none()).collect();
        let payers = self.legs().map(|leg| leg.debit).collect();
        for (accounts, role, detail) in [
            (new, Role::Operator, "opening these accounts requires the operator role"),
            (payers, Role::Trader, "debiting these accounts requires the trader role"),
        ] {
            let names = list(accounts.into_iter().filter(|it| !self.has_role(role, *it)).map(|it| self.chart.name(it)));
            if !names.is_empty() {
                return Err(rejected(Rejection::NotAllowed, &format!("{detail}: {names}")));
            }
        }
        Ok(())
    }

    /// Fails if a new account has no type. Any such account may hold revenue or expenses.
    pub(crate) fn check_types(&self) -> Result<(), ImportError> {
        let untyped = self.new_accounts().filter(|it| it.open.r#type() == AccountType::Unspecified);
        let untyped: Vec<&str> = untyped.map(|account| account.name.as_str()).collect();
        if untyped.is_empty() { Ok(()) } else { Err(ImportError::Questions(vec![types_question(&untyped)])) }
    }

    fn has_role(&self, role: Role, account: AccountIndex) -> bool {
        let number = self.existing[account].as_ref().map_or(0, |existing| existing.number);
        self.caller.may_account(role, number, self.chart.name(account))
    }

    /// Returns whether an account is an issuer, and its type. An account that the caller may not read has neither.
    fn terms(&self, index: AccountIndex) -> (bool, AccountType) {
        let open = &self.chart.accounts[index].open;
        let Some(existing) = &self.existing[index] else { return (open.issuer, open.r#type()) };
        existing.account.as_ref().map(|it| (it.issuer, it.r#type())).unwrap_or_default()
    }

    fn legs(&self) -> impl Iterator<Item = &Leg> {
        self.transactions.iter().flat_map(|transaction| &transaction.legs)
    }

    /// Fails if a transaction uses a frozen or closed account, or pays a restricted account in the wrong asset.
    pub(crate) fn check_account_states(&self) -> Result<(), ImportError> {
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
                let detail = format!("{}: line {line} uses {}", self.path.display(), account.name);
                return Err(rejected(rejection, &detail));
            }
        }
        Ok(())
    }

    pub(crate) async fn check_periods(&self, client: &Client) -> Result<(), ImportError> {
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
    pub(crate) async fn stock_items(&self, client: &Client) -> Result<BTreeSet<u32>, ImportError> {
        let is_money = self.legs().all(|leg| self.assets.get(leg.asset).kind() == api::AssetKind::Currency);
        let may_list = [Role::Reader, Role::Trader, Role::Operator]
            .into_iter()
            .any(|role| self.caller.may(role, Over::Everything(true)));
        if is_money || !may_list {
            return Ok(BTreeSet::new());
        }
        let items = client.list(api::ListItemsRequest::default()).await?;
        Ok(items.iter().map(|item| item.asset_id).collect())
    }

    /// Fails if a transaction takes a balance above its maximum. Incoming holds count towards the maximum.
    pub(crate) async fn check_maxima(&self, client: &Client) -> Result<(), ImportError> {
        let mut room: HashMap<(AccountIndex, u32), i128> = HashMap::new();
        for (index, existing) in self.existing.iter().enumerate() {
            for balance in existing.iter().flat_map(|existing| &existing.balances) {
                if let Some(max) = balance.balance_max {
                    let request = api::ListHoldsRequest {
                        account_id: balance.account_id,
                        side: api::EntrySide::Credit.into(),
                        ..Default::default()
                    };
                    let holds = client.list(request).await?.into_iter().filter_map(|hold| hold.leg);
                    let incoming: i128 =
                        holds.filter(|leg| leg.asset_id == balance.asset_id).map(|leg| i128::from(leg.held)).sum();
                    room.insert((index, balance.asset_id), i128::from(max) - i128::from(balance.posted) - incoming);
                }
            }
        }
        for (line, leg) in self.ordered_legs() {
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
        for leg in self.legs() {
            let existing = self.existing[leg.debit].as_ref();
            let (is_issuer, kind) = self.terms(leg.debit);
            let is_restricted = existing.and_then(|it| it.account.as_ref()).is_some_and(|it| it.restricted);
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
    pub(crate) fn funded_order(
        &mut self,
        items: &BTreeSet<u32>,
        notes: &mut Vec<String>,
    ) -> Result<Vec<usize>, ImportError> {
        let mut funds = Funds { is_unlimited: Vec::new(), exceptions: HashMap::new(), spendable: HashMap::new() };
        for (index, existing) in self.existing.iter().enumerate() {
            let (is_issuer, kind) = self.terms(index);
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
        self.limit_debit_balances(items, &mut funds);
        let legs: Vec<_> = self.transactions.iter().map(|it| &*it.legs).collect();
        let [at_end, at_lowest] = funds.clone().deficits(&legs);
        let (schedule, limits) = self
            .schedule_with_credit(funds.clone(), &legs, &at_end)
            .or_else(|_| self.schedule_with_credit(funds, &legs, &at_lowest))?;
        for (&(account, asset), limit) in &limits {
            let asset = self.assets.get(asset);
            notes.push(format!(
                "{} gets a credit limit of {} {} for its debit balance",
                self.chart.name(account),
                amounts::format(*limit, asset.scale),
                asset.code
            ));
        }
        self.credit_limits = limits;
        if !schedule.delayed.is_empty() {
            notes.push(format!(
                "{}: recorded after the later transactions that fund them, with their original dates: lines {}",
                self.path.display(),
                listed(schedule.delayed.iter().map(|index| self.transactions[*index].line), ", ")
            ));
        }
        Ok(schedule.order)
    }

    /// Returns whether the import may raise a credit limit. An existing account can be a customer's wallet, so the user
    /// must name it.
    fn may_get_credit(&self, key: BalanceKey) -> bool {
        let name = self.chart.name(key.0);
        let number = self.existing[key.0].as_ref().map_or(0, |existing| existing.number);
        let is_allowed = self.caller.may(Role::Operator, Over::Everything(true))
            || self.has_role(Role::Operator, key.0) && self.caller.controls_account(number, name);
        let (_, kind) = self.terms(key.0);
        let has_type = matches!(kind, AccountType::Equity | AccountType::Revenue | AccountType::Liability);
        let is_wanted = self.existing[key.0].is_none() || self.credit_accounts.iter().any(|it| it == name);
        is_allowed && is_wanted && has_type && self.assets.get(key.1).kind() == api::AssetKind::Currency
    }

    /// Covers the deficits with credit limits where that is allowed, and orders the transactions.
    fn schedule_with_credit(
        &self,
        mut funds: Funds,
        legs: &[&[Leg]],
        deficits: &BTreeMap<BalanceKey, i128>,
    ) -> Result<(Schedule, BTreeMap<BalanceKey, u64>), ImportError> {
        let mut limits = BTreeMap::new();
        for (&key, deficit) in deficits.iter().filter(|(key, _)| self.may_get_credit(**key)) {
            let before = self.balance(key).map_or(0, |balance| balance.credit_limit);
            let Ok(limit) = i64::try_from(deficit + i128::from(before)) else { continue };
            limits.insert(key, limit.unsigned_abs());
            *funds.spendable.entry(key).or_default() += deficit;
        }
        Ok((funds.schedule(legs).map_err(|shortfalls| self.shortfall_error(&shortfalls))?, limits))
    }

    /// Fails if a tenant pays more out of its prefixes than their balances cover. The issuers and the asset and expense
    /// accounts that it opens are local, and create no money. The API does not show which existing accounts are local,
    /// so a shortfall is only noted if there are any that could be.
    pub(crate) async fn check_outflows(&self, client: &Client, notes: &mut Vec<String>) -> Result<(), ImportError> {
        let may = |role, name: &str| self.caller.may_account(role, 0, name);
        let is_inside =
            |name: &str| may(Role::Operator, name) && may(Role::Trader, name) && !self.caller.controls_account(0, name);
        let is_local = |is_issuer, kind| is_issuer || matches!(kind, AccountType::Asset | AccountType::Expense);
        let inside: Vec<bool> = self.chart.accounts.iter().map(|it| is_inside(it.name.as_str())).collect();
        let pays_out = self.ordered_legs().any(|(_, leg)| inside[leg.debit] && !inside[leg.credit]);
        if !pays_out || self.caller.may(Role::Operator, Over::Everything(true)) {
            return Ok(());
        }
        let mut is_certain = true;
        let mut balances = BTreeMap::new();
        for prefix in self.caller.prefixes.iter().filter(|prefix| is_inside(&prefix.name_prefix)) {
            let request =
                api::ListNamedAccountsRequest { name_prefix: prefix.name_prefix.clone(), ..Default::default() };
            for listed in client.list(request).await? {
                is_certain &= !listed.account.is_some_and(|it| is_local(it.issuer, it.r#type()));
                balances.extend(listed.balances.into_iter().map(|it| ((it.account_id, it.asset_id), it)));
            }
        }
        let mut cover: HashMap<u32, i128> = HashMap::new();
        for balance in balances.values() {
            let credit = if balance.may_issue == Some(true) { i64::MAX } else { balance.credit_limit };
            *cover.entry(balance.asset_id).or_default() += i128::from(balance.available) + i128::from(credit);
        }
        for (line, leg) in self.ordered_legs().filter(|(_, leg)| inside[leg.debit] != inside[leg.credit]) {
            let left = cover.entry(leg.asset).or_default();
            *left += if inside[leg.credit] { i128::from(leg.amount) } else { -i128::from(leg.amount) };
            if *left < 0 && inside[leg.debit] {
                let detail = format!(
                    "{}: line {line} pays {}, which is outside your prefixes, more than their balances cover",
                    self.path.display(),
                    self.chart.name(leg.credit)
                );
                if is_certain {
                    return Err(rejected(Rejection::PrefixNotFunded, &detail));
                }
                notes.push(format!("{detail}: the ledger rejects it if their accounts are local (PREFIX_NOT_FUNDED)"));
                break;
            }
        }
        Ok(())
    }

    fn shortfall_error(&self, shortfalls: &[Shortfall]) -> ImportError {
        let describe = |shortfall: &Shortfall| {
            let (account, asset) = (shortfall.balance.0, self.assets.get(shortfall.balance.1));
            let missing = decimal::format(shortfall.missing, asset.scale as u8);
            let state = if self.existing[account].is_some() { "existing" } else { "new" };
            let line = self.transactions[shortfall.transaction].line;
            format!("{} ({state}) is {missing} {} short on line {line}", self.chart.name(account), asset.code)
        };
        let mut detail = format!(
            "{}: {}. Correct the type of a new account with --accounts or --type NAME=TYPE (NAME can end in *), or \
             add the missing opening balances, or have a controller set a credit limit (and allow the asset, if \
             the account is restricted)",
            self.path.display(),
            listed(shortfalls.iter().map(describe), "; ")
        );
        if shortfalls.iter().any(|it| self.existing[it.balance.0].is_some()) {
            detail += ". --grant-credit NAME raises the limit of an existing equity, revenue or liability account";
        }
        rejected(Rejection::InsufficientAvailable, &detail)
    }
}

/// Returns the question about the types of new accounts. It suggests none, because neither a name nor a balance
/// determines a type: `Income Tax` is an expense, and `Sales Returns` has a debit balance.
fn types_question(untyped: &[&str]) -> Question {
    let text = format!(
        "these new accounts have no type: {}. Reports cannot classify such accounts. Specify --accounts with a \
         type column, or --type NAME=TYPE for each. NAME can end in *, and TYPE is asset, liability, equity, \
         revenue or expense",
        untyped.join(", ")
    );
    Question::new(text).assuming("--type *=asset")
}
