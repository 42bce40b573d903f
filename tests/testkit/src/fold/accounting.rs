//! Audits account descriptions, transactions, annotations and closed periods.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::command::{AccountDescription, Command, Scope};
use counterfoil_core::event::{AccountDescribed, EventBody, LegChange, LegChanged, LegReversed, Posting, Record};
use counterfoil_core::types::{AccountId, AccountName, Amount, CommandId, Day};

use super::{Fold, expect};

/// One leg of a transaction.
#[derive(Debug, Clone, Copy)]
pub struct FoldLeg {
    /// The leg's latest event.
    pub latest: LegChanged,
    /// The total of its reversals.
    pub reversed: i64,
}

/// The accounting state.
#[derive(Debug, Clone, Default)]
pub struct Accounting {
    /// The descriptions of the accounts that have one.
    pub descriptions: BTreeMap<AccountId, AccountDescription>,
    /// Every transaction, with its legs by number.
    pub transactions: BTreeMap<CommandId, BTreeMap<u16, FoldLeg>>,
    /// The ids of the pending transactions.
    pub pending: BTreeSet<CommandId>,
    /// The last closed day.
    pub closed_through: Option<Day>,
}

impl Accounting {
    /// Returns the legs of all pending transactions, ordered by id and leg number.
    pub fn pending_legs(&self) -> impl Iterator<Item = &LegChanged> {
        self.pending.iter().flat_map(|id| self.transactions[id].values()).map(|leg| &leg.latest)
    }

    /// Returns an account's name.
    pub fn name(&self, account: AccountId) -> Option<&AccountName> {
        self.descriptions.get(&account)?.name.as_ref()
    }
}

impl Fold {
    /// Forgets the transaction that had the id of this record's transaction before the key horizon passed it.
    pub(super) fn forget_earlier_use(&mut self, record: &Record) {
        if let Some(origin) = record.origin.filter(|it| self.horizons.keys.0 > 0 && it.key.scope == Scope::Transfer)
            && record.view().bodies().any(|body| body.transaction() == Some(origin.key.id))
        {
            self.accounting.transactions.remove(&origin.key.id);
        }
    }

    /// Checks a record's annotations and dates, and that it reports all legs of each transaction that it changes.
    pub(super) fn check_accounting_record(&self, record: &Record, command: Option<&Command>) {
        let (view, closed_through) = (record.view(), self.accounting.closed_through);
        let accepted = command.filter(|_| !matches!(record.events[0].body, EventBody::Rejected(_)));
        let mut annotations = accepted.and_then(|command| command.annotations.as_ref()?.recorded());
        let is_trade = |body: &EventBody| {
            matches!(body, EventBody::Trade(_) | EventBody::TradeSettled(_) | EventBody::TradeCancelled(_))
        };
        if self.level >= 5 && view.bodies().any(is_trade) && view.effective_date() != Day::of(record.stamp.time) {
            annotations.get_or_insert_default().effective_date = Some(view.effective_date());
        }
        assert_eq!(view.annotations(), annotations.as_deref(), "{record:?}");
        assert!(closed_through < Some(Day::of(record.stamp.time)), "a closed period must have ended");
        assert!(closed_through < Some(view.effective_date()), "{record:?} is dated in a closed period");
        let mut counts: BTreeMap<CommandId, usize> = BTreeMap::new();
        for id in record.events.iter().filter_map(|event| event.body.transaction()) {
            *counts.entry(id).or_default() += 1;
        }
        for (id, count) in counts {
            assert_eq!(count, self.accounting.transactions[&id].len(), "one event for each leg: {record:?}");
        }
    }

    /// Applies an accounting event. `command` is the id of the record's command, if any.
    pub(super) fn accounting_event(&mut self, command: Option<CommandId>, body: &EventBody, postings: &[Posting]) {
        match body {
            EventBody::LegChanged(event) => return self.leg_changed(event, postings),
            EventBody::LegReversed(event) => self.leg_reversed(command.expect("a reversal is a command"), event),
            EventBody::AccountDescribed(event) => self.account_described(event),
            EventBody::PeriodClosed(event) => self.accounting.closed_through = event.through,
            _ => {}
        }
        assert!(postings.is_empty(), "{body:?} must have no postings");
    }

    fn account_described(&mut self, AccountDescribed { account, description }: &AccountDescribed) {
        let descriptions = &mut self.accounting.descriptions;
        let old_name = descriptions.remove(account).and_then(|old| old.name);
        assert!(old_name.is_none() || old_name == description.name, "a name is permanent");
        let is_taken = description.name.is_some() && descriptions.values().any(|other| other.name == description.name);
        assert!(!is_taken, "a name is unique");
        assert!(self.level >= 4 || self.accounts[account].issuer || !description.is_debit_normal());
        assert!(description.metadata.entries().iter().all(|entry| !entry.value.as_str().is_empty()));
        descriptions.insert(*account, description.clone());
    }

    fn leg_changed(&mut self, event: &LegChanged, postings: &[Posting]) {
        let LegChanged { transaction, debit, credit, asset, amount: Amount(amount), change, .. } = *event;
        let legs = self.accounting.transactions.entry(transaction).or_default();
        let before = legs.get(&event.leg).copied();
        legs.insert(event.leg, FoldLeg { latest: *event, reversed: before.map_or(0, |leg| leg.reversed) });
        assert_eq!(before.is_none(), change.is_first(), "{event:?}");
        let (posted, held) = before.map_or((0, 0), |FoldLeg { latest, .. }| {
            assert!(latest.change.leaves_pending(), "{event:?} changes a transaction that has ended");
            assert_eq!((latest.debit, latest.credit, latest.asset), (debit, credit, asset));
            (latest.posted.0, latest.held.0)
        });
        let (moved, reserved, limit) = match change {
            LegChange::Posted => (amount, 0, 0..=i64::MAX),
            LegChange::Held | LegChange::Increased => (0, amount, 0..=i64::MAX),
            LegChange::Captured => (amount, -amount, 0..=held),
            LegChange::Settled => (amount, -held, 0..=held),
            LegChange::Voided | LegChange::Expired => (0, -held, held..=held),
        };
        assert!(limit.contains(&amount) && debit != credit, "{event:?}");
        assert_eq!((event.posted.0, event.held.0), (posted + moved, held + reserved), "{event:?}");
        assert!(before.is_none_or(|leg| leg.latest.from_proceeds == event.from_proceeds), "{event:?}");
        let hold = if event.from_proceeds { 0 } else { reserved };
        expect(postings, &[(debit, asset, -moved, hold), (credit, asset, moved, 0)]);
        if moved > 0 || reserved > 0 {
            self.check_allowed(credit, asset);
        }
        if change.leaves_pending() {
            self.accounting.pending.insert(transaction);
        } else {
            self.accounting.pending.remove(&transaction);
        }
    }

    /// Checks that the reversal's leg with the same number moved the newly reversed amount in the opposite direction.
    /// A leg that undoes a reversal has the direction of the original.
    fn leg_reversed(&mut self, reversal: CommandId, event: &LegReversed) {
        let transactions = &mut self.accounting.transactions;
        let back = transactions[&reversal][&event.leg].latest;
        let leg = transactions.get_mut(&event.original).and_then(|legs| legs.get_mut(&event.leg)).expect("known");
        let route = (event.debit, event.credit, event.asset);
        assert_eq!((leg.latest.debit, leg.latest.credit, leg.latest.asset), route);
        if self.level >= 4 && (back.debit, back.credit, back.asset) == route {
            leg.reversed -= back.amount.0;
            assert!(leg.reversed >= 0, "{event:?}");
        } else {
            assert_eq!((back.credit, back.debit, back.asset), route);
            leg.reversed += back.amount.0;
        }
        assert!(leg.reversed == event.reversed.0 && leg.reversed <= leg.latest.posted.0, "{event:?}");
    }
}
