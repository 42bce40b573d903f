//! Models assets, accounts and markets.

use counterfoil_core::Rejection;
use counterfoil_core::command::{Body, Command, CreateAsset, CreateMarket, FeeRates, SetAccountAsset, SetAccountState};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{AccountState, CancelReason};

use super::markets::check_rates;
use super::{Balance, Model};

/// Replaces an id of 0, given the number of existing entities. The generator chooses no ids in the assigned range.
pub(super) fn assign_id(id: &mut u32, existing: usize) {
    if *id == 0 {
        *id = 1_000_000_001 + existing as u32;
    }
}

impl Model {
    pub(super) fn check_asset(&self, new: &CreateAsset, rejections: &mut Vec<Rejection>) {
        if self.assets.iter().any(|asset| asset.asset == new.asset || asset.code == new.code) {
            rejections.push(Rejection::AssetExists);
        }
    }

    /// Returns whether the account collects a market's fees in this asset. Such an account must remain able to receive
    /// the asset.
    fn collects_fees(&self, set: &SetAccountAsset) -> bool {
        self.markets.iter().any(|(market, _)| market.fee_account == set.account && market.quote == set.asset)
    }

    pub(super) fn check_account_state(&self, set: &SetAccountState, rejections: &mut Vec<Rejection>) {
        let Some(account) = self.accounts.get(&set.account) else {
            return rejections.push(Rejection::UnknownAccount);
        };
        if account.state == AccountState::Closed {
            rejections.push(Rejection::AccountClosed);
        }
        let collects = self.markets.iter().any(|(market, _)| market.fee_account == set.account);
        if set.state != AccountState::Active && !set.lift && collects {
            rejections.push(Rejection::AccountInUse);
        }
        let mut own = self.balances.iter().filter(|((account, _), _)| *account == set.account);
        if set.state == AccountState::Closed && own.any(|(_, balance)| balance.posted != 0 || balance.reserved != 0) {
            rejections.push(Rejection::AccountNotEmpty);
        }
        let legs = self.holds().flat_map(|(_, hold)| &hold.legs).map(|leg| [leg.debit, leg.credit]);
        let mut parties = self.pending.iter().map(|it| [it.transfer.debit, it.transfer.credit]).chain(legs).flatten();
        let mut legs = self.holds().flat_map(|(_, hold)| &hold.legs);
        let is_owed = self.pending.iter().any(|it| it.transfer.credit == set.account)
            || legs.any(|leg| leg.credit == set.account && leg.held > 0);
        let is_bound = self.level == 4 && parties.any(|party| party == set.account) || self.level >= 5 && is_owed;
        if set.state == AccountState::Closed && is_bound {
            rejections.push(Rejection::AccountHasHolds);
        }
    }

    pub(super) fn with_terms(&self, set: &SetAccountAsset) -> Balance {
        let by_default = self.accounts.get(&set.account).is_some_and(|it| it.issuer || it.is_debit_normal());
        let old = self.balance(set.account, set.asset);
        let kept = old.may_issue.filter(|_| !set.reset_omitted);
        let had_limit = old.credit > 0 && !set.reset_omitted && kept.is_none() && !self.accounts[&set.account].issuer;
        let is_limited = self.level >= 4 && kept.unwrap_or(by_default) && (had_limit || set.credit_limit.0 > 0);
        Balance {
            credit: set.credit_limit.0.into(),
            allowed: set.allowed,
            may_issue: set.may_issue.or(is_limited.then_some(false)).or(kept),
            max: set.balance_max.map(|max| max.0.into()).or(old.max.filter(|_| !set.reset_omitted)),
            ..old
        }
    }

    pub(super) fn check_account_asset(&self, set: &SetAccountAsset, rejections: &mut Vec<Rejection>) {
        if !self.assets.iter().any(|asset| asset.asset == set.asset) {
            rejections.push(Rejection::UnknownAsset);
        }
        let Some(account) = self.accounts.get(&set.account) else {
            return rejections.push(Rejection::UnknownAccount);
        };
        if account.state == AccountState::Closed {
            rejections.push(Rejection::AccountClosed);
        }
        if (account.restricted && !set.allowed || set.balance_max.is_some()) && self.collects_fees(set) {
            rejections.push(Rejection::AccountInUse);
        }
        let balance = self.with_terms(set);
        let old = self.balance(set.account, set.asset);
        rejections
            .extend(self.withdraws_used_credit(set.account, set.asset, balance).then_some(Rejection::PrefixNotFunded));
        let is_checked = self.level < 4 || account.is_unlimited(old) || balance.credit < old.credit;
        if is_checked && !account.is_unlimited(balance) && balance.funds() < 0 {
            rejections.push(Rejection::InsufficientAvailable);
        }
    }

    pub(super) fn check_market(&self, new: &CreateMarket, rejections: &mut Vec<Rejection>) {
        if self.markets.iter().any(|(market, _)| market.market == new.market || market.symbol == new.symbol) {
            rejections.push(Rejection::MarketExists);
        }
        if new.base == new.quote {
            rejections.push(Rejection::SameAsset);
        }
        let mut scales = self.assets.iter().filter(|it| [new.base, new.quote].contains(&it.asset)).map(|it| it.scale);
        rejections
            .extend(scales.any(|scale| scale + new.price_decimals > 12).then_some(Rejection::PriceDecimalsAboveMax));
        for asset in [new.base, new.quote] {
            match self.assets.iter().find(|known| known.asset == asset) {
                None => rejections.push(Rejection::UnknownAsset),
                Some(base) if asset == new.base => {
                    let unit = 10_u128.pow(base.scale.into());
                    let is_exact = (u128::from(new.tick.0) * u128::from(new.lot.0)).is_multiple_of(unit);
                    if self.level < 2 && !is_exact {
                        rejections.push(Rejection::TickLotInexact);
                    }
                }
                Some(_) => {}
            }
        }
        check_rates(FeeRates { maker: new.maker_fee, taker: new.taker_fee }, rejections);
        self.check_active(new.fee_account, rejections);
        self.check_allowed(new.fee_account, new.quote, rejections);
        rejections.extend(self.balance(new.fee_account, new.quote).max.map(|_| Rejection::BalanceAboveMax));
    }

    pub(super) fn apply_admin(&mut self, command: &Command) -> Vec<EventBody> {
        match &command.body {
            Body::CreateAsset(new) => {
                let mut new = new.clone();
                assign_id(&mut new.asset.0, self.assets.len());
                self.assets.push(new.clone());
                vec![EventBody::AssetCreated(new)]
            }
            Body::CreateAccount(new) => self.create_account(new),
            Body::DescribeAccount(set) => vec![self.describe_account(set.account, &set.description)],
            Body::ClosePeriod(close) => vec![self.close_period(close)],
            Body::MarkClosingEntry(mark) => vec![self.closing_mark(mark).expect("checked")],
            Body::SetAccountState(set) => {
                let mut events = Vec::new();
                if !set.lift && ![AccountState::Active, AccountState::Closed].contains(&set.state) {
                    self.cancel_all(|order| order.new.account == set.account, CancelReason::AccountFrozen, &mut events);
                }
                let state = &mut self.accounts.get_mut(&set.account).expect("checked").state;
                let is_one_sided = matches!(set.state, AccountState::DebitsFrozen | AccountState::CreditsFrozen);
                let adds_up = is_one_sided && ![AccountState::Active, set.state].contains(state);
                *state = match (set.lift, *state, set.state) {
                    (false, ..) if adds_up => AccountState::Frozen,
                    (false, _, requested) => requested,
                    (true, AccountState::Frozen, AccountState::DebitsFrozen) => AccountState::CreditsFrozen,
                    (true, AccountState::Frozen, AccountState::CreditsFrozen) => AccountState::DebitsFrozen,
                    (true, current, lifted) if [current, AccountState::Frozen].contains(&lifted) => {
                        AccountState::Active
                    }
                    (true, current, _) => current,
                };
                events.push(EventBody::AccountStateSet(SetAccountState { state: *state, lift: false, ..*set }));
                events
            }
            Body::SetAccountAsset(set) => {
                self.balances.insert((set.account, set.asset), self.with_terms(set));
                vec![EventBody::AccountAssetSet(set.clone())]
            }
            Body::CreateMarket(new) => {
                let mut new = new.clone();
                assign_id(&mut new.market.0, self.markets.len());
                self.markets.push((new.clone(), new.phase));
                vec![EventBody::MarketCreated(new)]
            }
            Body::SetTradingLimits(set) => {
                self.limits.insert((set.account, set.asset), set.limits);
                vec![EventBody::TradingLimitsSet(set.clone())]
            }
            other => self.apply_market_command(other),
        }
    }
}
