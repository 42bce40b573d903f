//! Models account names, types and metadata, and closed periods.

use std::collections::BTreeMap;

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    AccountDescription, AccountRef, Annotations, Body, ClosePeriod, Command, CommandKey, CreateAccount,
    MarkClosingEntry,
};
use counterfoil_core::event::{AccountDescribed, ClosingEntryMarked, EventBody, PeriodClosed};
use counterfoil_core::types::{
    AccountId, AccountState, AccountType, AssetKind, Day, Metadata, MetadataEntry, Phase, Sequence,
};

use super::{Account, Model};

/// An assigned account number is this number plus the sequence of the account's first event.
const ASSIGNED_FROM: u64 = 1_000_000_000_000;

impl Model {
    /// Returns the number of the account that a leg refers to, or `None` for an unknown name.
    pub(super) fn account_of(&self, account: &AccountRef) -> Option<AccountId> {
        match account {
            AccountRef::Id(id) => Some(*id),
            AccountRef::Name(name) => self.access.account_names.iter().find(|it| it.1 == name).map(|it| *it.0),
        }
    }

    pub(super) fn check_new_account(&self, new: &CreateAccount, rejections: &mut Vec<Rejection>) {
        rejections.extend(self.accounts.get(&new.account).map(|_| Rejection::AccountExists));
        if let Some(description) = &new.description {
            self.check_description(&Account::new(new), None, description, rejections);
        }
    }

    /// Checks changes to the description of `account`, whose number is `id` if it exists.
    pub(super) fn check_description(
        &self,
        account: &Account,
        id: Option<AccountId>,
        changes: &AccountDescription,
        rejections: &mut Vec<Rejection>,
    ) {
        for (holder, name) in self.access.account_names.iter().filter(|_| changes.name.is_some()) {
            match (Some(*holder) == id, Some(name) == changes.name.as_ref()) {
                (true, false) => rejections.push(Rejection::AccountAlreadyNamed),
                (false, true) => rejections.push(Rejection::AccountNameTaken),
                _ => {}
            }
        }
        if matches!(changes.kind, Some(AccountType::Asset | AccountType::Expense)) && !account.issuer && self.level < 4
        {
            rejections.push(Rejection::NotAnIssuer);
        }
        if let Some(id) = id.filter(|_| self.level >= 4 && self.closed_through.is_some()) {
            let is_named = changes.name.is_some() && !self.access.account_names.contains_key(&id);
            let is_regrouped = is_named || changes.kind.is_some_and(|kind| Some(kind) != account.kind);
            let is_newer = self.opened_since_close.as_ref().is_some_and(|opened| opened.contains(&id));
            let mut days = account.opened_on.into_iter().chain(account.first_entry);
            let is_early = account.opened_on.is_none() || days.any(|day| day <= Day(0) || self.is_closed(day));
            let is_reported = self.level < 5 || account.is_used && is_early;
            rejections.extend((is_regrouped && !is_newer && is_reported).then_some(Rejection::PeriodClosed));
        }
        if account.is_debit_normal() && ![None, Some(AccountType::Asset), account.kind].contains(&changes.kind) {
            let is_affected =
                |asset| changes.kind != Some(AccountType::Expense) || self.is_of_kind(asset, AssetKind::Security);
            let mut own = self.balances.iter().filter(|(key, _)| Some(key.0) == id && is_affected(key.1));
            let is_overdrawn = own.any(|(_, it)| !it.may_issue.unwrap_or(account.issuer) && it.funds() < 0);
            rejections.extend(is_overdrawn.then_some(Rejection::InsufficientAvailable));
        }
        if merged(&account.metadata, &changes.metadata).len() > 64 {
            rejections.push(Rejection::MetadataAboveMax);
        }
    }

    pub(super) fn create_account(&mut self, new: &CreateAccount) -> Vec<EventBody> {
        let account =
            if new.account == AccountId(0) { AccountId(ASSIGNED_FROM + self.sequence + 1) } else { new.account };
        let kind = new.description.as_ref().and_then(|it| it.kind);
        let holds_earnings = self.level >= 5 && matches!(kind, Some(AccountType::Revenue | AccountType::Equity));
        let may_owe = new.issuer || new.is_debit_normal() || holds_earnings;
        let name = new.description.as_ref().and_then(|it| it.name.as_ref()).filter(|_| may_owe);
        let local_to = name.and_then(|name| self.confining_books(name));
        let opened_on = (self.level >= 5).then_some(Day::of(self.time));
        self.accounts.insert(account, Account { local_to, opened_on, ..Account::new(new) });
        self.opened_since_close.iter_mut().for_each(|opened| _ = opened.insert(account));
        let mut events = vec![EventBody::AccountCreated(CreateAccount { account, description: None, ..*new })];
        events.extend(new.description.as_ref().map(|description| self.describe_account(account, description)));
        events
    }

    pub(super) fn describe_account(&mut self, id: AccountId, changes: &AccountDescription) -> EventBody {
        self.access.account_names.extend(changes.name.clone().map(|name| (id, name)));
        let account = self.accounts.get_mut(&id).expect("checked");
        account.kind = changes.kind.or(account.kind);
        account.metadata = merged(&account.metadata, &changes.metadata);
        let description = AccountDescription {
            name: self.access.account_names.get(&id).cloned(),
            kind: account.kind,
            metadata: Metadata::new(account.metadata.clone()).expect("checked"),
        };
        EventBody::AccountDescribed(Box::new(AccountDescribed { account: id, description }))
    }

    fn is_closed(&self, day: Day) -> bool {
        self.closed_through.is_some_and(|last| day <= last)
    }

    pub(super) fn is_dated_in_closed_period(&self, command: &Command) -> bool {
        command.annotations.as_ref().and_then(|it| it.effective_date).is_some_and(|day| self.is_closed(day))
    }

    pub(super) fn check_close_period(&self, close: &ClosePeriod, rejections: &mut Vec<Rejection>) {
        if close.through.is_some_and(|day| day.end() > self.time) {
            rejections.push(Rejection::PeriodNotEnded);
        }
        let reopens = close.through.map_or(self.closed_through.is_some(), |day| self.is_closed(Day(day.0 + 1)));
        rejections.extend((reopens && !close.reopen).then_some(Rejection::PeriodClosed));
    }

    /// Returns the annotation that gives a record's trades their trading date, unless that is today.
    pub(super) fn date_trades(&self, events: &[EventBody]) -> Option<EventBody> {
        let today = Day::of(self.time);
        let outside_book = |market| {
            let is_closed = matches!(self.phase(market), Phase::Closed | Phase::Halted);
            self.control(market).date.map(|date| if is_closed { date.max(today) } else { date })
        };
        let mut date = events
            .iter()
            .filter_map(|event| match event {
                EventBody::Trade(it) => it.trading_date,
                EventBody::TradeSettled(it) => outside_book(it.terms.market),
                EventBody::TradeCancelled(it) => outside_book(it.trade.terms.market),
                _ => None,
            })
            .max()?;
        if date.0 + 1 < today.0 {
            date = today;
        }
        while self.is_closed(date) {
            date.0 += 1;
        }
        let dated = Annotations { effective_date: Some(date), ..Annotations::default() };
        (self.level >= 5 && date != today).then(|| EventBody::Annotated(Box::new(dated)))
    }

    /// Returns the event of a mark, if its id is that of an accepted transfer or transaction.
    pub(super) fn closing_mark(&self, mark: &MarkClosingEntry) -> Option<EventBody> {
        let MarkClosingEntry { entry, ordinary } = *mark;
        let (command, first, _) = self.results_by_key.get(&CommandKey::transfer(entry))?;
        let is_entry = match command.body {
            Body::Transfer(_) => self.settled.contains_key(&entry) || self.ever_pending.contains(&entry),
            Body::Transaction(_) => self.transactions.contains_key(&entry),
            _ => false,
        };
        let marked = ClosingEntryMarked { entry, first: Sequence(*first), ordinary };
        is_entry.then_some(EventBody::ClosingEntryMarked(marked))
    }

    pub(super) fn close_period(&mut self, close: &ClosePeriod) -> EventBody {
        self.closed_through = close.through;
        self.opened_since_close = (self.level >= 4).then(Default::default);
        EventBody::PeriodClosed(PeriodClosed { through: close.through })
    }
}

impl Account {
    fn new(CreateAccount { issuer, restricted, .. }: &CreateAccount) -> Self {
        Self {
            state: AccountState::Active,
            issuer: *issuer,
            keeps_no_lots: *issuer,
            first_entry: None,
            opened_on: None,
            is_used: false,
            restricted: *restricted,
            local_to: None,
            kind: None,
            metadata: Vec::new(),
        }
    }
}

fn merged(entries: &[MetadataEntry], changes: &Metadata) -> Vec<MetadataEntry> {
    let by_key: BTreeMap<_, _> = entries.iter().chain(changes.entries()).map(|entry| (&entry.key, entry)).collect();
    by_key.into_values().filter(|entry| !entry.value.as_str().is_empty()).cloned().collect()
}
