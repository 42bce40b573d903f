//! Models who may pay how much: frozen sides, debit balances, forced postings, conditions and the books of a prefix.

use counterfoil_core::Rejection;
use counterfoil_core::command::BalanceCondition;
use counterfoil_core::types::{AccountId, AccountName, AccountState, AccountType, AssetId, AssetKind};

use super::{Account, Balance, Model};

impl Account {
    pub fn is_debit_normal(&self) -> bool {
        matches!(self.kind, Some(AccountType::Asset | AccountType::Expense))
    }

    pub fn holds_earnings(&self) -> bool {
        matches!(self.kind, Some(AccountType::Revenue | AccountType::Equity))
    }

    pub fn is_unlimited(&self, balance: Balance) -> bool {
        balance.may_issue.unwrap_or(self.issuer || self.is_debit_normal() && balance.credit == 0)
    }
}

impl Balance {
    pub fn funds(self) -> i128 {
        self.posted - self.reserved + self.credit
    }
}

impl Model {
    pub(super) fn check_sides(&self, debit: AccountId, credit: AccountId, rejections: &mut Vec<Rejection>) {
        for (id, harmless) in [(debit, AccountState::CreditsFrozen), (credit, AccountState::DebitsFrozen)] {
            let is_seized =
                |state| self.level >= 5 && harmless == AccountState::CreditsFrozen && state == AccountState::Frozen;
            let passes = |state| {
                state == harmless || self.is_forced && (state == AccountState::DebitsFrozen || is_seized(state))
            };
            if self.accounts.get(&id).is_none_or(|account| !passes(account.state)) {
                self.check_active(id, rejections);
            }
        }
    }

    /// Returns whether an asset or expense account may send a plant goods that it does not have.
    pub(super) fn supplies(&self, [from, to]: [AccountId; 2], asset: AssetId) -> bool {
        let Some(account) = self.accounts.get(&from).filter(|_| self.level >= 5) else { return false };
        let terms = self.balance(from, asset);
        let is_goods = self.is_of_kind(asset, AssetKind::Material) || self.is_of_kind(asset, AssetKind::Product);
        let enters_plant = self.plant_of(from).is_none() && self.plant_of(to).is_some();
        let is_unbound = (terms.credit, terms.may_issue) == (0, None) && (terms.allowed || !account.restricted);
        account.is_debit_normal() && account.local_to.is_none() && is_goods && enters_plant && is_unbound
    }

    /// Checks the funds for a transfer or a leg.
    pub(super) fn check_debit(
        &self,
        [debit, credit]: [AccountId; 2],
        asset: AssetId,
        amount: i128,
        is_reversal: bool,
        rejections: &mut Vec<Rejection>,
    ) {
        let bookkeeping = self.accounts.get(&debit).filter(|account| account.is_debit_normal() && self.level >= 4);
        if bookkeeping.is_some_and(|it| !it.issuer || self.unheld(debit, asset) >= 0)
            && amount > self.unheld(debit, asset)
        {
            self.check_allowed(debit, asset, rejections);
        }
        let is_item = self.items.iter().any(|item| item.asset == asset);
        if self.is_forced && !is_item {
            return;
        }
        let is_supply = !is_reversal && self.supplies([debit, credit], asset);
        let in_deficit = (is_reversal || self.allows_deficit) && self.runs_deficit(debit, asset, amount);
        if !is_supply
            && !in_deficit
            && !bookkeeping.is_some_and(|account| {
                self.type_allows_debit(account, asset) && account.is_unlimited(self.balance(debit, asset))
            })
        {
            self.check_spend(debit, asset, amount, rejections);
        }
        self.check_outflow(debit, Some(credit), asset, amount, rejections);
    }

    /// Returns whether a debit takes a revenue or equity account below zero, and the caller may do that.
    pub(super) fn runs_deficit(&self, id: AccountId, asset: AssetId, amount: i128) -> bool {
        let Some(account) = self.accounts.get(&id).filter(|_| self.level >= 5) else { return false };
        let terms = self.balance(id, asset);
        let is_money = self.is_of_kind(asset, AssetKind::Currency) && self.items.iter().all(|item| item.asset != asset);
        let has_no_terms = !account.issuer && terms.may_issue.is_none();
        let exceeds = amount > 0 && amount > terms.funds();
        account.holds_earnings() && is_money && has_no_terms && exceeds && self.may_run_deficit(id)
    }

    pub(super) fn is_of_kind(&self, asset: AssetId, kind: AssetKind) -> bool {
        self.assets.iter().any(|it| it.asset == asset && it.kind == kind)
    }

    fn type_allows_debit(&self, account: &Account, asset: AssetId) -> bool {
        let is_security = self.is_of_kind(asset, AssetKind::Security);
        let is_money = self.is_of_kind(asset, AssetKind::Currency) && !self.is_tracked(asset);
        (is_money || self.items.iter().all(|item| item.asset != asset))
            && (account.kind == Some(AccountType::Asset) || account.kind == Some(AccountType::Expense) && !is_security)
    }

    /// Checks the funds for an order or a reported trade.
    pub(super) fn check_trading_funds(
        &self,
        account: AccountId,
        asset: AssetId,
        amount: i128,
        rejections: &mut Vec<Rejection>,
    ) {
        self.check_spend(account, asset, amount, rejections);
        self.check_outflow(account, None, asset, amount, rejections);
    }

    pub(super) fn check_consumption(
        &self,
        location: AccountId,
        asset: AssetId,
        unheld: i128,
        rejections: &mut Vec<Rejection>,
    ) {
        let mut all =
            self.accounts.values().filter_map(|it| it.local_to.as_ref()).filter(|it| self.is_within(location, it));
        let is_short = all.any(|books| self.funds_within(books, location, asset).is_some_and(|funds| funds < unheld));
        rejections.extend(is_short.then_some(Rejection::PrefixNotFunded));
    }

    pub(super) fn check_outflow(
        &self,
        payer: AccountId,
        payee: Option<AccountId>,
        asset: AssetId,
        amount: i128,
        rejections: &mut Vec<Rejection>,
    ) {
        let is_local_issuer = self.accounts.get(&payer).is_some_and(|it| it.keeps_no_lots && it.local_to.is_some());
        let relabels = is_local_issuer && self.is_tracked(asset) && self.balance(payer, asset).may_issue != Some(true);
        rejections.extend((relabels && amount > 0).then_some(Rejection::PrefixNotFunded));
        for books in self.accounts.values().filter_map(|account| account.local_to.as_ref()) {
            let leaves =
                amount > 0 && self.is_within(payer, books) && !payee.is_some_and(|id| self.is_within(id, books));
            let is_short = leaves && self.funds_within(books, payer, asset).is_some_and(|funds| funds < amount);
            rejections.extend(is_short.then_some(Rejection::PrefixNotFunded));
        }
    }

    fn is_within(&self, account: AccountId, books: &[AccountName]) -> bool {
        self.access.account_names.get(&account).is_some_and(|name| books.iter().any(|it| name.is_within(it)))
    }

    fn held_within(&self, books: &[AccountName], account: AccountId, asset: AssetId) -> i128 {
        let transfers =
            self.pending.iter().map(|it| &it.transfer).map(|it| (it.debit, it.asset, it.credit, it.amount.0));
        let legs =
            self.holds().flat_map(|(_, hold)| &hold.legs).map(|it| (it.debit, it.asset, it.credit, it.reserved()));
        let own = transfers.chain(legs).filter(|it| (it.0, it.1) == (account, asset) && self.is_within(it.2, books));
        own.map(|it| i128::from(it.3)).sum()
    }

    /// Returns whether a balance's new terms leave books overdrawn that are not overdrawn now.
    pub(super) fn withdraws_used_credit(&self, account: AccountId, asset: AssetId, new: Balance) -> bool {
        let all =
            || self.accounts.values().filter_map(|it| it.local_to.as_ref()).filter(|it| self.is_within(account, it));
        let is_covered = |model: &Self| all().all(|it| model.funds_within(it, account, asset).is_none_or(|it| it >= 0));
        if all().next().is_none() || !is_covered(self) {
            return false;
        }
        let mut changed = self.clone();
        changed.balances.insert((account, asset), Balance { allowed: self.balance(account, asset).allowed, ..new });
        !is_covered(&changed)
    }

    /// Returns `None` if the funds are unlimited.
    fn funds_within(&self, books: &[AccountName], payer: AccountId, asset: AssetId) -> Option<i128> {
        let funds = |(id, account): (&AccountId, &Account)| {
            let mut balance = self.balance(*id, asset);
            balance.reserved = balance.posted - self.unheld(*id, asset) - self.held_within(books, *id, asset);
            let is_local = account
                .local_to
                .as_ref()
                .is_some_and(|own| own.iter().all(|own| books.iter().any(|it| own.is_within(it))));
            let by_default = account.issuer || balance.credit == 0 && self.type_allows_debit(account, asset);
            let is_unlimited = balance.may_issue.unwrap_or(by_default && account.local_to.is_none());
            let can_pay = *id == payer || matches!(account.state, AccountState::Active | AccountState::CreditsFrozen);
            let can_draw = can_pay
                && (balance.allowed || !account.restricted || !account.is_debit_normal())
                && (*id == payer || self.may_trade(*id));
            let debt = if is_local && !is_unlimited { balance.funds().min(0) } else { 0 };
            let spendable = if can_draw { balance.funds() } else { balance.posted - balance.reserved };
            (!(is_unlimited && can_draw)).then_some(debt + if can_pay { spendable.max(0) } else { 0 })
        };
        let own: Option<i128> = self.accounts.iter().filter(|(id, _)| self.is_within(**id, books)).map(funds).sum();
        Some(own? + self.debts_of_overlapping(books, asset))
    }

    fn debts_of_overlapping(&self, books: &[AccountName], asset: AssetId) -> i128 {
        let covered = |inner: &[AccountName], outer: &[AccountName]| {
            inner.iter().filter(|name| outer.iter().any(|it| name.is_within(it))).count()
        };
        let overlaps = |other: &[AccountName]| {
            let [theirs, ours] = [covered(other, books), covered(books, other)];
            theirs + ours > 0 && theirs < other.len() && ours < books.len()
        };
        let foreign = self.accounts.iter().filter(|(_, it)| it.local_to.as_deref().is_some_and(overlaps));
        let balances = foreign.map(|(id, _)| self.balance(*id, asset));
        balances.filter(|it| it.may_issue != Some(true)).map(|it| it.funds().min(0)).sum()
    }

    pub(super) fn version_failures(&self, condition: &BalanceCondition) -> Vec<Rejection> {
        let mut rejections = Vec::new();
        self.check_known(condition.account, &mut rejections);
        rejections.extend(self.assets.iter().all(|it| it.asset != condition.asset).then_some(Rejection::UnknownAsset));
        let version = self.versions.get(&(condition.account, condition.asset)).copied().unwrap_or(0);
        rejections.extend(condition.version.filter(|it| *it != version).map(|_| Rejection::BalanceVersionDiffers));
        rejections
    }

    pub(super) fn is_within_bounds(&self, condition: &BalanceCondition) -> bool {
        let available = self.unheld(condition.account, condition.asset);
        let posted = self.balance(condition.account, condition.asset).posted;
        condition.available_min.is_none_or(|min| available >= min.0.into())
            && condition.available_max.is_none_or(|max| available <= max.0.into())
            && condition.posted_min.is_none_or(|min| posted >= min.0.into())
            && condition.posted_max.is_none_or(|max| posted <= max.0.into())
    }
}
