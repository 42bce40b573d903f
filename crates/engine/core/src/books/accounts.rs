//! Assets, accounts, and each account's terms for an asset.

use super::Books;
use super::balances::ACCOUNT_BALANCES;
use super::hooks::BooksHooks;
use super::names::{Profile, ProfileEntry};
use super::pendings::ACCOUNT_PENDINGS;
use super::records::{Account, Asset, Balance};
use super::undo::BooksStep;
use crate::base::slots::{Keyed, List};
use crate::base::{BalanceKey, Context, LedgerOf};
use crate::command::{Body, CreateAccount, CreateAsset, SetAccountAsset, SetAccountState};
use crate::event::{EventBody, Outcome, RecordView};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AccountState, Amount, AssetId, Sequence, Timestamp};

/// The list tag for an account's open orders.
pub const ACCOUNT_ORDERS: u8 = 3;

/// An account in memory, with the lists of its balances, orders and pending transfers.
#[derive(Debug)]
pub struct AccountEntry {
    /// The account's stored record.
    pub account: Account,
    /// The account's balances, in the order in which it first used the assets.
    pub balances: List<ACCOUNT_BALANCES>,
    /// The account's open orders, in id order.
    pub orders: List<ACCOUNT_ORDERS>,
    /// The pending transfers and legs that debit the account, oldest first.
    pub pendings: List<ACCOUNT_PENDINGS>,
    /// The account's name, type and metadata, if any was ever set.
    pub profile: Option<Box<ProfileEntry>>,
    /// Whether the type is asset or expense. It is a copy, so that a payment does not load the profile.
    pub is_debit_normal: bool,
    /// Whether a plant has used the account although it is not an issuer. See `books/goods.rs`.
    pub is_offset_account: bool,
}

impl AccountEntry {
    /// Creates an entry with empty lists.
    pub fn new(account: Account) -> Self {
        Self {
            account,
            balances: List::default(),
            orders: List::default(),
            pendings: List::default(),
            profile: None,
            is_debit_normal: false,
            is_offset_account: false,
        }
    }

    /// Returns the account's name, type and metadata, if any was ever set.
    #[inline]
    pub fn profile(&self) -> Option<&Profile> {
        self.profile.as_ref().map(|entry| &entry.profile)
    }

    /// Returns whether the account keeps no lots, and has no limit in stock commands.
    pub const fn issues_goods(&self) -> bool {
        self.account.issuer || self.is_offset_account
    }

    /// Returns whether a balance with these terms may be any amount below zero. See `books/funds.rs`.
    pub fn is_unlimited(&self, may_issue: Option<bool>, credit_limit: Amount) -> bool {
        may_issue.unwrap_or(self.account.issuer || self.is_debit_normal && credit_limit == Amount(0))
    }
}

impl Keyed for AccountEntry {
    type Key = AccountId;

    fn key(&self) -> AccountId {
        self.account.id
    }
}

impl Keyed for Asset {
    type Key = AssetId;

    fn key(&self) -> AssetId {
        self.id
    }
}

/// Returns an account's state after a command. A change of one side's freeze never affects the other side.
fn state_after(current: AccountState, set: &SetAccountState) -> AccountState {
    use AccountState::{Active, Closed, CreditsFrozen, DebitsFrozen, Frozen};
    if !set.lift && matches!(set.state, Active | Closed) {
        return set.state;
    }
    let is_frozen =
        |side| if [side, Frozen].contains(&set.state) { !set.lift } else { [side, Frozen].contains(&current) };
    match (is_frozen(DebitsFrozen), is_frozen(CreditsFrozen)) {
        (true, true) => Frozen,
        (true, false) => DebitsFrozen,
        (false, true) => CreditsFrozen,
        (false, false) => Active,
    }
}

impl<P: BooksHooks> LedgerOf<P> {
    pub(crate) fn create_asset(&mut self, new: &CreateAsset, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let new = CreateAsset { asset: self.books.assets.id_or_unused(new.asset.0, AssetId), ..*new };
        let asset = Asset { id: new.asset, code: new.code, scale: new.scale, kind: new.kind };
        let slot = self.add_asset(asset)?;
        self.touch(Table::Asset, slot);
        self.emit(EventBody::AssetCreated(new), cx);
        Ok(())
    }

    /// Validates and adds an asset.
    pub(super) fn add_asset(&mut self, asset: Asset) -> Result<Slot, Rejection> {
        if self.books.assets.slot(asset.id).is_some() || self.asset_by_code(asset.code).is_some() {
            return Err(Rejection::AssetExists);
        }
        if asset.scale > CreateAsset::SCALE_MAX {
            return Err(Rejection::Overflow);
        }
        let code = asset.code;
        let slot = self.books.assets.push(asset);
        self.books.asset_codes.insert(code, slot);
        self.books.balances.add_asset();
        Ok(slot)
    }

    pub(crate) fn create_account(&mut self, new: &CreateAccount, cx: &mut Context<'_>) -> Result<(), Rejection> {
        if self.books.accounts.slot(new.account).is_some() {
            return Err(Rejection::AccountExists);
        }
        let describe = |description| self.changed_description(None, new.issuer, description, cx);
        let description = new.description.as_deref().map(describe).transpose()?;
        let id = if new.account == AccountId(0) { self.unused_account_id() } else { new.account };
        let slot = self.books.accounts.push(AccountEntry::new(Account {
            id,
            state: AccountState::Active,
            issuer: new.issuer,
            restricted: new.restricted,
            user_data: new.user_data,
            cancel_all_at: None,
            earliest_day: self.opening_day(),
        }));
        self.touch_new(Table::Account, slot);
        self.emit(EventBody::AccountCreated(CreateAccount { account: id, description: None, ..*new }), cx);
        if let Some(description) = description {
            self.set_description(slot, description, cx);
            self.note_local_account(id, new, cx);
        }
        Ok(())
    }

    /// Refuses a retry that opens an asset or expense account with another `issuer` flag. The fingerprint omits that flag,
    /// because feature level 3 sets it.
    #[cold]
    pub(crate) fn compare_issuer_flag(&self, outcome: Outcome, body: &Body, cx: &Context<'_>) -> Outcome {
        let (Outcome::Duplicate { sequence }, Body::CreateAccount(new)) = (outcome, body) else { return outcome };
        let differs = |record: RecordView<'_>| {
            record.bodies().any(|body| matches!(body, EventBody::AccountCreated(it) if it.issuer != new.issuer))
        };
        let is_explicit = self.has(Rule::SeparateIssuers) && sequence > self.level_4_after();
        if is_explicit && cx.history().read_record(sequence, cx.effects, differs) == Ok(Some(true)) {
            Outcome::IdReused { sequence }
        } else {
            outcome
        }
    }

    /// Returns an id for a new account. Assigned ids are far above those that people choose, and below 2^53, so that
    /// JavaScript numbers and spreadsheet cells hold them exactly.
    fn unused_account_id(&self) -> AccountId {
        const ASSIGNED_FROM: u64 = 1_000_000_000_000;
        let mut id = AccountId(ASSIGNED_FROM + self.next_sequence().0);
        while self.books.accounts.slot(id).is_some() {
            id.0 += 1;
        }
        id
    }

    /// Changes an account's state. Freezing cancels the account's open orders, because they could no longer trade. A
    /// resting order therefore never belongs to a frozen account. Pending transfers remain and can still be voided or
    /// expire, but they can be posted only while neither account is frozen on its side.
    pub(crate) fn set_account_state(&mut self, set: &SetAccountState, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.known_account(set.account)?;
        if self.books.accounts[slot].account.state == AccountState::Closed {
            return Err(Rejection::AccountClosed);
        }
        if set.state != AccountState::Active && !set.lift && P::collects_fees(self, set.account, None) {
            return Err(Rejection::AccountInUse);
        }
        match set.state {
            _ if set.lift => {}
            AccountState::Active => {}
            AccountState::Frozen | AccountState::DebitsFrozen | AccountState::CreditsFrozen => {
                P::account_frozen(self, slot, cx);
            }
            AccountState::Closed => {
                let mut balances = self.books.accounts[slot].balances.iter(&self.books.balances.of_account);
                let empty = |record_slot| {
                    let balance: &Balance = &self.books.balances.entries[record_slot].balance;
                    balance.posted == Amount(0) && balance.reserved == Amount(0)
                };
                if !balances.all(empty) {
                    return Err(Rejection::AccountNotEmpty);
                }
                let has_holds = if self.has(Rule::NarrowGuards) {
                    self.books.pendings.has_incoming(set.account)
                } else {
                    self.has(Rule::WholeTransactions) && self.books.pendings.involves(set.account)
                };
                if has_holds {
                    return Err(Rejection::AccountHasHolds);
                }
            }
        }
        self.touch(Table::Account, slot);
        let state = state_after(self.books.accounts[slot].account.state, set);
        self.books.accounts[slot].account.state = state;
        self.recount_account(slot);
        self.emit(EventBody::AccountStateSet(SetAccountState { account: set.account, state, lift: false }), cx);
        Ok(())
    }

    /// Sets an account's terms for an asset. Disallowing an asset blocks new incoming amounts, as if it had never been
    /// allowed, but orders that were already accepted still settle. A credit limit cannot be lowered below the credit in
    /// use.
    pub(crate) fn set_account_asset(&mut self, set: &SetAccountAsset, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let owner = self.known_account(set.account)?;
        let asset = self.books.known_asset(set.asset)?;
        let Account { state, restricted, .. } = self.books.accounts[owner].account;
        if state == AccountState::Closed {
            return Err(Rejection::AccountClosed);
        }
        if set.credit_limit < Amount(0) {
            return Err(Rejection::Overflow);
        }
        // A trade cannot fail because of its fee.
        if (restricted && !set.allowed || set.balance_max.is_some())
            && P::collects_fees(self, set.account, Some(set.asset))
        {
            return Err(Rejection::AccountInUse);
        }
        let terms = self.requested_terms(set);
        let keeps_credit =
            self.has(Rule::SeparateIssuers) && self.books.is_limited_to(owner, set.asset, set.credit_limit);
        if !keeps_credit && !self.books.accounts[owner].is_unlimited(terms.may_issue, set.credit_limit) {
            self.check_credit_in_use(set.account, set.asset, set.credit_limit, cx)?;
        }
        self.check_credit_of_books(owner, asset, set.credit_limit.0, terms.may_issue, cx)?;
        let slot = self.balance_slot(owner, asset);
        self.touch(Table::Balance, slot);
        self.books.balances.set_terms(slot, set.allowed, set.credit_limit);
        self.set_asset_terms(BalanceKey { account: set.account, asset: set.asset }, terms);
        self.emit(EventBody::AccountAssetSet(set.clone()), cx);
        Ok(())
    }

    /// Returns the slot of an account, regardless of its state.
    pub(crate) fn known_account(&self, id: AccountId) -> Result<Slot, Rejection> {
        self.account_slot(id).ok_or(Rejection::UnknownAccount)
    }

    /// Returns the slot of an active account.
    pub(crate) fn active_account(&self, id: AccountId) -> Result<Slot, Rejection> {
        self.account_active_or(AccountState::Active, id)
    }

    /// Returns the slot of an account that a transfer or a transaction may debit.
    pub(super) fn payer(&self, id: AccountId) -> Result<Slot, Rejection> {
        self.account_active_or(AccountState::CreditsFrozen, id)
    }

    /// Returns the slot of an account that a transfer or a transaction may credit.
    pub(super) fn payee(&self, id: AccountId) -> Result<Slot, Rejection> {
        self.account_active_or(AccountState::DebitsFrozen, id)
    }

    #[inline]
    fn account_active_or(&self, tolerated: AccountState, id: AccountId) -> Result<Slot, Rejection> {
        let slot = self.known_account(id)?;
        match self.books.accounts[slot].account.state {
            AccountState::Active => Ok(slot),
            state if state == tolerated => Ok(slot),
            AccountState::Frozen | AccountState::DebitsFrozen | AccountState::CreditsFrozen => {
                Err(Rejection::AccountFrozen)
            }
            AccountState::Closed => Err(Rejection::AccountClosed),
        }
    }

    /// Rejects an asset that a restricted account may not receive.
    pub(crate) fn check_allowed(&self, owner: Slot, asset: AssetId) -> Result<(), Rejection> {
        let account = &self.books.accounts[owner].account;
        if !account.restricted || self.balance(account.id, asset).is_some_and(|balance| balance.allowed) {
            return Ok(());
        }
        Err(Rejection::AssetNotAllowed)
    }

    /// Checks that an account may spend or reserve `amount`. See [`super::balances`].
    #[inline]
    pub(crate) fn check_spend(&self, owner: Slot, asset: Slot, amount: i64, cx: &Context<'_>) -> Result<(), Rejection> {
        self.check_spend_as(owner, asset, amount, self.books.accounts[owner].account.issuer, cx)
    }

    /// Like [`Self::check_spend`]. `is_issuer` lifts the limit, unless the balance's terms withhold the right to issue.
    pub(crate) fn check_spend_as(
        &self,
        owner: Slot,
        asset: Slot,
        amount: i64,
        is_issuer: bool,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let account = &self.books.accounts[owner].account;
        let balance = self.find_balance_slot((account.id, self.books.assets[asset].id));
        let explain = |reason| self.explain_spend(reason, account.id, self.books.assets[asset].id, amount, false, cx);
        self.books.balances.check_spend(balance, asset, amount, is_issuer).map_err(explain)?;
        match balance {
            Some(slot) if self.books.balances.entries[slot].tracks_lots => {
                P::check_usable(self, slot, amount).map_err(explain)
            }
            _ => Ok(()),
        }
    }

    /// Returns the slot of an account's balance in an asset, and creates the balance if it does not exist.
    pub(crate) fn balance_slot(&mut self, owner: Slot, asset: Slot) -> Slot {
        let key = (self.books.accounts[owner].account.id, self.books.assets[asset].id);
        if let Some(slot) = self.find_balance_slot(key) {
            return slot;
        }
        let balance = Balance {
            account: key.0,
            asset: key.1,
            posted: Amount(0),
            reserved: Amount(0),
            credit_limit: Amount(0),
            allowed: false,
            postings: 0,
            last_posting: Sequence(0),
        };
        let slot = self.books.balances.add(balance, asset).expect("a zero balance is in range");
        self.books.accounts[owner].balances.push_back(&mut self.books.balances.of_account, slot);
        self.touch_new(Table::Balance, slot);
        self.undo.record(&mut self.books.undo_log, BooksStep::BalanceAdded { owner });
        P::balance_added(self, key.0, key.1);
        self.count_new_balance(slot);
        slot
    }

    /// Stores the venue's cancel-all timer, which is part of the account's record. Returns the previous time.
    pub(crate) fn replace_cancel_all_time(&mut self, owner: Slot, at: Option<Timestamp>) -> Option<Timestamp> {
        self.touch(Table::Account, owner);
        std::mem::replace(&mut self.books.accounts[owner].account.cancel_all_at, at)
    }
}

impl Books {
    /// Returns the slot of an asset.
    pub(crate) fn known_asset(&self, id: AssetId) -> Result<Slot, Rejection> {
        self.assets.slot(id).ok_or(Rejection::UnknownAsset)
    }
}

#[cfg(test)]
mod tests {
    use crate::command::{Body, CreateAccount, SetAccountAsset, SetAccountState};
    use crate::event::EventBody;
    use crate::fixture::{ANN, BOB, BOLT, Exchange, FEES, FUNDS, ISSUER, USD, limit, transfer};
    use crate::rejection::Rejection;
    use crate::types::{AccountId, AccountState, Amount, AssetId, CancelReason, Side};

    const EVE: AccountId = AccountId(7);

    fn set_state(account: AccountId, state: AccountState) -> Body {
        Body::SetAccountState(SetAccountState { account, state, lift: false })
    }

    fn set_terms(account: AccountId, asset: AssetId, allowed: bool, credit_limit: i64) -> Body {
        Body::SetAccountAsset(SetAccountAsset {
            account,
            asset,
            allowed,
            credit_limit: Amount(credit_limit),
            ..Default::default()
        })
    }

    #[test]
    fn freezing_cancels_open_orders_and_blocks_new_commands() {
        let mut exchange = Exchange::new();
        let orders = [90, 80].map(|price| exchange.enter(limit(ANN, Side::Buy, 1, price)).0);
        let events = exchange.accept(set_state(ANN, AccountState::Frozen));
        let cancelled = events.iter().filter_map(|event| match event {
            EventBody::OrderCancelled(cancelled) => Some((cancelled.order, cancelled.reason)),
            _ => None,
        });
        assert_eq!(cancelled.collect::<Vec<_>>(), orders.map(|order| (order, CancelReason::AccountFrozen)));
        assert_eq!(exchange.balance(ANN, USD), (FUNDS, 0));
        for body in [
            Body::NewOrder(limit(ANN, Side::Buy, 1, 90)),
            Body::Transfer(transfer(ANN, BOB, USD, 1)),
            Body::Transfer(transfer(BOB, ANN, USD, 1)),
        ] {
            assert_eq!(exchange.expect_rejection(body), Rejection::AccountFrozen);
        }
        exchange.accept(set_state(ANN, AccountState::Active));
        exchange.accept(Body::Transfer(transfer(ANN, BOB, USD, 1)));
    }

    #[test]
    fn closing_requires_zero_balances_and_is_permanent() {
        let mut exchange = Exchange::new();
        assert_eq!(exchange.expect_rejection(set_state(ANN, AccountState::Closed)), Rejection::AccountNotEmpty);
        for asset in [USD, BOLT] {
            exchange.accept(Body::Transfer(transfer(ANN, ISSUER, asset, FUNDS)));
        }
        exchange.accept(set_state(ANN, AccountState::Closed));
        assert_eq!(exchange.expect_rejection(set_state(ANN, AccountState::Active)), Rejection::AccountClosed);
        assert_eq!(exchange.expect_rejection(set_terms(ANN, USD, true, 0)), Rejection::AccountClosed);
    }

    #[test]
    fn fee_account_cannot_be_frozen_or_closed() {
        let mut exchange = Exchange::new();
        for state in [AccountState::Frozen, AccountState::Closed] {
            assert_eq!(exchange.expect_rejection(set_state(FEES, state)), Rejection::AccountInUse);
        }
    }

    #[test]
    fn restricted_account_receives_only_allowed_assets() {
        let mut exchange = Exchange::new();
        exchange.accept(Body::CreateAccount(CreateAccount {
            account: EVE,
            issuer: false,
            restricted: true,
            user_data: 0,
            description: None,
        }));
        let receive = || Body::Transfer(transfer(BOB, EVE, USD, 1_000));
        assert_eq!(exchange.expect_rejection(receive()), Rejection::AssetNotAllowed);
        exchange.accept(set_terms(EVE, USD, true, 0));
        exchange.accept(receive());
        let buy = || Body::NewOrder(limit(EVE, Side::Buy, 1, 90));
        assert_eq!(
            exchange.expect_rejection(buy()),
            Rejection::AssetNotAllowed,
            "the order would receive the base asset"
        );
        exchange.accept(set_terms(EVE, BOLT, true, 0));
        exchange.accept(buy());
        exchange.accept(set_terms(EVE, USD, false, 0));
        exchange.accept(Body::Transfer(transfer(EVE, BOB, USD, 10)));
    }

    #[test]
    fn credit_limit_is_enforced_and_cannot_drop_below_usage() {
        let mut exchange = Exchange::new();
        exchange.accept(set_terms(ANN, USD, false, 500));
        let give = |amount| Body::Transfer(transfer(ANN, BOB, USD, amount));
        assert_eq!(exchange.expect_rejection(give(FUNDS + 501)), Rejection::InsufficientAvailable);
        exchange.accept(give(FUNDS + 500));
        assert_eq!(exchange.expect_rejection(set_terms(ANN, USD, false, 499)), Rejection::InsufficientAvailable);
        assert_eq!(exchange.expect_rejection(set_terms(ANN, USD, false, -1)), Rejection::Overflow);
    }
}
